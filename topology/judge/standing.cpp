#include "topology/judge/standing.hpp"

#include <algorithm>

namespace sealane::topology {

std::optional<ClusterRole> LinkStatus::role() const {
    using enum ClusterRole;
    switch (state) {
        case LinkState::kUnknown:
        case LinkState::kAbsent:
            break;
        case LinkState::kRunning:
        case LinkState::kPaused:
        case LinkState::kBroken:
            return switching_over ? kCatchingUp : kStandby;
        case LinkState::kPromoting:
            if (is_taken()) return kTakingOver;
            // Kafka rejoins without truncating. Sealane reports both changes alike.
            return kept ? kDetaching : kRejoining;
        case LinkState::kPromoted:
            if (!taken_back_by.empty()) return kFenced;
            return is_taken() ? kPrimary : kDetached;
    }
    return std::nullopt;
}

bool LinkStatus::is_changing_role() const {
    using enum ClusterRole;
    return role() == kTakingOver || role() == kDetaching || role() == kRejoining;
}

bool LinkStatus::has_opened() const {
    using enum ClusterRole;
    return role() == kPrimary || role() == kDetached || role() == kFenced;
}

ClusterRole role_of_standby(const LinkStatus& outward, bool primary_has_moved) {
    using enum ClusterRole;
    if (outward.role() == kRejoining) return kRejoining;
    if (outward.role() == kFenced || outward.lacks_moved_topics()) return kFenced;
    // From the second change of the primary on, the link stays promoted until the rejoin.
    return outward.has_opened() && primary_has_moved ? kPrimary : kStandby;
}

const std::string& fencing_link(const LinkStatus& link) {
    return link.taken_back_by;
}

bool follows_again(
    const std::vector<kafka::MirrorLinkTopic>& pinned, bool rejoined, const LinkStatus& moved
) {
    // A cluster with new disks begins to follow without a rejoin.
    // With Kafka, the rejoin may have been that of an earlier wave.
    return (rejoined && !moved.has_kafka) ||
           std::ranges::any_of(pinned, [&moved](const kafka::MirrorLinkTopic& topic) {
               return moved.binds(topic.target_topic);
           });
}

void note_source_follows(const Link& reverse, LinkStatus& status) {
    status.followed_over = reverse.name.value;
    status.add({FindingKind::kSourceFollows, "", status.from + " follows " + status.to});
}

void note_unheard_abandonment(LinkStatus& status) {
    status.taken_back_by = status.link;
    status.add(
        {FindingKind::kSourceNotFenced,
         "",
         "clients write to " + status.from + " again, which has abandoned " + status.to + "; " +
             status.to + " is not fenced yet: its clients may still be writing"}
    );
}

bool are_healthy(const std::vector<LinkStatus>& links) {
    return std::ranges::all_of(links, [&links](const LinkStatus& one) {
        if (one.has(FindingKind::kSiteOffline))
            return std::ranges::none_of(one.findings, &StatusFinding::is_fault);
        return one.verdict == LinkHealth::kOk ||
               (one.verdict == LinkHealth::kPromoted &&
                std::ranges::count(links, one.followed_over, &LinkStatus::link) > 0);
    });
}

}  // namespace sealane::topology
