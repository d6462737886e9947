#include "broker/quorum/bootstrap.hpp"

#include <algorithm>

namespace sealane::broker::quorum {

namespace {

VoterSet voters_described(const kafka::DescribeQuorumResponse& response) {
    std::vector<VoterNode> voters;
    if (response.topics.empty() || response.topics[0].partitions.empty()) return {};
    for (const auto& described : response.topics[0].partitions[0].current_voters) {
        VoterNode& voter = voters.emplace_back();
        voter.key = {described.replica_id, described.replica_directory_id};
        for (const auto& node : response.nodes) {
            if (node.node_id != voter.key.id) continue;
            for (const auto& at : node.listeners)
                voter.endpoints.push_back({at.name, at.host, at.port});
        }
    }
    return VoterSet(voters);
}

}  // namespace

kafka::DescribeQuorumRequest server_view_request() {
    kafka::DescribeQuorumRequest request;
    request.topics.push_back({std::string(kMetadataLogTopic), {{PartitionId(0)}}});
    request.own_view = true;
    return request;
}

Result<ServerView> server_view(
    const kafka::DescribeQuorumResponse& response, const std::string& cluster_id, VoterEndpoint at
) {
    if (response.error_code != ErrorCode::kNone) return fail(response.error_code);
    const auto& responder = response.responder;
    if (responder.node_id != kNoBroker && responder.cluster_id != cluster_id)
        return fail(ErrorCode::kInconsistentClusterId, "its cluster.id is " + responder.cluster_id);
    ServerView view{
        .node = {{responder.node_id, responder.directory_id}, {std::move(at)}},
        .is_controller = responder.is_controller,
        .is_blank = responder.is_blank,
        .voters = voters_described(response),
    };
    if (response.topics.empty() || response.topics[0].partitions.empty()) return view;
    const auto& partition = response.topics[0].partitions[0];
    view.epoch = partition.leader_epoch;
    view.is_leader = partition.leader_id != kNoBroker && partition.leader_id == responder.node_id;
    view.log_end = partition.observers.empty() ? kNoOffset : partition.observers[0].log_end_offset;
    return view;
}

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
