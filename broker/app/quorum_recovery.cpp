#include "broker/app/quorum_recovery.hpp"

#include "broker/app/wiring.hpp"
#include "broker/failover/fence.hpp"
#include "broker/failover/link_state.hpp"
#include "broker/metadata/metadata_batch.hpp"
#include "broker/metadata/recovery_plan.hpp"
#include "broker/quorum/bootstrap.hpp"
#include "broker/quorum/generation.hpp"
#include "broker/quorum/stored_metadata.hpp"
#include "common/base/text.hpp"
#include "common/identity/certificate_facts.hpp"
#include "common/runtime/task_group.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr Duration kAskTimeout = 3s;

// What this node holds, and what the other voters report.
struct Situation {
    quorum::ReplicaKey self;
    quorum::StoredMetadata stored;
    Image image;
    quorum::VoterSet voters;
    LeaderEpoch epoch{0};   // the highest that any node has seen
    bool can_vote = false;  // this node would take part in an election as it is
    std::map<BrokerId, quorum::ServerView> running;
    std::map<runtime::Endpoint, Error> silent;
    std::map<BrokerId, Offset> other_brokers;  // their log ends; kNoOffset if they do not respond
};

Error no_metadata(const std::optional<Error>& damage) {
    return {
        ErrorCode::kCorrupt,
        concat(
            "this node holds no readable metadata",
            damage ? " (" + damage->detail() + ")" : "",
            ". Run the command on another survivor, or put a copy of __cluster_metadata-0 into "
            "log.dir: from another node of this cluster, from a backup, or one that was set aside. "
            "If there is none, "
            "sealane cluster read-set-aside prints the records in each partition's directory"
        )
    };
}

Task<Result<Situation>> read_situation(
    runtime::FileSystem& files, LogDirectory& directory, const quorum::QuorumConfig& config
) {
    if (directory.failed().contains(metadata_partition()))
        co_return fail(no_metadata(directory.failed().at(metadata_partition())));
    PartitionLog* log = directory.find(metadata_partition());
    if (log == nullptr) co_return fail(no_metadata(std::nullopt));
    Situation found;
    found.self = {config.node, directory.directory_id()};
    SEALANE_CO_TRY(found.stored, co_await quorum::read_stored_metadata(files, *log));
    const quorum::StoredMetadata& stored = found.stored;
    if (stored.batches.empty()) co_return fail(no_metadata(stored.damage));
    for (const auto& batch : stored.batches)
        SEALANE_CO_CHECK(apply_metadata_batch(found.image, batch));
    for (const auto& voter : config.voters) found.voters = found.voters.with({{voter.id, {}}, {}});
    if (stored.voters) found.voters = *stored.voters;
    if (found.voters.size() == 0 && config.bootstrap_servers.empty())
        found.voters = found.voters.with({found.self, {}});
    const std::string& path = log->directory();
    const auto election = co_await quorum::read_election_state(files, path, stored.end.epoch);
    if (!election && !quorum::is_damage(election.error())) co_return fail(election.error());
    found.epoch = election && *election ? (*election)->epoch : stored.end.epoch;
    SEALANE_CO_TRY(
        const auto lost, co_await quorum::read_position(files, quorum::lost_log_path(path))
    );
    found.can_vote = election && !lost && !stored.damage && found.voters.contains(found.self) &&
                     quorum::generation_of(found.epoch) == quorum::generation_of(stored.end.epoch);
    co_return found;
}

Task<Result<quorum::ServerView>> ask_node(
    runtime::World& world, Peers& peers, const quorum::QuorumConfig& config, runtime::Endpoint at
) {
    SEALANE_CO_TRY(
        const auto response,
        co_await peers.send_to(
            std::move(at),
            PeerLane::kQuorum,
            quorum::server_view_request(),
            world.now() + kAskTimeout
        )
    );
    co_return quorum::server_view(response, config.cluster_id, {});
}

