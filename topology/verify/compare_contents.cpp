#include "topology/verify/compare_contents.hpp"

#include "common/failover/carried_ranges.hpp"
#include "common/link/range_reader.hpp"
#include "topology/verify/content_match.hpp"
#include "topology/verify/deleted_records.hpp"
#include "topology/verify/record_cursor.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

// The first record that both sides still have and whose places are known.
struct Beginning {
    Offset source;
    Offset target;
    std::int64_t unknown = 0;  // source offsets before it whose places are not known any more
};

// The link keeps no more than some ranges, sparse further back: between two of them nobody knows
// where records lie.
std::optional<Beginning> common_beginning(
    const kafka::LinkPosition& carried, const ComparedSides& sides
) {
    if (carried.ranges.empty()) return std::nullopt;
    Offset looked_at = carried.ranges.front().source;
    for (const kafka::CarriedRange& range : carried.ranges) {
        // Before this, one of the clusters keeps the tail of a failover.
        if (range.source < carried.equal_from) continue;
        const std::int64_t expired = std::max(
            {std::int64_t{0},
             sides.source_extent.start - range.source,
             sides.target_extent.start - range.target}
        );
        const Offset first = std::max(looked_at, sides.source_extent.start);
        const std::int64_t unknown =
            expired > 0 && range.count > 0 ? 0 : std::max<std::int64_t>(0, range.source - first);
        if (expired < range.count || expired == 0)
            return Beginning{range.source + expired, range.target + expired, unknown};
        looked_at = range.source + range.count;
    }
    return std::nullopt;
}

// Narrows the comparison to the nearest known places around the window. A compacted topic is read
// to its end, because later records supersede those of the window.
void narrow_to_window(const kafka::LinkPosition& carried, ComparedSides& sides, Beginning& from) {
    const LogExtent window = sides.window;
    for (const kafka::CarriedRange& range : carried.ranges) {
        const auto place_of = [&range](Offset at) {
            const auto passed = std::clamp<std::int64_t>(at - range.source, 0, range.count);
            return Beginning{range.source + passed, range.target + passed};
        };
        const Beginning first = place_of(window.start);
        if (first.source > from.source && first.source <= window.start) from = first;
        const Beginning end = place_of(window.end);
        if (end.source < window.end || sides.compacted) continue;
        sides.source_extent.end = std::min(sides.source_extent.end, end.source);
        sides.target_extent.end = std::min(sides.target_extent.end, end.target);
    }
}

// Compaction excuses a missing record, but it keeps a record of each live key, and changes none.
// Another producer's value of the key has another timestamp.
class LiveKeys {
 public:
    void at_source(const kafka::Record& record) { note(record, &Sides::source); }
    void at_target(const kafka::Record& record) { note(record, &Sides::target); }
    void judge(Offset carried_to, PartitionVerdict& verdict) const {
        for (const auto& [key, sides] : keys_) {
            const auto& [source, target] = sides;
            if (!source.value || source.offset >= carried_to) continue;
            const bool is_missing = target.offset == kNoOffset;
            if (is_missing ||
                (target.timestamp == source.timestamp && target.value != source.value))
                verdict.differs(
                    "source offset " + std::to_string(source.offset.value) +
                    (is_missing ? ": the target lacks its key" : ": value or its schema differs")
                );
        }
    }
    // Unless the source's log `is_whole`, retention may have removed a key there.
    void judge_deleted(Offset carried_to, bool is_whole, PartitionVerdict& verdict) const {
        for (const auto& [key, sides] : keys_) {
            const auto& [source, target] = sides;
            const bool is_deleted =
                source.offset == kNoOffset ? is_whole : !source.value && source.offset < carried_to;
            if (is_deleted && target.value)
                verdict.differs(
                    "target offset " + std::to_string(target.offset.value) +
                    ": the source does not have its key"
                );
        }
    }

 private:
    static constexpr std::size_t kMostKeys = 500'000;  // later keys are not judged
    struct Latest {
        Offset offset = kNoOffset;
        WallTime timestamp;
        std::optional<std::size_t> value;
    };
    struct Sides {
        Latest source;
        Latest target;
    };
    void note(const kafka::Record& record, Latest Sides::* side) {
        if (!record.key) return;
        const auto hash = [](const BufferSlice& bytes) {
            return std::hash<std::string_view>{}(bytes.text());
        };
        const std::size_t key = hash(*record.key);
        if (keys_.size() < kMostKeys || keys_.contains(key))
            keys_[key].*side = {record.offset, record.timestamp, record.value.transform(hash)};
    }

