#pragma once
// Schema IDs in records, in Confluent's wire format: a zero byte, a big-endian int32, and the
// payload. Null and empty keys and values have none. No error quotes a record. A core.

#include "common/config/service_access.hpp"
#include "common/kafka/records/record.hpp"
#include "common/kafka/records/record_batch.hpp"
#include "common/schemas/schema.hpp"

#include <map>

namespace sealane::schemas {

// Returns nothing if that part of the record does not begin with an ID.
[[nodiscard]] std::optional<SchemaId> schema_id_of(const kafka::Record& record, bool is_key);

struct IdUse {
    Offset offset;
    bool is_key = false;
    // Every such part has 8 bytes. A 64-bit number from 2^24 on looks as if it began with an ID.
    bool may_be_number = false;
};
// The first use of each ID from offset `from` on. kInvalidRecord: a record lacks the ID that
// `framing` demands.
[[nodiscard]] Result<std::map<SchemaId, IdUse>> ids_in(
    const kafka::RecordBatch& batch, config::SchemaFraming framing, Offset from
);

// Registries count their IDs up from 1 or 100001, so a larger number is part of a payload.
inline constexpr SchemaId kLargestPlausibleId = 1 << 24;

// What looks like an ID in the keys or in the values from offset `from` on, each with its first
// use. The ID 0 stands for the records that have their ID in a header.
struct IdCandidates {
    std::map<SchemaId, IdUse> keys;
    std::map<SchemaId, IdUse> values;
};
[[nodiscard]] Result<IdCandidates> id_candidates(const kafka::RecordBatch& batch, Offset from);

using IdMap = std::map<SchemaId, SchemaId>;
// The batch with its IDs replaced, in `codec`. Offsets, timestamps and producer fields stay, and a
// batch in which no ID changes is returned as it is. kNotFound: `ids` lacks one.
[[nodiscard]] Result<kafka::RecordBatch> with_ids(
    const kafka::RecordBatch& batch,
    config::SchemaFraming framing,
    const IdMap& ids,
    kafka::Codec codec
);

}  // namespace sealane::schemas
