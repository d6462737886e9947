#include "topology/judge/link_findings.hpp"

#include "common/config/drill_topic.hpp"
#include "common/config/log_start.hpp"
#include "common/config/scalar.hpp"
#include "common/identity/certificate_facts.hpp"
#include "topology/base/wave_name.hpp"
#include "topology/model/reverse_link.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::topology {
namespace {

constexpr std::int64_t kLaggingRecords = 10'000;
constexpr Duration kLaggingAge = std::chrono::seconds(10);

std::string left_text(std::int32_t left_ms, const std::string& voter) {
    return (left_ms == 0 ? "none" : std::to_string((left_ms + 999) / 1000) + " s") + " from " +
           voter;
}

StatusFinding with_renewal(StatusFinding finding, const LinkStatus& status) {
    finding.remedy = SuggestedCommand{"link renew", {status.link}};
    finding.text +=
        "to continue and keep the records at " + status.to + ", run: " + finding.remedy->text();
    return finding;
}

// A pair has two cluster IDs, so only its topic IDs show that it was replaced.
std::optional<StatusFinding> find_replaced_source(
    const Link& link, const std::string& source_id, const LinkStatus& status
) {
    const bool is_aggregate = link.kind == LinkKind::kAggregate;
    std::string known = is_aggregate && !link.or_from ? status.source_cluster_id : "";
    if (status.kept) {
        for (const auto& [origin, position] : status.kept->positions) {
            if (origin.cluster_id == source_id) return std::nullopt;
            if (!is_aggregate && known.empty()) known = origin.cluster_id;
        }
    }
    if (known.empty() || known == source_id) return std::nullopt;
    StatusFinding finding{
        FindingKind::kSourceReplaced,
        status.from,
        "the bootstrap address of " + status.from + " leads to cluster " + source_id +
            ", but this link has replicated cluster " + known +
            "; correct the address, or, if the source was replaced, "
    };
    if (is_aggregate) return with_renewal(std::move(finding), status);
    finding.text += "stop the mirror, delete the topic " + kafka::positions_topic_of(status.link) +
                    " at " + status.to + " and start the mirror again";
    return finding;
}

StatusFinding recreated_topic_finding(
    const Link& link, const std::string& topic, const LinkStatus& status
) {
    StatusFinding finding{
        FindingKind::kTopicRecreated,
        topic,
        topic + ": recreated at the source with a new topic id; "
    };
    if (link.kind == LinkKind::kAggregate) return with_renewal(std::move(finding), status);
    finding.remedy = SuggestedCommand{"link renew", {link.name.value, topic}};
    finding.text += "to replicate it: " + finding.remedy->text();
    return finding;
}

StatusFinding deleted_topic_finding(
    const Link& link, const kafka::MirrorLinkTopic& topic, const LinkStatus& status
) {
    StatusFinding finding{
        FindingKind::kTopicDeleted,
        topic.source_topic,
        topic.source_topic + ": deleted at the source"
    };
    if (!link.common_pair().empty())
        finding.text += ", or lost there in a restore from a snapshot, so " + link.to.value +
                        " may have the only copy. " +
                        (config::follows_log_start(link.common_pair(), link.topic_policy)
                             ? "To salvage a lost topic: " + suggested_rejoin(link).text()
                             : "Save its records first");
    if (link.kind == LinkKind::kAggregate) {
        finding.text += "; restore any backup of it first; ";
        return with_renewal(std::move(finding), status);
    }
    finding.remedy =
        SuggestedCommand{"topic delete", {topic.target_topic}, {{"cluster", link.to.value}}};
    finding.text += "; to delete the copy too: " + finding.remedy->text();
    return finding;
}

// A deleted topic misses no record, so it is only a warning while other topics are replicated.
void judge_bound_topics(const Link& link, const LinkTopicFacts& facts, LinkStatus& status) {
    StatusFindings found;
    bool others_flow = false;
    for (const kafka::MirrorLinkTopic& bound : status.bound) {
        if (!status.covers(link, bound.source_topic)) continue;
        const auto now = facts.at_source.find(bound.source_topic);
        if (now == facts.at_source.end()) {
            found.push_back(deleted_topic_finding(link, bound, status));
        } else if (now->second != bound.source_topic_id) {
            found.push_back(recreated_topic_finding(link, bound.source_topic, status));
        } else {
            others_flow = true;
        }
    }
    // A source that has lost its disks looks as if all its topics had been deleted, and the remedy
    // for that would delete the only copies.
    if (!found.empty() && !others_flow && link.kind == LinkKind::kReplica)
        return status.add(
            {FindingKind::kSourceEmptied,
             link.from.value,
             link.from.value +
                 " has none of the replicated topics. If it has lost its data, keep the copies "
                 "with `" +
                 takeover_command("failover", link).with({{"force"}}).text() + "`. Otherwise, " +
                 std::ranges::min_element(found, {}, &StatusFinding::kind)->text}
        );
    for (StatusFinding& finding : found) {
        if (finding.kind == FindingKind::kTopicDeleted && others_flow) {
            finding.kind = FindingKind::kCopyOfDeletedTopic;
            status.deleted.push_back(finding.subject);
        }
        status.add(std::move(finding));
    }
}

// A replica link does not fill a topic that the target had before it.
void judge_existing_topics(const Link& link, const LinkTopicFacts& facts, LinkStatus& status) {
    std::set<std::string> unbound = facts.at_target;
    for (const kafka::MirrorLinkTopic& bound : status.bound) unbound.erase(bound.source_topic);
    for (const LinkPartitionStatus& partition : status.partitions) {
        const std::string& topic = partition.source.topic;
        if (unbound.erase(topic) == 0) continue;
        std::string text =
            topic + ": not replicated, because the target already has a topic of that name";
        if (config::is_drill_topic(topic))
            text += "; to end the drill that has left it, run: " +
                    drill_abort_command(link.name.value, link.pair).text();
        else if (!link.pair.empty())
            text += "; to salvage its records and replace it, stop its clients and run: " +
                    suggested_rejoin(link).text();
        status.add({FindingKind::kTopicExists, topic, std::move(text)});
    }
}

// A waiver beside a standby that has taken over gives two primaries.
LeaseStatus expired_lease(const Topology& topology, const Link& link) {
    const std::string& to = link.to.value;
    const std::string words =
        "the lease of " + link.from.value + " has run out: its clients cannot write. ";
    const Pair* const pair = topology.find_pair(link.pair);
    if (pair != nullptr && pair->automatic_failover)
        return {
            .state = "expired",
            .words = words + "It reaches neither " + to + " nor the witness, and " + to +
                     " may have taken over by itself. A site that was replaced reports this too, "
                     "so check that your topology file is current. If you have confirmed that both "
                     "are off, see \"Override the lease\" in the manual",
            .fault = FindingKind::kPrimaryIsolated
        };
    const SuggestedCommand waive = pair == nullptr
                                       ? SuggestedCommand{"link waive", {link.name.value}}
                                       : SuggestedCommand{"pair waive", {link.pair}};
    return {
        .state = "expired",
        .words = words + "If " + to + " is off: " + waive.text(),
        .remedy = waive,
        .fault = FindingKind::kLeaseExpired
    };
}

}  // namespace

