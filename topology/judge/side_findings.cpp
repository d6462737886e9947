#include "topology/judge/side_findings.hpp"

#include "common/audit/audit_event.hpp"
#include "common/config/scalar.hpp"
#include "common/kafka/records/link_report_codes.hpp"
#include "topology/judge/reported_texts.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

constexpr Duration kSourceReportsWithin = 2s;

void take_lag(const SideReport& report, LinkStatus& status) {
    const auto now = report.lag_ms;
    const auto last = report.last_lag_ms;
    const std::int64_t age = report.last_lag_age_ms;
    if (now || last)
        status.lag_ms = std::max(status.lag_ms.value_or(0), now ? *now : std::max(*last, age));
    // The mirror does not know of records that the source has got since it was last heard.
    const auto unheard = report.source_heard_ms_ago;
    if (unheard && *unheard > to_ms(kSourceReportsWithin) && status.lag() > 0)
        status.lag_ms = std::max(status.lag_ms.value_or(0), *unheard);
    if (status.lag_is_known || !report.last_lag_records) return;
    status.last_lag = report.last_lag_records;
    status.last_lag_age_ms = age;
}

void take_line(const SideReport& report, LinkStatus& status) {
    status.line_rate = report.line_rate;
    status.catch_up_ms = report.catch_up_ms;
    if (!report.throttled) return;
    status.bandwidth_limit = report.bandwidth_limit;
    status.throttled = report.throttled;
    if (status.throttled == true && status.bandwidth_limit)
        status.add(
            {FindingKind::kNote,
             "",
             "throttled to " + config::format_bytes(*status.bandwidth_limit) + "/s"}
        );
}

// A mirror cannot tell a deleted topic from one that ACLs hide from it. The operator, who still
// sees the topic, can.
void judge_hidden_topics(const SideReport& report, LinkStatus& status) {
    std::set<std::string> names(report.missing_topics.begin(), report.missing_topics.end());
    for (const LinkPartitionStatus& one : status.partitions) {
        const std::string& topic = one.source.topic;
        if (names.erase(topic) > 0 && status.is_comparable(topic))
            status.add(
                {FindingKind::kTopicHidden,
                 topic,
                 topic + ": exists at " + status.from +
                     ", but the mirror does not see it; check the mirror's ACLs"}
            );
    }
}

// The stops that an aggregate link accepts with `link renew`.
bool is_replaced_log_code(std::string_view code) {
    return code == kafka::report_code::kTopicDeleted ||
           code == kafka::report_code::kSourceTruncated ||
           code == kafka::report_code::kTopicRecreated || code == "DIVERGED" ||
           code == "PARTITION_GONE" || code == name_of(ErrorCode::kInconsistentClusterId);
}

// Whether a finding of the clusters can stand for a mirror's finding with this code.
bool may_show_at_clusters(std::string_view code) {
    namespace codes = kafka::report_code;
    static const std::set<std::string_view> kCodes{
        "",
        codes::kOther,
        codes::kNoSession,
        codes::kNoTopics,
        codes::kNoProgress,
        codes::kAwaitsRejoin,
        codes::kStandbyNotFenced,
        codes::kTopicBlocked,
        codes::kAwaitsRefill,
        "SOURCE_REFUSED",
        "TARGET_REFUSED",
    };
    return kCodes.contains(code) || is_replaced_log_code(code);
}

// Whether the clusters show the same stop. Their finding has a remedy that fits the topology, while
// the mirror's might delete the only copy.
bool is_shown_by(const StatusFinding& known, const kafka::LinkFinding& stop) {
    using enum FindingKind;
    if (known.row().verdict != LinkHealth::kBroken) return false;
    if (stop.topic.empty() || known.subject == stop.topic) return true;
    const bool is_about_one_topic = !known.subject.empty() && known.kind != kSourceCloned &&
                                    known.kind != kSourceReplaced && known.kind != kSourceEmptied &&
                                    known.kind != kStandbyWritten &&
                                    known.kind != kTargetLostRecords;
    return !is_about_one_topic && may_show_at_clusters(stop.code);
}

// A site is usually lost together with its mirror, which the other mirror reports as a stall once
// `stalled.after.ms` has passed. Mirrors up to 0.4.0 may send no code for that.
bool follows_from_lost_cluster(
    const kafka::LinkFinding& stall, const SideReport& report, const LinkStatus& status
) {
    const bool lacks_session =
        stall.code == kafka::report_code::kNoSession ||
        (report.connected == false && stall.topic.empty() && may_show_at_clusters(stall.code));
    return lacks_session && status.has(FindingKind::kClusterUnreachable);
}

}  // namespace

bool should_move(const LinkStatus& status) {
    return status.runs() || status.verdict == LinkHealth::kUnreachable ||
           status.verdict == LinkHealth::kStarting;
}

