#include "topology/judge/pair_findings.hpp"

#include "common/config/pair_logs.hpp"
#include "topology/judge/reported_texts.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

StatusFinding lost_data_finding(
    const Pair& pair, const std::string& who, const std::string& standby
) {
    const SuggestedCommand fail_over{"pair failover", {pair.name.value, standby}, {{"force"}}};
    return {
        FindingKind::kPrimaryLostData,
        "",
        who + " has lost the pair's data, and serves no clients; " +
            (pair.automatic_failover ? "if " + standby + " does not take over by itself"
                                     : "to make " + standby + " the primary") +
            ", run: " + fail_over.text(),
        fail_over
    };
}

// A switchover can leave a full disk, but not one that has stalled or failed.
StatusFinding impairment_finding(
    const kafka::PairHealth& health, const Pair& pair, std::size_t side, bool at_primary
) {
    const std::string& own = pair.clusters.at(side).value;
    const std::string& other = pair.clusters.at(1 - side).value;
    const SuggestedCommand look{"status", {own}};
    std::string text = health.impairment + "; see: " + look.text();
    const Impairment impairment = impairment_in(health);
    if (impairment == Impairment::kFailedDisk)
        text += "; if this lasts, repair the disk and restart its broker";
    if (impairment != Impairment::kFullDisk || !at_primary || health.other_is_impaired)
        return {FindingKind::kCannotCommit, own, text, look};
    const SuggestedCommand leave{"pair switchover", {pair.name.value, other}};
    return {
        FindingKind::kPrimaryDiskFull,
        own,
        text + "; free some space or, once " + other + " has caught up, run: " + leave.text(),
        leave
    };
}

std::optional<StatusFinding> contact_finding(
    const kafka::DescribePairResponse& broker,
    const Pair& pair,
    const std::string& other,
    bool at_primary
) {
    const bool has_heard = broker.other_view_age_ms >= 0;
    if (at_primary && broker.route == kafka::kPairWaits && !has_heard)
        return StatusFinding{
            FindingKind::kNotServing,
            "",
            "clients wait until " + other +
                " has been heard, because it may be the primary; check it and the mirrors. If its "
                "data is gone for good, start it with empty disks"
        };
    if (at_primary && broker.route == kafka::kPairCloses)
        return StatusFinding{
            FindingKind::kNotServing,
            "",
            std::string("clients are turned away, because the lease has expired") +
                (pair.automatic_failover
                     ? "; if this is a handover, the mirrors' log gives its cause"
                     : "")
        };
    if (!has_heard || broker.other_view_age_ms > to_ms(kRecentView))
        return StatusFinding{
            FindingKind::kNoContact,
            "",
            "no recent view of " + other +
                (at_primary ? ", so clients may not learn its addresses"
                            : ", so it cannot send clients there") +
                (at_primary && has_heard && !broker.other_has_identities
                     ? ", and it lacks the pair's latest users, ACLs and quotas"
                     : "") +
                "; check the mirrors"
        };
    if (at_primary && !broker.other_has_identities)
        return StatusFinding{
            FindingKind::kStandbyIncomplete,
            "",
            other + " does not have the pair's latest users, ACLs and quotas; see its brokers' log"
        };
    return std::nullopt;
}

}  // namespace

StatusFinding why_no_primary(const Pair& pair, const PairDirection& direction) {
    const std::string& standby = pair.clusters.at(1 - direction.primary).value;
    if (direction.is_rebuilt)
        return lost_data_finding(pair, pair.clusters.at(direction.primary).value, standby);
    if (!direction.is_switching_over)
        return {
            FindingKind::kNoPrimary,
            "",
            "neither cluster accepts writes; see: " +
                SuggestedCommand{"status", {}, {{"verbose"}}}.text()
        };
    const SuggestedCommand finish{"pair switchover", {pair.name.value, standby}};
    return {
        FindingKind::kSwitchingOver,
        "",
        "neither cluster accepts writes; to finish the move to " + standby +
            ", run: " + finish.text() +
            "; if that stalls, because a log or a mirror is down, add --abort, or run: " +
            SuggestedCommand{"pair failover", {pair.name.value, standby}, {{"force"}}}.text(),
        finish
    };
}

std::optional<StatusFinding> find_unusable_broker(
    const Result<kafka::DescribePairResponse>& response, const std::string& cluster
) {
    const ErrorCode error = response ? response->error_code : response.error().code();
    if (error == ErrorCode::kNone) return std::nullopt;
    const SuggestedCommand apply{"topology apply"};
    if (error == ErrorCode::kUnsupportedVersion || error == ErrorCode::kResourceNotFound)
        return StatusFinding{
            FindingKind::kNoListener,
            cluster,
            "no listener for the pair; run: " + apply.text(),
            apply
        };
    return StatusFinding{
        FindingKind::kBrokerNotReady,
        cluster,
        response ? "not ready: " + std::string(name_of(error))
                 : "no response: " + response.error().to_string(),
        SuggestedCommand{"cluster brokers", {}, {{"cluster", cluster}}}
    };
}

