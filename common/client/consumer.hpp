#pragma once
// Consumer: reads assigned partitions. Batches are handed out whole and untouched, as the log has
// them (what mirrors need), or as records. One fetch per leader is under way all the time, ahead
// of the caller up to a byte bound; from a leader far away, many ranges of a partition at once.
// Nothing is ever skipped silently: a partition whose position the log no longer has stops with an
// error unless the policy says otherwise.

#include "common/client/cluster_client.hpp"
#include "common/client/fetch_session.hpp"
#include "common/client/fetched_records.hpp"
#include "common/client/read_ahead.hpp"
#include "common/client/read_replicas.hpp"

#include <deque>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace sealane::client {

// What happens when the log no longer has the position.
enum class OutOfRange { kFail, kEarliest, kLatest };

struct ConsumerOptions {
    Isolation isolation = Isolation::kReadUncommitted;
    OutOfRange out_of_range = OutOfRange::kFail;
    Duration max_wait = 500ms;
    // The same at a leader that had nothing the last time either, where that is longer. What is
    // assigned meanwhile waits too.
    Duration quiet_wait{0};
    std::int32_t min_bytes = 1;
    // While answers are small a leader is asked no more often than this: what arrives meanwhile
    // comes together. Zero: at once.
    Duration gather{0};
    std::int32_t fetch_bytes = 32 << 20;           // of the responses of all leaders together
    std::int32_t partition_fetch_bytes = 4 << 20;  // of one partition in a response
    // Fetched and not yet taken by poll: fetching pauses above it.
    std::size_t buffer_bytes = 64U << 20U;
    // The most answers of partition_fetch_bytes to ask a leader far away for at once, each on a
    // connection of its own: what they hold comes on top of buffer_bytes. 1: never more than one.
    std::size_t ranges = 16;
    // As Kafka's client.rack: a leader may name a follower to read from. Such a consumer reads no
    // ranges.
    std::string rack = {};
    bool copies_log = false;  // as in FetchRequest
};

struct CommittedOffset {
    Offset offset = kNoOffset;
    LeaderEpoch leader_epoch = kNoLeaderEpoch;
    std::string metadata;
};

class Consumer {
 public:
    Consumer(ClusterClient& cluster, ConsumerOptions options);
    Consumer(const Consumer&) = delete;
    Consumer& operator=(const Consumer&) = delete;
    // Ends fetching and joins. Call before destroying.
    [[nodiscard]] runtime::Task<void> stop();

    // Also seeks: assigning again starts over at the new place.
    void assign(const TopicPartition& partition, StartAt start);
    void unassign(const TopicPartition& partition);
    void pause(const TopicPartition& partition) {
        positions_.pause(partition, true);
        reviewed_ = false;
    }
    void resume(const TopicPartition& partition);
    // Replaces `fetch_bytes`, with a buffer of half that size, from the next fetch on.
    void resize(std::int32_t fetch_bytes, bool may_read_ranges);
    [[nodiscard]] std::vector<TopicPartition> assigned() const { return positions_.assigned(); }

    // What was fetched for the next partition, waiting until the deadline for something (an empty
    // optional then). Partition errors come as FetchedPartition::error; the call itself fails only
    // with kStopped.
    [[nodiscard]] runtime::Task<Result<std::optional<FetchedPartition>>> poll_batches(
        Instant deadline
    );
    // The records of one poll_batches, without control records, aborted transactions (read
    // committed), and what lies below the position. Partition errors become the call's.
    [[nodiscard]] runtime::Task<Result<std::vector<ConsumerRecord>>> poll(Instant deadline);

    // The offset after what was handed out last, nothing before the start is known.
    [[nodiscard]] std::optional<Offset> position(const TopicPartition& partition) const;
    // Distance from position to high watermark as last seen; nothing before the first answer.
    [[nodiscard]] std::optional<std::int64_t> lag(const TopicPartition& partition) const;
    // The end of what can be read, where its leader has answered for it since `since`.
    [[nodiscard]] std::optional<Offset> end(const TopicPartition& partition, Instant since) const;
    // The same for any replica that is read, whose end may be outdated.
    [[nodiscard]] bool was_fetched(const TopicPartition& partition, Instant since) const;
    // Whether every fetch from some broker has had an error since before this time.
    [[nodiscard]] bool has_failed_since(Instant time) const;
    [[nodiscard]] std::size_t buffered_bytes() const { return buffered_bytes_; }
    // With `ranges` at 1, every fetch uses this lane.
    [[nodiscard]] Lane lane() const { return lane_; }

