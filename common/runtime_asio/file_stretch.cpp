#include "common/runtime_asio/file_stretch.hpp"

#include <algorithm>
#include <cerrno>
#include <optional>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>
#include <vector>

namespace sealane::asio_runtime {
namespace {

// Of cachestat(2), since Linux 6.5; older headers lack it. The number is the same everywhere.
constexpr long kCachestat = 451;
struct CachestatRange {
    std::uint64_t at;
    std::uint64_t length;
};
struct Cachestat {
    std::uint64_t cached;
    std::uint64_t dirty;
    std::uint64_t in_writeback;
    std::uint64_t evicted;
    std::uint64_t recently_evicted;
};

std::uint64_t page_size() {
    static const auto kSize = static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
    return kSize;
}

// Nothing: this kernel cannot tell.
std::optional<std::uint64_t> cached_pages(int fd, std::uint64_t at, std::size_t count) {
    CachestatRange range{at, count};
    Cachestat found{};
    if (::syscall(kCachestat, fd, &range, &found, 0U) != 0) return std::nullopt;
    return found.cached;
}

// cachestat also counts pages that a readahead is still loading, and sending those would block the
// event loop. A readahead loads the last page last.
bool is_loading(int fd, std::uint64_t at) {
    std::byte probe{};
    const iovec part{&probe, 1};
    return ::preadv2(fd, &part, 1, static_cast<off_t>(at), RWF_NOWAIT) < 0 && errno == EAGAIN;
}

// The way of older kernels: a mapping that nobody touches, and which of its pages are there.
bool all_resident(int fd, std::uint64_t at, std::size_t count) {
    const auto offset = static_cast<off_t>(at);
    void* const mapped = ::mmap(nullptr, count, PROT_READ, MAP_SHARED, fd, offset);
    if (mapped == MAP_FAILED) return false;
    std::vector<unsigned char> pages((count + page_size() - 1) / page_size());
    const bool known = ::mincore(mapped, count, pages.data()) == 0;
    (void)::munmap(mapped, count);
    return known && std::ranges::all_of(pages, [](unsigned char page) { return (page & 1U) != 0; });
}

}  // namespace

bool FileStretch::copy_to(MutableByteView into, std::size_t from) const {
    SEALANE_ASSERT(from <= size_ && into.size() <= size_ - from);
    for (std::size_t got = 0; got < into.size();) {
        const auto at = static_cast<off_t>(at_ + from + got);
        const ssize_t count = ::pread(file_->fd, into.data() + got, into.size() - got, at);
        if (count < 0 && errno == EINTR) continue;
        if (count <= 0) return false;
        got += static_cast<std::size_t>(count);
    }
    return true;
}

bool is_in_memory(int fd, std::uint64_t at, std::size_t count) {
    const std::uint64_t first = at / page_size() * page_size();
    const std::uint64_t length = at + count - first;
    if (const auto cached = cached_pages(fd, first, length)) {
        return *cached >= (length + page_size() - 1) / page_size() &&
               !is_loading(fd, at + count - 1);
    }
    return all_resident(fd, first, length);
}

}  // namespace sealane::asio_runtime
