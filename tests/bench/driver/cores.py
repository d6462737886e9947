"""One shard beside two under loads that the broker limits, and what follows from that for more cores."""

import concurrent.futures
import os
import re
import statistics
from collections.abc import Callable

from driver.daemons import PARTITIONS, Broker
from driver.figures import Bench
from driver.table import Row

READERS = 8
CORES = (2, 16, 32)
SMALL = ["--record_bytes=100", "--batch_bytes=200", "--clients=64"]
# TLS; flags of the producers, or none for readers; the part of --mb.
LOADS = {
    "consume, TLS, 8 readers": (True, None, 0.25),
    "produce 256 KiB batches, TLS, 16 clients": (True, ["--batch_bytes=262144", "--clients=16"], 1),
    "produce 256 KiB batches, 16 clients": (False, ["--batch_bytes=262144", "--clients=16"], 1),
    "produce zstd batches, 16 clients": (False, ["--batch_bytes=262144", "--clients=16", "--codec=zstd"], 1),
    "one record a request, TLS, 64 clients": (True, [*SMALL, "--in_flight=1"], 0.008),
    "one record a request, 8 under way, 64 clients": (False, SMALL, 0.025),
}


def _shard_seconds(broker: Broker) -> list[float]:
    found = re.findall(r"^sealane_shard_cpu_seconds_total\S+ (\S+)", broker.admin("/metrics", 30), re.MULTILINE)
    return [float(seconds) for seconds in found]


def _once(bench: Bench, name: str, shards: int, hand_over_all: bool = False) -> dict[str, float]:
    tls, producers, part = LOADS[name]
    mb = max(1, round(bench.options.mb * part))
    broker = bench.broker(more=f"sealane.shards: {shards}\nadmin.address: 127.0.0.1:0\n")
    if hand_over_all:
        broker.env = os.environ | {"SEALANE_HAND_OVER_ALL": "1"}
    with broker:
        bench.create(broker, "os")
        flags = [*broker.flags(tls), f"--partitions={PARTITIONS}", f"--total_mb={mb}"]
        if not producers:
            bench.fill(broker, mb)
        before = _shard_seconds(broker)
        if producers:
            done = [bench.run("native", flags + producers, "produce-batches")]
        else:
            with concurrent.futures.ThreadPoolExecutor(READERS) as readers:
                done = list(readers.map(lambda _: bench.run("native", flags, "consume-batches"), range(READERS)))
        spent = [now - then for now, then in zip(_shard_seconds(broker), before, strict=True)]
    gigabytes = sum(one["bytes"] for one in done) / 1e9
    return {"all": sum(spent) / gigabytes, "busiest": max(spent) / gigabytes, "owner": spent[0] / gigabytes,
            "mb_per_s": gigabytes * 1000 / max(one["seconds"] for one in done)}


def _row(name: str) -> tuple[Row, Callable[[Bench, Row], None]]:
    def measure(bench: Bench, into: Row) -> None:
        rounds = [(_once(bench, name, 1), _once(bench, name, 2), _once(bench, name, 2, hand_over_all=True))
                  for _ in range(bench.options.rounds)]
        one, two, parted = ({key: statistics.median(run[key] for run in runs) for key in runs[0]}
                            for runs in zip(*rounds, strict=True))
        into.values = {"gain": one["all"] / two["busiest"], "cost": two["all"] / one["all"]}
        into.values |= {f"gain_{cores}": one["all"] / max(parted["owner"], parted["all"] / cores) for cores in CORES}
        calculated = " / ".join(f"{into.values[f'gain_{cores}']:.1f}" for cores in CORES)
        into.measured = (f"{into.values['gain']:.2f} x by the busiest loop; {one['all']:.2f} -> {two['all']:.2f} s/GB; "
                         f"{one['mb_per_s']:.1f} -> {two['mb_per_s']:.1f} MB/s; the owner keeps {parted['owner']:.2f} of "
                         f"{parted['all']:.2f} s/GB: {calculated} x on {' / '.join(map(str, CORES))} cores, calculated")

    return Row("", f"two shards: {name}"), measure


def rows() -> list[tuple[Row, Callable[[Bench, Row], None]]]:
    return [_row(name) for name in LOADS]
