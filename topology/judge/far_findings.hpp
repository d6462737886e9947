#pragma once
// What a far standby adds to the status of its link and of its pair.

#include "topology/judge/inquiry.hpp"

namespace sealane::topology {

// `link` is a far link from the pair's current primary.
void judge_far_link(Inquiry& inquiry, const Link& link, LinkStatus& status);

// `outward` leads from the pair's primary to its standby.
void judge_far_fences(Inquiry& inquiry, const Link& outward, PairStatus& status);

// Returns nothing unless the target of `far` has fenced the pair's primary.
[[nodiscard]] std::optional<StatusFinding> find_far_takeover(
    Inquiry& inquiry, const Link& far, const std::string& primary
);

}  // namespace sealane::topology
