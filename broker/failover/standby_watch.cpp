#include "broker/failover/standby_watch.hpp"

#include "broker/failover/roles.hpp"
#include "broker/failover/sync_table.hpp"
#include "broker/failover/takeover.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

// Mirrors call the witness every second, and wait 3 s for it.
constexpr Duration kWatchHoldsFor = 5s;

// Such a standby would only fence a primary that may return.
bool has_mostly_full_disks(const Image& image, const NodeFaults& faults) {
    const auto full = std::ranges::count_if(faults.of_nodes, [&image](const auto& entry) {
        return entry.second == NodeFaults::Fault::kDiskFull &&
               image.brokers().contains(entry.first);
    });
    return 2 * full > std::ssize(image.brokers());
}

std::int32_t known_reverse_epoch(const Image& image, const LinkState& link) {
    const std::string reverse = outgoing_link(image, link.name);
    if (reverse.empty()) return -1;
    const FenceTable fences = FenceTable::of(image);
    const auto fence = fences.fences().find(reverse);
    return fence == fences.fences().end() ? 0 : fence->second.authority_epoch;
}

}  // namespace

void StandbyWatch::hear(const std::string& link, const kafka::MirrorWatch& watch) {
    Heard& heard = heard_[link];
    const Instant until = broker_.world.now() + kWatchHoldsFor;
    if (watch.asked.authority_epoch > 0) {
        heard.asked = watch.asked;
        heard.witness = watch.witness;
        heard.witness_until = until;
    }
    if (watch.rejoin_problem.empty() && watch.rejoin_phase == 0) return;
    heard.rejoin_phase = watch.rejoin_phase;
    heard.rejoin_problem = watch.rejoin_problem;
    heard.rejoin_error = watch.rejoin_error;
    heard.rejoin_problem_until = until;
}

kafka::StandbyReport StandbyWatch::report(const Image& image, const LinkState& link) const {
    kafka::StandbyReport report;
    report.claim = claim_of(link);
    report.automatic = link.automatic_failover;
    report.takeover = link.takeover;
    report.memory = standby_memory_of(image, link);
    report.memory.interrupted_epoch = link.interrupted_epoch;
    if (link.awaits_witness) report.memory.reverse_epoch = known_reverse_epoch(image, link);
    const failover::Role role = role_of(image, link);
    if (role.kind == failover::Role::Kind::kPrimary)
        report.held = {role.epoch.value, link.created_at_ms};
    if (role.kind == failover::Role::Kind::kStandby && link.topics.empty())
        report.idle = {role.epoch.next_of_target().value, link.created_at_ms};
    if (report.claim.authority_epoch > 0)
        report.obstacle = takeover_obstacle(image, link, [this](const TopicState& topic) {
            return effective_config(broker_.config.topic_defaults, topic.configs)
                .min_insync_replicas;
        });
    if (report.claim.authority_epoch > 0 && has_mostly_full_disks(image, broker_.node_faults()))
        report.obstacle = "most brokers have a full disk";
    report.memory.would_claim = report.automatic && report.obstacle.empty();
    const auto found = heard_.find(link.name);
    if (found == heard_.end()) return report;
    const Heard& heard = found->second;
    const Instant now = broker_.world.now();
    if (now < heard.witness_until && heard.asked == report.claim) report.witness = heard.witness;
    if (now >= heard.rejoin_problem_until) return report;
    report.rejoin_phase = heard.rejoin_phase;
    report.rejoin_problem = heard.rejoin_problem;
    report.rejoin_error = heard.rejoin_error;
    return report;
}

void StandbyWatch::collect(runtime::MetricSink& sink) const {
    if (!broker_.metadata.is_active()) return;
    const auto image = broker_.metadata.image();
    for (const auto& [name, link] : links_.get().links()) {
        if (link.takeover.grant.automatic)
            sink.gauge(
                "sealane_pair_automatic_failover_timestamp_seconds",
                "When this cluster last took over from the link's source by itself.",
                static_cast<double>(link.takeover.began_ms) / 1000,
                {{"link", name}}
            );
        if (!link.automatic_failover || claim_of(link).authority_epoch == 0) continue;
        const kafka::StandbyReport now = report(*image, link);
        const bool is_ready =
            now.obstacle.empty() && now.witness.verdict == kafka::kVerdictWouldGrant;
        sink.gauge(
            "sealane_pair_automatic_failover_ready",
            "1 if this standby would take over by itself if the link's source were lost now.",
            is_ready ? 1 : 0,
            {{"link", name}}
        );
    }
}

}  // namespace sealane::broker
