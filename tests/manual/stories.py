"""Each story follows some pages of the manual, and supplies the situations that they assume."""
import contextlib
import dataclasses
import json
import os
import re
import shlex
import signal
import socket
from collections.abc import Callable

import yaml
from harness import kcat, network, sandbox, setting_up
from harness.connect_worker import class_path, set_up_connect
from harness.failures import Failed, check
from harness.kafka_jars import KafkaBroker, java, set_up_tools
from harness.processes import Daemon
from harness.waiting import wait_for

from .reader import without_host_load

README = "README.md"
TOUR = "ops/docs/start/tour.md"
FIRST_PAIR = "ops/docs/start/first-pair.md"
BACKUP = "ops/docs/disaster-recovery/backup.md"
CLIENTS = "ops/docs/start/connect-clients.md"
DEPLOY = "ops/docs/cluster/deploy.md"
SCALE = "ops/docs/cluster/scale.md"
UPGRADES = "ops/docs/cluster/rolling-upgrades.md"
TIERED = "ops/docs/cluster/tiered-storage.md"
SECURITY = "ops/docs/cluster/security.md"
ADMINISTRATION = "ops/docs/cluster/administration.md"
MONITORING = "ops/docs/cluster/monitoring.md"
TROUBLESHOOTING = "ops/docs/cluster/troubleshooting.md"
DISK_FULL = "ops/docs/cluster/disk-full.md"
TWO_DATACENTERS = "ops/docs/replication/two-datacenters.md"
TOPOLOGY_FILE = "ops/docs/reference/topology-file.md"
LINKS = "ops/docs/replication/links.md"
REPLICA_LINKS = "ops/docs/replication/replica-links.md"
VERIFY = "ops/docs/replication/verify.md"
LINK_TROUBLESHOOTING = "ops/docs/replication/troubleshooting.md"
ACTIVE_ACTIVE = "ops/docs/replication/active-active.md"
REGIONS = "ops/docs/replication/regions.md"
KAFKA_RECOVERY = "ops/docs/disaster-recovery/kafka.md"
FROM_KAFKA = "ops/docs/replication/migrate-from-apache-kafka.md"
FROM_MIRRORMAKER = "ops/docs/replication/migrate-from-mirrormaker-2.md"
PAIRS = "ops/docs/disaster-recovery/pairs.md"
APPLICATIONS = "ops/docs/disaster-recovery/applications.md"
RUNBOOK = "ops/docs/disaster-recovery/failover.md"
RECOVERY = "ops/docs/disaster-recovery/recovery.md"
DRILLS = "ops/docs/disaster-recovery/drills.md"
EAST_ID, WEST_ID = "AQIDBAUGBwgJCgsMDQ4PEA", "BQYHCAkKCwwNDg8QERITFA"


@dataclasses.dataclass
class Story:
    play: Callable
    pages: tuple[str, ...]  # the story runs these pages, except for the sections that are parts of other stories
    parts: dict[str, list[str]]  # the headings of the sections that it runs on other pages
    needs_kafka: bool
    by_name: bool  # it runs only when it is named
    needs_root: bool

    def commands(self, reader):
        """Returns the commands that this story has to run, each with the path of its page."""
        taken = {(path, section) for one in STORIES.values() for path, sections in one.parts.items() for section in sections}
        own = [(path, one) for path in self.pages for one in reader.page(path).commands if (path, one.section) not in taken]
        return own + [(path, one) for path, sections in self.parts.items() for one in reader.page(path).under(*sections)]


STORIES: dict[str, Story] = {}


def story(*pages, parts=None, needs_kafka=False, by_name=False, needs_root=False):
    def register(play):
        STORIES[play.__name__.replace("_", "-")] = Story(play, pages, parts or {}, needs_kafka, by_name, needs_root)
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
    rest = {path for one in STORIES.values() for path in one.parts} - {path for one in STORIES.values() for path in one.pages}
    check(not rest, f"stories run only parts of {rest}")


def start_demo(reader, flags=""):
    """Starts the demo with a small input. The tour uses the machine's logs."""
    reader.do(f"seq 2000 > first.log && seq 1000 > second.log && sealane demo up --feed=first.log --feed=second.log {flags}")


@story(README)
def readme(reader):
    # These build and install the programs that this test runs; tests/package covers the installation.
    reader.leave_out(README, "ops/")
    start_demo(reader, "--tour")
    reader.follow(README)
    reader.do("echo first | sealane topic produce orders && sealane topic consume orders --group=billing --exit")
    reader.until("sealane group describe biling", r"group biling: .*did you mean 'billing'\?")


@story(TOUR)
def tour(reader):
    reader.follow(TOUR, "Tour")
    reader.follow(TOUR, "1. Start the demo", "2. Use it as a Kafka cluster", "3. Aggregate across security domains", "4. Lose a site")


@story()
def demo_drill(reader):
    """In the demo without automatic failover, the drill loses `korea`, and the commands that it prints fail back."""
    start_demo(reader)
    output = reader.expect("sealane drill run", "killed korea (SIGKILL)", "promoted tokyo", "records 2692 sent, 2692 acknowledged, ...")
    reader.expect("sealane link status", "seoul->korea aggregate OK ... writes to tokyo, which is the primary")
    for command in output.split("To fail back:")[1].strip().splitlines():
        reader.do(command)
    reader.expect("sealane link status", "korea->tokyo replica OK running ...")
    reader.expect("sealane link verify", "verified korea->tokyo: 3,000 records equal, 0 different")


@story(by_name=True)
def demo_failover(reader):
    """After an operator's failover of the demo's automatic pair, the command that `demo up` prints fails back."""
    reader.do("sealane demo up --automatic-failover")
    reader.do("sealane pair hold shop && sealane demo kill tokyo")
    reader.do("sealane failover shop korea --yes")
    output = reader.do("sealane demo up")
    reader.do(output.split("To fail back:")[1].strip().splitlines()[0])
    reader.until("sealane pair status", r"^shop +tokyo +korea +OK")


