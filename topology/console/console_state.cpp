#include "topology/console/console_state.hpp"

#include "common/base/printable.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/console/data_watch.hpp"
#include "topology/demo/admin_addresses.hpp"
#include "topology/demo/demo_home.hpp"
#include "topology/links/backup_status.hpp"
#include "topology/links/link_watch.hpp"
#include "topology/links/surveyor.hpp"
#include "topology/model/quorum.hpp"
#include "topology/model/remote_sites.hpp"
#include "topology/status/deployment_status.hpp"

#include <boost/json/serialize.hpp>

#include <algorithm>
#include <filesystem>

namespace sealane::topology {

using runtime::Task;

namespace {

constexpr Duration kWatchedPace = 1s;
constexpr Duration kIdlePace = 5s;
constexpr Duration kWatchedFor = 30s;  // after somebody has asked
// A cluster that does not answer for so long is shown as unavailable.
constexpr ResponseTimeout kClusterPatience{2s};
constexpr ResponseTimeout kStatePatience{4s};
constexpr ResponseTimeout kLinkPatience{10s};
// Thousands of links are looked at in turn: so much time for each.
constexpr Duration kLinkShare = 5ms;
constexpr Duration kPartitionShare = 1ms;
constexpr Duration kSlowestScan = 10s;
constexpr Duration kEventfulFor = 30s;
// A page that hears nothing for longer knows that nobody is there.
constexpr Duration kBeat = 2s;
constexpr Duration kGather = 100ms;

OfferedCommands offered_commands(const ConsoleContext& context, const Topology& topology) {
    if (context.bootstrap) return {.access = context.bootstrap_flags};
    OfferedCommands commands;
    const bool is_demo = topology.file == context.home.topology_file();
    if (!is_demo) {
        commands.place = {{"topology", std::filesystem::absolute(topology.file).string()}};
    } else if (context.home.directory() != DemoHome::at("").directory()) {
        commands.place = {{"home", context.home.directory()}};
    }
    return commands;
}

std::string line_of(const boost::json::object& document) {
    return printable_json(boost::json::serialize(document));
}

}  // namespace

ConsoleState::ConsoleState(ConsoleContext context, const Topology& topology)
    : context_(std::move(context)),
      topology_(topology),
      commands_(offered_commands(context_, topology)),
      mirrors_(mirror_addresses(topology, context_.home)),
      pool_(context_.world, topology, mirrors_),
      changed_(context_.world.waits()),
      woken_(context_.world.waits()),
      tasks_(context_.world) {
    board_.set("name", boost::json::string(topology.name.value));
    if (context_.bootstrap) pool_.open(topology.clusters.front().name.value, *context_.bootstrap);
    board_.set("answer", nullptr);
    for (const Cluster& cluster : topology.clusters)
        put("clusters", cluster_row(cluster, nullptr, commands_));
    for (const Link& link : topology.links)
        put("links", link_row(link, nullptr, {}, "", std::nullopt, commands_));
    for (const BackupLink& link : topology.backups) {
        put("backups", link_row(shown_as_link(link), nullptr, {}, "", std::nullopt, commands_));
        if (!mirrors_.contains(std::string(topology.domain_of(link.from.value))))
            put_backup(link, backup_link_status(topology, link, "", {}));
    }
}

bool ConsoleState::is_demo() const {
    return topology_.file == context_.home.topology_file();
}

void ConsoleState::start() {
    tasks_.on_stop([this] {
        changed_.notify_all();
        woken_.notify_all();
    });
    for (const Cluster& cluster : topology_.clusters)
        tasks_.spawn([this, &cluster] { return watch_cluster(cluster); });
    for (const auto& [domain, address] : mirrors_)
        tasks_.spawn([this, domain] { return watch_mirror(domain); });
    for (const Link& link : topology_.links)
        tasks_.spawn([this, &link] { return watch_link(link); });
    tasks_.spawn([this] { return watch_deployment_notes(*this); });
    tasks_.spawn([this] { return watch_last_tiers(*this); });
    tasks_.spawn([this] { return watch_answer(); });
}

Task<void> ConsoleState::stop() {
    tasks_.stop();
    co_await pool_.stop();
    co_await tasks_.join();
}

boost::json::object ConsoleState::json() {
    note_watched();
    return told_since(0);
}

boost::json::object ConsoleState::told_since(std::uint64_t version) const {
    boost::json::object changes = board_.changes_since(version);
    changes["now_ms"] = context_.world.wall().ms;
    return changes;
}

Task<void> ConsoleState::tell(telemetry::EventStream& page) {
    std::uint64_t told = board_.version();
    Status sent = co_await page.send("state", line_of(told_since(0)));
    while (sent && !tasks_.stopping()) {
        note_watched();
        const Instant beat = context_.world.now() + kBeat;
        while (board_.version() == told && !tasks_.stopping() && context_.world.now() < beat)
            (void)co_await changed_.wait_until(beat);
        if (board_.version() == told) {
            sent = co_await page.send("beat", line_of(told_since(told)));
            continue;
        }
        const std::string changes = line_of(told_since(told));
        told = board_.version();
        sent = co_await page.send("change", changes);
        (void)co_await tasks_.sleep(kGather);
    }
}

const SeenCluster* ConsoleState::cluster(const std::string& name) const {
    const auto found = facts_.clusters.find(name);
    return found == facts_.clusters.end() ? nullptr : &found->second;
}
const LinkStatus* ConsoleState::link(const std::string& name) const {
    const auto found = facts_.links.find(name);
    return found == facts_.links.end() ? nullptr : &found->second.fact;
}
const LagHistory* ConsoleState::history(const std::string& link) const {
    const auto found = histories_.find(link);
    return found == histories_.end() ? nullptr : &found->second;
}

std::string ConsoleState::silent_mirror(const LinkStatus& status) const {
    // The target goes first, as it does in the link's cause.
    for (const std::string& name : {status.to, status.from}) {
        const auto page = pages_.find(std::string(topology_.domain_of(name)));
        if (page != pages_.end() && !page->second && !is_remote_site(topology_, name))
            return page->first;
    }
    return "";
}

void ConsoleState::put_link(const Link& link) {
    const LinkStatus* const status = this->link(link.name.value);
    if (status == nullptr) return;
    const auto lag_ms = histories_[link.name.value].lag_ms();
    put("links",
        link_row(
            link,
            status,
            facts_.step_for(topology_, link),
            silent_mirror(*status),
            lag_ms,
            commands_
        ));
}

void ConsoleState::put_backup(const BackupLink& link, LinkStatus status) {
    const NextStep next = answer_for_link(status, nullptr, status.from).next;
    boost::json::object row =
        link_row(shown_as_link(link), nullptr, next, "", status.lag_ms, commands_);
    row["verdict"] = name_of(status.verdict);
    row["cause"] = status.cause;
    row["warnings"] = boost::json::array(status.warnings.begin(), status.warnings.end());
    facts_.backups[link.name.value] = std::move(status);
    put("backups", std::move(row));
}

void ConsoleState::set_pair(PairStatus status, Instant asked_at) {
    auto& kept = facts_.pairs[status.pair];
    kept = {std::move(status), asked_at};
}

void ConsoleState::set_roles(const ReplicaRoles& roles) {
    for (const Link* one : roles.links)
        if (one != nullptr) facts_.roles[one->name.value] = roles;
    for (const Link* one : roles.links)
        if (one != nullptr) put_link(*one);
}

void ConsoleState::put(const std::string& list, boost::json::object row) {
    board_.put(list, std::move(row), context_.world.wall());
    changed_.notify_all();
}
void ConsoleState::set(const std::string& name, boost::json::value value) {
    board_.set(name, std::move(value));
    changed_.notify_all();
}

bool ConsoleState::is_watched() const {
    return watched_at_ != Instant() && context_.world.now() - watched_at_ < kWatchedFor;
}

void ConsoleState::note_watched() {
    const bool was_watched = is_watched();
    watched_at_ = context_.world.now();
    if (!was_watched) woken_.notify_all();
}

Task<void> ConsoleState::rest(Instant begun, Duration least) {
    const Duration took = context_.world.now() - begun;
    while (!tasks_.stopping()) {
        const Duration pace = is_watched() ? kWatchedPace : kIdlePace;
        const Instant next = begun + std::max({pace, least, 2 * took});
        if (context_.world.now() >= next) co_return;
        (void)co_await woken_.wait_until(next);
    }
}

void ConsoleState::note_event() {
    eventful_until_ = context_.world.now() + kEventfulFor;
    woken_.notify_all();
}

Instant ConsoleState::next_scan(Instant begun) const {
    if (context_.world.now() < eventful_until_) return begun;
    return begun +
           std::min(kSlowestScan, kPartitionShare * static_cast<std::int64_t>(most_partitions_));
}

Task<void> ConsoleState::rest_after_scan(Instant begun, Duration least) {
    co_await rest(begun, least);
    while (!tasks_.stopping() && context_.world.now() < next_scan(begun))
        (void)co_await woken_.wait_until(next_scan(begun));
}

Task<bool> ConsoleState::has_same_brokers(std::string name, std::vector<BrokerId>& known) {
    co_await pool_.call({name}, context_.world.now() + kClusterPatience);
    const auto client = pool_.get(name);
    if (!client || pool_.silent(name) != nullptr) co_return false;
    const auto before = std::exchange(known, (*client)->metadata().broker_ids());
    co_return before.empty() || before == known;
}

Task<void> ConsoleState::watch_cluster(const Cluster& cluster) {
    const std::string& name = cluster.name.value;
    std::vector<BrokerId> brokers;
    while (!tasks_.stopping()) {
        const Instant begun = context_.world.now();
        SeenCluster seen;
        if (const SeenCluster* before = this->cluster(name)) seen.state = before->state;
        co_await look_at(name, seen);
        if (tasks_.stopping()) break;
        const SeenCluster& kept = facts_.clusters[name] = std::move(seen);
        // The links of a remote site show how it stands.
        const bool is_remote = !kept.answers && is_remote_site(topology_, name);
        auto row = cluster_row(cluster, is_remote ? nullptr : &kept, commands_);
        if (is_remote) row["verdict"] = "REMOTE";
        put("clusters", std::move(row));
        co_await rest(begun);
        while (!tasks_.stopping() && context_.world.now() < next_scan(begun)) {
            const Instant asked = context_.world.now();
            if (co_await has_same_brokers(name, brokers)) {
                co_await rest(asked);
            } else {
                note_event();
            }
        }
    }
}

Task<void> ConsoleState::look_at(std::string name, SeenCluster& seen) {
    const Instant now = context_.world.now();
    co_await pool_.call({name}, now + kClusterPatience);
    const auto client = pool_.get(name);
    const Error* const silence = client ? pool_.silent(name) : &client.error();
    seen.answers = silence == nullptr;
    Result<ClusterState> state;
    if (seen.answers) {
        const Instant limit = context_.world.now() + kStatePatience;
        state = co_await survey_one_cluster(**client, declared_brokers(topology_, name), limit);
    } else {
        state = fail(*silence);
        note_event();
    }
    CheckedCluster checked =
        check_cluster(name, std::move(state), silence, commands_.cluster_flags(name));
    seen.health = std::move(checked.health);
    seen.judged = std::move(checked.judged);
    if (!checked.state) {
        seen.trouble = checked.state.error().to_string();
        co_return;
    }
    most_partitions_ = std::max(most_partitions_, checked.state->partitions.size());
    seen.state = *std::move(checked.state);
}

Task<void> ConsoleState::watch_mirror(std::string domain) {
    while (!tasks_.stopping()) {
        const Instant begun = context_.world.now();
        auto page = co_await ask_mirror(context_.world, mirrors_[domain], begun + kClusterPatience);
        // One of the demo that was started again may be elsewhere.
        if (!page) {
            note_event();
            const MirrorAddresses now = mirror_addresses(topology_, context_.home);
            if (const auto found = now.find(domain); found != now.end())
                mirrors_[domain] = found->second;
            pool_.set_mirror(domain, mirrors_[domain]);
        }
        for (const BackupLink& link : topology_.backups)
            if (topology_.domain_of(link.from.value) == domain)
                put_backup(link, backup_link_status(topology_, link, mirrors_[domain], page));
        pages_.insert_or_assign(domain, std::move(page));
        changed_.notify_all();
        co_await rest(begun);
    }
}

// Whether clusters and mirrors of the link were asked at all.
bool ConsoleState::can_judge(const Link& link) const {
    const std::set<std::string> clusters = clusters_of_link(link);
    return std::ranges::all_of(clusters, [this](const std::string& name) {
        const std::string domain(topology_.domain_of(name));
        return facts_.clusters.contains(name) &&
               mirrors_.contains(domain) == pages_.contains(domain);
    });
}

Task<void> ConsoleState::watch_link(const Link& link) {
    const std::string& name = link.name.value;
    const Duration share = kLinkShare * static_cast<std::int64_t>(topology_.links.size());
    while (!can_judge(link) && !tasks_.stopping())
        (void)co_await changed_.wait_until(Instant::never());
    LinkWatch watch;
    while (!tasks_.stopping()) {
        const Instant begun = context_.world.now();
        LinkStatus status = co_await watch.status(pool_, link, pages_, begun + kLinkPatience);
        if (tasks_.stopping()) break;
        std::optional<std::int64_t> records;
        if (status.lag_is_known) records = status.lag();
        histories_[name].add(context_.world.wall(), records, status.lag_ms);
        facts_.links[name] = {std::move(status), begun};
        put_link(link);
        co_await rest_after_scan(begun, share);
    }
}

Task<void> ConsoleState::watch_answer() {
    while (!tasks_.stopping()) {
        const Instant begun = context_.world.now();
        set("answer", facts_.answer(topology_, commands_));
        co_await rest(begun);
    }
}

}  // namespace sealane::topology
