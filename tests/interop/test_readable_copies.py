"""Default consumers get each record of a copy in Apache Kafka once, whatever happens to mirrors and leaders."""
import contextlib
import json
import random
import threading
import time

import confluent_kafka as ck
import pytest
from confluent_kafka.admin import AclBinding, AclOperation, AclPermissionType, AdminClient, NewTopic, ResourcePatternType, ResourceType
from harness import kcat
from harness.kafka_jars import CONSOLE_CONSUME, KafkaBroker, set_up_broker
from harness.processes import Daemon
from harness.waiting import wait_for
from support.kafka_sites import SECONDS, Site

pytestmark = [pytest.mark.long, pytest.mark.timeout(3600)]
TOPIC, PARTITIONS = "orders", 3
DAY_MS = 86_400_000


class Copy:
    """An aggregate link from a Sealane broker into Apache Kafka."""

    def __init__(self, workspace, target, replicas=1):
        self.source, self.target, self.sent = Site(workspace, "east", "stand-in", 1), target, [[] for _ in range(PARTITIONS)]
        self.source.start()
        self.source.wait_ready()
        for bootstrap, count in ((self.source.plain, 1), (target, replicas)):
            admin = AdminClient({"bootstrap.servers": bootstrap})
            topic = NewTopic(TOPIC, PARTITIONS, count, config={"retention.ms": "-1"})
            admin.create_topics([topic], request_timeout=SECONDS, operation_timeout=SECONDS)[TOPIC].result()
        half = {"link": "east->west", "kind": "aggregate", "socket": f"unix:{workspace.path('link.sock')}", "topics": {"include": [TOPIC]}}
        config = workspace.write("mirror.yaml", json.dumps({
            "domain": "test", "data.dir": str(workspace.path("mirror")), "topic.interval.ms": 500,
            "clusters": [{"name": "east", "bootstrap": [self.source.plain]}, {"name": "west", "bootstrap": target.split(",")}],
            "halves": [half | {"role": "consumer", "cluster": "east"}, half | {"role": "producer", "cluster": "west"}],
        }))  # fmt: skip
        self.mirror_of = lambda programs, name: workspace.add(
            Daemon(name, [programs / "sealane-mirror", f"--config={config}"], workspace.directory)
        )
        self.mirror = self.mirror_of(workspace.binaries, "mirror")
        self.producer = ck.Producer({"bootstrap.servers": self.source.plain, "enable.idempotence": True, "batch.size": 12_000})
        self.watcher = ck.Consumer({"bootstrap.servers": target, "group.id": "watcher",
                                    "isolation.level": "read_uncommitted", "log_level": 0})

    def write(self, count):
        """The records of partition 0 are so old that Kafka may forget their producer at any time. Partition 2 has large batches."""
        for partition, sent in enumerate(self.sent):
            for _ in range(count):
                sent.append(f"{partition}.{len(sent)}")
                stamp = int(time.time() * 1000) - (3 * DAY_MS if partition == 0 else 0)
                self.producer.produce(TOPIC, "." * (9000 if partition == 2 else 10), sent[-1], partition, timestamp=stamp)
        assert self.producer.flush(SECONDS) == 0

    @contextlib.contextmanager
    def writing(self):
        stop = threading.Event()

        def loop():
            while not stop.wait(0.04):
                self.write(1)

        writer = threading.Thread(target=loop)
        writer.start()
        try:
            yield
        finally:
            stop.set()
            writer.join()

    def ends(self):
        with contextlib.suppress(ck.KafkaException, TypeError):
            return [self.watcher.get_watermark_offsets(ck.TopicPartition(TOPIC, index), 5)[1] for index in range(PARTITIONS)]
        return [0] * PARTITIONS

    def wait_for_copy(self):
        counts = [len(sent) for sent in self.sent]
        wait_for("the records arrive", lambda: all(end >= count for end, count in zip(self.ends(), counts, strict=True)),
                 SECONDS, self.mirror.logged, pause=0.1)  # fmt: skip

    def read(self, isolation):
        keys = kcat.kcat(self.target, "-C", "-t", TOPIC, "-e", "-q", "-f", "%k\n",
                         "-X", f"isolation.level={isolation}", seconds=SECONDS).split()
        return [[key for key in keys if key.startswith(f"{index}.")] for index in range(PARTITIONS)]

    def check_each_record_once(self):
        for isolation in ("read_committed", "read_uncommitted"):
            wait_for(f"{isolation} gives the source's records", lambda level=isolation: self.read(level) == self.sent,
                     SECONDS, self.ends, pause=2)

    def markers(self):
        return sum(self.ends()) - sum(map(len, self.sent))

    def check_default_group(self):
        """A group that is restarted while it is behind gets every record, and then has no lag."""
        group = ("-G", "readers", "-X", "auto.offset.reset=earliest", "-q", "-f", "%k\n")
        keys = [key for how in ("-c10", "-e") for key in kcat.kcat(self.target, *group, how, TOPIC, seconds=SECONDS).split()]
        assert set(keys) == {key for sent in self.sent for key in sent}
        with contextlib.closing(ck.Consumer({"bootstrap.servers": self.target, "group.id": "readers"})) as consumer:
            committed = consumer.committed([ck.TopicPartition(TOPIC, index) for index in range(PARTITIONS)], SECONDS)
        assert [place.offset for place in committed] == self.ends()