@story(by_name=True)
def demo_losses(reader):
    """The pair's sides lose records in turn, and the link `korea->tokyo` replicates the first salvage to where the second is due."""
    start_demo(reader)
    reader.do("sealane topic create shop.stock --pair=shop -c cleanup.policy=compact -c message.timestamp.type=LogAppendTime")
    reader.do("sealane switchover shop korea --yes")
    consume = "sealane topic consume --exit --quiet --key-separator=:"
    for old, new, lost in ("korea", "tokyo", "a:1 b:1"), ("tokyo", "korea", "a:2 b:2 c:2"), ("korea", "tokyo", "a:3 c:3"):
        reader.until("sealane pair status", rf"^shop +{old} +{new} +OK")
        reader.do(f"sealane demo kill mirror-{new}")
        reader.do(f"echo {lost} | xargs -n1 | sealane topic produce shop.stock --pair=shop --key-separator=:")
        reader.do(f"sealane demo kill {old} && sealane failover shop {new} --yes")
        output = reader.do("sealane demo up")
        check(f"{old} is the primary of pair" not in output, f"the demo names the wrong primary: {output}")
        [topic] = re.findall(r"to be saved in (\S+)", reader.do("sealane rejoin shop --yes"))
        reader.until(f"{consume} {topic} --cluster=tokyo | xargs", lost)
    reader.expect("sealane salvage list 'shop-korea->tokyo'", "The reverse link has salvage of its own; ...")
    reader.do("sealane salvage produce shop --yes")
    reader.until(f"{consume} shop.stock --pair=shop | tac | sort -u -t: -k1,1 | xargs", "^a:3 b:2 c:3$")
    # The link does not replicate a salvage whose name the target has used first, so the two are not compared.
    for cluster in "tokyo", "korea":
        reader.do(f"sealane topic create salvage.own --cluster={cluster}")
        reader.do(f"echo {cluster} | sealane topic produce salvage.own --cluster={cluster}")
    reader.do("sealane link verify 'korea->tokyo'")


@story(BACKUP, by_name=True)
def backup(reader):
    reader.follow(BACKUP, "Try it in the demo")
    reader.follow(BACKUP, "Delete a topic")
    reader.do("TIME=$(sealane backup list vault --topics=orders | awk '/deleted/ {print $1}')")
    reader.follow(BACKUP, "Restore it", "Test the backup")
    reader.do("sealane topic create shop.carts --partitions=1 --cluster=tokyo")
    reader.do("echo first | sealane topic produce shop.carts --cluster=tokyo")
    reader.do("sealane switchover shop korea")
    reader.do("echo second | sealane topic produce shop.carts --cluster=korea")
    plan = "sealane backup restore vault-shop --cluster=korea --topics=shop.carts --as=copy </dev/null"
    reader.until(plan, r"vault-shop.korea[\s\S]*shop.carts +copy +1 +2 ")
    restore = "sealane backup restore vault-shop --cluster=korea --topics=shop.carts --as='{topic}.restored'"
    reader.expect(restore, "The primary's backup for that time is vault-shop.korea.")
    reader.expect("sealane topic consume shop.carts.restored --count=2 --cluster=korea", "first", "second")
    reader.until("sealane backup drill vault-shop", r"PASSED.*vault-shop.tokyo[\s\S]*PASSED.*vault-shop.korea")


@story(TIERED, by_name=True)
def tiered_storage(reader):
    reader.follow(TIERED)
    tiered = "-p 1 -c remote.storage.enable=true -c local.retention.ms=1s"
    reader.do(f"sealane topic create shop.history --pair=shop {tiered} && seq 100 | sealane topic produce shop.history --pair=shop")
    for cluster in "tokyo", "korea":
        reader.until(f"sealane topic describe shop.history --cluster={cluster} --output=json", r'"local_start": *100\b')
    reader.do("sealane switchover shop korea --yes")
    reader.expect("sealane topic consume shop.history --pair=shop --count=100", "1", "100")


@story(by_name=True)
def tiered_history(reader):
    """An aggregate's topic is tiered at the target, and its backup restores into another tier."""
    reader.do("sealane demo up --tier --backup")
    reader.do("sealane topic create logs.old -p 1 --cluster=seoul && seq 100 | sealane topic produce logs.old --cluster=seoul")
    reader.expect("sealane topic consume logs.old --cluster=korea --count=100", "100")
    reader.do("sealane topic set logs.old remote.storage.enable=true local.retention.ms=1s --cluster=korea")
    all_tiered = r'"local_start": *10\d\b'  # an aggregate also has the link's markers
    reader.until("sealane topic describe logs.old --cluster=korea --output=json", all_tiered)
    restore = "sealane backup restore vault --topics=logs.old --as=copy"
    reader.until(f"{restore} --cluster=korea </dev/null", r"logs.old +copy +1 +10\d ")
    reader.do(f"{restore} --cluster=busan --yes")
    reader.until("sealane topic describe copy --cluster=busan --output=json", all_tiered)
    reader.expect("sealane topic consume copy --cluster=busan --count=100", "1", "100")


@story(parts={RECOVERY: ["Move a whole site"]})
def sites(reader):
    start_demo(reader)
    reader.follow(RECOVERY, "Move a whole site")
    old = reader.do("sealane site failover icn2")
    check("sealane pair rejoin shop" in old, f"a released command has changed its output: {old}")
    reader.do("sealane demo up")
    reader.expect("sealane rejoin icn2 --yes", "link korea->tokyo:", "korea follows tokyo ...", "pair shop:", "korea follows tokyo ...")
    moves = json.loads(reader.do("sealane failover icn2 --output=json"))["moves"]
    check([move["result"] for move in moves] == ["already elsewhere"] * 2, f"a rerun has moved something: {moves}")
    done = json.loads(reader.do("sealane failback korea --yes --output=json 2>/dev/null"))
    check(done["results"] == [{"link": "korea->tokyo", "exit_code": 0}], f"the pair's first cluster is tokyo: {done}")
    reader.expect("sealane failback korea:tokyo", "korea is the primary already")


