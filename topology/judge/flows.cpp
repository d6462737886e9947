#include "topology/judge/flows.hpp"

#include "topology/judge/link_findings.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/model/tiers.hpp"

#include <algorithm>
#include <array>

namespace sealane::topology {
namespace {

bool has_lost(const StatusAnswer& answer, const std::string& cluster) {
    return std::ranges::any_of(answer.causes, [&cluster](const StatusCause& one) {
        return one.finding.kind == FindingKind::kClusterUnreachable &&
               one.finding.subject == cluster;
    });
}

// A pair and its far standby hold the same topics, so they have one next step.
NextStep step_of_three_sites(const Link& link, const Flow& pair, const Flow& far) {
    const std::string& third = link.to.value;
    const StatusAnswer& own = pair.answer;
    const bool is_pair_lost = has_lost(own, pair.from) && has_lost(own, pair.to);
    const NextStep& step = far.answer.next;
    const bool is_member = !link.far_pair.empty();
    if (far.from != third && has_lost(far.answer, far.from)) {
        if (!is_pair_lost || far.answer.writes != Writes::kNo || !step.command) return own.next;
        return {
            1,
            "If both sites of " + own.name + " stay down, fail over to " + third,
            is_member ? takeover_command("failover", link) : step.command
        };
    }
    const std::string point = "Point the applications to " + third;
    if (far.from == third && is_pair_lost && far.answer.writes == Writes::kYes)
        return {
            1,
            (is_member
                 ? "Start " + pair.from + " and " + pair.to + ", or keep producers away if they are"
                 : point + ". Start " + own.name + ", or keep producers away if it is") +
                " cut off"
        };
    const bool is_fenced = far.from == third && !own.causes.empty() &&
                           own.causes.front().finding.kind == FindingKind::kFarPrimary;
    if (is_fenced && has_lost(far.answer, third)) {
        if (far.answer.writes != Writes::kNo) return step;
        const std::string back =
            link.name == far.answer.name ? third + "->" + pair.from : far.answer.name;
        return {
            1,
            "If " + third + " stays down, fail over to the pair",
            is_member ? SuggestedCommand{"pair failover", {own.name, pair.from}}
                      : SuggestedCommand{"link failover", {back}}
        };
    }
    if (is_fenced && far.answer.protection == Protected::kNo)
        return {
            1,
            is_member ? "Make " + pair.from + " the standby of " + third
                      : point + ", and make the pair its standby",
            own.next.command
        };
    if (is_fenced && is_member && step.urgency > own.next.urgency) {
        // A far standby that cannot serve its clients comes before the failback.
        if (far.answer.protection != Protected::kYes) return step;
        return {
            own.next.urgency, "When " + pair.from + " is fit for it, fail back", own.next.command
        };
    }
    if (far.from != third && has_lost(far.answer, third) && pair.can_be_repaired()) return own.next;
    return step.urgency < own.next.urgency ? step : own.next;
}

// Between two waves, each cluster is the primary of some topics.
bool is_between_waves(const LinkStatus& link, const LinkStatus& reverse) {
    return link.has_kafka && (!link.drilled.empty() || !reverse.drilled.empty()) &&
           link.target_follows() && reverse.target_follows();
}

class FlowFinder {
 public:
    FlowFinder(const Topology& topology, const StatusFacts& facts)
        : topology_(topology), facts_(facts) {}

    std::vector<Flow> run() && {
        for (const Pair& pair : topology_.pairs)
            if (const PairStatus* status = pair_named(pair.name.value)) add_pair(pair, *status);
        std::map<const Link*, const LinkStatus*> in_file_order;
        for (const auto& [name, status] : facts_.links)
            if (const Link* link = topology_.find_link(name)) in_file_order[link] = status;
        for (const auto& [link, status] : in_file_order) add_link(*link, *status);
        for (const BackupLink& link : topology_.backups)
            if (facts_.links.contains(link.name.value))
                add_backup(link, *facts_.links.at(link.name.value));
        return std::move(flows_);
    }

 private:
    [[nodiscard]] const PairStatus* pair_named(const std::string& name) const {
        return facts_.pairs.contains(name) ? facts_.pairs.at(name) : nullptr;
    }
    [[nodiscard]] const LinkStatus* status_of(const Link* link) const {
        return link != nullptr && facts_.links.contains(link->name.value)
                   ? facts_.links.at(link->name.value)
                   : nullptr;
    }

    void add_pair(const Pair& pair, const PairStatus& status) {
        const std::size_t side = pair.clusters[1] == status.primary ? 1 : 0;
        const NameSet topics = NameSet::of(pair.topics);
        flows_.push_back(
            {Flow::Kind::kPair,
             answer_for_pair(status),
             pair.clusters.at(side).value,
             pair.clusters.at(1 - side).value,
             topics,
             topics,
             status.pair}
        );
    }

    void add_link(const Link& link, const LinkStatus& status) {
        if (link.kind == LinkKind::kGroups) return add_one_way(Flow::Kind::kIdle, link, status);
        if (link.kind != LinkKind::kReplica)
            return add_one_way(
                makes_relay(link) ? Flow::Kind::kRelay : Flow::Kind::kAggregate, link, status
            );
        if (!link.pair.empty()) return add_spare(status, pair_named(link.pair));
        if (is_far_link(link)) return add_far(link, status);
        if (const Link* const far = reversed_far_link(topology_, link)) {
            const PairStatus* const pair = pair_named(pair_read_by(*far));
            if (pair != nullptr && link.to != pair->primary) add_spare(status, pair);
            return;
        }
        const Link* const back = reverse_link(topology_, link);
        const LinkStatus* const reverse = status_of(back);
        if (reverse != nullptr && is_between_waves(status, *reverse)) {
            if (!status.rests || !status.runs()) add_one_way(Flow::Kind::kShared, link, status);
        } else if (reverse == nullptr || &link < back || reverse_link(topology_, *back) != &link) {
            flows_.push_back(replica_flow(link, status, reverse));
        }
    }

