#pragma once
// OriginMap: which records of one target partition came from where, exactly, and where each origin
// continues. A run is a stretch of consecutive source offsets that lies at consecutive target
// offsets, so that both ways of translation are one subtraction.
//
// Invariants: (A) runs of all origins are disjoint and ordered at the target; (B) runs of one
// origin are disjoint and ordered at the source, in the same order as at the target; (C) an
// origin's next offset is never below the end of its last run, and survives the run's trimming.
// What an origin's writer lost when another one took over is an origin of its own from then on.

#include "common/base/buffer.hpp"
#include "common/base/ids.hpp"
#include "common/base/result.hpp"
#include "common/kafka/messages/mirror_types.hpp"

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

namespace sealane::broker {

struct OriginRun {
    Offset source_base;
    Offset target_base;
    std::int64_t count = 0;        // offsets on both sides
    Offset hole_base = kNoOffset;  // source offset where the hole before this run begins
    std::int8_t hole_reason = kafka::kNoHole;
    [[nodiscard]] Offset source_end() const { return source_base + count; }
    [[nodiscard]] Offset target_end() const { return target_base + count; }
    friend bool operator==(const OriginRun&, const OriginRun&) = default;
};

// Between two runs, records that something else wrote, perhaps with control batches among them.
struct OriginStretch {
    Offset base;
    Offset end;
    friend bool operator==(const OriginStretch&, const OriginStretch&) = default;
};

struct OriginPosition {
    Offset next;                              // source offset to continue from
    LeaderEpoch last_epoch = kNoLeaderEpoch;  // of the source, in the newest run
    Offset target_end = kNoOffset;            // one past the newest record at the target
    friend bool operator==(const OriginPosition&, const OriginPosition&) = default;
};

class OriginMap {
 public:
    // Begins a run that is empty (run.count is ignored) until extend() fills it; one that stays
    // empty leaves no trace. Its target base must not be below the end of any run.
    void begin_run(const kafka::MirrorOrigin& origin, OriginRun run, LeaderEpoch source_epoch);
    // `count` > 0 more offsets belong to the run begun last. Some run must have been begun.
    void extend(std::int64_t count);
    // The origin goes on there although no record led to it: nothing before it is to come.
    // `target_end` is where the log ends, for an origin that has no records yet.
    void pass_to(const kafka::MirrorOrigin& origin, OriginPosition position);
    // The origin goes on before where it was, with other records than those that came from there.
    void fork(const kafka::MirrorOrigin& origin, OriginPosition position);
    // Records of no run lie in [base, end): something else wrote them here.
    void note_others(Offset base, Offset end);
    // Forgets runs that end at or below `start`; positions stay.
    void trim_to(Offset start);
    void clear();

    [[nodiscard]] std::optional<OriginPosition> position(const kafka::MirrorOrigin& origin) const;
    [[nodiscard]] std::vector<std::pair<kafka::MirrorOrigin, OriginPosition>> positions() const;
    // Where a reader that has read everything of the origin below `source` goes on at the target:
    // the first record at or after it, or one past the newest. Nothing: not arrived yet, or the
    // origin is unknown.
    [[nodiscard]] std::optional<Offset> to_target(const kafka::MirrorOrigin& origin, Offset source)
        const;
    // Where such a reader goes on without missing what was written here itself: as to_target(), but
    // not beyond the first record of others behind the origin's first one.
    [[nodiscard]] std::optional<Offset> resume_at(const kafka::MirrorOrigin& origin, Offset source)
        const;
    // The first record that a reader has not read, if it has read the origin's records below
    // `source` and all other records of this partition below `here`. Nothing: it has read them all.
    [[nodiscard]] std::optional<Offset> first_unread(
        const kafka::MirrorOrigin& origin, Offset source, Offset here
    ) const;
    // Where a reader that has read this partition below `target` resumes at the origin. `target`
    // must not be below the log start. Nothing: no record of the origin is known to be read.
    [[nodiscard]] std::optional<Offset> resume_at_origin(
        const kafka::MirrorOrigin& origin, Offset target
    ) const;
    struct Source {
        kafka::MirrorOrigin origin;
        Offset offset;
    };
    // Nothing: not a mirrored record.
    [[nodiscard]] std::optional<Source> to_source(Offset target) const;
    // Runs that hold anything at or after `from` (a source offset with an origin, else a target
    // offset), at most `limit`, in order.
    struct FoundRun {
        kafka::MirrorOrigin origin;
        OriginRun run;
    };
    [[nodiscard]] std::vector<FoundRun> runs_from(
        const kafka::MirrorOrigin* origin, Offset from, std::size_t limit
    ) const;
    [[nodiscard]] std::size_t run_count() const { return by_target_.size(); }

    // The same map through bytes (layout: origin_map_bytes.cpp). restore: kMalformed.
    [[nodiscard]] BufferSlice save() const;
    [[nodiscard]] static Result<OriginMap> restore(const BufferSlice& bytes);
    friend bool operator==(const OriginMap&, const OriginMap&) = default;

 private:
    struct PerOrigin {
        kafka::MirrorOrigin origin;
        OriginPosition position;
        std::deque<OriginRun> runs;
        Offset began = kNoOffset;  // of its first run at the target, trimmed or not
        friend bool operator==(const PerOrigin&, const PerOrigin&) = default;
    };
    struct RunStart {
        Offset target_base;
        std::size_t origin = 0;
        friend bool operator==(const RunStart&, const RunStart&) = default;
    };
    // The run that extend() fills; stored once it is not empty.
    struct OpenRun {
        std::size_t origin = 0;
        OriginRun run;
        LeaderEpoch epoch;
        friend bool operator==(const OpenRun&, const OpenRun&) = default;
    };
    [[nodiscard]] const PerOrigin* find(const kafka::MirrorOrigin& origin) const;
    [[nodiscard]] std::size_t index_of(const kafka::MirrorOrigin& origin);
    // The runs of an origin from a source offset on, which it then has no more.
    [[nodiscard]] std::deque<OriginRun> split_off(PerOrigin& of, Offset from);
    [[nodiscard]] static const OriginRun* run_holding(const PerOrigin& of, Offset target);
    // One past the newest mirrored record.
    [[nodiscard]] Offset newest_end() const;
    // Of a map that was saved before others' records were noted: they are where runs leave room.
    void guess_others();

    std::vector<PerOrigin> origins_;    // few; in order of first arrival
    std::deque<RunStart> by_target_;    // of every run, ascending
    std::deque<OriginStretch> others_;  // ascending; fewer than runs, but for one
    std::optional<OpenRun> open_;
};

}  // namespace sealane::broker
