"""Kafka's own load programs, and what they said."""

import re
import subprocess
import threading

from driver import kafka
from driver.processes import Tree
from harness.failures import Failed

END_MARKER = "The tool has returned."
TIMEOUT_SECONDS = 600


class ClientJvm:
    """One JVM for all rounds of a workload and for both systems. It runs while the context is open."""

    def __enter__(self):
        self.process = subprocess.Popen(kafka.java(f"{kafka.HERE}/kafka/ToolRunner.java", END_MARKER), text=True,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.communicate()

    def run(self, main, *arguments):
        """Returns the output of a tool, and the CPU seconds that it took."""
        tree, output = Tree([self.process.pid]), ""
        before = tree.cpu_seconds()
        timeout = threading.Timer(TIMEOUT_SECONDS, self.process.kill)
        timeout.start()
        try:
            print(main, *arguments, sep="\t", file=self.process.stdin, flush=True)
            for line in self.process.stdout:
                if line.strip() == END_MARKER:
                    return output, tree.cpu_seconds() - before
                output += line
        finally:
            timeout.cancel()
        raise Failed(f"{main} failed or took more than {TIMEOUT_SECONDS} s: {output[-300:]}")


def producer_performance(jvm, bootstrap, topic, records, size, acks):
    """Kafka's own load: records and megabytes a second."""
    out, cpu_s = jvm.run("org.apache.kafka.tools.ProducerPerformance", "--topic", topic, "--num-records", records,
                         "--record-size", size, "--throughput", -1, "--producer-props", f"bootstrap.servers={bootstrap}",
                         f"acks={acks}", "linger.ms=5", "batch.size=65536", "buffer.memory=67108864")
    found = re.search(r"(\d+) records sent, ([\d.]+) records/sec", out.strip().splitlines()[-1])
    if not found:
        raise Failed(f"ProducerPerformance said: {out[-200:]}")
    per_s = float(found.group(2))
    return {"records": records, "bytes": records * size, "records_per_s": per_s, "mb_per_s": per_s * size / 1e6,
            "java_client_cpu_s": cpu_s}


def consumer_performance(jvm, bootstrap, topic, records, size):
    out, cpu_s = jvm.run("org.apache.kafka.tools.ConsumerPerformance", "--bootstrap-server", bootstrap, "--topic", topic,
                         "--num-records", records, "--timeout", 60000)
    lines = [line for line in out.strip().splitlines() if re.match(r"\d{4}-", line)]
    if not lines:
        raise Failed(f"ConsumerPerformance said: {out[-300:]}")
    cells = [cell.strip() for cell in lines[-1].split(",")]
    taken = int(cells[4])
    seconds = float(cells[7]) / 1e3  # the fetch time, without joining the group
    return {"records": taken, "bytes": taken * size, "records_per_s": taken / seconds,
            "mb_per_s": taken * size / 1e6 / seconds, "java_client_cpu_s": cpu_s}
