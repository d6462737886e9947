#pragma once
// OriginMap: which records of one target partition came from where, exactly, and where each origin
// continues. A run is a stretch of consecutive source offsets that lies at consecutive target
// offsets, so that both ways of translation are one subtraction.
//
// The positions are in memory. The runs are entries of a history, which the log keeps in files, and
// origin_lookup.hpp searches them.
//
// Invariants: (A) runs of all origins are disjoint and ordered at the target; (B) between two
// forks, the runs of one origin are disjoint and ordered at the source, as they are at the target;
// (C) an origin's position survives the deletion of its runs.

#include "broker/log/history/history.hpp"
#include "common/base/buffer.hpp"
#include "common/base/ids.hpp"
#include "common/base/result.hpp"
#include "common/kafka/messages/mirror_types.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

namespace sealane::broker {

// The keys of the history. An origin's runs have an even key that is a hash of the origin, so a
// file means the same to every map. Its announcements without records have the next key.
inline constexpr std::uint64_t kLocalRecordsKey = 0;
[[nodiscard]] std::uint64_t runs_key_of(const kafka::MirrorOrigin& origin);
[[nodiscard]] constexpr std::uint64_t passes_key(std::uint64_t runs_key) {
    return runs_key + 1;
}
[[nodiscard]] constexpr bool has_records(const HistoryEntry& entry) {
    return entry.key % 2 == 0;
}

// The runs that an origin relays from another root have a key for each root, a multiple of 4.
[[nodiscard]] std::uint64_t path_key_of(
    const kafka::MirrorOrigin& origin, const kafka::MirrorOrigin& root
);
// What turns the entry's target offsets into those of its root.
[[nodiscard]] std::int64_t root_shift_of(const HistoryEntry& entry);

struct RelayedRun {
    std::uint64_t key = 0;
    std::int64_t root_shift = 0;
};

struct OriginRun {
    Offset source_base;
    Offset target_base;
    std::int64_t count = 0;        // offsets on both sides
    Offset hole_base = kNoOffset;  // source offset where the hole before this run begins
    std::int8_t hole_reason = kafka::kNoHole;
    [[nodiscard]] Offset source_end() const { return source_base + count; }
    [[nodiscard]] Offset target_end() const { return target_base + count; }
    [[nodiscard]] HistoryEntry entry(std::uint64_t key) const;
    [[nodiscard]] HistoryEntry entry(const RelayedRun& relayed) const;
    [[nodiscard]] static OriginRun of(const HistoryEntry& entry);
    friend bool operator==(const OriginRun&, const OriginRun&) = default;
};

struct OriginPosition {
    Offset next;                              // source offset to continue from
    LeaderEpoch last_epoch = kNoLeaderEpoch;  // of the source, in the newest run
    Offset target_end = kNoOffset;            // one past the newest record at the target
    friend bool operator==(const OriginPosition&, const OriginPosition&) = default;
};

// The source lost the offsets from `source_from` on, and wrote other records there. The copies of
// the lost ones, which are below `target_end`, count as an origin of their own.
struct OriginFork {
    Offset target_end;
    Offset source_from;
    Offset source_end;
    [[nodiscard]] kafka::MirrorOrigin lost_origin(kafka::MirrorOrigin origin) const;
    friend bool operator==(const OriginFork&, const OriginFork&) = default;
};

struct KnownOrigin {
    kafka::MirrorOrigin origin;
    std::uint64_t key = 0;
    OriginPosition position = {};
    Offset began = kNoOffset;  // one past its first announcement, even if that is deleted
    // No run that the source still has ends after the first, and no run at all after the second.
    Offset runs_source_end = kNoOffset;
    Offset runs_target_end = kNoOffset;
    std::vector<OriginFork> forks = {};         // oldest first
    std::set<std::uint64_t> relayed_keys = {};  // not saved: see OriginMap::note_relay

    [[nodiscard]] bool owns(std::uint64_t runs_key) const {
        return runs_key == key || relayed_keys.contains(runs_key);
    }
    void add_fork(OriginFork fork);
    friend bool operator==(const KnownOrigin&, const KnownOrigin&) = default;
};

class OriginMap {
 public:
    // Begins a run that is empty (run.count is ignored) until extend() fills it; one that stays
    // empty leaves no trace. Its target base must not be below the end of any run.
    void begin_run(const kafka::MirrorOrigin& origin, OriginRun run, LeaderEpoch source_epoch);
    // `count` > 0 more offsets belong to the run begun last. Some run must have been begun.
    void extend(std::int64_t count, std::optional<RelayedRun> relayed = std::nullopt);
    // After restore(): the history may have runs that the origin has relayed from this root.
    void note_relay(const kafka::MirrorOrigin& origin, const kafka::MirrorOrigin& root);
    // The origin goes on there although no record led to it: nothing before it is to come.
    // `target_end` is one past the announcement.
    void pass_to(
        const kafka::MirrorOrigin& origin,
        OriginPosition position,
        std::optional<RelayedRun> relayed = std::nullopt
    );
    // The origin goes on before where it was, with other records than those that came from there.
    void fork(const kafka::MirrorOrigin& origin, OriginPosition position);
    // Records of no run lie in [base, end): something else wrote them here.
    void note_others(Offset base, Offset end);
    // Forgets runs that end at or below `start`; positions stay.
    void trim_to(Offset start);
    void clear();

    [[nodiscard]] std::optional<OriginPosition> position(const kafka::MirrorOrigin& origin) const;
    [[nodiscard]] std::vector<std::pair<kafka::MirrorOrigin, OriginPosition>> positions() const;
    // Null if the origin has no position.
    [[nodiscard]] const KnownOrigin* find(const kafka::MirrorOrigin& origin) const;
    [[nodiscard]] const std::vector<KnownOrigin>& origins() const { return origins_; }
    // The offset of the first announcement. The history lists no record before it.
    [[nodiscard]] Offset mapped_from() const { return mapped_from_; }
    // One past the last record in the history that belongs to no run, or -1.
    [[nodiscard]] Offset local_end() const { return local_end_; }
    [[nodiscard]] bool has_open_run() const { return open_.has_value(); }
    [[nodiscard]] std::optional<std::pair<kafka::MirrorOrigin, OriginRun>> open_run() const;
    [[nodiscard]] History& history() { return history_; }
    [[nodiscard]] const History& history() const { return history_; }

    // The same map through bytes (layout: origin_map_bytes.cpp). restore: kMalformed.
    [[nodiscard]] BufferSlice save() const;
    [[nodiscard]] static Result<OriginMap> restore(const BufferSlice& bytes);
    friend bool operator==(const OriginMap&, const OriginMap&) = default;

 private:
    friend class WholeMapConversion;
    // The run that extend() fills; stored once it is not empty.
    struct OpenRun {
        std::size_t origin = 0;
        OriginRun run;
        LeaderEpoch epoch;
        friend bool operator==(const OpenRun&, const OpenRun&) = default;
    };
    [[nodiscard]] std::size_t index_of(const kafka::MirrorOrigin& origin);
    KnownOrigin& note_pass(
        const kafka::MirrorOrigin& origin,
        Offset target_end,
        std::optional<RelayedRun> relayed = std::nullopt
    );

    std::vector<KnownOrigin> origins_;  // few; in order of first arrival
    History history_{"runs"};
    Offset mapped_from_{INT64_MAX};
    Offset local_end_ = kNoOffset;
    std::optional<OpenRun> open_;
};

}  // namespace sealane::broker
