#pragma once
// Reads and writes the progress of links at their target.

#include "common/client/producer.hpp"
#include "common/config/topic_naming.hpp"
#include "common/kafka/records/link_progress.hpp"

#include <map>
#include <set>

namespace sealane::client {

// Identifies which topics a link replicates under which names. A site that lacks a topic is
// complete only if its links would have replicated it. Patterns for internal topics do not count.
[[nodiscard]] std::int64_t selection_digest(
    const std::vector<std::string>& include,
    const std::vector<std::string>& exclude,
    const config::TopicNaming& naming
);

// By link. A link that has stored nothing has no routes. What was stored about a topic that has
// been deleted or recreated since is reset.
using StoredProgress = std::map<std::string, kafka::LinkProgress>;
[[nodiscard]] runtime::Task<Result<StoredProgress>> read_progress(
    ClusterClient& target, std::set<std::string> links, Instant deadline
);

[[nodiscard]] runtime::Task<Status> write_progress(
    ClusterClient& target,
    Producer& producer,
    std::string link,
    const kafka::LinkProgress& progress,
    Instant deadline
);

}  // namespace sealane::client
