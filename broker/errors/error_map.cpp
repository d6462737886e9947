#include "broker/errors/error_map.hpp"

#include <array>

namespace sealane::broker {

namespace {

struct Downgrade {
    kafka::ApiKey api;
    std::int16_t before;  // versions below this do not know the code
    ErrorCode code;
    ErrorCode instead;
};

using enum ErrorCode;
using kafka::ApiKey;

constexpr auto kDowngrades = std::to_array<Downgrade>({
    {ApiKey::kProduce, 4, kKafkaStorageError, kNotLeaderOrFollower},
    {ApiKey::kFetch, 6, kKafkaStorageError, kNotLeaderOrFollower},
    {ApiKey::kMetadata, 6, kListenerNotFound, kLeaderNotAvailable},
    {ApiKey::kMetadata, 10, kUnknownTopicId, kUnknownTopicOrPartition},
    {ApiKey::kFetch, 13, kUnknownTopicId, kUnknownTopicOrPartition},
    {ApiKey::kProduce, 13, kUnknownTopicId, kUnknownTopicOrPartition},
    {ApiKey::kDeleteTopics, 6, kUnknownTopicId, kUnknownTopicOrPartition},
    {ApiKey::kDeleteTopics, 3, kTopicDeletionDisabled, kInvalidRequest},
    {ApiKey::kListOffsets, 5, kOffsetNotAvailable, kLeaderNotAvailable},
    {ApiKey::kProduce, 11, kTransactionAbortable, kInvalidTxnState},
    {ApiKey::kInitProducerId, 4, kProducerFenced, kInvalidProducerEpoch},
    {ApiKey::kAddPartitionsToTxn, 2, kProducerFenced, kInvalidProducerEpoch},
    // Java's and librdkafka's transactions would end over the one that producers retry.
    {ApiKey::kAddPartitionsToTxn, 4, kNotLeaderOrFollower, kUnknownTopicOrPartition},
    {ApiKey::kAddOffsetsToTxn, 2, kProducerFenced, kInvalidProducerEpoch},
    {ApiKey::kEndTxn, 2, kProducerFenced, kInvalidProducerEpoch},
    {ApiKey::kTxnOffsetCommit, 2, kCoordinatorLoadInProgress, kCoordinatorNotAvailable},
    {ApiKey::kTxnOffsetCommit, 4, kTransactionAbortable, kInvalidTxnState},
    {ApiKey::kOffsetCommit, 9, kGroupIdNotFound, kIllegalGeneration},
    {ApiKey::kOffsetCommit, 9, kStaleMemberEpoch, kUnsupportedVersion},
});

}  // namespace

ErrorCode wire_code(ErrorCode code) {
    if (is_wire_code(code)) return code;
    switch (code) {
        case kStopped:  // shutting down: clients look for the leader again
            return kNotLeaderOrFollower;
        case kDeadlineExceeded:
        case kBusy:
            return kRequestTimedOut;
        case kEndOfStream:
        case kConnectionReset:
        case kConnectionRefused:
        case kUnknownHost:
        case kAddressInUse:
        case kTlsFailed:
            return kNetworkException;
        case kMalformed:
        case kOutOfBounds:
            return kInvalidRequest;
        case kIo:
        case kNoSpace:
        case kLocked:
            return kKafkaStorageError;
        case kCorrupt:
            return kCorruptMessage;
        case kNotFound:
            return kResourceNotFound;
        case kAlreadyExists:
            return kDuplicateResource;
        case kBadConfig:
            return kInvalidConfig;
        case kPermissionDenied:
            return kClusterAuthorizationFailed;
        case kUnsupported:
            return kUnsupportedVersion;
        default:
            return kUnknownServerError;
    }
}

ErrorCode wire_code(ErrorCode code, kafka::ApiKey api, std::int16_t version) {
    const ErrorCode known = wire_code(code);
    for (const Downgrade& rule : kDowngrades) {
        if (rule.api == api && rule.code == known && version < rule.before) return rule.instead;
    }
    return known;
}

ErrorCode plain_code(ErrorCode code) {
    return is_wire_code(code) ? code : kUnknownServerError;
}

ErrorCode controller_code(const Error& error) {
    return error.is_stopped() ? kNotController : plain_code(error.code());
}

ErrorCode coordinator_code(ErrorCode of_log) {
    switch (of_log) {
        case kUnknownTopicOrPartition:
        case kNotEnoughReplicas:
        case kNotEnoughReplicasAfterAppend:
        case kRequestTimedOut:
        case kDeadlineExceeded:
        case kNoSpace:
        case kBusy:
            return kCoordinatorNotAvailable;
        case kNotLeaderOrFollower:
        case kFencedLeaderEpoch:
        case kKafkaStorageError:
        case kStopped:
            return kNotCoordinator;
        case kMessageTooLarge:
        case kRecordListTooLarge:
        case kInvalidFetchSize:
            return kUnknownServerError;
        default:
            return plain_code(of_log);
    }
}

ErrorCode verification_code(ErrorCode answer, ApiKey api, std::int16_t version) {
    const ErrorCode again =
        api == ApiKey::kProduce ? kNotEnoughReplicas : kCoordinatorLoadInProgress;
    switch (answer) {
        case kNetworkException:
            return again;
        case kProducerFenced:
            return kInvalidProducerEpoch;
        case kConcurrentTransactions:
            return adds_partitions(api, version) ? answer : again;
        // The producer comes from another cluster. Each code makes its client abort and continue:
        // Kafka Streams would stop if its records got TRANSACTION_ABORTABLE, and a plain Java
        // producer if its offsets got INVALID_PRODUCER_EPOCH.
        case kUnknownProducerId:
            if (api != ApiKey::kProduce) return kTransactionAbortable;
            return adds_partitions(api, version) ? kInvalidProducerEpoch : answer;
        default:
            return answer;
    }
}

ErrorCode commit_code(ErrorCode code, std::string_view client_id) {
    if (code != kTransactionAbortable && code != kUnknownProducerId) return code;
    // Streams appends both parts to the application's client.id.
    const bool is_streams =
        client_id.contains("-StreamThread-") && client_id.ends_with("-producer");
    return is_streams ? kInvalidProducerEpoch : code;
}

std::optional<std::string> wire_message(const Error& error) {
    if (error.detail().empty()) return std::nullopt;
    return error.detail();
}

}  // namespace sealane::broker
