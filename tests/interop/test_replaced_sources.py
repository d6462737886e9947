"""The source of an aggregate link is rebuilt, restored or renamed, and the operator runs the command that the status prints."""
import concurrent.futures
import json
import re
import shlex
import shutil

import pytest
from harness import kcat, producers
from harness.journal import prevent_replay
from harness.kafka_jars import KafkaBroker, set_up_tools
from harness.network import address
from harness.pair import BROKER, Link, Pair
from harness.sites import PAIR, PATTERN, WITNESS, Sites
from harness.waiting import wait_for

SECONDS = 60
QUICK_CLEANER = BROKER + "log.cleaner.backoff.ms: 200\n"
COMPACT_SOON = ["cleanup.policy=compact", "segment.ms=100", "min.cleanable.dirty.ratio=0"]


class Store:
    """A source that replicates `s.*` into a hub, and the records that the hub must have."""

    def __init__(self, workspace, hub):
        self.workspace, self.expected = workspace, {}
        running = {"source": workspace.broker("source", QUICK_CLEANER).start(), "target": hub}
        self.pair = Pair(workspace, [Link("store->hub", "aggregate", "s.*")], domain="test", running=running).start()

    def write(self, topic, prefix, count):
        """Writes one batch, and returns it."""
        values = [f"{prefix}-{number}" for number in range(count)]
        self.expected.setdefault(topic, []).extend(values)
        batch = producers.keyed_batch([(value, value) for value in values])
        self.append(topic, batch)
        return batch

    def append(self, topic, batch):
        assert producers.produce(self.pair.source.address(), topic, batch)[0] == 0

    def overwrite(self, topic, key, cluster):
        """Writes one key until compaction at that cluster has removed its first 20 values."""
        def is_compacted():
            self.append(topic, producers.keyed_batch([(key, "latest")]))
            values = self.pair.values(cluster, topic if cluster == "source" else f"all.{topic}")
            return "latest" in values and "outdated" not in values

        for _ in range(20):
            self.append(topic, producers.keyed_batch([(key, "outdated")]))
        wait_for("compaction", is_compacted, SECONDS, pause=0.3)

    def delete(self, topic):
        self.pair.sealane("topic", "delete", topic, "--cluster=source", "--yes")

    def snapshot(self, name):
        self.pair.source.kill()
        shutil.copytree(self.workspace.path("source-data"), self.workspace.path(name))
        self.pair.source.start()

    def replace_disk(self, snapshot=None):
        self.pair.source.kill()
        shutil.rmtree(self.workspace.path("source-data"))
        if snapshot:
            shutil.copytree(self.workspace.path(snapshot), self.workspace.path("source-data"))
        self.pair.source.start()

    def status(self):
        return json.loads(self.pair.sealane("link", "status", "--output=json"))["links"][0]

    def target_side(self):
        return next(half for half in json.loads(self.pair.writer.admin("/links"))["links"] if half["role"] == "producer")

    def partition(self, topic):
        return next((one for one in self.target_side()["partitions"] if one["topic"] == topic), {})

    def follow_advice(self):
        """Runs the only command in the link's cause, and returns its output."""
        commands = wait_for("advice", lambda: re.findall(r"(?<=sealane )(?=(.*))", self.status()["cause"]), SECONDS, self.status, 0.5)
        assert [shlex.split(command)[:2] for command in commands] == [["link", "renew"]]
        words = [word for word in shlex.split(commands[0]) if not word.startswith(("--topology", "--home"))]
        output = self.pair.sealane(*words, "--yes")
        status = self.status()
        assert status["verdict"] == "OK", status
        assert not [warning for warning in status["warnings"] if "renew" in warning]
        return output

    def at_hub(self):
        return {topic: self.pair.values("target", f"all.{topic}") for topic in self.expected}

    def wait_complete(self):
        wait_for("each record once", lambda: self.at_hub() == self.expected, SECONDS, self.at_hub, 0.3)

    def verify(self):
        self.wait_complete()
        self.pair.verify(self.pair.links[0].name)


@pytest.fixture(params=["sealane", "no-mirror-api", pytest.param("kafka", marks=pytest.mark.long)])
def hub_kind(request):
    """A Sealane broker that does not serve the mirror API is written like Apache Kafka."""
    return request.param


@pytest.fixture
def store(hub_kind, stage, workspace):
    if hub_kind == "kafka":
        set_up_tools()
        hub = KafkaBroker(stage.work)
        hub.start(stage)
        hub.wait_ready()
        return Store(workspace, hub)
    hub = workspace.broker("target", QUICK_CLEANER)
    if hub_kind == "no-mirror-api":
        hub.config.write_text(re.sub("mirror.principals.*\n", "", hub.config.read_text()))
    return Store(workspace, hub.start())


