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

// A key or value that names its schema. The views point into the record.
struct FramedPart {
    WireId id;                 // it is also unreadable if two headers differ
    std::string_view indexes;  // what follows the ID in a header
    std::string_view payload;  // without the prefix
    // The message indexes and then the message, as they follow a prefix. It fails with kMalformed
    // unless a header has exactly the indexes.
    [[nodiscard]] Result<std::string> protobuf_value() const;
};
// Returns nothing if that part of the record has no ID.
[[nodiscard]] std::optional<FramedPart> framed_part(const kafka::Record& record, bool is_key);
// Why a part with an unreadable ID cannot be decoded.
[[nodiscard]] Error unreadable_id();

// How many leading bytes are Protobuf's message indexes. 0: they are incomplete.
[[nodiscard]] std::size_t message_index_bytes(std::string_view bytes);
// Replaces what follows the ID in the headers of that part.
void set_message_indexes(kafka::Record& record, bool is_key, std::string_view indexes);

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
// Likewise, a number is taken for a new ID only if it exceeds a known one by at most this much.
inline constexpr SchemaId kMostNewIds = 100;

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
