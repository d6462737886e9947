// Strimzi's KafkaMirrorMaker2 resource, as the connector and worker configurations that its
// operator generates. The key K of the Secret S is read from the file DIRECTORY/S/K, which is where
// a volume of that Secret puts it.

#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/config/scalar.hpp"
#include "mirror/mirrormaker/client_access.hpp"
#include "mirror/mirrormaker/flow.hpp"

#include <algorithm>

namespace sealane::mirror::mirrormaker {
namespace {

using config::Node;

constexpr std::string_view kDeploymentFields =
    "affinity clientRackInitImage externalConfiguration image jmxOptions jvmOptions livenessProbe "
    "logging metrics metricsConfig rack readinessProbe replicas resources template tolerations "
    "tracing";

class StrimziFlows {
 public:
    StrimziFlows(const Node& root, SettingStore& store) : root_(root), store_(store) {}

    Flows read(const config::ProviderSources& sources) {
        Flows found{{}, own_annotations(root_, store_)};
        const std::string& file = store_.problems().file();
        secrets_ = found.own.text(
            "sealane.secrets.dir", file.contains('/') ? file.substr(0, file.rfind('/')) : "."
        );
        const Node& spec = required(root_, "spec");
        check_fields(spec, "version connectCluster clusters target mirrors", kDeploymentFields);
        const Node& mirrors = required(spec, "mirrors");
        if (const Node* clusters = field(spec, "clusters"))
            for (const Node& cluster : clusters->items)
                clusters_[required(cluster, "alias").scalar] = settings_of_cluster(cluster);
        if (const Node* target = field(spec, "target")) {
            worker_alias_ = required(*target, "alias").scalar;
            clusters_[worker_alias_] = settings_of_cluster(*target);
        } else {
            worker_alias_ = required(spec, "connectCluster").scalar;
        }
        if (mirrors.items.size() > kMostFlows) {
            refuse(mirrors, "mirrors", concat("a file may have at most ", kMostFlows, " mirrors"));
            return {};
        }
        const Node* const version = field(spec, "version");
        for (const Node& mirror : mirrors.items) {
            auto flow = flow_of(mirror);
            if (!flow) continue;
            flow->is_before_kafka_4 = version != nullptr && (version->scalar.starts_with("2.") ||
                                                             version->scalar.starts_with("3."));
            found.flows.push_back(*std::move(flow));
        }
        if (found.flows.empty() && store_.problems().empty())
            refuse(mirrors, "mirrors", "no mirror has a sourceConnector");
        store_.resolve_references(sources, true);
        return found;
    }

 private:
    static const Node* field(const Node& node, std::string_view key) {
        const Node* const found = node.find(key);
        return found == nullptr || found->kind == Node::Kind::kNull ? nullptr : found;
    }
    const Node& required(const Node& node, std::string_view key) {
        if (const Node* found = field(node, key)) return *found;
        if (&node != &missing_) refuse(node, key, "this field is required");
        return missing_;
    }
    void refuse(const Node& node, std::string_view key, std::string what, std::string fix = {}) {
        store_.problems().add(node.mark, std::string(key), std::move(what), std::move(fix));
    }
    Setting& implied(const Node& node, std::string_view key, std::string_view value) {
        return store_.imply(std::string(key), value, node.mark);
    }

    // Both lists are separated by spaces. Any other field is refused.
    void check_fields(const Node& node, std::string_view read, std::string_view ignored = {}) {
        const std::vector<std::string> known = words_of(read, ' ');
        const std::vector<std::string> harmless = words_of(ignored, ' ');
        for (const config::NodeEntry& entry : node.entries) {
            if (std::ranges::find(harmless, entry.key) != harmless.end()) {
                const bool is_stopped = entry.key == "replicas" && entry.value.scalar == "0";
                store_.imply(entry.key, "", entry.key_mark).note =
                    is_stopped ? "ignored: 0 stops MirrorMaker, but the mirror replicates"
                               : "ignored: it configures how Strimzi runs Kafka Connect";
            } else if (std::ranges::find(known, entry.key) == known.end()) {
                store_.problems().add(
                    entry.key_mark,
                    entry.key,
                    "the mirror does not know this field",
                    config::suggest(entry.key, {known.begin(), known.end()})
                );
            }
        }
    }

