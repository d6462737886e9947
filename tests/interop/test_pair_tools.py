"""The tools of Apache Kafka 4.4 give the same results at a pair, before and after a failover, as at one cluster.

    tests/run -m long tests/interop/test_pair_tools.py
"""
import json
import pathlib
import re
import subprocess

import pytest
from harness import kafka_jars
from harness.kafka_jars import CONFIGS, ELECT, GROUPS, LOG_DIRS, OFFSETS, PRODUCE, REASSIGN, TOPICS, TRANSACTIONS
from harness.sites import PAIR, USER, Sites
from harness.waiting import wait_for

ACLS = "org.apache.kafka.tools.AclCommand"
AUTHORIZER = "authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer\nallow.everyone.if.no.acl.found: true\n"
SETTINGS_FLAGS = {ELECT: "--admin.config", PRODUCE: "--producer.config"}
# NAME stands for the name of a topic, and of the group, user and transactional ID that use it.
CHANGES = [
    (TOPICS, "--create --topic NAME --partitions 1 --config min.insync.replicas=1 --config flush.ms=5"),
    (PRODUCE, "--topic NAME --num-records 5 --record-size 9 --throughput -1 --transactional-id NAME --transaction-duration-ms 50000"),
    (TOPICS, "--alter --topic NAME --partitions 2"),
    (CONFIGS, "--alter --topic NAME --add-config message.timestamp.before.max.ms=86400000 --delete-config flush.ms"),
    (CONFIGS, "--alter --user NAME --add-config SCRAM-SHA-512=[password=example]"),
    (CONFIGS, "--alter --user NAME --add-config producer_byte_rate=1000000"),
    (ACLS, "--add --allow-principal User:NAME --operation Read --operation Write --topic NAME.private"),
    (ACLS, "--remove --force --allow-principal User:NAME --operation Write --topic NAME.private"),
    (GROUPS, "--reset-offsets --group NAME --topic NAME:0 --to-offset 2 --execute"),
    (ELECT, "--election-type preferred --all-topic-partitions"),
]
# The last column is a part of the output at one cluster.
QUERIES = [
    (TOPICS, "--list --exclude-internal", "NAME"),
    (TOPICS, "--describe --topic NAME", "PartitionCount: 2"),
    (CONFIGS, "--describe --all --topic NAME", "message.timestamp.before.max.ms=86400000"),
    (CONFIGS, "--describe --broker-defaults", "log.retention.ms=7776000000"),
    (CONFIGS, "--describe --user NAME", "SCRAM-SHA-512"),
    (ACLS, "--list --topic NAME.private", "operation=READ"),
    (GROUPS, "--list", "NAME"),
    (GROUPS, "--describe --group NAME", "NAME NAME 0 2 6 4"),
    (OFFSETS, "--topic NAME", "NAME:0:6"),
    (TRANSACTIONS, "list", "CompleteCommit"),
    (TRANSACTIONS, "describe --transactional-id NAME", "CompleteCommit"),
    (TRANSACTIONS, "describe-producers --topic NAME --partition 0", "None"),
    (TRANSACTIONS, "find-hanging --topic NAME", "ProducerId"),
    (REASSIGN, "--list", "No partition reassignments"),
    (LOG_DIRS, "--describe --topic-list NAME", "NAME-1"),
]


@pytest.fixture(scope="module")
def jars():
    kafka_jars.set_up_broker("4.4")
    return kafka_jars.class_path(kafka_jars.VERSIONS["4.4"])


def comparable(tool, output):
    """Returns the sorted lines without what differs between any two clusters: IDs, epochs, times, rates and paths."""
    if tool == PRODUCE:
        return re.findall(r"\d+ records sent", output)[-1:]
    if tool == LOG_DIRS:
        brokers = json.loads(output[output.index("{") :])["brokers"]
        return sorted(one["partition"] for broker in brokers for folder in broker["logDirs"] for one in folder["partitions"])
    output = re.sub(r"TopicId: \S+", "", re.sub(r"\b10001\b", "1", output))
    rows = [line.split() for line in output.splitlines() if line.strip() and not line.startswith("SLF4J")]
    if tool == TRANSACTIONS:
        varies = [re.search("ProducerId|CoordinatorEpoch|Timestamp|StartTime|Duration", title) for title in rows[0]]
        rows[1:] = [["-" if hidden else cell for cell, hidden in zip(row, varies, strict=False)] for row in rows[1:]]
    return sorted(map(" ".join, rows))


