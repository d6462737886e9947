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
    std::set<std::string> members;
    for (const Text& member : pair.members()) members.insert(member.value);
    co_await pool.call(std::move(members), deadline);
    PairDirection direction;
    const auto judge = [&](Inquiry& inquiry) {
        direction = find_primary(inquiry, link).direction;
        if (pair.far) add_far_turn(inquiry, pair, direction);
    };
    co_await inquire(pool, link, judge, deadline);
    co_return direction;
}

}  // namespace sealane::topology
