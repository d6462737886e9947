"""Stock share consumers work through their jobs at Sealane."""
import confluent_kafka as ck
import pytest
from harness import kafka_jars, kcat, producers
from harness.pair import Link, Pair
from harness.processes import Daemon
from harness.setting_up import CLIENTS, JAVA4_SOURCES, go, maven
from harness.sites import PAIR, Sites
from harness.waiting import wait_for
from support import applications
from support.share_workers import GROUP, PythonWorkers, configure, count, start_offsets, work_off, worker

JOBS, PARTITIONS = "jobs", 6
QUICK_GROUPS = "group.share.min.heartbeat.interval.ms: 500\ngroup.share.heartbeat.interval.ms: 500\n"


class JavaWorkers:
    def __init__(self, stage, address, topic):
        self.daemons = [stage.start(Daemon(f"worker{number}", self.command(address, topic), stage.work)) for number in range(2)]

    @staticmethod
    def command(address, topic):
        jars = maven("java4", *JAVA4_SOURCES) / "jars" / "*"
        return kafka_jars.java("-cp", jars, CLIENTS / "java4" / "ShareWorker.java", address, topic)

    def logs(self):
        assert all(daemon.running() for daemon in self.daemons)
        return [daemon.logged().splitlines() for daemon in self.daemons]


class GoWorkers(JavaWorkers):
    @staticmethod
    def command(address, topic):
        return [go("go"), "franz", "share-worker", address, topic]


@pytest.mark.parametrize("kind", [PythonWorkers, *(pytest.param(kind, marks=pytest.mark.long) for kind in (JavaWorkers, GoWorkers))])
def test_no_job_is_lost_or_confirmed_twice_when_the_coordinator_is_killed(stage, start_cluster, kind):
    cluster = start_cluster(settings=QUICK_GROUPS)
    cluster.create_topic(JOBS, PARTITIONS, replicas=3)
    configure(cluster.bootstrap, GROUP, "share.auto.offset.reset", "earliest")
    producer = ck.Producer({"bootstrap.servers": cluster.bootstrap, "enable.idempotence": True, "batch.num.messages": 20, "log_level": 0})
    jobs = []

    def add(number):
        for _ in range(number):
            jobs.append(str(len(jobs)))
            producer.produce(JOBS, jobs[-1], partition=len(jobs) % PARTITIONS)
        assert producer.flush(60) == 0

    add(20_000)
    address = producers.coordinator(cluster.nodes[1].bootstrap, GROUP, False)
    victim = next(node for node in cluster.all if node.bootstrap == address)
    workers = kind(stage, cluster.bootstrap, JOBS)
    wait_for("the work has begun", lambda: len(count(workers, "confirmed")) >= 1000, 90, pause=0.01)
    victim.kill()
    before = len(count(workers, "confirmed"))
    add(2_000)
    wait_for("every job is done", lambda: set(count(workers, "got")) == set(jobs), 120, lambda: len(count(workers, "got")))
    wait_for("the lag is 0", lambda: cluster.sealane("group", "list")[1].split()[-4:] == [GROUP, "Stable", "share", "0"], 90,
             lambda: cluster.sealane("group", "list"))  # fmt: skip
    print(f"{len(jobs)} jobs, {before} confirmed before the kill, {count(workers, 'got').total() - len(jobs)} delivered again")
    assert set(count(workers, "confirmed").values()) == {1}
    assert not [node.name for node in cluster.all if node is not victim and node.crashed()]


