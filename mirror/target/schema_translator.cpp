#include "mirror/target/schema_translator.hpp"

#include "common/base/text.hpp"
#include "common/kafka/records/batch_cursor.hpp"
#include "common/link/link_advice.hpp"
#include "common/link/link_topic.hpp"
#include "common/schemas/id_check.hpp"
#include "mirror/link/link_types.hpp"
#include "mirror/link/schema_intervals.hpp"
#include "mirror/target/key_translation.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {

// A source ID has one translation in each target topic.
Error conflicting_reductions(schemas::SchemaId id, const std::string& topic) {
    return {
        ErrorCode::kInvalidRecord,
        concat(
            "the record rules reduce schema ",
            id,
            " of the source in two different ways for ",
            topic,
            "; give its keys and values different schemas, and its source topics the same rules"
        )
    };
}

}  // namespace

bool SchemaTranslator::is_ready(const std::string& topic, const std::vector<schemas::Schema>& sent)
    const {
    const auto found = topics_.find(topic);
    return sent.empty() && found != topics_.end() &&
           (found->second.notes || !context_.half.schemas.detects) &&
           context_.world.now() < found->second.next_check;
}

std::vector<kafka::LinkUsedSchema> SchemaTranslator::used_in(const std::string& topic) const {
    std::vector<kafka::LinkUsedSchema> used;
    const auto found = notebook_.notes().schemas.find(topic);
    if (found == notebook_.notes().schemas.end()) return used;
    for (const auto& [id, one] : found->second)
        if (one.topic_id == topics_.at(topic).id &&
            one.subject_prefix == context_.half.schemas.subject_prefix)
            used.push_back(one);
    return used;
}

Task<Result<std::int64_t>> SchemaTranslator::checksum_of(schemas::SchemaId id) {
    SEALANE_CO_TRY(const auto all, co_await registry_.fetch(id));
    co_return schemas::checksum_of(all);
}

Task<Status> SchemaTranslator::check_used(const std::string& topic) {
    const HalfConfig& half = context_.half;
    Topic& state = topics_.at(topic);
    const Instant deadline = context_.world.now() + kPatience;
    SEALANE_CO_CHECK(co_await client::make_link_topic(
        context_.cluster, kafka::positions_topic_of(half.link), deadline
    ));
    SEALANE_CO_CHECK(co_await notebook_.read(deadline));
    for (const kafka::LinkUsedSchema& used : used_in(topic)) {
        const auto checksum = co_await checksum_of(used.id);
        if (checksum && *checksum == used.checksum) continue;
        const bool is_down = !checksum && checksum.error().code() != ErrorCode::kNotFound;
        if (is_down && state.is_checked) break;  // known IDs continue through an outage
        if (is_down)
            co_return fail(checksum.error().in("cannot read the registry of " + half.cluster));
        state.is_checked = false;
        state.next_check = {};
        co_return fail(
            ErrorCode::kNotFound,
            concat(
                "the registry of ",
                half.cluster,
                " has lost or changed schema ",
                used.id,
                ", which records in ",
                topic,
                " use. Restore the registry, or ",
                client::kSecondCopyAdvice,
                ". To give up "
                "these records and continue, change the link's subject_prefix"
            )
        );
    }
    state.is_checked = true;
    state.next_check = context_.world.now() + schema_check_interval(context_.config);
    co_return Status{};
}

Task<Status> SchemaTranslator::load_notes(const std::string& topic) {
    SEALANE_CO_TRY(
        auto all,
        co_await client::read_copy_notes(
            context_.cluster, context_.half.link, context_.world.now() + kPatience
        )
    );
    topics_.at(topic).notes = std::move(all[topic]);
    co_return Status{};
}

// The source's IDs ascend as its versions do. The status reports a subject that is still missing.
Task<void> SchemaTranslator::add_topic_subjects(
    const std::string& topic, schemas::SubjectCopier& copier
) {
    for (const auto& [source, note] : topics_.at(topic).notes->ids) {
        if (note.is_in_keys || !note.may_be_in_keys() || note.latest <= 0) continue;
        if (const Status added = co_await copier.add_topic_subjects(note.latest); !added)
            context_.world.log("mirror.schemas")
                .warning(
                    "cannot add a schema to its topic's subject",
                    {{"link", context_.half.link}, {"id", note.latest}, {"error", added.error()}}
                );
    }
}

