#pragma once
// Users who prove themselves by a password (SCRAM, KIP-554): listed, made, removed.

#include "common/client/cluster_client.hpp"
#include "common/identity/scram_dump.hpp"

#include <string>
#include <vector>

namespace sealane::client {

struct ScramUser {
    std::string name;
    std::vector<identity::ScramMechanism> mechanisms;
};

[[nodiscard]] runtime::Task<Result<std::vector<ScramUser>>> list_scram_users(
    ClusterClient& cluster, Instant deadline
);
// For both mechanisms, so that any client can use it. The password itself is never sent.
[[nodiscard]] runtime::Task<Status> set_scram_password(
    ClusterClient& cluster, std::string user, std::string password, Instant deadline
);
[[nodiscard]] runtime::Task<Status> remove_scram_user(
    ClusterClient& cluster, ScramUser user, Instant deadline
);

// Stores credentials that another cluster has derived. Apache Kafka and older brokers refuse that.
[[nodiscard]] runtime::Task<Status> import_scram_credentials(
    ClusterClient& cluster, identity::ScramCredentials credentials, Instant deadline
);

}  // namespace sealane::client
