#include "topology/drill/readiness_reader.hpp"

#include "common/client/admin.hpp"
#include "common/identity/certificate_facts.hpp"
#include "common/identity/identity_files.hpp"
#include "common/link/kafka_fence.hpp"
#include "common/link/link_order.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/drill/group_places.hpp"
#include "topology/drill/rehearsal_judge.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/pair_status.hpp"
#include "topology/links/who_asks.hpp"
#include "topology/links/written_side.hpp"
#include "topology/model/identity_files.hpp"
#include "topology/model/kafka_fencing.hpp"
#include "topology/model/name_sets.hpp"
#include "topology/model/pair.hpp"
#include "topology/model/quorum.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/last_word.hpp"
#include "topology/status/deployment_survey.hpp"

#include <algorithm>
#include <filesystem>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kBrokerPatience{5s};
constexpr Duration kNewTopics = 6s;  // until a mirror has found them
constexpr Duration kLookAgain = 500ms;

Task<Status> try_role_permissions(
    ClusterPool& pool, const Link& link, std::string name, Instant deadline
) {
    if (is_fenced_by_hand(pool.topology(), name)) co_return Status{};
    SEALANE_CO_TRY(client::ClusterClient* const cluster, pool.get(name));
    if (pool.topology().find_cluster(name)->kind == ClusterKind::kKafka) {
        SEALANE_CO_TRY(const auto topics, co_await carried_topics(*cluster, link, deadline));
        std::set<std::string> names;
        for (const client::TopicInfo& topic : topics) names.insert(topic.name);
        co_return co_await client::check_fenceable(*cluster, std::move(names), deadline);
    }
    SEALANE_CO_TRY(
        const auto links,
        co_await client::send_link_request(*cluster, kafka::MirrorLinksRequest{}, deadline)
    );
    if (links.error_code != ErrorCode::kNone) co_return fail(links.error_code);
    co_return Status{};
}

Result<std::vector<WallTime>> read_expiries(const std::string& file) {
    SEALANE_TRY(const auto pem, identity::read_pem_file(file));
    SEALANE_TRY(const auto chain, identity::read_certificates(pem));
    std::vector<WallTime> expiries;
    for (const auto& one : chain) expiries.push_back(one.not_after);
    return expiries;
}

std::vector<LocalCertificate> read_main_certificates(
    const Topology& topology, const std::string& cluster
) {
    const Cluster* described = topology.find_cluster(cluster);
    const Domain* domain = topology.find_domain(topology.domain_of(cluster));
    if (domain == nullptr || described == nullptr || !described->uses_domain_ca()) return {};
    const IdentityFiles mine = acting_identity(*domain);
    std::vector<LocalCertificate> found;
    for (const std::string& file :
         {mine.ca,
          mine.certificate,
          mirror_identity(*domain).certificate,
          role_identity(*domain, "broker").certificate,
          client_identity(*domain).certificate}) {
        // Others than the operator's may lie elsewhere.
        const bool needed = file == mine.ca || file == mine.certificate;
        if (needed || std::filesystem::exists(file)) found.push_back({file, read_expiries(file)});
    }
    return found;
}

std::vector<LocalCertificate> read_application_certificates(
    const Topology& topology, const Link& link
) {
    const Pair* const pair = topology.find_pair(link.common_pair());
    const Domain* const domain = pair != nullptr
                                     ? client_domain_of(topology, *pair)
                                     : topology.find_domain(topology.domain_of(link.to.value));
    if (domain == nullptr) return {};
    std::vector<LocalCertificate> found;
    std::error_code absent;
    for (const auto& entry : std::filesystem::directory_iterator(domain->secrets.value, absent))
        if (const std::string file = entry.path().string(); file.ends_with(".crt"))
            found.push_back({file, read_expiries(file)});
    return found;
}

Task<RehearsedCluster> read_rehearsed_cluster(
    ClusterPool& pool, const Link& link, std::string name, Instant deadline
) {
    RehearsedCluster seen;
    seen.name = name;
    seen.certificates = read_main_certificates(pool.topology(), name);
    const auto cluster = pool.get(name);
    if (const Error* const silent = cluster ? pool.silent(name) : &cluster.error()) {
        seen.contact = fail(*silent);
        co_return seen;
    }
    client::Admin admin(**cluster);
    for (const BrokerId broker : (*cluster)->metadata().broker_ids()) {
        const Instant limit = std::min(deadline, pool.world().now() + kBrokerPatience);
        seen.responding_brokers[broker] = (co_await admin.api_versions(broker, limit)).has_value();
    }
    seen.may_change_roles = co_await try_role_permissions(pool, link, name, deadline);
    auto state =
        co_await survey_one_cluster(**cluster, declared_brokers(pool.topology(), name), deadline);
    seen.checked = check_cluster(name, std::move(state), nullptr, {{"cluster", name}});
    co_return seen;
}

Task<DeploymentNotes> read_rehearsal_notes(
    ClusterPool& pool, const Link& link, const std::vector<RehearsedCluster>& clusters
) {
    std::map<std::string, const ClusterState*> responding;
    for (const RehearsedCluster& one : clusters)
        if (one.contact && one.checked.state) responding[one.name] = &*one.checked.state;
    DeploymentScope scope{.links = {link.name.value}};
    if (const Link* const reverse = reverse_link(pool.topology(), link))
        scope.links.insert(reverse->name.value);
    return read_deployment_notes(pool, std::move(scope), std::move(responding), {});
}

