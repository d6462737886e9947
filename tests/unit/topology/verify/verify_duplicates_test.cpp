// `link verify` compares partitions in pairs, and must still see a copy in a third partition.
#include "common/kafka/messages/mirror_append.hpp"
#include "tests/unit/broker/mirrored/run_batches.hpp"
#include "tests/unit/mirror/app/link_bench.hpp"
#include "topology/verify/link_verifier.hpp"

#include <gmock/gmock.h>

namespace sealane::topology {
namespace {

using mirror::testing::LinkBench;
using runtime::Task;

Task<LinkVerdict> verify_log_topic(LinkBench& b) {
    Link link;
    link.name.value = "link";
    link.kind = LinkKind::kAggregate;
    link.topics.include.emplace_back().value = mirror::kLog0.topic;
    const auto verdict = co_await verify_link(
        b.cluster("source"), b.cluster("target"), link, [](std::int64_t) {}, b.soon()
    );
    co_return verdict.value();
}

// A mirror of 0.4.0 does this after its source was rebuilt with another placement.
Task<void> deliver_log0_to_log1(LinkBench& b, std::int32_t records) {
    client::ClusterClient& source = b.cluster("source");
    client::ClusterClient& target = b.cluster("target");
    const auto topic = co_await source.topic(mirror::kLog0.topic, b.soon());
    const kafka::MirrorOrigin origin{
        source.metadata().cluster_id(),
        topic.value().id,
        mirror::kLog0.topic,
        mirror::kLog0.partition
    };
    const auto link = co_await target.send_any(kafka::MirrorPositionsRequest{"link", {}}, b.soon());
    kafka::MirrorAppendRequest::Run run = broker::testing::run_of(Offset(0), {records});
    run.expected_source_offset = kNoOffset;
    kafka::MirrorAppendRequest append;
    append.link_name = "link";
    append.link_epoch = link.value().link_epoch;
    append.timeout_ms = 3000;
    append.topics.push_back({mirror::kLog1.topic, {{mirror::kLog1.partition, origin, {run}}}});
    const auto response = co_await target.send_any(append, b.soon());
    const auto& appended = response.value().topics.at(0).partitions.at(0);
    EXPECT_EQ(appended.error_code, ErrorCode::kNone) << appended.error_message.value_or("");
}

TEST(VerifyDuplicates, FindsASecondCopyInAnotherPartition) {
    LinkBench bench(mirror::LinkKind::kAggregate);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", mirror::kLog0.topic, 2, {{"retention.ms", "-1"}});
        EXPECT_TRUE(co_await b.produce("source", mirror::kLog0, "zero", 5));
        EXPECT_TRUE(co_await b.produce("source", mirror::kLog1, "one", 5));
        co_await b.sleep(15s);
        const LinkVerdict before = co_await verify_log_topic(b);
        EXPECT_EQ(before.compared(), 10);
        EXPECT_EQ(before.different(), 0);

        co_await deliver_log0_to_log1(b, 3);
        const LinkVerdict after = co_await verify_log_topic(b);
        EXPECT_EQ(after.different(), 3);
        EXPECT_THAT(
            after.partitions.at(0).differences,
            ::testing::ElementsAre(::testing::HasSubstr("is in partitions 0 and 1"))
        );
    });
}

}  // namespace
}  // namespace sealane::topology
