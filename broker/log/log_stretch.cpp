// Reading without copies: batches that are known to be right and lie in memory are not read, but
// given as a stretch of their file, for the socket to send.

#include "broker/log/log_inner.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

Task<Result<std::optional<LogReadOutcome>>> PartitionLog::Inner::read_stretch(
    SegmentPtr segment, LogRead request
) {
    SEALANE_CO_TRY(const auto file, co_await files.log(*segment));
    VerifiedRuns& verified = segment->log_file.verified();
    verified.look(file->stamp());
    auto begin = known_position(*segment, request.from);
    if (!begin)
        begin = verified.position_of(static_cast<std::uint32_t>(request.from - segment->base));
    if (!begin) co_return std::nullopt;
    const auto most = std::min<std::size_t>(request.max_bytes, UINT32_MAX - *begin);
    const auto up_to = std::min<std::int64_t>(request.up_to - segment->base, UINT32_MAX);
    const auto last = verified.find(
        *begin,
        {.position = *begin + static_cast<std::uint32_t>(most),
         .next = static_cast<std::uint32_t>(up_to)}
    );
    if (!last) co_return std::nullopt;
    LogReadOutcome outcome{{}, segment->base + last->next};
    auto stretch = file->stretch(*begin, last->position - *begin);
    if (stretch == nullptr) {
        // What comes from the disk now is not what was looked at.
        verified.clear();
        co_return std::nullopt;
    }
    outcome.records.append(std::move(stretch));
    repay_check_ahead(outcome.records.size());
    remember_position(outcome.next_offset, *segment, last->position);
    co_return outcome;
}

}  // namespace sealane::broker
