#pragma once
// A flow is what MirrorMaker runs for one source and one target. All three file formats are first
// reduced to flows, that is, to the configurations that Kafka Connect would be given.

#include "mirror/mirrormaker/settings.hpp"

namespace sealane::mirror::mirrormaker {

// More flows or clusters than these are refused before any of them is expanded.
inline constexpr std::size_t kMostFlows = 256;
inline constexpr std::size_t kMostClusters = 64;

struct Flow {
    std::string link;  // the link's name, under which the target stores its positions
    std::string source;
    std::string target;
    Setting* origin = nullptr;  // the line that enables the flow
    Settings connector = {};    // MirrorSourceConnector
    Settings checkpoints = {};  // MirrorCheckpointConnector; empty if there is none
    Settings worker = {};
    // Connectors that share a worker share its offsets topic, and only their names tell their
    // offsets apart for certain. Empty: the flow has a worker of its own, or the name is unknown.
    std::string connector_name = {};
    bool is_before_kafka_4 = false;  // the file names such a version
};

struct Flows {
    std::vector<Flow> flows;
    Settings own;  // holds the keys that begin with "sealane."
};

// mm2.properties, as connect-mirror-maker.sh reads it.
[[nodiscard]] Flows flows_of_properties(
    const config::Node& root, const config::ProviderSources& sources, SettingStore& store
);
// One connector or a list of them: the JSON of Connect's REST API, a connector's properties file,
// or Strimzi's KafkaConnector resource.
[[nodiscard]] Flows flows_of_connectors(
    const config::Node& root, const config::ProviderSources& sources, SettingStore& store
);
// Strimzi's KafkaMirrorMaker2 resource, in the layouts of v1beta2 and v1.
[[nodiscard]] Flows flows_of_strimzi(
    const config::Node& root, const config::ProviderSources& sources, SettingStore& store
);

// The annotations of a Kubernetes resource that begin with "sealane.".
[[nodiscard]] Settings own_annotations(const config::Node& resource, SettingStore& store);
// Refuses a connector that `state`, `initial_state` or `pause` keeps from running.
void refuse_unless_running(const config::Node& connector, SettingStore& store);

}  // namespace sealane::mirror::mirrormaker