@story()
def restored_source(reader):
    """A source that was restored from a snapshot cannot deliver an old primary's tail again, so the rejoin saves it."""
    start_demo(reader)
    reader.do("sealane topic create logs.app --cluster=seoul --partitions=1 && seq 10 | sealane topic produce logs.app --cluster=seoul")
    reader.expect("sealane topic consume logs.app --cluster=tokyo --count=10", "10")
    reader.do("sealane demo kill seoul && cp -a demo/clusters/seoul snapshot && sealane demo up")
    reader.do("sealane link pause 'korea->tokyo' && seq 11 20 | sealane topic produce logs.app --cluster=seoul")
    reader.expect("sealane topic consume logs.app --cluster=korea --count=20", "20")
    reader.do("sealane link pause 'seoul->korea' && sealane demo kill seoul")
    reader.do("rm -r demo/clusters/seoul && mv snapshot demo/clusters/seoul && sealane demo up")
    reader.do("seq 101 120 | sealane topic produce logs.app --cluster=seoul")
    reader.do("sealane failover 'korea->tokyo' --force && sealane rejoin 'korea->tokyo' --yes")
    salvaged = re.findall(r'"value":"(\d+)"', reader.do("sealane salvage read 'korea->tokyo'"))
    check(salvaged == [str(number) for number in range(11, 21)], f"the rejoin has not saved the last copies: {salvaged}")


@story()
def aggregates(reader):
    """An aggregate link fetches again what only the lost primary had, so those records are neither lost nor salvaged."""
    start_demo(reader)
    reader.do("sealane topic create logs.app --cluster=seoul && seq 10 | sealane topic produce logs.app --cluster=seoul")
    reader.expect("sealane topic consume logs.app --cluster=tokyo --count=10", "10")
    reader.do("sealane link pause 'korea->tokyo' && seq 11 110 | sealane topic produce logs.app --cluster=seoul")
    reader.expect("sealane topic consume logs.app --cluster=korea --count=110", "110")
    reader.do("sealane demo kill korea")
    reader.expect("sealane failover 'korea->tokyo'", "Not lost: the records of link seoul->korea, ...")
    reader.expect("sealane topic consume logs.app --cluster=tokyo --count=110 | sort -u | wc -l", "110")
    reader.do("sealane demo up")
    reader.until("sealane link status", "korea is fenced; 0 records that tokyo never got")
    reader.expect("sealane rejoin 'korea->tokyo'", "... offsets came from aggregate links and are not saved, ...")
    reader.do("sealane switchover 'tokyo->korea'")
    reader.expect("sealane link verify | cat", "seoul->korea logs.app-0 logs.app-0 110 0 0")
    reader.do('eval "$(sealane demo env)"')
    records = reader.do("kcat -b $KOREA_PLAIN -C -t logs.app -e -q").split()
    check(records == [str(number) for number in range(1, 111)], f"korea does not have each record once: {records}")
    check("salvage.logs" not in reader.do("sealane topic list --cluster=korea"), "aggregated records were salvaged")
    # A tail in which aggregated records surround records that a client wrote to korea.
    reader.do("sealane link pause 'korea->tokyo'")
    for first, last, cluster in ((111, 120, "seoul"), (121, 123, "korea"), (124, 130, "seoul")):
        reader.do(f"seq {first} {last} | sealane topic produce logs.app --cluster={cluster}")
        reader.until("kcat -b $KOREA_PLAIN -C -t logs.app -e -q", f"^{last}$")
    reader.do("sealane failover 'korea->tokyo' --force")
    reader.until("sealane link status", "korea is fenced; 3 records that tokyo never got")
    salvaged = re.findall(r'"value":"(\d+)"', reader.do("sealane salvage read 'korea->tokyo'"))
    check(salvaged == ["121", "122", "123"], f"the salvage has {salvaged}")
    reader.do("sealane rejoin 'korea->tokyo'")
    reader.do("sealane salvage produce 'korea->tokyo'")
    reader.until("kcat -b $TOKYO_PLAIN -C -t logs.app -e -q", "^130$")
    records = sorted(map(int, reader.do("kcat -b $TOKYO_PLAIN -C -t logs.app -e -q").split()))
    check(records == list(range(1, 131)), f"tokyo does not have each record once: {records}")
    reader.do("sealane link pause 'seoul->korea'")
    reader.do("sealane switchover 'tokyo->korea'")
    reader.until("sealane link status", r"^seoul->korea +aggregate +PAUSED")


@story(CLIENTS)
def clients(reader):
    start_demo(reader)
    check("hello" in reader.follow(CLIENTS), "kcat did not read its record")
    for number, program in enumerate(reader.page(CLIENTS).blocks_in("python")):
        reader.write(f"example{number}.py", program)
        output = reader.do(f"{setting_up.python()} example{number}.py")
        check("print(" not in program or "b'hello'" in output, f"Python example {number + 1} printed {output!r}")


@story(parts={TOUR: ["5. Lose a broker"]})
def broker_failure(reader):
    reader.follow(TOUR, "5. Lose a broker")
    # The cluster then shrinks to two brokers, which removes a voter.
    reader.do("sealane cluster reassign plan --replication-factor=2 --to=plan.json && sealane cluster reassign apply plan.json")
    reader.do("sealane cluster drain 3 && sealane demo kill korea-3 --signal=TERM && sealane cluster remove 3 --voter")
    reader.until("sealane topic consume orders --exit | sort -u | wc -l", "^1000$")


@story(parts={DEPLOY: ["Run a single broker"]})
def single_broker(reader):
    reader.save(DEPLOY, "single.yaml")
    reader.follow(DEPLOY, "Run a single broker")
    check((reader.work / "data/.kafka_cleanshutdown").exists(), "the broker did not shut down cleanly")


def start_broker(reader, name):
    command = [reader.stage.binaries / "sealane-broker", f"--config={name}.yaml"]
    return reader.stage.start(Daemon(name, command, reader.work, cwd=reader.work))


def install_packages(reader, topology):
    for one in topology["clusters"]:
        for broker in one.get("brokers", []):
            reader.install_package(broker["host"])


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
        text = text.replace("sealane/korea", f"sealane/by-hand-{node}").replace(":9644", f":964{node}")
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
    reader.follow(ADMINISTRATION, "Consumer groups", "Hanging transactions")


def restart_all(reader, *sections):
    before = reader.hosts.processes()
    reader.follow(UPGRADES, *sections)
    check(not set(before.values()) & set(reader.hosts.processes().values()), f"{sections[0]}: not every broker was restarted")


