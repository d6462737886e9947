"""Brokers of one kind under load, one or three. A context; the same questions can be asked of every kind."""

import shutil
import signal
import time

from driver.processes import Tree
from harness import questions
from harness.failures import Failed
from harness.wire import Wire

PATIENCE = 60


class BrokerPeer:
    """`nodes`: Daemons with `data`, `bootstrap` and `tls_address`. They and `directory` go with the context.
    A kind adds its name and how its topics are made durable."""

    cause = ""  # why it cannot be measured any more
    warm_ups = 1  # the fewest warm-up rounds of its next workload

    def __init__(self, directory, nodes, domain):
        self.directory, self.nodes, self.domain = directory, nodes, domain

    def __enter__(self):
        try:
            self.start()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for node in self.nodes:
            node.end(signal.SIGKILL)
        shutil.rmtree(self.directory, ignore_errors=True)

    def sized_for(self, _partitions):
        """Itself, with what an operator would set before it starts to hold so many partitions."""
        return self

    def spawn(self):
        """Starts those that do not run, and does not wait."""
        for node in self.nodes:
            if node not in self.running():
                node.end()
                node.spawn()

    def start(self):
        """Seconds from exec until every broker is known to a client that asks."""
        began = time.monotonic()
        self.spawn()
        self.wait_served(began)
        return time.monotonic() - began

    def wait_served(self, began):
        """Until every node answers, and lists all of them."""
        left = list(self.nodes)
        while left:
            try:
                with Wire(left[0].bootstrap, timeout=2) as wire:
                    if len(questions.metadata(wire)[1]) == len(self.nodes):
                        left.pop(0)
                        continue
            except (OSError, RuntimeError, IndexError):
                pass
            if not left[0].running():
                raise Failed(f"{self.name} ended while it started: {left[0].last_line()}")
            if time.monotonic() - began > PATIENCE:
                raise Failed(f"{self.name} does not serve after {PATIENCE} s: {left[0].last_line()}")
            time.sleep(0.002)

    def stop(self):
        """As a service manager stops them, all at once."""
        for node in self.running():
            node.send(signal.SIGTERM)
        for node in self.nodes:
            node.end()

    def running(self):
        return [node for node in self.nodes if node.running()]

    def mend(self):
        """Starts brokers that are gone; says which ended by themselves, and their last words."""
        gone = [node for node in self.nodes if node not in self.running()]
        said = "; ".join(f"its broker ended with {node.process.returncode}: {node.last_line()}"
                         for node in gone if node.crashed())
        if gone:
            self.start()
        return said

    def bootstrap(self, tls=False):
        return ",".join(node.tls_address if tls else node.bootstrap for node in self.nodes)

    def flags(self, tls=False):
        """How the loads reach it."""
        return [f"--bootstrap={self.bootstrap(tls)}", *(self.domain.flags() if tls else [])]

    def tree(self):
        return Tree([node.process.pid for node in self.running()])

    def data(self):
        return [str(node.data) for node in self.nodes]
