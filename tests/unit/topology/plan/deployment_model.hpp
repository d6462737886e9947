#pragma once
// Hosts on which the planner's steps are played. The cluster east has three to five brokers. It may
// form a pair with the single broker of west, and third or fourth is then the witness.

#include "common/base/text.hpp"
#include "topology/deploy/steps/broker_steps.hpp"
#include "topology/deploy/steps/step_safety.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <ranges>

namespace sealane::topology::testing {

struct ModelConfiguration {
    std::string site;
    BrokerId id = kNoBroker;                 // a mirror has none
    std::map<BrokerId, std::string> voters;  // with their hosts
    std::string witness;                     // empty without the pair
    int option = 0;
    bool operator==(const ModelConfiguration&) const = default;

    [[nodiscard]] BrokerIds voter_ids() const {
        BrokerIds ids;
        for (const auto& [voter, host] : voters) ids.insert(voter);
        return ids;
    }
};
using ModelConfigurations = std::map<std::string, ModelConfiguration>;  // by host

struct ModelFile {
    std::map<BrokerId, std::string> east{
        {BrokerId(1), "a"}, {BrokerId(2), "b"}, {BrokerId(3), "c"}
    };
    std::string west = "w";
    std::string second_mirror = "m";
    std::string witness;
    int option = 0;

    [[nodiscard]] ModelConfigurations render() const {
        auto voters = east;
        if (voters.size() % 2 == 0) voters.erase(std::prev(voters.end()));
        ModelConfigurations all;
        for (const auto& [id, host] : east) all[host] = {"east", id, voters, witness, option};
        if (witness.empty()) return all;
        all[west] = {"west", BrokerId(1), {}, witness, option};
        all[witness] = {witness, BrokerId(1), {}, witness, option};
        for (const std::string& site : {std::string("east"), std::string("west"), witness})
            all[site + "-mirror"] = {site, kNoBroker, {}, witness, option};
        all[second_mirror] = all["east-mirror"];
        return all;
    }

    // The same as a topology file. `option` changes a key that restarts each process.
    [[nodiscard]] std::string text() const {
        std::map<std::string, std::string> brokers;  // by site
        std::string mirrors;
        std::string voters;
        for (const auto& [id, host] : east)
            brokers["east"] += concat("{id: ", id.value, ", host: ", host, "},");
        for (const auto& [host, one] : render()) {
            if (one.id != kNoBroker && one.site != "east")
                brokers[one.site] = concat("{id: 1, host: ", host, "}");
            if (one.id == kNoBroker)
                mirrors += concat(
                    "{domain: ",
                    one.site,
                    ", host: ",
                    host,
                    ", admin: '0.0.0.0:",
                    7000 + option,
                    "'},"
                );
        }
        for (const BrokerId id : render().at(east.begin()->second).voter_ids())
            voters += concat(id.value, ",");
        std::string domains;
        std::string clusters;
        for (const auto& [site, list] : brokers) {
            domains += concat("{name: ", site, "},");
            clusters += concat("{name: ", site, ", domain: ", site, ", brokers: [", list, "], ");
            if (site == "east") clusters += concat("voters: [", voters, "], ");
            clusters += concat("options: {num.partitions: ", option + 1, "}},");
        }
        std::string yaml = concat(
            "version: 1\nname: shop\ndomains: [", domains, "]\nclusters: [", clusters, "]\n"
        );
        if (witness.empty()) return yaml;
        return concat(
            yaml,
            "mirrors: [",
            mirrors,
            "]\n",
            "pairs: [{name: main, clusters: [east, west], topics: [orders], clients: {tls: none}, ",
            "synchronous: true, failover: automatic, witness: ",
            witness,
            "}]\n"
        );
    }
};

class DeploymentModel {
 public:
    ModelFile file;
    std::string history;  // the plans and steps since it was last cleared
    std::string dead;     // a host

    DeploymentModel() : configured_(file.render()), applied_(configured_) {
        registered_ = voters_ = file.east;
        for (const auto& [id, host] : file.east) running_.insert(host);
        with_data_ = running_;
        logs_.assign(3, {{BrokerId(1), BrokerId(2), BrokerId(3)}, running_});
    }

    // The host that was dead before answers again, with its process stopped.
    void kill(const std::string& host) { running_.erase(dead = host); }

    void move_vote_by_hand(BrokerId from, BrokerId to) {
        voters_.erase(from);
        voters_.emplace(to, registered_.at(to));
    }

