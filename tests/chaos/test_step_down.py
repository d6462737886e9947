"""A broker that cannot commit gives up its leadership, and its clients continue elsewhere without a restart."""
import contextlib
import re
import time

import confluent_kafka
import pytest
from harness import kcat, questions
from harness.certificates import Authority
from harness.cluster import Cluster
from harness.isolated_cluster import PORT, IsolatedCluster
from harness.slow_syncs import SlowSyncs
from harness.waiting import wait_for
from harness.wire import batch

# Shorter than the clients' request timeouts, so only the broker can have sent them away. The limit of 15 s is checked in
# virtual time, by tests/unit/broker/app/cluster_test.cpp.
RESUME_SECONDS = 28


class SlowDiskCluster(Cluster):
    calls = "syncs"

    def create_nodes(self, brokers):
        for node in super().create_nodes(brokers):
            node.syncs = SlowSyncs(self.calls)
            node.wrapper = node.syncs.wrapper
            yield node


class FrozenDiskCluster(SlowDiskCluster):
    calls = "writes"


class Application:
    """A transactional producer and a group member whose leader and coordinators are all the broker `node`."""

    def __init__(self, cluster, node):
        cluster.create_assigned("orders", [node.number, *others(cluster, node)])
        common = {"bootstrap.servers": node.bootstrap, "log_level": 0}
        self.producer = confluent_kafka.Producer(common | {"transactional.id": coordinated_by(node, key_type=1)})
        self.consumer = confluent_kafka.Consumer(
            common | {"group.id": coordinated_by(node, key_type=0), "auto.offset.reset": "earliest", "enable.auto.commit": False}
        )
        self.producer.init_transactions(30)
        self.consumer.subscribe(["orders"])
        self.values = []
        self.pass_record("before")
        cluster.wait_whole()

    def write(self, value):
        began = time.monotonic()
        self.producer.begin_transaction()
        self.producer.produce("orders", value)
        self.producer.commit_transaction(RESUME_SECONDS)
        self.values.append(value)
        print(f"{value}: written after {time.monotonic() - began:.1f} s")

    def pass_record(self, value):
        self.write(value)
        wait_for(f"the consumer reads {value}", lambda: self.poll() == value.encode(), RESUME_SECONDS)
        wait_for("the group commits its offset", self.commit, RESUME_SECONDS)

    def poll(self):
        message = self.consumer.poll(0.2)
        return None if message is None else message.value()

    def commit(self):
        self.poll()
        with contextlib.suppress(confluent_kafka.KafkaException):
            return self.consumer.commit(asynchronous=False)
        return None

    def close(self):
        self.consumer.close()


def coordinated_by(node, key_type):
    """Returns a group ID (type 0) or a transactional ID (type 1) whose coordinator is that broker."""

    def search():
        with node.wire(10) as wire:
            return next((key for key in map("app{}".format, range(30)) if questions.coordinator(wire, key, key_type) == node.number), None)

    return wait_for(f"broker {node.number} is a coordinator", search, 60)


def others(cluster, node):
    return [number for number in cluster.nodes if number != node.number]


def choose(cluster, role):
    controller = cluster.controller()
    return next(node for node in cluster.all if (node.number == controller) == (role == "controller"))


def wait_until_reached(node):
    """A broker that no peer has ever reached leaves its readiness to the address check."""

    def requests():
        return sum(map(float, re.findall(r'^sealane_server_requests_total{.*"NodeStatus".*} (\S+)', node.admin("/metrics"), re.M)))

    before = requests()
    wait_for("the peers reach the broker", lambda: requests() > before)


def assert_reported(cluster, node, cause, words):
    def health():
        return cluster.sealane("cluster", "health", of=cluster.nodes[others(cluster, node)[0]])[1]

    wait_for("health names the cause", lambda: f"broker {node.number} {words}" in " ".join(health().split()), why=health)
    wait_for("/readyz names the cause", lambda: words in node.page("/readyz")[1])
    assert (node.page("/readyz", 10)[0], node.page("/healthz", 10)[0]) == (503, 200)
    assert f'sealane_broker_cannot_commit{{cause="{cause}"}} 1' in node.admin("/metrics")
    print(health())


