#include "common/link/root_queries.hpp"

namespace sealane::client {

runtime::Task<Result<kafka::MirrorRootsResponse>> request_roots(
    ClusterClient& cluster, kafka::MirrorRootsRequest request, Instant deadline
) {
    const TopicPartition partition{request.topic_name, request.partition_index};
    SEALANE_CO_TRY(const Leader leader, co_await cluster.leader(partition, deadline));
    auto response = co_await cluster.send_to(leader.broker, Lane::kControl, request, deadline);
    const ErrorCode code = response ? response->error_code : response.error().code();
    if (code == ErrorCode::kNone || code == ErrorCode::kUnsupportedVersion) co_return response;
    cluster.leader_changed(partition);
    if (!response) co_return response;
    co_return fail(code, "reading the origins of " + partition.to_string());
}

}  // namespace sealane::client
