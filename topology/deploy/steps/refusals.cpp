#include "topology/deploy/steps/refusals.hpp"

#include "topology/base/suggested_command.hpp"

namespace sealane::topology {
namespace {

std::string refusal_of_pair(const PairEdit& pair) {
    if (pair.is_reordered)
        return "the order of the `clusters` of pair " + pair.name +
               " has changed, so its clients would lose their "
               "addresses. Restore the order; to change the primary, run: " +
               SuggestedCommand{"pair switchover", {pair.name}}.text();
    // The operator would lose sight of the records that clients write to the old cluster.
    if (pair.live_twin) {
        const auto& [name, other] = *pair.live_twin;
        return name + " would start empty, but " + other +
               " still hears it from other hosts. Restore its hosts in the file. To move it, first "
               "make " +
               other + " the primary of pair " + pair.name +
               ", and stop the brokers and mirrors on the old hosts";
    }
    if (!pair.lacks_other_cluster) return {};
    return "pair " + pair.name +
           " has left the file together with its other cluster, which could become a second "
           "primary. Keep that cluster and its mirrors in the file until the removal of the pair "
           "is "
           "applied. If they are off, also pass --skip=CLUSTER";
}

// A replaced site that has booted again looks healthy, but only its successor has the new records.
std::string refusal_of_revival(const Situation& situation, const std::string& cluster) {
    std::string text;
    for (const ProcessFacts& one : situation.processes) {
        if (one.cluster != cluster || !one.is_wanted()) continue;
        if (!one.was_retired) return {};
        for (const ProcessFacts& other : situation.processes)
            if (other.cluster == cluster && other.id == one.id && !other.was_retired &&
                one.runs() && other.runs())
                text = one.label() + " was replaced by " + other.host +
                       ", and runs with outdated data. Apply the current file, which retires it";
    }
    return text;
}

}  // namespace

std::vector<std::string> refusals_of(const Situation& situation) {
    std::vector<std::string> refusals = situation.conflicts;
    for (const PairEdit& pair : situation.pairs) refusals.push_back(refusal_of_pair(pair));
    for (const ClusterFacts& cluster : situation.clusters)
        refusals.push_back(refusal_of_revival(situation, cluster.name));
    std::erase(refusals, "");
    return refusals;
}

}  // namespace sealane::topology
