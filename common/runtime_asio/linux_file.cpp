#include "common/runtime_asio/linux_file.hpp"

#include "common/runtime_asio/error_map.hpp"
#include "common/runtime_asio/file_stretch.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <fcntl.h>
#include <span>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

namespace sealane::asio_runtime {
namespace {

using runtime::Task;

constexpr mode_t kFileMode = 0640;
constexpr std::size_t kPartsPerCall = 1024;         // IOV_MAX
constexpr std::size_t kTrustedReadSize = 64 << 10;  // larger reads are cut to the file's size first

// The interface of openat2(2), which the kernel headers of the portable build are too old to have.
constexpr long kOpenat2 = 437;  // on both x86-64 and arm64
constexpr std::uint64_t kResolveCached = 0x20;
struct OpenHow {
    std::uint64_t flags = 0;
    std::uint64_t mode = 0;
    std::uint64_t resolve = 0;
};

int flags_of(runtime::OpenMode mode) {
    switch (mode) {
        case runtime::OpenMode::kRead:
            return O_RDONLY;
        case runtime::OpenMode::kReadWrite:
            return O_RDWR;
        case runtime::OpenMode::kCreate:
            return O_RDWR | O_CREAT;
        case runtime::OpenMode::kCreateExclusive:
            return O_RDWR | O_CREAT | O_EXCL;
    }
    return O_RDONLY;
}

struct ReadState {
    std::size_t got = 0;
    int error_number = 0;
};

enum class ReadFrom : std::uint8_t { kPageCache, kDisk };

// Reads until `into` is full, or a call returns 0 or fails. EAGAIN means that the page cache lacks
// the next byte. Only the shortcut needs preadv2(2), which a sandbox may deny.
void read_on(int fd, std::uint64_t at, MutableByteView into, ReadFrom from, ReadState& state) {
    state.error_number = 0;
    while (state.got < into.size()) {
        const iovec part{into.data() + state.got, into.size() - state.got};
        const auto offset = static_cast<off_t>(at + state.got);
        const ssize_t count = from == ReadFrom::kPageCache
                                  ? ::preadv2(fd, &part, 1, offset, RWF_NOWAIT)
                                  : ::pread(fd, part.iov_base, part.iov_len, offset);
        if (count == 0) return;
        if (count > 0) {
            state.got += static_cast<std::size_t>(count);
        } else if (last_errno() != EINTR) {
            state.error_number = last_errno();
            return;
        }
    }
}

// 0 or the error number. The kernel does not write through the parts.
int write_all(int fd, std::uint64_t at, const BufferChain& bytes) {
    std::vector<iovec> parts;
    parts.reserve(bytes.slices().size());
    for (const BufferSlice& slice : bytes.slices()) {
        parts.push_back({const_cast<std::byte*>(slice.data()), slice.size()});
    }
    std::span<iovec> left(parts);
    while (!left.empty()) {
        const ssize_t count = ::pwritev(
            fd,
            left.data(),
            static_cast<int>(std::min(left.size(), kPartsPerCall)),
            static_cast<off_t>(at)
        );
        if (count < 0 && last_errno() == EINTR) continue;
        if (count < 0) return last_errno();
        if (count == 0) return EIO;
        at += static_cast<std::uint64_t>(count);
        auto done = static_cast<std::size_t>(count);
        while (done > 0) {
            const std::size_t step = std::min(done, left.front().iov_len);
            left.front().iov_base = static_cast<std::byte*>(left.front().iov_base) + step;
            left.front().iov_len -= step;
            if (left.front().iov_len == 0) left = left.subspan(1);
            done -= step;
        }
    }
    return 0;
}

Status status_of(int error_number, std::string_view action, const std::string& path) {
    if (error_number == 0) return {};
    return fail(file_error(error_number, std::string(action) + path));
}

}  // namespace

OpenFile::~OpenFile() {
    ::close(fd);
}

Result<std::shared_ptr<OpenFile>> open_file(const std::string& path, runtime::OpenMode mode) {
    const int fd = ::open(path.c_str(), flags_of(mode) | O_CLOEXEC, kFileMode);
    if (fd < 0) return fail(path_error(last_errno(), "open", path));
    return std::make_shared<OpenFile>(fd, path);
}

// RESOLVE_CACHED came with Linux 5.12. O_NONBLOCK means nothing to a regular file.
std::shared_ptr<OpenFile> open_cached(const std::string& path, runtime::OpenMode mode) {
    if (mode == runtime::OpenMode::kCreateExclusive) return nullptr;
    OpenHow how;
    how.flags = static_cast<unsigned>((flags_of(mode) & ~O_CREAT) | O_CLOEXEC | O_NONBLOCK);
    how.resolve = kResolveCached;
    const long fd = ::syscall(kOpenat2, AT_FDCWD, path.c_str(), &how, sizeof how);
    return fd < 0 ? nullptr : std::make_shared<OpenFile>(static_cast<int>(fd), path);
}

Task<Result<BufferSlice>> LinuxFile::read_at(std::uint64_t at, std::size_t count) {
    if (count > kTrustedReadSize) {
        SEALANE_CO_TRY(const std::uint64_t end, size());
        count = static_cast<std::size_t>(std::min<std::uint64_t>(count, end - std::min(at, end)));
    }
    auto buffer = std::make_shared<MutableBuffer>(count);
    ReadState state;
    bool is_at_end = false;
    if (can_read_inline_) {
        read_on(file_->fd, at, buffer->view(), ReadFrom::kPageCache, state);
        if (state.error_number != 0 && state.error_number != EAGAIN) can_read_inline_ = false;
        // On Linux 5.9 and 5.10, RWF_NOWAIT may return 0 before the end: see BUGS in readv(2).
        if (state.got < count && state.error_number == 0)
            is_at_end = at + state.got >= size().value_or(UINT64_MAX);
    }
    if (state.got < count && !is_at_end) {
        ++cold_reads_;
        state = co_await pools_.reads.run([file = file_, at, buffer, state]() mutable {
            read_on(file->fd, at, buffer->view(), ReadFrom::kDisk, state);
            return state;
        });
    }
    SEALANE_CO_CHECK(status_of(state.error_number, "read ", file_->path));
    co_return std::move(*buffer).freeze(state.got);
}

Task<Status> LinuxFile::write_at(std::uint64_t at, BufferChain bytes) {
    const bool is_first = file_->unsynced_begin == file_->unsynced_end;
    file_->unsynced_begin = is_first ? at : std::min(at, file_->unsynced_begin);
    file_->unsynced_end = std::max(at + bytes.size(), is_first ? 0 : file_->unsynced_end);
    if (pools_.writes != nullptr) {
        const auto file = file_;
        // A thread must not release the last reference to a buffer of the event loop.
        const int failure = co_await pools_.writes->run([file, at, &bytes] {
            return write_all(file->fd, at, bytes);
        });
        co_return status_of(failure, "write ", file->path);
    }
    co_return status_of(write_all(file_->fd, at, bytes), "write ", file_->path);
}

Task<Status> LinuxFile::sync() {
    const auto file = file_;
    co_return status_of(co_await syncs_.sync(file, SyncQueue::Of::kFile), "fdatasync ", file->path);
}

Task<Status> LinuxFile::truncate(std::uint64_t size) {
    co_return co_await pools_.other.run([file = file_, size] {
        const int failed = ::ftruncate(file->fd, static_cast<off_t>(size));
        return status_of(failed == 0 ? 0 : last_errno(), "truncate ", file->path);
    });
}

Result<std::uint64_t> LinuxFile::size() const {
    struct stat status{};
    if (::fstat(file_->fd, &status) != 0)
        return fail(file_error(last_errno(), "stat " + file_->path));
    return static_cast<std::uint64_t>(status.st_size);
}

std::shared_ptr<const StoredBytes> LinuxFile::stretch(std::uint64_t at, std::size_t count) {
    if (!is_in_memory(file_->fd, at, count)) return nullptr;
    return std::make_shared<FileStretch>(file_, at, count);
}

void LinuxFile::drop_cached_pages(std::uint64_t at, std::uint64_t count) {
    (void)::posix_fadvise(
        file_->fd, static_cast<off_t>(at), static_cast<off_t>(count), POSIX_FADV_DONTNEED
    );
}

runtime::FileStamp LinuxFile::stamp() const {
    struct stat status{};
    if (::fstat(file_->fd, &status) != 0) return {};
    constexpr std::int64_t kSecond = 1'000'000'000;
    return {
        .changed_ns = status.st_ctim.tv_sec * kSecond + status.st_ctim.tv_nsec,
        .size = static_cast<std::uint64_t>(status.st_size),
        .cold_reads = cold_reads_,
        .device = status.st_dev,
        .inode = status.st_ino,
        .is_deleted = status.st_nlink == 0,
    };
}

Result<WallTime> LinuxFile::modified() const {
    struct stat status{};
    if (::fstat(file_->fd, &status) != 0)
        return fail(file_error(last_errno(), "stat " + file_->path));
    return WallTime{status.st_mtim.tv_sec * 1000 + status.st_mtim.tv_nsec / 1'000'000};
}

Status LinuxFile::set_modified(WallTime at) {
    // The remainder of a time before 1970 is negative; nanoseconds may not be.
    const std::int64_t part = (at.ms % 1000 + 1000) % 1000;
    const std::array<timespec, 2> times{
        timespec{0, UTIME_OMIT}, timespec{(at.ms - part) / 1000, part * 1'000'000}
    };
    const int failed = ::futimens(file_->fd, times.data());
    return status_of(failed == 0 ? 0 : last_errno(), "set the time of ", file_->path);
}

}  // namespace sealane::asio_runtime
