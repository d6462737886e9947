#include "topology/report/pair_report.hpp"

#include "common/identity/certificate_facts.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/base/text_format.hpp"
#include "topology/report/answer_report.hpp"
#include "topology/report/link_report.hpp"

#include <boost/json/array.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

std::vector<std::string> notes_on_pair_link(const LinkStatus& link, bool is_rejoining) {
    // The pair's own lines say whether the rejoin needs a command, and which one.
    const bool waits_for_rejoin = is_rejoining && link.rests;
    std::vector<std::string> notes;
    if (link.state == LinkState::kPaused) {
        notes.push_back(
            "link " + link.link + " was paused" + (link.cause.empty() ? "" : " " + link.cause) +
            "; to resume it, run: " + link_command("resume", link.link)
        );
    } else if (link.verdict != LinkHealth::kOk && !link.cause.empty() && !waits_for_rejoin) {
        notes.push_back("link " + link.link + ": " + link.cause);
    }
    for (const std::string& warning : link.warnings) notes.push_back("warning: " + warning);
    return notes;
}

std::string forecast_line(const PairStatus& pair) {
    return "if " + pair.primary + (pair.primary_is_silent ? " stays down, " : " is lost now, ") +
           pair.if_lost.text;
}

// Each cluster reports only the failovers to itself.
std::string last_failover_line(const PairStatus& pair) {
    return "last failover: " + pair.last_failover->text +
           (pair.primary_is_silent ? " (" + pair.primary + " may know of a later one)" : "");
}

std::string notes_on(const PairStatus& pair) {
    std::string notes;
    const auto add = [&](const std::string& note) { notes += pair.pair + ": " + note + "\n"; };
    if (pair.link) add(forecast_line(pair));
    if (pair.primary_is_silent && pair.if_lost.recovery == Recovery::kManual)
        add("to fail over, run: " +
            SuggestedCommand{"pair failover", {pair.pair, pair.standby}}.text());
    if (pair.link)
        std::ranges::for_each(notes_on_pair_link(*pair.link, pair.rejoin.has_value()), add);
    if (pair.link) std::ranges::for_each(further_faults(*pair.link, findings_of(pair)), add);
    std::ranges::for_each(pair.problems, add);
    if (pair.rejoin)
        add("rejoin of " + pair.standby + ": " + std::string(name_of(*pair.rejoin)) +
            " (the phases are fenced, compared, saved and following)");
    std::ranges::for_each(pair.risks, add);
    for (const std::string& warning : pair.warnings) add("warning: " + warning);
    if (pair.last_failover) add(last_failover_line(pair));
    return notes;
}

boost::json::value milliseconds_json(const std::optional<Duration>& span) {
    return span ? boost::json::value(to_ms(*span)) : boost::json::value();
}

boost::json::value count_or_null(const std::optional<std::int64_t>& count) {
    return count ? boost::json::value(*count) : boost::json::value();
}

boost::json::value time_json(const std::optional<WallTime>& time) {
    return time ? boost::json::value(identity::to_utc_text(*time)) : boost::json::value();
}

void add_protection_json(const PairProtection& pair, boost::json::object& row) {
    row["protected"] = pair.is_protected();
    row["risks"] = boost::json::array(pair.risks.begin(), pair.risks.end());
    row["warnings"] = boost::json::array(pair.warnings.begin(), pair.warnings.end());
    row["sync"] = boost::json::object{
        {"state", name_of(pair.sync.state)},
        {"since", time_json(pair.sync.since)},
        {"reason", pair.sync.reason},
        {"added_latency_p99_ms", milliseconds_json(pair.sync.added_latency_p99)}
    };
    row["if_primary_is_lost"] = boost::json::object{
        {"recovery", name_of(pair.if_lost.recovery)},
        {"loss", name_of(pair.if_lost.loss)},
        {"synchronous_topics", count_or_null(pair.if_lost.synchronous_topics)},
        {"takeover_ms", milliseconds_json(pair.if_lost.takeover_time)},
        {"text", pair.if_lost.text}
    };
    row["hold"] = nullptr;
    if (const auto& hold = pair.hold)
        row["hold"] = boost::json::object{
            {"since", time_json(hold->since)}, {"by", hold->by}, {"reason", hold->reason}
        };
    row["last_failover"] = nullptr;
    if (const auto& last = pair.last_failover)
        row["last_failover"] = boost::json::object{
            {"from", last->from},
            {"to", last->to},
            {"automatic", last->automatic},
            {"in_sync", last->in_sync},
            {"lossless", last->lossless},
            {"missing_records", count_or_null(last->missing_records)},
            {"at", time_json(last->at)},
            {"outage_ms", milliseconds_json(last->outage)},
            {"text", last->text}
        };
}

