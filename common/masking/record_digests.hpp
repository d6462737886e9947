#pragma once
// Digests stand for records that are compared over a narrow line. A record's digest is a record
// with the same offset and timestamp. Its key, its value and its headers are each replaced with 63
// bits of their SHA-256. A schema ID before a key or value stays, so that it can be translated.

#include "common/masking/record_transform.hpp"

namespace sealane::masking {

// Returns a control batch as it is.
[[nodiscard]] Result<kafka::RecordBatch> digest_batch(const kafka::RecordBatch& batch);

// The digests of what the record rules have kept of a data batch. Each other record becomes a
// placeholder, which has only its offset and whether the rules could decode it.
[[nodiscard]] Result<kafka::RecordBatch> digest_transformed_batch(
    const kafka::RecordBatch& original, const TransformedBatch& kept
);

// Separates the digests in a result of digest_transformed_batch() from its placeholders.
[[nodiscard]] Result<TransformedBatch> without_placeholders(const kafka::RecordBatch& digests);

}  // namespace sealane::masking
