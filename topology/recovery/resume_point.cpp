#include "topology/recovery/resume_point.hpp"

#include "common/base/coverage_marks.hpp"
#include "common/base/mutants.hpp"
#include "common/client/log_extents.hpp"
#include "common/failover/carried_ranges.hpp"
#include "common/link/kafka_tail.hpp"
#include "common/link/leader_retry.hpp"
#include "common/link/restore_signs.hpp"
#include "common/link/root_queries.hpp"
#include "common/link/source_mark.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

// Reads a partition's root ranges, for ascending offsets.
class RootRangeCursor {
 public:
    RootRangeCursor(client::ClusterClient& cluster, TopicPartition partition, Duration timeout)
        : cluster_(cluster), partition_(std::move(partition)), timeout_(timeout) {}

    // The first range that ends after the offset, or null. It is valid until the next call.
    Task<Result<const kafka::RootRange*>> seek(Offset offset) {
        constexpr std::int32_t kRangesInPage = 5000;
        while (next_ < page_.size() && page_[next_].target_base + page_[next_].count <= offset)
            ++next_;
        if (next_ == page_.size() && !has_ended_) {
            kafka::MirrorRootsRequest request{partition_.topic, partition_.partition};
            request.ranges_from = offset;
            request.max_ranges = kRangesInPage;
            const Instant deadline = cluster_.world().now() + timeout_;
            SEALANE_CO_TRY(auto map, co_await client::request_roots(cluster_, request, deadline));
            page_ = std::move(map.ranges);
            next_ = 0;
            has_ended_ = page_.empty();
        }
        co_return has_ended_ ? nullptr : &page_[next_];
    }

 private:
    client::ClusterClient& cluster_;
    TopicPartition partition_;
    Duration timeout_;
    std::vector<kafka::RootRange> page_;
    std::size_t next_ = 0;
    bool has_ended_ = false;
};

// A restored region gets its sites' records again in a new order. Equal records can then follow
// different ones, and the duplicates that the target has dropped have no copy to compare. This
// compares the root maps of both clusters instead, and reads no records.
class ReorderSearch {
 public:
    ReorderSearch(const ComparedSides& sides, const CopiedLog& own)
        : sides_(sides), own_(own), source_{own.origin.topic_name, own.origin.partition_index} {}

    // The first source offset below the link's position that the maps show to have changed.
    Task<Result<std::optional<Offset>>> run() {
        const Offset end = std::min(own_.position.next, sides_.source_extent.end);
        // Compaction thins out the maps, and such a log is compared from its start anyway.
        if (own_.has_ranges || sides_.compacted || end <= sides_.source_extent.start)
            co_return std::nullopt;
        SEALANE_CO_TRY(
            roots_, co_await client::read_root_states(sides_.target, own_.target(), deadline())
        );
        if (!client::has_relayed(roots_, own_.origin)) co_return std::nullopt;
        const auto missing = co_await first_missing(end);
        if (!missing && missing.error().code() == ErrorCode::kUnsupportedVersion)
            co_return std::nullopt;
        if (!missing) co_return fail(missing.error());
        SEALANE_CO_TRY(const Offset first, co_await first_moved(*missing));
        co_return first < end ? std::optional(first) : std::nullopt;
    }

 private:
    [[nodiscard]] Instant deadline() const { return sides_.target.world().now() + sides_.timeout; }

    // The first record that is beyond all that the target has had of its root, or `end`.
    Task<Result<Offset>> first_missing(Offset end) {
        RootRangeCursor source(sides_.source, source_, sides_.timeout);
        for (Offset at = sides_.source_extent.start; at < end;) {
            SEALANE_CO_TRY(const auto* const range, co_await source.seek(at));
            if (range == nullptr) break;
            at = range->target_base + range->count;
            const auto root = std::ranges::find(roots_, range->root, &kafka::RootState::origin);
            if (range->is_lost || root == roots_.end() ||
                std::ranges::count(root->paths, own_.origin, &kafka::RootPath::source) == 0)
                continue;
            Offset reached = std::max(root->next, range->root_base);
            for (const kafka::RootFork& fork : root->forks) reached = std::max(reached, fork.end);
            const Offset first = range->target_base + (reached - range->root_base);
            if (first < at) co_return std::min(first, end);
        }
        co_return end;
    }

