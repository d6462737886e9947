"""The audit log of a cluster and of a pair, the records of drills, and what a viewer can do."""
import json
import os
import re
import shutil
import signal
import time

import pytest
import yaml
from confluent_kafka import Consumer, Producer, TopicPartition
from harness import kcat
from harness.certificates import CA_EXTENSIONS, certify, leaf_extensions
from harness.waiting import wait_for

AUDIT = "__sealane_audit"
SITES = ("east", "west", "third")


def test_every_broker_records_changes_once_and_clients_cannot_alter_the_log(start_cluster):
    cluster = start_cluster(settings="sealane.audit.enable: true\n")

    def events(text, of=None):
        code, output = cluster.sealane("events", text, "--output=json", of=of)
        assert code == 0, output
        document, _ = json.JSONDecoder().raw_decode(output, output.index("{"))  # warnings may surround it
        return [(one["action"], one["resource"], one["result"]) for one in document["events"]]

    assert events("") == []
    for number, node in cluster.nodes.items():
        assert cluster.sealane("topic", "create", f"orders{number}", "orders1", "--if-not-exists", of=node)[0] == 0
    cluster.sealane("user", "set", "app", "--password=first-secret-value")
    cluster.sealane("cluster", "config", "set", "ssl.key.password=second-secret-value")
    for words in (["delete", AUDIT], ["set", AUDIT, "retention.ms=1"], ["set", AUDIT, "retention.bytes=1"], ["grow", AUDIT, "2"],
                  ["trim", AUDIT, "--offset=end", "--yes"]):
        assert cluster.sealane("topic", *words)[0] != 0, words
    assert kcat.kcat_produce(cluster.bootstrap, AUDIT, ["{}"], "-X", "client.id=__admin_client")[0] != 0
    assert cluster.sealane("topic", "set", AUDIT, "retention.ms=-1")[0] == 0
    wait_for("the refusal is recorded", lambda: ("topic.delete", AUDIT, "POLICY_VIOLATION") in events(AUDIT))
    cluster.kill()
    cluster.start().wait_whole()
    assert events("orders") == [("topic.create", f"orders{number}", "OK") for number in cluster.nodes]
    wait_for("every search warns of the crash", lambda: "from a snapshot" in cluster.sealane("events", "no such event")[1])
    assert cluster.sealane("events", "--exit-code")[0] == 10
    wait_for("a later period is complete", lambda: cluster.sealane("events", "--exit-code", "--since=2100-01-01")[0] == 0)
    stored = "".join(kcat.values(cluster.bootstrap, AUDIT))
    assert "user.set" in stored
    assert "ssl.key.password=[hidden]" in stored
    assert "secret-value" not in stored


@pytest.mark.long
def test_neither_resets_nor_a_time_without_the_log_go_unnoticed(start_cluster):
    cluster = start_cluster(brokers=1, settings="sealane.audit.enable: true\n")
    cluster.create_topic("c" * 200, 20)
    cluster.create_topic("payments", 1)
    assert cluster.sealane("group", "reset", "big", f"--topic={'c' * 200},payments", "--offset=end", "--yes")[0] == 0
    wait_for("every partition is recorded", lambda: cluster.sealane("events", "group.reset")[1].count("to offset 0") == 21)
    consumer = Consumer({"bootstrap.servers": cluster.bootstrap, "group.id": "script"})
    for offset in (5, 6, 7, 2):
        consumer.commit(offsets=[TopicPartition("payments", 0, offset)], asynchronous=False)
    consumer.close()
    wait_for("the first commit and the rewind are recorded",
             lambda: re.findall(r"script: .* offset (\d)", cluster.sealane("events", "group.reset")[1]) == ["5", "2"])
    node = cluster.nodes[1]
    node.stop()
    cluster.settings = "sealane.audit.enable: false\n"
    cluster.configure(1)
    node.start()
    wait_for("the gap is recorded", lambda: "records nothing" in cluster.sealane("events", "audit.gap")[1])
    assert cluster.sealane("events", "--exit-code")[0] != 0
    inside = int(time.time()) + 1
    wait_for("the next second has begun", lambda: time.time() > inside)
    node.stop()
    cluster.settings = "sealane.audit.enable: true\n"
    cluster.configure(1)
    node.start()
    since = time.strftime("--since=%Y-%m-%dT%H:%M:%SZ", time.gmtime(inside))
    wait_for("a period that begins in the gap has a warning", lambda: "turned off" in cluster.sealane("events", since)[1])
    assert cluster.sealane("events", "--exit-code", since)[0] == 10
    node.stop()
    cluster.settings += "num.partitions: 7\n"
    cluster.configure(1)
    node.start()
    wait_for("a setting of the file is recorded",
             lambda: re.findall(r"broker 1: (.*)", cluster.sealane("events", "configure-file")[1])
             == ["num.partitions is 7, and was the default"])


