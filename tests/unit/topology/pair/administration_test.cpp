// A pair as one object for its administrators.
#include "broker/config/settings.hpp"
#include "common/base/text.hpp"
#include "common/client/topic_settings.hpp"
#include "common/config/pair_settings.hpp"
#include "common/kafka/messages/acls.hpp"
#include "common/kafka/messages/api_table.hpp"
#include "common/kafka/messages/api_versions.hpp"
#include "common/kafka/messages/cluster.hpp"
#include "common/kafka/messages/configs.hpp"
#include "common/kafka/messages/consumer_groups.hpp"
#include "common/kafka/messages/log_dirs.hpp"
#include "common/kafka/messages/producers.hpp"
#include "common/kafka/messages/quotas.hpp"
#include "common/kafka/messages/reassignments.hpp"
#include "common/kafka/messages/sasl.hpp"
#include "common/kafka/messages/transaction_admin.hpp"
#include "tests/unit/topology/pair/listening_pair.hpp"
#include "tests/unit/topology/pair/three_sites.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing::administration {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using Settings = std::map<std::string, std::string>;

const client::ConfigResource kAllBrokers{client::ConfigResource::Type::kBroker, ""};

Task<void> configure(client::ClusterClient& cluster, client::ConfigResource what, Settings values) {
    std::vector<client::ConfigChange> changes;
    for (const auto& [key, value] : values) {
        changes.push_back({.key = key, .value = value});
        if (value.empty()) changes.back().operation = client::ConfigChange::Operation::kDelete;
    }
    client::Admin admin(cluster);
    must(co_await admin.alter_configs(what, changes, cluster.world().now() + 30s));
}

Task<Settings> explicit_settings(client::ClusterClient& cluster, std::string topic) {
    auto all =
        must(co_await client::read_topic_settings(cluster, {topic}, {}, cluster.world().now() + 30s)
        );
    EXPECT_TRUE(all.contains(topic));
    Settings own;
    for (const auto& [key, setting] : all[topic])
        if (setting.own) own[key] = setting.value;
    co_return own;
}

template <class Request>
Task<typename Request::Response> ask_both(ListeningPair& pair, Request request) {
    auto response = must(co_await pair.ask("source", request));
    EXPECT_TRUE(response == must(co_await pair.ask("target", request))) << Request::kSchema.name;
    co_return response;
}

Task<void> redeploy(ThreeSites& sites) {
    for (const Pair& pair : sites.topology.pairs)
        for (Link& link : sites.topology.links)
            if (link.pair == pair.name.value) link.topics = pair.topics;
    co_await sites.apply("", &ThreeSites::Process::crash);
    co_await sites.apply("", &ThreeSites::Process::start);
    co_await sites.sleep(20s);
    EXPECT_TRUE(co_await sites.becomes_protected("korea"));
}

Task<void> switch_along(ThreeSites& sites, std::string link) {
    const auto plan =
        co_await plan_switchover(*sites.pool, *sites.topology.find_link(link), sites.soon());
    EXPECT_TRUE(plan) << link << ": " << plan.error().to_string();
    if (plan) must(co_await run_switchover(*sites.pool, *plan, 30s));
    co_await sites.sleep(10s);
}

Task<Status> create_and_write(ThreeSites& sites, std::uint16_t port, std::string topic) {
    client::ClientOptions options;
    options.bootstrap = {{"korea-1", port, ""}, {"tokyo-1", port, ""}};
    client::ClusterClient cluster(sites.world(), options);
    client::Admin admin(cluster);
    const auto created = co_await admin.create_topic({topic, 1, -1, {}}, sites.soon());
    client::Producer producer(cluster, {.linger = 0ms, .delivery_timeout = 20s});
    const auto record = kafka::text_record(std::nullopt, "x", sites.world().wall());
    if (created) EXPECT_TRUE(co_await producer.send(topic, PartitionId(0), record, sites.soon()));
    co_await producer.stop();
    co_await cluster.stop();
    co_return created ? Status{} : Status(fail(created.error()));
}