    boost::unordered_flat_map<std::size_t, Sides> keys_;
};

class Comparison {
 public:
    Comparison(const ComparedSides& sides, Offset carried_to, PartitionVerdict& verdict)
        : match_(!sides.stamps_times),
          compares_times_(!sides.wants_new_times),
          compacted_(sides.compacted),
          carried_to_(carried_to),
          verdict_(verdict) {}

    [[nodiscard]] ContentMatch& match() { return match_; }
    [[nodiscard]] const LiveKeys& keys() const { return keys_; }
    void note_source(const kafka::Record& record) {
        if (compacted_) keys_.at_source(record);
    }
    void finish() { keys_.judge(carried_to_, verdict_); }
    void take(const kafka::Record& ours) {
        if (compacted_) keys_.at_target(ours);
        const ContentMatch::Outcome outcome = match_.at_target(ours);
        for (const Offset offset : outcome.missing) missing(offset);
        if (outcome.restamped && compares_times_) {
            verdict_.differs(
                "source offset " + std::to_string(outcome.restamped->value) + ": timestamp differs"
            );
        } else if (outcome.found == ContentMatch::Found::kEqual) {
            ++verdict_.compared;
        }
        if (outcome.found == ContentMatch::Found::kElse) ++verdict_.only_at_target;
        if (outcome.found == ContentMatch::Found::kTwice)
            verdict_.differs(
                "target offset " + std::to_string(ours.offset.value) + " is a duplicate"
            );
    }
    // Behind the target's end.
    void rest(Offset offset) {
        if (offset >= carried_to_) {
            ++verdict_.behind;
        } else {
            missing(offset);
        }
    }

 private:
    void missing(Offset offset) {
        if (compacted_) {
            ++verdict_.superseded;
        } else {
            verdict_.differs(
                "source offset " + std::to_string(offset.value) +
                " is missing at the target, or out of order"
            );
        }
    }

    ContentMatch match_;
    LiveKeys keys_;
    bool compares_times_;
    bool compacted_;
    Offset carried_to_;
    PartitionVerdict& verdict_;
};

Task<Status> walk_by_contents(
    RecordCursor& source,
    RecordCursor& target,
    Comparison& both,
    const PartitionVerdict& verdict,
    std::function<void(std::int64_t)> progress
) {
    while (true) {
        if (!source.is_ready() || !target.is_ready()) {
            progress(verdict.compared);
            SEALANE_CO_CHECK(co_await source.fill());
            SEALANE_CO_CHECK(co_await target.fill());
        }
        if (target.front() == nullptr) break;
        if (source.front() != nullptr && both.match().wants_source()) {
            both.match().at_source(*source.front());
            both.note_source(*source.front());
            source.pop();
        } else {
            both.take(*target.front());
            target.pop();
        }
    }
    for (const Offset offset : both.match().left()) both.rest(offset);
    for (;; source.pop()) {
        if (!source.is_ready()) SEALANE_CO_CHECK(co_await source.fill());
        if (source.front() == nullptr) co_return Status{};
        both.rest(source.front()->offset);
        both.note_source(*source.front());
    }
}

// Reads the source, because markers and aborted records were never replicated.
Task<Status> count_deleted_contents(
    ComparedSides sides, LogExtent offsets, PartitionVerdict& verdict
) {
    offsets = offsets.overlap(sides.window);
    if (offsets.start >= offsets.end) co_return Status{};
    const Offset first = std::clamp(sides.first_required, offsets.start, offsets.end);
    count_deleted(sides, {offsets.start, first}, verdict);
    RecordCursor source(
        sides.source,
        verdict.source,
        first,
        offsets.end,
        sides.timeout,
        client::Isolation::kReadCommitted
    );
    source.set_filter(sides.rule_filter);
    Status status = co_await source.fill();
    while (status && source.front() != nullptr) {
        count_deleted(sides, {source.front()->offset, source.front()->offset + 1}, verdict);
        source.pop();
        if (!source.is_ready()) status = co_await source.fill();
    }
    co_await source.stop();
    co_return status;
}

