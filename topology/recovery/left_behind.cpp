#include "topology/recovery/left_behind.hpp"

#include "common/link/fenced_ends.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kFencedLogsRest = 3s;

Task<Result<LossCount>> count_at_fenced_source(
    ClusterPool& pool, const Link& link, const FenceOutcome& fence, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    SEALANE_CO_TRY(const LinkStatus state, co_await link_state(pool, link, deadline));
    // A leader that has not heard of the fence yet still acknowledges records.
    client::FencedTopics fenced{
        link.name.value, state.authority_epoch, fence.topics.empty() ? state.bound : fence.topics
    };
    const Instant limit = std::min(deadline, pool.world().now() + kFencedLogsRest);
    SEALANE_CO_CHECK(co_await client::fenced_ends(*source, std::move(fenced), limit));
    const LinkStatus status = co_await link_status(pool, link, deadline);
    if (!status.fence || !status.fence->holds || !status.lag_is_known)
        co_return fail(ErrorCode::kBusy, status.cause);
    co_return status.fence->lost;
}

}  // namespace

Task<std::optional<LossCount>> count_left_behind(
    ClusterPool& pool, const Link& link, const FenceOutcome& fence, Instant deadline
) {
    const auto count = co_await count_at_fenced_source(pool, link, fence, deadline);
    co_return count && count->is_bounded ? std::optional(*count) : std::nullopt;
}

}  // namespace sealane::topology
