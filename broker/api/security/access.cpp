#include "broker/api/security/access.hpp"

#include "broker/config/pair_config.hpp"
#include "common/base/own_topics.hpp"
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
            return {kRead, kDelete, kDescribe};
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
    if (acls_allow(context, operation, type, name)) return true;
    if (config_.is_viewer(context.principal))
        return context.private_apis && is_for_viewers(operation, type, name);
    // Mirrors replicate a pair's coordinator logs, which no user names in an ACL.
    if (context.private_apis && type == ResourceType::kTopic && config::is_pair_log(name))
        return true;
    // CREATE on the cluster covers every topic, and rules cannot ask for it on a pair listener.
    return context.pair != nullptr && operation == AclOperation::kCreate &&
           acls_allow(context, operation, ResourceType::kCluster, identity::kClusterName);
}

Access::Authorizer Access::authorizer_of(const RequestContext& context) const {
    if (is_super(context)) return {};
    if (context.pair != nullptr && context.pair->acls)
        return {&pairs_.at(context.pair->name)->image().security().acls};
    if (config_.is_viewer(context.principal)) return {&metadata_.image()->security().acls};
    if (!config_.enabled) return {};
    return {&metadata_.image()->security().acls, config_.allow_without_acl};
}

bool Access::acls_allow(
    const RequestContext& context, AclOperation operation, ResourceType type, std::string_view name
) const {
    const Authorizer authorizer = authorizer_of(context);
    if (authorizer.acls == nullptr) return true;
    const auto answer = authorizer.acls->ask(AclQuestion{
        .principal = context.principal,
        .host = host_of(context.client_address),
        .operation = operation,
        .resource_type = type,
        .resource_name = name,
    });
    if (answer == AclAnswer::kNobodyNamed) return authorizer.allow_without_acl;
    return answer == AclAnswer::kAllowed;
}

bool Access::allows(
    const RequestContext& context, AclOperation operation, ResourceType type, std::string_view name
) {
    if (would_allow(context, operation, type, name)) return true;
    note_denial(context, operation, type, name);
    return false;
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

void Access::note_denial(
    const RequestContext& context, AclOperation operation, ResourceType type, std::string_view name
) {
    ++denied_total_;
    ++denied_[{type, operation}];
    const auto unwritten = lines_.take(world_.now());
    if (!unwritten) return;
    log_.info(
        "denied",
        {{"principal", context.principal},
         {"host", host_of(context.client_address)},
         {"operation", name_of(operation)},
         {"resource", name_of(type)},
         {"name", name.substr(0, 256)},
         {"api", kafka::name_of(kafka::ApiKey{context.api_key})},
         {"listener", context.listener},
         {"not_logged_before", *unwritten}}
    );
}

void Access::collect(runtime::MetricSink& sink) const {
    if (config_.enabled) {
        sink.gauge(
            "sealane_security_acls",
            "Access control entries.",
            static_cast<double>(metadata_.image()->security().acls.entries().size())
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
