// What an edit of the topology file takes from a connected client, and which protection it ends.
#include "topology/deploy/access/client_rules.hpp"

#include "topology/deploy/access/access_plan.hpp"
#include "topology/deploy/deployment_report.hpp"
#include "topology/deploy/harm.hpp"
#include "topology/model/parse.hpp"
#include "topology/plan/render.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

using LossTexts = std::set<std::string>;
using ProtectionLines = std::vector<std::string>;

constexpr std::string_view kShopPairFile = R"(version: 1
name: t
domains: [{name: d}]
clusters: [{name: a, domain: d, hosts: [a1]}, {name: b, domain: d, hosts: [b1]}]
pairs:
  - name: shop
    clusters: [a, b]
    topics: ["orders*"]
    groups: ["*"]
    synchronous: true
    acls: true
    clients: {domain: d, ports: [9095, 9096], sasl: {mechanisms: [SCRAM-SHA-512], or_certificate: true}}
    access:
      acls:
        - {allow: billing, operations: [read], topics: ["ord*"], groups: [billing]}
        - {allow: "CN=checkout,O=d", operations: [write], topics: [orders]}
)";

Topology shop_pair_with(std::string_view old_text = "", std::string_view new_text = "") {
    std::string text(kShopPairFile);
    text.replace(text.find(old_text), old_text.size(), new_text);
    return parse_topology(text, "t.yaml").value();
}

ClientRules client_rules_of(const Topology& topology) {
    const ProcessFile file(render_broker(topology, "a", 1).value());
    return {
        {broker_rules(file, next_policy(topology, topology.clusters.front(), {}))},
        {{"shop", topology.pairs.front().access.acls}}
    };
}

class ClientLossTest : public ::testing::Test {
 protected:
    ClientLossTest() {
        const ClientRules rules = client_rules_of(shop_pair_with());
        for (const auto& [name, listener] : rules.brokers.front().listeners)
            if (!listener.pair.empty()) billing_.identity.listener = name;
        billing_.identity.pair = "shop";
        billing_.identity.host = "10.0.0.7";
        checkout_ = billing_;
        billing_.identity.principal = "User:billing";
        billing_.reads = {"orders"};
        billing_.groups = {"billing"};
        checkout_.identity.principal = "User:CN=checkout,O=d";
        checkout_.identity.certificate_expiry_ms = 1;
        checkout_.writes = {"orders"};
    }

    void expect_losses(
        std::string_view old_text,
        std::string_view new_text,
        const LossTexts& of_billing,
        const LossTexts& of_checkout
    ) const {
        const ClientRulesChange change(
            client_rules_of(shop_pair_with()), client_rules_of(shop_pair_with(old_text, new_text))
        );
        EXPECT_EQ(change.losses_of(billing_), of_billing) << new_text;
        EXPECT_EQ(change.losses_of(checkout_), of_checkout) << new_text;
        EXPECT_TRUE(change.may_take_access() || (of_billing.empty() && of_checkout.empty()));
    }

    SeenClient billing_;
    SeenClient checkout_;
};

TEST_F(ClientLossTest, FollowsFromTheAcls) {
    const LossTexts all{"the loss of READ on group billing", "the loss of READ on topic orders"};
    expect_losses("allow: billing", "allow: audit", all, {});
    expect_losses("allow: billing", "deny: billing", all, {});
    expect_losses("[write]", "[read]", {}, {"the loss of WRITE on topic orders"});
    expect_losses(
        "[write]", "[write], host: 10.9.0.0/16", {}, {"the loss of WRITE on topic orders"}
    );
    expect_losses("\"ord*\"", "orders", {}, {});
    expect_losses("acls: true", "acls: false", {}, {});
}

