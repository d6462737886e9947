#pragma once
// RecordGate: every batch of a partition with record rules passes through it before it is sent.
// Aborted and filtered records leave only their offsets.

#include "common/kafka/records/mirror_run.hpp"
#include "common/masking/record_transform.hpp"

#include <deque>

namespace sealane::mirror {

class RecordGate {
 public:
    explicit RecordGate(const masking::RecordTransform& transform) : transform_(&transform) {}

    [[nodiscard]] const masking::RecordTransform& transform() const { return *transform_; }

    struct Output {
        std::vector<kafka::RecordBatch> batches;
        std::vector<Offset> unannounced;  // as in Data
    };
    // Appends what replaces `original` from offset `from` on. `kept` has no records for a control
    // batch or an aborted one.
    [[nodiscard]] Status pass(
        const kafka::RecordBatch& original,
        Offset from,
        const masking::TransformedBatch& kept,
        Output& out
    );

 private:
    [[nodiscard]] Result<kafka::RecordBatch> without_checksums(const kafka::RecordBatch& control);

    const masking::RecordTransform* transform_;
    std::deque<std::int32_t> announced_crcs_;  // of the batches that should come next
};

}  // namespace sealane::mirror
