#include "topology/deploy/access/access_changes.hpp"

#include "common/base/text.hpp"
#include "common/client/access_rights.hpp"
#include "common/client/admin_request.hpp"
#include "common/client/scram_users.hpp"
#include "common/kafka/messages/pair.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/deploy/access/access_survey.hpp"
#include "topology/deploy/access/former_users.hpp"
#include "topology/deploy/deployment.hpp"
#include "topology/links/pair_identities.hpp"
#include "topology/model/pair.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;
using AccessFailures = std::map<std::string, Error>;

constexpr ResponseTimeout kAccessChangeTimeout{20s};

std::string policy_subject(const std::string& cluster) {
    return "the roles and revocations of " + cluster;
}
std::string entries_subject(const std::string& scope) {
    return "the users and ACLs of " + scope;
}

bool has_old_broker(const std::optional<Error>& trouble) {
    return trouble && trouble->code() == ErrorCode::kUnsupportedVersion;
}

// Old brokers take their roles from their files, and their mirrors may have ACLs of their own.
bool needs_policy(const SurveyedPolicy& policy) {
    const AccessPolicy& next = policy.next;
    return !next.revoked.empty() || !next.scopes.empty() || !next.certificate_listeners.empty() ||
           (!has_old_broker(policy.trouble) && !next.mirror_grants.empty());
}

AccessFailures unchangeable_access(const AccessSurvey& survey) {
    AccessFailures failures;
    for (const auto& [name, policy] : survey.policies)
        if (policy.trouble && needs_policy(policy))
            failures.emplace(policy_subject(name), *policy.trouble);
    for (const SurveyedScope& scope : survey.scopes)
        if (const auto& why = scope.unread_password ? scope.unread_password : scope.trouble)
            failures.emplace(entries_subject(scope.name()), *why);
    return failures;
}

void announce_end_of_certificate_logins(
    const std::string& cluster, const SurveyedPolicy& policy, std::vector<std::string>& effects
) {
    for (const std::string& listener : policy.current.certificate_listeners) {
        const auto has_sasl = [&listener](const ConfiguredAccess& broker) {
            return broker.has_sasl.contains(listener) && broker.has_sasl.at(listener);
        };
        if (std::ranges::count(policy.next.certificate_listeners, listener) == 0 &&
            std::ranges::any_of(policy.facts.brokers, has_sasl))
            effects.push_back(
                "The clients of listener " + listener + " at " + cluster +
                " fail unless they use SASL"
            );
    }
}

void announce_revocations(
    const std::string& cluster, const SurveyedPolicy& policy, PlannedAccess& access
) {
    for (const std::string& principal : policy.next.revoked)
        if (!policy.trouble && std::ranges::count(policy.current.revoked, principal) == 0)
            access.losses.lockouts.push_back(Lockout::of_revocation(cluster, principal));
    for (const std::string& principal : policy.current.revoked)
        if (std::ranges::count(policy.next.revoked, principal) == 0)
            access.effects.push_back(principal + " may connect to " + cluster + " again");
}

void add_lockouts(const SurveyedScope& scope, std::vector<Lockout>& lockouts) {
    if (scope.trouble) return;
    const std::string pair = scope.pair == nullptr ? "" : scope.pair->name.value;
    const std::string& primary = scope.clusters.front();
    for (const std::string& user : scope.changes.removed_users)
        lockouts.push_back({primary, pair, "User:" + user, "the removal of a user"});
    for (const auto& [user, password] : scope.changes.new_passwords)
        lockouts.push_back({primary, pair, "User:" + user, "a new password"});
}