def test_a_rebuilt_source_continues_and_a_restored_backup_is_not_repeated(store):
    store.pair.create("s.empty", "s.backup", "s.later")
    backup = store.write("s.backup", "saved", 100)
    for topic in "s.empty", "s.backup", "s.later":
        store.write(topic, "lost", 50)
    store.wait_complete()
    store.replace_disk()
    store.pair.create("s.empty", "s.backup")
    store.append("s.backup", backup)
    store.write("s.backup", "new", 70)
    store.write("s.empty", "new", 30)
    assert "s.backup-0: resumes at offset 100" in store.follow_advice()
    store.pair.create("s.later")
    store.write("s.later", "new", 5)
    store.verify()


@pytest.mark.long
def test_a_backup_that_is_restored_after_the_renewal_is_not_repeated(store):
    topics = "s.declared", "s.missing"
    store.pair.create(*topics)
    backup = {topic: [store.write(topic, part, 50) for part in ("first", "second")] for topic in topics}
    store.wait_complete()
    store.replace_disk()
    store.pair.create("s.declared")
    store.follow_advice()
    store.pair.create("s.missing")
    for part in 0, 1:  # the operator renews once more while the restore is half done
        for topic in topics:
            store.append(topic, backup[topic][part])
        assert store.follow_advice().count(f"resumes at offset {50 * (part + 1)}") == len(topics)
    for topic in topics:
        store.write(topic, "new", 5)
    store.verify()


@pytest.mark.long
@pytest.mark.parametrize("hub_kind", ["sealane"])
def test_the_plan_counts_restored_records_that_the_hub_has_compacted_away(store):
    store.pair.create("s.prices", configs=COMPACT_SOON)
    backup = store.write("s.prices", "saved", 10)
    store.overwrite("s.prices", "saved-9", "target")
    store.replace_disk()
    store.pair.create("s.prices", configs=["cleanup.policy=compact"])
    store.append("s.prices", backup)
    assert "resumes at offset 9; up to 1 records may arrive a second time" in store.follow_advice()


@pytest.mark.long
def test_a_late_backup_is_recognized_although_the_hub_has_deleted_its_first_records(store):
    store.pair.create("s.sales")
    backup = store.write("s.sales", "saved", 50)
    store.wait_complete()
    store.replace_disk()
    store.follow_advice()
    store.pair.sealane("topic", "trim", "all.s.sales", "--offset=10", "--cluster=target", "--yes")
    store.expected = store.at_hub()
    store.pair.create("s.sales")
    store.append("s.sales", backup)
    wait_for("the stop", lambda: store.partition("s.sales").get("cause") == "DIVERGED", SECONDS)
    store.pair.sealane("topic", "trim", "s.sales", "--offset=10", "--cluster=source", "--yes")
    assert "resumes at offset 50" in store.follow_advice()
    store.write("s.sales", "new", 5)
    store.verify()


@pytest.mark.long
@pytest.mark.parametrize("hub_kind", ["sealane", "no-mirror-api"])
@pytest.mark.parametrize("hub_compacts", [False, True])
def test_the_mirror_notices_a_restore_that_compaction_hides(store, hub_compacts):
    store.pair.create("s.prices", configs=COMPACT_SOON)
    store.write("s.prices", "saved", 10)
    store.wait_complete()
    store.snapshot("monday")
    if hub_compacts:
        store.overwrite("s.prices", "lost", "target")
    store.write("s.prices", "lost", 10)
    store.write("s.prices", "last", 1)
    wait_for("the last record", lambda: "last-0" in store.at_hub()["s.prices"])
    position = store.partition("s.prices")["position"]
    store.pair.writer.kill()
    store.replace_disk("monday")
    store.write("s.prices", "new", 5)
    for _ in range(position):
        store.append("s.prices", producers.keyed_batch([("busy", "outdated")]))
    store.overwrite("s.prices", "busy", "source")
    store.pair.writer.start()
    assert "resumes at offset 10 instead of" in store.follow_advice()
    wait_for("every key", lambda: set(store.at_hub()["s.prices"]) >= set(store.expected["s.prices"]), SECONDS)


