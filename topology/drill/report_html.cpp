// One HTML file: verdict, figures, time line. Colours follow the reader's light or dark setting.

#include "common/base/xml_text.hpp"
#include "topology/base/text_format.hpp"
#include "topology/drill/readiness.hpp"
#include "topology/drill/report.hpp"
#include "topology/drill/timeline_svg.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <cmath>

namespace sealane::topology {
namespace {

constexpr const char* kStyle = R"(
:root {
  --ink: #1b1f24; --soft: #59636e; --line: #d1d9e0; --paper: #ffffff;
  --good: #1a7f37; --care: #8f5400; --bad: #cf222e; --a: #0969da; --b: #bc4c9c;
}
@media (prefers-color-scheme: dark) {
  :root {
    --ink: #e6edf3; --soft: #9198a1; --line: #3d444d; --paper: #0d1117;
    --good: #3fb950; --care: #f0b04c; --bad: #f85149; --a: #4493f8; --b: #e58ccb;
  }
}
body {
  font: 15px/1.5 system-ui, sans-serif; color: var(--ink); background: var(--paper);
  max-width: 960px; margin: 2rem auto; padding: 0 1rem;
}
h1 { font-size: 1.5rem; margin-bottom: .2rem; }
h2 { font-size: 1.1rem; margin-top: 2rem; }
p.soft, td.soft { color: var(--soft); }
.good { color: var(--good); }
.care { color: var(--care); }
.bad { color: var(--bad); }
table { border-collapse: collapse; width: 100%; }
td, th {
  text-align: left; padding: .35rem .6rem; border-bottom: 1px solid var(--line);
  vertical-align: top;
}
td.number { text-align: right; font-variant-numeric: tabular-nums; white-space: nowrap; }
td:first-child { width: 11rem; }
td.number { width: 6rem; }
figure { margin: 0; }
.timeline { display: block; overflow: visible; margin-left: 48px; width: calc(100% - 72px); }
.timeline text { fill: var(--soft); font-size: 12px; }
.timeline .grid { stroke: var(--line); }
.timeline .event { stroke: var(--ink); stroke-dasharray: 2 3; }
.timeline .mark { fill: var(--ink); font-weight: 700; }
.primary { fill: var(--a); background: var(--a); }
.standby { fill: var(--b); background: var(--b); }
.outage { fill: var(--soft); background: var(--soft); opacity: .25; }
figcaption { display: flex; flex-wrap: wrap; gap: 0 1.2rem; margin: .4rem 0 1rem; font-size: 13px; }
figcaption i { display: inline-block; width: 10px; height: 10px; margin-right: 6px; }
.events td:first-child { width: 2rem; font-weight: 700; }
@media (max-width: 600px) {
  tr { display: flex; flex-wrap: wrap; border-bottom: 1px solid var(--line); padding: .35rem 0; }
  td { border: 0; padding: 0; }
  td:first-child { flex: 1; }
  td.soft { flex-basis: 100%; font-size: 13px; overflow-wrap: anywhere; }
  .events tr { flex-wrap: nowrap; gap: .6rem; }
  .events td:first-child, .events td.number { flex: none; width: auto; }
  .events td.number { width: 3.6rem; }
}
code { overflow-wrap: anywhere; }
)";

std::string ms(const std::optional<Duration>& span) {
    return span ? fmt::format("{:.1f} ms", static_cast<double>(span->count()) / 1e6) : "-";
}

// "19.9 ms", "3.5 s", "30 s"
std::string readable_span(const std::optional<Duration>& span) {
    if (!span) return "-";
    const double in_ms = static_cast<double>(span->count()) / 1e6;
    if (in_ms >= 1000) return fmt::format("{:g} s", std::round(in_ms / 10) / 100);
    return in_ms == 0 ? "0 s" : fmt::format("{:g} ms", std::round(in_ms * 10) / 10);
}

std::string objective_text(const std::optional<Duration>& objective) {
    return objective ? "; objective " + readable_span(objective) : "; no objective";
}

std::string row(
    const std::string& name,
    const std::string& value,
    const std::string& meaning,
    const char* kind = ""
) {
    return fmt::format(
        "<tr><td>{}</td><td class=\"number {}\">{}</td><td class=\"soft\">{}</td></tr>\n",
        xml_escaped(name),
        kind,
        xml_escaped(value),
        xml_escaped(meaning)
    );
}

std::string number_list(const std::vector<std::int64_t>& numbers) {
    constexpr std::size_t kShown = 200;
    std::string text;
    for (std::size_t i = 0; i < numbers.size() && i < kShown; ++i)
        text += (i == 0 ? "" : ", ") + std::to_string(numbers[i]);
    if (numbers.size() > kShown)
        text += fmt::format(" and {} more (report.json has all)", numbers.size() - kShown);
    return text.empty() ? "none" : text;
}

std::string record_rows(const DrillFindings& f) {
    auto kind = [](std::int64_t count) { return count == 0 ? "good" : "bad"; };
    const auto lost = static_cast<std::int64_t>(f.lost.size());
    return row("sent", count_text(f.sent), "probe records handed to the producer") +
           row("acknowledged", count_text(f.acked), "by the primary, or later by the standby") +
           row("lost",
               std::to_string(lost),
               "acknowledged by the primary, not on the standby",
               kind(lost)) +
           row("duplicated",
               std::to_string(f.duplicates),
               "extra copies; unacknowledged records were sent again") +
           row("reordered",
               std::to_string(f.reordered),
               "stored after a later record of their partition",
               kind(f.reordered)) +
           row("never delivered",
               std::to_string(f.skipped_by_consumer),
               "on the standby, not received by the consumer",
               kind(f.skipped_by_consumer)) +
           row("delivered again",
               std::to_string(f.redelivered),
               "received by the consumer more than once");
}

std::string time_rows(const DrillResult& result) {
    const DrillFindings& f = result.findings;
    const Objectives& o = result.plan.objectives;
    const auto time = [](const char* name, std::optional<Duration> span, const std::string& what) {
        return row(name, readable_span(span), what);
    };
    return time(
               "RPO",
               f.rpo,
               "age of the oldest lost record when the primary was lost" + objective_text(o.rpo)
           ) +
           time(
               "RTO, writing",
               f.rto_write,
               "from the loss or the switchover request to the standby's first acknowledgement" +
                   objective_text(o.rto)
           ) +
           time(
               "RTO, reading",
               f.rto_read,
               "from the same start to the consumer's first new record" + objective_text(o.rto)
           ) +
           time(
               "detect",
               f.detect,
               "from the loss to its detection; the detection time is " +
                   readable_span(result.plan.detection.silence)
           ) +
           time("promote", f.promote, "from the detection or the request to a writable standby") +
           time(
               "move producers",
               f.move_writers,
               "from a writable standby to its first acknowledgement"
           ) +
           time(
               "other outages",
               result.log.times.other_outages,
               "stalls of at least 1 s before the final loss and after that acknowledgement; both "
               "RTOs include them"
           ) +
           (f.failback_pause
                ? time(
                      "failback",
                      f.failback_pause,
                      "the longest wait for an acknowledgement while " + result.plan.primary +
                          " took over again" + objective_text(o.rto)
                  )
                : "") +
           time(
               "mirror latency p50",
               f.mirror_latency(0.5),
               "from the primary's acknowledgement until readable at the standby, during the "
               "baseline"
           ) +
           time("mirror latency p99", f.mirror_latency(0.99), "the same");
}

// The chart with its legend, and the events that it shows by number.
std::string timeline_figure(const DrillResult& result) {
    const std::optional<Duration>& outage = result.findings.rto_write;
    std::string events;
    for (std::size_t i = 0; i < result.events.size(); ++i)
        events += fmt::format(
            "<tr><td>{}</td><td class=\"number\">{:.2f} s</td><td>{}</td></tr>\n",
            i + 1,
            std::chrono::duration<double>(result.events[i].at - result.log.times.start).count(),
            xml_escaped(result.events[i].what)
        );
    return fmt::format(
        "<figure>{}\n<figcaption><span><i class=\"primary\"></i>acknowledged by {}</span>"
        "<span><i class=\"standby\"></i>acknowledged by {}</span>{}</figcaption></figure>\n"
        "<table class=\"events\">{}</table>",
        timeline_svg(result, count_acknowledgements(result.log)),
        xml_escaped(result.plan.primary),
        xml_escaped(result.plan.standby),
        outage ? "<span><i class=\"outage\"></i>no writes for " + readable_span(outage) + "</span>"
               : "",
        events
    );
}

std::string check_rows(const std::vector<ReadinessCheck>& checks) {
    if (checks.empty()) return "";
    std::string rows;
    for (const ReadinessCheck& check : checks) {
        const char* kind = check.verdict == ReadinessCheck::Verdict::kOk ? "good" : "care";
        if (check.verdict == ReadinessCheck::Verdict::kFailed) kind = "bad";
        const std::string what = check.mend.empty() ? check.what : check.what + ": " + check.mend;
        rows += row(check.name, std::string(name_of(check.verdict)), what, kind);
    }
    return "<h2>Readiness</h2>\n<table>" + rows + "</table>\n";
}

std::string title(const DrillPlan& plan) {
    const bool planned = plan.move == DrillMove::kSwitchover;
    return plan.primary + (planned ? " switches over, " : " is lost, ") + plan.standby +
           " takes over" + (plan.scope == DrillScope::kProbes ? " (probes only)" : "") +
           (plan.fails_back() ? ", and they switch back" : "");
}

std::string begun_text(const DrillResult& result) {
    if (result.plan.by.empty()) return "";
    const auto seconds = static_cast<std::time_t>(result.started_at_ms / 1000);
    return fmt::format(", started {:%F %T} UTC by {}", fmt::gmtime(seconds), result.plan.by);
}

// Whether the old primary still takes records, as far as it answers.
std::string refusal_text(const DrillResult& result) {
    const std::string& primary = result.plan.primary;
    if (!result.refused) return primary + " does not answer producers";
    return primary + (*result.refused ? " refuses producers" : " still accepts records");
}

// Returns an empty text if every check has a result.
std::string unknown_checks_text(const std::vector<ReadinessCheck>& checks) {
    std::string names;
    for (const std::string& name : unknown_checks(checks))
        names += (names.empty() ? "" : ", ") + name;
    return names.empty() ? "" : ", but these checks are unknown: " + names;
}

}  // namespace