TEST(PairAdministration, EveryApiOfClientsIsServedOrBelongsToOneCluster) {
    ListeningPair pair;
    pair.super_users = {"User:root"};
    pair.bench.broker("source").crash();
    pair.bench.broker("source").start();
    pair.run([&pair](PairBench&) -> Task<void> {
        co_await pair.replicate();
        kafka::ApiVersionsRequest request;
        request.client_software_name = request.client_software_version = "1";
        const auto ordinary =
            must(co_await pair.bench.cluster("source").send_any(request, pair.soon()));
        const auto served = must(co_await pair.ask("source", request)).api_keys;
        Texts missing;
        for (const auto& api : ordinary.api_keys)
            if (api.api_key < kafka::kFirstPrivateApiKey && std::ranges::count(served, api) == 0)
                missing.emplace_back(kafka::name_of(kafka::ApiKey{api.api_key}));
        // A new API needs a handler in broker/pair, unless it is about a cluster's own nodes.
        EXPECT_THAT(
            missing,
            ElementsAre("DescribeQuorum", "AddRaftVoter", "RemoveRaftVoter", "UpdateRaftVoter")
        );
    });
}

TEST(PairAdministration, EveryTopicSettingIsReplicatedExceptTheThrottles) {
    Texts others;
    for (const broker::Setting* one : broker::topic_settings())
        if (!config::TopicPolicy{}.replicates(one->topic) &&
            !config::is_pair_topic_setting(one->topic))
            others.emplace_back(one->topic);
    // Every replica link replicates the mark of a restore, whatever its policy.
    EXPECT_THAT(
        others,
        ElementsAre(
            "follower.replication.throttled.replicas",
            "leader.replication.throttled.replicas",
            "sealane.relay.only",  // the links set it at each primary
            "sealane.unfinished.restore"
        )
    );
    for (const std::string_view name : config::kPairBrokerSettings) {
        const broker::NamedSetting* named = broker::find_broker_setting(name);
        EXPECT_TRUE(named != nullptr && named->setting->broker[0].name == name) << name;
    }
}

TEST(PairAdministration, BothSitesGiveThePrimarysAnswers) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await pair.switch_over("link");
        co_await pair.bench.create("target", "private", 1);
        co_await configure(pair.bench.cluster("source"), kAllBrokers, {{"log.roll.ms", "77777"}});
        co_await configure(pair.bench.cluster("target"), kAllBrokers, {{"log.retention.ms", "-1"}});
        co_await pair.bench.create("target", "orders.new", 3);
        co_await configure(*pair.clients, {.name = "orders.new"}, {{"flush.ms", "5"}});
        co_await pair.bench.sleep(300ms);
        kafka::DescribeConfigsRequest settings;
        settings.include_synonyms = true;
        settings.resources = {{2, "orders", {}}, {2, "orders.new", {}}, {4, "", {}}};
        const auto described = co_await ask_both(pair, settings);
        EXPECT_EQ(described.results.at(2).configs.at(0).name, "log.retention.ms");
        kafka::DescribeTopicPartitionsRequest pages;
        pages.response_partition_limit = 2;
        const auto next = (co_await ask_both(pair, pages)).next_cursor.value();
        pages.cursor = {next.topic_name, next.partition_index};
        const auto page = co_await ask_both(pair, pages);
        EXPECT_FALSE(page.next_cursor);
        EXPECT_EQ(page.topics.at(0).partitions.at(1).leader_id, kAtTarget);
        const auto listed = co_await ask_both(pair, kafka::ListConfigResourcesRequest{});
        Texts names;
        for (const auto& one : listed.config_resources) names.push_back(one.resource_name);
        EXPECT_THAT(names, ElementsAre("orders", "orders.new", "10001", "1"));
        const auto acls = co_await ask_both(pair, kafka::DescribeAclsRequest{});
        EXPECT_EQ(acls.error_code, ErrorCode::kSecurityDisabled);
    });
}

TEST(PairAdministration, GroupSettingsBelongToThePairsGroup) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        const std::string key = "consumer.heartbeat.interval.ms";
        const client::ConfigResource group{client::ConfigResource::Type::kGroup, "billing"};
        co_await configure(*pair.clients, group, {{key, "9000"}});
        kafka::DescribeConfigsRequest describe;
        describe.resources = {{32, group.name, Texts{key}}};
        const auto shown = must(co_await pair.ask("source", describe)).results.at(0);
        EXPECT_EQ(shown.resource_name, group.name);
        EXPECT_EQ(shown.configs.at(0).value, "9000");
        const auto namesake =
            must(co_await pair.bench.cluster("source").send_any(describe, pair.soon()));
        EXPECT_EQ(namesake.results.at(0).configs.at(0).value, "5000");
        const auto listed =
            must(co_await pair.ask("source", kafka::ListConfigResourcesRequest{{32}}));
        EXPECT_EQ(listed.config_resources.at(0).resource_name, group.name);
        kafka::ConsumerGroupHeartbeatRequest join;
        join.group_id = group.name;
        join.member_id = "member";
        join.rebalance_timeout_ms = 30'000;
        join.subscribed_topic_names = Texts{"orders"};
        join.topic_partitions.emplace();
        EXPECT_EQ(must(co_await pair.ask("source", join)).heartbeat_interval_ms, 9000);
    });
}

