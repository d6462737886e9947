#include "topology/drill/client_rights.hpp"

#include "common/client/access_rights.hpp"

namespace sealane::topology {
namespace {

using identity::AclEntry;
using identity::ResourceType;
using runtime::Task;
using Verdict = ReadinessCheck::Verdict;

Task<Result<std::set<AclEntry>>> read_rules(client::ClusterClient& cluster, Instant deadline) {
    std::set<AclEntry> rules;
    for (const ResourceType type : {ResourceType::kTopic, ResourceType::kGroup}) {
        auto some = co_await client::read_acls(cluster, type, deadline);
        // Without an authorizer everybody may do everything.
        if (!some && some.error().code() == ErrorCode::kSecurityDisabled) break;
        if (!some) co_return fail(some.error());
        rules.merge(*some);
    }
    co_return rules;
}

bool concerns(const Link& link, const AclEntry& rule) {
    if (rule.resource_name == identity::kWildcard) return true;
    if (rule.resource_type == ResourceType::kTopic) return link.topics.selects(rule.resource_name);
    return rule.resource_type == ResourceType::kGroup && link.groups.selects(rule.resource_name);
}

AclEntry renamed(AclEntry rule, std::string_view from, std::string_view to) {
    const std::string old = "O=" + std::string(from);
    if (rule.principal.ends_with(old))
        rule.principal.replace(rule.principal.size() - from.size(), from.size(), to);
    return rule;
}

}  // namespace

Task<ReadinessCheck> compare_client_rights(ClusterPool& pool, const Link& link, Instant deadline) {
    const std::string& to = link.to.value;
    ReadinessCheck check{"rights", Verdict::kOk, "clients have the same rights at " + to, ""};
    std::vector<std::set<AclEntry>> rules;
    for (const std::string& name : {link.from.value, to}) {
        const auto cluster = pool.get(name);
        auto read = cluster ? co_await read_rules(**cluster, deadline)
                            : Result<std::set<AclEntry>>(fail(cluster.error()));
        if (!read) {
            check.verdict = Verdict::kWarning;
            check.what = "what clients may do is not known: " + read.error().in(name).to_string();
            co_return check;
        }
        rules.push_back(*std::move(read));
    }
    const std::string_view here = pool.topology().domain_of(link.from.value);
    const std::string_view there = pool.topology().domain_of(to);
    std::vector<AclEntry> missing;
    for (const AclEntry& rule : rules.front())
        if (concerns(link, rule) && !rules.back().contains(renamed(rule, here, there)))
            missing.push_back(rule);
    if (missing.empty()) co_return check;
    const AclEntry& first = missing.front();
    check.verdict = Verdict::kWarning;
    check.what = to + " lacks " + std::to_string(missing.size()) + " rules of " + link.from.value +
                 ", such as " + first.principal + " " + std::string(name_of(first.operation)) +
                 " " + std::string(name_of(first.resource_type)) + " " + first.resource_name;
    check.mend = "make them there, else these clients have nothing to move to";
    co_return check;
}

}  // namespace sealane::topology