StatusFindings judge_pair_broker(
    const Result<kafka::DescribePairResponse>& response,
    const Pair& pair,
    std::size_t side,
    bool at_primary
) {
    const std::string& own = pair.clusters.at(side).value;
    const std::string& other = pair.clusters.at(1 - side).value;
    if (auto fault = find_unusable_broker(response, own)) return {*std::move(fault)};
    if (at_primary && response->is_rebuilt) return {lost_data_finding(pair, "this cluster", other)};
    StatusFindings found;
    // An impaired primary gives up its lease on purpose.
    if (!response->health.impairment.empty()) {
        found.push_back(impairment_finding(response->health, pair, side, at_primary));
    } else if (auto contact = contact_finding(*response, pair, other, at_primary)) {
        found.push_back(*std::move(contact));
    }
    if (response->certificate_is_invalid)
        found.push_back({FindingKind::kCertificateInvalid, own, invalid_listener_certificate_text()}
        );
    if (at_primary && response->refuses_share_group) found.push_back(share_groups_stopped());
    return found;
}

StatusFinding share_groups_stopped() {
    return {
        FindingKind::kShareGroupsStopped,
        "",
        "the pair's share groups get no records until every member has share.version 1"
    };
}

void judge_pair_copies(PairStatus& status, const PairDirection& direction) {
    std::set<std::string_view> bound;
    for (const kafka::MirrorLinkTopic& topic : status.link->bound) bound.insert(topic.source_topic);
    const auto is_new = [&bound](const LinkPartitionStatus& partition) {
        return !bound.contains(partition.source.topic);
    };
    const auto& partitions = status.link->partitions;
    const auto missing = std::ranges::find_if(partitions, is_new);
    if (status.link->verdict == LinkHealth::kOk && missing != partitions.end())
        status.add(
            {FindingKind::kStandbyIncomplete,
             "",
             status.standby + " has no copy of " + missing->source.topic + " yet"}
        );
    if (direction.primary == 1 && !direction.has_moved && status.link->verdict == LinkHealth::kOk &&
        !status.link->bound.empty())
        status.add(
            {FindingKind::kWrongOrder,
             status.primary,
             status.primary + " serves no clients of the pair; list it first in the pair's "
                              "`clusters`, because it has been the primary from the start"}
        );
    const bool has_logs = status.link->binds(config::pair_groups_log(status.pair)) &&
                          status.link->binds(config::pair_transactions_log(status.pair));
    if (status.link->verdict == LinkHealth::kOk && !status.link->lacks_moved_topics() && !has_logs)
        status.add(
            {FindingKind::kStandbyIncomplete,
             "",
             status.standby +
                 " has no copy of the pair's groups and transactions yet; if this lasts, run: " +
                 SuggestedCommand{"topology apply"}.text()}
        );
}

void judge_pair_service(PairStatus& status) {
    if (status.at_primary.serving > 0 && status.at_standby.serving > 0 &&
        !status.has(FindingKind::kSplitBrain)) {
        const SuggestedCommand rejoin{"pair rejoin", {status.pair}};
        status.add(
            {FindingKind::kSplitBrain,
             status.standby,
             status.standby + " still accepts writes, beside " + status.primary +
                 "; to fence it, run: " + rejoin.text(),
             rejoin}
        );
    }
    if (status.is_ready() && status.at_primary.serving == 0)
        status.add(
            {FindingKind::kNotServing,
             "",
             "no broker of " + status.primary + " serves the pair's clients yet"}
        );
}

bool is_ready_for_switchover(const Pair& pair, const PairStatus& status) {
    if (!status.link || status.link->verdict != LinkHealth::kOk) return false;
    if (!pair.synchronous.include.empty() && status.sync.state != SyncHealth::kInSync) return false;
    return std::ranges::all_of(status.findings, [](const StatusFinding& one) {
        return one.row().level != FindingLevel::kProblem ||
               one.kind == FindingKind::kPrimaryDiskFull ||
               one.kind == FindingKind::kPrimaryLogDamaged;
    });
}

std::string invalid_listener_certificate_text() {
    return "the pair listener's certificate has expired, is not valid yet or names another "
           "host; renew it with sealane domain issue, and run: " +
           SuggestedCommand{"topology apply"}.text();
}

}  // namespace sealane::topology
