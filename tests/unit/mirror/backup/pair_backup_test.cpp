// The backup of a pair follows its primary through switchovers, failovers and a split brain.

#include "common/backup/pair_backup.hpp"

#include "common/backup/restore.hpp"
#include "tests/unit/mirror/backup/backup_bench.hpp"
#include "tests/unit/topology/pair/listening_pair.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

// The bench's second mirror runs the two backup links, so that they outlive the pair's own mirror.
class BackedUpPair : public ListeningPair {
 public:
    BackedUpPair()
        : s3_(bench.simulator(), bench.network(), "s3", [this](simulation::SimWorld& world) {
              return std::make_unique<mirror::testing::SimulatedS3>(world, bucket);
          }) {
        const mirror::MirrorConfig of_pair = bench.mirror_config();
        bench.mirror_config().halves.clear();
        for (const std::size_t i : {0U, 1U}) {
            mirror::BackupConfig& link = bench.mirror_config().backups.emplace_back();
            link.cluster = i == 0 ? "source" : "target";
            link.link = link.cluster + "->vault";
            link.store = store_of(i);
            link.topics_include = {"orders*"};
            link.groups_include = {"billing"};
            link.schedule.interval = 1s;
            link.pair_links = {"link", "back"};
            link.is_first_of_pair = i == 0;
        }
        s3_.start();
        bench.second().start();
        bench.simulator().run_for(100ms);
        bench.mirror_config() = of_pair;
    }

    Task<WallTime> backed_up() {
        co_await bench.sleep(3s);
        co_return world().wall();
    }

    // Restores "orders" under another name, as it was at the primary of that time.
    Task<Texts> restore(std::string into, WallTime time, std::string as) {
        const std::array archives{open(0), open(1)};
        found = must(co_await backup::find_pair_point(
            {backup::NamedArchive{"source", archives[0].get()}, {"target", archives[1].get()}}, time
        ));
        const auto plan = must(backup::plan_restore(
            found.found, {.topics = {"orders"}, .rename = as, .replaces_topics = true}
        ));
        const auto keep_going = [](std::int64_t) { return Status{}; };
        const auto refused = must(co_await backup::run_restore(
            *archives.at(found.cluster), bench.cluster(into), plan, keep_going
        ));
        EXPECT_THAT(refused, ::testing::IsEmpty());
        co_return co_await read(into, {as, PartitionId(0)});
    }

    [[nodiscard]] std::unique_ptr<backup::Archive> open(std::size_t cluster) {
        return must(backup::Archive::open(world(), store_of(cluster), 10s));
    }

    mirror::testing::Bucket bucket;
    backup::PairPoint found;  // by the last restore

 private:
    static config::StoreAccess store_of(std::size_t cluster) {
        config::StoreAccess access{"s3://bucket"};
        access.endpoint = "http://s3";
        access.credentials = "aws_access_key_id = id\naws_secret_access_key = secret";
        return config::pair_cluster_store(access, cluster);
    }

    simulation::SimProcess s3_;
};

TEST(PairBackup, FollowsSwitchoversWithoutCopyingAgain) {
    BackedUpPair p;
    p.play([&](ListeningPair&) -> Task<void> {
        co_await p.write("source", kOrders, {"a"});
        must(co_await client::commit_offsets(
            *p.clients, "billing", {{kOrders, {Offset(1), {}, ""}}}, {}, p.soon()
        ));
        const WallTime first = co_await p.backed_up();
        const auto packs = p.bucket.keys("cluster-2/data/");
        EXPECT_FALSE(packs.empty());
        co_await p.switch_over("link");
        const WallTime switched = co_await p.backed_up();
        EXPECT_EQ(p.bucket.keys("cluster-2/data/"), packs);
        co_await p.write("target", kOrders, {"b"});
        const WallTime second = co_await p.backed_up();
        co_await p.switch_over("back");
        co_await p.write("source", kOrders, {"c"});
        const WallTime third = co_await p.backed_up();
        EXPECT_EQ(p.bucket.keys("cluster-1/data/").size(), 3U);

        EXPECT_EQ(co_await p.restore("target", first, "first"), Texts{"a"});
        EXPECT_EQ(co_await p.restore("target", second, "second"), (Texts{"a", "b"}));
        EXPECT_EQ(co_await p.restore("source", third, "third"), (Texts{"a", "b", "c"}));
        EXPECT_EQ(co_await p.restore("source", switched, "orders.old"), Texts{"a"});
        EXPECT_EQ(p.found.cluster, 1U);

        // The pair's applications find their offsets, and so do those of a cluster on its own.
        const TopicPartition old{"orders.old", PartitionId(0)};
        auto offsets =
            must(co_await client::fetch_committed(*p.clients, "billing", std::nullopt, p.soon()));
        EXPECT_EQ(offsets[old].offset, Offset(1));
        offsets = must(co_await client::fetch_committed(
            p.bench.cluster("target"), "billing", std::nullopt, p.soon()
        ));
        const TopicPartition alone{"second", PartitionId(0)};
        EXPECT_EQ(offsets[alone].offset, Offset(1));

        const auto at_standby = must(backup::plan_restore(p.found.found, {{}, "orders.new"}));
        const auto refused =
            co_await backup::check_restore_target(p.bench.cluster("target"), at_standby, p.soon());
        EXPECT_THAT(
            refused ? "" : refused.error().detail(), ::testing::HasSubstr("is the standby")
        );

        const auto archive = p.open(0);
        Texts changes;
        for (const auto& event : must(co_await backup::inspect_archive(*archive)).events)
            if (event.topic == "orders") changes.push_back(event.change);
        EXPECT_EQ(
            changes, (Texts{"created", "primary until this point", "primary after this point"})
        );
    });
}

