#include "broker/failover/recent_failover.hpp"

#include "common/config/name_scope.hpp"

namespace sealane::broker {

std::optional<Offset> end_at_recent_failover(
    const LinkTable& links, const TopicPartition& partition, WallTime now
) {
    constexpr Duration kFailoverIsRecentFor = 24h;
    for (const auto& [name, link] : links.links()) {
        if (link.kind != kafka::kReplicaLink || !kafka::has_opened(link.state) || link.lossless ||
            now.ms - link.promoted_at_ms >= to_ms(kFailoverIsRecentFor) ||
            !config::scope_covers(link.scope, partition.topic))
            continue;
        for (const kafka::MirrorLinkEnd& end : link.ends)
            if (end.topic == partition.topic && end.partition_index == partition.partition)
                return end.end_offset;
        return Offset(0);
    }
    return std::nullopt;
}

}  // namespace sealane::broker
