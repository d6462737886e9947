#include "topology/recovery/left_behind.hpp"

#include "common/link/fenced_ends.hpp"
#include "topology/recovery/record_stream.hpp"
#include "topology/recovery/salvage.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kFencedLogsRest = 3s;

// The target aborts a transaction whose commit marker it never got, so the records of that
// transaction are lost although they were replicated.
Task<Result<std::int64_t>> count_aborted_at_target(
    client::ClusterClient& source, const SalvagePart& part, Instant deadline
) {
    if (part.unended.empty()) co_return 0;
    RecordStream records(
        source, part.partition, part.begin(), part.from, client::Isolation::kReadCommitted
    );
    std::int64_t count = 0;
    auto next = co_await records.next(deadline);
    for (; next && *next; next = co_await records.next(deadline))
        if (part.holds(**next)) ++count;
    co_await records.stop();
    if (!next) co_return fail(next.error());
    co_return count;
}

Task<Result<std::int64_t>> count_at_fenced_source(
    ClusterPool& pool, const Link& link, const FenceOutcome& fence, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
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
    SEALANE_CO_TRY(
        const auto parts,
        co_await find_salvage(*source, *target, status.ends, status.bound, deadline)
    );
    std::int64_t records = status.fence->records;
    for (const SalvagePart& part : parts) {
        SEALANE_CO_TRY(
            const auto aborted, co_await count_aborted_at_target(*source, part, deadline)
        );
        records += aborted;
    }
    co_return records;
}

}  // namespace

Task<std::optional<std::int64_t>> count_left_behind(
    ClusterPool& pool, const Link& link, const FenceOutcome& fence, Instant deadline
) {
    const auto count = co_await count_at_fenced_source(pool, link, fence, deadline);
    co_return count ? std::optional(*count) : std::nullopt;
}

}  // namespace sealane::topology