def assert_recovers(cluster, node, application):
    def leads_after_an_election():
        cluster.spread_leaders()
        return leadership(cluster)[0] == node.number

    cluster.wait_whole()
    # In a readiness window, a broker is ready before its demotion has ended, and an election passes over it.
    wait_for("the broker leads again", leads_after_an_election, pause=0.5)
    application.pass_record("after")
    assert kcat.values(cluster.bootstrap, "orders") == application.values
    assert node.metric("sealane_broker_step_downs_total") <= 1
    assert node.metric("sealane_broker_blocked_partitions") == 0


def leadership(cluster):
    return next(((part.leader, part.epoch) for part in cluster.partitions() if part.topic == "orders"), (None, None))


@pytest.mark.parametrize("role", ["controller", pytest.param("broker", marks=pytest.mark.long)])
def test_stalled_disk(start_cluster, role):
    cluster = start_cluster(SlowDiskCluster)
    node = choose(cluster, role)
    with contextlib.closing(Application(cluster, node)) as application:
        node.syncs.hang()
        application.pass_record("during")
        assert_reported(cluster, node, "disk-stalled", "has a stalled disk")
        node.syncs.heal()
        assert_recovers(cluster, node, application)


@pytest.mark.long
@pytest.mark.parametrize("role", ["controller", "broker"])
def test_frozen_file_system(start_cluster, role):
    cluster = start_cluster(FrozenDiskCluster)
    node = choose(cluster, role)
    with contextlib.closing(Application(cluster, node)) as application:
        node.syncs.hang()
        application.pass_record("during")
        wait_for("the log names the cause", lambda: "frozen file system" in node.logged())
        node.syncs.heal()
        assert_recovers(cluster, node, application)


@pytest.mark.parametrize(
    ("blocked", "role", "words"),
    [
        ("inbound", "broker", "is cut off from its peers"),
        ("both", "controller", "cannot reach a majority of the voters"),
        pytest.param("inbound", "controller", "is cut off from its peers", marks=pytest.mark.long),
        pytest.param("outbound", "broker", "is cut off from the active controller", marks=pytest.mark.long),
        pytest.param("outbound", "controller", "is cut off from its peers", marks=pytest.mark.long),
        pytest.param("both", "broker", "cannot reach a majority of the voters", marks=pytest.mark.long),
    ],
)
def test_firewall(sandboxed, start_cluster, blocked, role, words):
    cluster = start_cluster(IsolatedCluster, brokers=3, megabytes=256)
    node = choose(cluster, role)
    with contextlib.closing(Application(cluster, node)) as application:
        wait_until_reached(node)
        if blocked != "outbound":
            cluster.network.block_port(others(cluster, node), [node.number], PORT)
        if blocked != "inbound":
            cluster.network.block_port([node.number], others(cluster, node), PORT)
        # A broker that hears from no peer may be the last survivor, so it serves a consumer that returns to it.
        use = application.write if blocked == "both" else application.pass_record
        use("during")
        assert_reported(cluster, node, "isolated", words)
        use("after the step-down")
        cluster.network.heal()
        assert_recovers(cluster, node, application)


@pytest.mark.long
def test_transactions_continue_while_two_brokers_cannot_reach_each_other(sandboxed, start_cluster):
    cluster = start_cluster(IsolatedCluster, brokers=3, megabytes=256)
    controller = choose(cluster, "controller")
    leader, coordinator = others(cluster, controller)
    with contextlib.closing(Application(cluster, cluster.nodes[coordinator])) as application:
        cluster.create_assigned("payments", [leader, coordinator, controller.number])
        cluster.network.block_port([leader], [coordinator], PORT)
        cluster.network.block_port([coordinator], [leader], PORT)
        application.producer.begin_transaction()
        application.producer.produce("payments", "during")
        application.producer.commit_transaction(RESUME_SECONDS)
        wait_for("the committed record is readable", lambda: kcat.values(cluster.bootstrap, "payments") == ["during"])
        cluster.network.heal()


