#include "common/kafka/records/link_position.hpp"

#include "common/kafka/records/versioned_record.hpp"

#include <algorithm>

namespace sealane::kafka {

template struct MessageCodec<LinkPositionKey>;
template struct MessageCodec<LinkPosition>;
template struct MessageCodec<LinkOwner>;

namespace {

template <class Message>
Result<Record> record_of(const MirrorOrigin& origin, const Message& value, WallTime at) {
    Record record;
    record.timestamp = at;
    SEALANE_TRY(record.key, versioned(LinkPositionKey{origin}));
    SEALANE_TRY(record.value, versioned(value));
    return record;
}

bool may_be_in_topic(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '.';
}

}  // namespace

Status LinkPositions::apply(const Record& record) {
    SEALANE_TRY(const LinkPositionKey key, read_versioned<LinkPositionKey>(record.key));
    if (key.origin == MirrorOrigin{}) {
        SEALANE_TRY(owner, read_versioned<LinkOwner>(record.value));
        most_workers = std::max(most_workers, owner.workers);
    } else if (!record.value) {
        positions.erase(key.origin);
    } else {
        SEALANE_TRY(positions[key.origin], read_versioned<LinkPosition>(record.value));
    }
    return {};
}

const LinkPosition* LinkPositions::position_of(
    const std::string& source_cluster, const TopicPartition& source, const std::string& target_topic
) const {
    for (const auto& [origin, position] : positions) {
        const bool same = origin.cluster_id == source_cluster &&
                          origin.topic_name == source.topic &&
                          origin.partition_index == source.partition;
        if (same && position.target_topic == target_topic) return &position;
    }
    return nullptr;
}

LinkPosition LinkPositions::position_in(const MirrorOrigin& origin, const Uuid& target_id) const {
    const auto found = positions.find(origin);
    return found != positions.end() && found->second.target_topic_id == target_id ? found->second
                                                                                  : LinkPosition{};
}

Result<Record> position_record(
    const MirrorOrigin& origin, const LinkPosition& position, WallTime at
) {
    return record_of(origin, position, at);
}

Result<Record> owner_record(const LinkOwner& owner, WallTime at) {
    return record_of({}, owner, at);
}

std::string positions_topic_of(std::string_view link) {
    constexpr std::string_view kHex = "0123456789abcdef";
    std::string name = "__sealane_link.";
    for (const char c : link) {
        if (may_be_in_topic(c)) {
            name += c;
        } else {
            const auto byte = static_cast<unsigned char>(c);
            name += '_';
            name += kHex[byte >> 4U];
            name += kHex[byte & 0x0fU];
        }
    }
    return name;
}

}  // namespace sealane::kafka
