#include "broker/metadata/producer_id_blocks.hpp"

#include "common/base/crc32c.hpp"

#include <algorithm>
#include <charconv>

namespace sealane::broker {
namespace {

constexpr std::string_view kFamily = "producer-ids";
constexpr std::string_view kLowestFree = "lowest-free";

// Two histories that continue from the same metadata share two in a million IDs.
constexpr std::uint64_t kLargestGap = 1U << 30U;

// Four million ranges. A cluster that has used up its own continues in the next one.
constexpr int kRangeBits = 40;
constexpr std::uint32_t kRanges = 1U << 22U;

std::int64_t range_of(std::string_view cluster_id) {
    const std::uint32_t number = crc32c(as_bytes(cluster_id)) % kRanges;
    return std::int64_t{number + 1} << kRangeBits;
}

// A cluster that is rebuilt under its old id gets its earlier producers' records back from the
// other cluster, and a new producer with one of their ids would be taken for repeating them. So
// each life of a cluster begins at a random place in the first half of the range.
std::int64_t start_in_range(const Image& image) {
    constexpr int kStepBits = kRangeBits - 1 - 32;
    if (image.brokers().empty()) return 0;
    const Uuid& random = image.brokers().begin()->second.incarnation;
    return std::int64_t{crc32c(as_bytes(random.to_string()))} << kStepBits;
}

}  // namespace

ProducerIdsDecision allocate_producer_ids(
    const Image& image, const kafka::AllocateProducerIdsRequest& request, const Uuid& random
) {
    ProducerIdsDecision decision;
    const BrokerState* broker = image.broker(request.broker_id);
    if (broker == nullptr) {
        decision.response.error_code = ErrorCode::kBrokerIdNotRegistered;
        return decision;
    }
    if (broker->epoch != request.broker_epoch) {
        decision.response.error_code = ErrorCode::kStaleBrokerEpoch;
        return decision;
    }
    const auto gap = static_cast<std::int64_t>(crc32c(as_bytes(random.to_string())) % kLargestGap);
    if (image.next_producer_id() > INT64_MAX - kProducerIdBlock - gap) {
        decision.response.error_code = ErrorCode::kUnknownServerError;
        return decision;
    }
    const std::int64_t first = image.next_producer_id() + gap;
    kafka::ProducerIdsRecord record;
    record.broker_id = request.broker_id;
    record.broker_epoch = request.broker_epoch;
    record.next_producer_id = ProducerId(first + kProducerIdBlock);
    decision.records.emplace_back(record);
    decision.response.producer_id_start = ProducerId(first);
    decision.response.producer_id_len = kProducerIdBlock;
    return decision;
}

std::int64_t lowest_own_producer_id(const Image& image) {
    const auto& entries = image.extensions(kFamily);
    const auto found = entries.find(kLowestFree);
    std::int64_t lowest = 0;
    if (found == entries.end()) return lowest;
    const std::string_view text = found->second.text();
    (void)std::from_chars(text.data(), text.data() + text.size(), lowest);
    return lowest;
}

bool is_own_producer_id(const Image& image, ProducerId id) {
    return id.value >= lowest_own_producer_id(image) &&
           id.value >> kRangeBits <= image.next_producer_id() >> kRangeBits;
}

Records keep_producer_ids_apart(
    const Image& image, std::string_view own_cluster_id, std::int64_t used_below
) {
    std::int64_t first = range_of(own_cluster_id);
    if (lowest_own_producer_id(image) < first) first += start_in_range(image);
    // Ids of its own that it knows nothing of: its metadata are of an earlier time.
    const bool is_own = used_below >> kRangeBits == first >> kRangeBits;
    if (is_own && used_below > image.next_producer_id())
        first = std::max(first, used_below + kProducerIdBlock);
    if (lowest_own_producer_id(image) >= first) return {};
    Records records;
    records.push_back(ExtensionRecord{
        std::string(kFamily), std::string(kLowestFree), BufferSlice::copy_of(std::to_string(first))
    });
    if (image.next_producer_id() >= first) return records;
    kafka::ProducerIdsRecord record;
    record.broker_id = kNoBroker;
    record.next_producer_id = ProducerId(first);
    records.emplace_back(record);
    return records;
}

}  // namespace sealane::broker
