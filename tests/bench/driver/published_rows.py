"""The rows of the published table: which figures of which section each shows, and what stands beside them."""

import dataclasses
import statistics
from collections.abc import Callable

from driver import published_sections as sections
from driver.compared import OURS, THEIRS
from driver.spread import differ, number, spread


@dataclasses.dataclass
class Row:
    """`ours`, `theirs` and `cpu` name figures of the section. `beside` gets all of them and our rounds, and returns a text."""

    title: str  # {placeholders} are the section's sizes
    unit: str
    ours: object
    theirs: object = None
    beside: Callable = None
    cpu: tuple = ()
    headline: str = ""  # its title in the README, if it is there

    @property
    def more_is_better(self):
        return self.unit.endswith("/s")


def _share_of(what, name):
    return lambda found, ours: f"{100 * statistics.median(ours) / statistics.median(found[name]):.0f} % of {what}: {spread(found[name])}"


def _added_to(what, name):
    return lambda found, ours: (
        f"{number(statistics.median(ours) - statistics.median(found[name]))} more than {what}: {spread(found[name])}")


def _baseline(what, name):
    def text(found, ours):
        return f"{what}: {spread(found[name])}{'' if differ(ours, found[name]) else ' †'}"

    return text


def _client_load(workload):
    """If librdkafka's busiest thread is near one core, or all its threads are near all cores, the client is the limit."""
    def cores(found, peer, key):
        rounds = zip(found[workload, peer, key], found[workload, peer, "seconds"], strict=True)
        return f"{statistics.median(cpu / seconds for cpu, seconds in rounds):.2f}"

    def text(found, _):
        total, busiest = ([cores(found, peer, key) for peer in (OURS, THEIRS)] for key in ("client_cpu_s", "busiest_thread_cpu_s"))
        return f"The client uses {' / '.join(total)} cores, its busiest thread {' / '.join(busiest)}"

    return text


def _compared(title, unit, workload, key, cpu="", **more):
    return Row(title, unit, (workload, OURS, key), (workload, THEIRS, key),
               cpu=((workload, OURS, cpu), (workload, THEIRS, cpu)) if cpu else (), **more)


def _throughput(title, workload, limit):
    return _compared(title, "MB/s", workload, "mb_per_s", "broker_cpu_s_per_gb",
                     beside=_share_of(limit, (workload, "limit", "mb_per_s")))


def _small_reads(workload):
    return _compared("Consume 100 B, librdkafka", "records/s", workload, "records_per_s", "broker_cpu_s_per_gb",
                     beside=_client_load(workload))


def _pairs():
    near, middle, _ = sections.ROUND_TRIPS_MS
    for ms in sections.ROUND_TRIPS_MS:
        yield Row(f"Acknowledgement (p50), {ms} ms round trip", "ms", f"{ms} ms: Acknowledgement of a synchronous topic, p50, ms",
                  f"{ms} ms: Acknowledgement of stretched Apache Kafka, p50, ms",
                  _added_to("without a standby", f"{ms} ms: Acknowledgement without a standby, p50, ms"))
    yield Row(f"Acknowledgement (p50) at 1,000 records/s, {middle} ms round trip", "ms",
              f"{middle} ms: Busy producer, synchronous topic, p50, ms", f"{middle} ms: Busy producer, stretched Apache Kafka, p50, ms")
    for ms in sections.ROUND_TRIPS_MS:
        yield Row(f"Throughput, {ms} ms round trip", "MB/s", f"{ms} ms: Throughput of a synchronous topic, MB/s",
                  f"{ms} ms: Throughput of stretched Apache Kafka, MB/s",
                  _share_of("an asynchronous topic", f"{ms} ms: Throughput of an asynchronous topic, MB/s"),
                  headline=f"Throughput to two sites, {ms} ms apart (Kafka: a stretched cluster)" if ms == middle else "")
    yield Row(f"An asynchronous topic's acknowledgement beside a synchronous one, {middle} ms round trip", "ms",
              f"{middle} ms: The same beside a busy synchronous topic, p50, ms",
              beside=_baseline("Alone", f"{middle} ms: Busy producer, asynchronous topic, p50, ms"))
    yield Row("Broker CPU with the pair listener", "s/GB", f"{near} ms: Broker CPU with the pair listener, s/GB",
              beside=_baseline("An ordinary listener", f"{near} ms: Broker CPU with an ordinary listener, s/GB"))


