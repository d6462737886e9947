#pragma once
// ForeignTarget: the target of a link when it serves no mirror API, as Apache Kafka:
// the link's positions are stored in a topic of its own there, in transactions. One mirror at a
// time leads the link: a new leader fences the one before, and all workers. foreign_shares.cpp has
// the parts that concern workers, and foreign_intents.cpp those that concern intents.

#include "common/client/transactional_producer.hpp"
#include "common/failover/write_intents.hpp"
#include "common/link/link_positions.hpp"
#include "mirror/link/link_shares.hpp"
#include "mirror/target/link_board.hpp"
#include "mirror/target/target_leaders.hpp"

#include <map>
#include <set>

namespace sealane::mirror {

// With one exchange with such a cluster.
inline constexpr Duration kForeignPatience = std::chrono::seconds(30);
// A mirror that hangs for longer loses its transaction, and readers of committed records at the
// target wait for no longer than this when it has died and nobody starts it again.
inline constexpr Duration kTransactionTimeout = std::chrono::seconds(60);

class ForeignTarget {
 public:
    explicit ForeignTarget(LinkBoard& board);

    // Takes the link or a worker's share over, and knows then what was committed. The writer
    // calls it between transactions, whenever must_join() says so.
    [[nodiscard]] runtime::Task<Status> join(Instant deadline);
    [[nodiscard]] bool joined() const {
        return joined_ && !may_be_renewed() &&
               (!board_.context.half.into_kafka || link_epoch_ == board_.link_epoch);
    }
    // Whether an operator may have changed an aggregate link's positions since they were read.
    [[nodiscard]] bool may_be_renewed() const {
        return !board_.context.half.into_kafka && !board_.is_worker &&
               order_epoch_ != board_.notebook.notes().order.epoch;
    }
    [[nodiscard]] bool must_join() const { return !joined() || next_shares() != shares_; }
    // Rises with each join(), which reads the positions.
    [[nodiscard]] std::int64_t turn() const { return owner_.turn; }
    // A transaction failed.
    void lose(ErrorCode why);
    // Another mirror has taken over; this one may not go on until it is started anew.
    [[nodiscard]] bool replaced() const { return replaced_; }

    // For the leader. The next join() withdraws all shares and grants these, unless a transaction
    // has failed lately.
    void want_shares(WorkerShares shares);
    [[nodiscard]] const WorkerShares& shares() const { return shares_; }
    [[nodiscard]] bool is_shared(const kafka::MirrorOrigin& origin) const {
        return shared_.contains({origin.topic_id, origin.partition_index});
    }
    // Replaces the partitions in the members' assignments by those that were granted.
    [[nodiscard]] WorkerShares with_grants(WorkerShares assignments) const;
    // Reads how far the workers have come. Call it only between transactions.
    [[nodiscard]] runtime::Task<void> follow_workers();

    // For a worker, which drops all its copies when this returns true.
    [[nodiscard]] bool take_grant(const WriteGrant& grant);
    // Why the worker cannot write under its grant. The leader must then take the share back.
    [[nodiscard]] std::optional<Error> grant_failure() const;
    // The source's topics that have positions.
    [[nodiscard]] std::vector<kafka::MirrorLinkTopic> begun_topics(const std::string& source_id);

    // As the leaders of a Sealane cluster would answer; waits until this is joined.
    [[nodiscard]] runtime::Task<TargetPositions> positions(
        std::set<TopicPartition> asked, Instant deadline
    );
    // Its topics can be told how far ahead records may be dated; from Kafka 4.0 on an hour by
    // default.
    [[nodiscard]] bool limits_times() const { return limits_times_; }
    [[nodiscard]] bool has_carried() const { return !positions_.empty(); }
    // The cluster that the link's positions belong to; empty if it has none, or has some of the
    // connected source.
    [[nodiscard]] std::string other_source_id() const;
    // The id under which a source topic of this name was carried into the target topic before;
    // nothing if it never was.
    [[nodiscard]] std::optional<Uuid> carried_id(
        const std::string& source_topic, const std::string& target_topic
    );
    // The target topic is gone, and what was carried into it.
    void forget(const std::string& target_topic);
    [[nodiscard]] kafka::SourceMark mark_of(const CarriedPartition& carried);
    // A partition of which nothing was committed has no ranges, and is where its copy began.
    [[nodiscard]] kafka::LinkPosition position_of(const CarriedPartition& carried);
    // Null when the target topic is not the one that was written.
    [[nodiscard]] const kafka::LinkPosition* position_in(
        const std::string& target_topic, const kafka::MirrorOrigin& origin
    );
    // Where the link's records end in a target partition, which several source topics may share.
    [[nodiscard]] Offset written_end(const TopicPartition& partition);
    // Whether these partitions of a standby still have what the link has written.
    [[nodiscard]] runtime::Task<bool> has_all_records(std::set<TopicPartition> partitions);
    // Fails if the cluster is no longer the link's standby. Returns the link's epoch.
    [[nodiscard]] runtime::Task<Result<std::int32_t>> check_standby(Instant deadline);
    // Where a group that is at `source` goes on here; nothing while that has not arrived.
    [[nodiscard]] std::optional<Offset> translated(const CarriedPartition& carried, Offset source);

