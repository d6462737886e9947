// WriteTxnMarkers: a coordinator, or an administrator who ends a hanging transaction, has markers
// written by the leader of partitions. Answered when they are replicated. What goes to
// __consumer_offsets goes through the group coordinator, whose state follows.

#include "broker/api/partition_lookup.hpp"
#include "broker/api/transactions/transaction_handlers.hpp"
#include "broker/coordinator/transaction_marker.hpp"
#include "broker/transactions/drawn_producer_id.hpp"
#include "common/kafka/messages/transaction_admin.hpp"

namespace sealane::broker {
namespace {

using kafka::WriteTxnMarkersRequest;
using kafka::WriteTxnMarkersResponse;
using runtime::Task;
using PartitionResult = WriteTxnMarkersResponse::WritableTxnMarkerPartitionResult;

constexpr Duration kReplicationPatience = 8s;

TransactionEnd end_of(const WriteTxnMarkersRequest::WritableTxnMarker& marker) {
    return {
        .producer = {marker.producer_id, marker.producer_epoch},
        .commit = marker.transaction_result,
        .coordinator_epoch = marker.coordinator_epoch,
        .strict = marker.transaction_version >= transactions::kEpochPerTransaction,
    };
}

bool has_open_transaction(const Partition& partition, TransactionalProducer producer) {
    const auto& known = partition.producers().entries();
    const auto found = known.find(producer.id);
    return found != known.end() && found->second.in_transaction();
}

// A topic follows another cluster once its transactions have ended. One of which the coordinator
// does not know that yet needs no marker any more.
Status check_ended(const Partition& partition, TransactionalProducer producer) {
    if (!has_open_transaction(partition, producer)) return {};
    return fail(
        ErrorCode::kPolicyViolation,
        partition.id().to_string() + " is a replica: the source has to end the transaction"
    );
}

// Markers of one request: written in its order, then waited for beside later requests.
class MarkerCall {
 public:
    MarkerCall(TransactionCoordinatorsPtr all, WriteTxnMarkersRequest request)
        : all_(std::move(all)), broker_(all_->own()->broker), request_(std::move(request)) {}

    Task<void> write_all() {
        for (const auto& marker : request_.markers) {
            const TransactionEnd end = end_of(marker);
            auto& answer = response_.markers.emplace_back();
            answer.producer_id = marker.producer_id;
            for (const auto& topic : marker.topics) {
                auto& results = answer.topics.emplace_back();
                results.name = topic.name;
                for (const PartitionId partition : topic.partition_indexes) {
                    results.partitions.push_back({partition, ErrorCode::kNone});
                    const TopicPartition id{topic.name, partition};
                    const Status written = co_await write(id, end);
                    if (!written)
                        response_.markers.back().topics.back().partitions.back().error_code =
                            wire_code(written.error());
                }
            }
        }
    }

    Task<Result<WriteTxnMarkersResponse>> wait_all() {
        const Instant deadline = broker_.world.now() + kReplicationPatience;
        for (const Waiting& one : waiting_) {
            Status done;
            if (one.partition != nullptr) {
                const Commit commit = one.partition->standby().commit_of_clean_up();
                done = co_await one.partition->wait_visible(one.until, deadline, one.reign, commit);
            } else {
                done = co_await broker_.groups.end_transaction(one.offsets, one.end);
            }
            if (done) continue;
            PartitionResult& result =
                response_.markers[one.marker].topics[one.topic].partitions[one.index];
            result.error_code = wire_code(done.error());
        }
        co_return std::move(response_);
    }

 private:
    struct Waiting {
        PartitionPtr partition;  // null: a group coordinator writes it
        Offset until;
        std::uint64_t reign = 0;
        TopicPartition offsets;
        TransactionEnd end;
        std::size_t marker = 0;  // where its answer stands
        std::size_t topic = 0;
        std::size_t index = 0;
    };

