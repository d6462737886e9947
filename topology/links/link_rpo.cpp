#include "topology/links/link_rpo.hpp"

#include "common/client/list_offsets.hpp"
#include "topology/links/link_lag.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

constexpr Duration kSecondLook = 1s;

}  // namespace

runtime::Task<Result<std::optional<std::int64_t>>> measure_overdue_lag(PartRequest request) {
    const Link& link = request.link;
    const LinkStatus& status = request.status;
    client::ClusterClient& source = request.source();
    client::ClusterClient& target = request.target();
    const Instant deadline = request.deadline;
    const WallTime due{source.world().wall().ms - to_ms(*link.objectives.rpo)};
    std::map<TopicPartition, client::StartAt> places;
    for (const LinkPartitionStatus& one : status.partitions)
        if (one.lag() > 0) places.emplace(one.source, client::StartAt::time(due));
    const auto recent = co_await client::list_offsets(source, std::move(places), false, deadline);
    std::map<TopicPartition, Offset> overdue_below;
    for (const LinkPartitionStatus& one : status.partitions) {
        const auto found = recent.find(one.source);
        if (found == recent.end()) continue;
        if (!found->second) co_return fail(found->second.error());
        const Offset first_recent = found->second->offset;
        const Offset end =
            first_recent == kNoOffset ? one.source_end : std::min(first_recent, one.source_end);
        if (one.next < end) overdue_below.emplace(one.source, end);
    }
    if (overdue_below.empty()) co_return std::nullopt;
    co_await source.world().sleep(kSecondLook);
    SEALANE_CO_TRY(auto topics, co_await carried_topics(source, link, deadline));
    SEALANE_CO_TRY(
        const auto later,
        co_await read_partitions(source, target, link, std::move(topics), status, deadline)
    );
    const auto is_overdue = [&overdue_below](const LinkPartitionStatus& one) {
        const auto found = overdue_below.find(one.source);
        return found != overdue_below.end() && one.next < found->second;
    };
    if (std::ranges::none_of(later, is_overdue)) co_return std::nullopt;
    co_return to_ms(*link.objectives.rpo + kSecondLook);
}

}  // namespace sealane::topology
