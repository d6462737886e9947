#include "topology/verify/other_paths.hpp"

#include "common/base/text.hpp"
#include "common/link/origin_runs.hpp"
#include "common/link/root_queries.hpp"
#include "topology/verify/deleted_records.hpp"
#include "topology/verify/record_cursor.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::int64_t kOffsetsInBlock = 256;
constexpr std::int32_t kRangesAtOnce = 5000;

// Offsets of a log, and what turns them into those of the root with this index.
struct RootPiece {
    Offset start;
    Offset end;
    std::int64_t shift = 0;
    std::size_t root = 0;
    bool is_lost = false;
};
using RootPieces = std::vector<RootPiece>;

// The element of an ascending list that holds the offset, or null.
template <class Range>
const Range* range_holding(const std::vector<Range>& ranges, Offset offset) {
    const auto found = std::ranges::upper_bound(ranges, offset, {}, &Range::end);
    return found != ranges.end() && found->start <= offset ? &*found : nullptr;
}

// Adds the offset to an ascending list.
void add_to_extents(std::vector<LogExtent>& extents, Offset offset) {
    if (extents.empty() || extents.back().end != offset) extents.push_back({offset, offset});
    extents.back().end = offset + 1;
}

std::vector<LogExtent> joined_extents(std::vector<LogExtent> extents) {
    std::ranges::sort(extents, {}, &LogExtent::start);
    std::vector<LogExtent> joined;
    for (const LogExtent& next : extents) {
        if (joined.empty() || joined.back().end < next.start) joined.push_back(next);
        joined.back().end = std::max(joined.back().end, next.end);
    }
    return joined;
}

struct BlockSum {
    std::int64_t records = 0;
    std::uint64_t offsets = 0;
    std::uint64_t contents = 0;

    void add(Offset root_offset, const kafka::Record& record) {
        std::uint64_t hash = 0;
        const auto mix = [&hash](std::uint64_t value) {
            hash = (hash ^ value) * 0x9E3779B97F4A7C15ULL;
            hash ^= hash >> 29U;
        };
        const std::hash<std::string_view> of_text;
        const auto mix_bytes = [&](const auto& bytes) { mix(bytes ? of_text(bytes->text()) : 1); };
        mix(static_cast<std::uint64_t>(root_offset.value) + 1);
        offsets += hash;
        mix(static_cast<std::uint64_t>(record.timestamp.ms));
        mix_bytes(record.key);
        mix_bytes(record.value);
        for (const kafka::RecordHeader& header : record.headers) {
            mix(of_text(header.key));
            mix_bytes(header.value);
        }
        contents += hash;
        ++records;
    }
};

// An earlier broker knows only the source of each run, and Apache Kafka has no runs.
Task<Result<std::vector<kafka::RootRange>>> next_root_ranges(
    client::ClusterClient& cluster, TopicPartition partition, Offset from, Instant deadline
) {
    kafka::MirrorRootsRequest request{partition.topic, partition.partition};
    request.ranges_from = from;
    request.max_ranges = kRangesAtOnce;
    auto map = co_await client::request_roots(cluster, request, deadline);
    if (map) co_return std::move(map->ranges);
    if (map.error().code() != ErrorCode::kUnsupportedVersion) co_return fail(map.error());
    std::vector<kafka::RootRange> ranges;
    const kafka::MirrorRunsRequest earlier{partition.topic, partition.partition, {}, from};
    const auto runs = co_await client::request_runs(cluster, earlier, deadline);
    if (!runs && runs.error().code() == ErrorCode::kUnsupportedVersion) co_return ranges;
    if (!runs) co_return fail(runs.error());
    for (const auto& run : runs->runs)
        ranges.push_back(
            {runs->origins.at(static_cast<std::size_t>(run.origin_index)),
             run.source_base_offset,
             run.target_base_offset,
             run.source_end_offset - run.source_base_offset,
             {}}
        );
    co_return ranges;
}

Task<Status> visit_records(RecordCursor& cursor, std::function<void(const kafka::Record&)> visit) {
    Status read;
    while ((read = co_await cursor.fill()) && cursor.front() != nullptr)
        for (; cursor.front() != nullptr; cursor.pop()) visit(*cursor.front());
    co_await cursor.stop();
    co_return read;
}

class OtherPathComparison {
 public:
    OtherPathComparison(
        ComparedSides sides, std::vector<kafka::RootState> roots, PartitionVerdict& verdict
    )
        : sides_(std::move(sides)),
          roots_(std::move(roots)),
          verdict_(verdict),
          stored_(roots_.size()),
          summed_(roots_.size()) {
        for (const kafka::RootState& root : roots_)
            mixed_ends_.push_back(
                sides_.mixed_rules_end ? sides_.mixed_rules_end(root.origin) : Offset(0)
            );
    }

