#include "topology/links/link_rpo.hpp"

#include "common/client/list_offsets.hpp"
#include "common/config/scalar.hpp"
#include "topology/base/text_format.hpp"
#include "topology/links/link_lag.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

constexpr Duration kSecondLook = 1s;

}  // namespace

runtime::Task<void> measure_rpo(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
) {
    const auto source = pool.get(link.from.value);
    const auto target = pool.get(link.to.value);
    if (!link.objectives.rpo || !source || !target) co_return;
    const WallTime due{pool.world().wall().ms - to_ms(*link.objectives.rpo)};
    std::map<TopicPartition, client::StartAt> places;
    for (const LinkPartitionStatus& one : status.partitions)
        if (one.lag() > 0) places.emplace(one.source, client::StartAt::time(due));
    const auto recent = co_await client::list_offsets(**source, std::move(places), false, deadline);
    std::map<TopicPartition, Offset> overdue_below;
    for (const LinkPartitionStatus& one : status.partitions) {
        const auto found = recent.find(one.source);
        if (found == recent.end() || !found->second) continue;
        const Offset first_recent = found->second->offset;
        const Offset end =
            first_recent == kNoOffset ? one.source_end : std::min(first_recent, one.source_end);
        if (one.next < end) overdue_below.emplace(one.source, end);
    }
    if (overdue_below.empty()) co_return;
    co_await pool.world().sleep(kSecondLook);
    auto topics = co_await carried_topics(**source, link, deadline);
    if (!topics) co_return;
    const auto later =
        co_await read_partitions(**source, **target, link, *std::move(topics), status, deadline);
    const auto is_overdue = [&overdue_below](const LinkPartitionStatus& one) {
        const auto found = overdue_below.find(one.source);
        return found != overdue_below.end() && one.next < found->second;
    };
    if (later && std::ranges::any_of(*later, is_overdue))
        status.lag_ms = to_ms(*link.objectives.rpo + kSecondLook);
}

}  // namespace sealane::topology
