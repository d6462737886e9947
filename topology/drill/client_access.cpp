#include "topology/drill/client_access.hpp"

#include "common/identity/principal_rules.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/drill/readiness.hpp"
#include "topology/plan/content_plan.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using identity::AclEntry;
using identity::AclOperation;
using identity::AclPermission;
using identity::PatternType;
using identity::ResourceType;
using Verdict = ReadinessCheck::Verdict;
using NameList = std::vector<std::string>;

constexpr std::string_view kUserPrefix = "User:";

template <class T>
std::optional<ReadinessCheck> unless_both_report(
    const char* name, const Link& link, const Result<T>& primary, const Result<T>& standby
) {
    if (primary && standby) return std::nullopt;
    const Error why =
        primary ? standby.error().in(link.to.value) : primary.error().in(link.from.value);
    return ReadinessCheck{name, Verdict::kUnknown, "cannot be compared: " + why.to_string(), ""};
}

class PrincipalMap {
 public:
    explicit PrincipalMap(const AccessComparison& access) : access_(access) {
        if (access.link.acl_principals.empty()) return;
        if (auto rules = identity::PrincipalRules::parse(access.link.acl_principals))
            rules_ = *std::move(rules);
    }
    // Both names are without "User:".
    [[nodiscard]] std::string at_standby(std::string name) const {
        if (rules_)
            if (auto mapped = rules_->name(name)) return *std::move(mapped);
        const std::string& domain = access_.primary_domain;
        if (name.ends_with("O=" + domain))
            name.replace(name.size() - domain.size(), domain.size(), access_.standby_domain);
        return name;
    }

 private:
    const AccessComparison& access_;
    std::optional<identity::PrincipalRules> rules_;
};

bool names_every_resource(const AclEntry& acl) {
    return acl.pattern_type == PatternType::kLiteral && acl.resource_name == identity::kWildcard;
}

// The link's topics or groups to which the ACL applies.
NameList link_resources_of(const AclEntry& acl, const AccessComparison& access) {
    const bool is_topic = acl.resource_type == ResourceType::kTopic;
    if (!is_topic && acl.resource_type != ResourceType::kGroup) return {};
    const Selection& selection = is_topic ? access.link.topics : access.link.groups;
    if (acl.pattern_type == PatternType::kLiteral && !names_every_resource(acl))
        return selection.selects(acl.resource_name) ? NameList{acl.resource_name} : NameList{};
    const std::string prefix = names_every_resource(acl) ? "" : acl.resource_name;
    const auto& existing = is_topic ? access.topics : access.groups;
    NameList names;
    for (auto name = existing.lower_bound(prefix);
         name != existing.end() && name->starts_with(prefix);
         ++name)
        if (selection.selects(*name)) names.push_back(*name);
    return names;
}

// The principals that may use the link's topics or groups.
std::set<std::string> link_principals(const AccessComparison& access) {
    std::set<std::string> principals;
    if (!access.primary.acls) return principals;
    for (const AclEntry& acl : *access.primary.acls)
        if (acl.permission == AclPermission::kAllow && !link_resources_of(acl, access).empty())
            principals.insert(acl.principal);
    return principals;
}

bool is_infrastructure(const std::string& principal, const std::string& domain) {
    return principal == "User:CN=mirror,O=" + domain || principal == "User:CN=operator,O=" + domain;
}

// As in Kafka, a grant to read, write, delete or alter includes the one to describe.
bool includes_operation(const AclEntry& acl, AclOperation wanted) {
    using enum AclOperation;
    if (acl.operation == wanted || acl.operation == kAll) return true;
    if (acl.permission != AclPermission::kAllow) return false;
    if (wanted == kDescribeConfigs) return acl.operation == kAlterConfigs;
    return wanted == kDescribe && (acl.operation == kRead || acl.operation == kWrite ||
                                   acl.operation == kDelete || acl.operation == kAlter);
}

// Whether the ACLs have an entry that says at least what `wanted` says.
bool has_acl_for(const std::set<AclEntry>& acls, const AclEntry& wanted) {
    const auto has_on = [&](const std::string& name, bool needs_prefix) {
        AclEntry first;
        first.resource_type = wanted.resource_type;
        first.resource_name = name;
        first.pattern_type = PatternType::kUnknown;
        for (auto acl = acls.lower_bound(first); acl != acls.end(); ++acl) {
            if (acl->resource_type != wanted.resource_type || acl->resource_name != name) break;
            if ((!needs_prefix || acl->pattern_type == PatternType::kPrefixed) &&
                (acl->principal == wanted.principal || acl->principal == identity::kEveryPrincipal
                ) &&
                (acl->host == wanted.host || acl->host == identity::kWildcard) &&
                acl->permission == wanted.permission && includes_operation(*acl, wanted.operation))
                return true;
        }
        return false;
    };
    const std::string& name = wanted.resource_name;
    if (has_on(std::string(identity::kWildcard), false)) return true;
    for (std::size_t size = 1; size <= name.size(); ++size)
        if (has_on(
                name.substr(0, size),
                size < name.size() || wanted.pattern_type == PatternType::kPrefixed
            ))
            return true;
    return false;
}

