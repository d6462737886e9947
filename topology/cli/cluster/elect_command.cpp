// sealane cluster elect: preferred and unclean leader elections.

#include "common/base/text.hpp"
#include "common/client/admin_cluster.hpp"
#include "topology/cli/cluster/cluster_command.hpp"
#include "topology/cli/output.hpp"
#include "topology/cluster/cluster_reader.hpp"
#include "topology/cluster/reassignment.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

// Which partitions to elect: those named, of those topics, or all.
Result<std::optional<std::vector<TopicPartition>>> chosen_partitions(
    const Invocation& invocation, const ClusterState& state
) {
    const auto topics = invocation.list("topic");
    const std::int64_t only = invocation.number("partition");
    if (topics.empty()) {
        if (invocation.has("partition"))
            return fail(ErrorCode::kBadConfig, "--partition needs --topic=TOPIC");
        return std::nullopt;
    }
    std::vector<TopicPartition> chosen;
    for (const ClusterPartition& partition : state.partitions) {
        if (std::ranges::find(topics, partition.id.topic) == topics.end()) continue;
        if (only < 0 || partition.id.partition.value == only) chosen.push_back(partition.id);
    }
    if (chosen.empty())
        return fail(ErrorCode::kUnknownTopicOrPartition, "there is no such topic or partition");
    return chosen;
}

// Prints what became of each; kFailed when one has not got its leader.
ExitCode show_outcomes(
    const ClusterSession& session, const std::vector<client::PartitionOutcome>& outcomes
) {
    Table table({"PARTITION", "RESULT"});
    boost::json::array rows;
    ExitCode code = ExitCode::kOk;
    for (const auto& outcome : outcomes) {
        const bool fine = outcome.error == ErrorCode::kNone;
        if (!fine) code = ExitCode::kFailed;
        const std::string result =
            fine ? "elected" : Error(outcome.error, outcome.message).to_string();
        table.row({outcome.partition.to_string(), result});
        rows.push_back(boost::json::object{
            {"topic", outcome.partition.topic},
            {"partition", outcome.partition.partition.value},
            {"elected", fine},
            {"error", fine ? "" : result}
        });
    }
    if (session.context.invocation.json()) {
        print_json(boost::json::object{{"cluster", session.name}, {"elections", std::move(rows)}});
    } else if (table.empty()) {
        note("no election was needed");
    } else {
        print(table.text());
    }
    return code;
}

std::string brokers_named(const std::vector<BrokerId>& ids) {
    return ids.empty() ? "none" : id_list(ids);
}

// The preview where the controller compares no logs, and elects the first running replica.
std::string loss_text(
    const ClusterPartition& partition,
    const UncleanElection& election,
    const std::map<BrokerId, BrokerDisk>& disks
) {
    const std::string candidate = std::to_string(election.candidate.value);
    const auto replica_text = [&](BrokerId id) {
        const auto disk = disks.find(id);
        if (disk == disks.end()) return concat("broker ", id.value, "\n");
        const auto size = disk->second.sizes.find(partition.id);
        const auto bytes = size == disk->second.sizes.end() ? 0 : size->second;
        return concat(
            "broker ", id.value, ", whose log has ", bytes_text(static_cast<double>(bytes)), "\n"
        );
    };
    std::string text = "candidate  " + replica_text(election.candidate);
    for (const BrokerId id : partition.replicas)
        if (id != election.candidate && disks.contains(id))
            text += "other      " + replica_text(id);
    if (election.safe) {
        return text + "loss       none: it has every acknowledged record\n";
    }
    return text + "loss       every record acknowledged after broker " + candidate +
           " left the in-sync replicas, permanently; consumers\n"
           "           past the new end are reset to it. " +
           (election.may_have_more.empty()
                ? "No log is known to be complete\n"
                : "Complete logs are on broker(s) " + brokers_named(election.may_have_more) +
                      ": start one of them, and nothing is lost\n");
}