@pytest.mark.long
@pytest.mark.parametrize("role", ["controller", "broker"])
def test_a_wrong_mtu(sandboxed, start_cluster, role):
    cluster = start_cluster(IsolatedCluster, brokers=3, megabytes=64)
    node = choose(cluster, role)
    cluster.create_assigned("orders", [node.number, *others(cluster, node)])
    assert kcat.kcat_produce(cluster.bootstrap, "orders", ["before"])[0] == 0
    wait_until_reached(node)
    cluster.network.drop_large_packets([node.number], others(cluster, node))
    assert kcat.kcat_produce(cluster.bootstrap, "orders", ["x" * 5000], timeout=RESUME_SECONDS)[0] == 0


@pytest.mark.long
def test_an_unreachable_leader_keeps_only_the_partitions_without_another_replica(sandboxed, start_cluster):
    cluster = start_cluster(IsolatedCluster, brokers=3, megabytes=64)
    node = choose(cluster, "broker")
    follower = others(cluster, node)[0]
    cluster.create_assigned("orders", [node.number, follower])
    cluster.create_assigned("local", [node.number])
    assert kcat.kcat_produce(cluster.bootstrap, "orders", ["before"])[0] == 0
    wait_until_reached(node)
    cluster.network.block_port(others(cluster, node), [node.number], PORT)
    for topic in ("orders", "local"):
        assert kcat.kcat_produce(cluster.bootstrap, topic, ["during"])[0] == 0
    wait_for("the follower leads", lambda: leadership(cluster)[0] == follower)


@pytest.mark.long
def test_a_single_broker_reports_its_stalled_disk_over_tls(stage, workspace):
    cluster, authority = SlowDiskCluster(stage.binaries, stage.work, brokers=1), Authority(stage.work, "shop").issue("broker")
    cluster.configure(1, listeners=authority.listener("tls", "broker"))
    stage.ends.callback(cluster.kill)
    cluster.start()
    cluster.create_topic("orders", 8)
    cluster.nodes[1].syncs.hang()
    producer = confluent_kafka.Producer({"bootstrap.servers": cluster.bootstrap})
    for partition in range(8):
        producer.produce("orders", "during", partition=partition)
    wait_for("/readyz names the cause", lambda: "has a stalled disk" in cluster.nodes[1].page("/readyz")[1])
    access = [f"--bootstrap={cluster.nodes[1].address('tls')}", f"--home={stage.work}", *authority.flags("broker")]
    _, health = workspace.run(stage.binaries / "sealane", "cluster", "health", *access)
    assert health.startswith("UNAVAILABLE")
    assert "broker 1 has a stalled disk" in health
    cluster.nodes[1].syncs.heal()
    assert producer.flush(RESUME_SECONDS) == 0
    cluster.wait_whole()


@pytest.mark.long
def test_no_broker_steps_down_while_all_disks_are_slow(start_cluster):
    cluster = start_cluster(SlowDiskCluster)
    cluster.create_assigned("orders", [1, 2, 3])
    assert kcat.kcat_produce(cluster.bootstrap, "orders", ["before"])[0] == 0
    before = leadership(cluster)
    for node, seconds in zip(cluster.all, (7, 2, 2), strict=True):
        node.syncs.delay(seconds)
    for value in ("slow", "still slow"):
        assert kcat.kcat_produce(cluster.bootstrap, "orders", [value])[0] == 0
    for node in cluster.all:
        node.syncs.heal()
    cluster.wait_whole()
    assert "has a stalled disk" in cluster.nodes[1].logged()
    assert leadership(cluster) == before


@pytest.mark.long
def test_the_survivor_of_a_lost_quorum_keeps_serving(cluster):
    survivor = cluster.nodes[1]
    cluster.create_assigned("orders", [1, 2, 3])
    cluster.create_assigned("local", [1])
    assert kcat.kcat_produce(cluster.bootstrap, "orders", ["before"])[0] == 0
    for number in others(cluster, survivor):
        cluster.nodes[number].pause()
    wait_for("the broker reports it", lambda: "cannot reach a majority" in survivor.page("/readyz")[1], 30)
    assert kcat.values(survivor.bootstrap, "orders") == ["before"]
    with survivor.wire(10) as wire:
        assert wire.produce("local", 0, batch([b"during"])) == (0, 0)
    assert survivor.metric("sealane_broker_blocked_partitions") == 1
