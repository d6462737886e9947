#include "topology/deploy/access/client_rules.hpp"

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "topology/base/ascii_case.hpp"
#include "topology/deploy/access/access_plan.hpp"
#include "topology/deploy/short_list.hpp"

#include <algorithm>
#include <bit>

namespace sealane::topology {
namespace {

using identity::AclEntry;
using identity::AclOperation;
using identity::ResourceType;
using AclTablesByPair = std::map<std::string, identity::AclTable>;
using ClientLosses = std::set<std::string>;

std::vector<std::string> scalars_under(const config::Node& mapping, std::string_view key) {
    std::vector<std::string> all;
    for (const config::Node& item : node_under(mapping, key).items) all.push_back(item.scalar);
    return all;
}

ListenerRules listener_rules(const config::Node& listener) {
    const auto names_in = [](const config::Node& selection) {
        return NameSet{scalars_under(selection, "include"), scalars_under(selection, "exclude")};
    };
    ListenerRules rules;
    rules.address = node_under(listener, "advertised").scalar;
    if (rules.address.empty()) rules.address = node_under(listener, "address").scalar;
    rules.has_tls = listener.find("tls") != nullptr;
    rules.requires_certificate =
        node_under(node_under(listener, "tls"), "client.auth").scalar == "required";
    for (std::string& one : scalars_under(node_under(listener, "sasl"), "enabled.mechanisms"))
        rules.mechanisms.insert(std::move(one));
    const config::Node& pair = node_under(listener, "pair");
    rules.pair = node_under(pair, "name").scalar;
    rules.topics = names_in(node_under(pair, "topics"));
    rules.groups = names_in(node_under(pair, "groups"));
    rules.has_own_acls = node_under(pair, "acls").scalar == "true";
    return rules;
}

// What one broker lets a client do on one listener.
struct ClientPermissions {
    const BrokerRules& broker;
    const ListenerRules& listener;
    const AclTablesByPair& tables;
    const kafka::ClientIdentity& who;

    // An empty `name` stands for any resource of the type.
    [[nodiscard]] bool permits(AclOperation operation, ResourceType type, std::string_view name)
        const {
        if (broker.super_users.contains(who.principal)) return true;
        if (!listener.has_own_acls && !broker.has_authorizer) return true;
        const bool is_open = !listener.has_own_acls && broker.allows_without_acl;
        const auto table = tables.find(listener.has_own_acls ? listener.pair : "");
        if (table == tables.end()) return is_open;
        const identity::AclQuestion question{who.principal, who.host, operation, type, name};
        if (name.empty()) return is_open || table->second.allows_some(question);
        const identity::AclAnswer answer = table->second.ask(question);
        return answer == identity::AclAnswer::kAllowed ||
               (answer == identity::AclAnswer::kNobodyNamed && is_open);
    }

