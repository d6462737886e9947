#include "common/schemas/schema_ids.hpp"

#include "common/base/crc32c.hpp"
#include "common/base/text.hpp"
#include "common/kafka/records/compression.hpp"
#include "common/kafka/records/record_reader.hpp"

#include <algorithm>
#include <charconv>

namespace sealane::schemas {
namespace {

namespace layout = kafka::batch_layout;

constexpr std::size_t kGuidBytes = 16;
constexpr std::size_t kIdPrefixBytes = 1 + sizeof(SchemaId);

// IDs are positive. One of 8 bytes looks like 0.
bool begins_with_id(const BufferSlice& bytes) {
    return bytes.size() > sizeof(SchemaId) && bytes.view()[0] == std::byte{0} &&
           load_be<SchemaId>(bytes.data() + 1) > 0;
}

// With such a header, a leading zero byte of the key or value belongs to the payload.
bool is_id_header(const kafka::RecordHeader& header, bool is_key) {
    return header.value && (header.key == (is_key ? "__key_schema_id" : "__value_schema_id") ||
                            (header.key.starts_with(is_key ? "apicurio.key." : "apicurio.value.") &&
                             header.key.ends_with("Id")));
}

struct LocatedId {
    WireId wire;
    const std::byte* at = nullptr;  // the first byte of the number or the GUID
    std::string_view indexes = {};  // as in FramedPart
};

// Protobuf's message indexes may follow the ID in Confluent's header. Apicurio's content ID has 8
// bytes, and is the number that its Confluent-compatible API uses.
LocatedId id_in_header(const kafka::RecordHeader& header) {
    const BufferSlice& bytes = *header.value;
    LocatedId found{{.is_in_header = true}};
    if (header.key.starts_with("__") && begins_with_id(bytes)) {
        found.at = bytes.data() + 1;
        found.wire.id = load_be<SchemaId>(found.at);
        found.indexes = bytes.text().substr(kIdPrefixBytes);
    } else if (header.key.starts_with("__") && bytes.size() > kGuidBytes &&
               bytes.view()[0] == std::byte{1}) {
        found.at = bytes.data() + 1;
        std::ranges::copy(bytes.text().substr(1, kGuidBytes), found.wire.guid.bytes.begin());
        found.indexes = bytes.text().substr(1 + kGuidBytes);
    } else if (header.key.ends_with(".contentId") && bytes.size() == sizeof(std::int64_t) &&
               load_be<std::int32_t>(bytes.data()) == 0) {
        found.at = bytes.data() + sizeof(std::int32_t);
        found.wire.id = std::max(0, load_be<SchemaId>(found.at));
    }
    return found;
}

// Calls `visit(use, found)` for each ID of the key or the value. `found` is null for a part that
// has bytes and no ID. Clients differ in which of two headers they read, so it visits both.
Status for_each_id_of(const kafka::Record& record, bool is_key, auto& visit) {
    const auto& part = is_key ? record.key : record.value;
    if (!part) return {};
    IdUse use{record.offset, is_key};
    bool has_header = false;
    for (const kafka::RecordHeader& header : record.headers) {
        if (!is_id_header(header, is_key)) continue;
        has_header = true;
        const LocatedId found = id_in_header(header);
        SEALANE_CHECK(visit(use, &found));
    }
    if (has_header || part->empty()) return {};
    use.may_be_number = part->size() == sizeof(std::int64_t);
    LocatedId prefix{{}, part->data() + 1};
    if (begins_with_id(*part)) prefix.wire.id = load_be<SchemaId>(prefix.at);
    return visit(use, prefix.wire.id == 0 ? nullptr : &prefix);
}

// The same for all keys and values of a batch.
Status for_each_part(const kafka::RecordBatch& batch, Offset from, auto visit) {
    if (batch->is_control()) return {};
    SEALANE_TRY(auto reader, kafka::RecordReader::open(batch));
    while (true) {
        SEALANE_TRY(const auto record, reader.next());
        if (!record) return {};
        if (record->offset < from) continue;
        for (const bool is_key : {true, false})
            SEALANE_CHECK(for_each_id_of(*record, is_key, visit));
    }
}

std::string part_name(const IdUse& use) {
    return concat(use.is_key ? "the key" : "the value", " at offset ", use.offset.value);
}

// Calls `visit(use, found)` for each ID that `framing` translates.
Status for_each_id(
    const kafka::RecordBatch& batch, config::SchemaFraming framing, Offset from, auto visit
) {
    return for_each_part(batch, from, [&](IdUse use, const LocatedId* found) -> Status {
        if (!framing.translates(use.is_key, found != nullptr && found->wire.is_in_header))
            return {};
        if (found != nullptr && !found->wire.is_unreadable()) return visit(use, *found);
        if (framing.copies_unframed) return {};
        if (found != nullptr) return fail(untranslatable_header(use));
        if (framing.is_detected) return {};
        return fail(
            ErrorCode::kInvalidRecord,
            part_name(use) +
                " does not begin with a schema ID; take the topic out of the link's schemas, or "
                "set copy_unframed there to replicate such records unchanged"
        );
    });
}

// The checksum is left to the caller.
MutableBuffer with_records(const kafka::RecordBatch& batch, kafka::Codec codec, ByteView records) {
    MutableBuffer block(layout::kHeaderSize + records.size());
    std::ranges::copy(batch.bytes().view().first(layout::kHeaderSize), block.data());
    std::ranges::copy(records, block.data() + layout::kRecords);
    store_be(
        block.data() + layout::kLength, static_cast<std::int32_t>(block.size() - layout::kLengthEnd)
    );
    const unsigned others =
        batch->attributes().with(kafka::BatchAttributes::kCodecMask, false).bits;
    store_be(
        block.data() + layout::kAttributes,
        static_cast<std::uint16_t>(others | static_cast<unsigned>(codec))
    );
    return block;
}

}  // namespace

std::optional<FramedPart> framed_part(const kafka::Record& record, bool is_key) {
    std::optional<FramedPart> framed;
    const auto note = [&](IdUse, const LocatedId* found) {
        if (found == nullptr) return Status{};
        const std::string_view part = (is_key ? record.key : record.value)->text();
        if (!framed) {
            const std::size_t prefix = found->wire.is_in_header ? 0 : kIdPrefixBytes;
            framed = {found->wire, found->indexes, part.substr(prefix)};
        } else if (framed->id != found->wire || framed->indexes != found->indexes) {
            framed->id = {.is_in_header = true};
        }
        return Status{};
    };
    (void)for_each_id_of(record, is_key, note);  // `note` never fails
    return framed;
}

Error unreadable_id() {
    return {
        ErrorCode::kMalformed, "its headers have several schema IDs, or one of an unsupported kind"
    };
}

// With other bytes in the header, the payload would decide which message type it is read as.
Result<std::string> FramedPart::protobuf_value() const {
    if (id.is_in_header && (indexes.empty() || message_index_bytes(indexes) != indexes.size()))
        return fail(ErrorCode::kMalformed, "its schema ID's header has no valid message indexes");
    return std::string(indexes).append(payload);
}

// A count precedes the indexes. It has one byte, because no schema nests 64 messages.
std::size_t message_index_bytes(std::string_view bytes) {
    constexpr unsigned kContinues = 0x80;
    const auto byte = [bytes](std::size_t at) { return static_cast<unsigned char>(bytes[at]); };
    if (bytes.empty() || byte(0) >= kContinues || byte(0) % 2 != 0) return 0;
    std::size_t size = 1;
    for (unsigned left = byte(0) / 2U; left > 0; ++size) {
        if (size == bytes.size()) return 0;
        if (byte(size) < kContinues) --left;
    }
    return size;
}

void set_message_indexes(kafka::Record& record, bool is_key, std::string_view indexes) {
    for (kafka::RecordHeader& header : record.headers) {
        if (!is_id_header(header, is_key)) continue;
        std::string value(header.value->text().substr(0, id_bytes_in(header)));
        header.value = BufferSlice::copy_of(value.append(indexes));
    }
}

std::size_t id_bytes_in(const kafka::RecordHeader& header) {
    if (!is_id_header(header, true) && !is_id_header(header, false)) return 0;
    const LocatedId found = id_in_header(header);
    return found.wire.is_unreadable() ? 0 : header.value->size() - found.indexes.size();
}

std::string guid_text(const Uuid& guid) {
    constexpr std::string_view kDigits = "0123456789abcdef";
    std::string text;
    for (std::size_t i = 0; i < kGuidBytes; ++i) {
        if (i == 4 || i == 6 || i == 8 || i == 10) text += '-';
        text += kDigits[guid.bytes[i] / 16];
        text += kDigits[guid.bytes[i] % 16];
    }
    return text;
}

Uuid parse_guid(std::string_view text) {
    std::string digits(text);
    std::erase(digits, '-');
    Uuid guid;
    if (digits.size() != 2 * kGuidBytes) return {};
    for (std::size_t i = 0; i < kGuidBytes; ++i) {
        const char* const first = digits.data() + 2 * i;
        if (std::from_chars(first, first + 2, guid.bytes[i], 16).ptr != first + 2) return {};
    }
    return guid;
}

std::string wire_id_text(const WireId& id) {
    return id.id != 0 ? std::to_string(id.id) : guid_text(id.guid);
}

Error untranslatable_header(const IdUse& use) {
    return {
        ErrorCode::kInvalidRecord,
        part_name(use) +
            " has its schema ID in a header that the link cannot translate; let the producer "
            "write Confluent's header or Apicurio's contentId, and set schemas.copy_unframed to "
            "replicate such records unchanged"
    };
}

Result<IdUses> ids_in(const kafka::RecordBatch& batch, config::SchemaFraming framing, Offset from) {
    IdUses ids;
    const auto add = [&ids](IdUse use, const LocatedId& found) {
        ids.try_emplace(found.wire, IdUse{use.offset, use.is_key});
        return Status{};
    };
    SEALANE_CHECK(for_each_id(batch, framing, from, add));
    return ids;
}

Result<IdCandidates> id_candidates(const kafka::RecordBatch& batch, Offset from) {
    IdCandidates all;
    const auto add = [&all](IdUse use, const LocatedId* found) {
        if (found == nullptr) return Status{};
        IdUse& first =
            (use.is_key ? all.keys : all.values).try_emplace(found->wire, use).first->second;
        first.may_be_number = first.may_be_number && use.may_be_number;
        return Status{};
    };
    SEALANE_CHECK(for_each_part(batch, from, add));
    return all;
}

Result<kafka::RecordBatch> with_ids(
    const kafka::RecordBatch& batch,
    config::SchemaFraming framing,
    const TranslateId& translate,
    kafka::Codec codec
) {
    if (batch->record_count() == 0) return batch;
    // The new checksum must not vouch for damaged bytes.
    SEALANE_CHECK(batch->check_crc());
    BufferSlice records = batch.bytes().from(layout::kRecords);
    if (batch->codec() != kafka::Codec::kNone) {
        SEALANE_TRY(
            records,
            kafka::decompress(batch->codec(), records.view(), kafka::kDefaultDecompressedLimit)
        );
    }
    MutableBuffer block = with_records(batch, kafka::Codec::kNone, records.view());
    // The reader's slices point into `block`, which only this function holds.
    SEALANE_TRY(const auto plain, kafka::RecordBatch::parse(BufferSlice(nullptr, block.view())));
    bool has_changed = false;
    const auto replace = [&](IdUse use, const LocatedId& found) -> Status {
        const std::optional<WireId> other = translate(found.wire);
        if (!other)
            return fail(
                ErrorCode::kNotFound,
                concat(
                    "schema ",
                    wire_id_text(found.wire),
                    " of offset ",
                    use.offset.value,
                    " is not known"
                )
            );
        has_changed = has_changed || other->id != found.wire.id || other->guid != found.wire.guid;
        std::byte* const at = block.data() + (found.at - block.data());
        if (found.wire.id != 0) {
            store_be(at, other->id);
        } else {
            std::ranges::copy(std::as_bytes(std::span(other->guid.bytes)), at);
        }
        return {};
    };
    SEALANE_CHECK(for_each_id(plain, framing, batch->base_offset(), replace));
    if (!has_changed) return batch;
    if (codec != kafka::Codec::kNone) {
        SEALANE_TRY(records, kafka::compress(codec, plain->records()));
        block = with_records(batch, codec, records.view());
    }
    store_be(block.data() + layout::kCrc, crc32c(block.view().subspan(layout::kChecksummed)));
    return kafka::RecordBatch::parse(std::move(block).freeze());
}

}  // namespace sealane::schemas
