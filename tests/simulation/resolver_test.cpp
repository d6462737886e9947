// The resolver of every World, with simulated name servers.

#include "tests/simulation/world/run_to_end.hpp"

#include <gtest/gtest.h>

namespace sealane::simulation {
namespace {

class Resolving : public testing::Test {
 protected:
    using enum NameServers::State;

    Resolving() { servers_.records["db"] = {"first"}; }

    // Returns the address or the error, and how long the caller has waited.
    std::string ask(const std::string& host = "db", Duration timeout = 2s) {
        std::string seen;
        run_to_end(world_, [&]() -> runtime::Task<void> {
            const Instant began = world_.now();
            const auto found = co_await resolver_of(world_).addresses(host, began + timeout);
            seen = (found ? found->front() : found.error().detail()) + " after " +
                   std::to_string(to_ms(world_.now() - began)) + " ms";
        });
        return seen;
    }
    void know_for(Duration span) {
        EXPECT_EQ(ask(), "first after 0 ms");
        simulator_.run_for(span);
    }

    Simulator simulator_{1, false};
    SimNetwork network_{simulator_};
    NameServers& servers_ = network_.name_servers;
    Disk disk_;
    SimWorld world_{simulator_, network_, disk_, "host", "host"};
};

TEST_F(Resolving, ANewProcessDoesNotWaitForSilentServers) {
    servers_.states = {kSilent, kSilent, kUp};
    EXPECT_EQ(ask(), "first after 200 ms");
}

TEST_F(Resolving, ALateResponseServesTheNextCaller) {
    servers_.delay = 5s;
    EXPECT_EQ(ask(), "cannot resolve 'db': no name server responded in time after 2000 ms");
    simulator_.run_for(1min);
    EXPECT_EQ(ask(), "first after 200 ms");
}

TEST_F(Resolving, CallersShareALookup) {
    servers_.delay = 3s;
    ask();
    EXPECT_EQ(ask(), "first after 1000 ms");
}

TEST_F(Resolving, TheLastAddressesOutlastAllServers) {
    know_for(1h);
    for (const auto& states : {std::vector{kSilent, kSilent}, {kFailing}, {kSilent, kDenying}}) {
        servers_.states = states;
        for (int day = 0; day < 2; ++day, simulator_.run_for(24h))
            EXPECT_EQ(ask(), states.size() == 1 ? "first after 0 ms" : "first after 200 ms");
    }
    EXPECT_EQ(ask("db", 100ms), "first after 50 ms");
}

TEST_F(Resolving, AHostThatMovesIsFollowed) {
    know_for(1s);
    servers_.records["db"] = {"second"};
    EXPECT_EQ(ask(), "second after 0 ms");
    servers_ = {{kSilent, kUp}, 10ms, {{"db", {"third"}}}};
    simulator_.run_for(1s);
    EXPECT_EQ(ask(), "second after 200 ms");
    simulator_.run_for(20ms);
    EXPECT_EQ(ask(), "third after 0 ms");
}

TEST_F(Resolving, AnUnknownNameIsDenied) {
    servers_.records["db"] = {};
    EXPECT_EQ(ask(), "cannot resolve 'db': no such name after 0 ms");
}

TEST_F(Resolving, ADeniedNameKeepsItsAddressesUntilItHasOthers) {
    know_for(1h);
    servers_.records["db"] = {};
    EXPECT_EQ(ask(), "first after 0 ms");
    simulator_.run_for(1s);
    servers_.records["db"] = {"second"};
    EXPECT_EQ(ask(), "second after 0 ms");
}

TEST_F(Resolving, APublicSecondServerCannotDenyAName) {
    servers_.states = {kUp, kDenying};
    servers_.delay = 500ms;
    ask("db", 100ms);
    servers_.delay = 0ms;
    EXPECT_EQ(ask(), "first after 400 ms");
}

TEST_F(Resolving, AWarmUpCostsTheDelayOnce) {
    servers_.delay = 5s;
    run_to_end(
        world_, [&] { return resolver_of(world_).warm_up({"web", "db"}, Instant::never()); }, 6s
    );
    EXPECT_EQ(ask(), "first after 0 ms");
    run_to_end(
        world_, [&] { return resolver_of(world_).warm_up({"lost", "db"}, Instant::never()); }, 1ms
    );
}

TEST_F(Resolving, OnlyTheOldestNamesAreForgotten) {
    know_for(1s);
    for (std::size_t i = 0; i < runtime::Resolver::kNamesMax; ++i) ask(std::to_string(i));
    servers_.states = {kFailing};
    simulator_.run_for(1s);
    EXPECT_EQ(ask("0"), "0 after 0 ms");
    EXPECT_EQ(ask(), "cannot resolve 'db': temporary failure after 0 ms");
}

}  // namespace
}  // namespace sealane::simulation
