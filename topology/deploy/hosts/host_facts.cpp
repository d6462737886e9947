#include "topology/deploy/hosts/host_facts.hpp"

#include "common/config/scalar.hpp"
#include "topology/deploy/clusters/far_changes.hpp"
#include "topology/deploy/hosts/host_refusals.hpp"
#include "topology/deploy/hosts/process_file.hpp"
#include "topology/model/hosts.hpp"
#include "topology/model/quorum.hpp"

#include <algorithm>
#include <filesystem>

namespace sealane::topology {
namespace {

BrokerId broker_id_in(std::string_view digits) {
    return BrokerId(static_cast<std::int32_t>(config::parse_int(digits).value_or(kNoBroker.value)));
}

BrokerId id_of_broker(std::string_view name) {
    return broker_id_in(name.substr(name.rfind('-') + 1));
}

Need need_of(const PlannedProcess& one) {
    if (one.is_retired) return Need::kRetirement;
    if (one.action() == ServiceAction::kReload) return Need::kReload;
    if (one.action() != ServiceAction::kNone) return Need::kRestart;
    return one.has_work() ? Need::kKeys : Need::kNothing;
}

void add_broker_facts(const Topology& topology, const PlannedProcess& one, ProcessFacts& facts) {
    facts.domain = topology.domain_of(facts.cluster);
    facts.id = id_of_broker(one.name);
    if (one.is_retired) return;
    const ProcessFile& there = one.configured;
    facts.is_single = there.has("listeners") && !there.has("controller.quorum.voters") &&
                      !there.has("controller.quorum.bootstrap.servers");
    if (one.has_data())
        facts.data = one.configuration_there().empty() || one.there.unused_broker
                         ? BrokerData::kUnconfigured
                         : BrokerData::kOwn;
    for (const config::Node& voter : one.configured.items("controller.quorum.voters"))
        facts.configured_voters.insert(broker_id_in(voter.scalar.substr(0, voter.scalar.find('@')))
        );
    for (const Broker& broker : topology.find_cluster(facts.cluster)->brokers)
        for (const Listener& listener : broker.listeners)
            if (const auto at = reachable_address(listener); at && broker.id == facts.id.value)
                facts.addresses.insert(at->host + ":" + std::to_string(at->port));
}

ProcessFacts facts_of_process(
    const Topology& topology, const PlannedProcess& one, const std::set<std::string>& skipped
) {
    ProcessFacts facts;
    facts.name = one.name;
    facts.host = one.process.host;
    facts.cluster = one.process.cluster;
    if (!one.trouble) facts.presence = one.there.active ? Presence::kRunning : Presence::kStopped;
    facts.need = need_of(one);
    facts.has_new_certificates = !renewed_certificates(one).empty();
    facts.is_skipped = skipped.contains(facts.host) || skipped.contains(facts.cluster);
    if (!facts.cluster.empty()) {
        add_broker_facts(topology, one, facts);
        return facts;
    }
    facts.domain = one.process.unit.substr(one.process.unit.find('@') + 1);
    for (const std::string& name : skipped)
        facts.is_skipped |= topology.domain_of(name) == facts.domain;
    auto after = one.rendered.link_terms();
    for (const auto& [link, terms] : one.configured.link_terms())
        facts.is_former_witness |= terms.is_witness && !after[link].is_witness;
    return facts;
}

void involve_cluster(JointChange& change, const Topology& topology, const std::string& cluster) {
    if (topology.find_cluster(cluster) == nullptr) return;
    change.clusters.insert(cluster);
    change.domains.emplace(topology.domain_of(cluster));
}

void involve_link(JointChange& change, const Topology& topology, const AppliedLink& link) {
    for (const std::string& cluster : {link.from, link.to, link.witness})
        involve_cluster(change, topology, cluster);
}

// A new mirror of a running link changes no terms.
std::set<std::string> links_with_new_terms(const std::vector<PlannedProcess>& all) {
    std::set<std::string> changed;
    std::set<std::string> missing;
    std::set<std::string> running;
    for (const PlannedProcess& one : all) {
        if (!one.process.cluster.empty() || one.trouble) continue;
        const auto before = one.configured.link_terms();
        for (const auto& [link, terms] : before) running.insert(link);
        for (const auto& [link, terms] : one.rendered.link_terms()) {
            if (before.contains(link) && before.at(link) != terms) changed.insert(link);
            if (terms != LinkTerms{}) missing.insert(link);
        }
    }
    std::ranges::set_difference(missing, running, std::inserter(changed, changed.end()));
    return changed;
}

std::vector<JointChange> changes_of_terms(const Topology& topology, const HostSurvey& survey) {
    const std::set<std::string> changed = links_with_new_terms(survey.processes);
    std::vector<JointChange> all;
    for (const AppliedLink& link : survey.file.links) {
        if (!changed.contains(link.name)) continue;
        const std::string what = link.pair.empty() ? "the change of link " + link.name
                                                   : "the change of pair " + link.pair;
        if (all.empty() || all.back().what != what) all.emplace_back().what = what;
        involve_link(all.back(), topology, link);
        for (const AppliedLink& former : survey.departed.links)
            if (former.name == link.name) involve_link(all.back(), topology, former);
    }
    return all;
}

// A cluster that is down does not report a removed pair, so the applied revision counts too.
std::optional<JointChange> dissolution_of(
    const Topology& topology, const HostSurvey& survey, const PairChanges& pairs
) {
    JointChange change;
    change.kind = JointChange::Kind::kDissolution;
    std::set<std::string> names;
    for (const AppliedLink& link : survey.departed.links) {
        const bool loses_pair = !link.pair.empty() && topology.find_pair(link.pair) == nullptr;
        if (loses_far_standby(topology, link)) {
            names.insert("the far standby of pair " + link.far_pair);
        } else if (loses_pair || pairs.leased_links.contains(link.name)) {
            names.insert(loses_pair ? "pair " + link.pair : "link " + link.name);
        } else {
            continue;
        }
        involve_link(change, topology, link);
    }
    const std::size_t recorded = names.size();
    for (const auto& [name, pair] : pairs.removed) names.insert("pair " + name);
    for (const std::string& link : pairs.leased_links) names.insert("link " + link);
    if (names.empty()) return std::nullopt;
    // Without a revision, any cluster may take part.
    if (names.size() > recorded)
        for (const Cluster& cluster : topology.clusters)
            involve_cluster(change, topology, cluster.name.value);
    for (const std::string& name : names)
        change.what += (change.what.empty() ? "the removal of " : ", ") + name;
    if (pairs.trouble) change.obstacle = pairs.trouble->to_string();
    return change;
}

}  // namespace

void keep_equivalent_file(PlannedProcess& one) {
    const auto& heading = one.configured.heading();
    if (!one.is_retired && one.configured.change_to(one.rendered) == FileChange::kNone &&
        (!heading || heading == one.rendered.heading()))
        one.keep_configuration();
}

Situation situation_of(
    const Topology& topology,
    const HostSurvey& survey,
    const PairChanges& pairs,
    const std::set<std::string>& skipped
) {
    Situation situation;
    for (const PlannedProcess& one : survey.processes) {
        situation.processes.push_back(facts_of_process(topology, one, skipped));
        for (const AppliedProcess& applied : survey.copies.newest.processes)
            if (applied.key() == std::tie(one.process.host, one.process.unit))
                situation.processes.back().was_retired = applied.is_retired;
        const std::string& name = one.process.cluster;
        if (name.empty() || std::ranges::count(situation.clusters, name, &ClusterFacts::name) > 0)
            continue;
        ClusterFacts& cluster = situation.clusters.emplace_back();
        cluster.name = name;
        if (one.is_retired) continue;
        cluster.is_changing_voters =
            std::ranges::count(survey.copies.newest.changing_voters, name) > 0;
        for (const std::int32_t id : voters_of(*topology.find_cluster(name)))
            cluster.voters.emplace(id);
        for (const AppliedProcess& applied : survey.copies.newest.processes)
            if (applied.cluster == name) cluster.applied.insert(id_of_broker(applied.name));
    }
    situation.conflicts = pairs.refusals;
    std::ranges::move(
        host_refusals(survey.processes, survey.copies), std::back_inserter(situation.conflicts)
    );
    situation.joint_changes = changes_of_terms(topology, survey);
    if (auto dissolution = dissolution_of(topology, survey, pairs))
        situation.joint_changes.push_back(*std::move(dissolution));
    return situation;
}

std::set<std::string> dropped_pair_listeners(const PlannedProcess& one) {
    const auto kept = one.rendered.pair_listeners();
    std::set<std::string> pairs;
    for (const auto& [pair, values] : one.configured.pair_listeners())
        if (!kept.contains(pair)) pairs.insert(pair);
    return pairs;
}

std::set<std::string> changed_cleanup_options(const PlannedProcess& one) {
    std::set<std::string> changes;
    if (one.is_retired || one.configuration_there().empty() || !one.has_data()) return changes;
    const ProcessFile& before = one.configured;
    const ProcessFile& after = one.rendered;
    for (const char* const key :
         {"log.retention.ms",
          "log.retention.minutes",
          "log.retention.hours",
          "log.retention.bytes",
          "log.cleanup.policy"}) {
        const auto value_in = [key](const ProcessFile& file) {
            return file.has(key) ? file.value(key) : "its default";
        };
        if (value_in(before) != value_in(after))
            changes.insert(key + (" from " + value_in(before)) + " to " + value_in(after));
    }
    return changes;
}

std::vector<const WantedFile*> renewed_certificates(const PlannedProcess& one) {
    std::vector<const WantedFile*> files = one.changed();
    std::erase_if(files, [&one](const WantedFile* file) {
        const auto has = [&](const char* extension) {
            const std::string path = std::filesystem::path(file->path).replace_extension(extension);
            return std::ranges::count(one.wanted, path, &WantedFile::path) > 0;
        };
        return one.file_there(*file) == nullptr ||
               !(is_authority_file(*file) || (has(".crt") && has(".key")));
    });
    return files;
}

std::vector<AppliedProcess> unrecorded_processes(
    const Topology& topology, const std::vector<PlannedProcess>& brokers
) {
    std::vector<AppliedProcess> all;
    for (const PlannedProcess& one : brokers)
        if (one.trouble || (!one.configuration_there().empty() && !one.there.unused_broker))
            all.push_back({one.name, one.process.host, one.process.unit, one.process.cluster});
    const std::size_t kept = all.size();
    for (const PlannedProcess& one : brokers)
        for (const config::Node& voter : one.configured.items("controller.quorum.voters")) {
            const std::string& cluster = one.process.cluster;
            const std::size_t at = voter.scalar.find('@');
            const std::string name = cluster + "-" + voter.scalar.substr(0, at);
            const auto address = config::parse_host_port(voter.scalar.substr(at + 1));
            if (!address || !is_host_name(address->host) ||
                std::ranges::count(all, name, &AppliedProcess::name) > 0)
                continue;
            const auto has_address = [&](const PlannedProcess& other) {
                return facts_of_process(topology, other, {})
                    .addresses.contains(address->host + ":" + std::to_string(address->port));
            };
            if (std::ranges::any_of(brokers, has_address)) continue;
            all.push_back({name, address->host, one.process.unit, cluster});
            const std::string domain(topology.domain_of(cluster));
            if (!topology.mirrors_of(domain).empty())
                all.push_back({"mirror-" + domain, address->host, "sealane-mirror@" + domain, ""});
        }
    if (all.size() == kept) all.clear();
    return all;
}

}  // namespace sealane::topology
