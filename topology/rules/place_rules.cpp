// Addresses, folders and datacenters: what cannot be in one place.

#include "topology/model/data_directories.hpp"
#include "topology/model/pair.hpp"
#include "topology/rules/file_paths.hpp"
#include "topology/rules/rule_functions.hpp"

#include <algorithm>
#include <map>

namespace sealane::topology {

namespace {

struct Claim {
    std::string who;
    std::string what;  // a path; for an address the machine, if that is known
    HostPort address;
    Mark mark;
    const Broker* broker = nullptr;  // that claims a path
};

bool is_any(const std::string& host) {
    return host == "0.0.0.0" || host == "::";
}

// Both have the same port.
bool collide(const HostPort& a, const HostPort& b) {
    if (a.host == b.host) return true;
    // A wildcard takes the port on its own machine; only loopback is surely that machine's.
    return (is_any(a.host) && (is_any(b.host) || is_loopback(b.host))) ||
           (is_any(b.host) && is_loopback(a.host));
}

// Claims of one port, sorted by which others they can collide with. Every machine has a loopback
// and a wildcard address of its own.
class PortClaims {
 public:
    [[nodiscard]] std::vector<const std::vector<std::size_t>*> rivals_of(const Claim& claim) {
        if (!is_local(claim)) return {&by_host_[claim.address.host]};
        if (machine_named_by(claim).empty()) return {&local_};
        return {&by_machine_[""], &by_machine_[machine_named_by(claim)]};
    }
    void add(const Claim& claim, std::size_t number) {
        if (!is_local(claim)) return by_host_[claim.address.host].push_back(number);
        local_.push_back(number);
        by_machine_[machine_named_by(claim)].push_back(number);
    }