Task<void> ask_voters(
    runtime::World& world, Peers& peers, const quorum::QuorumConfig& config, Situation& found
) {
    std::set<runtime::Endpoint> servers(
        config.bootstrap_servers.begin(), config.bootstrap_servers.end()
    );
    for (const auto& voter : config.voters) servers.insert(voter.endpoint);
    for (const auto& [id, voter] : found.voters.nodes()) {
        for (const auto& at : voter.endpoints) servers.insert({at.host, at.port, {}});
    }
    for (const runtime::Endpoint& server : servers) {
        const auto view = co_await ask_node(world, peers, config, server);
        if (!view) {
            found.silent.emplace(server, view.error());
            continue;
        }
        found.epoch = std::max(found.epoch, view->epoch);
        found.running.emplace(view->node.key.id, *view);
    }
}

// A broker without a vote keeps a copy of the metadata too. Only one of its listeners may accept
// this node.
Task<void> ask_other_brokers(
    runtime::World& world, Peers& peers, const quorum::QuorumConfig& config, Situation& found
) {
    runtime::TaskGroup round(world);
    for (const auto& [id, broker] : found.image.brokers()) {
        if (id == found.self.id || found.voters.find(id) != nullptr) continue;
        found.other_brokers.emplace(id, kNoOffset);
        for (const auto& listener : broker.listeners) {
            round.spawn(
                [&, at = runtime::Endpoint{listener.host, listener.port, {}}]() -> Task<void> {
                    const auto view = co_await ask_node(world, peers, config, at);
                    if (!view || !found.other_brokers.contains(view->node.key.id)) co_return;
                    found.other_brokers[view->node.key.id] = view->log_end;
                    found.epoch = std::max(found.epoch, view->epoch);
                }
            );
        }
    }
    co_await round.join();
}

Status check_other_brokers(const Situation& found) {
    const auto newest = std::ranges::max_element(found.other_brokers, {}, [](const auto& entry) {
        return entry.second;
    });
    if (newest == found.other_brokers.end() || newest->second <= found.stored.end.offset) return {};
    return fail(
        ErrorCode::kInvalidRequest,
        concat(
            "broker ",
            newest->first.value,
            " has more metadata (up to offset ",
            newest->second.value,
            ", this node up to ",
            found.stored.end.offset.value,
            "): move __cluster_metadata-0 out of this node's log.dir, put a copy of that broker's "
            "in its place, and rerun this command. Nothing was changed"
        )
    );
}

Status check_needed(const Situation& found) {
    const auto refuse = [](const auto&... parts) {
        return fail(ErrorCode::kInvalidRequest, concat(parts..., ". Nothing was changed"));
    };
    for (const auto& [server, error] : found.silent) {
        if (error.code() != ErrorCode::kTlsFailed &&
            error.code() != ErrorCode::kSaslAuthenticationFailed)
            continue;
        return refuse(
            "a node runs at ",
            server.to_string(),
            ", but its state is unknown (",
            error.to_string(),
            "): correct the credentials, or stop that node"
        );
    }
    std::size_t votes = found.can_vote ? 1 : 0;
    for (const auto& [id, view] : found.running) {
        if (view.is_leader) {
            return refuse(
                "node ",
                id.value,
                " leads a metadata quorum: start this node to join it. If nodes with empty disks "
                "have formed that quorum, stop them, move their log.dir away and rerun this command"
            );
        }
        if (view.log_end != Offset(0) && found.voters.contains(view.node.key)) ++votes;
    }
    if (votes >= found.voters.majority()) {
        return refuse(
            "the quorum is not lost, because ",
            votes,
            " of ",
            found.voters.size(),
            " voters have their metadata: start this node"
        );
    }
    for (const auto& [id, view] : found.running) {
        if (view.log_end <= found.stored.end.offset) continue;
        return refuse(
            "node ",
            id.value,
            " has more metadata (up to offset ",
            view.log_end.value,
            ", this node up to ",
            found.stored.end.offset.value,
            "): start this node, then stop node ",
            id.value,
            " and run the command there"
        );
    }
    if (quorum::generation_of(found.epoch) == quorum::kLastGeneration)
        return refuse("the quorum's epoch ", found.epoch.value, " allows no further recovery");
    return {};
}

