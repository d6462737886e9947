#include "tests/simulation/scenario/record_checks.hpp"

#include "common/base/coverage_marks.hpp"

#include <algorithm>

namespace sealane::simulation {

RecordCounts records_in(const WholeCluster& cluster, std::string_view prefix) {
    RecordCounts records;
    for (const auto& [partition, log] : cluster.logs) {
        if (!partition.topic.starts_with(prefix)) continue;
        for (const checker::LogRecord& one : log) ++records[one.record.text()];
    }
    return records;
}

RecordCounts salvaged_records(const WholeCluster& one, const WholeCluster& other) {
    RecordCounts records = records_in(one, "salvage.");
    records.merge(records_in(other, "salvage."));
    return records;
}

void check_same_log(
    const TopicPartition& partition,
    const checker::LogContent& log,
    const WholeCluster& standby,
    checker::Report& report
) {
    const auto there = standby.logs.find(partition);
    const bool same = there != standby.logs.end() &&
                      std::ranges::equal(log, there->second, [](const auto& a, const auto& b) {
                          return a.offset == b.offset && a.record == b.record;
                      });
    if (!same) report.add("diverged", partition.to_string());
}

void check_once(const RecordCounts& records, const std::string& where, checker::Report& report) {
    for (const auto& [value, count] : records)
        if (count > 1) report.add("doubled", std::string(value).append(" ").append(where));
}

void check_group(const MovingGroup& group, const WholeCluster& primary, checker::Report& report) {
    for (const checker::LogRecord& one : primary.logs.at(group.partition))
        if (!group.read.contains(one.record.text()))
            report.add("skipped", one.record.text() + " at " + std::to_string(one.offset.value));
}

void check_aggregated(const Aggregated& aggregated, checker::Report& report) {
    for (const auto& [value, count] : aggregated.source) {
        const bool may_lack = aggregated.standby_was_abandoned &&
                              value.starts_with(aggregated.transactional_writer + "#");
        if (!aggregated.aggregate.contains(value) && !may_lack) report.add("not-carried", value);
    }
    for (const auto& [value, count] : aggregated.aggregate)
        if (!aggregated.source.contains(value) && !aggregated.salvaged.contains(value))
            report.add("unexplained", value);
    if (aggregated.standby_was_abandoned) return;
    // If a failover lost both a record and its response, the producer has written it to both
    // primaries.
    RecordCounts copies = aggregated.aggregate;
    for (auto& [value, count] : copies) {
        if (!aggregated.source.contains(value) || !aggregated.salvaged.contains(value)) continue;
        if (count == 2) SEALANE_MARK("aggregated-from-both-primaries");
        --count;
    }
    check_once(copies, "in the aggregate", report);
}

}  // namespace sealane::simulation
