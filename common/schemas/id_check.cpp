#include "common/schemas/id_check.hpp"

#include "common/base/crc32c.hpp"
#include "common/base/text.hpp"
#include "common/identity/sha256.hpp"
#include "common/schemas/subjects.hpp"
#include "common/store/web_formats.hpp"

#include <boost/json/serialize.hpp>

#include <set>

namespace sealane::schemas {
namespace {

using runtime::Task;

// The JSON parser limits the depth.
boost::json::value with_sorted_keys(boost::json::value value) {
    if (value.is_array())
        for (boost::json::value& item : value.get_array()) item = with_sorted_keys(std::move(item));
    if (!value.is_object()) return value;
    std::map<std::string, boost::json::value> members;
    for (auto& member : value.get_object())
        members.emplace(std::string(member.key()), with_sorted_keys(std::move(member.value())));
    boost::json::object sorted;
    for (auto& [key, member] : members) sorted.emplace(key, std::move(member));
    return sorted;
}

// Registries rewrite the texts that they store, so only the target's can tell whether another text
// is the same schema. It looks up each of the source's texts with its own references.
Task<Result<bool>> is_same_to_registry(
    Registry& registry, const std::vector<Schema>& source, const std::vector<Schema>& target
) {
    const auto source_digests = digests_of(source);
    const auto target_digests = digests_of(target);
    std::vector<std::pair<SchemaId, SchemaId>> pending{{source.back().id, target.back().id}};
    std::set<std::pair<SchemaId, SchemaId>> seen;
    while (!pending.empty()) {
        const auto ids = pending.back();
        pending.pop_back();
        const auto ours = std::ranges::find(source, ids.first, &Schema::id);
        const auto theirs = std::ranges::find(target, ids.second, &Schema::id);
        if (ours == source.end() || theirs == target.end()) co_return false;
        if (!seen.insert(ids).second ||
            source_digests.at(ours->id) == target_digests.at(theirs->id))
            continue;
        if (ours->type != theirs->type || ours->references.size() != theirs->references.size())
            co_return false;
        Registrations known;
        for (const Schema::Reference& reference : ours->references) {
            const auto named =
                std::ranges::find(theirs->references, reference.name, &Schema::Reference::name);
            if (named == theirs->references.end()) co_return false;
            const Schema& other = *std::ranges::find(target, named->id, &Schema::id);
            known[reference.id] = {other.id, other.subject, other.version};
            pending.emplace_back(reference.id, other.id);
        }
        if (theirs->subject.empty()) co_return false;
        Schema lookup = *ours;
        lookup.contract = theirs->contract;
        const auto found = co_await registry.find(lookup, theirs->subject, known);
        if (!found && found.error().code() != ErrorCode::kNotFound) co_return fail(found.error());
        if (!found || found->id != theirs->id) co_return false;
    }
    co_return true;
}

// The verdict's text is the end of a sentence about the ID.
Task<Result<IdVerdict>> compare_at_target(
    Registry& registry, const IdMeaning& source, IdAtTarget target
) {
    using enum IdMatch;
    const std::string where = "the registry of " + target.cluster;
    Result<SchemaId> id = target.id;
    if (target.id == 0) id = co_await registry.id_of(target.guid);
    if (!id && id.error().code() == ErrorCode::kNotFound)
        co_return IdVerdict{source.used, kMissing, "is missing from " + where};
    SEALANE_CO_TRY(target.id, std::move(id));
    auto fetched = co_await registry.fetch(target.id);
    if (!fetched && fetched.error().code() == ErrorCode::kNotFound)
        co_return IdVerdict{source.used, kMissing, "is missing from " + where};
    if (!fetched) co_return fail(fetched.error());
    const bool has_same_digest = digests_of(*fetched).at(target.id) == source.digest;
    if (has_same_digest && !source.has_topic_subject) co_return IdVerdict{source.used};
    if (!has_same_digest && source.schemas.empty())
        co_return IdVerdict{
            source.used,
            kUnknown,
            "has another text in " + where +
                ", and may be another schema; to find out, run sealane link verify, or add "
                "schemas: true to the crossing"
        };
    SEALANE_CO_TRY(const auto subjects, co_await registry.subjects_of(target.id));
    if (!has_same_digest) {
        if (!subjects.empty()) fetched->back().subject = subjects.front().subject;
        SEALANE_CO_TRY(
            const bool is_same, co_await is_same_to_registry(registry, source.schemas, *fetched)
        );
        if (!is_same)
            co_return IdVerdict{source.used, kDifferent, "is a different schema in " + where};
    }
    const std::string subject = topic_subject(target.topic, source.used.is_key);
    if (!source.has_topic_subject ||
        std::ranges::count(subjects, subject, &Registration::subject) > 0)
        co_return IdVerdict{source.used};
    co_return IdVerdict{
        source.used, kMissing, concat("is missing from the subject ", subject, " in ", where), true
    };
}

}  // namespace

std::map<SchemaId, std::string> digests_of(const std::vector<Schema>& schemas) {
    std::map<SchemaId, std::string> digests;
    for (const Schema& schema : schemas) {
        boost::json::value text = store::parse_json(schema.text);
        if (!text.is_structured()) text = schema.text;
        boost::json::object references;
        for (const Schema::Reference& reference : schema.references)
            references[reference.name] = digests[reference.id];
        boost::json::object content{
            {"type", schema.type}, {"text", std::move(text)}, {"references", std::move(references)}
        };
        digests[schema.id] =
            identity::sha256_hex(boost::json::serialize(with_sorted_keys(std::move(content))));
    }
    return digests;
}

std::int64_t checksum_of(const std::vector<Schema>& schemas) {
    std::string texts;
    for (const Schema& schema : schemas) texts += schema.text;
    std::erase_if(texts, [](char c) { return c == ' ' || c == '\n'; });
    return crc32c(BufferSlice::copy_of(texts).view());
}

Task<IdVerdict> check_id(Registry* registry, IdMeaning source, IdAtTarget target) {
    IdVerdict verdict{source.used, IdMatch::kUnknown};
    if (source.digest.empty()) {
        verdict.text = "was not checked: " + source.doubt;
    } else if (registry == nullptr) {
        verdict.text = "was not checked: " + target.cluster + " declares no schema_registry";
    } else if (auto compared = co_await compare_at_target(*registry, source, target); !compared) {
        verdict.text = concat(
            "was not checked: the registry of ",
            target.cluster,
            " fails: ",
            compared.error().detail()
        );
        verdict.is_target_silent = source.doubt.empty();
    } else {
        verdict = *std::move(compared);
    }
    if (verdict.is_wrong() && !source.doubt.empty()) {
        verdict.match = IdMatch::kUnknown;
        verdict.text += ", but " + source.doubt;
    }
    if (verdict.match == IdMatch::kSame) co_return verdict;
    const WireId wire{target.id, target.guid};
    verdict.text = concat(
        wire.is_unreadable() ? "a schema ID" : "schema ID " + wire_id_text(wire),
        source.used.is_key ? " in the keys of " : " in the values of ",
        target.topic,
        " ",
        verdict.text
    );
    co_return verdict;
}

}  // namespace sealane::schemas
