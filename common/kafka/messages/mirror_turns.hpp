#pragma once
// Where the turns of two clusters begin and end that take turns in writing the same topics. Parts
// of the messages in mirror.hpp.

#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"

#include <string>

namespace sealane::kafka {

// In a rejoin, an end with this StartOffset empties the log, so that the link copies all of it.
inline constexpr Offset kCopyAgain{INT64_MAX};

// Where a target's own records begin: what the source had behind it, the target never got.
struct MirrorLinkEnd {
    std::string topic;  // at the target
    PartitionId partition_index{};
    Offset end_offset{};
    Uuid topic_id = {};  // at the target, in what it tells of promoted links
    // Where the first transaction begins that was open there, and is aborted; kNoOffset: none was.
    Offset open_since = kNoOffset;
    // The target's log start when it took over; kNoOffset: an earlier version did not record it.
    Offset start_offset = kNoOffset;
    // The leader epoch in which the target took over; none: an earlier version did not record it.
    LeaderEpoch leader_epoch = kNoLeaderEpoch;
    static void fields(auto& io, auto& m) {
        io.field("Topic", m.topic, Since{0});
        io.field("PartitionIndex", m.partition_index, Since{0});
        io.field("EndOffset", m.end_offset, Since{0});
        io.field("TopicId", m.topic_id, Since{0}, Tagged{0});
        io.field("OpenSince", m.open_since, Since{0}, Tagged{1});
        io.field("StartOffset", m.start_offset, Since{0}, Tagged{2});
        io.field("LeaderEpoch", m.leader_epoch, Since{0}, Tagged{3});
    }
    friend bool operator==(const MirrorLinkEnd&, const MirrorLinkEnd&) = default;
};

// Records that a cluster has given up to follow another writer: those from `offset` on, of leader
// epochs up to `last_epoch`.
struct MirrorCut {
    std::string topic;
    PartitionId partition_index{};
    Offset offset{};
    LeaderEpoch last_epoch = kNoLeaderEpoch;
    static void fields(auto& io, auto& m) {
        io.field("Topic", m.topic, Since{0});
        io.field("PartitionIndex", m.partition_index, Since{0});
        io.field("Offset", m.offset, Since{0});
        io.field("LastEpoch", m.last_epoch, Since{0});
    }
    friend bool operator==(const MirrorCut&, const MirrorCut&) = default;
};

}  // namespace sealane::kafka
