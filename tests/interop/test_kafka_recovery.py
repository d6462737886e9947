"""Switchover, failover, failback and waves with Apache Kafka on one side or both. librdkafka and kcat do the counting."""
import collections
import contextlib
import os
import random
import re

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition
from harness import kcat
from harness.kafka_jars import DUMP, set_up_broker
from harness.waiting import wait_for
from support.kafka_sites import OTHER, PARTITIONS, SECONDS, Application, KafkaSites

ORDERS, PRICES = "shop.orders", "shop.prices"
LONG = [pytest.mark.long, pytest.mark.timeout(3600)]


@pytest.fixture(scope="module", autouse=True)
def kafka_jars():
    set_up_broker("4.4")


class Trial:
    def __init__(self, workspace, seed, kinds, **options):
        self.rng = random.Random(seed)
        self.estate, self.app = KafkaSites(workspace, kinds, **options), Application(ORDERS, self.rng)
        self.sites, self.primary = self.estate.sites, "east"
        self.tails = {name: set() for name in OTHER}  # what each cluster had alone when it failed
        self.estate.at("east", "topic", "create", ORDERS, f"--partitions={PARTITIONS}", "--config=retention.ms=-1")
        self.estate.at("east", "topic", "create", PRICES, "--config=cleanup.policy=compact")
        self.estate.mirror.start()
        # There are more transactions than a position has ranges, so the group's offsets need the exact translation.
        self.app.write(self.sites["east"], 60)
        self.app.consume(self.sites["east"], 15)
        assert self.sites["east"].accepts(PRICES, "1", "tea")
        self.estate.wait_in_sync("east")

    def link(self):
        return f"{self.primary}->{OTHER[self.primary]}"

    def with_kills(self, seconds, *words):
        """Kills the command at a random point, and sometimes the mirror too. Then it reruns the command."""
        output = self.estate.run(*words, "--yes", seconds=self.rng.uniform(0.05, seconds))[1]
        if self.estate.mirror.running() and self.rng.random() < 0.7:
            self.estate.mirror.kill()
            self.estate.mirror.start()
        return output + self.estate.finish(*words)

    def switch_over(self, *flags):
        old = self.sites[self.primary]
        with self.app.writing(old):
            output = self.with_kills(5, "link", "switchover", self.link(), *flags)
        if old.kind != "sealane":
            assert f"{old.name} is fenced with ACLs" in output
            assert not old.accepts(ORDERS, "late")
        self.primary = OTHER[self.primary]
        self.app.write(self.sites[self.primary], 4)
        before = set(self.app.read)
        again = before & set(self.app.consume(self.sites[self.primary], 15))
        assert not again or any(self.tails.values()), "a switchover makes no group reread"
        self.count()

    def fail_over(self):
        link, old, new = self.link(), self.sites[self.primary], self.sites[OTHER[self.primary]]
        with self.app.writing(old):
            count = len(self.app.committed)
            wait_for("the link is busy", lambda: len(self.app.committed) > count + 8, SECONDS)
            self.estate.mirror.kill()
        self.app.write(old, 4)
        assert old.accepts(PRICES, "lost", "tea")
        assert old.accepts(PRICES, "lost", "coffee")
        at_old = set(old.values(ORDERS))
        old.kill()
        self.estate.mirror.start()
        output = self.with_kills(7, "link", "failover", link)
        assert old.kind == "sealane" or "it accepts writes until the mirrors have set" in output
        self.primary = new.name
        old.start()
        self.app.write(new, 4)
        self.app.consume(new, 15)
        old.wait_ready()
        self.with_kills(3, "link", "rejoin", link)
        self.tails[old.name] |= at_old - set(new.values(ORDERS))
        assert self.tails[old.name]
        self.count()
        latest = dict(pair.split("=") for pair in old.values(PRICES, "%k=%s"))
        assert {key: value for key, value in latest.items() if value != "NULL"} == {"tea": "1"}

    def count(self):
        self.estate.wait_in_sync(self.primary)
        lost = set().union(*self.tails.values())
        logs = {name: site.values(ORDERS, "%p:%s") for name, site in self.sites.items()}
        shared = []
        for name, log in logs.items():
            values = collections.Counter(line.split(":")[1] for line in log)
            assert max(values.values()) == 1, f"{name} has duplicates"
            assert self.app.committed - lost <= set(values) <= self.app.committed | self.app.in_doubt
            shared.append(sorted((line for line in log if line.split(":")[1] not in lost), key=lambda line: line[0]))
            if self.tails[name]:
                assert sorted(self.sites[name].values(f"salvage.{ORDERS}")) == sorted(self.tails[name])
        assert shared[0] == shared[1]
        standby = self.sites[OTHER[self.primary]]
        if standby.kind == "sealane":
            assert sorted(standby.values(ORDERS, "%p:%o:%s")) == sorted(self.sites[self.primary].values(ORDERS, "%p:%o:%s"))

    def end(self):
        self.app.consume(self.sites[self.primary])
        lost = set().union(*self.tails.values())
        assert not self.app.committed - lost - set(self.app.read), "the group has skipped records"
        self.estate.must("link", "verify")
        print(f"{len(self.app.committed)} committed, {len(lost)} salvaged, {self.app.read.total() - len(self.app.read)} reread")


