#pragma once
// When each topic was in the points of a backup. Histories of several generations, and of both
// clusters of a pair, merge into one. No I/O.

#include "common/backup/checkpoint.hpp"
#include "common/backup/restore_point.hpp"

namespace sealane::backup {

// A topic that had records, and was then deleted or recreated.
struct FormerTopic {
    WallTime last_point;
    std::int64_t offsets = 0;
    bool went_with_all_others = false;  // as when a cluster loses its disks
    WallTime successor_point = {};      // the last one of the next topic of that name with records
};

using FormerTopics = std::multimap<std::string, FormerTopic>;

class TopicHistory {
 public:
    // Call it before `before` advances by the changes.
    void note(const RestorePoint& before, const PointChanges& changes, WallTime time);
    // Call it with the last point of a generation.
    void close(const RestorePoint& last);
    void merge(const TopicHistory& other);
    void merge(const std::vector<TopicLife>& saved);
    [[nodiscard]] std::vector<TopicLife> saved() const;

    // Of the topics with one name, the result has those that went with all others, and the one that
    // had the most records.
    [[nodiscard]] FormerTopics former_topics(const RestorePoint& now) const;
    // For each name, the last point that has a topic of that name.
    [[nodiscard]] std::map<std::string, WallTime> last_seen() const;

 private:
    struct Life {
        WallTime first;
        WallTime last;
        std::int64_t offsets = 0;  // at `last`
    };
    using Key = std::pair<std::string, Uuid>;
    void add(const Key& key, const Life& life);
    void add(const SavedTopic& topic, WallTime time);

    std::map<Key, Life> lives_;
};

}  // namespace sealane::backup
