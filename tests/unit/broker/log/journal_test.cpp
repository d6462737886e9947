#include "broker/log/journal/journal_block.hpp"
#include "broker/log/journal/journal_plan.hpp"
#include "common/base/text.hpp"
#include "tests/unit/broker/log/held_syncs.hpp"
#include "tests/unit/broker/log/journal_bench.hpp"

namespace sealane::broker {
namespace {

const std::string kFirstSegment = "/data/topic-0/00000000000000000000.log";

// Each log has two records in its synced segment, and its next small append is journaled.
struct WarmJournal : JournalBench {
    void start(int logs = 1) {
        ASSERT_TRUE(open());
        for (int number = 0; number < logs; ++number) {
            ASSERT_TRUE(create(number));
            for (const char* value : {"a", "b"}) ASSERT_TRUE(append(number, value));
        }
        if (logs > 1) wait(30s);
        synced_size = world.files().content(kFirstSegment).size();
        world.files().during_sync = [this](std::string path) -> runtime::Task<void> {
            ++syncs[path.substr(path.rfind('.') + 1)];
            co_return;
        };
    }
    // As a power cut in which no page of the segment reaches the disk.
    void lose_unsynced_bytes() { world.files().content(kFirstSegment).resize(synced_size); }
    // Appends one record to each log at once, as a keyed producer's request does.
    void append_to_all() {
        runtime::TaskGroup appends(world);
        for (const auto& [id, one] : directory->logs()) {
            appends.spawn([&one]() -> runtime::Task<void> {
                auto batch = make_batch("keyed");
                EXPECT_TRUE(co_await one->append(batch, LeaderEpoch(0), AppendOrigin::kClient));
                EXPECT_TRUE(co_await one->sync());
            });
        }
        world.run(appends.join());
    }
    std::size_t journal_size() {
        std::size_t bytes = 0;
        for (const auto& path : journal_files()) bytes += world.files().content(path).size();
        return bytes;
    }
    bool opens_in_older_versions() {
        return world.files().content("/data/meta.properties").starts_with("version=1\n");
    }