std::string report_html(const DrillResult& result) {
    const auto missed = missed_objectives(result);
    std::string verdict =
        missed.empty() ? "<p class=\"good\"><strong>Objectives met" +
                             xml_escaped(unknown_checks_text(result.checks)) + ".</strong></p>"
                       : "<p class=\"bad\"><strong>Objectives missed.</strong></p><ul>";
    for (const std::string& what : missed) verdict += "<li>" + xml_escaped(what) + "</li>";
    if (!missed.empty()) verdict += "</ul>";
    if (const std::string clients = clients_text(result.plan); !clients.empty())
        verdict += "<p>Clients: " + xml_escaped(clients) + ".</p>";
    if (!result.plan.version.empty())
        verdict += "<p>Run as " + xml_escaped(result.plan.principal) + " with Sealane " +
                   xml_escaped(result.plan.version) + ".</p>";
    std::string promoted;
    for (const std::string& partition : result.promoted)
        promoted += "<li>" + xml_escaped(partition) + "</li>";
    return fmt::format(
        "<!doctype html>\n<html lang=\"en\"><meta charset=\"utf-8\">"
        "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"><title>Drill of "
        "{0}</title><style>{1}</style>\n"
        "<h1>Drill: {2}</h1>\n<p class=\"soft\">link {0}, probe topic {4}{3}</p>\n{5}\n{12}"
        "<h2>Timeline</h2>\n{6}\n<h2>Records</h2>\n<table>{7}</table>\n<p>Lost: "
        "<code>{8}</code><br>Duplicated: <code>{9}</code></p>\n"
        "<h2>Times</h2>\n<table>{10}</table>\n<h2>Promoted</h2>\n<p>{13}</p>\n<ul>{11}</ul>\n"
        "</html>\n",
        xml_escaped(result.plan.link),
        kStyle,
        xml_escaped(title(result.plan)),
        xml_escaped(begun_text(result)),
        xml_escaped(result.plan.probes.topic),
        verdict,
        timeline_figure(result),
        record_rows(result.findings),
        number_list(result.findings.lost),
        number_list(result.findings.duplicated),
        time_rows(result),
        promoted,
        check_rows(result.checks),
        xml_escaped(refusal_text(result))
    );
}

