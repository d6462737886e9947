// Links whose source stops when it is cut off: whether that can be kept.

#include "topology/model/name_sets.hpp"
#include "topology/rules/rule_functions.hpp"

namespace sealane::topology {

void judge_leases(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Link& link : topology.links) {
        if (!link.lease) continue;
        const Cluster* source = topology.find_cluster(link.from.value);
        if (source != nullptr && source->kind == ClusterKind::kKafka)
            judgement.find(
                link.from.mark,
                "link " + link.name.value,
                "cluster " + link.from.value + " is Apache Kafka, which does not honour a lease",
                "leave on_isolation out"
            );
        for (const Link& back : topology.links) {
            const bool leads_back = back.kind == LinkKind::kReplica &&
                                    back.from.value == link.to.value &&
                                    back.to.value == link.from.value;
            if (!leads_back || back.lease || !find_name({source_topics(link), source_topics(back)}))
                continue;
            judgement.find(
                back.mark,
                "link " + back.name.value,
                "it is the reverse link of " + link.name.value +
                    ", and lets an isolated primary accept writes",
                "add on_isolation: stop"
            );
        }
    }
}

void judge_witnesses(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Link& link : topology.links) {
        const Cluster* witness =
            link.witness ? topology.find_cluster(link.witness->value) : nullptr;
        if (witness == nullptr) continue;
        std::string why = witness->kind == ClusterKind::kKafka ? "is Apache Kafka" : "";
        for (const Text& name : {link.from, link.to}) {
            const Cluster* end = topology.find_cluster(name.value);
            if (end == nullptr || !why.empty()) continue;
            if (end == witness) {
                why = "is an end of the link";
            } else if (end->domain.value == witness->domain.value) {
                why = "shares domain " + end->domain.value + ", and so its mirror, with " +
                      name.value;
            } else if (!end->datacenter.value.empty() &&
                       end->datacenter.value == witness->datacenter.value) {
                why = "shares datacenter " + end->datacenter.value + " with " + name.value;
            }
        }
        if (why.empty()) continue;
        judgement.find(
            link.witness->mark,
            "link " + link.name.value,
            "witness " + witness->name.value + " " + why,
            "name a Sealane cluster in a third domain and datacenter"
        );
    }
}

}  // namespace sealane::topology
