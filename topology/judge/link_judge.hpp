#pragma once
// The status of one link, from a survey. It rests on the two clusters and not only on the mirrors'
// reports, so that a dead mirror shows.

#include "topology/judge/inquiry.hpp"

namespace sealane::topology {

[[nodiscard]] LinkStatus judge_link(Inquiry& inquiry, const Link& link);

// The lease of the source of a link with `on_isolation: stop`.
[[nodiscard]] LeaseStatus judge_source_lease(Inquiry& inquiry, const Link& link);

// `check` is trimmed_copy or compacted_copy. A pair has checks of its own.
void judge_copies(
    Inquiry& inquiry,
    const Link& link,
    Surveyed<std::string> LinkSurvey::* check,
    LinkStatus& status
);

}  // namespace sealane::topology
