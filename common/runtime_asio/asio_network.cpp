#include "common/runtime_asio/asio_network.hpp"

#include "common/runtime_asio/error_map.hpp"
#include "common/runtime_asio/socket_listener.hpp"
#include "common/runtime_asio/steady_clock.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <cerrno>
#include <unistd.h>

namespace sealane::asio_runtime {
namespace {

using runtime::Task;

// A process cannot start without its own address, so it waits as long as the C library tries.
constexpr auto kListenResolveLimit = 30s;
// Of the time for a name that one of its addresses may take at least.
constexpr Duration kShortestShare = 2s;

bool kernel_has_ipv6() {
    const int fd = ::socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0) return last_errno() != EAFNOSUPPORT;
    ::close(fd);
    return true;
}

class PlainListener final : public runtime::Listener {
 public:
    explicit PlainListener(std::unique_ptr<SocketListener> listener)
        : listener_(std::move(listener)) {}
    [[nodiscard]] Task<Result<std::unique_ptr<runtime::Stream>>> accept() override {
        co_return co_await listener_->accept();
    }
    [[nodiscard]] runtime::Endpoint local() const override { return listener_->local(); }
    void close() override { listener_->close(); }

 private:
    std::unique_ptr<SocketListener> listener_;
};

class TlsListener final : public runtime::Listener {
 public:
    TlsListener(
        std::unique_ptr<SocketListener> listener, runtime::TlsIdentity identity, BlockingPool& pool
    )
        : listener_(std::move(listener)),
          identity_(std::make_shared<const runtime::TlsIdentity>(std::move(identity))),
          pool_(pool) {}
    [[nodiscard]] Task<Result<std::unique_ptr<runtime::Stream>>> accept() override {
        SEALANE_CO_TRY(auto plain, co_await listener_->accept());
        co_return std::make_unique<TlsStream>(pool_, std::move(plain), identity_);
    }
    [[nodiscard]] runtime::Endpoint local() const override { return listener_->local(); }
    void close() override { listener_->close(); }

 private:
    std::unique_ptr<SocketListener> listener_;
    std::shared_ptr<const runtime::TlsIdentity> identity_;
    BlockingPool& pool_;
};

}  // namespace

AsioNetwork::AsioNetwork(
    runtime::WaitQueue& waits,
    BlockingPool& pool,
    runtime::NameService& names,
    runtime::LogSink& sink,
    TlsVersions tls
)
    : waits_(waits), pool_(pool), resolver_(names, waits, steady_now, sink), contexts_(sink, tls) {}

Task<Result<std::vector<SocketAddress>>> AsioNetwork::addresses_of(
    runtime::Endpoint endpoint, Resolve purpose, Instant deadline
) {
    if (endpoint.is_unix()) {
        SEALANE_CO_TRY(SocketAddress address, SocketAddress::unix_path(endpoint.unix_path));
        co_return std::vector{address};
    }
    // The C library also reads short forms, such as 127.1 and 0.
    in_addr ignored{};
    if (is_numeric_host(endpoint.host) || ::inet_aton(endpoint.host.c_str(), &ignored) != 0)
        co_return resolve(endpoint.host, endpoint.port, purpose);
    SEALANE_CO_TRY(const auto hosts, co_await resolver_.addresses(endpoint.host, deadline));
    std::vector<SocketAddress> addresses;
    for (const std::string& numeric : hosts) {
        SEALANE_CO_TRY(const auto parsed, resolve(numeric, endpoint.port, purpose));
        addresses.push_back(parsed.front());
    }
    co_return addresses;
}

