"""Judges what the hubs' tiers hold."""
import collections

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
    """Waits for the sweeps of the last expired objects. Then it stops the region, and counts the hubs' records again."""
    def excess(hub, found):
        return [name for name, limit in store_limits(region, hub, found).items() if found[name] > limit]

    for hub, folder in region.tiers.items():
        found = poll(lambda folder=folder: contents(folder), lambda found, hub=hub: not excess(hub, found), TIMEOUT, 1)
        print(f"\n{f'the tier of {hub}':26}{'swept':>14}{'limit':>14}")
        for name, limit in store_limits(region, hub, found).items():
            print(f"  {name + (' (bytes)' if name in BYTES else ''):24}{found[name]:14,}{limit:14,}")
        above = ", ".join(excess(hub, found))
        checks.count(f"bounded: the tier of {hub}, with {found['segments']:,} segments", not above, f"above the limit: {above}")
    for process in reversed(region.processes):
        process.stop()  # a hub's cache would hide a deleted index
    for hub in region.tiers:
        region.brokers[hub].start()
    for hub in region.tiers:
        count(checks, f"after the sweep, {hub}", lambda hub=hub: compare(workload, region.brokers[hub].address()))
