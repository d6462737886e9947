#include "topology/plan/starter_file.hpp"

#include "common/base/text.hpp"
#include "common/config/service_access.hpp"
#include "common/config/yaml.hpp"
#include "common/identity/ip_address.hpp"
#include "topology/base/ascii_case.hpp"
#include "topology/model/pair.hpp"

#include <algorithm>
#include <set>

namespace sealane::topology {
namespace {

std::string starter_word(const std::string& text) {
    const bool is_plain =
        !text.empty() && text != "null" &&
        text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-_") == std::string::npos;
    return is_plain ? text : config::yaml_quote(text);
}

std::string starter_list(
    const std::vector<std::string>& items, std::string_view before = "", std::string_view after = ""
) {
    std::string text;
    for (const std::string& item : items)
        text += concat(text.empty() ? "" : ", ", before, starter_word(item), after);
    return "[" + text + "]";
}

// A link between domains needs TLS, so Apache Kafka without it joins the domain of the target.
bool has_one_domain(const Starter& starter) {
    return !starter.kafka_has_tls && std::ranges::any_of(starter.sites, &StarterSite::is_kafka);
}

const std::string& starter_domain(const Starter& starter, const StarterSite& site) {
    return has_one_domain(starter) ? starter.sites.back().name : site.name;
}

Status check_site_names(const Starter& starter) {
    std::set<std::string> hosts;
    for (const StarterSite& site : starter.sites) {
        if (starter.kind == "pair" && site.name == "apps")
            return fail(
                ErrorCode::kBadConfig,
                "apps is the domain of the pair's clients; give the site another name"
            );
        if (starter.on_kubernetes) continue;
        for (const std::string& host : site.hosts) {
            if (host.find_first_not_of("0123456789.") == std::string::npos &&
                !identity::canonical_address(host))
                return fail(
                    ErrorCode::kBadConfig, host + " is neither an IP address nor a host name"
                );
            const std::string name = host.substr(0, host.find_last_not_of('.') + 1);
            if (!hosts.insert(ascii_lowercase(name)).second)
                return fail(
                    ErrorCode::kBadConfig,
                    host + " is named twice; each broker needs a host of its own, also the witness"
                );
        }
    }
    return {};
}

Status check_sites(const Starter& starter) {
    const std::size_t count = starter.sites.size() - (starter.has_far_standby ? 1 : 0);
    const auto refuse = [](std::string why) { return fail(ErrorCode::kBadConfig, std::move(why)); };
    const bool has_kafka = std::ranges::any_of(starter.sites, &StarterSite::is_kafka);
    if (!starter.dns_domain.empty() && (!starter.on_kubernetes || !is_dns_name(starter.dns_domain)))
        return refuse("--dns-domain needs --kubernetes, and a name such as example.com");
    const auto has_mirror_host = [](const StarterSite& site) { return !site.mirror_host.empty(); };
    if (starter.on_kubernetes && (has_kafka || std::ranges::any_of(starter.sites, has_mirror_host)))
        return refuse(
            "--kubernetes takes neither Apache Kafka nor --mirror; add those to the file afterwards"
        );
    if (starter.has_far_standby && starter.kind != "pair")
        return refuse("--far-standby needs the kind pair");
    if (starter.kind == "pair") {
        if (count < 2 || count > 3)
            return refuse(
                "name the primary, the standby and optionally the witness, each as NAME=HOST,..."
            );
    } else if (starter.kind == "cluster") {
        if (count != 1) return refuse("name one cluster, as NAME=HOST,...");
    } else if (starter.kind == "replica") {
        if (count != 2 || has_kafka)
            return refuse(
                "name the primary and the standby, each as NAME=HOST,...; for Apache Kafka, use "
                "the kind kafka"
            );
    } else if (starter.kind == "kafka") {
        if (count != 2 || !has_kafka)
            return refuse(
                "name the source and the target, and write Apache Kafka as NAME=HOST:PORT,..."
            );
    } else if (starter.kind == "aggregate") {
        if (count < 2) return refuse("name the sources and then the target, each as NAME=HOST,...");
    } else if (starter.kind == "regions") {
        if (count < 4)
            return refuse(
                "name the sites, then two regions, and then the global cluster, each as "
                "NAME=HOST,..."
            );
    } else {
        return refuse(
            "the kind is pair, replica, aggregate, regions, kafka or cluster, not '" +
            starter.kind + "'"
        );
    }
    if (has_kafka && (starter.kind == "pair" || starter.kind == "cluster"))
        return refuse("name the hosts of a " + starter.kind + " without ports");
    for (const StarterSite& site : starter.sites)
        if (site.is_kafka() && site.mirror_host.empty() &&
            starter_domain(starter, site) == site.name)
            return refuse(
                "name a host for the mirror of " + site.name + ": --mirror=" + site.name + "=HOST"
            );
    return {};
}

std::string starter_clusters(const Starter& starter) {
    std::string text = std::ranges::all_of(starter.sites, &StarterSite::is_kafka)
                           ? "clusters:\n"
                           : "clusters:  # Broker IDs follow the order of the hosts, so add new "
                             "hosts at the end.\n";
    std::string mirrors;
    for (const StarterSite& site : starter.sites) {
        const std::string name = starter_word(site.name);
        const std::string domain = starter_word(starter_domain(starter, site));
        text += concat(
            "  - {name: ",
            name,
            ", domain: ",
            domain,
            ", datacenter: ",
            name,
            site.is_kafka() ? ", kind: kafka, bootstrap: " : ", hosts: ",
            starter_list(site.hosts),
            site.is_kafka() && !starter.kafka_has_tls ? ", tls: none}\n" : "}\n"
        );
        if (!site.mirror_host.empty())
            mirrors += concat(
                "  - {domain: ",
                domain,
                ", host: ",
                starter_word(site.mirror_host),
                ", admin: \"0.0.0.0:",
                9744 + std::ranges::count(mirrors, '\n'),
                "\"}\n"
            );
    }
    return mirrors.empty() ? text : text + "mirrors:\n" + mirrors;
}

Result<std::string> starter_pods(const Starter& starter, const StarterSite& site) {
    constexpr std::int64_t kMostPods = 100;
    const std::int64_t count =
        site.hosts.size() == 1 ? config::parse_int(site.hosts.front()).value_or(0) : 0;
    if (count < 1 || count > kMostPods)
        return fail(
            ErrorCode::kBadConfig,
            concat(
                "with --kubernetes, give each site 1 to ",
                kMostPods,
                " brokers, as in ",
                site.name,
                "=3"
            )
        );
    const std::string name = starter_word(site.name);
    std::string text =
        concat("  - name: ", name, "\n    domain: ", name, "\n    datacenter: ", name);
    text += concat("\n    voters: ", count < 3 ? "[1]" : "[1, 2, 3]", "\n    brokers:\n");
    for (std::int64_t id = 1; id <= count; ++id) {
        const std::string address =
            concat("kafka-", id, ".", site.name, ".", starter.dns_domain, ":9093");
        text += concat("      - {id: ", id);
        if (!starter.dns_domain.empty())
            text += ", listeners: [{name: tls, advertised: " + starter_word(address) + "}]";
        text += "}\n";
    }
    return text;
}

Result<std::string> starter_kubernetes(const Starter& starter) {
    std::string datacenters = "datacenters:\n";
    std::string clusters = "clusters:\n";
    std::string mirrors =
        "mirrors:  # Set mirror.external.type in the chart, and point each name to that Service.\n";
    if (!starter.dns_domain.empty())
        clusters =
            "clusters:  # Set external.enabled in the chart, and point each name to that broker's "
            "Service.\n";
    for (const StarterSite& site : starter.sites) {
        const std::string name = starter_word(site.name);
        datacenters += concat("  - {name: ", name, ", kubernetes: {namespace: ", name, "}}\n");
        SEALANE_TRY(const std::string pods, starter_pods(starter, site));
        clusters += pods;
        const std::string address = concat("mirror.", site.name, ".", starter.dns_domain, ":9790");
        mirrors += concat(
            "  - {domain: ",
            name,
            ", address: \"0.0.0.0:9790\", advertised: ",
            starter_word(address),
            "}\n"
        );
    }
    if (starter.dns_domain.empty() || starter.kind == "cluster") mirrors.clear();
    return datacenters + clusters + mirrors;
}

constexpr std::string_view kCrossingsHeading =
    "crossings:  # Only these topics may leave their security domain.\n";

std::string starter_flow(const StarterSite& from, const StarterSite& to, std::string_view topics) {
    return concat(
        "  - {from: ",
        starter_word(from.name),
        ", to: ",
        starter_word(to.name),
        ", topics: ",
        topics
    );
}

std::string starter_flow(
    const StarterSite& from, const StarterSite& to, const std::vector<std::string>& topics
) {
    return starter_flow(from, to, starter_list(topics));
}

// The schema registries of several sites must not share a topic.
std::string merged_topics_text(const std::vector<std::string>& topics) {
    if (std::ranges::count(topics, "*") == 0) return starter_list(topics);
    const std::vector<std::string> registries(
        config::kRegistryTopics.begin(), config::kRegistryTopics.end()
    );
    return "{include: " + starter_list(topics) + ", exclude: " + starter_list(registries) + "}";
}

std::string starter_pair(const Starter& starter) {
    const std::vector<StarterSite>& sites = starter.sites;
    std::vector<std::string> topics = starter.topics;
    if (std::ranges::count(topics, "*") == 0) topics.push_back("drill." + starter.pair + ".*");
    std::string text(kCrossingsHeading);
    text += starter_flow(sites[0], sites[1], topics) + ", why: standby}\n";
    text += starter_flow(sites[1], sites[0], topics) + ", why: failback}\n";
    for (std::size_t near = 0; starter.has_far_standby && near < 2; ++near) {
        text += starter_flow(sites[near], sites.back(), topics) + ", why: far standby}\n";
        text += starter_flow(sites.back(), sites[near], topics) + ", why: failback}\n";
    }
    text += "pairs:\n  - name: " + starter_word(starter.pair) + "\n";
    text += "    clusters: " + starter_list({sites[0].name, sites[1].name}) +
            "  # The first one starts as the primary. Never change the order.\n";
    if (starter.has_far_standby)
        text += "    far_standby: " + starter_word(sites.back().name) +
                "  # It is asynchronous, and takes over only on your command.\n";
    text += "    topics: " + starter_list(topics) + "\n";
    text += "    clients: {domain: apps";
    if (!starter.dns_domain.empty())
        text += ", advertised: " + starter_word("kafka-{id}.{cluster}." + starter.dns_domain);
    text += concat(
        "}  # Applications connect to ports ",
        starter.has_far_standby ? "9095 to 9097" : "9095 and 9096",
        " with certificates of this domain.\n"
    );
    if (sites.size() == (starter.has_far_standby ? 3 : 2))
        return text +
               "    synchronous: false  # A failover is manual, and loses the replication lag.\n";
    text += "    synchronous: true  # acks=all waits for the standby.\n";
    return text + "    witness: " + starter_word(sites[2].name) + "\n    failover: automatic\n";
}

std::string starter_links(const Starter& starter) {
    const StarterSite& target = starter.sites.back();
    std::string crossings(kCrossingsHeading);
    std::string links = "links:\n";
    if (starter.kind == "replica" || starter.kind == "kafka") {
        const StarterSite& source = starter.sites.front();
        std::vector<std::string> topics = starter.topics;
        if (std::ranges::count(topics, "*") == 0) topics.emplace_back("drill.*");
        const std::string_view keys = ", groups: [\"*\"], kind: replica}";
        crossings += starter_flow(source, target, topics) + ", why: standby}\n";
        crossings += starter_flow(target, source, topics) + ", why: failback}\n";
        // With a YAML anchor, one edit adds a topic to both links.
        links +=
            concat(starter_flow(source, target, "&topics " + starter_list(topics)), keys, "\n");
        links += concat(
            starter_flow(target, source, "*topics"),
            keys,
            "  # for the failback, with the same topics\n"
        );
    } else if (starter.kind == "regions") {
        const auto add = [&](const StarterSite& from, const StarterSite& to) {
            crossings += starter_flow(from, to, starter.topics) + ", why: aggregation}\n";
            links +=
                starter_flow(from, to, merged_topics_text(starter.topics)) + ", kind: aggregate";
            if (&to != &target) links += ", topic_config: {override: {sealane.relay.only: true}}";
            links += "}\n";
        };
        links =
            "links:  # The regions refuse producers, so completeness never waits for a lost one.\n";
        const std::size_t sites = starter.sites.size() - 3;
        for (const std::size_t region : {sites, sites + 1}) {
            for (std::size_t site = 0; site < sites; ++site)
                add(starter.sites[site], starter.sites[region]);
            add(starter.sites[region], target);
        }
    } else {
        for (const StarterSite& source : starter.sites) {
            if (&source == &target) break;
            const std::string flow = starter_flow(source, target, starter.topics);
            crossings += flow + ", why: aggregation}\n";
            links += flow +
                     ", kind: aggregate, target_topic: " + starter_word(source.name + ".{topic}") +
                     "}\n";
        }
    }
    return has_one_domain(starter) ? links : crossings + links;
}

}  // namespace

bool StarterSite::is_kafka() const {
    return std::ranges::any_of(hosts, [](const std::string& host) {
        return std::ranges::count(host, ':') == 1 || host.contains("]:");
    });
}

Result<std::string> starter_file(const Starter& starter) {
    SEALANE_CHECK(check_sites(starter));
    SEALANE_CHECK(check_site_names(starter));
    std::vector<std::string> names;
    for (const StarterSite& site : starter.sites) names.push_back(site.name);
    std::vector<std::string> domains = names;
    if (has_one_domain(starter)) domains = {names.back()};
    if (starter.kind == "pair") domains.emplace_back("apps");
    std::string text =
        "version: 1\nname: production  # Cluster IDs derive from it. Choose it before the first "
        "apply.\n";
    text += "domains: " + starter_list(domains, "{name: ", "}") + "  # Each has its own CA.\n";
    if (starter.on_kubernetes) {
        SEALANE_TRY(const std::string places, starter_kubernetes(starter));
        text += places;
    } else {
        text += "datacenters: " + starter_list(names, "{name: ", "}") + "\n" +
                starter_clusters(starter);
    }
    if (starter.kind == "cluster") return text;
    return text + (starter.kind == "pair" ? starter_pair(starter) : starter_links(starter));
}

}  // namespace sealane::topology
