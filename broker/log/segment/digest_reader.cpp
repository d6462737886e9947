#include "broker/log/segment/digest_reader.hpp"

#include "broker/log/segment/segment.hpp"
#include "common/base/endian.hpp"

#include <algorithm>
#include <cstring>
#include <ranges>
#include <utility>

namespace sealane::broker {

using runtime::Task;

namespace {
constexpr std::size_t kAtOnce = 1024 * DigestEntry::kSize;
constexpr std::size_t kFirstDigestWindow = 16 * DigestEntry::kSize;
}  // namespace

Task<Status> DigestReader::open(runtime::FileSystem& files, std::string name) {
    auto file = co_await files.open(name, runtime::OpenMode::kRead);
    if (!file) {
        if (file.error().code() == ErrorCode::kNotFound) co_return Status{};
        co_return fail(file.error());
    }
    file_ = *std::move(file);
    SEALANE_CO_TRY(const BufferSlice bytes, co_await file_->read_at(0, DigestHeader::kSize));
    const auto header = DigestHeader::decode(bytes.view());
    if (header) SEALANE_CO_CHECK(header->check_topic(topic_id_, name));
    if (!header || header->segment_base != base_) {
        file_.reset();
        co_return Status{};
    }
    hash_ = header->before;
    co_return Status{};
}

void DigestReader::append(BufferSlice entries) {
    later_ = std::move(entries);
}

bool DigestReader::needs_file_for(Offset at) const {
    if (later_.empty()) return true;
    const auto first = DigestEntry::decode(base_, later_.view().first(DigestEntry::kSize));
    return !first || first->batch.last_offset >= at;
}

Task<Status> DigestReader::seek(Offset at) {
    const std::int64_t relative = at - base_;
    const auto is_before = [relative](ByteView entry) {
        return load_be<std::uint32_t>(entry.data() + 4) < relative;
    };
    drop_later(is_before);
    co_return co_await skip(is_before);
}

// Every read from an active segment's file comes here, and there may be thousands of entries.
void DigestReader::drop_later(const std::function<bool(ByteView)>& is_before) {
    const auto entry = [this](std::size_t number) {
        return later_.view().subspan(number * DigestEntry::kSize, DigestEntry::kSize);
    };
    const auto numbers = std::views::iota(std::size_t{0}, later_.size() / DigestEntry::kSize);
    const auto count = static_cast<std::size_t>(
        std::ranges::partition_point(numbers, std::cref(is_before), entry) - numbers.begin()
    );
    if (count == 0) return;
    if (const auto last = DigestEntry::decode(base_, entry(count - 1))) {
        before_later_ = last->hash;
        pass(last->batch);
    }
    later_ = later_.from(count * DigestEntry::kSize);
}

Task<Status> DigestReader::load_from(std::uint32_t position) {
    SEALANE_CO_CHECK(co_await skip([position](ByteView entry) {
        return load_be<std::uint32_t>(entry.data() + 8) < position;
    }));
    if (!file_) co_return Status{};
    SEALANE_CO_TRY(window_, co_await file_->read_at(position_, kAtOnce));
    file_.reset();
    co_return Status{};
}

Task<Status> DigestReader::skip(std::function<bool(ByteView)> is_before) {
    if (!file_) co_return Status{};
    SEALANE_CO_TRY(const std::uint64_t size, file_->size());
    SEALANE_CO_TRY(
        const auto before,
        co_await find_last_entry(
            file_,
            DigestHeader::kSize,
            DigestEntry::kSize,
            (size - DigestHeader::kSize) / DigestEntry::kSize,
            is_before
        )
    );
    if (!before) co_return Status{};
    // A damaged entry can lead the search too far, so the one that it ends at is checked too.
    position_ = DigestHeader::kSize + before->number * DigestEntry::kSize;
    if (before->number > 0) {
        DigestHash previous{};
        SEALANE_CO_TRY(
            const auto bytes, co_await file_->read_at(position_ - previous.size(), previous.size())
        );
        if (bytes.size() == previous.size())
            std::memcpy(previous.data(), bytes.data(), previous.size());
        hash_ = previous;
    }
    position_ += DigestEntry::kSize;
    if (const auto entry = chained(before->bytes.view())) pass(*entry);
    co_return Status{};
}

void DigestReader::pass(const BatchFacts& batch) {
    next_position_ = std::max(next_position_, batch.position + batch.length);
}

std::optional<BatchFacts> DigestReader::chained(ByteView bytes) {
    const auto entry = DigestEntry::decode(base_, bytes);
    if (!entry || (hash_ && chain(*hash_, topic_id_, entry->batch) != entry->hash)) return stop();
    hash_ = entry->hash;
    return entry->batch;
}

std::nullopt_t DigestReader::stop() {
    file_.reset();
    window_ = later_ = {};
    return std::nullopt;
}

Task<Result<std::optional<BatchFacts>>> DigestReader::next() {
    if (file_ && window_.size() < DigestEntry::kSize) {
        // Most fetches need a few entries, so the window starts small and doubles.
        const std::size_t size = std::clamp(loaded_bytes_, kFirstDigestWindow, kAtOnce);
        SEALANE_CO_TRY(window_, co_await file_->read_at(position_, size));
        loaded_bytes_ += size;
        position_ += window_.size();
    }
    if (window_.size() < DigestEntry::kSize) {
        file_.reset();
        // Some of them have come into the file since.
        drop_later([this](ByteView entry) {
            return load_be<std::uint32_t>(entry.data() + 8) < next_position_;
        });
        window_ = std::exchange(later_, {});
        if (before_later_) hash_ = std::exchange(before_later_, std::nullopt);
    }
    co_return next_loaded();
}

std::optional<BatchFacts> DigestReader::next_loaded() {
    if (window_.size() < DigestEntry::kSize) return std::nullopt;
    const auto batch = chained(window_.view().first(DigestEntry::kSize));
    // The hash leaves the position out.
    if (!batch || batch->position != next_position_) return stop();
    window_ = window_.from(DigestEntry::kSize);
    pass(*batch);
    return batch;
}

}  // namespace sealane::broker
