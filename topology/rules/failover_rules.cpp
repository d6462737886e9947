// Whether a pair can keep the promises of synchronous replication and automatic failover.

#include "topology/model/name_sets.hpp"
#include "topology/model/pair.hpp"
#include "topology/rules/rule_functions.hpp"

#include <algorithm>
#include <array>
#include <set>

namespace sealane::topology {
namespace {

// A setting with which a cluster may lose records that it has acknowledged.
struct LossySetting {
    std::string_view of_topic;
    std::string_view of_broker;
    std::string_view value;
};
constexpr std::array kLossySettings{
    LossySetting{"sealane.flush", "sealane.flush", "os"},
    LossySetting{"unclean.leader.election.enable", "unclean.leader.election.enable", "true"}
};

std::string name_of_pair(const Pair& pair) {
    return "pair " + pair.name.value;
}

void judge_durability(Judgement& judgement, const PairSide& side) {
    const Pair& pair = side.pair;
    const auto refuse = [&](Mark mark, const std::string& who, const std::string& setting) {
        judgement.find(
            mark,
            name_of_pair(pair),
            who + " sets " + setting + ", with which a cluster may lose acknowledged records",
            "remove the setting, or leave the topics asynchronous"
        );
    };
    for (const LossySetting& lossy : kLossySettings) {
        const std::string is_value = "=" + std::string(lossy.value);
        for (const BrokerOption& option : side.cluster.options)
            if (option.key == lossy.of_broker && option.value == lossy.value)
                refuse(
                    option.key.mark,
                    "cluster " + side.cluster.name.value,
                    option.key.value + is_value
                );
        for (const WantedTopic& topic : side.cluster.topics) {
            const std::string& name = topic.name.value;
            const auto set = topic.config.find(std::string(lossy.of_topic));
            if (set != topic.config.end() && set->second == lossy.value &&
                pair.topics.selects(name) && pair.synchronous.selects(name))
                refuse(topic.name.mark, "synchronous topic " + name, set->first + is_value);
        }
    }
}

// The datacenters must be named, or no rule can tell whether they differ.
void judge_third_site(Judgement& judgement, const Pair& pair) {
    const Topology& topology = judgement.topology();
    for (const Text& name : {pair.clusters[0], pair.clusters[1], *pair.witness}) {
        const Cluster* cluster = topology.find_cluster(name.value);
        if (cluster == nullptr || !cluster->datacenter.value.empty()) continue;
        judgement.find(
            cluster->name.mark,
            name_of_pair(pair),
            "cluster " + name.value +
                " names no datacenter, so the witness is not known to be at a third site",
            "give both clusters and the witness a datacenter each"
        );
    }
    const std::string_view domain = topology.domain_of(pair.clusters[0].value);
    if (!domain.empty() && domain == topology.domain_of(pair.clusters[1].value))
        judgement.find(
            pair.failover_mark,
            name_of_pair(pair),
            "both clusters are in domain " + std::string(domain) +
                ", so the standby's mirror could be lost with the primary's site",
            "give each cluster a domain of its own"
        );
}

}  // namespace

void judge_automatic_failover(Judgement& judgement) {
    for (const Pair& pair : judgement.topology().pairs) {
        if (!pair.automatic_failover) continue;
        if (pair.synchronous.include.empty())
            judgement.find(
                pair.failover_mark,
                name_of_pair(pair),
                "it fails over by itself, but has no synchronous topics, so nobody can tell what "
                "a failover would lose",
                "add synchronous: [\"*\"], or write failover: manual"
            );
        if (pair.witness) {
            judge_third_site(judgement, pair);
            continue;
        }
        judgement.find(
            pair.failover_mark,
            name_of_pair(pair),
            "it fails over by itself, but has no witness, so the standby cannot tell a lost "
            "primary from a lost line",
            "name a cluster at a third site as witness, or write failover: manual"
        );
    }
}

void judge_synchronous_topics(Judgement& judgement) {
    for (const Pair& pair : judgement.topology().pairs) {
        if (pair.degrade_after && pair.synchronous.include.empty())
            judgement.find(
                pair.degrade_after_mark,
                name_of_pair(pair),
                "it has degrade_after but no synchronous topics",
                "add synchronous: [\"*\"], or leave degrade_after out"
            );
        if (pair.synchronous.include.empty()) continue;
        if (pair.degrade_after && !pair.witness)
            judgement.find(
                pair.degrade_after_mark,
                name_of_pair(pair),
                "it has degrade_after but no witness, so the standby would not learn that the "
                "primary has continued alone",
                "name a witness, or write degrade_after: never"
            );
        for (const Text& pattern : pair.synchronous.include)
            if (!find_name({NameSet::of(pair.topics), NameSet::just(pattern.value)}))
                judgement.find(
                    pattern.mark,
                    name_of_pair(pair),
                    "synchronous pattern '" + pattern.value + "' matches none of the pair's topics",
                    "correct the pattern, or add it to the pair's topics"
                );
        for (const PairSide& side : sides_of(judgement.topology(), pair))
            if (!side.is_far()) judge_durability(judgement, side);
    }
}

void judge_single_mirrors(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const PairSide& side : all_pair_sides(topology)) {
        const std::string& domain = side.cluster.domain.value;
        if (side.is_far() || side.pair.synchronous.include.empty() ||
            topology.mirrors_of(domain).size() > 1)
            continue;
        judgement.find(
            side.mark(),
            name_of_pair(side.pair),
            "domain " + domain + " has one mirror, whose loss " +
                (side.pair.automatic_failover ? "stops writes or causes a failover"
                                              : "holds up synchronous writes"),
            "list a second mirror of " + domain + " under mirrors, on another host"
        );
    }
}

void judge_second_mirrors(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    std::set<std::string_view> called;
    for (const Link& meeting : topology.meetings()) {
        const std::string_view from = topology.domain_of(meeting.callee().value);
        const std::string_view to = topology.domain_of(meeting.caller().value);
        const bool has_two =
            topology.mirrors_of(from).size() > 1 || topology.mirrors_of(to).size() > 1;
        if (from.empty() || from == to || !has_two || !called.insert(from).second) continue;
        const auto mirrors = topology.mirrors_of(from);
        std::set<HostPort> addresses;
        for (const MirrorProcess* mirror : mirrors)
            if (mirror->address) addresses.insert(*mirror->reach());
        if (!mirrors.empty() && addresses.size() >= mirrors.size()) continue;
        judgement.find(
            mirrors.empty() ? meeting.mark : mirrors.back()->domain.mark,
            "mirror " + std::string(from),
            "the mirrors of " + std::string(to) + " call it over the network for link " +
                meeting.name.value + ", but it has no address of its own",
            "give each mirror of " + std::string(from) + " an address, such as \"10.0.1.11:9790\""
        );
    }
}

}  // namespace sealane::topology
