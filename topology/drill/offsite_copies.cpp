#include "topology/drill/offsite_copies.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using Verdict = ReadinessCheck::Verdict;

// A host often knows itself by the first label of its name.
bool is_same_host(const std::string& one, const std::string& other) {
    return !is_loopback(one) &&
           (one == other || one.starts_with(other + ".") || other.starts_with(one + "."));
}

bool runs_on(const Cluster& cluster, const std::string& host) {
    return std::ranges::any_of(cluster.brokers, [&host](const Broker& broker) {
        if (broker.host && is_same_host(broker.host->value, host)) return true;
        return std::ranges::any_of(broker.listeners, [&host](const Listener& listener) {
            const auto& address = listener.advertised ? listener.advertised : listener.address;
            return address && is_same_host(address->host, host);
        });
    });
}

enum class Site : std::uint8_t { kPrimary, kElsewhere, kUnknown };

Site site_of(const Topology& topology, const Link& link, const std::string& host) {
    const std::string& primary_site = topology.find_cluster(link.from.value)->datacenter.value;
    bool at_primary = false;
    bool elsewhere = false;
    for (const Cluster& cluster : topology.clusters) {
        if (!runs_on(cluster, host)) continue;
        const bool are_placed = !primary_site.empty() && !cluster.datacenter.value.empty();
        if (cluster.name == link.from.value || (are_placed && cluster.datacenter == primary_site))
            at_primary = true;
        else if (are_placed || cluster.name == link.to.value)
            elsewhere = true;
    }
    if (at_primary) return Site::kPrimary;
    return elsewhere ? Site::kElsewhere : Site::kUnknown;
}

}  // namespace

std::vector<ReadinessCheck> judge_offsite_copies(
    const Topology& topology, const Link& link, const RehearsalHost& host
) {
    if (host.deployment == DeploymentKind::kDemo) return {};
    const std::string& primary = link.from.value;
    const std::string& standby = link.to.value;
    const std::string domain(topology.domain_of(standby));
    const std::string files = "the topology file and the operator's keys";
    const std::string copy = "keep a copy on a host of " + standby + ", and rehearse there";
    std::vector<ReadinessCheck> checks;
    const auto add = [&checks](Verdict verdict, std::string what, std::string mend) {
        checks.push_back({"off site", verdict, std::move(what), std::move(mend)});
    };
    switch (site_of(topology, link, host.name)) {
        case Site::kPrimary:
            add(Verdict::kWarning,
                files + " on " + host.name + " would be lost with " + primary,
                copy);
            break;
        case Site::kElsewhere:
            add(Verdict::kOk,
                host.name + " is outside the site of " + primary + " and has " + files,
                "");
            break;
        case Site::kUnknown:
            add(Verdict::kUnknown,
                "cannot tell whether " + files + " exist outside this host and the site of " +
                    primary,
                copy);
            break;
    }
    for (const std::string& lacking : host.lacking_ca_keys)
        add(Verdict::kUnknown,
            "the CA key of domain " + lacking + " is not here; renewing certificates needs it",
            "see that it is stored outside the site of " + primary);
    for (const MirrorProcess* mirror : topology.mirrors_of(domain))
        if (mirror->host && site_of(topology, link, mirror->host->value) == Site::kPrimary)
            add(Verdict::kWarning,
                "the mirror of domain " + domain + " runs on " + mirror->host->value +
                    " and would be lost with " + primary,
                "run it in the site of " + standby);
    return checks;
}

}  // namespace sealane::topology
