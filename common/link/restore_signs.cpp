#include "common/link/restore_signs.hpp"

#include "common/base/crc32c.hpp"
#include "common/kafka/records/record_reader.hpp"
#include "common/link/root_queries.hpp"

#include <algorithm>

namespace sealane::client {
namespace {

using runtime::Task;

enum class SampleMatch : std::uint8_t { kNoCopy, kEqual, kRestamped, kDifferent };

std::uint32_t checksum_with(std::uint32_t checksum, const std::optional<BufferSlice>& part) {
    constexpr std::size_t kSchemaIdBytes = 5;
    if (!part) return ~checksum;
    const bool may_have_id = part->size() >= kSchemaIdBytes && part->text().front() == '\0';
    return crc32c(part->view().subspan(may_have_id ? kSchemaIdBytes : 0), checksum + 1);
}

// Such a batch below the position must not keep the link from starting.
bool is_undecodable(ErrorCode code) {
    return is_unreadable_batch(code) || code == ErrorCode::kMalformed ||
           code == ErrorCode::kUnsupportedForMessageFormat ||
           code == ErrorCode::kUnsupportedCompressionType;
}

// Returns the batch with this target offset or the next one, and none if the offset has expired.
Task<Result<std::optional<kafka::RecordBatch>>> copied_batch(
    ClusterClient& target, const CopiedLog& copy, Offset offset, Duration timeout
) {
    if (offset < Offset(0)) co_return std::nullopt;
    const auto fetched =
        co_await fetch_batch(target, copy.target(), offset, Isolation::kReadUncommitted, timeout);
    if (fetched) co_return std::optional(fetched->batches.front());
    const ErrorCode code = fetched.error().code();
    if (code == ErrorCode::kBusy || is_unreadable_batch(code)) co_return std::nullopt;
    co_return fail(fetched.error());
}

Task<Result<SampleMatch>> match_sample(
    ClusterClient& target, const CopiedLog& copy, kafka::RecordSample sample, Duration timeout
) {
    SEALANE_CO_TRY(
        const auto ranges,
        co_await read_copied_ranges(target, copy, sample.offset, target.world().now() + timeout)
    );
    if (ranges.empty() || ranges.front().source > sample.offset) co_return SampleMatch::kNoCopy;
    const Offset offset = ranges.front().target + (sample.offset - ranges.front().source);
    SEALANE_CO_TRY(const auto batch, co_await copied_batch(target, copy, offset, timeout));
    if (!batch) co_return SampleMatch::kNoCopy;
    const auto records = kafka::read_records(*batch).value_or(std::vector<kafka::Record>{});
    const auto found = std::ranges::find(records, offset, &kafka::Record::offset);
    if (found == records.end()) co_return SampleMatch::kNoCopy;
    const kafka::RecordSample copied = sample_record(*found);
    if (sample.checksum_without_ids >= 0
            ? copied.checksum_without_ids != sample.checksum_without_ids
            : copied.checksum != sample.checksum)
        co_return SampleMatch::kDifferent;
    if (found->timestamp.ms == sample.timestamp) co_return SampleMatch::kEqual;
    const bool keeps_time = batch->view().timestamp_type() == kafka::TimestampType::kCreateTime;
    co_return keeps_time ? SampleMatch::kDifferent : SampleMatch::kRestamped;
}

// Whether the sample is newer than a later record of its origin, and than that record's arrival.
Task<Result<bool>> postdates_last_copy(
    ClusterClient& target, const CopiedLog& copy, kafka::RecordSample sample, Duration timeout
) {
    SEALANE_CO_TRY(
        const auto range, co_await read_last_range(target, copy, target.world().now() + timeout)
    );
    if (sample.offset >= range.source + range.count - 1) co_return false;
    const Offset last = range.target + range.count - 1;
    SEALANE_CO_TRY(const auto batch, co_await copied_batch(target, copy, last, timeout));
    if (!batch || batch->view().base_offset() > last ||
        batch->view().max_timestamp().ms >= sample.timestamp)
        co_return false;
    if (copy.position.ends_without_marker)
        co_return copy.position.intended_at_ms < sample.timestamp;
    // The link's transaction marker, or the run's announcement, has the time of the arrival.
    const Offset control = copy.has_ranges ? last + 1 : range.target - 1;
    SEALANE_CO_TRY(const auto arrival, co_await copied_batch(target, copy, control, timeout));
    co_return !arrival || arrival->view().max_timestamp().ms < sample.timestamp;
}

}  // namespace

kafka::RecordSample sample_record(const kafka::Record& record) {
    std::uint32_t checksum = checksum_with(checksum_with(0, record.key), record.value);
    std::uint32_t without_ids = checksum;
    bool has_id_header = false;
    for (const kafka::RecordHeader& header : record.headers) {
        checksum = checksum_with(crc32c(as_bytes(header.key), checksum), header.value);
        if (header.key.ends_with("_schema_id") || header.key.ends_with(".contentId")) {
            has_id_header = true;
        } else {
            without_ids = checksum_with(crc32c(as_bytes(header.key), without_ids), header.value);
        }
    }
    return {
        record.offset, record.timestamp.ms, checksum, has_id_header ? std::int64_t{without_ids} : -1
    };
}

Task<Result<kafka::RecordSample>> sample_last_record(
    ClusterClient& source, TopicPartition partition, LogRange range, Duration timeout
) {
    for (std::int64_t window = 16; range.from < range.to;
         window = std::min(window, INT64_MAX / 4) * 4) {
        const Offset from = std::max(range.from, range.to - window);
        RecordStream records(source, partition, from, range.to);
        std::optional<kafka::Record> last;
        auto next = co_await records.next(timeout);
        for (; next && *next; next = co_await records.next(timeout))
            last = std::move((*next)->record);
        co_await records.stop();
        if (!next && is_undecodable(next.error().code())) break;
        if (!next) co_return fail(next.error());
        if (last) co_return sample_record(*last);
        range.to = from;
    }
    co_return kafka::RecordSample{};
}

Task<Result<bool>> is_rewritten(
    ClusterClient& target, CopiedLog copy, kafka::RecordSample last, Duration timeout
) {
    if (last.offset == kNoOffset) co_return false;
    SEALANE_CO_TRY(const SampleMatch match, co_await match_sample(target, copy, last, timeout));
    if (match != SampleMatch::kNoCopy) co_return match == SampleMatch::kDifferent;
    co_return co_await postdates_last_copy(target, copy, last, timeout);
}

Task<Result<std::vector<CopiedLog>>> without_former_regions(
    ClusterClient& target, std::vector<CopiedLog> earlier, Duration timeout
) {
    // Only an aggregate topic in Sealane has roots, and its positions have no ranges.
    if (earlier.empty() || earlier.front().has_ranges) co_return earlier;
    const Instant deadline = target.world().now() + timeout;
    SEALANE_CO_TRY(
        const auto roots, co_await read_root_states(target, earlier.front().target(), deadline)
    );
    std::erase_if(earlier, [&roots](const CopiedLog& copy) {
        kafka::MirrorOrigin region = copy.origin;
        region.cluster_id = cluster_id_of(region);
        return has_relayed(roots, region);
    });
    co_return earlier;
}

Task<Result<bool>> repeats_earlier_copy(
    ClusterClient& target,
    std::optional<CopiedLog> own,
    std::vector<CopiedLog> earlier,
    kafka::RecordSample next,
    Duration timeout
) {
    std::erase_if(earlier, [&](const CopiedLog& one) { return one.position.next <= next.offset; });
    kafka::CarriedRange own_range;
    if (own && !earlier.empty()) {
        SEALANE_CO_TRY(
            own_range, co_await read_last_range(target, *own, target.world().now() + timeout)
        );
    }
    for (const CopiedLog& copy : earlier) {
        SEALANE_CO_TRY(
            const auto range, co_await read_last_range(target, copy, target.world().now() + timeout)
        );
        const Offset last = range.target + range.count - 1;
        // Records that the present origin has added since then show that the two logs differ.
        if (last < own_range.target + own_range.count) continue;
        SEALANE_CO_TRY(const SampleMatch match, co_await match_sample(target, copy, next, timeout));
        if (match == SampleMatch::kEqual) co_return true;
        // Only a renewal can compare the later records, and it leaves a position.
        if (match != SampleMatch::kNoCopy || own) continue;
        SEALANE_CO_TRY(const auto batch, co_await copied_batch(target, copy, last, timeout));
        if (batch && next.timestamp <= batch->view().max_timestamp().ms) co_return true;
    }
    co_return false;
}

}  // namespace sealane::client
