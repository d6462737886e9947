#pragma once
// The brokers' log levels as the settings log.level and log.level.LOGGER. Kafka's protocol keeps
// them apart from other settings, and each broker has its own until it restarts.

#include "common/client/admin.hpp"
#include "topology/cli/cluster_session.hpp"

namespace sealane::topology {

[[nodiscard]] bool is_log_level(const std::string& setting);

[[nodiscard]] runtime::Task<Result<client::ConfigEntry>> read_log_level(
    ClusterSession& session, BrokerId broker, std::string setting
);
// Changes the broker that --broker names, or else every live broker.
[[nodiscard]] runtime::Task<Result<ExitCode>> change_log_levels(
    ClusterSession& session, std::vector<client::ConfigChange> changes
);

}  // namespace sealane::topology
