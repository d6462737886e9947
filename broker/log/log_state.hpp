#pragma once
// LogState: what a partition derives from its log and must find again after a restart (idempotent
// producers, origins of mirrored batches). The log drives it: admit() and apply() on appends, a
// snapshot file at every roll and clean stop and after much growth, and at recovery load() of the
// newest snapshot followed by apply() of every batch after it.

#include "broker/log/history/history.hpp"
#include "common/base/buffer.hpp"
#include "common/base/ids.hpp"
#include "common/base/result.hpp"
#include "common/base/time.hpp"

#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace sealane::kafka {
class RecordBatch;
class RecordBatchView;
}  // namespace sealane::kafka

namespace sealane::broker {

// Who appends. Clients are held to sequence rules; a coordinator writes its own records, and
// markers of transactions; as-is batches were admitted by another leader and carry offsets already.
// A strict marker has to be of a later epoch than the transaction it ends (KIP-890).
// kClientRetry is a client whose batch is known to be its oldest unacknowledged one.
enum class AppendOrigin { kClient, kCoordinator, kStrictMarker, kAsIs, kClientRetry };

// An append that was already there: answer with these, write nothing.
struct DuplicateAppend {
    Offset base_offset;
    Offset last_offset;
    WallTime timestamp;
};

// Records of one producer that an aborted transaction left in the log (KIP-98).
struct AbortedRange {
    ProducerId producer;
    Offset first;  // of its records here
    Offset last;   // its marker
    friend bool operator==(const AbortedRange&, const AbortedRange&) = default;
};

inline constexpr std::uint64_t kMaxSnapshot = 256U << 20U;  // bytes of a file

// A control batch that speaks of the batches behind it, as compaction writes it. It is dropped with
// the last of those batches unless it must stay.
struct Announcement {
    BufferSlice bytes;
    std::uint64_t key = 0;  // of its history entry
    Offset end;             // of the announced batches
    bool must_stay = false;
};

// Loads a snapshot of version 0.3.0 or earlier, which holds a whole history, piece by piece. The
// log stores the history's entries between the steps.
class SnapshotConversion {
 public:
    struct Piece {
        std::uint64_t position = 0;
        std::size_t size = 0;
    };
    virtual ~SnapshotConversion() = default;
    // Takes the piece that the last step asked for, and no bytes at first. The result is empty when
    // the state is complete. Fails as LogState::load does.
    [[nodiscard]] virtual Result<std::optional<Piece>> step(BufferSlice bytes) = 0;
};

class LogState {
 public:
    virtual ~LogState() = default;

    // The suffix of its snapshot files, without the dot: "snapshot" for producer state in Kafka's
    // format, "origins" for mirrored origins. A literal; one state per suffix and log.
    [[nodiscard]] virtual std::string_view suffix() const = 0;

    // Asked right before offsets are assigned to one append (one or more batches, all written or
    // none), when every earlier append has been applied: appends of one log never overlap. Empty:
    // go on. A duplicate: answered as such. An error: the append is refused with it.
    [[nodiscard]] virtual Result<std::optional<DuplicateAppend>> admit(
        std::span<const kafka::RecordBatchView> batches, AppendOrigin origin
    ) {
        (void)batches;
        (void)origin;
        return std::nullopt;
    }
    // A batch is in the log (offset and epoch assigned). Called in offset order, without gaps in
    // calls; must not suspend and must be cheap.
    virtual void apply(const kafka::RecordBatchView& batch, AppendOrigin origin) = 0;
    // The log now starts here: entries about older offsets may go. Optional.
    virtual void log_starts_at(Offset start) { (void)start; }

    // Asked when the log is cleaned (compaction). Whether this batch has to leave its header when
    // none of its records stays: a replica that is copied anew derives the state from headers.
    [[nodiscard]] virtual bool keeps_header(const kafka::RecordBatchView& batch) const {
        (void)batch;
        return false;
    }
    // `known_end` is the end of the history entry that the batch announces, or -1. An empty result
    // leaves the batch to the cleaner.
    [[nodiscard]] virtual std::optional<Announcement> when_cleaned(
        const kafka::RecordBatch& /*control*/, Offset /*known_end*/
    ) const {
        return std::nullopt;
    }
    [[nodiscard]] virtual bool has_open_transaction() const { return false; }

    // Null if the state has no history. Otherwise the address never changes.
    [[nodiscard]] virtual History* history() { return nullptr; }
    // A state with a history returns a new one of its kind, with which a file can be rebuilt.
    [[nodiscard]] virtual std::unique_ptr<LogState> make_empty() const { return nullptr; }
    // The scan of the history that collects the aborted transactions with an offset in [from, to),
    // in the order of their markers. It is empty if the state knows no transactions.
    [[nodiscard]] virtual std::optional<HistoryScan> find_aborted(
        Offset /*from*/, Offset /*to*/, std::vector<AbortedRange>& /*found*/
    ) const {
        return std::nullopt;
    }
    // From this offset on, the history lists the offsets of all records and of no control batch.
    [[nodiscard]] virtual Offset lists_records_from() const { return Offset(INT64_MAX); }
    // The suffix of a file in which Kafka's tools expect a segment's history, and one entry of that
    // file. The broker never reads it.
    [[nodiscard]] virtual std::string_view segment_suffix() const { return {}; }
    virtual void write_for_tools(ByteWriter& /*out*/, const HistoryEntry& /*entry*/) const {}

    // Back to the state of an empty log. Truncation is clear(), load() and apply() again.
    virtual void clear() = 0;
    // The state after every batch below `end`. load() of the same bytes restores it.
    [[nodiscard]] virtual BufferSlice snapshot(Offset end) const = 0;
    // kMalformed or kCorrupt: the file is ignored and an older one, or the whole log, replayed.
    [[nodiscard]] virtual Status load(BufferSlice bytes) = 0;
    // For a file of `size` bytes that begins with `head`. Null means that load() takes it whole.
    [[nodiscard]] virtual std::unique_ptr<SnapshotConversion> convert(
        const BufferSlice& /*head*/, std::uint64_t /*size*/
    ) {
        return nullptr;
    }

    // The first offset of the producer's open transaction, or -1.
    [[nodiscard]] virtual Offset open_transaction_start(ProducerId /*producer*/) const {
        return kNoOffset;
    }
};

}  // namespace sealane::broker