TEST(PairBackup, TheLastPointOfADeletedTopicMayBeInTheOtherPart) {
    BackedUpPair p;
    p.play([&](ListeningPair&) -> Task<void> {
        co_await p.write("source", kOrders, {"a"});
        co_await p.backed_up();
        co_await p.switch_over("link");
        co_await p.write("target", kOrders, {"b"});
        co_await p.backed_up();
        must(co_await client::Admin(p.bench.cluster("target")).delete_topic("orders", p.soon()));
        co_await p.bench.sleep(30s);
        const std::array archives{p.open(0), p.open(1)};
        auto found = must(co_await backup::find_point(*archives[0], std::nullopt));
        must(co_await backup::add_earlier_history({archives[0].get(), archives[1].get()}, found));
        const WallTime last = found.history.last_seen().at("orders");
        EXPECT_EQ(co_await p.restore("target", last, "again"), (Texts{"a", "b"}));
    });
}

TEST(PairBackup, TheStandbyFollowsARestoreInPlace) {
    BackedUpPair p;
    p.play([&](ListeningPair&) -> Task<void> {
        co_await p.write("source", kOrders, {"a"});
        const WallTime good = co_await p.backed_up();
        co_await p.write("source", kOrders, {"garbage"});
        co_await p.backed_up();
        EXPECT_EQ(co_await p.restore("source", good, "orders"), Texts{"a"});
        co_await p.write("source", kOrders, {"b"});
        co_await p.bench.sleep(20s);
        co_await p.switch_over("link");
        EXPECT_EQ(co_await p.read("target", kOrders), (Texts{"a", "b"}));
    });
}

TEST(PairBackup, ThePairsGroupComesBackWithItsOnlyTopic) {
    BackedUpPair p;
    p.play([&](ListeningPair&) -> Task<void> {
        co_await p.write("source", kOrders, {"a"});
        must(co_await client::commit_offsets(
            *p.clients, "billing", {{kOrders, {Offset(1), {}, ""}}}, {}, p.soon()
        ));
        const WallTime good = co_await p.backed_up();
        must(co_await client::Admin(p.bench.cluster("source")).delete_topic("orders", p.soon()));
        co_await p.backed_up();
        co_await p.restore("source", good, "orders");
        const auto groups =
            must(co_await client::Admin(p.bench.cluster("source")).list_groups(p.soon()));
        EXPECT_EQ(groups.size(), 1U);
        for (const auto& group : groups) EXPECT_TRUE(group.group_id.starts_with("pair:"));
        auto offsets =
            must(co_await client::fetch_committed(*p.clients, "billing", std::nullopt, p.soon()));
        EXPECT_EQ(offsets[kOrders].offset, Offset(1));
    });
}

