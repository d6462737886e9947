#include "mirror/app/topology_text.hpp"

#include "common/config/scalar.hpp"
#include "common/config/yaml.hpp"
#include "mirror/link/link_graph.hpp"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <fstream>
#include <map>
#include <unistd.h>

namespace sealane::mirror {
namespace {

using config::yaml_quote;

constexpr std::string_view kPlainDomain = "plain";

std::string list_of(const std::vector<std::string>& values) {
    std::string out;
    for (const std::string& value : values) out += (out.empty() ? "" : ", ") + yaml_quote(value);
    return "[" + out + "]";
}

std::string selection(
    const std::vector<std::string>& include, const std::vector<std::string>& exclude
) {
    return "{include: " + list_of(include) + ", exclude: " + list_of(exclude) + "}";
}

// Clusters that trust the same authorities and know the mirror by the same certificate are one
// security domain, named after the first of them.
std::map<std::string, std::string> domains_of(const MirrorConfig& config) {
    std::map<std::pair<std::string, std::string>, std::string> known;
    std::map<std::string, std::string> domains;
    for (const ClusterAccess& cluster : config.clusters) {
        domains[cluster.name] = kPlainDomain;
        if (!cluster.tls) continue;
        const std::pair identity{cluster.tls->ca_file, cluster.tls->certificate_file};
        domains[cluster.name] = known.emplace(identity, cluster.name).first->second;
    }
    return domains;
}

Result<std::string> begin_of(const HalfConfig& half) {
    if (half.begin.mirrormaker && half.begin.place == BeginAt::Place::kEarliest)
        return "mirrormaker";
    if (half.begin.place == BeginAt::Place::kEarliest) return "earliest";
    return fail(
        ErrorCode::kUnsupported,
        "link " + half.link +
            ": a topology does not know consumer.auto.offset.reset=latest behind MirrorMaker's "
            "positions; leave it out, and write begin: latest or begin: mirrormaker yourself"
    );
}

Status refuse_regexes(const HalfConfig& half) {
    for (const auto* patterns :
         {&half.topics_include, &half.topics_exclude, &half.groups_include, &half.groups_exclude}) {
        const auto found = std::ranges::find_if(*patterns, is_regex_pattern);
        if (found == patterns->end()) continue;
        return fail(
            ErrorCode::kUnsupported,
            "link " + half.link +
                ": a topology knows only the globs * and ?, which cannot express " +
                found->substr(kRegexPrefix.size()) + "; write simpler expressions"
        );
    }
    return {};
}

std::string target_topics_text(const HalfConfig& half) {
    std::string out = "    target_topic: " + yaml_quote(half.target_topic) + "\n";
    if (!half.renames.empty()) out += "    rename:\n";
    for (const config::RenameRule& rule : half.renames)
        out += "      - {from: " + yaml_quote(rule.from) + ", to: " + yaml_quote(rule.to) + "}\n";
    const config::TopicPolicy& policy = half.topic_policy;
    std::vector<std::string> excluded;
    for (const config::ReplicatedSetting& setting : config::kReplicatedSettings)
        if (policy.excludes(setting.name)) excluded.emplace_back(setting.name);
    if (!policy.sync || !excluded.empty() || policy.follow_retention) out += "    topic_config:\n";
    if (policy.sync && policy.follow_retention) out += "      follow_retention: true\n";
    if (!policy.sync) out += "      sync: false\n";
    if (!excluded.empty()) out += "      exclude: " + list_of(excluded) + "\n";
    if (policy.replication_factor > 0)
        out += "    replication_factor: " + std::to_string(policy.replication_factor) + "\n";
    return out;
}

// A topology has one entry for a cluster, where a mirror may have one for each of its clients.
Result<MirrorConfig> with_each_cluster_once(MirrorConfig config) {
    std::vector<ClusterAccess> kept;
    for (const ClusterAccess& cluster : config.clusters) {
        const auto first = std::ranges::find_if(kept, [&](const ClusterAccess& other) {
            return cluster.name.starts_with(other.name + "-") &&
                   is_same_cluster(config, other.name, cluster.name);
        });
        if (first == kept.end()) {
            kept.push_back(cluster);
            continue;
        }
        if (first->tls != cluster.tls || first->sasl != cluster.sasl ||
            first->tokens != cluster.tokens)
            return fail(
                ErrorCode::kUnsupported,
                "the links reach cluster " + first->name +
                    " with different credentials, but a topology has one set for each cluster"
            );
        for (HalfConfig& half : config.halves)
            if (half.cluster == cluster.name) half.cluster = first->name;
    }
    config.clusters = std::move(kept);
    return config;
}

Result<std::string> link_text(const HalfConfig& half, const std::string& source) {
    SEALANE_CHECK(refuse_regexes(half));
    SEALANE_TRY(const std::string begin, begin_of(half));
    std::string out = "  - from: " + yaml_quote(source) + "\n";
    out += "    to: " + yaml_quote(half.cluster) + "\n";
    if (half.link != source + "->" + half.cluster)
        out += "    name: " + yaml_quote(half.link) + "\n";
    out += "    kind: " + std::string(name_of(half.kind)) + "\n";
    out += "    topics: " + selection(half.topics_include, half.topics_exclude) + "\n";
    if (!half.groups_include.empty())
        out += "    groups: " + selection(half.groups_include, half.groups_exclude) + "\n";
    out += target_topics_text(half) + config::record_rules_lines(half.records, '_');
    out += "    begin: " + begin + "\n";
    if (half.acls) out += "    acls: true\n";
    return out;
}

std::string trust_store_note(const runtime::TlsIdentity& tls) {
    if (tls.trust_store_password.empty()) return "";
    return "    # If that is a JKS or PKCS#12 store, export its certificates to a PEM file.\n";
}

std::string domain_text(const std::string& domain, const ClusterAccess& cluster) {
    std::string text = "  - name: " + yaml_quote(domain) + "\n";
    if (!cluster.tls || cluster.sasl) return text;
    text += "    ca: " + yaml_quote(cluster.tls->ca_file) + "\n" + trust_store_note(*cluster.tls);
    // The mirror's own files have fixed names.
    const std::string& own = cluster.tls->certificate_file;
    return text + "    # pki/" + domain +
           "/mirror.crt and mirror.key: the certificate and key of " +
           (own.empty() ? "the mirror" : own) + "\n";
}

std::string cluster_text(
    const ClusterAccess& cluster,
    const std::string& domain,
    std::map<std::string, std::string>& secrets
) {
    std::vector<std::string> bootstrap;
    for (const runtime::Endpoint& address : cluster.bootstrap)
        bootstrap.push_back(address.to_string());
    std::string text = "  - name: " + yaml_quote(cluster.name) +
                       "\n    domain: " + yaml_quote(domain) +
                       "\n    kind: kafka\n    bootstrap: " + list_of(bootstrap) + "\n";
    if (!cluster.tls) text += "    tls: none\n";
    if (!cluster.sasl) return text;
    if (cluster.tls)
        text += "    tls: {ca: " + yaml_quote(cluster.tls->ca_file) + "}\n" +
                trust_store_note(*cluster.tls);
    std::string file = cluster.sasl->secret_file;
    if (file.empty()) {
        file = cluster.name + ".password";
        secrets.emplace(file, cluster.sasl->secret);
    }
    text += "    sasl: {mechanism: " + std::string(name_of(cluster.sasl->mechanism));
    if (!cluster.sasl->user.empty()) text += ", user: " + yaml_quote(cluster.sasl->user);
    if (cluster.sasl->kerberos_service != identity::kKerberosService)
        text += ", service_name: " + yaml_quote(cluster.sasl->kerberos_service);
    return text + ", secret_file: " + yaml_quote(file) +
           config::token_entries(cluster.tokens, '_') + "}\n";
}

}  // namespace

Result<TopologyText> topology_text(const MirrorConfig& mirror, const std::string& source) {
    SEALANE_TRY(const MirrorConfig config, with_each_cluster_once(mirror));
    const std::map<std::string, std::string> domain_of = domains_of(config);
    std::map<std::string, std::string> domains;
    std::string clusters;
    TopologyText out;
    for (const ClusterAccess& cluster : config.clusters) {
        const std::string& domain = domain_of.at(cluster.name);
        domains[domain] = domain_text(domain, cluster);
        clusters += cluster_text(cluster, domain, out.secrets);
    }
    std::string links;
    std::string crossings;
    std::map<std::string, std::string> sources;
    for (const HalfConfig& half : config.halves)
        if (half.role == HalfRole::kConsumer) sources[half.link] = half.cluster;
    for (const HalfConfig& half : config.halves) {
        if (half.role != HalfRole::kProducer) continue;
        const std::string& from = sources.at(half.link);
        SEALANE_TRY(const std::string link, link_text(half, from));
        links += link;
        if (domain_of.at(from) == domain_of.at(half.cluster)) continue;
        crossings += "  - from: " + yaml_quote(domain_of.at(from)) +
                     "\n    to: " + yaml_quote(domain_of.at(half.cluster)) +
                     "\n    topics: " + selection(half.topics_include, half.topics_exclude) +
                     (half.acls ? "\n    acls: true" : "") +
                     "\n    why: " + yaml_quote("link " + half.link + " of " + source) + "\n";
    }
    out.text = "# Made from " + source + "; `sealane topology validate` judges it.\n";
    out.text += "version: 1\nname: mirrormaker\ndomains:\n";
    for (const auto& [name, text] : domains) out.text += text;
    out.text += "clusters:\n" + clusters;
    if (!crossings.empty()) out.text += "crossings:\n" + crossings;
    out.text += "links:\n" + links;
    return out;
}

Status write_secret(const std::string& file, const std::string& secret) {
    const int made = ::open(file.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (made < 0 && errno == EEXIST) {
        std::ifstream there(file);
        std::string line;
        if (std::getline(there, line) && line == secret) return {};
        return fail(
            ErrorCode::kAlreadyExists,
            file + " is to hold a password, and holds something else; move it away"
        );
    }
    const std::string text = secret + "\n";
    const bool written = made >= 0 && ::write(made, text.data(), text.size()) == std::ssize(text);
    if (made >= 0) ::close(made);
    if (written) return {};
    return fail(ErrorCode::kIo, "cannot write " + file);
}

}  // namespace sealane::mirror
