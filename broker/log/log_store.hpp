#pragma once
// LogStore: the storage of a broker. It owns the data directory, and the caches whose limits are
// those of the process. Space, failure, checkpoints and the journal belong to the directory.

#include "broker/log/file_cache.hpp"
#include "broker/log/log_directory.hpp"
#include "broker/log/tail_cache.hpp"

namespace sealane::broker {

struct LogCacheLimits {
    std::size_t max_idle_files = 1024;
    std::size_t descriptors = SIZE_MAX;  // for all open segments and indexes, also those in use
    std::size_t tail_bytes = 64U << 20U;
    std::size_t tail_bytes_per_log = 4U << 20U;
};

class LogStore : public runtime::MetricSource {
 public:
    LogStore(runtime::World& world, LogDirectoryConfig directory, const LogCacheLimits& limits = {})
        : file_cache_(world.files(), limits.max_idle_files, limits.descriptors),
          tail_cache_(limits.tail_bytes, limits.tail_bytes_per_log),
          directory_(world, std::move(directory), file_cache_, tail_cache_) {}

    [[nodiscard]] LogDirectory& directory() { return directory_; }
    // Gives a descriptor back to the process. Returns false if every open file is in use.
    bool close_idle_file() { return file_cache_.close_least_recent(); }
    void collect(runtime::MetricSink& sink) const override;

 private:
    FileCache file_cache_;
    TailCache tail_cache_;
    LogDirectory directory_;
};

}  // namespace sealane::broker
