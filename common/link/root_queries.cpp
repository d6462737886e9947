#include "common/link/root_queries.hpp"

#include "common/kafka/messages/mirror_renewal.hpp"
#include "common/link/leader_retry.hpp"

#include <algorithm>

namespace sealane::client {

runtime::Task<Result<kafka::MirrorRootsResponse>> request_roots_at(
    ClusterClient& cluster, BrokerId broker, kafka::MirrorRootsRequest request, Instant deadline
) {
    const TopicPartition partition{request.topic_name, request.partition_index};
    auto response = co_await cluster.send_to(broker, Lane::kControl, request, deadline);
    if (!response || response->error_code == ErrorCode::kNone ||
        response->error_code == ErrorCode::kUnsupportedVersion)
        co_return response;
    co_return fail(response->error_code, "reading the origins of " + partition.to_string());
}

runtime::Task<Result<kafka::MirrorRootsResponse>> request_roots(
    ClusterClient& cluster, kafka::MirrorRootsRequest request, Instant deadline
) {
    const TopicPartition partition{request.topic_name, request.partition_index};
    co_return co_await retry_at_leader(cluster, partition, deadline, [&](Leader leader) {
        return request_roots_at(cluster, leader.broker, request, deadline);
    });
}

runtime::Task<Result<std::vector<kafka::RootState>>> read_root_states(
    ClusterClient& cluster, TopicPartition partition, Instant deadline
) {
    const kafka::MirrorRootsRequest request{partition.topic, partition.partition, true};
    auto response = co_await request_roots(cluster, request, deadline);
    if (response) co_return std::move(response->roots);
    if (response.error().code() != ErrorCode::kUnsupportedVersion) co_return fail(response.error());
    co_return std::vector<kafka::RootState>{};
}

std::string cluster_id_of(const kafka::MirrorOrigin& origin) {
    return origin.cluster_id.substr(0, origin.cluster_id.find(kafka::kRetiredOrigin));
}

bool is_root_retained(const kafka::RootState& root, Offset log_start) {
    return std::ranges::any_of(root.paths, [log_start](const kafka::RootPath& path) {
        return path.target_end > log_start;
    });
}

bool has_relayed(const std::vector<kafka::RootState>& roots, const kafka::MirrorOrigin& source) {
    return std::ranges::any_of(roots, [&source](const kafka::RootState& root) {
        return root.origin != source &&
               std::ranges::count(root.paths, source, &kafka::RootPath::source) > 0;
    });
}

}  // namespace sealane::client
