#include "topology/drill/readiness_reader.hpp"

#include "common/client/admin.hpp"
#include "common/client/admin_cluster.hpp"
#include "common/identity/certificate_facts.hpp"
#include "common/identity/identity_files.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/kafka_fence.hpp"
#include "common/link/link_order.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/text_format.hpp"
#include "topology/cluster/cluster_health.hpp"
#include "topology/cluster/cluster_reader.hpp"
#include "topology/drill/application_reader.hpp"
#include "topology/drill/client_readiness.hpp"
#include "topology/drill/disk_reader.hpp"
#include "topology/drill/group_kinds_check.hpp"
#include "topology/drill/group_places.hpp"
#include "topology/drill/offsite_copies.hpp"
#include "topology/drill/pair_readiness.hpp"
#include "topology/drill/readiness.hpp"
#include "topology/links/cluster_access.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/who_asks.hpp"
#include "topology/model/identity_files.hpp"
#include "topology/model/kafka_fencing.hpp"
#include "topology/model/pair.hpp"
#include "topology/model/quorum.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/last_word.hpp"
#include "topology/report/answer_report.hpp"

#include <algorithm>
#include <filesystem>

namespace sealane::topology {
namespace {

using runtime::Task;
using Verdict = ReadinessCheck::Verdict;
using Checks = std::vector<ReadinessCheck>;

constexpr ResponseTimeout kBrokerPatience{5s};
constexpr Duration kNewTopics = 6s;  // until a mirror has found them
constexpr Duration kLookAgain = 500ms;

ReadinessCheck failed(std::string name, std::string what, std::string mend = "") {
    return {std::move(name), Verdict::kFailed, std::move(what), std::move(mend)};
}

// What makes a cluster refuse us, in words that say what to do.
std::string mend_for(const Error& error, const std::string& cluster) {
    switch (error.code()) {
        case ErrorCode::kTlsFailed:
            return "look at the certificates of both sides; those of this one are below";
        case ErrorCode::kUnsupportedVersion:
        case ErrorCode::kClusterAuthorizationFailed:
        case ErrorCode::kPermissionDenied:
            return "add the operator to super.users of " + cluster;
        default:
            return "start " + cluster + ", or correct the address in the topology";
    }
}

// Every broker, since a move needs the leaders of all partitions.
Task<void> check_reach(ClusterPool& pool, std::string name, Checks& checks, Instant deadline) {
    if (const Error* silent = pool.silent(name)) {
        checks.push_back(failed("reach", silent->in(name).to_string(), mend_for(*silent, name)));
        co_return;
    }
    const auto cluster = pool.get(name);
    if (!cluster) co_return;
    client::Admin admin(**cluster);
    const std::vector<BrokerId> brokers = (*cluster)->metadata().broker_ids();
    std::string silent;
    for (const BrokerId broker : brokers) {
        const Instant limit = std::min(deadline, pool.world().now() + kBrokerPatience);
        const auto answer = co_await admin.api_versions(broker, limit);
        if (!answer) silent += " " + std::to_string(broker.value);
    }
    const std::string count = std::to_string(brokers.size());
    if (silent.empty()) {
        checks.push_back({"reach", Verdict::kOk, name + ": all " + count + " brokers answer", ""});
    } else {
        checks.push_back(failed("reach", name + ": no answer of broker" + silent + " of " + count));
    }
}

Task<void> check_rights(
    ClusterPool& pool, const Link& link, std::string name, Checks& checks, Instant deadline
) {
    const auto cluster = pool.get(name);
    if (!cluster || pool.silent(name) != nullptr) co_return;
    if (is_fenced_by_hand(pool.topology(), name)) {
        checks.push_back(
            {"rights",
             Verdict::kWarning,
             name + " is Apache Kafka with fence: manual, so it accepts writes even when it is not "
                    "the primary",
             "set fence: acls, or keep its clients away"}
        );
        co_return;
    }
    if (pool.topology().find_cluster(name)->kind == ClusterKind::kKafka) {
        const auto topics = co_await carried_topics(**cluster, link, deadline);
        std::set<std::string> names;
        if (topics)
            for (const client::TopicInfo& topic : *topics) names.insert(topic.name);
        Status fits = co_await client::check_fenceable(**cluster, std::move(names), deadline);
        if (!topics) fits = fail(topics.error());
        checks.push_back(
            fits ? ReadinessCheck{"rights", Verdict::kOk, name + " can be fenced with ACLs", ""}
                 : failed(
                       "rights", name + " cannot be fenced with ACLs: " + fits.error().to_string()
                   )
        );
        co_return;
    }
    const auto links =
        co_await client::send_link_request(**cluster, kafka::MirrorLinksRequest{}, deadline);
    if (links && links->error_code == ErrorCode::kNone) {
        checks.push_back({"rights", Verdict::kOk, "the operator may move links of " + name, ""});
        co_return;
    }
    const Error why = links ? Error(links->error_code) : links.error();
    checks.push_back(failed(
        "rights",
        "the operator may not move links of " + name + ": " + why.to_string(),
        mend_for(Error(ErrorCode::kPermissionDenied), name)
    ));
}

// Files that are here, and belong to the domain of one of the clusters. Good ones share a line.
void check_certificates(
    const Topology& topology, const std::string& cluster, WallTime now, Checks& checks
) {
    const Cluster* described = topology.find_cluster(cluster);
    const Domain* domain = topology.find_domain(topology.domain_of(cluster));
    if (domain == nullptr || described == nullptr || !described->uses_domain_ca()) return;
    const IdentityFiles mine = acting_identity(*domain);
    std::optional<WallTime> first;
    for (const std::string& file :
         {mine.ca,
          mine.certificate,
          mirror_identity(*domain).certificate,
          role_identity(*domain, "broker").certificate,
          client_identity(*domain).certificate}) {
        // Others than the operator's may lie elsewhere.
        const bool needed = file == mine.ca || file == mine.certificate;
        if (!needed && !std::filesystem::exists(file)) continue;
        const auto pem = identity::read_pem_file(file);
        const auto found = pem ? identity::read_certificates(*pem) : fail(pem.error());
        if (!found) {
            checks.push_back(failed("certificates", found.error().in(file).to_string()));
            continue;
        }
        for (const auto& one : *found) {
            ReadinessCheck check = judge_certificate(file, one.not_after, now);
            if (check.verdict != Verdict::kOk) checks.push_back(std::move(check));
            first = std::min(first.value_or(one.not_after), one.not_after);
        }
    }
    if (first && judge_certificate("", *first, now).verdict == Verdict::kOk)
        checks.push_back(judge_certificate(
            "this machine's copy of the main certificates of " + domain->name.value, *first, now
        ));
}

// A certificate in the folder may be out of use, so its expiry is only a warning.
void check_application_certificates(const Domain& domain, WallTime now, Checks& checks) {
    std::error_code absent;
    for (const auto& entry : std::filesystem::directory_iterator(domain.secrets.value, absent)) {
        const std::string file = entry.path().string();
        const auto names_file = [&file](const ReadinessCheck& check) {
            return check.what.starts_with(file);
        };
        if (!file.ends_with(".crt") || std::ranges::any_of(checks, names_file)) continue;
        const auto chain = identity::read_certificates(identity::read_pem_file(file).value_or(""));
        ReadinessCheck check = chain ? judge_certificate(file, chain->front().not_after, now)
                                     : failed("certificates", file + " cannot be read");
        if (check.verdict == Verdict::kOk) continue;
        check.verdict = Verdict::kWarning;
        checks.push_back(std::move(check));
    }
}

Task<void> check_health(ClusterPool& pool, std::string name, Checks& checks, Instant deadline) {
    const auto cluster = pool.get(name);
    if (!cluster || pool.silent(name) != nullptr) co_return;
    auto state = co_await read_cluster_state(**cluster, "--cluster=" + name, deadline);
    if (!state) {
        checks.push_back(failed("health", state.error().in(name).to_string()));
        co_return;
    }
    state->declared = declared_brokers(pool.topology(), name);
    const ClusterHealth health = judge_health(*state);
    ReadinessCheck check{
        "health", Verdict::kOk, name + " is " + std::string(name_of(health.verdict)), ""
    };
    if (health.verdict == ClusterVerdict::kDegraded) check.verdict = Verdict::kWarning;
    if (health.verdict == ClusterVerdict::kUnavailable) check.verdict = Verdict::kFailed;
    if (!health.healthy() && !health.findings.empty()) {
        check.what += ": " + health.findings.front().what;
        check.mend = SuggestedCommand{"cluster health", {}, {{"cluster", name}}}.text();
    }
    checks.push_back(std::move(check));
    for (const HealthFinding& finding : health.findings)
        if (finding.kind == kafka::condition::kTlsFiles)
            checks.push_back(failed("certificates", name + ": " + finding.what, finding.next));
}

// Source topics that the link does not fill.
std::string uncarried(const LinkStatus& status) {
    if (!status.lag_is_known || status.rests) return "";
    for (const LinkPartitionStatus& partition : status.partitions)
        if (!status.binds(partition.source.topic)) return partition.source.topic;
    return "";
}

Task<void> check_link(ClusterPool& pool, const Link& link, Checks& checks, Instant deadline) {
    const std::vector<const Link*> one{&link};
    const Instant found_by = pool.world().now() + kNewTopics;
    LinkStatus status;
    while (true) {
        status = (co_await ask_links(pool, one, deadline)).front();
        if (uncarried(status).empty() || pool.world().now() >= found_by) break;
        co_await pool.world().sleep(kLookAgain);
    }
    ReadinessCheck check{
        "link", Verdict::kOk, link.name.value + " is " + std::string(name_of(status.verdict)), ""
    };
    if (!status.cause.empty()) check.what += ": " + status.cause;
    for (const std::string& line : further_faults(status, status.findings))
        check.what += "; " + line;
    if (status.verdict != LinkHealth::kOk) {
        check.verdict = Verdict::kFailed;
        check.mend = SuggestedCommand{"status"}.text();
    } else if (!status.deleted.empty()) {
        check.verdict = Verdict::kFailed;
        check.what +=
            ", but a failover would bring back the deleted topic " + status.deleted.front();
        check.mend = first_finding(status.findings, FindingKind::kCopyOfDeletedTopic)->text;
    }
    checks.push_back(std::move(check));
    for (const std::string& warning : status.tls_warnings)
        checks.push_back(failed("certificates", warning, SuggestedCommand{"topology apply"}.text())
        );
    if (!status.lag_is_known || status.rests) co_return;
    if (link.witness && status.lease) {
        const std::string& witness = link.witness->value;
        checks.push_back(
            status.lease->witness_left_ms > 0
                ? ReadinessCheck{"witness", Verdict::kOk, status.lease->words, ""}
                : failed(
                      "witness",
                      witness + " does not vote, and a failover needs its consent",
                      "see that it runs, and its mirror"
                  )
        );
    }
    if (const std::string topic = uncarried(status); !topic.empty())
        checks.push_back(failed(
            "topics", topic + " is not replicated: its clients would find nothing at the standby"
        ));
    std::optional<Duration> behind;
    if (status.lag() == 0) behind = Duration(0);
    const auto word = co_await ask_last_word(pool, link, deadline);
    const bool may_be_older = word && !behind && word->may_be_older();
    if (word && !behind) behind = word->span();
    checks.push_back(judge_lag(status.lag(), behind, may_be_older, link.objectives));
}

void check_offsite_copies(const Topology& topology, const Link& link, Checks& checks) {
    std::set<std::string> needed;
    for (const Text& site : {link.to, link.witness.value_or(link.to)}) {
        const Cluster* cluster = topology.find_cluster(site.value);
        if (cluster != nullptr && cluster->uses_domain_ca()) needed.insert(cluster->domain.value);
    }
    if (const Pair* pair = topology.find_pair(link.pair); pair != nullptr && pair->client_domain)
        needed.insert(pair->client_domain->value);
    RehearsalHost host{this_host()};
    for (const std::string& name : needed) {
        const Domain* domain = topology.find_domain(name);
        std::error_code error;
        if (domain != nullptr && !std::filesystem::exists(domain->secrets.value + "/ca.key", error))
            host.lacking_ca_keys.push_back(name);
    }
    for (ReadinessCheck& check : judge_offsite_copies(topology, link, host))
        checks.push_back(std::move(check));
}

Task<void> check_groups(ClusterPool& pool, const Link& link, Checks& checks, Instant deadline) {
    const auto primary = pool.get(link.from.value);
    const auto standby = pool.get(link.to.value);
    const bool asked = primary && standby && pool.silent(link.from.value) == nullptr &&
                       pool.silent(link.to.value) == nullptr;
    if (!asked) co_return;
    const auto seen = co_await compare_groups(**primary, **standby, link, deadline);
    if (!seen) {
        checks.push_back(failed("groups", seen.error().to_string()));
        co_return;
    }
    checks.push_back(judge_groups(link.to.value, *seen));
    for (ReadinessCheck& check : co_await check_group_kinds(**primary, **standby, link, deadline))
        checks.push_back(std::move(check));
}

void check_way_back(const Topology& topology, const Link& link, Checks& checks) {
    if (reverse_link(topology, link) != nullptr) return;
    checks.push_back(
        {"way back",
         Verdict::kWarning,
         "no replica link leads from " + link.to.value + " back to " + link.from.value,
         "add one: without it, a failback has to copy everything again"}
    );
}

}  // namespace

Task<std::vector<ReadinessCheck>> check_readiness(
    ClusterPool& pool, const Link& link, Instant deadline, PairLogin login
) {
    Checks checks;
    const std::vector<std::string> both{link.from.value, link.to.value};
    co_await pool.call({both.begin(), both.end()}, deadline);
    for (const std::string& name : both) {
        co_await check_reach(pool, name, checks, deadline);
        check_certificates(pool.topology(), name, pool.world().wall(), checks);
        co_await check_rights(pool, link, name, checks, deadline);
        co_await check_health(pool, name, checks, deadline);
    }
    const Topology& topology = pool.topology();
    const Pair* const pair = topology.find_pair(link.pair);
    if (const Domain* const clients = pair != nullptr
                                          ? client_domain_of(topology, *pair)
                                          : topology.find_domain(topology.domain_of(link.to.value)))
        check_application_certificates(*clients, pool.world().wall(), checks);
    co_await check_link(pool, link, checks, deadline);
    if (pair != nullptr)
        for (ReadinessCheck& check : co_await check_pair_readiness(pool, *pair, login, deadline))
            checks.push_back(std::move(check));
    if (std::ranges::count(checks, std::string_view(kRtoCheck), &ReadinessCheck::name) == 0)
        if (auto late =
                judge_takeover_time(link, std::max(link.detection, link.lease.value_or(0s))))
            checks.push_back(*std::move(late));
    co_await check_groups(pool, link, checks, deadline);
    checks.push_back(co_await check_standby_disks(pool, link, deadline));
    for (ReadinessCheck& check : co_await check_applications(pool, link, deadline))
        checks.push_back(std::move(check));
    for (ReadinessCheck& check : co_await check_connected_clients(pool, link))
        checks.push_back(std::move(check));
    check_way_back(pool.topology(), link, checks);
    check_offsite_copies(pool.topology(), link, checks);
    co_return checks;
}

}  // namespace sealane::topology
