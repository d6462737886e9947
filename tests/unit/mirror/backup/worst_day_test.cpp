// Restores while other things are broken too: lost objects, offline partitions, a wiped source,
// running applications, and a target without the mirror API.

#include "common/backup/expiry.hpp"
#include "common/backup/gap_copies.hpp"
#include "common/backup/restore_mark.hpp"
#include "common/backup/restore_writer.hpp"
#include "common/client/access_rights.hpp"
#include "common/client/transactional_producer.hpp"
#include "common/kafka/messages/groups.hpp"
#include "tests/unit/mirror/backup/backup_bench.hpp"
#include "topology/backup/sample_restore.hpp"

#include <cstdlib>

namespace sealane::mirror::testing {
namespace {

using ::testing::Contains;
using ::testing::IsEmpty;

Status no_interruption(std::int64_t /*bytes*/) {
    return {};
}

Task<void> write_in_transaction(
    BackupBench& b, client::TransactionalProducer& producer, std::string value
) {
    kafka::RecordBatchBuilder builder({});
    EXPECT_TRUE(builder.add(b.world().wall(), std::nullopt, as_bytes(value)));
    const std::vector<client::TransactionalProducer::Batches> parts{
        {kLog0, {std::move(builder).build()->bytes()}}
    };
    EXPECT_FALSE(must(co_await producer.write(parts, b.soon())).at(0).error);
}

// log-0 gets transactions that span several packs, and log-1 plain records.
Task<void> write_history(BackupBench& b) {
    co_await b.create(kLive, "log", 2, {{"retention.ms", "-1"}});
    client::TransactionalProducer producer(b.cluster(kLive), "app", 60s);
    must(co_await producer.begin_anew(b.soon()));
    for (int step = 0; step < 8; ++step) {
        co_await write_in_transaction(b, producer, concat("t", step));
        must(co_await b.produce(kLive, kLog1, concat("p", step), 3));
        co_await b.sleep(b.link().schedule.interval);
        if (b.rng().below(2) == 0)
            must(co_await producer.commit(b.soon()));
        else
            must(co_await producer.begin_anew(b.soon()));
    }
    co_await b.sleep(b.link().schedule.interval);
    must(co_await b.produce(kLive, kLog1, "last", 1));
    co_await b.backed_up();
}

void damage_random_objects(BackupBench& b) {
    for (std::uint64_t left = 1 + b.rng().below(4); left > 0; --left) {
        std::vector<std::string> keys = b.bucket.keys(b.rng().below(3) == 0 ? "log/" : "data/");
        // A reader cannot see that the very end of the chain is gone.
        if (keys.back().starts_with("log/")) keys.pop_back();
        const std::string& key = keys[b.rng().below(keys.size())];
        std::string& bytes = *b.bucket.objects[key].begin()->second;
        const std::uint64_t how = bytes.empty() ? 3 : b.rng().below(4);
        if (how == 0) bytes[b.rng().below(bytes.size())] ^= 1;
        if (how == 1) bytes.resize(b.rng().below(bytes.size()));
        if (how == 2) b.bucket.forbidden.insert(key);
        if (how == 3) b.bucket.objects.erase(key);
    }
}

Task<void> expect_all_but_the_listed(BackupBench& b, const backup::RestorePlan& plan) {
    for (const TopicPartition& id : {kLog0, kLog1}) {
        BackupBench::Records wanted = co_await b.records(kLive, id);
        for (const backup::MissingRecords& missing : backup::missing_records(plan))
            if (missing.partition == id)
                wanted.erase(
                    wanted.lower_bound(missing.from.value), wanted.lower_bound(missing.to->value)
                );
        const TopicPartition copy{plan.topics.at(0).name, id.partition};
        EXPECT_EQ(co_await b.records(kSpare, copy), wanted);
        const Offset end = co_await b.offset_at(kLive, id, client::StartAt::latest());
        EXPECT_EQ(co_await b.offset_at(kSpare, copy, client::StartAt::latest()), end);
    }
}

Task<topology::SampleReport> drill_sample(BackupBench& b, bool has_new_offsets = false) {
    const auto archive = b.archive();
    const auto found =
        must(co_await backup::find_point(*archive, std::nullopt, backup::LostManifests::kAccept));
    co_return must(co_await topology::restore_sample(
        *archive, b.cluster(kLive), found, has_new_offsets, no_interruption
    ));
}

// SEALANE_BACKUP_SEEDS=200 runs more seeds.
TEST(WorstDay, RandomDamageIsNoticedAndARestoreListsExactlyWhatItLacks) {
    const char* const more = std::getenv("SEALANE_BACKUP_SEEDS");
    for (std::uint64_t seed = 1; seed <= (more == nullptr ? 10 : std::stoul(more)) && !HasFailure();
         ++seed) {
        SCOPED_TRACE(concat("seed ", seed));
        BackupBench b(seed);
        b.play([&]() -> Task<void> {
            co_await write_history(b);
            co_await b.set_running(b.mirror(), false);
            damage_random_objects(b);
            const auto plan = must(co_await b.restore_readable(kSpare, {{}, "readable"}));
            co_await expect_all_but_the_listed(b, plan);
            const bool is_complete =
                backup::missing_records(plan).empty() && plan.lost_manifests.empty();
            EXPECT_EQ(
                (co_await b.restore(kSpare, std::nullopt, {{}, "strict"})).has_value(), is_complete
            );
            EXPECT_FALSE((co_await drill_sample(b)).findings.empty());

            const auto archive = b.archive();
            must(co_await backup::inspect_archive(*archive, no_interruption));
            const auto complete = must(co_await backup::newest_complete_point(
                *archive, std::nullopt, [](const std::string&) { return true; }
            ));
            if (complete) must(co_await b.restore(kSpare, complete, {{}, "earlier"}));

            co_await b.set_running(b.mirror(), true);
            EXPECT_TRUE(co_await b.eventually([&] { return !b.status().warnings.empty(); }));
            co_await b.backed_up();
            const auto repaired = must(co_await b.restore_readable(kSpare));
            EXPECT_TRUE(backup::missing_records(repaired).empty());
            co_await expect_all_but_the_listed(b, repaired);
        });
    }
}

TEST(WorstDay, ALostPackAffectsOnlyWhatNeedsItAndTheRunningMirrorReplacesIt) {
    BackupBench b;
    b.link().schedule.interval = 100ms;
    b.play([&]() -> Task<void> {
        co_await b.create(kLive, "log", 1);
        co_await b.create(kLive, "other", 1);
        must(co_await b.produce(kLive, kLog0, "a", 5));
        const WallTime good = must(co_await b.plan(co_await b.backed_up())).time;
        const auto before = b.bucket.objects;
        must(co_await b.produce(kLive, kLog0, "b", 1));
        co_await b.backed_up();
        std::erase_if(b.bucket.objects, [&](const auto& one) {
            return one.first.starts_with("data/") && !before.contains(one.first);
        });
        must(co_await b.produce(kLive, {"other", PartitionId(0)}, "c", 5));
        must(co_await b.restore(kSpare, co_await b.backed_up(), {{"other"}}));
        const auto archive = b.archive();
        EXPECT_EQ(
            must(co_await backup::newest_complete_point(
                *archive, std::nullopt, [](const std::string&) { return true; }
            )),
            good
        );

        b.bucket.refusal = {503, "SlowDown"};
        b.bucket.refused_prefix = "data/00000002/";
        co_await b.expect_verdict(Verdict::kLagging, "the newest points are incomplete");
        b.bucket.refusal.reset();
        must(co_await b.restore(kSpare, co_await b.backed_up(), {{"log"}}));
        EXPECT_EQ((co_await b.records(kSpare, kLog0)).size(), 6U);
    });
}

TEST(WorstDay, AStoreThatReturnsNoPackIsNeverOk) {
    BackupBench b;
    b.bucket.hides_packs = true;
    b.play([&]() -> Task<void> {
        co_await b.create(kLive, "log", 1);
        must(co_await b.produce(kLive, kLog0, "a", 5));
        co_await b.expect_verdict(Verdict::kLagging, "AccessDenied");
        for (int i = 0; i < 300; ++i) {
            co_await b.sleep(50ms);
            EXPECT_NE(b.status().verdict, Verdict::kOk);
        }
        EXPECT_FALSE(b.bucket.keys("data/00000003/").empty());
        b.bucket.hides_packs = false;
        const auto plan = must(co_await b.plan(co_await b.backed_up(), {{}, "copy"}));
        const auto archive = b.archive();
        const auto interrupt = [](std::int64_t) -> Status { return fail(Error::stopped()); };
        EXPECT_FALSE(co_await backup::run_restore(*archive, b.cluster(kLive), plan, interrupt));
        co_await b.backed_up();
        EXPECT_THAT(b.status().warnings, Contains(HasSubstr("unfinished restore: copy")));
    });
}

TEST(WorstDay, MissingOffsetsAreFoundInEarlierAndLaterGenerations) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await b.create(kLive, "log", 1, {{"retention.ms", "-1"}});
        const auto archive = b.archive();
        std::vector<WallTime> times;
        for (int generation = 1; generation <= 3; ++generation) {
            must(co_await b.produce(kLive, kLog0, "a", 5));
            times.push_back(co_await b.backed_up());
            if (generation == 2)
                must(co_await client::Admin(b.cluster(kLive))
                         .delete_records(kLog0, Offset(7), b.soon()));
            must(co_await archive->close_newest_generation());
            co_await b.restart_mirror();
        }
        for (const std::string& key : b.bucket.keys("data/00000002/")) b.bucket.objects.erase(key);
        const auto plan = must(co_await b.plan(times[1]));
        std::vector<std::string> found;
        for (const auto& copy : must(co_await backup::find_gap_copies(*archive, plan))) {
            const TopicPartition restored{concat("copy", copy.generation), PartitionId(0)};
            must(co_await b.restore(kSpare, copy.time, {{}, restored.topic}));
            const auto records = co_await b.records(kSpare, restored);
            for (const auto& [id, from, to] : copy.ranges) {
                found.push_back(concat(copy.generation, ": ", from.value, "-", to.value));
                EXPECT_TRUE(records.contains(from.value) && records.contains(to.value - 1));
            }
        }
        EXPECT_THAT(found, ::testing::ElementsAre("1: 0-5", "3: 7-10"));
    });
}

