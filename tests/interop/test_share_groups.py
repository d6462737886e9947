"""Share groups, groups of unknown types and group settings in links, rehearsals and backups."""
import collections
import contextlib
import json
import subprocess

import confluent_kafka as ck
import pytest
from confluent_kafka import admin
from harness import kcat
from harness.kafka_jars import SHARE_GROUPS, set_up_broker
from harness.waiting import wait_for
from support.estate import Estate
from support.kafka_sites import OTHER, SECONDS, KafkaSites
from support.share_relay import ShareRelay, switch_off_share_groups
from support.share_workers import PythonWorkers, configure, count, start_offsets

LINK = {"from": "east", "to": "west", "kind": "replica", "topics": ["orders*", "drill.*"], "groups": ["*"]}
JOBS, WORKERS, ISOLATION, SET_ON_GROUP = "shop.jobs", "shop.workers", {"share.isolation.level": "read_committed"}, 8


def wait_settings(address, group, wanted):
    client, resource = admin.AdminClient({"bootstrap.servers": address}), admin.ConfigResource("group", group)

    def settings():
        return {key: one.value for key, one in client.describe_configs([resource])[resource].result().items() if one.source == SET_ON_GROUP}

    wait_for(f"group {group} has {wanted}", lambda: settings() == wanted, 60, settings, pause=0.2)


def stand_ins(workspace):
    estate = Estate(workspace)
    east, west = (workspace.add(ShareRelay(estate.broker(name).address())) for name in OTHER)
    kcat.kcat_produce(east.broker, "orders", range(100), "-p", 0)
    east.starts["workers"] = 40
    return estate, east, west


def wait_next_job(relay, group, job):
    def next_job():
        if group not in relay.starts:
            return None
        return kcat.kcat(relay.broker, "-C", "-t", "orders", "-p", 0, "-o", relay.starts[group], "-c", 1, "-e", "-q").strip()

    wait_for(f"{group} continues at job {job}", lambda: next_job() == str(job), 60, lambda: relay.starts, pause=0.2)


def test_a_link_replicates_start_offsets_and_settings(workspace):
    estate, east, west = stand_ins(workspace)
    east.starts["new"] = -1
    configure(east.broker, "workers", "share.auto.offset.reset", "earliest")
    configure(west.broker, "workers", "share.record.lock.duration.ms", "20000")
    estate.deploy({"east": east.access, "west": west.access}, [LINK])
    wait_next_job(west, "workers", 40)
    wait_next_job(west, "new", 0)
    wait_settings(west.broker, "workers", ISOLATION | {"share.auto.offset.reset": "earliest"})
    east.starts["workers"] = 10
    wait_next_job(west, "workers", 10)
    estate.wait_verified(100)
    assert "workers" not in estate.at(west.broker, "group", "list")


@pytest.mark.long
def test_groups_that_the_target_cannot_take_are_named(workspace):
    estate, east, west = stand_ins(workspace)
    east.types["novel"] = "quantum"
    clusters = {"east": east.access, "west": {"bootstrap": west.broker}}
    estate.deploy(clusters, [LINK])
    estate.wait_status("STALLED", "does not know its type 'quantum'")
    estate.wait_status("share group workers cannot continue at west")
    for command in ("drill", "run", "--rehearse"), ("link", "failover", "east->west", "--force"):
        code, output = estate.sealane(*command)
        assert code != 0
        assert "share group workers cannot" in output
        assert "group novel cannot" in output
    estate.deploy(clusters, [LINK | {"groups": {"include": ["*"], "exclude": ["workers", "novel"]}}])
    estate.wait_verified(100)


