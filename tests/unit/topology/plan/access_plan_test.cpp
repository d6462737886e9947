// From the people, users and ACLs of the topology file to a cluster's access policy.
#include "topology/deploy/access/access_plan.hpp"

#include "topology/model/parse.hpp"
#include "topology/plan/render.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

class AccessPlanTest : public testing::Test {
 protected:
    using Lines = std::vector<std::string>;

    static Result<Topology> file(const std::string& domain, const std::string& cluster = "") {
        return parse_topology(
            "version: 1\nname: t\ndomains: [{name: d, " + domain +
                "}]\nclusters: [{name: c, domain: d, hosts: [h], " + cluster + "}]\n",
            "t.yaml"
        );
    }
    static std::string rendered(const std::string& domain, const std::string& cluster = "") {
        return render_broker(file(domain, cluster).value(), "c", 1).value();
    }
    static DeclaredAccess declared(const std::string& keys) {
        return file("", "access: {" + keys + "}").value().clusters.front().access;
    }
    Lines apply(const std::string& domain, const std::string& keys = "") {
        const Topology topology = file(domain, keys).value();
        const AccessPolicy before = policy_in_effect(topology, topology.clusters.front(), facts_);
        const AccessPolicy after = next_policy(topology, topology.clusters.front(), facts_);
        if (after != before) {
            facts_.stored = after;
            ++facts_.stored.revision;
        }
        return policy_changes(before, after);
    }

    PolicyFacts facts_;
};

TEST_F(AccessPlanTest, APersonWhoLeavesStaysRevokedUntilListedAgain) {
    facts_.brokers = {configured_access(ProcessFile(rendered("admins: [al]")))};
    EXPECT_EQ(apply("admins: [al]"), Lines{});
    EXPECT_EQ(facts_.stored.revision, 0);
    EXPECT_EQ(
        apply("viewers: [bo]"), (Lines{"+ viewer User:CN=bo,O=d", "+ revocation of User:CN=al,O=d"})
    );
    facts_.brokers = {configured_access(ProcessFile(rendered("")))};
    apply("revoked: [app]");
    EXPECT_EQ(facts_.stored.revoked.size(), 3U);
    apply("viewers: [al]");
    EXPECT_EQ(facts_.stored.revoked, Lines{"User:CN=bo,O=d"});
}

TEST_F(AccessPlanTest, AFormerAdminThatTheFileStillUsesOnlyLosesItsRole) {
    facts_.brokers = {configured_access(ProcessFile(rendered("admins: [mirror, app]")))};
    const std::string acl =
        "access: {acls: [{allow: 'CN=app,O=d', operations: [read], topics: [a]}]}";
    apply("", acl + ", options: {authorizer.class.name: StandardAuthorizer}");
    EXPECT_EQ(facts_.stored.former.size(), 2U);
    EXPECT_EQ(facts_.stored.revoked, Lines{});
    apply("", acl);
    EXPECT_EQ(facts_.stored.revoked, Lines{"User:CN=app,O=d"});
}

TEST_F(AccessPlanTest, ARetiredAddressStaysRefusedUntilAHostOfTheFileHasIt) {
    facts_.retired_addresses = {"10.0.0.2"};
    EXPECT_EQ(apply(""), Lines{"+ refusal of the retired host at 10.0.0.2"});
    facts_.retired_addresses.clear();
    EXPECT_EQ(apply(""), Lines{});
    facts_.used_addresses = {"10.0.0.2"};
    EXPECT_EQ(apply(""), Lines{"- refusal of the retired host at 10.0.0.2"});
}

TEST_F(AccessPlanTest, OnlyAChangeOfRolesNeedsNoRestart) {
    const auto change = [](const std::string& before, const std::string& after) {
        return ProcessFile(before).change_to(ProcessFile(after));
    };
    EXPECT_EQ(
        change(rendered("admins: [al]"), rendered("viewers: [bo]")), FileChange::kAccessPolicy
    );
    EXPECT_EQ(
        change(rendered(""), rendered("", "options: {num.partitions: 2}")), FileChange::kRestart
    );
}

TEST_F(AccessPlanTest, OnlyEntriesThatTheFileNamedAreRemoved) {
    const DeclaredAccess wanted = declared(
        "users: [{name: u, password_file: p}], acls: [{allow: u, operations: [read], topics: [a*]}]"
    );
    ScopeFacts facts;
    facts.acls = declared("acls: [{allow: other, operations: [all], cluster: true}]").acls;
    facts.users = {"other"};
    facts.passwords = {{"u", "one"}};
    const ScopeChanges first = plan_scope(wanted, facts);
    EXPECT_EQ(first.lines, (Lines{"+ user u", "+ allow User:u READ on TOPIC prefix a"}));
    facts.claimed = first.settled;
    facts.acls.insert(first.added_acls.at(0));
    facts.users.insert("u");
    EXPECT_EQ(plan_scope(wanted, facts).lines, Lines{});
    facts.passwords["u"] = "two";
    EXPECT_EQ(plan_scope(wanted, facts).lines, Lines{"~ password of user u"});
    facts.passwords.clear();
    EXPECT_EQ(plan_scope(wanted, facts).settled, first.settled);
    EXPECT_EQ(
        plan_scope({}, facts).lines, (Lines{"- user u", "- allow User:u READ on TOPIC prefix a"})
    );
    facts.keeps_acls = true;
    EXPECT_EQ(plan_scope({}, facts).lines, Lines{"- user u"});
    EXPECT_EQ(plan_scope({}, facts).settled.acls, first.settled.acls);
}

TEST_F(AccessPlanTest, TheParserRefusesWhatWouldNotHold) {
    for (const auto& [keys, why] : std::map<std::string, std::string>{
             {"acls: [{deny: u, operations: [read], topics: [a*b]}]", "cannot match"},
             {"acls: [{deny: u, operations: [read], topics: [a], host: db}]", "no client can"},
             {"acls: [{deny: u, operations: [reed], topics: [a]}]", "must be one of"},
             {"acls: [{deny: u, operations: [read]}]", "no resource"},
             {"acls: [{operations: [read], topics: [a]}]", "one principal"},
             {"trial: true}, options: {authorizer.class.name: StandardAuthorizer", "are enforced"}
         }) {
        const auto parsed = file("", "access: {" + keys + "}");
        ASSERT_FALSE(parsed) << keys;
        EXPECT_THAT(parsed.error().detail(), testing::HasSubstr(why));
    }
    for (const char* const keys :
         {"revoked: [operator]", "revoked: [al], admins: [al]", "revoked: [CN=a,O=d]"})
        EXPECT_FALSE(file(keys)) << keys;
}

}  // namespace
}  // namespace sealane::topology
