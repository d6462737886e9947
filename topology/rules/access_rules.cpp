// Lines about access and exclusions that would have no effect.

#include "topology/model/pair.hpp"
#include "topology/model/principal.hpp"
#include "topology/model/regex_lookalike.hpp"
#include "topology/rules/rule_functions.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

bool offers_scram(const std::optional<ListenerSasl>& sasl) {
    return sasl && sasl->offers_scram();
}

bool has_scram_listener(const Cluster& cluster) {
    return std::ranges::any_of(cluster.brokers, [](const Broker& broker) {
        return std::ranges::any_of(broker.listeners, offers_scram, &Listener::sasl);
    });
}

// The ACLs of a viewer apply without an authorizer too.
bool has_acl_for_others(const DeclaredAccess& access, const Domain* domain) {
    return std::ranges::any_of(access.acls, [domain](const identity::AclEntry& acl) {
        return domain == nullptr || std::ranges::count(domain->viewers, acl.principal) == 0;
    });
}

bool maps_subjects(const Cluster& cluster) {
    return std::ranges::any_of(cluster.options, [](const BrokerOption& option) {
        return option.key == "ssl.principal.mapping.rules";
    });
}

std::string leading_dot_text(const std::string& pattern) {
    return "'" + pattern + "' is a glob, so it matches only names that begin with a dot";
}

bool has_only_topic_characters(std::string_view text) {
    return text.find_first_not_of(
               "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
           ) == std::string_view::npos;
}

// The parser refuses a star anywhere but at the end.
void judge_acl_patterns(
    Judgement& judgement, const char* kind, const Text& owner, const DeclaredAccess& access
) {
    std::set<std::string> reported;
    for (const identity::AclEntry& acl : access.acls) {
        const bool is_prefix = acl.pattern_type == identity::PatternType::kPrefixed;
        const std::string pattern = acl.resource_name + (is_prefix ? "*" : "");
        const bool is_impossible = acl.resource_type == identity::ResourceType::kTopic &&
                                   pattern != "*" && !has_only_topic_characters(acl.resource_name);
        if ((pattern != ".*" && !is_impossible) || !reported.insert(pattern).second) continue;
        judgement.find(
            owner.mark,
            kind + owner.value,
            "in its ACLs, " + (is_impossible ? "'" + pattern + "' can match no topic's name"
                                             : leading_dot_text(pattern)),
            is_impossible ? "write a list of NAME or PREFIX*" : "write \"*\""
        );
    }
}

}  // namespace

void judge_unenforced_access(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    const auto find_acls = [&judgement](const Text& owner, const char* kind, const char* mend) {
        judgement.find(
            owner.mark,
            kind + owner.value,
            "its ACLs are not enforced, so they restrict no client",
            mend
        );
    };
    const auto find_users = [&judgement](const Text& owner, const char* kind, const char* mend) {
        judgement.find(
            owner.mark,
            kind + owner.value,
            "its users cannot log in, because no listener offers SCRAM",
            mend
        );
    };
    for (const Cluster& cluster : topology.clusters) {
        const DeclaredAccess& access = cluster.access;
        if (!access.trial && !cluster.has_authorizer() &&
            has_acl_for_others(access, topology.find_domain(cluster.domain.value)))
            find_acls(
                cluster.name,
                "cluster ",
                "add authorizer.class.name: StandardAuthorizer to its options, or try them first "
                "with access.trial"
            );
        if (!access.password_files.empty() && !has_scram_listener(cluster))
            find_users(cluster.name, "cluster ", "add a listener with sasl");
    }
    for (const Pair& pair : topology.pairs) {
        if (!pair.access.trial && !pair.acls && !pair.access.acls.empty())
            find_acls(
                pair.name,
                "pair ",
                "add acls: true to the pair, or try them first with access.trial"
            );
        if (!pair.access.password_files.empty() && !offers_scram(pair.sasl))
            find_users(pair.name, "pair ", "add clients.sasl");
    }
}

void judge_misspelled_subjects(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    if (std::ranges::any_of(topology.clusters, maps_subjects)) return;
    const auto check = [&](const Text& owner, const char* kind, const std::set<std::string>& all) {
        for (const std::string& written : all)
            if (const std::string right = Principal(written).broker_spelling();
                written.starts_with("User:") && right != written)
                judgement.find(
                    owner.mark,
                    kind + owner.value,
                    "'" + written +
                        "' matches no certificate, because brokers spell subjects differently",
                    "write \"" + right + "\""
                );
    };
    const auto principals_of = [](const DeclaredAccess& access) {
        std::set<std::string> all;
        for (const identity::AclEntry& acl : access.acls) all.insert(acl.principal);
        for (const auto& [user, file] : access.password_files) all.erase("User:" + user);
        return all;
    };
    for (const Domain& domain : topology.domains)
        for (const auto* people : {&domain.admins, &domain.viewers, &domain.revoked})
            check(domain.name, "domain ", {people->begin(), people->end()});
    for (const Cluster& one : topology.clusters)
        check(one.name, "cluster ", principals_of(one.access));
    for (const Pair& one : topology.pairs) check(one.name, "pair ", principals_of(one.access));
}

void judge_regular_expressions(Judgement& judgement) {
    std::set<std::pair<Mark, std::string>> reported;
    const auto check = [&](const std::string& where, const Selection& selection) {
        for (const auto* patterns : {&selection.include, &selection.exclude})
            for (const Text& pattern : *patterns)
                if (pattern.value.starts_with(".*") &&
                    reported.emplace(pattern.mark, pattern.value).second)
                    judgement.find(
                        pattern.mark,
                        where,
                        leading_dot_text(pattern.value),
                        "write \"" + glob_for_regex(pattern.value) + "\""
                    );
    };
    const Topology& topology = judgement.topology();
    const auto check_all = [&check](const char* kind, const auto& owners) {
        for (const auto& one : owners)
            for (const Selection* selection : {&one.topics, &one.groups})
                check(kind + one.name.value, *selection);
    };
    check_all("pair ", topology.pairs);
    check_all("link ", topology.links);
    check_all("link ", topology.backups);
    for (const Pair& pair : topology.pairs) check("pair " + pair.name.value, pair.synchronous);
    for (const Crossing& one : topology.crossings)
        check("crossing " + one.from.value + "->" + one.to.value, one.topics);
    for (const Cluster& one : topology.clusters)
        judge_acl_patterns(judgement, "cluster ", one.name, one.access);
    for (const Pair& one : topology.pairs)
        judge_acl_patterns(judgement, "pair ", one.name, one.access);
}

}  // namespace sealane::topology
