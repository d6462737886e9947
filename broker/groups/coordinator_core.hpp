#pragma once
// The group coordinator of one __consumer_offsets partition, as a decider (Kafka's classic group
// protocol and offset storage; KIP-62, 98, 345, 394, 496, 814, 848, 932).
//
// One step at a time: the shell calls handle() or tick(), appends Effects::records as one batch,
// and only then takes the next step. When the append succeeded it calls apply() for each record;
// when it failed it calls append_failed(), whose effects replace the failed ones. Replies are sent
// when everything appended so far is durable, so that no client sees a state that a crash undoes.
//
// Persisted state (group metadata, committed offsets) changes only in apply(). Membership in the
// making, parked requests and deadlines are soft: after a restart members rejoin.

#include "broker/coordinator/topic_ids.hpp"
#include "broker/groups/classic_group.hpp"
#include "broker/groups/consumer/consumer_group.hpp"
#include "broker/groups/coordinator_record.hpp"
#include "broker/groups/group_config.hpp"
#include "broker/groups/group_standing.hpp"
#include "broker/groups/share/share_groups.hpp"

#include <map>
#include <set>

namespace sealane::broker::groups {

// What the shell must do, in this order.
struct Effects {
    std::vector<CoordinatorRecord> records;  // append as one batch
    // They are offsets of this producer's transaction.
    std::optional<TransactionalProducer> producer = {};
    std::optional<TransactionEnd> end = {};  // append this marker; no records then
    struct Answer {
        Ticket ticket = 0;
        Reply reply;
    };
    std::vector<Answer> answers;  // then, when durable, send these
};

struct GroupCounts {
    std::size_t groups = 0;
    std::size_t members = 0;
    std::size_t offsets = 0;
    std::uint64_t rebalances = 0;  // generations started, target assignments computed
};

class CoordinatorCore {
 public:
    explicit CoordinatorCore(GroupConfig config)
        : config_(std::move(config)), shares_(config_.share) {}

    // Replay: apply() every record of the log, then begin() once.
    void apply(const CoordinatorRecord& record);
    // An offset of a transaction that has not ended.
    void apply_pending(TransactionalProducer producer, const CoordinatorRecord& record);
    [[nodiscard]] GroupTopics pending_topics(ProducerId producer) const;
    // Pending offsets of the producer become committed, but for those that were overwritten since,
    // or are dropped.
    void apply_end(const TransactionEnd& end);
    void begin(Instant now);

    using Clock = ShardClock;
    void handle(Clock clock, Ticket ticket, Request request, Effects& out);
    // Performs what is due. Call it no later than next_wake().
    void tick(Clock clock, Effects& out);
    [[nodiscard]] Instant next_wake() const;
    // The append of `failed.records` failed with `error` (a wire code).
    void append_failed(Clock clock, Effects failed, ErrorCode error, Effects& out);

    // Tombstones for offsets past their retention and for groups with nothing left. At most about
    // `limit` records; call again while it gives some.
    void expire(WallTime wall, std::size_t limit, Effects& out) const;
    // Tombstones for offsets of topics that were deleted, also of those that were made again under
    // their names. An offset that does not say yet which topic it is about is written with it.
    // Called like expire().
    void follow_topics(const TopicIds& ids, std::size_t limit, Effects& out) const;

    // For a pair's log, before begin(). Offsets may name their topics by the other cluster's ids.
    void translate_topic_ids(const std::map<Uuid, Uuid>& ids);
    // After a takeover and before begin(): lowers offsets and the state of share groups to the ends
    // of the replicas, and removes all members unless the takeover was lossless. Called like
    // expire().
    void adapt(const PairTakeover& takeover, WallTime wall, std::size_t limit, Effects& out) const;