std::string report_html(const audit::DrillVerdict& attempt) {
    return fmt::format(
        "<!doctype html>\n<html lang=\"en\"><meta charset=\"utf-8\"><title>Drill of "
        "{0}</title><style>{1}</style>\n"
        "<h1>Drill of {0}</h1>\n<p class=\"soft\">{2}, by {3}</p>\n<p "
        "class=\"bad\"><strong>{4}</strong></p>\n<p>{5}</p>\n</html>\n",
        xml_escaped(attempt.subject),
        kStyle,
        xml_escaped(attempt.drill),
        xml_escaped(attempt.by),
        xml_escaped(attempt.verdict),
        xml_escaped(attempt.reason)
    );
}

std::string checks_text(const std::vector<ReadinessCheck>& checks) {
    std::string text;
    for (const ReadinessCheck& check : checks) {
        text += fmt::format("{:<13}{:<8} {}\n", check.name, name_of(check.verdict), check.what);
        if (!check.mend.empty()) text += fmt::format("{:<22}{}\n", "", check.mend);
    }
    if (checks.empty()) return text;
    const auto warnings =
        std::ranges::count(checks, ReadinessCheck::Verdict::kWarning, &ReadinessCheck::verdict);
    const auto unknown =
        std::ranges::count(checks, ReadinessCheck::Verdict::kUnknown, &ReadinessCheck::verdict);
    if (warnings + unknown > 0)
        text += fmt::format(
            "warnings: {}, unknown: {}; applications may be affected by these\n", warnings, unknown
        );
    if (!is_ready(checks)) return text + "NOT READY: fix the FAILED checks first\n\n";
    if (unknown == 0) return text + "ready: a failover would work\n\n";
    return text + "unconfirmed: no check failed" + unknown_checks_text(checks) + "\n\n";
}

