#include "topology/links/far_status.hpp"

#include "common/link/link_order.hpp"
#include "topology/judge/status_answer.hpp"
#include "topology/links/current_primary.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/links/link_release.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/written_side.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/reverse_link.hpp"

namespace sealane::topology {

using runtime::Task;

namespace {

constexpr Duration kFarFenceTimeout = 5s;
constexpr Duration kFarLinkStartsWithin = 20s;
constexpr Duration kFarLinkPoll = 500ms;

Task<void> add_far_divergence(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
) {
    const auto source = pool.get(link.from.value);
    const auto target = pool.get(link.to.value);
    if (!source || !target) co_return;
    const auto logs = co_await read_standby_logs(**source, **target, link, status, deadline);
    if (!logs) co_return status.add(failed_request(pool, status.from, logs.error().to_string()));
    for (const auto& [id, log] : *logs) {
        if (log.has_original && !log.has_diverged()) continue;
        const SuggestedCommand rejoin = suggested_rejoin(link);
        status.drop([](const StatusFinding& one) {
            return one.kind == FindingKind::kSourceTruncated;
        });
        co_return status.add(
            {FindingKind::kLogsDiverged,
             "",
             id.to_string() + ": not replicated, because " + status.to +
                 " has records that the pair has lost, as in a failover to " + status.from +
                 ". To salvage them and continue, run: " + rejoin.text(),
             rejoin}
        );
    }
}

// The fence of an earlier failback is gone once the far cluster has taken over again. If it was
// abandoned since, it is fenced by the far link. `far` leads from the pair's primary.
Task<void> drop_outdated_fence(
    ClusterPool& pool, const Link& far, LinkStatus& failback, Instant deadline
) {
    if (!failback.fence || failback.fence->holds) co_return;
    const auto state = co_await link_state(pool, far, deadline);
    if (!state) co_return;
    if (!state->is_abandoned()) {
        const PairReports reports = co_await read_pair_reports(pool, far, deadline);
        if (current_primary(pool.topology(), far, reports) != far.to.value) co_return;
    }
    failback.fence.reset();
    failback.drop([](const StatusFinding& one) { return one.kind == FindingKind::kSourceNotFenced; }
    );
}

// The next step of a failback. `far` leads from the pair's primary.
Task<SuggestedCommand> failback_step(ClusterPool& pool, Link far, Instant deadline) {
    const Link* const back = reverse_link(pool.topology(), far);
    if (back == nullptr) co_return suggested_rejoin(far);
    const auto state = co_await link_state(pool, *back, deadline);
    const bool follows = state && state->state == LinkState::kRunning && !state->bound.empty();
    co_return follows ? takeover_command("switchover", *back) : suggested_rejoin(far);
}

Task<StatusFinding> far_primary_finding(
    ClusterPool& pool,
    const Link& link,
    std::string primary,
    const kafka::MirrorLinksResponse::Fence& fence,
    Instant deadline
) {
    Link far = link;
    far.from.value = std::move(primary);
    SuggestedCommand step = takeover_command("switchover", link);
    if (!fence.planned) step = co_await failback_step(pool, std::move(far), deadline);
    co_return StatusFinding{
        FindingKind::kFarPrimary,
        link.to.value,
        "the pair refuses writes to the topics of link " + link.name.value + ", because " +
            link.to.value +
            (fence.planned ? " is taking over. To finish that, run: "
                           : " has taken over. To fail back, run: ") +
            step.text(),
        step
    };
}

// A known fault, such as a cluster that does not respond, explains a failed request already.
void add_unread_fences(
    const ClusterPool& pool, const std::string& cluster, const Error& error, PairStatus& status
) {
    if (std::ranges::any_of(findings_of(status), &StatusFinding::is_fault)) return;
    status.add(failed_request(
        pool, cluster, "cannot tell whether " + cluster + " is fenced: " + error.to_string()
    ));
}

Task<void> add_orphaned_fences(
    ClusterPool& pool, const Pair& pair, PairStatus& status, Instant deadline
) {
    if (pool.silent(status.primary) != nullptr) co_return;
    deadline = std::min(deadline, pool.world().now() + kFarFenceTimeout);
    const auto fences = co_await read_orphaned_fences(pool, status.primary, deadline);
    if (!fences) co_return add_unread_fences(pool, status.primary, fences.error(), status);
    for (const OrphanedFence& fence : *fences)
        if (fence.covers(pair))
            status.add(
                {FindingKind::kNoPrimary,
                 status.primary,
                 status.primary +
                     " refuses writes, because another cluster has taken over through link " +
                     fence.link +
                     ", which is not in the topology file. Put that cluster and its links back, "
                     "apply the file, and " +
                     fence.failback_advice()}
            );
}

}  // namespace

Task<Result<kafka::MirrorLinksResponse::Fence>> read_far_fence(
    ClusterPool& pool, const Link& far, std::string cluster, Instant deadline
) {
    if (const Error* silent = pool.silent(cluster)) co_return fail(silent->in(cluster));
    SEALANE_CO_TRY(client::ClusterClient* const there, pool.get(cluster));
    const kafka::MirrorLinksRequest request{far.name.value, ""};
    deadline = std::min(deadline, pool.world().now() + kFarFenceTimeout);
    SEALANE_CO_TRY(auto report, co_await client::send_link_request(*there, request, deadline));
    if (report.fences.empty()) co_return kafka::MirrorLinksResponse::Fence{};
    co_return std::move(report.fences.front());
}

Task<void> add_far_link_findings(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
) {
    if (const Link* far = reversed_far_link(pool.topology(), link)) {
        if (!status.lag_is_known) co_return;
        const Link active = co_await written_side(pool, *far, deadline);
        if (active.from == link.to.value)
            co_return co_await drop_outdated_fence(pool, active, status, deadline);
        status.rests = true;
        status.partitions.clear();
        status.stranded.reset();
        status.findings.clear();
        co_return status.add(
            {FindingKind::kIdle, "", "idle: the pair's primary is " + active.from.value}
        );
    }
    if (!is_far_link(link)) co_return;
    if (status.lag_is_known && status.state == LinkState::kRunning && !status.is_taken())
        co_await add_far_divergence(pool, link, status, deadline);
    if (!status.writes_at_target()) co_return;
    const std::string& other = link.or_from->value;
    const auto fence = co_await read_far_fence(pool, link, other, deadline);
    if (fence && fence->authority_epoch >= status.authority_epoch) co_return;
    status.add(
        {FindingKind::kSourceNotFenced,
         other,
         fence ? other + " is not fenced yet, and would accept writes as the pair's primary"
               : unfenced_text(pool, other)}
    );
}

Task<void> add_far_pair_findings(
    ClusterPool& pool, const Pair& pair, PairStatus& status, Instant deadline
) {
    co_await add_orphaned_fences(pool, pair, status, deadline);
    for (const Link& link : pool.topology().links) {
        if (source_pair_of(pool.topology(), link) != &pair) continue;
        const auto at_primary = co_await read_far_fence(pool, link, status.primary, deadline);
        if (!at_primary)
            co_return add_unread_fences(pool, status.primary, at_primary.error(), status);
        if (!at_primary->topics.empty()) {
            status.add(
                co_await far_primary_finding(pool, link, status.primary, *at_primary, deadline)
            );
            continue;
        }
        const auto at_standby = co_await read_far_fence(pool, link, status.standby, deadline);
        if (!at_standby)
            add_unread_fences(pool, status.standby, at_standby.error(), status);
        else if (!at_standby->topics.empty())
            status.add(
                {FindingKind::kFarFenceLeft,
                 status.standby,
                 status.standby + " is fenced by link " + link.name.value +
                     ", and would refuse writes as the primary; see: " +
                     SuggestedCommand{"link status"}.text()}
            );
    }
}

Task<std::optional<StatusFinding>> find_far_primary(
    ClusterPool& pool, const Pair& pair, std::string primary, Instant deadline
) {
    for (const Link& link : pool.topology().links) {
        if (source_pair_of(pool.topology(), link) != &pair) continue;
        const auto fence = co_await read_far_fence(pool, link, primary, deadline);
        if (fence && !fence->topics.empty())
            co_return co_await far_primary_finding(pool, link, primary, *fence, deadline);
    }
    co_return std::nullopt;
}

Task<std::string> await_far_links(
    OperationContext context, const Topology& topology, const Pair& pair
) {
    runtime::World& world = context.world;
    const Instant deadline = world.now() + kFarLinkStartsWithin;
    std::string text;
    for (const Link& link : topology.links) {
        if (!is_far_link(link) || source_pair_of(topology, link) != &pair) continue;
        while (!context.interrupted()) {
            ClusterPool pool(world, topology, mirror_addresses(topology));
            const auto asked =
                co_await ask_links(pool, std::vector(1, &link), world.now() + kFarLinkStartsWithin);
            co_await pool.stop();
            const LinkStatus& status = asked.front();
            if (status.runs() || status.has_opened() || status.state == LinkState::kPaused ||
                world.now() >= deadline) {
                text += "link " + status.link + " to the far standby is " +
                        status.verdict_and_cause() + "\n";
                break;
            }
            co_await world.sleep(kFarLinkPoll);
        }
    }
    co_return text;
}

}  // namespace sealane::topology
