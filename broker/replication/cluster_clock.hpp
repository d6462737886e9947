#pragma once
// ClusterClock: the time that most nodes of the cluster agree on, so that one wrong clock deletes
// no record early. It runs on the monotonic clock between two reports, so a step of this node's
// wall clock never counts by itself. A core.

#include "common/base/time.hpp"

#include <optional>
#include <vector>

namespace sealane::broker {

class ClusterClock {
 public:
    // `clocks` are those of all nodes that report one, this node's included.
    void hear(Instant now, std::vector<WallTime> clocks);

    // Both return `own` unless it is off by more than 30 s. An even number of clocks has two
    // medians. Retention and compaction take the earlier one, and a timestamp the nearer one.
    [[nodiscard]] WallTime for_cleanup(Instant now, WallTime own) const;
    [[nodiscard]] WallTime for_timestamp(Instant now, WallTime own) const;

 private:
    struct Medians {
        Instant at;
        WallTime earlier;
        WallTime later;
    };
    std::optional<Medians> medians_;
};

}  // namespace sealane::broker
