#pragma once
// Decides what a broker does with the clients of its pair listener.
//
// A  Clients are served only by the primary, and hear of leaders only from the primary's view.
// B  A broker that may be out of date closes the connection. Clients prefer a connection that is
//    open, so an outdated response could keep them from a healthy primary.

#include "common/base/time.hpp"
#include "common/failover/far_role.hpp"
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

// The last view from the other side of the far link: the far standby's at a near cluster, and the
// near primary's at the far standby.
struct FarViewFacts {
    bool is_writer = false;
    Duration age{0};
    bool certificate_is_invalid = false;
};

struct FarFacts {
    failover::FarRole own;
    AuthorityEpoch latest;  // the highest turn of this cluster and of the views
    std::optional<FarViewFacts> across = std::nullopt;
    bool partner_is_writer = false;  // as its view says, or would say if it knew the far standby
    bool awaits_view = false;        // the broker has just started, and expects one in a moment
};

struct PairFacts {
    PairRole own;  // between the near clusters; a far standby is a primary while it is open
    // False after a start, until the broker can rule out a failover while it was down.
    bool is_confirmed = false;
    bool has_lease = true;
    // The near partner, from its last view, however old. A far standby has none.
    std::optional<PairRole> other;
    Duration other_age{0};
    bool other_certificate_is_invalid = false;
    std::optional<FarFacts> far = std::nullopt;
};

// Whether this cluster is the primary, and has not heard that its partner took over.
[[nodiscard]] bool is_current_primary(const PairFacts& facts);
// Whether it is that among all members, so that its brokers serve clients once they are sure of it.
[[nodiscard]] bool is_writer(const PairFacts& facts);
// Whether the latest turn belongs to the other side of the far link.
[[nodiscard]] bool writer_is_across(const PairFacts& facts);
[[nodiscard]] PairRoute route_of(const PairFacts& facts);
// Leases and synchronous replication continue between the near clusters, whichever member
// is the writer.
[[nodiscard]] PairRoute route_without_far_standby(PairFacts facts);
// Whether a view that is not outdated has come from the partner, or at a far standby from the pair.
[[nodiscard]] bool hears_other_cluster(const PairFacts& facts);
// Whether clients are told of the partner's brokers, or of those across the far link, as a
// standby's. An old writer is never listed, because it would tell clients to stay there, nor a
// standby whose certificate they would refuse.
[[nodiscard]] bool lists_standby(const PairFacts& facts);
[[nodiscard]] bool lists_standby_across(const PairFacts& facts);

}  // namespace sealane::broker