@pytest.mark.long
@pytest.mark.root
def test_running_workers_follow_a_switchover_and_the_loss_of_a_site(sandboxed, stage, reader):
    sites, topic, jobs = Sites(reader, brokers=1), applications.TOPIC, []
    sites.become_a_pair_with_scram(second_addresses=False, synchronous=["*"])
    sites.create_topic(topic)
    sites.must("group", "config", GROUP, "share.auto.offset.reset=earliest", f"--pair={PAIR}")
    access = dict(line.split("=", 1) for line in sites.client_settings(short_timeouts=True)["LIBRDKAFKA_SETTINGS"].splitlines())
    access["ssl.ca.location"] = str(reader.work / "ca.pem")
    producer = ck.Producer(access | {"enable.idempotence": True, "batch.num.messages": 20, "log_level": 0})
    workers = PythonWorkers(stage, access["bootstrap.servers"], topic, access, batch_seconds=0.1)

    def wait_in_sync():
        wait_for("the pair is in sync", lambda: sites.sealane("pair", "status", "--exit-code")[0] == 0, 120, sites.status, 0.2)

    def add_and_begin(number):
        for _ in range(number):
            jobs.append(str(len(jobs)))
            producer.produce(topic, jobs[-1])
        assert producer.flush(120) == 0
        wait_for("these jobs have begun", lambda: jobs[-number] in count(workers, "got"), 120, lambda: len(count(workers, "got")))

    wait_in_sync()
    add_and_begin(10_000)
    sites.must("pair", "switchover", PAIR, "tokyo", "--yes")
    wait_in_sync()
    add_and_begin(10_000)
    sites.kill("tokyo")
    print(f"{len(count(workers, 'confirmed'))} jobs were confirmed when the site was lost")
    sites.must("pair", "failover", PAIR, "korea", "--yes")
    add_and_begin(1_000)
    wait_for("every job is done", lambda: set(count(workers, "got")) == set(jobs), 120, lambda: len(count(workers, "got")))
    print(f"{len(jobs)} jobs, {count(workers, 'got').total() - len(jobs)} delivered again")
    assert set(count(workers, "confirmed").values()) == {1}


@pytest.mark.long
def test_springs_listener_container_accepts_releases_and_rejects_jobs(stage, start_cluster):
    spring = maven("spring", CLIENTS / "spring" / "SpringWorker.java")
    cluster = start_cluster(brokers=1, settings=QUICK_GROUPS)
    broker = cluster.nodes[1]
    cluster.create_topic(JOBS, PARTITIONS)
    configure(cluster.bootstrap, GROUP, "share.auto.offset.reset", "earliest")
    command = kafka_jars.java("-cp", f"{spring}/classes:{spring}/jars/*", "SpringWorker", cluster.bootstrap)
    application = stage.start(Daemon("spring", command, stage.work))
    deliveries, wanted = {"accepted": 1, "retried": 2, "rejected": 1, "throws": 1, "hopeless": 5}, []

    def got():
        return sorted(line for line in application.logged().splitlines() if line.startswith("got "))

    def work_off_a_round(name):
        jobs = {f"{kind}-{name}{number}": times for number in range(20) for kind, times in deliveries.items()}
        assert kcat.kcat_produce(cluster.bootstrap, JOBS, jobs, "-X", "sticky.partitioning.linger.ms=0")[0] == 0
        wanted.extend(f"got {job} {delivery + 1}" for job, times in jobs.items() for delivery in range(times))
        wait_for("every job is delivered", lambda: len(got()) >= len(wanted), 120, application.tail)
        wait_for("the lag is 0", lambda: cluster.sealane("group", "list")[1].split()[-4:] == [GROUP, "Stable", "share", "0"], 60)
        assert got() == sorted(wanted)

    work_off_a_round("before")
    broker.kill()
    broker.start()
    work_off_a_round("after")
    application.end()
    wait_for("the members have left", lambda: "Empty" in cluster.sealane("group", "list")[1], 20)


def test_markers_aborted_records_and_compacted_offsets_are_no_jobs(workspace):
    broker = workspace.broker("single", QUICK_GROUPS + "log.cleaner.backoff.ms: 100\n").start()
    address = broker.address()
    compacted = "cleanup.policy=compact", "segment.ms=100", "min.cleanable.dirty.ratio=0"
    workspace.must("topic", "create", JOBS, "--partitions=1", *(f"--config={one}" for one in compacted), "-b", address)
    configure(address, GROUP, "share.auto.offset.reset", "earliest")
    configure(address, GROUP, "share.isolation.level", "read_committed")
    plain, transactional = producers.Producer(address, JOBS), producers.TransactionalProducer(address, JOBS, "writer")
    gone = plain.send([("a", "replaced")])
    plain.send([("b", "replaced"), ("c", "1"), ("b", "2"), ("a", "3")])
    fillers = []

    def is_compacted():
        fillers.append(f"filler{len(fillers)}")
        plain.send([(fillers[-1], fillers[-1])])
        return producers.is_compacted_away(address, JOBS, gone)

    wait_for("the log is compacted", is_compacted, 30, pause=0.1)
    for value, commits in ("aborted", False), ("4", True), ("aborted", False):
        last = transactional.send([(value, value)])
        transactional.end(commits)
    transactional.send([("open", "open")])
    assert work_off(address, JOBS, 4 + len(fillers)) == ["1", "2", "3", *fillers, "4"]
    assert start_offsets(workspace, address) == {0: last + 2}
    assert broker.metric("sealane_share_records_total") == 4 + len(fillers)
    assert f'kafka_consumergroup_lag{{consumergroup="{GROUP}"' in broker.admin("/metrics/kafka")


