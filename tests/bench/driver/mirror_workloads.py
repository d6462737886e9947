"""Records carried between clusters by sealane-mirror and by MirrorMaker 2: a backlog drained, near and far, from
one cluster and from four; a steady stream. Targets are fresh for each round; a backlog serves all rounds of both."""

import contextlib
import functools
import os
import time

from driver import limits, memory, peers
from driver.daemons import PARTITIONS
from driver.leaders import records_in
from driver.mirror_tools import DISTANT_CONSUMER, HEAP_GB, TOPIC, Tool, Work
from driver.peers import FULL, QUICK, USUAL, Shown, Workload
from driver.processes import Tree
from harness import distance, programs
from harness.failures import Failed

ROUND_TRIP_MS = 100
STREAMS = 8  # over it: what a program may open without being rude
LOOK = 0.01  # between two looks at what arrived
START = 90  # seconds until the first record must have arrived
WARM = 20  # seconds that do not count, or half of the backlog: a JVM gets faster so long
MOST = 10  # seconds that count; what came until then is enough to know the speed
STEADY_MB_PER_S = 20
WARM_MB = 500  # carried before the steady stream
OWN_MB = {"sealane": 300, "kafka": 1200 * HEAP_GB}  # the memory that a tool takes for each source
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


def _fill(bench, source, partitions, mb, record_bytes, lz4):
    """How many records it took."""
    flags = [*source.flags(), f"--partitions={partitions}", "--acks=1", f"--record_bytes={record_bytes}",
             f"--total_mb={mb}", f"--codec={'lz4' if lz4 else 'none'}"]
    return int(bench.run("native", flags, "produce-batches")["records"])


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


def _drained(bench, peer, work, partitions, records, record_bytes):
    """Speed and cost of what a mirror brings when it has warmed up."""
    def arrived():
        return records_in(work.target, TOPIC, partitions)

    needed_mb = records * record_bytes // 1_000_000 + OWN_MB[peer.name] * len(work.sources)
    with _prepared(needed_mb), Tool(bench, peer.name, work) as tool:
        if _wait(arrived, 1, START) == 0:
            raise Failed(f"nothing arrived within {START} s: {tool.last_words()}")
        first = _wait(arrived, records / 2, WARM)
        cost, began = Cost(tool, work.sources, work.target), time.monotonic()
        last = _wait(arrived, records, MOST)
        seconds = time.monotonic() - began
        gigabytes = (last - first) * record_bytes / 1e9
        if not gigabytes:
            raise Failed(f"nothing more arrived after {first:,.0f} of {records:,.0f} records: {tool.last_words()}")
        return {"mb_per_s": gigabytes * 1e3 / seconds, "seconds": seconds, **cost.so_far(gigabytes)}


def _plain_copy(bench, mb, tls):
    """What the machine allows a mirror: as many bytes from a socket into a file, after the same preparation."""
    with _prepared(mb + OWN_MB["sealane"]):
        return limits.socket_to_file(bench.programs, bench.directory, mb, tls)


def _drain(mb, kind="sealane", record_bytes=1024, clusters=1, **work_is):
    """A backlog of `mb` megabytes in source clusters of one kind, each with its part."""
    @functools.cache
    def backlog(bench):
        sources = [bench.of_workload.enter_context(peers.KINDS[kind](bench, 1)) for _ in range(clusters)]
        records = 0
        for source in sources:
            _create(source, PARTITIONS)
            records += _fill(bench, source, PARTITIONS, mb // clusters, record_bytes, work_is.get("lz4", False))
        return sources, records

    def measure(bench, peer, _mb):
        sources, records = backlog(bench)
        with peers.SealanePeer(bench, 1) as target:
            _create(target, PARTITIONS)
            found = _drained(bench, peer, Work(sources, target, **work_is), PARTITIONS, records, record_bytes)
        has_copy = peer.name == peers.SealanePeer.name and not work_is.get("lz4")
        return found | (_plain_copy(bench, mb, work_is.get("tls", False)) if has_copy else {})

    return measure


def _drain_far(mb, partitions, clients):
    """The source is far away; the mirror runs beside its target."""
    @functools.cache
    def backlog(bench):
        way = bench.of_workload.enter_context(distance.Distance(bench.programs, ROUND_TRIP_MS))
        with way.near.inside():
            source = bench.of_workload.enter_context(peers.SealanePeer(bench, 1, way.near.address))
            _create(source, partitions)
            return way.far, source, _fill(bench, source, partitions, mb, 1024, False)

    def measure(bench, peer, _mb):
        far, source, records = backlog(bench)
        with far.inside(), peers.SealanePeer(bench, 1, far.address) as target:
            _create(target, partitions)
            return _drained(bench, peer, Work([source], target, **clients), partitions, records, 1024)

    return measure


def _steady(seconds, tls, linger_ms=None):
    """From before the send at the source until consumed at the target, while records come all the time."""
    def measure(bench, peer, _mb):
        with peers.SealanePeer(bench, 1) as source, peers.SealanePeer(bench, 1) as target:
            for one in (source, target):
                _create(one, PARTITIONS)
            before = _fill(bench, source, PARTITIONS, WARM_MB, 1000, False)
            _settle(bench, WARM_MB)
            with Tool(bench, peer.name, Work([source], target, tls=tls, linger_ms=linger_ms)) as tool:
                if _wait(lambda: records_in(target, TOPIC), before, START) < before:
                    raise Failed(f"the backlog did not arrive within {START} s: {tool.last_words()}")
                _settle(bench, round(2 * STEADY_MB_PER_S * (SETTLED + seconds)))  # source and target write
                cost = Cost(tool, [source], target)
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
    return [Workload(f"mirror: {name}", measure, shown, warm=False, apart=True, form=form)
            for form, name, measure, shown in made]
