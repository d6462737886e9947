#include "broker/pair/pair_gate.hpp"

namespace sealane::broker {
namespace {

bool asks_for_addresses(kafka::ApiKey key) {
    return key == kafka::ApiKey::kMetadata || key == kafka::ApiKey::kFindCoordinator ||
           key == kafka::ApiKey::kDescribeCluster;
}

}  // namespace

PairAdmission admission_to(Pair& pair) {
    const PairFacts facts = pair.facts();
    const bool serves = route_of(facts) == PairRoute::kServe;
    // A Java client resets its backoff at each connection that becomes usable. It would keep asking
    // a broker that accepts it and then closes on Metadata, which suits only a standby.
    const bool is_deposed = facts.own.is_primary && route_of(facts) == PairRoute::kClose;
    return {
        .shakes_hands = serves || (!is_deposed && !pair.certificate().is_invalid()),
        .reports_failed_logins = serves,
        .opens_second_addresses = serves && !hears_other_cluster(facts),
    };
}

bool is_turned_away(Pair& pair, const RequestContext& context) {
    const kafka::ApiKey key{context.api_key};
    if (key == kafka::ApiKey::kApiVersions) return false;
    // The client meant a broker of the other cluster. If this is an old primary that has not been
    // fenced yet, it must not take the records of clients that have followed the failover.
    if (context.pair->is_second_address && !asks_for_addresses(key)) return true;
    if (!context.pair->acls) return false;
    // A standby with outdated ACLs might deny what the primary allows.
    const PairFacts facts = pair.facts();
    return !is_writer(facts) &&
           (route_of(facts) == PairRoute::kClose || !pair.identities().match_primary());
}

}  // namespace sealane::broker
