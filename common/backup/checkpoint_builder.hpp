#pragma once
// CheckpointBuilder: follows a generation from its first manifest, and computes its checkpoints.
// They depend only on the manifests, so any process can write or check them. No I/O.

#include "common/backup/inventory.hpp"
#include "common/backup/topic_history.hpp"

namespace sealane::backup {

class CheckpointBuilder {
 public:
    struct Built {
        ManifestRange range;
        Checkpoint checkpoint;
    };

    // The number of the manifest that it expects.
    [[nodiscard]] std::int64_t next() const { return next_; }
    [[nodiscard]] bool is_continued_by(std::int64_t number, const BufferSlice& previous) const {
        return number == next_ && previous == digest_;
    }
    // The argument must continue the chain. Both return the checkpoints that it completes.
    [[nodiscard]] std::vector<Built> add(const ChainedManifest& next);
    [[nodiscard]] std::vector<Built> add(ManifestRange range, const Checkpoint& stored);

 private:
    // An unfinished checkpoint.
    struct Draft {
        RestorePoint before;
        Checkpoint sum;
        TopicHistory history;
        std::map<Uuid, std::vector<LogSpan>> logs;
        std::vector<PackMark> packs;
        int parts = 0;

        void add(const Checkpoint& part);
        [[nodiscard]] Checkpoint finish(const RestorePoint& point) const;
    };
    [[nodiscard]] std::vector<Built> add_part(std::int64_t manifests, const Checkpoint& part);

    std::int64_t next_ = 0;
    BufferSlice digest_;
    RestorePoint point_;
    std::array<Draft, kCheckpointSpans.size()> drafts_;
};

}  // namespace sealane::backup
