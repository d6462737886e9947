#include "topology/deploy/differences.hpp"

#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/kafka/messages/mirror_lease.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/links/mirror_page.hpp"

#include <boost/json/object.hpp>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

namespace sealane::topology {
namespace {

using runtime::Task;

const std::string* option_of(const Cluster& cluster, std::string_view key) {
    const auto found = std::ranges::find(cluster.options, key, [](const BrokerOption& option) {
        return std::string_view(option.key.value);
    });
    return found == cluster.options.end() ? nullptr : &found->value;
}

}  // namespace

boost::json::array differences_json(const Differences& found) {
    boost::json::array rows;
    for (const Difference& one : found)
        rows.push_back(boost::json::object{{"what", one.what}, {"next", one.next}});
    return rows;
}

void find_strange_brokers(const Cluster& cluster, const ClusterState& state, Differences& found) {
    for (const ClusterBroker& broker : state.brokers) {
        if (std::ranges::find(cluster.brokers, broker.id.value, &Broker::id) !=
            cluster.brokers.end())
            continue;
        const std::string id = std::to_string(broker.id.value);
        found.push_back(
            {"broker " + id + " of " + cluster.name.value + " at " + broker.address +
                 " is not in the topology file",
             SuggestedCommand{"cluster drain", {id}, {{"cluster", cluster.name.value}}}.text()}
        );
    }
}

void find_missing_brokers(const Cluster& cluster, const ClusterState& state, Differences& found) {
    for (const Broker& broker : cluster.brokers) {
        const ClusterBroker* const seen = state.broker(BrokerId(broker.id));
        if (seen != nullptr && !seen->fenced) continue;
        found.push_back(
            {"broker " + std::to_string(broker.id) + " of " + cluster.name.value +
                 (seen != nullptr ? " is down"
                                  : " has not joined its cluster, or was removed from it"),
             SuggestedCommand{"status", {cluster.name.value}}.text()}
        );
    }
}

void find_strange_links(
    const Topology& topology,
    const std::string& domain,
    const boost::json::value& page,
    Differences& found
) {
    const boost::json::object* const top = page.if_object();
    const boost::json::value* const links = top != nullptr ? top->if_contains("links") : nullptr;
    if (links == nullptr || !links->is_array()) return;
    for (const boost::json::value& value : links->get_array()) {
        const boost::json::object* const one = value.if_object();
        if (one == nullptr || text_of(*one, "role") != "producer") continue;
        const std::string name = text_of(*one, "link");
        const auto is_it = [&name](const BackupLink& link) { return link.name.value == name; };
        if (topology.find_link(name) != nullptr || std::ranges::any_of(topology.backups, is_it))
            continue;
        found.push_back(
            {"the mirror of domain " + domain + " runs link " + name +
                 ", which is not in the topology file",
             SuggestedCommand{"topology plan"}.text()}
        );
    }
}

Task<Status> find_strange_mirrors(
    ClusterPool& pool, const Pair& pair, Differences& found, Instant deadline
) {
    std::vector<Text> clusters(pair.clusters.begin(), pair.clusters.end());
    if (pair.witness) clusters.push_back(*pair.witness);
    kafka::MirrorLeaseRequest request;
    request.link_name = pair.links[0].value;
    request.wants_risks = true;
    Status asked;
    for (const Text& name : clusters) {
        const auto cluster = pool.get(name.value);
        if (!cluster || pool.silent(name.value) != nullptr) continue;
        const auto heard = co_await (*cluster)->send_any(request, deadline);
        if (!heard) {
            asked = fail(heard.error().in("the mirrors of " + name.value));
            continue;
        }
        std::set<std::string> hosts;
        for (const kafka::MirrorHeartbeat& mirror : heard->mirrors) hosts.insert(mirror.host);
        const std::string domain(pool.topology().domain_of(name.value));
        const std::size_t listed = pool.topology().mirrors_of(domain).size();
        if (hosts.size() <= std::max<std::size_t>(listed, 1)) continue;
        std::string names;
        for (const std::string& host : hosts) names += (names.empty() ? "" : ", ") + host;
        found.push_back(
            {concat("domain ", domain, " has mirrors on ", names, ", but the file lists ", listed),
             "on each host that is not in the file, run: systemctl disable --now sealane-mirror@" +
                 domain}
        );
    }
    co_return asked;
}

Task<Status> find_changed_settings(
    client::ClusterClient& client,
    const Cluster& cluster,
    std::vector<BrokerId> live,
    Differences& found,
    Instant deadline
) {
    using Setting = std::pair<std::string, std::optional<std::string>>;
    std::map<Setting, std::vector<BrokerId>> changed;
    client::Admin admin(client);
    for (const BrokerId broker : live) {
        SEALANE_CO_TRY(
            const auto settings,
            co_await admin.describe_configs(
                {client::ConfigResource::Type::kBroker, std::to_string(broker.value)}, deadline
            )
        );
        for (const auto& [key, entry] : settings) {
            const std::string* const wanted = option_of(cluster, key);
            const bool same = wanted != nullptr && entry.value == *wanted;
            if (entry.changed_live && !same) changed[{key, entry.value}].push_back(broker);
        }
    }
    if (changed.empty()) co_return Status{};
    SEALANE_CO_TRY(
        const auto for_all,
        co_await admin.describe_configs({client::ConfigResource::Type::kBroker, ""}, deadline)
    );
    for (const auto& [setting, brokers] : changed) {
        const auto& [key, value] = setting;
        // A broker also shows a changed duration under its names with coarser units.
        const bool is_coarser = key.ends_with(".hours") || key.ends_with(".minutes");
        if (is_coarser && !for_all.contains(key)) continue;
        const SuggestedCommand unset{
            "cluster config set", {}, {{"unset", key}, {"cluster", cluster.name.value}}
        };
        std::string revert;
        if (for_all.contains(key) && for_all.at(key).value == value) {
            revert = unset.text();
        } else {
            for (const BrokerId broker : brokers) {
                revert += revert.empty() ? "" : " && ";
                revert += unset.with({{"broker", std::to_string(broker.value)}}).text();
            }
        }
        const std::string* const wanted = option_of(cluster, key);
        found.push_back(
            {key + " of " + cluster.name.value + " was changed at broker " + id_list(brokers) +
                 (value ? " to " + *value : "") +
                 (wanted != nullptr ? "; the file says " + *wanted : "; the file does not set it"),
             "add it to `options` of " + cluster.name.value + ", or revert it: " + revert}
        );
    }
    co_return Status{};
}

Difference difference_of(const PlannedProcess& process) {
    std::string what = process.name + " on " + process.process.host;
    const auto files = process.changed();
    if (process.is_retired) {
        what += process.process.cluster.empty()
                    ? " is still configured for links that the topology file does not give it"
                    : " has left the topology file, but is still configured";
    } else if (!process.there.active) {
        what += " is not running";
    } else if (!files.empty()) {
        what += " has a different " + files.front()->path;
    } else {
        what += " started before its " + process.wanted.front().path + " was changed";
    }
    return {std::move(what), SuggestedCommand{"topology plan"}.text()};
}

}  // namespace sealane::topology
