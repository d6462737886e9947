#include "common/failover/write_intents.hpp"

#include "common/failover/carried_ranges.hpp"

#include <algorithm>

namespace sealane::failover {
namespace {

constexpr std::int64_t kSequenceNumbers = std::int64_t{1} << 31;
// With more ranges than this, an intent keeps only the first and the last one of each batch.
constexpr std::size_t kExactIntentRanges = 2048;

// The ranges of the intent's records `from` to `to`, where `target` counts from `from`.
std::vector<kafka::CarriedRange> intended_slice(
    const kafka::WriteIntent& intent, std::int64_t from, std::int64_t to
) {
    std::vector<kafka::CarriedRange> slice;
    for (const kafka::CarriedRange& range : intent.ranges) {
        const std::int64_t first = std::max(from, range.target.value);
        const std::int64_t end = std::min(to, range.target.value + range.count);
        if (first < end)
            slice.push_back(
                {range.source + (first - range.target.value), Offset(first - from), end - first}
            );
    }
    return slice;
}

// Returns false if the batch does not continue the intent.
bool take_intended_batch(kafka::LinkPosition& position, const TailBatch& batch) {
    kafka::WriteIntent& intent = position.intent;
    const std::int64_t count = target_end(intent.ranges).value;
    const std::int64_t first =
        (kSequenceNumbers + batch.sequence - intent.sequence) % kSequenceNumbers;
    const std::int64_t end = first + batch.offsets;
    auto rest = intended_slice(intent, end, count);
    // Earlier batches may be missing only where the target has removed offsets.
    if (end > count || (first > 0 && !position.is_in_doubt) ||
        (!rest.empty() && rest.front().target != Offset(0)))
        return false;
    for (const kafka::CarriedRange& range : intended_slice(intent, first, end))
        add_range(
            position.ranges,
            {range.source, batch.first + range.target.value, range.count},
            position.equal_from
        );
    intent.sequence = static_cast<std::int32_t>((intent.sequence + end) % kSequenceNumbers);
    intent.ranges = std::move(rest);
    position.written = {
        batch.first + (batch.offsets - 1), intent.producer, intent.epoch, intent.sequence
    };
    position.has_lost_tail = false;
    position.is_in_doubt = false;
    position.ends_without_marker = true;
    if (intent.is_open()) {
        // Compaction may have left this offset inside a source batch, so it gets no epoch.
        position.next = intent.ranges.front().source;
        position.last_epoch = kNoLeaderEpoch;
        return true;
    }
    position.next = intent.next;
    position.last_epoch = intent.last_epoch;
    if (intent.mark.offset != kNoOffset) position.mark = intent.mark;
    return true;
}

// Returns whether the intent stays open.
bool pass_tail_batch(kafka::LinkPosition& position, const TailBatch& batch, OtherProducers others) {
    const kafka::WriteIntent& intent = position.intent;
    const bool has_same_id = batch.producer == intent.producer;
    if (has_same_id && batch.epoch == intent.epoch && !batch.is_marker) {
        if (take_intended_batch(position, batch)) return intent.is_open();
        // Kafka accepts any sequence number from a producer that it has forgotten.
        position.is_in_doubt = true;
        return false;
    }
    if (batch.is_marker) {
        if (batch.first == target_end(position.ranges)) position.ends_without_marker = false;
    } else if (others == OtherProducers::kForbidden) {
        return false;
    } else if (position.others == kNoOffset && !position.ranges.empty()) {
        position.others = batch.first;
    }
    // Kafka refuses an epoch once it has stored a higher one.
    return !has_same_id || batch.epoch <= intent.epoch;
}

}  // namespace

void compare_tail(
    kafka::LinkPosition& position,
    std::span<const TailBatch> batches,
    Offset end,
    OtherProducers others
) {
    kafka::WriteIntent& intent = position.intent;
    if (!intent.is_open()) return;
    for (const TailBatch& batch : batches) {
        if (batch.first + batch.offsets <= intent.from) continue;
        // Retention or compaction may have removed records of the intent here.
        if (batch.first > intent.from) position.is_in_doubt = true;
        intent.from = batch.first + batch.offsets;
        if (pass_tail_batch(position, batch, others)) continue;
        intent = {};
        return;
    }
    if (end > intent.from) position.is_in_doubt = true;
    intent.from = end;
}

std::vector<kafka::CarriedRange> intended_ranges(
    const std::vector<std::vector<kafka::CarriedRange>>& batches
) {
    std::size_t total = 0;
    for (const auto& batch : batches) total += batch.size();
    std::vector<kafka::CarriedRange> ranges;
    for (const auto& batch : batches) {
        const Offset first = target_end(ranges);
        for (std::size_t i = 0; i < batch.size(); ++i) {
            if (total > kExactIntentRanges && i > 0 && i + 1 < batch.size()) continue;
            const Offset place = first + batch[i].target.value;
            if (!ranges.empty() && target_end(ranges) == place &&
                ranges.back().source + ranges.back().count == batch[i].source) {
                ranges.back().count += batch[i].count;
            } else {
                ranges.push_back({batch[i].source, place, batch[i].count});
            }
        }
    }
    return ranges;
}

std::optional<kafka::WriteIntent> continued(
    const kafka::WriteIntent& open, kafka::WriteIntent wanted
) {
    const std::int64_t open_count = target_end(open.ranges).value;
    const std::int64_t common = std::min(open_count, target_end(wanted.ranges).value);
    if (common == 0 || intended_slice(open, 0, common) != intended_slice(wanted, 0, common))
        return std::nullopt;
    if (common < open_count) return open;
    wanted.producer = open.producer;
    wanted.epoch = open.epoch;
    wanted.sequence = open.sequence;
    wanted.worker = open.worker;
    wanted.from = open.from;
    return wanted;
}

}  // namespace sealane::failover
