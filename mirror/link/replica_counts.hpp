#pragma once
// The replication factor of the copies in a pair and at its far standby: what a copy is created
// with, and what the status says about one that differs. Deciders.

#include "common/client/metadata_cache.hpp"
#include "mirror/config/mirror_config.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace sealane::mirror {

// Whether this target side gives its copies the replication factor of the source's topics.
[[nodiscard]] bool keeps_replication_factor(const HalfConfig& half);

// Returns the replication factor of the topic. A reassignment lists old and new replicas together,
// so the factor rises above `last` only when they are all in sync. `last` is 0 at first.
[[nodiscard]] std::int16_t replication_factor_of(const client::TopicInfo& topic, std::int16_t last);

// Whether the cluster's size has kept a topic below the usual three replicas. A larger standby may
// then have more of them.
[[nodiscard]] bool is_limited_by_brokers(std::int16_t replicas, std::size_t brokers);

struct ReplicaCounts {
    std::int16_t at_source = 0;  // 0 if it is unknown, or the link does not keep it
    bool is_minimum = false;     // as is_limited_by_brokers() says of the source
    std::int16_t at_target = 0;  // 0 until the copy exists

    [[nodiscard]] bool differ() const {
        if (at_source <= 0 || at_target <= 0) return false;
        return at_target < at_source || (at_target > at_source && !is_minimum);
    }
};

// Returns the factors to create a copy with, until the target accepts one. The last is always -1,
// the target's default, with which a topic gets more replicas when brokers join. `target_default`
// is 0 if it is unknown.
[[nodiscard]] std::vector<std::int16_t> factors_to_try(
    const ReplicaCounts& counts, std::int16_t target_default, std::size_t running_brokers
);

struct ReplicaWarning {
    std::string text;
    bool can_add_replicas = false;  // the copies have too few, and the target has the brokers
};
// The topics, of which there is at least one, all have these counts.
[[nodiscard]] ReplicaWarning replica_warning(
    const std::vector<std::string>& topics,
    const ReplicaCounts& counts,
    const std::string& target,
    std::size_t running_brokers
);

}  // namespace sealane::mirror
