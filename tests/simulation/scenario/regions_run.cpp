#include "tests/simulation/scenario/regions_run.hpp"

#include "common/base/coverage_marks.hpp"
#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/link/root_queries.hpp"
#include "tests/simulation/scenario/recovery_commands.hpp"
#include "tests/simulation/scenario/region_groups.hpp"
#include "tests/simulation/scenario/topology_servers.hpp"
#include "topology/recovery/source_renewal.hpp"
#include "topology/verify/link_verifier.hpp"

#include <algorithm>
#include <deque>

namespace sealane::simulation::regions {
namespace {

using checker::LogContent;
using runtime::Task;

constexpr Duration kRegionsLimit = 120s;

std::string regions_file(Layout layout) {
    std::string domains;
    std::string clusters = "clusters:\n";
    std::string mirrors = "mirrors:\n";
    std::string crossings = "crossings:\n";
    std::string links = "links:\n";
    for (const std::string& name : all_clusters()) {
        domains += concat("  - {name: ", name, "}\n");
        clusters += concat("  - {name: ", name, ", domain: ", name, ", datacenter: ", name);
        clusters += ", options: {offsets.topic.num.partitions: 1, ";
        clusters += "transaction.state.log.num.partitions: 1}, brokers: [{id: 1, ";
        clusters += concat("listeners: [{name: tls, address: '", name, ":9092'}]}]}\n");
        mirrors += concat("  - {domain: ", name, ", host: m-", name, ", address: 'm-", name);
        mirrors += concat(":9790', admin: 'm-", name, ":9744'}\n");
    }
    const auto add_link =
        [&](std::string_view from, std::string_view to, std::string_view topics = "trips") {
            const std::string flow =
                concat("  - {from: ", from, ", to: ", to, ", topics: [", topics, "]");
            crossings += flow + ", why: aggregation}\n";
            links += flow + ", kind: aggregate";
            if (to == kRegions[0])
                links += ", topic_config: {override: {sealane.relay.only: true}}";
            links += "}\n";
        };
    for (const char* region : kRegions) {
        for (const char* site : kSites) add_link(site, region);
        add_link(region, kGlobal);
    }
    if (layout != Layout::kTiers) add_link(kSites[0], kGlobal);
    if (layout == Layout::kWithRelayingShortcut) add_link(kSites[1], kSites[0], "'fares.*'");
    add_groups_links(crossings, links);
    return "version: 1\nname: regions\ndomains:\n" + domains + "datacenters:\n" + domains +
           clusters + mirrors + crossings + links;
}

Task<Status> create_trips(topology::ClusterPool& pool, std::string site) {
    SEALANE_CO_TRY(auto* const cluster, pool.get(site));
    client::NewTopic topic;
    topic.name = kTrips;
    topic.partitions = 1;
    const auto created =
        co_await client::Admin(*cluster).create_topic(topic, pool.world().now() + 5s);
    if (created || created.error().code() == ErrorCode::kTopicAlreadyExists) co_return Status{};
    co_return fail(created.error());
}

Task<Status> renew_link(topology::ClusterPool& pool, const topology::Link& link) {
    SEALANE_CO_TRY(
        const auto plan, co_await topology::plan_source_renewal(pool, link, std::nullopt, 5s)
    );
    // As in `link renew`, a plan without changes runs too: it restarts the stopped partitions.
    co_return co_await topology::run_source_renewal(pool, plan, 5s);
}

Task<Status> verify_all_of(
    topology::ClusterPool& pool, const topology::Link& link, std::int64_t records
) {
    SEALANE_CO_TRY(auto* const source, pool.get(link.from.value));
    SEALANE_CO_TRY(auto* const target, pool.get(link.to.value));
    const auto ignore = [](std::int64_t) {};
    SEALANE_CO_TRY(
        const auto verdict,
        co_await topology::verify_link(*source, *target, link, ignore, pool.world().now() + 10s)
    );
    if (verdict.different() == 0 && verdict.behind() == 0 && verdict.compared() == records)
        co_return Status{};
    co_return fail(
        ErrorCode::kCorrupt,
        concat(verdict.compared(), " of ", records, " compared, ", verdict.different(), " differ")
    );
}

Task<Status> expect_no_gap(topology::ClusterPool& pool) {
    SEALANE_CO_TRY(auto* const cluster, pool.get(kGlobal));
    const kafka::MirrorRootsRequest request{kTrips, PartitionId(0), true};
    SEALANE_CO_TRY(
        const auto map, co_await client::request_roots(*cluster, request, pool.world().now() + 5s)
    );
    for (const kafka::RootState& root : map.roots)
        if (root.missing(kafka::kHoleInLedger) + root.missing(kafka::kHoleUnknown) > 0 ||
            !root.forks.empty())
            co_return fail(ErrorCode::kCorrupt, "a gap or a fork in " + root.origin.cluster_id);
    co_return Status{};
}

void check_once(const std::string& cluster, const LogContent& log, Violations& found) {
    std::set<checker::WrittenRecord> seen;
    for (const checker::LogRecord& one : log) {
        if (seen.insert(one.record).second) continue;
        found.push_back({"doubled", one.record.text() + " is twice at " + cluster});
        return;
    }
}

// Each writer's records at the source are, in their order, the first ones of it at the target.
void check_arrival(
    const std::string& link, const LogContent& source, const LogContent& target, Violations& found
) {
    std::map<std::string, std::deque<std::int64_t>> arrived;
    for (const checker::LogRecord& one : target)
        arrived[one.record.writer].push_back(one.record.number);
    for (const checker::LogRecord& one : source) {
        std::deque<std::int64_t>& next = arrived[one.record.writer];
        if (next.empty() || next.front() != one.record.number) {
            found.push_back(
                {next.empty() ? "not-carried" : "reordered", one.record.text() + " on " + link}
            );
            return;
        }
        next.pop_front();
    }
}

}  // namespace

std::vector<std::string> all_clusters() {
    return {kSites[0], kSites[1], kSites[2], kRegions[0], kRegions[1], kGlobal};
}

TopicPartition trips() {
    return {kTrips, PartitionId(0)};
}

std::vector<std::string> hosts_of(const std::string& cluster) {
    return {cluster, "m-" + cluster};
}

Run::Run(std::uint64_t seed, Layout layout, const ScenarioOptions& options)
    : sites_(seed, regions_file(layout), options) {
    result_.seed = seed;
}

void Run::command(const std::string& violation, const std::string& what, const Command& body) {
    const auto attempt = [&](SimWorld& world) -> Task<Status> {
        topology::ClusterPool pool(world, sites_.topology());
        Status done = co_await body(pool);
        co_await pool.stop();
        co_return done;
    };
    if (!result_.violations.empty()) return;
    if (const Status done = sites_.run({{what, "operator", attempt}}, kRegionsLimit); !done)
        result_.violations.push_back({violation, done.error().detail()});
}

void Run::create_topic(const std::string& site) {
    command("refused", "create the topic at " + site, [&](auto& pool) {
        return create_trips(pool, site);
    });
}

void Run::open_site(const std::string& site) {
    create_topic(site);
    Writer& writer = writers_.emplace_back();
    writer.state.name = concat(site, "/", rebuilds_[site]++);
    writer.state.partition = trips();
    writer.state.clusters = {site};
    writer.state.transactional = site == kSites[1] && sites_.simulator().rng().chance(1, 3);
    writer.state.transaction_timeout = 3s;
    writer.state.pause_max = 500ms;
    writer.process = sites_.start(
        "c-" + site, moving_writer_program(sites_.topology(), writer.state, sites_.simulator())
    );
}

void Run::start_check(std::unique_ptr<Check> check) {
    checks_.emplace_back(std::move(check))->start(sites_);
}

void Run::check_during_faults() {
    for (const auto& check : checks_) check->during_faults(sites_, result_.violations);
}

void Run::lose(const std::string& cluster) {
    sites_.say("LOSE " + cluster);
    result_.notes += (result_.notes.empty() ? "lost " : ", lost ") + cluster;
    for (Writer& writer : writers_)
        if (writer.state.clusters.front() == cluster) writer.process.reset();
    sites_.destroy(hosts_of(cluster));
    for (const auto& check : checks_) check->on_lost(cluster);
}

void Run::rebuild(const std::string& cluster) {
    sites_.say("REBUILD " + cluster);
    // The end of an earlier fault may have restarted the broker, whose log is now lost again.
    if (sites_.server(cluster).running()) {
        SEALANE_MARK("lost-cluster-runs-again");
        for (const auto& check : checks_) check->on_lost(cluster);
    }
    sites_.rebuild(hosts_of(cluster));
    if (std::ranges::count(kSites, cluster) > 0) open_site(cluster);
}

DirectorySnapshot Run::snapshot(const std::string& region) {
    SimProcess& broker = sites_.server(region);
    sites_.destroy({region});
    DirectorySnapshot taken = take_snapshot(broker.disk(), "/var/lib/sealane");
    SEALANE_ASSERT(!taken.files.empty());
    broker.start();
    return taken;
}

void Run::restore(const std::string& region, const DirectorySnapshot& snapshot) {
    sites_.say("RESTORE " + region);
    result_.notes += (result_.notes.empty() ? "restored " : ", restored ") + region;
    sites_.destroy({region});
    for (const auto& check : checks_) check->on_lost(region);
    SimProcess& broker = sites_.server(region);
    restore_snapshot(broker.disk(), snapshot);
    broker.start();
}

void Run::renew_links_from(const std::string& cluster) {
    for (const topology::Link& link : sites_.topology().links)
        if (link.from == cluster && link.kind == topology::LinkKind::kAggregate)
            command("refused", "renew " + link.name.value, [&](auto& pool) {
                return renew_link(pool, link);
            });
}

void Run::expect_progress_without(const std::string& region) {
    std::set<std::string> acknowledged;
    for (const Writer& writer : writers_)
        if (writer.process)
            acknowledged.insert(writer.state.acknowledged.begin(), writer.state.acknowledged.end());
    if (const auto missing = await_records(kGlobal, std::move(acknowledged)); !missing.empty())
        result_.violations.push_back({"no-progress", *missing.begin() + " waits for " + region});
}

std::set<std::string> Run::await_records(
    const std::string& cluster, std::set<std::string> missing
) {
    for (const Instant limit = now() + kRegionsLimit; !missing.empty() && now() < limit;) {
        sites_.simulator().run_for(2s);
        WholeCluster whole;
        const auto reader =
            sites_.start("reader", whole_reader_program(sites_.topology(), cluster, whole));
        sites_.simulator().run_until([&whole] { return whole.done; }, limit);
        for (const checker::LogRecord& one : whole.logs[trips()]) missing.erase(one.record.text());
    }
    return missing;
}

ScenarioResult Run::finish() {
    for (Writer& writer : writers_) writer.state.stop = true;
    const auto have_finished = [this] {
        return std::ranges::all_of(writers_, [](const Writer& one) {
            return !one.process || one.state.finished;
        });
    };
    if (!sites_.simulator().run_until(have_finished, now() + kRegionsLimit))
        result_.violations.push_back({"no-progress", "a writer has not finished"});
    if (result_.violations.empty()) judge();
    for (const Writer& writer : writers_)
        result_.acknowledged += std::ssize(writer.state.acknowledged);
    sites_.finish(result_);
    return std::move(result_);
}

Violations Run::compare(std::map<std::string, WholeCluster>& records) {
    Violations found;
    for (auto& [name, whole] : records) check_once(name, whole.logs[trips()], found);
    for (const topology::Link& link : sites_.topology().links)
        if (link.kind == topology::LinkKind::kAggregate && link.topics.selects(kTrips))
            check_arrival(
                link.name.value,
                records[link.from.value].logs[trips()],
                records[link.to.value].logs[trips()],
                found
            );
    if (records[kGlobal].logs[trips()].empty()) found.push_back({"unreadable", kGlobal});
    return found;
}

void Run::judge() {
    std::map<std::string, WholeCluster> records;
    const Instant limit = now() + kRegionsLimit;
    do {
        sites_.simulator().run_for(3s);
        records = sites_.read_records().value_or(decltype(records){});
        result_.violations = compare(records);
    } while (!result_.violations.empty() && now() < limit);
    for (const topology::Link& link : sites_.topology().links) {
        if (link.to.value != kGlobal) continue;
        const auto count = std::ssize(records[link.from.value].logs[trips()]);
        command("diverged", "verify " + link.name.value, [&](auto& pool) {
            return verify_all_of(pool, link, count);
        });
        command(
            "unhealthy-link",
            link.name.value,
            [&](topology::ClusterPool& pool) -> Task<Status> {
                const auto status = co_await run_recovery_command(
                    pool.world(), sites_.topology(), link, RecoveryCommand::kStatus
                );
                co_return status ? Status{} : fail(status.error());
            }
        );
    }
    command("overstated-loss", "read the origins", expect_no_gap);
    if (!result_.violations.empty()) return;
    for (const auto& check : checks_) check->finish(sites_, records, result_.violations);
}

}  // namespace sealane::simulation::regions
