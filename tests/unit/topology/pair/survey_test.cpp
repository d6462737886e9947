// How a survey is taken and saved. status_test.cpp judges the saved survey of each outage.

#include "common/telemetry/admin_server.hpp"
#include "mirror/control/status_json.hpp"
#include "tests/unit/topology/pair/pair_bench.hpp"
#include "topology/links/saved_survey.hpp"
#include "topology/links/take_survey.hpp"
#include "topology/status/deployment_status.hpp"

#include <boost/json/serialize.hpp>
#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

enum class ReportingPath : std::uint8_t { kStored, kHttp };

Task<Survey> survey_bench(PairBench& b, ReportingPath path = ReportingPath::kStored) {
    MirrorAddresses mirrors;
    telemetry::MetricRegistry metrics;
    telemetry::AdminServer pages(b.world(), metrics, {.address = {"client", 9645, ""}});
    pages.handle("/status", [&b](const telemetry::HttpRequest&) {
        using RunningMirror = mirror::testing::Running<mirror::Mirror>;
        auto& running = dynamic_cast<RunningMirror&>(*b.bench.mirror().program());
        return telemetry::json_response(mirror::status_json(running.server.status()));
    });
    if (path == ReportingPath::kHttp) mirrors["test"] = must(co_await pages.start()).to_string();
    ClusterPool pool(b.world(), b.topology, mirrors);
    StatusScope scope;
    for (const Link& link : b.topology.links) scope.links.push_back(&link);
    Survey survey = (co_await take_survey(pool, scope, b.soon())).survey;
    co_await pool.stop();
    co_await pages.stop();
    co_return survey;
}

// A mirror with an admin address on loopback stores its report at the target.
Task<void> restart_with_reports(PairBench& b) {
    b.bench.mirror_config().admin_address = runtime::Endpoint{"127.0.0.1", 9645, ""};
    co_await b.set_running(b.bench.mirror(), false);
    co_await b.set_running(b.bench.mirror(), true);
}

// Only the mirror knows of kLinkBroken, which is a record that the target refuses as too large.
Task<void> plant_topic_fault(PairBench& b, std::string topic, FindingKind fault) {
    using enum FindingKind;
    const TopicPartition log{topic, PartitionId(0)};
    client::Admin source(b.bench.cluster("source"));
    if (fault == kTopicRecreated || fault == kCopyOfDeletedTopic)
        must(co_await source.delete_topic(topic, b.soon()));
    if (fault == kTopicRecreated) co_await b.bench.create("source", topic, 1);
    if (fault == kLinkBroken) co_await b.write("source", log, Texts(1, std::string(5000, 'x')));
    if (fault == kRecordsExpired) {
        co_await b.write("source", log, {"b", "c"});
        EXPECT_TRUE(co_await source.delete_records(log, Offset(2), b.soon()));
    }
}

Task<void> expect_topic_faults(PairBench& b, std::map<std::string, FindingKind> faults) {
    for (mirror::HalfConfig& half : b.bench.mirror_config().halves)
        if (half.role == mirror::HalfRole::kProducer)
            half.topic_policy.overrides["max.message.bytes"] = "2000";
    co_await restart_with_reports(b);
    for (const char* topic : {"orders", "orders-eu", "orders-us"}) {
        co_await b.bench.create("source", topic, 1);
        co_await b.write("source", {topic, PartitionId(0)}, {"a"});
    }
    co_await b.stop_mirror();
    for (const auto& [topic, fault] : faults) co_await plant_topic_fault(b, topic, fault);
    co_await b.set_running(b.bench.mirror(), true);
    co_await b.bench.sleep(20s);
    for (const ReportingPath path : {ReportingPath::kStored, ReportingPath::kHttp}) {
        const LinkStatus link =
            judge_survey(b.topology, co_await survey_bench(b, path)).links.at(0);
        std::multimap<std::string, FindingKind> named;
        for (const StatusFinding& one : link.findings)
            if (one.subject.starts_with("orders")) named.emplace(one.subject, one.kind);
        EXPECT_THAT(named, ::testing::ElementsAreArray(faults)) << link.verdict_and_cause();
    }
}

TEST(TakeSurvey, NamesEachOfTwoFaultsOnceOverEitherReportingPath) {
    using enum FindingKind;
    const std::array faults{kLinkBroken, kTopicRecreated, kRecordsExpired, kCopyOfDeletedTopic};
    for (const FindingKind first : faults)
        for (const FindingKind second : faults)
            if (first <= second)
                PairBench().run([=](PairBench& b) {
                    return expect_topic_faults(b, {{"orders-eu", first}, {"orders-us", second}});
                });
}

