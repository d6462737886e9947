#pragma once
// Whether the applications of a pair could use its far standby.

#include "topology/judge/inquiry.hpp"

namespace sealane::topology {

// `link` is the far link of a pair that names its far standby, from the pair's near primary.
void judge_far_member(Inquiry& inquiry, const Link& link, LinkStatus& status);

// Returns those problems in the status of a far link that leave its verdict alone: the records
// arrive, but applications could not use them.
[[nodiscard]] std::vector<std::string> far_member_problems(const LinkStatus& status);

}  // namespace sealane::topology
