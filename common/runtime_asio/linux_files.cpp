#include "common/runtime_asio/linux_files.hpp"

#include "common/runtime_asio/cgroup_limits.hpp"
#include "common/runtime_asio/error_map.hpp"
#include "common/runtime_asio/file_lock.hpp"
#include "common/runtime_asio/linux_file.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <dirent.h>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <system_error>
#include <unistd.h>

namespace sealane::asio_runtime {
namespace {

using runtime::Task;
namespace fs = std::filesystem;

Status status_of_path(const std::error_code& error, const std::string& what) {
    if (!error) return {};
    return fail(file_error(error.value(), what));
}

Result<std::shared_ptr<OpenFile>> open_directory(const std::string& path) {
    const int fd = ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0) return fail(path_error(errno, "open directory", path));
    return std::make_shared<OpenFile>(fd, path);
}

Result<std::vector<runtime::DirectoryEntry>> list_now(const std::string& path) {
    const std::unique_ptr<DIR, int (*)(DIR*)> directory(::opendir(path.c_str()), &::closedir);
    if (directory == nullptr) return fail(path_error(errno, "list", path));
    std::vector<runtime::DirectoryEntry> entries;
    for (errno = 0; const dirent* const found = ::readdir(directory.get()); errno = 0) {
        runtime::DirectoryEntry entry{found->d_name, found->d_type == DT_DIR};
        if (entry.name == "." || entry.name == "..") continue;
        struct stat status{};
        if (!entry.is_directory &&
            ::fstatat(::dirfd(directory.get()), found->d_name, &status, 0) != 0) {
            if (errno == ENOENT) continue;  // removed since it was listed
            break;
        }
        entry.is_directory = entry.is_directory || S_ISDIR(status.st_mode);
        if (S_ISREG(status.st_mode)) entry.size = static_cast<std::uint64_t>(status.st_size);
        entries.push_back(std::move(entry));
    }
    if (errno != 0) return fail(path_error(errno, "list", path));
    std::ranges::sort(entries);
    return entries;
}

using SpaceStatus = struct statvfs;  // the function hides the type's name

Result<std::uint64_t> space_now(const std::string& path, fsblkcnt_t SpaceStatus::* blocks) {
    SpaceStatus status{};
    if (::statvfs(path.c_str(), &status) != 0) return fail(file_error(errno, "statvfs " + path));
    return static_cast<std::uint64_t>(status.*blocks) * status.f_frsize;
}

}  // namespace

struct LinuxFileSystem::Disk {
    static constexpr std::size_t kThreads = 4;
    explicit Disk(runtime::WaitQueue& waits)
        : reads(waits, kThreads),
          syncs(waits, kThreads),
          urgent_syncs(waits, kThreads),
          other(waits, kThreads),
          writes(waits, kThreads),
          files({reads, syncs, urgent_syncs, other, &writes}) {}
    BlockingPool reads;
    BlockingPool syncs;
    BlockingPool urgent_syncs;
    BlockingPool other;
    BlockingPool writes;
    LinuxFileSystem files;
};

Result<runtime::FileSystem*> LinuxFileSystem::add_disk() {
    try {
        disks_.push_back(std::make_shared<Disk>(pools_.other.waits()));
    } catch (const std::system_error& error) {
        return fail(
            ErrorCode::kBusy,
            "cannot start the threads of a disk; raise the process's limit of tasks: " +
                error.code().message()
        );
    }
    return &disks_.back()->files;
}

void LinuxFileSystem::stop() {
    for (const auto& disk : disks_) {
        for (auto* pool :
             {&disk->reads, &disk->syncs, &disk->urgent_syncs, &disk->other, &disk->writes})
            pool->stop();
    }
}

void LinuxFileSystem::gather_syncs(bool on) {
    syncs_.gather(on);
    for (const auto& disk : disks_) disk->files.gather_syncs(on);
}

Task<Result<std::unique_ptr<runtime::File>>> LinuxFileSystem::open(
    std::string path, runtime::OpenMode mode
) {
    if (mode != runtime::OpenMode::kRead) SEALANE_CO_CHECK(check_may_change(path));
    std::shared_ptr<OpenFile> file = open_cached(path, mode);
    if (file == nullptr) {
        SEALANE_CO_TRY(file, co_await pools_.other.run([path, mode] {
            return open_file(path, mode);
        }));
    }
    co_return std::make_unique<LinuxFile>(std::move(file), pools_, syncs_);
}

