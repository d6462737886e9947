// Plans for restored regions and lost sites, with the checks of the regions scenario.

#include "common/client/committed_offsets.hpp"
#include "common/client/producer.hpp"
#include "tests/simulation/regressions/expected_mark.hpp"
#include "tests/simulation/regressions/plan_run.hpp"
#include "tests/simulation/scenario/regions_completeness.hpp"
#include "tests/simulation/scenario/regions_run.hpp"

namespace sealane::simulation::regions {
namespace {

using runtime::Task;

// A plan decides the order of a region's records by holding links until records have arrived.
class RegionPlan : public ::testing::Test {
 protected:
    using Values = std::set<std::string>;
    using Request = std::function<Task<Status>(client::ClusterClient&)>;

    explicit RegionPlan(Layout layout = Layout::kTiers)
        : run_(schedule_seed(), layout, schedule_options()) {}

    void TearDown() override {
        sites_.network().heal_all();
        expect_no_violation(run_.finish());
    }

    void ask(const std::string& cluster, const Request& request) {
        run_.command(
            "refused",
            "a request to " + cluster,
            [&](topology::ClusterPool& pool) -> Task<Status> {
                SEALANE_CO_TRY(auto* const brokers, pool.get(cluster));
                co_return co_await request(*brokers);
            }
        );
    }
    // The values form one batch.
    void write(const std::string& site, const Values& values) {
        ask(site, [&](client::ClusterClient& brokers) -> Task<Status> {
            client::Producer producer(brokers, {.linger = 10s});
            for (const std::string& value : values) {
                const auto record = kafka::text_record(value, value, brokers.world().wall());
                EXPECT_TRUE(co_await producer.enqueue(kTrips, PartitionId(0), record, deadline()));
            }
            const Status written = co_await producer.flush(deadline());
            co_await producer.stop();
            co_return written;
        });
    }
    void await(const std::string& cluster, const Values& values) {
        EXPECT_EQ(run_.await_records(cluster, values), Values{}) << "missing at " << cluster;
    }
    // Each site writes one record, which reaches both regions and the global cluster.
    void begin_with(std::initializer_list<std::string> sites) {
        Values values;
        for (const std::string& site : sites) {
            run_.create_topic(site);
            write(site, {site + "#0"});
            values.insert(site + "#0");
        }
        for (const char* cluster : {"east", "west", kGlobal}) await(cluster, values);
    }
    void hold(const std::string& source, const std::string& target) {
        sites_.network().cut("m-" + source, "m-" + target);
        sites_.network().cut("m-" + target, "m-" + source);
    }
    void release(const std::string& source, const std::string& target) {
        sites_.network().mend("m-" + source, "m-" + target);
        sites_.network().mend("m-" + target, "m-" + source);
    }
    // East gets the site's second record after the global cluster, which therefore drops east's
    // copy and cannot compare it later. Afterwards the link from the site to east is held.
    void write_duplicate_for_east(const std::string& site) {
        const Values values{site + "#1"};
        hold(site, "east");
        write(site, values);
        await(kGlobal, values);
        release(site, "east");
        await("east", values);
        sites_.simulator().run_for(10s);  // the link from east stores its position
        hold(site, "east");
    }
    Offset last_offset(const std::string& region) {
        return sites_.read_records().value().at(region).logs.at(trips()).back().offset;
    }
    void commit(const std::string& region, const std::string& group, Offset offset) {
        ask(region, [&](client::ClusterClient& brokers) {
            return client::commit_offsets(
                brokers, group, {{trips(), {offset, kNoLeaderEpoch, ""}}}, {}, deadline()
            );
        });
    }
    // Waits until the group has an offset.
    Offset committed(const std::string& region, const std::string& group) {
        Offset offset = kNoOffset;
        ask(region, [&](client::ClusterClient& brokers) -> Task<Status> {
            SEALANE_CO_TRY(
                const auto all,
                co_await client::fetch_committed(brokers, group, std::nullopt, deadline())
            );
            if (!all.contains(trips()))
                co_return fail(ErrorCode::kNotFound, group + " has no offset");
            offset = all.at(trips()).offset;
            co_return Status{};
        });
        return offset;
    }
    void run_until(const ExpectedMark& mark) {
        sites_.simulator().run_until([&mark] { return mark.was_passed(); }, deadline());
    }
    Instant deadline() { return sites_.simulator().now() + 60s; }

