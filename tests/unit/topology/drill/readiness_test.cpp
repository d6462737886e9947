// What a rehearsal concludes from what it has read.
#include "topology/drill/readiness.hpp"

#include "topology/drill/client_access.hpp"
#include "topology/drill/offsite_copies.hpp"
#include "topology/drill/topic_dependencies.hpp"
#include "topology/judge/failed_requests.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

using identity::AclEntry;
using identity::AclOperation;
using identity::AclPermission;
using identity::PatternType;
using identity::ResourceType;
using Verdict = ReadinessCheck::Verdict;
using Said = std::vector<std::string>;

Said said(const std::vector<ReadinessCheck>& checks) {
    Said lines;
    for (const ReadinessCheck& check : checks)
        lines.push_back(std::string(name_of(check.verdict)) + ": " + check.what);
    return lines;
}

PrimaryApplications with_orders() {
    PrimaryApplications primary;
    primary.topics["orders"].of_this_link = true;
    primary.topics["orders"].replicated = true;
    return primary;
}

TEST(Readiness, AWarningAboutACheckThatFailedIsUnknown) {
    const StatusFindings findings{
        unchecked_warning("far has the settings", Error(ErrorCode::kRequestTimedOut, "far")),
        {FindingKind::kOtherWarning, "", "a setting differs"}
    };
    const auto verdict = [&findings](const std::string& warning) {
        return check_of_warning("member", warning, findings).verdict;
    };
    EXPECT_EQ(verdict(findings[0].text), ReadinessCheck::Verdict::kUnknown);
    EXPECT_EQ(verdict(findings[1].text), ReadinessCheck::Verdict::kWarning);
    EXPECT_EQ(verdict("a mirror's warning"), ReadinessCheck::Verdict::kWarning);
}

TEST(Dependencies, StreamsTopicsBelongToTheLongestGroupId) {
    PrimaryApplications primary = with_orders();
    for (const char* name :
         {"app-a-changelog", "app-b-repartition", "app-eu-a-changelog", "x-changelog", "eu"})
        primary.topics[name];
    primary.topics["app-c-changelog"].replicated = true;
    primary.groups["app"] = {true, false, {"orders", "app-b-repartition"}};
    primary.groups["app-eu"] = {true, false, {"eu"}};
    EXPECT_EQ(
        said(judge_dependencies("tokyo", primary)),
        (Said{
            "unknown: no group owns these Streams topics, which are not replicated: x-changelog",
            "FAILED: Streams application app would lose its state at tokyo; not replicated: "
            "app-a-changelog, app-b-repartition"
        })
    );
}

TEST(Dependencies, OnlyReplicatedGroupsNeedTheirOtherInputs) {
    PrimaryApplications primary = with_orders();
    primary.topics["prices"];
    primary.topics["logs"].at_standby = true;
    primary.groups["billing"] = {false, false, {"orders", "prices", "logs", "deleted"}};
    EXPECT_EQ(judge_dependencies("tokyo", primary).at(0).verdict, Verdict::kOk);
    primary.groups["billing"].replicated = true;
    EXPECT_EQ(
        said(judge_dependencies("tokyo", primary)),
        (Said{
            "FAILED: group billing also reads prices, which tokyo does not have",
            "warning: group billing also reads logs, which tokyo has, but not as a replica: its "
            "offsets there may differ"
        })
    );
}

TEST(Dependencies, ConnectTopicsAreKnownByTheirKeys) {
    PrimaryApplications primary = with_orders();
    primary.groups["workers"].is_connect_cluster = true;
    primary.groups["connect-sink"] = {true, false, {"orders"}};
    primary.topics["one"] = {false, false, false, true, "session-key"};
    primary.topics["two"] = {false, false, false, true, R"(["source",{"file":"a"}])"};
    primary.topics["order-status"] = {false, false, false, true, "4711"};
    EXPECT_EQ(
        said(judge_dependencies("tokyo", primary)),
        (Said{
            "FAILED: Kafka Connect would lose its connectors or their positions at tokyo; not "
            "replicated: one (config), two (offset)",
            "unknown: Connect cluster workers: cannot tell which topic is its status.storage.topic"
        })
    );
    primary.topics["three"] = {false, true, true, true, "status-task-sink-0"};
    primary.topics["one"].replicated = primary.topics["two"].replicated = true;
    EXPECT_EQ(judge_dependencies("tokyo", primary).at(0).verdict, Verdict::kOk);
}

TEST(Dependencies, SynchronousConnectOffsetsCanOvertakeAsynchronousTopics) {
    PrimaryApplications primary = with_orders();
    primary.topics["two"] = {true, true, true, true, R"(["source",null])", true};
    EXPECT_EQ(
        said(judge_dependencies("tokyo", primary)),
        Said{"warning: Kafka Connect's two is synchronous, so a failover can make source "
             "connectors skip records of these asynchronous topics: orders"}
    );
    primary.topics["orders"].is_synchronous = true;
    EXPECT_EQ(judge_dependencies("tokyo", primary).at(0).verdict, Verdict::kOk);
    primary.topics["orders"].is_synchronous = primary.topics["two"].is_synchronous = false;
    EXPECT_EQ(judge_dependencies("tokyo", primary).at(0).verdict, Verdict::kOk);
}

