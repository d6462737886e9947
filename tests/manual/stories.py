"""Each story follows some pages of the manual, and supplies the situations that they assume."""
import dataclasses
import json
import os
import re
import signal
import socket
from collections.abc import Callable

import yaml
from harness import kcat, setting_up
from harness.connect_worker import class_path, set_up_connect
from harness.failures import Failed, check
from harness.kafka_jars import KafkaBroker, java, set_up_tools
from harness.processes import Daemon
from harness.waiting import wait_for

README = "README.md"
TOUR = "ops/docs/start/tour.md"
LOSE_A_SITE = "ops/docs/start/lose-a-site.md"
BACKUP = "ops/docs/disaster-recovery/backup.md"
CLIENTS = "ops/docs/start/connect-clients.md"
BROKER_FAILURE = "ops/docs/start/survive-a-broker-failure.md"
SINGLE_BROKER = "ops/docs/cluster/single-broker.md"
DEPLOY = "ops/docs/cluster/deploy.md"
SCALE = "ops/docs/cluster/scale.md"
UPGRADES = "ops/docs/cluster/rolling-upgrades.md"
SECURITY = "ops/docs/cluster/security.md"
CERTIFICATES = "ops/docs/cluster/certificate-rotation.md"
ADMINISTRATION = "ops/docs/cluster/administration.md"
MONITORING = "ops/docs/cluster/monitoring.md"
TROUBLESHOOTING = "ops/docs/cluster/troubleshooting.md"
DISK_FULL = "ops/docs/cluster/disk-full.md"
TOPOLOGY = "ops/docs/replication/topology.md"
TWO_DATACENTERS = "ops/docs/replication/two-datacenters.md"
VERIFY = "ops/docs/replication/verify.md"
PAUSE = "ops/docs/replication/pause-and-resume.md"
BANDWIDTH = "ops/docs/replication/bandwidth.md"
TARGET_TOPICS = "ops/docs/replication/target-topics.md"
LINK_TROUBLESHOOTING = "ops/docs/replication/troubleshooting.md"
ACTIVE_ACTIVE = "ops/docs/replication/active-active.md"
FROM_KAFKA = "ops/docs/replication/migrate-from-apache-kafka.md"
FROM_MIRRORMAKER = "ops/docs/replication/migrate-from-mirrormaker-2.md"
STANDBY = "ops/docs/disaster-recovery/set-up-a-standby.md"
PAIR_SECURITY = "ops/docs/disaster-recovery/pair-security.md"
PAIRS = "ops/docs/disaster-recovery/pairs.md"
SITES = "ops/docs/disaster-recovery/sites.md"
AUTOMATIC_FAILOVER = "ops/docs/disaster-recovery/automatic-failover.md"
SWITCHOVER = "ops/docs/disaster-recovery/switchover.md"
FAILOVER = "ops/docs/disaster-recovery/failover.md"
FAILBACK = "ops/docs/disaster-recovery/failback.md"
SALVAGE = "ops/docs/disaster-recovery/salvage.md"
AGGREGATES = "ops/docs/disaster-recovery/aggregates.md"
PROMOTE = "ops/docs/disaster-recovery/promote.md"
DRILLS = "ops/docs/disaster-recovery/drills.md"
SPLIT_BRAIN = "ops/docs/disaster-recovery/split-brain-protection.md"
REGISTRY = "ops/docs/disaster-recovery/schema-registry.md"
EAST_ID, WEST_ID = "AQIDBAUGBwgJCgsMDQ4PEA", "BQYHCAkKCwwNDg8QERITFA"


@dataclasses.dataclass
class Story:
    play: Callable
    pages: tuple[str, ...]  # the story fails unless it runs every command of these pages
    needs_kafka: bool
    by_name: bool  # it runs only when it is named


STORIES: dict[str, Story] = {}


def story(*pages, needs_kafka=False, by_name=False):
    def register(play):
        STORIES[play.__name__.replace("_", "-")] = Story(play, pages, needs_kafka, by_name)
        return play

    return register


