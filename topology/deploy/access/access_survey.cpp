#include "topology/deploy/access/access_survey.hpp"

#include "common/client/access_rights.hpp"
#include "common/client/sasl.hpp"
#include "common/client/scram_users.hpp"
#include "common/runtime/at_once.hpp"
#include "common/runtime/resolver.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/deploy/access/former_users.hpp"
#include "topology/deploy/hosts/process_file.hpp"
#include "topology/links/cluster_access.hpp"
#include "topology/links/pair_identities.hpp"
#include "topology/links/pair_status.hpp"
#include "topology/model/byte_order_mark.hpp"
#include "topology/model/quorum.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kAccessReadTimeout{10s};
constexpr ResponseTimeout kPolicyReadTimeout{3s};  // for each broker

Task<Result<AccessPolicy>> read_newest_policy(
    runtime::World& world, const Topology& topology, std::string name
) {
    std::vector<AccessPolicy> all;
    const auto read = [&all](client::ClusterClient& cluster) -> Task<Status> {
        SEALANE_CO_TRY(all, co_await read_policies(cluster));
        co_return Status();
    };
    SEALANE_CO_CHECK(co_await with_access_client(world, topology, std::move(name), nullptr, read));
    co_return std::move(all.back());
}

// The heading must follow a new name of the topology or the cluster.
bool has_same_heading(const PlannedProcess& one) {
    const auto heading = one.configured.heading();
    return !heading || heading == one.rendered.heading();
}

class AccessSurveyor {
 public:
    AccessSurveyor(
        runtime::World& world,
        const Topology& topology,
        const std::vector<PlannedProcess>& processes,
        AccessStage stage
    )
        : world_(world), topology_(topology), processes_(processes), stage_(std::move(stage)) {}

    Task<AccessSurvey> run() {
        std::vector<const Cluster*> clusters;
        for (const Cluster& cluster : topology_.clusters)
            if (cluster.kind == ClusterKind::kSealane) clusters.push_back(&cluster);
        co_await runtime::for_each_at_once<const Cluster*>(
            world_, clusters, [this](const Cluster* cluster) { return add_policy(*cluster); }
        );
        for (const Cluster* cluster : clusters) co_await add_scope(nullptr, {cluster->name.value});
        for (const Pair& pair : topology_.pairs) {
            std::vector<std::string> members;
            for (const Text& member : pair.members()) members.push_back(member.value);
            co_await add_scope(&pair, std::move(members));
        }
        co_return std::move(survey_);
    }

 private:
    Task<void> add_policy(const Cluster& cluster) {
        const std::string& name = cluster.name.value;
        SurveyedPolicy& policy = survey_.policies[name];
        PolicyFacts& facts = policy.facts;
        Result<AccessPolicy> stored =
            fail(ErrorCode::kBrokerNotAvailable, name + " does not answer");
        if (!stage_.ignored.contains(name))
            stored = co_await read_newest_policy(world_, topology_, name);
        if (!stored) policy.trouble = stored.error();
        facts.stored = std::move(stored).value_or(AccessPolicy());
        for (const PlannedProcess& one : processes_) {
            if (one.process.cluster != name || one.is_retired || one.there.unused_broker ||
                one.configuration_there().empty())
                continue;
            ConfiguredAccess& broker =
                facts.brokers.emplace_back(configured_access(one.configured));
            if (!stage_.restarted.contains(name)) continue;
            // The earlier roles still show who has left.
            ConfiguredAccess now = configured_access(one.rendered);
            broker.enforces_acls = std::move(now.enforces_acls);
            broker.has_sasl = std::move(now.has_sasl);
        }
        for (const Domain* domain : admitted_domains(topology_, cluster))
            facts.marked.merge(marked_people(*domain));
        if (!policy.trouble) co_await add_addresses(cluster, facts);
        policy.current = policy_in_effect(topology_, cluster, facts);
        policy.next = next_policy(topology_, cluster, facts);
    }

