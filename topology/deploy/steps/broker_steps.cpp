#include "topology/deploy/steps/broker_steps.hpp"

#include "common/base/text.hpp"
#include "topology/deploy/steps/step_safety.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

// The state that a cluster reaches by itself after the steps so far: serving brokers catch up, and
// the others are fenced.
class ForeseenCluster {
 public:
    explicit ForeseenCluster(const ClusterState& now) : state_(now) {
        state_.quorum->observers.clear();
        for (QuorumNode& voter : state_.quorum->voters) voter = caught_up(voter.id);
        for (const ClusterBroker& broker : now.brokers)
            set_serving(broker.id, is_serving(now, broker.id));
    }

    [[nodiscard]] const ClusterState& state() const { return state_; }
    [[nodiscard]] bool votes(BrokerId id) const { return state_.quorum->voter(id) != nullptr; }

    void set_serving(BrokerId id, bool serves) {
        auto broker = std::ranges::lower_bound(state_.brokers, id, {}, &ClusterBroker::id);
        if (state_.broker(id) == nullptr) broker = state_.brokers.insert(broker, {id, "", ""});
        broker->fenced = !serves;
        broker->unreachable.clear();
        if (serves) state_.quorum->observers.push_back(caught_up(id));
        for (ClusterPartition& partition : state_.partitions) {
            std::erase(partition.in_sync, id);
            if (serves && partition.has_replica(id)) partition.in_sync.push_back(id);
        }
    }

    void set_voter(BrokerId id, bool is_voter) {
        std::vector<QuorumNode>& voters = state_.quorum->voters;
        std::erase_if(voters, [id](const QuorumNode& voter) { return voter.id == id; });
        if (is_voter)
            voters.insert(std::ranges::lower_bound(voters, id, {}, &QuorumNode::id), caught_up(id));
    }

    void reassign(const ReassignmentPlan& moves) {
        for (const ReplicaMove& move : moves) {
            ClusterPartition& partition = *std::ranges::lower_bound(
                state_.partitions, move.partition, {}, &ClusterPartition::id
            );
            partition.replicas = partition.in_sync = move.to;
            partition.adding = partition.removing = {};
            std::erase_if(partition.in_sync, [this](BrokerId id) {
                return !is_serving(state_, id);
            });
        }
    }

 private:
    [[nodiscard]] QuorumNode caught_up(BrokerId id) const {
        return {id, {}, state_.quorum->high_watermark};
    }

    ClusterState state_;
};

// The brokers of one cluster, and what the two planners below have in common.
struct ClusterMembers {
    const Situation& situation;
    const ClusterFacts& cluster;
    StepPlan& plan;
    std::vector<const ProcessFacts*> wanted = {};
    std::vector<const ProcessFacts*> retired = {};  // on hosts that answer
    bool has_lost_hosts = false;                    // that leave the file now, and do not answer

    void add(StepKind kind, const ProcessFacts& one, BrokerIds awaited = {}) const {
        plan.add(kind, situation, one);
        plan.steps.back().awaited = std::move(awaited);
    }
    void defer(const ProcessFacts& one, std::string why) const {
        plan.defer(situation, one, std::move(why));
        plan.unfinished.insert(cluster.name);
    }
    [[nodiscard]] bool wants(BrokerId id) const {
        return std::ranges::count(wanted, id, &ProcessFacts::id) > 0;
    }
    [[nodiscard]] bool gets_other_voters(const ProcessFacts& one) const {
        return one.data == BrokerData::kOwn && !one.configured_voters.empty() &&
               one.configured_voters != cluster.voters;
    }
    // A broker must hear of other voters from the quorum before it reads them in its file.
    [[nodiscard]] StepKind start_of(const ProcessFacts& one) const {
        return gets_other_voters(one) ? StepKind::kResume : StepKind::kStart;
    }
    // A single broker accepts no other brokers before this restart.
    void restart_single(const ProcessFacts& one) const {
        add(StepKind::kRestartSingle, one, {one.id});
        plan.effects.push_back(
            cluster.name + " serves no clients while its only broker " + one.name + " restarts"
        );
    }
};

