"""Sealane and Apache Kafka as peers of one comparison: how a workload is described, and how both do it in
turn. What is measured stands in loads.py (brokers that stay up) and outages.py (brokers of their own)."""

import dataclasses
import itertools
import subprocess
from typing import Callable

from driver import kafka, memory, stolen, warm_up
from driver.broker_peer import BrokerPeer
from driver.cluster import MeasuredCluster
from driver.daemons import TRUSTED
from driver.leaders import wait_led
from harness import questions
from harness.cluster import TOPIC_ALREADY_EXISTS
from harness.failures import Failed
from harness.processes import free_ports
from harness.wire import Wire

NOT_CONTROLLER = 41
GIVEN_UP = 2  # failures of a peer in one workload
FAILURES = (Failed, OSError, subprocess.SubprocessError, RuntimeError)


class SealanePeer(BrokerPeer):
    name = "sealane"

    def __init__(self, bench, brokers, host="127.0.0.1"):
        cluster = MeasuredCluster(bench, brokers, host=host, settings=f"super.users: [{TRUSTED}]\nmirror.principals: [{TRUSTED}]\n")
        taken = {node.bootstrap for node in cluster.all}
        free = [address for port in free_ports(2 * brokers) if (address := f"{host}:{port}") not in taken]
        for node, address in zip(cluster.all, free, strict=False):
            node.tls_address = address
            cluster.configure(node.number, listeners=f"  - {{name: tls, address: {address}, tls: {bench.domain.server_yaml()}}}\n")
        super().__init__(cluster.directory, cluster.all, bench.domain)

    def flush_flag(self):
        return ["--flush=os"]  # what Kafka does: acknowledged from the page cache

    @staticmethod
    def durability(synced):
        """Settings of a topic: acknowledged when synced, or from the page cache as Kafka does."""
        return [("sealane.flush", "synced" if synced else "os")]


KINDS = {"sealane": SealanePeer, "kafka": kafka.KafkaPeer}


@dataclasses.dataclass
class Absent:
    """A peer of workloads that start their own brokers, or one that could not be started."""

    name: str
    cause: str = ""
    warm_ups: int = 1

    def mend(self):
        return ""


def create_topic(peer, name, partitions, replicas, synced=False):
    """Creates a topic and waits for its leaders. If `synced` is None, the topic has the product's default durability."""
    settings = [] if synced is None else peer.durability(synced)
    with Wire(peer.bootstrap().split(",")[0], timeout=60) as wire:
        error = questions.create_topic(wire, name, partitions, replicas, settings)
        # Admin clients retry after a change of the controller, which may have created the topic.
        if error == NOT_CONTROLLER:
            error = questions.create_topic(wire, name, partitions, replicas, settings)
            error = 0 if error == TOPIC_ALREADY_EXISTS else error
        if error:
            raise Failed(f"{name} was not created: error {error}")
    wait_led(peer, name, partitions)


_topics = itertools.count(1)


class Topic:
    """A topic of one measurement, which goes with it; a context that gives the flags to reach it."""

    def __init__(self, bench, peer, partitions, replicas, synced=False, tls=False):
        self.bench, self.peer, self.name = bench, peer, f"bench{next(_topics)}"
        self.made = (partitions, replicas, synced)
        named = [f"--topic={self.name}", f"--partitions={partitions}"]
        self.plain, self.flags = [*peer.flags(), *named], [*peer.flags(tls), *named]

    def __enter__(self):
        memory.warm(self.bench.directory, self.bench.options.mb * self.made[1])
        create_topic(self.peer, self.name, *self.made)
        return self

    def __exit__(self, *_):
        if self.peer.running():
            self.bench.run("native", self.plain, "delete")

    def fill(self, mb, record_bytes, batch_bytes=64 << 10):
        return self.bench.run("native", [*self.plain, "--acks=1", f"--record_bytes={record_bytes}",
                                         f"--batch_bytes={batch_bytes}", f"--total_mb={mb}"], "produce-batches")


