"""A restore into a cluster with a tier waits for uploads, so a backup may be much larger than the disks."""
import concurrent.futures
import contextlib
import dataclasses
import random

import confluent_kafka
import pytest
from harness.isolated_cluster import IsolatedCluster
from harness.tier import EARLIEST, leaders_offsets
from harness.waiting import wait_for
from test_stores import Backup

pytestmark = pytest.mark.long

TOPIC, PARTITIONS, RECORD_BYTES, MIB = "orders", 3, 10_000, 1 << 20
DISK_MIB = 64  # one append of a restore has up to 8 MiB
RECORDS = 5 * DISK_MIB * MIB // RECORD_BYTES // PARTITIONS + 1  # in each partition
UPLOAD_WAIT_SECONDS = 90  # longer than the 60 s that a restore allows a broker which does not respond
# The local retention keeps all records, so only the filling disk makes a broker delete its segments.
SETTINGS = {"remote.storage.enable": "true", "local.retention.ms": "86400000"}


@dataclasses.dataclass
class Sizes:
    """Each broker has a replica of every partition."""

    brokers: int
    segment_mib: int = 1


def broker_settings(tier):
    return f"sealane.tier.url: {tier}\nremote.log.manager.task.interval.ms: 500\nmirror.principals: ['User:ANONYMOUS']\n"


def value_at(partition, offset):
    """The values cannot be compressed."""
    return random.Random(f"{partition} {offset}").randbytes(RECORD_BYTES)


def back_up(workspace, start_cluster, sizes):
    """Writes a backup, and ends its source."""
    source = start_cluster(brokers=sizes.brokers, settings=broker_settings(workspace.path("source-tier")))
    source.create_topic(TOPIC, PARTITIONS, (SETTINGS | {"segment.bytes": str(sizes.segment_mib * MIB)}).items(), replicas=sizes.brokers)
    producer, errors = confluent_kafka.Producer({"bootstrap.servers": source.bootstrap, "enable.idempotence": True, "log_level": 0}), []
    for partition in range(PARTITIONS):
        for offset in range(RECORDS):
            producer.produce(TOPIC, value_at(partition, offset), partition=partition, on_delivery=lambda error, _: errors.append(error))
        assert producer.flush(120) == 0
    assert not any(errors)
    Backup(workspace, {}, source.all[0].bootstrap).start().stop()
    source.kill()
    stored = sum(path.stat().st_size for path in workspace.path("backups/vault").rglob("*") if path.is_file())
    assert stored > 5 * DISK_MIB * MIB


def restore(workspace, cluster):
    words = workspace.path("backups/vault"), f"--key-file={workspace.path('vault.key')}", "--yes"
    code, out = cluster.sealane("backup", "restore", *words, timeout=1800)
    assert code == 0, out


def count_records(cluster):
    """Returns the number of records in each partition, and compares each record with the one that was written there."""
    consumer = confluent_kafka.Consumer({
        "bootstrap.servers": cluster.bootstrap, "group.id": "readers", "enable.auto.commit": False, "enable.partition.eof": True,
        "auto.offset.reset": "error", "fetch.wait.max.ms": 50,
    })  # fmt: skip
    consumer.assign([confluent_kafka.TopicPartition(TOPIC, partition, 0) for partition in range(PARTITIONS)])
    counts, ended = [0] * PARTITIONS, set()
    with contextlib.closing(consumer):
        while len(ended) < PARTITIONS:
            record = consumer.poll(60)
            assert record is not None, f"no end after {counts} records"
            partition = record.partition()
            if record.error():
                assert record.error().code() == confluent_kafka.KafkaError._PARTITION_EOF, record.error()
                ended.add(partition)
                continue
            is_same = record.offset() == counts[partition] and record.value() == value_at(partition, record.offset())
            assert is_same, f"partition {partition} differs at offset {counts[partition]}"
            counts[partition] += 1
    return counts


def assert_restored(cluster, sizes):
    cluster.wait_whole()
    assert [len(part.replicas) for part in cluster.partitions() if part.topic == TOPIC] == [sizes.brokers] * PARTITIONS
    assert leaders_offsets(cluster, TOPIC, EARLIEST) == [0] * PARTITIONS
    assert count_records(cluster) == [RECORDS] * PARTITIONS


CASES = {
    "one_broker": Sizes(brokers=1),
    "three_replicas": Sizes(brokers=3),
    "active_segments_fill_the_disk": Sizes(brokers=1, segment_mib=32),
}


@pytest.mark.parametrize("sizes", CASES.values(), ids=CASES)
def test_a_backup_of_five_times_the_disks_is_restored(sandboxed, workspace, start_cluster, sizes):
    back_up(workspace, start_cluster, sizes)
    settings = broker_settings(workspace.path("tier"))
    cluster = start_cluster(IsolatedCluster, brokers=sizes.brokers, megabytes=DISK_MIB, settings=settings)
    restore(workspace, cluster)
    assert_restored(cluster, sizes)


def test_a_restore_outlasts_an_outage_of_the_tier(sandboxed, workspace, start_cluster):
    sizes = CASES["one_broker"]
    back_up(workspace, start_cluster, sizes)
    obstacle = workspace.write("tier", "The broker cannot create its folder while this file exists.")
    cluster = start_cluster(IsolatedCluster, brokers=1, megabytes=DISK_MIB, settings=broker_settings(obstacle))
    with concurrent.futures.ThreadPoolExecutor() as pool:
        restored = pool.submit(restore, workspace, cluster)

        def has_waited():
            return restored.done() or cluster.all[0].metric("sealane_tier_waiting_seconds") > UPLOAD_WAIT_SECONDS

        wait_for("a segment has waited long for its upload", has_waited, 300, pause=0.5)
        assert not restored.done(), f"the restore has not waited: {restored.exception()}"
        obstacle.unlink()
        restored.result()
    assert_restored(cluster, sizes)