void judge_side_report(const SideReport& report, LinkStatus& status) {
    const LinkHealth known = status.verdict;
    const bool is_stopped = known == LinkHealth::kBroken || known == LinkHealth::kPaused;
    if (!should_move(status) && known != LinkHealth::kStalled && !is_stopped) return;
    if (!is_stopped) {
        take_lag(report, status);
        if (report.role == "producer") take_line(report, status);
        add_mirror_warnings(report, status);
    }
    // One remedy, such as on_gap: ledger, can accept the losses of several causes at once.
    if (report.stops.size() > 1)
        status.warnings.insert(status.warnings.end(), report.stops.begin(), report.stops.end());
    if (report.acl_trouble) status.rights_trouble = *report.acl_trouble;
    judge_hidden_topics(report, status);
    add_reported_faults(report, status);
}

void add_reported_faults(const SideReport& report, LinkStatus& status) {
    using enum LinkHealth;
    // An idle link is refused the topics that clients write at its target. Only that target can
    // tell whether it is idle, and the mirror's advice would be to delete them.
    const bool may_be_idle =
        status.kind == LinkKind::kReplica && status.state == LinkState::kUnknown;
    const StatusFindings known = status.findings;
    const LinkHealth known_verdict = status.verdict;
    for (const kafka::LinkFinding& one : report.findings) {
        const LinkHealth verdict = link_health_named(one.verdict).value_or(kOk);
        StatusFinding finding{kind_of_report(verdict, one.code, one.text), "", one.text};
        const auto shows_it = [&one](const StatusFinding& other) {
            return is_shown_by(other, one);
        };
        if (verdict == kBroken) {
            if (may_be_idle || std::ranges::any_of(known, shows_it)) continue;
            finding.subject = one.topic;
            if (status.kind == LinkKind::kAggregate && is_replaced_log_code(one.code))
                finding.remedy = SuggestedCommand{"link renew", {status.link}};
            if (finding.remedy && one.code == name_of(ErrorCode::kInconsistentClusterId))
                finding = {FindingKind::kSourceReplaced, status.from, one.text, finding.remedy};
        } else if (verdict == kSourceLost || verdict == kTargetLost) {
            finding.subject = verdict == kSourceLost ? status.from : status.to;
        } else if (verdict != kStalled || follows_from_lost_cluster(one, report, status)) {
            continue;
        } else if (known_verdict == kStalled) {
            // What the clusters show remains the link's cause.
            if (may_show_at_clusters(one.code)) continue;
            finding.kind = FindingKind::kOtherWarning;
        } else if (one.code == kafka::report_code::kAwaitsRefill) {
            finding = {FindingKind::kAwaitsRefill, status.to, one.text};
        }
        status.add(std::move(finding));
    }
    if (report.unlisted_findings > 0 && !may_be_idle)
        status.add(
            {FindingKind::kOtherWarning,
             "",
             "the mirror has " + count_text(report.unlisted_findings) +
                 " more findings; its page /links lists every topic"}
        );
}

void add_mirror_warnings(const SideReport& report, LinkStatus& status) {
    for (const auto& [text, about] : report.warnings) {
        const auto& [code, topic] = about;
        // A deleted topic has a warning already, with a command that fits this topology.
        if (std::ranges::count(status.deleted, topic) > 0) continue;
        // A drill deletes both copies of its probe topic, which the mirror learns seconds later.
        if (code == kafka::report_code::kTopicDeleted &&
            topic.starts_with(audit::kProbeTopicPrefix))
            continue;
        // Only the survey knows whether that standby is down.
        if (code == kafka::report_code::kStandbyUnreadable) continue;
        // Both sides may run in one process, and then have the same warning.
        if (std::ranges::count(status.warnings, text) > 0) continue;
        if (code == kafka::report_code::kSourceCertificate) {
            if (!status.has(FindingKind::kCertificateExpiring))
                status.add({FindingKind::kCertificateExpiring, status.from, text});
            continue;
        }
        if (code == kafka::report_code::kTooFewReplicas) {
            status.add({FindingKind::kFewReplicas, status.to, text});
            continue;
        }
        if (code == kafka::report_code::kReplicasDiffer) {
            status.add({FindingKind::kSettingsDiffer, kReplicationFactorSubject, text});
            continue;
        }
        if (std::string split = topic_with_split_keys(text); !split.empty()) {
            status.add({FindingKind::kSplitKeys, std::move(split), text});
            continue;
        }
        status.warnings.push_back(text);
        if (code == kafka::report_code::kTlsFiles) status.tls_warnings.push_back(text);
    }
}

void judge_mirror_start(const Link& link, const SideReport& report, LinkStatus& status) {
    // A pair is judged by its sync state while its mirrors are connected.
    const bool is_apart = report.connected == false && !status.rests;
    if ((!link.pair.empty() && !is_apart) || status.verdict != LinkHealth::kOk ||
        report.verdict != LinkHealth::kStarting)
        return;
    status.add(
        {FindingKind::kMirrorStarting,
         "",
         report.cause.empty() ? "the mirror is connecting, or reading its positions" : report.cause}
    );
}

}  // namespace sealane::topology
