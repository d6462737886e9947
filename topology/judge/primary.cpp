#include "topology/judge/primary.hpp"

#include "common/config/pair_logs.hpp"
#include "common/failover/primary.hpp"
#include "common/link/far_role.hpp"
#include "common/link/pair_of_clusters.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/judge/stored_state.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/name_sets.hpp"
#include "topology/model/reverse_link.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using PairMember = std::optional<client::PairOfClusters>;

const Result<ClusterRoles>& roles_or_doubt(
    Inquiry& inquiry, const Text& cluster, StatusFindings& doubts
) {
    const Result<ClusterRoles>& roles = inquiry.roles(cluster.value);
    if (!roles && inquiry.responds(cluster.value)) {
        doubts.push_back(failed_check(cluster.value + " is the primary", roles.error()));
        doubts.back().subject = cluster.value;
    }
    return roles;
}

// Returns nothing for a cluster that has not reported, or that keeps no links for the operator.
PairMember member_of(const Result<ClusterRoles>& roles, const std::vector<const Link*>& replicas) {
    if (!roles || *roles == ClusterRoles{}) return std::nullopt;
    std::vector<std::string> names;
    for (const Link* replica : replicas) names.push_back(replica->name.value);
    return client::PairOfClusters(*roles, std::move(names));
}

// A silent cluster cannot be read, so it does not count as the primary.
failover::Standing standing_as_source(PairMember member, const Link& link) {
    const auto selects = [&link](const std::string& topic) { return link.topics.selects(topic); };
    const auto overlaps = [&link](const std::string& glob) {
        return std::ranges::any_of(link.topics.include, [&glob](const Text& own) {
            return config::globs_overlap(own.value, glob);
        });
    };
    if (!member) return {};
    member->narrow_to(selects, overlaps);
    return member->standing();
}

// A target that was promoted without authority still outranks a silent one.
std::optional<failover::Standing> standing_as_target(const PairMember& member, bool is_first) {
    if (!member) return std::nullopt;
    failover::Standing standing = member->standing(is_first);
    ++standing.authority;
    return standing;
}

// Returns the far standby if the members report that it is its turn, and otherwise null.
const Text* writing_far_standby(
    Inquiry& inquiry, const std::optional<ThirdMember>& third, StatusFindings& doubts
) {
    if (!third) return nullptr;
    const Pair& pair = *inquiry.topology().find_pair(third->pair);
    (void)roles_or_doubt(inquiry, pair.far->cluster, doubts);
    PairDirection direction;
    add_far_turn(inquiry, pair, direction);
    return direction.far_writes ? &pair.far->cluster : nullptr;
}

// Returns the link with a near cluster as `from` and as `to`.
Link between_near_clusters(const Topology& topology, Link link) {
    const auto is_far = [&topology](const Text& end, const std::optional<ThirdMember>& third) {
        return third && topology.find_pair(third->pair)->far->cluster == end.value;
    };
    if (is_far(link.from, link.third_from)) std::swap(link.from, link.third_from->cluster);
    if (is_far(link.to, link.third_to)) std::swap(link.to, link.third_to->cluster);
    return link;
}

// The link that the file lists first begins at the original primary.
const Link* forward_of(const Topology& topology, const Link& link) {
    if (const Pair* const pair = topology.find_pair(link.pair))
        return topology.find_link(pair->links[0].value);
    const Link* const declared = topology.find_link(link.name.value);
    if (declared == nullptr) return &link;
    if (const Link* const far = far_link_of(topology, *declared)) return far;
    const Link* const back = reverse_link(topology, link);
    const bool is_mutual = back != nullptr && reverse_link(topology, *back) == declared;
    return is_mutual && back < declared ? back : &link;
}

// A link as its target reports it. `link` may be null.
class ReportedLink {
 public:
    ReportedLink(const Result<ClusterRoles>& target, const Link* link) {
        if (!target || link == nullptr) return;
        const auto found =
            std::ranges::find(target->links, link->name.value, &ClusterRoles::Link::name);
        if (found != target->links.end()) stored_ = &*found;
    }
    [[nodiscard]] bool has_opened() const {
        return stored_ != nullptr && kafka::has_opened(stored_->state);
    }
    [[nodiscard]] bool is_changing() const {
        return stored_ != nullptr &&
               (stored_->switching_over || kafka::is_changing_role(stored_->state));
    }
    [[nodiscard]] bool is_followed() const {
        return stored_ != nullptr && !stored_->topics.empty() && !stored_->switching_over &&
               kafka::follows_source(stored_->state);
    }