@pytest.mark.long
def test_offsets_in_a_transaction_and_the_loss_of_the_log_are_reported(start_cluster, work):
    cluster = start_cluster(brokers=1, settings="sealane.audit.enable: true\n")
    cluster.create_topic("payments", 1)
    consumer = Consumer({"bootstrap.servers": cluster.bootstrap, "group.id": "script"})
    producer = Producer({"bootstrap.servers": cluster.bootstrap, "transactional.id": "till"})
    producer.init_transactions(30)
    for offset in (5, 6, 2):
        producer.begin_transaction()
        producer.send_offsets_to_transaction([TopicPartition("payments", 0, offset)], consumer.consumer_group_metadata(), 30)
        producer.commit_transaction(30)
    consumer.close()
    wait_for("the first commit and the rewind are recorded",
             lambda: re.findall(r"offset (\d) if its transaction", cluster.sealane("events", "group.reset")[1]) == ["5", "2"])
    assert cluster.sealane("events", "--exit-code")[0] == 0
    node = cluster.nodes[1]
    node.stop()
    (node.data / f"{AUDIT}-0").rename(work / "lost")
    node.start()
    cluster.create_topic("later", 1)
    wait_for("the new log is readable", lambda: "later" in cluster.sealane("events")[1])
    code, output = cluster.sealane("events", "--exit-code")
    assert code != 0
    assert AUDIT in output


@pytest.mark.long
def test_changes_continue_while_the_log_is_unavailable(start_cluster, work):
    cluster = start_cluster(settings="sealane.audit.enable: true\n")
    cluster.create_topic("first", 1)
    wait_for("the log exists", lambda: "first" in cluster.sealane("events")[1])
    plan = {"version": 1, "partitions": [{"topic": AUDIT, "partition": 0, "replicas": [3]}]}
    (work / "plan.json").write_text(json.dumps(plan))
    assert cluster.sealane("cluster", "reassign", "apply", work / "plan.json")[0] == 0
    cluster.nodes[3].stop()
    assert cluster.sealane("topic", "delete", "first")[0] == 0
    assert sum(node.metric("sealane_audit_pending_events") for node in cluster.running) >= 1
    assert re.search("is not in .* broker 3: it is fenced", cluster.sealane("events", "--timeout=1s")[1].replace(" are ", " is "))
    cluster.nodes[3].start()
    wait_for("the event is stored late", lambda: re.search("topic.delete +OK", cluster.sealane("events")[1]), 60)


@pytest.mark.long
def test_similar_names_block_no_internal_topic(start_cluster):
    cluster = start_cluster(brokers=1, settings="sealane.audit.enable: true\n")
    for name in (AUDIT, "__sealane_drills", "__sealane_roles", "__sealane_link.a", "__consumer_offsets", "__transaction_state"):
        cluster.create_topic("__" + name[2:].replace("_", "."), 1)
        cluster.create_topic(name, 1)
    wait_for("the first event is stored", lambda: "__sealane.audit" in cluster.sealane("events", "topic.*")[1])
    assert "__sealane.audit" not in cluster.sealane("events", "acl.*")[1]