    [[nodiscard]] Situation situation() const {
        const ModelConfigurations wanted = file.render();
        ModelConfigurations known = wanted;
        known.insert(applied_.begin(), applied_.end());
        Situation seen;
        std::map<std::string, ClusterFacts> clusters;
        JointChange joint;
        bool has_other_terms = file.witness.empty() == is_paired_;
        for (const auto& [host, one] : known) {
            if (wanted.contains(host) || configured_.contains(host) || host == dead)
                seen.processes.push_back(facts_of(host, one, wanted.contains(host)));
            joint.domains.insert(one.site);
            has_other_terms |= one.id == kNoBroker && host != dead && configured_.contains(host) &&
                               configured_.at(host).witness != file.witness;
            if (one.id == kNoBroker) continue;
            ClusterFacts& cluster = clusters[one.site];
            cluster.name = one.site;
            cluster.applied.insert(one.id);
            if (wanted.contains(host))
                cluster.voters = one.voters.empty() ? BrokerIds{one.id} : one.voter_ids();
            if (one.site == "west") cluster.role = SiteRole::kStandby;
        }
        clusters["east"].state = state();
        clusters["east"].is_changing_voters = is_changing_voters_;
        for (const auto& [name, cluster] : clusters) seen.clusters.push_back(cluster);
        joint.clusters = joint.domains;
        if (file.witness.empty()) joint.kind = JointChange::Kind::kDissolution;
        if (has_other_terms) seen.joint_changes.push_back(joint);
        return seen;
    }

    // Runs at most `most_steps` steps, and returns the plan.
    StepPlan apply(std::size_t most_steps = SIZE_MAX) { return play(situation(), most_steps); }

    StepPlan play(const Situation& seen, std::size_t most_steps) {
        StepPlan plan = plan_steps(seen);
        history += "apply\n";
        for (const PendingChange& one : plan.pending)
            history += "  ? " + one.what + ": " + one.why + "\n";
        if (!plan.refusals.empty()) return plan;
        applied_.merge(file.render());
        is_changing_voters_ = plan.changing_voters.contains("east");
        for (const DeploymentStep& step : plan.steps) {
            if (most_steps-- == 0) return plan;
            history += "  " + step_text(seen, step) + "\n";
            SCOPED_TRACE(step_text(seen, step));
            // Replicas catch up only if the deployment waits for them.
            if (step.cluster == "east" && !step_obstacle(seen, step, state()).empty()) {
                catch_up();
                EXPECT_EQ(step_obstacle(seen, step, state()), "");
            }
            perform(seen, step);
            write();
        }
        is_changing_voters_ = plan.unsettled_voters.contains("east");
        if (plan.unfinished.empty())
            std::erase_if(applied_, [this, wanted = file.render()](const auto& entry) {
                return !wanted.contains(entry.first) && entry.first != dead;
            });
        return plan;
    }

    void expect_as_deployed_afresh() {
        EXPECT_TRUE(configured_ == file.render());
        expect_clusters_as_in_file();
    }

    void expect_clusters_as_in_file() {
        catch_up();
        EXPECT_EQ(running_.size(), configured_.size());
        EXPECT_TRUE(registered_ == file.east);
        EXPECT_TRUE(voters_ == file.render().at(file.east.begin()->second).voters);
        EXPECT_EQ(is_paired_, !file.witness.empty());
        for (const Log& log : logs_) EXPECT_EQ(in_sync(log).size(), 3U);
    }

 protected:
    struct Log {
        std::vector<BrokerId> replicas;
        std::set<std::string> complete;  // the hosts that have every acknowledged record
    };

    [[nodiscard]] bool serves(BrokerId id) const {
        return registered_.contains(id) && running_.contains(registered_.at(id));
    }
    [[nodiscard]] std::vector<BrokerId> in_sync(const Log& log) const {
        std::vector<BrokerId> ids = log.replicas;
        std::erase_if(ids, [&](BrokerId id) {
            return !serves(id) || !log.complete.contains(registered_.at(id));
        });
        return ids;
    }

    [[nodiscard]] ProcessFacts facts_of(
        const std::string& host, const ModelConfiguration& one, bool is_wanted
    ) const {
        ProcessFacts facts;
        facts.name = concat(one.site, "-", one.id.value);
        facts.host = host;
        facts.addresses = {host};
        facts.domain = one.site;
        facts.id = one.id;
        if (one.id != kNoBroker) facts.cluster = one.site;
        facts.need = is_wanted ? Need::kRestart : Need::kRetirement;
        if (host == dead) return facts;
        facts.presence = running_.contains(host) ? Presence::kRunning : Presence::kStopped;
        if (with_data_.contains(host)) facts.data = BrokerData::kUnconfigured;
        if (!configured_.contains(host)) return facts;
        const ModelConfiguration& there = configured_.at(host);
        if (with_data_.contains(host)) facts.data = BrokerData::kOwn;
        facts.configured_voters = there.voter_ids();
        facts.is_former_witness = one.id == kNoBroker && there.witness == one.site && !is_wanted;
        if (is_wanted && one.id == kNoBroker && there.option == one.option)
            facts.need = Need::kReload;
        if (is_wanted && there == one) facts.need = Need::kNothing;
        return facts;
    }