 private:
    static bool is_local(const Claim& claim) {
        return is_any(claim.address.host) || is_loopback(claim.address.host);
    }
    // Empty if the claim may be on any machine.
    static std::string machine_named_by(const Claim& claim) {
        return is_loopback(claim.what) ? "" : claim.what;
    }
    std::map<std::string, std::vector<std::size_t>> by_host_;
    std::vector<std::size_t> local_;
    std::map<std::string, std::vector<std::size_t>> by_machine_;  // the same claims as local_
};

// The first of `claims` that is in one of the ascending `lists` and conflicts; null if none does.
template <class Conflicts>
const Claim* first_rival(
    const std::vector<Claim>& claims,
    const std::vector<const std::vector<std::size_t>*>& lists,
    const Conflicts& conflicts
) {
    std::size_t first = claims.size();
    for (const std::vector<std::size_t>* list : lists) {
        const auto found =
            std::ranges::find_if(*list, [&](std::size_t i) { return conflicts(claims[i]); });
        if (found != list->end()) first = std::min(first, *found);
    }
    return first < claims.size() ? &claims[first] : nullptr;
}

std::string name_of_broker(const Cluster& cluster, const Broker& broker) {
    return "broker " + cluster.name.value + "-" + std::to_string(broker.id);
}

// Empty if the file does not say on which host the broker runs.
std::string machine_of(const Broker& broker) {
    if (broker.host) return broker.host->value;
    for (const Listener& listener : broker.listeners) {
        const auto& address = listener.advertised ? listener.advertised : listener.address;
        if (address && !is_any(address->host)) return address->host;
    }
    return {};
}

std::vector<Listener> all_listeners_of(
    const Topology& topology, const Cluster& cluster, const Broker& broker
) {
    std::vector<Listener> listeners = broker.listeners;
    for (const PairSide& side : pair_sides_of(topology, cluster)) {
        listeners.push_back(side.listener(broker));
        for (const HostPort& address : second_addresses_at(topology, side.pair, broker)) {
            Listener& second = listeners.emplace_back(side.listener(broker));
            second.name.value += " (second address)";
            second.address = address;
        }
    }
    return listeners;
}

std::vector<Claim> claimed_addresses(const Topology& topology) {
    std::vector<Claim> claims;
    for (const Cluster& cluster : topology.clusters) {
        for (const Broker& broker : cluster.brokers) {
            const std::string who = name_of_broker(cluster, broker);
            const std::string machine = machine_of(broker);
            for (const Listener& listener : all_listeners_of(topology, cluster, broker)) {
                if (!listener.address) continue;
                claims.push_back(
                    {who + ", listener " + listener.name.value,
                     machine,
                     *listener.address,
                     listener.address_mark}
                );
            }
            if (broker.admin)
                claims.push_back({who + ", admin", machine, *broker.admin, broker.admin_mark});
        }
    }
    for (const MirrorProcess& mirror : topology.mirrors) {
        if (!mirror.admin) continue;
        claims.push_back(
            {"mirror " + mirror.domain.value + ", admin",
             mirror.host ? mirror.host->value : "",
             *mirror.admin,
             mirror.admin_mark}
        );
    }
    return claims;
}

bool are_on_different_hosts(const Claim& one, const Claim& other) {
    if (one.broker == nullptr || other.broker == nullptr) return false;
    const std::string first = machine_of(*one.broker);
    const std::string second = machine_of(*other.broker);
    return first != second && !first.empty() && !second.empty() && !is_loopback(first) &&
           !is_loopback(second);
}

std::vector<Claim> claimed_folders(const Topology& topology) {
    std::vector<Claim> claims;
    for (const Cluster& cluster : topology.clusters) {
        for (const Broker& broker : cluster.brokers) {
            for (const std::string& path : split_directories(topology.data_dir_of(cluster, broker)))
                claims.push_back(
                    {name_of_broker(cluster, broker),
                     normal_path(path),
                     {},
                     broker.data_dir ? broker.data_dir->mark : broker.mark,
                     &broker}
                );
        }
    }
    for (const MirrorProcess& mirror : topology.mirrors) {
        if (!mirror.data_dir) continue;
        claims.push_back(
            {"mirror " + mirror.domain.value,
             normal_path(mirror.data_dir->value),
             {},
             mirror.data_dir->mark}
        );
    }
    return claims;
}

}  // namespace

void judge_addresses(Judgement& judgement) {
    const std::vector<Claim> claims = claimed_addresses(judgement.topology());
    std::map<std::uint16_t, PortClaims> ports;
    for (std::size_t i = 0; i < claims.size(); ++i) {
        const Claim& here = claims[i];
        if (here.address.port == 0) continue;
        PortClaims& port = ports[here.address.port];
        const Claim* there = first_rival(claims, port.rivals_of(here), [&here](const Claim& other) {
            return collide(here.address, other.address);
        });
        port.add(here, i);
        if (there == nullptr) continue;
        judgement.find(
            here.mark,
            here.who,
            here.address.to_string() + " is taken by " + there->who,
            "choose another port"
        );
    }
}

void judge_data_dirs(Judgement& judgement) {
    const std::vector<Claim> claims = claimed_folders(judgement.topology());
    PathIndex folders;
    for (std::size_t i = 0; i < claims.size(); ++i) {
        const Claim& here = claims[i];
        // A repeated id is another rule's.
        const auto is_another = [&here](const Claim& other) {
            if (other.who == here.who) return here.broker != nullptr && here.broker == other.broker;
            return !are_on_different_hosts(here, other);
        };
        const Claim* there = first_rival(claims, folders.overlapping(here.what), is_another);
        folders.add(here.what, i);
        if (there == nullptr) continue;
        judgement.find(
            here.mark,
            here.who,
            "its data folder " + here.what + " overlaps with that of " + there->what + " of " +
                there->who,
            "give each a folder of its own"
        );
    }
}

void judge_plain_listeners(Judgement& judgement) {
    for (const Cluster& cluster : judgement.topology().clusters) {
        for (const Broker& broker : cluster.brokers) {
            for (const Listener& listener :
                 all_listeners_of(judgement.topology(), cluster, broker)) {
                if (listener.security != ListenerSecurity::kPlain || !listener.address) continue;
                if (is_loopback(listener.address->host)) continue;
                judgement.find(
                    listener.address_mark,
                    name_of_broker(cluster, broker) + ", listener " + listener.name.value,
                    "is plain and reachable at " + listener.address->to_string(),
                    "bind it to 127.0.0.1, or use tls: domain"
                );
            }
        }
    }
}

void judge_standby_places(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Link& link : topology.links) {
        const Cluster* source = topology.find_cluster(link.from.value);
        const Cluster* target = topology.find_cluster(link.to.value);
        if (link.kind != LinkKind::kReplica || source == nullptr || target == nullptr) continue;
        const std::string& place = source->datacenter.value;
        if (source == target || place.empty() || place != target->datacenter.value) continue;
        judgement.find(
            link.to.mark,
            "link " + link.name.value,
            "source and standby are both in datacenter " + place,
            "put the standby into another datacenter"
        );
    }
}

}  // namespace sealane::topology
