#include "tests/simulation/world/sim_world.hpp"

#include <filesystem>

namespace sealane::simulation {

using runtime::Task;

SimWorld::SimWorld(
    Simulator& simulator,
    SimNetwork& network,
    Disk& disk,
    std::string host,
    std::string name,
    const HostClock* clock
)
    : simulator_(simulator),
      network_(network),
      disk_(disk),
      host_(std::move(host)),
      name_(std::move(name)),
      clock_(clock),
      rng_(simulator.rng().fork()),
      shards_(simulator, [this](Instant at) { arm(at); }),
      names_(network.name_servers, host_, std::bind_front(&SimWorld::after, this)),
      resolver_(names_, waits_, [this] { return now(); }, *this) {}

void SimWorld::after(Duration delay, std::function<void()> event) {
    simulator_.schedule(
        now() + delay,
        [this, event = std::move(event), alive = std::weak_ptr(alive_)] {
            if (alive.expired()) return;
            if (paused_) return after(100ms, event);
            event();
        }
    );
}

// One event is under way at a time for the earliest wait. A later one may be all that is left when
// it comes, so expire() always looks and arms again.
void SimWorld::arm(Instant at) {
    if (at >= armed_) return;
    armed_ = at;
    simulator_.schedule(at, [this, at, alive = std::weak_ptr<bool>(alive_)] {
        if (alive.expired() || armed_ != at) return;
        armed_ = Instant::never();
        if (paused_) return;
        if (shards_.next_deadline() <= at)
            simulator_.trace().event(simulator_.now(), "wake", name_, shards_.size());
        shards_.expire(at);
    });
}

void SimWorld::resume() {
    paused_ = false;
    shards_.resume();
    shards_.expire(simulator_.now());
}

SimWorld::~SimWorld() {
    shards_.drop_all();
}

WallTime SimWorld::wall() const {
    const std::int64_t ahead = clock_ == nullptr ? 0 : clock_->ahead(simulator_.now());
    return WallTime{1'760'000'000'000 + simulator_.now().ns / 1'000'000 + ahead};
}

Uuid SimWorld::random_uuid() {
    Uuid uuid;
    for (auto& byte : uuid.bytes) byte = static_cast<std::uint8_t>(rng_.below(256));
    return uuid;
}

namespace {
// The certificate's path stands for its subject. In a topology's layout it is <domain>/<role>.crt.
std::string principal_of(const runtime::TlsIdentity& tls) {
    const std::filesystem::path file(tls.certificate_file);
    if (file.extension() != ".crt") return "User:CN=" + tls.certificate_file;
    return "User:CN=" + file.stem().string() + ",O=" + file.parent_path().filename().string();
}
}  // namespace

Task<Result<std::unique_ptr<runtime::Stream>>> SimWorld::connect(
    runtime::Endpoint to, std::optional<runtime::TlsIdentity> tls, Instant deadline
) {
    if (!to.is_unix()) {
        SEALANE_CO_TRY(const auto addresses, co_await resolver_.addresses(to.host, deadline));
        to.host = addresses.front();
    }
    const std::string address = to.to_string();
    co_await sleep(network_.draw_latency());
    if (network_.is_cut(host_, to.host) || network_.is_cut(to.host, host_) ||
        network_.is_blocked(host_, to.host)) {
        co_await sleep_until(deadline);
        co_return fail(ErrorCode::kDeadlineExceeded, "no answer from " + address);
    }
    const auto found = network_.listeners().find(address);
    if (found == network_.listeners().end()) {
        co_return fail(ErrorCode::kConnectionRefused, "nobody listens on " + address);
    }
    const std::string other = found->second->host();
    if (network_.is_cut(host_, other) || network_.is_cut(other, host_)) {
        co_await sleep_until(deadline);
        co_return fail(ErrorCode::kDeadlineExceeded, "no answer from " + address);
    }
    if (found->second->tls() != tls.has_value()) {
        co_return fail(
            ErrorCode::kTlsFailed, address + ": one side speaks TLS, the other does not"
        );
    }
    auto there = network_.make_pipe(host_, other);
    there->from_client = true;
    auto back = network_.make_pipe(other, host_);
    runtime::Peer client{.address = host_};
    client.tls = tls.has_value();
    if (tls) client.principal = principal_of(*tls);
    if (to.is_unix()) client.unix_uid = 0;
    found->second->arrive({there, back, client});
    runtime::Peer server{.address = address};
    server.tls = tls.has_value();
    if (tls) server.principal = found->second->principal();
    if (to.is_unix()) server.unix_uid = 0;
    co_return std::make_unique<SimStream>(*this, back, there, server);
}

Task<Result<std::unique_ptr<runtime::Listener>>> SimWorld::listen(
    runtime::Endpoint at, std::optional<runtime::TlsIdentity> tls
) {
    if (!at.is_unix() && at.port == 0) at.port = network_.free_port();
    if (network_.listeners().contains(at.to_string())) {
        co_return fail(ErrorCode::kAddressInUse, at.to_string() + " is in use");
    }
    co_return std::make_unique<SimListener>(*this, at, tls ? principal_of(*tls) : std::string());
}

Task<Status> SimWorld::handshake(runtime::Stream&, Instant) {
    co_return Status{};
}

// Simulated certificates have a subject only: no host names or key usages.
Task<Result<std::unique_ptr<runtime::Stream>>> SimWorld::connect_expecting(
    runtime::Endpoint to, runtime::TlsIdentity tls, std::string /*server_name*/, Instant deadline
) {
    return connect(std::move(to), std::move(tls), deadline);
}

Task<Status> SimWorld::handshake_under(
    runtime::Stream& accepted, runtime::ClientRules rules, Instant
) {
    if (accepted.peer().principal != rules.refused_principal) co_return Status{};
    co_return fail(ErrorCode::kTlsFailed, rules.refused_principal + " is not accepted");
}

bool SimWorld::has_spoken(const runtime::Stream&) {
    return false;
}

// A certificate's domain stands for its CA.
std::vector<runtime::Authority> SimWorld::authorities_of(const runtime::Stream& stream) {
    const std::string& principal = stream.peer().principal;
    const std::size_t at = principal.find(",O=");
    if (at == std::string::npos) return {};
    const std::string subject = principal.substr(at + 1);
    return {{subject, subject}};
}

// Only the path peers/<domain>.crt tells which CA a file holds.
Result<std::vector<runtime::Authority>> SimWorld::authorities_in(const runtime::TlsIdentity& tls) {
    const std::filesystem::path file(tls.ca_file);
    if (file.parent_path().filename() != "peers") return {};
    const std::string subject = "O=" + file.stem().string();
    return std::vector{runtime::Authority{subject, subject}};
}

bool SimWorld::enabled(runtime::LogLevel level, std::string_view) const {
    return level != runtime::LogLevel::kDebug;
}

void SimWorld::write(
    runtime::LogLevel level,
    std::string_view module,
    std::string_view event,
    std::span<const runtime::LogField> fields
) {
    std::string line(module);
    line.append(level == runtime::LogLevel::kError ? " ERROR " : " ").append(event);
    for (const auto& field : fields) {
        line.append(" ").append(field.key).append("=").append(field.value);
    }
    if (level == runtime::LogLevel::kError) ++error_lines_;
    simulator_.trace().line(simulator_.now(), name_, std::move(line));
}

}  // namespace sealane::simulation
