#include "common/runtime_asio/stall_watchdog.hpp"

#include <charconv>
#include <condition_variable>
#include <filesystem>
#include <mutex>
#include <sys/socket.h>
#include <unistd.h>

namespace sealane::asio_runtime {

namespace {

constexpr Duration kWatchdogBeat = 500ms;

// The descriptors stay open, so their owners find ordinary broken connections later.
void shut_down_connections() {
    std::error_code error;
    for (std::filesystem::directory_iterator entry("/proc/self/fd", error), end;
         !error && entry != end;
         entry.increment(error)) {
        const std::string name = entry->path().filename();
        int fd = -1;
        (void)std::from_chars(name.data(), name.data() + name.size(), fd);
        sockaddr peer{};
        socklen_t size = sizeof peer;
        if (fd <= STDERR_FILENO || ::getpeername(fd, &peer, &size) != 0) continue;
        if (peer.sa_family == AF_INET || peer.sa_family == AF_INET6)
            (void)::shutdown(fd, SHUT_RDWR);
    }
}

}  // namespace

StallWatchdog::StallWatchdog(runtime::World& world, runtime::LogSink& sink, Duration limit)
    : log_(sink, "runtime"), tasks_(world) {
    try {
        thread_ = std::jthread([this, limit](const std::stop_token& stop) { watch(stop, limit); });
    } catch (const std::system_error& error) {
        log_.warning(
            "cannot start the thread that notices a frozen file system", {{"error", error.what()}}
        );
        return;
    }
    tasks_.spawn([this]() -> runtime::Task<void> {
        while (co_await tasks_.sleep(kWatchdogBeat)) missed_beats_ = 0;
    });
}

runtime::Task<void> StallWatchdog::stop() {
    thread_.request_stop();
    return tasks_.stop_and_join();
}

void StallWatchdog::watch(const std::stop_token& stop, Duration limit) {
    std::mutex mutex;
    std::condition_variable_any stopped;
    std::unique_lock lock(mutex);
    while (!stopped.wait_for(lock, stop, kWatchdogBeat, [&stop] { return stop.stop_requested(); })
    ) {
        if (++missed_beats_ != limit / kWatchdogBeat + 1) continue;
        shut_down_connections();
        // This comes last, because the log may be on the same file system.
        log_.error(
            "the event loop is blocked, so all connections were closed; check for a frozen file "
            "system",
            {{"ms", to_ms(limit)}}
        );
    }
}

}  // namespace sealane::asio_runtime