std::string pair_table_text(const std::vector<PairStatus>& pairs) {
    // Two columns are shown only where they have something to say.
    const bool shows_sync = std::ranges::any_of(pairs, [](const PairStatus& one) {
        return one.sync.state != SyncHealth::kAsynchronous && one.link;
    });
    std::vector<std::string> columns{
        "PAIR", "PRIMARY", "STANDBY", "REPLICATION", "LAG", "FAILOVER"
    };
    if (shows_sync) columns.insert(columns.end() - 1, {"SYNC", "ADDED LATENCY"});
    Table table(std::move(columns));
    for (const PairStatus& one : pairs) {
        std::vector<std::string> cells{
            one.pair,
            one.link ? one.primary : "-",
            one.link ? one.standby : "-",
            one.link ? std::string(name_of(one.link->verdict)) : "-",
            one.link ? lag_text(*one.link) : "-"
        };
        if (shows_sync) {
            const auto& latency = one.sync.added_latency_p99;
            cells.emplace_back(name_of(one.sync.state));
            cells.push_back(latency ? "p99 " + duration_text(*latency) : "-");
        }
        cells.emplace_back(pair_failover_text(one));
        table.row(std::move(cells));
    }
    return table.text();
}

}  // namespace

std::string_view pair_failover_text(const PairStatus& pair) {
    if (!pair.is_ready()) return "not ready";
    if (!pair.is_protected()) return "at risk";
    return pair.if_lost.recovery == Recovery::kAutomatic ? "automatic" : "ready";
}

std::string pair_status_text(const std::vector<PairStatus>& pairs) {
    std::string text = pair_table_text(pairs);
    for (const PairStatus& one : pairs) text += notes_on(one);
    return text;
}

std::string pair_summary_text(const std::vector<PairStatus>& pairs) {
    // While a pair does not replicate, the other columns would only repeat symptoms.
    bool all_replicate = true;
    Table roles({"PAIR", "PRIMARY", "STANDBY", "LAG"});
    std::string notes;
    for (const PairStatus& one : pairs) {
        all_replicate = all_replicate && one.link && one.link->runs();
        if (!one.link) {
            roles.row({one.pair, "-", "-", "-"});
            for (const std::string& risk : one.risks) notes += one.pair + ": " + risk + "\n";
            continue;
        }
        roles.row({one.pair, one.primary, one.standby, one.link->rests ? "-" : lag_text(*one.link)}
        );
        if (one.if_lost.recovery == Recovery::kAutomatic ||
            one.if_lost.recovery == Recovery::kManual)
            notes += one.pair + ": " + forecast_line(one) + "\n";
        if (one.last_failover) notes += one.pair + ": " + last_failover_line(one) + "\n";
    }
    return (all_replicate ? pair_table_text(pairs) : roles.text()) + notes;
}

boost::json::value pair_status_json(const std::vector<PairStatus>& pairs) {
    boost::json::array rows;
    for (const PairStatus& one : pairs) {
        boost::json::object row{
            {"pair", one.pair},
            {"primary", nullptr},
            {"standby", nullptr},
            {"ready", one.is_ready()},
            {"problems", boost::json::array(one.problems.begin(), one.problems.end())},
            {"link", nullptr}
        };
        if (one.link) {
            row["primary"] = one.primary;
            row["standby"] = one.standby;
            row["link"] = link_status_json({*one.link}).at("links").at(0);
        }
        row["rejoin_phase"] = nullptr;
        if (one.rejoin) row["rejoin_phase"] = name_of(*one.rejoin);
        add_protection_json(one, row);
        row["answer"] = status_answer_json(answer_for_pair(one));
        row["findings"] = status_findings_json(findings_of(one));
        rows.push_back(std::move(row));
    }
    return boost::json::object{{"pairs", std::move(rows)}};
}

}  // namespace sealane::topology