// Plans a cluster whose quorum has a leader.
class RollingChange {
 public:
    explicit RollingChange(const ClusterMembers& members)
        : m_(members), now_(*members.cluster.state), foreseen_(now_), voters_(wanted_voters()) {}

    void run() {
        // A broker that runs may only be slow, so the steps that need it wait for it.
        for (const ProcessFacts* one : m_.wanted)
            if (one->runs() && is_member(*one)) foreseen_.set_serving(one->id, true);
        for (const ProcessFacts* one : m_.wanted) retire_twins(*one);
        for (const ProcessFacts* one : m_.wanted) prepare_member(*one);
        for (const QuorumNode& voter : now_.quorum->voters)
            if (!voters_.contains(voter.id) && !is_serving(foreseen_.state(), voter.id))
                remove_vote(voter.id);
        // Dead brokers are replaced and drained first, because that restores the redundancy.
        for (const bool serves : {false, true}) {
            for (const ProcessFacts* one : m_.wanted)
                if (!is_member(*one) && one->is_reachable() && is_serving(now_, one->id) == serves)
                    admit(*one);
            for (const BrokerId id : voters_) add_vote(id);
            // A voter that runs keeps its vote until all voters of the file have theirs.
            const bool all_vote =
                std::ranges::all_of(voters_, [this](BrokerId id) { return foreseen_.votes(id); });
            for (const QuorumNode& voter : now_.quorum->voters)
                if (serves && all_vote && !voters_.contains(voter.id)) remove_vote(voter.id);
            for (const BrokerId id : leaving())
                if (is_serving(now_, id) == serves) dismiss(id);
        }
        // The restart of a broker that does not serve costs nothing, and may repair it.
        for (const bool serves : {false, true})
            for (const ProcessFacts* one : restarts_)
                if (is_serving(now_, one->id) == serves) restart(*one);
        if (!std::ranges::equal(foreseen_.state().quorum->voters, voters_, {}, &QuorumNode::id)) {
            m_.plan.changing_voters.insert(m_.cluster.name);
            m_.plan.unsettled_voters.insert(m_.cluster.name);
        }
        if (voters_ != m_.cluster.voters)
            m_.plan.effects.push_back(
                m_.cluster.name + " keeps its voters " + id_list({voters_.begin(), voters_.end()}) +
                ", which are not those of the file"
            );
    }

 private:
    [[nodiscard]] BrokerIds wanted_voters() const {
        if (!keeps_voters(m_.situation, m_.cluster)) return m_.cluster.voters;
        BrokerIds ids;
        for (const QuorumNode& voter : now_.quorum->voters) {
            if (leaving().contains(voter.id)) return m_.cluster.voters;
            ids.insert(voter.id);
        }
        for (const ProcessFacts* one : m_.wanted)
            if (m_.cluster.voters.contains(one->id) && one->is_reachable() && !is_member(*one))
                ids.insert(one->id);
        return ids;
    }

    [[nodiscard]] bool is_registered(const ProcessFacts& one) const {
        const ClusterBroker* const registered = now_.broker(one.id);
        return registered != nullptr && one.addresses.contains(registered->address);
    }

    // Whether the cluster knows this ID as this process, and not as one on another host or disk.
    [[nodiscard]] bool is_member(const ProcessFacts& one) const {
        if (!one.runs() && (one.data != BrokerData::kOwn || is_serving(now_, one.id))) return false;
        return is_registered(one) || std::ranges::count(m_.retired, one.id, &ProcessFacts::id) == 0;
    }

    // The quorum identifies a voter by its disk, and lists the broker's new disk as an observer.
    [[nodiscard]] bool has_outdated_vote(BrokerId id) const {
        const QuorumState& quorum = *now_.quorum;
        return quorum.voter(id) != nullptr && quorum.is_silent(*quorum.voter(id)) &&
               is_serving(now_, id) &&
               std::ranges::count(quorum.observers, id, &QuorumNode::id) > 0;
    }

    [[nodiscard]] BrokerIds leaving() const {
        BrokerIds ids = m_.cluster.applied;
        for (const ProcessFacts* one : m_.wanted)
            ids.insert(one->configured_voters.begin(), one->configured_voters.end());
        std::erase_if(ids, [this](BrokerId id) { return m_.wants(id); });
        return ids;
    }

