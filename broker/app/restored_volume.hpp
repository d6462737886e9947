#pragma once
// A broker that starts from an old copy of its volume catches up from the other replicas. A
// partition that has none has lost whatever was written since, and health must say so. The same
// holds for its missing directory, if the checkpoint files that named it are gone too.

#include "broker/replication/partition_table.hpp"

namespace sealane::broker {

// `image` holds this process's registration.
[[nodiscard]] runtime::Task<void> note_restored_volume(
    PartitionTable& table, std::shared_ptr<const Image> image
);

}  // namespace sealane::broker
