// Another program can delete or replace segment files, for example a job that cleans up *.log. The
// kernel keeps accepting writes to an open file that has lost its name, and drops them at its
// close.

#include "broker/log/log_inner.hpp"
#include "broker/log/repair/set_aside.hpp"
#include "broker/log/segment/copy_bytes.hpp"
#include "broker/log/segment/segment_name.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

// The broker's own store lists it from the next start on. Until then, health names the damaged log.
Task<Status> set_aside_displaced(
    runtime::World& world, const LogOpening& log, Offset base, std::string path
) {
    SEALANE_CO_TRY(const auto file, co_await world.files().open(path, runtime::OpenMode::kRead));
    SEALANE_CO_TRY(const std::uint64_t size, file->size());
    const SetAsideReason reason{
        SetAsideKind::kDiverged,
        "one of two versions of a segment of " + log.topic_partition.to_string() +
            " that another program replaced; it may have acknowledged records that the partition "
            "lacks"
    };
    const auto write = [&](SegmentWriter& writer) {
        return writer.append_file(base, path, 0, size);
    };
    SetAsideStore store(world, log.directory.substr(0, log.directory.rfind('/')));
    SEALANE_CO_CHECK(co_await store.save(log.topic_partition, reason, write));
    co_return co_await world.files().remove(path);
}

}  // namespace

Task<bool> PartitionLog::Inner::is_replaced(SegmentPtr segment) {
    if (!segment->log_file.is_open()) co_return false;
    const runtime::FileStamp held = segment->log_file.stamp();
    if (held.is_deleted || held.inode == 0) co_return held.is_deleted;
    const auto named = co_await shared.world.files().open(
        files.path(segment->base, kLogSuffix), runtime::OpenMode::kRead
    );
    co_return named && !(*named)->stamp().same_file(held);
}

Task<std::vector<SegmentPtr>> PartitionLog::Inner::segments_without_files() {
    std::vector<std::pair<SegmentPtr, std::uint64_t>> expected;
    expected.reserve(segments.size());
    for (const SegmentPtr& segment : segments) expected.emplace_back(segment, segment->size);
    auto listed = co_await shared.world.files().list(files.directory());
    if (!listed && listed.error().code() == ErrorCode::kNotFound) listed.emplace();
    std::vector<SegmentPtr> missing;
    const auto is_listed = [&listed](Offset base, std::uint64_t size) {
        const std::string name = segment_file_name(base, kLogSuffix);
        const auto found =
            std::ranges::lower_bound(*listed, name, {}, &runtime::DirectoryEntry::name);
        return found != listed->end() && found->name == name && found->size >= size;
    };
    // Open files are checked even if the listing fails, as it does without a free descriptor.
    for (const auto& [segment, size] : expected) {
        if ((listed && !is_listed(segment->base, size)) || co_await is_replaced(segment))
            missing.push_back(segment);
    }
    std::erase_if(missing, [](const SegmentPtr& segment) { return segment->dropped; });
    co_return missing;
}

// If another file has taken the name, the longer of the two gets it, and the other is set aside.
Task<Status> PartitionLog::Inner::write_back(SegmentPtr segment) {
    auto& fs = shared.world.files();
    SEALANE_CO_TRY(const auto open, co_await files.log(*segment));
    SEALANE_CO_TRY(const std::uint64_t size, open->size());
    if (size < segment->size) co_return fail(ErrorCode::kCorrupt, "it was truncated");
    std::string name = files.path(segment->base, kLogSuffix);
    const std::string beside = name + ".damaged-" + shared.world.random_uuid().to_string();
    if (const auto other = co_await fs.open(name, runtime::OpenMode::kRead); !other) {
        if (open->stamp().is_deleted)
            SEALANE_CO_CHECK(co_await fs.make_directories(files.directory()));
    } else if ((*other)->size().value_or(0) < segment->size) {
        SEALANE_CO_CHECK(co_await fs.rename(name, beside));
    } else {
        name = beside;
    }
    SEALANE_CO_TRY(const auto copy, co_await fs.open(name, runtime::OpenMode::kCreateExclusive));
    SEALANE_CO_CHECK(co_await copy_bytes(*open, {0, segment->size}, *copy, 0));
    SEALANE_CO_CHECK(co_await copy->sync());
    SEALANE_CO_CHECK(co_await fs.sync_directory(files.directory()));
    // If this fails, the file stays beside the log.
    (void)co_await set_aside_displaced(shared.world, opening, segment->base, beside);
    co_return Status{};
}

// Only a restart or a repair can tell what the directory holds now. So the log goes offline, unless
// the files are merely old ones that it does not have open.
Task<Status> PartitionLog::Inner::rescue(std::vector<SegmentPtr> missing) {
    if (missing.empty()) co_return Status{};
    std::string advice = "Without another replica, restart the broker, which then checks the log";
    std::vector<SegmentPtr> unsaved;
    bool is_in_use = false;
    for (const SegmentPtr& segment : missing) {
        is_in_use = is_in_use || segment->active != nullptr || segment->log_file.is_open();
        if (!segment->log_file.is_open() || segment->dropped) continue;
        const bool is_deleted = segment->log_file.stamp().is_deleted;
        const Status written = co_await write_back(segment);
        if (written) continue;
        log.error(
            "an open segment cannot be written back",
            {{"file", files.path(segment->base, kLogSuffix)}, {"error", written.error()}}
        );
        if (!is_deleted) continue;
        unsaved.push_back(segment);
        advice = "Writing it back has failed (" + written.error().detail() +
                 "), and its records end with this process. Without another replica, copy the "
                 "deleted segments from /proc/PID/fd to their places before you restart the broker";
    }
    const Error damage(
        ErrorCode::kCorrupt,
        files.path(missing.front()->base, kLogSuffix) +
            " was deleted, replaced or truncated while the broker ran. Keep other programs out of "
            "the data directory. " +
            advice
    );
    if (offline) offline = damage;
    if (is_in_use) go_offline(damage);
    for (const SegmentPtr& segment : unsaved) segment->log_file.pin(true);
    co_return fail(damage);
}

Task<Status> PartitionLog::Inner::check_files() {
    // A log whose directory was deleted may have missed another file first.
    const auto is_settled = [this] {
        return closed || (offline && offline->code() != ErrorCode::kNotFound);
    };
    // The first look does not delay appends, but may see the log's own changes.
    if (is_settled() || (co_await segments_without_files()).empty()) co_return Status{};
    const auto turn = co_await turns.take();
    co_await wait_sync_idle();
    if (is_settled()) co_return Status{};
    co_return co_await rescue(co_await segments_without_files());
}

Task<Status> PartitionLog::check_files() {
    const Inner::Use use(*inner_);
    co_return co_await inner_->on_owner(inner_->check_files());
}

}  // namespace sealane::broker
