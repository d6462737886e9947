#include "broker/transactions/producer_state.hpp"

#include "common/base/crc32c.hpp"
#include "common/base/endian.hpp"
#include "common/kafka/records/batch_patch.hpp"
#include "common/kafka/records/record_batch_builder.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

struct Written {
    std::int64_t producer = 7;
    std::int16_t epoch = 0;
    std::int32_t sequence = 0;
    std::int32_t records = 1;
    std::int64_t time = 1000;
    bool transactional = false;
    AppendOrigin origin = AppendOrigin::kClient;
};

kafka::RecordBatch batch_of(const Written& written, Offset base = Offset(0)) {
    kafka::BatchOptions options;
    options.producer_id = ProducerId(written.producer);
    options.producer_epoch = ProducerEpoch(written.epoch);
    options.base_sequence = written.sequence;
    options.base_offset = base;
    options.transactional = written.transactional;
    kafka::RecordBatchBuilder builder(options);
    for (std::int32_t i = 0; i < written.records; ++i) {
        EXPECT_TRUE(builder.add(WallTime{written.time + i}, std::nullopt, as_bytes("v")));
    }
    return *std::move(builder).build();
}

// A leader's log, as far as producer state sees it.
class Log {
 public:
    Result<std::optional<DuplicateAppend>> admit(const Written& written) {
        const kafka::RecordBatch batch = batch_of(written, end);
        const std::array views{batch.view()};
        auto answer = state.admit(views, written.origin);
        if (answer && !*answer) {
            state.apply(batch.view(), AppendOrigin::kClient);
            end = batch->next_offset();
        }
        return answer;
    }
    bool appends(const Written& written) {
        const auto answer = admit(written);
        return answer && !*answer;
    }
    ErrorCode refusal(const Written& written) {
        const auto answer = admit(written);
        return answer ? ErrorCode::kNone : answer.error().code();
    }
    // The first attempt must get a retriable error. Returns the result of the retry.
    ErrorCode retried(Written written) {
        EXPECT_EQ(refusal(written), ErrorCode::kNotEnoughReplicas);
        written.origin = AppendOrigin::kClientRetry;
        return refusal(written);
    }
    ProducerState state;
    Offset end{100};
};

TEST(ProducerState, RepeatsOfTheLastFiveBatchesAreAnsweredAsTheFirstTime) {
    Log log;
    for (std::int32_t i = 0; i < 8; ++i)
        EXPECT_TRUE(log.appends({.sequence = i * 3, .records = 3}));
    for (std::int32_t i = 3; i < 8; ++i) {
        const auto answer = log.admit({.sequence = i * 3, .records = 3});
        ASSERT_TRUE(answer.has_value() && answer->has_value()) << i;
        EXPECT_EQ((*answer)->base_offset, Offset(100 + i * 3));
        EXPECT_EQ((*answer)->last_offset, Offset(100 + i * 3 + 2));
    }
    EXPECT_EQ(log.refusal({.sequence = 6, .records = 3}), ErrorCode::kOutOfOrderSequenceNumber);
    EXPECT_EQ(log.end, Offset(124));
}

TEST(ProducerState, SequencesContinueAndWrap) {
    Log log;
    EXPECT_EQ(log.retried({.sequence = INT32_MAX - 1, .records = 2}), ErrorCode::kNone);
    EXPECT_EQ(log.retried({.sequence = 1}), ErrorCode::kOutOfOrderSequenceNumber);
    EXPECT_TRUE(log.appends({.sequence = 0}));
    EXPECT_EQ(log.retried({.sequence = 2}), ErrorCode::kOutOfOrderSequenceNumber);
    EXPECT_TRUE(log.appends({.sequence = 1}));
}

TEST(ProducerState, ANewEpochStartsAtZeroAndFencesTheOld) {
    Log log;
    EXPECT_TRUE(log.appends({.sequence = 0}));
    EXPECT_EQ(log.retried({.epoch = 2, .sequence = 1}), ErrorCode::kOutOfOrderSequenceNumber);
    EXPECT_TRUE(log.appends({.epoch = 2, .sequence = 0}));
    EXPECT_EQ(log.refusal({.epoch = 1, .sequence = 0}), ErrorCode::kInvalidProducerEpoch);
    const auto again = log.admit({.epoch = 2, .sequence = 0});
    EXPECT_TRUE(again.has_value() && again->has_value());
}