@story()
def wrong_pages(reader):
    """The runner itself must notice a command that fails, and output that differs from the page."""
    right = "```console\n$ echo 12 lost, 0 twice\n7 lost, 0 ...\n$ echo 5\n5\n```\n\n```sh\ntrue |\n  cat\n```\n"
    reader.write("right.md", right)
    reader.follow(reader.work / "right.md")
    for number, (old, new) in enumerate([("7 lost", "0 lost"), (", 0 ...", ", 3 ..."), ("\n5\n", "\n6\n"), ("true", "false")]):
        reader.write(f"wrong{number}.md", right.replace(old, new))
        try:
            reader.follow(reader.work / f"wrong{number}.md")
        except Failed:
            continue
        raise Failed(f"a page with {new!r} instead of {old!r} passes")


def start_demo(reader):
    """Starts the demo with a small input. The tour uses the machine's logs."""
    reader.do("seq 2000 > first.log && seq 1000 > second.log && sealane demo up --feed=first.log --feed=second.log")


@story(README)
def readme(reader):
    # These build and install the programs that this test runs; tests/package covers the installation.
    reader.leave_out(README, "ops/")
    start_demo(reader)
    reader.follow(README)


@story(TOUR)
def tour(reader):
    reader.follow(TOUR)


@story(LOSE_A_SITE, by_name=True)
def lose_a_site(reader):
    reader.follow(LOSE_A_SITE)


@story(BACKUP, by_name=True)
def backup(reader):
    reader.follow(BACKUP, "Try it in the demo")
    # A person types more slowly than the mirror takes points.
    plan = "sealane backup restore vault --cluster=korea --topics=orders --as=copy </dev/null"
    reader.until(plan, r"orders +copy +1 +100 [\s\S]*group billing")
    reader.follow(BACKUP, "Delete a topic")
    reader.do("TIME=$(sealane backup list vault --topics=orders | awk '/deleted/ {print $1}')")
    reader.follow(BACKUP, "Restore it", "Test the backup", "Back up a pair")
    plan = "sealane backup restore vault-shop --cluster=korea --topics=shop.carts --as=copy </dev/null"
    reader.until(plan, r"vault-shop.korea[\s\S]*shop.carts +copy +1 +2 ")
    reader.follow(BACKUP, "Restore a pair's topic")
    reader.until("sealane backup drill vault-shop", r"PASSED.*vault-shop.tokyo[\s\S]*PASSED.*vault-shop.korea")


@story(SITES)
def sites(reader):
    start_demo(reader)
    reader.follow(SITES)
    moves = json.loads(reader.do("sealane site failover icn2 --output=json"))["moves"]
    check([move["result"] for move in moves] == ["already elsewhere"] * 2, f"a rerun has moved something: {moves}")


@story(AGGREGATES)
def aggregates(reader):
    start_demo(reader)
    reader.follow(AGGREGATES)
    reader.do('eval "$(sealane demo env)"')
    records = reader.do("kcat -b $KOREA_PLAIN -C -t logs.app -e -q").split()
    check(records == [str(number) for number in range(1, 111)], f"korea does not have each record once: {records}")
    check("salvage.logs" not in reader.do("sealane topic list --cluster=korea"), "aggregated records were salvaged")
    # A tail in which aggregated records surround records that a client wrote to korea.
    reader.do("sealane link pause 'korea->tokyo'")
    for first, last, cluster in ((111, 120, "seoul"), (121, 123, "korea"), (124, 130, "seoul")):
        reader.do(f"seq {first} {last} | sealane topic produce logs.app --cluster={cluster}")
        reader.until("kcat -b $KOREA_PLAIN -C -t logs.app -e -q", f"^{last}$")
    reader.do("sealane link failover 'korea->tokyo' --force")
    reader.until("sealane link status", "korea is fenced; 3 records that tokyo never got")
    salvaged = re.findall(r'"value":"(\d+)"', reader.do("sealane salvage read 'korea->tokyo'"))
    check(salvaged == ["121", "122", "123"], f"the salvage has {salvaged}")
    reader.do("sealane link rejoin 'korea->tokyo'")
    reader.do("sealane salvage produce 'korea->tokyo'")
    reader.until("kcat -b $TOKYO_PLAIN -C -t logs.app -e -q", "^130$")
    records = sorted(map(int, reader.do("kcat -b $TOKYO_PLAIN -C -t logs.app -e -q").split()))
    check(records == list(range(1, 131)), f"tokyo does not have each record once: {records}")
    reader.do("sealane link pause 'seoul->korea'")
    reader.do("sealane link switchover 'tokyo->korea'")
    reader.until("sealane link status", r"^seoul->korea +aggregate +PAUSED")


