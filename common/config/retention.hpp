#pragma once
// Whether a target topic keeps what its link asks for. The mirror and `link verify` both ask here.

#include "common/config/topic_policy.hpp"

#include <array>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::config {

inline constexpr std::array<std::string_view, 3> kRetentionSettings{
    "cleanup.policy", "retention.bytes", "retention.ms"
};
[[nodiscard]] bool is_retention_setting(std::string_view name);
// A pair's standby must not have lower values than its primary for these either.
[[nodiscard]] bool is_pair_minimum(std::string_view name);

// Effective values by setting, defaults included. A setting that is absent is not compared.
using Retention = std::map<std::string, std::string>;

// The link's overrides, and the source's values of the retention settings that it replicates.
[[nodiscard]] Retention asked_retention(const Retention& source, const TopicPolicy& policy);
// The settings under which the target deletes or refuses records that `asked` keeps.
[[nodiscard]] std::vector<std::string> retention_shortfalls(
    const Retention& asked, const Retention& target
);

}  // namespace sealane::config
