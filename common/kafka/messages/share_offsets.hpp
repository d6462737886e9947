#pragma once
// DescribeShareGroupOffsets and AlterShareGroupOffsets (KIP-932). Our clients send them to Apache
// Kafka, and our broker does not serve them.

#include "common/base/error_code.hpp"
#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"

#include <optional>
#include <string>
#include <vector>

namespace sealane::kafka {

struct DescribeShareGroupOffsetsResponse {
    static constexpr MessageSchema kSchema{
        "DescribeShareGroupOffsetsResponse", MessageKind::kResponse, 90, {0, 0}, 0
    };

    struct Partition {
        PartitionId partition_index{};
        Offset start_offset{};
        LeaderEpoch leader_epoch{};
        ErrorCode error_code = ErrorCode::kNone;
        std::optional<std::string> error_message = {};
        static void fields(auto& io, auto& m) {
            io.field("PartitionIndex", m.partition_index, Since{0});
            io.field("StartOffset", m.start_offset, Since{0});
            io.field("LeaderEpoch", m.leader_epoch, Since{0});
            io.field("ErrorCode", m.error_code, Since{0});
            io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        }
        friend bool operator==(const Partition&, const Partition&) = default;
    };
    struct Topic {
        std::string topic_name;
        Uuid topic_id;
        std::vector<Partition> partitions;
        static void fields(auto& io, auto& m) {
            io.field("TopicName", m.topic_name, Since{0});
            io.field("TopicId", m.topic_id, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool operator==(const Topic&, const Topic&) = default;
    };
    struct Group {
        std::string group_id;
        std::vector<Topic> topics;
        ErrorCode error_code = ErrorCode::kNone;
        std::optional<std::string> error_message = {};
        static void fields(auto& io, auto& m) {
            io.field("GroupId", m.group_id, Since{0});
            io.field("Topics", m.topics, Since{0});
            io.field("ErrorCode", m.error_code, Since{0});
            io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        }
        friend bool operator==(const Group&, const Group&) = default;
    };
    std::int32_t throttle_time_ms = 0;
    std::vector<Group> groups;
    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("Groups", m.groups, Since{0});
    }
    friend bool
    operator==(const DescribeShareGroupOffsetsResponse&, const DescribeShareGroupOffsetsResponse&) =
        default;
};

struct DescribeShareGroupOffsetsRequest {
    static constexpr MessageSchema kSchema{
        "DescribeShareGroupOffsetsRequest", MessageKind::kRequest, 90, {0, 0}, 0
    };
    using Response = DescribeShareGroupOffsetsResponse;

    struct Topic {
        std::string topic_name;
        std::vector<PartitionId> partitions;
        static void fields(auto& io, auto& m) {
            io.field("TopicName", m.topic_name, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool operator==(const Topic&, const Topic&) = default;
    };
    struct Group {
        std::string group_id;
        std::optional<std::vector<Topic>> topics;  // null asks for all
        static void fields(auto& io, auto& m) {
            io.field("GroupId", m.group_id, Since{0});
            io.field("Topics", m.topics, Since{0}, NullableSince{0});
        }
        friend bool operator==(const Group&, const Group&) = default;
    };
    std::vector<Group> groups;
    static void fields(auto& io, auto& m) { io.field("Groups", m.groups, Since{0}); }
    friend bool
    operator==(const DescribeShareGroupOffsetsRequest&, const DescribeShareGroupOffsetsRequest&) =
        default;
};

struct AlterShareGroupOffsetsResponse {
    static constexpr MessageSchema kSchema{
        "AlterShareGroupOffsetsResponse", MessageKind::kResponse, 91, {0, 0}, 0
    };

    struct Partition {
        PartitionId partition_index{};
        ErrorCode error_code = ErrorCode::kNone;
        std::optional<std::string> error_message = {};
        static void fields(auto& io, auto& m) {
            io.field("PartitionIndex", m.partition_index, Since{0});
            io.field("ErrorCode", m.error_code, Since{0});
            io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        }
        friend bool operator==(const Partition&, const Partition&) = default;
    };
    struct Topic {
        std::string topic_name;
        Uuid topic_id;
        std::vector<Partition> partitions;
        static void fields(auto& io, auto& m) {
            io.field("TopicName", m.topic_name, Since{0});
            io.field("TopicId", m.topic_id, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool operator==(const Topic&, const Topic&) = default;
    };
    std::int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::kNone;
    std::optional<std::string> error_message = {};
    std::vector<Topic> responses;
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
    static constexpr MessageSchema kSchema{
        "AlterShareGroupOffsetsRequest", MessageKind::kRequest, 91, {0, 0}, 0
    };
    using Response = AlterShareGroupOffsetsResponse;

    struct Partition {
        PartitionId partition_index{};
        Offset start_offset{};
        static void fields(auto& io, auto& m) {
            io.field("PartitionIndex", m.partition_index, Since{0});
            io.field("StartOffset", m.start_offset, Since{0});
        }
        friend bool operator==(const Partition&, const Partition&) = default;
    };
    struct Topic {
        std::string topic_name;
        std::vector<Partition> partitions;
        static void fields(auto& io, auto& m) {
            io.field("TopicName", m.topic_name, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool operator==(const Topic&, const Topic&) = default;
    };
    std::string group_id;
    std::vector<Topic> topics;
    static void fields(auto& io, auto& m) {
        io.field("GroupId", m.group_id, Since{0});
        io.field("Topics", m.topics, Since{0});
    }
    friend bool
    operator==(const AlterShareGroupOffsetsRequest&, const AlterShareGroupOffsetsRequest&) =
        default;
};

}  // namespace sealane::kafka
