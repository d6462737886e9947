#include "topology/drill/drill_state.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <array>
#include <exception>
#include <utility>

namespace sealane::topology {
namespace {

namespace json = boost::json;

constexpr std::array<std::string_view, 10> kPhases = {
    "set up",
    "baseline",
    "fault",
    "move",
    "go on",
    "settle",
    "count",
    "clean up",
    "ended",
    "aborted"
};

constexpr std::size_t kRowsOfOneText = 5000;

std::int64_t us(Duration span) {
    return span.count() / 1000;
}

// Moments as microseconds since the drill's start; null: it has not come.
struct Clock {
    Instant start;
    [[nodiscard]] json::value write(const std::optional<Instant>& at) const {
        if (!at) return nullptr;
        return us(*at - start);
    }
    [[nodiscard]] std::optional<Instant> read(const json::value& value) const {
        if (value.is_null()) return std::nullopt;
        return start + Duration(value.as_int64() * 1000);
    }
};

json::value write(const std::optional<Duration>& span) {
    if (!span) return nullptr;
    return us(*span);
}

std::optional<Duration> read_span(const json::value& value) {
    if (value.is_null()) return std::nullopt;
    return Duration(value.as_int64() * 1000);
}

json::object write(const DrillPlan& plan) {
    return {
        {"link", plan.link},
        {"primary", plan.primary},
        {"standby", plan.standby},
        {"topic", plan.probes.topic},
        {"partitions", plan.probes.partitions},
        {"rate", plan.probes.records_per_second},
        {"record_bytes", plan.probes.record_bytes},
        {"silence", us(plan.detection.silence)},
        {"lease", us(plan.lease)},
        {"baseline", us(plan.baseline)},
        {"after", us(plan.after)},
        {"rpo", write(plan.objectives.rpo)},
        {"rto", write(plan.objectives.rto)},
        {"move", name_of(plan.move)},
        {"probes_only", plan.scope == DrillScope::kProbes},
        {"leaves_topic", plan.leaves_topic},
        {"can_refuse", plan.can_refuse},
        {"by", plan.by},
        {"pair", plan.pair},
        {"rehearsal", plan.is_rehearsal},
        {"subject", plan.subject},
        {"principal", plan.principal},
        {"version", plan.version},
        {"pair_is_automatic", plan.pair_is_automatic},
        {"standby_is_far", plan.standby_is_far}
    };
}

std::string text(const json::object& object, std::string_view key) {
    return std::string(object.at(key).as_string());
}

DrillPlan read_plan(const json::object& from) {
    DrillPlan plan;
    plan.link = text(from, "link");
    plan.primary = text(from, "primary");
    plan.standby = text(from, "standby");
    plan.probes.topic = text(from, "topic");
    plan.probes.partitions = from.at("partitions").to_number<std::int32_t>();
    plan.probes.records_per_second = from.at("rate").to_number<std::int64_t>();
    plan.probes.record_bytes = from.at("record_bytes").to_number<std::size_t>();
    plan.detection.silence = *read_span(from.at("silence"));
    if (from.contains("lease")) plan.lease = *read_span(from.at("lease"));
    plan.baseline = *read_span(from.at("baseline"));
    plan.after = *read_span(from.at("after"));
    plan.objectives.rpo = read_span(from.at("rpo"));
    plan.objectives.rto = read_span(from.at("rto"));
    const bool planned = text(from, "move") == name_of(DrillMove::kSwitchover);
    plan.move = planned ? DrillMove::kSwitchover : DrillMove::kFailover;
    plan.scope = from.at("probes_only").as_bool() ? DrillScope::kProbes : DrillScope::kEverything;
    plan.leaves_topic = from.at("leaves_topic").as_bool();
    plan.can_refuse = from.at("can_refuse").as_bool();
    plan.by = text(from, "by");
    if (from.contains("pair")) plan.pair = text(from, "pair");
    if (from.contains("pair_is_automatic"))
        plan.pair_is_automatic = from.at("pair_is_automatic").as_bool();
    if (from.contains("standby_is_far")) plan.standby_is_far = from.at("standby_is_far").as_bool();
    if (!from.contains("version")) return plan;
    plan.is_rehearsal = from.at("rehearsal").as_bool();
    plan.subject = text(from, "subject");
    plan.principal = text(from, "principal");
    plan.version = text(from, "version");
    return plan;
}

json::object write(const DrillTimes& times, const Clock& clock) {
    return {
        {"killed", clock.write(times.killed)},
        {"detected", clock.write(times.detected)},
        {"promoted", clock.write(times.promoted)},
        {"first_write", clock.write(times.first_write)},
        {"first_read", clock.write(times.first_read)},
        {"end", clock.write(times.end)},
        {"other_outages", us(times.other_outages)},
        {"failback_ordered", clock.write(times.failback_ordered)},
        {"failback_ended", clock.write(times.failback_ended)}
    };
}

DrillTimes read_times(const json::object& from, const Clock& clock) {
    DrillTimes times;
    times.start = clock.start;
    times.killed = *clock.read(from.at("killed"));
    times.detected = clock.read(from.at("detected"));
    times.promoted = clock.read(from.at("promoted"));
    times.first_write = clock.read(from.at("first_write"));
    times.first_read = clock.read(from.at("first_read"));
    times.end = *clock.read(from.at("end"));
    if (from.contains("other_outages")) times.other_outages = *read_span(from.at("other_outages"));
    if (!from.contains("failback_ordered")) return times;
    times.failback_ordered = clock.read(from.at("failback_ordered"));
    times.failback_ended = clock.read(from.at("failback_ended"));
    return times;
}

DrillResult read_all(const json::object& from, Instant now, WallTime wall) {
    DrillResult state;
    state.plan = read_plan(from.at("plan").as_object());
    state.started_at_ms = from.at("started_at_ms").as_int64();
    const Duration age = std::chrono::milliseconds(wall.ms - state.started_at_ms);
    const Clock clock{Instant{now.ns - age.count()}};
    state.log.times = read_times(from.at("times").as_object(), clock);
    state.log.is_played = from.at("is_played").as_bool();
    const auto phase = std::ranges::find(kPhases, text(from, "phase"));
    if (phase == kPhases.end()) throw std::invalid_argument("phase " + text(from, "phase"));
    state.phase = static_cast<DrillPhase>(phase - kPhases.begin());
    state.runs = from.at("runs").to_number<int>();
    if (from.contains("has_missed_order"))
        state.has_missed_order = from.at("has_missed_order").as_bool();
    state.host = text(from, "host");
    state.process = from.at("process").as_int64();
    if (!from.at("refused").is_null()) state.refused = from.at("refused").as_bool();
    for (const json::value& one : from.at("events").as_array())
        state.events.push_back({*clock.read(one.at("at")), text(one.as_object(), "what")});
    for (const json::value& one : from.at("promoted").as_array())
        state.promoted.emplace_back(one.as_string());
    return state;
}

}  // namespace

std::string clients_text(const DrillPlan& plan) {
    if (plan.pair.empty()) return {};
    if (plan.probes_follow_pair())
        return "the probes knew only the addresses of pair " + plan.pair +
               ", and were never repointed" +
               (plan.awaits_takeover() ? "; " + plan.standby + " took over by itself" : "");
    return "the probes used the ordinary listeners and were repointed, because pair " + plan.pair +
           " itself did not move";
}

std::string_view name_of(DrillPhase phase) {
    return kPhases.at(static_cast<std::size_t>(phase));
}

std::string_view name_of(DrillMove move) {
    return move == DrillMove::kSwitchover ? "switchover" : "failover";
}

std::string_view name_of(ReadinessCheck::Verdict verdict) {
    switch (verdict) {
        case ReadinessCheck::Verdict::kOk:
            return "ok";
        case ReadinessCheck::Verdict::kWarning:
            return "warning";
        case ReadinessCheck::Verdict::kFailed:
            return "FAILED";
        case ReadinessCheck::Verdict::kUnknown:
            return "unknown";
    }
    return "";
}

std::string state_json(const DrillResult& state) {
    const Clock clock{state.log.times.start};
    json::array events;
    for (const DrillEvent& event : state.events)
        events.push_back(json::object{{"at", clock.write(event.at)}, {"what", event.what}});
    json::array promoted;
    for (const std::string& one : state.promoted) promoted.emplace_back(one);
    json::object out{
        {"plan", write(state.plan)},
        {"phase", name_of(state.phase)},
        {"runs", state.runs},
        {"has_missed_order", state.has_missed_order},
        {"host", state.host},
        {"process", state.process},
        {"started_at_ms", state.started_at_ms},
        {"times", write(state.log.times, clock)},
        {"is_played", state.log.is_played},
        {"refused", state.refused ? json::value(*state.refused) : json::value(nullptr)},
        {"events", std::move(events)},
        {"promoted", std::move(promoted)}
    };
    return json::serialize(out);
}

Result<DrillResult> read_state(std::string_view text, Instant now, WallTime wall) {
    try {
        return read_all(json::parse(text).as_object(), now, wall);
    } catch (const std::exception& failure) {
        return fail(
            ErrorCode::kMalformed, std::string("a drill's state is damaged: ") + failure.what()
        );
    }
}

std::vector<std::string> probes_json(
    const DrillLog& log, const std::vector<Probe>& noted, std::size_t from
) {
    const Clock clock{log.times.start};
    std::vector<std::string> texts;
    json::array rows;
    for (std::size_t n = from; n < log.probes.size(); ++n) {
        const Probe& probe = log.probes[n];
        if (n < noted.size() && noted[n] == probe) continue;
        rows.push_back(json::array{
            n,
            probe.partition.value,
            clock.write(probe.sent),
            clock.write(probe.acked),
            probe.acked_by_primary,
            probe.attempts,
            clock.write(probe.seen_at_standby),
            probe.delivered
        });
        if (rows.size() == kRowsOfOneText)
            texts.push_back(json::serialize(std::exchange(rows, {})));
    }
    if (!rows.empty()) texts.push_back(json::serialize(rows));
    return texts;
}

Status read_probes(std::string_view text, DrillLog& log) {
    const Clock clock{log.times.start};
    try {
        const json::value rows = json::parse(text);
        for (const json::value& row : rows.as_array()) {
            const json::array& cells = row.as_array();
            const auto number = cells.at(0).to_number<std::size_t>();
            if (number >= log.probes.size()) log.probes.resize(number + 1);
            Probe& probe = log.probes[number];
            probe.partition = PartitionId(cells.at(1).to_number<std::int32_t>());
            probe.sent = *clock.read(cells.at(2));
            probe.acked = clock.read(cells.at(3));
            probe.acked_by_primary = cells.at(4).as_bool();
            probe.attempts = cells.at(5).to_number<int>();
            probe.seen_at_standby = clock.read(cells.at(6));
            probe.delivered = cells.at(7).to_number<int>();
        }
    } catch (const std::exception& failure) {
        return fail(
            ErrorCode::kMalformed, std::string("a drill's probes are damaged: ") + failure.what()
        );
    }
    return {};
}

}  // namespace sealane::topology
