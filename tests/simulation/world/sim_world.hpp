#pragma once
// The World of one incarnation of one simulated process. Every pending operation of the process
// is a wait in its WaitQueue, so crash() is: drop the waits, then destroy the program, then lose
// what the disk had not synced.

#include "common/runtime/http_client.hpp"
#include "common/runtime/peer_checks.hpp"
#include "common/runtime/resolver.hpp"
#include "common/runtime/world.hpp"
#include "tests/simulation/world/disk.hpp"
#include "tests/simulation/world/network.hpp"
#include "tests/simulation/world/sim_shards.hpp"
#include "tests/simulation/world/simulator.hpp"

#include <memory>
#include <string>

namespace sealane::simulation {

// A host's wall clock beside the true time; the monotonic clock is never touched.
struct HostClock {
    std::int64_t ahead_ms = 0;   // all jumps together
    std::int64_t drift_ppm = 0;  // since drift_from
    Instant drift_from;
    [[nodiscard]] std::int64_t ahead(Instant now) const {
        return ahead_ms + (now - drift_from).count() / 1'000'000 * drift_ppm / 1'000'000;
    }
    void jump(std::int64_t ms) { ahead_ms += ms; }
    void drift(Instant now, std::int64_t ppm) {
        ahead_ms = ahead(now);
        drift_from = now;
        drift_ppm = ppm;
    }
};

class SimWorld final : public runtime::World,
                       public runtime::HttpAccess,
                       public runtime::Network,
                       public runtime::ResolverAccess,
                       public runtime::PeerChecks,
                       public runtime::FileSystem,
                       public runtime::Resources,
                       private runtime::LogSink {
 public:
    // `host`: its address on the network; `name`: what the trace calls it. Without a clock: a
    // right one.
    SimWorld(
        Simulator& simulator,
        SimNetwork& network,
        Disk& disk,
        std::string host,
        std::string name,
        const HostClock* clock = nullptr
    );
    ~SimWorld() override;

    [[nodiscard]] Instant now() const override {
        last_reading_ = std::max(last_reading_ + time_per_reading_, simulator_.now());
        return last_reading_;
    }
    [[nodiscard]] WallTime wall() const override;
    [[nodiscard]] Rng& rng() override { return rng_; }
    [[nodiscard]] Uuid random_uuid() override;
    [[nodiscard]] runtime::Network& network() override { return *this; }
    [[nodiscard]] runtime::FileSystem& files() override { return *this; }
    [[nodiscard]] runtime::WaitQueue& waits() override { return waits_; }
    [[nodiscard]] runtime::Executor executor() override { return simulator_.executor(); }
    [[nodiscard]] runtime::LogSink& log_sink() override { return *this; }
    [[nodiscard]] runtime::Shards& shards() override { return shards_; }
    [[nodiscard]] std::unique_ptr<runtime::HttpClient> new_http_client() override;

    [[nodiscard]] const std::string& host() const { return host_; }
    [[nodiscard]] Disk& disk() { return disk_; }
    [[nodiscard]] SimNetwork& sim_network() { return network_; }
    [[nodiscard]] Simulator& simulator() { return simulator_; }
    [[nodiscard]] std::uint64_t error_lines() const { return error_lines_; }
    // Makes now() advance between two calls of one event, as a real clock does.
    void set_time_per_reading(Duration time) { time_per_reading_ = time; }
    // SIGSTOP and SIGCONT: no event of this process runs in between, everything that was due runs
    // then. The scenario pauses the host's network with it. From an event of the simulator only.
    void pause() {
        paused_ = true;
        shards_.pause();
    }
    void resume();
    // Destroys every pending continuation. Call before the program is destroyed, from an event
    // (never from a coroutine): Asio unwinds dropped frames through the executor.
    void drop_everything() {
        while (shards_.size() != 0) {
            shards_.drop_all();
            simulator_.settle();
        }
    }

 private:
    void arm(Instant at);
    // Runs `event` after the delay, or after a pause, unless the process has ended by then.
    void after(Duration delay, std::function<void()> event);
    // Network
    runtime::Task<Result<std::unique_ptr<runtime::Stream>>> connect(
        runtime::Endpoint to, std::optional<runtime::TlsIdentity> tls, Instant deadline
    ) override;
    runtime::Task<Result<std::unique_ptr<runtime::Listener>>> listen(
        runtime::Endpoint at, std::optional<runtime::TlsIdentity> tls
    ) override;
    runtime::Task<Status> handshake(runtime::Stream& accepted, Instant deadline) override;
    // ResolverAccess
    runtime::Resolver& resolver() override { return resolver_; }
    // PeerChecks
    [[nodiscard]] std::optional<runtime::CertificateValidity>
    validity_of(const runtime::Stream& /*stream*/) override {
        return std::nullopt;  // simulated certificates have no dates
    }
    runtime::Task<Result<std::unique_ptr<runtime::Stream>>> connect_expecting(
        runtime::Endpoint to, runtime::TlsIdentity tls, std::string server_name, Instant deadline
    ) override;
    runtime::Task<Status> handshake_under(
        runtime::Stream& accepted, runtime::ClientRules rules, Instant deadline
    ) override;
    bool has_spoken(const runtime::Stream& accepted) override;
    std::vector<runtime::Authority> authorities_of(const runtime::Stream& stream) override;
    Result<std::vector<runtime::Authority>> authorities_in(const runtime::TlsIdentity& tls
    ) override;
    // FileSystem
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
    runtime::Task<Result<std::unique_ptr<runtime::FileLock>>> lock(std::string path) override;
    [[nodiscard]] Status check_descriptor(const std::string& path) const;
    // Resources
    runtime::ProcessLimits process_limits() override { return disk_.limits; }
    std::uint64_t memory_in_use() override { return disk_.memory_in_use; }
    runtime::Task<Result<runtime::VolumeState>> volume_state(std::string path) override;
    // LogSink
    void write(
        runtime::LogLevel level,
        std::string_view module,
        std::string_view event,
        std::span<const runtime::LogField> fields
    ) override;
    [[nodiscard]] bool enabled(runtime::LogLevel level, std::string_view module) const override;

    Simulator& simulator_;
    SimNetwork& network_;
    Disk& disk_;
    std::string host_;
    std::string name_;
    Duration time_per_reading_{};
    mutable Instant last_reading_ = simulator_.now();
    const HostClock* clock_;
    Rng rng_;
    bool paused_ = false;
    std::uint64_t error_lines_ = 0;
    Instant armed_ = Instant::never();  // when the next wake-up is scheduled
    std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
    // Every open file holds a copy, so that the use count tells how many there are.
    std::shared_ptr<bool> open_files_ = std::make_shared<bool>();
    SimShards shards_;
    runtime::WaitQueue& waits_ = shards_.waits(runtime::kEveryShard);
    SimNames names_;
    runtime::Resolver resolver_;
};

}  // namespace sealane::simulation
