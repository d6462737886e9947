#include "broker/log/segment/segment_writer.hpp"

#include "broker/log/segment/segment_name.hpp"
#include "common/base/text.hpp"
#include "common/runtime/file_time.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

Task<Status> SegmentWriter::append(Offset base, BufferChain bytes) {
    if (!file_) {
        base_ = base;
        const std::string name =
            concat(directory_, "/", segment_file_name(base, kLogSuffix), kTemporarySuffix);
        SEALANE_CO_TRY(file_, co_await files_.open(name, runtime::OpenMode::kCreate));
        SEALANE_CO_CHECK(co_await file_->truncate(0));
    }
    if (bytes.empty()) co_return Status{};
    const std::uint64_t at = std::exchange(size_, size_ + bytes.size());
    co_return co_await file_->write_at(at, std::move(bytes));
}

Task<Status> SegmentWriter::append_file(
    Offset base, std::string path, std::uint64_t begin, std::uint64_t end
) {
    constexpr std::uint64_t kAtOnce = 1U << 20U;
    if (begin == end) co_return Status{};
    SEALANE_CO_TRY(const auto from, co_await files_.open(path, runtime::OpenMode::kRead));
    for (std::uint64_t at = begin; at < end; at += kAtOnce) {
        const std::uint64_t count = std::min(kAtOnce, end - at);
        SEALANE_CO_TRY(auto piece, co_await from->read_at(at, count));
        if (piece.size() != count) co_return fail(ErrorCode::kCorrupt, path + " has shrunk");
        SEALANE_CO_CHECK(co_await append(base, std::move(piece)));
    }
    co_return Status{};
}

Task<Status> SegmentWriter::finish_in_place() {
    const std::string name = concat(directory_, "/", segment_file_name(base_, kLogSuffix));
    SEALANE_CO_TRY(const auto old, co_await files_.open(name, runtime::OpenMode::kRead));
    SEALANE_CO_TRY(const WallTime modified, runtime::time_of(*old).modified());
    SEALANE_CO_CHECK(runtime::time_of(*file_).set_modified(modified));
    SEALANE_CO_CHECK(co_await file_->sync());
    file_.reset();
    size_ = 0;
    SEALANE_CO_CHECK(co_await files_.rename(concat(name, kTemporarySuffix), name));
    co_return co_await files_.sync_directory(directory_);
}

Task<Status> SegmentWriter::finish() {
    if (!file_) co_return Status{};
    SEALANE_CO_CHECK(co_await file_->sync());
    file_.reset();
    size_ = 0;
    const std::string stem = concat(directory_, "/", segment_file_name(base_, ""));
    for (const std::string_view suffix : {kIndexSuffix, kTimeIndexSuffix, kDigestSuffix}) {
        const Status removed = co_await files_.remove(concat(stem, suffix));
        if (!removed && removed.error().code() != ErrorCode::kNotFound) co_return removed;
    }
    SEALANE_CO_CHECK(co_await files_.sync_directory(directory_));
    SEALANE_CO_CHECK(
        co_await files_.rename(concat(stem, kLogSuffix, kTemporarySuffix), concat(stem, kLogSuffix))
    );
    co_return co_await files_.sync_directory(directory_);
}

}  // namespace sealane::broker
