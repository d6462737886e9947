#include "mirror/link/link_rights.hpp"

#include <algorithm>
#include <map>
#include <optional>

namespace sealane::mirror {
namespace {

using identity::AclOperation;
using identity::AclPermission;
using identity::PatternType;
using identity::ResourceType;

constexpr std::string_view kUser = "User:";

// A literal "*" stands for every name, as a prefix without letters does.
std::optional<std::string> prefix_of(const AclEntry& entry) {
    if (entry.pattern_type == PatternType::kPrefixed) return entry.resource_name;
    if (entry.resource_name == identity::kWildcard) return std::string();
    return std::nullopt;
}

// Who the principal is at the target; nothing: nobody there. Who is denied as one of all stays so.
std::optional<std::string> principal_at_target(const AclEntry& entry, const RightsRules& rules) {
    const bool everybody = entry.principal == identity::kEveryPrincipal;
    // The source may enforce a DENY for Group:NAME with a plug-in. Without that entry, the
    // replicated grants would admit more clients, so the target must store it or refuse it.
    const bool is_user = entry.principal.starts_with(kUser);
    if ((everybody || !is_user) && entry.permission == AclPermission::kDeny) return entry.principal;
    if (!is_user) return std::nullopt;
    const auto name = rules.principals.name(entry.principal.substr(kUser.size()));
    if (!name) return std::nullopt;
    return std::string(kUser) + *name;
}

// An aggregate has other sources too: whoever may write one of them has no business there.
std::optional<AclOperation> operation_at_target(const AclEntry& entry, LinkKind kind) {
    const bool is_whole = kind == LinkKind::kReplica || entry.permission == AclPermission::kDeny ||
                          entry.resource_type == ResourceType::kGroup;
    if (is_whole) return entry.operation;
    switch (entry.operation) {
        case AclOperation::kAll:
            return AclOperation::kRead;
        case AclOperation::kRead:
        case AclOperation::kDescribe:
        case AclOperation::kDescribeConfigs:
            return entry.operation;
        default:
            return std::nullopt;
    }
}

bool lets_write_topic(const AclEntry& entry) {
    return entry.resource_type == ResourceType::kTopic &&
           entry.permission == AclPermission::kAllow &&
           (entry.operation == AclOperation::kWrite || entry.operation == AclOperation::kAll);
}

bool is_for_transactions_of(const AclEntry& entry, const std::set<std::string>& writers) {
    if (entry.resource_type != ResourceType::kTransactionalId || writers.empty()) return false;
    return entry.principal == identity::kEveryPrincipal || writers.contains(entry.principal) ||
           writers.contains(std::string(identity::kEveryPrincipal));
}

class Renamer {
 public:
    Renamer(const RightsRules& rules, const TakenNames& names)
        : rules_(rules), names_(names), naming_(rules.renames, rules.target_topic) {
        for (const std::string& topic : names.carried_topics)
            sources_[naming_.target_of(topic)].insert(topic);
        if (rules.kind != LinkKind::kReplica) return;
        for (const std::string& prefix : names.whole_topic_prefixes)
            if (names.topics.takes_all(prefix)) whole_topics_.insert(prefix);
        for (const std::string& prefix : names.whole_group_prefixes)
            if (names.groups.takes_all(prefix)) whole_groups_.insert(prefix);
    }

