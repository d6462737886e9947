#pragma once
// Fences topics of Apache Kafka with one DENY WRITE for each principal that may write them. A DENY
// for User:* would stop the mirror too. Super users ignore ACLs, so the mirror also watches the
// logs.

#include "common/client/access_rights.hpp"
#include "common/link/kafka_roles.hpp"

namespace sealane::client {

struct FencePlan {
    std::set<WriteDenial> denials;  // that the ACLs lack
    std::string open_to_all;        // a topic that User:* may write; empty if there is none
    std::string without_acls;       // likewise, a topic to which no ACL applies
};
[[nodiscard]] FencePlan plan_fence(
    const std::set<AclEntry>& acls,
    const std::set<std::string>& topics,
    const std::string& mirror_principal
);

// Creates and removes the fence's ACLs until every broker has those that the roles ask for.
[[nodiscard]] runtime::Task<Status> apply_fence(ClusterClient& cluster, Instant deadline);

// Fails with the reason if ACLs cannot stop the producers of these topics.
[[nodiscard]] runtime::Task<Status> check_fenceable(
    ClusterClient& cluster, std::set<std::string> topics, Instant deadline
);
// Fails with the reason unless every broker refuses the producers of these topics.
[[nodiscard]] runtime::Task<Status> check_fenced(
    ClusterClient& cluster, std::vector<kafka::MirrorLinkTopic> topics, Instant deadline
);
// Explains an error of check_fenced() as the cause of a link's verdict.
[[nodiscard]] std::string unfenced_standby_text(const std::string& standby, const Error& why);

// All ACLs of any cluster but those of its fence, which must never be replicated.
[[nodiscard]] runtime::Task<Result<std::set<AclEntry>>> read_acls_without_fence(
    ClusterClient& cluster, Instant deadline
);
// These ACLs are wanted for their own sake, so they stay when the fence is lifted.
[[nodiscard]] runtime::Task<Status> keep_beyond_fence(
    ClusterClient& cluster, std::vector<AclEntry> entries, Instant deadline
);

}  // namespace sealane::client
