"""Two clusters with SCRAM and ACLs, replica links in both directions, and an application that knows what it wrote and read.

Each cluster has a plain listener for the test itself, and a SCRAM listener for the users `mirror` and `app`."""
import collections
import contextlib
import itertools
import json
import subprocess
import threading

import confluent_kafka as ck
from harness import kcat
from harness.kafka_jars import KafkaBroker
from harness.processes import Daemon, free_ports
from harness.waiting import wait_for

SECONDS, PARTITIONS, PASSWORD = 180, 2, "for-this-test"
AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
OPTIONS = {"authorizer.class.name": AUTHORIZER, "allow.everyone.if.no.acl.found": True, "auto.create.topics.enable": False,
           "log.cleaner.backoff.ms": 500}
CLUSTER_IDS = {"east": "AQIDBAUGBwgJCgsMDQ4PEA", "west": "BQYHCAkKCwwNDg8QERITFA"}
OTHER = {"east": "west", "west": "east"}


class Site:
    """`kind` is kafka, sealane, or stand-in: a Sealane broker that is declared as Kafka and serves the mirror only Kafka's APIs."""

    def __init__(self, workspace, name, kind, size):
        self.name, self.kind, size = name, kind, size if kind == "kafka" else 1
        ports = [f"127.0.0.1:{port}" for port in free_ports(3 * size)]
        plain, self.logins, voters = ports[0::3], ports[1::3], ports[2::3]
        self.plain, self.daemons = ",".join(plain), []
        self.tls = {"security.protocol": "sasl_ssl", "ssl.ca.location": str(workspace.path("pki/here/ca.crt"))} if kind == "sealane" else {}
        if kind == "stand-in":
            listeners = [{"name": "plain", "address": plain[0]},
                         {"name": "login", "address": self.logins[0], "sasl": {"enabled.mechanisms": ["SCRAM-SHA-512"]}}]  # fmt: skip
            self.daemons.append(workspace.broker(name))
            config = {"node.id": 1, "log.dir": str(workspace.path(name)), "listeners": listeners} | OPTIONS
            self.daemons[0].config.write_text(json.dumps(config))
        if kind == "sealane":
            command = [workspace.binaries / "sealane-broker", "--config=broker.yaml"]
            self.daemons.append(workspace.add(Daemon(name, command, workspace.directory, cwd=workspace.path(f"hosts/{name}-1"))))
        for node in range(size if kind == "kafka" else 0):
            self.broker = KafkaBroker(workspace.directory, f"{name}{node}", CLUSTER_IDS[name], "4.4", heeds_rights=True)
            self.broker.require_scram(plain[node], self.logins[node], voters, node)
            self.broker.format()
            self.daemons.append(workspace.add(self.broker.daemon))

    def start(self):
        for daemon in self.daemons:
            daemon.start()

    def wait_ready(self):
        def is_ready():
            listed = kcat.kcat(self.plain, "-L", "-m", 2)
            return f"{len(self.daemons)} brokers" in listed and "leader -1" not in listed

        self.daemons[0].wait_until(is_ready, 3 * SECONDS)

    def kill(self):
        for daemon in self.daemons:
            daemon.kill()

    def described(self, fence):
        cluster = {"name": self.name, "domain": "here", "datacenter": self.name}
        if self.kind == "sealane":
            listeners = [
                {"name": "tls", "address": f"127.0.0.1:{free_ports(1)[0]}"}, {"name": "plain", "tls": "none", "address": self.plain},
                {"name": "login", "address": self.logins[0], "sasl": {"mechanisms": ["SCRAM-SHA-512"]}},
            ]  # fmt: skip
            return cluster | {"options": OPTIONS, "brokers": [{"id": 1, "listeners": listeners}]}
        sasl = {"mechanism": "SCRAM-SHA-512", "user": "mirror", "secret_file": "password"}
        return cluster | {"kind": "kafka", "tls": "none", "bootstrap": self.logins, "sasl": sasl, "fence": fence}

    def client(self):
        return {
            "bootstrap.servers": ",".join(self.logins), "security.protocol": "sasl_plaintext", "sasl.mechanism": "SCRAM-SHA-512",
            "sasl.username": "app", "sasl.password": PASSWORD, "log_level": 0,
        } | self.tls  # fmt: skip

    def values(self, topic, form="%s"):
        return kcat.must_read(self.plain, topic, "-Z", "-f", form + "\n", "-X", "fetch.wait.max.ms=20")

    def accepts(self, topic, value, key=None, user="app"):
        errors = []
        producer = ck.Producer(self.client() | {"sasl.username": user, "message.timeout.ms": 1000 * SECONDS})
        producer.produce(topic, value, key, partition=0, on_delivery=lambda error, _: errors.append(error))
        producer.flush()
        return errors[0] is None


