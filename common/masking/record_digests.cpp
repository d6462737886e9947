#include "common/masking/record_digests.hpp"

#include "common/base/text.hpp"
#include "common/kafka/records/record_reader.hpp"
#include "common/schemas/schema_ids.hpp"

#include <openssl/sha.h>

#include <algorithm>
#include <array>

namespace sealane::masking {
namespace {

// The header of a digest has an empty key, so a record cannot pose as a placeholder.
constexpr std::string_view kFilteredPlaceholder = "f";
constexpr std::string_view kUndecodablePlaceholder = "u";

std::string short_digest(std::string_view bytes) {
    constexpr std::size_t kDigestBytes = 8;
    std::array<unsigned char, SHA256_DIGEST_LENGTH> hash{};
    SHA256(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(), hash.data());
    hash[0] |= 1U;  // a zero byte would announce a schema ID
    return {hash.begin(), hash.begin() + kDigestBytes};
}

std::optional<BufferSlice> digest_of_part(const std::optional<BufferSlice>& part) {
    constexpr std::size_t kSchemaIdBytes = 5;
    if (!part) return std::nullopt;
    const std::string_view bytes = part->text();
    const std::size_t id_bytes =
        bytes.size() >= kSchemaIdBytes && bytes.front() == '\0' ? kSchemaIdBytes : 0;
    return BufferSlice::copy_of(
        std::string(bytes.substr(0, id_bytes)) + short_digest(bytes.substr(id_bytes))
    );
}

kafka::Record digest_of_record(const kafka::Record& record) {
    kafka::Record digest{
        record.offset,
        record.timestamp,
        digest_of_part(record.key),
        digest_of_part(record.value),
        {}
    };
    if (record.headers.empty()) return digest;
    std::string headers;
    for (const kafka::RecordHeader& header : record.headers) {
        headers += concat(header.key.size(), ":") + header.key;
        headers += header.value ? concat(header.value->size(), ":") : "-";
        if (!header.value) continue;
        // A schema ID stays readable, because the link may have translated it.
        const std::size_t id_bytes = schemas::id_bytes_in(header);
        const std::string_view value = header.value->text();
        if (id_bytes > 0)
            digest.headers.push_back({header.key, BufferSlice::copy_of(value.substr(0, id_bytes))});
        headers += value.substr(id_bytes);
    }
    digest.headers.insert(
        digest.headers.begin(), {"", BufferSlice::copy_of(short_digest(headers))}
    );
    return digest;
}

Result<kafka::RecordBatch> batch_of_digests(
    const kafka::RecordBatch& original, std::span<const kafka::Record> digests
) {
    return rebuild_batch(
        original, original->base_offset(), original->last_offset(), digests, kafka::Codec::kNone
    );
}

}  // namespace

Result<kafka::RecordBatch> digest_batch(const kafka::RecordBatch& batch) {
    if (batch->is_control()) return batch;
    SEALANE_TRY(auto records, kafka::read_records(batch));
    for (kafka::Record& record : records) record = digest_of_record(record);
    return batch_of_digests(batch, records);
}

Result<kafka::RecordBatch> digest_transformed_batch(
    const kafka::RecordBatch& original, const TransformedBatch& kept
) {
    SEALANE_TRY(auto records, kafka::read_records(original));
    // The timestamp of a withheld record must not leave.
    const WallTime placeholder_time =
        kept.records.empty() ? WallTime{0} : kept.records.front().timestamp;
    auto next = kept.records.begin();
    for (kafka::Record& record : records) {
        if (next != kept.records.end() && next->offset == record.offset) {
            record = digest_of_record(*next++);
            continue;
        }
        const bool is_undecodable = std::ranges::binary_search(
            kept.undecodable, record.offset, {}, &UndecodableRecord::offset
        );
        const std::string kind(is_undecodable ? kUndecodablePlaceholder : kFilteredPlaceholder);
        record = {record.offset, placeholder_time, {}, {}, {{kind, std::nullopt}}};
    }
    return batch_of_digests(original, records);
}

Result<TransformedBatch> without_placeholders(const kafka::RecordBatch& digests) {
    SEALANE_TRY(auto records, kafka::read_records(digests));
    TransformedBatch kept;
    for (kafka::Record& record : records) {
        if (record.headers.empty() || record.headers.front().key.empty()) {
            kept.records.push_back(std::move(record));
            continue;
        }
        kept.is_unchanged = false;
        if (record.headers.front().key == kUndecodablePlaceholder)
            kept.undecodable.push_back({record.offset, ""});
    }
    return kept;
}

}  // namespace sealane::masking