@story(CLIENTS)
def clients(reader):
    start_demo(reader)
    reader.do("sealane topic create logs.app --cluster=seoul")
    check("hello" in reader.follow(CLIENTS), "kcat did not read its record")
    for number, program in enumerate(reader.page(CLIENTS).blocks_in("python")):
        reader.write(f"example{number}.py", program)
        output = reader.do(f"{setting_up.python()} example{number}.py")
        check("print(" not in program or "b'hello'" in output, f"Python example {number + 1} printed {output!r}")


@story(BROKER_FAILURE)
def broker_failure(reader):
    reader.follow(BROKER_FAILURE)


@story(SINGLE_BROKER)
def single_broker(reader):
    reader.save(SINGLE_BROKER, "broker.yaml")
    reader.follow(SINGLE_BROKER)
    check((reader.work / "data/.kafka_cleanshutdown").exists(), "the broker did not shut down cleanly")


def start_broker(reader, name):
    command = [reader.stage.binaries / "sealane-broker", f"--config={name}.yaml"]
    return reader.stage.start(Daemon(name, command, reader.work, cwd=reader.work))


def create_certificates(reader):
    reader.save_topology(DEPLOY)
    reader.do("sealane domain ca korea --topology=topology.yaml && sealane domain issue korea --topology=topology.yaml")


def deploy_by_hand(reader):
    """Starts the three brokers of the page's file on addresses of their own, with the certificates that exist by now."""
    first = reader.page(DEPLOY).files["broker.yaml"]
    reader.hosts.addresses.clear()
    reader.save(DEPLOY, "broker.yaml")
    for node in (1, 2, 3):
        text = first.replace("node.id: 1", f"node.id: {node}").replace("advertised: broker1", f"advertised: broker{node}")
        text = text.replace("sealane/broker", f"sealane/by-hand-{node}").replace(":9644", f":964{node}")
        reader.write(f"by-hand-{node}.yaml", reader.hosts.local(text))
        start_broker(reader, f"by-hand-{node}")
    reader.do("unset SEALANE_TOPOLOGY SEALANE_CLUSTER")
    check("HEALTHY" in reader.follow(DEPLOY, "Configure the brokers by hand"), "the cluster is not healthy")


def administer(reader):
    reader.follow(ADMINISTRATION, "Choose the cluster", "Topics", "Broker settings")
    broker = reader.hosts.address("broker1.korea.example:9093")
    tls = "-X security.protocol=ssl -X ssl.ca.location=pki/korea/ca.crt"
    client = f"kcat -b {broker} {tls} -X ssl.certificate.location=pki/korea/operator.crt -X ssl.key.location=pki/korea/operator.key"
    reader.do(f"seq 5 | {client} -P -t payments -X transactional.id=payments-7")
    reader.do(f"{client} -G billing payments -X auto.offset.reset=earliest -c 5 -q")
    reader.follow(ADMINISTRATION, "Consumer groups", "Users and ACLs", "Quotas", "Hanging transactions")


def restart_all(reader, *sections):
    before = reader.hosts.processes()
    reader.follow(UPGRADES, *sections)
    check(not set(before.values()) & set(reader.hosts.processes().values()), f"{sections[0]}: not every broker was restarted")