AccessComparison korea_and_tokyo() {
    AccessComparison access;
    access.link.from.value = access.primary_domain = "korea";
    access.link.to.value = access.standby_domain = "tokyo";
    access.link.topics.include.push_back({"orders*", {}});
    access.topics = {"orders", "orders2", "local"};
    return access;
}

// A name that ends with "*" is a prefix.
AclEntry grant(const std::string& user, AclOperation operation, std::string topic) {
    const bool prefixed = topic.size() > 1 && topic.ends_with('*');
    if (prefixed) topic.pop_back();
    return {
        ResourceType::kTopic,
        topic,
        prefixed ? PatternType::kPrefixed : PatternType::kLiteral,
        "User:" + user,
        "*",
        operation,
        AclPermission::kAllow
    };
}

TEST(ClientAccess, AclsAreComparedByWhatTheyPermit) {
    AccessComparison access = korea_and_tokyo();
    access.primary.acls = {
        {grant("CN=app,O=korea", AclOperation::kRead, "ord*"),
         grant("CN=app,O=korea", AclOperation::kDescribe, "orders"),
         grant("CN=app,O=korea", AclOperation::kWrite, "local")}
    };
    access.standby.acls = {{grant("CN=app,O=tokyo", AclOperation::kRead, "orders")}};
    EXPECT_TRUE(judge_acls(access).what.ends_with(" orders2")) << judge_acls(access).what;
    access.standby.acls->insert(grant("CN=app,O=tokyo", AclOperation::kAll, "orders2"));
    EXPECT_EQ(judge_acls(access).verdict, Verdict::kOk);
    EXPECT_EQ(certificate_clients(access), std::set<std::string>{"app"});

    AclEntry denial = grant("*", AclOperation::kRead, "*");
    denial.permission = AclPermission::kDeny;
    access.standby.acls->insert(denial);
    EXPECT_EQ(judge_acls(access).verdict, Verdict::kWarning);
    access.standby.acls->erase(denial);

    AclEntry transactions = grant("CN=app,O=korea", AclOperation::kWrite, "app-*");
    transactions.resource_type = ResourceType::kTransactionalId;
    access.primary.acls->insert(transactions);
    EXPECT_TRUE(judge_acls(access).what.ends_with(" app-")) << judge_acls(access).what;
}

TEST(ClientAccess, AclsOfOneClusterOnlyAreNotOk) {
    AccessComparison access = korea_and_tokyo();
    access.primary.acls = fail(ErrorCode::kSecurityDisabled);
    EXPECT_EQ(judge_acls(access).what, "tokyo enforces ACLs and korea does not");
    access.standby.acls = fail(ErrorCode::kSecurityDisabled);
    access.pair_enforces_acls = true;
    EXPECT_TRUE(judge_acls(access).what.starts_with("the pair's ACLs restrict"));
    EXPECT_EQ(judge_acls(access).verdict, Verdict::kOk);
    access.standby.acls = fail(ErrorCode::kClusterAuthorizationFailed);
    EXPECT_EQ(judge_acls(access).verdict, Verdict::kUnknown);
}

TEST(ClientAccess, AMissingUserFailsIfItUsesTheLink) {
    AccessComparison access = korea_and_tokyo();
    EXPECT_EQ(judge_users(access).verdict, Verdict::kOk);
    access.primary.users->push_back({"alice", {identity::ScramMechanism::kSha512}});
    EXPECT_EQ(judge_users(access).verdict, Verdict::kWarning);
    access.primary.acls->insert(grant("alice", AclOperation::kRead, "orders"));
    EXPECT_EQ(judge_users(access).verdict, Verdict::kFailed);
    access.standby.users = access.primary.users;
    EXPECT_EQ(judge_users(access).verdict, Verdict::kUnknown) << "the passwords may differ";
}

TEST(ClientAccess, QuotasDifferInBothDirections) {
    AccessComparison access = korea_and_tokyo();
    access.primary.quotas->push_back({{{"user", "CN=app,O=korea"}}, {{"producer_byte_rate", 5}}});
    access.standby.quotas->push_back({{{"user", "CN=app,O=tokyo"}}, {{"producer_byte_rate", 5}}});
    EXPECT_EQ(judge_quotas(access).verdict, Verdict::kOk);
    access.standby.quotas->front().limits["producer_byte_rate"] = 1;
    access.standby.quotas->push_back({{{"client-id", "x"}}, {{"producer_byte_rate", 5}}});
    EXPECT_EQ(
        judge_quotas(access).what,
        "quotas differ at tokyo: user CN=app,O=tokyo (other limits), client-id x (only there)"
    );
    access.standby.quotas = fail(ErrorCode::kRequestTimedOut);
    EXPECT_EQ(judge_quotas(access).verdict, Verdict::kUnknown);
}

