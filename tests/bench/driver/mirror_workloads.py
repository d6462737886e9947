"""Records carried between clusters by sealane-mirror and by MirrorMaker 2: a backlog drained, near and far, from
one cluster and from four; a steady stream. Each tool runs through all rounds of a workload, so that its JVM stays warm."""

import contextlib
import functools
import os
import signal
import time

from driver import limits, memory, peers, warm_up
from driver.daemons import PARTITIONS
from driver.leaders import records_in
from driver.mirror_tools import DISTANT_CONSUMER, TOPIC, Tool, Work
from driver.peers import FULL, QUICK, USUAL, Shown, Workload
from driver.processes import Tree
from harness import distance, programs
from harness.failures import Failed
from harness.wire import Wire

ROUND_TRIP_MS = 100
STREAMS = 8  # over it: what a program may open without being rude
LOOK = 0.01  # between two looks at what arrived
START = 90  # seconds until the first record must have arrived
WARM = 20  # seconds that do not count, or half of the backlog
MOST = 10  # seconds that count; what came until then is enough to know the speed
STEADY_MB_PER_S = 20
WARM_MB = 500  # of each backlog that warms MirrorMaker 2 up for the steady stream
OWN_MB = 300  # the memory that a running tool may add for each source
SETTLED = 3  # seconds of it that do not count


class Cost:
    """CPU seconds of a tool and of the brokers on both sides from now on."""

    def __init__(self, tool, sources, target):
        source = Tree(pid for one in sources for pid in one.tree().roots)
        self.trees = {"mirror": tool.tree(), "source": source, "target": target.tree()}
        self.before = {name: tree.cpu_seconds() for name, tree in self.trees.items()}

    def so_far(self, gigabytes):
        spent = {name: tree.cpu_seconds() - self.before[name] for name, tree in self.trees.items()}
        return {**{f"{name}_cpu_s_per_gb": seconds / gigabytes for name, seconds in spent.items()},
                "peak_mb": self.trees["mirror"].peak_bytes() / 1e6}


def _create(peer, partitions):
    peers.create_topic(peer, TOPIC, partitions, 1)


def _fill(bench, source, partitions, mb, record_bytes, work):
    """How many records it took."""
    flags = [*source.flags(), f"--partitions={partitions}", "--acks=1", f"--record_bytes={record_bytes}",
             f"--total_mb={mb}", f"--codec={'lz4' if work.lz4 else 'none'}"]
    flags += [f"--header={work.filtered_header}"] if work.filtered_header else []
    return int(bench.run("native", flags, "produce-batches")["records"])


def _free_disk_space(cluster, partitions):
    with Wire(cluster.bootstrap()) as wire:
        for partition in range(partitions):
            wire.delete_records(TOPIC, partition, wire.end_offset(TOPIC, partition))


def _settle(bench, mb):
    """Whoever syncs would wait for what was written before; and there is memory for so much more."""
    os.sync()
    memory.warm(bench.directory, mb)


@contextlib.contextmanager
def _prepared(mb):
    """Works as _settle does for a drain, which begins too late and lasts too long for memory that was freed at once."""
    os.sync()
    with memory.reserve(mb):
        yield


def _wait(arrived, enough, seconds):
    """Until enough records have arrived, or so many seconds have passed; how many there are."""
    deadline = time.monotonic() + seconds
    while (count := arrived()) < enough and time.monotonic() < deadline:
        time.sleep(LOOK)
    return count


def _cpu_cost(found):
    """The source brokers count because they can be JVMs too."""
    return found["mirror_cpu_s_per_gb"] + found["source_cpu_s_per_gb"]


