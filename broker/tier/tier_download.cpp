#include "broker/tier/tier_download.hpp"

#include "broker/log/directory/log_directory.hpp"
#include "broker/log/repair/stored_batches.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "broker/tier/tiered_log.hpp"
#include "common/base/text.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr std::uint64_t kLargestTextOfLog = 64U << 10U;
constexpr std::size_t kDownloadedAtOnce = 8U << 20U;

struct TieredPart {
    TierFolder folder;
    TierCommit commit;
    OffsetRange offsets;
};

Task<Result<TieredPart>> read_tiered_part(
    runtime::FileSystem& files, const BrokerConfig& config, std::string directory
) {
    const auto read_text = [&files](std::string path) {
        return runtime::read_file(files, std::move(path), kLargestTextOfLog);
    };
    SEALANE_CO_TRY(const auto owner, co_await read_partition_metadata(files, directory));
    SEALANE_CO_TRY(const auto text, co_await read_text(concat(directory, "/", kBoundsFile)));
    const PartitionId partition = owner.partition.value_or(PartitionId(0));
    SEALANE_CO_TRY(const auto bounds, decode_log_bounds(text.text(), {owner.topic_id, partition}));
    if (!bounds.tier || bounds.log_start() >= bounds.local_start)
        co_return fail(ErrorCode::kBadConfig, directory + " has no records in a tier");
    SEALANE_CO_TRY(
        const auto commit, kafka::decode<TierCommit>(BufferSlice::copy_of(bounds.tier->commit), 0)
    );
    SEALANE_CO_TRY(const auto own, co_await read_text(concat(config.log_dir, "/", kIdentityFile)));
    SEALANE_CO_TRY(const DirectoryIdentity identity, decode_directory_identity(own.text()));
    co_return TieredPart{
        {identity.cluster_id.to_string(), owner.topic_id, partition},
        commit,
        {std::max(bounds.log_start(), commit.start), bounds.local_start}
    };
}

// The file gets its name when it is complete.
Task<Result<std::uint64_t>> download_range(
    runtime::FileSystem& files, const TieredLog& tiered, OffsetRange range, std::string path
) {
    const std::string temporary = path + ".tmp";
    SEALANE_CO_TRY(const auto file, co_await files.open(temporary, runtime::OpenMode::kCreate));
    SEALANE_CO_CHECK(co_await file->truncate(0));
    std::uint64_t size = 0;
    std::optional<TierPlace> place;
    for (Offset next = range.from; next < range.to;) {
        SEALANE_CO_TRY(
            const auto read, co_await tiered.read({next, kDownloadedAtOnce, range.to}, place)
        );
        if (read.next <= next) break;  // the disk has the rest
        SEALANE_CO_CHECK(co_await file->write_at(size, read.batches));
        size += read.batches.size();
        next = read.next;
        place = read.next_place;
    }
    SEALANE_CO_CHECK(co_await file->sync());
    SEALANE_CO_CHECK(co_await files.rename(temporary, path));
    co_return size;
}

Task<Result<std::uint64_t>> download_part(
    runtime::World& world, TierStore& store, TieredPart part, std::string directory
) {
    SEALANE_CO_CHECK(store.open());
    SEALANE_CO_TRY(auto catalogue, co_await store.catalogue(part.folder, part.commit.catalogue));
    if (catalogue->end() < part.offsets.to)
        co_return fail(
            ErrorCode::kCorrupt, "the tier ends before the first segment of " + directory
        );
    std::optional<TierDamage> damage;
    const TieredLog tiered(world, store, part.folder, catalogue, damage);
    std::uint64_t bytes = 0;
    for (const TieredSegment& one : catalogue->segments) {
        const OffsetRange range{
            std::max(one.from, part.offsets.from), std::min(one.end, part.offsets.to)
        };
        if (range.from >= range.to) continue;
        const std::string path = directory + "/" + segment_file_name(range.from, kLogSuffix);
        SEALANE_CO_TRY(
            const std::uint64_t size, co_await download_range(world.files(), tiered, range, path)
        );
        bytes += size;
    }
    // `sealane cluster read-set-aside` then no longer reports that records are missing.
    SEALANE_CO_CHECK(co_await runtime::write_file_atomically(
        world.files(), directory + "/tier-downloaded", BufferSlice()
    ));
    co_return bytes;
}

}  // namespace

Task<Result<std::uint64_t>> download_tier(
    runtime::World& world,
    const BrokerConfig& config,
    std::string directory,
    runtime::TaskGroup& tasks
) {
    SEALANE_CO_TRY(TieredPart part, co_await read_tiered_part(world.files(), config, directory));
    TierStore store(world, config.tier, tasks);
    const auto bytes = co_await download_part(world, store, std::move(part), std::move(directory));
    store.stop();
    co_return bytes;
}

}  // namespace sealane::broker
