#pragma once
// What a group coordinator stores of share groups, and how a partition's leader has it stored.

#include "common/base/error_code.hpp"
#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace sealane::kafka {

inline constexpr ApiKey kStoreShareStateApi{1019};

// How far one share group has worked through one partition. It has no locks.
struct ShareSnapshot {
    struct Range {
        Offset first;
        Offset last;
        bool is_settled = false;  // acknowledged or archived; otherwise available
        std::int16_t deliveries = 0;
        static void fields(auto& io, auto& m) {
            io.field("First", m.first, Since{0});
            io.field("Last", m.last, Since{0});
            io.field("IsSettled", m.is_settled, Since{0});
            io.field("Deliveries", m.deliveries, Since{0});
        }
        friend bool operator==(const Range&, const Range&) = default;
    };
    Offset start = kNoOffset;  // all offsets below it are settled; -1: it is not chosen yet
    // Ascending from `start`. An offset outside them has never been delivered.
    std::vector<Range> ranges = {};
    // The leader epoch of the last record that the group has reached, and where that epoch begins.
    // They show whether the log has been truncated since. -1: unknown.
    LeaderEpoch last_epoch = kNoLeaderEpoch;
    Offset last_epoch_start = kNoOffset;

    static void fields(auto& io, auto& m) {
        io.field("Start", m.start, Since{0});
        io.field("Ranges", m.ranges, Since{0});
        io.field("LastEpoch", m.last_epoch, Since{0});
        io.field("LastEpochStart", m.last_epoch_start, Since{0});
    }
    friend bool operator==(const ShareSnapshot&, const ShareSnapshot&) = default;
};

struct ShareGroupKey {
    static constexpr MessageSchema kSchema{
        "SealaneShareGroupKey", MessageKind::kData, -1, {0, 0}, 0
    };

    std::string group_id;
    static void fields(auto& io, auto& m) { io.field("GroupId", m.group_id, Since{0}); }
    friend bool operator==(const ShareGroupKey&, const ShareGroupKey&) = default;
};

struct ShareGroupValue {
    static constexpr MessageSchema kSchema{
        "SealaneShareGroupValue", MessageKind::kData, -1, {0, 0}, 0
    };

    struct Topic {
        std::string name;
        Uuid id;
        // share.auto.offset.reset applies to so many partitions. The others start at their first
        // record.
        std::int32_t initial_partitions = 0;
        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, Since{0});
            io.field("Id", m.id, Since{0});
            io.field("InitialPartitions", m.initial_partitions, Since{0});
        }
        friend bool operator==(const Topic&, const Topic&) = default;
    };
    std::int32_t epoch = 0;
    bool has_members = false;
    std::vector<Topic> topics = {};  // those that the group has read or may read, ascending by name
    // A failover may have lost a subscription. The topics of the next member start at their first
    // record.
    bool may_lack_topics = false;

    static void fields(auto& io, auto& m) {
        io.field("Epoch", m.epoch, Since{0});
        io.field("HasMembers", m.has_members, Since{0});
        io.field("Topics", m.topics, Since{0});
        io.field("MayLackTopics", m.may_lack_topics, Since{0});
    }
    friend bool operator==(const ShareGroupValue&, const ShareGroupValue&) = default;
};

struct SharePartitionKey {
    static constexpr MessageSchema kSchema{
        "SealaneSharePartitionKey", MessageKind::kData, -1, {0, 0}, 0
    };

    std::string group_id;
    std::string topic;
    PartitionId partition{};
    static void fields(auto& io, auto& m) {
        io.field("GroupId", m.group_id, Since{0});
        io.field("Topic", m.topic, Since{0});
        io.field("Partition", m.partition, Since{0});
    }
    friend bool operator==(const SharePartitionKey&, const SharePartitionKey&) = default;
};

struct SharePartitionValue {
    static constexpr MessageSchema kSchema{
        "SealaneSharePartitionValue", MessageKind::kData, -1, {0, 0}, 0
    };

    Uuid topic_id;
    // A leader draws it whenever it loads the snapshot, and only writes that name it are accepted.
    // Zero fences every leader.
    Uuid claim = {};
    std::int64_t version = 0;  // rises with each change under one claim
    ShareSnapshot snapshot = {};

    static void fields(auto& io, auto& m) {
        io.field("TopicId", m.topic_id, Since{0});
        io.field("Claim", m.claim, Since{0});
        io.field("Version", m.version, Since{0});
        io.field("Snapshot", m.snapshot, Since{0});
    }
    friend bool operator==(const SharePartitionValue&, const SharePartitionValue&) = default;
};

struct StoreShareStateResponse {
    static constexpr MessageSchema kSchema =
        response_schema("StoreShareStateResponse", kStoreShareStateApi);

    struct Partition {
        ErrorCode error_code = ErrorCode::kNone;
        // These two respond to a claim.
        ShareSnapshot snapshot = {};
        bool starts_at_first_record = false;  // if the snapshot has no start offset
        static void fields(auto& io, auto& m) {
            io.field("ErrorCode", m.error_code, Since{0});
            io.field("Snapshot", m.snapshot, Since{0});
            io.field("StartsAtFirstRecord", m.starts_at_first_record, Since{0});
        }
        friend bool operator==(const Partition&, const Partition&) = default;
    };
    ErrorCode error_code = ErrorCode::kNone;
    std::vector<Partition> partitions;  // in the order of the request

    static void fields(auto& io, auto& m) {
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("Partitions", m.partitions, Since{0});
    }
    friend bool operator==(const StoreShareStateResponse&, const StoreShareStateResponse&) =
        default;
};

// All groups of a request belong to one partition of one coordinator. The response is sent when the
// changes are durable.
struct StoreShareStateRequest {
    static constexpr MessageSchema kSchema =
        request_schema("StoreShareStateRequest", kStoreShareStateApi);
    using Response = StoreShareStateResponse;

    struct Partition {
        SharePartitionKey key;  // a pair's group has its qualified name
        // With version 0, this sets the claim and returns the stored snapshot.
        SharePartitionValue value;
        LeaderEpoch leader_epoch = kNoLeaderEpoch;

        [[nodiscard]] bool is_claim() const { return value.version == 0; }
        static void fields(auto& io, auto& m) {
            io.field("Key", m.key, Since{0});
            io.field("Value", m.value, Since{0});
            io.field("LeaderEpoch", m.leader_epoch, Since{0});
        }
        friend bool operator==(const Partition&, const Partition&) = default;
    };
    std::vector<Partition> partitions;

    static void fields(auto& io, auto& m) { io.field("Partitions", m.partitions, Since{0}); }
    friend bool operator==(const StoreShareStateRequest&, const StoreShareStateRequest&) = default;
};

}  // namespace sealane::kafka