@pytest.mark.parametrize(("east", "west", "size", "moves"), [
    ("stand-in", "stand-in", 1, "fs"),
    pytest.param("stand-in", "sealane", 1, "fssfs", marks=LONG),
    pytest.param("kafka", "kafka", 1, "ssfs", marks=LONG),
    # Three or six JVMs miss their own timeouts beside other tests.
    pytest.param("kafka", "kafka", 3, "sfs" * 5, marks=[*LONG, pytest.mark.serial]),
    pytest.param("kafka", "sealane", 3, "sfs" * 5, marks=[*LONG, pytest.mark.serial]),
])  # fmt: skip
def test_switchovers_and_failovers(workspace, seed, east, west, size, moves):
    trial = Trial(workspace, seed, (east, west), size=size)
    for move in moves:
        {"s": trial.switch_over, "f": trial.fail_over}[move]()
    trial.end()


@pytest.mark.long
@pytest.mark.parametrize("east", ["stand-in", "kafka"])
def test_waves_and_their_rollback(workspace, seed, east):
    trial = Trial(workspace, seed, (east, "sealane"), users=("app",) if east == "stand-in" else ())
    estate, kafka, sealane = trial.estate, *trial.sites.values()
    if east == "kafka":
        log = next(workspace.path("east0-data/__cluster_metadata-0").glob("*.log"))
        dump = workspace.write("dump", workspace.run(*kafka.broker.command(DUMP, "--cluster-metadata-decoder", "--files", log))[1])
        assert "2 users" in estate.at("west", "user", "import", dump)
    for price in "234":
        trial.switch_over(f"--topic={ORDERS}")
        assert kafka.accepts(PRICES, price, "tea")
        estate.wait_in_sync("east")
        assert sealane.values(PRICES)[-1] == price
    estate.must("link", "verify")
    estate.finish("link", "switchover", "east->west")
    assert sealane.accepts(PRICES, "5", "tea")
    trial.count()
    trial.switch_over(f"--topic={ORDERS}")
    assert sealane.accepts(PRICES, "6", "tea")
    assert not kafka.accepts(PRICES, "late", "tea")
    estate.wait_in_sync("west")
    estate.finish("link", "switchover", "west->east")
    trial.count()
    assert kafka.values(PRICES) == sealane.values(PRICES) == list("123456")
    trial.end()


def test_a_group_outside_the_link_that_acls_hide_is_unknown_and_does_not_disturb_a_switchover(workspace, seed):
    trial = Trial(workspace, seed, ("stand-in", "stand-in"), outbound={"groups": ["shop.*"]})
    for group in "other", "visible":
        with contextlib.closing(Consumer({"bootstrap.servers": trial.sites["east"].plain, "group.id": group})) as consumer:
            consumer.commit(offsets=[TopicPartition(PRICES, 0, 1)], asynchronous=False)
    trial.estate.at("east", "acl", "add", "--deny-principal=User:mirror", "--operation=all", "--group=other")
    assert "GROUP_AUTHORIZATION_FAILED" not in trial.estate.finish("link", "switchover", "east->west")
    status = trial.estate.must("link", "status", "--exit-code")
    assert "whether groups still use" not in status
    assert re.search("unknown whether groups outside the link still use east: .*ACLs hide other;", status)
    assert trial.estate.status("east")["groups_at_old_primary"] == []


