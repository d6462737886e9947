#include "broker/api/fetch_collection.hpp"

#include "broker/api/own_clients.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

// To be answered at once, and told whatever else is the same.
bool must_tell(const FetchCollection::PartitionData& data) {
    return data.error_code != ErrorCode::kNone || data.diverging_epoch.end_offset != kNoOffset ||
           data.preferred_read_replica != kNoBroker;
}

}  // namespace

Task<void> FetchCollection::read(std::span<const FetchTarget> targets, std::size_t limit) {
    entries_.resize(targets.size());
    bytes_ = 0;
    first_download_ = SIZE_MAX;
    is_urgent_ = false;
    lacks_memory_ = false;
    for (std::size_t i = 0; i < targets.size(); ++i) {
        const auto owner = owner_of(services_, targets[i].topic, targets[i].partition);
        entries_[i].data.reset();
        if (owner) {
            entries_[i].owner = *owner;
            continue;
        }
        // An unknown topic ID is refused before anything suspends, so it need not pause the broker.
        entries_[i].data = co_await reader_.read(targets[i], reader_.find(targets[i]), 0, false);
        note(entries_[i], targets[i], kNoOffset);
    }
    runtime::WaitQueue& waits = services_.world.waits();
    const runtime::ShardId home = runtime::this_shard();
    for (std::size_t i = 0; i < targets.size(); ++i) {
        if (entries_[i].data) continue;
        if (!waits.is_on(entries_[i].owner)) co_await waits.move_to(entries_[i].owner);
        co_await read_shard(targets, i, limit);
    }
    if (!waits.is_on(home)) co_await waits.move_to(home);
}

// A client rotates its partitions, and relies on the first one with records being served, even with
// a batch above the limits. So a target overtakes those of other shards only if it has nothing new,
// or if that first one has been served.
Task<void> FetchCollection::read_shard(
    std::span<const FetchTarget> targets, std::size_t first, std::size_t limit
) {
    // Consumers that do not read must not slow down replicas, links or backups.
    const bool is_limited = !reader_.by_replica() && !is_trusted_mirror(*reader_.asker().context);
    bool overtakes = false;
    for (std::size_t i = first; i < targets.size(); ++i) {
        Entry& entry = entries_[i];
        if (entry.data) continue;
        if (entry.owner != entries_[first].owner) {
            overtakes = true;
            continue;
        }
        const FetchTarget& target = targets[i];
        auto found = reader_.find(target);
        const Offset end = found ? (*found)->log_end() : kNoOffset;
        if (found) entry.data = reader_.nothing_new(target, *found);
        if (!entry.data) {
            const bool is_early = overtakes && bytes_ == 0;
            if (is_early && found && reader_.has_records(target, **found)) co_return;
            std::size_t left = limit - std::min(limit, bytes_);
            std::optional<ResponseMemory::Reservation> while_reading;
            if (is_limited && found && reader_.has_records(target, **found)) {
                const std::size_t wanted =
                    std::min(left, static_cast<std::size_t>(std::max(target.max_bytes, 0)));
                left = std::min(wanted, memory_.allowance(bytes_));
                lacks_memory_ |= left < wanted;
                while_reading.emplace(memory_, left);
            }
            entry.data = co_await reader_.read(target, std::move(found), left, bytes_ == 0);
            if (is_limited) entry.data->records = memory_.charge(*std::move(entry.data->records));
        }
        note(entry, target, end);
    }
}

void FetchCollection::note(Entry& entry, const FetchTarget& target, Offset end_before) {
    const PartitionData& data = *entry.data;
    bytes_ += data.records->size();
    // Records from the tier are not kept for a second read of the same fetch.
    const bool is_downloaded =
        reader_.source() == ReadResult::Source::kTier && !data.records->empty();
    if (must_tell(data) || is_downloaded) is_urgent_ = true;
    entry.awaits_download = reader_.source() == ReadResult::Source::kRunningDownload;
    if (entry.awaits_download)
        first_download_ =
            std::min(first_download_, static_cast<std::size_t>(&entry - entries_.data()));
    const bool is_first_read = entry.partition != reader_.partition();
    entry.partition = reader_.partition();
    entry.next = reader_.next_offset();
    entry.has_all = reader_.has_all(target);
    entry.changes.reset();
    if (entry.partition == nullptr) return;
    const Partition& partition = *entry.partition;
    const FetchAsker& asker = reader_.asker();
    const bool has_grown = partition.log_end() != end_before;
    const bool is_current = !has_grown && data.high_watermark == asker.high_watermark(partition) &&
                            data.last_stable_offset == asker.last_stable(partition) &&
                            data.log_start_offset == partition.log_start();
    if (is_current) entry.changes = feed_of(entry).changes();
    entry.role = partition.role();
    entry.epoch = partition.leader_epoch();
    entry.has_hidden_bytes =
        !reader_.by_replica() && visible_end(partition, asker) != partition.log_end();
    if (is_first_read || !entry.has_hidden_bytes) entry.appended = partition.appended_bytes();
}

ChangeFeed& FetchCollection::feed_of(const Entry& entry) const {
    return reader_.by_replica() ? entry.partition->end_changes()
                                : entry.partition->visible_changes();
}

void FetchCollection::keep(std::size_t targets) {
    if (targets < entries_.size()) entries_.resize(targets);
}

FetchCollection::Changes FetchCollection::watch(std::span<FetchWatcher> watchers) const {
    Changes found;
    for (std::size_t i = 0; i < entries_.size(); ++i) {
        const Entry& entry = entries_[i];
        const Partition& partition = *entry.partition;
        ChangeFeed& feed = feed_of(entry);
        std::uint64_t changes = 0;
        ChangeWatchers* next = nullptr;
        while (next == nullptr) next = feed.unless_changed(changes = feed.changes());
        next->add(watchers[i]);
        if (changes == entry.changes) continue;
        found.any = true;
        found.need_read |= !entry.changes || partition.role() != entry.role ||
                           partition.leader_epoch() != entry.epoch;
        found.need_read |= entry.awaits_download || (entry.has_hidden_bytes && bytes_ == 0);
        found.appended += partition.appended_bytes() - entry.appended;
    }
    return found;
}

std::vector<TargetNews> FetchCollection::news() const {
    std::vector<TargetNews> all;
    all.reserve(entries_.size());
    for (const Entry& entry : entries_) {
        const PartitionData& data = *entry.data;
        const bool may_rest = entry.has_all && entry.changes;
        all.push_back(TargetNews{
            .has_records = !data.records->empty(),
            .must_tell = must_tell(data),
            .high_watermark = data.high_watermark,
            .log_start = data.log_start_offset,
            .next_offset = entry.next,
            .next_change = may_rest ? feed_of(entry).unless_changed(*entry.changes) : nullptr,
        });
    }
    return all;
}

FetchCollection::PartitionData FetchCollection::take(std::size_t target) {
    Entry& entry = entries_[target];
    const std::size_t size = entry.data->records->size();
    if (!reader_.by_replica() && size > 0) entry.partition->note_sent(size);
    return *std::move(entry.data);
}

}  // namespace sealane::broker
