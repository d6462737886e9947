#pragma once
// ExporterFigures: copies the numbers for /metrics/kafka on the shards that own them. No step holds
// a shard for long, whatever the number of partitions and groups.

#include "broker/api/services.hpp"
#include "broker/app/exporter_sample.hpp"

namespace sealane::broker {

class ExporterFigures {
 public:
    using ConnectionCounts = std::function<std::map<std::string, std::size_t>()>;  // by listener
    // The services outlive it.
    ExporterFigures(const Services& services, ConnectionCounts connections)
        : services_(services), connections_(std::move(connections)) {}

    // The broker that is elected counts the election.
    void count_unclean_elections(const Image& before, const Image& after);

    // It also asks other leaders how far the groups are behind. Those lags stay unknown if a leader
    // does not respond in time.
    [[nodiscard]] runtime::Task<ExporterSample> sample() const;

 private:
    const Services& services_;
    ConnectionCounts connections_;
    std::uint64_t unclean_elections_ = 0;
};

}  // namespace sealane::broker
