#pragma once
// Prepares the metadata log of a starting node. A log or snapshot that is damaged, gone or in
// conflict with the leader's is set aside, and the quorum then fetches it from the other voters.

#include "broker/log/directory/log_directory.hpp"
#include "broker/quorum/quorum.hpp"

namespace sealane::broker {

// kCorrupt: the metadata is damaged, and the configuration names no other voter.
[[nodiscard]] runtime::Task<Result<PartitionLog*>> open_metadata_log(
    runtime::World& world, LogDirectory& directory, std::string log_dir, quorum::QuorumConfig config
);

}  // namespace sealane::broker
