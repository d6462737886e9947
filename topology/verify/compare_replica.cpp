#include "topology/verify/compare_replica.hpp"

#include "common/base/text.hpp"
#include "common/kafka/records/control_record.hpp"
#include "topology/verify/deleted_records.hpp"
#include "topology/verify/latest_values.hpp"
#include "topology/verify/record_cursor.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

void compare_pair(
    const kafka::Record& theirs, const kafka::Record& ours, PartitionVerdict& verdict
) {
    const std::string_view what = difference_of(theirs, ours);
    if (what.empty()) {
        ++verdict.compared;
    } else {
        verdict.differs(
            "offset " + std::to_string(ours.offset.value) + ": " + std::string(what) + " differs"
        );
    }
}

// Moves past a transaction marker if one comes next, and returns whether it did. Equal records are
// not the same to a consumer if only one side has committed them.
bool pass_marker(RecordCursor& source, RecordCursor& target, PartitionVerdict& verdict) {
    const auto is_next = [](const RecordCursor& one, const RecordCursor& other) {
        return one.is_at_marker() &&
               (other.front() == nullptr || one.front()->offset <= other.front()->offset);
    };
    const auto commits = [](const RecordCursor& cursor) {
        const auto type = kafka::control_type_of(*cursor.front());
        return type && *type == kafka::ControlType::kCommit;
    };
    const bool at_source = is_next(source, target);
    const bool at_target = is_next(target, source);
    if (at_source && at_target && commits(source) != commits(target)) {
        verdict.differs(concat(
            "offset ",
            source.front()->offset.value,
            ": a transaction is committed only at the ",
            commits(source) ? "source" : "target"
        ));
    }
    if (at_source) source.pop();
    if (at_target) target.pop();
    return at_source || at_target;
}

Task<Status> fill_both_cursors(RecordCursor& source, RecordCursor& target) {
    SEALANE_CO_CHECK(co_await source.fill());
    co_return co_await target.fill();
}

Task<Status> compare_streams(
    RecordCursor& source,
    RecordCursor& target,
    PartitionVerdict& verdict,
    std::function<void(std::int64_t)> progress
) {
    while (true) {
        if (!source.is_ready() || !target.is_ready()) {
            progress(verdict.compared);
            SEALANE_CO_CHECK(co_await fill_both_cursors(source, target));
        }
        if (pass_marker(source, target, verdict)) continue;
        const kafka::Record* const theirs = source.front();
        const kafka::Record* const ours = target.front();
        if (theirs == nullptr && ours == nullptr) co_return Status{};
        const bool has_both = theirs != nullptr && ours != nullptr;
        if (!has_both || theirs->offset != ours->offset) {
            const auto at = theirs != nullptr ? theirs->offset : ours->offset;
            const auto other =
                has_both ? "offset " + std::to_string(ours->offset.value) : "nothing";
            verdict.differs(
                "offset " + std::to_string(at.value) + " of one side meets " + other +
                " of the other"
            );
            co_return Status{};  // from here on nothing is comparable
        }
        compare_pair(*theirs, *ours, verdict);
        source.pop();
        target.pop();
    }
}