void judge_link_topics(const Link& link, const LinkTopicFacts& facts, LinkStatus& status) {
    if (auto replaced = find_replaced_source(link, facts.source_cluster_id, status))
        return status.add(*std::move(replaced));
    judge_bound_topics(link, facts, status);
    if (link.kind == LinkKind::kReplica && !status.has(FindingKind::kSourceEmptied))
        judge_existing_topics(link, facts, status);
}

void judge_link_offsets(const Link& link, LinkStatus& status) {
    const bool stops_at_gaps = link.on_gap == OnGap::kStop &&
                               !config::follows_log_start(link.common_pair(), link.topic_policy);
    std::set<std::pair<std::string, bool>> named;
    for (const LinkPartitionStatus& one : status.partitions) {
        const bool is_ahead = one.next > one.source_end;
        const bool is_behind = one.next < one.source_start && stops_at_gaps;
        if ((!is_ahead && !is_behind) || !named.emplace(one.source.topic, is_ahead).second ||
            first_finding(status.findings, FindingKind::kTopicRecreated, one.source.topic) !=
                nullptr)
            continue;
        StatusFinding finding{
            is_ahead ? FindingKind::kSourceTruncated : FindingKind::kRecordsExpired,
            one.source.topic,
            one.source.to_string() + ": " + (is_ahead ? "truncated" : "expired") +
                ", the source holds offsets " + std::to_string(one.source_start.value) + " to " +
                std::to_string(one.source_end.value - 1) + ", the target continues at " +
                std::to_string(one.next.value)
        };
        if (is_behind)
            finding.text += "; to accept the loss and continue, set on_gap: ledger on the link";
        if (is_ahead && link.kind == LinkKind::kAggregate) {
            finding.text += "; ";
            finding = with_renewal(finding, status);
        }
        status.add(std::move(finding));
    }
}