    regions::Run run_;
    TopologySites& sites_ = run_.sites();
};

// The last record that the link has read is the same as before, but the one before it is not.
TEST_F(RegionPlan, ARenewalFindsRecordsThatARestoredRegionHasInANewOrder) {
    begin_with({"seoul", "busan", "daegu"});
    const DirectorySnapshot snapshot = run_.snapshot("east");
    for (const char* site : {"seoul", "daegu"}) write_duplicate_for_east(site);
    for (const char* region : kRegions) hold(region, kGlobal);
    run_.restore("east", snapshot);
    write("busan", {"busan#1"});
    await("east", {"busan#1"});
    release("daegu", "east");
    await("east", {"daegu#1"});

    ExpectedMark mark("renewal-finds-new-order");
    release("east", kGlobal);
    run_.renew_links_from("east");
    await(kGlobal, {"busan#1"});
}

TEST_F(RegionPlan, ARenewalMovesAPositionThatIsInsideABatchOfARestoredRegion) {
    begin_with({"seoul", "busan", "daegu"});
    const DirectorySnapshot snapshot = run_.snapshot("east");
    write_duplicate_for_east("seoul");
    hold("east", kGlobal);
    run_.restore("east", snapshot);
    write("busan", {"busan#1", "busan#2"});
    for (const char* cluster : {"east", kGlobal}) await(cluster, {"busan#2"});

    ExpectedMark mark("position-inside-batch");
    run_.renew_links_from("east");
    release("east", kGlobal);
    hold("west", kGlobal);
    write("daegu", {"daegu#1"});
    await(kGlobal, {"daegu#1"});
}

// The snapshot has the topic and the link from busan, but that link has not pinned the topic yet.
TEST_F(RegionPlan, ALinkPinsItsTopicAgainAtARestoredRegion) {
    begin_with({"seoul", "daegu"});
    const DirectorySnapshot snapshot = run_.snapshot("east");
    begin_with({"busan"});

    ExpectedMark mark("target-lost-pin");
    run_.restore("east", snapshot);
    write("busan", {"busan#1"});
    await("east", {"busan#0", "busan#1"});
    run_.renew_links_from("east");
}

TEST_F(RegionPlan, AnOffsetThatWasTranslatedBeforeARestoreIsNotCommittedAfterIt) {
    begin_with({"seoul", "busan", "daegu"});
    commit("east", "billing", last_offset("east") + 1);
    ASSERT_GT(committed("west", "billing"), last_offset("west"));
    const DirectorySnapshot snapshot = run_.snapshot("west");
    write("seoul", {"seoul#1"});
    for (const char* region : kRegions) await(region, {"seoul#1"});
    hold("seoul", "west");
    hold("east", "west");
    commit("east", "billing", last_offset("east") + 1);
    ExpectedMark translated("group-offset-translated");
    release("east", "west");
    run_until(translated);

    ExpectedMark outdated("translation-outlives-connection");
    run_.restore("west", snapshot);
    // The offset that seoul#1 had at west now gets a record that the group has not read.
    write("busan", {"busan#1"});
    run_until(outdated);
    await("west", {"busan#1"});
    EXPECT_LE(committed("west", "billing"), last_offset("west"));
    release("seoul", "west");
    await("west", {"seoul#1"});
    run_.renew_links_from("west");
}

// The observer reads a record at the site that never reaches a region.
TEST_F(RegionPlan, ALostSiteThatRunsAgainBeforeItsRebuildBecomesComplete) {
    begin_with({"seoul", "busan", "daegu"});
    run_.start_check(completeness_check());
    run_.lose("seoul");
    sites_.server("seoul").start();
    write("seoul", {"seoul#1"});
    sites_.simulator().run_for(5s);

    ExpectedMark mark("lost-cluster-runs-again");
    run_.rebuild("seoul");
    run_.renew_links_from("seoul");
}

// Seoul also feeds the global cluster directly.
class ShortcutPlan : public RegionPlan, public ::testing::WithParamInterface<Layout> {
 protected:
    ShortcutPlan() : RegionPlan(GetParam()) {}
};

INSTANTIATE_TEST_SUITE_P(
    Layouts, ShortcutPlan, ::testing::Values(Layout::kWithShortcut, Layout::kWithRelayingShortcut)
);

// The former west has delivered records that are newer than the first one of the rebuilt site.
TEST_P(ShortcutPlan, ARebuiltSiteIsNotTakenForARestoreOfAFormerRegion) {
    begin_with({"seoul", "busan", "daegu"});
    for (const char* source : {"seoul", "east"}) hold(source, kGlobal);
    run_.lose("seoul");
    run_.rebuild("seoul");
    run_.renew_links_from("seoul");
    write("seoul", {"rebuilt#0"});
    await(kGlobal, {"rebuilt#0"});
    run_.lose("west");
    run_.rebuild("west");
    run_.renew_links_from("west");

    const ExpectedMark mark("restore-check-ignores-former-region");
    release("seoul", kGlobal);
    run_until(mark);
}

}  // namespace
}  // namespace sealane::simulation::regions
