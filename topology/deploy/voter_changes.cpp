#include "topology/deploy/voter_changes.hpp"

#include "common/base/text.hpp"
#include "common/config/yaml.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/cluster/cluster_reader.hpp"
#include "topology/links/cluster_pool.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace sealane::topology {
namespace {

using runtime::Task;
using VoterIds = std::set<std::string>;

constexpr Duration kReadQuorumTimeout = 10s;

VoterIds voters_in_file(std::string_view configuration) {
    config::Problems ignored("");
    const config::Node root = config::parse_yaml(configuration, ignored);
    VoterIds ids;
    if (const config::Node* const voters = root.find("controller.quorum.voters"))
        for (const config::Node& voter : voters->items)
            ids.insert(voter.scalar.substr(0, voter.scalar.find('@')));
    return ids;
}

// Empty if the cluster does not tell.
Task<VoterIds> running_voters(ClusterPool& pool, std::string name) {
    VoterIds ids;
    const auto cluster = pool.get(name);
    if (!cluster) co_return ids;
    const auto state =
        co_await read_cluster_state(**cluster, "", pool.world().now() + kReadQuorumTimeout);
    if (state && state->quorum)
        for (const QuorumNode& voter : state->quorum->voters)
            ids.insert(std::to_string(voter.id.value));
    co_return ids;
}

std::string dropped_voters_text(
    const std::string& cluster, const VoterIds& before, const VoterIds& after
) {
    std::string dropped;
    for (const std::string& id : before)
        if (!after.contains(id)) dropped += (dropped.empty() ? "" : ", ") + id;
    return concat(
        "the file would take the vote from broker ",
        dropped,
        " of ",
        cluster,
        ", which could split its metadata quorum. Restore the file. To remove a broker, drain and "
        "stop it, "
        "and change the file only after you have run: ",
        SuggestedCommand{"cluster remove", {"ID"}, {{"voter"}, {"cluster", cluster}}}.text()
    );
}

}  // namespace

Task<std::vector<std::string>> voter_refusals(
    runtime::World& world, const Topology& topology, const std::vector<PlannedProcess>& all
) {
    std::map<std::string, std::pair<VoterIds, VoterIds>> shortened;  // by cluster
    for (const PlannedProcess& one : all) {
        if (one.process.cluster.empty() || !one.has_data()) continue;
        VoterIds before = voters_in_file(one.configuration_there());
        VoterIds after = voters_in_file(one.wanted.front().content);
        if (!std::ranges::includes(after, before))
            shortened.try_emplace(one.process.cluster, std::move(before), std::move(after));
    }
    std::vector<std::string> refusals;
    ClusterPool pool(world, topology);
    for (const auto& [cluster, lists] : shortened) {
        // Other voters than those of the files are recorded in the metadata log, which overrides
        // them.
        const VoterIds running = co_await running_voters(pool, cluster);
        if (running.empty() || running == lists.first)
            refusals.push_back(dropped_voters_text(cluster, lists.first, lists.second));
    }
    co_await pool.stop();
    co_return refusals;
}

void start_survivors_first(std::vector<PlannedProcess>& all) {
    for (auto empty = all.begin(); empty != all.end(); ++empty) {
        if (empty->process.cluster.empty() || empty->there.active || empty->has_data()) continue;
        const auto survivor = std::find_if(empty, all.end(), [&empty](const PlannedProcess& one) {
            return one.process.cluster == empty->process.cluster && !one.there.active &&
                   one.has_data();
        });
        if (survivor != all.end()) std::iter_swap(empty, survivor);
    }
}

}  // namespace sealane::topology
