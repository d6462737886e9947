#include "broker/pair/pair_sync.hpp"

#include "broker/api/by_owner.hpp"
#include "broker/api/partition_lookup.hpp"
#include "common/failover/authority_epoch.hpp"
#include "common/runtime/on_shard.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

constexpr Duration kCaughtUpLag = 1s;
// Without a report for so long, nothing is known about the lag in between.
constexpr Duration kLongestReportGap = 2s;
constexpr Duration kConfirmationOverdue = 100ms;
constexpr std::size_t kKeptLatencies = 2048;
constexpr Duration kLatencyWindow = 60s;

std::int32_t reported_ms(Duration span) {
    return static_cast<std::int32_t>(std::min<std::int64_t>(to_ms(span), INT32_MAX));
}

bool is_confirmed_to_its_end(const Partition& partition, Instant now) {
    const StandbyReplica& standby = partition.standby();
    return standby.confirmed() == partition.log_end() && !standby.lag(now) && !standby.has_shrunk();
}

}  // namespace

void PairSync::read_new_image() {
    image_ = services_.metadata.image();
    const std::int64_t number = state_.number;
    const bool was_in_sync = state_.is_in_sync();
    link_.clear();
    for (const std::string& link : config_.links)
        if (image_->extensions(kSyncFamily).contains(link)) link_ = link;
    state_ = stored_sync_state(*image_, kSyncFamily, link_);
    if (state_.number != number) caught_up_since_ = services_.world.now();
    auto before = std::exchange(topics_, {});
    if (state_.number != number || state_.is_in_sync() != was_in_sync) before.clear();
    // The mark changes the image each second, and most partitions stay settled meanwhile.
    for (const Image::TopicPtr& topic : SyncTable::of(*image_).topics_of(*image_, link_)) {
        auto known = before.extract(topic->id);
        if (known && known.mapped().state == topic) {
            topics_.insert(std::move(known));
        } else {
            topics_.emplace(
                topic->id, Topic{topic, std::vector<Settled>(topic->partitions.size())}
            );
        }
    }
}

runtime::Task<void> PairSync::confirm(const kafka::Confirmations& confirmations) {
    read_image();
    runtime::World& world = services_.world;
    const auto owner = [this](const kafka::Confirmation& one) -> std::optional<runtime::ShardId> {
        const auto topic = topics_.find(one.of.topic_id);
        if (topic == topics_.end()) return std::nullopt;
        return owner_of(services_, topic->second.state->name, one.of.partition);
    };
    const std::vector<runtime::ShardId> owners =
        distinct_owners(confirmations.offsets, owner, world.shard_count());
    co_await runtime::on_each_shard(
        world,
        owners,
        [&](runtime::ShardId shard) -> runtime::Task<void> {
            co_return confirm_on(shard, confirmations);
        }
    );
}

// The state is compared here, because it may have changed on the way to this shard.
void PairSync::confirm_on(runtime::ShardId shard, const kafka::Confirmations& confirmations) {
    read_image();
    if (confirmations.authority_epoch != state_.authority_epoch ||
        confirmations.standby_cluster_id != state_.standby_cluster_id)
        return;
    for (const kafka::Confirmation& one : confirmations.offsets) {
        const auto topic = topics_.find(one.of.topic_id);
        if (topic == topics_.end()) continue;
        const PartitionPtr partition =
            services_.partitions.find(topic->second.state->name, one.of.partition);
        // Partitions follow an image before it is published.
        if (partition == nullptr || partition->owner() != shard ||
            partition->topic_id() != one.of.topic_id ||
            partition->standby().policy().first_number != state_.first_number)
            continue;
        const auto index = static_cast<std::size_t>(one.of.partition.value);
        if (index < topic->second.settled.size()) topic->second.settled[index] = {};
        const auto took = partition->confirm(one.end, one.last_epoch, confirmations.is_repeat);
        if (!took || partition->standby().policy().mode != StandbyPolicy::Mode::kWaits) continue;
        const auto latencies = latencies_.lock();
        if (latencies->size() == kKeptLatencies) latencies->pop_front();
        latencies->push_back({services_.world.now(), *took});
    }
}

bool PairSync::add_partition(kafka::SyncReport& report, const Partition& partition, bool lists)
    const {
    const Instant now = services_.world.now();
    const StandbyReplica& standby = partition.standby();
    const Offset committed = partition.high_watermark();
    ++report.led;
    report.unconfirmed +=
        std::max<std::int64_t>(0, committed - std::max(standby.confirmed(), partition.log_start()));
    const std::int32_t stalled_ms = reported_ms(standby.stalled_for(now, committed));
    if (stalled_ms > report.stalled_ms) {
        report.stalled_ms = stalled_ms;
        report.stalled_partition = partition.id().to_string();
    }
    if (standby.has_shrunk()) report.shrunk_partition = partition.id().to_string();
    const kafka::SyncPartition id{partition.topic_id(), partition.id().partition};
    const bool is_joining = state_.phase() == kafka::SyncPhase::kJoining;
    if (lists && is_joining && standby.has_joined(state_.number)) report.joined.push_back(id);
    const Duration lag = standby.lag(now).value_or(Duration(0));
    if (lists && (lag >= kConfirmationOverdue || standby.confirmed() == kNoOffset))
        report.overdue.push_back(id);
    return lag < kCaughtUpLag;
}

