#include "broker/log/directory/log_store.hpp"

#include <algorithm>

namespace sealane::broker {

LogStore::LogStore(
    runtime::World& world, LogDirectoryConfig directory, const LogCacheLimits& limits
)
    : world_(world), caches_(world, limits) {
    add(std::move(directory));
}

LogDirectory& LogStore::add(LogDirectoryConfig config) {
    owned_.push_back(std::make_unique<LogDirectory>(world_, std::move(config), caches_));
    return *listed_.emplace_back(owned_.back().get());
}

std::vector<LogDirectory*> LogStore::online() const {
    std::vector<LogDirectory*> found = listed_;
    std::erase_if(found, [](const LogDirectory* one) { return one->offline_cause().has_value(); });
    return found;
}

std::size_t LogStore::index_of(const LogDirectory& directory) const {
    std::size_t index = 0;
    while (owned_.at(index).get() != &directory) ++index;
    return index;
}

LogDirectory* LogStore::holder_of(const TopicPartition& partition) const {
    for (LogDirectory* one : listed_)
        if (!one->offline_cause() && one->holds(partition)) return one;
    return nullptr;
}

LogDirectory* LogStore::with_id(const Uuid& id) const {
    for (LogDirectory* one : listed_)
        if (!one->offline_cause() && one->directory_id() == id) return one;
    return nullptr;
}

// A directory without an ID has never been opened, so it has no replicas.
const LogDirectory* LogStore::awaited() const {
    for (const LogDirectory* one : listed_)
        if (one->offline_cause() && !is_lost(*one) && !one->directory_id().is_zero()) return one;
    return nullptr;
}

void LogStore::set_lost(const LogDirectory& directory, bool is_lost) {
    if (is_lost) {
        lost_.insert(&directory);
    } else {
        lost_.erase(&directory);
    }
}

bool LogStore::was_clean() const {
    const std::int64_t epoch = owned_.front()->previous_broker_epoch();
    return std::ranges::all_of(online(), [&](const LogDirectory* one) {
        return new_.contains(one) || (one->was_clean() && one->previous_broker_epoch() == epoch);
    });
}

}  // namespace sealane::broker
