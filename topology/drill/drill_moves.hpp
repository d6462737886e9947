#pragma once
// Bringing the right to write from the primary of a replica link to its standby: of the whole link,
// or of the probe topic alone. Each may be ordered again after it broke off anywhere.

#include "common/client/cluster_client.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "topology/drill/drill_state.hpp"

#include <functional>

namespace sealane::topology {

struct DrillClusters {
    client::ClusterClient& primary;
    client::ClusterClient& standby;
    std::function<bool()> interrupted;
};

// Where the standby's own records begin, in words a partition.
using Opened = std::vector<std::string>;

// The link runs and holds whatever was acknowledged: its mirrors see to that.
[[nodiscard]] runtime::Task<Result<Opened>> switch_link_over(
    DrillClusters clusters, std::string link, Instant deadline
);
// What the standby does not have yet is lost.
[[nodiscard]] runtime::Task<Result<Opened>> fail_link_over(
    DrillClusters clusters, std::string link, Instant deadline
);
// The probe topic only: it goes to a link of its own, which is promoted when it has everything.
// The primary refuses writers of it from then on.
[[nodiscard]] runtime::Task<Result<Opened>> move_probes(
    DrillClusters clusters, std::string link, std::string topic, Instant deadline
);

// Clients write to the primary as before, if the standby has not taken over yet; whether that is
// so. Fails when it cannot be known.
[[nodiscard]] runtime::Task<Result<bool>> call_link_off(
    DrillClusters clusters, std::string link, Instant deadline
);

// Whether the cluster refuses a record in the topic; nothing: it does not answer.
[[nodiscard]] runtime::Task<std::optional<bool>> refuses_writers(
    client::ClusterClient& old_primary, std::string topic
);

}  // namespace sealane::topology
