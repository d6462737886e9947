// What goes wrong at the store, the mirror or its clock. Each gives an error that names it.

#include "common/backup/expiry.hpp"
#include "tests/unit/mirror/backup/backup_bench.hpp"
#include "topology/backup/backup_drill.hpp"

namespace sealane::mirror::testing {
namespace {

// Returns the times of two points, with 5 and with 10 records.
Task<std::pair<WallTime, WallTime>> back_up_twice(BackupBench& b) {
    co_await b.create(kLive, "log", 1);
    must(co_await b.produce(kLive, kLog0, "a", 5));
    const WallTime first = co_await b.backed_up();
    must(co_await b.produce(kLive, kLog0, "b", 5));
    co_return std::pair(first, co_await b.backed_up());
}

TEST(BackupFaults, EveryDamagedOrMissingObjectIsNamed) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        const WallTime time = (co_await back_up_twice(b)).second;
        co_await b.set_running(b.mirror(), false);
        const auto intact = b.bucket.objects;
        for (const std::string& key : b.bucket.keys("")) {
            // The loss of the chain's very end cannot be seen.
            for (const bool is_missing : {false, true}) {
                if (key == "probe" || (is_missing && key == b.bucket.keys("log/").back())) continue;
                if (is_missing) b.bucket.objects.erase(key);
                if (!is_missing) b.bucket.objects[key].begin()->second->at(40) ^= 1;
                // Each manifest but the last has a copy in the next one.
                if (key.starts_with("data/") || key == b.bucket.keys("log/").back()) {
                    EXPECT_THAT(error_text(co_await b.restore(kSpare, time)), HasSubstr(key));
                } else {
                    const TopicPartition copy{concat("copy", b.world().wall().ms), PartitionId(0)};
                    must(co_await b.restore(kSpare, time, {{}, copy.topic}));
                    EXPECT_EQ((co_await b.records(kSpare, copy)).size(), 10U);
                }
                const backup::ArchiveReport report = co_await b.verify();
                EXPECT_THAT(report.generations.at(0).problems.at(0).detail(), HasSubstr(key));
                b.bucket.objects = intact;
            }
        }
        must(co_await b.restore(kSpare, time));
        EXPECT_EQ(co_await b.records(kSpare, kLog0), co_await b.records(kLive, kLog0));
    });
}

TEST(BackupFaults, TheLastManifestOfAnIdleLinkIsOnlyACopy) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await back_up_twice(b);
        co_await b.backed_up();
        co_await b.set_running(b.mirror(), false);
        b.bucket.objects.erase(b.bucket.keys("log/").back());
        must(co_await b.restore(kSpare, std::nullopt));
        EXPECT_EQ((co_await b.records(kSpare, kLog0)).size(), 10U);
    });
}

TEST(BackupFaults, TheNextGenerationShowsThatAChainHasLostItsEnd) {
    BackupBench b;
    b.link().schedule.full_every = 2min;
    b.play([&]() -> Task<void> {
        const WallTime kept = must(co_await b.plan((co_await back_up_twice(b)).second)).time;
        const auto snapshot = b.bucket.objects;
        must(co_await b.produce(kLive, kLog0, "c", 5));
        const WallTime lost = co_await b.backed_up();
        co_await b.sleep(11s);  // until the point file has it
        co_await b.set_running(b.mirror(), false);
        b.bucket.objects = snapshot;
        co_await b.set_running(b.mirror(), true);
        must(co_await b.restore(kSpare, co_await b.backed_up()));
        EXPECT_EQ((co_await b.records(kSpare, kLog0)).size(), 15U);
        EXPECT_THAT(
            error_text(co_await b.plan(lost)), HasSubstr("are missing, with restore points up to")
        );
        must(co_await b.plan(kept));
        EXPECT_EQ((co_await b.verify()).generations.at(0).problems.size(), 1U);
        co_await b.sleep(1min);
        EXPECT_THAT(
            b.status().warnings,
            ::testing::Contains(HasSubstr("earlier restore points are damaged"))
        );
    });
}

