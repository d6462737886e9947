#include "tests/simulation/deployments/topology_file.hpp"

#include "common/base/text.hpp"

namespace sealane::simulation::deployments {
namespace {

std::string yaml_list(const std::vector<std::string>& items) {
    std::string text;
    for (const std::string& item : items) text += (text.empty() ? "" : ", ") + item;
    return "[" + text + "]";
}

std::string broker_entry(const std::string& cluster, int id) {
    const std::string host = concat("'", cluster, "-", id);
    std::string text = concat("{id: ", id, ", data_dir: ", kBrokerData, ", listeners: [");
    text += "{name: tls, address: " + host + ":9093'}, ";
    return text + concat("{name: plain, tls: none, address: ", host, ":", kApplicationPort, "'}]}");
}

std::string mirror_keys(const std::string& host) {
    return concat("host: '", host, "', address: '", host, ":9790', admin: '", host, ":9744'");
}

class FileWriter {
 public:
    explicit FileWriter(const Layout& layout) : layout_(layout), choices_(layout.choices) {}

    std::string write() {
        std::vector<std::string> fleet;
        for (const Place& place : layout_.places) {
            if (is_in_fleet(place)) {
                fleet.push_back(place.name);
            } else {
                add_place(place);
            }
        }
        if (!fleet.empty()) add_fleet(fleet);
        if (choices_.has("groups-links")) add_groups_links();
        if (choices_.has("backup")) add_backup(layout_.place_of(choices_["backup"]));
        std::string text = "version: 1\nname: drawn\n";
        for (const auto& [name, entries] : lists_) text += concat(name, ":\n", entries);
        return text;
    }

 private:
    [[nodiscard]] bool is_in_fleet(const Place& place) const {
        return choices_.has("fleet") && place.tier == Tier::kSite && !place.is_pair() &&
               !place.is_kafka;
    }

    [[nodiscard]] static bool has_rules(const Place& from, const Place& to) {
        return from.tier == Tier::kSite && (to.tier == Tier::kRegion || to.tier == Tier::kLake);
    }

    [[nodiscard]] std::string format_key() const {
        return choices_.has("schemas") ? "format: avro" : "format: json";
    }

    [[nodiscard]] std::string filter_keys() const {
        if (choices_.meets("filter=field"))
            return format_key() + ", where: {field: country, in: [KR]}, deletions: " +
                   (choices_.has("cleanup") ? "all_keys" : "withhold");
        std::vector<std::string> globs;
        for (const char end : kCrossingKeyEnds) globs.push_back(std::string("'*-") + end + "'");
        return "where: {part: key, in: " + yaml_list(globs) + "}";
    }

    [[nodiscard]] std::string mask_keys() const {
        std::string keys = format_key() + ", keep: [sale, country], key: keep";
        if (choices_.meets("mask=hash")) keys += ", hash: [customer]";
        return keys + (choices_.has("schemas") ? ", schema: reduced" : "");
    }

    [[nodiscard]] std::string hash_key_of(const Place& place) const {
        const bool hashes = place.tier == Tier::kSite && choices_.meets("mask=hash");
        return hashes ? concat("hash_key: ", kHashKeyFile) : "";
    }

    [[nodiscard]] std::string crossing_keys(const Place& from, const std::string& to) const {
        std::string keys = "to: " + to + ", topics: ['*'], why: replication";
        if (choices_.has("schemas")) keys += ", schemas: true";
        if (choices_.has("filter") && has_rules(from, layout_.place_of(to)))
            keys += ", records: [{" + filter_keys() + "}]";
        return keys;
    }

    void add(const std::string& list, const std::string& keys) {
        lists_[list] += "  - {" + keys + "}\n";
    }

