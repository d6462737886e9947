#pragma once
// Read errors as a kind of damage.

#include "common/runtime/files.hpp"

namespace sealane::broker {

// Whether a read has failed because of the log's files, so that another replica would do better.
[[nodiscard]] bool is_log_damage(const Error& error);

// Opens a file for a repair. Pages that the disk cannot read appear as zeros, so the batches in
// them fail their checksums and the others can be saved.
[[nodiscard]] runtime::Task<Result<std::unique_ptr<runtime::File>>> open_damaged_file(
    runtime::FileSystem& files, std::string path
);

}  // namespace sealane::broker
