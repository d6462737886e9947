#include "tests/simulation/scenario/moves_judge.hpp"

#include <algorithm>

namespace sealane::simulation {
namespace {

using checker::Violation;

constexpr std::string_view kKept = "salvage.";
constexpr std::size_t kTold = 5;  // of each kind

using Values = std::map<std::string, int>;  // and how often they are there

Values values_of(const WholeCluster& cluster, bool kept) {
    Values values;
    for (const auto& [partition, log] : cluster.logs) {
        if (partition.topic.starts_with(kKept) != kept) continue;
        for (const checker::LogRecord& one : log) ++values[one.record.text()];
    }
    return values;
}

std::string place_of(const WholeCluster& cluster, const std::string& value) {
    for (const auto& [partition, log] : cluster.logs)
        for (const checker::LogRecord& one : log)
            if (!partition.topic.starts_with(kKept) && one.record.text() == value)
                return " at " + partition.to_string() + "@" + std::to_string(one.offset.value);
    return "";
}

class Findings {
 public:
    void add(const std::string& kind, const std::string& detail) {
        if (++counts_[kind] <= kTold) all_.push_back({kind, detail});
    }
    std::vector<Violation> take() {
        for (const auto& [kind, count] : counts_)
            if (count > kTold) all_.push_back({kind, std::to_string(count) + " in all"});
        return std::move(all_);
    }

 private:
    std::map<std::string, std::size_t> counts_;
    std::vector<Violation> all_;
};

void compare(const Moved& moved, Findings& findings) {
    for (const auto& [partition, log] : moved.writer.logs) {
        if (partition.topic.starts_with(kKept)) continue;
        const auto there = moved.standby.logs.find(partition);
        const bool same = there != moved.standby.logs.end() &&
                          std::ranges::equal(log, there->second, [](const auto& a, const auto& b) {
                              return a.offset == b.offset && a.record == b.record;
                          });
        if (!same) findings.add("diverged", partition.to_string());
    }
}

}  // namespace

std::vector<Violation> judge_moves(const Moved& moved) {
    Findings findings;
    compare(moved, findings);
    const Values log = values_of(moved.writer, false);
    const Values region = values_of(moved.region, false);
    Values kept = values_of(moved.writer, true);
    kept.merge(values_of(moved.standby, true));
    // The aggregate has passed over a transaction where the standby had aborted it. When that one
    // is given up, the old writer may have committed it, and nothing tells the aggregate to go back
    // for it: who comes from records that both have looks as if it had read them here.
    const std::string transactional = moved.clients.back().name + "#";
    for (const auto& [value, count] : log) {
        const bool may_lack = moved.gives_up && value.starts_with(transactional);
        if (count > 1) findings.add("doubled", value + " at the writer");
        if (!region.contains(value) && !may_lack)
            findings.add("not-carried", value + place_of(moved.writer, value));
    }
    for (const auto& [value, count] : region) {
        if (count > 1 && !moved.gives_up) findings.add("doubled", value + " in the aggregate");
        if (!log.contains(value) && !kept.contains(value)) findings.add("unexplained", value);
    }
    for (const MovingWriter& client : moved.clients) {
        for (const std::string& value : client.acknowledged) {
            if (log.contains(value)) continue;
            if (!kept.contains(value)) findings.add("lost-write", value);
            if (moved.only_planned) findings.add("cut", value);
        }
    }
    for (const checker::LogRecord& one : moved.writer.logs.at(moved.group.partition))
        if (!moved.group.read.contains(one.record.text()))
            findings.add("skipped", one.record.text() + " at " + std::to_string(one.offset.value));
    return findings.take();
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
