#include "topology/verify/compare_aggregate.hpp"

#include "common/kafka/messages/mirror_root_types.hpp"
#include "common/link/origin_runs.hpp"
#include "common/link/root_queries.hpp"
#include "topology/verify/common_records.hpp"
#include "topology/verify/deleted_records.hpp"
#include "topology/verify/other_paths.hpp"
#include "topology/verify/record_cursor.hpp"
#include "topology/verify/time_window.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;
using Run = kafka::MirrorRunsResponse::Run;

// The runs of one origin in a target partition, by target offset.
struct OriginRuns {
    std::vector<Run> runs;
    Offset position{0};  // where the origin continues, which the target knows without any run
    std::vector<LogExtent> elsewhere;  // source offsets that have arrived over another path
    // The earlier origins whose records a restored source has, each with the source offset at which
    // they end. The oldest is first.
    std::vector<std::pair<kafka::MirrorOrigin, Offset>> inherited;
    [[nodiscard]] bool is_elsewhere(Offset source) const {
        const auto found = std::ranges::upper_bound(elsewhere, source, {}, &LogExtent::end);
        return found != elsewhere.end() && found->start <= source;
    }
    // The source offset behind a target offset; nothing when another origin wrote it.
    [[nodiscard]] std::optional<Offset> source_of(Offset target) const {
        const auto after = std::ranges::upper_bound(runs, target, {}, &Run::target_base_offset);
        if (after == runs.begin()) return std::nullopt;
        const Run& run = *std::prev(after);
        const Offset source = run.source_base_offset + (target - run.target_base_offset);
        return source < run.source_end_offset ? std::optional(source) : std::nullopt;
    }
    [[nodiscard]] Offset first_source() const {
        return runs.empty() ? position : runs.front().source_base_offset;
    }
    [[nodiscard]] Offset next_source() const {
        return runs.empty() ? position : runs.back().source_end_offset;
    }
    // From the first copy of these source offsets to the end of the last one.
    [[nodiscard]] LogExtent target_extent(LogExtent source) const {
        LogExtent found;
        for (const Run& run : runs) {
            const LogExtent part = source.overlap({run.source_base_offset, run.source_end_offset});
            if (part.count() == 0) continue;
            const std::int64_t shift = run.target_base_offset - run.source_base_offset;
            if (found.start == kNoOffset) found.start = part.start + shift;
            found.end = part.end + shift;
        }
        return found;
    }
    [[nodiscard]] std::int64_t count_in(LogExtent source) const {
        std::int64_t count = 0;
        for (const Run& run : runs)
            count += source.overlap({run.source_base_offset, run.source_end_offset}).count();
        return count;
    }
};

// The source offsets that the mirror knowingly left out: markers, compaction, or its ledger.
// A filter explains nothing here, because the comparison applies it too.
class ExplainedHoles {
 public:
    explicit ExplainedHoles(const OriginRuns& origin) {
        for (const Run& run : origin.runs)
            if (run.hole_reason != kafka::kNoHole && run.hole_reason != kafka::kHoleFiltered)
                holes_.push_back({run.hole_base_offset, run.source_base_offset});
        std::ranges::sort(holes_, {}, &LogExtent::start);
    }
    // Offsets must be asked for in ascending order.
    [[nodiscard]] bool contain(Offset at) {
        while (next_ < holes_.size() && holes_[next_].end <= at) ++next_;
        return next_ < holes_.size() && holes_[next_].start <= at;
    }

 private:
    std::vector<LogExtent> holes_;
    std::size_t next_ = 0;
};

// The part of a run that is compared: what the mirror has appended since the ends were looked up is
// not, nor what the target has expired.
std::optional<Run> within(const LogExtent& extent, Run run) {
    const std::int64_t count = run.source_end_offset - run.source_base_offset;
    const Offset first = std::max(run.target_base_offset, extent.start);
    const Offset end = std::min(run.target_base_offset + count, extent.end);
    if (first >= end) return std::nullopt;
    run.source_end_offset = run.source_base_offset + (end - run.target_base_offset);
    run.source_base_offset = run.source_base_offset + (first - run.target_base_offset);
    run.target_base_offset = first;
    return run;
}

