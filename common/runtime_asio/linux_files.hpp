#pragma once
// LinuxFileSystem: runtime::FileSystem over Linux. Reads that the page cache holds and all writes
// (which go into the page cache) are made inline; everything that waits for the disk runs on a
// pool. Paths stand in every error.

#include "common/runtime/files.hpp"
#include "common/runtime/resources.hpp"
#include "common/runtime/separate_disks.hpp"
#include "common/runtime_asio/file_lock.hpp"
#include "common/runtime_asio/file_pools.hpp"
#include "common/runtime_asio/sync_queue.hpp"

namespace sealane::asio_runtime {

class LinuxFileSystem final : public runtime::FileSystem,
                              public runtime::Resources,
                              public runtime::SeparateDisks {
 public:
    explicit LinuxFileSystem(FilePools pools) : pools_(pools), syncs_(pools) {}

    [[nodiscard]] runtime::Task<Result<std::unique_ptr<runtime::File>>> open(
        std::string path, runtime::OpenMode mode
    ) override;
    [[nodiscard]] runtime::Task<Status> rename(std::string from, std::string to) override;
    [[nodiscard]] runtime::Task<Status> remove(std::string path) override;
    [[nodiscard]] runtime::Task<Status> remove_tree(std::string path) override;
    [[nodiscard]] runtime::Task<Status> make_directories(std::string path) override;
    [[nodiscard]] runtime::Task<Status> sync_directory(std::string path) override;
    [[nodiscard]] runtime::Task<Result<std::vector<runtime::DirectoryEntry>>> list(std::string path
    ) override;
    [[nodiscard]] runtime::Task<Result<std::uint64_t>> free_bytes(std::string path) override;
    [[nodiscard]] runtime::Task<Result<std::uint64_t>> total_bytes(std::string path) override;
    [[nodiscard]] runtime::Task<Result<std::unique_ptr<runtime::FileLock>>> lock(std::string path
    ) override;
    void gather_syncs(bool on) override;
    [[nodiscard]] Result<runtime::FileSystem*> add_disk() override;
    // Ends the threads of the added disks.
    void stop();

    [[nodiscard]] runtime::ProcessLimits process_limits() override;
    [[nodiscard]] std::uint64_t memory_in_use() override;
    [[nodiscard]] runtime::Task<Result<runtime::VolumeState>> volume_state(std::string path
    ) override;

 private:
    struct Disk;
    [[nodiscard]] Status check_may_change(const std::string& path) const;

    FilePools pools_;
    SyncQueue syncs_;
    std::weak_ptr<const LockedDirectory> locked_;  // a disk has one data directory
    std::vector<std::shared_ptr<Disk>> disks_;
};

}  // namespace sealane::asio_runtime