def start_kafka_without_idempotent_write(workspace, version):
    set_up_broker(version)
    broker = KafkaBroker(workspace.directory, "west", version=version, heeds_rights=True)
    broker.properties.write_text(broker.properties.read_text().replace("super.users=User:ANONYMOUS", "") + f"""\
allow.everyone.if.no.acl.found=true
offsets.topic.num.partitions=1
transaction.state.log.num.partitions=1
zookeeper.connection.timeout.ms={1000 * SECONDS}
""")
    for daemon in (broker.zookeeper, broker.daemon):
        workspace.add(daemon).start()
    broker.wait_ready()
    admin = AdminClient({"bootstrap.servers": broker.bootstrap})
    for operation, permission in ((AclOperation.ALL, AclPermissionType.ALLOW), (AclOperation.IDEMPOTENT_WRITE, AclPermissionType.DENY)):
        acl = AclBinding(ResourceType.BROKER, "kafka-cluster", ResourcePatternType.LITERAL, "User:ANONYMOUS", "*", operation, permission)
        admin.create_acls([acl], request_timeout=SECONDS)[acl].result()
    return broker


def kill_mirror(copy, rng):
    time.sleep(rng.uniform(0, 0.15))  # to hit every step of a round
    copy.mirror.kill()
    copy.mirror.start()
    copy.wait_for_copy()


def test_a_hundred_kills_of_mirrors_and_leaders(workspace, seed):
    set_up_broker("4.4")
    rng, west = random.Random(seed), Site(workspace, "west", "kafka", 3)
    west.start()
    west.wait_ready()
    copy = Copy(workspace, west.plain, replicas=3)
    admin = AdminClient({"bootstrap.servers": west.plain, "log_level": 0})

    def partitions():
        return admin.list_topics(TOPIC, SECONDS).topics[TOPIC].partitions

    copy.mirror.start()
    with copy.writing():
        for kill in range(100):
            if kill % 20 != 10:
                kill_mirror(copy, rng)
                continue
            wait_for("all replicas are in sync", lambda: all(len(one.isrs) == 3 for one in partitions().values()), SECONDS, pause=1)
            leader = west.daemons[partitions()[rng.randrange(PARTITIONS)].leader - 1]
            leader.kill()
            leader.start()
            copy.write(1)
            copy.wait_for_copy()
    copy.check_each_record_once()
    assert copy.markers() == 0
    copy.check_default_group()
    total = sum(map(len, copy.sent))
    java = west.broker.command(CONSOLE_CONSUME, "--bootstrap-server", west.plain, "--topic", TOPIC, "--from-beginning",
                               "--max-messages", total,
                               "--formatter-property", "print.key=true", "--formatter-property", "print.value=false")  # fmt: skip
    keys = [line for line in workspace.run(*java, timeout=SECONDS)[1].splitlines() if line[:1].isdigit()]
    assert sorted(keys) == sorted(key for sent in copy.sent for key in sent)
    print(f"{total} records")


def test_a_link_of_the_last_release_changes_over_with_its_acls(workspace, older, seed):
    broker = start_kafka_without_idempotent_write(workspace, "2.8")
    rng, copy = random.Random(seed), Copy(workspace, broker.bootstrap)
    old = copy.mirror_of(older, "old-mirror")
    old.start()
    copy.write(20)
    copy.check_each_record_once()
    old.kill()
    markers = copy.markers()
    copy.mirror.start()
    with copy.writing():
        for _ in range(30):
            kill_mirror(copy, rng)
    copy.check_each_record_once()
    assert copy.markers() == markers


def test_a_mirror_uses_transactions_and_says_so_where_kafka_2_7_requires_idempotent_write(workspace):
    copy = Copy(workspace, start_kafka_without_idempotent_write(workspace, "2.7").bootstrap)
    copy.mirror.start()
    for _ in range(2):
        copy.write(5)
        copy.check_each_record_once()
    assert "allow the mirror IDEMPOTENT_WRITE" in copy.mirror.logged()
