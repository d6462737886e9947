// What the status says in simulated outages. transcripts/ has its output on a terminal. The first
// three lines are compared, apart from their numbers. SEALANE_RECORD=1 rewrites the files.

#include "tests/unit/topology/pair/site_steps.hpp"
#include "topology/links/answer_report.hpp"
#include "topology/links/link_report.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/links/status_overview.hpp"
#include "topology/recovery/down_assertion.hpp"
#include "topology/recovery/failover_report.hpp"

#include <fstream>
#include <sstream>

namespace sealane::topology::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

std::string answer_lines(std::string text) {
    std::erase_if(text, [](char one) { return one >= '0' && one <= '9'; });
    return text.substr(0, text.find("\n\n"));
}

void expect_transcript(const std::string& name, const std::string& text) {
    const std::string path =
        SEALANE_SOURCE_DIR "/tests/unit/topology/pair/transcripts/" + name + ".txt";
    if (std::getenv("SEALANE_RECORD") != nullptr) std::ofstream(path) << text;
    std::ostringstream recorded;
    recorded << std::ifstream(path).rdbuf();
    EXPECT_EQ(answer_lines(text), answer_lines(recorded.str())) << name << ":\n" << text;
}

LinkStatus with_codes_for_texts(LinkStatus link) {
    for (StatusFinding& one : link.findings) one.text = one.row().code;
    link.conclude();
    return link;
}

void expect_no_decision_from_texts(const Pair& pair, const PairStatus& status) {
    PairStatus coded = status;
    coded.findings.clear();
    coded.problems.clear();
    coded.risks.clear();
    for (const StatusFinding& one : status.findings)
        coded.add({one.kind, one.subject, std::string(one.row().code), one.remedy});
    coded.link = status.link.transform(with_codes_for_texts);
    EXPECT_EQ(
        status_answer_json(answer_for_pair(coded)), status_answer_json(answer_for_pair(status))
    );
    EXPECT_EQ(pair_failover_text(coded), pair_failover_text(status));
    EXPECT_EQ(is_ready_for_switchover(pair, coded), is_ready_for_switchover(pair, status));
}

Task<StatusOverview> run_status(
    runtime::World& world, const Topology& topology, StatusScope scope
) {
    const Instant began = world.now();
    ClusterPool pool(world, topology);
    StatusOverview overview = co_await gather_overview(pool, std::move(scope), began + 30s);
    co_await pool.stop();
    EXPECT_LE(to_ms(world.now() - began), 3'000) << answers_text(overview.answers);
    co_return overview;
}

// Also tries a write at the primary, unless the status leaves the answer open.
Task<StatusAnswer> expect_pair_status(ThreeSites& sites, std::string name, Writes writes) {
    StatusScope scope;
    scope.pairs.push_back(&sites.pair());
    const StatusOverview seen = co_await run_status(sites.world(), sites.topology, scope);
    expect_transcript(name, answers_text(seen.answers) + pair_summary_text(seen.pairs));
    const PairStatus& status = seen.pairs.front();
    expect_no_decision_from_texts(sites.pair(), status);
    EXPECT_EQ(seen.answers.front().writes, writes) << name;
    EXPECT_TRUE(writes == Writes::kYes || !status.is_ready()) << name;
    EXPECT_THAT(pair_status_text(seen.pairs), Not(::testing::ContainsRegex("(link|pair) waive")))
        << name;
    if (writes != Writes::kUnknown) {
        co_await reconnect(sites);
        EXPECT_EQ(
            co_await is_acknowledged(sites, status.primary, name, kOrders, 3s),
            writes == Writes::kYes
        ) << name;
    }
    co_return seen.answers.front();
}

// A mirror with an admin address on loopback stores its status at the target.
Task<void> let_mirror_report(PairBench& b) {
    b.bench.mirror_config().admin_address = runtime::Endpoint{"127.0.0.1", 0, ""};
    co_await b.set_running(b.bench.mirror(), false);
    co_await b.set_running(b.bench.mirror(), true);
}

Task<std::string> expect_link_status(PairBench& b, std::string name) {
    StatusScope scope;
    scope.links = {&b.link("link"), &b.link("back")};
    const StatusOverview seen = co_await run_status(b.world(), b.topology, scope);
    expect_transcript(name, answers_text(seen.answers) + link_table_text(seen.links));
    const std::vector coded{
        with_codes_for_texts(seen.links[0]), with_codes_for_texts(seen.links[1])
    };
    EXPECT_EQ(are_healthy(coded), are_healthy(seen.links));
    EXPECT_EQ(
        status_answer_json(answer_for_link(coded[0], &coded[1], seen.answers.at(0).primary)),
        status_answer_json(seen.answers.at(0))
    );
    co_return link_status_text(seen.links);
}

TEST(StatusAtNight, FollowsAnAutomaticFailover) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await expect_pair_status(sites, "pair-healthy", Writes::kYes);
        sites.cut_operator("korea");
        co_await expect_pair_status(sites, "pair-operator-cut-off", Writes::kUnknown);
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await sites.sleep(3s);
        co_await expect_pair_status(sites, "pair-primary-just-lost", Writes::kNo);
        co_await sites.sleep(25s);
        const auto answer = co_await expect_pair_status(sites, "pair-failed-over", Writes::kYes);
        EXPECT_EQ(answer.causes.size(), 1U);
        sites.heal();
        co_await sites.apply("korea", &SiteProcess::start);
        co_await await_sync_from(sites, "tokyo");
        co_await sites.sleep(15s);
        co_await expect_pair_status(sites, "pair-rejoined", Writes::kYes);
    });
}

