// Failover, rejoin and failback on two simulated clusters while topics and ACLs change.
#include "common/client/access_rights.hpp"
#include "common/client/transactional_producer.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "tests/unit/mirror/app/pair_steps.hpp"
#include "topology/drill/drill_moves.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/model/identity_files.hpp"
#include "topology/model/parse.hpp"
#include "topology/recovery/failover.hpp"
#include "topology/recovery/rejoin.hpp"
#include "topology/recovery/switchover.hpp"
#include "topology/verify/verification_report.hpp"

#include <boost/json/parse.hpp>
#include <gmock/gmock.h>

namespace sealane::topology {
namespace {

using mirror::kLog0;
using mirror::kLog1;
using mirror::testing::LinkBench;
using runtime::Task;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

const Topology& pair_topology() {
    static const Topology topology = *parse_topology(
        R"(version: 1
name: bench
domains: [{name: test}]
clusters:
  - {name: source, domain: test, brokers: [{id: 1, listeners: [{name: plain, address: 'source:9092'}]}]}
  - {name: target, domain: test, brokers: [{id: 1, listeners: [{name: plain, address: 'target:9092'}]}]}
links:
  - {name: link, from: source, to: target, kind: replica, topics: ['*'], groups: ['*'], acls: true, detection: 1s}
  - {name: back, from: target, to: source, kind: replica, topics: ['*'], groups: ['*'], acls: true, detection: 1s}
)",
        "pair.yaml"
    );
    return topology;
}

TopicPartition first_of(std::string topic) {
    return {std::move(topic), PartitionId(0)};
}

// The operator's commands, on a pair whose topic "log" has replicated two records.
class PairOperator {
 public:
    explicit PairOperator(LinkBench& on)
        : b(on), pool(on.cluster("source").world(), pair_topology()) {}

    Task<void> add_topic(std::string cluster, std::string topic, std::string tag) {
        co_await b.create(cluster, topic, 1);
        EXPECT_TRUE(co_await b.produce(cluster, first_of(topic), tag, 2));
    }
    Task<void> delete_topic(std::string cluster, std::string topic) {
        client::Admin admin(b.cluster(cluster));
        EXPECT_TRUE(co_await admin.delete_topic(topic, b.soon()));
    }
    Task<bool> has_topic(std::string cluster, std::string topic) {
        client::Admin admin(b.cluster(cluster));
        co_return (co_await admin.describe_topic(topic, b.soon())).has_value();
    }
    Task<void> grow_log(std::string cluster, std::int32_t partitions) {
        client::Admin admin(b.cluster(cluster));
        EXPECT_TRUE(co_await admin.create_partitions("log", partitions, b.soon()));
    }
    // For long enough that the test's changes and its failover come first.
    Task<void> interrupt_replication() {
        co_await b.sleep(3s);
        b.crash_soon(b.mirror(), 0s, 15s);
        co_await b.sleep(100ms);
    }
    Task<std::optional<std::int64_t>> fail_over(std::string name) {
        const auto plan = co_await plan_failover(pool, link(name), {.force = true}, b.soon());
        EXPECT_TRUE(plan) << plan.error().to_string();
        if (!plan) co_return std::nullopt;
        const auto outcome = co_await run_failover(pool, *plan, b.soon());
        EXPECT_TRUE(outcome) << outcome.error().to_string();
        co_return outcome ? outcome->left_behind.transform(&LossCount::estimate) : std::nullopt;
    }
    // Returns what the operator was asked to confirm.
    Task<std::string> rejoin(std::string name) {
        auto plan = co_await plan_rejoin(pool, link(name), b.soon());
        EXPECT_TRUE(plan) << plan.error().to_string();
        if (!plan) co_return "";
        co_await add_differences(pool, *plan, b.soon());
        const auto outcome = co_await run_rejoin(pool, *plan, b.soon());
        EXPECT_TRUE(outcome) << outcome.error().to_string();
        co_await b.sleep(30s);
        EXPECT_TRUE(co_await b.cluster("target").refresh_all(b.soon()));  // for added partitions
        co_return rejoin_plan_text(*plan);
    }
    Task<void> switch_over(std::string name, StaleCopies stale = StaleCopies::kRefuse) {
        const auto plan = co_await plan_switchover(pool, link(name), b.soon(), stale);
        EXPECT_TRUE(plan) << plan.error().to_string();
        if (!plan) co_return;
        const auto outcome = co_await run_switchover(pool, *plan, 30s);
        EXPECT_TRUE(outcome) << outcome.error().to_string();
        if (outcome) EXPECT_TRUE(outcome->source_follows) << outcome->rejoin_error->to_string();
        co_await b.sleep(5s);
    }
    Task<void> expect_everywhere(TopicPartition partition, std::vector<std::string> records) {
        for (const char* cluster : {"source", "target"}) {
            EXPECT_TRUE(co_await b.cluster(cluster).refresh_all(b.soon()));  // for new topic ids
            EXPECT_EQ(co_await b.read(cluster, partition), records)
                << partition.to_string() << " at " << cluster;
        }
    }
    static const Link& link(const std::string& name) { return *pair_topology().find_link(name); }

