#pragma once
// Reads a generation through its checkpoints. Where one is absent or unreadable, its parts are read
// instead, so a backup without any gives the same results.

#include "common/backup/archive.hpp"

namespace sealane::backup {

// Returns false to get the checkpoint's parts instead.
using CheckpointVisitor = std::function<bool(ManifestRange, const Checkpoint&)>;
// Like Archive::walk(), but it first offers each checkpoint whose manifests are all listed.
[[nodiscard]] runtime::Task<Status> walk_with_checkpoints(
    Archive& archive,
    const Generation& generation,
    std::int64_t first,
    CheckpointVisitor take,
    Archive::Visitor visit,
    Archive::OnDamage on_damage = nullptr
);

// Returns the generation with only those manifests up to `last` that may have a needed run, and
// with their successors, which hold their copies.
[[nodiscard]] runtime::Task<Result<Generation>> manifests_with_runs(
    Archive& archive,
    const Generation& generation,
    std::int64_t last,
    std::function<bool(const RunExtent&)> needs
);

}  // namespace sealane::backup