// Both sides to their ends: what supersedes a record that one side lacks may be there.
Task<Status> compare_compacted(
    RecordCursor& source,
    RecordCursor& target,
    PartitionVerdict& verdict,
    Offset common_end,
    std::function<void(std::int64_t)> progress
) {
    LatestValues latest;
    while (true) {
        if (!source.is_ready() || !target.is_ready()) {
            progress(verdict.compared);
            SEALANE_CO_CHECK(co_await fill_both_cursors(source, target));
        }
        if (pass_marker(source, target, verdict)) continue;
        const kafka::Record* theirs = source.front();
        const kafka::Record* ours = target.front();
        if (theirs == nullptr && ours == nullptr) break;
        if (theirs != nullptr && ours != nullptr && theirs->offset != ours->offset)
            (theirs->offset < ours->offset ? ours : theirs) = nullptr;  // the later one waits
        if (theirs != nullptr) SEALANE_CO_CHECK(latest.at_source(*theirs));
        if (ours != nullptr) SEALANE_CO_CHECK(latest.at_target(*ours));
        if (theirs != nullptr && ours != nullptr) {
            if (ours->offset < common_end) compare_pair(*theirs, *ours, verdict);
        } else if ((theirs != nullptr ? theirs : ours)->offset < common_end) {
            ++verdict.superseded;
        }
        if (theirs != nullptr) source.pop();
        if (ours != nullptr) target.pop();
    }
    for (std::string& what : latest.judge(common_end).differences) verdict.differs(std::move(what));
    co_return Status{};
}

Task<Status> read_replica_range(
    ComparedSides sides,
    LogExtent range,
    PartitionVerdict& verdict,
    std::function<void(std::int64_t)> progress
) {
    if (range.start >= range.end) co_return Status{};
    const Offset source_end = sides.compacted ? sides.source_extent.end : range.end;
    const Offset target_end = sides.compacted ? sides.target_extent.end : range.end;
    RecordCursor source(sides.source, verdict.source, range.start, source_end, sides.timeout);
    RecordCursor target(sides.target, verdict.target, range.start, target_end, sides.timeout);
    source.set_filter(sides.source_filter);
    source.include_markers();
    target.include_markers();
    Status status;
    if (sides.compacted) {
        status = co_await compare_compacted(source, target, verdict, range.end, progress);
    } else {
        status = co_await compare_streams(source, target, verdict, progress);
    }
    co_await source.stop();
    co_await target.stop();
    co_return status;
}

}  // namespace

void PartitionVerdict::differs(std::string what, std::int64_t records) {
    different += records;
    if (differences.size() < kDifferencesKept) differences.push_back(std::move(what));
}

std::string_view difference_of(const kafka::Record& a, const kafka::Record& b) {
    if (a.key != b.key) return "key";
    if (a.value != b.value) return "value";
    if (a.headers != b.headers) return "headers";
    if (a.timestamp != b.timestamp) return "timestamp";
    return {};
}

Task<Status> compare_replica(
    ComparedSides sides,
    EqualBatches known,
    PartitionVerdict& verdict,
    std::function<void(std::int64_t)> progress
) {
    const LogExtent common = sides.common_extent();
    const LogExtent source = sides.source_extent;
    verdict.behind = sides.source_window().overlap({sides.target_extent.end, source.end}).count();
    verdict.only_at_target =
        sides.target_extent.overlap({sides.window.start, source.start}).count();
    count_deleted(sides, {source.start, std::min(sides.target_extent.start, source.end)}, verdict);
    const Offset target_end = sides.target_extent.end;
    if (target_end > Offset(0))
        verdict.never_replicated = std::max<std::int64_t>(0, source.start - target_end);
    if (const std::int64_t ahead = target_end - source.end; ahead > 0 && sides.is_idle) {
        verdict.only_at_target += ahead;
    } else if (ahead > 0) {
        verdict.differs(
            concat(
                "the target ends at offset ",
                target_end.value,
                ", but the source at ",
                source.end.value
            ),
            ahead
        );
    }
    if (common.start >= common.end) co_return Status{};
    if (sides.compacted && !known.covers(common)) known = {};
    const Offset first = std::clamp(known.start, common.start, common.end);
    const Offset end = std::clamp(known.end, first, common.end);
    verdict.compared = verdict.by_digest = end - first;
    if (first == end) co_return co_await read_replica_range(sides, common, verdict, progress);
    SEALANE_CO_CHECK(co_await read_replica_range(sides, {common.start, first}, verdict, progress));
    co_return co_await read_replica_range(sides, {end, common.end}, verdict, progress);
}

}  // namespace sealane::topology
