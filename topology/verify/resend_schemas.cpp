#include "topology/verify/resend_schemas.hpp"

#include "common/masking/rule_fields.hpp"
#include "common/schemas/id_check.hpp"
#include "common/schemas/subjects.hpp"
#include "topology/links/link_topics.hpp"

namespace sealane::topology {

using runtime::Task;

Task<Result<std::unique_ptr<ResendSchemas>>> ResendSchemas::open(
    const Topology& topology, const Link& link, client::ClusterClient& target, Duration timeout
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
    const Instant deadline = target.world().now() + timeout;
    SEALANE_CO_TRY(auto notes, co_await client::read_copy_notes(target, link.name.value, deadline));
    co_return std::make_unique<ResendSchemas>(
        target, link, *from->schema_registry, *to->schema_registry, std::move(notes), timeout
    );
}

Task<Result<kafka::RecordBatch>> ResendSchemas::translate(
    std::string topic, kafka::RecordBatch batch
) {
    const config::SchemaFraming framing = link_.schemas.framing_of(topic);
    SEALANE_CO_CHECK(schemas::ids_in(batch, framing, batch->base_offset()));
    for (const bool is_key : {true, false}) {
        // With detection, each pass would also translate the other part's header.
        const config::SchemaFraming part{is_key && framing.keys, !is_key && framing.values, true};
        SEALANE_CO_TRY(const auto uses, schemas::ids_in(batch, part, batch->base_offset()));
        auto& known = translated_[{topic, is_key}];
        for (const auto& [wire, use] : uses) {
            if (known.contains(wire)) continue;
            const auto found = co_await name_at_target(topic, wire, use);
            if (!found)
                co_return fail(found.error().in("translating schema " + schemas::wire_id_text(wire))
                );
            known.emplace(wire, *found);
        }
        const auto at_target = [&known](const schemas::WireId& wire) {
            return std::optional(known.contains(wire) ? known.at(wire) : wire);
        };
        SEALANE_CO_TRY(batch, schemas::with_ids(batch, part, at_target, batch->codec()));
    }
    co_return batch;
}

Task<Result<schemas::WireId>> ResendSchemas::name_at_target(
    std::string topic, schemas::WireId wire, schemas::IdUse use
) {
    if (!wire.guid.is_zero()) {
        SEALANE_CO_TRY(wire.id, co_await source_.id_of(wire.guid));
    }
    SEALANE_CO_TRY(const schemas::SchemaId id, co_await id_at_target(topic, wire, use));
    if (wire.guid.is_zero()) co_return schemas::WireId{id};
    SEALANE_CO_TRY(const auto stored, co_await target_.fetch(id));
    if (stored.back().guid.is_zero())
        co_return fail(ErrorCode::kUnsupported, "the target's registry assigns no GUIDs");
    co_return schemas::WireId{0, stored.back().guid};
}

Task<Result<schemas::SchemaId>> ResendSchemas::id_at_target(
    std::string topic, schemas::WireId wire, schemas::IdUse use
) {
    using enum schemas::Identified::Evidence;
    using client::TranslatedId;
    using schemas::Schema;
    const config::RecordRules rules = config::rules_of_topic(link_.records, topic);
    const std::string target_topic = target_topic_of(link_, topic);
    const auto reduces = [&use](const config::RecordRule& rule) {
        return rule.reduces_schema_of(use.is_key);
    };
    const bool is_reduced = std::ranges::any_of(rules, reduces);
    const bool has_ids = wire.is_in_header || !link_.schemas.framing_of(topic).is_detected ||
                         is_reduced ||
                         notes_[target_topic].has_ids_in(
                             use.is_key ? &TranslatedId::is_in_keys : &TranslatedId::is_in_values
                         );
    // A reduced schema changes with the rules, so its note may be out of date.
    const auto& noted = notes_[target_topic].ids;
    if (has_ids && !is_reduced && noted.contains(wire.id)) co_return noted.at(wire.id).latest;
    SEALANE_CO_TRY(auto found, co_await schemas::identify(source_, topic, wire.id, use));
    if (!has_ids && found.evidence == kNoId) co_return wire.id;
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
    SEALANE_CO_TRY(const schemas::SchemaId id, co_await copier.copy(std::move(own), {}));
    SEALANE_CO_CHECK(co_await note_use(target_topic, id));
    co_return id;
}

Task<Status> ResendSchemas::note_use(std::string topic, schemas::SchemaId id) {
    SEALANE_CO_TRY(const auto stored, co_await target_.fetch(id));
    const Instant deadline = cluster_.world().now() + timeout_;
    SEALANE_CO_TRY(const auto info, co_await cluster_.topic(topic, deadline));
    const kafka::LinkUsedSchema used{
        topic, info.id, link_.schemas.subject_prefix, id, schemas::checksum_of(stored)
    };
    std::vector<kafka::Record> notes(1);
    SEALANE_CO_TRY(notes.front(), kafka::note_of(used, cluster_.world().wall()));
    co_return co_await notebook_.write(std::move(notes), deadline);
}

}  // namespace sealane::topology