// In each round the first of five batches in flight is refused before it reaches the log.
TEST(ProducerState, BatchesAfterARefusedOneAreRetriedInOrder) {
    Log log;
    const Written new_producer{.sequence = 0};
    const Written known_producer{.sequence = 5};
    const Written new_epoch{.epoch = 1, .sequence = 0};
    for (const Written& refused : {new_producer, known_producer, new_epoch}) {
        for (std::int32_t i = 1; i < 5; ++i) {
            const Written later{.epoch = refused.epoch, .sequence = refused.sequence + i};
            EXPECT_EQ(log.refusal(later), ErrorCode::kNotEnoughReplicas);
        }
        for (std::int32_t i = 0; i < 5; ++i)
            EXPECT_TRUE(log.appends({.epoch = refused.epoch, .sequence = refused.sequence + i}));
    }
    EXPECT_EQ(log.end, Offset(115));
}

TEST(ProducerState, AGapThatRetriesDoNotCloseIsReportedAndNeverWritten) {
    Log log;
    EXPECT_TRUE(log.appends({.sequence = 0}));
    EXPECT_EQ(log.refusal({.sequence = 5}), ErrorCode::kNotEnoughReplicas);
    for (int round = 0; round < 3; ++round) {
        EXPECT_EQ(log.refusal({.sequence = 6}), ErrorCode::kNotEnoughReplicas);
        EXPECT_EQ(log.retried({.sequence = 5}), ErrorCode::kOutOfOrderSequenceNumber);
    }
    EXPECT_TRUE(log.appends({.epoch = 1, .sequence = 0}));
}

// The old writer had acknowledged sequences 1 to 9, which never came here.
TEST(ProducerState, AfterATakeoverAProducerGoesOnBehindWhatIsMissing) {
    Log log;
    EXPECT_TRUE(log.appends({.sequence = 0}));
    log.state.writes_since(log.end);
    // The request before it was refused while this cluster did not write yet: its turn comes first.
    EXPECT_EQ(log.refusal({.sequence = 12}), ErrorCode::kNotEnoughReplicas);
    EXPECT_EQ(log.refusal({.sequence = 14}), ErrorCode::kNotEnoughReplicas);
    EXPECT_EQ(log.retried({.sequence = 10, .records = 2}), ErrorCode::kNone);
    EXPECT_TRUE(log.appends({.sequence = 12}));
    EXPECT_EQ(log.retried({.sequence = 14}), ErrorCode::kOutOfOrderSequenceNumber);
    // Neither is a new epoch known whose beginning is missing, nor a producer that began there.
    for (const Written& first :
         {Written{.epoch = 1, .sequence = 5}, Written{.producer = 8, .sequence = 5}}) {
        log.state.writes_since(log.end);
        EXPECT_EQ(log.retried(first), ErrorCode::kNone);
    }
}

// It may have lost its beginning: clients abort it and go on in a new epoch.
TEST(ProducerState, AfterATakeoverATransactionThatLacksRecordsIsAborted) {
    Log log;
    EXPECT_TRUE(log.appends({.sequence = 0}));
    log.state.writes_since(log.end);
    for (int tries = 0; tries < 2; ++tries)
        EXPECT_EQ(
            log.refusal({.sequence = 9, .transactional = true}), ErrorCode::kUnknownProducerId
        );
}

TEST(ProducerState, AfterATakeoverWhatIsHereIsStillKnown) {
    Log log;
    EXPECT_TRUE(log.appends({.sequence = 0, .records = 3}));
    EXPECT_TRUE(log.appends({.sequence = 3}));
    log.state.writes_since(log.end);
    const auto again = log.admit({.sequence = 0, .records = 3});
    EXPECT_TRUE(again.has_value() && again->has_value());
    EXPECT_EQ(log.refusal({.sequence = 1}), ErrorCode::kOutOfOrderSequenceNumber);
    EXPECT_TRUE(log.appends({.sequence = 4}));
}

