#include "topology/deploy/revisions/applied_store.hpp"

#include "common/base/printable.hpp"
#include "common/base/shell_word.hpp"
#include "common/base/text.hpp"
#include "common/identity/sha256.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/deploy/hosts/host_access.hpp"
#include "topology/deploy/hosts/retired_sites.hpp"
#include "topology/deploy/revisions/cluster_revision.hpp"
#include "topology/deploy/revisions/copy_collector.hpp"
#include "topology/links/cluster_pool.hpp"
#include "topology/links/who_asks.hpp"
#include "topology/model/kubernetes.hpp"
#include "topology/model/remote_sites.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::topology {
namespace {

using runtime::Task;
using HostAnswers = std::map<std::string, Result<std::string>>;

constexpr Duration kRecordTimeout = 30s;
constexpr ResponseTimeout kClusterCopyTimeout{5s};
constexpr Duration kLockLease = 90s;
constexpr Duration kRenewLockEvery = 15s;
constexpr std::size_t kLockGrantors = 5;
// By default, the sshd of a jump host drops connections when 10 are logging in.
constexpr std::size_t kHostsAtOnce = 8;
// A remote site that takes longer is probably offline, so it no longer counts as logging in.
constexpr Duration kRemoteLoginTime = 500ms;
constexpr std::size_t kOpenCommandsMax = 200;  // each has three file descriptors
constexpr std::string_view kRecordAnswer = "sealane-applied 1 ";

// Prints the machine's ID, this topology's record, and "AGE NAME RECORD" for each other topology.
// Containers share the boot ID, and clones of a disk share the inode.
constexpr std::string_view kReadRecord =
    R"sh(boot=$(cat /proc/sys/kernel/random/boot_id 2>/dev/null) &&
    machine=$(stat -L -c "$boot:%d:%i" /etc/sealane 2>/dev/null) || machine=
echo "sealane-applied 1 $machine"
[ ! -f "$f.json" ] || cat "$f.json"
echo
for other in "${f%/*}"/*.json; do
    [ "$other" != "$f.json" ] && [ -f "$other" ] || continue
    age=later name=${other##*/}
    [ ! "$f.json" -nt "$other" ] || age=earlier
    printf '%s %s ' "$age" "${name%.json}"
    cat "$other" 2>/dev/null || :
    echo
done
)sh";

constexpr std::string_view kOpenRecords = R"sh(umask 022
mkdir -p "${f%/*}"
umask 077
exec 9<"${f%/*}"
flock 9
ends=0 holder=
[ ! -f "$f.lock" ] || read -r ends holder <"$f.lock" || ends=0
)sh";

constexpr std::string_view kGrantLease = R"sh(left=$((ends - $(date +%s)))
if [ "$holder" != "$me" ] && [ "$left" -gt 0 ] && [ "$left" -le "$lease" ]; then
    echo "${holder#* } is applying this topology. If that command was killed, rerun in $left s" >&2
    exit 3
fi
stored=$(cat "$f.json" 2>/dev/null | head -n 1 | tr -d '\n' | sha256sum)
if [ "$holder" != "$me" ] && [ "${stored%% *}" != "$seen" ]; then
    echo "another command has applied this topology meanwhile; rerun to see the new plan" >&2
    exit 3
fi
echo "$(($(date +%s) + lease)) $me" >"$f.lock"
)sh";

constexpr std::string_view kWriteRecord = R"sh(printf '%s\n' "$record" >"$f.new"
sync "$f.new"
mv -f "$f.new" "$f.json"
sync "${f%/*}"
)sh";

// A mirror reloads its configuration whenever the roster is replaced.
constexpr std::string_view kWriteRoster = R"sh(roster() (
    umask 022
    cd /etc/sealane
    [ "$(cat "$1" 2>/dev/null; echo .)" != "$2." ] || exit 0
    mkdir -p "${1%/*}"
    printf '%s' "$2" >"$1.new"
    sync "$1.new"
    mv -f "$1.new" "$1"
    sync "${1%/*}"
)
)sh";

std::set<std::string> hosts_of_remote_sites(const Topology& topology) {
    std::set<std::string> hosts;
    for (const Cluster& cluster : topology.clusters) {
        if (!is_remote_site(topology, cluster.name.value)) continue;
        for (const Broker& broker : cluster.brokers)
            if (broker.host) hosts.insert(broker.host->value);
        for (const MirrorProcess* mirror : topology.mirrors_of(cluster.domain.value))
            if (mirror->host) hosts.insert(mirror->host->value);
    }
    return hosts;
}

