// The mirror says what is, and carries what the target lacks, whoever changed what while nobody
// looked: clusters that are gone, groups set back, copies deleted, topics made again.
#include "tests/unit/mirror/app/link_bench.hpp"

namespace sealane::mirror {
namespace {

using runtime::Task;
using testing::LinkBench;
using testing::Target;

Task<void> copied_log(LinkBench& b, int records, std::map<std::string, std::string> configs = {}) {
    co_await b.create("source", "log", 1, std::move(configs));
    EXPECT_TRUE(co_await b.produce("source", kLog0, "a", records));
    EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
    EXPECT_TRUE(co_await b.eventually([&b] { return b.status().verdict == Verdict::kOk; }));
}

Task<Status> commit(LinkBench& b, std::string host, Offset offset) {
    std::map<TopicPartition, client::CommittedOffset> commits;
    commits[kLog0] = {offset, kNoLeaderEpoch, ""};
    co_return co_await client::commit_offsets(b.cluster(host), "g", commits, {}, b.soon());
}

// Whether the group comes to stand there at the target.
Task<bool> arrives(LinkBench& b, Offset offset) {
    for (int i = 0; i < 100; ++i) {
        const auto there =
            co_await client::fetch_committed(b.cluster("target"), "g", std::nullopt, b.soon());
        if (there && there->contains(kLog0) && there->at(kLog0).offset == offset) co_return true;
        co_await b.sleep(200ms);
    }
    co_return false;
}

Task<std::string> setting(LinkBench& b, std::string name) {
    client::Admin target(b.cluster("target"));
    client::ConfigResource resource;
    resource.name = "log";
    const auto all = co_await target.describe_configs(resource, b.soon());
    co_return all && all->contains(name) ? all->at(name).value.value_or("") : "?";
}

Task<bool> becomes(LinkBench& b, std::string name, std::string value) {
    for (int i = 0; i < 200; ++i) {
        if (co_await setting(b, name) == value) co_return true;
        co_await b.sleep(200ms);
    }
    co_return false;
}

Task<void> alter_source(LinkBench& b, std::string name, std::optional<std::string> value) {
    using Operation = client::ConfigChange::Operation;
    client::Admin source(b.cluster("source"));
    client::ConfigResource resource;
    resource.name = "log";
    std::vector<client::ConfigChange> changes;
    changes.push_back({name, value ? Operation::kSet : Operation::kDelete, value});
    EXPECT_TRUE(co_await source.alter_configs(resource, changes, b.soon()));
}

TEST(Truth, ALostSourceIsSaidInTimeAndItsLagIsUnknown) {
    LinkBench bench(LinkKind::kReplica);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await copied_log(b, 10);
        b.crash_soon(b.broker("source"), 0ms, 90s);
        co_await b.sleep(31s);
        EXPECT_EQ(b.status().verdict, Verdict::kSourceLost) << name_of(b.status().verdict);
        EXPECT_TRUE(b.status().cause.contains("source cluster source")) << b.status().cause;
        co_await b.sleep(5s);
        EXPECT_FALSE(b.status().lag.now);
        EXPECT_TRUE(b.status().lag.last);
        if (b.status().lag.last) EXPECT_EQ(b.status().lag.last->records, 0);
        EXPECT_GT(b.status().lag.age_ms, 30'000);
        co_await b.sleep(60s);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 5));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        EXPECT_TRUE(co_await b.eventually([&b] {
            return b.status().verdict == Verdict::kOk && b.status().lag.now;
        })) << b.status().cause;
    });
}

TEST(Truth, AMirrorThatStartsWithoutItsSourceSaysSo) {
    LinkBench bench(LinkKind::kReplica);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await copied_log(b, 10);
        b.crash_soon(b.broker("source"), 0ms, 300s);
        b.crash_soon(b.mirror(), 100ms, 100ms);
        co_await b.sleep(40s);
        EXPECT_EQ(b.status().verdict, Verdict::kSourceLost) << name_of(b.status().verdict);
        EXPECT_FALSE(b.status().lag.now);
    });
}

TEST(Truth, ALostTargetIsSaidInTime) {
    for (const Target target : {Target::kSealane, Target::kForeign}) {
        LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, target);
        bench.run([](LinkBench& b) -> Task<void> {
            co_await copied_log(b, 10);
            b.crash_soon(b.broker("target"), 0ms, 60s);
            co_await b.sleep(31s);
            EXPECT_EQ(b.status().verdict, Verdict::kTargetLost) << name_of(b.status().verdict);
            EXPECT_TRUE(b.status().cause.contains("target cluster target")) << b.status().cause;
            co_await b.sleep(30s);
            EXPECT_TRUE(co_await b.eventually([&b] { return b.status().verdict == Verdict::kOk; }))
                << b.status().cause;
        });
    }
}

