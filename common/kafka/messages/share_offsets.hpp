#pragma once
// The start offsets of share groups (KIP-932): DescribeShareGroupOffsets, AlterShareGroupOffsets
// and DeleteShareGroupOffsets.

#include "common/base/error_code.hpp"
#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"

#include <optional>
#include <string>
#include <vector>

namespace sealane::kafka {

struct DescribeShareGroupOffsetsResponse {
    static constexpr MessageSchema kSchema =
        response_schema("DescribeShareGroupOffsetsResponse", ApiKey::kDescribeShareGroupOffsets);

    struct DescribeShareGroupOffsetsResponsePartition {
        PartitionId partition_index{};
        Offset start_offset{};
        LeaderEpoch leader_epoch{};
        std::int64_t lag = -1;
        ErrorCode error_code = ErrorCode::kNone;
        std::optional<std::string> error_message = {};
        static void fields(auto& io, auto& m) {
            io.field("PartitionIndex", m.partition_index, Since{0});
            io.field("StartOffset", m.start_offset, Since{0});
            io.field("LeaderEpoch", m.leader_epoch, Since{0});
            io.field("Lag", m.lag, Since{1}, kIgnorable);
            io.field("ErrorCode", m.error_code, Since{0});
            io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        }
        bool operator==(const DescribeShareGroupOffsetsResponsePartition&) const = default;
    };
    struct DescribeShareGroupOffsetsResponseTopic {
        std::string topic_name;
        Uuid topic_id;
        std::vector<DescribeShareGroupOffsetsResponsePartition> partitions;
        static void fields(auto& io, auto& m) {
            io.field("TopicName", m.topic_name, Since{0});
            io.field("TopicId", m.topic_id, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool
        operator==(const DescribeShareGroupOffsetsResponseTopic&, const DescribeShareGroupOffsetsResponseTopic&) =
            default;
    };
    struct DescribeShareGroupOffsetsResponseGroup {
        std::string group_id;
        std::vector<DescribeShareGroupOffsetsResponseTopic> topics;
        ErrorCode error_code = ErrorCode::kNone;
        std::optional<std::string> error_message = {};
        static void fields(auto& io, auto& m) {
            io.field("GroupId", m.group_id, Since{0});
            io.field("Topics", m.topics, Since{0});
            io.field("ErrorCode", m.error_code, Since{0});
            io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        }
        friend bool
        operator==(const DescribeShareGroupOffsetsResponseGroup&, const DescribeShareGroupOffsetsResponseGroup&) =
            default;
    };
    std::int32_t throttle_time_ms = 0;
    std::vector<DescribeShareGroupOffsetsResponseGroup> groups;
    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("Groups", m.groups, Since{0});
    }
    friend bool
    operator==(const DescribeShareGroupOffsetsResponse&, const DescribeShareGroupOffsetsResponse&) =
        default;
};

struct DescribeShareGroupOffsetsRequest {
    static constexpr MessageSchema kSchema =
        request_schema("DescribeShareGroupOffsetsRequest", ApiKey::kDescribeShareGroupOffsets);
    using Response = DescribeShareGroupOffsetsResponse;

    struct DescribeShareGroupOffsetsRequestTopic {
        std::string topic_name;
        std::vector<PartitionId> partitions;
        static void fields(auto& io, auto& m) {
            io.field("TopicName", m.topic_name, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool
        operator==(const DescribeShareGroupOffsetsRequestTopic&, const DescribeShareGroupOffsetsRequestTopic&) =
            default;
    };
    struct DescribeShareGroupOffsetsRequestGroup {
        std::string group_id;
        std::optional<std::vector<DescribeShareGroupOffsetsRequestTopic>> topics{std::in_place
        };  // null asks for all
        static void fields(auto& io, auto& m) {
            io.field("GroupId", m.group_id, Since{0});
            io.field("Topics", m.topics, Since{0}, NullableSince{0});
        }
        friend bool
        operator==(const DescribeShareGroupOffsetsRequestGroup&, const DescribeShareGroupOffsetsRequestGroup&) =
            default;
    };
    std::vector<DescribeShareGroupOffsetsRequestGroup> groups;
    static void fields(auto& io, auto& m) { io.field("Groups", m.groups, Since{0}); }
    friend bool
    operator==(const DescribeShareGroupOffsetsRequest&, const DescribeShareGroupOffsetsRequest&) =
        default;
};

struct AlterShareGroupOffsetsResponse {
    static constexpr MessageSchema kSchema =
        response_schema("AlterShareGroupOffsetsResponse", ApiKey::kAlterShareGroupOffsets);

