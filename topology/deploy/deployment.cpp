#include "topology/deploy/deployment.hpp"

#include "common/identity/sha256.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/cluster/cluster_reader.hpp"
#include "topology/deploy/access/restriction_survey.hpp"
#include "topology/deploy/certificates/retired_authorities.hpp"
#include "topology/deploy/clusters/far_changes.hpp"
#include "topology/deploy/clusters/link_primaries.hpp"
#include "topology/deploy/harm.hpp"
#include "topology/deploy/hosts/dropped_disks.hpp"
#include "topology/deploy/hosts/host_facts.hpp"
#include "topology/deploy/hosts/older_mirrors.hpp"
#include "topology/deploy/hosts/retired_sites.hpp"
#include "topology/deploy/hosts/skipped_sites.hpp"
#include "topology/deploy/hosts/tier_changes.hpp"
#include "topology/deploy/revisions/others_work.hpp"
#include "topology/deploy/steps/step_safety.hpp"
#include "topology/links/cluster_access.hpp"
#include "topology/links/current_primary.hpp"
#include "topology/links/link_release.hpp"
#include "topology/links/link_status.hpp"
#include "topology/links/pair_status.hpp"
#include "topology/model/byte_order_mark.hpp"
#include "topology/model/kubernetes.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kClusterLookTimeout{10s};
constexpr Duration kAwaitLeaderPause = 500ms;

bool is_brought_up(const DeploymentPlan& planned, const std::string& cluster) {
    return std::ranges::any_of(planned.work.steps, [&](const DeploymentStep& step) {
        return step.cluster == cluster && !step.awaited.empty();
    });
}

// A cluster that the steps bring up need not answer yet.
void expect_to_start(const DeploymentPlan& planned, PlannedContents& contents) {
    if (!is_brought_up(planned, contents.cluster) || !contents.trouble) return;
    contents.trouble.reset();
    const Cluster& cluster = *planned.topology.find_cluster(contents.cluster);
    contents.plan.changes =
        plan_contents(contents.cluster, contents.placed.topics, cluster.quotas, {}).changes;
}

// A cluster in Kubernetes has no processes here, and is taken to run.
std::set<std::string> running_clusters(const DeploymentPlan& planned) {
    std::set<std::string> clusters = sealane_clusters(planned.topology);
    for (const PlannedProcess& one : planned.hosts.processes) clusters.erase(one.process.cluster);
    for (const PlannedProcess& one : planned.hosts.processes)
        if (one.there.active && !one.process.cluster.empty() &&
            (!one.is_retired || planned.topology.find_cluster(one.process.cluster) == nullptr))
            clusters.insert(one.process.cluster);
    return clusters;
}

// Whether `cluster` keeps getting views of the pair's other near cluster, or of its far standby.
// One that has just stopped sends none between the two questions.
Task<bool> hears_other_cluster(
    ClusterPool& pool, std::string cluster, std::string pair, bool is_far
) {
    const auto asked = pool.get(cluster);
    for (const Duration pause : {Duration(0), kRecentView}) {
        if (!asked || pool.silent(cluster) != nullptr) co_return false;
        co_await pool.world().sleep(pause);
        const auto state = co_await (*asked)->send_any(
            kafka::DescribePairRequest{pair}, pool.world().now() + kClusterLookTimeout
        );
        if (!state) co_return false;
        const std::int64_t age_ms = is_far ? state->far.view_age_ms : state->other_view_age_ms;
        if (age_ms < 0 || age_ms >= to_ms(kRecentView)) co_return false;
    }
    co_return true;
}

// Whether the deployment finds the cluster's brokers on their old hosts, and can stop them all.
bool retires_old_brokers(const DeploymentPlan& planned, const std::string& cluster) {
    bool has_found = false;
    for (const PlannedProcess& one : planned.hosts.processes) {
        if (!one.is_retired || one.process.cluster != cluster) continue;
        if (one.trouble) return false;
        has_found = true;
    }
    return has_found;
}

