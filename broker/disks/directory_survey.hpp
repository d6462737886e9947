#pragma once
// Reads what a data directory is, without changing it.

#include "broker/log/directory/directory_plan.hpp"
#include "common/runtime/files.hpp"

namespace sealane::broker {

struct DirectorySurvey {
    FoundDirectory found;
    std::size_t partitions = 0;
};

// A directory that does not exist is empty, and one that cannot be read has a failure. Fails with
// kBadConfig if the directory holds data of Apache Kafka.
[[nodiscard]] runtime::Task<Result<DirectorySurvey>> survey_directory(
    runtime::FileSystem& files, FoundDirectory directory, bool is_one_of_several
);

}  // namespace sealane::broker