// Prints what an unclean election would do. Fails if it could elect no leader at all.
Task<Status> preview_unclean(
    ClusterSession& session, const ClusterState& state, std::vector<TopicPartition> leaderless
) {
    client::ClusterAdmin admin(session.cluster);
    const auto previews =
        co_await admin.elect(client::ElectionType::kUncleanPreview, leaderless, session.deadline);
    // Apache Kafka and version 0.2 refuse the preview.
    const bool is_refused = !previews && previews.error().code() == ErrorCode::kInvalidRequest;
    if (!previews && !is_refused) co_return fail(previews.error());
    std::vector<client::PartitionOutcome> outcomes =
        previews.value_or(std::vector<client::PartitionOutcome>{});
    if (is_refused) {
        for (const TopicPartition& id : leaderless)
            outcomes.push_back({id, ErrorCode::kInvalidRequest, ""});
    }
    std::optional<std::map<BrokerId, BrokerDisk>> disks;
    Status any = fail(ErrorCode::kElectionNotNeeded, "a leader has been elected meanwhile");
    for (client::PartitionOutcome& outcome : outcomes) {
        const ClusterPartition* partition = state.partition(outcome.partition);
        if (partition == nullptr) continue;
        const UncleanElection election = foresee_unclean_election(state, *partition);
        if (election.candidate == kNoBroker) {
            outcome.error = ErrorCode::kEligibleLeadersNotAvailable;
            outcome.message = "no replica of " + partition->id.to_string() +
                              " is alive; start one of " + brokers_named(partition->replicas);
        } else if (outcome.error == ErrorCode::kInvalidRequest) {
            if (!disks) disks = co_await read_disks(session.cluster, state, session.deadline);
            outcome = {partition->id, ErrorCode::kNone, loss_text(*partition, election, *disks)};
        }
        note(
            partition->id.to_string() + " has no leader; replicas " +
            brokers_named(partition->replicas) + ", in sync " + brokers_named(partition->in_sync) +
            ", eligible " + brokers_named(partition->eligible) + "\n" + outcome.message
        );
        if (!any)
            any = outcome.error == ErrorCode::kNone ? Status{}
                                                    : Status(fail(outcome.error, outcome.message));
    }
    co_return any;
}

Task<Result<ExitCode>> elect_uncleanly(ClusterSession& session, const ClusterState& state) {
    const Invocation& invocation = session.context.invocation;
    SEALANE_CO_TRY(const auto chosen, chosen_partitions(invocation, state));
    std::vector<TopicPartition> leaderless;
    std::string topics;
    for (const ClusterPartition& partition : state.partitions) {
        if (partition.leader != kNoBroker ||
            (chosen && !std::ranges::binary_search(*chosen, partition.id)))
            continue;
        if (leaderless.empty() || leaderless.back().topic != partition.id.topic)
            topics += (topics.empty() ? "" : ",") + partition.id.topic;
        leaderless.push_back(partition.id);
    }
    if (leaderless.empty())
        co_return fail(ErrorCode::kElectionNotNeeded, "every chosen partition has a leader");
    SEALANE_CO_CHECK(co_await preview_unclean(session, state, leaderless));
    if (invocation.enabled("yes") && !chosen)
        note("--yes accepts a loss only for the topics that --topic names");
    if (!invocation.enabled("yes") || !chosen) {
        const std::string one =
            leaderless.size() == 1 ? concat(" --partition=", leaderless.front().partition.value)
            : invocation.has("partition") ? " --partition=" + invocation.text("partition")
                                          : "";
        print_error(
            {ErrorCode::kBadConfig,
             "nothing was done; to accept the loss: sealane cluster elect --unclean --topic=" +
                 topics + one + " --yes " + session.access}
        );
        co_return ExitCode::kUsage;
    }
    client::ClusterAdmin admin(session.cluster);
    SEALANE_CO_TRY(
        const auto outcomes,
        co_await admin.elect(client::ElectionType::kUnclean, leaderless, session.deadline)
    );
    co_return show_outcomes(session, outcomes);
}

Task<Result<ExitCode>> elect(ClusterSession& session) {
    SEALANE_CO_TRY(
        const ClusterState state,
        co_await read_cluster_state(session.cluster, session.access, session.deadline)
    );
    if (session.context.invocation.enabled("unclean"))
        co_return co_await elect_uncleanly(session, state);
    SEALANE_CO_TRY(const auto chosen, chosen_partitions(session.context.invocation, state));
    client::ClusterAdmin admin(session.cluster);
    SEALANE_CO_TRY(
        const auto outcomes,
        co_await admin.elect(client::ElectionType::kPreferred, chosen, session.deadline)
    );
    co_return show_outcomes(session, outcomes);
}

}  // namespace

CommandSpec elect_command() {
    return cluster_command({
        .words = "elect",
        .summary = "Elect preferred leaders, or force an unclean election",
        .details = "Without flags, each partition's first replica becomes its leader if it is in "
                   "sync. --unclean is\n"
                   "for partitions that have no leader. It elects the most complete log among the "
                   "running replicas, and\n"
                   "may lose acknowledged records. It prints each log and the loss, and does "
                   "nothing without --yes.",
        .flags = {"topic", "partition", "unclean", "yes"},
        .body = elect,
    });
}

}  // namespace sealane::topology
