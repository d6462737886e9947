#include "topology/deploy/access/restrictions.hpp"

#include "common/base/text.hpp"
#include "common/identity/principal_rules.hpp"
#include "topology/deploy/short_list.hpp"
#include "topology/model/pair.hpp"
#include "topology/model/principal.hpp"
#include "topology/model/regex_lookalike.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using identity::AclEntry;
using ClusterNames = std::set<std::string>;
// What stands behind each principal: a certificate's file, or a declared user.
using KnownPrincipals = std::map<std::string, std::string>;

// The users and ACLs of a cluster or a pair.
struct AccessScope {
    std::string name;
    const DeclaredAccess* access = nullptr;
    const Domain* domain = nullptr;  // of its clients' certificates; null without TLS
    ClusterNames clusters;
    bool is_enforced = false;
};

std::vector<AccessScope> access_scopes(const Topology& topology) {
    std::vector<AccessScope> scopes;
    for (const Cluster& one : topology.clusters)
        if (one.kind == ClusterKind::kSealane)
            scopes.push_back(
                {one.name.value,
                 &one.access,
                 topology.find_domain(one.domain.value),
                 {one.name.value},
                 one.has_authorizer()}
            );
    for (const Pair& one : topology.pairs) {
        ClusterNames members;
        for (const Text& member : one.members()) members.insert(members.end(), member.value);
        scopes.push_back(
            {"pair " + one.name.value,
             &one.access,
             client_domain_of(topology, one),
             std::move(members),
             one.acls}
        );
    }
    return scopes;
}

bool denies_topics(const AclEntry& acl) {
    return acl.permission == identity::AclPermission::kDeny &&
           acl.resource_type == identity::ResourceType::kTopic &&
           acl.resource_name != identity::kWildcard;
}

std::string pattern_of_acl(const AclEntry& acl) {
    return acl.resource_name + (acl.pattern_type == identity::PatternType::kPrefixed ? "*" : "");
}

// Says what an entry matches for which no topics are listed.
std::string unlisted_resources_text(const AclEntry& acl) {
    using enum identity::ResourceType;
    if (acl.resource_type == kCluster) return "the cluster";
    const std::string kind = acl.resource_type == kTopic   ? "topic"
                             : acl.resource_type == kGroup ? "group"
                                                           : "transactional ID";
    if (acl.pattern_type == identity::PatternType::kPrefixed)
        return concat("each ", kind, " that begins with '", acl.resource_name, "'");
    if (acl.resource_name == identity::kWildcard) return "every " + kind;
    return concat("only the ", kind, " of that name");
}

// The links of a fleet or a pair share one line of the file.
struct Exclusion {
    std::set<std::string> owners;
    ClusterNames sources;
};
using Exclusions = std::map<std::pair<Mark, std::string>, Exclusion>;

Exclusions exclusions_of(const Topology& topology) {
    Exclusions all;
    const auto add = [&all](const auto& link, const std::vector<Text>& sources) {
        for (const Text& pattern : link.topics.exclude) {
            // The parser gives the patterns that it adds the place of the whole selection.
            if (pattern.mark == link.topics.mark) continue;
            Exclusion& one = all[{pattern.mark, pattern.value}];
            one.owners.insert(link.pair.empty() ? "link " + link.name.value : "pair " + link.pair);
            for (const Text& source : sources) one.sources.insert(source.value);
        }
    };
    for (const Link& link : topology.links) add(link, link.sources());
    for (const BackupLink& link : topology.backups) add(link, {link.from});
    return all;
}

class RestrictionResolver {
 public:
    RestrictionResolver(const Topology& topology, const RestrictionFacts& facts)
        : topology_(topology), facts_(facts), scopes_(access_scopes(topology)) {}

    Restrictions run() {
        for (const Domain& domain : topology_.domains) resolve_people(domain);
        for (const AccessScope& scope : scopes_) resolve_acls(scope);
        for (const auto& [place, one] : exclusions_of(topology_))
            resolve_topics(
                concat("the exclusion '", place.second, "' of ", short_list(one.owners)),
                place.second,
                one.sources
            );
        return std::move(found_);
    }

 private:
    void add_principals(const AccessScope& scope, KnownPrincipals& known) const {
        for (const auto& [user, file] : scope.access->password_files)
            known["User:" + user] = concat("the user ", user, " of ", scope.name);
        if (scope.domain == nullptr || !facts_.certificates.contains(scope.domain->name.value))
            return;
        identity::PrincipalRules rules;
        for (const BrokerOption& option : topology_.find_cluster(*scope.clusters.begin())->options)
            if (option.key == "ssl.principal.mapping.rules")
                rules = identity::PrincipalRules::parse(option.value).value_or(rules);
        for (const auto& [principal, file] : facts_.certificates.at(scope.domain->name.value))
            known[rules.principal(principal).value_or(principal)] = file;
    }

    // Returns advice if the principal names a known identity in another way.
    static std::string advice_on_lookalike(
        const std::string& written, const KnownPrincipals& known
    ) {
        if (known.contains(written)) return {};
        const std::string person = Principal(written).person();
        for (const auto& [principal, what] : known)
            if (Principal(principal).person() == person)
                return concat("; for ", what, ", write \"", principal, "\"");
        return {};
    }