 private:
    const ClusterRoles::Link* stored_ = nullptr;
};

// If each cluster follows the other, one of them was the primary and has lost its disks. Its
// cluster ID may be configured, but the link that leads to it is the younger one.
std::optional<std::size_t> find_rebuilt_side(
    Inquiry& inquiry, const Link& forward, const Link& reverse
) {
    for (const std::size_t side : {0U, 1U}) {
        if (forward.pair.empty()) break;
        const Text& cluster = side == 0 ? forward.from : forward.to;
        if (inquiry.part(&PairSiteSurvey::is_rebuilt, forward, cluster.value).value_or(false))
            return side;
    }
    const auto& second = inquiry.part(&LinkSurvey::standby, forward);
    const auto& first = inquiry.part(&LinkSurvey::standby, reverse);
    if (!first || !second || first->memory.standby_id == second->memory.standby_id)
        return std::nullopt;
    return second->memory.standby_id > first->memory.standby_id ? 1 : 0;
}

PairDirection direction_of(Inquiry& inquiry, const Link& forward, const PairReports& reports) {
    const Topology& topology = inquiry.topology();
    const Pair* const pair = topology.find_pair(forward.pair);
    if (pair != nullptr && ((reports.source && has_renamed_link(*pair, 0, *reports.source)) ||
                            (reports.target && has_renamed_link(*pair, 1, *reports.target))))
        return {.lacks_primary = true, .has_renamed_links = true};
    const std::array links{
        &forward,
        pair != nullptr ? topology.find_link(pair->links[1].value) : reverse_link(topology, forward)
    };
    const std::array stored{
        ReportedLink(reports.target, links[0]), ReportedLink(reports.source, links[1])
    };
    const auto primary = current_primary(topology, forward, reports);
    PairDirection direction;
    // Without a primary, the second cluster was the last one if it has not rejoined since.
    direction.primary = (primary ? forward.to == *primary : stored[0].has_opened()) ? 1 : 0;
    if (!forward.has_kafka() && stored[0].is_followed() && stored[1].is_followed()) {
        const auto rebuilt = find_rebuilt_side(inquiry, forward, *links[1]);
        direction.primary = rebuilt.value_or(direction.primary);
        direction.is_rebuilt = rebuilt.has_value();
    }
    const Link* const outward = links.at(direction.primary);
    if (primary && outward != nullptr && !inquiry.responds(outward->to.value) &&
        is_takeover_unheard(inquiry, *outward)) {
        direction.primary = 1 - direction.primary;
        direction.is_known_to_witness_only = true;
    }
    direction.is_assumed = !reports.source && !reports.target;
    direction.lacks_primary = !primary;
    direction.is_switching_over = !primary && (stored[0].is_changing() || stored[1].is_changing());
    direction.has_moved = stored.at(1 - direction.primary).has_opened();
    return direction;
}

}  // namespace

Primary find_primary(Inquiry& inquiry, const Link& link) {
    ActiveEnds ends = find_active_ends(inquiry, *forward_of(inquiry.topology(), link));
    Primary primary{ends.link.from.value, ends.link, {}, std::move(ends.doubts)};
    if (link.kind != LinkKind::kReplica) return primary;
    const Link& forward = primary.forward;
    const PairReports reports{
        roles_or_doubt(inquiry, forward.from, primary.doubts),
        roles_or_doubt(inquiry, forward.to, primary.doubts)
    };
    primary.direction = direction_of(inquiry, forward, reports);
    if (primary.direction.primary == 1) primary.cluster = forward.to.value;
    if (primary.direction.lacks_primary) primary.cluster.clear();
    return primary;
}

void add_far_turn(Inquiry& inquiry, const Pair& pair, PairDirection& direction) {
    AuthorityEpoch latest;
    bool is_handing_over = false;
    for (const Text& member : pair.members()) {
        const Result<ClusterRoles>& roles = inquiry.roles(member.value);
        if (!roles) continue;
        const auto side =
            pair.far->cluster == member.value ? failover::FarSide::kFar : failover::FarSide::kNear;
        const failover::FarRole role = client::far_role_of(*roles, pair.far->link.value, side);
        latest = std::max(latest, role.turn);
        if (pair.member(direction.primary) == member.value)
            is_handing_over = !role.is_open && role.turn.source_writes();
    }
    direction.far_writes = latest.target_writes();
    direction.is_leaving_for_far = !direction.far_writes && is_handing_over;
}

