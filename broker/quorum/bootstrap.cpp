#include "broker/quorum/bootstrap.hpp"

#include <algorithm>

namespace sealane::broker::quorum {

std::optional<VoterSet> founding_voters(const ServerViews& earlier, const ServerViews& later) {
    if (earlier != later) return std::nullopt;
    VoterSet voters;
    for (const auto& view : later) {
        if (!view || !view->is_blank || !view->is_controller) return std::nullopt;
        voters = voters.with(view->node);
    }
    // Two addresses of one node, or two nodes with one id, are not the servers that were meant.
    if (voters.size() == 0 || voters.size() != later.size()) return std::nullopt;
    return voters;
}

std::optional<VoterSet> reported_voters(const ServerViews& views, BrokerId self) {
    std::optional<VoterSet> all;
    for (const auto& view : views) {
        if (!view) continue;
        for (const auto& [id, node] : view->voters.nodes())
            all = all.value_or(VoterSet()).with(node);
    }
    return all ? std::optional(all->without(self)) : std::nullopt;
}

std::optional<VoterSet> reported_static_voters(const ServerViews& views, BrokerId self) {
    std::optional<VoterSet> agreed;
    for (const auto& view : views) {
        if (!view || view->voters.size() == 0) continue;
        if (!agreed) agreed = view->voters;
        const auto is_agreed = [&agreed](const auto& voter) {
            return voter.second.key.directory.is_zero() && agreed->find(voter.first) != nullptr;
        };
        if (view->voters.size() != agreed->size() ||
            !std::ranges::all_of(view->voters.nodes(), is_agreed))
            return std::nullopt;
    }
    return agreed && agreed->find(self) != nullptr ? agreed : std::nullopt;
}

std::vector<VoterChange> wanted_voter_changes(const VoterSet& voters, const ServerViews& views) {
    using enum VoterChange::Kind;
    std::vector<VoterChange> changes;
    for (const auto& view : views) {
        if (!view || !view->is_controller) continue;
        const VoterNode& node = view->node;
        const auto same_id = [&node](const std::optional<ServerView>& other) {
            return other && other->node.key.id == node.key.id;
        };
        if (std::ranges::count_if(views, same_id) > 1) continue;
        const VoterNode* voter = voters.find(node.key.id);
        if (voter == nullptr) {
            changes.push_back({kAdd, node});
        } else if (!voter->key.fits(node.key)) {
            changes.push_back({kRemove, *voter});
        } else if (!voter->key.directory.is_zero() && voter->endpoints != node.endpoints) {
            changes.push_back({kUpdate, node});
        }
    }
    std::ranges::sort(changes, {}, [](const VoterChange& change) {
        return std::pair(change.kind, change.node.key.id);
    });
    return changes;
}

}  // namespace sealane::broker::quorum
