#include "common/link/kafka_fence.hpp"

#include "common/client/admin.hpp"
#include "common/link/new_primary.hpp"
#include "common/link/role_topic.hpp"

#include <algorithm>

namespace sealane::client {
namespace {

using runtime::Task;

constexpr Duration kBrokerAclsTimeout = 5s;
constexpr Duration kLookAtAclsEvery = 100ms;

AclEntry acl_of_denial(const WriteDenial& denial) {
    return {
        identity::ResourceType::kTopic,
        denial.topic,
        identity::PatternType::kLiteral,
        denial.principal,
        std::string(identity::kWildcard),
        identity::AclOperation::kWrite,
        identity::AclPermission::kDeny
    };
}

// Brokers learn of an ACL at different times.
struct BrokerAcls {
    std::set<AclEntry> anywhere;
    std::set<AclEntry> everywhere;
};

Task<Result<BrokerAcls>> read_broker_acls(ClusterClient& cluster, Instant deadline) {
    SEALANE_CO_CHECK(co_await cluster.refresh({}, deadline));
    const std::vector<BrokerId> brokers = cluster.metadata().broker_ids();
    if (brokers.empty()) co_return fail(ErrorCode::kBusy, "the cluster lists no broker");
    BrokerAcls acls;
    for (const BrokerId broker : brokers) {
        const Instant limit = std::min(deadline, cluster.world().now() + kBrokerAclsTimeout);
        auto own = co_await read_acls(cluster, identity::ResourceType::kTopic, limit, broker);
        if (!own) co_return fail(own.error().in("broker " + std::to_string(broker.value)));
        if (broker == brokers.front()) acls.everywhere = *own;
        std::erase_if(acls.everywhere, [&own](const AclEntry& entry) {
            return !own->contains(entry);
        });
        acls.anywhere.merge(*own);
    }
    co_return acls;
}

std::set<WriteDenial> wanted_denials(
    const KafkaRoles& roles,
    const failover::TopicShapes& topics,
    std::set<AclEntry> acls,
    const std::set<WriteDenial>& own
) {
    if (!roles.terms.uses_acls) return {};
    for (const WriteDenial& denial : own) acls.erase(acl_of_denial(denial));
    return plan_fence(acls, roles.closed_topics(topics), roles.terms.mirror_principal).denials;
}

// Takes one step, and returns whether nothing is left to do. `created` outlasts the step, because
// another process may lift the fence and forget its ACLs while this one creates them.
Task<Result<bool>> adjust_fence(
    ClusterClient& cluster, std::set<WriteDenial>& created, Instant deadline
) {
    // The ACLs are read before the roles, so that a lifted fence never looks like a missing one.
    SEALANE_CO_TRY(const BrokerAcls acls, co_await read_broker_acls(cluster, deadline));
    ConnectedPrimary self(cluster);
    SEALANE_CO_TRY(const auto topics, co_await self.topics(deadline));
    std::set<WriteDenial> own;
    std::set<WriteDenial> wanted;
    const auto record = [&](KafkaRoles& roles) {
        own = created;
        own.insert(roles.denials.begin(), roles.denials.end());
        wanted = wanted_denials(roles, topics, acls.anywhere, own);
        std::erase_if(own, [&acls](const WriteDenial& one) {
            return !acls.anywhere.contains(acl_of_denial(one));
        });
        own.insert(wanted.begin(), wanted.end());
        roles.denials.assign(own.begin(), own.end());
        return Status{};
    };
    SEALANE_CO_CHECK(co_await change_roles(cluster, record, deadline));
    std::vector<AclEntry> missing;
    std::vector<AclEntry> surplus;
    for (const WriteDenial& denial : own) {
        if (!wanted.contains(denial)) {
            surplus.push_back(acl_of_denial(denial));
        } else if (!acls.everywhere.contains(acl_of_denial(denial))) {
            missing.push_back(acl_of_denial(denial));
            created.insert(denial);
        }
    }
    SEALANE_CO_CHECK(co_await add_acls(cluster, missing, deadline));
    SEALANE_CO_CHECK(co_await remove_acls(cluster, surplus, deadline));
    co_return missing.empty() && surplus.empty();
}

// Kafka lists this setting only if it is set, and then hides its value.
Task<bool> may_allow_everyone(ClusterClient& cluster, Instant deadline) {
    const std::vector<BrokerId> brokers = cluster.metadata().broker_ids();
    if (brokers.empty()) co_return true;
    Admin admin(cluster);
    const ConfigResource broker{
        ConfigResource::Type::kBroker, std::to_string(brokers.front().value)
    };
    const auto settings = co_await admin.describe_configs(broker, deadline);
    if (!settings) co_return true;
    const auto found = settings->find("allow.everyone.if.no.acl.found");
    co_return found != settings->end() && found->second.value != "false";
}

Task<Status> check_fence_plan(ClusterClient& cluster, const FencePlan& plan, Instant deadline) {
    const std::string cure = "; grant WRITE to named principals only, or set fence: manual";
    if (!plan.open_to_all.empty())
        co_return fail(ErrorCode::kPolicyViolation, "User:* may write " + plan.open_to_all + cure);
    if (!plan.without_acls.empty() && co_await may_allow_everyone(cluster, deadline))
        co_return fail(
            ErrorCode::kPolicyViolation,
            plan.without_acls +
                " has no ACL, so allow.everyone.if.no.acl.found may open it to all" + cure
        );
    co_return Status{};
}

Task<Result<std::vector<WriteDenial>>> read_denials(ClusterClient& cluster, Instant deadline) {
    auto roles = co_await read_roles(cluster, deadline);
    if (roles) co_return std::move(roles->denials);
    if (roles.error().code() == ErrorCode::kUnsupportedVersion)
        co_return std::vector<WriteDenial>{};
    co_return fail(roles.error());
}

}  // namespace

FencePlan plan_fence(
    const std::set<AclEntry>& acls,
    const std::set<std::string>& topics,
    const std::string& mirror_principal
) {
    FencePlan plan;
    std::set<std::string> uncovered = topics;
    for (const AclEntry& entry : acls) {
        if (entry.resource_type != identity::ResourceType::kTopic) continue;
        const bool is_prefix = entry.pattern_type == identity::PatternType::kPrefixed;
        const bool is_wildcard = !is_prefix && entry.resource_name == identity::kWildcard;
        const std::string first = is_wildcard ? "" : entry.resource_name;
        for (auto topic = topics.lower_bound(first); topic != topics.end(); ++topic) {
            if (is_prefix || is_wildcard ? !topic->starts_with(first) : *topic != first) break;
            uncovered.erase(*topic);
            if (!allows_writing(entry) || entry.principal == mirror_principal) continue;
            const WriteDenial denial{*topic, entry.principal};
            if (entry.principal == identity::kEveryPrincipal) {
                plan.open_to_all = *topic;
            } else if (!acls.contains(acl_of_denial(denial))) {
                plan.denials.insert(denial);
            }
        }
    }
    if (!uncovered.empty()) plan.without_acls = *uncovered.begin();
    return plan;
}

Task<Status> apply_fence(ClusterClient& cluster, Instant deadline) {
    SEALANE_CO_TRY(const KafkaRoles roles, co_await read_roles(cluster, deadline));
    if (!roles.terms.uses_acls && roles.denials.empty()) co_return Status{};
    std::set<WriteDenial> created;
    while (true) {
        const auto done = co_await adjust_fence(cluster, created, deadline);
        if (done && *done) co_return Status{};
        const Error why =
            done ? Error(ErrorCode::kDeadlineExceeded, "the brokers do not agree on the ACLs yet")
                 : done.error();
        const bool is_refused = is_wire_code(why.code()) && !is_retriable(why.code());
        if (is_refused || cluster.world().now() + kLookAtAclsEvery >= deadline)
            co_return fail(why.in("the fence's ACLs"));
        if (!co_await cluster.pause(kLookAtAclsEvery)) co_return fail(Error::stopped());
    }
}

Task<Status> check_fenceable(
    ClusterClient& cluster, std::set<std::string> topics, Instant deadline
) {
    SEALANE_CO_TRY(
        const auto acls, co_await read_acls(cluster, identity::ResourceType::kTopic, deadline)
    );
    // Deleting an ACL that cannot exist needs the same permission as the fence.
    std::vector<AclEntry> none{
        acl_of_denial({std::string(kRoleTopic), "User:sealane-permission-check"})
    };
    const Status may_alter = co_await remove_acls(cluster, std::move(none), deadline);
    if (!may_alter) co_return fail(may_alter.error().in("the fence needs ALTER on the cluster"));
    const FencePlan plan = plan_fence(acls, topics, "");
    co_return co_await check_fence_plan(cluster, plan, deadline);
}

Task<Status> check_fenced(
    ClusterClient& cluster, std::vector<kafka::MirrorLinkTopic> topics, Instant deadline
) {
    SEALANE_CO_TRY(const KafkaRoles roles, co_await read_roles(cluster, deadline));
    if (!roles.terms.uses_acls) co_return fail(ErrorCode::kPolicyViolation, "it has fence: manual");
    std::set<std::string> names;
    for (const kafka::MirrorLinkTopic& topic : topics) names.insert(topic.source_topic);
    SEALANE_CO_TRY(BrokerAcls acls, co_await read_broker_acls(cluster, deadline));
    std::erase_if(acls.anywhere, [&acls](const AclEntry& entry) {
        return entry.permission == identity::AclPermission::kDeny &&
               !acls.everywhere.contains(entry);
    });
    const FencePlan plan = plan_fence(acls.anywhere, names, roles.terms.mirror_principal);
    if (plan.denials.empty()) co_return co_await check_fence_plan(cluster, plan, deadline);
    const WriteDenial& lacking = *plan.denials.begin();
    co_return fail(ErrorCode::kBusy, lacking.principal + " may still write " + lacking.topic);
}

std::string unfenced_standby_text(const std::string& standby, const Error& why) {
    if (why.code() == ErrorCode::kPolicyViolation)
        return standby + " is not fenced: " + why.detail();
    const std::string cure =
        "; fence: acls needs an authorizer, and a running mirror with Alter on the cluster";
    if (why.code() == ErrorCode::kBusy) return standby + " is not fenced: " + why.detail() + cure;
    return "the fence of " + standby + " cannot be checked: " + why.to_string() + cure;
}

Task<Result<std::set<AclEntry>>> read_acls_without_fence(ClusterClient& cluster, Instant deadline) {
    // An ACL is recorded before it is created and forgotten after it is removed, so one of the two
    // lists has it.
    SEALANE_CO_TRY(const auto before, co_await read_denials(cluster, deadline));
    SEALANE_CO_TRY(auto acls, co_await read_acls(cluster, identity::ResourceType::kAny, deadline));
    SEALANE_CO_TRY(const auto after, co_await read_denials(cluster, deadline));
    for (const WriteDenial& denial : before) acls.erase(acl_of_denial(denial));
    for (const WriteDenial& denial : after) acls.erase(acl_of_denial(denial));
    co_return acls;
}

Task<Status> keep_beyond_fence(
    ClusterClient& cluster, std::vector<AclEntry> entries, Instant deadline
) {
    const auto forget = [&entries](KafkaRoles& roles) {
        std::erase_if(roles.denials, [&entries](const WriteDenial& denial) {
            return std::ranges::count(entries, acl_of_denial(denial)) > 0;
        });
        return Status{};
    };
    co_return co_await change_roles(cluster, forget, deadline);
}

}  // namespace sealane::client
