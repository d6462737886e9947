// What a consumer's fetch returns where compaction has left batches without records.

#include "common/kafka/records/record_batch.hpp"
#include "tests/unit/broker/replication/replication_fixture.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace sealane::broker {
namespace {

using runtime::Task;

// Compaction keeps the last batch of each segment, if need be without records.
class EmptyBatches : public ReplicationTest {
 protected:
    static constexpr int kBatches = 300;
    static constexpr std::int32_t kEmptyBytes = kafka::batch_layout::kHeaderSize;

    void SetUp() override {
        start_all(3);
        create_topic({{"cleanup.policy", "compact"}, {"segment.bytes", "1024"}});
        write(kBatches);
        const PartitionLog& log = replica(leader())->log();
        ASSERT_TRUE(run_until([&] { return log.first_dirty_offset() > Offset(kBatches / 2); }));
    }
    void TearDown() override { stop_asking(); }

    // The record count and the next offset of each batch in the last partition of the response.
    using Batches = std::vector<std::pair<std::int32_t, Offset>>;
    Batches batches_for(const kafka::FetchRequest& request) {
        Batches batches;
        run([&]() -> Task<void> {
            const auto response = co_await ask(leader(), request);
            const auto& data = response.responses.at(0).partitions.back();
            EXPECT_EQ(data.error_code, ErrorCode::kNone);
            for (BufferSlice rest = data.records->joined(); !rest.empty();) {
                const auto batch = kafka::RecordBatchView::parse(rest.view()).value();
                batches.emplace_back(batch.record_count(), batch.next_offset());
                rest = rest.from(batch.size());
            }
        });
        return batches;
    }
    Batches batches_from(Offset from, std::int32_t max_bytes) {
        kafka::FetchRequest request = fetch(leader(), from);
        request.topics[0].partitions[0].partition_max_bytes = max_bytes;
        return batches_for(request);
    }
    static bool has_record(const Batches& batches) {
        return std::ranges::any_of(batches, [](const auto& batch) { return batch.first > 0; });
    }
};

// librdkafka reports MSG_SIZE_TOO_LARGE for the eleventh response without a record.
TEST_F(EmptyBatches, NeverFillAResponseAloneAndAreNotLeftOut) {
    Batches stored;
    for (Offset at{0}; at < Offset(kBatches); at = stored.back().second) {
        const Batches one = batches_from(at, 1);
        ASSERT_EQ(one.size(), 1U);
        stored.push_back(one.front());
    }
    const auto empty =
        static_cast<std::int32_t>(std::ranges::count(stored, 0, &Batches::value_type::first));
    ASSERT_GT(empty, 10);
    // With the second limit, the first record is beyond it.
    for (const std::int32_t max_bytes : {1 << 20, (empty * kEmptyBytes) + 1}) {
        Batches read;
        for (Offset at{0}; at < Offset(kBatches); at = read.back().second) {
            const Batches some = batches_from(at, max_bytes);
            ASSERT_TRUE(has_record(some)) << "at offset " << at.value;
            read.insert(read.end(), some.begin(), some.end());
        }
        EXPECT_EQ(read, stored);
    }
}

TEST_F(EmptyBatches, DoNotTakeTheLastBytesOfAResponse) {
    kafka::FetchRequest request = fetch(leader(), Offset(kBatches - 1));
    request.topics[0].partitions.push_back(fetch(leader(), Offset(0)).topics[0].partitions[0]);
    EXPECT_TRUE(has_record(batches_for(request)));
    request.max_bytes = 4 * kEmptyBytes;
    EXPECT_EQ(batches_for(request), Batches{});
}

}  // namespace
}  // namespace sealane::broker
