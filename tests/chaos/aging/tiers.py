"""Judges what the hubs' tiers hold."""
import collections

from harness.tier import SweepingClock
from harness.waiting import poll, wait_for

from .applications import PARTITIONS, RECENT, UNCOMPACTED
from .counting import compare, count
from .growth import KB, disk_usage, file_sizes
from .region import GLOBAL, TIMEOUT

BYTES = "records", "overhead"
JOB_BYTES = 50 * KB  # a short-lived topic has 20 lines


def wait_only_in_tiers(region):
    """Waits until the idle hubs have deleted the local records of their tiered topics."""
    def left():
        return {hub: disk_usage(region.data[hub], True)["tiered_segments"] for hub in region.tiers}

    wait_for("only the tiers have the records", lambda: not any(left().values()), TIMEOUT, lambda: f"local bytes: {left()}", pause=0.5)


def contents(folder):
    """Returns the bytes and the numbers of a tier's objects. Their paths are tier/CLUSTER/TOPIC-ID/PARTITION/ID.KIND[.NUMBER]."""
    found, topics = collections.Counter(), set()
    for path, size in file_sizes(folder):
        if len(path.parts) == 5:
            kind = path.name.split(".")[1]
            found.update({"records" if kind == "log" else "overhead": size, "segments": kind == "log", "catalogues": kind == "catalogue"})
            topics.add(path.parts[2])
    found["topics"] = len(topics)
    return found


def store_limits(region, hub, found):
    """The measure is the disk of the global cluster, which has the same records and no tier."""
    plain = disk_usage(region.data[GLOBAL], False)
    jobs = len(list(region.data[hub].glob("app.job-*-0")))  # the standby deletes a topic some seconds after the primary
    return {
        "topics": len(UNCOMPACTED) + jobs,
        "catalogues": sum(PARTITIONS[topic] for topic in UNCOMPACTED) + jobs,
        # Retention by size keeps whole segments, and the two clusters roll at different offsets.
        "records": int(1.02 * plain["segments"] + region.settings[RECENT]["segment.bytes"] + jobs * JOB_BYTES),
        "overhead": int(plain["digests"] + plain["side_files"] + 3 * KB * found["segments"]),
    }


def judge_stores(checks, region, workload):
    """Stops the region, and lets the hubs sweep with clocks that are a week ahead. No sweep is due within a run."""
    def excess(hub, found):
        return [name for name, limit in store_limits(region, hub, found).items() if found[name] > limit]

    def look(folder):
        clock.hasten()
        return contents(folder)

    for process in reversed(region.processes):
        process.stop()
    before = {hub: contents(folder) for hub, folder in region.tiers.items()}
    clock = SweepingClock(region.workspace.directory)
    for hub in region.tiers:
        region.brokers[hub].env = clock.env
        region.brokers[hub].start()
    for hub, folder in region.tiers.items():
        found = poll(lambda folder=folder: look(folder), lambda found, hub=hub: not excess(hub, found), TIMEOUT, 1)
        print(f"\n{f'the tier of {hub}':26}{'before':>14}{'swept':>14}{'limit':>14}")
        for name, limit in store_limits(region, hub, found).items():
            print(f"  {name + (' (bytes)' if name in BYTES else ''):24}{before[hub][name]:14,}{found[name]:14,}{limit:14,}")
        above = ", ".join(excess(hub, found))
        checks.count(f"bounded: the tier of {hub}, with {found['segments']:,} segments", not above, f"above the limit: {above}")
    for hub in region.tiers:
        region.brokers[hub].stop()  # its cache would hide a deleted index
        region.brokers[hub].start()
        count(checks, f"after the sweep, {hub}", lambda hub=hub: compare(workload, region.brokers[hub].address()))
