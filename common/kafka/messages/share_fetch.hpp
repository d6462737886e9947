#pragma once
// How the members of share groups get and acknowledge records (KIP-932): ShareFetch and
// ShareAcknowledge.

#include "common/base/buffer.hpp"
#include "common/base/error_code.hpp"
#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace sealane::kafka {

// The numbers are those of the protocol.
enum class AcknowledgeType : std::int8_t {
    kGap = 0,
    kAccept = 1,
    kRelease = 2,
    kReject = 3,
    kRenew = 4
};

// The values of ShareAcquireMode.
inline constexpr std::int8_t kBatchOptimizedMode = 0;  // acquires whole batches
inline constexpr std::int8_t kRecordLimitMode = 1;     // acquires at most MaxRecords

struct AcknowledgementBatch {
    Offset first_offset{};
    Offset last_offset{};
    std::vector<std::int8_t> acknowledge_types;  // one for all offsets, or one for each

    static void fields(auto& io, auto& m) {
        io.field("FirstOffset", m.first_offset, Since{0});
        io.field("LastOffset", m.last_offset, Since{0});
        io.field("AcknowledgeTypes", m.acknowledge_types, Since{0});
    }
    friend bool operator==(const AcknowledgementBatch&, const AcknowledgementBatch&) = default;
};

struct ShareFetchResponse {
    static constexpr MessageSchema kSchema =
        response_schema("ShareFetchResponse", ApiKey::kShareFetch);

    struct LeaderIdAndEpoch {
        BrokerId leader_id{};
        LeaderEpoch leader_epoch{};

        static void fields(auto& io, auto& m) {
            io.field("LeaderId", m.leader_id, Since{0});
            io.field("LeaderEpoch", m.leader_epoch, Since{0});
        }
        friend bool operator==(const LeaderIdAndEpoch&, const LeaderIdAndEpoch&) = default;
    };
    struct AcquiredRecords {
        Offset first_offset{};
        Offset last_offset{};
        std::int16_t delivery_count = 0;

        static void fields(auto& io, auto& m) {
            io.field("FirstOffset", m.first_offset, Since{0});
            io.field("LastOffset", m.last_offset, Since{0});
            io.field("DeliveryCount", m.delivery_count, Since{0});
        }
        friend bool operator==(const AcquiredRecords&, const AcquiredRecords&) = default;
    };
    struct PartitionData {
        PartitionId partition_index{};
        ErrorCode error_code = ErrorCode::kNone;
        std::optional<std::string> error_message;
        ErrorCode acknowledge_error_code = ErrorCode::kNone;
        std::optional<std::string> acknowledge_error_message;
        LeaderIdAndEpoch current_leader;
        BufferChain records;
        std::vector<AcquiredRecords> acquired_records;

        static void fields(auto& io, auto& m) {
            io.field("PartitionIndex", m.partition_index, Since{0});
            io.field("ErrorCode", m.error_code, Since{0});
            io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
            io.field("AcknowledgeErrorCode", m.acknowledge_error_code, Since{0});
            io.field(
                "AcknowledgeErrorMessage", m.acknowledge_error_message, Since{0}, NullableSince{0}
            );
            io.field("CurrentLeader", m.current_leader, Since{0});
            io.field("Records", m.records, Since{0}, kRecords);
            io.field("AcquiredRecords", m.acquired_records, Since{0});
        }
        friend bool operator==(const PartitionData&, const PartitionData&) = default;
    };
    struct ShareFetchableTopicResponse {
        Uuid topic_id;
        std::vector<PartitionData> partitions;

