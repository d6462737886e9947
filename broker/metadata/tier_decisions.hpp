#pragma once
// The tier in the metadata: which topics may use it, and each partition's committed catalogue.
// Deciders.

#include "broker/metadata/image.hpp"
#include "common/base/time.hpp"
#include "common/kafka/messages/tier.hpp"

#include <functional>
#include <map>

namespace sealane::broker {

inline constexpr std::string_view kTierFamily = "tier";

// kInvalidConfig says why a topic cannot change from `before` to `after`.
[[nodiscard]] Status check_tier_settings(
    const Image& image, std::string_view topic, const TopicConfig& before, const TopicConfig& after
);

// Its generation is 0 if the partition has none.
[[nodiscard]] kafka::TierCommit stored_tier_commit(
    const Image& image, const Uuid& topic, PartitionId partition
);
using TierCommitVisitor =
    std::function<void(const Uuid& topic, PartitionId, const kafka::TierCommit&)>;
// Visits at least the commits of `after` that differ from those of `before`.
void visit_changed_tier_commits(
    const Image* before, const Image& after, const TierCommitVisitor& visit
);

// The topics that are deleted, but still have commits.
[[nodiscard]] std::vector<Uuid> topics_with_leftover_commits(const Image& image);
// The deleted topics whose objects are still in the store, with the time of their deletion.
[[nodiscard]] std::map<Uuid, WallTime> deleted_tiered_topics(const Image& image);

struct TierDecision {
    Records records;
    kafka::CommitTierResponse response;
};
[[nodiscard]] TierDecision commit_tier(
    const Image& image, const kafka::CommitTierRequest& request, WallTime now
);

}  // namespace sealane::broker
