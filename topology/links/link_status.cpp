#include "topology/links/link_status.hpp"

#include "topology/judge/link_judge.hpp"
#include "topology/links/surveyor.hpp"

namespace sealane::topology {

runtime::Task<LinkStatus> link_status(ClusterPool& pool, const Link& link, Instant deadline) {
    LinkStatus status;
    const auto judge = [&](Inquiry& inquiry) { status = judge_link(inquiry, link); };
    co_await inquire(pool, link, judge, deadline);
    co_return status;
}

}  // namespace sealane::topology
