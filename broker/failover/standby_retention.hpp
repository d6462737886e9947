#pragma once
// The mirror gives a copy the primary's value where the standby's default is lower. It notices a
// lowered default only later, and not while the primary is away. So the standby remembers its
// defaults, and itself gives the copies the earlier value, which the mirror may then replace.
// Deciders.

#include "broker/failover/sync_coverage.hpp"
#include "broker/failover/sync_table.hpp"

namespace sealane::broker {

inline constexpr std::string_view kStandbyRetentionFamily = "standby-retention";

// Call it for each state of the primary that the standby stores. `link` may be null.
[[nodiscard]] Result<Records> record_default_retention(
    const Image& image, const LinkState* link, const TopicConfig& defaults
);
// False while a lowered default applies to the copy, whose effective settings are `config`.
[[nodiscard]] bool may_compact_copy(
    const Image& image, const std::string& link, const TopicState& copy, const TopicConfig& config
);
// The settings that the link's copies need when they are opened.
[[nodiscard]] Records keep_retention(
    const Image& image, const LinkState& link, const TopicConfig& defaults
);

}  // namespace sealane::broker
