#pragma once
// DiskUsagePoll: while this node is the active controller, it asks the brokers once a minute for
// their free space and the sizes of their replicas, by which the controller places replicas.

#include "broker/api/services.hpp"
#include "common/runtime/task_group.hpp"

namespace sealane::broker {

class DiskUsagePoll {
 public:
    explicit DiskUsagePoll(Services& services) : services_(services), tasks_(services.world) {}
    void start();
    // Call it after Peers::stop(), which ends the request in flight.
    [[nodiscard]] runtime::Task<void> stop() { return tasks_.stop_and_join(); }

 private:
    [[nodiscard]] runtime::Task<void> run();
    [[nodiscard]] runtime::Task<void> poll();

    Services& services_;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::broker
