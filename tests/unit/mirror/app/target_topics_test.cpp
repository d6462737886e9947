// The settings, partitions, replicas and names that a link gives to its target topics.
#include "common/client/topic_settings.hpp"
#include "tests/unit/mirror/app/pair_steps.hpp"

#include <gmock/gmock.h>

namespace sealane::mirror {
namespace {

using runtime::Task;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using testing::LinkBench;
using testing::Target;

// Longer than the time between two comparisons of the settings.
constexpr Duration kComparedAgain = 15s;

struct LinkShape {
    LinkKind kind;
    Target target;
};
constexpr std::array<LinkShape, 3> kAllShapes{{
    {LinkKind::kReplica, Target::kSealane},
    {LinkKind::kAggregate, Target::kSealane},
    {LinkKind::kAggregate, Target::kForeign},
}};

HalfConfig& target_side(LinkBench& b) {
    return b.mirror_config().halves[1];
}

Task<void> reload(LinkBench& b) {
    b.crash_soon(b.mirror(), 0ms, 100ms);
    co_await b.sleep(kComparedAgain);
}

// "default" when the topic has no value of its own.
Task<std::string> setting(LinkBench& b, std::string host, std::string key) {
    auto read = co_await client::read_topic_settings(b.cluster(host), {"log"}, {key}, b.soon());
    if (!read || !read->contains("log")) co_return "unreadable";
    const client::TopicSetting& found = read->at("log")[key];
    co_return found.own ? found.value : "default";
}

Task<void> alter_setting(LinkBench& b, std::string host, std::string key, std::string value) {
    client::Admin admin(b.cluster(host));
    const client::ConfigResource log{client::ConfigResource::Type::kTopic, "log"};
    EXPECT_TRUE(co_await admin.alter_configs(log, {{.key = key, .value = value}}, b.soon()));
    co_await b.sleep(kComparedAgain);
}

// Partitions and replicas of "log" at the target.
Task<std::pair<int, int>> target_layout(LinkBench& b) {
    client::Admin admin(b.cluster("target"));
    const auto topic = co_await admin.describe_topic("log", b.soon());
    if (!topic) co_return std::pair(0, 0);
    co_return std::pair(
        static_cast<int>(topic->partitions.size()),
        static_cast<int>(topic->partitions[0].replicas.size())
    );
}

Task<void> grow_source(LinkBench& b, std::int32_t partitions) {
    client::Admin admin(b.cluster("source"));
    EXPECT_TRUE(co_await admin.create_partitions("log", partitions, b.soon()));
    co_await b.sleep(kComparedAgain);
}

TEST(TargetTopics, OverridesHoldAndExcludedSettingsAreLeftAlone) {
    for (const auto [kind, target] : kAllShapes) {
        LinkBench bench(kind, OnGap::kStop, 1, target);
        bench.run([](LinkBench& b) -> Task<void> {
            config::TopicPolicy& policy = target_side(b).topic_policy;
            policy.overrides = {{"retention.ms", "-1"}, {"min.insync.replicas", "1"}};
            policy.exclude = {"segment.*"};
            policy.follow_retention = true;
            co_await reload(b);
            co_await b.create(
                "source", "log", 1, {{"retention.ms", "7000000"}, {"segment.ms", "8000000"}}
            );
            co_await alter_setting(b, "source", "retention.bytes", "9000000");
            EXPECT_EQ(co_await setting(b, "target", "retention.ms"), "-1");
            EXPECT_EQ(co_await setting(b, "target", "min.insync.replicas"), "1");
            EXPECT_EQ(co_await setting(b, "target", "segment.ms"), "default");
            EXPECT_EQ(co_await setting(b, "target", "retention.bytes"), "9000000");
            co_await alter_setting(b, "target", "segment.ms", "6000000");
            co_await alter_setting(b, "target", "retention.ms", "5000000");
            co_await alter_setting(b, "source", "segment.ms", "4000000");
            EXPECT_EQ(co_await setting(b, "target", "segment.ms"), "6000000");
            EXPECT_EQ(co_await setting(b, "target", "retention.ms"), "-1");
            policy = {.exclude = {"retention.bytes"}, .follow_retention = true};
            co_await reload(b);
            EXPECT_EQ(co_await setting(b, "target", "retention.ms"), "7000000");
            EXPECT_EQ(co_await setting(b, "target", "segment.ms"), "4000000");
            EXPECT_EQ(co_await setting(b, "target", "retention.bytes"), "9000000");
            EXPECT_THAT(b.status().warnings, IsEmpty());
        });
    }
}

TEST(TargetTopics, WithoutSyncSettingsAreCopiedOnlyAtCreation) {
    for (const auto [kind, target] : kAllShapes) {
        LinkBench bench(kind, OnGap::kStop, 1, target);
        bench.run([](LinkBench& b) -> Task<void> {
            target_side(b).topic_policy.sync = false;
            co_await reload(b);
            co_await b.create("source", "log", 1, {{"retention.ms", "7000000"}});
            co_await b.sleep(kComparedAgain);
            co_await alter_setting(b, "source", "retention.ms", "1000");
            co_await alter_setting(b, "source", "cleanup.policy", "compact");
            co_await reload(b);
            EXPECT_EQ(co_await setting(b, "target", "retention.ms"), "7000000");
            EXPECT_EQ(co_await setting(b, "target", "cleanup.policy"), "default");
        });
    }
}

TEST(TargetTopics, ARefusedOverrideChangesTheVerdictWhileRecordsFlow) {
    LinkBench bench(LinkKind::kAggregate);
    bench.run([](LinkBench& b) -> Task<void> {
        target_side(b).topic_policy.overrides = {{"retention.mss", "1"}};
        co_await b.create("source", "log", 1);
        co_await reload(b);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 3));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        EXPECT_EQ(b.status().verdict, Verdict::kStalled);
        EXPECT_THAT(b.status().cause, HasSubstr("target refuses retention.mss"));
    });
}