TEST(ClientAccess, CertificatesThatWereNotTriedAreUnknown) {
    using enum ClientCertificate::Outcome;
    EXPECT_EQ(judge_client_certificates("tokyo", "jp", {}).at(0).verdict, Verdict::kUnknown);
    EXPECT_EQ(
        said(judge_client_certificates(
            "tokyo",
            "jp",
            {{"a", "jp/a.crt", true, kAccepted, ""},
             {"b", "jp/b.crt", true, kRefused, "expired"},
             {"c", "kr/c.crt", false, kRefused, "unknown CA"},
             {"d", "jp/d.crt", true, kNotTried, "its key is not here"}}
        )),
        (Said{
            "FAILED: tokyo refuses jp/b.crt: expired",
            "warning: tokyo refuses kr/c.crt, and no certificate of its own domain is here",
            "unknown: not tried at tokyo: d (its key is not here)",
            "ok: tokyo accepts the client certificates of a"
        })
    );
}

constexpr std::int64_t kGib = 1LL << 30U;
constexpr std::int64_t kDayMs = 86'400'000;

TEST(Room, TheWorstBrokerDecides) {
    const BrokerRoom roomy{"b1", 90 * kGib, 10 * kGib, 0};
    const BrokerRoom silent{"b2", -1, 0, 0};
    const BrokerRoom small{"b3", 10 * kGib, 10 * kGib, 11 * kGib};
    EXPECT_EQ(judge_room("tokyo", {roomy}).what, "90.0 GiB are free on the fullest broker");
    EXPECT_EQ(judge_room("tokyo", {silent, roomy}).verdict, Verdict::kUnknown);
    EXPECT_EQ(judge_room("tokyo", {{"b4", kGib, 99 * kGib, 0}, silent}).verdict, Verdict::kWarning);
    EXPECT_EQ(
        said({judge_room("tokyo", {small, silent})}),
        Said{"FAILED: b3 has 10.0 GiB free of 20.0 GiB and has yet to receive 11.0 GiB"}
    );
}

TEST(Room, ADiskFillsUnlessRetentionStopsIt) {
    // 20 GiB, half of them in the last day.
    PartitionHistory history{20 * kGib, 2000, 1000, kDayMs, 30 * kDayMs, -1};
    const auto verdict = [&history] {
        return judge_room("tokyo", {{"b1", 55 * kGib, 20 * kGib, 0, {growth_of(history)}}});
    };
    EXPECT_EQ(
        said({verdict()}),
        Said{"warning: b1 has 55.0 GiB free of 75.0 GiB; at the recent rate it is full in 5 days"}
    );
    history.retention_ms = 7 * kDayMs;
    EXPECT_EQ(verdict().verdict, Verdict::kOk);
    history.retention_ms = -1;
    EXPECT_EQ(verdict().verdict, Verdict::kWarning);
    history.retention_bytes = 60 * kGib;
    EXPECT_EQ(verdict().verdict, Verdict::kOk);
}

TEST(OffsiteCopies, OnlyAHostOfAnotherSiteIsOk) {
    Topology topology;
    for (const auto& [name, site] :
         {std::pair{"korea", "icn"}, {"seoul", "icn"}, {"tokyo", "nrt"}}) {
        Cluster& cluster = topology.clusters.emplace_back();
        cluster.name.value = cluster.domain.value = name;
        cluster.datacenter.value = site;
        cluster.brokers.emplace_back().host = Text{std::string(name) + "-1.example.com", {}};
    }
    const Link link = korea_and_tokyo().link;
    const auto on = [&](const std::string& host) {
        return judge_offsite_copies(topology, link, {host}).at(0).verdict;
    };
    EXPECT_EQ(on("tokyo-1"), Verdict::kOk);
    EXPECT_EQ(on("korea-1"), Verdict::kWarning);
    EXPECT_EQ(on("seoul-1.example.com"), Verdict::kWarning);
    EXPECT_EQ(on("laptop"), Verdict::kUnknown);
    MirrorProcess& mirror = topology.mirrors.emplace_back();
    mirror.domain.value = "tokyo";
    mirror.host = Text{"korea-1", {}};
    EXPECT_TRUE(judge_offsite_copies(topology, link, {"laptop", {}, DeploymentKind::kDemo}).empty()
    );
    const auto checks = judge_offsite_copies(topology, link, {"tokyo-1", {"tokyo"}});
    EXPECT_EQ(checks.at(1).verdict, Verdict::kUnknown);
    EXPECT_EQ(checks.at(2).verdict, Verdict::kWarning);
}

}  // namespace
}  // namespace sealane::topology
