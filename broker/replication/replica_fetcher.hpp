#pragma once
// ReplicaFetcher: copies from one leader broker everything that it leads and this node follows.
// As a session (KIP-227): what an answer brought is written for all its partitions, then all their
// syncs are waited for together, then the next fetch acknowledges it (a follower's fetch offset
// says what it holds; with sealane.flush=synced what is durable).
//
// One fetch at a time at the log's end. While answers are large, fetches that read on (ReadOn)
// follow each other without waiting for answers or syncs, so that neither a long round trip nor a
// slow disk leaves the link idle; their fetch offsets still say what is held, and an answer is only
// taken when it begins where the log ends.
//
// A partition in trouble pauses alone. While some partitions catch up and others are in sync,
// answers are kept small, so that acks=all on the latter does not wait for bulk.
//
// A replica whose disk is full fetches only if its leader needs it to commit (`needed`). It
// asks for 0 bytes, which keeps it out of the ISR and brings at most one batch per response.
//
// A partition that is in sync and of which the session knows all rests: no fetch looks at it until
// an answer names it, the assignment or the session changes, or something upsets the node.

#include "broker/peers/peers.hpp"
#include "broker/replication/catch_up_throttle.hpp"
#include "broker/replication/partition_table.hpp"
#include "broker/replication/replication_config.hpp"
#include "common/kafka/messages/fetch.hpp"
#include "common/runtime/locked.hpp"
#include "common/runtime/task_group.hpp"

#include <atomic>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace sealane::broker {

struct FetcherFigures {
    std::atomic<std::uint64_t> fetches = 0;
    std::atomic<std::uint64_t> failed_fetches = 0;
    std::atomic<std::uint64_t> bytes = 0;
    std::atomic<std::uint64_t> truncations = 0;
    std::atomic<std::uint64_t> restarts = 0;
};

// What all fetchers of a node work with; outlives them.
struct FetcherContext {
    runtime::World& world;
    Peers& peers;
    const ReplicaContext& replicas;
    const ReplicationConfig& config;
    const std::function<BrokerEpoch()>& broker_epoch;
    runtime::Locked<CatchUpThrottle>& throttle;  // of all fetchers of the node together
    FetcherFigures& figures;
};

class ReplicaFetcher {
 public:
    struct Assigned {
        PartitionPtr partition;
        bool insync = false;
        bool throttled = false;  // out of sync, and bound by follower.replication.throttled.rate
        bool needed = false;     // the leader cannot commit without it
    };
    // Each data directory has its own fetchers and lanes, so that a slow disk delays no other.
    ReplicaFetcher(
        const FetcherContext& context, BrokerId leader, LogDirectory& directory, PeerLane lane
    );

    // It runs on this shard, which owns all of its partitions. The other calls are for kEveryShard.
    void start(runtime::ShardId shard);
    [[nodiscard]] runtime::Task<void> stop();
    // Everything to follow from this leader now. New partitions are fetched at once: a long poll
    // that is under way is ended early.
    void assign(std::vector<Assigned> partitions);

 private:
    using Key = std::pair<Uuid, PartitionId>;
    using FetchPartition = kafka::FetchRequest::FetchPartition;
    using PartitionData = kafka::FetchResponse::PartitionData;
    struct Followed {
        PartitionPtr partition;
        bool insync = false;
        bool throttled = false;
        bool needed = false;
        LeaderEpoch ended_epoch = kNoLeaderEpoch;  // the leader says that it is over
        // The leader's bounds are known, and this log does not go beyond: for comparing.
        LeaderEpoch bounded_epoch = kNoLeaderEpoch;
        Instant retry_at;
        Duration pause{};
        bool in_session = false;
        FetchPartition told;  // what the session knows
    };
    struct Written {
        PartitionPtr partition;
        Offset end;
    };
    // For the leader's bounds, in that leadership.
    struct Asked {
        Key key;
        PartitionPtr partition;
        LeaderEpoch epoch;
    };
    using Offsets = std::map<TopicPartition, Offset>;