Task<LinkStatus> settled_link_status(ClusterPool& pool, const Link& link, Instant deadline) {
    const Instant found_by = pool.world().now() + kNewTopics;
    while (true) {
        LinkStatus status = (co_await ask_links(pool, std::vector(1, &link), deadline)).front();
        if (unreplicated_topic(status).empty() || pool.world().now() >= found_by) co_return status;
        co_await pool.world().sleep(kLookAgain);
    }
}

RehearsalHost read_rehearsal_host(const Topology& topology, const Link& link) {
    std::set<std::string> needed;
    for (const Text& site : {link.to, link.witness.value_or(link.to)}) {
        const Cluster* cluster = topology.find_cluster(site.value);
        if (cluster != nullptr && cluster->uses_domain_ca()) needed.insert(cluster->domain.value);
    }
    if (const Pair* pair = topology.find_pair(link.common_pair());
        pair != nullptr && pair->client_domain)
        needed.insert(pair->client_domain->value);
    RehearsalHost host{this_host()};
    for (const std::string& name : needed) {
        const Domain* domain = topology.find_domain(name);
        std::error_code error;
        if (domain != nullptr && !std::filesystem::exists(domain->secrets.value + "/ca.key", error))
            host.lacking_ca_keys.push_back(name);
    }
    return host;
}

Task<std::vector<LinkStatus>> read_following_links(
    ClusterPool& pool, const Link& replica, Instant deadline
) {
    const auto has_both = [&replica](const std::vector<Text>& ends) {
        return std::ranges::count(ends, replica.from.value, &Text::value) > 0 &&
               std::ranges::count(ends, replica.to.value, &Text::value) > 0;
    };
    // Other replica links between the same clusters fail over separately.
    const NameSet replicated = source_topics(replica);
    std::vector<const Link*> links;
    for (const Link& link : pool.topology().links)
        if (link.kind == LinkKind::kAggregate &&
            ((has_both(link.sources()) && share_names(source_topics(link), replicated)) ||
             (has_both(link.targets()) && share_names(target_topics(link), replicated))))
            links.push_back(&link);
    if (links.empty()) co_return std::vector<LinkStatus>{};
    co_return co_await ask_links(pool, std::move(links), deadline);
}

Task<RehearsalFacts> read_rehearsal_facts(
    ClusterPool& pool,
    const Link& link,
    PairLogin login,
    DeploymentKind deployment,
    Instant deadline
) {
    const Topology& topology = pool.topology();
    const std::vector<std::string> both{link.from.value, link.to.value};
    co_await pool.call({both.begin(), both.end()}, deadline);
    RehearsalFacts facts;
    facts.at = pool.world().wall();
    for (const std::string& name : both)
        facts.clusters.push_back(co_await read_rehearsed_cluster(pool, link, name, deadline));
    facts.application_certificates = read_application_certificates(topology, link);
    facts.link = co_await settled_link_status(pool, link, deadline);
    facts.following = co_await read_following_links(pool, link, deadline);
    if (facts.link.lag() > 0) facts.mirror_lag = co_await ask_last_word(pool, link, deadline);
    if (!link.common_pair().empty())
        facts.pair = co_await read_pair_readiness(pool, link, login, deadline);
    if (pool.silent(both[0]) == nullptr && pool.silent(both[1]) == nullptr) {
        client::ClusterClient& primary = **pool.get(both[0]);
        client::ClusterClient& standby = **pool.get(both[1]);
        facts.groups.emplace(co_await compare_groups(primary, standby, link, deadline));
        if (*facts.groups)
            facts.group_kinds = co_await read_group_facts(primary, standby, link, deadline);
    }
    facts.disks = co_await read_disk_facts(pool, link, deadline);
    facts.applications = co_await read_application_facts(pool, link, deadline);
    facts.schemas = co_await read_schema_facts(pool, link, deadline);
    facts.clients = co_await read_link_clients(pool, link);
    facts.notes = co_await read_rehearsal_notes(pool, link, facts.clusters);
    facts.pending_at_standby = co_await read_pending_changes(pool, link.to.value, facts.notes);
    facts.host = read_rehearsal_host(topology, link);
    facts.host.deployment = deployment;
    co_return facts;
}

}  // namespace

Task<std::vector<ReadinessCheck>> check_readiness(
    ClusterPool& pool,
    const Link& link,
    Instant deadline,
    PairLogin login,
    DeploymentKind deployment
) {
    const Topology& topology = pool.topology();
    const Pair* const pair = topology.find_pair(link.common_pair());
    const bool has_far = pair != nullptr && pair->far;
    if (has_far && (co_await pair_direction(pool, *pair, deadline)).far_writes)
        co_return std::vector{far_standby_is_primary(*pair)};
    const Duration allowed = deadline - pool.world().now();
    auto checks = judge_rehearsal(
        topology, link, co_await read_rehearsal_facts(pool, link, login, deployment, deadline)
    );
    if (!has_far || link.pair.empty()) co_return checks;
    deadline = pool.world().now() + allowed;
    const Link far =
        co_await written_side(pool, *topology.find_link(pair->far->link.value), deadline);
    const RehearsalFacts facts =
        co_await read_rehearsal_facts(pool, far, login, deployment, deadline);
    add_far_standby_checks(*pair, judge_rehearsal(topology, far, facts), checks);
    co_return checks;
}

}  // namespace sealane::topology