// The offsets of the range that compaction has left without a record.
Task<Result<std::int64_t>> count_holes(
    client::ClusterClient& cluster, TopicPartition partition, LogExtent range, Duration timeout
) {
    client::RangeReader reader(
        cluster, partition, range.start, range.end, client::Isolation::kReadUncommitted
    );
    Result<std::int64_t> holes = 0;
    while (holes && !reader.at_end()) {
        const auto fetched = co_await reader.fetch(timeout);
        if (!fetched) holes = fail(fetched.error());
        for (std::size_t i = 0; holes && i < fetched->batches.size() && range.start < range.end;
             ++i) {
            const kafka::RecordBatch& batch = fetched->batches[i];
            const std::int64_t offsets = batch->next_offset() - range.start;
            *holes += std::max<std::int64_t>(0, offsets - batch->record_count());
            range.start = batch->next_offset();
        }
    }
    co_await reader.stop();
    co_return holes;
}

// Before `known`, either log may have the tail of a failover, so records cannot be matched. Kafka
// removes records there only by a trim or by compaction, and both show without matching.
Task<Status> check_unmatched_records(
    ComparedSides sides, kafka::LinkPosition carried, Beginning known, PartitionVerdict& verdict
) {
    const Offset start = sides.target_extent.start;
    const Offset unknown_from(known.source.value - known.unknown);
    const Offset kept_from = std::max(
        unknown_from, failover::translated_back(carried.ranges, start).value_or(Offset(0))
    );
    SEALANE_CO_CHECK(co_await count_deleted_contents(
        sides, {unknown_from, std::min(kept_from, known.source)}, verdict
    ));
    if (sides.compacted) co_return Status{};
    const Offset first =
        std::max(start, failover::translated(carried.ranges, kept_from).value_or(start));
    SEALANE_CO_TRY(
        const std::int64_t at_target,
        co_await count_holes(sides.target, verdict.target, {first, known.target}, sides.timeout)
    );
    if (at_target == 0) co_return Status{};
    // The topic may once have been meant to be compacted.
    SEALANE_CO_TRY(
        const std::int64_t at_source,
        co_await count_holes(sides.source, verdict.source, {kept_from, known.source}, sides.timeout)
    );
    if (at_target > at_source)
        verdict.differs(
            "compaction at the target has removed records below its offset " +
                std::to_string(known.target.value),
            at_target - at_source
        );
    co_return Status{};
}

}  // namespace

Task<Status> compare_contents(
    ComparedSides sides,
    const kafka::LinkPosition* carried,
    bool is_standby,
    PartitionVerdict& verdict,
    std::function<void(std::int64_t)> progress
) {
    auto from = carried == nullptr ? std::nullopt : common_beginning(*carried, sides);
    if (from) narrow_to_window(*carried, sides, *from);
    const Offset carried_to = carried == nullptr ? Offset(0) : carried->next;
    if (from) verdict.not_compared = from->unknown;
    const Offset first = from ? from->source : std::max(carried_to, sides.source_window().start);
    if (carried != nullptr && !carried->ranges.empty() && sides.target_extent.start > Offset(0)) {
        const LogExtent deleted{
            std::max(carried->ranges.front().source, sides.source_extent.start),
            std::min(Offset(first.value - verdict.not_compared), sides.source_extent.end)
        };
        SEALANE_CO_CHECK(co_await count_deleted_contents(sides, deleted, verdict));
    }
    if (from && from->unknown > 0)
        SEALANE_CO_CHECK(co_await check_unmatched_records(sides, *carried, *from, verdict));
    RecordCursor source(
        sides.source,
        verdict.source,
        first,
        sides.source_extent.end,
        sides.timeout,
        client::Isolation::kReadCommitted
    );
    RecordCursor target(
        sides.target,
        verdict.target,
        from ? from->target : sides.target_extent.end,
        sides.target_extent.end,
        sides.timeout,
        client::Isolation::kReadCommitted
    );
    source.set_filter(sides.source_filter);
    target.set_filter(sides.target_filter);
    Comparison both(sides, carried_to, verdict);
    const Status status =
        co_await walk_by_contents(source, target, both, verdict, std::move(progress));
    if (status) both.finish();
    if (carried != nullptr)
        verdict.never_replicated =
            std::max<std::int64_t>(0, sides.source_extent.start - carried_to);
    if (status && is_standby && carried != nullptr) {
        both.keys().judge_deleted(carried_to, sides.source_window().start == Offset(0), verdict);
        if (carried->others != kNoOffset)
            verdict.differs(
                "another producer has written to the standby, from target offset " +
                std::to_string(carried->others.value) + " on"
            );
    }
    co_await source.stop();
    co_await target.stop();
    co_return status;
}

}  // namespace sealane::topology
