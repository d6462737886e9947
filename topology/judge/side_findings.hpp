#pragma once
// What one report of a mirror adds to the status that the link's clusters give.

#include "topology/judge/survey_parts.hpp"

namespace sealane::topology {

// Whether the clusters show no reason for the link to stand still.
[[nodiscard]] bool should_move(const LinkStatus& status);

void judge_side_report(const SideReport& report, LinkStatus& status);
// These two are parts of it.
void add_reported_faults(const SideReport& report, LinkStatus& status);
void add_mirror_warnings(const SideReport& report, LinkStatus& status);

// A mirror that is starting has not found the link's faults yet.
void judge_mirror_start(const Link& link, const SideReport& report, LinkStatus& status);

}  // namespace sealane::topology
