// The links of one mirror share its client, and each has a group of its own at the target.
#include "mirror/target/link_seat.hpp"

#include "tests/unit/topology/pair/steady_writer.hpp"

#include <deque>

namespace sealane::topology::testing {
namespace {

TEST(LinkSeat, ARebalanceOfOneLinkDoesNotCostAnotherLinkItsLeader) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        client::ClusterClient& first = sites.cluster("tokyo");
        client::ClusterClient second(sites.world(), first.options());
        runtime::Event changed(sites.world().waits());
        runtime::TaskGroup tasks(sites.world());
        std::deque<mirror::LinkSeat> seats;
        for (client::ClusterClient* const client : {&first, &second}) {
            for (const char* const link : {"a", "b"}) {
                mirror::HalfConfig half;
                half.link = link;
                half.standby_is_quick = true;
                mirror::LinkSeat& seat = seats.emplace_back(*client, half, changed);
                tasks.spawn([&seat, &tasks] { return seat.loop(tasks); });
            }
            co_await sites.sleep(10s);
        }
        for (int round = 0; round < 20; ++round) {
            // Each mirror waits in the join of one link for the other mirror.
            seats.front().request_rebalance();
            seats.back().offer({.is_ready = round % 2 == 0});
            co_await sites.sleep(2s);
            for (std::size_t at = 0; at < seats.size(); ++at) {
                EXPECT_EQ(seats[at].taken(), at < 2) << "seat " << at << " in round " << round;
                EXPECT_TRUE(seats[at].is_current()) << "seat " << at << " in round " << round;
            }
        }
        co_await tasks.stop_and_join();
        co_await second.stop();
    });
}

}  // namespace
}  // namespace sealane::topology::testing
