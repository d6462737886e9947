#pragma once
// A program that writes transactions into a cluster of a LinkBench, a batch a record.

#include "common/client/transactional_producer.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "tests/unit/mirror/app/link_bench.hpp"

namespace sealane::mirror::testing {

enum class End { kCommit, kAbort, kStayOpen };

class TransactionalWriter {
 public:
    TransactionalWriter(
        LinkBench& bench,
        TopicPartition partition,
        const std::string& id,
        std::size_t padding = 0,
        const std::string& host = "source"
    )
        : bench_(bench),
          partition_(std::move(partition)),
          padding_(padding),
          producer_(bench.cluster(host), id, 60s) {}

    // Texts "<tag>0", "<tag>1", ... What stays open is aborted by the next one.
    Task<void> transact(std::string tag, int count, End end) {
        Status done{};
        for (int tries = 0; tries < 30; ++tries) {
            done = co_await attempt(tag, count, end);
            if (done) co_return;
            co_await bench_.sleep(500ms);
        }
        ADD_FAILURE() << done.error().to_string();
    }

 private:
    static BufferSlice batch_of(const std::string& text) {
        kafka::RecordBatchBuilder builder(kafka::BatchOptions{});
        EXPECT_TRUE(builder.add(kafka::text_record(std::nullopt, text, WallTime{1'000'000})));
        return std::move(builder).build()->bytes();
    }
    Task<Status> attempt(std::string tag, int count, End end) {
        if (!begun_) SEALANE_CO_CHECK(co_await producer_.begin_anew(bench_.soon()));
        begun_ = false;
        for (int i = 0; i < count; ++i) {
            std::vector<client::TransactionalProducer::Batches> parts(1);
            parts[0].partition = partition_;
            parts[0].batches.push_back(
                batch_of(tag + std::to_string(i) + std::string(padding_, '.'))
            );
            SEALANE_CO_TRY(
                const auto written, co_await producer_.write(std::move(parts), bench_.soon())
            );
            if (written.front().error) co_return fail(*written.front().error);
        }
        if (end == End::kStayOpen) co_return Status{};
        if (end == End::kCommit) {
            SEALANE_CO_CHECK(co_await producer_.commit(bench_.soon()));
        } else {
            SEALANE_CO_CHECK(co_await producer_.begin_anew(bench_.soon()));
        }
        begun_ = true;
        co_return Status{};
    }

    LinkBench& bench_;
    TopicPartition partition_;
    std::size_t padding_;
    client::TransactionalProducer producer_;
    bool begun_ = false;
};

}  // namespace sealane::mirror::testing
