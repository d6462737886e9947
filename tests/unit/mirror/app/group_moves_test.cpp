// Groups of aggregate links: resets at the target, and moves between two clusters that mirror each
// other.
#include "common/client/group_consumer.hpp"
#include "tests/unit/mirror/app/link_bench.hpp"

namespace sealane::mirror {
namespace group_moves {
namespace {

using runtime::Task;
using testing::LinkBench;
using testing::Target;
using Values = std::vector<std::string>;

const TopicPartition kCopyAtTarget{"source.log", PartitionId(0)};
const TopicPartition kCopyAtSource{"target.log", PartitionId(0)};
constexpr Duration kSettled = 20s;

Task<void> commit(
    LinkBench& b, std::string site, TopicPartition partition, Offset offset, std::string note = ""
) {
    const client::CommittedOffset committed{offset, kNoLeaderEpoch, std::move(note)};
    EXPECT_TRUE(co_await client::commit_offsets(
        b.cluster(site), "g", {{partition, committed}}, {}, b.soon()
    ));
}

Task<Offset> offset_at(LinkBench& b, std::string site, TopicPartition partition) {
    auto all = co_await client::fetch_committed(b.cluster(site), "g", std::nullopt, b.soon());
    EXPECT_TRUE(all);
    co_return all ? (*all)[partition].offset : kNoOffset;
}

// The group reads up to `most` records from its offset, which it must have, and commits.
Task<Values> consume(
    LinkBench& b, std::string site, TopicPartition partition, std::size_t most = 1000
) {
    Values values;
    Offset next = co_await offset_at(b, site, partition);
    EXPECT_NE(next, kNoOffset) << site << " " << partition.to_string();
    client::Consumer consumer(b.cluster(site), {.isolation = client::Isolation::kReadCommitted});
    consumer.assign(partition, client::StartAt::at(next));
    for (int i = 0; i < 10 && next != kNoOffset; ++i) {
        const auto records = co_await consumer.poll(b.cluster(site).world().now() + 100ms);
        if (!records) break;
        for (const client::ConsumerRecord& one : *records) {
            if (values.size() == most) break;
            values.emplace_back(one.record.value->text());
            next = one.record.offset + 1;
        }
    }
    co_await consumer.stop();
    if (!values.empty()) co_await commit(b, site, partition, next);
    co_return values;
}

void restart_mirror(LinkBench& bench) {
    bench.mirror().crash();
    bench.mirror().start();
}

enum class Names { kEqual, kPrefixed };

void add_reverse_link(LinkBench& bench, Names names, bool with_groups = true) {
    std::vector<HalfConfig>& halves = bench.mirror_config().halves;
    for (std::size_t i = 0; i < 2; ++i) {
        halves[i].topics_include = {"log"};
        HalfConfig back = halves[i];
        back.link = "back";
        back.socket.unix_path = "/run/back.sock";
        back.cluster = back.cluster == "source" ? "target" : "source";
        if (!with_groups) back.groups_include.clear();
        if (names == Names::kPrefixed && back.role == HalfRole::kProducer) {
            halves[i].target_topic = "source.{topic}";
            back.target_topic = "target.{topic}";
        }
        halves.push_back(std::move(back));
    }
    restart_mirror(bench);
}

// s0 to s2 at the source and t0 to t2 at the target, both before either is replicated.
Task<void> write_both(LinkBench& b) {
    b.crash_soon(b.mirror(), 0ms, 5s);
    co_await b.create("source", "log", 1);
    co_await b.create("target", "log", 1);
    EXPECT_TRUE(co_await b.produce("source", kLog0, "s", 3));
    EXPECT_TRUE(co_await b.produce("target", kLog0, "t", 3));
    co_await b.sleep(kSettled);
}

TEST(ActiveActive, WithPrefixesAGroupResumesExactlyInBothTopics) {
    for (const Target target : {Target::kSealane, Target::kForeign}) {
        LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, target);
        add_reverse_link(bench, Names::kPrefixed);
        bench.run([](LinkBench& b) -> Task<void> {
            co_await write_both(b);
            co_await commit(b, "source", kLog0, Offset(0));
            co_await commit(b, "source", kCopyAtSource, Offset(0));
            EXPECT_EQ(co_await consume(b, "source", kLog0, 1), Values{"s0"});
            EXPECT_EQ(co_await consume(b, "source", kCopyAtSource, 1), Values{"t0"});
            co_await b.sleep(kSettled);
            EXPECT_EQ(co_await consume(b, "target", kCopyAtTarget, 1), Values{"s1"});
            EXPECT_EQ(co_await consume(b, "target", kLog0, 1), Values{"t1"});
            co_await b.sleep(kSettled);
            EXPECT_EQ(co_await consume(b, "source", kLog0), Values{"s2"});
            EXPECT_EQ(co_await consume(b, "source", kCopyAtSource), Values{"t2"});
        });
    }
}

TEST(ActiveActive, WithEqualNamesAGroupResumesAtItsFirstUnreadRecord) {
    LinkBench bench(LinkKind::kAggregate);
    add_reverse_link(bench, Names::kEqual);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await write_both(b);
        co_await commit(b, "source", kLog0, Offset(0));
        EXPECT_EQ(co_await consume(b, "source", kLog0, 4), (Values{"s0", "s1", "s2", "t0"}));
        co_await b.sleep(kSettled);
        EXPECT_EQ(co_await consume(b, "target", kLog0), (Values{"t1", "t2", "s0", "s1", "s2"}));
        for (const std::string site : {"source", "target", "source"}) {
            EXPECT_TRUE(co_await b.produce(site, kLog0, site, 1));
            co_await b.sleep(kSettled);
            EXPECT_EQ(co_await consume(b, site, kLog0), Values{site + "0"});
        }
        EXPECT_EQ((co_await b.read("source", kLog0)).size(), 9U);
    });
}