Task<Result<schemas::SchemaId>> SchemaTranslator::add(
    const std::string& topic,
    schemas::SubjectCopier& copier,
    schemas::Schema schema,
    std::vector<schemas::Schema> earlier
) {
    const Topic& state = topics_.at(topic);
    if (schema.text.empty() && schema.id > 0) {
        const auto before = state.notes->ids.find(schema.id);
        const bool is_registered =
            before != state.notes->ids.end() &&
            std::ranges::count(used_in(topic), before->second.latest, &kafka::LinkUsedSchema::id) >
                0;
        // No registry assigns a negative ID, so no consumer decodes its records with a wrong
        // schema.
        co_return is_registered ? before->second.latest : -schema.id;
    }
    // Version 0.4.0 registered schemas without their metadata and rules, which would change the ID.
    if (const auto before = state.notes->ids.find(schema.id);
        !schema.contract.empty() && before != state.notes->ids.end()) {
        const auto stored = co_await registry_.fetch(before->second.latest);
        if (!stored && stored.error().code() != ErrorCode::kNotFound)
            co_return fail(stored.error());
        if (stored && stored->back().contract.empty()) schema.contract.clear();
    }
    SEALANE_CO_TRY(const schemas::SchemaId id, co_await copier.copy(schema, std::move(earlier)));
    if (std::ranges::count(used_in(topic), id, &kafka::LinkUsedSchema::id) == 0) {
        kafka::LinkUsedSchema used{topic, state.id, context_.half.schemas.subject_prefix, id};
        SEALANE_CO_TRY(used.checksum, co_await checksum_of(id));
        std::vector<kafka::Record> notes(1);
        SEALANE_CO_TRY(notes.front(), kafka::note_of(used, context_.world.wall()));
        SEALANE_CO_CHECK(
            co_await notebook_.write(std::move(notes), context_.world.now() + kPatience)
        );
    }
    context_.world.log("mirror.schemas")
        .info(
            "schema registered",
            {{"link", context_.half.link},
             {"subject", schema.subject},
             {"source_id", schema.id},
             {"target_id", id}}
        );
    co_return id;
}

Task<Status> SchemaTranslator::use_id(
    const std::string& topic, schemas::UsedId used, schemas::SchemaId target
) {
    Topic& state = topics_.at(topic);
    const schemas::SchemaId source = used.id;
    if (state.ids.contains(source)) target = state.ids.at(source);
    if (!used.guid.is_zero()) {
        SEALANE_CO_TRY(const Uuid guid, co_await guid_of(target));
        state.guids[used.guid] = guid;
    }
    if (used.is_key && !used.is_in_header && source != target)
        SEALANE_CO_CHECK(co_await check_changed_keys(context_, used.topic, topic, *state.notes));
    auto& noted = state.notes->ids;
    client::TranslatedId note{state.id, source, target};
    if (noted.contains(source)) {
        note = noted.at(source);
    } else if (std::ranges::any_of(noted, [target](const auto& other) {
                   return other.second.first == target;
               })) {
        note.first = 0;  // two keys of the source would become one
    }
    note.latest = target;
    (used.is_in_header ? note.is_in_headers
     : used.is_key     ? note.is_in_keys
                       : note.is_in_values) = true;
    if (!noted.contains(source) || noted.at(source) != note) {
        SEALANE_CO_CHECK(co_await client::write_copy_note(
            context_.cluster, context_.half.link, topic, note, context_.world.now() + kPatience
        ));
        noted[source] = note;
    }
    if (note.first != target) {
        SEALANE_CO_TRY(const bool compacts, co_await may_compact(context_.cluster, topic));
        if (compacts) state.unfit_for_keys.insert(source);
    }
    state.ids.emplace(source, target);
    state.registered.insert(std::move(used));
    co_return Status{};
}

// A GUID is a hash that includes the subjects of references, so the target may have another one.
Task<Result<Uuid>> SchemaTranslator::guid_of(schemas::SchemaId id) {
    SEALANE_CO_TRY(const auto stored, co_await registry_.fetch(id));
    const Uuid guid = stored.back().guid;
    if (guid.is_zero())
        co_return fail(
            ErrorCode::kUnsupported,
            "records have the GUID of their schema in a header, but the registry of " +
                context_.half.cluster +
                " assigns no GUIDs; use Confluent Schema Registry 8.0 or later there, or take the "
                "topic out of the link's schemas"
        );
    SEALANE_CO_CHECK(co_await registry_.id_of(guid));
    co_return guid;
}

Status SchemaTranslator::check_keys(const std::string& topic, const kafka::RecordBatch& batch)
    const {
    const std::set<schemas::SchemaId>& unfit = topics_.at(topic).unfit_for_keys;
    if (unfit.empty()) return {};
    SEALANE_TRY(
        const auto ids,
        schemas::ids_in(batch, {.keys = true, .copies_unframed = true}, batch->base_offset())
    );
    for (const auto& [id, use] : ids)
        if (!id.is_in_header && unfit.contains(id.id))
            return fail(
                ErrorCode::kInvalidRecord,
                concat(
                    "after a change of a registry, key schema ",
                    id.id,
                    " translates to another ID than before, or to that of another schema",
                    changed_keys_text(topic)
                )
            );
    return {};
}