    Task<Result<std::vector<LogExtent>>> run(
        kafka::MirrorOrigin source, std::vector<LogExtent> passed
    ) {
        SEALANE_CO_TRY(
            const auto theirs,
            co_await read_pieces(sides_.source, verdict_.source, sides_.source_extent)
        );
        SEALANE_CO_TRY(
            auto ours, co_await read_pieces(sides_.target, verdict_.target, sides_.target_extent)
        );
        const RootPieces all_ours = ours;
        std::erase_if(ours, [this](const RootPiece& one) {
            return one.is_lost || one.root == roots_.size();
        });
        for (const RootPiece& one : ours)
            stored_[one.root].push_back({one.start + one.shift, one.end + one.shift});
        for (auto& extents : stored_) extents = joined_extents(std::move(extents));

        const RootPiece local{{}, {}, 0, index_of(source)};
        RecordCursor at_source(
            sides_.source,
            verdict_.source,
            passed.front().start,
            passed.back().end,
            sides_.timeout,
            client::Isolation::kReadCommitted
        );
        at_source.set_filter(sides_.source_filter);
        const auto take_source = [&](const kafka::Record& record) {
            const RootPiece* const piece = range_holding(theirs, record.offset);
            if (range_holding(passed, record.offset) != nullptr)
                add_source(piece != nullptr ? *piece : local, record);
        };
        SEALANE_CO_CHECK(co_await visit_records(at_source, take_source));
        SEALANE_CO_CHECK(co_await find_lost(all_ours));
        if (blocks_.empty()) co_return judged_;
        for (auto& extents : summed_) extents = joined_extents(std::move(extents));

        RecordCursor at_target(
            sides_.target, verdict_.target, ours.front().start, ours.back().end, sides_.timeout
        );
        at_target.set_filter(sides_.target_filter);
        const auto take_target = [&](const kafka::Record& record) {
            const RootPiece* const piece = range_holding(ours, record.offset);
            if (piece == nullptr) return;
            const Offset offset = record.offset + piece->shift;
            if (range_holding(summed_[piece->root], offset) != nullptr)
                block_of(*piece, offset).target.add(offset, record);
        };
        SEALANE_CO_CHECK(co_await visit_records(at_target, take_target));
        for (const auto& [key, block] : blocks_) judge(block);
        co_return judged_;
    }

 private:
    static constexpr std::size_t kMostLostRecords = 1'000'000;

    struct Block {
        BlockSum source;
        BlockSum target;
        LogExtent source_offsets;
    };

    // The number of roots if the target does not know this one.
    [[nodiscard]] std::size_t index_of(const kafka::MirrorOrigin& root) const {
        return static_cast<std::size_t>(
            std::ranges::find(roots_, root, &kafka::RootState::origin) - roots_.begin()
        );
    }
    Block& block_of(const RootPiece& piece, Offset offset) {
        return blocks_[{piece.root, offset.value / kOffsetsInBlock}];
    }

    Task<Result<RootPieces>> read_pieces(
        client::ClusterClient& cluster, TopicPartition partition, LogExtent extent
    ) {
        RootPieces pieces;
        for (Offset from = extent.start; from < extent.end;) {
            const Instant deadline = cluster.world().now() + sides_.timeout;
            SEALANE_CO_TRY(
                const auto ranges, co_await next_root_ranges(cluster, partition, from, deadline)
            );
            if (ranges.empty()) break;
            for (const kafka::RootRange& range : ranges) {
                from = std::min(extent.end, range.target_base + range.count);
                if (range.target_base < from)
                    pieces.push_back(
                        {range.target_base,
                         from,
                         range.root_base - range.target_base,
                         index_of(range.root),
                         range.is_lost}
                    );
            }
        }
        co_return pieces;
    }

