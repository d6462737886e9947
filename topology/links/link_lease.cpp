#include "topology/links/link_lease.hpp"

#include "common/runtime/at_once.hpp"
#include "topology/judge/link_judge.hpp"
#include "topology/links/surveyor.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

}  // namespace

Task<Result<kafka::MirrorLeaseResponse>> least_lease(
    ClusterPool& pool, const Link& link, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    SEALANE_CO_CHECK(co_await source->refresh({}, deadline));
    const Instant limit = std::min(deadline, pool.world().now() + kHolderPatience);
    Result<kafka::MirrorLeaseResponse> least =
        fail(ErrorCode::kNetworkException, "no broker answers");
    Status all_heed{};
    const auto ask = [&](BrokerId broker) -> Task<void> {
        kafka::MirrorLeaseRequest question;
        question.link_name = link.name.value;
        const auto held = co_await source->send_to(broker, client::Lane::kControl, question, limit);
        if (!held && held.error().code() == ErrorCode::kUnsupportedVersion)
            all_heed = fail(
                ErrorCode::kUnsupportedVersion,
                "broker " + std::to_string(broker.value) + " is too old for leases"
            );
        if (!held) co_return;
        if (!least) least = held;
        least->alone = least->alone || held->alone;
        least->terms.lease_ms = std::min(least->terms.lease_ms, held->terms.lease_ms);
        least->target_left_ms = std::min(least->target_left_ms, held->target_left_ms);
        least->witness_left_ms = std::min(least->witness_left_ms, held->witness_left_ms);
    };
    co_await runtime::for_each_at_once<BrokerId>(
        pool.world(), source->metadata().broker_ids(), ask
    );
    SEALANE_CO_CHECK(all_heed);
    co_return least;
}

Task<LeaseStatus> lease_status(ClusterPool& pool, const Link& link, Instant deadline) {
    LeaseStatus lease;
    const auto judge = [&](Inquiry& inquiry) { lease = judge_source_lease(inquiry, link); };
    co_await inquire(pool, link, judge, deadline);
    co_return lease;
}

}  // namespace sealane::topology
