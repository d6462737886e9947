#include "mirror/mirrormaker/mirrormaker_file.hpp"

#include "common/base/text.hpp"
#include "mirror/link/link_graph.hpp"
#include "mirror/mirrormaker/client_access.hpp"
#include "mirror/mirrormaker/flow_link.hpp"
#include "mirror/mirrormaker/known_keys.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace mirrormaker {
namespace {

constexpr std::string_view kDefaultDataDir = "/var/lib/sealane/mirror";
constexpr std::string_view kDefaultAdminAddress = "127.0.0.1:0";
constexpr std::size_t kLongestSocketPath = 107;

enum class FileFormat : std::uint8_t { kDedicated, kConnectors, kStrimzi };

bool is_strimzi_resource(const config::Node& node) {
    const config::Node* const kind = node.find("kind");
    return kind != nullptr && kind->scalar == "KafkaMirrorMaker2";
}

// Without a resource's name, kubectl get prints a List.
const config::Node* without_strimzi_list(const config::Node& root, config::Problems& problems) {
    const config::Node* const list = root.find("items");
    if (list == nullptr) return &root;
    const auto found = std::ranges::find_if(list->items, is_strimzi_resource);
    if (found == list->items.end()) return &root;
    if (list->items.size() > 1)
        problems.add(
            list->mark,
            "items",
            concat("the List has ", list->items.size(), " resources, and a mirror runs one"),
            "save one with: kubectl get kafkamirrormaker2 NAME -o yaml"
        );
    return &*found;
}

FileFormat format_of_file(const config::Node& root) {
    if (is_strimzi_resource(root)) return FileFormat::kStrimzi;
    const bool has_connectors = root.find("clusters") == nullptr && is_mirrormaker_document(root);
    return has_connectors ? FileFormat::kConnectors : FileFormat::kDedicated;
}

// Flows may reach one cluster as different clients. Each client gets an entry of its own.
std::string add_cluster_access(MirrorConfig& config, ClusterAccess access) {
    const std::string name = access.name;
    for (int count = 2;; ++count) {
        const auto found = std::ranges::find(config.clusters, access.name, &ClusterAccess::name);
        if (found == config.clusters.end())
            return config.clusters.emplace_back(std::move(access)).name;
        if (*found == access) return access.name;
        access.name = concat(name, "-", count);
    }
}

void add_flow(MirrorConfig& config, const Flow& flow, SettingStore& store) {
    if (std::ranges::find(config.halves, flow.link, &HalfConfig::link) != config.halves.end())
        store.refuse(
            *flow.origin, "the file has two flows named " + flow.link, "merge or rename them"
        );
    HalfConfig target = link_of_flow(flow, store);
    target.socket.unix_path = concat(config.data_dir, "/", flow.link, ".sock");
    if (flow.link.contains('/') || target.socket.unix_path.size() > kLongestSocketPath)
        target.socket.unix_path = concat(config.data_dir, "/", config.halves.size() / 2, ".sock");
    const ClusterAccess access = access_to_source(flow, store);
    const bool may_have_acls = access.tls || access.sasl;
    if (may_have_acls && flow.connector.peek("sync.topic.acls.enabled") == nullptr)
        store.imply(flow.origin->key, "", flow.origin->mark).note =
            "unlike MirrorMaker, the mirror replicates ACLs only with sync.topic.acls.enabled=true";
    HalfConfig source = target;
    source.role = HalfRole::kConsumer;
    source.cluster = add_cluster_access(config, access);
    source.renames.clear();
    source.topic_policy = {};
    target.cluster = add_cluster_access(config, access_to_target(flow, store));
    config.halves.push_back(std::move(source));
    config.halves.push_back(std::move(target));
}

// Sealane brokers end a loop themselves if they know the mirror, which they do only by certificate
// or without authentication. An mm2.properties that relies on this is valid. Whether it does shows
// only at the target, so there the link stops each topic that would loop.
void check_loops(
    const MirrorConfig& config,
    const std::vector<Flow>& flows,
    FileFormat format,
    SettingStore& store
) {
    const auto loop = LinkGraph(config).find_loop();
    if (!loop) return;
    Setting& origin = *std::ranges::find(flows, loop->links.back(), &Flow::link)->origin;
    const std::string fix =
        "exclude the topic from one of these flows, or give each source its own prefix";
    const bool has_password = std::ranges::any_of(config.halves, [&](const HalfConfig& half) {
        return half.role == HalfRole::kProducer &&
               std::ranges::find(loop->links, half.link) != loop->links.end() &&
               std::ranges::find(config.clusters, half.cluster, &ClusterAccess::name)->sasl;
    });
    if (loop->renames || has_password || format != FileFormat::kDedicated) {
        store.refuse(origin, loop->to_string(), fix);
        return;
    }
    store.imply(origin.key, "", origin.mark).note =
        loop->to_string() + ", so the mirror refuses to write such topics to Apache Kafka; " + fix;
}

std::vector<std::string> notes_on_settings(SettingStore& store) {
    std::vector<std::pair<int, std::string>> lines;
    for (const Setting& setting : store.all()) {
        if (setting.is_used && setting.note.empty()) continue;
        const std::string note = setting.note.empty() ? why_ignored(setting.name) : setting.note;
        lines.emplace_back(setting.mark.line, concat(setting.key, ": ", note));
    }
    std::ranges::sort(lines);
    std::vector<std::string> notes;
    for (const auto& [line, text] : lines)
        notes.push_back(concat(store.problems().file(), ":", line, ": ", text));
    return notes;
}

MirrorConfig config_of_flows(const Flows& found, FileFormat format, SettingStore& store) {
    MirrorConfig config;
    config.domain = "mirrormaker";
    config.data_dir = found.own.text("sealane.data.dir", kDefaultDataDir);
    const auto admin =
        runtime::Endpoint::parse(found.own.text("sealane.admin.address", kDefaultAdminAddress));
    if (admin) config.admin_address = *admin;
    if (!admin) store.refuse(*found.own.use("sealane.admin.address"), "expected host:port");
    for (Flow flow : found.flows) {
        if (Setting* choice = found.own.peek("sealane.on.existing.records");
            choice != nullptr && format == FileFormat::kStrimzi)
            flow.connector.set_if_absent("sealane.on.existing.records", *choice);
        add_flow(config, flow, store);
    }
    if (!store.problems().empty()) return config;
    check_loops(config, found.flows, format, store);
    config.notes = notes_on_settings(store);
    return config;
}

}  // namespace
}  // namespace mirrormaker

bool is_mirrormaker_document(const config::Node& root) {
    if (root.find("domain") != nullptr || root.find("halves") != nullptr) return false;
    return !root.items.empty() ||
           std::ranges::any_of(root.entries, [](const config::NodeEntry& entry) {
               return entry.key == "apiVersion" || entry.key == "kind" || entry.key == "config" ||
                      entry.key == "connector.class" || entry.value.find("info") != nullptr;
           });
}

MirrorConfig read_mirrormaker(
    const config::Node& root, const config::ProviderSources& sources, config::Problems& problems
) {
    using namespace mirrormaker;
    SettingStore store(problems);
    const config::Node& resource = *without_strimzi_list(root, problems);
    const FileFormat format = format_of_file(resource);
    const Flows found = format == FileFormat::kStrimzi ? flows_of_strimzi(resource, sources, store)
                        : format == FileFormat::kConnectors
                            ? flows_of_connectors(root, sources, store)
                            : flows_of_properties(root, sources, store);
    // Whatever else is wrong with an incomplete flow or an unresolved value follows from that.
    if (!problems.empty()) return {};
    return config_of_flows(found, format, store);
}

}  // namespace sealane::mirror
