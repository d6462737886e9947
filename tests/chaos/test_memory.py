"""A broker and a mirror stay within their limits when each request holds a large batch and a small one."""
import json
import struct

from harness import kcat, wire
from harness.waiting import wait_for

MIB = 1 << 20
REQUESTS, QUIET_PARTITIONS = 400, 12
# The broker's cache has 64 MiB, and the manual allows a link 100 MiB beside its queue. The requests add up to 343 MiB.
BROKER_BUFFERS, BROKER_RESIDENT = 96 * MIB, 200 * MIB
QUEUE = 8 * MIB


def produce_together(connection, batches):
    body = struct.pack(">hhii", -1, 1, 30000, len(batches))
    for (topic, partition), batch in batches.items():
        body += wire.string(topic) + struct.pack(">iii", 1, partition, len(batch)) + batch
    connection.request(wire.PRODUCE, 4, body)


def start_mirror(workspace, source, target):
    half = {"link": "copy", "socket": f"unix:{workspace.path('link')}", "kind": "aggregate", "topics": {"include": ["busy", "quiet"]}}
    config = {
        "domain": "here",
        "data.dir": str(workspace.path("mirror")),
        "admin.address": "127.0.0.1:0",
        "clusters": [{"name": broker.name, "bootstrap": [broker.address()]} for broker in (source, target)],
        "halves": [
            half | {"role": "consumer", "cluster": source.name},
            half | {"role": "producer", "cluster": target.name, "queue.bytes": QUEUE},
        ],
    }
    return workspace.mirror("mirror", json.dumps(config)).start()


def has_all_records(broker):
    return all(len(kcat.kcat(broker.address(), "-C", "-t", topic, "-e", "-q", "-f", ".")) == REQUESTS for topic in ("quiet", "busy"))


def test_a_quiet_topic_does_not_keep_the_requests_of_a_busy_one(workspace):
    source, target = workspace.broker("source").start(), workspace.broker("target").start()
    for topic, partitions in ("busy", 1), ("quiet", QUIET_PARTITIONS):
        workspace.must("topic", "create", topic, f"--partitions={partitions}", "-b", source.address())
    mirror = start_mirror(workspace, source, target)
    large, small = wire.batch([bytes(900_000)]), wire.batch([bytes(5000)])
    with source.wire(timeout=60) as connection:
        for number in range(REQUESTS):
            produce_together(connection, {("busy", 0): large, ("quiet", number % QUIET_PARTITIONS): small})
    wait_for("the target has every record", lambda: has_all_records(target), 120, pause=1)

    for broker in source, target:
        assert 0 < broker.metric("sealane_buffer_bytes") < BROKER_BUFFERS, broker.name
        assert broker.memory_bytes() < BROKER_RESIDENT, broker.name
    assert mirror.memory_bytes() < QUEUE + 100 * MIB
