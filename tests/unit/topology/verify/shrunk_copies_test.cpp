// What the status finds when a target has deleted records, and has the right settings again.
#include "topology/links/shrunk_copies.hpp"

#include "common/link/link_topic.hpp"
#include "tests/unit/mirror/app/link_bench.hpp"
#include "topology/links/link_lag.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::shrunk {
namespace {

using mirror::testing::LinkBench;
using mirror::testing::Target;
using runtime::Task;
using testing::HasSubstr;

const TopicPartition kCopy{"log", PartitionId(0)};

Link link_of(LinkBench& b) {
    Link link;
    link.name.value = "link";
    const bool is_replica = b.mirror_config().halves.front().kind == mirror::LinkKind::kReplica;
    link.kind = is_replica ? LinkKind::kReplica : LinkKind::kAggregate;
    link.topics.include.emplace_back().value = kCopy.topic;
    return link;
}

Task<std::string> cause_of(LinkBench& b, decltype(&find_trimmed_copy) find, Link link) {
    client::ClusterClient& source = b.cluster("source");
    client::ClusterClient& target = b.cluster("target");
    LinkStatus status;
    status.link = link.name.value;
    EXPECT_TRUE(co_await read_link_state(target, link, status, b.soon()));
    const auto topics = co_await carried_topics(source, link, b.soon());
    status.partitions =
        (co_await read_partitions(source, target, link, topics.value(), status, b.soon())).value();
    const auto cause = co_await find(source, target, link, status, b.soon());
    co_return cause ? *cause : cause.error().to_string();
}

Task<void> set_at_target(LinkBench& b, std::string name, std::string value) {
    client::Admin admin(b.cluster("target"));
    client::ConfigResource resource;
    resource.name = kCopy.topic;
    const std::vector<client::ConfigChange> changes{
        {name, client::ConfigChange::Operation::kSet, value}
    };
    EXPECT_TRUE(co_await admin.alter_configs(resource, changes, b.soon()));
}

// Each record gets a segment of its own.
Task<void> replicate_keys(LinkBench& b, std::string keys, std::size_t bytes = 1) {
    co_await b.create(
        "source", "log", 1, {{"segment.ms", "100"}, {"min.cleanable.dirty.ratio", "0"}}
    );
    client::Producer producer(b.cluster("source"), {.linger = 0ms});
    for (const char key : keys) {
        const auto record = kafka::text_record(
            std::string(1, key), std::string(bytes, 'v'), b.cluster("source").world().wall()
        );
        EXPECT_TRUE(co_await producer.send("log", kCopy.partition, record, b.soon()));
        co_await b.sleep(3s);
    }
    co_await producer.stop();
    EXPECT_TRUE(co_await b.target_equals_source(kCopy, kCopy));
}

void with_each_link(const std::function<Task<void>(LinkBench&)>& script) {
    LinkBench(mirror::LinkKind::kReplica).run(script);
    for (const Target target : {Target::kSealane, Target::kForeign})
        LinkBench(mirror::LinkKind::kAggregate, mirror::OnGap::kStop, 1, target).run(script);
}

TEST(ShrunkCopies, CompactionThatNoMirrorSawIsFoundUntilItIsAccepted) {
    with_each_link([](LinkBench& b) -> Task<void> {
        co_await replicate_keys(b, "abbbc");
        Link link = link_of(b);
        EXPECT_EQ(co_await cause_of(b, find_compacted_copy, link), "");
        b.crash_soon(b.mirror(), 0ms, 3600s);
        co_await set_at_target(b, "cleanup.policy", "compact");
        co_await b.sleep(40s);
        co_await set_at_target(b, "cleanup.policy", "delete");
        EXPECT_THAT(
            co_await cause_of(b, find_compacted_copy, link), HasSubstr("has removed records")
        );
        link.topic_policy.exclude = {"cleanup.policy"};
        EXPECT_EQ(co_await cause_of(b, find_compacted_copy, link), "");
    });
}

TEST(ShrunkCopies, ACopyThatBeginsInsideABatchIsNotCompacted) {
    with_each_link([](LinkBench& b) -> Task<void> {
        client::ClusterClient& source = b.cluster("source");
        b.crash_soon(b.mirror(), 0ms, 5s);
        co_await b.create("source", "log", 1);
        const std::vector records(5, kafka::text_record(std::nullopt, "v", source.world().wall()));
        EXPECT_TRUE(co_await client::write_records(source, kCopy, records, {.linger = 1s}, b.soon())
        );
        client::Admin admin(source);
        EXPECT_TRUE(co_await admin.delete_records(kCopy, Offset(2), b.soon()));
        EXPECT_TRUE(co_await b.target_equals_source(kCopy, kCopy));
        EXPECT_EQ(co_await cause_of(b, find_compacted_copy, link_of(b)), "");
        EXPECT_EQ(co_await cause_of(b, find_trimmed_copy, link_of(b)), "");
    });
}

TEST(ShrunkCopies, ALargeCopyThatTheMirrorSawCompactedNeedsAVerification) {
    LinkBench(mirror::LinkKind::kAggregate, mirror::OnGap::kStop, 1, Target::kForeign)
        .run([](LinkBench& b) -> Task<void> {
            co_await replicate_keys(b, "abcdefghijkl", 900'000);
            EXPECT_EQ(co_await cause_of(b, find_compacted_copy, link_of(b)), "");
            co_await set_at_target(b, "cleanup.policy", "compact");
            EXPECT_TRUE(co_await b.eventually([&b] {
                return b.status().verdict == LinkHealth::kStalled;
            }));
            co_await set_at_target(b, "cleanup.policy", "delete");
            EXPECT_THAT(
                co_await cause_of(b, find_compacted_copy, link_of(b)), HasSubstr("link verify")
            );
            EXPECT_TRUE(
                co_await note_verified_copies(b.cluster("target"), "link", {"log"}, b.soon())
            );
            EXPECT_EQ(co_await cause_of(b, find_compacted_copy, link_of(b)), "");
        });
}

TEST(ShrunkCopies, ADeletedStartIsFoundUntilTheSourceLacksItToo) {
    with_each_link([](LinkBench& b) -> Task<void> {
        co_await replicate_keys(b, "abcde");
        Link link = link_of(b);
        EXPECT_EQ(co_await cause_of(b, find_trimmed_copy, link), "");
        b.crash_soon(b.mirror(), 0ms, 3600s);
        if (link.kind == LinkKind::kReplica) {
            co_await set_at_target(b, "retention.ms", "1000");
            co_await b.sleep(310s);
            EXPECT_EQ(co_await cause_of(b, find_trimmed_copy, link), "");
            co_await set_at_target(b, "retention.ms", "-1");
        } else {
            client::Admin target(b.cluster("target"));
            EXPECT_TRUE(co_await target.delete_records(kCopy, Offset(3), b.soon()));
        }
        EXPECT_THAT(
            co_await cause_of(b, find_trimmed_copy, link), HasSubstr("has deleted unexpired")
        );
        link.begin = "2100-01-01T00:00:00Z";
        EXPECT_EQ(co_await cause_of(b, find_trimmed_copy, link), "");
        client::Admin source(b.cluster("source"));
        EXPECT_TRUE(co_await source.delete_records(
            kCopy, Offset(link.kind == LinkKind::kReplica ? 5 : 3), b.soon()
        ));
        EXPECT_EQ(co_await cause_of(b, find_trimmed_copy, link_of(b)), "");
    });
}

}  // namespace
}  // namespace sealane::topology::shrunk
