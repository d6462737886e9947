// Any text as a configuration: the readers of YAML and of properties, MirrorMaker's files, the
// topology reader, the rules and the pictures. They must neither crash nor hang nor grow beyond
// their bounds, and what was read without a problem must survive being drawn.

#include "common/config/jaas.hpp"
#include "common/config/properties.hpp"
#include "common/config/providers.hpp"
#include "common/config/yaml.hpp"
#include "mirror/app/config_file.hpp"
#include "mirror/mirrormaker/java_patterns.hpp"
#include "topology/model/file_values.hpp"
#include "topology/model/graph.hpp"
#include "topology/model/parse.hpp"
#include "topology/rules/rules.hpp"

#include <cstdint>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
    using namespace sealane;
    constexpr std::size_t kLinksMax = 6;  // the rules compare links by pairs
    const std::string_view text(reinterpret_cast<const char*>(bytes), size);
    config::Problems problems("fuzz");
    (void)config::parse_yaml(text, problems);
    (void)problems.to_string();
    config::Node properties = config::parse_properties(text, problems);
    config::resolve_providers(properties, {}, problems);
    (void)config::jaas_options(text);
    (void)config::jaas_section(text, "KafkaServer");
    (void)mirror::parse_config(text, "fuzz.properties");
    (void)mirror::parse_config(text, "fuzz.yaml");
    (void)mirror::mirrormaker::patterns_of_java_list(text);

    config::Problems found("fuzz");
    const topology::Topology topology = topology::parse_topology(text, found);
    (void)found.to_string();
    if (found.empty()) (void)topology::file_values(text);
    if (topology.links.size() > kLinksMax) return 0;
    (void)topology::judge(topology);
    (void)topology::draw_ascii(topology);
    (void)topology::draw_mermaid(topology);
    (void)topology::draw_svg(topology);
    return 0;
}