    std::size_t synced_size = 0;
    std::map<std::string, int> syncs;  // by the suffix of the file
};

class JournalTest : public testing::Test, public WarmJournal {};

TEST_F(JournalTest, ManyLogsShareOneSyncAndAreWrittenBackEvenly) {
    config.journal_bytes = 256U << 20U;
    start(100);
    append_to_all();
    EXPECT_EQ(syncs, (std::map<std::string, int>{{"journal", 1}}));
    for (int second = 1; second <= 6; ++second) {
        wait(1s);
        EXPECT_NEAR(syncs["log"], second * 1000.0 / 64, 1);
    }
    wait(60s);
    EXPECT_EQ(syncs["log"], 100);
}

TEST_F(JournalTest, TheWriteBackKeepsUpWithASmallJournal) {
    start(20);
    for (int i = 0; i < 1000; ++i) append_to_all();
    EXPECT_LE(journal_size(), config.journal_bytes);
    EXPECT_LT(syncs["log"], 20 * 1000 / 50);
}

TEST_F(JournalTest, AFullJournalFallsBackToSyncingSegments) {
    config.journal_bytes = 128U << 10U;
    start(2);
    const HeldSyncs held(world, kFirstSegment);
    for (int i = 0; i < 40; ++i) ASSERT_TRUE(append(0, "holds the journal"));
    EXPECT_LT(log(0).durable_offset(), log(0).end_offset());
    ASSERT_TRUE(append(1, "c"));
    EXPECT_EQ(log(1).durable_offset(), Offset(3));
    EXPECT_EQ(journal_size(), config.journal_bytes);
}

TEST_F(JournalTest, MoreBusyLogsThanDescriptorsDoNotWaitForTheWriteBack) {
    caches.descriptors = 8;
    start(30);
    const Instant began = world.now();
    for (int i = 0; i < 3; ++i) append_to_all();
    EXPECT_LT(world.now() - began, 100ms);
}

TEST_F(JournalTest, NoRecordIsDurableBehindALargeAppendThatIsNotSynced) {
    start();
    HeldSyncs held(world, kFirstSegment);
    ASSERT_TRUE(append(0, "c"));
    ASSERT_TRUE(append(0, std::string(kSmallestBypassedAppend, 'x')));
    ASSERT_TRUE(append(0, "d"));
    EXPECT_EQ(log(0).durable_offset(), Offset(3));
    const auto before = log(0).figures().syncs;
    held.release();
    EXPECT_EQ(log(0).durable_offset(), Offset(5));
    EXPECT_EQ(log(0).figures().syncs, before);
}

TEST_F(JournalTest, TheRecoveryPointWaitsForTheSegment) {
    start();
    ASSERT_TRUE(append(0, "c"));
    EXPECT_EQ(world.run(log(0).prepare_checkpoint()), Offset(2));
    wait(2s);
    EXPECT_EQ(world.run(log(0).prepare_checkpoint()), Offset(3));
}

// The cleaned segment is long enough to take the entries that were journaled for the old one.
TEST_F(JournalTest, NothingIsReplayedIntoACleanedSegment) {
    start();
    LogConfig compacted = log(0).config();
    compacted.compacts = true;
    log(0).set_config(compacted);
    ASSERT_TRUE(append(0, "c"));
    ASSERT_TRUE(append(0, std::string(1000, 'd')));
    ASSERT_TRUE(world.run(log(0).roll()));
    ASSERT_TRUE(append(0, "e"));
    wait(2s);
    ASSERT_TRUE(world.run(directory->checkpoint()));
    const auto pace = [](std::uint64_t) -> runtime::Task<bool> { co_return true; };
    ASSERT_TRUE(world.run(log(0).clean({world.wall(), log(0).durable_offset(), 1U << 16U, pace})));
    const Values cleaned = values(0);
    ASSERT_EQ(cleaned.size(), 2U);
    ASSERT_TRUE(open());
    EXPECT_EQ(values(0), cleaned);
}

TEST_F(JournalTest, AFailedJournalIsReplacedAndTakesNoLogOffline) {
    start();
    world.files().fail_matching("sync", "/journal/", ErrorCode::kIo);
    ASSERT_TRUE(append(0, "c"));
    EXPECT_EQ(log(0).durable_offset(), Offset(3));
    EXPECT_EQ(syncs["log"], 1);
    world.files().heal();
    wait(6s);
    for (const char* value : {"asks for a file", "d", "e"}) ASSERT_TRUE(append(0, value));
    EXPECT_EQ(log(0).durable_offset(), Offset(6));
    EXPECT_EQ(syncs["log"], 2);
}

TEST_F(JournalTest, ALogThatCannotSyncKeepsItsEntriesWhileTheOthersReuseTheJournal) {
    start(2);
    ASSERT_TRUE(append(0, "c"));
    world.files().fail_matching("sync", kFirstSegment, ErrorCode::kIo);
    wait(2s);
    ASSERT_TRUE(log(0).offline_cause());
    world.run(directory->unload(partition(0), *log(0).offline_cause()));
    for (int i = 0; i < 600; ++i) append_to_all();
    EXPECT_LT(syncs["log"], 20);
    EXPECT_FALSE(world.run(directory->close()));
    EXPECT_FALSE(opens_in_older_versions());
    ASSERT_TRUE(open());
    ASSERT_TRUE(directory->failed().contains(partition(0)));
    wait(2 * kJournalFileIdleTime);
    lose_unsynced_bytes();
    world.files().heal();
    ASSERT_TRUE(world.run(directory->reopen(partition(0), {})));
    EXPECT_EQ(values(0).size(), 3U);
}

TEST_F(JournalTest, ALogThatIsSetAsideGetsItsJournaledRecords) {
    start();
    ASSERT_TRUE(append(0, "journaled"));
    world.files().fail_matching("sync", kFirstSegment, ErrorCode::kIo);
    wait(2s);
    world.files().heal();
    lose_unsynced_bytes();
    const std::string kept = world.run(directory->set_aside(partition(0))).value();
    EXPECT_TRUE(world.files().content(kept + "/00000000000000000000.log").contains("journaled"));
}

TEST_F(JournalTest, ADirectoryThatIsPutBackGetsItsJournaledRecords) {
    start();
    ASSERT_TRUE(append(0, "c"));
    wait(config.promise_interval);
    drop();
    lose_unsynced_bytes();
    ASSERT_TRUE(world.run(world.files().rename("/data/topic-0", "/elsewhere")));
    ASSERT_TRUE(open());
    EXPECT_FALSE(world.run(directory->close()));
    ASSERT_TRUE(world.run(world.files().rename("/elsewhere", "/data/topic-0")));
    ASSERT_TRUE(open());
    EXPECT_EQ(values(0).size(), 3U);
}

TEST_F(JournalTest, AMissingJournalIsReportedAndCanBePutBack) {
    start();
    ASSERT_TRUE(append(0, "c"));
    wait(config.promise_interval);
    drop();
    lose_unsynced_bytes();
    ASSERT_TRUE(world.run(world.files().rename("/data/journal", "/elsewhere")));
    ASSERT_TRUE(open());
    EXPECT_TRUE(log(0).offline_cause());
    EXPECT_EQ(directory->set_aside_store().entries().size(), 1U);
    EXPECT_FALSE(world.run(directory->close()));
    ASSERT_TRUE(world.run(world.files().rename("/elsewhere", "/data/journal")));
    ASSERT_TRUE(open());
    EXPECT_EQ(values(0).size(), 3U);
}

// No checkpoint knows of the last record yet, so the log itself looks intact.
TEST_F(JournalTest, OneDeletedFileIsReportedOnce) {
    start();
    ASSERT_TRUE(append(0, "journaled"));
    drop();
    lose_unsynced_bytes();
    for (const std::string& path : journal_files())
        if (world.files().content(path).contains("journaled"))
            ASSERT_TRUE(world.run(world.files().remove(path)));
    for (int crash = 0; crash < 2; ++crash) {
        ASSERT_TRUE(open());
        EXPECT_FALSE(log(0).offline_cause());
        EXPECT_EQ(directory->set_aside_store().entries().size(), 1U);
        for (const char* value : {"d", "e", "f"}) ASSERT_TRUE(append(0, value));
    }
}

TEST_F(JournalTest, CrashesAddNoFilesToThoseThatAFailedLogKeeps) {
    start(3);
    for (const int number : {0, 1}) ASSERT_TRUE(append(number, "c"));
    drop();
    lose_unsynced_bytes();
    world.files().fail_matching("sync", kFirstSegment, ErrorCode::kIo);
    ASSERT_TRUE(world.run(world.files().rename("/data/topic-1", "/elsewhere")));
    for (int crash = 0; crash < 5; ++crash) {
        ASSERT_TRUE(open());
        wait(1s);
        EXPECT_EQ(journal_files().size(), 1U);
        for (const char* value : {"d", "e", "f"}) ASSERT_TRUE(append(2, value));
    }
    world.files().heal();
    ASSERT_TRUE(open());
    EXPECT_EQ(values(0).size(), 3U);
}

TEST_F(JournalTest, OnlyACleanStopLetsOlderVersionsOpenTheDirectory) {
    start();
    ASSERT_TRUE(append(0, "c"));
    EXPECT_FALSE(opens_in_older_versions());
    ASSERT_TRUE(open());
    EXPECT_TRUE(directory->set_aside_store().entries().empty());
    ASSERT_TRUE(world.run(directory->close()));
    EXPECT_TRUE(opens_in_older_versions());
    EXPECT_TRUE(paths_with("journal").empty());
}

TEST_F(JournalTest, AJournalThatWasTurnedOffIsStillReplayed) {
    start();
    ASSERT_TRUE(append(0, "c"));
    lose_unsynced_bytes();
    config.journal_bytes = 0;
    ASSERT_TRUE(open());
    for (const char* value : {"d", "e"}) ASSERT_TRUE(append(0, value));
    EXPECT_EQ(values(0).size(), 5U);
    EXPECT_TRUE(paths_with("journal").empty());
}

TEST_F(JournalTest, ADeletedMarkerIsReplacedAfterTheNextWriteBack) {
    start();
    ASSERT_TRUE(world.run(world.files().remove(paths_with("/journal-").at(0))));
    ASSERT_TRUE(append(0, "c"));
    wait(2s);
    ASSERT_TRUE(append(0, "d"));
    synced_size = world.files().content(kFirstSegment).size();
    ASSERT_TRUE(append(0, "e"));
    lose_unsynced_bytes();
    ASSERT_TRUE(open());
    EXPECT_EQ(values(0).size(), 5U);
}

TEST_F(JournalTest, AnIdleJournalKeepsNoCopiesOfRecords) {
    start();
    ASSERT_TRUE(append(0, "c"));
    wait(kJournalFileIdleTime + 61s);
    EXPECT_TRUE(journal_files().empty());
    ASSERT_TRUE(open());
    EXPECT_TRUE(directory->set_aside_store().entries().empty());
}

// The first sync covers the bytes of the second append, so the next one ends without suspending.
TEST(SegmentSync, AWaitEndsIfTheBytesWereAlreadySynced) {
    LogBench bench({.flush = FlushMode::kOs});
    ASSERT_TRUE(bench.open() && bench.append(make_batch("a")));
    runtime::TaskGroup tasks(bench.world);
    tasks.spawn([&]() -> runtime::Task<void> {
        auto batch = make_batch("b");
        EXPECT_TRUE(co_await bench.log->append(batch, LeaderEpoch(1), AppendOrigin::kClient));
    });
    ASSERT_TRUE(bench.sync());
    ASSERT_EQ(bench.log->durable_offset(), Offset(1));
    ASSERT_TRUE(bench.sync());
    EXPECT_EQ(bench.log->figures().syncs, 1U);
}

// Records 2 and 3 were acknowledged from two blocks of the journal, and then the broker stopped.
enum class JournalFate { kIntact, kFirstBlockDamaged, kLastBlockDamaged, kDeleted, kCount };
enum class SegmentFate { kComplete, kOnlySynced, kShort, kDeleted, kCount };
enum class LogFate { kUnchanged, kTruncated, kRecreated, kCount };
struct RecoveryCase {
    JournalFate journal;
    SegmentFate segment;
    LogFate log;
};

void arrange(WarmJournal& bench, const RecoveryCase& one) {
    bench.start();
    for (const char* value : {"first", "last"}) ASSERT_TRUE(bench.append(0, value));
    if (one.log == LogFate::kTruncated) {
        ASSERT_TRUE(bench.world.run(bench.log(0).truncate_to(Offset(2))));
    } else if (one.log == LogFate::kRecreated) {
        ASSERT_TRUE(bench.remove(bench.partition(0)) && bench.create(0));
        ASSERT_TRUE(bench.append(0, "y"));
        bench.log(0).set_config({.flush = FlushMode::kOs});
        ASSERT_TRUE(bench.append(0, "z") && bench.world.run(bench.log(0).sync()));
    }
    bench.wait(bench.config.promise_interval);
    bench.drop();
    FakeFileSystem& files = bench.world.files();
    for (const std::string& path : bench.journal_files()) {
        std::string& bytes = files.content(path);
        const auto at =
            bytes.find(one.journal == JournalFate::kLastBlockDamaged ? "last" : "first");
        if (one.journal != JournalFate::kIntact && at != std::string::npos) bytes[at] = '?';
        if (one.journal == JournalFate::kDeleted) ASSERT_TRUE(bench.world.run(files.remove(path)));
    }
    if (one.segment == SegmentFate::kOnlySynced) bench.lose_unsynced_bytes();
    if (one.segment == SegmentFate::kShort) files.content(kFirstSegment).resize(10);
    if (one.segment == SegmentFate::kDeleted)
        ASSERT_TRUE(bench.world.run(files.remove(kFirstSegment)));
}

void check_recovery(const RecoveryCase& one) {
    WarmJournal bench;
    arrange(bench, one);
    ASSERT_TRUE(bench.open());
    FakeFileSystem& files = bench.world.files();
    const bool needs_journal =
        one.log == LogFate::kUnchanged && one.segment == SegmentFate::kOnlySynced;
    if (one.segment == SegmentFate::kDeleted) {
        EXPECT_TRUE(bench.directory->failed().contains(bench.partition(0)));
        EXPECT_FALSE(files.has(kFirstSegment));
    } else if (one.segment == SegmentFate::kShort) {
        EXPECT_TRUE(bench.log(0).offline_cause());
        EXPECT_EQ(files.content(kFirstSegment).size(), 10U);
    } else if (needs_journal && one.journal != JournalFate::kIntact) {
        EXPECT_TRUE(bench.log(0).offline_cause());
        // A repair finds the records of the intact block.
        const std::string& segment = files.content(kFirstSegment);
        EXPECT_EQ(segment.contains("first"), one.journal == JournalFate::kLastBlockDamaged);
        EXPECT_EQ(segment.contains("last"), one.journal == JournalFate::kFirstBlockDamaged);
    } else {
        EXPECT_FALSE(bench.log(0).offline_cause());
        EXPECT_EQ(bench.values(0).size(), one.log == LogFate::kUnchanged ? 4U : 2U);
    }
}

TEST(JournalRecovery, EveryCombinationIsRestoredOrReportedAsDamage) {
    for (int journal = 0; journal < std::to_underlying(JournalFate::kCount); ++journal) {
        for (int segment = 0; segment < std::to_underlying(SegmentFate::kCount); ++segment) {
            for (int log = 0; log < std::to_underlying(LogFate::kCount); ++log) {
                SCOPED_TRACE(concat("journal ", journal, ", segment ", segment, ", log ", log));
                check_recovery({JournalFate{journal}, SegmentFate{segment}, LogFate{log}});
            }
        }
    }
}

TEST(JournalFormat, ABlockHasTheDocumentedBytes) {
    const JournalEntry entry{numbered_id(2), {Offset(3), 5, 4}, BufferSlice::copy_of("xy")};
    JournalBlockWriter writer;
    writer.add(entry.generation, entry.place, std::span(&entry.bytes, 1));
    const BufferSlice block = std::move(writer).finish();
    ASSERT_EQ(block.size(), kJournalPage);
    using std::operator""sv;
    EXPECT_EQ(block.text().substr(0, 4), "SLJ1");
    EXPECT_EQ(
        block.text().substr(8, 43),
        "\0\0\0\46\1\0\0\0\0\0\0\0\0\0\0\0\0\0\0\2\0\0\0\0\0\0\0\3\0\0\0\5\0\0\0\4\0\0\0\2xy\0"sv
    );
    EXPECT_EQ(read_journal_entries(block), std::vector{entry});
}

TEST(JournalSize, ItsGrowthForecastsNoFullDisk) {
    DiskBudget budget(0);
    budget.observe(Instant{}, {.total_bytes = 3U << 30U, .free_bytes = 1000U << 20U});
    budget.observe(
        Instant{} + 60s,
        {.total_bytes = 3U << 30U, .free_bytes = 960U << 20U, .journal_bytes = 40U << 20U}
    );
    EXPECT_FALSE(budget.time_until_full());
}

}  // namespace
}  // namespace sealane::broker
