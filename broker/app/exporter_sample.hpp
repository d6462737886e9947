#pragma once
// What people have on their dashboards of Kafka already, for /metrics/kafka: the names of
// kafka_exporter, and those of the JMX exporter that are most in use. Each series comes from one
// broker, so sums over all of them are right: a partition's from its leader, a group's from its
// coordinator, and what there is once in a cluster from the active controller.
//
// A sample shares nothing that changes with the broker, so any thread may turn it into series.

#include "broker/groups/group_standing.hpp"
#include "broker/metadata/image.hpp"
#include "broker/replication/partition.hpp"
#include "common/runtime/metrics.hpp"

#include <map>
#include <optional>
#include <vector>

namespace sealane::broker {

struct ExporterSample final : runtime::MetricSource {
    struct Leadership {
        std::size_t replicas = 0;
        bool is_under_min_isr = false;
        bool is_at_min_isr = false;
        Offset start{};
        Offset end{};
    };
    struct Replica {
        TopicPartition id;
        std::uint64_t bytes = 0;
        std::optional<Leadership> leadership = std::nullopt;
        PartitionRequests requests = {};
        std::uint64_t records_in = 0;
        std::uint64_t bytes_in = 0;
        std::uint64_t bytes_out = 0;
    };
    struct Group {
        GroupStanding standing;
        std::vector<std::optional<std::int64_t>> lags = {};  // in records, one for each commit
    };

    std::shared_ptr<const Image> image;  // null: the broker has no metadata yet
    BrokerId node_id = kNoBroker;
    bool is_controller = false;
    std::uint64_t unclean_elections = 0;
    std::map<std::string, std::size_t> connections;  // by listener
    std::vector<std::vector<Replica>> replicas;      // by shard
    std::vector<Group> groups;

    void collect(runtime::MetricSink& sink) const override;
};

}  // namespace sealane::broker
