#include "topology/judge/far_answers.hpp"

#include "topology/model/far_standby.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

bool has_cause_about(const StatusAnswer& answer, FindingKind kind, const Text& cluster) {
    return std::ranges::any_of(answer.causes, [&](const StatusCause& one) {
        return one.finding.kind == kind && cluster == one.finding.subject;
    });
}

void reconcile_pair_answer(const Link& far, const StatusAnswer& of_far, StatusAnswer& of_pair) {
    using enum FindingKind;
    const bool pair_is_lost = has_cause_about(of_pair, kClusterUnreachable, far.from) &&
                              has_cause_about(of_pair, kClusterUnreachable, *far.or_from);
    for (StatusCause& one : of_pair.causes)
        if (one.finding.kind == kFailoverLostRecords)
            one.finding.text += ". The count includes any records that a rejoin of link " +
                                far.name.value + " has salvaged since; none is produced twice";
    if (far.to != of_far.primary) {
        if (pair_is_lost && of_far.writes == Writes::kNo && of_far.next.command) {
            of_pair.next = of_far.next;
            of_pair.next.advice = "Check this machine's network. Unless pair " + of_pair.name +
                                  " can be started soon, fail over to " + far.to.value;
        }
        return;
    }
    if (pair_is_lost && of_far.writes == Writes::kYes) {
        of_pair.writes_text.clear();
        of_pair.next = {
            1,
            "Point the applications to " + far.to.value + ". If pair " + of_pair.name +
                " is only cut off, it may still accept writes; otherwise start it"
        };
        return;
    }
    if (pair_is_lost) of_pair.writes_text += ", and " + far.to.value + " has taken over";
    if (of_pair.writes != Writes::kNo || !has_cause_about(of_pair, kFarPrimary, far.to)) return;
    // The pair is the standby now, so it is meant to refuse writes.
    const auto is_expected = [](const StatusCause& one) {
        return one.finding.kind == kFarPrimary || !one.finding.is_fault();
    };
    if (std::ranges::all_of(of_pair.causes, is_expected)) of_pair.protection_text.clear();
    of_pair.writes_text.clear();
    if (of_far.protection == Protected::kNo && of_pair.causes.front().finding.kind == kFarPrimary)
        of_pair.next.advice = "Point the applications to " + far.to.value +
                              ", whose writes have no second copy until the pair follows it";
    if (!has_cause_about(of_far, kClusterUnreachable, far.to)) return;
    of_pair.next = of_far.next;
    if (of_far.writes == Writes::kNo)
        of_pair.next = {
            1,
            "Unless " + far.to.value + " can be started soon, fail over to the pair",
            SuggestedCommand{
                "link failover",
                {far.name == of_far.name ? far.to.value + "->" + of_pair.primary : of_far.name}
            }
        };
}

}  // namespace

void reconcile_far_answers(const Topology& topology, std::vector<StatusAnswer>& answers) {
    if (std::ranges::none_of(topology.links, is_far_link)) return;
    for (const StatusAnswer& answer : answers) {
        const Link* const link = topology.find_link(answer.name);
        const Link* const far = link == nullptr ? nullptr : far_link_of(topology, *link);
        const Pair* const pair = far == nullptr ? nullptr : source_pair_of(topology, *far);
        if (pair == nullptr || answer.primary.empty()) continue;
        const auto of_pair = std::ranges::find(answers, pair->name.value, &StatusAnswer::name);
        if (of_pair != answers.end() && &*of_pair != &answer)
            reconcile_pair_answer(*far, answer, *of_pair);
    }
}

void refine_far_answer(const LinkStatus& link, StatusAnswer& answer) {
    if (link.from != answer.primary) return;
    if (answer.writes == Writes::kBoth && !answer.causes.empty() &&
        answer.causes.front().finding.kind == FindingKind::kSourceNotFenced)
        answer.next.advice =
            "Keep producers away from " + link.to + ", and check that the mirrors run";
}

std::string pair_served_by(const Topology& topology, const Link& link) {
    const Link* const far = reversed_far_link(topology, link);
    const Pair* const pair = far == nullptr ? nullptr : source_pair_of(topology, *far);
    return pair == nullptr ? link.pair : pair->name.value;
}

}  // namespace sealane::topology
