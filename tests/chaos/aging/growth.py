"""Measures the processes of an idle region, and decides how much each figure may grow."""
import collections
import contextlib
import dataclasses
import os
import pathlib
import statistics
import time
from collections.abc import Callable

from harness.waiting import wait_for

from . import heap
from .applications import LOGS, SESSIONS, UNCOMPACTED
from .region import HUBS, PRIMARY, STORE, TIMEOUT

KB, MB, MS = 1e3, 1e6, 1e-3
IDLE_PERIODS, IDLE_PERIOD_SECONDS = 12, 2
UNITS = {"": 1, "kB": KB, "MB": MB, "ms": MS, "ms/s": MS}


@dataclasses.dataclass
class Figure:
    key: str
    title: str
    unit: str
    limit: Callable  # takes the figures of one process after a tenth of the run, and at its end
    needs_tier: bool = False


def scaled(key, factor, margin):
    return lambda early, late: factor * early[key] + margin


def cache_growth(early, late):
    """A broker's tail cache is bounded, but takes long to fill. Its metric estimates the bookkeeping and omits fragmentation."""
    return 2 * max(late["tail_cache"] - early["tail_cache"], 0)


def tier_cache_growth(early, late):
    """The cache of catalogues and indexes also takes long to fill. It has a limit of its own in MEASURED."""
    return max(late["tier_cache"] - early["tier_cache"], 0)


def heap_limit(early, late):
    return early["heap"] + 3 * MB + cache_growth(early, late) + tier_cache_growth(early, late)


def memory_limit(early, late):
    return early["memory"] + 16 * MB + cache_growth(early, late) + tier_cache_growth(early, late) + late["copy_buffers"]


def side_files_limit(early, late):
    """Indexes and histories may grow in proportion to the segments. Each segment also has small snapshots."""
    return 1.5 * early["side_files"] / max(early["segments"], 1) * late["segments"] + 3 * KB * late["segment_count"]


# The machine's load does not affect these.
COUNTED = [
    Figure("side_files", "files beside the segments", "kB", side_files_limit),
    # 40 bytes for each batch of at least 61. They are written late, so the first measurement may have none.
    Figure("digests", "digests", "kB", lambda early, late: late["segments"] * 40 / 61 + KB * late["segment_count"]),
    Figure("tiered_busy", "tiered topics, under load", "kB", scaled("tiered_busy", 2, 300 * KB), needs_tier=True),
    Figure("tiered", "tiered topics, when idle", "kB", scaled("tiered", 1.5, 20 * KB), needs_tier=True),
    Figure("tiered_files", "files of tiered topics", "", scaled("tiered_files", 1, 15), needs_tier=True),
    Figure("journal", "journal", "MB", scaled("journal", 4, 16 * MB)),  # it doubles when a sync is slow
    Figure("compacted", "compacted topic", "kB", scaled("compacted", 1.5, 100 * KB)),
    Figure("state", "metadata and internal topics", "kB", scaled("state", 1, 750 * KB)),
    Figure("state_files", "number of their files", "", scaled("state_files", 1.5, 100)),
    Figure("store", "backup store", "MB", lambda early, late: 12 * late["backed_up"] + 2 * MB),
    Figure("generations", "backup generations, of both clusters", "", lambda early, late: 14),
    Figure("descriptors", "descriptors, without segments", "", scaled("descriptors", 1, 12)),
    Figure("series", "metric series", "", scaled("series", 1.25, 50)),
    Figure("groups", "groups in the status", "", scaled("groups", 1, 60)),
]
MEASURED = [
    Figure("heap", "heap in use", "MB", heap_limit),
    Figure("tier_cache", "the tier's cache", "MB", lambda early, late: 32 * 2**20, needs_tier=True),
    Figure("memory", "resident memory", "MB", memory_limit),
    Figure("start_memory", "resident memory after a start", "MB", scaled("start_memory", 1, 4 * MB)),
    Figure("idle", "idle CPU", "ms/s", scaled("idle", 2, 5 * MS)),
    Figure("start", "start time, in CPU", "ms", scaled("start", 2, 100 * MS)),
]


def file_sizes(directory):
    for folder, _, names in os.walk(directory):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                yield pathlib.Path(folder, name).relative_to(directory), os.stat(f"{folder}/{name}").st_size


def disk_usage(directory, is_tiered):
    usage = collections.Counter()
    for path, size in file_sizes(directory):
        topic = path.parts[0].rpartition("-")[0]
        if topic in UNCOMPACTED and is_tiered:
            usage.update(tiered=size, tiered_files=1, tiered_segments=size if ".log" in path.suffixes else 0)
        elif topic in UNCOMPACTED:
            usage[{".log": "segments", ".digest": "digests"}.get(path.suffix, "side_files")] += size
            usage["segment_count"] += path.suffix == ".log"
        elif topic == SESSIONS:
            usage["compacted"] += size
        elif path.parts[0] == "journal":
            usage["journal"] += size
        elif topic != "__sealane_audit":  # its events are records, with a retention of 400 days
            usage.update(state=size, state_files=1)
    return usage


