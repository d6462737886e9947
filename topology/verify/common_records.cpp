#include "topology/verify/common_records.hpp"

#include "common/failover/carried_ranges.hpp"
#include "common/link/many_partitions.hpp"
#include "common/schemas/schema_ids.hpp"
#include "topology/verify/content_match.hpp"

#include <deque>
#include <span>

namespace sealane::topology {
namespace {

using kafka::CarriedRange;
using runtime::Task;

class CommonSearch {
 public:
    CommonSearch(const ComparedSides& sides, const CopiedLog& copy, bool has_schema_ids)
        : sides_(sides),
          copy_(copy),
          has_schema_ids_(has_schema_ids),
          source_{copy.origin.topic_name, copy.origin.partition_index},
          target_(copy.target()),
          end_(std::min(copy.position.next, sides.source_extent.end)) {}

    Task<Result<CommonRecords>> search_ranges() {
        constexpr std::int64_t kFirstWindow = 64;
        constexpr std::int64_t kGrowth = 8;
        // An older mirror continues after a restore that compaction hides, so equal records may
        // follow different ones.
        const std::int64_t first = sides_.compacted ? end_.value : kFirstWindow;
        for (std::int64_t window = first; !found_.last && end_ > sides_.source_extent.start;
             window = std::min(window, INT64_MAX / kGrowth) * kGrowth) {
            const Offset from = std::max(sides_.source_extent.start, end_ - window);
            SEALANE_CO_CHECK(co_await compare_from(from));
            end_ = from;
        }
        co_return found_;
    }

    Task<Result<CommonRecords>> search_gap(CommonRecords known) {
        found_ = known;
        const std::vector<CarriedRange>& ranges = copy_.position.ranges;
        if (ranges.empty()) co_return found_;
        end_ = std::min(end_, known.first_different.value_or(end_));
        const Offset from = known.last
                                ? known.last->source + 1
                                : std::max(sides_.source_extent.start, ranges.front().source);
        const Offset first = *failover::translated(ranges, from);
        const auto after = std::ranges::lower_bound(ranges, end_, {}, &CarriedRange::source);
        const Offset last = after == ranges.end() ? failover::target_end(ranges) : after->target;
        const LogExtent kept{
            std::max(first, sides_.target_extent.start), std::min(last, sides_.target_extent.end)
        };
        if (from >= end_ || kept.start >= kept.end) co_return found_;
        constexpr auto kCommitted = client::Isolation::kReadCommitted;
        RecordCursor source(sides_.source, source_, from, end_, sides_.timeout, kCommitted);
        source.set_filter(sides_.rule_filter);
        RecordCursor target(
            sides_.target, target_, kept.start, kept.end, sides_.timeout, kCommitted
        );
        target.set_filter(sides_.digest_filter);
        const Status read =
            co_await match_in_order(source, target, sides_.compacted || first < kept.start);
        co_await source.stop();
        co_await target.stop();
        SEALANE_CO_CHECK(read);
        co_return found_;
    }

 private:
    // The record without what the link or the target may have changed.
    [[nodiscard]] kafka::Record comparable(kafka::Record record) const {
        constexpr std::size_t kSchemaPrefixBytes = 5;
        if (sides_.stamps_times) record.timestamp = {};
        for (std::optional<BufferSlice>* part : {&record.key, &record.value})
            if (has_schema_ids_ && *part && (*part)->size() >= kSchemaPrefixBytes &&
                (*part)->text().front() == '\0')
                *part = (*part)->from(kSchemaPrefixBytes);
        for (kafka::RecordHeader& header : record.headers)
            if (has_schema_ids_ && header.value)
                header.value = header.value->from(schemas::id_bytes_in(header));
        return record;
    }

    // Earlier record rules are not known any more, but they have kept the timestamp.
    [[nodiscard]] bool is_copy(const kafka::Record& original, const kafka::Record& copied) const {
        if (original.offset < sides_.rules_from && original.timestamp == copied.timestamp)
            return true;
        return difference_of(comparable(original), comparable(copied)).empty();
    }

    // Cuts the ranges to what both logs have, and groups those that are worth reading together.
    [[nodiscard]] std::vector<std::vector<CarriedRange>> readable_groups(
        const std::vector<CarriedRange>& ranges, Offset from
    ) const {
        std::vector<std::vector<CarriedRange>> groups;
        for (const CarriedRange& range : ranges) {
            const std::int64_t first = std::max<std::int64_t>(
                {0, from - range.source, sides_.target_extent.start - range.target}
            );
            const std::int64_t last =
                std::min({range.count, end_ - range.source, sides_.target_extent.end - range.target}
                );
            if (first >= last) continue;
            if (groups.empty() ||
                range.target - failover::target_end(groups.back()) > client::kShortReadOffsets)
                groups.emplace_back();
            groups.back().push_back({range.source + first, range.target + first, last - first});
        }
        return groups;
    }