@pytest.mark.long
def test_events_that_cannot_be_stored_are_reported_and_survive_a_crash(start_cluster):
    cluster = start_cluster(brokers=1, settings="sealane.audit.enable: true\ndefault.replication.factor: 3\n")
    cluster.create_topic("payments", 1, replicas=1)
    code, output = cluster.sealane("events", "--exit-code")
    assert code == 10
    assert f"1 audit event is not in {AUDIT}" in output
    wait_for("the status has the cause", lambda: re.search("(?s)DEGRADED.*INVALID_REPLICATION_FACTOR", cluster.sealane("status")[1]),
             pause=0.5)
    cluster.kill()
    pending = cluster.nodes[1].data / "pending-audit-events"
    pending.write_text(pending.read_text() + "damage")
    cluster.settings = "sealane.audit.enable: true\n"
    cluster.configure(1)
    cluster.start()
    wait_for("the events are stored", lambda: not pending.exists())
    code, output = cluster.sealane("events", "--exit-code")
    assert code == 10
    assert re.search("(?s)topic.create +OK.*payments.*audit.gap", output)
    wait_for("a gap that has ended is no warning", lambda: "has had no gap since" in cluster.sealane("events")[1])


@pytest.fixture
def topology(reader):
    """Deploys a pair with one broker a site. Its CAs share a root, and each domain has the admin alice and the viewer bob."""
    reader.do("sealane topology init pair east=e west=w third=t && export SEALANE_TOPOLOGY=topology.yaml")
    file = yaml.safe_load((reader.work / "topology.yaml").read_text())
    for cluster, domain in zip(file["clusters"], file["domains"], strict=False):
        listener = {"name": "tls", "advertised": cluster.pop("hosts")[0] + ":9093"}
        cluster["brokers"] = [{"id": 1, "listeners": [listener], "admin": "127.0.0.1:9644"}]
        cluster["options"] = {"group.initial.rebalance.delay.ms": 0}
        domain |= {"admins": ["alice"], "viewers": ["bob"]}
    file["domains"][-1]["viewers"] = ["bob"]
    file["mirrors"] = [{"domain": site, "host": site[0], "address": "0.0.0.0:9790"} for site in SITES]
    file["pairs"][0]["clients"]["ports"] = [9095, 9096]
    file = reader.hosts.topology(yaml.safe_dump(file))
    reader.write("topology.yaml", yaml.safe_dump(file))
    certify(reader.work, "root", "/CN=company root", CA_EXTENSIONS, suffix=".crt")
    reader.do("sealane domain init --root-ca=root.crt --root-key=root.key && sealane topology apply --yes")
    for person in ("alice", "bob"):
        reader.do(f"mkdir {person} && cp -p --parents topology.yaml pki/*/ca.crt pki/*/{person}.* pki/apps/client.* {person}")
    reader.until("sealane pair status", "in sync .* automatic")
    return file


def refused(reader, command, words):
    code, output = reader.terminal.type(command)
    assert code != 0, output
    assert words in output


