#include "topology/links/record_origins.hpp"

#include "common/kafka/messages/mirror.hpp"
#include "common/link/root_queries.hpp"
#include "common/link/stored_progress.hpp"

#include <algorithm>

namespace sealane::topology {

using runtime::Task;

std::string RecordOrigin::to_string() const {
    return site + "/" + partition.to_string() + "@" + std::to_string(offset.value);
}

boost::json::object RecordOrigin::json() const {
    return {
        {"site", site},
        {"cluster_id", cluster_id},
        {"topic", partition.topic},
        {"partition", partition.partition.value},
        {"offset", offset.value}
    };
}

Task<SiteNames> read_site_names(client::ClusterClient& cluster, Instant deadline) {
    SiteNames names;
    const auto registered = co_await cluster.send_any(kafka::MirrorLinksRequest{}, deadline);
    if (!registered) co_return names;
    std::set<std::string> links;
    for (const auto& link : registered->links) links.insert(link.name);
    const auto stored = co_await client::read_progress(cluster, std::move(links), deadline);
    if (!stored) co_return names;
    for (const auto& [link, progress] : *stored)
        for (const kafka::RouteProgress& route : progress.routes)
            for (const auto& hop : route.hops) names.emplace(hop.cluster_id, hop.cluster);
    co_return names;
}

Task<Result<RecordOrigins::Window>> RecordOrigins::read_window(
    TopicPartition partition, Offset from, Instant deadline
) {
    kafka::MirrorRootsRequest request{partition.topic, partition.partition};
    request.ranges_from = from;
    request.max_ranges = 1000;
    while (true) {
        auto response = co_await client::request_roots(cluster_, request, deadline);
        if (response && from < response->log_start_offset)
            co_return fail(ErrorCode::kOffsetOutOfRange, "the record has expired meanwhile");
        // A new leader's high watermark may be behind for a moment.
        if (response && from >= response->high_watermark)
            response = fail(ErrorCode::kLeaderNotAvailable, partition.to_string());
        if (response) {
            auto& ranges = response->ranges;
            const Offset end = ranges.empty() ? response->high_watermark
                                              : ranges.back().target_base + ranges.back().count;
            co_return Window{from, end, std::move(ranges)};
        }
        if (!is_retriable(response.error().code()) || cluster_.world().now() >= deadline ||
            !co_await cluster_.pause(100ms))
            co_return fail(response.error());
    }
}

Task<Result<std::optional<RecordOrigin>>> RecordOrigins::find(
    TopicPartition partition, Offset offset, Instant deadline
) {
    Window& window = windows_[partition];
    if (offset < window.from || offset >= window.end) {
        SEALANE_CO_TRY(window, co_await read_window(partition, offset, deadline));
    }
    const auto range =
        std::ranges::partition_point(window.ranges, [offset](const kafka::RootRange& one) {
            return one.target_base + one.count <= offset;
        });
    if (range == window.ranges.end() || offset < range->target_base) co_return std::nullopt;
    const std::string id = client::cluster_id_of(range->root);
    if (!names_.contains(id) && cluster_.world().now() >= next_names_) {
        next_names_ = cluster_.world().now() + 10s;
        names_.merge(co_await read_site_names(cluster_, deadline));
    }
    co_return RecordOrigin{
        names_.contains(id) ? names_.at(id) : id,
        id,
        {range->root.topic_name, range->root.partition_index},
        range->root_base + (offset - range->target_base)
    };
}

}  // namespace sealane::topology
