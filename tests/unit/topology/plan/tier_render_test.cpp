// From a cluster's `tier` in the topology file to the files of its brokers.

#include "broker/app/config_file.hpp"
#include "common/identity/sha256.hpp"
#include "tests/unit/topology/plan/deployment_from_files.hpp"
#include "topology/deploy/hosts/host_refusals.hpp"
#include "topology/deploy/hosts/tier_changes.hpp"
#include "topology/model/parse.hpp"
#include "topology/plan/host_folders.hpp"
#include "topology/rules/rules.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

Result<Topology> two_clusters_with_store(const std::string& first, const std::string& second) {
    return parse_topology(
        R"(version: 1
name: t
domains: [{name: hub}, {name: apps}]
stores:
  - {name: cold, url: 's3://b/years/', endpoint: 'https://s3.test', credentials: s3.txt, key: cold.key}
pairs: [{name: orders, clusters: [a, b], topics: ['orders*'], clients: {domain: apps, ports: [9095, 9096]}}]
clusters:
  - {name: a, domain: hub, )" +
            first + "}\n  - {name: b, domain: hub, " + second + "}\n",
        "t.yaml"
    );
}

TEST(TierRender, OnlyBrokersGetTheStoreAndItsSecrets) {
    const auto topology =
        two_clusters_with_store("tier: cold, hosts: [a1, a2, a3]", "tier: cold, hosts: [b1]");
    ASSERT_TRUE(topology) << topology.error().detail();
    const auto folders = host_folders(*topology);
    ASSERT_TRUE(folders) << folders.error().detail();
    int brokers = 0;
    for (const HostFolder& folder : *folders) {
        const bool is_broker = !folder.name.contains("mirror");
        for (const CopiedFile& secret :
             {CopiedFile{{"cold.key"}, "pki/hub/store-cold.key", true},
              CopiedFile{{"s3.txt"}, "pki/hub/store-cold.credentials", true}})
            EXPECT_EQ(std::ranges::count(folder.keys, secret), is_broker ? 1 : 0) << folder.name;
        if (!is_broker) continue;
        ++brokers;
        const auto config = broker::parse_broker_config(folder.configuration.content, folder.name);
        ASSERT_TRUE(config) << config.error().detail();
        const config::StoreAccess& store = config->tier.store;
        EXPECT_EQ(store.url, "s3://b/years/tier");
        EXPECT_EQ(store.endpoint, "https://s3.test");
        EXPECT_THAT(store.key_file, ::testing::EndsWith("pki/hub/store-cold.key"));
        EXPECT_THAT(store.credentials_file, ::testing::EndsWith("pki/hub/store-cold.credentials"));
    }
    EXPECT_EQ(brokers, 4);
}

// The broker of a cluster with this tier. A store whose name begins with "keyed" has these keys.
PlannedProcess broker_with_tier(const std::string& tier, const std::string& keys = "old\n") {
    const std::string text = concat(
        "version: 1\nname: t\ndomains: [{name: hub}]\n",
        "stores: [{name: ",
        tier.empty() ? "cold" : tier,
        ", url: ",
        tier == "other" ? "/other" : "/cold",
        tier.starts_with("keyed") ? ", key: cold.key" : "",
        "}]\n",
        "clusters: [{name: a, domain: hub, hosts: [a1]",
        tier.empty() ? "" : ", tier: " + tier,
        "}]\n"
    );
    PlannedProcess broker =
        testing::processes_without_keys(parse_topology(text, "t.yaml").value()).front();
    if (const std::string path = broker.rendered.value("sealane.tier.key.file"); !path.empty())
        broker.want({broker.wanted.front(), {path, keys, true, true}});
    return broker;
}

// The host reports only the files that the plan asks for.
PlannedProcess changed_broker(const PlannedProcess& running, PlannedProcess wanted) {
    const WantedFile& file = running.wanted.front();
    ServiceState state{
        .active = true, .files = {{file.path, {identity::sha256_hex(file.content), file.content}}}
    };
    wanted.see(state);
    std::vector<std::string> asked = files_to_compare(wanted);
    state.files[asked.front()] = {"", "node.id=1\n"};
    for (const WantedFile& one : wanted.wanted) asked.push_back(one.path);
    for (const WantedFile& one : running.wanted)
        if (one.is_key && std::ranges::count(asked, one.path) > 0)
            state.files[one.path] = {identity::sha256_hex(one.content), ""};
    wanted.see(state);
    return wanted;
}

