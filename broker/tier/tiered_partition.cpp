// Which commit a replica goes by, and opening its catalogue.

#include "broker/tier/tiered_partition.hpp"

#include "common/base/text.hpp"

namespace sealane::broker {

using runtime::Task;

TieredPartition::TieredPartition(
    TierContext& context, const PartitionPtr& partition, std::string_view cluster_id
)
    : context_(context),
      partition_(*partition),
      owner_(partition),
      folder_(cluster_id, partition->topic_id(), partition->id().partition),
      log_lines_(context.world.log("broker.tier")),
      inventory_ended_(context.world.waits()),
      windows_(
          context.world,
          context.memory,
          context.tasks,
          {.download = std::bind_front(&TieredPartition::download, this),
           .spawn = std::bind_front(&TieredPartition::spawn, this),
           .wake_fetches = [this] { partition_.visible_changes().tell(); }}
      ) {
    const auto saved = kafka::decode<TierCommit>(BufferSlice::copy_of(log().tier_commit()), 0);
    if (saved) adopt(*saved);
}

void TieredPartition::on_stored(const TierCommit& commit) {
    stored_ = commit;
    // After a loss of metadata, another leader may have continued from an earlier generation.
    const bool supersedes =
        commit.catalogue.created_ms > commit_.catalogue.created_ms && commit.end >= local_start();
    if (commit.generation >= commit_.generation || supersedes) adopt(commit);
}

void TieredPartition::adopt(const TierCommit& commit) {
    if (commit.end < commit_.end || !commit.has_segments()) windows_.clear();
    commit_ = commit;
    if (partition_.closed()) return;
    log().note_tier_start(commit.start);
    if (commit.has_segments())
        std::erase_if(uncommitted_, [&](const UploadedSegment& one) {
            return one.segment.end <= commit.end;
        });
}

TierExtent TieredPartition::extent() const {
    return commit_.has_segments() ? TierExtent{commit_.end, commit_.bytes} : TierExtent{};
}

void TieredPartition::spawn(std::function<Task<void>()> body) {
    context_.tasks.spawn_on(partition_.owner(), [kept = owner_.lock(), body = std::move(body)] {
        return body();
    });
}

Status TieredPartition::check_open() const {
    if (partition_.closed()) return fail(ErrorCode::kNotLeaderOrFollower);
    return {};
}

TieredLog TieredPartition::log_of(CataloguePtr catalogue) {
    return {context_.world, context_.store, folder_, std::move(catalogue), troubles_.damage};
}

Task<Result<TieredLog>> TieredPartition::open(TierCommit commit) {
    if (!commit.has_segments()) co_return log_of(std::make_shared<Catalogue>());
    auto catalogue = co_await context_.store.catalogue(folder_, commit.catalogue);
    SEALANE_CO_CHECK(check_open());
    if (catalogue) co_return log_of(*std::move(catalogue));
    if (catalogue.error().code() == ErrorCode::kCorrupt)
        note_missing_catalogue(commit, catalogue.error());
    co_return fail(ErrorCode::kKafkaStorageError, catalogue.error().detail());
}

// probe() finds out whether the store has other objects.
void TieredPartition::note_missing_catalogue(const TierCommit& commit, const Error& cause) {
    if (!troubles_.damage || troubles_.damage->offsets.to != commit.end)
        troubles_.damage =
            TierDamage{{commit.start, commit.end}, cause, TierDamage::Lost::kEverything};
}

Error TieredPartition::note_gap(Offset needed_end) {
    const Offset from = commit_.has_segments() ? std::max(commit_.end, partition_.log_start())
                                               : partition_.log_start();
    const Error gap(
        ErrorCode::kKafkaStorageError, "neither the disk nor the tier's catalogue has them"
    );
    troubles_.damage = TierDamage{{from, needed_end}, gap, TierDamage::Lost::kEntries};
    return gap;
}

Task<Result<TieredLog>> TieredPartition::open_up_to(Offset needed_end) {
    if (!commit_.has_segments() || commit_.end < needed_end)
        co_return fail(note_gap(std::max(needed_end, local_start())));
    co_return co_await open(commit_);
}

}  // namespace sealane::broker
