#include "tests/simulation/accidents/accident_plan.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::simulation {
namespace {

struct AccidentName {
    AccidentKind kind;
    std::string_view name;
};
constexpr AccidentName kAccidentNames[] = {
    {AccidentKind::kLongAbsence, "long-absence"},
    {AccidentKind::kHungDisk, "hung-disk"},
    {AccidentKind::kOneWayCut, "one-way-cut"},
    {AccidentKind::kRestoredDirectory, "restored-directory"},
    {AccidentKind::kRestoredPartition, "restored-partition"},
    {AccidentKind::kDeletedFiles, "deleted-files"},
    {AccidentKind::kFlippedBytes, "flipped-bytes"},
    {AccidentKind::kDamagedMetadata, "damaged-metadata"},
    {AccidentKind::kPowerCut, "power-cut"},
    {AccidentKind::kLostMachine, "lost-machine"},
    {AccidentKind::kForcedElection, "forced-election"},
    {AccidentKind::kDamagedElection, "damaged-election"},
    {AccidentKind::kBadSectors, "bad-sectors"},
    {AccidentKind::kDamagedJournal, "damaged-journal"},
    {AccidentKind::kFailedDisk, "failed-disk"},
    {AccidentKind::kFullDisk, "full-disk"},
    {AccidentKind::kUnmountedDisk, "unmounted-disk"},
    {AccidentKind::kKilledMove, "killed-move"},
};
constexpr std::string_view kAccidentsWithSeveralDisks =
    "failed-disk,failed-disk,full-disk,unmounted-disk,killed-move,killed-move,power-cut,lost-"
    "machine,long-absence";

bool needs_several_disks(AccidentKind kind) {
    return kind >= AccidentKind::kFailedDisk;
}

// The nodes of a plan of the replicated scenario that has three voters.
std::vector<NodePlan> draw_nodes(Rng& rng, int brokers) {
    while (true) {
        auto plan =
            draw_replicated_plan(rng.next(), plan_start(), {.brokers = brokers, .faults = false});
        if (plan.nodes.front().config.cluster.voters.size() == 3) return std::move(plan.nodes);
    }
}

// `rng` is a copy, so that all nodes get the same settings.
void shorten_timers(Rng rng, const AccidentPlan& plan, broker::BrokerConfig& config) {
    config.cleaner.backoff = draw_duration(rng, 500ms, 2s);
    config.cleaner.dedupe_buffer_bytes = 1 << 20;
    config.retention_check_interval = draw_duration(rng, 500ms, 3s);
    config.checkpoint_interval = draw_duration(rng, 500ms, 5s);
    config.topic_defaults.file_delete_delay_ms = rng.between(0, 3'000);
    if (rng.chance(1, 2)) config.topic_defaults.replica_hold_ms = rng.between(5'000, 15'000);
    config.producer_id_expiration = draw_duration(rng, kShortestProducerExpiration, 20s);
    config.transactional_id_expiration_ms = rng.between(4'000, 15'000);
    config.offsets_retention_ms = to_ms(plan.offsets_retention);
    config.offsets_topic_partitions = 1;
    config.offsets_topic_segment_bytes = 2048;
    config.transactions_topic_partitions = 1;
    config.transactions_topic_segment_bytes = 4096;
    config.cluster.leader_imbalance_check_interval = draw_duration(rng, 5s, 60s);
    config.cluster.snapshot_bytes = rng.between(1, 4) * 1024;
    // Short polls would take most of a run's processor time.
    config.cluster.replica_fetch_wait = broker::ClusterConfig{}.replica_fetch_wait;
}

std::vector<TopicPlan> draw_topics(Rng& rng, const AccidentPlan& plan) {
    const auto topic = [&rng](std::string name, std::map<std::string, std::string> configs) {
        configs["segment.bytes"] = std::to_string(rng.between(1024, 3072));
        return TopicPlan{std::move(name), 1, std::move(configs)};
    };
    return {
        topic(kKeptTopic, {{"retention.ms", "-1"}}),
        topic(
            kCompactedTopic,
            {{"cleanup.policy", "compact"},
             {"min.cleanable.dirty.ratio", "0.01"},
             {"segment.ms", "2000"},
             {"delete.retention.ms", std::to_string(to_ms(plan.delete_retention))}}
        ),
        topic(kExpiringTopic, {{"retention.ms", std::to_string(to_ms(plan.retention))}}),
        topic(kPlainTopic, {{"sealane.flush", plan.flushes_to_os ? "os" : "synced"}}),
    };
}

}  // namespace

std::string_view name_of(AccidentKind kind) {
    return std::ranges::find(kAccidentNames, kind, &AccidentName::kind)->name;
}

Result<std::vector<AccidentKind>> parse_accident_kinds(std::string_view names) {
    std::vector<AccidentKind> kinds;
    std::string known;
    for (const auto& [kind, name] : kAccidentNames) {
        if (names.empty() && !needs_several_disks(kind)) kinds.push_back(kind);
        known.append(known.empty() ? "" : ", ").append(name);
    }
    for (const auto part : std::views::split(names, ',')) {
        const std::string name(part.begin(), part.end());
        const auto* found = std::ranges::find(kAccidentNames, name, &AccidentName::name);
        if (found == std::end(kAccidentNames))
            return fail(ErrorCode::kBadConfig, "'" + name + "' is not one of " + known);
        kinds.push_back(found->kind);
    }
    return kinds;
}

AccidentPlan draw_accident_plan(std::uint64_t seed, const ScenarioOptions& options) {
    Rng rng(seed ^ 0x6163'6369'6465'6e74ULL);
    AccidentPlan plan;
    plan.flushes_to_os = rng.chance(3, 4);
    plan.retention = draw_duration(rng, 6s, 20s);
    plan.delete_retention = draw_duration(rng, 1s, 4s);
    plan.offsets_retention = draw_duration(rng, 5s, 30s);
    plan.cluster.replication = rng.chance(1, 3) ? 2 : 3;
    const int brokers = rng.chance(1, 5) ? 4 : 3;
    plan.cluster.nodes =
        draw_nodes(rng, options.brokers == 0 ? brokers : std::max(3, options.brokers));
    const Rng timers = rng.fork();
    for (NodePlan& node : plan.cluster.nodes) shorten_timers(timers, plan, node.config);
    plan.cluster.topics = draw_topics(rng, plan);

    const bool is_disks_seed = options.accidents.empty() && seed % 4 == 2;
    const auto kinds =
        parse_accident_kinds(
            is_disks_seed ? kAccidentsWithSeveralDisks : std::string_view(options.accidents)
        )
            .value();
    if (std::ranges::any_of(kinds, needs_several_disks)) {
        for (NodePlan& node : plan.cluster.nodes)
            node.config.disks.log_dirs = {node.config.log_dir, "/disk1", "/disk2", "/disk3"};
    }
    const Omissions omitted = Omissions::parse(options.without).value_or(Omissions{});
    const std::size_t count = 1 + rng.below(3);
    for (std::size_t number = 0; number < count; ++number) {
        const Accident accident{number, draw_one(rng, kinds), rng.next()};
        // The quorum must survive while all replicas but one are down.
        if (accident.kind == AccidentKind::kForcedElection ||
            accident.kind == AccidentKind::kDamagedElection)
            plan.cluster.replication = 2;
        if (options.faults && !omitted.actions.contains(number)) plan.accidents.push_back(accident);
    }
    return plan;
}

std::vector<TopicPartition> AccidentPlan::partitions() const {
    std::vector<TopicPartition> all;
    for (const TopicPlan& topic : cluster.topics) all.push_back({topic.name, PartitionId(0)});
    return all;
}

std::vector<std::string> AccidentPlan::describe() const {
    std::vector<std::string> lines = cluster.describe();
    for (const Accident& accident : accidents)
        lines.push_back(
            "action:" + std::to_string(accident.number) + " " + std::string(name_of(accident.kind))
        );
    return lines;
}

}  // namespace sealane::simulation
