// What may flow between security domains, and whether it is protected on the way.

#include "common/base/text.hpp"
#include "topology/model/name_sets.hpp"
#include "topology/model/patterns_text.hpp"
#include "topology/rules/rule_functions.hpp"

#include <algorithm>
#include <map>

namespace sealane::topology {

namespace {

// The two domains of a link, when both ends are known and differ.
struct Passage {
    std::string_view from;
    std::string_view to;
    friend auto operator<=>(const Passage&, const Passage&) = default;
};
std::optional<Passage> passage_of(const Topology& topology, const Link& link) {
    const Cluster* source = topology.find_cluster(link.from.value);
    const Cluster* target = topology.find_cluster(link.to.value);
    if (source == nullptr || target == nullptr) return std::nullopt;
    const Passage passage{source->domain.value, target->domain.value};
    const bool known = topology.find_domain(passage.from) != nullptr &&
                       topology.find_domain(passage.to) != nullptr;
    if (!known || passage.from == passage.to) return std::nullopt;
    return passage;
}

enum class Carried { kRecords, kRightsToo, kUsersToo, kSchemasToo };

// The topics of the crossings that allow `what`, for each passage.
std::map<Passage, std::vector<NameSet>> allowed(const Topology& topology, Carried what) {
    std::map<Passage, std::vector<NameSet>> sets;
    for (const Crossing& crossing : topology.crossings) {
        if (what == Carried::kRightsToo && !crossing.acls) continue;
        if (what == Carried::kUsersToo && !crossing.users) continue;
        if (what == Carried::kSchemasToo && !crossing.schemas) continue;
        sets[{crossing.from.value, crossing.to.value}].push_back(NameSet::of(crossing.topics));
    }
    return sets;
}

std::string between(const Passage& passage) {
    return "from domain " + std::string(passage.from) + " to " + std::string(passage.to);
}

// Explains a flow whose cluster the link does not name itself. It is empty for other flows.
std::string why_it_flows(const Topology& topology, const Link& flow) {
    for (const auto& [end, third] :
         {std::pair(&flow.from, &flow.third_from), std::pair(&flow.to, &flow.third_to)})
        if (*third && topology.find_pair((*third)->pair)->far->cluster == end->value)
            return "; the link follows pair " + (*third)->pair + " to its far standby " +
                   end->value;
    return "";
}

// Returns the edit that permits the link's topics, and no others.
std::string permitting_edit(const Topology& topology, const Link& link, const Passage& passage) {
    std::vector<const Crossing*> crossings;
    std::vector<NameSet> permitted;
    for (const Crossing& crossing : topology.crossings) {
        if (Passage{crossing.from.value, crossing.to.value} != passage) continue;
        crossings.push_back(&crossing);
        permitted.push_back(NameSet::of(crossing.topics));
    }
    // Another crossing would silently overrule an exclusion.
    for (const Crossing* crossing : crossings)
        for (const Text& excluded : crossing->topics.exclude)
            if (find_name({source_topics(link), NameSet::just(excluded.value)}, permitted))
                return concat(
                    "exclude ",
                    quoted_patterns({excluded.value}),
                    " from its topics, or remove that exclusion from the crossing at line ",
                    excluded.mark.line
                );
    NameSet missing = source_topics(link);
    std::erase_if(missing.include, [&](const std::string& pattern) {
        return !find_name({NameSet{{pattern}, missing.exclude}}, permitted);
    });
    std::erase_if(missing.exclude, [&missing](const std::string& pattern) {
        return !share_names(NameSet::just(pattern), NameSet{missing.include, {}});
    });
    // Of several crossings, each has its own reason and record rules.
    if (crossings.size() == 1 && missing.exclude.empty())
        return concat(
            "narrow its topics, or add ",
            quoted_patterns(missing.include),
            " to the topics of the crossing at line ",
            crossings.front()->topics.mark.line
        );
    return concat(
        crossings.empty() ? "" : "narrow its topics, or ",
        "add this entry to crossings: {from: ",
        passage.from,
        ", to: ",
        passage.to,
        ", topics: ",
        patterns_text(missing),
        ", why: REASON}"
    );
}

}  // namespace

void judge_permissions(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    auto permitted = allowed(topology, Carried::kRecords);
    for (const Link& link : topology.all_flows()) {
        const auto passage = passage_of(topology, link);
        if (!passage || link.topics.include.empty()) continue;
        const std::vector<NameSet>& crossings = permitted[*passage];
        const auto slipping = find_name({source_topics(link)}, crossings);
        if (!slipping) continue;
        if (crossings.empty()) {
            judgement.find(
                link.from.mark,
                "link " + link.name.value,
                "no crossing allows anything " + between(*passage) + why_it_flows(topology, link),
                permitting_edit(topology, link, *passage)
            );
        } else {
            judgement.find(
                link.topics.mark,
                "link " + link.name.value,
                "it would replicate topics such as '" + *slipping + "', which no crossing allows " +
                    between(*passage) + why_it_flows(topology, link),
                permitting_edit(topology, link, *passage)
            );
        }
    }
}

void judge_unused_crossings(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    std::map<Passage, std::vector<NameSet>> replicated;
    for (const Link& link : topology.all_flows())
        replicated[{topology.domain_of(link.from.value), topology.domain_of(link.to.value)}]
            .push_back(source_topics(link));
    for (const Crossing& crossing : topology.crossings) {
        if (crossing.from.value == crossing.to.value) continue;  // another rule's
        const NameSet permitted = NameSet::of(crossing.topics);
        const auto uses_it = [&permitted](const NameSet& topics) {
            return may_overlap(topics, permitted) && find_name({topics, permitted});
        };
        if (std::ranges::any_of(replicated[{crossing.from.value, crossing.to.value}], uses_it))
            continue;
        judgement.find(
            crossing.mark,
            "crossing " + crossing.from.value + "->" + crossing.to.value,
            "no link uses it",
            "remove it"
        );
    }
}

void judge_crossings_within(Judgement& judgement) {
    for (const Crossing& crossing : judgement.topology().crossings) {
        if (crossing.from.value != crossing.to.value || crossing.from.value.empty()) continue;
        judgement.find(
            crossing.mark,
            "crossing " + crossing.from.value + "->" + crossing.to.value,
            "both sides are the same domain",
            "remove it, or correct the domains"
        );
    }
}

void judge_plain_between_domains(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Link& link : topology.all_flows()) {
        if (!passage_of(topology, link)) continue;
        for (const Text* end : {&link.from, &link.to}) {
            const Cluster* cluster = topology.find_cluster(end->value);
            if (cluster->has_tls_listener()) continue;
            judgement.find(
                end->mark,
                "link " + link.name.value,
                "cluster " + cluster->name.value + " offers no TLS listener",
                cluster->kind == ClusterKind::kKafka
                    ? "set its tls, and name its TLS port in bootstrap"
                    : "add a listener with tls: domain"
            );
        }
    }
}

