"""Brokers that start, stop, are killed or carry many partitions: how long others wait for them, and what
they cost at rest. All but the failover has fresh brokers each round."""

import contextlib
import signal
import subprocess
import time

from driver.daemons import PARTITIONS
from driver.figures import json_line
from driver.leaders import wait_led
from driver.peers import KINDS, QUICK, Shown, Topic, Workload, create_topic
from harness import questions
from harness.failures import Failed
from harness.waiting import wait_resolved
from harness.wire import Wire

REST = 1.5  # seconds before a broker counts as idle, and while it is watched
SETTLED = 0.15  # of a processor: a broker that takes more is still at what came before
SETTLING = 120  # seconds: then that is what it takes
TOPIC = 1000  # partitions of one topic, where there are many
REPLICAS = 3
BUSY = 2  # seconds of writing that count
WRITERS = 8  # of a large log
STEADY = 1  # seconds of writing before something fails


def _at_rest(peer):
    """Memory in bytes and share of a processor of brokers that nobody uses."""
    def watch():
        before, began = peer.tree().running_seconds(), time.monotonic()
        time.sleep(REST)
        return (peer.tree().running_seconds() - before) / (time.monotonic() - began)

    deadline = time.monotonic() + SETTLING
    while watch() > SETTLED * len(peer.nodes) and time.monotonic() < deadline:
        pass
    share = watch()
    return peer.tree().memory_bytes(), share


def _restart(peer, topics):
    """Seconds from exec until every leader serves its partitions with all records. `topics`: name ->
    (partitions, records)."""
    began = time.monotonic()
    peer.spawn()
    for name, (partitions, records) in topics.items():
        wait_led(peer, name, partitions, records, patience=600)
    return time.monotonic() - began


def _create_many(peer, partitions):
    topics = {f"many{first}": (min(TOPIC, partitions - first), 0) for first in range(0, partitions, TOPIC)}
    for name, (count, _) in topics.items():
        create_topic(peer, name, count, len(peer.nodes))
    return topics


def _start(brokers):
    def measure(bench, peer, _mb):
        with KINDS[peer.name](bench, brokers) as fresh:
            memory, share = _at_rest(fresh)
            fresh.stop()
            return {"start_s": fresh.start(), "idle_mb": memory / 1e6, "idle_cpu_percent": share * 100}

    return measure


def _many(partitions, brokers, mb):
    """Many partitions at rest, after a clean end, and after a kill with a large log beside them. What is
    written then was acknowledged from the page cache."""
    def measure(bench, peer, _mb):
        with KINDS[peer.name](bench, brokers).sized_for(partitions) as fresh:
            time.sleep(REST)
            empty, began = fresh.tree().memory_bytes(), time.monotonic()
            topics = _create_many(fresh, partitions)
            created = time.monotonic() - began
            full, share = _at_rest(fresh)
            beside = _busy_beside(bench, fresh)
            began = time.monotonic()
            fresh.stop()
            found = {"stop_s": time.monotonic() - began, "create_s": created,
                     "kib_each": (full - empty) / 1024 / partitions,
                     "idle_cpu_percent": share * 100, "restart_s": _restart(fresh, topics)}
            _wait_in_sync(fresh, topics, patience=300)
            if fresh.name == "sealane":
                _wait_spread(fresh, topics)
            for name, (count, _) in topics.items():
                topics[name] = (count, _fill(bench, fresh, name, count, 1, 100, 1 << 10))
            create_topic(fresh, "large", PARTITIONS, brokers)
            topics["large"] = (PARTITIONS, _fill(bench, fresh, "large", PARTITIONS, mb, 1024, 1 << 20))
            for node in fresh.nodes:
                node.end(signal.SIGKILL)
            return {**found, **beside, "recover_s": _restart(fresh, topics), "recover_cpu_s": fresh.tree().cpu_seconds(),
                    "peak_mb": fresh.tree().peak_bytes() / 1e6}

    return measure


def _busy_beside(bench, peer):
    """What one partition's writer and reader notice of all the others."""
    create_topic(peer, "busy", 1, len(peer.nodes))
    flags = [*peer.flags(), f"--target_bootstrap={peer.bootstrap()}", "--topic=busy", "--partitions=1",
             "--record_bytes=100", "--rate=1000"]
    bench.run("native", [*flags, f"--seconds={2 * bench.options.seconds}"], "end-to-end")  # a JVM compiles meanwhile
    before = peer.tree().cpu_seconds()
    found = bench.run("native", [*flags, f"--warm_up_seconds={BUSY}", f"--seconds={BUSY}"], "end-to-end")
    return {"busy_p50_ms": found["p50_ms"],
            "busy_cpu_percent": (peer.tree().cpu_seconds() - before) / (2 * BUSY) * 100}