    // The first source offset whose copy has another place in a root than it has itself, or `end`.
    Task<Result<Offset>> first_moved(Offset end) {
        RootRangeCursor source(sides_.source, source_, sides_.timeout);
        RootRangeCursor target(sides_.target, own_.target(), sides_.timeout);
        for (Offset at = sides_.source_extent.start; at < end;) {
            SEALANE_CO_TRY(
                const auto copies,
                co_await client::read_copied_ranges(sides_.target, own_, at, deadline())
            );
            if (copies.empty()) break;
            for (const kafka::CarriedRange& copy : copies) {
                const std::int64_t shift = copy.target - copy.source;
                const Offset to = std::min(end, copy.source + copy.count);
                for (at = std::max({at, copy.source, sides_.target_extent.start - shift});
                     at < to;) {
                    SEALANE_CO_TRY(const auto* const ours, co_await target.seek(at + shift));
                    SEALANE_CO_TRY(const auto* const theirs, co_await source.seek(at));
                    if (!is_relayed(ours, at + shift)) break;
                    if (theirs == nullptr || theirs->target_base > at ||
                        !is_same_place(*theirs, *ours, shift))
                        co_return at;
                    at = std::min(
                        {to,
                         theirs->target_base + theirs->count,
                         ours->target_base + (ours->count - shift)}
                    );
                }
                at = copy.source + copy.count;
            }
        }
        co_return end;
    }

    [[nodiscard]] bool is_relayed(const kafka::RootRange* range, Offset offset) const {
        return range != nullptr && range->target_base <= offset &&
               client::cluster_id_of(range->root) != own_.origin.cluster_id;
    }

    static bool is_same_place(
        const kafka::RootRange& original, const kafka::RootRange& copy, std::int64_t shift
    ) {
        return client::cluster_id_of(original.root) == client::cluster_id_of(copy.root) &&
               original.root.topic_id == copy.root.topic_id &&
               original.root.partition_index == copy.root.partition_index &&
               original.root_base - original.target_base ==
                   copy.root_base - copy.target_base + shift;
    }

    const ComparedSides& sides_;
    const CopiedLog& own_;
    TopicPartition source_;
    std::vector<kafka::RootState> roots_;  // at the target
};

class ResumeSearch {
 public:
    ResumeSearch(ComparedSides sides, const PartitionCopies& history)
        : sides_(std::move(sides)),
          history_(history),
          source_{history.origin.topic_name, history.origin.partition_index},
          target_{
              history.target_topic,
              history.target_partition.value_or(history.origin.partition_index)
          } {
        sides_.rule_filter = history.rule_filter;
        sides_.rules_from = history.rules_from;
    }

    Task<Result<PartitionFinding>> run() {
        SEALANE_CO_CHECK(co_await read_extents());
        ResumePoint point;
        point.origin = history_.origin;
        point.after.target_topic = history_.target_topic;
        point.after.next = sides_.source_extent.start;
        if (const std::optional<CopiedLog>& own = history_.own) {
            SEALANE_CO_TRY(CommonRecords common, co_await compare_own_copy(*own));
            SEALANE_CO_TRY(const bool has_lost_tail, co_await target_has_lost_tail());
            SEALANE_CO_TRY(const bool has_diverged, co_await source_has_diverged(common));
            if (!has_diverged && !has_lost_tail) co_return co_await pass_restored_records(common);
            SEALANE_CO_TRY(
                common,
                co_await extend_common_records(sides_, *own, history_.has_schema_ids, common)
            );
            go_back(point, common);
            point.before->has_lost_tail = has_lost_tail;
        }
        SEALANE_CO_TRY(const EarlierCopies earlier, co_await find_earlier_copies());
        if (!point.before && earlier.end == kNoOffset) {
            SEALANE_CO_TRY(const bool seems_restored, co_await repeats_from(point.after.next));
            if (!seems_restored) co_return PartitionFinding{};
            point.uncertain = sides_.source_extent.end - point.after.next;
        }
        co_return co_await resume_after(earlier, std::move(point));
    }

 private:
    // The records of the source that the target has from an earlier origin.
    struct EarlierCopies {
        Offset end = kNoOffset;    // if there are any
        Offset uncompared_end{0};  // up to here, the target may have compacted more of them away
    };

    Task<Result<CommonRecords>> compare_own_copy(CopiedLog own) {
        ReorderSearch search(sides_, own);
        SEALANE_CO_TRY(auto reordered, co_await search.run());
        if (reordered) SEALANE_MARK("renewal-finds-new-order");
        if (SEALANE_MUTANT("renewal-ignores-order")) reordered.reset();
        own.position.next = reordered.value_or(own.position.next);
        SEALANE_CO_TRY(
            CommonRecords common, co_await find_common_records(sides_, own, history_.has_schema_ids)
        );
        if (!common.first_different) common.first_different = reordered;
        co_return common;
    }

    Task<Result<PartitionFinding>> resume_after(EarlierCopies earlier, ResumePoint point) {
        point.target_partition = target_.partition;
        point.after.next = std::max(point.after.next, earlier.end);
        point.uncertain = std::max(point.uncertain, earlier.uncompared_end - point.after.next);
        SEALANE_CO_CHECK(co_await mark_last_batch(point.after));
        co_return PartitionFinding{std::move(point)};
    }