def scale(reader, topology):
    brokers = topology["clusters"][0]["brokers"]
    fourth = {"id": 4, "rack": "room-a", "admin": "127.0.0.1:9644"}
    fourth["listeners"] = [{"name": "tls", "advertised": "broker4.korea.example:9093"}]
    reader.hosts.place(fourth)
    brokers.append(fourth)
    reader.write("topology.yaml", yaml.safe_dump(topology))
    reader.follow(SCALE, "Add a broker", "Reassign partitions", "Remove a broker")
    brokers.pop()
    reader.write("topology.yaml", yaml.safe_dump(topology))
    data = reader.hosts.local("/var/lib/sealane/korea-2")
    second = "ssh root@broker2.korea.example systemctl"
    reader.do(f"{second} stop sealane-broker && rm -r {data} && {second} start sealane-broker")
    reader.follow(SCALE, "Replace a failed broker")
    reader.do("sealane cluster health --exit-when-healthy --timeout=2m")


@story(DEPLOY, ADMINISTRATION, MONITORING, TROUBLESHOOTING, CERTIFICATES, UPGRADES, SCALE, DISK_FULL)
def cluster(reader):
    topology = reader.save_topology(DEPLOY)
    topology["clusters"][0]["options"] = {"authorizer.class.name": "StandardAuthorizer", "group.initial.rebalance.delay.ms": 0}
    reader.write("topology.yaml", yaml.safe_dump(topology))
    reader.follow(DEPLOY, "1. Describe the cluster", "2. Create the certificates", "3. Apply the topology")
    reader.do("seq 1000 | sealane topic produce orders")
    for page in (MONITORING, TROUBLESHOOTING, CERTIFICATES, DISK_FULL):
        reader.follow(page)
    administer(reader)
    restart_all(reader, "Rolling restart")
    restart_all(reader, "Rolling upgrade", "Finalize the upgrade")
    scale(reader, topology)
    reader.until("sealane topic consume orders --exit | wc -l", r"^1000$")
    reader.hosts.close()
    deploy_by_hand(reader)


@story(SECURITY)
def security(reader):
    create_certificates(reader)
    reader.save(SECURITY, "broker.yaml")
    broker = start_broker(reader, "broker")
    broker.wait_until(lambda: "ready " in broker.logged(), 60)
    reader.follow(SECURITY)


@story(TOPOLOGY)
def topology_file(reader):
    reader.save(TOPOLOGY, "topology.yaml")
    reader.follow(TOPOLOGY)


@story(TARGET_TOPICS)
def target_topics(reader):
    reader.save(TARGET_TOPICS, "archive.yaml")
    reader.follow(TARGET_TOPICS)


@story(TWO_DATACENTERS, VERIFY, PAUSE, BANDWIDTH, LINK_TROUBLESHOOTING)
def two_datacenters(reader):
    topology = reader.save_topology(TWO_DATACENTERS)
    topology["mirrors"][1]["admin"] = admin = reader.hosts.address("the mirror of korea")
    # `sealane` asks a mirror at a loopback address only on that mirror's own host.
    topology["mirrors"][1]["host"] = socket.gethostname()
    reader.hosts.add(socket.gethostname())
    reader.write("topology.yaml", yaml.safe_dump(topology))
    reader.do(f"ADMIN={admin}")
    for page in (TWO_DATACENTERS, VERIFY, PAUSE, BANDWIDTH):
        reader.follow(page)
    seoul = topology["clusters"][0]["brokers"][0]["admin"]
    reader.until(f"curl -s {seoul}/metrics", r"^sealane_mirror_hold_partitions\S+ 1$")
    reader.follow(LINK_TROUBLESHOOTING)


@story(ACTIVE_ACTIVE)
def active_active(reader):
    reader.save(ACTIVE_ACTIVE, "topology.yaml")
    reader.follow(ACTIVE_ACTIVE)