    // Reads.
    [[nodiscard]] bool knows(const std::string& group_id) const {
        return groups_.contains(group_id) || shares_.knows(group_id);
    }
    [[nodiscard]] const ShareGroups& shares() const { return shares_; }
    struct FetchedOffset {
        TopicPartition partition;
        CommittedOffset value;
        bool pending = false;  // a transaction may change it
    };
    [[nodiscard]] std::optional<CommittedOffset> committed(
        const std::string& group_id, const TopicPartition& partition
    ) const;
    // Whether a transaction that has not ended has an offset for it.
    [[nodiscard]] bool is_pending(const std::string& group_id, const TopicPartition& partition)
        const;
    [[nodiscard]] std::vector<FetchedOffset> all_committed(const std::string& group_id) const;
    // kNone, kUnknownMemberId or kStaleMemberEpoch: whether the group's offsets are for `reader`.
    [[nodiscard]] ErrorCode check_reader(const std::string& group_id, const OffsetReader& reader)
        const;
    // Nothing: not a classic group.
    [[nodiscard]] std::optional<DescribedGroup> describe(const std::string& group_id) const;
    // Nothing: not a group of KIP-848.
    [[nodiscard]] std::optional<DescribedConsumerGroup> describe_consumer(
        const std::string& group_id
    ) const;
    [[nodiscard]] std::vector<ListedGroup> list() const;
    [[nodiscard]] std::size_t members_of(const std::string& group_id) const;
    [[nodiscard]] GroupCounts counts() const;

    // What the log says of groups, by group: the latest value of every key. Offsets of open
    // transactions are not in it.
    [[nodiscard]] std::vector<CoordinatorRecord> persisted() const;

 private:
    // With its place in the order of the log: of two values for a partition the later one counts.
    struct StoredOffset : CommittedOffset {
        std::uint64_t position = 0;
    };
    using Offsets = std::map<TopicPartition, StoredOffset>;
    struct Pending {
        ProducerEpoch epoch;
        Offsets offsets;
    };
    struct Group {
        std::string id;
        ClassicGroup live;
        std::optional<GroupMetadata> persisted;
        // The group's other kind (KIP-848). While it has members nobody is in `live`.
        std::optional<ConsumerGroup> consumer;
        Offsets offsets;
        std::map<ProducerId, Pending> pending;  // of open transactions
        Instant wake_at = Instant::never();     // the entry in wakes_
    };
    struct Step {  // one call, so that phases need few parameters
        Clock clock;
        Effects& out;
    };

