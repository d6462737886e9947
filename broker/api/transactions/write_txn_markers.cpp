// WriteTxnMarkers: a coordinator, or an administrator who ends a hanging transaction, has markers
// written by the leader of partitions. Answered when they are replicated. What goes to
// __consumer_offsets goes through the group coordinator, whose state follows.

#include "broker/api/by_owner.hpp"
#include "broker/api/partition_lookup.hpp"
#include "broker/api/transactions/transaction_handlers.hpp"
#include "broker/coordinator/transaction_marker.hpp"
#include "broker/transactions/drawn_producer_id.hpp"
#include "common/kafka/messages/transaction_admin.hpp"
#include "common/runtime/on_shard.hpp"

#include <optional>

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

// Markers of one request. Each shard writes its own in the request's order, and then waits for them
// beside later requests.
class MarkerCall {
 public:
    MarkerCall(TransactionCoordinatorsPtr all, WriteTxnMarkersRequest request)
        : all_(std::move(all)), broker_(all_->own()->broker), request_(std::move(request)) {}

    Task<void> write_all() {
        response_.markers.reserve(request_.markers.size());
        for (const auto& marker : request_.markers) plan(marker);
        const auto owners = owning_shards(targets_);
        co_await runtime::on_each_shard(broker_.world, owners, [this](runtime::ShardId shard) {
            return write_on(shard);
        });
    }

    Task<Result<WriteTxnMarkersResponse>> wait_all() {
        const Instant deadline = broker_.world.now() + kReplicationPatience;
        const auto owners =
            owning_shards(targets_, [](const Target& one) { return one.waiting.has_value(); });
        co_await runtime::on_each_shard(broker_.world, owners, [&](runtime::ShardId shard) {
            return wait_on(shard, deadline);
        });
        co_return std::move(response_);
    }

 private:
    struct Waiting {
        PartitionPtr partition;  // null: a group coordinator writes it
        Offset until;
        std::uint64_t reign = 0;
    };
    struct Target {
        TopicPartition id;
        TransactionEnd end;
        PartitionResult* result = nullptr;  // in response_, whose lists never reallocate
        runtime::ShardId owner = runtime::kFirstShard;
        std::optional<Waiting> waiting = std::nullopt;
    };

    void plan(const WriteTxnMarkersRequest::WritableTxnMarker& marker) {
        // Such a caller may rely on what it has just seen in the partition.
        const bool stays = runtime::holds_shard(runtime::kEveryShard);
        auto& answer = response_.markers.emplace_back();
        answer.producer_id = marker.producer_id;
        answer.topics.reserve(marker.topics.size());
        for (const auto& topic : marker.topics) {
            auto& results = answer.topics.emplace_back();
            results.name = topic.name;
            results.partitions.reserve(topic.partition_indexes.size());
            for (const PartitionId partition : topic.partition_indexes) {
                results.partitions.push_back({partition, ErrorCode::kNone});
                const runtime::ShardId shard =
                    stays ? runtime::kEveryShard : owner_of(broker_, topic.name, partition);
                targets_.push_back(
                    {{topic.name, partition}, end_of(marker), &results.partitions.back(), shard}
                );
            }
        }
    }

    Task<void> write_on(runtime::ShardId shard) {
        for (Target& target : parts_on(shard, targets_)) {
            const Status written = co_await write(target);
            if (!written) target.result->error_code = wire_code(written.error());
        }
    }

    Task<void> wait_on(runtime::ShardId shard, Instant deadline) {
        for (Target& target : parts_on(shard, targets_)) {
            if (!target.waiting) continue;
            // It may hold the last reference to the partition, which must end on this shard.
            const Waiting one = *std::move(target.waiting);
            Status done;
            if (one.partition != nullptr) {
                const Commit commit = one.partition->standby().commit_of_clean_up();
                done = co_await one.partition->wait_visible(one.until, deadline, one.reign, commit);
            } else {
                done = co_await broker_.groups.end_transaction(target.id, target.end);
            }
            if (!done) target.result->error_code = wire_code(done.error());
        }
    }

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

    Task<Status> write(Target& target) {
        Services& broker = broker_;
        const TopicPartition& id = target.id;
        const TransactionEnd& end = target.end;
        Waiting waiting;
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
            target.waiting = std::move(waiting);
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
                target.waiting = std::move(waiting);
                co_return Status{};
            }
        }
        SEALANE_CO_TRY(ShardAppend marker, encode_marker(end, broker.world.wall()));
        SEALANE_CO_TRY(
            const AppendOutcome outcome,
            co_await partition->append(std::move(marker.batch), marker.origin)
        );
        waiting.until = outcome.last_offset + 1;
        target.waiting = std::move(waiting);
        co_return Status{};
    }

    TransactionCoordinatorsPtr all_;
    Services& broker_;
    WriteTxnMarkersRequest request_;
    WriteTxnMarkersResponse response_;
    std::vector<Target> targets_;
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
