#pragma once
// Creates the real World under a limit on threads (pids.max, TasksMax, ulimit -u). The threads
// that it cannot do without start here, so the limit cannot affect a program that runs.

#include "common/runtime_asio/asio_world.hpp"
#include "common/runtime_asio/cgroup_limits.hpp"

#include <memory>
#include <string>
#include <system_error>

namespace sealane::asio_runtime {

// Falls back to one shard and 6 threads with a warning. kBusy: the limit is lower still.
[[nodiscard]] inline Result<std::unique_ptr<AsioWorld>> start_world(
    runtime::LogSink& sink, AsioWorldOptions options = {}
) {
    SEALANE_CHECK(declared_cpus());
    for (bool fewest = false;; fewest = true) {
        try {
            return std::make_unique<AsioWorld>(sink, options);
        } catch (const std::system_error& error) {
            if (fewest) {
                return fail(
                    ErrorCode::kBusy,
                    std::string("cannot start a thread: ") + error.what() +
                        "; this program needs at least 6 (pids.max, TasksMax, ulimit -u)"
                );
            }
            runtime::Log(sink, "runtime")
                .warning(
                    "cannot start all threads; running on one shard", {{"error", error.what()}}
                );
            options.shards = 1;
            options.pool_threads = 2;
        }
    }
}

}  // namespace sealane::asio_runtime