TEST(StatusAtNight, AdvisesNoWaiverBehindACutLine) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        for (const std::string site : {"tokyo", "region"}) {
            sites.cut("korea", site);
            sites.cut_operator(site);
        }
        co_await sites.sleep(30s);
        co_await expect_pair_status(sites, "pair-primary-isolated", Writes::kNo);
        sites.cut_operator("korea");
        co_await expect_pair_status(sites, "pair-nothing-responds", Writes::kUnknown);
    });
}

TEST(StatusAtNight, GivesALostWitnessOneLine) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await sites.apply("region", &SiteProcess::crash);
        co_await sites.sleep(25s);
        const auto answer = co_await expect_pair_status(sites, "pair-witness-lost", Writes::kYes);
        EXPECT_EQ(answer.causes.size(), 1U);
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await sites.sleep(10s);
        co_await expect_pair_status(sites, "pair-primary-and-witness-lost", Writes::kNo);
    });
}

TEST(StatusAtNight, FollowsAManualFailover) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const Link& link = *sites.topology.find_link("korea->tokyo");
        const auto assert_down = [&](const char* one, const char* other) {
            return check_down_assertion(*sites.pool, link, "korea", {one, other}, sites.soon());
        };
        must(co_await hold_pair(*sites.pool, sites.pair(), "ann", "new switches", sites.soon()));
        EXPECT_FALSE(co_await assert_down("korea", "korea"));
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await sites.sleep(20s);
        co_await expect_pair_status(sites, "pair-primary-lost-on-hold", Writes::kNo);
        EXPECT_FALSE(co_await assert_down("tokyo", "tokyo"));
        EXPECT_FALSE(co_await assert_down("korea", "region"));
        const FailoverOptions options = must(co_await assert_down("korea", "korea"));
        const auto plan = must(co_await plan_failover(*sites.pool, link, options, sites.soon()));
        EXPECT_TRUE(must(co_await run_failover(*sites.pool, plan, sites.soon())).verdict.is_none());
        co_await sites.apply("korea", &SiteProcess::start);
        co_await sites.sleep(30s);
        co_await expect_pair_status(sites, "pair-awaits-rejoin", Writes::kYes);
    });
}

TEST(StatusAtNight, TellsALostLineFromALostStandby) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        sites.cut("korea", "tokyo");
        co_await sites.sleep(60s);
        // An idle primary leaves sync only after a write has waited.
        co_await expect_pair_status(sites, "pair-sites-apart", Writes::kPartly);
        co_await sites.sleep(20s);
        co_await sites.apply("tokyo", &SiteProcess::crash);
        co_await expect_pair_status(sites, "pair-standby-lost", Writes::kYes);
    });
}

TEST(StatusAtNight, NamesEveryFaultOfALink) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await let_mirror_report(b);
        for (const char* topic : {"orders", "orders-test"})
            co_await b.bench.create("source", topic, 1);
        co_await b.write("source", kOrders, {"a"});
        co_await b.replicate();
        co_await expect_link_status(b, "link-healthy");
        client::Admin admin(b.bench.cluster("source"));
        must(co_await admin.delete_topic("orders-test", b.soon()));
        co_await b.bench.create("source", "orders-test", 1);
        co_await b.stop_mirror();
        co_await b.bench.sleep(60s);
        const auto both = ::testing::AllOf(HasSubstr("recreated"), HasSubstr("[mirror-down"));
        EXPECT_THAT(co_await expect_link_status(b, "link-recreated-topic-dead-mirror"), both);
        kafka::AlterMirrorLinkRequest pause;
        pause.link_name = "link";
        pause.operation = kafka::kLinkPause;
        must(co_await alter_link(*b.pool, b.link("link"), pause, b.soon()));
        const LinkStatus paused = co_await link_status(*b.pool, b.link("link"), b.soon());
        EXPECT_EQ(paused.verdict, LinkHealth::kPaused);
        EXPECT_THAT(link_status_text({paused}), HasSubstr("recreated"));
    });
}

