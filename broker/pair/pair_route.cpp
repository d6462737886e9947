#include "broker/pair/pair_route.hpp"

namespace sealane::broker {
namespace {

bool is_far_standby(const PairFacts& facts) {
    return facts.far && facts.far->own.side == failover::FarSide::kFar;
}

bool hears_partner(const PairFacts& facts) {
    return facts.other && facts.other_age <= kPairViewTimeout;
}

bool hears_across(const PairFacts& facts) {
    return facts.far && facts.far->across && facts.far->across->age <= kPairViewTimeout;
}

bool partner_is_writer(const PairFacts& facts) {
    return facts.far ? facts.far->partner_is_writer : facts.other->is_primary;
}

}  // namespace

bool is_current_primary(const PairFacts& facts) {
    if (is_far_standby(facts)) return facts.own.is_primary;
    return failover::primary_of(facts.own, facts.other) == failover::Primary::kFirst;
}

bool is_writer(const PairFacts& facts) {
    return is_current_primary(facts) &&
           (!facts.far || failover::may_write(facts.far->own, facts.far->latest));
}

bool writer_is_across(const PairFacts& facts) {
    return facts.far && failover::side_of_turn(facts.far->latest) != facts.far->own.side;
}

PairRoute route_of(const PairFacts& facts) {
    if (is_writer(facts)) {
        if (!facts.is_confirmed || (facts.far && facts.far->awaits_view)) return PairRoute::kWait;
        return facts.has_lease ? PairRoute::kServe : PairRoute::kClose;
    }
    if (writer_is_across(facts)) {
        if (!hears_across(facts)) return PairRoute::kClose;
        return facts.far->across->is_writer ? PairRoute::kRedirect : PairRoute::kWait;
    }
    // This cluster is handing over or taking over on the far link.
    if (is_far_standby(facts) || is_current_primary(facts)) return PairRoute::kWait;
    if (!hears_partner(facts)) return PairRoute::kClose;
    return partner_is_writer(facts) ? PairRoute::kRedirect : PairRoute::kWait;
}

PairRoute route_without_far_standby(PairFacts facts) {
    if (!is_far_standby(facts)) facts.far.reset();
    return route_of(facts);
}

bool hears_other_cluster(const PairFacts& facts) {
    return is_far_standby(facts) ? hears_across(facts) : hears_partner(facts);
}

bool lists_standby(const PairFacts& facts) {
    return facts.other && !partner_is_writer(facts) && !facts.other_certificate_is_invalid &&
           facts.other_age <= kSilentStandbyListed;
}

bool lists_standby_across(const PairFacts& facts) {
    if (!facts.far || !facts.far->across) return false;
    const FarViewFacts& across = *facts.far->across;
    return !across.is_writer && !across.certificate_is_invalid &&
           across.age <= kSilentStandbyListed;
}

}  // namespace sealane::broker