TEST(BackupFaults, ADrillWarnsOfPacksThatAnEarlierGenerationHasLost) {
    BackupBench b;
    b.link().schedule.full_every = 10s;
    b.play([&]() -> Task<void> {
        co_await back_up_twice(b);
        co_await b.sleep(12s);
        const auto archive = b.archive();
        topology::BackupDrillReport drill;
        drill.point = co_await b.backed_up();
        EXPECT_TRUE(must(co_await topology::backup_drill_warnings(*archive, drill, 1h)).empty());
        const std::string pack = b.bucket.keys("data/").front();
        b.bucket.objects.erase(pack);
        EXPECT_THAT(
            must(co_await topology::backup_drill_warnings(*archive, drill, 1h)),
            ::testing::ElementsAre(HasSubstr(pack))
        );
    });
}

TEST(BackupFaults, AnOutageOfTheMirrorDoesNotLookLikeAnIdleSource) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        const WallTime idle = (co_await back_up_twice(b)).second;
        co_await b.sleep(20s);
        co_await b.set_running(b.mirror(), false);
        co_await b.sleep(10s);
        const WallTime down = b.world().wall();
        co_await b.set_running(b.mirror(), true);
        co_await b.backed_up();
        const auto archive = b.archive();
        EXPECT_FALSE(must(co_await backup::find_point(*archive, idle)).outage_until);
        EXPECT_GT(must(co_await backup::find_point(*archive, down)).outage_until, down);
    });
}

TEST(BackupFaults, ADamagedChainIsReplacedByAFullCopy) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        const WallTime first = (co_await back_up_twice(b)).first;
        b.bucket.objects[b.bucket.keys("log/").back()].begin()->second = "damaged";
        co_await b.restart_mirror();
        must(co_await b.restore(kSpare, co_await b.backed_up()));
        EXPECT_EQ((co_await b.records(kSpare, kLog0)).size(), 10U);
        const auto report = co_await b.verify();
        EXPECT_EQ(report.generations.size(), 2U);
        EXPECT_THAT(
            error_text(
                co_await b.plan(WallTime{report.generations.back().generation.first_point.ms - 1})
            ),
            HasSubstr("the last intact point before it")
        );
        EXPECT_LE(
            must(co_await b.plan(report.generations.front().generation.last_point)).time, first
        );
    });
}

TEST(BackupFaults, AGenerationThatLostItsPacksIsReplacedAtTheNextStart) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await back_up_twice(b);
        for (const std::string& key : b.bucket.keys("data/")) b.bucket.add(key, std::nullopt);
        co_await b.restart_mirror();
        co_await b.backed_up();
        EXPECT_EQ((co_await b.verify()).generations.size(), 1U) << "delete markers lose nothing";
        for (const std::string& key : b.bucket.keys("data/")) b.bucket.objects.erase(key);
        co_await b.restart_mirror();
        must(co_await b.restore(kSpare, co_await b.backed_up()));
        EXPECT_EQ((co_await b.records(kSpare, kLog0)).size(), 10U);
        EXPECT_THAT(b.status().warnings, ::testing::Contains(HasSubstr("generation 1 is damaged")));
    });
}

TEST(BackupFaults, AClosedGenerationStaysIntactAndIsFollowedByAFullCopy) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        const WallTime first = (co_await back_up_twice(b)).first;
        const auto archive = b.archive();
        for (const bool is_running : {true, false}) {
            if (!is_running) co_await b.set_running(b.mirror(), false);
            EXPECT_NE(must(co_await archive->close_newest_generation()), "");
            EXPECT_EQ(must(co_await archive->close_newest_generation()), "");
            if (!is_running) co_await b.set_running(b.mirror(), true);
            must(co_await b.produce(kLive, kLog0, "c", 1));
            co_await b.backed_up();
        }
        const backup::ArchiveReport report = co_await b.verify();
        EXPECT_EQ(report.generations.size(), 3U);
        for (const auto& one : report.generations) EXPECT_TRUE(one.problems.empty());
        must(co_await b.restore(kSpare, first, {{}, "early"}));
        EXPECT_EQ((co_await b.records(kSpare, {"early", PartitionId(0)})).size(), 5U);
        for (const std::string& key : b.bucket.keys("data/00000001/")) b.bucket.objects.erase(key);
        must(co_await b.restore(kSpare, std::nullopt));
        EXPECT_EQ((co_await b.records(kSpare, kLog0)).size(), 12U);
        b.link().store.key = kOtherBenchKey;
        const auto stranger = b.archive();
        EXPECT_THAT(
            error_text(co_await stranger->close_newest_generation()),
            HasSubstr("is encrypted with the key")
        );
    });
}

