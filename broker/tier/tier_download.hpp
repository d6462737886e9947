#pragma once
// A log that was set aside has only its local segments. This adds the others from the tier.

#include "broker/config/broker_config.hpp"
#include "common/runtime/task_group.hpp"
#include "common/runtime/world.hpp"

namespace sealane::broker {

// `directory` is a copy of the log's directory, outside the data directories. The broker may run.
// Returns the number of bytes that were written. A rerun writes the same files again. It fails when
// `tasks` stops.
[[nodiscard]] runtime::Task<Result<std::uint64_t>> download_tier(
    runtime::World& world,
    const BrokerConfig& config,
    std::string directory,
    runtime::TaskGroup& tasks
);

}  // namespace sealane::broker
