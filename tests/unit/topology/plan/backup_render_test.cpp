// From a backup link in the topology file to the files of mirrors on hosts and in pods.

#include "mirror/app/config_file.hpp"
#include "topology/model/graph.hpp"
#include "topology/model/parse.hpp"
#include "topology/plan/chart_values.hpp"
#include "topology/rules/rules.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

// east runs on Kubernetes with two mirrors, and west on hosts.
Result<Topology> pair_with_backup(const std::string& link) {
    return parse_topology(
        R"(version: 1
name: t
domains: [{name: east}, {name: west}, {name: shop}]
datacenters: [{name: pods, kubernetes: {namespace: kafka}}, {name: hosts}]
clusters:
  - {name: e, domain: east, datacenter: pods, brokers: [{id: 1}]}
  - name: w
    domain: west
    datacenter: hosts
    brokers: [{id: 1, listeners: [{name: tls, address: '0.0.0.0:9093', advertised: 'w1:9093'}]}]
crossings:
  - {from: east, to: west, topics: ['orders*'], why: standby}
  - {from: west, to: east, topics: ['orders*'], why: failback}
pairs:
  - {name: orders, clusters: [e, w], topics: ['orders*'], clients: {domain: shop, ports: [9095, 9096]}}
mirrors: [{domain: east}, {domain: east}, {domain: west, host: m.west, address: '0.0.0.0:9790'}]
stores:
  - {name: vault, url: 's3://b/shop', endpoint: 'https://s3.test', credentials: s3.txt, key: vault.key}
links:
  - {kind: backup, to: vault, )" +
            link + "}\n",
        "t.yaml"
    );
}

std::string findings_about_backups(const Topology& topology) {
    std::string text;
    for (const auto& finding : judge(topology))
        if (const std::string line = to_string(finding, "t.yaml"); line.contains("vault"))
            text += line + "\n";
    return text;
}

TEST(BackupRender, BothMirrorsOfAPairWriteToTheirOwnPartOfTheStore) {
    const auto topology = pair_with_backup("from: orders, topics: ['*']");
    ASSERT_TRUE(topology) << topology.error().detail();
    EXPECT_EQ(findings_about_backups(*topology), "");
    EXPECT_THAT(draw_ascii(*topology), testing::HasSubstr("w ---backup----> vault.w   orders*"));
    const auto folders = host_folders(*topology);
    ASSERT_TRUE(folders) << folders.error().detail();
    std::vector<mirror::BackupConfig> links;
    for (const HostFolder& folder : *folders) {
        if (!folder.name.contains("mirror")) continue;
        const auto config = mirror::parse_config(folder.configuration.content, folder.name);
        ASSERT_TRUE(config) << config.error().detail();
        for (const mirror::BackupConfig& link : config->backups) {
            links.push_back(link);
            for (const CopiedFile& wanted :
                 {CopiedFile{{"vault.key"}, link.store.key_file, true},
                  CopiedFile{{"s3.txt"}, link.store.credentials_file, true}})
                EXPECT_TRUE(std::ranges::count(folder.keys, wanted) == 1) << wanted.to;
        }
    }
    ASSERT_EQ(links.size(), 2U);
    EXPECT_EQ(links[0].store.url, "s3://b/shop/cluster-1");
    EXPECT_EQ(links[1].store.url, "s3://b/shop/cluster-2");
    EXPECT_TRUE(links[0].is_first_of_pair && !links[1].is_first_of_pair);
    EXPECT_THAT(links[1].pair_links, testing::ElementsAre("e->w", "w->e"));
    EXPECT_THAT(links[1].topics_include, testing::ElementsAre("orders*"));
    EXPECT_FALSE(links[1].acls);

    const auto releases = chart_releases(*topology, *folders);
    const auto release = std::ranges::find(releases, "mirror-east", &ChartRelease::name);
    ASSERT_TRUE(release != releases.end());
    EXPECT_THAT(release->values, testing::HasSubstr("s3://b/shop/cluster-1"));
    const std::vector<CopiedFile>& mounted = release->secrets.at(0).files;
    EXPECT_EQ(
        std::ranges::count(mounted, std::vector<std::string>{"vault.key"}, &CopiedFile::from), 1
    );
}

TEST(BackupRender, AMirrorWithOnlyABackupLinkRunsOnKubernetesToo) {
    const std::string head = R"(version: 1
name: t
domains: [{name: east}]
datacenters: [{name: pods, kubernetes: {namespace: kafka}}]
clusters: [{name: e, domain: east, datacenter: pods, brokers: [{id: 1}]}]
links: [{kind: backup, from: e, to: vault, topics: ['*']}]
)";
    const Topology topology =
        parse_topology(
            head +
                "stores: [{name: vault, url: 's3://b/e', credentials: s3.txt, key: vault.key}]\n",
            "t.yaml"
        )
            .value();
    const auto releases = chart_releases(topology, host_folders(topology).value());
    const auto release = std::ranges::find(releases, "mirror-east", &ChartRelease::name);
    ASSERT_TRUE(release != releases.end());
    const std::vector<CopiedFile>& mounted = release->secrets.at(0).files;
    for (const std::string file : {"vault.key", "s3.txt"})
        EXPECT_EQ(std::ranges::count(mounted, std::vector{file}, &CopiedFile::from), 1) << file;
    EXPECT_THAT(
        findings_about_backups(parse_topology(head + "stores: [{name: vault}]\n", "t.yaml").value()
        ),
        testing::HasSubstr("its mirror runs in a pod")
    );
}

TEST(BackupRender, APairIsBackedUpAsAWholeAndWithoutOtherTopics) {
    const auto wider = pair_with_backup("from: orders, topics: [orders.eu, 'logs*']");
    ASSERT_FALSE(wider);
    EXPECT_THAT(
        wider.error().detail(), testing::HasSubstr("'logs*' selects topics outside the pair")
    );
    EXPECT_THAT(
        findings_about_backups(pair_with_backup("from: e, topics: ['*']").value()),
        testing::HasSubstr("for which w is the primary; back up the pair, with `from: orders`")
    );
    EXPECT_EQ(findings_about_backups(pair_with_backup("from: e, topics: ['logs*']").value()), "");
}

}  // namespace
}  // namespace sealane::topology