class KafkaSites:
    def __init__(self, workspace, kinds, size=1, fence="acls", users=("mirror", "app"), outbound=()):
        self.workspace = workspace
        self.sites = {name: Site(workspace, name, kind, size) for name, kind in zip(OTHER, kinds, strict=True)}
        workspace.write("password", PASSWORD).chmod(0o600)
        link = {"kind": "replica", "topics": ["shop.*", "drill.*"], "groups": ["*"], "acls": True, "detection": "1s"}
        self.topology = workspace.write("topology.yaml", json.dumps({
            "version": 1, "name": "estate", "paths": {"data": str(workspace.directory), "run": str(workspace.directory)},
            "domains": [{"name": "here"}], "clusters": [site.described(fence) for site in self.sites.values()],
            "datacenters": [{"name": name} for name in OTHER],
            "links": [{"from": source, "to": target} | link | dict(outbound if source == "east" else ())
                      for source, target in OTHER.items()],
            "mirrors": [{"domain": "here", "admin": f"127.0.0.1:{free_ports(1)[0]}"}],
        }))  # fmt: skip
        if "sealane" in kinds:
            self.must("domain", "ca", "here")
            self.must("domain", "issue", "here")
        self.must("topology", "render", f"--to={workspace.path('hosts')}")
        home = workspace.path("hosts/mirror-here")
        command = [workspace.binaries / "sealane-mirror", f"--config={next(home.glob('mirror/*.yaml'))}"]
        self.mirror = workspace.add(Daemon("mirror", command, workspace.directory, cwd=home))
        for site in self.sites.values():
            site.start()
        for name, site in self.sites.items():
            site.wait_ready()
            for user in ("mirror", "app") if name == "east" else users:
                self.at(name, "user", "set", user, f"--password-file={workspace.path('password')}")
            self.allow(name, "mirror", "all", "--topic=*", "--group=*", "--transactional-id=sealane-*")
            for user in {"kafka": [], "stand-in": ["ANONYMOUS"], "sealane": ["ANONYMOUS", "CN=mirror,O=here"]}[site.kind]:
                self.allow(name, user, "all", "--cluster-wide", "--topic=*", "--group=*")
            self.allow(name, "mirror", "alter", "--cluster-wide")
        # The application's ACLs reach west only over the link.
        self.allow("east", "app", "read,write", "--topic=shop.*")
        self.allow("east", "app", "read", "--group=shop.*")
        self.allow("east", "app", "write", "--transactional-id=shop.*")

    def at(self, name, *words):
        return self.workspace.must(*words, f"--bootstrap={self.sites[name].plain}", f"--timeout={SECONDS}s", timeout=2 * SECONDS)

    def allow(self, name, user, operations, *resources):
        for resource in resources:
            pattern = [resource[:-1], "--prefixed"] if resource[-1] == "*" and resource[-2] != "=" else [resource]
            self.at(name, "acl", "add", f"--allow-principal=User:{user}", f"--operation={operations}", *pattern)

    def run(self, *words, seconds=2 * SECONDS):
        """Returns the exit code and the output. After `seconds` the command is killed with SIGKILL."""
        try:
            code, output = self.workspace.sealane(*words, f"--topology={self.topology}", timeout=seconds)
        except subprocess.TimeoutExpired:
            code, output = -9, ""
        if "status" not in words:
            print(f"$ sealane {' '.join(words)} [{code}]\n{output}", flush=True)
        return code, output

    def must(self, *words):
        code, output = self.run(*words)
        assert code == 0, output
        return output

    def finish(self, *words):
        """Reruns a command until it succeeds, as its messages ask an operator to."""
        outputs = []

        def succeeds():
            code, output = self.run(*words, "--yes")
            outputs.append(output)
            return code == 0

        wait_for(" ".join(words), succeeds, SECONDS, lambda: outputs[-1], pause=1)
        return "".join(outputs)

    def status(self, source):
        return json.loads(self.run("link", "status", f"--link={source}->{OTHER[source]}", "--output=json")[1])["links"][0]

    def wait_in_sync(self, source):
        def is_in_sync():
            status = self.status(source)
            return (status["verdict"], status["lag"], status["cause"] or None) == ("OK", 0, None)

        wait_for(f"{OTHER[source]} follows {source}", is_in_sync, SECONDS, lambda: self.status(source), pause=0.5)


