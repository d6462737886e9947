#include "common/link/range_reader.hpp"

#include "common/link/many_partitions.hpp"

#include <algorithm>

namespace sealane::client {

using runtime::Task;

namespace {

// A fetch asks for its share of kSharedFetchBytes, so a reader that is alone gets large responses.
constexpr std::size_t kSharedFetchBytes = 8U << 20U;
constexpr std::size_t kLeastSharedFetch = 64U << 10U;
constexpr std::int16_t kLastFetchByName = 12;
// A fetch from tiered storage is empty until the broker has downloaded the records.
constexpr Duration kWaitForDownload = 200ms;

// A long read holds about 24 MiB at most, and a short one a single response.
ConsumerOptions options_of_range(Isolation isolation, bool is_long) {
    ConsumerOptions options;
    options.isolation = isolation;
    options.partition_fetch_bytes = is_long ? 1 << 20 : 256 << 10;
    options.buffer_bytes = is_long ? 8U << 20U : 1;
    if (!is_long) options.ranges = 1;
    return options;
}

struct SingleFetch {
    TopicPartition partition;
    Offset offset;
    Isolation isolation;
    bool is_one_batch = false;
    Duration max_wait{};
};

Task<Result<FetchedPartition>> fetch_once(
    ClusterClient& cluster, Leader leader, SingleFetch what, Duration timeout
) {
    runtime::World& world = cluster.world();
    SEALANE_CO_TRY(
        const auto connection,
        co_await cluster.connection(leader.broker, Lane::kFetch, world.now() + timeout)
    );
    kafka::FetchRequest request;
    request.max_wait_ms = static_cast<std::int32_t>(to_ms(what.max_wait));
    request.min_bytes = request.max_wait_ms > 0 ? 1 : 0;
    request.max_bytes = static_cast<std::int32_t>(
        std::max(kLeastSharedFetch, kSharedFetchBytes / (connection->open_requests() + 2))
    );
    if (what.is_one_batch) request.max_bytes = 1;  // brokers return the first batch whole
    request.isolation_level = static_cast<std::int8_t>(what.isolation);
    auto& topic = request.topics.emplace_back();
    topic.topic = what.partition.topic;
    topic.topic_id = leader.topic_id;
    auto& asked = topic.partitions.emplace_back();
    asked.partition = what.partition.partition;
    asked.fetch_offset = what.offset;
    asked.current_leader_epoch = leader.epoch;
    asked.partition_max_bytes = request.max_bytes;
    const std::int16_t version = leader.topic_id.is_zero() ? kLastFetchByName : INT16_MAX;
    SEALANE_CO_TRY(
        const RawAnswer raw,
        co_await send_pipelined(
            world, connection, kafka::MessageView::of(request), timeout, version
        )
    );
    SEALANE_CO_TRY(const auto response, raw.decode<kafka::FetchResponse>());
    if (response.responses.empty() || response.responses.front().partitions.empty())
        co_return fail(ErrorCode::kMalformed, "the response lacks the partition");
    const auto& data = response.responses.front().partitions.front();
    FetchPositions position;
    position.assign(what.partition, StartAt::at(what.offset));
    auto fetched = position.take(
        {what.partition,
         what.offset,
         leader.epoch,
         kNoLeaderEpoch,
         position.generation(what.partition)},
        data
    );
    const Offset end =
        what.isolation == Isolation::kReadCommitted ? data.last_stable_offset : data.high_watermark;
    if (!fetched && data.error_code == ErrorCode::kNone && what.offset < end)
        co_return fail(ErrorCode::kRequestTimedOut, "the broker has not loaded the records yet");
    if (!fetched) co_return fail(ErrorCode::kBusy, "the records cannot be read yet");
    if (fetched->error) co_return fail(*fetched->error);
    fetched->topic_id = leader.topic_id;
    co_return *std::move(fetched);
}

}  // namespace

RangeReader::RangeReader(
    ClusterClient& cluster, TopicPartition partition, Offset from, Offset end, Isolation isolation
)
    : cluster_(cluster),
      partition_(std::move(partition)),
      next_(StartAt::at(from)),
      end_(end),
      isolation_(isolation),
      is_long_(end - from > kShortReadOffsets) {}

Task<void> RangeReader::stop() {
    if (consumer_) co_await consumer_->stop();
}

Task<Result<FetchedPartition>> RangeReader::fetch(Duration timeout) {
    const Instant deadline = cluster_.world().now() + timeout;
    Result<FetchedPartition> fetched = fail(ErrorCode::kBusy);
    if (!is_long_ && !consumer_ && timeout > Duration(0))
        fetched = co_await fetch_shared(std::min(timeout, cluster_.options().request_timeout));
    if (!fetched) fetched = co_await poll_consumer(deadline);
    if (!fetched) co_return fetched;
    if (leader_ && fetched->topic_id != leader_->topic_id)
        co_return fail(
            ErrorCode::kInconsistentTopicId, partition_.topic + " was recreated while it was read"
        );
    next_ = StartAt::at(fetched->next, fetched->batches.back()->leader_epoch());
    co_return fetched;
}

Task<Result<FetchedPartition>> RangeReader::fetch_shared(Duration timeout) {
    const Instant deadline = cluster_.world().now() + timeout;
    // A later leadership refuses the first one's epoch, and the Consumer checks for a truncation.
    std::optional<Leader> leader = leader_;
    if (!leader) {
        SEALANE_CO_TRY(leader, co_await cluster_.leader(partition_, deadline));
    }
    auto fetched =
        co_await fetch_once(cluster_, *leader, {partition_, next_.offset, isolation_}, timeout);
    if (fetched) leader_ = leader;
    co_return fetched;
}

Task<Result<FetchedPartition>> fetch_batch(
    ClusterClient& cluster,
    TopicPartition partition,
    Offset offset,
    Isolation isolation,
    Duration timeout
) {
    const Instant deadline = cluster.world().now() + timeout;
    SEALANE_CO_TRY(const Leader leader, co_await cluster.leader(partition, deadline));
    SingleFetch what{partition, offset, isolation, true};
    auto fetched = co_await fetch_once(cluster, leader, what, timeout);
    what.max_wait = std::min(kWaitForDownload, timeout / 2);
    while (!fetched && fetched.error().code() == ErrorCode::kRequestTimedOut &&
           cluster.world().now() < deadline)
        fetched = co_await fetch_once(cluster, leader, what, timeout);
    if (!fetched && fetched.error().code() != ErrorCode::kBusy &&
        is_retriable(fetched.error().code()))
        cluster.leader_changed(partition);
    co_return fetched;
}

bool is_unreadable_batch(ErrorCode code) {
    return code == ErrorCode::kOffsetOutOfRange || code == ErrorCode::kCorruptMessage ||
           code == ErrorCode::kTopicAuthorizationFailed || code == ErrorCode::kInvalidRecord ||
           code == ErrorCode::kMessageTooLarge;
}

Task<Result<FetchedPartition>> RangeReader::poll_consumer(Instant deadline) {
    if (!consumer_) {
        consumer_ = std::make_unique<Consumer>(cluster_, options_of_range(isolation_, is_long_));
        consumer_->assign(partition_, next_);
    }
    SEALANE_CO_TRY(auto fetched, co_await consumer_->poll_batches(deadline));
    if (!fetched)
        co_return fail(
            ErrorCode::kDeadlineExceeded,
            "reading " + partition_.to_string() + " takes too long; give more with --timeout"
        );
    if (fetched->error) co_return fail(*fetched->error);
    co_return *std::move(fetched);
}

}  // namespace sealane::client
