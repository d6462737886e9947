"""A consumer group moves between Apache Kafka and Sealane, which mirror each other with prefixes.

The group reads at each cluster in turn with auto.offset.reset=error, and must get every record once. Kafka's own
tool then resets it at each cluster while the mirror is down, and the restarted mirror must leave the reset alone.
"""
import json

import pytest
from harness import kcat
from harness.kafka_jars import GROUPS, KafkaBroker, run_tool, set_up_tools
from harness.pair import Link, Pair
from harness.waiting import wait_for

OTHER = {"kafka": "sealane", "sealane": "kafka"}


def offsets(pair, site, group="billing"):
    code, output = pair.bench.sealane("group", "describe", group, f"--bootstrap={pair.address(site)}", "--output=json")
    return {row["topic"]: row["committed"] for row in json.loads(output)["offsets"]} if code == 0 else {}


def consume(pair, site, *options, group="billing"):
    return sorted(kcat.kcat(pair.address(site), "-G", group, *options, "-e", "-q", "bills", f"{OTHER[site]}.bills").split())


def produce(pair, turn):
    """Writes ten records at each cluster, and returns them when both clusters have them all."""
    written = {site: [f"{site}-{turn}-{number}" for number in range(10)] for site in OTHER}
    for site, values in written.items():
        assert pair.accepts(site, "bills", values)
    wait_for("both copies", lambda: all(written[site][-1] in pair.values(OTHER[site], f"{site}.bills") for site in OTHER), 120)
    return sorted(written["kafka"] + written["sealane"])


def moves(checks, pair):
    for turn, site in enumerate(["kafka", "sealane", "kafka", "sealane"]):
        written, before = produce(pair, turn), offsets(pair, OTHER[site])
        reset = f"auto.offset.reset={'error' if turn else 'earliest'}"
        checks.equal(f"at {site} the group reads the 20 new records", consume(pair, site, "-X", reset), written)
        moved = lambda site=site, before=before: len(offsets(pair, OTHER[site]).items() - before.items())  # noqa: E731
        checks.settles(f"both offsets arrive at {OTHER[site]}", moved, 2)


def resets(checks, pair, mirror):
    for site in OTHER:
        mirror.kill()
        reset = ["--group", "billing", "--reset-offsets", "--to-offset", "1", "--all-topics", "--execute", "--timeout", "60000"]
        run_tool(GROUPS, "--bootstrap-server", pair.address(site), *reset)
        wanted = {"bills": 1, f"{OTHER[site]}.bills": 1}
        checks.equal(f"the group is reset at {site}", offsets(pair, site), wanted)
        consume(pair, OTHER[site], "-X", "auto.offset.reset=earliest", group=f"after-{site}")
        mirror.start()
        arrived = lambda site=site: len(offsets(pair, site, f"after-{site}"))  # noqa: E731
        checks.settles("the restarted mirror replicates another group", arrived, 2)
        checks.equal("and leaves the reset alone", offsets(pair, site), wanted)
        # A reset is also a commit. If the opposite link first saw it after the next reset, it would count as the newer one.
        for group in f"first-{site}", f"second-{site}":
            consume(pair, site, "-X", "auto.offset.reset=earliest", group=group)
            wait_for("a round of the opposite link", lambda site=site, group=group: len(offsets(pair, OTHER[site], group)) == 2, 60)


@pytest.mark.long
def test_a_group_moves_between_kafka_and_sealane(stage, workspace):
    set_up_tools()
    kafka = KafkaBroker(stage.work)
    kafka.start(stage)
    kafka.wait_ready()
    links = [Link(f"{source}->{target}", "aggregate", "bills", source, target, target_topic=source + ".{topic}", groups="*")
             for source, target in OTHER.items()]  # fmt: skip
    pair = Pair(workspace, links, domain="test", running={"kafka": kafka}).start()
    pair.sealane("topic", "create", "bills", "--cluster=sealane")
    moves(stage.checks, pair)
    resets(stage.checks, pair, pair.writer)
