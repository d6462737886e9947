"""The rows of tests/bench/keyed. Each takes a System of keyed_systems.py, and returns the figures of one round."""

import concurrent.futures
import contextlib
import math
import os
import pathlib
import time

from driver import kafka, memory, stolen, warm_up
from driver.daemons import PARTITIONS
from driver.figures import json_line
from driver.leaders import records_in, wait_led
from harness.failures import Failed, check

STEADY = {"partitions": 300, "rate": 2000, "clients": 24, "consumers": 3}
WIDE = {"partitions": 1000, "rate": 3000, "clients": 4, "consumers": 1}
FLAT_OUT = STEADY | {"rate": 0}
PAIR = WIDE | {"partitions": 300}
ONE_WRITER = {"partitions": 1, "rate": 100}
LARGE_BATCH_BYTES = 256 << 10
COLD_READERS = 32
CHECKPOINT_SECONDS = 20
WARM_UP_ROUND_SECONDS = 15
JAVA_WARM_UPS = 4  # the Java client's warm-up is this many times as long


def _sized(load, system):
    return {name: math.ceil(value / system.options.shrink) for name, value in load.items()}


def check_complete(system, found):
    check(found["count"], "no record was sent after the warm-up; raise --seconds")
    check(found["sent"] == found["acknowledged"] == found["read_back"],
          "of {sent} records, {acknowledged} were acknowledged and {read_back} were read back".format(**found))
    check(system.is_in_sync(), "a replica fell out of sync, so the acknowledgements did not wait for it")


def _measured(system, partitions, load):
    """Runs load() on the limited disks, and adds what it cost."""
    system.topic(partitions)
    tree, before = system.tree(), system.disks.synced_counters()
    began, cpu_s, jit_s, ticks = time.monotonic(), tree.cpu_seconds(), tree.jit_seconds(), stolen.ticks()
    with system.disks.limited():
        found = load()
    seconds = time.monotonic() - began
    found |= {"cores": (tree.cpu_seconds() - cpu_s) / seconds, stolen.KEY: stolen.percent_since(ticks)}
    if jit_s:
        found["jit_cores"] = max(0, tree.jit_seconds() - jit_s) / seconds
    check_complete(system, found)
    return found | {"writes_per_record": (system.disks.synced_counters() - before)["writes"] / found["sent"]}


def keyed(load, system):
    load, times = _sized(load, system), {"warm_up_seconds": system.options.warm_up, "seconds": system.options.seconds}
    return _measured(system, load["partitions"], lambda: system.run("keyed", **load, **times))


def java(system):
    keys, options, settings = system.bench.domain.directory, system.options, system.bench.directory / "client.properties"
    settings.write_text(f"bootstrap.servers={system.peer.bootstrap(tls=True)}\nsecurity.protocol=SSL\n"
                        f"ssl.truststore.type=PEM\nssl.truststore.location={keys}/ca.pem\n"
                        f"ssl.keystore.type=PEM\nssl.keystore.location={keys}/client.both.pem\n")
    load, times = _sized(STEADY, system), (JAVA_WARM_UPS * options.warm_up, options.seconds)
    command = f"{kafka.HERE}/kafka/KeyedLoad.java", settings, system.topic(load["partitions"]), load["rate"], *times
    return _measured(system, load["partitions"], lambda: json_line(kafka.run_tool(*command, patience=300 + sum(times))))


def restart(system):
    load = _sized(WIDE, system)
    peer, partitions = system.peer, load["partitions"]
    topic = system.topic(partitions)
    with system.disks.limited():
        system.run("keyed", **load, seconds=min(system.options.seconds, CHECKPOINT_SECONDS))
        records = records_in(peer, topic, partitions)
        for node in peer.nodes:
            node.process.kill()
        for node in peer.nodes:
            node.reap()
        began = time.monotonic()
        peer.spawn()
        wait_led(peer, topic, partitions, records, patience=120)
        served_s = time.monotonic() - began
        system.wait_in_sync()
        return {"served_s": served_s, "in_sync_s": time.monotonic() - began}


