// The bootstrap servers: a node without a leader asks them where the quorum is, and the leader
// makes them voters. bootstrap.hpp decides what their answers mean.

#include "broker/quorum/quorum_inner.hpp"
#include "common/base/text.hpp"

namespace sealane::broker::quorum {

using runtime::Task;

namespace {

constexpr Duration kSearchInterval = 200ms;
constexpr Duration kReconcileInterval = 2s;
constexpr Duration kReportWaitingInterval = 5s;

std::string_view words_for_change(VoterChange::Kind kind) {
    if (kind == VoterChange::Kind::kAdd) return "bootstrap server added to the voters";
    if (kind == VoterChange::Kind::kUpdate) return "address of a voter updated";
    return "voter removed, because its node has a new data directory";
}

}  // namespace

kafka::DescribeQuorumResponse Quorum::Inner::describe_own_view() const {
    kafka::DescribeQuorumResponse response;
    response.error_message.reset();
    response.responder = {
        .cluster_id = config.cluster_id,
        .node_id = config.node,
        .directory_id = config.directory_id,
        .is_controller = config.is_controller,
        .is_blank = !knows_voters() && !opened_with_metadata && raft->high_watermark() == Offset(0),
    };
    if (!knows_voters()) return response;
    auto& topic = response.topics.emplace_back();
    topic.topic_name = kMetadataLogTopic;
    auto& partition = topic.partitions.emplace_back();
    partition.leader_id = raft->leader();
    partition.leader_epoch = raft->epoch();
    auto& own = partition.observers.emplace_back();
    own.replica_id = config.node;
    // A log under repair does not count towards a majority.
    own.log_end_offset = is_repairing ? Offset(0) : raft->log_end();
    for (const auto& [id, voter] : raft->voters().nodes()) {
        auto& described = partition.current_voters.emplace_back();
        described.replica_id = id;
        described.replica_directory_id = voter.key.directory;
        if (const auto at = endpoint_of(id))
            response.nodes.push_back({id, {{config.listener, at->host, at->port}}});
    }
    return response;
}

Task<Result<ServerView>> Quorum::Inner::ask_server(runtime::Endpoint server) {
    kafka::DescribeQuorumResponse response = describe_own_view();
    if (server != own_endpoint) {
        const Instant deadline = world.now() + config.request_timeout;
        SEALANE_CO_TRY(
            const auto open, co_await peers.connection(server, PeerLane::kQuorum, deadline)
        );
        SEALANE_CO_TRY(response, co_await exchange(open, server_view_request(), deadline));
    }
    co_return server_view(response, config.cluster_id, {config.listener, server.host, server.port});
}

// A recovery leaves one voter. The other static voters get their votes back as bootstrap servers.
void Quorum::Inner::restore_static_voters() {
    if (!raft->is_leader() || generation_of(raft->epoch()) == 0) return;
    if (!config.bootstrap_servers.empty() || config.voters.size() < 2 || tasks.stopping()) return;
    for (const auto& voter : config.voters) config.bootstrap_servers.push_back(voter.endpoint);
    tasks.spawn([this] { return bootstrap_loop(); });
}

// A sole voter exchanges nothing else with the other nodes, so only their views can show this.
void Quorum::Inner::check_second_recovery(const ServerViews& views) {
    const std::int32_t generation = generation_of(raft->epoch());
    if (raft->voters().size() > 1) return;
    for (const auto& view : views) {
        if (!view || !view->is_leader || view->voters.find(config.node) != nullptr) continue;
        if (generation_of(view->epoch) < std::max(generation, 1)) continue;
        give_up(Error(
            ErrorCode::kCorrupt,
            concat(
                "node ",
                view->node.key.id.value,
                " leads a metadata quorum that was recovered without this node. To join it, move ",
                directory,
                " away and restart this node"
            )
        ));
    }
}

Task<ServerViews> Quorum::Inner::ask_servers() {
    ServerViews views(config.bootstrap_servers.size());
    server_errors.clear();
    runtime::TaskGroup round(world);
    for (std::size_t i = 0; i < views.size(); ++i) {
        round.spawn([this, i, &views]() -> Task<void> {
            const runtime::Endpoint& server = config.bootstrap_servers[i];
            auto view = co_await ask_server(server);
            if (view) {
                views[i] = *std::move(view);
            } else {
                server_errors.insert_or_assign(server, view.error());
            }
        });
    }
    co_await round.join();
    co_return views;
}

// The list is newer than the addresses in the log, which only a working quorum can update.
void Quorum::Inner::learn_servers(const ServerViews& views) {
    for (std::size_t i = 0; i < views.size(); ++i) {
        const auto& view = views[i];
        if (!view || view->node.key.id == kNoBroker) continue;
        const runtime::Endpoint& server = config.bootstrap_servers[i];
        if (view->node.key.id != config.node) {
            peers.set_address(view->node.key.id, AddressSource::kAnnouncement, server);
        } else if (view->node.key.directory == config.directory_id && views.size() > 1) {
            own_endpoint = server;
        }
    }
}

Task<void> Quorum::Inner::find_quorum(ServerViews earlier, ServerViews later) {
    if (!discovers_voters() || raft->voter_history().has_records()) co_return;
    auto voters = reported_voters(later, config.node);
    if (knows_voters()) {
        // The record of an election has no addresses, and not every voter has to be listed.
        const VoterSet reported = voters.value_or(VoterSet());
        for (const auto& [id, node] : reported.nodes()) {
            for (const VoterEndpoint& at : node.endpoints)
                peers.set_address(id, AddressSource::kVoterRecord, {at.host, at.port, {}});
        }
        co_return;
    }
    // A snapshot may have replaced the record of the last election.
    if (const auto own = reported_static_voters(later, config.node); own && opened_with_metadata)
        voters = static_voters = *own;
    if (!voters && describe_own_view().responder.is_blank) {
        voters = founding_voters(earlier, later);
        if (voters && waits_for_survivor()) co_return;
        if (voters && *voters != raft->voters()) {
            lines.info(
                "all bootstrap servers are empty: forming a new metadata quorum",
                {{"voters", voters->size()}}
            );
        }
    }
    if (!voters) co_return;
    (void)co_await step([&voters](Raft& core, Instant now, Effects& fx) {
        core.assume_voters(now, *voters, fx);
    });
}

Task<bool> Quorum::Inner::reconcile_voters(ServerViews views) {
    if (records_voters())
        (void)co_await step([](Raft& core, Instant, Effects& fx) { core.record_voters(fx); });
    // A single address may be that of a load balancer, which says nothing about any one node.
    if (views.size() < 2) co_return false;
    check_second_recovery(views);
    for (const VoterChange& wanted : wanted_voter_changes(raft->voters(), views)) {
        const auto change = [wanted](Raft& core, Instant now, Effects& fx) {
            if (wanted.kind == VoterChange::Kind::kAdd) return core.add_voter(now, wanted.node, fx);
            if (wanted.kind == VoterChange::Kind::kRemove)
                return core.remove_voter(now, wanted.node.key, fx);
            return core.update_voter(now, wanted.node, fx);
        };
        const Instant deadline = world.now() + config.request_timeout;
        const Outcome outcome = co_await change_voters(std::nullopt, change, deadline, true);
        if (outcome.error != ErrorCode::kNone) continue;
        lines.info(words_for_change(wanted.kind), {{"node", wanted.node.key.id}});
        co_return true;
    }
    co_return false;
}

void Quorum::Inner::report_waiting(const ServerViews& views) const {
    std::string obstacles;
    std::set<BrokerId> ids;
    for (std::size_t i = 0; i < views.size(); ++i) {
        const runtime::Endpoint& server = config.bootstrap_servers[i];
        const auto& view = views[i];
        std::string obstacle;
        if (!view) {
            obstacle = server_errors.at(server).to_string();
        } else if (!ids.insert(view->node.key.id).second) {
            obstacle = "another server has the same node.id";
        } else if (!view->is_controller) {
            obstacle = "its process.roles lacks controller";
        } else if (!view->is_blank && view->voters.size() == 0) {
            obstacle =
                "its metadata log does not name the voters; set controller.quorum.voters "
                "to the voters that the cluster had, until a leader has been elected";
        }
        if (obstacle.empty()) continue;
        obstacles += (obstacles.empty() ? "" : "; ") + server.to_string() + ": " + obstacle;
    }
    if (obstacles.empty()) return;
    lines.warning(
        "no metadata quorum found, and a new one forms only when all bootstrap servers are empty",
        {{"servers", obstacles}}
    );
}

Task<void> Quorum::Inner::bootstrap_loop() {
    ServerViews earlier;
    Instant report_at = world.now() + kReportWaitingInterval;
    Duration pause{0};
    while (co_await tasks.sleep(pause) && !figures.failed) {
        pause = kSearchInterval;
        const bool follows = raft->leader() != kNoBroker && !raft->is_leader() &&
                             world.now() < figures.last_contact + config.fetch_timeout;
        if (follows && !earlier.empty()) continue;
        ServerViews views = co_await ask_servers();
        if (tasks.stopping()) co_return;
        learn_servers(views);
        if (raft->is_leader()) {
            if (!co_await reconcile_voters(views)) pause = kReconcileInterval;
        } else {
            co_await find_quorum(earlier, views);
        }
        if (raft->voters().size() == 0 && !is_repairing && world.now() >= report_at) {
            report_waiting(views);
            report_at = world.now() + kReportWaitingInterval;
        }
        earlier = std::move(views);
    }
}

}  // namespace sealane::broker::quorum
