#pragma once
// The hosts of deployment_model.hpp with real contents: each has a rendered file and a copy of the
// applied revision. The planner's facts come from those and from the text of the topology file.
// Another deployment of the same name has a mirror on the host "east-mirror".

#include "common/config/yaml.hpp"
#include "common/config/yaml_text.hpp"
#include "tests/unit/topology/plan/deployment_model.hpp"
#include "topology/deploy/hosts/host_facts.hpp"
#include "topology/deploy/revisions/copy_collector.hpp"
#include "topology/model/parse.hpp"

namespace sealane::topology::testing {

inline constexpr std::string_view kOtherDeploymentFile = R"(version: 1
name: shop
domains: [{name: web}, {name: lake}]
clusters: [{name: web, domain: web, hosts: [web1]}, {name: lake, domain: lake, hosts: [lake1]}]
links: [{from: web, to: lake, kind: aggregate, topics: [clicks]}]
mirrors: [{domain: web, host: east-mirror}, {domain: lake, host: lake1}]
)";

inline void reverse_all_keys(config::Node& node) {
    std::ranges::reverse(node.entries);
    for (config::NodeEntry& entry : node.entries) reverse_all_keys(entry.value);
    for (config::Node& item : node.items) reverse_all_keys(item);
}

// Returns the file with another indentation, reversed keys and no comments.
inline std::string reformatted_text(const std::string& text) {
    config::Problems problems("");
    config::Node root = config::parse_yaml(text, problems);
    reverse_all_keys(root);
    return config::to_yaml(root);
}

inline std::vector<PlannedProcess> processes_without_keys(const Topology& topology) {
    const std::vector<HostFolder> folders = host_folders(topology).value();
    const std::vector<HostProcess> places = host_processes(topology).value();
    std::vector<PlannedProcess> all(folders.size());
    for (std::size_t i = 0; i < all.size(); ++i) {
        all[i].name = folders[i].name;
        all[i].process = places[i];
        all[i].want({{folders[i].configuration.name, folders[i].configuration.content}});
    }
    return all;
}

class DeploymentFromFiles : public DeploymentModel {
 public:
    DeploymentFromFiles() {
        AppliedTopology other = next_revision({}, other_, processes_without_keys(other_));
        other.deployment = "other";
        other.serial = 1'000'000;
        for (const AppliedProcess& one : other.processes) records_[one.host] = applied_json(other);
        for (const PlannedProcess& one : processes_without_keys(topology()))
            texts_[one.process.host] = one.wanted.front().content;
        EXPECT_TRUE(apply_from({{"first", "/"}}).steps.empty());
    }

    // The revision that the deployment's hosts have.
    [[nodiscard]] AppliedTopology applied() const {
        const Topology parsed = topology();
        return copies_for(places_of_file(parsed, processes_without_keys(parsed))).newest;
    }

    // The plan has a refusal if `file` would undo the work of others.
    StepPlan apply_from(LocalFile local, std::size_t most_steps = SIZE_MAX) {
        const Topology parsed = topology();
        HostSurvey survey = survey_without_files(parsed);
        if (!add_to_history(survey, std::move(local))) {
            StepPlan refused;
            refused.refusals = {"it does not descend"};
            return refused;
        }
        HostSurvey reformatted = survey;
        read_hosts(survey, [](const std::string& text) { return text; });
        read_hosts(reformatted, reformatted_text);
        const Situation seen = situation_in(parsed, survey);
        EXPECT_EQ(decisions(seen), decisions(situation_in(parsed, reformatted)));
        StepPlan plan = play(seen, most_steps);
        if (!plan.refusals.empty()) return plan;
        for (const DeploymentStep& step :
             plan.steps | std::views::take(std::min(most_steps, plan.steps.size())))
            if (step.process) change_file(step.kind, survey.processes.at(*step.process));
        const bool is_complete = plan.steps.size() <= most_steps;
        const auto& changing = is_complete ? plan.unsettled_voters : plan.changing_voters;
        survey.file.changing_voters.assign(changing.begin(), changing.end());
        store(
            survey, is_complete ? remaining_departures(survey, plan.unfinished) : survey.departed
        );
        return plan;
    }

    void expect_files_as_rendered() {
        const std::vector<PlannedProcess> all = processes_without_keys(topology());
        EXPECT_EQ(texts_.size(), all.size());
        for (const PlannedProcess& one : all)
            EXPECT_EQ(texts_[one.process.host], one.wanted.front().content);
        expect_clusters_as_in_file();
    }

    void expect_other_deployment_untouched() const {
        const std::vector<PlannedProcess> all = processes_without_keys(other_);
        const AppliedTopology before = copies_for(places_of_file(other_, all)).newest;
        EXPECT_EQ(applied_json(before), records_.at("east-mirror"));
        EXPECT_EQ(before.deployment, "other");
        EXPECT_TRUE(departures(before, next_revision(before, other_, all)).processes.empty());
    }