    [[nodiscard]] ClusterState state() const {
        constexpr std::int64_t kNowMs = 1'000'000;
        ClusterState now;
        QuorumState& quorum = now.quorum.emplace();
        for (const auto& [id, host] : voters_) {
            quorum.voters.push_back({id, {}, kNoOffset, running_.contains(host) ? kNowMs : 0});
            if (running_.contains(host)) quorum.leader = id;
        }
        for (const auto& [id, host] : registered_) {
            now.brokers.push_back({id, host, "", !serves(id)});
            if (serves(id) && (!voters_.contains(id) || voters_.at(id) != host))
                quorum.observers.push_back({id, {}, kNoOffset, kNowMs});
        }
        for (const Log& log : logs_) {
            ClusterPartition partition;
            partition.id = {
                "orders", PartitionId(static_cast<std::int32_t>(now.partitions.size()))
            };
            partition.replicas = log.replicas;
            partition.in_sync = in_sync(log);
            partition.min_in_sync = 2;
            now.partitions.push_back(std::move(partition));
        }
        return now;
    }

    void catch_up() {
        for (Log& log : logs_)
            for (const BrokerId id : log.replicas)
                if (serves(id)) log.complete.insert(registered_.at(id));
    }

    // Every write must succeed on two brokers that have all earlier ones, and only at east.
    void write() {
        const auto runs = [this](const auto& voter) { return running_.contains(voter.second); };
        EXPECT_GT(2 * std::ranges::count_if(voters_, runs), std::ssize(voters_));
        for (Log& log : logs_) {
            const std::vector<BrokerId> ids = in_sync(log);
            EXPECT_GE(ids.size(), 2U);
            log.complete.clear();
            for (const BrokerId id : ids) log.complete.insert(registered_.at(id));
        }
        EXPECT_FALSE(running_.contains("third-mirror") && running_.contains("fourth-mirror"));
        // The standby's mirror would take over from a primary that has left the pair.
        if (!configured_.contains("west-mirror")) return;
        EXPECT_TRUE(is_paired_);
    }

    void stop(const std::string& host) {
        const auto is_east_mirror = [this](const std::string& any) {
            return configured_.at(any).site == "east" && configured_.at(any).id == kNoBroker;
        };
        if (running_.erase(host) > 0 && is_east_mirror(host) && !file.witness.empty()) {
            EXPECT_TRUE(std::ranges::any_of(running_, is_east_mirror));
        }
        write();
    }

    void start(const std::string& host, const ModelConfiguration& one) {
        if (configured_.contains(host) && configured_.at(host).voter_ids() != one.voter_ids()) {
            EXPECT_TRUE(std::ranges::equal(std::views::keys(voters_), one.voter_ids()));
        }
        configured_[host] = one;
        running_.insert(host);
        is_paired_ |= one.id == kNoBroker;
        if (one.id == kNoBroker) return;
        with_data_.insert(host);
        for (const std::string& other : running_)
            EXPECT_TRUE(
                other == host || configured_.at(other).site != one.site ||
                configured_.at(other).id != one.id
            );
        if (one.site == "east") registered_[one.id] = host;
    }

    void drain(const Situation& seen, const DeploymentStep& step) {
        const auto moves = drain_moves(seen, step, state());
        ASSERT_TRUE(moves);
        for (const ReplicaMove& move : *moves)
            logs_.at(static_cast<std::size_t>(move.partition.partition.value)).replicas = move.to;
        catch_up();
    }

    void perform(const Situation& seen, const DeploymentStep& step) {
        using enum StepKind;
        const StepKind kind = step.kind;
        if (kind == kAddVoter) voters_.emplace(step.broker, registered_.at(step.broker));
        if (kind == kRemoveVoter) voters_.erase(step.broker);
        if (kind == kUnregister) registered_.erase(step.broker);
        if (kind == kDrain) drain(seen, step);
        if (kind == kFinishDissolution) is_paired_ = false;
        if (!step.process) return;
        const std::string& host = seen.processes.at(*step.process).host;
        EXPECT_NE(host, dead);
        const bool restarts = kind == kRestart || kind == kRestartSingle;
        if (restarts || kind == kRetire || kind == kWithdraw) stop(host);
        if (kind == kRetire || kind == kWithdraw) configured_.erase(host);
        if (kind == kResume) start(host, configured_.at(host));
        if (kind == kStart || restarts || kind == kReload) start(host, file.render().at(host));
    }

    ModelConfigurations configured_;
    ModelConfigurations applied_;
    std::set<std::string> running_;
    std::set<std::string> with_data_;
    std::map<BrokerId, std::string> registered_;  // at east, with their hosts
    std::map<BrokerId, std::string> voters_;      // with the hosts of the disks that vote
    std::vector<Log> logs_;
    bool is_paired_ = false;
    bool is_changing_voters_ = false;
};

}  // namespace sealane::topology::testing