    Setting& secret_file(const Node& secret, std::string_view key) {
        const std::string& name = required(secret, "secretName").scalar;
        return implied(secret, "secretName", concat(secrets_, "/", name, "/", key));
    }

    void read_trust(const Node& tls, Settings& cluster) {
        check_fields(tls, "trustedCertificates");
        const Node* const list = field(tls, "trustedCertificates");
        if (list == nullptr || list->items.empty()) return;
        const Node& secret = list->items.front();
        const Node* const pattern = field(secret, "pattern");
        if (list->items.size() > 1 ||
            (pattern != nullptr && !config::glob_matches(pattern->scalar, "ca.crt")))
            refuse(
                list->items.back(),
                "trustedCertificates",
                "the mirror reads a cluster's CA certificates from one file",
                "concatenate them, and name that file as the only certificate"
            );
        Setting& file = secret_file(
            secret, pattern != nullptr ? "ca.crt" : required(secret, "certificate").scalar
        );
        if (pattern != nullptr)
            file.note = "of the files that match, only " + file.value + " is read";
        cluster.set("ssl.truststore.location", file);
    }

    // Returns whether the method uses SASL.
    bool read_authentication(const Node& method, Settings& cluster) {
        const Node& type = required(method, "type");
        if (type.scalar == "tls") {
            check_fields(method, "type certificateAndKey");
            const Node& pair = required(method, "certificateAndKey");
            cluster.set(
                "ssl.keystore.location", secret_file(pair, required(pair, "certificate").scalar)
            );
            cluster.set(std::string(kKeyFileKey), secret_file(pair, required(pair, "key").scalar));
            return false;
        }
        if (type.scalar == "custom") {
            check_fields(method, "type sasl config");
            cluster.overlay(store_.add_all(field(method, "config")));
            const Node* const sasl = field(method, "sasl");
            return sasl != nullptr && sasl->scalar == "true";
        }
        const std::string_view mechanism = type.scalar == "plain"           ? "PLAIN"
                                           : type.scalar == "scram-sha-256" ? "SCRAM-SHA-256"
                                           : type.scalar == "scram-sha-512" ? "SCRAM-SHA-512"
                                                                            : "";
        if (mechanism.empty()) {
            refuse(
                type,
                "type",
                "the mirror cannot authenticate with '" + type.scalar + "'",
                "use tls, plain, scram-sha-256 or scram-sha-512"
            );
            return false;
        }
        check_fields(method, "type username passwordSecret");
        const Node& user = required(method, "username");
        const Node& secret = required(method, "passwordSecret");
        cluster.set("sasl.mechanism", implied(type, "type", mechanism));
        cluster.set(std::string(kUserKey), implied(user, "username", user.scalar));
        cluster.set(
            std::string(kPasswordFileKey), secret_file(secret, required(secret, "password").scalar)
        );
        return true;
    }

    Settings settings_of_cluster(const Node& node) {
        check_fields(
            node,
            "alias bootstrapServers tls authentication config offsetStorageTopic",
            "groupId configStorageTopic statusStorageTopic"
        );
        Settings cluster;
        const Node& alias = required(node, "alias");
        const Node& servers = required(node, "bootstrapServers");
        cluster.set("alias", implied(alias, "alias", alias.scalar));
        cluster.set("bootstrap.servers", implied(servers, "bootstrapServers", servers.scalar));
        const Node* const tls = field(node, "tls");
        if (tls != nullptr) read_trust(*tls, cluster);
        const Node* const method = field(node, "authentication");
        const bool sasl = method != nullptr && read_authentication(*method, cluster);
        const std::string protocol =
            concat(sasl ? "SASL_" : "", tls != nullptr ? "SSL" : "PLAINTEXT");
        cluster.set("security.protocol", implied(node, "authentication", protocol));
        cluster.overlay(store_.add_all(field(node, "config")));
        if (const Node* topic = field(node, "offsetStorageTopic"))
            cluster.set(
                "offset.storage.topic", implied(*topic, "offsetStorageTopic", topic->scalar)
            );
        return cluster;
    }

    Settings named_cluster(const Node& name, std::string_view key) {
        const auto found = clusters_.find(name.scalar);
        if (found != clusters_.end()) return found->second;
        if (&name != &missing_) refuse(name, key, "'" + name.scalar + "' is not in clusters");
        return {};
    }

