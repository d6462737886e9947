#include "topology/links/far_status.hpp"

#include "topology/base/response_timeout.hpp"
#include "topology/judge/far_findings.hpp"
#include "topology/judge/stored_state.hpp"
#include "topology/links/current_primary.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/surveyor.hpp"
#include "topology/model/far_standby.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kFarFenceTimeout{5s};
constexpr ResponseTimeout kFarLinkStartsWithin{20s};
constexpr Duration kFarLinkPoll = 500ms;

}  // namespace

Task<Result<ClusterRoles::Fence>> read_far_fence(
    ClusterPool& pool, const Link& far, std::string cluster, Instant deadline
) {
    deadline = std::min(deadline, pool.world().now() + kFarFenceTimeout);
    SEALANE_CO_TRY(const ClusterRoles roles, co_await read_cluster_roles(pool, cluster, deadline));
    if (roles == ClusterRoles{})
        co_return fail(
            ErrorCode::kUnsupportedVersion,
            cluster + " does not report its fences to this principal"
        );
    co_return fence_of(roles, far);
}

Task<std::optional<StatusFinding>> find_far_primary(
    ClusterPool& pool, const Pair& pair, std::string primary, Instant deadline
) {
    std::optional<StatusFinding> found;
    for (const Link& link : pool.topology().links) {
        if (found || source_pair_of(pool.topology(), link) != &pair) continue;
        const auto judge = [&](Inquiry& inquiry) {
            found = find_far_takeover(inquiry, link, primary);
        };
        co_await inquire(pool, link, judge, deadline);
    }
    co_return found;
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