@pytest.mark.long
@pytest.mark.parametrize("hub_kind", ["sealane", "no-mirror-api"])
def test_compaction_of_the_last_replicated_batch_is_no_restore(store):
    store.pair.create("s.prices", configs=COMPACT_SOON)
    store.write("s.prices", "saved", 10)
    store.write("s.prices", "busy", 1)
    store.wait_complete()
    store.pair.writer.kill()
    store.overwrite("s.prices", "busy-0", "source")
    store.pair.writer.start()
    wait_for("the latest value", lambda: "latest" in store.at_hub()["s.prices"], SECONDS, store.status)


def test_a_restored_source_continues_where_its_log_diverged(store):
    written_since = {"s.idle": 0, "s.shorter": 10, "s.longer": 900}
    store.pair.create("s.intact", *written_since)
    for topic in "s.intact", *written_since:
        store.write(topic, "saved", 100)
    store.snapshot("monday")
    store.pair.sealane("topic", "grow", "s.idle", "2", "--cluster=source")
    for topic in written_since:
        store.write(topic, "lost", 600)
    store.wait_complete()
    wait_for("the new partition", lambda: len(store.target_side()["partitions"]) == 5)
    store.replace_disk("monday")
    for topic in "s.shorter", "s.longer":
        store.write(topic, "new", written_since[topic])
    output = store.follow_advice()
    assert set(re.findall(r"(\S+)-0: resumes at offset 100 instead of 700\n", output)) == set(written_since)
    assert "s.intact" not in output
    store.write("s.idle", "later", 5)
    store.verify()


@pytest.mark.long
def test_a_restore_that_no_mirror_saw_is_found_among_many_transactions(store):
    """A position in Apache Kafka keeps 32 ranges, and each transaction begins one."""
    def transact(prefix, count):
        producer = producers.TransactionalProducer(store.pair.source.address(), "s.paid", "till")
        for number in range(count):
            producer.send([(None, f"{prefix}-{number}")])
            commits = number % 10 != 3
            producer.end(commits)
            store.expected.setdefault("s.paid", []).extend([f"{prefix}-{number}"] * commits)

    store.pair.create("s.paid")
    transact("saved", 12)
    store.wait_complete()
    store.snapshot("monday")
    transact("lost", 100)
    store.wait_complete()
    store.pair.writer.kill()
    store.replace_disk("monday")
    store.write("s.paid", "new", 300)
    store.pair.writer.start()
    store.follow_advice()
    store.verify()


@pytest.mark.long
@pytest.mark.parametrize("hub_kind", ["sealane", "no-mirror-api"])
def test_a_renewal_finds_a_difference_before_equal_records_of_a_compacted_topic(store):
    """The mirror compares only the last replicated batch. Here that is equal, so the partition flows during the renewal."""
    store.pair.create("s.prices", configs=["cleanup.policy=compact"])
    store.write("s.prices", "saved", 10)
    store.snapshot("monday")
    store.write("s.prices", "lost", 10)
    last = store.write("s.prices", "last", 100)
    store.wait_complete()
    store.pair.writer.kill()
    store.replace_disk("monday")
    store.write("s.prices", "new", 10)
    store.append("s.prices", last)
    store.pair.writer.start()
    store.write("s.prices", "flowing", 1)
    wait_for("the flow", lambda: store.partition("s.prices").get("position") == 121, SECONDS)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        renewal = pool.submit(store.pair.sealane, "link", "renew", "store->hub", "--yes")
        while not renewal.done() and len(store.expected["s.prices"]) < 3000:
            store.write("s.prices", "flowing", 1)
    assert "resumes at offset 10 instead of" in renewal.result()
    wait_for("every key", lambda: set(store.at_hub()["s.prices"]) == set(store.expected["s.prices"]), SECONDS)


@pytest.mark.long
def test_a_newer_snapshot_after_a_renewal_repeats_nothing(store):
    store.pair.create("s.sales")
    for day in "monday", "tuesday":
        store.write("s.sales", day, 20)
        store.wait_complete()
        store.snapshot(day)
    for day in "monday", "tuesday":
        store.pair.link("pause", "store->hub")
        wait_for("the pause", lambda: store.target_side()["verdict"] == "PAUSED")
        store.replace_disk(day)
        store.write("s.sales", f"after-{day}", 5)
        assert "is paused" in store.pair.sealane("link", "renew", "store->hub", "--yes")
        store.pair.link("resume", "store->hub")
        store.wait_complete()
    store.verify()


