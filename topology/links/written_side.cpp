#include "topology/links/written_side.hpp"

#include "common/link/pair_of_clusters.hpp"

#include <utility>

namespace sealane::topology {
namespace {

using runtime::Task;

// In which reign clients write there; below 0: they do not, or it does not tell.
Task<std::int32_t> reign_of(
    ClusterPool& pool, std::string cluster, const Link& link, Instant deadline
) {
    std::vector<std::string> links;
    for (const Link* replica : pool.topology().pair_links(link))
        links.push_back(replica->name.value);
    const auto asked = pool.get(cluster);
    if (!asked || pool.silent(cluster) != nullptr) co_return -1;
    auto told = co_await (*asked)->send_any(kafka::MirrorLinksRequest{}, deadline);
    if (!told || told->error_code != ErrorCode::kNone) co_return -1;
    client::PairOfClusters pair(*std::move(told), std::move(links));
    pair.narrow_to([&link](const std::string& topic) { return link.topics.selects(topic); });
    co_return pair.writes_here() ? pair.reign() : -1;
}

}  // namespace

Task<Link> written_side(ClusterPool& pool, const Link& link, Instant deadline) {
    Link read = link;
    if (!read.or_from) co_return read;
    const std::int32_t first = co_await reign_of(pool, read.from.value, link, deadline);
    const std::int32_t second = co_await reign_of(pool, read.or_from->value, link, deadline);
    if (second > first) std::swap(read.from, *read.or_from);
    co_return read;
}

}  // namespace sealane::topology
