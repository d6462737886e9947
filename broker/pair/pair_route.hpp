#pragma once
// Decides what a broker does with the clients of its pair listener.
//
// A  Clients are served only by the primary, and hear of leaders only from the primary's view.
// B  A broker that may be out of date closes the connection. Clients prefer a connection that is
//    open, so an outdated response could keep them from a healthy primary.

#include "common/base/time.hpp"
#include "common/failover/primary.hpp"
#include "common/kafka/messages/pair.hpp"

#include <optional>

namespace sealane::broker {

// The other cluster's view arrives every second.
inline constexpr Duration kPairViewTimeout = 3s;
// A listed broker that is down slows clients, and one that is not listed cannot be found by those
// that never bootstrap again. An outage of the link often precedes the loss of the primary.
inline constexpr Duration kSilentStandbyListed = std::chrono::minutes(5);

enum class PairRoute : std::int8_t {
    kServe = kafka::kPairServes,
    kRedirect = kafka::kPairRedirects,
    kWait = kafka::kPairWaits,
    kClose = kafka::kPairCloses,
};

using PairRole = failover::Standing;

struct PairFacts {
    PairRole own;
    // False after a start, until the broker can rule out a failover while it was down.
    bool is_confirmed = false;
    bool has_lease = true;
    std::optional<PairRole> other;  // from the last view, however old
    Duration other_age{0};
    bool other_certificate_is_invalid = false;
};

// Whether this cluster is the primary, and has not heard that the other one took over.
[[nodiscard]] bool is_current_primary(const PairFacts& facts);
[[nodiscard]] PairRoute route_of(const PairFacts& facts);
// Whether the primary lists the other cluster's brokers beside its own. It never lists an old
// primary, which would tell clients to stay there, nor a standby whose certificate they would
// refuse.
[[nodiscard]] bool lists_standby(const PairFacts& facts);

}  // namespace sealane::broker
