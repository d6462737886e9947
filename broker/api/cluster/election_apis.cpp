// ElectLeaders for operators, and ReportReplicaLogs for brokers. They share the reports. Brokers
// repeat theirs, so an election that has to wait needs no timer here.

#include "broker/api/cluster/cluster_handlers.hpp"
#include "broker/api/cluster/deciding.hpp"
#include "broker/metadata/leader_election.hpp"
#include "broker/metadata/replica_sets.hpp"
#include "broker/metadata/topic_decisions.hpp"

#include <algorithm>
#include <memory>
#include <set>

namespace sealane::broker {
namespace {

struct ReportDecision {
    Records records;
    kafka::ReportReplicaLogsResponse response;
};

ReportDecision decide_on_report(
    const Services& services,
    LogReports& reports,
    const Image& image,
    const ClusterPolicy& policy,
    const kafka::ReportReplicaLogsRequest& request
) {
    const BrokerId sender = request.broker_id;
    const BrokerState* broker = image.broker(sender);
    if (broker == nullptr || broker->epoch != request.broker_epoch)
        return {{}, {ErrorCode::kStaleBrokerEpoch}};
    const Instant now = services.world.now();
    reports.add(image, request, now);
    ReportDecision decision;
    std::set<std::pair<Uuid, PartitionId>> done;
    Image::TopicPtr topic;
    TopicRules rules;
    for (const auto& log : request.logs) {
        const PartitionState* state = image.partition(log.topic_id, log.partition);
        if (state == nullptr || state->leader_epoch != log.leader_epoch) continue;
        if (!has(state->replicas, sender) || !done.emplace(log.topic_id, log.partition).second)
            continue;
        if (topic == nullptr || topic->id != log.topic_id) {
            topic = image.topic(log.topic_id);
            rules = rules_of(policy, *topic);
        }
        // After the metadata went back in time, a log can have epochs that would be issued again.
        if (!log.epochs.empty() && log.epochs.back().epoch > state->leader_epoch &&
            LogCondition{log.condition} != LogCondition::kDamaged &&
            services.partitions.epochs_of(services.metadata.newest(), topic->name) ==
                LogEpochs::kOwn) {
            const auto raised =
                raise_leader_epoch(image, {topic->name, log.partition}, log.epochs.back().epoch);
            std::ranges::copy(raised.value(), std::back_inserter(decision.records));
            continue;
        }
        const ElectionPartition at{*topic, rules, log.partition, *state};
        std::optional<kafka::PartitionChangeRecord> record;
        if (state->leader == kNoBroker) {
            record = elect_by_logs(image, at, reports.of(image, at), now);
        } else if (!services.partitions.may_drop_tail(
                       services.metadata.newest(), {topic->name, log.partition}, sender
                   )) {
            record = hear_objection(image, at, sender);
        }
        if (record) decision.records.emplace_back(*std::move(record));
    }
    return decision;
}

}  // namespace

void add_election_apis(ApiRegistry& registry, Services& services) {
    using Elect = kafka::ElectLeadersRequest;
    using Report = kafka::ReportReplicaLogsRequest;
    const auto reports = std::make_shared<LogReports>();
    const auto elect = [reports](
                           const Image& image, const ClusterPolicy& policy, const Elect& request
                       ) { return elect_leaders(image, policy, request, *reports); };
    const auto report = [&services, reports](
                            const Image& image, const ClusterPolicy& policy, const Report& request
                        ) { return decide_on_report(services, *reports, image, policy, request); };
    registry.add_controller<Elect>({0, 2}, deciding<Elect>(services, elect));
    registry.add_cluster<Report>({0, 0}, deciding<Report>(services, report));
}

}  // namespace sealane::broker
