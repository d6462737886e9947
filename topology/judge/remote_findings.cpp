#include "topology/judge/remote_findings.hpp"

#include "common/identity/certificate_facts.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/model/remote_sites.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

constexpr Duration kSiteReportsWithin = 30s;

std::string absence_text(const RemoteSiteFacts& site) {
    std::string text = "no report since " + identity::to_utc_text(site.heard_at);
    if (site.hold_ends)
        text += "; its retention hold ends retention.ms after " +
                identity::to_utc_text(*site.hold_ends);
    if (site.certificate_ends)
        text += "; its newest link certificate is valid until " +
                identity::to_utc_text(*site.certificate_ends);
    return text;
}

// A deployment skips such a site, so its mirror may run with the files of an earlier one.
void warn_of_outdated_site(const RemoteSiteFacts& site, LinkStatus& status) {
    const auto warn = [&status](const char* what) {
        status.add(
            {FindingKind::kOtherWarning,
             status.from,
             status.from + what +
                 " than the topology; update its files with sealane topology apply or render"}
        );
    };
    if (site.selects_other_topics) warn(" replicates other topics");
    if (site.applies_other_rules) warn(" uses another hash key or other record rules");
}

}  // namespace

void judge_unread_source(
    Inquiry& inquiry, const Link& link, const Error& error, LinkStatus& status
) {
    StatusFinding finding =
        failed_request(inquiry.survey(), status.from, error.in(status.from).to_string());
    if (finding.kind == FindingKind::kClusterUnreachable &&
        is_remote_site(inquiry.topology(), status.from)) {
        const auto& last = inquiry.part(&LinkSurvey::remote_source, link);
        if (!last) {
            status.add(unchecked_warning(status.from + " has reported lately", last.error()));
        } else if (const std::optional<RemoteSiteFacts>& site = *last) {
            finding.text = absence_text(*site);
            status.last_lag = site->lag;
            status.last_lag_age_ms = site->age_ms;
            warn_of_outdated_site(*site, status);
        }
    }
    status.add(std::move(finding));
}

bool lacks_remote_site(
    const Topology& topology, const LinkStatus& status, const std::string& site
) {
    return first_finding(status.findings, FindingKind::kClusterUnreachable, site) != nullptr &&
           is_remote_site(topology, site);
}

bool judge_remote_site(
    const Topology& topology, const std::string& site, const SideReport& report, LinkStatus& status
) {
    const auto verdict = report.verdict;
    const bool is_apart = report.connected ? !*report.connected
                                           : verdict == LinkHealth::kStalled &&
                                                 status.last_lag_age_ms > to_ms(kSiteReportsWithin);
    const bool is_source = site == status.from;
    const bool has_own_fault =
        verdict == LinkHealth::kBroken ||
        verdict == (is_source ? LinkHealth::kTargetLost : LinkHealth::kSourceLost);
    // Only the active mirror of the target knows how the link stands.
    if (has_own_fault || !verdict || (is_source ? verdict == LinkHealth::kStandby : !is_apart))
        return true;
    const std::string details =
        first_finding(status.findings, FindingKind::kClusterUnreachable, site)->text;
    status.drop([&site](const StatusFinding& one) {
        return one.kind == FindingKind::kClusterUnreachable && one.subject == site;
    });
    if (is_apart) {
        const FindingKind fault = is_source ? FindingKind::kSourceLost : FindingKind::kTargetLost;
        status.add(
            {is_intermittent(topology, site) ? FindingKind::kSiteOffline : fault,
             site,
             site + " is offline: " + details}
        );
    } else if (verdict == LinkHealth::kLagging) {
        status.add({FindingKind::kLagging});
    }
    return !is_apart;
}

void excuse_remote_source(const Topology& topology, LinkStatus& status) {
    const auto is_silence = [&status](const StatusFinding& one) {
        return one.kind == FindingKind::kClusterUnreachable && one.subject == status.from;
    };
    const auto is_other_fault = [&is_silence](const StatusFinding& one) {
        return one.is_fault() && one.row().verdict && !is_silence(one);
    };
    if (status.kind != LinkKind::kAggregate || !lacks_remote_site(topology, status, status.from) ||
        std::ranges::none_of(status.findings, is_other_fault))
        return;
    StatusFinding note = *std::ranges::find_if(status.findings, is_silence);
    note.kind = FindingKind::kNote;
    status.drop(is_silence);
    status.add(std::move(note));
}

}  // namespace sealane::topology