def check_commands_take_the_pair(reader):
    reader.do("sealane topic create orders --pair=main && sealane pair client-config main librdkafka > main.conf")
    reader.do("echo private-record | kcat -F main.conf -P -t orders && echo one | kcat -F main.conf -P -t unplanned")
    reader.do("sealane group reset billing --pair=main --topic=orders,unplanned --offset=beginning --yes")
    reader.expect("kcat -F main.conf -G billing orders -c 1 -q", "private-record")
    reader.expect("sealane group list --pair=main", "billing ...")
    reader.expect("sealane events GROUP.RESET", "... east group.reset OK User:CN=operator,O=east ... orders-0 to offset 0, ...")
    assert "O=apps" not in reader.do("sealane events group.reset")
    reader.do("echo two | kcat -F main.conf -P -t unplanned -X transactional.id=till")
    reader.expect("sealane transaction list --pair=main", "till ...")
    reader.do("sealane transaction abort till --pair=main --yes && sealane pair status --pair=main")
    reader.expect("sealane events transaction.", "... east transaction.abort OK User:CN=operator,O=east ... pair:main:till...")
    reader.expect("sealane events pair.join", "... west pair.join OK automatic ...")
    refused(reader, "sealane topic list --cluster=main", "use --pair=main")
    reader.do("sealane group delete-offsets billing --pair=main --topic=unplanned")
    reader.expect("sealane group describe billing --pair=main --output=json | jq -c '[.offsets[].topic]'", '["orders"]')
    assert "__" not in reader.do("sealane topic list --pair=main")
    refused(reader, "sealane topic create __mine --pair=main", "does not replicate")
    reader.until("sealane pair verify main", r"^east->west +\d+ +\d+ +0 +0")
    reader.expect("sealane events unplanned", "... east topic.create OK User:CN=client,O=apps ... unplanned (pair main)...")
    reader.do("sealane topic create elsewhere --cluster=third")
    events = reader.do("sealane events --pair=main --since='2020-01-01 00:00:00 UTC'")
    assert all(word in events for word in ("orders", "billing", "pair.sync"))
    assert "elsewhere" not in events


def check_viewer(reader):
    bob = "--topology=bob/topology.yaml"
    reader.expect(f"sealane client list --cluster=east --internal {bob}", "sealane-cli User:CN=bob,O=east ...")
    reader.until(f"sealane status --exit-code {bob} && echo fine", "^fine")
    reader.expect(f"sealane events orders --exit-code {bob}", "... east topic.create OK User:CN=operator,O=east ...")
    for command in ("topic consume orders --exit", "topic produce orders --file=main.conf", "topic delete orders --yes"):
        refused(reader, f"sealane {command} --pair=main {bob}", "AUTHORIZATION_FAILED")
    for command in ("pair hold main", "pair switchover main --yes", "pair waive main --yes"):
        refused(reader, f"sealane {command} {bob}", "is a viewer")
    refused(reader, f"sealane drill run --rehearse --pair=main {bob}", "the drill was not started")
    reader.expect("sealane events CN=bob",
                  "... topic.delete TOPIC_AUTHORIZATION_FAILED ...", "... pair.hold CLUSTER_AUTHORIZATION_FAILED ...")
    reader.expect("sealane events 'is a viewer'", "... pair.hold CLUSTER_AUTHORIZATION_FAILED ...")
    reader.expect("sealane events 'UTC  east topic.create'", "... unplanned (pair main)...")
    reader.do("sed 's,/client[.],/bob.,' main.conf > bob.conf")
    refused(reader, "echo one | kcat -F bob.conf -P -t orders", "authorization failed")
    at = reader.hosts.address("the console")
    reader.do("sealane domain issue east console")
    reader.do(f"sealane console --listen={at} --login=east --public-url=https://sso.example > console.log 2>&1 & CONSOLE=$!")
    for person, path, status in (("bob", "state", 200), ("bob", "key", 403), ("bob", "records", 403),
                                 ("alice", "key", 200), ("client", "state", 403)):
        keys = f"--cacert root.crt --cert pki/east/{person}.crt --key pki/east/{person}.key"
        reader.expect(f"curl -so /dev/null -w '%{{http_code}}\\n' {keys} -H 'Origin: https://sso.example' https://{at}/v1/{path}",
                      str(status))
    reader.do("cp topology.yaml before.yaml && sed -i 's/- alice/- carol/; s/- bob/- alice/' topology.yaml")
    reader.until(f"curl -s --cacert root.crt --cert pki/east/alice.crt --key pki/east/alice.key https://{at}/v1/key", "is a viewer")
    reader.do("kill $CONSOLE && mv before.yaml topology.yaml")


def check_bundle(reader, topology):
    topology["clusters"][0]["options"]["ssl.key.password"] = "private-password"
    reader.write("secret.yaml", yaml.safe_dump(topology))
    reader.do("sealane debug bundle --topology=secret.yaml --to=bundle")
    files = {path.name: path.read_text() for path in (reader.work / "bundle").iterdir()}
    assert "orders" in files["east.disk.txt"]
    assert "topic.create" in files["events.txt"]
    assert "sealane_pair_primary" in files["west-1.metrics.txt"]
    assert not re.search("private-|PRIVATE KEY", "".join(files.values()))


