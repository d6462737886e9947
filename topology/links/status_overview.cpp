#include "topology/links/status_overview.hpp"

#include "common/runtime/task_group.hpp"
#include "topology/judge/far_answers.hpp"
#include "topology/judge/topology_answers.hpp"
#include "topology/links/backup_status.hpp"
#include "topology/links/current_primary.hpp"
#include "topology/links/written_side.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/reverse_link.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

std::set<std::string> clusters_in_scope(const StatusScope& scope) {
    std::set<std::string> names;
    for (const Pair* pair : scope.pairs) {
        names.insert({pair->clusters[0].value, pair->clusters[1].value});
        if (pair->witness) names.insert(pair->witness->value);
    }
    for (const Link* link : scope.links) {
        names.insert({link->from.value, link->to.value});
        for (const auto& other : {link->or_from, link->or_to, link->witness})
            if (other) names.insert(other->value);
    }
    return names;
}

// A far link and the failback link to the pair's current primary share one answer.
Task<std::optional<StatusAnswer>> gather_far_answer(
    ClusterPool& pool,
    const Link& far,
    const LinkStatus& status,
    const std::vector<LinkStatus>& all,
    Instant deadline
) {
    const bool is_failback = far.name != status.link;
    if (is_failback && std::ranges::count(all, far.name.value, &LinkStatus::link) > 0)
        co_return std::nullopt;
    Link active = far;
    if (is_failback) {
        active = co_await written_side(pool, far, deadline);
        if (active.from != status.to) co_return std::nullopt;
    } else if (active.from != status.from) {
        std::swap(active.from, *active.or_from);
    }
    std::optional<LinkStatus> reverse;
    if (const Link* const other = is_failback ? &far : reverse_link(pool.topology(), active)) {
        const auto asked = std::ranges::find(all, other->name.value, &LinkStatus::link);
        if (asked != all.end()) reverse = *asked;
        if (!reverse) reverse = (co_await ask_links(pool, std::vector(1, other), deadline)).front();
    }
    const PairReports reports = co_await read_pair_reports(pool, active, deadline);
    const std::string primary = current_primary(pool.topology(), active, reports).value_or("");
    StatusAnswer answer = answer_for_link(status, reverse ? &*reverse : nullptr, primary);
    refine_far_answer(status, answer);
    if (reverse) refine_far_answer(*reverse, answer);
    co_return answer;
}

// Returns nothing for a link that its pair or its reverse link answers for.
Task<std::optional<StatusAnswer>> gather_link_answer(
    ClusterPool& pool,
    const LinkStatus& status,
    const std::vector<LinkStatus>& all,
    Instant deadline
) {
    const Link* link = pool.topology().find_link(status.link);
    if (link == nullptr || link->kind != LinkKind::kReplica)
        co_return answer_for_link(status, nullptr, status.from);
    if (!link->pair.empty()) co_return std::nullopt;
    if (const Link* const far = far_link_of(pool.topology(), *link))
        co_return co_await gather_far_answer(pool, *far, status, all, deadline);
    std::optional<LinkStatus> reverse;
    if (const Link* const back = reverse_link(pool.topology(), *link)) {
        const auto asked = std::ranges::find(all, back->name.value, &LinkStatus::link);
        if (asked != all.end()) reverse = *asked;
        if (!reverse) reverse = (co_await ask_links(pool, std::vector(1, back), deadline)).front();
        if (is_between_waves(status, *reverse)) co_return answer_between_waves(status);
        if (back < link && asked != all.end()) co_return std::nullopt;
        // The link that the file lists first begins at the original primary.
        link = std::min(link, back);
    }
    const PairReports reports = co_await read_pair_reports(pool, *link, deadline);
    const std::string primary = current_primary(pool.topology(), *link, reports).value_or("");
    co_return answer_for_link(status, reverse ? &*reverse : nullptr, primary);
}

void add_idle_link_answers(const Topology& topology, StatusOverview& overview) {
    for (const LinkStatus& status : overview.links) {
        const Link* const link = topology.find_link(status.link);
        if (link == nullptr) continue;
        const auto pair =
            std::ranges::find(overview.pairs, pair_served_by(topology, *link), &PairStatus::pair);
        if (pair == overview.pairs.end() || (link->pair.empty() && link->to == pair->primary))
            continue;
        if (auto answer = answer_for_idle_link(status, *pair))
            overview.answers.push_back(*std::move(answer));
    }
}

}  // namespace

Task<StatusOverview> gather_overview(ClusterPool& pool, StatusScope scope, Instant deadline) {
    const Duration timeout = deadline - pool.world().now();
    co_await pool.survey(clusters_in_scope(scope), deadline);
    // A lost site must not use up the time of the others.
    deadline = pool.world().now() + timeout;
    StatusOverview overview;
    overview.pairs.resize(scope.pairs.size());
    runtime::TaskGroup requests(pool.world());
    for (std::size_t i = 0; i < scope.pairs.size(); ++i)
        requests.spawn([&, i]() -> Task<void> {
            overview.pairs[i] = co_await pair_status(pool, *scope.pairs[i], deadline);
        });
    overview.links = co_await report_links(pool, scope.links, deadline);
    if (scope.backups) co_await add_backup_links(pool, overview.links, deadline, *scope.backups);
    std::vector<std::optional<StatusAnswer>> of_links(overview.links.size());
    for (std::size_t i = 0; i < of_links.size(); ++i)
        requests.spawn([&, i]() -> Task<void> {
            of_links[i] =
                co_await gather_link_answer(pool, overview.links[i], overview.links, deadline);
        });
    co_await requests.join();
    for (const PairStatus& pair : overview.pairs) overview.answers.push_back(answer_for_pair(pair));
    for (auto& answer : of_links)
        if (answer) overview.answers.push_back(*std::move(answer));
    reconcile_far_answers(pool.topology(), overview.answers);
    add_idle_link_answers(pool.topology(), overview);
    co_return overview;
}

}  // namespace sealane::topology