    // Whether the mirror would stop at this offset, because restored records follow.
    Task<Result<bool>> repeats_from(Offset from) {
        if (history_.earlier.empty() || !history_.exists) co_return false;
        SEALANE_CO_TRY(
            const auto stable,
            co_await read_extent(
                sides_.source, source_, kNoLeaderEpoch, client::Isolation::kReadCommitted
            )
        );
        RecordCursor source(
            sides_.source,
            source_,
            std::max(from, stable.start),
            stable.end,
            sides_.timeout,
            client::Isolation::kReadCommitted
        );
        source.set_filter(sides_.rule_filter);
        const Status read = co_await source.fill();
        co_await source.stop();
        SEALANE_CO_CHECK(read);
        if (source.front() == nullptr) co_return false;
        co_return co_await client::repeats_earlier_copy(
            sides_.target,
            history_.own,
            history_.earlier,
            client::sample_record(*source.front()),
            sides_.timeout
        );
    }

    // The position is valid, but a restore may have continued since the last renewal.
    Task<Result<PartitionFinding>> pass_restored_records(CommonRecords common) {
        const kafka::LinkPosition& position = history_.own->position;
        SEALANE_CO_TRY(const bool repeats, co_await repeats_from(position.next));
        if (!repeats)
            co_return PartitionFinding{
                {}, !common.last && position.next > sides_.source_extent.start
            };
        ResumePoint point{history_.origin, position, position.next, position};
        point.after.last_epoch = kNoLeaderEpoch;
        SEALANE_CO_TRY(const EarlierCopies earlier, co_await find_earlier_copies());
        co_return co_await resume_after(earlier, std::move(point));
    }

    Task<Result<client::LogExtent>> read_extent(
        client::ClusterClient& cluster,
        TopicPartition partition,
        LeaderEpoch epoch,
        client::Isolation isolation = client::Isolation::kReadUncommitted
    ) const {
        const Instant deadline = cluster.world().now() + sides_.timeout;
        const std::map<TopicPartition, LeaderEpoch> asked{{partition, epoch}};
        const auto attempt = [&](client::Leader leader) -> Task<Result<client::LogExtent>> {
            const auto logs = co_await client::log_extents(
                cluster,
                leader.broker,
                asked,
                isolation == client::Isolation::kReadCommitted,
                deadline
            );
            co_return logs.at(partition);
        };
        co_return co_await client::retry_at_leader(cluster, partition, deadline, attempt);
    }

    Task<Status> read_extents() {
        SEALANE_CO_TRY(
            const auto copy, co_await read_extent(sides_.target, target_, kNoLeaderEpoch)
        );
        sides_.target_extent = {copy.start, copy.end};
        sides_.source_extent = {Offset(0), Offset(0)};
        if (!history_.exists) co_return Status{};
        const LeaderEpoch epoch = history_.own ? history_.own->position.last_epoch : kNoLeaderEpoch;
        SEALANE_CO_TRY(source_log_, co_await read_extent(sides_.source, source_, epoch));
        sides_.source_extent = {source_log_.start, source_log_.end};
        co_return Status{};
    }

    // Returns no batch if the source's log does not have the offset.
    Task<Result<std::optional<kafka::RecordBatch>>> source_batch(Offset offset) {
        if (offset < sides_.source_extent.start || offset >= sides_.source_extent.end)
            co_return std::nullopt;
        const auto fetch = [&](client::Leader) {
            return client::fetch_batch(
                sides_.source, source_, offset, client::Isolation::kReadUncommitted, sides_.timeout
            );
        };
        const Instant deadline = sides_.source.world().now() + sides_.timeout;
        const auto fetched =
            co_await client::retry_at_leader(sides_.source, source_, deadline, fetch);
        if (fetched) co_return std::optional(fetched->batches.front());
        if (fetched.error().code() == ErrorCode::kBusy) co_return std::nullopt;
        co_return fail(fetched.error());
    }

    Task<Result<bool>> target_has_lost_tail() {
        SEALANE_CO_TRY(
            const auto tail,
            co_await client::check_tail(
                sides_.target, target_, history_.own->position, sides_.timeout
            )
        );
        co_return tail == client::CopyTail::kLost;
    }

    // A position with an epoch was the end of a batch, and the mirror stops if it no longer is.
    Task<Result<bool>> is_inside_batch(const kafka::LinkPosition& position) {
        if (history_.own->has_ranges || position.last_epoch == kNoLeaderEpoch) co_return false;
        const auto read = co_await source_batch(position.next - 1);
        if (!read && client::is_unreadable_batch(read.error().code())) co_return false;
        if (!read) co_return fail(read.error());
        const std::optional<kafka::RecordBatch>& batch = *read;
        if (!batch || batch->view().base_offset() >= position.next) co_return false;
        co_return position.next < batch->view().next_offset();
    }

