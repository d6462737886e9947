#pragma once
// What tests with three sites write, read and wait for.

#include "common/client/committed_offsets.hpp"
#include "common/client/transactional_producer.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "tests/unit/topology/pair/three_sites.hpp"

namespace sealane::topology::testing {

using SiteProcess = ThreeSites::Process;

inline Task<Texts> values_at(ThreeSites& sites, std::string name, TopicPartition partition) {
    Texts values;
    const auto add = [&values](client::ConsumerRecord& one) -> Result<Reading> {
        values.emplace_back(one.record.value->text());
        return Reading::kContinue;
    };
    client::ClusterClient& cluster = sites.cluster(name);
    const LogRange range = must(co_await log_range(cluster, partition, false, sites.soon()));
    // The client accepts the lower leader epochs of a rebuilt cluster only after 30 s.
    must(co_await read_committed(cluster, partition, range, add, 60s));
    co_return values;
}

inline Task<bool> has_taken_over(ThreeSites& sites, std::string name = "tokyo") {
    kafka::MirrorLinksRequest request;
    request.link_name = name == "tokyo" ? "korea->tokyo" : "tokyo->korea";
    const auto told = must(co_await sites.cluster(name).send_any(request, sites.soon()));
    co_return !told.links.empty() && told.links.at(0).state == kafka::kLinkPromoted;
}

inline Task<void> await_sync_from(ThreeSites& sites, std::string primary) {
    co_await sites.becomes([primary](const PairStatus& now) {
        return now.primary == primary && now.is_ready() && now.sync.state == SyncHealth::kInSync;
    });
}

// How long it takes, or 90 s if it does not happen.
inline Task<Duration> time_to_takeover(ThreeSites& sites, std::string name = "tokyo") {
    const Instant began = sites.world().now();
    while (sites.world().now() < began + 90s && !co_await has_taken_over(sites, name))
        co_await sites.sleep(200ms);
    co_return std::min<Duration>(sites.world().now() - began, 90s);
}

// The cluster's brokers return with empty disks, well within a lease. Its mirrors keep running.
inline Task<void> rebuild_brokers(ThreeSites& sites, std::string site, int brokers = 1) {
    for (int id = 1; id <= brokers; ++id) {
        const std::string host = site + "-" + std::to_string(id);
        co_await sites.apply(host, &SiteProcess::crash);
        sites.disk(host).wipe();
    }
    co_await sites.sleep(2s);
    for (int id = 1; id <= brokers; ++id)
        co_await sites.apply(site + "-" + std::to_string(id), &SiteProcess::start);
}

inline Task<void> restore_broker(ThreeSites& sites, std::string host, simulation::Disk& snapshot) {
    co_await sites.apply(host, &SiteProcess::crash);
    sites.disk(host).wipe();
    copy_disk_tree(snapshot, sites.disk(host), "/var");
    co_await sites.apply(host, &SiteProcess::start);
}

// As a new command, which does not remember the leader epochs that a snapshot has taken back.
inline Task<void> reconnect(ThreeSites& sites) {
    runtime::World& world = sites.world();
    co_await sites.pool->stop();
    sites.pool.emplace(world, sites.topology);
}

// Waits until the other sites have seen a later mark, and restores the broker with new mirrors.
inline Task<void> restore_site(ThreeSites& sites, std::string site, simulation::Disk& snapshot) {
    co_await sites.sleep(8s);
    co_await sites.apply(site + "-m", &SiteProcess::crash);
    co_await restore_broker(sites, site + "-1", snapshot);
    co_await reconnect(sites);
    co_await sites.apply(site + "-m", &SiteProcess::start);
}

// Whether the cluster acknowledges the record at its ordinary listener.
inline Task<bool> is_acknowledged(
    ThreeSites& sites,
    std::string name,
    std::string text,
    TopicPartition to = kOrders,
    Duration timeout = 10s
) {
    client::Producer producer(sites.cluster(name), {.linger = 0ms, .delivery_timeout = timeout});
    const auto record = kafka::text_record(std::nullopt, text, sites.world().wall());
    const auto sent =
        co_await producer.send(to.topic, to.partition, record, sites.world().now() + timeout);
    co_await producer.stop();
    co_return sent.has_value();
}

// Begins a transaction with one record.
inline Task<Status> begin_order(
    ThreeSites& sites,
    client::TransactionalProducer& producer,
    std::string text,
    TopicPartition to = kOrders
) {
    const Instant deadline = sites.world().now() + 5s;
    SEALANE_CO_CHECK(co_await producer.begin_anew(deadline));
    kafka::RecordBatchBuilder builder({});
    EXPECT_TRUE(builder.add(kafka::text_record(std::nullopt, text, sites.world().wall())));
    std::vector<client::TransactionalProducer::Batches> parts{
        {to, {std::move(builder).build()->bytes()}}
    };
    SEALANE_CO_TRY(const auto written, co_await producer.write(std::move(parts), deadline));
    if (written.front().error) co_return fail(*written.front().error);
    co_return Status{};
}

inline Task<Status> configure_orders(
    ThreeSites& sites, std::string name, std::string key, std::string value
) {
    client::Admin admin(sites.cluster(name));
    const client::ConfigResource topic{.name = kOrders.topic};
    const client::ConfigChange change{.key = key, .value = value};
    co_return co_await admin.alter_configs(topic, {change}, sites.soon());
}

inline Task<Status> trim_at(
    ThreeSites& sites, std::string name, TopicPartition partition, std::int64_t offset
) {
    client::Admin admin(sites.cluster(name));
    SEALANE_CO_CHECK(co_await admin.delete_records(partition, Offset(offset), sites.soon()));
    co_return Status{};
}

inline const TopicPartition kSalvagedOrders{"salvage.orders", PartitionId(0)};

// Returns 0 if the cluster lacks the topic.
inline Task<std::size_t> partitions_at(ThreeSites& sites, std::string name, std::string topic) {
    must(co_await sites.cluster(name).refresh_all(sites.soon()));
    const client::TopicInfo* const found = sites.cluster(name).metadata().topic(topic);
    co_return found == nullptr ? 0 : found->partitions.size();
}

inline Task<std::string> setting_of_orders(ThreeSites& sites, std::string name, std::string key) {
    client::Admin admin(sites.cluster(name));
    auto settings = must(co_await admin.describe_configs({.name = kOrders.topic}, sites.soon()));
    co_return settings[key].value.value_or("");
}

// Commits in orders-0 at the ordinary listener.
inline Task<Status> commit_at(
    ThreeSites& sites, std::string name, std::string group, std::int64_t offset
) {
    std::map<TopicPartition, client::CommittedOffset> offsets;
    offsets[kOrders].offset = Offset(offset);
    co_return co_await client::commit_offsets(
        sites.cluster(name), group, offsets, {}, sites.soon()
    );
}

// Returns -1 if the group has no offset in orders-0.
inline Task<std::int64_t> committed_at(ThreeSites& sites, std::string name, std::string group) {
    const auto offsets = must(
        co_await client::fetch_committed(sites.cluster(name), group, std::nullopt, sites.soon())
    );
    co_return offsets.contains(kOrders) ? offsets.at(kOrders).offset.value : -1;
}

}  // namespace sealane::topology::testing