    void resolve_principal(
        const std::string& what, const std::string& written, const KnownPrincipals& known
    ) {
        if (written == "User:*" || known.contains(written)) {
            found_.matches.push_back(
                concat(what, " matches ", written == "User:*" ? "every client" : known.at(written))
            );
            return;
        }
        found_.warnings.push_back(concat(
            what,
            " matches no certificate in the secrets folder and no declared user",
            advice_on_lookalike(written, known)
        ));
    }

    // A permission may be for a token or a certificate that this machine cannot know.
    void check_permission(
        const std::string& what, const std::string& written, const KnownPrincipals& known
    ) {
        if (const std::string advice = advice_on_lookalike(written, known); !advice.empty())
            found_.warnings.push_back(concat(what, " may be misspelled", advice));
    }

    void resolve_people(const Domain& domain) {
        if (domain.revoked.empty() && domain.admins.empty()) return;
        ClusterNames admitting;
        for (const AccessScope& scope : scopes_)
            if (scope.domain == &domain)
                admitting.insert(scope.clusters.begin(), scope.clusters.end());
        KnownPrincipals known;
        for (const AccessScope& scope : scopes_)
            if (std::ranges::find_first_of(scope.clusters, admitting) != scope.clusters.end())
                add_principals(scope, known);
        for (const std::string& admin : domain.admins)
            if (!Principal(admin).text().ends_with(",O=" + domain.name.value))
                check_permission("the admin " + admin, admin, known);
        for (const std::string& revoked : domain.revoked) {
            const std::string what = "the revocation of " + revoked;
            if (!admitting.empty()) {
                resolve_principal(what, revoked, known);
                continue;
            }
            found_.warnings.push_back(concat(
                what,
                " is not enforced, because no Sealane cluster admits domain ",
                domain.name.value
            ));
        }
    }

    void resolve_acls(const AccessScope& scope) {
        if (scope.access->acls.empty()) return;
        KnownPrincipals known;
        add_principals(scope, known);
        std::set<std::string> allowed;
        std::set<std::string> denied;
        std::set<std::string> patterns;
        std::set<std::string> unlisted;
        for (const AclEntry& acl : scope.access->acls) {
            const bool denies = acl.permission == identity::AclPermission::kDeny;
            (denies ? denied : allowed).insert(acl.principal);
            if (denies_topics(acl)) {
                patterns.insert(pattern_of_acl(acl));
            } else if (denies) {
                unlisted.insert(concat(
                    "the DENY on '",
                    pattern_of_acl(acl),
                    "' at ",
                    scope.name,
                    " matches ",
                    unlisted_resources_text(acl)
                ));
            }
        }
        for (const std::string& one : allowed)
            check_permission(concat("the ALLOW for ", one, " at ", scope.name), one, known);
        for (const std::string& one : denied) {
            const std::string what = concat("the DENY for ", one, " at ", scope.name);
            resolve_principal(what, one, known);
            if (!scope.is_enforced)
                found_.warnings.push_back(
                    what + " is not enforced" + (scope.access->trial ? " during the trial" : "")
                );
        }
        for (const std::string& one : patterns)
            resolve_topics(concat("the DENY on '", one, "' at ", scope.name), one, scope.clusters);
        std::ranges::copy(unlisted, std::back_inserter(found_.matches));
    }

    [[nodiscard]] std::set<std::string> matching_topics(
        const std::string& glob, const ClusterNames& clusters
    ) const {
        std::set<std::string> matching;
        const auto add = [&](const std::string& topic) {
            if (config::glob_matches(glob, topic)) matching.insert(topic);
        };
        for (const std::string& name : clusters) {
            for (const WantedTopic& topic : topology_.find_cluster(name)->topics)
                add(topic.name.value);
            if (facts_.topics.contains(name)) std::ranges::for_each(facts_.topics.at(name), add);
        }
        return matching;
    }

    void resolve_topics(const std::string& what, const std::string& glob, ClusterNames clusters) {
        const std::string meant = glob_for_regex(glob);
        // The topics that the pattern would also match as a regular expression.
        std::set<std::string> missed = matching_topics(meant, clusters);
        if (const auto topics = matching_topics(glob, clusters); !topics.empty()) {
            for (const std::string& topic : topics) missed.erase(topic);
            found_.matches.push_back(concat(
                what,
                " matches ",
                short_list(topics),
                missed.empty() ? "" : ", but not " + short_list(missed)
            ));
            return;
        }
        if (!missed.empty()) {
            found_.warnings.push_back(concat(
                what, " matches no topic; for ", short_list(missed), ", write \"", meant, "\""
            ));
            return;
        }
        std::erase_if(clusters, [this](const auto& name) { return facts_.topics.contains(name); });
        if (clusters.empty()) {
            found_.warnings.push_back(what + " matches no topic now");
            return;
        }
        found_.matches.push_back(concat(
            what,
            " matches no known topic, but those of ",
            short_list(clusters),
            " cannot be listed"
        ));
    }

    const Topology& topology_;
    const RestrictionFacts& facts_;
    std::vector<AccessScope> scopes_;
    Restrictions found_;
};

}  // namespace

std::set<std::string> clusters_with_restricted_topics(const Topology& topology) {
    ClusterNames clusters;
    for (auto& [place, one] : exclusions_of(topology)) clusters.merge(one.sources);
    for (AccessScope& scope : access_scopes(topology))
        if (std::ranges::any_of(scope.access->acls, denies_topics)) clusters.merge(scope.clusters);
    return clusters;
}

Restrictions resolve_restrictions(const Topology& topology, const RestrictionFacts& facts) {
    return RestrictionResolver(topology, facts).run();
}

}  // namespace sealane::topology