    // The mirror's patterns replace the same keys in a connector's config.
    Settings patterns_of(const Node& mirror) {
        Settings patterns;
        for (const std::string kind : {"topics", "groups"}) {
            for (const auto& [suffix, key] :
                 {std::pair{"Pattern", ""},
                  {"BlacklistPattern", ".exclude"},
                  {"ExcludePattern", ".exclude"}})
                if (const Node* pattern = field(mirror, kind + suffix))
                    patterns.set(kind + key, implied(*pattern, kind + suffix, pattern->scalar));
        }
        return patterns;
    }

    Settings settings_of_connector(
        const Node& connector, Settings clusters, const Settings& patterns
    ) {
        check_fields(
            connector, "config state pause", "tasksMax autoRestart listOffsets alterOffsets version"
        );
        refuse_unless_running(connector, store_);
        clusters.overlay(store_.add_all(field(connector, "config")));
        clusters.overlay(patterns);
        return clusters;
    }

    std::optional<Flow> flow_of(const Node& mirror) {
        check_fields(
            mirror,
            "source sourceCluster targetCluster sourceConnector checkpointConnector "
            "heartbeatConnector topicsPattern topicsExcludePattern topicsBlacklistPattern "
            "groupsPattern groupsExcludePattern groupsBlacklistPattern"
        );
        if (const Node* heartbeats = field(mirror, "heartbeatConnector"))
            implied(*heartbeats, "heartbeatConnector", "").note =
                "ignored: the mirror emits no heartbeats; /status and the metrics report lag";
        const Node* const connector = field(mirror, "sourceConnector");
        const Node* const checkpoints = field(mirror, "checkpointConnector");
        if (connector == nullptr && checkpoints != nullptr)
            refuse(
                mirror,
                "sourceConnector",
                "the mirror translates offsets only for topics that it replicates"
            );
        if (connector == nullptr) return std::nullopt;
        const Node* const own_source = field(mirror, "source");
        const Node& source = own_source != nullptr ? required(*own_source, "alias")
                                                   : required(mirror, "sourceCluster");
        const Node* const target = field(mirror, "targetCluster");
        if (target != nullptr && target->scalar != worker_alias_)
            refuse(
                *target,
                "targetCluster",
                "Kafka Connect writes the records to its own cluster, '" + worker_alias_ + "'",
                "set connectCluster to the target cluster"
            );
        Flow flow{source.scalar + "->" + worker_alias_, source.scalar, worker_alias_};
        flow.connector_name = flow.link + ".MirrorSourceConnector";
        flow.origin = &implied(mirror, "mirrors", flow.link);
        if (clusters_.contains(worker_alias_)) flow.worker = clusters_.at(worker_alias_);
        if (flow.worker.entries().empty())
            refuse(mirror, "connectCluster", "'" + worker_alias_ + "' is not in clusters");
        Settings clusters;
        clusters.overlay(
            own_source != nullptr ? settings_of_cluster(*own_source)
                                  : named_cluster(source, "sourceCluster"),
            "source.cluster."
        );
        clusters.overlay(flow.worker, "target.cluster.");
        const Settings patterns = patterns_of(mirror);
        flow.connector = settings_of_connector(*connector, clusters, patterns);
        if (checkpoints != nullptr)
            flow.checkpoints = settings_of_connector(*checkpoints, clusters, patterns);
        share_access_with_clients(flow.worker);
        flow.worker.set_if_absent(
            "offset.storage.topic", implied(mirror, "mirrors", "mirrormaker2-cluster-offsets")
        );
        if (!store_.boolean(flow.connector, "enabled", true)) return std::nullopt;
        return flow;
    }

    const Node& root_;
    SettingStore& store_;
    const Node missing_;  // stands for a required field that has been reported as absent
    std::string secrets_;
    std::string worker_alias_;
    std::map<std::string, Settings> clusters_;
};

}  // namespace

Flows flows_of_strimzi(
    const Node& root, const config::ProviderSources& sources, SettingStore& store
) {
    return StrimziFlows(root, store).read(sources);
}

}  // namespace sealane::mirror::mirrormaker
