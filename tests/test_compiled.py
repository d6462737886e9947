"""The checks of the C++ code that start no cluster: linters, unit tests, sanitizers, fuzzers and the simulation."""
import os
import subprocess

import pytest
from harness.programs import ROOT
from harness.scripts import run_script

smoke, long = pytest.mark.smoke, pytest.mark.long
gate, prebuild, compute, serial = pytest.mark.gate, pytest.mark.prebuild, pytest.mark.compute, pytest.mark.serial
# A build with an empty cache and a low priority can take most of an hour.
pytestmark = [pytest.mark.timeout(2 * 3600), pytest.mark.online, pytest.mark.compiled]
PROCESSORS = len(os.sched_getaffinity(0))

UNIT_TARGETS = ["sealane_tests", "sealane-simulation", "sealane-broker"]
# Compiling all unit tests with sanitizers is slow. These cover the code that handles raw bytes, sockets and records.
ASAN_TESTS = [
    "base_test", "codec_test", "golden_test", "kafka_records_test", "sasl_test", "identity_test", "runtime_asio_test", "client_test",
    "broker_log_core_test", "broker_log_sendfile_test", "mirror_link_test",
]  # fmt: skip
# All tests together take over an hour with sanitizers, so each item of the soak runs only every eighth one.
ASAN_PARTS = 8
# test_thread_sanitizer covers whole brokers and mirrors.
TSAN_TEST = "runtime_asio_test"
# CI runs a scenario's fixed seeds up to this one, and ops/soak runs the others.
LAST_SEED_IN_CI = 2
SMOKE_SCENARIOS = ("replicated", "outages", "transactional", "pair", "mirrored", "regions")
# scenario -> the number of (fixed seeds, new seeds in ops/soak)
SEEDS = {
    "replicated": (20, 300),
    "outages": (20, 300),
    "transactional": (20, 300),
    "pair": (20, 300),
    "mirrored": (20, 300),
    "accidents": (20, 300),
    "moves": (50, 300),
    "leases": (30, 300),
    "operations": (30, 100),
    "active-active": (20, 100),
    "regions": (20, 1000),
    "continuity": (15, 100),
    "synchronous": (15, 100),
    "automatic": (10, 100),
    "far": (10, 100),
    "services": (10, 100),
    "deployments": (10, 100),
}


def build(preset, *targets):
    run_script("ops/build", preset, *targets)


def ctest(preset, *arguments):
    run_script("ctest", "--preset", preset, f"-j{PROCESSORS}", "--no-tests=error", *arguments)


def simulate(scenario, first, last):
    # Seeds are reported in order, so with more jobs than processors, no processor idles behind a long seed.
    run_script("tests/simulation/run", "--scenario", scenario, "--seeds", f"{first}-{last}", "--jobs", 2 * PROCESSORS)


@smoke
@gate
def test_lint():
    run_script("tests/lint/run")


@gate
def test_lint_python():
    run_script("tests/lint/python")


@smoke
@serial
def test_unit_quick():
    build("release", "sealane_quick_tests")
    ctest("release", "--label-regex", "quick")


@serial
def test_unit_slow():
    build("release", *UNIT_TARGETS)
    ctest("release", "--label-exclude", "quick")


@prebuild
@pytest.mark.parametrize("arguments", [
    pytest.param(["release", "sealane_quick_tests", "sealane-simulation"], id="unit_quick", marks=smoke),
    pytest.param(["release", *UNIT_TARGETS], id="unit_slow"),
    pytest.param(["release"], id="benchmarks", marks=long),
    pytest.param(["fuzz", "sealane_fuzzers", *ASAN_TESTS], id="asan", marks=long),
    pytest.param(["tsan", TSAN_TEST], id="tsan", marks=long),
])  # fmt: skip
def test_build(arguments):
    """Compiles what later tests need, while the tests with real processes wait."""
    build(*arguments)


@compute
@pytest.mark.parametrize("arguments", [pytest.param([], id="changed"), pytest.param(["--new"], id="new", marks=long)])
def test_tidy(arguments):
    run_script("tests/lint/tidy", *arguments)