@pytest.mark.long
def test_a_drill_names_the_acl_that_its_probe_group_lacks_before_it_begins(workspace):
    estate = KafkaSites(workspace, ("stand-in", "stand-in"), outbound={"groups": ["shop.*"]})
    estate.at("east", "topic", "create", ORDERS)
    estate.mirror.start()
    estate.wait_in_sync("east")
    denial = "--deny-principal=User:mirror", "--operation=all", "--group=drill.", "--prefixed"
    drill = "drill", "run", "--link=east->west", "--yes", f"--report={workspace.path('report')}"
    remedy = r"deny the probes their consumer group; allow Read .* 'drill\.' .* add drill\.\* to the groups of link east->west"
    estate.at("west", "acl", "add", *denial)
    code, output = estate.run(*drill, "--switchover")
    assert code == 78
    assert re.search(f"ACLs of west {remedy}", output)
    estate.at("east", "acl", "add", *denial)
    code, output = estate.run(*drill, "--rehearse")
    assert code == 3
    assert re.search(f"probes +FAILED +the ACLs of east and west {remedy}", output)
    assert "drill." not in estate.at("east", "topic", "list")
    for name in OTHER:
        estate.at(name, "acl", "remove", *denial)
    assert " 0 lost" in estate.run(*drill, "--rehearse")[1]


@pytest.mark.long
def test_an_unfenced_user_writes_to_the_standby(workspace, seed):
    trial = Trial(workspace, seed, ("stand-in", "stand-in"))
    estate, east, west = trial.estate, *trial.sites.values()
    assert all(west.accepts(ORDERS, value, user="mirror") for value in ("stray1", "stray2"))
    written = trial.app.write(east, 2)
    wait_for("the count", lambda: "written 2 records to shop.orders-0" in (estate.status("east")["cause"] or ""), SECONDS, pause=0.5)
    assert estate.status("east")["verdict"] == "BROKEN"
    assert "is BROKEN" in estate.run("link", "switchover", "east->west", "--yes")[1]
    assert "another producer has written" in estate.run("link", "verify")[1]
    assert "2 records kept" in estate.must("link", "rejoin", "east->west", "--yes")
    output = estate.must("salvage", "produce", "east->west", "--yes")
    assert re.search("twice", output)
    assert "2 records written to east" in output
    estate.wait_in_sync("east")
    assert written | {"stray1", "stray2"} <= set(west.values(ORDERS)) & set(east.values(ORDERS))
    estate.allow("west", "*", "write", f"--topic={PRICES}")
    status = estate.status("east")
    assert status["verdict"] == "STALLED"
    assert "west is not fenced: User:* may write shop.prices" in status["cause"]
    estate.at("west", "acl", "remove", "--allow-principal=User:*", "--operation=write", f"--topic={PRICES}")
    estate.wait_in_sync("east")
    estate.allow("east", "*", "write", f"--topic={ORDERS}")
    assert "User:* may write shop.orders" in estate.run("link", "switchover", "east->west", "--yes")[1]


@pytest.mark.long
@pytest.mark.parametrize("west", ["stand-in", "sealane"])
def test_the_new_primary_is_lost_before_the_rejoin(workspace, seed, west):
    trial = Trial(workspace, seed, ("stand-in", west))
    estate, sites = trial.estate, trial.sites
    estate.must("link", "failover", "east->west", "--force", "--yes")
    trial.tails["west"] = trial.app.write(sites["west"], 4)
    sites["west"].kill()
    estate.must("link", "failover", "west->east", "--yes")
    trial.app.write(sites["east"], 4)
    sites["west"].start()
    estate.finish("link", "rejoin", "east->west")
    trial.count()
    trial.switch_over()
    trial.end()