// `starting`: the clusters, and "pair NAME", that need not answer before the steps.
PlannedAccess describe_access(const AccessSurvey& survey, const std::set<std::string>& starting) {
    PlannedAccess access;
    access.pending = unchangeable_access(survey);
    const auto is_reached =
        [&starting](const std::string& name, const std::optional<Error>& trouble) {
            return !trouble || (starting.contains(name) && !has_old_broker(trouble));
        };
    for (const auto& [name, policy] : survey.policies) {
        if (policy.trouble && !has_old_broker(policy.trouble)) access.silent.insert(name);
        if (has_old_broker(policy.trouble) && !policy.next.mirror_grants.empty())
            access.effects.push_back(
                "Until all brokers of " + name +
                " are upgraded, its mirrors replicate only what your own ACLs permit them"
            );
        if (!is_reached(name, policy.trouble)) continue;
        access.pending.erase(policy_subject(name));
        announce_end_of_certificate_logins(name, policy, access.effects);
        announce_revocations(name, policy, access);
        for (const std::string& line : policy_changes(policy.current, policy.next))
            access.changes.push_back(name + ": " + line);
    }
    for (const SurveyedScope& scope : survey.scopes) {
        if (!is_reached(scope.name(), scope.trouble)) continue;
        add_lockouts(scope, access.losses.lockouts);
        if (!scope.unread_password) access.pending.erase(entries_subject(scope.name()));
        for (const std::string& line : scope.changes.lines)
            access.changes.push_back(scope.name() + ": " + line);
        const auto has_other_claims = [&](const std::string& name) {
            const SurveyedPolicy& policy = survey.policies.at(name);
            AccessPolicy settled = policy.current;
            put_scope(settled, scope.changes.settled);
            return !policy.trouble && settled != policy.current;
        };
        if (scope.changes.lines.empty() && std::ranges::any_of(scope.clusters, has_other_claims))
            access.changes.push_back(scope.name() + ": ~ the record of what the file declares");
    }
    return access;
}

// A cluster in Kubernetes has no processes here, and is taken to run.
std::set<std::string> stopped_clusters(const std::vector<PlannedProcess>& processes) {
    std::set<std::string> stopped;
    for (const PlannedProcess& one : processes)
        if (!one.is_retired) stopped.insert(one.process.cluster);
    for (const PlannedProcess& one : processes)
        if (one.there.active && !one.there.unused_broker) stopped.erase(one.process.cluster);
    return stopped;
}

std::set<std::string> started_by_steps(const DeploymentPlan& planned) {
    std::set<std::string> names;
    for (const DeploymentStep& step : planned.work.steps)
        if (!step.awaited.empty()) names.insert(step.cluster);
    for (const Pair& pair : planned.topology.pairs) {
        const auto starts = [&names](const Text& cluster) { return names.contains(cluster.value); };
        if (std::ranges::any_of(pair.members(), starts) && planned.work.pending.empty())
            names.insert("pair " + pair.name.value);
    }
    return names;
}

AccessStage stage_after_steps(const DeploymentPlan& planned) {
    AccessStage stage;
    for (const Cluster& cluster : planned.topology.clusters)
        if (!planned.work.unfinished.contains(cluster.name.value))
            stage.detached.insert(cluster.name.value);
    stage.restarted = stage.detached;
    return stage;
}

// Helm changes the file of a pod, so a deployment leaves that as it is.
void add_broker_rules(
    const DeploymentPlan& planned,
    const std::vector<HostFolder>& folders,
    const Cluster& cluster,
    const SurveyedPolicy& policy,
    ClientRules& before,
    ClientRules& after
) {
    const auto add = [&](const ProcessFile& now, const ProcessFile& next) {
        before.brokers.push_back(broker_rules(now, policy.current));
        after.brokers.push_back(broker_rules(next, policy.next));
    };
    for (const PlannedProcess& one : planned.hosts.processes)
        if (one.process.cluster == cluster.name.value && !one.is_retired && one.there.active &&
            !one.configuration_there().empty())
            add(one.configured, one.rendered);
    for (const HostFolder& folder : folders)
        if (folder.in_pod && !cluster.brokers.empty() &&
            folder.name == concat(cluster.name.value, "-", cluster.brokers.front().id)) {
            const ProcessFile file(folder.configuration.content);
            add(file, file);
        }
}