    // Aborted records are read too: a restore aborts the transactions that its snapshot has open,
    // and the target may have their records.
    Task<Status> compare_from(Offset from) {
        while (from < end_) {
            const Instant deadline = sides_.target.world().now() + sides_.timeout;
            SEALANE_CO_TRY(
                const auto ranges,
                co_await client::read_copied_ranges(sides_.target, copy_, from, deadline)
            );
            if (ranges.empty()) break;
            for (const std::vector<CarriedRange>& group : readable_groups(ranges, from)) {
                if (group.front().source >= end_) break;
                RecordCursor source(
                    sides_.source,
                    source_,
                    group.front().source,
                    group.back().source + group.back().count,
                    sides_.timeout
                );
                source.include_markers();
                source.set_filter(sides_.rule_filter);
                RecordCursor target(
                    sides_.target,
                    target_,
                    group.front().target,
                    failover::target_end(group),
                    sides_.timeout,
                    copy_.has_ranges ? client::Isolation::kReadCommitted
                                     : client::Isolation::kReadUncommitted
                );
                target.set_filter(sides_.digest_filter);
                const Status read = co_await compare_ranges(source, target, group);
                co_await source.stop();
                co_await target.stop();
                SEALANE_CO_CHECK(read);
            }
            from = ranges.back().source + ranges.back().count;
        }
        co_return Status{};
    }

    // A record that only one side has proves nothing, because compaction may have removed it.
    Task<Status> compare_ranges(
        RecordCursor& source, RecordCursor& target, std::span<const CarriedRange> ranges
    ) {
        while (true) {
            if (!source.is_ready()) SEALANE_CO_CHECK(co_await source.fill());
            if (!target.is_ready()) SEALANE_CO_CHECK(co_await target.fill());
            const kafka::Record* const original = source.front();
            const kafka::Record* const copied = target.front();
            if (original == nullptr || copied == nullptr) co_return Status{};
            while (copied->offset >= ranges.front().target + ranges.front().count)
                ranges = ranges.subspan(1);
            const Offset wanted = ranges.front().source + (copied->offset - ranges.front().target);
            if (copied->offset < ranges.front().target || wanted < original->offset) {
                target.pop();
            } else if (original->offset < wanted) {
                source.pop();
            } else if (is_copy(*original, *copied)) {
                found_.last = CarriedRange{wanted, copied->offset, 1};
                source.pop();
            } else {
                found_.first_different = end_ = wanted;
                co_return Status{};
            }
        }
    }

    // Unless the target `has_removed` records, the first one that it lacks ends the common part.
    Task<Status> match_in_order(RecordCursor& source, RecordCursor& target, bool has_removed) {
        ContentMatch match(true);
        std::deque<Offset> waiting;
        while (true) {
            if (!source.is_ready()) SEALANE_CO_CHECK(co_await source.fill());
            if (source.front() != nullptr &&
                (has_removed ? match.wants_source() : waiting.empty())) {
                match.at_source(comparable(*source.front()));
                waiting.push_back(source.front()->offset);
                source.pop();
                continue;
            }
            if (!target.is_ready()) SEALANE_CO_CHECK(co_await target.fill());
            if (waiting.empty() || target.front() == nullptr) co_return Status{};
            const ContentMatch::Outcome outcome = match.at_target(comparable(*target.front()));
            if (outcome.found == ContentMatch::Found::kEqual) {
                const auto equal = waiting.begin() + std::ssize(outcome.missing);
                found_.last = CarriedRange{*equal, target.front()->offset, 1};
                waiting.erase(waiting.begin(), equal + 1);
            }
            target.pop();
        }
    }

    const ComparedSides& sides_;
    const CopiedLog& copy_;
    bool has_schema_ids_;
    TopicPartition source_;
    TopicPartition target_;
    Offset end_;  // no common record is at or after this source offset
    CommonRecords found_;
};

}  // namespace

Task<Result<CommonRecords>> find_common_records(
    ComparedSides sides, CopiedLog copy, bool has_schema_ids
) {
    CommonSearch search(sides, copy, has_schema_ids);
    co_return co_await search.search_ranges();
}

Task<Result<CommonRecords>> extend_common_records(
    ComparedSides sides, CopiedLog copy, bool has_schema_ids, CommonRecords common
) {
    CommonSearch search(sides, copy, has_schema_ids);
    co_return co_await search.search_gap(common);
}

}  // namespace sealane::topology
