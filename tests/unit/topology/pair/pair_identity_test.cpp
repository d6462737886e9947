// One client identity at both clusters of a pair, and the ports that clients try after losing one.
#include "common/client/access_rights.hpp"
#include "common/client/client_quotas.hpp"
#include "common/client/scram_users.hpp"
#include "common/identity/identity_files.hpp"
#include "common/identity/issue.hpp"
#include "common/kafka/messages/mirror_lease.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/kafka/messages/producers.hpp"
#include "common/kafka/messages/sasl.hpp"
#include "tests/unit/topology/pair/pair_bench.hpp"
#include "topology/links/pair_identities.hpp"
#include "topology/links/pair_status.hpp"

#include <gmock/gmock.h>

#include <cstdlib>
#include <filesystem>

namespace sealane::topology::testing {
namespace {

using identity::AclOperation;
using identity::ResourceType;
using ::testing::Contains;
using ::testing::HasSubstr;

constexpr std::uint16_t kSaslPort = 9094;
constexpr ErrorCode kLoginRefused = ErrorCode::kSaslAuthenticationFailed;

runtime::Endpoint pair_address(const std::string& host) {
    return {host, static_cast<std::uint16_t>(host == "source" ? 9095 : 9096), ""};
}
runtime::Endpoint second_address(const std::string& host) {
    return {host, pair_address(host == "source" ? "target" : "source").port, ""};
}

identity::AclEntry allow(
    const std::string& user,
    ResourceType type,
    std::string name,
    AclOperation operation = AclOperation::kAll
) {
    return {
        type,
        std::move(name),
        identity::PatternType::kLiteral,
        "User:" + user,
        "*",
        operation,
        identity::AclPermission::kAllow
    };
}

template <class T>
ErrorCode code_of(const Result<T>& result) {
    return result ? ErrorCode::kNone : result.error().code();
}

// The pair "shop" with SCRAM and its own ACLs. Each cluster also has an ordinary SCRAM listener.
class GuardedPair : public PairBench {
 public:
    enum class Clusters : std::uint8_t { kOpen, kWithAuthorizer };

    explicit GuardedPair(Clusters clusters = Clusters::kOpen) {
        EXPECT_NE(::mkdtemp(folder_.data()), nullptr);
        bench.configure_brokers([this, clusters](const std::string& host, auto& config) {
            add_listeners(host, config);
            config.auto_create_topics = true;
            if (clusters == Clusters::kOpen) return;
            config.authorizer.allow_without_acl = false;
            config.mirror_principals = {"User:CN=mirror"};
            config.super_users.insert(config.super_users.end(), {"User:CN=operator", "User:root"});
        });
        for (mirror::HalfConfig& half : bench.mirror_config().halves) half.pair = "shop";
        if (clusters == Clusters::kWithAuthorizer) bench.secure_with("mirror", "User:CN=mirror");
        for (auto* process : {&bench.broker("source"), &bench.broker("target"), &bench.mirror()}) {
            process->crash();
            process->start();
        }
        bench.simulator().run_for(1s);
        Pair& pair = topology.pairs.emplace_back();
        pair.name.value = "shop";
        pair.clusters = {link("link").from, link("link").to};
        pair.links = {link("link").name, link("back").name};
        pair.topics = link("link").topics;
        pair.acls = true;
        for (Link& one : topology.links) one.pair = "shop";
        pair.sasl.emplace().mechanisms = {identity::SaslMechanism::kScramSha512};
    }

    ~GuardedPair() { std::filesystem::remove_all(folder_); }
    GuardedPair(const GuardedPair&) = delete;
    GuardedPair& operator=(const GuardedPair&) = delete;

    void play(const std::function<Task<void>(GuardedPair&)>& script) {
        run([this, &script](PairBench&) -> Task<void> {
            co_await bench.create("source", "orders", 1);
            co_await replicate();
            co_await script(*this);
            for (const auto& client : clients_) co_await client->stop();
            clients_.clear();
        });
    }

