#include "broker/disks/disk_guard.hpp"

#include "broker/stepdown/timed_file.hpp"
#include "common/base/text.hpp"
#include "common/runtime/file_time.hpp"
#include "common/runtime/page_cache.hpp"
#include "common/runtime/resources.hpp"
#include "common/runtime/urgent_syncs.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr Duration kSuspiciousWait = 1s;
constexpr Duration kTimeToNoteFailedSync = 250ms;
constexpr Duration kDiskTestInterval = 10s;

class GuardedFile final : public runtime::File,
                          public runtime::FileTime,
                          public runtime::CachedPages,
                          public runtime::UrgentSyncs {
 public:
    GuardedFile(std::shared_ptr<DiskGuard> guard, std::unique_ptr<File> file)
        : guard_(std::move(guard)), file_(std::move(file)) {}

    Task<Result<BufferSlice>> read_at(std::uint64_t at, std::size_t count) override {
        return guard_->run(file_->read_at(at, count), file_);
    }
    Task<Status> write_at(std::uint64_t at, BufferChain bytes) override {
        return change(guard_, guard_->run(file_->write_at(at, std::move(bytes)), file_));
    }
    Task<Status> sync() override { return change(guard_, guard_->run(file_->sync(), file_)); }
    Task<Status> truncate(std::uint64_t size) override {
        return change(guard_, guard_->run(file_->truncate(size), file_));
    }
    Result<std::uint64_t> size() const override { return file_->size(); }
    std::shared_ptr<const StoredBytes> stretch(std::uint64_t at, std::size_t count) override {
        return file_->stretch(at, count);
    }
    runtime::FileStamp stamp() const override { return file_->stamp(); }
    void drop_cached_pages(std::uint64_t at, std::uint64_t count) override {
        if (!guard_->failure()) runtime::drop_cached_pages(*file_, at, count);
    }
    void make_syncs_urgent() override { runtime::make_syncs_urgent(*file_); }
    Result<WallTime> modified() const override { return runtime::time_of(*file_).modified(); }
    Status set_modified(WallTime at) override {
        if (guard_->failure()) return fail(*guard_->failure());
        return runtime::time_of(*file_).set_modified(at);
    }

 private:
    // This is static because a file may be closed while its sync runs.
    static Task<Status> change(std::shared_ptr<DiskGuard> guard, Task<Status> operation) {
        Status done = co_await std::move(operation);
        if (!done && done.error().code() == ErrorCode::kIo) guard->note_failed_change(done.error());
        co_return done;
    }

    std::shared_ptr<DiskGuard> guard_;
    std::shared_ptr<File> file_;
};

}  // namespace

std::unique_ptr<runtime::File> DiskGuard::guard(std::unique_ptr<runtime::File> file) {
    return std::make_unique<GuardedFile>(
        shared_from_this(), timed_file(world_, timer_, std::move(file))
    );
}

bool DiskGuard::contains(std::string_view path) const {
    return path.starts_with(path_) && (path.size() == path_.size() || path[path_.size()] == '/');
}

Task<void> DiskGuard::await_unless_failed(std::function<Task<void>()> work) {
    if (failure_) co_return;
    std::unique_lock lock(mutex_);
    const auto waiter = std::make_shared<Waiter>(world_.waits());
    const auto place = waiters_.insert(waiters_.end(), waiter);
    const DiskTimer::Ticket ticket = pending_.begin(world_.now());
    lock.unlock();
    operations_.spawn([self = shared_from_this(), waiter, work = std::move(work)]() -> Task<void> {
        co_await work();
        waiter->is_done = true;
        waiter->woken.notify_all();
    });
    while (!waiter->is_done && !failure_) (void)co_await waiter->woken.wait_until(Instant::never());
    lock.lock();
    pending_.end(world_.now(), ticket);
    waiters_.erase(place);
}

void DiskGuard::fail_disk(const std::string& reason) {
    SEALANE_ASSERT(runtime::holds_shard(runtime::kEveryShard));
    if (failure_) return;
    failure_ = Error(ErrorCode::kIo, reason);
    for (const auto& waiter : waiters_) waiter->woken.notify_all();
    if (on_failure_) on_failure_(*failure_);
}

void DiskGuard::note_error() {
    const std::lock_guard lock(mutex_);
    next_test_ = {};
    has_only_stalled_ = false;
}

void DiskGuard::note_failed_change(const Error& cause) {
    const std::lock_guard lock(mutex_);
    if (!failed_change_) failed_change_.emplace(world_.now(), cause.detail());
}

DiskReading DiskGuard::reading() const {
    const Instant now = world_.now();
    return {to_ms(timer().wait(now)), to_ms(timer().latency(now)), pending_.wait(now)};
}

void DiskGuard::test_if_idle() {
    if (!timer().has_synced_within(world_.now(), kSyncEvidenceLifetime / 4)) next_test_ = {};
}

void DiskGuard::check(Duration stall_timeout, Successors successors) {
    const Instant now = world_.now();
    if (failure_) return;
    if (failed_change_) {
        if (now - failed_change_->first >= kTimeToNoteFailedSync) fail_disk(failed_change_->second);
        return;
    }
    DiskReading disk = reading();
    disk.has_synced_within_limit = timer().has_synced_within(now, stall_timeout);
    const DiskVerdict verdict = rule_.judge(now, disk, successors, stall_timeout);
    if (verdict.is_hung || (verdict.is_unfit && verdict.is_outlier)) {
        has_only_stalled_ = true;
        return fail_disk(
            verdict.is_hung
                ? concat("its disk did not respond for ", to_ms(disk.blocked), " ms")
                : concat(
                      "its disk took ", disk.latency_ms, " ms, and other replicas have faster disks"
                  )
        );
    }
    if (disk.blocked >= kSuspiciousWait) test_if_idle();
    if (!may_test_ || is_testing_ || now < next_test_) return;
    is_testing_ = true;
    operations_.spawn([this, self = shared_from_this()]() -> Task<void> {
        const Status written = co_await write_test_file();
        if (!written && !runtime::is_shortage(written.error())) fail_disk(written.error().detail());
        next_test_ = world_.now() + kDiskTestInterval;
        is_testing_ = false;
    });
}

Task<Status> DiskGuard::write_test_file() {
    SEALANE_CO_TRY(
        auto opened, co_await run(files_.open(path_ + "/.disk-test", runtime::OpenMode::kCreate))
    );
    const auto file = guard(std::move(opened));
    runtime::make_syncs_urgent(*file);
    SEALANE_CO_CHECK(co_await file->write_at(0, BufferSlice::copy_of(std::string("\n"))));
    co_return co_await file->sync();
}

}  // namespace sealane::broker
