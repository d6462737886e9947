"""Stock clients read history that only a bucket has: three brokers with several shards, MinIO on loopback, and encryption."""
import contextlib
import random
import re
import shutil
import time

import confluent_kafka
import pytest
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, OffsetSpec
from harness import kcat, questions
from harness.cluster import Cluster
from harness.s3 import set_up_server
from harness.tier import EARLIEST, EARLIEST_LOCAL, LATEST, LATEST_TIERED, TierBucket, leaders_offsets, local_bytes, wait_only_in_tier
from harness.waiting import wait_for
from support import share_workers

TOPIC = "history"
INTERVAL_MS = 100
SMALL_SEGMENTS = {"segment.bytes": "131072", "retention.ms": "-1"}
TIERED = SMALL_SEGMENTS | {"remote.storage.enable": "true", "local.retention.ms": "300"}
PLAIN_TEXT = "readable-in-the-clear"


@pytest.fixture(scope="module", autouse=True)
def s3_program():
    """Downloads MinIO before a test loses the machine's network."""
    set_up_server("minio")


@pytest.fixture
def bucket(stage):
    return TierBucket(stage)


@pytest.fixture
def cluster(start_cluster, bucket):
    cluster = start_cluster(settings=bucket.settings(INTERVAL_MS))
    yield cluster
    assert not [node.name for node in cluster.all if node.crashed()]


class Writer:
    """A librdkafka producer with small batches. `written` has the values of each partition."""

    def __init__(self, cluster, topic=TOPIC, partitions=1, **settings):
        common = {"bootstrap.servers": cluster.bootstrap, "enable.idempotence": True, "batch.size": 16384, "log_level": 0}
        self.producer = confluent_kafka.Producer(common | settings)
        self.topic, self.written, self.failures = topic, [[] for _ in range(partitions)], []
        self.random = random.Random(1)
        self.producer.list_topics(topic, timeout=30)

    def send(self, count, timestamp=lambda _number: 0):
        """Adds `count` records of 1 KB to each partition, and returns those of the first."""
        for partition, values in enumerate(self.written):
            for number in range(len(values), len(values) + count):
                values.append(f"{partition} {number} {PLAIN_TEXT} {self.random.randbytes(480).hex()}")
                self.producer.produce(self.topic, values[-1], partition=partition, timestamp=timestamp(number), on_delivery=self.note)
        return self.written[0][-count:]

    def note(self, error, _record):
        if error:
            self.failures.append(error)

    def write(self, count, **options):
        values = self.send(count, **options)
        assert self.producer.flush(30) == 0
        assert not self.failures
        return values


def start_reading(cluster, partitions=1, offset=0, topic=TOPIC, isolation="read_committed"):
    """An offset that is out of range is an error for this consumer."""
    consumer = confluent_kafka.Consumer({
        "bootstrap.servers": cluster.bootstrap, "group.id": "readers", "enable.auto.commit": False, "enable.partition.eof": True,
        "auto.offset.reset": "error", "isolation.level": isolation, "check.crcs": True, "fetch.wait.max.ms": 50, "log_level": 0,
    })  # fmt: skip
    consumer.assign([confluent_kafka.TopicPartition(topic, partition, offset) for partition in range(partitions)])
    return consumer


def read_to_end(consumer, seconds=30):
    """Returns the values of each partition, and closes the consumer."""
    with contextlib.closing(consumer):
        values, ended, deadline = [[] for _ in consumer.assignment()], set(), time.monotonic() + seconds
        while len(ended) < len(values):
            record = consumer.poll(max(deadline - time.monotonic(), 0))
            assert record is not None, f"no end after {seconds} s and {list(map(len, values))} records"
            if record.error():
                assert record.error().code() == confluent_kafka.KafkaError._PARTITION_EOF, record.error()
                ended.add(record.partition())
            else:
                values[record.partition()].append(record.value().decode())
        return values


def assert_history(cluster, expected, **options):
    assert_same(read_to_end(start_reading(cluster, len(expected), **options)), expected)


def assert_same(found, expected):
    """Reports the first difference, because pytest's own comparison of megabytes takes minutes."""
    assert list(map(len, found)) == list(map(len, expected))
    differences = ((one[:20], other[:20]) for pair in zip(found, expected, strict=True) for one, other in zip(*pair, strict=True)
                   if one != other)  # fmt: skip
    assert next(differences, None) is None


