#include "broker/replication/replication.hpp"

#include "broker/metadata/replica_sets.hpp"
#include "broker/replication/full_disk.hpp"
#include "broker/replication/isr_proposals.hpp"
#include "broker/replication/replica_fetcher.hpp"
#include "broker/replication/replica_keeper.hpp"
#include "broker/replication/scrub.hpp"

#include <algorithm>
#include <list>
#include <map>

namespace sealane::broker {

using runtime::Task;

namespace {

// Below min.insync.replicas, the leader commits only what the whole ELR holds. It counts other
// replicas too if the ISR and the ELR together are fewer than that minimum.
bool is_needed_to_commit(const PartitionState& state, const TopicConfig& config, BrokerId replica) {
    const std::size_t minimum = effective_min_isr(state, config.min_insync_replicas);
    if (state.isr.size() >= minimum || has(state.isr, replica)) return false;
    return has(state.elr, replica) || state.isr.size() + state.elr.size() < minimum;
}

}  // namespace

struct Replication::Parts {
    Parts(
        runtime::World& with,
        PartitionTable& partitions,
        Peers& peers,
        ReplicationConfig how,
        ReplicationPorts to
    )
        : table(partitions),
          config(how),
          ports(std::move(to)),
          fetching{
              with, peers, partitions.context(), config, ports.broker_epoch, throttle, figures
          },
          proposals(with, partitions, config, ports),
          keeper(with, partitions, peers, ports),
          scrub(with, partitions, peers, config),
          tasks(with) {}

    [[nodiscard]] Task<void> follow_table();
    void assign();

