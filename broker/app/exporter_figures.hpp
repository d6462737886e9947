#pragma once
// What people have on their dashboards of Kafka already, for /metrics/kafka: the names of
// kafka_exporter, and those of the JMX exporter that are most in use. Each series comes from one
// broker, so sums over all of them are right: a partition's from its leader, a group's from its
// coordinator, and what there is once in a cluster from the active controller.

#include "broker/api/services.hpp"

#include <map>
#include <vector>

namespace sealane::broker {

class ExporterFigures final : public runtime::MetricSource {
 public:
    using ConnectionCounts = std::function<std::map<std::string, std::size_t>()>;  // by listener
    // The services outlive it.
    ExporterFigures(const Services& services, ConnectionCounts connections)
        : services_(services), connections_(std::move(connections)) {}

    // The broker that is elected counts the election.
    void count_unclean_elections(const Image& before, const Image& after);

    // Looks at the groups, and asks other leaders how far the partitions go that they read. Who
    // does not answer in time leaves lags out.
    [[nodiscard]] runtime::Task<void> refresh();
    void collect(runtime::MetricSink& sink) const override;

 private:
    using Committed = std::map<TopicPartition, std::vector<Offset>>;
    using Lags = std::map<std::pair<TopicPartition, Offset>, std::int64_t>;  // in records
    [[nodiscard]] runtime::Task<void> ask(
        BrokerId leader, const Committed& partitions, Instant deadline, Lags& lags
    ) const;
    void collect_cluster(const Image& image, runtime::MetricSink& sink) const;
    void collect_topics(const Image& image, bool controller, runtime::MetricSink& sink) const;
    void collect_offsets(runtime::MetricSink& sink) const;
    void collect_replicas(runtime::MetricSink& sink) const;
    void collect_requests(runtime::MetricSink& sink) const;
    void collect_groups(runtime::MetricSink& sink) const;
    void collect_group(const GroupStanding& group, runtime::MetricSink& sink) const;

    const Services& services_;
    ConnectionCounts connections_;
    std::uint64_t unclean_elections_ = 0;
    std::vector<GroupStanding> groups_;
    Lags lags_;
};

}  // namespace sealane::broker
