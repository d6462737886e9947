"""Apache Kafka as the peer: its jars from Maven, one broker or three (KRaft, combined roles). Flags of the
JVM are those of its own start scripts; they may be overridden by the variables that these scripts read."""

import os
import re
import shlex
import subprocess
import tempfile

from driver import warm_up
from driver.broker_peer import BrokerPeer
from harness.certificates import bundle
from harness.failures import Failed
from harness.processes import Daemon, free_ports
from harness.programs import ROOT
from harness.setting_up import TOOLS, maven

POM = ROOT / "tests/bench/kafka/pom.xml"
JARS = TOOLS / "kafka-peer"
CLUSTER_ID = "4L6g3nShT-eMCtK--X86sw"
PERFORMANCE = ("-server -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 "
               "-XX:+ExplicitGCInvokesConcurrent -XX:MaxInlineLevel=15 -Djava.awt.headless=true")
BROKER_HEAP = "-Xmx1G -Xms1G"
REPLICAS_A_GB = 10_000  # with each so many in the cluster, its brokers may take another GB of heap
TOOL_HEAP = "-Xmx512M"


def set_up():
    """Fetches the jars of the POM, and returns their version of Kafka."""
    maven(JARS.name, pom=POM)
    return re.search(r"<kafka>([^<]*)</kafka>", POM.read_text()).group(1)


def java(main, *words, heap=TOOL_HEAP):
    heap = shlex.split(os.environ.get("KAFKA_HEAP_OPTS", heap))
    flags = shlex.split(os.environ.get("KAFKA_JVM_PERFORMANCE_OPTS", PERFORMANCE))
    return ["java", *heap, *flags, "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", "-cp", f"{JARS}/jars/*", main,
            *map(str, words)]


def run_tool(main, *words, patience=60):
    """What a program of Kafka's says; its last words when it fails."""
    try:
        done = subprocess.run(java(main, *words), capture_output=True, text=True, timeout=patience, check=False)
    except subprocess.TimeoutExpired as late:
        raise Failed(f"{main}: nothing within {patience} s") from late
    if done.returncode != 0:
        said = (done.stderr or done.stdout).strip().splitlines()
        causes = [line for line in said if not line.startswith("\t")]
        raise Failed(f"{main}: {causes[-1] if causes else 'failed'}")
    return done.stdout


class KafkaNode(Daemon):
    stop_seconds = 120  # a clean shutdown with many partitions is slow

    def __init__(self, directory, number, ports, domain, hosts=None, more_settings=None):
        """`ports`: of plain clients, of TLS clients and of the controller, for each node. `hosts` are on loopback by default."""
        hosts = hosts or ["127.0.0.1"] * len(ports)
        super().__init__("kafka", None, directory)
        self.number, self.data = number, self.directory / "data"
        self.heap, self.wrapper = BROKER_HEAP, []
        key_store = bundle(domain.directory, "kafka-server.pem", "server.key", "server.pem", "ca.pem")
        plain, tls, controller = (f"{hosts[number - 1]}:{port}" for port in ports[number - 1])
        self.bootstrap, self.tls_address, replicas = plain, tls, len(ports)
        settings = {
            "process.roles": "broker,controller", "node.id": number,
            "controller.quorum.voters": ",".join(f"{i + 1}@{hosts[i]}:{port[2]}" for i, port in enumerate(ports)),
            "listeners": f"PLAINTEXT://{plain},SSL://{tls},CONTROLLER://{controller}",
            "advertised.listeners": f"PLAINTEXT://{plain},SSL://{tls}", "controller.listener.names": "CONTROLLER",
            "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT",
            "inter.broker.listener.name": "PLAINTEXT", "log.dirs": f"{directory}/data",
            # The same certificates and protocol as Sealane's.
            "ssl.keystore.type": "PEM", "ssl.keystore.location": key_store,
            "ssl.truststore.type": "PEM", "ssl.truststore.location": f"{domain.directory}/ca.pem",
            "ssl.client.auth": "required", "ssl.enabled.protocols": "TLSv1.3",
            # As in the server.properties that Kafka ships.
            "num.network.threads": 3, "num.io.threads": 8, "socket.send.buffer.bytes": 102400,
            "socket.receive.buffer.bytes": 102400, "socket.request.max.bytes": 104857600,
            "num.recovery.threads.per.data.dir": 2, "log.segment.bytes": 1073741824,
            # As many as there are brokers.
            "offsets.topic.replication.factor": replicas, "transaction.state.log.replication.factor": replicas,
            "transaction.state.log.min.isr": max(1, replicas - 1), "default.replication.factor": replicas,
            "min.insync.replicas": max(1, replicas - 1), "group.initial.rebalance.delay.ms": 0,
            "file.delete.delay.ms": 1000,
        } | (more_settings or {})
        self.properties = f"{directory}/server.properties"
        with open(self.properties, "w", encoding="utf-8") as file:
            file.writelines(f"{key}={value}\n" for key, value in settings.items())
        run_tool("kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", self.properties)

    def spawn(self):
        self.command = [*self.wrapper, *java("kafka.Kafka", self.properties, heap=self.heap)]
        super().spawn()


class KafkaPeer(BrokerPeer):
    name = "kafka"
    warm_ups = warm_up.NEW_BROKER_ROUNDS

    def __init__(self, bench, brokers, hosts=None, more_settings=None):
        directory = tempfile.mkdtemp(prefix="kafka-", dir=bench.directory)
        free = free_ports(3 * brokers)
        ports = list(zip(free[:brokers], free[brokers:2 * brokers], free[2 * brokers:]))
        nodes = [KafkaNode(f"{directory}/{n}", n, ports, bench.domain, hosts, more_settings) for n in range(1, brokers + 1)]
        super().__init__(directory, nodes, bench.domain)

    def sized_for(self, partitions):
        for node in self.nodes:
            node.heap = f"-Xmx{1 + partitions * len(self.nodes) // REPLICAS_A_GB}G -Xms1G"
        return self

    def flush_flag(self):
        return ["--flush="]  # it has no such setting of a topic

    @staticmethod
    def durability(synced):
        """Settings of a topic: acknowledged when synced, or from the page cache, which is its default."""
        return [("flush.messages", "1")] if synced else []