void judge_rights_between_domains(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    auto permitted = allowed(topology, Carried::kRightsToo);
    for (const Link& link : topology.flows()) {
        const auto passage = passage_of(topology, link);
        const Pair* const pair = topology.find_pair(link.common_pair());
        const bool has_acls =
            link.acls || (pair != nullptr && (pair->acls || pair->access.has_acls()));
        if (!has_acls || !passage || link.topics.include.empty()) continue;
        const auto slipping = find_name({source_topics(link)}, permitted[*passage]);
        if (!slipping) continue;
        judgement.find(
            link.acls_mark,
            "link " + link.name.value,
            "ACLs of topics such as '" + *slipping + "' would be replicated " + between(*passage) +
                ", which no crossing allows",
            pair != nullptr && !pair->acls && pair->access.has_acls()
                ? std::string(
                      "add acls: true to the crossing, because the pair's access declares ACLs"
                  )
                : std::string("add acls: true to the crossing, or remove it from the ") +
                      (pair != nullptr ? "pair" : "link")
        );
    }
}

void judge_schemas_between_domains(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    auto permitted = allowed(topology, Carried::kSchemasToo);
    for (const Link& link : topology.flows()) {
        const auto passage = passage_of(topology, link);
        if (!passage) continue;
        // An import copies the whole registry, as the replication of its topic does.
        if (link.schemas.imports &&
            find_name({NameSet::just(config::kRegistryTopics.front())}, permitted[*passage]))
            judgement.find(
                link.schemas_mark,
                "link " + link.name.value,
                "the schemas of all topics would be replicated " + between(*passage) +
                    ", which no crossing allows",
                "give the crossing schemas: true, and add _schemas to its topics"
            );
        if (link.schemas.empty()) continue;
        NameSet translated{link.schemas.values, {}};
        std::ranges::copy(link.schemas.keys, std::back_inserter(translated.include));
        if (link.schemas.detects) translated.alternatives.push_back({{"*"}, link.schemas.excluded});
        if (const auto slipping = find_name({source_topics(link), translated}, permitted[*passage]))
            judgement.find(
                link.schemas_mark,
                "link " + link.name.value,
                "schemas of topics such as '" + *slipping + "' would be replicated " +
                    between(*passage) + ", which no crossing allows",
                "add schemas: true to the crossing"
            );
    }
}

void judge_users_between_domains(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    auto permitted = allowed(topology, Carried::kUsersToo);
    for (const Link& link : topology.flows()) {
        const Pair* const pair = topology.find_pair(link.common_pair());
        const auto passage = passage_of(topology, link);
        if (pair == nullptr || !passage) continue;
        const bool offers_scram = pair->sasl && pair->sasl->offers_scram();
        if (!offers_scram && pair->access.password_files.empty()) continue;
        if (!find_name({source_topics(link)}, permitted[*passage])) continue;
        judgement.find(
            offers_scram ? pair->sasl->mark : pair->mark,
            "pair " + pair->name.value,
            "the SCRAM credentials of its users would be replicated " + between(*passage) +
                ", which no crossing allows",
            "add users: true to the crossing"
        );
    }
}

}  // namespace sealane::topology