class Cost:
    """CPU seconds and the highest memory of the brokers' whole process trees meanwhile; a context."""

    def __init__(self, peer):
        self.tree = peer.tree()

    def __enter__(self):
        self.tree.forget_peak()
        self.before, self.jit_before = self.tree.cpu_seconds(), self.tree.jit_seconds()
        return self

    def __exit__(self, *_):
        self.cpu_s = self.tree.cpu_seconds() - self.before
        self.jit_s = self.tree.jit_seconds() - self.jit_before
        self.peak_mb = self.tree.peak_bytes() / 1e6

    def add_to(self, found):
        found["broker_cpu_s"], found["jit_cpu_s"], found["peak_mb"] = self.cpu_s, self.jit_s, self.peak_mb
        if found.get("bytes"):
            found["broker_cpu_s_per_gb"] = self.cpu_s * 1e9 / found["bytes"]
        return found


@dataclasses.dataclass
class Shown:
    key: str
    label: str
    unit: str
    more_is_better: bool
    limit: Callable = None  # of the limits measured in the run: what the machine allows

    def described(self, limits):
        try:
            limit = self.limit(limits) if self.limit else None
        except FAILURES:
            limit = None  # some are measured for their workload: what hinders that hinders both peers, who say why
        return {"key": self.key, "label": self.label, "unit": self.unit, "more_is_better": self.more_is_better,
                "limit": limit}


QUICK, USUAL, FULL = "quick", "usual", "full"
FORMS = (QUICK, USUAL, FULL)


def cpu_cost(found):
    """Returns the CPU seconds of the brokers and a Java client: per GB, or per round if the load has a fixed rate."""
    return (found["broker_cpu_s"] + found.get("java_client_cpu_s", 0)) * 1e9 / (found.get("bytes") or 1e9)


@dataclasses.dataclass
class Workload:
    name: str
    measure: Callable  # (bench, peer, megabytes) -> numbers of one round
    shown: list
    warm: bool = True  # has warm-up rounds, which do not count
    cost: Callable = cpu_cost  # the numbers of one round -> what must stop falling during the warm-up
    always_jvm: bool = False  # a JVM takes part in Sealane's rounds too
    apart: bool = False  # starts its own brokers, and no others run
    form: str = USUAL  # the shortest form of the comparison that has it
    brokers: int = 1  # of each peer


def _mended(peer, cause):
    """The cause, with what became of its brokers; they run again, or the peer is not asked any more."""
    try:
        said = peer.mend()
    except FAILURES as reason:
        said = peer.cause = str(reason)
    return "; ".join(filter(None, [cause, said]))


def _warm_up(bench, workload, peer, say):
    """Returns the cost of each warm-up round. One round is enough without a JVM."""
    def cost_of_round():
        cost = workload.cost(workload.measure(bench, peer, bench.options.mb))
        say(f"{workload.name}: warming up, {peer.name}, CPU cost {cost:.2f}")
        return cost

    if peer.name != kafka.KafkaPeer.name and not workload.always_jvm:
        return [cost_of_round()]
    costs = warm_up.until_steady(cost_of_round, peer.warm_ups)
    peer.warm_ups = 1
    return costs


def run_workload(bench, workload, peers, described, say):
    """Numbers of each round go to described["peers"], causes of failures to described["errors"], as they come.
    The peers alternate, and who begins does too."""
    found = described["peers"] = {peer.name: [] for peer in peers}
    errors = described["errors"] = {peer.name: [] for peer in peers}
    warm_ups = described["warm_ups"] = {}

    def attempt(step, peer):
        try:
            if peer.cause:
                raise Failed(peer.cause)
            step(peer)
        except FAILURES as reason:
            errors[peer.name].append(_mended(peer, str(reason)))
            warm_ups.pop(peer.name, None)  # its brokers may have been restarted

    def warm(peer):
        if workload.warm and peer.name not in warm_ups:
            warm_ups[peer.name] = _warm_up(bench, workload, peer, say)

    def measure(peer):
        warm(peer)
        before = stolen.ticks()
        found[peer.name].append(workload.measure(bench, peer, bench.options.mb) | {stolen.KEY: stolen.percent_since(before)})

    for peer in peers:
        attempt(warm, peer)
    for number in range(bench.options.rounds):
        for peer in peers if number % 2 == 0 else reversed(peers):
            if len(errors[peer.name]) < GIVEN_UP:
                bench.look_at_others()
                say(f"{workload.name}: round {number + 1}, {peer.name}")
                attempt(measure, peer)