Task<Status> LinuxFileSystem::rename(std::string from, std::string to) {
    SEALANE_CO_CHECK(check_may_change(to));
    co_return co_await pools_.other.run([from, to]() -> Status {
        if (::rename(from.c_str(), to.c_str()) == 0) return {};
        return fail(file_error(errno, "rename " + from + " to " + to));
    });
}

Task<Status> LinuxFileSystem::remove(std::string path) {
    SEALANE_CO_CHECK(check_may_change(path));
    co_return co_await pools_.other.run([path]() -> Status {
        if (std::remove(path.c_str()) == 0) return {};
        return fail(file_error(errno, "remove " + path));
    });
}

Task<Status> LinuxFileSystem::remove_tree(std::string path) {
    SEALANE_CO_CHECK(check_may_change(path));
    co_return co_await pools_.other.run([path] {
        std::error_code error;
        fs::remove_all(path, error);
        return status_of_path(error, "remove tree " + path);
    });
}

Task<Status> LinuxFileSystem::make_directories(std::string path) {
    SEALANE_CO_CHECK(check_may_change(path));
    co_return co_await pools_.other.run([path]() -> Status {
        std::error_code error;
        fs::create_directories(path, error);
        if (error) return fail(path_error(error.value(), "make directory", path));
        return {};
    });
}

Task<Status> LinuxFileSystem::sync_directory(std::string path) {
    SEALANE_CO_TRY(auto directory, co_await pools_.other.run([path] {
        return open_directory(path);
    }));
    const int failure = co_await syncs_.sync(std::move(directory), SyncQueue::Of::kDirectory);
    if (failure != 0) co_return fail(file_error(failure, "fsync directory " + path));
    co_return Status{};
}

Task<Result<std::vector<runtime::DirectoryEntry>>> LinuxFileSystem::list(std::string path) {
    co_return co_await pools_.other.run([path] { return list_now(path); });
}

Task<Result<std::uint64_t>> LinuxFileSystem::free_bytes(std::string path) {
    co_return co_await pools_.other.run([path] { return space_now(path, &SpaceStatus::f_bavail); });
}

Task<Result<std::uint64_t>> LinuxFileSystem::total_bytes(std::string path) {
    co_return co_await pools_.other.run([path] { return space_now(path, &SpaceStatus::f_blocks); });
}

Task<Result<std::unique_ptr<runtime::FileLock>>> LinuxFileSystem::lock(std::string path) {
    // On an overlay file system, the first change of a directory can give it another inode.
    SEALANE_CO_TRY(const auto created, co_await open(path, runtime::OpenMode::kCreate));
    const auto directory = std::make_shared<const LockedDirectory>(path);
    auto held = co_await pools_.other.run([path, directory] { return lock_file(path, directory); });
    if (held) locked_ = directory;
    co_return held;
}

Status LinuxFileSystem::check_may_change(const std::string& path) const {
    const auto directory = locked_.lock();
    return directory == nullptr ? Status{} : directory->check(path);
}

runtime::ProcessLimits LinuxFileSystem::process_limits() {
    runtime::ProcessLimits limits;
    rlimit files{};
    if (::getrlimit(RLIMIT_NOFILE, &files) == 0 && files.rlim_cur != RLIM_INFINITY)
        limits.descriptors = files.rlim_cur;
    std::error_code unreadable;
    limits.descriptors_open = static_cast<std::uint64_t>(
        std::distance(fs::directory_iterator("/proc/self/fd", unreadable), fs::directory_iterator())
    );
    limits.memory_bytes = cgroup_memory_limit();
    return limits;
}

std::uint64_t LinuxFileSystem::memory_in_use() {
    std::uint64_t size = 0;
    std::uint64_t resident = 0;
    std::uint64_t backed_by_files = 0;
    if (!(std::ifstream("/proc/self/statm") >> size >> resident >> backed_by_files)) return 0;
    return (resident - backed_by_files) * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

Task<Result<runtime::VolumeState>> LinuxFileSystem::volume_state(std::string path) {
    co_return co_await pools_.other.run([path]() -> Result<runtime::VolumeState> {
        SpaceStatus status{};
        if (::statvfs(path.c_str(), &status) != 0)
            return fail(file_error(errno, "statvfs " + path));
        return runtime::VolumeState{
            .total_inodes = status.f_files,
            .free_inodes = status.f_favail,
            .read_only = (status.f_flag & ST_RDONLY) != 0,
        };
    });
}

}  // namespace sealane::asio_runtime
