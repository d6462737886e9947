// What the status says in simulated outages. For each of them, transcripts/ has a saved survey and
// the output that follows from it. A live status must give the same three lines, apart from their
// numbers. SEALANE_RECORD=FOLDER adds the missing surveys to that folder, and rewrites the outputs.

#include "common/client/access_rights.hpp"
#include "tests/unit/topology/pair/site_steps.hpp"
#include "tests/unit/topology/pair/surveyed_status.hpp"
#include "topology/links/cluster_access.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/model/kafka_fencing.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/down_assertion.hpp"
#include "topology/recovery/failover_report.hpp"
#include "topology/recovery/promotion.hpp"
#include "topology/report/answer_report.hpp"
#include "topology/report/link_report.hpp"

#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>
#include <random>
#include <sstream>

namespace sealane::topology::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

std::string answer_lines(std::string text) {
    std::erase_if(text, [](char one) { return one >= '0' && one <= '9'; });
    return text.substr(0, text.find("\n\n"));
}

std::string transcript_path(const std::string& file) {
    if (const char* const folder = std::getenv("SEALANE_RECORD")) return folder + ("/" + file);
    return SEALANE_SOURCE_DIR "/tests/unit/topology/pair/transcripts/" + file;
}

std::string transcript_file(const std::string& file) {
    std::ostringstream recorded;
    recorded << std::ifstream(transcript_path(file)).rdbuf();
    return recorded.str();
}

// The output on a terminal, the exit code with --exit-code, and the JSON.
std::string transcript_of_saved(const std::string& name) {
    const SavedDeployment saved = parse_saved_deployment(transcript_file(name + ".json")).value();
    const DeploymentStatus status = judge_deployment(saved.topology, saved.survey);
    boost::json::object document = status_tables_json(status);
    document["answer"] = topology_answer_json(status.answer);
    return answer_text(status.answer) +
           status_tables_text(saved.topology, status, StatusLayout::kBrief) + "\nexit code " +
           (status.is_ok() ? "0" : "10") + "\n\n" + boost::json::serialize(document) + "\n";
}

void expect_transcript(const std::string& name, const TopologyAnswer& answer) {
    if (std::getenv("SEALANE_RECORD") != nullptr)
        std::ofstream(transcript_path(name + ".txt")) << transcript_of_saved(name);
    const std::string text = answer_text(answer);
    EXPECT_EQ(answer_lines(text), answer_lines(transcript_file(name + ".txt"))) << name << ":\n"
                                                                                << text;
}

// Only a missing file is recorded, because later versions must still read what is there.
std::string survey_to_record(const std::string& name) {
    const bool is_due = std::getenv("SEALANE_RECORD") != nullptr && !name.empty() &&
                        transcript_file(name + ".json").empty();
    return is_due ? transcript_path(name + ".json") : "";
}

std::set<std::string> recorded_situations() {
    std::set<std::string> names;
    for (const auto& entry : std::filesystem::directory_iterator(transcript_path("")))
        names.insert(entry.path().stem().string());
    return names;
}

class KeptSurveys : public ::testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(EachSituation, KeptSurveys, ::testing::ValuesIn(recorded_situations()));

TEST_P(KeptSurveys, GiveTheirTextJsonAndExitCodeWithoutAWorld) {
    EXPECT_EQ(transcript_of_saved(GetParam()), transcript_file(GetParam() + ".txt"));
}

TEST_P(KeptSurveys, GiveNoBetterAnswerWithAFailedPart) {
    expect_no_gain_from_errors(transcript_file(GetParam() + ".json"));
}

LinkStatus with_codes_for_texts(LinkStatus link) {
    for (StatusFinding& one : link.findings) one.text = one.row().code;
    for (std::string& warning : link.warnings) warning = "warning";
    link.conclude();
    return link;
}