@pytest.mark.long
def test_a_restored_log_that_starts_inside_a_batch_resumes_there_with_a_warning(store):
    store.pair.create("s.sales")
    store.snapshot("empty")
    store.write("s.sales", "lost", 20)
    store.wait_complete()
    store.replace_disk("empty")
    store.write("s.sales", "new", 10)
    store.pair.sealane("topic", "trim", "s.sales", "--offset=1", "--cluster=source", "--yes")
    store.expected["s.sales"].remove("new-0")
    assert "may never have been replicated" in store.follow_advice()
    store.verify()


@pytest.mark.parametrize("hub_kind", ["no-mirror-api"])
def test_a_tail_that_a_kafka_hub_has_lost_is_replicated_again(store):
    store.pair.create("s.sales")
    store.write("s.sales", "kept", 20)
    store.wait_complete()
    data = store.workspace.path("target-data")
    log = next(data.glob("all.s.sales-0/*.log"))
    kept = log.read_bytes()
    store.write("s.sales", "tail", 20)
    store.wait_complete()
    store.pair.target.kill()
    prevent_replay(log.parent)
    log.write_bytes(kept)
    for checkpoint in data.glob("*-offset-checkpoint"):
        checkpoint.unlink()
    store.pair.target.start()
    assert "resumes at offset 20 instead of 40" in store.follow_advice()
    store.verify()


@pytest.mark.long
def test_deleted_and_recreated_topics_cost_the_hub_nothing(store):
    store.pair.create("s.sales")
    store.write("s.sales", "first", 20)
    store.wait_complete()
    store.delete("s.sales")
    store.follow_advice()
    store.pair.create("s.sales")
    store.write("s.sales", "second", 20)
    store.wait_complete()
    store.pair.writer.kill()
    store.delete("s.sales")
    store.pair.create("s.sales")
    store.write("s.sales", "third", 30)
    renew = "link", "renew", "store->hub", "s.sales", "--yes", "--timeout=5s"
    code, output = store.workspace.sealane(*renew, f"--topology={store.pair.topology}")
    assert code != 0 and "is still STALLED" in output, output
    store.pair.writer.start()
    store.verify()


@pytest.mark.long
def test_a_renamed_link_repeats_nothing(store, hub_kind):
    store.pair.create("s.sales")
    store.write("s.sales", "first", 20)
    for name in "shop->hub", "store->hub":
        store.wait_complete()
        store.pair.writer.stop()
        store.write("s.sales", name, 5)
        store.pair = Pair(store.workspace, [Link(name, "aggregate", "s.*")], domain="test", running=store.pair.brokers).start()
        if hub_kind != "sealane":
            assert "takes over the positions" in store.follow_advice()
    store.verify()


@pytest.mark.long
def test_verify_accepts_lag_but_not_a_broken_link(store):
    verify = ("link", "verify", "store->hub", f"--topology={store.pair.topology}")
    store.pair.create("s.sales")
    store.write("s.sales", "first", 20)
    store.wait_complete()
    store.pair.link("pause", "store->hub")
    store.write("s.sales", "late", 5)
    store.workspace.must(*verify)
    store.pair.link("resume", "store->hub")
    store.wait_complete()
    store.replace_disk()
    store.pair.create("s.sales")
    store.write("s.sales", "new", 5)
    code, output = store.workspace.sealane(*verify)
    assert code == 10 and "link renew" in output and "verified store->hub" not in output, output
    store.follow_advice()
    store.verify()


@pytest.mark.long
def test_the_status_of_an_unregistered_link_blames_no_broker(store):
    store.pair.create("s.sales")
    store.write("s.sales", "first", 5)
    store.wait_complete()
    renamed = store.workspace.write("renamed.yaml", store.pair.topology.read_text().replace("store->hub", "unregistered"))
    output = store.workspace.sealane("link", "status", f"--topology={renamed}")[1]
    assert "has not registered" in output and "DEADLINE_EXCEEDED" not in output, output


@pytest.mark.long
def test_verify_reports_records_that_the_source_deleted_ahead_of_the_link(store):
    store.pair.create("s.sales")
    store.write("s.sales", "first", 20)
    store.wait_complete()
    store.pair.writer.kill()
    store.write("s.sales", "missed", 20)
    store.pair.sealane("topic", "trim", "s.sales", "--offset=35", "--cluster=source", "--yes")
    output = store.workspace.sealane("link", "verify", "store->hub", f"--topology={store.pair.topology}")[1]
    assert "deleted 15 offsets before they were replicated" in output


