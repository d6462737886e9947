#include "broker/log/directory/twin_file.hpp"

#include "common/base/crc32c.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <optional>
#include <utility>

namespace sealane::broker {

using runtime::OpenMode;
using runtime::Task;

namespace {

constexpr std::size_t kNumberDigits = 20;
constexpr std::size_t kLengthDigits = 10;
constexpr std::size_t kChecksumDigits = 10;
constexpr std::size_t kChecksumAt = kNumberDigits + 1 + kLengthDigits + 1;
constexpr std::size_t kLine = kChecksumAt + kChecksumDigits + 1;
constexpr std::uint64_t kMostBytes = 128U << 20U;
constexpr char kFiller = '\n';

struct Copy {
    std::uint64_t number = 0;
    std::string_view text;
};

std::string padded(std::uint64_t value, std::size_t digits) {
    const std::string text = std::to_string(value);
    return std::string(digits - text.size(), '0') + text;
}

std::uint32_t checksum_of(std::string_view numbers, std::string_view text) {
    return crc32c(as_bytes(text), crc32c(as_bytes(numbers)));
}

std::string encode(std::uint64_t number, std::string_view text) {
    std::string copy = padded(number, kNumberDigits) + ' ' + padded(text.size(), kLengthDigits);
    const std::uint32_t checksum = checksum_of(copy, text);
    copy += ' ' + padded(checksum, kChecksumDigits) + '\n';
    return copy.append(text);
}

std::optional<std::uint64_t> number_in(std::string_view digits) {
    std::uint64_t value = 0;
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    if (error != std::errc{} || end != digits.data() + digits.size()) return std::nullopt;
    return value;
}

std::optional<Copy> decode(std::string_view half) {
    if (half.size() < kLine) return std::nullopt;
    const auto number = number_in(half.substr(0, kNumberDigits));
    const auto length = number_in(half.substr(kNumberDigits + 1, kLengthDigits));
    const auto checksum = number_in(half.substr(kChecksumAt, kChecksumDigits));
    if (!number || !length || !checksum || *length > half.size() - kLine) return std::nullopt;
    const std::string_view text = half.substr(kLine, static_cast<std::size_t>(*length));
    if (checksum_of(half.substr(0, kChecksumAt - 1), text) != *checksum) return std::nullopt;
    return Copy{*number, text};
}

}  // namespace

Task<Result<std::string>> TwinFile::read() {
    SEALANE_CO_TRY(const BufferSlice bytes, co_await runtime::read_file(files_, path_, kMostBytes));
    const std::string_view whole = bytes.text();
    const auto first = decode(whole.substr(0, whole.size() / 2));
    const auto second = decode(whole.substr(whole.size() / 2));
    if (!first && !second) co_return fail(ErrorCode::kCorrupt, path_ + " holds no whole copy");
    const Copy& newest = first && (!second || first->number > second->number) ? *first : *second;
    number_ = newest.number;
    co_return std::string(newest.text);
}

Task<Status> TwinFile::write(std::string text) {
    const bool fits = file_ != nullptr && text.size() + kLine <= room_;
    const Status done = co_await (fits ? write_over(std::move(text)) : write_new(std::move(text)));
    // What a failed sync leaves on the disk is not known: the next write begins a new file.
    if (!done) file_.reset();
    co_return done;
}

Task<Status> TwinFile::write_new(std::string text) {
    file_.reset();
    const std::size_t room = std::bit_ceil(std::max(kPageBytes, 2 * (text.size() + kLine)));
    const std::uint64_t number = (number_ | 1U) + 2;  // stands first
    std::string whole = encode(number, text);
    whole.resize(2 * room, kFiller);
    SEALANE_CO_CHECK(
        co_await runtime::write_file_atomically(files_, path_, BufferSlice::copy_of(whole))
    );
    SEALANE_CO_TRY(file_, co_await files_.open(path_, OpenMode::kReadWrite));
    room_ = room;
    used_ = {kLine + text.size(), 0};
    number_ = number;
    co_return Status{};
}

Task<Status> TwinFile::write_over(std::string text) {
    std::string copy = encode(number_ + 1, text);
    const std::size_t half = number_ % 2;
    const std::size_t covered = std::max(copy.size(), std::exchange(used_.at(half), copy.size()));
    copy.resize((covered + kPageBytes - 1) / kPageBytes * kPageBytes, kFiller);
    const std::uint64_t at = half * room_;
    SEALANE_CO_CHECK(co_await file_->write_at(at, BufferSlice::copy_of(copy)));
    SEALANE_CO_CHECK(co_await file_->sync());
    ++number_;
    co_return Status{};
}

}  // namespace sealane::broker