std::map<std::string, ClientRulesChange> changes_of_client_rules(
    const DeploymentPlan& planned, const AccessSurvey& survey
) {
    std::vector<HostFolder> folders;
    const auto has_pods = [](const Datacenter& one) { return one.kubernetes.has_value(); };
    if (std::ranges::any_of(planned.topology.datacenters, has_pods))
        folders = host_folders(planned.topology).value_or(folders);
    std::map<std::string, ClientRulesChange> changes;
    for (const auto& [name, policy] : survey.policies) {
        if (!planned.pairs.clusters.contains(name)) continue;
        ClientRules before;
        ClientRules after;
        const Cluster& cluster = *planned.topology.find_cluster(name);
        add_broker_rules(planned, folders, cluster, policy, before, after);
        for (const SurveyedScope& scope : survey.scopes) {
            if (std::ranges::count(scope.clusters, name) == 0) continue;
            const std::string pair = scope.pair == nullptr ? "" : scope.pair->name.value;
            before.acls[pair] = scope.acls;
            std::set<identity::AclEntry>& acls = after.acls[pair] = scope.acls;
            acls.insert(scope.changes.added_acls.begin(), scope.changes.added_acls.end());
            for (const identity::AclEntry& acl : scope.changes.removed_acls) acls.erase(acl);
        }
        ClientRulesChange change(std::move(before), std::move(after));
        if (change.may_take_access()) changes.emplace(name, std::move(change));
    }
    return changes;
}

// What the steps begin or cease to enforce on listeners that have clients.
struct Tightening {
    std::set<std::string> prerequisites;  // the subjects that must be changed first
    std::set<std::string> effects;

    void add(const Topology& topology, const PlannedProcess& broker) {
        const std::string& name = broker.process.cluster;
        const Cluster& cluster = *topology.find_cluster(name);
        const ConfiguredAccess before = configured_access(broker.configured);
        ConfiguredAccess after = configured_access(broker.rendered);
        for (const auto& [pair, was_on] : before.enforces_acls) {
            const std::string scope = pair.empty() ? name : "pair " + pair;
            if (was_on && after.enforces_acls.contains(pair) && !after.enforces_acls.at(pair))
                effects.insert("The ACLs of " + scope + " are no longer enforced");
            if (was_on || !after.enforces_acls[pair]) continue;
            prerequisites.insert({policy_subject(name), entries_subject(scope)});
            const auto& declared = pair.empty() ? cluster.access : topology.find_pair(pair)->access;
            effects.insert(
                "The clients of " + scope + " need ACLs from now on" +
                (declared.acls.empty()
                     ? ", and the file declares none; try them first with `access.trial`"
                     : "")
            );
        }
        const auto spared = next_policy(topology, cluster, {}).certificate_listeners;
        for (const auto& [listener, was_on] : before.has_sasl) {
            if (was_on && !after.has_sasl[listener])
                effects.insert("The clients of listener " + listener + " that use SASL fail");
            if (was_on || !after.has_sasl[listener]) continue;
            prerequisites.insert({policy_subject(name), entries_subject(name)});
            for (const PairSide& side : pair_sides_of(topology, cluster))
                prerequisites.insert(entries_subject("pair " + side.pair.name.value));
            if (std::ranges::count(spared, listener) == 0)
                effects.insert(
                    "The clients of listener " + listener +
                    " fail until they use SASL; to accept their certificates too, set "
                    "`sasl.or_certificate`"
                );
        }
        // A viewer that is no longer listed becomes an ordinary client unless it is revoked.
        if (!std::ranges::includes(after.viewers, before.viewers) &&
            !check_former_viewers(topology))
            prerequisites.insert(policy_subject(name));
    }

