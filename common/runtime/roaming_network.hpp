#pragma once
// RoamingNetwork: the Network of a World with several shards. Its streams are RoamingStreams.

#include "common/runtime/peer_checks.hpp"
#include "common/runtime/resolver.hpp"
#include "common/runtime/shards.hpp"

namespace sealane::runtime {

class RoamingNetwork final : public Network, public Resolver, public PeerChecks {
 public:
    RoamingNetwork(Shards& shards, Network& network, Resolver& resolver, PeerChecks& checks)
        : shards_(shards), network_(network), resolver_(resolver), checks_(checks) {}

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
    [[nodiscard]] Task<Result<std::unique_ptr<Stream>>> connect_expecting(
        Endpoint to, TlsIdentity tls, std::string server_name, Instant deadline
    ) override;
    [[nodiscard]] Task<Status> handshake_under(
        Stream& accepted, ClientRules rules, Instant deadline
    ) override;
    [[nodiscard]] bool has_spoken(const Stream& accepted) override;
    [[nodiscard]] std::vector<Authority> authorities_of(const Stream& stream) override;
    [[nodiscard]] Result<std::vector<Authority>> authorities_in(const TlsIdentity& tls) override;
    [[nodiscard]] std::optional<CertificateValidity> validity_of(const Stream& stream) override;

 private:
    Shards& shards_;
    Network& network_;
    Resolver& resolver_;
    PeerChecks& checks_;
};

}  // namespace sealane::runtime
