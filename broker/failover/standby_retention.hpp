#pragma once
// The mirror sets a copy's retention where the standby's default is shorter than the primary's. It
// cannot do so while the primary is away, so a promotion sets the default that the mirror last
// compared, if the standby's has been shortened since. Deciders.

#include "broker/failover/sync_coverage.hpp"
#include "broker/failover/sync_table.hpp"

namespace sealane::broker {

inline constexpr std::string_view kStandbyRetentionFamily = "standby-retention";

// Call it for each state of the primary that the standby stores.
[[nodiscard]] Result<Records> record_default_retention(
    const Image& image,
    const std::string& link,
    const TopicConfig& defaults,
    const kafka::SyncState& primary
);
// Whether the mirror has had the time to override a default cleanup.policy that compacts.
[[nodiscard]] bool is_default_compaction_compared(const Image& image, const std::string& link);
// The settings that the link's copies need when they are opened.
[[nodiscard]] Records keep_retention(
    const Image& image, const LinkState& link, const TopicConfig& defaults
);

}  // namespace sealane::broker