    [[nodiscard]] Status check(const AccessFailures& failures) const {
        for (const auto& [subject, why] : failures)
            if (prerequisites.contains(subject))
                return fail(why.in(subject + " must change before the brokers restart"));
        return {};
    }
};

Tightening tightening_of(const DeploymentPlan& planned) {
    Tightening tightening;
    for (const DeploymentStep& step : planned.work.steps) {
        if (step.kind != StepKind::kRestart && step.kind != StepKind::kRestartSingle) continue;
        const PlannedProcess& one = planned.hosts.processes.at(*step.process);
        if (!one.process.cluster.empty() && one.there.active && !one.there.unused_broker)
            tightening.add(planned.topology, one);
    }
    return tightening;
}

// Returns when every live broker that responds enforces the policy.
Task<Status> store_policy(client::ClusterClient& cluster, AccessPolicy policy) {
    runtime::World& world = cluster.world();
    const Instant deadline = world.now() + kAccessChangeTimeout;
    const auto judge = [](const kafka::AccessPolicyResponse& response) -> Status {
        if (response.error_code == ErrorCode::kNone) return {};
        return fail(
            client::refusal_of(response.error_code, response.error_message, "the access policy")
        );
    };
    SEALANE_CO_CHECK(
        co_await client::ask_anyone(cluster, kafka::AccessPolicyRequest{policy}, judge, deadline)
    );
    while (world.now() < deadline) {
        SEALANE_CO_TRY(const auto enforced, co_await read_policies(cluster));
        if (enforced.front().revision >= policy.revision) co_return Status();
        co_await world.sleep(100ms);
    }
    co_return fail(ErrorCode::kDeadlineExceeded, "a broker has not received the access policy");
}

// New ACLs come before the removal of those that they replace, and before the users whom they
// limit.
Task<Status> change_entries(client::ClusterClient& cluster, const ScopeChanges& changes) {
    const auto soon = [&cluster] { return cluster.world().now() + kAccessChangeTimeout; };
    SEALANE_CO_TRY(const auto users, co_await client::list_scram_users(cluster, soon()));
    for (const client::ScramUser& user : users)
        if (changes.removed_users.contains(user.name))
            SEALANE_CO_CHECK(co_await client::remove_scram_user(cluster, user, soon()));
    SEALANE_CO_CHECK(co_await client::add_acls(cluster, changes.added_acls, soon()));
    SEALANE_CO_CHECK(co_await client::remove_acls(cluster, changes.removed_acls, soon()));
    for (const auto& [user, password] : changes.new_passwords)
        SEALANE_CO_CHECK(co_await client::set_scram_password(cluster, user, password, soon()));
    co_return Status();
}

// Makes every change that is possible now, and collects the failures.
class AccessRound {
 public:
    AccessRound(runtime::World& world, const DeploymentPlan& planned, ProgressSink& progress)
        : world_(world), planned_(planned), progress_(progress) {}

    Task<AccessFailures> run(AccessStage stage) {
        survey_ = co_await survey_access(
            world_, planned_.topology, planned_.hosts.processes, std::move(stage)
        );
        for (auto& [name, policy] : survey_.policies) co_await store(name, policy);
        for (SurveyedScope& scope : survey_.scopes)
            if (const Status done = co_await change(scope); !done) scope.trouble = done.error();
        for (auto& [name, policy] : survey_.policies) co_await store(name, policy);
        failures_.merge(unchangeable_access(survey_));
        co_return std::move(failures_);
    }

    // Changes no users and ACLs, because an empty cluster does not know its pair's primary yet.
    Task<Status> revoke_at(std::string name) {
        AccessStage stage;
        stage.ignored = sealane_clusters(planned_.topology);
        stage.ignored.erase(name);
        survey_ = co_await survey_access(
            world_, planned_.topology, planned_.hosts.processes, std::move(stage)
        );
        SurveyedPolicy& policy = survey_.policies.at(name);
        if (std::ranges::includes(policy.current.revoked, policy.next.revoked)) co_return Status();
        co_await store(name, policy);
        if (policy.trouble) co_return fail(policy.trouble->in(policy_subject(name)));
        co_return Status();
    }