@pytest.mark.long
def test_a_restore_sets_start_offsets_and_settings_or_names_the_group(workspace):
    estate, east, west = stand_ins(workspace)
    configure(east.broker, "workers", "share.auto.offset.reset", "earliest")
    east.types["novel"] = "quantum"
    workspace.write("topology.yaml", json.dumps({
        "version": 1, "name": "test", "paths": {"data": str(workspace.directory)}, "domains": [{"name": "here"}],
        "clusters": [{"name": name, "domain": "here", "kind": "kafka", "tls": "none"} | relay.access
                     for name, relay in (("east", east), ("west", west))],
        "stores": [{"name": "vault", "key": "vault.key"}], "mirrors": [{"domain": "here", "admin": estate.admin}],
        "links": [{"from": "east", "to": "vault", "kind": "backup", "topics": ["orders"], "interval": "200ms"}]}))
    for command in ("backup", "init", "vault"), ("topology", "render", f"--to={workspace.path('hosts')}"):
        assert estate.sealane(*command)[0] == 0
    mirror = workspace.mirror("mirror", workspace.path("hosts/mirror-here/mirror/here.yaml").read_text())
    mirror.cwd = workspace.path("hosts/mirror-here")
    mirror.start()
    wait_for("a restore point", lambda: mirror.links()["east->vault"]["verdict"] == "OK", 60, mirror.links)
    code, output = estate.sealane("backup", "restore", "vault", "--cluster=west", "--new-offsets", "--yes")
    assert (code, "group novel cannot" in output, "workers cannot" in output) == (3, True, False), output
    wait_next_job(west, "workers", 40)
    wait_settings(west.broker, "workers", {"share.auto.offset.reset": "earliest"})
    restore = "backup", "restore", str(workspace.path("backups/vault")), f"--key-file={workspace.path('vault.key')}", "--yes", "-b"
    with_groups, without = (workspace.broker(name).start().address() for name in ("with", "without"))
    assert "workers cannot" not in workspace.sealane(*restore, with_groups)[1]
    assert start_offsets(workspace, with_groups, "workers") == {0: 40}
    switch_off_share_groups(without)
    code, output = workspace.sealane(*restore, without)
    assert (code, "share group workers cannot" in output) == (3, True), output


class Queue:
    def __init__(self):
        self.jobs, self.done, self.last_done = [], collections.Counter(), set()

    def add(self, site, number_of_jobs):
        producer = ck.Producer(site.client() | {"batch.num.messages": 10})
        for number in range(len(self.jobs), len(self.jobs) + number_of_jobs):
            producer.produce(JOBS, str(number), partition=number % 2)
            self.jobs.append(str(number))
        assert producer.flush(SECONDS) == 0

    def due_again(self, workspace, site, kafka=None):
        """Returns the finished jobs at or after the group's start offsets, as the tool of the site `kafka` reports those."""
        tool = (kafka or site).broker.command(SHARE_GROUPS, "--bootstrap-server", site.plain, "--describe", "--group", WORKERS)
        code, output = workspace.run(*tool, timeout=SECONDS)
        rows = [line.split() for line in output.splitlines() if line.split()[:2] == [WORKERS, JOBS]]
        assert (code, len(rows)) == (0, 2), output
        starts = {partition: 0 if start == "-" else int(start) for _, _, partition, start, *_ in rows}
        stored = (value.split(":") for value in site.values(JOBS, "%p:%o:%s"))
        due = {job for partition, offset, job in stored if job in self.done and int(offset) >= starts[partition]}
        assert self.last_done - due, f"the start offsets have passed no job that was done at {site.name}: {output}"
        return due

    def work(self, site, until, repeats=frozenset(), optional=frozenset()):
        """Accepts jobs until so many different ones are done, and releases the others.

        Only `repeats` may come again, and they must unless they are `optional`.
        """
        before, self.last_done = self.done.copy(), set()

        def is_finished():
            return len(self.done) >= until and repeats - optional <= self.last_done

        settings = {"group.id": WORKERS, "share.acknowledgement.mode": "explicit", "max.poll.records": 50}
        with contextlib.closing(ck.ShareConsumer(site.client() | settings)) as worker:
            def has_enough():
                for job in worker.poll(0.5):
                    if accepts := not is_finished():
                        self.done[job.value().decode()] += 1
                        self.last_done.add(job.value().decode())
                    worker.acknowledge(job, ck.AcknowledgeType.ACCEPT if accepts else ck.AcknowledgeType.RELEASE)
                worker.commit_sync()
                return is_finished()

            worker.subscribe([JOBS])
            wait_for(f"{until} jobs are done at {site.name}", has_enough, SECONDS, lambda: len(self.done))
        print(f"{site.name}: {len(self.done)} of {len(self.jobs)} jobs are done, {self.done.total() - len(self.done)} repeated", flush=True)
        assert self.done - before == collections.Counter((repeats & self.last_done) | (self.done.keys() - before.keys()))


