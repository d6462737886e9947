#include "common/link/copy_notes.hpp"

#include "common/kafka/records/link_note.hpp"
#include "common/kafka/records/link_position.hpp"
#include "common/kafka/records/versioned_record.hpp"
#include "common/link/link_topic.hpp"

namespace sealane::kafka {
template struct MessageCodec<client::UnaskedCompaction>;
template struct MessageCodec<client::KeyTranslation>;
template struct MessageCodec<client::TranslatedId>;
}  // namespace sealane::kafka

namespace sealane::client {
namespace {

using kafka::LinkNoteKey;
using runtime::Task;

Status apply_copy_note(
    const kafka::Record& record, const MetadataCache& metadata, NotesOfCopies& notes
) {
    SEALANE_TRY(const auto key, kafka::read_versioned<LinkNoteKey>(record.key));
    const TopicInfo* const topic = metadata.topic(key.subject.substr(0, key.subject.find('/')));
    if (topic == nullptr || !record.value) return {};
    if (key.kind == LinkNoteKey::kUnaskedCompaction) {
        SEALANE_TRY(const auto note, kafka::read_versioned<UnaskedCompaction>(record.value));
        if (note.topic_id == topic->id) notes[topic->name].may_be_compacted = !note.is_verified;
    } else if (key.kind == LinkNoteKey::kKeyTranslation) {
        SEALANE_TRY(const auto note, kafka::read_versioned<KeyTranslation>(record.value));
        if (note.topic_id == topic->id) notes[topic->name].translates_keys = note.is_enabled;
    } else if (key.kind == LinkNoteKey::kTranslatedId) {
        SEALANE_TRY(const auto note, kafka::read_versioned<TranslatedId>(record.value));
        if (note.topic_id == topic->id) notes[topic->name].ids[note.source] = note;
    }
    return {};
}

LinkNoteKey copy_note_key(const std::string& topic, const CopyNote& note) {
    if (const auto* const id = std::get_if<TranslatedId>(&note))
        return {LinkNoteKey::kTranslatedId, {}, topic + "/" + std::to_string(id->source)};
    if (std::holds_alternative<KeyTranslation>(note))
        return {LinkNoteKey::kKeyTranslation, {}, topic};
    return {LinkNoteKey::kUnaskedCompaction, {}, topic};
}

}  // namespace

Task<Result<NotesOfCopies>> read_copy_notes(
    ClusterClient& target, std::string link, Instant deadline
) {
    const TopicPartition partition{kafka::positions_topic_of(link), kafka::kLinkNotes};
    SEALANE_CO_CHECK(co_await target.refresh({partition.topic}, deadline));
    NotesOfCopies notes;
    const TopicInfo* const topic = target.metadata().topic(partition.topic);
    if (topic == nullptr || std::ssize(topic->partitions) <= partition.partition.value)
        co_return notes;
    const auto take = [&](const kafka::Record& record) {
        return apply_copy_note(record, target.metadata(), notes);
    };
    Offset next{0};
    SEALANE_CO_CHECK(co_await read_on(target, partition, next, take, deadline));
    co_return notes;
}

Task<Status> write_copy_note(
    ClusterClient& target, std::string link, std::string topic, CopyNote note, Instant deadline
) {
    const TopicPartition partition{kafka::positions_topic_of(link), kafka::kLinkNotes};
    const auto encode = [](const auto& value) { return kafka::versioned(value); };
    std::vector<kafka::Record> records(1);
    records.front().timestamp = target.world().wall();
    SEALANE_CO_TRY(records.front().key, encode(copy_note_key(topic, note)));
    SEALANE_CO_TRY(records.front().value, std::visit(encode, note));
    SEALANE_CO_CHECK(co_await make_link_topic(target, partition.topic, deadline));
    co_return co_await write_records(
        target, partition, std::move(records), {.linger = 0ms}, deadline
    );
}

}  // namespace sealane::client
