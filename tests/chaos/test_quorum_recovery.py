"""A lost metadata quorum is recovered as the manual says, and one node's damaged metadata is repaired from the others."""
import os
import pathlib
import pty
import re
import shutil
import subprocess

import pytest
from cluster.ledger import Ledger
from harness import kcat
from harness.cluster import Cluster
from harness.waiting import wait_for

MANUAL = (pathlib.Path(__file__).parents[2] / "ops/docs/cluster/troubleshooting.md").read_text()
METADATA = "__cluster_metadata-0"
SNAPSHOTS = "metadata.log.max.record.bytes.between.snapshots: 1024\n"
FREQUENT_RETENTION = "log.retention.check.interval.ms: 100\n"
SHORT_RETENTION = [("retention.ms", "1")]


class SelfManagedCluster(Cluster):
    """Its voters are bootstrap servers, so each vote belongs to a disk."""

    def configure(self, number, **changes):
        super().configure(number, voters=[node.bootstrap for node in self.all], **changes)
        config = self.places[number].config
        config.write_text(config.read_text().replace("quorum.voters", "quorum.bootstrap.servers"))


class DedicatedCluster(Cluster):
    """Nodes 1 to 3 are controllers, and node 4 is the broker."""

    def configure(self, number, **changes):
        super().configure(number, voters=self.voters[:3], **changes)
        config = self.places[number].config
        config.write_text(f"process.roles: {'broker' if number == 4 else 'controller'}\n{config.read_text()}")

    @property
    def bootstrap(self):
        return self.nodes[4].bootstrap

    def problem(self):
        status, text = self.nodes[4].page("/readyz")
        return "" if status == 200 else f"the broker is not ready: {text}"


def recover(node, *flags, typed=None):
    """Runs the manual's command, on a terminal if something is `typed`. Returns the exit code and the output."""
    printed = re.search(r"sudo -u sealane sealane-broker --config=\S+ (.+)", MANUAL)[1].split()
    keyboard, terminal = pty.openpty()
    with os.fdopen(keyboard, "w") as keys, os.fdopen(terminal) as stdin:
        print(typed, file=keys, flush=True)
        done = subprocess.run(
            [node.program, f"--config={node.config}", *printed, *flags], stdin=stdin if typed else subprocess.DEVNULL,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=60, check=False,
        )  # fmt: skip
    print(done.stdout)
    return done.returncode, done.stdout


def write(cluster, topic, prefix):
    records = [f"{prefix}{number}" for number in range(100)]
    code, out = kcat.kcat_produce(cluster.bootstrap, topic, records, "-X", "enable.idempotence=true")
    assert code == 0, out
    return records


def create(cluster, topic, replicas):
    cluster.create_assigned(topic, replicas)
    return write(cluster, topic, topic)


def lose_disks(*nodes):
    for node in nodes:
        node.pause()
    for node in nodes:
        node.kill()
        shutil.rmtree(node.data)


def start(*nodes):
    for node in nodes:
        node.spawn()
    for node in nodes:
        node.wait_ready()


def kept_bytes(node, partition):
    """Returns the segments of the partition's directories that were set aside."""
    return b"".join(log.read_bytes() for log in node.data.glob(f"{partition}.*/*.log") if not log.parent.name.endswith("-delete"))


def run(cluster, command):
    code, out = cluster.sealane(*command.split())
    assert code == 0, out


def wait_for_finding(cluster, pattern):
    def health():
        return " ".join(cluster.sealane("cluster", "health")[1].split())

    return wait_for(pattern, lambda: re.search(pattern, health()), 60, health)


def resume_cleanup(cluster):
    run(cluster, wait_for_finding(cluster, r"are paused.*? sealane (cluster config set --unset.\S+)")[1])


def raise_retention(cluster, *nodes):
    run(cluster, "topic set orders retention.ms=123456789")
    wait_for("the setting", lambda: all("123456789" in cluster.sealane("topic", "describe", "orders", of=node)[1] for node in nodes))


