// The simulation as a program: seeds in, a line per seed out, exit 1 when a property was broken.
// The first seed that fails is shrunk.

#include "common/base/mutants.hpp"
#include "tests/simulation/accidents/accident_plan.hpp"
#include "tests/simulation/deployments/events.hpp"
#include "tests/simulation/deployments/pair_table.hpp"
#include "tests/simulation/deployments/topology_file.hpp"
#include "tests/simulation/driver/isolated_run.hpp"
#include "tests/simulation/driver/mutant_table.hpp"
#include "tests/simulation/driver/shrink.hpp"

#include <gflags/gflags.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <deque>
#include <memory>
#include <sstream>
#include <string>

DEFINE_uint64(seed, 0, "run this one seed and print its last lines");
DEFINE_string(seeds, "", "A-B: run these seeds");
DEFINE_double(minutes, 0, "run seeds from --first on for so many minutes");
DEFINE_double(hours, 0, "the same in hours");
DEFINE_uint64(first, 1, "with --minutes and --hours: the first seed");
DEFINE_string(
    scenario,
    "all",
    "replicated, outages, transactional, mirrored, pair (two replicated clusters), leases, "
    "moves and operations (failover between two clusters), active-active, regions, continuity, "
    "synchronous "
    "and automatic (a pair and its clients), far (with a far standby), accidents (to disks and "
    "data directories), deployments (drawn topology files), services (lost DNS), or all in "
    "turn"
);
DEFINE_int32(jobs, 1, "so many runs at a time");
// topology/cli defines these two, and shares translation units with the operations that are linked
// here. --verbose prints every line of the trace; --brokers is the size of a replicated cluster.
DECLARE_bool(verbose);
DECLARE_int64(brokers);
DEFINE_uint32(shards, 0, "of every process; 0: one to four, by the seed");
DEFINE_bool(no_faults, false, "nothing breaks: a run that fails so is no matter of faults");
DEFINE_bool(lying_disks, false, "disks lose what they said was synced: such runs must fail");
DEFINE_bool(tiered, false, "use tiered storage, in the scenarios that README.md lists");
DEFINE_bool(
    share_groups, false, "run share groups, in the scenarios transactional and deployments"
);
DEFINE_bool(twice, false, "run each seed twice and compare the hashes");
DEFINE_string(without, "", "leave out parts of the plan, as shrinking prints them");
DEFINE_string(accidents, "", "with --scenario accidents: only these kinds, comma separated");
DEFINE_string(plan, "", "with --scenario deployments: run this plan instead of a drawn one");
DEFINE_string(
    with_event, "", "with --scenario deployments: only plans with an event that begins so"
);
DEFINE_bool(
    pair_table,
    false,
    "with --scenario deployments: print which options and events met, and fail if two never did"
);
DEFINE_bool(show_topology, false, "with --seed: print the drawn topology file, and run nothing");
DEFINE_string(history, "", "replicated, --seed: write the clients' history there (sealane-check)");
DEFINE_int32(shrink_seconds, 120, "time to shrink the first failure; 0: do not");
DEFINE_bool(show_plan, false, "print what the seed does");
DEFINE_bool(here, false, "run in this process, for debuggers and sanitizers");
DEFINE_string(
    mutant, "", "plant this historical bug (only in the build of tests/simulation/mutants)"
);
DEFINE_bool(hunt, false, "let seeds hunt every planted mutant, or those of --mutants");
DEFINE_string(mutants, "", "with --hunt: their names, comma separated");
DEFINE_bool(quick, false, "with --hunt: first the seeds that found them last");
DEFINE_int32(budget, 600, "with --hunt: seconds of processor time for each mutant");

