#include "tests/simulation/scenario/moves_judge.hpp"

#include "tests/simulation/scenario/record_checks.hpp"

#include <algorithm>

namespace sealane::simulation {

std::vector<checker::Violation> judge_moves(const Moved& moved) {
    checker::Report report;
    for (const auto& [partition, log] : moved.writer.logs)
        if (!partition.topic.starts_with("salvage."))
            check_same_log(partition, log, moved.standby, report);
    const RecordCounts log = records_in(moved.writer, kTopic);
    const RecordCounts kept = salvaged_records(moved.writer, moved.standby);
    check_once(log, "at the writer", report);
    check_aggregated(
        {log, kept, records_in(moved.region, kTopic), moved.gives_up, moved.clients.back().name},
        report
    );
    for (const MovingWriter& client : moved.clients) {
        for (const std::string& value : client.acknowledged) {
            if (log.contains(value)) continue;
            if (!kept.contains(value)) report.add("lost-write", value);
            if (moved.only_planned) report.add("cut", value);
        }
    }
    check_group(moved.group, moved.writer, report);
    return report.take();
}

std::size_t changes_of_writer(const std::vector<MovingWriter>& clients) {
    std::vector<Acknowledgement> all;
    for (const MovingWriter& client : clients)
        all.insert(all.end(), client.answers.begin(), client.answers.end());
    std::ranges::sort(all, {}, &Acknowledgement::answered);
    std::size_t changes = 0;
    Acknowledgement first_of_turn{"alpha", {}, {}};
    for (const Acknowledgement& one : all) {
        if (one.cluster == first_of_turn.cluster || one.sent <= first_of_turn.answered) continue;
        first_of_turn = one;
        ++changes;
    }
    return changes;
}

}  // namespace sealane::simulation
