#include "common/runtime/roaming_network.hpp"

#include "common/runtime/roaming_stream.hpp"

namespace sealane::runtime {
namespace {

class RoamingListener final : public Listener {
 public:
    RoamingListener(Shards& shards, std::unique_ptr<Listener> inner)
        : shards_(shards), inner_(std::move(inner)) {}

    [[nodiscard]] Task<Result<std::unique_ptr<Stream>>> accept() override {
        SEALANE_CO_TRY(auto stream, co_await inner_->accept());
        co_return std::make_unique<RoamingStream>(shards_, std::move(stream));
    }
    [[nodiscard]] Endpoint local() const override { return inner_->local(); }
    void close() override { inner_->close(); }

 private:
    Shards& shards_;
    std::unique_ptr<Listener> inner_;
};

}  // namespace

Task<Result<std::unique_ptr<Stream>>> RoamingNetwork::connect(
    Endpoint to, std::optional<TlsIdentity> tls, Instant deadline
) {
    SEALANE_CO_TRY(auto stream, co_await network_.connect(std::move(to), std::move(tls), deadline));
    co_return std::make_unique<RoamingStream>(shards_, std::move(stream));
}

Task<Result<std::unique_ptr<Listener>>> RoamingNetwork::listen(
    Endpoint at, std::optional<TlsIdentity> tls
) {
    SEALANE_CO_TRY(auto listener, co_await network_.listen(std::move(at), std::move(tls)));
    co_return std::make_unique<RoamingListener>(shards_, std::move(listener));
}

Task<Status> RoamingNetwork::handshake(Stream& accepted, Instant deadline) {
    return network_.handshake(dynamic_cast<RoamingStream&>(accepted).inner(), deadline);
}

// The certificate that a peer has shown never changes, so the stream may be anywhere.
Status RoamingNetwork::still_trusts(const Stream& accepted) {
    return network_.still_trusts(dynamic_cast<const RoamingStream&>(accepted).inner());
}

Task<Result<std::unique_ptr<Stream>>> RoamingNetwork::connect_expecting(
    Endpoint to, TlsIdentity tls, std::string server_name, Instant deadline
) {
    SEALANE_CO_TRY(
        auto stream,
        co_await checks_.connect_expecting(
            std::move(to), std::move(tls), std::move(server_name), deadline
        )
    );
    co_return std::make_unique<RoamingStream>(shards_, std::move(stream));
}

Task<Status> RoamingNetwork::handshake_under(
    Stream& accepted, ClientRules rules, Instant deadline
) {
    return checks_.handshake_under(
        dynamic_cast<RoamingStream&>(accepted).inner(), std::move(rules), deadline
    );
}

bool RoamingNetwork::has_spoken(const Stream& accepted) {
    return checks_.has_spoken(dynamic_cast<const RoamingStream&>(accepted).inner());
}

std::vector<Authority> RoamingNetwork::authorities_of(const Stream& stream) {
    return checks_.authorities_of(dynamic_cast<const RoamingStream&>(stream).inner());
}

Result<std::vector<Authority>> RoamingNetwork::authorities_in(const TlsIdentity& tls) {
    return checks_.authorities_in(tls);
}

std::optional<CertificateValidity> RoamingNetwork::validity_of(const Stream& stream) {
    return checks_.validity_of(dynamic_cast<const RoamingStream&>(stream).inner());
}

}  // namespace sealane::runtime
