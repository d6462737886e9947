// The tier's health conditions and metrics.

#include "broker/log/directory/disk_space.hpp"
#include "broker/tier/tier.hpp"
#include "common/base/text.hpp"
#include "common/config/scalar.hpp"
#include "common/kafka/messages/broker_conditions.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

// A single failure, such as during an election, is no condition.
constexpr int kRoundsBeforeReport = 3;
constexpr Duration kLongestUsualWait = 15min;
constexpr std::size_t kMostNamedDamages = 5;

std::string whole_seconds(Duration span) {
    const auto rounded = span < 2h ? Duration(std::chrono::floor<std::chrono::seconds>(span))
                                   : std::chrono::floor<std::chrono::hours>(span);
    return config::format_duration(rounded);
}

Tier::Condition::Partition named(const Partition& partition) {
    return {partition.id().topic, partition.id().partition};
}

bool is_of_pair(const BrokerConfig& config, std::string_view topic) {
    return std::ranges::any_of(config.listeners, [topic](const ListenerConfig& listener) {
        return listener.pair && listener.pair->has_topic(topic);
    });
}

std::string remedy_for(
    const BrokerConfig& config, const Partition& partition, const TieredPartition& tier
) {
    const TopicPartition& id = partition.id();
    const TierDamage& damage = *tier.troubles().damage;
    if (damage.lost == TierDamage::Lost::kEverything)
        return "This broker finds no object of the partition. Check that all brokers have the same "
               "sealane.tier.url, and that a folder is mounted and shared";
    if (partition.awaits_tier())
        return "The partition has no leader until the object is restored. To give up the tier of "
               "all its topic's partitions instead, set remote.log.delete.on.disable=true and "
               "remote.storage.enable=false";
    if (tier.has_lost_segment_on_disk() || tier.has_lost_catalogue_on_disk())
        return concat(
            "This broker has the records on its disk, and uploads them again",
            partition.leads() ? "" : " if you make it the partition's leader"
        );
    const std::string restore =
        damage.lost == TierDamage::Lost::kCatalogue
            ? "Restore the object; if the store has moved, copy its objects again"
            : "Restore the object";
    // A trim must spare the records that are on the disk.
    const Offset lost_end = std::min(damage.offsets.to, partition.local_start().offset);
    // The pair's other clusters would follow a trim, and delete the intact copies.
    if (is_of_pair(config, id.topic))
        return concat(
            restore,
            ". Or use the copy of the pair's other cluster, as `sealane status` "
            "advises. Only if it names the partition at both clusters, trim that to offset ",
            lost_end.value
        );
    return concat(
        restore,
        ". If no copy is left, give up all earlier records with: sealane topic "
        "trim ",
        id.topic,
        " --cluster=CLUSTER --partition=",
        id.partition.value,
        " --offset=",
        lost_end.value
    );
}

std::string describe_damage(
    const BrokerConfig& config, const Partition& partition, const TieredPartition& tier
) {
    const TierDamage& damage = *tier.troubles().damage;
    return concat(
        "the tier cannot supply offsets ",
        damage.offsets.from.value,
        " to ",
        damage.offsets.to.value - 1,
        " of ",
        partition.id().to_string(),
        ": ",
        damage.cause.detail(),
        ". ",
        remedy_for(config, partition, tier)
    );
}

}  // namespace

std::string Tier::describe_waiting() const {
    PartitionPtr oldest;
    std::size_t count = 0;
    std::optional<std::chrono::seconds> until_full;
    for (const PartitionPtr& partition : open_partitions()) {
        const auto& waiting = tier_of(*partition).troubles().waiting;
        if (!waiting) continue;
        ++count;
        if (!oldest || waiting->since < tier_of(*oldest).troubles().waiting->since)
            oldest = partition;
        if (const auto left = partition->directory().disk().budget().time_until_full())
            until_full = std::min(until_full.value_or(*left), *left);
    }
    if (!oldest) return "No segment waits for its upload";
    const TieredPartition::Waiting& waiting = *tier_of(*oldest).troubles().waiting;
    return concat(
        count,
        count == 1 ? " partition waits" : " partitions wait",
        " for uploads, the longest ",
        oldest->id().to_string(),
        " with its segment at offset ",
        waiting.from.value,
        ", for ",
        whole_seconds(world_.now() - waiting.since),
        ". ",
        until_full ? "At the present rate, the disk is full in " + whole_seconds(*until_full)
                   : "The disk is not filling, or has not been observed for long enough"
    );
}

