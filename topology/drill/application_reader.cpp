#include "topology/drill/application_reader.hpp"

#include "common/client/access_rights.hpp"
#include "common/client/admin.hpp"
#include "common/client/admin_cluster.hpp"
#include "common/client/group_kinds.hpp"
#include "common/client/groups_committed.hpp"
#include "common/config/pair_logs.hpp"
#include "common/link/kafka_fence.hpp"
#include "topology/drill/certificate_trial.hpp"
#include "topology/model/internal_topics.hpp"
#include "topology/recovery/record_stream.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;
using Verdict = ReadinessCheck::Verdict;

constexpr std::size_t kMostTopicsSampled = 200;
constexpr Duration kSamplingTime = 5s;

bool is_replicated(
    const Topology& topology, const Link& link, Selection Link::* what, const std::string& name
) {
    return std::ranges::any_of(topology.links, [&](const Link& one) {
        return one.kind == LinkKind::kReplica && one.from == link.from.value &&
               one.to == link.to.value && (one.*what).selects(name);
    });
}

Task<Status> read_primary_groups(
    ClusterPool& pool, const Link& link, PrimaryApplications& found, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const primary, pool.get(link.from.value));
    client::Admin admin(*primary);
    SEALANE_CO_TRY(const auto listed, co_await admin.list_groups(deadline));
    // Streams names its topics after the group as its clients know it.
    const auto name_for_clients = [](const std::string& id) {
        const auto of_pair = config::PairKey::parse(id);
        return of_pair ? std::string(of_pair->key) : id;
    };
    std::vector<std::string> names;
    for (const auto& one : listed) {
        const std::string name = name_for_clients(one.group_id);
        PrimaryGroup& group = found.groups[name];
        group.replicated = is_replicated(pool.topology(), link, &Link::groups, name);
        group.is_connect_cluster = one.protocol_type == "connect";
        names.push_back(one.group_id);
    }
    const auto committed = co_await client::fetch_group_offsets(
        *primary, names, client::types_of_groups(listed), client::UnsetStart::kZero, deadline
    );
    for (const auto& [name, offsets] : committed) {
        if (!offsets) co_return fail(offsets.error().in("group " + name));
        for (const auto& [partition, offset] : *offsets)
            found.groups[name_for_clients(name)].topics.insert(partition.topic);
    }
    co_return Status{};
}

// A topic that cannot be sampled in time is judged by its name.
Task<void> sample_first_keys(
    client::ClusterClient& primary, PrimaryApplications& found, Instant deadline
) {
    const Instant limit = std::min(deadline, primary.world().now() + kSamplingTime);
    std::size_t sampled = 0;
    for (auto& [name, topic] : found.topics) {
        if (!topic.compacted || name.ends_with("-changelog")) continue;
        if (++sampled > kMostTopicsSampled || primary.world().now() >= limit) break;
        const TopicPartition partition{name, PartitionId(0)};
        const auto range = co_await log_range(primary, partition, true, limit);
        if (!range) continue;
        const auto take = [&topic](client::ConsumerRecord& one) -> Result<Reading> {
            if (one.record.key) topic.first_key = one.record.key->text();
            return Reading::kStop;
        };
        (void
        )co_await read_committed(primary, partition, *range, take, limit - primary.world().now());
    }
}