TEST(BackupFaults, AGenerationThatIsMissingOrExpiredTooEarlyIsDamage) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        std::vector<WallTime> times{(co_await back_up_twice(b)).second};
        const auto archive = b.archive();
        for (int i = 0; i < 2; ++i) {
            must(co_await archive->close_newest_generation());
            must(co_await b.produce(kLive, kLog0, "c", 1));
            times.push_back(co_await b.backed_up());
        }
        co_await b.set_running(b.mirror(), false);
        const auto intact = b.bucket.objects;
        for (const std::string& key : b.bucket.keys("log/00000002/")) b.bucket.objects.erase(key);
        EXPECT_EQ(
            (co_await b.verify()).generations.at(1).problems.at(0).detail(),
            "generation 2 is missing"
        );
        EXPECT_THAT(error_text(co_await b.plan(times[1])), HasSubstr("generation 2 is missing"));
        must(co_await b.plan(times[2]));

        b.bucket.objects = intact;
        b.bucket.objects.erase(backup::manifest_key(1, 0));
        co_await b.sleep(20s);
        for (const Duration keep : {Duration(10s), Duration(1h)}) {
            const auto report = must(co_await backup::inspect_archive(*archive, nullptr, keep));
            EXPECT_EQ(report.generations.at(0).is_expired, keep == 10s);
            EXPECT_EQ(report.generations.at(0).problems.empty(), keep == 10s);
        }
    });
}

TEST(BackupFaults, ADamagedManifestDoesNotHideAWrongKey) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await back_up_twice(b);
        co_await b.set_running(b.mirror(), false);
        b.bucket.objects[b.bucket.keys("log/").back()].begin()->second = "damaged";
        b.link().store.key = "";
        const auto without_key = b.archive();
        for (const bool has_later_generation : {false, true}) {
            if (has_later_generation) b.bucket.add(backup::manifest_key(2, 0), "damaged");
            EXPECT_THAT(
                error_text(co_await without_key->close_newest_generation()),
                HasSubstr("no key file was given")
            );
        }
    });
}

// Fails to read one object, as a store does above kLargestObjectRead.
class StoreWithHugeObject final : public store::Store {
 public:
    StoreWithHugeObject(store::Store& others, std::string huge)
        : others_(others), huge_(std::move(huge)) {}
    Task<Status> create(std::string key, BufferSlice bytes) override {
        return others_.create(std::move(key), std::move(bytes));
    }
    Task<Result<BufferSlice>> read(
        store::StoredObject object, std::optional<store::ByteRange> range
    ) override {
        if (object.key == huge_) co_return fail(ErrorCode::kOutOfBounds, huge_);
        co_return co_await others_.read(std::move(object), range);
    }
    Task<Status> for_each_object(std::string prefix, ObjectVisitor visit) override {
        return others_.for_each_object(std::move(prefix), std::move(visit));
    }
    Task<Status> remove(store::StoredObject object) override {
        return others_.remove(std::move(object));
    }

 private:
    store::Store& others_;
    std::string huge_;
};

TEST(BackupFaults, AnObjectThatIsTooLargeToReadHidesNoPoint) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        const WallTime first = (co_await back_up_twice(b)).first;
        const std::string huge = backup::manifest_key(99'999'999, 0);
        b.bucket.add(huge, "junk");
        const auto ordinary = b.archive();
        backup::Archive archive(
            b.world(),
            std::make_unique<StoreWithHugeObject>(ordinary->store(), huge),
            ordinary->keys()
        );
        EXPECT_LE(must(co_await backup::find_point(archive, first)).point.time, first);
        const auto report = must(co_await backup::inspect_archive(archive));
        EXPECT_THAT(report.generations.back().problems.at(0).detail(), HasSubstr("too large"));
    });
}

