#include "tests/simulation/scenario/operations_judge.hpp"

#include <algorithm>

namespace sealane::simulation {
namespace {

using checker::WrittenRecord;

// Returns the number of the writer's newest record for each of its keys.
std::map<std::int64_t, std::int64_t> newest_by_key(
    const MovingWriter& writer, const RecordCounts& records
) {
    std::map<std::int64_t, std::int64_t> newest;
    for (const auto& [value, count] : records) {
        const WrittenRecord record = WrittenRecord::parse(value);
        if (record.writer != writer.name) continue;
        std::int64_t& number = newest[record.number % writer.keys];
        number = std::max(number, record.number);
    }
    return newest;
}

// The two clusters compact at different times, so only the last record of each key must be equal.
WholeCluster fully_compacted(WholeCluster cluster, const MovingWriter& writer) {
    std::set<std::int64_t> seen;
    checker::LogContent& log = cluster.logs[writer.partition];
    checker::LogContent kept;
    for (auto one = log.rbegin(); one != log.rend(); ++one)
        if (one->record.writer != writer.name ||
            seen.insert(one->record.number % writer.keys).second)
            kept.push_back(*one);
    log.assign(kept.rbegin(), kept.rend());
    return cluster;
}

void check_standby(const TeamState& team, const QuietMoment& moment, checker::Report& report) {
    WholeCluster primary = moment.clusters.at(team.primary);
    WholeCluster standby = moment.clusters.at(team.standby());
    for (const MovingWriter& writer : moment.writers) {
        if (writer.keys == 0) continue;
        primary = fully_compacted(std::move(primary), writer);
        standby = fully_compacted(std::move(standby), writer);
    }
    for (const auto& [partition, log] : primary.logs)
        if (team_of(partition.topic) == team.name) check_same_log(partition, log, standby, report);
}

// Leaves out records that compaction may have removed because `held` has a newer one.
std::set<std::string> acknowledged_but_not_in(
    const RecordCounts& held, const TeamState& team, const QuietMoment& moment
) {
    std::set<std::string> missing;
    for (const auto& [topic, values] : moment.ledger.acknowledged)
        for (const std::string& value : values)
            if (team_of(topic) == team.name && !held.contains(value)) missing.insert(value);
    for (const MovingWriter& writer : moment.writers) {
        if (team_of(writer.name) != team.name) continue;
        std::map<std::int64_t, std::int64_t> newest;
        if (writer.keys != 0) newest = newest_by_key(writer, held);
        for (const std::string& value : writer.acknowledged) {
            const std::int64_t number = WrittenRecord::parse(value).number;
            const bool is_superseded = writer.keys != 0 && newest[number % writer.keys] > number;
            if (!held.contains(value) && !is_superseded) missing.insert(value);
        }
    }
    return missing;
}

void check_aggregates(
    const TeamState& team,
    const QuietMoment& moment,
    const RecordCounts& salvaged,
    checker::Report& report
) {
    const WholeCluster& primary = moment.clusters.at(team.primary);
    if (team.name == team_of(kRegionTopics) && moment.clusters.contains("region"))
        check_aggregated(
            {records_in(primary, kRegionTopics),
             salvaged,
             records_in(moment.clusters.at("region"), kRegionTopics),
             team.ever_abandoned_standby,
             team.name + ".txn"},
            report
        );
    if (team.name != team_of(kEdgeTopic) || !moment.clusters.contains("edge")) return;
    RecordCounts from_edge = records_in(primary, kEdgeTopic);
    std::erase_if(from_edge, [](const auto& one) { return one.first.starts_with(kAdminHost); });
    check_aggregated({records_in(moment.clusters.at("edge"), kEdgeTopic), {}, from_edge}, report);
}

}  // namespace

std::set<std::string> judge_team_records(
    const TeamState& team, const QuietMoment& moment, checker::Report& report
) {
    const WholeCluster& primary = moment.clusters.at(team.primary);
    const RecordCounts records = records_in(primary, team.name + ".");
    const RecordCounts salvaged = salvaged_records(primary, moment.clusters.at(team.standby()));
    check_standby(team, moment, report);
    check_once(records, "at the primary", report);
    check_aggregates(team, moment, salvaged, report);
    for (const MovingGroup& group : moment.groups)
        if (team_of(group.name) == team.name && primary.logs.contains(group.partition))
            check_group(group, primary, report);

    RecordCounts anywhere = records;
    anywhere.insert(salvaged.begin(), salvaged.end());
    for (const std::string& value : acknowledged_but_not_in(anywhere, team, moment))
        report.add("lost-write", value);

    std::set<std::string> left_behind = acknowledged_but_not_in(records, team, moment);
    std::int64_t newly_left = 0;
    for (const std::string& value : left_behind) {
        if (team.left_behind.contains(value)) continue;
        // The old primary may have compacted the others away, or else they are lost writes.
        if (salvaged.contains(value)) ++newly_left;
        if (team.failovers == 0) report.add("cut", value);
    }
    if (team.failovers == 1 && team.exact_loss && *team.exact_loss < newly_left)
        report.add(
            "understated-loss",
            "the failover of team " + team.name + " reported " + std::to_string(*team.exact_loss) +
                " lost records and left " + std::to_string(newly_left) + " behind"
        );
    return left_behind;
}

}  // namespace sealane::simulation