// The link's verdict, and what each recovery command would do. -1 is a refusal.
std::vector<int> decisions_from(
    const Topology& topology, const LinkStatus& status, const LinkStatus& back
) {
    const Link& link = *topology.find_link(status.link);
    const Link* const reverse = reverse_link(topology, link);
    std::vector<int> decisions{static_cast<int>(status.verdict)};
    for (const SourceLife life : {SourceLife::kAlive, SourceLife::kLost}) {
        const FailoverFacts facts{status, false, false, true, life, status.cause, true};
        const auto step = next_step(link, reverse, facts, {});
        decisions.push_back(step ? static_cast<int>(std::get<FailoverDecision>(*step)) : -1);
    }
    SwitchoverFacts facts{status, true};
    facts.checks[SwitchoverCheck::kSourceIsCurrent] = Status{};
    facts.checks[SwitchoverCheck::kTargetIsClose] = judge_closeness(link, status, "");
    const auto switchover = next_step(link, facts);
    decisions.push_back(switchover ? static_cast<int>(switchover->index()) : -1);
    const auto rejoin = next_step(link, reverse, RejoinFacts{status, false, back, true});
    decisions.push_back(rejoin ? static_cast<int>(std::get<RejoinDecision>(*rejoin).stage) : -1);
    return decisions;
}

void expect_no_plan_from_texts(
    const Topology& topology, const LinkStatus& link, const LinkStatus& back
) {
    EXPECT_EQ(
        decisions_from(topology, with_codes_for_texts(link), with_codes_for_texts(back)),
        decisions_from(topology, link, back)
    );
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
    EXPECT_EQ(coded.is_ready(), status.is_ready());
    EXPECT_EQ(coded.is_protected(), status.is_protected());
    EXPECT_EQ(pair_failover_text(coded), pair_failover_text(status));
    EXPECT_EQ(is_ready_for_switchover(pair, coded), is_ready_for_switchover(pair, status));
}

