#include "topology/links/link_lease.hpp"

#include "common/runtime/at_once.hpp"
#include "topology/base/text_format.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/model/reverse_link.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

std::string left_text(std::int32_t left_ms, const std::string& voter) {
    return (left_ms == 0 ? "none" : std::to_string((left_ms + 999) / 1000) + " s") + " from " +
           voter;
}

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
    const std::string& from = link.from.value;
    const std::string& to = link.to.value;
    const std::string unknown = "the lease of " + from + " is unknown";
    if (pool.silent(from) != nullptr) co_return LeaseStatus{"unknown", unknown};
    const auto held = co_await least_lease(pool, link, deadline);
    if (!held) co_return LeaseStatus{"unknown", unknown + ": " + held.error().to_string()};
    if (held->terms.lease_ms == 0)
        co_return LeaseStatus{
            "waived", from + " accepts writes without a lease until its mirror gets one from " + to
        };
    if (held->alone) {
        std::string words = from + " accepts writes without a lease until " + to + " has rejoined";
        const Link* const moved = reverse_link(pool.topology(), link);
        if (moved == nullptr) co_return LeaseStatus{"alone", std::move(words)};
        const SuggestedCommand rejoin{"link rejoin", {moved->name.value}};
        co_return LeaseStatus{
            .state = "alone", .words = words + ": " + rejoin.text(), .remedy = rejoin
        };
    }
    const SuggestedCommand waive{"link waive", {link.name.value}};
    const bool has_expired = held->target_left_ms == 0 && held->witness_left_ms == 0;
    if (has_expired && co_await has_unheard_takeover(pool, link, deadline))
        co_return LeaseStatus{"expired", unheard_takeover_text(link)};
    if (has_expired)
        co_return LeaseStatus{
            .state = "expired",
            .words = "the lease of " + from + " has run out: its clients cannot write. If " + to +
                     " is off: " + waive.text(),
            .remedy = waive
        };
    std::string words = "lease of " + from + ": " + left_text(held->target_left_ms, to);
    if (link.witness)
        words += ", " + left_text(held->witness_left_ms, "witness " + link.witness->value);
    co_return LeaseStatus{"held", std::move(words), held->target_left_ms, held->witness_left_ms};
}

}  // namespace sealane::topology