    PartitionTable& table;
    ReplicationConfig config;
    ReplicationPorts ports;
    runtime::Locked<CatchUpThrottle> throttle;
    FetcherFigures figures;
    FetcherContext fetching;
    struct Route {
        BrokerId leader;
        std::size_t directory = 0;
        runtime::ShardId shard = 0;
        friend auto operator<=>(const Route&, const Route&) = default;
    };
    std::map<Route, std::unique_ptr<ReplicaFetcher>> fetchers;
    IsrProposals proposals;
    ReplicaKeeper keeper;
    std::list<FullDisk> full_disks;
    Scrub scrub;
    runtime::TaskGroup tasks;
};

Replication::Replication(
    runtime::World& world,
    PartitionTable& table,
    Peers& peers,
    ReplicationConfig config,
    ReplicationPorts ports
)
    : parts_(std::make_unique<Parts>(world, table, peers, config, std::move(ports))) {}
Replication::~Replication() = default;

void Replication::start() {
    Parts& parts = *parts_;
    parts.config.directory = parts.table.directory().path();
    parts.proposals.start();
    parts.keeper.start();
    for (LogDirectory* directory : parts.table.store().all())
        parts.full_disks.emplace_back(parts.fetching.world, parts.table, *directory, parts.ports)
            .start();
    parts.scrub.start();
    parts.tasks.on_stop([&parts] { parts.table.changed().notify_all(); });
    parts.tasks.spawn([&parts] { return parts.follow_table(); });
}

Task<void> Replication::stop() {
    Parts& parts = *parts_;
    co_await parts.tasks.stop_and_join();
    // All are told before the first is waited for.
    runtime::TaskGroup stopping(parts.fetching.world);
    for (auto& [leader, fetcher] : parts.fetchers) {
        ReplicaFetcher* one = fetcher.get();
        stopping.spawn([one] { return one->stop(); });
    }
    stopping.spawn([&parts] { return parts.keeper.stop(); });
    co_await stopping.join();
    co_await parts.proposals.stop();
    for (FullDisk& disk : parts.full_disks) co_await disk.stop();
    co_await parts.scrub.stop();
}

Task<void> Replication::Parts::follow_table() {
    while (!tasks.stopping()) {
        assign();
        (void)co_await table.changed().wait_until(Instant::never());
    }
}

// Who is fetched from where, as the table has it now.
void Replication::Parts::assign() {
    std::map<Route, std::vector<ReplicaFetcher::Assigned>> by_leader;
    for (const auto& [route, fetcher] : fetchers) by_leader[route];
    const auto& image = table.image();
    for (const auto& [id, partition] : table.all()) {
        if (partition->role() != ReplicaRole::kFollower) continue;
        if (partition->leader() == kNoBroker) continue;
        const auto topic = image->topic(partition->topic_id());
        const auto index = static_cast<std::size_t>(id.partition.value);
        bool insync = false;
        bool needed = false;
        if (topic != nullptr && index < topic->partitions.size()) {
            const PartitionState& state = topic->partitions[index];
            insync = has(state.isr, fetching.replicas.self);
            needed = is_needed_to_commit(state, partition->config(), fetching.replicas.self);
        }
        const bool throttled =
            !insync && topic != nullptr && config.throttle_bytes > 0 &&
            is_follower_throttled(*image, *topic, id.partition, fetching.replicas.self);
        const Route route{
            partition->leader(), table.store().index_of(partition->directory()), partition->owner()
        };
        by_leader[route].push_back({partition, insync, throttled, needed});
    }
    for (auto& [route, partitions] : by_leader) {
        auto& fetcher = fetchers[route];
        if (!fetcher) {
            fetcher = std::make_unique<ReplicaFetcher>(
                fetching,
                route.leader,
                partitions.front().partition->directory(),
                replication_lane(route.directory)
            );
            fetcher->start(route.shard);
        }
        fetcher->assign(std::move(partitions));
    }
}

void Replication::set_rates(std::int64_t throttle_bytes, std::int64_t scrub_bytes) {
    Parts& parts = *parts_;
    parts.config.scrub_bytes = scrub_bytes;
    if (parts.config.throttle_bytes == throttle_bytes) return;
    parts.config.throttle_bytes = throttle_bytes;
    // Fetchers that wait for the old rate look again.
    if (!parts.fetchers.empty() && !parts.tasks.stopping()) parts.assign();
}

std::map<TopicPartition, std::string> Replication::repairs_lacking_room() const {
    return parts_->keeper.repairs().lacking_room();
}

void Replication::collect(runtime::MetricSink& sink) const {
    const Parts& parts = *parts_;
    std::size_t led = 0;
    std::size_t followed = 0;
    std::size_t under_replicated = 0;
    std::size_t under_min_isr = 0;
    std::size_t lack_room = 0;
    std::int64_t largest_lag = 0;
    for (const auto& [id, partition] : parts.table.all()) {
        if (partition->role() == ReplicaRole::kFollower) ++followed;
        if (partition->disk_full() && partition->replica_count() > 1) ++lack_room;
        if (!partition->leads()) continue;
        ++led;
        const PartitionLeader& leadership = partition->leadership();
        if (leadership.isr().size() < partition->replica_count()) ++under_replicated;
        if (partition->is_under_min_isr()) ++under_min_isr;
        for (const auto& follower : leadership.followers()) {
            const std::int64_t lag = partition->log_end() - std::max(follower.log_end, Offset(0));
            largest_lag = std::max(largest_lag, lag);
        }
    }
    const auto gauge = [&sink](std::string_view name, std::string_view help, auto value) {
        sink.gauge(name, help, static_cast<double>(value));
    };
    const auto counter = [&sink](std::string_view name, std::string_view help, const auto& value) {
        sink.counter(name, help, static_cast<double>(value));
    };
    const FetcherFigures& figures = parts.figures;
    gauge("sealane_replication_led_partitions", "Partitions led here.", led);
    gauge("sealane_replication_followed_partitions", "Partitions followed here.", followed);
    gauge(
        "sealane_replication_under_replicated_partitions",
        "Led partitions with a replica out of sync.",
        under_replicated
    );
    gauge(
        "sealane_replication_under_min_isr_partitions",
        "Led partitions that refuse acks=all.",
        under_min_isr
    );
    gauge(
        "sealane_replication_max_lag_records",
        "Records that the furthest follower of a led partition lacks.",
        largest_lag
    );
    gauge("sealane_replication_damaged_replicas", "Not rebuilt yet.", parts.keeper.damaged());
    gauge("sealane_replication_lack_room", "Replicas whose disk is full.", lack_room);
    counter("sealane_replication_rebuilt_total", "Damaged replicas.", parts.keeper.rebuilt());
    counter("sealane_replication_repaired_total", "In place.", parts.keeper.repaired());
    counter("sealane_replication_isr_shrinks_total", "Of led ones.", parts.proposals.shrinks());
    counter("sealane_replication_isr_expands_total", "Of led ones.", parts.proposals.expands());
    counter("sealane_replication_fetches_total", "Sent to leaders.", figures.fetches);
    counter("sealane_replication_failed_fetches_total", "Of them.", figures.failed_fetches);
    counter("sealane_replication_fetched_bytes_total", "From leaders.", figures.bytes);
    counter("sealane_replication_truncations_total", "Of followers.", figures.truncations);
    counter("sealane_replication_scrubbed_bytes_total", "Re-read.", parts.scrub.bytes());
    counter(
        "sealane_replication_compared_records_total",
        "With their leaders.",
        parts.scrub.compared_records()
    );
    counter("sealane_replication_scrub_finds_total", "Damaged logs found.", parts.scrub.found());
    counter("sealane_replication_restarts_total", "Of followers, from empty.", figures.restarts);
}

}  // namespace sealane::broker
