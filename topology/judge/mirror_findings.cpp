#include "topology/judge/mirror_findings.hpp"

#include "common/config/scalar.hpp"
#include "topology/judge/remote_findings.hpp"
#include "topology/judge/reported_texts.hpp"
#include "topology/judge/side_findings.hpp"
#include "topology/model/remote_sites.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

// One side of a link, as the mirrors of one domain report it.
struct ServedSide {
    std::string cluster;
    std::string_view role;
    std::string domain;
    std::string address = {};  // of the first mirror; empty if none has an admin address
    bool responds = false;
    std::optional<SideReport> report = std::nullopt;
};

const SideReport* find_side(
    const std::vector<SideReport>& sides,
    std::string_view link,
    std::string_view role,
    std::string_view target
) {
    const auto found = std::ranges::find_if(sides, [&](const SideReport& one) {
        return one.link == link && one.role == role && (!one.target || one.target == target);
    });
    return found == sides.end() ? nullptr : &*found;
}

// The mirror that runs a side actively reports it. A cluster is not lost while it responds to any
// mirror.
void merge_side(std::optional<SideReport>& kept, const SideReport& other) {
    using enum LinkHealth;
    if (!kept || kept->verdict == kStandby ||
        (kept->verdict == other.verdict && other.last_lag_records)) {
        kept = other;
    } else if ((kept->verdict == kSourceLost || kept->verdict == kTargetLost) &&
               (other.verdict == kOk || other.verdict == kLagging)) {
        const std::string warning = "one of the mirrors reports: " + kept->cause;
        kept = other;
        kept->warnings.push_back({warning, {}});
    }
}

ServedSide served_side(
    Inquiry& inquiry, const LinkStatus& status, const std::string& cluster, std::string_view role
) {
    ServedSide side{cluster, role, std::string(inquiry.topology().domain_of(cluster))};
    for (const std::string& key : inquiry.survey().mirror_keys(side.domain)) {
        if (side.address.empty()) side.address = inquiry.survey().mirrors.at(key).address;
        const auto& sides = inquiry.mirror(key);
        if (!sides) continue;
        side.responds = true;
        const std::string& target = role == "producer" ? cluster : status.to;
        if (const SideReport* const report = find_side(*sides, status.link, role, target))
            merge_side(side.report, *report);
    }
    return side;
}

void judge_served_side(const ServedSide& side, LinkStatus& status) {
    if (side.report) {
        // Both halves report a lost connection, and the first report is the one that counts.
        const bool is_explained =
            status.has(FindingKind::kMirrorDown) || status.has(FindingKind::kLinkStalled) ||
            status.has(FindingKind::kSourceLost) || status.has(FindingKind::kTargetLost) ||
            status.has(FindingKind::kLinkBroken) || status.has(FindingKind::kAwaitsRefill) ||
            (side.role == "consumer" && status.has(FindingKind::kTopicHidden));
        if (!is_explained || should_move(status)) judge_side_report(*side.report, status);
        return;
    }
    const bool others_carry =
        status.mirrors && std::ranges::any_of(*status.mirrors, &LinkMirror::carries);
    if (!side.responds && others_carry) return;
    const std::string mirror = "the mirror process of domain " + side.domain;
    status.add(
        {FindingKind::kMirrorDown,
         side.cluster,
         side.responds ? mirror + " does not run this link's " + std::string(side.role) + " half"
                       : mirror + " does not answer at " + side.address}
    );
}

void add_registration_error(const SideReport& report, LinkStatus& status) {
    for (StatusFinding& one : status.findings)
        if (one.kind == FindingKind::kNotRegistered && !report.cause.empty())
            one.text += "; the mirror reports: " + report.cause;
    status.conclude();
}

