#include "topology/links/written_side.hpp"

#include "topology/judge/primary.hpp"
#include "topology/links/surveyor.hpp"

namespace sealane::topology {

runtime::Task<Link> written_side(ClusterPool& pool, const Link& link, Instant deadline) {
    Link active;
    const auto judge = [&](Inquiry& inquiry) { active = find_active_ends(inquiry, link).link; };
    co_await inquire(pool, link, judge, deadline);
    co_return active;
}

}  // namespace sealane::topology