def scale(reader, topology):
    brokers = topology["clusters"][0]["brokers"]
    fourth = {"id": 4, "rack": "room-a", "admin": "127.0.0.1:9644"}
    fourth["listeners"] = [{"name": "tls", "advertised": "broker4.korea.example:9093"}]
    reader.hosts.place(fourth)
    reader.install_package(fourth["host"])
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


@story(DEPLOY, ADMINISTRATION, MONITORING, TROUBLESHOOTING, UPGRADES, SCALE, DISK_FULL, parts={SECURITY: ["Certificate rotation"]})
def cluster(reader):
    topology = reader.save_topology(DEPLOY)
    install_packages(reader, topology)
    reader.follow(DEPLOY, "1. Describe the cluster", "2. Create the certificates", "3. Apply the topology")
    reader.do("seq 1000 | sealane topic produce orders")
    for page in (MONITORING, TROUBLESHOOTING, DISK_FULL):
        reader.follow(page)
    reader.follow(SECURITY, "Certificate rotation")
    administer(reader)
    # The security page enables ACLs in this way, and the remaining pages must work with them.
    topology["clusters"][0]["options"] = {"authorizer.class.name": "StandardAuthorizer"}
    reader.write("topology.yaml", yaml.safe_dump(topology))
    reader.do("sealane topology apply")
    restart_all(reader, "Rolling restart")
    restart_all(reader, "Rolling upgrade", "Finalize the upgrade")
    scale(reader, topology)
    reader.until("sealane topic consume orders --exit | wc -l", r"^1000$")
    reader.hosts.close()
    deploy_by_hand(reader)


@story(parts={DEPLOY: ["Check a pull request", "Apply after the merge", "Look for drift"]})
def pipeline(reader):
    def propose(branch, **cluster):
        changed = topology | {"clusters": [topology["clusters"][0] | cluster]}
        reader.do(f"git switch -qc {branch} first")
        reader.write("topology.yaml", yaml.safe_dump(changed))
        reader.do(f"git commit -qam {branch}")

    def exit_code(section):
        return reader.terminal.type(reader.page(DEPLOY).under(section)[0].text)[0]

    topology = reader.save_topology(DEPLOY)
    install_packages(reader, topology)
    reader.do("export SEALANE_TOPOLOGY=topology.yaml CI=true GIT_CONFIG_GLOBAL=/dev/null EMAIL=a@example.com")
    reader.do("export GIT_AUTHOR_NAME=a GIT_COMMITTER_NAME=a")
    reader.do("git init -qb main && git add topology.yaml && git commit -qm first && git tag first")
    reader.do("sealane domain init && sealane apply --yes && sealane cluster health --cluster=korea --exit-when-healthy")
    reader.do("sealane topic create orders --cluster=korea && seq 1000 | sealane topic produce orders --cluster=korea")
    propose("shorter", topics=[{"name": "orders", "config": {"retention.ms": 1}}])
    reader.follow(DEPLOY, "Check a pull request")
    reader.do("git switch -q main && git merge -q --no-ff --no-edit shorter")
    reader.follow(DEPLOY, "Apply after the merge", "Look for drift")
    reader.do("sealane topic set orders retention.ms=2 --cluster=korea")
    check(exit_code("Look for drift") == 2, "the scheduled job has missed a change by hand")
    propose("outdated", topics=[{"name": "refunds"}])
    check(exit_code("Check a pull request") == 1, "a pull request that undoes the merged one has passed")


@story(SECURITY)
def security(reader):
    create_certificates(reader)
    reader.save(SECURITY, "broker.yaml")
    broker = start_broker(reader, "broker")
    broker.wait_until(lambda: "ready listener=" in broker.logged(), 60)
    reader.follow(SECURITY, "1. Configure listeners", "SCRAM", "3. Grant permissions with ACLs", "4. Set quotas", "5. Connect with SASL")


@story(TOPOLOGY_FILE)
def topology_file(reader):
    reader.write("topology.yaml", reader.page(TWO_DATACENTERS).files["topology.yaml"])
    reader.follow(TOPOLOGY_FILE)
    for form in ("ascii", "mermaid"):
        check("seoul" in reader.do(f"sealane topology graph topology.yaml --format={form}"), f"the {form} graph lacks a cluster")


@story()
def target_topics(reader):
    keys = yaml.safe_load(reader.page(LINKS).blocks_in("yaml")[0])
    clusters = [{"name": name, "domain": "korea", "brokers": [{"id": 1}]} for name in ("seoul", "archive")]
    links = [{"from": "seoul", "to": "archive", "kind": "aggregate"} | keys]
    topology = {"version": 1, "name": "archive", "domains": [{"name": "korea"}], "clusters": clusters, "links": links}
    reader.write("topology.yaml", yaml.safe_dump(topology))
    reader.do("sealane demo up --topology=topology.yaml")
    reader.do("sealane topic create prod.orders --cluster=seoul --config=retention.ms=3600000")
    reader.do("seq 10 | sealane topic produce prod.orders --cluster=seoul")
    reader.until("sealane topic describe seoul.orders --cluster=archive", r"retention\.ms.*-1")
    reader.expect("sealane link verify | cat", "... prod.orders-0 seoul.orders-0 10 0 0")


@story(TWO_DATACENTERS, VERIFY, LINKS, LINK_TROUBLESHOOTING)
def two_datacenters(reader):
    topology = reader.save_topology(TWO_DATACENTERS)
    install_packages(reader, topology)
    # `sealane` asks a mirror at a loopback address only on that mirror's own host.
    topology["mirrors"][1]["host"] = socket.gethostname()
    reader.hosts.add(socket.gethostname())
    reader.write("topology.yaml", yaml.safe_dump(topology))
    for page in (TWO_DATACENTERS, VERIFY):
        reader.follow(page)
    # Only the page about links asks for this address.
    topology["mirrors"][1]["admin"] = admin = reader.hosts.address("the mirror of korea")
    reader.write("topology.yaml", yaml.safe_dump(topology))
    reader.do(f"ADMIN={admin} && sealane topology apply")
    reader.follow(LINKS)
    seoul = topology["clusters"][0]["brokers"][0]["admin"]
    reader.until(f"curl -s {seoul}/metrics", r"^sealane_mirror_hold_partitions\S+ 1$")
    reader.follow(LINK_TROUBLESHOOTING)