Task<DeploymentStatus> run_status(
    runtime::World& world, const Topology& topology, Subject subject, std::string name
) {
    const Instant began = world.now();
    DeploymentScope scope = scope_of(topology, {subject});
    DeploymentStatus status =
        co_await surveyed_status(world, topology, std::move(scope), survey_to_record(name));
    EXPECT_LE(to_ms(world.now() - began), 3'000) << answer_text(status.answer);
    co_return status;
}

// Also tries a write at the primary, unless the status leaves the answer open.
Task<TopologyAnswer> expect_pair_status(ThreeSites& sites, std::string name, Writes writes) {
    const Subject scope{Subject::Kind::kPair, "shop"};
    const DeploymentStatus seen = co_await run_status(sites.world(), sites.topology, scope, name);
    expect_transcript(name, seen.answer);
    const PairStatus& status = seen.pairs.front();
    expect_no_decision_from_texts(sites.pair(), status);
    if (status.link) expect_no_plan_from_texts(sites.topology, *status.link, {});
    EXPECT_EQ(seen.answer.writes, writes) << name;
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
    co_return seen.answer;
}

// A mirror with an admin address on loopback stores its status at the target.
Task<void> let_mirror_report(PairBench& b) {
    b.bench.mirror_config().admin_address = runtime::Endpoint{"127.0.0.1", 0, ""};
    co_await b.set_running(b.bench.mirror(), false);
    co_await b.set_running(b.bench.mirror(), true);
}

Task<void> add_topic_acl(
    PairBench& b,
    std::string cluster,
    std::string topic,
    std::string principal,
    identity::AclPermission permission = identity::AclPermission::kAllow
) {
    const identity::AclEntry entry{
        identity::ResourceType::kTopic,
        std::move(topic),
        identity::PatternType::kLiteral,
        std::move(principal),
        "*",
        identity::AclOperation::kAll,
        permission
    };
    must(co_await client::add_acls(b.bench.cluster(cluster), std::vector(1, entry), b.soon()));
}

enum class Clusters : std::uint8_t { kSealane, kKafka };

// Brokers that do not serve the mirror API stand in for Kafka. They keep their roles in a topic,
// and are fenced with ACLs.
void play_links(Clusters clusters, const std::function<Task<void>(PairBench&)>& script) {
    PairBench b;
    if (clusters == Clusters::kKafka) {
        b.bench.simulator().run_for(1s);
        b.bench.heed_rights();
        for (mirror::HalfConfig& half : b.bench.mirror_config().halves) {
            half.into_kafka = true;
            half.is_reverse = half.link == "back" && half.role == mirror::HalfRole::kProducer;
            half.fence_principal = "User:ANONYMOUS";
        }
        b.bench.mirror().crash();
        for (Cluster& cluster : b.topology.clusters) {
            cluster.kind = ClusterKind::kKafka;
            cluster.fence = KafkaFence::kAcls;
            cluster.security = ListenerSecurity::kPlain;
            cluster.bootstrap = {{cluster.name.value, 9092}};
            cluster.brokers.clear();
            b.bench.broker(cluster.name.value).crash();
            b.bench.broker(cluster.name.value).start();
        }
        mark_kafka_links(b.topology);
        b.bench.mirror().start();
    }
    b.run([&script](PairBench& bench) -> Task<void> {
        co_await let_mirror_report(bench);
        if (bench.link("link").has_kafka())
            for (const char* cluster : {"source", "target"})
                co_await add_topic_acl(bench, cluster, "*", "User:ANONYMOUS");
        co_await script(bench);
    });
}

Task<DeploymentStatus> status_of_both_links(PairBench& b, std::string name = "") {
    const Subject scope{Subject::Kind::kLink, "link"};
    DeploymentStatus seen = co_await run_status(b.world(), b.topology, scope, name);
    expect_no_plan_from_texts(b.topology, seen.links[0], seen.links[1]);
    expect_no_plan_from_texts(b.topology, seen.links[1], seen.links[0]);
    const std::vector coded{
        with_codes_for_texts(seen.links[0]), with_codes_for_texts(seen.links[1])
    };
    EXPECT_EQ(are_healthy(coded), are_healthy(seen.links));
    const std::string& primary = seen.answer.places.at(0).primary;
    EXPECT_EQ(
        status_answer_json(answer_for_link(coded[0], &coded[1], primary)),
        status_answer_json(answer_for_link(seen.links[0], &seen.links[1], primary))
    );
    co_return seen;
}

Task<std::string> expect_link_status(PairBench& b, std::string name) {
    name.insert(0, b.link("link").has_kafka() ? "kafka-" : "link-");
    const DeploymentStatus seen = co_await status_of_both_links(b, name);
    expect_transcript(name, seen.answer);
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
        co_await expect_pair_status(sites, "pair-primary-isolated", Writes::kUnknown);
        co_await reconnect(sites);
        EXPECT_FALSE(co_await is_acknowledged(sites, "korea", "refused", kOrders, 3s));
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
        EXPECT_FALSE(plan.options.other_side_is_off) << "the witness runs, and must consent";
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

TEST(StatusAtNight, DoesNotWaitForAFrozenSite) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await sites.apply("korea", &SiteProcess::pause);
        co_await sites.sleep(30s);
        co_await expect_pair_status(sites, "pair-old-primary-frozen", Writes::kYes);
    });
}

struct SlowSurvey {
    bool has_given_up = false;
    Duration took{};
};

