#pragma once
// RemoteSegment: the files of one tiered segment as a read-only file system, so that the log's own
// readers and searches work on them. It lives for one operation.

#include "broker/log/history/history_file.hpp"
#include "broker/log/segment/segment.hpp"
#include "broker/tier/tier_store.hpp"

namespace sealane::broker {

class RemoteSegment final : public runtime::FileSystem {
 public:
    // The store and the folder outlive it.
    RemoteSegment(TierStore& store, const TierFolder& folder, const TieredSegment& entry);

    // Only the batches can be opened without it.
    [[nodiscard]] runtime::Task<Status> load_contents();
    [[nodiscard]] const SegmentContents& contents() const { return *contents_; }

    [[nodiscard]] const SegmentFiles& files() const { return files_; }
    [[nodiscard]] const std::shared_ptr<Segment>& segment() const { return segment_; }
    [[nodiscard]] HistoryFile history_file(std::string_view suffix) const;
    [[nodiscard]] runtime::Task<Result<BufferSlice>> read_whole(std::string suffix);

    runtime::Task<Result<std::unique_ptr<runtime::File>>> open(
        std::string path, runtime::OpenMode mode
    ) override;

 private:
    runtime::Task<Status> rename(std::string /*from*/, std::string /*to*/) override {
        co_return refusal();
    }
    runtime::Task<Status> remove(std::string /*path*/) override { co_return refusal(); }
    runtime::Task<Status> remove_tree(std::string /*path*/) override { co_return refusal(); }
    runtime::Task<Status> make_directories(std::string /*path*/) override { co_return refusal(); }
    runtime::Task<Status> sync_directory(std::string /*path*/) override { co_return refusal(); }
    runtime::Task<Result<std::vector<runtime::DirectoryEntry>>> list(std::string /*path*/)
        override {
        co_return refusal();
    }
    runtime::Task<Result<std::uint64_t>> free_bytes(std::string /*path*/) override {
        co_return refusal();
    }
    runtime::Task<Result<std::uint64_t>> total_bytes(std::string /*path*/) override {
        co_return refusal();
    }
    runtime::Task<Result<std::unique_ptr<runtime::FileLock>>> lock(std::string /*path*/) override {
        co_return refusal();
    }
    [[nodiscard]] static std::unexpected<Error> refusal();
    class File;

    TierStore& store_;
    const TierFolder& folder_;
    TieredSegment entry_;
    std::optional<SegmentContents> contents_;
    FileCache cache_{*this, 1};
    SegmentFiles files_;
    std::shared_ptr<Segment> segment_ = std::make_shared<Segment>();
};

}  // namespace sealane::broker
