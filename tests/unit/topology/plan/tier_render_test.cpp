// From a cluster's `tier` in the topology file to the files of its brokers.

#include "broker/app/config_file.hpp"
#include "common/identity/sha256.hpp"
#include "tests/unit/topology/plan/deployment_from_files.hpp"
#include "topology/deploy/hosts/host_refusals.hpp"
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

// The refusal for a broker that runs with the tier `before`, and has the meta.properties
// `identity`.
std::string refusal_of_tier_change(
    const std::string& before, const std::string& after, const std::string& identity
) {
    const auto broker_with = [](const std::string& tier) {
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
        return testing::processes_without_keys(parse_topology(text, "t.yaml").value()).front();
    };
    PlannedProcess broker = broker_with(after);
    const std::string running = broker_with(before).wanted.front().content;
    broker.see(
        {.active = true,
         .files =
             {{broker.wanted.front().path, {"", running}},
              {files_to_compare(broker).front(), {"", identity}}}}
    );
    const auto refusals = host_refusals({broker});
    return refusals.empty() ? "" : refusals.front();
}

TEST(TierRender, ATierInUseIsNeitherMovedNorRemoved) {
    using ::testing::HasSubstr;
    const std::string used = "# comment\nversion=3\njournal=false\n";
    EXPECT_THAT(refusal_of_tier_change("cold", "other", used), HasSubstr("from /other/tier"));
    EXPECT_THAT(refusal_of_tier_change("cold", "", used), HasSubstr("without a tier"));
    EXPECT_THAT(refusal_of_tier_change("cold", "keyed", used), HasSubstr("with a key"));
    EXPECT_THAT(refusal_of_tier_change("keyed", "cold", used), HasSubstr("without their key"));
    EXPECT_THAT(refusal_of_tier_change("keyed", "keyed2", used), HasSubstr("renamed store"));
    EXPECT_EQ(refusal_of_tier_change("cold", "renamed", used), "");
    EXPECT_EQ(refusal_of_tier_change("cold", "cold", used), "");
    EXPECT_EQ(refusal_of_tier_change("", "other", used), "");
    EXPECT_EQ(refusal_of_tier_change("cold", "other", "# comment\nversion=1\n"), "");
}

TEST(TierRender, ANewKeyRestartsTheBrokerAndMustKeepTheOldOnes) {
    const auto topology =
        two_clusters_with_store("tier: cold, hosts: [a1]", "tier: cold, hosts: [b1]");
    const auto broker_with = [&topology](const std::string& keys) {
        PlannedProcess broker = testing::processes_without_keys(*topology).front();
        const WantedFile file = broker.wanted.front();
        const std::string path =
            broker::parse_broker_config(file.content, "a")->tier.store.key_file;
        broker.want({file, {path, keys, true, true}});
        broker.see(
            {.active = true,
             .files =
                 {{file.path, {identity::sha256_hex(file.content), file.content}},
                  {path, {identity::sha256_hex("old\n"), ""}},
                  {files_to_compare(broker).front(), {"", "#\nversion=3\n"}}}}
        );
        return broker;
    };
    EXPECT_THAT(
        host_refusals({broker_with("new\n")}),
        ::testing::ElementsAre(::testing::HasSubstr("new key file lacks"))
    );
    for (const char* const keys : {"old\n", "new\nold\n", "old\nnew"})
        EXPECT_THAT(host_refusals({broker_with(keys)}), ::testing::IsEmpty()) << keys;
    EXPECT_EQ(broker_with("old\n").action(), ServiceAction::kNone);
    EXPECT_EQ(broker_with("new\nold\n").action(), ServiceAction::kRestart);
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
