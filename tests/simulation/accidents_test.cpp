// The checks of the accidents scenario: what they excuse, and what they do not.

#include "common/kafka/records/record_batch_builder.hpp"
#include "tests/simulation/accidents/data_directory.hpp"

#include <gtest/gtest.h>

namespace sealane::simulation {
namespace {

class RecordLedgerTest : public testing::Test {
 protected:
    // The record's offset is its number, and it is sent at time 0.
    void write(
        const std::string& key,
        bool is_tombstone = false,
        TransactionOutcome outcome = TransactionOutcome::kCommitted
    ) {
        const std::size_t transaction = ledger_.begin_transaction();
        const RecordNumber number = ledger_.add({"t", key, is_tombstone, Instant{0}, transaction});
        ledger_.acknowledge(number, Offset(static_cast<std::int64_t>(number)));
        ledger_.set_outcome(transaction, outcome);
    }
    // The violations of a read at 10 s.
    std::string check(
        const RecordNumbers& served,
        const RecordNumbers& set_aside = {},
        const RecordNumbers& on_disks = {}
    ) {
        ServedLog log{"t", "b1", Instant{0} + 10s, {}};
        for (const RecordNumber number : served)
            log.records[Offset(static_cast<std::int64_t>(number))] = number;
        ledger_.check(log, set_aside, on_disks);
        std::string kinds;
        for (const auto& violation : report_.take())
            kinds += (kinds.empty() ? "" : " ") + violation.kind;
        return kinds;
    }

    checker::Report report_;
    RecordLedger ledger_{report_};
};

TEST_F(RecordLedgerTest, ACommittedRecordMustBeServed) {
    write("a");
    ledger_.forget_destroyed({});
    EXPECT_EQ(check({}), "destroyed-record");
    EXPECT_EQ(check({}, {}, {0}), "hidden-record");
    EXPECT_EQ(check({}, {0}, {0}), "not-repaired");
    EXPECT_EQ(check({0}), "");
}

TEST_F(RecordLedgerTest, AfterAForcedLossWhatADiskHeldMustBeSetAside) {
    for (const char* key : {"elected", "held", "destroyed"}) write(key);
    ledger_.allow_setting_aside("t", {0});
    ledger_.forget_destroyed({0, 1});
    EXPECT_EQ(check({}, {0, 1}), "not-repaired");
    EXPECT_EQ(check({0}), "destroyed-record");
    EXPECT_EQ(check({0}, {1}), "");
}

TEST_F(RecordLedgerTest, RetentionAndTrimmingExcuseOnlyWhatTheyReach) {
    write("a");
    write("b");
    ledger_.rules("t").retention = 11s;
    ledger_.rules("t").trimmed_to = Offset(1);
    EXPECT_EQ(check({1}), "");
    EXPECT_EQ(check({}), "destroyed-record");
    ledger_.rules("t").retention = 9s;
    EXPECT_EQ(check({}), "");
}

TEST_F(RecordLedgerTest, AnAbortedRecordIsNeverReadAndSupersedesNothing) {
    ledger_.rules("t").delete_retention = 1s;
    write("a");
    write("a");
    write("a", false, TransactionOutcome::kNotCommitted);
    EXPECT_EQ(check({1}), "");
    EXPECT_EQ(check({0}), "destroyed-record");
    EXPECT_EQ(check({1, 2}), "aborted-read");
}

TEST_F(RecordLedgerTest, ATombstoneOutlivesItsValueAndItsRetention) {
    write("a");
    write("a", true);
    ledger_.rules("t").delete_retention = 11s;
    EXPECT_EQ(check({}), "destroyed-record");
    ledger_.rules("t").delete_retention = 9s;
    EXPECT_EQ(check({}), "");
    EXPECT_EQ(check({0, 1}), "");
    EXPECT_EQ(check({0}), "deleted-key");
}

TEST_F(RecordLedgerTest, ARecordThatWasReadCountsAsCommitted) {
    write("a", false, TransactionOutcome::kUnknown);
    EXPECT_EQ(check({}), "");
    EXPECT_EQ(check({0}), "");
    EXPECT_EQ(check({}), "destroyed-record");
}

TEST(DataDirectory, FindsRecordsBehindDamageAndRestoresASnapshot) {
    const TopicPartition partition{"t", PartitionId(0)};
    Disk disk;
    disk.make_directories("/data/t-0");
    const auto file =
        disk.open("/data/t-0/00000000000000000000.log", runtime::OpenMode::kCreate).value();
    for (const std::int64_t offset : {0, 1, 2}) {
        kafka::Record record = kafka::text_record("key", "value");
        set_record_number(record, static_cast<RecordNumber>(offset));
        kafka::RecordBatchBuilder builder({.base_offset = Offset(offset)});
        ASSERT_TRUE(builder.add(record));
        file->write(file->bytes().size(), std::move(builder).build()->bytes().view());
    }
    const DirectorySnapshot snapshot = take_snapshot(disk, kDataDirectory);

    file->flip_bit(file->bytes().size() / 2);
    EXPECT_EQ(records_before_first_gap(disk, partition), RecordNumbers{0});
    EXPECT_EQ(records_on_disk(disk), (RecordNumbers{0, 2}));
    EXPECT_EQ(records_set_aside(disk), RecordNumbers{});
    ASSERT_TRUE(disk.rename("/data/t-0", "/data/t-0.1-damaged"));
    EXPECT_EQ(records_set_aside(disk), (RecordNumbers{0, 2}));

    restore_snapshot(disk, snapshot);
    Rng rng(1);
    disk.crash(rng);
    EXPECT_EQ(records_before_first_gap(disk, partition), (RecordNumbers{0, 1, 2}));
    EXPECT_EQ(records_set_aside(disk), RecordNumbers{});
}

}  // namespace
}  // namespace sealane::simulation
