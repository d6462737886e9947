// sealane demo up, status, env, down.

#include "common/base/shell_word.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/interruption.hpp"
#include "topology/cli/monitor/status_command.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/profiles.hpp"
#include "topology/cli/start/demo_advice.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/demo/admin_addresses.hpp"
#include "topology/demo/demo_console.hpp"
#include "topology/demo/demo_daemons.hpp"
#include "topology/demo/demo_env.hpp"
#include "topology/demo/demo_feed.hpp"
#include "topology/demo/demo_topology.hpp"
#include "topology/demo/demo_up.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/pair_status.hpp"
#include "topology/report/link_report.hpp"
#include "topology/verify/verification_report.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <filesystem>

namespace sealane::topology {
namespace {

using runtime::Task;

// Enough to see; a machine has thousands of changelogs.
constexpr std::size_t kChangelogsMax = 200;

Result<std::vector<LogFile>> files_to_feed(const Invocation& invocation) {
    const auto named = invocation.flags.find("feed");
    if (named != invocation.flags.end()) return named_logs(named->second);
    return find_machine_logs(kChangelogsMax);
}

// A link that has failed over, or rests, brings nothing however long one waits.
bool carries(const LinkStatus& status) {
    return status.verdict != LinkHealth::kPromoted && status.verdict != LinkHealth::kPaused &&
           !status.rests && status.kind != LinkKind::kGroups;
}

// A link that finds its source or its topics late stops for a moment. Longer, and it waits for
// somebody.
constexpr Duration kStoppedForGood = 15s;
constexpr Duration kPairsInSync = 90s;

// Only the mirrors notice some faults, such as a source that was restored from a snapshot. Their
// other verdicts do not count, because a link of a new demo may have no topics yet.
Task<void> add_faults_from_mirrors(
    ClusterPool& pool, std::vector<LinkStatus>& all, Instant deadline
) {
    std::vector<const Link*> links;
    for (const Link& link : pool.topology().links) links.push_back(&link);
    const MirrorPages pages = co_await ask_mirrors(pool, std::move(links), deadline);
    for (LinkStatus& status : all) {
        if (!carries(status) || status.verdict == LinkHealth::kBroken) continue;
        LinkStatus reported = status;
        add_mirror_word(pool.topology(), pool.mirrors(), pages, reported);
        if (reported.verdict == LinkHealth::kBroken) status = std::move(reported);
    }
}

// Waits until no link lags, as long as the deadline allows and all go on.
Task<Result<std::vector<LinkStatus>>> wait_until_equal(
    DemoRun& run, ClusterPool& pool, Instant deadline
) {
    Instant all_went_on = run.context.world.now();
    // Until the mirrors have fenced an old primary, it reports its own earlier takeover.
    const Instant fenced_by = std::min(deadline, all_went_on + 5s);
    const auto awaits_fence = [&](const LinkStatus& status) {
        return status.fence && !status.fence->holds && run.context.world.now() < fenced_by;
    };
    while (true) {
        std::vector<LinkStatus> all;
        std::int64_t lag = 0;
        bool all_ok = true;
        for (const Link& link : run.topology.links) {
            all.push_back(co_await link_status(pool, link, deadline));
            if (!carries(all.back())) continue;
            lag += all.back().lag();
            all_ok = all_ok && all.back().verdict == LinkHealth::kOk;
        }
        if (all_ok && lag == 0 && std::ranges::none_of(all, awaits_fence)) co_return all;
        if (run.context.interrupted()) co_return fail(Error::stopped());
        co_await add_faults_from_mirrors(pool, all, deadline);
        const Instant now = run.context.world.now();
        if (std::ranges::find(all, LinkHealth::kBroken, &LinkStatus::verdict) == all.end())
            all_went_on = now;
        if (now - all_went_on >= kStoppedForGood) {
            co_return fail(
                ErrorCode::kInvalidRequest,
                "every process is running, but a link has stopped until its cause is fixed:\n" +
                    link_status_text(all)
            );
        }
        if (now >= deadline) {
            co_return fail(
                ErrorCode::kDeadlineExceeded,
                "the mirrors are still behind:\n" + link_status_text(all)
            );
        }
        run.progress.update("mirroring: " + count_text(lag) + " offsets behind");
        co_await run.context.world.sleep(100ms);
    }
}

// `link verify` counts a partition that the target lacks as behind, but the demo must have them
// all.
Result<std::vector<LinkVerdict>> with_all_target_partitions(std::vector<LinkVerdict> verdicts) {
    for (const LinkVerdict& verdict : verdicts)
        for (const PartitionVerdict& one : verdict.partitions)
            if (!one.target_exists)
                return fail(
                    ErrorCode::kUnknownTopicOrPartition,
                    "link " + verdict.link + ": the target lacks " + one.target.to_string()
                );
    return verdicts;
}

std::string fed_records_text(const FeedReport& fed) {
    Table table({"CLUSTER", "TOPIC", "FED RECORDS", "FED BYTES"});
    for (const auto& [cluster, topics] : fed) {
        for (const auto& [topic, counts] : topics) {
            table.row(
                {cluster,
                 topic,
                 count_text(counts.records),
                 bytes_text(static_cast<double>(counts.bytes))}
            );
        }
    }
    return fed.empty() ? "" : "\n" + table.text();
}

Task<Status> show_that_it_works(DemoRun& run, FeedReport fed, Instant deadline) {
    ClusterPool pool(run.context.world, run.topology, mirror_addresses(run.topology, run.home));
    const auto links = co_await wait_until_equal(run, pool, deadline);
    Result<std::vector<LinkVerdict>> verdicts = std::vector<LinkVerdict>();
    if (links) {
        run.progress.done("every link that replicates is up to date");
        std::vector<const Link*> all;
        for (std::size_t i = 0; i < links->size(); ++i)
            if (carries((*links)[i])) all.push_back(&run.topology.links[i]);
        // Mirrors look for new topics every few seconds: the newest may not be at the last one yet.
        const auto is_coming = [&verdicts] {
            return !verdicts && verdicts.error().code() == ErrorCode::kUnknownTopicOrPartition;
        };
        do {
            verdicts = co_await verify_links(pool, all, run.progress, deadline, VerifyBy::kRecords);
            if (verdicts) verdicts = with_all_target_partitions(*std::move(verdicts));
            if (is_coming()) co_await run.context.world.sleep(200ms);
        } while (is_coming() && run.context.world.now() < deadline && !run.context.interrupted());
    }
    co_await pool.stop();
    if (!links) co_return fail(links.error());
    if (!verdicts) co_return fail(verdicts.error());
    // The progress lines have the totals, which are enough for a first look.
    if (!is_tour(run.home))
        print(
            fed_records_text(fed) + "\n" + link_status_text(*links) + "\n" +
            link_verdicts_text(*verdicts)
        );
    print(failback_steps(run.topology, *links));
    for (const LinkVerdict& verdict : *verdicts) {
        if (verdict.different() != 0)
            co_return fail(
                ErrorCode::kCorrupt,
                "link " + verdict.link +
                    ": source and target differ; see: " + link_command("verify", verdict.link)
            );
    }
    co_return Status{};
}

// A standby that has just started or rejoined needs some time to be in sync.
Task<void> await_protected_pairs(DemoRun& run, Instant deadline) {
    runtime::World& world = run.context.world;
    const Instant limit = std::min(deadline, world.now() + kPairsInSync);
    ClusterPool pool(world, run.topology);
    for (const Pair& pair : run.topology.pairs) {
        if (pair.synchronous.include.empty()) continue;
        run.progress.update("waiting until pair " + pair.name.value + " is in sync");
        const auto is_settled = [](const PairStatus& status) {
            if (status.rejoin == failover::RejoinPhase::kFenced &&
                status.has(FindingKind::kRejoinNeeded))
                return true;
            return status.sync.state == SyncHealth::kInSync &&
                   (status.is_protected() || status.last_failover || status.hold);
        };
        PairStatus status = co_await pair_status(pool, pair, deadline);
        while (!is_settled(status) && world.now() < limit && !run.context.interrupted()) {
            co_await world.sleep(500ms);
            status = co_await pair_status(pool, pair, deadline);
        }
        run.progress.done(
            "pair " + status.pair + ": if " + status.primary + " is lost now, " +
            status.if_lost.text
        );
    }
    co_await pool.stop();
}

Task<Status> bring_up(
    const Invocation& asked, DemoRun& run, std::vector<LogFile> files, Instant deadline
) {
    SEALANE_CO_CHECK(prepare_demo(run));
    SEALANE_CO_CHECK(co_await start_demo(run, deadline));
    if (!run.state.fed) {
        // A file for real hosts may declare a topic that the demo's brokers cannot hold.
        SEALANE_CO_TRY(const auto refusals, co_await create_demo_contents(run, deadline));
        for (const std::string& why : refusals)
            note("warning: the demo lacks a part of its file: " + why);
    }
    FeedReport fed;
    if (!run.state.fed || asked.has("feed")) {
        FeedShares shares = share_log_files(
            run.topology, files, asked.has("feed") ? FedFiles::kAll : FedFiles::kReplicated
        );
        SEALANE_CO_TRY(
            fed,
            co_await feed_clusters(
                run.context.world, run.topology, std::move(shares), run.progress, deadline
            )
        );
    }
    run.state.fed = true;
    SEALANE_CO_CHECK(run.home.save(run.state));
    co_await await_protected_pairs(run, deadline);
    SEALANE_CO_CHECK(co_await show_that_it_works(run, std::move(fed), deadline));
    const auto console = co_await start_demo_console(run, deadline);
    if (!console) note(console.error().to_string());
    print(demo_next_steps(run, console.value_or("")));
    if (asked.has("home"))
        print(
            "\nThese commands find this demo after: export SEALANE_DEMO_HOME=" +
            shell_argument(run.home.directory()) + "\n"
        );
    co_return Status{};
}

Result<DemoOptions> asked_demo_options(const Invocation& asked) {
    DemoOptions options;
    if (asked.has("topology")) options.topology_file = asked.text("topology");
    if (asked.has("brokers")) options.brokers = static_cast<std::int32_t>(asked.number("brokers"));
    options.tls_only = asked.enabled("tls-only");
    options.automatic_failover = asked.enabled("automatic-failover");
    options.backup = asked.enabled("backup");
    options.tour = asked.enabled("tour");
    if (options.tour && (options.backup || options.topology_file))
        return fail(ErrorCode::kBadConfig, "--tour cannot be combined with --backup or --topology");
    if (options.backup && options.topology_file)
        return fail(
            ErrorCode::kBadConfig,
            "--backup changes the shipped topology; in your own, add a link with `kind: backup`"
        );
    options.tier = asked.enabled("tier");
    if (options.tier && (options.tour || options.topology_file))
        return fail(
            ErrorCode::kBadConfig,
            "--tier changes the shipped topology; in another, give a cluster `tier: STORE`"
        );
    if (options.automatic_failover && options.topology_file)
        return fail(
            ErrorCode::kBadConfig,
            "--automatic-failover changes the shipped topology; in your own, write `failover: "
            "automatic`"
        );
    return options;
}

Task<ExitCode> up(CommandContext context) {
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    const std::int64_t brokers = context.invocation.number("brokers");
    if (brokers < 1 || brokers > kDemoBrokersMax) {
        print_error({ErrorCode::kBadConfig, "--brokers is 1 to " + std::to_string(kDemoBrokersMax)}
        );
        co_return ExitCode::kUsage;
    }
    auto files = files_to_feed(context.invocation);
    if (!files) co_return refused(files.error());
    const Invocation& asked = context.invocation;
    auto options = asked_demo_options(asked);
    if (!options) {
        print_error(options.error());
        co_return ExitCode::kUsage;
    }
    Progress progress(asked.enabled("quiet"));
    DemoRun run{context.operation(), *std::move(options), demo_home(asked), progress, {}, {}};
    const auto lock = co_await lock_demo(context.world, run.home);
    if (!lock) co_return refused(lock.error());
    const std::string how_to_stop = "logs are below " + run.home.directory() +
                                    "; stop it with: " + SuggestedCommand{"demo down"}.text();
    set_interruption_note(
        "interrupted; the processes that were started keep running, and their " + how_to_stop
    );
    // Starting, feeding and comparing take longer than a single question.
    const Instant limit =
        context.invocation.has("timeout") ? *deadline : context.world.now() + 10min;
    const Status status = co_await bring_up(asked, run, *std::move(files), limit);
    const Profiles profiles = load_profiles().value_or(Profiles{});
    if (status && !profiles.current.empty() &&
        run.home.directory() == DemoHome::at("").directory() &&
        std::getenv("SEALANE_DEMO_HOME") == nullptr)
        note(
            "warning: commands use profile " + profiles.current +
            ", not the demo, until you run: sealane profile clear"
        );
    if (status) co_return ExitCode::kOk;
    print_error(status.error());
    note(how_to_stop);
    co_return exit_code_for(status.error());
}

Task<ExitCode> demo_status(CommandContext context) {
    const DemoHome home = demo_home(context.invocation);
    const auto state = home.load();
    if (!state) co_return refused(state.error());
    const auto topology = load_topology(home.topology_file());
    if (!topology) co_return refused(topology.error());
    Table table({"PROCESS", "NAME", "PID", "RUNS", "MEMORY", "ADMIN"});
    boost::json::array processes;
    bool healthy = true;
    for (const DemoProcess& process : state->processes) {
        const bool runs = is_running(process.pid, process.program);
        const bool paused = runs && is_paused(process.pid);
        healthy = healthy && runs && !paused;
        const std::string kind = process.kind == DemoProcess::Kind::kBroker ? "broker" : "mirror";
        const auto memory = runs ? resident_bytes(process.pid) : 0;
        table.row(
            {kind,
             process.name,
             std::to_string(process.pid),
             paused ? "PAUSED"
             : runs ? "yes"
                    : "NO",
             bytes_text(static_cast<double>(memory)),
             process.admin}
        );
        processes.push_back(boost::json::object{
            {"kind", kind},
            {"name", process.name},
            {"cluster", process.cluster},
            {"pid", process.pid},
            {"runs", runs},
            {"paused", paused},
            {"resident_bytes", memory},
            {"admin", process.admin}
        });
    }
    const std::string console = demo_console_address(home, *state);
    const auto select = [&](const DeploymentStatus& status, StatusLayout layout) {
        const StatusView links = view_of_links(status, layout);
        return StatusView{
            table.text() + "\n" + links.text +
                (console.empty() ? "" : "\nConsole: " + console + "\n"),
            {{"processes", processes}, {"links", links.json.at("links")}, {"console", console}},
            healthy && links.is_ok
        };
    };
    co_return co_await show_status_view(context, *topology, whole_scope(*topology), select);
}

Task<ExitCode> env(CommandContext context) {
    const DemoHome home = demo_home(context.invocation);
    if (!home.exists())
        co_return refused(
            {ErrorCode::kNotFound,
             "no demo in " + home.directory() + "; start one: " + SuggestedCommand{"demo up"}.text()
            }
        );
    const auto topology = load_topology(home.topology_file());
    if (!topology) co_return refused(topology.error());
    if (context.invocation.json()) {
        print_json(demo_env_json(*topology));
    } else {
        print(demo_env_text(*topology));
    }
    co_return ExitCode::kOk;
}

Result<int> chosen_signal(const Invocation& invocation) {
    constexpr std::pair<std::string_view, int> kSignals[] = {
        {"KILL", SIGKILL}, {"STOP", SIGSTOP}, {"CONT", SIGCONT}, {"TERM", SIGTERM}
    };
    for (const auto& [name, number] : kSignals) {
        if (name == invocation.text("signal")) return number;
    }
    return fail(
        ErrorCode::kBadConfig,
        "--signal is KILL, STOP, CONT or TERM, not '" + invocation.text("signal") + "'"
    );
}

// A fault on demand: any process of the demo, killed, paused or asked to stop.
Task<ExitCode> kill_process(CommandContext context) {
    const auto signal = chosen_signal(context.invocation);
    if (!signal) {
        print_error(signal.error());
        co_return ExitCode::kUsage;
    }
    const auto state = demo_home(context.invocation).load();
    if (!state) co_return refused(state.error());
    const std::string& wanted = context.invocation.arguments.front();
    std::string names;
    for (const DemoProcess& process : state->processes) {
        const bool mirror = process.kind == DemoProcess::Kind::kMirror;
        const std::string name = mirror ? "mirror-" + process.name : process.name;
        names += (names.empty() ? "" : ", ") + name;
        if (name != wanted) continue;
        if (!is_running(process.pid, process.program)) {
            co_return refused(
                {ErrorCode::kNotFound,
                 name + " is not running; start it: " + SuggestedCommand{"demo up"}.text()}
            );
        }
        signal_child(process.pid, process.program, *signal);
        note(
            "sent " + context.invocation.text("signal") + " to " + name + ", process " +
            std::to_string(process.pid)
        );
        co_return ExitCode::kOk;
    }
    co_return refused({ErrorCode::kNotFound, "no process '" + wanted + "'; there are " + names});
}

Task<ExitCode> down(CommandContext context) {
    const DemoHome home = demo_home(context.invocation);
    const bool purge = context.invocation.enabled("purge");
    Result<std::unique_ptr<runtime::FileLock>> lock = nullptr;
    if (home.exists()) lock = co_await lock_demo(context.world, home);
    if (!lock) co_return refused(lock.error());
    const auto state = home.load();
    // Without its state a demo's processes cannot be told from others: refuse to remove under them.
    const bool unreadable = !state && state.error().code() != ErrorCode::kNotFound;
    if (!state && (!purge || unreadable)) co_return refused(state.error());
    if (state) {
        co_await stop_demo_console(context.world, *state);
        co_await stop_daemons(context.world, *state, context.world.now() + 10s);
        note("stopped " + std::to_string(state->processes.size()) + " processes");
    }
    if (!purge) co_return ExitCode::kOk;
    // Only what a demo made: a folder that holds a demo's topology and state.
    const bool is_demo = home.exists() || std::filesystem::exists(home.topology_file());
    if (!is_demo) {
        note("nothing to remove in " + home.directory());
        co_return ExitCode::kOk;
    }
    std::error_code failure;
    std::filesystem::remove_all(home.directory(), failure);
    if (failure)
        co_return refused(
            {ErrorCode::kIo, "cannot remove " + home.directory() + ": " + failure.message()}
        );
    note("removed " + home.directory());
    co_return ExitCode::kOk;
}

}  // namespace

std::vector<CommandSpec> demo_commands() {
    return {
        {.words = "demo up",
         .arguments = "",
         .summary = "Start a demo of clusters and mirrors on this machine, and feed it real logs",
         .details = "Creates a certificate authority (CA) for every security domain, and starts a "
                    "broker for every\n"
                    "cluster and a mirror for every domain. It feeds this machine's logs and "
                    "package changelogs, or the\n"
                    "files named with --feed, into the source sites, waits until every link has "
                    "caught up, and\n"
                    "compares both ends record by record. Rerun it to start the processes that are "
                    "not running.\n"
                    "With --brokers=3 each cluster has three brokers. A demo keeps the size that "
                    "it was created with.\n"
                    "Without --tour, each broker also has a plaintext listener on 127.0.0.1, "
                    "through which every "
                    "user of this machine\n"
                    "can read and write every domain; --tls-only omits it.",
         .flags =
             {"tour",
              "brokers",
              "feed",
              "tls-only",
              "automatic-failover",
              "backup",
              "tier",
              "topology"},
         .body = up},
        {.words = "demo status",
         .arguments = "",
         .summary = "Show the demo's processes and links",
         .details = "",
         .flags = {"exit-code"},
         .body = demo_status},
        {.words = "demo env",
         .arguments = "",
         .summary = "Print addresses and certificates for other clients",
         .details = "Shell variables:  eval \"$(sealane demo env)\"  then  kcat $SEOUL_KCAT -L",
         .flags = {},
         .body = env},
        {.words = "demo kill",
         .arguments = "PROCESS",
         .summary = "Kill, pause or stop one process of the demo",
         .details = "PROCESS is a name from `sealane demo status`: korea-2 for a broker (korea if "
                    "the cluster has only\n"
                    "one), mirror-korea for a mirror. `sealane demo up` starts the process again.",
         .flags = {"signal"},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = kill_process},
        {.words = "demo down",
         .arguments = "",
         .summary = "Stop the demo; with --purge remove its data and keys",
         .details = "",
         .flags = {"purge"},
         .body = down},
    };
}

}  // namespace sealane::topology
