#pragma once
// LogCopy: copies the files of a log to another disk, in passes. Each pass copies the files that
// have changed since the one before, so the log may roll, be truncated or lose segments in between.
// Every byte is read back. The digests are copied too, so older damage stays detectable.

#include "broker/log/segment/copy_bytes.hpp"
#include "common/runtime/world.hpp"

#include <functional>
#include <map>
#include <optional>

namespace sealane::broker {

class LogCopy {
 public:
    LogCopy(runtime::World& world, std::string from, std::string to)
        : world_(world), from_(std::move(from)), to_(std::move(to)) {}

    // It is awaited before each piece with its size. An error ends the pass.
    using Pace = std::function<runtime::Task<Status>(std::uint64_t)>;
    // The bytes that a pass would copy now.
    [[nodiscard]] runtime::Task<Result<std::uint64_t>> remaining();
    // Copies an open log without its active segment.
    [[nodiscard]] runtime::Task<Status> advance(Pace pace);
    // Makes the copy of a closed log complete and durable.
    [[nodiscard]] runtime::Task<Status> finish();
    // Set if a pass has failed because the original could not be read.
    [[nodiscard]] const std::optional<Error>& source_damage() const { return source_damage_; }

 private:
    struct Version {
        runtime::FileStamp stamp;
        WallTime modified;
        friend bool operator==(const Version&, const Version&) = default;
    };
    using Versions = std::map<std::string, Version>;  // by file name
    [[nodiscard]] runtime::Task<Result<Versions>> list_source();
    [[nodiscard]] bool has(const std::string& name, const Version& version) const;
    [[nodiscard]] runtime::Task<Status> remove_outdated(const Versions& source);
    // Returns whether the copy is intact.
    [[nodiscard]] runtime::Task<Result<bool>> copy_range(
        runtime::File& from, ByteRange range, runtime::File& to, const Pace& pace
    );
    [[nodiscard]] runtime::Task<Status> copy_file(std::string name, Version version, Pace pace);

    runtime::World& world_;
    std::string from_;
    std::string to_;
    Versions copied_;
    std::optional<Error> source_damage_;
};

}  // namespace sealane::broker