def _fill(bench, peer, topic, partitions, mb, record_bytes, batch_bytes):
    """How many records were acknowledged, by all replicas: any of them may lead next. Beside thousands of
    partitions Kafka answers few requests a second on a connection, so each is for all partitions of its leader."""
    clients = 1 if mb * 1e6 < WRITERS * partitions * batch_bytes else WRITERS
    return bench.run("native", [*peer.flags(), f"--topic={topic}", f"--partitions={partitions}", "--acks=-1",
                                f"--record_bytes={record_bytes}", f"--batch_bytes={batch_bytes}",
                                f"--request_batches={partitions}", f"--clients={clients}", "--in_flight=1",
                                f"--total_mb={mb}"], "produce-batches")["records"]


def _ask(peer, question):
    """The answer of the first broker that has one."""
    for node in peer.running():
        with contextlib.suppress(OSError, RuntimeError), Wire(node.bootstrap, timeout=5) as wire:
            if answer := question(wire):
                return answer
    raise Failed("no broker answers")


def _leader(peer, topic):
    """A broker that leads partitions of the topic and not the quorum."""
    quorum = _ask(peer, questions.quorum).leader
    leaders = {part.leader for part in _ask(peer, questions.metadata)[2] if part.topic == topic}
    return peer.nodes[min(leaders, key=lambda number: (number == quorum, number)) - 1]


def _wait_in_sync(peer, topics, patience=60):
    def missing():
        behind = [part.name for part in _ask(peer, questions.metadata)[2]
                  if part.topic in topics and len(part.isr) < len(part.replicas)]
        return f"{len(behind)} partitions, {behind[0]}" if behind else ""

    wait_resolved("in sync", missing, patience)


def _wait_spread(peer, topics):
    """Soon after a restart of all brokers, Sealane elects the preferred leaders. The writer does not retry."""
    def misplaced():
        return next((part.name for part in _ask(peer, questions.metadata)[2]
                     if part.topic in topics and part.leader != part.replicas[0]), "")

    wait_resolved("led by the preferred replicas", misplaced, 300)
    for name, (count, _) in topics.items():
        wait_led(peer, name, count)


def _fail_over(bench, peer, _mb):
    with Topic(bench, peer, PARTITIONS, REPLICAS) as topic:
        writer = subprocess.Popen(bench.command("rdkafka", [*topic.flags, "--record_bytes=100"], "outage"),
                                  stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        try:
            if writer.stdout.readline().strip() != "acknowledged":
                raise Failed(f"the writer was never acknowledged: {writer.communicate(timeout=60)[1][-200:]}")
            time.sleep(STEADY)
            killed, began = _leader(peer, topic.name), time.monotonic()
            killed.end(signal.SIGKILL)
            wait_led(peer, topic.name)
            led = time.monotonic() - began
            writer.terminate()  # it still waits for what is not acknowledged
            found = json_line(writer.communicate(timeout=90)[0])
        finally:
            writer.kill()
            writer.wait()
            peer.start()
        _wait_in_sync(peer, [topic.name])
    if found["not_delivered"]:
        raise Failed(f"{found['not_delivered']:.0f} records were never acknowledged")
    return {**found, "led_s": led}


def workloads(chosen, brokers):
    suffix = ", 3 brokers" if brokers == 3 else ""
    made = [Workload(f"start, and idle{suffix}", _start(brokers), [
        Shown("start_s", "start to the first answer", "s", False), Shown("idle_mb", "memory, idle", "MB", False),
        Shown("idle_cpu_percent", "CPU, idle", "% of a processor", False)], form=QUICK)]
    name = f"{chosen.partitions:,} partitions, then kill -9 with {chosen.recover_mb:,} MB{suffix}"
    made.append(Workload(name, _many(chosen.partitions, brokers, chosen.recover_mb), [
        Shown("create_s", "created and led", "s", False), Shown("kib_each", "memory of each", "KiB", False),
        Shown("idle_cpu_percent", "CPU, idle", "% of a processor", False),
        Shown("busy_p50_ms", "one more at 1,000/s, acks all: end to end, p50", "ms", False),
        Shown("busy_cpu_percent", "brokers' CPU of that", "% of a processor", False),
        Shown("stop_s", "clean end", "s", False),
        Shown("restart_s", "clean end, start until all are led", "s", False),
        Shown("recover_s", "kill -9, start until all is served", "s", False),
        Shown("recover_cpu_s", "brokers' CPU of that", "s", False),
        Shown("peak_mb", "brokers' memory at most", "MB", False)]))
    for one in made:
        one.warm, one.apart = False, True
    return made


def failover():
    """Of three brokers that stay up otherwise."""
    return Workload("leader killed -9, 3 brokers, idempotent writer, librdkafka", _fail_over, [
        Shown("longest_wait_s", "longest time without an acknowledgement", "s", False),
        Shown("led_s", "all partitions led again", "s", False)], warm=False, brokers=REPLICAS)