TEST(PairBackup, AnIncompleteTopicStaysClosedAtTheNextPrimary) {
    for (const bool is_planned : {true, false}) {
        SCOPED_TRACE(is_planned);
        BackedUpPair p;
        p.play([&](ListeningPair&) -> Task<void> {
            co_await p.write("source", kOrders, {"a"});
            const WallTime good = co_await p.backed_up();
            const std::array archives{p.open(0), p.open(1)};
            const TopicPartition copy{"orders.old", PartitionId(0)};
            const auto plan = must(backup::plan_restore(
                must(co_await backup::find_point(*archives[0], good)), {{"orders"}, copy.topic}
            ));
            const auto interrupt = [](std::int64_t) -> Status { return fail(Error::stopped()); };
            EXPECT_FALSE(co_await backup::run_restore(
                *archives[0], p.bench.cluster("source"), plan, interrupt
            ));
            co_await p.replicate();
            if (is_planned) {
                co_await p.switch_over("link");
            } else {
                co_await p.stop_mirror();
                co_await p.fail_over();
                co_await p.replicate();
                co_await p.rejoin();
            }
            EXPECT_FALSE(co_await p.bench.produce("target", copy, "early", 1));
            const auto newest = must(co_await backup::find_point(*archives[1], std::nullopt));
            EXPECT_TRUE(newest.point.topics.contains("orders"));
            EXPECT_FALSE(newest.point.topics.contains(copy.topic));

            co_await p.restore("target", good, copy.topic);
            co_await p.write("target", copy, {"b"});
            co_await p.bench.sleep(20s);
            co_await p.switch_over("back");
            co_await p.write("source", copy, {"c"});
            EXPECT_EQ(co_await p.read("source", copy), (Texts{"a", "b", "c"}));
        });
    }
}

TEST(RestoredSource, IsCopiedAgainAlthoughItRepeatsOffsetsAndLeaderEpochs) {
    using mirror::kLog0;
    using mirror::testing::kLive;
    using mirror::testing::kSpare;
    for (const int variant : {0, 1, 2, 3}) {
        SCOPED_TRACE(variant);
        const bool restarts_mirror = variant % 2 == 1;
        const bool repeats_last_batch = variant >= 2;
        mirror::testing::BackupBench b;
        b.link().schedule.interval = 10s;
        b.play([&]() -> Task<void> {
            co_await b.create(kLive, "log", 1, {{"retention.ms", "-1"}});
            must(co_await b.produce(kLive, kLog0, "base", 2));
            const auto write_same_batch = [&]() -> Task<void> {
                client::ProducerOptions options;
                options.idempotent = false;
                client::Producer producer(b.cluster(kLive), options);
                const auto record = kafka::text_record(std::nullopt, "same", WallTime{1'000'000});
                must(co_await producer.send("log", PartitionId(0), record, b.soon()));
                co_await producer.stop();
            };
            simulation::SimProcess& broker = b.broker(kLive);
            co_await b.set_running(broker, false);
            simulation::Disk snapshot;
            copy_disk_tree(broker.disk(), snapshot, "/data");
            co_await b.set_running(broker, true);
            must(co_await b.produce(kLive, kLog0, "old", 1));
            if (repeats_last_batch) co_await write_same_batch();
            const WallTime before = co_await b.backed_up();
            if (restarts_mirror) co_await b.set_running(b.mirror(), false);
            co_await b.set_running(broker, false);
            broker.disk().wipe();
            copy_disk_tree(snapshot, broker.disk(), "/data");
            co_await b.set_running(broker, true);
            must(co_await b.produce(kLive, kLog0, "new", variant == 0 ? 3 : 1));
            if (repeats_last_batch) co_await write_same_batch();
            if (variant == 3)
                must(co_await client::Admin(b.cluster(kLive))
                         .delete_records(kLog0, Offset(1), b.soon()));
            if (restarts_mirror) co_await b.set_running(b.mirror(), true);
            must(co_await b.restore(kSpare, co_await b.backed_up()));
            EXPECT_EQ(co_await b.records(kSpare, kLog0), co_await b.records(kLive, kLog0));
            EXPECT_EQ(
                (co_await b.verify()).events.back().change,
                "partition 0 was rewritten at the source"
            );
            must(co_await b.restore(kSpare, before, {{}, "before"}));
            EXPECT_EQ((co_await b.records(kSpare, {"before", PartitionId(0)}))[2], "old0");

            // An ordinary restart costs no copy.
            const auto packs = b.bucket.keys("data/");
            co_await b.set_running(broker, false);
            co_await b.set_running(broker, true);
            co_await b.backed_up();
            EXPECT_EQ(b.bucket.keys("data/"), packs);
        });
    }
}

