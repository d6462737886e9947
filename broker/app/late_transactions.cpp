#include "broker/app/late_transactions.hpp"

namespace sealane::broker {

namespace {

constexpr int kChecksInATimeout = 10;
// A coordinator gets this long to abort a transaction that has timed out.
constexpr int kChecksOfGrace = 3;

// The first offset of the oldest open transaction, if this broker is responsible for it.
Offset blocked_at(const Services& services, const Partition& partition) {
    const std::string& topic = partition.id().topic;
    if (partition.closed() || !partition.leads() || !partition.producers().has_open_transaction() ||
        services.is_replica(topic) || services.is_fenced(topic))
        return kNoOffset;
    return partition.producers().last_stable(partition.high_watermark());
}

std::map<TopicPartition, Offset> blocked_offsets(Services& services) {
    std::map<TopicPartition, Offset> blocked;
    for (const auto& [id, partition] : services.partitions.all()) {
        const Offset at = blocked_at(services, *partition);
        if (at != kNoOffset) blocked.emplace(id, at);
    }
    return blocked;
}

}  // namespace

void LateTransactions::start() {
    services_.tasks.spawn([this]() -> runtime::Task<void> {
        while (co_await services_.tasks.sleep(interval())) check();
    });
}

Duration LateTransactions::interval() const {
    const std::chrono::milliseconds timeout(services_.config.transaction_max_timeout_ms);
    return std::max<Duration>(timeout / kChecksInATimeout, 500ms);
}

void LateTransactions::check() {
    const auto before = std::exchange(blocked_, {});
    for (const auto& [id, at] : blocked_offsets(services_)) {
        const auto known = before.find(id);
        const bool is_same = known != before.end() && known->second.at == at;
        blocked_.emplace(id, is_same ? known->second : Blocked{at, services_.world.now()});
    }
}

std::vector<TopicPartition> LateTransactions::partitions() const {
    const Duration limit = (kChecksInATimeout + kChecksOfGrace) * interval();
    const auto& all = services_.partitions.all();
    std::vector<TopicPartition> late;
    for (const auto& [id, blocked] : blocked_) {
        const auto found = all.find(id);
        if (services_.world.now() - blocked.since > limit && found != all.end() &&
            blocked_at(services_, *found->second) == blocked.at)
            late.push_back(id);
    }
    return late;
}

}  // namespace sealane::broker