BrokerIds lost_voters(const Situation& found) {
    BrokerIds lost;
    for (const auto& [id, voter] : found.voters.nodes()) {
        if (id == found.self.id) continue;
        const BrokerState* broker = found.image.broker(id);
        const quorum::ReplicaKey disk{
            id, broker && !broker->log_dirs.empty() ? broker->log_dirs.front() : voter.key.directory
        };
        const auto view = found.running.find(id);
        if (view == found.running.end() || !disk.fits(view->second.node.key)) lost.push_back(id);
    }
    return lost;
}

// One line for each topic, such as "orders: 0, 2".
std::string section(const std::vector<TopicPartition>& partitions, std::string_view title) {
    if (partitions.empty()) return {};
    std::string text = concat("  ", partitions.size(), " ", title);
    std::string_view topic;
    for (const TopicPartition& id : partitions) {
        text += id.topic == topic ? ", " : concat("\n      ", id.topic, ": ");
        text += std::to_string(id.partition.value);
        topic = id.topic;
    }
    return text + "\n";
}

std::string report(const Situation& found, const BrokerIds& lost, const RecoveryPlan& plan) {
    const quorum::StoredMetadata& stored = found.stored;
    std::string text = concat(
        "Node ",
        found.self.id.value,
        " holds the metadata up to offset ",
        stored.end.offset.value,
        " in epoch ",
        stored.end.epoch.value,
        ", last changed ",
        identity::to_utc_text(stored.batches.back()->max_timestamp()),
        ".\n"
    );
    if (stored.damage)
        text +=
            "Any later changes are lost, because the log is damaged: " + stored.damage->detail() +
            "\n";
    text += "\nVoters:\n";
    for (const auto& [id, voter] : found.voters.nodes()) {
        std::string_view state = id == found.self.id ? "this node" : "survives";
        if (has(lost, id))
            state = found.running.contains(id) ? "LOST: runs with another disk"
                                               : "LOST: does not respond";
        text += concat("  ", id.value, "  ", state, "\n");
    }
    for (const auto& [server, error] : found.silent) {
        // A refused connection shows that the process is gone. Any other failure does not.
        if (error.code() == ErrorCode::kConnectionRefused) continue;
        text +=
            concat("  ", server.to_string(), " may still be running: ", error.to_string(), "\n");
    }
    for (const auto& [id, end] : found.other_brokers) {
        if (end != kNoOffset) continue;
        text += concat("Broker ", id.value, " does not respond, and may hold newer metadata.\n");
    }
    text += concat(
        "\nPartitions:\n  ",
        plan.in_sync.size(),
        " with a surviving replica that was in sync\n",
        section(
            plan.out_of_sync,
            "served from this node's out-of-sync replica, which MAY LACK ACKNOWLEDGED RECORDS"
        ),
        section(
            plan.to_elect,
            "with only out-of-sync replicas, OFFLINE until sealane cluster elect --unclean"
        ),
        section(
            plan.without_replica,
            "with NO USABLE REPLICA, offline until sealane cluster elect --unclean"
        ),
        section(
            plan.unknown, "on this disk but not in the metadata, which the broker will set aside"
        ),
        "\nIf the cluster kept running without this node, its later changes are lost: topics, "
        "settings,\n"
        "ACLs, users, reassignments, and records that only the lost voters held. Brokers then set "
        "aside\n"
        "the partitions that were created or moved later, also those counted as in sync above.\n"
    );
    if (!found.image.extensions(kLinkFamily).empty() ||
        !found.image.extensions(kFenceFamily).empty())
        text += "That includes failovers: check sealane status before clients write again.\n";
    if (lost.empty()) return text;
    return text + "The lost voters must stay stopped until they can reach this node.\n";
}