TEST(TargetTopics, AShorterDefaultOfTheTargetNeverApplies) {
    for (const auto [kind, target] : kAllShapes) {
        LinkBench bench(kind, OnGap::kStop, 1, target);
        bench.run([](LinkBench& b) -> Task<void> {
            using Type = client::ConfigResource::Type;
            target_side(b).topic_policy.follow_retention = true;
            co_await reload(b);
            client::Admin standby(b.cluster("target"));
            EXPECT_TRUE(co_await standby.alter_configs(
                {Type::kBroker, ""}, {{.key = "log.retention.ms", .value = "86400000"}}, b.soon()
            ));
            co_await b.create("source", "log", 1);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 3));
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
            EXPECT_EQ(co_await setting(b, "target", "retention.ms"), "604800000");
            EXPECT_EQ(co_await setting(b, "target", "retention.bytes"), "default");
            co_await alter_setting(b, "source", "retention.ms", "-1");
            client::Admin primary(b.cluster("source"));
            EXPECT_TRUE(co_await primary.alter_configs(
                {Type::kTopic, "log"},
                {{"retention.ms", client::ConfigChange::Operation::kDelete, std::nullopt}},
                b.soon()
            ));
            for (int i = 0; i < 100; ++i) {
                EXPECT_NE(co_await setting(b, "target", "retention.ms"), "default");
                co_await b.sleep(200ms);
            }
            EXPECT_EQ(co_await setting(b, "target", "retention.ms"), "604800000");
            EXPECT_EQ(b.status().verdict, Verdict::kOk) << b.status().cause;
        });
    }
}

