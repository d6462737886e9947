#include "topology/console/drill_watch.hpp"

#include "topology/base/child_process.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/drill/drill_journal.hpp"
#include "topology/drill/drill_verdict.hpp"
#include "topology/drill/timeline_svg.hpp"
#include "topology/links/who_asks.hpp"

#include <boost/json/parse.hpp>

#include <filesystem>
#include <set>

namespace sealane::topology {
namespace {

namespace json = boost::json;
using runtime::Task;

constexpr ResponseTimeout kWatchPatience{5s};
constexpr std::string_view kReport = "/report";

// How long a phase takes, as far as the plan says.
std::optional<Duration> expected(const DrillPlan& plan, DrillPhase phase) {
    switch (phase) {
        case DrillPhase::kBaseline:
            return plan.baseline;
        case DrillPhase::kMove:
            if (plan.move == DrillMove::kFailover) return plan.detection.silence;
            return std::nullopt;
        case DrillPhase::kGoOn:
            return plan.after;
        default:
            return std::nullopt;
    }
}

bool is_over(DrillPhase phase) {
    return phase == DrillPhase::kEnded || phase == DrillPhase::kAborted;
}

json::array events_of(const DrillResult& state) {
    json::array events;
    for (const DrillEvent& event : state.events)
        events.push_back(
            json::object{{"at_ms", to_ms(event.at - state.log.times.start)}, {"what", event.what}}
        );
    return events;
}

json::value field(const json::value& report, std::string_view name) {
    const json::object* object = report.if_object();
    const json::value* found = object != nullptr ? object->if_contains(name) : nullptr;
    return found != nullptr ? *found : json::value();
}

}  // namespace

void DrillWatch::start() {
    std::set<std::string> clusters;
    for (const Link& link : state_.topology().links)
        if (link.kind == LinkKind::kReplica) clusters.insert({link.from.value, link.to.value});
    for (const std::string& name : clusters)
        state_.tasks().spawn([this, name] { return watch(name); });
}

Task<void> DrillWatch::watch(std::string cluster) {
    runtime::World& world = state_.context().world;
    const TopicPartition journal{kDrillTopic, PartitionId(0)};
    Offset place = kNoOffset;
    while (!state_.tasks().stopping()) {
        const Instant begun = world.now();
        const SeenCluster* seen = state_.cluster(cluster);
        const bool has_drills = seen != nullptr && seen->answers && seen->state &&
                                seen->state->partition(journal) != nullptr;
        const auto client = state_.pool().get(cluster);
        if (has_drills && client) {
            DrillJournal reader(**client);
            const auto entries = co_await reader.read_on(place, begun + kWatchPatience);
            co_await reader.stop();
            if (entries)
                for (const auto& [key, text] : *entries)
                    if (text) take(key, *text);
        }
        for (const auto& [drill, known] : drills_) show(drill);
        co_await state_.rest(begun);
    }
}

void DrillWatch::take(const std::string& key, const std::string& text) {
    if (key.ends_with(kReport)) {
        boost::system::error_code broken;
        json::value report = json::parse(text, broken);
        if (!broken) drills_[key.substr(0, key.size() - kReport.size())].report = std::move(report);
        return;
    }
    if (key.ends_with(audit::kVerdictKeySuffix) || key.ends_with(audit::kCopiedVerdictKeySuffix))
        if (const auto verdict = audit::parse_verdict(text))
            drills_[verdict->drill].verdict = verdict->verdict;
    if (key.contains('/')) return;
    runtime::World& world = state_.context().world;
    auto told = read_state(text, world.now(), world.wall());
    if (!told) return;
    std::optional<DrillResult>& known = drills_[key].state;
    // The other cluster may be behind with it.
    const auto place = [](const DrillResult& one) { return std::pair(one.runs, one.phase); };
    if (!known || place(*told) >= place(*known)) known = *std::move(told);
}

bool DrillWatch::broke_off(const DrillResult& state) {
    if (is_over(state.phase) || state.host != this_host()) return false;
    std::error_code unreadable;
    const std::string self = std::filesystem::read_symlink("/proc/self/exe", unreadable).string();
    return !is_running(static_cast<pid_t>(state.process), self);
}

void DrillWatch::show(const std::string& drill) {
    const Known& known = drills_.at(drill);
    if (!known.state) return;
    const DrillResult& state = *known.state;
    const DrillPlan& plan = state.plan;
    json::object row{
        {"name", drill},
        {"link", plan.link},
        {"pair", plan.pair.empty() ? json::value() : json::value(plan.pair)},
        {"by", plan.by},
        {"move", name_of(plan.move)},
        {"probes_only", plan.scope == DrillScope::kProbes},
        {"started_at_ms", state.started_at_ms},
        {"over", is_over(state.phase)},
        {"phase", name_of(state.phase)},
        {"step", static_cast<int>(state.phase)},
        {"expected_ms", ms_or_null(expected(plan, state.phase))},
        {"rpo_ms", field(known.report, "rpo_ms")},
        {"rto_ms", field(known.report, "rto_write_ms")},
        {"rpo_objective_ms", ms_or_null(plan.objectives.rpo)},
        {"rto_objective_ms", ms_or_null(plan.objectives.rto)},
        {"cause", state.events.empty() ? "" : state.events.back().what},
        {"next", ""},
        {"verdict", name_of(state.phase)}
    };
    const std::string verdict = verdict_of_report(known.report);
    if (ends_before_probes(known.verdict)) row["verdict"] = known.verdict;
    if (state.phase == DrillPhase::kEnded && !verdict.empty()) row["verdict"] = verdict;
    if (broke_off(state)) {
        row["verdict"] = "interrupted";
        row["next"] = state_.commands().line({"drill abort", {}, {{"link", plan.link}}});
    }
    state_.put("drills", std::move(row));
}

Result<json::object> DrillWatch::answer(const std::string& name) const {
    const auto found = drills_.find(name);
    const json::object* row = state_.board().row("drills", name);
    if (found == drills_.end() || row == nullptr)
        return fail(ErrorCode::kNotFound, "the clusters have recorded no drill " + name);
    const auto& state = found->second.state;
    const auto& report = found->second.report;
    const auto counts = acknowledgements_from(field(report, "acknowledgements"));
    return json::object{
        {"drill", *row},
        {"events", events_of(*state)},
        {"clients", clients_text(state->plan)},
        {"report", report},
        {"chart_svg", counts ? json::value(timeline_svg(*state, *counts)) : json::value()}
    };
}

}  // namespace sealane::topology