    void add_place(const Place& place) {
        for (const std::string& name : place.clusters) {
            const std::string hash_key = hash_key_of(place);
            add("domains", "name: " + name + (hash_key.empty() ? "" : ", " + hash_key));
            add("datacenters", "name: " + name);
            const std::string names =
                concat("name: ", name, ", domain: ", name, ", datacenter: ", name);
            add("clusters", names + ",\n     " + cluster_keys(place, name));
            for (const std::string& host : layout_.mirror_hosts(name))
                add("mirrors", "domain: " + name + ", " + mirror_keys(host));
        }
        if (place.is_pair()) add_pair(place);
        for (const std::string& name : place.sources) {
            const Place& source = layout_.place_of(name);
            if (!is_in_fleet(source)) add_link(source, place, link_keys(source, place));
            if (place.tier == Tier::kFarStandby) add_link(place, source, link_keys(source, place));
        }
        if (!place.refilled_from.empty()) add_refill(layout_.place_of(place.refilled_from), place);
    }

    void add_refill(const Place& from, const Place& to) {
        if (!choices_.has("groups-links")) add_crossings(from, to);
        const std::string ends = "from: " + from.name_in_file() + ", to: " + to.name_in_file();
        add("links", ends + ", " + link_keys(from, to) + ", refill: true");
    }

    [[nodiscard]] std::string cluster_keys(const Place& place, const std::string& name) const {
        std::vector<std::string> brokers;
        for (int id = 1; id <= place.brokers; ++id) brokers.push_back(broker_entry(name, id));
        std::string keys = "brokers: " + yaml_list(brokers) +
                           ",\n     options: {offsets.topic.num.partitions: 1, "
                           "transaction.state.log.num.partitions: 1";
        keys += choices_.has("protected") ? ", sealane.topic.protected: 'sales*'}" : "}";
        if (place.is_kafka) keys = "kind: kafka, bootstrap: ['" + name + "-1:9093']";
        if (choices_.has("schemas") && !place.topic.empty()) {
            const std::string host =
                is_in_fleet(place) ? "{site}-registry" : layout_.registry_host(place);
            keys += concat(", schema_registry: {url: 'http://", host, ":", kRegistryPort, "'}");
        }
        if (place.tier == Tier::kSite && !place.is_pair() && choices_.has("intermittent"))
            keys += ", intermittent: true";
        if (!place.is_aggregate() || place.partitions == 0 || name != place.name) return keys;
        keys += concat(",\n     topics: [{name: ", place.topic, ", partitions: ", place.partitions);
        std::string settings;
        for (const auto& [setting, value] : layout_.topic_settings())
            settings += concat(settings.empty() ? "" : ", ", setting, ": ", value);
        return keys + (settings.empty() ? "" : ", config: {" + settings + "}") + "}]";
    }

    [[nodiscard]] std::string link_keys(const Place& from, const Place& to) const {
        std::string keys = "topics: [" + from.topic + "], kind: ";
        const std::string workers = choices_.has("share-groups") ? ", " + share_group_of("*") : "";
        if (to.tier == Tier::kFarStandby)
            return keys + "replica, groups: [" + kGroup + workers + "]";
        keys += "aggregate";
        if (choices_.has("schemas")) keys += ", schemas: true";
        if (!has_rules(from, to)) return keys;
        if (choices_.meets("share-groups=linked") && layout_.has_workers(from) &&
            layout_.has_workers(to))
            keys +=
                ", groups: ['" + share_group_of(is_in_fleet(from) ? "{site}" : from.name) + "']";
        if (choices_.has("mask")) keys += ", records: [{" + mask_keys() + "}]";
        for (const Option& option : option_table())
            for (const Option::Value& value : option.values)
                if (!value.link_keys.empty() && choices_[option.name] == value.name &&
                    !(to.is_kafka && value.needs_sealane_target))
                    keys += concat(", ", value.link_keys);
        if (choices_.meets("partitions=spread") && layout_.spread_over > 0 && !to.is_kafka)
            keys += concat(", spread_over: ", layout_.spread_over);
        return keys;
    }

