#include "common/backup/inventory.hpp"

#include "common/base/endian.hpp"
#include "common/base/text.hpp"

#include <algorithm>
#include <charconv>

namespace sealane::backup {
namespace {

constexpr std::size_t kMarkIdDigits = 9;
constexpr std::size_t kMarkSizeBits = 64 - 4 * kMarkIdDigits;

}  // namespace

PackMark::PackMark(std::string_view key, std::uint64_t size) {
    const std::string_view id = key.substr(key.rfind('/') + 1, kMarkIdDigits);
    (void)std::from_chars(id.data(), id.data() + id.size(), bits_, 16);
    bits_ = bits_ << kMarkSizeBits | std::min<std::uint64_t>(size, (1ULL << kMarkSizeBits) - 1);
}

PackMark::PackMark(const SectionEntry& entry)
    : PackMark(
          entry.pack,
          static_cast<std::uint64_t>(entry.position) + static_cast<std::uint64_t>(entry.size)
      ) {}

std::vector<PackMark> PackMark::all_of(const Manifest& manifest) {
    const auto& sections = manifest.sections;
    std::vector<PackMark> marks;
    for (std::size_t i = 0; i < sections.size(); ++i)
        if (i + 1 == sections.size() || sections[i + 1].pack != sections[i].pack)
            marks.emplace_back(sections[i]);
    return marks;
}

BufferSlice PackMark::encode(const std::vector<PackMark>& marks) {
    ByteWriter bytes(marks.size() * sizeof(bits_));
    for (const PackMark mark : marks) {
        std::array<std::byte, sizeof(bits_)> one{};
        store_be(one.data(), mark.bits_);
        bytes.append(ByteView(one));
    }
    return std::move(bytes).freeze();
}

std::vector<PackMark> PackMark::decode(const BufferSlice& bytes) {
    std::vector<PackMark> marks;
    for (std::size_t at = 0; at + sizeof(bits_) <= bytes.size(); at += sizeof(bits_))
        marks.push_back(PackMark(load_be<std::uint64_t>(bytes.view().data() + at)));
    return marks;
}

bool PackMark::has_same_id(PackMark other) const {
    return bits_ >> kMarkSizeBits == other.bits_ >> kMarkSizeBits;
}

std::string PackMark::id_prefix() const {
    return hex32(static_cast<std::uint32_t>(bits_ >> 32U));
}

runtime::Task<Result<PackListing>> PackListing::read(store::Store& store, std::int64_t generation) {
    PackListing listing;
    const std::string prefix = packs_prefix(generation);
    // Temporary files and renamed packs have longer names.
    const auto add = [&](const store::StoredObject& object) {
        if (!object.is_delete_marker && object.key.size() == prefix.size() + 2 * sizeof(Uuid))
            listing.packs_.emplace_back(object.key, object.size);
    };
    SEALANE_CO_CHECK(co_await store.for_each_object(prefix, add));
    std::ranges::sort(listing.packs_);
    co_return listing;
}

std::string_view PackListing::fault_of(PackMark needed) const {
    const auto found = std::ranges::lower_bound(packs_, needed);
    if (found != packs_.end() && found->has_same_id(needed)) return {};
    return found != packs_.begin() && std::prev(found)->has_same_id(needed) ? "is truncated"
                                                                            : "is missing";
}

void add_gap(std::vector<OffsetGap>& gaps, OffsetGap gap) {
    if (gap.from >= gap.to) return;
    if (!gaps.empty() && gaps.back().to == gap.from)
        gaps.back().to = gap.to;
    else
        gaps.push_back(std::move(gap));
}

void StoredLogs::add(const SectionEntry& entry, const std::string& damage) {
    for (const RunExtent& run : entry.runs) add(run, damage);
}

void StoredLogs::add(const RunExtent& run, const std::string& damage) {
    Log& log = logs_[run.log];
    if (run.from > log.next)
        log.gaps.push_back({log.next, run.from, std::string(kUnlistedRecords)});
    // The offsets before a log's first run are usually in no point, so their cause must not
    // spread.
    if (!damage.empty() && log.bytes == 0)
        log.gaps.push_back({run.from, run.to, damage});
    else if (!damage.empty())
        add_gap(log.gaps, {run.from, run.to, damage});
    log.next = run.to;
    log.bytes += run.bytes;
}

std::vector<OffsetGap> StoredLogs::gaps_in(const SavedPartition& partition) const {
    std::vector<OffsetGap> gaps;
    const auto add = [&](Offset from, Offset to, std::string_view cause) {
        from = std::max(from, partition.start);
        to = std::min(to, partition.end);
        if (from < to) add_gap(gaps, {from, to, std::string(cause)});
    };
    const auto log = logs_.find(partition.log);
    if (log != logs_.end())
        for (const OffsetGap& gap : log->second.gaps) add(gap.from, gap.to, gap.cause);
    add(log == logs_.end() ? partition.start : log->second.next, partition.end, kUnlistedRecords);
    return gaps;
}

std::int64_t StoredLogs::bytes_of(const Uuid& log) const {
    const auto found = logs_.find(log);
    return found == logs_.end() ? 0 : found->second.bytes;
}

}  // namespace sealane::backup