// Adds a link like "link" for a topic of its own.
Task<void> add_bench_link(PairBench& b, std::string name) {
    Link link = b.link("link");
    link.name.value = name;
    link.topics.include = {{name, {}}};
    b.topology.links.push_back(link);
    for (const std::size_t side : {0U, 1U}) {
        mirror::HalfConfig half = b.bench.mirror_config().halves.at(side);
        half.link = name;
        half.topics_include = {name};
        half.socket.unix_path = "/run/" + name + ".sock";
        b.bench.mirror_config().halves.push_back(half);
    }
    co_await b.bench.create("source", name, 1);
    co_await b.write("source", {name, PartitionId(0)}, {"a"});
}

TEST(TakeSurvey, OpensOneConnectionToEachBroker) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await b.bench.create("source", "orders", 1);
        for (int i = 0; i < 8; ++i) co_await add_bench_link(b, "more-" + std::to_string(i));
        co_await restart_with_reports(b);
        co_await b.bench.sleep(20s);
        std::multiset<std::string> connections;
        b.bench.network().extra_delay = [&](const simulation::Pipe& pipe, std::size_t) {
            if (pipe.from_host == "client" && pipe.last_delivery == Instant{})
                connections.insert(pipe.to_host);
            return Duration(0);
        };
        const Survey survey = co_await survey_bench(b);
        b.bench.network().extra_delay = {};
        EXPECT_THAT(connections, ::testing::ElementsAre("source", "target"));
        for (const LinkStatus& link : judge_survey(b.topology, survey).links) {
            EXPECT_EQ(link.verdict, LinkHealth::kOk) << link.cause;
            EXPECT_THAT(link.warnings, ::testing::IsEmpty());
        }
    });
}

// Returns whether a survey gives up on the target. The delays apply to each response.
Task<bool> gives_up_on_slow_target(PairBench& b, Duration delay, Duration delay_of_source) {
    b.bench.network().extra_delay = [=](const simulation::Pipe& pipe, std::size_t) -> Duration {
        if (pipe.to_host != "client") return 0s;
        return pipe.from_host == "target" ? delay : delay_of_source;
    };
    ClusterPool pool(b.world(), b.topology);
    const std::set<std::string> clusters{"source", "target"};
    co_await pool.survey(clusters, b.soon());
    co_await pool.stop();
    co_return pool.given_up("target") != nullptr;
}

TEST(TakeSurvey, WaitsForOneSlowClusterThatResponds) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await b.replicate();
        EXPECT_FALSE(co_await gives_up_on_slow_target(b, 1200ms, 0s));
    });
}

TEST(TakeSurvey, AdvisesARenewalForAReplacedSourceThatOnlyTheMirrorReaches) {
    PairBench bench;
    bench.topology.links.resize(1);
    Link& link = bench.topology.links.front();
    link.name.value = "up";
    link.kind = LinkKind::kAggregate;
    link.dial = config::Dial::kSource;
    bench.bench.mirror_config().halves.resize(2);
    for (mirror::HalfConfig& half : bench.bench.mirror_config().halves) {
        half.link = "up";
        half.topics_include = {"clicks"};
        half.kind = mirror::LinkKind::kAggregate;
    }
    bench.run([](PairBench& b) -> Task<void> {
        co_await restart_with_reports(b);
        co_await b.bench.create("source", "clicks", 1);
        co_await b.replicate();
        co_await b.set_running(b.bench.broker("source"), false);
        b.bench.broker("source").disk().wipe();
        co_await b.set_running(b.bench.broker("source"), true);
        b.bench.network().cut("client", "source");
        co_await b.bench.sleep(60s);
        const LinkStatus up =
            judge_survey(b.topology, co_await survey_bench(b, ReportingPath::kHttp)).links.at(0);
        EXPECT_TRUE(up.has(FindingKind::kSourceReplaced)) << up.verdict_and_cause();
        EXPECT_EQ(up.remedy, (SuggestedCommand{"link renew", {"up"}}));
    });
}

TEST(TakeSurvey, WaitsLongerWhileEverythingIsSlow) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await b.replicate();
        EXPECT_FALSE(co_await gives_up_on_slow_target(b, 2200ms, 600ms));
        co_await b.set_running(b.bench.broker("target"), false);
        EXPECT_TRUE(co_await gives_up_on_slow_target(b, 2200ms, 600ms));
    });
}

