#include "broker/transactions/sequence_gaps.hpp"

#include "common/kafka/records/record_batch.hpp"

#include <utility>

namespace sealane::broker {

bool is_later_sequence(std::int32_t sequence, std::int32_t than) {
    const std::int64_t ahead = (std::int64_t{sequence} - than) & INT32_MAX;
    return ahead != 0 && ahead <= INT32_MAX / 2;
}

namespace {

std::string sequence_gap_text(const kafka::RecordBatchView& batch) {
    return "producer " + std::to_string(batch.producer_id().value) + " continues at sequence " +
           std::to_string(batch.base_sequence());
}

}  // namespace

Status SequenceGaps::admit(const kafka::RecordBatchView& batch) {
    if (!batch.is_transactional()) return require_retry(batch);
    return fail(
        ErrorCode::kUnknownProducerId,
        sequence_gap_text(batch) +
            ": records before it were written to another cluster and are not here"
    );
}

Status SequenceGaps::require_retry(const kafka::RecordBatchView& batch) {
    if (tried_.size() >= kMaxTried) tried_.clear();
    const Tried now{batch.producer_epoch(), batch.base_sequence()};
    const auto [at, fresh] = tried_.try_emplace(batch.producer_id(), now);
    const Tried before = std::exchange(at->second, now);
    // Requests on their way have rising sequences.
    const bool follows = is_later_sequence(now.sequence, before.sequence);
    if (!fresh && before.epoch == now.epoch && !follows) return {};
    return fail(
        ErrorCode::kNotEnoughReplicas,
        sequence_gap_text(batch) +
            ": records before it are not here, so it has to be sent once more"
    );
}

}  // namespace sealane::broker
