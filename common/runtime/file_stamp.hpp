#pragma once
// What tells, without reading it, whether a file holds what it held before.

#include <cstdint>

namespace sealane::runtime {

struct FileStamp {
    // When its bytes last changed: moved by every write, also another process's. Two writes within
    // a tick of the kernel's clock (at most 10 ms; from Linux 6.13 on, none) may look like one.
    std::int64_t changed_ns = 0;
    std::uint64_t size = 0;
    // Reads that had to wait for the disk. They bring in neighbours that nobody asked for.
    std::uint64_t cold_reads = 0;
    // Two handles of one file have the same device and inode.
    std::uint64_t device = 0;
    std::uint64_t inode = 0;
    bool is_deleted = false;  // it has no name any more, so its bytes end with its last handle
    friend bool operator==(const FileStamp&, const FileStamp&) = default;
    // All zeros: not known.
    [[nodiscard]] bool is_known() const { return changed_ns != 0; }
    [[nodiscard]] bool same_file(const FileStamp& other) const {
        return device == other.device && inode == other.inode;
    }
    [[nodiscard]] bool same_bytes(const FileStamp& other) const {
        return changed_ns == other.changed_ns && size == other.size;
    }
};

}  // namespace sealane::runtime
