#pragma once
// DemotionRule: decides, at the active controller, which leaderships leave brokers that are cut off
// from other brokers. Such a broker is demoted rather than fenced: it can often still follow, and
// it keeps the partitions that no other replica can take over without loss.

#include "broker/metadata/partition_change.hpp"
#include "broker/stepdown/hysteresis.hpp"
#include "broker/stepdown/reachability.hpp"

#include <map>

namespace sealane::broker {

// One object serves one period as the active controller.
class DemotionRule {
 public:
    // Call at least once a second, with the newest image.
    [[nodiscard]] Records decide(
        Instant now, const Image& image, const ClusterPolicy& policy, const Reachability& network
    );

 private:
    // Every broker renews its report within this time.
    static constexpr Duration kConfirmation = 2s;
    static constexpr Duration kRecoveryTime = 5s;

    // Returns the brokers that are demoted after the records.
    BrokerIds update_demotions(
        Instant now, const Image& image, const Reachability& network, Records& records
    );

    Hysteresis has_failures_{kConfirmation, 0s};
    std::map<BrokerId, Hysteresis> demoted_;
};

}  // namespace sealane::broker