    struct AlterShareGroupOffsetsResponsePartition {
        PartitionId partition_index{};
        ErrorCode error_code = ErrorCode::kNone;
        std::optional<std::string> error_message = {};
        static void fields(auto& io, auto& m) {
            io.field("PartitionIndex", m.partition_index, Since{0});
            io.field("ErrorCode", m.error_code, Since{0});
            io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        }
        friend bool
        operator==(const AlterShareGroupOffsetsResponsePartition&, const AlterShareGroupOffsetsResponsePartition&) =
            default;
    };
    struct AlterShareGroupOffsetsResponseTopic {
        std::string topic_name;
        Uuid topic_id;
        std::vector<AlterShareGroupOffsetsResponsePartition> partitions;
        static void fields(auto& io, auto& m) {
            io.field("TopicName", m.topic_name, Since{0});
            io.field("TopicId", m.topic_id, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool
        operator==(const AlterShareGroupOffsetsResponseTopic&, const AlterShareGroupOffsetsResponseTopic&) =
            default;
    };
    std::int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::kNone;
    std::optional<std::string> error_message = {};
    std::vector<AlterShareGroupOffsetsResponseTopic> responses;
    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        io.field("Responses", m.responses, Since{0});
    }
    friend bool
    operator==(const AlterShareGroupOffsetsResponse&, const AlterShareGroupOffsetsResponse&) =
        default;
};

struct AlterShareGroupOffsetsRequest {
    static constexpr MessageSchema kSchema =
        request_schema("AlterShareGroupOffsetsRequest", ApiKey::kAlterShareGroupOffsets);
    using Response = AlterShareGroupOffsetsResponse;

    struct AlterShareGroupOffsetsRequestPartition {
        PartitionId partition_index{};
        Offset start_offset{};
        static void fields(auto& io, auto& m) {
            io.field("PartitionIndex", m.partition_index, Since{0});
            io.field("StartOffset", m.start_offset, Since{0});
        }
        friend bool
        operator==(const AlterShareGroupOffsetsRequestPartition&, const AlterShareGroupOffsetsRequestPartition&) =
            default;
    };
    struct AlterShareGroupOffsetsRequestTopic {
        std::string topic_name;
        std::vector<AlterShareGroupOffsetsRequestPartition> partitions;
        static void fields(auto& io, auto& m) {
            io.field("TopicName", m.topic_name, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool
        operator==(const AlterShareGroupOffsetsRequestTopic&, const AlterShareGroupOffsetsRequestTopic&) =
            default;
    };
    std::string group_id;
    std::vector<AlterShareGroupOffsetsRequestTopic> topics;
    static void fields(auto& io, auto& m) {
        io.field("GroupId", m.group_id, Since{0});
        io.field("Topics", m.topics, Since{0});
    }
    friend bool
    operator==(const AlterShareGroupOffsetsRequest&, const AlterShareGroupOffsetsRequest&) =
        default;
};

struct DeleteShareGroupOffsetsResponse {
    static constexpr MessageSchema kSchema =
        response_schema("DeleteShareGroupOffsetsResponse", ApiKey::kDeleteShareGroupOffsets);

    struct DeleteShareGroupOffsetsResponseTopic {
        std::string topic_name;
        Uuid topic_id;
        ErrorCode error_code = ErrorCode::kNone;
        std::optional<std::string> error_message;

        static void fields(auto& io, auto& m) {
            io.field("TopicName", m.topic_name, Since{0});
            io.field("TopicId", m.topic_id, Since{0});
            io.field("ErrorCode", m.error_code, Since{0});
            io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        }
        friend bool
        operator==(const DeleteShareGroupOffsetsResponseTopic&, const DeleteShareGroupOffsetsResponseTopic&) =
            default;
    };

    std::int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::kNone;
    std::optional<std::string> error_message;
    std::vector<DeleteShareGroupOffsetsResponseTopic> responses;

    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        io.field("Responses", m.responses, Since{0});
    }
    friend bool
    operator==(const DeleteShareGroupOffsetsResponse&, const DeleteShareGroupOffsetsResponse&) =
        default;
};

struct DeleteShareGroupOffsetsRequest {
    static constexpr MessageSchema kSchema =
        request_schema("DeleteShareGroupOffsetsRequest", ApiKey::kDeleteShareGroupOffsets);
    using Response = DeleteShareGroupOffsetsResponse;

    struct DeleteShareGroupOffsetsRequestTopic {
        std::string topic_name;

        static void fields(auto& io, auto& m) { io.field("TopicName", m.topic_name, Since{0}); }
        friend bool
        operator==(const DeleteShareGroupOffsetsRequestTopic&, const DeleteShareGroupOffsetsRequestTopic&) =
            default;
    };

    std::string group_id;
    std::vector<DeleteShareGroupOffsetsRequestTopic> topics;

    static void fields(auto& io, auto& m) {
        io.field("GroupId", m.group_id, Since{0});
        io.field("Topics", m.topics, Since{0});
    }
    friend bool
    operator==(const DeleteShareGroupOffsetsRequest&, const DeleteShareGroupOffsetsRequest&) =
        default;
};

}  // namespace sealane::kafka
