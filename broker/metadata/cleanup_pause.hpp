#pragma once
// The setting that pauses retention and compaction in the whole cluster.

#include "broker/metadata/config_records.hpp"
#include "broker/metadata/image.hpp"

namespace sealane::broker {

inline constexpr std::string_view kCleanupPausedSetting = "sealane.log.cleanup.paused";

[[nodiscard]] inline bool is_cleanup_paused(const Image& image) {
    const ConfigOverrides& configs = image.broker_configs(kNoBroker);
    const auto found = configs.find(kCleanupPausedSetting);
    return found != configs.end() && found->second == "true";
}

}  // namespace sealane::broker
