#include "common/runtime_asio/sync_queue.hpp"

#include "common/runtime_asio/linux_file.hpp"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <linux/magic.h>
#include <span>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>
#include <utility>

namespace sealane::asio_runtime {
namespace {

constexpr std::uint64_t kWriteBackPiece = 4U << 20U;
constexpr std::uint64_t kLargeBacklog = 32U << 20U;
// Appends continue meanwhile, perhaps faster than the disk takes them.
constexpr std::uint64_t kBacklogsPerSync = 3;

// Whether the kernel, the file system or a sandbox does not offer the call.
bool is_call_unavailable(int error_number) {
    return error_number == ENOSYS || error_number == EPERM || error_number == EOPNOTSUPP;
}

// The call reports a failed write only once, so its error must count as that of the sync.
int write_back_piece(int fd, std::uint64_t at) {
    constexpr unsigned kFlags =
        SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
    if (::sync_file_range(fd, static_cast<off_t>(at), kWriteBackPiece, kFlags) == 0) return 0;
    return is_call_unavailable(errno) ? 0 : errno;
}

int sync_alone(const OpenFile& file, SyncQueue::Of what) {
    const int failed = what == SyncQueue::Of::kFile ? ::fdatasync(file.fd) : ::fsync(file.fd);
    return failed == 0 ? 0 : errno;
}

// On other file systems, FUSE among them, syncfs(2) may promise less than fsync(2).
bool can_sync_together(const std::vector<SyncQueue::Request>& requests) {
    const int fd = requests.front().file->fd;
    struct statfs system{};
    struct stat first{};
    if (::fstatfs(fd, &system) != 0 || ::fstat(fd, &first) != 0) return false;
    if (system.f_type != EXT4_SUPER_MAGIC && system.f_type != XFS_SUPER_MAGIC) return false;
    return std::ranges::all_of(requests, [&first](const SyncQueue::Request& request) {
        struct stat status{};
        return ::fstat(request.file->fd, &status) == 0 && status.st_dev == first.st_dev;
    });
}

// Older kernels tell syncfs(2) of no errors. So one ordinary sync follows, which meets a journal or
// a device that has failed, and each file is asked whether its own pages were written.
void sync_together(std::vector<SyncQueue::Request>& requests) {
    SyncQueue::Request& first = requests.front();
    if (requests.size() > 1 && (!can_sync_together(requests) || ::syncfs(first.file->fd) != 0))
        return;
    first.failure = sync_alone(*first.file, first.what);
    if (first.failure != 0) return;
    for (SyncQueue::Request& other : std::span(requests).subspan(1)) {
        const int failure =
            ::sync_file_range(other.file->fd, 0, 0, SYNC_FILE_RANGE_WAIT_BEFORE) == 0 ? 0 : errno;
        other.failure =
            is_call_unavailable(failure) ? sync_alone(*other.file, other.what) : failure;
    }
}

}  // namespace

runtime::Task<int> SyncQueue::write_back(std::shared_ptr<OpenFile> file) {
    const std::uint64_t backlog = file->unsynced_end - file->unsynced_begin;
    const std::uint64_t pieces =
        backlog < kLargeBacklog ? 0 : kBacklogsPerSync * backlog / kWriteBackPiece;
    int failure = 0;
    for (std::uint64_t i = 0; i < pieces && failure == 0; ++i) {
        if (file->unsynced_end - file->unsynced_begin < kWriteBackPiece) break;
        const std::uint64_t at = file->unsynced_begin;
        file->unsynced_begin += kWriteBackPiece;
        failure = co_await pool_.run([file, at] { return write_back_piece(file->fd, at); });
    }
    file->unsynced_begin = file->unsynced_end;
    co_return failure;
}

runtime::Task<int> SyncQueue::sync(std::shared_ptr<OpenFile> file, Of what) {
    if (const int failure = co_await write_back(file); failure != 0) co_return failure;
    if (gathers_) {
        const runtime::ShardId home = runtime::this_shard();
        co_await pool_.waits().move_to(runtime::kEveryShard);
        const std::shared_ptr<Round> round = next_;
        const std::size_t mine = round->requests.size();
        round->requests.push_back({file, what});
        while (serving_ && !round->over) (void)co_await served_.wait_until(Instant::never());
        if (!round->over) {
            serving_ = true;
            next_ = std::make_shared<Round>();
            round->over = co_await pool_.run([round] {
                sync_together(round->requests);
                return true;
            });
            serving_ = false;
            served_.notify_all();
        }
        co_await pool_.waits().move_to(home);
        if (const auto failure = round->requests[mine].failure) co_return *failure;
    }
    BlockingPool& pool = file->has_urgent_syncs ? urgent_pool_ : pool_;
    co_return co_await pool.run([file, what] { return sync_alone(*file, what); });
}

}  // namespace sealane::asio_runtime