std::string report_text(const DrillResult& result) {
    const DrillFindings& f = result.findings;
    const auto missed = missed_objectives(result);
    const Duration others = result.log.times.other_outages;
    std::string text = checks_text(result.checks);
    text += fmt::format(
        "records  {} sent, {} acknowledged, {} lost, {} duplicated, {} reordered\n"
        "RPO      {}\n"
        "RTO      writing {}, reading {} = detect {} + promote {} + move {}{}\n"
        "mirror   latency p50 {}, p99 {}\n",
        f.sent,
        f.acked,
        f.lost.size(),
        f.duplicates,
        f.reordered,
        has_missed_the_fault(result) ? "unknown" : ms(f.rpo),
        ms(f.rto_write),
        ms(f.rto_read),
        ms(f.detect),
        ms(f.promote),
        ms(f.move_writers),
        others > 0s ? " + other outages " + ms(others) : "",
        ms(f.mirror_latency(0.5)),
        ms(f.mirror_latency(0.99))
    );
    if (f.failback_pause)
        text += "failback to " + result.plan.primary + ", writes waited for " +
                ms(f.failback_pause) + "\n";
    if (!result.plan.pair.empty()) text += "clients  " + clients_text(result.plan) + "\n";
    if (result.runs > 1)
        text += "resumed  the RTO can include time in which the drill was not running\n";
    for (const std::string& what : missed) text += "MISSED   " + what + "\n";
    if (missed.empty())
        text += "verdict  objectives met" + unknown_checks_text(result.checks) + "\n";
    return text;
}

}  // namespace sealane::topology
