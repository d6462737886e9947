"""Google Cloud Storage and Azure Blob Storage as the tier: mocks of both on loopback, and Azurite in the long form."""
import re

import pytest
from harness.clouds import Azurite
from harness.tier import SHORTEST_DELETE_DELAY_MS, wait_only_in_tier
from harness.waiting import wait_for
from test_stores import DOWNLOADS, URLS, mocked
from test_tiered_storage import INTERVAL_MS, TIERED, TOPIC, Writer, assert_history, health, start_reading

SETTING_NAMES = {"token_file": "token.file", "client_id": "role", "tenant_id": "tenant"}


def start_store(workspace, kind):
    """Returns the server, and the lines of a broker's file that name it as the tier."""
    if kind == "azurite":
        server = workspace.add(Azurite(workspace.directory)).start()
        settings = {"url": URLS["azure"], "credentials.file": server.credentials}
    else:
        server, store = mocked(workspace, kind)
        settings = {"url": store["url"]} | {f"auth.{SETTING_NAMES.get(name, name)}": value for name, value in store["auth"].items()}
    lines = "".join(f"sealane.tier.{name}: '{value}'\n" for name, value in (settings | {"endpoint": server.endpoint}).items())
    return server, lines + f"remote.log.manager.task.interval.ms: {INTERVAL_MS}\n"


def of_kind(keys, kind):
    """Returns the keys of one kind of object, the oldest first."""
    return sorted(key for key in keys if key.rpartition("/")[2].split(".")[1] == kind)


@pytest.mark.parametrize("kind", ["gcs", "azure", pytest.param("azurite", marks=DOWNLOADS)])
def test_a_cloud_keeps_the_history_until_it_is_swept(workspace, start_cluster, kind):
    server, settings = start_store(workspace, kind)
    cluster = start_cluster(brokers=1, settings=settings)
    (broker,) = cluster.all
    cluster.create_assigned(TOPIC, [1], TIERED.items())
    writer = Writer(cluster)
    writer.write(1000)
    wait_only_in_tier(cluster, TOPIC)
    assert_history(cluster, writer.written)

    broker.stop()
    broker.start()
    assert_history(cluster, writer.written)

    broker.stop()  # so that no cache has the object
    segments = of_kind(server.keys(), "log")
    server.delete(segments[2])
    broker.start()
    stuck = start_reading(cluster)

    def findings():
        return workspace.sealane("status", "-b", cluster.bootstrap, "--output=json")[1]

    wait_for("the status reports the damage", lambda: "tier-damaged" in findings(), 30, findings)
    stuck.close()
    missing = re.escape(segments[2].rpartition("/")[2])
    advice = re.search(rf"{missing} is missing .* sealane topic trim {TOPIC} .*--partition=0 --offset=(\d+)", health(cluster))
    assert advice, health(cluster)
    start = int(advice[1])
    workspace.must("topic", "trim", TOPIC, "--partition=0", f"--offset={start}", "--yes", "-b", cluster.bootstrap)
    wait_for("health is good again", lambda: cluster.sealane("cluster", "health")[0] == 0, 30, lambda: health(cluster))
    assert of_kind(server.keys(), "log") == segments[:2] + segments[3:], "expired objects stay for a day"

    broker.stop()
    cluster.settings += f"sealane.tier.delete.delay.ms: {SHORTEST_DELETE_DELAY_MS}\n"
    cluster.configure(broker.number)
    broker.start()

    def is_swept():
        keys = server.keys()
        logs, indexes, catalogues = (of_kind(keys, one) for one in ("log", "index", "catalogue"))
        return logs == segments[3:] and len(indexes) == len(logs) and len(catalogues) == 1

    wait_for("the sweep leaves only what the catalogue names", is_swept, 60, server.keys, pause=0.2)
    broker.stop()
    broker.start()
    assert_history(cluster, [writer.written[0][start:]], offset=start)
