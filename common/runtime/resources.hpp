#pragma once
// The limits that the operating system sets for a process and its disks, and the errors that mean
// "a resource has run out for now". The real and the simulated FileSystem implement Resources.

#include "common/runtime/files.hpp"

#include <cerrno>
#include <cstdint>
#include <string>
#include <system_error>

namespace sealane::runtime {

// A limit of zero means that there is none, or that it is not known.
struct ProcessLimits {
    std::uint64_t descriptors = 0;
    std::uint64_t descriptors_open = 0;
    std::uint64_t memory_bytes = 0;  // of the control group, as a container has
};

struct VolumeState {
    std::uint64_t total_inodes = 0;  // zero: the file system allocates them as it needs them
    std::uint64_t free_inodes = 0;
    bool read_only = false;
};

class Resources {
 public:
    virtual ~Resources() = default;
    // Counts the open descriptors, so it is meant for the start of a program.
    [[nodiscard]] virtual ProcessLimits process_limits() = 0;
    // Memory that the kernel cannot reclaim: the page cache does not count.
    [[nodiscard]] virtual std::uint64_t memory_in_use() = 0;
    // Describes the file system that holds `path`.
    [[nodiscard]] virtual Task<Result<VolumeState>> volume_state(std::string path) = 0;
};

// Returns null for a test's file system that has no limits.
[[nodiscard]] inline Resources* resources_of(FileSystem& files) {
    return dynamic_cast<Resources*>(&files);
}

// EROFS shares its code with EACCES and EPERM, which waiting does not fix. The text tells them
// apart.
[[nodiscard]] inline bool is_read_only(const Error& error) {
    return error.detail().contains(std::generic_category().message(EROFS));
}
[[nodiscard]] inline Error read_only_error(const std::string& what) {
    return Error(
        ErrorCode::kPermissionDenied, what + ": " + std::generic_category().message(EROFS)
    );
}

// A read-only disk has no space for writes either. Code that waits for space handles both alike.
[[nodiscard]] inline Error read_only_as_no_space(Error error) {
    return is_read_only(error) ? Error(ErrorCode::kNoSpace, error.detail()) : std::move(error);
}

// Whether a file operation failed for lack of space, inodes, descriptors or a writable disk. It can
// succeed later, and the error says nothing against the stored data.
[[nodiscard]] inline bool is_shortage(const Error& error) {
    return error.code() == ErrorCode::kNoSpace || error.code() == ErrorCode::kBusy ||
           is_read_only(error);
}

}  // namespace sealane::runtime