@story(REGIONS)
def regions(reader):
    reader.follow(REGIONS)
    records = reader.do("kcat $GLOBAL_KCAT -C -t trips -e -q").split()
    for site in "seoul", "busan", "daegu":
        own = [record for record in records if record.startswith(site)]
        check(own == [f"{site}-{number}" for number in range(1, 301)], f"global does not have each record once and in order: {own}")
    reader.until("sealane topic origins trips --cluster=global", r"^seoul +300 +0 +0 ")
    reader.write("fleet.yaml", reader.page(REGIONS).blocks_in("yaml")[-1])
    reader.do("sealane topology validate fleet.yaml")


@story(by_name=True)
def site_snapshot(reader):
    """A restored site grows beyond its links' positions, so only the mirrors know that the links are broken."""
    def restart_seoul(change):
        reader.do(f'sealane demo kill seoul && (cd "$(dirname "$SEOUL_CA")/../../clusters/seoul"; {change}) && sealane demo up')

    def change_links(verb):
        reader.do(f"sealane link {verb} 'seoul->east' && sealane link {verb} 'seoul->west'")

    reader.do("sealane topology init regions seoul=s east=e west=w global=g --topics=trips")
    reader.do('sealane demo up --topology=topology.yaml && eval "$(sealane demo env)" && sealane topic create trips --cluster=seoul')
    reader.do("seq 1 10 | sealane topic produce trips --cluster=seoul")
    restart_seoul("cp -a data snapshot")
    reader.do("seq 11 20 | sealane topic produce trips --cluster=seoul && sealane demo up")
    change_links("pause")
    restart_seoul("rm -r data && mv snapshot data")
    reader.do("seq 21 40 | sealane topic produce trips --cluster=seoul")
    change_links("resume")
    code, output = reader.terminal.type("sealane demo up --quiet")
    check(code == 1 and "link renew" in output, output)


@story(by_name=True)
def region_gap(reader):
    """A rebuilt region lacks records, so its link waits for the other region. Then a link begins inside a region's run."""
    def rebuild(cluster):
        reader.do(f'sealane demo kill {cluster} && sealane demo kill mirror-{cluster}')
        reader.do(f'rm -r "$(dirname "$EAST_CA")/../../clusters/{cluster}/data" && sealane demo up')

    def expect_numbers(cluster, first, last):
        reader.until(f"kcat ${cluster}_KCAT -C -t trips -e -q | xargs", "^" + " ".join(map(str, range(first, last + 1))) + "$")

    reader.do("sealane topology init regions seoul=s east=e west=w global=g --topics=trips")
    reader.do('sealane demo up --topology=topology.yaml && eval "$(sealane demo env)" && sealane link pause "east->global"')
    reader.do("sealane topic create trips --cluster=seoul && seq 10 | sealane topic produce trips --cluster=seoul")
    expect_numbers("GLOBAL", 1, 10)
    reader.do("sealane link pause 'west->global' && seq 11 30 | sealane topic produce trips --cluster=seoul")
    expect_numbers("WEST", 1, 30)
    reader.do("sealane topic trim trips --offset=20 --cluster=seoul --yes")
    rebuild("east")
    reader.do("sealane link renew 'east->global' && sealane link resume 'east->global'")
    reader.until("sealane link status", "waiting for link west->global to deliver offsets 10 to 19 of trips-0")
    reader.do("sealane link resume 'west->global'")
    reader.expect("sealane link verify 'east->global'", "verified east->global: 10 records equal, 0 different")
    expect_numbers("GLOBAL", 1, 30)
    offset = "$(kcat $WEST_KCAT -C -t trips -e -q -f '%o\\n' | sed -n 15p)"
    reader.do(f"sealane topic trim trips --offset={offset} --cluster=west --yes")
    rebuild("global")
    reader.expect("sealane link status", "east->global aggregate OK running 0 0 1", "west->global aggregate OK running 0 0 1")
    expect_numbers("GLOBAL", 15, 30)


@story(ACTIVE_ACTIVE)
def active_active(reader):
    reader.save(ACTIVE_ACTIVE, "topology.yaml")
    reader.follow(ACTIVE_ACTIVE, "3. Write to both clusters", "4. Move a group")
    # The group moves back in the same way.
    reader.expect("sealane link status", "korea->tokyo aggregate OK running 0 0 1", "tokyo->korea aggregate OK running 0 0 1")
    reader.until("sealane group describe billing --cluster=korea --output=json | jq '[.offsets[].lag] | add'", "^0$")
    reader.do("seq 31 40 | sealane topic produce bills --cluster=korea")
    reader.expect("consume $KOREA_KCAT | wc -l", "10")
    reader.follow(ACTIVE_ACTIVE, "5. Replay records")


@story(by_name=True)
def equal_names(reader):
    """The same topology without prefixes. Control batches count as lag there, so a small lag stands for none."""
    reader.write("topology.yaml", re.sub(r', target_topic: ".*"', "", reader.page(ACTIVE_ACTIVE).files["topology.yaml"]))
    reader.do('sealane demo up --topology=topology.yaml && eval "$(sealane demo env)"')
    for turn, (here, there) in enumerate([("korea", "tokyo"), ("tokyo", "korea"), ("korea", "tokyo")]):
        for cluster, first in ((here, 100 * turn + 1), (there, 100 * turn + 51)):
            reader.do(f"seq {first} {first + 49} | kcat ${cluster.upper()}_KCAT -P -t bills")
        for cluster in (here, there):
            reader.until(f"kcat ${cluster.upper()}_KCAT -C -t bills -e -q | wc -l", f"^{100 * turn + 100}$")
        read = reader.do(f"kcat ${here.upper()}_KCAT -G billing bills -X auto.offset.reset=earliest -e -q").split()
        check(sorted(map(int, read)) == list(range(100 * turn + 1, 100 * turn + 101)), f"at {here} the group read {read}")
        reader.until(f"sealane group describe billing --cluster={there} --output=json | jq '.offsets[].lag'", r"^\d$")
    reader.do("sealane link verify")


