"""Applications of real client libraries that keep running while the clusters under them change.

A program takes its roles as arguments and runs each one with the library's default settings:

    producer, transactions   writes "NAME-ROLE N" to TOPIC ten times a second, with one transaction for each record
    load                     writes RATE such records a second, without waiting for each one
    consumer, consumer-848   reads FEED in the group NAME-ROLE
    streams                  counts the records of FEED by their last digit, exactly once, into TOPIC-NAME-counts

It gets BOOTSTRAP, NAME, TOPIC and FEED in its environment. Java and librdkafka take more from the properties in
JAVA_SETTINGS and LIBRDKAFKA_SETTINGS. The others take TLS_DIR, SASL_MECHANISM, SASL_USER, SASL_PASSWORD and
SHORT_TIMEOUTS. A program prints one line for each event:
"ROLE ok N", "ROLE failed N WHY" (the application continues with the next record), "ROLE read PARTITION OFFSET",
"ROLE error WHY" (a consumer continues, or a commit is retried), or "ROLE fatal WHY" (the application would have to be restarted).
"""
import bisect
import itertools
import math
import os
import subprocess
import threading
import time

from harness.connect_worker import Worker, set_up_connect
from harness.failures import check
from harness.kafka_jars import java
from harness.processes import Daemon
from harness.setting_up import CLIENTS, go, maven, npm, python

TOPIC, FEED = "orders", "orders.feed"
STUCK_SECONDS = 5
BASIC = ("producer", "consumer")


def java_program(jars, main="Steady"):
    sources = [*sorted((CLIENTS / "java").glob("Steady*.java")), *(CLIENTS / jars).glob("SteadyStreams.java")]
    folder = maven(f"steady-{jars}", *sources, pom=CLIENTS / jars / "pom.xml")
    return java("-cp", f"{folder}/classes:{folder}/jars/*", main)


def node_program():
    return ["env", f"NODE_PATH={npm('kafkajs')}/node_modules", "node", CLIENTS / "kafkajs" / "steady.js"]


# library -> (a function that sets its program up and returns the command, its roles)
LIBRARIES = {
    "java-3.9": (lambda: java_program("java"), (*BASIC, "transactions")),
    "java-4.4": (lambda: java_program("java4"), (*BASIC, "consumer-848", "transactions")),
    "streams": (lambda: java_program("java4", "SteadyStreams"), ("streams",)),
    "librdkafka": (lambda: [python(), CLIENTS / "steady_client.py", "confluent-kafka"], (*BASIC, "consumer-848", "transactions")),
    "franz-go": (lambda: [go("go"), "franz", "steady"], (*BASIC, "transactions")),
    "sarama": (lambda: [go("go"), "sarama", "steady"], BASIC),
    "kafka-go": (lambda: [go("go"), "segmentio", "steady"], BASIC),
    "kafkajs": (node_program, BASIC),
    "kafka-python": (lambda: [python(), CLIENTS / "steady_client.py", "kafka-python"], BASIC),
}

CONNECT = "connect"


def set_up(libraries):
    for library in {"librdkafka", *libraries}:  # librdkafka writes the feed
        set_up_connect() if library == CONNECT else LIBRARIES[library][0]()


class Application:
    """What one role of one program has reported."""

    def __init__(self, name, role):
        self.name, self.role = f"{name}-{role}", role
        self.label = name if role in name else f"{name} {role}"
        self.progress = []  # when a record was acknowledged, or read for the first time
        self.acknowledged, self.failed, self.read = set(), set(), set()
        self.last_read = {}  # partition -> when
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
            self.last_read[place[0]] = time.monotonic()
        elif event == "fatal":
            self.fatal = details
        else:
            self.errors.append(details)
            if event == "failed":
                self.failed.add(f"{self.name} {details.split()[0]}")
        if event in ("ok", "read"):
            self.progress.append(time.monotonic())

    def works_since(self, moment):
        """Returns whether it has made progress for a second, which is longer than it could on buffered records.

        A consumer must have read from each of its partitions."""
        later = self.progress_after(moment)
        return len(later) >= 10 and later[-1] - later[0] >= 1 and all(at > moment for at in self.last_read.copy().values())

    def progress_after(self, moment):
        return self.progress[bisect.bisect(self.progress, moment):]

    def longest_pause(self, since):
        """Returns the length of the longest pause since then, and when it ended. Both are infinite if it still lasts."""
        now, times = time.monotonic(), [since, *self.progress_after(since)]
        longest = max(((after - before, after) for before, after in itertools.pairwise(times)), default=None)
        if longest is None or now - times[-1] > max(longest[0], STUCK_SECONDS):
            return math.inf, math.inf
        return longest


class Program(Daemon):
    """The process of one library. `settings` is added to its environment."""

    def __init__(self, library, settings, directory, name=None, roles=None, topic=TOPIC):
        command, usual_roles = LIBRARIES[library]
        name, roles = name or library, roles or usual_roles
        env = os.environ | settings | {"NAME": name, "TOPIC": topic, "FEED": FEED}
        super().__init__(name, [*command(), *roles], directory, env=env, cwd=directory)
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


class Connect:
    """A worker of Kafka Connect that copies a growing file through a topic. Its progress is the growth of the copy."""

    def __init__(self, settings, directory, name):
        self.prefix = f"{TOPIC}-{name}"
        client = settings.get("JAVA_SETTINGS", "").splitlines()
        lines = [role + line for role in ("", "producer.", "consumer.", "admin.") for line in client]
        lines += [f"{kind}.storage.topic={self.prefix}-{kind}" for kind in ("config", "offset", "status")]
        lines += [f"{kind}.storage.replication.factor=-1" for kind in ("config", "offset", "status")]
        lines += [f"group.id={self.prefix}", "offset.storage.partitions=3", "status.storage.partitions=3"]
        self.worker = Worker(name, settings["BOOTSTRAP"], directory, "\n".join(lines))
        self.source, self.sink = directory / f"{name}.in", directory / f"{name}.out"
        self.applications = {CONNECT: Application(name, CONNECT)}

    def start(self):
        self.source.touch()
        self.sink.touch()
        self.worker.daemon.start()
        threading.Thread(target=self._run, daemon=True).start()

    def kill(self):
        self.worker.daemon.kill()

    def _run(self):
        self.worker.wait_ready(300)
        for kind, file, key in ("Source", self.source, "topic"), ("Sink", self.sink, "topics"):
            config = {"connector.class": f"FileStream{kind}", "file": str(file), key: self.prefix}
            status, response = self.worker.call("PUT", f"/connectors/{self.prefix}-{kind}/config", config)
            check(status == 201, f"Connect refused the connector: {response}")
        with self.source.open("ab", buffering=0) as source, self.sink.open() as sink:
            unread = ""
            for number in itertools.takewhile(lambda _: self.worker.daemon.running(), itertools.count()):
                source.write(f"{number}\n".encode())
                *lines, unread = (unread + sink.read()).split("\n")
                for line in lines:
                    self.applications[CONNECT].note("read", f"0 {line}")
                time.sleep(0.1)


def start(stage, library, settings, name):
    """Starts the library's applications, and returns their program."""
    program = Connect(settings, stage.work, name) if library == CONNECT else Program(library, settings, stage.work, name)
    return stage.start(program)


def start_feed(stage, settings):
    return stage.start(Program("librdkafka", settings, stage.work, name="feed", roles=["producer"], topic=FEED))
