#include "broker/app/resource_plan.hpp"

#include <algorithm>
#include <string>

namespace sealane::broker {

namespace {

constexpr std::size_t kFewestDescriptors = 64;
constexpr std::size_t kMostLogFiles = 16'384;
constexpr std::size_t kMostSpareDescriptors = 1024;
constexpr std::size_t kMostNodeConnections = 256;

template <class Number>
void lower_default(Number& setting, Number by_default, std::uint64_t share) {
    constexpr std::uint64_t kSmallestBuffer = 1U << 20U;
    share = std::max(share, kSmallestBuffer);
    if (setting == by_default && share < static_cast<std::uint64_t>(setting))
        setting = static_cast<Number>(share);
}

}  // namespace

Result<DescriptorPlan> plan_descriptors(const runtime::ProcessLimits& limits) {
    if (limits.descriptors == 0) return DescriptorPlan{};
    const std::uint64_t needed = limits.descriptors_open + kFewestDescriptors;
    if (limits.descriptors < needed) {
        return fail(
            ErrorCode::kBadConfig,
            "this process may open " + std::to_string(limits.descriptors) +
                " files, and a broker needs at least " + std::to_string(needed) +
                "; raise the hard limit (ulimit -Hn, or LimitNOFILE in the systemd unit)"
        );
    }
    const std::size_t free = limits.descriptors - limits.descriptors_open;
    DescriptorPlan plan;
    plan.log_files = std::min(free / 4, kMostLogFiles);
    plan.node_connections = std::min(free / 8, kMostNodeConnections);
    const std::size_t spare = std::min(free / 4, kMostSpareDescriptors);
    plan.client_connections = free - plan.log_files - plan.node_connections - spare;
    return plan;
}

BrokerConfig fit_to_memory(BrokerConfig config, std::uint64_t memory_bytes, std::uint32_t shards) {
    if (memory_bytes == 0) return config;
    const BrokerConfig defaults;
    lower_default(config.limits.in_flight_bytes, defaults.limits.in_flight_bytes, memory_bytes / 8);
    lower_default(
        config.limits.connection_reply_bytes,
        defaults.limits.connection_reply_bytes,
        memory_bytes / 64
    );
    lower_default(
        config.cleaner.dedupe_buffer_bytes, defaults.cleaner.dedupe_buffer_bytes, memory_bytes / 8
    );
    lower_default(config.tier.memory_bytes, defaults.tier.memory_bytes, memory_bytes / 16);
    lower_default(config.fetch_max_bytes, defaults.fetch_max_bytes, memory_bytes / 64);
    lower_default(
        config.cluster.replica_fetch_response_max_bytes,
        defaults.cluster.replica_fetch_response_max_bytes,
        memory_bytes / 64 / shards  // each shard has its own fetchers
    );
    return config;
}

std::size_t fit_tail_cache(std::size_t wanted, std::uint64_t memory_bytes) {
    return memory_bytes == 0 ? wanted : std::min<std::size_t>(wanted, memory_bytes / 16);
}

}  // namespace sealane::broker