class Link:
    """A running tool with its own clusters. `at_source` is a context in which the sources are near."""

    def __init__(self, bench, name, work, partitions=PARTITIONS, at_source=contextlib.nullcontext):
        self.bench, self.work, self.partitions, self.at_source = bench, work, partitions, at_source
        self.written = 0
        # The speed counts the source's records. In a Sealane aggregate, a filtered record still takes an offset.
        self.records_per_offset = 2 if work.filtered_header and name != peers.SealanePeer.name else 1
        for cluster in (*work.sources, work.target):
            _create(cluster, partitions)
        self.tool = bench.of_workload.enter_context(Tool(bench, name, work))

    def arrived(self):
        return records_in(self.work.target, TOPIC, self.partitions) * self.records_per_offset

    def drain(self, mb, record_bytes=1024, keep_records=False):
        """Pauses the tool, fills the backlog up to `mb`, and returns the speed and the cost of replicating it."""
        self.tool.send(signal.SIGSTOP)
        before, sources = self.arrived(), self.work.sources
        missing_mb = mb - int(self.written - before) * record_bytes // 1_000_000
        with self.at_source():
            for source in sources:
                self.written += _fill(self.bench, source, self.partitions, max(1, missing_mb // len(sources)), record_bytes, self.work)
        with _prepared(mb + OWN_MB * len(sources)):
            self.tool.send(signal.SIGCONT)
            found = self._time_second_half(before, record_bytes)
        if self.arrived() < self.written:
            self.tool.send(signal.SIGSTOP)  # it must not work during the other tool's round
        elif not keep_records:
            for cluster in (*sources, self.work.target):
                _free_disk_space(cluster, self.partitions)
        return found

    def _time_second_half(self, before, record_bytes):
        if _wait(self.arrived, before + 1, START) == before:
            raise Failed(f"nothing arrived within {START} s: {self.tool.last_words()}")
        _wait(self.arrived, (before + self.written) / 2, WARM)
        cost = Cost(self.tool, self.work.sources, self.work.target)
        first, began = self.arrived(), time.monotonic()
        last = _wait(self.arrived, self.written, MOST)
        seconds = time.monotonic() - began
        gigabytes = (last - first) * record_bytes / 1e9
        if not gigabytes:
            raise Failed(f"nothing more arrived after {first:,.0f} of {self.written:,.0f} records: {self.tool.last_words()}")
        return {"mb_per_s": gigabytes * 1e3 / seconds, "seconds": seconds, **cost.so_far(gigabytes)}


def _local_link(bench, name, kind="sealane", clusters=1, **work_is):
    keep = bench.of_workload.enter_context
    sources = [keep(peers.KINDS[kind](bench, 1)) for _ in range(clusters)]
    return Link(bench, name, Work(sources, keep(peers.SealanePeer(bench, 1)), **work_is))


def _plain_copy(bench, mb, tls):
    """What the machine allows a mirror: as many bytes from a socket into a file, after the same preparation."""
    with _prepared(mb + OWN_MB):
        return limits.socket_to_file(bench.programs, bench.directory, mb, tls)


def _drain(mb, kind="sealane", record_bytes=1024, clusters=1, **work_is):
    """A backlog of `mb` megabytes in source clusters of one kind, each with its part."""
    link = functools.cache(functools.partial(_local_link, kind=kind, clusters=clusters, **work_is))

    def measure(bench, peer, _mb):
        found = link(bench, peer.name).drain(mb, record_bytes)
        has_copy = peer.name == peers.SealanePeer.name and not work_is.get("lz4")
        return found | (_plain_copy(bench, mb, work_is.get("tls", False)) if has_copy else {})

    return measure


def _drain_far(mb, partitions, clients):
    """The source is far away; the mirror runs beside its target."""
    @functools.cache
    def sites(bench):
        return bench.of_workload.enter_context(distance.Distance(bench.programs, ROUND_TRIP_MS))

    @functools.cache
    def link(bench, name):
        keep, way = bench.of_workload.enter_context, sites(bench)
        with way.near.inside():
            source = keep(peers.SealanePeer(bench, 1, way.near.address))
        target = keep(peers.SealanePeer(bench, 1, way.far.address))
        return Link(bench, name, Work([source], target, **clients), partitions, way.near.inside)

    def measure(bench, peer, _mb):
        with sites(bench).far.inside():
            return link(bench, peer.name).drain(mb)

    return measure


def _steady(seconds, tls, linger_ms=None):
    """From before the send at the source until consumed at the target, while records come all the time."""
    @functools.cache
    def warm_link(bench, name):
        link = _local_link(bench, name, tls=tls, linger_ms=linger_ms)
        warm_up.until_steady(lambda: _cpu_cost(link.drain(WARM_MB, 1000, keep_records=True)))  # the load reads from offset 0
        link.tool.send(signal.SIGCONT)
        return link

    def measure(bench, peer, _mb):
        link = warm_link(bench, peer.name)
        (source,), target = link.work.sources, link.work.target
        _settle(bench, round(2 * STEADY_MB_PER_S * (SETTLED + seconds)))  # source and target write
        cost = Cost(link.tool, [source], target)
        flags = [*source.flags(), f"--target_bootstrap={target.bootstrap()}", f"--partitions={PARTITIONS}",
                 "--record_bytes=1000", f"--rate={STEADY_MB_PER_S * 1000}", f"--warm_up_seconds={SETTLED}",
                 f"--seconds={seconds}"]
        found = bench.run("native", flags, "end-to-end")
        return found | cost.so_far(STEADY_MB_PER_S * (SETTLED + seconds) / 1e3)

    return measure


@functools.cache
def _line_mb_per_s():
    return distance.line_mb_per_s(programs.folder(), ROUND_TRIP_MS, STREAMS)


COSTS = [Shown("mirror_cpu_s_per_gb", "mirror's CPU", "s/GB", False),
         Shown("peak_mb", "mirror's memory at most", "MB", False),
         Shown("source_cpu_s_per_gb", "source brokers' CPU", "s/GB", False),
         Shown("target_cpu_s_per_gb", "target broker's CPU", "s/GB", False)]


def _shown(limit):
    return [Shown("mb_per_s", "values", "MB/s", True, limit), *COSTS]


COPY = Shown("socket_to_file_mb_per_s", "a plain copy from a socket to a file", "MB/s", True)
LOCAL = _shown(lambda found: min(found["write_mb_per_s"], found["loopback_mb_per_s"])) + [COPY]
OVER_TLS = _shown(lambda found: min(found["write_mb_per_s"], found["tls_mb_per_s"])) + [COPY]
COMPRESSED = _shown(None)  # values count, and fewer bytes are moved
FAR = _shown(lambda _: _line_mb_per_s())
LATENCIES = [Shown("p50_ms", "end to end, p50", "ms", False), Shown("p99_ms", "end to end, p99", "ms", False),
             Shown("p999_ms", "end to end, p99.9", "ms", False), Shown("behind_max", "lag at most", "records", False),
             *COSTS]


def workloads(chosen):
    mb = chosen.mirror_mb
    made = [
        (QUICK, "drain, 1 KiB", _drain(mb), LOCAL),
        (FULL, "drain, 100 B", _drain(mb, record_bytes=100), LOCAL),
        (FULL, "header filter, 1 KiB", _drain(mb, filtered_header="private"), COMPRESSED),
        (FULL, "header filter, 100 B", _drain(mb, record_bytes=100, filtered_header="private"), COMPRESSED),
        (FULL, "drain, 1 KiB, lz4", _drain(mb, lz4=True), COMPRESSED),
        (FULL, "drain, 1 KiB, TLS", _drain(mb, tls=True), OVER_TLS),
        (FULL, "drain, 1 KiB, lz4, TLS", _drain(mb, lz4=True, tls=True), COMPRESSED),
        (FULL, "drain, 1 KiB, from Kafka brokers", _drain(mb, "kafka"), LOCAL),
        (FULL, "drain, 1 KiB, from Kafka brokers, TLS", _drain(mb, "kafka", tls=True), OVER_TLS),
        (FULL, "drain, 1 KiB, four clusters into one", _drain(mb, clusters=4), LOCAL),
        (USUAL, f"steady {STEADY_MB_PER_S} MB/s", _steady(chosen.seconds, False), LATENCIES),
        (FULL, f"steady {STEADY_MB_PER_S} MB/s, linger 5 ms", _steady(chosen.seconds, False, 5), LATENCIES),
        (FULL, f"steady {STEADY_MB_PER_S} MB/s, TLS", _steady(chosen.seconds, True), LATENCIES),
    ]
    for partitions, number in ((1, "one partition"), (PARTITIONS, "six partitions")):
        for how, clients in (("defaults", {"consumer": {}, "producer": {}}), ("tuned", {"consumer": DISTANT_CONSUMER})):
            made.append((USUAL if partitions == 1 and how == "tuned" else FULL,
                         f"drain over {ROUND_TRIP_MS} ms, {number}, MirrorMaker 2 {how}",
                         _drain_far(mb, partitions, clients), FAR))
    return [Workload(f"mirror: {name}", measure, shown, cost=_cpu_cost, always_jvm="Kafka brokers" in name, apart=True, form=form)
            for form, name, measure, shown in made]