def _mirror():
    for title, workload, copy, headline in (
        ("Catch-up, 1 KiB", sections.CATCH_UP, "a plain copy", ""),
        ("Catch-up, 1 KiB, mTLS", sections.CATCH_UP_TLS, "a plain copy over TLS",
         "Replicate a backlog to another cluster over TLS, without syncs (Kafka: MirrorMaker 2)"),
    ):
        yield _compared(title, "MB/s", workload, "mb_per_s", "mirror_cpu_s_per_gb", headline=headline,
                        beside=_share_of(copy, (workload, OURS, "socket_to_file_mb_per_s")))


def _one_broker():
    yield _throughput("Produce 1 KiB, librdkafka", sections.PRODUCE, "plain writes")
    yield _throughput("Produce 1 KiB, synced, librdkafka", sections.PRODUCE_SYNCED, "plain synced writes")
    yield _throughput("Consume 1 KiB, librdkafka", sections.CONSUME, "a plain socket")
    yield _small_reads(sections.CONSUME_SMALL)
    yield _compared("Start to first response", "s", sections.START, "start_s")
    yield _compared("Memory when idle", "MB", sections.START, "idle_mb", headline="Memory of an idle broker")


def _three_brokers():
    yield _throughput("Produce 1 KiB, librdkafka", sections.PRODUCE + sections.REPLICATED, "plain writes of one copy")
    yield _throughput("Produce 1 KiB, default durability, librdkafka", sections.PRODUCE_DEFAULTS + sections.REPLICATED,
                      "plain synced writes of one copy")
    yield _throughput("Produce 1 KiB, Java client", sections.PRODUCE_JAVA + sections.REPLICATED, "plain writes of one copy")
    yield _small_reads(sections.CONSUME_SMALL + sections.REPLICATED)
    latency = sections.LATENCY + sections.REPLICATED
    for share in "p50", "p99":
        title = f"Produce latency ({share}) at 1,000 records/s"
        yield _compared(title, "ms", latency, f"{share}_ms", beside=_baseline("A plain round trip", (latency, "limit", f"{share}_ms")))
    yield _compared("Transactions of 100 × 100 B, one producer", "transactions/s", sections.TRANSACTIONS + sections.REPLICATED,
                    "transactions_per_s")
    yield _compared("Longest write pause after `kill -9` of a leader", "s", sections.LEADER_KILLED, "longest_wait_s")


def _backup():
    for line, title in ("1 Gbit/s", "over 1 Gbit/s"), ("Loopback", "over loopback"):
        for what, plain in ("Backup", "PUTs"), ("Restore", "GETs"):
            yield Row(f"{what} {title}", "MB/s", f"{line}: {what}", beside=_share_of(f"plain {plain}", f"{line}: Plain {plain}"))


def _tools():
    yield Row("`link verify`, replica link, {records:,} records", "s", "link verify, replica")
    yield Row("`link verify`, aggregate link, {records:,} records", "s", "link verify, aggregate",
              beside=_baseline("kcat reads both sides", "kcat, both sides"))
    yield Row("`topology validate`, {clusters:,} clusters", "s", "topology validate")


def _partitions():
    yield Row("Ready after `kill -9` of all, {partitions:,} partitions and {recover_mb:,} MB", "s",
              (sections.MANY_PARTITIONS, OURS, "recover_s"))
    yield Row("CPU of all three when idle, {partitions:,} partitions", "% of a core", (sections.MANY_PARTITIONS, OURS, "idle_cpu_percent"))


def _keyed():
    def row(title, unit, name, key, headline=""):
        return Row(title, unit, f"{name}, sealane, {key}", f"{name}, kafka, {key}", headline=headline)

    yield row("Acknowledgement (p50), 300 partitions, 2 MB/s", "ms", "steady", "p50_ms")
    yield row("Acknowledgement (p99), 300 partitions, 2 MB/s", "ms", "steady", "p99_ms",
              "Produce latency (p99), keyed records in 300 partitions at 2 MB/s, three replicas, TLS")
    yield row("Acknowledgement (p50), 1,000 partitions, 3 MB/s", "ms", "wide", "p50_ms")
    yield row("Acknowledgement (p99), 1,000 partitions, 3 MB/s", "ms", "wide", "p99_ms")
    yield row("Throughput, 300 partitions", "MB/s", "flat-out", "mb_per_s")


ROWS = {"pairs": [*_pairs()], "mirror": [*_mirror()], "one-broker": [*_one_broker()], "three-brokers": [*_three_brokers()],
        "backup": [*_backup()], "tools": [*_tools()], "partitions": [*_partitions()], "keyed": [*_keyed()]}
