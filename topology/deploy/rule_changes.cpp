#include "topology/deploy/rule_changes.hpp"

#include "common/base/text.hpp"
#include "common/config/object_reader.hpp"
#include "topology/model/crossing_records.hpp"

namespace sealane::topology {
namespace {

// Returns an example of the link's topics that had a rule and have none now.
std::optional<std::string> topic_losing_rules(const Link& link, const config::RecordRules& before) {
    std::vector<NameSet> ruled;
    ruled.reserve(link.records.size());
    for (const config::RecordRule& rule : link.records) ruled.push_back(topics_of_rule(rule));
    for (const config::RecordRule& rule : before)
        if (auto topic = find_name({source_topics(link), topics_of_rule(rule)}, ruled))
            return topic;
    return std::nullopt;
}

std::vector<std::string> effects_of_new_rules(
    const Link& link, const config::RecordRules& before, bool skips_source
) {
    if (config::rules_checksum(before) == config::rules_checksum(link.records)) return {};
    const auto topic = topic_losing_rules(link, before);
    std::vector<std::string> effects{
        topic ? "Topics such as '" + *topic + "' cross WITHOUT record rules from now on"
              : "The record rules change, and the records that have crossed stay as they are"
    };
    if (skips_source && !link.records.empty())
        effects.emplace_back(
            "Replication stops until the skipped source has the new record rules, from a later "
            "run or from `sealane topology render`"
        );
    return effects;
}

}  // namespace

std::vector<std::string> record_rule_effects(
    const Topology& topology,
    const std::vector<const ProcessFile*>& deployed,
    const std::set<std::string>& skipped_sites
) {
    std::map<std::string, std::set<std::string>> links_by_effect;
    config::Problems ignored("");
    for (const ProcessFile* file : deployed) {
        for (const config::Node& half : file->items("halves")) {
            const config::Node* const name = half.find("link");
            const Link* const link = name == nullptr ? nullptr : topology.find_link(name->scalar);
            if (link == nullptr) continue;
            config::ObjectReader reader(half, ignored);
            const config::RecordRules before = config::read_record_rules(reader, '.');
            for (const std::string& effect :
                 effects_of_new_rules(*link, before, skipped_sites.contains(link->from.value)))
                links_by_effect[effect].insert(link->name.value);
        }
    }
    std::vector<std::string> lines;
    for (const auto& [effect, links] : links_by_effect) {
        std::string names;
        for (const std::string& link : links) names += (names.empty() ? "" : ", ") + link;
        lines.push_back(concat(effect, ": ", names));
    }
    return lines;
}

}  // namespace sealane::topology