    [[nodiscard]] runtime::Task<void> run();
    [[nodiscard]] runtime::Task<void> bound_compared();
    [[nodiscard]] runtime::Task<void> round();
    enum class Reading : std::uint8_t { kHeld, kOn };  // from what is held, or ReadOn
    // A fetch on its way. Fetches of one connection are answered in their order.
    struct Flight {
        Reading reading = Reading::kHeld;
        std::uint64_t assignment = 0;
        std::optional<Result<kafka::FetchResponse>> answer;
    };
    [[nodiscard]] bool any_ready(Reading reading) const;
    void send(Reading reading);
    [[nodiscard]] runtime::Task<void> land(std::shared_ptr<Flight> flight);
    [[nodiscard]] bool ready(
        const Followed& followed, Instant now, Reading reading = Reading::kHeld
    ) const;
    [[nodiscard]] kafka::FetchRequest make_request(Instant now, Reading reading);
    // What one request may take of each partition that is not in sync.
    struct Portions {
        std::int32_t behind = 0;
        std::int32_t throttled = 0;
    };
    [[nodiscard]] Portions shape(kafka::FetchRequest& request, Instant now, Reading reading);
    [[nodiscard]] FetchPartition position_of(
        const Followed& followed, Portions portions, Reading reading
    ) const;
    [[nodiscard]] Instant throttled_until(Instant now) const {
        return context_.throttle.lock()->free_at(now, context_.config.throttle_bytes);
    }
    [[nodiscard]] Instant next_try(Instant now) const;
    [[nodiscard]] runtime::Task<void> take(kafka::FetchResponse response);
    [[nodiscard]] runtime::Task<void> take_one(Key key, Followed* followed, PartitionData data);
    [[nodiscard]] runtime::Task<Status> append(Followed& followed, PartitionData data);
    [[nodiscard]] runtime::Task<Status> step(PartitionPtr partition, FollowerStep step);
    [[nodiscard]] static bool needs_bounds(const Followed& followed);
    [[nodiscard]] runtime::Task<void> ask_bounds(std::vector<Key> keys);
    // Without those for which the leader has no answer.
    [[nodiscard]] runtime::Task<Offsets> ask_offsets(
        std::vector<Asked> asked, std::int64_t timestamp
    );
    [[nodiscard]] runtime::Task<void> fit_bounds(
        Asked asked, std::optional<Offset> start, std::optional<Offset> end
    );
    [[nodiscard]] runtime::Task<void> follow_log_starts();
    [[nodiscard]] runtime::Task<Status> follow_log_start(Asked asked, Offset start);
    [[nodiscard]] runtime::Task<void> wait_written();
    [[nodiscard]] runtime::Task<void> end_long_poll();
    [[nodiscard]] Followed* find(const Key& key);
    void settle(const Key& key, const Status& done);
    void pause(Followed& followed);
    void forget_session();
    void wake_all();
    [[nodiscard]] const std::map<Key, Followed*>& awake();
    void note_trouble(const Error& error);

    const FetcherContext& context_;
    BrokerId leader_;
    LogDirectory& directory_;
    PeerLane lane_;
    runtime::Log log_;
    std::map<Key, Followed> followed_;
    std::map<Key, Followed*> awake_;                      // those of them that do not rest
    std::uint64_t upsets_ = 0;                            // of the node, when all were woken last
    std::vector<std::pair<Key, std::string>> forgotten_;  // and the session does not know yet
    std::vector<Written> written_;
    std::vector<Key> out_of_range_;
    std::int32_t session_id_ = 0;
    std::int32_t session_epoch_ = 0;
    std::deque<std::shared_ptr<Flight>> flights_;
    runtime::Event landed_;
    std::uint64_t assignment_ = 0;  // counts assign()
    bool bulk_ = false;             // the last answer was large
    bool reads_on_ = false;         // the answer being taken is of a fetch that read on
    bool lost_place_ = false;       // an answer was not taken whole: the session knows too much
    std::size_t unsynced_rounds_ = 0;
    Instant ask_log_starts_at_;
    bool troubled_ = false;
    Duration pause_{};
    runtime::Event wake_;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::broker
