// Connectors as Kafka Connect is given them. The worker's own configuration is not in such a file,
// so the worker is taken to run on the target cluster with the usual name for its offsets topic.

#include "common/base/text.hpp"
#include "mirror/mirrormaker/client_access.hpp"
#include "mirror/mirrormaker/flow.hpp"

#include <algorithm>

namespace sealane::mirror::mirrormaker {
namespace {

using config::Node;

const Node* find_path(const Node& node, std::string_view outer, std::string_view inner) {
    const Node* const found = node.find(outer);
    return found == nullptr ? nullptr : found->find(inner);
}

// The file holds one connector, a list, a Kubernetes List, or GET /connectors?expand=info.
std::vector<const Node*> connector_nodes(const Node& root) {
    std::vector<const Node*> nodes;
    const Node* const items = root.find("items");
    for (const Node& item : (items != nullptr ? *items : root).items) nodes.push_back(&item);
    for (const config::NodeEntry& entry : root.entries)
        if (const Node* info = entry.value.find("info")) nodes.push_back(info);
    if (nodes.empty()) nodes.push_back(&root);
    return nodes;
}

Settings settings_of_connector(const Node& node, SettingStore& store) {
    if (node.find("connector.class") != nullptr) return store.add_all(&node);
    const Node* const spec = node.find("spec");
    const Node& body = spec != nullptr ? *spec : node;
    refuse_unless_running(body, store);
    Settings settings = store.add_all(body.find("config"));
    settings.overlay(own_annotations(node, store));
    const Node* const name =
        spec != nullptr ? find_path(node, "metadata", "name") : node.find("name");
    if (name != nullptr)
        settings.set_if_absent("name", store.imply("name", name->scalar, name->mark));
    if (const Node* type = body.find("class"))
        settings.set("connector.class", store.imply("class", type->scalar, type->mark));
    settings.set_if_absent("connector.class", store.imply("connector.class", "", node.mark));
    return settings;
}

std::string source_alias_of(const Settings& connector) {
    return connector.text("source.cluster.alias", "source");
}
std::string target_alias_of(const Settings& connector) {
    return connector.text("target.cluster.alias", "target");
}

Flow flow_of_connector(const Settings& connector, SettingStore& store) {
    Flow flow{"", source_alias_of(connector), target_alias_of(connector)};
    if (flow.source.empty()) flow.source = "source";
    if (flow.target.empty()) flow.target = "target";
    // Several connectors may serve one pair of clusters. Connect, too, tells their offsets apart
    // by name.
    flow.link = connector.text("name", flow.source + "->" + flow.target);
    flow.connector_name = connector.text("name");
    flow.origin = connector.use("connector.class");
    flow.connector = connector;
    flow.worker = settings_of_client(connector, "target", "admin").only(is_access_key);
    share_access_with_clients(flow.worker);
    flow.worker.set(
        "offset.storage.topic", store.imply(flow.origin->key, "connect-offsets", flow.origin->mark)
    );
    return flow;
}

void attach_checkpoints(
    const Settings& checkpoints, std::vector<Flow>& flows, SettingStore& store
) {
    Setting& origin = *checkpoints.use("connector.class");
    bool is_attached = false;
    for (Flow& flow : flows) {
        if (source_alias_of(flow.connector) != source_alias_of(checkpoints) ||
            target_alias_of(flow.connector) != target_alias_of(checkpoints))
            continue;
        if (!flow.checkpoints.entries().empty())
            store.refuse(
                origin, flow.link + " has a checkpoint connector already", "merge their groups"
            );
        flow.checkpoints = checkpoints;
        is_attached = true;
    }
    if (!is_attached)
        store.refuse(
            origin,
            "the file has no MirrorSourceConnector with the same aliases",
            "put both connectors into one JSON list"
        );
}

}  // namespace

Settings own_annotations(const Node& resource, SettingStore& store) {
    Settings own;
    if (const Node* annotations = find_path(resource, "metadata", "annotations"))
        for (const config::NodeEntry& entry : annotations->entries)
            if (entry.key.starts_with("sealane."))
                own.set(entry.key, store.add(entry.key, entry.value.scalar, entry.key_mark));
    return own;
}

void refuse_unless_running(const Node& connector, SettingStore& store) {
    for (const config::NodeEntry& entry : connector.entries) {
        const std::string value = lower_case(entry.value.scalar);
        const bool is_state = entry.key == "state" || entry.key == "initial_state";
        if ((is_state && value != "running") || (entry.key == "pause" && value == "true"))
            store.problems().add(
                entry.key_mark,
                entry.key,
                "this connector is not running, but the mirror would start it",
                "remove this key or the connector"
            );
    }
}

Flows flows_of_connectors(
    const Node& root, const config::ProviderSources& sources, SettingStore& store
) {
    const std::vector<const Node*> nodes = connector_nodes(root);
    if (nodes.size() > kMostFlows) {
        store.problems().add(
            root.mark, {}, concat("a file may have at most ", kMostFlows, " connectors")
        );
        return {};
    }
    std::vector<Settings> connectors;
    for (const Node* node : nodes) connectors.push_back(settings_of_connector(*node, store));
    store.resolve_references(sources, true);
    Flows found;
    std::vector<const Settings*> checkpoints;
    for (const Settings& connector : connectors) {
        found.own.overlay(connector.under("sealane."), "sealane.");
        Setting& type = *connector.use("connector.class");
        const std::string_view name = simple_class_name(type.value);
        if (name == "MirrorHeartbeatConnector") {
            for (const auto& [key, setting] : connector.entries()) setting->is_used = true;
            type.note =
                "ignored: the mirror emits no heartbeats; /status and the metrics report lag";
        } else if (name == "MirrorSourceConnector") {
            if (store.boolean(connector, "enabled", true))
                found.flows.push_back(flow_of_connector(connector, store));
        } else if (name == "MirrorCheckpointConnector") {
            if (store.boolean(connector, "enabled", true)) checkpoints.push_back(&connector);
        } else {
            store.refuse(
                type,
                "'" + type.value + "' is not a connector of MirrorMaker 2",
                "the mirror replaces MirrorSourceConnector and MirrorCheckpointConnector"
            );
        }
    }
    for (const Settings* connector : checkpoints)
        attach_checkpoints(*connector, found.flows, store);
    if (found.flows.empty() && store.problems().empty())
        store.problems().add(root.mark, {}, "the file has no enabled MirrorSourceConnector");
    return found;
}

}  // namespace sealane::mirror::mirrormaker