Task<PairEdit> edit_of_pair(ClusterPool& pool, const DeploymentPlan& planned, const Pair& pair) {
    PairEdit facts{pair.name.value};
    if (reordered_pairs(planned.topology, planned.hosts.processes).contains(facts.name)) {
        const PairDirection direction =
            co_await pair_direction(pool, pair, pool.world().now() + kClusterLookTimeout);
        // A pair that was made of links serves no clients until their primary is listed first.
        facts.is_reordered = direction.primary != 0 || direction.has_moved;
    }
    for (const Text& member : pair.members()) {
        const std::string& name = member.value;
        if (!starts_empty(planned, name) || retires_old_brokers(planned, name)) continue;
        const bool is_far = pair.index_of(name) == kFarMember;
        // The pair still hears the far standby that this one replaces.
        if (is_far && planned.pairs.far_standbys.contains(facts.name)) continue;
        for (const Text& other : pair.clusters)
            if (other != name && running_clusters(planned).contains(other.value) &&
                co_await hears_other_cluster(pool, other.value, facts.name, is_far))
                facts.live_twin = {name, other.value};
    }
    co_return facts;
}

// Whether a cluster of the removed pair is neither in the file nor on recorded hosts.
Task<bool> lacks_other_cluster(ClusterPool& pool, const DeploymentPlan& planned, std::string pair) {
    const AppliedTopology& applied = planned.hosts.copies.newest;
    const auto is_known = [&](const std::string& cluster) {
        return planned.topology.find_cluster(cluster) != nullptr ||
               std::ranges::count(applied.processes, cluster, &AppliedProcess::cluster) > 0;
    };
    for (const AppliedLink& link : applied.links)
        if (link.pair == pair) co_return !is_known(link.from) || !is_known(link.to);
    std::set<std::string> responding;  // cluster IDs
    std::vector<std::string> sources;
    for (const std::string& name : sealane_clusters(pool.topology())) {
        if (starts_empty(planned, name)) continue;
        // The removal waits for such a cluster, unless the operator has said that it is off.
        if (!planned.pairs.clusters.contains(name)) co_return false;
        const auto report = co_await stored_links_of(pool, name);
        if (!report) co_return true;
        responding.insert(report->cluster_id);
        for (const auto& link : report->links)
            if (pair_of_stored_link(link) == pair) sources.push_back(link.source_cluster_id);
    }
    co_return sources.size() == 1 && !responding.contains(sources.front());
}

// Fills in the plan's `pairs` and `situation`.
Task<void> look_at_running_pairs(
    runtime::World& world,
    DeploymentPlan& planned,
    const Topology& sites,
    const std::set<std::string>& skipped
) {
    std::set<std::string> asked = running_clusters(planned);
    std::erase_if(asked, [&](const std::string& name) {
        const Cluster* const cluster = sites.find_cluster(name);
        return skipped.contains(name) && cluster != nullptr &&
               kubernetes_of(sites, *cluster) != nullptr;
    });
    ClusterPool pool(world, sites);
    PairChanges& changes = planned.pairs;
    changes = co_await look_at_pairs(
        pool, std::move(asked), dropped_links(planned.topology, planned.hosts.processes)
    );
    co_await look_at_far_standbys(pool, planned.hosts.departed.links, changes);
    planned.situation = situation_of(sites, planned.hosts, changes, skipped);
    for (const Pair& pair : planned.topology.pairs)
        planned.situation.pairs.push_back(co_await edit_of_pair(pool, planned, pair));
    for (const auto& [name, pair] : changes.removed) {
        const bool lacks = co_await lacks_other_cluster(pool, planned, name);
        planned.situation.pairs.push_back({.name = name, .lacks_other_cluster = lacks});
    }
    co_await pool.stop();
    for (const std::string& pair : renumbered_pairs(planned.topology, planned.hosts.processes))
        changes.warnings.push_back(
            "the clients of pair " + pair +
            " would see another cluster ID or other node IDs, and need a restart; keep the "
            "topology's name and the order of the pair's `clusters`"
        );
    for (const std::string& pair : readdressed_pairs(planned.topology, planned.hosts.processes))
        changes.warnings.push_back(
            "the listeners of pair " + pair +
            " get other addresses, so its clients need new bootstrap servers; see: " +
            SuggestedCommand{"pair client-config", {pair}}.text()
        );
}

