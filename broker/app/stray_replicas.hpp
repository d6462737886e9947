#pragma once
// A stray replica is a log that the metadata no longer assign to this broker, and that may hold the
// last copy of some records. It is set aside instead of deleted. A log is deleted only on evidence:
// a record that deletes its topic, or one that moves it away from the running broker while every
// election since its time in the ISR has kept the committed records. A move before the start is no
// evidence, because it may have concerned another disk or an earlier log.

#include "broker/log/log_directory.hpp"
#include "broker/metadata/image.hpp"

#include <set>

namespace sealane::broker {

struct StraySearch {
    BrokerId node;
    // Null if no log connects the last image with `after`: at the start, and after a snapshot.
    std::shared_ptr<const Image> before;
    std::shared_ptr<const Image> after;
    Offset from;  // the range of the metadata log that may hold the evidence
    Offset to;
};

struct StrayReplicas {
    std::set<TopicPartition> all;
    bool missed_election = false;  // one of them may have records that its partition has lost
};

// An empty log is never a stray.
[[nodiscard]] runtime::Task<StrayReplicas> find_stray_replicas(
    LogDirectory& directory, StraySearch search
);

}  // namespace sealane::broker
