#include "broker/app/node_health.hpp"

#include "broker/api/controller_channel.hpp"
#include "broker/app/restart_safety.hpp"
#include "broker/log/directory/disk_space.hpp"
#include "broker/metadata/dynamic_config.hpp"
#include "broker/metadata/file_defaults.hpp"
#include "broker/quorum/generation.hpp"
#include "common/base/own_topics.hpp"
#include "common/base/text.hpp"
#include "common/identity/certificate_facts.hpp"
#include "common/kafka/messages/broker_conditions.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr Duration kSafetyCheckTimeout = 2s;
// A wait for a descriptor is reported for this long.
constexpr Duration kDescriptorReportTime = 10s;
// How long a bootstrap server waits to be added to the voters. A leader with an older list adds it
// only after a rolling restart, which in turn waits for this node to be ready.
constexpr Duration kVoteWaitTime = 30s;
constexpr std::string_view kMissingVoteCondition = "missing-vote";

// Gathers partitions under one condition, whose message is about the first of them.
void add_partition(
    NodeHealth::Condition& condition, const TopicPartition& id, std::string message
) {
    if (condition.partitions.empty()) condition.message = std::move(message);
    condition.partitions.push_back({id.topic, id.partition});
}

NodeHealth::Condition condition_of(std::string_view kind, std::string message = {}) {
    return {std::string(kind), std::move(message), {}};
}

// Names the first few directories of one kind of condition.
void add_set_aside(
    std::vector<NodeHealth::Condition>& conditions,
    const Services& services,
    const SetAsideStore& store,
    std::string_view kind
) {
    constexpr std::size_t kNamed = 5;
    std::size_t count = 0;
    for (const SetAsideStore::Entry& entry : store.entries()) {
        const bool is_lost = entry.reason.kind == SetAsideKind::kLost;
        if (is_lost != (kind == kafka::condition::kRecordsLost)) continue;
        // Readers of the audit log look for its name.
        if (!entry.name.starts_with(kAuditTopic) && ++count > kNamed) continue;
        std::string until = "it is deleted";
        if (entry.since) {
            const Duration age = services.world.now() - *entry.since;
            const Duration rest = services.config.cluster.set_aside_retention - age;
            until = identity::to_utc_text({services.world.wall().ms + to_ms(rest)});
        }
        conditions.push_back(condition_of(
            kind,
            concat(
                "has set aside ",
                entry.reason.text,
                "; kept until ",
                until,
                " in ",
                store.path(entry.name)
            )
        ));
        conditions.back().directory = entry.name;
    }
    if (count > kNamed)
        conditions.back().message += concat(", and ", count - kNamed, " more beside it");
}

Status check_writable(LogDirectory& directory) {
    const DiskSpace& disk = directory.disk();
    if (disk.budget().state() != DiskState::kWritable) {
        const bool used_up = directory.fullness().is_reserve_used_up &&
                             disk.budget().state() != DiskState::kReadOnly;
        return fail(
            ErrorCode::kNoSpace,
            disk.describe() + (used_up ? "; no space is left for groups and transactions" : "")
        );
    }
    if (!directory.fullness().is_full) return {};
    return fail(
        ErrorCode::kNoSpace,
        "the disk refused a write and has not passed its next test yet; " + disk.describe()
    );
}

// With one directory, a condition concerns the whole broker.
void name_replicas(
    NodeHealth::Condition& condition, const LogDirectory& directory, PartitionTable& table
) {
    if (!table.store().has_several()) return;
    for (const auto& [id, replica] : table.replicas())
        if (replica.directory == &directory)
            condition.partitions.push_back({id.topic, id.partition});
}

// A recovery leaves one voter, and the quorum does not miss the others.
void add_few_voters(std::vector<NodeHealth::Condition>& conditions, const Services& services) {
    const auto& cluster = services.config.cluster;
    const std::size_t listed =
        cluster.voters.empty() ? cluster.bootstrap_servers.size() : cluster.voters.size();
    const std::size_t voters = services.quorum.voters().size();
    if (quorum::generation_of(services.quorum.epoch()) == 0 || voters >= listed) return;
    conditions.push_back(condition_of(
        kafka::condition::kFewVoters,
        concat(
            "the recovered metadata quorum has ", voters, " of its ", listed, " configured voters"
        )
    ));
}

