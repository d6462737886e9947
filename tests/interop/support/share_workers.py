"""Share consumers of librdkafka, and the settings and start offsets of their groups."""
import collections
import concurrent.futures
import contextlib
import json
import threading

import confluent_kafka as ck
from confluent_kafka import admin
from harness.waiting import wait_for
from harness.workspace import Workspace

GROUP = "workers"


def configure(address: str, group: str, key: str, value: str | None) -> None:
    operation = admin.AlterConfigOpType.SET if value else admin.AlterConfigOpType.DELETE
    resource = admin.ConfigResource("group", group, incremental_configs=[admin.ConfigEntry(key, value, incremental_operation=operation)])
    client = admin.AdminClient({"bootstrap.servers": address})
    client.incremental_alter_configs([resource])[resource].result()


def start_offsets(workspace: Workspace, address: str, group: str = GROUP) -> dict[int, int]:
    """Returns them by partition, or nothing if the group does not exist."""
    code, output = workspace.sealane("group", "describe", group, f"--bootstrap={address}", "--output=json")
    return {row["partition"]: row["committed"] for row in json.loads(output)["offsets"]} if code == 0 else {}


def worker(address: str, topic: str, access: dict[str, str] | None = None) -> contextlib.closing:
    consumer = ck.ShareConsumer({
        "bootstrap.servers": address, "group.id": GROUP, "share.acknowledgement.mode": "explicit", "max.poll.records": 50, "log_level": 0,
    } | (access or {}))  # fmt: skip
    consumer.subscribe([topic])
    return contextlib.closing(consumer)


def work_off(address: str, topic: str, count: int) -> list[str]:
    """Accepts the first `count` jobs that one worker gets, and releases the others."""
    done: list[str] = []
    with worker(address, topic) as consumer:
        def has_enough() -> bool:
            for job in consumer.poll(0.5):
                assert not job.error(), job.error()
                if accepts := len(done) < count:
                    done.append(job.value().decode())
                consumer.acknowledge(job, ck.AcknowledgeType.ACCEPT if accepts else ck.AcknowledgeType.RELEASE)
            assert not any(consumer.commit_sync().values())
            return len(done) == count

        wait_for(f"{count} jobs are done", has_enough, 60, lambda: len(done), pause=0)
    return done


class PythonWorkers:
    """Their logs have the same lines as that of ShareWorker.java."""

    def __init__(self, stage, address, topic, access=None, batch_seconds=0):
        self.batch_seconds = batch_seconds
        self.lines, self.stops = [[] for _ in range(4)], threading.Event()
        pool = stage.ends.enter_context(concurrent.futures.ThreadPoolExecutor(len(self.lines)))
        stage.ends.callback(self.stops.set)
        self.threads = [pool.submit(self.work, worker(address, topic, access), lines) for lines in self.lines]

    def work(self, member, lines):
        with member as consumer:
            while not self.stops.is_set():
                jobs = consumer.poll(0.2)
                for job in jobs:
                    lines.append(f"got {job.value().decode()}")
                    consumer.acknowledge(job, ck.AcknowledgeType.ACCEPT)
                self.stops.wait(self.batch_seconds)
                confirmed = {place.partition for place, error in consumer.commit_sync().items() if not error}
                lines.extend(f"confirmed {job.value().decode()}" for job in jobs if job.partition() in confirmed)

    def stop(self):
        self.stops.set()
        concurrent.futures.wait(self.threads)

    def logs(self):
        assert not [thread.result() for thread in self.threads if thread.done()] or self.stops.is_set()
        return [list(lines) for lines in self.lines]


def count(workers, word):
    return collections.Counter(line.split()[1] for log in workers.logs() for line in log if line.startswith(f"{word} "))