    // A retired host that answers is stopped by the deployment, and needs no refusal.
    Task<void> add_addresses(const Cluster& cluster, PolicyFacts& facts) {
        std::set<std::string> retired;
        std::set<std::string> used{"127.0.0.1", "::1"};
        for (const PlannedProcess& one : processes_) {
            if (one.process.cluster != cluster.name.value &&
                one.process.unit != "sealane-mirror@" + cluster.domain.value)
                continue;
            if (!one.is_retired) used.insert(one.process.host);
            if (one.is_retired && one.trouble && stage_.detached.contains(cluster.name.value))
                retired.insert(one.process.host);
        }
        if (retired.empty() && facts.stored.retired_addresses.empty()) co_return;
        for (const Broker& broker : cluster.brokers)
            for (const Listener& listener : broker.listeners)
                if (const auto address = reachable_address(listener)) used.insert(address->host);
        facts.retired_addresses = co_await resolve(std::move(retired));
        facts.used_addresses = co_await resolve(std::move(used));
    }

    Task<std::set<std::string>> resolve(std::set<std::string> hosts) {
        std::set<std::string> all;
        for (const std::string& host : hosts) {
            const auto found = co_await runtime::resolver_of(world_).addresses(
                host, world_.now() + kAccessReadTimeout
            );
            if (found) all.insert(found->begin(), found->end());
        }
        co_return all;
    }

    Task<void> add_scope(const Pair* pair, std::vector<std::string> clusters) {
        const std::string key = pair == nullptr ? "" : pair->name.value;
        const auto claims_at = [&](const std::string& name) {
            return survey_.policies.at(name).next.find_scope(key);
        };
        if (std::ranges::none_of(clusters, claims_at)) co_return;
        SurveyedScope& scope = survey_.scopes.emplace_back();
        scope.pair = pair;
        scope.clusters = std::move(clusters);
        ScopeFacts facts;
        if (const Status read = co_await read_entries(scope, facts); !read)
            scope.trouble = read.error();
        const Cluster& first = *topology_.find_cluster(scope.clusters.front());
        const auto* const own = claims_at(first.name.value);
        facts.claimed = own == nullptr ? AccessPolicy::Scope{key} : *own;
        const bool is_enforced = pair == nullptr ? first.has_authorizer() : pair->acls;
        for (const std::string& name : scope.clusters) {
            if (const auto* const claims = claims_at(name)) add_claims(facts.claimed, *claims);
            for (const ConfiguredAccess& broker : survey_.policies.at(name).facts.brokers)
                facts.keeps_acls |= !is_enforced && broker.enforces_acls.contains(key) &&
                                    broker.enforces_acls.at(key);
        }
        const DeclaredAccess& declared = pair == nullptr ? first.access : pair->access;
        for (const auto& [user, file] : declared.password_files) {
            const auto password = client::read_secret(file);
            if (password) facts.passwords[user] = *password;
            if (!password) scope.unread_password = password.error();
        }
        scope.acls = facts.acls;
        scope.users = facts.users;
        scope.changes = plan_scope(declared, facts);
        // A password that is set already keeps its mark, because its clients may send that too.
        const std::size_t readable = facts.passwords.size();
        for (const auto& [user, password] : scope.changes.new_passwords) {
            const Status plain =
                check_no_byte_order_mark(declared.password_files.at(user), password);
            if (plain) continue;
            scope.unread_password = plain.error();
            facts.passwords.erase(user);
        }
        if (facts.passwords.size() < readable) scope.changes = plan_scope(declared, facts);
    }

    Task<Status> put_primary_first(SurveyedScope& scope) {
        ClusterPool pool(world_, topology_);
        for (const auto& [name, policy] : survey_.policies)
            if (policy.trouble && policy.trouble->code() != ErrorCode::kUnsupportedVersion)
                pool.set_silent(name, *policy.trouble);
        const PairDirection direction =
            co_await pair_direction(pool, *scope.pair, world_.now() + kAccessReadTimeout);
        co_await pool.stop();
        if (direction.lacks_primary && !direction.far_writes)
            co_return fail(ErrorCode::kBusy, "the pair has no primary");
        std::vector<std::string>& members = scope.clusters;
        if (direction.primary == 1) std::swap(members[0], members[1]);
        if (direction.far_writes) std::ranges::rotate(members, members.begin() + kFarMember);
        co_return Status();
    }

