#include "topology/judge/far_findings.hpp"

#include "topology/judge/failed_requests.hpp"
#include "topology/judge/primary.hpp"
#include "topology/judge/stored_state.hpp"
#include "topology/judge/takeover_advice.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/reverse_link.hpp"

namespace sealane::topology {
namespace {

void judge_far_divergence(Inquiry& inquiry, const Link& link, LinkStatus& status) {
    const auto& ahead = inquiry.part(&LinkSurvey::log_ahead_of_pair, link, status);
    if (!ahead)
        return status.add(failed_request(inquiry.survey(), status.from, ahead.error().to_string()));
    if (!*ahead) return;
    const SuggestedCommand rejoin = suggested_rejoin(link);
    status.drop([](const StatusFinding& one) { return one.kind == FindingKind::kSourceTruncated; });
    status.add(
        {FindingKind::kLogsDiverged,
         "",
         (*ahead)->to_string() + ": not replicated, because " + status.to +
             " has records that the pair has lost, as in a failover to " + status.from +
             ". To salvage them and continue, run: " + rejoin.text(),
         rejoin}
    );
}

// The next step of a failback to the pair's primary.
SuggestedCommand failback_step(Inquiry& inquiry, Link far, const std::string& primary) {
    far.from.value = primary;
    const Link* const back = reverse_link(inquiry.topology(), far);
    if (back == nullptr) return suggested_rejoin(far);
    const auto state = replica_state(inquiry, *back);
    const bool follows = state && state->state == LinkState::kRunning && !state->bound.empty();
    return follows ? takeover_command("switchover", *back) : suggested_rejoin(far);
}

void judge_orphaned_fences(Inquiry& inquiry, const Link& outward, PairStatus& status) {
    const auto& fences = inquiry.part(&PairSiteSurvey::orphaned_fences, outward, status.primary);
    if (!fences)
        return status.add(
            {FindingKind::kCheckFailed,
             status.primary,
             "cannot tell whether " + status.primary + " is fenced: " + fences.error().to_string()}
        );
    for (const auto& [link, advice] : *fences)
        status.add(
            {FindingKind::kNoPrimary,
             status.primary,
             status.primary +
                 " refuses writes, because another cluster has taken over through link " + link +
                 ", which is not in the topology file. Put that cluster and its links back, "
                 "apply the file, and " +
                 advice}
        );
}

}  // namespace

void judge_far_link(Inquiry& inquiry, const Link& link, LinkStatus& status) {
    if (status.lag_is_known && status.state == LinkState::kRunning && !status.is_taken())
        judge_far_divergence(inquiry, link, status);
    if (!status.writes_at_target()) return;
    const std::string& other = link.or_from->value;
    const Result<ClusterRoles>& roles = inquiry.roles(other);
    if (roles && fence_of(*roles, link).authority_epoch >= status.authority_epoch) return;
    status.add(
        {FindingKind::kSourceNotFenced,
         other,
         roles ? other + " is not fenced yet, and would accept writes as the pair's primary"
               : unfenced_text(inquiry.topology(), other, inquiry.survey().refusal(other))}
    );
}

void judge_far_fences(Inquiry& inquiry, const Link& outward, PairStatus& status) {
    // A cluster that has not reported its fences has a finding already.
    if (!inquiry.roles(status.primary)) return;
    judge_orphaned_fences(inquiry, outward, status);
    const Topology& topology = inquiry.topology();
    const Result<ClusterRoles>& standby = inquiry.roles(status.standby);
    for (const Link& link : topology.links) {
        const Pair* const pair = source_pair_of(topology, link);
        if (pair == nullptr || pair->name != status.pair) continue;
        if (auto takeover = find_far_takeover(inquiry, link, status.primary)) {
            status.add(*std::move(takeover));
        } else if (standby && !fence_of(*standby, link).topics.empty()) {
            status.add(
                {FindingKind::kFarFenceLeft,
                 status.standby,
                 status.standby + " is fenced by link " + link.name.value +
                     ", and would refuse writes as the primary; see: " +
                     SuggestedCommand{"status", {link.name.value}}.text()}
            );
        }
    }
}

std::optional<StatusFinding> find_far_takeover(
    Inquiry& inquiry, const Link& far, const std::string& primary
) {
    const Result<ClusterRoles>& roles = inquiry.roles(primary);
    if (!roles) return std::nullopt;
    const ClusterRoles::Fence& fence = fence_of(*roles, far);
    if (fence.topics.empty()) return std::nullopt;
    const SuggestedCommand step =
        fence.planned ? takeover_command("switchover", far) : failback_step(inquiry, far, primary);
    return StatusFinding{
        FindingKind::kFarPrimary,
        far.to.value,
        (far.far_pair.empty() ? "the pair refuses writes to the topics of link " + far.name.value
                              : primary + " sends the applications to the far standby") +
            ", because " + far.to.value +
            (fence.planned ? " is taking over. To finish that, run: "
                           : " has taken over. To fail back, run: ") +
            step.text(),
        step
    };
}

}  // namespace sealane::topology