@pytest.mark.parametrize("kind", [Cluster, SelfManagedCluster])
def test_the_survivor_of_three_serves_and_the_others_vote_again(start_cluster, kind):
    cluster = start_cluster(kind)
    survivor, *lost = cluster.all
    records = create(cluster, "orders", [2, 1, 3])
    lose_disks(*lost)
    wait_for("advice in the log", lambda: "--recover_quorum" in survivor.logged(), 30)
    assert "--recover_quorum" in cluster.sealane("cluster", "health", "--timeout=10s", of=survivor)[1]
    assert "--recover_quorum" in survivor.page("/readyz")[1]
    assert "is in use" in recover(survivor, "--yes")[1]
    survivor.kill()

    assert recover(survivor)[0] == recover(survivor, typed="no")[0] == 2
    code, out = recover(survivor, typed="yes")
    assert code == 0
    assert re.findall(r"(\d)  LOST", out) == ["2", "3"]
    assert "1 with a surviving replica that was in sync" in out
    assert "the quorum is not lost" in recover(survivor, "--yes")[1]
    survivor.start()
    assert kcat.values(survivor.bootstrap, "orders") == records

    start(*lost)
    cluster.wait_whole()
    resume_cleanup(cluster)
    code, out = cluster.sealane("cluster", "health", "--exit-when-healthy", "--timeout=30s")
    assert code == 0, out
    lose_disks(survivor)
    records += write(cluster, "orders", "later")
    assert kcat.values(lost[0].bootstrap, "orders") == records


@pytest.mark.long
def test_old_voters_join_an_outdated_survivor_and_keep_what_it_lacks(cluster):
    survivor, *old = cluster.all
    records = create(cluster, "orders", [1, 2, 3])
    survivor.stop()
    assert "leads a metadata quorum" in recover(survivor, "--yes")[1]
    create(cluster, "unknown", [2, 3])
    producer, _ = Ledger(cluster, "orders").producer
    epoch = max(part.epoch for part in cluster.partitions())
    cluster.kill()

    assert recover(survivor, "--yes")[0] == 0
    survivor.start()
    assert kcat.values(survivor.bootstrap, "orders") == records
    assert Ledger(cluster, "orders").producer[0] != producer
    assert min(part.epoch for part in cluster.partitions()) > epoch + 100
    start(*old)
    cluster.wait_whole()
    for node in old:
        assert b"unknown99" in kept_bytes(node, "unknown-0")
        assert b"unknown" in kept_bytes(node, METADATA)
    health = cluster.sealane("cluster", "health")[1]
    assert "unknown-0" in health
    assert "has set aside its metadata log" in health


@pytest.mark.long
def test_a_running_old_majority_keeps_the_topics_that_the_survivor_lacks(start_cluster):
    cluster = start_cluster(settings=SNAPSHOTS)
    cluster.create_topic("filler", 12)
    survivor, *old = cluster.all
    survivor.stop()
    create(cluster, "unknown", [2, 3])
    for node in old:
        node.pause()
    code, out = recover(survivor, "--yes")
    assert code == 0
    assert "may still be running" in out
    survivor.start()
    for node in old:
        node.resume()
    cluster.wait_whole()
    assert all(b"unknown99" in kept_bytes(node, "unknown-0") for node in old)


@pytest.mark.long
def test_of_two_survivors_the_newer_one_recovers_and_the_other_follows(start_cluster):
    cluster = start_cluster(SelfManagedCluster, brokers=5)
    older, newer, *lost = cluster.all
    early = create(cluster, "early", [1])
    older.stop()
    late = create(cluster, "late", [3, 2, 4])
    lose_disks(*lost)
    wait_for("node 2 has no quorum", lambda: "--recover_quorum" in newer.page("/readyz")[1])
    assert "node 2 has more metadata" in recover(older, "--yes")[1]
    older.spawn()
    wait_for("node 1 listens", lambda: "--recover_quorum" in older.page("/readyz")[1])
    newer.kill()
    assert "1  survives" in recover(newer, "--yes")[1]
    newer.start()
    older.wait_ready()
    start(*lost)
    cluster.wait_whole()
    assert kcat.values(cluster.bootstrap, "early") == early
    assert kcat.values(cluster.bootstrap, "late") == late


