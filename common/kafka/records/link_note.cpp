#include "common/kafka/records/link_note.hpp"

#include "common/kafka/records/versioned_record.hpp"

namespace sealane::kafka {

template struct MessageCodec<LinkNoteKey>;
template struct MessageCodec<LinkOrder>;
template struct MessageCodec<LinkBeginning>;
template struct MessageCodec<LinkRightSet>;
template struct MessageCodec<LinkSettings>;
template struct MessageCodec<LinkReport>;
template struct MessageCodec<LinkUsedSchema>;
template struct MessageCodec<LinkCatchUp>;
template struct MessageCodec<LinkRules>;
template struct MessageCodec<LinkResent>;

namespace {

template <class Message>
Result<Record> record_of(const LinkNoteKey& key, const Message& value, WallTime at) {
    Record record;
    record.timestamp = at;
    SEALANE_TRY(record.key, versioned(key));
    SEALANE_TRY(record.value, versioned(value));
    return record;
}

}  // namespace

Status LinkNotes::apply(const Record& record) {
    SEALANE_TRY(const LinkNoteKey key, read_versioned<LinkNoteKey>(record.key));
    if (key.kind == LinkNoteKey::kOrder && record.value) {
        SEALANE_TRY(order, read_versioned<LinkOrder>(record.value));
    } else if (key.kind == LinkNoteKey::kBeginning && record.value) {
        SEALANE_TRY(beginning, read_versioned<LinkBeginning>(record.value));
    } else if (key.kind == LinkNoteKey::kRight && record.value) {
        rights.insert(key.right);
    } else if (key.kind == LinkNoteKey::kRight) {
        rights.erase(key.right);
    } else if (key.kind == LinkNoteKey::kSettings && record.value) {
        SEALANE_TRY(settings[key.right.resource_name], read_versioned<LinkSettings>(record.value));
    } else if (key.kind == LinkNoteKey::kReport && record.value) {
        SEALANE_TRY(report, read_versioned<LinkReport>(record.value));
    } else if (key.kind == LinkNoteKey::kUsedSchema && record.value) {
        SEALANE_TRY(const auto schema, read_versioned<LinkUsedSchema>(record.value));
        schemas[schema.topic][schema.id] = schema;
    } else if (key.kind == LinkNoteKey::kCatchUp && record.value) {
        SEALANE_TRY(const auto catch_up, read_versioned<LinkCatchUp>(record.value));
        catch_ups[catch_up.topic] = catch_up;
    } else if (key.kind == LinkNoteKey::kRules && record.value) {
        SEALANE_TRY(rules[key.subject], read_versioned<LinkRules>(record.value));
    }
    return {};
}

Result<Record> note_of(const LinkOrder& order, WallTime at) {
    return record_of({LinkNoteKey::kOrder, {}}, order, at);
}

Result<Record> note_of(const LinkBeginning& beginning, WallTime at) {
    return record_of({LinkNoteKey::kBeginning, {}}, beginning, at);
}

Result<Record> note_of(const std::string& source_topic, const LinkSettings& settings, WallTime at) {
    LinkNoteKey key{LinkNoteKey::kSettings, {}};
    key.right.resource_name = source_topic;
    return record_of(key, settings, at);
}

Result<Record> note_of(const LinkReport& report, WallTime at) {
    return record_of({LinkNoteKey::kReport, {}}, report, at);
}

Result<Record> note_of(const LinkUsedSchema& schema, WallTime at) {
    const std::string subject = schema.topic + "/" + std::to_string(schema.id);
    return record_of({LinkNoteKey::kUsedSchema, {}, subject}, schema, at);
}

Result<Record> note_of(const LinkCatchUp& catch_up, WallTime at) {
    return record_of({LinkNoteKey::kCatchUp, {}, catch_up.topic}, catch_up, at);
}

std::string rules_subject(const TopicPartition& source, const std::string& target_topic) {
    return target_topic + "/" + source.topic + "/" + std::to_string(source.partition.value);
}

Result<Record> note_of(const std::string& subject, const LinkRules& rules, WallTime at) {
    return record_of({LinkNoteKey::kRules, {}, subject}, rules, at);
}

std::string skip_order_subject(const TopicPartition& source, Offset offset) {
    return source.to_string() + "/" + std::to_string(offset.value);
}

Result<Record> skip_order_note(
    const std::string& subject, const std::optional<std::string>& by, WallTime at
) {
    Record record;
    record.timestamp = at;
    SEALANE_TRY(record.key, versioned(LinkNoteKey{LinkNoteKey::kSkipOrder, {}, subject}));
    if (by) record.value = BufferSlice::copy_of(*by);
    return record;
}

Result<Record> note_of(const LinkResent& resent, WallTime at) {
    const std::string subject = resent.topic_id.to_string() + "/" +
                                std::to_string(resent.partition.value) + "/" +
                                std::to_string(resent.from.value);
    return record_of({LinkNoteKey::kResent, {}, subject}, resent, at);
}

Result<Record> note_of(const LinkRight& right, bool set, WallTime at) {
    SEALANE_TRY(Record record, record_of({LinkNoteKey::kRight, right}, LinkRightSet{at.ms}, at));
    if (!set) record.value.reset();
    return record;
}

}  // namespace sealane::kafka