TEST(BackupFaults, RecordsThatAreDeletedBeforeTheNextGenerationAreInTheLedger) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await back_up_twice(b);
        co_await b.set_running(b.mirror(), false);
        const auto archive = b.archive();
        must(co_await archive->close_newest_generation());
        must(co_await b.produce(kLive, kLog0, "c", 10));
        client::Admin admin(b.cluster(kLive));
        must(co_await admin.delete_records(kLog0, Offset(15), b.soon()));
        co_await b.sleep(5s);
        co_await b.set_running(b.mirror(), true);
        co_await b.backed_up();
        EXPECT_EQ(b.gaps().size(), 1U);
        for (const GapEntry& gap : b.gaps())
            EXPECT_EQ(std::pair(gap.from, gap.to), std::pair(Offset(10), Offset(15)));
    });
}

TEST(BackupFaults, DeleteMarkersNewerVersionsAndJunkHideNothing) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await back_up_twice(b);
        co_await b.set_running(b.mirror(), false);
        const WallTime time = (co_await b.verify()).points.back();
        const auto written = std::ssize(b.bucket.keys("log/"));
        for (std::int64_t i = 0; i < 100; ++i)
            b.bucket.add(backup::manifest_key(1, written + i), "junk");
        b.bucket.add(backup::manifest_key(2, 0), "junk");
        for (const std::string& key : b.bucket.keys("")) {
            b.bucket.add(key, std::nullopt);
            if (b.rng().below(2) == 0) b.bucket.add(key, "ransom note");
        }
        must(co_await b.restore(kSpare, time));
        EXPECT_EQ(co_await b.records(kSpare, kLog0), co_await b.records(kLive, kLog0));
    });
}

TEST(BackupFaults, AMirrorThatCannotListVersionsWritesNoManifestOverADeleteMarker) {
    for (const std::int64_t first_deleted : {0, 2}) {
        SCOPED_TRACE(first_deleted);
        BackupBench b;
        b.bucket.refuses_versions = true;
        b.play([&]() -> Task<void> {
            const WallTime before = (co_await back_up_twice(b)).second;
            co_await b.set_running(b.mirror(), false);
            b.mirror().disk().wipe();
            for (const std::string& key : b.bucket.keys("log/"))
                if (key >= backup::manifest_key(1, first_deleted)) b.bucket.add(key, std::nullopt);
            EXPECT_FALSE(co_await b.plan(std::nullopt));
            co_await b.set_running(b.mirror(), true);
            must(co_await b.produce(kLive, kLog0, "c", 5));
            co_await b.backed_up();
            b.bucket.refuses_versions = false;
            must(co_await b.restore(kSpare, std::nullopt));
            EXPECT_EQ((co_await b.records(kSpare, kLog0)).size(), 15U);
            EXPECT_EQ(must(co_await b.plan(before)).partitions()[kLog0].end, Offset(10));
        });
    }
}

// The intruder has the key too, and adds a version of a pack that is as valid as the first.
TEST(BackupFaults, APackThatIsForgedWithTheKeyIsNotRestored) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        const WallTime time = (co_await back_up_twice(b)).second;
        const auto keys = must(backup::parse_backup_keys(kBenchKey));
        for (const std::string& key : b.bucket.keys("data/")) {
            const std::string place = key + "@0";
            const auto content = must(
                backup::open_envelope(BufferSlice::copy_of(*b.bucket.current(key)), place, keys)
            );
            auto section = must(kafka::decode<backup::Section>(content, 0));
            std::string batches(section.runs.at(0).batches.text());
            batches.back() ^= 1;
            section.runs.at(0).batches = BufferSlice::copy_of(batches);
            const auto forged = must(kafka::encode(section, 0));
            const auto sealed = must(backup::seal_envelope(forged.view(), place, keys, {}, true));
            b.bucket.add(key, std::string(sealed.text()));
        }
        must(co_await b.restore(kSpare, time));
        EXPECT_EQ(co_await b.records(kSpare, kLog0), co_await b.records(kLive, kLog0));
    });
}

TEST(BackupFaults, NoManifestNamesAPackThatTheStoreHasRefused) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await back_up_twice(b);
        b.bucket.refusal = {507, "StorageFull"};
        b.bucket.refused_prefix = "data/";
        must(co_await b.produce(kLive, kLog0, "c", 5));
        co_await b.sleep(5s);
        co_await b.set_running(b.mirror(), false);
        b.bucket.refusal.reset();
        must(co_await b.restore(kSpare, std::nullopt));
        EXPECT_EQ((co_await b.records(kSpare, kLog0)).size(), 10U);
    });
}

