#include "topology/cli/start/demo_advice.hpp"

#include "topology/base/suggested_command.hpp"
#include "topology/cli/recovery/drill_plan.hpp"
#include "topology/model/reverse_link.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace sealane::topology {
namespace {

std::string demo_step(std::string_view command, std::string_view purpose) {
    return fmt::format("  sealane {:<27}  {}\n", command, purpose);
}

bool can_drill_demo(const Topology& topology) {
    return std::ranges::any_of(topology.links, [](const Link& link) {
        return link.kind == LinkKind::kReplica && link.topics.selects(probe_prefix(link) + "1");
    });
}

std::string tour_steps() {
    return demo_step("topic list", "the logs that seoul and busan have sent to the pair") +
           demo_step("topic create orders", "a topic of your own, which tokyo also gets");
}

std::string steps_in_topology(const Topology& topology) {
    std::string text = demo_step("demo status", "processes and links");
    if (topology.clusters.empty()) return text;
    const Cluster& cluster = topology.links.empty()
                                 ? topology.clusters.front()
                                 : *topology.find_cluster(topology.links.front().to.value);
    const std::string& name = cluster.name.value;
    text += demo_step("topic list --cluster=" + name, "the topics of one cluster");
    if (cluster.brokers.size() > 2)
        text += demo_step(
            fmt::format("demo kill {}-{}", name, cluster.brokers.back().id),
            "the cluster keeps serving without this broker"
        );
    if (!topology.backups.empty())
        text += demo_step("backup list " + topology.backups.front().to.value, "the restore points");
    return text + "  sealane topology graph --format=svg --to=demo.svg\n";
}

}  // namespace

std::string failback_steps(const Topology& topology, const std::vector<LinkStatus>& links) {
    std::string text;
    for (const LinkStatus& status : links) {
        const Link* link = topology.find_link(status.link);
        const Link* reverse = reverse_link(topology, *link);
        // The topology names a link before its reverse link.
        if (!status.writes_at_target() || reverse == nullptr || reverse < link) continue;
        if (!link->pair.empty()) {
            text +=
                "\n" + status.to + " is the primary of pair " + link->pair + ". To fail back:\n";
            text += "  " + SuggestedCommand{"pair failback", {link->pair}}.text() + "\n";
            continue;
        }
        text += "\n" + status.to + " is the primary. To fail back to " + status.from + ":\n";
        text += "  " + link_command("failback", status.link) + "\n  " +
                SuggestedCommand{"link verify"}.text() + "\n";
    }
    return text;
}

std::string demo_next_steps(const DemoRun& run, const std::string& console) {
    const Topology& topology = run.topology;
    std::string text = "\nNext\n";
    if (!console.empty()) text += "  " + console + "\n      the web console\n";
    text += demo_step("status", "whether writes work and are protected");
    text += is_tour(run.home) ? tour_steps() : steps_in_topology(topology);
    if (can_drill_demo(topology))
        text += demo_step("drill run", "kill a primary and measure the failover");
    text += demo_step("demo env", "addresses and certificates for kcat and other clients");
    text += demo_step("demo down --purge", "stop and remove everything");
    if (!has_plain_listeners(topology)) return text;
    return text +
           "\nEvery user of this machine can read and write every domain through the plain "
           "listeners.\n"
           "Without them: sealane demo down --purge, then sealane demo up --tls-only\n";
}

}  // namespace sealane::topology
