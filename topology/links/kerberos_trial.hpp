#pragma once
// Only a ticket from the KDC shows whether a broker's keytab is current.

#include "common/client/cluster_client.hpp"

namespace sealane::topology {

// Presents a ticket of the operator to each broker of `options.bootstrap`, and returns those that
// refuse it. A broker is skipped if it does not respond, or if no ticket can be had for it.
[[nodiscard]] runtime::Task<std::vector<std::string>> brokers_refusing_tickets(
    runtime::World& world, client::ClientOptions options, Instant deadline
);

}  // namespace sealane::topology
