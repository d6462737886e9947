#include "broker/log/directory/log_copy.hpp"

#include "broker/log/segment/segment_name.hpp"
#include "common/base/crc32c.hpp"
#include "common/base/text.hpp"
#include "common/runtime/damaged_file.hpp"
#include "common/runtime/file_time.hpp"
#include "common/runtime/page_cache.hpp"

namespace sealane::broker {

using runtime::Task;

Task<Result<LogCopy::Versions>> LogCopy::list_source() {
    SEALANE_CO_TRY(const auto entries, co_await world_.files().list(from_));
    Versions versions;
    for (const auto& entry : entries) {
        if (entry.is_directory || entry.name.ends_with(kDeletedSuffix) ||
            entry.name.ends_with(kTemporarySuffix))
            continue;
        const auto file =
            co_await world_.files().open(from_ + "/" + entry.name, runtime::OpenMode::kRead);
        if (!file && file.error().code() == ErrorCode::kNotFound) continue;
        if (!file) co_return fail(file.error());
        Version& version = versions[entry.name];
        version.stamp = (*file)->stamp();
        SEALANE_CO_TRY(version.stamp.size, (*file)->size());
        SEALANE_CO_TRY(version.modified, runtime::time_of(**file).modified());
    }
    co_return versions;
}

bool LogCopy::has(const std::string& name, const Version& version) const {
    const auto found = copied_.find(name);
    return found != copied_.end() && found->second == version;
}

Task<Result<std::uint64_t>> LogCopy::remaining() {
    SEALANE_CO_TRY(const Versions source, co_await list_source());
    std::uint64_t bytes = 0;
    for (const auto& [name, version] : source)
        if (!has(name, version)) bytes += version.stamp.size;
    co_return bytes;
}

Task<Status> LogCopy::remove_outdated(const Versions& source) {
    SEALANE_CO_TRY(const auto entries, co_await world_.files().list(to_));
    Versions current;
    for (const auto& entry : entries) {
        const auto original = source.find(entry.name);
        if (original != source.end() && has(entry.name, original->second) &&
            entry.size == original->second.stamp.size) {
            current.insert(*original);
        } else {
            SEALANE_CO_CHECK(co_await world_.files().remove(to_ + "/" + entry.name));
        }
    }
    copied_ = std::move(current);
    co_return Status{};
}

// The bytes are read back from the disk itself, because the original is deleted after the move.
Task<Result<bool>> LogCopy::copy_range(
    runtime::File& from, ByteRange range, runtime::File& to, const Pace& pace
) {
    constexpr std::uint64_t kPiece = 1U << 20U;
    std::uint32_t written = 0;
    for (std::uint64_t at = range.begin; at < range.end; at += kPiece) {
        const std::uint64_t size = std::min(kPiece, range.end - at);
        if (pace) SEALANE_CO_CHECK(co_await pace(size));
        auto piece = co_await from.read_at(at, size);
        if (!piece && runtime::is_file_damage(piece.error())) source_damage_ = piece.error();
        if (!piece) co_return fail(piece.error());
        if (piece->size() < size)
            co_return fail(
                ErrorCode::kNotFound, "a file of " + from_ + " was truncated during its copy"
            );
        written = crc32c(piece->view(), written);
        SEALANE_CO_CHECK(co_await to.write_at(at, *std::move(piece)));
    }
    SEALANE_CO_CHECK(co_await to.sync());
    runtime::drop_cached_pages(to, range.begin, range.end - range.begin);
    std::uint32_t stored = 0;
    for (std::uint64_t at = range.begin; at < range.end; at += kPiece) {
        SEALANE_CO_TRY(const auto piece, co_await to.read_at(at, std::min(kPiece, range.end - at)));
        stored = crc32c(piece.view(), stored);
    }
    co_return stored == written;
}

Task<Status> LogCopy::copy_file(std::string name, Version version, Pace pace) {
    // The commits of the disk's other logs wait behind at most this much.
    constexpr std::uint64_t kSyncEvery = 8U << 20U;
    if (has(name, version)) co_return Status{};
    auto& fs = world_.files();
    SEALANE_CO_TRY(const auto from, co_await fs.open(from_ + "/" + name, runtime::OpenMode::kRead));
    SEALANE_CO_TRY(
        const auto to, co_await fs.open(to_ + "/" + name, runtime::OpenMode::kCreateExclusive)
    );
    for (std::uint64_t at = 0; at < version.stamp.size; at += kSyncEvery) {
        const ByteRange range{at, std::min(at + kSyncEvery, version.stamp.size)};
        SEALANE_CO_TRY(const bool is_intact, co_await copy_range(*from, range, *to, pace));
        if (!is_intact)
            co_return fail(
                ErrorCode::kCorrupt,
                concat(to_, "/", name, " does not read back as it was written, so check its disk")
            );
    }
    // Retention uses this time for records without a timestamp.
    SEALANE_CO_CHECK(runtime::time_of(*to).set_modified(version.modified));
    SEALANE_CO_CHECK(co_await to->sync());
    copied_.insert_or_assign(std::move(name), version);
    co_return Status{};
}

Task<Status> LogCopy::advance(Pace pace) {
    SEALANE_CO_TRY(const Versions source, co_await list_source());
    // After a tick of the kernel's clock, every write changes the version of its file.
    co_await world_.sleep(20ms);
    SEALANE_CO_CHECK(co_await remove_outdated(source));
    std::string active;
    for (const auto& [name, version] : source) {
        const auto parsed = parse_segment_file_name(name);
        if (parsed && parsed->suffix == kLogSuffix) active = name;
    }
    for (const auto& [name, version] : source) {
        if (name == active) continue;
        Status copied = co_await copy_file(name, version, pace);
        if (!copied && copied.error().code() != ErrorCode::kNotFound) co_return copied;
    }
    co_return Status{};
}

Task<Status> LogCopy::finish() {
    SEALANE_CO_TRY(const Versions source, co_await list_source());
    SEALANE_CO_CHECK(co_await remove_outdated(source));
    for (const auto& [name, version] : source)
        SEALANE_CO_CHECK(co_await copy_file(name, version, nullptr));
    co_return co_await world_.files().sync_directory(to_);
}

}  // namespace sealane::broker
