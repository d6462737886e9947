"""Which figures are measured, in which order, with their targets. Targets that compare with Apache
Kafka use what it did on this kind of machine (version 3.9, one broker, 1 GB heap)."""

from driver import compressed, figures, groups, inner, mirroring, replication_plan, security, steady, transactions
from driver.table import Row

MS = 1e3
KIB = 1024


def _rate(values, record_bytes):
    speed = f"{values['mb_per_s']:.0f} MB/s"
    if record_bytes < 1024:
        return f"{values['records_per_s'] / 1e6:.2f} M/s, {speed}"
    return speed


def _cpu(values):
    return (f"broker {values['broker_cpu_s_per_gb']:.2f} s/GB, "
            f"client {values['client_cpu_s_per_gb']:.2f}")


def _where(flush, tls):
    return f"{flush}{', TLS' if tls else ''}"


def produce_row(how, record_bytes, acks, flush, tls):
    acks_name = "all" if acks == -1 else str(acks)
    name = (f"produce {record_bytes} B, acks {acks_name}, {_where(flush, tls)}, "
            f"{figures.PRODUCERS[how][2]}")
    figure = "P7" if flush == "synced" and acks == -1 else "P8" if tls else "P1"
    row = Row(figure, name)

    def measure(bench, into):
        values = figures.produce(bench, how, record_bytes, acks, flush, tls)
        into.values = values
        into.measured = f"{_rate(values, record_bytes)}; {_cpu(values)}"
        limits = bench.limits
        if flush == "synced" and acks == -1:
            into.limit = f"{limits['synced_mb_per_s']:.0f} MB/s synced; ~1040 MB/s"
            into.must = "10 x Kafka with fsync"
        elif tls:
            into.limit = f"{limits['tls_mb_per_s']:.0f} MB/s TLS stream"
            _judge_tls(bench, into, ("produce", how, record_bytes, acks, flush), values)
        elif record_bytes == 100:
            into.limit = "~12-27 M/s" if how != "rdkafka" else "~2.3-2.6 M/s (the client's own)"
            if how == "rdkafka":
                into.must = "client-bound: >= 1.7 M/s"
                into.judge(values["records_per_s"], 1.7e6, True)
            else:
                into.must = "5.1 M/s (3 x Kafka)"
                into.judge(values["records_per_s"], 5.1e6, True)
        else:
            into.limit = f"{limits['write_mb_per_s']:.0f} MB/s file; ~1210-1930 MB/s"
        if not tls:
            bench.plain = getattr(bench, "plain", {})
            bench.plain[("produce", how, record_bytes, acks, flush)] = values

    return row, measure


def _judge_tls(bench, row, key, values):
    plain = getattr(bench, "plain", {}).get(key)
    row.must = "0.45 of plain"
    if plain:
        share = values["mb_per_s"] / plain["mb_per_s"]
        row.measured += f"; {share:.2f} of plain"
        row.judge(share, 0.45, True)


def cpu_row():
    """P4 from what the produce rows measured."""
    row = Row("P4", "broker CPU per GB produced, 64 KiB batches, acks 1, os")

    def measure(bench, into):
        plain = getattr(bench, "plain", {})
        found = {size: plain.get(("produce", "batches", size, 1, "os")) for size in (100, 1024)}
        found = {size: values["broker_cpu_s_per_gb"] for size, values in found.items() if values}
        if not found:
            raise figures.Failed("the produce rows were not run")
        into.values = {str(size): value for size, value in found.items()}
        into.measured = ", ".join(f"{value:.2f} s ({size} B)" for size, value in found.items())
        into.limit = "~0.25 s"
        into.must = "0.6 s"
        into.judge(max(found.values()), 0.6, False)

    return row, measure


def latency_row(flush, tls):
    row = Row("P5", f"produce latency, 1,000/s, acks all, {_where(flush, tls)}: p50 / p99 / p99.9")

    def measure(bench, into):
        values = figures.produce_latency(bench, flush, tls)
        into.values = values
        into.measured = (f"{values['p50_ms']:.2f} / {values['p99_ms']:.2f} / "
                         f"{values['p999_ms']:.2f} ms; broker {values['broker_cpu_s']:.2f} CPU s")
        trip = bench.limits["round_trip_ms"]
        into.limit = f"round trip {trip['p50']:.2f} / {trip['p99']:.2f} ms; ~0.12 / 0.18 / 0.55"
        into.must = "0.3 / 1 / 4 ms"
        over = max(values["p50_ms"] / 0.3, values["p99_ms"], values["p999_ms"] / 4)
        into.judge(over, 1, False)

    return row, measure


