#include "broker/transactions/refused_batches.hpp"

#include <algorithm>
#include <bit>

namespace sealane::broker {

bool is_later_sequence(std::int32_t sequence, std::int32_t than) {
    const std::int64_t ahead = (std::int64_t{sequence} - than) & INT32_MAX;
    return ahead != 0 && ahead <= INT32_MAX / 2;
}

void RefusedBatches::on_refused(const BatchAttempt& batch, std::optional<Leadership> awaited_by) {
    if (streams_.size() == kMaxStreams && !streams_.contains(batch.stream)) evict();
    Stream& stream = streams_[batch.stream];
    if (batch.connection < stream.connection) return;
    stream.connection = batch.connection;
    stream.last_refused = batch.sequence;
    if (stream.awaited && stream.awaited->sequence == batch.sequence) stream.awaited.reset();
    if (awaited_by && !stream.awaits_before(batch.sequence, *awaited_by))
        stream.awaited = Awaited{batch.sequence, *awaited_by};
}

bool RefusedBatches::is_oldest(const BatchAttempt& batch, const Leadership& leadership) const {
    const auto found = streams_.find(batch.stream);
    if (found == streams_.end()) return false;
    const Stream& stream = found->second;
    const bool has_reconnected =
        batch.connection > std::max(stream.connection, evicted_connection_);
    if (batch.connection != stream.connection && !has_reconnected) return false;
    return !is_later_sequence(batch.sequence, stream.last_refused) &&
           !stream.awaits_before(batch.sequence, leadership);
}

bool RefusedBatches::Stream::awaits_before(std::int32_t sequence, const Leadership& leadership)
    const {
    return awaited && awaited->by == leadership && is_later_sequence(sequence, awaited->sequence);
}

// The victim is random. If it were the oldest entry, too many producers that retry in turn would
// each be evicted just before their retry, and none would ever continue.
void RefusedBatches::evict() {
    const std::array random{victims_.next(), victims_.next()};
    auto victim = streams_.lower_bound(std::bit_cast<DigestHash>(random));
    if (victim == streams_.end()) victim = streams_.begin();
    evicted_connection_ = std::max(evicted_connection_, victim->second.connection);
    streams_.erase(victim);
}

}  // namespace sealane::broker