@story(by_name=True)
def equal_names(reader):
    """The same topology without prefixes. Control batches count as lag there, so a small lag stands for none."""
    reader.write("topology.yaml", re.sub(r', target_topic: ".*"', "", reader.page(ACTIVE_ACTIVE).files["topology.yaml"]))
    reader.do('sealane demo up --topology=topology.yaml && eval "$(sealane demo env)"')
    for turn, (here, there) in enumerate([("east", "west"), ("west", "east"), ("east", "west")]):
        for cluster, first in ((here, 100 * turn + 1), (there, 100 * turn + 51)):
            reader.do(f"seq {first} {first + 49} | kcat ${cluster.upper()}_KCAT -P -t bills")
        for cluster in (here, there):
            reader.until(f"kcat ${cluster.upper()}_KCAT -C -t bills -e -q | wc -l", f"^{100 * turn + 100}$")
        read = reader.do(f"kcat ${here.upper()}_KCAT -G billing bills -X auto.offset.reset=earliest -e -q").split()
        check(sorted(map(int, read)) == list(range(100 * turn + 1, 100 * turn + 101)), f"at {here} the group read {read}")
        reader.until(f"sealane group describe billing --cluster={there} --output=json | jq '.offsets[].lag'", r"^\d$")
    reader.do("sealane link verify")


@story(REGISTRY, by_name=True)
def schema_registry(reader):
    (reader.work / "apicurio").symlink_to(setting_up.apicurio())
    reader.save(REGISTRY, "topology.yaml")
    reader.do("export JAVA_TOOL_OPTIONS='-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1'")
    reader.follow(REGISTRY)


@story(STANDBY)
def standby(reader):
    reader.save(STANDBY, "topology.yaml")
    reader.follow(STANDBY)


@story(PAIRS)
def pairs(reader):
    topology = reader.save_topology(PAIRS)
    reader.follow(PAIRS, "1. Declare the pair", "2. Configure the applications", "3. Switch over")
    reader.until("sealane topic consume orders --cluster=korea --exit --quiet", "^second")
    os.kill(reader.hosts.processes()["broker.tokyo.example/sealane-broker"], signal.SIGKILL)
    reader.follow(PAIRS, "4. Fail over")
    reader.do("ssh root@broker.tokyo.example systemctl start sealane-broker")
    reader.follow(PAIRS, "5. Rejoin the old primary")
    # The pair becomes two links, and these a pair again. The primary and the records stay.
    reader.do("sealane pair switchover orders tokyo")
    ends = (("korea", "tokyo"), ("tokyo", "korea"))
    links = [{"from": one, "to": other, "kind": "replica", "topics": ["orders*"], "groups": ["*"]} for one, other in ends]
    for changed in (topology | {"pairs": [], "links": links}, topology):
        reader.write("topology.yaml", yaml.safe_dump(changed))
        check(reader.terminal.type("sealane topology drift")[0] == 2, "drift does not see the changed file")
        reader.do("sealane topology apply --yes && sealane topology drift")
    reader.until("sealane pair status", r"^orders +tokyo +korea +OK .* ready")
    stored = reader.do("kcat -F orders.conf -C -t orders -e -q 2>/dev/null").split()
    check(stored == ["first", "second", "third"], f"the pair has {stored}")
    reader.write("topology.yaml", yaml.safe_dump(topology | {"pairs": []}))
    status, output = reader.terminal.type("sealane status --exit-code")
    check(status == 10 and "pair orders is not in the topology file" in output, f"the status hides the pair: {output}")
    reader.follow(PAIRS, "Remove a pair")
    status, output = reader.terminal.type("ssh root@mirror.korea.example systemctl is-active sealane-mirror@korea")
    check("inactive" in output, "a mirror without links still runs")
    reader.do("sealane topology drift && sealane status --exit-code && sealane topic create orders --cluster=korea")
    reader.do("echo fourth | sealane topic produce orders --cluster=korea && echo fourth | sealane topic produce orders --cluster=tokyo")


@story(PAIR_SECURITY)
def pair_security(reader):
    reader.save_topology(PAIR_SECURITY)
    reader.follow(PAIR_SECURITY)
    status, output = reader.terminal.type("kcat -F orders.conf -L -m 2")
    check(status != 0 and "invalid credentials" in output, f"the deleted user was not refused: {output[:400]}")