// The aggregate links replicate the records, and two groups links the groups.
void add_groups_links(LinkBench& bench) {
    add_reverse_link(bench, Names::kEqual);
    std::vector<HalfConfig>& halves = bench.mirror_config().halves;
    for (std::size_t i = 0; i < 4; ++i) {
        HalfConfig groups = halves[i];
        halves[i].groups_include.clear();
        groups.kind = LinkKind::kGroups;
        groups.link += "-groups";
        groups.socket.unix_path += "-groups";
        halves.push_back(std::move(groups));
    }
    restart_mirror(bench);
}

TEST(GroupsLink, MovesAGroupBetweenTwoActiveClustersAndFollowsAReset) {
    LinkBench bench(LinkKind::kAggregate);
    add_groups_links(bench);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await write_both(b);
        co_await commit(b, "source", kLog0, Offset(0));
        EXPECT_EQ(co_await consume(b, "source", kLog0, 4), (Values{"s0", "s1", "s2", "t0"}));
        co_await b.sleep(kSettled);
        EXPECT_EQ(co_await consume(b, "target", kLog0, 1), Values{"t1"});
        co_await b.sleep(kSettled);
        EXPECT_EQ(co_await consume(b, "source", kLog0), Values{"t2"});
        co_await b.sleep(kSettled);
        EXPECT_EQ(co_await consume(b, "target", kLog0), Values{});
        b.crash_soon(b.mirror(), 0ms, 5s);
        co_await commit(b, "target", kLog0, Offset(1));
        co_await b.sleep(kSettled);
        EXPECT_EQ(co_await offset_at(b, "target", kLog0), Offset(1));
        EXPECT_EQ(co_await offset_at(b, "source", kLog0), Offset(0));
        EXPECT_TRUE(co_await client::Admin(b.cluster("target")).delete_group("g", b.soon()));
        co_await b.sleep(kSettled);
        EXPECT_EQ(co_await offset_at(b, "target", kLog0), kNoOffset);
    });
}

TEST(GroupErrors, EndIfTheGroupWasDeletedBetweenTwoSessions) {
    LinkBench bench(LinkKind::kReplica);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "s", 3));
        co_await commit(b, "source", kLog0, Offset(1));
        co_await b.sleep(kSettled);
        EXPECT_EQ(b.status().groups.size(), 1U);
        b.network().cut("mirror", "source");
        EXPECT_TRUE(co_await client::Admin(b.cluster("source")).delete_group("g", b.soon()));
        // A replaced target ends the session.
        b.crash_soon(b.broker("target"), 0ms, 60s);
        co_await b.sleep(50s);
        b.broker("target").disk().wipe();
        co_await b.sleep(40s);
        b.network().heal_all();
        co_await b.sleep(60s);
        EXPECT_TRUE(b.status().groups.empty());
        EXPECT_EQ(b.status().verdict, Verdict::kOk) << b.status().cause;
    });
}

TEST(ActiveActive, AGroupThatOnlyOneLinkReplicatesIsNotMovedInTheTargetsOwnTopic) {
    LinkBench bench(LinkKind::kAggregate);
    add_reverse_link(bench, Names::kPrefixed, false);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await write_both(b);
        co_await commit(b, "source", kLog0, Offset(1));
        co_await commit(b, "source", kCopyAtSource, Offset(3));
        co_await b.sleep(kSettled);
        EXPECT_NE(co_await offset_at(b, "target", kCopyAtTarget), kNoOffset);
        EXPECT_EQ(co_await offset_at(b, "target", kLog0), kNoOffset);
    });
}