        static void fields(auto& io, auto& m) {
            io.field("TopicId", m.topic_id, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool
        operator==(const ShareFetchableTopicResponse&, const ShareFetchableTopicResponse&) =
            default;
    };
    struct NodeEndpoint {
        BrokerId node_id{};
        std::string host;
        std::int32_t port = 0;
        std::optional<std::string> rack;

        static void fields(auto& io, auto& m) {
            io.field("NodeId", m.node_id, Since{0});
            io.field("Host", m.host, Since{0});
            io.field("Port", m.port, Since{0});
            io.field("Rack", m.rack, Since{0}, NullableSince{0});
        }
        friend bool operator==(const NodeEndpoint&, const NodeEndpoint&) = default;
    };

    std::int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::kNone;
    std::optional<std::string> error_message;
    std::int32_t acquisition_lock_timeout_ms = 0;
    std::vector<ShareFetchableTopicResponse> responses;
    std::vector<NodeEndpoint> node_endpoints;

    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        io.field("AcquisitionLockTimeoutMs", m.acquisition_lock_timeout_ms, Since{1});
        io.field("Responses", m.responses, Since{0});
        io.field("NodeEndpoints", m.node_endpoints, Since{0});
    }
    friend bool operator==(const ShareFetchResponse&, const ShareFetchResponse&) = default;
};

struct ShareFetchRequest {
    static constexpr MessageSchema kSchema =
        request_schema("ShareFetchRequest", ApiKey::kShareFetch);
    using Response = ShareFetchResponse;

    struct FetchPartition {
        PartitionId partition_index{};
        std::vector<AcknowledgementBatch> acknowledgement_batches;

        static void fields(auto& io, auto& m) {
            io.field("PartitionIndex", m.partition_index, Since{0});
            io.field("AcknowledgementBatches", m.acknowledgement_batches, Since{0});
        }
        friend bool operator==(const FetchPartition&, const FetchPartition&) = default;
    };
    struct FetchTopic {
        Uuid topic_id;
        std::vector<FetchPartition> partitions;

