#include "topology/verify/schema_comparison.hpp"

#include "common/masking/rule_fields.hpp"
#include "common/schemas/id_check.hpp"
#include "topology/links/link_topics.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

constexpr const char* kUnknownAtTarget = "unknown at the target";

}  // namespace

Result<std::unique_ptr<SchemaComparison>> SchemaComparison::open(
    runtime::World& world, const Topology& topology, const Link& link
) {
    const Cluster* const source = topology.find_cluster(link.from.value);
    const Cluster* const target = topology.find_cluster(link.to.value);
    if (source == nullptr || target == nullptr || !source->schema_registry ||
        !target->schema_registry) {
        if (link.schemas.empty()) return nullptr;
        return fail(
            ErrorCode::kBadConfig,
            "link " + link.name.value +
                " translates schema IDs, so both clusters need schema_registry"
        );
    }
    return std::make_unique<SchemaComparison>(
        world, link, *source->schema_registry, *target->schema_registry
    );
}

runtime::Task<Status> SchemaComparison::load(
    client::ClusterClient& source, client::ClusterClient& target, Instant deadline
) {
    if (link_.schemas.empty()) co_return Status{};
    SEALANE_CO_TRY(notes_, co_await client::read_copy_notes(target, link_.name.value, deadline));
    for (const auto& [topic, copy] : notes_)
        for (const auto& [id, used] : copy.ids)
            SEALANE_CO_CHECK(co_await learn_translation(topic, used));
    if (!link_.schemas.detects) co_return Status{};
    // A pair's new primary has the records without the notes. The comparison reports read errors.
    schemas::IdsInUse sample;
    (void
    )co_await sample.sample(source, topics_, schemas::IdsInUse::Sample::kOldestAndNewest, deadline);
    const auto meanings = co_await sample.resolve(&source_.registry);
    for (const schemas::IdMeaning& one : meanings)
        if (one.doubt.empty() && !one.used.is_in_header)
            detected_.emplace(one.used.topic, one.used.is_key);
    co_return Status{};
}

// The notes decide only for a schema that the source has deleted.
runtime::Task<Status> SchemaComparison::learn_translation(
    std::string topic, client::TranslatedId used
) {
    const schemas::SchemaId id = used.source;
    SEALANE_CO_CHECK(co_await learn(source_, id));
    if (used.latest < 0) co_return Status{};
    SEALANE_CO_CHECK(co_await learn(target_, used.latest));
    const schemas::SchemaId number = target_.numbers.at(used.latest);
    if (number == number_of(kUnknownAtTarget) || number == source_.numbers.at(id))
        co_return Status{};
    if (source_.numbers.at(id) < 0) {
        source_.numbers[id] = deleted_.emplace(number, -id).first->second;
        co_return Status{};
    }
    if (config::reduces_schemas(link_.records)) co_return Status{};
    schemas::IdMeaning meaning;
    SEALANE_CO_TRY(meaning.schemas, co_await source_.registry.fetch(id));
    meaning.digest = schemas::digests_of(meaning.schemas).at(id);
    SEALANE_CO_TRY(const bool is_same, co_await is_same_at_target(meaning, topic, used.latest));
    if (is_same) source_.numbers[id] = number;
    co_return Status{};
}

runtime::Task<Result<bool>> SchemaComparison::is_same_at_target(
    schemas::IdMeaning meaning, std::string topic, schemas::SchemaId id
) {
    const schemas::IdAtTarget at{link_.to.value, std::move(topic), id};
    const auto verdict = co_await schemas::check_id(&target_.registry, std::move(meaning), at);
    if (verdict.is_target_silent) co_return fail(ErrorCode::kNetworkException, verdict.text);
    co_return verdict.match == schemas::IdMatch::kSame;
}

Status SchemaComparison::apply_rules(schemas::IdMeaning& meaning) const {
    if (meaning.schemas.empty()) return {};
    const config::RecordRules rules = config::rules_of_topic(link_.records, meaning.used.topic);
    SEALANE_TRY(
        meaning.schemas, masking::schemas_after_rules(rules, meaning.used.is_key, meaning.schemas)
    );
    meaning.digest = schemas::digests_of(meaning.schemas).at(meaning.source_id());
    return {};
}

