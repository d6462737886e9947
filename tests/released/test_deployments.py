"""Today's programs continue a pair and a tiered aggregation from the data directories of a released version."""
import json
import os

import pytest
from harness import kcat
from harness.processes import free_ports
from harness.services import Broker, Mirror
from harness.waiting import wait_for
from released import archives
from released.parameters import for_each_archive

SECONDS = 120


class Deployment:
    """Sites with one broker and one mirror each. Archives have only data, so addresses and certificates are new."""

    def __init__(self, workspace, sites, links, topics):
        self.workspace, self.brokers, self.mirrors = workspace, {}, {}
        hosts = {site: f"127.0.0.{number}" for number, site in enumerate(sites, 1)}

        def address(site):
            return f"{hosts[site]}:{free_ports(1)[0]}"

        # The records and offsets of an archive grow older with every day.
        options = {"log.retention.ms": -1, "offsets.retention.minutes": 100 * 365 * 24 * 60,
                   "offsets.topic.num.partitions": 2, "transaction.state.log.num.partitions": 2}  # fmt: skip
        self.nodes = {site: {"id": 1, "listeners": [{"name": "tls", "address": address(site)}]} for site in sites}
        self.topology = {
            "version": 1, "name": "released", "paths": {"data": str(workspace.path("data")), "run": str(workspace.directory)},
            "domains": [{"name": site} for site in sites], "datacenters": [{"name": site} for site in sites],
            "clusters": [{"name": site, "domain": site, "datacenter": site, "options": options, "brokers": [node]}
                         for site, node in self.nodes.items()],
            "crossings": [{"from": source, "to": target, "topics": topics, "why": "test"} for source, target in links],
            "mirrors": [{"domain": site, "host": hosts[site], "address": address(site), "admin": address(site)} for site in sites],
        }  # fmt: skip

    def render(self):
        self.workspace.write("topology.yaml", json.dumps(self.topology))
        self.must("domain", "init")
        self.must("topology", "render", f"--to={self.workspace.path('hosts')}")
        for site in self.nodes:
            self.brokers[site] = self._service(Broker, "sealane-broker", f"{site}-1", "broker.yaml")
            self.mirrors[site] = self._service(Mirror, "sealane-mirror", f"mirror-{site}", f"mirror/{site}.yaml")

    def _service(self, kind, program, host, config):
        service = kind(self.workspace.binaries / program, host, self.workspace.directory)
        service.cwd = self.workspace.path("hosts") / host
        service.config = service.cwd / config
        return self.workspace.add(service)

    def start(self, *sites):
        for services in self.brokers, self.mirrors:
            for site in sites:
                services[site].start()

    def must(self, *words, **options):
        return self.workspace.must(*words, f"--topology={self.workspace.path('topology.yaml')}", **options)

    def wait_output(self, what, words, holds=lambda _: True):
        """Repeats a command until it succeeds and `holds` is true of its output."""
        outputs = []

        def succeeds():
            code, output = self.workspace.sealane(*words, f"--topology={self.workspace.path('topology.yaml')}")
            outputs.append(output)
            return code == 0 and holds(output)

        wait_for(what, succeeds, SECONDS, lambda: outputs[-1], pause=0.5)


def numbers(*ranges):
    return [str(number) for first, count in ranges for number in range(first, first + count)]


class StoredPair(Deployment):
    """The cluster b took over from a, which rejoined. Then an operator put the pair on hold at the witness w."""

    ORDERS, PAYMENTS = numbers((0, 100), (1000, 30), (2000, 10)), numbers((3000, 20), (4000, 20))

    def __init__(self, workspace, archive):
        super().__init__(workspace, ("a", "b", "w"), (("a", "b"), ("b", "a")), ["orders*"])
        archives.unpack(archive, workspace.path("data"))
        self.topology["domains"].append({"name": "shop"})
        self.topology["pairs"] = [{
            "name": "orders", "clusters": ["a", "b"], "topics": ["orders*"], "clients": {"domain": "shop", "ports": free_ports(2)},
            "synchronous": ["*"], "witness": "w", "failover": "automatic", "lease": "8s",
        }]  # fmt: skip
        self.render()
        settings = self.must("pair", "client-config", "orders", "librdkafka")
        self.client = workspace.write("client.conf", settings)
        self.bootstrap = settings.partition("bootstrap.servers=")[2].split()[0]

    def kcat(self, *words, stdin=""):
        done = kcat.run(self.bootstrap, "-F", self.client, "-q", *words, stdin=stdin, timeout=SECONDS)
        assert done.returncode == 0, done.stderr
        return done.stdout.split()

    def wait_primary(self, cluster):
        self.wait_output(f"{cluster} is the primary", ("pair", "status", "--output=json"),
                         lambda output: json.loads(output)["pairs"][0]["primary"] == cluster)  # fmt: skip

    def check_applications_continue(self):
        self.kcat("-P", "-t", "orders.paid", "-X", "transactional.id=till", stdin="paid\n")
        self.kcat("-P", "-t", "orders", "-X", "enable.idempotence=true", stdin="new\n")
        assert self.kcat("-C", "-t", "orders.paid", "-c", len(self.PAYMENTS) + 1) == [*self.PAYMENTS, "paid"]
        assert self.kcat("-C", "-t", "orders", "-e") == [*self.ORDERS, "new"]
        for group, offset in ("billing", 100), ("audit", 130):
            assert self.kcat("-G", group, "-e", "orders") == [*self.ORDERS[offset:], "new"]