    [[nodiscard]] bool serves(ResourceType type, std::string_view name) const {
        return listener.pair.empty() ||
               has_name(type == ResourceType::kTopic ? listener.topics : listener.groups, name);
    }
};

// Brokers do not report how a client has logged in, but a subject as its principal shows it.
std::string lost_login(
    const ListenerRules& before, const ListenerRules& after, const kafka::ClientIdentity& who
) {
    const std::string listener = "listener " + who.listener;
    if (before.has_tls != after.has_tls)
        return (after.has_tls ? "the start of TLS on " : "the end of TLS on ") + listener;
    const bool has_certificate = who.certificate_expiry_ms >= 0;
    const bool uses_sasl =
        !before.mechanisms.empty() &&
        !(before.certificate_replaces_login && has_certificate && who.principal.contains("CN="));
    if (!uses_sasl && !after.mechanisms.empty() &&
        !(after.certificate_replaces_login && has_certificate))
        return "the need for SASL on " + listener;
    if (uses_sasl && after.mechanisms.empty()) return "the end of SASL on " + listener;
    if (after.requires_certificate && !before.requires_certificate && !has_certificate)
        return "the need for a certificate on " + listener;
    std::set<std::string> dropped = before.mechanisms;
    for (const std::string& kept : after.mechanisms) dropped.erase(kept);
    if (!uses_sasl || dropped.empty()) return {};
    return concat(
        "the removal of ",
        short_list(dropped),
        " from ",
        listener,
        dropped == before.mechanisms ? "" : ", unless they use another mechanism"
    );
}

void add_lost_resources(
    const ClientPermissions& before,
    const ClientPermissions& after,
    const SeenClient& client,
    ClientLosses& losses
) {
    const auto compare = [&](AclOperation operation, ResourceType type, const auto& names) {
        std::set<std::string> unserved;
        std::set<std::string> denied;
        for (const std::string& name : names) {
            if (!before.serves(type, name) || !before.permits(operation, type, name)) continue;
            if (!after.serves(type, name)) {
                unserved.insert(printable(name));
            } else if (!after.permits(operation, type, name)) {
                denied.insert(printable(name));
            }
        }
        const auto named = [type](const std::set<std::string>& all) {
            const char* const kind = type == ResourceType::kTopic ? "topic" : "group";
            return concat(kind, all.size() == 1 ? " " : "s ", short_list(all));
        };
        if (!unserved.empty())
            losses.insert(
                concat("the removal of ", named(unserved), " from pair ", after.listener.pair)
            );
        if (!denied.empty())
            losses.insert(concat("the loss of ", name_of(operation), " on ", named(denied)));
    };
    compare(AclOperation::kWrite, ResourceType::kTopic, client.writes);
    compare(AclOperation::kRead, ResourceType::kTopic, client.reads);
    compare(AclOperation::kRead, ResourceType::kGroup, client.groups);
    const auto sees_a_topic = [](const ClientPermissions& side) {
        return side.permits(AclOperation::kDescribe, ResourceType::kTopic, "");
    };
    if (client.writes.empty() && client.reads.empty() && sees_a_topic(before) &&
        !sees_a_topic(after))
        losses.insert("the loss of access to all topics");
}

// A listener that keeps its address under another name keeps its clients.
const ListenerRules* successor_of(const ListenerRules& before, const BrokerRules& after) {
    for (const auto& [name, listener] : after.listeners)
        if (listener.address == before.address && listener.pair == before.pair) return &listener;
    return nullptr;
}

std::string lost_listener(
    const std::string& name, const ListenerRules& before, const BrokerRules& after
) {
    const bool stays = after.listeners.contains(name);
    if (before.pair.empty())
        return (stays ? "the new address of listener " : "the removal of listener ") + name;
    return (stays ? "the new addresses of pair " : "the removal of pair ") + before.pair;
}

}  // namespace

BrokerRules broker_rules(const ProcessFile& file, const kafka::AccessPolicy& policy) {
    BrokerRules rules;
    for (const config::Node& listener : file.items("listeners")) {
        const std::string& name = node_under(listener, "name").scalar;
        ListenerRules& one = rules.listeners[name] = listener_rules(listener);
        one.certificate_replaces_login = std::ranges::count(policy.certificate_listeners, name) > 0;
    }
    ConfiguredAccess access = configured_access(file);
    rules.has_authorizer = access.enforces_acls.at("");
    rules.allows_without_acl =
        ascii_lowercase(file.value("allow.everyone.if.no.acl.found")) == "true";
    rules.super_users = std::move(access.super_users);
    for (const auto* others : {&policy.viewers, &policy.former})
        for (const std::string& principal : *others) rules.super_users.erase(principal);
    rules.super_users.insert(policy.admins.begin(), policy.admins.end());
    return rules;
}

identity::AclTable acl_table_of(const std::set<AclEntry>& entries) {
    identity::AclTable table;
    std::uint64_t id = 0;
    for (const AclEntry& entry : entries)
        table.add(std::bit_cast<Uuid>(std::array<std::uint64_t, 2>{++id, 0}), entry);
    return table;
}

ClientRulesChange::ClientRulesChange(ClientRules before, ClientRules after)
    : before_(std::move(before)), after_(std::move(after)) {
    for (const auto& [pair, acls] : before_.acls) tables_before_[pair] = acl_table_of(acls);
    for (const auto& [pair, acls] : after_.acls) tables_after_[pair] = acl_table_of(acls);
}

bool ClientRulesChange::may_take_access() const {
    if (before_.brokers.empty()) return false;
    // With allow.everyone.if.no.acl.found, even a new ALLOW closes its resource to others.
    if (before_.acls != after_.acls) return true;
    return !std::ranges::equal(
        before_.brokers,
        after_.brokers,
        [](const BrokerRules& before, BrokerRules after) {
            std::erase_if(after.listeners, [&before](const auto& one) {
                return !before.listeners.contains(one.first);
            });
            std::erase_if(after.super_users, [&before](const std::string& one) {
                return !before.super_users.contains(one);
            });
            return before == after;
        }
    );
}

ClientLosses ClientRulesChange::losses_of(const SeenClient& client) const {
    const kafka::ClientIdentity& who = client.identity;
    ClientLosses losses;
    for (std::size_t i = 0; i < before_.brokers.size(); ++i) {
        const BrokerRules& before = before_.brokers[i];
        const BrokerRules& after = after_.brokers.at(i);
        const auto used = before.listeners.find(who.listener);
        if (used == before.listeners.end()) continue;
        const ListenerRules* const next = successor_of(used->second, after);
        if (next == nullptr) {
            losses.insert(lost_listener(who.listener, used->second, after));
            continue;
        }
        if (std::string text = lost_login(used->second, *next, who); !text.empty())
            losses.insert(std::move(text));
        add_lost_resources(
            {before, used->second, tables_before_, who},
            {after, *next, tables_after_, who},
            client,
            losses
        );
    }
    return losses;
}

}  // namespace sealane::topology