 private:
    Task<void> store(std::string name, SurveyedPolicy& policy) {
        // A cluster that answered the plan may hold a policy that has to change.
        if (policy.trouble && !has_old_broker(policy.trouble) &&
            !planned_.access.silent.contains(name) && !planned_.access.changes.empty())
            failures_.emplace(policy_subject(name), *policy.trouble);
        if (policy.trouble || policy.next == policy.current) co_return;
        ++policy.next.revision;
        const auto send = [&policy](client::ClusterClient& cluster) {
            return store_policy(cluster, policy.next);
        };
        if (const Status done =
                co_await with_access_client(world_, planned_.topology, name, nullptr, send);
            !done) {
            policy.trouble = done.error();
            failures_.emplace(policy_subject(name), done.error());
            co_return;
        }
        for (const std::string& line : policy_changes(policy.current, policy.next))
            progress_.done(name + ": " + line + ": done");
        policy.current = policy.next;
    }

    Task<Status> change(const SurveyedScope& scope) {
        const std::string& primary = scope.clusters.front();
        if (const auto& why = scope.trouble ? scope.trouble : survey_.policies.at(primary).trouble)
            co_return fail(*why);
        bool is_replicated = true;
        const auto send = [&](client::ClusterClient& cluster) -> Task<Status> {
            SEALANE_CO_CHECK(co_await change_entries(cluster, scope.changes));
            if (scope.pair != nullptr) is_replicated = co_await await_standby(cluster, scope);
            co_return Status();
        };
        SEALANE_CO_CHECK(
            co_await with_access_client(world_, planned_.topology, primary, scope.pair, send)
        );
        for (const std::string& line : scope.changes.lines)
            progress_.done(scope.name() + ": " + line + ": done");
        // A failover could still undo the changes, so the standby keeps its claims for a rerun.
        if (!is_replicated)
            progress_.update(
                "warning: the standby may lack " + entries_subject(scope.name()) +
                "; rerun this command when it is connected, or after a failover"
            );
        for (std::size_t i = 0; is_replicated && i < scope.clusters.size(); ++i) {
            const std::string& name = scope.clusters[i];
            if (i < kFarMember || co_await await_third_member(scope)) {
                put_scope(survey_.policies.at(name).next, scope.changes.settled);
            } else if (!scope.changes.lines.empty()) {
                progress_.update(
                    "warning: " + name + " may lack " + entries_subject(scope.name()) +
                    "; rerun this command when it is connected, or after a failover"
                );
            }
        }
        co_return Status();
    }

    // The near primary hears both other members, whichever of them writes.
    Task<bool> await_third_member(const SurveyedScope& scope) {
        if (survey_.policies.at(scope.clusters.back()).trouble) co_return false;
        const bool far_writes = scope.pair->far->cluster == scope.clusters.front();
        bool has_them = false;
        const auto ask = [&](client::ClusterClient& near) -> Task<Status> {
            const Instant deadline = world_.now() + kAccessChangeTimeout;
            while (!has_them) {
                SEALANE_CO_TRY(
                    const auto state,
                    co_await near.send_any(
                        kafka::DescribePairRequest{scope.pair->name.value}, deadline
                    )
                );
                // The brokers get their far standby only with a later step.
                if (state.far.turn < 0) break;
                has_them = far_writes ? state.other_has_identities : state.far.has_identities;
                if (world_.now() >= deadline) break;
                if (!has_them) co_await world_.sleep(200ms);
            }
            co_return Status();
        };
        (void)co_await with_access_client(
            world_, planned_.topology, scope.clusters.at(far_writes ? 1 : 0), nullptr, ask
        );
        co_return has_them;
    }