@pytest.mark.long
def test_the_command_line_empties_a_queue_of_apache_kafka(workspace):
    set_up_broker("4.4")
    estate, queue = KafkaSites(workspace, ("kafka", "sealane")), Queue()
    kafka = estate.sites["east"]
    estate.at("east", "topic", "create", JOBS, "--partitions=2")
    configure(kafka.plain, WORKERS, "share.auto.offset.reset", "earliest")
    queue.add(kafka, 300)
    work = "east", "topic", "consume", JOBS, f"--group={WORKERS}", "--share"
    first, rest = (estate.at(*work, end).split() for end in ("--count=7", "--exit"))
    assert len(first) == 7
    assert sorted(first + rest) == sorted(queue.jobs)
    # By default a new group starts at the end, and Kafka stores no start offset for it.
    assert "has no offsets" in estate.at("east", "topic", "consume", JOBS, "--group=new", "--share", "--exit")


@pytest.mark.long
def test_the_first_job_of_a_stuck_member_does_not_look_finished_in_apache_kafka(workspace):
    """The job is larger than a pipe, so the member never acknowledges it, and the group has no start offset."""
    set_up_broker("4.4")
    estate, job = KafkaSites(workspace, ("kafka", "sealane")), "x" * 500_000
    kafka = estate.sites["east"]
    estate.at("east", "topic", "create", JOBS, "--partitions=1")
    configure(kafka.plain, WORKERS, "share.auto.offset.reset", "earliest")
    kcat.kcat_produce(kafka.plain, JOBS, [job])
    work = "topic", "consume", JOBS, f"--group={WORKERS}", "--share", "--exit"
    with subprocess.Popen([workspace.binaries / "sealane", *work, f"--bootstrap={kafka.plain}"], stdout=subprocess.PIPE) as member:
        assert member.stdout.read(1) == b"x"
        code, output = workspace.sealane(*work, f"--bootstrap={kafka.plain}", "--timeout=5s")
        member.kill()
    assert (code, f"another member has {JOBS}-0, whose lag is unknown" in output) == (1, True), output[:1000]
    assert estate.at("east", *work).split() == [job]


