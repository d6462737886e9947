#pragma once
// Where the reader of one aggregate resumes in a sibling, which has the same roots in another
// order.

#include "common/link/root_queries.hpp"

namespace sealane::client {

inline constexpr std::size_t kRootQueriesAtOnce = 100;
// A round of a link waits for its slowest partition.
inline constexpr Duration kSiblingQueryTimeout = 5s;

// Returns one reader for each offset: it has read the partition below that offset.
[[nodiscard]] runtime::Task<Result<std::vector<kafka::RootReader>>> readers_at(
    ClusterClient& cluster, TopicPartition partition, std::vector<Offset> offsets
);

struct SiblingPlace {
    Offset by_roots;         // the first record that the reader's positions do not cover
    Offset onward;           // the first such record from its read_here on
    bool is_at_end = false;  // `onward` is the high watermark
    // For each of these three offsets: at most so many records from there on were read already. It
    // includes those that have yet to arrive from the partition's roots.
    std::map<Offset, std::int64_t> reread_from = {};
};

// Returns one place for each reader.
[[nodiscard]] runtime::Task<Result<std::vector<SiblingPlace>>> places_in_sibling(
    ClusterClient& cluster, TopicPartition partition, std::vector<kafka::RootReader> readers
);

}  // namespace sealane::client
