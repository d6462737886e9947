#include "topology/deploy/steps/steps.hpp"

#include "common/base/text.hpp"
#include "topology/deploy/steps/broker_steps.hpp"
#include "topology/deploy/steps/refusals.hpp"
#include "topology/deploy/steps/step_safety.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

class StepPlanner {
 public:
    explicit StepPlanner(const Situation& situation) : situation_(situation) {
        for (const ProcessFacts& one : situation.processes)
            if (one.cluster.empty()) mirrors_[one.domain].push_back(&one);
    }

    StepPlan run() {
        plan_.refusals = refusals_of(situation_);
        hold_joint_changes();
        for (const ProcessFacts& one : situation_.processes) plan_without_order(one);
        for (const JointChange& change : situation_.joint_changes)
            if (change.kind == JointChange::Kind::kDissolution && !held_.contains(&change))
                dissolve(change);
        for (const ClusterFacts& cluster : situation_.clusters)
            if (!cluster.voters.empty()) plan_cluster(cluster);
        // While the old witness runs, the two sites could each get the consent of another witness.
        plan_mirrors([](const ProcessFacts& one) { return one.is_former_witness; });
        // A domain's only mirror does not stand by, so it would compete with its predecessor.
        plan_mirrors([this](const ProcessFacts& one) {
            return !one.is_wanted() && count_mirrors(one.domain, &ProcessFacts::is_wanted) == 1;
        });
        plan_mirrors([](const ProcessFacts& one) { return one.is_wanted() && !one.runs(); });
        plan_mirrors([](const ProcessFacts& one) { return one.is_wanted(); });
        plan_mirrors([](const ProcessFacts&) { return true; });
        for (const ClusterFacts& cluster : situation_.clusters)
            if (cluster.voters.empty()) plan_cluster(cluster);
        for (const ClusterFacts& cluster : situation_.clusters) note_voter_change(cluster);
        return std::move(plan_);
    }

 private:
    template <class Predicate>
    [[nodiscard]] std::ptrdiff_t count_mirrors(const std::string& domain, Predicate holds) const {
        return std::ranges::count_if(mirrors_.at(domain), holds);
    }

    // The next plan must tell an unfinished change of the voters from one that was made by hand.
    void note_voter_change(const ClusterFacts& cluster) {
        if (cluster.is_changing_voters) plan_.changing_voters.insert(cluster.name);
        if (plan_.changing_voters.contains(cluster.name) && !keeps_voters(situation_, cluster) &&
            (plan_.needs_second_round || plan_.unfinished.contains(cluster.name)))
            plan_.unsettled_voters.insert(cluster.name);
    }

    // After a revert, the file may name the old host of a broker that has been replaced.
    [[nodiscard]] bool can_resume(const ProcessFacts& one) const {
        const auto is_twin = [&one](const ProcessFacts& other) {
            return other.cluster == one.cluster && other.id == one.id && other.runs();
        };
        return one.is_wanted() && one.presence == Presence::kStopped &&
               one.data == BrokerData::kOwn && std::ranges::none_of(situation_.processes, is_twin);
    }

    [[nodiscard]] const JointChange* holder_of(const ProcessFacts& one) const {
        for (const JointChange* change : held_)
            if (change->involves(one)) return change;
        return nullptr;
    }

    [[nodiscard]] std::string why_held(const JointChange& change) const {
        for (const ProcessFacts& one : situation_.processes) {
            if (!change.involves(one)) continue;
            const bool matters = one.is_wanted() || change.kind == JointChange::Kind::kDissolution;
            if (matters && !one.is_reachable() && !one.is_skipped)
                return concat(
                    one.label(),
                    " does not answer, and must get this change too. ",
                    "If it is off, pass --skip=",
                    one.cluster.empty() ? one.host : one.cluster
                );
        }
        for (const ProcessFacts& one : situation_.processes) {
            if (!change.involves(one)) continue;
            if (const JointChange* other = holder_of(one)) return "it waits for " + other->what;
            // Only a broker that still serves the pair can hand over the offsets of its groups.
            if (change.kind == JointChange::Kind::kDissolution && can_resume(one))
                return one.label() + " has to run first";
        }
        return change.obstacle;
    }

    // A process has one file, so a change that is held also holds those that share a process.
    void hold_joint_changes() {
        for (bool has_grown = true; has_grown;) {
            has_grown = false;
            for (const JointChange& change : situation_.joint_changes) {
                std::string why = held_.contains(&change) ? "" : why_held(change);
                if (why.empty()) continue;
                plan_.pending.push_back({change.what, std::move(why)});
                plan_.unfinished.insert(change.clusters.begin(), change.clusters.end());
                has_grown = held_.insert(&change).second;
            }
        }
    }

    // Certificates come first, because expired ones keep every other step from finishing.
    void plan_without_order(const ProcessFacts& one) {
        if (!one.is_reachable()) {
            if (one.is_wanted()) plan_.defer(situation_, one, "its host does not answer");
        } else if (one.runs() && (one.need == Need::kNothing || one.need == Need::kKeys)) {
            if (one.need == Need::kKeys) plan_.add(StepKind::kCopyKeys, situation_, one);
        } else if (const JointChange* change = holder_of(one)) {
            plan_.defer(situation_, one, "it waits for " + change->what);
        } else {
            return;
        }
        planned_.insert(&one);
    }

