"""A mirror under a steady stream of single records, and with many partitions in which nothing happens."""

import time

from driver import memory
from driver.daemons import PARTITIONS
from driver.mirroring import Link, finish
from harness.failures import Failed

LOOK = 0.1
PATIENCE = 300


def _costs(link):
    """Processor seconds so far of the mirror, its target and its source."""
    return {"mirror": sum(mirror.cpu_seconds() for mirror in link.mirrors),
            "target": link.target.cpu_seconds(), "source": link.source.cpu_seconds()}


def stream(bench, kind, partitions, rate, record_bytes, around=None):
    """Each record is sent when it is due; from before that until it is read at the target. `around`: a context of
    the link that the stream runs in."""
    with Link(bench, kind, False) as link:
        bench.create(link.source, "os", partitions=partitions)
        filled = min(partitions, PARTITIONS)
        first = bench.fill(link.source, 1, partitions=filled)
        link.start_mirror()
        finish(link.await_command(first["records"], 1024, filled))
        flags = [*link.source.flags(False), *link.target.flags(False, "target_"), f"--record_bytes={record_bytes}",
                 f"--partitions={partitions}", f"--rate={rate}", f"--seconds={bench.options.seconds}"]
        memory.warm(bench.directory, round(2 * rate * record_bytes * bench.options.seconds / 1e6))
        before, began = _costs(link), time.monotonic()
        if around:
            with around(link):
                found = bench.run("native", flags, "end-to-end")
        else:
            found = bench.run("native", flags, "end-to-end")
        seconds, after = time.monotonic() - began, _costs(link)
    gigabytes = rate * record_bytes * bench.options.seconds / 1e9
    for role, spent in after.items():
        found[f"{role}_cpu_s_per_gb"] = (spent - before[role]) / gigabytes
        found[f"{role}_cpu_share"] = (spent - before[role]) / seconds
    return found


def crowd(bench, topics, partitions, rate):
    """`topics` topics of `partitions` partitions: until all are carried, what they take while nothing happens, and
    while `rate` small records a second arrive in one of them."""
    with Link(bench, "replica", False) as link:
        bare = link.target.memory_bytes()
        bench.create(link.source, "os", partitions=partitions, topics=topics, topic="bench-many")
        bench.create(link.source, "os")
        bench.fill(link.source, 1)
        began = time.monotonic()
        link.start_mirror()
        _await_partitions(link, topics * partitions)
        found = {"seconds": time.monotonic() - began}
        time.sleep(5)  # what was begun ends
        before = _costs(link)
        time.sleep(bench.options.seconds)
        for role, spent in _costs(link).items():
            found[f"{role}_idle_share"] = (spent - before[role]) / bench.options.seconds
        found["mirror_bytes"] = sum(mirror.memory_bytes() for mirror in link.mirrors)
        found["target_bytes"] = link.target.memory_bytes() - bare
        flags = [*link.source.flags(False), *link.target.flags(False, "target_"), "--record_bytes=1024",
                 f"--partitions={PARTITIONS}", f"--rate={rate}", f"--seconds={bench.options.seconds}"]
        before, began = _costs(link), time.monotonic()
        found |= bench.run("native", flags, "end-to-end")
        seconds = time.monotonic() - began
        for role, spent in _costs(link).items():
            found[f"{role}_busy_share"] = (spent - before[role]) / seconds
        return found


def partitions_of(broker):
    return broker.metric("sealane_broker_partitions", 30)


def _await_partitions(link, count):
    """Until the target has so many partitions."""
    deadline = time.monotonic() + PATIENCE
    while time.monotonic() < deadline:
        if partitions_of(link.target) >= count:
            return
        time.sleep(LOOK)
    raise Failed(f"the target has not {count:,} partitions after {PATIENCE} s")