// The link works without its side at a standby, but only until the next failover.
void judge_idle_target(Inquiry& inquiry, const std::string& standby, LinkStatus& status) {
    const ServedSide side = served_side(inquiry, status, standby, "producer");
    // The replica link to the standby shows a mirror or a cluster that is down.
    if (!side.responds) return;
    if (side.report && side.report->verdict == LinkHealth::kStandby &&
        side.report->connected != false)
        status.ready_standbys.insert(standby);
    if (side.report && side.report->verdict != LinkHealth::kBroken &&
        side.report->verdict != LinkHealth::kStalled)
        return;
    const std::string why = side.report ? side.report->cause : "its mirror does not run the link";
    status.add(
        {FindingKind::kSecondTargetNotReady,
         standby,
         status.cause + (status.cause.empty() ? "" : "; ") + "it would not follow a failover to " +
             standby + ": " + why}
    );
}

// The status of the pair shows a member that is down, or whose mirror is.
void judge_idle_sources(Inquiry& inquiry, const SideReport& report, LinkStatus& status) {
    if (!status.runs()) return;
    for (const auto& [text, about] : report.warnings) {
        if (about.code != kafka::report_code::kStandbyUnreadable) continue;
        const std::string& standby = about.topic;
        if (inquiry.topology().find_cluster(standby) == nullptr) continue;
        if (!inquiry.responds(standby)) {
            if (is_remote_site(inquiry.topology(), standby)) status.warnings.push_back(text);
            continue;
        }
        const ServedSide side = served_side(inquiry, status, standby, "consumer");
        if (side.responds || side.address.empty())
            status.add({FindingKind::kSecondSourceNotReady, standby, text});
    }
}

void judge_standbys(Inquiry& inquiry, const Link& link, LinkStatus& status) {
    if (!status.runs()) return;
    if (link.or_to)
        for (const Text& member : link.targets())
            if (member != status.to) judge_idle_target(inquiry, member.value, status);
    // The target's mirror stays connected to the standbys, to learn when one of them takes over.
    if (link.kind == LinkKind::kAggregate && link.or_from)
        for (const Text& member : link.sources()) {
            if (member == status.from) continue;
            const auto report = served_side(inquiry, status, member.value, "consumer").report;
            if (report && report->connected == true) status.ready_standbys.insert(member.value);
        }
}

// Returns whether one end is a remote site, for which the mirror of the other end has answered.
bool judge_by_other_end(Inquiry& inquiry, const Link& link, LinkStatus& status) {
    for (const bool is_source : {true, false}) {
        const std::string& site = is_source ? status.from : status.to;
        if (!lacks_remote_site(inquiry.topology(), status, site)) continue;
        const ServedSide side = is_source ? served_side(inquiry, status, status.to, "producer")
                                          : served_side(inquiry, status, status.from, "consumer");
        if (side.address.empty()) continue;
        if (side.report && !judge_remote_site(inquiry.topology(), site, *side.report, status))
            return true;
        judge_served_side(side, status);
        if (side.report) judge_idle_sources(inquiry, *side.report, status);
        if (side.report) judge_mirror_start(link, *side.report, status);
        judge_rpo(link, status);
        judge_standbys(inquiry, link, status);
        return true;
    }
    return false;
}

bool is_outdated(const SideReport& stored) {
    return stored.age_ms > 3 * kafka::LinkReport::kRepeatMs;
}

// `error` is null if the target has no report.
void judge_missing_report(Inquiry& inquiry, const Error* error, LinkStatus& status) {
    std::string text =
        "only the records were checked, because no status of the mirror of domain " +
        std::string(inquiry.topology().domain_of(status.to)) + " can be read at " + status.to +
        (error == nullptr ? "" : " (" + error->to_string() + ")") +
        "; start or upgrade that mirror, or give it an `admin` address in the topology file";
    // Mirrors of earlier versions store no status, and their operators need no ACL to read one.
    const bool may_be_earlier =
        error == nullptr || error->code() == ErrorCode::kTopicAuthorizationFailed;
    if (may_be_earlier && !status.runs()) return;
    // Operations check the records themselves.
    if (may_be_earlier || inquiry.survey().depth < SurveyDepth::kStatus ||
        status.verdict != LinkHealth::kOk) {
        status.warnings.push_back(std::move(text));
    } else {
        status.add({FindingKind::kCheckFailed, status.to, std::move(text)});
    }
}

}  // namespace