// What the ACL says about the link's resources, one entry for each.
std::vector<AclEntry> link_entries_of(
    const AclEntry& acl, const AccessComparison& access, const std::set<std::string>& principals
) {
    if (acl.resource_type == ResourceType::kTransactionalId && principals.contains(acl.principal))
        return {acl};
    std::vector<AclEntry> entries;
    for (std::string& name : link_resources_of(acl, access)) {
        entries.push_back(acl);
        entries.back().resource_name = std::move(name);
        entries.back().pattern_type = PatternType::kLiteral;
    }
    return entries;
}

std::string acl_text(const AclEntry& acl) {
    return (acl.permission == AclPermission::kDeny ? "deny " : "") + acl.principal + " " +
           std::string(name_of(acl.operation)) + " " + std::string(name_of(acl.resource_type)) +
           " " + acl.resource_name;
}

// Whether the standby decides one of the primary's entries differently.
bool differs_at_standby(AclEntry entry, const AccessComparison& access, const PrincipalMap& map) {
    AclEntry denial = entry;
    denial.permission = AclPermission::kDeny;
    const bool allowed = !has_acl_for(*access.primary.acls, denial);
    if (entry.principal != identity::kEveryPrincipal && entry.principal.starts_with(kUserPrefix))
        entry.principal =
            std::string(kUserPrefix) + map.at_standby(entry.principal.substr(kUserPrefix.size()));
    denial.principal = entry.principal;
    return !has_acl_for(*access.standby.acls, entry) ||
           (allowed && has_acl_for(*access.standby.acls, denial));
}

}  // namespace

ReadinessCheck judge_acls(const AccessComparison& access) {
    const std::string& primary = access.link.from.value;
    const std::string& standby = access.link.to.value;
    const auto is_open = [](const ClusterAccess& cluster) {
        return !cluster.acls && cluster.acls.error().code() == ErrorCode::kSecurityDisabled;
    };
    const auto warning = [](std::string what, std::string mend) {
        return ReadinessCheck{"rights", Verdict::kWarning, std::move(what), std::move(mend)};
    };
    if (is_open(access.primary) && is_open(access.standby))
        return {
            "rights",
            Verdict::kOk,
            access.pair_enforces_acls
                ? "the pair's ACLs restrict its clients; the clusters' other listeners have none"
                : "neither cluster restricts clients with ACLs",
            ""
        };
    if (is_open(access.primary) && access.standby.acls)
        return warning(
            standby + " enforces ACLs and " + primary + " does not",
            "see that every client has ACLs at " + standby
        );
    if (access.primary.acls && is_open(access.standby))
        return warning(
            primary + " enforces ACLs and " + standby + " lets every client do everything",
            "enable the authorizer at " + standby
        );
    if (auto unknown =
            unless_both_report("rights", access.link, access.primary.acls, access.standby.acls))
        return *unknown;
    const PrincipalMap map(access);
    const std::set<std::string> principals = link_principals(access);
    NameList missing;
    for (const AclEntry& acl : *access.primary.acls) {
        if (is_infrastructure(acl.principal, access.primary_domain)) continue;
        const auto entries = link_entries_of(acl, access, principals);
        const auto differing = std::ranges::find_if(entries, [&](const AclEntry& entry) {
            return differs_at_standby(entry, access, map);
        });
        if (differing != entries.end()) missing.push_back(acl_text(*differing));
    }
    if (missing.empty())
        return {"rights", Verdict::kOk, "clients have the same ACLs at " + standby, ""};
    return warning(
        standby + " lacks or overrides these ACLs of " + primary + ": " + names_text(missing),
        "create them there; `acls: true` on the link replicates those of topics and groups"
    );
}

