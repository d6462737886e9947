// Another program can delete or replace segment files, for example a job that cleans up *.log. The
// kernel keeps accepting writes to an open file that has lost its name, and drops them at its
// close.

#include "broker/log/copy_bytes.hpp"
#include "broker/log/log_inner.hpp"
#include "broker/log/segment_name.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

Task<std::vector<SegmentPtr>> PartitionLog::Inner::segments_without_files() {
    std::vector<std::pair<SegmentPtr, std::uint64_t>> expected;
    expected.reserve(segments.size());
    for (const SegmentPtr& segment : segments) expected.emplace_back(segment, segment->size);
    auto listed = co_await shared.world.files().list(files.directory());
    if (!listed && listed.error().code() == ErrorCode::kNotFound) listed.emplace();
    std::vector<SegmentPtr> missing;
    if (!listed) co_return missing;
    for (const auto& [segment, size] : expected) {
        const std::string name = segment_file_name(segment->base, kLogSuffix);
        const auto found =
            std::ranges::lower_bound(*listed, name, {}, &runtime::DirectoryEntry::name);
        if (found == listed->end() || found->name != name || found->size < size)
            missing.push_back(segment);
    }
    co_return missing;
}

Task<Status> PartitionLog::Inner::write_back(SegmentPtr segment) {
    auto& fs = shared.world.files();
    SEALANE_CO_TRY(const auto open, co_await files.log(*segment));
    SEALANE_CO_TRY(const std::uint64_t size, open->size());
    if (size < segment->size) co_return fail(ErrorCode::kCorrupt);
    const std::string name = files.path(segment->base, kLogSuffix);
    const Status kept = co_await fs.rename(name, name + ".damaged");
    if (!kept && kept.error().code() != ErrorCode::kNotFound) co_return kept;
    SEALANE_CO_TRY(const auto copy, co_await fs.open(name, runtime::OpenMode::kCreate));
    SEALANE_CO_CHECK(co_await copy_bytes(*open, {0, segment->size}, *copy, 0));
    SEALANE_CO_CHECK(co_await copy->sync());
    SEALANE_CO_CHECK(co_await fs.sync_directory(files.directory()));
    shared.file_cache.forget(segment->log_file);
    co_return Status{};
}

Task<Status> PartitionLog::Inner::check_files() {
    // The first look does not delay appends, but may see the log's own changes.
    if (closed || offline || (co_await segments_without_files()).empty()) co_return Status{};
    const auto turn = co_await turns.take();
    co_await wait_sync_idle();
    if (closed || offline) co_return Status{};
    const std::vector<SegmentPtr> missing = co_await segments_without_files();
    if (missing.empty()) co_return Status{};
    const Error damage(
        ErrorCode::kCorrupt,
        files.path(missing.front()->base, kLogSuffix) +
            " was deleted, replaced or truncated while the broker ran. Keep other programs out of "
            "the data directory. Without another replica, restart the broker, which then checks "
            "the log"
    );
    for (const SegmentPtr& segment : missing) {
        const bool is_back = segment->log_file.is_open() && co_await write_back(segment);
        if (!is_back && segment->active != nullptr) go_offline(damage);
    }
    co_return fail(damage);
}

Task<Status> PartitionLog::check_files() {
    const Inner::Use use(*inner_);
    co_return co_await inner_->check_files();
}

}  // namespace sealane::broker
