#pragma once
// ConnectFailures: which advertised addresses keep failing although their cluster answers. A core.

#include "common/base/time.hpp"
#include "common/runtime/network.hpp"

#include <map>
#include <optional>

namespace sealane::client {

struct FailingAddress {
    runtime::Endpoint address;
    Instant since;  // when the first of the failed attempts began
    Instant until;  // when the last one ended
    Error error;    // of the last attempt
};

class ConnectFailures {
 public:
    // An address that has not been tried for `lapse` is not needed any more, and is forgotten.
    explicit ConnectFailures(Duration lapse) : lapse_(lapse) {}

    void note(FailingAddress attempt);
    void forget(const runtime::Endpoint& address) { failing_.erase(address); }
    void forget_all() { failing_.clear(); }
    // An address that leads to another cluster, or else the one that has been failing the longest.
    [[nodiscard]] std::optional<FailingAddress> worst(Instant now) const;

 private:
    Duration lapse_;
    std::map<runtime::Endpoint, FailingAddress> failing_;
};

}  // namespace sealane::client
