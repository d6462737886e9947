"""Replicas and links that are away while compaction removes tombstones and transaction markers."""
import itertools
import json
import signal

import pytest
from harness import kcat, producers, questions
from harness.producers import TransactionalProducer
from harness.waiting import poll, wait_for

COMPACTED = {"cleanup.policy": "compact", "delete.retention.ms": "200", "segment.ms": "100", "min.cleanable.dirty.ratio": "0.001"}
EXPECTED = {"kept": "old", "committed": "new"}
MIRROR = """\
domain: here
data.dir: {work}/{kind}-ledger
admin.address: 127.0.0.1:0
topic.interval.ms: 200
clusters:
  - {{name: source, bootstrap: ['{source}']}}
  - {{name: target, bootstrap: ['{target}']}}
halves:
  - {{link: {kind}, role: consumer, cluster: source, socket: 'unix:{work}/{kind}.sock', kind: {kind}, topics: {{include: ['state*']}}}}
  - {{link: {kind}, role: producer, cluster: target, socket: 'unix:{work}/{kind}.sock', kind: {kind}, topics: {{include: ['state*']}},
     on.gap: stop}}
"""
BACKUP = """\
domain: here
data.dir: {work}/ledger
clusters:
  - {{name: source, bootstrap: ['{source}']}}
backups:
  - {{link: vault, cluster: source, store: {{url: '{store}'}}, topics: {{include: ['state*']}}, interval.ms: 1s}}
"""
# Each test has one topic whose hold outlasts the outage, and one whose hold does not.
HELD, OVERTAKEN = "state-held", "state-overtaken"


def settings(topic, hold):
    return list((COMPACTED | ({hold: "500"} if topic == OVERTAKEN else {})).items())


def put(address, topic, key, value):
    code, offset = producers.produce(address, topic, producers.keyed_batch([(key, value)]))
    assert code == 0
    return offset


def table(address, topic):
    """Returns the latest values that a read_committed consumer finds."""
    latest = dict(line.split("=") for line in kcat.kcat_read(address, topic, "-f", "%k=%s\n")[1])
    return {key: value for key, value in latest.items() if value and key != "filler"}


def assert_table(address, topic, expected):
    assert poll(lambda: table(address, topic), expected.__eq__, 60, 0.3) == expected


def write_before_outage(address, topic):
    put(address, topic, "kept", "old")
    put(address, topic, "deleted", "old")
    producer = TransactionalProducer(address, topic, topic)
    producer.send([("aborted", "never")])
    return producer


def write_during_outage(address, writers):
    """Aborts, commits and deletes. Returns when the marker and the tombstone are purged where the hold is short."""
    marker = 3
    for producer in writers:
        producer.leader = address
        producer.end(commit=False)
        producer.send([("committed", "new")])
        tombstone = put(address, producer.topic, "deleted", None)
        producer.end(commit=True)

    def purged(topic):
        put(address, topic, "filler", "x")
        return [producers.is_compacted_away(address, topic, offset) for offset in (marker, tombstone)]

    found = poll(lambda: (purged(HELD), purged(OVERTAKEN)), lambda both: all(both[1]), 120, 0.3)
    assert found == ([False, False], [True, True])


@pytest.mark.parametrize("stop", [signal.SIGTERM, signal.SIGKILL], ids=["stopped", "killed"])
def test_absent_replica(cluster, stop):
    absent = cluster.nodes[1]
    for topic in (HELD, OVERTAKEN):
        cluster.create_assigned(topic, [1, 2, 3], settings(topic, "sealane.replica.hold.ms"))
    writers = [write_before_outage(absent.bootstrap, topic) for topic in (HELD, OVERTAKEN)]
    absent.end(stop)

    def are_led_by(number):
        return {part.leader for part in cluster.partitions() if part.topic in (HELD, OVERTAKEN)} == {number}

    wait_for("broker 2 leads", lambda: are_led_by(2))
    write_during_outage(cluster.nodes[2].bootstrap, writers)
    absent.start()
    cluster.wait_whole()
    wait_for("broker 1 leads again", lambda: cluster.spread_leaders() or are_led_by(1))
    for topic in (HELD, OVERTAKEN):
        assert_table(absent.bootstrap, topic, EXPECTED)
    set_aside = [(path.name.split(".")[0], path.name.split("-")[-1]) for path in absent.data.glob("state*.*")]
    assert set_aside == [(f"{OVERTAKEN}-0", "damaged")]


@pytest.fixture
def source(workspace):
    broker = workspace.broker("source", "log.cleaner.backoff.ms: 200\n").start()
    with broker.wire() as wire:
        for topic in (HELD, OVERTAKEN):
            assert questions.create_topic(wire, topic, 1, 1, settings(topic, "sealane.mirror.hold.ms")) == 0
    return broker


def verdict(mirror):
    return next(half["verdict"] for half in json.loads(mirror.admin("/links"))["links"] if half["role"] == "producer")


def link_after_outage(workspace, source, target, kind):
    """Returns the running mirror of a link that has missed `write_during_outage`."""
    writers = [write_before_outage(source.address(), topic) for topic in (HELD, OVERTAKEN)]
    mirror = workspace.mirror(kind, MIRROR.format(work=workspace.directory, kind=kind, source=source.address(), target=target)).start()
    for topic in (HELD, OVERTAKEN):
        assert_table(target, topic, {"kept": "old", "deleted": "old"})
    wait_for("the source holds both topics", lambda: source.metric("sealane_mirror_hold_partitions") == 2, 60)
    mirror.stop()
    write_during_outage(source.address(), writers)
    mirror.start()
    assert_table(target, HELD, EXPECTED)
    return mirror


