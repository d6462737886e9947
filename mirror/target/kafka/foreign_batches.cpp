#include "mirror/target/kafka/foreign_batches.hpp"

#include "common/kafka/records/batch_cursor.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/kafka/records/record_reader.hpp"

namespace sealane::mirror {
namespace {

using kafka::RecordBatch;
using kafka::RecordBatchView;

// Producers fill batches of 16 KiB unless told otherwise: those are worth a place of their own.
constexpr std::size_t kSmallBytes = 8U << 10U;

// Whether a broker takes it from a producer: consecutive offsets, times of its own.
bool goes_as_it_is(const RecordBatchView& batch) {
    return batch.record_count() == batch.last_offset_delta() + 1 &&
           batch.timestamp_type() == kafka::TimestampType::kCreateTime &&
           !batch.attributes().has_delete_horizon();
}

class Joiner {
 public:
    explicit Joiner(std::size_t limit) : limit_(limit) {}

    Status add(const RecordBatch& batch) {
        const bool small = batch.size() < kSmallBytes;
        const bool joins =
            small && (waiting_.empty() || (bytes_ + batch.size() <= limit_ &&
                                           waiting_.front()->codec() == batch->codec()));
        if (!joins) SEALANE_CHECK(flush());
        waiting_.push_back(batch);
        bytes_ += batch.size();
        return small ? Status{} : flush();
    }

    Status flush() {
        const std::vector<RecordBatch> batches = std::exchange(waiting_, {});
        bytes_ = 0;
        if (batches.empty()) return {};
        if (batches.size() == 1 && goes_as_it_is(batches.front().view())) {
            const RecordBatch& batch = batches.front();
            made_.push_back(
                {batch.bytes(), {{batch->base_offset(), Offset(0), batch->record_count()}}}
            );
            return {};
        }
        return write_anew(batches);
    }

    std::vector<ForeignBatch> take() { return std::move(made_); }

 private:
    Status write_anew(const std::vector<RecordBatch>& batches) {
        kafka::RecordBatchBuilder builder({.codec = batches.front()->codec()});
        ForeignBatch made;
        for (const RecordBatch& batch : batches) {
            SEALANE_TRY(const auto records, kafka::read_records(batch));
            for (const kafka::Record& record : records) {
                const Offset place{builder.record_count()};
                if (!builder.add(record))
                    return fail(ErrorCode::kMessageTooLarge, "records do not fit into a batch");
                const bool goes_on =
                    !made.ranges.empty() &&
                    made.ranges.back().source + made.ranges.back().count == record.offset;
                if (goes_on) {
                    ++made.ranges.back().count;
                } else {
                    made.ranges.push_back({record.offset, place, 1});
                }
            }
        }
        if (builder.empty()) return {};  // compaction left the shell of a batch
        SEALANE_TRY(const RecordBatch built, std::move(builder).build());
        made.bytes = built.bytes();
        made_.push_back(std::move(made));
        return {};
    }

    std::size_t limit_;
    std::vector<RecordBatch> waiting_;
    std::size_t bytes_ = 0;
    std::vector<ForeignBatch> made_;
};

}  // namespace

Result<std::vector<ForeignBatch>> foreign_batches(
    const std::vector<SourceRun>& runs, std::size_t combined_bytes
) {
    Joiner joiner(combined_bytes);
    for (const SourceRun& run : runs) {
        kafka::BatchCursor cursor(run.records, kafka::Truncation::kIsError);
        while (true) {
            SEALANE_TRY(const auto batch, cursor.next());
            if (!batch) break;
            SEALANE_CHECK(joiner.add(*batch));
        }
    }
    SEALANE_CHECK(joiner.flush());
    return joiner.take();
}

}  // namespace sealane::mirror
