"""The tests that are programs with options of their own. A row without the marker `long` runs in CI."""
import pytest
from harness.scripts import run_script
from manual.stories import STORIES

smoke, long, root, online = pytest.mark.smoke, pytest.mark.long, pytest.mark.root, pytest.mark.online
# Light loads stay on one shard. With this variable, work changes shards at random.
RESTLESS = "env SEALANE_RESTLESS_SHARDS=1"

SCRIPTS = [
    ("clients", "tests/interop/run --clients=kcat,confluent-kafka,java", smoke),
    ("two_datacenters", "tests/interop/two_datacenters", smoke),
    ("standby_hosts", "tests/interop/standby_hosts", smoke),
    ("domain_boundary", "tests/interop/domain_boundary", smoke),
    ("client_matrix", f"{RESTLESS} tests/interop/run"),
    ("site_loss", "tests/interop/site_loss --quick", root),
    ("pair_clients", "tests/interop/pair --quick", root),
    ("kafka_to_kafka", "tests/interop/kafka_to_kafka --records=30000"),
    ("kafka_tools", "tests/interop/kafka_tools"),
    ("kafka_security", "tests/interop/kafka_security"),
    ("connect", "tests/interop/connect --quick"),
    ("exactly_once", "tests/interop/exactly_once"),
    ("command_line", "tests/interop/command_line", root),
    ("compose_files", "tests/interop/compose_files", root),
    ("server_properties", "tests/interop/server_properties"),
    ("backup", "tests/interop/backup --quick"),
    ("prometheus", "tests/interop/prometheus"),
    ("console", "tests/interop/console"),
    ("chart", "tests/kubernetes/chart"),
    ("released_data", "tests/released/run"),
    ("failed_over", "tests/released/failed_over"),
    ("bad_days", "tests/chaos/bad_days"),
    ("nemesis", f"{RESTLESS} tests/chaos/run --quick --seed=1", root),
    ("bad_cluster", "tests/chaos/bad_cluster", root),
    ("full_disks", "tests/chaos/full_disks --rounds=4", root),
    ("resource_limits", "tests/chaos/resource_limits", root),
    ("rolling_restart", "tests/chaos/rolling_restart"),
    ("corruption", "tests/chaos/corruption --quick --seed=1", root),
]


@pytest.mark.parametrize("command", [pytest.param(command, id=name, marks=marks) for name, command, *marks in SCRIPTS])
def test_script(command):
    run_script(*command.split())


def story_marks(story):
    return [] if story.needs_kafka or story.by_name else [smoke]


@pytest.mark.parametrize("name", [pytest.param(name, marks=story_marks(story)) for name, story in STORIES.items()])
def test_manual(name):
    run_script("tests/manual/run", name)
