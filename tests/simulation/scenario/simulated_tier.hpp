#pragma once
// Tiered storage in a run. The bucket is a folder on a volume that a cluster's brokers share.

#include "common/client/cluster_client.hpp"
#include "tests/simulation/scenario/replicated_plan.hpp"
#include "tests/simulation/scenario/sim_process.hpp"

namespace sealane::simulation {

// Tiered topics then keep about one second of records on the disks, and sweeps run within a run.
void configure_tier(broker::BrokerConfig& config);
// Tiers all topics that are not compacted.
void add_tier(ReplicatedPlan& plan, std::uint64_t seed);
[[nodiscard]] std::shared_ptr<Disk> make_tier_volume();
[[nodiscard]] SimProcess::Factory with_tier_volume(
    SimProcess::Factory broker, std::shared_ptr<Disk> volume
);
// Enables the tier for each topic that may have it, whenever one appears. It never returns.
[[nodiscard]] runtime::Task<void> keep_tier_enabled(SimWorld& world, client::ClientOptions options);
[[nodiscard]] SimProcess::Factory tier_enabler_program(client::ClientOptions options);

// Counts the downloads for fetches while it exists.
class TierReadCount {
 public:
    TierReadCount();
    TierReadCount(const TierReadCount&) = delete;
    TierReadCount& operator=(const TierReadCount&) = delete;
    ~TierReadCount();

    // Appends the count, unless it is 0.
    void add_to(std::string& notes) const;

 private:
    static void observe(std::string_view mark);

    static inline TierReadCount* current_ = nullptr;
    void (*outer_observer_)(std::string_view);
    std::int64_t count_ = 0;
};

}  // namespace sealane::simulation