@pytest.mark.long
def test_a_reverted_retention_deletes_nothing_until_the_operator_resumes_it(start_cluster):
    cluster = start_cluster(settings=FREQUENT_RETENTION)
    survivor, *old = cluster.all
    cluster.create_assigned("orders", [2, 3], SHORT_RETENTION)
    cluster.wait_whole()
    survivor.stop()
    raise_retention(cluster, *old)
    records = write(cluster, "orders", "kept")
    cluster.kill()
    assert recover(survivor, "--yes")[0] == 0
    survivor.start()
    start(*old)
    cluster.wait_whole()
    assert kcat.values(cluster.bootstrap, "orders") == records
    resume_cleanup(cluster)
    wait_for("retention resumes", lambda: "segments expired" in old[0].logged() + old[1].logged())


@pytest.mark.long
@pytest.mark.parametrize("settings", ["", SNAPSHOTS], ids=["log", "snapshot"])
def test_the_complete_voter_keeps_what_a_restored_majority_deletes(start_cluster, settings):
    cluster = start_cluster(settings=FREQUENT_RETENTION + settings)
    complete, *restored = cluster.all
    cluster.create_assigned("orders", [2, 3, 1], SHORT_RETENTION)
    cluster.wait_whole()
    cluster.kill()
    copies = [shutil.copytree(node.data, f"{node.data}-copy") for node in restored]
    cluster.start().wait_whole()
    raise_retention(cluster, *cluster.all)
    write(cluster, "orders", "kept")
    cluster.wait_whole()
    complete.stop()
    cluster.kill()
    for node, copy in zip(restored, copies, strict=True):
        shutil.rmtree(node.data)
        shutil.move(copy, node.data)
    start(*restored)
    cluster.create_topic("filler", 60, replicas=1)
    write(cluster, "orders", "expiring")
    wait_for("the reverted retention", lambda: any("segments expired" in node.logged() for node in restored))
    complete.start()
    wait_for("the records are set aside", lambda: b"kept99" in kept_bytes(complete, "orders-0"), 60)
    wait_for_finding(cluster, r"orders-0\S+-lost")
    wait_for("all brokers pause", lambda: all(node.metric("sealane_log_cleanup_paused") for node in cluster.all))
    resume_cleanup(cluster)
    wait_for("all brokers resume", lambda: not any(node.metric("sealane_log_cleanup_paused") for node in cluster.all))
    complete.stop()
    complete.start()
    assert complete.metric("sealane_log_cleanup_paused") == 0


@pytest.mark.long
def test_an_outdated_controller_recovers_with_the_metadata_of_a_broker(start_cluster):
    cluster = start_cluster(DedicatedCluster, brokers=4)
    survivor, *lost, broker = cluster.all
    wait_for("node 1 knows the broker", lambda: any(b"rack4" in log.read_bytes() for log in (survivor.data / METADATA).glob("*.log")))
    survivor.stop()
    run(cluster, "topic create orders")
    records = write(cluster, "orders", "order")
    lose_disks(*lost)
    assert "broker 4 has more metadata" in recover(survivor, "--yes")[1]
    shutil.rmtree(survivor.data / METADATA)
    shutil.copytree(broker.data / METADATA, survivor.data / METADATA)
    assert recover(survivor, "--yes")[0] == 0
    survivor.start()
    wait_for_finding(cluster, "1 of its 3 configured voters")
    start(*lost)
    resume_cleanup(cluster)
    run(cluster, "cluster health --exit-when-healthy --timeout=60s")
    assert kcat.values(cluster.bootstrap, "orders") == records


def flip_last_byte(directory, pattern):
    path = max(path for path in directory.glob(pattern) if path.stat().st_size)
    data = path.read_bytes()
    path.write_bytes(data[:-1] + bytes([data[-1] ^ 1]))


def append_with_damaged_epoch(directory, pattern):
    """No checksum covers a batch's epoch, and no digest the last batch. This epoch is one of a later forced recovery."""
    path = max(path for path in directory.glob(pattern) if path.stat().st_size)
    data = last = path.read_bytes()
    while len(last) > (size := 12 + int.from_bytes(last[8:12])):
        last = last[size:]
    next_offset = int.from_bytes(last[:8]) + int.from_bytes(last[23:27]) + 1
    path.write_bytes(data + next_offset.to_bytes(8) + last[8:12] + bytes([last[12] ^ 4]) + last[13:])


