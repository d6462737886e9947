#include "common/kafka/codec/codec.hpp"

#include "common/kafka/codec/decoder.hpp"
#include "common/kafka/codec/encoder.hpp"
#include "common/kafka/codec/instantiate.hpp"

namespace sealane::kafka {

namespace {

// A guess of the encoded size of an ordinary message; the sink grows if it is too small.
constexpr std::size_t kExpectedMessageBytes = 512;

Status check_version(const MessageSchema& schema, std::int16_t version) {
    if (schema.versions.has(version)) return {};
    return fail(
        ErrorCode::kUnsupportedVersion,
        std::string(schema.name) + " has no version " + std::to_string(version)
    );
}

Status write(
    ByteSink& sink, const MessageView& from, std::int16_t version, Encoder::Slices slices
) {
    const MessageSchema& schema = from.schema;
    SEALANE_CHECK(check_version(schema, version));
    const bool strict = schema.kind == MessageKind::kRequest;
    Encoder encoder({version, schema.flexible(version), strict, slices}, sink);
    encoder.body(from.message, from.table);
    if (encoder.failure()) return fail(encoder.failure().error(schema, version));
    return {};
}

Status read_message(
    void* message,
    const MessageView& form,
    BufferSlice& bytes,
    std::int16_t version,
    Extent extent,
    std::size_t most_memory
) {
    const MessageSchema& schema = form.schema;
    SEALANE_CHECK(check_version(schema, version));
    Decoder decoder(bytes, version, schema.flexible(version), most_memory);
    decoder.body(message, form.table);
    ByteSource& source = decoder.source();
    if (source.failed()) return fail(source.failure().error(schema, version));
    const std::size_t end = source.consumed();
    if (extent == Extent::kAll && end != bytes.size()) {
        return fail(
            ErrorCode::kMalformed,
            std::string(schema.name) + ": " + std::to_string(bytes.size() - end) +
                " bytes left over"
        );
    }
    bytes = bytes.from(end);
    return {};
}

}  // namespace

Status decode_message(
    void* message, const MessageView& form, BufferSlice& bytes, std::int16_t version, Extent extent
) {
    return read_message(message, form, bytes, version, extent, SIZE_MAX);
}

Status decode_within(
    void* message,
    const MessageView& form,
    BufferSlice bytes,
    std::int16_t version,
    std::size_t most_memory
) {
    return read_message(message, form, bytes, version, Extent::kAll, most_memory);
}

Status decode_prefix_into(
    void* message, const MessageView& form, BufferSlice& bytes, std::int16_t version
) {
    return decode_message(message, form, bytes, version, Extent::kBeginning);
}

Result<BufferSlice> MessageView::encode(std::int16_t version) const {
    ByteSink sink(kExpectedMessageBytes);
    SEALANE_CHECK(write(sink, *this, version, Encoder::Slices::kCopy));
    return std::move(sink).joined();
}

Result<BufferChain> MessageView::encode_chain(std::int16_t version) const {
    ByteSink sink(kExpectedMessageBytes);
    SEALANE_CHECK(write(sink, *this, version, Encoder::Slices::kRefer));
    return std::move(sink).chain();
}

Result<BufferChain> MessageView::encode_framed(ByteView header, std::int16_t version) const {
    ByteSink sink(kExpectedMessageBytes);
    sink.number(std::int32_t{0});
    sink.bytes(header);
    SEALANE_CHECK(write(sink, *this, version, Encoder::Slices::kRefer));
    return std::move(sink).framed_chain();
}

}  // namespace sealane::kafka