using OriginTest = std::function<bool(const kafka::MirrorOrigin&)>;

// The runs of a partition whose origins pass the test.
Task<Result<OriginRuns>> read_runs(
    client::ClusterClient& cluster,
    TopicPartition partition,
    LogExtent extent,
    OriginTest is_wanted,
    Duration timeout
) {
    OriginRuns found;
    Offset from = extent.start;
    while (from < extent.end) {
        const Instant deadline = cluster.world().now() + timeout;
        const kafka::MirrorRunsRequest request{partition.topic, partition.partition, {}, from};
        SEALANE_CO_TRY(
            const auto answer, co_await client::request_runs(cluster, request, deadline)
        );
        if (answer.runs.empty()) co_return found;
        for (const Run& run : answer.runs) {
            const auto& origin = answer.origins.at(static_cast<std::size_t>(run.origin_index));
            const auto compared = within(extent, run);
            if (compared && is_wanted(origin)) found.runs.push_back(*compared);
            from = run.target_base_offset + (run.source_end_offset - run.source_base_offset);
        }
    }
    co_return found;
}

// A topic that was restored from a backup begins with records that the target got from an earlier
// origin. This puts their runs before the others.
Task<Status> add_inherited_runs(ComparedSides sides, CopiedLog earlier, OriginRuns& all) {
    std::vector<Run>& own = all.runs;
    if (!own.empty()) {
        earlier.position.next = own.front().source_base_offset;
        sides.target_extent.end = own.front().target_base_offset;
    }
    SEALANE_CO_TRY(
        const auto common, co_await find_common_records(sides, earlier, sides.changes_records())
    );
    if (!common.last) co_return Status{};
    const TopicPartition partition = earlier.target();
    const LogExtent extent{sides.target_extent.start, common.last->target + 1};
    const auto is_earlier = [&](const kafka::MirrorOrigin& origin) {
        return origin == earlier.origin;
    };
    SEALANE_CO_TRY(
        const auto found,
        co_await read_runs(sides.target, partition, extent, is_earlier, sides.timeout)
    );
    own.insert(own.begin(), found.runs.begin(), found.runs.end());
    all.inherited.emplace(all.inherited.begin(), earlier.origin, common.last->source + 1);
    co_return Status{};
}

// A recreated topic is another origin: what the old one left is not compared.
kafka::MirrorOrigin compared_origin(const ComparedSides& sides, const TopicPartition& source) {
    if (sides.origin)
        return {sides.origin->cluster_id, sides.origin->topic_id, source.topic, source.partition};
    const client::TopicInfo* const topic = sides.source.metadata().topic(source.topic);
    const Uuid topic_id = topic == nullptr ? Uuid{} : topic->id;
    return {sides.source.metadata().cluster_id(), topic_id, source.topic, source.partition};
}

// The source offsets below the link's position that are in none of its runs.
std::vector<LogExtent> passed_offsets(const OriginRuns& own, LogExtent source, Offset position) {
    std::vector<LogExtent> passed;
    const auto add_until = [&](Offset next) {
        const Offset end = std::min({next, position, source.end});
        if (source.start < end) passed.push_back({source.start, end});
    };
    for (const Run& run : own.runs) {
        add_until(run.source_base_offset);
        source.start = std::max(source.start, run.source_end_offset);
    }
    add_until(position);
    return passed;
}