TEST(TakeSurvey, SaysThatANameDoesNotResolve) {
    PairBench().run([](PairBench& b) -> Task<void> {
        b.bench.network().name_servers = {{simulation::NameServers::State::kFailing}};
        b.topology.clusters.back().brokers.front().listeners.front().address->host = "nowhere";
        const Survey survey = co_await survey_bench(b);
        EXPECT_THAT(
            judge_survey(b.topology, survey).links.at(0).cause,
            ::testing::StartsWith("UNKNOWN_HOST: target: cannot resolve 'nowhere'")
        );
    });
}

TEST(SurveyDeployment, EndsWithinItsTimeoutHoweverSlowTheClustersAre) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await restart_with_reports(b);
        co_await b.bench.create("source", "orders", 1);
        co_await b.replicate();
        for (const Duration delay : {0ms, 200ms, 450ms, 1900ms})
            for (const Duration timeout : {2s, 5s, 12s}) {
                b.bench.network().extra_delay = [delay](const simulation::Pipe& pipe, std::size_t) {
                    return pipe.to_host == "client" ? delay : Duration(0);
                };
                ClusterPool pool(b.world(), b.topology);
                const Instant began = b.world().now();
                const DeploymentSurvey survey =
                    co_await survey_deployment(pool, whole_scope(b.topology), timeout);
                co_await pool.stop();
                EXPECT_LE(to_ms(b.world().now() - began), to_ms(timeout + 100ms)) << to_ms(delay);
                // A cluster without a handshake within 2 s counts as down, whatever time is left.
                if (delay > 1s) continue;
                EXPECT_TRUE(delay > 0ms || !survey.was_cut_short) << to_ms(timeout);
                EXPECT_TRUE(survey.was_cut_short || judge_deployment(b.topology, survey).is_ok())
                    << to_ms(delay) << " ms of " << to_ms(timeout);
            }
    });
}

Topology topology_with_secrets() {
    return must(parse_topology(
        R"(version: 1
name: shop
reach: [sshpass, -p, secret-1, ssh, '{host}']
domains: [{name: test, secrets: secret-2}]
clusters:
  - {name: a, domain: test, options: {ssl.key.password: secret-3}, brokers: [{id: 1}]}
  - {name: b, domain: test, brokers: [{id: 1}]}
links: [{name: link, from: a, to: b, kind: replica, topics: ['*']}]
)",
        "secret-4.yaml"
    ));
}

TEST(SavedSurveys, LeaveOutLoginsOptionsAndPaths) {
    const std::string text = boost::json::serialize(survey_json(topology_with_secrets(), {}));
    EXPECT_THAT(text, ::testing::HasSubstr("\"link\""));
    EXPECT_THAT(text, ::testing::Not(::testing::HasSubstr("secret")));
}

TEST(SavedSurveys, HideTheValuesOfFiltersButKeepThemApart) {
    Topology topology = topology_with_secrets();
    for (const char* value : {"secret-eu", "secret-us", "secret-eu"})
        topology.links.front().records.push_back({.where = {{.globs = {value}}}});
    const boost::json::value document = survey_json(topology, {});
    EXPECT_FALSE(boost::json::serialize(document).contains("secret"));
    const config::RecordRules rules = must(read_survey(document)).topology.links.at(0).records;
    EXPECT_NE(rules.at(0), rules.at(1));
    EXPECT_EQ(rules.at(0), rules.at(2));
}

TEST(SavedSurveys, AreRefusedIfTheyAreDamaged) {
    Survey survey;
    survey.shown_links = {"link"};
    const boost::json::value intact = survey_json(topology_with_secrets(), survey);
    const SavedSurvey read = must(read_survey(intact));
    EXPECT_EQ(
        judge_survey(read.topology, read.survey).links.at(0).verdict, LinkHealth::kUnreachable
    );
    const auto error_with = [&intact](std::string_view path, const boost::json::value& value) {
        boost::json::value document = intact;
        document.at_pointer(path) = value;
        const auto result = read_survey(document);
        return result ? "" : result.error().detail();
    };
    using ::testing::HasSubstr;
    EXPECT_THAT(error_with("", 1), HasSubstr("not a survey"));
    EXPECT_THAT(error_with("/survey_format", 2), HasSubstr("has format 2"));
    EXPECT_EQ(error_with("/survey/links", 1), "survey: links: expected an object");
    EXPECT_THAT(error_with("/survey/shown_links/0", "x"), HasSubstr("link x does not fit"));
    for (const std::string key : {"to", "pair"})
        EXPECT_THAT(error_with("/topology/links/0/" + key, "x"), HasSubstr("does not fit"));
}

}  // namespace
}  // namespace sealane::topology::testing
