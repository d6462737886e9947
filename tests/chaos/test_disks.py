"""An operator adds, empties and replaces the disks of a broker with `sealane cluster disk`."""
import contextlib
import json
import shutil

import confluent_kafka
import pytest
from harness.waiting import wait_for

PARTITIONS, RECORDS = 6, 600


def run(cluster, *words, code=0):
    found, out = cluster.sealane("cluster", *map(str, words))
    assert found == code, out
    return out


def restart_with(cluster, *disks):
    node = cluster.nodes[1]
    node.stop()
    cluster.configure(1, data=",".join(map(str, (node.data, *disks))))
    node.start()


def replica_counts(cluster):
    return [row["replicas"] for row in json.loads(run(cluster, "disk", "list", "--output=json"))["directories"] if row["broker"] == 1]


def fill(cluster):
    cluster.create_topic("orders", PARTITIONS, replicas=len(cluster.nodes))
    producer = confluent_kafka.Producer({"bootstrap.servers": cluster.bootstrap, "enable.idempotence": True})
    for number in range(RECORDS):
        producer.produce("orders", b"record" + bytes(1000), partition=number % PARTITIONS)
    assert producer.flush(60) == 0


def records_in(*disks):
    return sum(segment.read_bytes().count(b"record") for disk in disks for segment in disk.glob("orders-?/*.log"))


def test_disks_are_added_replaced_and_removed(cluster):
    first, second, third = cluster.nodes[1].data, cluster.directory / "second", cluster.directory / "third"
    fill(cluster)
    restart_with(cluster, second, third)
    run(cluster, "disk", "balance", 1)
    assert replica_counts(cluster) == [2, 2, 2]

    cluster.nodes[1].stop()
    second.rename(cluster.directory / "unmounted")
    cluster.nodes[1].start()
    assert "cluster disk replace 1" in run(cluster, "health", code=10)
    assert f'sealane_disk_offline{{log_dir="{second}"}} 1' in cluster.nodes[1].page("/metrics")[1]
    assert "is online" in run(cluster, "disk", "replace", 1, third, "--yes", code=1)
    assert "Mount the new disk" in run(cluster, "disk", "replace", 1, second, "--yes", code=1)
    run(cluster, "disk", "replace", 1, f"{second}/", "--yes", "--allow-shared-disk")
    wait_for("the new disk has its records", lambda: records_in(second) == RECORDS // 3, 60)

    run(cluster, "disk", "drain", 1, third)
    restart_with(cluster, second)
    cluster.wait_whole()
    assert replica_counts(cluster) == [3, 3]
    assert records_in(first, second) == RECORDS

    plan = cluster.directory / "plan.json"

    def reassign(replicas, log_dirs, code=0):
        entry = {"topic": "orders", "partition": 0, "replicas": replicas, "log_dirs": list(map(str, log_dirs))}
        plan.write_text(json.dumps({"partitions": [entry]}))
        return run(cluster, "reassign", "apply", plan, code=code)

    def holders():
        return [disk for disk in (first, second) if (disk / "orders-0").exists()]

    [other] = {first, second} - set(holders())
    [former] = holders()
    reassign([2, 3], ["any", "any"])
    assert "has no data directory" in reassign([2, 3, 1], ["any", "any", third], code=1)
    reassign([2, 3, 1], ["any", "any", other])
    assert holders() == [other]
    reassign([2, 3, 1], ["any", "any", former])
    assert holders() == [former]
    run(cluster, "reassign", "apply", f"{plan}.before")
    assert holders() == [other]

    run(cluster, "config", "set", "--broker=1", "replica.alter.log.dirs.io.max.bytes.per.second=1")
    assert "still moving between disks" in cluster.sealane("cluster", "reassign", "apply", str(plan), "--timeout=3s")[1]
    assert "between the disks of broker 1" in run(cluster, "reassign", "status")
    run(cluster, "reassign", "cancel")
    assert "no reassignment" in run(cluster, "reassign", "status")
    assert holders() == [other]


@pytest.mark.long
def test_a_single_broker_serves_its_groups_after_a_drain(start_cluster):
    cluster = start_cluster(brokers=1)
    restart_with(cluster, cluster.directory / "second")
    fill(cluster)
    with contextlib.closing(confluent_kafka.Consumer({"bootstrap.servers": cluster.bootstrap, "group.id": "g"})) as consumer:
        position = confluent_kafka.TopicPartition("orders", 0, 7)
        consumer.committed([position], 30)
        consumer.commit(offsets=[position], asynchronous=False)
        coordinator_log = max(cluster.directory.glob("*/__consumer_offsets-*/*.log"), key=lambda file: file.stat().st_size)
        run(cluster, "disk", "drain", 1, coordinator_log.parents[1])
        assert consumer.committed([confluent_kafka.TopicPartition("orders", 0)], 30)[0].offset == 7
        consumer.commit(offsets=[position], asynchronous=False)


@pytest.mark.long
def test_the_last_copies_are_given_up_only_by_force(start_cluster):
    cluster = start_cluster(brokers=1)
    second = cluster.directory / "second"
    restart_with(cluster, second)
    fill(cluster)
    cluster.nodes[1].stop()
    shutil.rmtree(second)
    cluster.nodes[1].start()
    assert "unavailable: 3 partitions" in run(cluster, "health", code=10)
    code, described = cluster.sealane("topic", "describe", "orders", "--timeout=4s")
    assert code != 0 and described.count("?") == 2 * 3, described
    assert "only current copy of 3 partition(s)" in run(cluster, "disk", "abandon", 1, second, "--yes", code=1)
    run(cluster, "disk", "abandon", 1, second, "--yes", "--force")
    assert replica_counts(cluster) == [PARTITIONS, None]
    assert "are lost with the disk" in run(cluster, "health", code=10)