    // One entry of the source as the entries of the target that say the same of what is carried.
    void add(const AclEntry& entry, std::set<AclEntry>& wanted) const {
        const bool is_topic = entry.resource_type == ResourceType::kTopic;
        if (!is_topic && entry.resource_type != ResourceType::kGroup) return;
        if (!identity::check(entry))
            return;  // of a source that knows more, or is not to be trusted
        const auto principal = principal_at_target(entry, rules_);
        const auto operation = operation_at_target(entry, rules_.kind);
        if (!principal || !operation) return;
        AclEntry one = entry;
        one.principal = *principal;
        one.operation = *operation;
        const NameFilter& filter = is_topic ? names_.topics : names_.groups;
        const auto prefix = prefix_of(entry);
        if (!prefix) {
            if (!filter.takes(entry.resource_name) || reveals_others(entry, entry.resource_name))
                return;
            one.resource_name = renamed(entry.resource_name, is_topic);
            wanted.insert(std::move(one));
            return;
        }
        const std::set<std::string>& whole = is_topic ? whole_topics_ : whole_groups_;
        if (whole.contains(*prefix)) {
            wanted.insert(std::move(one));
            return;
        }
        // A prefix that is kept also grants future names, so a broader denial must cover those.
        one.pattern_type = PatternType::kPrefixed;
        for (const std::string& kept : whole) {
            one.resource_name = kept;
            if (entry.permission == AclPermission::kDeny && kept.starts_with(*prefix))
                wanted.insert(one);
        }
        one.pattern_type = PatternType::kLiteral;
        for (const std::string& name : is_topic ? names_.carried_topics : names_.carried_groups) {
            if (!name.starts_with(*prefix) || !filter.takes(name) || reveals_others(entry, name))
                continue;
            one.resource_name = renamed(name, is_topic);
            wanted.insert(one);
        }
    }

 private:
    [[nodiscard]] std::string renamed(const std::string& name, bool is_topic) const {
        return is_topic ? naming_.target_of(name) : rules_.group_prefix + name;
    }
    // Whether the target name of this topic is also that of another one.
    [[nodiscard]] bool reveals_others(const AclEntry& entry, const std::string& name) const {
        if (entry.resource_type != ResourceType::kTopic || entry.permission == AclPermission::kDeny)
            return false;
        const auto found = sources_.find(naming_.target_of(name));
        return found != sources_.end() && found->second.size() > found->second.count(name);
    }

