"""The loads under which brokers and mirrors are sampled. Each answers what the load's program said."""

import contextlib

from driver.cluster import MeasuredCluster
from driver.daemons import PARTITIONS
from driver.mirroring import Link
from driver.sampling import Sampled
from driver.steady import stream


def _flags(peer):
    return [*peer.flags(False), f"--partitions={PARTITIONS}"]


def _produce(peer, daemons, bench, record_bytes, replicas):
    bench.create(peer, "os", replicas=replicas)
    flags = [*_flags(peer), "--acks=-1", f"--record_bytes={record_bytes}", f"--total_mb={bench.options.mb}"]
    with Sampled(bench.directory, bench.options.mb * replicas, broker=daemons) as sampled:
        found = bench.run("rdkafka", flags, "produce")
    return sampled, found


def produce(bench, record_bytes):
    with bench.broker() as broker:
        return _produce(broker, [broker], bench, record_bytes, 1)


def replicate(bench, record_bytes):
    with MeasuredCluster(bench) as cluster:
        return _produce(cluster, cluster.all, bench, record_bytes, 3)


def consume(bench, record_bytes):
    with bench.broker() as broker:
        bench.create(broker, "os")
        sent = bench.fill(broker, bench.options.mb, record_bytes)
        with Sampled(bench.directory, 0, broker=[broker]) as sampled:
            found = bench.run("rdkafka", [*_flags(broker), f"--records={sent['records']:.0f}"], "consume")
        return sampled, found


def drain(bench, record_bytes):
    with Link(bench, "aggregate", False) as link:
        backlog = link.halt_before(bench.options.mb, record_bytes)
        with Sampled(bench.directory, bench.options.mb,
                     mirror=link.mirrors, source=[link.source], target=[link.target]) as sampled:
            found = link.drain(backlog)
        return sampled, found


def steady(bench, partitions, rate):
    """Samples of a steady stream; the speed is its rate."""
    kept = []

    @contextlib.contextmanager
    def around(link):
        with Sampled(bench.directory, 0, mirror=link.mirrors, source=[link.source], target=[link.target]) as sampled:
            yield
        kept.append(sampled)

    found = stream(bench, "aggregate", partitions, rate, 1000, around)
    return kept[0], found | {"mb_per_s": rate / 1000}


WORKLOADS = {
    "produce-100": ("produce 100 B, acks all, librdkafka", lambda bench: produce(bench, 100)),
    "produce-1k": ("produce 1 KiB, acks all, librdkafka", lambda bench: produce(bench, 1024)),
    "consume-1k": ("consume 1 KiB, librdkafka", lambda bench: consume(bench, 1024)),
    "replicas-1k": ("produce 1 KiB, three replicas, acks all, librdkafka", lambda bench: replicate(bench, 1024)),
    "mirror-steady": ("mirror, 20,000 single records of 1,000 B a second", lambda bench: steady(bench, PARTITIONS, 20_000)),
    "mirror-wide": ("mirror, 1,000 single records a second in 300 partitions", lambda bench: steady(bench, 300, 1000)),
    "mirror-1k": ("mirror drains a backlog, aggregate, 1 KiB", lambda bench: drain(bench, 1024)),
}