def configure(cluster, settings, topic=TOPIC):
    entries = [ConfigEntry(name, value, incremental_operation=AlterConfigOpType.SET) for name, value in settings.items()]
    admin = AdminClient({"bootstrap.servers": cluster.bootstrap, "log_level": 0})
    for done in admin.incremental_alter_configs([ConfigResource("topic", topic, incremental_configs=entries)]).values():
        done.result(30)


def leaders(cluster):
    return {part.name: (part.leader, part.epoch) for part in cluster.partitions() if not part.topic.startswith("__")}


def quorum_epoch(cluster):
    return cluster.ask(questions.quorum, cluster.nodes[cluster.controller()]).epoch


def wait_for_leader(cluster, numbers):
    wait_for(f"one of {numbers} leads", lambda: leaders(cluster)[f"{TOPIC}-0"][0] in numbers, 30, lambda: leaders(cluster))


def health(cluster):
    return " ".join(cluster.sealane("cluster", "health")[1].split())


def test_history_is_read_whole_from_the_bucket_and_after_a_restart(cluster, bucket):
    cluster.create_topic(TOPIC, 6, TIERED.items(), replicas=3)
    writer = Writer(cluster, partitions=6)
    writer.write(600)
    wait_only_in_tier(cluster, TOPIC)
    assert_history(cluster, writer.written)
    assert_same([sorted(kcat.values(cluster.bootstrap, TOPIC))], [sorted(value for values in writer.written for value in values)])

    stored = list(bucket.objects())
    assert sum(map(len, stored)) > 6 * 600 * 960
    assert not any(PLAIN_TEXT.encode() in contents for contents in stored)

    assert cluster.end() == 0
    cluster.start().wait_whole()
    assert leaders_offsets(cluster, TOPIC, EARLIEST) == [0] * 6  # KAFKA-15351
    writer.write(50)
    assert_history(cluster, writer.written)
    assert not cluster.errors()


def test_a_share_group_works_through_the_history_in_the_bucket(cluster):
    cluster.create_topic(TOPIC, 2, TIERED.items(), replicas=3)
    writer = Writer(cluster, partitions=2)
    writer.write(1500)
    wait_only_in_tier(cluster, TOPIC)
    share_workers.configure(cluster.bootstrap, share_workers.GROUP, "share.auto.offset.reset", "earliest")
    assert_same([sorted(share_workers.work_off(cluster.bootstrap, TOPIC, 3000))], [sorted(writer.written[0] + writer.written[1])])


def test_aborted_records_stay_hidden_in_the_bucket_and_where_the_tiers_meet(cluster):
    cluster.create_assigned(TOPIC, [1, 2, 3], TIERED.items())
    first, second = (Writer(cluster, **{"transactional.id": name}) for name in ("first", "second"))
    second.random.seed(2)
    everything, committed = [], []

    def write(writer, count, will_commit):
        everything.extend(values := writer.write(count))
        committed.extend(values if will_commit else [])

    for writer in first, second:
        writer.producer.init_transactions(30)
    for turn in range(4):  # the two producers overlap, and a transaction spans several segments
        commits = {first: turn % 2 == 0, second: turn == 1}
        for writer in commits:
            writer.producer.begin_transaction()
        for writer, count in (first, 150), (second, 20), (first, 150):
            write(writer, count, commits[writer])
        for writer, will_commit in commits.items():
            (writer.producer.commit_transaction if will_commit else writer.producer.abort_transaction)(30)
    wait_only_in_tier(cluster, TOPIC)
    assert_history(cluster, [committed])

    # Redpanda #7819: the active segment keeps the marker, while the transaction's first records leave the disk.
    configure(cluster, {"local.retention.ms": "-2", "local.retention.bytes": "131072"})
    (begin,) = leaders_offsets(cluster, TOPIC, LATEST)
    first.producer.begin_transaction()
    write(first, 600, False)
    assert leaders_offsets(cluster, TOPIC, LATEST_TIERED) == [begin - 1], "an open transaction was uploaded"
    first.producer.abort_transaction(30)
    first.producer.begin_transaction()
    write(first, 5, True)
    first.producer.commit_transaction(30)
    wait_for("the tiers meet in the transaction", lambda: begin < leaders_offsets(cluster, TOPIC, EARLIEST_LOCAL)[0] < begin + 600)
    assert_history(cluster, [committed])
    assert_history(cluster, [committed[-5:]], offset=begin + 10)
    assert_history(cluster, [everything], isolation="read_uncommitted")


