"""Three sites in network namespaces, made from one topology file: two clusters of three brokers that take turns, and a
small one that aggregates them and may be their witness. Each has its mirror on a host of its own."""
import itertools
import json
import os
import signal
import urllib.request

from harness.kcat import kcat_read
from harness.network import address
from harness.waiting import wait_for
from hosts import estate

from moving.writer import PARTITIONS

TOPIC = "orders"
BROKERS = {"korea": (1, 2, 3), "tokyo": (4, 5, 6), "region": (7,)}  # hosts by number
MIRRORS = {"korea": 8, "tokyo": 9, "region": 10}
WAYS = (("korea", "tokyo"), ("tokyo", "korea"))


def cluster(name):
    brokers = [estate.broker(i, host) for i, host in enumerate(BROKERS[name], 1)]
    for one in brokers:
        one["listeners"].append({"name": "plain", "address": f"{one['host']}:9092", "tls": "none"})
    return {"name": name, "domain": name, "datacenter": name, "brokers": brokers}


def topology():
    ways = [{"from": source, "to": target, "topics": [f"{TOPIC}*"]} for source, target in WAYS]
    reports = {"to": "region", "topics": [TOPIC]}
    return {
        "domains": [{"name": name} for name in BROKERS],
        "datacenters": [{"name": name} for name in BROKERS],
        "clusters": [cluster(name) for name in BROKERS],
        "crossings": [*(way | {"why": "standby"} for way in ways), *(reports | {"from": name, "why": "reports"} for name in WAYS[0])],
        "links": [*(way | {"kind": "replica", "groups": ["*"], "detection": "1s"} for way in ways),
                  reports | {"from": list(WAYS[0]), "kind": "aggregate"}],
        "mirrors": [{"domain": name, "host": address(host), "address": f"{address(host)}:9790", "admin": f"{address(host)}:9645"}
                    for name, host in MIRRORS.items()],
    }  # fmt: skip


def hosts_of(site):
    return [*BROKERS[site], MIRRORS[site]]


class Sites(estate.Estate):
    def __init__(self, options):
        super().__init__(options, hosts=max(MIRRORS.values()))
        self.topology |= json.loads(json.dumps(topology()))  # without shared parts, which YAML would write as aliases
        self.at = {name: ",".join(f"{address(host)}:9092" for host in hosts) for name, hosts in BROKERS.items()}
        self.writing, self.standby = WAYS[0]

    def make(self):
        self.write()
        for domain in BROKERS:
            self.must("domain", "ca", domain)
            self.must("domain", "issue", domain)
        self.apply()
        self.must("topic", "create", TOPIC, "--cluster=korea", f"--partitions={PARTITIONS}", "--replication-factor=3")
        self.wait_following()

    def kill(self, site):
        for host in BROKERS[site]:
            os.kill(self.pid(host), signal.SIGKILL)

    def start(self, site):
        for host in BROKERS[site]:
            self.restart(host, flags="--no-block")
        self.must("cluster", "health", f"--cluster={site}", "--exit-when-healthy", "--timeout=60s")

    def cut(self, site, *others):
        """Clients and the operator still reach all of them."""
        for other in others:
            for one, two in itertools.product(hosts_of(site), hosts_of(other)):
                self.network.cut_both(one, two)

    def name(self):
        """Of the link that carries now."""
        return f"{self.writing}->{self.standby}"

    def link(self, verb, *flags):
        return self.must("link", verb, self.name(), "--yes", *flags)

    def status(self, link):
        return json.loads(self.must("link", "status", f"--link={link}", "--output=json"))["links"][0]

    def wait_fenced(self, link):
        wait_for("the fence", lambda: (self.status(link)["fence"] or {}).get("holds"), 60)

    def wait_following(self):
        there = ("topic", "describe", TOPIC, f"--cluster={self.standby}")
        wait_for(f"{TOPIC} in {self.standby}", lambda: self.sealane(*there)[0] == 0, 60)
        wait_for(f"{self.name()} is OK", lambda: self._follows(self.status(self.name())), 60)

    @staticmethod
    def _follows(status):
        return status["verdict"] == "OK" and len(status["partitions"]) >= PARTITIONS and status["lag"] < 2000

    def swap(self):
        self.writing, self.standby = self.standby, self.writing

    def copied(self, source, target):
        """What the link has carried, and up to where, as its mirror counts."""
        with urllib.request.urlopen(f"http://{address(MIRRORS[target])}:9645/links", timeout=5) as answer:
            links = json.loads(answer.read())["links"]
        partitions = next((one["partitions"] for one in links if one["link"] == f"{source}->{target}"), [])
        return {one["partition"]: (one["copied_records"], one["position"]) for one in partitions if one["topic"] == TOPIC}

    def values(self, site, topic):
        return kcat_read(self.at[site], topic, "-q", timeout=300)[1]
