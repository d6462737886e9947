#include "topology/links/link_release.hpp"

#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/link/leases.hpp"
#include "topology/base/suggested_command.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

Task<Status> check_pair_is_removed(
    client::ClusterClient& cluster, std::string link, Instant deadline
) {
    // Without a round or a state, these operations only read the state at the link's source and at
    // its target. A link whose records are unreadable must be releasable.
    std::string pair;
    for (const std::int8_t operation : {kafka::kSyncRound, kafka::kSyncRecord}) {
        const auto stored =
            co_await client::alter_lease(cluster, client::lease_order(link, operation), deadline);
        if (stored && stored->sync_state.is_on()) pair = stored->sync_state.terms.pair;
    }
    if (pair.empty()) co_return Status{};
    const auto served = co_await cluster.send_any(kafka::DescribePairRequest{pair}, deadline);
    const ErrorCode code = served ? served->error_code : served.error().code();
    if (code == ErrorCode::kUnsupportedVersion || code == ErrorCode::kResourceNotFound)
        co_return Status{};
    if (!served) co_return fail(served.error());
    co_return fail(
        ErrorCode::kPolicyViolation,
        "link " + link + " belongs to the synchronous pair " + pair +
            ", whose failover could lose records after a release. Nothing was changed. Remove the "
            "pair from the topology first. If its standby is off and writes have stopped, run: " +
            SuggestedCommand{"pair waive", {pair}}.text()
    );
}

}  // namespace

Task<Status> release_removed_link(
    client::ClusterClient& cluster, std::string link, Instant deadline
) {
    SEALANE_CO_CHECK(co_await check_pair_is_removed(cluster, link, deadline));
    kafka::AlterMirrorLinkRequest request;
    request.link_name = std::move(link);
    request.operation = kafka::kLinkRelease;
    SEALANE_CO_TRY(const auto response, co_await cluster.send_any(std::move(request), deadline));
    if (response.error_code == ErrorCode::kNone) co_return Status{};
    co_return fail(response.error_code, response.error_message.value_or(""));
}

}  // namespace sealane::topology
