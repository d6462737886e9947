#include "topology/links/pair_status.hpp"

#include "topology/judge/primary.hpp"
#include "topology/links/surveyor.hpp"
#include "topology/links/take_survey.hpp"

namespace sealane::topology {

runtime::Task<PairStatus> pair_status(ClusterPool& pool, const Pair& pair, Instant deadline) {
    const StatusScope scope{.pairs = {&pair}};
    StatusOverview seen = co_await survey_and_judge(pool, scope, SurveyDepth::kMirrors, deadline);
    co_return std::move(seen.pairs.front());
}

runtime::Task<PairDirection> pair_direction(ClusterPool& pool, const Pair& pair, Instant deadline) {
    const Link& link = *pool.topology().find_link(pair.links[0].value);
    co_await pool.call(clusters_of_link(link), deadline);
    PairDirection direction;
    const auto judge = [&](Inquiry& inquiry) { direction = find_primary(inquiry, link).direction; };
    co_await inquire(pool, link, judge, deadline);
    if (!pair.far) co_return direction;
    std::vector<Text> asked(pair.clusters.begin(), pair.clusters.end());
    const auto judge_far = [&](Inquiry& inquiry) { add_far_turn(inquiry, pair, asked, direction); };
    co_await inquire(pool, link, judge_far, deadline);
    // A far standby that is down must not delay the commands for a primary that works.
    if (!direction.far_writes && !direction.is_leaving_for_far &&
        pool.silent(pair.member(direction.primary).value) == nullptr)
        co_return direction;
    co_await pool.call({pair.far->cluster.value}, deadline);
    asked.push_back(pair.far->cluster);
    co_await inquire(pool, link, judge_far, deadline);
    co_return direction;
}

}  // namespace sealane::topology