TEST(BackupFaults, AWrongKeyStopsWriterAndReaderAndARotatedOneDoesNot) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await back_up_twice(b);
        const auto before = b.bucket.objects;
        for (const std::string& key : {kOtherBenchKey, std::string()}) {
            b.link().store.key = key;
            co_await b.restart_mirror();
            co_await b.expect_verdict(Verdict::kBroken, "is encrypted with the key");
            EXPECT_THAT(
                error_text(co_await b.plan(std::nullopt)), HasSubstr("is encrypted with the key")
            );
        }
        EXPECT_TRUE(b.bucket.objects == before);
        b.link().store.key = kOtherBenchKey + "\n" + kBenchKey;
        co_await b.restart_mirror();
        must(co_await b.produce(kLive, kLog0, "c", 5));
        must(co_await b.restore(kSpare, co_await b.backed_up()));
        EXPECT_EQ((co_await b.records(kSpare, kLog0)).size(), 15U);
    });
}

TEST(BackupFaults, ARefusingOrUnreachableStoreIsNamedAndTheLinkCatchesUp) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await back_up_twice(b);
        for (const auto& [status, code, advice] :
             {std::tuple{400, "ExpiredToken", "renew the credentials file"},
              std::tuple{507, "StorageFull", "the store is full"},
              std::tuple{403, "RequestTimeTooSkewed", "correct this host's clock"}}) {
            b.bucket.refusal = {status, code};
            must(co_await b.produce(kLive, kLog0, code, 1));
            co_await b.expect_verdict(Verdict::kStalled, advice);
            EXPECT_THAT(error_text(co_await b.plan(std::nullopt)), HasSubstr(advice));
        }
        b.bucket.refusal.reset();
        co_await b.set_running(b.s3, false);
        co_await b.expect_verdict(Verdict::kTargetLost, "store s3://bucket");
        co_await b.set_running(b.s3, true);
        co_await b.set_running(b.broker(kLive), false);
        co_await b.expect_verdict(Verdict::kSourceLost, "source target");
        co_await b.set_running(b.broker(kLive), true);
        must(co_await b.restore(kSpare, co_await b.backed_up()));
        EXPECT_EQ(co_await b.records(kSpare, kLog0), co_await b.records(kLive, kLog0));
    });
}

TEST(BackupFaults, AStoreThatIgnoresConditionsOrHoldsAnotherClusterIsRefused) {
    BackupBench b;
    b.bucket.ignores_conditions = true;
    b.play([&]() -> Task<void> {
        co_await b.expect_verdict(Verdict::kBroken, "ignores conditional writes");
        b.bucket.ignores_conditions = false;
        co_await b.backed_up();
        b.link().cluster = kSpare;
        co_await b.restart_mirror();
        co_await b.expect_verdict(Verdict::kBroken, "give the link a new store");
    });
}

TEST(BackupFaults, ASecondWriterFencesTheFirst) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await back_up_twice(b);
        co_await b.set_running(b.second(), true);
        EXPECT_TRUE(co_await b.eventually([&] {
            return LinkBench::status_of(b.second()).verdict == Verdict::kOk;
        }));
        must(co_await b.produce(kLive, kLog0, "c", 5));
        co_await b.expect_verdict(Verdict::kBroken, "another mirror has taken over");
        co_await b.sleep(3s);
        must(co_await b.restore(kSpare, std::nullopt));
        EXPECT_EQ(co_await b.records(kSpare, kLog0), co_await b.records(kLive, kLog0));
    });
}

TEST(BackupFaults, AClockThatIsOffMakesNoPoints) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await back_up_twice(b);
        const std::size_t points = (co_await b.verify()).points.size();
        for (const auto& [error, cause] :
             {std::pair{-1h, "correct the clock"}, std::pair{1h, "has jumped ahead"}}) {
            b.mirror().clock().ahead_ms = to_ms(error);
            must(co_await b.produce(kLive, kLog0, "c", 1));
            co_await b.expect_verdict(Verdict::kLagging, cause);
            EXPECT_EQ((co_await b.verify()).points.size(), points);
        }
        b.mirror().clock().ahead_ms = 0;
        must(co_await b.restore(kSpare, co_await b.backed_up()));
        EXPECT_EQ((co_await b.records(kSpare, kLog0)).size(), 12U);
    });
}