void judge_link_state(LinkStatus& status) {
    if (status.state == LinkState::kPaused) {
        status.add(
            {FindingKind::kPaused,
             "",
             status.changed_by.empty()
                 ? ""
                 : "by " + status.changed_by + ", " + identity::to_utc_text(status.changed_at),
             SuggestedCommand{"link resume", {status.link}}}
        );
    } else if (status.has_left_source()) {
        status.add({FindingKind::kPromoted});
    } else if (status.state == LinkState::kAbsent) {
        status.add(
            {FindingKind::kNotRegistered, "", "the mirror has not registered it at the target"}
        );
    } else if (status.state == LinkState::kBroken) {
        status.add({FindingKind::kLinkBroken});
    } else if (status.lag() > kLaggingRecords) {
        status.add({FindingKind::kLagging});
    }
    status.conclude();
}

void judge_skipped_records(LinkStatus& status) {
    if (status.expired == 0 || status.rests || !status.target_follows() ||
        status.has(FindingKind::kRecordsExpired))
        return;
    status.add(
        {FindingKind::kRecordsSkipped,
         "",
         count_text(status.expired) + " records expired in " + status.from +
             " before they were replicated"}
    );
}

void judge_age_of_lag(const Link& link, LinkStatus& status) {
    const Duration age = std::chrono::milliseconds(status.lag_ms.value_or(0));
    if (link.objectives.rpo || status.verdict != LinkHealth::kOk || status.lag() == 0 ||
        age < kLaggingAge)
        return;
    status.add({FindingKind::kLagging, "", "the oldest record has waited " + duration_text(age)});
}

void judge_rpo(const Link& link, LinkStatus& status) {
    const auto& rpo = link.objectives.rpo;
    if (!status.runs() || !rpo || !status.lag_ms || status.last_lag.value_or(status.lag()) == 0)
        return;
    const Duration lag = std::chrono::milliseconds(*status.lag_ms);
    if (lag <= *rpo) return;
    status.drop([](const StatusFinding& one) { return one.kind == FindingKind::kLagging; });
    status.add(
        {FindingKind::kLagging,
         "",
         "the replication lag of at least " + duration_text(lag) +
             " exceeds the RPO objective of " + config::format_duration(*rpo) +
             (status.cause.empty() ? "" : "; " + status.cause)}
    );
}

LeaseStatus judge_held_lease(
    const Topology& topology, const Link& link, const kafka::MirrorLeaseResponse& held
) {
    const std::string& from = link.from.value;
    const std::string& to = link.to.value;
    const std::string without = from + " accepts writes without a lease until ";
    if (held.terms.lease_ms == 0)
        return {
            .state = "waived",
            .words = without + "its mirror gets one from " + to,
            .fault = FindingKind::kLeaseWaived
        };
    if (held.alone) {
        LeaseStatus lease{
            .state = "alone",
            .words = without + to + " has rejoined",
            .fault = FindingKind::kLeaseSuspended
        };
        if (const Link* const moved = reverse_link(topology, link)) {
            lease.remedy = suggested_rejoin(*moved);
            lease.words += ": " + lease.remedy->text();
        }
        return lease;
    }
    if (held.target_left_ms == 0 && held.witness_left_ms == 0) return expired_lease(topology, link);
    std::string words = "lease of " + from + ": " + left_text(held.target_left_ms, to);
    if (link.witness)
        words += ", " + left_text(held.witness_left_ms, "witness " + link.witness->value);
    return {"held", std::move(words), held.target_left_ms, held.witness_left_ms, {}, {}};
}

std::string link_command(std::string_view verb, const std::string& link, std::string_view flags) {
    SuggestedCommand command = command_for_link("link " + std::string(verb), link);
    for (const auto name : std::views::split(flags, std::string_view(" --")))
        if (!name.empty()) command.flags.push_back({std::string(name.begin(), name.end())});
    return command.text();
}

SuggestedCommand takeover_command(const std::string& verb, const Link& link) {
    const std::string& pair = link.common_pair();
    return pair.empty() ? command_for_link("link " + verb, link.name.value)
                        : SuggestedCommand{"pair " + verb, {pair, link.to.value}};
}

std::string override_advice(const Link& link) {
    const std::string& from = link.from.value;
    const std::string& witness = link.witness->value;
    return "stop the brokers of " + from + " and " + witness +
           " (its other pairs and clients lose it too), and run: " +
           takeover_command("failover", link).with({{"down", from + "," + witness}}).text();
}

SuggestedCommand suggested_rejoin(const Link& link) {
    const std::string& pair = link.common_pair();
    return pair.empty() ? SuggestedCommand{"link rejoin", {link.name.value}}
                        : SuggestedCommand{"pair rejoin", {pair}};
}

SuggestedCommand drill_abort_command(const std::string& link, const std::string& pair) {
    return pair.empty() ? SuggestedCommand{"drill abort", {}, {{"link", link}}}
                        : SuggestedCommand{"drill abort", {pair}};
}

}  // namespace sealane::topology
