#pragma once
// Divides the parts of a request among the shards that own their partitions. The parts stay in one
// list, in the request's order. Each has a member `owner`, which is constant while the shards work.
// If that is an empty optional, no shard gets the part.

#include "common/runtime/shard_id.hpp"

#include <algorithm>
#include <optional>
#include <ranges>
#include <vector>

namespace sealane::broker {

// Each owner of a wanted part, once.
template <class Part, class Predicate>
[[nodiscard]] std::vector<runtime::ShardId> owning_shards(
    const std::vector<Part>& parts, Predicate is_wanted
) {
    std::vector<runtime::ShardId> owners;
    for (const Part& part : parts) {
        const std::optional<runtime::ShardId> owner = part.owner;
        if (owner && is_wanted(part) && std::ranges::count(owners, *owner) == 0)
            owners.push_back(*owner);
    }
    return owners;
}

template <class Part>
[[nodiscard]] std::vector<runtime::ShardId> owning_shards(const std::vector<Part>& parts) {
    return owning_shards(parts, [](const Part&) { return true; });
}

// A view that reads only `owner` of the other shards' parts.
template <class Parts>
[[nodiscard]] auto parts_on(runtime::ShardId shard, Parts& parts) {
    return std::views::filter(parts, [shard](const auto& part) { return part.owner == shard; });
}

}  // namespace sealane::broker