def test_absent_standby(workspace, source, start_cluster):
    standby = start_cluster(settings="mirror.principals: ['User:ANONYMOUS']\ndefault.replication.factor: 3\n")
    mirror = link_after_outage(workspace, source, standby.nodes[1].bootstrap, "replica")
    assert_table(standby.bootstrap, OVERTAKEN, EXPECTED)
    wait_for("the link is OK", lambda: verdict(mirror) == "OK")
    copied = [line for node in standby.all for line in node.logged().splitlines() if "the partition is copied again" in line]
    assert len(copied) == 1 and OVERTAKEN in copied[0]
    assert [path for node in standby.all for path in node.data.glob(f"{OVERTAKEN}-0.*-damaged/*.log") if b"old" in path.read_bytes()]

    # The standby's followers have dropped their old copies too.
    standby.wait_whole()
    standby.nodes[next(part.leader for part in standby.partitions() if part.topic == OVERTAKEN)].stop()
    assert_table(standby.running[0].bootstrap, OVERTAKEN, EXPECTED)


@pytest.mark.long
def test_absent_standby_with_its_own_retention_is_not_emptied(workspace, source):
    workspace.must("topic", "set", OVERTAKEN, "cleanup.policy=compact,delete", f"--bootstrap={source.address()}")
    target = workspace.broker("target").start()
    mirror = link_after_outage(workspace, source, target.address(), "replica")
    wait_for("the partition stops", lambda: "delete it at the target" in mirror.admin("/links") and verdict(mirror) == "BROKEN")
    assert table(target.address(), OVERTAKEN) == {"kept": "old", "deleted": "old"}
    workspace.must("topic", "delete", OVERTAKEN, "--yes", f"--bootstrap={target.address()}")
    assert_table(target.address(), OVERTAKEN, EXPECTED)


@pytest.mark.long
def test_absent_aggregate(workspace, source):
    target = workspace.broker("target").start()
    mirror = link_after_outage(workspace, source, target.address(), "aggregate")
    wait_for("the partition stops", lambda: "COMPACTED_AHEAD" in mirror.admin("/links"))
    assert verdict(mirror) == "BROKEN"

    mirror.config.write_text(mirror.config.read_text().replace("on.gap: stop", "on.gap: ledger"))
    assert_table(target.address(), OVERTAKEN, EXPECTED | {"deleted": "old"})
    ledger = workspace.path("aggregate-ledger/gaps.jsonl")
    gaps = ledger.read_text()
    assert [(gap["topic"], gap["cause"]) for gap in map(json.loads, gaps.splitlines())] == [(OVERTAKEN, "COMPACTED_AHEAD")]

    # A new copy has missed nothing.
    workspace.must("topic", "delete", OVERTAKEN, "--yes", f"--bootstrap={target.address()}")
    assert_table(target.address(), OVERTAKEN, EXPECTED)
    assert ledger.read_text() == gaps


@pytest.mark.long
def test_absent_backup(workspace, source):
    target = workspace.broker("target").start()
    store = workspace.path("store")
    store.mkdir()
    writers = [write_before_outage(source.address(), topic) for topic in (HELD, OVERTAKEN)]
    mirror = workspace.mirror("backup", BACKUP.format(work=workspace.directory, source=source.address(), store=store)).start()
    wait_for("the source holds both topics", lambda: source.metric("sealane_mirror_hold_partitions") == 2, 60)
    mirror.stop()
    write_during_outage(source.address(), writers)
    mirror.start()
    attempts = itertools.count()

    def restore_latest_point():
        suffix = f".{next(attempts)}"
        workspace.must("backup", "restore", store, "--as={topic}" + suffix, "--yes", f"--bootstrap={target.address()}")
        return [table(target.address(), topic + suffix) for topic in (HELD, OVERTAKEN)]

    before = [{"kept": "old", "deleted": "old"}] * 2
    assert poll(restore_latest_point, before.__ne__, 60, 0.5) == [EXPECTED] * 2


@pytest.mark.long
@pytest.mark.parametrize("kind", ["replica", "aggregate"])
def test_interrupted_first_copy_continues(workspace, source, kind):
    """A tombstone that was purged before the link began is no reason to stop, or to start again."""
    address, target = source.address(), workspace.broker("target").start()
    expected = {f"key{number}": "v" * 1000 for number in range(200)}
    for key, value in expected.items():
        put(address, HELD, key, value)
    tombstone = put(address, HELD, "deleted", None)
    assert poll(lambda: put(address, HELD, "filler", "x" * 1000) and producers.is_compacted_away(address, HELD, tombstone), bool, 120, 0.3)
    config = MIRROR.format(work=workspace.directory, kind=kind, source=address, target=target.address())
    mirror = workspace.mirror(kind, config.replace("on.gap: stop", "bandwidth: 2KiB/s")).start()
    wait_for("the source holds both topics", lambda: source.metric("sealane_mirror_hold_partitions") == 2, 60)
    wait_for("the link has made progress", lambda: len(table(target.address(), HELD)) > 12, 60)
    mirror.kill()
    assert len(table(target.address(), HELD)) < len(expected)
    mirror.config.write_text(config)
    mirror.start()
    assert_table(target.address(), HELD, expected)
    assert "copied again" not in target.logged()
