"""The rows of tests/bench/shards. Each starts processes that end with the ExitStack `ends`, and returns the figures of one round."""

import concurrent.futures
import dataclasses
import math
import os
import pathlib
import re
import tempfile
import time

from driver import keyed_rows, memory, stolen
from driver.daemons import PARTITIONS, Half, Mirror
from driver.keyed_systems import Brokers
from driver.leaders import records_in, wait_led
from driver.processes import Tree
from harness.failures import check
from harness.services import ANY_PORT
from harness.waiting import wait_for

KEYED = keyed_rows.STEADY | {"record_bytes": 1024}
BATCHES = KEYED | {"record_bytes": 16000, "rate": 500}  # one record fills a batch
MIRRORED = BATCHES | {"partitions": PARTITIONS, "rate": 25, "clients": 1, "consumers": 1}
LINKS = 40
MARGIN_SECONDS = 1  # of load before and after the measured interval
SUSTAINED = 0.9  # of the offered rate
APPENDED_BATCHES, APPENDED_BYTES = "sealane_log_appended_batches_total", "sealane_log_appended_bytes_total"
PAUSED = "sealane_shards_paused_seconds_total"
HAND_OVER_ALL = "SEALANE_HAND_OVER_ALL"


@dataclasses.dataclass(frozen=True)
class Variant:
    programs: pathlib.Path
    is_older: bool
    shards: int
    hands_over_all: bool

    def configure(self, service, shards_key):
        service.config.write_text(f"{service.config.read_text()}{shards_key}: {self.shards}\nadmin.address: {ANY_PORT}\n")
        service.env = {name: value for name, value in os.environ.items() if name != HAND_OVER_ALL}
        if self.hands_over_all:
            service.env[HAND_OVER_ALL] = "1"


class ShardedBrokers(Brokers):
    """Brokers with an admin endpoint, and no disks of their own."""

    def __init__(self, ends, bench, variant, count):
        self.variant = variant
        super().__init__(ends, bench, variant.programs, count)
        for node in self.peer.nodes:
            node.wait_ready()

    def prepare(self, ends):
        ends.push(self.peer)
        for node in self.peer.nodes:
            self.variant.configure(node, "sealane.shards")


class Rates:
    """Follows the counters that read(service) returns, from now on."""

    def __init__(self, read, service):
        self.read, self.service = read, service
        self.before, self.began = read(service), time.monotonic()

    def per_second(self):
        now, seconds = self.read(self.service), time.monotonic() - self.began
        check(now.keys() >= self.before.keys(), f"{self.service.name} lost a thread or a metric during the round")
        return {key: (value - self.before.get(key, 0)) / seconds for key, value in now.items()}


def _threads(service):
    return Tree([service.process.pid]).thread_seconds()


def _counters(service):
    page = service.admin("/metrics", 30)
    series = {name: re.findall(rf"^{name}(?:{{.*}})? (\S+)$", page, re.M) for name in (APPENDED_BATCHES, APPENDED_BYTES, PAUSED)}
    return {name: sum(map(float, values)) for name, values in series.items() if values}


def _observe(variant, measured, appending, seconds):
    """The metrics are requested outside the interval of the CPU times, so that their cost does not count."""
    counters = {service: Rates(_counters, service) for service in {*measured, *appending}}
    threads, ticks = [Rates(_threads, service) for service in measured], stolen.ticks()
    time.sleep(seconds)
    cores = [rates.per_second().values() for rates in threads]
    counted = {service: rates.per_second() for service, rates in counters.items()}

    def each(name, services):
        check(all(name in counted[service] for service in services), f"the metric {name} is missing")
        return [counted[service][name] for service in services]

    batches, total = each(APPENDED_BATCHES, appending), sum(map(sum, cores))
    check(all(batches), "a broker appended no batch")
    check(all(map(any, cores)), "/proc shows no CPU time for the threads of a process")
    found = {
        "cpu_to_busiest": min(sum(process) / max(process) for process in cores), "cpu_us_per_batch": 1e6 * total / sum(batches),
        "batches_per_s": sum(batches), "appended_mb_per_s": sum(each(APPENDED_BYTES, appending)) / 1e6, "cores": total,
        stolen.KEY: stolen.percent_since(ticks),
    }  # fmt: skip
    if not variant.is_older or PAUSED in counted[measured[0]]:
        found["paused_percent"] = 100 * max(each(PAUSED, measured))
    return found


def _under_load(system, load, copies, observe):
    """Returns the load generator's report, and the figures of observe(seconds), which must see `copies` of each record appended."""
    load, seconds = load | {"rate": math.ceil(load["rate"] * system.options.load)}, system.options.seconds
    topic = system.peer, system.topic(load["partitions"]), load["partitions"]
    records, offered = records_in(*topic), copies * load["rate"] * load["record_bytes"] / 1e6
    written = 2 * offered  # to the journal and to the logs
    with memory.reserve(math.ceil(written * (seconds + 2 * MARGIN_SECONDS)), written), concurrent.futures.ThreadPoolExecutor() as pool:
        running = pool.submit(system.run, "keyed", **load, warm_up_seconds=MARGIN_SECONDS, seconds=seconds + MARGIN_SECONDS)
        wait_for("the load begins", lambda: running.done() or records_in(*topic) > records, 60, pause=0.2)
        time.sleep(MARGIN_SECONDS)
        try:
            found = observe(seconds)
            check(not running.done(), "the load ended before the measured interval did")
        finally:
            report = running.result()  # its failure explains any other
    keyed_rows.check_complete(system, report)
    check(found["appended_mb_per_s"] >= SUSTAINED * offered,
          f"only {found['appended_mb_per_s']:.1f} of {offered:.1f} MB/s were appended; lower --load")
    return report, found


def brokers(load, ends, bench, variant):
    system = ShardedBrokers(ends, bench, variant, 3)
    nodes = system.peer.nodes
    report, found = _under_load(system, load, len(nodes), lambda seconds: _observe(variant, nodes, nodes, seconds))
    return report | found


def mirror(ends, bench, variant):
    source, target = (ShardedBrokers(ends, bench, dataclasses.replace(variant, shards=1), 1) for _ in range(2))
    topic, links = source.topic(PARTITIONS), [f"copy{number}" for number in range(LINKS)]
    at = tempfile.mkdtemp(prefix="mirror-", dir=bench.directory)
    halves = [Half(link, role, name, f"{at}/{link}.sock", system.peer.bootstrap(tls=True), bench.domain, topics=topic, target_topic=link)
              for link in links for role, name, system in (("consumer", "source", source), ("producer", "target", target))]
    process = Mirror(variant.programs / "sealane-mirror", at, "aggregate", halves)
    variant.configure(process, "shards")
    ends.callback(process.kill)
    process.start()

    def wait_copied():
        records = records_in(source.peer, topic)
        for link in links:
            wait_led(target.peer, link, records=records)

    wait_copied()
    _, found = _under_load(source, MIRRORED, LINKS, lambda seconds: _observe(variant, [process], target.peer.nodes, seconds))
    wait_copied()
    # The target's count of batches includes a varying number of tiny ones in its internal logs.
    copied = 1e6 * found["appended_mb_per_s"] / MIRRORED["record_bytes"]
    return found | {"mb_per_s": found["appended_mb_per_s"], "batches_per_s": copied, "cpu_us_per_batch": 1e6 * found["cores"] / copied}
