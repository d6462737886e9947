#pragma once
// SharePartition: the shell around one ShareWindow, on the shard that owns the partition at its
// leader. One task claims the stored snapshot, ends expired locks, and stores every change.
//
//   loading --> open --> closed
//
// It closes for good when the leadership ends, the log is truncated, the coordinator fences its
// claim, or it has been idle for long. The next fetch then creates another one.

#include "broker/api/fetch_read.hpp"
#include "broker/config/per_group_settings.hpp"
#include "broker/queues/share_window.hpp"
#include "broker/queues/state_channel.hpp"
#include "common/runtime/turn_lock.hpp"

namespace sealane::broker::queues {

// What one fetch has acquired in one partition.
struct AcquiredRecords {
    BufferChain batches;
    std::vector<Delivery> deliveries;
    Offset next_offset = kNoOffset;  // after the last batch that was read
    bool has_more = false;           // the fetch should come again without waiting for a change
};

class SharePartition {
 public:
    // What the share partitions of one shard have in common. It outlives their tasks.
    struct Shard {
        explicit Shard(Services& all) : services(all), channel(all) {}
        Services& services;
        StateChannel channel;
        WindowTally tally;
        std::size_t unloaded = 0;  // those that are loading, or were refused
    };
    SharePartition(
        Shard& shard, GroupName group, PartitionPtr partition, const ShareSettings& settings
    );

    // Returns when it is closed. After a refusal it stays for a moment, so that fetches report it.
    [[nodiscard]] runtime::Task<void> run();
    void close(Error cause);
    // Whether it is closed, and the next fetch should replace it.
    [[nodiscard]] bool is_outdated();

    struct Fetch {
        FetchReader& reader;
        const ShareSettings& settings;
        Demand& demand;
        // When the partition was added to the session. The group may have been reset before that,
        // so the member gets nothing until the coordinator has confirmed the claim since.
        Instant joined;
    };
    [[nodiscard]] runtime::Task<Status> acquire(Fetch fetch, AcquiredRecords& into);
    // Returns the version of the window that has the acknowledgements.
    [[nodiscard]] Result<std::int64_t> acknowledge(
        Holder holder, std::span<const Acknowledgement> all
    );
    // It fails with kRequestTimedOut or kNotLeaderOrFollower. The version may then still be stored.
    [[nodiscard]] runtime::Task<Status> await_stored(std::int64_t version, Instant deadline);
    void release(Holder holder);

    // It changes when records may have become available that the log had before.
    [[nodiscard]] ChangeFeed& openings() { return openings_; }

 private:
    [[nodiscard]] runtime::Task<Status> load();
    [[nodiscard]] runtime::Task<Result<Offset>> first_start_offset(ShareReset reset);
    [[nodiscard]] runtime::Task<Status> serve();
    [[nodiscard]] runtime::Task<Status> store();
    [[nodiscard]] StateChannel::Write claim_request() const;
    [[nodiscard]] Status check() const;
    // Returns whether another read may bring more.
    [[nodiscard]] runtime::Task<Result<bool>> read_once(Fetch fetch, AcquiredRecords& into);
    [[nodiscard]] runtime::Task<Result<std::vector<LogBatch>>> classify(
        const std::vector<kafka::RecordBatch>& batches, bool has_aborted
    );
    void catch_up();
    void after_change();

    Shard& shard_;
    Services& services_ = shard_.services;
    GroupName group_;
    PartitionPtr partition_;
    std::uint64_t reign_ = partition_->reign();
    Offset end_at_first_fetch_ = partition_->readable_end();
    ShareSettings settings_;
    Uuid claim_ = services_.world.random_uuid();

    std::optional<ShareWindow> window_;  // empty while it is loading
    std::optional<Error> closed_by_;
    EpochStart last_epoch_{kNoLeaderEpoch, kNoOffset};  // as in kafka::ShareSnapshot
    std::optional<Offset> announced_;  // the window's next offset after the last change
    std::int64_t stored_version_ = 0;
    std::optional<Instant> confirmed_at_;  // when the last successful write was sent
    std::optional<Instant> confirmation_wanted_;
    Instant used_at_ = services_.world.now();
    Instant wake_at_;
    std::size_t bytes_per_offset_ = 0;  // in the last read
    runtime::TurnLock reading_{services_.world.waits()};
    runtime::Event work_{services_.world.waits()};
    runtime::Event stored_{services_.world.waits()};
    ChangeFeed openings_{services_.world};
};

}  // namespace sealane::broker::queues