def check_drills(reader, topology):
    metrics = f"curl -s {topology['clusters'][0]['brokers'][0]['admin']}/metrics"
    reader.until(metrics, r"^sealane_tls_certificate_needs_renewal\S+apps/chain.pem")
    rehearse = "sealane drill run main --rehearse --report=report --topology=alice/topology.yaml"
    reader.do(rehearse)
    assert "topic delete" not in reader.do("sealane pair status")
    reader.expect("sealane events drill.", "... drill.start OK ...", "... drill.probes OK ...", "... drill.rehearsal OK ...")
    assert not re.search("link.failover|link.fence|group.reset", reader.do("sealane events drill"))
    reader.until(metrics, r'^sealane_drill_last_passed_age_seconds\{kind="rehearsal",subject="main"\} \d')
    reader.until("sealane pair status", r"(?s)\A(?!.*warning).* automatic")
    reader.do("sealane pair hold main")
    reader.until("sealane pair status", "at risk")
    for verdict in ("objectives missed", "checks failed"):
        assert reader.terminal.type(rehearse)[0] == 3
        assert json.loads((reader.work / "report/report.json").read_text())["verdict"] == verdict
        reader.expect("sealane events drill.rehearsal", f"... east drill.rehearsal {verdict} User:CN=alice,O=east ... version ...")
        reader.do("sealane link pause east:west")
    reader.expect("sealane drill list --pair=main", "... User:CN=alice,O=west ... objectives met",
              "... objectives missed", "... checks failed")
    reader.until(metrics, r"^sealane_drill_passed\S+ 0")
    reader.do("sealane link resume east:west && sealane pair resume main")


def check_rehearsed_rto(reader, topology):
    pair = topology["pairs"][0] | {"objectives": {"rpo": "1s", "rto": "16s"}}
    reader.write("hasty.yaml", yaml.safe_dump(topology | {"pairs": [pair]}))
    refused(reader, "sealane drill run main --topology=hasty.yaml --report=report", "before clients can move")


def check_false_verdicts(reader, topology):
    broker = topology["clusters"][0]["brokers"][0]
    verdict = {"time_ms": 2**43, "subject": "future", "kind": "rehearsal", "verdict": "objectives met"}
    reader.write("verdict", f"drill.1/verdict|{json.dumps(verdict)}\n")
    produce = "sealane topic produce __sealane_drills --key-separator='|' --file=verdict"
    keys = "--tls-ca=pki/east/ca.crt --tls-cert=pki/east/client.crt --tls-key=pki/east/client.key"
    refused(reader, f"{produce} -b {broker['listeners'][0]['address']} {keys}", "AUTHORIZATION_FAILED")
    refused(reader, "sealane topic set __sealane_drills cleanup.policy=delete --cluster=east", "cannot change")
    delete = "sealane topic delete __sealane_drills --yes"
    refused(reader, f"{delete} -b {broker['listeners'][0]['address']} {keys}", "AUTHORIZATION_FAILED")
    reader.do(f"{produce} --cluster=east")
    metrics = f"curl -s {broker['admin']}/metrics | grep 'subject=.future'"
    reader.until(metrics, "^sealane_drill_passed")
    assert "age_seconds" not in reader.do(metrics)
    reader.write("verdict", f"drill.2/start|{json.dumps(verdict | {'drill': 'drill.2', 'verdict': 'started'})}\n")
    reader.do(f"{produce} --cluster=east")
    reader.expect("sealane drill list", "drill.2 ... unknown")