@pytest.mark.long
@pytest.mark.parametrize("hub_kind", ["sealane", "no-mirror-api"])
def test_a_raised_retention_excuses_only_the_records_that_had_expired(store):
    """The source never applies its retention, like one whose segment also has newer records."""
    store.pair.source.kill()
    config = store.pair.source.config
    config.write_text(config.read_text().replace("check.interval.ms: 300", "check.interval.ms: 3600000"))
    store.pair.source.start()
    store.pair.create("s.sales", configs=["retention.ms=1000"])
    store.write("s.sales", "old", 20)
    wait_for("the copy", lambda: store.partition("s.sales").get("position") == 20, SECONDS)
    wait_for("the expiry", lambda: not store.at_hub()["s.sales"], SECONDS)
    store.pair.sealane("topic", "set", "s.sales", "retention.ms=3600000", "--cluster=source")
    describe = "topic", "describe", "all.s.sales", "--cluster=target", "--output=json"
    wait_for("the setting", lambda: "3600000" in store.pair.sealane(*describe))
    store.expected.clear()
    store.write("s.sales", "new", 20)
    store.verify()
    assert store.status()["verdict"] == "OK", store.status()
    store.pair.sealane("topic", "trim", "all.s.sales", "--offset=40", "--cluster=target", "--yes")
    assert "has deleted unexpired records" in store.status()["cause"]


@pytest.mark.long
@pytest.mark.parametrize("hub_kind", ["kafka"])
def test_a_store_that_lowers_its_retention_deletes_nothing_at_a_kafka_hub(store, workspace):
    link = Link("second->hub", "aggregate", "s.*", source="second")
    second = Pair(workspace, [link], running={"target": store.pair.target}, sockets="second")
    for mirror in second.mirrors:
        mirror.start()
    second.create("s.sales", configs=["retention.ms=86400001"])
    store.expected["s.sales"] = ["second"]
    assert second.accepts("second", "s.sales", ["second"])
    second.wait_copied(link.name, "s.sales", 1, seconds=SECONDS)
    store.pair.create("s.sales", configs=["retention.ms=86400001"])
    store.write("s.sales", "first", 100)
    store.wait_complete()
    store.pair.sealane("topic", "set", "s.sales", "retention.ms=1000", "--cluster=source")
    wait_for("the warning", lambda: "does not change retention.ms" in str(store.status()["warnings"]), SECONDS, store.status, 0.5)
    wait_for("the expiry", lambda: not kcat.must_read(store.pair.address("source"), "s.sales"), SECONDS)
    assert "86400001" in store.pair.sealane("topic", "describe", "all.s.sales", "--cluster=target", "--output=json")
    store.verify()


@pytest.mark.long
@pytest.mark.usefixtures("sandboxed")
def test_a_pair_accepts_a_rebuilt_source_at_both_clusters(reader):
    def write(value):
        written.append(value)
        reader.do(f"echo {value} | sealane topic produce orders --cluster={WITNESS}")
        consume = "topic", "consume", "orders", "--cluster=tokyo", "--exit", "--quiet"
        wait_for(value, lambda: sites.sealane(*consume)[1].split() == written, SECONDS, pause=1)

    sites, written = Sites(reader, brokers=1, witness=True), []
    sites.become_a_pair_with_scram(second_addresses=False)
    sites.topology["crossings"] += [{"from": WITNESS, "to": site, "topics": [PATTERN], "why": "reports"} for site in ("korea", "tokyo")]
    sites.topology["links"] = [{"name": "feed", "from": WITNESS, "to": PAIR, "kind": "aggregate", "topics": [PATTERN]}]
    sites.topology["clusters"][-1]["topics"] = [{"name": "orders", "partitions": 1}]
    sites.issue_certificates()
    sites.apply()
    write("old")
    reader.do(f"ssh root@{address(sites.brokers[WITNESS][0])} systemctl stop sealane-broker")
    shutil.rmtree(f"{sites.topology['paths']['data']}/{WITNESS}-1")
    assert "sealane link renew" in sites.must("topology", "apply", "--yes")
    sites.must("link", "renew", "feed", "--yes")
    write("new")
    sites.must("pair", "switchover", PAIR, "tokyo", "--yes")
    write("moved")


@pytest.mark.long
@pytest.mark.parametrize("hub_kind", ["sealane"])
def test_the_status_names_a_hub_topic_that_a_restore_has_left_without_retention(store):
    store.pair.create("s.sales", configs=["retention.ms=-1"])
    store.write("s.sales", "saved", 1)
    store.wait_complete()
    store.pair.sealane("topic", "set", "s.sales", "retention.ms=604800000", "--cluster=source")
    wait_for("the warning", lambda: "it now has no retention" in str(store.status()["warnings"]), SECONDS, store.status, 0.5)
