#pragma once
// LinkPlacement: which shard runs each link and backup. The sides of one link share a shard, so
// they can pass frames in memory.

#include "common/runtime/shard_id.hpp"
#include "mirror/config/mirror_config.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

namespace sealane::mirror {

class LinkPlacement {
 public:
    // The heartbeats of a pair go to the brokers that the client of its links has found.
    static constexpr runtime::ShardId kPairShard = runtime::kFirstShard;

    // Links keep their shards. A new one goes to the shard that has the fewest.
    void update(const MirrorConfig& config, runtime::ShardId shard_count) {
        std::set<std::string> names;
        std::set<std::string> pairs;
        for (const HalfConfig& half : config.halves) {
            if (half.pair.empty()) names.insert(half.link);
            if (!half.pair.empty()) pairs.insert(half.pair);
        }
        for (const BackupConfig& backup : config.backups) names.insert(backup.link);
        std::erase_if(shards_, [&names](const auto& link) { return !names.contains(link.first); });
        std::vector<std::size_t> loads(shard_count);
        loads[kPairShard] = pairs.size();
        for (const auto& [name, shard] : shards_) ++loads[shard];
        for (const std::string& name : names) {
            const auto least = std::ranges::min_element(loads);
            const auto shard = static_cast<runtime::ShardId>(least - loads.begin());
            if (shards_.try_emplace(name, shard).second) ++*least;
        }
    }

    [[nodiscard]] runtime::ShardId of(const HalfConfig& half) const {
        return half.pair.empty() ? shards_.at(half.link) : kPairShard;
    }
    [[nodiscard]] runtime::ShardId of(const BackupConfig& backup) const {
        return shards_.at(backup.link);
    }

 private:
    std::map<std::string, runtime::ShardId> shards_;
};

}  // namespace sealane::mirror
