#include "tests/simulation/scenario/topology_servers.hpp"

#include "broker/app/config_file.hpp"
#include "common/base/assert.hpp"
#include "mirror/app/config_file.hpp"
#include "tests/simulation/scenario/programs.hpp"
#include "tests/simulation/scenario/simulated_tier.hpp"
#include "topology/model/identity_files.hpp"
#include "topology/plan/render.hpp"

namespace sealane::simulation {

mirror::MirrorConfig rendered_mirror(
    const topology::Topology& topology, const std::string& domain, std::size_t index
) {
    const auto text = topology::render_mirror(topology, domain, {}, index);
    SEALANE_ASSERT(text);
    auto config = mirror::parse_config(*text, domain);
    SEALANE_ASSERT(config);
    if (topology.find_mirror(domain) == nullptr) config->admin_address.reset();
    return *std::move(config);
}

std::vector<ServerPlan> rendered_servers(const topology::Topology& topology, bool has_tier) {
    std::vector<ServerPlan> servers;
    for (const topology::Cluster& cluster : topology.clusters) {
        const std::shared_ptr<Disk> volume = has_tier ? make_tier_volume() : nullptr;
        for (const topology::Broker& node : cluster.brokers) {
            const auto text = topology::render_broker(topology, cluster.name.value, node.id);
            SEALANE_ASSERT(text);
            auto config = broker::parse_broker_config(*text, cluster.name.value + ".yaml");
            SEALANE_ASSERT(config);
            if (has_tier) configure_tier(*config);
            SimProcess::Factory program = broker_program(*config);
            if (has_tier) program = with_tier_volume(std::move(program), volume);
            servers.push_back({node.listeners.front().address->host, std::move(program)});
        }
    }
    std::map<std::string, std::size_t> counted;
    for (const topology::MirrorProcess& process : topology.mirrors) {
        const std::string& domain = process.domain.value;
        const std::size_t index = counted[domain]++;
        servers.push_back(
            {process.host->value, mirror_program(rendered_mirror(topology, domain, index))}
        );
    }
    return servers;
}

client::ClientOptions client_of(const topology::Topology& topology, const std::string& cluster) {
    const topology::Cluster& found = *topology.find_cluster(cluster);
    client::ClientOptions options;
    for (const std::string& host : broker_hosts(found))
        options.bootstrap.push_back(broker_at(host));
    options.connect_timeout = 1s;
    options.request_timeout = 3s;
    if (found.has_tls_listener()) {
        const auto files = topology::operator_identity(*topology.find_domain(found.domain.value));
        options.tls = {found.domain.value, files.ca, files.certificate, files.key};
    }
    return options;
}

std::vector<std::string> broker_hosts(const topology::Cluster& cluster) {
    std::vector<std::string> hosts;
    for (const topology::Broker& node : cluster.brokers)
        hosts.push_back(node.listeners.front().address->host);
    return hosts;
}

}  // namespace sealane::simulation
