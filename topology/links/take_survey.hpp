#pragma once
// Surveys pairs and links. Everything is asked at once, and a lost site only once.

#include "topology/judge/survey.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

struct TakenSurvey {
    Survey survey;
    bool was_cut_short = false;  // a stage has used up its share of the time
};

// For a status command. Use a new pool each time, because it gives up on the clusters that do not
// respond.
[[nodiscard]] runtime::Task<TakenSurvey> take_survey(
    ClusterPool& pool, StatusScope scope, Instant deadline
);

// For operations, which keep their pool. It calls the clusters anew, and finds no primaries.
[[nodiscard]] runtime::Task<StatusOverview> survey_and_judge(
    ClusterPool& pool, StatusScope scope, SurveyDepth depth, Instant deadline
);

}  // namespace sealane::topology