def descriptors(process):
    """Leaves out the existing files of logs, of which a broker keeps up to 1,024 open."""
    count = 0
    for link in pathlib.Path(f"/proc/{process.process.pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            target = link.readlink()
            count += not (target.is_absolute() and (target.parent / "partition.metadata").exists() and target.exists())
    return count


def counted(region):
    """Returns the figures of COUNTED for each process, and for the store."""
    figures = {process.name: disk_usage(region.data[process.name], process.name in region.tiers) for process in region.processes}
    for hub in HUBS:
        remote = region.brokers[hub].metric("sealane_tier_remote_bytes", TIMEOUT) or 0
        figures[hub]["records"] = figures[hub]["segments"] + remote
    for process in region.processes:
        lines = process.admin("/metrics", TIMEOUT).splitlines()
        series = sum(not line.startswith("#") and "_bucket{" not in line for line in lines)
        figures[process.name].update(descriptors=descriptors(process), series=series)
    for mirror in region.mirrors:
        if mirror.name == f"mirror-{PRIMARY}":
            figures[mirror.name]["groups"] = sum(len(link["groups"]) for link in region.links(mirror))
    objects = dict(file_sizes(region.store))
    generations = {(path.parts[0], path.parts[2]) for path in objects if len(path.parts) > 3}  # CLUSTER/KIND/GENERATION/OBJECT
    figures[STORE] = collections.Counter(store=sum(objects.values()), generations=len(generations), backed_up=figures[PRIMARY]["records"])
    return figures


def tiered_bytes(region):
    """Returns what the tiered topics take on each hub's disk."""
    return {hub: disk_usage(region.data[hub], True)["tiered"] for hub in region.tiers}


def add_busy_disks(figures, samples):
    """`samples` has results of `tiered_bytes`. Their median ignores the stalls of a busy machine."""
    for hub in samples[0]:
        figures[hub]["tiered_busy"] = statistics.median(sample[hub] for sample in samples)


def cpu_seconds(process):
    """A thread may end while it is read."""
    return wait_for(f"the CPU time of {process.name}", process.cpu_seconds)


def add_memory(region, figures):
    for process in region.processes:
        figures[process.name]["memory"] = process.memory_bytes()
    for name, broker in region.brokers.items():
        figures[name]["tail_cache"] = broker.metric("sealane_log_tail_cache_bytes", TIMEOUT)
    for hub in region.tiers:
        figures[hub]["tier_cache"] = region.brokers[hub].metric("sealane_tier_buffer_bytes", TIMEOUT)
    # The allocator keeps the buffers of a backup's full copies, which grow with the records up to a bound.
    for hub in HUBS:
        figures[hub]["copy_buffers"] = min(4 * figures[hub]["records"], 128 * MB)
        figures[f"backup-{hub}"]["copy_buffers"] = min(16 * figures[hub]["records"], 384 * MB)


def add_idle(region, figures):
    """Takes the lowest CPU usage and heap of several periods, because a full copy or a scrub may run in some."""
    samples = collections.defaultdict(list)
    for _ in range(IDLE_PERIODS):
        began, before = time.monotonic(), [cpu_seconds(process) for process in region.processes]
        time.sleep(IDLE_PERIOD_SECONDS)
        for process, used in zip(region.processes, before, strict=True):
            samples[process.name, "idle"].append((cpu_seconds(process) - used) / (time.monotonic() - began))
            samples[process.name, "heap"].append(heap.used_bytes(process, TIMEOUT))
    for (name, key), values in samples.items():
        figures[name][key] = min(values)


def add_start(region, figures):
    """Restarts all processes. CPU time stands for the duration, which would depend on the machine's load."""
    def serves(broker):
        with broker.wire(timeout=TIMEOUT) as wire:
            return wire.end_offset(LOGS) > 0

    for process in reversed(region.processes):
        process.stop()
    for process in region.processes:
        process.start()
        if process.name in region.brokers:
            wait_for(f"{process.name} serves its partitions", lambda broker=process: serves(broker), TIMEOUT)
        figures[process.name].update(start=cpu_seconds(process), start_memory=process.memory_bytes())


def rows(figure, early, late):
    """Returns the name, the two values and the limit of each process that has this figure."""
    names = [name for name in late if figure.key in late[name]]
    return [(name, early[name][figure.key], late[name][figure.key], figure.limit(early[name], late[name])) for name in names]


def grown(figure, early, late):
    return [name for name, _, value, limit in rows(figure, early, late) if value > limit]


def print_table(figures, early, late):
    for figure in figures:
        print(f"\n{figure.title + (f' ({figure.unit})' if figure.unit else ''):36}{'a tenth':>10}{'the end':>10}{'limit':>10}")
        for name, *values in rows(figure, early, late):
            cells = "".join(f"{value / UNITS[figure.unit]:>10,.{1 if figure.unit else 0}f}" for value in values)
            print(f"  {name:34}{cells}{'  GROWS' if name in grown(figure, early, late) else ''}")
    print(flush=True)