@for_each_archive("pair")
def test_a_released_pair_keeps_its_primary_and_switches_back(workspace, archive):
    pair = StoredPair(workspace, archive)
    pair.start("a", "b", "w")
    pair.wait_primary("b")
    pair.wait_output("the failover and the hold are remembered", ("pair", "status"),
                     lambda output: "b took over" in output and "stocktaking" in output)  # fmt: skip
    pair.must("pair", "resume", "orders")
    pair.wait_output("the pair is healthy", ("pair", "status", "--exit-code"))
    pair.must("pair", "switchover", "orders", "a", "--yes")
    pair.wait_primary("a")
    pair.check_applications_continue()


@pytest.mark.long
@for_each_archive("pair")
def test_a_released_standby_takes_over_from_a_primary_that_never_starts(workspace, archive):
    pair = StoredPair(workspace, archive)
    pair.start("a", "w")
    pair.must("pair", "resume", "orders")
    pair.wait_primary("a")
    pair.check_applications_continue()


class StoredTiers(Deployment):
    """A site feeds the global cluster through east and west. The value of each record names its first origin."""

    LINKS = ("site", "east"), ("site", "west"), ("east", "global"), ("west", "global")

    def __init__(self, workspace, archive):
        super().__init__(workspace, ("site", "east", "west", "global"), self.LINKS, ["trips"])
        archives.unpack(archive, workspace.directory)
        self.nodes["global"]["data_dir"] = [str(workspace.path(f"data/global-disk{number}")) for number in (1, 2)]
        self.topology["links"] = [{"from": source, "to": target, "kind": "aggregate", "topics": ["trips"]} for source, target in self.LINKS]
        self.render()

    def write(self, offset):
        for partition in 0, 1:
            self.must("topic", "produce", "trips", "--cluster=site", f"--partition={partition}", stdin=f"site/trips-{partition}@{offset}\n")

    def wait_records(self, cluster, count, *flags):
        columns = 2 if "--origin" in flags else 1  # the origin precedes the value
        for partition in 0, 1:
            wanted = [f"site/trips-{partition}@{offset}" for offset in range(count) for _ in range(columns)]
            words = ["topic", "consume", "trips", f"--cluster={cluster}", f"--partition={partition}", "--exit", *flags]
            self.wait_output(f"{cluster} has {count} records", words, lambda output, wanted=wanted: output.split() == wanted)


@pytest.mark.parametrize("ending", [pytest.param("kill", marks=pytest.mark.long), "power-cut"])
@for_each_archive("tiers")
def test_released_tiers_continue_through_either_region(workspace, archive, ending):
    tiers = StoredTiers(workspace, archive)
    if ending == "power-cut":  # only the journals have the last records then
        for segment, size in json.loads(workspace.path("power-cut.json").read_text()).items():
            os.truncate(workspace.path("data") / segment, size)
    for cluster, count in {"site": 110, "east": 50, "west": 110, "global": 110}.items():
        tiers.brokers[cluster].start()
        tiers.wait_records(cluster, count)
    for site in "site", "global":
        tiers.mirrors[site].start()
    for offset, region in enumerate(("east", "west"), 110):
        tiers.mirrors[region].start()
        tiers.write(offset)
        tiers.wait_records("global", offset + 1)
        tiers.mirrors[region].stop()
    for region in "east", "west":
        tiers.mirrors[region].start()
        tiers.wait_records(region, 112)
    tiers.wait_output("all links are OK", ("link", "status", "--exit-code"))
    tiers.must("link", "verify")
    tiers.wait_records("global", 112, "--origin")