void judge_stored_report(Inquiry& inquiry, const Link& link, LinkStatus& status) {
    const Topology& topology = inquiry.topology();
    const std::string domain(topology.domain_of(status.to));
    const bool is_stopped =
        status.verdict == LinkHealth::kBroken || status.verdict == LinkHealth::kPaused;
    const bool is_active = status.target_follows() && !status.bound.empty();
    if (inquiry.survey().mirrors.contains(domain) || status.rests ||
        !(status.runs() || is_stopped || is_active))
        return;
    const auto& stored = inquiry.part(&LinkSurvey::stored_report, link, status);
    if (!stored || !*stored)
        return judge_missing_report(inquiry, stored ? nullptr : &stored.error(), status);
    SideReport report = **stored;
    if (is_outdated(report))
        return status.add(
            {FindingKind::kMirrorDown,
             status.to,
             "the mirror of domain " + domain + " has not reported to " + status.to + " for " +
                 duration_text(std::chrono::milliseconds(report.age_ms)) +
                 "; check that it runs, and that its clock is right"}
        );
    // The report may be seconds old, and the connection may have returned since.
    report.connected.reset();
    if (lacks_remote_site(topology, status, status.from)) {
        if (!judge_remote_site(topology, status.from, report, status)) return;
    } else if (!status.runs() && !is_stopped) {
        // The clusters have newer facts about the whole link, but a stopped topic stays stopped.
        std::erase_if(report.findings, [](const kafka::LinkFinding& one) {
            return one.topic.empty() || link_health_named(one.verdict) != LinkHealth::kBroken;
        });
        return add_reported_faults(report, status);
    }
    judge_side_report(report, status);
    judge_idle_sources(inquiry, report, status);
    judge_mirror_start(link, report, status);
}

void judge_served_reports(Inquiry& inquiry, const Link& link, LinkStatus& status) {
    if (status.rests) return;
    if (link.bandwidth > 0 && !status.throttled) status.bandwidth_limit = link.bandwidth;
    if (judge_by_other_end(inquiry, link, status) || status.has(FindingKind::kPromoted)) return;
    const ServedSide target =
        served_side(inquiry, status, link.or_to ? status.to : link.to.value, "producer");
    if (target.report && status.state == LinkState::kAbsent)
        add_registration_error(*target.report, status);
    const auto counts = [&status](const ServedSide& side) {
        return !side.address.empty() && !(side.responds && status.has(FindingKind::kNotRegistered));
    };
    if (counts(target)) judge_served_side(target, status);
    // Only one cluster of a pair has a source side at work.
    if (!link.or_from) {
        const ServedSide source = served_side(inquiry, status, link.from.value, "consumer");
        // The report that the target's mirror has stored covers a source that cannot be reached.
        const bool is_remote = !source.responds && !status.lag_is_known &&
                               is_remote_site(inquiry.topology(), source.cluster);
        // One process may run both sides.
        const bool is_named =
            status.has(FindingKind::kMirrorDown) && source.domain == target.domain;
        if (counts(source) && !is_remote && !is_named) judge_served_side(source, status);
    }
    judge_rpo(link, status);
    judge_standbys(inquiry, link, status);
    if (!target.report) return;
    judge_idle_sources(inquiry, *target.report, status);
    judge_mirror_start(link, *target.report, status);
}

std::optional<Offset> find_undecodable_offset(
    Inquiry& inquiry, const Link& link, const TopicPartition& source
) {
    LinkStatus status;
    status.link = link.name.value;
    status.from = link.from.value;
    status.to = link.to.value;
    ServedSide side = served_side(inquiry, status, status.to, "producer");
    if (side.address.empty()) {
        const auto& stored = inquiry.part(&LinkSurvey::stored_report, link, status);
        if (stored && *stored && !is_outdated(**stored)) side.report = *stored;
    }
    if (!side.report) return std::nullopt;
    for (const kafka::LinkFinding& one : side.report->findings)
        if (const auto offset = undecodable_offset_in(one, source)) return offset;
    return std::nullopt;
}

