#pragma once
// ShareCall: one ShareFetch or ShareAcknowledge. It applies the acknowledgements on the shards that
// own their partitions, and waits until they are stored. Only then does it acquire records, so that
// no lock runs while a coordinator is slow. It responds as soon as it has any record.

#include "broker/api/fetch_collection.hpp"
#include "broker/queues/share_partitions.hpp"
#include "common/runtime/per_shard.hpp"

namespace sealane::broker::queues {

// What all calls of a broker share.
struct QueueState {
    explicit QueueState(Services& all);
    // Makes the holder's records available again, on every shard.
    void release(const std::string& group, Holder holder);

    Services& services;
    runtime::Locked<ShareSessions> sessions;
    runtime::PerShard<SharePartitions> partitions;
    ResponseMemory memory;
    runtime::Locked<CatchUpThrottle> throttle;  // FetchReader applies it only to replicas
};

class ShareCall {
 public:
    // A ShareAcknowledge comes as a ShareFetch that asks for no records.
    ShareCall(QueueState& state, RequestContext context, kafka::ShareFetchRequest request);

    // Advances the session. An error is that of the whole request.
    [[nodiscard]] Status begin();
    // After begin() has succeeded. It stays on the caller's shard between its visits to others.
    [[nodiscard]] runtime::Task<kafka::ShareFetchResponse> finish();

 private:
    struct Part {
        TopicIdPartition id;
        std::optional<runtime::ShardId> owner;
        std::vector<kafka::AcknowledgementBatch> acknowledgements;
        std::optional<Instant> joined;  // set if it is fetched
        Status acknowledged;
        Status fetched;
        AcquiredRecords acquired;
        // What the last visit has found, and how often each had changed by then.
        PartitionPtr partition;
        SharePartitionPtr share;
        std::uint64_t log_changes = 0;
        std::uint64_t openings = 0;

        [[nodiscard]] bool needs_visit() const;
    };

    [[nodiscard]] Status check_request() const;
    void plan(const SessionTurn& turn);
    [[nodiscard]] Result<PartitionPtr> find_led(const Part& part) const;
    [[nodiscard]] runtime::Task<void> acknowledge_on(runtime::ShardId shard);
    [[nodiscard]] Result<std::int64_t> apply_acknowledgements(Part& part);
    [[nodiscard]] runtime::Task<void> fetch();
    [[nodiscard]] runtime::Task<void> acquire_on(runtime::ShardId shard);
    // Returns at once if something has changed since its visit.
    [[nodiscard]] runtime::Task<void> await_change(Instant deadline) const;
    [[nodiscard]] bool is_session_open() const;
    [[nodiscard]] kafka::ShareFetchResponse respond();
    [[nodiscard]] kafka::ShareFetchResponse::PartitionData respond_to(Part& part);

    QueueState& state_;
    Services& services_ = state_.services;
    RequestContext context_;
    kafka::ShareFetchRequest request_;
    GroupName group_ = group_name_of(services_, context_, request_.group_id.value_or(""));
    SessionKey session_{context_.connection, group_.qualified, request_.member_id.value_or("")};
    ShareSettings settings_;
    std::optional<FetchReader> reader_;
    std::vector<Part> parts_;
    Demand demand_;
    Duration throttle_time_{};
};

}  // namespace sealane::broker::queues
