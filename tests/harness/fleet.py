"""A hub and a fleet of stores that dial it, each process at a loopback address of its own and started from `topology render`."""
import json

from .processes import free_ports
from .services import Broker, Mirror

TOPOLOGY = """\
version: 1
name: retail
paths: {data: "$DATA"}
domains: [{name: hq}]
clusters:
  - {name: hub, domain: hq, brokers: [{id: 1, host: 127.0.0.1, listeners: [{name: tls, address: "127.0.0.1:$HUB"}]}]}
mirrors: [{domain: hq, host: 127.0.0.1, address: "127.0.0.1:$LINKS", admin: "127.0.0.1:$ADMIN"}]
fleets:
  - sites: $SITES
    domain: {hash_key: hash.key, renewal: $RENEWAL}
    cluster:
      intermittent: true
      brokers: [{id: 1, host: "127.1.0.{site}", listeners: [{name: tls, address: "127.1.0.{site}:$STORE"}]}]
    mirrors: [{host: "127.1.0.{site}"}]
    crossings: [{to: hq, topics: ["sales*"], why: reporting$RECORDS}]
    links: [{to: hub, kind: aggregate, topics: ["sales*"], dial: source, partitions: spread}]
"""


class Fleet:
    """The stores are named 1, 2, and so on, up to 254."""

    def __init__(self, workspace, stores, records=None, renewal="operator"):
        self.workspace, self.sites = workspace, [str(number) for number in range(1, stores + 1)]
        *ports, closed = free_ports(5)
        text = TOPOLOGY.replace("$DATA", str(workspace.path("data"))).replace("$SITES", json.dumps(self.sites))
        text = text.replace("$RECORDS", f", records: {json.dumps(records)}" if records else "")
        text = text.replace("$RENEWAL", renewal)
        self.link_port, self.store_port, self.closed_port = f"127.0.0.1:{ports[1]}", ports[3], closed
        for name, port in zip(("$HUB", "$LINKS", "$ADMIN"), ports[:3], strict=True):
            text = text.replace(name, str(port))
        self.inside = f"--topology={workspace.write('inside.yaml', text.replace('$STORE', str(ports[3])))}"
        # With this file no store can be reached, as from outside its NAT.
        self.outside = f"--topology={workspace.write('outside.yaml', text.replace('$STORE', str(closed)))}"
        workspace.write("hash.key", "a" * 32).chmod(0o600)
        workspace.must("domain", "init", self.inside, timeout=600)
        workspace.must("topology", "render", self.inside, f"--to={workspace.path('hosts')}")
        workspace.path("data").mkdir()
        self.broker, self.mirror = self.start_broker("hub"), self.start_mirror("hq")

    def _start(self, kind, program, name):
        folder = self.workspace.path("hosts") / name
        config = next(folder.rglob("*.yaml")).read_text().replace("pki/", f"{folder}/pki/")
        return self.workspace.add(kind(self.workspace.binaries / f"sealane-{program}", name, self.workspace.directory, config)).start()

    def start_broker(self, cluster):
        return self._start(Broker, "broker", f"{cluster}-1")

    def start_mirror(self, domain):
        return self._start(Mirror, "mirror", f"mirror-{domain}")

    def sell(self, site, count):
        self.workspace.must("topic", "produce", "sales", "--key=till", f"--cluster={site}", self.inside, stdin=f"{site}\n" * count)

    def fill_store(self, site, records):
        broker = self.start_broker(site)
        self.workspace.must("topic", "create", "sales", "--partitions=1", f"--cluster={site}", self.inside)
        self.sell(site, records)
        return broker

    def open_store(self, site, records):
        """Returns its broker and its mirror."""
        return self.fill_store(site, records), self.start_mirror(site)
