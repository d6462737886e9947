// Addresses that brokers would advertise and that clients could not use.

#include "common/base/text.hpp"
#include "topology/model/kubernetes.hpp"
#include "topology/model/pair.hpp"
#include "topology/rules/rule_functions.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

bool has_pod_name(const Broker& broker, const Listener& listener) {
    return broker.host && listener.advertised && listener.advertised->host == broker.host->value;
}

// The file does not say whether two namespaces are in one Kubernetes cluster. Its addresses do.
bool is_reached_from_outside(const Topology& topology, const Cluster& cluster) {
    if (kubernetes_of(topology, cluster) == nullptr) return true;
    for (const MirrorProcess* mirror : topology.mirrors_of(cluster.domain.value))
        if (mirror->advertised) return true;
    for (const Broker& broker : cluster.brokers)
        for (const Listener& listener : broker.listeners)
            if (listener.advertised && !has_pod_name(broker, listener)) return true;
    return false;
}

void judge_wildcard(
    Judgement& judgement,
    const std::string& where,
    const Broker& /*broker*/,
    const Listener& listener
) {
    const auto& shown = listener.advertised ? listener.advertised : listener.address;
    if (shown && is_wildcard_host(shown->host) && listener.security == ListenerSecurity::kTls)
        judgement.find(
            listener.address_mark,
            where,
            "clients would be sent to " + shown->to_string(),
            "name the broker's host in `advertised`"
        );
}

void judge_random_port(
    Judgement& judgement, const std::string& where, const Broker& broker, const Listener& listener
) {
    if (!listener.address && broker.host && listener.security == ListenerSecurity::kTls)
        judgement.find(
            listener.address_mark,
            where,
            "it would bind a random port on 127.0.0.1",
            "give it an `address`"
        );
}

void judge_each_listener(Judgement& judgement, const auto& rule) {
    const auto apply = [&](const Cluster& cluster, const Broker& broker, const Listener& listener) {
        const std::string where = concat(
            "broker ", cluster.name.value, "-", broker.id, ", listener ", listener.name.value
        );
        rule(judgement, where, broker, listener);
    };
    const Topology& topology = judgement.topology();
    for (const Cluster& cluster : topology.clusters)
        for (const Broker& broker : cluster.brokers)
            for (const Listener& listener : broker.listeners) apply(cluster, broker, listener);
    for (const PairSide& side : all_pair_sides(topology))
        for (const Broker& broker : side.cluster.brokers)
            if (!broker.pair_listeners.empty()) apply(side.cluster, broker, side.listener(broker));
}

}  // namespace

void judge_unreachable_listeners(Judgement& judgement) {
    judge_each_listener(judgement, judge_wildcard);
}

void judge_listeners_without_address(Judgement& judgement) {
    judge_each_listener(judgement, judge_random_port);
}

void judge_pod_names_of_pairs(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Pair& pair : topology.pairs) {
        const std::vector<PairSide> sides = sides_of(topology, pair);
        const auto is_apart = [&topology](const PairSide& side) {
            return is_reached_from_outside(topology, side.cluster);
        };
        if (std::ranges::none_of(sides, is_apart)) continue;
        for (const PairSide& side : sides) {
            const auto is_hidden = [&side](const Broker& broker) {
                return has_pod_name(broker, side.listener_on_host(broker));
            };
            if (kubernetes_of(topology, side.cluster) == nullptr ||
                std::ranges::none_of(side.cluster.brokers, is_hidden))
                continue;
            judgement.find(
                side.mark(),
                "pair " + pair.name.value,
                "clients outside the Kubernetes cluster of " + side.cluster.name.value +
                    " cannot resolve its pods' names",
                "add advertised: \"kafka-{id}.{cluster}.example.com\" to the pair's clients"
            );
        }
    }
}

}  // namespace sealane::topology
