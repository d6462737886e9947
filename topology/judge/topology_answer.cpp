#include "topology/judge/topology_answer.hpp"

#include <algorithm>
#include <tuple>

namespace sealane::topology {
namespace {

class CauseList {
 public:
    // `target` is empty unless the causes are those of a flow.
    void add(
        const std::string& name,
        const std::vector<StatusCause>& causes,
        const std::string& target = ""
    ) {
        for (const StatusCause& cause : causes) {
            const StatusFinding& one = cause.finding;
            // Every link of a lost cluster or mirror reports it.
            const bool is_shared = one.kind == FindingKind::kClusterUnreachable ||
                                   one.kind == FindingKind::kClusterRefuses ||
                                   one.kind == FindingKind::kMirrorDown;
            if (one.kind == FindingKind::kWitnessUnreachable)
                seen_.emplace(FindingKind::kClusterUnreachable, one.subject, "");
            Identity identity{one.kind, name, one.subject + one.text};
            if (is_shared) identity = {one.kind, one.subject, ""};
            // Several links into one topic may report this.
            if (one.kind == FindingKind::kSplitKeys) identity = {one.kind, one.subject, target};
            if (seen_.insert(std::move(identity)).second)
                by_urgency_[one.row().urgency].push_back({name, cause});
        }
    }

    [[nodiscard]] std::vector<NamedCause> sorted() const {
        std::vector<NamedCause> all;
        for (const auto& [urgency, causes] : by_urgency_)
            all.insert(all.end(), causes.begin(), causes.end());
        return all;
    }

 private:
    using Identity = std::tuple<FindingKind, std::string, std::string>;

    std::set<Identity> seen_;
    std::map<int, std::vector<NamedCause>> by_urgency_;
};

// What needs an operator although it changes no verdict of the link.
StatusFindings notices_of(const LinkStatus& link) {
    StatusFindings notices;
    if (link.stranded)
        for (const StrandedGroup& group : *link.stranded)
            notices.push_back(
                {FindingKind::kGroupStranded,
                 link.to,
                 "group " + group.name + " still reads from " + link.from +
                     ", which gets no new writes"}
            );
    if (!link.rights_trouble.empty())
        notices.push_back(
            {FindingKind::kOtherWarning, "", "ACLs are not replicated now: " + link.rights_trouble}
        );
    return notices;
}

Writes writes_of_all(const std::vector<Place>& places) {
    std::set<Writes> grades;
    for (const Place& place : places) grades.insert(place.writes.grade);
    if (grades.empty()) return Writes::kUnknown;
    if (grades.size() == 1 || *grades.rbegin() != Writes::kNo) return *grades.rbegin();
    return grades.contains(Writes::kYes) || grades.contains(Writes::kPartly) ? Writes::kPartly
                                                                             : Writes::kUnknown;
}

// Keeps a step that knows more than the catalogue, such as the order in which a pair must start.
void suspect_own_network(TopologyAnswer& answer) {
    if (answer.causes.empty()) return;
    const StatusFinding& first = answer.causes.front().cause.finding;
    if (first.kind == FindingKind::kClusterUnreachable &&
        answer.next.advice == step_for(first).advice)
        answer.next.advice = "Check the network and DNS of this machine, or start " + first.subject;
}

}  // namespace

TopologyAnswer judge_topology(const Topology& topology, const StatusFacts& facts) {
    const std::vector<Flow> flows = judge_flows(topology, facts);
    TopologyAnswer answer;
    answer.places = judge_places(topology, facts, flows);
    answer.unselected_topics = find_unselected_topics(topology, facts, answer.places);
    answer.writes = writes_of_all(answer.places);
    if (!answer.places.empty()) answer.protection = Protected::kYes;
    for (const Place& place : answer.places)
        answer.protection = std::max(answer.protection, place.protection.grade);

    CauseList causes;
    for (const Flow& flow : flows) causes.add(flow.answer.name, flow.answer.causes, flow.to);
    answer.next = most_urgent_step(flows);
    const auto consider = [&answer](NextStep step) {
        if (step.urgency < answer.next.urgency) answer.next = std::move(step);
    };
    const auto add = [&](const std::string& name, const StatusFindings& findings) {
        const StatusAnswer part = answer_for_findings(name, findings);
        causes.add(name, part.causes);
        consider(part.next);
    };
    for (const std::string& name : facts.removed_pairs)
        add(name, {{FindingKind::kPairRemoved, name, "", SuggestedCommand{"topology apply"}}});
    for (const auto& [name, findings] : facts.further) add(name, findings);
    for (const auto& [name, link] : facts.links) add(name, notices_of(*link));
    for (const auto& [name, cluster] : facts.clusters) {
        causes.add(name, causes_among(cluster.findings));
        consider(step_for_cluster(cluster));
    }
    // The most urgent steps end a split brain or an outage, or save the only copy.
    if (answer.next.urgency > 1 && facts.removed_pairs.empty())
        answer.next = find_protecting_step(facts, flows, answer.places).value_or(answer.next);
    answer.causes = causes.sorted();
    // Without a fault, the first warning gives the step. One without a code of its own may last for
    // good, so it must not hide the others.
    const std::string look_into_it = step_for({FindingKind::kOtherWarning}).advice;
    for (const NamedCause& one : answer.causes) {
        NextStep step = step_for(one.cause.finding);
        const bool yields =
            answer.next.advice == look_into_it && !answer.next.command && !step.advice.empty();
        if (answer.next.advice.empty() || yields) answer.next = std::move(step);
    }
    const std::size_t asked = facts.is_whole ? topology.clusters.size() : facts.clusters.size();
    if (asked > 1 && facts.are_all_clusters_down()) suspect_own_network(answer);
    return answer;
}

}  // namespace sealane::topology
