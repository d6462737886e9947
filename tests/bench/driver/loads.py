"""Load on brokers that stay up, so that a JVM is warm: throughput, latency, transactions. Every measurement
has a topic of its own."""

import contextlib
import functools
import os

from driver import kafka_tools, memory
from driver.daemons import PARTITIONS
from driver.peers import FULL, QUICK, USUAL, Cost, Shown, Topic, Workload
from harness.failures import check

CLIENTS = {"rdkafka": "librdkafka", "java": "Kafka's own", "native": "prebuilt batches"}
CLIENT_MB = 600  # of memory: a JVM with its heap
COLD_MB_PER_S = 1000


def _start_client_jvm(bench):
    return bench.of_workload.enter_context(kafka_tools.ClientJvm())


def _produce(client, record_bytes, acks, replicas, **topic_is):
    jvm = functools.cache(_start_client_jvm)

    def measure(bench, peer, mb):
        # The slower system would otherwise write into memory that the hypervisor has taken back.
        there = memory.reserve(mb * replicas + CLIENT_MB)
        with Topic(bench, peer, PARTITIONS, replicas, **topic_is) as topic, there, Cost(peer) as cost:
            if client == "java":
                found = kafka_tools.producer_performance(jvm(bench), peer.bootstrap(), topic.name, mb * 1_000_000 // record_bytes,
                                                         record_bytes, acks)
            else:
                numeric = -1 if acks == "all" else acks
                what = "produce" if client == "rdkafka" else "produce-batches"
                found = bench.run(client, [*topic.flags, f"--acks={numeric}", f"--record_bytes={record_bytes}",
                                           f"--total_mb={mb}"], what)
        return cost.add_to(found)

    return measure


def _produce_synced(record_bytes, replicas):
    """For a fixed time: the peers are too far apart for the same megabytes."""
    def measure(bench, peer, _mb):
        there = memory.reserve(bench.options.mb * replicas + CLIENT_MB)
        with Topic(bench, peer, PARTITIONS, replicas, synced=True) as topic, there, Cost(peer) as cost:
            found = bench.run("rdkafka", [*topic.flags, f"--record_bytes={record_bytes}", "--total_mb=100000",
                                          f"--seconds={bench.options.seconds}"], "produce")
        check(found["bytes"] > 0, f"nothing was acknowledged within {bench.options.seconds:g} s")
        return cost.add_to(found)

    return measure


def _drop_cache(peer):
    """What is on disk is not in the page cache any more."""
    for root in peer.data():
        for folder, _, names in os.walk(root):
            for name in names:
                try:
                    file = os.open(f"{folder}/{name}", os.O_RDONLY)
                except FileNotFoundError:
                    continue
                os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
                os.close(file)


def _consume(client, record_bytes, cold, replicas, tls=False):
    jvm = functools.cache(_start_client_jvm)

    def measure(bench, peer, mb):
        with Topic(bench, peer, PARTITIONS, replicas, tls=tls) as topic:
            sent = topic.fill(mb, record_bytes)
            os.sync()  # writing back is no part of reading
            if cold:
                _drop_cache(peer)
            # The page cache takes as much again.
            there = memory.reserve(mb + CLIENT_MB, COLD_MB_PER_S) if cold else contextlib.nullcontext()
            with there, Cost(peer) as cost:
                if client == "java":
                    found = kafka_tools.consumer_performance(jvm(bench), peer.bootstrap(), topic.name, int(sent["records"]),
                                                             record_bytes)
                else:
                    found = bench.run(client, [*topic.flags, f"--records={sent['records']:.0f}"], "consume")
            return cost.add_to(found)

    return measure


def _latency(what, rate, record_bytes, replicas, synced=False):
    def measure(bench, peer, _mb):
        with Topic(bench, peer, 1, replicas, synced) as topic, Cost(peer) as cost:
            flags = [*topic.flags, f"--record_bytes={record_bytes}", f"--rate={rate}",
                     f"--seconds={bench.options.seconds}", f"--target_bootstrap={peer.bootstrap()}"]
            found = bench.run("native", flags, what)
        return cost.add_to(found)

    return measure


def _transactions(replicas):
    def measure(bench, peer, _mb):
        with Topic(bench, peer, PARTITIONS, replicas) as topic, Cost(peer) as cost:
            found = bench.run("rdkafka", [*topic.flags, "--record_bytes=100", "--records_per_transaction=100",
                                          "--transactions=100"], "transactions")
        return cost.add_to(found)

    return measure


MEMORY = Shown("peak_mb", "brokers' memory at most", "MB", False)