TEST(ActiveActive, ALinksCommitDoesNotComeBack) {
    for (const std::string note : {"", "of the application"}) {
        for (const Target target : {Target::kSealane, Target::kForeign}) {
            LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, target);
            add_reverse_link(bench, Names::kPrefixed);
            bench.run([&note](LinkBench& b) -> Task<void> {
                co_await write_both(b);
                co_await commit(b, "source", kLog0, Offset(3), note);
                co_await b.sleep(kSettled);
                EXPECT_NE(co_await offset_at(b, "target", kCopyAtTarget), kNoOffset);
                client::Admin admin(b.cluster("source"));
                EXPECT_TRUE(co_await admin.delete_group("g", b.soon()));
                co_await b.sleep(kSettled);
                EXPECT_EQ(co_await offset_at(b, "source", kLog0), kNoOffset);
            });
        }
    }
}

TEST(ActiveActive, AnExpiredOffsetIsRestoredWhileTheGroupRunsAtTheOtherCluster) {
    LinkBench bench(LinkKind::kAggregate);
    add_reverse_link(bench, Names::kPrefixed);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await write_both(b);
        co_await commit(b, "source", kLog0, Offset(3));
        co_await b.sleep(kSettled);
        client::Admin admin(b.cluster("source"));
        EXPECT_TRUE(co_await admin.delete_group("g", b.soon()));
        client::GroupOptions options;
        options.group_id = "g";
        options.topics = {kCopyAtTarget.topic};
        client::GroupConsumer member(b.cluster("target"), options);
        for (int i = 0; i < 20; ++i)
            (void)co_await member.poll(b.cluster("target").world().now() + 1s);
        EXPECT_EQ(co_await offset_at(b, "source", kLog0), Offset(3));
        co_await member.stop();
    });
}

Task<void> reset_outlasts(LinkBench& b, bool takeover, std::string note) {
    co_await b.create("source", "log", 1);
    EXPECT_TRUE(co_await b.produce("source", kLog0, "s", 4));
    co_await commit(b, "source", kLog0, Offset(2), note);
    co_await b.sleep(kSettled);
    EXPECT_GT(co_await offset_at(b, "target", kLog0), Offset(0));
    if (takeover) b.crash_soon(b.second(), 0ms, 0ms);
    // Once while the mirror runs, and once while it is down.
    co_await commit(b, "target", kLog0, Offset(1));
    co_await b.sleep(kSettled);
    EXPECT_EQ(co_await offset_at(b, "target", kLog0), Offset(1));
    b.crash_soon(b.mirror(), 0ms, takeover ? 500s : 3s);
    co_await b.sleep(1s);
    co_await commit(b, "target", kLog0, Offset(0));
    co_await b.sleep(3 * kSettled);
    EXPECT_EQ(co_await offset_at(b, "target", kLog0), Offset(0));
    co_await commit(b, "source", kLog0, Offset(3), note);
    co_await b.sleep(kSettled);
    EXPECT_EQ(co_await consume(b, "target", kLog0), Values{"s3"});
}

TEST(AggregateGroups, AResetAtTheTargetOutlastsARestartAndATakeover) {
    for (const Target target : {Target::kSealane, Target::kForeign}) {
        for (const bool takeover : {false, true}) {
            LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, target);
            bench.mirror_config().halves.back().standby = takeover;
            restart_mirror(bench);
            bench.run([takeover](LinkBench& b) {
                return reset_outlasts(b, takeover, takeover ? "of the application" : "");
            });
        }
    }
}

TEST(AggregateGroups, ADeletedJournalIsWrittenAgain) {
    LinkBench bench(LinkKind::kAggregate);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "s", 4));
        co_await b.sleep(kSettled);
        client::Admin admin(b.cluster("target"));
        EXPECT_TRUE(co_await admin.delete_topic("__sealane_link.link", b.soon()));
        co_await commit(b, "source", kLog0, Offset(2));
        co_await b.sleep(2 * kSettled);
        EXPECT_GT(co_await offset_at(b, "target", kLog0), Offset(0));
        co_await commit(b, "target", kLog0, Offset(0));
        b.crash_soon(b.mirror(), 0ms, 1s);
        co_await b.sleep(kSettled);
        EXPECT_EQ(co_await offset_at(b, "target", kLog0), Offset(0));
    });
}

}  // namespace
}  // namespace group_moves
}  // namespace sealane::mirror