TEST(StatusAtNight, FollowsTheFailoverOfALink) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await let_mirror_report(b);
        co_await b.bench.create("source", "orders", 1);
        co_await b.stop_mirror();
        co_await b.write("source", kOrders, {"a", "b"});
        co_await b.set_running(b.bench.broker("source"), false);
        co_await expect_link_status(b, "link-primary-lost");
        co_await b.lose_primary();
        co_await expect_link_status(b, "link-failed-over");
        co_await b.restart("source");
        co_await expect_link_status(b, "link-awaits-rejoin");
        co_await b.rejoin();
        co_await b.bench.sleep(20s);
        co_await expect_link_status(b, "link-rejoined");
    });
}

Task<void> begin_orders(PairBench& b, client::TransactionalProducer& producer, int count) {
    must(co_await producer.begin_anew(b.soon()));
    kafka::RecordBatchBuilder builder({});
    kafka::Record record = kafka::text_record(std::nullopt, "t", b.world().wall());
    record.headers.push_back({"trace", BufferSlice::copy_of(std::string_view("t"))});
    for (int i = 0; i < count; ++i) EXPECT_TRUE(builder.add(record));
    std::vector<client::TransactionalProducer::Batches> parts;
    parts.push_back({kOrders, {std::move(builder).build()->bytes()}});
    EXPECT_TRUE(co_await producer.write(std::move(parts), b.soon()));
}

Task<void> expect_one_count(PairBench& b, bool is_replicated, bool commits) {
    co_await b.bench.create("source", "orders", 1);
    client::TransactionalProducer producer(b.bench.cluster("source"), "me", 60s);
    if (is_replicated) co_await begin_orders(b, producer, 500);
    co_await b.write("source", kOrders, {"kept"});
    co_await b.stop_mirror();
    if (!is_replicated) co_await begin_orders(b, producer, 500);
    co_await b.write("source", kOrders, {"a", "b"});
    // A new epoch aborts the open transaction.
    must(co_await (commits ? producer.commit(b.soon()) : producer.begin_anew(b.soon())));
    co_await b.bench.sleep(1s);
    const Link& link = b.link("link");
    const auto plan = must(co_await plan_failover(*b.pool, link, {.force = true}, b.soon()));
    const auto outcome = must(co_await run_failover(*b.pool, plan, b.soon()));
    const Texts written = co_await b.read("source", kOrders);
    const Texts kept = co_await b.read("target", kOrders);
    const std::string missed = std::to_string(written.size() - kept.size()) + " records";
    EXPECT_EQ(missed, commits ? "502 records" : "2 records");
    EXPECT_THAT(failover_plan_text(plan), HasSubstr("Lost: " + missed));
    EXPECT_EQ(outcome.left_behind.transform(&LossCount::text), missed);
    EXPECT_THAT((co_await link_status(*b.pool, link, b.soon())).cause, HasSubstr("; " + missed));
    co_await b.set_running(b.bench.mirror(), true);
    RejoinPlan rejoin = must(co_await plan_rejoin(*b.pool, link, b.soon()));
    co_await add_differences(*b.pool, rejoin, b.soon());
    EXPECT_THAT(rejoin_plan_text(rejoin), HasSubstr(": " + missed));
}

TEST(OneCountOfLoss, EqualsWhatAReaderMisses) {
    for (const bool is_replicated : {false, true})
        for (const bool commits : {false, true})
            PairBench().run([=](PairBench& b) {
                return expect_one_count(b, is_replicated, commits);
            });
}

TEST(OneCountOfLoss, IsARangeBehindAnOpenTransaction) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await b.bench.create("source", "orders", 1);
        co_await b.stop_mirror();
        co_await b.write("source", kOrders, {"a", "b"});
        client::TransactionalProducer producer(b.bench.cluster("source"), "me", 60s);
        co_await begin_orders(b, producer, 5);
        const auto plan =
            must(co_await plan_failover(*b.pool, b.link("link"), {.force = true}, b.soon()));
        EXPECT_THAT(failover_plan_text(plan), HasSubstr("Lost: between 2 and 7 records"));
    });
}

}  // namespace
}  // namespace sealane::topology::testing