void Tier::add_conditions(std::vector<Condition>& conditions) const {
    const Instant now = world_.now();
    const Duration patience = kRoundsBeforeReport * config_.interval;
    const std::vector<PartitionPtr> all = open_partitions();
    const auto outage = store_.outage();
    // Nothing repeats the request that has failed once its topic is gone.
    const bool is_unreachable =
        outage && now - outage->since >= patience && now - outage->last_failure < patience + 1min;
    if (is_unreachable)
        conditions.push_back(
            {std::string(kafka::condition::kTierUnreachable),
             concat(
                 outage->cause.detail(),
                 ", for ",
                 whole_seconds(now - outage->since),
                 ". ",
                 describe_waiting()
             ),
             {}}
        );
    if (const auto& failure = store_.key_failure())
        conditions.push_back(
            {std::string(kafka::condition::kTierUnreachable),
             failure->detail() +
                 ". Add the keys with which the tier was written to "
                 "sealane.tier.key.file, keep its present lines, and restart the broker",
             {}}
        );
    Condition behind{std::string(kafka::condition::kTierBehind), {}, {}};
    std::size_t damages = 0;
    for (const PartitionPtr& partition : all) {
        const TieredPartition::Troubles& troubles = tier_of(*partition).troubles();
        const bool is_damaged = tier_of(*partition).has_lost_records();
        if (is_damaged && ++damages <= kMostNamedDamages) {
            conditions.push_back(
                {std::string(kafka::condition::kTierDamaged),
                 describe_damage(services_.config, *partition, tier_of(*partition)),
                 {named(*partition)}}
            );
        } else if (is_damaged) {
            conditions.back().partitions.push_back(named(*partition));
        }
        const Duration waited = troubles.waiting ? now - troubles.waiting->since : Duration{};
        std::string cause;
        if (waited >= kLongestUsualWait) cause = "uploads are slower than the writes";
        if (waited >= patience && troubles.upload) cause = troubles.upload->to_string();
        if (troubles.upkeep) cause = troubles.upkeep->to_string();
        if (troubles.sweep)
            cause = "expired objects are not deleted: " + troubles.sweep->to_string();
        // The store's failure explains all of these. One that comes and goes is always young.
        const bool may_be_outage =
            outage && now - outage->since < patience && waited < 2 * patience;
        if (cause.empty() || is_damaged || is_unreachable || may_be_outage) continue;
        if (behind.partitions.empty())
            behind.message = concat(partition->id().to_string(), ": ", cause);
        behind.partitions.push_back(named(*partition));
    }
    if (behind.message.empty() && deletion_trouble_ && !outage)
        behind.message =
            "the objects of deleted topics are not deleted: " + deletion_trouble_->to_string();
    if (behind.message.empty()) return;
    behind.message += ". " + describe_waiting();
    conditions.push_back(std::move(behind));
}

void Tier::collect(runtime::MetricSink& sink) const {
    if (!runs_rounds_) return;
    std::int64_t tiered_bytes = 0;
    std::uint64_t local_bytes = 0;
    std::size_t damaged = 0;
    Duration longest_wait{};
    for (const PartitionPtr& partition : open_partitions()) {
        const TieredPartition& tier = tier_of(*partition);
        if (partition->leads()) tiered_bytes += tier.extent().bytes;
        local_bytes += partition->log().size_bytes();
        if (tier.troubles().damage) ++damaged;
        if (const auto& waiting = tier.troubles().waiting)
            longest_wait = std::max(longest_wait, world_.now() - waiting->since);
    }
    const TierStore::Figures& figures = store_.figures();
    const auto gauge = [&sink](std::string_view name, std::string_view help, auto value) {
        sink.gauge(name, help, static_cast<double>(value), {});
    };
    const auto counter = [&sink](
                             std::string_view name, std::string_view help, std::uint64_t value
                         ) { sink.counter(name, help, static_cast<double>(value), {}); };
    gauge(
        "sealane_tier_remote_bytes",
        "Records in the tier, of the partitions led here.",
        tiered_bytes
    );
    gauge(
        "sealane_tier_local_bytes",
        "Records of tiered partitions on this broker's disks.",
        local_bytes
    );
    gauge(
        "sealane_tier_waiting_seconds",
        "How long the oldest sealed segment has waited for its upload and commit.",
        std::chrono::duration<double>(longest_wait).count()
    );
    gauge(
        "sealane_tier_damaged_partitions", "Partitions with a missing or damaged object.", damaged
    );
    gauge(
        "sealane_tier_buffer_bytes",
        "Memory of downloaded records, indexes and catalogues.",
        memory_.used() + figures.cached_bytes
    );
    counter("sealane_tier_requests_total", "Requests to the tier's store.", figures.requests);
    counter(
        "sealane_tier_failed_requests_total",
        "Those of them that have failed.",
        figures.failed_requests
    );
    counter(
        "sealane_tier_uploaded_bytes_total",
        "Bytes written to the tier's store.",
        figures.uploaded_bytes
    );
    counter(
        "sealane_tier_downloaded_bytes_total",
        "Bytes read from the tier's store.",
        figures.downloaded_bytes
    );
}

}  // namespace sealane::broker
