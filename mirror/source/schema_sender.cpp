#include "mirror/source/schema_sender.hpp"

#include "common/base/text.hpp"
#include "common/masking/rule_fields.hpp"
#include "common/schemas/subjects.hpp"
#include "mirror/link/schema_intervals.hpp"

namespace sealane::mirror {
namespace {

using runtime::Task;
using schemas::Schema;

constexpr std::size_t kMostEarlierVersions = 20;
constexpr std::size_t kMostEarlierBytes = 256U << 10U;
constexpr std::size_t kMissesOfNumbers = 64;  // after so many, a part has plain 64-bit numbers
constexpr std::size_t kMostMisses = 1024;

// `all` is as Registry::fetch() returns it.
std::vector<Schema> with_roles(std::vector<Schema> all, Schema::Role role) {
    for (Schema& schema : all) schema.role = Schema::kReference;
    all.back().role = role;
    return all;
}

std::string part_at(const schemas::IdUse& use) {
    return concat(use.is_key ? "the key" : "the value", " at offset ", use.offset.value);
}

}  // namespace

Task<Result<std::vector<Schema>>> SchemaSender::new_schemas(
    std::string topic, kafka::RecordBatch batch, Offset from, std::set<schemas::UsedId>& sent
) {
    SEALANE_CO_TRY(const auto ids, co_await ids_to_translate(topic, std::move(batch), from));
    std::vector<schemas::UsedId> all;
    for (const Uses* const uses : {&ids.keys, &ids.values}) {
        for (const auto& [wire, use] : *uses) {
            const auto id = co_await number_of(wire);
            if (!id) co_return fail(unreadable(id.error(), wire, use.offset));
            if (*id == 0) continue;
            const schemas::UsedId used{topic, use.is_key, *id};
            Status found = co_await refresh(*id);
            if (found && !packages_.contains(used)) found = co_await make_package(used, use);
            if (!found) co_return fail(unreadable(found.error(), {*id}, use.offset));
            all.push_back({topic, use.is_key, *id, wire.guid, wire.is_in_header});
        }
    }
    std::vector<Schema> unsent;
    for (const schemas::UsedId& used : all) {
        if (!sent.insert(used).second) continue;
        std::ranges::copy(packages_.at({topic, used.is_key, used.id}), std::back_inserter(unsent));
        unsent.back().guid = used.guid;
        unsent.back().is_in_header = used.is_in_header;
    }
    co_return unsent;
}

Task<Result<schemas::SchemaId>> SchemaSender::number_of(schemas::WireId id) {
    if (id.id != 0) co_return id.id;
    if (const auto known = ids_of_guids_.find(id.guid); known != ids_of_guids_.end())
        co_return known->second;
    if (unknown_guids_.contains(id.guid) && context_.world.now() < unknown_guids_.at(id.guid))
        co_return 0;
    const auto found = co_await registry_.id_of(id.guid);
    if (found) ids_of_guids_[id.guid] = *found;
    if (found || found.error().code() != ErrorCode::kNotFound ||
        !context_.half.schemas.copies_unframed)
        co_return found;
    if (unknown_guids_.size() >= kMostMisses) unknown_guids_.clear();
    unknown_guids_[id.guid] = context_.world.now() + schema_check_interval(context_.config);
    co_return 0;
}

Task<Result<schemas::IdCandidates>> SchemaSender::ids_to_translate(
    std::string topic, kafka::RecordBatch batch, Offset from
) {
    const config::SchemaFraming framing = context_.half.schemas.framing_of(topic);
    schemas::IdCandidates ids;
    if (framing.is_detected) {
        SEALANE_CO_TRY(ids, schemas::id_candidates(batch, from));
    }
    for (const bool is_key : {true, false}) {
        Uses& uses = is_key ? ids.keys : ids.values;
        if (!(is_key ? framing.keys : framing.values)) continue;
        if (!framing.is_detected) {
            const config::SchemaFraming part{is_key, !is_key, framing.copies_unframed};
            SEALANE_CO_TRY(uses, schemas::ids_in(batch, part, from));
            continue;
        }
        const auto unknown = uses.extract({.is_in_header = true});
        if (unknown && !framing.copies_unframed)
            co_return fail(schemas::untranslatable_header(unknown.mapped()));
        const auto is_reduced = [&](const config::RecordRule& rule) {
            return rule.reduces_schema_of(is_key) && rule.selects(topic);
        };
        if (uses.empty() || std::ranges::any_of(context_.half.records, is_reduced)) continue;
        SEALANE_CO_TRY(const bool has_ids, co_await detect(topic, is_key, uses));
        if (!has_ids) std::erase_if(uses, [](const auto& one) { return !one.first.is_in_header; });
    }
    co_return ids;
}

Task<Result<bool>> SchemaSender::detect(std::string topic, bool is_key, Uses uses) {
    using enum schemas::Identified::Evidence;
    Detection& part = detections_[{topic, is_key}];
    std::optional<schemas::IdUse> doubtful;
    for (const auto& [wire, use] : uses) {
        const schemas::SchemaId id = wire.id;
        if (part.has_ids || id > schemas::kLargestPlausibleId) break;
        if (wire.is_in_header) continue;
        const bool is_expected_miss = part.misses.contains(id) ||
                                      (use.may_be_number && part.misses.size() >= kMissesOfNumbers);
        if (is_expected_miss && context_.world.now() < part.next_lookup) continue;
        const auto found = co_await schemas::identify(registry_, topic, id, use);
        part.next_lookup = context_.world.now() + schema_check_interval(context_.config);
        if (!found && is_expected_miss) continue;
        if (!found) co_return fail(unreadable(found.error(), wire, use.offset));
        if (part.misses.size() >= kMostMisses) part.misses.erase(part.misses.begin());
        part.misses.erase(id);
        if (found->evidence == kNoId) part.misses.insert(id);
        if (found->evidence == kDoubtful) doubtful = use;
        if (found->evidence == kId) part.has_ids = true;
    }
    if (part.has_ids || !doubtful) co_return part.has_ids;
    co_return fail(
        ErrorCode::kInvalidRecord,
        concat(
            part_at(*doubtful),
            " may begin with a schema ID, but the source's registry has no subject ",
            schemas::topic_subject(topic, is_key),
            "; list the topic under schemas.keys and schemas.values where it has IDs, or else "
            "under schemas.exclude"
        )
    );
}

Task<Status> SchemaSender::refresh(schemas::SchemaId id) {
    const auto cached = fetched_.find(id);
    if (cached != fetched_.end() && context_.world.now() < cached->second.next_check)
        co_return Status{};
    auto found = co_await registry_.fetch(id);
    // Producers also keep using a schema while the registry is down, or after it has lost it.
    if (!found && cached != fetched_.end()) found = cached->second.all;
    if (!found && found.error().code() == ErrorCode::kNotFound &&
        std::ranges::count(context_.half.schemas.deleted_ids, id) > 0) {
        found = std::vector<Schema>(1);
        found->front().id = id;
    }
    if (!found) co_return fail(found.error());
    SEALANE_CO_CHECK(check_unchanged(*found));
    fetched_[id] = {
        *std::move(found), context_.world.now() + schemas::recheck_interval(std::ssize(seen_))
    };
    co_return Status{};
}

Status SchemaSender::check_unchanged(const std::vector<Schema>& found) {
    for (Schema schema : found) {
        schema.subject.clear();
        schema.version = 0;
        schema.contract.clear();
        schema.guid = {};
        if (seen_.try_emplace(schema.id, schema).first->second == schema) continue;
        context_.world.log("mirror.schemas")
            .warning(
                "the source's registry has another schema under this ID now, reconnecting",
                {{"link", context_.half.link}, {"id", schema.id}}
            );
        is_outdated_ = true;
        return fail(Error::stopped());
    }
    return {};
}

Task<Status> SchemaSender::make_package(schemas::UsedId used, schemas::IdUse use) {
    const auto found = co_await schemas::identify(registry_, used.topic, used.id, use);
    // A listed topic can do without subjects, which the mirror may have no permission to read.
    if (!found && (found.error().code() == ErrorCode::kNetworkException ||
                   context_.half.schemas.framing_of(used.topic).is_detected))
        co_return fail(found.error());
    const config::RecordRules rules = config::rules_of_topic(context_.half.records, used.topic);
    auto ruled = masking::schemas_after_rules(rules, used.is_key, fetched_.at(used.id).all);
    if (!ruled) co_return fail(ErrorCode::kInvalidRecord, ruled.error().detail());
    std::vector<Schema> own =
        with_roles(*std::move(ruled), used.is_key ? Schema::kOfKeys : Schema::kOfValues);
    Schema& schema = own.back();
    schema.subject = schemas::topic_subject(used.topic, used.is_key);
    std::vector<Schema> package;
    if (found && !found->schemas.empty() && found->schemas.back().version > 0) {
        schema.subject = found->schemas.back().subject;
        schema.version = found->schemas.back().version;
    }
    // Earlier versions must not show masked fields, or the schemas of other topics.
    if (schema.version > 1 && schema.subject.starts_with(used.topic + "-") &&
        std::ranges::none_of(rules, &config::RecordRule::masks)) {
        SEALANE_CO_TRY(package, co_await earlier_versions(schema.subject, schema.version));
    }
    std::ranges::move(own, std::back_inserter(package));
    packages_[used] = std::move(package);
    co_return Status{};
}

Task<Result<std::vector<Schema>>> SchemaSender::earlier_versions(
    std::string subject, std::int32_t version
) {
    SEALANE_CO_TRY(auto versions, co_await registry_.versions_of(subject));
    std::erase_if(versions, [version](std::int32_t one) { return one >= version; });
    std::ranges::reverse(versions);
    versions.resize(std::min(versions.size(), kMostEarlierVersions));
    std::vector<Schema> earlier;
    std::size_t bytes = 0;
    for (const std::int32_t number : versions) {
        auto found = co_await registry_.fetch_version(subject, number);
        if (!found && found.error().code() == ErrorCode::kNotFound) continue;
        if (!found) co_return fail(found.error());
        for (const Schema& schema : *found) bytes += schema.text.size();
        if (bytes > kMostEarlierBytes) break;
        SEALANE_CO_CHECK(check_unchanged(*found));
        found->back().subject = subject;
        found->back().version = number;
        const std::vector<Schema> all = with_roles(*std::move(found), Schema::kEarlierVersion);
        earlier.insert(earlier.begin(), all.begin(), all.end());
    }
    co_return earlier;
}

Error SchemaSender::unreadable(const Error& why, const schemas::WireId& id, Offset offset) const {
    if (why.code() == ErrorCode::kInvalidRecord)
        return {
            why.code(),
            concat(
                "cannot reduce schema ",
                id.id,
                " of the record at offset ",
                offset.value,
                ": ",
                why.detail(),
                "; correct the record rule"
            )
        };
    return {
        why.code(),
        concat(
            "cannot read schema ",
            schemas::wire_id_text(id),
            " of offset ",
            offset.value,
            ": ",
            why.detail(),
            "; the partition continues once the registry of ",
            context_.half.cluster,
            " returns it",
            why.code() != ErrorCode::kNotFound ? ""
            : id.id != 0 ? ", or the link lists the ID under schemas.deleted_ids"
                         : ", or schemas.copy_unframed lets such records pass unchanged"
        )
    };
}

}  // namespace sealane::mirror
