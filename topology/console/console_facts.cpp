#include "topology/console/console_facts.hpp"

#include "topology/judge/far_answers.hpp"
#include "topology/links/answer_report.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/remote_sites.hpp"

namespace sealane::topology {
namespace {

// Collects answers in the order of gather_overview(), which decides between equally urgent steps.
class AnswerCollector {
 public:
    explicit AnswerCollector(const ConsoleFacts& facts) : facts_(facts) {}

    void add_pair(const std::string& name, const std::string& link) {
        if (const auto* pair = current(facts_.pairs, name, find(facts_.roles, link)))
            add(answer_for_pair(*pair));
    }

    // The link that the file lists first answers for its reverse link.
    void add_link(const Link& link) {
        if (!link.pair.empty()) return;
        const std::string& name = link.name.value;
        if (link.kind != LinkKind::kReplica) {
            if (const auto* found = find(facts_.links, name))
                add(answer_for_link(found->fact, nullptr, found->fact.from));
            return;
        }
        const ReplicaRoles* const roles = find(facts_.roles, name);
        const LinkStatus* const status = current(facts_.links, name, roles);
        if (roles == nullptr || status == nullptr) return;
        const bool is_first = roles->links[0] == &link;
        const Link* const other = roles->links.at(is_first ? 1 : 0);
        const LinkStatus* const reverse =
            other == nullptr ? nullptr : current(facts_.links, other->name.value, roles);
        if (reverse != nullptr && is_between_waves(*status, *reverse)) {
            add(answer_between_waves(*status));
        } else if (is_first) {
            add(answer_for_link(*status, reverse, roles->primary));
        }
    }

    void add_idle_link(const Link& link) {
        if (link.pair.empty()) return;
        const ReplicaRoles* const roles = find(facts_.roles, link.name.value);
        const auto* const status = current(facts_.links, link.name.value, roles);
        const auto* const pair = current(facts_.pairs, link.pair, roles);
        if (status != nullptr && pair != nullptr) add(answer_for_idle_link(*status, *pair));
    }

    void add_idle_failback_link(const Topology& topology, const Link& link) {
        const std::string name = pair_served_by(topology, link);
        if (name == link.pair) return;
        const auto* const status = find(facts_.links, link.name.value);
        const auto* const pair = find(facts_.pairs, name);
        if (status != nullptr && pair != nullptr && link.to != pair->fact.primary)
            add(answer_for_idle_link(status->fact, pair->fact));
    }

    void add_topology(const Topology& topology) {
        for (const Pair& pair : topology.pairs) add_pair(pair.name.value, pair.links[0].value);
        for (const Link& link : topology.links)
            if (reversed_far_link(topology, link) == nullptr) add_link(link);
        reconcile_far_answers(topology, answers_);
        for (const BackupLink& link : topology.backups)
            if (const auto* status = find(facts_.backups, link.name.value))
                add(answer_for_link(*status, nullptr, status->from));
        for (const Link& link : topology.links) {
            add_idle_link(link);
            add_idle_failback_link(topology, link);
        }
        for (const Cluster& cluster : topology.clusters) {
            const std::string& name = cluster.name.value;
            if (const auto* seen = find(facts_.clusters, name);
                seen != nullptr && (seen->answers || !is_remote_site(topology, name)))
                add_cluster_answer(
                    name, seen->service(), facts_.linked_clusters.contains(name), answers_
                );
        }
        for (const std::string& name : facts_.removed_pairs) add(answer_for_removed_pair(name));
    }

    [[nodiscard]] bool is_complete() const { return is_complete_; }
    [[nodiscard]] const std::vector<StatusAnswer>& answers() const { return answers_; }

 private:
    void add(std::optional<StatusAnswer> answer) {
        if (answer) answers_.push_back(*std::move(answer));
    }
    template <class Fact>
    const Fact* find(const std::map<std::string, Fact>& all, const std::string& name) {
        const auto found = all.find(name);
        if (found != all.end()) return &found->second;
        is_complete_ = false;
        return nullptr;
    }
    template <class Fact>
    const Fact* current(
        const std::map<std::string, DatedFact<Fact>>& all,
        const std::string& name,
        const ReplicaRoles* roles
    ) {
        const auto* const found = find(all, name);
        if (found != nullptr && roles != nullptr && found->asked_at >= roles->changed_at)
            return &found->fact;
        is_complete_ = false;
        return nullptr;
    }

    const ConsoleFacts& facts_;
    std::vector<StatusAnswer> answers_;
    bool is_complete_ = true;
};

}  // namespace

NextStep ConsoleFacts::step_for(const Link& link) const {
    AnswerCollector collector(*this);
    if (!link.pair.empty()) collector.add_pair(link.pair, link.name.value);
    const auto found = roles.find(link.name.value);
    for (const Link* one :
         found == roles.end() ? std::array<const Link*, 2>{&link} : found->second.links) {
        if (one == nullptr) continue;
        collector.add_link(*one);
        collector.add_idle_link(*one);
    }
    return collector.is_complete() ? most_urgent_step(collector.answers()) : NextStep{};
}

boost::json::value ConsoleFacts::answer(const Topology& topology, const OfferedCommands& commands)
    const {
    AnswerCollector collector(*this);
    collector.add_topology(topology);
    if (!collector.is_complete()) return nullptr;
    boost::json::object lines{
        {"writes", writes_answer_text(collector.answers())},
        {"protected", protection_answer_text(collector.answers())}
    };
    put_next_step(lines, most_urgent_step(collector.answers()), commands);
    return lines;
}

}  // namespace sealane::topology