TEST(WorstDay, PointsContinueWithoutAnOfflinePartitionAndNameIt) {
    BackupBench b(1, 3);
    b.play([&]() -> Task<void> {
        must(co_await client::Admin(b.cluster(kLive))
                 .create_topic({"log", 1, 3, {{"retention.ms", "-1"}}}, b.soon()));
        co_await b.create(kLive, "scratch", 3, {{"retention.ms", "-1"}});
        for (std::int32_t i = 0; i < 3; ++i)
            must(co_await b.produce(kLive, {"scratch", PartitionId(i)}, "s", 2));
        co_await b.backed_up();
        co_await b.set_running(b.broker("target-3"), false);
        co_await b.expect_verdict(Verdict::kLagging, "partitions without a leader: scratch-");
        must(co_await b.produce(kLive, kLog0, "a", 5));
        co_await b.restart_mirror();
        co_await b.expect_verdict(Verdict::kLagging, "partitions without a leader: scratch-");
        const auto plan = must(co_await b.plan(std::nullopt));
        EXPECT_THAT(backup::missing_records(plan).at(0).text(), HasSubstr("any offsets from 2 on"));
        must(co_await b.cluster(kSpare).refresh_all(b.soon()));
        const auto differences =
            must(co_await backup::restore_differences(b.cluster(kSpare), plan, b.soon()));
        EXPECT_TRUE(differences.contains("the replication factor is 1 instead of 3"));
        must(co_await b.restore(kSpare, std::nullopt));
        EXPECT_EQ((co_await b.records(kSpare, kLog0)).size(), 5U);
        for (std::int32_t i = 0; i < 3; ++i)
            EXPECT_EQ((co_await b.records(kSpare, {"scratch", PartitionId(i)})).size(), 2U);

        // A new generation has nothing of that partition, so it does not replace the first one.
        const auto archive = b.archive();
        must(co_await archive->close_newest_generation());
        co_await b.restart_mirror();
        const auto expiry = [&]() -> Task<backup::ExpiryPlan> {
            co_await b.sleep(25s);
            const auto all = must(co_await archive->generations());
            co_return must(co_await backup::plan_expiry(*archive, all, 10s, 1, no_interruption));
        };
        const backup::ExpiryPlan held = co_await expiry();
        EXPECT_THAT(held.replaced, IsEmpty());
        EXPECT_THAT(held.held_for, HasSubstr("generation 1 has records of scratch-"));
        co_await b.set_running(b.broker("target-3"), true);
        EXPECT_TRUE(backup::missing_records(must(co_await b.plan(co_await b.backed_up()))).empty());
        EXPECT_TRUE(b.gaps().empty());
        EXPECT_EQ((co_await expiry()).replaced.size(), 1U);
    });
}