// Whether the cluster will have a leader without any step, as after an election on a busy host.
bool runs_majority(const Situation& situation, const ClusterFacts& cluster) {
    const auto is_running_voter = [&cluster](const ProcessFacts& one) {
        return one.cluster == cluster.name && one.runs() && one.configured_voters.contains(one.id);
    };
    const auto first = std::ranges::find_if(situation.processes, is_running_voter);
    return first != situation.processes.end() &&
           2 * std::ranges::count_if(situation.processes, is_running_voter) >
               std::ssize(first->configured_voters);
}

Task<void> read_cluster_states(runtime::World& world, DeploymentPlan& planned) {
    std::vector<ClusterFacts*> asked;
    const std::set<std::string> running = running_clusters(planned);
    for (ClusterFacts& cluster : planned.situation.clusters) {
        const auto brokers =
            std::ranges::count(planned.situation.processes, cluster.name, &ProcessFacts::cluster);
        if (!cluster.voters.empty() && running.contains(cluster.name) &&
            (brokers > 1 || cluster.applied != cluster.voters))
            asked.push_back(&cluster);
    }
    const auto read = [&, &topology = planned.topology](ClusterFacts* facts) -> Task<void> {
        auto options = client_options(topology, *topology.find_cluster(facts->name));
        if (!options) co_return;
        have_little_patience(*options);
        client::ClusterClient cluster(world, *std::move(options));
        const Instant deadline = world.now() + 2 * Duration(kClusterLookTimeout);
        while (world.now() < deadline) {
            auto state = co_await read_cluster_state(cluster, "", deadline);
            if (!state) break;
            facts->state = *std::move(state);
            if (has_quorum_leader(*facts->state) || !runs_majority(planned.situation, *facts))
                break;
            co_await world.sleep(kAwaitLeaderPause);
        }
        co_await cluster.stop();
    };
    co_await runtime::for_each_at_once<ClusterFacts*>(world, std::move(asked), read);
}

// A cluster that has several roles gets the one that protects it most.
SiteRole role_of_site(
    const DeploymentPlan& planned, const LinkPrimaries& primaries, const std::string& name
) {
    SiteRole role = SiteRole::kOther;
    const auto stays = [&planned](const std::string& cluster) {
        return planned.topology.find_cluster(cluster) != nullptr;
    };
    for (const AppliedLink& link : planned.hosts.copies.newest.links) {
        const auto known = primaries.find(link.name);
        if (link.far_standby == name && link.to == name && known != primaries.end()) {
            if (known->second.value_or(name) == name) return SiteRole::kPrimary;
            // Like a witness, it holds up no writes while it is rebuilt.
            if (role == SiteRole::kOther && planned.pairs.clusters.contains(*known->second))
                role = SiteRole::kWitness;
        }
        if (link.pair.empty() || known == primaries.end() || (!stays(link.from) && !stays(link.to)))
            continue;
        const std::string primary = known->second.value_or(name);
        // The first of a pair's two links decides, because it starts at the first primary.
        if (&link !=
            &*std::ranges::find(planned.hosts.copies.newest.links, link.pair, &AppliedLink::pair))
            continue;
        const bool is_end = link.from == name || link.to == name;
        if (is_end && primary == name) return SiteRole::kPrimary;
        if (!planned.pairs.clusters.contains(primary) ||
            planned.topology.find_pair(link.pair) == nullptr)
            continue;
        if (is_end) role = SiteRole::kStandby;
        if (link.witness == name && role == SiteRole::kOther) role = SiteRole::kWitness;
    }
    return role;
}

// The roles of the sites that lose their hosts, and what the removed links have not shipped.
Task<void> read_departures(runtime::World& world, DeploymentPlan& planned, const Topology& sites) {
    const AppliedTopology& departed = planned.hosts.departed;
    const auto loses_hosts = [&planned](const AppliedProcess& one) {
        return !one.cluster.empty() && !planned.pairs.clusters.contains(one.cluster);
    };
    if (departed.links.empty() && std::ranges::none_of(departed.processes, loses_hosts)) co_return;
    const Topology former = with_departed_links(sites, departed);
    const LinkPrimaries primaries = co_await read_link_primaries(world, former);
    for (ClusterFacts& cluster : planned.situation.clusters)
        cluster.role = role_of_site(planned, primaries, cluster.name);
    ClusterPool pool(world, former);
    for (const AppliedLink& one : departed.links) {
        const bool is_idle = primaries.contains(one.name) && primaries.at(one.name) == one.to;
        if (is_idle ||
            std::ranges::count(planned.hosts.file.links, one.name, &AppliedLink::name) > 0)
            continue;
        std::optional<std::int64_t>& lag = planned.unshipped[one.name];
        const Link* const link = former.find_link(one.name);
        if (link == nullptr || !planned.pairs.clusters.contains(one.from) ||
            !planned.pairs.clusters.contains(one.to))
            continue;
        const LinkStatus status =
            co_await link_status(pool, *link, world.now() + kClusterLookTimeout);
        if (status.lag_is_known) lag = status.lag();
    }
    co_await pool.stop();
}

