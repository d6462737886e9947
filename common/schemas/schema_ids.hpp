#pragma once
// Schema IDs in records. In Confluent's wire format, a key or value has a zero byte, a big-endian
// int32, and the payload. Alternatively, a header has that ID, Confluent's GUID, or Apicurio's
// content ID. Null keys and values have none. No error quotes a record. A core.

#include "common/config/service_access.hpp"
#include "common/kafka/records/record.hpp"
#include "common/kafka/records/record_batch.hpp"
#include "common/schemas/schema.hpp"

#include <functional>
#include <map>

namespace sealane::schemas {

// Returns nothing if that part of the record does not begin with an ID.
[[nodiscard]] std::optional<SchemaId> schema_id_of(const kafka::Record& record, bool is_key);

// How many leading bytes of the header's value are a schema ID or GUID. 0: it has none.
[[nodiscard]] std::size_t id_bytes_in(const kafka::RecordHeader& header);

// A GUID as registries write it: 32 hexadecimal digits in five groups.
[[nodiscard]] std::string guid_text(const Uuid& guid);
// Returns zero for any other text.
[[nodiscard]] Uuid parse_guid(std::string_view text);
// "7", or the GUID.
[[nodiscard]] std::string wire_id_text(const WireId& id);

struct IdUse {
    Offset offset;
    bool is_key = false;
    // Every such part has 8 bytes. A 64-bit number from 2^24 on looks as if it began with an ID.
    bool may_be_number = false;
};
using IdUses = std::map<WireId, IdUse>;
// The first use of each ID from offset `from` on. kInvalidRecord: a record lacks the ID that
// `framing` demands.
[[nodiscard]] Result<IdUses> ids_in(
    const kafka::RecordBatch& batch, config::SchemaFraming framing, Offset from
);

// Registries count their IDs up from 1 or 100001, so a larger number is part of a payload.
inline constexpr SchemaId kLargestPlausibleId = 1 << 24;

// What looks like an ID in the keys or in the values from offset `from` on, each with its first
// use.
struct IdCandidates {
    IdUses keys;
    IdUses values;
};
[[nodiscard]] Result<IdCandidates> id_candidates(const kafka::RecordBatch& batch, Offset from);

// The error for a record whose ID is unreadable.
[[nodiscard]] Error untranslatable_header(const IdUse& use);

using IdMap = std::map<SchemaId, SchemaId>;
// Returns a number for a number and a GUID for a GUID, or nothing if it does not know the ID.
using TranslateId = std::function<std::optional<WireId>(const WireId&)>;
// The batch with its IDs replaced, in `codec`. Offsets, timestamps and producer fields stay, and a
// batch in which no ID changes is returned as it is. kNotFound: an ID is not known.
[[nodiscard]] Result<kafka::RecordBatch> with_ids(
    const kafka::RecordBatch& batch,
    config::SchemaFraming framing,
    const TranslateId& translate,
    kafka::Codec codec
);

}  // namespace sealane::schemas