TEST(WorstDay, PointsContinueWithoutWhatTheMirrorMayNotReadAndNameIt) {
    using enum identity::AclOperation;
    using identity::ResourceType;
    BackupBench b;
    b.heed_rights();
    b.broker(kLive).crash();
    b.broker(kLive).start();
    b.simulator().run_for(3s);
    b.play([&]() -> Task<void> {
        client::ClusterClient& live = b.cluster(kLive);
        const TopicPartition safe{"safe", PartitionId(0)};
        co_await b.create(kLive, "safe", 1, {{"retention.ms", "-1"}});
        co_await b.create(kLive, "log", 1, {{"retention.ms", "-1"}});
        client::TransactionalProducer producer(live, "log", 10min);
        must(co_await producer.begin_anew(b.soon()));
        co_await write_in_transaction(b, producer, "open");
        co_await b.backed_up();
        for (const auto& [type, operation, cause] :
             {std::tuple{ResourceType::kTopic, kRead, "TOPIC_AUTHORIZATION_FAILED"},
              {ResourceType::kTopic, kDescribeConfigs, "DESCRIBE_CONFIGS on log"},
              {ResourceType::kTransactionalId, kDescribe, "all transactional ids"}}) {
            SCOPED_TRACE(cause);
            std::vector<identity::AclEntry> acls(
                2,
                {type,
                 "log",
                 identity::PatternType::kLiteral,
                 "User:*",
                 "*",
                 kAll,
                 identity::AclPermission::kAllow}
            );
            acls.back().operation = operation;
            acls.back().permission = identity::AclPermission::kDeny;
            must(co_await client::add_acls(live, acls, b.soon()));
            for (const bool restarts : {false, true}) {
                if (restarts) co_await b.restart_mirror();
                co_await b.expect_verdict(Verdict::kLagging, "restore points continue");
                must(co_await b.produce(kLive, kLog0, "a", 1));
                must(co_await b.produce(kLive, safe, "a", 1));
                co_await b.sleep(3s);
                EXPECT_THAT(b.status().cause, HasSubstr(cause));
                const auto plan = must(co_await b.plan(std::nullopt));
                EXPECT_EQ(
                    plan.partitions().at(safe).end,
                    co_await b.offset_at(kLive, safe, client::StartAt::latest())
                );
                const backup::SavedTopic& log = plan.topics.at(0).saved;
                EXPECT_EQ(log.has_stale_settings, operation == kDescribeConfigs);
                EXPECT_EQ(backup::missing_records(plan).empty(), log.has_stale_settings);
                EXPECT_EQ(backup::saved_setting(log, "retention.ms"), "-1");
            }
            must(co_await client::remove_acls(live, acls, b.soon()));
            EXPECT_TRUE(
                backup::missing_records(must(co_await b.plan(co_await b.backed_up()))).empty()
            );
        }
    });
}

