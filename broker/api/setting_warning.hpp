#pragma once
// Kafka's protocol has no warnings, so the controller logs each stored setting that has no effect.

#include "common/config/ineffective_settings.hpp"
#include "common/runtime/world.hpp"

namespace sealane::broker {

inline void warn_if_without_effect(
    runtime::World& world,
    config::SettingOf resource,
    const std::string& name,
    const std::string& key
) {
    const std::string reason(config::why_without_effect(resource, key));
    if (reason.empty()) return;
    world.log("broker").warning(
        "a setting is stored but has no effect",
        {{"resource", name.empty() ? "all brokers" : name}, {"setting", key}, {"reason", reason}}
    );
}

}  // namespace sealane::broker