ReadinessCheck judge_users(const AccessComparison& access) {
    const std::string& standby = access.link.to.value;
    if (access.primary.users && access.primary.users->empty())
        return {"users", Verdict::kOk, access.link.from.value + " has no SCRAM users", ""};
    if (auto unknown =
            unless_both_report("users", access.link, access.primary.users, access.standby.users))
        return *unknown;
    std::set<std::pair<std::string, identity::ScramMechanism>> there;
    for (const client::ScramUser& user : *access.standby.users)
        for (const auto mechanism : user.mechanisms) there.emplace(user.name, mechanism);
    const PrincipalMap map(access);
    const std::set<std::string> principals = link_principals(access);
    ReadinessCheck check{"users", Verdict::kWarning, "", ""};
    NameList missing;
    for (const client::ScramUser& user : *access.primary.users) {
        const std::string name = map.at_standby(user.name);
        const auto exists = [&](auto mechanism) { return there.contains({name, mechanism}); };
        if (std::ranges::all_of(user.mechanisms, exists)) continue;
        const bool is_known = std::ranges::any_of(user.mechanisms, exists);
        missing.push_back(is_known ? name + " (one of its mechanisms)" : name);
        if (!is_known && principals.contains(std::string(kUserPrefix) + user.name))
            check.verdict = Verdict::kFailed;
    }
    if (missing.empty())
        return {
            "users",
            Verdict::kUnknown,
            "every SCRAM user exists at " + standby + ", but passwords cannot be compared",
            ""
        };
    check.what = standby + " lacks these SCRAM users: " + names_text(missing);
    check.mend = "links do not replicate users: " +
                 SuggestedCommand{"user set", {"NAME"}, {{"cluster", standby}}}.text();
    return check;
}

ReadinessCheck judge_quotas(const AccessComparison& access) {
    const std::string& standby = access.link.to.value;
    if (auto unknown =
            unless_both_report("quotas", access.link, access.primary.quotas, access.standby.quotas))
        return *unknown;
    std::map<client::QuotaEntity, std::map<std::string, double>> there;
    for (const client::ClientQuota& quota : *access.standby.quotas)
        there[quota.entity] = quota.limits;
    const PrincipalMap map(access);
    NameList different;
    for (client::ClientQuota quota : *access.primary.quotas) {
        const auto user = quota.entity.find("user");
        if (user != quota.entity.end() && user->second)
            user->second = map.at_standby(*user->second);
        const auto found = there.find(quota.entity);
        if (found == there.end() || found->second != quota.limits)
            different.push_back(
                quota_holder(quota.entity) +
                (found == there.end() ? " (missing)" : " (other limits)")
            );
        if (found != there.end()) there.erase(found);
    }
    for (const auto& [entity, limits] : there)
        different.push_back(quota_holder(entity) + " (only there)");
    if (different.empty())
        return {"quotas", Verdict::kOk, "clients have the same quotas at " + standby, ""};
    return {
        "quotas",
        Verdict::kWarning,
        "quotas differ at " + standby + ": " + names_text(different),
        "links do not replicate quotas: list them under both clusters in the topology file"
    };
}

std::set<std::string> certificate_clients(const AccessComparison& access) {
    constexpr std::string_view kStart = "User:CN=";
    const std::string end = ",O=" + access.primary_domain;
    std::set<std::string> names;
    for (const std::string& principal : link_principals(access))
        if (principal.starts_with(kStart) && principal.ends_with(end) &&
            !is_infrastructure(principal, access.primary_domain))
            names.insert(
                principal.substr(kStart.size(), principal.size() - kStart.size() - end.size())
            );
    return names;
}

std::vector<ReadinessCheck> judge_client_certificates(
    const std::string& standby,
    const std::string& standby_domain,
    const std::vector<ClientCertificate>& clients
) {
    using Outcome = ClientCertificate::Outcome;
    const auto issue = [&standby_domain](const std::string& name) {
        return SuggestedCommand{"domain issue", {standby_domain, name}}.text();
    };
    std::vector<ReadinessCheck> checks;
    NameList accepted;
    NameList foreign;
    NameList untried;
    for (const ClientCertificate& client : clients) {
        if (client.outcome == Outcome::kAccepted) accepted.push_back(client.name);
        if (client.outcome == Outcome::kNotTried)
            untried.push_back(client.name + " (" + client.why + ")");
        if (client.outcome != Outcome::kRefused) continue;
        if (!client.for_standby) foreign.push_back(client.file);
        if (client.for_standby)
            checks.push_back(
                {"certificates",
                 Verdict::kFailed,
                 standby + " refuses " + client.file + ": " + client.why,
                 issue(client.name)}
            );
    }
    // The client may have its second certificate elsewhere, so this is no failure.
    if (!foreign.empty())
        checks.push_back(
            {"certificates",
             Verdict::kWarning,
             standby + " refuses " + names_text(foreign) +
                 ", and no certificate of its own domain is here",
             "give each of these clients one: " + issue("NAME")}
        );
    if (!untried.empty() || clients.empty())
        checks.push_back(
            {"certificates",
             Verdict::kUnknown,
             clients.empty() ? "no client certificate is here to try at " + standby
                             : "not tried at " + standby + ": " + names_text(untried),
             "see that each client has a certificate of domain " + standby_domain}
        );
    if (!accepted.empty())
        checks.push_back(
            {"certificates",
             Verdict::kOk,
             standby + " accepts the client certificates of " + names_text(accepted),
             ""}
        );
    return checks;
}

}  // namespace sealane::topology
