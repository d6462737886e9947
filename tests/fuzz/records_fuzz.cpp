// Any bytes as record batches and as compressed streams. What the validation accepts must read,
// carry the same records when built again, and keep a right checksum when it is patched; nothing
// may allocate beyond its limit.

#include "common/base/crc32c.hpp"
#include "common/kafka/records/batch_cursor.hpp"
#include "common/kafka/records/batch_patch.hpp"
#include "common/kafka/records/compression.hpp"
#include "common/kafka/records/produce_validation.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/schemas/avro.hpp"
#include "common/schemas/schema_ids.hpp"

#include <boost/json/parse.hpp>

#include <cstdint>

namespace {

using namespace sealane;
using namespace sealane::kafka;

constexpr std::size_t kLimit = 1U << 20U;

void walk(const BufferSlice& bytes, Truncation truncation) {
    BatchCursor cursor(bytes, truncation);
    for (;;) {
        const auto batch = cursor.next();
        if (!batch || !*batch) return;
        (void)(*batch)->view().check_crc();
        (void)read_records(**batch, kLimit);
    }
}

void build_again(const RecordBatch& batch) {
    const auto records = read_records(batch, kLimit);
    SEALANE_ASSERT(records.has_value());
    RecordBatchBuilder builder({});
    for (const Record& record : *records) SEALANE_ASSERT(builder.add(record));
    const auto built = std::move(builder).build();
    SEALANE_ASSERT(built.has_value());
    const auto again = read_records(*built, 2 * kLimit);
    SEALANE_ASSERT(again.has_value() && again->size() == records->size());
    for (std::size_t i = 0; i < records->size(); ++i) SEALANE_ASSERT((*again)[i] == (*records)[i]);
}

void patch_it(const RecordBatch& batch) {
    MutableBuffer block = mutable_copy(batch.bytes().view());
    assign_offsets(block.view(), Offset(12345), LeaderEpoch(6));
    patch(block.view(), {.producer_id = ProducerId(9), .base_sequence = 77});
    stamp_append_time(block.view(), WallTime{5});
    SEALANE_ASSERT(RecordBatch::parse(std::move(block).freeze())->view().check_crc().has_value());
}

void translate_there_and_back(const RecordBatch& batch) {
    constexpr config::SchemaFraming kFraming{true, true, true};
    const auto ids = schemas::ids_in(batch, kFraming, batch->base_offset());
    SEALANE_ASSERT(ids.has_value());
    const auto candidates = schemas::id_candidates(batch, batch->base_offset());
    SEALANE_ASSERT(candidates.has_value());
    for (const auto& [id, use] : *ids) {
        SEALANE_ASSERT((use.is_key ? candidates->keys : candidates->values).contains(id));
        SEALANE_ASSERT(schemas::parse_guid(schemas::guid_text(id.guid)) == id.guid);
    }
    const auto swapped = [](schemas::WireId id) {
        if (id.id != 0) id.id = INT32_MAX - id.id + 1;
        std::ranges::reverse(id.guid.bytes);
        return std::optional(id);
    };
    const auto there = schemas::with_ids(batch, kFraming, swapped, batch->codec());
    SEALANE_ASSERT(there.has_value());
    const auto back = schemas::with_ids(*there, kFraming, swapped, Codec::kNone);
    SEALANE_ASSERT(back && *read_records(*back, kLimit) == *read_records(batch, kLimit));
}

// The fuzzer cannot guess a CRC: the batch at the front gets a right one.
BufferSlice with_right_checksum(ByteView bytes) {
    MutableBuffer block = mutable_copy(bytes);
    const auto parsed = RecordBatchView::parse(block.view());
    if (parsed) {
        const ByteView covered = parsed->bytes().subspan(batch_layout::kChecksummed);
        store_be(block.data() + batch_layout::kCrc, crc32c(covered));
    }
    return std::move(block).freeze();
}

// The first line is a schema, and the rest is a value.
void read_as_avro(std::string_view text) {
    constexpr std::size_t kJsonLimit = 1U << 16U;
    const std::size_t end = text.find('\n');
    const auto schema = schemas::parse_avro_schema({std::string(text.substr(0, end))});
    if (!schema || end == std::string_view::npos) return;
    const auto json = schemas::avro_to_json(*schema, text.substr(end + 1), kJsonLimit);
    if (!json) return;
    boost::json::parse_options options;
    options.max_depth = schemas::kAvroDepthMax;
    boost::system::error_code broken;
    (void)boost::json::parse(*json, broken, {}, options);
    SEALANE_ASSERT(!broken && json->size() <= kJsonLimit && !json->contains('\n'));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (size == 0) return 0;
    const ByteView bytes = std::as_bytes(std::span(data, size));
    walk(BufferSlice::copy_of(bytes), Truncation::kIsError);
    walk(BufferSlice::copy_of(bytes), Truncation::kIsEnd);
    read_as_avro(BufferSlice::copy_of(bytes).text());
    const auto codec = static_cast<Codec>(data[0] % 5);
    const auto plain = decompress(codec, bytes.subspan(1), kLimit);
    SEALANE_ASSERT(!plain || plain->size() <= kLimit);

    const auto accepted = produced_batch(with_right_checksum(bytes), {});
    if (!accepted) return 0;
    RecordCheck check;
    check.begin(accepted->view(), {.decompressed_limit = kLimit});
    while (!check.go_on(1 + data[0])) {
    }
    if (!check.verdict()) return 0;
    build_again(*accepted);
    patch_it(*accepted);
    translate_there_and_back(*accepted);
    return 0;
}