runtime::Task<Status> SchemaComparison::learn_after_rules(schemas::UsedId used) {
    SEALANE_CO_CHECK(co_await learn(source_, used.id));
    const auto lock = lock_;
    const auto turn = co_await lock->take();
    schemas::IdMap& numbers = numbers_after_rules_[used.topic];
    if (numbers.contains(used.id)) co_return Status{};
    schemas::SchemaId number = source_.numbers.at(used.id);
    schemas::IdMeaning meaning{used};
    if (number > 0) {
        SEALANE_CO_TRY(meaning.schemas, co_await source_.registry.fetch(used.id));
    }
    // No record crosses with a schema that cannot be reduced.
    if (number > 0 && apply_rules(meaning)) {
        number = number_of(meaning.digest);
        const std::string topic = target_topic_of(link_, used.topic);
        const auto& noted = notes_[topic].ids;
        const schemas::SchemaId id = noted.contains(used.id) ? noted.at(used.id).latest : 0;
        if (id > 0 && target_.numbers.at(id) != number) {
            SEALANE_CO_TRY(const bool is_same, co_await is_same_at_target(meaning, topic, id));
            if (is_same) number = target_.numbers.at(id);
        }
    }
    numbers[used.id] = number;
    co_return Status{};
}

config::SchemaFraming SchemaComparison::framing_of(const std::string& topic) const {
    config::SchemaFraming framing = link_.schemas.framing_of(topic);
    framing.copies_unframed = true;  // such records are compared as they are
    if (!framing.is_detected) return framing;
    const auto copy = notes_.find(target_topic_of(link_, topic));
    const auto has_ids = [&](bool is_key, bool client::TranslatedId::* part) {
        return detected_.contains({topic, is_key}) ||
               (copy != notes_.end() && copy->second.has_ids_in(part));
    };
    framing.keys = has_ids(true, &client::TranslatedId::is_in_keys);
    framing.values = has_ids(false, &client::TranslatedId::is_in_values);
    return framing;
}

void SchemaComparison::prepare(ComparedSides& sides, const std::string& topic) {
    if (topic.starts_with("__")) return;
    topics_.insert(topic);
    sides.source_filter = [this, topic](kafka::RecordBatch batch) {
        // The comparison reports a batch that cannot be read.
        (void)ids_.add({topic, PartitionId(0)}, batch);
        return renumber(source_, topic, std::move(batch));
    };
    if (!link_.schemas.framing_of(topic).has_ids()) return;
    sides.target_filter = [this, topic](kafka::RecordBatch batch) {
        return renumber(target_, topic, std::move(batch));
    };
}

runtime::Task<void> SchemaComparison::check_ids(
    client::ClusterClient& source, LinkVerdict& verdict, Instant deadline
) {
    auto meanings = co_await ids_.resolve(&source_.registry);
    if (verdict.by_digest() > 0) {
        schemas::IdsInUse sample;
        const Status sampled = co_await sample.sample(
            source, topics_, schemas::IdsInUse::Sample::kOldestAndNewest, deadline
        );
        if (!sampled)
            verdict.unknown_schemas.push_back(
                "the sample of schema IDs is incomplete: " + sampled.error().to_string()
            );
        const auto is_new = [this](const schemas::UsedId& id) { return !ids_.contains(id); };
        auto more = co_await sample.resolve(&source_.registry, is_new);
        std::ranges::move(more, std::back_inserter(meanings));
    }
    for (schemas::IdMeaning& meaning : meanings) {
        if (!apply_rules(meaning)) continue;  // no record crosses with that schema
        const schemas::UsedId& used = meaning.used;
        schemas::IdAtTarget at{
            link_.to.value, target_topic_of(link_, used.topic), used.id, used.guid
        };
        const config::SchemaFraming framing = framing_of(used.topic);
        const schemas::SchemaId id = meaning.source_id();
        const bool is_translated = id != 0 && framing.translates(used.is_key, used.is_in_header);
        if (is_translated) {
            const auto& translated = notes_[at.topic].ids;
            if (!translated.contains(id) || translated.at(id).latest <= 0) continue;
            at.id = translated.at(id).latest;
        }
        const auto found = co_await schemas::check_id(&target_.registry, meaning, at);
        // The records with a translated ID of another schema differ themselves.
        if (found.is_wrong() && (!is_translated || found.lacks_subject))
            std::ranges::find_if(verdict.partitions, [&used](const PartitionVerdict& one) {
                return one.source.topic == used.topic;
            })->differs(found.text);
        if (found.match == schemas::IdMatch::kUnknown)
            verdict.unknown_schemas.push_back(found.text);
    }
}

