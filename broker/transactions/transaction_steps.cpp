// What each request does to a transaction, in the order of Kafka's checks.

#include "broker/transactions/transaction_core.hpp"

#include <algorithm>

namespace sealane::broker::transactions {

namespace {

// transaction.timeout.ms of the Java client and of librdkafka.
constexpr std::int32_t kClientsDefaultTimeoutMs = 60'000;

bool is_used_up(ProducerEpoch epoch) {
    return epoch.value >= TransactionCore::kLastEpoch;
}

ProducerEpoch after(ProducerEpoch epoch) {
    return ProducerEpoch(static_cast<std::int16_t>(epoch.value + 1));
}

// The owner goes on with another id.
void renew(Transaction& transaction, ProducerId fresh) {
    transaction.previous = transaction.producer;
    transaction.producer = fresh;
    transaction.epoch = ProducerEpoch(0);
}

bool is_newcomer(const Transaction* known, ProducerId producer, const Takeover& takeover) {
    if (!takeover) return false;
    return known == nullptr || (known->updated < *takeover && producer != known->producer &&
                                producer != known->previous);
}

// The abort by which a newcomer got its producer id here, sent again because the response was lost.
bool repeats_first_abort(const Transaction& known, const EndRequest& request) {
    const bool was_replaced =
        request.producer.id == known.previous || request.producer == known.last_owner;
    return request.takeover && !request.commit && was_replaced &&
           request.producer.id != known.producer &&
           known.status == TransactionStatus::kCompleteAbort && known.epoch == ProducerEpoch(0);
}

// The coordinator has already aborted the transaction, and its producer has no successor.
bool aborts_expired(const Transaction& known, const EndRequest& request) {
    return request.takeover && !request.commit && request.producer == known.last_owner &&
           known.status == TransactionStatus::kCompleteAbort;
}

InitReply refused(ErrorCode error) {
    InitReply reply;
    reply.error = error;
    return reply;
}

}  // namespace

void TransactionCore::on_request(Step step, Ticket ticket, InitRequest request) {
    step.out.answers.push_back({ticket, init(step, request)});
}

InitReply TransactionCore::init(Step step, const InitRequest& request) {
    if (request.timeout_ms <= 0 || request.timeout_ms > config_.max_timeout_ms)
        return refused(ErrorCode::kInvalidTransactionTimeout);
    const Transaction* found = find(request.id);
    if (found == nullptr) {
        if (!request.fresh) return {.needs_id = true};
        Transaction next;
        next.producer = *request.fresh;
        next.epoch = ProducerEpoch(0);
        next.timeout_ms = request.timeout_ms;
        put(step, request.id, next);
        return {.producer = next.owner()};
    }
    if (found->is_ending()) return refused(ErrorCode::kConcurrentTransactions);
    if (found->status != TransactionStatus::kOngoing) return init_again(step, request, *found);
    // A zombie must not end what its successor has begun.
    if (request.expected && *request.expected != found->owner() &&
        !is_newcomer(found, request.expected->id, request.takeover))
        return refused(ErrorCode::kProducerFenced);
    fence(step, request.id, *found);
    // The one who asked may come again and go on.
    step.out.records.back().value->last_owner = request.expected;
    return refused(ErrorCode::kConcurrentTransactions);
}

// `next`: the transaction as it is, with none open.
InitReply TransactionCore::init_again(Step step, const InitRequest& request, Transaction next) {
    if (request.expected && *request.expected != next.owner() &&
        !is_newcomer(&next, request.expected->id, request.takeover)) {
        if (request.expected != next.last_owner) return refused(ErrorCode::kProducerFenced);
        // An answer that got lost. After a transaction was ended in its name it needs another
        // epoch: the current one has been given to markers.
        if (next.status == TransactionStatus::kEmpty) return {.producer = next.owner()};
    }
    next.last_owner = request.expected;
    if (is_used_up(next.epoch) || next.producer < request.lowest) {
        if (!request.fresh) return {.needs_id = true};
        renew(next, *request.fresh);
    } else {
        next.epoch = after(next.epoch);
    }
    next.status = TransactionStatus::kEmpty;
    next.next = kNoProducerId;
    next.timeout_ms = request.timeout_ms;
    next.partitions.clear();
    next.started = WallTime{};
    const TransactionalProducer owner = next.owner();
    put(step, request.id, std::move(next));
    return {.producer = owner};
}

void TransactionCore::on_request(Step step, Ticket ticket, AddRequest request) {
    step.out.answers.push_back({ticket, add(step, request)});
}

AddReply TransactionCore::add(Step step, const AddRequest& request) {
    const Transaction* found = find(request.id);
    if (is_newcomer(found, request.producer.id, request.takeover))
        return {ErrorCode::kUnknownProducerId, {}};
    if (found == nullptr) return {ErrorCode::kInvalidProducerIdMapping, {}};
    if (found->is_ending()) return {ErrorCode::kConcurrentTransactions, {}};
    if (request.producer.id != found->producer) return {ErrorCode::kInvalidProducerIdMapping, {}};
    if (request.producer.epoch != found->epoch) return {ErrorCode::kProducerFenced, {}};
    const bool ongoing = found->status == TransactionStatus::kOngoing;
    AddReply reply;
    bool all_there = ongoing;
    for (const TopicPartition& partition : request.partitions) {
        const bool there = ongoing && found->partitions.contains(partition);
        const bool missing = request.verify_only && !there;
        reply.partitions.push_back(missing ? ErrorCode::kTransactionAbortable : ErrorCode::kNone);
        all_there = all_there && there;
    }
    if (request.verify_only || all_there) return reply;
    Transaction next = *found;
    if (!ongoing) {
        next.status = TransactionStatus::kOngoing;
        next.partitions.clear();
        next.started = step.clock.wall;
        set_deadline(request.id, step.clock.now + std::chrono::milliseconds(next.timeout_ms));
    }
    next.client_version = request.client_version;
    next.partitions.insert(request.partitions.begin(), request.partitions.end());
    put(step, request.id, std::move(next));
    return reply;
}

void TransactionCore::on_request(Step step, Ticket ticket, EndRequest request) {
    step.out.answers.push_back({ticket, end(step, request)});
}

EndReply TransactionCore::end(Step step, const EndRequest& request) {
    const auto refuse = [](ErrorCode error) {
        EndReply reply;
        reply.error = error;
        return reply;
    };
    const Transaction* found = find(request.id);
    if (found != nullptr && found->is_ending()) return refuse(ErrorCode::kConcurrentTransactions);
    if (is_newcomer(found, request.producer.id, request.takeover))
        return end_of_newcomer(step, request);
    if (found == nullptr) return refuse(ErrorCode::kInvalidProducerIdMapping);
    const bool per_transaction = request.client_version >= kEpochPerTransaction;
    if (per_transaction && repeats_first_abort(*found, request))
        return {.producer = found->owner()};
    if (!per_transaction && aborts_expired(*found, request)) return {.producer = request.producer};
    const auto [id, epoch] = request.producer;
    const bool current = request.producer == found->owner();
    // KIP-890: the request of the transaction before, whose answer got lost.
    const bool again =
        per_transaction &&
        ((id == found->producer && epoch.value == found->epoch.value - 1) ||
         (id == found->previous && is_used_up(epoch) && found->epoch == ProducerEpoch(0)));
    if (id != found->producer && !again) return refuse(ErrorCode::kInvalidProducerIdMapping);
    if (!current && !again) return refuse(ErrorCode::kProducerFenced);
    if (found->status == TransactionStatus::kOngoing)
        return current ? prepare(step, request, *found) : refuse(ErrorCode::kProducerFenced);
    if (again && found->status == TransactionStatus::kEmpty)
        return refuse(ErrorCode::kProducerFenced);
    if (again || !per_transaction) return end_again(step, request, *found);
    // An abort of nothing: something may have been sent without the coordinator's knowing.
    if (request.commit) return refuse(ErrorCode::kInvalidTxnState);
    return prepare(step, request, *found);
}

// Only a response of transaction.version 2 can give the client another producer id. An older client
// stays a newcomer until UNKNOWN_PRODUCER_ID makes it send InitProducerId.
EndReply TransactionCore::end_of_newcomer(Step step, const EndRequest& request) {
    const bool per_transaction = request.client_version >= kEpochPerTransaction;
    if (request.commit)
        return {per_transaction ? ErrorCode::kTransactionAbortable : ErrorCode::kUnknownProducerId};
    if (!per_transaction) return {.producer = request.producer};
    if (!request.fresh) return {.needs_id = true};
    const Transaction* found = find(request.id);
    Transaction next;
    // The client's own timeout is not in the request.
    next.timeout_ms = std::min(kClientsDefaultTimeoutMs, config_.max_timeout_ms);
    if (found != nullptr) next = *found;
    if (next.status == TransactionStatus::kOngoing) {
        next.next = *request.fresh;
        fence(step, request.id, std::move(next));
        step.out.records.back().value->last_owner = request.producer;
    } else {
        next.status = TransactionStatus::kCompleteAbort;
        next.producer = request.producer.id;
        next.last_owner.reset();
        renew(next, *request.fresh);
        put(step, request.id, std::move(next));
    }
    return {.producer = {*request.fresh, ProducerEpoch(0)}};
}

// `next`: the transaction as it is. It has ended, and perhaps as asked.
EndReply TransactionCore::end_again(Step step, const EndRequest& request, Transaction next) {
    EndReply reply;
    const auto done =
        request.commit ? TransactionStatus::kCompleteCommit : TransactionStatus::kCompleteAbort;
    if (next.status != done) {
        reply.error = ErrorCode::kInvalidTxnState;
        return reply;
    }
    // Its time ran out in the last epoch, which left one that only markers may have.
    if (next.epoch.value > kLastEpoch && request.producer != next.owner()) {
        if (!request.fresh) return {.needs_id = true};
        renew(next, *request.fresh);
        reply.producer = next.owner();
        put(step, request.id, std::move(next));
        return reply;
    }
    reply.producer = next.owner();
    return reply;
}

EndReply TransactionCore::prepare(Step step, const EndRequest& request, Transaction next) {
    if (next.status != TransactionStatus::kOngoing) {
        next.partitions.clear();
        next.started = step.clock.wall;
    }
    next.status =
        request.commit ? TransactionStatus::kPrepareCommit : TransactionStatus::kPrepareAbort;
    next.client_version = request.client_version;
    EndReply reply;
    if (request.client_version >= kEpochPerTransaction) {
        if (is_used_up(next.epoch)) {
            if (!request.fresh) return {.needs_id = true};
            next.next = *request.fresh;
        }
        next.last_owner = next.owner();
        if (next.epoch.value < INT16_MAX) next.epoch = after(next.epoch);
    }
    reply.producer = next.owner();
    if (next.next != kNoProducerId) reply.producer = {next.next, ProducerEpoch(0)};
    put(step, request.id, std::move(next));
    return reply;
}

void TransactionCore::on_request(Step step, Ticket ticket, CompleteRequest request) {
    CompleteReply reply;
    const Transaction* found = find(request.id);
    if (found == nullptr || !found->is_ending() || found->owner() != request.producer) {
        reply.error = ErrorCode::kInvalidTxnState;  // somebody else has completed it
        step.out.answers.push_back({ticket, reply});
        return;
    }
    if (abandoned_.contains(request.id)) {
        step.out.records.push_back({request.id, std::nullopt});
        step.out.answers.push_back({ticket, reply});
        return;
    }
    Transaction next = *found;
    next.status = found->status == TransactionStatus::kPrepareCommit
                      ? TransactionStatus::kCompleteCommit
                      : TransactionStatus::kCompleteAbort;
    next.partitions.clear();
    if (next.next != kNoProducerId) {
        renew(next, next.next);
        next.next = kNoProducerId;
    }
    put(step, request.id, std::move(next));
    step.out.answers.push_back({ticket, reply});
}

}  // namespace sealane::broker::transactions
