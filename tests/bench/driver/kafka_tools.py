"""Kafka's own load programs, and what they said."""

import re

from driver.kafka import run_tool
from harness.failures import Failed


def producer_performance(bootstrap, topic, records, size, acks):
    """Kafka's own load: records and megabytes a second."""
    out = run_tool("org.apache.kafka.tools.ProducerPerformance", "--topic", topic, "--num-records", records,
                   "--record-size", size, "--throughput", -1, "--producer-props", f"bootstrap.servers={bootstrap}",
                   f"acks={acks}", "linger.ms=5", "batch.size=65536", "buffer.memory=67108864", patience=600)
    found = re.search(r"(\d+) records sent, ([\d.]+) records/sec", out.strip().splitlines()[-1])
    if not found:
        raise Failed(f"ProducerPerformance said: {out[-200:]}")
    per_s = float(found.group(2))
    return {"records": records, "bytes": records * size, "records_per_s": per_s, "mb_per_s": per_s * size / 1e6}


def consumer_performance(bootstrap, topic, records, size):
    out = run_tool("org.apache.kafka.tools.ConsumerPerformance", "--bootstrap-server", bootstrap, "--topic", topic,
                   "--num-records", records, "--timeout", 60000, patience=600)
    lines = [line for line in out.strip().splitlines() if re.match(r"\d{4}-", line)]
    if not lines:
        raise Failed(f"ConsumerPerformance said: {out[-300:]}")
    cells = [cell.strip() for cell in lines[-1].split(",")]
    taken = int(cells[4])
    seconds = float(cells[7]) / 1e3  # the fetch time, without joining the group
    return {"records": taken, "bytes": taken * size, "records_per_s": taken / seconds,
            "mb_per_s": taken * size / 1e6 / seconds}