TEST(TargetTopics, ATopicThatKeepsLessIsFilledOnlyOnceTheLinkAllowsIt) {
    for (const Target target : {Target::kSealane, Target::kForeign}) {
        LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, target);
        bench.run([](LinkBench& b) -> Task<void> {
            co_await b.create("target", "log", 1, {{"retention.ms", "3600000"}});
            co_await b.create("source", "log", 1);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 3));
            co_await reload(b);
            EXPECT_THAT(co_await b.read("target", kLog0), IsEmpty());
            EXPECT_EQ(b.status().verdict, Verdict::kStalled);
            EXPECT_THAT(
                b.status().cause, HasSubstr("retention.ms is 3600000 there instead of 604800000")
            );
            EXPECT_FALSE(b.status().lag.now);
            target_side(b).topic_policy.exclude = {"retention.ms"};
            co_await reload(b);
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
            EXPECT_EQ(b.status().verdict, Verdict::kOk) << b.status().cause;

            target_side(b).topic_policy = {};
            co_await reload(b);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 3));
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0))
                << "a copy that has begun continues";
            EXPECT_EQ(b.status().verdict, Verdict::kStalled);
        });
    }
}

TEST(TargetTopics, RecordsTrimmedInsideABatchDoNotReappear) {
    for (const auto [kind, target] : kAllShapes) {
        LinkBench bench(kind, OnGap::kStop, 1, target);
        bench.run([](LinkBench& b) -> Task<void> {
            b.crash_soon(b.mirror(), 0ms, 10s);
            co_await b.create("source", "log", 1);
            client::Producer producer(b.cluster("source"), {.linger = 1s});
            for (const char* value : {"a", "b", "c"})
                EXPECT_TRUE(co_await producer.enqueue(
                    "log",
                    kLog0.partition,
                    kafka::text_record(std::nullopt, value, WallTime{1}),
                    b.soon()
                ));
            EXPECT_TRUE(co_await producer.flush(b.soon()));
            co_await producer.stop();
            client::Admin admin(b.cluster("source"));
            EXPECT_TRUE(co_await admin.delete_records(kLog0, Offset(2), b.soon()));
            co_await b.sleep(2 * kComparedAgain);
            EXPECT_THAT(co_await b.read("target", kLog0), ElementsAre("c"));
        });
    }
}

TEST(TargetTopics, AnOverrideNeverFlowsBackToThePrimary) {
    LinkBench bench(LinkKind::kReplica);
    target_side(bench).topic_policy = {
        .exclude = {"segment.ms"}, .overrides = {{"retention.ms", "1000000"}}
    };
    testing::add_way_back(bench);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.sleep(1s);
        co_await b.create("source", "log", 1, {{"retention.ms", "-1"}, {"segment.ms", "8000000"}});
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 5));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        co_await testing::fail_over(b);
        EXPECT_TRUE(co_await testing::becomes_fenced(b));
        // The reverse link needs neither a setting nor the memory of a process.
        target_side(b).topic_policy = {};
        co_await reload(b);
        co_await testing::rejoin(b, "source", Offset(5));
        co_await alter_setting(b, "target", "retention.bytes", "9000000");
        EXPECT_EQ(co_await setting(b, "source", "retention.bytes"), "9000000");
        EXPECT_EQ(co_await setting(b, "source", "retention.ms"), "-1");
        EXPECT_EQ(co_await setting(b, "source", "segment.ms"), "8000000");
        EXPECT_EQ(co_await setting(b, "target", "retention.ms"), "1000000");
        // A copy that is created again gets the values that the old primary had.
        client::Admin old_primary(b.cluster("source"));
        EXPECT_TRUE(co_await old_primary.delete_topic("log", b.soon()));
        co_await b.sleep(kComparedAgain);
        EXPECT_EQ(co_await setting(b, "source", "retention.ms"), "-1");
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));

        co_await testing::switch_to(b, "source");
        co_await testing::rejoin(b, "target", Offset(5));
        co_await b.sleep(kComparedAgain);
        EXPECT_EQ(co_await setting(b, "target", "retention.ms"), "-1") << "the override is gone";
        co_await testing::switch_to(b, "target");
        co_await testing::rejoin(b, "source", Offset(5));
        co_await alter_setting(b, "target", "retention.ms", "7000000");
        EXPECT_EQ(co_await setting(b, "source", "retention.ms"), "7000000");
    });
}

