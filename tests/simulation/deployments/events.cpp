#include "tests/simulation/deployments/events.hpp"

#include "common/base/text.hpp"
#include "common/config/pair_logs.hpp"
#include "common/identity/certificate_facts.hpp"
#include "tests/simulation/accidents/data_directory.hpp"
#include "tests/simulation/deployments/claims.hpp"
#include "tests/simulation/deployments/operator.hpp"

#include <algorithm>
#include <functional>

namespace sealane::simulation::deployments {
namespace {

using Subjects = std::vector<std::string>;

Subjects any_cluster(const Layout& layout) {
    return layout.clusters();
}

Subjects places_where(const Layout& layout, bool (*fits)(const Place&)) {
    Subjects names;
    for (const Place& place : layout.places)
        if (fits(place)) names.push_back(place.name);
    return names;
}

Subjects any_site(const Layout& layout) {
    return layout.names_in(Tier::kSite);
}

Subjects any_single_site(const Layout& layout) {
    return places_where(layout, [](const Place& one) {
        return one.tier == Tier::kSite && !one.is_pair();
    });
}

Subjects any_clonable_site(const Layout& layout) {
    return places_where(layout, [](const Place& one) {
        return one.tier == Tier::kSite && !one.is_pair() && !one.is_kafka;
    });
}

// The manual advises against snapshots for the clusters around a pair.
Subjects any_restorable(const Layout& layout) {
    return places_where(layout, [](const Place& one) {
        return one.tier != Tier::kFarStandby && one.tier != Tier::kWitness && !one.is_pair();
    });
}

Subjects any_pair(const Layout& layout) {
    return places_where(layout, [](const Place& one) { return one.is_pair(); });
}

// A stated limit: if compaction has removed the records that a renewal compares, the link from the
// pair replicates whole partitions again.
Subjects any_abandonable_pair(const Layout& layout) {
    return layout.choices.meets("cleanup=compact") ? Subjects{} : any_pair(layout);
}

// Validation refuses a refill between regions that may have spread a site differently.
Subjects any_replaceable_region(const Layout& layout) {
    if (layout.choices.meets("partitions=spread")) return {};
    return places_where(layout, [](const Place& one) {
        return one.tier == Tier::kRegion && !one.is_pair();
    });
}

Subjects any_tiered_cluster(const Layout& layout) {
    Subjects names = layout.clusters();
    std::erase_if(names, [&layout](const std::string& name) { return !layout.has_tier(name); });
    return names;
}

// The first region that serves share groups; empty if none does.
std::string region_for_workers(const Layout& layout) {
    for (const std::string& name : layout.names_in(Tier::kRegion))
        if (layout.has_workers(layout.place_of(name))) return name;
    return "";
}

Subjects any_site_with_workers(const Layout& layout) {
    Subjects names = any_site(layout);
    std::erase_if(names, [&layout](const std::string& name) {
        return !layout.has_workers(layout.place_of(name)) || region_for_workers(layout).empty();
    });
    return names;
}

Subjects the_group(const Layout&) {
    return {kGroup};
}

Subjects the_backed_up_place(const Layout& layout) {
    return {std::string(layout.choices["backup"])};
}

Subjects the_file(const Layout&) {
    return {"topology"};
}

Subjects any_edit(const Layout& layout) {
    Subjects edits;
    for (const Option& option : option_table()) {
        if (!option.is_editable) continue;
        for (const Option::Value& value : option.values) {
            Choices edited = layout.choices;
            edited.set(option.name, value.name);
            if (edited != layout.choices && is_allowed(edited))
                edits.push_back(concat(option.name, "=", value.name));
        }
    }
    return edits;
}

void power_outage(Deployment& deployment, const std::string& cluster) {
    deployment.machines.switch_off(cluster);
    check_during_fault(deployment);
    deployment.bring_back(cluster);
}

void network_outage(Deployment& deployment, const std::string& cluster) {
    deployment.machines.disconnect(cluster);
    check_during_fault(deployment);
    deployment.machines.reconnect_all();
}

// Only the route from the site to the last region fails, so the operator still reaches both.
void route_outage(Deployment& deployment, const std::string& site) {
    const Layout& layout = deployment.layout;
    const Place& region = layout.place_of(layout.names_in(Tier::kRegion).back());
    for (const std::string& from : layout.place_of(site).clusters)
        for (const std::string& to : region.clusters) deployment.machines.cut_between(from, to);
    check_during_fault(deployment);
    deployment.machines.reconnect_all();
}

// Consumers cannot read old records meanwhile, so only the writes are judged before it ends.
void tier_outage(Deployment& deployment, const std::string& cluster) {
    Disk::Faults& bucket = deployment.machines.tier_volume(cluster)->faults;
    for (bool* fault : {&bucket.hangs, &bucket.write_fails}) {
        *fault = true;
        deployment.wait(8s);
        for (const std::string& site : deployment.applications.write())
            deployment.report("failed-write", site + " refuses records while a bucket fails");
        deployment.wait(3s);
        *fault = false;
    }
    deployment.wait(3s);
}

void rebuild_cluster(Deployment& deployment, const std::string& cluster) {
    deployment.destroy(cluster);
    check_during_fault(deployment);
    deployment.bring_back(cluster);
}

// Returns the function that later takes the cluster back to this moment, and leaves it switched
// off.
std::function<void()> take_snapshots(Deployment& deployment, const std::string& cluster) {
    const RecordId first_lost = deployment.applications.ledger().size();
    std::map<std::string, DirectorySnapshot> snapshots;
    for (const std::string& host : deployment.layout.broker_hosts(cluster))
        snapshots[host] = take_snapshot(deployment.machines.disk(host), kBrokerData);
    return [&deployment, cluster, first_lost, snapshots] {
        deployment.machines.switch_off(cluster);
        for (const auto& [host, snapshot] : snapshots)
            restore_snapshot(deployment.machines.disk(host), snapshot);
        deployment.note_loss(deployment.layout.place_of(cluster), first_lost);
    };
}

void restore_cluster(Deployment& deployment, const std::string& cluster) {
    const auto restore = take_snapshots(deployment, cluster);
    deployment.applications.write();
    deployment.wait(3s);
    restore();
    deployment.bring_back(cluster);
}

void run_or_report(
    Deployment& deployment, const std::string& line, const char* host = kHeadOffice
) {
    if (const Reply reply = deployment.shell.run(line, host); !reply.succeeded())
        deployment.report("refused", line + ": " + reply.summary());
}

// This is the manual's procedure. The place goes back to the time of the sites' last record.
void restore_backup(Deployment& deployment, const std::string& name) {
    Applications& applications = deployment.applications;
    const Place& place = deployment.layout.place_of(name);
    const std::string time = identity::to_utc_text({applications.ledger().back().timestamp_ms});
    applications.write();
    deployment.wait(3s);
    if (applications.group_place() == name) applications.stop_group();
    deployment.queues.stop_at(name);
    for (const std::string& site : place.sources)
        run_or_report(deployment, concat("sealane link pause ", site, "->", name));
    run_or_report(
        deployment,
        concat("sealane backup restore vault --replace ", place.as_flag(), " --time=", time),
        kAtBackup
    );
    if (deployment.has_failed()) return;
    // A pair's standby names the replaced topic until it has heard of the new one.
    if (place.is_pair()) deployment.wait(3s);
    check_restored(deployment, place);
    deployment.note_loss(place, deployment.settled);
    deployment.has_deleted_topic = true;
    for (const std::string& site : place.sources)
        run_or_report(deployment, concat("sealane link resume ", site, "->", name));
}

void open_site(Deployment& deployment, const std::string&) {
    deployment.bring_back(deployment.layout.add_site().name);
}

// A new site starts from a disk image of an old one.
void clone_site(Deployment& deployment, const std::string& site) {
    Layout& layout = deployment.layout;
    Machines& machines = deployment.machines;
    Place& clone = layout.add_site();
    clone.partitions = layout.place_of(site).partitions;
    machines.switch_off(site);
    restore_snapshot(
        machines.disk(layout.broker_hosts(clone.name).front()),
        take_snapshot(machines.disk(layout.broker_hosts(site).front()), kBrokerData)
    );
    deployment.clones.insert(clone.name);
    deployment.bring_back(site);
}

void grow_site_topic(Deployment& deployment, const std::string& name) {
    Place& site = deployment.layout.place_of(name);
    site.partitions += 2;
    deployment.administer_topic(site, "grow", std::to_string(site.partitions));
}

void add_field(Deployment& deployment, const std::string& site) {
    ++deployment.layout.place_of(site).added_fields;
}

void grow_declared_topics(Deployment& deployment, const std::string&) {
    for (Place& place : deployment.layout.places)
        if (place.is_aggregate()) place.partitions += 3;
    deployment.apply();
}

void recreate_topic(Deployment& deployment, const std::string& site) {
    deployment.delete_topic(deployment.layout.place_of(site));
    deployment.applications.give_up(site, SentRecord::Fate::kDestroyed);
    deployment.create_topic(deployment.layout.place_of(site));
}

void expire_records(Deployment& deployment, const std::string& site) {
    deployment.wait(3s);
    deployment.administer_topic(deployment.layout.place_of(site), "trim", "--offset=end");
    deployment.applications.give_up(site, SentRecord::Fate::kExpired);
}

// The site is offline for longer than it keeps its records.
void outlast_retention(Deployment& deployment, const std::string& site) {
    deployment.machines.disconnect(site);
    check_during_fault(deployment);
    expire_records(deployment, site);
    deployment.machines.reconnect_all();
}

void edit_file(Deployment& deployment, const std::string& assignment) {
    Choices& choices = deployment.layout.choices;
    if (assignment.starts_with("partitions=")) deployment.earlier_placement = choices["partitions"];
    choices.set(assignment);
    deployment.apply();
}

std::string other_region(const std::string& region) {
    return region == "east" ? "west" : "east";
}

// This is the manual's procedure. Afterwards the region must have all that its sibling had.
void replace_region(Deployment& deployment, const std::string& name) {
    // The operator may have undone the edit that allowed a refill.
    if (any_replaceable_region(deployment.layout).empty()) return rebuild_cluster(deployment, name);
    Place& region = deployment.layout.place_of(name);
    deployment.destroy(name);
    check_during_fault(deployment);
    region.refilled_from = other_region(name);
    deployment.held[name] = deployment.held[region.refilled_from];
    deployment.bring_back(name);
    check_quiet_moment(deployment);
    if (deployment.has_failed()) return;
    region.refilled_from.clear();
    deployment.apply();
}

void move_group(Deployment& deployment, const std::string&) {
    Applications& applications = deployment.applications;
    const std::string from = applications.group_place();
    const Reply rehearsal = deployment.shell.run(
        concat("sealane drill run --rehearse --link=", from, "->", other_region(from))
    );
    applications.stop_group();
    applications.write();
    deployment.wait(2s);
    // The group resumes at its first unread record, and these precede all that are newer.
    const std::set<RecordId> old = deployment.held[other_region(from)];
    const bool is_past_old = applications.group().has_read(old);
    applications.group().take_reread();
    applications.start_group(other_region(from));
    check_quiet_moment(deployment);
    for (const RecordId id : applications.group().take_reread())
        if (is_past_old && old.contains(id))
            deployment.report("read-again", applications.ledger().at(id).text());
    check_rehearsal(deployment, rehearsal);
}

// The group moves because its region has lost power.
void evacuate_group(Deployment& deployment, const std::string&) {
    const std::string from = deployment.applications.group_place();
    deployment.machines.switch_off(from);
    deployment.applications.write();
    deployment.applications.start_group(other_region(from));
    power_outage(deployment, from);
}

// The site's share group leaves a backlog, and works it off at a region.
void move_workers(Deployment& deployment, const std::string& site) {
    deployment.queues.stop_at(site);
    deployment.applications.write();
    deployment.wait(10s);
    deployment.queues.move(site, region_for_workers(deployment.layout), deployment.settled);
}

void switch_over(Deployment& deployment, const std::string& place) {
    run_or_report(
        deployment, "sealane switchover " + deployment.layout.place_of(place).name_in_file()
    );
}

// The standby's mirrors reach only the broker that leads the log of the pair's groups. So the
// standby gets the acknowledgements of jobs that it lacks.
void replicate_only_groups(Deployment& deployment, const Place& pair, const std::string& standby) {
    const TopicPartition log{config::pair_groups_log(pair.name_in_file()), PartitionId(0)};
    const auto leader = deployment.applications.leader_at(standby, log);
    if (!leader) return deployment.report("unreadable", log.topic + " has no leader at " + standby);
    for (const std::string& broker : deployment.layout.broker_hosts(standby))
        for (const std::string& mirror : deployment.layout.mirror_hosts(standby))
            if (broker != concat(standby, "-", leader->value))
                deployment.machines.cut_hosts(mirror, broker);
}

enum class SiteAtRejoin : std::uint8_t { kOnline, kOff };

// The pair of east loses its primary while a site is restored. If the pair is asynchronous, that
// primary has the last copies of the records that the site has lost.
template <SiteAtRejoin kSite>
void restore_during_failover(Deployment& deployment, const std::string& site) {
    Machines& machines = deployment.machines;
    const Place& pair = deployment.layout.place_of("east");
    const std::string primary = read_status(deployment).primaries[pair.name_in_file()];
    if (primary.empty()) return deployment.report("false-alarm", "the pair has no primary");
    const std::string& standby = pair.clusters[pair.clusters[0] == primary ? 1 : 0];
    const bool is_asynchronous = !deployment.layout.choices.has("pair-mode");
    const bool keeps_groups =
        is_asynchronous && pair.brokers > 1 && deployment.layout.has_workers(pair);
    if (keeps_groups) {
        replicate_only_groups(deployment, pair, standby);
    } else if (is_asynchronous) {
        machines.disconnect(standby);
    }
    const auto restore = take_snapshots(deployment, site);
    // The workers are still busy with some of these records when the primary is lost.
    for (int round = 0; round < (keeps_groups ? 3 : 1); ++round) deployment.applications.write();
    deployment.wait(keeps_groups ? 1s : 3s);
    const auto stranded = deployment.applications.read(pair);
    if (!stranded) return deployment.report("unreadable", pair.name);
    machines.switch_off(primary);
    // Otherwise the mirrors would write their queued records when the route returns.
    if (keeps_groups)
        for (const std::string& mirror : deployment.layout.mirror_hosts(standby))
            machines.crash(mirror);
    restore();
    deployment.bring_back(site);
    // The site now has more records than before, so its offsets do not show the restore.
    for (int round = 0; round < 3; ++round) deployment.applications.write();
    machines.reconnect_all();
    // A sibling region reports what the site has lost only after its link's renewal, which is one
    // of the operator's last steps here.
    follow_advice(deployment, 45s);
    check_during_fault(deployment);
    if (kSite == SiteAtRejoin::kOff) machines.switch_off(site);
    deployment.bring_back(primary);
    if (kSite == SiteAtRejoin::kOff) {
        deployment.wait(5s);
        // The site is the more urgent repair, so the status does not advise this yet.
        deployment.shell.run("sealane rejoin " + pair.name_in_file());
        deployment.bring_back(site);
    }
    check_quiet_moment(deployment);
    check_salvaged(deployment, pair, ids_in(*stranded));
}

void switch_to_far_standby(Deployment& deployment, const std::string& name) {
    const Place& pair = deployment.layout.place_of(name);
    run_or_report(deployment, concat("sealane switchover ", pair.name_in_file(), " far"));
    // The far link replicates only start offsets, now and in the failback.
    deployment.queues.allow_recent_repeats(name);
    check_at_far_standby(deployment);
    deployment.queues.allow_recent_repeats(name);
}

// One side of the far link writes while the other is cut off, and then loses power. The operator
// fails over as the status advises. Returns the records that the lost side had.
std::set<RecordId> fail_over_far_link(
    Deployment& deployment, const Place& pair, const Subjects& lost, const Subjects& surviving
) {
    Machines& machines = deployment.machines;
    for (const std::string& one : lost)
        for (const std::string& other : surviving) machines.cut_between(one, other);
    deployment.applications.write();
    deployment.wait(3s);
    const auto stranded = deployment.applications.read(pair);
    if (!stranded) {
        deployment.report("unreadable", pair.name);
        return {};
    }
    for (const std::string& cluster : lost) machines.switch_off(cluster);
    machines.reconnect_all();
    deployment.loses_side_of_far_link = true;
    deployment.wait(12s);
    follow_advice(deployment, 30s);
    deployment.loses_side_of_far_link = false;
    for (const std::string& site : deployment.applications.write())
        deployment.report("failed-write", site + " refuses records after the advised failover");
    check_during_fault(deployment);
    return ids_in(*stranded);
}

void end_loss(
    Deployment& deployment,
    const Place& pair,
    const Subjects& lost,
    const std::set<RecordId>& stranded
) {
    if (deployment.has_failed()) return;
    for (const std::string& cluster : lost) deployment.machines.switch_on(cluster);
    deployment.apply();
    check_quiet_moment(deployment);
    check_salvaged(deployment, pair, stranded);
}

void lose_near_sites(Deployment& deployment, const std::string& name) {
    const Place& pair = deployment.layout.place_of(name);
    const Subjects near{pair.clusters[0], pair.clusters[1]};
    end_loss(deployment, pair, near, fail_over_far_link(deployment, pair, near, {"far"}));
}

// If the second cluster was the standby, it may take over from the first before that returns.
void lose_near_sites_for_unequal_times(Deployment& deployment, const std::string& name) {
    const Place& pair = deployment.layout.place_of(name);
    const auto stranded =
        fail_over_far_link(deployment, pair, {pair.clusters[0], pair.clusters[1]}, {"far"});
    deployment.bring_back(pair.clusters[1]);
    deployment.wait(30s);
    end_loss(deployment, pair, {pair.clusters[0]}, stranded);
}

// The far standby is lost when the near clusters have heard of its takeover, but have not rejoined.
void abandon_far_standby(Deployment& deployment, const std::string& name) {
    const Place& pair = deployment.layout.place_of(name);
    const Subjects near{pair.clusters[0], pair.clusters[1]};
    // No route is cut, because an aggregate repeats what the far standby lacked: a stated limit.
    auto stranded = fail_over_far_link(deployment, pair, near, {});
    if (deployment.has_failed()) return;
    for (const std::string& cluster : near) deployment.machines.switch_on(cluster);
    deployment.apply();
    deployment.wait(20s);
    stranded.merge(fail_over_far_link(deployment, pair, {"far"}, near));
    end_loss(deployment, pair, {"far"}, stranded);
}

void lose_far_primary(Deployment& deployment, const std::string& name) {
    const Place& pair = deployment.layout.place_of(name);
    switch_to_far_standby(deployment, name);
    if (deployment.has_failed()) return;
    const Subjects near{pair.clusters[0], pair.clusters[1]};
    end_loss(deployment, pair, {"far"}, fail_over_far_link(deployment, pair, {"far"}, near));
}

constexpr EventKind kEventKinds[] = {
    {"power-outage", 2, "", any_cluster, power_outage},
    {"network-outage", 1, "", any_cluster, network_outage},
    {"rebuild", 4, "", any_cluster, rebuild_cluster},
    {"replace", 4, "regions=2", any_replaceable_region, replace_region},
    {"restore", 2, "", any_restorable, restore_cluster},
    {"restore-backup", 4, "backup", the_backed_up_place, restore_backup},
    {"add-site", 1, "", the_file, open_site},
    {"clone", 1, "", any_clonable_site, clone_site},
    {"grow", 1, "", any_site, grow_site_topic},
    {"grow-declared", 2, "declared-partitions", the_file, grow_declared_topics},
    {"add-field", 2, "schemas", any_site, add_field},
    {"recreate", 1, "", any_site, recreate_topic},
    {"expire", 2, "cleanup=delete", any_site, expire_records},
    {"outlast-retention", 2, "cleanup=delete", any_single_site, outlast_retention},
    {"edit", 1, "", any_edit, edit_file},
    {"move", 4, "groups-links", the_group, move_group},
    {"evacuate", 4, "groups-links", the_group, evacuate_group},
    {"switchover", 3, "pair", any_pair, switch_over},
    {"far-drill", 4, "far-standby=member", any_pair, switch_to_far_standby},
    {"far-takeover", 4, "far-standby=member", any_pair, lose_near_sites},
    {"far-uneven-return", 3, "far-standby=member", any_pair, lose_near_sites_for_unequal_times},
    {"far-abandoned", 3, "far-standby=member", any_abandonable_pair, abandon_far_standby},
    {"far-loss", 3, "far-standby=member", any_pair, lose_far_primary},
    {"restore-in-failover",
     3,
     "pair=first-region",
     any_site,
     restore_during_failover<SiteAtRejoin::kOnline>},
    {"rejoin-without-site",
     3,
     "pair=first-region",
     any_site,
     restore_during_failover<SiteAtRejoin::kOff>},
    // plan.cpp expects the kinds without a weight last.
    {"tier-outage", 0, "tier", any_tiered_cluster, tier_outage},
    {"move-workers", 0, "share-groups=linked", any_site_with_workers, move_workers},
    {"route-outage", 0, "", any_site, route_outage},
};

}  // namespace

std::vector<std::string> EventKind::subjects(const Layout& layout) const {
    return needs.empty() || layout.choices.meets(needs) ? candidates(layout) : Subjects{};
}

std::span<const EventKind> event_table() {
    return kEventKinds;
}

const EventKind* find_event_kind(std::string_view name) {
    const EventKind* const found = std::ranges::find(kEventKinds, name, &EventKind::name);
    return found == std::end(kEventKinds) ? nullptr : found;
}

}  // namespace sealane::simulation::deployments
