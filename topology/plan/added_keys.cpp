#include "topology/plan/added_keys.hpp"

#include "common/base/text.hpp"
#include "common/config/yaml.hpp"
#include "topology/model/declared_settings.hpp"
#include "topology/model/schema_sharing.hpp"

namespace sealane::topology {
namespace {

std::string added_line(std::string_view key, std::string_view value) {
    return concat("    ", key, ": ", config::yaml_quote(value), "\n");
}

std::string added_source_lines(const Topology& topology, const Link& flow) {
    if (!shares_schemas(topology, flow)) return "";
    return (flow.or_to ? added_line("target.cluster", flow.to.value) : "") +
           "    share.schemas: true\n";
}

std::string added_target_lines(const config::TopicPolicy& policy) {
    std::string lines = policy.spread_as.empty() ? "" : added_line("spread.as", policy.spread_as);
    if (!policy.declared_partitions.empty()) lines += "    declared.partitions:\n";
    for (const auto& [topic, count] : policy.declared_partitions)
        lines += concat("      ", config::yaml_quote(topic), ": ", count, "\n");
    return lines;
}

}  // namespace

std::string added_keys_item(const Topology& topology, const Link& flow, config::LinkSide side) {
    const bool is_target = side == config::LinkSide::kTarget;
    const std::string lines = is_target ? added_target_lines(policy_at_target(topology, flow))
                                        : added_source_lines(topology, flow);
    if (lines.empty()) return "";
    return concat(
        "  - link: ",
        config::yaml_quote(flow.name.value),
        "\n",
        added_line("role", is_target ? "producer" : "consumer"),
        added_line("cluster", is_target ? flow.to.value : flow.from.value),
        lines
    );
}

}  // namespace sealane::topology
