// What goes wrong at the source, and what a restore brings back.

#include "common/client/access_rights.hpp"
#include "tests/unit/mirror/backup/backup_bench.hpp"

namespace sealane::mirror::testing {
namespace {

const backup::RestoreChoice kAsCopy{{"log"}, "{topic}.copy"};
const TopicPartition kCopy0{"log.copy", PartitionId(0)};

TEST(Restore, ADeletedTopicComesBackWithItsGroupAndSettings) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        client::Admin admin(b.cluster(kLive));
        co_await b.create(
            kLive, "log", 2, {{"segment.ms", "3600000"}, {"retention.ms", "86400000"}}
        );
        must(co_await b.produce(kLive, kLog0, "good", 20));
        must(co_await client::commit_offsets(
            b.cluster(kLive), "readers", {{kLog0, {Offset(7), {}, ""}}}, {}, b.soon()
        ));
        const auto good = co_await b.records(kLive, kLog0);
        const WallTime before = co_await b.backed_up();
        must(co_await b.produce(kLive, kLog0, "garbage", 5));
        co_await b.backed_up();
        EXPECT_THAT(
            error_text(co_await b.restore(kLive, before)),
            HasSubstr("log exists, and a restore overwrites nothing")
        );
        must(co_await admin.delete_topic("log", b.soon()));
        co_await b.backed_up();
        EXPECT_THAT(
            error_text(co_await b.plan(std::nullopt, {{"log"}})),
            HasSubstr("the last point with log: --time=")
        );
        EXPECT_THAT(
            error_text(co_await b.plan(WallTime{5})), HasSubstr("the oldest restore point is")
        );
        EXPECT_EQ((co_await b.verify()).events.back().change, "deleted");

        must(co_await b.restore(kLive, before));
        EXPECT_EQ(co_await b.records(kLive, kLog0), good);
        EXPECT_EQ((co_await b.committed(kLive, "readers", kLog0)).offset, Offset(7));
        auto settings = must(co_await admin.describe_configs({.name = "log"}, b.soon()));
        EXPECT_EQ(settings["segment.ms"].value, "3600000");
        EXPECT_EQ(settings["retention.ms"].value, "-1");
        EXPECT_TRUE(settings["max.message.bytes"].is_default);

        // It is an ordinary topic again, which producers write and the link backs up.
        must(co_await b.produce(kLive, kLog0, "new", 1));
        must(co_await b.restore(kSpare, co_await b.backed_up()));
        EXPECT_EQ((co_await b.records(kSpare, kLog0))[20], "new0");
        const auto left =
            must(co_await b.cluster(kLive).send_any(kafka::MirrorLinksRequest{}, b.soon()));
        for (const auto& link : left.links)
            EXPECT_FALSE(link.name.starts_with(backup::kRestoreLinkPrefix));
    });
}

TEST(Restore, ADeletedTopicThatAReplicaLinkOwnsNeedsAnotherName) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await b.create(kLive, "log", 1);
        const WallTime time = co_await b.backed_up();
        kafka::AlterMirrorLinkRequest request;
        request.link_name = "edge";
        request.source_cluster_id = "edge";
        must(co_await b.cluster(kSpare).send_any(request, b.soon()));
        request.operation = kafka::kLinkPinTopics;
        request.topics = {{"log", b.world().random_uuid(), "log"}};
        must(co_await b.cluster(kSpare).send_any(request, b.soon()));
        request.operation = kafka::kLinkPause;
        must(co_await b.cluster(kSpare).send_any(request, b.soon()));
        EXPECT_THAT(
            error_text(co_await b.restore(kSpare, time)),
            HasSubstr("the link edge still owns that name")
        );
        must(co_await b.restore(kSpare, time, kAsCopy));
    });
}