def idle(system):
    system.topic(ONE_WRITER["partitions"])
    with system.disks.limited():
        return system.run("latency", **ONE_WRITER, seconds=system.options.seconds / 20)


def large(system):
    """The disk has no limit here, because every version would reach it."""
    system.topic(PARTITIONS)
    before, mb = system.disks.synced_counters(), system.options.mb
    with memory.reserve(2 * mb):
        found = system.run("produce-batches", PARTITIONS, batch_bytes=LARGE_BATCH_BYTES, total_mb=mb)
    return found | {"amplification": (system.disks.synced_counters() - before)["written_bytes"] / found["bytes"]}


def _evict(files):
    for path in files:
        with path.open("rb") as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def cold(system):
    if COLD_READERS not in system.topics:
        system.run("produce-batches", COLD_READERS, batch_bytes=LARGE_BATCH_BYTES, total_mb=2 * system.options.mb)
    alone, seconds = idle(system), system.options.seconds / 10
    segments = list(system.disks.paths[0].glob(f"{system.topic(COLD_READERS)}-*/*.log"))
    before = system.disks.synced_counters()
    _evict(segments)
    with system.disks.limited(), concurrent.futures.ThreadPoolExecutor() as pool:
        records = records_in(system.peer, system.topic(1), 1)
        writer = pool.submit(system.run, "latency", **ONE_WRITER, warm_up_seconds=1, seconds=seconds)
        wait_led(system.peer, system.topic(1), 1, records + 1)  # or else the readers would delay the writer's TLS handshake
        readers = pool.submit(system.run, "reread", COLD_READERS, seconds=seconds + 1)
        while concurrent.futures.wait([readers, writer], timeout=1).not_done:
            _evict(segments)
    read, from_disk = readers.result()["mb_per_s"], (system.disks.synced_counters() - before)["read_bytes"] / 1e6 / (seconds + 1)
    check(read > 0, "the readers got no records; raise --seconds")
    check(from_disk > read / 2, "the readers were served from the page cache; raise --mb")
    return writer.result() | {"alone_p50_ms": alone["p50_ms"], "read_mb_per_s": read}


def _renice_compilers(system, nice):
    for pid in system.tree().pids():
        for thread in pathlib.Path(f"/proc/{pid}/task").iterdir():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                if "CompilerThre" in (thread / "comm").read_text():
                    os.setpriority(os.PRIO_PROCESS, int(thread.name), nice)


def _cost_of_warm_up_round(system, seconds):
    """Sends small requests and then large ones, and returns the brokers' CPU seconds for a million records."""
    _renice_compilers(system, -10)
    tree = system.tree()
    before = tree.cpu_seconds()
    try:
        sent = sum(system.run("keyed", **_sized(load, system), seconds=seconds / 2)["sent"] for load in (STEADY, FLAT_OUT))
    except Failed as reason:  # a cold JVM may lose its leaderships under this load
        print(f"Warming up Apache Kafka: {reason}", flush=True)
        return math.inf
    cost = (tree.cpu_seconds() - before) * 1e6 / sent
    print(f"Warming up Apache Kafka: {cost:.0f} CPU seconds for a million records", flush=True)
    return cost


def warm_up_kafka(system):
    """The JIT compilers get priority meanwhile, or three JVMs on few cores starve them."""
    system.topic(_sized(STEADY, system)["partitions"])
    least = max(system.options.kafka_warm_up, 1)
    seconds = min(least, WARM_UP_ROUND_SECONDS)
    warm_up.until_steady(lambda: _cost_of_warm_up_round(system, seconds), math.ceil(least / seconds))
    _renice_compilers(system, os.getpriority(os.PRIO_PROCESS, 0))
    system.wait_in_sync()
