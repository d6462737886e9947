// What the revocations, DENY entries and exclusions of a file match.
#include "topology/deploy/access/restrictions.hpp"

#include "topology/model/parse.hpp"
#include "topology/model/principal.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace sealane::topology {
namespace {

using PlanTexts = std::vector<std::string>;

Restrictions restrictions_with(
    const std::string& domain, const std::string& cluster, const std::string& excluded = ""
) {
    const auto topology = parse_topology(
        "version: 1\nname: t\ndomains: [{name: d, " + domain + "}]\nclusters:\n" +
            "  - {name: a, domain: d, hosts: [a1], topics: [{name: orders}], " + cluster + "}\n" +
            "  - {name: b, domain: d, hosts: [b1]}\n" +
            "links: [{from: a, to: b, kind: aggregate, topics: {include: ['*'], exclude: [" +
            excluded + "]}}]",
        "t.yaml"
    );
    EXPECT_TRUE(topology) << topology.error().detail();
    RestrictionFacts facts;
    facts.certificates["d"] = {{"User:CN=billing,O=d", "pki/d/billing.crt"}};
    facts.topics["a"] = {"eu", "eu.pii.names"};
    return topology ? resolve_restrictions(*topology, facts) : Restrictions();
}

TEST(Principal, KnowsTheSpellingsOfASubject) {
    for (const char* const written :
         {"CN=Billing,O=d",
          "User:CN=Billing, O=d",
          "cn=Billing,o=d",
          "subject=O = d, CN = Billing",
          "/O=d/CN=Billing"}) {
        EXPECT_EQ(Principal(written).broker_spelling(), "User:CN=Billing,O=d") << written;
        EXPECT_EQ(Principal(written).person(), "billing") << written;
    }
    for (const char* const right :
         {"User:bob", "User:*", "User:O=d,CN=x", "User:CN=Doe\\, Jo,O=d", "User:dG9r==", "User:\\"})
        EXPECT_EQ(Principal(right).broker_spelling(), right);
    EXPECT_EQ(Principal("bob").text(), "User:bob");
    EXPECT_EQ(Principal::in_domain("bob", "d").text(), "User:CN=bob,O=d");
    EXPECT_EQ(Principal::in_domain("User:bob", "d").text(), "User:bob");
    EXPECT_EQ(Principal::in_domain("Group:x", "d").text(), "Group:x");
}

TEST(Restrictions, NameWhatTheyMatch) {
    const Restrictions found = restrictions_with(
        "revoked: [billing, 'User:shop']",
        "options: {authorizer.class.name: StandardAuthorizer}, access: {users: [{name: shop, "
        "password_file: f}], acls: [{deny: shop, operations: [all], topics: [ord*]}]}",
        "'*pii*'"
    );
    EXPECT_EQ(found.warnings, PlanTexts{});
    EXPECT_EQ(
        found.matches,
        (PlanTexts{
            "the revocation of User:CN=billing,O=d matches pki/d/billing.crt",
            "the revocation of User:shop matches the user shop of a",
            "the DENY for User:shop at a matches the user shop of a",
            "the DENY on 'ord*' at a matches orders",
            "the exclusion '*pii*' of link a->b matches eu.pii.names"
        })
    );
}

TEST(Restrictions, WarnOfEveryOtherSpellingOfAnIdentity) {
    for (const std::string written :
         {"User:CN=billing, O=d",
          "User:O=d,CN=billing",
          "Billing",
          "User:billing",
          "User:CN=billing"}) {
        const PlanTexts warnings = restrictions_with("revoked: ['" + written + "']", "").warnings;
        ASSERT_EQ(warnings.size(), 1U) << written;
        EXPECT_TRUE(warnings[0].ends_with("for pki/d/billing.crt, write \"User:CN=billing,O=d\""));
    }
    EXPECT_TRUE(
        restrictions_with("revoked: [shop]", "access: {users: [{name: shop, password_file: f}]}")
            .warnings.at(0)
            .ends_with("for the user shop of a, write \"User:shop\"")
    );
}

TEST(Restrictions, WarnOfWhatMatchesNothingOrIsNotEnforced) {
    const Restrictions found = restrictions_with(
        "", "access: {acls: [{deny: intern, operations: [all], topics: [order]}]}", "'.*pii.*'"
    );
    EXPECT_EQ(
        found.warnings,
        (PlanTexts{
            "the DENY for User:intern at a matches no certificate in the secrets folder and no "
            "declared user",
            "the DENY for User:intern at a is not enforced",
            "the DENY on 'order' at a matches no topic now",
            "the exclusion '.*pii.*' of link a->b matches no topic; for eu.pii.names, write "
            "\"*pii*\""
        })
    );
}

TEST(Restrictions, SayWhatEveryDenialMatches) {
    const Restrictions found = restrictions_with(
        "",
        "options: {authorizer.class.name: StandardAuthorizer}, access: {acls: [{deny: '*', "
        "operations: [all], topics: ['*', '.*', 'eu.*'], groups: [g, 'h*'], cluster: true}]}"
    );
    for (const char* const line :
         {"the DENY on '*' at a matches every topic",
          "the DENY on 'eu.*' at a matches eu.pii.names, but not eu",
          "the DENY on 'g' at a matches only the group of that name",
          "the DENY on 'h*' at a matches each group that begins with 'h'",
          "the DENY on 'kafka-cluster' at a matches the cluster"})
        EXPECT_EQ(std::ranges::count(found.matches, line), 1) << line;
    EXPECT_TRUE(found.warnings.at(0).starts_with("the DENY on '.*' at a matches no topic; for eu"));
}

TEST(Restrictions, FollowTheMappingRules) {
    const std::string mapped =
        "options: {ssl.principal.mapping.rules: 'RULE:^CN=(billing),.*$/$1/,DEFAULT'}";
    EXPECT_EQ(restrictions_with("revoked: ['User:billing']", mapped).warnings, PlanTexts{});
}

}  // namespace
}  // namespace sealane::topology
