// What `link verify` reports when the target lacks the start of a log, or a whole partition.
#include "tests/unit/mirror/app/transactional_writer.hpp"
#include "topology/verify/deleted_records.hpp"
#include "topology/verify/verification_report.hpp"

#include <gmock/gmock.h>

namespace sealane::topology {
namespace {

using mirror::testing::LinkBench;
using runtime::Task;

const TopicPartition kTrimmed{"trimmed", PartitionId(0)};

struct VerifiedSetUp {
    mirror::LinkKind kind;
    mirror::testing::Target target;
};

class VerifyDeleted : public testing::TestWithParam<VerifiedSetUp> {
 protected:
    static void run(std::function<Task<void>(LinkBench&)> script) {
        LinkBench bench(GetParam().kind, mirror::OnGap::kStop, 1, GetParam().target);
        bench.run(std::move(script));
    }

    static Task<LinkVerdict> verify(
        LinkBench& b, std::string begin = "earliest", VerifiedTimes times = {}
    ) {
        Link link;
        link.name.value = "link";
        link.kind = is_replica() ? LinkKind::kReplica : LinkKind::kAggregate;
        link.topics.include.emplace_back().value = kTrimmed.topic;
        link.begin = std::move(begin);
        const auto verdict = co_await verify_link(
            b.cluster("source"),
            b.cluster("target"),
            link,
            [](std::int64_t) {},
            b.soon(),
            VerifyBy::kSize,
            nullptr,
            nullptr,
            nullptr,
            times
        );
        EXPECT_TRUE(verdict) << verdict.error().to_string();
        co_return verdict.value_or(LinkVerdict{"", {{}, {}}});
    }

    static Task<void> trim(LinkBench& b, std::string host, Offset before) {
        client::Admin admin(b.cluster(host));
        const auto done = co_await admin.delete_records(kTrimmed, before, b.soon());
        EXPECT_TRUE(done) << done.error().to_string();
    }

    // Returns the target's end. A link's replica refuses to be trimmed, so the test writes it.
    static Task<Offset> write_to_both(LinkBench& b, std::string tag, int count) {
        EXPECT_TRUE(co_await b.produce("source", kTrimmed, tag, count));
        if (is_replica()) EXPECT_TRUE(co_await b.produce("target", kTrimmed, tag, count));
        co_await b.sleep(15s);
        const auto end = co_await client::list_offset(
            b.cluster("target"), kTrimmed, client::StartAt::latest(), b.soon()
        );
        co_return end ? end->offset : kNoOffset;
    }