// Each broker compares its file with that of the first broker whose file is known.
void add_differing_defaults(
    std::vector<NodeHealth::Condition>& conditions, const Services& services
) {
    const auto image = services.metadata.image();
    const BrokerState* self = image == nullptr ? nullptr : image->broker(services.config.node_id);
    if (self == nullptr) return;
    const auto first = std::ranges::find_if(image->brokers(), [](const auto& broker) {
        return broker.second.file_defaults.is_known;
    });
    if (first == image->brokers().end()) return;
    for (const std::string& name : differing_defaults(*image, *self, first->second)) {
        conditions.push_back(condition_of(
            kafka::condition::kDefaultsDiffer,
            concat(name, " in its file differs from that of broker ", first->first.value)
        ));
    }
}

}  // namespace

Status NodeHealth::check_alive() const {
    const std::optional<Error>& failed = services_.quorum.figures().failed;
    if (!failed) return {};
    return fail(failed->in("this node has left the metadata quorum until it is restarted"));
}

Status NodeHealth::check_quorum() const {
    const auto reach = services_.quorum.reach();
    if (reach.voters > 0 && services_.active_controller() == kNoBroker) {
        return fail(
            ErrorCode::kNotController,
            "the metadata quorum has no leader; this node reaches " +
                std::to_string(reach.reached) + " of " + std::to_string(reach.voters) +
                " voters; check its routes and certificates, and " +
                std::string(quorum::kRecoveryAdvice)
        );
    }
    if (!ports_.is_serving()) return fail(ErrorCode::kBusy, "this node is starting or stopping");
    const bool is_broker = services_.config.cluster.has(NodeRole::kBroker);
    if (is_broker && !services_.metadata.image()->is_active(services_.config.node_id))
        return fail(ErrorCode::kBrokerNotAvailable, "this broker is fenced or shutting down");
    return check_vote();
}

// The leader replaces the vote of a lost disk in two steps: it removes the old one, then adds the
// new one. Until both are done, the quorum cannot spare another voter.
Status NodeHealth::check_vote() const {
    const quorum::Quorum& quorum = services_.quorum;
    const auto& cluster = services_.config.cluster;
    if (!ports_.is_serving() || !cluster.has(NodeRole::kController)) return {};
    if (quorum.is_voter()) return {};
    const BrokerId self = services_.config.node_id;
    const auto address = quorum.endpoint_of(self);
    const bool is_server = cluster.voters.empty() && cluster.bootstrap_servers.size() > 1 &&
                           address && std::ranges::count(cluster.bootstrap_servers, *address) > 0;
    // After a recovery, the leader adds the static voters too.
    const bool is_listed =
        is_server || (quorum::generation_of(quorum.epoch()) > 0 &&
                      std::ranges::count(cluster.voters, self, &QuorumVoter::id) > 0);
    if (quorum.voters().find(self) != nullptr) {
        return fail(
            ErrorCode::kVoterNotFound,
            std::string("this node's vote in the metadata quorum belongs to its previous disk; ") +
                (is_listed ? "wait until the leader has replaced it"
                           : "replace it with sealane cluster voter remove, then voter add")
        );
    }
    if (!is_listed) return {};
    without_vote_since_ = std::min(without_vote_since_, world_.now());
    if (world_.now() - without_vote_since_ >= kVoteWaitTime) return {};
    return fail(
        ErrorCode::kVoterNotFound,
        "this node is configured as a voter, and the leader has not added it to the voters yet"
    );
}

Status NodeHealth::check_replicas() const {
    const auto image = services_.metadata.image();
    if (image == nullptr) return {};
    auto behind = replicas_out_of_sync(*image, services_.config.node_id);
    const auto leader_of = [&](const TopicPartition& id) { return image->partition(id)->leader; };
    std::erase_if(behind, [&](const auto& id) { return addresses_.excuses(leader_of(id)); });
    if (behind.empty()) return {};
    std::string text = "out of sync in " + name_partitions(behind);
    for (const TopicPartition& id : behind) {
        const Status reached = addresses_.check_peer(leader_of(id));
        if (reached) continue;
        text += ": " + reached.error().detail();
        break;
    }
    return fail(ErrorCode::kReplicaNotAvailable, std::move(text));
}

Status NodeHealth::check_disk() const {
    for (LogDirectory* directory : services_.partitions.store().online())
        if (services_.partitions.store().is_in_use(*directory))
            SEALANE_CHECK(check_writable(*directory));
    return {};
}

Status NodeHealth::check_commit() const {
    SEALANE_CHECK(step_down_.check_faults());
    // A demotion must not close the window in which an address can be published.
    return addresses_.is_in_doubt() ? Status{} : step_down_.check_demotion();
}

