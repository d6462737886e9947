#include "topology/console/timeline_watch.hpp"

#include "topology/base/response_timeout.hpp"

namespace sealane::topology {
namespace {

constexpr std::size_t kEventsOnBoard = 200;
constexpr ResponseTimeout kTimelineTimeout{5s};

}  // namespace

TimelineWatch::TimelineWatch(ConsoleState& state)
    : state_(state), timeline_({.newest = kEventsOnBoard}) {}

void TimelineWatch::start() {
    for (const Cluster& cluster : state_.topology().clusters)
        if (cluster.kind == ClusterKind::kSealane || state_.context().bootstrap)
            unread_.insert(cluster.name.value);
    for (const std::string& name : unread_)
        state_.tasks().spawn([this, name] { return watch(name); });
    state_.tasks().spawn([this] { return publish(); });
}

runtime::Task<void> TimelineWatch::watch(std::string cluster) {
    while (!state_.tasks().stopping()) {
        const Instant begun = state_.context().world.now();
        const SeenCluster* const seen = state_.cluster(cluster);
        const auto client = state_.pool().get(cluster);
        if (client && (seen == nullptr || seen->answers)) {
            co_await timeline_.read(cluster, **client, kTimelineTimeout);
        } else {
            timeline_.set_unreadable(cluster, "it does not answer");
        }
        unread_.erase(cluster);
        co_await state_.rest(begun);
    }
}

runtime::Task<void> TimelineWatch::publish() {
    while (!state_.tasks().stopping()) {
        const Instant begun = state_.context().world.now();
        if (unread_.empty()) state_.set("timeline", timeline_.json());
        co_await state_.rest(begun);
    }
}

}  // namespace sealane::topology