runtime::Task<Result<kafka::RecordBatch>> SchemaComparison::renumber(
    Side& side, std::string topic, kafka::RecordBatch batch
) {
    const config::SchemaFraming framing = framing_of(topic);
    if (!framing.has_ids() && !framing.is_detected) co_return batch;
    const bool is_reduced = &side == &source_ && config::reduces_schemas(link_.records);
    const schemas::IdMap& known = is_reduced ? numbers_after_rules_[topic] : side.numbers;
    const auto numbered = [&](const schemas::WireId& wire) -> std::optional<schemas::WireId> {
        if (wire.id == 0 && !side.ids_of_guids.contains(wire.guid)) return std::nullopt;
        const schemas::SchemaId id = wire.id != 0 ? wire.id : side.ids_of_guids.at(wire.guid);
        if (id == 0) return wire;
        const auto found = known.find(id);
        if (found == known.end()) return std::nullopt;
        const schemas::SchemaId number =
            deleted_.contains(found->second) ? deleted_.at(found->second) : found->second;
        if (wire.id != 0) return schemas::WireId{number};
        Uuid guid;
        store_be(std::as_writable_bytes(std::span(guid.bytes)).data(), number);
        return schemas::WireId{0, guid};
    };
    const auto apply = [&] {
        return schemas::with_ids(batch, framing, numbered, kafka::Codec::kNone);
    };
    auto renumbered = apply();
    if (renumbered || renumbered.error().code() != ErrorCode::kNotFound) co_return renumbered;
    SEALANE_CO_TRY(const auto ids, schemas::ids_in(batch, framing, batch->base_offset()));
    for (const auto& [wire, use] : ids) {
        schemas::SchemaId id = wire.id;
        if (id == 0) {
            SEALANE_CO_TRY(id, co_await learn_guid(side, wire.guid));
        }
        if (id == 0) continue;
        const schemas::UsedId used{topic, use.is_key, id};
        SEALANE_CO_CHECK(co_await (is_reduced ? learn_after_rules(used) : learn(side, id)));
    }
    co_return apply();
}

runtime::Task<Status> SchemaComparison::learn(Side& side, schemas::SchemaId id) {
    const auto lock = lock_;
    const auto turn = co_await lock->take();
    if (side.numbers.contains(id)) co_return Status{};
    const auto fetched = co_await side.registry.fetch(id);
    if (!fetched) {
        if (fetched.error().code() != ErrorCode::kNotFound) co_return fail(fetched.error());
        // The link negates the ID of a deleted schema, and never writes one that the target lacks.
        side.numbers[id] = &side == &source_ ? -id : number_of(kUnknownAtTarget);
        co_return Status{};
    }
    for (const auto& [one, digest] : schemas::digests_of(*fetched))
        side.numbers.emplace(one, number_of(digest));
    co_return Status{};
}

runtime::Task<Result<schemas::SchemaId>> SchemaComparison::learn_guid(Side& side, Uuid guid) {
    const auto lock = lock_;
    const auto turn = co_await lock->take();
    if (side.ids_of_guids.contains(guid)) co_return side.ids_of_guids.at(guid);
    const auto id = co_await side.registry.id_of(guid);
    if (!id && id.error().code() != ErrorCode::kNotFound) co_return fail(id.error());
    co_return side.ids_of_guids[guid] = id.value_or(0);
}

schemas::SchemaId SchemaComparison::number_of(const std::string& digest) {
    return numbers_.try_emplace(digest, static_cast<schemas::SchemaId>(numbers_.size() + 1))
        .first->second;
}

}  // namespace sealane::topology