    // A switchover moves a pair's transactions as they are, and the new primary writes the markers.
    [[nodiscard]] Status check_not_moving(const TopicPartition& id, ProducerId producer) const {
        const TransactionServicesPtr coordinator = coordinator_for(*all_, producer, {id});
        if (coordinator->pair == nullptr ||
            broker_.pair_log_mode(coordinator->topic.name()) != PairLogMode::kClosed)
            return {};
        return fail(
            ErrorCode::kNotLeaderOrFollower,
            "this cluster is not the primary of pair " + coordinator->pair->name
        );
    }

    Task<Status> write(TopicPartition id, TransactionEnd end) {
        Services& broker = broker_;
        Waiting waiting;
        waiting.marker = response_.markers.size() - 1;
        waiting.topic = response_.markers.back().topics.size() - 1;
        waiting.index = response_.markers.back().topics.back().partitions.size() - 1;
        waiting.end = end;
        SEALANE_CO_CHECK(check_not_moving(id, end.producer.id));
        // The other cluster of a pair writes its transaction log too, and must not reach topics
        // outside the pair that way.
        if (is_drawn(end.producer.id) &&
            coordinator_for(*all_, end.producer.id, {id}) == all_->own()) {
            const auto outside =
                find_partition(broker, TopicName{id.topic, Uuid{}}, id.partition, kNoLeaderEpoch);
            if (!outside) co_return fail(outside.error());
            if (!has_open_transaction(**outside, end.producer)) co_return Status{};
        }
        if (broker.groups.writes(id.topic)) {
            waiting.offsets = id;
            waiting_.push_back(std::move(waiting));
            co_return Status{};
        }
        SEALANE_CO_TRY(
            const PartitionPtr partition,
            find_partition(broker, TopicName{id.topic, Uuid{}}, id.partition, kNoLeaderEpoch)
        );
        // What was decided before another cluster took the topic over ends all the same, until
        // this one follows: then the marker would stand where the source has something else.
        if (broker.is_replica(id.topic)) co_return check_ended(*partition, end.producer);
        SEALANE_CO_CHECK(partition->check_min_isr_for_marker());
        SEALANE_CO_CHECK(partition->check_standby(Commit::kTransaction));
        waiting.reign = partition->reign();
        waiting.partition = partition;
        // A fenced log ends once no transaction is open in it, and the new primary continues at
        // that offset. A marker that ends nothing would make the two logs diverge.
        if (broker.is_fenced(id.topic)) {
            co_await partition->finish_appends();
            SEALANE_CO_CHECK(check_not_moving(id, end.producer.id));
            if (broker.is_fenced(id.topic) && !has_open_transaction(*partition, end.producer)) {
                waiting.until = partition->log_end();  // an earlier marker may still be in flight
                waiting_.push_back(std::move(waiting));
                co_return Status{};
            }
        }
        SEALANE_CO_TRY(ShardAppend marker, encode_marker(end, broker.world.wall()));
        SEALANE_CO_TRY(
            const AppendOutcome outcome,
            co_await partition->append(std::move(marker.batch), marker.origin)
        );
        waiting.until = outcome.last_offset + 1;
        waiting_.push_back(std::move(waiting));
        co_return Status{};
    }

    TransactionCoordinatorsPtr all_;
    Services& broker_;
    WriteTxnMarkersRequest request_;
    WriteTxnMarkersResponse response_;
    std::vector<Waiting> waiting_;
};

}  // namespace

void add_write_txn_markers(ApiRegistry& registry, TransactionCoordinatorsPtr all) {
    registry.add_cluster<WriteTxnMarkersRequest>(
        {1, 2},
        [all](
            RequestContext /*context*/, WriteTxnMarkersRequest request
        ) -> Task<Reply<WriteTxnMarkersResponse>> {
            auto call = std::make_shared<MarkerCall>(all, std::move(request));
            co_await call->write_all();
            co_return Reply<WriteTxnMarkersResponse>::later(
                [call]() -> Task<Result<WriteTxnMarkersResponse>> { return call->wait_all(); }
            );
        }
    );
}

}  // namespace sealane::broker
