#include "common/link/link_topic.hpp"

#include "common/client/admin.hpp"
#include "common/client/consumer.hpp"
#include "common/client/topic_settings.hpp"

namespace sealane::client {

using runtime::Task;

namespace {

// Only what lies behind the newest segment is compacted. Managed clusters take no less than 50 MiB
// and 4 hours.
constexpr const char* kLinkSegmentMs = "14400000";
constexpr const char* kSegmentBytes = "52428800";

}  // namespace

Task<Status> read_on(
    ClusterClient& cluster,
    TopicPartition partition,
    Offset& next,
    std::function<Status(const kafka::Record&)> take,
    Instant deadline
) {
    const auto listed =
        co_await list_offsets(cluster, {{partition, StartAt::latest()}}, true, deadline);
    const auto& end = listed.at(partition);
    if (!end) co_return fail(end.error());
    if (next >= end->offset) co_return Status{};
    ConsumerOptions options;
    options.isolation = Isolation::kReadCommitted;
    options.out_of_range = OutOfRange::kEarliest;  // what is gone was superseded
    Consumer consumer(cluster, options);
    consumer.assign(partition, StartAt::at(next));
    Status status{};
    while (status && next < end->offset) {
        if (cluster.world().now() >= deadline) {
            status = fail(ErrorCode::kDeadlineExceeded, "reading " + partition.to_string());
            break;
        }
        // Aborted records and markers move the position, but do not end a poll.
        const auto records =
            co_await consumer.poll(std::min(deadline, cluster.world().now() + 50ms));
        if (!records) {
            status = fail(records.error());
            break;
        }
        for (const ConsumerRecord& one : *records)
            if (status) status = take(one.record);
        if (status) next = std::max(next, consumer.position(partition).value_or(next));
    }
    co_await consumer.stop();
    co_return status;
}

Task<Status> write_records(
    ClusterClient& cluster,
    TopicPartition partition,
    std::vector<kafka::Record> records,
    ProducerOptions options,
    Instant deadline
) {
    Producer producer(cluster, options);
    Status written{};
    for (kafka::Record& record : records) {
        const auto sent = co_await producer.enqueue(
            partition.topic, partition.partition, std::move(record), deadline
        );
        if (written && !sent) written = fail(sent.error());
    }
    if (written) written = co_await producer.flush(deadline);
    co_await producer.stop();
    co_return written;
}

Task<Status> make_link_topic(
    ClusterClient& cluster, std::string topic, Instant deadline, std::int32_t partitions
) {
    const auto is_whole = [&cluster, &topic, partitions] {
        const TopicInfo* there = cluster.metadata().topic(topic);
        return there != nullptr && std::ssize(there->partitions) >= partitions;
    };
    if (is_whole()) co_return Status{};
    SEALANE_CO_CHECK(co_await cluster.refresh({topic}, deadline));
    if (is_whole()) co_return Status{};
    Admin admin(cluster);
    if (cluster.metadata().topic(topic) != nullptr)
        co_return co_await admin.create_partitions(topic, partitions, deadline);
    NewTopic made;
    made.name = topic;
    made.partitions = partitions;
    made.configs = {
        {"cleanup.policy", "compact"},
        {"min.cleanable.dirty.ratio", "0.1"},
        {"segment.bytes", kSegmentBytes},
        {"segment.ms", kLinkSegmentMs}
    };
    Status created = co_await admin.create_topic(made, deadline);
    if (!created && refuses_settings(created.error().code())) {
        made.configs = {{"cleanup.policy", "compact"}};
        created = co_await admin.create_topic(std::move(made), deadline);
    }
    if (created || created.error().code() == ErrorCode::kTopicAlreadyExists) co_return Status{};
    co_return fail(created.error().in("topic " + topic));
}

}  // namespace sealane::client
