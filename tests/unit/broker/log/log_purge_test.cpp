// What depends on the tombstones and transaction markers that compaction removes.

#include "broker/log/checkpoint_text.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "broker/transactions/producer_snapshot.hpp"
#include "common/kafka/records/control_record.hpp"
#include "tests/unit/broker/log/clean_bench.hpp"

namespace sealane::broker {
namespace {

class LogPurge : public ::testing::Test {
 protected:
    void SetUp() override {
        bench.config.min_cleanable_dirty_ratio = 0;
        bench.other_state = &producers;
        ASSERT_TRUE(bench.open());
    }
    static kafka::BatchOptions of_producer() {
        kafka::BatchOptions options;
        options.producer_id = ProducerId(7);
        options.producer_epoch = ProducerEpoch(0);
        return options;
    }
    void write_in_transaction(const std::string& key) {
        kafka::BatchOptions options = of_producer();
        options.transactional = true;
        options.base_sequence = sequence++;
        const auto token =
            producers.begin_verification(options.producer_id, options.producer_epoch);
        ASSERT_TRUE(producers.confirm(options.producer_id, options.producer_epoch, token));
        ASSERT_TRUE(bench.produce({{key, "value"}}, options));
    }
    void end_transaction(kafka::ControlType type) {
        const auto marker =
            kafka::build_transaction_marker(of_producer(), type, bench.world.wall(), 0);
        const BufferSlice bytes = BufferSlice::copy_of(marker.value().bytes().view());
        ASSERT_TRUE(
            bench.world.run(bench.log->append(bytes, LeaderEpoch(1), AppendOrigin::kCoordinator))
        );
    }
    void transaction(const std::string& key, kafka::ControlType type) {
        write_in_transaction(key);
        end_transaction(type);
    }
    void clean_after(Duration time, int cleanings = 1) {
        for (int i = 0; i < cleanings; ++i) {
            bench.world.advance(time);
            ASSERT_TRUE(bench.produce("filler", "x"));
            ASSERT_TRUE(bench.clean_all().value().finished);
        }
    }
    std::vector<AbortedRange> aborted(Offset from = Offset(0), Offset to = Offset(INT64_MAX)) {
        return bench.world.run(bench.log->aborted_in(from, to)).value();
    }
    std::size_t aborted_count() { return aborted().size(); }
    bool has_key(const std::string& key) {
        const auto records = bench.everything().value();
        return std::ranges::find(records, key, &KeyedRecord::key) != records.end();
    }
    void replace_snapshot(Offset at, const BufferSlice& bytes) {
        const std::string name = bench.path(segment_file_name(at, "snapshot"));
        ASSERT_TRUE(bench.world.run(runtime::write_file_atomically(bench.world.files(), name, bytes)
        ));
    }