// The standby gets a short retention and no compaction.
void shape_standby(LinkBench& bench) {
    target_side(bench).topic_policy = {
        .exclude = {"cleanup.policy"}, .overrides = {{"retention.ms", "7200000"}}
    };
    testing::add_way_back(bench);
}

Task<void> create_compacted_log(LinkBench& b) {
    co_await b.sleep(1s);
    co_await b.create("source", "log", 1, {{"retention.ms", "-1"}, {"cleanup.policy", "compact"}});
    co_await b.sleep(kComparedAgain);
    EXPECT_EQ(co_await setting(b, "target", "retention.ms"), "7200000");
}

Task<void> expect_original_settings(LinkBench& b) {
    EXPECT_EQ(co_await setting(b, "source", "retention.ms"), "-1");
    EXPECT_EQ(co_await setting(b, "source", "cleanup.policy"), "compact");
}

// The old primary follows before the reverse link's source side has reported the new roles.
TEST(TargetTopics, AnOverrideDoesNotFlowBackWhenTheOldPrimaryFollowsAtOnce) {
    for (int phase = 0; phase < 12; ++phase) {
        SCOPED_TRACE(phase);
        LinkBench bench(LinkKind::kReplica);
        bench.mirror_config().topic_interval = 2s;
        shape_standby(bench);
        bench.run([phase](LinkBench& b) -> Task<void> {
            co_await create_compacted_log(b);
            co_await b.sleep(phase * 700ms);
            if (phase % 2 == 0) {
                co_await testing::switch_to(b, "target");
            } else {
                co_await testing::fail_over(b);
                EXPECT_TRUE(co_await testing::becomes_fenced(b));
            }
            co_await testing::rejoin(b, "source", Offset(0));
            co_await alter_setting(b, "target", "retention.bytes", "9000000");
            EXPECT_EQ(co_await setting(b, "source", "retention.bytes"), "9000000");
            co_await expect_original_settings(b);
            co_await testing::switch_to(b, "source");
            co_await testing::rejoin(b, "target", Offset(0));
            co_await reload(b);
            co_await expect_original_settings(b);
            EXPECT_EQ(co_await setting(b, "target", "cleanup.policy"), "default");
        });
    }
}

TEST(TargetTopics, ARecreatedTopicDoesNotInheritTheSettingsOfItsPredecessor) {
    LinkBench bench(LinkKind::kReplica);
    shape_standby(bench);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await create_compacted_log(b);
        co_await testing::switch_to(b, "target");
        co_await testing::rejoin(b, "source", Offset(0));
        co_await b.sleep(kComparedAgain);
        for (const std::string host : {"target", "source"}) {
            client::Admin admin(b.cluster(host));
            EXPECT_TRUE(co_await admin.delete_topic("log", b.soon()));
            co_await b.sleep(kComparedAgain);
        }
        co_await b.create("target", "log", 1, {{"retention.ms", "1234567"}});
        co_await b.sleep(kComparedAgain);
        EXPECT_EQ(co_await setting(b, "source", "retention.ms"), "1234567");
        EXPECT_EQ(co_await setting(b, "source", "cleanup.policy"), "default");
    });
}

TEST(TargetTopics, APrimaryThatIsRebuiltGetsItsOwnSettingsAgain) {
    LinkBench bench(LinkKind::kReplica);
    shape_standby(bench);
    for (HalfConfig& half : bench.mirror_config().halves)
        half.link = half.link == "link" ? "source->target" : "target->source";
    bench.run([](LinkBench& b) -> Task<void> {
        co_await reload(b);
        co_await create_compacted_log(b);
        b.crash_soon(b.broker("source"), 0ms, 5s);
        co_await b.sleep(1s);
        b.broker("source").disk().wipe();
        kafka::AlterMirrorLinkRequest failover;
        failover.link_name = "source->target";
        failover.operation = kafka::kLinkPromote;
        failover.takes_authority = true;
        EXPECT_TRUE(co_await b.cluster("target").send_any(failover, b.soon()));
        co_await reload(b);
        co_await b.sleep(kComparedAgain);
        co_await expect_original_settings(b);
    });
}