    [[nodiscard]] DeploymentStep step_for(StepKind kind, BrokerId id) const {
        return {kind, {}, m_.cluster.name, id};
    }
    [[nodiscard]] std::string obstacle_to(StepKind kind, const ProcessFacts& one) const {
        DeploymentStep step = step_for(kind, one.id);
        step.process = static_cast<std::size_t>(&one - m_.situation.processes.data());
        return step_obstacle(m_.situation, step, foreseen_.state());
    }

    // Plans the step, or leaves it pending. Returns whether it is planned.
    bool attempt(const DeploymentStep& step, std::string why = "") {
        if (why.empty()) why = step_obstacle(m_.situation, step, foreseen_.state());
        if (why.empty()) {
            m_.plan.steps.push_back(step);
            if (step.kind == StepKind::kAddVoter || step.kind == StepKind::kRemoveVoter)
                m_.plan.changing_voters.insert(step.cluster);
            return true;
        }
        std::string what = step_text(m_.situation, step);
        if (std::ranges::count(m_.plan.pending, what, &PendingChange::what) == 0)
            m_.plan.pending.push_back({std::move(what), std::move(why)});
        m_.plan.unfinished.insert(m_.cluster.name);
        return false;
    }

    void add_vote(BrokerId id) {
        if (voters_.contains(id) && !foreseen_.votes(id) &&
            attempt(step_for(StepKind::kAddVoter, id)))
            foreseen_.set_voter(id, true);
    }
    void remove_vote(BrokerId id) {
        if (foreseen_.votes(id) && attempt(step_for(StepKind::kRemoveVoter, id)))
            foreseen_.set_voter(id, false);
    }
    void start(StepKind kind, const ProcessFacts& one) {
        m_.add(kind, one, {one.id});
        foreseen_.set_serving(one.id, true);
        if (kind == StepKind::kResume) restarts_.push_back(&one);
    }

    // A host that was replaced while it was down has booted again.
    void retire_twins(const ProcessFacts& one) {
        for (const ProcessFacts* old : m_.retired) {
            if (old->id != one.id) continue;
            if (is_member(one) || (!one.is_reachable() && is_registered(one))) {
                m_.add(StepKind::kRetire, *old);
            } else if (!one.is_reachable()) {
                m_.defer(*old, "its successor's host " + one.host + " does not answer");
            }
        }
    }

    void prepare_member(const ProcessFacts& one) {
        if (!one.is_reachable() || !is_member(one)) return;
        if (!one.runs()) {
            start(m_.start_of(one), one);
            // Only the running broker shows whether it has the disk that the quorum knows.
            m_.plan.needs_second_round = true;
        } else if (one.need == Need::kRestart && one.is_single) {
            m_.restart_single(one);
        } else if (one.need == Need::kRestart) {
            restarts_.push_back(&one);
        }
        if (has_outdated_vote(one.id)) remove_vote(one.id);
        if (is_serving(now_, one.id)) add_vote(one.id);
    }

    // A partition of which no other broker has all records. Null if there is none.
    [[nodiscard]] const ClusterPartition* held_only_by(BrokerId id) const {
        for (const ClusterPartition& partition : now_.partitions) {
            const auto is_other = [id](BrokerId replica) { return replica != id; };
            if (partition.has_replica(id) &&
                (partition.replicas.size() == 1 ||
                 (!is_serving(now_, id) && std::ranges::none_of(partition.in_sync, is_other) &&
                  std::ranges::none_of(partition.eligible, is_other))))
                return &partition;
        }
        return nullptr;
    }

    void check_successor(const ProcessFacts& one, const std::vector<const ProcessFacts*>& old) {
        const ClusterPartition* const partition = held_only_by(one.id);
        const bool is_only_voter =
            foreseen_.votes(one.id) && foreseen_.state().quorum->voters.size() == 1;
        const bool brings_disk = one.data != BrokerData::kNone && !is_serving(now_, one.id);
        if ((partition == nullptr && !is_only_voter) || brings_disk) return;
        const std::string text = concat(
            one.label(),
            " would start without the only copy of ",
            partition != nullptr ? partition->id.to_string() : "the metadata log"
        );
        if (old.empty()) {
            m_.plan.effects.push_back(text + ", which stays offline");
        } else {
            m_.plan.refusals.push_back(concat(
                text,
                ", which is on ",
                old.front()->host,
                ". Give the new broker an ID of its own under `brokers`, so that the data is moved"
            ));
        }
    }