def delete(directory, pattern):
    for path in directory.glob(pattern):
        path.unlink()


@pytest.mark.long
@pytest.mark.parametrize(("kind", "settings", "accidents"), [
    (SelfManagedCluster, SNAPSHOTS, [(flip_last_byte, "*.checkpoint"), (delete, "*.checkpoint"), (delete, "*")]),
    (Cluster, "", [(flip_last_byte, "*.log"), (delete, "*.log"), (flip_last_byte, "quorum-state"), (delete, "partition.metadata")]),
    (Cluster, "", [(append_with_damaged_epoch, "*.log")]),
], ids=["snapshot", "log", "epoch"])  # fmt: skip
def test_damaged_metadata_is_fetched_from_the_other_voters(start_cluster, kind, settings, accidents):
    cluster = start_cluster(kind, settings=settings)
    cluster.create_topic("filler", 12)
    records, node = create(cluster, "only-here", [1]), cluster.nodes[1]
    for count, (damage, pattern) in enumerate(accidents, 1):
        node.stop()
        damage(node.data / METADATA, pattern)
        node.start()
        cluster.wait_whole()
        wait_for(f"{pattern} repaired", lambda count=count: node.logged().count("metadata repaired") == count)
        assert kcat.values(node.bootstrap, "only-here") == records


@pytest.mark.long
def test_a_voter_starts_on_a_disk_with_nothing_but_a_late_metadata_segment(start_cluster):
    """A running broker writes its open segments back if its data directory is emptied."""
    cluster = start_cluster(settings=SNAPSHOTS)
    records, node = create(cluster, "orders", [1, 2, 3]), cluster.nodes[1]
    cluster.create_topic("filler", 12)
    node.stop()
    segment = max((node.data / METADATA).glob("*.log"))
    assert int(segment.stem) > 0
    content = segment.read_bytes()
    shutil.rmtree(node.data)
    segment.parent.mkdir(parents=True)
    segment.write_bytes(content)
    node.start()
    cluster.wait_whole()
    assert kcat.values(node.bootstrap, "orders") == records


@pytest.mark.long
def test_a_replica_with_nothing_but_a_late_segment_gets_the_earlier_records(start_cluster):
    cluster = start_cluster()
    cluster.create_assigned("orders", [1, 2, 3], [("segment.bytes", "2048")])
    records, node = [record for part in "abcd" for record in write(cluster, "orders", part)], cluster.nodes[1]
    node.stop()
    segment = max((node.data / "orders-0").glob("*.log"))
    assert int(segment.stem) > 0
    content = segment.read_bytes()
    shutil.rmtree(node.data)
    segment.parent.mkdir(parents=True)
    segment.write_bytes(content)
    node.start()
    cluster.wait_whole()

    def leads():
        cluster.spread_leaders()
        return [one.leader for one in cluster.partitions() if one.topic == "orders"] == [node.number]

    wait_for("broker 1 leads again", leads)
    assert kcat.values(node.bootstrap, "orders") == records


@pytest.mark.long
def test_a_single_broker_continues_with_the_readable_part_of_its_metadata(start_cluster):
    cluster = start_cluster(brokers=1)
    records, node = create(cluster, "orders", [1]), cluster.nodes[1]
    create(cluster, "unknown", [1])
    node.stop()
    (log,) = (node.data / METADATA).glob("*.log")
    log.write_bytes(log.read_bytes().replace(b"unknown", b"damaged"))
    node.spawn()
    assert "--recover_quorum" in node.wait_refusal()[1]
    assert re.search(r"will set aside\s+unknown: 0", recover(node, "--yes")[1])
    node.start()
    assert kcat.values(node.bootstrap, "orders") == records
    assert b"unknown99" in kept_bytes(node, "unknown-0")


@pytest.mark.long
def test_a_topic_that_was_deleted_while_a_broker_was_down_is_not_kept(cluster):
    create(cluster, "orders", [1, 2, 3])
    node = cluster.nodes[1]
    node.stop()
    code, out = cluster.sealane("topic", "delete", "orders", "--yes")
    assert code == 0, out
    node.start()
    assert not (node.data / "orders-0").exists()
    assert not kept_bytes(node, "orders-0")
