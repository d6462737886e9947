#pragma once
// Listeners as Kafka's server.properties has them: names with addresses, what clients are told, a
// protocol for each name, and what follows from them for the connections between nodes.

#include "broker/config/broker_config.hpp"
#include "common/config/problems.hpp"

#include <string>

namespace sealane::broker {

// Whether `listeners` is Kafka's text and not a list with keys of its own.
[[nodiscard]] bool has_kafka_listeners(const config::Node& root);

// Keys that read_kafka_listeners understands.
[[nodiscard]] bool is_kafka_listener_key(std::string_view key);

// `host`: this machine's name, which clients are told where the file names no other.
void read_kafka_listeners(
    const config::Node& root, const std::string& host, config::Problems& problems, BrokerConfig& out
);

}  // namespace sealane::broker
