// What Kafka's tools see of a group that has read every record of an aggregate topic.
#include "tests/unit/mirror/app/transactional_writer.hpp"

namespace sealane::mirror::testing {
namespace {

// The group commits after the last record of each partition, less `unread`, as librdkafka does.
Task<void> commit_after_records(LinkBench& b, std::int64_t unread) {
    std::map<TopicPartition, client::CommittedOffset> offsets;
    client::Consumer consumer(b.cluster("target"), {});
    for (std::int32_t i = 0; i < 3; ++i)
        consumer.assign({"log", PartitionId(i)}, client::StartAt::earliest());
    for (int i = 0; i < 10; ++i) {
        const auto polled = co_await consumer.poll(b.simulator().now() + 200ms);
        for (const client::ConsumerRecord& one : polled.value())
            offsets[one.partition].offset = one.record.offset + (1 - unread);
    }
    co_await consumer.stop();
    EXPECT_TRUE(co_await client::commit_offsets(b.cluster("target"), "g", offsets, {}, b.soon()));
}

Task<std::vector<std::int64_t>> lags_seen_by(LinkBench& b, std::string client_id) {
    client::ClientOptions options;
    options.client_id = std::move(client_id);
    options.bootstrap = {{"target", 9092, ""}};
    client::ClusterClient tool(b.cluster("target").world(), options);
    const auto committed = co_await client::fetch_committed(tool, "g", std::nullopt, b.soon());
    std::vector<std::int64_t> lags;
    for (const auto& [id, one] : committed.value()) {
        const auto end =
            co_await client::list_offset(tool, id, client::StartAt::latest(), b.soon());
        lags.push_back(end.value().offset - one.offset);
    }
    co_await tool.stop();
    co_return lags;
}

TEST(FinishedGroups, ShowNoLagBehindTheLastAnnouncements) {
    LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, Target::kSealane, 3);
    bench.run([](LinkBench& b) -> Task<void> {
        using Lags = std::vector<std::int64_t>;
        co_await b.create("source", "log", 3);
        for (std::int32_t i = 0; i < 3; ++i) {
            TransactionalWriter writer(b, {"log", PartitionId(i)}, "writer");
            co_await writer.transact("a", 2, End::kCommit);
        }
        // The link announces that it has passed the commit markers.
        co_await b.sleep(15s);
        co_await commit_after_records(b, 0);
        EXPECT_EQ(co_await lags_seen_by(b, "adminclient-1"), (Lags{0, 0, 0}));
        EXPECT_EQ(co_await lags_seen_by(b, "sealane-cli"), (Lags{1, 1, 1}));
        co_await commit_after_records(b, 1);
        EXPECT_EQ(co_await lags_seen_by(b, "adminclient-1"), (Lags{2, 2, 2}));
        co_await commit_after_records(b, 0);
        EXPECT_TRUE(co_await b.produce("target", kLog1, "local", 1));
        EXPECT_EQ(co_await lags_seen_by(b, "adminclient-1"), (Lags{0, 2, 0}));
    });
}

}  // namespace
}  // namespace sealane::mirror::testing