def test_offsets_for_times_span_both_tiers(cluster):
    cluster.create_assigned(TOPIC, [1, 2, 3], TIERED.items())
    begin, newest = int(time.time() * 1000) - 86_400_000, 700
    writer = Writer(cluster)

    def timestamp(offset):
        return begin + (3_600_000 if offset == newest else 10 * offset)

    writer.write(1000, timestamp=timestamp)
    wait_only_in_tier(cluster, TOPIC)
    configure(cluster, {"local.retention.ms": "-2"})
    admin, partition = AdminClient({"bootstrap.servers": cluster.bootstrap}), confluent_kafka.TopicPartition(TOPIC, 0)

    def offset_of(spec):
        return admin.list_offsets({partition: spec}, request_timeout=20)[partition].result().offset

    for offset in 0, 1, 127, 128, 500, newest:
        assert offset_of(OffsetSpec.for_timestamp(timestamp(offset) - 5)) == offset
    writer.write(20, timestamp=timestamp)
    assert offset_of(OffsetSpec.for_timestamp(timestamp(1010))) == newest
    assert offset_of(OffsetSpec.max_timestamp()) == newest  # KAFKA-17552
    assert offset_of(OffsetSpec.for_timestamp(timestamp(newest) + 1)) == -1
    writer.write(1, timestamp=lambda _: timestamp(newest) + 1)
    assert offset_of(OffsetSpec.for_timestamp(timestamp(newest) + 1)) == 1020
    assert (offset_of(OffsetSpec.earliest()), offset_of(OffsetSpec.latest())) == (0, 1021)
    assert [leaders_offsets(cluster, TOPIC, which) for which in (EARLIEST_LOCAL, LATEST_TIERED)] == [[1000], [999]]


def test_a_replaced_broker_joins_without_copying_the_history(cluster):
    cluster.create_assigned(TOPIC, [1, 3, 2], TIERED.items())
    writer = Writer(cluster)
    writer.write(4000)
    wait_only_in_tier(cluster, TOPIC)
    configure(cluster, {"local.retention.ms": "-2"})
    writer.write(50)

    replaced = cluster.nodes[3]
    replaced.kill()
    shutil.rmtree(replaced.data)
    replaced.start()
    wait_for("the new disk has the recent records", lambda: local_bytes(replaced, TOPIC) == local_bytes(cluster.nodes[1], TOPIC), 30)
    cluster.wait_whole()
    copied = sum(replaced.metric(f"sealane_{name}_bytes_total") for name in ("replication_fetched", "tier_downloaded"))
    assert 50_000 < copied < 400_000, "the history has 4 MB"

    cluster.nodes[1].stop()
    wait_for_leader(cluster, [3])
    writer.write(50)  # the producer's sequence continues
    assert_history(cluster, writer.written)


def test_killed_leaders_lose_nothing_while_they_upload(cluster):
    cluster.create_assigned(TOPIC, [1, 2, 3], TIERED.items())
    writer = Writer(cluster)
    for _ in range(2):
        leader = cluster.nodes[leaders(cluster)[f"{TOPIC}-0"][0]]
        uploaded = leader.metric("sealane_tier_uploaded_bytes_total")
        writer.write(2000)
        wait_for("the leader uploads", lambda leader=leader, before=uploaded: leader.metric("sealane_tier_uploaded_bytes_total") > before)
        writer.send(500)
        leader.kill()
        wait_for_leader(cluster, set(cluster.nodes) - {leader.number})
        writer.write(200)
        assert_history(cluster, writer.written)
        leader.start()
        cluster.wait_whole()
    wait_only_in_tier(cluster, TOPIC)
    assert_history(cluster, writer.written)


def test_an_outage_of_the_bucket_delays_only_uploads_and_old_reads(cluster, bucket):
    cluster.create_assigned(TOPIC, [1, 2, 3], TIERED.items())
    writer = Writer(cluster)
    writer.write(1000)
    wait_only_in_tier(cluster, TOPIC)
    before = leaders(cluster)

    bucket.server.kill()
    waiting = start_reading(cluster)
    recent = writer.write(1000)
    named = rf"{TOPIC}-0 with its segment at offset 1000\b"
    wait_for("health names the oldest waiting segment", lambda: re.search(named, health(cluster)), 60, lambda: health(cluster))
    recent += writer.write(100)
    assert_history(cluster, [recent], offset=1000)
    assert waiting.poll(0) is None, "the reader of old records got an error, or skipped them"
    assert leaders_offsets(cluster, TOPIC, EARLIEST) == [0]
    assert all(local_bytes(node, TOPIC) > 1100 * 960 for node in cluster.all)
    assert not any(node.metric("sealane_tier_damaged_partitions") for node in cluster.all)

    bucket.server.start()
    assert_same(read_to_end(waiting, 60), writer.written)
    wait_only_in_tier(cluster, TOPIC, 60)
    wait_for("health is good again", lambda: cluster.sealane("cluster", "health")[0] == 0, 30, lambda: health(cluster))
    assert leaders(cluster) == before
    assert_history(cluster, writer.written)


