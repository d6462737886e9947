#pragma once
// Node IDs in requests and settings: translates between those that a pair's clients are shown and
// the cluster's own, and explains why an ID from the metadata cannot hold a replica.

#include "broker/config/pair_config.hpp"

#include <optional>
#include <string>
#include <vector>

namespace sealane::broker {

class Pair;

// The reverse of PairConfig::shown. The other cluster's IDs become ones that no broker here has,
// so the controller refuses them. Returns the message for that refusal, if there will be one.
[[nodiscard]] std::optional<std::string> to_own_replicas(Pair& pair, std::vector<BrokerId>& shown);
// Returns a sentence that names the brokers that can hold replicas.
[[nodiscard]] std::string primary_brokers_text(const Pair& pair);

// These translate the value of a topic setting. Only the lists of throttled replicas change.
[[nodiscard]] std::string with_own_ids(
    const PairConfig& pair, std::string_view setting, std::string value
);
[[nodiscard]] std::string with_shown_ids(
    const PairConfig& pair, std::string_view setting, std::string value
);

}  // namespace sealane::broker
