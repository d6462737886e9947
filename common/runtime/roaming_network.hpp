#pragma once
// RoamingNetwork: the Network of a World with several shards. Its streams are RoamingStreams.

#include "common/runtime/resolver.hpp"
#include "common/runtime/shards.hpp"

namespace sealane::runtime {

class RoamingNetwork final : public Network, public Resolver {
 public:
    RoamingNetwork(Shards& shards, Network& network, Resolver& resolver)
        : shards_(shards), network_(network), resolver_(resolver) {}

    [[nodiscard]] Task<Result<std::unique_ptr<Stream>>> connect(
        Endpoint to, std::optional<TlsIdentity> tls, Instant deadline
    ) override;
    [[nodiscard]] Task<Result<std::unique_ptr<Listener>>> listen(
        Endpoint at, std::optional<TlsIdentity> tls
    ) override;
    [[nodiscard]] Task<Status> handshake(Stream& accepted, Instant deadline) override;
    [[nodiscard]] std::uint64_t trust_version(const TlsIdentity& tls) override {
        return network_.trust_version(tls);
    }
    [[nodiscard]] Status still_trusts(const Stream& accepted) override;
    [[nodiscard]] Task<Result<std::vector<std::string>>> addresses(
        std::string host, Instant deadline
    ) override {
        return resolver_.addresses(std::move(host), deadline);
    }

 private:
    Shards& shards_;
    Network& network_;
    Resolver& resolver_;
};

}  // namespace sealane::runtime
