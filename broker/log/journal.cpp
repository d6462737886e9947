#include "broker/log/journal.hpp"

#include "common/base/mutants.hpp"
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
      has_unsynced_(world.waits()) {}

void Journal::start() {
    files_.start();
    tasks_.on_stop([this] {
        has_block_.notify_all();
        has_unsynced_.notify_all();
    });
    tasks_.spawn([this] { return keep_writing(); });
    tasks_.spawn([this] { return keep_writing_back(); });
}

bool Journal::has_room(std::size_t bytes) {
    return bytes < kSmallestBypassedAppend && unsynced_.size() < max_logs_ && find_file_for(bytes);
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
    const bool has_descriptor = generation->awaits_write_back_ || unsynced_.size() < max_logs_;
    Block* const block = has_descriptor ? block_for(size) : nullptr;
    ++(block == nullptr ? figures_.refused : figures_.appends);
    if (block == nullptr) return false;
    next_block_at_ = block->at + block->writer.size_with(size);
    block->writer.add(generation->id_, place, bytes);
    block->ends.emplace_back(generation, end);

    auto& holds = generation->holds_;
    if (holds.empty() || holds.back().first != current_) holds.emplace_back(current_, end);
    holds.back().second = end;
    if (!std::exchange(generation->awaits_write_back_, true)) {
        if (unsynced_.empty()) {
            last_write_back_ = world_.now();
            bytes_since_write_back_ = 0;
        }
        unsynced_.emplace_back(generation);
        if (left_in_round_ == 0) has_unsynced_.notify_all();
    }
    return true;
}

Task<void> Journal::keep_writing() {
    while (!tasks_.stopping()) {
        if (waiting_.empty()) {
            if (!current_ || current_->expires <= world_.now()) {
                current_.reset();
                open_file_.reset();
            }
            (void)co_await has_block_.wait_until(current_ ? current_->expires : Instant::never());
            continue;
        }
        const Instant began = world_.now();
        Block block = std::move(waiting_.front());
        waiting_.pop_front();
        if (const Status written = co_await write(block); !written) {
            waiting_.push_front(std::move(block));
            fall_back(written.error());
            continue;
        }
        // Waiting gains nothing for a lone writer, or if the next block is full.
        const bool is_gathering = waiting_.empty() ? block.ends.size() > 1 : waiting_.size() == 1;
        for (const auto& [weak, end] : block.ends)
            if (const auto generation = weak.lock()) generation->on_journaled(end);
        while (!unsynced_.empty() && bytes_since_write_back_ >= pace().bytes) write_back_next();
        const Instant next = began + journal_block_interval(unsynced_.size());
        if (is_gathering && next > world_.now()) (void)co_await tasks_.sleep(next - world_.now());
    }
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
    bytes_since_write_back_ += bytes.size();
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
    ++figures_.failures;
    world_.log("log").warning(
        "a journal write has failed; logs sync their own segments until a new journal file works",
        {{"cause", cause}}
    );
    files_.give_up();
    current_.reset();
    open_file_.reset();
    std::deque<WeakGeneration> affected = std::exchange(unsynced_, {});
    logs_in_round_ = left_in_round_ = 0;
    for (const Block& block : std::exchange(waiting_, {}))
        for (const auto& [weak, end] : block.ends) affected.push_back(weak);
    for (const WeakGeneration& weak : affected) {
        const auto generation = weak.lock();
        if (!generation) continue;
        generation->awaits_write_back_ = false;
        generation->on_journal_failure();
    }
}

// A round keeps its pace when the traffic stops and the queue shrinks.
WriteBackPace Journal::pace() const {
    return write_back_pace(std::max(logs_in_round_, unsynced_.size()), files_.limit());
}

Task<void> Journal::keep_writing_back() {
    while (!tasks_.stopping()) {
        const Instant due = unsynced_.empty() ? Instant::never() : last_write_back_ + pace().time;
        if (due <= world_.now()) {
            write_back_next();
        } else {
            (void)co_await has_unsynced_.wait_until(due);
        }
    }
}

void Journal::write_back_next() {
    const WriteBackPace step = pace();
    // A late timer does not lengthen the round, and a long pause does not cause a burst.
    constexpr Duration kLongestCatchUp = 20ms;
    const Instant now = world_.now();
    last_write_back_ = std::clamp(last_write_back_ + step.time, now + -kLongestCatchUp, now);
    bytes_since_write_back_ -= std::min(bytes_since_write_back_, step.bytes);
    if (left_in_round_ == 0) logs_in_round_ = left_in_round_ = unsynced_.size();
    if (--left_in_round_ == 0) logs_in_round_ = 0;
    const auto generation = unsynced_.front().lock();
    unsynced_.pop_front();
    if (!generation) return;
    generation->awaits_write_back_ = false;
    generation->on_write_back();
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
