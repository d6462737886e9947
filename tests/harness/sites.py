"""Two sites with a replica link in each direction, deployed by `topology apply`. They can become the pair `orders`.

Each host has a network namespace of its own, so sites can be killed, paused, isolated and far apart. It needs the sandbox.
"""
import contextlib
import datetime
import itertools
import json
import os
import re
import secrets
import signal
import subprocess
import time

import yaml

from . import sandbox
from .failures import check
from .network import CLIENTS, Network, address, namespace
from .waiting import wait_for

SITES = ("korea", "tokyo")
WITNESS = "region"
PAIR, PATTERN, USER = "orders", "orders*", "checkout"
PORT, PAIR_PORTS = 9093, (9095, 9096)
MECHANISM = "SCRAM-SHA-512"
STATUS_PAUSE = 1  # `pair status` opens a TLS connection to every broker
OPENED = re.compile(r"^(\S+) .*this cluster is the pair's primary", re.MULTILINE)


def other(site):
    return SITES[1 - SITES.index(site)]


class Sites:
    def __init__(self, reader, brokers, mirrors=1, witness=False, distance=None, others=()):
        """With a Distance, tokyo is that far from everything else. The `others` are sites of one broker, like the witness."""
        self.reader, self.password = reader, secrets.token_hex(16)
        numbers = itertools.count(1)
        sizes = dict.fromkeys(SITES, (brokers, mirrors)) | dict.fromkeys([WITNESS, *others] if witness else others, (1, 1))
        self.brokers = {site: list(itertools.islice(numbers, size)) for site, (size, _) in sizes.items()}
        self.mirrors = {site: list(itertools.islice(numbers, size)) for site, (_, size) in sizes.items()}
        self.distance = distance
        self.network = Network(self.nodes(*sizes), distance, self.nodes("tokyo"))
        for node in self.network.nodes:
            reader.hosts.add(address(node))
            (reader.hosts.root / address(node) / "inside").write_text(f"ip netns exec {namespace(node)}")
        ways = [{"from": site, "to": other(site), "topics": [PATTERN]} for site in SITES]
        self.topology = {
            "version": 1,
            "name": "shop",
            "paths": {"data": reader.hosts.local("/var/lib/sealane"), "run": reader.hosts.local("/run/sealane")},
            "datacenters": [{"name": site} for site in sizes],
            "domains": [{"name": site} for site in sizes],
            "clusters": [self._cluster(site) for site in sizes],
            "crossings": [way | {"why": "standby"} for way in ways],
            "links": [way | {"kind": "replica", "groups": ["*"], "detection": "1s"} for way in ways],
            "mirrors": [self._mirror(site, node) for site in sizes for node in self.mirrors[site]],
        }
        sandbox.resolve_names([])
        reader.do("export SEALANE_TOPOLOGY=topology.yaml")
        self._create_domains(*sizes)

    def _cluster(self, site):
        brokers = [{"id": number, "host": address(node), "listeners": [{"name": "tls", "address": f"{address(node)}:{PORT}"}]}
                   for number, node in enumerate(self.brokers[site], 1)]  # fmt: skip
        return {"name": site, "domain": site, "datacenter": site, "brokers": brokers}

    @staticmethod
    def _mirror(site, node):
        return {"domain": site, "host": address(node), "address": f"{address(node)}:9790", "admin": f"{address(node)}:9645"}

    def save(self):
        self.reader.write("topology.yaml", yaml.safe_dump(json.loads(json.dumps(self.topology))))  # without aliases

    def _create_domains(self, *names):
        self.save()
        for name in names:
            self.reader.do(f"sealane domain ca {name} && sealane domain issue {name}")

    def issue_certificates(self):
        self.save()
        for domain in self.topology["domains"]:
            self.reader.do(f"sealane domain issue {domain['name']}")

    def nodes(self, *sites):
        return [node for site in sites for node in self.brokers[site] + self.mirrors[site]]

    def sealane(self, *words):
        """Runs `sealane` without a terminal. Returns the exit code and the output."""
        done = subprocess.run(
            ["sealane", *words], cwd=self.reader.work, env=self.reader.environment | {"SEALANE_TOPOLOGY": "topology.yaml"},
            text=True, capture_output=True, timeout=300, check=False,
        )  # fmt: skip
        return done.returncode, done.stdout + done.stderr

    def must(self, *words):
        code, output = self.sealane(*words)
        check(code == 0, f"sealane {' '.join(words)}: exit code {code}: {output[-1500:]}")
        return output

    def apply(self):
        self.save()
        self.reader.do("sealane topology apply --yes --timeout=200s")

    def create_topic(self, name):
        self.reader.do(f"sealane topic create {name} --partitions=3 --cluster=korea")

    def become_a_pair(self, clients, **keys):
        """Replaces the two links by a pair with these additional keys."""
        del self.topology["links"]
        pair = {"name": PAIR, "clusters": SITES, "topics": [PATTERN], "detection": "1s", "clients": {"ports": PAIR_PORTS} | clients}
        self.topology["pairs"] = [pair | keys]
        self.issue_certificates()
        if "names" in clients:
            records = json.loads(self.reader.do(f"sealane pair client-config {PAIR} --output=json"))["dns"]
            sandbox.resolve_names([(host, record["name"]) for record in records for host in record["hosts"]])
        self.apply()
        self.wait_ready()

    def become_a_pair_with_scram(self, second_addresses=True, sasl=None, **keys):
        """The applications get a security domain of their own, and log in as one user. `sasl` has more keys for that."""
        self.topology["domains"].append({"name": "shop"})
        self._create_domains("shop")
        for crossing in self.topology["crossings"]:
            crossing |= {"acls": True, "users": True}
        names = {"names": "orders.shop.example"} if second_addresses else {}
        self.become_a_pair({"domain": "shop", "sasl": {"mechanisms": [MECHANISM]} | (sasl or {})} | names, acls=True, **keys)
        self.reader.do(f"(umask 077; echo {self.password} > password) && sealane user set {USER} --pair={PAIR} --password-file=password")
        everything = "'--topic=*' '--group=*' '--transactional-id=*'"
        self.reader.do(f"sealane acl add --pair={PAIR} --allow-principal=User:{USER} --operation=all {everything}")

    def status(self):
        return json.loads(self.reader.terminal.type(f"sealane pair status {PAIR} --output=json")[1])["pairs"][0]

    def wait_ready(self):
        wait_for("the pair is ready", lambda: self.status()["ready"], 120, self.status, STATUS_PAUSE)

    def wait_armed(self):
        """Waits until the pair would fail over by itself."""
        wait_for("automatic failover is armed", lambda: self.status()["if_primary_is_lost"]["recovery"] == "automatic",
                 600, self.status, STATUS_PAUSE)  # fmt: skip

    def client_settings(self, short_timeouts):
        """Returns the environment of an application: what `pair client-config` prints, with or without its timeouts."""
        printed = {}
        for library in ("java", "librdkafka"):
            lines = self.reader.do(f"sealane pair client-config {PAIR} {library}").splitlines()
            settings = dict(line.split("=", 1) for line in lines if re.match(r"[\w.]+=", line))
            tuned = "timeout|recovery|backoff" if library == "java" else "timeout"
            printed[library] = {key: value for key, value in settings.items() if short_timeouts or not re.search(tuned, key)}
        login = f'org.apache.kafka.common.security.scram.ScramLoginModule required username="{USER}" password="{self.password}";'
        printed["java"] |= {"sasl.jaas.config": login}
        printed["librdkafka"] |= {"sasl.username": USER, "sasl.password": self.password}
        self.reader.do(f"cp {printed['librdkafka']['ssl.ca.location']} ca.pem")
        return {
            "BOOTSTRAP": printed["java"]["bootstrap.servers"],
            **{f"{name.upper()}_SETTINGS": "\n".join(map("=".join, settings.items())) for name, settings in printed.items()},
            "TLS_DIR": str(self.reader.work), "SASL_MECHANISM": MECHANISM, "SASL_USER": USER, "SASL_PASSWORD": self.password,
        } | ({"SHORT_TIMEOUTS": "1"} if short_timeouts else {})  # fmt: skip

    def values(self, topic, form=r"%s\n"):
        """Returns the committed records of a topic, as kcat reads them through the pair."""
        self.reader.write("kcat.conf", self.client_settings(short_timeouts=True)["LIBRDKAFKA_SETTINGS"] + "\n")
        # With a longer wait kcat never sees the end of a busy topic.
        self.reader.do(f"kcat -F kcat.conf -C -t {topic} -f '{form}' -e -q -X fetch.wait.max.ms=0 > values.txt")
        return (self.reader.work / "values.txt").read_text().splitlines()

    def salvaged(self, old_primary, topic):
        """Returns the values of a topic that failovers left at this site."""
        return self.salvage_of(f"{old_primary}->{other(old_primary)}", topic)

    def salvage_of(self, link_or_pair, topic):
        self.reader.do(f"sealane salvage read '{link_or_pair}' --topic={topic} > salvage.json")
        return {json.loads(line)["value"] for line in (self.reader.work / "salvage.json").read_text().splitlines()}

    def send(self, nodes, number):
        hosts = set(map(address, nodes))
        for name, process in self.reader.hosts.processes().items():
            if name.split("/")[0] in hosts:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(process, number)

    def kill(self, site):
        self.send(self.nodes(site), signal.SIGKILL)

    def isolate(self, site):
        inside = self.nodes(site)
        self.network.cut_between(inside, [node for node in (CLIENTS, *self.network.nodes) if node not in inside])

    def cut(self, site, *others):
        """Drops the packets between this site and the others. Clients and the operator still reach all of them."""
        self.network.cut_between(self.nodes(site), self.nodes(*others))

    @contextlib.contextmanager
    def powered_off(self, site):
        """Kills the site, and makes ssh to its hosts fail meanwhile. Its services stay down afterwards."""
        self.kill(site)
        folders = {self.reader.hosts.root / host: self.reader.work / host for host in map(address, self.nodes(site))}
        for usual, hidden in folders.items():
            usual.rename(hidden)
        yield
        for usual, hidden in folders.items():
            hidden.rename(usual)

    def start_broker(self, node):
        self.reader.do(f"ssh root@{address(node)} systemctl start --no-block sealane-broker")

    def start_mirror(self, site, node):
        self.reader.do(f"ssh root@{address(node)} systemctl start sealane-mirror@{site}")

    def start(self, site, with_mirrors=True):
        for node in self.brokers[site]:
            self.start_broker(node)
        for node in self.mirrors[site] if with_mirrors else []:
            self.start_mirror(site, node)
        self.reader.do(f"sealane cluster health --cluster={site} --exit-when-healthy --timeout=100s")

    def openings(self, site, since):
        """Returns when the site's brokers logged that they had become the primary, on the monotonic clock."""
        logs = "".join((self.reader.hosts.root / address(node) / "sealane-broker.log").read_text() for node in self.brokers[site])
        to_monotonic = time.monotonic() - time.time()
        times = (datetime.datetime.fromisoformat(stamp).timestamp() + to_monotonic for stamp in OPENED.findall(logs))
        return [moment for moment in times if moment > since]

    def wait_open(self, site, since):
        return min(wait_for(f"{site} is the primary", lambda: self.openings(site, since), 120))
