#include "topology/cli/topology_source.hpp"

namespace sealane::topology {

DemoHome demo_home(const Invocation& invocation) {
    return DemoHome::at(invocation.text("home"));
}

Result<std::string> topology_file(const Invocation& invocation) {
    if (invocation.has("topology")) return invocation.text("topology");
    const DemoHome home = demo_home(invocation);
    if (home.exists()) return home.topology_file();
    return fail(
        ErrorCode::kBadConfig,
        "which topology? name one with --topology=FILE, or start the demo: sealane demo up"
    );
}

ClusterPool open_pool(const CommandContext& context, const Topology& topology) {
    return {context.world, topology, mirror_addresses(topology, demo_home(context.invocation))};
}

}  // namespace sealane::topology
