#pragma once
// Journal: makes the small appends of all logs of a data directory durable with one sync. A log
// writes to its segment as always, and gives the journal a copy. The journal later asks one log
// after another to sync its segment, which frees the copies. README.md has the rules.

#include "broker/log/journal/journal_block.hpp"
#include "broker/log/journal/journal_files.hpp"
#include "common/runtime/turn_lock.hpp"

#include <deque>
#include <map>
#include <mutex>

namespace sealane::broker {

// A period in which a log only appends to its segments. The log owns it, and gets no calls after
// it has dropped it. The calls run on the log's shard, and must not suspend.
class JournalGeneration {
 public:
    JournalGeneration(Uuid id, runtime::ShardId owner) : id_(id), owner_(owner) {}
    virtual ~JournalGeneration() = default;

    // The segments are synced up to this offset, so the journal may reuse those entries' space.
    void release_below(Offset synced);
    [[nodiscard]] bool has_entries() const { return !holds_.empty(); }

 private:
    friend class Journal;
    // The entries up to this offset are durable. These calls can overtake each other.
    virtual void on_journaled(Offset end) = 0;
    // The log must sync its segments.
    virtual void on_write_back() = 0;
    // The same, and until then none of its entries so far counts.
    virtual void on_journal_failure() = 0;

    Uuid id_;
    runtime::ShardId owner_;
    std::vector<std::pair<JournalHold, Offset>> holds_;  // with the end of the last entry there
    bool awaits_write_back_ = false;
};

class Journal {
 public:
    Journal(runtime::World& world, DiskSpace& disk, JournalConfig config);

    // Copies what the last process has journaled into the segments of these logs. It fails only if
    // the journal cannot be read. If a log cannot be written, its entries are kept.
    [[nodiscard]] runtime::Task<Status> recover(
        std::vector<std::string> log_directories,
        const std::vector<runtime::DirectoryEntry>& data_directory
    );
    // The files that recover() expected and did not find.
    [[nodiscard]] const std::vector<std::string>& missing_files() const { return files_.missing(); }
    void start();
    // Removes the journal after all logs are closed. Fails if kept entries cannot be restored.
    [[nodiscard]] runtime::Task<Status> close();

    // Whether add() would accept an append of this size from a log without entries.
    [[nodiscard]] bool has_room(runtime::ShardId owner, std::size_t bytes);
    // Returns false if the append must become durable by a sync of its segment.
    [[nodiscard]] bool add(
        const std::shared_ptr<JournalGeneration>& generation,
        const SegmentPlace& place,
        std::span<const BufferSlice> bytes,
        Offset end
    );

    // Keeps the entries of a log that closes without having synced its segments.
    void keep(const std::string& log_directory, const JournalGeneration& generation);
    // Copies the kept entries of a closed log into its segments, and then forgets them.
    [[nodiscard]] runtime::Task<Status> restore(std::string log_directory);
    void forget(const std::string& log_directory) { kept_.erase(log_directory); }

    [[nodiscard]] std::uint64_t syncs() const { return figures_.syncs; }
    void collect(runtime::MetricSink& sink) const;

 private:
    // Only its owner may lock the pointer.
    struct WeakGeneration {
        std::weak_ptr<JournalGeneration> pointer;
        runtime::ShardId owner = runtime::kFirstShard;
    };
    using Ends = std::vector<std::pair<WeakGeneration, Offset>>;
    struct Block {
        JournalHold file;
        std::uint64_t at = 0;
        JournalBlockWriter writer = {};
        Ends ends = {};
    };
    struct Figures {
        std::uint64_t appends = 0;
        std::uint64_t refused = 0;
        std::uint64_t syncs = 0;
        std::uint64_t failures = 0;
    };

    [[nodiscard]] runtime::Task<void> keep_writing();
    // Without a block, it returns how long to wait for one.
    [[nodiscard]] std::expected<Block, Instant> take_block();
    [[nodiscard]] runtime::Task<Status> write(Block& block);
    // Returns the earliest time of the next block.
    [[nodiscard]] Instant finish(Block& block, Instant began);
    void fall_back(const Error& cause);
    [[nodiscard]] runtime::Task<void> keep_writing_back();
    [[nodiscard]] Instant write_back_due();
    void ask_for_write_back(const WeakGeneration& weak);
    // The caller of these holds the mutex.
    [[nodiscard]] bool find_file_for(std::size_t bytes);
    [[nodiscard]] Block* block_for(std::size_t bytes);
    [[nodiscard]] WriteBackPace pace() const;
    [[nodiscard]] WeakGeneration take_next_unsynced();

    runtime::World& world_;
    std::size_t max_logs_;
    JournalFiles files_;
    runtime::TaskGroup tasks_;

    // All shards add to the same block, because a journal for each would multiply the syncs.
    std::mutex mutex_;     // for the blocks, the write-back and their figures
    JournalHold current_;  // the file of the next block, or null
    std::uint64_t next_block_at_ = 0;
    std::deque<Block> waiting_;
    runtime::Event has_block_;
    std::unique_ptr<runtime::File> open_file_;

    std::deque<WeakGeneration> unsynced_;  // in the order of their first unsynced entries
    std::vector<std::size_t> unsynced_of_shard_;
    runtime::Event has_unsynced_;
    std::size_t logs_in_round_ = 0;
    std::size_t left_in_round_ = 0;
    Instant last_write_back_;
    std::uint64_t bytes_since_write_back_ = 0;

    std::map<std::string, std::vector<JournalHold>> kept_;
    runtime::TurnLock restore_turns_{world_.waits()};
    Figures figures_;
};

}  // namespace sealane::broker