// Surveys tokyo while its broker is frozen for `delay`. The stores only enlarge the topology.
Task<SlowSurvey> survey_slow_cluster(ThreeSites& sites, int stores, Duration delay) {
    Topology topology = sites.topology;
    for (int i = 0; i < stores; ++i)
        topology.clusters.emplace_back().name.value = "store-" + std::to_string(i);
    ClusterPool pool(sites.world(), topology);
    co_await sites.apply("tokyo-1", &SiteProcess::pause);
    const Instant began = sites.world().now();
    runtime::TaskGroup resumption(sites.world());
    resumption.spawn([&]() -> Task<void> {
        co_await sites.sleep(delay);
        co_await sites.apply("tokyo-1", &SiteProcess::resume);
    });
    const std::set<std::string> clusters{"tokyo"};
    co_await pool.survey(clusters, sites.soon());
    const SlowSurvey survey{pool.given_up("tokyo") != nullptr, sites.world().now() - began};
    co_await resumption.join();
    co_await pool.stop();
    co_return survey;
}

TEST(StatusSurvey, WaitsForASlowClusterOfALargeTopology) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const SlowSurvey survey = co_await survey_slow_cluster(sites, 200, 4s);
        EXPECT_FALSE(survey.has_given_up);
        EXPECT_GE(survey.took, 4s);
    });
}

TEST(StatusSurvey, GivesUpQuicklyOnASlowClusterOfASmallTopology) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const SlowSurvey survey = co_await survey_slow_cluster(sites, 0, 4s);
        EXPECT_TRUE(survey.has_given_up);
        EXPECT_LT(survey.took, 3s);
    });
}

TEST(StatusAtNight, NamesABrokerOnAHostThatTheFileLacks) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        auto options = must(client_options(sites.topology, *sites.topology.find_cluster("tokyo")));
        const runtime::Endpoint real = options.bootstrap.front();
        options.bootstrap.front().host = "replacement";
        options.address_map[options.bootstrap.front()] = real;
        options.server_name = real.host;
        ClusterPool pool(sites.world(), sites.topology);
        pool.open("tokyo", std::move(options));
        const PairStatus status = co_await pair_status(pool, sites.pair(), sites.soon());
        co_await pool.stop();
        EXPECT_THAT(status.warnings, ::testing::ElementsAre(HasSubstr("of tokyo runs on tokyo-1")));
        EXPECT_EQ(answer_for_pair(status).next.command, SuggestedCommand{"topology plan"});
    });
}

TEST(StatusAtNight, NamesABrokerThatIsDown) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        co_await sites.apply("korea-3", &SiteProcess::crash);
        EXPECT_TRUE(co_await sites.becomes([](const PairStatus& status) {
            return answer_for_pair(status).next.command ==
                   SuggestedCommand{"cluster brokers", {}, {{"cluster", "korea"}}};
        }));
    });
}

class StatusOfLinks : public ::testing::TestWithParam<Clusters> {};
INSTANTIATE_TEST_SUITE_P(
    SealaneAndKafka, StatusOfLinks, ::testing::Values(Clusters::kSealane, Clusters::kKafka)
);

TEST_P(StatusOfLinks, NamesEveryFault) {
    play_links(GetParam(), [](PairBench& b) -> Task<void> {
        for (const char* topic : {"orders", "orders-test"})
            co_await b.bench.create("source", topic, 1);
        co_await b.write("source", kOrders, {"a"});
        co_await b.replicate();
        co_await expect_link_status(b, "healthy");
        client::Admin admin(b.bench.cluster("source"));
        must(co_await admin.delete_topic("orders-test", b.soon()));
        co_await b.bench.create("source", "orders-test", 1);
        co_await b.stop_mirror();
        co_await b.bench.sleep(60s);
        const auto both = ::testing::AllOf(HasSubstr("recreated"), HasSubstr("[mirror-down"));
        EXPECT_THAT(co_await expect_link_status(b, "recreated-topic-dead-mirror"), both);
        must(co_await order_link(*b.pool, b.link("link"), kafka::kLinkPause, b.soon()));
        const LinkStatus paused = co_await link_status(*b.pool, b.link("link"), b.soon());
        EXPECT_EQ(paused.verdict, LinkHealth::kPaused);
        EXPECT_THAT(link_status_text({paused}), HasSubstr("recreated"));
    });
}

