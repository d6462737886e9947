#pragma once
// Access: whether a request's principal may do something, by the image's access control entries,
// the super users and the nodes of the cluster. Denials are counted, and told to the audit log at a
// bounded rate. Without an authorizer everything is allowed, except to viewers and on a pair
// listener.

#include "broker/api/request_context.hpp"
#include "broker/api/security/line_budget.hpp"
#include "broker/api/security/pair_security.hpp"
#include "broker/config/security_config.hpp"
#include "broker/metadata/metadata_store.hpp"
#include "common/identity/acl_table.hpp"
#include "common/kafka/messages/access_policy.hpp"
#include "common/runtime/metrics.hpp"
#include "common/runtime/world.hpp"

#include <map>
#include <mutex>
#include <set>

namespace sealane::broker {

using identity::AclOperation;
using identity::ResourceType;

class Access final : public runtime::MetricSource {
 public:
    Access(runtime::World& world, const AuthorizerConfig& config, const MetadataStore& metadata)
        : world_(world), config_(config), metadata_(metadata), log_(world.log("broker.audit")) {}

    [[nodiscard]] bool enabled() const { return config_.enabled; }
    // Whether an ordinary listener refuses anything.
    [[nodiscard]] bool restricts() const {
        return enabled() || !config_.viewers.empty() || !policy_.revoked.empty() || is_on_trial("");
    }
    [[nodiscard]] const kafka::AccessPolicy& policy() const { return policy_; }
    void set_policy(kafka::AccessPolicy policy) {
        policy_ = std::move(policy);
        revoked_ = {policy_.revoked.begin(), policy_.revoked.end()};
    }
    [[nodiscard]] bool is_revoked(std::string_view principal) const {
        return revoked_.contains(principal);
    }
    // By the pair's name. Each outlives every request.
    using Pairs = std::map<std::string, PairSecurity*, std::less<>>;
    void add_pair(const std::string& name, PairSecurity& pair) { pairs_[name] = &pair; }
    [[nodiscard]] const Pairs& pairs() const { return pairs_; }
    // A refusal goes to the audit log.
    [[nodiscard]] bool allows(
        const RequestContext& context,
        AclOperation operation,
        ResourceType type,
        std::string_view name
    );
    [[nodiscard]] bool allows_on_cluster(const RequestContext& context, AclOperation operation) {
        return allows(context, operation, ResourceType::kCluster, identity::kClusterName);
    }
    // The same without a trace: for filtered listings.
    [[nodiscard]] bool would_allow(
        const RequestContext& context,
        AclOperation operation,
        ResourceType type,
        std::string_view name
    ) const;
    // Whether a permission on the cluster spares a rule the question for each resource. In a trial
    // it does so only if the ACLs give it, so that the trial sees those questions.
    [[nodiscard]] bool has_shortcut(const RequestContext& context, AclOperation operation) const;
    // Whether at least one resource of that type may be used so.
    [[nodiscard]] bool would_allow_some(
        const RequestContext& context, AclOperation operation, ResourceType type
    ) const;
    // Bits of the operations that are allowed, of those that the type has (KIP-430).
    [[nodiscard]] std::int32_t operations(
        const RequestContext& context, ResourceType type, std::string_view name
    ) const;
    [[nodiscard]] std::uint64_t denied() const { return denied_total_; }
    void collect(runtime::MetricSink& sink) const override;

 private:
    // The ACLs that decide on a request.
    struct Authorizer {
        const identity::AclTable* acls = nullptr;  // null: everything is allowed
        bool allow_without_acl = false;
        [[nodiscard]] bool allows(const identity::AclQuestion& question) const;
    };
    [[nodiscard]] Authorizer authorizer_of(const RequestContext& context) const;
    [[nodiscard]] Authorizer trial_authorizer_of(const RequestContext& context) const;
    [[nodiscard]] bool is_allowed_by(
        Authorizer authorizer, const RequestContext& context, const identity::AclQuestion& question
    ) const;
    // `pair` is empty for the cluster's own ACLs.
    [[nodiscard]] bool is_on_trial(std::string_view pair) const;
    // Logs an allowed request that the ACLs on trial would deny.
    void note_trial(const RequestContext& context, const identity::AclQuestion& question);
    // Returns false if the rate of lines is used up.
    bool log_denial(
        std::string_view event, const RequestContext& context, const identity::AclQuestion& question
    );

    runtime::World& world_;
    const AuthorizerConfig& config_;
    const MetadataStore& metadata_;
    Pairs pairs_;
    runtime::Log log_;
    std::mutex mutex_;  // for the counts and lines of denials
    std::map<std::pair<ResourceType, AclOperation>, std::uint64_t> denied_;
    std::uint64_t denied_total_ = 0;
    LineBudget lines_;
    kafka::AccessPolicy policy_;
    std::set<std::string, std::less<>> revoked_;
    std::uint64_t trial_denials_ = 0;
    // What the trial has logged lately, so that a busy client does not crowd out a rare one.
    std::set<std::tuple<std::string, AclOperation, ResourceType, std::string>> trial_lines_;
    Instant trial_lines_expire_{};
};

// Bits of all operations that the type has: what everybody may do without an authorizer.
[[nodiscard]] std::int32_t all_operations(ResourceType type);

// "127.0.0.1" for "127.0.0.1:51234", "::1" for "[::1]:51234".
[[nodiscard]] std::string_view host_of(std::string_view address);

}  // namespace sealane::broker
