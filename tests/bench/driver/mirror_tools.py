"""What carries records between clusters: sealane-mirror and MirrorMaker 2, configured for the same work."""

import dataclasses
import signal
import tempfile

from driver import kafka
from driver.daemons import PARTITIONS, Half, Mirror
from driver.processes import Tree
from harness.processes import Daemon

TOPIC = "bench"
HEAP_GB = 2  # for each source: connect-mirror-maker.sh gives so much, and the buffers of one source's tasks need it

ONE_REPLICA = dict.fromkeys(
    ("replication.factor", "checkpoints.topic.replication.factor", "heartbeats.topic.replication.factor",
     "offset-syncs.topic.replication.factor", "offset.storage.replication.factor", "status.storage.replication.factor",
     "config.storage.replication.factor"), 1)

# Larger than the defaults, as guides to the throughput of MirrorMaker 2 say.
CONSUMER = {"max.poll.records": 5000, "receive.buffer.bytes": 1 << 20, "max.partition.fetch.bytes": 4 << 20}
PRODUCER = {"batch.size": 128 << 10, "linger.ms": 5, "buffer.memory": 64 << 20}
FILTER = {"transforms": "t", "transforms.t.type": "org.apache.kafka.connect.transforms.Filter", "transforms.t.predicate": "p",
          "predicates": "p", "predicates.p.type": "org.apache.kafka.connect.transforms.predicates.HasHeaderKey"}
# For a long way: the kernel chooses the window, and a fetch holds what fits on the way.
DISTANT_CONSUMER = CONSUMER | {"receive.buffer.bytes": -1, "fetch.max.bytes": 100 << 20,
                               "max.partition.fetch.bytes": 50 << 20}


@dataclasses.dataclass
class Work:
    """One topic of every source goes into the topic of that name at the target."""

    sources: list
    target: object
    tls: bool = False
    lz4: bool = False  # the records are compressed so, and shall be at the target
    consumer: dict = dataclasses.field(default_factory=lambda: CONSUMER)  # settings of MirrorMaker's clients
    producer: dict = dataclasses.field(default_factory=lambda: PRODUCER)
    linger_ms: int = None  # of sealane-mirror
    tasks: int = PARTITIONS  # of MirrorMaker 2
    filtered_header: str = ""  # every second record has it, and is not replicated


class Tool:
    """Runs while the context is open."""

    def __init__(self, bench, name, work):
        self.daemons = MADE[name](bench, work, tempfile.mkdtemp(prefix="mirror-", dir=bench.directory))

    def __enter__(self):
        for daemon in self.daemons:
            daemon.spawn()
        return self

    def __exit__(self, *_):
        for daemon in self.daemons:
            daemon.end(signal.SIGKILL)

    def send(self, signal_number):
        for daemon in self.daemons:
            daemon.send(signal_number)

    def tree(self):
        return Tree([daemon.process.pid for daemon in self.daemons])

    def last_words(self):
        return "; ".join(daemon.last_line() for daemon in self.daemons)


def _sealane_mirror(bench, work, directory):
    """An aggregate link from each source. Over TLS the halves are two processes, as in two security domains."""
    consumers, producers = [], []
    for number, source in enumerate(work.sources):
        for halves, role, cluster, peer in ((consumers, "consumer", f"source{number}", source),
                                            (producers, "producer", "target", work.target)):
            halves.append(Half(f"bench{number}", role, cluster, f"{directory}/{number}.sock", peer.bootstrap(work.tls),
                               peer.domain if work.tls else None, work.linger_ms, work.filtered_header))
    groups = [consumers, producers] if work.tls else [consumers + producers]
    return [Mirror(f"{bench.programs}/sealane-mirror", f"{directory}/{number}", "aggregate", halves)
            for number, halves in enumerate(groups)]


def _mirror_maker(_bench, work, directory):
    """One process with a flow from each source, a task a partition, no heartbeats or checkpoints."""
    names = [f"source{number}" for number in range(len(work.sources))]
    settings = {"clusters": ", ".join([*names, "target"]), "tasks.max": work.tasks,
                "replication.policy.class": "org.apache.kafka.connect.mirror.IdentityReplicationPolicy",
                "emit.heartbeats.enabled": "false", "emit.checkpoints.enabled": "false",
                "sync.topic.configs.enabled": "false", "sync.topic.acls.enabled": "false", **ONE_REPLICA}
    for name, peer in zip([*names, "target"], [*work.sources, work.target]):
        settings |= _access(name, peer, work.tls)
        settings[f"{name}.session.timeout.ms"] = 60_000  # the process is paused while a backlog is written
    for name in names:
        settings |= {f"{name}->target.enabled": "true", f"{name}->target.topics": TOPIC}
        settings |= {f"{name}.consumer.{key}": value for key, value in work.consumer.items()}
        if work.filtered_header:
            settings |= {f"{name}->target.{key}": value for key, value in (FILTER | {"predicates.p.name": work.filtered_header}).items()}
    settings |= {f"target.producer.{key}": value for key, value in work.producer.items()}
    if work.lz4:
        settings["target.producer.compression.type"] = "lz4"
    properties = f"{directory}/mm2.properties"
    with open(properties, "w", encoding="utf-8") as file:
        file.writelines(f"{key} = {value}\n" for key, value in settings.items())
    heap = f"-Xms256M -Xmx{HEAP_GB * len(names)}G"
    return [Daemon("mirror-maker", kafka.java("org.apache.kafka.connect.mirror.MirrorMaker", properties, heap=heap), directory)]


MADE = {"sealane": _sealane_mirror, "kafka": _mirror_maker}


def _access(name, peer, tls):
    if not tls:
        return {f"{name}.bootstrap.servers": peer.bootstrap()}
    store = f"{peer.domain.directory}/client.both.pem"  # key and certificate in one file, as Kafka reads them
    return {f"{name}.bootstrap.servers": peer.bootstrap(tls=True), f"{name}.security.protocol": "SSL",
            f"{name}.ssl.keystore.type": "PEM", f"{name}.ssl.keystore.location": store,
            f"{name}.ssl.truststore.type": "PEM", f"{name}.ssl.truststore.location": f"{peer.domain.directory}/ca.pem"}

