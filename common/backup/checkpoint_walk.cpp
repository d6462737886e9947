#include "common/backup/checkpoint_walk.hpp"

#include "common/runtime/at_once.hpp"

#include <ranges>

namespace sealane::backup {

using runtime::Task;

namespace {

// Empty if the parts must be read instead. A busy store is an error, because the parts would take
// many more requests.
Task<Result<std::optional<Checkpoint>>> usable_checkpoint(
    Archive& archive, const Generation& generation, ManifestRange range
) {
    if (!generation.checkpoints.contains(range)) co_return std::nullopt;
    auto read = co_await archive.read_checkpoint(generation, range);
    if (read) co_return *std::move(read);
    if (read.error().is_stopped() || store::is_transient_store_error(read.error().code()))
        co_return fail(read.error());
    co_return std::nullopt;
}

// The checkpoints that begin at `first` and whose manifests are all listed, the largest first.
std::vector<ManifestRange> checkpoints_at(const Generation& generation, std::int64_t first) {
    std::vector<ManifestRange> found;
    const auto& listed = generation.versions;
    for (const std::int64_t span : kCheckpointSpans | std::views::reverse)
        if (generation.checkpoints.contains({first, span}) &&
            std::distance(listed.lower_bound(first), listed.lower_bound(first + span)) == span)
            found.push_back({first, span});
    return found;
}

// Returns a bit for each part, as in LogSpan.
std::int64_t parts_with_runs(
    const Checkpoint& checkpoint, const std::function<bool(const RunExtent&)>& needs
) {
    std::int64_t parts = 0;
    for (const LogSpan& span : checkpoint.logs)
        if (needs({span.log, span.from, span.to})) parts |= span.parts;
    return parts;
}

}  // namespace

Task<Status> walk_with_checkpoints(
    Archive& archive,
    const Generation& generation,
    std::int64_t first,
    CheckpointVisitor take,
    Archive::Visitor visit,
    Archive::OnDamage on_damage
) {
    std::int64_t next = first;
    std::optional<BufferSlice> digest;  // of the manifest before `next`
    bool is_at_checkpoint = true;
    const auto until_checkpoint = [&](const ChainedManifest& one) -> Task<Result<bool>> {
        if (one.number == next && digest && one.manifest.previous != *digest)
            co_return fail(broken_chain_at(generation.number, one.number));
        next = one.number + 1;
        digest = one.digest;
        SEALANE_CO_TRY(const bool continues, co_await visit(one));
        is_at_checkpoint = continues && !checkpoints_at(generation, next).empty();
        co_return continues && !is_at_checkpoint;
    };
    while (is_at_checkpoint) {
        const std::int64_t begin = next;
        for (const ManifestRange range : checkpoints_at(generation, begin)) {
            SEALANE_CO_TRY(
                const auto found, co_await usable_checkpoint(archive, generation, range)
            );
            if (!found || (digest && found->previous != *digest) || !take(range, *found)) continue;
            next = range.end();
            digest = found->digest;
            break;
        }
        if (next > begin) continue;
        is_at_checkpoint = false;
        SEALANE_CO_CHECK(co_await archive.walk(generation, begin, until_checkpoint, on_damage));
    }
    co_return Status{};
}

Task<Result<Generation>> manifests_with_runs(
    Archive& archive,
    const Generation& generation,
    std::int64_t last,
    std::function<bool(const RunExtent&)> needs
) {
    Generation selected = generation;
    auto& kept = selected.versions;
    kept.erase(kept.upper_bound(last + 1), kept.end());
    Status all;
    const auto drop_unneeded_parts = [&](ManifestRange range) -> Task<void> {
        if (!all || kept.lower_bound(range.first) == kept.lower_bound(range.end())) co_return;
        const auto found = co_await usable_checkpoint(archive, generation, range);
        if (!found) all = fail(found.error());
        if (!found || !*found) co_return;
        const std::int64_t parts = parts_with_runs(**found, needs);
        const std::int64_t size = range.count / kCheckpointParts;
        for (std::int64_t i = 0; i < kCheckpointParts; ++i) {
            const ManifestRange part{range.first + i * size, size};
            if (((parts >> i) & 1) == 0)
                kept.erase(kept.lower_bound(part.first), kept.lower_bound(part.end()));
        }
    };
    for (const std::int64_t span : kCheckpointSpans | std::views::reverse) {
        std::vector<ManifestRange> ranges;
        for (const auto& [range, version] : generation.checkpoints)
            if (range.count == span) ranges.push_back(range);
        co_await runtime::for_each_at_once<ManifestRange>(
            archive.world(), std::move(ranges), drop_unneeded_parts
        );
    }
    SEALANE_CO_CHECK(all);
    // The successor of a missing manifest stays too, because that one may have been needed.
    std::map<std::int64_t, std::string> successors;
    std::int64_t expected = 0;
    for (const auto& [number, version] : generation.versions) {
        if (number != expected || kept.contains(number - 1)) successors.emplace(number, version);
        expected = number + 1;
    }
    kept.merge(successors);
    co_return selected;
}

}  // namespace sealane::backup
