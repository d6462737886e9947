#include "topology/report/link_report.hpp"

#include "common/config/scalar.hpp"
#include "topology/base/text_format.hpp"
#include "topology/judge/mirror_findings.hpp"
#include "topology/report/answer_report.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

namespace sealane::topology {

std::string lag_text(const LinkStatus& link) {
    // After a failover the two logs grow independently, so their difference is no lag.
    if (link.has_opened() && link.authority_epoch > 0) return "-";
    if (link.kind == LinkKind::kGroups) return "-";
    if (link.kind == LinkKind::kBackup && link.lag_ms)
        return duration_text(std::chrono::milliseconds(*link.lag_ms));
    if (link.lag_is_known) return count_text(link.lag());
    if (!link.last_lag) return "unknown";
    if (link.last_lag_age_ms == 0) return count_text(*link.last_lag) + " (says the mirror)";
    const Duration age = std::chrono::milliseconds(link.last_lag_age_ms);
    return "unknown (" + count_text(*link.last_lag) + ", " + duration_text(age) + " ago)";
}

namespace {

boost::json::value number_json(const std::optional<std::int64_t>& number) {
    return number ? boost::json::value(*number) : boost::json::value();
}

boost::json::value lease_json(const std::optional<LeaseStatus>& lease) {
    if (!lease) return nullptr;
    return boost::json::object{
        {"state", lease->state},
        {"target_left_ms", lease->target_left_ms},
        {"witness_left_ms", lease->witness_left_ms}
    };
}

boost::json::value stranded_json(const LinkStatus& link) {
    if (!link.stranded) return nullptr;
    boost::json::array groups;
    for (const StrandedGroup& group : *link.stranded)
        groups.push_back(
            boost::json::object{{"group", group.name}, {"has_members", group.has_members}}
        );
    return groups;
}

std::string stranded_text(const StrandedGroup& group, const std::string& old_primary) {
    if (group.has_members)
        return "group " + group.name + " still reads at " + old_primary +
               ", which is no longer the primary: move its consumers";
    return "group " + group.name + " has committed further at " + old_primary +
           " than at the primary: check where its consumers connect";
}

std::string backlog_note(const LinkStatus& link) {
    if (link.verdict != LinkHealth::kLagging) return "";
    std::string text;
    if (link.line_rate)
        text = bytes_text(static_cast<double>(*link.line_rate)) + "/s on the line in the last 30 s";
    if (link.catch_up_ms > 0) {
        const auto left =
            std::chrono::ceil<std::chrono::seconds>(std::chrono::milliseconds(*link.catch_up_ms));
        text += text.empty() ? "" : "; ";
        text += "the backlog will be replicated in about ";
        text += left < 2min ? std::to_string(left.count()) + " s" : duration_text(left);
    }
    return text.empty() ? text : link.link + ": " + text + "\n";
}

std::string notes_on(const LinkStatus& link) {
    std::string text = backlog_note(link);
    if (link.mirrors) text += link.link + ": " + mirrors_text(*link.mirrors) + "\n";
    if (link.lease && (!link.lease->fault || !link.has(*link.lease->fault)))
        text += link.link + ": " + link.lease->words + "\n";
    if (link.stranded)
        for (const StrandedGroup& group : *link.stranded)
            text += link.link + ": " + stranded_text(group, link.from) + "\n";
    if (link.bandwidth_limit) {
        text += link.link + ": the bandwidth limit is " +
                config::format_bytes(*link.bandwidth_limit) + "/s";
        if (!link.throttled) text += " according to the topology; the mirror has not confirmed it";
        text += link.throttled == true ? ", and records are waiting for it\n" : "\n";
    }
    for (const std::string& warning : link.warnings)
        text += link.link + ": warning: " + warning + "\n";
    for (const StatusFinding& one : link.findings)
        if (one.kind == FindingKind::kOtherWarning && one.subject == link.from &&
            std::ranges::count(link.warnings, one.text) == 0)
            text += link.link + ": warning: " + one.text + "\n";
    if (!link.rights) return text;
    text += link.link + ": " + count_text(static_cast<std::int64_t>(*link.rights)) +
            " ACLs are replicated";
    if (!link.rights_trouble.empty()) text += ", but not at the moment: " + link.rights_trouble;
    return text + "\n";
}

}  // namespace

std::string link_table_text(const std::vector<LinkStatus>& links) {
    Table table({"LINK", "KIND", "VERDICT", "STATE", "EPOCH", "LAG", "PARTITIONS", "CAUSE"});
    for (const LinkStatus& link : links) {
        table.row(
            {link.link,
             std::string(name_of(link.kind)),
             std::string(name_of(link.verdict)),
             std::string(name_of(link.state)),
             link.epoch < 0 ? "-" : std::to_string(link.epoch),
             lag_text(link),
             link.runs() && !link.lag_is_known && link.kind == LinkKind::kAggregate
                 ? "-"
                 : std::to_string(std::ssize(link.partitions) + link.backup_partitions),
             link.cause}
        );
    }
    std::string text = table.text();
    for (const LinkStatus& link : links) text += notes_on(link);
    return text;
}

std::string link_status_text(const std::vector<LinkStatus>& links) {
    std::string text = link_table_text(links);
    for (const std::string& line : further_faults(links)) text += line + "\n";
    return text;
}

boost::json::value link_status_json(const std::vector<LinkStatus>& links) {
    boost::json::array rows;
    for (const LinkStatus& link : links) {
        boost::json::array partitions;
        for (const auto& partition : link.partitions) {
            partitions.push_back(boost::json::object{
                {"topic", partition.source.topic},
                {"partition", partition.source.partition.value},
                {"source_end", partition.source_end.value},
                {"next", partition.next.value},
                {"lag", partition.lag()}
            });
        }
        boost::json::value fence;
        if (link.fence)
            fence = boost::json::object{
                {"holds", link.fence->holds},
                {"records_never_carried", link.fence->lost.estimate()},
                {"exact", link.fence->lost.is_exact()}
            };
        boost::json::value mirrors;
        if (link.mirrors) {
            auto& all = mirrors.emplace_array();
            for (const LinkMirror& one : *link.mirrors)
                all.push_back(boost::json::object{{"host", one.host}, {"carries", one.carries}});
        }
        rows.push_back(boost::json::object{
            {"link", link.link},
            {"target", link.to},
            {"kind", std::string(name_of(link.kind))},
            {"verdict", name_of(link.verdict)},
            {"state", name_of(link.state)},
            {"epoch", link.epoch},
            {"changed_by", link.changed_by},
            {"changed_at_ms", link.changed_at.ms},
            {"lag", link.lag_is_known ? boost::json::value(link.lag()) : boost::json::value()},
            {"last_lag", number_json(link.last_lag)},
            {"last_lag_age_ms", link.last_lag_age_ms},
            {"lag_ms", number_json(link.lag_ms)},
            {"cause", link.cause},
            {"findings", status_findings_json(with_warnings(link.findings, link.warnings))},
            {"records_expired", link.expired},
            {"authority_epoch", link.authority_epoch},
            {"fence", std::move(fence)},
            {"groups_at_old_primary", stranded_json(link)},
            {"lease", lease_json(link.lease)},
            {"mirrors", std::move(mirrors)},
            {"acls", link.rights ? boost::json::value(*link.rights) : boost::json::value()},
            {"acls_trouble", link.rights_trouble},
            {"bandwidth_limit", number_json(link.bandwidth_limit)},
            {"throttled",
             link.throttled ? boost::json::value(*link.throttled) : boost::json::value()},
            {"line_bytes_per_second", number_json(link.line_rate)},
            {"catch_up_ms", number_json(link.catch_up_ms)},
            {"deleted_topics", boost::json::array(link.deleted.begin(), link.deleted.end())},
            {"warnings", boost::json::array(link.warnings.begin(), link.warnings.end())},
            {"partitions", std::move(partitions)}
        });
    }
    return boost::json::object{{"links", std::move(rows)}};
}

std::string altered_text(const Link& link, const kafka::AlterMirrorLinkResponse& answer) {
    std::string text = "link " + link.name.value + " is " +
                       std::string(name_of(link_state_of(answer.link_state))) + ", epoch " +
                       std::to_string(answer.link_epoch) + "\n";
    for (const auto& partition : answer.promoted)
        text += "  " + partition.topic + "-" + std::to_string(partition.partition_index.value) +
                " writable from offset " + std::to_string(partition.end_offset.value) +
                ", leader epoch " + std::to_string(partition.leader_epoch.value) + "\n";
    return text;
}

boost::json::object altered_json(const Link& link, const kafka::AlterMirrorLinkResponse& answer) {
    return {
        {"link", link.name.value},
        {"state", name_of(link_state_of(answer.link_state))},
        {"epoch", answer.link_epoch},
        {"promoted_partitions", answer.promoted.size()}
    };
}

}  // namespace sealane::topology
