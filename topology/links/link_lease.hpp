#pragma once
// The lease of the source of a link with `on_isolation: stop`.

#include "common/kafka/messages/mirror_lease.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

// How long least_lease() waits for a broker.
inline constexpr ResponseTimeout kHolderPatience{2s};

// The shortest lease of all brokers of the source that answer.
[[nodiscard]] runtime::Task<Result<kafka::MirrorLeaseResponse>> least_lease(
    ClusterPool& pool, const Link& link, Instant deadline
);
[[nodiscard]] runtime::Task<LeaseStatus> lease_status(
    ClusterPool& pool, const Link& link, Instant deadline
);

}  // namespace sealane::topology