def test_a_link_moves_the_start_offset_and_the_commands_change_it(workspace):
    pair = Pair(workspace, [Link("standby", "replica", JOBS, groups="*")]).start()
    source, target = pair.address("source"), pair.address("target")
    pair.create(JOBS)
    assert pair.accepts("source", JOBS, range(100))
    configure(source, GROUP, "share.auto.offset.reset", "earliest")
    assert work_off(source, JOBS, 40) == [str(job) for job in range(40)]
    configure(source, GROUP, "share.auto.offset.reset", None)
    wait_for("the start offset has arrived", lambda: start_offsets(workspace, target) == {0: 40}, 30)
    pair.source.kill()
    workspace.must("link", "failover", "standby", "--force", "--yes", f"--topology={pair.topology}")
    assert work_off(target, JOBS, 60) == [str(job) for job in range(40, 100)]

    workspace.must("group", "reset", GROUP, "--shift-by=-2", "--yes", "-b", target)
    assert work_off(target, JOBS, 2) == ["98", "99"]
    workspace.must("group", "delete-offsets", GROUP, f"--topic={JOBS}", "--yes", "-b", target)
    assert start_offsets(workspace, target) == {}
    workspace.must("group", "delete", GROUP, "-b", target)
    assert GROUP not in workspace.must("group", "list", "-b", target)
    workspace.must("group", "reset", GROUP, "--share", "--offset=97", f"--topic={JOBS}", "--yes", "-b", target)
    workspace.must("group", "reset", "copy", f"--offset=group:{GROUP}", "--yes", "-b", target)
    assert "(share group)" in workspace.must("group", "describe", "copy", "-b", target)
    assert work_off(target, JOBS, 3) == ["97", "98", "99"]


def test_links_in_both_directions_name_a_share_group_and_leave_it_alone(workspace):
    links = [Link(f"to-{to}", "aggregate", JOBS, source, to, target_topic=f"{source}.{{topic}}", groups="*")
             for source, to in (("east", "west"), ("west", "east"))]  # fmt: skip
    pair = Pair(workspace, links).start()
    for site in "east", "west":
        workspace.must("topic", "create", JOBS, "--partitions=1", "-b", pair.address(site))
        assert pair.accepts(site, JOBS, range(10))
    wait_for("both links run", lambda: pair.values("east", f"west.{JOBS}") and pair.values("west", f"east.{JOBS}"), 60)
    configure(pair.address("east"), GROUP, "share.auto.offset.reset", "earliest")
    work_off(pair.address("east"), JOBS, 5)

    def status():
        return workspace.sealane("link", "status", f"--topology={pair.topology}")[1]

    wait_for("the status names the group", lambda: "in only one direction" in status(), 60, status)


@pytest.mark.long
def test_kafkas_tool_lists_describes_resets_and_deletes_a_share_group(workspace):
    address = workspace.broker("single", QUICK_GROUPS).start().address()
    kafka_jars.set_up_broker("4.4")

    def tool(*arguments):
        command = kafka_jars.java("-cp", kafka_jars.class_path("kafka-tools4"), kafka_jars.SHARE_GROUPS, "--bootstrap-server", address)
        code, output = workspace.run(*command, *arguments, timeout=120)
        assert code == 0, output
        return " ".join(output.split())

    workspace.must("topic", "create", JOBS, "--partitions=1", "-b", address)
    kcat.kcat_produce(address, JOBS, range(100))
    group = "--group", GROUP
    assert f"{GROUP} {JOBS} 0 10" in tool("--reset-offsets", *group, "--topic", JOBS, "--to-offset", "10", "--execute")
    assert work_off(address, JOBS, 30)[0] == "10"
    assert f"{GROUP} Empty" in tool("--list", "--state")
    assert f"{GROUP} {JOBS} 0 40 60" in tool("--describe", *group)
    with worker(address, JOBS) as consumer:
        wait_for("the worker has jobs", lambda: consumer.poll(0.5), 30)
        assert f"{JOBS}:0" in tool("--describe", *group, "--members")
    assert "Successful" in tool("--delete-offsets", *group, "--topic", JOBS)
    assert "successful" in tool("--delete", *group)
    assert GROUP not in tool("--list")
