#pragma once
// Holds: how far each link has carried the topics of this cluster, its source, so that retention
// waits for it (retention_hold.hpp). Kept in the metadata log as entries of the family "hold", one
// a link and topic: every replica knows them, and a restart or another leader changes nothing. What
// lies between such a position and the log start was lost to the link. Deciders.
//
// A hold names its topic by id. One that is made anew under the old name has none.

#include "broker/failover/link_state.hpp"

#include <map>
#include <optional>
#include <string_view>
#include <vector>

namespace sealane::broker {

inline constexpr std::string_view kHoldFamily = "hold";

// All holds of one image, of topics that are there.
class HoldTable {
 public:
    [[nodiscard]] static HoldTable of(const Image& image);
    [[nodiscard]] const std::map<Uuid, std::vector<kafka::MirrorHold>>& holds() const {
        return holds_;
    }
    // Below it every link has what it takes of the partition. Nothing: no link takes it.
    [[nodiscard]] std::optional<Offset> carried(const Uuid& topic, PartitionId partition) const;

 private:
    std::map<Uuid, std::vector<kafka::MirrorHold>> holds_;  // by topic
};

// How much of each log may wait for links, as a share of its size, after a look at the disk that
// found so many bytes taken and free. Half as much as `before` while less than a tenth of the room
// is free, because clients need it; nothing below a twentieth.
[[nodiscard]] double share_that_waits(double before, std::uint64_t taken, std::uint64_t free);

// For kLinkHold and kLinkRelease.
[[nodiscard]] LinkDecision decide_hold(
    const Image& image, const kafka::AlterMirrorLinkRequest& request
);

}  // namespace sealane::broker
