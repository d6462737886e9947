#include "topology/judge/status_answer.hpp"

#include <algorithm>
#include <array>
#include <tuple>

namespace sealane::topology {
namespace {

using WritesAnswer = std::pair<Writes, std::string>;
using ProtectionAnswer = std::pair<Protected, std::string>;

bool is_unreachable(const StatusFindings& findings, const std::string& cluster) {
    return first_finding(findings, FindingKind::kClusterUnreachable, cluster) != nullptr ||
           first_finding(findings, FindingKind::kSiteOffline, cluster) != nullptr;
}

// What the findings alone say about writes.
WritesAnswer writes_by_findings(
    const StatusFindings& findings, const std::string& primary, const std::string& standby
) {
    Writes worst = Writes::kYes;
    for (const StatusFinding& one : findings) worst = std::max(worst, one.row().writes);
    if (worst == Writes::kBoth) return {worst, primary + " and " + standby + " both accept writes"};
    if (primary.empty() && worst == Writes::kNo) return {worst, "neither cluster accepts writes"};
    if (primary.empty())
        return {
            Writes::kUnknown,
            is_unreachable(findings, "") ? "neither cluster responds to this machine"
                                         : "the primary is unknown"
        };
    if (is_unreachable(findings, primary)) {
        if (is_unreachable(findings, standby) && !standby.empty())
            return {Writes::kUnknown, "neither cluster responds to this machine"};
        return {
            Writes::kNo,
            standby.empty() ? primary + " does not respond"
                            : "the primary " + primary + " does not respond, and " + standby +
                                  " accepts no writes"
        };
    }
    if (worst == Writes::kNo)
        return {
            worst,
            primary + " refuses writes" +
                (is_unreachable(findings, standby) ? ", and " + standby + " could not be asked" : ""
                )
        };
    if (first_finding(findings, FindingKind::kClusterRefuses, primary) != nullptr)
        return {Writes::kUnknown, primary + " runs, but could not be asked"};
    for (const FindingKind kind : {FindingKind::kCannotCommit, FindingKind::kPrimaryDiskFull})
        if (first_finding(findings, kind, primary) != nullptr)
            return {Writes::kPartly, "partitions at the primary " + primary + " cannot commit"};
    for (const std::string& cluster : {primary, standby})
        if (!cluster.empty() &&
            first_finding(findings, FindingKind::kCheckFailed, cluster) != nullptr)
            return {Writes::kUnknown, "requests to " + cluster + " fail"};
    if (worst == Writes::kUnknown) return {worst, primary + " does not report its lease"};
    if (worst == Writes::kPartly)
        return {
            worst,
            "synchronous writes wait until " + standby + " confirms them or " + primary +
                " continues alone"
        };
    return {worst, primary + " accepts writes"};
}

// Views of the other cluster resume a few seconds later than records when a mirror restarts.
bool lacks_only_views(const PairStatus& status) {
    return !status.at_primary.hears_other && status.sync.state == SyncHealth::kInSync &&
           status.link && status.link->runs() && !status.has(FindingKind::kWritesStalled);
}

WritesAnswer writes_of_pair(const PairStatus& status, StatusFindings findings) {
    const std::string& primary = status.primary;
    if (status.primary_is_silent && status.at_standby.hears_other)
        return {
            Writes::kUnknown,
            "the primary " + primary + " does not respond to this machine, but " + status.standby +
                " still hears it"
        };
    // The operator's machine may be on the wrong side of a network partition.
    if (status.primary_is_silent && status.has(FindingKind::kUnheardTakeover))
        return {
            Writes::kUnknown, primary + " has taken over, but does not respond to this machine"
        };
    if (first_finding(findings, FindingKind::kPrimaryIsolated) != nullptr &&
        is_unreachable(findings, status.standby))
        return {
            Writes::kUnknown,
            primary + " refuses writes; " + status.standby +
                " may have taken over, but does not respond"
        };
    // The primary reports a stall only after a producer has tried to write.
    const bool needs_standby =
        status.sync.state == SyncHealth::kInSync || status.sync.state == SyncHealth::kLeaving;
    if (needs_standby &&
        (status.sync.state == SyncHealth::kLeaving ||
         (!status.at_primary.hears_other && !lacks_only_views(status)) ||
         first_finding(findings, FindingKind::kPaused) != nullptr ||
         first_finding(findings, FindingKind::kCannotCommit, status.standby) != nullptr))
        findings.push_back({FindingKind::kWritesStalled});
    WritesAnswer answer = writes_by_findings(findings, primary, status.standby);
    if (answer.first >= Writes::kNo || primary.empty()) return answer;
    const bool some_refuse = status.at_primary.not_serving > 0 ||
                             first_finding(findings, FindingKind::kNoListener, primary) != nullptr;
    if (some_refuse && status.at_primary.serving == 0)
        return {Writes::kNo, "the primary " + primary + " serves no clients of the pair"};
    if (answer.first != Writes::kYes) return answer;
    if (status.at_primary.serving == 0)
        return {Writes::kUnknown, "no broker of " + primary + " reports on the pair"};
    if (some_refuse ||
        first_finding(findings, FindingKind::kCertificateInvalid, primary) != nullptr)
        return {Writes::kPartly, "clients cannot use every broker of " + primary};
    if (lacks_only_views(status))
        return {
            Writes::kUnknown,
            primary + " has not heard " + status.standby + " lately, so synchronous writes may wait"
        };
    return answer;
}

// `link` leads from the primary, and may be null.
ProtectionAnswer protection_by_link(
    const LinkStatus* link,
    const StatusFindings& findings,
    const std::string& primary,
    const std::string& standby
) {
    if (link != nullptr && link->kind == LinkKind::kGroups)
        return link->verdict == LinkHealth::kOk
                   ? ProtectionAnswer{Protected::kYes, "groups can move to " + standby}
                   : ProtectionAnswer{
                         Protected::kAtRisk,
                         "groups continue at " + standby + " from their last replicated offsets"
                     };
    if (first_finding(findings, FindingKind::kSiteOffline, primary) != nullptr &&
        !is_unreachable(findings, standby))
        return {Protected::kNo, "new records at an offline site have no second copy"};
    if (is_unreachable(findings, primary))
        return is_unreachable(findings, standby)
                   ? ProtectionAnswer{Protected::kUnknown, "neither cluster could be asked"}
                   : ProtectionAnswer{
                         Protected::kNo, "only the copy at " + standby + " is available"
                     };
    if (is_unreachable(findings, standby))
        return {
            Protected::kNo,
            standby + " does not respond, so only the copy at " + primary + " is available"
        };
    if (link != nullptr &&
        (link->verdict == LinkHealth::kUnreachable || link->verdict == LinkHealth::kStarting))
        return {Protected::kUnknown, "the replication to " + standby + " could not be checked"};
    if (link == nullptr || !link->runs() || link->rests)
        return {Protected::kNo, standby + " does not get all that is written to " + primary};
    // A pair that follows its far standby is meant to refuse writes.
    const bool has_fault = std::ranges::any_of(findings, [](const StatusFinding& one) {
        return one.is_fault() && one.kind != FindingKind::kFarPrimary;
    });
    return {
        has_fault ? Protected::kAtRisk : Protected::kYes,
        standby + " has an asynchronous copy" +
            (link->lag_is_known ? ", with a lag of " + count_text(link->lag()) : "")
    };
}

// A running link is no protection while its target is still empty.
void discount_empty_standby(const LinkStatus& link, StatusAnswer& answer) {
    const auto has_copy = [](const LinkPartitionStatus& one) {
        return one.next > one.source_start;
    };
    if (answer.protection > Protected::kAtRisk || link.partitions.empty() || link.lag() == 0 ||
        std::ranges::any_of(link.partitions, has_copy))
        return;
    answer.protection = Protected::kNo;
    answer.protection_text = link.to + " has none of the records of " + link.from + " yet";
    if (answer.next.advice.empty())
        answer.next = {kNeedsNoAction - 1, "Wait for " + link.to + " to catch up"};
}

ProtectionAnswer protection_of_pair(const PairStatus& status, const StatusFindings& findings) {
    if (!status.link)
        return {Protected::kUnknown, "the copies cannot be compared without a primary"};
    const bool is_in_sync = status.sync.state == SyncHealth::kInSync;
    if (is_unreachable(findings, status.standby)
            ? status.at_primary.hears_other
            : status.primary_is_silent && status.at_standby.hears_other)
        return {
            Protected::kUnknown, "the clusters hear each other, but one of them could not be asked"
        };
    ProtectionAnswer answer =
        protection_by_link(&*status.link, findings, status.primary, status.standby);
    if (answer.first > Protected::kAtRisk) return answer;
    if (!status.at_primary.hears_other)
        return {
            lacks_only_views(status) ? Protected::kAtRisk : Protected::kNo,
            status.primary + " has no contact with " + status.standby
        };
    if (status.sync.state == SyncHealth::kAsynchronous) return answer;
    if (!is_in_sync)
        return {
            Protected::kNo, status.standby + " is out of sync, so a failover would lose records"
        };
    if (status.if_lost.loss == Loss::kUnreplicated)
        return {
            Protected::kAtRisk,
            status.standby +
                " seems in sync, but a failover cannot prove that, and may lose records"
        };
    return {
        answer.first,
        status.standby + " is in sync" +
            (status.if_lost.recovery == Recovery::kAutomatic ? ", and would take over by itself"
                                                             : "; a failover needs an operator")
    };
}

void advise_failover(StatusAnswer& answer, SuggestedCommand fail_over) {
    answer.next = {
        1, "Unless " + answer.primary + " can be started soon, fail over", std::move(fail_over)
    };
}

// Whether nothing is more urgent than a primary that does not respond.
bool has_lost_primary(const StatusAnswer& answer) {
    return !answer.causes.empty() &&
           answer.causes.front().finding.kind == FindingKind::kClusterUnreachable &&
           answer.causes.front().finding.subject == answer.primary;
}

// `outward` leads from the primary, and `inward` to it. Either may be null.
StatusFindings findings_of_both(const LinkStatus* outward, const LinkStatus* inward) {
    StatusFindings findings =
        outward == nullptr ? StatusFindings{} : with_warnings(outward->findings, outward->warnings);
    if (inward != nullptr)
        for (const StatusFinding& one : with_warnings(inward->findings, inward->warnings))
            if (one.kind != FindingKind::kMirrorDown ||
                first_finding(findings, one.kind) == nullptr)
                findings.push_back(one);
    // The reverse link meets the primary's own topics, which the operator must not remove.
    // After a failback, it also misses the fence that a promoted copy does not need.
    if (outward != nullptr && outward->role() == ClusterRole::kDetached)
        std::erase_if(findings, [](const auto& one) {
            return one.kind == FindingKind::kTopicExists ||
                   one.kind == FindingKind::kSourceNotFenced;
        });
    for (StatusFinding& one : findings)
        if (one.kind == FindingKind::kClusterUnreachable)
            one.text.insert(0, one.subject + " does not answer: ");
    return findings;
}

}  // namespace

NextStep step_for(const StatusFinding& cause) {
    const CatalogueRow& row = cause.row();
    if (row.urgency == kNeedsNoAction) return {};
    std::string advice(row.advice);
    for (auto at = advice.find("{}"); at != std::string::npos;
         at = advice.find("{}", at + cause.subject.size()))
        advice.replace(at, 2, cause.subject);
    return {row.urgency, std::move(advice), cause.remedy};
}

StatusFindings findings_of(const PairStatus& status) {
    StatusFindings all = with_warnings(status.findings, status.warnings);
    // Every remedy of the link would take one of two histories for the right one.
    if (!status.link || status.has(FindingKind::kTwoHistories)) return all;
    for (StatusFinding& one : with_warnings(status.link->findings, status.link->warnings))
        all.push_back(std::move(one));
    return all;
}

StatusAnswer answer_for_findings(std::string name, const StatusFindings& findings) {
    StatusAnswer answer{std::move(name)};
    answer.causes = causes_among(findings);
    for (const StatusFinding& one : findings)
        if (one.kind == FindingKind::kOtherWarning && one.remedy) answer.next = step_for(one);
    // Other warnings put no standby at risk, so only judge_topology() makes them a step.
    const auto first = std::ranges::find_if(answer.causes, [](const StatusCause& one) {
        return one.finding.is_fault() || !one.symptoms.empty();
    });
    if (first == answer.causes.end()) return answer;
    answer.next = step_for(first->finding);
    // A switchover cannot finish without the mirrors.
    const StatusFinding* const mirror = first_finding(findings, FindingKind::kMirrorDown);
    if (first->finding.kind == FindingKind::kSwitchingOver && mirror != nullptr)
        answer.next = {
            answer.next.urgency,
            step_for(*mirror).advice + ", and resume the switchover",
            first->finding.remedy
        };
    return answer;
}

StatusAnswer answer_for_pair(const PairStatus& status) {
    const StatusFindings findings = findings_of(status);
    StatusAnswer answer = answer_for_findings(status.pair, findings);
    answer.primary = status.primary;
    std::tie(answer.writes, answer.writes_text) = writes_of_pair(status, findings);
    std::tie(answer.protection, answer.protection_text) = protection_of_pair(status, findings);
    if (status.link && status.sync.state == SyncHealth::kAsynchronous)
        discount_empty_standby(*status.link, answer);
    if (!status.link && answer.writes == Writes::kUnknown && is_unreachable(findings, ""))
        answer.next = {
            1, "Check your network and certificate, or start the witness and the last primary first"
        };
    // A standby that starts before the witness knows of a waiver could take over.
    const StatusFinding* const witness = first_finding(findings, FindingKind::kWitnessUnreachable);
    if (witness != nullptr && first_finding(findings, FindingKind::kLeaseWaived) != nullptr &&
        answer.next.urgency > 1)
        answer.next = step_for(*witness);
    if (!has_lost_primary(answer)) return answer;
    if (status.at_standby.hears_other) {
        answer.next.advice =
            "Do not fail over yet. Check the network from this machine to " + status.primary;
    } else if (status.if_lost.recovery == Recovery::kAutomatic) {
        answer.next = {
            1,
            "Wait about " +
                std::to_string(to_ms(status.if_lost.takeover_time.value_or(Duration(0))) / 1000) +
                " s for " + status.standby + " to take over by itself, and rerun this command"
        };
    } else if (status.if_lost.recovery == Recovery::kManual && witness != nullptr &&
               status.has(FindingKind::kNoWitnessContact)) {
        answer.next = {
            1,
            "Start " + status.primary +
                " or the witness. Only if you have confirmed that both are off, fail over",
            SuggestedCommand{
                "pair failover",
                {status.pair, status.standby},
                {{"down", status.primary + "," + witness->subject}}
            }
        };
    } else if (status.if_lost.recovery == Recovery::kManual) {
        advise_failover(answer, {"pair failover", {status.pair, status.standby}});
    }
    return answer;
}

StatusAnswer answer_for_link(
    const LinkStatus& link, const LinkStatus* reverse, const std::string& primary
) {
    const bool is_reversed = primary == link.to;
    const LinkStatus* const outward = is_reversed ? reverse : &link;
    const LinkStatus* const inward = is_reversed ? &link : reverse;
    const std::string& standby = is_reversed ? link.from : link.to;
    StatusFindings findings = findings_of_both(outward, inward);
    const bool is_detached = outward != nullptr && outward->role() == ClusterRole::kDetached;
    if (primary.empty() && writes_by_findings(findings, primary, standby).first != Writes::kNo)
        findings.push_back({FindingKind::kNoPrimary});
    StatusAnswer answer =
        answer_for_findings(outward == nullptr ? link.link : outward->link, findings);
    answer.primary = primary;
    const bool is_replica = link.kind == LinkKind::kReplica;
    if (link.kind != LinkKind::kBackup)
        std::tie(answer.writes, answer.writes_text) =
            writes_by_findings(findings, primary, is_replica ? standby : "");
    std::tie(answer.protection, answer.protection_text) =
        protection_by_link(outward, findings, primary.empty() ? link.from : primary, standby);
    if (outward != nullptr) discount_empty_standby(*outward, answer);
    const bool is_unfenced =
        !is_detached && inward != nullptr && inward->fence && !inward->fence->holds;
    if (is_detached && answer.next.advice.empty())
        answer.next = {
            kNeedsNoAction - 1,
            "If the copies stay independent, remove their links from the topology file"
        };
    if (answer.writes == Writes::kYes && is_detached)
        answer.writes_text += ", and so does the promoted " + standby + ", as an independent copy";
    if (answer.writes == Writes::kYes && is_unfenced) {
        answer.writes = Writes::kBoth;
        answer.writes_text += ", and " + standby + " is not fenced";
        if (!answer.causes.empty() &&
            answer.causes.front().finding.kind == FindingKind::kSourceNotFenced)
            answer.next.advice =
                "Keep producers away from " + standby + ", and check that the mirrors run";
    }
    // A remote site that has lost its connection may still serve its own clients.
    if (first_finding(findings, FindingKind::kSiteOffline, primary) != nullptr ||
        (link.kind == LinkKind::kAggregate && answer.writes == Writes::kYes && !link.lag_is_known &&
         link.has(FindingKind::kSourceLost))) {
        answer.writes = Writes::kUnknown;
        answer.writes_text = primary + " is offline";
    }
    if (!has_lost_primary(answer) || outward == nullptr) return answer;
    if (outward->last_lag && outward->last_lag_age_ms < to_ms(kRecentView) / 2) {
        answer.writes = Writes::kUnknown;
        answer.writes_text =
            primary + " does not respond to this machine, but the mirror still hears it";
        answer.protection = Protected::kUnknown;
        answer.protection_text = primary + " could not be asked";
        answer.next.advice = "Check the network from this machine to " + primary;
    } else if (is_replica && outward->target_follows() && !outward->bound.empty()) {
        advise_failover(answer, {"link failover", {outward->link}});
    }
    return answer;
}

std::string_view name_of(Protected protection) {
    constexpr std::array<std::string_view, 4> kJsonNames{"yes", "at risk", "unknown", "no"};
    return kJsonNames.at(static_cast<std::size_t>(protection));
}

}  // namespace sealane::topology