    Task<Status> read_entries(SurveyedScope& scope, ScopeFacts& facts) {
        const auto is_troubled = [this](const std::string& name) {
            return survey_.policies.at(name).trouble.has_value();
        };
        if (scope.pair != nullptr && !std::ranges::all_of(scope.clusters, is_troubled))
            SEALANE_CO_CHECK(co_await put_primary_first(scope));
        if (const auto& trouble = survey_.policies.at(scope.clusters.front()).trouble)
            co_return fail(*trouble);
        const auto read = [&facts](client::ClusterClient& cluster) -> Task<Status> {
            const Instant deadline = cluster.world().now() + kAccessReadTimeout;
            SEALANE_CO_TRY(const auto users, co_await client::list_scram_users(cluster, deadline));
            for (const client::ScramUser& user : users) facts.users.insert(user.name);
            auto acls = co_await client::read_acls(cluster, identity::ResourceType::kAny, deadline);
            // A cluster without an authorizer lists its ACLs only once the policy claims some.
            if (!acls && acls.error().code() == ErrorCode::kSecurityDisabled) co_return Status();
            SEALANE_CO_TRY(facts.acls, std::move(acls));
            co_return Status();
        };
        co_return co_await with_access_client(
            world_, topology_, scope.clusters.front(), scope.pair, read
        );
    }

    runtime::World& world_;
    const Topology& topology_;
    const std::vector<PlannedProcess>& processes_;
    AccessStage stage_;
    AccessSurvey survey_;
};

}  // namespace

Task<AccessSurvey> survey_access(
    runtime::World& world,
    const Topology& topology,
    const std::vector<PlannedProcess>& processes,
    AccessStage stage
) {
    AccessSurveyor surveyor(world, topology, processes, std::move(stage));
    co_return co_await surveyor.run();
}

Task<void> spare_restarts_for_roles(
    runtime::World& world, const Topology& topology, std::vector<PlannedProcess>& processes
) {
    std::map<std::string, std::vector<PlannedProcess*>> spared;
    for (PlannedProcess& one : processes) {
        if (one.process.cluster.empty() || one.is_retired || !one.there.active || one.there.unread)
            continue;
        if (one.configured.change_to(one.rendered) == FileChange::kAccessPolicy &&
            has_same_heading(one))
            spared[one.process.cluster].push_back(&one);
    }
    for (const auto& [cluster, brokers] : spared) {
        if (!co_await read_newest_policy(world, topology, cluster)) continue;
        for (PlannedProcess* one : brokers) one->keep_configuration();
    }
}

Task<Status> with_access_client(
    runtime::World& world,
    const Topology& topology,
    std::string cluster,
    const Pair* pair,
    std::function<Task<Status>(client::ClusterClient&)> body
) {
    SEALANE_CO_TRY(auto options, client_options(topology, *topology.find_cluster(cluster)));
    have_little_patience(options);
    if (pair != nullptr) options = for_pair_identities(std::move(options), *pair);
    client::ClusterClient opened(world, std::move(options));
    Status done = co_await body(opened);
    co_await opened.stop();
    co_return done;
}

Task<Result<std::vector<AccessPolicy>>> read_policies(client::ClusterClient& cluster) {
    runtime::World& world = cluster.world();
    SEALANE_CO_CHECK(co_await cluster.refresh({}, world.now() + kAccessReadTimeout));
    std::vector<AccessPolicy> all;
    Error last(ErrorCode::kBrokerNotAvailable, "no broker is live");
    for (const BrokerId broker : cluster.metadata().broker_ids()) {
        auto response = co_await cluster.send_to(
            broker,
            client::Lane::kControl,
            kafka::AccessPolicyRequest(),
            world.now() + kPolicyReadTimeout
        );
        if (response && response->error_code == ErrorCode::kNone) {
            all.push_back(std::move(response->policy));
            continue;
        }
        last = response ? Error(response->error_code, response->error_message) : response.error();
        if (last.code() == ErrorCode::kUnsupportedVersion)
            co_return fail(
                last.code(),
                "broker " + std::to_string(broker.value) +
                    " is too old for that, or does not know you as a super user; upgrade it"
            );
    }
    if (all.empty()) co_return fail(std::move(last));
    std::ranges::sort(all, {}, &AccessPolicy::revision);
    co_return all;
}

}  // namespace sealane::topology