Task<Status> SchemaTranslator::prepare(
    std::string source_topic, std::string topic, std::vector<schemas::Schema> sent
) {
    using schemas::Schema;
    SEALANE_CO_TRY(
        const auto target, co_await context_.cluster.topic(topic, context_.world.now() + kPatience)
    );
    Topic& state = topics_[topic];
    if (state.id != target.id) state = {};
    state.id = target.id;
    bool is_just_checked = !is_ready(topic, {});
    if (is_just_checked) SEALANE_CO_CHECK(co_await check_used(topic));
    if (!state.notes && (!sent.empty() || context_.half.schemas.detects || !used_in(topic).empty()))
        SEALANE_CO_CHECK(co_await load_notes(topic));
    schemas::SubjectCopier::Names names{source_topic, topic, context_.half.schemas.subject_prefix};
    const auto entry = state.copiers.try_emplace(source_topic, registry_, std::move(names));
    schemas::SubjectCopier& copier = entry.first->second;
    if (entry.second && state.notes) co_await add_topic_subjects(topic, copier);
    std::vector<Schema> earlier;
    for (const Schema& schema : sent) {
        copier.remember(schema);
        const Schema::Role role = copier.role_of(schema);
        if (role == Schema::kEarlierVersion) earlier.push_back(schema);
        if (role == Schema::kEarlierVersion || schema.role == Schema::kReference) continue;
        std::vector<Schema> its_earlier = std::exchange(earlier, {});
        const schemas::UsedId used{
            source_topic, role == Schema::kOfKeys, schema.id, schema.guid, schema.is_in_header
        };
        if (state.registered.contains(used)) continue;
        if (config::reduces_schemas(context_.half.records) && !schema.text.empty() &&
            state.texts.try_emplace(schema.id, schema.text).first->second != schema.text)
            co_return fail(conflicting_reductions(schema.id, topic));
        // A registry that has lost the topic's schemas would assign their IDs again.
        if (!std::exchange(is_just_checked, true)) SEALANE_CO_CHECK(co_await check_used(topic));
        const auto added = co_await add(topic, copier, schema, std::move(its_earlier));
        if (!added)
            co_return fail(
                added.error().code(),
                concat(
                    "cannot register the source's schema ",
                    schema.id,
                    ": ",
                    added.error().detail(),
                    "; the partition continues once the registry of ",
                    context_.half.cluster,
                    " accepts it"
                )
            );
        SEALANE_CO_CHECK(co_await use_id(topic, used, *added));
    }
    co_return Status{};
}

Result<BufferSlice> SchemaTranslator::translate(
    const std::string& topic, const BufferSlice& batches, config::SchemaFraming framing
) const {
    if (framing.is_detected) {
        const auto& notes = topics_.at(topic).notes;
        framing.keys = notes && notes->has_ids_in(&client::TranslatedId::is_in_keys);
        framing.values = notes && notes->has_ids_in(&client::TranslatedId::is_in_values);
        if (!framing.has_ids() &&
            !(notes && notes->has_ids_in(&client::TranslatedId::is_in_headers)))
            return batches;
    }
    const Topic& state = topics_.at(topic);
    const auto at_target = [&](const schemas::WireId& id) -> std::optional<schemas::WireId> {
        if (const auto found = state.ids.find(id.id); found != state.ids.end())
            return schemas::WireId{found->second};
        if (state.guids.contains(id.guid)) return schemas::WireId{0, state.guids.at(id.guid)};
        // No registry has another schema under a GUID, so an untranslated one is never misread.
        return id.id == 0 && framing.copies_unframed ? std::optional(id) : std::nullopt;
    };
    BufferChain all;
    kafka::BatchCursor cursor(batches, kafka::Truncation::kIsError);
    while (true) {
        SEALANE_TRY(const auto batch, cursor.next());
        if (!batch) return all.joined();
        if (framing.keys) SEALANE_CHECK(check_keys(topic, *batch));
        const auto translated = schemas::with_ids(*batch, framing, at_target, (*batch)->codec());
        if (!translated && translated.error().code() == ErrorCode::kNotFound)
            return fail(
                ErrorCode::kNotFound,
                translated.error().detail() +
                    (framing.is_detected ? "; restore it at the source's registry, or " : "; ") +
                    "give the source's mirror the same schemas setting"
            );
        if (!translated) return fail(translated.error());
        all.append(translated->bytes());
    }
}

}  // namespace sealane::mirror
