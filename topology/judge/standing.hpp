#pragma once
// The roles of a link's clusters. standing.cpp is the only place that derives them from the stored
// states and fences; it also defines LinkStatus::role() and the predicates beside it.

#include "topology/judge/link_facts.hpp"

namespace sealane::topology {

// The role of the cluster that should be a pair's standby. `outward` leads to it from the primary.
// kPrimary means that it has not heard of the takeover that has replaced it.
[[nodiscard]] ClusterRole role_of_standby(const LinkStatus& outward, bool primary_has_moved);

// The link over which the source has replaced a target whose role is kFenced. That target rejoins
// under this name. It is the link itself if the source has abandoned the target.
[[nodiscard]] const std::string& fencing_link(const LinkStatus& link);

// Whether the source of `moved` follows its target. `pinned` and `rejoined` describe a reverse link
// that is not promoted.
[[nodiscard]] bool follows_again(
    const std::vector<kafka::MirrorLinkTopic>& pinned, bool rejoined, const LinkStatus& moved
);

// These record what only the source knows after a takeover, and add the finding.
void note_source_follows(const Link& reverse, LinkStatus& status);
void note_unheard_abandonment(LinkStatus& status);

// Whether each link is OK, or has handed its topics to a reverse link that is listed too.
[[nodiscard]] bool are_healthy(const std::vector<LinkStatus>& links);

}  // namespace sealane::topology
