"""Admin clients of five libraries stay connected through the switchovers and the failover of a pair.

    tests/run -m long -s tests/interop/test_pair_admin.py

A program reads lines "API TOPIC BROKER", makes that call with the library's default settings, and prints "ok" or "failed WHY".
It keeps one client for each API, so that every API meets a client that still knows the old controller. With REFRESHES_METADATA,
librdkafka and sarama get the setting that the manual advises.
"""
import math
import os
import select
import subprocess

import pytest
from harness.setting_up import CLIENTS, go, python
from harness.sites import PAIR, USER, Sites
from harness.waiting import wait_for
from support.applications import java_program

APIS = ("create", "grow", "configure", "elect", "reassign", "list-reassignments", "delete-acls", "set-user", "delete")
LACKING = {("librdkafka", "reassign"), ("librdkafka", "list-reassignments")}
# These three are the limits that "Admin clients" in the manual lists.
SENT_TO_ANY_BROKER = {("sarama", "configure"), *(("kafka-python", api) for api in ("configure", "delete-acls", "set-user"))}
KEEP_THEIR_CONTROLLER = {("sarama", "reassign"), ("sarama", "set-user")}
FOLLOW_A_LOST_CONTROLLER = ("java", "franz-go")
NODE_IDS = {"korea": 1, "tokyo": 10001}
CALL_SECONDS = 90


@pytest.fixture(scope="module")
def commands():
    return {
        "java": java_program("java4", "SteadyAdmin"),
        "librdkafka": [python(), CLIENTS / "admin_client.py", "confluent-kafka"],
        "franz-go": [go("go"), "franz", "steady-admin"],
        "sarama": [go("go"), "sarama", "steady-admin"],
        "kafka-python": [python(), CLIENTS / "admin_client.py", "kafka-python"],
    }


class Administrator:
    """The program of one library."""

    def __init__(self, stage, sites, library, command, more=None):
        self.library = library
        environment = os.environ | sites.client_settings(short_timeouts=False) | {"NAME": library} | (more or {})
        log = stage.ends.enter_context((stage.work / f"{library}.log").open("a"))
        self.process = stage.ends.enter_context(subprocess.Popen(
            command, env=environment, cwd=sites.reader.work, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True
        ))  # fmt: skip
        stage.ends.callback(self.process.kill)

    def call(self, api, topic, primary):
        print(api, topic, NODE_IDS[primary], file=self.process.stdin, flush=True)
        assert select.select([self.process.stdout], [], [], CALL_SECONDS)[0], f"{self.library} hangs in {api}"
        reply = self.process.stdout.readline().strip()
        assert reply, f"{self.library} has ended in {api}"
        return reply

    def failures(self, api, topic, primary):
        """Repeats the call until it succeeds, and returns the errors until then."""
        replies = []
        wait_for(f"{self.library} follows in {api}", lambda: replies.append(self.call(api, topic, primary)) or replies[-1] == "ok",
                 CALL_SECONDS, lambda: replies[-1])  # fmt: skip
        return replies[:-1]

    def administer(self, event, primary, most_failures, skipped=()):
        """Takes a new topic through every API."""
        for api in APIS:
            if (self.library, api) not in {*LACKING, *skipped}:
                errors = self.failures(api, f"orders-{self.library}-{event}", primary)
                assert len(errors) <= most_failures(self.library, api), (event, self.library, api, errors)


def in_a_switchover(library, api):
    if (library, api) in SENT_TO_ANY_BROKER:
        return math.inf
    return 2 if library == "librdkafka" else 0


def in_a_failover(library, _api):
    return 0 if library in FOLLOW_A_LOST_CONTROLLER else math.inf


@pytest.mark.long
@pytest.mark.root
def test_admin_clients_follow_the_primary(commands, sandboxed, stage, reader):
    sites = Sites(reader, brokers=1)
    sites.become_a_pair_with_scram(second_addresses=False, synchronous=["*"])
    reader.do(f"sealane acl add --pair={PAIR} --allow-principal=User:{USER} --operation=all --cluster-wide")
    usual = [Administrator(stage, sites, *one) for one in commands.items()]

    def wait_in_sync():
        wait_for("the pair is in sync", lambda: sites.sealane("pair", "status", "--exit-code")[0] == 0, 120, sites.status, 1)

    for one in usual:
        one.administer("start", "korea", in_a_switchover)
    for primary in "tokyo", "korea":
        wait_in_sync()
        sites.must("pair", "switchover", PAIR, primary, "--yes")
        sites.wait_ready()
        for one in usual:
            one.administer(primary, primary, in_a_switchover, KEEP_THEIR_CONTROLLER)

    advised = [Administrator(stage, sites, one, commands[one], {"REFRESHES_METADATA": "1"}) for one in ("librdkafka", "sarama")]
    for one in advised:
        one.administer("advised", "korea", in_a_switchover)
    wait_in_sync()
    sites.kill("korea")
    sites.must("pair", "failover", PAIR, "tokyo", "--yes")
    for one in [one for one in usual if one.library in FOLLOW_A_LOST_CONTROLLER] + advised:
        one.administer("failover", "tokyo", in_a_failover)

    # The others follow when their old controller responds again. kafka-python does not if it has refreshed its metadata meanwhile.
    usual = [Administrator(stage, sites, one.library, commands[one.library]) if one.library == "kafka-python" else one for one in usual]
    sites.start("korea")
    sites.must("pair", "rejoin", PAIR, "--yes")
    wait_in_sync()
    for one in usual:
        one.administer("rejoin", "tokyo", in_a_failover, KEEP_THEIR_CONTROLLER)
