#include "common/link/far_role.hpp"

#include "common/link/pair_of_clusters.hpp"

#include <algorithm>

namespace sealane::client {
namespace {

using failover::FarRole;
using failover::FarSide;
using LinkReport = kafka::MirrorLinksResponse;

// A switchover has its epoch from the beginning, but the turn changes only at its end.
AuthorityEpoch turn_before(AuthorityEpoch switchover) {
    return {std::max(switchover.value - 1, 0)};
}

FarRole role_of_near_cluster(const LinkReport& report, std::string_view far_link) {
    const auto fence = std::ranges::find(report.fences, far_link, &LinkReport::Fence::link);
    if (fence == report.fences.end()) return {};
    const AuthorityEpoch epoch{fence->authority_epoch};
    if (!fence->has_scope) return {FarSide::kNear, epoch.of_source(), true};
    return {FarSide::kNear, fence->planned ? turn_before(epoch) : epoch, false};
}

FarRole role_of_far_standby(const LinkReport& report, std::string_view far_link) {
    FarRole role{FarSide::kFar, {}, false};
    const auto link = std::ranges::find(report.links, far_link, &LinkReport::Link::name);
    if (link == report.links.end()) return role;
    const AuthorityEpoch epoch{link->authority_epoch};
    role.turn = link->switching_over ? turn_before(epoch) : epoch;
    role.is_open = kafka::has_opened(link->state) && epoch.target_writes();
    if (!role.is_open) return role;
    for (const LinkReport::Fence& fence : report.fences) {
        if (!fence.has_scope || !is_taken_back(*link, fence)) continue;
        role.is_open = false;
        if (!fence.planned) role.turn = epoch.of_source();
    }
    return role;
}

}  // namespace

FarRole far_role_of(const LinkReport& report, std::string_view far_link, FarSide side) {
    return side == FarSide::kFar ? role_of_far_standby(report, far_link)
                                 : role_of_near_cluster(report, far_link);
}

}  // namespace sealane::client
