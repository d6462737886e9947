#pragma once
// Read errors as a kind of damage.

#include "common/runtime/files.hpp"

namespace sealane::runtime {

// Whether a read has failed because of the file itself, so that another copy would do better.
[[nodiscard]] bool is_file_damage(const Error& error);

// Opens a file for a repair. Pages that the disk cannot read appear as zeros, so the batches in
// them fail their checksums and the others can be saved.
[[nodiscard]] Task<Result<std::unique_ptr<File>>> open_damaged_file(
    FileSystem& files, std::string path
);

}  // namespace sealane::runtime
