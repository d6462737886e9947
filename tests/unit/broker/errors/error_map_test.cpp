#include "broker/errors/error_map.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

TEST(ErrorMap, EveryErrorOfOursHasAWireCode) {
    for (std::int32_t code = 10'000; code <= 10'019; ++code) {
        const ErrorCode wire = wire_code(ErrorCode{code});
        EXPECT_TRUE(is_wire_code(wire)) << code;
        EXPECT_NE(wire, ErrorCode::kNone) << code;
        EXPECT_NE(wire, ErrorCode::kUnknownServerError) << code;
    }
    EXPECT_EQ(wire_code(ErrorCode::kNoSpace), ErrorCode::kKafkaStorageError);
}

TEST(ErrorMap, OldVersionsGetCodesTheyKnow) {
    using kafka::ApiKey;
    EXPECT_EQ(wire_code(ErrorCode::kNoSpace, ApiKey::kFetch, 5), ErrorCode::kNotLeaderOrFollower);
    EXPECT_EQ(wire_code(ErrorCode::kNoSpace, ApiKey::kFetch, 6), ErrorCode::kKafkaStorageError);
    EXPECT_EQ(
        wire_code(ErrorCode::kOffsetNotAvailable, ApiKey::kListOffsets, 4),
        ErrorCode::kLeaderNotAvailable
    );
    EXPECT_EQ(
        wire_code(ErrorCode::kOffsetNotAvailable, ApiKey::kListOffsets, 5),
        ErrorCode::kOffsetNotAvailable
    );
    EXPECT_EQ(
        wire_code(ErrorCode::kTopicDeletionDisabled, ApiKey::kDeleteTopics, 2),
        ErrorCode::kInvalidRequest
    );
    EXPECT_EQ(
        wire_code(ErrorCode::kNotLeaderOrFollower, ApiKey::kAddPartitionsToTxn, 3),
        ErrorCode::kUnknownTopicOrPartition
    );
}

TEST(ErrorMap, WhatTheTransactionCoordinatorSaysIsToldInTheTermsOfTheAsker) {
    using kafka::ApiKey;
    const auto produce = [](ErrorCode code, std::int16_t version) {
        return verification_code(code, ApiKey::kProduce, version);
    };
    const auto commit = [](ErrorCode code, std::int16_t version) {
        return verification_code(code, ApiKey::kTxnOffsetCommit, version);
    };
    EXPECT_EQ(produce(ErrorCode::kNetworkException, 12), ErrorCode::kNotEnoughReplicas);
    EXPECT_EQ(commit(ErrorCode::kNetworkException, 5), ErrorCode::kCoordinatorLoadInProgress);
    const ErrorCode busy = ErrorCode::kConcurrentTransactions;
    EXPECT_EQ(produce(busy, 11), ErrorCode::kNotEnoughReplicas);
    EXPECT_EQ(produce(busy, 12), busy);
    EXPECT_EQ(commit(busy, 4), ErrorCode::kCoordinatorLoadInProgress);
    EXPECT_EQ(commit(busy, 5), busy);
    EXPECT_EQ(produce(ErrorCode::kProducerFenced, 12), ErrorCode::kInvalidProducerEpoch);
    EXPECT_EQ(produce(ErrorCode::kNone, 12), ErrorCode::kNone);
}

TEST(ErrorMap, OnlyKafkaStreamsIsFencedWhereOthersAbort) {
    const std::string streams = "billing-4f1c-StreamThread-2-producer";
    for (const ErrorCode code : {ErrorCode::kTransactionAbortable, ErrorCode::kUnknownProducerId}) {
        EXPECT_EQ(commit_code(code, streams), ErrorCode::kInvalidProducerEpoch);
        EXPECT_EQ(commit_code(code, "billing-producer"), code);
    }
    for (const ErrorCode code : {ErrorCode::kNone, ErrorCode::kConcurrentTransactions})
        EXPECT_EQ(commit_code(code, streams), code);
}

TEST(ErrorMap, ClientsOfCoordinatorsAskAgainOrElsewhere) {
    EXPECT_EQ(coordinator_code(ErrorCode::kNoSpace), ErrorCode::kCoordinatorNotAvailable);
    EXPECT_EQ(coordinator_code(ErrorCode::kFencedLeaderEpoch), ErrorCode::kNotCoordinator);
    EXPECT_EQ(coordinator_code(ErrorCode::kIo), ErrorCode::kUnknownServerError);
    EXPECT_EQ(controller_code(Error(ErrorCode::kStopped, "")), ErrorCode::kNotController);
}

}  // namespace
}  // namespace sealane::broker
