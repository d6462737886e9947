#pragma once
// The topology has moved a topic from one replica link to another. The standby keeps the former
// link's copy until an operator deletes it, and only then can the new link replicate the topic.

#include "topology/judge/inquiry.hpp"
#include "topology/judge/link_findings.hpp"

namespace sealane::topology {

// Adds that deletion to the findings about topics that the link's target has already.
void advise_on_former_copies(
    Inquiry& inquiry, const Link& link, const LinkTopicFacts& facts, LinkStatus& status
);

// Whether the link's source has such a copy of the target's topic, so the target is the primary.
[[nodiscard]] bool reads_former_copy(Inquiry& inquiry, const Link& link, const LinkStatus& status);

}  // namespace sealane::topology