    // The old vote goes before the new disk starts, so that the two can never both be counted.
    void admit(const ProcessFacts& one) {
        std::vector<const ProcessFacts*> old = m_.retired;
        std::erase_if(old, [&one](const ProcessFacts* other) { return other->id != one.id; });
        check_successor(one, old);
        std::string why;
        if (is_serving(now_, one.id))
            why = std::ranges::any_of(old, &ProcessFacts::runs)
                      ? obstacle_to(StepKind::kWithdraw, *old.front())
                      : "that broker still runs at " + now_.broker(one.id)->address +
                            "; stop it there";
        if (why.empty()) remove_vote(one.id);
        if (why.empty() && foreseen_.votes(one.id)) why = "its predecessor is still a voter";
        if (!why.empty()) return m_.defer(one, std::move(why));
        if (is_serving(now_, one.id)) announce_stop(one);
        for (const ProcessFacts* other : old)
            m_.add(other->runs() ? StepKind::kWithdraw : StepKind::kRetire, *other);
        start(m_.start_of(one), one);
        add_vote(one.id);
    }

    bool drain(BrokerId id) {
        const DeploymentStep step = step_for(StepKind::kDrain, id);
        std::string why;
        bool holds_replicas = false;
        for (const ClusterPartition& partition : foreseen_.state().partitions) {
            if (!partition.has_replica(id)) continue;
            holds_replicas = true;
            if (partition.in_sync.empty())
                why = "no replica of " + partition.id.to_string() + " runs";
            if (partition.target().size() <= m_.wanted.size()) continue;
            m_.plan.refusals.push_back(concat(
                "topic ",
                partition.id.topic,
                " has ",
                partition.target().size(),
                " replicas, which is more than ",
                m_.cluster.name,
                " would have brokers. ",
                "First lower that with `sealane cluster reassign plan --replication-factor`"
            ));
            return false;
        }
        if (!holds_replicas) return true;
        const auto moves = drain_moves(m_.situation, step, foreseen_.state());
        if (!attempt(step, moves ? why : moves.error().detail())) return false;
        foreseen_.reassign(*moves);
        return true;
    }

    void dismiss(BrokerId id) {
        if (!drain(id) || foreseen_.votes(id)) return;
        for (const ProcessFacts* one : m_.retired) {
            if (one->id != id) continue;
            m_.add(one->runs() ? StepKind::kWithdraw : StepKind::kRetire, *one);
            if (one->runs()) foreseen_.set_serving(id, false);
        }
        if (now_.broker(id) != nullptr) attempt(step_for(StepKind::kUnregister, id));
    }

    void announce_stop(const ProcessFacts& one) {
        std::set<std::string> topics;
        for (const ClusterPartition& partition : foreseen_.state().partitions)
            if (partition.has_replica(one.id) &&
                partition.target().size() <= partition.effective_min_in_sync())
                topics.insert(partition.id.topic);
        if (!topics.empty())
            m_.plan.effects.push_back(concat(
                "Writes to ",
                *topics.begin(),
                topics.size() > 1 ? concat(" and ", topics.size() - 1, " more") : "",
                " fail while ",
                one.name,
                " is stopped, because there is no spare replica"
            ));
        if (foreseen_.votes(one.id) && foreseen_.state().quorum->voters.size() <= 2)
            m_.plan.effects.push_back(
                m_.cluster.name + " elects no leaders while its voter " + one.name + " is stopped"
            );
    }

    void restart(const ProcessFacts& one) {
        std::string why = obstacle_to(StepKind::kRestart, one);
        if (!why.empty()) return m_.defer(one, std::move(why));
        announce_stop(one);
        start(StepKind::kRestart, one);
    }

    const ClusterMembers& m_;
    const ClusterState& now_;
    ForeseenCluster foreseen_;
    BrokerIds voters_;
    std::vector<const ProcessFacts*> restarts_;
};

