#pragma once
// History: what a log state knows about ranges of offsets, such as aborted transactions or mirrored
// runs. It grows with the log, so only its recent entries stay in memory and in snapshots. The log
// moves the others into a file beside each segment (stored_history.hpp). A core.

#include "common/base/ids.hpp"

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <span>
#include <string_view>
#include <vector>

namespace sealane::broker {

// A fact about each offset in [base, end). An entry can therefore be split at any offset.
struct HistoryEntry {
    Offset base;
    Offset end;
    std::uint64_t key = 0;  // entries with the same key can be searched without reading the others
    std::array<std::int64_t, 3> values{};
    // The control batch at `base - 1` announces the range. Only such a range may be empty.
    bool is_announced = false;

    [[nodiscard]] Offset first_offset() const { return is_announced ? base - 1 : base; }
    [[nodiscard]] std::int64_t offsets_from(Offset from) const;
    // Leaves out the offsets below `from`.
    void begin_at(Offset from);
    // Whether this entry and `before` are two parts of one.
    [[nodiscard]] bool continues(const HistoryEntry& before) const;
    friend bool operator==(const HistoryEntry&, const HistoryEntry&) = default;
};

// Visits the entries that end after `from`, in the order of the log.
struct HistoryScan {
    Offset from;
    // Returns false to end the scan.
    std::function<bool(const HistoryEntry&)> visit;
    // Selects the entries to visit, given how far the scan has come; empty selects all. If it holds
    // for an entry, it must hold for all later entries with that key.
    std::function<bool(const HistoryEntry&, Offset from)> is_wanted = {};

    [[nodiscard]] bool wants(const HistoryEntry& entry) const {
        return entry.end > from && (!is_wanted || is_wanted(entry, from));
    }
    // Returns false if the scan has ended.
    [[nodiscard]] bool offer(const HistoryEntry& entry) const {
        return !wants(entry) || visit(entry);
    }
};

// Entries are disjoint, and their ends ascend strictly.
class History {
 public:
    // The files have the entries that end in (from, to].
    struct Stored {
        Offset from{0};
        Offset to{0};
        [[nodiscard]] bool empty() const { return from >= to; }
        [[nodiscard]] bool overlaps(Offset base, Offset end) const {
            return !empty() && base < to && end > from;
        }
        friend bool operator==(const Stored&, const Stored&) = default;
    };

    // `suffix` names its files, and is a literal.
    explicit History(std::string_view suffix) : suffix_(suffix) {}

    // Joins the entry to the last one if it continues that. Offsets below end() are left out.
    void add(HistoryEntry entry);
    void log_starts_at(Offset start);
    // Removes the recent entries that begin at these offsets, which ascend.
    void forget(std::span<const Offset> bases);
    void clear() { *this = History(suffix_); }

    // The recent entries below `to`, of which the last may be a part.
    [[nodiscard]] std::vector<HistoryEntry> recent_below(Offset to) const;
    // The files now cover this range too, so its entries leave the memory.
    void note_stored(Stored range);
    void scan_recent(const HistoryScan& scan) const;

    [[nodiscard]] std::string_view suffix() const { return suffix_; }
    [[nodiscard]] const Stored& stored() const { return stored_; }
    [[nodiscard]] const std::deque<HistoryEntry>& recent() const { return recent_; }
    // No entry ends after this offset.
    [[nodiscard]] Offset end() const { return recent_.empty() ? stored_.to : recent_.back().end; }
    friend bool operator==(const History&, const History&) = default;

 private:
    void drop_ending_by(Offset offset);

    std::string_view suffix_;
    Stored stored_;
    std::deque<HistoryEntry> recent_;
};

}  // namespace sealane::broker