// The hosts in `may_be_offline` come last, and their timeouts overlap.
Task<HostAnswers> run_on_hosts(
    OperationContext context,
    const Topology& topology,
    std::vector<std::string> hosts,
    std::function<std::string(const std::string&)> script_for,
    std::set<std::string> may_be_offline = {}
) {
    HostAnswers answers;
    runtime::Event answered(context.world.waits());
    const std::string head =
        "{\nset -e\nf=/etc/sealane/applied/" + shell_word(topology.name.value) + "\n";
    const auto run = [&](std::string host) -> Task<void> {
        auto answer = co_await run_on_host(
            context,
            topology.reach,
            host,
            head + script_for(host) + "} </dev/null\n",
            context.world.now() + kRecordTimeout
        );
        answers.emplace(std::move(host), std::move(answer));
        answered.notify_all();
    };
    runtime::TaskGroup commands(context.world);
    std::size_t started = 0;
    const auto log_in = [&](std::string host) -> Task<void> {
        const bool may_overlap =
            ++started - answers.size() < kOpenCommandsMax && may_be_offline.contains(host);
        const Instant end = may_overlap ? context.world.now() + kRemoteLoginTime : Instant::never();
        commands.spawn([&run, host] { return run(host); });
        while (!answers.contains(host))
            if (!co_await answered.wait_until(end)) break;
    };
    std::ranges::sort(hosts, {}, [&](const std::string& host) {
        return may_be_offline.contains(host);
    });
    co_await runtime::for_each_at_once<std::string>(
        context.world, std::move(hosts), log_in, kHostsAtOnce
    );
    co_await commands.join();
    co_return answers;
}

Status check_enough_hosts(const HostAnswers& answers, std::size_t needed) {
    Status refusal;
    for (const auto& [host, answer] : answers) {
        if (answer && --needed == 0) return {};
        if (!answer)
            refusal = fail(ErrorCode::kInvalidRequest, host + ": " + answer.error().detail());
    }
    return refusal;
}

Status add_host_answer(CopyCollector& collector, const std::string& host, std::string_view answer) {
    const std::size_t begin = answer.find(kRecordAnswer);
    if (begin == std::string_view::npos)
        return fail(ErrorCode::kMalformed, "its shell gave no answer");
    answer.remove_prefix(begin + kRecordAnswer.size());
    std::vector<std::string_view> lines;
    for (const auto line : std::views::split(answer, '\n')) lines.emplace_back(line);
    if (lines.size() < 2) lines.resize(2);
    collector.add_of_host(host, lines[0].empty() ? host : std::string(lines[0]), lines[1]);
    for (std::string_view line : lines | std::views::drop(2)) {
        const bool is_later = line.starts_with("later ");
        if (!is_later && !line.starts_with("earlier ")) continue;
        line.remove_prefix(line.find(' ') + 1);
        const std::string_view name = line.substr(0, line.find(' '));
        collector.add_of_neighbor(host, printable(name), is_later, line.substr(name.size()));
    }
    return {};
}

Task<void> add_cluster_copies(
    runtime::World& world, const Topology& topology, CopyCollector& collector
) {
    std::vector<std::string> names;
    for (const Cluster& cluster : topology.clusters)
        if (kubernetes_of(topology, cluster) != nullptr) names.push_back(cluster.name.value);
    ClusterPool pool(world, topology);
    const auto read = [&](std::string name) -> Task<void> {
        const auto cluster = pool.get(name);
        if (!cluster) co_return;
        const auto text =
            co_await read_cluster_revision(**cluster, world.now() + kClusterCopyTimeout);
        if (text) collector.add_of_cluster(name, *text);
    };
    co_await runtime::for_each_at_once<std::string>(world, std::move(names), read);
    co_await pool.stop();
    collector.choose_newest();
}

Task<Status> write_cluster_copies(
    ClusterPool& pool, const AppliedCopies& seen, std::string record
) {
    for (const auto& [name, serial] : seen.clusters) {
        SEALANE_CO_TRY(client::ClusterClient* const cluster, pool.get(name));
        const Status stored =
            co_await write_cluster_revision(*cluster, record, pool.world().now() + kRecordTimeout);
        if (!stored && stored.error().code() != ErrorCode::kInvalidRequest)
            co_return fail(stored.error().in("storing the revision at " + name));
    }
    co_return Status{};
}

}  // namespace

