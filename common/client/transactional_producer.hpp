#pragma once
// TransactionalProducer: whole batches into many partitions, and all of them become visible at
// once or not at all (KIP-98). For who has the batches already, a mirror: they go out as they are,
// only with this producer's id, epoch and sequences in them.
//
// Nothing is retried inside a transaction. After any error the transaction is lost: begin_anew()
// ends it at the cluster, and whoever writes asks the cluster what was committed.

#include "common/client/cluster_client.hpp"
#include "common/kafka/messages/produce.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace sealane::client {

class TransactionalProducer {
 public:
    // `timeout`: the cluster aborts a transaction that is open for longer.
    TransactionalProducer(ClusterClient& cluster, std::string transactional_id, Duration timeout);

    // Fences every other producer of this transactional id, and returns when what they, or this
    // one, had begun is over: committed or aborted.
    [[nodiscard]] runtime::Task<Status> begin_anew(Instant deadline);

    struct Stamp {
        ProducerId id;
        ProducerEpoch epoch;
        std::int32_t sequence = 0;  // of the first record
    };
    struct Batches {
        TopicPartition partition;
        std::vector<BufferSlice> batches;  // one each, format v2, dense offsets, no control batch
        std::optional<Stamp> stamp = std::nullopt;  // only for write_idempotently()
    };
    struct Written {
        std::vector<Offset> offsets;  // the first of each batch
        std::optional<Error> error;
    };
    // Into the open transaction; opens one if there is none. One answer for each of `parts`, which
    // name different partitions; the call fails when it cannot be said which of them is refused.
    [[nodiscard]] runtime::Task<Result<std::vector<Written>>> write(
        std::vector<Batches> parts, Instant deadline
    );
    // An error leaves open whether it was committed: begin_anew(), then look.
    [[nodiscard]] runtime::Task<Status> commit(Instant deadline);

    // Commits a transaction without records. Its markers make the partitions refuse older epochs.
    [[nodiscard]] runtime::Task<Status> write_markers(
        std::set<TopicPartition> partitions, Instant deadline
    );

    // Takes the partition's next sequence numbers.
    [[nodiscard]] Stamp reserve(const TopicPartition& partition, std::int32_t count);
    void restart_sequence(const TopicPartition& partition) { sequences_.erase(partition); }
    // Writes outside any transaction, with the stamps of the parts. Nothing is retried.
    [[nodiscard]] runtime::Task<Result<std::vector<Written>>> write_idempotently(
        std::vector<Batches> parts, Instant deadline
    );

    [[nodiscard]] ProducerId id() const { return id_; }
    [[nodiscard]] ProducerEpoch epoch() const { return epoch_; }
    // The partition must have been written since begin_anew().
    [[nodiscard]] std::int32_t next_sequence(const TopicPartition& partition) const {
        return sequences_.at(partition);
    }
    // A quota of the cluster asked for a rest until then: what is written before waits there.
    [[nodiscard]] Instant rests_until() const { return rests_until_; }

 private:
    // One Produce request: at most one batch of each partition.
    struct Outgoing {
        BrokerId leader = kNoBroker;
        kafka::ProduceRequest request;
        std::vector<std::size_t> parts;  // in the order of the request
        std::size_t bytes = 0;
    };
    template <class Request, class ErrorOf>
    [[nodiscard]] runtime::Task<Result<typename Request::Response>> ask_coordinator(
        Request request, ErrorOf error_of, std::int16_t max_version, Instant deadline
    );
    [[nodiscard]] runtime::Task<Result<BrokerId>> find_coordinator(Instant deadline);
    // False: some are not there now, which is noted in `written`.
    [[nodiscard]] runtime::Task<Result<bool>> find_leaders(
        const std::vector<Batches>& parts, std::vector<Written>& written, Instant deadline
    );
    [[nodiscard]] runtime::Task<Result<bool>> add_partitions(
        const std::vector<Batches>& parts, std::vector<Written>& written, Instant deadline
    );
    [[nodiscard]] runtime::Task<Result<std::vector<Outgoing>>> requests_for(
        std::vector<Batches> parts, Instant deadline
    );
    [[nodiscard]] runtime::Task<Result<std::vector<Written>>> send(
        std::vector<Batches> parts, Instant deadline
    );
    [[nodiscard]] BufferSlice stamped(Batches& part, ByteView batch);
    void take_answer(
        const Outgoing& sent,
        const Result<kafka::ProduceResponse>& answer,
        std::vector<Written>& written
    );

    ClusterClient& cluster_;
    std::string transactional_id_;
    Duration timeout_;
    std::optional<BrokerId> coordinator_;
    ProducerId id_ = kNoProducerId;
    ProducerEpoch epoch_ = kNoProducerEpoch;
    std::map<TopicPartition, std::int32_t> sequences_;  // the next one
    std::set<TopicPartition> in_transaction_;
    Instant rests_until_;
};

}  // namespace sealane::client
