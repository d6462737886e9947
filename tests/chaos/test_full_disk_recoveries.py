"""New idempotent producers start while the disk is full. Space is freed while they retry several batches of each partition."""
import collections
import json
import pathlib
import subprocess

import confluent_kafka
import pytest
from harness import kafka_jars, kcat, setting_up, wire
from harness.disk import Disk
from harness.waiting import wait_for

PARTITIONS, BATCHES = 8, 4
KAFKA_STORAGE_ERROR = 56


@pytest.fixture(scope="module")
def class_path():
    return setting_up.java4_program("new-producers", pathlib.Path(__file__).parent / "workload" / "NewProducers.java")


def start_librdkafka(address, values):
    """Returns a producer that has retried its batches, and the list that will get the error of each delivery."""
    statistics, errors = [], []
    producer = confluent_kafka.Producer({
        "bootstrap.servers": address, "enable.idempotence": True, "batch.num.messages": 1, "linger.ms": 0,
        "retry.backoff.ms": 1, "retry.backoff.max.ms": 1, "statistics.interval.ms": 20, "stats_cb": statistics.append,
    })  # fmt: skip
    producer.list_topics("librdkafka", timeout=60)
    for value in values:
        for partition in range(PARTITIONS):
            producer.produce("librdkafka", value, partition=partition, on_delivery=lambda error, _: errors.append(error))

    def has_retried():
        producer.poll(0)
        return statistics and json.loads(statistics[-1])["txmsgs"] > 2 * PARTITIONS * len(values)

    wait_for("librdkafka retries", has_retried, 60, pause=0.01)
    assert not errors
    return producer, errors


def stored_values(address, topic):
    found = collections.defaultdict(list)
    for line in kcat.kcat(address, "-C", "-t", topic, "-e", "-q", "-f", "%p %s\n").splitlines():
        partition, value = line.split()
        found[int(partition)].append(value)
    return found


def is_full(broker):
    """Until the broker refuses all writes, a small record can still fit into the last page of another partition."""
    with broker.wire(timeout=60) as connection:
        is_refused = connection.produce("probe", 0, wire.batch([b"probe"]))[0] == KAFKA_STORAGE_ERROR
    return is_refused and broker.metric("sealane_disk_writable") == 0


@pytest.mark.parametrize("recoveries", [5, pytest.param(200, marks=pytest.mark.long)])
def test_every_delivered_record_is_stored_once_and_in_order(class_path, sandboxed, stage, workspace, recoveries):
    disk = Disk(workspace.path("disk"), 64)
    broker = workspace.broker("broker", "sealane.shards: 2\n", data=disk.data)
    broker.start()
    address = broker.address()
    for topic in ("librdkafka", "java", "probe"):
        workspace.must("topic", "create", topic, f"--partitions={PARTITIONS}", f"--bootstrap={address}")
    command = kafka_jars.java("-cp", class_path, "NewProducers", address, "java", PARTITIONS)
    java = stage.ends.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
    stage.ends.callback(java.kill)

    delivered = []
    for recovery in range(recoveries):
        values = [f"{recovery}.{batch}" for batch in range(BATCHES)]
        disk.fill()
        wait_for("the broker refuses writes", lambda: is_full(broker), 60)
        print(*values, file=java.stdin, flush=True)
        assert java.stdout.readline() == "retrying\n"
        producer, errors = start_librdkafka(address, values)
        disk.free()
        assert producer.flush(60) == 0
        assert errors == [None] * PARTITIONS * BATCHES
        assert java.stdout.readline() == "delivered\n"
        delivered += values

    for topic in ("librdkafka", "java"):
        assert stored_values(address, topic) == dict.fromkeys(range(PARTITIONS), delivered), topic