TEST_F(ClientLossTest, BeginsWithTheEnforcementOfAcls) {
    const ClientRulesChange change(
        client_rules_of(shop_pair_with("acls: true", "acls: false")),
        client_rules_of(shop_pair_with())
    );
    EXPECT_EQ(change.losses_of(billing_), LossTexts{});
    checkout_.identity.principal = "User:CN=intern,O=d";
    EXPECT_EQ(change.losses_of(checkout_), LossTexts{"the loss of WRITE on topic orders"});
    checkout_.writes.clear();
    EXPECT_EQ(change.losses_of(checkout_), LossTexts{"the loss of access to all topics"});
}

TEST_F(ClientLossTest, FollowsFromTheTopicsAndGroupsOfThePair) {
    const LossTexts topic{"the removal of topic orders from pair shop"};
    expect_losses("orders*", "orders.*", topic, topic);
    expect_losses("[\"*\"]", "[audit]", {"the removal of group billing from pair shop"}, {});
    expect_losses("orders*", "o*", {}, {});
}

TEST_F(ClientLossTest, FollowsFromTheListener) {
    const std::string listener = "listener " + billing_.identity.listener;
    const LossTexts moved{"the new addresses of pair shop"};
    expect_losses("9095", "9195", moved, moved);
    expect_losses("-512", "-256", {"the removal of SCRAM-SHA-512 from " + listener}, {});
    expect_losses("-512", "-512, SCRAM-SHA-256", {}, {});
    expect_losses(", or_certificate: true", "", {}, {"the need for SASL on " + listener});
}

TEST(ClientRulesChange, AsksForNoClientsWithoutAChange) {
    const ClientRules rules = client_rules_of(shop_pair_with());
    EXPECT_FALSE(ClientRulesChange(rules, rules).may_take_access());
}

TEST(EndingProtection, NamesTheTopicsThatAPairProtectsLess) {
    AppliedTopology before = places_of_file(shop_pair_with(), {});
    before.topology = file_values(kShopPairFile);
    EXPECT_EQ(ending_protection(before, shop_pair_with(), {}), ProtectionLines{});
    const Topology narrowed = shop_pair_with("orders*", "orders.*");
    EXPECT_EQ(
        ending_protection(before, narrowed, {}),
        ProtectionLines{"Topics such as 'orders' are no longer replicated by pair shop"}
    );
    EXPECT_EQ(
        ending_protection(before, narrowed, {{"shop", {"orders2"}}}),
        ProtectionLines{
            "Pair shop no longer replicates orders2, which its clients can then neither read nor "
            "write"
        }
    );
    const Topology partly = shop_pair_with("synchronous: true", "synchronous: [orders.*]");
    for (const char* const stored : {"true", "'*'", "['*']", "{include: ['*'], exclude: [x]}"}) {
        const Topology applied =
            shop_pair_with("synchronous: true", "synchronous: " + std::string(stored));
        before = parse_applied(applied_json(places_of_file(applied, {}))).value();
        EXPECT_EQ(ending_protection(before, shop_pair_with(), {}), ProtectionLines{}) << stored;
        EXPECT_TRUE(ending_protection(before, partly, {}).at(0).contains("such as 'orders'"))
            << stored;
    }
}

TEST(PlanEffects, SayThatALateRefillReordersRecords) {
    DeploymentPlan planned;
    planned.topology = parse_topology(
                           R"(version: 1
name: t
domains: [{name: d}]
clusters: [{name: a, domain: d, hosts: [a1]}, {name: b, domain: d, hosts: [b1]}]
links: [{from: a, to: b, kind: aggregate, topics: [t], refill: true}]
)",
                           "t.yaml"
    )
                           .value();
    const auto is_announced = [&planned] {
        return planned_text(planned, PlanDetail::kSummary).contains("appends older records");
    };
    EXPECT_FALSE(is_announced());
    std::vector<AppliedLink>& applied = planned.hosts.copies.newest.links;
    applied.push_back({"site->b", "site", "b", "aggregate", "", "", {}, {}});
    EXPECT_TRUE(is_announced());
    applied.push_back(places_of_file(planned.topology, {}).links.front());
    EXPECT_FALSE(is_announced());
}

}  // namespace
}  // namespace sealane::topology