TEST(WorstDay, OnlyARestoresOwnCommitMarksATopicAsUnfinished) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        client::ClusterClient& live = b.cluster(kLive);
        co_await b.create(kLive, "log", 1);
        must(co_await b.produce(kLive, kLog0, "a", 5));
        must(co_await client::commit_offsets(
            live, "sealane-restore-app", {{kLog0, {Offset(3), {}, "7"}}}, {}, b.soon()
        ));
        auto plan = must(
            co_await b.plan(co_await b.backed_up(), {.rename = "copy", .has_new_offsets = true})
        );
        EXPECT_TRUE(backup::missing_records(plan).empty());
        EXPECT_EQ(plan.groups.size(), 1U);
        const auto archive = b.archive();
        must(co_await backup::scan_records(*archive, plan, no_interruption));
        const auto interrupt = [](std::int64_t) -> Status { return fail(Error::stopped()); };
        EXPECT_FALSE(co_await backup::run_restore(*archive, live, plan, interrupt));

        // Another tool copies the mark to another topic, and to another cluster.
        const TopicPartition copy{"copy", PartitionId(0)};
        const auto mark = co_await b.committed(kLive, plan.link, copy);
        must(co_await client::commit_offsets(live, plan.link, {{kLog0, mark}}, {}, b.soon()));
        co_await b.create(kSpare, "copy", 1);
        must(co_await client::commit_offsets(
            b.cluster(kSpare), plan.link, {{copy, mark}}, {}, b.soon()
        ));
        EXPECT_THAT(
            must(co_await backup::unfinished_restores(b.cluster(kSpare), b.soon())), IsEmpty()
        );
        backup::UnfinishedRestores wanted{{plan.link, {"copy"}}};
        EXPECT_EQ(must(co_await backup::unfinished_restores(live, b.soon())), wanted);

        must(co_await backup::set_restore_mark(live, "copy", std::nullopt, b.soon()));
        wanted[plan.link].clear();
        EXPECT_EQ(must(co_await backup::unfinished_restores(live, b.soon())), wanted);
    });
}

