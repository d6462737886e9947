#include "mirror/link/cluster_watch.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {
// A question that is given up ends its connection, which others share: it gets time enough. The
// next one goes to another broker.
constexpr Duration kShortestWait = 2s;
constexpr Duration kLongestWait = 10s;
constexpr Duration kLongestPace = 2s;
}  // namespace

ClusterWatch::ClusterWatch(client::ClusterClient& cluster, Duration patience)
    : cluster_(cluster),
      answered_(cluster.world().now()),
      patience_(patience),
      pace_(std::min(patience / 4, kLongestPace)),
      wait_(std::clamp(patience / 3, kShortestWait, kLongestWait)) {}

Task<void> ClusterWatch::loop(runtime::TaskGroup& tasks) {
    while (!tasks.stopping()) {
        const Status asked = co_await cluster_.refresh({}, cluster_.world().now() + wait_);
        if (!asked && asked.error().is_stopped()) co_return;
        if (asked) {
            answered_ = cluster_.world().now();
            trouble_.reset();
        } else {
            // What keeps connections from being made says more than that metadata did not come.
            const auto open = co_await cluster_.any_connection(cluster_.world().now() + wait_);
            if (!open && open.error().is_stopped()) co_return;
            trouble_ = open ? asked.error() : open.error();
        }
        if (!co_await tasks.sleep(pace_)) co_return;
    }
}

std::string ClusterWatch::bad_address() const {
    const auto failing = cluster_.failing_address();
    if (!failing) return {};
    if (failing->error.code() == ErrorCode::kInconsistentClusterId) return failing->error.detail();
    if (failing->until - failing->since < patience_) return {};
    return "the advertised address " + failing->address.to_string() +
           " cannot be reached: " + failing->error.to_string();
}

SourceContact source_contact(const ClusterWatch& watch, const std::string& cluster, Instant now) {
    SourceContact contact;
    contact.cluster = cluster;
    contact.bad_address = watch.bad_address();
    contact.silence_ms =
        static_cast<std::int32_t>(std::clamp<std::int64_t>(to_ms(watch.silence(now)), 0, INT32_MAX)
        );
    if (const auto& trouble = watch.trouble()) {
        contact.error = trouble->code();
        contact.trouble = trouble->to_string();
    }
    return contact;
}

}  // namespace sealane::mirror