@pytest.mark.long
@pytest.mark.usefixtures("topology")
def test_a_drill_is_not_aborted_while_its_process_runs(reader):
    abort = "sealane drill abort main >aborted 2>&1; exit 1"
    refused(reader, f"sealane drill run --failover --pair=main --yes --baseline=1s --report=report --lose='{abort}'", "exit code 1")
    assert "still runs" in (reader.work / "aborted").read_text()
    assert "clients write to east as before" in reader.do("sealane drill abort main")


@pytest.mark.long
@pytest.mark.usefixtures("topology")
def test_an_abort_says_that_writes_wait_for_a_dead_mirror(reader):
    refused(reader, "sealane drill run --failover --pair=main --yes --baseline=1s --report=report --lose=false", "exit code 1")
    for name, pid in reader.hosts.processes().items():
        if "mirror" in name:
            os.kill(pid, signal.SIGKILL)
    code, output = reader.terminal.type("sealane drill abort main")
    assert code == 3, output
    assert "they may wait" in output


@pytest.mark.long
@pytest.mark.usefixtures("topology")
def test_an_abort_finishes_the_switchover_of_a_killed_drill(reader):
    drill = "sealane drill run main --switchover --yes --baseline=1s --report=report"
    reader.write("kill-drill", f"exec 3< <(exec {drill} 2>&1); grep -q promoted <&3 && kill -9 $!; wait $! || true\n")
    reader.do("bash kill-drill")
    assert "east follows it" in reader.do("sealane drill abort main")
    reader.expect("sealane events drill", "... drill.switchover aborted ... east follows it ...")
    reader.until("sealane pair status", r"main +west +east .* in sync")


@pytest.mark.long
@pytest.mark.usefixtures("topology")
def test_a_drill_takes_no_credit_for_a_switchover(reader):
    drill = "sealane drill run --failover --pair=main --yes --baseline=1s --report=report"
    refused(reader, f"{drill} --lose='PASSWORD=private false'", "exit code 1")
    reader.expect("sealane events 'exit code 1'", "... drill.failover failed ...")
    assert "private" not in reader.do("sealane events && cat report/*")
    reader.do("sealane pair switchover main west --yes")
    refused(reader, f"{drill} --lose='touch stopped'", "west took over while the drill was not watching")
    assert not (reader.work / "stopped").exists()
    assert "east follows it" in reader.do("sealane drill abort --pair=main")
    reader.until("sealane pair status", r"(?s)\A(?!.*topic delete).*in sync .* automatic")
    refused(reader, f"{drill} --lose=false", "exit code 1")
    refused(reader, f"{drill} --lose='sealane pair switchover main east --yes'", "an operator has ordered")


@pytest.mark.usefixtures("topology")
def test_a_broker_that_trusts_the_common_root_is_not_isolated(reader):
    deployed = reader.hosts.root / "w/etc/pki/west/ca.crt"
    deployed.write_bytes((reader.work / "pki/west/chain.pem").read_bytes())
    reader.until("sealane domain check east; true", "west-1 .* ACCEPTED")


@pytest.mark.long
@pytest.mark.usefixtures("topology")
def test_an_old_copy_of_the_secrets_does_not_replace_valid_certificates(reader):
    deployed = reader.hosts.root / "w/etc/pki/west/mirror.crt"
    valid = deployed.read_bytes()
    certify(reader.work / "pki/west", "mirror", "/O=west/CN=mirror", leaf_extensions(), "ca", days=-1, suffix=".crt", keep_key=True)
    refused(reader, "sealane topology apply --yes", "would get the expired pki/west/mirror.crt")
    assert deployed.read_bytes() == valid
    reader.do("sealane domain issue west && sealane topology apply --yes && rm pki/apps/ca.key")
    assert "the CA key of domain apps is not here" in reader.do("sealane drill run main --rehearse --baseline=1s --report=report")