bool lacks_age_of_lag(Inquiry& inquiry, const LinkStatus& status) {
    const ServedSide side = served_side(inquiry, status, status.to, "producer");
    return !side.address.empty() &&
           (!side.report || !side.report->lag_ms || side.report->lag_may_be_older);
}

LinkStatus judge_backup(Inquiry& inquiry, const BackupLink& link) {
    const std::string domain(inquiry.topology().domain_of(link.from.value));
    const auto mirror = inquiry.survey().mirrors.find(domain);
    if (mirror == inquiry.survey().mirrors.end())
        return judge_backup_report(inquiry.topology(), link, "", {});
    return judge_backup_report(
        inquiry.topology(), link, mirror->second.address, inquiry.mirror(domain)
    );
}

LinkStatus judge_backup_report(
    const Topology& topology,
    const BackupLink& link,
    const std::string& address,
    const Result<std::vector<SideReport>>& sides
) {
    LinkStatus status;
    status.link = link.name.value;
    status.kind = LinkKind::kBackup;
    status.from = link.from.value;
    status.to = link.to.value;
    if (address.empty()) {
        status.add(
            {FindingKind::kCheckFailed,
             "",
             "the topology has no `admin` address at which this machine reaches the mirror of " +
                 link.from.value}
        );
        return status;
    }
    if (!sides && is_behind_nat(topology, link.from.value)) {
        status.add(
            {FindingKind::kCheckFailed,
             "",
             "the mirror at " + address +
                 " does not answer, and only it knows the state of this backup. " + status.from +
                 " is behind NAT, so give this machine a route to that address, or check that "
                 "mirror at the site"}
        );
        return status;
    }
    const SideReport* const report =
        sides ? find_side(*sides, status.link, "producer", "") : nullptr;
    if (report == nullptr) {
        status.add(
            {FindingKind::kMirrorDown,
             status.from,
             "the mirror process at " + address +
                 (sides ? " does not run this link" : " does not answer")}
        );
        return status;
    }
    const LinkHealth verdict = report->verdict.value_or(LinkHealth::kUnreachable);
    const std::string& cause = report->cause;
    const bool runs = verdict == LinkHealth::kOk || verdict == LinkHealth::kLagging;
    if (runs && link.rpo && report->last_lag_ms.value_or(0) > to_ms(*link.rpo)) {
        status.add(
            {FindingKind::kLagging,
             "",
             "the newest restore point exceeds the RPO objective of " +
                 config::format_duration(*link.rpo) + (cause.empty() ? "" : "; " + cause)}
        );
    } else if (verdict != LinkHealth::kOk || !cause.empty()) {
        status.add({kind_of_report(verdict, report->cause_code, cause), status.from, cause});
    }
    status.conclude();
    status.state = verdict == LinkHealth::kBroken ? LinkState::kBroken : LinkState::kRunning;
    status.backup_partitions = report->partition_count;
    status.last_lag = report->last_lag_records;
    status.last_lag_age_ms = report->last_lag_age_ms;
    status.lag_ms = report->last_lag_ms;
    for (const ReportedWarning& warning : report->warnings) status.warnings.push_back(warning.text);
    return status;
}

std::string mirrors_text(const std::vector<LinkMirror>& mirrors) {
    if (mirrors.empty()) return "no mirror runs";
    std::string text;
    for (const LinkMirror& mirror : mirrors)
        text += (text.empty() ? "" : ", ") + mirror.host +
                (mirror.is_worker ? " has a share"
                 : mirror.carries ? " is active"
                                  : " is on standby");
    return text + (mirrors.size() == 1 ? ", and there is no standby mirror" : "");
}

}  // namespace sealane::topology
