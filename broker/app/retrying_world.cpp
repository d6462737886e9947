#include "broker/app/retrying_world.hpp"

#include "broker/stepdown/timed_file.hpp"
#include "common/runtime/on_shard.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

// Operations that hold descriptors may be the ones that wait, so the wait must end.
constexpr Duration kDescriptorTimeout = 20s;
// The kernel does not announce a free descriptor.
constexpr Duration kDescriptorRetryInterval = 10ms;

}  // namespace

std::shared_ptr<DiskGuard> RetryingWorld::guard_of(std::string_view path) const {
    for (const auto& guard : guards_)
        if (guard->contains(path)) return guard;
    return nullptr;
}

template <class Function, class... Arguments>
auto RetryingWorld::on_disk(
    Timing timing, Function function, const std::string& path, const Arguments&... arguments
) {
    if (const auto guard = guard_of(path))
        return guard->run((guard->files().*function)(path, arguments...));
    auto operation = (inner_.files().*function)(path, arguments...);
    if (timing == Timing::kUntimed) return operation;
    return timed_operation(inner_, disk_timer_, std::move(operation));
}

template <class T>
Task<Result<T>> RetryingWorld::retry(std::function<Task<Result<T>>()> operation) {
    const Instant deadline = now() + kDescriptorTimeout;
    for (bool waited = false;;) {
        Result<T> result = co_await operation();
        if (result) co_return result;
        if (result.error().code() != ErrorCode::kBusy ||
            now() >= std::min(deadline, last_deadline_))
            co_return fail(runtime::read_only_as_no_space(std::move(result).error()));
        co_await runtime::on_every_shard(*this, [&]() -> Task<void> {
            if (close_idle_file_()) co_return;
            if (!std::exchange(waited, true)) ++descriptor_waits_;
            if (!last_wait_ || now() - *last_wait_ > kDescriptorTimeout)
                log("broker").warning("waiting for a file descriptor", {{"error", result.error()}});
            last_wait_ = now();
            co_await sleep(kDescriptorRetryInterval);
        });
    }
}

Task<Result<std::unique_ptr<runtime::File>>> RetryingWorld::open(
    std::string path, runtime::OpenMode mode
) {
    auto file = co_await retry<std::unique_ptr<runtime::File>>([this, &path, mode] {
        return on_disk(Timing::kTimed, &FileSystem::open, path, mode);
    });
    if (!file) co_return file;
    if (const auto guard = guard_of(path)) co_return guard->guard(*std::move(file));
    co_return timed_file(inner_, disk_timer_, *std::move(file));
}

Task<Status> RetryingWorld::rename(std::string from, std::string to) {
    return retry<void>([this, from = std::move(from), to = std::move(to)] {
        return on_disk(Timing::kTimed, &FileSystem::rename, from, to);
    });
}

Task<Status> RetryingWorld::remove(std::string path) {
    return retry<void>([this, path = std::move(path)] {
        return on_disk(Timing::kUntimed, &FileSystem::remove, path);
    });
}

Task<Status> RetryingWorld::remove_tree(std::string path) {
    return retry<void>([this, path = std::move(path)] {
        return on_disk(Timing::kUntimed, &FileSystem::remove_tree, path);
    });
}

Task<Status> RetryingWorld::make_directories(std::string path) {
    return retry<void>([this, path = std::move(path)] {
        return on_disk(Timing::kTimed, &FileSystem::make_directories, path);
    });
}

// kBusy comes from opening the directory, so no failed sync is ever repeated.
Task<Status> RetryingWorld::sync_directory(std::string path) {
    return retry<void>([this, path = std::move(path)] {
        return on_disk(Timing::kTimed, &FileSystem::sync_directory, path);
    });
}

Task<Result<std::vector<runtime::DirectoryEntry>>> RetryingWorld::list(std::string path) {
    return retry<std::vector<runtime::DirectoryEntry>>([this, path = std::move(path)] {
        return on_disk(Timing::kUntimed, &FileSystem::list, path);
    });
}

Task<Result<std::uint64_t>> RetryingWorld::free_bytes(std::string path) {
    return on_disk(Timing::kUntimed, &FileSystem::free_bytes, path);
}

Task<Result<std::uint64_t>> RetryingWorld::total_bytes(std::string path) {
    return on_disk(Timing::kUntimed, &FileSystem::total_bytes, path);
}

Task<Result<std::unique_ptr<runtime::FileLock>>> RetryingWorld::lock(std::string path) {
    return on_disk(Timing::kUntimed, &FileSystem::lock, path);
}

runtime::ProcessLimits RetryingWorld::process_limits() {
    Resources* const resources = runtime::resources_of(inner_.files());
    return resources == nullptr ? runtime::ProcessLimits{} : resources->process_limits();
}

std::uint64_t RetryingWorld::memory_in_use() {
    Resources* const resources = runtime::resources_of(inner_.files());
    return resources == nullptr ? 0 : resources->memory_in_use();
}

Task<Result<runtime::VolumeState>> RetryingWorld::volume_state(std::string path) {
    const auto guard = guard_of(path);
    Resources* const resources = runtime::resources_of(guard ? guard->files() : inner_.files());
    if (resources == nullptr) co_return runtime::VolumeState{};
    if (guard) co_return co_await guard->run(resources->volume_state(path));
    co_return co_await resources->volume_state(std::move(path));
}

}  // namespace sealane::broker