TEST(TargetTopics, TheReplicationFactorAppliesToNewTopics) {
    LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, Target::kSealane, 3);
    bench.run([](LinkBench& b) -> Task<void> {
        target_side(b).topic_policy.replication_factor = 4;
        co_await reload(b);
        co_await b.create("source", "log", 1);
        co_await b.sleep(kComparedAgain);
        EXPECT_EQ(b.status().verdict, Verdict::kStalled);
        EXPECT_THAT(b.status().cause, HasSubstr("does not create log"));
        EXPECT_FALSE(b.status().lag.now);
        target_side(b).topic_policy.replication_factor = 2;
        co_await reload(b);
        EXPECT_EQ(co_await target_layout(b), std::pair(1, 2));
        EXPECT_THAT(b.status().warnings, IsEmpty());
        target_side(b).topic_policy.replication_factor = 3;
        co_await reload(b);
        EXPECT_EQ(b.status().verdict, Verdict::kOk);
        EXPECT_THAT(b.status().warnings, ElementsAre(HasSubstr("replication factor 2, not 3")));
    });
}

TEST(TargetTopics, MorePartitionsAtTheTargetAreAWarning) {
    LinkBench bench(LinkKind::kAggregate);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("target", "log", 6);
        co_await b.create("source", "log", 3);
        co_await b.sleep(kComparedAgain);
        EXPECT_EQ(b.status().verdict, Verdict::kOk);
        EXPECT_THAT(
            b.status().warnings, ElementsAre(HasSubstr("6 partitions at the target and 3"))
        );
        co_await grow_source(b, 6);
        EXPECT_THAT(b.status().warnings, IsEmpty());
    });
}

TEST(TargetTopics, ATopicWithLocalProducersIsAlteredOnlyOnRequest) {
    for (const Target target : {Target::kSealane, Target::kForeign}) {
        LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, target);
        bench.run([](LinkBench& b) -> Task<void> {
            co_await b.create("source", "log", 1);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 20));
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
            co_await grow_source(b, 2);
            EXPECT_EQ((co_await target_layout(b)).first, 2) << "only the link writes to it";

            EXPECT_TRUE(co_await b.produce("target", kLog0, "local", 1));
            EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 20));
            co_await grow_source(b, 3);
            co_await alter_setting(b, "source", "retention.ms", "7000000");
            co_await reload(b);
            EXPECT_EQ((co_await target_layout(b)).first, 2);
            EXPECT_EQ(co_await setting(b, "target", "retention.ms"), "default");
            EXPECT_EQ(b.status().verdict, Verdict::kStalled);
            EXPECT_THAT(b.status().cause, HasSubstr("partitions 2 and above are not replicated"));
            EXPECT_THAT(
                b.status().warnings, ElementsAre(HasSubstr("does not change retention.ms"))
            );
            EXPECT_TRUE(co_await b.produce("source", kLog1, "c", 3));
            EXPECT_TRUE(co_await b.target_equals_source(kLog1, kLog1));

            target_side(b).topic_policy.alter_shared = true;
            target_side(b).topic_policy.follow_retention = true;
            co_await reload(b);
            EXPECT_EQ((co_await target_layout(b)).first, 3);
            EXPECT_EQ(co_await setting(b, "target", "retention.ms"), "7000000");
            EXPECT_EQ(b.status().verdict, Verdict::kOk) << b.status().cause;
        });
    }
}

