#pragma once
// LinuxFile: one open file (runtime::File) and the descriptor that it shares with work on the pool.

#include "common/runtime/file_time.hpp"
#include "common/runtime/page_cache.hpp"
#include "common/runtime/urgent_syncs.hpp"
#include "common/runtime_asio/file_pools.hpp"
#include "common/runtime_asio/sync_queue.hpp"

#include <memory>
#include <string>

namespace sealane::asio_runtime {

// Closed when the last owner is gone: a file may be destroyed while a thread still syncs it.
struct OpenFile {
    OpenFile(int descriptor, std::string name) : fd(descriptor), path(std::move(name)) {}
    ~OpenFile();
    OpenFile(const OpenFile&) = delete;
    OpenFile& operator=(const OpenFile&) = delete;

    const int fd;
    const std::string path;
    // Encloses the writes since the last sync. Only the owner's thread uses it.
    std::uint64_t unsynced_begin = 0;
    std::uint64_t unsynced_end = 0;
    bool has_urgent_syncs = false;
};

// Blocks. Creates with mode 0640.
[[nodiscard]] Result<std::shared_ptr<OpenFile>> open_file(
    const std::string& path, runtime::OpenMode mode
);
// The same without blocking, for a file that is there and whose name the kernel has in memory; else
// null.
[[nodiscard]] std::shared_ptr<OpenFile> open_cached(
    const std::string& path, runtime::OpenMode mode
);

class LinuxFile final : public runtime::File,
                        public runtime::FileTime,
                        public runtime::UrgentSyncs,
                        public runtime::CachedPages {
 public:
    LinuxFile(std::shared_ptr<OpenFile> file, const FilePools& pools, SyncQueue& syncs)
        : file_(std::move(file)), pools_(pools), syncs_(syncs) {}

    [[nodiscard]] runtime::Task<Result<BufferSlice>> read_at(std::uint64_t at, std::size_t count)
        override;
    [[nodiscard]] runtime::Task<Status> write_at(std::uint64_t at, BufferChain bytes) override;
    [[nodiscard]] runtime::Task<Status> sync() override;
    [[nodiscard]] runtime::Task<Status> truncate(std::uint64_t size) override;
    [[nodiscard]] Result<std::uint64_t> size() const override;
    [[nodiscard]] std::shared_ptr<const StoredBytes> stretch(std::uint64_t at, std::size_t count)
        override;
    [[nodiscard]] runtime::FileStamp stamp() const override;
    [[nodiscard]] Result<WallTime> modified() const override;
    [[nodiscard]] Status set_modified(WallTime at) override;
    void drop_cached_pages(std::uint64_t at, std::uint64_t count) override;
    void make_syncs_urgent() override { file_->has_urgent_syncs = true; }

 private:
    std::shared_ptr<OpenFile> file_;
    const FilePools& pools_;
    SyncQueue& syncs_;
    bool can_read_inline_ = true;  // false: the system has refused RWF_NOWAIT
    std::uint64_t cold_reads_ = 0;
};

}  // namespace sealane::asio_runtime