 private:
    using Wanted = FetchPositions::Wanted;
    // One leader, and what is to be fetched from it.
    struct Reading {
        FetchSession session;
        bool by_name = false;  // the leader knows no topic ids
        bool under_way = false;
        bool quiet = false;  // the last answer held nothing
        Instant answered;
        Duration round_trip{0};
        // The last partition that it had records of: the next request begins behind it, because
        // brokers fill an answer in the order of the request, and busy partitions alone would
        // fill it.
        TopicPartition served;
        std::optional<Instant> failing_since;  // for any of its partitions
        void note_failure(Instant now) { failing_since = failing_since.value_or(now); }
    };
    // Something for plan(): anything may have changed, or only what a fetch left to do.
    void kick();
    void go_on();
    [[nodiscard]] runtime::Task<void> run();
    // Starts whatever can be started now.
    void plan();
    // Looks at all partitions: who leads them, and which may be fetched.
    void review();
    void assign_to_leaders(std::vector<Wanted> wanted);
    void plan_fetches();
    [[nodiscard]] bool is_fetching(BrokerId leader) const {
        const auto found = leaders_.find(leader);
        return found != leaders_.end() && found->second.under_way;
    }
    void hand_out(FetchedPartition fetched);
    void drop_buffered(const TopicPartition& partition);

    // consumer_places.cpp
    [[nodiscard]] runtime::Task<void> look_up(std::set<std::string> topics);
    void fail_unknown(const TopicPartition& partition);
    [[nodiscard]] runtime::Task<void> resolve_starts();
    [[nodiscard]] runtime::Task<void> validate_positions(std::vector<TopicPartition> partitions);
    [[nodiscard]] runtime::Task<void> validate_at(
        BrokerId leader, std::map<TopicPartition, LeaderEpoch> asked
    );

    // consumer_fetches.cpp
    [[nodiscard]] runtime::Task<void> fetch_from(BrokerId leader);
    [[nodiscard]] runtime::Task<Result<kafka::FetchResponse>> ask(BrokerId leader);
    [[nodiscard]] kafka::FetchRequest request_for(
        const std::vector<FetchSession::Fetched>& wanted, std::int16_t& version_cap
    ) const;
    [[nodiscard]] kafka::FetchRequest next_request(BrokerId leader, std::int16_t& version_cap);
    // Both say when the leader may be asked again.
    [[nodiscard]] Instant take_answer(
        BrokerId leader, const kafka::FetchResponse& answer, Instant asked_at
    );
    [[nodiscard]] Instant fetch_failed(BrokerId leader, const Error& error);
    // True: the partition is to be fetched from another broker, and the answer is not used.
    [[nodiscard]] bool redirect(
        BrokerId from,
        const TopicPartition& partition,
        const kafka::FetchResponse::PartitionData& answer
    );
    void take_partition(const Wanted& asked, const kafka::FetchResponse::PartitionData& answer);

    // consumer_ranges.cpp. Forgets ranges of what is not wanted as it was any more.
    void forget_ranges(const std::vector<Wanted>& wanted);
    // Starts what is to be read in ranges, and takes it out of `wanted`.
    void plan_ranges(std::vector<Wanted>& wanted);
    [[nodiscard]] bool ask_ranges(const Wanted& wanted, std::size_t most);
    [[nodiscard]] std::size_t ranges_to(BrokerId leader) const;
    [[nodiscard]] runtime::Task<void> fetch_range(
        BrokerId leader, Lane lane, Wanted wanted, ReadAhead::Range range
    );
    void take_ranges(const Wanted& wanted);

    ClusterClient& cluster_;
    ConsumerOptions options_;
    runtime::Log log_;
    runtime::TaskGroup tasks_;
    Lane lane_;
    FetchPositions positions_;
    std::deque<FetchedPartition> ready_;
    std::size_t buffered_bytes_ = 0;
    std::map<TopicPartition, Offset> handed_out_;  // the offset after it
    std::map<TopicPartition, Offset> high_watermarks_;
    std::map<TopicPartition, Offset>
        readable_ends_;  // the same or the last stable offset, of leaders
    std::map<TopicPartition, Instant> unknown_since_;
    std::map<BrokerId, Reading> leaders_;  // and the followers that are read
    ReadReplicas followers_;
    bool may_read_ranges_ = true;
    std::map<TopicPartition, ReadAhead> ahead_;
    std::vector<Lane> range_lanes_;
    std::vector<Lane> free_lanes_;  // those of them without a fetch
    Instant no_ranges_before_;      // after trouble
    bool resolving_ = false;
    bool validating_ = false;
    bool looking_up_ = false;
    bool running_ = false;
    bool kicked_ = false;
    bool reviewed_ = false;   // leaders_ has what is to be fetched
    runtime::Event work_;     // with kicked_: something for plan()
    runtime::Event arrived_;  // something for poll
};

}  // namespace sealane::client
