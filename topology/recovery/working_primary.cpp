#include "topology/recovery/working_primary.hpp"

#include "common/kafka/messages/pair.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/links/link_lease.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/lease.hpp"

namespace sealane::topology {

namespace {

using runtime::Task;

constexpr ResponseTimeout kServesWithin{10s};
constexpr ResponseTimeout kStartsServingWithin{35s};
constexpr std::string_view kAwaitsOtherCluster =
    "its clients wait until it has heard the other cluster";
constexpr Duration kLookAtPrimaryEvery = 250ms;

// Returns an empty text if the link's target serves clients.
Task<std::string> why_not_serving(ClusterPool& pool, const Link& link, Instant deadline) {
    std::string why;
    const Link* const outward = reverse_link(pool.topology(), link);
    if (!link.common_pair().empty()) {
        const auto cluster = pool.get(link.to.value);
        if (!cluster) co_return cluster.error().to_string();
        const auto pair =
            co_await (*cluster)->send_any(kafka::DescribePairRequest{link.common_pair()}, deadline);
        const ErrorCode error = pair ? pair->error_code : pair.error().code();
        if (error != ErrorCode::kNone)
            co_return "its pair listener does not respond: " + std::string(name_of(error));
        if (pair->is_rebuilt || pair->awaits_takeover) co_return "it has lost the pair's data";
        // A broker that has just started waits for the other cluster for a limited time.
        const bool is_starting = pair->route == kafka::kPairWaits && pair->other_view_age_ms < 0;
        // A new near primary keeps sending clients to a far standby that has taken over.
        if ((link.pair.empty() ? pair->far.route : pair->route) == kafka::kPairServes) co_return "";
        if (is_starting && outward != nullptr && !link.pair.empty())
            if (const Status has = co_await check_has_pairs_data(pool, *outward, deadline); !has)
                co_return has.error().detail();
        if (is_starting) co_return std::string(kAwaitsOtherCluster);
        why = "it turns the pair's clients away; see: " + SuggestedCommand{"status"}.text();
    }
    if (outward == nullptr || !outward->lease) co_return why;
    const LeaseStatus lease = co_await lease_status(pool, *outward, deadline);
    co_return lease.state == "expired" ? lease.words : why;
}

}  // namespace

Task<Status> check_working_primary(ClusterPool& pool, const Link& link) {
    runtime::World& world = pool.world();
    const Instant began = world.now();
    while (true) {
        const std::string why = co_await why_not_serving(pool, link, world.now() + kServesWithin);
        if (why.empty()) co_return Status{};
        if (world.now() - began >=
            Duration(why == kAwaitsOtherCluster ? kStartsServingWithin : kServesWithin))
            co_return fail(
                ErrorCode::kPolicyViolation, link.to.value + " is not a working primary: " + why
            );
        co_await world.sleep(kLookAtPrimaryEvery);
    }
}

}  // namespace sealane::topology