TEST(PairBackup, TheOtherPartReplacesLostPacksOnlyWithIdenticalBatches) {
    BackedUpPair p;
    p.play([&](ListeningPair&) -> Task<void> {
        co_await p.write("source", kOrders, {"a"});
        co_await p.write("source", kOrders, {"b"});
        const WallTime replicated = co_await p.backed_up();
        co_await p.stop_mirror();
        co_await p.write("source", kOrders, {"x"});
        const WallTime diverged = co_await p.backed_up();
        co_await p.lose_primary();
        co_await p.write("target", kOrders, {"y"});
        const WallTime failed_over = co_await p.backed_up();
        for (const std::string& key : p.bucket.keys("cluster-1/data/")) p.bucket.objects.erase(key);
        const std::array archives{p.open(0), p.open(1)};
        const auto keep_going = [](std::int64_t) { return Status{}; };
        for (const auto& [part, time] :
             {std::pair{0U, replicated}, {0U, diverged}, {1U, replicated}}) {
            backup::Archive& own = *archives.at(part);
            auto found = must(co_await backup::find_point(own, time));
            found.point.adopt_copies([](const std::string&) { return true; });
            const TopicPartition copy{concat("copy", part, "-", time.ms), PartitionId(0)};
            auto plan = must(backup::plan_restore(found, {{"orders"}, copy.topic}));
            must(co_await backup::scan_pair_records(
                own, {archives.at(1 - part).get()}, plan, keep_going
            ));
            must(co_await backup::run_restore(own, p.bench.cluster("target"), plan, keep_going));
            EXPECT_EQ(co_await p.read("target", copy), (Texts{"a", "b"}));
            const auto missing = backup::missing_records(plan);
            EXPECT_EQ(missing.size(), part == 0 && time == replicated ? 0U : 1U);
            for (const backup::MissingRecords& one : missing) EXPECT_EQ(one.from, Offset(2));
        }

        // The old primary's part never learned of the failover.
        must(co_await archives[1]->close_newest_generation());
        co_await p.write("target", kOrders, {"z"});
        co_await p.bench.sleep(10s);
        must(co_await archives[1]->remove(1));
        const auto point = co_await backup::find_pair_point(
            {backup::NamedArchive{"a", archives[0].get()}, {"b", archives[1].get()}}, failed_over
        );
        EXPECT_TRUE(mirror::testing::error_text(point).contains("may not have been the primary"));
    });
}

TEST(PairBackup, ListsWhatTheStandbyReceivedWhileThePrimarysBackupWasStalled) {
    BackedUpPair p;
    p.play([&](ListeningPair&) -> Task<void> {
        const std::array archives{p.open(0), p.open(1)};
        const auto missing_at = [&](std::optional<WallTime> time) -> Task<std::string> {
            const auto point = must(co_await backup::find_pair_point(
                {backup::NamedArchive{"a", archives[0].get()}, {"b", archives[1].get()}}, time
            ));
            const auto missing =
                backup::missing_records(must(backup::plan_restore(point.found, {})));
            co_return missing.empty() ? std::string() : missing.front().text();
        };
        co_await p.write("source", kOrders, {"a"});
        co_await p.bench.sleep(10s);
        EXPECT_EQ(co_await missing_at(std::nullopt), "");
        p.bucket.refusal = {507, "StorageFull"};
        p.bucket.refused_prefix = "cluster-1/data/";
        co_await p.write("source", kOrders, {"b"});
        co_await p.backed_up();
        co_await p.write("source", kOrders, {"c"});
        const WallTime stalled = co_await p.backed_up();
        EXPECT_THAT(co_await missing_at(std::nullopt), ::testing::HasSubstr("offsets 1 to 2"));
        p.bucket.refusal.reset();
        co_await p.bench.sleep(10s);
        EXPECT_THAT(co_await missing_at(stalled), ::testing::HasSubstr("offsets 2 to 2"));
        EXPECT_EQ(co_await missing_at(std::nullopt), "");
    });
}

