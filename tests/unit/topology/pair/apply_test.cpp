// The topics of the topology file are applied at the current primary.
#include "common/identity/issue.hpp"
#include "tests/unit/topology/pair/pair_bench.hpp"
#include "topology/deploy/deployment_report.hpp"
#include "topology/deploy/hosts/host_refusals.hpp"

namespace sealane::topology::testing {
namespace {

void want_at_source(PairBench& b, const std::map<std::string, std::int32_t>& topics) {
    std::vector<WantedTopic>& wanted = b.topology.find_cluster("source")->topics;
    wanted.clear();
    for (const auto& [name, partitions] : topics)
        wanted.push_back({{name, {}}, partitions, -1, {}});
}

Task<DeploymentPlan> plan_topics(PairBench& b) {
    DeploymentPlan plan;
    plan.topology = b.topology;
    plan.contents = co_await look_at_contents(b.context(), b.topology, b.world().now() + 5s);
    co_return plan;
}

Task<DeploymentPlan> apply_topics(PairBench& b) {
    DeploymentPlan plan = co_await plan_topics(b);
    ProgressSink quiet;
    must(co_await run_deployment(b.context(), plan, 30s, quiet));
    co_await b.replicate();
    co_return plan;
}

// As "orders:2".
Task<Texts> topics_at(PairBench& b, std::string cluster) {
    client::Admin admin(b.bench.cluster(cluster));
    Texts texts;
    for (const client::TopicInfo& topic : must(co_await admin.list_topics(b.soon())))
        if (!topic.name.starts_with("__"))
            texts.push_back(topic.name + ":" + std::to_string(topic.partitions.size()));
    std::ranges::sort(texts);
    co_return texts;
}

TEST(Apply, FollowsASwitchoverAndTheFailback) {
    PairBench().run([](PairBench& b) -> Task<void> {
        want_at_source(b, {{"orders", 1}});
        co_await apply_topics(b);
        co_await b.switch_over("link");
        want_at_source(b, {{"orders", 2}, {"orders2", 1}, {"local", 1}});
        const DeploymentPlan plan = co_await apply_topics(b);
        EXPECT_TRUE(
            planned_text(plan, PlanDetail::kSummary).contains("topic orders2 is applied at target")
        );
        EXPECT_EQ(co_await topics_at(b, "target"), (Texts{"orders2:1", "orders:2"}));
        EXPECT_EQ(co_await topics_at(b, "source"), (Texts{"local:1", "orders2:1", "orders:2"}));
        EXPECT_FALSE(any_work(co_await plan_topics(b)));
        co_await b.switch_over("back");
        want_at_source(b, {{"orders", 3}});
        co_await apply_topics(b);
        EXPECT_EQ(co_await topics_at(b, "target"), (Texts{"orders2:1", "orders:3"}));
    });
}

TEST(Apply, ContinuesWhileTheOldPrimaryIsDown) {
    PairBench().run([](PairBench& b) -> Task<void> {
        want_at_source(b, {{"orders", 1}});
        co_await apply_topics(b);
        co_await b.stop_mirror();
        co_await b.lose_primary();
        want_at_source(b, {{"orders", 2}, {"orders2", 1}, {"local", 1}});
        DeploymentPlan plan = co_await apply_topics(b);
        EXPECT_EQ(co_await topics_at(b, "target"), (Texts{"orders2:1", "orders:2"}));
        EXPECT_TRUE(pending_text(plan).contains("the topics and quotas of source"));
    });
}

PlannedProcess running_broker(std::string before, std::string after) {
    PlannedProcess one{"east-1", {"e1", "sealane-broker", "east"}, {}, {}, {}};
    one.want({{"broker.yaml", std::move(after)}});
    one.see({.active = true, .files = {{"broker.yaml", {"", std::move(before)}}}});
    return one;
}

std::string refusal_of(const PlannedProcess& one) {
    const auto refusals = host_refusals({one});
    return refusals.empty() ? "" : refusals.front();
}

TEST(Apply, KeepsABrokerWithItsData) {
    const std::string before = "log.dirs: '/old,'  # written by hand";
    EXPECT_EQ(refusal_of(running_broker(before, "log.dir: //old/")), "");
    PlannedProcess one = running_broker(before, "log.dir: /new\ncluster.id: B");
    EXPECT_EQ(files_to_compare(one), (Texts{"/new/meta.properties", "/old/meta.properties"}));
    one.there.files["/old/meta.properties"].text = "version=1\ncluster.id=A\n";
    EXPECT_TRUE(refusal_of(one).contains("set `cluster_id: A`"));
    one.want({{"broker.yaml", "log.dir: /new\ncluster.id: A"}});
    for (const bool is_running : {true, false}) {
        one.there.active = is_running;
        EXPECT_TRUE(refusal_of(one).contains("has its data in /old,"));
    }
    one.there.files["/new/meta.properties"] = one.there.files["/old/meta.properties"];
    EXPECT_TRUE(refusal_of(one).contains("without leaving a copy"));
    one.there.files.erase("/old/meta.properties");
    EXPECT_EQ(refusal_of(one), "");
    one.there.files.erase("/new/meta.properties");
    EXPECT_TRUE(refusal_of(one).contains("would start empty"));
}

TEST(Apply, TellsSwappedHostsFromARenamedCluster) {
    const PlannedProcess east =
        running_broker("# Cluster west, broker 1. Rendered from topology t.", "");
    PlannedProcess west = running_broker("", "");
    west.process.cluster = "west";
    EXPECT_EQ(refusal_of(east), "");
    EXPECT_TRUE(host_refusals({east, west}).at(0).starts_with("e1 runs broker west-1, and would"));
}

TEST(Apply, KeepsACaThatARunningBrokerTrusts) {
    const auto new_ca = [] {
        const auto validity = identity::Validity::days_from(WallTime{1'700'000'000'000}, 1);
        return must(identity::make_authority({"CA", "east"}, validity)).certificate_pem;
    };
    const auto trusting = [](const std::string& path) {
        return "listeners: [{name: tls, tls: {ca: " + path + "}}]";
    };
    const std::string old_ca = new_ca();
    for (const char* const path : {"pki/east/ca.crt", "pki/renamed/ca.crt"}) {
        PlannedProcess one = running_broker(trusting("pki/east/ca.crt"), trusting(path));
        one.there.files["pki/east/ca.crt"].text = old_ca;
        one.wanted.push_back({path, new_ca(), true});
        EXPECT_TRUE(refusal_of(one).contains("trusts another CA"));
        one.wanted.back().content += old_ca;
        EXPECT_EQ(refusal_of(one), "");
    }
}

TEST(Apply, RemembersWhatLeavesTheFileAndNoOption) {
    DeploymentPlan plan;
    plan.topology.file = "topology.yaml";
    Cluster& east = plan.topology.clusters.emplace_back();
    east.name.value = "east";
    east.topics = {{{"orders", {}}, 1, -1, {{"retention.ms", "-1"}}}};
    const std::vector processes{running_broker("", "ssl.key.password: hunter2")};
    const std::string stored = applied_json(next_revision({}, plan.topology, processes));
    EXPECT_FALSE(stored.contains("hunter2"));
    AppliedTopology first = must(parse_applied(stored));
    EXPECT_EQ(applied_json(next_revision(first, plan.topology, processes)), stored);
    east.topics.front().config.clear();
    plan.hosts.file = next_revision(first, plan.topology, processes);
    plan.hosts.departed = departures(first, plan.hosts.file);
    plan.resets = plan_resets(plan.topology, plan.hosts.departed.contents, {}, {});
    EXPECT_EQ(plan.hosts.file.revision, 2);
    EXPECT_FALSE(any_work(plan));
    EXPECT_TRUE(planned_text(plan, PlanDetail::kSummary)
                    .contains("no longer has retention.ms of topic orders"));
    EXPECT_FALSE(parse_applied(stored.substr(0, stored.size() / 2)));
    first.processes.front().unit = "sshd";
    EXPECT_FALSE(parse_applied(applied_json(first)));
}

TEST(Apply, AdoptsADeclaredTopicThatWasCreatedAfterThePlan) {
    for (const std::int32_t created : {1, 4})
        PairBench().run([created](PairBench& b) -> Task<void> {
            want_at_source(b, {{"orders", 3}, {"orders2", 1}});
            const DeploymentPlan plan = co_await plan_topics(b);
            co_await b.bench.create("source", "orders", created);
            ProgressSink quiet;
            const Status done = co_await change_contents(
                b.context(), b.topology, plan.contents.front(), quiet, b.soon()
            );
            EXPECT_EQ(done.has_value(), created == 1) << "partitions cannot be removed";
            const Texts expected{"orders2:1", created == 1 ? "orders:3" : "orders:4"};
            EXPECT_EQ(co_await topics_at(b, "source"), expected);
        });
}

TEST(Apply, NeverFallsBackToTheStandby) {
    for (const bool switched : {false, true})
        PairBench().run([switched](PairBench& b) -> Task<void> {
            want_at_source(b, {{"orders", 1}});
            co_await apply_topics(b);
            if (switched) co_await b.switch_over("link");
            co_await b.set_running(b.bench.broker(switched ? "target" : "source"), false);
            want_at_source(b, {{"orders", 1}, {"orders2", 1}});
            const DeploymentPlan plan = co_await plan_topics(b);
            EXPECT_TRUE(any_pending(plan));
            EXPECT_FALSE(any_work(plan));
        });
}

}  // namespace
}  // namespace sealane::topology::testing