    // Records go into the open transaction, and end() commits them together with the positions.
    [[nodiscard]] client::TransactionalProducer& producer() { return *producer_; }
    struct Moved {
        kafka::MirrorOrigin origin;
        std::string target_topic;
        Offset next;
        LeaderEpoch last_epoch = kNoLeaderEpoch;
        std::vector<kafka::CarriedRange> ranges;  // new ones
        kafka::SourceMark mark = {};
        Offset others = kNoOffset;  // as StandbyGuard has found it
    };
    // `next` is kNoOffset if the partition has no position yet.
    [[nodiscard]] Result<kafka::LinkPosition> position_before(const Moved& moved);
    // `reached` has further positions to commit.
    [[nodiscard]] runtime::Task<Status> end(
        std::vector<Moved> moved,
        std::map<kafka::MirrorOrigin, kafka::LinkPosition> reached,
        Instant deadline
    );
    // Also stores the positions that advance() has changed.
    [[nodiscard]] runtime::Task<Status> commit(
        std::map<kafka::MirrorOrigin, kafka::LinkPosition> positions, Instant deadline
    );

    [[nodiscard]] bool may_write_intents() const { return reader_.positions().owner.reads_intents; }
    [[nodiscard]] std::int32_t worker() const { return board_.is_worker ? grant_.worker : 0; }
    [[nodiscard]] failover::OtherProducers other_producers() const;
    // Takes a position that follows from the stored intent and the target's log.
    void advance(const kafka::MirrorOrigin& origin, kafka::LinkPosition position);
    [[nodiscard]] bool has_unstored() const { return joined_ && !unstored_.empty(); }
    // Advances the position over what the log has of its open intent.
    [[nodiscard]] runtime::Task<Status> read_intent(kafka::MirrorOrigin origin);
    // Whether such batches belong to an open intent.
    [[nodiscard]] bool is_intended(
        const TopicPartition& partition, ProducerId id, ProducerEpoch epoch
    ) const;

    struct Between {
        Offset from;
        Offset to;
    };
    // The first record in each of the places that was not given up, or the end of the place.
    [[nodiscard]] runtime::Task<std::map<TopicPartition, Offset>> find_others(
        std::map<TopicPartition, Between> places, Instant deadline
    );

 private:
    [[nodiscard]] runtime::Task<Status> join_as_leader(Instant deadline);
    [[nodiscard]] runtime::Task<Status> join_as_worker(Instant deadline);
    [[nodiscard]] const WorkerShares& next_shares() const;
    // Returns the next shares, or none if their transactional IDs cannot be used.
    [[nodiscard]] runtime::Task<Result<WorkerShares>> prepare_shares(Instant deadline);
    void grant_shares(WorkerShares shares);
    [[nodiscard]] runtime::Task<Status> check_grant(WriteGrant grant, Instant deadline);
    // Whether another mirror has taken the link over. Whoever fences this one says so a moment
    // later.
    [[nodiscard]] runtime::Task<Result<bool>> look_for_another(Instant deadline);
    [[nodiscard]] runtime::Task<void> learn_limits(Instant deadline);
    [[nodiscard]] runtime::Task<Status> write_and_commit(
        std::vector<kafka::Record> records, Instant deadline
    );
    // Of the places between what the link has written before and now.
    [[nodiscard]] runtime::Task<std::map<TopicPartition, Offset>> look_between(
        const std::vector<Moved>& moved, Instant deadline
    );
    // Returns the partitions whose intents could not be read.
    [[nodiscard]] runtime::Task<std::map<TopicPartition, ErrorCode>> read_asked_intents(
        const std::set<TopicPartition>& asked
    );
    [[nodiscard]] runtime::Task<Status> store_written_intents(Instant deadline);
    [[nodiscard]] Uuid id_of(const std::string& target_topic);

    LinkBoard& board_;
    client::LinkPositionsReader reader_;
    std::optional<client::TransactionalProducer> producer_;  // never empty
    std::map<kafka::MirrorOrigin, kafka::LinkPosition> positions_;
    std::set<kafka::MirrorOrigin> unstored_;
    std::map<std::string, Uuid> topic_ids_;  // of target topics, as last seen
    kafka::LinkOwner owner_;
    bool owned_ = false;  // the link has been this mirror's
    bool joined_ = false;
    std::int32_t link_epoch_ = -1;  // of a standby, when the positions were read
    std::int32_t order_epoch_ = 0;  // of an aggregate link, likewise
    bool was_fenced_ = false;
    bool replaced_ = false;
    bool limits_times_ = false;
    // Of the leader. Only members that have partitions have an entry.
    WorkerShares wanted_;
    WorkerShares shares_;  // granted in the current turn
    std::set<kafka::SyncPartition> shared_;
    Instant shares_again_at_;
    Instant next_follow_;
    // Of a worker. It never continues under a grant after a transaction has failed.
    enum class GrantUse : std::uint8_t { kUnused, kUsed, kFailed };
    WriteGrant grant_;
    WriteGrant read_for_;  // the positions are read in full for each grant
    GrantUse grant_use_ = GrantUse::kUnused;
    Instant apart_since_;
    Error apart_cause_{ErrorCode::kBusy, "the target does not respond"};
};

}  // namespace sealane::mirror
