#pragma once
// SequenceGaps: decides the response to a batch that skips sequence numbers.
//
// A  The first attempt gets a retriable error, because an earlier batch in flight may have been
//    refused, for example just before this broker became the leader. If the later batch were
//    accepted, librdkafka would report the earlier one as delivered. If it got
//    OUT_OF_ORDER_SEQUENCE_NUMBER, librdkafka would bump its epoch and send the unacknowledged
//    batches of all partitions as new ones. A retry starts with the oldest unacknowledged batch, so
//    a gap that remains then is real.
// B  If another cluster wrote the log before (broker/mirrored), it may have acknowledged records
//    that only its salvage has. Their producer cannot know that, so a real gap is accepted there.
// C  A transaction may have lost its beginning in such a gap. Its producer gets kUnknownProducerId
//    at once, on which clients abort it and continue in a new epoch.

#include "common/base/ids.hpp"
#include "common/base/result.hpp"

#include <map>

namespace sealane::kafka {
class RecordBatchView;
}

namespace sealane::broker {

// Of two sequences the later one is less than half the way round ahead: they wrap.
[[nodiscard]] bool is_later_sequence(std::int32_t sequence, std::int32_t than);

class SequenceGaps {
 public:
    // This cluster has written since `start`; kNoOffset: always.
    void writes_since(Offset start) { since_ = start; }
    // Whether records may be missing behind one at `last`; kNoOffset: the producer is not known.
    [[nodiscard]] bool may_lack_after(Offset last) const {
        return since_ != kNoOffset && last < since_;
    }
    // A batch of a client that leaves out sequences where records may be missing.
    [[nodiscard]] Status admit(const kafka::RecordBatchView& batch);
    // Rule A: kNotEnoughReplicas, unless the producer has started its retry.
    [[nodiscard]] Status require_retry(const kafka::RecordBatchView& batch);
    // It is written: from here on the sequence continues.
    void written(ProducerId producer) {
        if (!tried_.empty()) tried_.erase(producer);
    }
    void clear() { tried_.clear(); }

 private:
    struct Tried {
        ProducerEpoch epoch;
        std::int32_t sequence = 0;  // the last that was refused
    };
    // Then all are forgotten, and have to try once more.
    static constexpr std::size_t kMaxTried = 10'000;

    Offset since_ = kNoOffset;
    std::map<ProducerId, Tried> tried_;
};

}  // namespace sealane::broker
