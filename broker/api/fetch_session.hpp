#pragma once
// Fetch sessions (KIP-227): a client names its partitions once and then only changes;
// the answers carry only partitions that have news. A bounded cache of them. Deciders only.
//
// A fetch costs what its busy partitions cost. One that had nothing to say several times in a row
// rests: plans leave it out until it changes or a request names it. Every plan visits some of those
// in turn, for what no change announces: a right that was taken, and that a replica still keeps up.

#include "broker/api/topic_name.hpp"
#include "broker/replication/change_watchers.hpp"
#include "common/base/result.hpp"
#include "common/base/rng.hpp"
#include "common/base/time.hpp"

#include <cstdint>
#include <map>
#include <vector>

namespace sealane::broker {

// One partition to read.
struct FetchTarget {
    TopicName topic;  // as the request named it
    PartitionId partition{};
    LeaderEpoch current_leader_epoch = kNoLeaderEpoch;
    LeaderEpoch last_fetched_epoch = kNoLeaderEpoch;
    Offset offset;
    Offset log_start = kNoOffset;  // of the asking replica
    std::int32_t max_bytes = 0;
    Offset read_from = kNoOffset;  // where reading on begins; -1: at `offset`
};

// What a request says about its session, and the partitions it names.
struct SessionRequest {
    std::int32_t id = 0;
    std::int32_t epoch = -1;
    bool by_topic_id = false;
    bool by_replica = false;  // its session outlives those of consumers and mirrors
    bool by_mirror = false;   // its session outlives those of consumers
    bool read_on = false;     // from where the last answer ended
    std::vector<FetchTarget> targets;
    std::vector<std::pair<TopicName, PartitionId>> forgotten;
};

// What to read, in this order, and under which session to answer.
struct FetchPlan {
    std::int32_t session_id = 0;  // 0: none
    bool incremental = false;
    bool read_on = false;
    std::vector<FetchTarget> targets;
    std::size_t visited = 0;  // so many at their end rest
    std::uint64_t wakes = 0;  // of the session, as far as the plan knows them
    // Then there is nothing to wait for.
    [[nodiscard]] bool is_of_nothing() const { return session_id == 0 && targets.empty(); }
};

// What one target's answer will say.
struct TargetNews {
    bool has_records = false;
    bool must_tell = false;  // an error, a divergence
    Offset high_watermark;
    Offset log_start;
    Offset next_offset = kNoOffset;  // after the records; -1: there are none
    // Nothing was left to read and nothing has changed since: these hear when it does.
    ChangeWatchers* next_change = nullptr;
};

class FetchSessions {
 public:
    static constexpr Duration kIdle = std::chrono::seconds(120);
    static constexpr unsigned kQuietAnswers = 3;  // until a partition rests

    // While fetches come, all resting partitions of a session are visited within its round.
    // A consumer's round takes at least 2 ms for each partition.
    FetchSessions(
        std::size_t slots,
        std::uint64_t seed,
        Duration consumer_round = {},
        Duration replica_round = {}
    )
        : slots_(slots),
          rng_(seed),
          consumer_round_(consumer_round),
          replica_round_(replica_round) {}

    // Each shard keeps sessions of its own. The remainder of an ID names the shard.
    void set_shard(std::uint32_t shard, std::uint32_t shards) {
        shard_ = shard;
        shards_ = shards;
        slots_ = (slots_ + shards - 1 - shard) / shards;
    }

    // kFetchSessionIdNotFound, kInvalidFetchSessionEpoch, kFetchSessionTopicIdError: answered at
    // the top of the response.
    [[nodiscard]] Result<FetchPlan> open(SessionRequest request, Instant now);
    // For a fetch that waits: the visited targets go, and those come that have woken since. True:
    // some have. `watcher` hears of the next that does.
    [[nodiscard]] bool renew(FetchPlan& plan, ChangeWatcher& watcher);
    // Which targets of the plan go into the answer: all of a full one, those with news of an
    // incremental one. Remembers what was told; partitions with records go to the end of the line.
    [[nodiscard]] std::vector<bool> close(
        const FetchPlan& plan, const std::vector<TargetNews>& news
    );
    // Whether an incremental answer would say anything about this target.
    [[nodiscard]] bool is_news(
        std::int32_t session_id, const FetchTarget& target, const TargetNews& news
    ) const;

    [[nodiscard]] std::size_t size() const { return sessions_.size(); }
    [[nodiscard]] std::uint64_t evictions() const { return evictions_; }

 private:
    using Key = std::pair<TopicName, PartitionId>;
    struct Session;
    struct Entry final : ChangeWatcher {
        explicit Entry(Session& of) : session(&of) {}
        void on_change() override;
        void wake();
        Session* session;
        FetchTarget target;
        std::uint64_t place = 0;  // in the order of reading
        std::uint64_t woke = 0;  // as which of the session's wakes; 0: a request has named it since
        unsigned quiet = 0;      // answers in a row
        [[nodiscard]] bool rests() const { return quiet >= kQuietAnswers; }
        Offset told_high_watermark = kNoOffset;
        Offset told_log_start = kNoOffset;
        // Where the records of the last answer ended, and in which leadership.
        Offset sent_to = kNoOffset;
        LeaderEpoch sent_epoch = kNoLeaderEpoch;
    };
    enum class Holder : std::uint8_t { kConsumer, kMirror, kReplica };  // by rising priority
    struct Session {
        std::int32_t next_epoch = 1;
        bool by_topic_id = false;
        Holder holder = Holder::kConsumer;
        Instant used;
        std::map<Key, Entry> entries;
        std::map<std::uint64_t, Entry*> line;  // those that do not rest, by their places
        std::uint64_t places = 0;
        std::uint64_t wakes = 0;
        ChangeWatchers next_wake;
        Key visited;  // last
    };
    [[nodiscard]] static Key key_of(const FetchTarget& target);
    [[nodiscard]] static bool differs(const Entry& entry, const TargetNews& news);
    [[nodiscard]] std::int32_t create(const SessionRequest& request, Instant now);
    [[nodiscard]] bool make_room(Instant now, Holder holder);
    [[nodiscard]] Result<FetchPlan> continue_session(SessionRequest request, Instant now);
    static void put(Session& session, FetchTarget target);
    static void add_to(FetchPlan& plan, const Entry& entry);
    void visit(Session& session, Duration passed, FetchPlan& plan) const;
    static void note_quiet(Entry& entry, ChangeWatchers& next_change);

    std::size_t slots_;
    std::uint32_t shard_ = 0;
    std::uint32_t shards_ = 1;
    Rng rng_;
    Duration consumer_round_;
    Duration replica_round_;
    std::uint64_t evictions_ = 0;
    std::map<std::int32_t, Session> sessions_;
};

}  // namespace sealane::broker
