"""Compares the records of the pair, its backup and the global cluster with those that were acknowledged."""
import itertools

from harness.waiting import poll, wait_for

from .applications import PARTITIONS, RECENT, SESSIONS, read
from .region import GLOBAL, HUBS, STANDBY, TIMEOUT


def latest(values):
    return {key: some[-1:] for key, some in values.items() if some[-1] is not None}


def difference(topic, found, acknowledged):
    """Returns an empty text if each key has the acknowledged values, in order and once."""
    if topic == SESSIONS:
        found, acknowledged = latest(found), latest(acknowledged)
    if topic == RECENT and found:  # retention leaves the newest records
        acknowledged = {key: acknowledged.get(key, [])[-len(values) :] for key, values in found.items()}
    for key in sorted(found.keys() | acknowledged.keys()):
        has, wanted = found.get(key, []), acknowledged.get(key, [])
        if has != wanted:
            first = next(pair for pair in itertools.zip_longest(has, wanted, fillvalue="nothing") if pair[0] != pair[1])
            return f"key {key} of {topic} has {len(has)} of {len(wanted)} records, with {first[0]!r:.40} in place of {first[1]!r:.40}"
    return ""


def compare(workload, address, suffix=""):
    """Returns the number of records in each topic, and the differences."""
    counts, differences = [], []
    for topic in PARTITIONS:
        try:
            found = read(address, topic + suffix)
        except RuntimeError as error:
            return "", str(error)
        counts.append(f"{topic} {sum(map(len, found.values())):,}")
        differences.append(difference(topic, found, workload.acknowledged[topic]))
    return ", ".join(counts), "; ".join(filter(None, differences))


def wait_replicated(region, workload):
    """Waits until the small compacted topic is current at the standby. Reading a large one would change the broker's memory."""
    def problem():
        return difference(SESSIONS, read(region.address(STANDBY), SESSIONS), workload.acknowledged[SESSIONS])

    wait_for("the standby has caught up", lambda: not problem(), TIMEOUT, problem, pause=0.5)


def count(checks, name, ask):
    counts, differences = poll(ask, lambda result: not result[1], TIMEOUT / 2, 2)
    checks.count(f"{name} has every record once and in order ({counts})", not differences, differences)


def count_records(checks, region, workload):
    for hub in (*HUBS, GLOBAL):
        count(checks, hub, lambda hub=hub: compare(workload, region.brokers[hub].address()))
    tier = f"sealane.tier.url: {region.workspace.path('tier-restored')}\n" if region.tiers else ""
    address = region.workspace.broker("restored", "super.users: ['User:ANONYMOUS']\n" + tier).start(TIMEOUT).address()
    suffixes = (f".{attempt}" for attempt in itertools.count())

    def restore():
        suffix = next(suffixes)
        words = region.store, "--as={topic}" + suffix, f"--topics={','.join(PARTITIONS)}", "--yes", f"--bootstrap={address}"
        code, output = region.workspace.sealane("backup", "restore", *words, timeout=TIMEOUT)
        return compare(workload, address, suffix) if code == 0 else ("", f"the restore exited with {code}: {output[-600:]}")

    count(checks, "the backup", restore)