def _speed(record_bytes, limit, sent_by=None):
    """`sent_by`: the bare way of sending whose processor time stands beside the brokers'."""
    first = (Shown("records_per_s", "records", "1/s", True, lambda found: limit(found) * 1e6 / record_bytes)
             if record_bytes < 1024 else Shown("mb_per_s", "values", "MB/s", True, limit))
    bare = sent_by and (lambda found: found[f"{sent_by}_sender_cpu_s_per_gb"])
    return [first, Shown("broker_cpu_s_per_gb", "brokers' CPU", "s/GB", False, bare), MEMORY]


def _delay(synced=False):
    """The machine needs a round trip, and a sync where one is needed."""
    def limit(at):
        return lambda found: found["round_trip_ms"][at] + (found[f"synced_{at}_ms"] if synced else 0)

    return [Shown("p50_ms", "p50", "ms", False, limit("p50")), Shown("p99_ms", "p99", "ms", False, limit("p99")),
            Shown("p999_ms", "p99.9", "ms", False), Shown("broker_cpu_s", "brokers' CPU", "s", False), MEMORY]


def _written(found):
    return min(found["write_mb_per_s"], found["loopback_mb_per_s"])


def _sent(found):
    return found["loopback_mb_per_s"]


def _encrypted(found):
    return found["tls_mb_per_s"]


def _synced(found):
    return found["synced_large_mb_per_s"]


def _produce_workloads(replicas):
    forms = {("rdkafka", 100, 1): QUICK, ("rdkafka", 1024, "all"): QUICK, ("java", 100, 1): FULL,
             ("java", 1024, 1): FULL, ("java", 1024, "all"): FULL}
    for client in CLIENTS:
        for size in (100, 1024):
            for acks in ("all",) if client == "native" else (1, "all"):
                yield Workload(f"produce {size} B, acks {acks}, {CLIENTS[client]}",
                               _produce(client, size, acks, replicas), _speed(size, _written),
                               form=forms.get((client, size, acks), USUAL), always_jvm=client == "java")
    yield Workload("produce 1024 B, default durability, librdkafka", _produce("rdkafka", 1024, "all", replicas, synced=None),
                   _speed(1024, _synced), form=QUICK)
    for size in (100, 1024):
        yield Workload(f"produce {size} B, synced, librdkafka", _produce_synced(size, replicas),
                       _speed(size, _synced), form=QUICK if size == 1024 else USUAL)
    yield Workload("produce 1024 B, acks all, TLS 1.3, librdkafka",
                   _produce("rdkafka", 1024, "all", replicas, tls=True), _speed(1024, _encrypted), form=QUICK)
    yield Workload("produce 1024 B, acks all, TLS 1.3, prebuilt batches",
                   _produce("native", 1024, "all", replicas, tls=True), _speed(1024, _encrypted))


def _consume_workloads(replicas):
    for client, cold, form in (("rdkafka", False, QUICK), ("rdkafka", True, USUAL), ("java", False, FULL),
                               ("java", True, FULL)):
        yield Workload(f"consume 1024 B, {'cold' if cold else 'from memory'}, {CLIENTS[client]}",
                       _consume(client, 1024, cold, replicas), _speed(1024, _sent, "sendfile"), form=form, always_jvm=client == "java")
    yield Workload("consume 100 B, from memory, librdkafka", _consume("rdkafka", 100, False, replicas),
                   _speed(100, _sent, "sendfile"))
    yield Workload("consume 1024 B, TLS 1.3, librdkafka", _consume("rdkafka", 1024, False, replicas, tls=True),
                   _speed(1024, _encrypted, "tls"), form=QUICK)


def _latency_workloads(replicas):
    for what, name in (("latency", "produce latency"), ("end-to-end", "end-to-end latency")):
        for rate, form in ((1000, QUICK), (10_000, USUAL)):
            yield Workload(f"{name} at {rate:,}/s, 100 B, acks all", _latency(what, rate, 100, replicas), _delay(),
                           form=form)
    for size in (100, 1024):
        yield Workload(f"produce latency at 1,000/s, {size} B, synced", _latency("latency", 1000, size, replicas, True),
                       _delay(synced=True), form=FULL if size == 1024 else USUAL)


def workloads(brokers):
    made = [*_produce_workloads(brokers), *_consume_workloads(brokers), *_latency_workloads(brokers)]
    made.append(Workload("transactions of 100 x 100 B, librdkafka", _transactions(brokers), [
        Shown("transactions_per_s", "one after the other", "1/s", True),
        Shown("commit_p50_ms", "commit, p50", "ms", False), Shown("commit_p99_ms", "commit, p99", "ms", False),
        Shown("broker_cpu_s_per_gb", "brokers' CPU", "s/GB", False)]))
    for one in made:
        one.brokers = brokers
        one.name += ", 3 replicas" if brokers == 3 else ""
    return made
