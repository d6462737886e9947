"""Applications of real client libraries that keep running while the clusters under them change.

A program takes its roles as arguments and runs each one with the library's default settings:

    producer, transactions   writes "NAME-ROLE N" to TOPIC ten times a second, with one transaction for each record
    consumer, consumer-848   reads FEED in the group NAME-ROLE

It gets BOOTSTRAP, NAME, TOPIC, FEED and perhaps TLS_DIR in its environment, and prints one line for each event:
"ROLE ok N", "ROLE failed N WHY" (the application continues with the next record), "ROLE read PARTITION OFFSET",
"ROLE error WHY" (a consumer continues), or "ROLE fatal WHY" (the application would have to be restarted).
"""
import itertools
import os
import subprocess
import threading
import time

from harness.kafka_jars import java
from harness.processes import Daemon
from harness.setting_up import CLIENTS, compile_java, copy_jars, go, npm, once, python

TOPIC, FEED = "orders", "orders.feed"
BASIC = ("producer", "consumer")


def java_program(jars):
    sources = [CLIENTS / jars / "pom.xml", CLIENTS / "java" / "Steady.java"]

    def make(folder):
        copy_jars(folder, sources[0])
        compile_java(folder, sources[1:])

    folder = once(f"steady-{jars}", sources, make)
    return java("-cp", f"{folder}/classes:{folder}/jars/*", "Steady")


def node_program():
    return ["env", f"NODE_PATH={npm('kafkajs')}/node_modules", "node", CLIENTS / "kafkajs" / "steady.js"]


# library -> (a function that sets its program up and returns the command, its roles)
LIBRARIES = {
    "java-3.9": (lambda: java_program("java"), (*BASIC, "transactions")),
    "java-4.1": (lambda: java_program("java4"), (*BASIC, "consumer-848", "transactions")),
    "librdkafka": (lambda: [python(), CLIENTS / "steady_client.py", "confluent-kafka"], (*BASIC, "consumer-848", "transactions")),
    "franz-go": (lambda: [go("go"), "franz", "steady"], (*BASIC, "transactions")),
    "sarama": (lambda: [go("go"), "sarama", "steady"], BASIC),
    "kafka-go": (lambda: [go("go"), "segmentio", "steady"], BASIC),
    "kafkajs": (node_program, BASIC),
    "kafka-python": (lambda: [python(), CLIENTS / "steady_client.py", "kafka-python"], BASIC),
}


def set_up(libraries):
    for library in {"librdkafka", *libraries}:  # librdkafka writes the feed
        LIBRARIES[library][0]()


class Application:
    """What one role of one program has reported."""

    def __init__(self, name, role):
        self.name, self.role = f"{name}-{role}", role
        self.progress = []  # when a record was acknowledged, or read for the first time
        self.acknowledged, self.failed, self.read = set(), set(), set()
        self.reread = 0
        self.errors = []
        self.fatal = None

    def note(self, event, details):
        if event == "ok":
            self.acknowledged.add(f"{self.name} {details}")
        elif event == "read":
            place = tuple(map(int, details.split()))
            if place in self.read:
                self.reread += 1
                return
            self.read.add(place)
        elif event == "fatal":
            self.fatal = details
        else:
            self.errors.append(details)
            if event == "failed":
                self.failed.add(f"{self.name} {details.split()[0]}")
        if event in ("ok", "read"):
            self.progress.append(time.monotonic())

    def works_since(self, moment):
        """Returns whether it has made progress for a second, which is longer than it could on buffered records."""
        later = [at for at in self.progress[-200:] if at > moment]
        return len(later) >= 10 and later[-1] - later[0] >= 1

    def longest_pause(self, since):
        times = [since, *(at for at in self.progress if at > since)]
        return max((after - before for before, after in itertools.pairwise(times)), default=float("inf"))


class Program(Daemon):
    """The process of one library. `settings` holds BOOTSTRAP and perhaps TLS_DIR."""

    def __init__(self, library, settings, directory, name=None, roles=None, topic=TOPIC):
        command, usual_roles = LIBRARIES[library]
        name, roles = name or library, roles or usual_roles
        env = os.environ | settings | {"NAME": name, "TOPIC": topic, "FEED": FEED}
        super().__init__(name, [*command(), *roles], directory, env=env)
        self.applications = {role: Application(name, role) for role in roles}

    def start(self):
        self.spawn(stdout=subprocess.PIPE)
        threading.Thread(target=self._listen, args=(self.process.stdout,), daemon=True).start()
        return self

    def _listen(self, output):
        for line in output:
            role, event, details = (line.decode(errors="replace").strip().split(" ", 2) + ["", ""])[:3]
            if role in self.applications:
                self.applications[role].note(event, details)


def start_feed(stage, settings):
    return stage.start(Program("librdkafka", settings, stage.work, name="feed", roles=["producer"], topic=FEED))
