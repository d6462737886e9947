#include "topology/judge/role_findings.hpp"

#include "common/config/pair_logs.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/judge/former_copies.hpp"
#include "topology/judge/places.hpp"
#include "topology/judge/primary.hpp"
#include "topology/judge/standing.hpp"
#include "topology/judge/stored_state.hpp"
#include "topology/judge/takeover_advice.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/kafka_fencing.hpp"
#include "topology/model/reverse_link.hpp"

namespace sealane::topology {
namespace {

enum class SourceRole : std::uint8_t {
    kNotFenced,
    kFenced,
    kPrimaryAgain,  // it has abandoned the target, which has not heard of that yet
};

Result<SourceRole> source_role(Inquiry& inquiry, const Link& link, const LinkStatus& status) {
    const Result<ClusterRoles>& roles = inquiry.roles(status.from);
    if (!roles) return fail(roles.error());
    const ClusterRoles::Fence& fence = fence_of(*roles, link);
    if (fence.authority_epoch < status.authority_epoch) return SourceRole::kNotFenced;
    if (fence.topics.empty())
        return fence.writer_cluster_id == roles->cluster_id ? SourceRole::kPrimaryAgain
                                                            : SourceRole::kNotFenced;
    if (link.from_kafka) SEALANE_CHECK(inquiry.part(&LinkSurvey::source_fence_acls, link));
    return SourceRole::kFenced;
}

// The fence of an earlier failback is gone once the far cluster has taken over again. If it was
// abandoned since, it is fenced by the far link.
bool is_outdated_failback(Inquiry& inquiry, const Link& link) {
    if (reversed_far_link(inquiry.topology(), link) == nullptr) return false;
    const Primary primary = find_primary(inquiry, link);
    const auto far = replica_state(inquiry, primary.forward);
    return far && (far->is_abandoned() || link.from == primary.cluster);
}

// A far standby and its pair rejoin over links of their own.
void judge_reverse_link(const Topology& topology, const Link& link, LinkStatus& status) {
    if (is_far_link(link) || reversed_far_link(topology, link) != nullptr ||
        reverse_link(topology, link) != nullptr)
        return;
    status.add(
        {FindingKind::kNoReverseLink,
         status.from,
         "the topology has no replica link from " + status.to + " back to " + status.from,
         suggested_rejoin(link)}
    );
}

// Whether the old primary is fenced, and what it has that the new one never got.
void judge_source_fence(Inquiry& inquiry, const Link& link, LinkStatus& status) {
    const Topology& topology = inquiry.topology();
    const std::string& from = link.from.value;
    // The handover offsets are not known yet, so nothing can be counted.
    if (link.into_kafka && status.is_taking_over())
        return status.add({FindingKind::kFailingOver, "", status.to + " is taking over"});
    if (const auto& roles = inquiry.roles(from);
        roles && source_follows(topology, link, status, *roles))
        return note_source_follows(*reverse_link(topology, link), status);
    const Result<SourceRole> role = source_role(inquiry, link, status);
    if (role && *role == SourceRole::kPrimaryAgain) return note_unheard_abandonment(status);
    const bool fenced = role && *role == SourceRole::kFenced;
    if (!fenced && is_outdated_failback(inquiry, link)) return;
    const LossCount lost = inquiry.part(&LinkSurvey::lost_records, link, status)
                               .value_or(LossCount{.is_bounded = false});
    status.fence = SourceFenceStatus{fenced, lost};
    StatusFinding finding{FindingKind::kSourceNotFenced, "", from};
    if (is_fenced_by_hand(topology, from)) {
        finding.text += " has fence: manual, so its clients may still be writing";
    } else if (!role) {
        finding.text += " cannot be fenced: " + role.error().to_string();
    } else if (!fenced) {
        finding.text += " is not fenced yet: its clients may still be writing";
    } else {
        finding = {FindingKind::kSourceFenced, "", from + " is fenced"};
        if (link.wave_of.empty()) {
            finding.remedy = suggested_rejoin(link);
            judge_reverse_link(topology, link, status);
        }
    }
    finding.text += "; " + lost.text() + " that " + link.to.value + " never got";
    status.add(std::move(finding));
}

// The link's target has been fenced by the link named `back`.
std::string failback_text(Inquiry& inquiry, const Link& link, const std::string& back) {
    std::string text =
        "clients write to " + link.from.value + " again, since link " + back + " has taken over";
    const Link* const reverse = inquiry.topology().find_link(back);
    if (reverse == nullptr || !inquiry.responds(link.from.value)) return text;
    const auto state = replica_state(inquiry, *reverse);
    if (!state) return text;
    if (state->switching_over) return "idle: link " + back + " is switching over";
    return text + "; " + link.to.value +
           " does not follow yet: " + suggested_rejoin(*reverse).text();
}

void judge_stranded_groups(
    const Link& link, const std::vector<StrandedGroup>& groups, LinkStatus& status
) {
    std::vector<StrandedGroup>& stranded = status.stranded.emplace();
    std::set<std::string> hidden;
    for (const StrandedGroup& group : groups) {
        // The pair listener sends its clients to a far member. That keeps their groups under plain
        // names too, whose offsets stand still once the group has joined there.
        if (!link.far_pair.empty() && (!group.has_members || config::PairKey::parse(group.name)) &&
            !group.is_hidden)
            continue;
        if (group.is_hidden) {
            hidden.insert(group.name);
        } else if (group.has_members || !link.has_kafka()) {
            // Kafka's offsets differ from those of the other cluster, so only members count there.
            stranded.push_back(group);
        }
    }
    if (hidden.empty()) return;
    status.add(unchecked_warning(
        "groups outside the link still use " + link.from.value,
        {ErrorCode::kGroupAuthorizationFailed,
         "ACLs hide " + few_names(hidden) + "; allow Describe on all groups"}
    ));
}

}  // namespace

std::optional<StatusFinding> find_idle_reason(
    Inquiry& inquiry, const Link& link, const LinkStatus& status
) {
    if (const Link* const far = reversed_far_link(inquiry.topology(), link)) {
        const std::string primary = find_active_ends(inquiry, *far).link.from.value;
        if (primary != status.to)
            return StatusFinding{FindingKind::kIdle, "", "idle: the pair's primary is " + primary};
    }
    const bool may_be_idle = (status.bound.empty() && (!status.rejoined || link.has_kafka())) ||
                             status.lacks_moved_topics();
    if (status.state != LinkState::kRunning || !may_be_idle) return std::nullopt;
    const Link* const reverse = reverse_link(inquiry.topology(), link);
    if (reverse == nullptr) return std::nullopt;
    const auto other = replica_state(inquiry, *reverse);
    // The findings of an active link would advise deleting the primary's topics.
    if (!other) return failed_request(inquiry.survey(), status.from, other.error().to_string());
    if (other->bound.empty() && !reads_former_copy(inquiry, link, status)) return std::nullopt;
    if (!other->has_opened())
        return StatusFinding{FindingKind::kIdle, "", "idle: the primary is " + status.to};
    if (!other->is_taken()) return std::nullopt;
    const SuggestedCommand rejoin = suggested_rejoin(*reverse);
    return StatusFinding{
        FindingKind::kTargetNotRejoined,
        "",
        status.to + " does not follow yet: " + rejoin.text(),
        rejoin
    };
}

void judge_source_role(Inquiry& inquiry, const Link& link, LinkStatus& status) {
    if (!status.lag_is_known) return;
    const Link* const reverse = reverse_link(inquiry.topology(), link);
    if (reverse == nullptr) return;
    const Primary primary = find_primary(inquiry, link);
    for (const StatusFinding& doubt : primary.doubts) add_failure(doubt, status);
    const PairDirection& direction = primary.direction;
    // Between two waves, each cluster is the primary of some topics.
    const bool has_waves = link.has_kafka() && !status.drilled.empty();
    if (!status.runs() || status.bound.empty() || status.is_taken() || status.rests || has_waves ||
        !direction.lacks_primary || direction.is_switching_over || direction.has_renamed_links)
        return;
    const Result<ClusterRoles>& source = inquiry.roles(status.from);
    const Text& rebuilt = direction.primary == 0 ? primary.forward.from : primary.forward.to;
    const bool target_is_rebuilt = direction.is_rebuilt
                                       ? rebuilt == status.to
                                       : source && !fence_of(*source, link).topics.empty();
    const std::string& kept = target_is_rebuilt ? link.from.value : link.to.value;
    const SuggestedCommand fail_over =
        takeover_command("failover", target_is_rebuilt ? *reverse : link).with({{"force"}});
    status.add(
        {FindingKind::kNoPrimary,
         "",
         "neither " + link.from.value + " nor " + link.to.value + " accepts writes. If " +
             (target_is_rebuilt ? link.to.value : link.from.value) +
             " was rebuilt with empty disks, make " + kept + " the primary: " + fail_over.text(),
         fail_over}
    );
}

void judge_takeover(Inquiry& inquiry, const Link& link, const Status& logs, LinkStatus& status) {
    const std::string& from = link.from.value;
    const std::string& to = link.to.value;
    if (status.role() == ClusterRole::kCatchingUp) {
        status.add(
            {FindingKind::kSwitchingOver,
             "",
             "switching over: producers at " + from + " are refused until " + to +
                 " has every record",
             takeover_command("switchover", link)}
        );
    } else if (status.is_abandoned()) {
        const SuggestedCommand rejoin = suggested_rejoin(link);
        status.add(
            {FindingKind::kTargetAbandoned,
             "",
             "clients write to " + from + " again, which has abandoned " + to + "; to let " + to +
                 " follow: " + rejoin.text(),
             rejoin}
        );
    } else if (status.role() == ClusterRole::kFenced) {
        std::string text = failback_text(inquiry, link, fencing_link(status));
        status.add({FindingKind::kFailedBack, "", std::move(text)});
    } else if (status.is_taking_over() && link.lease) {
        status.add(
            {FindingKind::kFailingOver,
             "",
             "failing over: " + to + " waits for the lease to expire" +
                 (status.awaits_witness ? ", and for the consent of the witness" : "")}
        );
    } else if (status.is_taken() && logs) {
        judge_source_fence(inquiry, link, status);
    } else if (status.is_taken()) {
        status.add(
            {FindingKind::kSourceNotFenced,
             "",
             unfenced_text(inquiry.topology(), from, inquiry.survey().refusal(from))}
        );
    }
    if (status.is_taking_over()) {
        const auto& obstacle = inquiry.part(&LinkSurvey::failover_obstacle, link, status);
        if (!obstacle)
            add_failure(failed_check("the failover can finish", obstacle.error()), status);
        if (obstacle && !obstacle->empty())
            status.add({FindingKind::kFailoverBlocked, "", "failing over: " + *obstacle});
    }
    if (!logs || !status.writes_at_target()) return;
    const auto& groups = inquiry.part(&LinkSurvey::stranded_groups, link, status);
    if (!groups)
        return add_failure(unchecked_warning("groups still use " + from, groups.error()), status);
    judge_stranded_groups(link, *groups, status);
}

}  // namespace sealane::topology
