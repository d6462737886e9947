#pragma once
// SecurityTarget: whose users, ACLs and quotas an administrative request is about. They are the
// cluster's, unless the request's client id names a pair (kafka::kPairClientIdPrefix).

#include "broker/api/security/pair_security.hpp"
#include "broker/api/services.hpp"
#include "broker/metadata/security_decisions.hpp"
#include "common/kafka/messages/access_policy.hpp"

namespace sealane::broker {

class SecurityTarget {
 public:
    SecurityTarget(Services& services, const RequestContext& context);

    [[nodiscard]] Services& services() const { return *services_; }
    // Fails if the request names a pair for which this broker has no listener.
    [[nodiscard]] Status exists() const;
    // A pair's entries can always be listed and removed, so that none is stuck after a change of
    // its configuration. Only the operator may add entries that have no effect yet.
    [[nodiscard]] Status has_acls() const;
    [[nodiscard]] Status takes(const kafka::CreateAclsRequest& request) const;
    [[nodiscard]] Status takes(const kafka::AlterUserScramCredentialsRequest& request) const;
    [[nodiscard]] Status takes(const kafka::AlterClientQuotasRequest& request) const;

    // The reference is valid until the caller waits.
    [[nodiscard]] const Image& image() const;
    // Likewise, and at the active controller with the decisions that are not committed yet.
    [[nodiscard]] const Image& newest() const;
    [[nodiscard]] runtime::Task<Status> change(MetadataStore::Decider decide) const;

    // alter_scram(), which for a pair can also copy the credentials of the cluster's users.
    [[nodiscard]] SecurityDecision<kafka::AlterUserScramCredentialsResponse> alter_users(
        const Image& image,
        kafka::AlterUserScramCredentialsRequest request,
        const ScramDerivation& derive
    ) const;

 private:
    // What the topology file owns here. Null if it owns nothing, or the operator is not asking.
    [[nodiscard]] const kafka::AccessPolicy::Scope* declared() const;

    Services* services_;
    bool is_operator_;
    std::optional<std::string> pair_name_;
    PairSecurity* pair_ = nullptr;
};

}  // namespace sealane::broker