    const RightsRules& rules_;
    const TakenNames& names_;
    config::TopicNaming naming_;
    std::map<std::string, std::set<std::string>> sources_;  // replicated topics by target name
    std::set<std::string> whole_topics_;                    // prefixes that both sides cover
    std::set<std::string> whole_groups_;
};

}  // namespace

kafka::LinkRight right_of(const AclEntry& entry) {
    return {
        static_cast<std::int8_t>(entry.resource_type),
        entry.resource_name,
        static_cast<std::int8_t>(entry.pattern_type),
        entry.principal,
        entry.host,
        static_cast<std::int8_t>(entry.operation),
        static_cast<std::int8_t>(entry.permission)
    };
}

AclEntry entry_of(const kafka::LinkRight& right) {
    return {
        ResourceType{right.resource_type},
        right.resource_name,
        PatternType{right.pattern_type},
        right.principal,
        right.host,
        AclOperation{right.operation},
        AclPermission{right.permission}
    };
}

std::vector<kafka::LinkRight> rights_that_leave(
    const std::set<AclEntry>& source, const LeavingNames& names
) {
    std::vector<kafka::LinkRight> leaving;
    for (const AclEntry& entry : source) {
        const bool is_topic = entry.resource_type == ResourceType::kTopic;
        if (!is_topic && entry.resource_type != ResourceType::kGroup) continue;
        const NameFilter& ours = is_topic ? names.topics : names.groups;
        const NameFilter& theirs = is_topic ? names.asked_topics : names.asked_groups;
        const auto prefix = prefix_of(entry);
        const std::string& name = entry.resource_name;
        const bool leaves = prefix ? ours.takes_some(*prefix) && theirs.takes_some(*prefix)
                                   : ours.takes(name) && theirs.takes(name);
        if (leaves) leaving.push_back(right_of(entry));
    }
    return leaving;
}

void add_transactional_acls(
    const std::set<AclEntry>& source, std::vector<kafka::LinkRight>& leaving
) {
    std::set<std::string> writers;
    for (const kafka::LinkRight& right : leaving)
        if (lets_write_topic(entry_of(right))) writers.insert(right.principal);
    for (const AclEntry& entry : source)
        if (is_for_transactions_of(entry, writers)) leaving.push_back(right_of(entry));
}

std::vector<std::string> whole_prefixes(
    const std::vector<kafka::LinkRight>& entries, ResourceType type, const NameFilter& names
) {
    std::set<std::string> prefixes;
    for (const kafka::LinkRight& right : entries)
        if (ResourceType{right.resource_type} == type &&
            PatternType{right.pattern_type} == PatternType::kPrefixed)
            prefixes.insert(right.resource_name);
    std::erase_if(prefixes, [&names](const std::string& one) { return !names.takes_all(one); });
    return {prefixes.begin(), prefixes.end()};
}

void add_names_of(const std::set<AclEntry>& owned, const RightsRules& rules, TakenNames& names) {
    const config::TopicNaming naming(rules.renames, rules.target_topic);
    std::set<std::pair<ResourceType, std::string_view>> seen;
    for (const AclEntry& entry : owned) {
        const std::string& name = entry.resource_name;
        if (entry.resource_type == ResourceType::kTransactionalId) continue;
        if (prefix_of(entry) || !seen.emplace(entry.resource_type, name).second) continue;
        if (entry.resource_type == ResourceType::kTopic) {
            std::vector<std::string> sources = naming.sources_of(name);
            std::erase_if(sources, [&names](const auto& one) { return !names.topics.takes(one); });
            if (sources.size() == 1) names.carried_topics.push_back(std::move(sources.front()));
        } else if (name.size() > rules.group_prefix.size() &&
                   name.starts_with(rules.group_prefix)) {
            names.carried_groups.push_back(name.substr(rules.group_prefix.size()));
        }
    }
}

std::set<AclEntry> rights_at_target(
    const std::vector<kafka::LinkRight>& told, const RightsRules& rules, const TakenNames& names
) {
    std::set<AclEntry> wanted;
    const Renamer renamer(rules, names);
    for (const kafka::LinkRight& one : told) renamer.add(entry_of(one), wanted);
    if (rules.kind != LinkKind::kReplica) return wanted;
    std::set<std::string> writers;
    for (const AclEntry& entry : wanted)
        if (lets_write_topic(entry)) writers.insert(entry.principal);
    for (const kafka::LinkRight& one : told) {
        AclEntry entry = entry_of(one);
        if (entry.resource_type != ResourceType::kTransactionalId || !identity::check(entry))
            continue;
        entry.principal = principal_at_target(entry, rules).value_or("");
        if (!entry.principal.empty() && is_for_transactions_of(entry, writers))
            wanted.insert(std::move(entry));
    }
    return wanted;
}

void drop_implied(const std::set<AclEntry>& there, std::set<AclEntry>& wanted) {
    for (const AclEntry& broad : there) {
        const auto prefix = prefix_of(broad);
        if (!prefix) continue;
        std::erase_if(wanted, [&](const AclEntry& entry) {
            const bool same_rule = entry.resource_type == broad.resource_type &&
                                   entry.principal == broad.principal && entry.host == broad.host &&
                                   entry.operation == broad.operation &&
                                   entry.permission == broad.permission;
            return same_rule && entry.resource_name.starts_with(*prefix) && !there.contains(entry);
        });
    }
}

RightsPlan plan_rights(
    const std::set<AclEntry>& wanted,
    const std::set<AclEntry>& there,
    const std::set<AclEntry>& owned
) {
    RightsPlan plan;
    for (const AclEntry& entry : wanted) {
        const bool denies = entry.permission == AclPermission::kDeny;
        if (!there.contains(entry)) (denies ? plan.add_deny : plan.add_allow).push_back(entry);
        if (!owned.contains(entry)) plan.own.push_back(entry);
    }
    for (const AclEntry& entry : owned) {
        if (wanted.contains(entry)) continue;
        const bool denies = entry.permission == AclPermission::kDeny;
        plan.disown.push_back(entry);
        if (there.contains(entry)) (denies ? plan.remove_deny : plan.remove_allow).push_back(entry);
    }
    return plan;
}

}  // namespace sealane::mirror