    // The mirrors need a moment to connect after a restart.
    Task<bool> await_standby(client::ClusterClient& primary, const SurveyedScope& scope) {
        const Instant deadline = world_.now() + kAccessChangeTimeout;
        while (world_.now() < deadline && !survey_.policies.at(scope.clusters.at(1)).trouble) {
            if ((co_await standby_has_identities(primary, *scope.pair, deadline)).value_or(false))
                co_return true;
            co_await world_.sleep(200ms);
        }
        co_return false;
    }

    runtime::World& world_;
    const DeploymentPlan& planned_;
    ProgressSink& progress_;
    AccessSurvey survey_;
    AccessFailures failures_;
};

}  // namespace

Task<void> plan_access(runtime::World& world, DeploymentPlan& planned) {
    AccessStage stage = stage_after_steps(planned);
    stage.ignored = stopped_clusters(planned.hosts.processes);
    const AccessSurvey survey =
        co_await survey_access(world, planned.topology, planned.hosts.processes, std::move(stage));
    planned.access = describe_access(survey, started_by_steps(planned));
    const Tightening tightening = tightening_of(planned);
    planned.access.losses.rules = changes_of_client_rules(planned, survey);
    std::ranges::copy(tightening.effects, std::back_inserter(planned.access.effects));
    if (const Status safe = tightening.check(planned.access.pending); !safe)
        planned.pairs.refusals.push_back(safe.error().detail());
}

Task<AccessSurvey> survey_running_access(
    runtime::World& world, const Topology& topology, const std::vector<PlannedProcess>& processes
) {
    AccessStage stage;
    stage.ignored = stopped_clusters(processes);
    co_return co_await survey_access(world, topology, processes, std::move(stage));
}

PlannedAccess compare_access(const AccessSurvey& survey) {
    return describe_access(survey, {});
}

Task<Status> prepare_access(
    OperationContext context, const DeploymentPlan& planned, ProgressSink& progress
) {
    if (planned.access.changes.empty() || planned.work.steps.empty()) co_return Status();
    AccessStage stage;
    stage.ignored = planned.access.silent;
    AccessRound round(context.world, planned, progress);
    const AccessFailures failures = co_await round.run(std::move(stage));
    co_return tightening_of(planned).check(failures);
}

Task<Status> revoke_at_started_cluster(
    runtime::World& world,
    const DeploymentPlan& planned,
    std::string cluster,
    ProgressSink& progress
) {
    if (planned.access.changes.empty() || !planned.access.silent.contains(cluster))
        co_return Status();
    AccessRound round(world, planned, progress);
    co_return co_await round.revoke_at(std::move(cluster));
}

Task<Status> complete_access(
    OperationContext context,
    const DeploymentPlan& planned,
    ProgressSink& progress,
    Instant deadline
) {
    AccessStage stage = stage_after_steps(planned);
    stage.ignored = planned.access.silent;
    for (const std::string& name : started_by_steps(planned)) stage.ignored.erase(name);
    if (planned.access.changes.empty() && stage.ignored == planned.access.silent)
        co_return Status();
    while (!context.interrupted()) {
        AccessRound round(context.world, planned, progress);
        AccessFailures failures = co_await round.run(stage);
        for (const auto& [subject, why] : planned.access.pending) failures.erase(subject);
        if (failures.empty() || planned.work.needs_second_round) co_return Status();
        const auto& [subject, why] = *failures.begin();
        if (has_old_broker(why) || context.world.now() >= deadline) co_return fail(why.in(subject));
        progress.update("waiting to change " + subject + ": " + why.detail());
        co_await context.world.sleep(2s);
    }
    co_return fail(Error::stopped());
}

std::set<std::string> access_subjects(const std::string& cluster) {
    return {policy_subject(cluster), entries_subject(cluster)};
}

}  // namespace sealane::topology