    void dissolve(const JointChange& change) {
        plan_.steps.push_back({StepKind::kBeginDissolution});
        for (const ProcessFacts& one : situation_.processes)
            if (one.cluster.empty() && change.involves(one) && (one.runs() || !one.is_wanted()) &&
                planned_.insert(&one).second)
                plan_.add(mirror_step(one), situation_, one);
        plan_.steps.push_back({StepKind::kFinishDissolution});
    }

    void plan_cluster(const ClusterFacts& cluster) {
        const auto holds = [&cluster](const JointChange* change) {
            return change->clusters.contains(cluster.name);
        };
        if (std::ranges::none_of(held_, holds)) return plan_brokers(situation_, cluster, plan_);
        BrokerIds up;
        const std::size_t earlier_steps = plan_.steps.size();
        for (const ProcessFacts& one : situation_.processes) {
            if (one.cluster != cluster.name || !one.is_wanted()) continue;
            if (can_resume(one)) plan_.add(StepKind::kResume, situation_, one);
            if (can_resume(one) || one.runs()) up.insert(one.id);
        }
        if (plan_.steps.size() == earlier_steps) return;
        if (2 * up.size() > cluster.voters.size()) plan_.steps.back().awaited = std::move(up);
        plan_.needs_second_round = true;
    }

    [[nodiscard]] static StepKind mirror_step(const ProcessFacts& one) {
        if (!one.is_wanted()) return StepKind::kRetire;
        if (!one.runs()) return StepKind::kStart;
        return one.need == Need::kReload ? StepKind::kReload : StepKind::kRestart;
    }

    template <class Predicate>
    void plan_mirrors(Predicate selects) {
        for (const ProcessFacts& one : situation_.processes)
            if (one.cluster.empty() && selects(one) && planned_.insert(&one).second)
                plan_mirror(one);
    }

    void plan_mirror(const ProcessFacts& one) {
        const StepKind kind = mirror_step(one);
        const auto wanted = count_mirrors(one.domain, &ProcessFacts::is_wanted);
        const auto usable = count_mirrors(one.domain, [](const ProcessFacts* other) {
            return other->is_wanted() && other->is_reachable();
        });
        if (kind == StepKind::kRestart && wanted > 1 && usable == 1 && !one.is_former_witness)
            return plan_.defer(situation_, one, "it is the last mirror of " + one.domain);
        if (kind == StepKind::kRetire && one.runs() && wanted > 0 && usable == 0)
            plan_.refusals.push_back(concat(
                one.label(),
                " would be retired, but no other mirror host of ",
                one.domain,
                " answers. Check the host names in the file"
            ));
        if (one.runs() && kind != StepKind::kReload && wanted == 1)
            plan_.effects.push_back(concat(
                "The links of ",
                one.domain,
                " and their synchronous writes pause when ",
                one.label(),
                " stops"
            ));
        plan_.add(kind, situation_, one);
    }

    const Situation& situation_;
    std::map<std::string, std::vector<const ProcessFacts*>> mirrors_;  // by domain
    std::set<const JointChange*> held_;
    std::set<const ProcessFacts*> planned_;
    StepPlan plan_;
};

}  // namespace

void StepPlan::add(StepKind kind, const Situation& situation, const ProcessFacts& process) {
    const auto index = static_cast<std::size_t>(&process - situation.processes.data());
    steps.push_back({kind, index, process.cluster, process.id});
}

void StepPlan::defer(const Situation& situation, const ProcessFacts& process, std::string why) {
    if (process.runs() && process.has_new_certificates)
        add(StepKind::kRenewCertificates, situation, process);
    pending.push_back({process.label(), std::move(why)});
}

StepPlan plan_steps(const Situation& situation) {
    return StepPlanner(situation).run();
}

std::string step_text(const Situation& situation, const DeploymentStep& step) {
    const std::string who = step.process ? situation.processes.at(*step.process).label()
                                         : concat("broker ", step.broker.value);
    switch (step.kind) {
        case StepKind::kCopyKeys:
            return "copy the keys of " + who;
        case StepKind::kRenewCertificates:
            return "copy the certificates of " + who;
        case StepKind::kResume:
            return "start " + who + " with its current configuration";
        case StepKind::kStart:
            return "start " + who;
        case StepKind::kReload:
            return "reload " + who;
        case StepKind::kRestart:
        case StepKind::kRestartSingle:
            return "restart " + who;
        case StepKind::kRetire:
        case StepKind::kWithdraw:
            return "retire " + who;
        case StepKind::kAddVoter:
            return "add " + who + " to the voters of " + step.cluster;
        case StepKind::kRemoveVoter:
            return "remove " + who + " from the voters of " + step.cluster;
        case StepKind::kDrain:
            return "move the replicas off " + who + " of " + step.cluster;
        case StepKind::kUnregister:
            return "unregister " + who + " from " + step.cluster;
        case StepKind::kBeginDissolution:
            return "let the primaries continue without the removed links";
        case StepKind::kFinishDissolution:
            return "release the removed links at their clusters";
    }
    return "";
}

}  // namespace sealane::topology
