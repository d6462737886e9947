#include "topology/console/console_facts.hpp"

#include "topology/model/far_standby.hpp"
#include "topology/status/answer_lines.hpp"
#include "topology/status/deployment_status.hpp"

namespace sealane::topology {
namespace {

constexpr std::size_t kMostShownWarnings = 50;

// Adds the link and its pair. Returns false if a fact is missing, or older than the present roles.
bool add_current_link(
    const ConsoleFacts& all, const Topology& topology, const Link& link, StatusFacts& facts
) {
    const std::string& name = link.name.value;
    Instant changed_at;
    if (const auto roles = all.roles.find(name); roles != all.roles.end()) {
        changed_at = roles->second.changed_at;
        facts.primaries[name] = roles->second.primary;
    } else if (link.kind == LinkKind::kReplica && reversed_far_link(topology, link) == nullptr) {
        return false;
    }
    const auto add = [changed_at](const auto& dated, const std::string& key, auto& to) {
        const auto found = dated.find(key);
        if (found == dated.end() || found->second.asked_at < changed_at) return false;
        to[key] = &found->second.fact;
        return true;
    };
    return add(all.links, name, facts.links) &&
           (link.pair.empty() || add(all.pairs, link.pair, facts.pairs));
}

// The causes that change no verdict, so that no row stands out for them.
boost::json::array warning_rows(const TopologyAnswer& answer, const OfferedCommands& commands) {
    boost::json::array rows;
    for (const auto& [name, cause] : answer.causes) {
        if (!cause.finding.row().is_standing_warning()) continue;
        boost::json::object row{
            {"name", name}, {"code", cause.finding.row().code}, {"cause", cause.finding.text}
        };
        put_next_step(row, step_for(cause.finding), commands);
        if (rows.size() < kMostShownWarnings) rows.push_back(std::move(row));
    }
    return rows;
}

}  // namespace

bool ConsoleFacts::far_standby_writes(const Topology& topology, const Link& link) const {
    const Pair* const pair = topology.find_pair(link.pair);
    if (pair == nullptr || !pair->far) return false;
    const auto found = roles.find(pair->far->link.value);
    return found != roles.end() && pair->far->cluster == found->second.primary;
}

NextStep ConsoleFacts::step_for(const Topology& topology, const Link& link) const {
    // Near clusters that have been replaced need no failover between them.
    if (far_standby_writes(topology, link))
        return step_for(
            topology, *topology.find_link(topology.find_pair(link.pair)->far->link.value)
        );
    const auto found = roles.find(link.name.value);
    std::vector<const Link*> related{&link};
    if (found != roles.end())
        related.assign(found->second.links.begin(), found->second.links.end());
    // A far standby must not take over while its pair can.
    if (const Pair* const pair =
            is_far_link(*related.front()) ? source_pair_of(topology, *related.front()) : nullptr)
        related.push_back(topology.find_link(pair->links[0].value));
    StatusFacts facts;
    for (const Link* one : related)
        if (one != nullptr && !add_current_link(*this, topology, *one, facts)) return {};
    return most_urgent_step(judge_flows(topology, facts));
}

boost::json::value ConsoleFacts::answer(const Topology& topology, const OfferedCommands& commands)
    const {
    if (!notes || clusters.size() < topology.clusters.size() ||
        backups.size() < topology.backups.size())
        return nullptr;
    StatusFacts facts;
    for (const Link& link : topology.links)
        if (!add_current_link(*this, topology, link, facts)) return nullptr;
    for (const auto& [name, backup] : backups) facts.links[name] = &backup;
    for (const auto& [name, seen] : clusters) facts.clusters[name] = seen.judged;
    facts.has_topology = commands.access.empty();
    const TopologyAnswer judged = answer_for_deployment(topology, std::move(facts), *notes);
    boost::json::object lines{
        {"writes", writes_line(judged)},
        {"protected", protection_line(judged)},
        {"warnings", warning_rows(judged, commands)}
    };
    put_next_step(lines, judged.next, commands);
    return lines;
}

}  // namespace sealane::topology
