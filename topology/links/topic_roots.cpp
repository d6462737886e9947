#include "topology/links/topic_roots.hpp"

#include "common/base/text.hpp"
#include "common/link/many_partitions.hpp"

#include <algorithm>

namespace sealane::topology {

runtime::Task<Result<TopicRoots>> read_topic_roots(
    client::ClusterClient& cluster, std::string topic, Instant deadline
) {
    SEALANE_CO_TRY(const client::TopicInfo info, co_await cluster.topic(topic, deadline));
    TopicRoots roots;
    const auto add = [&](std::size_t i) -> runtime::Task<Status> {
        const kafka::MirrorRootsRequest request{topic, info.partitions[i].id, true};
        SEALANE_CO_TRY(
            const auto response, co_await client::request_roots(cluster, request, deadline)
        );
        for (const kafka::RootState& root : response.roots)
            roots[root.origin][info.partitions[i].id] = {
                root, client::is_root_retained(root, response.log_start_offset)
            };
        co_return Status{};
    };
    SEALANE_CO_CHECK(co_await client::for_each_index(
        cluster.world(), info.partitions.size(), client::kShortReadsAtOnce, add
    ));
    co_return roots;
}

std::vector<SplitRoot> find_split_roots(const TopicRoots& roots) {
    std::vector<SplitRoot> split;
    for (const auto& [origin, holders] : roots) {
        std::string partitions;
        std::int64_t all = 0;
        std::int64_t most = 0;
        for (const auto& [partition, held] : holders) {
            if (!held.is_retained) continue;
            partitions += concat(partitions.empty() ? "" : " and ", partition.value);
            all += held.state.arrived;
            most = std::max(most, held.state.arrived);
        }
        if (all == most) continue;
        std::string text = concat(origin.topic_name, "-", origin.partition_index.value);
        text += concat(" of cluster ", origin.cluster_id, " is in partitions ", partitions);
        text += concat(", so up to ", all - most, " records are duplicated until they expire");
        split.push_back({origin, all - most, text + "; a region has spread it differently"});
    }
    return split;
}

}  // namespace sealane::topology
