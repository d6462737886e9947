#pragma once
// AlterReplicaLogDirs (KIP-113).

#include "common/base/error_code.hpp"
#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace sealane::kafka {

struct AlterReplicaLogDirsResponse;

struct AlterReplicaLogDirsRequest {
    static constexpr MessageSchema kSchema =
        request_schema("AlterReplicaLogDirsRequest", ApiKey::kAlterReplicaLogDirs);
    using Response = AlterReplicaLogDirsResponse;

    struct AlterReplicaLogDirTopic {
        std::string name;
        std::vector<PartitionId> partitions;

        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool operator==(const AlterReplicaLogDirTopic&, const AlterReplicaLogDirTopic&) =
            default;
    };

    struct AlterReplicaLogDir {
        std::string path;
        std::vector<AlterReplicaLogDirTopic> topics;

        static void fields(auto& io, auto& m) {
            io.field("Path", m.path, Since{0});
            io.field("Topics", m.topics, Since{0});
        }
        friend bool operator==(const AlterReplicaLogDir&, const AlterReplicaLogDir&) = default;
    };

    std::vector<AlterReplicaLogDir> dirs;
    // Sealane's own: an offline directory whose replicas are given up and copied again.
    // Unless it is replaced, `dirs` then says where they are created.
    std::string lost_dir = {};
    // That directory is on a new, empty disk now.
    bool is_replaced = false;
    // The size of its replicas on the other brokers, for which the new disk must have space.
    std::int64_t lost_bytes = 0;
    // The new disk may be the root file system, or that of another data directory.
    bool may_share_disk = false;

    static void fields(auto& io, auto& m) {
        io.field("Dirs", m.dirs, Since{0});
        io.field("LostDir", m.lost_dir, Since{2}, Tagged{kPrivateTag + 110});
        io.field("IsReplaced", m.is_replaced, Since{2}, Tagged{kPrivateTag + 111});
        io.field("LostBytes", m.lost_bytes, Since{2}, Tagged{kPrivateTag + 112});
        io.field("MayShareDisk", m.may_share_disk, Since{2}, Tagged{kPrivateTag + 113});
    }
    friend bool operator==(const AlterReplicaLogDirsRequest&, const AlterReplicaLogDirsRequest&) =
        default;
};

struct AlterReplicaLogDirsResponse {
    static constexpr MessageSchema kSchema =
        response_schema("AlterReplicaLogDirsResponse", ApiKey::kAlterReplicaLogDirs);

    struct AlterReplicaLogDirPartitionResult {
        PartitionId partition_index{};
        ErrorCode error_code = ErrorCode::kNone;

        static void fields(auto& io, auto& m) {
            io.field("PartitionIndex", m.partition_index, Since{0});
            io.field("ErrorCode", m.error_code, Since{0});
        }
        friend bool
        operator==(const AlterReplicaLogDirPartitionResult&, const AlterReplicaLogDirPartitionResult&) =
            default;
    };

    struct AlterReplicaLogDirTopicResult {
        std::string topic_name;
        std::vector<AlterReplicaLogDirPartitionResult> partitions;

        static void fields(auto& io, auto& m) {
            io.field("TopicName", m.topic_name, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool
        operator==(const AlterReplicaLogDirTopicResult&, const AlterReplicaLogDirTopicResult&) =
            default;
    };

    std::int32_t throttle_time_ms = 0;
    std::vector<AlterReplicaLogDirTopicResult> results;
    // Sealane's own: the result for LostDir, and the reason for the first error of any kind.
    ErrorCode error_code = ErrorCode::kNone;
    std::string reason;

    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("Results", m.results, Since{0});
        io.field("ErrorCode", m.error_code, Since{2}, Tagged{kPrivateTag + 110}, kIgnorable);
        io.field("Reason", m.reason, Since{2}, Tagged{kPrivateTag + 111}, kIgnorable);
    }
    friend bool operator==(const AlterReplicaLogDirsResponse&, const AlterReplicaLogDirsResponse&) =
        default;
};

}  // namespace sealane::kafka
