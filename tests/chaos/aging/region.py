"""Three sites that aggregate into a pair with a backup and into a second region, which both feed a global cluster."""
import functools
import json

import yaml
from harness import questions
from harness.processes import free_ports
from harness.services import Broker, Mirror
from harness.tier import SHORTEST_DELETE_DELAY_MS
from harness.waiting import wait_for

SITES = ("seoul", "busan", "daegu")
HUBS = PRIMARY, STANDBY = "korea", "tokyo"
SIBLING, GLOBAL = "osaka", "world"
CLUSTERS = (*SITES, *HUBS, SIBLING, GLOBAL)
PAIR, STORE, PATTERN = "region", "vault", "app.*"
LOCAL_DAYS = 3  # the local retention of a tiered topic
TIMEOUT = 240  # seconds; it outlasts the stalls of a busy machine
TOPIC_ALREADY_EXISTS = 36


def free_address():
    return f"127.0.0.1:{free_ports(1)[0]}"


class Region:
    """Each cluster has one broker and its own security domain. `day` is the length of a day in seconds."""

    def __init__(self, workspace, day, settings, is_tiered):
        """`settings` has those of each topic that the pair declares. `is_tiered` gives each hub a tier in a folder."""
        self.workspace, self.day, self.settings = workspace, day, settings
        self.tiers = {hub: workspace.path(f"tier-{hub}") for hub in HUBS if is_tiered}
        self.topology, self.store = workspace.path("topology.yaml"), workspace.path("store")
        for folder in ("data", "run", "store"):
            workspace.path(folder).mkdir()
        self.topology.write_text(json.dumps(self._describe(), indent=1))
        self.must("domain", "init")
        self.must("topology", "render", f"--to={workspace.path('hosts')}")
        self.data = {}  # the data directories, by the names of the processes
        self.brokers = {name: self._broker(name) for name in CLUSTERS}
        self.mirrors = [mirror for name in CLUSTERS for mirror in self._mirrors(name)]
        self.processes = [*self.brokers.values(), *self.mirrors]

    def ms(self, days):
        return int(days * self.day * 1000)

    def tier_settings(self, days):
        return {"remote.storage.enable": "true", "local.retention.ms": self.ms(days)}

    def settings_at(self, cluster, topic):
        is_tiered = cluster in self.tiers and self.settings[topic].get("cleanup.policy") != "compact"
        return self.settings[topic] | (self.tier_settings(LOCAL_DAYS) if is_tiered else {})

    def must(self, *words):
        return self.workspace.must(*words, f"--topology={self.topology}", timeout=TIMEOUT)

    def _describe(self):
        directions = [(source, target) for source in SITES + HUBS for target in HUBS if source != target]
        aggregates = [{"from": site, "to": PAIR, "kind": "aggregate", "topics": [PATTERN], "groups": [f"{site}-*"]} for site in SITES]
        upward = [*((site, SIBLING) for site in SITES), (SIBLING, GLOBAL)]
        directions += upward + [(hub, GLOBAL) for hub in HUBS]
        for source, target in [*upward, (PAIR, GLOBAL)]:
            aggregates.append({"from": source, "to": target, "kind": "aggregate", "topics": list(self.settings)})
        # A broker keeps tombstones for 60 s after a full copy has read them, so the copies must be further apart.
        keep = max(self.ms(30), 240_000)
        backup = {"from": PAIR, "to": STORE, "kind": "backup", "topics": ["*"], "keep": f"{keep}ms",
                  "interval": f"{max(self.ms(0.5), 1000)}ms", "full_every": f"{keep // 2}ms"}  # fmt: skip
        return {
            "version": 1, "name": "endurance",
            "paths": {folder: str(self.workspace.path(folder)) for folder in ("data", "run")},
            "domains": [{"name": name} for name in CLUSTERS],
            "datacenters": [{"name": name} for name in CLUSTERS],
            "clusters": [self._cluster(name) for name in CLUSTERS],
            "crossings": [{"from": source, "to": target, "topics": [PATTERN], "why": "test"} for source, target in directions],
            "pairs": [{"name": PAIR, "clusters": HUBS, "topics": [PATTERN], "clients": {"tls": "none", "ports": free_ports(2)}}],
            "stores": [{"name": STORE, "url": str(self.store)}, *({"name": path.name, "url": str(path)} for path in self.tiers.values())],
            "links": [*aggregates, backup],
            "mirrors": [{"domain": name, "admin": free_address()} for name in CLUSTERS],
        }  # fmt: skip

    def _cluster(self, name):
        day, week = self.ms(1), self.ms(7)
        options = {
            "auto.create.topics.enable": False, "group.initial.rebalance.delay.ms": 0,
            "log.retention.ms": week if name in SITES else -1,
            "log.retention.check.interval.ms": 1000, "log.cleaner.backoff.ms": 1000, "log.segment.delete.delay.ms": 100,
            "log.cleaner.delete.retention.ms": day, "log.cleaner.min.cleanable.ratio": 0.01,
            "producer.id.expiration.ms": week, "transactional.id.expiration.ms": week, "offsets.retention.ms": week,
            "sealane.set.aside.retention.ms": week, "sealane.scrub.interval.ms": self.ms(30),
            "metadata.log.max.record.bytes.between.snapshots": 16384,
            "offsets.topic.segment.bytes": 16384, "transaction.state.log.segment.bytes": 16384,
            "offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1,
        }  # fmt: skip
        listeners = [{"name": "tls", "address": free_address()}, {"name": "plain", "tls": "none", "address": free_address()}]
        broker = {"id": 1, "admin": free_address(), "listeners": listeners}
        cluster = {"name": name, "domain": name, "datacenter": name, "options": options, "brokers": [broker]}
        if name in (PRIMARY, SIBLING, GLOBAL):
            cluster["topics"] = [{"name": topic, "config": self.settings_at(name, topic)} for topic in self.settings]
        if name in self.tiers:
            cluster["tier"] = self.tiers[name].name
            options["remote.log.manager.task.interval.ms"] = self.ms(0.25)
            options["sealane.tier.delete.delay.ms"] = max(day, SHORTEST_DELETE_DELAY_MS)
            options["sealane.tier.topic.delete.delay.ms"] = max(week, SHORTEST_DELETE_DELAY_MS)
        return cluster

    def _add(self, kind, name, folder, config):
        service = kind(self.workspace.binaries / f"sealane-{kind.__name__.lower()}", name, self.workspace.directory, config)
        service.cwd = folder
        service.start_seconds = service.stop_seconds = TIMEOUT
        return self.workspace.add(service)

    def _broker(self, name):
        folder = self.workspace.path(f"hosts/{name}-1")
        self.data[name] = self.workspace.path(f"data/{name}-1")
        return self._add(Broker, name, folder, (folder / "broker.yaml").read_text())

    def _mirrors(self, domain):
        """A backup gets a process of its own, because the buffers of its full copies would hide a leak in the links."""
        folder = self.workspace.path(f"hosts/mirror-{domain}")
        rendered = yaml.safe_load((folder / f"mirror/{domain}.yaml").read_text())
        configs = {f"mirror-{domain}": rendered | {"topic.interval.ms": min(max(self.ms(1), 500), 2000)}}
        if backups := configs[f"mirror-{domain}"].pop("backups", None):
            shared = {key: rendered[key] for key in ("domain", "clusters")}
            configs[f"backup-{domain}"] = shared | {"admin.address": free_address(), "backups": backups}
        for name, config in configs.items():
            self.data[name] = self.workspace.path(f"data/{name}")
            yield self._add(Mirror, name, folder, yaml.safe_dump(config | {"data.dir": str(self.data[name])}))

    def start(self):
        for process in self.processes:
            process.start()

    def address(self, cluster):
        """Returns where the applications of a site, or of the pair, connect."""
        return self.brokers[cluster].address(f"pair-{PAIR}" if cluster == PRIMARY else "plain")

    def create_topic(self, cluster, topic, partitions, settings):
        def create():
            with self.brokers[cluster].wire(timeout=TIMEOUT) as wire:
                code = questions.create_topic(wire, topic, partitions, 1, [(key, str(value)) for key, value in settings.items()])
            if code not in (0, TOPIC_ALREADY_EXISTS):
                raise RuntimeError(f"error {code}")
            return True

        wait_for(f"{cluster} creates {topic}", create, TIMEOUT, pause=0.5)

    def topics(self, cluster):
        with self.brokers[cluster].wire(timeout=TIMEOUT) as wire:
            return {partition.topic for partition in questions.metadata(wire)[2]}

    def _try(self, *words):
        return self.workspace.sealane(*words, f"--topology={self.topology}", timeout=TIMEOUT)[0] == 0

    def delete_topic(self, cluster, topic):
        def delete():
            return self._try("topic", "delete", topic, "--yes", f"--cluster={cluster}") or topic not in self.topics(cluster)

        wait_for(f"{cluster} deletes {topic}", delete, TIMEOUT, pause=1)

    def tier_topic(self, topic, days):
        words = [f"{name}={value}" for name, value in self.tier_settings(days).items()]
        wait_for(f"the pair tiers {topic}", lambda: self._try("topic", "set", topic, *words, f"--cluster={PRIMARY}"), TIMEOUT, pause=1)

    def shorten_link_segments(self):
        """The link metadata topics, which hold the commit journals, would roll only every 4 hours."""
        def link_topics(cluster, count):
            found = [topic for topic in self.topics(cluster) if topic.startswith("__sealane_link.")]
            return len(found) >= count and found

        for cluster, count in {PRIMARY: len(SITES), SIBLING: len(SITES), GLOBAL: 2}.items():
            for topic in wait_for(f"the links into {cluster} run", functools.partial(link_topics, cluster, count), TIMEOUT, pause=0.5):
                self.must("topic", "set", topic, f"segment.ms={max(self.ms(7), 60_000)}", f"--cluster={cluster}")

    def links(self, mirror):
        """Returns the status of each link that this mirror writes."""
        return [link for link in json.loads(mirror.admin("/links", TIMEOUT))["links"] if link["role"] == "producer"]