def fetch_row(how, record_bytes, tls):
    name = f"fetch {record_bytes} B, {'TLS' if tls else 'plain'}, {figures.CONSUMERS[how][2]}"
    row = Row("P8" if tls else "P6", name)

    def measure(bench, into):
        values = figures.fetch(bench, how, record_bytes, tls)
        into.values = values
        into.measured = f"{_rate(values, record_bytes)}; {_cpu(values)}"
        if tls:
            into.limit = f"{bench.limits['tls_mb_per_s']:.0f} MB/s TLS stream"
            _judge_tls(bench, into, ("fetch", how, record_bytes), values)
            return
        bench.plain = getattr(bench, "plain", {})
        bench.plain[("fetch", how, record_bytes)] = values
        into.limit = f"{bench.limits['loopback_mb_per_s']:.0f} MB/s loopback; ~4300 MB/s, 0.05 s/GB"
        if record_bytes == 1024:
            into.must = "1200 MB/s; 0.1 s/GB"
            over = max(1200 / values["mb_per_s"], values["broker_cpu_s_per_gb"] / 0.1)
            into.judge(over, 1, False)

    return row, measure


# Of the mirror's own CPU: megabytes a CPU second. Kafka's MirrorMaker 2 is reported at 150-350 with
# 1 KiB records and 15-35 with 100 B; the targets are 8 and 30 times the middle.
MIRROR_TARGETS = {1024: ("P9", 2000), 100: ("P10", 750)}


def mirror_row(kind, record_bytes, lz4, tls):
    figure, target = MIRROR_TARGETS[record_bytes]
    figure = "P12" if tls else "P11" if lz4 else figure
    name = f"mirror, {kind}, {record_bytes} B{', lz4' if lz4 else ''}{', TLS both sides' if tls else ''}"
    row = Row(figure, name)

    def measure(bench, into):
        values = mirroring.throughput(bench, kind, record_bytes, lz4, tls)
        into.values = values
        into.measured = (f"{_rate(values, record_bytes)}; {values['mb_per_mirror_cpu_s']:.0f} MB/CPU s, "
                         f"mirror {values['mirror_cpu_s_per_gb']:.2f} s/GB, "
                         f"brokers {values['brokers_cpu_s_per_gb']:.2f}")
        if tls:
            into.limit = f"{bench.limits['tls_mb_per_s']:.0f} MB/s TLS stream; ~610-1020 MB/s"
            into.must = "150 MB/s"
            into.judge(values["mb_per_s"], 150, True)
            return
        into.limit = "~2380-3850 MB/CPU s"
        into.must = f"{target} MB/CPU s" if not lz4 else "15 x MirrorMaker 2"
        if not lz4:
            into.judge(values["mb_per_mirror_cpu_s"], target, True)

    return row, measure


def end_to_end_row(kind, tls):
    row = Row("P13", f"through the mirror, {kind}, 200/s{', TLS' if tls else ''}: p50 / p99")

    def measure(bench, into):
        values = mirroring.end_to_end(bench, kind, tls)
        into.values = values
        into.measured = f"{values['p50_ms']:.2f} / {values['p99_ms']:.2f} ms"
        into.limit = "~0.17 / 0.27 ms"
        into.must = "5 / 20 ms"
        into.judge(max(values["p50_ms"] / 5, values["p99_ms"] / 20), 1, False)

    return row, measure


def stream_row(partitions, rate, record_bytes):
    row = Row("", f"mirror, aggregate, {rate:,}/s x {record_bytes:,} B one by one, {partitions} partitions")

    def measure(bench, into):
        values = into.values = steady.stream(bench, "aggregate", partitions, rate, record_bytes)
        into.measured = (f"mirror {values['mirror_cpu_s_per_gb']:.1f} s/GB ({values['mirror_cpu_share']:.1%}), "
                         f"target {values['target_cpu_s_per_gb']:.1f} ({values['target_cpu_share']:.1%}), "
                         f"source {values['source_cpu_s_per_gb']:.1f}; "
                         f"p50 / p99 {values['p50_ms']:.2f} / {values['p99_ms']:.2f} ms")
        if rate * record_bytes < 10e6:
            return  # a GB takes so long that what is done for each moment counts, not what is done for bytes
        into.must = "5 s/GB each, p99 3 ms"
        into.judge(max(values["mirror_cpu_s_per_gb"] / 5, values["target_cpu_s_per_gb"] / 5, values["p99_ms"] / 3),
                   1, False)

    return row, measure