TEST_P(StatusOfLinks, FollowsAFailover) {
    play_links(GetParam(), [](PairBench& b) -> Task<void> {
        co_await b.bench.create("source", "orders", 1);
        co_await b.stop_mirror();
        co_await b.write("source", kOrders, {"a", "b"});
        co_await b.set_running(b.bench.broker("source"), false);
        co_await expect_link_status(b, "primary-lost");
        co_await b.lose_primary();
        co_await expect_link_status(b, "failed-over");
        co_await b.restart("source");
        co_await expect_link_status(b, "awaits-rejoin");
        co_await b.rejoin();
        co_await b.bench.sleep(20s);
        co_await expect_link_status(b, "rejoined");
    });
}

TEST_P(StatusOfLinks, FollowsPlannedChanges) {
    play_links(GetParam(), [](PairBench& b) -> Task<void> {
        const auto order = [&b](std::int8_t operation) {
            return order_link(*b.pool, b.link("link"), operation, b.soon());
        };
        co_await b.bench.create("source", "orders", 1);
        co_await b.write("source", kOrders, {"a"});
        co_await b.replicate();
        must(co_await order(kafka::kLinkPause));
        co_await expect_link_status(b, "paused");
        must(co_await order(kafka::kLinkResume));
        co_await b.set_running(b.bench.broker("target"), false);
        co_await expect_link_status(b, "standby-lost");
        co_await b.restart("target");
        co_await b.stop_mirror();
        must(co_await order(kafka::kLinkSwitchOver));
        co_await b.bench.sleep(60s);
        co_await expect_link_status(b, "switchover-without-mirror");
        co_await b.set_running(b.bench.mirror(), true);
        co_await b.switch_over("link");
        co_await b.switch_over("back");
        co_await b.bench.sleep(20s);
        co_await expect_link_status(b, "failed-back");
        must(co_await promote_link(*b.pool, b.link("link"), b.soon()));
        co_await b.bench.sleep(20s);
        co_await expect_link_status(b, "detached");
        for (const char* cluster : {"source", "target"}) co_await b.write(cluster, kOrders, {"b"});
    });
    play_links(GetParam(), [](PairBench& b) -> Task<void> {
        co_await b.bench.create("source", "orders", 1);
        co_await b.replicate();
        must(co_await promote_link(*b.pool, b.link("link"), b.soon()));
        co_await expect_link_status(b, "detached");
    });
}

TEST(StatusOfOneLink, AsksForAReverseLinkBeforeTheRejoin) {
    PairBench bench;
    bench.topology.links.resize(1);
    bench.topology.index_names();
    bench.bench.mirror_config().halves.resize(2);
    bench.run([](PairBench& b) -> Task<void> {
        co_await let_mirror_report(b);
        co_await b.bench.create("source", "orders", 1);
        co_await b.write("source", kOrders, {"a"});
        co_await b.stop_mirror();
        co_await b.fail_over();
        const DeploymentStatus seen =
            co_await surveyed_status(b.world(), b.topology, whole_scope(b.topology));
        EXPECT_THAT(
            answer_text(seen.answer),
            ::testing::AllOf(
                HasSubstr("Add a replica link back to source, apply the topology, and rejoin:"),
                HasSubstr("no replica link from target back to source [no-reverse-link]"),
                HasSubstr("sealane rejoin 'link'"),
                HasSubstr("[source-fenced")
            )
        );
    });
}

TopicPartition partition_for(FindingKind fault) {
    return {"orders-" + std::string(catalogue_row(fault).code), PartitionId(0)};
}

