// Whether record rules can be applied, and whether records could get around them.

#include "topology/model/crossing_records.hpp"
#include "topology/rules/file_paths.hpp"
#include "topology/rules/rule_functions.hpp"

#include <algorithm>
#include <array>

namespace sealane::topology {
namespace {

std::string crossing_label(const Crossing& crossing) {
    return "crossing " + crossing.from.value + "->" + crossing.to.value;
}

void judge_sources_of_rules(Judgement& judgement, const Link& link) {
    const Topology& topology = judgement.topology();
    const auto find = [&](const std::string& what, const std::string& fix) {
        judgement.find(link.mark, "link " + link.name.value, what, fix);
    };
    std::set<std::string> keys;
    for (const Text& name : link.sources()) {
        const Cluster* const source = topology.find_cluster(name.value);
        if (source == nullptr) continue;
        if (config::needs_registry(link.records) && !source->schema_registry)
            find(
                "its record rules read Avro or Protobuf, but " + name.value +
                    " has no schema_registry",
                "add it to the cluster"
            );
        if (!config::needs_hash_key(link.records)) continue;
        if (source->hash_key_file.empty())
            return find(
                "its record rules hash, but domain " + source->domain.value + " has no hash_key",
                "run (umask 077; openssl rand -hex 32 >FILE), and add hash_key: FILE to the domain"
            );
        keys.insert(normal_path(source->hash_key_file));
    }
    if (keys.size() > 1)
        find(
            "its two sources would hash with different keys", "give both domains the same hash_key"
        );
}

void judge_order_of_rules(Judgement& judgement, const Link& link) {
    const auto find = [&](const std::string& what, const std::string& fix) {
        judgement.find(link.mark, "link " + link.name.value, what, fix);
    };
    for (auto rule = link.records.begin(); rule != link.records.end(); ++rule) {
        const auto shared_with = [&](const NameSet& other) {
            return find_name({source_topics(link), topics_of_rule(*rule), other});
        };
        if (!shared_with(NameSet::just("*")))
            find("a record rule matches none of its topics", "use the topics' names at the source");
        if (rule->key == config::KeyAction::kHash && !link.schemas.keys.empty() &&
            shared_with({link.schemas.keys, {}}))
            find(
                "a hashed key has no schema ID to translate",
                "use key: hash_fields, or remove those topics from schemas.keys"
            );
        if (!rule->masks()) continue;
        for (auto later = rule + 1; later != link.records.end(); ++later)
            if (const auto topic = shared_with(topics_of_rule(*later));
                topic && (later->masks() || !later->where.empty()))
                find(
                    "a record rule for topics such as '" + *topic +
                        "' would see records that an earlier rule has masked",
                    "merge the two rules, or give them different topics"
                );
    }
}

void judge_translation_for_rules(Judgement& judgement, const Link& link) {
    const config::SchemaTopics& schemas = link.schemas;
    // Between two registries, JSON keys may have schemas too.
    const bool has_registries =
        std::ranges::all_of(std::array{&link.from, &link.to}, [&](const Text* name) {
            const Cluster* const cluster = judgement.topology().find_cluster(name->value);
            return cluster != nullptr && cluster->schema_registry.has_value();
        });
    for (const bool is_key : {false, true}) {
        std::vector<NameSet> translated{{is_key ? schemas.keys : schemas.values, {}}};
        // The link detects IDs only in the topics that none of its lists names.
        NameSet detected{{"*"}, schemas.excluded};
        std::ranges::copy(
            is_key ? schemas.values : schemas.keys, std::back_inserter(detected.exclude)
        );
        if (schemas.detects) translated.push_back(std::move(detected));
        for (const config::RecordRule& rule : link.records) {
            if (!rule.needs_translation_of(is_key) &&
                !(rule.reduces_schema_of(is_key) && has_registries))
                continue;
            if (const auto topic =
                    find_name({source_topics(link), topics_of_rule(rule)}, translated))
                return judgement.find(
                    link.mark,
                    "link " + link.name.value,
                    std::string("a record rule gives the ") + (is_key ? "keys" : "values") +
                        " of topics such as '" + *topic +
                        "' a reduced schema, but the link does not translate their schema IDs",
                    "add schemas: true to the link, and to its crossing if it has one"
                );
        }
    }
}

// A rejoin keeps the unreplicated records of a topic in salvage.TOPIC.
void judge_salvage_of_rules(Judgement& judgement, const Crossing& crossing) {
    const Topology& topology = judgement.topology();
    const NameSet topics = NameSet::of(crossing.topics);
    if (!find_name({NameSet::just("salvage.*")}, {topics})) return;
    NameSet salvage;
    for (const std::string& glob : topics.include)
        salvage.include.push_back("salvage." + glob + (glob.ends_with('*') ? "" : "*"));
    for (const Link& link : topology.flows_at(crossing.from.value)) {
        if (topology.domain_of(link.from.value) != crossing.from.value ||
            topology.domain_of(link.to.value) != crossing.to.value)
            continue;
        if (const auto topic = find_name({source_topics(link), salvage}))
            judgement.find(
                link.topics.mark,
                "link " + link.name.value,
                "it would replicate salvaged records in topics such as '" + *topic +
                    "' without their record rules",
                R"(exclude "salvage.*" from its topics)"
            );
    }
}

void judge_overlaps_of_rules(Judgement& judgement, const Crossing& crossing) {
    for (const Crossing& other : judgement.topology().crossings) {
        if (&other == &crossing || other.from.value != crossing.from.value ||
            other.to.value != crossing.to.value)
            continue;
        if (const auto topic = find_name({NameSet::of(other.topics), NameSet::of(crossing.topics)}))
            judgement.find(
                other.topics.mark,
                crossing_label(other),
                "it allows topics such as '" + *topic +
                    "', for which another crossing has record rules",
                "exclude them here, or narrow that crossing's topics"
            );
    }
}

// A crossing names only what may cross, so that a name that matches nothing allows nothing.
void judge_exceptions_in_rules(Judgement& judgement, const Crossing& crossing) {
    const auto is_denylist = [](const config::RecordCondition* one) {
        using enum config::RecordCondition::Test;
        return one->test == kNotIn || (one->test == kAbsent && !one->name.empty());
    };
    for (const config::RecordRule& rule : crossing.records) {
        if (topics_of_rule(rule) != NameSet::of(crossing.topics))
            judgement.find(
                crossing.mark,
                crossing_label(crossing),
                "a record rule has its own topics, so a topic that it misses would bypass it",
                "remove the rule's topics, and write one crossing for each set of rules"
            );
        if (std::ranges::any_of(config::tests_in(rule.where), is_denylist))
            judgement.find(
                crossing.mark,
                crossing_label(crossing),
                "with not_in or exists: false, a misspelling would let every record cross",
                "list what may cross with in, or move the rule to the link if it protects nothing"
            );
    }
}

bool is_rule_of_crossing(
    const Topology& topology, const Link& link, const config::RecordRule& rule
) {
    return std::ranges::any_of(topology.crossings, [&](const Crossing& crossing) {
        return crossing.from.value == topology.domain_of(link.from.value) &&
               crossing.to.value == topology.domain_of(link.to.value) &&
               std::ranges::count(crossing.records, rule) > 0;
    });
}

// A pattern that the link's own rule covers only in part admits new topics that bypass the rule. A
// pattern that no rule touches is meant to have none.
void judge_reach_of_rule(Judgement& judgement, const Link& link, const config::RecordRule& rule) {
    std::vector<NameSet> covered;
    for (const config::RecordRule& other : link.records) {
        // A filter is no substitute for a mask, nor the other way round, unless the link gives it
        // to other topics.
        const bool is_alike =
            (rule.masks() && other.masks()) || (!rule.where.empty() && !other.where.empty());
        const bool is_alternative = (other.masks() || !other.where.empty()) &&
                                    !is_rule_of_crossing(judgement.topology(), link, other) &&
                                    !find_name({topics_of_rule(rule), topics_of_rule(other)});
        if (is_alike || is_alternative) covered.push_back(topics_of_rule(other));
    }
    for (const Text& glob : link.topics.include) {
        const NameSet pattern = NameSet::just(glob.value);
        if (!find_name({source_topics(link), pattern, topics_of_rule(rule)})) continue;
        // The rule's own exclusions are deliberate.
        std::vector<NameSet> known = covered;
        if (!rule.excluded_topics.empty()) known.push_back({rule.excluded_topics, {}});
        if (const auto topic = find_name({source_topics(link), pattern}, known))
            return judgement.find(
                link.topics.mark,
                "link " + link.name.value,
                "a new topic such as '" + *topic + "' would match '" + glob.value +
                    "', and bypass the record rule for '" + rule.topics.front() + "'",
                "remove the rule's topics, or write them as {include: [\"*\"], exclude: [...]} to "
                "name the exceptions"
            );
    }
}

// The same for a crossing without rules whose pattern excludes the topics of one with rules.
void judge_reach_of_crossing(Judgement& judgement, const Crossing& ruled, const Crossing& open) {
    const Topology& topology = judgement.topology();
    for (const Link& link : topology.flows_at(ruled.from.value)) {
        if (topology.domain_of(link.from.value) != ruled.from.value ||
            topology.domain_of(link.to.value) != ruled.to.value)
            continue;
        for (const Text& selected : link.topics.include)
            for (const Text& allowed : open.topics.include) {
                const auto shared_with = [&](const Crossing& crossing) {
                    return find_name(
                        {source_topics(link),
                         NameSet::just(selected.value),
                         NameSet::just(allowed.value),
                         NameSet::of(crossing.topics)}
                    );
                };
                const auto masked = shared_with(ruled);
                if (const auto topic = masked ? shared_with(open) : std::nullopt)
                    return judgement.find(
                        open.topics.mark,
                        crossing_label(open),
                        "a new topic such as '" + *topic + "' would match '" + allowed.value +
                            "', and bypass the record rules for '" + *masked + "'",
                        "list the topics that need no rule here, instead of a pattern"
                    );
            }
    }
}

// An envelope's filter withholds tombstones, because it expects a delete event before each.
void judge_filter_after_tombstones(
    Judgement& judgement, const Link& link, const config::RecordRule& rule
) {
    using config::Deletions;
    if (rule.envelope == config::Envelope::kNone || rule.deletions == Deletions::kAllKeys ||
        rule.tested_fields().empty())
        return;
    const auto writes_tombstones = [](const config::RecordRule& one) {
        return one.deletions == Deletions::kAllKeys ||
               (one.deletions == Deletions::kTombstones && one.envelope != config::Envelope::kNone);
    };
    for (const Link& earlier : judgement.topology().links)
        if (earlier.to.value == link.from.value &&
            std::ranges::any_of(earlier.records, writes_tombstones) &&
            find_name({target_topics(earlier), source_topics(link), topics_of_rule(rule)}))
            return judgement.find(
                link.mark,
                "link " + link.name.value,
                "its filter withholds the tombstones with which " + earlier.name.value +
                    " replaces delete events",
                "set deletions: all_keys here, or remove deletions from that link's rule"
            );
}

}  // namespace

void judge_withheld_deletions(Judgement& judgement) {
    const auto judge_rule = [&](Mark mark, const std::string& where, const config::RecordRule& rule
                            ) {
        const std::vector<std::string> fields = rule.tested_fields();
        if (fields.empty() || !rule.lacks_choice_of_deletions() ||
            rule.key == config::KeyAction::kDrop)
            return;
        judgement.find(
            mark,
            where,
            "a tombstone has no field " + fields.front() +
                ", so the filter withholds deletions, and the target keeps deleted rows",
            "add envelope: debezium for change events, deletions: tombstones or all_keys for "
            "other tables, or deletions: withhold if nothing is deleted"
        );
    };
    const Topology& topology = judgement.topology();
    for (const Crossing& crossing : topology.crossings)
        for (const config::RecordRule& rule : crossing.records)
            judge_rule(crossing.mark, crossing_label(crossing), rule);
    for (const Link& link : topology.links)
        for (const config::RecordRule& rule : link.records) {
            judge_filter_after_tombstones(judgement, link, rule);
            if (!is_rule_of_crossing(topology, link, rule))
                judge_rule(link.mark, "link " + link.name.value, rule);
        }
}

void judge_open_record_rules(Judgement& judgement) {
    for (const Link& link : judgement.topology().links)
        for (const config::RecordRule& rule : link.records)
            if ((rule.masks() || !rule.where.empty()) &&
                !is_rule_of_crossing(judgement.topology(), link, rule))
                judge_reach_of_rule(judgement, link, rule);
    const std::vector<Crossing>& crossings = judgement.topology().crossings;
    for (const Crossing& ruled : crossings) {
        if (ruled.records.empty()) continue;
        for (const Crossing& open : crossings)
            // An overlap is an error of its own.
            if (open.records.empty() && open.from.value == ruled.from.value &&
                open.to.value == ruled.to.value &&
                !share_names(NameSet::of(open.topics), NameSet::of(ruled.topics)))
                judge_reach_of_crossing(judgement, ruled, open);
    }
}

void judge_unusable_record_rules(Judgement& judgement) {
    for (const Link& link : judgement.topology().links) {
        if (link.records.empty()) continue;
        judge_sources_of_rules(judgement, link);
        judge_order_of_rules(judgement, link);
        judge_translation_for_rules(judgement, link);
    }
}

void judge_bypassed_record_rules(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Crossing& crossing : topology.crossings) {
        if (crossing.records.empty()) continue;
        judge_exceptions_in_rules(judgement, crossing);
        judge_overlaps_of_rules(judgement, crossing);
        judge_salvage_of_rules(judgement, crossing);
    }
    for (const Link& link : topology.links) {
        if (link.records.empty()) continue;
        const std::string where =
            link.pair.empty() ? "link " + link.name.value : "pair " + link.pair;
        if (link.kind == LinkKind::kReplica)
            judgement.find(
                link.topics.mark,
                where,
                "some of its topics have record rules, but a replica keeps every byte of a record",
                "replicate those topics with an aggregate link"
            );
        std::vector<config::RecordRules> sets;
        for (const Text& from : link.sources())
            for (const Link& one : link.per_target())
                if (topology.domain_of(from.value) != topology.domain_of(one.to.value))
                    sets.push_back(crossing_rules_of(topology, link, from, one.to));
        if (std::ranges::adjacent_find(sets, std::not_equal_to{}) != sets.end())
            judgement.find(
                link.mark,
                where,
                "after a failover it would use a crossing with other record rules",
                "give all of its crossings the same records"
            );
    }
}

}  // namespace sealane::topology
