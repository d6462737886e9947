// A log's use of the journal. An append becomes durable when its entry is, and when the segments
// are synced up to the last append that has no entry.

#include "broker/log/journal/journal.hpp"
#include "broker/log/journal/journal_marker.hpp"
#include "broker/log/log_inner.hpp"
#include "common/base/mutants.hpp"

namespace sealane::broker {

using runtime::Task;

class PartitionLog::Inner::Generation final : public JournalGeneration {
 public:
    Generation(Inner& log, Uuid id)
        : JournalGeneration(id, log.shared.owner),
          log_(log),
          marker_(log.path(journal_marker_name(id))) {}

 private:
    void on_journaled(Offset to) override {
        if (log_.offline) return;
        if (SEALANE_MUTANT("early-journal-release")) release_below(to);
        log_.journaled_end = std::max(log_.journaled_end, to);
        log_.advance_durable();
    }
    void on_write_back() override {
        log_.sync_journaled();
        log_.tasks.spawn([&log = log_, marker = marker_] { return end_if_unmarked(log, marker); });
    }
    void on_journal_failure() override {
        log_.note_bypass();
        log_.sync_journaled();
    }

    // Another program may delete the marker, for example because it is empty. No replay would
    // then apply this generation's entries, so the next append must begin a new one.
    static Task<void> end_if_unmarked(Inner& log, std::string marker) {
        const auto file = co_await log.shared.world.files().open(marker, runtime::OpenMode::kRead);
        if (file || file.error().code() != ErrorCode::kNotFound) co_return;
        const auto turn = co_await log.turns.take();
        if (log.generation) (void)co_await log.end_generation();
    }

    Inner& log_;
    std::string marker_;
};

bool PartitionLog::Inner::uses_journal() const {
    return shared.journal != nullptr && opening.sync_path == SyncPath::kJournal &&
           opening.config.flush == FlushMode::kSynced;
}

// If the marker cannot be created, the log continues without the journal.
Task<void> PartitionLog::Inner::begin_generation(std::size_t bytes) {
    if (!shared.journal->has_room(shared.owner, bytes)) co_return;
    const Uuid id = shared.world.random_uuid();
    const std::string marker = path(journal_marker_name(id));
    if (!co_await shared.world.files().open(marker, runtime::OpenMode::kCreate)) co_return;
    if (!SEALANE_MUTANT("unsynced-journal-marker")) directory_dirty = true;
    marked_from = std::min(marked_from, end);
    active().bypassed_size = 0;
    generation = std::make_shared<Generation>(*this, id);
}

Task<Status> PartitionLog::Inner::end_generation() {
    co_await wait_sync_idle();
    SEALANE_CO_CHECK(check_usable());
    if (marked_from == kUnmarked) co_return Status{};
    SEALANE_ASSERT(!generation || !generation->has_entries());
    generation.reset();
    journaled_end = Offset(0);
    SEALANE_CO_CHECK(co_await remove_journal_markers(shared.world.files(), files.directory()));
    marked_from = kUnmarked;
    // A waiter may have started a sync meanwhile.
    co_await wait_sync_idle();
    co_return check_usable();
}

void PartitionLog::Inner::journal_append(
    std::span<const BufferSlice> bytes, std::uint64_t position
) {
    const Segment& segment = active();
    // The first append of a segment or a generation is synced, and makes their names durable. A
    // sync also rescues a segment that another program has deleted.
    const bool may_journal = generation && uses_journal() && segment.bypassed_size != 0 &&
                             segment.log_file.is_open() && !segment.log_file.stamp().is_deleted;
    const SegmentPlace place{
        .segment = segment.base,
        .position = static_cast<std::uint32_t>(position),
        .needed_size =
            static_cast<std::uint32_t>(std::max(segment.bypassed_size, segment.synced_size)),
    };
    if (!may_journal || !shared.journal->add(generation, place, bytes, end)) note_bypass();
}

void PartitionLog::Inner::note_bypass() {
    bypassed_end = end;
    active().bypassed_size = active().size;
}

void PartitionLog::Inner::sync_journaled() {
    if (!generation || !generation->has_entries()) return;
    sync_requested = end;
    kick_sync();
}

}  // namespace sealane::broker