TEST(Truth, APausedLinkStillKnowsItsLag) {
    LinkBench bench(LinkKind::kReplica);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await copied_log(b, 10);
        (void)co_await b.alter(kafka::kLinkPause);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 7));
        co_await b.sleep(60s);
        EXPECT_TRUE(b.status().lag.now);
        if (b.status().lag.now) EXPECT_EQ(b.status().lag.now->records, 7);
    });
}

TEST(Truth, APatternThatNothingFitsIsACause) {
    LinkBench bench(LinkKind::kReplica);
    for (HalfConfig& half : bench.mirror_config().halves) half.topics_include = {".*"};
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        b.crash_soon(b.mirror(), 0ms, 100ms);
        co_await b.sleep(1s);
        EXPECT_TRUE(co_await b.eventually([&b] { return b.status().verdict == Verdict::kStalled; })
        );
        EXPECT_TRUE(b.status().cause.contains(".*")) << b.status().cause;
    });
}

TEST(Truth, AGroupSetBackWhileTheMirrorIsDownFollows) {
    for (const LinkKind kind : {LinkKind::kReplica, LinkKind::kAggregate}) {
        LinkBench bench(kind);
        bench.run([kind](LinkBench& b) -> Task<void> {
            // An aggregate announces each run by a control batch.
            const std::int64_t more = kind == LinkKind::kAggregate ? 1 : 0;
            co_await copied_log(b, 1);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 0));
            EXPECT_TRUE(co_await commit(b, "source", Offset(1)));
            EXPECT_TRUE(co_await arrives(b, Offset(1 + more)));
            b.crash_soon(b.mirror(), 0ms, 3s);
            co_await b.sleep(1s);
            EXPECT_TRUE(co_await commit(b, "source", Offset(0)));
            EXPECT_TRUE(co_await arrives(b, Offset(0 + more)));
            // Also at the target, under a mirror that runs.
            EXPECT_TRUE(co_await commit(b, "source", Offset(1)));
            EXPECT_TRUE(co_await arrives(b, Offset(1 + more)));
            if (kind == LinkKind::kAggregate) co_return;  // a reset at its target stays
            EXPECT_TRUE(co_await commit(b, "target", Offset(0)));
            EXPECT_TRUE(co_await arrives(b, Offset(1 + more)));
        });
    }
}

TEST(Truth, ACopyDeletedAtTheTargetIsMadeAgainWithItsGroups) {
    for (const LinkKind kind : {LinkKind::kReplica, LinkKind::kAggregate}) {
        for (const Target target : {Target::kSealane, Target::kForeign}) {
            if (kind == LinkKind::kReplica && target == Target::kForeign) continue;
            LinkBench bench(kind, OnGap::kStop, 1, target);
            bench.run([](LinkBench& b) -> Task<void> {
                co_await copied_log(b, 10);
                client::Admin admin(b.cluster("target"));
                EXPECT_TRUE(co_await admin.delete_topic("log", b.soon()));
                EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
                EXPECT_EQ((co_await b.read("target", kLog0)).size(), 10U);
            });
        }
    }
}

TEST(Truth, AnEmptiedPartitionBeginsWhereItsSourceDoes) {
    LinkBench bench(LinkKind::kReplica);
    bench.run([](LinkBench& b) -> Task<void> {
        (void)co_await b.create("source", "other", 1);
        b.crash_soon(b.mirror(), 0ms, 2s);
        co_await b.sleep(500ms);
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 20));
        EXPECT_TRUE(co_await commit(b, "source", Offset(20)));
        client::Admin admin(b.cluster("source"));
        EXPECT_TRUE(co_await admin.delete_records(kLog0, Offset(20), b.soon()));
        EXPECT_TRUE(co_await arrives(b, Offset(20)));
        EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 5));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
        const auto end = co_await client::list_offset(
            b.cluster("target"), kLog0, client::StartAt::latest(), b.soon()
        );
        EXPECT_TRUE(end);
        if (end) EXPECT_EQ(end->offset, Offset(25));
    });
}

void move_to_an_aggregate(Target target) {
    LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, target);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await copied_log(b, 10);
        EXPECT_TRUE(co_await b.produce("target", kLog0, "own", 3));
        EXPECT_TRUE(co_await b.produce("source", kLog0, "late", 1));
        EXPECT_TRUE(co_await b.eventually([&b] { return b.status().copied_records == 11; }));
        EXPECT_TRUE(co_await commit(b, "source", Offset(11)));
        std::optional<Offset> at;
        for (int i = 0; i < 100 && !at; ++i) {
            const auto there =
                co_await client::fetch_committed(b.cluster("target"), "g", std::nullopt, b.soon());
            if (there && there->contains(kLog0)) at = there->at(kLog0).offset;
            co_await b.sleep(200ms);
        }
        EXPECT_TRUE(at);
        if (!at) co_return;
        client::Consumer consumer(b.cluster("target"), {});
        consumer.assign(kLog0, client::StartAt::at(*at));
        const auto records = co_await consumer.poll(b.soon());
        EXPECT_TRUE(records && !records->empty());
        if (records && !records->empty()) EXPECT_EQ(records->front().record.value->text(), "own0");
        co_await consumer.stop();
    });
}