def spoil_tls_file(reader, fault):
    """Changes one file on west's host. Returns the words with which Sealane must report that."""
    deployed, issued = reader.hosts.root / "w/etc/pki/west", reader.work / "by-hand"
    if fault in ("peers.crt", "broker.key"):
        (deployed / fault).write_text("damaged")
        return "cannot be reloaded, so a restart would fail"
    if fault == "host":
        reader.do("cp -a pki/apps by-hand")
        certify(issued, "pair-main-west", "/O=apps/CN=pair", leaf_extensions("DNS:other"), "ca", suffix=".crt", keep_key=True)
        (issued / "pair-main-west.crt").rename(deployed.parent / "apps/pair-main-west.crt")
        return "is not valid yet or names another host"
    if fault == "mode":
        (deployed / "broker.key").chmod(0o644)
        return "can be read by others"
    reader.do("rm -rf by-hand && cp -a pki/west by-hand")
    if fault in ("mirror", "links", "broker"):
        certify(issued, "ca", "/CN=another CA", CA_EXTENSIONS, suffix=".crt")
        certify(issued, fault, f"/O=west/CN={fault}", leaf_extensions(), "ca", suffix=".crt", keep_key=True)
        (issued / f"{fault}.crt").rename(deployed / f"{fault}.crt")
        return "check fails for new connections"
    subject, days = ("/O=west/CN=mirror", -1) if fault == "expiry" else ("/C=US/O=west/CN=mirror", 2)
    certify(issued, "mirror", subject, leaf_extensions(), "ca", days=days, suffix=".crt", keep_key=True)
    (issued / "mirror.crt").rename(deployed / "mirror.crt")
    return "mirror.crt expired" if fault == "expiry" else "the process started as User:CN=mirror,O=west"


TLS_FAULTS = ("host", "peers.crt", "broker.key", "subject", "expiry", "mirror", "links", "mode")


@pytest.mark.long
@pytest.mark.usefixtures("topology")
@pytest.mark.parametrize("fault", TLS_FAULTS)
def test_bad_tls_files_of_a_running_standby_fail_status_and_rehearsal(reader, fault):
    words = spoil_tls_file(reader, fault)
    reader.until("sealane pair status", words)
    refused(reader, "sealane status --exit-code", words)
    refused(reader, "sealane drill run main --rehearse --baseline=1s --report=report", words)
    if fault == "host":
        refused(reader, "sealane pair switchover main west --yes", words)
    # The bad certificate is newer than the one that repairs it.
    reader.do("sealane topology apply --yes --undo=certificates")
    if fault == "subject":
        reader.until("sealane pair status", "keep that name; restart the process")
        reader.do("ssh root@w systemctl restart sealane-mirror@west")
    reader.until("sealane pair status --exit-code && echo fine", "^fine")
    reader.do("sealane drill abort main")


@pytest.mark.long
def test_bad_tls_files_are_reported_outside_pairs(reader):
    def cluster(name):
        broker = {"id": 1, "listeners": [{"name": "tls", "advertised": name[0] + ":9093"}], "admin": "127.0.0.1:9644"}
        return {"name": name, "domain": name, "brokers": [broker]}

    link = {"from": "east", "to": "west", "topics": ["*"]}
    file = reader.hosts.topology(json.dumps({
        "version": 1, "name": "plain", "domains": [{"name": "east"}, {"name": "west"}], "clusters": [cluster("east"), cluster("west")],
        "crossings": [link | {"why": "standby"}], "links": [link | {"kind": "replica", "groups": ["*"]}],
        "mirrors": [{"domain": "east", "host": "e", "address": "0.0.0.0:9790"}, {"domain": "west", "host": "w"}]}))
    reader.write("topology.yaml", yaml.safe_dump(file))
    reader.do("export SEALANE_TOPOLOGY=topology.yaml && sealane domain init && sealane topology apply --yes")
    reader.do("sealane topic create orders --cluster=east")
    metrics = f"curl -s {file['clusters'][1]['brokers'][0]['admin']}/metrics"
    for fault in ("broker.key", "peers.crt", "mirror", "links"):
        reader.until("sealane status --exit-code && echo fine", r"(?s)\A(?!.*certificate).*^fine")
        words = spoil_tls_file(reader, fault)
        reader.until("sealane status", words)
        reader.until(metrics, f"^sealane_tls_files_unusable {int(fault == 'broker.key')}")
        refused(reader, "sealane drill run --link=east:west --rehearse --baseline=1s --report=report", words)
        reader.do("sealane topology apply --yes")
    reader.until(metrics, "^sealane_tls_files_unusable 0")
    spoil_tls_file(reader, "broker")
    reader.until(metrics, "^sealane_tls_files_unusable 1")


