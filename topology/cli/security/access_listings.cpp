#include "topology/cli/security/access_listings.hpp"

#include "topology/plan/content_plan.hpp"

#include <boost/json/object.hpp>

#include <algorithm>
#include <cmath>

namespace sealane::topology {
namespace {

// A quota of a client ID can apply to any user, and the other way round. That of an address limits
// only connections.
bool may_apply_to(const client::QuotaEntity& quota, const client::QuotaEntity& client) {
    if (client.empty()) return true;
    if (quota.contains("ip") ? !client.contains("ip") : client.size() == client.count("ip"))
        return false;
    return std::ranges::all_of(quota, [&client](const auto& part) {
        const auto named = client.find(part.first);
        return named == client.end() || !part.second || part.second == named->second;
    });
}

}  // namespace

bool applies_to_principal(const identity::AclEntry& entry, std::string_view principal) {
    return entry.principal == principal || entry.principal == "User:*";
}

AccessListing acl_listing(const std::set<identity::AclEntry>& entries) {
    Table table({"PRINCIPAL", "MAY", "OPERATION", "RESOURCE", "NAME", "FROM"});
    boost::json::array rows;
    for (const identity::AclEntry& entry : entries) {
        const bool prefixed = entry.pattern_type == identity::PatternType::kPrefixed;
        const std::string may =
            entry.permission == identity::AclPermission::kAllow ? "allow" : "deny";
        table.row(
            {entry.principal,
             may,
             std::string(identity::name_of(entry.operation)),
             std::string(identity::name_of(entry.resource_type)),
             entry.resource_name + (prefixed ? "..." : ""),
             entry.host}
        );
        rows.push_back(boost::json::object{
            {"principal", entry.principal},
            {"permission", may},
            {"operation", std::string(identity::name_of(entry.operation))},
            {"resource", std::string(identity::name_of(entry.resource_type))},
            {"name", entry.resource_name},
            {"prefixed", prefixed},
            {"host", entry.host}
        });
    }
    return {std::move(table), std::move(rows)};
}

AccessListing quota_listing(
    const std::vector<client::ClientQuota>& quotas, const client::QuotaEntity& client
) {
    Table table({"WHO", "LIMIT", "VALUE"});
    boost::json::array rows;
    for (const client::ClientQuota& quota : quotas) {
        if (!may_apply_to(quota.entity, client)) continue;
        boost::json::object entity;
        for (const auto& [type, name] : quota.entity)
            entity[type] = name ? boost::json::value(*name) : boost::json::value();
        boost::json::object limits;
        for (const auto& [key, value] : quota.limits) {
            table.row(
                {quota_holder(quota.entity),
                 key,
                 value == std::floor(value) ? count_text(static_cast<std::int64_t>(value))
                                            : std::to_string(value)}
            );
            limits[key] = value;
        }
        rows.push_back(
            boost::json::object{{"entity", std::move(entity)}, {"limits", std::move(limits)}}
        );
    }
    return {std::move(table), std::move(rows)};
}

}  // namespace sealane::topology
