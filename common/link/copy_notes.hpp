#pragma once
// Notes about the history of a link's target topics. Each one names its topic by ID, and so ends
// with that topic. They are stored beside the link's other notes.

#include "common/client/cluster_client.hpp"

#include <algorithm>
#include <map>
#include <variant>

namespace sealane::client {

// The topic had `compact` in its cleanup policy against the link's settings.
struct UnaskedCompaction {
    static constexpr kafka::MessageSchema kSchema{
        "UnaskedCompaction", kafka::MessageKind::kData, 0x5EAD, {0, 0}, 0
    };
    Uuid topic_id;
    bool is_verified = false;  // `link verify` has found every record since
    static void fields(auto& io, auto& m) {
        io.field("TopicId", m.topic_id, kafka::Since{0});
        io.field("IsVerified", m.is_verified, kafka::Since{0});
    }
};

// Whether the link translated the schema IDs of keys when it began to fill the topic.
struct KeyTranslation {
    static constexpr kafka::MessageSchema kSchema{
        "KeyTranslation", kafka::MessageKind::kData, 0x5EAE, {0, 0}, 0
    };
    Uuid topic_id;
    bool is_enabled = false;
    static void fields(auto& io, auto& m) {
        io.field("TopicId", m.topic_id, kafka::Since{0});
        io.field("IsEnabled", m.is_enabled, kafka::Since{0});
    }
};

// The first and the latest ID that the link has used in the topic for a schema ID of the source.
struct TranslatedId {
    static constexpr kafka::MessageSchema kSchema{
        "TranslatedId", kafka::MessageKind::kData, 0x5EAF, {0, 0}, 0
    };
    Uuid topic_id;
    std::int32_t source = 0;
    std::int32_t first = 0;
    std::int32_t latest = 0;
    // Where records had the ID. None is set in the notes of version 0.4.0.
    bool is_in_keys = false;
    bool is_in_values = false;
    bool is_in_headers = false;
    [[nodiscard]] bool may_be_in_keys() const {
        return is_in_keys || (!is_in_values && !is_in_headers);
    }
    static void fields(auto& io, auto& m) {
        io.field("TopicId", m.topic_id, kafka::Since{0});
        io.field("Source", m.source, kafka::Since{0});
        io.field("First", m.first, kafka::Since{0});
        io.field("Latest", m.latest, kafka::Since{0});
        io.field("IsInKeys", m.is_in_keys, kafka::Since{0}, kafka::Tagged{0});
        io.field("IsInValues", m.is_in_values, kafka::Since{0}, kafka::Tagged{1});
        io.field("IsInHeaders", m.is_in_headers, kafka::Since{0}, kafka::Tagged{2});
    }
    friend bool operator==(const TranslatedId&, const TranslatedId&) = default;
};

struct CopyNotes {
    bool may_be_compacted = false;
    bool translates_keys = false;
    std::map<std::int32_t, TranslatedId> ids;  // by the source's ID
    [[nodiscard]] bool has_ids_in(bool TranslatedId::* part) const {
        return std::ranges::any_of(ids, [part](const auto& id) { return id.second.*part; });
    }
};
// By topic name. It has only topics that exist in the client's metadata.
using NotesOfCopies = std::map<std::string, CopyNotes>;

[[nodiscard]] runtime::Task<Result<NotesOfCopies>> read_copy_notes(
    ClusterClient& target, std::string link, Instant deadline
);

using CopyNote = std::variant<UnaskedCompaction, KeyTranslation, TranslatedId>;
[[nodiscard]] runtime::Task<Status> write_copy_note(
    ClusterClient& target, std::string link, std::string topic, CopyNote note, Instant deadline
);

}  // namespace sealane::client