    client::ClusterClient& connect(client::ClientOptions options) {
        return *clients_.emplace_back(
            std::make_unique<client::ClusterClient>(world(), std::move(options))
        );
    }
    // What the operator of one cluster uses for the pair's users, ACLs and quotas.
    client::ClusterClient& admin(const std::string& host) {
        return connect(for_pair_identities(bench.cluster(host).options(), topology.pairs.front()));
    }
    client::ClusterClient& log_in(
        const runtime::Endpoint& at, std::string user, std::string password
    ) {
        client::ClientOptions options;
        options.bootstrap = {at};
        options.tls.emplace().certificate_file = "application";
        options.sasl = {
            identity::SaslMechanism::kScramSha512, std::move(user), "", std::move(password)
        };
        return connect(std::move(options));
    }
    // Logs in at exactly this address, and asks for the topic "orders".
    Task<Result<kafka::MetadataResponse>> metadata(
        runtime::Endpoint at, std::string user, std::string password
    ) {
        client::ClusterClient& once = log_in(at, std::move(user), std::move(password));
        kafka::MetadataRequest request;
        request.topics.emplace().emplace_back().name = "orders";
        auto response = co_await once.send_any(std::move(request), world().now() + 2s);
        co_await once.stop();
        co_return response;
    }
    // The outcome of the login, or else the error of the topic.
    Task<ErrorCode> access(std::string host, std::string user, std::string password) {
        const auto response =
            co_await metadata(pair_address(host), std::move(user), std::move(password));
        co_return response ? response->topics.at(0).error_code : response.error().code();
    }
    Task<void> add_user(std::string host, std::string user, std::string password) {
        client::ClusterClient& at = admin(host);
        must(co_await client::set_scram_password(at, user, std::move(password), soon()));
        const std::vector acls{allow(user, ResourceType::kTopic, "*")};
        must(co_await client::add_acls(at, acls, soon()));
    }
    Task<void> remove_user(std::string host, std::string user) {
        const client::ScramUser both{
            std::move(user), {identity::ScramMechanism::kSha256, identity::ScramMechanism::kSha512}
        };
        must(co_await client::remove_scram_user(admin(host), both, soon()));
    }
    Task<Texts> problems() {
        co_return (co_await pair_status(*pool, topology.pairs.front(), soon())).problems;
    }
    [[nodiscard]] std::string certificate_of(const std::string& host) const {
        return folder_ + "/" + host + ".crt";
    }

 private:
    void add_listeners(const std::string& host, broker::BrokerConfig& config) const {
        broker::PairConfig pair;
        pair.name = "shop";
        pair.cluster_id = "the-pair";
        pair.node_id_offset = host == "source" ? 0 : 10'000;
        pair.links = {"link", "back"};
        pair.topics.include = {"orders*"};
        pair.groups.include = {"*"};
        pair.acls = true;
        pair.second_addresses = {second_address(host)};
        runtime::TlsIdentity tls;
        tls.certificate_file = certificate_of(host);
        broker::SaslConfig sasl;
        sasl.mechanisms = {identity::SaslMechanism::kScramSha512};
        const runtime::Endpoint ordinary{host, kSaslPort, ""};
        config.listeners.push_back({"sasl", ordinary, ordinary, tls, sasl});
        config.listeners.push_back({"pair", pair_address(host), pair_address(host), tls, sasl, pair}
        );
    }