@pytest.mark.long
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("kinds", [("stand-in", "stand-in"), ("stand-in", "sealane"), ("kafka", "kafka")], ids="+".join)
def test_aborts_sites_and_a_failover_drill(workspace, seed, kinds):
    trial = Trial(workspace, seed, kinds)
    estate, app, east, west = trial.estate, trial.app, *trial.sites.values()
    # An open transaction keeps the switchover from ending.
    blocker = Producer(east.client() | {"transactional.id": "shop.blocker", "transaction.timeout.ms": 600_000})
    blocker.init_transactions(SECONDS)
    blocker.begin_transaction()
    blocker.produce(ORDERS, "aborted", partition=0)
    blocker.flush()
    assert "transaction" in estate.run("link", "switchover", "east->west", "--yes", "--timeout=15s")[1]
    assert not east.accepts(PRICES, "late", "tea")
    estate.finish("link", "switchover", "east->west", "--abort")
    assert east.accepts(PRICES, "1", "tea")
    blocker.abort_transaction(SECONDS)
    app.write(east, 4)
    trial.count()

    assert "east is fenced with ACLs" in estate.finish("site", "switchover", "east")
    assert not east.accepts(ORDERS, "late")
    trial.primary = "west"
    app.write(west, 4)
    trial.count()

    west.kill()
    estate.finish("site", "failover", "west")
    trial.primary = "east"
    app.write(east, 4)
    west.start()
    west.wait_ready()
    estate.finish("link", "rejoin", "west->east")
    trial.count()

    lose = f"--lose=kill -9 {east.daemons[0].process.pid}"
    code, output = estate.run("drill", "run", "--failover", "--link=east->west", lose, "--yes", f"--report={workspace.path('report')}")
    assert code == (0 if " 0 lost" in output else 3)
    assert workspace.path("report/report.html").exists()
    trial.primary = "west"
    app.write(west, 4)
    east.kill()
    east.start()
    east.wait_ready()
    estate.finish("link", "rejoin", "east->west")
    trial.count()
    trial.end()
    estate.must("link", "status", "--exit-code")


@pytest.mark.long
def test_a_rerun_of_a_site_failover_says_that_the_old_primary_is_not_fenced(workspace, seed):
    trial = Trial(workspace, seed, ("stand-in", "stand-in"), fence="manual")
    east = trial.sites["east"]
    east.kill()
    trial.estate.finish("site", "failover", "east")
    east.start()
    east.wait_ready()
    assert "east is not fenced, because it has fence: manual" in trial.estate.finish("site", "failover", "east")


@pytest.mark.long
def test_a_standby_that_kafka_or_its_admins_have_changed(workspace, seed):
    trial = Trial(workspace, seed, ("stand-in", "kafka"))
    estate, east, west = trial.estate, *trial.sites.values()
    estate.at("west", "topic", "create", "shop.own")
    wait_for("the new topic is fenced", lambda: not west.accepts("shop.own", "stray"), SECONDS, pause=0.5)
    assert west.accepts("shop.own", "stray", user="mirror")
    assert "shop.own: only the standby west has" in estate.status("east")["cause"]
    estate.at("west", "topic", "delete", "shop.own", "--yes")
    for name in OTHER:
        estate.at(name, "topic", "set", ORDERS, "retention.bytes=10000000000")
    estate.at("west", "topic", "trim", ORDERS, "--offset=end", "--yes")
    assert "west has deleted unexpired records" in estate.run("link", "switchover", "east->west", "--yes")[1]
    estate.at("west", "topic", "delete", ORDERS, "--yes")
    trial.count()

    # The standby loses the end of a log, but not the link's position.
    folder = workspace.path(f"west0-data/{ORDERS}-0")
    sizes = {segment: segment.stat().st_size for segment in folder.glob("*.log")}
    assert east.accepts(ORDERS, "lost")
    estate.wait_in_sync("east")
    west.kill()
    # The record may have begun a new segment.
    for segment in folder.glob("*.log"):
        os.truncate(segment, sizes.get(segment, 0))
    west.start()
    wait_for("the loss shows", lambda: "west has lost replicated" in (estate.status("east")["cause"] or ""), SECONDS, pause=0.5)
    estate.must("link", "failover", "east->west", "--force", "--yes")
    trial.primary, trial.tails["east"] = "west", {"lost"}
    trial.app.committed.add("lost")
    trial.app.write(west, 4)
    estate.must("link", "rejoin", "east->west", "--yes")
    trial.count()

    estate.at("west", "user", "delete", "app")
    wait_for("both mechanisms are removed", lambda: "app" not in estate.at("west", "user", "list"), SECONDS, pause=0.5)


