#include "broker/log/history/history_block.hpp"

#include "common/base/crc32c.hpp"
#include "common/base/varint.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

constexpr std::size_t kFewestBlockEntries = 48;
constexpr std::size_t kBlockEntriesForEachKey = 8;
constexpr std::size_t kBlockChecksumBytes = 5;
constexpr std::uint64_t kMoreDigits = 0x80;
constexpr std::uint64_t kLastDigit = 0x40;

using EntryValues = decltype(HistoryEntry::values);

void put_digits(std::string& out, std::int64_t number, std::size_t least_bytes = 1) {
    std::uint64_t rest = zigzag(number);
    for (std::size_t bytes = 1; rest >= kLastDigit || bytes < least_bytes; ++bytes, rest >>= 7U)
        out.push_back(static_cast<char>(kMoreDigits | (rest % kMoreDigits)));
    out.push_back(static_cast<char>(kLastDigit | rest));
}

void put_block_entry(
    std::string& out, const HistoryEntry& entry, Offset after, const EntryValues& previous
) {
    put_digits(out, entry.base - after);
    put_digits(out, (2 * (entry.end - entry.base)) + (entry.is_announced ? 1 : 0));
    for (std::size_t i = 0; i < previous.size(); ++i) {
        std::int64_t difference = 0;  // it may wrap, as the reader's sum does
        (void)__builtin_sub_overflow(entry.values[i], previous[i], &difference);
        put_digits(out, difference);
    }
}

// After a failure, the numbers mean nothing, and is_complete() is false.
class DigitReader {
 public:
    explicit DigitReader(ByteView bytes) : left_(bytes) {}

    std::int64_t number() {
        std::uint64_t value = 0;
        for (unsigned shift = 0; shift < 64 && !left_.empty(); shift += 7) {
            const auto digit = std::to_integer<std::uint64_t>(left_.front());
            left_ = left_.subspan(1);
            if (digit < kLastDigit) break;
            if (digit < kMoreDigits) return unzigzag(value | ((digit - kLastDigit) << shift));
            value |= (digit - kMoreDigits) << shift;
        }
        require(false);
        return 0;
    }
    std::int64_t natural() {
        const std::int64_t value = number();
        return require(value >= 0) ? value : 0;
    }
    Offset offset(Offset from, std::int64_t distance) {
        std::int64_t sum = 0;
        const bool fits = !__builtin_add_overflow(from.value, distance, &sum) && sum >= 0;
        return Offset(require(fits) ? sum : 0);
    }
    HistoryEntry entry(std::uint64_t key, Offset after, const EntryValues& previous) {
        HistoryEntry entry;
        entry.key = key;
        entry.base = offset(after, number());
        const std::int64_t length = natural();
        require(length > 0);
        entry.end = offset(entry.base, length / 2);
        entry.is_announced = length % 2 != 0;
        for (std::size_t i = 0; i < previous.size(); ++i)
            (void)__builtin_add_overflow(previous[i], number(), &entry.values[i]);
        return entry;
    }
    bool require(bool condition) { return is_good_ = is_good_ && condition; }
    [[nodiscard]] bool is_good() const { return is_good_; }
    [[nodiscard]] bool is_complete() const { return is_good_ && left_.empty(); }

 private:
    ByteView left_;
    bool is_good_ = true;
};

}  // namespace

void HistorySummary::add(const HistoryEntry& entry) {
    listed_offsets += entry.end - entry.base;
    const auto at = std::ranges::lower_bound(latest, entry.key, {}, &HistoryEntry::key);
    if (at != latest.end() && at->key == entry.key) {
        *at = entry;
    } else {
        latest.insert(at, entry);
    }
}

const HistoryEntry* HistorySummary::latest_of(std::uint64_t key) const {
    const auto at = std::ranges::lower_bound(latest, key, {}, &HistoryEntry::key);
    return at != latest.end() && at->key == key ? &*at : nullptr;
}

bool HistorySummary::has_entry_for(const HistoryScan& scan) const {
    return std::ranges::any_of(latest, [&scan](const auto& entry) { return scan.wants(entry); });
}

std::size_t HistorySummary::entries_per_block() const {
    return std::max(kFewestBlockEntries, kBlockEntriesForEachKey * latest.size());
}

void write_history_block(ByteWriter& out, const HistoryBlock& block, std::uint32_t seed) {
    const HistorySummary& summary = block.summary;
    std::string bytes;
    put_digits(bytes, block.from.value);
    put_digits(bytes, summary.to - block.from);
    put_digits(bytes, static_cast<std::int64_t>(summary.segment_bytes));
    put_digits(bytes, summary.listed_offsets);
    put_digits(bytes, std::ssize(summary.latest));
    for (const HistoryEntry& entry : summary.latest) {
        put_digits(bytes, static_cast<std::int64_t>(entry.key));
        put_block_entry(bytes, entry, block.from, {});
    }
    put_digits(bytes, std::ssize(block.entries));
    std::vector<EntryValues> previous(summary.latest.size());
    Offset after = block.from;
    for (const HistoryEntry& entry : block.entries) {
        const HistoryEntry* const latest = summary.latest_of(entry.key);
        SEALANE_ASSERT(latest != nullptr && entry.end > after && entry.end <= summary.to);
        const std::ptrdiff_t index = latest - summary.latest.data();
        put_digits(bytes, index);
        EntryValues& values = previous[static_cast<std::size_t>(index)];
        put_block_entry(bytes, entry, after, values);
        values = entry.values;
        after = entry.end;
    }
    put_digits(bytes, crc32c(as_bytes(bytes), seed), kBlockChecksumBytes);
    out.append(as_bytes(bytes));
    out.append_zeros(1);
}

Result<HistoryBlock> read_history_block(ByteView bytes, std::uint32_t seed) {
    if (bytes.size() <= kBlockChecksumBytes || bytes.back() != std::byte{0})
        return fail(ErrorCode::kCorrupt, "a block is incomplete");
    const ByteView body = bytes.first(bytes.size() - kBlockChecksumBytes - 1);
    DigitReader checksum(bytes.subspan(body.size(), kBlockChecksumBytes));
    if (checksum.number() != crc32c(body, seed) || !checksum.is_complete())
        return fail(ErrorCode::kCorrupt, "the checksum of a block does not match");
    DigitReader in(body);
    HistoryBlock block;
    HistorySummary& summary = block.summary;
    block.from = Offset(in.natural());
    summary.to = in.offset(block.from, in.natural());
    summary.segment_bytes = static_cast<std::uint64_t>(in.natural());
    summary.listed_offsets = in.natural();
    for (std::int64_t left = in.natural(); left > 0 && in.is_good(); --left) {
        const auto key = static_cast<std::uint64_t>(in.number());
        in.require(summary.latest.empty() || summary.latest.back().key < key);
        summary.latest.push_back(in.entry(key, block.from, {}));
    }
    std::vector<EntryValues> previous(summary.latest.size());
    Offset after = block.from;
    for (std::int64_t left = in.natural(); left > 0; --left) {
        const auto index = static_cast<std::size_t>(in.natural());
        if (!in.require(index < previous.size())) break;
        const HistoryEntry entry = in.entry(summary.latest[index].key, after, previous[index]);
        in.require(entry.end > after && entry.end <= summary.to);
        previous[index] = entry.values;
        after = entry.end;
        block.entries.push_back(entry);
    }
    if (!in.is_complete()) return fail(ErrorCode::kCorrupt, "a block does not decode");
    return block;
}

}  // namespace sealane::broker