@story(AUTOMATIC_FAILOVER, by_name=True)
def automatic_failover(reader):
    reader.save_topology(AUTOMATIC_FAILOVER)
    reader.follow(AUTOMATIC_FAILOVER, "1. Declare the pair", "2. Ask what a loss would cost", "3. Hold the failover during maintenance")
    lost = {name: process for name, process in reader.hosts.processes().items() if ".korea.example/" in name}
    for process in lost.values():
        os.kill(process, signal.SIGKILL)
    reader.follow(AUTOMATIC_FAILOVER, "4. Lose the primary")
    for name in lost:
        reader.do("ssh root@{} systemctl start {}".format(*name.split("/")))
    reader.follow(AUTOMATIC_FAILOVER, "5. Switch back")


def start_standby(reader):
    reader.save(STANDBY, "topology.yaml")
    reader.follow(STANDBY, "2. Start the clusters", "3. Write to the primary")
    reader.do('eval "$(sealane demo env)"')


def accepts_writes(reader, cluster):
    return reader.terminal.type(f"echo probe | kcat ${cluster.upper()}_KCAT -P -t orders -X message.timeout.ms=3000")[0] == 0


def check_primary(reader, primary, other):
    wait_for(f"{primary} accepts writes", lambda: accepts_writes(reader, primary))
    check(not accepts_writes(reader, other), f"{primary} and {other} both accept writes")


def records(reader, cluster, topic="orders"):
    return reader.do(f"sealane topic consume {topic} --cluster={cluster} --exit --quiet").splitlines()


def check_equal(reader):
    wait_for("both clusters have the same records", lambda: records(reader, "korea") == records(reader, "tokyo"), 60)


def switch_back(reader):
    reader.follow(FAILBACK, "2. Switch back")
    check_primary(reader, "korea", "tokyo")
    check_equal(reader)


def lose_primary(reader, unreplicated):
    """Fails over after `korea` has acknowledged records that `tokyo` lacks."""
    reader.do("sealane link pause 'korea->tokyo'")
    reader.do(f"seq {unreplicated} | sealane topic produce orders --cluster=korea && sealane demo kill korea")
    reader.follow(FAILOVER, "Fail over")
    check(accepts_writes(reader, "tokyo"), "tokyo refuses writes after the failover")
    check("delete" not in reader.do("sealane link status"), "the status suggests deleting records that only korea has")


@story(SWITCHOVER, FAILOVER, FAILBACK, SALVAGE)
def runbooks(reader):
    start_standby(reader)
    reader.follow(SWITCHOVER)
    check_primary(reader, "tokyo", "korea")
    check_equal(reader)
    check("salvage" not in reader.do("sealane topic list --cluster=korea"), "a switchover left records behind")
    switch_back(reader)

    lose_primary(reader, 50)
    reader.do("sealane demo up")
    check(re.search(r"\b50 records", reader.follow(FAILOVER, "When the old primary is back")), "the lost records are miscounted")
    check_primary(reader, "tokyo", "korea")
    reader.follow(FAILBACK, "1. Rejoin the old primary")
    check_equal(reader)
    check(len(records(reader, "korea", "salvage.orders")) == 50, "the rejoin did not salvage the lost records")
    before = records(reader, "tokyo")
    reader.follow(SALVAGE)
    check(records(reader, "tokyo") == before + [str(number) for number in range(1, 51)], "the salvaged records were not appended")
    switch_back(reader)

    lose_primary(reader, 5)
    reader.do("sealane demo up")
    reader.follow(FAILOVER, "When the old primary is back")
    reader.do("sealane demo kill tokyo")
    reader.follow(FAILOVER, "When the new primary is lost too")
    wait_for("korea accepts writes again", lambda: accepts_writes(reader, "korea"))


@story(DRILLS, PROMOTE)
def drills(reader):
    start_standby(reader)
    reader.follow(DRILLS, "Rehearse a failover", "Drill a switchover")
    check_primary(reader, "tokyo", "korea")
    switch_back(reader)
    reader.follow(DRILLS, "Drill a failover", "Reports")
    reader.do("sealane demo down --purge")
    start_standby(reader)
    reader.follow(PROMOTE)
    check(accepts_writes(reader, "korea") and accepts_writes(reader, "tokyo"), "after a promotion, both clusters must accept writes")