TEST(PairBackup, NamesDamageThatHidesTheNewPrimary) {
    BackedUpPair p;
    p.play([&](ListeningPair&) -> Task<void> {
        co_await p.write("source", kOrders, {"a"});
        co_await p.backed_up();
        const auto before = p.bucket.objects;
        co_await p.switch_over("link");
        co_await p.write("target", kOrders, {"b"});
        co_await p.backed_up();
        for (auto& [key, versions] : p.bucket.objects)
            if (key.contains("cluster-2/log/") && !before.contains(key))
                versions.begin()->second = "damaged";
        const std::array archives{p.open(0), p.open(1)};
        const auto point = must(co_await backup::find_pair_point(
            {backup::NamedArchive{"a", archives[0].get()},
             backup::NamedArchive{"b", archives[1].get()}},
            std::nullopt,
            backup::LostManifests::kAccept
        ));
        EXPECT_EQ(point.cluster, 0U);
        EXPECT_FALSE(point.found.lost_manifests.empty());
        const auto plan = must(backup::plan_restore(point.found, {}));
        EXPECT_EQ(backup::missing_records(plan).at(0).from, Offset(1));
    });
}

TEST(PairBackup, ATimeThatThePrimarysPartLacksIsRefused) {
    BackedUpPair p;
    p.play([&](ListeningPair&) -> Task<void> {
        co_await p.write("source", kOrders, {"a"});
        co_await p.backed_up();
        co_await p.switch_over("link");
        const WallTime time = co_await p.backed_up();
        const std::array archives{p.open(0), p.open(1)};
        must(co_await archives[1]->close_newest_generation());
        co_await p.write("target", kOrders, {"b"});
        co_await p.bench.sleep(10s);
        must(co_await archives[1]->remove(1));
        const auto point = co_await backup::find_pair_point(
            {backup::NamedArchive{"a", archives[0].get()},
             backup::NamedArchive{"b", archives[1].get()}},
            time,
            backup::LostManifests::kRefuse
        );
        EXPECT_TRUE(mirror::testing::error_text(point).contains("was not the primary then"));
    });
}

TEST(PairBackup, FollowsAPairThatWasRebuiltWhileItsLastPrimaryStaysAway) {
    BackedUpPair p;
    p.play([&](ListeningPair&) -> Task<void> {
        co_await p.write("source", kOrders, {"a"});
        co_await p.stop_mirror();
        co_await p.backed_up();
        co_await p.lose_primary();
        co_await p.write("target", kOrders, {"b"});
        const WallTime before = co_await p.backed_up();
        co_await p.stop_mirror();
        co_await p.set_running(p.bench.broker("target"), false);
        // Like a rebuilt cluster, it knows of no failover and has only new topics.
        co_await p.restart("source");
        client::Admin admin(p.bench.cluster("source"));
        must(co_await admin.delete_topic("orders", p.soon()));
        co_await p.bench.create("source", "orders", 1);
        co_await p.write("source", kOrders, {"new"});
        const WallTime after = co_await p.backed_up();
        EXPECT_EQ(co_await p.restore("source", before, "before"), (Texts{"a", "b"}));
        EXPECT_EQ(co_await p.restore("source", after, "after"), Texts{"new"});
        EXPECT_FALSE(p.found.diverged_point);
    });
}

TEST(PairBackup, PrefersTheNewPrimaryToLaterPointsOfTheOldOne) {
    BackedUpPair p;
    p.play([&](ListeningPair&) -> Task<void> {
        co_await p.write("source", kOrders, {"a"});
        co_await p.stop_mirror();
        co_await p.write("source", kOrders, {"unreplicated"});
        const WallTime before = co_await p.backed_up();
        co_await p.lose_primary();
        co_await p.write("target", kOrders, {"b"});
        co_await p.stop_mirror();
        // Without the pair's mirror, the old primary does not learn of the failover.
        co_await p.restart("source");
        co_await p.write("source", kOrders, {"diverged"});
        const WallTime split = co_await p.backed_up();
        co_await p.set_running(p.bench.mirror(), true);
        co_await p.replicate();
        co_await p.rejoin();
        co_await p.switch_over("back");
        co_await p.write("source", kOrders, {"c"});
        const WallTime failed_back = co_await p.backed_up();

        EXPECT_EQ(co_await p.restore("source", before, "before"), (Texts{"a", "unreplicated"}));
        EXPECT_EQ(co_await p.restore("source", split, "split"), (Texts{"a", "b"}));
        EXPECT_TRUE(p.found.diverged_point);
        // The rejoin has truncated the log that the old primary's backup had copied.
        EXPECT_EQ(co_await p.restore("source", failed_back, "after"), (Texts{"a", "b", "c"}));
        EXPECT_EQ(p.found.cluster, 0U);
    });
}

}  // namespace
}  // namespace sealane::topology::testing
