#include "broker/api/security/access.hpp"

#include "broker/config/pair_config.hpp"
#include "common/base/own_topics.hpp"
#include "common/config/name_scope.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/api_table.hpp"

#include <algorithm>

namespace sealane::broker {

using identity::AclAnswer;
using identity::AclQuestion;

namespace {

// The operations that mean something for a type, as Kafka lists them.
std::vector<AclOperation> operations_of(ResourceType type) {
    using enum AclOperation;
    switch (type) {
        case ResourceType::kTopic:
            return {
                kRead, kWrite, kCreate, kDelete, kAlter, kDescribe, kDescribeConfigs, kAlterConfigs
            };
        case ResourceType::kGroup:
            return {kRead, kDelete, kDescribe, kDescribeConfigs, kAlterConfigs};
        case ResourceType::kCluster:
            return {
                kCreate,
                kAlter,
                kDescribe,
                kClusterAction,
                kDescribeConfigs,
                kAlterConfigs,
                kIdempotentWrite
            };
        default:
            return {};
    }
}

bool is_super(const RequestContext& context) {
    return context.trusted || context.cluster_action;
}

// A pair listener offers nothing of the cluster but the pair's topics and groups, whatever the ACLs
// say and also without an authorizer. The cluster resource stands for the pair there, but not in
// the operations that would cover every topic or make the client a broker.
bool is_within(
    const PairConfig& pair, AclOperation operation, ResourceType type, std::string_view name
) {
    if (type == ResourceType::kTopic) return pair.has_topic(name);
    if (type == ResourceType::kGroup) return pair.has_group(name);
    if (type != ResourceType::kCluster) return type == ResourceType::kTransactionalId;
    using enum AclOperation;
    return operation == kIdempotentWrite || operation == kDescribe || operation == kAlter ||
           operation == kDescribeConfigs || operation == kAlterConfigs;
}

// The topics that it may read hold no records of applications.
bool is_for_viewers(AclOperation operation, ResourceType type, std::string_view name) {
    if (operation == AclOperation::kDescribe || operation == AclOperation::kDescribeConfigs)
        return true;
    return operation == AclOperation::kRead && type == ResourceType::kTopic &&
           (name == kAuditTopic || name == kDrillTopic || name.starts_with("__sealane_link."));
}

AclQuestion question_of(
    const RequestContext& context, AclOperation operation, ResourceType type, std::string_view name
) {
    return {context.principal, host_of(context.client_address), operation, type, name};
}

bool is_granted_to_mirrors(const kafka::AccessPolicy& policy, const AclQuestion& question) {
    return std::ranges::any_of(policy.mirror_grants, [&question](const auto& grant) {
        return ResourceType{grant.resource_type} == question.resource_type &&
               (grant.operations & (1 << static_cast<int>(question.operation))) != 0 &&
               config::patterns_select(grant, question.resource_name);
    });
}

}  // namespace

std::string_view host_of(std::string_view address) {
    const std::string_view host = address.substr(0, address.rfind(':'));
    if (host.starts_with('[') && host.ends_with(']')) return host.substr(1, host.size() - 2);
    return host;
}

bool Access::would_allow(
    const RequestContext& context, AclOperation operation, ResourceType type, std::string_view name
) const {
    if (context.pair != nullptr && !is_within(*context.pair, operation, type, name)) return false;
    // The request may have waited for this broker's start, or come by a broker that lags.
    if (is_revoked(context.principal)) return false;
    return is_allowed_by(
        authorizer_of(context), context, question_of(context, operation, type, name)
    );
}

bool Access::is_allowed_by(
    Authorizer authorizer, const RequestContext& context, const AclQuestion& question
) const {
    if (authorizer.allows(question)) return true;
    const ResourceType type = question.resource_type;
    if (config_.is_viewer(context.principal))
        return context.private_apis &&
               is_for_viewers(question.operation, type, question.resource_name);
    if (context.private_apis) {
        // Mirrors replicate a pair's coordinator logs, which no user names in an ACL.
        if (type == ResourceType::kTopic && config::is_pair_log(question.resource_name))
            return true;
        if (is_granted_to_mirrors(policy_, question)) return !authorizer.acls->has_denial(question);
    }
    // CREATE on the cluster covers every topic, and rules cannot ask for it on a pair listener.
    return context.pair != nullptr && question.operation == AclOperation::kCreate &&
           authorizer.allows(question_of(
               context, question.operation, ResourceType::kCluster, identity::kClusterName
           ));
}

Access::Authorizer Access::authorizer_of(const RequestContext& context) const {
    if (is_super(context)) return {};
    if (context.pair != nullptr && context.pair->acls)
        return {&pairs_.at(context.pair->name)->image().security().acls};
    if (config_.is_viewer(context.principal)) return {&metadata_.current().security().acls};
    if (!config_.enabled) return {};
    return {&metadata_.current().security().acls, config_.allow_without_acl};
}

bool Access::Authorizer::allows(const AclQuestion& question) const {
    if (acls == nullptr) return true;
    const AclAnswer answer = acls->ask(question);
    if (answer == AclAnswer::kNobodyNamed) return allow_without_acl;
    return answer == AclAnswer::kAllowed;
}

bool Access::allows(
    const RequestContext& context, AclOperation operation, ResourceType type, std::string_view name
) {
    const AclQuestion question = question_of(context, operation, type, name);
    if (would_allow(context, operation, type, name)) {
        note_trial(context, question);
        return true;
    }
    const std::lock_guard guard(mutex_);
    ++denied_total_;
    ++denied_[{type, operation}];
    log_denial("denied", context, question);
    return false;
}

bool Access::has_shortcut(const RequestContext& context, AclOperation operation) const {
    constexpr ResourceType kCluster = ResourceType::kCluster;
    return would_allow(context, operation, kCluster, identity::kClusterName) &&
           is_allowed_by(
               trial_authorizer_of(context),
               context,
               question_of(context, operation, kCluster, identity::kClusterName)
           );
}

bool Access::would_allow_some(
    const RequestContext& context, AclOperation operation, ResourceType type
) const {
    const Authorizer authorizer = authorizer_of(context);
    if (authorizer.acls == nullptr) return true;
    const AclQuestion question{
        .principal = context.principal,
        .host = host_of(context.client_address),
        .operation = operation,
        .resource_type = type,
        .resource_name = {},
    };
    if (authorizer.acls->allows_some(question)) return true;
    // A name that no entry is about.
    return authorizer.allow_without_acl &&
           authorizer.acls->ask(question) == AclAnswer::kNobodyNamed;
}

std::int32_t all_operations(ResourceType type) {
    std::int32_t bits = 0;
    for (const AclOperation operation : operations_of(type))
        bits |= 1 << static_cast<int>(operation);
    return bits;
}

std::int32_t Access::operations(
    const RequestContext& context, ResourceType type, std::string_view name
) const {
    std::int32_t bits = 0;
    for (const AclOperation operation : operations_of(type)) {
        if (would_allow(context, operation, type, name)) bits |= 1 << static_cast<int>(operation);
    }
    return bits;
}

bool Access::is_on_trial(std::string_view pair) const {
    const auto* const scope = policy_.find_scope(pair);
    return scope != nullptr && scope->trial;
}

Access::Authorizer Access::trial_authorizer_of(const RequestContext& context) const {
    if (is_super(context) || (context.pair != nullptr && context.pair->acls)) return {};
    if (context.pair != nullptr && is_on_trial(context.pair->name))
        return {&pairs_.at(context.pair->name)->image().security().acls};
    if (is_on_trial("")) return {&metadata_.current().security().acls};
    return {};
}

void Access::note_trial(const RequestContext& context, const AclQuestion& question) {
    if (is_allowed_by(trial_authorizer_of(context), context, question)) return;
    const std::lock_guard guard(mutex_);
    ++trial_denials_;
    if (world_.now() >= trial_lines_expire_) {
        trial_lines_.clear();
        trial_lines_expire_ = world_.now() + 5min;
    }
    std::tuple line{
        context.principal,
        question.operation,
        question.resource_type,
        std::string(question.resource_name.substr(0, 256))
    };
    if (!trial_lines_.contains(line) && log_denial("would be denied", context, question))
        trial_lines_.insert(std::move(line));
}

bool Access::log_denial(
    std::string_view event, const RequestContext& context, const AclQuestion& question
) {
    const auto unwritten = lines_.take(world_.now());
    if (!unwritten) return false;
    log_.info(
        event,
        {{"principal", context.principal},
         {"host", host_of(context.client_address)},
         {"operation", name_of(question.operation)},
         {"resource", name_of(question.resource_type)},
         {"name", question.resource_name.substr(0, 256)},
         {"api", kafka::name_of(kafka::ApiKey{context.api_key})},
         {"listener", context.listener},
         {"not_logged_before", *unwritten}}
    );
    return true;
}

void Access::collect(runtime::MetricSink& sink) const {
    if (config_.enabled) {
        sink.gauge(
            "sealane_security_acls",
            "Access control entries.",
            static_cast<double>(metadata_.current().security().acls.entries().size())
        );
    }
    if (std::ranges::any_of(policy_.scopes, &kafka::AccessPolicy::Scope::trial)) {
        sink.counter(
            "sealane_security_trial_denied_total",
            "Requests, or parts of them, that the ACLs on trial would refuse.",
            static_cast<double>(trial_denials_)
        );
    }
    for (const auto& [what, count] : denied_) {
        sink.counter(
            "sealane_security_denied_total",
            "Requests, or parts of them, that the authorizer refused.",
            static_cast<double>(count),
            {{"resource", std::string(name_of(what.first))},
             {"operation", std::string(name_of(what.second))}}
        );
    }
}

}  // namespace sealane::broker
