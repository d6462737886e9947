#include "mirror/target/schema_translator.hpp"

#include "common/base/crc32c.hpp"
#include "common/base/text.hpp"
#include "common/kafka/records/batch_cursor.hpp"
#include "common/link/link_advice.hpp"
#include "common/link/link_topic.hpp"
#include "mirror/link/link_types.hpp"
#include "mirror/target/key_translation.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

bool SchemaTranslator::is_ready(const std::string& topic, const std::vector<schemas::Schema>& sent)
    const {
    const auto found = topics_.find(topic);
    return sent.empty() && found != topics_.end() &&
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
    std::string texts;
    for (const schemas::Schema& schema : all) texts += schema.text;
    std::erase_if(texts, [](char c) { return c == ' ' || c == '\n'; });
    co_return crc32c(BufferSlice::copy_of(texts).view());
}

Task<Status> SchemaTranslator::check_used(const std::string& topic) {
    const HalfConfig& half = context_.half;
    const Instant deadline = context_.world.now() + kPatience;
    SEALANE_CO_CHECK(co_await client::make_link_topic(
        context_.cluster, kafka::positions_topic_of(half.link), deadline
    ));
    SEALANE_CO_CHECK(co_await notebook_.read(deadline));
    for (const kafka::LinkUsedSchema& used : used_in(topic)) {
        const auto checksum = co_await checksum_of(used.id);
        if (checksum && *checksum == used.checksum) continue;
        if (!checksum && checksum.error().code() != ErrorCode::kNotFound)
            co_return fail(checksum.error().in("cannot read the registry of " + half.cluster));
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
    std::int64_t in_use = 0;
    for (const auto& [name, ids] : notebook_.notes().schemas) in_use += std::ssize(ids);
    topics_.at(topic).next_check = context_.world.now() + schemas::recheck_interval(in_use);
    co_return Status{};
}

Task<Status> SchemaTranslator::add(const std::string& topic, const schemas::Schema& schema) {
    Topic& state = topics_.at(topic);
    if (!state.notes) {
        SEALANE_CO_TRY(
            auto all,
            co_await client::read_copy_notes(
                context_.cluster, context_.half.link, context_.world.now() + kPatience
            )
        );
        state.notes = std::move(all[topic]);
    }
    if (schema.text.empty() && schema.id > 0) {
        const auto before = state.notes->ids.find(schema.id);
        const bool is_registered =
            before != state.notes->ids.end() &&
            std::ranges::count(used_in(topic), before->second.latest, &kafka::LinkUsedSchema::id) >
                0;
        // No registry assigns a negative ID, so no consumer decodes its records with a wrong
        // schema.
        co_return co_await use_id(
            topic, schema.id, is_registered ? before->second.latest : -schema.id
        );
    }
    const std::string& prefix = context_.half.schemas.subject_prefix;
    SEALANE_CO_TRY(
        const auto added, co_await registry_.add(schema, prefix + schema.subject, state.registered)
    );
    if (std::ranges::count(used_in(topic), added.id, &kafka::LinkUsedSchema::id) == 0) {
        kafka::LinkUsedSchema used{topic, state.id, prefix, added.id};
        SEALANE_CO_TRY(used.checksum, co_await checksum_of(added.id));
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
             {"subject", added.subject},
             {"source_id", schema.id},
             {"target_id", added.id}}
        );
    state.registered.emplace(schema.id, added);
    co_return co_await use_id(topic, schema.id, added.id);
}

Task<Status> SchemaTranslator::use_id(
    const std::string& topic, schemas::SchemaId source, schemas::SchemaId target
) {
    Topic& state = topics_.at(topic);
    if (state.ids.contains(source)) co_return Status{};
    auto& noted = state.notes->ids;
    client::TranslatedId note{state.id, source, target};
    if (noted.contains(source)) {
        note = noted.at(source);
    } else if (std::ranges::any_of(noted, [target](const auto& other) {
                   return other.second.first == target;
               })) {
        note.first = 0;  // two keys of the source would become one
    }
    if (std::exchange(note.latest, target) != target) {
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
    co_return Status{};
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
        if (unfit.contains(id))
            return fail(
                ErrorCode::kInvalidRecord,
                concat(
                    "after a change of a registry, key schema ",
                    id,
                    " translates to another ID than before, or to that of another schema",
                    changed_keys_text(topic)
                )
            );
    return {};
}

Task<Status> SchemaTranslator::prepare(std::string topic, std::vector<schemas::Schema> sent) {
    SEALANE_CO_TRY(
        const auto target, co_await context_.cluster.topic(topic, context_.world.now() + kPatience)
    );
    Topic& state = topics_[topic];
    if (state.id != target.id) state = {};
    state.id = target.id;
    if (!is_ready(topic, {})) SEALANE_CO_CHECK(co_await check_used(topic));
    for (const schemas::Schema& schema : sent) {
        if (state.subjects.contains({schema.id, schema.subject})) continue;
        if (const Status added = co_await add(topic, schema); !added)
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
        state.subjects.emplace(schema.id, schema.subject);
    }
    co_return Status{};
}

Result<BufferSlice> SchemaTranslator::translate(
    const std::string& topic, const BufferSlice& batches, config::SchemaFraming framing
) const {
    BufferChain all;
    kafka::BatchCursor cursor(batches, kafka::Truncation::kIsError);
    while (true) {
        SEALANE_TRY(const auto batch, cursor.next());
        if (!batch) return all.joined();
        if (framing.keys) SEALANE_CHECK(check_keys(topic, *batch));
        const auto translated =
            schemas::with_ids(*batch, framing, topics_.at(topic).ids, (*batch)->codec());
        if (!translated && translated.error().code() == ErrorCode::kNotFound)
            return fail(
                ErrorCode::kNotFound,
                translated.error().detail() + "; give the source's mirror the same schemas setting"
            );
        if (!translated) return fail(translated.error());
        all.append(translated->bytes());
    }
}

}  // namespace sealane::mirror
