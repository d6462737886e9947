#pragma once
// What a link's target knows about a source that is behind NAT or intermittent.

#include "topology/links/part_reader.hpp"

namespace sealane::topology {

// Returns nothing if the source has never reported.
[[nodiscard]] runtime::Task<Result<std::optional<RemoteSiteFacts>>> read_remote_source(
    PartRequest request
);

}  // namespace sealane::topology
