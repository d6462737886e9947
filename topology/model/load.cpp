#include "topology/model/load.hpp"

#include "common/config/yaml.hpp"
#include "topology/model/parse.hpp"

#include <filesystem>

namespace sealane::topology {

Result<Topology> load_topology(const std::string& file) {
    SEALANE_TRY(const std::string text, read_text_file(file, config::kYamlBytesMax));
    SEALANE_TRY(Topology topology, parse_topology(text, file));
    const std::filesystem::path base = std::filesystem::absolute(file).parent_path();
    const auto resolve = [&base](Text& path) {
        path.value = (base / path.value).lexically_normal().string();
    };
    for (Domain& domain : topology.domains) {
        resolve(domain.secrets);
        if (domain.ca) resolve(*domain.ca);
    }
    for (Cluster& cluster : topology.clusters)
        if (cluster.sasl) resolve(cluster.sasl->secret_file);
    return topology;
}

}  // namespace sealane::topology
