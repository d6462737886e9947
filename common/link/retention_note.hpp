#pragma once
// What an aggregate link records about the retention of a target topic, because the topic's
// settings show neither their earlier values nor who has set them.

#include "common/config/retention.hpp"
#include "common/kafka/records/link_note.hpp"

namespace sealane::client {

struct RetentionNote {
    // The age up to which the last accepted settings keep every record.
    std::int64_t kept_ms = INT64_MAX;
    // Earlier settings allowed the target to expire the records before this time.
    WallTime expired_before{0};
    // The last `retention.bytes` that the link has set. It is empty if the link has set none.
    std::string written_size;

    // Returns the note for a topic that has these settings now.
    [[nodiscard]] RetentionNote with_retention(config::Retention settings, WallTime now) const;
    [[nodiscard]] kafka::LinkSettings encode() const;
};

// The note is stored among the link's noted settings, under a name that no topic can have.
[[nodiscard]] std::string retention_note_name(const std::string& source_topic);
[[nodiscard]] std::optional<RetentionNote> find_retention_note(
    const kafka::LinkNotes& notes, const std::string& source_topic
);

}  // namespace sealane::client
