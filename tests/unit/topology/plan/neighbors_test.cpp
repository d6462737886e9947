// A file meets the processes of a deployment that has another name.
#include "tests/unit/topology/plan/deployment_from_files.hpp"
#include "topology/deploy/hosts/host_refusals.hpp"

#include <gtest/gtest.h>

namespace sealane::topology::testing {
namespace {

Topology lake_deployment(
    const std::string& name, const std::string& cluster, const std::string& mirror_host = "shared"
) {
    const std::string text = concat(
        "version: 1\nname: ",
        name,
        "\ndomains: [{name: d}]\n",
        "clusters: [{name: lake, domain: d, hosts: [lake1]}, {name: ",
        cluster,
        ", domain: d, hosts: [",
        cluster,
        "1]}]\n",
        "links: [{from: ",
        cluster,
        ", to: lake, kind: aggregate, topics: [t]}]\n",
        "mirrors: [{domain: d, host: ",
        mirror_host,
        "}]"
    );
    return parse_topology(text, "t.yaml").value();
}

struct SharedMirrorHost {
    Topology writer;  // of the mirror's file
    bool has_heading = true;
    bool has_own_copy = false;  // which is later than that of production

    // The refusal for the mirror of `file`. The host has the copy of production.
    [[nodiscard]] std::string refusal_of(const Topology& file) const {
        const auto record_of = [](const Topology& one) {
            return applied_json(next_revision({}, one, processes_without_keys(one)));
        };
        const AppliedTopology places = places_of_file(file, processes_without_keys(file));
        PlannedProcess mirror = processes_without_keys(file).back();
        CopyCollector collector(places);
        const std::string& host = mirror.process.host;
        collector.add_of_host(host, host, has_own_copy ? record_of(file) : "");
        collector.add_of_neighbor(
            host, "production", !has_own_copy, record_of(lake_deployment("production", "shop"))
        );
        collector.choose_newest();
        std::string text = processes_without_keys(writer).back().wanted.front().content;
        if (!has_heading) text = reformatted_text(text);
        mirror.see({.active = true, .files = {{mirror.wanted.front().path, {"", text}}}});
        const auto refusals = host_refusals({mirror}, collector.copies);
        return refusals.empty() ? "" : refusals.front();
    }
};

TEST(Neighbors, KeepTheirProcessesAlsoFromAFileThatSharesACluster) {
    const std::string refusal = "belongs to the deployment production";
    SharedMirrorHost host{lake_deployment("production", "shop")};
    EXPECT_TRUE(host.refusal_of(lake_deployment("analytics", "lab", "alias")).contains(refusal));
    const Topology analytics = lake_deployment("analytics", "lab");
    EXPECT_TRUE(host.refusal_of(analytics).contains(refusal));
    // An earlier run has stored its revision, and has not reached the mirror.
    host.has_own_copy = true;
    EXPECT_TRUE(host.refusal_of(analytics).contains(refusal));
    host.has_own_copy = host.has_heading = false;
    EXPECT_TRUE(host.refusal_of(analytics).contains(refusal));
}

TEST(Neighbors, DoNotStopARenamedDeploymentOrItsLaterEdits) {
    for (const bool has_heading : {true, false}) {
        const Topology renamed = lake_deployment("renamed", "shop");
        const SharedMirrorHost before{lake_deployment("production", "shop"), has_heading};
        EXPECT_EQ(before.refusal_of(renamed), "");
        const SharedMirrorHost after{renamed, has_heading, true};
        EXPECT_EQ(after.refusal_of(lake_deployment("renamed", "lab")), "");
    }
}

}  // namespace
}  // namespace sealane::topology::testing