@pytest.mark.long  # a broker gives up on a silent request after two attempts of 30 s
def test_a_bucket_that_hangs_blocks_neither_clients_nor_a_shutdown(cluster, bucket):
    cluster.create_assigned(TOPIC, [1, 2, 3], TIERED.items())
    writer = Writer(cluster)
    writer.write(1000)
    wait_only_in_tier(cluster, TOPIC)
    before = leaders(cluster), quorum_epoch(cluster)

    bucket.server.pause()
    waiting = start_reading(cluster)
    recent = writer.write(1000)

    def serves_and_reports():
        recent.extend(writer.write(5))
        assert_history(cluster, [recent], offset=1000)
        assert waiting.poll(0) is None, "the reader of old records got an error, or skipped them"
        return re.search(rf"the tier's store fails: .*(timed out|too slow).*{TOPIC}-0 with its segment at offset 1000\b", health(cluster))

    wait_for("health names the cause", serves_and_reports, 150, lambda: health(cluster), pause=1)
    assert (leaders(cluster), quorum_epoch(cluster)) == before
    assert not any(node.metric("sealane_tier_damaged_partitions") for node in cluster.all)

    # The second leader stops while its first upload hangs, which would outlast the time that `stop` allows.
    for _ in range(2):
        leader = cluster.nodes[leaders(cluster)[f"{TOPIC}-0"][0]]
        wait_for("the leader has a segment to upload", lambda leader=leader: leader.metric("sealane_tier_waiting_seconds") > 1)
        leader.stop()
        wait_for_leader(cluster, set(cluster.nodes) - {leader.number})
        recent.extend(writer.write(100))
        leader.start()
        cluster.wait_whole()
    assert_history(cluster, [recent], offset=1000)
    assert waiting.poll(0) is None

    bucket.server.resume()
    assert_same(read_to_end(waiting, 60), writer.written)
    wait_only_in_tier(cluster, TOPIC, 60)
    wait_for("health is good again", lambda: cluster.sealane("cluster", "health")[0] == 0, 30, lambda: health(cluster))
    assert_history(cluster, writer.written)


@pytest.mark.long
def test_an_upgrade_deletes_nothing_and_the_last_release_refuses_a_tiered_disk(stage, older, bucket):
    cluster = Cluster(older, stage.work / "cluster")
    stage.ends.callback(cluster.kill)
    cluster.start().wait_whole()
    without_effect = {"local.retention.ms": "1", "local.retention.bytes": "1"}
    cluster.create_assigned("old", [1, 2, 3], (SMALL_SEGMENTS | without_effect).items())
    old = Writer(cluster, "old")
    old.write(1000)

    cluster.settings = bucket.settings(INTERVAL_MS)
    for node in cluster.all:
        node.stop()
        node.program = stage.binaries / "sealane-broker"
        cluster.configure(node.number)
        node.start()
        cluster.wait_whole()
    # Once this topic has left the disks, local retention has had its turn on every broker.
    cluster.create_assigned(TOPIC, [1, 2, 3], TIERED.items())
    Writer(cluster).write(1000)
    wait_only_in_tier(cluster, TOPIC)
    assert leaders_offsets(cluster, "old", EARLIEST_LOCAL) == [0]
    assert all(local_bytes(node, "old") > 1000 * 960 for node in cluster.all)
    assert_history(cluster, old.written, topic="old")

    assert cluster.end() == 0
    cluster.settings = ""
    for node in cluster.all:
        files = {path: path.read_bytes() for path in node.data.rglob("*") if path.is_file() and path.name != ".lock"}
        node.program = older / "sealane-broker"
        cluster.configure(node.number)
        node.spawn()
        code, log = node.wait_refusal()
        assert code > 0 and "version" in log, log
        assert [path for path, contents in files.items() if path.read_bytes() != contents] == []
