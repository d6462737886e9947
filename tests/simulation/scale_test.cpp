// Links and recovery with many partitions, distance, narrow lines and several mirrors. Work that
// takes a round trip for each partition misses these limits many times over.

#include "common/client/access_rights.hpp"
#include "common/client/committed_offsets.hpp"
#include "tests/simulation/scale_sites.hpp"
#include "topology/recovery/failover.hpp"
#include "topology/recovery/last_word.hpp"
#include "topology/recovery/salvage_replay.hpp"

namespace sealane::simulation {
namespace {

using runtime::Task;
using Pool = ScaleSites::Pool;
using topology::number_of;
using topology::text_of;

constexpr std::size_t kBulkRecord = 250'000;

// The long form of these tests sets larger sizes.
int size_of(const char* variable, int usual) {
    const char* const value = std::getenv(variable);
    return value == nullptr ? usual : std::stoi(value);
}
int many_topics() {
    return size_of("SEALANE_SCALE_PARTITIONS", 300) / 20;
}
int many_brokers() {
    return size_of("SEALANE_SCALE_BROKERS", 1);
}
Duration long_round_trip() {
    return 1ms * size_of("SEALANE_SCALE_ROUND_TRIP_MS", 100);
}

double shown(std::string_view what, double figure) {
    fmt::print("{}: {:.2f}\n", what, figure);
    return figure;
}

TEST(Scale, ASynchronousPairIdlesQuietlyAndSwitchesOverInAFewRoundTrips) {
    ScaleSites s({ScalePlan::pair("synchronous: ['*']"), many_brokers()});
    const auto all = s.stock("shop.orders", many_topics(), 20);
    s.await_sync("alpha");
    s.round_trip = long_round_trip();
    const double trip = ScaleSites::seconds(s.round_trip);
    Instant fenced;
    Instant written;
    const auto first_write = [&](Pool& pool) -> Task<Status> {
        for (bool is_open = false; !is_open; co_await pool.world().sleep(50ms)) {
            SEALANE_CO_TRY(const auto state, co_await link_state(pool, s.link(), s.now() + 5s));
            if (!state.is_taken()) fenced = s.now();
            is_open = state.state == LinkState::kPromoted;
        }
        shown("opened, s", ScaleSites::seconds(s.now() - fenced));
        const auto write = s.write("beta", {all.back()});
        SEALANE_CO_CHECK(co_await write(pool));
        written = s.now();
        co_return Status{};
    };
    s.run({s.job("alpha", s.command(RecoveryCommand::kSwitchover)), s.job("beta", first_write)});
    EXPECT_LT(
        shown("switchover to first write, s", ScaleSites::seconds(written - fenced)), 2 + 25 * trip
    );
    s.await_sync("beta");
    EXPECT_LT(shown("in sync after that, s", ScaleSites::seconds(s.now() - written)), 10);
    s.wait(6s);
    s.crossed_bytes = 0;
    s.wait(10s);
    EXPECT_LT(shown("idle, bytes/s", static_cast<double>(s.crossed_bytes) / 10), 1000);
}

TEST(Scale, StatusVerifyRejoinAndSalvageShareTheirRoundTrips) {
    ScaleSites s({ScalePlan::pair("on_gap: stop"), many_brokers()});
    const auto all = s.stock("shop.orders", many_topics(), 20);
    s.round_trip = long_round_trip();
    const double trip = ScaleSites::seconds(s.round_trip);
    const double trips = 40 + static_cast<double>(all.size()) / 20;
    EXPECT_LT(shown("status, s", s.run("alpha", s.command(RecoveryCommand::kStatus))), 40 * trip);
    EXPECT_LT(
        shown("verify by digests, s", s.verify(std::ssize(all), topology::VerifyBy::kDigests)),
        40 * trip
    );
    EXPECT_LT(shown("verify by records, s", s.verify(std::ssize(all))), trips * trip);
    s.sites.kill({"m-alpha1"}, 15s);
    s.wait(100ms);
    s.run("alpha", s.write("alpha", all));
    s.run("beta", s.command(RecoveryCommand::kFailover));
    s.sites.wait_until_faults_end();
    EXPECT_LT(
        shown("rejoin with salvage, s", s.run("beta", s.command(RecoveryCommand::kRejoin))),
        3 * trips * trip
    );
    const auto list = [&](Pool& pool) -> Task<Status> {
        SEALANE_CO_TRY(const auto catalog, co_await read_salvage_catalog(pool, s.link(), {}, 5s));
        SEALANE_CO_TRY(const auto tails, co_await summarize_tails(pool, catalog, {}, 5s));
        EXPECT_EQ(std::ranges::count(tails, 1, &topology::TailSummary::records), std::ssize(all));
        co_return Status{};
    };
    EXPECT_LT(shown("salvage list, s", s.run("beta", list)), trips * trip);
    std::int64_t unproduced = std::ssize(all);
    const auto produce = [&](Pool& pool) -> Task<Status> {
        const topology::OperationContext context{pool.world(), [] { return false; }};
        SEALANE_CO_TRY(const auto catalog, co_await read_salvage_catalog(pool, s.link(), {}, 5s));
        SEALANE_CO_TRY(const auto done, co_await run_replay(context, pool, catalog, {}));
        EXPECT_EQ(done.total(&topology::TailReplay::written), unproduced);
        unproduced = 0;
        co_return Status{};
    };
    EXPECT_LT(shown("salvage produce, s", s.run("alpha", produce)), 3 * trips * trip);
    s.run("alpha", produce);
}

TEST(Scale, ASwitchoverAsksDistantBrokersAtOnce) {
    ScaleSites s({ScalePlan::link(), 8});
    s.stock("shop.orders", 1, 8);
    s.detour = [](const Pipe& pipe) { return pipe.to_host == "m-alpha1" ? 200ms : 0ms; };
    EXPECT_LT(shown("switchover, s", s.run("beta", s.command(RecoveryCommand::kSwitchover))), 5);
}

TEST(Scale, SynchronousWritesPassABacklog) {
    ScaleSites s({ScalePlan::pair("synchronous: [shop.payments*]")});
    const auto payments = s.stock("shop.payments", 1, 1);
    const auto bulk = s.stock("shop.bulk", 1, 4);
    const std::int64_t state = s.await_sync("alpha");
    s.round_trip = 40ms;
    s.sites.network().bytes_per_second["m-beta1"] = 500'000;
    s.run("alpha", s.write("alpha", bulk, 40, kBulkRecord));
    double slowest = 0;
    for (int i = 0; i < 30; ++i, s.wait(200ms))
        slowest = std::max(slowest, s.run("alpha", s.write("alpha", payments)));
    EXPECT_LT(shown("slowest write, round trips", slowest / 0.04), 3);
    EXPECT_GT(s.catch_up(bulk), 1) << "the backlog must outlast the writes";
    EXPECT_EQ(s.await_sync("alpha"), state);
}

// Leaves minutes of records between the sites.
void fill_slow_line(ScaleSites& s) {
    const auto bulk = s.stock("shop.bulk", 1, 1);
    s.wait(10s);
    s.sites.network().bytes_per_second["m-beta1"] = 15'000;
    s.run("alpha", s.write("alpha", bulk, 60, kBulkRecord));
    s.wait(2s);
}

TEST(Scale, TheGroupsOfAnAsynchronousPairPassABacklog) {
    ScaleSites s({ScalePlan::pair("queue_bytes: 8MiB")});
    const auto payments = s.stock("shop.payments", 1, 1);
    fill_slow_line(s);
    ScaleSites::Partitions logs;
    s.run("alpha", [&](Pool& pool) -> Task<Status> {
        client::Admin admin(**pool.get("alpha"));
        SEALANE_CO_TRY(
            const auto log, co_await admin.describe_topic("__pair.shop.groups", s.now() + 5s)
        );
        for (const auto& partition : log.partitions) logs.push_back({log.name, partition.id});
        std::map<TopicPartition, client::CommittedOffset> offsets;
        offsets[payments.front()].offset = Offset(1);
        SEALANE_CO_CHECK(co_await client::commit_offsets(
            **pool.get("alpha"), "pair:shop:billing", offsets, {}, s.now() + 5s
        ));
        EXPECT_GT(co_await s.records(pool, "alpha", logs), 0);
        co_return Status{};
    });
    EXPECT_LT(s.catch_up(logs), 2);
}

TEST(Scale, OnePartitionUsesAllConnections) {
    ScaleSites s({ScalePlan::link("kind: aggregate, connections: 4")});
    const auto one = s.stock("shop.bulk", 1, 1);
    s.sites.network().bytes_per_second["m-beta1"] = 400'000;
    const double took = s.run("alpha", s.write("alpha", one, 320, kBulkRecord)) + s.catch_up(one);
    EXPECT_GT(shown("times one connection", 320 * kBulkRecord / took / 400'000), 3.5);
    s.verify(321);
}

TEST(Scale, RecordsWaitAtTheSourceAndNotInALargeQueue) {
    ScaleSites s({ScalePlan::link("kind: replica, queue_bytes: 4GiB")});
    const auto all = s.stock("shop.bulk", 1, 4);
    s.sites.network().bytes_per_second["m-beta1"] = 400'000;
    s.run("alpha", s.write("alpha", all, 40, kBulkRecord));
    s.wait(1s);
    s.run("alpha", [&](Pool& pool) -> Task<Status> {
        const auto page =
            co_await topology::ask_mirror(pool.world(), "m-alpha1:9745", s.now() + 1s);
        EXPECT_LT(
            number_of(
                *topology::entry_of(page.value(), "alpha->beta", "consumer", ""), "sent_bytes"
            )
                .value(),
            20'000'000
        );
        co_return Status{};
    });
    s.catch_up(all);
}

TEST(Scale, ASlowTargetBrokerDelaysOnlyItsOwnPartitions) {
    ScaleSites s({ScalePlan::link("kind: replica, queue_bytes: 4MiB"), 3});
    const auto all = s.stock("shop.orders", 1, 6);
    ScaleSites::Partitions slow;
    ScaleSites::Partitions healthy;
    s.run("beta", [&](Pool& pool) -> Task<Status> {
        for (const TopicPartition& one : all) {
            SEALANE_CO_TRY(
                const auto leader, co_await (*pool.get("beta"))->leader(one, s.now() + 5s)
            );
            (leader.broker == BrokerId(3) ? slow : healthy).push_back(one);
        }
        co_return Status{};
    });
    s.detour = [](const Pipe& pipe) {
        return pipe.from_host == "beta3" && pipe.to_host == "m-beta1" ? 4s : 0s;
    };
    s.run("alpha", s.write("alpha", slow, 20, kBulkRecord));
    double slowest = 0;
    for (int i = 0; i < 20; ++i, s.wait(300ms)) {
        s.run("alpha", s.write("alpha", all));
        slowest = std::max(slowest, s.catch_up(healthy));
    }
    EXPECT_LT(shown("slowest healthy partition, s", slowest), 0.5);
    s.detour = [](const Pipe&) { return 0s; };
    EXPECT_GT(s.catch_up(all), 0.2) << "the slow broker must have had a backlog";
    s.verify(166);
}

TEST(Scale, PrefixedAclsStayPrefixedAndAreRevoked) {
    using namespace identity;
    ScaleSites s({ScalePlan::link("kind: replica, acls: true")});
    s.stock("shop.orders", 5, 1);
    std::vector<AclEntry> entries;
    for (int i = 0; i < 30; ++i)
        entries.push_back(
            {ResourceType::kTopic,
             "shop.",
             PatternType::kPrefixed,
             fmt::format("User:service-{}", i),
             "*",
             AclOperation::kRead,
             AclPermission::kAllow}
        );
    s.run("alpha", [&](Pool& pool) -> Task<Status> {
        SEALANE_CO_CHECK(co_await client::add_acls(**pool.get("alpha"), entries, s.now() + 5s));
        co_await pool.world().sleep(7s);
        SEALANE_CO_TRY(
            auto there,
            co_await client::read_acls(**pool.get("beta"), ResourceType::kTopic, s.now() + 5s)
        );
        EXPECT_EQ(there, std::set(entries.begin(), entries.end()));
        SEALANE_CO_CHECK(co_await client::remove_acls(**pool.get("alpha"), entries, s.now() + 5s));
        co_await pool.world().sleep(7s);
        SEALANE_CO_TRY(
            there,
            co_await client::read_acls(**pool.get("beta"), ResourceType::kTopic, s.now() + 5s)
        );
        EXPECT_TRUE(there.empty());
        co_return Status{};
    });
}

// Returns the leading mirror of beta, after checking that all others have a share.
int await_shares(ScaleSites& s, int mirrors) {
    s.wait(12s);
    int leader = 0;
    for (int i = 1; i <= mirrors; ++i) {
        const auto status = s.status_at(i);
        if (text_of(status, "verdict") != "STANDBY") {
            EXPECT_EQ(std::exchange(leader, i), 0);
        } else {
            EXPECT_TRUE(text_of(status, "cause").contains("this mirror replicates"))
                << i << ": " << text_of(status, "cause");
        }
    }
    return leader;
}

TEST(Scale, FourHostsReplicateFourTimesAsMuchAndOneReportsTheWholeLink) {
    std::set<std::string> senders;
    ScaleSites s({ScalePlan::link("kind: aggregate"), 1, 4});
    const auto all = s.stock("shop.bulk", 1, 8);
    const int leader = await_shares(s, 4);
    for (int i = 1; i <= 4; ++i)
        s.sites.network().interface_bytes_per_second[fmt::format("m-beta{}", i)] = 1'000'000;
    s.detour = [&senders](const Pipe& pipe) {
        if (pipe.to_host.starts_with("m-beta") && pipe.unread >= kBulkRecord)
            senders.insert(pipe.from_host);
        return 0s;
    };
    const Instant began = s.now();
    s.run("alpha", s.write("alpha", all, 40, kBulkRecord));
    s.wait(5s);
    EXPECT_GT(number_of(s.status_at(leader), "lag_records"), 200);
    s.catch_up(all);
    EXPECT_GT(
        shown("times one host", 320 * kBulkRecord / ScaleSites::seconds(s.now() - began) / 1e6), 3.5
    );
    s.wait(3s);
    EXPECT_EQ(number_of(s.status_at(leader), "lag_records"), 0);
    s.run("alpha", s.command(RecoveryCommand::kStatus));
    s.verify(328);
    EXPECT_EQ(senders.size(), 4U);
}

TEST(Scale, APairStaysInSyncWhileMirrorsComeAndGo) {
    ScaleSites s({ScalePlan::pair("synchronous: ['*']"), 1, 3});
    const auto all = s.stock("shop.orders", 1, 6);
    s.round_trip = 20ms;
    const std::int64_t state = s.await_sync("alpha");
    std::int64_t records = 6;
    for (int round = 0; round < 5; ++round) {
        const int leader = await_shares(s, 3);
        const std::string worker = fmt::format("m-beta{}", leader % 3 + 1);
        if (round == 0) s.sites.kill({worker}, 4s);
        if (round == 1) s.sites.cut({worker}, {"m-alpha1", "m-alpha2", "m-alpha3"}, 4s);
        if (round == 2) s.sites.pause({worker}, 4s);
        if (round == 3) s.sites.kill({"m-alpha2"}, 4s);
        if (round == 4) s.sites.kill({fmt::format("m-beta{}", leader)}, 4s);
        double slowest = 0;
        for (const Instant end = s.now() + 8s; s.now() < end; records += 6, s.wait(100ms))
            slowest = std::max(slowest, s.run("alpha", s.write("alpha", all)));
        EXPECT_LT(shown("slowest write, s", slowest), 2.8) << round;
        EXPECT_EQ(s.await_sync("alpha"), state) << round;
    }
    await_shares(s, 3);
    s.verify(records);
    EXPECT_LT(s.run("alpha", s.command(RecoveryCommand::kSwitchover)), 5);
    s.run("beta", s.write("beta", all));
}

void trim_unread_records(ScaleSites& s, const ScaleSites::Partitions& all) {
    // The fetches that wait at the broker get the first write, and the others are deleted unread.
    s.sites.cut({"m-alpha1", "m-alpha2"}, {"alpha1"}, 1s);
    for (int i = 0; i < 3; ++i) s.run("alpha", s.write("alpha", all));
    s.run("alpha", [&](Pool& pool) -> Task<Status> {
        client::Admin admin(**pool.get("alpha"));
        for (const TopicPartition& one : all)
            SEALANE_CO_CHECK(co_await admin.delete_records(one, Offset(4), s.now() + 1s));
        co_return Status{};
    });
    s.run("alpha", s.write("alpha", all));
    s.wait(8s);
}

TEST(Scale, APairIsHealthyAfterAGapInItsLedger) {
    ScaleSites s({ScalePlan::pair("on_gap: ledger")});
    trim_unread_records(s, s.stock("shop.orders", 1, 4));
    EXPECT_EQ(number_of(s.status_at(1), "gaps"), 4);
    s.run("beta", [&](Pool& pool) -> Task<Status> {
        const auto status = co_await link_status(pool, s.link(), s.now() + 5s);
        EXPECT_EQ(status.verdict, LinkHealth::kOk) << status.cause;
        co_return Status{};
    });
    s.verify(4);
}

TEST(Scale, ALaterLeaderReportsTheAgeOfABacklogAndItsLoss) {
    ScaleSites s({ScalePlan::link("kind: replica, bandwidth: 20KiB/s"), 1, 2});
    s.run("alpha", s.write("alpha", s.stock("shop.bulk", 1, 1), 40, kBulkRecord));
    s.wait(40s);
    s.sites.kill({"m-beta2"}, 1s);
    s.wait(10s);
    s.sites.kill({"m-beta1"}, 5s);
    s.wait(30s);
    EXPECT_GE(number_of(s.status_at(2), "lag_ms"), 80'000);
    s.run("beta", [&](Pool& pool) -> Task<Status> {
        const auto word = co_await ask_last_word(pool, s.link(), s.now() + 5s);
        EXPECT_TRUE(word && word->partitions.size() == 1 && word->partitions[0].records > 0);
        co_return Status{};
    });
    s.sites.cut({"m-alpha1", "m-alpha2"}, {"m-beta1", "m-beta2"}, 20s);
    s.wait(7s);
    EXPECT_EQ(number_of(s.status_at(2), "lag_records"), std::nullopt);
    EXPECT_GE(number_of(s.status_at(2), "last_lag_age_ms"), 7'000);
}

TEST(Scale, TheLagOnASlowLineStaysTrueWhileRecordsArriveAndTheLeaderChanges) {
    ScaleSites s({ScalePlan::link("kind: replica, objectives: {rpo: 20s}"), 1, 2});
    const auto all = s.stock("shop.bulk", 1, 2);
    const int leader = await_shares(s, 2);
    for (const std::string host : {"m-beta1", "m-beta2"})
        s.sites.network().bytes_per_second[host] = 5'000;
    for (int i = 0; i < 300; ++i) s.run("alpha", s.write("alpha", all, 1, 10'000));
    s.wait(22s);
    for (int round = 0; round < 40; ++round, s.wait(300ms)) {
        if (round < 20) EXPECT_GT(number_of(s.status_at(leader), "lag_records"), 400) << round;
        if (const auto next = s.status_at(3 - leader); number_of(next, "lag_records") > 0)
            EXPECT_NE(text_of(next, "verdict"), "OK") << round;
        if (round == 20) s.sites.kill({fmt::format("m-beta{}", leader)}, 1s);
        s.run("beta", [&](Pool& pool) -> Task<Status> {
            const auto links = co_await ask_links(pool, std::vector(1, &s.link()), s.now() + 30s);
            EXPECT_NE(links.front().verdict, LinkHealth::kOk) << round;
            co_return Status{};
        });
    }
}

TEST(Scale, AHungMirrorDoesNotMakeALostSourceLookAlive) {
    ScaleSites s({ScalePlan::link(), 1, 2});
    s.stock("shop.orders", 1, 2);
    s.sites.pause({fmt::format("m-beta{}", 3 - await_shares(s, 2))}, 60s);
    s.sites.kill({"alpha1", "m-alpha1", "m-alpha2"}, 60s);
    s.run("beta", [&](Pool& pool) -> Task<Status> {
        SEALANE_CO_TRY(const auto plan, co_await plan_failover(pool, s.link(), {}, s.now() + 30s));
        EXPECT_EQ(plan.source_text, "alpha does not answer");
        co_return Status{};
    });
}

TEST(Scale, TheLeaderRecordsTheGapsOfAllMirrorsAndEachHasThem) {
    ScaleSites s({ScalePlan::link("kind: aggregate, on_gap: ledger"), 1, 2});
    const auto all = s.stock("shop.orders", 1, 4);
    const int leader = await_shares(s, 2);
    trim_unread_records(s, all);
    EXPECT_EQ(number_of(s.status_at(leader), "gaps"), 4);
    EXPECT_EQ(number_of(s.status_at(leader), "lag_records"), 0);
    s.wait(25s);
    await_shares(s, 2);
    s.run("beta", [&](Pool& pool) -> Task<Status> {
        for (const std::string& address : topology::addresses_in(pool.mirrors(), "beta")) {
            const auto page = co_await topology::ask_mirror(pool.world(), address, s.now() + 1s);
            EXPECT_TRUE(page && number_of(page->as_object(), "gaps") == 4) << address;
        }
        co_return Status{};
    });
}

TEST(Scale, ABandwidthLimitHoldsForTheWholeLink) {
    ScaleSites s({ScalePlan::link("kind: replica, bandwidth: 500KiB/s"), 1, 2});
    const auto all = s.stock("shop.bulk", 1, 4);
    s.wait(12s);
    s.run("alpha", s.write("alpha", all, 5, kBulkRecord));
    EXPECT_GT(s.catch_up(all), 8);
}

}  // namespace
}  // namespace sealane::simulation