Task<Result<OriginRuns>> replicated_runs(
    ComparedSides sides,
    Offset position,
    const std::vector<kafka::RootState>& roots,
    const PartitionVerdict& verdict
) {
    const kafka::MirrorOrigin own = compared_origin(sides, verdict.source);
    std::vector<kafka::MirrorOrigin> namesakes;  // the newest first
    const auto is_source = [&](const kafka::MirrorOrigin& origin) {
        if (origin == own) return true;
        if (origin.topic_name == verdict.source.topic && std::ranges::count(namesakes, origin) == 0)
            namesakes.insert(namesakes.begin(), origin);
        return false;
    };
    SEALANE_CO_TRY(
        const LogExtent extent, co_await window_in_aggregate(sides, own, verdict.target)
    );
    SEALANE_CO_TRY(
        OriginRuns found,
        co_await read_runs(sides.target, verdict.target, extent, is_source, sides.timeout)
    );
    if (extent.start > sides.target_extent.start) co_return found;
    for (const kafka::MirrorOrigin& origin : namesakes) {
        if (origin.partition_index != verdict.source.partition) continue;
        if (client::has_relayed(roots, origin) || client::has_relayed(roots, own)) continue;
        CopiedLog earlier{origin, {}, false, verdict.target.partition};
        earlier.position.target_topic = verdict.target.topic;
        earlier.position.next = position;
        SEALANE_CO_CHECK(co_await add_inherited_runs(sides, std::move(earlier), found));
    }
    co_return found;
}

// Compares the records that the link has passed over because another path had delivered them, and
// returns their source offsets. The target knows inherited records by their earlier origin.
Task<Result<std::vector<LogExtent>>> compare_passed_records(
    const ComparedSides& sides,
    const OriginRuns& runs,
    Offset position,
    const std::vector<kafka::RootState>& roots,
    PartitionVerdict& verdict
) {
    LogExtent rest = sides.source_window();
    auto origins = runs.inherited;
    origins.emplace_back(compared_origin(sides, verdict.source), rest.end);
    std::vector<LogExtent> all;
    for (const auto& [origin, end] : origins) {
        const auto passed = passed_offsets(runs, {rest.start, std::min(end, rest.end)}, position);
        SEALANE_CO_TRY(
            const auto judged, co_await compare_other_paths(sides, origin, roots, passed, verdict)
        );
        all.insert(all.end(), judged.begin(), judged.end());
        rest.start = std::max(rest.start, end);
    }
    co_return all;
}

// In an active/active pair the source also holds the target's records, which no link sends back.
// Apache Kafka keeps no runs; if they cannot be read, such records count as missing.
Task<OriginRuns> runs_from_target(ComparedSides sides, const PartitionVerdict& verdict) {
    const auto is_target = [&](const kafka::MirrorOrigin& origin) {
        return origin.cluster_id == sides.target.metadata().cluster_id();
    };
    const auto runs = co_await read_runs(
        sides.source, verdict.source, sides.source_window(), is_target, sides.timeout
    );
    co_return runs.value_or(OriginRuns{});
}

// Judges the target's records of the origin and the source's records, each in their order.
class SideBySide {
 public:
    SideBySide(
        const OriginRuns& runs,
        const OriginRuns& from_target,
        PartitionVerdict& verdict,
        const ComparedSides& sides
    )
        : runs_(runs), holes_(runs), from_target_(from_target), verdict_(verdict), sides_(sides) {}

    // Takes one record from either cursor, or from both. False: both have ended.
    [[nodiscard]] bool step(RecordCursor& source, RecordCursor& target) {
        const kafka::Record* const theirs = source.front();
        const kafka::Record* const ours = target.front();
        if (theirs != nullptr && runs_.is_elsewhere(theirs->offset)) {
            source.pop();
            return true;
        }
        if (ours == nullptr) {
            if (theirs == nullptr) return false;
            after_the_target(theirs->offset);
            source.pop();
            return true;
        }
        const auto wanted = runs_.source_of(ours->offset);
        if (!wanted || *wanted < sides_.source_window().start || *wanted >= sides_.window.end) {
            target.pop();
        } else if (theirs == nullptr || theirs->offset > *wanted) {
            missing_at_source(ours->offset, *wanted);
            target.pop();
        } else if (theirs->offset < *wanted) {
            missing_at_target(theirs->offset);
            source.pop();
        } else {
            compare(*theirs, *ours);
            source.pop();
            target.pop();
        }
        return true;
    }