Task<Result<std::unique_ptr<SocketStream>>> AsioNetwork::connect_one(
    SocketAddress address, std::string name, Instant deadline
) {
    const std::string what = "connect to " + name;
    const int fd = ::socket(address.family(), SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (fd < 0) co_return fail(socket_error(last_errno(), what));
    auto descriptor = std::make_shared<Descriptor>(waits_, fd);
    if (!descriptor->is_open()) co_return fail(socket_error(ENOMEM, what));
    int failure = ::connect(fd, address.get(), address.size()) == 0 ? 0 : last_errno();
    if (failure == EINPROGRESS) {
        if (co_await descriptor->wait(Way::kWrite, deadline) == Outcome::kExpired) {
            descriptor->abandon();
            co_return fail(deadline_error(what));
        }
        socklen_t size = sizeof failure;
        if (::getsockopt(fd, SOL_SOCKET, SO_ERROR, &failure, &size) != 0) failure = last_errno();
    }
    if (failure != 0) {
        descriptor->abandon();
        // A Unix listener whose backlog is full answers EAGAIN: as good as refused.
        if (failure == EAGAIN) failure = ECONNREFUSED;
        // Linux reports a blackhole route as EINVAL.
        if (failure == EINVAL && address.family() != AF_UNIX) failure = EHOSTUNREACH;
        co_return fail(socket_error(failure, what));
    }
    tune_connected(fd);
    runtime::Peer peer;
    peer.address = address.to_string();
    if (address.family() == AF_UNIX) peer.unix_uid = unix_peer_uid(fd);
    co_return std::make_unique<SocketStream>(std::move(descriptor), std::move(peer));
}

Task<Result<std::unique_ptr<SocketStream>>> AsioNetwork::connect_plain(
    runtime::Endpoint to, Instant deadline
) {
    SEALANE_CO_TRY(
        const std::vector<SocketAddress> addresses,
        co_await addresses_of(to, Resolve::kToConnect, deadline)
    );
    Error last(ErrorCode::kConnectionRefused, "'" + to.host + "' has no address");
    auto left = std::ssize(addresses);
    for (const SocketAddress& address : addresses) {
        // One that is silent leaves time for the others.
        const Duration share = std::max(kShortestShare, (deadline - steady_now()) / left--);
        const Instant limit = left == 0 ? deadline : std::min(deadline, steady_now() + share);
        std::string name = to.to_string();
        if (!to.is_unix() && address.to_string() != name) name += " (" + address.to_string() + ")";
        auto stream = co_await connect_one(address, std::move(name), limit);
        if (stream) co_return stream;
        last = std::move(stream).error();
        if (steady_now() >= deadline) break;
    }
    co_return fail(std::move(last));
}

Task<Result<std::unique_ptr<runtime::Stream>>> AsioNetwork::connect(
    runtime::Endpoint to, std::optional<runtime::TlsIdentity> tls, Instant deadline
) {
    if (!tls) co_return co_await connect_plain(std::move(to), deadline);
    std::string name = to.host;
    co_return co_await connect_expecting(std::move(to), *std::move(tls), std::move(name), deadline);
}

Task<Result<std::unique_ptr<runtime::Stream>>> AsioNetwork::connect_expecting(
    runtime::Endpoint to, runtime::TlsIdentity tls, std::string server_name, Instant deadline
) {
    SEALANE_CO_TRY(TlsContext context, contexts_.get(tls, TlsRole::kClient));
    SEALANE_CO_TRY(auto plain, co_await connect_plain(to, deadline));
    if (!tls.verifies_host_name) server_name.clear();
    auto stream = std::make_unique<TlsStream>(
        pool_, std::move(plain), std::make_shared<const runtime::TlsIdentity>(std::move(tls))
    );
    TlsStream::Handshake how{std::move(context), TlsRole::kClient, std::move(server_name)};
    SEALANE_CO_CHECK(co_await stream->handshake(std::move(how), deadline));
    co_return std::move(stream);
}

Task<Result<std::unique_ptr<SocketListener>>> AsioNetwork::listen_plain(runtime::Endpoint at) {
    if (at.is_unix()) {
        SEALANE_CO_TRY(const int fd, open_unix_listener(at.unix_path));
        co_return std::make_unique<SocketListener>(waits_, fd, at);
    }
    // "::" stands for every address of both families, also on a kernel that has only IPv4.
    if (at.host == "::" && !kernel_has_ipv6()) at.host = "0.0.0.0";
    SEALANE_CO_TRY(
        const std::vector<SocketAddress> addresses,
        co_await addresses_of(at, Resolve::kToListen, steady_now() + kListenResolveLimit)
    );
    SEALANE_CO_TRY(const int fd, open_tcp_listener(addresses.front(), at.to_string()));
    runtime::Endpoint local = SocketAddress::local_of(fd).endpoint();
    if (!at.host.empty()) local.host = at.host;
    co_return std::make_unique<SocketListener>(waits_, fd, std::move(local));
}

Task<Result<std::unique_ptr<runtime::Listener>>> AsioNetwork::listen(
    runtime::Endpoint at, std::optional<runtime::TlsIdentity> tls
) {
    // An identity that cannot be used is found now and not by the first client.
    if (tls) SEALANE_CO_CHECK(contexts_.get(*tls, TlsRole::kServer));
    SEALANE_CO_TRY(auto listener, co_await listen_plain(std::move(at)));
    if (!tls) co_return std::make_unique<PlainListener>(std::move(listener));
    co_return std::make_unique<TlsListener>(std::move(listener), *std::move(tls), pool_);
}

Task<Status> AsioNetwork::handshake(runtime::Stream& accepted, Instant deadline) {
    return handshake_under(accepted, {}, deadline);
}

Task<Status> AsioNetwork::handshake_under(
    runtime::Stream& accepted, runtime::ClientRules rules, Instant deadline
) {
    auto* stream = dynamic_cast<TlsStream*>(&accepted);
    if (stream == nullptr) co_return Status{};
    SEALANE_CO_TRY(TlsContext context, contexts_.get(stream->identity(), TlsRole::kServer));
    TlsStream::Handshake how{std::move(context), TlsRole::kServer, {}, std::move(rules)};
    co_return co_await stream->handshake(std::move(how), deadline);
}

std::uint64_t AsioNetwork::trust_version(const runtime::TlsIdentity& tls) {
    return contexts_.version(tls, TlsRole::kServer);
}

Status AsioNetwork::still_trusts(const runtime::Stream& accepted) {
    const auto* stream = dynamic_cast<const TlsStream*>(&accepted);
    if (stream == nullptr || !stream->is_established()) return {};
    SEALANE_TRY(const TlsContext now, contexts_.get(stream->identity(), TlsRole::kServer));
    return stream->still_trusted(*now);
}

bool AsioNetwork::has_spoken(const runtime::Stream& accepted) {
    const auto* stream = dynamic_cast<const TlsStream*>(&accepted);
    return stream != nullptr && stream->peer_has_spoken();
}

std::vector<runtime::Authority> AsioNetwork::authorities_of(const runtime::Stream& stream) {
    const auto* secured = dynamic_cast<const TlsStream*>(&stream);
    if (secured == nullptr || !secured->is_established()) return {};
    return secured->peer_authorities();
}

std::optional<runtime::CertificateValidity> AsioNetwork::validity_of(const runtime::Stream& stream
) {
    const auto* secured = dynamic_cast<const TlsStream*>(&stream);
    if (secured == nullptr || !secured->is_established()) return std::nullopt;
    return secured->peer_validity();
}

Result<std::vector<runtime::Authority>> AsioNetwork::authorities_in(const runtime::TlsIdentity& tls
) {
    SEALANE_TRY(const TlsContext context, contexts_.get(tls, TlsRole::kClient));
    return trusted_authorities(*context);
}

}  // namespace sealane::asio_runtime
