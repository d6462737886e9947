#include "broker/stepdown/timed_file.hpp"

#include "common/runtime/file_time.hpp"
#include "common/runtime/page_cache.hpp"
#include "common/runtime/urgent_syncs.hpp"

#include <utility>

namespace sealane::broker {

using runtime::Task;

namespace {

// Smaller writes run on the event loop. If one hangs, heartbeats stop and the broker is fenced.
constexpr std::size_t kSmallestTimedWrite = 32U << 10U;
constexpr std::uint64_t kBulkSyncBytes = 32U << 20U;

class TimedFile final : public runtime::File,
                        public runtime::FileTime,
                        public runtime::UrgentSyncs,
                        public runtime::CachedPages {
 public:
    TimedFile(
        const runtime::World& world, runtime::Locked<DiskTimer>& timer, std::unique_ptr<File> file
    )
        : world_(world), timer_(timer), file_(std::move(file)) {}

    Task<Status> write_at(std::uint64_t at, BufferChain bytes) override {
        const std::size_t count = bytes.size();
        unsynced_bytes_ += count;
        if (count < kSmallestTimedWrite) return file_->write_at(at, std::move(bytes));
        return timed_operation(world_, timer_, file_->write_at(at, std::move(bytes)));
    }
    Task<Status> sync() override {
        const bool is_bulk = std::exchange(unsynced_bytes_, 0) >= kBulkSyncBytes;
        return is_bulk ? sync_bulk(timer_, *file_) : sync_timed(world_, timer_, *file_);
    }

    Task<Result<BufferSlice>> read_at(std::uint64_t at, std::size_t count) override {
        return timed_operation(world_, timer_, file_->read_at(at, count));
    }
    Task<Status> truncate(std::uint64_t size) override { return file_->truncate(size); }
    Result<std::uint64_t> size() const override { return file_->size(); }
    std::shared_ptr<const StoredBytes> stretch(std::uint64_t at, std::size_t count) override {
        return file_->stretch(at, count);
    }
    runtime::FileStamp stamp() const override { return file_->stamp(); }
    void drop_cached_pages(std::uint64_t at, std::uint64_t count) override {
        runtime::drop_cached_pages(*file_, at, count);
    }
    void make_syncs_urgent() override { runtime::make_syncs_urgent(*file_); }
    Result<WallTime> modified() const override { return runtime::time_of(*file_).modified(); }
    Status set_modified(WallTime at) override { return runtime::time_of(*file_).set_modified(at); }

 private:
    // These are static because a file may be closed while its sync runs.
    static Task<Status> sync_timed(
        const runtime::World& world, runtime::Locked<DiskTimer>& timer, File& file
    ) {
        const DiskTimer::Ticket ticket = timer.lock()->begin(world.now());
        Status synced = co_await file.sync();
        timer.lock()->end(world.now(), ticket);
        if (synced) timer.lock()->note_synced(world.now());
        co_return synced;
    }
    static Task<Status> sync_bulk(runtime::Locked<DiskTimer>& timer, File& file) {
        timer.lock()->begin_bulk();
        Status synced = co_await file.sync();
        timer.lock()->end_bulk();
        co_return synced;
    }

    const runtime::World& world_;
    runtime::Locked<DiskTimer>& timer_;
    std::unique_ptr<File> file_;
    std::uint64_t unsynced_bytes_ = 0;
};

}  // namespace

std::unique_ptr<runtime::File> timed_file(
    const runtime::World& world,
    runtime::Locked<DiskTimer>& timer,
    std::unique_ptr<runtime::File> file
) {
    return std::make_unique<TimedFile>(world, timer, std::move(file));
}

}  // namespace sealane::broker
