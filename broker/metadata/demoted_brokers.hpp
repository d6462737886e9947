#pragma once
// A demoted broker is cut off from other brokers, but still reaches the controller. It keeps its
// replicas, and leads only what no other replica can take over. broker/stepdown decides.

#include "broker/metadata/image.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace sealane::broker {

// The name of each ExtensionRecord is a broker ID, and its value is the cause, for people.
inline constexpr std::string_view kDemotedFamily = "demoted";

// Returns nothing if the broker is not demoted.
[[nodiscard]] inline std::optional<std::string> demotion_cause(const Image& image, BrokerId id) {
    const Image::Extensions& all = image.extensions(kDemotedFamily);
    const auto found = all.find(std::to_string(id.value));
    if (found == all.end()) return std::nullopt;
    return std::string(found->second.text());
}

}  // namespace sealane::broker
