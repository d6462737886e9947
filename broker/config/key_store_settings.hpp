#pragma once
// Rotation scripts make Kafka reload a key store by setting its unchanged path at run time. This
// broker reloads changed files by itself, so it accepts such a request and stores nothing.

#include "broker/config/broker_config.hpp"

namespace sealane::broker {

// Whether the key is listener.name.NAME.ssl.keystore.location, or another key of a listener's
// stores.
[[nodiscard]] bool is_key_store_setting(std::string_view key);
// Fails with kInvalidRequest unless the listener already has this value.
[[nodiscard]] Status check_key_store_unchanged(
    const BrokerConfig& config, std::string_view key, std::string_view value
);

}  // namespace sealane::broker