// The second mirror runs an aggregate link from the spare cluster, which is the edge here.
TEST(Restore, AnAggregateLinkContinuesWhereItsRestoredTargetEnds) {
    BackupBench b;
    const MirrorConfig backing_up = b.mirror_config();
    b.mirror_config() = LinkBench(LinkKind::kAggregate).mirror_config();
    for (HalfConfig& half : b.mirror_config().halves) half.link = "edge";
    b.second().start();
    b.simulator().run_for(1s);
    b.mirror_config() = backing_up;
    const auto alter = [&b](std::int8_t operation) -> Task<void> {
        kafka::AlterMirrorLinkRequest request;
        request.link_name = "edge";
        request.operation = operation;
        const auto response = must(co_await b.cluster(kLive).send_any(request, b.soon()));
        EXPECT_EQ(response.error_code, ErrorCode::kNone);
    };
    b.play([&]() -> Task<void> {
        co_await b.create(kSpare, "log", 1);
        must(co_await b.produce(kSpare, kLog0, "old", 5));
        co_await b.sleep(5s);
        const WallTime time = co_await b.backed_up();
        must(co_await b.produce(kSpare, kLog0, "later", 3));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        std::vector<std::string> all = co_await b.read(kSpare, kLog0);
        must(co_await client::Admin(b.cluster(kSpare)).delete_records(kLog0, Offset(4), b.soon()));
        EXPECT_THAT(error_text(co_await b.restore(kLive, time)), HasSubstr("link pause 'edge'"));
        co_await alter(kafka::kLinkPause);
        co_await b.sleep(2s);
        must(co_await client::Admin(b.cluster(kLive)).delete_topic("log", b.soon()));

        // A link that is resumed too early must not write to the incomplete topic.
        const auto archive = b.archive();
        const auto interrupt = [](std::int64_t) -> Status { return fail(Error::stopped()); };
        const auto plan = must(co_await b.plan(time));
        EXPECT_EQ(
            error_text(co_await backup::run_restore(*archive, b.cluster(kLive), plan, interrupt)),
            Error::stopped().to_string()
        );
        co_await alter(kafka::kLinkResume);
        co_await b.sleep(5s);
        EXPECT_THAT(co_await b.read(kLive, kLog0), ::testing::IsEmpty());

        must(co_await b.restore(kLive, time));
        must(co_await b.produce(kSpare, kLog0, "new", 1));
        all.emplace_back("new0");
        co_await b.sleep(15s);
        EXPECT_EQ(co_await b.read(kLive, kLog0), all);
        EXPECT_EQ(LinkBench::status_of(b.second()).verdict, Verdict::kOk);
    });
}

TEST(Restore, TheSlowerOfTwoIdenticalRestoresNamesTheOther) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await b.create(kLive, "log", 2);
        must(co_await b.produce(kLive, kLog0, "a", 20, 100'000));
        const WallTime time = co_await b.backed_up();
        int overtaken = 0;
        for (int delay_ms = 0; delay_ms < 200; delay_ms += 10) {
            const backup::RestoreChoice choice{{"log"}, concat("copy", delay_ms)};
            runtime::TaskGroup both(b.world());
            int completed = 0;
            for (const int wait_ms : {0, delay_ms})
                both.spawn([&, wait_ms]() -> Task<void> {
                    co_await b.sleep(std::chrono::milliseconds(wait_ms));
                    const Status done = co_await b.restore(kSpare, time, choice);
                    if (done) ++completed;
                    if (done || done.error().code() == ErrorCode::kTopicAlreadyExists) co_return;
                    EXPECT_THAT(error_text(done), HasSubstr("the same restore was quicker"));
                    ++overtaken;
                });
            co_await both.join();
            EXPECT_GT(completed, 0);
            EXPECT_EQ((co_await b.records(kSpare, {choice.rename, PartitionId(0)})).size(), 20U);
        }
        EXPECT_GT(overtaken, 0);
        EXPECT_THAT(
            must(co_await backup::unfinished_restores(b.cluster(kSpare), b.soon())),
            ::testing::IsEmpty()
        );
    });
}

TEST(Restore, ARunningProducerCanMoveToTheNewName) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await b.create(kLive, "log", 1);
        client::Producer producer(b.cluster(kLive), {.linger = 0ms});
        const auto send = [&](std::string topic, std::string text) -> Task<void> {
            const auto record = kafka::text_record(std::nullopt, text, b.world().wall());
            must(co_await producer.send(std::move(topic), PartitionId(0), record, b.soon()));
        };
        co_await send("log", "old");
        must(co_await b.restore(kLive, co_await b.backed_up(), {{"log"}, "copy"}));
        co_await send("copy", "new");
        co_await producer.stop();
        EXPECT_EQ(
            co_await b.records(kLive, {"copy", PartitionId(0)}),
            (BackupBench::Records{{0, "old"}, {1, "new"}})
        );
    });
}

