"""The workers of one share group, which tests/bench/queues starts and pauses. They are franz-go clients in one process."""

import json
import subprocess

from driver import kafka, stolen
from driver.daemons import PARTITIONS
from driver.peers import Cost, SealanePeer, create_topic
from driver.processes import Tree
from harness.failures import check
from harness.setting_up import go
from harness.waiting import wait_for
from harness.workspace import Workspace

ONE_REPLICA = {"share.coordinator.state.topic.replication.factor": 1, "share.coordinator.state.topic.min.isr": 1}
# The topic that stores acknowledgements, and its setting without and with a sync.
STATE_TOPICS = {
    "sealane": ("__consumer_offsets", "sealane.flush=os", "sealane.flush=synced"),
    "kafka": ("__share_group_state", f"flush.messages={2**63 - 1}", "flush.messages=1"),
}


def start_peer(bench, name):
    return kafka.KafkaPeer(bench, 1, more_settings=ONE_REPLICA) if name == "kafka" else SealanePeer(bench, 1)


class ShareLoad:
    def __init__(self, bench, peer, workers):
        self.bench, self.peer, name = bench, peer, f"jobs{workers}"
        create_topic(peer, name, PARTITIONS, 1)
        self._configure("group", "config", name, "share.auto.offset.reset=earliest")
        command = [go("go"), "franz", "share-load", peer.bootstrap(), name, *map(str, (PARTITIONS, workers, bench.options.fetch_bytes))]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def close(self):
        with self.process:
            self.process.kill()

    def set_durability(self, synced):
        """The broker creates the topic when the first worker joins."""
        topic, *settings = STATE_TOPICS[self.peer.name]
        self._configure("topic", "set", topic, settings[synced])

    def take_round(self, seconds):
        self._ask("fill")
        client = Tree([self.process.pid])
        client_before, ticks = client.cpu_seconds(), stolen.ticks()
        with Cost(self.peer) as cost:
            found = self._ask(f"{seconds}s")
        check(found["jobs"] and not found["refused"] and not found["repeated"], f"{self.peer.name} did not confirm each job once: {found}")
        elapsed = found["seconds"]
        return {
            "jobs_per_s": found["jobs"] / elapsed, "cpu_us_per_job": cost.cpu_s * 1e6 / found["jobs"], "cores": cost.cpu_s / elapsed,
            "jit_cores": cost.jit_s / elapsed, "client_cores": (client.cpu_seconds() - client_before) / elapsed,
            stolen.KEY: stolen.percent_since(ticks),
        }  # fmt: skip

    def _configure(self, *words):
        def run():
            return Workspace.run(self.bench.programs / "sealane", *words, f"--bootstrap={self.peer.bootstrap()}")

        wait_for(" ".join(words), lambda: run()[0] == 0, 30, run, pause=0.5)

    def _ask(self, command):
        print(command, file=self.process.stdin, flush=True)
        line = self.process.stdout.readline()
        check(line, f"the workers of {self.peer.name} have ended")
        return json.loads(line)
