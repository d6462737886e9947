// The queries of the recovery commands, while the client's metadata names a former leader.
#include "common/link/leader_retry.hpp"
#include "common/link/rejoin_steps.hpp"
#include "tests/unit/topology/pair/three_sites.hpp"

namespace sealane::topology::testing {
namespace {

// Restarts the leader of orders-0, which returns as a follower.
Task<void> move_leader_unnoticed(ThreeSites& sites) {
    client::ClusterClient& korea = sites.cluster("korea");
    const BrokerId former = must(co_await korea.leader(kOrders, sites.soon())).broker;
    const std::string host = "korea-" + std::to_string(former.value);
    co_await sites.apply(host, &ThreeSites::Process::crash);
    co_await sites.sleep(15s);
    co_await sites.apply(host, &ThreeSites::Process::start);
    co_await sites.sleep(10s);
    EXPECT_EQ(must(co_await korea.leader(kOrders, sites.soon())).broker, former);
}

TEST(LeaderChange, DoesNotFailTheQueriesOfARejoin) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        client::ClusterClient& korea = sites.cluster("korea");
        const auto leader = [&] {
            return korea.metadata().leader(kOrders).value_or(client::Leader{});
        };
        kafka::MirrorLinkEnd end;
        end.topic = kOrders.topic;

        co_await move_leader_unnoticed(sites);
        client::Leader former = leader();
        must(co_await client::read_digest(korea, end, Offset(0), sites.soon()));
        EXPECT_NE(leader().broker, former.broker);

        co_await move_leader_unnoticed(sites);
        former = leader();
        must(co_await client::read_epoch_end(korea, kOrders, former.epoch, sites.soon()));
        EXPECT_NE(leader().broker, former.broker);
    });
}

}  // namespace
}  // namespace sealane::topology::testing