TEST(PairAdministration, MutationQuotaOfThePairAppliesAndRefills) {
    ListeningPair pair;
    pair.super_users = {"User:root"};
    pair.bench.broker("source").crash();
    pair.bench.broker("source").start();
    pair.run([&pair](PairBench&) -> Task<void> {
        co_await pair.replicate();
        kafka::AlterClientQuotasRequest quota;
        quota.entries = {{{{"user", std::nullopt}}, {{"controller_mutation_rate", 0.1, false}}}};
        EXPECT_EQ(
            must(co_await pair.ask("source", quota)).entries.at(0).error_code, ErrorCode::kNone
        );
        kafka::CreateTopicsRequest create;
        create.topics = {{"orders.a", 2, 1, {}, {}}, {"orders.b", 1, 1, {}, {}}};
        const auto first = must(co_await pair.ask("source", create));
        EXPECT_EQ(first.topics.at(1).error_code, ErrorCode::kThrottlingQuotaExceeded);
        co_await pair.bench.sleep(std::chrono::milliseconds(first.throttle_time_ms));
        EXPECT_EQ(
            must(co_await pair.ask("source", create)).topics.at(1).error_code, ErrorCode::kNone
        );
    });
}

TEST(PairAdministration, TransactionsAreListedOnceUnderTheirOwnNames) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        kafka::InitProducerIdRequest init;
        init.transactional_id = "sink-0";
        init.transaction_timeout_ms = 60'000;
        const ProducerId producer = must(co_await pair.ask("source", init)).producer_id;
        co_await pair.switch_over("link");
        const kafka::ListTransactionsRequest list;
        EXPECT_TRUE(must(co_await pair.ask("source", list)) == kafka::ListTransactionsResponse{});
        const auto listed = must(co_await pair.ask("target", list)).transaction_states;
        EXPECT_EQ(listed.at(0).transactional_id, "sink-0");
        const kafka::DescribeTransactionsRequest describe{{"sink-0"}};
        const auto found = must(co_await pair.ask("target", describe)).transaction_states;
        EXPECT_EQ(found.at(0).producer_id, producer);
        const auto moved = must(co_await pair.ask("source", describe)).transaction_states;
        EXPECT_EQ(moved.at(0).error_code, ErrorCode::kNotCoordinator);
    });
}

TEST(PairAdministration, AdministratorsReachNothingOutsideThePair) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await pair.switch_over("link");
        co_await pair.bench.create("target", "private", 1);
        kafka::AlterPartitionReassignmentsRequest move;
        for (const char* topic : {"orders", "private"})
            move.topics.push_back({topic, {{PartitionId(0), std::vector{kAtTarget}}}});
        const auto moved = must(co_await pair.ask("target", move)).responses;
        EXPECT_EQ(moved.at(0).partitions.at(0).error_code, ErrorCode::kNone);
        EXPECT_EQ(moved.at(1).partitions.at(0).error_code, ErrorCode::kTopicAuthorizationFailed);
        kafka::ElectLeadersRequest elect;
        elect.topic_partitions->push_back({"private", {PartitionId(0)}});
        const auto elected = must(co_await pair.ask("target", elect)).replica_election_results;
        EXPECT_EQ(
            elected.at(0).partition_result.at(0).error_code, ErrorCode::kTopicAuthorizationFailed
        );
        kafka::DescribeLogDirsRequest sizes;
        sizes.topics.reset();
        EXPECT_EQ(must(co_await pair.ask("target", sizes)).results.at(0).topics.size(), 1U);
        EXPECT_TRUE(must(co_await pair.ask("source", sizes)).results.at(0).topics.empty());
        client::Admin admin(*pair.clients);
        const auto shown =
            must(co_await admin.describe_configs({kAllBrokers.type, "10001"}, pair.soon()));
        EXPECT_TRUE(shown.contains("transaction.max.timeout.ms"));
        EXPECT_FALSE(shown.contains("super.users"));
        kafka::IncrementalAlterConfigsRequest change;
        change.resources.push_back({4, "", {{"log.retention.ms", 0, "1"}}});
        const auto refused = (co_await ask_both(pair, change)).responses;
        EXPECT_THAT(refused.at(0).error_message.value_or(""), HasSubstr("--pair=shop"));
        kafka::AlterUserScramCredentialsRequest users;
        users.deletions.push_back({"billing", 2});
        const auto kept = (co_await ask_both(pair, users)).results;
        EXPECT_EQ(kept.at(0).error_code, ErrorCode::kClusterAuthorizationFailed);
    });
}

