#pragma once
// Runs `sealane status` in a simulated world.

#include "tests/unit/topology/pair/failed_parts.hpp"
#include "topology/status/answer_lines.hpp"
#include "topology/status/saved_deployment.hpp"
#include "topology/status/status_tables.hpp"

#include <gtest/gtest.h>

#include <fstream>

namespace sealane::topology::testing {

inline void expect_same_status_when_saved(
    const Topology& topology, const DeploymentSurvey& survey
) {
    const auto saved = parse_saved_deployment(saved_deployment_text(topology, survey));
    ASSERT_TRUE(saved) << saved.error().to_string();
    const DeploymentStatus live = judge_deployment(topology, survey);
    const DeploymentStatus later = judge_deployment(saved->topology, saved->survey);
    EXPECT_EQ(answer_text(later.answer), answer_text(live.answer));
    EXPECT_EQ(topology_answer_json(later.answer), topology_answer_json(live.answer));
    EXPECT_EQ(status_tables_json(later), status_tables_json(live));
    for (const auto layout : {StatusLayout::kBrief, StatusLayout::kVerbose, StatusLayout::kScript})
        EXPECT_EQ(
            status_tables_text(saved->topology, later, layout),
            status_tables_text(topology, live, layout)
        );
}

inline runtime::Task<DeploymentStatus> surveyed_status(
    runtime::World& world, const Topology& topology, DeploymentScope scope, std::string save_to = ""
) {
    ClusterPool pool(world, topology);
    const DeploymentSurvey survey = co_await survey_deployment(pool, std::move(scope), 30s);
    co_await pool.stop();
    expect_same_status_when_saved(topology, survey);
    expect_no_gain_from_errors(saved_deployment_text(topology, survey));
    if (!save_to.empty()) std::ofstream(save_to) << saved_deployment_text(topology, survey);
    co_return judge_deployment(topology, survey);
}

}  // namespace sealane::topology::testing
