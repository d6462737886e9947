"""The network of one cluster: a namespace for each node, joined by a router that can lose packets in
silence, one way or both, between any two of them. Node 0 is this program and the clients."""
import itertools
import pathlib
import subprocess

ROUTER, FAR_ROUTER = "router", "far-router"
CLIENTS = 0


def ip(*words, batch=None):
    done = subprocess.run(["ip", *words], input=batch, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise RuntimeError(f"ip {' '.join(words)}: {done.stderr.strip()}")


def address(node):
    return f"10.77.{node}.2"


def namespace(node):
    return f"node{node}"


class Network:
    def __init__(self, nodes, distance=None, far_nodes=()):
        """With a Distance, the `far_nodes` are that far from all other nodes and from the clients."""
        self.nodes = list(nodes)
        self.cuts = {}  # (from, to) -> pref of its rule
        self.prefs = itertools.count(10)
        self.routers = [ROUTER, FAR_ROUTER] if distance else [ROUTER]
        if distance:
            self._adopt(ROUTER, distance.near)
            self._adopt(FAR_ROUTER, distance.far)
            self.inside(FAR_ROUTER, "sysctl", "-qw", "net.ipv4.ip_forward=1")
        else:
            ip("netns", "add", ROUTER)
        for node in [CLIENTS, *self.nodes]:
            self._join(node, FAR_ROUTER if distance and node in far_nodes else ROUTER)
        self.inside(ROUTER, "sysctl", "-qw", "net.ipv4.ip_forward=1")

    @staticmethod
    def _adopt(router, place):
        """Makes one end of a Distance a router, which sends what it cannot deliver itself to the other end."""
        handle = pathlib.Path("/run/netns") / router
        # The first `ip netns add` mounts the folder over itself, which would hide a mount made before and keep it busy.
        ip("netns", "add", router)
        subprocess.run(["umount", handle], check=True)
        subprocess.run(["mount", "--no-canonicalize", "--bind", place.network, handle], check=True)
        ip("-n", router, "route", "add", "10.77.0.0/16", "dev", "far")

    def _join(self, node, router):
        router_end, own_end = f"r{node}", f"n{node}"
        ip("link", "add", own_end, "type", "veth", "peer", "name", router_end)
        ip("link", "set", router_end, "netns", router)
        ip("-n", router, "addr", "add", f"10.77.{node}.1/24", "dev", router_end)
        ip("-n", router, "link", "set", router_end, "up")
        where = []
        if node != CLIENTS:
            ip("netns", "add", namespace(node))
            ip("link", "set", own_end, "netns", namespace(node))
            where = ["-n", namespace(node)]
            ip(*where, "link", "set", "lo", "up")
        ip(*where, "addr", "add", f"{address(node)}/24", "dev", own_end)
        ip(*where, "link", "set", own_end, "up")
        ip(*where, "route", "add", "default", "via", f"10.77.{node}.1")

    @staticmethod
    def inside(name, *command):
        subprocess.run(["ip", "netns", "exec", name, *command], check=True)

    def cut(self, source, target):
        """Packets from `source` to `target` are lost from now on; nobody is told."""
        self._cut([(source, target)])

    def cut_both(self, one, other):
        self.cut_between([one], [other])

    def cut_between(self, nodes, others):
        """Loses all packets between the two groups, from the same moment on."""
        self._cut([*itertools.product(nodes, others), *itertools.product(others, nodes)])

    def block_port(self, sources, targets, port):
        """Drops the packets from `sources` to that TCP port of `targets`. The targets can still connect to the sources."""
        for source, target in itertools.product(sources, targets):
            pref = self.cuts[source, target, port] = next(self.prefs)
            rule = f"rule add from {address(source)} to {address(target)} ipproto tcp dport {port} blackhole pref {pref}"
            ip("-n", ROUTER, *rule.split())

    def _cut(self, ways):
        new = {way: next(self.prefs) for way in ways if way not in self.cuts}
        rules = (f"rule add from {address(source)} to {address(target)} blackhole pref {pref}\n" for (source, target), pref in new.items())
        ip("-n", ROUTER, "-batch", "-", batch="".join(rules))
        self.cuts |= new

    def lose_packets(self, groups, percent):
        """Drops that share of the packets that enter or leave one of the groups, instead of any earlier share. It needs nft."""
        sets = ["{" + ",".join(map(address, group)) + "}" for group in groups]
        ways = [way for one in sets for way in (f"ip saddr {one} ip daddr != {one}", f"ip saddr != {one} ip daddr {one}")]
        rules = "".join(f"{way} numgen random mod 100 < {percent} drop; {way} accept; " for way in ways)
        self._filter(rules)

    def drop_large_packets(self, group, others):
        """Acts like a wrong MTU between the two groups, until lose_packets() replaces the rule."""
        one, other = ("{" + ",".join(map(address, hosts)) + "}" for hosts in (group, others))
        self._filter("".join(f"ip saddr {a} ip daddr {b} meta length > 1400 drop; " for a, b in ((one, other), (other, one))))

    def _filter(self, rules):
        self.inside(ROUTER, "nft", f"flush ruleset; table ip loss {{ chain forward {{ type filter hook forward priority 0; {rules}}}; }}")

    def heal(self):
        ip("-n", ROUTER, "-batch", "-", batch="".join(f"rule del pref {pref}\n" for pref in self.cuts.values()))
        self.cuts = {}

    def remove(self):
        """Namespaces take their devices with them; this end of the clients' link goes by hand."""
        ip("link", "del", f"n{CLIENTS}")
        for node in self.nodes:
            ip("netns", "del", namespace(node))
        for router in self.routers:
            ip("netns", "del", router)