// The links of a pair and of the far standby that it names have their own checks.
Task<void> check_departed_links(runtime::World& world, DeploymentPlan& planned) {
    const Topology& file = planned.topology;
    ClusterPool pool(world, file);
    for (const AppliedLink& link : planned.hosts.departed.links) {
        if (!link.pair.empty() || !link.far_pair.empty() ||
            link.kind != name_of(LinkKind::kReplica) || file.find_link(link.name) != nullptr)
            continue;
        std::set<std::string> ends{link.from, link.to};
        if (const auto second = second_source_of(file, link)) ends.insert(second->value);
        LinkRemoval removal{link.name, {}};
        for (const std::string& name : ends) {
            if (file.find_cluster(name) == nullptr) {
                removal.retires_cluster |=
                    std::ranges::count(
                        planned.hosts.copies.newest.sites, name, &AppliedSite::name
                    ) > 0;
            } else if (planned.pairs.clusters.contains(name)) {
                removal.clusters.insert(name);
            }
        }
        const auto objection = co_await check_link_removal(
            pool, std::move(removal), world.now() + kClusterLookTimeout
        );
        if (objection)
            (objection->is_refusal ? planned.situation.conflicts : planned.pairs.warnings)
                .push_back(objection->text);
    }
    co_await pool.stop();
}

// The links of a replaced site stay, but what they have not shipped remains on the old disks.
Task<void> read_replaced_sources(runtime::World& world, DeploymentPlan& planned) {
    AppliedTopology old = planned.hosts.copies.newest;
    std::erase_if(old.sites, [&planned](const AppliedSite& site) {
        const auto leaves_now = [&site](const AppliedProcess& one) {
            return one.cluster == site.name && !one.is_retired;
        };
        return !starts_empty(planned, site.name) ||
               std::ranges::none_of(planned.hosts.departed.processes, leaves_now);
    });
    if (old.sites.empty()) co_return;
    const auto is_replaced = [&old](const Text& cluster) {
        return std::ranges::count(old.sites, cluster.value, &AppliedSite::name) > 0;
    };
    Topology former = planned.topology;
    std::erase_if(former.clusters, [&](const Cluster& one) { return is_replaced(one.name); });
    former = with_departed_sites(std::move(former), old);
    const LinkPrimaries primaries = co_await read_link_primaries(world, former);
    ClusterPool pool(world, former);
    for (const Link& link : former.links) {
        const std::string& name = link.name.value;
        if (!is_replaced(link.from) ||
            (primaries.contains(name) && primaries.at(name) == link.to.value))
            continue;
        std::optional<std::int64_t>& lag = planned.unshipped[name];
        if (!retires_old_brokers(planned, link.from.value)) continue;
        const LinkStatus status =
            co_await link_status(pool, link, world.now() + kClusterLookTimeout);
        if (status.lag_is_known) lag = status.lag();
    }
    co_await pool.stop();
}

Task<ResetPlan> look_at_resets(runtime::World& world, const DeploymentPlan& planned) {
    const std::vector<AppliedContent>& departed = planned.hosts.departed.contents;
    if (departed.empty()) co_return ResetPlan{};
    std::set<std::string> silent = sealane_clusters(planned.topology);
    std::erase_if(silent, [&planned](const std::string& name) {
        return planned.pairs.clusters.contains(name) || is_brought_up(planned, name);
    });
    const LinkPrimaries primaries = co_await read_link_primaries(world, planned.topology);
    co_return plan_resets(planned.topology, departed, primaries, silent);
}

