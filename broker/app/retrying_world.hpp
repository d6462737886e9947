#pragma once
// RetryingWorld: the World as the parts of a broker see it. It differs from the process's World in
// two answers of the file system, so that no caller has to handle them on its own:
//
// - An operation that finds no free file descriptor closes idle log files, and then waits for one.
//   It fails with kBusy only after 20 s.
// - A read-only disk answers kNoSpace, so that everything waits for it as for a full one.
//
// It also times the operations that commits wait for, so that a stalled disk is noticed. Those on
// further disks go through their guards instead.

#include "broker/disks/disk_guard.hpp"
#include "common/runtime/http_client.hpp"
#include "common/runtime/kerberos.hpp"
#include "common/runtime/locked.hpp"
#include "common/runtime/resources.hpp"
#include "common/runtime/world.hpp"

#include <functional>
#include <optional>

namespace sealane::broker {

class RetryingWorld final : public runtime::World,
                            public runtime::HttpAccess,
                            public runtime::KerberosAccess,
                            public runtime::FileSystem,
                            public runtime::Resources {
 public:
    explicit RetryingWorld(runtime::World& inner) : inner_(inner) {}

    // `close_idle_file` returns false when there is none.
    void on_no_descriptor(std::function<bool()> close_idle_file) {
        close_idle_file_ = std::move(close_idle_file);
    }
    // No operation waits beyond `deadline`, so that a shutdown ends.
    void stop_waiting_at(Instant deadline) { last_deadline_ = deadline; }
    // How many operations had to wait for a descriptor, and when the last one did.
    [[nodiscard]] std::uint64_t descriptor_waits() const { return descriptor_waits_; }
    [[nodiscard]] std::optional<Instant> last_descriptor_wait() const { return last_wait_; }
    [[nodiscard]] const DiskTimer& disk_timer() const { return disk_timer_.while_paused(); }
    [[nodiscard]] DiskGuards& guards() { return guards_; }
    [[nodiscard]] runtime::World& unguarded() { return inner_; }

    [[nodiscard]] Instant now() const override { return inner_.now(); }
    [[nodiscard]] WallTime wall() const override { return inner_.wall(); }
    [[nodiscard]] Rng& rng() override { return inner_.rng(); }
    [[nodiscard]] Uuid random_uuid() override { return inner_.random_uuid(); }
    [[nodiscard]] runtime::Network& network() override { return inner_.network(); }
    [[nodiscard]] runtime::FileSystem& files() override { return *this; }
    [[nodiscard]] runtime::WaitQueue& waits() override { return inner_.waits(); }
    [[nodiscard]] runtime::Executor executor() override { return inner_.executor(); }
    [[nodiscard]] runtime::LogSink& log_sink() override { return inner_.log_sink(); }
    [[nodiscard]] runtime::Shards& shards() override { return inner_.shards(); }
    [[nodiscard]] std::unique_ptr<runtime::HttpClient> new_http_client() override {
        return runtime::open_http_client(inner_);
    }
    [[nodiscard]] Result<runtime::Kerberos*> kerberos() override {
        return runtime::kerberos_of(inner_);
    }

    runtime::Task<Result<std::unique_ptr<runtime::File>>> open(
        std::string path, runtime::OpenMode mode
    ) override;
    runtime::Task<Status> rename(std::string from, std::string to) override;
    runtime::Task<Status> remove(std::string path) override;
    runtime::Task<Status> remove_tree(std::string path) override;
    runtime::Task<Status> make_directories(std::string path) override;
    runtime::Task<Status> sync_directory(std::string path) override;
    runtime::Task<Result<std::vector<runtime::DirectoryEntry>>> list(std::string path) override;
    runtime::Task<Result<std::uint64_t>> free_bytes(std::string path) override;
    runtime::Task<Result<std::uint64_t>> total_bytes(std::string path) override;
    // Unchanged: a broker that starts on a read-only disk reports just that.
    runtime::Task<Result<std::unique_ptr<runtime::FileLock>>> lock(std::string path) override;
    void gather_syncs(bool on) override { inner_.files().gather_syncs(on); }

    [[nodiscard]] runtime::ProcessLimits process_limits() override;
    [[nodiscard]] std::uint64_t memory_in_use() override;
    runtime::Task<Result<runtime::VolumeState>> volume_state(std::string path) override;

 private:
    template <class T>
    runtime::Task<Result<T>> retry(std::function<runtime::Task<Result<T>>()> operation);

    [[nodiscard]] std::shared_ptr<DiskGuard> guard_of(std::string_view path) const;
    enum class Timing : std::uint8_t { kTimed, kUntimed };
    // Calls a function of the file system that has `path`.
    template <class Function, class... Arguments>
    auto on_disk(
        Timing timing, Function function, const std::string& path, const Arguments&... arguments
    );

    runtime::World& inner_;
    runtime::Locked<DiskTimer> disk_timer_;
    std::function<bool()> close_idle_file_ = [] { return false; };
    Instant last_deadline_ = Instant::never();
    std::uint64_t descriptor_waits_ = 0;
    std::optional<Instant> last_wait_;
    DiskGuards guards_;
};

}  // namespace sealane::broker
