// A primary and its standby with a link in each direction: only the primary's changes count.
#include "common/client/access_rights.hpp"
#include "common/client/topic_settings.hpp"
#include "tests/unit/mirror/app/pair_steps.hpp"

namespace sealane::mirror {
namespace {

using identity::AclEntry;
using runtime::Task;
using testing::add_way_back;
using testing::becomes_fenced;
using testing::fail_over;
using testing::LinkBench;
using testing::rejoin;
using testing::switch_to;

// Longer than every round of a mirror.
constexpr Duration kAllRounds = 25s;
const TopicPartition kLate0{"late", PartitionId(0)};

Task<void> replicate_log(LinkBench& b) {
    co_await b.sleep(1s);
    co_await b.create("source", "log", 1);
    EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 5));
    EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
}

Task<Status> try_to_create(LinkBench& b, std::string cluster, std::string topic) {
    client::Admin admin(b.cluster(cluster));
    co_return co_await admin.create_topic({std::move(topic), 1, 1, {}}, b.soon());
}

Verdict verdict_of_reverse_link(LinkBench& b) {
    for (const LinkStatus& link : b.running().status().links)
        if (link.link == "back" && link.role == "producer") return link.verdict;
    return Verdict::kStarting;
}

TEST(OnePrimary, ADeletedTopicDoesNotComeBack) {
    LinkBench bench(LinkKind::kReplica);
    add_way_back(bench);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await replicate_log(b);
        client::Admin primary(b.cluster("source"));
        EXPECT_TRUE(co_await primary.delete_topic("log", b.soon()));
        co_await b.sleep(kAllRounds);
        EXPECT_EQ((co_await b.read("target", kLog0)).size(), 5U) << "the standby keeps its copy";
        EXPECT_TRUE(co_await try_to_create(b, "source", "log"));
        EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 1));
        EXPECT_EQ(verdict_of_reverse_link(b), Verdict::kOk);
    });
}

TEST(OnePrimary, OnlyThePrimaryCreatesTopics) {
    LinkBench bench(LinkKind::kReplica);
    add_way_back(bench);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await replicate_log(b);
        const Status refused = co_await try_to_create(b, "target", "late");
        EXPECT_TRUE(!refused && refused.error().code() == ErrorCode::kPolicyViolation);
        co_await switch_to(b, "target");
        EXPECT_FALSE(co_await try_to_create(b, "source", "late"));
        EXPECT_TRUE(co_await try_to_create(b, "target", "late"));
        EXPECT_TRUE(co_await b.produce("target", kLate0, "a", 2));
        co_await rejoin(b, "source", Offset(5));
        EXPECT_TRUE(co_await b.target_equals_source(kLate0, kLate0));
        co_await switch_to(b, "source");
        EXPECT_FALSE(co_await try_to_create(b, "target", "later"));
        EXPECT_TRUE(co_await try_to_create(b, "source", "later"));
    });
}

TEST(OnePrimary, ATopicThatTheStandbyNeverHeardOfIsFencedToo) {
    LinkBench bench(LinkKind::kReplica);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await replicate_log(b);
        b.crash_soon(b.mirror(), 0s, 10s);
        co_await b.sleep(1s);
        co_await b.create("source", "late", 1);
        EXPECT_TRUE(co_await b.produce("source", kLate0, "a", 3));
        co_await fail_over(b);
        EXPECT_TRUE(co_await becomes_fenced(b));
        EXPECT_FALSE(co_await b.produce("source", kLate0, "b", 1));
    });
}

TEST(OnePrimary, ASwitchoverTakesLastMinuteTopicsAndSettingsAlong) {
    LinkBench bench(LinkKind::kReplica);
    bench.mirror_config().topic_interval = 20s;
    add_way_back(bench);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await replicate_log(b);
        co_await b.create("source", "late", 1);
        EXPECT_TRUE(co_await b.produce("source", kLate0, "a", 3));
        client::Admin primary(b.cluster("source"));
        client::ConfigResource log;
        log.name = "log";
        const client::ConfigChange change{
            "retention.ms", client::ConfigChange::Operation::kSet, "-1"
        };
        EXPECT_TRUE(co_await primary.alter_configs(log, {change}, b.soon()));
        co_await switch_to(b, "target");
        EXPECT_EQ((co_await b.read("target", kLate0)).size(), 3U);
        EXPECT_TRUE(co_await b.produce("target", kLate0, "b", 1));
        auto settings = co_await client::read_topic_settings(
            b.cluster("target"), {"log"}, {"retention.ms"}, b.soon()
        );
        EXPECT_TRUE(settings && (*settings)["log"]["retention.ms"].value == "-1");
    });
}

AclEntry may_do_all(std::string principal) {
    return {
        identity::ResourceType::kTopic,
        "log",
        identity::PatternType::kLiteral,
        std::move(principal),
        "*",
        identity::AclOperation::kAll,
        identity::AclPermission::kAllow
    };
}