bool NodeHealth::is_ready() const {
    return check_alive() && check_quorum() && check_disk() && check_address() && check_replicas() &&
           check_commit();
}

Task<Result<kafka::DescribeQuorumResponse::PartitionData>> NodeHealth::describe_quorum() {
    const Instant deadline = world_.now() + kSafetyCheckTimeout;
    kafka::DescribeQuorumRequest request;
    auto& topic = request.topics.emplace_back();
    topic.topic_name = kMetadataTopic;
    topic.partitions.emplace_back();
    SEALANE_CO_TRY(auto response, co_await services_.controller.send(std::move(request), deadline));
    if (response.error_code != ErrorCode::kNone) co_return fail(response.error_code);
    if (response.topics.empty() || response.topics[0].partitions.empty())
        co_return fail(ErrorCode::kMalformed, "the controller did not describe the quorum");
    auto quorum = std::move(response.topics[0].partitions[0]);
    if (quorum.error_code != ErrorCode::kNone) co_return fail(quorum.error_code);
    while (services_.metadata.applied() < quorum.high_watermark) {
        if (!co_await services_.metadata.changed().wait_until(deadline))
            co_return fail(ErrorCode::kDeadlineExceeded, "this node's metadata is not up to date");
    }
    co_return quorum;
}

Task<Result<std::string>> NodeHealth::check_safe_to_restart() {
    if (!ports_.is_serving()) co_return fail(ErrorCode::kBusy, "this node is starting or stopping");
    const auto quorum = co_await describe_quorum();
    if (!quorum) co_return fail(quorum.error().in("the state of the cluster is not known"));
    const auto image = services_.metadata.image();
    const BrokerId self = services_.config.node_id;
    const RestartImpact impact =
        restart_impact(*image, topic_defaults(services_.file_config.topic_defaults, *image), self);
    if (!impact.wait_for.empty()) {
        co_return fail(
            ErrorCode::kNotEnoughReplicas,
            "other replicas must be in sync first, or acks=all stops for " +
                name_partitions(impact.wait_for)
        );
    }
    std::string missing;
    for (const BrokerId id : voters_to_wait_for(*quorum, *image, self))
        missing += (missing.empty() ? "" : ", ") + std::to_string(id.value);
    if (!missing.empty()) {
        co_return fail(
            ErrorCode::kNotEnoughReplicas,
            "the metadata quorum needs this node while these voters are down or behind: " + missing
        );
    }
    if (impact.unavoidable.empty()) co_return std::string();
    co_return "acks=all stops during any restart of this broker for lack of replicas in " +
        name_partitions(impact.unavoidable);
}

std::vector<NodeHealth::Condition> NodeHealth::conditions() const {
    std::vector<Condition> all;
    if (const Status alive = check_alive(); !alive)
        all.push_back(condition_of(kafka::condition::kMetadataFailed, alive.error().detail()));
    if (const Status votes = check_vote(); !votes)
        all.push_back(condition_of(kMissingVoteCondition, votes.error().detail()));
    add_few_voters(all, services_);
    add_differing_defaults(all, services_);
    if (ports_.pauses_cleanup()) {
        all.push_back(condition_of(
            kafka::condition::kCleanupPaused,
            "retention and compaction are paused, so the disks will fill"
        ));
    }
    add_disk_conditions(all);
    add_log_conditions(all);
    for (LogDirectory* directory : services_.partitions.store().online()) {
        for (const auto kind : {kafka::condition::kRecordsLost, kafka::condition::kRecordsSetAside})
            add_set_aside(all, services_, directory->set_aside_store(), kind);
    }
    add_process_conditions(all);
    addresses_.add_conditions(all);
    step_down_.add_conditions(all);
    return all;
}

void NodeHealth::add_disk_conditions(std::vector<Condition>& conditions) const {
    for (LogDirectory* directory : services_.partitions.store().online()) {
        const DiskSpace& disk = directory->disk();
        const Status writable = check_writable(*directory);
        if (writable && !disk.budget().is_filling()) continue;
        if (!writable && services_.partitions.store().is_in_use(*directory)) {
            const bool read_only = disk.budget().state() == DiskState::kReadOnly;
            conditions.push_back(condition_of(
                read_only ? kafka::condition::kDiskReadOnly : kafka::condition::kDiskFull,
                writable.error().detail()
            ));
        } else {
            conditions.push_back(condition_of(kafka::condition::kDiskFilling, disk.describe()));
        }
        name_replicas(conditions.back(), *directory, services_.partitions);
    }
}