TEST(ProducerState, BatchesOfOtherLeadersAreTakenAsTheyAre) {
    ProducerState state;
    const kafka::RecordBatch batch = batch_of({.sequence = 50, .records = 5}, Offset(10));
    state.apply(batch.view(), AppendOrigin::kAsIs);
    const kafka::RecordBatch next = batch_of({.sequence = 99});
    const std::array later{next.view()};
    EXPECT_TRUE(state.admit(later, AppendOrigin::kAsIs).has_value());
    EXPECT_FALSE(state.admit(later, AppendOrigin::kClient).has_value());
    EXPECT_EQ(state.next_unused_id(), 8);
}

TEST(ProducerState, SnapshotsBringEverythingBack) {
    Log log;
    for (std::int64_t producer = 0; producer < 50; ++producer) {
        for (std::int32_t i = 0; i <= producer % 7; ++i) {
            EXPECT_TRUE(log.appends({.producer = producer, .sequence = i * 2, .records = 2}));
        }
    }
    ProducerState restored;
    ASSERT_TRUE(restored.load(log.state.snapshot(log.end)).has_value());
    EXPECT_EQ(restored.entries(), log.state.entries());
    EXPECT_EQ(restored.next_unused_id(), 50);
}

TEST(ProducerState, KafkasSnapshotIsRead) {
    // Version 1, checksum, one producer: id 7, epoch 1, last sequence 4, last offset 90, delta 4.
    std::string bytes("\0\1\0\0\0\0\0\0\0\1", 10);
    bytes += std::string("\0\0\0\0\0\0\0\7\0\1\0\0\0\4\0\0\0\0\0\0\0\x5a\0\0\0\4", 26);
    bytes += std::string("\0\0\0\0\0\0\x03\xe8\xff\xff\xff\xff", 12) + std::string(8, '\xff');
    const MutableByteView view = std::as_writable_bytes(std::span(bytes));
    store_be<std::uint32_t>(view.data() + 2, crc32c(view.subspan(6)));
    ProducerState state;
    ASSERT_TRUE(state.load(BufferSlice::copy_of(bytes)).has_value());
    ASSERT_EQ(state.entries().size(), 1U);
    const ProducedBatch* latest = state.entries().at(ProducerId(7)).latest();
    ASSERT_NE(latest, nullptr);
    EXPECT_EQ(latest->first_sequence, 0);
    EXPECT_EQ(latest->base_offset(), Offset(86));
    bytes[12] = 1;
    EXPECT_EQ(state.load(BufferSlice::copy_of(bytes)).error().code(), ErrorCode::kCorrupt);
}

TEST(ProducerState, EveryCutSnapshotIsRefused) {
    Log log;
    for (std::int32_t i = 0; i < 6; ++i) EXPECT_TRUE(log.appends({.sequence = i}));
    const BufferSlice whole = log.state.snapshot(log.end);
    for (std::size_t size = 0; size < whole.size(); ++size) {
        ProducerState state;
        EXPECT_FALSE(state.load(whole.slice(0, size)).has_value()) << size;
    }
}

TEST(ProducerState, AProducerWithoutTimesIsKeptAsLongAsOthers) {
    Log log;
    EXPECT_TRUE(log.appends({.sequence = 0, .time = -1}));
    log.state.expire(WallTime{4000}, WallTime{5000});
    const auto repeated = log.admit({.sequence = 0, .time = -1});
    ASSERT_TRUE(repeated && *repeated);  // still known as a duplicate
    log.state.expire(WallTime{5000}, WallTime{6000});
    EXPECT_EQ(log.state.entries().size(), 1U);
    log.state.expire(WallTime{5001}, WallTime{6001});
    EXPECT_TRUE(log.state.entries().empty());
}

TEST(ProducerState, ProducersThatAreGoneAreForgotten) {
    Log log;
    EXPECT_TRUE(log.appends({.producer = 1, .sequence = 0}));
    log.state.expire(WallTime{1000}, WallTime{5000});
    EXPECT_EQ(log.state.entries().size(), 1U);
    log.state.expire(WallTime{1001}, WallTime{5000});
    EXPECT_TRUE(log.state.entries().empty());
    EXPECT_EQ(log.retried({.producer = 1, .sequence = 77}), ErrorCode::kNone);
}

}  // namespace
}  // namespace sealane::broker