TEST(BackupFaults, RecordsThatAreCopiedWithoutAPointAreHeldOrInTheLedger) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await back_up_twice(b);
        b.mirror().clock().ahead_ms = to_ms(-1h);
        co_await b.expect_verdict(Verdict::kLagging, "correct the clock");
        must(co_await b.produce(kLive, kLog0, "c", 10));
        co_await b.sleep(70s);
        EXPECT_EQ(b.partition("log", 0).position, Offset(20));
        const auto links =
            must(co_await b.cluster(kLive).send_any(kafka::MirrorLinksRequest{}, b.soon()));
        EXPECT_EQ(links.holds.at(0).partitions.at(0).carried, Offset(10));

        client::Admin admin(b.cluster(kLive));
        must(co_await admin.delete_records(kLog0, Offset(15), b.soon()));
        b.mirror().clock().ahead_ms = 0;
        co_await b.backed_up();
        EXPECT_EQ(b.gaps().size(), 1U);
        for (const GapEntry& gap : b.gaps())
            EXPECT_EQ(std::pair(gap.from, gap.to), std::pair(Offset(10), Offset(15)));
    });
}

TEST(BackupFaults, AnIdleClusterCostsOneRequestInFiveMinutes) {
    BackupBench b;
    b.link().schedule.interval = 10s;
    b.play([&]() -> Task<void> {
        co_await b.create(kLive, "log", 100);
        co_await b.backed_up();
        co_await b.backed_up();  // the last point gets its copy
        const int before = b.bucket.requests;
        co_await b.sleep(500s);
        EXPECT_EQ(b.bucket.requests - before, 1);
        EXPECT_EQ(b.status().verdict, Verdict::kOk);
    });
}

TEST(BackupExpiry, AQuietSourceExpiresAndOnlyADeletionWithoutExpiryIsDamage) {
    BackupBench b;
    b.link().schedule.interval = 10s;
    b.play([&]() -> Task<void> {
        co_await back_up_twice(b);
        const auto archive = b.archive();
        must(co_await archive->close_newest_generation());
        co_await b.restart_mirror();
        co_await b.backed_up();
        const auto expired = [&](Duration keep) -> Task<std::vector<std::int64_t>> {
            const auto all = must(co_await archive->generations());
            const auto keep_going = [](std::int64_t) { return Status{}; };
            co_return must(co_await backup::plan_expiry(*archive, all, keep, 1, keep_going))
                .replaced;
        };
        const std::vector<std::int64_t> first{1};
        for (const Duration keep : {Duration(20s), Duration(6min)}) {
            EXPECT_TRUE((co_await expired(keep)).empty());
            co_await b.sleep(keep);
            EXPECT_EQ(co_await expired(keep), first);
        }

        for (const std::string& key : b.bucket.keys("log/00000001/")) b.bucket.objects.erase(key);
        const auto is_named = HasSubstr("are missing, although they have not expired");
        EXPECT_THAT((co_await b.verify()).generations.at(0).problems.at(0).detail(), is_named);
        co_await b.restart_mirror();
        co_await b.sleep(5s);
        EXPECT_THAT(b.status().warnings, ::testing::Contains(is_named));
        const WallTime later{b.world().wall().ms + to_ms(25h)};
        EXPECT_FALSE(backup::damage_to_history(must(co_await archive->generations()), later, 100h))
            << "`keep` was raised after a lifecycle rule had deleted it";

        EXPECT_EQ(co_await expired(20s), first) << "its packs still hold records";
        must(co_await archive->remove(1));
        must(co_await archive->mark_as_oldest(2));
        EXPECT_TRUE(b.bucket.keys("data/00000001/").empty());
        EXPECT_TRUE((co_await b.verify()).generations.at(0).problems.empty());
    });
}

// The mirror runs in the script's own process here, so that both see one disk.
TEST(BackupExpiry, AShorterFullEveryKeepsNoGenerationLongerAndAWrongClockNoneShorter) {
    const auto generations = [](std::initializer_list<int> days_each) {
        std::vector<backup::Generation> all;
        WallTime time{1};
        for (const int days : days_each) {
            all.emplace_back().first_point = time;
            time.ms += to_ms(days * 24h);
            all.back().last_point = time;
        }
        return all;
    };
    config::BackupSchedule schedule;
    schedule.keep = 30 * 24h;
    schedule.full_every = 2 * 24h;
    EXPECT_EQ(backup::generations_to_keep(generations({10, 10, 10, 9, 2}), schedule), 4U);
    schedule.full_every = 10 * 24h;
    EXPECT_EQ(backup::generations_to_keep(generations({10, 10, 10, 3650, 0}), schedule), 4U);
}