class Target:
    """A cluster or a pair, as the tools in `jvm` reach it."""

    def __init__(self, jvm, file, bootstrap, settings=""):
        self.jvm, self.file, self.bootstrap = jvm, file, bootstrap
        file.write_text(f"{settings}\nbootstrap.servers={bootstrap}\n")

    def run(self, tool, arguments):
        server = [] if tool == PRODUCE else ["--bootstrap-server", self.bootstrap]
        words = [kafka_jars.RENAMED.get(tool, tool), *server, SETTINGS_FLAGS.get(tool, "--command-config"), self.file, *arguments.split()]
        print(*words, sep="\t", file=self.jvm.stdin, flush=True)
        output = ""
        while (line := self.jvm.stdout.readline()) and not line.startswith("exit "):
            output += line
        assert line == "exit 0\n", f"{tool} {arguments} at {self.bootstrap}: {output}"
        return comparable(tool, output)


def compare_changes(single, pair, name):
    for tool, template in CHANGES:
        arguments = template.replace("NAME", name)
        assert pair.run(tool, arguments) == single.run(tool, arguments), arguments


def compare_queries(single, pair, name):
    for tool, template, part in QUERIES:
        arguments = template.replace("NAME", name)
        expected = single.run(tool, arguments)
        assert part.replace("NAME", name) in "\n".join(expected), arguments
        assert pair.run(tool, arguments) == expected, arguments


@pytest.mark.long
@pytest.mark.root
def test_kafka_tools_at_a_pair(jars, sandboxed, stage, workspace, reader):
    sites = Sites(reader, brokers=1)
    sites.become_a_pair_with_scram(second_addresses=False, synchronous=["*"])
    reader.do(f"sealane acl add --pair={PAIR} --allow-principal=User:{USER} --operation=all --cluster-wide")
    broker = workspace.broker("single", AUTHORIZER).start()
    retention = "cluster", "config", "set", "log.retention.ms=7776000000"
    workspace.must(*retention, f"--bootstrap={broker.address()}")
    assert f"--pair={PAIR}" in sites.must(*retention, "--cluster=korea")
    assert "log.retention.ms" in "".join(sites.status()["warnings"])
    sites.must(*retention, f"--pair={PAIR}")
    assert "log.retention.ms" not in "".join(sites.status()["warnings"])

    command = kafka_jars.java("-cp", jars, pathlib.Path(__file__).parent / "support" / "ToolShell.java")
    jvm = stage.ends.enter_context(subprocess.Popen(command, cwd=reader.work, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
    stage.ends.callback(jvm.kill)
    settings = sites.client_settings(short_timeouts=False)
    single = Target(jvm, stage.work / "single.properties", broker.address())
    korea, tokyo = (
        Target(jvm, stage.work / f"site{index}.properties", address, settings["JAVA_SETTINGS"])
        for index, address in enumerate(settings["BOOTSTRAP"].split(","))
    )
    compare_changes(single, tokyo, "orders-before")
    compare_queries(single, korea, "orders-before")
    compare_queries(single, tokyo, "orders-before")

    wait_for("the pair is in sync", lambda: sites.sealane("pair", "status", "--exit-code")[0] == 0, 120, sites.status, 1)
    sites.kill("korea")
    sites.must("pair", "failover", PAIR, "tokyo", "--yes")
    code, output = sites.sealane("cluster", "config", "set", "log.retention.ms=1", f"--pair={PAIR}")
    assert code != 0
    assert "nothing was done" in output
    compare_queries(single, tokyo, "orders-before")
    compare_changes(single, tokyo, "orders-after")
    compare_queries(single, tokyo, "orders-after")