@contextlib.contextmanager
def registry_at(reader, cluster):
    """Runs Apicurio Registry against a cluster of the demo, with the address of its API in $API."""
    host, port = reader.hosts.address("the registry").split(":")
    storage = f"APICURIO_STORAGE_KIND=kafkasql APICURIO_KAFKASQL_BOOTSTRAP_SERVERS=${cluster.upper()}_PLAIN"
    program = shlex.join(java(*setting_up.apicurio(), memory="512m"))
    reader.do(f"{storage} QUARKUS_HTTP_HOST={host} QUARKUS_HTTP_PORT={port} {program} >> registry.log 2>&1 & REGISTRY=$!")
    reader.do(f"API=http://{host}:{port}/apis/ccompat/v7; until curl -sf $API/subjects; do sleep 1; done")
    yield
    reader.do("kill $REGISTRY; wait $REGISTRY || true")


def register_schema(reader, subject, kind, expected_id):
    body = json.dumps({"schema": json.dumps(kind)})
    reader.expect(f"curl -sf $API/subjects/{subject}/versions --json '{body}' | jq .id", str(expected_id))


def check_schemas(reader, *kinds):
    for number, kind in enumerate(kinds, 1):
        reader.expect(f"curl -sf $API/schemas/ids/{number} | jq -r .schema", json.dumps(kind))


@story(by_name=True)
def schema_registry(reader):
    """A registry whose topics are replicated keeps its schema IDs through a failover and a failback."""
    topology = reader.page(REPLICA_LINKS).files["topology.yaml"].replace('"drill.*"', '"kafkasql-*", registry-events')
    reader.write("topology.yaml", topology.replace("{name: tls}", "{name: tls}, {name: plain, tls: none}"))
    reader.do('sealane demo up --topology=topology.yaml && eval "$(sealane demo env)"')
    with registry_at(reader, "korea"):
        register_schema(reader, "orders-value", "string", 1)
        reader.expect("sealane link status", "korea->tokyo replica OK running 0 0 3")
        reader.do("sealane demo kill korea")
    reader.do("sealane failover 'korea->tokyo'")
    with registry_at(reader, "tokyo"):
        check_schemas(reader, "string")
        register_schema(reader, "orders-key", "long", 2)
        reader.do("sealane demo up && sealane rejoin 'korea->tokyo'")
    switch_over(reader, "tokyo", "korea")
    with registry_at(reader, "korea"):
        check_schemas(reader, "string", "long")


@story(REPLICA_LINKS)
def standby(reader):
    start_standby(reader)
    reader.expect("sealane drill run --rehearse --link='korea->tokyo'", "ready: a failover would work")
    reader.follow(REPLICA_LINKS, "Fail over and fail back")
    reader.expect("sealane link status", "korea->tokyo replica OK running ... 0 1")
    reader.follow(REPLICA_LINKS, "Promote: make the target an independent cluster")
    check(accepts_writes(reader, "korea") and accepts_writes(reader, "tokyo"), "after a promotion, both clusters must accept writes")


def asynchronous_pair(reader):
    """Returns the page's topology at its lowest level of protection, with one mirror at each site."""
    topology = reader.save_topology(PAIRS)
    for key in ("failover", "witness", "degrade_after", "synchronous"):
        del topology["pairs"][0][key]
    topology["pairs"][0]["detection"] = "2s"
    topology["mirrors"] = [mirror for mirror in topology["mirrors"] if mirror["host"].startswith("mirror1.")]
    return topology


def declare_pair(reader, topology):
    reader.write("topology.yaml", yaml.safe_dump(topology))
    reader.follow(PAIRS, "1. Declare the pair")
    reader.expect("sealane pair status", "orders korea tokyo OK 0 ready")


@contextlib.contextmanager
def hosts_are_lost(reader, pattern):
    lost = {name: process for name, process in reader.hosts.processes().items() if re.search(pattern, name)}
    for process in lost.values():
        os.kill(process, signal.SIGKILL)
    yield
    # A broker is ready only when the others have started too.
    reader.do("".join("ssh root@{} systemctl start {} & ".format(*name.split("/")) for name in lost) + "wait")


def korea_is_lost(reader):
    return hosts_are_lost(reader, r"\.korea\.example/")


@story(FIRST_PAIR, by_name=True, needs_root=True)
def first_pair(reader):
    """Each host has a network namespace, so the file keeps its default ports. tests/package/first_pair uses real hosts."""
    hosts = dict(enumerate((f"{name}.example" for name in ("k1", "k2", "k3", "t1", "t2", "t3", "r1")), 1))
    network.Network(hosts)
    sandbox.resolve_names([(network.address(node), host) for node, host in hosts.items()])
    for node, host in hosts.items():
        reader.hosts.add(host)
        (reader.hosts.root / host / "inside").write_text(f"ip netns exec {network.namespace(node)}")
        reader.install_package(host)
    reader.follow(FIRST_PAIR, "1. Describe the sites")
    reader.expect("wc -l < topology.yaml", "19")
    reader.do(reader.hosts.local("echo 'paths: {data: /var/lib/sealane, run: /run/sealane}' >> topology.yaml"))
    reader.follow(FIRST_PAIR, "2. Create the certificates and deploy", "3. Write a record")
    reader.until("sealane status", r"(?s)\A(?!.*->).*^korea +HEALTHY +3 of 3 +1 +1$.*^orders +korea +tokyo .* automatic")
    with hosts_are_lost(reader, "^k"):
        reader.follow(FIRST_PAIR, "4. Lose the primary's site")
    reader.follow(FIRST_PAIR, "5. Fail back")
    reader.do("sed -i 's/k2.example, //' topology.yaml && sealane domain init")
    code, output = reader.terminal.type("sealane topology apply --yes")
    check(code != 0 and "k3.example runs broker korea-3, and would run korea-2" in output, f"a broker was renumbered: {output}")


def check_pair_records(reader):
    stored = reader.do("kcat -F orders.conf -C -t orders -e -q 2>/dev/null").split()
    check(stored == ["first", "second"], f"the pair has {stored}")


