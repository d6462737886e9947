#include "broker/log/journal/journal.hpp"

#include "common/base/mutants.hpp"
#include "common/runtime/on_shard.hpp"
#include "common/runtime/urgent_syncs.hpp"

namespace sealane::broker {

using runtime::Task;

void JournalGeneration::release_below(Offset synced) {
    std::erase_if(holds_, [synced](const auto& hold) { return hold.second <= synced; });
}

Journal::Journal(runtime::World& world, DiskSpace& disk, JournalConfig config)
    : world_(world),
      max_logs_(config.max_logs),
      files_(world, disk, std::move(config)),
      tasks_(world),
      has_block_(world.waits()),
      unsynced_of_shard_(world.shard_count()),
      has_unsynced_(world.waits()) {}

void Journal::start() {
    files_.start();
    tasks_.on_stop([this] {
        has_block_.notify_all();
        has_unsynced_.notify_all();
    });
    tasks_.spawn([this] { return keep_writing(); });
    tasks_.spawn_on(runtime::kFirstShard, [this] { return keep_writing_back(); });
}

bool Journal::has_room(runtime::ShardId owner, std::size_t bytes) {
    if (bytes >= kSmallestBypassedAppend) return false;
    const std::lock_guard guard(mutex_);
    return unsynced_of_shard_[owner] < max_logs_ && find_file_for(bytes);
}

bool Journal::find_file_for(std::size_t bytes) {
    if (current_ && next_block_at_ + JournalBlockWriter::size_of(bytes) <= current_->size)
        return true;
    current_.reset();
    current_ = files_.take();
    next_block_at_ = 0;
    return current_ != nullptr;
}

Journal::Block* Journal::block_for(std::size_t bytes) {
    if (!waiting_.empty() && waiting_.back().file == current_) {
        Block& last = waiting_.back();
        const std::size_t size = last.writer.size_with(bytes);
        if (size <= kLargestJournalBlock && last.at + size <= current_->size) return &last;
    }
    if (!find_file_for(bytes)) return nullptr;
    has_block_.notify_all();
    return &waiting_.emplace_back(current_, next_block_at_);
}

bool Journal::add(
    const std::shared_ptr<JournalGeneration>& generation,
    const SegmentPlace& place,
    std::span<const BufferSlice> bytes,
    Offset end
) {
    std::size_t size = 0;
    for (const BufferSlice& slice : bytes) size += slice.size();
    if (size >= kSmallestBypassedAppend) return false;
    const runtime::ShardId owner = generation->owner_;
    const std::lock_guard guard(mutex_);
    const bool has_descriptor =
        generation->awaits_write_back_ || unsynced_of_shard_[owner] < max_logs_;
    Block* const block = has_descriptor ? block_for(size) : nullptr;
    ++(block == nullptr ? figures_.refused : figures_.appends);
    if (block == nullptr) return false;
    next_block_at_ = block->at + block->writer.size_with(size);
    block->writer.add(generation->id_, place, bytes);
    block->ends.emplace_back(WeakGeneration{generation, owner}, end);

    auto& holds = generation->holds_;
    if (holds.empty() || holds.back().first != current_) holds.emplace_back(current_, end);
    holds.back().second = end;
    if (!std::exchange(generation->awaits_write_back_, true)) {
        if (unsynced_.empty()) {
            last_write_back_ = world_.now();
            bytes_since_write_back_ = 0;
        }
        unsynced_.emplace_back(generation, owner);
        ++unsynced_of_shard_[owner];
        if (left_in_round_ == 0) has_unsynced_.notify_all();
    }
    return true;
}

std::expected<Journal::Block, Instant> Journal::take_block() {
    const std::lock_guard guard(mutex_);
    if (!waiting_.empty()) {
        Block block = std::move(waiting_.front());
        waiting_.pop_front();
        return block;
    }
    if (current_ && current_->expires > world_.now()) return std::unexpected(current_->expires);
    current_.reset();
    open_file_.reset();
    return std::unexpected(Instant::never());
}

Task<void> Journal::keep_writing() {
    const auto has_block = [this] {
        const std::lock_guard guard(mutex_);
        return !waiting_.empty();
    };
    while (!tasks_.stopping()) {
        auto block = take_block();
        if (!block) {
            (void)co_await has_block_.wait_unless(has_block, block.error());
            continue;
        }
        const Instant began = world_.now();
        // So the shards share this work, and a lone log needs no message.
        co_await world_.waits().move_to(block->ends.back().first.owner);
        if (const Status written = co_await write(*block); !written) {
            // Every log must know of the failure before it hears of a later block.
            co_await world_.waits().move_to(runtime::kEveryShard);
            waiting_.push_front(*std::move(block));
            fall_back(written.error());
            continue;
        }
        const Instant next = finish(*block, began);
        if (next > world_.now()) (void)co_await tasks_.sleep(next - world_.now());
    }
}

Instant Journal::finish(Block& block, Instant began) {
    std::unique_lock lock(mutex_);
    // Waiting gains nothing for a lone writer, or if the next block is full.
    const bool is_gathering = waiting_.empty() ? block.ends.size() > 1 : waiting_.size() == 1;
    std::vector<WeakGeneration> due;
    while (!unsynced_.empty() && bytes_since_write_back_ >= pace().bytes)
        due.push_back(take_next_unsynced());
    const Instant next = is_gathering ? began + journal_block_interval(unsynced_.size()) : began;
    lock.unlock();
    std::map<runtime::ShardId, Ends> by_owner;
    for (auto& entry : block.ends) {
        Ends& ends = by_owner[entry.first.owner];
        ends.push_back(std::move(entry));
    }
    for (auto& [owner, ends] : by_owner) {
        runtime::tell_shard(world_, owner, [journaled = std::move(ends)] {
            for (const auto& [weak, end] : journaled)
                if (const auto generation = weak.pointer.lock()) generation->on_journaled(end);
        });
    }
    for (const WeakGeneration& weak : due) ask_for_write_back(weak);
    return next;
}

Task<Status> Journal::write(Block& block) {
    const std::string& path = block.file->path;
    if (block.at == 0) {
        open_file_.reset();
        SEALANE_CO_TRY(
            open_file_, co_await world_.files().open(path, runtime::OpenMode::kReadWrite)
        );
        runtime::make_syncs_urgent(*open_file_);
    }
    BufferSlice bytes = std::move(block.writer).finish();
    SEALANE_ASSERT(block.at + bytes.size() <= block.file->size);
    {
        const std::lock_guard guard(mutex_);
        bytes_since_write_back_ += bytes.size();
    }
    SEALANE_CO_CHECK(co_await open_file_->write_at(block.at, std::move(bytes)));
    ++figures_.syncs;
    const Status synced = co_await open_file_->sync();
    if (!SEALANE_MUTANT("failed-journal-sync-counts")) SEALANE_CO_CHECK(synced);
    if (open_file_->stamp().is_deleted)
        co_return fail(ErrorCode::kNotFound, path + " was deleted while the broker ran");
    co_return Status{};
}

// The segments have every record, and report their own errors. If the whole disk has failed, their
// syncs take the logs offline.
void Journal::fall_back(const Error& cause) {
    SEALANE_ASSERT(runtime::holds_shard(runtime::kEveryShard));
    ++figures_.failures;
    world_.log("log").warning(
        "a journal write has failed; logs sync their own segments until a new journal file works",
        {{"cause", cause}}
    );
    files_.give_up();
    current_.reset();
    open_file_.reset();
    std::deque<WeakGeneration> affected = std::exchange(unsynced_, {});
    std::ranges::fill(unsynced_of_shard_, 0);
    logs_in_round_ = left_in_round_ = 0;
    for (const Block& block : std::exchange(waiting_, {}))
        for (const auto& [weak, end] : block.ends) affected.push_back(weak);
    for (const WeakGeneration& weak : affected) {
        const auto generation = weak.pointer.lock();
        if (!generation) continue;
        generation->awaits_write_back_ = false;
        generation->on_journal_failure();
    }
}

// A round keeps its pace when the traffic stops and the queue shrinks.
WriteBackPace Journal::pace() const {
    return write_back_pace(std::max(logs_in_round_, unsynced_.size()), files_.limit());
}

Instant Journal::write_back_due() {
    const std::lock_guard guard(mutex_);
    return unsynced_.empty() ? Instant::never() : last_write_back_ + pace().time;
}

Task<void> Journal::keep_writing_back() {
    while (!tasks_.stopping()) {
        if (const Instant due = write_back_due(); due > world_.now()) {
            const auto is_earlier = [this, due] { return write_back_due() < due; };
            (void)co_await has_unsynced_.wait_unless(is_earlier, due);
            continue;
        }
        std::unique_lock lock(mutex_);
        if (unsynced_.empty()) continue;
        const WeakGeneration next = take_next_unsynced();
        lock.unlock();
        ask_for_write_back(next);
    }
}

Journal::WeakGeneration Journal::take_next_unsynced() {
    const WriteBackPace step = pace();
    // A late timer does not lengthen the round, and a long pause does not cause a burst.
    constexpr Duration kLongestCatchUp = 20ms;
    const Instant now = world_.now();
    last_write_back_ = std::clamp(last_write_back_ + step.time, now + -kLongestCatchUp, now);
    bytes_since_write_back_ -= std::min(bytes_since_write_back_, step.bytes);
    if (left_in_round_ == 0) logs_in_round_ = left_in_round_ = unsynced_.size();
    if (--left_in_round_ == 0) logs_in_round_ = 0;
    WeakGeneration next = std::move(unsynced_.front());
    unsynced_.pop_front();
    --unsynced_of_shard_[next.owner];
    return next;
}

// The sync also covers the entries that the log adds until this message arrives.
void Journal::ask_for_write_back(const WeakGeneration& weak) {
    runtime::tell_shard(world_, weak.owner, [pointer = weak.pointer] {
        const auto generation = pointer.lock();
        if (!generation) return;
        generation->awaits_write_back_ = false;
        generation->on_write_back();
    });
}

void Journal::collect(runtime::MetricSink& sink) const {
    const auto counter = [&sink](std::string_view name, std::string_view help, std::uint64_t n) {
        sink.counter(name, help, static_cast<double>(n));
    };
    const auto bytes = static_cast<double>(files_.bytes());
    sink.gauge("sealane_journal_bytes", "Size of the journal's files.", bytes);
    counter("sealane_journal_appends_total", "Appends written to the journal.", figures_.appends);
    counter("sealane_journal_syncs_total", "Syncs of the journal.", figures_.syncs);
    counter(
        "sealane_journal_refused_total",
        "Small appends for which the journal had no room.",
        figures_.refused
    );
    counter("sealane_journal_failures_total", "Failed journal writes.", figures_.failures);
}

}  // namespace sealane::broker
