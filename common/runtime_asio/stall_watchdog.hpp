#pragma once
// StallWatchdog: disconnects a process's peers when its event loop stands still. Small writes run
// on the loop, so a frozen file system blocks it. The kernel keeps the connections open, and
// clients would wait for their request timeouts before they look for another server.

#include "common/runtime/task_group.hpp"

#include <atomic>
#include <thread>

namespace sealane::asio_runtime {

class StallWatchdog {
 public:
    // Starts a thread, which must be the only user of `sink`. If a limit forbids the thread, it
    // logs a warning and does nothing.
    StallWatchdog(runtime::World& world, runtime::LogSink& sink, Duration limit);
    [[nodiscard]] runtime::Task<void> stop();

 private:
    void watch(const std::stop_token& stop, Duration limit);

    runtime::Log log_;
    // Counted instead of timed, because a paused process has not stalled.
    std::atomic<std::int64_t> missed_beats_ = 0;
    runtime::TaskGroup tasks_;
    std::jthread thread_;
};

}  // namespace sealane::asio_runtime