 private:
    void compare(const kafka::Record& theirs, const kafka::Record& ours) {
        const std::string_view what = difference_of(theirs, ours);
        if (what.empty()) {
            ++verdict_.compared;
        } else {
            verdict_.differs(
                "source offset " + std::to_string(theirs.offset.value) + ": " + std::string(what) +
                (sides_.changes_records() && (what == "key" || what == "value")
                     ? " or its schema differs"
                     : " differs")
            );
        }
    }
    // What is left of the source: behind if the mirror has not been there yet, else missing.
    void after_the_target(Offset at) {
        if (at < runs_.next_source()) {
            missing_at_target(at);
        } else if (!from_target_.source_of(at)) {
            ++verdict_.behind;
        }
    }
    void missing_at_source(Offset at, Offset wanted) {
        if (sides_.compacted) {
            ++verdict_.superseded;
            return;
        }
        verdict_.differs(
            "target offset " + std::to_string(at.value) + " maps to source offset " +
            std::to_string(wanted.value) +
            (sides_.rule_filter ? ", which the record rules withhold, or which does not exist"
                                : ", which does not exist or was mapped before") +
            ", or which a failover has aborted"
        );
    }
    void missing_at_target(Offset at) {
        const bool is_expected = !holes_.contain(at) && !from_target_.source_of(at);
        const bool is_deleted = sides_.first_required != kNoOffset && at < runs_.first_source();
        if (is_expected && is_deleted) {
            count_deleted(sides_, {at, at + 1}, verdict_);
        } else if (sides_.compacted) {
            ++verdict_.superseded;
        } else if (is_expected) {
            verdict_.differs("source offset " + std::to_string(at.value) + " is not at the target");
        }
    }

    const OriginRuns& runs_;
    ExplainedHoles holes_;
    const OriginRuns& from_target_;
    PartitionVerdict& verdict_;
    const ComparedSides& sides_;
};

Task<Status> walk_side_by_side(
    RecordCursor& source,
    RecordCursor& target,
    SideBySide& sides,
    const PartitionVerdict& verdict,
    std::function<void(std::int64_t)> progress
) {
    while (true) {
        progress(verdict.compared);
        SEALANE_CO_CHECK(co_await source.fill());
        SEALANE_CO_CHECK(co_await target.fill());
        while (source.is_ready() && target.is_ready())
            if (!sides.step(source, target)) co_return Status{};
    }
}

}  // namespace

Task<Status> compare_aggregate(
    ComparedSides sides,
    Offset position,
    PartitionVerdict& verdict,
    std::function<void(std::int64_t)> progress
) {
    verdict.never_replicated = std::max<std::int64_t>(0, sides.source_extent.start - position);
    if (sides.window.count() == 0) co_return Status{};
    const Instant deadline = sides.target.world().now() + sides.timeout;
    std::vector<kafka::RootState> roots;
    if (sides.target_extent.end > Offset(0)) {
        SEALANE_CO_TRY(
            roots, co_await client::read_root_states(sides.target, verdict.target, deadline)
        );
    }
    SEALANE_CO_TRY(OriginRuns runs, co_await replicated_runs(sides, position, roots, verdict));
    SEALANE_CO_TRY(
        runs.elsewhere, co_await compare_passed_records(sides, runs, position, roots, verdict)
    );
    if (sides.first_required != kNoOffset) runs.position = position;
    const OriginRuns from_target = co_await runs_from_target(sides, verdict);
    // What either side has expired is counted, and not read.
    LogExtent read = sides.source_window();
    verdict.only_at_target = runs.count_in({sides.window.start, sides.source_extent.start});
    const Offset excused_end = std::min({sides.first_required, runs.first_source(), read.end});
    count_deleted(sides, {read.start, excused_end}, verdict);
    read.start = std::max(read.start, excused_end);
    RecordCursor source(
        sides.source,
        verdict.source,
        read.start,
        read.end,
        sides.timeout,
        client::Isolation::kReadCommitted
    );
    const LogExtent replicated = runs.target_extent({read.start, sides.window.end});
    RecordCursor target(
        sides.target, verdict.target, replicated.start, replicated.end, sides.timeout
    );
    source.set_filter(sides.source_filter);
    target.set_filter(sides.target_filter);
    SideBySide both(runs, from_target, verdict, sides);
    const Status status = co_await walk_side_by_side(source, target, both, verdict, progress);
    co_await source.stop();
    co_await target.stop();
    co_return status;
}

}  // namespace sealane::topology
