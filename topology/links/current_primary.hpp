#pragma once
// Which of the two clusters of a replica link is the primary now.

#include "common/kafka/messages/mirror.hpp"
#include "topology/links/cluster_pool.hpp"

#include <optional>
#include <string>

namespace sealane::topology {

// The links and fences that the two clusters of a link report. The report of a cluster that keeps
// no links (Apache Kafka) is empty.
struct PairReports {
    Result<kafka::MirrorLinksResponse> source;
    Result<kafka::MirrorLinksResponse> target;
};

// A cluster that the pool knows to be silent is not asked again.
[[nodiscard]] runtime::Task<PairReports> read_pair_reports(
    ClusterPool& pool, const Link& link, Instant deadline
);

// The primary's name. It is a silent cluster if the other one reports that it is not the primary,
// and the link's source if both are silent. There is none in the middle of a switchover.
[[nodiscard]] std::optional<std::string> current_primary(
    const Topology& topology, const Link& link, const PairReports& reports
);

// If each cluster follows the other, one of them was the primary and has lost its disks. Its
// cluster ID may be configured, but the link that leads to it is the younger one. Empty in every
// other state.
[[nodiscard]] runtime::Task<std::optional<std::string>> rebuilt_cluster(
    ClusterPool& pool, const Link& link, const PairReports& reports, Instant deadline
);

// A pair's links name its coordinator logs in their scope. Empty for any other link.
[[nodiscard]] std::string pair_of_stored_link(const kafka::MirrorLinksResponse::Link& link);
// A link's name is the key of its stored role, so under another name the primary is unknown.
// `report` is that of the pair's cluster with the index `side`.
[[nodiscard]] bool has_renamed_link(
    const Pair& pair, std::size_t side, const kafka::MirrorLinksResponse& report
);
[[nodiscard]] std::string renamed_links_text(const Pair& pair);

}  // namespace sealane::topology
