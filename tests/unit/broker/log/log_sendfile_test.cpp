// With real files and sockets: a response that is still queued when the log is truncated and
// appended to never delivers a valid batch other than the ones that were read.

#include "broker/log/partition_log.hpp"
#include "broker/log/segment/file_cache.hpp"
#include "broker/log/tail_cache.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "tests/unit/common/runtime_asio/world_fixture.hpp"

namespace sealane::broker {
namespace {

using runtime::Task;

constexpr std::int64_t kSmallBatches = 400;

// So many small batches of one size that new ones take exactly the places of old ones.
BufferSlice batches_of(char letter, std::int64_t count) {
    BufferChain all;
    for (std::int64_t i = 0; i < count; ++i) {
        kafka::RecordBatchBuilder builder({});
        EXPECT_TRUE(builder.add(kafka::text_record("k", std::string(30, letter), WallTime{1})));
        all.append(BufferSlice::copy_of(std::move(builder).build()->bytes().view()));
    }
    return BufferSlice::copy_of(all.joined().view());
}

enum class Queued : std::uint8_t { kInTheBroker, kInTheKernel };

class LogSendfile : public asio_runtime::WorldTest,
                    public testing::WithParamInterface<std::tuple<Queued, std::int64_t>> {
 protected:
    Task<Status> send_across_a_truncation(PartitionLog& log) {
        const auto [queued, keep] = GetParam();
        auto& network = world_.network();
        SEALANE_CO_TRY(const auto listener, co_await network.listen({"127.0.0.1", 0, {}}, {}));
        SEALANE_CO_TRY(
            const auto receiver, co_await network.connect(listener->local(), {}, soon())
        );
        SEALANE_CO_TRY(const auto sender, co_await listener->accept());

        sent_ = batches_of('a', kSmallBatches);
        SEALANE_CO_CHECK(co_await log.append(sent_, LeaderEpoch(1), AppendOrigin::kClient));
        LogRead request{Offset(0), sent_.size(), log.end_offset()};
        request.to_be_sent = true;
        SEALANE_CO_TRY(const auto response, co_await log.read(request));
        EXPECT_TRUE(response.records.has_stretches());

        if (queued == Queued::kInTheKernel)
            SEALANE_CO_CHECK(co_await sender->write(response.records, soon()));
        SEALANE_CO_CHECK(co_await log.truncate_to(Offset(keep)));
        SEALANE_CO_CHECK(co_await log.append(
            batches_of('b', kSmallBatches - keep), LeaderEpoch(2), AppendOrigin::kClient
        ));
        // This may fail, which closes the connection.
        if (queued == Queued::kInTheBroker) (void)co_await sender->write(response.records, soon());
        sender->close();

        MutableBuffer buffer(sent_.size());
        while (const auto count = co_await receiver->read_some(buffer.view(), soon()))
            received_.append(as_text(buffer.view().first(*count)));
        listener->close();
        co_return Status{};
    }

    BufferSlice sent_;
    std::string received_;
};

TEST_P(LogSendfile, NoOtherBatchArrivesWithAValidChecksum) {
    run([this]() -> Task<void> {
        FileCache files(world_.files(), 8);
        TailCache no_tail(0, 0);
        LogOpening opening;
        opening.directory = path("t-0");
        opening.topic_partition = {"t", PartitionId(0)};
        opening.topic_id = world_.random_uuid();
        const auto log = co_await PartitionLog::open({world_, files, no_tail}, std::move(opening));
        SEALANE_ASSERT(log.has_value());
        const Status done = co_await send_across_a_truncation(**log);
        EXPECT_TRUE(done) << done.error().to_string();
        EXPECT_EQ((*log)->end_offset(), Offset(kSmallBatches));
        EXPECT_TRUE(co_await (*log)->close());
    });
    const std::size_t size = sent_.size() / kSmallBatches;
    std::int64_t valid = 0;
    for (std::size_t at = 0; at + size <= received_.size(); at += size) {
        const ByteView bytes = as_bytes(std::string_view(received_).substr(at, size));
        const auto batch = kafka::RecordBatchView::parse(bytes);
        if (!batch || !batch->check_crc()) continue;
        ++valid;
        ASSERT_TRUE(same_bytes(bytes, sent_.view().subspan(at, size))) << "batch " << at / size;
    }
    EXPECT_GE(valid, std::get<1>(GetParam())) << "the batches below the truncation arrive";
}

INSTANTIATE_TEST_SUITE_P(
    Truncations,
    LogSendfile,
    testing::Combine(
        testing::Values(Queued::kInTheBroker, Queued::kInTheKernel), testing::Values(0, 3, 390)
    )
);

}  // namespace
}  // namespace sealane::broker
