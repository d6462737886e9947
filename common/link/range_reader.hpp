#pragma once
// RangeReader: the batches of a range of one partition. A short range is fetched over the client's
// shared connection to the leader, so that thousands of readers open no connection of their own. A
// Consumer reads long ranges, and takes over after any error.

#include "common/client/consumer.hpp"

namespace sealane::client {

class RangeReader {
 public:
    RangeReader(
        ClusterClient& cluster,
        TopicPartition partition,
        Offset from,
        Offset end,
        Isolation isolation
    );

    // The next batches, which may reach beyond the range. A partition's error becomes the call's.
    // kDeadlineExceeded: nothing has arrived from the leader for `timeout`.
    [[nodiscard]] runtime::Task<Result<FetchedPartition>> fetch(Duration timeout);
    [[nodiscard]] bool at_end() const { return next_.offset >= end_; }
    // Call before destroying.
    [[nodiscard]] runtime::Task<void> stop();

 private:
    [[nodiscard]] runtime::Task<Result<FetchedPartition>> fetch_shared(Duration timeout);
    [[nodiscard]] runtime::Task<Result<FetchedPartition>> poll_consumer(Instant deadline);

    ClusterClient& cluster_;
    TopicPartition partition_;
    StartAt next_;
    Offset end_;
    Isolation isolation_;
    bool is_long_;
    std::optional<Leader> leader_;  // of the first shared fetch
    std::unique_ptr<Consumer> consumer_;
};

// Fetches the batch with this offset, or the next one, without retries. kBusy: the readable log
// ends before it.
[[nodiscard]] runtime::Task<Result<FetchedPartition>> fetch_batch(
    ClusterClient& cluster,
    TopicPartition partition,
    Offset offset,
    Isolation isolation,
    Duration timeout
);
// Whether a retry of fetch_batch() would fail with this error again.
[[nodiscard]] bool is_unreadable_batch(ErrorCode code);

}  // namespace sealane::client