@pytest.mark.long
def test_a_rollback_keeps_what_kafka_has_deleted_and_names_a_group_that_skips(workspace, seed):
    trial = Trial(workspace, seed, ("stand-in", "sealane"))
    estate, west = trial.estate, trial.sites["west"]
    trial.switch_over()
    estate.at("west", "group", "reset", "shop.replay", f"--topic={ORDERS}", "--offset=end", "--yes")
    wait_for("the group is replicated", lambda: "shop.replay" in estate.at("east", "group", "list"), SECONDS, pause=0.5)
    # A member at the standby keeps the link from rewinding its group.
    with contextlib.closing(Consumer(trial.sites["east"].client() | {"group.id": "shop.replay", "enable.auto.commit": False})) as member:
        member.subscribe([ORDERS])
        wait_for("the member has joined", lambda: member.poll(0.2) or member.assignment(), SECONDS)
        estate.at("west", "group", "reset", "shop.replay", f"--topic={ORDERS}", "--offset=beginning", "--yes")
        assert "group shop.replay skips records of shop.orders-0" in estate.finish("link", "switchover", "west->east")
    estate.wait_in_sync("east")
    estate.finish("link", "switchover", "east->west")
    trial.app.write(west, 4)
    estate.wait_in_sync("west")
    records = west.values(ORDERS)
    estate.at("east", "topic", "trim", ORDERS, "--offset=end", "--yes")
    estate.must("link", "failover", "west->east", "--force", "--yes")
    estate.must("link", "rejoin", "west->east", "--yes")
    assert sorted(west.values(f"salvage.{ORDERS}")) == sorted(records)
    estate.wait_in_sync("east")


@pytest.mark.long
@pytest.mark.parametrize("loses_kafka", [False, True])
def test_a_rollback_salvages_history_that_kafka_compacts_and_is_not_ok_before_its_rejoin(workspace, loses_kafka):
    estate = KafkaSites(workspace, ("stand-in", "sealane"), outbound={"topic_config": {"override": {"cleanup.policy": "delete"}}})
    east, west = estate.sites.values()
    estate.at("east", "topic", "create", ORDERS)
    estate.at("east", "topic", "create", PRICES, "--config=cleanup.policy=compact")
    assert east.accepts(PRICES, "1", "tea")
    estate.mirror.start()
    estate.wait_in_sync("east")
    estate.finish("link", "switchover", "east->west", f"--topic={PRICES}")
    assert all(west.accepts(PRICES, price, "tea") for price in "23")
    estate.wait_in_sync("west")
    assert estate.run("link", "switchover", "west->east", f"--topic={PRICES}", "--yes")[0] == 3
    assert f"sealane rejoin 'west->east' --topic={PRICES}" in estate.status("east")["cause"]
    assert estate.run("link", "switchover", "east->west", "--yes")[0] == 1
    if loses_kafka:
        assert east.accepts(PRICES, "lost", "tea")
        east.kill()
        estate.must("link", "failover", "east->west", "--yes")
        assert west.accepts(PRICES, "4", "tea")
        east.start()
        east.wait_ready()
        estate.must("link", "rejoin", "east->west", "--yes")
        assert "lost" in east.values(f"salvage.{PRICES}")
        wait_for("the topic is copied again", lambda: kcat.values(east.plain, PRICES) == list("1234"), 60,
                 lambda: estate.status("west"), pause=0.5)
        estate.wait_in_sync("west")
        return
    estate.must("link", "rejoin", "west->east", f"--topic={PRICES}", "--yes")
    assert west.values(f"salvage.{PRICES}") == ["2", "3"]
    estate.wait_in_sync("east")


