#pragma once
// A process with several disks gives each its own threads, so that a hung one holds up no other.

#include "common/runtime/files.hpp"

namespace sealane::runtime {

class SeparateDisks {
 public:
    virtual ~SeparateDisks() = default;
    // Returns a file system that shares no thread with this one, and never writes on an event loop.
    // It lives as long as this one.
    [[nodiscard]] virtual Result<FileSystem*> add_disk() = 0;
};

// A file system without threads, such as the simulated one, serves all disks itself.
[[nodiscard]] inline Result<FileSystem*> add_disk_to(FileSystem& files) {
    auto* const disks = dynamic_cast<SeparateDisks*>(&files);
    if (disks == nullptr) return &files;
    return disks->add_disk();
}

}  // namespace sealane::runtime