void NodeHealth::add_log_conditions(std::vector<Condition>& conditions) const {
    constexpr std::int64_t kHourMs = 3'600'000;
    Condition offline = condition_of(kafka::condition::kLogOffline);
    Condition damaged = condition_of(kafka::condition::kLogDamaged);
    Condition future = condition_of(kafka::condition::kFutureTimestamp);
    for (const auto& [id, cause] : services_.partitions.failures()) {
        // The condition of the offline disk names these.
        if (services_.partitions.replica(id)->is_offline() &&
            services_.partitions.store().awaited() != nullptr)
            continue;
        add_partition(
            services_.partitions.is_closed_for_repair(id) ? damaged : offline, id, cause.to_string()
        );
    }
    for (const auto& [id, partition] : services_.partitions.all()) {
        if (partition->closed()) continue;
        const PartitionLog& log = partition->log();
        if (const auto& cause = log.offline_cause()) add_partition(offline, id, cause->to_string());
        if (const auto& cause = partition->damage()) add_partition(damaged, id, cause->to_string());
        const auto& record = log.future_record();
        if (!record || !partition->leads()) continue;
        add_partition(
            future,
            id,
            "the batch that ends at offset " + std::to_string(record->offset.value) + " of " +
                id.to_string() + " has a timestamp " +
                std::to_string((record->timestamp.ms - world_.wall().ms) / kHourMs) + " h ahead"
        );
    }
    if (!offline.partitions.empty()) conditions.push_back(std::move(offline));
    if (!damaged.partitions.empty()) conditions.push_back(std::move(damaged));
    if (!future.partitions.empty()) conditions.push_back(std::move(future));
    Condition late = condition_of(kafka::condition::kLateTransaction);
    for (const TopicPartition& id : ports_.late_transactions())
        add_partition(
            late, id, "a transaction has been open for longer than transaction.max.timeout.ms"
        );
    if (!late.partitions.empty()) conditions.push_back(std::move(late));
}

void NodeHealth::add_process_conditions(std::vector<Condition>& conditions) const {
    const auto waited = world_.last_descriptor_wait();
    const bool logs_wait = waited && world_.now() - *waited < kDescriptorReportTime;
    if (logs_wait || ports_.is_out_of_connections()) {
        conditions.push_back(condition_of(
            kafka::condition::kFileDescriptors,
            std::string(logs_wait ? "logs wait for file descriptors" : "new clients are refused") +
                " at the limit of " + std::to_string(limits_.descriptors) + " open files"
        ));
    }
    if (limits_.memory_bytes == 0) return;
    const std::uint64_t used = world_.memory_in_use();
    if (used < limits_.memory_bytes - limits_.memory_bytes / 10) return;
    conditions.push_back(condition_of(
        kafka::condition::kMemory,
        size_in_words(used) + " of its memory limit of " + size_in_words(limits_.memory_bytes) +
            " are in use"
    ));
}

void NodeHealth::collect(runtime::MetricSink& sink) const {
    std::size_t held_back = 0;
    for (const auto& [id, partition] : services_.partitions.all()) {
        if (partition->leads() && partition->log().future_record()) ++held_back;
    }
    std::ptrdiff_t lost = 0;
    for (LogDirectory* directory : services_.partitions.store().online())
        lost +=
            std::ranges::count_if(directory->set_aside_store().entries(), [](const auto& entry) {
                return entry.reason.kind == SetAsideKind::kLost;
            });
    sink.gauge(
        "sealane_log_lost_record_sets",
        "Set-aside directories with records that their partition has lost.",
        static_cast<double>(lost)
    );
    sink.gauge(
        "sealane_log_cleanup_paused",
        "1 while retention and compaction are paused.",
        ports_.pauses_cleanup() ? 1 : 0
    );
    sink.gauge("sealane_broker_ready", "1 while /readyz answers 200.", is_ready() ? 1 : 0);
    sink.gauge(
        "sealane_log_future_timestamp_partitions",
        "Led partitions whose retention a future timestamp holds back.",
        static_cast<double>(held_back)
    );
    sink.counter(
        "sealane_broker_descriptor_waits_total",
        "File operations that waited for a file descriptor.",
        static_cast<double>(world_.descriptor_waits())
    );
    if (limits_.memory_bytes == 0) return;
    sink.gauge(
        "sealane_broker_memory_limit_bytes",
        "Memory limit of the process's control group.",
        static_cast<double>(limits_.memory_bytes)
    );
}

}  // namespace sealane::broker
