"""A deployment is upgraded process by process under load, and loses its primary's site halfway through.

A synchronous pair feeds the aggregate `region`, which feeds `global`, which feeds a cluster with only Kafka's own APIs.
It starts with the programs of the last release, or with those of --older=DIR.
"""
import functools
import time

import pytest
from harness.network import CLIENTS, address
from harness.sites import PAIR, PORT, SITES, WITNESS, Sites
from harness.waiting import wait_for
from support import applications
from support.estate import Estate
from support.pair_trial import Trial

PROGRAMS = ("sealane", "sealane-broker", "sealane-mirror")
TOP, KAFKA = "global", "lake"
# The first half of the processes. A name is a site and the position of a host, whose last one has the mirror.
# The first order is that of the manual. In the second, new mirrors send to old ones.
FIRST_HALVES = {
    "standby": ["global 0", "global 1", "region 0", "region 1", "tokyo 0", "tokyo 1", "tokyo 2", "tokyo 3"],
    "mirrors": ["korea 3", "korea 0", "tokyo 3", "tokyo 0", "region 1"],
}


@pytest.fixture(scope="module")
def clients():
    applications.set_up([])


def install(folder, programs):
    folder.mkdir(exist_ok=True)
    for name in PROGRAMS:
        (folder / name).unlink(missing_ok=True)
        (folder / name).symlink_to(programs.resolve() / name)


def restart(sites, site, node):
    unit = "sealane-broker" if node in sites.brokers[site] else f"sealane-mirror@{site}"
    sites.reader.do(f"ssh root@{address(node)} systemctl restart {unit}")
    sites.reader.do(f"sealane cluster health --cluster={site} --exit-when-healthy --timeout=100s")


def add_tiers(sites, kafka):
    """The declared partitions make the present version render a key that 0.4.0 does not know."""
    topology, topics = sites.topology, [applications.TOPIC]
    for cluster in topology["clusters"]:
        if cluster["name"] not in SITES:
            cluster["topics"] = [{"name": applications.TOPIC, "partitions": 3}]
            # `apply` has to be rerun if a new link creates the topic a moment before it does.
            sites.must("topic", "create", applications.TOPIC, "--partitions=3", f"--cluster={cluster['name']}")
    topology["clusters"].append({"name": KAFKA, "domain": TOP, "datacenter": TOP, "kind": "kafka", "tls": "none", "bootstrap": [kafka]})
    ways = [(site, WITNESS) for site in SITES] + [(WITNESS, TOP)]
    topology["crossings"] += [{"from": one, "to": other, "topics": topics, "why": "reports"} for one, other in ways]
    topology["links"] = [{"from": one, "to": other, "kind": "aggregate", "topics": topics}
                         for one, other in ((PAIR, WITNESS), (WITNESS, TOP), (TOP, KAFKA))]  # fmt: skip
    sites.issue_certificates()
    sites.apply()


def read_copy(sites, site, kafka):
    keys = f"pki/{site}"
    access = f"-b {kafka}" if site == KAFKA else (
        f"-b {address(sites.brokers[site][0])}:{PORT} -X security.protocol=ssl -X ssl.ca.location={keys}/ca.crt "
        f"-X ssl.certificate.location={keys}/client.crt -X ssl.key.location={keys}/client.key")  # fmt: skip
    sites.reader.do(f"kcat {access} -C -t {applications.TOPIC} -e -q -X fetch.wait.max.ms=0 > copy.txt")
    return (sites.reader.work / "copy.txt").read_text().splitlines()


def expect_refusal_of_a_new_key(sites):
    link = sites.topology["links"][1]
    sites.topology["links"][1] = link | {"partitions": "spread", "spread_over": 3}
    sites.save()
    code, output = sites.sealane("apply", "--yes")
    assert code == 78 and "mirror-global on" in output and "unknown key 'spread.over'" in output, output
    sites.topology["links"][1] = link
    sites.save()


@pytest.mark.long
@pytest.mark.root
@pytest.mark.serial  # the daemons of two such deployments leave a command too little time to connect
@pytest.mark.parametrize("first_half", FIRST_HALVES)
def test_pair_upgrade(clients, sandboxed, older, stage, reader, workspace, first_half):
    sites = Sites(reader, brokers=3, witness=True, others=[TOP])
    kafka = Estate(workspace).broker(KAFKA, listeners=f"  - {{name: plain, address: '{address(CLIENTS)}:9092'}}\n").address()
    hosts = {f"{site} {index}": (site, node) for site in sites.brokers for index, node in enumerate(sites.nodes(site))}
    for _, node in hosts.values():
        install(reader.hosts.root / address(node) / "bin", older)
    install(reader.hosts.programs, older)
    reader.do("hash -r")
    sites.become_a_pair_with_scram(synchronous=["*"], witness=WITNESS, failover="automatic")
    for topic in applications.TOPIC, applications.FEED:
        sites.create_topic(topic)
    add_tiers(sites, kafka)
    trial, settings = Trial(stage, sites), sites.client_settings(short_timeouts=True) | {"RATE": "50"}
    applications.start_feed(stage, settings)
    program = applications.Program("librdkafka", settings, stage.work, roles=["load", "transactions", "consumer"])
    trial.adopt(list(stage.start(program).applications.values()))
    sites.wait_armed()
    install(reader.hosts.programs, stage.binaries)
    if older != stage.binaries:
        expect_refusal_of_a_new_key(sites)
    trial.event("the new command line has applied the unchanged file", sites.apply)
    trial.event("an old mirror has started with its new file", lambda: restart(sites, *hosts[f"{TOP} 1"]))

    def upgrade(name):
        site, node = hosts.pop(name)
        install(reader.hosts.root / address(node) / "bin", stage.binaries)
        trial.event(f"{name} was upgraded", lambda: restart(sites, site, node))

    def lose_korea():
        lost = time.monotonic()
        sites.kill("korea")
        sites.wait_open("tokyo", lost)

    for name in FIRST_HALVES[first_half]:
        upgrade(name)
    sites.must("topic", "set", applications.TOPIC, "retention.ms=-1", "--cluster=korea")
    sites.wait_armed()
    trial.event("korea was lost", lose_korea)
    sites.start("korea")
    sites.wait_ready()
    for name in list(hosts):
        upgrade(name)
    reader.do(f"sealane pair resume {PAIR}")
    sites.wait_armed()
    wait_for("changes are synchronous", lambda: not sites.status()["warnings"], 60, sites.status)
    trial.event("korea is the primary again", lambda: sites.must("pair", "switchover", PAIR, "korea", "--yes"))
    trial.check_records()
    trial.check_readers()
    for site in WITNESS, TOP, KAFKA:
        trial.check_copy(site, functools.partial(read_copy, sites, site, kafka))
    wait_for("the status is OK", lambda: sites.sealane("status", "--exit-code")[0] == 0, 60, lambda: sites.sealane("status"), 2)
    sites.must("topology", "drift")
    reader.do(f"{older}/sealane status --exit-code")
