#pragma once
// Divides the process's file descriptors and memory among the parts of a broker, so that no part
// can take what another one needs.

#include "broker/config/broker_config.hpp"
#include "common/runtime/resources.hpp"

#include <cstdint>

namespace sealane::broker {

// What the three shares leave is for short-lived files, outgoing connections and the admin server.
struct DescriptorPlan {
    std::size_t log_files = SIZE_MAX;
    std::size_t client_connections = SIZE_MAX;
    std::size_t node_connections = 0;  // in addition, for nodes, mirrors and the command line
};

// Fails with kBadConfig when the limit is too low to run a broker.
[[nodiscard]] Result<DescriptorPlan> plan_descriptors(const runtime::ProcessLimits& limits);

// Lowers the buffer sizes that are at their defaults to shares of `memory_bytes`. Zero, or 4 GiB
// and more, changes nothing.
[[nodiscard]] BrokerConfig fit_to_memory(
    BrokerConfig config, std::uint64_t memory_bytes, std::uint32_t shards
);
[[nodiscard]] std::size_t fit_tail_cache(std::size_t wanted, std::uint64_t memory_bytes);

}  // namespace sealane::broker