TEST(TargetTopics, AnExistingTopicWithLocalProducersKeepsItsCleanupPolicy) {
    for (const Target target : {Target::kSealane, Target::kForeign}) {
        LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, target);
        bench.run([](LinkBench& b) -> Task<void> {
            co_await b.create("target", "log", 1);
            EXPECT_TRUE(co_await b.produce("target", kLog0, "local", 1));
            co_await b.create("source", "log", 1, {{"cleanup.policy", "compact"}});
            co_await b.sleep(2 * kComparedAgain);
            EXPECT_TRUE(co_await b.produce("target", kLog0, "without a key", 1));
            EXPECT_THAT(b.status().warnings, ElementsAre(HasSubstr("not change cleanup.policy")));
        });
    }
}

Task<std::int64_t> first_timestamp(LinkBench& b, std::string host) {
    client::Consumer consumer(b.cluster(host), {});
    consumer.assign(kLog0, client::StartAt::earliest());
    const auto records = co_await consumer.poll(b.soon());
    co_await consumer.stop();
    EXPECT_TRUE(records && !records->empty());
    co_return records && !records->empty() ? records->front().record.timestamp.ms : -1;
}

TEST(TargetTopics, AppendTimesOfTheSourceAreKept) {
    for (const auto [kind, target] : kAllShapes) {
        LinkBench bench(kind, OnGap::kStop, 1, target);
        bench.run([](LinkBench& b) -> Task<void> {
            b.crash_soon(b.mirror(), 0ms, 10s);
            co_await b.create("source", "log", 1, {{"message.timestamp.type", "LogAppendTime"}});
            EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 3));
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
            const std::int64_t stamped = co_await first_timestamp(b, "source");
            EXPECT_EQ(co_await first_timestamp(b, "target"), stamped);
        });
    }
}

TEST(TargetTopics, RenamedTopicsKeepTheirGroupOffsetsAndNeverMergeByAccident) {
    for (const Target target : {Target::kSealane, Target::kForeign}) {
        LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, target);
        bench.run([](LinkBench& b) -> Task<void> {
            target_side(b).renames = {{"prod.*", "*"}};
            co_await reload(b);
            const TopicPartition renamed{"prod.log", PartitionId(0)};
            co_await b.create("source", "prod.log", 1);
            EXPECT_TRUE(co_await b.produce("source", renamed, "a", 5));
            EXPECT_TRUE(co_await b.target_equals_source(renamed, kLog0));
            const std::map<TopicPartition, client::CommittedOffset> read{
                {renamed, {Offset(3), {}, ""}}
            };
            EXPECT_TRUE(
                co_await client::commit_offsets(b.cluster("source"), "g", read, {}, b.soon())
            );

            co_await b.create("source", "log", 1);
            co_await b.create("source", "prod.__consumer_offsets", 1);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "other", 5));
            co_await reload(b);
            const auto committed =
                co_await client::fetch_committed(b.cluster("target"), "g", std::nullopt, b.soon());
            EXPECT_TRUE(committed && committed->size() == 1 && committed->contains(kLog0));
            EXPECT_TRUE(co_await b.produce("source", renamed, "b", 5));
            EXPECT_TRUE(co_await b.target_equals_source(renamed, kLog0));
            EXPECT_EQ(b.status().verdict, Verdict::kBroken);
            EXPECT_THAT(b.status().cause, HasSubstr("log: topic prod.log is also renamed to log"));

            client::Admin source(b.cluster("source"));
            EXPECT_TRUE(co_await source.delete_topic("log", b.soon()));
            co_await b.sleep(kComparedAgain);
            EXPECT_THAT(b.status().cause, HasSubstr("invalid or internal"));
            EXPECT_TRUE(co_await source.delete_topic("prod.__consumer_offsets", b.soon()));
            co_await b.sleep(kComparedAgain);
            EXPECT_EQ(b.status().verdict, Verdict::kOk) << b.status().cause;
        });
    }
}

}  // namespace
}  // namespace sealane::mirror