@pytest.mark.long
def test_jobs_behind_an_open_transaction_do_not_look_finished_in_apache_kafka(workspace):
    """The transaction begins the partition, so the group has acknowledged nothing and has no start offset."""
    set_up_broker("4.4")
    estate = KafkaSites(workspace, ("kafka", "sealane"))
    kafka = estate.sites["east"]
    estate.at("east", "topic", "create", JOBS, "--partitions=1")
    configure(kafka.plain, WORKERS, "share.auto.offset.reset", "earliest")
    configure(kafka.plain, WORKERS, "share.isolation.level", "read_committed")
    producer = ck.Producer({"bootstrap.servers": kafka.plain, "transactional.id": "slow", "transaction.timeout.ms": 600_000})
    producer.init_transactions(SECONDS)
    producer.begin_transaction()
    producer.produce(JOBS, "first")
    assert producer.flush(SECONDS) == 0
    kcat.kcat_produce(kafka.plain, JOBS, ["second"])
    work = "topic", "consume", JOBS, f"--group={WORKERS}", "--share", "--exit"
    code, output = workspace.sealane(*work, f"--bootstrap={kafka.plain}", "--timeout=20s")
    assert (code, f"an open transaction may hold back records of {JOBS}-0" in output) == (1, True), output
    # By default a group starts at the end and reads uncommitted records, so it has nothing to wait for.
    assert "has no offsets" in estate.at("east", "topic", "consume", JOBS, "--group=new", "--share", "--exit")
    producer.commit_transaction(SECONDS)
    assert estate.at("east", *work).split() == ["first", "second"]


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_share_consumers_lose_no_job_in_a_switchover_and_a_failover(workspace):
    set_up_broker("4.4")
    estate, queue = KafkaSites(workspace, ("kafka", "kafka")), Queue()
    east, west = estate.sites.values()
    estate.at("east", "topic", "create", JOBS, "--partitions=2")
    configure(east.plain, WORKERS, "share.heartbeat.interval.ms", "500")
    configure(east.plain, WORKERS, "share.auto.offset.reset", "earliest")
    queue.add(east, 1000)
    queue.work(east, 400)
    done_at_east = set(queue.done)
    # From now on, a cluster without the group's start offsets skips the backlog.
    configure(east.plain, WORKERS, "share.auto.offset.reset", None)
    estate.mirror.start()
    estate.wait_in_sync("east")
    wait_settings(west.plain, WORKERS, ISOLATION | {"share.heartbeat.interval.ms": "500"})
    assert f"share group {WORKERS} has its start offsets" in estate.finish("drill", "run", "--rehearse", "--link=east->west")

    repeats = queue.due_again(workspace, east)
    estate.finish("link", "switchover", "east->west")
    queue.add(west, 200)
    queue.work(west, 800, repeats)
    repeats = queue.due_again(workspace, west)
    estate.wait_in_sync("west")
    # The rehearsal gives the link time to replicate the last acknowledgements.
    estate.finish("drill", "run", "--rehearse", "--link=west->east")
    west.kill()
    estate.finish("link", "failover", "west->east")
    queue.add(east, 100)
    # If a start offset has not moved at west, the link leaves that partition alone, and east still has its own acknowledgements.
    queue.work(east, 1300, repeats, optional=done_at_east)
    assert set(queue.done) == set(queue.jobs)


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_a_migration_from_kafka_and_its_rollback_lose_no_job(stage, workspace):
    """It follows ops/docs/replication/migrate-from-apache-kafka.md."""
    set_up_broker("4.4")
    estate, queue = KafkaSites(workspace, ("kafka", "sealane")), Queue()
    kafka, sealane = estate.sites.values()
    estate.at("east", "topic", "create", JOBS, "--partitions=2")
    configure(kafka.plain, WORKERS, "share.auto.offset.reset", "earliest")
    queue.add(kafka, 1000)
    workers = PythonWorkers(stage, kafka.plain, JOBS, kafka.client() | {"group.id": WORKERS}, batch_seconds=0.5)
    wait_for("both partitions have begun", lambda: {"0", "1"} <= count(workers, "confirmed").keys(), SECONDS)
    # From now on, a cluster without the group's start offsets skips the backlog.
    configure(kafka.plain, WORKERS, "share.auto.offset.reset", None)

    def is_copied_under_load():
        if len(queue.jobs) - len(count(workers, "got")) < 1000:
            queue.add(kafka, 500)
        starts = start_offsets(workspace, sealane.plain, WORKERS)
        return len(starts) == 2 and min(starts.values()) > 500

    estate.mirror.start()
    wait_for("Sealane follows the running workers", is_copied_under_load, SECONDS, lambda: estate.status("east"), pause=0.5)
    estate.wait_in_sync("east")
    estate.must("link", "verify", "east->west")
    workers.stop()
    queue.done = count(workers, "got")
    queue.last_done = set(queue.done)
    queue.add(kafka, 1000)
    repeats = queue.due_again(workspace, kafka)
    estate.finish("switchover", "east->west", "--topic=shop.*")
    queue.add(sealane, 1000)
    queue.work(sealane, len(queue.jobs) - 500, repeats)

    repeats = queue.due_again(workspace, sealane, kafka)
    estate.finish("switchover", "west->east", "--topic=shop.*")
    queue.add(kafka, 100)
    queue.work(kafka, len(queue.jobs), repeats)
    assert set(queue.done) == set(queue.jobs)
