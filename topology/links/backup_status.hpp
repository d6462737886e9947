#pragma once
// The status of backup links. Their mirrors report it, so it needs no access to the stores.

#include "topology/links/mirror_word.hpp"

#include <string>
#include <vector>

namespace sealane::topology {

// From the /status page of the link's mirror, which is at `address`. The lag is the age of the
// newest restore point.
[[nodiscard]] LinkStatus backup_link_status(
    const Topology& topology,
    const BackupLink& link,
    const std::string& address,
    const std::optional<boost::json::value>& page
);
// Appends the status of the backup link named `only`, or of all if that is empty.
[[nodiscard]] runtime::Task<void> add_backup_links(
    ClusterPool& pool, std::vector<LinkStatus>& all, Instant deadline, std::string only = {}
);
// For lists that show all kinds of links together.
[[nodiscard]] Link shown_as_link(const BackupLink& backup);

}  // namespace sealane::topology
