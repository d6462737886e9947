#include "broker/mirrored/origin_map_reader.hpp"

#include "common/base/varint.hpp"
#include "common/kafka/messages/mirror_root_types.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {
// No log reaches it, and sums of two such offsets do not overflow.
constexpr std::int64_t kLargestMappedOffset = INT64_MAX / 2;
}  // namespace

std::int64_t OriginMapReader::number() {
    const auto read = read_uvarint(bytes_.subspan(at_), kMaxVarlongBytes);
    if (!require(read.has_value())) return 0;
    at_ += read->length;
    return unzigzag(read->value);
}

Offset OriginMapReader::offset() {
    const std::int64_t value = number();
    return Offset(require(value >= -1 && value <= kLargestMappedOffset) ? value : 0);
}

Offset OriginMapReader::offset_after(Offset from) {
    const std::int64_t distance = number();
    const bool fits = distance >= 0 && distance <= kLargestMappedOffset - from.value;
    return require(fits) ? from + distance : from;
}

ByteView OriginMapReader::raw(std::size_t size) {
    if (!require(size <= bytes_.size() - at_)) return {};
    at_ += size;
    return bytes_.subspan(at_ - size, size);
}

std::string OriginMapReader::text() {
    return std::string(as_text(raw(static_cast<std::size_t>(number()))));
}

kafka::MirrorOrigin OriginMapReader::origin() {
    kafka::MirrorOrigin origin;
    origin.cluster_id = text();
    const auto id = std::as_writable_bytes(std::span(origin.topic_id.bytes));
    std::ranges::copy(raw(id.size()), id.begin());
    origin.topic_name = text();
    origin.partition_index = PartitionId(static_cast<std::int32_t>(number()));
    return origin;
}

OriginPosition OriginMapReader::position() {
    return {offset(), LeaderEpoch(static_cast<std::int32_t>(number())), offset()};
}

OriginRun OriginMapReader::run(const OriginRun& before) {
    OriginRun run{offset_after(before.source_end()), offset_after(before.target_end())};
    const Offset larger = std::max(run.source_base, run.target_base);
    run.count = offset_after(larger) - larger;
    const std::int64_t reason = number();
    const bool is_known =
        (reason >= 0 && reason <= kafka::kHoleInLedger) || reason == kafka::kHoleFiltered;
    if (!require(is_known) || reason == kafka::kNoHole) return run;
    run.hole_reason = static_cast<std::int8_t>(reason);
    run.hole_base = run.source_base - offset().value;
    return run;
}

OriginRun OriginMapReader::local_range(Offset after) {
    const Offset base = offset_after(after);
    return {Offset(0), base, offset_after(base) - base};
}

}  // namespace sealane::broker
