#pragma once
// A member of a share group (KIP-932) that works through one response at a time. It sends its
// heartbeats within poll(), so the caller must poll more often than the group's session timeout.

#include "common/client/cluster_client.hpp"
#include "common/client/fetched_records.hpp"
#include "common/kafka/messages/share_fetch.hpp"

namespace sealane::client {

class ShareConsumer {
 public:
    ShareConsumer(ClusterClient& cluster, std::string group, std::set<std::string> topics);
    ShareConsumer(const ShareConsumer&) = delete;
    ShareConsumer& operator=(const ShareConsumer&) = delete;

    // Asks each leader in turn until one has records, and acquires at most `most` of them. The
    // result is empty if none had any within `wait`, or after an error that may pass. Call
    // accept() or stop() before the next poll.
    [[nodiscard]] runtime::Task<Result<std::vector<ConsumerRecord>>> poll(
        std::int32_t most, Duration wait, Instant deadline
    );
    // Accepts all records of the last poll. After a failure, they may be delivered again.
    [[nodiscard]] runtime::Task<Status> accept(Instant deadline);
    // Why the last poll may have missed available records. Nothing: it asked for all of them.
    [[nodiscard]] const std::optional<Error>& obstacle() const { return obstacle_; }
    // The partitions that the last poll was assigned.
    [[nodiscard]] std::set<TopicPartition> assignment() const;
    // Leaves the group. The brokers release the records that were not accepted.
    [[nodiscard]] runtime::Task<void> stop(Instant deadline);

 private:
    using Partitions = std::map<Uuid, std::set<PartitionId>>;
    struct Session {
        Lane lane;
        std::int32_t epoch = 0;
        Partitions partitions = {};  // that the broker has in the session
    };
    struct Acquired {
        BrokerId leader;
        std::vector<kafka::ShareAcknowledgeRequest::AcknowledgeTopic> acceptance;
    };

    [[nodiscard]] runtime::Task<Status> heartbeat(Instant deadline);
    [[nodiscard]] std::map<BrokerId, Partitions> assigned_by_leader();
    [[nodiscard]] runtime::Task<Result<std::vector<ConsumerRecord>>> poll_once(
        std::int32_t most, Duration wait, Instant deadline
    );
    [[nodiscard]] runtime::Task<Result<std::vector<ConsumerRecord>>> fetch(
        BrokerId leader, kafka::ShareFetchRequest request, Instant deadline
    );
    [[nodiscard]] kafka::ShareFetchRequest next_fetch(BrokerId leader, Partitions wanted);
    [[nodiscard]] Result<std::vector<ConsumerRecord>> take(
        BrokerId leader, const kafka::ShareFetchResponse& response
    );
    [[nodiscard]] const TopicInfo* topic_with(const Uuid& id) const;
    void close_session(BrokerId leader);

    ClusterClient& cluster_;
    std::string group_;
    std::set<std::string> topics_;
    std::string member_;
    std::int32_t member_epoch_ = 0;
    Instant next_heartbeat_;
    Partitions assigned_;
    std::map<BrokerId, Session> sessions_;
    std::size_t next_turn_ = 0;  // so that a busy leader does not starve the others
    std::optional<Acquired> acquired_;
    std::optional<Error> obstacle_;
};

}  // namespace sealane::client