@story(RUNBOOK, APPLICATIONS, parts={RECOVERY: ["Switch over"], PAIRS: ["Remove a pair"]})
def pairs(reader):
    topology = asynchronous_pair(reader)
    declare_pair(reader, topology)
    reader.follow(APPLICATIONS)
    reader.until("sealane topic consume orders --cluster=tokyo --exit --quiet", "^first")
    with korea_is_lost(reader):
        reader.follow(RUNBOOK, "1. Find the primary", "2. Fail over", "3. Check the applications")
        status, output = reader.terminal.type("sealane failback orders --timeout=3s")
        check(status != 0 and "Rerun this command when korea responds" in output, f"the refusal has no next step: {output}")
        reader.do("echo second | kcat -F orders.conf -P -t orders")
    reader.follow(RUNBOOK, "4. When the site is back", "5. Fail back")
    reader.expect("sealane pair status", "orders korea tokyo OK 0 ready")
    reader.follow(RECOVERY, "Switch over")
    # The pair becomes two links, and these a pair again. The primary and the records stay.
    ends = (("korea", "tokyo"), ("tokyo", "korea"))
    links = [{"from": one, "to": other, "kind": "replica", "topics": ["orders*"], "groups": ["*"]} for one, other in ends]
    for changed in (topology | {"pairs": [], "links": links}, topology):
        reader.write("topology.yaml", yaml.safe_dump(changed))
        check(reader.terminal.type("sealane topology drift")[0] == 2, "drift does not see the changed file")
        reader.do("sealane topology apply --yes && sealane topology drift")
    reader.until("sealane pair status", r"^orders +tokyo +korea +OK .* ready")
    check_pair_records(reader)
    reader.write("topology.yaml", yaml.safe_dump(topology | {"pairs": []}))
    status, output = reader.terminal.type("sealane status --exit-code")
    check(status == 10 and "pair orders is not in the topology file" in output, f"the status hides the pair: {output}")
    reader.do("STANDBY=korea")
    reader.follow(PAIRS, "Remove a pair")
    status, output = reader.terminal.type("ssh root@mirror1.korea.example systemctl is-active sealane-mirror@korea")
    check("inactive" in output, "a mirror without links still runs")
    reader.do("sealane topology drift && sealane status --exit-code && sealane topic create orders --cluster=korea")
    reader.do("echo fourth | sealane topic produce orders --cluster=korea && echo fourth | sealane topic produce orders --cluster=tokyo")


@story(parts={PAIRS: ["Users, ACLs and quotas"]})
def pair_security(reader):
    topology = asynchronous_pair(reader)
    keys = yaml.safe_load(reader.page(PAIRS).blocks_in("yaml")[1])
    keys["clients"]["ports"] = topology["pairs"][0]["clients"]["ports"]
    topology["pairs"][0] |= keys
    topology["crossings"] = [crossing | {"users": True, "acls": True} for crossing in topology["crossings"]]
    declare_pair(reader, topology)
    check("matches no client" not in reader.follow(PAIRS, "Users, ACLs and quotas"), "the quota of a SCRAM user got a warning")
    reader.do("sealane switchover orders tokyo")
    reader.do("echo second | kcat -F orders.conf -P -t orders")
    reader.expect("sealane user list --pair=orders", "billing SCRAM-SHA-256, SCRAM-SHA-512")
    reader.expect("sealane domain check", "ISOLATED: ...")
    reader.do("sealane user delete billing --pair=orders")
    status, output = reader.terminal.type("kcat -F orders.conf -L -m 2")
    check(status != 0 and "invalid credentials" in output, f"the deleted user was not refused: {output[:400]}")


@story(PAIRS, by_name=True)
def automatic_failover(reader):
    install_packages(reader, reader.save_topology(PAIRS))
    reader.follow(PAIRS, "1. Declare the pair", "2. Check the protection", "Hold the failover during maintenance")
    reader.follow(APPLICATIONS)
    reader.follow(PAIRS, "2. Check the protection")
    with korea_is_lost(reader):
        reader.until("sealane pair status", "last failover: tokyo took over by itself .* nothing was lost")
        reader.follow(RUNBOOK, "1. Find the primary", "3. Check the applications")
        reader.do("echo second | kcat -F orders.conf -P -t orders")
    reader.expect("sealane pair status", "orders tokyo korea OK 0 in sync ...")
    reader.follow(RUNBOOK, "4. When the site is back", "5. Fail back")
    reader.do("sealane topic delete drill.orders.check --pair=orders --yes")
    reader.follow(PAIRS, "2. Check the protection")
    check_pair_records(reader)
    reader.do("sealane topic create orders2 --cluster=korea && sealane topic create orders3 --cluster=korea")
    for cluster in ("korea", "tokyo"):
        reader.do(f"sealane topic delete orders2 orders3 --cluster={cluster} --yes")
    abandon_new_primary(reader)


def abandon_new_primary(reader):
    with contextlib.ExitStack() as outage_of_tokyo:
        with korea_is_lost(reader):
            reader.until("sealane pair status", r"^orders +tokyo +korea ")
            reader.do("echo stranded | kcat -F orders.conf -P -t orders")
            outage_of_tokyo.enter_context(hosts_are_lost(reader, r"\.tokyo\.example/"))
        reader.until("sealane pair status", r"(?s)\A(?!.*will be fenced).*tokyo has taken over")
        status, output = reader.terminal.type("sealane pair waive orders --yes")
        check(status != 0 and "tokyo cannot continue alone" in output, f"the refusal confuses the roles: {output}")
        reader.do("sealane failover orders korea --down=tokyo")
        check_pair_records(reader)
    reader.do("sealane rejoin orders")
    reader.until("sealane salvage read orders", "stranded")


def start_standby(reader):
    reader.save(REPLICA_LINKS, "topology.yaml")
    reader.follow(REPLICA_LINKS, "Start a primary and a standby")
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


def switch_over(reader, old, new):
    reader.expect("sealane link status", f"{old}->{new} replica OK running ... 0 1")
    reader.expect(f"sealane switchover '{old}->{new}'", f"clients may write to {new} now, ...", f"{old} follows {new} ...")


def switch_back(reader):
    switch_over(reader, "tokyo", "korea")
    check_primary(reader, "korea", "tokyo")
    check_equal(reader)


