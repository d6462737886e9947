#include "mirror/target/kafka/foreign_batches.hpp"

#include "common/kafka/records/record_reader.hpp"
#include "tests/unit/mirror/link/source_batches.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

using kafka::CarriedRange;
using kafka::RecordBatch;
using testing::bytes_of;
using testing::data_batch;

constexpr std::size_t kCombined = 64U << 10U;

std::vector<ForeignBatch> made_of(const std::vector<RecordBatch>& batches) {
    SourceRun run;
    run.records = bytes_of(batches);
    const auto made = foreign_batches({run}, kCombined);
    EXPECT_TRUE(made) << made.error().to_string();
    return made.value_or(std::vector<ForeignBatch>{});
}

std::vector<kafka::Record> records_in(const ForeignBatch& batch) {
    return *kafka::read_records(*RecordBatch::parse(batch.bytes));
}

RecordBatch large_batch(std::int64_t base, kafka::TimestampType type) {
    kafka::RecordBatchBuilder builder({.base_offset = Offset(base), .timestamp_type = type});
    EXPECT_TRUE(builder.add(kafka::text_record("k", std::string(20'000, 'x'), WallTime{5})));
    EXPECT_TRUE(builder.add(kafka::text_record("k", "y", WallTime{9})));
    return *std::move(builder).build();
}

TEST(ForeignBatches, ALargeBatchGoesAsItIs) {
    const RecordBatch batch = large_batch(100, kafka::TimestampType::kCreateTime);
    const auto made = made_of({batch});
    ASSERT_EQ(made.size(), 1U);
    EXPECT_EQ(made[0].bytes, batch.bytes());
    EXPECT_EQ(made[0].ranges, (std::vector{CarriedRange{Offset(100), Offset(0), 2}}));
}

TEST(ForeignBatches, SmallOnesAreJoinedInTheirOrder) {
    const auto made = made_of(
        {data_batch(10, 2),
         data_batch(12, 1),
         large_batch(13, kafka::TimestampType::kCreateTime),
         data_batch(15, 1)}
    );
    ASSERT_EQ(made.size(), 3U);
    const auto records = records_in(made[0]);
    ASSERT_EQ(records.size(), 3U);
    EXPECT_EQ(records[2].value->text(), "r12");
    EXPECT_EQ(records[2].offset, Offset(2));
    EXPECT_EQ(made[0].ranges, (std::vector{CarriedRange{Offset(10), Offset(0), 3}}));
    EXPECT_EQ(made[2].ranges.front().source, Offset(15));
}

TEST(ForeignBatches, HolesOfCompactionAreClosed) {
    kafka::RecordBatchBuilder builder({.base_offset = Offset(5)});
    EXPECT_TRUE(builder.add_at(Offset(5), kafka::text_record("a", "1", WallTime{1})));
    EXPECT_TRUE(builder.add_at(Offset(9), kafka::text_record("b", "2", WallTime{1})));
    const auto made = made_of({*std::move(builder).build()});
    ASSERT_EQ(made.size(), 1U);
    const RecordBatch batch = *RecordBatch::parse(made[0].bytes);
    EXPECT_EQ(batch->last_offset_delta(), 1);
    EXPECT_EQ(
        made[0].ranges,
        (std::vector{CarriedRange{Offset(5), Offset(0), 1}, CarriedRange{Offset(9), Offset(1), 1}})
    );
}

TEST(ForeignBatches, AppendTimesBecomeTheRecordsOwn) {
    const RecordBatch batch = large_batch(0, kafka::TimestampType::kLogAppendTime);
    const auto made = made_of({batch});
    ASSERT_EQ(made.size(), 1U);
    EXPECT_EQ(
        (*RecordBatch::parse(made[0].bytes))->timestamp_type(), kafka::TimestampType::kCreateTime
    );
    EXPECT_EQ(records_in(made[0]).front().timestamp, kafka::read_records(batch)->front().timestamp);
}

}  // namespace
}  // namespace sealane::mirror
