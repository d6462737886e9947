// mm2.properties. Each function follows the method of Kafka's MirrorMakerConfig that it names,
// because the order in which that class overlays keys decides which line takes effect.

#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "mirror/mirrormaker/client_access.hpp"
#include "mirror/mirrormaker/flow.hpp"
#include "mirror/mirrormaker/known_keys.hpp"

#include <algorithm>

namespace sealane::mirror::mirrormaker {
namespace {

bool is_key_of_a_client(std::string_view key) {
    return key.starts_with("consumer") || key.starts_with("producer") || key.starts_with("admin");
}

bool is_key_of_all_workers(std::string_view key) {
    return key.starts_with("offset.storage") || key.starts_with("key.converter") ||
           key.starts_with("value.converter") || key.starts_with("header.converter");
}

class PropertiesFlows {
 public:
    PropertiesFlows(const config::Node& root, SettingStore& store)
        : store_(store), file_(store.add_all(&root)) {}

    Flows read(const config::ProviderSources& sources) {
        Setting* const list = file_.use("clusters");
        Setting& origin = list != nullptr ? *list : store_.imply("clusters", "", {1, 1});
        for (std::string& name : words_of(origin.value, ',')) {
            if (std::ranges::find(clusters_, name) == clusters_.end())
                clusters_.push_back(std::move(name));
            if (clusters_.size() <= kMostClusters) continue;
            store_.refuse(origin, concat("a file may have at most ", kMostClusters, " clusters"));
            return {};
        }
        for (Setting& setting : store_.all()) strip_scope(setting);
        store_.resolve_references(sources, false);
        Flows found{{}, file_};
        for (const std::string& source : clusters_) {
            for (const std::string& target : clusters_) {
                if (source == target || !is_enabled(source + "->" + target)) continue;
                if (found.flows.size() == kMostFlows) {
                    store_.refuse(
                        origin, concat("a file may enable at most ", kMostFlows, " flows")
                    );
                    return {};
                }
                found.flows.push_back(flow_of(source, target));
            }
        }
        if (found.flows.empty())
            store_.refuse(
                origin, "no link is enabled", "name two clusters and write A->B.enabled=true"
            );
        return found;
    }

 private:
    // The longest name of a cluster that `key` begins with, followed by `then`; 0 if there is none.
    [[nodiscard]] std::size_t length_of_cluster(std::string_view key, std::string_view then) const {
        std::size_t longest = 0;
        for (const std::string& name : clusters_)
            if (key.starts_with(name) && key.substr(name.size()).starts_with(then))
                longest = std::max(longest, name.size() + then.size());
        return longest;
    }

    void strip_scope(Setting& setting) {
        std::string_view name = setting.key;
        name.remove_prefix(length_of_cluster(name, "->"));
        const std::size_t cluster = length_of_cluster(name, ".");
        if (setting.key.contains("->") && (cluster == 0 || name.size() == setting.key.size()))
            store_.refuse(setting, "it names a cluster that is not in clusters", "add it there");
        setting.name = name.substr(cluster);
    }

    bool is_enabled(const std::string& flow) {
        const std::string key = flow + ".enabled";
        if (file_.peek(key) != nullptr) {
            if (store_.boolean(file_, key, false)) return true;
            const Settings disabled = file_.under(flow + ".");
            for (const auto& [name, setting] : disabled.entries())
                if (!setting->is_used) setting->note = "ignored: " + flow + " is not enabled";
            return false;
        }
        // MirrorMaker starts a worker for every flow that emits heartbeats, and that worker's
        // connectors inherit the top-level key.
        const auto is_true = [this](const std::string& name, bool fallback) {
            const Setting* const setting = file_.peek(name);
            return setting == nullptr ? fallback : lower_case(setting->value) == "true";
        };
        const bool has_worker =
            is_true(flow + ".emit.heartbeats.enabled", is_true("emit.heartbeats.enabled", true));
        if (has_worker && is_true("enabled", false))
            store_.refuse(
                *file_.use("enabled"),
                "it makes MirrorMaker replicate " + flow + ", which the file does not enable",
                "set " + key + " to true or false, and likewise for the other flows"
            );
        return false;
    }

    // MirrorMakerConfig.clusterProps
    [[nodiscard]] Settings settings_of_cluster(const std::string& name) const {
        Settings cluster = file_.only(is_access_key);
        cluster.overlay(file_.under(name + "."));
        share_access_with_clients(cluster);
        return cluster;
    }

    // MirrorMakerConfig.connectorBaseConfig and workerConfig
    Flow flow_of(const std::string& source, const std::string& target) {
        const std::string link = source + "->" + target;
        Flow flow{link, source, target, file_.use(link + ".enabled")};
        flow.connector = file_.only(is_inherited_by_connectors);
        for (const auto& [side, name] : {std::pair{"source.", source}, {"target.", target}}) {
            const Settings cluster = settings_of_cluster(name);
            for (const auto& [key, setting] : cluster.entries())
                flow.connector.set(
                    concat(side, is_key_of_a_client(key) ? "" : "cluster.", key), *setting
                );
            flow.connector.set_if_absent(
                concat(side, "cluster.alias"),
                store_.imply(flow.origin->key, name, flow.origin->mark)
            );
        }
        flow.connector.overlay(file_.under(link + "."));
        flow.checkpoints = flow.connector;
        flow.worker = settings_of_cluster(target);
        flow.worker.overlay(file_.only(is_key_of_all_workers));
        flow.worker.set_if_absent(
            "offset.storage.topic",
            store_.imply(flow.origin->key, "mm2-offsets." + source + ".internal", flow.origin->mark)
        );
        return flow;
    }

    SettingStore& store_;
    Settings file_;
    std::vector<std::string> clusters_;
};

}  // namespace

Flows flows_of_properties(
    const config::Node& root, const config::ProviderSources& sources, SettingStore& store
) {
    return PropertiesFlows(root, store).read(sources);
}

}  // namespace sealane::mirror::mirrormaker
