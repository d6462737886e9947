#pragma once
// SegmentWriter: writes segment files outside an open log. Each file appears whole or not at all,
// and replaces a segment of the same name together with its indexes.

#include "common/base/ids.hpp"
#include "common/runtime/files.hpp"

#include <memory>
#include <string>
#include <utility>

namespace sealane::broker {

class SegmentWriter {
 public:
    SegmentWriter(runtime::FileSystem& files, std::string directory)
        : files_(files), directory_(std::move(directory)) {}

    // `base` names the file if these are its first bytes.
    [[nodiscard]] runtime::Task<Status> append(Offset base, BufferChain bytes);
    // The same for the bytes [begin, end) of another file.
    [[nodiscard]] runtime::Task<Status> append_file(
        Offset base, std::string path, std::uint64_t begin, std::uint64_t end
    );
    // Makes the file durable under its name. The next append begins another.
    [[nodiscard]] runtime::Task<Status> finish();
    // The same for a file that has the batches of its predecessor at the same positions. It keeps
    // that file's indexes, digest and modification time.
    [[nodiscard]] runtime::Task<Status> finish_in_place();
    [[nodiscard]] bool is_full() const { return size_ >= (1U << 30U); }

 private:
    runtime::FileSystem& files_;
    std::string directory_;
    std::unique_ptr<runtime::File> file_;
    Offset base_;
    std::uint64_t size_ = 0;
};

}  // namespace sealane::broker
