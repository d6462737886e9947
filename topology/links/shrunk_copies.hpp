#pragma once
// A target can delete replicated records through a trim, or through settings that were wrong for a
// while. Neither its present settings nor the link's positions show that, so the logs are checked.
// A pair has checks of its own.

#include "topology/links/link_status.hpp"

namespace sealane::topology {

// Both return the cause, or an empty text if they find no loss.
[[nodiscard]] runtime::Task<Result<std::string>> find_trimmed_copy(
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    const LinkStatus& status,
    Instant deadline
);
// Reads up to about 8 MiB of the oldest records, which compaction removes first.
[[nodiscard]] runtime::Task<Result<std::string>> find_compacted_copy(
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    const LinkStatus& status,
    Instant deadline
);

// Records that these target topics have all their records, although they were compacted by mistake.
[[nodiscard]] runtime::Task<Status> note_verified_copies(
    client::ClusterClient& target, std::string link, std::set<std::string> topics, Instant deadline
);

}  // namespace sealane::topology