// Plans a cluster that is new, is down, has a single broker, or gets only new hosts.
class ColdStart {
 public:
    explicit ColdStart(const ClusterMembers& members) : m_(members) {}

    void run() {
        const bool has_survivor = std::ranges::any_of(m_.wanted, is_survivor);
        const auto is_superseded = [this](const ProcessFacts* old) { return m_.wants(old->id); };
        const auto is_at_home = [](const ProcessFacts* one) {
            return one->runs() || one->data == BrokerData::kOwn;
        };
        const bool moves =
            std::ranges::none_of(m_.wanted, is_at_home) ||
            (std::ranges::none_of(m_.wanted, &ProcessFacts::runs) &&
             std::ranges::count_if(m_.retired, is_superseded) >= std::ssize(m_.wanted));
        if (moves) replace_site(has_survivor ? "with the data that it finds" : "empty");
        // The cluster may be silent because its certificates have expired.
        for (const ProcessFacts* one : m_.wanted)
            if (one->runs() && !one->is_single && one->need == Need::kRestart &&
                one->has_new_certificates)
                m_.add(StepKind::kRenewCertificates, *one);
        // Empty voters form a new quorum unless they reach a node with metadata.
        for (const ProcessFacts* one : m_.wanted)
            if (is_survivor(one)) start(*one);
        const bool can_elect = has_majority();
        for (const ProcessFacts* one : m_.wanted)
            if (one->is_reachable() && !is_survivor(one)) start_empty(*one, can_elect);
        if (last_start_ && has_majority()) m_.plan.steps.at(*last_start_).awaited = up_;
        for (const ProcessFacts* one : m_.wanted) restart(*one);
        if (!has_survivor) return;
        for (const ProcessFacts* one : m_.retired)
            if (!gone_.contains(one)) m_.defer(*one, without_quorum());
        const auto is_kept = [this](BrokerId id) { return m_.wants(id); };
        if (!std::ranges::all_of(m_.cluster.applied, is_kept)) {
            m_.plan.pending.push_back({"the removal of brokers", without_quorum()});
        } else if (m_.wanted.size() == 1) {
            return;
        }
        m_.plan.unfinished.insert(m_.cluster.name);
        m_.plan.needs_second_round |= last_start_.has_value();
    }

 private:
    [[nodiscard]] static bool is_survivor(const ProcessFacts* one) {
        return one->runs() || (one->is_reachable() && one->data != BrokerData::kNone);
    }
    [[nodiscard]] bool all_answer() const {
        return std::ranges::all_of(m_.wanted, &ProcessFacts::is_reachable);
    }
    [[nodiscard]] bool has_majority() const {
        const auto is_majority = [this](const BrokerIds& voters) {
            const auto is_up = [this](BrokerId id) { return up_.contains(id); };
            return 2 * std::ranges::count_if(voters, is_up) > std::ssize(voters);
        };
        for (const ProcessFacts* one : m_.wanted)
            if (m_.gets_other_voters(*one)) return is_majority(one->configured_voters);
        return is_majority(m_.cluster.voters);
    }
    [[nodiscard]] std::string without_quorum() const {
        return "the metadata quorum of " + m_.cluster.name + " has to answer first";
    }
    void retire(const ProcessFacts& one) {
        if (gone_.insert(&one).second) m_.add(StepKind::kRetire, one);
    }

    void replace_site(std::string_view how) {
        const std::string& name = m_.cluster.name;
        if (all_answer()) m_.plan.replaced.insert(name);
        if (m_.retired.empty() && (!m_.has_lost_hosts || !all_answer())) return;
        const SiteRole role = m_.cluster.role;
        const bool is_rebuilt = role == SiteRole::kStandby || role == SiteRole::kWitness;
        if (!all_answer()) {
            m_.plan.refusals.push_back(concat(
                m_.retired.front()->label(),
                " would be retired, but not all hosts of ",
                name,
                " answer. Check the host names in the file"
            ));
        } else if (!is_rebuilt && std::ranges::any_of(m_.retired, &ProcessFacts::runs)) {
            m_.plan.refusals.push_back(concat(
                name,
                " would start ",
                how,
                ", while its records are on ",
                m_.retired.front()->host,
                role == SiteRole::kPrimary
                    ? ". Restore the file, and switch over to the other cluster of its pair first"
                    : ". Add the new brokers with IDs of their own first, and then remove the old "
                      "ones"
            ));
        }
        m_.plan.effects.push_back(concat(
            name,
            " starts ",
            how,
            " on its new hosts, and its data stays on the old ones",
            m_.has_lost_hosts ? ", with any records that it had not replicated" : "",
            role == SiteRole::kPrimary && m_.has_lost_hosts
                ? ". It is the primary of its pair, which serves no clients until it has failed "
                  "over"
                : "",
            is_rebuilt ? ". Its pair is not protected until it has caught up" : "",
            role == SiteRole::kStandby ? ", and synchronous writes wait for `degrade_after`" : ""
        ));
        for (const ProcessFacts* one : m_.retired) retire(*one);
    }