    static bool is_replica() { return GetParam().kind == mirror::LinkKind::kReplica; }
};

TEST_P(VerifyDeleted, ATimeRangeCountsOnlyItsOwnRecords) {
    run([](LinkBench& b) -> Task<void> {
        if (is_replica()) {
            b.crash_soon(b.mirror(), 0ms, 3600s);
            co_await b.create("target", kTrimmed.topic, 1, {{"retention.ms", "-1"}});
        }
        co_await b.create("source", kTrimmed.topic, 1, {{"retention.ms", "-1"}});
        // The timestamp of each record is 1000 ms more than its source offset.
        const auto write = [&b](std::string host, int from, int to) -> Task<void> {
            client::Producer producer(b.cluster(host), {.linger = 0ms, .delivery_timeout = 20s});
            for (int i = from; i < to; ++i) {
                const auto record = kafka::text_record("k", std::to_string(i), WallTime{1000 + i});
                EXPECT_TRUE(
                    co_await producer.send(kTrimmed.topic, kTrimmed.partition, record, b.soon())
                );
            }
            co_await producer.stop();
        };
        using Counts = std::vector<std::int64_t>;  // equal, different, behind
        const auto between = [&b](int from, int to) -> Task<Counts> {
            const auto verdict =
                co_await verify(b, "earliest", {WallTime{1000 + from}, WallTime{1000 + to}});
            co_return Counts{verdict.compared(), verdict.different(), verdict.behind()};
        };
        co_await write("source", 0, 10);
        if (is_replica()) co_await write("target", 0, 10);
        const Offset tenth = co_await write_to_both(b, "", 0);
        co_await write("source", 10, 25);
        if (is_replica()) co_await write("target", 10, 25);
        co_await b.sleep(15s);
        b.crash_soon(b.mirror(), 0ms, 3600s);
        co_await b.sleep(1s);
        EXPECT_EQ(co_await between(3, 17), (Counts{14, 0, 0}));
        EXPECT_EQ(co_await between(40, 50), (Counts{0, 0, 0}));
        co_await write("source", 25, 30);
        co_await trim(b, "target", tenth);
        EXPECT_EQ(co_await between(12, 20), (Counts{8, 0, 0}));
        EXPECT_EQ(co_await between(6, 20), (Counts{10, 4, 0}));
        EXPECT_EQ(co_await between(2, 5), (Counts{0, 3, 0}));
        EXPECT_EQ(co_await between(20, 99), (Counts{5, 0, 5}));
    });
}

TEST_P(VerifyDeleted, RecordsThatOnlyTheTargetHasDeletedAreDifferent) {
    run([](LinkBench& b) -> Task<void> {
        if (is_replica()) {
            b.crash_soon(b.mirror(), 0ms, 3600s);
            co_await b.create("target", kTrimmed.topic, 1, {{"retention.ms", "-1"}});
        }
        co_await b.create("source", kTrimmed.topic, 1, {{"retention.ms", "-1"}});
        const Offset middle = co_await write_to_both(b, "a", 20);
        const Offset end = co_await write_to_both(b, "b", 30);
        b.crash_soon(b.mirror(), 0ms, 3600s);
        co_await trim(b, "target", middle);
        LinkVerdict verdict = co_await verify(b);
        EXPECT_EQ(verdict.compared(), 30);
        EXPECT_EQ(verdict.different(), 20);

        verdict = co_await verify(b, "latest");
        EXPECT_EQ(verdict.different(), 0);
        EXPECT_EQ(verdict.partitions[0].only_at_source, 20);

        co_await trim(b, "source", Offset(20));
        verdict = co_await verify(b);
        EXPECT_EQ(verdict.different() + verdict.partitions[0].only_at_source, 0);

        co_await trim(b, "target", end);
        EXPECT_TRUE(co_await b.produce("source", kTrimmed, "c", 4));
        verdict = co_await verify(b);
        EXPECT_EQ(verdict.different(), 30);
        EXPECT_EQ(verdict.behind(), 4);
    });
}

TEST_P(VerifyDeleted, ALedgeredLossShowsInTheStatusAndWithoutAMirror) {
    run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", kTrimmed.topic, 1, {{"sealane.mirror.hold.ms", "0"}});
        EXPECT_TRUE(co_await b.produce("source", kTrimmed, "a", 10));
        EXPECT_TRUE(co_await b.target_equals_source(kTrimmed, kTrimmed));
        EXPECT_EQ(ledgered_gaps_text(co_await verify(b)), "");
        b.mirror_config().halves[1].on_gap = mirror::OnGap::kLedger;
        b.crash_soon(b.mirror(), 0ms, 10s);
        EXPECT_TRUE(co_await b.produce("source", kTrimmed, "b", 50));
        co_await trim(b, "source", Offset(50));
        EXPECT_TRUE(co_await b.eventually([&b] { return !b.gaps().empty(); }));
        co_await b.sleep(5s);
        b.mirror_config().halves[1].on_gap = mirror::OnGap::kStop;
        b.crash_soon(b.mirror(), 0ms, 10s);
        EXPECT_THAT(
            link_verdicts_text({co_await verify(b)}),
            testing::HasSubstr("40 lost records of trimmed-0, at offsets 10 to 49 (EXPIRED_AHEAD")
        );
        co_await b.sleep(15s);
        EXPECT_THAT(
            b.status().warnings, testing::Contains(testing::HasSubstr("40 offsets that were lost"))
        );
        b.mirror().clock().jump(to_ms(std::chrono::days(7)));
        EXPECT_THAT(b.status().warnings, testing::Each(testing::Not(testing::HasSubstr("ledger"))));
    });
}

TEST_P(VerifyDeleted, RecordsBeforeTheStartPositionAreNoDifference) {
    run([](LinkBench& b) -> Task<void> {
        for (mirror::HalfConfig& half : b.mirror_config().halves)
            half.begin = {.place = mirror::BeginAt::Place::kTime, .time = WallTime{2'000'000}};
        b.crash_soon(b.mirror(), 0ms, 10s);
        co_await b.create("source", kTrimmed.topic, 1, {{"retention.ms", "-1"}});
        EXPECT_TRUE(co_await b.produce("source", kTrimmed, "early", 20));
        co_await b.sleep(20s);
        EXPECT_TRUE(co_await b.produce("source", kTrimmed, "late", 5));
        co_await b.sleep(15s);
        const LinkVerdict verdict = co_await verify(b, "1970-01-01T00:33:20Z");
        EXPECT_EQ(verdict.compared(), 5);
        EXPECT_EQ(verdict.different() + verdict.behind(), 0);
    });
}

