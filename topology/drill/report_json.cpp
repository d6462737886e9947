#include "topology/drill/readiness.hpp"
#include "topology/drill/report.hpp"
#include "topology/drill/timeline_svg.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

namespace sealane::topology {
namespace {

namespace json = boost::json;

json::value milliseconds(const std::optional<Duration>& span) {
    if (!span) return nullptr;
    return static_cast<double>(span->count()) / 1e6;
}

json::array numbers(const std::vector<std::int64_t>& list) {
    json::array array;
    for (const std::int64_t number : list) array.push_back(number);
    return array;
}

json::array texts(const std::vector<std::string>& list) {
    json::array array;
    for (const std::string& text : list) array.push_back(json::string(text));
    return array;
}

json::array events(const DrillResult& result) {
    json::array array;
    for (const DrillEvent& event : result.events) {
        array.push_back(json::object{
            {"at_ms", milliseconds(event.at - result.log.times.start)}, {"what", event.what}
        });
    }
    return array;
}

json::array checks_array(const std::vector<ReadinessCheck>& checks) {
    json::array array;
    for (const ReadinessCheck& check : checks) {
        array.push_back(json::object{
            {"check", check.name},
            {"verdict", name_of(check.verdict)},
            {"seen", check.what},
            {"mend", check.mend}
        });
    }
    return array;
}

json::value refusal(const std::optional<bool>& refused) {
    if (!refused) return "not asked: it does not answer";
    return *refused ? "refused" : "acknowledged";
}

}  // namespace

std::string checks_json(const std::vector<ReadinessCheck>& checks) {
    const json::object document{
        {"ready", is_ready(checks)},
        {"unknown_checks", texts(unknown_checks(checks))},
        {"checks", checks_array(checks)}
    };
    return json::serialize(document) + "\n";
}

std::string report_json(const DrillResult& result) {
    const DrillFindings& f = result.findings;
    const auto missed = missed_objectives(result);
    const bool planned = result.plan.move == DrillMove::kSwitchover;
    json::object document{
        {"drill",
         planned ? "hand a replica link over to its standby" : "lose the primary of a replica link"
        },
        {"name", result.plan.probes.topic},
        {"by", result.plan.by},
        {"principal", result.plan.principal},
        {"version", result.plan.version},
        {"probes_only", result.plan.scope == DrillScope::kProbes},
        {"runs", result.runs},
        {"link", result.plan.link},
        {"pair", result.plan.pair.empty() ? json::value() : json::value(result.plan.pair)},
        {"automatic_failover", result.plan.awaits_takeover()},
        {"clients_repointed", !result.plan.probes_follow_pair()},
        {"primary", result.plan.primary},
        {"standby", result.plan.standby},
        {"started_at_ms", result.started_at_ms},
        {"topic", result.plan.probes.topic},
        {"verdict", missed.empty() ? "objectives met" : "objectives missed"},
        {"missed", texts(missed)},
        {"unknown_checks", texts(unknown_checks(result.checks))},
        {"records",
         json::object{
             {"sent", f.sent},
             {"acknowledged", f.acked},
             {"lost", f.lost.size()},
             {"lost_numbers", numbers(f.lost)},
             {"duplicated", f.duplicates},
             {"duplicated_numbers", numbers(f.duplicated)},
             {"reordered", f.reordered},
             {"skipped_by_consumer", f.skipped_by_consumer},
             {"redelivered_to_consumer", f.redelivered},
         }},
        {"rpo_ms", milliseconds(f.rpo)},
        {"rto_write_ms", milliseconds(f.rto_write)},
        {"rto_read_ms", milliseconds(f.rto_read)},
        {"failback_pause_ms", milliseconds(f.failback_pause)},
        {"rto_parts_ms",
         json::object{
             {"detect", milliseconds(f.detect)},
             {"promote", milliseconds(f.promote)},
             {"move_writers", milliseconds(f.move_writers)},
             {"other_outages", milliseconds(result.log.times.other_outages)},
         }},
        {"objectives_ms",
         json::object{
             {"rpo", milliseconds(result.plan.objectives.rpo)},
             {"rto", milliseconds(result.plan.objectives.rto)},
         }},
        {"mirror_latency_ms",
         json::object{
             {"p50", milliseconds(f.mirror_latency(0.5))},
             {"p99", milliseconds(f.mirror_latency(0.99))},
         }},
        {"promoted", texts(result.promoted)},
        {"late_write_to_primary", refusal(result.refused)},
        {"checks", checks_array(result.checks)},
        {"events", events(result)},
        {"acknowledgements", acknowledgements_json(count_acknowledgements(result.log))},
    };
    return json::serialize(document) + "\n";
}

}  // namespace sealane::topology
