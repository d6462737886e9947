#pragma once
// Operations on the pair shop with a far standby. The cluster region is both the witness and the
// far standby.

#include "tests/unit/topology/pair/site_steps.hpp"
#include "tests/unit/topology/pair/surveyed_status.hpp"
#include "topology/recovery/failover.hpp"
#include "topology/recovery/far_standby.hpp"
#include "topology/recovery/switchover.hpp"

namespace sealane::topology::testing {

inline constexpr const char* kFarLinks = R"(links:
  - {name: dr, from: shop, to: region, kind: replica, topics: ["orders*", clicks], groups: ["*"], detection: 1s}
  - {from: region, to: shop, kind: replica, topics: ["orders*", clicks], groups: ["*"], detection: 1s}
)";

// Runs each command with a new pool, as the command line does.
struct FarOperator {
    ThreeSites& sites;

    Task<const Link*> open(std::string name) {
        co_await reconnect(sites);
        const Link* const link = sites.topology.find_link(name);
        co_await orient_far_link(*sites.pool, sites.topology, *link, sites.soon());
        co_return link;
    }
    Task<Status> switch_over(std::string name) {
        const Link* const link = co_await open(std::move(name));
        SEALANE_CO_TRY(const auto plan, co_await plan_switchover(*sites.pool, *link, sites.soon()));
        SEALANE_CO_TRY(const auto done, co_await run_switchover(*sites.pool, plan, 30s));
        co_await sites.sleep(5s);
        co_return done.rejoin_error ? Status(fail(*done.rejoin_error)) : Status{};
    }
    Task<Status> fail_over(std::string name, FailoverOptions options = {}) {
        const Link* const link = co_await open(std::move(name));
        SEALANE_CO_TRY(
            const auto plan, co_await plan_failover(*sites.pool, *link, options, sites.soon())
        );
        SEALANE_CO_CHECK(co_await run_failover(*sites.pool, plan, sites.soon()));
        co_return Status{};
    }
    Task<std::int64_t> rejoin(std::string name) {
        const Link* const link = co_await open(std::move(name));
        const auto plan = must(co_await plan_rejoin(*sites.pool, *link, sites.soon()));
        const auto done = must(co_await run_rejoin(*sites.pool, plan, sites.soon()));
        co_await sites.sleep(8s);
        co_return done.salvaged;
    }
    Task<void> write(std::string cluster, std::string text, TopicPartition to = kOrders) {
        EXPECT_TRUE(co_await is_acknowledged(sites, cluster, text, std::move(to)))
            << text << " at " << cluster;
        co_await sites.sleep(4s);
    }
    Task<void> expect_refusal(std::string cluster) {
        EXPECT_FALSE(co_await is_acknowledged(sites, cluster, "refused", kOrders, 2s)) << cluster;
    }
    Task<void> expect_everywhere(Texts values, TopicPartition partition = kOrders) {
        co_await reconnect(sites);
        for (const std::string cluster : {"korea", "tokyo", "region"})
            EXPECT_EQ(co_await values_at(sites, cluster, partition), values) << cluster;
    }
    Task<void> expect_status(Texts parts) {
        co_await reconnect(sites);
        // Only operations orient the far link. A status reads it as the file has it.
        Link& far = sites.topology.links.front();
        if (far.from != "korea") std::swap(far.from, *far.or_from);
        const auto status =
            co_await surveyed_status(sites.world(), sites.topology, whole_scope(sites.topology));
        const std::string text = answer_text(status.answer);
        for (const std::string& part : parts)
            EXPECT_TRUE(text.contains(part)) << part << " is not in:\n" << text;
        co_await reconnect(sites);
    }
    Task<void> apply_to_pair(void (SiteProcess::*action)()) {
        for (const std::string site : {"korea", "tokyo"}) co_await sites.apply(site, action);
    }
};

}  // namespace sealane::topology::testing