        static void fields(auto& io, auto& m) {
            io.field("TopicId", m.topic_id, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool operator==(const FetchTopic&, const FetchTopic&) = default;
    };
    struct ForgottenTopic {
        Uuid topic_id;
        std::vector<PartitionId> partitions;

        static void fields(auto& io, auto& m) {
            io.field("TopicId", m.topic_id, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool operator==(const ForgottenTopic&, const ForgottenTopic&) = default;
    };

    std::optional<std::string> group_id;
    std::optional<std::string> member_id{std::in_place};
    std::int32_t share_session_epoch = 0;
    std::int32_t max_wait_ms = 0;
    std::int32_t min_bytes = 0;
    std::int32_t max_bytes = INT32_MAX;
    std::int32_t max_records = 0;
    std::int32_t batch_size = 0;
    std::int8_t share_acquire_mode = 0;
    bool is_renew_ack = false;
    std::vector<FetchTopic> topics;
    std::vector<ForgottenTopic> forgotten_topics_data;

    static void fields(auto& io, auto& m) {
        io.field("GroupId", m.group_id, Since{0}, NullableSince{0});
        io.field("MemberId", m.member_id, Since{0}, NullableSince{0});
        io.field("ShareSessionEpoch", m.share_session_epoch, Since{0});
        io.field("MaxWaitMs", m.max_wait_ms, Since{0});
        io.field("MinBytes", m.min_bytes, Since{0});
        io.field("MaxBytes", m.max_bytes, Since{0});
        io.field("MaxRecords", m.max_records, Since{1});
        io.field("BatchSize", m.batch_size, Since{1});
        io.field("ShareAcquireMode", m.share_acquire_mode, Since{2});
        io.field("IsRenewAck", m.is_renew_ack, Since{2});
        io.field("Topics", m.topics, Since{0});
        io.field("ForgottenTopicsData", m.forgotten_topics_data, Since{0});
    }
    friend bool operator==(const ShareFetchRequest&, const ShareFetchRequest&) = default;
};

struct ShareAcknowledgeResponse {
    static constexpr MessageSchema kSchema =
        response_schema("ShareAcknowledgeResponse", ApiKey::kShareAcknowledge);

    struct LeaderIdAndEpoch {
        BrokerId leader_id{};
        LeaderEpoch leader_epoch{};

        static void fields(auto& io, auto& m) {
            io.field("LeaderId", m.leader_id, Since{0});
            io.field("LeaderEpoch", m.leader_epoch, Since{0});
        }
        friend bool operator==(const LeaderIdAndEpoch&, const LeaderIdAndEpoch&) = default;
    };
    struct PartitionData {
        PartitionId partition_index{};
        ErrorCode error_code = ErrorCode::kNone;
        std::optional<std::string> error_message;
        LeaderIdAndEpoch current_leader;

        static void fields(auto& io, auto& m) {
            io.field("PartitionIndex", m.partition_index, Since{0});
            io.field("ErrorCode", m.error_code, Since{0});
            io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
            io.field("CurrentLeader", m.current_leader, Since{0});
        }
        friend bool operator==(const PartitionData&, const PartitionData&) = default;
    };
    struct ShareAcknowledgeTopicResponse {
        Uuid topic_id;
        std::vector<PartitionData> partitions;

        static void fields(auto& io, auto& m) {
            io.field("TopicId", m.topic_id, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool
        operator==(const ShareAcknowledgeTopicResponse&, const ShareAcknowledgeTopicResponse&) =
            default;
    };
    struct NodeEndpoint {
        BrokerId node_id{};
        std::string host;
        std::int32_t port = 0;
        std::optional<std::string> rack;

        static void fields(auto& io, auto& m) {
            io.field("NodeId", m.node_id, Since{0});
            io.field("Host", m.host, Since{0});
            io.field("Port", m.port, Since{0});
            io.field("Rack", m.rack, Since{0}, NullableSince{0});
        }
        friend bool operator==(const NodeEndpoint&, const NodeEndpoint&) = default;
    };

    std::int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::kNone;
    std::optional<std::string> error_message;
    std::int32_t acquisition_lock_timeout_ms = 0;
    std::vector<ShareAcknowledgeTopicResponse> responses;
    std::vector<NodeEndpoint> node_endpoints;

    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        io.field("AcquisitionLockTimeoutMs", m.acquisition_lock_timeout_ms, Since{2});
        io.field("Responses", m.responses, Since{0});
        io.field("NodeEndpoints", m.node_endpoints, Since{0});
    }
    friend bool operator==(const ShareAcknowledgeResponse&, const ShareAcknowledgeResponse&) =
        default;
};

struct ShareAcknowledgeRequest {
    static constexpr MessageSchema kSchema =
        request_schema("ShareAcknowledgeRequest", ApiKey::kShareAcknowledge);
    using Response = ShareAcknowledgeResponse;

    struct AcknowledgePartition {
        PartitionId partition_index{};
        std::vector<AcknowledgementBatch> acknowledgement_batches;

        static void fields(auto& io, auto& m) {
            io.field("PartitionIndex", m.partition_index, Since{0});
            io.field("AcknowledgementBatches", m.acknowledgement_batches, Since{0});
        }
        friend bool operator==(const AcknowledgePartition&, const AcknowledgePartition&) = default;
    };
    struct AcknowledgeTopic {
        Uuid topic_id;
        std::vector<AcknowledgePartition> partitions;

        static void fields(auto& io, auto& m) {
            io.field("TopicId", m.topic_id, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool operator==(const AcknowledgeTopic&, const AcknowledgeTopic&) = default;
    };

    std::optional<std::string> group_id;
    std::optional<std::string> member_id{std::in_place};
    std::int32_t share_session_epoch = 0;
    bool is_renew_ack = false;
    std::vector<AcknowledgeTopic> topics;

    static void fields(auto& io, auto& m) {
        io.field("GroupId", m.group_id, Since{0}, NullableSince{0});
        io.field("MemberId", m.member_id, Since{0}, NullableSince{0});
        io.field("ShareSessionEpoch", m.share_session_epoch, Since{0});
        io.field("IsRenewAck", m.is_renew_ack, Since{2});
        io.field("Topics", m.topics, Since{0});
    }
    friend bool operator==(const ShareAcknowledgeRequest&, const ShareAcknowledgeRequest&) =
        default;
};

}  // namespace sealane::kafka
