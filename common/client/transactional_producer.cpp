#include "common/client/transactional_producer.hpp"

#include "common/kafka/messages/groups.hpp"
#include "common/kafka/messages/producers.hpp"
#include "common/kafka/messages/transactions.hpp"
#include "common/kafka/records/batch_patch.hpp"

#include <algorithm>

namespace sealane::client {

using runtime::Task;

namespace {

constexpr std::int8_t kTransactionKey = 1;  // of FindCoordinator
constexpr std::int16_t kCoordinatorByKey = 3;
// Up to here clients name the partitions of a transaction themselves, and epochs stay from one
// transaction to the next (transaction.version 1), which every Kafka since 2.5 serves.
constexpr std::int16_t kInitVersion = 4;
constexpr std::int16_t kAddPartitionsVersion = 3;
constexpr std::int16_t kProduceVersion = 11;
constexpr std::int16_t kEndVersion = 4;
constexpr std::size_t kRequestBytes = 16U << 20U;
constexpr std::int32_t kProduceTimeoutMs = 20'000;
// The markers of the transaction before are written while the next one knocks.
constexpr Duration kFirstPause = 4ms;
constexpr Duration kLongestPause = 500ms;

bool means_other_coordinator(ErrorCode code) {
    return code == ErrorCode::kNotCoordinator || code == ErrorCode::kCoordinatorNotAvailable;
}

// What the coordinator itself will say otherwise soon.
bool passes(ErrorCode code) {
    return means_other_coordinator(code) || code == ErrorCode::kCoordinatorLoadInProgress ||
           code == ErrorCode::kConcurrentTransactions;
}

ErrorCode error_of_all(const kafka::AddPartitionsToTxnResponse& answer) {
    ErrorCode found = answer.error_code;
    for (const auto& topic : answer.results_by_topic_v3_and_below) {
        for (const auto& partition : topic.results_by_partition) {
            // One that is refused has the others not even attempted.
            const ErrorCode code = partition.partition_error_code;
            if (code == ErrorCode::kNone) continue;
            if (found == ErrorCode::kNone || found == ErrorCode::kOperationNotAttempted)
                found = code;
        }
    }
    return found;
}

}  // namespace

TransactionalProducer::TransactionalProducer(
    ClusterClient& cluster, std::string transactional_id, Duration timeout
)
    : cluster_(cluster), transactional_id_(std::move(transactional_id)), timeout_(timeout) {}

Task<Result<BrokerId>> TransactionalProducer::find_coordinator(Instant deadline) {
    if (coordinator_) co_return *coordinator_;
    kafka::FindCoordinatorRequest request;
    request.key = transactional_id_;
    request.key_type = kTransactionKey;
    SEALANE_CO_TRY(const auto open, co_await cluster_.any_connection(deadline));
    SEALANE_CO_TRY(
        const auto answer, co_await open->send(std::move(request), deadline, kCoordinatorByKey)
    );
    if (answer.error_code != ErrorCode::kNone)
        co_return fail(answer.error_code, "coordinator of transactional id " + transactional_id_);
    // Its address is in the metadata, which a client that has just begun has not read.
    if (cluster_.metadata().broker(answer.node_id) == nullptr)
        SEALANE_CO_CHECK(co_await cluster_.refresh({}, deadline));
    coordinator_ = answer.node_id;
    co_return answer.node_id;
}

// Tries again until the deadline while there is no answer, or one that passes by itself; any other
// error is left in the answer. What is asked may be asked twice.
template <class Request, class ErrorOf>
Task<Result<typename Request::Response>> TransactionalProducer::ask_coordinator(
    Request request, ErrorOf error_of, std::int16_t max_version, Instant deadline
) {
    runtime::World& world = cluster_.world();
    Backoff backoff(kFirstPause, kLongestPause);
    while (true) {
        Error error(ErrorCode::kCoordinatorNotAvailable);
        const auto coordinator = co_await find_coordinator(deadline);
        if (coordinator) {
            const auto open = co_await cluster_.connection(*coordinator, Lane::kControl, deadline);
            Result<typename Request::Response> answer = fail(ErrorCode::kCoordinatorNotAvailable);
            if (open) {
                answer = co_await (*open)->send(request, deadline, max_version);
            } else {
                answer = fail(open.error());
            }
            const ErrorCode code = answer ? error_of(*answer) : answer.error().code();
            if (answer && !passes(code)) co_return answer;
            error = answer ? Error(code, "transactional id " + transactional_id_) : answer.error();
            if (!answer || means_other_coordinator(code)) coordinator_.reset();
        } else {
            error = coordinator.error();
        }
        const Duration delay = backoff.next(world.rng());
        if (!is_retriable(error.code()) || world.now() + delay >= deadline)
            co_return fail(std::move(error));
        if (!co_await cluster_.pause(delay)) co_return fail(Error::stopped());
    }
}

Task<Status> TransactionalProducer::begin_anew(Instant deadline) {
    kafka::InitProducerIdRequest request;
    request.transactional_id = transactional_id_;
    request.transaction_timeout_ms = static_cast<std::int32_t>(to_ms(timeout_));
    const auto error_of = [](const kafka::InitProducerIdResponse& answer) {
        return answer.error_code;
    };
    SEALANE_CO_TRY(
        const auto answer,
        co_await ask_coordinator(std::move(request), error_of, kInitVersion, deadline)
    );
    if (answer.error_code != ErrorCode::kNone)
        co_return fail(answer.error_code, "transactional id " + transactional_id_);
    id_ = answer.producer_id;
    epoch_ = answer.producer_epoch;
    sequences_.clear();
    in_transaction_.clear();
    co_return Status{};
}

// Before they are in the transaction, which could not end without them.
Task<Result<bool>> TransactionalProducer::find_leaders(
    const std::vector<Batches>& parts, std::vector<Written>& written, Instant deadline
) {
    const MetadataCache& metadata = cluster_.metadata();
    std::set<std::string> topics;
    for (const Batches& part : parts)
        if (!metadata.leader(part.partition)) topics.insert(part.partition.topic);
    if (topics.empty()) co_return true;
    SEALANE_CO_CHECK(co_await cluster_.refresh(std::move(topics), deadline));
    bool all = true;
    for (std::size_t i = 0; i < parts.size(); ++i) {
        if (metadata.leader(parts[i].partition)) continue;
        written[i].error = Error(ErrorCode::kLeaderNotAvailable, "nobody leads it now");
        all = false;
    }
    co_return all;
}

// False: some were refused, which is noted in `written`.
Task<Result<bool>> TransactionalProducer::add_partitions(
    const std::vector<Batches>& parts, std::vector<Written>& written, Instant deadline
) {
    std::map<std::string, std::vector<PartitionId>> missing;
    for (const Batches& part : parts)
        if (!in_transaction_.contains(part.partition))
            missing[part.partition.topic].push_back(part.partition.partition);
    if (missing.empty()) co_return true;
    kafka::AddPartitionsToTxnRequest request;
    request.v3_and_below_transactional_id = transactional_id_;
    request.v3_and_below_producer_id = id_;
    request.v3_and_below_producer_epoch = epoch_;
    for (auto& [topic, partitions] : missing)
        request.v3_and_below_topics.push_back({topic, std::move(partitions)});
    SEALANE_CO_TRY(
        const auto answer,
        co_await ask_coordinator(std::move(request), error_of_all, kAddPartitionsVersion, deadline)
    );
    if (error_of_all(answer) == ErrorCode::kNone) {
        for (const Batches& part : parts) in_transaction_.insert(part.partition);
        co_return true;
    }
    for (const auto& topic : answer.results_by_topic_v3_and_below) {
        for (const auto& partition : topic.results_by_partition) {
            const TopicPartition which{topic.name, partition.partition_index};
            const auto part = std::ranges::find(parts, which, &Batches::partition);
            const ErrorCode code = partition.partition_error_code;
            if (part == parts.end() || code == ErrorCode::kNone) continue;
            if (code != ErrorCode::kOperationNotAttempted)
                written[static_cast<std::size_t>(part - parts.begin())].error =
                    Error(code, which.to_string() + " was not added to the transaction");
        }
    }
    co_return false;
}

TransactionalProducer::Stamp TransactionalProducer::reserve(
    const TopicPartition& partition, std::int32_t count
) {
    std::int32_t& sequence = sequences_[partition];
    return {id_, epoch_, std::exchange(sequence, kafka::advance_sequence(sequence, count))};
}

BufferSlice TransactionalProducer::stamped(Batches& part, ByteView batch) {
    MutableBuffer copy = kafka::mutable_copy(batch);
    const auto view = kafka::RecordBatchView::parse(copy.view());
    SEALANE_ASSERT(view.has_value());
    const std::int32_t count = view->record_count();
    const Stamp stamp = part.stamp ? *part.stamp : reserve(part.partition, count);
    if (part.stamp) part.stamp->sequence = kafka::advance_sequence(stamp.sequence, count);
    const kafka::BatchPatch changes{
        .attributes =
            view->attributes().with(kafka::BatchAttributes::kTransactionalBit, !part.stamp),
        .producer_id = stamp.id,
        .producer_epoch = stamp.epoch,
        .base_sequence = stamp.sequence
    };
    kafka::assign_offsets(copy.view(), Offset(0), kNoLeaderEpoch);
    kafka::patch(copy.view(), changes);
    return std::move(copy).freeze();
}

// The first batch of every partition, then the second of those that have one, and so on: requests
// to one leader are served in their order.
Task<Result<std::vector<TransactionalProducer::Outgoing>>> TransactionalProducer::requests_for(
    std::vector<Batches> parts, Instant deadline
) {
    std::vector<BrokerId> leaders;
    std::size_t rounds = 0;
    for (const Batches& part : parts) {
        SEALANE_CO_TRY(const auto leader, co_await cluster_.leader(part.partition, deadline));
        leaders.push_back(leader.broker);
        rounds = std::max(rounds, part.batches.size());
    }
    std::vector<Outgoing> requests;
    for (std::size_t round = 0; round < rounds; ++round) {
        std::map<BrokerId, std::size_t> open;  // of this round
        for (std::size_t i = 0; i < parts.size(); ++i) {
            if (round >= parts[i].batches.size()) continue;
            const TopicPartition& to = parts[i].partition;
            const auto found = open.find(leaders[i]);
            if (found == open.end() || requests[found->second].bytes >= kRequestBytes) {
                open[leaders[i]] = requests.size();
                Outgoing& made = requests.emplace_back();
                made.leader = leaders[i];
                if (!parts[i].stamp) made.request.transactional_id = transactional_id_;
                made.request.acks = -1;
                made.request.timeout_ms = kProduceTimeoutMs;
            }
            Outgoing& request = requests[open[leaders[i]]];
            auto& topics = request.request.topic_data;
            if (topics.empty() || topics.back().name != to.topic)
                topics.emplace_back().name = to.topic;
            auto& data = topics.back().partition_data.emplace_back();
            data.index = to.partition;
            data.records = stamped(parts[i], parts[i].batches[round].view());
            request.bytes += data.records->size();
            request.parts.push_back(i);
        }
    }
    co_return requests;
}

Task<Result<std::vector<TransactionalProducer::Written>>> TransactionalProducer::write(
    std::vector<Batches> parts, Instant deadline
) {
    std::vector<Written> written(parts.size());
    SEALANE_CO_TRY(const bool led, co_await find_leaders(parts, written, deadline));
    if (!led) co_return written;
    SEALANE_CO_TRY(const bool added, co_await add_partitions(parts, written, deadline));
    if (!added) {
        const bool known =
            std::ranges::any_of(written, [](const Written& w) { return w.error.has_value(); });
        if (known) co_return written;
        co_return fail(ErrorCode::kInvalidTxnState, "the transaction takes no partitions");
    }
    co_return co_await send(std::move(parts), deadline);
}

Task<Result<std::vector<TransactionalProducer::Written>>> TransactionalProducer::write_idempotently(
    std::vector<Batches> parts, Instant deadline
) {
    SEALANE_ASSERT(std::ranges::all_of(parts, [](const Batches& one) { return !!one.stamp; }));
    return send(std::move(parts), deadline);
}

Task<Status> TransactionalProducer::write_markers(
    std::set<TopicPartition> partitions, Instant deadline
) {
    std::vector<Batches> parts;
    for (const TopicPartition& partition : partitions) parts.push_back({partition, {}});
    SEALANE_CO_TRY(const auto written, co_await write(std::move(parts), deadline));
    for (const Written& one : written)
        if (one.error) co_return fail(*one.error);
    co_return co_await commit(deadline);
}

Task<Result<std::vector<TransactionalProducer::Written>>> TransactionalProducer::send(
    std::vector<Batches> parts, Instant deadline
) {
    std::vector<Written> written(parts.size());
    SEALANE_CO_TRY(auto requests, co_await requests_for(std::move(parts), deadline));
    std::vector<Result<Reply<kafka::ProduceResponse>>> replies;
    for (const Outgoing& one : requests) {
        // A process that was suspended sends nothing late.
        if (cluster_.world().now() >= deadline) co_return fail(ErrorCode::kDeadlineExceeded);
        const auto open = co_await cluster_.connection(one.leader, Lane::kProduce, deadline);
        if (!open) {
            replies.push_back(fail(open.error()));
            continue;
        }
        auto reply = (*open)->start(one.request, deadline, kProduceVersion);
        while (!reply && reply.error().code() == ErrorCode::kBusy) {
            SEALANE_CO_CHECK(co_await (*open)->wait_for_room(deadline));
            reply = (*open)->start(one.request, deadline, kProduceVersion);
        }
        replies.push_back(std::move(reply));
    }
    for (std::size_t i = 0; i < requests.size(); ++i) {
        Result<kafka::ProduceResponse> answer = fail(ErrorCode::kNetworkException);
        if (replies[i]) {
            answer = co_await replies[i]->wait();
        } else {
            answer = fail(replies[i].error());
        }
        take_answer(requests[i], answer, written);
    }
    co_return written;
}

void TransactionalProducer::take_answer(
    const Outgoing& sent,
    const Result<kafka::ProduceResponse>& answer,
    std::vector<Written>& written
) {
    if (answer)
        rests_until_ = std::max(
            rests_until_,
            cluster_.world().now() + std::chrono::milliseconds(answer->throttle_time_ms)
        );
    std::size_t at = 0;
    for (const auto& topic : sent.request.topic_data) {
        for (const auto& partition : topic.partition_data) {
            Written& one = written[sent.parts[at++]];
            const TopicPartition which{topic.name, partition.index};
            const kafka::ProduceResponse::PartitionProduceResponse* found = nullptr;
            if (answer) {
                for (const auto& told : answer->responses)
                    for (const auto& entry : told.partition_responses)
                        if (told.name == topic.name && entry.index == partition.index)
                            found = &entry;
            }
            if (found != nullptr && found->error_code == ErrorCode::kNone) {
                one.offsets.push_back(found->base_offset);
                continue;
            }
            cluster_.leader_changed(which);
            // What follows a refused batch is refused because of it: the first error says why.
            if (one.error) continue;
            if (found != nullptr) {
                one.error = Error(found->error_code, found->error_message.value_or(""));
            } else {
                one.error = answer ? Error(ErrorCode::kNetworkException, "no answer for it")
                                   : answer.error();
            }
        }
    }
}

Task<Status> TransactionalProducer::commit(Instant deadline) {
    if (in_transaction_.empty()) co_return Status{};
    kafka::EndTxnRequest request;
    request.transactional_id = transactional_id_;
    request.producer_id = id_;
    request.producer_epoch = epoch_;
    request.committed = true;
    const auto error_of = [](const kafka::EndTxnResponse& answer) { return answer.error_code; };
    const auto ended =
        co_await ask_coordinator(std::move(request), error_of, kEndVersion, deadline);
    if (!ended) co_return fail(ended.error());
    if (ended->error_code != ErrorCode::kNone)
        co_return fail(ended->error_code, "transactional id " + transactional_id_);
    in_transaction_.clear();
    co_return Status{};
}

}  // namespace sealane::client
