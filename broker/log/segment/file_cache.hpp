#pragma once
// FileCache: the open files of all logs, at most so many: ten thousand partitions do not hold ten
// thousand descriptors. A file in use or with unsynced bytes is not closed: a sync through another
// descriptor could miss a write error (errors are reported once per open file).

#include "broker/log/segment/verified_runs.hpp"
#include "common/runtime/files.hpp"

#include <algorithm>
#include <cstdint>
#include <list>
#include <memory>
#include <string>

namespace sealane::broker {

class FileCache;

// A place for one file's handle, part of whoever uses the file. Not movable: the cache points here.
class CachedFile {
 public:
    CachedFile() = default;
    ~CachedFile();
    CachedFile(const CachedFile&) = delete;
    CachedFile& operator=(const CachedFile&) = delete;
    // While pinned the file stays open once it is.
    void pin(bool on);
    [[nodiscard]] bool is_open() const { return file_ != nullptr; }
    // The file must be open. This does not count as a use.
    [[nodiscard]] runtime::FileStamp stamp() const { return file_->stamp(); }
    // Known while the file is open, so that as many files as may be open bound its memory.
    [[nodiscard]] VerifiedRuns& verified() {
        SEALANE_ASSERT(is_open());
        if (!verified_) verified_ = std::make_unique<VerifiedRuns>();
        return *verified_;
    }

 private:
    friend class FileCache;
    std::shared_ptr<runtime::File> file_;
    std::unique_ptr<VerifiedRuns> verified_;
    FileCache* cache_ = nullptr;
    std::list<CachedFile*>::iterator place_;
    bool pinned_ = false;
};

class FileCache {
 public:
    // Idle files are closed above `max_open`. `descriptors` bounds all, also those in use.
    FileCache(runtime::FileSystem& files, std::size_t max_open, std::size_t descriptors = SIZE_MAX)
        : files_(files), max_open_(std::min(max_open, descriptors)), descriptors_(descriptors) {}
    FileCache(const FileCache&) = delete;
    FileCache& operator=(const FileCache&) = delete;

    // The open file; opens it when needed. Callers keep the pointer while they use it; `slot`
    // outlives the call.
    [[nodiscard]] runtime::Task<Result<std::shared_ptr<runtime::File>>> use(
        CachedFile& slot, std::string path, runtime::OpenMode mode
    );
    // Lets go of the handle (before the file is renamed, replaced or removed).
    void forget(CachedFile& slot);
    // Closes the idle file that was used least recently. False: every file is in use.
    bool close_least_recent();
    // Whether one more file may be opened. Closes idle files if that is necessary.
    [[nodiscard]] bool make_room();
    // Whether a response may keep a file open until it is sent. With few descriptors, one response
    // for many partitions would take them all.
    [[nodiscard]] bool may_lend() const { return open_files() <= descriptors_ / 2; }
    [[nodiscard]] std::size_t open_files() const { return recent_.size() + pinned_.size(); }
    [[nodiscard]] std::size_t descriptors() const { return descriptors_; }
    [[nodiscard]] runtime::FileSystem& files() { return files_; }

 private:
    friend class CachedFile;
    std::list<CachedFile*>& list_of(const CachedFile& slot) {
        return slot.pinned_ ? pinned_ : recent_;
    }
    void keep(CachedFile& slot, std::shared_ptr<runtime::File> file);
    runtime::FileSystem& files_;
    std::size_t max_open_;
    std::size_t descriptors_;
    std::size_t opening_ = 0;
    std::list<CachedFile*> recent_;  // most recently used first
    std::list<CachedFile*> pinned_;  // there may be thousands, which no search should pass
};

}  // namespace sealane::broker
