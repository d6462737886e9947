#pragma once
// A target keeps its positions by cluster ID. Renewing the link of a site that runs on a copy of
// another site's disk would therefore move the positions of that other site.

#include "topology/judge/inquiry.hpp"

namespace sealane::topology {

// False if check_source_is_no_clone() does not apply, which saves asking the target for its links.
[[nodiscard]] bool may_have_cloned_source(
    const Topology& topology, const Link& link, const LinkStatus& status
);
// Fails if one of the target's links replicates the same source from another site.
[[nodiscard]] Status check_source_is_no_clone(
    const Topology& topology,
    const Link& link,
    const LinkTopicFacts& source,
    const ClusterRoles& target
);

// Replaces the findings that advise a renewal if `link renew` would refuse it.
void judge_cloned_source(
    Inquiry& inquiry, const Link& link, const LinkTopicFacts& source, LinkStatus& status
);

}  // namespace sealane::topology