TEST(WorstDay, TheNewestPointOfAWipedClusterNeedsItsTime) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await b.create(kLive, "log", 1);
        must(co_await b.produce(kLive, kLog0, "a", 5));
        const std::string good =
            "--time=" + backup::point_time_text(must(co_await b.plan(co_await b.backed_up())).time);
        const auto archive = b.archive();
        co_await b.set_running(b.mirror(), false);
        must(co_await client::Admin(b.cluster(kLive)).delete_topic("log", b.soon()));
        co_await b.create(kLive, "log", 1);
        co_await b.set_running(b.mirror(), true);
        co_await b.backed_up();
        EXPECT_THAT(b.status().warnings, Contains(HasSubstr(good)));
        must(co_await b.produce(kLive, kLog0, "new", 1));
        co_await b.backed_up();
        for (int generation = 1; generation <= 2; ++generation) {
            auto found = must(co_await backup::find_point(*archive, std::nullopt));
            EXPECT_EQ(found.generation.number, generation);
            if (co_await backup::may_have_been_wiped({archive.get()}, found))
                must(co_await backup::add_earlier_history({archive.get()}, found));
            EXPECT_THAT(
                error_text(backup::check_not_wiped(found, {}, backup::shrunken_topics(found, {}))),
                HasSubstr(good)
            );
            // In the second round, the new topic has more records than the old one had.
            must(co_await b.produce(kLive, kLog0, "new", 10));
            must(co_await archive->close_newest_generation());
            co_await b.restart_mirror();
            co_await b.backed_up();
        }
    });
}

TEST(WorstDay, ARecreatedTopicDoesNotHideTheLossOfTheCluster) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        client::Admin admin(b.cluster(kLive));
        const auto recreate_log = [&](int records) -> Task<void> {
            must(co_await admin.delete_topic("log", b.soon()));
            co_await b.create(kLive, "log", 1);
            must(co_await b.produce(kLive, kLog0, "a", records));
        };
        for (const char* const name : {"log", "other"}) co_await b.create(kLive, name, 1);
        must(co_await b.produce(kLive, kLog0, "a", 9));
        co_await b.backed_up();
        co_await recreate_log(2);
        co_await b.backed_up();
        co_await b.set_running(b.mirror(), false);
        const WallTime last = must(co_await b.plan(std::nullopt)).time;
        must(co_await admin.delete_topic("other", b.soon()));
        co_await recreate_log(20);
        co_await b.set_running(b.mirror(), true);
        co_await b.backed_up();
        const auto found = must(co_await backup::find_point(*b.archive(), std::nullopt));
        EXPECT_THAT(
            error_text(backup::check_not_wiped(found, {}, backup::shrunken_topics(found, {}))),
            HasSubstr("those records, add --time=" + backup::point_time_text(last))
        );
    });
}

TEST(WorstDay, ARestoreTakesTheNameFromClientsThatKeepRecreatingTheTopic) {
    BackupBench b(1, 3);
    b.play([&]() -> Task<void> {
        client::ClusterClient& live = b.cluster(kLive);
        co_await b.create(kLive, "log", 2);
        must(co_await b.produce(kLive, kLog1, "a", 5));
        must(co_await client::commit_offsets(
            live, "readers", {{kLog1, {Offset(3), {}, ""}}}, {}, b.soon()
        ));
        const WallTime time = co_await b.backed_up();
        must(co_await client::Admin(live).delete_topic("log", b.soon()));
        co_await b.create(kLive, "log", 5);
        runtime::TaskGroup clients(b.world());
        clients.spawn([&]() -> Task<void> {
            kafka::MetadataRequest request;
            request.topics.emplace().emplace_back().name = "log";
            request.allow_auto_topic_creation = true;
            while (co_await clients.sleep(1ms)) (void)co_await live.send_any(request, b.soon());
        });
        const auto archive = b.archive();
        const auto plan = must(co_await b.plan(time));
        const auto interrupt = [](std::int64_t) -> Status { return fail(Error::stopped()); };
        EXPECT_EQ(
            error_text(co_await backup::run_restore(*archive, live, plan, interrupt)),
            Error::stopped().to_string()
        );
        // This producer retries until the restore is complete.
        clients.spawn([&]() -> Task<void> { must(co_await b.produce(kLive, kLog1, "new", 1)); });
        co_await b.sleep(200ms);
        must(co_await b.restore(kLive, time));
        co_await clients.stop_and_join();
        EXPECT_EQ(
            must(co_await client::Admin(live).describe_topic("log", b.soon())).partitions.size(), 2U
        );
        EXPECT_EQ((co_await b.records(kLive, kLog1))[5], "new0");

        EXPECT_THAT(error_text(co_await b.restore(kLive, time)), HasSubstr("--replace"));
        must(co_await b.restore(kLive, time, {.replaces_topics = true}));
        EXPECT_EQ((co_await b.records(kLive, kLog1)).size(), 5U);
        co_await b.sleep(2s);
        EXPECT_EQ((co_await b.committed(kLive, "readers", kLog1)).offset, Offset(3));
    });
}