TEST(TierRender, ATierInUseIsNeitherMovedNorRemoved) {
    using ::testing::HasSubstr;
    const auto refusal = [](const std::string& before,
                            const std::string& after,
                            const Result<std::set<std::string>>& tiered =
                                std::set<std::string>{"logs"}) {
        return tier_refusal(
            changed_broker(broker_with_tier(before), broker_with_tier(after)), tiered
        );
    };
    EXPECT_THAT(refusal("cold", "other"), HasSubstr("old records of logs in the tier /cold/tier"));
    EXPECT_THAT(refusal("cold", "other"), HasSubstr("from /other/tier"));
    EXPECT_THAT(refusal("cold", "other"), HasSubstr("--tier-moved=a"));
    EXPECT_THAT(refusal("cold", ""), HasSubstr("without a tier"));
    EXPECT_THAT(refusal("cold", "keyed"), HasSubstr("with a key"));
    EXPECT_THAT(refusal("keyed", "cold"), HasSubstr("without their key"));
    EXPECT_THAT(
        refusal("cold", "other", fail(ErrorCode::kBrokerNotAvailable, "it is stopped")),
        HasSubstr("cannot be asked (it is stopped)")
    );
    EXPECT_EQ(refusal("keyed", "keyed2"), "");
    EXPECT_EQ(refusal("cold", "renamed"), "");
    EXPECT_EQ(refusal("cold", "cold"), "");
    EXPECT_EQ(refusal("", "other"), "");
    EXPECT_EQ(refusal("cold", "other", std::set<std::string>{}), "");
}

TEST(TierRender, ANewKeyRestartsTheBrokerAndMustKeepTheOldOnes) {
    const std::set<std::string> tiered{"logs"};
    const auto with_keys = [](const std::string& keys, const std::string& store = "keyed") {
        return changed_broker(broker_with_tier("keyed"), broker_with_tier(store, keys));
    };
    for (const char* const store : {"keyed", "keyed2"})
        EXPECT_THAT(
            tier_refusal(with_keys("new\n", store), tiered),
            ::testing::HasSubstr("lacks earlier lines")
        );
    for (const char* const keys : {"old\n", "new\nold\n", "old\nnew"})
        EXPECT_EQ(tier_refusal(with_keys(keys), tiered), "") << keys;
    EXPECT_EQ(with_keys("old\n").action(), ServiceAction::kNone);
    EXPECT_EQ(with_keys("new\nold\n").action(), ServiceAction::kRestart);
}

TEST(TierRender, TheKeyOfARenamedStoreIsNotReadFromItsHost) {
    const std::string script = look_script("sealane-broker", {}, {"pki/hub/store-cold.key"});
    EXPECT_THAT(script, ::testing::ContainsRegex("\\(key '?pki/hub/store-cold.key"));
}

TEST(TierRender, APairWithATierAtOneSideIsRefused) {
    const auto topology = two_clusters_with_store("tier: cold, hosts: [a1]", "hosts: [b1]");
    ASSERT_TRUE(topology) << topology.error().detail();
    std::string findings;
    for (const auto& finding : judge(*topology)) findings += to_string(finding, "t.yaml");
    EXPECT_THAT(
        findings, ::testing::HasSubstr("error[T082]: pair orders: a has a tier and b has none")
    );
}

TEST(TierRender, TheLifetimesOfObjectsAreOptions) {
    const auto topology = two_clusters_with_store(
        "tier: cold, hosts: [a1], options: {sealane.tier.delete.delay.ms: 60000}",
        "tier: cold, hosts: [b1]"
    );
    ASSERT_TRUE(topology) << topology.error().detail();
    const std::string file = testing::processes_without_keys(*topology).at(0).wanted.at(0).content;
    EXPECT_EQ(broker::parse_broker_config(file, "a")->tier.unnamed_lifetime, 1min);
}

TEST(TierRender, ApacheKafkaAndContradictingOptionsAreRefused) {
    for (const auto& [cluster, problem] :
         {std::pair{"kind: kafka, bootstrap: ['k:9092'], tier: cold", "configures its own storage"},
          std::pair{"tier: cold, hosts: [a1], options: {sealane.tier.url: /x}", "is derived from"}
         }) {
        const auto topology = two_clusters_with_store(cluster, "hosts: [b1]");
        ASSERT_FALSE(topology);
        EXPECT_THAT(topology.error().detail(), ::testing::HasSubstr(problem));
    }
}

}  // namespace
}  // namespace sealane::topology
