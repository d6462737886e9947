// Registers the transaction APIs and runs the coordinator with the broker.

#include "broker/api/controller_channel.hpp"
#include "broker/api/transactions/transaction_handlers.hpp"
#include "broker/metadata/producer_id_blocks.hpp"
#include "broker/transactions/drawn_producer_id.hpp"
#include "common/kafka/messages/producers.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

using kafka::AllocateProducerIdsRequest;
using kafka::AllocateProducerIdsResponse;
using runtime::Task;

constexpr Duration kPatience = 5s;

// As the broker that is registered now; it may be another registration at the next try.
Task<Result<AllocateProducerIdsResponse>> allocate(Services& services) {
    AllocateProducerIdsRequest request;
    request.broker_id = services.config.node_id;
    const BrokerState* self = services.metadata.image()->broker(services.config.node_id);
    if (self != nullptr) request.broker_epoch = self->epoch;
    co_return co_await services.controller.send(request, services.world.now() + kPatience);
}

// Holds the coordinator until the broker stops its tasks, then ends what it has parked.
Task<void> run_coordinator(TransactionServicesPtr services) {
    runtime::TaskGroup& tasks = services->broker.tasks;
    runtime::Event stopping(services->broker.world.waits());
    tasks.on_stop([&stopping] { stopping.notify_all(); });
    services->coordinator.start();
    while (!tasks.stopping()) (void)co_await stopping.wait_until(Instant::never());
    co_await services->coordinator.stop();
}

transactions::TransactionConfig transaction_config(const BrokerConfig& config) {
    transactions::TransactionConfig made;
    made.max_timeout_ms = config.transaction_max_timeout_ms;
    made.id_expiration_ms = config.transactional_id_expiration_ms;
    made.expiry_check_ms =
        std::clamp<std::int64_t>(made.id_expiration_ms, 1000, made.expiry_check_ms);
    made.topic_partitions = config.transactions_topic_partitions;
    return made;
}

std::optional<BrokerId> leader_of(const Services& services, const TopicPartition& partition) {
    const auto topic = services.metadata.image()->topic(partition.topic);
    const auto index = static_cast<std::size_t>(partition.partition.value);
    if (topic == nullptr || index >= topic->partitions.size()) return std::nullopt;
    return topic->partitions[index].leader;
}

Task<Result<kafka::WriteTxnMarkersResponse>> send_markers(
    TransactionServices& of, BrokerId node, kafka::WriteTxnMarkersRequest request, Instant deadline
) {
    // A record from the pair's other cluster must not end the transactions of this cluster's own.
    if (of.pair != nullptr && !is_drawn(request.markers.front().producer_id))
        co_return fail(ErrorCode::kInvalidProducerIdMapping, "not a producer id of the pair");
    Services& services = of.broker;
    const BrokerId self = services.config.node_id;
    if (node == self) {
        const LocalCaller caller{services.registry, self, services.world};
        co_return co_await local_call(caller, std::move(request));
    }
    co_return co_await services.peers.send(node, PeerLane::kMarkers, std::move(request), deadline);
}

Task<Result<ProducerId>> fresh_producer_id(TransactionServices& services) {
    if (services.pair == nullptr) co_return co_await services.ids.next();
    co_return drawn_producer_id(services.broker.world.random_uuid());
}

transactions::CoordinatorPorts ports_of(Services& services, TransactionServices& of) {
    transactions::CoordinatorPorts ports;
    ports.fresh_id = [&of] { return fresh_producer_id(of); };
    ports.markers.changed = &services.metadata.changed();
    ports.markers.leader_of = [&services](const TopicPartition& partition) {
        return leader_of(services, partition);
    };
    ports.markers.send = [&of](
                             BrokerId node, kafka::WriteTxnMarkersRequest request, Instant deadline
                         ) { return send_markers(of, node, std::move(request), deadline); };
    ports.markers.interrupt = [&services] {
        for (const auto& [id, broker] : services.metadata.image()->brokers())
            services.peers.disconnect(id, PeerLane::kMarkers);
    };
    return ports;
}

}  // namespace

transactions::Takeover takeover_for(const TransactionServices& services, ProducerId producer) {
    // A pair's coordinator forgets its producers in a takeover with a loss. So the newcomers are
    // those that it does not know, and no time is needed to tell them from zombies.
    if (services.pair != nullptr) return WallTime{};
    const Services& broker = services.broker;
    if (is_own_producer_id(*broker.metadata.image(), producer)) return std::nullopt;
    return broker.last_takeover();
}

TransactionServices::TransactionServices(Services& all, const PairConfig* of_pair)
    : broker(all),
      pair(of_pair),
      log(all.world.log("broker.transactions")),
      ids(
          all.world,
          all.tasks,
          [&all] { return allocate(all); },
          [&all] { return lowest_own_producer_id(*all.metadata.image()); }
      ),
      topic(
          all,
          pair == nullptr ? std::string(transactions::kTransactionsTopic)
                          : config::pair_transactions_log(pair->name),
          pair
      ),
      coordinator(all.world, transaction_config(all.config), topic, ports_of(all, *this)) {}

void register_transaction_apis(ApiRegistry& registry, Services& services) {
    const auto shared = std::make_shared<const TransactionCoordinators>(services);
    const TransactionServicesPtr own = shared->own();
    add_init_producer_id(registry, shared);
    add_partitions_to_txn(registry, shared);
    add_offsets_to_txn(registry, shared);
    add_end_txn(registry, shared);
    add_write_txn_markers(registry, shared);
    add_describe_transactions(registry, shared);
    add_list_transactions(registry, shared);
    add_describe_producers(registry, own);
    using enum kafka::ApiKey;
    for (const kafka::ApiKey frequent :
         {kInitProducerId, kAddPartitionsToTxn, kAddOffsetsToTxn, kEndTxn, kWriteTxnMarkers})
        registry.run_on(frequent, RunsOn::kFirstShard);
    services.transactions = {
        .ensure_ready = [own] { return own->coordinator.ensure_ready(); },
        .ask = [shared](TransactionQuestion question
               ) { return ask_coordinator(shared, std::move(question)); },
    };
    services.metric_sources.push_back(shared.get());
    for (const TransactionServicesPtr& one : shared->all())
        services.on_ready.push_back([one] {
            one->broker.tasks.spawn([one] { return run_coordinator(one); });
        });
    for (const TransactionServicesPtr& one : shared->all())
        services.on_ready.push_back([one] {
            one->broker.tasks.spawn([one] { return end_fenced_transactions(one); });
        });
}

}  // namespace sealane::broker
