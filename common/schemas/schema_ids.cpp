#include "common/schemas/schema_ids.hpp"

#include "common/base/crc32c.hpp"
#include "common/base/text.hpp"
#include "common/kafka/records/compression.hpp"
#include "common/kafka/records/record_reader.hpp"

#include <algorithm>

namespace sealane::schemas {
namespace {

namespace layout = kafka::batch_layout;

// With these headers of Confluent and Apicurio, a leading zero byte belongs to the payload.
bool has_id_header(const kafka::Record& record, bool is_key) {
    return std::ranges::any_of(record.headers, [is_key](const kafka::RecordHeader& header) {
        return header.key == (is_key ? "__key_schema_id" : "__value_schema_id") ||
               (header.key.starts_with(is_key ? "apicurio.key." : "apicurio.value.") &&
                header.key.ends_with("Id"));
    });
}

// IDs are positive. One of 8 bytes looks like 0.
bool begins_with_id(const BufferSlice& bytes) {
    return bytes.size() > sizeof(SchemaId) && bytes.view()[0] == std::byte{0} &&
           load_be<SchemaId>(bytes.data() + 1) > 0;
}

// Calls `visit(use, address)` for each ID.
Status for_each_id(
    const kafka::RecordBatch& batch, config::SchemaFraming framing, Offset from, auto visit
) {
    if (batch->is_control()) return {};
    SEALANE_TRY(auto reader, kafka::RecordReader::open(batch));
    while (true) {
        SEALANE_TRY(const auto record, reader.next());
        if (!record) return {};
        for (const bool is_key : {true, false}) {
            const auto& part = is_key ? record->key : record->value;
            if (!(is_key ? framing.keys : framing.values) || !part || part->empty() ||
                record->offset < from)
                continue;
            if (schema_id_of(*record, is_key)) {
                SEALANE_CHECK(visit(IdUse{record->offset, is_key}, part->data() + 1));
            } else if (!framing.copies_unframed && !framing.is_detected) {
                return fail(
                    ErrorCode::kInvalidRecord,
                    concat(
                        "the ",
                        is_key ? "key" : "value",
                        " at offset ",
                        record->offset.value,
                        " does not begin with a schema ID; take the topic out of the link's "
                        "schemas, or set copy_unframed there to replicate such records unchanged"
                    )
                );
            }
        }
    }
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

std::optional<SchemaId> schema_id_of(const kafka::Record& record, bool is_key) {
    const auto& part = is_key ? record.key : record.value;
    if (!part || !begins_with_id(*part) || has_id_header(record, is_key)) return std::nullopt;
    return load_be<SchemaId>(part->data() + 1);
}

Result<std::map<SchemaId, IdUse>> ids_in(
    const kafka::RecordBatch& batch, config::SchemaFraming framing, Offset from
) {
    std::map<SchemaId, IdUse> ids;
    const auto add = [&ids](IdUse use, const std::byte* id) {
        ids.try_emplace(load_be<SchemaId>(id), use);
        return Status{};
    };
    SEALANE_CHECK(for_each_id(batch, framing, from, add));
    return ids;
}

Result<IdCandidates> id_candidates(const kafka::RecordBatch& batch, Offset from) {
    IdCandidates found;
    if (batch->is_control()) return found;
    SEALANE_TRY(auto reader, kafka::RecordReader::open(batch));
    while (true) {
        SEALANE_TRY(const auto record, reader.next());
        if (!record) return found;
        for (const bool is_key : {true, false}) {
            const auto& part = is_key ? record->key : record->value;
            if (!part || record->offset < from) continue;
            const auto id = has_id_header(*record, is_key) ? std::optional<SchemaId>(0)
                                                           : schema_id_of(*record, is_key);
            if (!id) continue;
            auto& ids = is_key ? found.keys : found.values;
            IdUse& use = ids.try_emplace(*id, IdUse{record->offset, is_key, true}).first->second;
            use.may_be_number = use.may_be_number && part->size() == sizeof(std::int64_t);
        }
    }
}

Result<kafka::RecordBatch> with_ids(
    const kafka::RecordBatch& batch,
    config::SchemaFraming framing,
    const IdMap& ids,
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
    const auto replace = [&](IdUse use, const std::byte* at) -> Status {
        const auto found = ids.find(load_be<SchemaId>(at));
        if (found == ids.end())
            return fail(
                ErrorCode::kNotFound,
                concat(
                    "schema ",
                    load_be<SchemaId>(at),
                    " of offset ",
                    use.offset.value,
                    " is not known"
                )
            );
        has_changed = has_changed || found->first != found->second;
        store_be(block.data() + (at - block.data()), found->second);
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