def fixed_seeds():
    for scenario, (fixed, _) in SEEDS.items():
        yield pytest.param(scenario, 1, LAST_SEED_IN_CI, marks=[smoke] if scenario in SMOKE_SCENARIOS else [])
        yield pytest.param(scenario, LAST_SEED_IN_CI + 1, fixed, marks=long)


@compute
@pytest.mark.parametrize(("scenario", "first", "last"), list(fixed_seeds()))
def test_simulation(scenario, first, last):
    simulate(scenario, first, last)


@long
@compute
@pytest.mark.parametrize("scenario", SEEDS)
def test_simulation_with_new_seeds(scenario, seed):
    simulate(scenario, seed, seed + SEEDS[scenario][1] - 1)


@long
@compute
def test_regression_plans_with_new_schedules(seed):
    build("release", "simulation_regression_test")
    shuffled = ["--gtest_shuffle", "--gtest_repeat=50", f"--gtest_random_seed={seed % 99999 + 1}"]
    run_script(".build/release/bin/simulation_regression_test", "--gtest_brief=1", *shuffled)


@long
@compute
def test_transactions_are_deterministic():
    """test_simulation runs these seeds once, and ctest's simulation_seeds runs one seed of this scenario twice."""
    run_script("tests/simulation/run", "--scenario", "transactional", "--seeds", "1-4", "--twice")


@long
@compute
def test_recovery_at_scale(monkeypatch):
    build("release", "simulation_scale_test")
    for name, size in {"PARTITIONS": 2000, "BROKERS": 6, "ROUND_TRIP_MS": 150}.items():
        monkeypatch.setenv(f"SEALANE_SCALE_{name}", str(size))
    run_script(".build/release/bin/simulation_scale_test", "--gtest_filter=*RoundTrips")


@long
@compute
def test_obedient_operator_with_new_seeds(seed, monkeypatch):
    build("release", "topology_pair_loss_test")
    monkeypatch.setenv("SEALANE_OPERATOR_SEEDS", f"{seed}-{seed + 199}")
    run_script(".build/release/bin/topology_pair_loss_test", "--gtest_filter=ObedientOperator.*")


@long
@compute
def test_mirror_hosts_with_new_seeds(seed, monkeypatch):
    build("release", "simulation_scale_test")
    monkeypatch.setenv("SEALANE_MIRROR_SEEDS", f"{seed}-{seed + 199}")
    run_script(".build/release/bin/simulation_scale_test", "--gtest_filter=MirrorHosts.*")


@long
@serial
def test_asan():
    """The fuzz preset has the address and undefined-behaviour sanitizers, so the fuzzers share this build."""
    build("fuzz", *ASAN_TESTS)
    ctest("fuzz", "-R", rf"^({'|'.join(ASAN_TESTS)})(\.|$)")


@long
@serial
def test_the_fuzzers_need_no_command_console_or_drill():
    build("fuzz", "sealane_fuzzers")
    inputs = subprocess.check_output(["ninja", "-C", ROOT / ".build/fuzz", "-t", "inputs", "sealane_fuzzers"], text=True).split()
    assert {path.split("/")[1] for path in inputs if path.startswith("topology/")} == {"model", "rules"}


@long
@serial
@pytest.mark.parametrize("part", range(1, ASAN_PARTS + 1))
def test_asan_everywhere(part):
    build("fuzz", *UNIT_TARGETS)
    ctest("fuzz", "--tests-information", f"{part},,{ASAN_PARTS}")


@long
@serial
@pytest.mark.parametrize("repeats", [1, 5], ids=["once", "repeated"])
def test_tsan(repeats):
    build("tsan", TSAN_TEST)
    run_script(f".build/tsan/bin/{TSAN_TEST}", "--gtest_brief=1", "--gtest_filter=-*Second*", f"--gtest_repeat={repeats}")


@long
@serial
@pytest.mark.parametrize("limit", ["--fixed", 900], ids=["fixed", "15min"])
def test_fuzz(limit):
    run_script("tests/fuzz/run", limit)


@long
@serial
@pytest.mark.parametrize("name", subprocess.check_output([ROOT / "tests/simulation/mutants", "--list"], text=True).split())
def test_mutants(name):
    run_script("tests/simulation/mutants", "--quick", "--jobs", PROCESSORS, name)
