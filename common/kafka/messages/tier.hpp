#pragma once
// How a partition's leader commits what it has uploaded to the tier, and how the controller stores
// that.

#include "common/base/error_code.hpp"
#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"

#include <cstdint>
#include <vector>

namespace sealane::kafka {

inline constexpr ApiKey kCommitTierApi{1018};

// Names the objects of one segment, or one catalogue.
struct TierObjectId {
    std::int64_t created_ms = 0;
    Uuid random;
    static void fields(auto& io, auto& m) {
        io.field("CreatedMs", m.created_ms, Since{0});
        io.field("Random", m.random, Since{0});
    }
    friend auto operator<=>(const TierObjectId&, const TierObjectId&) = default;
};

// A partition's current catalogue, with what is needed of it while the store is not.
struct TierCommit {
    static constexpr MessageSchema kSchema{"SealaneTierCommit", MessageKind::kData, -1, {0, 0}, 0};

    std::int64_t generation = 0;  // rises with each commit; 0: there has been none
    TierObjectId catalogue;       // zero if the tier is empty
    Offset start{0};
    Offset end{0};
    LeaderEpoch last_epoch = kNoLeaderEpoch;
    std::int64_t bytes = 0;
    std::int64_t max_timestamp_ms = -1;
    Offset first_end{0};                // of the oldest segment
    std::int64_t first_newest_ms = -1;  // from when that segment's age counts
    // Older objects under this partition's prefix belong to an earlier cluster with the same ID.
    std::int64_t since_ms = 0;

    [[nodiscard]] bool has_segments() const { return !catalogue.random.is_zero(); }
    static void fields(auto& io, auto& m) {
        io.field("Generation", m.generation, Since{0});
        io.field("CatalogueCreatedMs", m.catalogue.created_ms, Since{0});
        io.field("CatalogueRandom", m.catalogue.random, Since{0});
        io.field("Start", m.start, Since{0});
        io.field("End", m.end, Since{0});
        io.field("LastEpoch", m.last_epoch, Since{0});
        io.field("Bytes", m.bytes, Since{0});
        io.field("MaxTimestampMs", m.max_timestamp_ms, Since{0});
        io.field("FirstEnd", m.first_end, Since{0});
        io.field("FirstNewestMs", m.first_newest_ms, Since{0});
        io.field("SinceMs", m.since_ms, Since{0});
    }
    friend bool operator==(const TierCommit&, const TierCommit&) = default;
};

// The value of a metadata record: the commits of consecutive partitions of one topic.
struct TierCommits {
    static constexpr MessageSchema kSchema{"SealaneTierCommits", MessageKind::kData, -1, {0, 0}, 0};

    std::vector<TierCommit> partitions;
    static void fields(auto& io, auto& m) { io.field("Partitions", m.partitions, Since{0}); }
    friend bool operator==(const TierCommits&, const TierCommits&) = default;
};

struct CommitTierResponse;

// A commit is accepted from the partition's leader in that leader epoch, if its generation exceeds
// the stored one. Repeating the stored commit succeeds, and so proves that it is the current one.
struct CommitTierRequest {
    using Response = CommitTierResponse;
    static constexpr MessageSchema kSchema = request_schema("CommitTierRequest", kCommitTierApi);

    struct Partition {
        Uuid topic_id;
        PartitionId partition{};
        LeaderEpoch leader_epoch = kNoLeaderEpoch;
        TierCommit commit;
        static void fields(auto& io, auto& m) {
            io.field("TopicId", m.topic_id, Since{0});
            io.field("Partition", m.partition, Since{0});
            io.field("LeaderEpoch", m.leader_epoch, Since{0});
            io.field("Commit", m.commit, Since{0});
        }
        friend bool operator==(const Partition&, const Partition&) = default;
    };
    BrokerId broker_id = kNoBroker;
    std::vector<Partition> partitions;
    std::vector<Uuid> deleted_topics;  // their commits are replaced by the present time
    std::vector<Uuid> purged_topics;   // their objects are gone
    static void fields(auto& io, auto& m) {
        io.field("BrokerId", m.broker_id, Since{0});
        io.field("Partitions", m.partitions, Since{0});
        io.field("DeletedTopics", m.deleted_topics, Since{0});
        io.field("PurgedTopics", m.purged_topics, Since{0});
    }
    friend bool operator==(const CommitTierRequest&, const CommitTierRequest&) = default;
};

struct CommitTierResponse {
    static constexpr MessageSchema kSchema = response_schema("CommitTierResponse", kCommitTierApi);

    struct Partition {
        ErrorCode error_code = ErrorCode::kNone;
        static void fields(auto& io, auto& m) { io.field("ErrorCode", m.error_code, Since{0}); }
        friend bool operator==(const Partition&, const Partition&) = default;
    };
    ErrorCode error_code = ErrorCode::kNone;
    std::vector<Partition> partitions;  // in the order of the request
    static void fields(auto& io, auto& m) {
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("Partitions", m.partitions, Since{0});
    }
    friend bool operator==(const CommitTierResponse&, const CommitTierResponse&) = default;
};

}  // namespace sealane::kafka