    // Empty unless the link follows the primary of a pair.
    [[nodiscard]] std::string pair_read_by(const Link& link) const {
        if (!link.or_from) return "";
        for (const Link* between : topology_.replicas_between(link.from, *link.or_from))
            if (!between->pair.empty() && find_name({source_topics(link), source_topics(*between)}))
                return between->pair;
        return "";
    }

    void add_one_way(Flow::Kind kind, const Link& link, const LinkStatus& status) {
        flows_.push_back(
            {kind,
             answer_for_link(status, nullptr, status.from),
             status.from,
             status.to,
             source_topics(link),
             target_topics(link),
             pair_read_by(link),
             link.records}
        );
        discount_held_records(status, flows_.back().answer);
    }

    // An aggregate link copies only committed records, so later ones wait behind a transaction.
    void discount_held_records(const LinkStatus& link, StatusAnswer& answer) const {
        const auto further = facts_.further.find(link.link);
        if (further == facts_.further.end() || answer.protection > Protected::kAtRisk ||
            first_finding(further->second, FindingKind::kOpenTransaction) == nullptr)
            return;
        answer.protection = Protected::kNo;
        answer.protection_text = "records wait behind an open transaction at " + link.from;
    }

    // While its pair has a problem, the faults of a link that is not in use are only symptoms.
    void add_spare(const LinkStatus& link, const PairStatus* pair) {
        if (pair == nullptr || !pair->is_ready() || link.link == pair->link->link) return;
        StatusFindings findings = link.findings;
        // The pair has judged the roles.
        if (link.runs() || link.verdict == LinkHealth::kPromoted)
            std::erase_if(findings, [](const StatusFinding& one) {
                return one.kind != FindingKind::kCheckFailed &&
                       one.kind != FindingKind::kOtherWarning;
            });
        flows_.push_back({Flow::Kind::kIdle, answer_for_findings(link.link, findings)});
    }

    [[nodiscard]] Flow replica_flow(
        const Link& link, const LinkStatus& status, const LinkStatus* reverse
    ) const {
        const bool is_known = facts_.primaries.contains(status.link);
        const std::string& assumed = status.writes_at_target() ? status.to : status.from;
        const std::string& primary = is_known ? facts_.primaries.at(status.link) : assumed;
        const NameSet topics = source_topics(link);
        Flow flow{
            Flow::Kind::kReplica,
            answer_for_link(status, reverse, primary),
            status.from,
            status.to,
            topics,
            topics
        };
        if (primary == status.to) std::swap(flow.from, flow.to);
        if (is_known || flow.answer.writes != Writes::kYes) return flow;
        flow.answer.primary.clear();
        flow.answer.writes = Writes::kUnknown;
        flow.answer.writes_text =
            status.from + " and " + status.to + " have not reported their roles";
        return flow;
    }

    void add_far(const Link& link, const LinkStatus& status) {
        Link active = link;
        if (active.from != status.from) std::swap(active.from, *active.or_from);
        Flow far = replica_flow(link, status, status_of(reverse_link(topology_, active)));
        far.pair = pair_read_by(link);
        if (pair_named(far.pair) != nullptr) {
            far.kind = Flow::Kind::kFar;
            Flow& pair = *std::ranges::find(flows_, far.pair, &Flow::pair);
            pair.answer.next = far.answer.next = step_of_three_sites(link, pair, far);
        }
        flows_.push_back(std::move(far));
    }

    // Of a pair's backup links, only that of the member that writes counts.
    void add_backup(const BackupLink& link, const LinkStatus& status) {
        const PairStatus* const pair = pair_named(link.pair);
        const bool is_idle = pair != nullptr && link.from != pair->writer();
        const NameSet topics = NameSet::of(link.topics);
        flows_.push_back(
            {is_idle ? Flow::Kind::kIdle : Flow::Kind::kBackup,
             answer_for_link(status, nullptr, status.from),
             status.from,
             status.to,
             topics,
             {},
             link.pair}
        );
    }

    const Topology& topology_;
    const StatusFacts& facts_;
    std::vector<Flow> flows_;
};

}  // namespace

bool Flow::can_be_repaired() const {
    using enum FindingKind;
    if (answer.protection != Protected::kNo || answer.causes.empty() || has_lost(answer, from) ||
        has_lost(answer, to))
        return false;
    const StatusFinding& cause = answer.causes.front().finding;
    // A refill may wait for a lost cluster, and the other kinds advise only to wait.
    constexpr std::array kWaits{
        kAwaitsRefill,
        kMirrorStarting,
        kLagging,
        kRejoining,
        kStandbyIncomplete,
        kOutOfSync,
        kSyncUnknown
    };
    return cause.is_fault() && cause.kind != kClusterUnreachable &&
           std::ranges::count(kWaits, cause.kind) == 0;
}

std::vector<Flow> judge_flows(const Topology& topology, const StatusFacts& facts) {
    return FlowFinder(topology, facts).run();
}

NextStep most_urgent_step(const std::vector<Flow>& flows) {
    NextStep next;
    for (const Flow& one : flows)
        if (one.answer.next.urgency < next.urgency) next = one.answer.next;
    return next;
}

}  // namespace sealane::topology
