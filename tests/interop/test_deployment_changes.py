"""Changes hosts, voters, sites and pairs of a running deployment by an edit and `topology apply`, while librdkafka writes."""
import contextlib
import copy
import itertools
import json
import os
import re
import signal
import subprocess
import threading

import confluent_kafka
import pytest
import yaml
from harness.checks import unmatched
from harness.waiting import wait_for

PAIR = "main"


def host(number):
    return f"127.0.0.{number}"


class Deployment:
    """Each host is a loopback address, and has a data directory of its own."""

    def __init__(self, reader):
        self.reader, self.acknowledged, self.numbers = reader, [], itertools.count()
        self.sites, self.witness, self.options = {}, None, {}  # a site maps broker IDs to hosts
        self.program = "sealane"
        self.contents, self.is_in_pods = {}, False  # of east
        self.lists_far_links, self.of_pair, self.revoked, self.has_backup = True, {}, [], False

    def cluster(self, name):
        brokers = [{"id": broker, "host": host(number), "data_dir": str(self.reader.work / f"data{number}")}
                   for broker, number in self.sites[name].items()]  # fmt: skip
        options = {"offsets.topic.num.partitions": 2, "group.initial.rebalance.delay.ms": 0} | self.options
        if self.is_in_pods:
            brokers = [{"id": one["id"], "listeners": [{"name": "tls", "address": f"{one['host']}:9093"}]} for one in brokers]
        contents = self.contents if name == "east" else {}
        return {"name": name, "domain": name, "datacenter": name, "brokers": brokers, "options": options} | contents

    def save(self):
        names = [{"name": name} for name in self.sites]
        file = {"version": 1, "name": "shop", "domains": names, "datacenters": names, "clusters": list(map(self.cluster, self.sites)),
                "paths": {"data": self.reader.hosts.local("/var/lib/sealane"), "run": self.reader.hosts.local("/run/sealane")}}  # fmt: skip
        if self.is_in_pods:
            file["datacenters"] = [{"name": name, "kubernetes": {"namespace": name}} for name in self.sites]
        if "west" in self.sites:
            file["crossings"] = [{"from": a, "to": b, "topics": ["*"], "why": "pair"} for a, b in itertools.permutations(("east", "west"))]
            file["pairs"] = [{"name": PAIR, "clusters": ["east", "west"], "topics": ["*"], "clients": {"domain": "apps"}}]
            if self.witness:
                file["pairs"][0] |= {"synchronous": True, "witness": self.witness, "failover": "automatic"}
            file["pairs"][0] |= self.of_pair
            file["domains"] = [*names, {"name": "apps"} | ({"revoked": self.revoked} if self.revoked else {})]
        if "far" in self.sites:
            ends = itertools.permutations(("east", "west", "far"), 2)
            file["crossings"] = [{"from": a, "to": b, "topics": ["*"], "why": "standby", "acls": True} for a, b in ends]
        if "far" in self.sites and self.lists_far_links:
            replica = {"kind": "replica", "topics": ["*"], "groups": ["*"]}
            file["links"] = [{"name": "dr", "from": PAIR, "to": "far"} | replica, {"from": "far", "to": PAIR} | replica]
        if self.has_backup:
            file["stores"] = [{"name": "vault", "url": str(self.reader.work / "vault"), "key": "none"}]
            file["links"] = [{"kind": "backup", "from": PAIR, "to": "vault", "topics": ["*"], "interval": "1s"}]
        for brokers in self.sites.values():
            for number in brokers.values():
                if not (self.reader.work / host(number)).exists():
                    self.reader.hosts.add(host(number))
        self.reader.write("topology.yaml", json.dumps(file))
        self.sealane("domain init")

    def sealane(self, words, *patterns, code=0):
        done = subprocess.run(
            [self.program, *words.split()], cwd=self.reader.work, env=self.reader.environment | {"SEALANE_TOPOLOGY": "topology.yaml"},
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
        )  # fmt: skip
        print(f"$ sealane {words}\n{done.stdout}")
        assert (done.returncode, unmatched(done.stdout, patterns)) == (code, []), done.stdout
        return done.stdout

    def renew(self):
        self.save()
        for domain in [*self.sites, *(["apps"] if "west" in self.sites else [])]:
            self.sealane(f"domain issue {domain}")

    def apply(self, *patterns, code=0, flags=""):
        self.renew()
        self.sealane(f"topology apply --yes --timeout=120s {flags}", *patterns, code=code)
        if code == 0 and self.is_in_pods:
            # The broker is no real pod, so its configuration is unknown. Any remaining work would give code 2.
            assert "Pending" not in self.sealane("topology plan", "the configuration of east-1, which runs on Kubernetes", code=4)
        elif code == 0:
            self.sealane("topology plan")

    def power_off(self, number):
        for name, process in self.reader.hosts.processes().items():
            if name.startswith(f"{host(number)}/"):
                os.kill(process, signal.SIGKILL)
        (self.reader.hosts.root / host(number)).rename(self.reader.work / host(number))

    def boot(self, number, mirror_of=None):
        (self.reader.work / host(number)).rename(self.reader.hosts.root / host(number))
        self.reader.do(f"ssh root@{host(number)} systemctl start --no-block sealane-broker")
        if mirror_of:
            # On one machine, its successor has the same data directory.
            self.reader.do(self.reader.local(f"rm /var/lib/sealane/mirror-{mirror_of}/.lock"))
            self.reader.do(f"ssh root@{host(number)} systemctl start sealane-mirror@{mirror_of}")

    def await_log(self, number, unit, pattern):
        log = self.reader.hosts.root / host(number) / f"{unit}.log"
        wait_for(pattern, lambda: re.search(pattern, log.read_text()), 60, log.read_text)

    def runs_broker(self, number):
        return self.reader.terminal.type(f"ssh root@{host(number)} systemctl is-active sealane-broker")[0] == 0

    def client(self, at):
        keys, port = (self.reader.work / "pki/apps", 9095) if at == PAIR else (self.reader.work / "pki/east", 9093)
        return {"bootstrap.servers": ",".join(f"{host(number)}:{port}" for number in self.sites["east"].values()), "log_level": 0,
                "security.protocol": "ssl", "ssl.ca.location": f"{keys}/ca.crt", "reconnect.backoff.max.ms": 500,
                "ssl.certificate.location": f"{keys}/client.crt", "ssl.key.location": f"{keys}/client.key"}  # fmt: skip

    @contextlib.contextmanager
    def writing(self, at="east"):
        """No write may fail meanwhile."""
        producer = confluent_kafka.Producer(self.client(at) | {"enable.idempotence": True, "message.timeout.ms": 60000})
        errors, stop, before = [], threading.Event(), len(self.acknowledged)

        def delivered(error, record):
            (errors if error else self.acknowledged).append(error or int(record.value()))

        def write():
            while not stop.wait(0.1):
                number = next(self.numbers)
                producer.produce("orders", str(number), partition=number % 3, on_delivery=delivered)
                producer.poll(0)

        thread = threading.Thread(target=write)
        thread.start()
        try:
            wait_for("the first writes", lambda: len(self.acknowledged) > before + 3, 60)
            yield
        finally:
            stop.set()
            thread.join()
        assert (producer.flush(90), errors) == (0, [])

    def read_on(self, at="east"):
        """One group must get exactly the records that were acknowledged since its last call."""
        settings = {"group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False}
        with contextlib.closing(confluent_kafka.Consumer(self.client(at) | settings)) as consumer:
            consumer.subscribe(["orders"])
            values = []

            def has_all():
                values.extend(int(record.value()) for record in consumer.consume(1000, 0.2) if not record.error())
                return set(values) >= set(self.acknowledged)

            wait_for("the acknowledged records", has_all, 90)
            consumer.commit(asynchronous=False)
        assert sorted(values) == sorted(self.acknowledged)
        self.acknowledged.clear()

    def start(self, brokers):
        self.sites["east"] = brokers
        self.apply()
        self.sealane("topic create orders --partitions=3 --cluster=east")


@pytest.fixture
def deployment(sandboxed, reader):
    return Deployment(reader)


def replace_a_dead_host(deployment, has_revision=True):
    deployment.power_off(12)
    before = deployment.reader.hosts.processes()
    deployment.options["log.retention.hours"] = 100
    deployment.apply(r"east-2 on \S+: its host does not answer", r"east-1 on \S+: .*quorum", code=4)
    assert deployment.reader.hosts.processes() == before
    deployed = deployment.reader.hosts.root / host(11) / "etc/pki/east/broker.crt"
    assert deployed.read_text() == (deployment.reader.work / "pki/east/broker.crt").read_text()
    issued = deployed.read_text()
    assert "renewed" not in deployment.sealane("domain renew", "pending until a rerun: east-2", code=4)
    deployment.sealane("domain renew --within=100d", r"east-3 on \S+ has its new certificates", code=4)
    assert deployed.read_text() != issued
    deployment.sites["east"][2] = 14
    deployment.renew()
    deployment.sealane("domain renew", "has not been applied", code=78)
    if not has_revision:
        deployment.reader.do(f"rm -r hosts/*/etc/applied {host(12)}/etc/applied")
        deployment.sealane("topology plan", "no revision is stored yet", f"refusal of the retired host at {host(12)}", code=2)
    deployment.apply("add broker 2 to the voters of east: done", f"--forget={host(12)}")
    deployment.boot(12)
    deployment.sealane("topology drift", f"east-2 on {host(12)} has left the topology file", code=2)
    deployment.apply(f"retire east-2 on {host(12)}: done")
    deployment.sealane("cluster health --cluster=east --exit-when-healthy")


def add_and_remove_voters(deployment):
    east = deployment.sites["east"]
    east |= {4: 15, 5: 16}
    deployment.apply("add broker 5 to the voters of east: done")
    deployment.power_off(13)
    del east[1], east[3]
    deployment.apply("unregister broker 1 from east: done", "unregister broker 3 from east: done")
    east[4] = 17
    deployment.apply(f"retire east-4 on {host(15)}: done", flags=f"--forget={host(13)}")
    assert host(13) not in deployment.sealane("topology drift")
    deployment.sealane("cluster health --cluster=east --exit-when-healthy")


@contextlib.contextmanager
def as_a_pair(deployment):
    """Afterwards, the file from before the pair is applied."""
    earlier = copy.deepcopy(deployment.sites)
    with deployment.writing():
        deployment.sites |= {"west": {1: 21}, "third": {1: 31}}
        deployment.witness = "third"
        deployment.apply("pair main is protected")
    deployment.read_on(PAIR)
    yield
    retired = [brokers[1] for name, brokers in deployment.sites.items() if name != "east"]
    with deployment.writing():
        deployment.sites, deployment.witness = earlier, None
        deployment.apply("so it undoes revision", "The clients of pair main fail", "west is retired", "group billing continues")
    assert not any(map(deployment.runs_broker, retired))
    deployment.read_on()
    deployment.sealane("topology drift")


def move_the_witness_and_the_standby(deployment):
    del deployment.sites["third"]
    deployment.sites["fourth"], deployment.witness = {1: 41}, "fourth"
    deployment.apply("loses its witness third", "pair main is protected")
    deployment.sites["west"] = {1: 22}
    deployment.apply("west starts empty on its new hosts", "pair main is protected")
    assert not any(map(deployment.runs_broker, (21, 31)))


def replace_a_dead_standby_that_boots_again(deployment):
    outdated, number = copy.copy(deployment), deployment.sites["west"][1]
    deployment.power_off(number)
    deployment.sites = deployment.sites | {"west": {1: 24}}
    deployment.apply("west starts empty on its new hosts", f"refuse the mirror of west on {host(number)}", "pair main is protected")
    deployment.boot(number, mirror_of="west")
    for refuser in ("the consumer half refuses", "no answer of the witness"):
        deployment.await_log(number, "sealane-mirror@west", f"{refuser}.*was retired while it was down")
    deployment.sealane("pair status", r"main +east +west +OK .* in sync")
    outdated.apply("runs with outdated data", code=78)
    deployment.apply(f"retire west-1 on {host(number)}: done", f"retire mirror-west on {host(number)}: done")


def replace_a_dead_witness(deployment):
    number = deployment.sites[deployment.witness][1]
    deployment.power_off(number)
    deployment.sites[deployment.witness] = {1: 42}
    deployment.apply("starts empty on its new hosts", "pair main is protected")
    deployment.apply(flags=f"--forget={host(number)}")


def remove_settings(deployment):
    config = {"retention.ms": 987654321, "max.message.bytes": 54321}
    quotas = [{"user": user, "limits": {"producer_byte_rate": 7654321}} for user in ("CN=reports", "*")]
    deployment.contents = declared = {"topics": [{"name": "orders", "config": config}], "quotas": quotas}
    deployment.apply()
    deployment.contents = {"topics": [{"name": "orders"}]}
    deployment.apply("reset max.message.bytes of topic orders: done", "could delete records.* --unset=retention.ms")
    deployment.contents = declared
    deployment.save()
    deployment.sealane("topology plan", "so it undoes revision", r"~ topic orders: max.message.bytes \d+ -> 54321$",
                       "CN=reports: producer_byte_rate none", r"others\): producer_byte_rate none", code=2)  # fmt: skip
    deployment.contents = {}
    deployment.apply("no longer has topic orders, which east keeps")


def keep_the_primary(deployment):
    deployment.sealane("pair switchover main west --yes")
    edited = copy.copy(deployment)
    edited.sites = deployment.sites | {"west": {1: 23}}
    edited.apply("switch over to the other cluster", code=78)
    edited.sites, edited.witness = {"east": deployment.sites["east"]}, None
    edited.apply("west has left the file, but it is the primary", code=78)
    deployment.renew()
    deployment.sealane("pair switchover main east --yes")


@pytest.mark.long
def test_a_dead_host_is_replaced(deployment):
    deployment.start({1: 11, 2: 12, 3: 13})
    with deployment.writing():
        replace_a_dead_host(deployment, has_revision=False)
    deployment.read_on()


@pytest.mark.long
def test_the_file_from_before_a_pair_dissolves_it(deployment):
    deployment.start({1: 11})
    with as_a_pair(deployment):
        # Earlier versions stored no revision.
        deployment.reader.do("for d in hosts/*/etc; do mv $d/applied $d/saved; done")
        earlier = copy.copy(deployment)
        earlier.sites, earlier.witness = {"east": {1: 11}}, None
        for is_in_pods in (False, True):
            earlier.is_in_pods = is_in_pods
            earlier.apply("could become a second primary", code=78)
        deployment.reader.do("for d in hosts/*/etc; do mv $d/saved $d/applied; done")


@pytest.mark.long
def test_removed_settings_are_reset_on_hosts_and_in_pods(deployment):
    deployment.start({1: 11})
    remove_settings(deployment)
    deployment.is_in_pods = True
    remove_settings(deployment)
    assert "revision" not in deployment.sealane("topology drift", "^0 differences, 1 unknown", code=4)
    # Their revision needs two parts.
    deployment.contents = {"quotas": [{"user": f"{number:0500}", "limits": {"producer_byte_rate": 1000}} for number in range(30)]}
    deployment.apply()
    deployment.contents = {}
    deployment.apply("0029: done")


@pytest.mark.long
def test_a_replaced_primary_without_a_lease_sends_its_clients_on(deployment):
    deployment.sites["west"] = {1: 21}
    deployment.start({1: 11})
    with deployment.writing(PAIR):
        deployment.reader.until("sealane pair status --topology=topology.yaml", r"main +east +west +OK")
    deployment.read_on(PAIR)
    deployment.sealane("pair switchover main west --yes")
    deployment.sealane("pair switchover main east --yes")
    outdated = copy.copy(deployment)
    deployment.power_off(11)
    deployment.sites = deployment.sites | {"east": {1: 12}}
    deployment.renew()
    deployment.sealane("topology plan", r"Effects\s+Link east->west gets an empty source", "It is the primary of its pair", code=2)
    deployment.sealane("pair failover main west --force --yes")
    deployment.apply("refuse the mirror of east", "pair main is protected")
    deployment.boot(11, mirror_of="east")
    with outdated.writing(PAIR):
        deployment.await_log(11, "sealane-mirror@east", "was retired while it was down")
    deployment.read_on(PAIR)


@pytest.mark.long
def test_a_far_standby_is_removed_only_after_the_failback(deployment):
    deployment.sites = {"west": {1: 21}, "far": {1: 41}}
    deployment.start({1: 11})
    deployment.reader.do("cp topology.yaml with-far.yaml")
    with deployment.writing(PAIR):
        deployment.reader.until("sealane link status --topology=topology.yaml", r"dr +replica +OK +running +\d+ +0 +3")
    deployment.sealane("link switchover dr --yes")
    del deployment.sites["far"]
    deployment.apply("first fail back: sealane switchover 'far->east'", code=78)
    deployment.sealane("pair status", "link dr, which is not in the topology file")
    deployment.sealane("failback dr --yes --topology=with-far.yaml")
    assert "never reach" not in deployment.sealane("topology apply --yes", "release dr --cluster=east; .* --cluster=west")
    with deployment.writing(PAIR):
        deployment.sealane("cluster release dr --cluster=east")
    deployment.read_on(PAIR)


@pytest.mark.long
def test_a_far_standby_is_added_and_takes_changes_while_the_pair_is_down(deployment):
    def acls_of(user):
        return {"far_standby": "far", "access": {"acls": [{"allow": user, "operations": ["read"], "topics": ["orders"]}]}}

    def far_answers():
        settings = deployment.client(PAIR) | {"bootstrap.servers": f"{host(41)}:9097"}
        with contextlib.suppress(confluent_kafka.KafkaException):
            return "orders" in confluent_kafka.Producer(settings).list_topics(timeout=5).topics
        return False

    deployment.sites, deployment.lists_far_links, deployment.has_backup = {"west": {1: 21}}, False, True
    (deployment.reader.work / "vault").mkdir()
    deployment.start({1: 11})
    deployment.sites["far"], deployment.of_pair = {1: 41}, acls_of("ann")
    with deployment.writing(PAIR):
        deployment.apply("Add far to bootstrap.servers", "link east->far to the far standby is OK")
    assert far_answers()
    deployment.sealane("domain check", r"far-1 listener pair-main")

    deployment.power_off(11)
    deployment.power_off(21)
    deployment.sealane("link failover east->far --yes")
    deployment.of_pair, deployment.contents = acls_of("bob"), {"topics": [{"name": "invoices", "partitions": 1}]}
    deployment.revoked = ["User:CN=client,O=apps"]
    deployment.apply(r"far: .*invoices.*: done", r"pair main: - allow User:ann .*: done", "far: . revocation of .*: done", code=4)
    assert not far_answers()
    deployment.sealane("backup verify vault", "vault.far")
    for number, store in enumerate(("vault", "./vault")):
        deployment.sealane(f"backup restore {store} --topics=orders --as=copy{number} --skip-groups --cluster=far --yes",
                           r"The primary's backup for that time is (vault.far|\S+cluster-3)")  # fmt: skip
    deployment.of_pair, deployment.revoked = {}, []
    deployment.apply("first fail back: sealane failback main", code=78)


@pytest.mark.long
def test_a_far_standby_with_links_of_its_own_is_converted_and_removed(deployment):
    deployment.sites = {"west": {1: 21}, "far": {1: 41}}
    deployment.start({1: 11})
    with deployment.writing(PAIR):
        deployment.reader.until("sealane link status --topology=topology.yaml", r"dr +replica +OK +running +\d+ +0 +3")
        deployment.of_pair, deployment.lists_far_links = {"far_standby": "far"}, False
        deployment.apply("has dropped or renamed dr", code=78)
        deployment.lists_far_links = True
        deployment.apply("link dr to the far standby is OK")
        deployment.of_pair, deployment.lists_far_links = {}, False
        deployment.apply("far standby far of pair main", "delete the coordinator logs of pair main: done")
    deployment.sealane("cluster release dr --cluster=east", "no retention hold", code=1)
    deployment.read_on(PAIR)


@pytest.mark.long
def test_an_outdated_file_cannot_waive_at_a_retired_site(deployment):
    deployment.sites, deployment.witness = {"west": {1: 21}, "third": {1: 31}}, "third"
    deployment.start({1: 11})
    deployment.reader.do("cp topology.yaml outdated.yaml")
    deployment.power_off(11)
    deployment.await_log(21, "sealane-broker", "this cluster is the pair's primary")
    deployment.sealane("pair resume main")
    deployment.sites["east"] = {1: 12}
    deployment.apply()
    deployment.sealane("pair switchover main east --yes")
    deployment.reader.until("sealane pair status --topology=topology.yaml", r"main +east +west +OK .* in sync")
    deployment.boot(11)
    deployment.power_off(21)
    deployment.sealane("cluster health --cluster=east --exit-when-healthy --topology=outdated.yaml")
    deployment.sealane("pair waive main --down=west --yes --topology=outdated.yaml", "would create a second primary", code=1)
    deployment.sealane("pair waive main --down=west --yes", "east needs no lease")


@pytest.mark.long
def test_a_mirror_file_from_before_the_pair_leaves_one_primary(deployment):
    """Another tool deploys the file, so nothing pauses the standby."""
    deployment.sites, deployment.witness = {"west": {1: 21}, "third": {1: 31}}, "third"
    deployment.start({1: 11})
    reader, status = deployment.reader, "sealane pair status --topology=topology.yaml"
    reader.until(status, r"takes over by itself.*\(1 topic\)")
    file = reader.hosts.root / host(11) / "etc/mirror/east.yaml"
    half = {"link": "logs", "role": "consumer", "cluster": "east", "kind": "aggregate", "socket": "unix:logs.sock",
            "topics": {"include": ["logs"]}}  # fmt: skip
    file.write_text(yaml.safe_dump(yaml.safe_load(file.read_text()) | {"halves": [half]}))
    deployment.await_log(11, "sealane-mirror@east", "configuration changed halves=1")
    deployment.await_log(21, "sealane-broker", "this cluster is the pair's primary")
    produce = "echo late | sealane topic produce orders --topology=topology.yaml"
    reader.do(f"{produce} --cluster=west && ! {produce} --cluster=east --timeout=10s")


@pytest.mark.long
def test_one_apply_at_a_time_and_a_host_with_a_new_name(deployment):
    deployment.start({1: 11})
    reader, systemctl = deployment.reader, deployment.reader.hosts.root / host(11) / "bin/systemctl"
    systemctl.parent.mkdir()
    second = f"sealane topology apply other.yaml --yes >{reader.work}/second 2>&1"
    systemctl.write_text(f'#!/bin/sh\n[ "$1" != restart ] || {{ rm "$0"; {second}; }}\n'
                         f'exec {reader.hosts.root}/.programs/systemctl "$@"\n')  # fmt: skip
    systemctl.chmod(0o755)
    reader.do("cp topology.yaml other.yaml")
    deployment.sealane("domain renew --within=100d", "has its new certificates")
    deployment.options["log.retention.hours"] = 100
    deployment.apply("east serves no clients while its only broker east-1 restarts", "changes log.retention.hours from its default to 100")
    assert "is applying this topology" in (reader.work / "second").read_text()
    (reader.hosts.root / host(12)).symlink_to(host(11))
    file = json.loads((reader.work / "topology.yaml").read_text())
    listeners = [{"name": "tls", "address": f"{host(11)}:9093"}]
    file["clusters"][0]["brokers"][0] |= {"host": host(12), "listeners": listeners, "admin": f"{host(11)}:9644"}
    reader.write("topology.yaml", json.dumps(file))
    deployment.sealane("topology apply --yes", "0 of 1 processes to change")


@pytest.mark.long
def test_a_single_broker_grows_to_three(deployment):
    cluster = deployment.cluster
    deployment.cluster = lambda name: cluster(name) | {"cluster_id": "MkU3OEVBNTcwNTJENDM2Qg"}
    deployment.start({1: 11})
    with deployment.writing():
        deployment.sites["east"] |= {2: 12, 3: 13}
        deployment.apply("add broker 3 to the voters of east: done")
    deployment.read_on()


@pytest.mark.long
def test_dead_sites_are_replaced(deployment):
    deployment.start({1: 11})
    with as_a_pair(deployment):
        for change in (replace_a_dead_standby_that_boots_again, replace_a_dead_witness):
            with deployment.writing(PAIR):
                change(deployment)
            deployment.read_on(PAIR)
        with deployment.writing(PAIR):
            deployment.sealane("pair switchover main west --yes")
        deployment.read_on(PAIR)
        deployment.sealane("pair switchover main east --yes")


@pytest.mark.long
def test_a_year_of_changes(deployment, request, monkeypatch):
    """With --older, that version deploys the first file, and its brokers and mirrors run throughout."""
    current = deployment.reader.do("command -v sealane").strip()
    if older := request.config.getoption("older"):
        monkeypatch.setitem(deployment.reader.environment, "PATH", f"{older}:{deployment.reader.environment['PATH']}")
    deployment.start({1: 11, 2: 12, 3: 13})
    deployment.program = current
    for change in (replace_a_dead_host, add_and_remove_voters, remove_settings):
        with deployment.writing():
            change(deployment)
        deployment.read_on()
    with as_a_pair(deployment):
        for change in (move_the_witness_and_the_standby, keep_the_primary):
            with deployment.writing(PAIR):
                change(deployment)
            deployment.read_on(PAIR)
