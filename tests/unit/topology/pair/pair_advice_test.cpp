// What the command line reports of a pair that needs an operator, and whether its advice works.
#include "tests/unit/topology/pair/listening_pair.hpp"
#include "topology/deploy/isolation/isolation_check.hpp"
#include "topology/report/pair_report.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

using ::testing::HasSubstr;

// `inward` is the link that `sealane rejoin` names: the one to the primary.
Task<void> expect_rejoin_advice(ListeningPair& pair, std::string inward) {
    const std::string standby = pair.link(inward).from.value;
    PairStatus status = co_await pair.status();
    EXPECT_EQ(status.if_lost.recovery, Recovery::kNone) << inward;
    EXPECT_THAT(
        pair_status_text({status}),
        HasSubstr(standby + " has not rejoined as the standby; run: sealane rejoin shop")
    );
    co_await pair.rejoin(inward);
    status = co_await pair.status();
    EXPECT_TRUE(status.is_ready()) << pair_status_text({status});
    EXPECT_EQ(status.if_lost.recovery, Recovery::kManual);
}

TEST(PairAdvice, NamesTheRejoinAfterEveryFailover) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        for (const std::string link : {"link", "back", "link"}) {
            co_await pair.stop_mirror();
            co_await pair.write(pair.link(link).from.value, kOrders, {"tail"});
            co_await pair.fail_over(link);
            EXPECT_THAT(
                (co_await link_status(*pair.pool, pair.link(link), pair.soon())).cause,
                HasSubstr("; 1 record that ")
            );
            co_await expect_rejoin_advice(pair, link);
        }
    });
}

TEST(PairAdvice, NamesTheRejoinAfterEveryInterruptedSwitchover) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        SwitchoverHooks hooks;
        hooks.interrupted = [] { return true; };
        for (const std::string link : {"link", "back", "link"}) {
            const auto plan =
                must(co_await plan_switchover(*pair.pool, pair.link(link), pair.soon()));
            EXPECT_FALSE(co_await run_switchover(*pair.pool, plan, 30s, hooks));
            co_await pair.replicate();
            co_await expect_rejoin_advice(pair, link);
        }
    });
}

TEST(PairAdvice, NamesTheRejoinOfAnAbandonedPrimary) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await pair.stop_mirror();
        co_await pair.fail_over("link");
        co_await pair.stop_mirror();
        co_await pair.fail_over("back");
        co_await expect_rejoin_advice(pair, "back");
    });
}

TEST(PairAdvice, NamesNoPrimaryAfterALinkWasRenamed) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        pair.topology.links.front().name.value = "new";
        pair.topology.pairs.front().links.front().value = "new";
        co_await pair.set_running(pair.bench.broker("source"), false);
        const PairStatus status = co_await pair.status();
        EXPECT_EQ(status.primary, "");
        EXPECT_THAT(status.risks, ::testing::Contains("the primary is unknown"));
    });
}

TEST(PairAdvice, NamesATopicThatOnlyTheStandbyHas) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await pair.bench.create("target", "local", 1);
        EXPECT_TRUE((co_await pair.status()).is_ready());
        pair.topology.pairs.front().topics.include.push_back({"local", {}});
        EXPECT_THAT(
            (co_await pair.status()).problems,
            ::testing::ElementsAre(HasSubstr("topic local exists only at the standby target"))
        );
    });
}

TEST(PairAdvice, TheDomainCheckSeesThatAStandbyRequiresALogin) {
    ListeningPair pair;
    pair.bench.configure_brokers([](const std::string& host, broker::BrokerConfig& config) {
        broker::PairConfig guarded;
        guarded.name = "shop";
        guarded.cluster_id = "the-pair";
        guarded.node_id_offset = host == "source" ? 0 : 10'000;
        guarded.links = {"link", "back"};
        guarded.topics.include = {"orders*"};
        broker::SaslConfig sasl;
        sasl.mechanisms = {identity::SaslMechanism::kScramSha512};
        const runtime::Endpoint address{host, kPairPort, ""};
        config.listeners.push_back({"pair", address, address, runtime::TlsIdentity{}, sasl, guarded}
        );
    });
    pair.play([](ListeningPair& b) -> Task<void> {
        for (const std::string host : {"source", "target"}) {
            co_await b.set_running(b.bench.broker(host), false);
            co_await b.restart(host);
        }
        for (const std::string host : {"source", "target"}) {
            std::vector<TrialTarget> targets(1);
            targets[0].address = {host, kPairPort, ""};
            targets[0].credentials.push_back({"other", "client", "client.crt"});
            const auto attempts = co_await check_isolation(b.context(), targets, b.soon());
            EXPECT_EQ(attempts.at(0).detail, "the listener requires a SASL login") << host;
        }
    });
}

}  // namespace
}  // namespace sealane::topology::testing