def lose_primary(reader, unreplicated):
    """Fails over after `korea` has acknowledged records that `tokyo` lacks."""
    reader.do("sealane link pause 'korea->tokyo'")
    reader.do(f"seq {unreplicated} | sealane topic produce orders --cluster=korea && sealane demo kill korea")
    reader.expect("sealane failover 'korea->tokyo'", "Lost: unknown: everything that korea acknowledged in the last ...")
    check(accepts_writes(reader, "tokyo"), "tokyo refuses writes after the failover")
    check("delete" not in without_host_load(reader.do("sealane link status")), "the status suggests deleting records that only korea has")


@story(RECOVERY)
def runbooks(reader):
    start_standby(reader)
    switch_over(reader, "korea", "tokyo")
    check_primary(reader, "tokyo", "korea")
    check_equal(reader)
    check("salvage" not in reader.do("sealane topic list --cluster=korea"), "a switchover left records behind")
    switch_back(reader)

    lose_primary(reader, 50)
    reader.do("sealane demo up")
    reader.until("sealane link status", "korea is fenced; 50 records that tokyo never got")
    check_primary(reader, "tokyo", "korea")
    reader.do("sealane rejoin 'korea->tokyo'")
    check_equal(reader)
    check(len(records(reader, "korea", "salvage.orders")) == 50, "the rejoin did not salvage the lost records")
    before = records(reader, "tokyo")
    reader.follow(RECOVERY, "Salvage unreplicated records")
    check(records(reader, "tokyo") == before + [str(number) for number in range(1, 51)], "the salvaged records were not appended")
    switch_back(reader)

    lose_primary(reader, 5)
    reader.do("sealane demo up")
    reader.until("sealane link status", "korea is fenced; 5 records that tokyo never got")
    reader.do("sealane demo kill tokyo")
    reader.follow(RECOVERY, "When the new primary is lost too")
    wait_for("korea accepts writes again", lambda: accepts_writes(reader, "korea"))


@story(DRILLS)
def drills(reader):
    start_demo(reader)
    reader.follow(DRILLS, "Rehearse a failover", "Drill a switchover")
    reader.follow(DRILLS, "Drill a failover", "Read the result")
    reader.expect("sealane pair status", "shop tokyo korea ...")


@story()
def link_drills(reader):
    start_standby(reader)
    reader.expect("sealane drill run --switchover --link='korea->tokyo'", "... 0 lost, 0 duplicated, 0 reordered")
    check_primary(reader, "tokyo", "korea")
    switch_back(reader)
    reader.expect("sealane drill run --failover --link='korea->tokyo' --lose='sealane demo kill korea'")
    check(accepts_writes(reader, "tokyo"), "tokyo refuses writes after the drill")


@story()
def split_brain(reader):
    topology = yaml.safe_load(reader.page(REPLICA_LINKS).files["topology.yaml"])
    topology["links"] = [link | {"on_isolation": "stop", "witness": "region"} for link in topology["links"]]
    topology["domains"].append({"name": "region"})
    topology["datacenters"].append({"name": "sin1"})
    brokers = [{"id": 1, "listeners": [{"name": "tls"}]}]
    topology["clusters"].append({"name": "region", "domain": "region", "datacenter": "sin1", "brokers": brokers})
    reader.write("topology.yaml", yaml.safe_dump(topology))
    reader.do("sealane demo up --topology=topology.yaml && sealane topic create orders --cluster=korea")
    reader.expect("sealane link status", "korea->tokyo: lease of korea: 14 s from tokyo, 13 s from witness region")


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
    reader.follow(FROM_KAFKA, "2. Start the copy", "3. Cut over in waves")
    reader.do("echo new | sealane topic produce orders --cluster=korea")
    broker = reader.hosts.address("broker1.korea.example:9093")
    tls = "-X security.protocol=ssl -X ssl.ca.location=pki/korea/ca.crt"
    keys = "-X ssl.certificate.location=pki/korea/client.crt -X ssl.key.location=pki/korea/client.key"
    read = reader.do(f"kcat -b {broker} {tls} {keys} -G billing orders -X auto.offset.reset=earliest -e -q")
    check(read.split() == ["new"], f"the group did not resume at its offsets: {read[:200]}")
    reader.do("echo newer | sealane topic produce orders --cluster=korea")
    reader.follow(FROM_KAFKA, "Roll back")
    read = reader.do(f"kcat -b {source.bootstrap} -G billing orders -X auto.offset.reset=earliest -e -q")
    check(read.split() == ["newer"], f"the group did not resume after the rollback: {read[:200]}")


@story(KAFKA_RECOVERY, needs_kafka=True)
def kafka_recovery(reader):
    """The mirror has exactly the ACLs of the page's table."""
    set_up_tools()
    reader.do("umask 077 && echo for-this-test > password && umask 022")
    brokers = []
    for name, cluster_id in ("east", EAST_ID), ("west", WEST_ID):
        brokers.append(KafkaBroker(reader.work, name, cluster_id, heeds_rights=True))
        login, plain, voter = (reader.hosts.address(f"{name}1.example:{port}") for port in (9092, 9093, 9094))
        brokers[-1].require_scram(plain, login, [voter])
        brokers[-1].start(reader.stage)
    for broker in brokers:
        broker.wait_ready()
        for user in "mirror", "app":
            reader.do(f"sealane user set {user} --password-file=password -b {broker.bootstrap}")
        topics = "all --prefixed --topic=orders --topic=drill. --topic=__sealane_ --topic=salvage."
        for grant in topics, "read --group='*'", "write --prefixed --transactional-id=sealane-", "alter --cluster-wide":
            reader.do(f"sealane acl add -b {broker.bootstrap} --allow-principal=User:mirror --operation={grant}")
        reader.do(f"sealane topic create orders -p 2 -b {broker.bootstrap}")
    reader.do(f"sealane acl add -b {brokers[0].bootstrap} --allow-principal=User:app --operation=write --topic=orders")
    reader.do(f"seq 1000 | kcat -b {brokers[0].bootstrap} -P -t orders")
    reader.save_topology(KAFKA_RECOVERY)
    reader.follow(KAFKA_RECOVERY)
    check([len(kcat.values(broker.bootstrap, "orders")) for broker in brokers] == [1000, 1000], "each cluster has every record once")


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
