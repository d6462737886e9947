#pragma once
// The findings of a replica link whose primary has changed, is changing, or is missing.

#include "topology/judge/inquiry.hpp"

namespace sealane::topology {

// Of two links between the same clusters, at most one replicates a topic. Returns why this one is
// idle, or nothing if it is not.
[[nodiscard]] std::optional<StatusFinding> find_idle_reason(
    Inquiry& inquiry, const Link& link, const LinkStatus& status
);

// After a cluster was rebuilt with empty disks, a link may copy a source that accepts no writes.
void judge_source_role(Inquiry& inquiry, const Link& link, LinkStatus& status);

// `logs` says whether the source has reported its log ends.
void judge_takeover(Inquiry& inquiry, const Link& link, const Status& logs, LinkStatus& status);

}  // namespace sealane::topology
