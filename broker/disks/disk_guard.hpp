#pragma once
// DiskGuard: every file operation on one of several disks passes through it. Once the disk has
// failed, pending and new operations return that failure, so nothing waits for a hung disk.
//
// A failed write or sync fails the disk, and so does the verdict of DiskRule. Other I/O errors and
// slow operations start a test write, because a bad sector or a long queue is no failure of the
// disk.

#include "broker/stepdown/disk_rule.hpp"
#include "broker/stepdown/disk_timer.hpp"
#include "common/runtime/locked.hpp"
#include "common/runtime/task_group.hpp"

#include <list>
#include <mutex>

namespace sealane::broker {

class DiskGuard : public std::enable_shared_from_this<DiskGuard> {
 public:
    // `world` and `files` outlive a hung operation, which may outlive the broker.
    DiskGuard(runtime::World& world, runtime::FileSystem& files, std::string path)
        : world_(world), files_(files), path_(std::move(path)), operations_(world) {}

    // `file` stays open until the operation has really ended.
    template <class T>
    [[nodiscard]] runtime::Task<Result<T>> run(
        runtime::Task<Result<T>> operation, std::shared_ptr<runtime::File> file = nullptr
    ) {
        struct Call {
            std::shared_ptr<runtime::File> file;
            runtime::Task<Result<T>> operation;
            std::optional<Result<T>> result = std::nullopt;
        };
        const auto self = shared_from_this();
        const auto call = std::make_shared<Call>(std::move(file), std::move(operation));
        co_await await_unless_failed([this, call]() -> runtime::Task<void> {
            call->result.emplace(co_await std::move(call->operation));
            if (!*call->result && call->result->error().code() == ErrorCode::kIo) note_error();
        });
        if (failure_) co_return fail(*failure_);
        co_return std::move(*call->result);
    }
    [[nodiscard]] std::unique_ptr<runtime::File> guard(std::unique_ptr<runtime::File> file);

    // Call it several times a second. No test write is made before allow_tests().
    void check(Duration stall_timeout, Successors successors);
    // Gives other brokers a recent sync to compare their disks with.
    void test_if_idle();
    void allow_tests() { may_test_ = true; }
    [[nodiscard]] runtime::Task<Status> write_test_file();
    void fail_disk(const std::string& reason);
    // The disk fails shortly afterwards, so that a log can still note on it that its sync has
    // failed.
    void note_failed_change(const Error& cause);
    // Whether the disk failed only by a stall, and has since completed everything without an error.
    [[nodiscard]] bool has_recovered() const { return has_only_stalled_ && !has_operations(); }
    void on_failure(std::function<void(const Error&)> callback) {
        on_failure_ = std::move(callback);
    }

    [[nodiscard]] bool contains(std::string_view path) const;
    [[nodiscard]] const std::string& path() const { return path_; }
    [[nodiscard]] const std::optional<Error>& failure() const { return failure_; }
    [[nodiscard]] bool has_operations() const { return operations_.running() > 0; }
    [[nodiscard]] runtime::FileSystem& files() { return files_; }
    [[nodiscard]] const DiskTimer& timer() const { return timer_.while_paused(); }
    [[nodiscard]] DiskReading reading() const;

 private:
    struct Waiter {
        explicit Waiter(runtime::WaitQueue& waits) : woken(waits) {}
        runtime::Event woken;
        bool is_done = false;
    };
    [[nodiscard]] runtime::Task<void> await_unless_failed(std::function<runtime::Task<void>()> work
    );

    void note_error();

    runtime::World& world_;
    runtime::FileSystem& files_;
    std::string path_;
    runtime::Locked<DiskTimer> timer_;  // the operations that commits wait for
    DiskRule rule_;
    // Operations change the members under this mutex. All other calls are for kEveryShard.
    std::mutex mutex_;
    DiskTimer pending_;  // all operations
    std::list<std::shared_ptr<Waiter>> waiters_;
    std::optional<Error> failure_;
    std::function<void(const Error&)> on_failure_;
    Instant next_test_;
    std::optional<std::pair<Instant, std::string>> failed_change_;
    bool has_only_stalled_ = false;
    bool may_test_ = false;
    bool is_testing_ = false;
    runtime::TaskGroup operations_;  // each keeps this guard alive
};

// The guards of a broker. The disk of the metadata log has none.
using DiskGuards = std::vector<std::shared_ptr<DiskGuard>>;

}  // namespace sealane::broker