    void add_source(const RootPiece& piece, const kafka::Record& record) {
        if (piece.root == roots_.size()) return;
        const Offset offset = record.offset + piece.shift;
        const std::vector<LogExtent>& stored = stored_[piece.root];
        const auto holds = [offset](const kafka::RootGap& gap) {
            return gap.from <= offset && offset < gap.end;
        };
        // The target does not claim to have these, so the link's own runs must explain them.
        if (!piece.is_lost && (offset >= roots_[piece.root].next ||
                               std::ranges::any_of(roots_[piece.root].gaps, holds)))
            return;
        add_to_extents(judged_, record.offset);
        if (piece.is_lost) {
            if (lost_.size() < kMostLostRecords)
                lost_.emplace(hash_of(offset, record), record.offset);
            else
                ++verdict_.not_compared;
        } else if (offset < mixed_ends_[piece.root]) {
            ++verdict_.under_earlier_rules;
        } else if (range_holding(stored, offset) != nullptr) {
            Block& block = block_of(piece, offset);
            if (block.source.records == 0) block.source_offsets.start = record.offset;
            block.source_offsets.end = record.offset + 1;
            block.source.add(offset, record);
            add_to_extents(summed_[piece.root], offset);
        } else if (sides_.first_required != kNoOffset &&
                   (stored.empty() || offset < stored.front().start)) {
            count_deleted(sides_, {record.offset, record.offset + 1}, verdict_);
        } else if (sides_.compacted) {
            ++verdict_.superseded;
        } else {
            verdict_.differs(concat("source offset ", record.offset.value, " is not at the target")
            );
        }
    }

    static std::uint64_t hash_of(Offset root_offset, const kafka::Record& record) {
        BlockSum sum;
        sum.add(root_offset, record);
        return sum.contents;
    }

    // Records that their root has lost share their offsets with their replacements, and the target
    // may have mistaken one for the other. Only their content identifies them.
    Task<Status> find_lost(const RootPieces& ours) {
        if (lost_.empty()) co_return Status{};
        const LogExtent& extent = sides_.target_extent;
        RecordCursor at_target(
            sides_.target, verdict_.target, extent.start, extent.end, sides_.timeout
        );
        at_target.set_filter(sides_.target_filter);
        const auto take = [&](const kafka::Record& record) {
            const RootPiece* const piece = range_holding(ours, record.offset);
            if (piece != nullptr && lost_.extract(hash_of(record.offset + piece->shift, record)))
                ++verdict_.compared;
        };
        SEALANE_CO_CHECK(co_await visit_records(at_target, take));
        for (const auto& [hash, offset] : lost_)
            if (sides_.compacted || extent.start > Offset(0))
                ++verdict_.not_compared;
            else
                verdict_.differs(concat(
                    "source offset ",
                    offset.value,
                    " is not at the target: its site has lost it, and its replacement arrived first"
                ));
        co_return Status{};
    }

    void judge(const Block& block) {
        if (block.source.contents == block.target.contents) {
            verdict_.compared += block.source.records;
        } else if (sides_.compacted && block.source.offsets != block.target.offsets) {
            verdict_.superseded += block.source.records;
        } else {
            verdict_.differs(concat(
                "source offsets ",
                block.source_offsets.start.value,
                " to ",
                block.source_offsets.end.value - 1,
                ": at least one record differs from the copy that another link has delivered",
                std::exchange(advice_, "")
            ));
        }
    }

    ComparedSides sides_;
    std::vector<kafka::RootState> roots_;
    PartitionVerdict& verdict_;
    // For each root: its offsets that the target maps, and those of the source's summed records.
    std::vector<std::vector<LogExtent>> stored_;
    std::vector<std::vector<LogExtent>> summed_;
    std::vector<Offset> mixed_ends_;  // for each root, as in ComparedSides
    std::map<std::pair<std::size_t, std::int64_t>, Block> blocks_;
    std::multimap<std::uint64_t, Offset> lost_;  // source offsets by hash_of()
    std::vector<LogExtent> judged_;
    // It follows the first difference. No log says under which rules a copy has left its site.
    const char* advice_ =
        ". This is expected if the site's record rules or hash key changed between the two copies; "
        "in that case, pass --since with a time after the change";
};

}  // namespace

Task<Result<std::vector<LogExtent>>> compare_other_paths(
    ComparedSides sides,
    kafka::MirrorOrigin source,
    std::vector<kafka::RootState> at_target,
    std::vector<LogExtent> passed,
    PartitionVerdict& verdict
) {
    std::erase_if(at_target, [&source](const kafka::RootState& root) {
        const bool is_only_direct = root.origin == source && root.paths.size() == 1;
        return is_only_direct ||
               std::ranges::count(root.paths, source, &kafka::RootPath::source) == 0;
    });
    if (at_target.empty() || passed.empty()) co_return std::vector<LogExtent>{};
    OtherPathComparison comparison(std::move(sides), std::move(at_target), verdict);
    co_return co_await comparison.run(std::move(source), std::move(passed));
}

}  // namespace sealane::topology