// A single broker takes its voters from its file, so it stays the only voter until the new brokers
// follow it. Returns whether the file has such a cluster.
Result<bool> keep_single_voters(DeploymentPlan& planned) {
    Topology interim = planned.topology;
    bool is_needed = false;
    for (ClusterFacts& cluster : planned.situation.clusters)
        for (const ProcessFacts& one : planned.situation.processes) {
            if (one.cluster != cluster.name || one.data != BrokerData::kOwn || !one.is_single ||
                cluster.voters == BrokerIds{one.id})
                continue;
            cluster.voters = {one.id};
            interim.find_cluster(cluster.name)->voters = {one.id.value};
            is_needed = true;
        }
    if (!is_needed) return false;
    SEALANE_TRY(const auto processes, wanted_processes(interim));
    for (std::size_t i = 0; i < processes.size() && !processes[i].is_retired; ++i)
        planned.hosts.processes.at(i).want(processes[i].wanted);
    return true;
}

// A secret that a host has already stays as it is, because all hashes would change without its
// mark. OpenSSL skips the mark of a PEM file.
void check_secret_files(DeploymentPlan& planned) {
    std::map<std::string, std::string> marked;  // the contents by the path on the hosts
    std::set<std::string> deployed;             // digests
    for (const PlannedProcess& one : planned.hosts.processes)
        for (const WantedFile& file : one.wanted) {
            if (!file.is_secret || check_no_byte_order_mark("", file.content) ||
                file.content.contains("-----BEGIN"))
                continue;
            marked[file.path] = file.content;
            if (const FileThere* const there = one.file_there(file)) deployed.insert(there->digest);
        }
    if (marked.empty()) return;
    std::map<std::string, std::string> sources;
    for (const HostFolder& folder :
         host_folders(planned.topology).value_or(std::vector<HostFolder>()))
        for (const CopiedFile& key : folder.keys)
            if (marked.contains(key.to)) sources[key.from.front()] = marked.at(key.to);
    for (const auto& [source, content] : sources) {
        if (deployed.contains(identity::sha256_hex(content))) {
            planned.warnings.push_back(
                source + " begins with a byte order mark, which is part of the deployed secret"
            );
        } else {
            planned.pairs.refusals.push_back(
                check_no_byte_order_mark(source, content).error().detail()
            );
        }
    }
}

void warn_of_blanks_in_passwords(DeploymentPlan& planned) {
    std::set<std::string> files;
    const auto add_users = [&files](const DeclaredAccess& access) {
        for (const auto& [user, file] : access.password_files) files.insert(file);
    };
    for (const Cluster& cluster : planned.topology.clusters) {
        add_users(cluster.access);
        if (cluster.sasl && cluster.sasl->mechanism != identity::SaslMechanism::kGssapi)
            files.insert(cluster.sasl->secret_file.value);
    }
    for (const Pair& pair : planned.topology.pairs) add_users(pair.access);
    for (const std::string& file : files) {
        const std::string text = identity::read_secret_text(file).value_or("");
        std::string warning =
            identity::invisible_characters_warning(file, text, identity::SecretBlanks::kKept);
        // A byte order mark has its own checks.
        if (!warning.empty() && !identity::has_byte_order_mark(text))
            planned.warnings.push_back(std::move(warning));
    }
}

Task<Restrictions> look_at_restrictions(runtime::World& world, const DeploymentPlan& planned) {
    std::set<std::string> silent = sealane_clusters(planned.topology);
    for (const std::string& name : planned.pairs.clusters) silent.erase(name);
    co_return resolve_restrictions(
        planned.topology,
        co_await read_restriction_facts(world, planned.topology, std::move(silent))
    );
}

Task<std::vector<std::string>> look_for_harm(runtime::World& world, const DeploymentPlan& planned) {
    auto lines = co_await find_expiring_records(world, planned.topology, planned.contents);
    for (std::string& line :
         co_await find_refused_clients(world, planned.topology, planned.access.losses))
        lines.push_back(std::move(line));
    std::ranges::move(
        ending_protection(
            planned.hosts.copies.newest, planned.topology, planned.pairs.dropped_topics
        ),
        std::back_inserter(lines)
    );
    co_return lines;
}