TEST(Restore, AclsComeBackUnderTheNewName) {
    BackupBench b;
    b.secure_with("admin", "User:CN=admin");
    b.simulator().run_for(1s);
    b.mirror().crash();
    b.play([&]() -> Task<void> {
        identity::AclEntry acl{
            identity::ResourceType::kTopic,
            "log",
            identity::PatternType::kLiteral,
            "User:CN=eve",
            "*",
            identity::AclOperation::kRead,
            identity::AclPermission::kDeny
        };
        co_await b.create(kLive, "log", 1);
        must(co_await client::add_acls(b.cluster(kLive), {acl}, b.soon()));
        must(co_await b.restore(kSpare, co_await b.backed_up(), kAsCopy));
        acl.resource_name = "log.copy";
        EXPECT_EQ(
            must(co_await client::read_acls(
                b.cluster(kSpare), identity::ResourceType::kAny, b.soon()
            )),
            std::set{acl}
        );
    });
}

TEST(Restore, APointBeginsWhereTheLogDidAndLostRecordsAreInTheLedger) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        client::Admin admin(b.cluster(kLive));
        co_await b.create(kLive, "log", 2);
        must(co_await b.produce(kLive, kLog0, "a", 10));
        must(co_await b.produce(kLive, kLog1, "a", 3));
        const WallTime whole = co_await b.backed_up();
        co_await b.set_running(b.mirror(), false);
        must(co_await b.produce(kLive, kLog0, "b", 10));
        must(co_await admin.delete_records(kLog0, Offset(15), b.soon()));
        must(co_await admin.delete_records(kLog1, Offset(3), b.soon()));
        co_await b.set_running(b.mirror(), true);
        must(co_await b.restore(kSpare, co_await b.backed_up()));
        EXPECT_EQ(co_await b.records(kSpare, kLog0), co_await b.records(kLive, kLog0));
        EXPECT_EQ(co_await b.offset_at(kSpare, kLog0, client::StartAt::earliest()), Offset(15));
        EXPECT_EQ(co_await b.offset_at(kSpare, kLog1, client::StartAt::latest()), Offset(3));
        EXPECT_EQ(b.gaps().size(), 1U);
        for (const GapEntry& gap : b.gaps())
            EXPECT_EQ(std::pair(gap.from, gap.to), std::pair(Offset(10), Offset(15)));
        must(co_await b.restore(kSpare, whole, kAsCopy));
        EXPECT_EQ((co_await b.records(kSpare, kCopy0)).size(), 10U);
    });
}

TEST(Restore, TheFirstPointWaitsForTheFullCopy) {
    BackupBench b;
    b.network().bytes_per_second["mirror"] = 500'000;
    b.run([&](LinkBench&) -> Task<void> {
        co_await b.create(kLive, "log", 1);
        must(co_await b.produce(kLive, kLog0, "a", 20, 100'000));
        co_await b.set_running(b.mirror(), true);
        co_await b.expect_verdict(Verdict::kStarting, "records are left before the next point");
        co_await b.backed_up();
        must(co_await b.restore(kSpare, (co_await b.verify()).points.at(0)));
        EXPECT_EQ((co_await b.records(kSpare, kLog0)).size(), 20U);
    });
}

TEST(Restore, ACompactedTopicKeepsItsOffsets) {
    BackupBench b;
    b.run([&](LinkBench&) -> Task<void> {
        co_await b.create(
            kLive,
            "log",
            1,
            {{"cleanup.policy", "compact"},
             {"segment.ms", "1000"},
             {"min.cleanable.dirty.ratio", "0.01"}}
        );
        client::Producer producer(b.cluster(kLive), {.linger = 0ms});
        for (int i = 0; i < 40; ++i) {
            const auto record = kafka::text_record(
                i % 10 == 3 ? concat("once", i) : "often", concat("v", i), b.world().wall()
            );
            must(co_await producer.send("log", PartitionId(0), record, b.soon()));
            co_await b.sleep(300ms);
        }
        co_await producer.stop();
        co_await b.sleep(120s);
        const auto compacted = co_await b.records(kLive, kLog0);
        EXPECT_LT(compacted.size(), 20U);
        co_await b.set_running(b.mirror(), true);
        must(co_await b.restore(kSpare, co_await b.backed_up()));
        EXPECT_EQ(co_await b.records(kSpare, kLog0), compacted);
    });
}

// The source's disk loses records that the backup has, and other records take their offsets.
TEST(Restore, EachPointKeepsItsOwnHistoryOfATruncatedLog) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await b.create(kLive, "log", 1, {{"sealane.flush", "os"}});
        must(co_await b.produce(kLive, kLog0, "lost", 33, 2000));
        const auto first = co_await b.records(kLive, kLog0);
        const WallTime before = co_await b.backed_up();
        co_await b.set_running(b.mirror(), false);
        co_await b.set_running(b.broker(kLive), false);
        co_await b.set_running(b.broker(kLive), true);
        co_await b.sleep(5s);
        const Offset end = co_await b.offset_at(kLive, kLog0, client::StartAt::latest());
        EXPECT_LT(end, Offset(33));
        // The log then ends where the backup does, so only the leader epoch tells them apart.
        must(co_await b.produce(kLive, kLog0, "other", 33 - static_cast<int>(end.value)));
        co_await b.set_running(b.mirror(), true);
        must(co_await b.restore(kSpare, co_await b.backed_up()));
        EXPECT_EQ(co_await b.records(kSpare, kLog0), co_await b.records(kLive, kLog0));
        must(co_await b.restore(kSpare, before, kAsCopy));
        EXPECT_EQ(co_await b.records(kSpare, kCopy0), first);
    });
}

