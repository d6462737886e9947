#include "mirror/backup/checkpoint_writer.hpp"

#include "common/backup/checkpoint_walk.hpp"

#include <algorithm>
#include <iterator>

namespace sealane::mirror {

using runtime::Task;

Task<Status> CheckpointWriter::write_pending(backup::Archive& archive) {
    for (; !pending_.empty(); pending_.pop_front()) {
        const backup::CheckpointBuilder::Built& built = pending_.front();
        SEALANE_CO_CHECK(
            co_await archive.write_checkpoint(generation_, built.range, built.checkpoint)
        );
    }
    co_return Status{};
}

Task<Status> CheckpointWriter::catch_up(backup::Archive& archive, std::int64_t manifests) {
    SEALANE_CO_CHECK(co_await write_pending(archive));
    const std::int64_t end = manifests - manifests % backup::kCheckpointParts;
    if (builder_.next() >= end) co_return Status{};
    backup::Generation due;
    due.number = generation_;
    // A writer that is behind needs the listing, which has checkpoints and hidden versions.
    if (end - builder_.next() > backup::kCheckpointParts) {
        SEALANE_CO_TRY(due, co_await archive.list_generation(generation_));
        due.versions.erase(due.versions.lower_bound(end), due.versions.end());
    } else {
        for (std::int64_t number = builder_.next(); number < end; ++number)
            due.versions.try_emplace(number);
    }
    const auto take = [this](backup::ManifestRange range, const backup::Checkpoint& stored) {
        if (!builder_.is_continued_by(range.first, stored.previous)) return false;
        std::ranges::move(builder_.add(range, stored), std::back_inserter(pending_));
        return true;
    };
    const auto visit = [&](const backup::ChainedManifest& next) -> Task<Result<bool>> {
        if (tasks_.stopping()) co_return fail(Error::stopped());
        if (!builder_.is_continued_by(next.number, next.manifest.previous))
            co_return fail(backup::broken_chain_at(generation_, next.number));
        std::ranges::move(builder_.add(next), std::back_inserter(pending_));
        SEALANE_CO_CHECK(co_await write_pending(archive));
        co_return true;
    };
    SEALANE_CO_CHECK(
        co_await backup::walk_with_checkpoints(archive, due, builder_.next(), take, visit)
    );
    if (builder_.next() < end)
        co_return fail(
            ErrorCode::kCorrupt, backup::manifest_key(generation_, builder_.next()) + " is missing"
        );
    co_return co_await write_pending(archive);
}

}  // namespace sealane::mirror
