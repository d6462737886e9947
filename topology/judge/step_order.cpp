#include "topology/judge/step_order.hpp"

namespace sealane::topology {
namespace {

// The places that have one kind of trouble.
class PlaceSet {
 public:
    void add(const Place& place) {
        (place.is_pair ? pairs_ : clusters_).insert(place.name);
        if (!place.primary.empty()) clusters_.insert(place.primary);
    }
    [[nodiscard]] bool has_source_of(const Flow& flow) const {
        return flow.kind != Flow::Kind::kIdle &&
               (clusters_.contains(flow.from) || pairs_.contains(flow.pair));
    }
    [[nodiscard]] const std::set<std::string>& clusters() const { return clusters_; }

 private:
    std::set<std::string> clusters_;
    std::set<std::string> pairs_;
};

// A link without roles cannot fence its source, so a fault of its target stops no writes.
bool may_restore_writes(const Flow& flow) {
    const std::vector<StatusCause>& causes = flow.answer.causes;
    return flow.has_roles() || (!causes.empty() && causes.front().finding.subject == flow.from);
}

}  // namespace

std::optional<NextStep> find_protecting_step(
    const StatusFacts& facts, const std::vector<Flow>& flows, const std::vector<Place>& places
) {
    PlaceSet unprotected;
    PlaceSet unwritable;
    for (const Place& place : places) {
        if (place.protection.grade == Protected::kNo) unprotected.add(place);
        if (place.writes.grade != Writes::kYes) unwritable.add(place);
    }
    NextStep next;
    const auto consider = [&next](const NextStep& step) {
        if (step.urgency < next.urgency) next = step;
    };
    bool can_protect = false;
    std::set<std::string> needed = unwritable.clusters();
    for (const Flow& flow : flows) {
        const bool protects = unprotected.has_source_of(flow) && flow.can_be_repaired();
        if (protects) needed.insert({flow.from, flow.to});
        if (protects || (unwritable.has_source_of(flow) && may_restore_writes(flow)))
            consider(flow.answer.next);
        can_protect = can_protect || protects;
    }
    if (!can_protect) return std::nullopt;
    for (const auto& [name, cluster] : facts.clusters)
        if (needed.contains(name)) consider(step_for_cluster(cluster));
    return next;
}

NextStep step_for_cluster(const ClusterStatus& cluster) {
    NextStep step = answer_for_findings("", cluster.findings).next;
    if (cluster.is_down()) step.urgency = kNeedsNoAction - 1;
    return step;
}

}  // namespace sealane::topology