 private:
    [[nodiscard]] Topology topology() const {
        return parse_topology(file.text(), "t.yaml").value();
    }

    [[nodiscard]] AppliedCopies copies_for(const AppliedTopology& places) const {
        CopyCollector collector(places);
        for (const auto& [host, record] : records_)
            if (host != dead) collector.add_of_host(host, host, record);
        collector.choose_newest();
        return collector.copies;
    }

    [[nodiscard]] HostSurvey survey_without_files(const Topology& parsed) const {
        HostSurvey survey;
        survey.processes = processes_without_keys(parsed);
        survey.copies = copies_for(places_of_file(parsed, survey.processes));
        survey.file = next_revision(survey.copies.newest, parsed, survey.processes);
        survey.file.topology = file_values(file.text());
        survey.departed = departures(survey.copies.newest, survey.file);
        for (const AppliedProcess& one : survey.departed.processes) {
            EXPECT_FALSE(one.name.contains("web") || one.name.contains("lake"));
            if (texts_.contains(one.host) || one.host == dead)
                survey.processes.push_back(
                    retired_process(one.name, {one.host, one.unit, one.cluster})
                );
        }
        return survey;
    }

    static bool add_to_history(HostSurvey& survey, LocalFile local) {
        const AppliedTopology& before = survey.copies.newest;
        AppliedTopology& next = survey.file;
        if (next.revision == before.revision) return true;
        local.repeats_a_revision = repeated_revision(next).has_value();
        if (!undone_revisions(before.history, before.topology, next.topology, local).empty())
            return false;
        add_revision(
            next.history,
            {next.revision, 0, local.checkout},
            value_changes(before.topology, next.topology)
        );
        return true;
    }

    void read_hosts(HostSurvey& survey, std::string (*format)(const std::string&)) const {
        for (PlannedProcess& one : survey.processes) {
            const std::string& host = one.process.host;
            if (host == dead) {
                one.trouble = Error(ErrorCode::kDeadlineExceeded, "it is off");
                continue;
            }
            ServiceState there;
            there.active = running_.contains(host);
            if (with_data_.contains(host)) there.files["/meta.properties"] = {};
            if (texts_.contains(host)) {
                const std::string text = format(texts_.at(host));
                there.files[one.wanted.front().path] = {identity::sha256_hex(text), text};
            }
            one.see(std::move(there));
            keep_equivalent_file(one);
        }
    }

    [[nodiscard]] Situation situation_in(const Topology& parsed, const HostSurvey& survey) const {
        PairChanges pairs;
        if (is_paired_ && file.witness.empty()) pairs.removed["main"];
        Situation seen =
            situation_of(with_departed_sites(parsed, survey.departed), survey, pairs, {});
        // The model's brokers register without their port.
        for (ProcessFacts& one : seen.processes)
            if (one.addresses.contains(one.host + ":9093")) one.addresses = {one.host};
        for (ClusterFacts& cluster : seen.clusters) {
            if (cluster.name == "east") cluster.state = state();
            if (cluster.name == "west") cluster.role = SiteRole::kStandby;
        }
        return seen;
    }

    static std::vector<std::string> decisions(const Situation& seen) {
        const StepPlan plan = plan_steps(seen);
        std::vector<std::string> lines = plan.refusals;
        for (const DeploymentStep& step : plan.steps) lines.push_back(step_text(seen, step));
        for (const PendingChange& one : plan.pending) lines.push_back(one.what + ": " + one.why);
        return lines;
    }

    void change_file(StepKind kind, const PlannedProcess& one) {
        if (kind == StepKind::kRetire || kind == StepKind::kWithdraw) {
            texts_.erase(one.process.host);
        } else if (kind != StepKind::kResume && !one.is_retired) {
            texts_[one.process.host] = one.wanted.front().content;
        }
    }

    void store(const HostSurvey& survey, const AppliedTopology& departed) {
        AppliedTopology next = with_departures(survey.file, departed);
        next.deployment = "own";
        ++next.serial;
        const std::string record = applied_json(next);
        for (const PlannedProcess& one : survey.processes) {
            const auto copy = survey.copies.hosts.find(one.process.host);
            if (!one.trouble && (copy == survey.copies.hosts.end() || !copy->second.is_shared))
                records_[one.process.host] = record;
        }
        // Each stored copy costs time in every later plan.
        std::erase_if(records_, [&](const auto& entry) {
            return !texts_.contains(entry.first) && entry.second != record &&
                   entry.second != records_.at("web1");
        });
    }

    const Topology other_ = parse_topology(kOtherDeploymentFile, "t.yaml").value();
    std::map<std::string, std::string> texts_;    // by host
    std::map<std::string, std::string> records_;  // by host
};

}  // namespace sealane::topology::testing