// A replica that is alone cannot advance its high watermark, so it would hide its last records.
void commit_last_replicas(LogDirectory& directory, const std::vector<TopicPartition>& partitions) {
    LogDirectory::HighWatermarks ends;
    for (const TopicPartition& id : partitions) {
        if (directory.find(id) == nullptr) continue;
        PartitionLog& log = *directory.find(id);
        log.trust_to(log.end_offset());
        ends.emplace(id, log.end_offset());
    }
    directory.set_high_watermarks([ends] { return ends; });
}

}  // namespace

Task<Status> recover_quorum(
    runtime::World& world,
    LogStore& store,
    Peers& peers,
    quorum::QuorumConfig config,
    std::function<bool(const std::string&)> confirm
) {
    const auto listed =
        std::ranges::find(config.voters, config.node, &quorum::QuorumConfig::Voter::id);
    if (!config.is_controller || (!config.voters.empty() && listed == config.voters.end())) {
        co_return fail(
            ErrorCode::kBadConfig,
            "the other nodes would not look for the quorum on this node: run the command on a "
            "voter, or first make this node a controller and list it as a voter in every node's "
            "file"
        );
    }
    if (const LogDirectory* offline = store.awaited()) {
        co_return fail(
            ErrorCode::kBadConfig,
            "the data directory " + offline->path() +
                " is offline, so the recovery would give up its replicas. Mount its disk. If that "
                "is lost, put an empty directory with a file named accept-loss in its place"
        );
    }
    LogDirectory& directory = store.directory();
    SEALANE_CO_TRY(Situation found, co_await read_situation(world.files(), directory, config));
    co_await ask_voters(world, peers, config, found);
    co_await ask_other_brokers(world, peers, config, found);
    SEALANE_CO_CHECK(check_needed(found));
    SEALANE_CO_CHECK(check_other_brokers(found));
    const std::int32_t generation = quorum::generation_of(found.epoch) + 1;
    RecoveryFacts facts{
        config.node,
        lost_voters(found),
        {},
        generation - quorum::generation_of(found.stored.end.epoch)
    };
    for (const LogDirectory* one : store.online()) {
        for (const auto& [id, log] : one->logs()) {
            if (id != metadata_partition() && !log->offline_cause())
                facts.logs[id] = log->topic_id();
        }
    }
    SEALANE_CO_TRY(const RecoveryPlan plan, plan_recovery(found.image, facts));
    if (!confirm(report(found, facts.lost, plan))) co_return fail(Error::stopped());

    quorum::SnapshotContent first;
    first.id = quorum::generation_start(generation);
    // The leader records its address when it adds the other voters.
    first.voters = quorum::VoterSet().with({found.self, {}});
    first.formed_at = found.stored.formed_at;
    SEALANE_CO_TRY(first.batches, metadata_batches(plan.image.to_records(), world.wall()));
    const std::string path = directory.find(metadata_partition())->directory();
    if (found.stored.damage) {
        const SetAsideReason reason{
            SetAsideKind::kDamaged, "the damaged metadata log from which the quorum was recovered"
        };
        SEALANE_CO_CHECK(co_await directory.set_aside(metadata_partition(), reason));
        SEALANE_CO_CHECK(co_await directory.create(
            metadata_partition(), quorum::kMetadataTopicId, metadata_log_settings()
        ));
    }
    const Offset start = first.id.end;
    SEALANE_CO_CHECK(co_await quorum::begin_generation(world, path, std::move(first)));
    for (LogDirectory* one : store.online()) commit_last_replicas(*one, plan.last_replicas);
    co_return co_await directory.find(metadata_partition())->restart_at(start);
}

}  // namespace sealane::broker
