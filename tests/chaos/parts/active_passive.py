"""A primary and its standby with a reverse link, run by the demo."""
import re

from harness.failures import check, line_with
from harness.kcat import kcat_produce, kcat_read
from harness.waiting import wait_for

TOPOLOGY = """version: 1
name: turns
domains: [{name: korea}, {name: tokyo}]
datacenters: [{name: a}, {name: b}]
clusters:
  - {name: korea, domain: korea, datacenter: a, brokers: [{id: 1, listeners: [{name: tls}, {name: plain, tls: none}]}]}
  - {name: tokyo, domain: tokyo, datacenter: b, brokers: [{id: 1, listeners: [{name: tls}, {name: plain, tls: none}]}]}
crossings:
  - {from: korea, to: tokyo, topics: ["*"], why: standby}
  - {from: tokyo, to: korea, topics: ["*"], why: the way back}
links:
  - {from: korea, to: tokyo, kind: replica, topics: ["*"], groups: ["*"], detection: 1s}
  - {from: tokyo, to: korea, kind: replica, topics: ["*"], groups: ["*"], detection: 1s}
"""
THERE, BACK = "korea->tokyo", "tokyo->korea"


class Turns:
    """The two clusters, with a topic `orders` that is replicated."""

    def __init__(self, bench):
        self.bench = bench
        self.topology = bench.write("turns.yaml", TOPOLOGY)
        self.up()
        bench.must("topic", "create", "orders", "--cluster=korea", "--partitions=1")
        self.write("korea", "first", 10)
        self.wait_equal()

    def up(self):
        self.bench.must("demo", "up", f"--topology={self.topology}")
        env = self.bench.must("demo", "env")
        self.at = {name.lower(): at for name, at in re.findall(r"(\w+)_PLAIN=(\S+)", env)}

    def write(self, cluster, tag, count):
        lines = [f"{tag}{i}" for i in range(count)]
        code, out = kcat_produce(
            self.at[cluster], "orders", lines, "-X", "message.timeout.ms=2000"
        )
        return code == 0 and "failed" not in out

    def read(self, cluster, topic="orders"):
        return kcat_read(self.at[cluster], topic, "-q")[1]

    def wait(self, link, said, seconds=30):
        def status():
            return line_with(self.bench.must("link", "status"), f"^{re.escape(link)} ")

        wait_for(f"{link}: {said}", lambda: said in status(), seconds)

    def wait_equal(self):
        wait_for("equal copies", lambda: self.read("korea") == self.read("tokyo"), 30)

    def only_writer(self, cluster, other, tag):
        check(self.write(cluster, tag, 1), f"{cluster} refuses writers")
        check(not self.write(other, f"late-{tag}", 1), "two clusters write")