TEST(WorstDay, NewOffsetsHaveTheCommittedRecordsOnceAndGroupsFollow) {
    BackupBench b;
    b.change_target(Target::kForeign);
    b.broker(kLive).crash();
    b.broker(kLive).start();
    b.simulator().run_for(3s);
    b.play([&]() -> Task<void> {
        co_await write_history(b);
        client::ClusterClient& live = b.cluster(kLive);
        const BackupBench::Records original = co_await b.records(kLive, kLog0);
        must(co_await client::commit_offsets(
            live, "readers", {{kLog0, {Offset(original.begin()->first + 1), {}, ""}}}, {}, b.soon()
        ));
        const WallTime time = co_await b.backed_up();
        const topology::SampleReport sample = co_await drill_sample(b, true);
        EXPECT_THAT(sample.findings, IsEmpty());
        EXPECT_EQ(sample.records, std::ssize(original) + 25);
        EXPECT_THAT(
            error_text(co_await b.restore(kLive, time, {{}, "copy"})), HasSubstr("--new-offsets")
        );

        const auto archive = b.archive();
        for (const std::string first : {"p00", "foreign0"}) {
            const std::string name = "after-" + first;
            auto plan = must(co_await b.plan(time, {.rename = name, .has_new_offsets = true}));
            must(co_await backup::scan_records(*archive, plan, no_interruption));
            const auto interrupt = [](std::int64_t) -> Status { return fail(Error::stopped()); };
            EXPECT_FALSE(co_await backup::run_restore(*archive, live, plan, interrupt));
            // This is either the first record of the interrupted run, or another producer's.
            must(co_await b.produce(
                kLive, {name, PartitionId(1)}, first.substr(0, first.size() - 1), 1
            ));
            const auto resumed =
                co_await backup::run_restore(*archive, live, plan, no_interruption);
            EXPECT_THAT(
                error_text(resumed), HasSubstr(first == "p00" ? "no error" : "has other records")
            );
        }
        BackupBench::Records dense;
        for (const auto& [offset, value] : original) dense.emplace(std::ssize(dense), value);
        const TopicPartition copy{"after-p00", PartitionId(0)};
        EXPECT_EQ(co_await b.records(kLive, copy), dense);
        EXPECT_EQ(
            co_await b.records(kLive, {copy.topic, PartitionId(1)}),
            co_await b.records(kLive, kLog1)
        );
        EXPECT_EQ((co_await b.committed(kLive, "readers", copy)).offset, Offset(1));
        const auto unfinished = must(co_await backup::unfinished_restores(live, b.soon()));
        EXPECT_EQ(unfinished.size(), 1U);
        must(co_await backup::abort_restores(live, unfinished));
        EXPECT_THAT(must(co_await backup::unfinished_restores(live, b.soon())), IsEmpty());
    });
}

TEST(WorstDay, ARunWithNewOffsetsWritesNothingAfterAnAbortOrARerun) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        client::ClusterClient& live = b.cluster(kLive);
        co_await b.create(kLive, "log", 1, {{"retention.ms", "-1"}});
        must(co_await b.produce(kLive, kLog0, "a", 5));
        const WallTime time = co_await b.backed_up();
        const auto archive = b.archive();
        for (const std::string name : {"aborted", "rerun"}) {
            auto plan = must(co_await b.plan(time, {.rename = name, .has_new_offsets = true}));
            must(co_await backup::scan_records(*archive, plan, no_interruption));
            const auto interrupt = [](std::int64_t) -> Status { return fail(Error::stopped()); };
            EXPECT_FALSE(co_await backup::run_restore(*archive, live, plan, interrupt));
            EXPECT_FALSE(co_await b.plan(co_await b.backed_up(), {{name}}));
            backup::RestoreWriter paused(live, plan);
            must(co_await paused.claim(b.soon()));
            if (name == "rerun") {
                must(co_await backup::run_restore(*archive, live, plan, no_interruption));
            } else {
                must(co_await backup::abort_restores(
                    live, must(co_await backup::unfinished_restores(live, b.soon()))
                ));
                co_await b.create(kLive, name, 1);
            }
            auto batch = paused.batch_at(Offset(0));
            EXPECT_TRUE(batch.add(b.world().wall(), std::nullopt, as_bytes(name)));
            const TopicPartition id{name, PartitionId(0)};
            EXPECT_FALSE(co_await paused.append(id, Offset(0), *std::move(batch).build(), b.soon())
            );
            EXPECT_FALSE(co_await paused.check_claim(b.soon()));
            EXPECT_EQ((co_await b.records(kLive, id)).size(), name == "rerun" ? 5U : 0U);
        }
    });
}

