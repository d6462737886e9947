#pragma once
// Divides the parts of a request among the shards that own their partitions. The parts stay in one
// list, in the request's order. Each has a member `owner`, which is constant while the shards work.
// If that is an empty optional, no shard gets the part.

#include "common/runtime/shard_id.hpp"

#include <algorithm>
#include <limits>
#include <optional>
#include <ranges>
#include <vector>

namespace sealane::broker {

// Each shard that `owner_of` returns for one of the items, once. The search ends at `most` shards.
template <class Item, class OwnerOf>
[[nodiscard]] std::vector<runtime::ShardId> distinct_owners(
    const std::vector<Item>& items,
    OwnerOf owner_of,
    std::size_t most = std::numeric_limits<std::size_t>::max()
) {
    std::vector<runtime::ShardId> owners;
    for (const Item& item : items) {
        if (owners.size() == most) break;
        const std::optional<runtime::ShardId> owner = owner_of(item);
        if (owner && std::ranges::count(owners, *owner) == 0) owners.push_back(*owner);
    }
    return owners;
}

template <class Part, class Predicate>
[[nodiscard]] std::vector<runtime::ShardId> owning_shards(
    const std::vector<Part>& parts, Predicate is_wanted
) {
    return distinct_owners(parts, [&](const Part& part) {
        const std::optional<runtime::ShardId> owner = part.owner;
        return owner && is_wanted(part) ? owner : std::nullopt;
    });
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