Status check_skipped(
    const DeploymentPlan& planned, const Topology& sites, const std::string& name
) {
    const AppliedCopies& copies = planned.hosts.copies;
    if (sites.find_cluster(name) != nullptr || copies.hosts.contains(name) ||
        copies.silent.contains(name))
        return {};
    return fail(ErrorCode::kBadConfig, "--skip: the topology has no cluster or host " + name);
}

}  // namespace

Task<Result<DeploymentPlan>> plan_deployment(
    OperationContext context, Topology topology, ProgressSink& progress, DeploymentOptions options
) {
    DeploymentPlan planned;
    planned.topology = std::move(topology);
    SEALANE_CO_TRY(
        planned.hosts, co_await survey_hosts(context, planned.topology, progress, options.forgotten)
    );
    if (context.interrupted()) co_return fail(Error::stopped());
    const Topology sites = with_departed_sites(planned.topology, planned.hosts.departed);
    for (const std::string& name : options.skipped)
        SEALANE_CO_CHECK(check_skipped(planned, sites, name));
    for (const std::string& name : options.moved_tiers)
        if (planned.topology.find_cluster(name) == nullptr)
            co_return fail(
                ErrorCode::kBadConfig, "--tier-moved: the topology has no cluster " + name
            );
    planned.contents = co_await look_at_contents(
        context, planned.topology, context.world.now() + kClusterLookTimeout
    );
    co_await look_at_running_pairs(context.world, planned, sites, options.skipped);
    co_await read_cluster_states(context.world, planned);
    co_await read_departures(context.world, planned, sites);
    co_await check_departed_links(context.world, planned);
    co_await check_dropped_disks(context.world, planned);
    co_await check_tier_changes(context.world, planned, options.moved_tiers);
    SEALANE_CO_TRY(const bool is_interim, keep_single_voters(planned));
    planned.work = plan_steps(planned.situation);
    planned.work.needs_second_round |= is_interim;
    planned.pairs.refusals = planned.work.refusals;
    SEALANE_CO_CHECK(plan_authorities(planned, options.readmitted));
    planned.hosts.file.topology = std::move(options.values);
    SEALANE_CO_CHECK(co_await protect_others_work(context, planned, options.undone));
    planned.hosts.file.shut_out =
        mirrors_to_shut_out(planned.hosts.copies, planned.hosts.file, planned.work);
    co_await read_replaced_sources(context.world, planned);
    planned.resets = co_await look_at_resets(context.world, planned);
    for (PlannedContents& one : planned.contents) expect_to_start(planned, one);
    co_await plan_access(context.world, planned);
    check_secret_files(planned);
    warn_of_blanks_in_passwords(planned);
    auto too_old = co_await find_older_mirrors(context, planned.topology, planned.hosts.processes);
    std::ranges::move(too_old, std::back_inserter(planned.pairs.refusals));
    auto harm = co_await look_for_harm(context.world, planned);
    std::ranges::move(harm, std::back_inserter(planned.harm));
    planned.restrictions = co_await look_at_restrictions(context.world, planned);
    planned.pods =
        co_await compare_configurations(context.world, planned.topology, &HostFolder::in_pod);
    std::ranges::copy(planned.pods.warnings, std::back_inserter(planned.warnings));
    co_return planned;
}

bool starts_empty(const DeploymentPlan& planned, const std::string& cluster) {
    bool has_broker = false;
    for (const PlannedProcess& one : planned.hosts.processes) {
        if (one.process.cluster != cluster || one.is_retired) continue;
        if (one.trouble || one.there.active || one.has_data()) return false;
        has_broker = true;
    }
    return has_broker;
}

bool any_pending(const DeploymentPlan& planned) {
    return !pending_lines(planned).empty();
}

bool any_work(const DeploymentPlan& planned) {
    return !planned.work.steps.empty() || !planned.access.changes.empty() ||
           !planned.resets.due.empty() ||
           planned.hosts.file.shut_out != planned.hosts.copies.newest.shut_out ||
           planned.hosts.file.retired_authorities !=
               planned.hosts.copies.newest.retired_authorities ||
           std::ranges::any_of(planned.contents, &ContentPlan::has_work, &PlannedContents::plan);
}

}  // namespace sealane::topology
