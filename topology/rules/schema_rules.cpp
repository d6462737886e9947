// Whether the schema IDs in replicated records keep their meaning.

#include "topology/model/name_sets.hpp"
#include "topology/rules/rule_functions.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

// Empty if the cluster has none.
std::string registry_url(const Topology& topology, const Text& name) {
    const Cluster* const cluster = topology.find_cluster(name.value);
    return cluster != nullptr && cluster->schema_registry ? cluster->schema_registry->url : "";
}

// A registry has one mode and one series of IDs, so it can follow only one link.
void judge_import(Judgement& judgement, const Link& link) {
    const Topology& topology = judgement.topology();
    const std::string url = registry_url(topology, link.to);
    if (url.empty()) return;
    const auto find = [&](const std::string& what, const std::string& fix) {
        judgement.find(link.schemas_mark, "link " + link.name.value, what, fix);
    };
    if (url == registry_url(topology, link.from))
        find("both clusters use the registry " + url, "remove schemas: import");
    bool is_reverse = false;  // its target is the first primary
    for (const Link& other : topology.links) {
        if (&other == &link) break;
        is_reverse = is_reverse || (other.schemas.imports && other.from.value == link.to.value);
        if (other.schemas.imports && registry_url(topology, other.to) == url)
            find(
                "link " + other.name.value + " imports into the registry of " + link.to.value +
                    " too",
                "keep schemas: import on one link, which copies all schemas"
            );
    }
    // A link into a pair registers its schemas at the primary.
    for (const Link& other : topology.links)
        if (!is_reverse && !other.schemas.empty() && !other.or_to &&
            registry_url(topology, other.to) == url)
            find(
                "link " + other.name.value + " registers schemas in the registry of " +
                    link.to.value + ", which IMPORT mode refuses",
                "let that link write to the primary"
            );
}

}  // namespace

void judge_schema_translations(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Link& link : topology.links) {
        if (link.schemas.imports) judge_import(judgement, link);
        if (link.schemas.empty() && !link.schemas.imports) continue;
        const std::string where = "link " + link.name.value;
        std::vector<Text> ends = link.sources();
        for (const Link& one : link.per_target()) ends.push_back(one.to);
        for (const Text& end : ends)
            if (registry_url(topology, end).empty())
                judgement.find(
                    link.schemas_mark,
                    where,
                    "cluster " + end.value + " has no schema_registry",
                    "add it to the cluster"
                );
        for (const auto* globs : {&link.schemas.keys, &link.schemas.values})
            for (const std::string& glob : *globs)
                if (!find_name({source_topics(link), NameSet::just(glob)}))
                    judgement.find(
                        link.schemas_mark,
                        where,
                        "'" + glob + "' matches none of its topics",
                        "use the topics' names at the source"
                    );
    }
}

void judge_untranslated_schemas(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Link& link : topology.links) {
        const std::string own = registry_url(topology, link.from);
        if (link.kind != LinkKind::kAggregate || own.empty() || !link.schemas.empty()) continue;
        const auto has_another = [&](const Text& cluster) {
            const std::string url = registry_url(topology, cluster);
            return !url.empty() && url != own;
        };
        const Text* other = &link.to;
        if (registry_url(topology, link.to).empty()) {
            const auto beside = std::ranges::find_if(topology.links, [&](const Link& one) {
                return one.to.value == link.to.value && has_another(one.from) &&
                       find_name({target_topics(link), target_topics(one)});
            });
            if (beside != topology.links.end()) other = &beside->from;
        }
        if (has_another(*other))
            judgement.find(
                link.topics.mark,
                "link " + link.name.value,
                link.from.value + " and " + other->value +
                    " have different schema registries, so consumers at " + link.to.value +
                    " may decode its records with a wrong schema",
                "add schemas: true to the link"
            );
    }
}

}  // namespace sealane::topology
