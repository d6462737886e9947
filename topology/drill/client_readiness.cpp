#include "topology/drill/client_readiness.hpp"

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/config/name_scope.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/base/text_format.hpp"
#include "topology/drill/readiness.hpp"

namespace sealane::topology {
namespace {

using Verdict = ReadinessCheck::Verdict;

constexpr const char* kClientsCheck = "clients";
constexpr ResponseTimeout kClientsTimeout{3s};
// A rehearsal stores its checks in one record.
constexpr std::size_t kMostClientChecks = 100;

std::vector<std::string> topics_in_link(const Link& link, const std::set<std::string>& topics) {
    struct {
        std::vector<std::string> include;
        std::vector<std::string> exclude;
    } patterns;
    for (const Text& glob : link.topics.include) patterns.include.push_back(glob.value);
    for (const Text& glob : link.topics.exclude) patterns.exclude.push_back(glob.value);
    std::vector<std::string> chosen;
    for (const std::string& topic : topics)
        if (config::covers_topic(patterns, topic)) chosen.push_back(topic);
    return chosen;
}

// "writes a and reads b in group g"; empty if the client uses no topic of the link.
std::string topic_use_text(const Link& link, const SeenClient& client) {
    const std::vector<std::string> writes = topics_in_link(link, client.writes);
    const std::vector<std::string> reads = topics_in_link(link, client.reads);
    std::string text = writes.empty() ? "" : "writes " + names_text(writes);
    if (!reads.empty()) text += (text.empty() ? "reads " : " and reads ") + names_text(reads);
    if (!reads.empty() && !client.groups.empty())
        text += " in group " + names_text({client.groups.begin(), client.groups.end()});
    return printable(text);
}

ReadinessCheck judge_ordinary_client(const Link& link, const SeenClient& client) {
    const std::string use = topic_use_text(link, client);
    const std::string place =
        concat("the listener ", client.identity.listener, " of ", link.from.value);
    ReadinessCheck check{kClientsCheck, Verdict::kWarning, client.name(), ""};
    if (use.empty()) {
        check.verdict = Verdict::kUnknown;
        check.what += " uses more topics at " + place + " than the brokers record";
        return check;
    }
    check.what += concat(" would not follow: it ", use, " at ", place);
    if (link.common_pair().empty()) {
        check.mend = "redirect it when " + link.to.value + " becomes the primary";
    } else {
        check.what += ", not at the pair listener";
        check.mend = "give it the settings of: " +
                     SuggestedCommand{"pair client-config", {link.common_pair()}}.text();
        if (client.connections > 0) check.verdict = Verdict::kFailed;
    }
    if (client.connections == 0)
        check.what += " (disconnected; last seen " + duration_text(client.idle) + " ago)";
    return check;
}

std::optional<ReadinessCheck> judge_client_library(const Pair& pair, const SeenClient& client) {
    if (client.connections == 0) return std::nullopt;
    const kafka::ClientIdentity& who = client.identity;
    if (who.library.empty())
        return ReadinessCheck{
            kClientsCheck,
            Verdict::kUnknown,
            client.name() +
                " does not report its library; KafkaJS, for one, does not follow when "
                "packets to the primary are dropped",
            ""
        };
    const auto major =
        config::parse_int(who.library_version.substr(0, who.library_version.find('.')));
    // Confluent's builds of Kafka 2.4 to 3.9 have the versions 5.4 to 7.9.
    const bool is_confluent =
        who.library_version.ends_with("-ccs") || who.library_version.ends_with("-ce");
    if (who.library != "apache-kafka-java" || pair.names ||
        major.value_or(0) >= (is_confluent ? 8 : 4))
        return std::nullopt;
    return ReadinessCheck{
        kClientsCheck,
        Verdict::kWarning,
        concat(
            client.name(),
            " uses ",
            client.library(),
            ", which can stall for minutes when packets to the primary are dropped"
        ),
        "upgrade it to Kafka 4.0, or give the pair second addresses with clients.names"
    };
}

void keep_worst_client_checks(const Link& link, std::vector<ReadinessCheck>& checks) {
    std::vector<ReadinessCheck> ordered;
    for (const Verdict verdict : {Verdict::kFailed, Verdict::kWarning, Verdict::kUnknown})
        for (const ReadinessCheck& check : checks)
            if (check.verdict == verdict) ordered.push_back(check);
    checks = std::move(ordered);
    if (checks.size() <= kMostClientChecks) return;
    ReadinessCheck& rest = checks[kMostClientChecks];
    rest.what =
        concat(checks.size() - kMostClientChecks, " more findings about clients are not shown");
    rest.mend = SuggestedCommand{"client list", {}, {{"cluster", link.from.value}}}.text();
    checks.resize(kMostClientChecks + 1);
}

runtime::Task<ClusterClients> read_applications_at(ClusterPool& pool, std::string name) {
    const auto cluster = pool.get(name);
    if (const Error* const silent = cluster ? pool.silent(name) : &cluster.error())
        co_return ClusterClients{{}, {silent->to_string()}};
    co_return co_await read_clients(
        **cluster, ClientKinds::kApplications, pool.world().now() + kClientsTimeout
    );
}

}  // namespace

bool is_client_of(const Link& link, const SeenClient& client) {
    if (!link.common_pair().empty() && !client.identity.pair.empty())
        return client.identity.pair == link.common_pair();
    return client.has_more_names || !topic_use_text(link, client).empty();
}

std::optional<ReadinessCheck> judge_client_certificate(const SeenClient& client, WallTime now) {
    if (!client.certificate_needs_renewal) return std::nullopt;
    const WallTime expiry{client.identity.certificate_expiry_ms};
    const bool has_expired = expiry < now;
    return ReadinessCheck{
        kClientsCheck,
        has_expired && client.connections > 0 ? Verdict::kFailed : Verdict::kWarning,
        client.name() +
            (has_expired ? " cannot reconnect with its certificate, which expired at "
                         : " has a certificate that expires at ") +
            utc_text(expiry),
        "renew the certificate, and restart the client"
    };
}

std::vector<ReadinessCheck> judge_clients(
    const Link& link, const Pair* pair, const ClusterClients& seen, WallTime now
) {
    std::vector<ReadinessCheck> checks;
    for (const std::string& why : seen.unknown)
        checks.push_back(
            {kClientsCheck,
             Verdict::kUnknown,
             concat("clients of ", link.from.value, " are unknown: ", why),
             ""}
        );
    std::int64_t connected = 0;
    for (const SeenClient& client : seen.clients) {
        if (client.identity.is_sealane() || !is_client_of(link, client)) continue;
        if (client.connections > 0) ++connected;
        if (pair == nullptr || client.identity.pair.empty()) {
            checks.push_back(judge_ordinary_client(link, client));
        } else if (auto slow = judge_client_library(*pair, client)) {
            checks.push_back(*std::move(slow));
        }
        if (auto due = judge_client_certificate(client, now)) checks.push_back(*std::move(due));
    }
    keep_worst_client_checks(link, checks);
    if (checks.empty())
        checks.push_back(
            {kClientsCheck,
             Verdict::kOk,
             connected == 0
                 ? "no application of the replicated topics is connected to " + link.from.value +
                       " at this moment"
                 : concat("all ", connected, " connected client(s) use the pair listener"),
             ""}
        );
    return checks;
}

runtime::Task<ClusterClients> read_standby_clients(ClusterPool& pool, const Link& link) {
    ClusterClients seen = co_await read_applications_at(pool, link.to.value);
    std::erase_if(seen.clients, [&link](const SeenClient& one) {
        return one.connections == 0 || !one.identity.pair.empty() || !is_client_of(link, one);
    });
    co_return seen;
}

std::vector<ReadinessCheck> judge_standby_clients(const Link& link, const ClusterClients& seen) {
    std::vector<ReadinessCheck> checks;
    for (const SeenClient& client : seen.clients) {
        const std::vector<std::string> writes = topics_in_link(link, client.writes);
        if (writes.empty()) continue;
        checks.push_back(
            {kClientsCheck,
             Verdict::kWarning,
             concat(
                 client.name(),
                 " is at the standby ",
                 link.to.value,
                 ", which refuses its writes to ",
                 printable(names_text(writes))
             ),
             "give it the settings of: " +
                 SuggestedCommand{"pair client-config", {link.common_pair()}}.text()}
        );
    }
    return checks;
}

runtime::Task<LinkClients> read_link_clients(ClusterPool& pool, const Link& link) {
    LinkClients seen{{{}, {"Apache Kafka does not list them"}}, {}, pool.world().wall()};
    if (!link.from_kafka) seen.at_source = co_await read_applications_at(pool, link.from.value);
    if (pool.topology().find_pair(link.common_pair()) != nullptr)
        seen.at_standby = co_await read_standby_clients(pool, link);
    co_return seen;
}

std::vector<ReadinessCheck> judge_link_clients(
    const Topology& topology, const Link& link, const LinkClients& seen
) {
    auto checks =
        judge_clients(link, topology.find_pair(link.common_pair()), seen.at_source, seen.at);
    const auto refused = judge_standby_clients(link, seen.at_standby);
    checks.insert(checks.end(), refused.begin(), refused.end());
    if (!refused.empty()) keep_worst_client_checks(link, checks);
    return checks;
}

}  // namespace sealane::topology