// Causes the fault in a topic of its own, while the mirror is stopped.
Task<void> cause_fault(PairBench& b, FindingKind fault) {
    using enum FindingKind;
    const TopicPartition own = partition_for(fault);
    client::Admin source(b.bench.cluster("source"));
    client::Admin target(b.bench.cluster("target"));
    if (fault == kTopicRecreated || fault == kCopyOfDeletedTopic)
        must(co_await source.delete_topic(own.topic, b.soon()));
    if (fault == kTopicRecreated || fault == kTopicExists)
        co_await b.bench.create("source", own.topic, 1);
    if (fault == kRecordsExpired) {
        co_await b.write("source", own, {"c", "d"});
        EXPECT_TRUE(co_await source.delete_records(own, Offset(3), b.soon()));
    }
    if (fault == kTargetLostRecords)
        EXPECT_TRUE(co_await target.delete_records(own, Offset(1), b.soon()));
    if (fault == kPaused)
        must(co_await order_link(*b.pool, b.link("link"), kafka::kLinkPause, b.soon()));
    if (fault == kTopicHidden)
        co_await add_topic_acl(
            b, "source", own.topic, "User:ANONYMOUS", identity::AclPermission::kDeny
        );
    if (fault == kStandbyNotFenced) co_await add_topic_acl(b, "target", own.topic, "User:app");
    if (fault == kStandbyWritten || fault == kTopicExists) {
        co_await b.bench.create("target", own.topic, 1);
        co_await b.write("target", own, {"stray"});
    }
}

Task<void> expect_faults_named(PairBench& b, std::set<FindingKind> faults) {
    co_await b.bench.create("source", "orders", 1);
    for (const FindingKind fault : faults) {
        if (fault == FindingKind::kTopicExists || fault == FindingKind::kStandbyWritten) continue;
        co_await b.bench.create("source", partition_for(fault).topic, 1);
        co_await b.write("source", partition_for(fault), {"a", "b"});
    }
    co_await b.stop_mirror();
    for (const FindingKind fault : faults) co_await cause_fault(b, fault);
    // The mirror stays off, because it would repair some faults. Its last report is still recent.
    co_await b.bench.sleep(faults.contains(FindingKind::kMirrorDown) ? 60s : 1s);
    const std::string text = answer_text((co_await status_of_both_links(b)).answer);
    for (const FindingKind fault : faults)
        EXPECT_THAT(text, HasSubstr("[" + std::string(catalogue_row(fault).code)));
}

// The catalogue's test covers the printing of any two findings. This one covers their detection.
TEST_P(StatusOfLinks, FindsBothOfTwoFaults) {
    using enum FindingKind;
    std::vector faults{kTopicRecreated, kCopyOfDeletedTopic, kRecordsExpired, kPaused, kMirrorDown};
    // A Sealane standby refuses writes and trims, and only the stand-ins have an authorizer.
    if (GetParam() == Clusters::kKafka)
        faults.insert(
            faults.end(),
            {kTargetLostRecords, kTopicExists, kStandbyWritten, kTopicHidden, kStandbyNotFenced}
        );
    for (const FindingKind first : faults)
        for (const FindingKind second : faults)
            if (first < second)
                play_links(GetParam(), [=](PairBench& b) {
                    return expect_faults_named(b, {first, second});
                });
}