class Application:
    """Writes transactions with random timestamps, and aborts every fourth. Its group always lags."""

    def __init__(self, topic, rng):
        self.topic, self.rng, self.numbers = topic, rng, itertools.count()
        self.committed, self.in_doubt, self.read = set(), set(), collections.Counter()

    def write(self, site, transactions, stop=None):
        """Returns the committed values. With `stop`, it writes slowly until that is set or the cluster refuses it."""
        producer, before = ck.Producer(site.client() | {"transactional.id": f"{self.topic}.writer"}), set(self.committed)
        producer.init_transactions(SECONDS)
        producer.list_topics(self.topic, SECONDS)
        try:
            for turn in range(transactions):
                self._transact(producer, commits=turn % 4 != 2, seconds=5 if stop else SECONDS)
                if stop and stop.wait(0.2):
                    break
        except ck.KafkaException:
            if not stop:
                raise
            ck.Producer(site.client() | {"transactional.id": f"{self.topic}.writer"}).init_transactions(SECONDS)  # aborts
        return self.committed - before

    def _transact(self, producer, commits, seconds):
        values = [f"r{next(self.numbers)}" for _ in range(self.rng.randint(2, 6))]
        producer.begin_transaction()
        for index, value in enumerate(values):
            producer.produce(self.topic, value, partition=index % PARTITIONS, timestamp=self.rng.randint(1, 10**12))
        if not commits:
            producer.flush(seconds)
            producer.abort_transaction(seconds)
            return
        self.in_doubt.update(values)
        producer.commit_transaction(seconds)
        self.in_doubt.difference_update(values)
        self.committed.update(values)

    @contextlib.contextmanager
    def writing(self, site):
        stop = threading.Event()
        writer = threading.Thread(target=self.write, args=(site, 10**6, stop))
        writer.start()
        try:
            yield
        finally:
            stop.set()
            writer.join()

    def _offsets(self, consumer):
        with contextlib.suppress(ck.KafkaException):
            return consumer.committed([ck.TopicPartition(self.topic, index) for index in range(PARTITIONS)], SECONDS)

    def consume(self, site, count=None):
        """Reads on from the group's offsets, to the end or for `count` records, and commits. Returns the values."""
        settings = {"group.id": f"{self.topic}.readers", "enable.auto.commit": False, "enable.partition.eof": True, "fetch.wait.max.ms": 20}
        values, ended, offsets = [], set(), {}
        with contextlib.closing(ck.Consumer(site.client() | settings | {"auto.offset.reset": "error"})) as consumer:
            places = wait_for("the group has a coordinator", lambda: self._offsets(consumer), SECONDS, pause=0.5)
            consumer.assign([ck.TopicPartition(self.topic, place.partition, max(place.offset, 0)) for place in places])
            while len(ended) < PARTITIONS and len(values) != count:
                record = consumer.poll(SECONDS)
                if record.error():
                    assert record.error().name() == "_PARTITION_EOF", record.error()
                    ended.add(record.partition())
                    continue
                values.append(record.value().decode())
                offsets[record.partition()] = record.offset() + 1
            if offsets:
                consumer.commit(offsets=[ck.TopicPartition(self.topic, *place) for place in offsets.items()], asynchronous=False)
        self.read.update(values)
        return values
