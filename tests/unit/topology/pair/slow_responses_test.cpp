// Failovers and commands while name servers or lines are slow or lost.
#include "tests/unit/topology/pair/site_steps.hpp"
#include "topology/base/response_timeout.hpp"

namespace sealane::topology::testing {
namespace {

using simulation::NameServers;

simulation::SimNetwork& network_of_sites(ThreeSites& sites) {
    return dynamic_cast<simulation::SimWorld&>(sites.world()).sim_network();
}

// The hosts whose names begin with `restarted` start during the outage.
Duration takeover_with(const NameServers& servers, const std::string& restarted) {
    Duration took{};
    ThreeSites().play([&](ThreeSites& sites) -> Task<void> {
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "before"));
        network_of_sites(sites).name_servers = servers;
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await sites.apply(restarted, &SiteProcess::crash);
        co_await sites.apply(restarted, &SiteProcess::start);
        took = co_await time_to_takeover(sites);
        EXPECT_TRUE(co_await is_acknowledged(sites, "tokyo", "after"));
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), (Texts{"before", "after"}));
    });
    return took;
}

TEST(LostNameServers, DoNotDelayTheFailover) {
    using enum NameServers::State;
    const Duration usual = takeover_with({}, "none");
    EXPECT_LE(takeover_with({{kSilent, kSilent}}, "none"), usual + 5s);
    EXPECT_LE(takeover_with({{kFailing}}, "none"), usual + 5s);
}

TEST(LostNameServers, MirrorsThatStartMeanwhileFailOver) {
    using enum NameServers::State;
    const Duration usual = takeover_with({}, "tokyo-m");
    EXPECT_LE(takeover_with({{kSilent, kUp}}, "tokyo-m"), usual + 5s);
    // A mirror looks up its own cluster, and then the witness.
    EXPECT_LE(takeover_with({{kUp}, 5s}, "tokyo-m"), usual + 15s);
}

TEST(SlowLine, ALongerTimeoutLetsACommandReachTheClusters) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        network_of_sites(sites).extra_delay = [](const simulation::Pipe& pipe, std::size_t) {
            return pipe.to_host == "client" ? 2500ms : 0ms;
        };
        for (const Duration timeout : {150s, 30s}) {
            ResponseTimeout::follow(timeout, 30s);
            co_await reconnect(sites);
            co_await sites.pool->survey({"korea", "tokyo"}, sites.world().now() + timeout);
            EXPECT_EQ(sites.pool->has_given_up_any(), timeout == 30s);
        }
    });
}

}  // namespace
}  // namespace sealane::topology::testing