    void add_crossings(const Place& from, const Place& to) {
        for (const std::string& source : from.clusters)
            for (const std::string& target : to.clusters)
                if (source != target)
                    add("crossings", "from: " + source + ", " + crossing_keys(from, target));
    }

    void add_link(const Place& from, const Place& to, const std::string& keys) {
        add_crossings(from, to);
        add("links", "from: " + from.name_in_file() + ", to: " + to.name_in_file() + ", " + keys);
    }

    void add_pair(const Place& place) {
        add_crossings(place, place);
        const std::string name = place.name_in_file();
        std::string keys =
            "name: " + name + ", clusters: " + yaml_list({place.clusters[0], place.clusters[1]});
        if (place.has_far_member()) keys += ", far_standby: " + place.clusters.back();
        keys += ", topics: [" + place.topic + ", drill." + name + ".*], clients: {tls: none}";
        if (choices_.has("pair-mode")) keys += ", synchronous: true";
        if (choices_["pair-mode"] == "automatic")
            keys += ", witness: witness, failover: automatic, lease: 10s";
        add("pairs", keys);
    }

    void add_backup(const Place& place) {
        add("stores", concat("name: vault, url: ", kBackupFolder, "/", layout_.store_number));
        const std::string scope = "topics: [" + place.topic + "], interval: 2s";
        add("links", "from: " + place.name_in_file() + ", to: vault, kind: backup, " + scope);
    }

    // A groups link cannot name a pair.
    void add_groups_links() {
        for (const auto& [from, to] : {std::pair("east", "west"), std::pair("west", "east")}) {
            add("crossings",
                concat("from: ", from, ", ", crossing_keys(layout_.place_of(from), to)));
            const std::string scope =
                "topics: [" + layout_.place_of(from).topic + "], groups: [" + kGroup + ", drill.*]";
            add("links", concat("from: ", from, ", to: ", to, ", kind: groups, ", scope));
        }
    }

    void add_fleet(const std::vector<std::string>& sites) {
        const Place& site = layout_.place_of(sites.front());
        std::vector<std::string> crossings;
        std::vector<std::string> links;
        for (const Place& region : layout_.places) {
            if (!has_rules(site, region)) continue;
            for (const std::string& cluster : region.clusters)
                crossings.push_back("{" + crossing_keys(site, cluster) + "}");
            links.push_back("{to: " + region.name_in_file() + ", " + link_keys(site, region) + "}");
        }
        std::string keys =
            "sites: " + yaml_list(sites) + ", datacenter: {}, domain: {" + hash_key_of(site) + "}";
        keys += ",\n     cluster: {" + cluster_keys(site, "{site}") + "}";
        keys += ",\n     mirrors: [{" + mirror_keys("{site}-m1") + "}]";
        keys += ",\n     crossings: " + yaml_list(crossings);
        add("fleets", keys + ",\n     links: " + yaml_list(links));
    }

    const Layout& layout_;
    const Choices& choices_;
    std::map<std::string, std::string> lists_;  // the top-level keys
};

}  // namespace

std::string kafka_stand_in_file(const std::string& cluster) {
    const std::string keys = "pki/" + cluster;
    std::string text = concat("node.id: 1\nlog.dir: ", kBrokerData, "\nlisteners:\n");
    text += concat("  - {name: tls, address: '", cluster, "-1:9093', tls: {domain: ", cluster);
    text += concat(
        ", ca: ",
        keys,
        "/ca.crt, certificate: ",
        keys,
        "/broker.crt, key: ",
        keys,
        "/broker.key}}\n"
    );
    text += concat("  - {name: plain, address: '", cluster, "-1:", kApplicationPort, "'}\n");
    return text + "offsets.topic.num.partitions: 1\ntransaction.state.log.num.partitions: 1\n";
}

std::string topology_file(const Layout& layout) {
    return FileWriter(layout).write();
}

}  // namespace sealane::simulation::deployments