    LinkBench& b;
    ClusterPool pool;
};

void with_pair(const std::function<Task<void>(PairOperator&)>& script) {
    LinkBench bench(mirror::LinkKind::kReplica);
    for (mirror::HalfConfig& half : bench.mirror_config().halves) half.acls = true;
    const IdentityFiles identity = operator_identity(pair_topology().domains.front());
    bench.secure_with(identity.certificate, identity.principal);
    mirror::testing::add_way_back(bench);
    bench.run([&script](LinkBench& b) -> Task<void> {
        PairOperator at(b);
        co_await b.sleep(1s);
        co_await at.add_topic("source", "log", "a");
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        co_await script(at);
        co_await at.pool.stop();
    });
}

TEST(Rejoin, SalvagesTopicsAndPartitionsThatWereCreatedJustBeforeTheFailure) {
    with_pair([](PairOperator& at) -> Task<void> {
        co_await at.interrupt_replication();
        co_await at.add_topic("source", "late", "late");
        co_await at.add_topic("source", "twice", "old");
        co_await at.grow_log("source", 2);
        EXPECT_TRUE(co_await at.b.produce("source", kLog1, "grown", 3));
        EXPECT_EQ(co_await at.fail_over("link"), 7);
        co_await at.add_topic("target", "twice", "new");
        const std::string plan = co_await at.rejoin("link");
        EXPECT_THAT(plan, HasSubstr("late never reached target"));
        EXPECT_THAT(plan, HasSubstr("log has 2 partitions at source and 1 at target"));
        EXPECT_THAT(
            co_await at.b.read("source", first_of("salvage.late")), ElementsAre("late0", "late1")
        );
        EXPECT_THAT(
            co_await at.b.read("source", first_of("salvage.twice")), ElementsAre("old0", "old1")
        );
        EXPECT_EQ((co_await at.b.read("source", {"salvage.log", PartitionId(1)})).size(), 3U);
        EXPECT_TRUE(co_await at.b.produce("target", first_of("late"), "b", 1));
        EXPECT_TRUE(co_await at.b.produce("target", kLog1, "b", 1));
        co_await at.switch_over("back");
        co_await at.expect_everywhere(first_of("late"), {"b0"});
        co_await at.expect_everywhere(kLog1, {"b0"});
        co_await at.expect_everywhere(first_of("twice"), {"new0", "new1"});
    });
}

TEST(Rejoin, FollowsTopicsThatEitherSideDeletedRecreatedOrGrew) {
    with_pair([](PairOperator& at) -> Task<void> {
        for (const char* topic : {"gone", "again", "gone-at-old", "again-at-old"})
            co_await at.add_topic("source", topic, "a");
        co_await at.interrupt_replication();
        EXPECT_TRUE(co_await at.b.produce("source", first_of("gone"), "tail", 1));
        for (const char* topic : {"gone-at-old", "again-at-old"})
            co_await at.delete_topic("source", topic);
        co_await at.add_topic("source", "again-at-old", "lost");
        EXPECT_EQ(co_await at.fail_over("link"), 3);
        for (const char* topic : {"gone", "again"}) co_await at.delete_topic("target", topic);
        co_await at.add_topic("target", "again", "b");
        co_await at.grow_log("target", 2);
        EXPECT_TRUE(co_await at.b.produce("target", kLog1, "b", 1));
        EXPECT_THAT(co_await at.rejoin("link"), HasSubstr("gone was deleted at target"));
        EXPECT_THAT(co_await at.b.read("source", first_of("salvage.gone")), ElementsAre("tail0"));
        EXPECT_THAT(
            co_await at.b.read("source", first_of("salvage.again-at-old")),
            ElementsAre("lost0", "lost1")
        );
        co_await at.switch_over("back");
        for (const char* cluster : {"source", "target"})
            EXPECT_FALSE(co_await at.has_topic(cluster, "gone")) << cluster;
        co_await at.expect_everywhere(first_of("again"), {"b0", "b1"});
        co_await at.expect_everywhere(first_of("gone-at-old"), {"a0", "a1"});
        co_await at.expect_everywhere(first_of("again-at-old"), {"a0", "a1"});
        co_await at.expect_everywhere(kLog1, {"b0"});
    });
}

TEST(Rejoin, WorksInBothDirectionsWhenNoTopicIsLeftInCommon) {
    with_pair([](PairOperator& at) -> Task<void> {
        std::string gone = "log";
        for (const std::string name : {"link", "back", "link"}) {
            const std::string primary = PairOperator::link(name).to.value;
            EXPECT_EQ(co_await at.fail_over(name), 0) << name;
            co_await at.delete_topic(primary, gone);
            gone += "2";
            co_await at.add_topic(primary, gone, "b");
            (void)co_await at.rejoin(name);
            co_await at.expect_everywhere(first_of(gone), {"b0", "b1"});
        }
    });
}

TEST(Rejoin, OfAnAbandonedTargetSalvagesTheTopicsThatItCreated) {
    with_pair([](PairOperator& at) -> Task<void> {
        (void)co_await at.fail_over("link");
        co_await at.add_topic("target", "late", "late");
        co_await at.b.sleep(5s);
        EXPECT_FALSE(co_await at.has_topic("source", "late")) << "the reverse link is idle";
        (void)co_await at.fail_over("back");
        EXPECT_FALSE(co_await at.b.produce("target", first_of("late"), "fenced", 1));
        co_await at.add_topic("source", "later", "a");
        (void)co_await at.rejoin("link");
        EXPECT_THAT(
            co_await at.b.read("target", first_of("salvage.late")), ElementsAre("late0", "late1")
        );
        co_await at.switch_over("link");
        co_await at.expect_everywhere(first_of("later"), {"a0", "a1"});
        EXPECT_TRUE(co_await at.b.produce("target", first_of("late"), "b", 1));
    });
}

TEST(Rejoin, WorksByEitherLinkWhenATargetIsAbandonedAfterAFailback) {
    for (const std::string name : {"link", "back"}) {
        with_pair([&name](PairOperator& at) -> Task<void> {
            co_await at.switch_over("link");
            co_await at.switch_over("back");
            co_await at.interrupt_replication();
            EXPECT_TRUE(co_await at.b.produce("source", kLog0, "tail", 2));
            (void)co_await at.fail_over("link");
            EXPECT_TRUE(co_await at.b.produce("target", kLog0, "abandoned", 3));
            (void)co_await at.fail_over("back");
            (void)co_await at.rejoin(name);
            co_await at.expect_everywhere(kLog0, {"a0", "a1", "tail0", "tail1"});
            EXPECT_THAT(
                co_await at.b.read("target", first_of("salvage.log")),
                ElementsAre("abandoned0", "abandoned1", "abandoned2")
            );
        });
    }
}

TEST(Rejoin, FindsTheDivergenceAfterThreeFailoversWithoutOne) {
    with_pair([](PairOperator& at) -> Task<void> {
        (void)co_await at.fail_over("link");
        EXPECT_TRUE(co_await at.b.produce("target", kLog0, "first", 3));
        (void)co_await at.fail_over("back");
        EXPECT_TRUE(co_await at.b.produce("source", kLog0, "second", 4));
        (void)co_await at.fail_over("link");
        EXPECT_TRUE(co_await at.b.produce("target", kLog0, "third", 1));
        (void)co_await at.rejoin("link");
        co_await at.expect_everywhere(kLog0, {"a0", "a1", "first0", "first1", "first2", "third0"});
        EXPECT_THAT(
            co_await at.b.read("source", first_of("salvage.log")),
            ElementsAre("second0", "second1", "second2", "second3")
        );
    });
}

TEST(Rejoin, NamesSettingsThatItRevertsAndGroupsThatItLeaves) {
    with_pair([](PairOperator& at) -> Task<void> {
        LinkBench& b = at.b;
        for (const char* group : {"deleted", "kept"}) {
            const client::GroupOffsets offsets{{kLog0, {Offset(1), kNoLeaderEpoch, ""}}};
            EXPECT_TRUE(
                co_await client::commit_offsets(b.cluster("source"), group, offsets, {}, b.soon())
            );
        }
        co_await b.sleep(15s);
        co_await at.interrupt_replication();
        client::Admin source(b.cluster("source"));
        const std::vector<client::ConfigChange> changes{{.key = "retention.ms", .value = "9000000"}
        };
        EXPECT_TRUE(co_await source.alter_configs({.name = "log"}, changes, b.soon()));
        (void)co_await at.fail_over("link");
        client::Admin target(b.cluster("target"));
        EXPECT_TRUE(co_await target.delete_group("deleted", b.soon()));
        const std::string plan = co_await at.rejoin("link");
        EXPECT_THAT(plan, HasSubstr("log has retention.ms=9000000 at source and 604800000"));
        EXPECT_THAT(plan, HasSubstr("group deleted exists only at source"));
        EXPECT_THAT(plan, ::testing::Not(HasSubstr("group kept")));
    });
}

// Returns the group's offset in "log" at the source, after `commit` if that is given.
Task<Offset> source_group_offset(PairOperator& at, std::optional<Offset> commit = {}) {
    client::ClusterClient& source = at.b.cluster("source");
    if (commit) {
        std::map<TopicPartition, client::CommittedOffset> offsets;
        offsets[kLog0].offset = *commit;
        EXPECT_TRUE(co_await client::commit_offsets(source, "g", offsets, {}, at.b.soon()));
    }
    const auto found = co_await client::fetch_committed(source, "g", std::nullopt, at.b.soon());
    co_return found && found->contains(kLog0) ? found->at(kLog0).offset : kNoOffset;
}

TEST(Rejoin, OfATargetThatHasNotHeardOfItsAbandonmentLeavesThePrimaryAlone) {
    with_pair([](PairOperator& at) -> Task<void> {
        co_await at.interrupt_replication();
        EXPECT_TRUE(co_await at.b.produce("source", kLog0, "tail", 2));
        (void)co_await source_group_offset(at, Offset(4));
        (void)co_await at.fail_over("link");
        EXPECT_TRUE(
            co_await take_back(at.pool, PairOperator::link("link"), kEveryTakeover, at.b.soon())
        );
        EXPECT_THAT(co_await at.rejoin("link"), HasSubstr("target will follow source"));
        EXPECT_EQ(co_await source_group_offset(at), Offset(4));
        co_await at.expect_everywhere(kLog0, {"a0", "a1", "tail0", "tail1"});
    });
}

TEST(Rejoin, ResetsNoGroupIfTheOldPrimaryHasTakenOverAgainSinceThePlan) {
    with_pair([](PairOperator& at) -> Task<void> {
        co_await at.interrupt_replication();
        EXPECT_TRUE(co_await at.b.produce("source", kLog0, "tail", 2));
        (void)co_await source_group_offset(at, Offset(4));
        (void)co_await at.fail_over("link");
        const auto plan = co_await plan_rejoin(at.pool, PairOperator::link("link"), at.b.soon());
        (void)co_await at.fail_over("back");
        EXPECT_TRUE(plan && !co_await run_rejoin(at.pool, *plan, at.b.soon()));
        EXPECT_EQ(co_await source_group_offset(at), Offset(4));
    });
}

TEST(Rejoin, GrowsASalvageTopicThatHasTooFewPartitions) {
    with_pair([](PairOperator& at) -> Task<void> {
        co_await at.grow_log("source", 2);
        co_await at.interrupt_replication();
        co_await at.b.create("source", "salvage.log", 1);
        EXPECT_TRUE(co_await at.b.produce("source", kLog1, "tail", 1));
        (void)co_await at.fail_over("link");
        (void)co_await at.rejoin("link");
        EXPECT_TRUE(co_await at.b.cluster("source").refresh_all(at.b.soon()));
        EXPECT_THAT(
            co_await at.b.read("source", {"salvage.log", PartitionId(1)}), ElementsAre("tail0")
        );
    });
}

TEST(Rejoin, DoesNotRestoreACopyThatWasDeletedRightAfterIt) {
    with_pair([](PairOperator& at) -> Task<void> {
        (void)co_await at.fail_over("link");
        co_await at.b.sleep(5s);
        const auto plan = co_await plan_rejoin(at.pool, PairOperator::link("link"), at.b.soon());
        EXPECT_TRUE(plan && co_await run_rejoin(at.pool, *plan, at.b.soon()));
        for (const char* cluster : {"target", "source"}) co_await at.delete_topic(cluster, "log");
        co_await at.b.sleep(30s);
        EXPECT_FALSE(co_await at.has_topic("source", "log"));
    });
}

TEST(Rejoin, LeavesTheOldPrimaryWithTheAclsOfTheNewOne) {
    with_pair([](PairOperator& at) -> Task<void> {
        const auto may_read = [](std::string principal) -> identity::AclEntry {
            return {
                identity::ResourceType::kTopic,
                "log",
                identity::PatternType::kLiteral,
                std::move(principal),
                "*",
                identity::AclOperation::kRead,
                identity::AclPermission::kAllow
            };
        };
        LinkBench& b = at.b;
        const auto kept = may_read("User:kept");
        const auto revoked = may_read("User:revoked");
        const auto granted = may_read("User:granted");
        EXPECT_TRUE(co_await client::add_acls(b.cluster("source"), {kept, revoked}, b.soon()));
        co_await b.sleep(10s);
        co_await at.interrupt_replication();
        EXPECT_TRUE(
            co_await client::add_acls(b.cluster("source"), {may_read("User:lost")}, b.soon())
        );
        (void)co_await at.fail_over("link");
        EXPECT_TRUE(co_await client::remove_acls(b.cluster("target"), {revoked}, b.soon()));
        EXPECT_TRUE(co_await client::add_acls(b.cluster("target"), {granted}, b.soon()));
        (void)co_await at.rejoin("link");
        co_await at.switch_over("back");
        EXPECT_TRUE(co_await client::remove_acls(b.cluster("source"), {granted}, b.soon()));
        co_await b.sleep(30s);
        for (const char* cluster : {"source", "target"}) {
            const auto there = co_await client::read_acls(
                b.cluster(cluster), identity::ResourceType::kTopic, b.soon()
            );
            EXPECT_EQ(there, std::set({kept})) << cluster;
        }
    });
}

TEST(Switchover, DeletesStaleCopiesOnlyWhenAsked) {
    with_pair([](PairOperator& at) -> Task<void> {
        co_await at.add_topic("source", "gone", "a");
        co_await at.b.sleep(3s);
        for (const char* topic : {"gone", "log"}) co_await at.delete_topic("source", topic);
        co_await at.add_topic("source", "log", "new");
        const auto refused =
            co_await plan_switchover(at.pool, PairOperator::link("link"), at.b.soon());
        EXPECT_THAT(
            refused ? "" : refused.error().detail(),
            HasSubstr("gone: up to 2 records\n  log: up to 2 records")
        );
        EXPECT_THAT(co_await at.b.read("target", kLog0), ElementsAre("a0", "a1"));
        co_await at.switch_over("link", StaleCopies::kDelete);
        co_await at.expect_everywhere(kLog0, {"new0", "new1"});
        for (const char* cluster : {"source", "target"})
            EXPECT_FALSE(co_await at.has_topic(cluster, "gone")) << cluster;
    });
}

TEST(LinkStatus, WarnsOfADeletedTopicWhileOthersFlow) {
    with_pair([](PairOperator& at) -> Task<void> {
        const Link& link = PairOperator::link("link");
        co_await at.add_topic("source", "gone", "a");
        co_await at.b.sleep(3s);
        co_await at.delete_topic("source", "gone");
        co_await at.b.sleep(10s);
        const LinkStatus status = co_await link_status(at.pool, link, at.b.soon());
        EXPECT_EQ(status.verdict, LinkHealth::kOk) << status.cause;
        EXPECT_EQ(at.b.status().verdict, LinkHealth::kOk) << at.b.status().cause;
        EXPECT_THAT(
            at.b.status().warnings, ElementsAre(HasSubstr("gone: the source has no topic"))
        );
        EXPECT_THAT(
            status.warnings, ElementsAre(HasSubstr("sealane topic delete gone --cluster=target"))
        );
        const auto refused = co_await plan_switchover(at.pool, link, at.b.soon());
        EXPECT_THAT(refused ? "" : refused.error().detail(), HasSubstr("--delete-stale-copies"));
        co_await at.delete_topic("target", "gone");
        co_await at.switch_over("link");
        // Without any topic left, the primary may have lost its disks.
        co_await at.delete_topic("target", "log");
        co_await at.b.sleep(10s);
        const LinkStatus back =
            co_await link_status(at.pool, PairOperator::link("back"), at.b.soon());
        EXPECT_EQ(back.verdict, LinkHealth::kBroken);
        EXPECT_FALSE(back.remedy) << "deleting the only copy must not be offered";
    });
}

TEST(LinkStatus, IsBrokenIfTheMirrorMissesATopicThatExists) {
    with_pair([](PairOperator& at) -> Task<void> {
        LinkStatus status = co_await link_status(at.pool, PairOperator::link("link"), at.b.soon());
        const MirrorPages pages{{"test", boost::json::parse(R"({"links": [
            {"link": "link", "role": "producer", "verdict": "OK", "missing_topics": ["log"]}]})")}};
        add_mirror_word(pair_topology(), {{"test", "mirror:9645"}}, pages, status);
        EXPECT_EQ(status.verdict, LinkHealth::kBroken);
        EXPECT_THAT(status.cause, HasSubstr("log: exists at source"));
    });
}

TEST(LinkVerifier, SkipsAnIdleLinkUnlessItsReverseIsIdleToo) {
    const Link* const link = &PairOperator::link("link");
    const Link* const back = &PairOperator::link("back");
    const auto chosen = [&](const std::set<const Link*>& idle) {
        return links_to_verify(pair_topology(), {link, back}, idle);
    };
    EXPECT_THAT(chosen({back}), ElementsAre(link));
    EXPECT_THAT(chosen({link}), ElementsAre(back));
    EXPECT_THAT(chosen({link, back}), ElementsAre(link, back));
}

TEST(LinkVerifier, ReadsAPairFromItsNewPrimaryBeforeTheRejoin) {
    with_pair([](PairOperator& at) -> Task<void> {
        const auto is_idle = [&at](std::string name) -> Task<bool> {
            Link link = PairOperator::link(name);
            link.pair = "pair";
            co_return co_await is_idle_link(at.pool, link, at.b.soon());
        };
        EXPECT_FALSE(co_await is_idle("link"));
        EXPECT_TRUE(co_await is_idle("back"));
        (void)co_await at.fail_over("link");
        EXPECT_TRUE(co_await is_idle("link"));
        EXPECT_FALSE(co_await is_idle("back"));
    });
}

TEST(LinkVerifier, TimesOutOnlyWithoutProgress) {
    with_pair([](PairOperator& at) -> Task<void> {
        co_await at.b.create("source", "wide", 60);
        for (std::int32_t i = 0; i < 60; ++i)
            EXPECT_TRUE(co_await at.b.produce("source", {"wide", PartitionId(i)}, "a", 1));
        co_await at.b.sleep(10s);
        runtime::World& world = at.pool.world();
        ProgressSink unseen;
        const std::vector<const Link*> links{&PairOperator::link("link")};
        Instant began = world.now();
        EXPECT_TRUE(co_await verify_links(at.pool, links, unseen, at.b.soon()));
        const Duration timeout = (world.now() - began) / 3;
        began = world.now();
        const auto verdicts = co_await verify_links(at.pool, links, unseen, began + timeout);
        EXPECT_EQ(verdicts ? verdicts->front().compared() : 0, 62);
        EXPECT_GT(world.now() - began, timeout);
    });
}

TEST(Switchover, IsPossibleAfterATopicWasRecreatedWithFewerPartitions) {
    with_pair([](PairOperator& at) -> Task<void> {
        co_await at.grow_log("source", 2);
        co_await at.b.sleep(5s);
        co_await at.delete_topic("source", "log");
        co_await at.add_topic("source", "log", "b");
        co_await at.delete_topic("target", "log");
        co_await at.b.sleep(30s);
        EXPECT_EQ(at.b.status().partitions.size(), 1U);
        co_await at.switch_over("link");
        co_await at.expect_everywhere(kLog0, {"b0", "b1"});
    });
}

TEST(Failover, KeepsASettingThatIsChangedRightAfterIt) {
    // The mirror compares settings every few seconds, and hears of the failover up to 1 s late.
    for (Duration delay = 0ms; delay < 10s; delay += 700ms) {
        with_pair([delay](PairOperator& at) -> Task<void> {
            co_await at.b.sleep(delay);
            co_await mirror::testing::fail_over(at.b);
            client::Admin target(at.b.cluster("target"));
            const client::ConfigResource log{.name = "log"};
            const std::vector<client::ConfigChange> changes{
                {.key = "retention.ms", .value = "9000000"}
            };
            EXPECT_TRUE(co_await target.alter_configs(log, changes, at.b.soon()));
            co_await at.b.sleep(3s);
            auto settings = co_await target.describe_configs(log, at.b.soon());
            EXPECT_EQ(settings.value()["retention.ms"].value, "9000000") << to_ms(delay);
        });
    }
}

TEST(Failover, CountsATransactionWhoseCommitWasNotReplicated) {
    with_pair([](PairOperator& at) -> Task<void> {
        client::TransactionalProducer producer(at.b.cluster("source"), "me", 60s);
        EXPECT_TRUE(co_await producer.begin_anew(at.b.soon()));
        kafka::RecordBatchBuilder builder({});
        for (int i = 0; i < 3; ++i)
            (void)builder.add(kafka::text_record(std::nullopt, "t", at.pool.world().wall()));
        std::vector<client::TransactionalProducer::Batches> parts;
        parts.push_back({kLog0, {std::move(builder).build()->bytes()}});
        EXPECT_TRUE(co_await producer.write(std::move(parts), at.b.soon()));
        co_await at.interrupt_replication();
        EXPECT_TRUE(co_await producer.commit(at.b.soon()));
        EXPECT_EQ(co_await at.fail_over("link"), 3) << "their marker is no record";
        ProgressSink unseen;
        const std::vector<const Link*> links{&PairOperator::link("link")};
        const auto verdicts = co_await verify_links(at.pool, links, unseen, at.b.soon());
        EXPECT_THAT(
            link_verdicts_text(verdicts.value()),
            HasSubstr("offset 5: a transaction is committed only at the source")
        );
    });
}

TEST(Rehearsal, LeavesAHealthyLinkIfOnlyTheStandbyDeletesTheProbeTopic) {
    with_pair([](PairOperator& at) -> Task<void> {
        co_await at.add_topic("source", "drill.1", "probe");
        co_await at.b.sleep(3s);
        const DrillClusters clusters{at.b.cluster("source"), at.b.cluster("target"), [] {
                                         return false;
                                     }};
        EXPECT_TRUE(co_await move_probes(clusters, "link", "drill.1", at.b.soon()));
        co_await at.delete_topic("target", "drill.1");
        co_await at.b.sleep(15s);
        const auto status = co_await link_state(at.pool, PairOperator::link("link"), at.b.soon());
        EXPECT_TRUE(status && status->binds("drill.1") && status->drilled.empty());
        co_await at.switch_over("link");
    });
}

TEST(Failover, IsPossibleAfterARehearsalAndASwitchover) {
    with_pair([](PairOperator& at) -> Task<void> {
        co_await at.add_topic("source", "drill.1", "probe");
        co_await at.b.sleep(3s);
        const DrillClusters clusters{at.b.cluster("source"), at.b.cluster("target"), [] {
                                         return false;
                                     }};
        EXPECT_TRUE(co_await move_probes(clusters, "link", "drill.1", at.b.soon()));
        co_await at.delete_topic("source", "drill.1");
        co_await at.b.sleep(15s);
        EXPECT_FALSE(co_await at.has_topic("source", "drill.1"));
        co_await at.delete_topic("target", "drill.1");
        co_await at.b.sleep(15s);
        co_await at.switch_over("link");
        const auto plan = co_await plan_failover(
            at.pool, PairOperator::link("back"), {.force = true}, at.b.soon()
        );
        EXPECT_TRUE(plan && !plan->abandon);
        EXPECT_EQ(co_await at.fail_over("back"), 0);
        EXPECT_TRUE(co_await at.b.produce("source", kLog0, "b", 1));
    });
}

}  // namespace
}  // namespace sealane::topology
