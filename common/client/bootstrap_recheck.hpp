#pragma once
// A client that knows a cluster's brokers has no further use for its bootstrap addresses, and so
// does not notice that they have been corrected.

#include "common/client/cluster_client.hpp"

namespace sealane::client {

// Opens a new connection to the first bootstrap address that answers. If that address leads to a
// new cluster (cluster_id_check.hpp), the client uses the new cluster from then on. Takes at most
// 5 s, and leaves the client as it is if no address answers.
[[nodiscard]] runtime::Task<void> recheck_bootstrap(ClusterClient& cluster);

}  // namespace sealane::client
