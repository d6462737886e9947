#pragma once
// ClusterWatch: whether a cluster answers one half of a link: it is asked again and again, so that
// silence always means that something is wrong.

#include "common/client/cluster_client.hpp"
#include "common/runtime/task_group.hpp"
#include "mirror/transport/frames.hpp"

#include <optional>

namespace sealane::mirror {

class ClusterWatch {
 public:
    // `patience`: after this much silence a cluster counts as lost.
    ClusterWatch(client::ClusterClient& cluster, Duration patience);

    // Runs until the group stops.
    [[nodiscard]] runtime::Task<void> loop(runtime::TaskGroup& tasks);
    // Since it last answered; before its first answer since the watch was made.
    [[nodiscard]] Duration silence(Instant now) const { return now - answered_; }
    // Why the newest question had no answer; nothing when it had one.
    [[nodiscard]] const std::optional<Error>& trouble() const { return trouble_; }
    // Why an advertised address is unusable although the cluster answers: it leads to another
    // cluster, or has been unreachable for `patience`. Empty if there is no such address.
    [[nodiscard]] std::string bad_address() const;

 private:
    client::ClusterClient& cluster_;
    Instant answered_;
    Duration patience_;
    Duration pace_;
    Duration wait_;
    std::optional<Error> trouble_;
};

// As a consumer half tells it to the other one.
[[nodiscard]] SourceContact source_contact(
    const ClusterWatch& watch, const std::string& cluster, Instant now
);

}  // namespace sealane::mirror
