"""The deployments that tests/bench/keyed measures. Every broker has default settings, mutual TLS and a disk of its own."""

import contextlib
import copy
import pathlib
import tempfile

import yaml
from driver import kafka
from driver.cloud_disk import CloudDisks
from driver.leaders import wait_led
from driver.peers import SealanePeer
from driver.processes import Tree
from harness import questions
from harness.cluster import TOPIC_ALREADY_EXISTS
from harness.failures import Failed, check
from harness.network import address
from harness.sites import PAIR_PORTS, PATTERN, SITES, Sites
from harness.waiting import wait_for, wait_resolved
from harness.wire import Wire
from manual.reader import Reader


class System:
    """A subclass adds `create`, `tree` and `is_in_sync`."""

    def __init__(self, bench, disks, flags):
        self.bench, self.options, self.disks, self.flags = bench, bench.options, disks, flags
        self.topics = {}

    def topic(self, partitions):
        """Returns the topic of this size. The first call creates it, and writes to nearly all of its partitions."""
        if partitions not in self.topics:
            self.create(f"orders{partitions}", partitions)
            self.wait_in_sync()
            self.topics[partitions] = f"orders{partitions}"
            wait_resolved("the new topic accepts records", lambda: self._first_writes(partitions), 60)
            self.wait_in_sync()
        return self.topics[partitions]

    def _first_writes(self, partitions):
        """Returns why they failed, or an empty text. The load does not retry the transient errors of a new cluster."""
        try:
            self.run("keyed", partitions, rate=25 * partitions, warm_up_seconds=0, seconds=0.2)
        except Failed as reason:
            return str(reason)
        return ""

    def run(self, what, partitions, **flags):
        flags |= {"topic": self.topic(partitions), "partitions": partitions}
        words = [f"--{name}={value}" for name, value in flags.items()]
        return self.bench.run("native", [*self.flags, *words], what, patience=300 + flags.get("seconds", 0))

    def wait_in_sync(self):
        wait_for("every replica is in sync", self.is_in_sync, 120, pause=0.2)


def _replicate_over_tls(peer):
    for node in peer.nodes:
        node.config.write_text(yaml.safe_dump(yaml.safe_load(node.config.read_text()) | {
            "inter.broker.listener.name": "tls", "broker.principals": ["User:CN=server"],
            "controller.quorum.voters": [f"{voter.number}@{voter.tls_address}" for voter in peer.nodes],
        }))  # fmt: skip


class Brokers(System):
    """Sealane from the folder `programs`, or Apache Kafka if that is None. They run until the ExitStack `ends` closes."""

    def __init__(self, ends, bench, programs, count):
        if programs:
            version = copy.copy(bench)
            version.programs = programs
            self.peer = SealanePeer(version, count)
            _replicate_over_tls(self.peer)
        else:
            self.peer = kafka.KafkaPeer(bench, count, more_settings={"inter.broker.listener.name": "SSL"})
        super().__init__(bench, None, self.peer.flags(tls=True))
        self.prepare(ends)
        for node in self.peer.nodes:
            ends.callback(node.kill)
        self.peer.start()

    def prepare(self, ends):
        """Runs before the brokers start."""
        self.disks = CloudDisks(ends, self.peer.data(), self.options.iops)

    def create(self, name, partitions):
        def exists():
            with Wire(self.peer.nodes[0].bootstrap, timeout=60) as wire:
                return questions.create_topic(wire, name, partitions, len(self.peer.nodes)) in (0, TOPIC_ALREADY_EXISTS)

        wait_for(f"topic {name} is created", exists, 60)
        wait_led(self.peer, name, partitions, patience=120)

    def tree(self):
        return self.peer.tree()

    def is_in_sync(self):
        with Wire(self.peer.nodes[0].bootstrap, timeout=30) as wire:
            return all(len(part.isr) == len(part.replicas) for part in questions.metadata(wire)[2])


class SynchronousPair(System):
    """One broker and one mirror at each site, with no delay between the sites."""

    def __init__(self, ends, bench, programs, stage):
        version, work = copy.copy(stage), pathlib.Path(tempfile.mkdtemp(prefix="p", dir=stage.work))
        version.binaries = programs
        disk_ends = ends.enter_context(contextlib.ExitStack())  # the disks outlive the brokers
        self.reader = ends.enter_context(contextlib.closing(Reader(version, work)))
        self.sites = Sites(self.reader, brokers=1)
        ends.callback(self.sites.network.remove)
        disks = CloudDisks(disk_ends, [f"{self.sites.topology['paths']['data']}/{site}-1" for site in SITES], bench.options.iops)
        self.sites.become_a_pair({"domain": SITES[0]}, synchronous=[PATTERN])
        check(all(any(path.iterdir()) for path in disks.paths), "the brokers do not use the limited disks")
        keys = work / "pki" / SITES[0]
        super().__init__(bench, disks, [f"--bootstrap={address(self.sites.brokers[SITES[0]][0])}:{PAIR_PORTS[0]}",
                                        f"--tls_ca={keys}/ca.crt", f"--tls_cert={keys}/client.crt", f"--tls_key={keys}/client.key"])

    def create(self, name, partitions):
        self.reader.do(f"sealane topic create {name} --partitions={partitions} --cluster={SITES[0]}")
        self.reader.until(f"sealane topic list --cluster={SITES[1]}", rf"^{name}\b")

    def tree(self):
        return Tree(self.reader.hosts.processes().values())

    def is_in_sync(self):
        return self.sites.status()["ready"]
