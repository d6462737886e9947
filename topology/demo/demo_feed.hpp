#pragma once
// Feeds real log files into the local clusters of a demo: a record a line, keyed by the file it
// came from, so that a file's lines stay in order in one partition.

#include "common/runtime/world.hpp"
#include "topology/base/operation.hpp"
#include "topology/base/text_format.hpp"
#include "topology/demo/log_files.hpp"
#include "topology/model/topology.hpp"

#include <map>

namespace sealane::topology {

struct FedTopic {
    std::int64_t records = 0;
    std::int64_t bytes = 0;
};

// The status reports a topic without a link as unprotected, so the demo feeds one only on request.
enum class FedFiles : std::uint8_t { kAll, kReplicated };

using FeedShares = std::map<std::string, std::vector<LogFile>>;  // by cluster

// The files go to the local clusters in turn. With kReplicated, a cluster gets only the topics that
// one of its own links or backups selects.
[[nodiscard]] FeedShares share_log_files(
    const Topology& topology, const std::vector<LogFile>& files, FedFiles which
);

// cluster -> topic -> what was written.
using FeedReport = std::map<std::string, std::map<std::string, FedTopic>>;

[[nodiscard]] runtime::Task<Result<FeedReport>> feed_clusters(
    runtime::World& world,
    const Topology& topology,
    FeedShares shares,
    ProgressSink& progress,
    Instant deadline
);

// The clusters that only send: sources of links that are nobody's target.
[[nodiscard]] std::vector<std::string> local_clusters(const Topology& topology);

}  // namespace sealane::topology