namespace {

using namespace sealane::simulation;

struct Totals {
    std::uint64_t passed = 0;
    std::uint64_t failed = 0;
    double virtual_seconds = 0;
    deployments::PairTable pairs;
};

// 0: the seed decides.
int asked_brokers() {
    const bool asked = !gflags::GetCommandLineFlagInfoOrDie("brokers").is_default;
    return asked ? static_cast<int>(FLAGS_brokers) : 0;
}

// Mutants are replayed as they are hunted, on one.
std::uint32_t shards_for(std::uint64_t seed) {
    if (FLAGS_shards != 0) return FLAGS_shards;
    return FLAGS_mutant.empty() ? static_cast<std::uint32_t>(1 + seed % 4) : 1;
}

RunRequest request_for(std::uint64_t seed) {
    RunRequest request;
    request.seed = seed;
    request.scenario = FLAGS_scenario;
    if (FLAGS_scenario == "all") {
        constexpr const char* kTurns[] = {
            "replicated", "mirrored", "outages", "pair", "transactional", "moves", "leases"
        };
        request.scenario = kTurns[seed % std::size(kTurns)];
    }
    request.options.verbose = FLAGS_verbose;
    request.options.shards = shards_for(seed);
    request.options.faults = !FLAGS_no_faults;
    request.options.lying_disks = FLAGS_lying_disks;
    request.options.tier = FLAGS_tiered;
    request.options.share_groups = FLAGS_share_groups;
    request.options.brokers = asked_brokers();
    request.options.without = FLAGS_without;
    request.options.accidents = FLAGS_accidents;
    request.options.history = FLAGS_history;
    request.mutant = FLAGS_mutant;
    request.twice = FLAGS_twice;
    if (!gflags::GetCommandLineFlagInfoOrDie("plan").is_default)
        request.plan = deployments::parse_plan_text(FLAGS_plan).value();
    else if (!FLAGS_with_event.empty())
        request.plan = deployments::draw_plan_with_event(seed, FLAGS_with_event);
    if (FLAGS_tiered && request.scenario == "deployments")
        request.plan = deployments::with_tier(request.plan.value_or(deployments::draw_plan(seed)));
    if (FLAGS_share_groups && request.scenario == "deployments")
        request.plan =
            deployments::with_share_groups(request.plan.value_or(deployments::draw_plan(seed)));
    return request;
}

std::string replay_flags(const RunRequest& request) {
    std::string flags =
        "--scenario " + request.scenario + " --seed " + std::to_string(request.seed);
    if (request.options.brokers != 0 && request.scenario != "mirrored")
        flags += " --brokers " + std::to_string(request.options.brokers);
    if (FLAGS_shards != 0) flags += " --shards " + std::to_string(FLAGS_shards);
    if (!request.options.faults) flags += " --no_faults";
    if (request.options.lying_disks) flags += " --lying_disks";
    if (request.options.tier && !request.plan) flags += " --tiered";
    if (request.options.share_groups && !request.plan) flags += " --share_groups";
    if (!request.options.without.empty()) flags += " --without " + request.options.without;
    if (!request.options.accidents.empty()) flags += " --accidents " + request.options.accidents;
    if (!request.mutant.empty()) flags += " --mutant " + request.mutant;
    if (request.plan) flags += " --plan '" + request.plan->text() + "'";
    return flags;
}

void print_violations(const RunRequest& request, const ScenarioResult& result) {
    for (const auto& violation : result.violations) {
        std::printf("  %s: %s\n", violation.kind.c_str(), violation.detail.c_str());
    }
    std::printf("  replay: tests/simulation/run %s\n", replay_flags(request).c_str());
}

void print_result(const RunRequest& request, const ScenarioResult& result) {
    std::printf(
        "seed %llu: %s  hash %016llx  %.0f virtual s  %lld acknowledged  %d faults  %d "
        "crashes%s%s\n",
        static_cast<unsigned long long>(result.seed),
        result.violations.empty() ? "ok" : "FAILED",
        static_cast<unsigned long long>(result.hash),
        result.virtual_seconds,
        static_cast<long long>(result.acknowledged),
        result.faults,
        result.crashes,
        result.notes.empty() ? "" : "  ",
        result.notes.c_str()
    );
    if (FLAGS_show_plan) {
        for (const std::string& line : result.plan) std::printf("    %s\n", line.c_str());
    }
    if (result.violations.empty()) return;
    if (FLAGS_seed != 0) {
        for (const std::string& line : result.last_lines) std::printf("    %s\n", line.c_str());
    }
    print_violations(request, result);
}

void shrink_and_print(const RunRequest& request, const ScenarioResult& failed) {
    const bool shrinks = request.scenario != "mirrored" && request.scenario != "moves" &&
                         request.scenario != "leases" && request.scenario != "active-active" &&
                         request.scenario != "regions";
    if (FLAGS_shrink_seconds <= 0 || !shrinks) return;
    const Shrunk smallest = shrink(request, failed, FLAGS_shrink_seconds);
    std::printf("  shrunk in %d runs to:\n", smallest.runs);
    for (const std::string& line : smallest.result.plan) std::printf("    %s\n", line.c_str());
    print_violations(smallest.request, smallest.result);
}

void take(const RunRequest& request, const ScenarioResult& result, Totals& totals) {
    totals.virtual_seconds += result.virtual_seconds;
    ++(result.violations.empty() ? totals.passed : totals.failed);
    if (request.scenario == "deployments" && !result.plan.empty())
        totals.pairs.add(deployments::parse_plan(result.plan).value());
    print_result(request, result);
    if (!result.violations.empty() && totals.failed == 1) shrink_and_print(request, result);
    std::fflush(stdout);
}

// Runs seeds while `more(seed)`, results in their order.
template <class More>
void run_seeds(std::uint64_t seed, More more, Totals& totals) {
    if (FLAGS_here) {
        for (; more(seed); ++seed) take(request_for(seed), run_here(request_for(seed)), totals);
        return;
    }
    std::deque<std::unique_ptr<IsolatedRun>> running;
    while (true) {
        while (running.size() < static_cast<std::size_t>(FLAGS_jobs) && more(seed))
            running.push_back(std::make_unique<IsolatedRun>(request_for(seed++)));
        if (running.empty()) return;
        const ScenarioResult result = running.front()->wait();
        take(running.front()->request(), result, totals);
        running.pop_front();
    }
}

int hunt() {
    HuntOptions options;
    options.budget_seconds = FLAGS_budget;
    options.jobs = FLAGS_jobs;
    options.quick = FLAGS_quick;
    options.scenario.brokers = asked_brokers();
    std::istringstream names(FLAGS_mutants);
    for (std::string name; std::getline(names, name, ',');) {
        if (find_mutant(name) == nullptr) {
            std::fprintf(stderr, "--mutants: there is no %s\n", name.c_str());
            return 64;
        }
        options.names.push_back(name);
    }
    return hunt_mutants(options);
}

void print_totals(const Totals& totals, double seconds) {
    if (FLAGS_pair_table) std::fputs(totals.pairs.text().c_str(), stdout);
    std::printf(
        "%.2f simulated hours in %.1f s: %.0f simulated hours per hour\n",
        totals.virtual_seconds / 3600,
        seconds,
        totals.virtual_seconds / seconds
    );
    std::printf(
        "%llu passed, %llu failed\n",
        static_cast<unsigned long long>(totals.passed),
        static_cast<unsigned long long>(totals.failed)
    );
}

int show_topology() {
    const auto plan = request_for(FLAGS_seed).plan.value_or(deployments::draw_plan(FLAGS_seed));
    const std::string file = deployments::topology_file(deployments::Layout(plan.choices));
    std::printf("# %s\n%s", plan.text().c_str(), file.c_str());
    return 0;
}

int usage() {
    std::fprintf(
        stderr,
        "usage: tests/simulation/run "
        "[--scenario replicated|outages|transactional|mirrored|pair|moves|leases|operations|"
        "active-active|regions|continuity|synchronous|automatic|far|services|accidents|deployments|"
        "all] "
        "--seed N | --seeds A-B | --minutes M | --hours H\n"
    );
    return 64;
}

}  // namespace