ActiveEnds find_active_ends(Inquiry& inquiry, const Link& asked) {
    const Link link = between_near_clusters(inquiry.topology(), asked);
    ActiveEnds ends{link};
    if (const Text* const far = writing_far_standby(inquiry, link.third_from, ends.doubts)) {
        ends.link = link.with_source(far->value);
    } else if (link.or_from) {
        const auto replicas = inquiry.topology().pair_links(link);
        const auto first = member_of(roles_or_doubt(inquiry, link.from, ends.doubts), replicas);
        const auto second =
            member_of(roles_or_doubt(inquiry, *link.or_from, ends.doubts), replicas);
        const auto primary =
            failover::primary_of(standing_as_source(first, link), standing_as_source(second, link));
        // A far standby must not take the pair's standby for its source while the primary is lost.
        const bool second_is_lost = link.kind == LinkKind::kReplica &&
                                    primary == failover::Primary::kNeither && first && !second;
        if (primary == failover::Primary::kSecond || second_is_lost)
            std::swap(ends.link.from, *ends.link.or_from);
    }
    if (!link.or_to) return ends;
    if (const Text* const far = writing_far_standby(inquiry, link.third_to, ends.doubts)) {
        ends.link = ends.link.with_target(far->value);
        return ends;
    }
    const auto replicas = replicas_of_targets(inquiry.topology(), link);
    const auto first = member_of(roles_or_doubt(inquiry, link.to, ends.doubts), replicas);
    const auto second = member_of(roles_or_doubt(inquiry, *link.or_to, ends.doubts), replicas);
    const auto primary =
        failover::primary_of(standing_as_target(first, true), standing_as_target(second, false));
    if (primary == failover::Primary::kSecond) std::swap(ends.link.to, *ends.link.or_to);
    ends.lacks_primary = primary == failover::Primary::kNeither;
    return ends;
}

std::optional<std::string> current_primary(
    const Topology& topology, const Link& link, const PairReports& reports
) {
    std::vector<std::string> links{link.name.value};
    if (const Link* reverse = reverse_link(topology, link)) links.push_back(reverse->name.value);
    const auto standing_in = [&links](const auto& report) -> std::optional<failover::Standing> {
        if (!report) return std::nullopt;
        return client::PairOfClusters(*report, links).standing();
    };
    const auto primary =
        failover::primary_of(standing_in(reports.source), standing_in(reports.target));
    if (primary == failover::Primary::kNeither) return std::nullopt;
    return primary == failover::Primary::kFirst ? link.from.value : link.to.value;
}

bool is_takeover_unheard(Inquiry& inquiry, const Link& link) {
    const Pair* const pair = inquiry.topology().find_pair(link.pair);
    if (pair == nullptr || !pair->witness || !inquiry.responds(link.from.value)) return false;
    const auto& witness = inquiry.part(&LinkSurvey::witness_record, link);
    const kafka::WitnessRecord::Link* const known =
        witness ? witness->record.find(link.name.value) : nullptr;
    if (known == nullptr) return false;
    const std::int32_t taken = known->grant.claim.authority_epoch;
    if (taken <= known->note.authority_epoch) return false;
    const Result<ClusterRoles>& source = inquiry.roles(link.from.value);
    if (!source) return false;
    const ClusterRoles::Fence& fence = fence_of(*source, link);
    return fence.authority_epoch < taken || (fence.authority_epoch == taken && fence.planned);
}

std::string pair_of_stored_link(const ClusterRoles::Link& link) {
    if (link.kind != kafka::kReplicaLink || !link.split_from.empty()) return {};
    for (const kafka::TopicPatterns& patterns : link.scope.patterns)
        for (const std::string& name : patterns.include)
            if (config::is_pair_log(name)) return std::string(config::pair_of_log(name));
    return {};
}

bool has_renamed_link(const Pair& pair, std::size_t side, const ClusterRoles& report) {
    const std::string& inward = pair.links.at(1 - side).value;
    return std::ranges::count(report.links, inward, &ClusterRoles::Link::name) == 0 &&
           std::ranges::count(report.links, pair.name.value, pair_of_stored_link) > 0;
}

std::string renamed_links_text(const Pair& pair) {
    return "the links of pair " + pair.name.value +
           " were renamed, but its clusters keep their roles under the old names. Restore the "
           "pair's `links` and the names of its clusters in the topology file";
}

}  // namespace sealane::topology
