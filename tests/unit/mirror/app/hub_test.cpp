// An aggregate topic that several sources fill: no source deletes its records, and no group skips
// them. The topics "a" and "b" of one cluster stand for two sites, each with a link into "log".
#include "common/client/topic_settings.hpp"
#include "tests/unit/mirror/app/link_bench.hpp"

#include <gmock/gmock.h>

namespace sealane::mirror::hub {
namespace {

using runtime::Task;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::IsSupersetOf;
using testing::LinkBench;
using testing::Target;
using Settings = std::map<std::string, std::string>;

constexpr Duration kSettled = 15s;

class Hub : public ::testing::TestWithParam<Target> {
 protected:
    void run(const config::TopicPolicy& policy, std::function<Task<void>(LinkBench&)> script) {
        std::vector<HalfConfig>& halves = bench_.mirror_config().halves;
        halves[1].topic_policy = policy;
        halves[1].renames = {{"*", "log"}};
        for (std::size_t i = 0; i < 2; ++i) {
            halves[i].topics_include = {"a*"};
            HalfConfig other = halves[i];
            other.link = "other";
            other.socket.unix_path = "/run/other.sock";
            other.topics_include = {"b"};
            halves.push_back(std::move(other));
        }
        bench_.mirror().crash();
        bench_.mirror().start();
        bench_.run(std::move(script));
    }
    LinkBench bench_{LinkKind::kAggregate, OnGap::kStop, 1, GetParam()};
};

// The values are "<tag>0", "<tag>1", and so on. They are also the keys.
Task<void> write(LinkBench& b, std::string topic, std::string tag, int count) {
    client::Producer producer(b.cluster("source"), {});
    for (int i = 0; i < count; ++i) {
        const std::string text = tag + std::to_string(i);
        const WallTime now = b.cluster("source").world().wall();
        EXPECT_TRUE(co_await producer.send(
            topic, PartitionId(0), kafka::text_record(text, text, now), b.soon()
        ));
    }
    co_await producer.stop();
    co_await b.sleep(kSettled);
}

Task<void> open_site(LinkBench& b, std::string topic, Settings settings = {}) {
    co_await b.create("source", topic, 1, std::move(settings));
    co_await write(b, topic, topic, 2);
}

// An empty value resets the setting.
Task<void> alter(LinkBench& b, std::string topic, Settings settings) {
    std::vector<client::ConfigChange> changes;
    for (const auto& [key, value] : settings) {
        changes.push_back({.key = key, .value = value});
        if (value.empty()) changes.back() = {key, client::ConfigChange::Operation::kDelete, {}};
    }
    client::Admin admin(b.cluster("source"));
    EXPECT_TRUE(co_await admin.alter_configs(
        {client::ConfigResource::Type::kTopic, topic}, changes, b.soon()
    ));
    co_await b.sleep(kSettled);
}

Task<void> expect_at_hub(LinkBench& b, Settings expected) {
    std::vector<std::string> keys;
    for (const auto& [key, value] : expected) keys.push_back(key);
    const auto read =
        co_await client::read_topic_settings(b.cluster("target"), {"log"}, keys, b.soon());
    Settings found;
    for (const auto& [key, setting] : read.value().at("log")) found[key] = setting.value;
    EXPECT_THAT(found, IsSupersetOf(expected));
}

void expect_links_ok(LinkBench& b) {
    for (const LinkStatus& link : b.running().status().links)
        EXPECT_EQ(link.verdict, Verdict::kOk) << link.link << ": " << link.cause;
}

Task<void> restart(LinkBench& b) {
    b.crash_soon(b.mirror(), 0ms, 100ms);
    co_await b.sleep(kSettled);
}

TEST_P(Hub, AChangeThatWouldDeleteRecordsIsAWarning) {
    run({}, [](LinkBench& b) -> Task<void> {
        co_await open_site(
            b, "a", {{"retention.ms", "900000000"}, {"min.compaction.lag.ms", "5000"}}
        );
        co_await alter(
            b,
            "a",
            {{"retention.ms", ""},
             {"min.compaction.lag.ms", ""},
             {"retention.bytes", "1000"},
             {"cleanup.policy", "compact"},
             {"delete.retention.ms", "1"},
             {"segment.ms", "7000000"}}
        );
        for (int i = 0; i < 2; ++i) {
            co_await expect_at_hub(
                b,
                {{"retention.ms", "900000000"},
                 {"min.compaction.lag.ms", "5000"},
                 {"retention.bytes", "-1"},
                 {"cleanup.policy", "delete"},
                 {"delete.retention.ms", "86400000"},
                 {"segment.ms", "7000000"}}
            );
            EXPECT_EQ(b.status().verdict, Verdict::kOk) << b.status().cause;
            EXPECT_THAT(b.status().warnings, ElementsAre(HasSubstr("retention.ms to 604800000")));
            co_await restart(b);
        }
        co_await alter(
            b,
            "a",
            {{"retention.ms", "-1"},
             {"min.compaction.lag.ms", "5000"},
             {"retention.bytes", ""},
             {"cleanup.policy", ""},
             {"delete.retention.ms", ""}}
        );
        co_await expect_at_hub(b, {{"retention.ms", "-1"}});
        EXPECT_THAT(b.status().warnings, IsEmpty());
    });
}

TEST_P(Hub, RetentionFollowsOnRequestUntilASecondSourceJoins) {
    run({.follow_retention = true}, [](LinkBench& b) -> Task<void> {
        co_await open_site(b, "a");
        co_await alter(b, "a", {{"retention.ms", "7000000"}});
        co_await expect_at_hub(b, {{"retention.ms", "7000000"}});
        co_await open_site(b, "b", {{"retention.ms", "7000000"}});
        co_await alter(b, "a", {{"retention.ms", "3000"}, {"max.message.bytes", "2000"}});
        co_await expect_at_hub(b, {{"retention.ms", "7000000"}, {"max.message.bytes", "1048588"}});
        expect_links_ok(b);
    });
}

TEST_P(Hub, TheFirstSourcesLimitsDoNotApplyToLaterSources) {
    run({}, [](LinkBench& b) -> Task<void> {
        co_await open_site(b, "a", {{"retention.ms", "7000000"}, {"retention.bytes", "9000000"}});
        co_await alter(b, "a", {{"retention.ms", "6000000"}});
        co_await open_site(b, "b", {{"retention.bytes", "9000000"}});
        co_await expect_at_hub(b, {{"retention.ms", "604800000"}, {"retention.bytes", "-1"}});
        co_await restart(b);
        co_await open_site(b, "a2", {{"retention.ms", "900000000"}});
        co_await expect_at_hub(b, {{"retention.ms", "900000000"}, {"retention.bytes", "-1"}});
        EXPECT_EQ((co_await b.read("target", kLog0)).size(), 6U);
        expect_links_ok(b);
    });
}

TEST_P(Hub, AnOperatorsSizeLimitStaysAlthoughItEqualsTheSources) {
    run({}, [](LinkBench& b) -> Task<void> {
        const Settings limit{{"retention.bytes", "9000000"}};
        co_await b.create("target", "log", 1, limit);
        co_await open_site(b, "a", limit);
        co_await restart(b);
        co_await open_site(b, "b", limit);
        co_await open_site(b, "a2", limit);
        co_await expect_at_hub(b, limit);
        expect_links_ok(b);
    });
}

TEST_P(Hub, CompactedAndUncompactedSourcesBothKeepTheirRecords) {
    run({}, [](LinkBench& b) -> Task<void> {
        co_await b.create("target", "log", 1);
        co_await open_site(b, "a", {{"cleanup.policy", "compact"}});
        co_await expect_at_hub(b, {{"cleanup.policy", "compact"}});
        co_await open_site(b, "b");
        co_await restart(b);
        co_await expect_at_hub(b, {{"cleanup.policy", "delete"}, {"retention.ms", "-1"}});
        EXPECT_EQ((co_await b.read("target", kLog0)).size(), 4U);
        expect_links_ok(b);
    });
}

TEST_P(Hub, AnOperatorsShorterRetentionStopsASourceThatJoins) {
    run({}, [](LinkBench& b) -> Task<void> {
        co_await b.create("target", "log", 1, {{"retention.ms", "8000000"}});
        co_await open_site(b, "b", {{"retention.ms", "7000000"}});
        co_await open_site(b, "a");
        co_await expect_at_hub(b, {{"retention.ms", "8000000"}});
        EXPECT_THAT(co_await b.read("target", kLog0), ElementsAre("b0", "b1"));
        EXPECT_THAT(b.status().cause, HasSubstr("would delete records early"));
    });
}

TEST_P(Hub, DeclaredSettingsWinInBothDirections) {
    config::TopicPolicy policy{.follow_retention = true};
    policy.declared["log"]["retention.ms"] = "8000000";
    run(policy, [](LinkBench& b) -> Task<void> {
        co_await open_site(b, "a", {{"retention.bytes", "1000"}, {"cleanup.policy", "compact"}});
        for (const std::string value : {"3000", "-1", ""}) {
            co_await alter(b, "a", {{"retention.ms", value}});
            co_await expect_at_hub(
                b,
                {{"retention.ms", "8000000"},
                 {"retention.bytes", "-1"},
                 {"cleanup.policy", "delete"}}
            );
            EXPECT_EQ(b.status().verdict, Verdict::kOk) << b.status().cause;
        }
    });
}

Task<void> commit(LinkBench& b, std::string site, std::string topic, std::int64_t offset) {
    const client::CommittedOffset committed{Offset(offset), kNoLeaderEpoch, ""};
    EXPECT_TRUE(co_await client::commit_offsets(
        b.cluster(site), "g", {{{topic, PartitionId(0)}, committed}}, {}, b.soon()
    ));
    co_await b.sleep(kSettled);
}

Task<Offset> hub_offset(LinkBench& b) {
    const auto all =
        co_await client::fetch_committed(b.cluster("target"), "g", std::nullopt, b.soon());
    co_return all.value().at(kLog0).offset;
}

Task<std::string> next_at_hub(LinkBench& b) {
    const Offset offset = co_await hub_offset(b);
    client::Consumer consumer(b.cluster("target"), {});
    consumer.assign(kLog0, client::StartAt::at(offset));
    std::string value;
    for (int i = 0; i < 5 && value.empty(); ++i) {
        const auto records = co_await consumer.poll(b.cluster("target").world().now() + 1s);
        if (!records.value().empty()) value = records->front().record.value->text();
    }
    co_await consumer.stop();
    co_return value;
}

Task<Offset> hub_end(LinkBench& b) {
    const auto end = co_await client::list_offset(
        b.cluster("target"), kLog0, client::StartAt::latest(), b.soon()
    );
    co_return end.value().offset;
}

TEST_P(Hub, AnOffsetInARecreatedTopicDoesNotPassTheOldTopicsRecords) {
    run({}, [](LinkBench& b) -> Task<void> {
        co_await open_site(b, "a");
        co_await write(b, "a", "unread", 8);
        co_await commit(b, "source", "a", 2);
        client::Admin admin(b.cluster("source"));
        EXPECT_TRUE(co_await admin.delete_topic("a", b.soon()));
        co_await b.create("source", "a", 1);
        co_await write(b, "a", "new", 9);
        co_await commit(b, "source", "a", 9);
        EXPECT_EQ(co_await next_at_hub(b), "unread0");
    });
}

TEST_P(Hub, AGroupStaysBeforeAnotherSourcesRecordsAndTheStatusSaysSo) {
    run({}, [](LinkBench& b) -> Task<void> {
        co_await open_site(b, "a");
        co_await open_site(b, "b");
        co_await commit(b, "source", "a", 2);
        EXPECT_THAT(b.status().warnings, IsEmpty());
        co_await write(b, "a", "late", 3);
        co_await commit(b, "source", "a", 5);
        EXPECT_EQ(co_await next_at_hub(b), "b0");
        EXPECT_THAT(
            b.status().warnings,
            ElementsAre(
                HasSubstr("group g are held back at target, so it would read at most 3 records")
            )
        );

        // The group consumes at the hub, and both sources keep committing.
        const Offset end = co_await hub_end(b);
        co_await commit(b, "target", "log", end.value);
        EXPECT_THAT(b.status().warnings, IsEmpty());
        co_await write(b, "b", "unread", 1);
        co_await write(b, "a", "last", 1);
        co_await commit(b, "source", "a", 6);
        co_await commit(b, "source", "b", 1);
        co_await restart(b);
        EXPECT_EQ(co_await next_at_hub(b), "unread0");
    });
}

TEST_P(Hub, AnOffsetThatAnOlderMirrorMovedPastAnotherSourceGoesBack) {
    run({}, [](LinkBench& b) -> Task<void> {
        co_await open_site(b, "b");
        co_await open_site(b, "a");
        co_await write(b, "b", "late", 1);
        const client::CommittedOffset old{
            co_await hub_end(b), kNoLeaderEpoch, "sealane-link other 3"
        };
        EXPECT_TRUE(
            co_await client::commit_offsets(b.cluster("target"), "g", {{kLog0, old}}, {}, b.soon())
        );
        co_await commit(b, "source", "b", 3);
        EXPECT_EQ(co_await next_at_hub(b), "a0");

        // What the group has read at the hub stays read, also below a commit of the link.
        co_await commit(b, "target", "log", old.offset.value);
        co_await write(b, "b", "next", 2);
        co_await commit(b, "source", "b", 4);
        const Offset advanced = co_await hub_offset(b);
        EXPECT_GE(advanced, old.offset);
        co_await restart(b);
        EXPECT_EQ(co_await hub_offset(b), advanced);
    });
}

TEST_P(Hub, RecordsBeforeTheLinksFirstOneAreNotSkipped) {
    run({}, [](LinkBench& b) -> Task<void> {
        co_await open_site(b, "b");
        co_await b.create("source", "a", 1);
        co_await commit(b, "source", "a", 0);
        EXPECT_EQ(co_await next_at_hub(b), "b0");
        co_await write(b, "a", "a", 2);
        co_await commit(b, "source", "a", 1);
        EXPECT_EQ(co_await next_at_hub(b), "b0");
        EXPECT_THAT(b.status().warnings, Contains(HasSubstr("at most 1 record")));

        // The offset that is held back never precedes the log's start.
        co_await write(b, "b", "expired", 1);
        co_await write(b, "a", "expired", 1);
        const Offset end = co_await hub_end(b);
        co_await write(b, "b", "kept", 1);
        client::Admin admin(b.cluster("target"));
        EXPECT_TRUE(co_await admin.delete_records(kLog0, end, b.soon()));
        co_await commit(b, "source", "a", 3);
        EXPECT_EQ(co_await next_at_hub(b), "kept0");
    });
}

TEST_P(Hub, TwoLinksThatReplicateOneGroupComeToRest) {
    run({}, [](LinkBench& b) -> Task<void> {
        co_await open_site(b, "a");
        co_await open_site(b, "b");
        co_await commit(b, "source", "b", 1);
        co_await commit(b, "source", "a", 1);
        EXPECT_EQ(co_await next_at_hub(b), "a1");
        co_await commit(b, "source", "a", 2);
        const std::int64_t written = b.status().groups.at(0).offsets;
        co_await b.sleep(kSettled);
        EXPECT_EQ(b.status().groups.at(0).offsets, written);
        EXPECT_EQ(co_await next_at_hub(b), "b1");
    });
}

TEST_P(Hub, AProducerThatWritesDuringTheLinksTransactionIsNotSkipped) {
    // The local record arrives at another moment of the link's append in each partition.
    run({}, [](LinkBench& b) -> Task<void> {
        constexpr int kMoments = 30;
        co_await b.create("source", "a", kMoments);
        co_await b.sleep(kSettled);
        client::Producer local(b.cluster("target"), {.linger = 0ms});
        std::map<TopicPartition, client::CommittedOffset> read;
        std::map<TopicPartition, Offset> unread;
        for (int i = 0; i < kMoments; ++i) {
            const TopicPartition source{"a", PartitionId(i)};
            EXPECT_TRUE(co_await b.produce("source", source, "first", 1));
            co_await b.sleep(i * 1ms);
            const auto sent = co_await local.send(
                "log",
                source.partition,
                kafka::text_record(std::nullopt, "local", WallTime{1}),
                b.soon()
            );
            unread[{"log", source.partition}] = sent.value().offset;
            co_await b.sleep(1s);
            EXPECT_TRUE(co_await b.produce("source", source, "second", 1));
            co_await b.sleep(1s);
            read[source].offset = Offset(2);
        }
        co_await local.stop();
        EXPECT_TRUE(co_await client::commit_offsets(b.cluster("source"), "g", read, {}, b.soon()));
        co_await b.sleep(kSettled);
        const auto all =
            co_await client::fetch_committed(b.cluster("target"), "g", std::nullopt, b.soon());
        for (const auto& [partition, offset] : unread)
            EXPECT_LE(all.value().at(partition).offset, offset) << partition.to_string();
    });
}

TEST_P(Hub, AMirrorOfAnotherClusterIsNoStandbyAndKeepsNoSeat) {
    const runtime::Endpoint address{"spoke", 9092, ""};
    testing::SimProcess
        spoke(bench_.simulator(), bench_.network(), address.host, [&](testing::SimWorld& world) {
            broker::BrokerConfig config;
            config.node_id = BrokerId(1);
            config.log_dir = "/data";
            config.listeners = {{"plain", address, address, std::nullopt}};
            return std::make_unique<testing::Running<broker::Broker>>(world, config);
        });
    spoke.start();
    bench_.mirror_config().halves[1].standby = true;
    bench_.run([&address](LinkBench& b) -> Task<void> {
        co_await restart(b);
        runtime::Endpoint& bootstrap = b.mirror_config().clusters[0].bootstrap[0];
        const runtime::Endpoint first = std::exchange(bootstrap, address);
        b.crash_soon(b.second(), 0ms, 100ms);
        co_await b.sleep(kSettled);
        bootstrap = first;
        EXPECT_EQ(LinkBench::status_of(b.second()).verdict, Verdict::kBroken);
        EXPECT_THAT(LinkBench::status_of(b.second()).cause, HasSubstr("its own link name"));
        co_await open_site(b, "log");

        // The other spoke's mirror becomes the leader during this outage.
        b.crash_soon(b.mirror(), 0ms, 30s);
        co_await write(b, "log", "later", 1);
        co_await b.sleep(3 * kSettled);
        EXPECT_THAT(co_await b.read("target", kLog0), ElementsAre("log0", "log1", "later0"));
        EXPECT_EQ(b.status().verdict, Verdict::kOk) << b.status().cause;
        EXPECT_EQ(LinkBench::status_of(b.second()).verdict, Verdict::kBroken);
    });
}

INSTANTIATE_TEST_SUITE_P(Targets, Hub, ::testing::Values(Target::kSealane, Target::kForeign));

}  // namespace
}  // namespace sealane::mirror::hub
