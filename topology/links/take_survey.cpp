#include "topology/links/take_survey.hpp"

#include "topology/judge/link_judge.hpp"
#include "topology/judge/mirror_findings.hpp"
#include "topology/judge/pair_judge.hpp"
#include "topology/judge/primary.hpp"
#include "topology/links/surveyor.hpp"
#include "topology/model/far_standby.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kMirrorStartsWithin = 5s;
constexpr Duration kSurveyAgainAfter = 250ms;

std::set<std::string> ends_in_scope(const StatusScope& scope) {
    std::set<std::string> names;
    for (const Pair* pair : scope.pairs)
        names.insert({pair->clusters[0].value, pair->clusters[1].value});
    for (const Link* link : scope.links) names.merge(clusters_of_link(*link));
    return names;
}

std::set<std::string> clusters_in_scope(const Topology& topology, const StatusScope& scope) {
    std::set<std::string> names = ends_in_scope(scope);
    names.insert(scope.clusters.begin(), scope.clusters.end());
    for (const Pair* pair : scope.pairs)
        if (pair->witness) names.insert(pair->witness->value);
    for (const Link* link : scope.links) {
        if (link->witness) names.insert(link->witness->value);
        if (const Link* const far = reversed_far_link(topology, *link))
            names.merge(clusters_of_link(*far));
    }
    return names;
}

// Lists the scope in the survey. The judgings leave their results in `seen`.
std::vector<Judging> judgings_for(
    const Topology& topology, const StatusScope& scope, Survey& survey, StatusOverview& seen
) {
    std::vector<Judging> judgings;
    // The mirrors are asked first, so that a slow link leaves them their time.
    for (const std::string& cluster : ends_in_scope(scope))
        for (const std::string& key : survey.mirror_keys(topology.domain_of(cluster)))
            judgings.emplace_back([key](Inquiry& inquiry) { (void)inquiry.mirror(key); });
    for (const Pair* pair : scope.pairs) {
        survey.shown_pairs.push_back(pair->name.value);
        judgings.emplace_back([pair, &seen, i = seen.pairs.size()](Inquiry& inquiry) {
            seen.pairs[i] = judge_pair(inquiry, *pair);
        });
        seen.pairs.emplace_back();
    }
    for (const Link* link : scope.links) {
        survey.shown_links.push_back(link->name.value);
        judgings.emplace_back([link, &seen, i = seen.links.size()](Inquiry& inquiry) {
            seen.links[i] = judge_link(inquiry, *link);
        });
        seen.links.emplace_back();
        if (survey.depth >= SurveyDepth::kStatus)
            judgings.emplace_back([link](Inquiry& inquiry) { (void)find_primary(inquiry, *link); });
    }
    for (const BackupLink& backup : topology.backups) {
        if (scope.backups != "" && scope.backups != backup.name.value) continue;
        survey.shown_backups.push_back(backup.name.value);
        judgings.emplace_back([&backup, &seen, i = seen.links.size()](Inquiry& inquiry) {
            seen.links[i] = judge_backup(inquiry, backup);
        });
        seen.links.emplace_back();
    }
    return judgings;
}

bool has_starting_mirror(const StatusOverview& seen) {
    const auto starts = [](const LinkStatus& link) {
        return link.verdict == LinkHealth::kStarting && link.kind != LinkKind::kBackup;
    };
    return std::ranges::any_of(seen.links, starts) ||
           std::ranges::any_of(seen.pairs, [&starts](const PairStatus& pair) {
               return pair.link && starts(*pair.link);
           });
}

// A mirror that is starting has not found the faults of its links yet, so it gets a few seconds.
Task<Survey> survey_started_mirrors(
    ClusterPool& pool,
    const StatusScope& scope,
    SurveyDepth depth,
    StatusOverview& seen,
    Instant deadline
) {
    runtime::World& world = pool.world();
    const Instant last_try =
        std::min(deadline + -kMirrorStartsWithin, world.now() + kMirrorStartsWithin);
    Survey survey;
    while (true) {
        const Survey earlier =
            std::exchange(survey, begin_survey(pool, depth, ends_in_scope(scope)));
        // A sample of the oldest records is costly, and stays valid.
        for (const auto& [name, link] : earlier.links)
            if (link.compacted_copy && *link.compacted_copy)
                survey.links[name].compacted_copy = link.compacted_copy;
        seen = {};
        co_await complete_survey(
            pool, survey, judgings_for(pool.topology(), scope, survey, seen), deadline
        );
        if (!has_starting_mirror(seen) || world.now() >= last_try || pool.has_given_up_any())
            co_return survey;
        co_await world.sleep(kSurveyAgainAfter);
    }
}

}  // namespace

Task<TakenSurvey> take_survey(ClusterPool& pool, StatusScope scope, Instant deadline) {
    // A lost site must not use up the time of the others.
    const Instant now = pool.world().now();
    const Instant contacted_by = now + (deadline - now) * 3 / 4;
    co_await pool.survey(clusters_in_scope(pool.topology(), scope), contacted_by);
    const bool was_contact_cut = pool.world().now() >= contacted_by;
    StatusOverview seen;
    Survey survey =
        co_await survey_started_mirrors(pool, scope, SurveyDepth::kAdvice, seen, deadline);
    co_return TakenSurvey{std::move(survey), was_contact_cut || pool.world().now() >= deadline};
}

Task<StatusOverview> survey_and_judge(
    ClusterPool& pool, StatusScope scope, SurveyDepth depth, Instant deadline
) {
    co_await pool.call(ends_in_scope(scope), deadline);
    StatusOverview seen;
    (void)co_await survey_started_mirrors(pool, scope, depth, seen, deadline);
    co_return seen;
}

}  // namespace sealane::topology
