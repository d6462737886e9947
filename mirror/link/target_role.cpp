#include "mirror/link/target_role.hpp"

#include <set>

namespace sealane::mirror {

TargetRole role_of(const TargetFacts& facts) {
    if (!facts.here.writes) return TargetRole::kStandby;
    if (failover::primary_of(facts.here.standing(), facts.other.standing()) ==
        failover::Primary::kSecond)
        return TargetRole::kSuperseded;
    const bool is_blank = facts.here.reign == 1 && !facts.has_topics;
    if (is_blank && facts.other.reign == 0 && facts.waited < kTargetReportLifetime)
        return TargetRole::kUndecided;
    return TargetRole::kPrimary;
}

void TargetReports::note(
    const std::string& link, const std::string& target, PairWord state, Instant now
) {
    reports_.insert_or_assign({link, target}, std::pair{state, now});
}

PairWord TargetReports::of(const std::string& link, const std::string& target, Instant now) const {
    const auto found = reports_.find({link, target});
    if (found == reports_.end()) return {};
    const auto& [state, heard] = found->second;
    return now - heard < kTargetReportLifetime ? state : PairWord{};
}

PairWord TargetReports::of_others(
    const std::string& link, const std::vector<std::string>& targets, Instant now
) const {
    PairWord latest;
    bool has_all = true;
    for (const std::string& target : targets) {
        const PairWord report = of(link, target, now);
        has_all = has_all && report.reign > 0;
        if (failover::primary_of(latest.standing(), report.standing()) != failover::Primary::kFirst)
            latest = report;
    }
    return latest.writes || has_all ? latest : PairWord{};
}

OriginBindings bindings_in(const std::vector<PartitionOrigins>& partitions) {
    std::set<Uuid> replaced;
    for (const PartitionOrigins& partition : partitions) {
        std::map<std::string_view, Uuid> latest;
        for (const auto& position : partition.origins) {
            const kafka::MirrorOrigin& origin = position.origin;
            Uuid& id = latest.try_emplace(origin.topic_name, origin.topic_id).first->second;
            if (id != origin.topic_id) replaced.insert(std::exchange(id, origin.topic_id));
        }
    }
    OriginBindings bindings;
    std::set<std::string_view> bound;
    for (const PartitionOrigins& partition : partitions) {
        for (const auto& position : partition.origins) {
            const kafka::MirrorOrigin& origin = position.origin;
            if (replaced.contains(origin.topic_id) || !bound.insert(origin.topic_name).second)
                continue;
            bindings.source_cluster_id = origin.cluster_id;
            bindings.topics.push_back({origin.topic_name, origin.topic_id, partition.target.topic});
        }
    }
    return bindings;
}

}  // namespace sealane::mirror