    ProducerState producers;
    CleanBench bench{compacted_log(8U << 20U)};
    std::int32_t sequence = 0;
};

class LogWithoutSegment : public LogPurge {
 protected:
    // The segments hold an aborted record, its marker, and a committed transaction.
    void lose_segment_and_snapshots(Offset base) {
        write_in_transaction("aborted");
        ASSERT_TRUE(bench.world.run(bench.log->roll()));
        end_transaction(kafka::ControlType::kAbort);
        ASSERT_TRUE(bench.world.run(bench.log->roll()));
        transaction("committed", kafka::ControlType::kCommit);
        ASSERT_TRUE(bench.world.run(bench.log->close()));
        for (const int at : {1, 2, 4}) replace_snapshot(Offset(at), BufferSlice::copy_of("lost"));
        segment = bench.path(segment_file_name(base, kLogSuffix));
        ASSERT_TRUE(bench.world.run(bench.world.files().rename(segment, segment + ".away")));
    }
    void expect_abort_after_restore() {
        ASSERT_TRUE(bench.world.run(bench.world.files().rename(segment + ".away", segment)));
        ASSERT_TRUE(bench.open(Offset(4), true));
        EXPECT_EQ(aborted_count(), 1U);
    }
    std::string segment;
};

TEST_F(LogWithoutSegment, DoesNotOpenIfATransactionMayHaveEndedInTheGap) {
    lose_segment_and_snapshots(Offset(1));
    ASSERT_FALSE(bench.open(Offset(4), true));
    expect_abort_after_restore();
}

TEST_F(LogWithoutSegment, TakesNoSnapshotThatWouldHideItsAbortedTransactions) {
    lose_segment_and_snapshots(Offset(0));
    ASSERT_TRUE(bench.open(Offset(4), true));
    ASSERT_TRUE(bench.produce("later", "x"));
    ASSERT_TRUE(bench.world.run(bench.log->close()));
    expect_abort_after_restore();
}

// Ten segments of 400 offsets, in which every second transaction is aborted.
class ManyAborts : public LogPurge {
 protected:
    void SetUp() override {
        LogPurge::SetUp();
        for (int i = 1; i <= 1000; ++i) {
            transaction("aborted", kafka::ControlType::kAbort);
            transaction("committed", kafka::ControlType::kCommit);
            if (i % 100 == 0) ASSERT_TRUE(bench.world.run(bench.log->roll()));
        }
        bench.world.settle();
        ASSERT_TRUE(bench.checkpoint());
    }
    std::string& file(int base, std::string_view suffix) {
        return bench.world.files().content(bench.path(segment_file_name(Offset(base), suffix)));
    }
    void expect_all_listed() {
        EXPECT_EQ(aborted_count(), 1000U);
        for (Offset at(0); at < Offset(4000); at = at + 36)
            ASSERT_EQ(aborted(at, at + 4), (std::vector{AbortedRange{ProducerId(7), at, at + 1}}));
        EXPECT_LE(producers.history()->recent().size(), 64U);
        EXPECT_LT(file(4000, "snapshot").size(), 2500U);
    }
};

TEST_F(ManyAborts, AreListedFromFilesThatNoSnapshotRepeats) {
    expect_all_listed();
    EXPECT_EQ(file(400, "txnindex").size(), 100U * 34);
    ASSERT_TRUE(bench.open(bench.point));
    expect_all_listed();
    EXPECT_TRUE(bench.world.log_sink().warnings.empty());
}

TEST_F(ManyAborts, ADamagedFileIsRebuiltOrFailsTheRead) {
    ++file(400, "aborts").at(50);
    file(800, "aborts").clear();
    expect_all_listed();
    file(1200, "aborts").clear();
    ++file(1200, "log").back();
    const auto listed = bench.world.run(bench.log->aborted_in(Offset(1300), Offset(1310)));
    ASSERT_FALSE(listed);
    EXPECT_EQ(listed.error().code(), ErrorCode::kCorrupt);
}

TEST_F(ManyAborts, ASnapshotThatListsThemAllIsConverted) {
    ProducerSnapshot whole{producers.entries(), 8, {}};
    for (const AbortedRange& one : aborted())
        whole.aborted.push_back({one.producer, one.first, one.last, one.last + 1});
    replace_snapshot(Offset(4000), write_producer_snapshot(whole));
    for (int base = 0; base < 4000; base += 400) file(base, "aborts").clear();
    ASSERT_TRUE(bench.open(bench.point));
    expect_all_listed();
    EXPECT_TRUE(bench.world.log_sink().warnings.empty());
}

TEST_F(ManyAborts, AFileFromBeforeACleaningDoesNotListPurgedMarkers) {
    clean_after(2s, 2);
    const std::string stale = file(0, "aborts");
    EXPECT_EQ(aborted_count(), 1000U);
    clean_after(2s);
    EXPECT_EQ(aborted_count(), 0U);
    file(0, "aborts") = stale;
    ASSERT_TRUE(bench.open(bench.point));
    EXPECT_EQ(aborted_count(), 0U);
}

TEST_F(LogPurge, AnAbortedTransactionIsListedAsLongAsItsMarkerExists) {
    transaction("aborted", kafka::ControlType::kAbort);
    transaction("committed", kafka::ControlType::kCommit);
    clean_after(2s, 2);
    EXPECT_EQ(aborted_count(), 1U);
    clean_after(2s);
    EXPECT_EQ(aborted_count(), 0U);
    EXPECT_EQ(bench.log->purged_to(), Offset(2));
    EXPECT_TRUE(has_key("committed"));
}

TEST_F(LogPurge, OpeningCorrectsASnapshotThatListsPurgedMarkers) {
    // The markers are so far apart that the index is used to find them.
    for (int i = 0; i < 3; ++i) {
        for (int k = 0; k < 300; ++k)
            ASSERT_TRUE(bench.produce(std::to_string((i * 300) + k), std::string(2000, 'v')));
        transaction("aborted", kafka::ControlType::kAbort);
    }
    clean_after(2s, 2);
    const BufferSlice stale = producers.snapshot(bench.log->end_offset());
    clean_after(2s);
    ASSERT_EQ(aborted_count(), 1U)
        << "the producer's last batch keeps its header, and so its marker";
    replace_snapshot(bench.log->end_offset(), stale);
    ASSERT_TRUE(bench.open(bench.point));
    ASSERT_EQ(aborted_count(), 1U);
    EXPECT_EQ(aborted().front().last, Offset(905));
}

TEST_F(LogPurge, AnOldSnapshotDoesNotReopenATransactionWhoseMarkerIsPurged) {
    write_in_transaction("aborted");
    const BufferSlice while_open = producers.snapshot(Offset(1));
    end_transaction(kafka::ControlType::kAbort);
    producers.expire(WallTime{INT64_MAX}, bench.world.wall());
    clean_after(2s, 3);
    replace_snapshot(Offset(1), while_open);
    replace_snapshot(bench.log->end_offset(), BufferSlice::copy_of("damaged"));
    ASSERT_TRUE(bench.open(bench.point));
    EXPECT_EQ(producers.last_stable(bench.log->end_offset()), bench.log->end_offset());
}

TEST_F(LogPurge, AHoldKeepsOnlyWhatTheCopyLacksAndOnlyForItsTime) {
    ASSERT_TRUE(bench.produce("copied", std::nullopt));
    ASSERT_TRUE(bench.produce("lacking", std::nullopt));
    clean_after(0s);
    bench.holds = {{Offset(1), 10'000}};
    clean_after(10s);
    EXPECT_FALSE(has_key("copied"));
    EXPECT_TRUE(has_key("lacking"));
    EXPECT_EQ(bench.log->purged_to(), Offset(1));
    clean_after(2s);
    EXPECT_FALSE(has_key("lacking"));
    ASSERT_TRUE(bench.open(bench.point));
    EXPECT_EQ(bench.log->purged_to(), Offset(2));
}

TEST_F(LogPurge, NothingIsPurgedAheadOfACopyThatKeepsReading) {
    ASSERT_TRUE(bench.produce("deleted", std::nullopt));
    clean_after(0s);
    for (int i = 0; i < 5; ++i) {
        bench.log->note_copy_read(Offset(0));
        clean_after(40s);
    }
    EXPECT_TRUE(has_key("deleted"));
    clean_after(40s);
    EXPECT_FALSE(has_key("deleted"));
}

TEST_F(LogPurge, ACopyToleratesOnlyPurgesFromBeforeItBegan) {
    const auto follow = [this](std::int64_t purged_to) {
        return bench.world.run(bench.log->follow_purges(Offset(purged_to)));
    };
    EXPECT_TRUE(follow(50));
    ASSERT_TRUE(bench.produce("key", "value"));
    ASSERT_TRUE(bench.checkpoint());
    ASSERT_TRUE(bench.open(bench.point));
    EXPECT_TRUE(follow(50));
    const Status overtaken = follow(51);
    ASSERT_FALSE(overtaken);
    EXPECT_EQ(overtaken.error().code(), ErrorCode::kOffsetOutOfRange);
    ASSERT_TRUE(bench.world.run(bench.log->restart_at(Offset(0))));
    EXPECT_EQ(bench.log->purged_to(), Offset(0));
    EXPECT_TRUE(follow(51));
}

TEST_F(LogPurge, ACopiedTombstoneGetsItsWholeRetentionInTheCopy) {
    CleanBench source(compacted_log());
    ASSERT_TRUE(source.open());
    ASSERT_TRUE(source.produce("deleted", std::nullopt));
    ASSERT_TRUE(source.clean_all());
    const BufferSlice batches = source.read(Offset(0)).value().records.joined();
    ASSERT_TRUE(bench.world.run(bench.log->append_as_is(batches, OffsetGaps::kAllowed)));
    clean_after(1h);
    EXPECT_TRUE(has_key("deleted"));
    clean_after(2s);
    EXPECT_FALSE(has_key("deleted"));
}

TEST_F(LogPurge, ACopyOfACompactedLogKnowsWhereEachLeaderEpochEnds) {
    for (const std::int32_t epoch : {1, 1, 2, 2, 3, 3}) {
        kafka::RecordBatchBuilder builder({});
        ASSERT_TRUE(builder.add(kafka::text_record("key", "value", bench.world.wall())));
        const auto batch = std::move(builder).build();
        ASSERT_TRUE(bench.append(BufferSlice::copy_of(batch->bytes().view()), LeaderEpoch(epoch)));
    }
    ASSERT_EQ(bench.clean_all().value().dropped_records, 5U);
    CleanBench copy(compacted_log());
    ASSERT_TRUE(copy.open());
    const BufferSlice batches = bench.read(Offset(0)).value().records.joined();
    ASSERT_TRUE(copy.world.run(copy.log->append_as_is(batches, OffsetGaps::kAllowed)));
    EXPECT_EQ(copy.log->end_offset_for_epoch(LeaderEpoch(1)).end, Offset(2));
    EXPECT_EQ(copy.log->end_offset_for_epoch(LeaderEpoch(2)).end, Offset(4));
}

TEST_F(LogPurge, ALogThatStartsInsideABatchIsCompacted) {
    ASSERT_TRUE(bench.produce(std::vector<CleanBench::Entry>(100, {"key", "value"})));
    ASSERT_TRUE(bench.world.run(bench.log->delete_records(Offset(98))));
    ASSERT_TRUE(bench.clean_all());
    EXPECT_EQ(bench.everything().value().size(), 1U);
}

TEST(PurgeOffset, RisesWhenAnEarlyMarkerOutlastsAHold) {
    EXPECT_EQ(next_purge_offset(Offset(50), {Offset(10), false}, Offset(99)), Offset(50));
    EXPECT_EQ(next_purge_offset(Offset(50), {Offset(10), true}, Offset(99)), Offset(51));
}

TEST(PurgeOffset, IsZeroInTheFileOfAnEarlierRelease) {
    const auto bounds = decode_log_bounds(
        "version: 0\nlog_start: 1\nrecovery_point_limit: -1\nfirst_dirty: 5\nrewritten_to: 6\n", {}
    );
    EXPECT_EQ(bounds.value(), (LogBounds{Offset(1), kNoOffset, Offset(5), Offset(6), Offset(0)}));
}

}  // namespace
}  // namespace sealane::broker
