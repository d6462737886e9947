#include "topology/judge/member_steps.hpp"

namespace sealane::topology {

Result<TakeoverStep> choose_takeover(
    const Pair& pair, const PairDirection& now, const TakeoverRequest& request
) {
    // A lost far standby may have taken over without anybody here having heard of it.
    const bool leaves_far = now.far_writes || request.gives_up_far;
    std::size_t standby = leaves_far ? now.primary : 1 - now.primary;
    if (now.is_leaving_for_far && request.kind == Takeover::kSwitchover) standby = kFarMember;
    const std::size_t to = request.new_primary.value_or(standby);
    if (to == kFarMember) return TakeoverStep{pair.far->link.value, to, true};
    TakeoverStep between_near_clusters{pair.links.at(1 - to).value, to};
    if (!leaves_far) return between_near_clusters;
    if (to == now.primary && !now.lacks_primary)
        return TakeoverStep{pair.far->failback_links.at(to).value, to, true};
    // Only the near primary follows the far standby, so a lost one has to be replaced first.
    if (request.kind == Takeover::kFailover &&
        (request.near_primary_is_silent || now.lacks_primary))
        return between_near_clusters;
    const std::string& follower = pair.member(now.primary).value;
    const char* const verb =
        request.kind == Takeover::kFailover ? "pair failover" : "pair switchover";
    return fail(
        ErrorCode::kInvalidRequest,
        "only " + follower + " can take over from " + pair.far->cluster.value +
            ", because it was the primary before. Nothing was changed. First run: " +
            SuggestedCommand{verb, {pair.name.value, follower}}.text()
    );
}

std::vector<std::string> rejoin_links(const Pair& pair, const PairDirection& now) {
    std::vector<std::string> links{pair.links.at(1 - now.primary).value};
    if (!pair.far) return links;
    if (!now.far_writes) links.push_back(pair.far->failback_links.at(now.primary).value);
    links.push_back(pair.far->link.value);
    return links;
}

}  // namespace sealane::topology
