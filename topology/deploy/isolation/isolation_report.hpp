#pragma once
// The result of `sealane domain check`: what became of each attempt, the verdict, and both as text
// and JSON.

#include <boost/json/object.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace sealane::topology {

enum class IsolationResult : std::uint8_t {
    kRefused,    // the right server said no
    kAllowed,    // a link port admits a peer to its own links, and to no others
    kAccepted,   // a hole in the boundary
    kBehindNat,  // unreachable, as the topology says
    kUnreachable,
    kUnknown,  // something answered, but neither accepted nor refused the credential
    kNotTried,
};

// One credential at one listener or link port.
struct IsolationAttempt {
    std::string from_domain;  // empty for a plaintext listener, which is tried without a credential
    std::string credential;   // "operator"
    std::string to_domain;
    std::string target;  // "korea-1 listener tls", "mirror-korea link port"
    std::string address;
    IsolationResult result = IsolationResult::kNotTried;
    std::string detail = {};
};

enum class IsolationVerdict : std::uint8_t { kIsolated, kNotIsolated, kIncomplete };

// kIsolated needs at least one refusal, and an answer to every attempt.
[[nodiscard]] IsolationVerdict isolation_verdict(const std::vector<IsolationAttempt>& attempts);
[[nodiscard]] std::string isolation_text(const std::vector<IsolationAttempt>& attempts);
[[nodiscard]] boost::json::object isolation_json(const std::vector<IsolationAttempt>& attempts);

}  // namespace sealane::topology