Task<AppliedCopies> read_applied(
    OperationContext context,
    const Topology& topology,
    const AppliedTopology& places,
    std::set<std::string> hosts,
    std::set<std::string> forgotten
) {
    CopyCollector collector(places);
    AppliedCopies& copies = collector.copies;
    co_await add_cluster_copies(context.world, topology, collector);
    const auto script = [](const std::string&) { return std::string(kReadRecord); };
    std::vector<std::string> unasked(hosts.begin(), hosts.end());
    while (!unasked.empty()) {
        const HostAnswers answers = co_await run_on_hosts(
            context, topology, unasked, script, hosts_of_remote_sites(topology)
        );
        for (const auto& [host, answer] : answers) {
            const Status read =
                answer ? add_host_answer(collector, host, *answer) : fail(answer.error());
            if (!read) copies.silent.emplace(host, read.error());
        }
        collector.choose_newest();
        unasked.clear();
        for (const AppliedProcess& one : copies.newest.processes)
            if (!forgotten.contains(one.host) && hosts.insert(one.host).second)
                unasked.push_back(one.host);
    }
    co_return std::move(copies);
}

DeploymentLock::DeploymentLock(
    OperationContext context, const Topology& topology, const AppliedCopies& seen
)
    // Ctrl-C must not keep the command from releasing its lock.
    : context_{context.world, [] { return false; }},
      topology_(topology),
      seen_(seen),
      holder_(context.world.random_uuid().to_string() + " " + who_sits_here()),
      serial_(seen.newest.serial),
      renewals_(context.world) {
    // Commands with different files agree on the hosts that have the newest record.
    for (const auto& [host, record] : seen.hosts)
        if (record.serial == serial_ && !record.is_shared && grantors_.size() < kLockGrantors)
            grantors_.push_back(host);
}

Task<Status> DeploymentLock::request_lease() {
    const Instant asked = context_.world.now();
    const auto script = [this](const std::string& host) {
        return concat(
            "me=",
            shell_word(holder_),
            " lease=",
            to_ms(kLockLease) / 1000,
            " seen=",
            seen_.hosts.at(host).digest,
            "\n",
            kOpenRecords,
            kGrantLease
        );
    };
    const HostAnswers answers = co_await run_on_hosts(context_, topology_, grantors_, script);
    SEALANE_CO_CHECK(check_enough_hosts(answers, grantors_.size() / 2 + 1));
    expires_ = asked + kLockLease;
    co_return Status{};
}

Task<Status> DeploymentLock::acquire() {
    SEALANE_CO_CHECK(co_await request_lease());
    renewals_.spawn([this]() -> Task<void> {
        while (co_await renewals_.sleep(kRenewLockEvery)) (void)co_await request_lease();
    });
    co_return Status{};
}

Task<void> DeploymentLock::release() {
    co_await renewals_.stop_and_join();
    const auto script = [this](const std::string&) {
        return concat(
            kOpenRecords, "[ \"$holder\" != ", shell_word(holder_), " ] || rm \"$f.lock\"\n"
        );
    };
    (void)co_await run_on_hosts(context_, topology_, grantors_, script);
}

Status DeploymentLock::check() const {
    if (context_.world.now() < expires_) return {};
    return fail(
        ErrorCode::kDeadlineExceeded,
        "the hosts have not renewed this command's lock, so another one may be applying the "
        "topology"
    );
}

Task<Status> DeploymentLock::store(AppliedTopology applied) {
    SEALANE_CO_CHECK(check());
    applied.serial = ++serial_;
    const std::string record = "record=" + shell_word(applied_json(applied)) + "\n";
    const auto script = [this, &record, &applied](const std::string& host) {
        std::string rosters;
        for (const auto& [path, text] : rosters_of_host(applied, host))
            rosters += "roster " + shell_word(path) + " " + shell_word(text) + "\n";
        if (seen_.hosts.at(host).is_shared) return concat(kWriteRoster, rosters);
        return concat(record, kOpenRecords, kWriteRoster, rosters, kWriteRecord);
    };
    std::vector<std::string> hosts;
    for (const auto& [host, copy] : seen_.hosts) hosts.push_back(host);
    const HostAnswers answers = co_await run_on_hosts(context_, topology_, hosts, script);
    const bool has_new_rosters = applied.shut_out != seen_.newest.shut_out;
    SEALANE_CO_CHECK(check_enough_hosts(answers, has_new_rosters ? answers.size() : 1));
    ClusterPool pool(context_.world, topology_);
    Status stored = co_await write_cluster_copies(pool, seen_, applied_json(applied));
    co_await pool.stop();
    co_return stored;
}

}  // namespace sealane::topology