@story(SPLIT_BRAIN)
def split_brain(reader):
    topology = yaml.safe_load(reader.page(STANDBY).files["topology.yaml"])
    topology |= yaml.safe_load(reader.page(SPLIT_BRAIN).blocks_in("yaml")[0])
    topology["domains"].append({"name": "region"})
    topology["datacenters"].append({"name": "sin1"})
    brokers = [{"id": 1, "listeners": [{"name": "tls"}]}]
    topology["clusters"].append({"name": "region", "domain": "region", "datacenter": "sin1", "brokers": brokers})
    reader.write("topology.yaml", yaml.safe_dump(topology))
    reader.do("sealane demo up --topology=topology.yaml && sealane topic create orders --cluster=korea")
    reader.follow(SPLIT_BRAIN)


def start_kafka(reader, written, cluster_id):
    """Starts Apache Kafka in the place of the address that the page names."""
    set_up_tools()
    broker = KafkaBroker(reader.work, written.split(".")[0], cluster_id)
    reader.hosts.addresses[written] = broker.bootstrap
    broker.start(reader.stage)
    return broker


@story(FROM_KAFKA, needs_kafka=True)
def from_kafka(reader):
    source = start_kafka(reader, "kafka1.example:9092", EAST_ID)
    source.wait_ready()
    reader.do(f"sealane topic create orders -p 6 --bootstrap={source.bootstrap}")
    reader.do(f"seq 1000 | kcat -b {source.bootstrap} -P -t orders")
    reader.do(f"kcat -b {source.bootstrap} -G billing orders -X auto.offset.reset=earliest -e -q | wc -l")
    reader.save_topology(FROM_KAFKA)
    reader.follow(FROM_KAFKA)
    reader.do("echo new | sealane topic produce orders --cluster=korea")
    broker = reader.hosts.address("broker1.korea.example:9093")
    tls = "-X security.protocol=ssl -X ssl.ca.location=pki/korea/ca.crt"
    keys = "-X ssl.certificate.location=pki/korea/client.crt -X ssl.key.location=pki/korea/client.key"
    read = reader.do(f"kcat -b {broker} {tls} {keys} -G billing orders -X auto.offset.reset=earliest -e -q")
    check(read.split() == ["new"], f"the group did not resume at its offsets: {read[:200]}")


def run_mirrormaker(reader, target, count):
    """Runs MirrorMaker 2 with the page's file until it has replicated `count` records, and stops it cleanly."""
    set_up_connect()
    topics = ["", "checkpoints.topic.", "offset-syncs.topic.", "config.storage.", "offset.storage.", "status.storage."]
    settings = (reader.work / "mm2.properties").read_text() + "".join(f"{topic}replication.factor=1\n" for topic in topics)
    reader.write("one-broker.properties", settings + "emit.heartbeats.enabled=false\n")
    main = "org.apache.kafka.connect.mirror.MirrorMaker"
    command = java("-cp", class_path(), main, reader.work / "one-broker.properties", memory="768m")
    mirrormaker = reader.stage.start(Daemon("mirrormaker", command, reader.work))
    mirrormaker.wait_until(lambda: len(kcat.values(target.bootstrap, "east.orders")) == count, 300)
    mirrormaker.end()


@story(FROM_MIRRORMAKER, needs_kafka=True)
def from_mirrormaker(reader):
    east, west = start_kafka(reader, "east1.example:9092", EAST_ID), start_kafka(reader, "west1.example:9092", WEST_ID)
    for name in ("mm2.properties", "mirror.yaml"):
        reader.save(FROM_MIRRORMAKER, name)
    for broker in (east, west):
        broker.wait_ready()
    reader.do(f"sealane topic create orders --bootstrap={east.bootstrap} && seq 100 | kcat -b {east.bootstrap} -P -t orders")
    run_mirrormaker(reader, west, 100)
    reader.do(f"seq 101 200 | kcat -b {east.bootstrap} -P -t orders")
    reader.follow(FROM_MIRRORMAKER)
    wanted = [str(number) for number in range(1, 201)]
    wait_for("every record is at the target once", lambda: kcat.values(west.bootstrap, "east.orders") == wanted, 60)