TEST(Restore, AnInterruptedRestoreRefusesProducersAndResumesOrAborts) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await b.create(kLive, "log", 1);
        must(co_await b.produce(kLive, kLog0, "a", 10));
        const WallTime time = co_await b.backed_up();
        const auto archive = b.archive();
        const auto interrupt = [](std::int64_t) -> Status { return fail(Error::stopped()); };
        const auto plan = must(co_await b.plan(time, kAsCopy));
        EXPECT_FALSE(co_await backup::run_restore(*archive, b.cluster(kLive), plan, interrupt));
        EXPECT_FALSE(co_await b.produce(kLive, kCopy0, "early", 1));
        EXPECT_THAT(
            error_text(co_await b.plan(co_await b.backed_up(), {{"log.copy"}})),
            HasSubstr("has no topic")
        );
        must(co_await backup::abort_restores(
            b.cluster(kLive), must(co_await backup::unfinished_restores(b.cluster(kLive), b.soon()))
        ));
        EXPECT_FALSE(
            must(co_await backup::check_restore_target(b.cluster(kLive), plan, b.soon())).is_resumed
        );

        EXPECT_FALSE(co_await backup::run_restore(*archive, b.cluster(kLive), plan, interrupt));
        EXPECT_TRUE(
            must(co_await backup::check_restore_target(b.cluster(kLive), plan, b.soon())).is_resumed
        );
        must(co_await b.restore(kLive, time, kAsCopy));
        EXPECT_EQ(co_await b.records(kLive, kCopy0), co_await b.records(kLive, kLog0));
    });
}

TEST(Restore, ARunThatResumesAfterThePromotionNamesGroupsWithOtherOffsets) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await b.create(kLive, "log", 1);
        must(co_await client::commit_offsets(
            b.cluster(kLive), "readers", {{kLog0, {Offset(0), {}, ""}}}, {}, b.soon()
        ));
        const auto plan = must(co_await b.plan(co_await b.backed_up()));
        const auto archive = b.archive();
        client::ClusterClient& spare = b.cluster(kSpare);
        const auto interrupt = [](std::int64_t) -> Status { return fail(Error::stopped()); };
        EXPECT_FALSE(co_await backup::run_restore(*archive, spare, plan, interrupt));
        kafka::AlterMirrorLinkRequest promotion;
        promotion.link_name = plan.link;
        promotion.operation = kafka::kLinkPromote;
        EXPECT_EQ(must(co_await spare.send_any(promotion, b.soon())).error_code, ErrorCode::kNone);
        EXPECT_THAT(
            must(co_await backup::run_restore(*archive, spare, plan, interrupt)),
            ::testing::ElementsAre(HasSubstr("group readers keeps other offsets"))
        );
    });
}

TEST(Restore, SurvivesCrashesOfTheTarget) {
    for (std::uint64_t seed = 1; seed <= 6; ++seed) {
        SCOPED_TRACE(seed);
        BackupBench b(seed);
        b.play([&]() -> Task<void> {
            co_await b.create(kLive, "log", 2);
            must(co_await b.produce(kLive, kLog0, "a", 30, 100'000));
            const WallTime time = co_await b.backed_up();
            b.crash_soon(b.broker(kSpare), std::chrono::milliseconds(20 + b.rng().below(100)), 2s);
            if (!co_await b.restore(kSpare, time)) must(co_await b.restore(kSpare, time));
            EXPECT_TRUE(co_await b.records(kSpare, kLog0) == co_await b.records(kLive, kLog0));
        });
    }
}

}  // namespace
}  // namespace sealane::mirror::testing
