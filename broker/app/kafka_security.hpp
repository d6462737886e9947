#pragma once
// The ssl.* and sasl.* keys of a server.properties, as they hold for one listener.

#include "broker/app/kafka_keys.hpp"
#include "broker/config/broker_config.hpp"

namespace sealane::broker {

// A listener's name with its security protocol.
struct KafkaListener {
    std::string name;
    bool tls = false;
    bool sasl = false;
};

// Whether the functions below read this key, which is given without a listener's prefix.
[[nodiscard]] bool is_kafka_security_key(std::string_view key);

// Sets `tls` and `sasl` of a listener that this node has.
void read_listener_security(KafkaKeys& keys, const KafkaListener& listener, ListenerConfig& out);

// What this node shows on that listener of other nodes. `mechanism_key` names the SASL mechanism.
[[nodiscard]] NodeCredentials read_node_credentials(
    KafkaKeys& keys, const KafkaListener& listener, std::string_view mechanism_key
);

}  // namespace sealane::broker