Task<Result<PrimaryApplications>> read_applications(
    ClusterPool& pool, const Link& link, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const primary, pool.get(link.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const standby, pool.get(link.to.value));
    client::Admin at_primary(*primary);
    client::Admin at_standby(*standby);
    SEALANE_CO_TRY(const auto topics, co_await at_primary.list_topics(deadline));
    SEALANE_CO_TRY(const auto copies, co_await at_standby.list_topics(deadline));
    PrimaryApplications found;
    std::vector<std::string> names;
    for (const client::TopicInfo& one : topics) {
        if (one.internal || is_internal_to(link, one.name) || one.name.starts_with("salvage."))
            continue;
        PrimaryTopic& topic = found.topics[one.name];
        topic.of_this_link = link.topics.selects(one.name);
        topic.replicated = is_replicated(pool.topology(), link, &Link::topics, one.name);
        topic.is_synchronous = link.synchronous.selects(one.name);
        names.push_back(one.name);
    }
    for (const client::TopicInfo& copy : copies)
        if (found.topics.contains(copy.name)) found.topics[copy.name].at_standby = true;
    if (!names.empty()) {
        client::ClusterAdmin cluster(*primary);
        SEALANE_CO_TRY(
            const auto policies,
            co_await cluster.topic_config(std::move(names), "cleanup.policy", deadline)
        );
        for (const auto& [name, policy] : policies)
            found.topics[name].compacted = policy.contains("compact");
    }
    SEALANE_CO_CHECK(co_await read_primary_groups(pool, link, found, deadline));
    const auto has_workers = [](const auto& group) { return group.second.is_connect_cluster; };
    if (std::ranges::any_of(found.groups, has_workers))
        co_await sample_first_keys(*primary, found, deadline);
    co_return found;
}

Task<ClusterAccess> read_cluster_access(client::ClusterClient& cluster, Instant deadline) {
    ClusterAccess access;
    access.acls = co_await client::read_acls_without_fence(cluster, deadline);
    access.users = co_await client::list_scram_users(cluster, deadline);
    access.quotas = co_await client::list_quotas(cluster, deadline);
    co_return access;
}

}  // namespace

Task<Result<ApplicationFacts>> read_application_facts(
    ClusterPool& pool, const Link& link, Instant deadline
) {
    const Topology& topology = pool.topology();
    if (pool.silent(link.from.value) != nullptr || pool.silent(link.to.value) != nullptr)
        co_return fail(ErrorCode::kBusy, "both clusters have to answer");
    ApplicationFacts facts;
    SEALANE_CO_TRY(facts.primary, co_await read_applications(pool, link, deadline));
    AccessComparison& access = facts.access;
    access.link = link;
    access.primary_domain = topology.domain_of(link.from.value);
    access.standby_domain = topology.domain_of(link.to.value);
    for (const auto& [name, topic] : facts.primary.topics) access.topics.insert(name);
    for (const auto& [name, group] : facts.primary.groups) access.groups.insert(name);
    access.primary = co_await read_cluster_access(**pool.get(link.from.value), deadline);
    access.standby = co_await read_cluster_access(**pool.get(link.to.value), deadline);
    // The operator can also list ACLs that are declared and not enforced yet.
    for (const auto& [name, side] :
         {std::pair{link.from.value, &access.primary}, std::pair{link.to.value, &access.standby}})
        if (const Cluster& cluster = *topology.find_cluster(name);
            cluster.access.has_acls() && !cluster.has_authorizer())
            side->acls = fail(ErrorCode::kSecurityDisabled);
    const Pair* const pair = topology.find_pair(link.common_pair());
    access.pair_enforces_acls = pair != nullptr && pair->acls;
    facts.certificates =
        co_await try_client_certificates(pool, link, certificate_clients(access), deadline);
    co_return facts;
}

std::vector<ReadinessCheck> judge_applications(const Result<ApplicationFacts>& facts) {
    if (!facts)
        return std::vector<ReadinessCheck>{
            {"applications",
             Verdict::kUnknown,
             "dependencies, ACLs, users, quotas and client certificates were not compared: " +
                 facts.error().detail(),
             ""}
        };
    const AccessComparison& access = facts->access;
    const std::string& standby = access.link.to.value;
    auto checks = judge_dependencies(standby, facts->primary);
    checks.insert(checks.end(), {judge_acls(access), judge_users(access), judge_quotas(access)});
    if (facts->certificates)
        for (ReadinessCheck& check :
             judge_client_certificates(standby, access.standby_domain, *facts->certificates))
            checks.push_back(std::move(check));
    return checks;
}

}  // namespace sealane::topology