TEST(BackupExpiry, AFolderStopsGrowingAndKeepsEveryPointOfItsPeriod) {
    BackupBench b;
    b.link().store = {"/vault"};
    b.link().schedule = {500ms, 20s, 8s};
    b.run([&](LinkBench&) -> Task<void> {
        Mirror mirror(b.world(), b.mirror_config());
        must(co_await mirror.start());
        co_await b.create(kLive, "log", 1);
        std::vector<WallTime> written;
        for (int i = 0; i < 80; ++i) {
            must(co_await b.produce(kLive, kLog0, "a", 1));
            co_await b.sleep(1s);
            written.push_back(b.world().wall());
        }
        co_await mirror.stop();
        const backup::ArchiveReport report = co_await b.verify();
        EXPECT_GT(report.generations.at(0).generation.number, 4);
        EXPECT_LE(report.generations.size(), 5U);
        for (const char* folder : {"/vault/data", "/vault/log"})
            EXPECT_NE(must(co_await b.world().files().list(folder)).at(0).name, "00000001");
        for (std::size_t i = 60; i < written.size(); ++i) {
            const auto plan = must(co_await b.plan(written[i]));
            EXPECT_TRUE(
                plan.topics.size() == 1 && plan.topics[0].saved.partitions.at(0).end ==
                                               Offset(static_cast<std::int64_t>(i) + 1)
            );
        }
        must(co_await b.restore(kSpare, written[60]));
        EXPECT_EQ((co_await b.records(kSpare, kLog0)).size(), 61U);
        // An operator's clock that is a year ahead counts for only a few minutes.
        const auto all = must(co_await b.archive()->generations());
        const WallTime now = b.world().wall();
        EXPECT_THAT(
            backup::expired_generations(all, {now.ms + to_ms(365 * 24h)}, 10min),
            ::testing::IsEmpty()
        );
        EXPECT_THAT(backup::expired_generations(all, now, 1h), ::testing::IsEmpty());
        // Nor does a mirror that has started with such a clock, and has added a generation.
        std::vector<backup::Generation> ahead = all;
        ahead.push_back(all.back());
        const WallTime later{now.ms + to_ms(365 * 24h)};
        ahead.back().first_point = ahead.back().last_point = later;
        EXPECT_EQ(backup::expired_generations(ahead, later, 20s, 4).size(), ahead.size() - 4);
    });
}

TEST(BackupExpiry, AFolderKeepsItsLastIntactGenerationUntilAnotherOneReplacesIt) {
    BackupBench b;
    b.link().store = {"/vault"};
    b.link().schedule = {1s, 10s, 5s};
    b.run([&](LinkBench&) -> Task<void> {
        co_await b.create(kLive, "log", 1, {{"retention.ms", "-1"}});
        must(co_await b.produce(kLive, kLog0, "a", 5));
        Mirror mirror(b.world(), b.mirror_config());
        must(co_await mirror.start());
        const auto archive = b.archive();
        for (int second = 0; second < 45; ++second) {
            co_await b.sleep(1s);
            for (const auto& pack : must(co_await archive->store().list("data/")))
                if (!pack.key.starts_with(backup::packs_prefix(1)))
                    must(co_await archive->store().remove(pack));
        }
        const backup::Generation oldest = must(co_await archive->generations()).at(0);
        EXPECT_EQ(oldest.number, 1);
        must(co_await b.restore(kSpare, oldest.last_point));
        const auto is_named = ::testing::Contains(HasSubstr("expired generations are kept"));
        EXPECT_THAT(mirror.status().links.at(0).warnings, is_named);
        co_await b.sleep(60s);
        EXPECT_GT(must(co_await archive->generations()).at(0).number, 1);
        EXPECT_THAT(mirror.status().links.at(0).warnings, ::testing::Not(is_named));
        co_await mirror.stop();
    });
}

}  // namespace
}  // namespace sealane::mirror::testing
