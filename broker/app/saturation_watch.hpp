#pragma once
// SaturationWatch: warns when the disk or a shard limits this broker. Requests still succeed then,
// so it affects neither readiness nor "safe to restart".

#include "broker/api/services.hpp"
#include "broker/app/saturation.hpp"
#include "broker/disks/disk_guard.hpp"

namespace sealane::broker {

class SaturationWatch {
 public:
    using Condition = kafka::DescribeLogDirsResponse::Condition;

    SaturationWatch(Services& services, const DiskTimer& timer, const DiskGuards* guards = nullptr)
        : services_(services), timer_(timer), guards_(guards) {}

    void start();
    // Takes the sample of the last `elapsed`, in which the busiest shard used `cpu_time`.
    void observe(Duration elapsed, Duration cpu_time);
    void add_conditions(std::vector<Condition>& conditions) const;
    void collect(runtime::MetricSink& sink) const;

 private:
    [[nodiscard]] runtime::Task<void> run();

    Services& services_;
    const DiskTimer& timer_;
    const DiskGuards* guards_;
    std::map<std::string, Saturation> disks_;  // by the path of the data directory
    Saturation shard_;
};

}  // namespace sealane::broker
