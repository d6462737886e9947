"""Existing clusters of `kind: kafka` in a topology file, and the mirror that is rendered from it."""
import json

from harness.processes import free_ports
from harness.waiting import wait_for


class Estate:
    def __init__(self, space, has_admin=True):
        self.space, self.mirror, self.admin = space, None, f"127.0.0.1:{free_ports(1)[0] if has_admin else 0}"
        self.pairs = []

    def broker(self, name, extra="", listeners=None):
        """Starts a Sealane broker that serves only Kafka's own APIs."""
        broker = self.space.broker(name, extra, listeners)
        broker.config.write_text(broker.config.read_text().replace("mirror.principals: ['User:ANONYMOUS']\n", ""))
        return broker.start()

    def secret(self, name, text):
        self.space.write(name, text).chmod(0o600)
        return name

    def describe(self, clusters, links):
        """Writes the topology. `clusters` has the keys of each cluster by its name. One with `brokers` is a Sealane cluster."""
        self.space.write("topology.yaml", json.dumps({
            "version": 1, "name": "estate", "domains": [{"name": "here"}], "mirrors": [{"domain": "here", "admin": self.admin}],
            "paths": {"data": str(self.space.directory), "run": str(self.space.directory)},
            "clusters": [{"name": name, "domain": "here"} | ({} if "brokers" in keys else {"kind": "kafka", "tls": "none"}) | keys
                         for name, keys in clusters.items()],
            "links": [{"kind": "aggregate", "topics": ["orders*"]} | link for link in links]}
            | ({"pairs": self.pairs} if self.pairs else {})))

    def render_mirror(self):
        """Returns the mirror's file."""
        code, out = self.sealane("topology", "render", f"--to={self.space.path('hosts')}")
        assert code == 0, out
        return self.space.path("hosts/mirror-here/mirror/here.yaml").read_text() + "topic.interval.ms: 300\n"

    def deploy(self, clusters, links, mirror_settings=""):
        self.describe(clusters, links)
        if self.mirror:
            self.mirror.stop()
        self.mirror = self.space.mirror("mirror", self.render_mirror() + mirror_settings)
        self.mirror.wrapper = ["env", "-C", self.space.path("hosts/mirror-here")]
        self.mirror.start()

    def sealane(self, *words):
        return self.space.sealane(*words, f"--topology={self.space.path('topology.yaml')}")

    def at(self, address, *words, **options):
        return self.space.must(*words, f"--bootstrap={address}", **options)

    def wait_status(self, *parts):
        """Waits until one line of `link status` has all parts."""
        def line():
            return [one for one in self.sealane("link", "status")[1].splitlines() if all(part in one for part in parts)]

        return wait_for(f"the status has {parts}", line, 60, lambda: self.sealane("link", "status")[1], 0.3)[0]

    def wait_verified(self, count):
        """Waits until all links are OK, and have so many equal records together and no other."""
        def is_verified():
            if self.sealane("link", "status", "--exit-code")[0] != 0:
                return False
            code, out = self.sealane("link", "verify", "--output=json")
            return code == 0 and sum(link["equal"] for link in json.loads(out)["links"]) == count

        wait_for(f"{count} records are verified", is_verified, 90,
                 lambda: [self.sealane("link", verb) for verb in ("status", "verify")], 0.3)
