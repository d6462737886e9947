#include "broker/pair/pair_route.hpp"

namespace sealane::broker {

bool is_current_primary(const PairFacts& facts) {
    return failover::primary_of(facts.own, facts.other) == failover::Primary::kFirst;
}

PairRoute route_of(const PairFacts& facts) {
    if (is_current_primary(facts)) {
        if (!facts.is_confirmed) return PairRoute::kWait;
        return facts.has_lease ? PairRoute::kServe : PairRoute::kClose;
    }
    if (!facts.other || facts.other_age > kPairViewTimeout) return PairRoute::kClose;
    return facts.other->is_primary ? PairRoute::kRedirect : PairRoute::kWait;
}

bool lists_standby(const PairFacts& facts) {
    return facts.other && !facts.other->is_primary && !facts.other_certificate_is_invalid &&
           facts.other_age <= kSilentStandbyListed;
}

}  // namespace sealane::broker
