#pragma once
// Sends AlterMirrorLink requests.

#include "common/client/cluster_client.hpp"

namespace sealane::kafka {
struct AlterMirrorLinkRequest;
struct AlterMirrorLinkResponse;
}  // namespace sealane::kafka

namespace sealane::client {

[[nodiscard]] bool is_transient_for_order(ErrorCode code);

// Repeats the request if the controller changes meanwhile. A refusal is an error.
[[nodiscard]] runtime::Task<Result<kafka::AlterMirrorLinkResponse>> send_link_order(
    ClusterClient& cluster, kafka::AlterMirrorLinkRequest request, Instant deadline
);

}  // namespace sealane::client