TEST(PairAdministration, TheOldControllerRespondsWithNotController) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await pair.switch_over("link");
        co_await pair.bench.sleep(1s);
        constexpr ErrorCode kMoved = ErrorCode::kNotController;
        kafka::CreateTopicsRequest create;
        create.topics = {{"orders.new", 1, 1, {}, {}}};
        EXPECT_EQ(must(co_await pair.ask("source", create)).topics.at(0).error_code, kMoved);
        kafka::CreatePartitionsRequest grow;
        grow.topics = {{"orders", 2, std::nullopt}};
        EXPECT_EQ(must(co_await pair.ask("source", grow)).results.at(0).error_code, kMoved);
        kafka::DeleteTopicsRequest remove;
        remove.topics.push_back({"orders", {}});
        EXPECT_EQ(must(co_await pair.ask("source", remove)).responses.at(0).error_code, kMoved);
        kafka::ElectLeadersRequest elect;
        elect.topic_partitions.reset();
        const auto elected = must(co_await pair.ask("source", elect));
        EXPECT_EQ(elected.error_code, kMoved);
        EXPECT_EQ(elected.replica_election_results.at(0).partition_result.at(0).error_code, kMoved);
        const kafka::AlterPartitionReassignmentsRequest move;
        EXPECT_EQ(must(co_await pair.ask("source", move)).error_code, kMoved);
        const kafka::ListPartitionReassignmentsRequest list;
        EXPECT_EQ(must(co_await pair.ask("source", list)).error_code, kMoved);
        EXPECT_EQ(must(co_await pair.metadata("source")).controller_id, kAtTarget);
        const auto created = must(co_await pair.ask("target", create));
        EXPECT_EQ(created.topics.at(0).error_code, ErrorCode::kNone);
    });
}

// Sends every kind of request that places replicas to `primary`, with the standby's broker.
Task<void> expect_placement_explained(ListeningPair& pair, std::string primary, BrokerId standby) {
    const auto reason = HasSubstr(concat("Broker ", standby.value, " belongs to the standby"));
    kafka::CreateTopicsRequest create;
    create.topics = {
        {"orders.placed", -1, -1, {{PartitionId(0), {kAtSource, kAtTarget}}}, {}},
        {"orders.everywhere", 1, 2, {}, {}}
    };
    const auto created = must(co_await pair.ask(primary, create)).topics;
    EXPECT_THAT(created.at(0).error_message.value_or(""), reason);
    EXPECT_THAT(created.at(1).error_message.value_or(""), HasSubstr("standby keeps its own copy"));
    kafka::CreatePartitionsRequest grow;
    grow.topics = {{"orders", 2}};
    grow.topics[0].assignments->push_back({{standby}});
    const auto grown = must(co_await pair.ask(primary, grow)).results;
    EXPECT_THAT(grown.at(0).error_message.value_or(""), reason);
    kafka::AlterPartitionReassignmentsRequest move;
    move.topics.push_back({"orders", {{PartitionId(0), std::vector{standby}}}});
    const auto moved = must(co_await pair.ask(primary, move)).responses.at(0).partitions.at(0);
    EXPECT_EQ(moved.error_code, ErrorCode::kInvalidReplicaAssignment);
    EXPECT_THAT(moved.error_message.value_or(""), reason);
}

