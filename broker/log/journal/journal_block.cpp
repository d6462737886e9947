#include "broker/log/journal/journal_block.hpp"

#include "common/base/crc32c.hpp"
#include "common/base/endian.hpp"
#include "common/base/mutants.hpp"

#include <optional>

namespace sealane::broker {
namespace {

constexpr std::string_view kJournalMagic = "SLJ1";
constexpr std::size_t kJournalChecksumAt = 4;
constexpr std::size_t kJournalLengthAt = 8;
constexpr std::size_t kJournalBlockHeader = 12;
constexpr std::size_t kJournalEntryHeader = 36;

std::size_t whole_pages(std::size_t bytes) {
    return (bytes + kJournalPage - 1) / kJournalPage * kJournalPage;
}

// The entries of the block at the start of `bytes`, still encoded. Empty if no intact one is there.
BufferSlice intact_block(const BufferSlice& bytes) {
    if (bytes.size() < kJournalBlockHeader || !bytes.text().starts_with(kJournalMagic)) return {};
    const std::size_t size =
        kJournalBlockHeader + load_be<std::uint32_t>(bytes.data() + kJournalLengthAt);
    if (size > std::min(bytes.size(), kLargestJournalBlock)) return {};
    const BufferSlice block = bytes.slice(0, size);
    const bool is_intact = crc32c(block.view().subspan(kJournalLengthAt)) ==
                           load_be<std::uint32_t>(block.data() + kJournalChecksumAt);
    if (!is_intact && !SEALANE_MUTANT("journal-without-checksums")) return {};
    return block.from(kJournalBlockHeader);
}

std::optional<JournalEntry> take_journal_entry(BufferSlice& rest) {
    if (rest.size() < kJournalEntryHeader) return std::nullopt;
    JournalEntry entry;
    std::memcpy(entry.generation.bytes.data(), rest.data(), sizeof entry.generation.bytes);
    const std::byte* numbers = rest.data() + sizeof entry.generation.bytes;
    entry.place = {
        .segment = Offset(load_be<std::int64_t>(numbers)),
        .position = load_be<std::uint32_t>(numbers + 8),
        .needed_size = load_be<std::uint32_t>(numbers + 12),
    };
    const std::size_t length = load_be<std::uint32_t>(numbers + 16);
    if (length > rest.size() - kJournalEntryHeader || entry.place.segment < Offset(0))
        return std::nullopt;
    entry.bytes = rest.slice(kJournalEntryHeader, length);
    rest = rest.from(kJournalEntryHeader + length);
    return entry;
}

}  // namespace

JournalBlockWriter::JournalBlockWriter() : out_(kJournalPage) {
    out_.append(as_bytes(kJournalMagic));
    out_.append_zeros(kJournalBlockHeader - kJournalMagic.size());
}

void JournalBlockWriter::add(
    const Uuid& generation, const SegmentPlace& place, std::span<const BufferSlice> bytes
) {
    std::size_t length = 0;
    for (const BufferSlice& slice : bytes) length += slice.size();
    SEALANE_ASSERT(size_with(length) <= kLargestJournalBlock);
    out_.append(std::as_bytes(std::span(generation.bytes)));
    append_be(out_, place.segment.value);
    append_be(out_, place.position);
    append_be(out_, place.needed_size);
    append_be(out_, static_cast<std::uint32_t>(length));
    for (const BufferSlice& slice : bytes) out_.append(slice.view());
}

std::size_t JournalBlockWriter::size_with(std::size_t bytes) const {
    return whole_pages(out_.size() + kJournalEntryHeader + bytes);
}

std::size_t JournalBlockWriter::size_of(std::size_t bytes) {
    return whole_pages(kJournalBlockHeader + kJournalEntryHeader + bytes);
}

BufferSlice JournalBlockWriter::finish() && {
    const MutableByteView block = out_.view();
    const auto length = static_cast<std::uint32_t>(block.size() - kJournalBlockHeader);
    store_be(block.data() + kJournalLengthAt, length);
    store_be(block.data() + kJournalChecksumAt, crc32c(block.subspan(kJournalLengthAt)));
    out_.append_zeros(whole_pages(block.size()) - block.size());
    return std::move(out_).freeze();
}

std::vector<JournalEntry> read_journal_entries(const BufferSlice& file) {
    std::vector<JournalEntry> entries;
    for (std::size_t at = 0; at < file.size();) {
        BufferSlice rest = intact_block(file.from(at));
        at += whole_pages(kJournalBlockHeader + rest.size());
        while (auto entry = take_journal_entry(rest)) entries.push_back(*std::move(entry));
    }
    return entries;
}

}  // namespace sealane::broker