    void start(const ProcessFacts& one) {
        for (const ProcessFacts* old : m_.retired) {
            if (old->id != one.id || gone_.contains(old)) continue;
            if (old->runs()) return m_.defer(one, old->label() + " still runs; stop it there");
            retire(*old);
        }
        if (!one.runs()) {
            last_start_ = m_.plan.steps.size();
            m_.add(m_.start_of(one), one);
        }
        up_.insert(one.id);
    }

    // Empty voters could outvote the broker that has the newest metadata.
    void start_empty(const ProcessFacts& one, bool can_elect) {
        const auto changes_voters = [this](const auto* any) { return m_.gets_other_voters(*any); };
        if (can_elect || !all_answer() || gone_.size() < m_.retired.size() ||
            std::ranges::any_of(m_.wanted, changes_voters))
            return m_.defer(one, "it has no data, so " + without_quorum());
        start(one);
    }

    void restart(const ProcessFacts& one) {
        if (m_.gets_other_voters(one)) return m_.defer(one, without_quorum());
        if (!one.runs() || one.need != Need::kRestart) return;
        if (one.is_single) {
            last_start_ = m_.plan.steps.size();
            return m_.restart_single(one);
        }
        if (up_.size() < m_.wanted.size()) return m_.defer(one, without_quorum());
        m_.add(StepKind::kRestart, one, {one.id});
    }

    const ClusterMembers& m_;
    BrokerIds up_;
    std::set<const ProcessFacts*> gone_;
    std::optional<std::size_t> last_start_;  // in the plan's steps
};

void retire_site(const ClusterMembers& members) {
    const std::string& name = members.cluster.name;
    if (members.cluster.role == SiteRole::kPrimary)
        members.plan.refusals.push_back(
            name +
            " has left the file, but it is the primary of its pair. Restore the file, and "
            "make the cluster that stays the primary first"
        );
    if (!members.retired.empty())
        members.plan.effects.push_back(
            name + " is retired and serves no clients any more. Its records stay on its disks"
        );
    for (const ProcessFacts* one : members.retired) members.add(StepKind::kRetire, *one);
}

}  // namespace

void plan_brokers(const Situation& situation, const ClusterFacts& cluster, StepPlan& plan) {
    ClusterMembers members{situation, cluster, plan};
    for (const ProcessFacts& one : situation.processes) {
        if (one.cluster != cluster.name) continue;
        if (one.is_wanted() || one.is_reachable()) {
            (one.is_wanted() ? members.wanted : members.retired).push_back(&one);
        } else if (!one.was_retired) {
            members.has_lost_hosts = true;
        }
    }
    if (members.wanted.empty()) {
        retire_site(members);
    } else if (cluster.state && has_quorum_leader(*cluster.state)) {
        RollingChange(members).run();
    } else {
        ColdStart(members).run();
    }
}

Result<ReassignmentPlan> drain_moves(
    const Situation& situation,
    const DeploymentStep& step,
    ClusterState state,
    const placement::DiskUsage& disks
) {
    for (ClusterBroker& broker : state.brokers)
        broker.fenced =
            !is_serving(state, broker.id) ||
            std::ranges::none_of(situation.processes, [&](const ProcessFacts& one) {
                return one.is_wanted() && one.cluster == step.cluster && one.id == broker.id;
            });
    return plan_drain(state, step.broker, disks);
}

}  // namespace sealane::topology
