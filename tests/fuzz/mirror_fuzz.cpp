// Any bytes as what the other half of a link sends, as batches of a source, and as the files and
// records that a target remembers origins in. What decodes must encode to something that decodes to
// the same; what the splitter accepts must chain.

#include "broker/mirrored/origin_index.hpp"
#include "broker/pair/identity_set.hpp"
#include "common/base/assert.hpp"
#include "common/base/crc32c.hpp"
#include "common/base/endian.hpp"
#include "common/link/site_frames.hpp"
#include "mirror/ledger/gap_ledger.hpp"
#include "mirror/link/link_shares.hpp"
#include "mirror/link/run_splitter.hpp"
#include "mirror/transport/frame_compression.hpp"
#include "mirror/transport/report_changes.hpp"

#include <cstdint>

namespace {

using namespace sealane;

// A repeated change leaves the rebuilt report as it is. The limit is low, so that inputs reach it.
void reports(const mirror::Frame& decoded) {
    mirror::ReportDecoder decoder(16U << 10U);
    if (const auto* topics = std::get_if<mirror::Topics>(&decoded)) {
        if (const auto whole = decoder.decode(*topics))
            SEALANE_ASSERT(decoder.decode(*topics).value() == *whole);
    } else if (const auto* changes = std::get_if<mirror::EndsChanges>(&decoded)) {
        const auto all = decoder.decode(*changes);
        if (!all) return;
        const mirror::ReportDecoder::GroupEnds before = **all;
        SEALANE_ASSERT(*decoder.decode(*changes).value() == before);
    }
}

// The checks of frames compare encodings, because an error code that is not for the wire is encoded
// as another one.
void frame(const BufferSlice& bytes) {
    const auto decoded = mirror::decode_frame(bytes);
    if (!decoded) return;
    reports(*decoded);
    const auto encoded = mirror::encode_frame(*decoded);
    SEALANE_ASSERT(encoded.has_value());
    const auto again = mirror::decode_frame(encoded->joined().from(mirror::kFrameLengthBytes));
    SEALANE_ASSERT(again.has_value());
    const auto repeated = mirror::encode_frame(*again);
    SEALANE_ASSERT(repeated.has_value() && repeated->joined().text() == encoded->joined().text());
}

// Returns the types and bodies of the frames that the decompressor yields.
BufferChain decompressed(mirror::FrameDecompressor& decompressor, const BufferSlice& bytes) {
    BufferChain bodies;
    if (!decompressor.push(bytes)) return bodies;
    for (auto next = decompressor.pop(); next && *next; next = decompressor.pop()) {
        frame(**next);
        bodies.append(**next);
    }
    SEALANE_ASSERT(bodies.size() < mirror::kMostDecompressedBytes);
    return bodies;
}

// The bytes as the first part of a stream, as a later part, and as what a sender compresses.
void compressed_frames(const BufferSlice& bytes) {
    mirror::FrameDecompressor first;
    (void)decompressed(first, bytes);
    mirror::Data data;
    data.records = bytes;
    const BufferSlice plain = mirror::encode_frame(data).value().joined();
    if (plain.size() > mirror::kMostDecompressedBytes) return;
    const auto part = mirror::FrameCompressor().compress(plain);
    mirror::FrameDecompressor later;
    const BufferChain again = decompressed(later, part.value().from(mirror::kFrameLengthBytes));
    SEALANE_ASSERT(again.joined() == plain.from(mirror::kFrameLengthBytes));
    (void)decompressed(later, bytes);
}

void site_frame(const BufferSlice& bytes, auto decode) {
    const auto decoded = decode(bytes);
    if (!decoded) return;
    const auto encoded = client::encode_site_frame(*decoded);
    SEALANE_ASSERT(encoded.has_value());
    const auto again = decode(encoded->joined().from(mirror::kFrameLengthBytes));
    SEALANE_ASSERT(again.has_value());
    const auto repeated = client::encode_site_frame(*again);
    SEALANE_ASSERT(repeated.has_value() && repeated->joined().text() == encoded->joined().text());
}

void chain(Offset next, const mirror::RunSplitter::Outcome& outcome) {
    for (const auto& run : outcome.runs) {
        SEALANE_ASSERT(run.expected == next && run.base >= run.expected && run.end > run.base);
        next = run.end;
    }
}

// Bytes of its own for each: the batches of transactions are changed in place.
void batches(std::string_view bytes, mirror::LinkKind kind) {
    const mirror::RunSplitter::Transactions committed{.decided = true, .aborted = {Offset(1)}};
    mirror::RunSplitter whole({kind, "target", false}, Offset(0), Offset(0));
    chain(Offset(0), whole.split(BufferSlice::copy_of(bytes), committed));
    if (kind == mirror::LinkKind::kReplica) return;
    // From a chosen place on, which may lie inside a batch.
    mirror::RunSplitter rest({kind, "target", false}, std::nullopt, Offset(1));
    (void)rest.pass();
    chain(Offset(1), rest.split(BufferSlice::copy_of(bytes), committed));
}

// As the map in a snapshot of version 0 that has a good checksum.
void whole_map(ByteView map) {
    ByteWriter file;
    file.append_zeros(18);
    file.append(map);
    store_be(file.view().data() + 2, crc32c(file.view().subspan(6)));
    broker::OriginIndex index;
    if (!index.load(std::move(file).freeze())) return;
    const auto again = broker::OriginMap::restore(index.map().save());
    SEALANE_ASSERT(again.has_value() && *again == index.map());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
    const std::string_view text(reinterpret_cast<const char*>(bytes), size);
    const BufferSlice all = BufferSlice::copy_of(text);
    frame(all);
    compressed_frames(all);
    site_frame(all, client::site_call_in);
    site_frame(all, client::site_reply_in);
    if (const auto offer = mirror::offer_in(all))
        SEALANE_ASSERT(mirror::offer_in(mirror::to_metadata(*offer)) == offer);
    if (const auto share = mirror::share_in(all))
        SEALANE_ASSERT(mirror::share_in(mirror::to_assignment(*share)) == share);
    batches(text, mirror::LinkKind::kAggregate);
    batches(text, mirror::LinkKind::kReplica);
    if (const auto map = broker::OriginMap::restore(all)) {
        const auto again = broker::OriginMap::restore(map->save());
        SEALANE_ASSERT(again.has_value() && *again == *map);
    }
    if (const auto set = broker::read_identity_set(all)) {
        const auto written = broker::write_identity_set(*set, {}, {});
        const auto again = written ? broker::read_identity_set(*written) : fail(written.error());
        SEALANE_ASSERT(!again || again->image == set->image);
    }
    broker::OriginIndex index;
    (void)index.load(all);
    whole_map(all.view());
    if (const auto entry = mirror::parse_line(text)) {
        const auto again = mirror::parse_line(mirror::to_line(*entry));
        SEALANE_ASSERT(again.has_value() && *again == *entry);
    }
    return 0;
}
