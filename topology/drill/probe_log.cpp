#include "topology/drill/probe_log.hpp"

#include <algorithm>
#include <map>

namespace sealane::topology {
namespace {

// A shorter wait for an acknowledgement is latency.
constexpr Duration kShortestOutage = 1s;

std::vector<int> count_copies(const DrillLog& log) {
    std::vector<int> copies(log.probes.size());
    for (const StoredProbe& stored : log.stored) {
        if (stored.number < 0) continue;
        const auto index = static_cast<std::size_t>(stored.number);
        if (index < copies.size()) ++copies[index];
    }
    return copies;
}

std::int64_t count_reordered(const DrillLog& log) {
    std::int64_t reordered = 0;
    std::map<PartitionId, std::int64_t> highest;
    std::vector<bool> met(log.probes.size());
    for (const StoredProbe& stored : log.stored) {
        if (stored.number < 0 || static_cast<std::size_t>(stored.number) >= met.size()) continue;
        const auto index = static_cast<std::size_t>(stored.number);
        if (met[index]) continue;  // a copy: counted as a duplicate
        met[index] = true;
        const auto [at, first] = highest.emplace(stored.partition, stored.number);
        if (!first && stored.number < at->second) ++reordered;
        at->second = std::max(at->second, stored.number);
    }
    return reordered;
}

bool is_lost(const DrillLog& log, const Probe& probe, int copies) {
    if (!probe.acked) return false;
    if (!log.is_played || !probe.acked_by_primary) return copies == 0;
    return !probe.seen_at_standby || *probe.seen_at_standby > log.times.killed;
}

std::optional<Duration> between(std::optional<Instant> from, std::optional<Instant> to) {
    if (!from || !to) return std::nullopt;
    return *to - *from;
}

std::optional<Duration> longest_failback_wait(const DrillLog& log) {
    const auto& [from, to] = std::pair(log.times.failback_ordered, log.times.failback_ended);
    if (!from || !to) return std::nullopt;
    Duration longest{0};
    for (const Probe& probe : log.probes)
        if (probe.sent <= *to)
            longest = std::max(longest, probe.acked.value_or(*to) - std::max(probe.sent, *from));
    return longest;
}

}  // namespace

Duration DrillFindings::mirror_latency(double share) const {
    if (mirror_latencies.empty()) return {};
    const auto at = static_cast<std::size_t>(share * static_cast<double>(mirror_latencies.size()));
    return mirror_latencies[std::min(at, mirror_latencies.size() - 1)];
}

std::optional<Instant> start_of_outage(const DrillLog& log) {
    for (const Probe& probe : log.probes)
        if (!probe.acked || !probe.acked_by_primary) return std::max(probe.sent, log.times.killed);
    return std::nullopt;
}

Duration stalled_between(const DrillLog& log, Instant from, Instant to) {
    Duration stalled{0};
    Instant counted_to = from;
    for (const Probe& probe : log.probes) {
        const Instant end = std::min(probe.acked.value_or(to), to);
        if (end <= counted_to || end - std::max(probe.sent, from) < kShortestOutage) continue;
        stalled += end - std::max(probe.sent, counted_to);
        counted_to = end;
    }
    return stalled;
}

DrillFindings analyze(const DrillLog& log) {
    DrillFindings findings;
    const auto copies = count_copies(log);
    // A primary that fails in part acknowledges some partitions after the outage has begun.
    Instant last_accepted = log.times.killed;
    for (const Probe& probe : log.probes)
        if (probe.acked && probe.acked_by_primary && !log.is_played)
            last_accepted = std::max(last_accepted, *probe.acked);
    findings.sent = static_cast<std::int64_t>(log.probes.size());
    for (std::size_t i = 0; i < log.probes.size(); ++i) {
        const Probe& probe = log.probes[i];
        if (probe.acked) ++findings.acked;
        if (is_lost(log, probe, copies[i])) {
            findings.lost.push_back(static_cast<std::int64_t>(i));
            findings.rpo = std::max(findings.rpo, last_accepted - *probe.acked);
        }
        if (copies[i] > 1) {
            findings.duplicated.push_back(static_cast<std::int64_t>(i));
            findings.duplicates += copies[i] - 1;
        }
        if (copies[i] > 0 && probe.delivered == 0) ++findings.skipped_by_consumer;
        if (probe.delivered > 1) findings.redelivered += probe.delivered - 1;
        if (probe.acked && probe.acked_by_primary && probe.seen_at_standby) {
            findings.mirror_latencies.push_back(
                std::max(Duration{}, *probe.seen_at_standby - *probe.acked)
            );
        }
    }
    std::ranges::sort(findings.mirror_latencies);
    findings.reordered = count_reordered(log);
    const DrillTimes& times = log.times;
    findings.detect = between(times.killed, times.detected);
    // Nobody detects what was ordered.
    findings.promote = between(times.detected.value_or(times.killed), times.promoted);
    findings.move_writers = between(times.promoted, times.first_write);
    findings.rto_write = between(times.killed, times.first_write);
    findings.rto_read = between(times.killed, times.first_read);
    if (findings.rto_write) *findings.rto_write += times.other_outages;
    if (findings.rto_read) *findings.rto_read += times.other_outages;
    findings.failback_pause = longest_failback_wait(log);
    return findings;
}

}  // namespace sealane::topology
