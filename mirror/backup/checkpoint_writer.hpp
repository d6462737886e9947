#pragma once
// CheckpointWriter: adds the checkpoints that a generation lacks, also for manifests of earlier
// writers. It reads the manifests back from the store, so restore points never wait for it.

#include "common/backup/checkpoint_builder.hpp"
#include "common/runtime/task_group.hpp"

#include <deque>

namespace sealane::mirror {

class CheckpointWriter {
 public:
    // `tasks` ends a long run when it stops.
    CheckpointWriter(const runtime::TaskGroup& tasks, std::int64_t generation)
        : tasks_(tasks), generation_(generation) {}

    // `manifests` are stored. It makes no request if no checkpoint is due. After an error, the next
    // call resumes.
    [[nodiscard]] runtime::Task<Status> catch_up(backup::Archive& archive, std::int64_t manifests);

 private:
    [[nodiscard]] runtime::Task<Status> write_pending(backup::Archive& archive);

    const runtime::TaskGroup& tasks_;
    std::int64_t generation_;
    backup::CheckpointBuilder builder_;
    std::deque<backup::CheckpointBuilder::Built> pending_;
};

}  // namespace sealane::mirror
