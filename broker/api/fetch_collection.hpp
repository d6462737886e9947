#pragma once
// FetchCollection: what one fetch has read from its partitions, and whether they have changed
// since. It visits their shards one after another, so that the limit of the response holds for all
// of them.

#include "broker/api/fetch_read.hpp"
#include "broker/api/response_memory.hpp"

#include <span>
#include <vector>

namespace sealane::broker {

// Wakes a fetch that waits. It takes itself off its list when it goes.
class FetchWatcher final : public ChangeWatcher {
 public:
    void on_change() override { event->notify_all(); }
    runtime::Event* event = nullptr;
};

class FetchCollection {
 public:
    using PartitionData = kafka::FetchResponse::PartitionData;

    FetchCollection(Services& services, FetchReader& reader, ResponseMemory& memory)
        : services_(services), reader_(reader), memory_(memory) {}

    // Replaces what was read before. It returns on the caller's shard.
    [[nodiscard]] runtime::Task<void> read(std::span<const FetchTarget> targets, std::size_t limit);
    // Forgets the targets behind so many.
    void keep(std::size_t targets);

    [[nodiscard]] std::size_t bytes() const { return bytes_; }
    // Whether it must be sent at once. It has an error or a divergence, or it has records and the
    // broker lacks the memory to wait for more.
    [[nodiscard]] bool is_urgent() const { return is_urgent_ || (lacks_memory_ && bytes_ > 0); }
    // Whether it has no records yet, and some are on their way from the tier.
    [[nodiscard]] bool awaits_download() const {
        return bytes_ == 0 && first_download_ < entries_.size();
    }
    [[nodiscard]] std::vector<TargetNews> news() const;
    // For the response.
    [[nodiscard]] PartitionData take(std::size_t target);

    struct Changes {
        bool any = false;
        // The next read may fail, or find records that needed no new append.
        bool need_read = false;
        std::uint64_t appended = 0;  // the most that a new read can find in addition
    };
    // Returns the changes since the last read. `watchers` has one for each target, which hears of
    // the next change. Not if is_urgent().
    [[nodiscard]] Changes watch(std::span<FetchWatcher> watchers) const;

 private:
    struct Entry {
        runtime::ShardId owner = runtime::kFirstShard;
        std::optional<PartitionData> data;
        PartitionPtr partition;  // null if it was not found
        Offset next;             // after the records
        // The partition's count of changes; empty if one happened during the read.
        std::optional<std::uint64_t> changes;
        ReplicaRole role = ReplicaRole::kNone;
        LeaderEpoch epoch;
        // Its appended bytes at the first read, or at the last one that could see them all.
        std::uint64_t appended = 0;
        bool has_hidden_bytes = false;
        bool has_all = false;
        bool awaits_download = false;
    };

    // Reads the target `first`, and the later ones of its shard that need not wait for their turn.
    [[nodiscard]] runtime::Task<void> read_shard(
        std::span<const FetchTarget> targets, std::size_t first, std::size_t limit
    );
    void note(Entry& entry, const FetchTarget& target, Offset end_before);
    [[nodiscard]] ChangeFeed& feed_of(const Entry& entry) const;

    Services& services_;
    FetchReader& reader_;
    ResponseMemory& memory_;
    std::vector<Entry> entries_;  // one for each target, in the same order
    std::size_t bytes_ = 0;
    std::size_t first_download_ = SIZE_MAX;  // the first entry that awaits one
    bool is_urgent_ = false;
    bool lacks_memory_ = false;
};

}  // namespace sealane::broker
