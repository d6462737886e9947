#pragma once
// JournalFiles: the journal's pool of files. They are filled with zeros once and then reused,
// because a sync of a growing file also has to write the file system's own journal.
// While a file may have entries, an empty receipt beside the journal's directory says that it
// exists.

#include "broker/log/directory/disk_space.hpp"
#include "broker/log/journal/journal_plan.hpp"
#include "common/runtime/task_group.hpp"

#include <functional>
#include <memory>
#include <vector>

namespace sealane::broker {

struct JournalFile {
    std::string path;
    std::uint64_t size = 0;
    // From then on, the file is not written again, and is removed as soon as it has no hold.
    Instant expires;
};
// The pool neither reuses nor removes a file while a hold on it exists.
using JournalHold = std::shared_ptr<JournalFile>;

struct JournalConfig {
    std::string directory;
    std::uint64_t max_bytes = 0;
    // For each shard. A log keeps a descriptor until its segment is synced.
    std::size_t max_logs = SIZE_MAX;
    // Must succeed before the first file is created.
    std::function<runtime::Task<Status>()> announce;
};

class JournalFiles {
 public:
    JournalFiles(runtime::World& world, DiskSpace& disk, JournalConfig config);

    // Returns the files that the last process has left. They have expired.
    [[nodiscard]] runtime::Task<Result<std::vector<JournalHold>>> load(
        const std::vector<runtime::DirectoryEntry>& beside
    );
    // The paths for which load() found a receipt but no file.
    [[nodiscard]] const std::vector<std::string>& missing() const { return missing_; }
    void start();
    // Returns null if no file is free. More files are then created in the background. Shards may
    // call this one at a time. All other changes happen on kEveryShard.
    [[nodiscard]] JournalHold take();
    // Expires all files, and waits some seconds before it creates the next one.
    void give_up();
    // Also removes the files that have no hold.
    [[nodiscard]] runtime::Task<void> stop();
    [[nodiscard]] runtime::Task<Status> remove_all();

    [[nodiscard]] std::uint64_t limit() const;
    [[nodiscard]] std::uint64_t bytes() const;

 private:
    [[nodiscard]] JournalSpace space() const;
    [[nodiscard]] runtime::Task<void> maintain();
    [[nodiscard]] runtime::Task<void> remove_expired();
    [[nodiscard]] runtime::Task<Status> remove(std::vector<std::string> paths);
    [[nodiscard]] runtime::Task<Status> create(std::uint64_t size);
    [[nodiscard]] std::string data_directory() const;
    [[nodiscard]] std::string receipt_of(const std::string& path) const;

    runtime::World& world_;
    DiskSpace& disk_;
    JournalConfig config_;
    runtime::TaskGroup tasks_;
    runtime::Event asked_;
    bool is_asked_ = false;
    Instant paused_until_;
    std::int64_t next_number_ = 0;
    std::vector<JournalHold> files_;
    std::vector<std::string> missing_;
};

}  // namespace sealane::broker