kafka::SyncReport PairSync::report(bool is_primary, bool lists_partitions) {
    kafka::SyncReport report;
    report.state = state_;
    bool keeps_up = is_primary;  // the time before a takeover says nothing about the new standby
    const Instant now = services_.world.now();
    for (auto& [id, known] : topics_) {
        auto& [topic, settled] = known;
        for (std::size_t i = 0; is_primary && i < topic->partitions.size(); ++i) {
            ++report.partitions;
            if (settled[i].holds()) {
                ++report.led;
                continue;
            }
            // Only the leader of this image is sure to have all that its predecessors committed.
            const PartitionState& state = topic->partitions[i];
            if (state.leader != services_.config.node_id) continue;
            const PartitionPtr partition =
                services_.partitions.find(topic->name, PartitionId(static_cast<std::int32_t>(i)));
            if (partition == nullptr || !partition->leads() || partition->topic_id() != id ||
                partition->leader_epoch() != state.leader_epoch)
                continue;
            keeps_up = add_partition(report, *partition, lists_partitions) && keeps_up;
            if (state_.is_in_sync() && is_confirmed_to_its_end(*partition, now))
                settled[i] = {partition, partition->end_changes().changes()};
        }
    }
    if (!keeps_up || now - reported_ > kLongestReportGap) caught_up_since_ = now;
    reported_ = now;
    report.caught_up_ms = reported_ms(now - caught_up_since_);
    if (!lists_partitions) report.latency_p99_us = latency_p99_us();
    return report;
}

void PairSync::add_role(kafka::SyncReport& report, bool is_primary, const std::string& link) const {
    report.reverse_link = config_.links.at(config_.links.front() == link ? 1 : 0);
    const FenceTable fences = FenceTable::of(*image_);
    if (const auto fence = fences.fences().find(link); fence != fences.fences().end())
        report.link_epoch = AuthorityEpoch{fence->second.authority_epoch}.of_source().value;
    if (is_primary) {
        report.role = kafka::kSyncPrimary;
        return;
    }
    const LinkTable links = LinkTable::of(*image_);
    const LinkState* incoming = links.find(report.reverse_link);
    const bool follows =
        incoming != nullptr && !incoming->topics.empty() && kafka::follows_source(incoming->state);
    if (follows) report.role = kafka::kSyncStandby;
}

void PairSync::describe(
    const kafka::DescribePairRequest& request,
    bool is_primary,
    kafka::DescribePairResponse& response
) {
    read_image();
    const bool is_for_mirror = std::ranges::count(config_.links, request.sync_link) > 0;
    response.sync = report(is_primary, is_for_mirror);
    if (is_for_mirror) return add_role(response.sync, is_primary, request.sync_link);
    for (const std::string& link : config_.links)
        if (image_->extensions(kPrimarySyncFamily).contains(link))
            response.primary_sync = stored_sync_state(*image_, kPrimarySyncFamily, link);
}

std::int64_t PairSync::latency_p99_us() const {
    std::vector<Duration> recent;
    const Instant now = services_.world.now();
    for (const Latency& one : latencies_.while_paused())
        if (now - one.at <= kLatencyWindow) recent.push_back(one.took);
    if (recent.empty()) return -1;
    const auto rank = recent.begin() + (std::ssize(recent) * 99 / 100);
    std::ranges::nth_element(recent, rank);
    return std::chrono::ceil<std::chrono::microseconds>(*rank).count();
}

void PairSync::collect(runtime::MetricSink& sink, bool is_primary) {
    read_image();
    if (!is_primary || !state_.is_on()) return;
    const kafka::SyncReport now = report(true, false);
    const std::string& pair = config_.name;
    for (std::int64_t i = 0; i < kafka::kSyncPhases; ++i) {
        const auto phase = static_cast<kafka::SyncPhase>(i);
        std::string label(kafka::name_of(phase));
        std::ranges::replace(label, ' ', '_');
        sink.gauge(
            "sealane_pair_sync_state",
            "1 for the present state of the pair's synchronous replication.",
            phase == state_.phase() ? 1 : 0,
            {{"pair", pair}, {"state", label}}
        );
    }
    sink.gauge(
        "sealane_pair_sync_unconfirmed_records",
        "Committed records of the partitions led here that the standby has not confirmed.",
        static_cast<double>(now.unconfirmed),
        {{"pair", pair}}
    );
    sink.gauge(
        "sealane_pair_sync_stalled_seconds",
        "The age of the oldest record for which clients wait for the standby.",
        now.stalled_ms / 1e3,
        {{"pair", pair}}
    );
    if (now.latency_p99_us < 0) return;
    sink.gauge(
        "sealane_pair_sync_latency_p99_seconds",
        "The time from the local commit to the standby's confirmation, over the last minute.",
        static_cast<double>(now.latency_p99_us) / 1e6,
        {{"pair", pair}}
    );
}

}  // namespace sealane::broker
