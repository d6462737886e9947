#pragma once
// PeerChecks: what a program can demand of a TLS peer beyond a trusted CA, and what it can learn
// about that CA. The Network of every World is one; it is apart because few ask for it.

#include "common/runtime/network.hpp"

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::runtime {

class World;

// A certificate authority (CA).
struct Authority {
    std::string subject;          // RFC 2253: "CN=seoul authority,O=seoul"
    std::string key_fingerprint;  // stays the same when the CA's certificate is renewed
};

struct CertificateValidity {
    WallTime not_before;
    WallTime not_after;
};

// How a listener judges client certificates, in addition to its TlsIdentity.
struct ClientRules {
    std::string refused_principal = {};        // refused although its CA is trusted
    bool accepts_server_certificates = false;  // the extended key usage may lack clientAuth
};

class PeerChecks {
 public:
    virtual ~PeerChecks() = default;
    // Like Network::connect, but the server's certificate must name `server_name` instead of the
    // host of `to`. That name is also sent as SNI.
    [[nodiscard]] virtual Task<Result<std::unique_ptr<Stream>>> connect_expecting(
        Endpoint to, TlsIdentity tls, std::string server_name, Instant deadline
    ) = 0;
    // Like Network::handshake. A client that breaks a rule gets a TLS alert.
    [[nodiscard]] virtual Task<Status> handshake_under(
        Stream& accepted, ClientRules rules, Instant deadline
    ) = 0;
    // Whether the first bytes of the peer's TLS handshake have been read.
    [[nodiscard]] virtual bool has_spoken(const Stream& accepted) = 0;
    // The CAs through which the peer's certificate was verified, from its issuer to the trust
    // anchor. Empty if the peer presented no certificate.
    [[nodiscard]] virtual std::vector<Authority> authorities_of(const Stream& stream) = 0;
    // The CAs that `tls.ca_file` holds now.
    [[nodiscard]] virtual Result<std::vector<Authority>> authorities_in(const TlsIdentity& tls) = 0;
    // Returns nothing if the peer presented no certificate.
    [[nodiscard]] virtual std::optional<CertificateValidity> validity_of(const Stream& stream) = 0;
};

[[nodiscard]] PeerChecks& peer_checks_of(World& world);

// kTlsFailed also covers a server that we do not trust, and a peer that does not speak TLS. These
// words mark the one case in which the peer has judged our certificate and sent an alert.
inline constexpr std::string_view kRefusedByPeer = "the peer refused ";
[[nodiscard]] inline bool is_refusal_by_peer(const Error& error) {
    return error.code() == ErrorCode::kTlsFailed && error.detail().contains(kRefusedByPeer);
}

}  // namespace sealane::runtime