@pytest.mark.long
@pytest.mark.usefixtures("topology")
def test_simultaneous_rehearsals_and_an_emptied_witness(reader):
    rehearse = "sealane drill run main --rehearse --baseline=5s --report=report"
    output = reader.do(f"({rehearse} & {rehearse} & {rehearse} & wait) 2>&1 | cat")
    assert output.count("is already running") == 2, output
    assert "objectives met" in output
    assert "resumes:" not in reader.do(rehearse)
    assert "unconfirmed" not in reader.do("sealane events --exit-code")
    reader.do("ssh root@t systemctl stop sealane-broker")
    shutil.rmtree(yaml.safe_load((reader.hosts.root / "t/etc/broker.yaml").read_text())["log.dir"])
    reader.do("ssh root@t systemctl start sealane-broker")
    reader.until("sealane events pair.hold", "events of third may be missing: its log begins at")


def test_render_protects_keys_that_others_can_read(reader):
    reader.do("sealane topology init cluster west=w && export SEALANE_TOPOLOGY=topology.yaml && sealane domain init")
    reader.do("sealane topology render --to=out && chmod -R a+r out && sealane topology render --to=out")
    assert (reader.work / "out/west-1/pki/west/broker.key").stat().st_mode & 0o777 == 0o600


@pytest.mark.long
@pytest.mark.usefixtures("topology")
def test_drill_abort_suggests_no_force_without_a_switchover(reader):
    os.kill(reader.hosts.processes()["w/sealane-broker"], signal.SIGKILL)
    code, output = reader.terminal.type("sealane drill abort main --timeout=3s")
    assert code != 0
    assert "only west knows" in output
    assert "--force" not in output


@pytest.mark.long
def test_a_site_that_lacks_a_report_gets_it_without_a_second_event(reader, topology):
    broker = topology["clusters"][0]["brokers"][0]
    reader.do("sealane domain issue apps billing --days=1")
    reader.expect("sealane drill run main --rehearse --baseline=1s --report=report", "certificates warning ...billing.crt ...")
    reader.do("sealane topic delete __sealane_drills --cluster=east --yes")
    metrics = f"curl -s {broker['admin']}/metrics"
    reader.until(metrics, r"(?s)\A(?!.*sealane_drill_passed)")
    reader.do("sealane pair switchover main west --yes")
    reader.until(metrics, r"^sealane_drill_passed\S+ 1")
    reader.do("sealane topic delete __sealane_drills --cluster=west --yes")
    reader.expect("sealane drill list", "... objectives met")
    assert len(re.findall(r"east +drill.rehearsal", reader.do("sealane events drill.rehearsal"))) == 1


@pytest.mark.long
def test_a_pair_names_people_and_records_every_drill(reader, topology):
    reader.expect("sealane domain check", "ISOLATED: ...")
    check_commands_take_the_pair(reader)
    check_viewer(reader)
    check_bundle(reader, topology)
    check_drills(reader, topology)
    check_false_verdicts(reader, topology)
    reader.until("sealane pair status", r"(?s)\A(?!.*warning).*in sync .* automatic")
    check_rehearsed_rto(reader, topology)
    reader.do("(cd alice && sealane pair switchover main west --yes && sealane topic delete orders --pair=main --yes)")
    reader.expect("sealane events CN=alice,O=west", "... west link.switchover OK ...", "... west topic.delete OK ... orders")
    reader.until("sealane pair status", spoil_tls_file(reader, "peers.crt"))
    reader.do("cat root.crt >> pki/east/ca.crt")
    refused(reader, "sealane topology apply --yes", "east would accept the certificates of west")
