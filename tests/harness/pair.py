"""Two single brokers on loopback, the mirrors between them, and the topology file that describes them.

For faults, kill or pause its daemons. `Sites` has several brokers a side, network partitions and distance.
"""
import dataclasses

import yaml

from . import kcat
from .failures import check
from .services import ANY_PORT
from .waiting import wait_for

BROKER = """log.retention.check.interval.ms: 300
log.segment.delete.delay.ms: 100
delete.topic.enable: true
auto.create.topics.enable: false
group.initial.rebalance.delay.ms: 0
"""


@dataclasses.dataclass
class Link:
    name: str
    kind: str
    topics: str
    source: str = "source"
    target: str = "target"
    on_gap: str = "stop"
    target_topic: str = "all.{topic}"  # only aggregate links rename topics
    groups: str | None = None
    detection: str | None = None

    def half(self, role, socket):
        """Returns the entry in a mirror's configuration."""
        half = {"link": self.name, "role": role, "cluster": self.source, "socket": f"unix:{socket}", "kind": self.kind}
        half["topics"] = {"include": [self.topics], "exclude": ["__*"]}
        if self.groups:
            half["groups"] = {"include": [self.groups]}
        if role == "producer":
            half |= {"cluster": self.target, "on.gap": self.on_gap}
            if self.kind == "aggregate":
                half["target.topic"] = self.target_topic
        return half

    def describe(self):
        """Returns the entry in the topology file."""
        keys = {
            "name": self.name, "from": self.source, "to": self.target, "kind": self.kind, "topics": [self.topics],
            "on_gap": self.on_gap, "target_topic": self.kind == "aggregate" and self.target_topic,
            "groups": self.groups and [self.groups], "detection": self.detection,
        }  # fmt: skip
        return {key: value for key, value in keys.items() if value}


class Pair:
    """The first link names the clusters. Their brokers are `source` and `target`, and their mirrors `reader` and `writer`.

    With `domain`, both clusters are in that security domain and share one mirror, whose name is "mirror".
    `data` maps the names of clusters and mirrors to data directories. `running` maps names to brokers that already run.
    The brokers start at once, and the mirrors with `start`."""

    def __init__(self, bench, links, domain=None, data=None, running=None, sockets="link"):
        self.sockets = sockets
        self.bench, self.links, self.data = bench, links, data or {}
        names = links[0].source, links[0].target
        self.domains = {name: domain or name for name in names}
        self.brokers = {name: (running or {}).get(name) or bench.broker(name, BROKER, data=self.data.get(name)).start() for name in names}
        self.source, self.target = self.brokers.values()
        served = {"mirror": names} if domain else {"reader": names[:1], "writer": names[1:]}
        self.mirrors = [self._mirror(name, clusters) for name, clusters in served.items()]
        self.reader, self.writer = self.mirrors[0], self.mirrors[-1]
        self.topology = bench.path("topology.yaml")

    @property
    def all(self):
        return [self.source, self.target, *self.mirrors]

    def start(self):
        for mirror in self.mirrors:
            mirror.start()
        self.topology.write_text(yaml.safe_dump(self.describe()))
        return self

    def stop(self):
        for service in reversed(self.all):
            service.stop()

    def _mirror(self, name, clusters):
        sockets = [self.bench.path(f"{self.sockets}{number}.sock") for number in range(len(self.links))]
        halves = [link.half(role, socket) for link, socket in zip(self.links, sockets, strict=True) for role in ("consumer", "producer")]
        config = {
            "domain": self.domains[clusters[0]], "data.dir": str(self.data.get(name, self.bench.path(name))), "admin.address": ANY_PORT,
            "topic.interval.ms": 300, "group.interval.ms": 1000, "stalled.after.ms": 2000,
            "clusters": [{"name": cluster, "bootstrap": [self.address(cluster)]} for cluster in clusters],
            "halves": [half for half in halves if half["cluster"] in clusters],
        }  # fmt: skip
        return self.bench.mirror(name, yaml.safe_dump(config))

    def describe(self):
        """Returns the topology as data."""
        domains = sorted(set(self.domains.values()))
        topology = {
            "version": 1, "name": "pair", "domains": [{"name": name} for name in domains], "datacenters": [{"name": "a"}],
            "clusters": [self._cluster(name) for name in self.brokers], "links": [link.describe() for link in self.links],
        }  # fmt: skip
        if len(domains) == 1:
            return topology | {"mirrors": [{"domain": domains[0], "admin": self.writer.admin_at}]}
        directions = sorted({(link.source, link.target) for link in self.links})
        return topology | {"crossings": [{"from": source, "to": target, "topics": ["*"], "why": "test"} for source, target in directions]}

    def _cluster(self, name):
        listener = {"name": "plain", "tls": "none", "address": self.address(name)}
        return {"name": name, "domain": self.domains[name], "datacenter": "a", "brokers": [{"id": 1, "listeners": [listener]}]}

    def address(self, cluster):
        return self.brokers[cluster].address()

    def sealane(self, *arguments):
        return self.bench.must(*arguments, f"--topology={self.topology}")

    def accepts(self, cluster, topic, values, seconds=20):
        """Returns whether the cluster acknowledges these records in time."""
        return kcat.kcat_produce(self.address(cluster), topic, values, "-X", f"message.timeout.ms={seconds * 1000}")[0] == 0

    def values(self, cluster, topic):
        return kcat.values(self.address(cluster), topic)

    def create(self, *topics, partitions=1, configs=()):
        for topic in topics:
            self.bench.must(
                "topic", "create", topic, f"--bootstrap={self.source.address()}",
                f"--partitions={partitions}", *[f"--config={config}" for config in configs],
            )  # fmt: skip

    def partition(self, link, topic, number=0):
        """What the mirror's page says of a partition; KeyError while it is not there."""
        for found in self.writer.links()[link]["partitions"]:
            if found["topic"] == topic and found["partition"] == number:
                return found
        raise KeyError(f"{topic}-{number} is not on the page")

    def wait_copied(self, link, topic, end, number=0, seconds=20):
        return wait_for(
            f"{topic}-{number} copied to {end}",
            lambda: self.partition(link, topic, number)["position"] >= end,
            seconds,
        )

    def wait_broken(self, link, topic, number=0, seconds=20):
        def broken():
            found = self.partition(link, topic, number)
            return found["verdict"] == "BROKEN" and found

        return wait_for(f"{topic}-{number} BROKEN", broken, seconds)

    def verify(self, link):
        code, out = self.bench.sealane(
            "link", "verify", link, f"--topology={self.topology}", timeout=90
        )
        check(code == 0, f"sealane link verify {link}: exit {code}: {out.strip()}")
        return out.strip()

    def link(self, verb, link):
        words = [verb, link] if link else [verb]
        return self.sealane("link", *words)
