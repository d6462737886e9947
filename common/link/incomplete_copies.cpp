#include "common/link/incomplete_copies.hpp"

namespace sealane::client {

using runtime::Task;

namespace {

// `retained` is the response to kafka::kRetainedRecords.
bool keeps_more(
    const kafka::PartitionDigestResponse& retained, const kafka::MirrorLinkEnd& intact
) {
    const Offset first = retained.log_start_offset;
    return retained.digest.empty() && first < intact.end_offset &&
           (first < intact.start_offset || retained.rewritten_to < intact.end_offset);
}

}  // namespace

Task<Status> mark_incomplete_copies(
    ClusterClient& standby,
    NewPrimary& primary,
    std::vector<kafka::MirrorLinkEnd*> cuts,
    Duration timeout
) {
    std::erase_if(cuts, [](const auto* cut) { return cut->end_offset == Offset(0); });
    std::vector<DigestRange> ranges;
    ranges.reserve(cuts.size());
    for (const kafka::MirrorLinkEnd* cut : cuts) ranges.push_back({*cut, cut->end_offset});
    ConnectedPrimary own(standby);
    SEALANE_CO_TRY(const Digests copies, co_await own.digests(ranges, timeout));
    for (std::size_t i = 0; i < cuts.size(); ++i) {
        ranges[i].from = kafka::kRetainedRecords;
        ranges[i].end.start_offset = copies[i].log_start_offset;
        ranges[i].end.end_offset = std::min(
            cuts[i]->end_offset, std::max(copies[i].log_start_offset, copies[i].rewritten_to)
        );
    }
    SEALANE_CO_TRY(const Digests retained, co_await primary.digests(ranges, timeout));
    for (std::size_t i = 0; i < cuts.size(); ++i) {
        const Offset whole_from = ranges[i].end.end_offset;
        const Offset first = retained.at(i).log_start_offset;
        // Only an empty log can continue inside a batch, where a primary's log may start.
        const bool shares_nothing = first == cuts[i]->end_offset && whole_from < first;
        if (shares_nothing || keeps_more(retained[i], ranges[i].end))
            cuts[i]->start_offset = kafka::kCopyAgain;
    }
    co_return Status{};
}

kafka::MirrorLinkEnd intact_start_of(
    const std::string& topic, const kafka::MirrorPositionsResponse::Partition& log
) {
    const Offset start = log.is_damaged ? log.high_watermark : log.log_start_offset;
    return {topic, log.partition_index, std::max(start, log.gaps_below), {}, kNoOffset, start};
}

Task<Result<failover::LinkEnds>> find_late_starts(
    ClusterClient& primary, failover::LinkEnds starts, Duration timeout
) {
    std::vector<DigestRange> ranges;
    for (const kafka::MirrorLinkEnd& start : starts)
        ranges.push_back({start, kafka::kRetainedRecords});
    ConnectedPrimary connected(primary);
    SEALANE_CO_TRY(const Digests retained, co_await connected.digests(std::move(ranges), timeout));
    failover::LinkEnds late;
    for (std::size_t i = 0; i < starts.size(); ++i)
        if (keeps_more(retained[i], starts[i])) late.push_back(starts[i]);
    co_return late;
}

}  // namespace sealane::client