@pytest.mark.long
def test_the_values_that_a_rejoin_restores_are_not_newer_than_the_salvage(workspace, seed):
    trial = Trial(workspace, seed, ("stand-in", "stand-in"))
    trial.fail_over()
    assert trial.sites["west"].accepts(PRICES, "newer", "tea")
    trial.switch_over()
    trial.estate.must("salvage", "produce", "east->west", f"--topic={PRICES}", "--yes")
    assert dict(pair.split("=") for pair in trial.sites["east"].values(PRICES, "%k=%s")) == {"tea": "newer", "coffee": "lost"}


def quickly_cleaned(workspace, west, policy):
    estate = KafkaSites(workspace, ("stand-in", west))
    settings = (f"cleanup.policy={policy}", "segment.ms=1", "min.cleanable.dirty.ratio=0")
    estate.at("east", "topic", "create", PRICES, *(f"--config={one}" for one in settings))
    assert estate.sites["east"].accepts(PRICES, "1", "tea")
    estate.mirror.start()
    estate.wait_in_sync("east")
    return estate, *estate.sites.values()


@pytest.mark.long
def test_a_standby_that_was_compacted_for_a_while_is_broken_and_a_rejoin_keeps_the_full_copy(workspace):
    estate, east, west = quickly_cleaned(workspace, "sealane", "delete")
    estate.finish("link", "switchover", "east->west")
    for price in "234":
        assert west.accepts(PRICES, price, "coffee")
        estate.wait_in_sync("west")
    estate.mirror.kill()
    estate.at("east", "topic", "set", PRICES, "cleanup.policy=compact")
    wait_for("the standby is compacted", lambda: "2" not in east.values(PRICES), SECONDS, pause=0.5)
    estate.at("east", "topic", "set", PRICES, "cleanup.policy=delete")
    estate.mirror.start()
    assert "compaction at east has removed records" in estate.run("link", "switchover", "west->east", "--yes")[1]
    assert "The link is BROKEN" in estate.must("link", "failover", "west->east", "--force", "--yes")
    estate.must("link", "rejoin", "west->east", "--yes")
    assert west.values(f"salvage.{PRICES}") == list("234")
    estate.wait_in_sync("east")


@pytest.mark.long
def test_verify_finds_compaction_before_the_last_salvage(workspace):
    estate, east, west = quickly_cleaned(workspace, "stand-in", "delete")
    for price in "234":
        assert east.accepts(PRICES, price, "coffee")
    estate.wait_in_sync("east")
    estate.mirror.kill()
    assert east.accepts(PRICES, "lost", "milk")
    estate.must("link", "failover", "east->west", "--force", "--yes")
    estate.mirror.start()
    estate.must("link", "rejoin", "east->west", "--yes")
    assert west.accepts(PRICES, "5", "sugar")
    estate.wait_in_sync("west")
    assert "checked only for trims and compaction" in estate.must("link", "verify", "west->east")
    estate.mirror.kill()
    estate.at("east", "topic", "set", PRICES, "cleanup.policy=compact")
    wait_for("the standby is compacted", lambda: "2" not in east.values(PRICES), SECONDS, pause=0.5)
    code, output = estate.run("link", "verify", "west->east")
    assert code != 0
    assert "compaction at the target has removed records" in output


@pytest.mark.long
def test_a_rejoin_restores_a_key_whose_unreplicated_tombstone_has_expired(workspace):
    estate, east, _ = quickly_cleaned(workspace, "stand-in", "compact")
    estate.mirror.kill()
    estate.at("east", "topic", "set", PRICES, "delete.retention.ms=1")
    assert east.accepts(PRICES, None, "tea")
    wait_for("the key is gone", lambda: east.accepts(PRICES, "2", "coffee") and "tea" not in east.values(PRICES, "%k"), SECONDS, pause=0.5)
    estate.must("link", "failover", "east->west", "--force", "--yes")
    estate.mirror.start()
    estate.must("link", "rejoin", "east->west", "--yes")
    assert "tea=1" in east.values(PRICES, "%k=%s")
