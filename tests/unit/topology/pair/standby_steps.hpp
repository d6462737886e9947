#pragma once
// Writing at the first primary, and rejoining a standby.

#include "tests/unit/topology/pair/site_steps.hpp"

namespace sealane::topology::testing {

inline const Link& link_to_tokyo(const ThreeSites& sites) {
    return *sites.topology.find_link("korea->tokyo");
}

inline Task<void> write_at_korea(ThreeSites& sites, Texts texts, TopicPartition to = kOrders) {
    for (const std::string& text : texts)
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", text, to, 40s));
}

// Returns the text of the plan.
inline Task<std::string> rejoin_pair(ThreeSites& sites, std::string primary) {
    const Link& link =
        *sites.topology.find_link(primary == "tokyo" ? "korea->tokyo" : "tokyo->korea");
    auto plan = must(co_await plan_rejoin(*sites.pool, link, sites.soon()));
    co_await add_differences(*sites.pool, plan, sites.soon());
    must(co_await run_rejoin(*sites.pool, plan, sites.soon()));
    co_await await_sync_from(sites, primary);
    EXPECT_EQ(
        must(co_await plan_rejoin(*sites.pool, link, sites.soon())).stage,
        RejoinPlan::Stage::kFollows
    );
    co_return rejoin_plan_text(plan);
}

}  // namespace sealane::topology::testing
