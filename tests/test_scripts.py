"""The tests that are programs with options of their own, and the stories of the manual."""
import os
import shutil

import pytest
from harness.programs import ROOT
from harness.scripts import run_script
from manual.stories import STORIES

smoke, long = pytest.mark.smoke, pytest.mark.long
root, serial, online = pytest.mark.root, pytest.mark.serial, pytest.mark.online
alone = pytest.mark.alone
# Each of a broker's four shards runs only on its own thread, as under a heavy load.
FOUR_SHARDS = "env SEALANE_CPUS=4 SEALANE_HAND_OVER_ALL=1"

# CI runs one of these for each promise, and ops/soak runs the long ones.
# The slowest come first, so that the parallel workers end at about the same time.
SHORT_FORMS = [
    ("site_loss", "tests/interop/site_loss --quick --faults=0", root),
    ("far_standby", "tests/interop/far_standby --quick", root),
    ("kafka_security", "tests/interop/kafka_security --only users acls quotas"),
    ("kafka_tools", "tests/interop/kafka_tools --only topics"),
    ("connect", "tests/interop/connect --quick"),
    ("clients", "tests/interop/run --clients=kcat,confluent-kafka,java", smoke),
    ("exactly_once", "tests/interop/exactly_once"),
    ("domain_boundary", "tests/interop/domain_boundary", smoke),
    ("command_line", "tests/interop/command_line", root),
    ("compose_files", "tests/interop/compose_files", root),
    ("backup", "tests/interop/backup --quick"),
    ("server_properties", "tests/interop/server_properties"),
    ("chart", "tests/kubernetes/chart"),
    ("released_data", "tests/released/run"),
    ("released_failed_over", "tests/released/failed_over"),
    # The package's test uses one processor, so it comes first and leaves the other one to the simulations.
    ("package", "env SEALANE_PRESET=release tests/package/run --debian=13", root, online, serial),
    ("console", "tests/interop/console", serial),
    ("nemesis", FOUR_SHARDS + " tests/chaos/run --quick --seed={seed}", root, serial),
    ("site_loss_four_shards", FOUR_SHARDS + " tests/interop/site_loss --quick", root, long),
    ("full_disks", "tests/chaos/full_disks --rounds=4", root, long),
    ("endurance", "tests/chaos/endurance --quick", long),
    ("endurance_tiered", "tests/chaos/endurance --quick --tier", long),
    ("kafka_to_kafka", "tests/interop/kafka_to_kafka --records=30000", long),
    ("corruption", "tests/chaos/corruption --quick --seed={seed}", root, long),
    ("pair_clients", "tests/interop/pair --quick", root, long),
    ("two_datacenters", "tests/interop/two_datacenters", long),
    ("client_matrix", FOUR_SHARDS + " tests/interop/run", long),
    ("resource_limits", "tests/chaos/resource_limits", root, long),
    ("rolling_restart", "tests/chaos/rolling_restart", long),
    ("prometheus", "tests/interop/prometheus", long),
]

