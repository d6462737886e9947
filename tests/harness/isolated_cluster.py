"""A cluster whose brokers each have a network namespace and a small disk. It needs the sandbox."""
from .cluster import Cluster, Node
from .disk import Disk
from .network import Network, address, namespace

PORT, ADMIN_PORT = 9092, 9644


class IsolatedNode(Node):
    stop_seconds = 60

    def __init__(self, program, number, directory, disk):
        host = address(number)
        super().__init__(program, number, directory, disk.data, f"{host}:{PORT}", f"{host}:{ADMIN_PORT}")
        self.disk = disk
        self.wrapper = ["ip", "netns", "exec", namespace(number)]


class IsolatedCluster(Cluster):
    """`spares` adds hosts for brokers that are not voters. With `older`, all brokers start as that program."""

    base_settings = "auto.create.topics.enable: false\ngroup.initial.rebalance.delay.ms: 100\nlog.segment.delete.delay.ms: 100\n"

    def __init__(self, binaries, directory, brokers, megabytes, settings="", spares=0, older=None):
        self.megabytes, self.older = megabytes, older
        self.network = Network(range(1, brokers + spares + 1))
        super().__init__(binaries, directory, brokers, settings)

    def create_nodes(self, _brokers):
        for number in self.network.nodes:
            disk = Disk(self.directory / f"disk{number}", self.megabytes)
            yield IsolatedNode(self.older or self.program, number, self.directory, disk)

    def other_version(self, program):
        return self.program if program == self.older else self.older