TEST(WorstDay, ARecordThatRacesWithTheReplacementOfAnEmptyTopicIsKept) {
    BackupBench b(1, 3);
    b.play([&]() -> Task<void> {
        co_await b.create(kLive, "log", 1);
        must(co_await b.produce(kLive, kLog0, "a", 5));
        const WallTime time = co_await b.backed_up();
        co_await b.set_running(b.mirror(), false);
        const auto archive = b.archive();
        // The record comes later each time, until the restore has won a few times.
        int restored = 0;
        Duration delay{};
        for (; restored < 5 && delay < 200ms; delay += 1ms) {
            const TopicPartition copy{concat("copy", to_ms(delay)), PartitionId(0)};
            const auto plan = must(co_await b.plan(time, {{}, copy.topic}));
            co_await b.create(kLive, copy.topic, 1, {{"retention.ms", "-1"}});
            co_await b.offset_at(kLive, copy, client::StartAt::latest());
            runtime::TaskGroup clients(b.world());
            clients.spawn([&]() -> Task<void> {
                co_await b.sleep(delay);
                must(co_await b.produce(kLive, copy, "new", 1));
            });
            const auto done =
                co_await backup::run_restore(*archive, b.cluster(kLive), plan, no_interruption);
            co_await clients.stop_and_join();
            restored += done ? 1 : 0;
            EXPECT_EQ((co_await b.records(kLive, copy))[done ? 5 : 0], "new0") << copy.topic;
            must(co_await b.produce(kLive, copy, "later", 1));
        }
        EXPECT_EQ(restored, 5);
        EXPECT_GT(delay, 5ms);
    });
}

TEST(WorstDay, CompactionDuringARestoreWithNewOffsetsIsRefusedOrFound) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        client::ClusterClient& live = b.cluster(kLive);
        const auto write_one_key = [&](std::string topic) -> Task<void> {
            client::Producer producer(live, {.linger = 0ms});
            const auto record =
                kafka::text_record("key", std::string(600, 'v'), WallTime{1'000'000});
            for (int i = 0; i < 5; ++i)
                must(co_await producer.send(topic, PartitionId(0), record, b.soon()));
            co_await producer.stop();
        };
        client::Admin admin(live);
        const auto set = [&](std::string key, std::string value) {
            return admin.alter_configs(
                {.name = "copy"},
                {{std::move(key), client::ConfigChange::Operation::kSet, std::move(value)}},
                b.soon()
            );
        };
        co_await b.create(kLive, "log", 1, {{"retention.ms", "-1"}});
        co_await write_one_key("log");
        const auto archive = b.archive();
        auto plan = must(
            co_await b.plan(co_await b.backed_up(), {.rename = "copy", .has_new_offsets = true})
        );
        must(co_await backup::scan_records(*archive, plan, no_interruption));
        const auto interrupt = [](std::int64_t) -> Status { return fail(Error::stopped()); };
        EXPECT_FALSE(co_await backup::run_restore(*archive, live, plan, interrupt));
        must(co_await set("segment.bytes", "1024"));
        co_await write_one_key("copy");
        EXPECT_THAT(
            error_text(co_await set("cleanup.policy", "compact")), HasSubstr("is unfinished")
        );

        // Apache Kafka has no such mark.
        must(co_await set("sealane.unfinished.restore", "none"));
        must(co_await set("cleanup.policy", "compact"));
        co_await b.sleep(60s);
        EXPECT_THAT(
            error_text(co_await backup::run_restore(*archive, live, plan, no_interruption)),
            HasSubstr("compaction has deleted")
        );
    });
}

TEST(WorstDay, ReplaceDoesNotTakeTheOffsetsOfAGroupWithMembers) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        client::ClusterClient& live = b.cluster(kLive);
        co_await b.create(kLive, "log", 1);
        must(co_await b.produce(kLive, kLog0, "a", 5));
        must(co_await client::commit_offsets(
            live, "readers", {{kLog0, {Offset(3), {}, ""}}}, {}, b.soon()
        ));
        const WallTime time = co_await b.backed_up();
        kafka::JoinGroupRequest join;
        join.group_id = "readers";
        join.group_instance_id = "reader";
        join.session_timeout_ms = join.rebalance_timeout_ms = 60'000;
        join.protocol_type = "consumer";
        join.protocols.emplace_back().name = "range";
        EXPECT_EQ(must(co_await live.send_any(join, b.soon())).error_code, ErrorCode::kNone);
        EXPECT_THAT(
            error_text(co_await b.restore(kLive, time, {.replaces_topics = true})),
            HasSubstr("readers has members")
        );
        EXPECT_EQ((co_await b.committed(kLive, "readers", kLog0)).offset, Offset(3));
        must(co_await b.restore(kLive, time, {.with_groups = false, .replaces_topics = true}));
    });
}