# ops/soak runs these. The serial ones have tight time limits, or share the machine's network and caches.
LONG_FORMS = [
    ("nemesis", "tests/chaos/run --seed={seed}", root, serial),
    ("corruption", "tests/chaos/corruption --seed={seed}", root, serial),
    ("full_disks", "tests/chaos/full_disks", root, serial),
    ("endurance", "tests/chaos/endurance --tier"),
    ("site_loss", "tests/interop/site_loss", root, alone, serial),  # it overloads the machine on purpose
    ("pair_clients", "tests/interop/pair", root, serial),
    ("far_standby", "tests/interop/far_standby", root, serial),
    ("client_matrix", "tests/interop/run --all"),
    ("client_matrix_three_brokers", "tests/interop/run --three-brokers"),
    ("after_mirror_maker", "tests/interop/after_mirror_maker"),
    ("backup", "tests/interop/backup"),
    ("connect", "tests/interop/connect"),
    ("exporter", "tests/interop/exporter"),
    ("far_topics", "tests/interop/far_topics", root, serial),
    ("group_migration", "tests/interop/group_migration"),
    ("kafka_errors", "tests/interop/kafka_errors"),
    ("kafka_settings", "tests/interop/kafka_settings"),
    ("kafka_to_kafka", "tests/interop/kafka_to_kafka --source=2.7 --target=4.4"),
    ("kafka_to_kafka_managed", "tests/interop/kafka_to_kafka --managed"),
    ("kafka_security", "tests/interop/kafka_security"),
    ("kafka_tools", "tests/interop/kafka_tools"),
    ("kafka_tools_4", "tests/interop/kafka_tools --kafka4"),
    ("mirror_maker", "tests/interop/mirror_maker"),
    ("mirror_maker_files", "tests/interop/mirror_maker_files"),
    ("prometheus", "tests/interop/prometheus --site-loss", serial),
    ("registry", "tests/interop/registry"),
    ("repointed_clients", "tests/interop/repointed_clients"),
    ("tshark", "tests/interop/tshark"),
    ("kubernetes", "tests/kubernetes/run", root, online, serial),
    ("package", "tests/package/run", root, online, serial),
    ("packaged_first_pair", "tests/package/first_pair", root, online, serial),
    ("released_manual_dd2a0e8", "tests/released/manual dd2a0e8", online, serial),
    ("released_manual_bc57d9b", "tests/released/manual bc57d9b", root, online, serial),
    ("released_manual_ea0bdd1", "tests/released/manual ea0bdd1", root, online, serial),
]


def parameters(rows):
    return [pytest.param(command, id=name, marks=marks) for name, command, *marks in rows]


@pytest.mark.parametrize("command", parameters(SHORT_FORMS))
def test_script(command, seed):
    run_script(*command.format(seed=seed).split())


@long
@pytest.mark.parametrize("command", parameters(LONG_FORMS))
def test_long_script(command, seed):
    run_script(*command.format(seed=seed).split())


def test_every_script_has_a_row():
    folders = ("chaos", "interop", "kubernetes", "package", "released")
    files = (path for folder in folders for path in (ROOT / "tests" / folder).iterdir() if path.is_file())
    scripts = {str(path.relative_to(ROOT)) for path in files if os.access(path, os.X_OK)}
    assert scripts <= {word for _, command, *_ in SHORT_FORMS + LONG_FORMS for word in command.split()}


def story_marks(name, story):
    """CI runs the stories that follow a page, the runner's own test and the promise of split-brain protection."""
    if story.needs_root:
        return [root, long]
    follows_a_page = story.pages or story.parts
    if name == "kafka-recovery" or not (follows_a_page or name in ("wrong-pages", "split-brain")):
        return [long]
    return [smoke] if name in ("readme", "tour") else []


@pytest.mark.parametrize("name", [pytest.param(name, marks=story_marks(name, story)) for name, story in STORIES.items()])
def test_manual(name):
    run_script("tests/manual/run", name)


@long
@root
@serial
@alone
@pytest.mark.timeout(2 * 3600)
@pytest.mark.parametrize("command", ["tests/chaos/run --quick --seed={seed}", "tests/interop/site_loss --quick"], ids=["chaos", "site"])
def test_thread_sanitizer(command, seed, tmp_path, monkeypatch):
    """These tests kill processes, so only the report files show whether one of them has found a race."""
    servers, tools = ["sealane-broker", "sealane-mirror"], ["sealane", "sealane-check", "sealane-chaos-client", "sealane-distance"]
    for preset, programs in {"tsan": servers, "release": tools}.items():
        run_script("ops/build", preset, *programs)
        for program in programs:
            shutil.copy(ROOT / ".build" / preset / "bin" / program, tmp_path)
    monkeypatch.setenv("SEALANE_PROGRAMS", str(tmp_path))
    # OpenSSL publishes a certificate's cached extensions with an atomic flag, which the sanitizer cannot see in that library.
    (tmp_path / "suppressions").write_text("race:ASN1_STRING_cmp\n")
    monkeypatch.setenv("TSAN_OPTIONS", f"log_path={tmp_path}/race suppressions={tmp_path}/suppressions")
    run_script(*FOUR_SHARDS.split(), *command.format(seed=seed).split())
    assert [report.read_text() for report in tmp_path.glob("race.*")] == []