TEST(PairAdministration, ANodeIdFromTheMetadataWorksOrTheErrorSaysWhyNot) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await expect_placement_explained(pair, "source", kAtTarget);
        co_await pair.switch_over("link");
        co_await pair.bench.sleep(1s);
        co_await expect_placement_explained(pair, "target", kAtSource);
        kafka::CreateTopicsRequest create;
        create.topics = {{"orders.placed", -1, -1, {{PartitionId(0), {kAtTarget}}}, {}}};
        const auto created = must(co_await pair.ask("target", create));
        EXPECT_EQ(created.topics.at(0).error_code, ErrorCode::kNone);

        const std::string key = "leader.replication.throttled.replicas";
        co_await configure(*pair.clients, {.name = "orders"}, {{key, "0:10001"}});
        co_await pair.bench.sleep(1s);
        EXPECT_EQ((co_await explicit_settings(pair.bench.cluster("target"), "orders"))[key], "0:1");
        kafka::DescribeConfigsRequest describe;
        describe.include_synonyms = true;
        describe.resources = {{2, "orders", Texts{key}}};
        EXPECT_EQ((co_await ask_both(pair, describe)).results.at(0).configs.at(0).value, "0:10001");

        const auto kept = co_await ask_both(pair, kafka::UnregisterBrokerRequest{kAtSource});
        EXPECT_THAT(kept.error_message.value_or(""), HasSubstr("Use an ordinary listener"));
    });
}

TEST(PairAdministration, ALogDirectoryThatIsShownTakesOnlyThePairsReplicas) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await pair.bench.create("source", "private", 1);
        const auto shown = must(co_await pair.ask("source", kafka::DescribeLogDirsRequest{}));
        kafka::AlterReplicaLogDirsRequest move;
        const std::string directory = shown.results.at(0).log_dir;
        move.dirs = {{directory, {{"orders", {PartitionId(0)}}, {"private", {PartitionId(0)}}}}};
        move.lost_dir = directory;
        const auto moved = must(co_await pair.ask("source", move));
        EXPECT_EQ(moved.error_code, ErrorCode::kNone);
        EXPECT_EQ(moved.results.at(0).partitions.at(0).error_code, ErrorCode::kNone);
        EXPECT_EQ(
            moved.results.at(1).partitions.at(0).error_code, ErrorCode::kTopicAuthorizationFailed
        );
        const auto at_standby = must(co_await pair.ask("target", move)).results;
        EXPECT_EQ(at_standby.at(1).partitions.at(0).error_code, ErrorCode::kReplicaNotAvailable);
    });
}

TEST(PairAdministration, TheStandbyHasTheSameExplicitSettingsWhenAChangeIsAcknowledged) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        Settings wanted{
            {"min.insync.replicas", "3"},
            {"message.timestamp.difference.max.ms", "9000000"},
            {"retention.ms", "604800000"}
        };
        co_await configure(sites.cluster("korea"), {.name = "orders"}, wanted);
        EXPECT_EQ(co_await explicit_settings(sites.cluster("tokyo"), "orders"), wanted);
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.create_topic(
            {"orders2", 1, -1, {wanted.begin(), wanted.end()}}, sites.soon()
        ));
        EXPECT_EQ(co_await explicit_settings(sites.cluster("tokyo"), "orders2"), wanted);
        co_await switch_along(sites, "korea->tokyo");
        EXPECT_EQ(co_await explicit_settings(sites.cluster("tokyo"), "orders"), wanted);
        for (auto& [key, value] : wanted) value.clear();
        co_await configure(sites.cluster("tokyo"), {.name = "orders"}, wanted);
        EXPECT_EQ(co_await explicit_settings(sites.cluster("korea"), "orders"), Settings{});
    });
}

TEST(PairAdministration, DifferentDefaultsAreAFindingAndEqualOnesStayDefaults) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const Settings longer{{"log.retention.ms", "7776000000"}};
        co_await configure(sites.cluster("korea"), kAllBrokers, longer);
        EXPECT_THAT(
            (co_await sites.status()).warnings,
            ElementsAre(HasSubstr("log.retention.ms is 7776000000 at korea but 604800000 at tokyo"))
        );
        EXPECT_EQ((co_await explicit_settings(sites.cluster("tokyo"), "orders")).size(), 1U);
        co_await configure(sites.cluster("tokyo"), kAllBrokers, longer);
        co_await sites.sleep(15s);
        EXPECT_FALSE((co_await sites.status()).has(FindingKind::kSettingsDiffer));
        EXPECT_EQ(co_await explicit_settings(sites.cluster("tokyo"), "orders"), Settings{});
    });
}

