#pragma once
// NodeStatus, a private API between the nodes of one cluster. The request and the response both
// hold their sender's status, so each node learns about the other if either one can connect.

#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace sealane::kafka {

inline constexpr ApiKey kNodeStatusApi{1014};

struct NodeStatus {
    struct OfflineLog {
        std::string topic;
        PartitionId partition{};

        static void fields(auto& io, auto& m) {
            io.field("Topic", m.topic, Since{0});
            io.field("Partition", m.partition, Since{0});
        }
        friend bool operator==(const OfflineLog&, const OfflineLog&) = default;
    };

    std::string cluster_id;
    BrokerId node_id = kNoBroker;
    bool has_controller = false;
    Offset metadata_offset{};           // the end of the metadata that the node has applied
    std::vector<BrokerId> fenced;       // the brokers that this metadata shows as fenced
    std::vector<BrokerId> unreachable;  // the brokers whose inter-broker listener does not respond
    std::int64_t disk_wait_ms = 0;      // how long the disk has worked on its oldest operation
    std::int64_t disk_latency_ms = 0;   // the highest latency of the last seconds
    bool disk_synced = false;           // a sync has succeeded in the last seconds
    // Why the node cannot commit: a kind of broker_conditions.hpp and its message. Both are empty
    // if it can.
    std::string fault_kind;
    std::string fault_message;
    bool disk_full = false;       // or read-only: it takes no records of producers
    std::int32_t reached_by = 0;  // brokers that can connect to the node, including itself
    // The metadata does not show these if they have no other replica, or if the quorum has failed.
    std::vector<OfflineLog> offline_logs;
    std::int64_t clock_ms = -1;  // its wall clock; -1 if it does not report one
    // The highest latency of its online disks other than the metadata disk. -1: it is unknown,
    // because one of them is idle, or the node does not report it.
    std::int64_t data_disk_ms = -1;

    static void fields(auto& io, auto& m) {
        io.field("ClusterId", m.cluster_id, Since{0});
        io.field("NodeId", m.node_id, Since{0});
        io.field("HasController", m.has_controller, Since{0});
        io.field("MetadataOffset", m.metadata_offset, Since{0});
        io.field("Fenced", m.fenced, Since{0});
        io.field("Unreachable", m.unreachable, Since{0});
        io.field("DiskWaitMs", m.disk_wait_ms, Since{0});
        io.field("DiskLatencyMs", m.disk_latency_ms, Since{0});
        io.field("DiskSynced", m.disk_synced, Since{0});
        io.field("FaultKind", m.fault_kind, Since{0});
        io.field("FaultMessage", m.fault_message, Since{0});
        io.field("DiskFull", m.disk_full, Since{0}, Tagged{54});
        io.field("OfflineLogs", m.offline_logs, Since{0}, Tagged{55});
        io.field("ReachedBy", m.reached_by, Since{0}, Tagged{56});
        io.field("ClockMs", m.clock_ms, Since{0}, Tagged{57});
        io.field("DataDiskMs", m.data_disk_ms, Since{0}, Tagged{58});
    }
    friend bool operator==(const NodeStatus&, const NodeStatus&) = default;
};

struct NodeStatusResponse {
    static constexpr MessageSchema kSchema = response_schema("NodeStatusResponse", kNodeStatusApi);

    NodeStatus status;

    static void fields(auto& io, auto& m) { io.field("Status", m.status, Since{0}); }
    friend bool operator==(const NodeStatusResponse&, const NodeStatusResponse&) = default;
};

struct NodeStatusRequest {
    static constexpr MessageSchema kSchema = request_schema("NodeStatusRequest", kNodeStatusApi);
    using Response = NodeStatusResponse;

    NodeStatus status;
    std::string padding = {};  // makes the request need packets of the largest size

    static void fields(auto& io, auto& m) {
        io.field("Status", m.status, Since{0});
        io.field("Padding", m.padding, Since{0}, Tagged{0});
    }
    friend bool operator==(const NodeStatusRequest&, const NodeStatusRequest&) = default;
};

}  // namespace sealane::kafka