    // coordinator_join.cpp
    void on_request(Step step, Ticket ticket, JoinRequest request);
    [[nodiscard]] bool has_room(const ClassicGroup& group, const std::string& member_id) const;
    void join_new(Step step, Group& group, Ticket ticket, JoinRequest& request);
    void join_known(Step step, Group& group, Ticket ticket, JoinRequest& request);
    void join_replacing(Step step, Group& group, Ticket ticket, JoinRequest& request);
    void add_member(Step step, Group& group, Ticket ticket, JoinRequest& request);
    static void rejoin(Step step, GroupMember& member, Ticket ticket, JoinRequest& request);
    // coordinator_rebalance.cpp
    void rebalance_or_complete(Step step, Group& group);
    void prepare_rebalance(Step step, Group& group);
    void complete_if_all_joined(Step step, Group& group);
    void on_join_deadline(Step step, Group& group);
    void complete_join(Step step, Group& group);
    void drop_member(Step step, Group& group, const std::string& member_id);
    void after_departure(Step step, Group& group);
    void persist(Step step, const Group& group);
    // coordinator_sync.cpp
    void on_request(Step step, Ticket ticket, SyncRequest request);
    void on_request(Step step, Ticket ticket, HeartbeatRequest request);
    void on_request(Step step, Ticket ticket, LeaveRequest request);
    void assign(Step step, Group& group, SyncRequest& request);
    [[nodiscard]] ErrorCode leave_one(
        Step step, Group& group, const LeaveRequest::Leaving& leaving, bool& departed
    );
    // coordinator_offsets.cpp
    void on_request(Step step, Ticket ticket, CommitRequest request);
    void on_request(Step step, Ticket ticket, DeleteGroupRequest request);
    void on_request(Step step, Ticket ticket, DeleteOffsetsRequest request);
    // coordinator_transactions.cpp
    void on_request(Step step, Ticket ticket, EndTransactionRequest request);
    void store(Group& group, Offsets& where, const OffsetRecord& record, std::uint64_t position);
    void forget(const OffsetRecord& record);
    void drop(const Group& group, Offsets& where, const TopicPartition& partition);
    void drop_pending(Group& group, const TopicPartition& partition);
    [[nodiscard]] static bool is_pending(const Group& group, const TopicPartition& partition);
    [[nodiscard]] ErrorCode check_commit(Step step, const CommitRequest& request);
    // coordinator_consumer.cpp
    void on_request(Step step, Ticket ticket, ConsumerHeartbeatRequest request);
    [[nodiscard]] static bool is_consumer(const Group& group) {
        return group.consumer && group.consumer->exists() && group.live.is_husk();
    }
    [[nodiscard]] static bool has_consumers(const Group& group) {
        return is_consumer(group) && !group.consumer->members().empty();
    }
    [[nodiscard]] Result<Group*> consumer_group(Step step, const ConsumerHeartbeatRequest& request);
    void apply_consumer(const ConsumerRecord& record);
    void tick_consumer(Step step, Group& group);
    void end_consumer(Step step, const Group& group);
    void leave_consumer(Step step, Group& group, const LeaveRequest& request, LeaveReply& reply);
    // coordinator_migration.cpp
    [[nodiscard]] Result<std::vector<ConsumerRecord>> as_consumers(
        const Group& group, const TopicCatalog& catalog
    ) const;
    void upgrade(Step step, Group& group, Ticket ticket, const ConsumerHeartbeatRequest& request);
    static void send_back(Step step, ClassicGroup& live);
    [[nodiscard]] bool make_classic(Step step, Group& group, const std::vector<std::string>& gone);
    void remove_consumers(Step step, Group& group, const std::vector<std::string>& gone);
    [[nodiscard]] bool comes_back_classic(Step step, Group& group, const JoinRequest& request);
    void join_consumers(Step step, Group& group, Ticket ticket, JoinRequest& request);
    [[nodiscard]] static bool fits_classic_members(
        const ConsumerGroup& group, const JoinRequest& request
    );
    [[nodiscard]] static Result<const ConsumerMember*> classic_member(
        const ConsumerGroup& group,
        const std::string& member_id,
        const std::optional<std::string>& instance_id,
        GroupGeneration generation
    );
    void sync_consumers(Step step, Group& group, Ticket ticket, const SyncRequest& request);
    [[nodiscard]] ErrorCode beat_classic(Step step, Group& group, const HeartbeatRequest& request);
    // coordinator_consumer.cpp
    // Whether the member had the partition already in the epoch that it commits in.
    [[nodiscard]] bool had_then(const CommitRequest& request, const CommitRequest::Entry& entry)
        const;
    [[nodiscard]] static ErrorCode check_consumer_commit(
        const ConsumerGroup& group, const CommitRequest& request
    );
    void consumer_append_failed(Step step, const ConsumerRecord& record);
    // coordinator_share.cpp
    void on_request(Step step, Ticket ticket, ShareHeartbeatRequest request);
    void on_request(Step step, Ticket ticket, StoreSharesRequest request);
    void on_request(Step step, Ticket ticket, const ResetSharesRequest& request);
    void on_request(Step step, Ticket ticket, const DeleteSharesRequest& request);
    static void add_records(ShareGroups::Records records, Effects& out);
    // coordinator_takeover.cpp
    static void remove_all_members(const Group& group, WallTime wall, Effects& out);
    static void lower_offsets(
        const Group& group, const std::map<TopicPartition, Offset>& ends, Effects& out
    );
    // coordinator_core.cpp
    [[nodiscard]] Group* find(const std::string& group_id);
    [[nodiscard]] const Group* find(const std::string& group_id) const;
    void touch(const std::string& group_id);
    void tick_group(Step step, Group& group);
    void fail_answer(Effects::Answer& answer, ErrorCode error) const;

    GroupConfig config_;
    ShareGroups shares_;
    std::map<std::string, Group> groups_;  // all others
    std::set<std::pair<Instant, std::string>> wakes_;
    std::map<ProducerId, std::set<std::string>> pending_groups_;
    // How many offsets there are about each topic.
    std::map<std::pair<std::string, Uuid>, std::size_t> topics_;
    std::uint64_t next_position_ = 1;
    std::uint64_t rebalances_ = 0;
};

}  // namespace sealane::broker::groups
