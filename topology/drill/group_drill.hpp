#pragma once
// The drill of a groups link. It moves a probe group through the link, and shows what each of the
// link's groups would reread. It writes no record, and changes no other group.

#include "topology/drill/drill_state.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

[[nodiscard]] runtime::Task<std::vector<ReadinessCheck>> drill_groups_link(
    ClusterPool& pool, const Link& link
);

}  // namespace sealane::topology