    Task<Result<bool>> source_has_diverged(CommonRecords common) {
        const kafka::LinkPosition& position = history_.own->position;
        if (history_.is_reported_truncated || common.first_different ||
            position.next > sides_.source_extent.end ||
            client::epochs_contradict(position.next, position.last_epoch, source_log_))
            co_return true;
        SEALANE_CO_TRY(const bool is_inside, co_await is_inside_batch(position));
        if (is_inside) SEALANE_MARK("position-inside-batch");
        if (is_inside && !SEALANE_MUTANT("renewal-ignores-batches")) co_return true;
        SEALANE_CO_TRY(const auto marked, co_await source_batch(position.mark.offset));
        if (marked && client::is_comparable(position.mark, *marked))
            co_return client::contradicts(position.mark, *marked);
        // A sample of the original would differ from a masked copy.
        if (sides_.rule_filter || position.next <= sides_.rules_from) co_return false;
        const client::LogRange replicated{sides_.source_extent.start, position.next};
        SEALANE_CO_TRY(
            const auto last,
            co_await client::sample_last_record(sides_.source, source_, replicated, sides_.timeout)
        );
        co_return co_await client::is_rewritten(sides_.target, *history_.own, last, sides_.timeout);
    }

    void go_back(ResumePoint& point, const CommonRecords& common) const {
        const kafka::LinkPosition& before = point.before.emplace(history_.own->position);
        point.fork = common.last ? common.last->source + 1
                                 : std::min(before.next, sides_.source_extent.start);
        point.after.next = point.fork;
        point.may_have_expired = !common.last && point.fork > Offset(0);
        if (sides_.compacted || (!common.last && sides_.target_extent.start > Offset(0))) {
            const Offset end = std::min(before.next, sides_.source_extent.end);
            // A mirror that has not noticed the restore has replicated some of the new records.
            const bool has_continued = sides_.compacted && !history_.is_reported_truncated;
            point.uncertain =
                (has_continued ? end : common.first_different.value_or(end)) - point.fork;
        }
        if (!common.last || !history_.own->has_ranges) return;
        kafka::LinkPosition kept = before;
        failover::truncate_to_target(kept, common.last->target);
        failover::add_range(kept.ranges, *common.last);
        point.after.ranges = std::move(kept.ranges);
        point.after.others = before.others;
    }

    Task<Result<EarlierCopies>> find_earlier_copies() {
        EarlierCopies found;
        // Without timestamps, a new topic could begin with equal records by chance.
        if (sides_.stamps_times) co_return found;
        for (const CopiedLog& copy : history_.earlier) {
            SEALANE_CO_TRY(
                CommonRecords common,
                co_await find_common_records(sides_, copy, history_.has_schema_ids)
            );
            SEALANE_CO_TRY(
                common,
                co_await extend_common_records(sides_, copy, history_.has_schema_ids, common)
            );
            if (!common.last) continue;
            found.end = std::max(found.end, common.last->source + 1);
            if (!sides_.compacted) continue;
            const Offset copied = std::min(copy.position.next, sides_.source_extent.end);
            found.uncompared_end =
                std::max(found.uncompared_end, common.first_different.value_or(copied));
        }
        co_return found;
    }

    // The mark lets the mirror notice the next restore. A position inside a batch gets no epoch,
    // which allows the mirror to begin there.
    Task<Status> mark_last_batch(kafka::LinkPosition& position) {
        SEALANE_CO_TRY(const auto batch, co_await source_batch(position.next - 1));
        if (!batch) co_return Status{};
        // Under record rules, the target must not learn the checksum of an original batch.
        position.mark = sides_.rule_filter
                            ? kafka::SourceMark{}
                            : client::source_mark_of(batch->view()).value_or(kafka::SourceMark{});
        if (batch->view().next_offset() == position.next)
            position.last_epoch = batch->view().leader_epoch();
        co_return Status{};
    }

    ComparedSides sides_;
    const PartitionCopies& history_;
    TopicPartition source_;
    TopicPartition target_;
    client::LogExtent source_log_;
};

}  // namespace

Task<Result<PartitionFinding>> find_resume_point(
    client::ClusterClient& source,
    client::ClusterClient& target,
    PartitionCopies history,
    Duration timeout
) {
    SEALANE_CO_TRY(
        history.earlier,
        co_await client::without_former_regions(target, std::move(history.earlier), timeout)
    );
    ResumeSearch search(
        {source, target, {}, {}, timeout, history.is_compacted, history.is_restamped}, history
    );
    co_return co_await search.run();
}

}  // namespace sealane::topology
