#include "topology/verify/resend_schemas.hpp"

#include "common/base/text.hpp"
#include "common/masking/rule_fields.hpp"
#include "common/schemas/subjects.hpp"
#include "topology/links/link_topics.hpp"

namespace sealane::topology {

using runtime::Task;

Task<Result<std::unique_ptr<ResendSchemas>>> ResendSchemas::open(
    const Topology& topology, const Link& link, client::ClusterClient& target, Instant deadline
) {
    if (link.schemas.empty()) co_return nullptr;
    const Cluster* const from = topology.find_cluster(link.from.value);
    const Cluster* const to = topology.find_cluster(link.to.value);
    if (from == nullptr || to == nullptr || !from->schema_registry || !to->schema_registry)
        co_return fail(
            ErrorCode::kBadConfig,
            "link " + link.name.value +
                " translates schema IDs, so both clusters need schema_registry"
        );
    SEALANE_CO_TRY(auto notes, co_await client::read_copy_notes(target, link.name.value, deadline));
    co_return std::make_unique<ResendSchemas>(
        target.world(), link, *from->schema_registry, *to->schema_registry, std::move(notes)
    );
}

Task<Status> ResendSchemas::translate(std::string topic, kafka::Record& record) {
    const config::SchemaFraming framing = link_.schemas.framing_of(topic);
    for (const bool is_key : {true, false}) {
        const auto id = schemas::schema_id_of(record, is_key);
        if (!id || !(is_key ? framing.keys : framing.values)) continue;
        std::optional<BufferSlice>& part = is_key ? record.key : record.value;
        const schemas::UsedId used{topic, is_key, *id};
        if (!translated_.contains(used)) {
            const schemas::IdUse use{record.offset, is_key, part->size() == sizeof(std::int64_t)};
            const auto found = co_await id_at_target(topic, *id, use);
            if (!found)
                co_return fail(found.error().in(
                    concat("translating schema ", *id, " of offset ", record.offset.value)
                ));
            translated_.emplace(used, *found);
        }
        std::string bytes(part->text());
        store_be(std::as_writable_bytes(std::span(bytes)).data() + 1, translated_.at(used));
        part = BufferSlice::copy_of(bytes);
    }
    co_return Status{};
}

Task<Result<schemas::SchemaId>> ResendSchemas::id_at_target(
    std::string topic, schemas::SchemaId id, schemas::IdUse use
) {
    using enum schemas::Identified::Evidence;
    using client::TranslatedId;
    using schemas::Schema;
    const config::RecordRules rules = config::rules_of_topic(link_.records, topic);
    const std::string target_topic = target_topic_of(link_, topic);
    SEALANE_CO_TRY(auto found, co_await schemas::identify(source_, topic, id, use));
    const auto reduces = [&use](const config::RecordRule& rule) {
        return rule.reduces_schema_of(use.is_key);
    };
    const bool has_ids = !link_.schemas.framing_of(topic).is_detected ||
                         std::ranges::any_of(rules, reduces) ||
                         notes_[target_topic].has_ids_in(
                             use.is_key ? &TranslatedId::is_in_keys : &TranslatedId::is_in_values
                         );
    if (!has_ids && found.evidence == kNoId) co_return id;
    if (!has_ids && found.evidence == kDoubtful)
        co_return fail(
            ErrorCode::kInvalidRecord,
            "it may be no schema ID; list the topic under schemas.keys, schemas.values or "
            "schemas.exclude"
        );
    if (found.schemas.empty())
        co_return fail(ErrorCode::kNotFound, "the source's registry lacks it; restore it there");
    SEALANE_CO_TRY(auto all, masking::schemas_after_rules(rules, use.is_key, found.schemas));
    Schema own = std::move(all.back());
    all.pop_back();
    own.role = use.is_key ? Schema::kOfKeys : Schema::kOfValues;
    schemas::SubjectCopier copier(target_, {topic, target_topic, link_.schemas.subject_prefix});
    for (Schema& reference : all) {
        reference.role = Schema::kReference;
        copier.remember(reference);
    }
    co_return co_await copier.copy(std::move(own), {});
}

}  // namespace sealane::topology
