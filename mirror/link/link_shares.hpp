#pragma once
// How the mirrors of a link's target divide its partitions. They are the members of one group, and
// these are the metadata and the assignments of its protocol. The group's leader runs the link, and
// the others work for it. Two mirrors that copy one partition waste bandwidth but duplicate
// nothing, because a Sealane target accepts only the append that continues its log. At Apache
// Kafka, a worker needs a WriteGrant instead. A core.

#include "mirror/transport/frames.hpp"

#include <map>
#include <set>

namespace sealane::mirror {

// The group's record at the coordinator must stay below 1 MB. Further partitions stay with the
// leader.
inline constexpr std::size_t kMostSharedPartitions = 20'000;
inline constexpr std::size_t kMostDeclinedPartitions = 500;

// A member's metadata in JoinGroup. An earlier version has none, and only stands by.
struct WorkerOffer {
    static constexpr auto kSchema = frame_schema("WorkerOffer", 61);
    bool is_ready = false;  // it is connected to the source side and reaches the target
    std::vector<kafka::SyncPartition> declined = {};  // they have stopped or stalled at this member
    std::string translation = {};                     // as translation_digest() returns it
    static void fields(auto& io, auto& m) {
        io.field("IsReady", m.is_ready, kafka::Since{0});
        io.field("Declined", m.declined, kafka::Since{0});
        io.field("Translation", m.translation, kafka::Since{0}, kafka::Tagged{0});
    }
    friend bool operator==(const WorkerOffer&, const WorkerOffer&) = default;
};

// Lets a worker write into Apache Kafka while the link's LinkOwner there is this leader and turn.
struct WriteGrant {
    Uuid leader;
    std::int64_t turn = 0;
    std::int32_t worker = 0;  // selects the transactional ID; 0 grants nothing
    static void fields(auto& io, auto& m) {
        io.field("Leader", m.leader, kafka::Since{0});
        io.field("Turn", m.turn, kafka::Since{0});
        io.field("Worker", m.worker, kafka::Since{0});
    }
    friend bool operator==(const WriteGrant&, const WriteGrant&) = default;
};

// A worker's assignment in SyncGroup. Without topics, it invites the member to get ready.
struct WorkerShare {
    static constexpr auto kSchema = frame_schema("WorkerShare", 62);
    struct Topic {
        Uuid id;  // at the source
        bool compacts = false;
        std::vector<PartitionId> partitions = {};
        static void fields(auto& io, auto& m) {
            io.field("Id", m.id, kafka::Since{0});
            io.field("Compacts", m.compacts, kafka::Since{0});
            io.field("Partitions", m.partitions, kafka::Since{0});
        }
        friend bool operator==(const Topic&, const Topic&) = default;
    };
    std::int32_t link_epoch = -1;  // the share ends with it
    std::int32_t source_turn = 0;  // which of the source's mirrors to call first
    std::vector<Topic> topics = {};
    // These are set only for a target without the mirror API.
    std::string source_cluster_id = {};
    WriteGrant grant = {};
    [[nodiscard]] bool has_foreign_target() const { return !source_cluster_id.empty(); }
    static void fields(auto& io, auto& m) {
        io.field("LinkEpoch", m.link_epoch, kafka::Since{0});
        io.field("SourceTurn", m.source_turn, kafka::Since{0});
        io.field("Topics", m.topics, kafka::Since{0});
        io.field("SourceClusterId", m.source_cluster_id, kafka::Since{0}, kafka::Tagged{0});
        io.field("Grant", m.grant, kafka::Since{0}, kafka::Tagged{1});
    }
    friend bool operator==(const WorkerShare&, const WorkerShare&) = default;
};

using WorkerOffers = std::map<std::string, WorkerOffer>;  // by member ID, without the leader
using WorkerShares = std::map<std::string, WorkerShare>;

// Deals the partitions of each topic in `all` to the leader and the ready workers in turn, so a new
// topic or partition moves no other. The leader keeps what a worker has declined. Workers are
// spread over the source's mirrors after `all.source_turn`, and keep the one that they had
// `before`.
[[nodiscard]] WorkerShares divide_link(
    const WorkerShare& all, const WorkerOffers& offers, const WorkerShares& before
);

[[nodiscard]] std::set<kafka::SyncPartition> partitions_in(const WorkerShares& shares);
// Whether each partition of `before` has the same worker in `after`.
[[nodiscard]] bool extends(const WorkerShares& after, const WorkerShares& before);

[[nodiscard]] BufferSlice to_metadata(const WorkerOffer& offer);
[[nodiscard]] BufferSlice to_assignment(const WorkerShare& share);
// Both return nothing for bytes of another kind.
[[nodiscard]] std::optional<WorkerOffer> offer_in(const BufferSlice& metadata);
[[nodiscard]] std::optional<WorkerShare> share_in(const BufferSlice& assignment);

}  // namespace sealane::mirror
