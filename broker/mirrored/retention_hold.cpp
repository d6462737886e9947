#include "broker/mirrored/retention_hold.hpp"

#include "broker/failover/standby.hpp"
#include "broker/failover/standby_retention.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

std::int64_t lost_records(const Partition& partition, Offset carried) {
    // Without retention, only a client moves the log start. Kafka Streams does so more often than
    // a mirror advances its hold.
    if (partition.config().retention_ms < 0 && partition.config().retention_bytes < 0) return 0;
    return std::max<std::int64_t>(0, partition.log_start() - carried);
}

}  // namespace

RetentionHold::RetentionHold(Services& services)
    : broker_(services), log_(services.world.log("broker.mirrored")) {}

Task<void> RetentionHold::look_at_disk() {
    std::map<const LogDirectory*, std::uint64_t> taken;
    for (const auto& [id, partition] : broker_.partitions.all())
        if (!partition->closed())
            taken[&partition->directory()] += partition->describe().size_bytes;
    for (const LogDirectory* directory : broker_.partitions.store().online()) {
        const auto free = co_await broker_.world.files().free_bytes(directory->path());
        shares_.insert_or_assign(
            directory, share_that_waits(share_of(*directory), taken[directory], free.value_or(0))
        );
    }
}

double RetentionHold::share_of(const LogDirectory& directory) const {
    const auto found = shares_.find(&directory);
    return found == shares_.end() ? 1 : found->second;
}

std::optional<Offset> RetentionHold::carried(const Partition& partition) const {
    const HoldTable& table = holds_.get();
    const auto carried = table.carried(partition.topic_id(), partition.id().partition);
    return carried && *carried < partition.log_end() ? carried : std::nullopt;
}

// The pair's other cluster may have taken over and changed the settings, and this one may have the
// only copy of its last records. A disk that runs full would keep it from rejoining, however.
bool RetentionHold::awaits_primary(const Partition& partition) const {
    const std::string& topic = partition.id().topic;
    const auto has_topic = [&topic](const ListenerConfig& listener) {
        return listener.pair && listener.pair->has_topic(topic);
    };
    return share_of(partition.directory()) == 1 && !partition.disk_full() &&
           std::ranges::any_of(broker_.config.listeners, has_topic) && !broker_.is_replica(topic) &&
           (broker_.is_fenced(topic) || !broker_.may_acknowledge(*broker_.metadata.image(), topic));
}

Task<Result<std::size_t>> RetentionHold::expire(PartitionPtr partition, WallTime now) {
    // A pair's standby only frees the segments below the log start that its primary has set.
    if (!partition->closed() &&
        (follows_log_start(links_.get(), partition->id().topic) || awaits_primary(*partition)))
        co_return co_await partition->expire_below_start(now);
    const std::optional<Offset> carried = this->carried(*partition);
    const TopicConfig& config = partition->config();
    const double share = share_of(partition->directory());
    LogHold hold;
    if (carried && share > 0 && config.hold_ms > 0 && !partition->closed()) {
        hold = {*carried, config.hold_ms, config.hold_bytes};
        const auto size = static_cast<double>(partition->describe().size_bytes);
        if (share < 1) hold.bytes = std::min(hold.bytes, static_cast<std::int64_t>(size * share));
    }
    const auto gone = co_await partition->apply_retention(now, hold);
    const bool lost =
        carried && gone && *gone != 0 && partition->leads() && partition->log_start() > *carried;
    if (lost)
        log_.error(
            "records expired before a link replicated them",
            {{"partition", partition->id().to_string()},
             {"carried", *carried},
             {"log_start", partition->log_start()},
             {"disk", share == 1 ? "has room" : "is nearly full"}}
        );
    co_return gone;
}

bool RetentionHold::has_current_settings(const std::string& link) const {
    constexpr Duration kMarkRisesWithin = 10s;
    constexpr Duration kSettingsArriveWithin = 10s;
    const std::int64_t mark =
        stored_sync_state(*broker_.metadata.image(), kPrimarySyncFamily, link).mark;
    if (mark == 0) return true;  // the primary is an earlier version
    const Instant now = broker_.world.now();
    Contact& contact = contacts_.try_emplace(link, Contact{mark}).first->second;
    if (mark != contact.mark) contact = {mark, contact.since.value_or(now), now};
    if (now - contact.last > kMarkRisesWithin) contact.since.reset();
    return contact.since && now - *contact.since >= kSettingsArriveWithin;
}

// Neither a standby's outdated setting nor its own default may compact what the primary keeps.
bool RetentionHold::may_compact(const Partition& partition) const {
    if (awaits_primary(partition)) return false;
    // A move to another disk would have to copy the cleaned segments again.
    if (broker_.partitions.is_being_copied(partition.id())) return false;
    const auto image = broker_.metadata.image();
    const LinkTable& links = links_.get();
    const auto topic = image->topic(partition.id().topic);
    if (topic == nullptr || !follows_log_start(links, topic->name)) return true;
    const std::string& link = links.owner_of(topic->name)->name;
    return has_current_settings(link) && may_compact_copy(*image, link, *topic, partition.config());
}

// Any replica may lead later, so both holds come from the metadata, which followers have too. It
// does not say how far a replica outside the ISR has got.
std::vector<PurgeHold> RetentionHold::purge_holds(const Partition& partition) const {
    std::vector<PurgeHold> holds;
    if (const auto from = carried(partition)) holds.push_back({*from, partition.config().hold_ms});
    const auto image = broker_.metadata.image();
    const PartitionState* state = image->partition(partition.id());
    if (state != nullptr && state->isr.size() < state->replicas.size())
        holds.push_back({Offset(0), partition.config().replica_hold_ms});
    return holds;
}

void RetentionHold::collect(runtime::MetricSink& sink) const {
    struct Figures {
        std::int64_t partitions = 0;
        std::int64_t lost = 0;
    };
    std::map<std::string, Figures> links;
    for (const auto& [topic, holds] : holds_.get().holds()) {
        for (const kafka::MirrorHold& hold : holds) {
            // The links of a former primary continue at the new one, and leave their holds behind.
            const LinkState* const owner = links_.get().owner_of(hold.topic);
            if (owner != nullptr && (owner->rejoined || !owner->cuts.empty())) continue;
            for (const kafka::MirrorHold::Partition& one : hold.partitions) {
                const PartitionPtr here = broker_.partitions.find(hold.topic, one.partition_index);
                if (here == nullptr || !here->leads()) continue;
                ++links[hold.link].partitions;
                links[hold.link].lost += lost_records(*here, one.carried);
            }
        }
    }
    for (const auto& [link, figures] : links) {
        sink.gauge(
            "sealane_mirror_hold_partitions",
            "Partitions led here whose records wait for the link.",
            static_cast<double>(figures.partitions),
            {{"link", link}}
        );
        sink.gauge(
            "sealane_mirror_hold_lost_records",
            "Source offsets that expired before the link replicated them, until the link has "
            "passed them.",
            static_cast<double>(figures.lost),
            {{"link", link}}
        );
    }
}

}  // namespace sealane::broker