TEST_P(StatusOfLinks, NamesWhatTheMirrorReportsOfABrokenLink) {
    play_links(GetParam(), [](PairBench& b) -> Task<void> {
        co_await expect_faults_named(b, {FindingKind::kTopicRecreated});
        co_await b.set_running(b.bench.mirror(), true);
        b.bench.network().cut("mirror", "source");
        co_await b.bench.sleep(60s);
        co_await expect_link_status(b, "recreated-topic-mirror-cut-off");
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

Task<LossCount> missed_by_reader(PairBench& b) {
    const Texts written = co_await b.read("source", kOrders);
    co_return LossCount{std::ssize(written) - std::ssize(co_await b.read("target", kOrders))};
}

// Fails over, and compares the prompt, the outcome, the status and the rejoin with a reader.
Task<void> expect_same_counts(PairBench& b) {
    const Link& link = b.link("link");
    const auto plan = must(co_await plan_failover(*b.pool, link, {.force = true}, b.soon()));
    const auto outcome = must(co_await run_failover(*b.pool, plan, b.soon()));
    const std::string missed = (co_await missed_by_reader(b)).text();
    EXPECT_THAT(failover_plan_text(plan), HasSubstr("Lost: " + missed));
    EXPECT_EQ(outcome.left_behind.transform(&LossCount::text), missed);
    EXPECT_THAT((co_await link_status(*b.pool, link, b.soon())).cause, HasSubstr("; " + missed));
    co_await b.set_running(b.bench.mirror(), true);
    RejoinPlan rejoin = must(co_await plan_rejoin(*b.pool, link, b.soon()));
    co_await add_differences(*b.pool, rejoin, b.soon());
    EXPECT_THAT(rejoin_plan_text(rejoin), HasSubstr(": " + missed));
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
    co_await expect_same_counts(b);
    EXPECT_EQ((co_await missed_by_reader(b)).records, commits ? 502 : 2);
}

TEST(OneCountOfLoss, EqualsWhatAReaderMisses) {
    for (const bool is_replicated : {false, true})
        for (const bool commits : {false, true})
            PairBench().run([=](PairBench& b) {
                return expect_one_count(b, is_replicated, commits);
            });
}

// Two transactional producers and a plain one write, and the mirror stops at a random step.
Task<void> write_random_history(PairBench& b, std::uint32_t seed) {
    std::mt19937 random(seed);
    co_await b.bench.create("source", "orders", 1);
    client::TransactionalProducer first(b.bench.cluster("source"), "first", 60s);
    client::TransactionalProducer second(b.bench.cluster("source"), "second", 60s);
    const std::array producers{&first, &second};
    std::array<bool, 2> is_open{};
    const auto last_replicated = random() % 10;
    for (std::size_t step = 0; step < 12 || is_open[0] || is_open[1]; ++step) {
        const std::size_t who = random() % 3;
        if (who == 2) {
            co_await b.write("source", kOrders, {"a"});
        } else if (std::exchange(is_open.at(who), !is_open.at(who))) {
            auto& producer = *producers.at(who);
            must(co_await (
                random() % 3 == 0 ? producer.begin_anew(b.soon()) : producer.commit(b.soon())
            ));
        } else {
            co_await begin_orders(b, *producers.at(who), static_cast<int>(1 + (random() % 20)));
        }
        if (step == last_replicated) co_await b.stop_mirror();
    }
    co_await b.bench.sleep(1s);
}

TEST_P(StatusOfLinks, CountsWhatAReaderMissesAfterRandomHistories) {
    for (std::uint32_t seed = 1; seed <= 12; ++seed)
        play_links(GetParam(), [seed](PairBench& b) -> Task<void> {
            SCOPED_TRACE(seed);
            co_await write_random_history(b, seed);
            if (seed % 3 != 0) {
                co_await expect_same_counts(b);
                co_return;
            }
            must(co_await promote_link(*b.pool, b.link("link"), b.soon()));
            const auto missing = co_await find_missing(*b.pool, b.link("link"), b.soon());
            EXPECT_EQ(missing.records, (co_await missed_by_reader(b)).records);
        });
}

TEST(Promotion, DoesNotSayThatNoTopicIsMissingWithoutTheSource) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await b.bench.create("source", "orders", 1);
        co_await b.replicate();
        must(co_await promote_link(*b.pool, b.link("link"), b.soon()));
        auto missing = co_await find_missing(*b.pool, b.link("link"), b.soon());
        EXPECT_EQ(missing.topics, std::vector<std::string>{});
        co_await b.set_running(b.bench.broker("source"), false);
        missing = co_await find_missing(*b.pool, b.link("link"), b.soon());
        EXPECT_EQ(missing.topics, std::nullopt);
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