TEST(WorstDay, PacksWithoutManifestsShowThatTheNewestGenerationIsLost) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await b.create(kLive, "log", 1);
        must(co_await b.produce(kLive, kLog0, "a", 5));
        const WallTime good = must(co_await b.plan(co_await b.backed_up())).time;
        must(co_await b.archive()->close_newest_generation());
        must(co_await b.produce(kLive, kLog0, "b", 5));
        co_await b.backed_up();
        co_await b.set_running(b.mirror(), false);
        for (const std::string& key : b.bucket.keys("log/00000002/")) b.bucket.objects.erase(key);
        EXPECT_FALSE((co_await b.verify()).generations.back().problems.empty());
        EXPECT_THAT(
            error_text(co_await b.plan(std::nullopt)),
            HasSubstr("generation 2 has lost all its manifests")
        );
        must(co_await b.restore(kSpare, good));
    });
}

TEST(WorstDay, ARestoreReadsEachPackOnce) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        for (int i = 0; i < 30; ++i) {
            if (i < 10) co_await b.create(kLive, concat("t", i), 1);
            must(co_await b.produce(kLive, {concat("t", i % 10), PartitionId(0)}, "a", 1));
            if (i % 10 == 9) co_await b.backed_up();
        }
        co_await b.set_running(b.mirror(), false);
        b.bucket.reads.clear();
        must(co_await b.restore(kSpare, std::nullopt));
        for (const std::string& key : b.bucket.keys("data/")) EXPECT_EQ(b.bucket.reads[key], 1);
        --b.bucket.reads[b.bucket.keys("log/").back()];  // it also describes the generation
        for (const std::string& key : b.bucket.keys("log/")) EXPECT_EQ(b.bucket.reads[key], 2);
    });
}

// The backup has more packs than one window of the reader takes.
TEST(WorstDay, ARestoreThatIsInterruptedBetweenTwoWindowsResumes) {
    BackupBench b;
    b.link().schedule.interval = 100ms;
    b.play([&]() -> Task<void> {
        co_await b.create(kLive, "log", 1, {{"retention.ms", "-1"}});
        while (b.bucket.keys("data/").size() < 140) {
            must(co_await b.produce(kLive, kLog0, "a", 1, 20'000));
            co_await b.sleep(100ms);
        }
        const auto plan = must(co_await b.plan(co_await b.backed_up()));
        const auto archive = b.archive();
        const auto interrupt = [](std::int64_t bytes) {
            return bytes > 0 ? fail(Error::stopped()) : Status{};
        };
        EXPECT_FALSE(co_await backup::run_restore(*archive, b.cluster(kSpare), plan, interrupt));
        EXPECT_GT(co_await b.offset_at(kSpare, kLog0, client::StartAt::latest()), Offset(100));
        must(co_await b.restore(kSpare, plan.time));
        EXPECT_TRUE(co_await b.records(kSpare, kLog0) == co_await b.records(kLive, kLog0));
    });
}

TEST(BackupStatus, IsNotOkWithoutTopicsOrAfterAnErrorWithStatus200) {
    BackupBench b;
    b.bucket.lifecycle =
        "<Rule><ID>tidy</ID><Status>Enabled</Status><Expiration><Days>1</Days></Expiration></Rule>";
    b.play([&]() -> Task<void> {
        co_await b.expect_verdict(Verdict::kLagging, "protects nothing");
        EXPECT_THAT((co_await drill_sample(b)).findings, Contains(HasSubstr("protects nothing")));
        co_await b.create(kLive, "log", 1);
        b.bucket.refusal = {200, "InternalError"};
        b.bucket.refused_prefix = "data/";
        must(co_await b.produce(kLive, kLog0, "a", 5));
        co_await b.expect_verdict(Verdict::kStalled, "HTTP 200 InternalError");
        b.bucket.refusal.reset();
        co_await b.backed_up();
        const topology::SampleReport sample = co_await drill_sample(b);
        EXPECT_THAT(sample.findings, IsEmpty());
        EXPECT_EQ(sample.records, 5);
        EXPECT_THAT(b.status().warnings, Contains(HasSubstr("'tidy' deletes objects after 1 day")));
    });
}

TEST(BackupStatus, KeepsTheAgeOfTheLastPointThroughARestartWithoutTheStore) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await b.create(kLive, "log", 1);
        co_await b.backed_up();
        co_await b.set_running(b.mirror(), false);
        co_await b.set_running(b.s3, false);
        co_await b.sleep(100s);
        co_await b.set_running(b.mirror(), true);
        co_await b.sleep(1s);
        EXPECT_GT(b.status().lag.age_ms, 100'000);
    });
}

}  // namespace
}  // namespace sealane::mirror::testing
