#include "broker/log/history/history_file.hpp"

#include "broker/log/segment/segment_name.hpp"
#include "common/base/crc32c.hpp"
#include "common/base/endian.hpp"

#include <algorithm>
#include <utility>

namespace sealane::broker {

using runtime::OpenMode;
using runtime::Task;

namespace {

constexpr std::size_t kHistoryWindow = 4096;

std::uint32_t checksum_with(std::uint32_t seed, std::int64_t number) {
    std::array<std::byte, sizeof number> bytes{};
    store_be(bytes.data(), number);
    return crc32c(bytes, seed);
}

}  // namespace

HistoryFile::HistoryFile(
    const std::string& directory,
    Offset segment,
    std::string_view suffix,
    const Uuid& topic_id,
    PartitionId partition
)
    : path(directory + "/" + segment_file_name(segment, suffix)), base(segment) {
    const std::uint32_t topic = crc32c(std::as_bytes(std::span(topic_id.bytes)));
    identity = checksum_with(checksum_with(topic, partition.value), segment.value);
}

std::uint32_t HistoryFile::seed_at(std::uint64_t position) const {
    return checksum_with(identity, static_cast<std::int64_t>(position));
}

void write_history_blocks(
    ByteWriter& bytes,
    const HistoryFile& file,
    HistoryPrefix& prefix,
    std::span<const HistoryEntry> entries,
    Offset to,
    std::uint64_t segment_bytes
) {
    SEALANE_ASSERT(to >= prefix.summary.to);
    const std::size_t before = bytes.size();
    HistoryBlock block{prefix.summary.to, std::move(prefix.summary)};
    std::span<const HistoryEntry> left = entries;
    do {
        const std::size_t usual = block.summary.entries_per_block();
        const auto taken = left.size() < 2 * usual ? left : left.first(usual);
        left = left.subspan(taken.size());
        block.entries.assign(taken.begin(), taken.end());
        for (const HistoryEntry& entry : taken) block.summary.add(entry);
        block.from = std::exchange(block.summary.to, left.empty() ? to : taken.back().end);
        block.summary.segment_bytes = left.empty() ? segment_bytes : 0;
        write_history_block(bytes, block, file.seed_at(prefix.size + bytes.size() - before));
    } while (!left.empty());
    prefix = {std::move(block.summary), prefix.size + bytes.size() - before};
}

Task<Result<HistoryPrefix>> extend_history_file(
    runtime::FileSystem& files,
    HistoryFile file,
    HistoryPrefix prefix,
    std::vector<HistoryEntry> entries,
    Offset to,
    std::uint64_t segment_bytes
) {
    ByteWriter bytes;
    const std::uint64_t old_size = prefix.size;
    write_history_blocks(bytes, file, prefix, entries, to, segment_bytes);
    SEALANE_CO_TRY(const auto opened, co_await files.open(file.path, OpenMode::kCreate));
    SEALANE_CO_TRY(const std::uint64_t size, opened->size());
    if (size > old_size) SEALANE_CO_CHECK(co_await opened->truncate(old_size));
    SEALANE_CO_CHECK(co_await opened->write_at(old_size, std::move(bytes).freeze()));
    co_return prefix;
}

Task<Status> sync_history_file(runtime::FileSystem& files, HistoryFile file) {
    SEALANE_CO_TRY(const auto opened, co_await files.open(file.path, OpenMode::kRead));
    co_return co_await opened->sync();
}

HistoryReader::HistoryReader(
    HistoryFile name, std::unique_ptr<runtime::File> file, std::uint64_t size
)
    : name_(std::move(name)), file_(std::move(file)), size_(size), passed_{{name_.base}} {}

Task<Result<HistoryReader>> HistoryReader::open(
    runtime::FileSystem& files, HistoryFile file, std::uint64_t size
) {
    auto opened = co_await files.open(file.path, OpenMode::kRead);
    if (!opened && opened.error().code() == ErrorCode::kNotFound)
        co_return fail(ErrorCode::kCorrupt, file.path + " is missing");
    if (!opened) co_return fail(opened.error());
    SEALANE_CO_TRY(const std::uint64_t whole, (*opened)->size());
    co_return HistoryReader(std::move(file), *std::move(opened), std::min(size, whole));
}

Task<Result<BufferSlice>> HistoryReader::bytes_to_zero(std::uint64_t position) {
    for (std::size_t count = kHistoryWindow; position < size_; count *= 4) {
        if (position >= window_position_ && position < window_position_ + window_.size()) {
            const BufferSlice rest = window_.from(position - window_position_);
            const std::size_t zero = rest.text().find('\0');
            if (zero != std::string_view::npos) co_return rest.slice(0, zero + 1);
            if (position + rest.size() == size_) break;
        }
        if (count > kMaxHistoryBlock) break;
        const std::size_t wanted = std::min<std::uint64_t>(count, size_ - position);
        SEALANE_CO_TRY(window_, co_await file_->read_at(position, wanted));
        window_position_ = position;
    }
    co_return BufferSlice();
}

Task<Result<std::optional<HistoryReader::Found>>> HistoryReader::block_at(std::uint64_t position) {
    SEALANE_CO_TRY(const BufferSlice bytes, co_await bytes_to_zero(position));
    auto block = read_history_block(bytes.view(), name_.seed_at(position));
    if (!block) co_return std::nullopt;
    co_return Found{*std::move(block), position + bytes.size()};
}

// Most searches are for the end of the file, so the first probe goes there.
Task<Status> HistoryReader::bisect(const Goal& is_reached) {
    for (std::uint64_t high = size_; passed_.size + kHistoryWindow < high;) {
        const std::uint64_t probe =
            high == size_ ? size_ - kHistoryWindow : (passed_.size + high) / 2;
        SEALANE_CO_TRY(const BufferSlice skipped, co_await bytes_to_zero(probe));
        SEALANE_CO_TRY(auto found, co_await block_at(probe + skipped.size()));
        if (found && !is_reached(found->block.summary)) {
            passed_ = {std::move(found->block.summary), found->end};
        } else {
            high = probe;
        }
    }
    co_return Status{};
}

Task<Result<std::optional<HistoryBlock>>> HistoryReader::find(Goal is_reached) {
    if (returned_) passed_ = *std::exchange(returned_, std::nullopt);
    for (bool is_first = true;; is_first = false) {
        SEALANE_CO_TRY(auto found, co_await block_at(passed_.size));
        if (!found || found->block.from != passed_.summary.to) co_return std::nullopt;
        if (is_reached(found->block.summary)) {
            returned_ = HistoryPrefix{found->block.summary, found->end};
            co_return std::move(found->block);
        }
        passed_ = {std::move(found->block.summary), found->end};
        if (is_first) SEALANE_CO_CHECK(co_await bisect(is_reached));
    }
}

}  // namespace sealane::broker