Task<bool> has_acl(LinkBench& b, std::string cluster, AclEntry entry) {
    const auto there =
        co_await client::read_acls(b.cluster(cluster), identity::ResourceType::kTopic, b.soon());
    EXPECT_TRUE(there);
    co_return there && there->contains(entry);
}

TEST(OnePrimary, ARevokedAclStaysRevoked) {
    LinkBench bench(LinkKind::kReplica);
    for (HalfConfig& half : bench.mirror_config().halves) half.acls = true;
    bench.secure_with("admin", "User:CN=admin");
    add_way_back(bench);
    bench.run([](LinkBench& b) -> Task<void> {
        const AclEntry alice = may_do_all("User:alice");
        const AclEntry bob = may_do_all("User:bob");
        co_await replicate_log(b);
        EXPECT_TRUE(co_await client::add_acls(b.cluster("source"), {alice, bob}, b.soon()));
        co_await b.sleep(kAllRounds);
        EXPECT_TRUE(co_await has_acl(b, "target", alice));
        b.crash_soon(b.mirror(), 0s, 5s);
        co_await b.sleep(1s);
        EXPECT_TRUE(co_await client::remove_acls(b.cluster("source"), {alice}, b.soon()));
        co_await b.sleep(kAllRounds);
        EXPECT_FALSE(co_await has_acl(b, "source", alice));
        EXPECT_FALSE(co_await has_acl(b, "target", alice));
        EXPECT_TRUE(co_await client::remove_acls(b.cluster("source"), {bob}, b.soon()));
        co_await switch_to(b, "target");
        EXPECT_FALSE(co_await has_acl(b, "target", bob)) << "revoked just before the switchover";
    });
}

Task<void> commit_as_consumer(LinkBench& b, std::string cluster, std::int64_t offset) {
    const client::CommittedOffset committed{Offset(offset), LeaderEpoch(0), ""};
    EXPECT_TRUE(
        co_await client::commit_offsets(b.cluster(cluster), "g", {{kLog0, committed}}, {}, b.soon())
    );
}

Task<Offset> committed_at(LinkBench& b, std::string cluster) {
    const auto all =
        co_await client::fetch_committed(b.cluster(cluster), "g", std::nullopt, b.soon());
    co_return all && all->contains(kLog0) ? all->at(kLog0).offset : kNoOffset;
}

TEST(OnePrimary, AGroupResetAtTheNewPrimaryReachesTheOldOne) {
    LinkBench bench(LinkKind::kReplica);
    add_way_back(bench);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await replicate_log(b);
        co_await commit_as_consumer(b, "source", 4);
        co_await switch_to(b, "target");
        co_await commit_as_consumer(b, "target", 1);
        co_await rejoin(b, "source", Offset(5));
        co_await b.sleep(kAllRounds);
        EXPECT_EQ(co_await committed_at(b, "source"), Offset(1));
    });
}

// The group has consumed records that were never replicated. After the failover, other records have
// those offsets. The mirror learns of the failover a moment later, so each phase of its round is
// tried.
TEST(OnePrimary, AGroupIsNotMovedOverTheRecordsOfTheNewPrimary) {
    for (Duration phase = 0s; phase < 1s; phase += 200ms) {
        LinkBench bench(LinkKind::kReplica);
        bench.run([phase](LinkBench& b) -> Task<void> {
            co_await replicate_log(b);
            co_await commit_as_consumer(b, "source", 8);
            co_await b.sleep(kAllRounds + phase);
            EXPECT_EQ(co_await committed_at(b, "target"), Offset(5));
            co_await fail_over(b);
            EXPECT_TRUE(co_await b.produce("target", kLog0, "b", 5));
            co_await b.sleep(kAllRounds);
            EXPECT_EQ(co_await committed_at(b, "target"), Offset(5));
        });
    }
}

TEST(OnePrimary, OffsetsOfADeletedTopicDoNotReachItsSuccessor) {
    LinkBench bench(LinkKind::kReplica);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await replicate_log(b);
        co_await commit_as_consumer(b, "source", 4);
        co_await b.sleep(kAllRounds);
        EXPECT_EQ(co_await committed_at(b, "target"), Offset(4));
        for (const char* cluster : {"source", "target"}) {
            client::Admin admin(b.cluster(cluster));
            EXPECT_TRUE(co_await admin.delete_topic("log", b.soon()));
        }
        co_await replicate_log(b);
        co_await b.sleep(kAllRounds);
        EXPECT_EQ(co_await committed_at(b, "target"), kNoOffset);
    });
}

TEST(OnePrimary, ATransactionWithoutRecordsLeavesNoMarkerBehindTheSwitchover) {
    LinkBench bench(LinkKind::kReplica);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await replicate_log(b);
        co_await testing::forget_transaction(b, 60'000);
        co_await switch_to(b, "target");
        co_await b.sleep(70s);
        const auto end = co_await client::list_offset(
            b.cluster("source"), kLog0, client::StartAt::latest(), b.soon()
        );
        EXPECT_TRUE(end && end->offset == Offset(5));
    });
}

}  // namespace
}  // namespace sealane::mirror
