#pragma once
// How the links of a topology stand, asked from the target clusters (link state, positions) and
// the source clusters (log ends): the truth without the mirror's word, so that a dead mirror shows.

#include "common/client/cluster_client.hpp"
#include "common/failover/authority_epoch.hpp"
#include "common/kafka/messages/mirror_scope.hpp"
#include "common/kafka/messages/mirror_turns.hpp"
#include "common/kafka/records/link_position.hpp"
#include "common/link/link_health.hpp"
#include "common/link/link_order.hpp"
#include "common/link/link_state.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/judge/link_findings.hpp"
#include "topology/judge/standing.hpp"
#include "topology/links/cluster_pool.hpp"
#include "topology/links/stranded_groups.hpp"
#include "topology/model/topology.hpp"

#include <optional>
#include <set>

namespace sealane::topology {

// Never fails: what cannot be reached is UNREACHABLE with the reason as its cause.
[[nodiscard]] runtime::Task<LinkStatus> link_status(
    ClusterPool& pool, const Link& link, Instant deadline
);

// State, epoch and bound topics only, as the target has them.
[[nodiscard]] runtime::Task<Status> read_link_state(
    client::ClusterClient& target, const Link& link, LinkStatus& status, Instant deadline
);
[[nodiscard]] runtime::Task<Result<LinkStatus>> link_state(
    ClusterPool& pool, const Link& link, Instant deadline
);

using client::send_link_order;

// One AlterMirrorLink at the link's target; a refusal is an error. A pause or resume goes to both
// targets of a link that has two, so that it outlasts a failover.
[[nodiscard]] runtime::Task<Result<kafka::AlterMirrorLinkResponse>> alter_link(
    ClusterPool& pool, const Link& link, kafka::AlterMirrorLinkRequest request, Instant deadline
);

// The same for an operation without arguments. `expected_epoch` is the link's epoch, or -1 for any.
[[nodiscard]] runtime::Task<Result<kafka::AlterMirrorLinkResponse>> order_link(
    ClusterPool& pool,
    const Link& link,
    std::int8_t operation,
    Instant deadline,
    std::int32_t expected_epoch = -1
);

}  // namespace sealane::topology
