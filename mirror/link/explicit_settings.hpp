#pragma once
// A pair's copy has the same explicit settings as its original, so that a change of the primary
// neither loses a setting nor turns a default into one. A core.

#include "mirror/link/topic_settings.hpp"

namespace sealane::mirror {

// A pair's source reports this setting for every topic, as a default if need be. An older source
// never reports it, and does not tell explicit settings from inherited ones.
inline constexpr std::string_view kAlwaysReportedByPairs = "min.insync.replicas";

// Adds the names that only a pair replicates, unless `pair` is empty.
[[nodiscard]] std::vector<std::string> with_pair_settings(
    std::vector<std::string> names, std::string_view pair
);

// Whether the copy sets something explicitly that the original inherits.
[[nodiscard]] bool has_pinned_default(const Topics::Topic& source, const TargetSettings& there);

// The changes of config::kPairTopicSettings. The values of the other settings are left to
// to_be_equal(), so these are only made explicit or inherited where that keeps the value.
[[nodiscard]] std::vector<SettingChange> to_match_explicit(
    const Topics::Topic& source, const config::TopicPolicy& policy, const TargetSettings& there
);

}  // namespace sealane::mirror
