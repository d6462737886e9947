#include "broker/log/log_copy.hpp"

#include "broker/log/copy_bytes.hpp"
#include "broker/log/segment_name.hpp"
#include "common/runtime/file_time.hpp"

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

Task<Status> LogCopy::copy_file(std::string name, Version version, Pace pace) {
    constexpr std::uint64_t kPiece = 1U << 20U;
    // The commits of the disk's other logs wait behind at most this much.
    constexpr std::uint64_t kSyncEvery = 8 * kPiece;
    if (has(name, version)) co_return Status{};
    auto& fs = world_.files();
    SEALANE_CO_TRY(const auto from, co_await fs.open(from_ + "/" + name, runtime::OpenMode::kRead));
    SEALANE_CO_TRY(
        const auto to, co_await fs.open(to_ + "/" + name, runtime::OpenMode::kCreateExclusive)
    );
    for (std::uint64_t at = 0; at < version.stamp.size; at += kPiece) {
        const std::uint64_t end = std::min(at + kPiece, version.stamp.size);
        if (pace) SEALANE_CO_CHECK(co_await pace(end - at));
        SEALANE_CO_CHECK(co_await copy_bytes(*from, {at, end}, *to, at));
        if (end % kSyncEvery == 0) SEALANE_CO_CHECK(co_await to->sync());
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