TEST_P(VerifyDeleted, PartitionsThatTheTargetLacksAreDifferences) {
    run([](LinkBench& b) -> Task<void> {
        b.crash_soon(b.mirror(), 0ms, 3600s);
        co_await b.sleep(100ms);
        co_await b.create("source", kTrimmed.topic, 2, {{"retention.ms", "-1"}});
        EXPECT_TRUE(co_await b.produce("source", {kTrimmed.topic, PartitionId(1)}, "a", 7));
        LinkVerdict verdict = co_await verify(b);
        EXPECT_EQ(verdict.behind(), 7);
        EXPECT_FALSE(verdict.partitions[0].target_exists);

        co_await b.create("target", kTrimmed.topic, 1);
        verdict = co_await verify(b);
        EXPECT_EQ(verdict.behind(), 7);
        EXPECT_EQ(verdict.different(), 1);
        EXPECT_TRUE(verdict.partitions[0].target_exists);
        EXPECT_FALSE(verdict.partitions[1].target_exists);
    });
}

INSTANTIATE_TEST_SUITE_P(
    EveryKindOfLink,
    VerifyDeleted,
    testing::Values(
        VerifiedSetUp{mirror::LinkKind::kReplica, mirror::testing::Target::kSealane},
        VerifiedSetUp{mirror::LinkKind::kAggregate, mirror::testing::Target::kSealane},
        VerifiedSetUp{mirror::LinkKind::kAggregate, mirror::testing::Target::kForeign}
    )
);

TEST(RequiredSince, FollowsTheRetentionOfTheTargetAndTheStartOfTheLink) {
    const auto since = [](const char* begin, const char* policy, const char* ms, const char* bytes
                       ) {
        Link link;
        link.begin = begin;
        const client::TopicSettings settings{
            {"cleanup.policy", {policy}}, {"retention.ms", {ms}}, {"retention.bytes", {bytes}}
        };
        return required_since(link, settings, WallTime{100'000});
    };
    EXPECT_EQ(since("earliest", "delete", "-1", "-1"), WallTime{0});
    EXPECT_EQ(since("earliest", "delete", "200000", "-1"), WallTime{0});
    EXPECT_EQ(since("earliest", "compact,delete", "30000", "-1"), WallTime{70'000});
    EXPECT_EQ(since("earliest", "compact", "30000", "1024"), WallTime{0});
    EXPECT_EQ(since("1970-01-01T00:01:30Z", "delete", "30000", "-1"), WallTime{90'000});
    EXPECT_EQ(since("earliest", "delete", "30000", "1024"), std::nullopt);
    EXPECT_EQ(since("mirrormaker", "delete", "-1", "-1"), std::nullopt);
    EXPECT_EQ(required_since(Link{}, {}, WallTime{100'000}), WallTime{0});
}

TEST(RequiredSince, ExcusesOnlyTheRetentionThatTheSourceOrTheLinkAsksFor) {
    const client::TopicSettings longer{
        {"cleanup.policy", {"delete"}}, {"retention.ms", {"30000"}}, {"retention.bytes", {"-1"}}
    };
    const client::TopicSettings shorter{
        {"cleanup.policy", {"delete"}}, {"retention.ms", {"1000"}}, {"retention.bytes", {"1024"}}
    };
    const client::TopicSettings compacted{{"cleanup.policy", {"compact"}}};
    const auto since = [](const config::TopicPolicy& policy,
                          const client::TopicSettings* source,
                          const client::TopicSettings* target) {
        return required_since(Link{}, excused_retention(policy, source, target), WallTime{100'000});
    };
    EXPECT_EQ(since({}, &longer, &shorter), WallTime{70'000});
    EXPECT_EQ(since({}, &longer, nullptr), WallTime{70'000});
    EXPECT_EQ(since({}, nullptr, &shorter), WallTime{0});
    EXPECT_EQ(since({}, &compacted, &shorter), WallTime{0});
    EXPECT_EQ(since({.exclude = {"retention.ms"}}, &longer, &shorter), WallTime{99'000});
    EXPECT_EQ(
        since({.overrides = {{"retention.ms", "5000"}}}, &longer, &shorter), WallTime{95'000}
    );
}

}  // namespace
}  // namespace sealane::topology
