"""A cluster of brokers on loopback. Each broker is also a voter of the metadata quorum."""
import base64
import contextlib
import pathlib
import signal
import uuid

from . import questions
from .failures import check
from .processes import free_ports
from .services import Broker
from .waiting import wait_for, wait_resolved
from .wire import Wire
from .workspace import Workspace

CLUSTER_ID = "AQIDBAUGBwgJCgsMDQ4PEA"
TOPIC_ALREADY_EXISTS = 36
CONFIG = """\
node.id: {node}
cluster.id: {cluster}
log.dir: {data}
controller.quorum.voters: {voters}
broker.principals: ['User:ANONYMOUS']
{settings}listeners:
  - {{name: plain, address: '{address}'}}
{listeners}"""


def new_cluster_id():
    """Returns a random id. As in Kafka, it never starts with a dash, which tools would take for a flag."""
    while (text := base64.urlsafe_b64encode(uuid.uuid4().bytes).decode().rstrip("=")).startswith("-"):
        pass
    return text


class Node(Broker):
    """A broker of a cluster. Its addresses are chosen before it starts, because the voters must know each other."""

    start_seconds = 60

    def __init__(self, program, number, directory, data, bootstrap, admin_at):
        super().__init__(program, f"broker{number}", directory)
        self.number, self.data, self.bootstrap, self.admin_at = number, data, bootstrap, admin_at

    def wire(self, timeout=2):
        return Wire(self.bootstrap, timeout=timeout)