TEST(Truth, AGroupThatMovesToAnAggregateMissesNothingWrittenThere) {
    move_to_an_aggregate(Target::kSealane);
}

TEST(Truth, NorOneThatMovesToApacheKafka) {
    move_to_an_aggregate(Target::kForeign);
}

TEST(Truth, ATopicMadeAgainIsCarriedOnceItsOldCopyIsGone) {
    for (const LinkKind kind : {LinkKind::kReplica, LinkKind::kAggregate}) {
        for (const bool restart : {false, true}) {
            SCOPED_TRACE(std::string(name_of(kind)) + (restart ? ", restarted" : ""));
            LinkBench bench(kind);
            bench.run([restart](LinkBench& b) -> Task<void> {
                co_await copied_log(b, 10);
                client::Admin source(b.cluster("source"));
                EXPECT_TRUE(co_await source.delete_topic("log", b.soon()));
                co_await b.create("source", "log", 1);
                EXPECT_TRUE(co_await b.produce("source", kLog0, "new", 4));
                EXPECT_TRUE(co_await b.eventually([&b] {
                    return b.cause_of("log", 0) == Cause::kTopicRecreated;
                }));
                if (restart) b.crash_soon(b.mirror(), 0ms, 1s);
                client::Admin target(b.cluster("target"));
                EXPECT_TRUE(co_await target.delete_topic("log", b.soon()));
                EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
                EXPECT_EQ((co_await b.read("target", kLog0)).size(), 4U);
                EXPECT_TRUE(co_await b.eventually([&b] {
                    return b.status().verdict == Verdict::kOk;
                })) << b.status().cause;
            });
        }
    }
}

TEST(Truth, ATopicDeletedAtBothEndsIsNoTrouble) {
    for (const LinkKind kind : {LinkKind::kReplica, LinkKind::kAggregate}) {
        LinkBench bench(kind);
        bench.run([](LinkBench& b) -> Task<void> {
            const TopicPartition gone{"gone", PartitionId(0)};
            co_await b.create("source", "gone", 1);
            EXPECT_TRUE(co_await b.produce("source", gone, "a", 5));
            EXPECT_TRUE(co_await b.target_equals_source(gone, gone));
            for (const char* cluster : {"source", "target"}) {
                client::Admin admin(b.cluster(cluster));
                EXPECT_TRUE(co_await admin.delete_topic("gone", b.soon()));
            }
            EXPECT_TRUE(co_await b.eventually([&b] {
                const LinkStatus status = b.status();
                return status.topics.empty() && status.verdict == Verdict::kOk;
            }));
            const auto links =
                co_await b.cluster("target").send_any(kafka::MirrorLinksRequest{}, b.soon());
            EXPECT_TRUE(links && links->links.at(0).topics.empty());
            client::Admin admin(b.cluster("target"));
            EXPECT_FALSE(co_await admin.describe_topic("gone", b.soon())) << "made again";
        });
    }
}

TEST(Truth, SettingsFollowAlsoBackToTheirDefault) {
    for (const LinkKind kind : {LinkKind::kReplica, LinkKind::kAggregate}) {
        for (const Target target : {Target::kSealane, Target::kForeign}) {
            if (kind == LinkKind::kReplica && target == Target::kForeign) continue;
            LinkBench bench(kind, OnGap::kStop, 1, target);
            bench.run([](LinkBench& b) -> Task<void> {
                b.mirror_config().halves[1].topic_policy.follow_retention = true;
                b.crash_soon(b.mirror(), 0ms, 100ms);
                co_await b.create("source", "log", 1, {{"cleanup.policy", "compact"}});
                EXPECT_TRUE(co_await becomes(b, "cleanup.policy", "compact"));
                co_await alter_source(b, "delete.retention.ms", "5000");
                EXPECT_TRUE(co_await becomes(b, "delete.retention.ms", "5000"));
                co_await alter_source(b, "cleanup.policy", std::nullopt);
                EXPECT_TRUE(co_await becomes(b, "cleanup.policy", "delete"));
            });
        }
    }
}

TEST(Truth, ASettingRemovedWhileTheMirrorIsDownFollows) {
    for (const LinkKind kind : {LinkKind::kReplica, LinkKind::kAggregate}) {
        for (const Target target : {Target::kSealane, Target::kForeign}) {
            if (kind == LinkKind::kReplica && target == Target::kForeign) continue;
            LinkBench bench(kind, OnGap::kStop, 1, target);
            bench.run([](LinkBench& b) -> Task<void> {
                co_await copied_log(b, 3, {{"retention.ms", "123456789"}});
                EXPECT_EQ(co_await setting(b, "retention.ms"), "123456789");
                b.crash_soon(b.mirror(), 0ms, 3s);
                co_await b.sleep(1s);
                co_await alter_source(b, "retention.ms", std::nullopt);
                EXPECT_TRUE(co_await becomes(b, "retention.ms", "604800000"));
            });
        }
    }
}

}  // namespace
}  // namespace sealane::mirror
