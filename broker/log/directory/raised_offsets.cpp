#include "broker/log/directory/raised_offsets.hpp"

#include "common/base/crc32c.hpp"
#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

// It has the checkpoint rewritten now and then, so that the loss of this file costs little.
constexpr std::size_t kCostOfAnyAddition = 64;

std::string line_for_checkpoint(std::string_view text) {
    return "checkpoint: " + hex32(crc32c(as_bytes(text))) + "\n";
}

}  // namespace

std::optional<OffsetCheckpoint> raised_entries(
    const OffsetCheckpoint& known, const OffsetCheckpoint& next
) {
    OffsetCheckpoint raised;
    auto old = known.begin();
    for (const auto& entry : next) {
        const bool is_known = old != known.end() && old->first == entry.first;
        if (is_known && entry.second < old->second) return std::nullopt;
        if (!is_known || entry.second > old->second) raised.insert(raised.end(), entry);
        if (is_known) ++old;
    }
    return old == known.end() ? std::optional(std::move(raised)) : std::nullopt;
}

Task<Status> RaisedOffsets::read(std::string_view checkpoint, OffsetCheckpoint& offsets) {
    const auto text = co_await file_.read();
    if (!text) {
        const ErrorCode code = text.error().code();
        if (code == ErrorCode::kCorrupt)
            log_.warning("ignoring a damaged file", {{"cause", text.error()}});
        if (code == ErrorCode::kNotFound || code == ErrorCode::kCorrupt) co_return Status{};
        co_return fail(text.error());
    }
    may_have_entries_ = !text->empty();
    const std::string line = line_for_checkpoint(checkpoint);
    if (checkpoint.empty() || !text->starts_with(line)) co_return Status{};
    if (const auto raised = decode_offset_checkpoint(std::string_view(*text).substr(line.size())))
        for (const auto& [partition, offset] : *raised) offsets[partition] = offset;
    co_return Status{};
}

bool RaisedOffsets::has_room_for(std::size_t entries) const {
    return checkpoint_ && checkpoint_->bytes > TwinFile::kPageBytes &&
           2 * entries < checkpoint_->entries && checkpoint_->added_bytes < checkpoint_->bytes;
}

Task<Status> RaisedOffsets::add(const OffsetCheckpoint& raised) {
    SEALANE_ASSERT(checkpoint_.has_value());
    for (const auto& [partition, offset] : raised) raised_[partition] = offset;
    may_have_entries_ = true;
    std::string text = checkpoint_->checksum_line + encode_offset_checkpoint(raised_);
    checkpoint_->added_bytes +=
        kCostOfAnyAddition + text.size() - std::min(text.size(), TwinFile::kPageBytes);
    const Status written = co_await file_.write(std::move(text));
    if (!written) checkpoint_.reset();
    co_return written;
}

Task<Status> RaisedOffsets::replace(const OffsetCheckpoint& all, Write write) {
    checkpoint_.reset();
    raised_.clear();
    std::string text = encode_offset_checkpoint(all);
    Checkpoint next{line_for_checkpoint(text), text.size(), all.size()};
    SEALANE_CO_CHECK(co_await write(std::move(text)));
    // After a truncation, the checkpoint can have the same text as when these entries were added.
    if (may_have_entries_) SEALANE_CO_CHECK(co_await file_.write(""));
    may_have_entries_ = false;
    checkpoint_ = std::move(next);
    co_return Status{};
}

}  // namespace sealane::broker
