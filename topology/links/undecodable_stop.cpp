#include "topology/links/undecodable_stop.hpp"

#include "topology/judge/mirror_findings.hpp"
#include "topology/links/surveyor.hpp"

namespace sealane::topology {

runtime::Task<std::optional<Offset>> read_undecodable_offset(
    ClusterPool& pool, const Link& link, TopicPartition source, Instant deadline
) {
    std::optional<Offset> stop;
    const auto find_stop = [&](Inquiry& inquiry) {
        stop = find_undecodable_offset(inquiry, link, source);
    };
    co_await inquire(pool, link, find_stop, deadline);
    co_return stop;
}

}  // namespace sealane::topology
