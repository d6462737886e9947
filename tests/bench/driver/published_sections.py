"""The sections of the published table. Each is one run of another benchmark, with the sizes that fit its time budget."""

import dataclasses

from driver import compared

ROUND_TRIPS_MS = (2, 30, 100)
# Workloads of compare_kafka. With three brokers, the names of the loads end in REPLICATED.
CATCH_UP, CATCH_UP_TLS = "mirror: drain, 1 KiB", "mirror: drain, 1 KiB, TLS"
PRODUCE, PRODUCE_JAVA = "produce 1024 B, acks all, librdkafka", "produce 1024 B, acks all, Kafka's own"
PRODUCE_SYNCED, PRODUCE_DEFAULTS = "produce 1024 B, synced, librdkafka", "produce 1024 B, default durability, librdkafka"
CONSUME, CONSUME_SMALL = "consume 1024 B, from memory, librdkafka", "consume 100 B, from memory, librdkafka"
LATENCY, TRANSACTIONS = "produce latency at 1,000/s, 100 B, acks all", "transactions of 100 x 100 B, librdkafka"
START, LEADER_KILLED = "start, and idle", "leader killed -9, 3 brokers, idempotent writer, librdkafka"
MANY_PARTITIONS = "partitions, then kill -9"
REPLICATED = ", 3 replicas"


@dataclasses.dataclass
class Section:
    title: str
    command: list
    sizes: dict  # flag -> (its value, its value in a tiny run)
    seconds: int  # what it should take on two idle cores

    def sizes_for(self, tiny):
        return {flag: values[tiny] for flag, values in ({"rounds": (3, 1)} | self.sizes).items()}


def _compare(brokers, *workloads):
    return ["compare_kafka", "--brokers", str(brokers), "--only", *workloads]


SECTIONS = {
    "keyed": Section(
        "Keyed records, three replicas, TLS, 3,000 IOPS", ["keyed"],
        {"seconds": (40, 2), "kafka-warm-up": (240, 1), "shrink": (1, 20)}, 1200),
    "pairs": Section(
        "Synchronous replication between two sites", ["pair", "--round-trips", *map(str, ROUND_TRIPS_MS)],
        {"mb": (300, 60), "seconds": (1, 0.5)}, 1500),
    "mirror": Section(
        "Replication between clusters, beside MirrorMaker 2", _compare(1, CATCH_UP, CATCH_UP_TLS),
        {"mirror_mb": (1000, 150), "mb": (100, 20)}, 750),
    "one-broker": Section(
        "One broker", _compare(1, PRODUCE, PRODUCE_SYNCED, CONSUME, CONSUME_SMALL, START),
        {"mb": (500, 20), "seconds": (3, 1)}, 600),
    "three-brokers": Section(
        "Three brokers, three replicas",
        _compare(3, *(name + REPLICATED for name in (PRODUCE, PRODUCE_DEFAULTS, PRODUCE_JAVA, CONSUME_SMALL, LATENCY, TRANSACTIONS)),
                 LEADER_KILLED),
        {"mb": (300, 20), "seconds": (3, 1)}, 1100),
    "backup": Section("Backup to MinIO, encrypted", ["backup", "--only", "speed"], {"mb": (300, 50)}, 175),
    "tools": Section("Commands", ["tools"], {"records": (5_000_000, 100_000), "clusters": (400, 20)}, 60),
    # One round of Apache Kafka would take about as long as the longest section.
    "partitions": Section(
        "Three brokers, many partitions", [*_compare(3, MANY_PARTITIONS), "--without_kafka"],
        {"partitions": (10_000, 100), "recover_mb": (1000, 20), "mb": (100, 20), "seconds": (1, 0.5)}, 510),
}  # fmt: skip


def figures_of(result):
    """Returns the rounds of each figure in what a command saved. Those of compare_kafka are named (workload, peer, key)."""
    found = dict(result.get("figures", {}))
    for workload in result.get("workloads", []):
        name = MANY_PARTITIONS if MANY_PARTITIONS in workload["name"] else workload["name"]
        for peer, rounds in workload["peers"].items():
            for key in {key for one in rounds for key in one}:
                found[name, peer, key] = compared.of_metric(rounds, key)
        found |= {(name, "limit", shown["key"]): [shown["limit"]] for shown in workload["shown"] if shown["limit"]}
    return found


def errors_of(result):
    """Returns one line for each figure or workload that had a failed round."""
    causes = dict(result.get("errors", {}))
    for workload in result.get("workloads", []):
        causes |= {f"{workload['name']}, {compared.NAMES[peer]}": found for peer, found in workload["errors"].items()}
    return [f"{name}: {found[-1]}" for name, found in causes.items() if found]