TEST(PairAdministration, ThePairsOptionsAreThoseOfBothClusters) {
    const auto parse = [](const std::string& own) {
        return parse_topology(
            R"(version: 1
name: t
domains: [{name: d}]
pairs: [{name: p, clusters: [a, b], topics: ['*'], clients: {tls: none}, options: {num.partitions: 6}}]
clusters:
  - {name: a, domain: d, brokers: [{id: 1, listeners: [{name: tls, address: 'a:9092'}]}]}
  - {name: b, domain: d, brokers: [{id: 1, listeners: [{name: tls, address: 'b:9092'}]}],
     options: {num.partitions: )" +
                own + "}}\n",
            "t.yaml"
        );
    };
    const Topology topology = must(parse("6"));
    for (const Cluster& cluster : topology.clusters) EXPECT_EQ(cluster.options.size(), 1U);
    EXPECT_THAT(parse("3").error().detail(), HasSubstr("num.partitions is already 3 in cluster b"));
}

TEST(PairAdministration, APatternCanAskForNamesWithTwoUnderscores) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const TopicPartition heartbeat{"__debezium-heartbeat.x", PartitionId(0)};
        Pair& pair = sites.topology.pairs.front();
        pair.topics.include = pair.synchronous.include = {{"*", {}}};
        for (Link& link : sites.topology.links) link.synchronous = pair.synchronous;
        co_await redeploy(sites);
        EXPECT_FALSE(co_await create_and_write(sites, 9095, heartbeat.topic));
        pair.topics.include.push_back({"__*", {}});
        co_await redeploy(sites);
        EXPECT_FALSE(co_await create_and_write(sites, 9095, "__sealane_mine"));
        client::Admin standby(sites.cluster("tokyo"));
        EXPECT_FALSE(co_await standby.create_topic({"__other", 1, -1, {}}, sites.soon()));
        must(co_await create_and_write(sites, 9095, heartbeat.topic));
        co_await sites.apply("korea", &ThreeSites::Process::crash);
        co_await sites.sleep(40s);
        EXPECT_EQ(
            must(co_await log_range(sites.cluster("tokyo"), heartbeat, false, sites.soon())).to,
            Offset(1)
        );
        co_await sites.apply("korea", &ThreeSites::Process::start);
        EXPECT_TRUE(co_await sites.becomes([&heartbeat](const PairStatus& now) {
            return now.primary == "tokyo" && now.is_ready() && now.link->binds(heartbeat.topic);
        }));
    });
}

// Leaves the topics orders.west* to a new pair, whose first primary is tokyo.
void add_opposite_pair(Topology& topology) {
    Pair west = topology.pairs.front();
    west.name.value = "west";
    west.ports = {9097, 9097};
    west.topics.include = topology.pairs.front().topics.exclude = {{"orders.west*", {}}};
    std::ranges::reverse(west.clusters);
    std::ranges::reverse(west.links);
    for (Text& name : west.links) {
        Link link = *topology.find_link(name.value);
        link.name.value = name.value = "west-to-" + link.to.value;
        link.pair = "west";
        topology.links.push_back(std::move(link));
    }
    topology.pairs.push_back(std::move(west));
}

TEST(PairAdministration, TwoPairsInOppositeDirectionsWorkAfterEverySwitchover) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await switch_along(sites, "korea->tokyo");
        EXPECT_TRUE(co_await sites.becomes_protected("tokyo"));
        co_await switch_along(sites, "tokyo->korea");
        add_opposite_pair(sites.topology);
        co_await redeploy(sites);
        int round = 0;
        for (const std::string link :
             {"", "west-to-korea", "korea->tokyo", "west-to-tokyo", "tokyo->korea"}) {
            if (!link.empty()) co_await switch_along(sites, link);
            const std::string number = std::to_string(++round);
            must(co_await create_and_write(sites, 9095, "orders" + number));
            must(co_await create_and_write(sites, 9097, "orders.west" + number));
            co_await sites.sleep(5s);
            for (const Pair& pair : sites.topology.pairs) {
                const PairStatus status = co_await pair_status(*sites.pool, pair, sites.soon());
                EXPECT_TRUE(status.is_ready()) << link << "\n" << pair_status_text({status});
            }
        }
    });
}

}  // namespace
}  // namespace sealane::topology::testing::administration
