#include "topology/model/backup_of_pair.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace sealane::topology {

std::vector<std::string> narrow_to_pair(Selection& topics, const Pair& pair) {
    std::vector<std::string> outside;
    for (const Text& wanted : std::exchange(topics.include, {})) {
        const auto covers = [&wanted](const Text& own) {
            return config::glob_covers(own.value, wanted.value);
        };
        if (wanted.value == "*")
            std::ranges::copy(pair.topics.include, std::back_inserter(topics.include));
        else if (std::ranges::any_of(pair.topics.include, covers))
            topics.include.push_back(wanted);
        else
            outside.push_back(wanted.value);
    }
    std::ranges::copy(pair.topics.exclude, std::back_inserter(topics.exclude));
    return outside;
}

void add_pair_backup(
    const BackupLink& whole, const Pair& pair, bool has_own_name, Topology& topology
) {
    for (std::size_t i = 0; i < pair.members().size(); ++i) {
        const std::string& cluster = pair.member(i).value;
        BackupLink& link = topology.backups.emplace_back(whole);
        link.pair = pair.name.value;
        link.pair_store = whole.to.value;
        link.from.value = cluster;
        link.name.value =
            has_own_name ? whole.name.value + "." + cluster : cluster + "->" + whole.to.value;
        const BackupStore* const store = topology.find_store(whole.to.value);
        if (store == nullptr) continue;
        link.to.value += "." + cluster;
        BackupStore part{link.to, config::pair_cluster_store(store->access, i)};
        topology.stores.push_back(std::move(part));
    }
}

}  // namespace sealane::topology