    std::string folder_ = ::testing::TempDir() + "sealane_pair_XXXXXX";  // of the certificates
    std::vector<std::unique_ptr<client::ClusterClient>> clients_;
};

// How long it takes to write 30 records of 10 kB.
Task<Duration> time_to_produce(GuardedPair& pair, client::ClusterClient& cluster) {
    const Instant began = pair.world().now();
    client::Producer producer(cluster, {.linger = 0ms, .delivery_timeout = 120s});
    const std::string text(10'000, '.');
    for (int i = 0; i < 30; ++i) {
        const auto record = kafka::text_record(std::nullopt, text, pair.world().wall());
        EXPECT_TRUE(co_await producer.send("orders", PartitionId(0), record, began + 120s));
    }
    co_await producer.stop();
    co_return pair.world().now() - began;
}

TEST(PairIdentity, AUserWorksAtBothClustersAsSoonAsItIsCreated) {
    GuardedPair().play([](GuardedPair& pair) -> Task<void> {
        must(co_await client::set_scram_password(pair.admin("source"), "app", "one", pair.soon()));
        for (const char* host : {"target", "source"})
            EXPECT_EQ(
                co_await pair.access(host, "app", "one"), ErrorCode::kTopicAuthorizationFailed
            );
        const std::vector acls{
            allow("app", ResourceType::kTopic, "orders"),
            allow("app", ResourceType::kTransactionalId, "mine")
        };
        must(co_await client::add_acls(pair.admin("source"), acls, pair.soon()));
        for (const char* host : {"target", "source"})
            EXPECT_EQ(co_await pair.access(host, "app", "one"), ErrorCode::kNone) << host;
        co_await pair.switch_over("link");
        kafka::InitProducerIdRequest init;
        init.transaction_timeout_ms = 10'000;
        for (const std::string id : {"mine", "theirs"}) {
            init.transactional_id = id;
            const auto response = must(co_await pair.log_in(pair_address("target"), "app", "one")
                                           .send_any(init, pair.soon()));
            EXPECT_EQ(
                response.error_code == ErrorCode::kTransactionalIdAuthorizationFailed,
                id == "theirs"
            );
        }
    });
}

TEST(PairIdentity, ChangesAndDeletionsFollowThePrimaryInBothDirections) {
    GuardedPair().play([](GuardedPair& pair) -> Task<void> {
        for (const char* user : {"app", "gone", "revoked"})
            co_await pair.add_user("source", user, "one");
        co_await pair.switch_over("link");
        co_await pair.add_user("target", "app", "two");
        co_await pair.remove_user("target", "gone");
        const std::vector acls{allow("revoked", ResourceType::kTopic, "*")};
        must(co_await client::remove_acls(pair.admin("target"), acls, pair.soon()));
        co_await pair.switch_over("back");
        co_await pair.set_running(pair.bench.broker("source"), false);
        co_await pair.restart("source");
        EXPECT_EQ(co_await pair.access("source", "app", "two"), ErrorCode::kNone);
        EXPECT_EQ(co_await pair.access("source", "app", "one"), kLoginRefused);
        EXPECT_EQ(co_await pair.access("source", "gone", "one"), kLoginRefused);
        EXPECT_EQ(
            co_await pair.access("source", "revoked", "one"), ErrorCode::kTopicAuthorizationFailed
        );
    });
}

TEST(PairIdentity, TheNewPrimarysEntriesWinAfterAFailover) {
    GuardedPair().play([](GuardedPair& pair) -> Task<void> {
        co_await pair.add_user("source", "app", "one");
        co_await pair.add_user("source", "gone", "one");
        co_await pair.stop_mirror();
        co_await pair.add_user("source", "unreplicated", "one");
        EXPECT_FALSE(must(co_await standby_has_identities(
            pair.bench.cluster("source"), pair.topology.pairs.front(), pair.soon()
        )));
        co_await pair.lose_primary();
        EXPECT_EQ(co_await pair.access("target", "app", "one"), ErrorCode::kNone);
        co_await pair.remove_user("target", "gone");
        co_await pair.restart("source");
        co_await pair.rejoin();
        EXPECT_EQ(co_await pair.problems(), Texts{});
        co_await pair.switch_over("back");
        EXPECT_EQ(co_await pair.access("source", "app", "one"), ErrorCode::kNone);
        for (const char* user : {"gone", "unreplicated"})
            EXPECT_EQ(co_await pair.access("source", user, "one"), kLoginRefused) << user;
    });
}

TEST(PairIdentity, AStandbyThatIsBehindGivesNoResponseThatAClientTakesAsFinal) {
    GuardedPair().play([](GuardedPair& pair) -> Task<void> {
        must(co_await client::set_scram_password(pair.admin("source"), "old", "one", pair.soon()));
        co_await pair.stop_mirror();
        co_await pair.add_user("source", "new", "one");
        const std::vector acls{allow("old", ResourceType::kTransactionalId, "mine")};
        must(co_await client::add_acls(pair.admin("source"), acls, pair.soon()));
        const ErrorCode login = co_await pair.access("target", "new", "one");
        EXPECT_TRUE(login != ErrorCode::kNone && login != kLoginRefused) << name_of(login);
        kafka::InitProducerIdRequest init;
        init.transactional_id = "mine";
        client::ClusterClient& old = pair.log_in(pair_address("target"), "old", "one");
        EXPECT_FALSE(co_await old.send_any(init, pair.world().now() + 2s));
        EXPECT_EQ(co_await pair.access("source", "new", "wrong"), kLoginRefused);
        co_await pair.set_running(pair.bench.mirror(), true);
        EXPECT_EQ(co_await pair.access("target", "new", "one"), ErrorCode::kNone);
    });
}

TEST(PairIdentity, OnlyThePrimaryDeniesAMissingTopicForWantOfCreate) {
    GuardedPair().play([](GuardedPair& pair) -> Task<void> {
        must(co_await client::set_scram_password(pair.admin("source"), "app", "one", pair.soon()));
        const std::vector acls{allow("app", ResourceType::kTopic, "*", AclOperation::kWrite)};
        must(co_await client::add_acls(pair.admin("source"), acls, pair.soon()));
        kafka::MetadataRequest request;
        request.topics.emplace().emplace_back().name = "orders.new";
        request.allow_auto_topic_creation = true;
        const auto code_at = [&pair, &request](std::string host) -> Task<ErrorCode> {
            client::ClusterClient& app = pair.log_in(pair_address(host), "app", "one");
            const auto response = co_await app.send_any(request, pair.soon());
            co_return response ? response->topics.at(0).error_code : response.error().code();
        };
        EXPECT_EQ(co_await code_at("source"), ErrorCode::kTopicAuthorizationFailed);
        EXPECT_EQ(co_await code_at("target"), ErrorCode::kUnknownTopicOrPartition);
    });
}

TEST(PairIdentity, TheUsersOfThePairAndOfEachClusterAreSeparate) {
    GuardedPair().play([](GuardedPair& pair) -> Task<void> {
        client::ClusterClient& target = pair.bench.cluster("target");
        must(co_await client::set_scram_password(target, "app", "local", pair.soon()));
        must(co_await client::set_scram_password(
            pair.bench.cluster("source"), "private", "local", pair.soon()
        ));
        co_await pair.add_user("source", "app", "one");
        co_await pair.switch_over("link");
        const runtime::Endpoint ordinary{"target", kSaslPort, ""};
        EXPECT_TRUE(co_await pair.metadata(ordinary, "app", "local"));
        EXPECT_EQ(code_of(co_await pair.metadata(ordinary, "app", "one")), kLoginRefused);
        EXPECT_EQ(co_await pair.access("target", "app", "local"), kLoginRefused);
        EXPECT_EQ(co_await pair.access("target", "private", "local"), kLoginRefused);
        EXPECT_EQ(must(co_await client::list_scram_users(target, pair.soon())).size(), 1U);
        co_await pair.bench.create("target", "payroll", 1);
        client::Admin application(pair.log_in(pair_address("target"), "app", "one"));
        EXPECT_EQ(
            code_of(co_await application.describe_topic("payroll", pair.soon())),
            ErrorCode::kTopicAuthorizationFailed
        ) << "the pair's ACL for every topic ends at the pair's topics";
    });
}

TEST(PairIdentity, ThePairsAdministratorWorksOnThePairListenerWithAnyClientId) {
    GuardedPair(GuardedPair::Clusters::kWithAuthorizer).play([](GuardedPair& pair) -> Task<void> {
        co_await pair.add_user("source", "manager", "secret");
        client::ClientOptions options =
            pair.log_in(pair_address("source"), "manager", "secret").options();
        options.client_id = "__pair.another";
        client::ClusterClient& tool = pair.connect(options);
        const std::vector acls{allow("billing", ResourceType::kTopic, "orders")};
        EXPECT_EQ(
            code_of(co_await client::add_acls(tool, acls, pair.soon())),
            ErrorCode::kClusterAuthorizationFailed
        );
        const std::vector grant{allow("manager", ResourceType::kCluster, "kafka-cluster")};
        must(co_await client::add_acls(pair.admin("source"), grant, pair.soon()));
        must(co_await client::add_acls(tool, acls, pair.soon()));
        must(co_await client::set_scram_password(tool, "billing", "word", pair.soon()));
        EXPECT_EQ(co_await pair.access("target", "billing", "word"), ErrorCode::kNone);
        client::ClusterClient& standby = pair.log_in(pair_address("target"), "manager", "secret");
        const kafka::DescribeUserScramCredentialsRequest users;
        EXPECT_EQ(must(co_await standby.send_any(users, pair.soon())).results.size(), 2U);
        // The credentials of the cluster's own users stay out of reach.
        must(co_await client::set_scram_password(
            pair.bench.cluster("source"), "local", "word", pair.soon()
        ));
        kafka::AlterUserScramCredentialsRequest copy;
        copy.upsertions.push_back({"local", 2, kafka::kCopyClusterCredential, {}, {}});
        client::ClusterClient& primary = pair.log_in(pair_address("source"), "manager", "secret");
        EXPECT_EQ(
            must(co_await primary.send_any(copy, pair.soon())).results.at(0).error_code,
            ErrorCode::kUnacceptableCredential
        );
    });
}

TEST(PairIdentity, OnlyThePrimaryChangesThePairsEntries) {
    GuardedPair().play([](GuardedPair& pair) -> Task<void> {
        const Status set =
            co_await client::set_scram_password(pair.admin("target"), "app", "one", pair.soon());
        EXPECT_THAT(set.error().detail(), HasSubstr("not serving as the primary of pair shop"));
        client::ClientOptions misspelled = pair.bench.cluster("source").options();
        misspelled.client_id = "__pair.shpo";
        const Status lost = co_await client::set_scram_password(
            pair.connect(misspelled), "app", "one", pair.soon()
        );
        EXPECT_THAT(lost.error().detail(), HasSubstr("has no listener for the pair"));
        EXPECT_TRUE(
            must(co_await client::list_scram_users(pair.bench.cluster("source"), pair.soon()))
                .empty()
        );

        co_await pair.add_user("source", "app", "one");
        co_await pair.stop_mirror();
        const auto standbys = must(co_await pair.bench.cluster("target").send_any(
            kafka::DescribePairRequest{"shop", true}, pair.soon()
        ));
        auto claim = must(kafka::decode<kafka::PairView>(*standbys.view, 0));
        claim.is_primary = true;
        claim.authority = 99;
        claim.identities_digest.clear();
        claim.identities.emplace();
        const kafka::UpdatePairRequest update{"shop", 7, must(kafka::encode(claim, 0))};
        const auto taken =
            must(co_await pair.bench.cluster("source").send_any(update, pair.soon()));
        EXPECT_EQ(taken.error_code, ErrorCode::kNone);
        co_await pair.bench.sleep(1s);
        EXPECT_EQ(
            must(co_await client::list_scram_users(pair.admin("source"), pair.soon())).size(), 1U
        ) << "a cluster without a fence keeps its entries, whatever the other one claims";
    });
}

TEST(PairIdentity, ThePairsQuotasFollowAndTheClustersStillHold) {
    GuardedPair().play([](GuardedPair& pair) -> Task<void> {
        const client::QuotaEntity app{{"user", "app"}};
        const auto limit = [&](client::ClusterClient& at, double bytes) {
            return client::change_quota(at, app, {{"producer_byte_rate", bytes}}, pair.soon());
        };
        co_await pair.add_user("source", "app", "one");
        client::ClusterClient& target = pair.bench.cluster("target");
        must(co_await client::set_scram_password(target, "app", "local", pair.soon()));
        must(co_await limit(pair.admin("source"), 10'000));
        co_await pair.switch_over("link");
        client::ClusterClient& of_pair = pair.log_in(pair_address("target"), "app", "one");
        EXPECT_GT(co_await time_to_produce(pair, of_pair), 10s);
        EXPECT_LT(
            co_await time_to_produce(pair, pair.log_in({"target", kSaslPort, ""}, "app", "local")),
            3s
        );
        must(co_await limit(pair.admin("target"), 1e9));
        EXPECT_LT(co_await time_to_produce(pair, of_pair), 5s);
        must(co_await limit(target, 10'000));
        EXPECT_GT(co_await time_to_produce(pair, of_pair), 10s);
    });
}

TEST(PairIdentity, ImportedUsersKeepTheirPasswordsAndAcls) {
    GuardedPair(GuardedPair::Clusters::kWithAuthorizer).play([](GuardedPair& pair) -> Task<void> {
        client::ClusterClient& source = pair.bench.cluster("source");
        for (const char* user : {"app", "other", "root"})
            must(co_await client::set_scram_password(source, user, "one", pair.soon()));
        const std::vector acls{
            allow("app", ResourceType::kTopic, "orders"),
            allow("app", ResourceType::kTopic, "orders.new"),
            allow("app", ResourceType::kTopic, "payroll"),
            allow("other", ResourceType::kTopic, "orders")
        };
        must(co_await client::add_acls(source, acls, pair.soon()));
        const auto import = [&](Texts users) {
            return import_identities(
                source,
                pair.admin("source"),
                pair.topology.pairs.front(),
                std::move(users),
                pair.soon()
            );
        };
        EXPECT_EQ(code_of(co_await import({"app", "typo"})), ErrorCode::kResourceNotFound);
        EXPECT_EQ(code_of(co_await import({"root"})), ErrorCode::kPolicyViolation);
        EXPECT_EQ(co_await pair.access("source", "app", "one"), kLoginRefused);
        EXPECT_EQ(must(co_await import({"app"})).acls, 2);
        EXPECT_EQ(co_await pair.access("target", "app", "one"), ErrorCode::kNone);
        EXPECT_EQ(co_await pair.access("source", "other", "one"), kLoginRefused);
        // From here on only the pair's ACLs know the user.
        must(co_await client::remove_acls(source, acls, pair.soon()));
        client::Admin application(pair.log_in(pair_address("source"), "app", "one"));
        must(co_await application.create_topic({"orders.new", 1, 1, {}}, pair.soon()));
        EXPECT_EQ(
            code_of(co_await application.create_topic({"orders.other", 1, 1, {}}, pair.soon())),
            ErrorCode::kTopicAuthorizationFailed
        );
    });
}

TEST(PairIdentity, OnlyAMirrorCanReadTheCredentials) {
    GuardedPair(GuardedPair::Clusters::kWithAuthorizer).play([](GuardedPair& pair) -> Task<void> {
        co_await pair.stop_mirror();
        co_await pair.add_user("source", "app", "one");
        for (const std::string role : {"mirror", "operator"}) {
            client::ClientOptions options = pair.bench.cluster("source").options();
            options.tls->certificate_file = role;
            const auto response = must(co_await pair.connect(options).send_any(
                kafka::DescribePairRequest{"shop", true}, pair.soon()
            ));
            const auto view = must(kafka::decode<kafka::PairView>(*response.view, 0));
            EXPECT_EQ(view.identities.has_value(), role == "mirror");
        }
    });
}

TEST(PairIdentity, AStandbyWithAnExpiredCertificateIsKeptFromClients) {
    GuardedPair().play([](GuardedPair& pair) -> Task<void> {
        co_await pair.add_user("source", "app", "one");
        const auto issue = [&pair](Duration lifetime) {
            const WallTime now = pair.world().wall();
            const identity::Validity validity{
                WallTime{now.ms - 5000}, WallTime{now.ms + to_ms(lifetime)}
            };
            const std::string file = pair.certificate_of("target");
            must(identity::write_credential(
                must(identity::make_authority({"pair", "shop"}, validity)), file, file + ".key"
            ));
        };
        const auto listed = [&pair]() -> Task<std::size_t> {
            co_return must(co_await pair.metadata(pair_address("source"), "app", "one"))
                .brokers.size();
        };
        issue(20s);
        co_await pair.bench.sleep(5s);
        EXPECT_EQ(co_await listed(), 2U);
        co_await pair.bench.sleep(20s);
        EXPECT_EQ(co_await listed(), 1U);
        EXPECT_FALSE(co_await pair.metadata(pair_address("target"), "app", "one"));
        EXPECT_THAT(co_await pair.problems(), Contains(HasSubstr("certificate has expired")));
        issue(1h);
        co_await pair.bench.sleep(3s);
        EXPECT_EQ(co_await listed(), 2U);
        EXPECT_EQ(co_await pair.access("target", "app", "one"), ErrorCode::kNone);
    });
}

TEST(PairIdentity, ABrokerNamesACertificateInTheLastSixthOfItsLifetime) {
    GuardedPair().play([](GuardedPair& pair) -> Task<void> {
        const std::string file = pair.certificate_of("target");
        for (const auto& [used, left, is_named] :
             {std::tuple(16h, 8h, false), {21h, 3h, true}, {9000h, 400h, false}, {9000h, 300h, true}
             }) {
            const WallTime now = pair.world().wall();
            const identity::Validity validity{{now.ms - to_ms(used)}, {now.ms + to_ms(left)}};
            must(identity::write_credential(
                must(identity::make_authority({"pair", "shop"}, validity)), file, file + ".key"
            ));
            co_await pair.bench.sleep(11s);
            kafka::MirrorLeaseRequest request;
            request.wants_risks = true;
            const auto response =
                must(co_await pair.bench.cluster("target").send_any(request, pair.soon()));
            EXPECT_EQ(response.expiring_certificate.starts_with(file + " expires at"), is_named)
                << left.count();
        }
    });
}

TEST(PairIdentity, ThePrimaryOpensTheOtherClustersPortWhileItDoesNotHearIt) {
    GuardedPair().play([](GuardedPair& pair) -> Task<void> {
        co_await pair.add_user("source", "app", "one");
        for (const char* host : {"source", "target"})
            EXPECT_FALSE(co_await pair.metadata(second_address(host), "app", "one")) << host;
        co_await pair.stop_mirror();
        co_await pair.bench.sleep(5s);
        EXPECT_FALSE(co_await pair.metadata(second_address("target"), "app", "one")) << "a standby";
        co_await pair.lose_primary();
        co_await pair.bench.sleep(1s);
        const auto found = must(co_await pair.metadata(second_address("target"), "app", "one"));
        EXPECT_EQ(found.topics.at(0).partitions.at(0).leader_id, BrokerId(10'001));
        kafka::InitProducerIdRequest init;
        init.transactional_id.reset();
        client::ClusterClient& misled = pair.log_in(second_address("target"), "app", "one");
        EXPECT_FALSE(co_await misled.send_any(init, pair.world().now() + 2s))
            << "it only redirects";
        EXPECT_LT(co_await time_to_produce(pair, misled), 5s);
        co_await pair.restart("source");
        EXPECT_FALSE(co_await pair.metadata(second_address("target"), "app", "one"));
    });
}

TEST(PairIdentity, ASecondAddressAcceptsAClientThatMeantTheOtherClustersBroker) {
    GuardedPair().play([](GuardedPair& pair) -> Task<void> {
        const auto greet = [&pair](
                               runtime::Endpoint at, std::string cluster, std::int32_t node
                           ) -> Task<ErrorCode> {
            kafka::ApiVersionsRequest request;
            request.client_software_name = "apache-kafka-java";
            request.client_software_version = "4.4.0";
            request.cluster_id = std::move(cluster);
            request.node_id = BrokerId(node);
            client::ClusterClient& once = pair.log_in(at, "app", "one");
            const auto response = co_await once.send_any(std::move(request), pair.soon());
            co_await once.stop();
            co_return response ? response->error_code : response.error().code();
        };
        co_await pair.add_user("source", "app", "one");
        co_await pair.stop_mirror();
        co_await pair.bench.sleep(5s);
        co_await pair.lose_primary();
        co_await pair.bench.sleep(1s);
        const runtime::Endpoint own = pair_address("target");
        const runtime::Endpoint second = second_address("target");
        EXPECT_EQ(co_await greet(second, "the-pair", 1), ErrorCode::kNone);
        EXPECT_EQ(co_await greet(second, "another", 1), ErrorCode::kRebootstrapRequired);
        EXPECT_EQ(co_await greet(own, "the-pair", 10'001), ErrorCode::kNone);
        EXPECT_EQ(co_await greet(own, "the-pair", 1), ErrorCode::kRebootstrapRequired);
    });
}

}  // namespace
}  // namespace sealane::topology::testing
