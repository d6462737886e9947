#pragma once
// File locks with flock(2): held by the open file, so a second holder in the same process is
// refused too, and released by the kernel however the process ends. The file holds the holder's
// process id for the refusal's text; it is never removed, for a removed lock file locks nothing.

#include "common/runtime/files.hpp"

#include <optional>
#include <utility>

namespace sealane::asio_runtime {

// The directory of a lock file. A volume that is mounted on it later holds the data of another run,
// which this process must not overwrite.
class LockedDirectory {
 public:
    explicit LockedDirectory(const std::string& lock_path);
    // Fails if `path` is inside, and the directory's name now leads to another one.
    [[nodiscard]] Status check(const std::string& path) const;

 private:
    std::string prefix_;
    std::optional<std::pair<std::uint64_t, std::uint64_t>> identity_;
};

// Blocks on the disk, never on the other holder. The lock keeps `directory` alive.
[[nodiscard]] Result<std::unique_ptr<runtime::FileLock>> lock_file(
    const std::string& path, std::shared_ptr<const LockedDirectory> directory
);

}  // namespace sealane::asio_runtime
