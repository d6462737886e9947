#pragma once
// Clusters and links as rows of the console (http-api.md).

#include "topology/cluster/cluster_findings.hpp"
#include "topology/cluster/cluster_reader.hpp"
#include "topology/console/offered_commands.hpp"
#include "topology/links/link_status.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <algorithm>
#include <type_traits>

namespace sealane::topology {

struct SeenCluster {
    bool answers = false;
    std::optional<ClusterState> state;  // the last that it told
    ClusterHealth health;
    std::string trouble;  // why it does not answer, or not everything
    ClusterStatus judged;
};

// Sets "advice", "next" and "urgency". The step is always one that topology/judge has chosen.
void put_next_step(boost::json::object& row, const NextStep& step, const OfferedCommands& commands);

// `seen` and `status` are null before the first query. `silent_mirror` is the domain of a mirror of
// the link that does not respond, or empty.
[[nodiscard]] boost::json::object cluster_row(
    const Cluster& cluster, const SeenCluster* seen, const OfferedCommands& commands
);
[[nodiscard]] boost::json::object link_row(
    const Link& link,
    const LinkStatus* status,
    const NextStep& next,
    const std::string& silent_mirror,
    std::optional<std::int64_t> lag_ms,
    const OfferedCommands& commands
);

// The cause without the command at its end, which a row has in `next`.
[[nodiscard]] std::string cause_without_remedy(const LinkStatus& status);

// {"topic", "partition", "leader", "replicas", "in_sync"}
[[nodiscard]] boost::json::object partition_placement(const ClusterPartition& partition);
// Empty if the partition has no leader, or the leader has not reported it.
[[nodiscard]] std::optional<std::int64_t> size_at_leader(
    const std::map<BrokerId, BrokerDisk>& disks, const ClusterPartition& partition
);

[[nodiscard]] boost::json::value number_or_null(const std::optional<std::int64_t>& number);
[[nodiscard]] boost::json::value ms_or_null(const std::optional<Duration>& span);

// The `most` rows with the smallest keys; equal ones stay in their order.
template <class Key>
[[nodiscard]] boost::json::array first_by(Key key, boost::json::array rows, std::size_t most) {
    using Ranked = std::pair<std::invoke_result_t<Key, const boost::json::object&>, std::size_t>;
    std::vector<Ranked> order;
    for (std::size_t i = 0; i < rows.size(); ++i) order.emplace_back(key(rows[i].as_object()), i);
    std::ranges::sort(order);
    if (order.size() > most) order.resize(most);
    boost::json::array first;
    for (const auto& [rank, at] : order) first.push_back(std::move(rows[at]));
    return first;
}

}  // namespace sealane::topology
