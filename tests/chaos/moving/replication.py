"""The replica links between two sites, and a third cluster that aggregates the one that is the primary."""
import json
import urllib.request

from harness.kcat import kcat_read
from harness.network import address
from harness.sites import SITES, WITNESS
from harness.waiting import wait_for

from moving.writer import PARTITIONS

TOPIC = "orders"


class Replication:
    """Knows which site is the primary (`writing`), and observes the link that leads away from it."""

    def __init__(self, sites):
        self.sites = sites
        self.at = {name: ",".join(f"{address(node)}:9092" for node in nodes) for name, nodes in sites.brokers.items()}
        self.writing, self.standby = SITES

    def make(self):
        topology, reports = self.sites.topology, {"to": WITNESS, "topics": [TOPIC]}
        for cluster in topology["clusters"]:
            for broker in cluster["brokers"]:
                broker["listeners"].append({"name": "plain", "address": f"{broker['host']}:9092", "tls": "none"})
        topology["crossings"] += [reports | {"from": site, "why": "reports"} for site in SITES]
        topology["links"].append(reports | {"from": SITES, "kind": "aggregate"})
        self.sites.issue_certificates()
        self.sites.apply()
        self.sites.must("topic", "create", TOPIC, "--cluster=korea", f"--partitions={PARTITIONS}", "--replication-factor=3")
        self.wait_following()

    def name(self):
        """Of the link that carries now."""
        return f"{self.writing}->{self.standby}"

    def link(self, verb, *flags):
        return self.sites.must("link", verb, self.name(), "--yes", *flags)

    def status(self, link):
        return json.loads(self.sites.must("link", "status", f"--link={link}", "--output=json"))["links"][0]

    def wait_fenced(self, link):
        wait_for("the fence", lambda: (self.status(link)["fence"] or {}).get("holds"), 60)

    def wait_following(self):
        there = ("topic", "describe", TOPIC, f"--cluster={self.standby}")
        wait_for(f"{TOPIC} in {self.standby}", lambda: self.sites.sealane(*there)[0] == 0, 60)
        wait_for(f"{self.name()} is OK", lambda: self._follows(self.status(self.name())), 60)

    @staticmethod
    def _follows(status):
        return status["verdict"] == "OK" and len(status["partitions"]) >= PARTITIONS and status["lag"] < 2000

    def swap(self):
        self.writing, self.standby = self.standby, self.writing

    def copied(self, source, target):
        """What the link has carried, and up to where, as its mirror counts."""
        with urllib.request.urlopen(f"http://{address(self.sites.mirrors[target][0])}:9645/links", timeout=5) as answer:
            links = json.loads(answer.read())["links"]
        partitions = next((one["partitions"] for one in links if one["link"] == f"{source}->{target}"), [])
        return {one["partition"]: (one["copied_records"], one["position"]) for one in partitions if one["topic"] == TOPIC}

    def values(self, site, topic):
        return kcat_read(self.at[site], topic, "-q", timeout=300)[1]