class Cluster:
    """`nodes` maps the ids 1 to `brokers` to their Node. `settings` holds more lines for every broker's file."""

    # A subclass replaces these. `{node}` stands for the broker's id.
    base_settings = "broker.rack: rack{node}\nlog.cleaner.backoff.ms: 300\ngroup.initial.rebalance.delay.ms: 100\n"
    with_admin = True
    poll_seconds = 0.05

    def __init__(self, binaries, directory, brokers=3, settings="", cluster_id=None, host="127.0.0.1"):
        self.binaries, self.directory = pathlib.Path(binaries), pathlib.Path(directory)
        self.program = self.binaries / "sealane-broker"
        self.id, self.settings, self.host = cluster_id or new_cluster_id(), settings, host
        self.places = {node.number: node for node in self.create_nodes(brokers)}
        self.nodes = {number: self.places[number] for number in range(1, brokers + 1)}
        self.voters = [f"{node.number}@{node.bootstrap}" for node in self.all]
        for number in self.places:
            self.configure(number)

    def create_nodes(self, brokers):
        """Yields the nodes. Those with an id above `brokers` are spares, which are in `places` only."""
        addresses = (f"{self.host}:{port}" for port in free_ports(2 * brokers))
        for number in range(1, brokers + 1):
            bootstrap, admin_at = next(addresses), next(addresses) if self.with_admin else None
            yield Node(self.program, number, self.directory, self.directory / f"data{number}", bootstrap, admin_at)

    def configure(self, number, **changes):
        """Writes a broker's configuration file. `changes` replace fields of CONFIG for this broker."""
        node = self.places[number]
        settings = self.base_settings.replace("{node}", str(number)) + self.settings
        if node.admin_at:
            settings += f"admin.address: '{node.admin_at}'\n"
        fields = {
            "node": number, "cluster": self.id, "data": node.data, "voters": self.voters,
            "settings": settings, "address": node.bootstrap, "listeners": "",
        }  # fmt: skip
        node.config.write_text(CONFIG.format(**fields | changes))

    @property
    def all(self):
        return list(self.nodes.values())

    @property
    def running(self):
        return [node for node in self.all if node.running()]

    @property
    def bootstrap(self):
        return ",".join(node.bootstrap for node in self.all)

    def start(self):
        """Spawns all brokers before it waits for any, because none is ready without a quorum."""
        for node in self.all:
            node.spawn()
        for node in self.all:
            node.wait_ready()
        return self

    def end(self, number=signal.SIGTERM):
        """Signals all brokers at once and waits for them. Returns the first exit code that is not 0, or else 0."""
        for node in self.places.values():
            if node.running():
                node.send(number)
        codes = [node.reap() for node in self.places.values()]
        return next(filter(None, codes), 0)

    def kill(self):
        """Freezes all brokers first, so that none of them notices the end of another."""
        for node in self.places.values():
            if node.running():
                node.send(signal.SIGSTOP)
        self.end(signal.SIGKILL)

    def exited(self):
        """Returns the brokers that were started and do not run."""
        return [node for node in self.all if node.process is not None and not node.running()]

    def errors(self):
        return [line for node in self.all for line in node.errors()]

    def sealane(self, *arguments, of=None, timeout=90):
        """Runs `sealane` against the cluster, or against the broker `of`. Returns the exit code and the output."""
        where = (f"--bootstrap={(of or self).bootstrap}", f"--home={self.directory / 'home'}")
        code, out = Workspace.run(self.binaries / "sealane", *arguments, *where, timeout=timeout)
        return code, out.strip()

    def ask(self, question, of=None):
        """Returns `question(wire)` from the broker `of`, or from the first that responds. Returns None if none does."""
        for node in [of] if of else self.running:
            with contextlib.suppress(OSError, RuntimeError), node.wire() as wire:
                return question(wire)
        return None

    def partitions(self, of=None):
        known = self.ask(questions.metadata, of)
        return known[2] if known else []

    def controller(self):
        """Returns the id of the quorum's leader, or None. The controller in a Metadata response may be any broker."""
        for node in self.running:
            if node.paused:
                continue
            if len(self.nodes) == 1:
                return node.number
            known = self.ask(questions.quorum, node)
            if known and known.leader in self.nodes:
                return known.leader
        return None

    def create_topic(self, name, partitions, configs=(), replicas=-1):
        self._create(name, lambda wire: questions.create_topic(wire, name, partitions, replicas, configs))

    def create_assigned(self, name, order, configs=()):
        """Creates a topic with one partition on these brokers. The first of them is the leader."""
        self._create(name, lambda wire: questions.create_topic(wire, name, 1, 1, configs, order))

    def _create(self, name, question, seconds=30):
        codes = []

        def created():
            codes.append(self.ask(question))
            return codes[-1] in (0, TOPIC_ALREADY_EXISTS)

        wait_for(f"topic {name} created", created, seconds, lambda: f"error codes {codes[-3:]}")

    def problem(self):
        """Returns why the cluster is not healthy, or an empty string if it is."""
        for node in self.all:
            if not node.running():
                return f"broker {node.number} does not run"
            if node.admin_at:
                status, text = node.page("/readyz")
                if status != 200:
                    return f"broker {node.number} is not ready: {text.strip()[:200]}"
            known = self.ask(questions.metadata, node)
            if known is None:
                return f"broker {node.number} does not answer"
            if sorted(known[1]) != sorted(self.nodes):
                return f"broker {node.number} knows brokers {sorted(known[1])}"
            for part in known[2]:
                if part.leader < 0:
                    return f"{part.name} has no leader, says broker {node.number}"
                if sorted(part.isr) != sorted(part.replicas):
                    return f"{part.name} has in-sync replicas {part.isr} of {part.replicas}"
        return self._quorum_problem() if len(self.nodes) > 1 else ""

    def _quorum_problem(self):
        leader = self.controller()
        known = leader and self.ask(questions.quorum, self.nodes[leader])
        if not known:
            return "no active controller answers"
        behind = [n for n, end in known.ends.items() if end < known.high_watermark]
        if behind or sorted(known.ends) != sorted(self.nodes):
            return f"the voters' log ends {known.ends} are behind {known.high_watermark}"
        return ""

    def wait_whole(self, seconds=60):
        """Waits until every broker is ready and every replica and voter is in sync. Returns the seconds that it took."""
        return wait_resolved("a healthy cluster", self.problem, seconds, self.poll_seconds)

    def spread_leaders(self):
        """Elects the preferred leaders, so that every broker leads some partitions again."""
        self.ask(questions.elect_leaders)

    def end_offsets(self, topic):
        """Returns the high watermarks by partition number, as the leaders report them."""
        ends = {}
        for part in self.partitions():
            if part.topic == topic:
                leader = self.nodes.get(part.leader)
                check(leader is not None, f"{part.name} has no leader")
                ends[part.number] = self.ask(lambda wire, part=part: questions.high_watermark(wire, part), leader)
        return ends
