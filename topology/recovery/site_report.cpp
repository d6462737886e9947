#include "topology/recovery/site_report.hpp"

#include "topology/base/suggested_command.hpp"
#include "topology/base/text_format.hpp"
#include "topology/recovery/failover_report.hpp"

#include <boost/json/array.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

std::string site_verb(const SitePlan& plan) {
    return plan.order.kind == SiteOrder::Kind::kSwitchover ? "switchover" : "failover";
}

// These are also the values of `result` in JSON.
std::string site_result(const SiteMove& move) {
    switch (move.state) {
        case SiteMove::State::kPlanned:
            return "planned";
        case SiteMove::State::kMoved:
            return "moved";
        case SiteMove::State::kElsewhere:
        case SiteMove::State::kUninvolved:
            return "already elsewhere";
        case SiteMove::State::kUnfinished:
            return "unfinished";
        case SiteMove::State::kRefused:
        case SiteMove::State::kHeldBack:
        case SiteMove::State::kImmovable:
            break;
    }
    return "not moved";
}

std::string site_reason(const SiteMove& move) {
    if (move.state != SiteMove::State::kHeldBack) return move.reason;
    return "it is ready, but a switchover starts only when every check has passed";
}

std::string site_rejoin_command(const Link& link) {
    if (link.pair.empty()) return link_command("rejoin", link.name.value);
    return SuggestedCommand{"pair rejoin", {link.pair}}.text();
}

std::string indented_lines(std::string_view text) {
    std::string out;
    while (!text.empty()) {
        const std::size_t end = std::min(text.find('\n'), text.size());
        out.append("  ").append(text.substr(0, end)).append("\n");
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return out;
}

std::string site_table(const SitePlan& plan) {
    Table table({"WHAT", "FROM", "TO", "RESULT"});
    std::string notes;
    for (const SiteMove& move : plan.moves) {
        const Link& link = *move.link;
        table.row({subject_of(move), link.from.value, link.to.value, site_result(move)});
        if (const std::string reason = site_reason(move); !reason.empty())
            notes += subject_of(move) + ":\n" + indented_lines(reason);
    }
    for (const std::string& cluster : plan.without_standby)
        notes += "cluster " + cluster + " has no standby, so it is not moved\n";
    return (table.empty() ? "" : table.text()) + notes;
}

}  // namespace

std::string subject_of(const SiteMove& move) {
    const Link& link = *move.link;
    return link.pair.empty() ? "link " + link.name.value : "pair " + link.pair;
}

std::string site_plan_text(const SitePlan& plan) {
    std::string text = site_table(plan);
    for (const SiteMove& move : plan.moves) {
        if (!move.is_new()) continue;
        std::string details = move.failover ? failover_plan_text(*move.failover) : "";
        if (move.switchover)
            for (const OldCopy& copy : move.switchover->stale_copies)
                if (copy.exists) details += given_up(*move.link, copy) + "\n";
        if (move.switchover && !move.switchover->blocked_writes.empty())
            details += move.switchover->blocked_writes + "\n";
        if (!details.empty()) text += subject_of(move) + ":\n" + indented_lines(details);
    }
    if (plan.order.kind == SiteOrder::Kind::kFailover) return text;
    for (const SiteMove& move : plan.moves)
        if (move.link->from_kafka)
            text += move.link->from.value +
                    " is Apache Kafka. Stop the producers of super users, or all of them if it has "
                    "fence: manual.\n";
    return text + "Producers pause until each standby has every record; nothing is lost.\n";
}

std::string site_outcome_text(const SitePlan& plan) {
    const std::string& site = plan.order.datacenter;
    if (plan.moves.empty())
        return site_table(plan) + "Nothing was moved: no replica link leads out of " + site + ".\n";
    std::string text = site_table(plan);
    std::string rejoins;
    std::string repointed;
    std::size_t left = 0;
    for (const SiteMove& move : plan.moves) {
        const bool has_moved = move.state == SiteMove::State::kMoved;
        if (!move.has_left()) ++left;
        if (move.needs_rejoin) rejoins += "  " + site_rejoin_command(*move.link) + "\n";
        if (has_moved && move.link->pair.empty())
            repointed += "Point the applications of " + subject_of(move) + " at " +
                         move.link->to.value + ".\n";
    }
    text += left == 0 ? "No pair or replica link has its primary in " + site + " now.\n"
                      : "The " + site_verb(plan) + " of " + site +
                            " is incomplete: " + std::to_string(left) + " of " +
                            std::to_string(plan.moves.size()) + " not moved.\n";
    text += repointed;
    if (rejoins.empty()) return text;
    return text + "To make the old primaries standbys, when " + site + " is reachable:\n" + rejoins;
}

boost::json::object site_json(const SitePlan& plan) {
    const auto text_or_null = [](const std::string& text) {
        return text.empty() ? boost::json::value() : boost::json::value(text);
    };
    boost::json::array moves;
    for (const SiteMove& move : plan.moves) {
        const Link& link = *move.link;
        boost::json::object row{
            {"pair", text_or_null(link.pair)},
            {"link", link.name.value},
            {"from", link.from.value},
            {"to", link.to.value},
            {"result", site_result(move)},
            {"reason", text_or_null(site_reason(move))},
            {"needs_rejoin", move.needs_rejoin},
            {"lost", nullptr}
        };
        if (move.failover && move.failover->loss)
            row["lost"] = failover_loss_json(*move.failover->loss);
        if (move.lossless) row["lossless"] = *move.lossless;
        moves.push_back(std::move(row));
    }
    const std::vector<std::string>& alone = plan.without_standby;
    return {
        {plan.order.is_cluster ? "cluster" : "datacenter", plan.order.datacenter},
        {"operation", site_verb(plan)},
        {"complete", plan.is_complete()},
        {"moves", std::move(moves)},
        {"clusters_without_standby", boost::json::array(alone.begin(), alone.end())}
    };
}

}  // namespace sealane::topology