def crowd_row(topics, partitions):
    row = Row("", f"mirror, replica, {topics:,} topics of {partitions} partitions")

    def measure(bench, into):
        values = into.values = steady.crowd(bench, topics, partitions, 1000)
        into.measured = (f"all there after {values['seconds']:.0f} s; memory mirror {values['mirror_bytes'] / 1e6:.0f} MB, "
                         f"target +{values['target_bytes'] / 1e6:.0f} MB; CPU idle mirror {values['mirror_idle_share']:.1%}, "
                         f"target {values['target_idle_share']:.1%}, source {values['source_idle_share']:.1%}; "
                         f"with 1,000 records/s {values['mirror_busy_share']:.0%}, {values['target_busy_share']:.0%}, "
                         f"{values['source_busy_share']:.0%}, p99 {values['p99_ms']:.1f} ms")

    return row, measure


def memory_rows(partitions):
    idle = Row("P15", "memory of an idle broker")
    each = Row("P15", f"memory of an idle partition (of {partitions})")
    cpu = Row("P18", f"idle CPU, one broker, {partitions} partitions")

    def measure_idle(bench, into):
        values = bench.idle = figures.idle_memory(bench, partitions)
        into.values = values
        into.measured = f"{values['idle_bytes'] / 1e6:.1f} MB"
        into.limit, into.must = "~6 MB", "64 MB"
        into.judge(values["idle_bytes"], 64e6, False)

    def known(bench):
        if not hasattr(bench, "idle"):
            bench.idle = figures.idle_memory(bench, partitions)
        return bench.idle

    def measure_each(bench, into):
        values = into.values = known(bench)
        into.measured = f"{values['per_partition_bytes'] / KIB:.1f} KiB"
        into.must = "20 KiB"
        into.judge(values["per_partition_bytes"], 20 * KIB, False)

    def measure_cpu(bench, into):
        values = into.values = known(bench)
        into.measured = f"{values['idle_cpu_share']:.1%} of a processor"
        into.must = "2 % (3 replicas)"
        into.judge(values["idle_cpu_share"], 0.02, False)

    return [(idle, measure_idle), (each, measure_each), (cpu, measure_cpu)]


def start_rows(chosen):
    start = Row("P16", "start to first answer")
    recover = Row("P16", f"first answer after kill -9, {chosen.recovery_gb:g} GB in 6 partitions")
    many = Row("P16", "first answer after kill -9, 10,000 partitions")

    def measure_start(bench, into):
        values = into.values = figures.first_answer(bench)
        into.measured = f"{values['seconds'] * MS:.0f} ms"
        into.limit, into.must = "~3 ms", "100 ms"
        into.judge(values["seconds"], 0.1, False)

    def measure_recovery(bench, into):
        values = into.values = figures.recovery(bench, chosen.recovery_gb)
        into.measured = f"{values['seconds']:.2f} s"
        into.limit = "~0.1 s/GB to read from the page cache"

    def measure_many(bench, into):
        values = into.values = figures.restart_many_partitions(bench, 10_000)
        into.measured = f"{values['seconds']:.2f} s"
        into.limit, into.must = "~0.13 s", "2 s"
        into.judge(values["seconds"], 2, False)

    rows = [(start, measure_start), (recover, measure_recovery)]
    return rows + ([(many, measure_many)] if chosen.full else [])


def produce_rows(full):
    if full:
        return [produce_row(how, size, acks, flush, tls)
                for how in figures.PRODUCERS for size in (100, 1024) for acks in (1, -1)
                for flush in ("os", "synced") for tls in (False, True)]
    short = []
    for how in figures.PRODUCERS:
        for size in (100, 1024):
            short += [(how, size, 1, "os", False), (how, size, -1, "synced", False)]
        short.append((how, 1024, 1, "os", True))
    return [produce_row(*one) for one in short]


def rows(chosen):
    full = chosen.full
    made = produce_rows(full) + [cpu_row()] + compressed.rows()
    made += [latency_row("os", False), latency_row("synced", False)]
    made += [latency_row("os", True), latency_row("synced", True)] if full else []
    for how in figures.CONSUMERS:
        made += [fetch_row(how, size, tls) for size in ((100, 1024) if full else (1024,))
                 for tls in (False, True)]
    for kind in ("aggregate", "replica"):
        made += [mirror_row(kind, 1024, False, False), mirror_row(kind, 100, False, False),
                 mirror_row(kind, 1024, True, False), mirror_row(kind, 1024, False, True)]
    made += [end_to_end_row("aggregate", True), end_to_end_row("replica", False)]
    made += [stream_row(6, 20_000, 1000), stream_row(1, 1000, 100), stream_row(300, 1000, 1024)]
    made += [crowd_row(100, 100)] if full else []
    made += memory_rows(1000)
    made += start_rows(chosen) + groups.rows(chosen) + transactions.rows(chosen) + security.rows(chosen)
    return made + inner.rows(chosen) + replication_plan.rows(chosen)
