// Finding out whether the store still has what the catalogue names, before a reader needs it.

#include "broker/tier/tiered_partition.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr int kInventoriesInLifetime = 4;
constexpr Duration kLongestInventoryPause = 6h;
// An inventory stays valid for so many times its duration. So frequent requests do not keep a large
// partition's listing running, and those for a small one get a new result.
constexpr int kInventoryValidity = 10;
constexpr Duration kLongestInventoryValidity = 5min;
constexpr int kRoundsAfterFailedInventory = 6;

}  // namespace

Task<Status> TieredPartition::probe_catalogue(TierCommit commit) {
    const Status intact =
        co_await context_.store.probe(folder_.key_of(commit.catalogue, kCatalogueKind));
    if (intact || intact.error().code() != ErrorCode::kCorrupt) co_return intact;
    bool has_objects = false;
    const auto note_object = [&has_objects](const store::StoredObject&) { has_objects = true; };
    (void)co_await context_.store.for_each_current_object(folder_.prefix, note_object);
    const auto lost = has_objects ? TierDamage::Lost::kCatalogue : TierDamage::Lost::kEverything;
    if (commit == commit_)
        troubles_.damage = TierDamage{{commit.start, commit.end}, intact.error(), lost};
    co_return fail(ErrorCode::kKafkaStorageError, intact.error().detail());
}

Task<Status> TieredPartition::check_store() {
    SEALANE_CO_CHECK(check_open());
    const TierCommit commit = commit_;
    if (!commit.has_segments() || commit.end <= partition_.log_start()) co_return Status{};
    SEALANE_CO_CHECK(co_await probe_catalogue(commit));
    SEALANE_CO_TRY(const TieredLog tiered, co_await open(commit));
    co_return co_await tiered.take_inventory(partition_.log_start());
}

Task<Status> TieredPartition::take_inventory() {
    while (inventory_.is_running) (void)co_await inventory_ended_.wait_until(Instant::never());
    const Instant began = context_.world.now();
    if (began < inventory_.valid_until) co_return Status{};
    inventory_.is_running = true;
    const Status done = co_await check_store();
    const Instant now = context_.world.now();
    inventory_ = {.next = now + kRoundsAfterFailedInventory * context_.config.interval};
    if (done)
        inventory_ = {
            .valid_until =
                now + std::min(kInventoryValidity * (now - began), kLongestInventoryValidity),
            .next = now + std::min(
                              context_.config.unnamed_lifetime / kInventoriesInLifetime,
                              kLongestInventoryPause
                          ),
        };
    inventory_ended_.notify_all();
    co_return done;
}

bool TieredPartition::is_inventory_due() const {
    return partition_.leads() && !troubles_.damage && context_.world.now() >= inventory_.next;
}

Task<Status> TieredPartition::check_intact() {
    if (!has_lost_records()) SEALANE_CO_CHECK(co_await take_inventory());
    if (!has_lost_records()) co_return Status{};
    co_return fail(ErrorCode::kKafkaStorageError, troubles_.damage->cause.detail());
}

// An object may have been put back, or its offsets may have been given up.
Task<bool> TieredPartition::is_repaired(TierDamage known) {
    const TierCommit commit = commit_;
    const Offset from = std::max(known.offsets.from, partition_.log_start());
    if (from >= known.offsets.to || (!commit.has_segments() && !has_tiered_part())) co_return true;
    if (!commit.has_segments() || commit.end < std::min(known.offsets.to, local_start()))
        co_return false;
    if (!co_await probe_catalogue(commit)) co_return false;
    const auto tiered = co_await open(commit);
    if (!tiered) co_return false;
    const std::size_t index = tiered->catalogue().index_of(from);
    co_return index >= tiered->catalogue().segments.size() ||
        (co_await tiered->check_whole(tiered->catalogue().segments[index])).has_value();
}

Task<void> TieredPartition::probe() {
    if (partition_.closed()) co_return;
    if (const std::optional<TierDamage> known = troubles_.damage) {
        if (!co_await is_repaired(*known)) co_return;
        // The finding stays until no other segment is missing, or that one replaces it.
        inventory_.valid_until = {};
        if (co_await take_inventory() && troubles_.damage &&
            troubles_.damage->offsets.from == known->offsets.from)
            troubles_.damage.reset();
    } else if (const TierCommit commit = commit_;
               commit.has_segments() && commit.end > partition_.log_start()) {
        // The store notes it if the keys do not fit.
        if (co_await probe_catalogue(commit)) (void)co_await open(commit);
    }
}

}  // namespace sealane::broker