int main(int argc, char** argv) {
    gflags::SetUsageMessage("--seed N | --seeds A-B | --minutes M | --hours H");
    gflags::ParseCommandLineFlags(&argc, &argv, true);
    constexpr std::string_view kScenarios[] = {
        "accidents",
        "active-active",
        "regions",
        "all",
        "automatic",
        "continuity",
        "deployments",
        "far",
        "leases",
        "mirrored",
        "moves",
        "operations",
        "outages",
        "pair",
        "replicated",
        "services",
        "synchronous",
        "transactional"
    };
    if (std::ranges::find(kScenarios, FLAGS_scenario) == std::end(kScenarios)) return usage();
    if (!FLAGS_mutant.empty() && !sealane::kMutantsBuilt) {
        std::fprintf(stderr, "--mutant: this build has none; tests/simulation/mutants makes one\n");
        return 64;
    }
    if (const auto kinds = parse_accident_kinds(FLAGS_accidents); !kinds) {
        std::fprintf(stderr, "--accidents: %s\n", kinds.error().to_string().c_str());
        return 64;
    }
    if (const auto plan = deployments::parse_plan_text(FLAGS_plan); !plan) {
        std::fprintf(stderr, "--plan: %s\n", plan.error().detail().c_str());
        return 64;
    }
    const auto is_asked_for = [](const auto& kind) {
        return kind.name.starts_with(FLAGS_with_event);
    };
    if (std::ranges::none_of(deployments::event_table(), is_asked_for)) {
        std::fprintf(stderr, "--with_event: no event begins with %s\n", FLAGS_with_event.c_str());
        return 64;
    }
    if (FLAGS_hunt) return hunt();
    if (FLAGS_show_topology) return show_topology();
    const auto start = std::chrono::steady_clock::now();
    const auto elapsed = [start] {
        return std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
    };
    Totals totals;
    unsigned long long first = 0;
    unsigned long long last = 0;
    const double limit = FLAGS_minutes * 60 + FLAGS_hours * 3600;
    if (FLAGS_seed != 0) {
        run_seeds(FLAGS_seed, [](std::uint64_t seed) { return seed == FLAGS_seed; }, totals);
    } else if (std::sscanf(FLAGS_seeds.c_str(), "%llu-%llu", &first, &last) == 2 && first <= last) {
        run_seeds(first, [last](std::uint64_t seed) { return seed <= last; }, totals);
    } else if (limit > 0) {
        run_seeds(FLAGS_first, [&](std::uint64_t) { return elapsed() < limit; }, totals);
    } else {
        return usage();
    }
    print_totals(totals, elapsed());
    return totals.failed == 0 && (!FLAGS_pair_table || totals.pairs.missing().empty()) ? 0 : 1;
}
