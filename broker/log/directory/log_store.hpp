#pragma once
// LogStore: the storage of a broker. It owns the data directories, and the caches whose limits are
// those of the process. Space, failure, checkpoints and the journal belong to a directory.

#include "broker/log/directory/log_directory.hpp"
#include "broker/log/log_caches.hpp"

#include <set>

namespace sealane::broker {

class LogStore : public runtime::MetricSource {
 public:
    LogStore(
        runtime::World& world, LogDirectoryConfig directory, const LogCacheLimits& limits = {}
    );

    // The directory of the metadata log. It is the first one, and never goes offline.
    [[nodiscard]] LogDirectory& directory() { return *owned_.front(); }
    LogDirectory& add(LogDirectoryConfig config);
    // A removed directory is no longer listed, but references to it stay valid.
    void remove(LogDirectory& directory) { std::erase(listed_, &directory); }
    [[nodiscard]] std::vector<LogDirectory*> all() const { return listed_; }
    [[nodiscard]] std::vector<LogDirectory*> online() const;
    // Whether the broker has had more than one directory since its start.
    [[nodiscard]] bool has_several() const { return owned_.size() > 1; }
    // Whether it has replicas or the metadata. If it has neither, a full disk refuses nothing.
    [[nodiscard]] bool is_in_use(const LogDirectory& directory) const {
        return index_of(directory) == 0 || directory.log_count() > 0 || !directory.failed().empty();
    }
    // A number that stays the same while the broker runs.
    [[nodiscard]] std::size_t index_of(const LogDirectory& directory) const;
    // These two return null if no online directory matches.
    [[nodiscard]] LogDirectory* holder_of(const TopicPartition& partition) const;
    [[nodiscard]] LogDirectory* with_id(const Uuid& id) const;
    // An offline directory whose replicas no operator has given up, or null.
    [[nodiscard]] const LogDirectory* awaited() const;
    void set_lost(const LogDirectory& directory, bool is_lost);
    [[nodiscard]] bool is_lost(const LogDirectory& directory) const {
        return lost_.contains(&directory);
    }
    // Whether one and the same process closed all directories that had been in use.
    [[nodiscard]] bool was_clean() const;
    void note_new(const LogDirectory& directory) { new_.insert(&directory); }
    // Gives a descriptor back to the process. Returns false if every open file is in use.
    bool close_idle_file() {
        return std::ranges::any_of(caches_.files.all(), &FileCache::close_least_recent);
    }
    void collect(runtime::MetricSink& sink) const override;

 private:
    runtime::World& world_;
    LogCaches caches_;
    std::vector<std::unique_ptr<LogDirectory>> owned_;
    std::vector<LogDirectory*> listed_;
    std::set<const LogDirectory*> lost_;
    std::set<const LogDirectory*> new_;
};

}  // namespace sealane::broker
