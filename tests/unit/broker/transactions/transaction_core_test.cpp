#include "broker/transactions/transaction_machine.hpp"
#include "broker/transactions/transaction_record.hpp"

#include <gtest/gtest.h>

namespace sealane::broker::transactions {
namespace {

const TopicPartition kFirst{"t", PartitionId(0)};
const TopicPartition kSecond{"u", PartitionId(3)};

// Plays requests and time as the shell would: every step is appended and applied.
class Script {
 public:
    template <class R>
    R ask(Request request) {
        Effects effects;
        core.handle({now, wall}, ++ticket_, std::move(request), effects);
        if (fail_append && TransactionMachine::writes(effects)) {
            Effects instead;
            core.append_failed({now, wall}, std::move(effects), *fail_append, instead);
            effects = std::move(instead);
        }
        perform(effects);
        EXPECT_EQ(effects.answers.size(), 1U);
        return std::get<R>(effects.answers.at(0).reply);
    }
    InitReply init(std::optional<TransactionalProducer> expected = {}) {
        InitRequest request{"id", 60'000, expected, std::nullopt, lowest};
        if (expected) request.takeover = takeover_for(*expected);
        InitReply reply = ask<InitReply>(request);
        if (!reply.needs_id) return reply;
        request.fresh = ProducerId(next_id_++);
        return ask<InitReply>(request);
    }
    ErrorCode add(TransactionalProducer producer, TopicPartition partition = kFirst) {
        const AddRequest request{
            "id", producer, {partition}, false, version, takeover_for(producer)
        };
        return ask<AddReply>(request).error;
    }
    AddReply verify(TransactionalProducer producer, TopicPartition partition = kFirst) {
        return ask<AddReply>(AddRequest{"id", producer, {partition}, true, version});
    }
    EndReply end(TransactionalProducer producer, bool commit = true) {
        EndRequest request{"id", producer, commit, version, std::nullopt, takeover_for(producer)};
        EndReply reply = ask<EndReply>(request);
        if (!reply.needs_id) return reply;
        request.fresh = ProducerId(next_id_++);
        return ask<EndReply>(request);
    }
    // Markers are written.
    Completion complete() {
        const auto all = core.to_complete();
        EXPECT_EQ(all.size(), 1U);
        if (all.empty()) return {};
        const auto reply = ask<CompleteReply>(CompleteRequest{all[0].id, all[0].producer});
        EXPECT_EQ(reply.error, ErrorCode::kNone);
        return all[0];
    }
    void wait(Duration time) {
        now = now + time;
        wall.ms += to_ms(time);
        Effects effects;
        core.tick({now, wall}, effects);
        perform(effects);
    }
    void perform(const Effects& effects) {
        TransactionMachine::apply(effects, core);
        for (const auto& record : effects.records) log.push_back(record);
    }
    // Another coordinator takes over.
    void restart() {
        core = TransactionCore(TransactionConfig{});
        for (const auto& record : log) {
            const auto encoded = encode_record(record);
            const auto decoded = decode_record(encoded->key, encoded->value);
            ASSERT_TRUE(decoded && *decoded);
            core.apply(**decoded);
        }
        core.begin({now, wall});
    }
    void take_over() {
        wait(1s);
        takeover = wall;
        wait(1s);
    }
    // This cluster's producer ids begin at 100.
    [[nodiscard]] Takeover takeover_for(TransactionalProducer producer) const {
        if (is_pair) return WallTime{};
        return producer.id.value < 100 ? takeover : std::nullopt;
    }
    [[nodiscard]] const Transaction& state() const { return core.all().at("id"); }

    TransactionCore core{TransactionConfig{}};
    std::vector<TransactionRecord> log;
    std::optional<ErrorCode> fail_append;
    std::int16_t version = 0;
    ProducerId lowest{0};
    Takeover takeover;
    bool is_pair = false;
    Instant now{1'000'000'000};
    WallTime wall{1'700'000'000'000};
    std::int64_t next_id_ = 100;

 private:
    Ticket ticket_ = 0;
};

const TransactionalProducer kNewcomer{ProducerId(7), ProducerEpoch(12)};

TEST(TransactionCore, ANewcomerAbortsAndContinuesUnderAnIdOfThisCluster) {
    Script script;
    script.version = kEpochPerTransaction;
    EXPECT_EQ(script.add(kNewcomer), ErrorCode::kInvalidProducerIdMapping) << "without a link";
    script.take_over();
    EXPECT_EQ(script.add(kNewcomer), ErrorCode::kUnknownProducerId);
    EXPECT_EQ(script.end(kNewcomer).error, ErrorCode::kTransactionAbortable);
    const EndReply aborted = script.end(kNewcomer, false);
    EXPECT_EQ(aborted.error, ErrorCode::kNone);
    EXPECT_EQ(aborted.producer, (TransactionalProducer{ProducerId(100), ProducerEpoch(0)}));
    script.restart();
    EXPECT_EQ(script.end(kNewcomer, false).producer, aborted.producer) << "a lost response";
    EXPECT_EQ(script.end(kNewcomer).error, ErrorCode::kInvalidProducerIdMapping);
    EXPECT_EQ(script.add(aborted.producer), ErrorCode::kNone);
    EXPECT_EQ(script.end(aborted.producer).error, ErrorCode::kNone);
    EXPECT_TRUE(script.complete().commit);
}

TEST(TransactionCore, ANewcomerOfTheOlderProtocolGetsItsIdFromInitProducerId) {
    Script script;
    const auto before = script.init().producer;
    script.take_over();
    EXPECT_EQ(script.end(kNewcomer).error, ErrorCode::kUnknownProducerId);
    EXPECT_EQ(script.end(kNewcomer, false).error, ErrorCode::kNone);
    EXPECT_EQ(script.add(kNewcomer), ErrorCode::kUnknownProducerId);
    const auto now = script.init(kNewcomer).producer;
    EXPECT_EQ(script.init(kNewcomer).producer, now) << "a lost response";
    EXPECT_EQ(script.add(before), ErrorCode::kProducerFenced);
    EXPECT_EQ(script.add(now), ErrorCode::kNone);
}

TEST(TransactionCore, ANewcomerEndsWhatItsIdLeftOpenBeforeTheTakeover) {
    Script script;
    script.version = kEpochPerTransaction;
    const auto before = script.init().producer;
    EXPECT_EQ(script.add(before), ErrorCode::kNone);
    script.take_over();
    const auto now = script.end(kNewcomer, false).producer;
    const Completion markers = script.complete();
    EXPECT_FALSE(markers.commit);
    EXPECT_EQ(markers.producer.id, before.id);
    EXPECT_EQ(script.end(kNewcomer, false).producer, now) << "a lost response";
    EXPECT_EQ(script.add(before), ErrorCode::kInvalidProducerIdMapping);
    EXPECT_EQ(script.add(now), ErrorCode::kNone);
}

TEST(TransactionCore, AZombieFromTheOldPrimaryDoesNotFenceItsSuccessor) {
    Script script;
    script.version = kEpochPerTransaction;
    script.take_over();
    const auto successor = script.init().producer;
    EXPECT_EQ(script.end(kNewcomer, false).error, ErrorCode::kInvalidProducerIdMapping);
    EXPECT_EQ(script.init(kNewcomer).error, ErrorCode::kProducerFenced);
    EXPECT_EQ(script.add(kNewcomer), ErrorCode::kInvalidProducerIdMapping);
    EXPECT_EQ(script.add(successor), ErrorCode::kNone);
}

TEST(TransactionCore, AfterATakeoverAnExpiredTransactionIsFatalOnlyToAReplacedProducer) {
    for (const bool is_replaced : {false, true}) {
        Script script;
        script.is_pair = true;
        script.core.restart_timeouts(script.wall);
        const auto me = script.init().producer;
        EXPECT_EQ(script.add(me), ErrorCode::kNone);
        script.wait(60s);
        EXPECT_FALSE(script.complete().commit);
        if (is_replaced) EXPECT_EQ(script.init().error, ErrorCode::kNone);
        EXPECT_EQ(script.end(me).error, ErrorCode::kProducerFenced);
        const ErrorCode expected = is_replaced ? ErrorCode::kProducerFenced : ErrorCode::kNone;
        EXPECT_EQ(script.end(me, false).error, expected);
        EXPECT_EQ(script.add(me), ErrorCode::kProducerFenced);
        const InitReply again = script.init(me);
        EXPECT_EQ(again.error, expected);
        if (!is_replaced) EXPECT_EQ(script.add(again.producer), ErrorCode::kNone);
    }
}

TEST(TransactionCore, CommitsAcrossACoordinatorChange) {
    Script script;
    const auto me = script.init().producer;
    EXPECT_EQ(me, (TransactionalProducer{ProducerId(100), ProducerEpoch(0)}));
    EXPECT_EQ(script.add(me), ErrorCode::kNone);
    EXPECT_EQ(script.add(me, kSecond), ErrorCode::kNone);
    EXPECT_EQ(script.verify(me).partitions.at(0), ErrorCode::kNone);
    EXPECT_EQ(
        script.verify(me, {"x", PartitionId(0)}).partitions.at(0), ErrorCode::kTransactionAbortable
    );
    EXPECT_EQ(script.end(me).error, ErrorCode::kNone);
    EXPECT_EQ(script.end(me).error, ErrorCode::kConcurrentTransactions);
    EXPECT_EQ(script.add(me), ErrorCode::kConcurrentTransactions);
    EXPECT_EQ(script.verify(me).error, ErrorCode::kConcurrentTransactions);
    script.restart();
    const Completion completion = script.complete();
    EXPECT_TRUE(completion.commit);
    EXPECT_FALSE(completion.strict);
    EXPECT_EQ(completion.producer, me);
    EXPECT_EQ(completion.partitions, (std::vector{kFirst, kSecond}));
    EXPECT_EQ(script.end(me).error, ErrorCode::kNone);  // its answer got lost
    EXPECT_EQ(script.end(me, false).error, ErrorCode::kInvalidTxnState);
    EXPECT_EQ(script.verify(me).partitions.at(0), ErrorCode::kTransactionAbortable);
    EXPECT_EQ(script.add(me), ErrorCode::kNone);
    EXPECT_EQ(script.state().partitions.size(), 1U);
}

TEST(TransactionCore, ASuccessorFencesAndAbortsWhatIsOpen) {
    Script script;
    const auto old = script.init().producer;
    EXPECT_EQ(script.add(old), ErrorCode::kNone);
    EXPECT_EQ(script.init().error, ErrorCode::kConcurrentTransactions);
    EXPECT_EQ(script.end(old).error, ErrorCode::kConcurrentTransactions);
    EXPECT_EQ(script.add(old), ErrorCode::kConcurrentTransactions);
    EXPECT_EQ(script.init().error, ErrorCode::kConcurrentTransactions);
    const Completion completion = script.complete();
    EXPECT_FALSE(completion.commit);
    EXPECT_EQ(completion.producer.epoch, ProducerEpoch(1));
    EXPECT_EQ(script.end(old).error, ErrorCode::kProducerFenced);
    EXPECT_EQ(script.add(old), ErrorCode::kProducerFenced);
    const auto successor = script.init().producer;
    EXPECT_EQ(successor.epoch, ProducerEpoch(2));
    EXPECT_EQ(script.init(old).error, ErrorCode::kProducerFenced);
    EXPECT_EQ(script.add(successor), ErrorCode::kNone);
    // A zombie asks for an id: its successor's transaction goes on.
    EXPECT_EQ(script.init(old).error, ErrorCode::kProducerFenced);
    EXPECT_EQ(script.state().status, TransactionStatus::kOngoing);
}

TEST(TransactionCore, AProducerKeepsItsIdAfterAnError) {
    Script script;
    const auto me = script.init().producer;
    const auto next = script.init(me).producer;
    EXPECT_EQ(next, (TransactionalProducer{me.id, ProducerEpoch(1)}));
    EXPECT_EQ(script.init(me).producer, next);  // its answer got lost
    script.init();
    EXPECT_EQ(script.init(me).error, ErrorCode::kProducerFenced);
    EXPECT_EQ(script.init(next).error, ErrorCode::kProducerFenced);
}

TEST(TransactionCore, UsedUpEpochsGiveANewId) {
    Script script;
    auto me = script.init().producer;
    while (me.epoch.value < TransactionCore::kLastEpoch) me = script.init(me).producer;
    const auto fresh = script.init(me);
    EXPECT_EQ(fresh.error, ErrorCode::kNone);
    EXPECT_EQ(fresh.producer, (TransactionalProducer{ProducerId(101), ProducerEpoch(0)}));
    EXPECT_EQ(script.init(me).producer, fresh.producer);  // its answer got lost
    EXPECT_EQ(script.add(me), ErrorCode::kInvalidProducerIdMapping);
}

TEST(TransactionCore, ANewIdIsNotForWhoeverHadTheOldOne) {
    Script script;
    auto me = script.init().producer;
    while (me.epoch.value < TransactionCore::kLastEpoch) me = script.init(me).producer;
    const auto successor = script.init().producer;
    EXPECT_EQ(successor, (TransactionalProducer{ProducerId(101), ProducerEpoch(0)}));
    EXPECT_EQ(script.init(me).error, ErrorCode::kProducerFenced);
}

TEST(TransactionCore, AnIdThatMayBeAnothersIsGivenUp) {
    Script script;
    const auto me = script.init().producer;
    script.lowest = ProducerId(101);
    const auto fresh = script.init(me).producer;
    EXPECT_EQ(fresh, (TransactionalProducer{ProducerId(101), ProducerEpoch(0)}));
    EXPECT_EQ(script.init(me).producer, fresh);  // its answer got lost
    EXPECT_EQ(script.init(fresh).producer, (TransactionalProducer{fresh.id, ProducerEpoch(1)}));
}

// The epoch of the markers is not for transactions: a late marker would end the next one.
TEST(TransactionCore, WhoAbortsItsOwnTransactionGetsAnEpochAboveTheMarkers) {
    Script script;
    const auto me = script.init().producer;
    EXPECT_EQ(script.add(me), ErrorCode::kNone);
    EXPECT_EQ(script.init(me).error, ErrorCode::kConcurrentTransactions);
    EXPECT_EQ(script.complete().producer.epoch, ProducerEpoch(1));
    const auto next = script.init(me).producer;
    EXPECT_EQ(next, (TransactionalProducer{me.id, ProducerEpoch(2)}));
    EXPECT_EQ(script.init(me).producer, next);  // its answer got lost
}

TEST(TransactionCore, TimeoutsAbortAndFence) {
    Script script;
    const auto me = script.init().producer;
    EXPECT_EQ(script.add(me), ErrorCode::kNone);
    script.wait(59s);
    EXPECT_EQ(script.add(me, kSecond), ErrorCode::kNone);  // no more time for that
    EXPECT_EQ(script.state().status, TransactionStatus::kOngoing);
    script.restart();
    script.wait(1s);
    EXPECT_EQ(script.state().status, TransactionStatus::kPrepareAbort);
    EXPECT_EQ(script.complete().partitions.size(), 2U);
    EXPECT_EQ(script.end(me).error, ErrorCode::kProducerFenced);
    EXPECT_EQ(script.core.next_wake(), Instant::never());
}

TEST(TransactionCore, WhatCannotBeWrittenHasNotHappened) {
    Script script;
    const auto me = script.init().producer;
    script.fail_append = ErrorCode::kCoordinatorNotAvailable;
    EXPECT_EQ(script.add(me), ErrorCode::kCoordinatorNotAvailable);
    EXPECT_EQ(script.core.next_wake(), Instant::never());
    script.fail_append.reset();
    EXPECT_EQ(script.add(me), ErrorCode::kNone);
    script.fail_append = ErrorCode::kCoordinatorNotAvailable;
    EXPECT_EQ(script.end(me).error, ErrorCode::kCoordinatorNotAvailable);
    script.fail_append.reset();
    EXPECT_EQ(script.state().status, TransactionStatus::kOngoing);
    EXPECT_NE(script.core.next_wake(), Instant::never());
    EXPECT_EQ(script.end(me).error, ErrorCode::kNone);
}

TEST(TransactionCore, BadRequestsAreRefused) {
    Script script;
    InitRequest request{"id", 0, std::nullopt, std::nullopt};
    EXPECT_EQ(script.ask<InitReply>(request).error, ErrorCode::kInvalidTransactionTimeout);
    request.timeout_ms = 900'001;
    EXPECT_EQ(script.ask<InitReply>(request).error, ErrorCode::kInvalidTransactionTimeout);
    const TransactionalProducer nobody{ProducerId(5), ProducerEpoch(0)};
    EXPECT_EQ(script.add(nobody), ErrorCode::kInvalidProducerIdMapping);
    EXPECT_EQ(script.end(nobody).error, ErrorCode::kInvalidProducerIdMapping);
    const auto me = script.init().producer;
    EXPECT_EQ(script.end(me).error, ErrorCode::kInvalidTxnState);
    EXPECT_EQ(script.end(me, false).error, ErrorCode::kInvalidTxnState);
    EXPECT_EQ(script.add(nobody), ErrorCode::kInvalidProducerIdMapping);
}

TEST(TransactionCore, UnusedIdsAreForgottenOpenOnesAreNot) {
    Script script;
    const auto me = script.init().producer;
    const WallTime later{script.wall.ms + TransactionConfig{}.id_expiration_ms + 1};
    EXPECT_EQ(script.add(me), ErrorCode::kNone);
    Effects none;
    script.core.expire(later, 10, none);
    EXPECT_TRUE(none.records.empty());
    script.end(me);
    script.complete();
    Effects tombstone;
    script.core.expire(later, 10, tombstone);
    ASSERT_EQ(tombstone.records.size(), 1U);
    script.perform(tombstone);
    EXPECT_TRUE(script.core.all().empty());
}

// transaction.version 2: an epoch for each transaction.
class EpochPerTransaction : public ::testing::Test {
 protected:
    EpochPerTransaction() { script.version = kEpochPerTransaction; }
    Script script;
};

TEST_F(EpochPerTransaction, EndsGiveTheNextEpoch) {
    const auto me = script.init().producer;
    EXPECT_EQ(script.add(me), ErrorCode::kNone);
    const auto next = script.end(me).producer;
    EXPECT_EQ(next, (TransactionalProducer{me.id, ProducerEpoch(1)}));
    EXPECT_EQ(script.end(me).error, ErrorCode::kConcurrentTransactions);
    // Whatever comes next waits for the markers.
    EXPECT_EQ(script.end(next, false).error, ErrorCode::kConcurrentTransactions);
    EXPECT_EQ(script.add(next), ErrorCode::kConcurrentTransactions);
    const Completion completion = script.complete();
    EXPECT_TRUE(completion.strict);
    EXPECT_EQ(completion.producer, next);
    EXPECT_EQ(script.end(me).producer, next);  // its answer got lost
    EXPECT_EQ(script.end(me, false).error, ErrorCode::kInvalidTxnState);
    EXPECT_EQ(script.add(me), ErrorCode::kProducerFenced);
    EXPECT_EQ(script.add(next), ErrorCode::kNone);
    EXPECT_EQ(script.end(me).error, ErrorCode::kProducerFenced);
}

TEST_F(EpochPerTransaction, AnAbortOfNothingStillGivesANewEpoch) {
    const auto me = script.init().producer;
    EXPECT_EQ(script.end(me).error, ErrorCode::kInvalidTxnState);
    const auto next = script.end(me, false).producer;
    EXPECT_EQ(next.epoch, ProducerEpoch(1));
    EXPECT_TRUE(script.complete().partitions.empty());
    EXPECT_EQ(script.end(me, false).producer, next);
    EXPECT_EQ(script.end(next, false).producer.epoch, ProducerEpoch(2));
}

TEST_F(EpochPerTransaction, TheLastEpochGoesOnWithANewId) {
    auto me = script.init().producer;
    while (me.epoch.value < TransactionCore::kLastEpoch) me = script.init(me).producer;
    EXPECT_EQ(script.add(me), ErrorCode::kNone);
    const TransactionalProducer fresh{ProducerId(101), ProducerEpoch(0)};
    EXPECT_EQ(script.end(me).producer, fresh);
    EXPECT_EQ(script.init(fresh).error, ErrorCode::kConcurrentTransactions);
    EXPECT_EQ(script.add(fresh), ErrorCode::kConcurrentTransactions);
    EXPECT_EQ(script.end(fresh, false).error, ErrorCode::kConcurrentTransactions);
    script.restart();
    const Completion completion = script.complete();
    EXPECT_EQ(completion.producer, (TransactionalProducer{me.id, ProducerEpoch(INT16_MAX)}));
    EXPECT_EQ(script.end(me).producer, fresh);  // its answer got lost
    EXPECT_EQ(script.add(fresh), ErrorCode::kNone);
}

// Nobody may get the epoch that the markers have: there is none above it for the next ones.
TEST_F(EpochPerTransaction, ATimeoutInTheLastEpochGivesANewId) {
    auto me = script.init().producer;
    while (me.epoch.value < TransactionCore::kLastEpoch) me = script.init(me).producer;
    EXPECT_EQ(script.add(me), ErrorCode::kNone);
    script.wait(60s);
    EXPECT_EQ(script.complete().producer.epoch, ProducerEpoch(INT16_MAX));
    EXPECT_EQ(script.end(me).error, ErrorCode::kInvalidTxnState) << "it was not committed";
    const TransactionalProducer fresh{ProducerId(101), ProducerEpoch(0)};
    EXPECT_EQ(script.end(me, false).producer, fresh);
    EXPECT_EQ(script.end(me, false).producer, fresh);  // its answer got lost
    EXPECT_EQ(script.add(fresh), ErrorCode::kNone);
    EXPECT_EQ(script.end(fresh).error, ErrorCode::kNone);
    const Completion completion = script.complete();
    EXPECT_EQ(completion.producer, (TransactionalProducer{fresh.id, ProducerEpoch(1)}));
    EXPECT_TRUE(completion.strict);
}

// Earlier versions gave it away; its markers cannot be above it.
TEST_F(EpochPerTransaction, ATransactionInTheEpochOfMarkersEnds) {
    auto me = script.init().producer;
    Transaction open = script.state();
    open.epoch = ProducerEpoch(INT16_MAX);
    open.status = TransactionStatus::kOngoing;
    open.partitions = {kFirst};
    script.core.apply({"id", open});
    EXPECT_EQ(script.end({me.id, open.epoch}).producer.epoch, ProducerEpoch(0));
    EXPECT_FALSE(script.complete().strict);
}

TEST(TransactionRecord, IsKafkas) {
    const auto tombstone = encode_record({"txn-1", std::nullopt});
    const std::string key("\0\0\0\5txn-1", 9);
    EXPECT_TRUE(std::ranges::equal(tombstone->key.view(), as_bytes(key)));
    EXPECT_FALSE(tombstone->value);
    Transaction transaction;
    transaction.status = TransactionStatus::kPrepareAbort;
    transaction.producer = ProducerId(7);
    transaction.epoch = ProducerEpoch(3);
    transaction.next = ProducerId(9);
    transaction.timeout_ms = 1000;
    transaction.partitions = {kFirst, {"t", PartitionId(1)}, kSecond};
    transaction.updated = WallTime{5};
    transaction.started = WallTime{4};
    transaction.client_version = 2;
    const TransactionRecord record{"txn-1", transaction};
    const auto encoded = encode_record(record);
    const auto decoded = decode_record(encoded->key, encoded->value);
    ASSERT_TRUE(decoded && *decoded);
    EXPECT_EQ(**decoded, record);
    for (std::size_t size = 0; size < encoded->value->size(); ++size)
        EXPECT_FALSE(decode_record(encoded->key, encoded->value->slice(0, size))) << size;
}

}  // namespace
}  // namespace sealane::broker::transactions
