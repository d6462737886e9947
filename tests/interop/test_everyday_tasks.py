"""Everyday work with `sealane`: connected clients, groups, replays, Avro, patterns, and a pair as the target."""
import base64
import contextlib
import json
import re
import subprocess
import time

import pytest
import yaml
from confluent_kafka import Producer
from harness.clouds import WebServer

ORDER = {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}, {"name": "note", "type": ["null", "string"]}]}
CA_SETTINGS = (
    "[ca]\ndefault_ca=own\n[own]\ndatabase=index\nserial=serial\nnew_certs_dir=.\n"
    "default_md=sha256\npolicy=names\n[names]\nCN=supplied\n"
)


class OneSchemaRegistry(WebServer):
    def respond(self, request):
        return (200, {"schema": json.dumps(ORDER)}) if request.path == "/schemas/ids/1" else (404, {"message": "Schema not found"})


class OneSubjectRegistry(WebServer):
    """Stores the latest schema of orders-value under the ID 300."""

    schema = None

    def respond(self, request):
        if request.method == "POST":
            self.schema = json.loads(request.body)["schema"]
        elif self.schema is None or request.path not in ("/schemas/ids/300", *(f"/subjects/orders-value/versions{v}" for v in ("", "/1"))):
            return 404, {"message": "Not found"}
        elif request.path.endswith("/versions"):
            return 200, "[1]"
        return 200, {"id": 300, "version": 1, "schema": self.schema}


def expect_refusal(reader, command, words):
    code, output = reader.terminal.type(command)
    assert code != 0, output
    assert words in output


@contextlib.contextmanager
def consumer(reader, flags):
    with subprocess.Popen(["kcat", "-q", "-E", *flags.split()], cwd=reader.work, stdout=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.terminate()


@pytest.fixture
def bootstrap(reader):
    """Starts one broker, at which the reader becomes a super user."""
    address = reader.install_package("one").address
    reader.do(f"export SEALANE_BOOTSTRAP={address} && sealane topic create orders test.a test.b")
    expect_refusal(reader, "sealane client list", "are unknown: broker 1 does not list its clients")
    settings = reader.hosts.root / "one/etc/broker.yaml"
    settings.write_text(settings.read_text() + "super.users: ['User:ANONYMOUS']\n")
    reader.do("ssh root@one systemctl restart sealane-broker")
    return address


def test_records_are_decoded_and_replayed(reader, bootstrap):
    producer = Producer({"bootstrap.servers": bootstrap, "client.id": "till"})
    producer.produce("test.a", b"\0\0\0\0\1\x80\x01\x02\x04hi", b"\xff", headers=[("a", b"\xfe"), ("a", None)])
    producer.produce("test.a", None, b"")
    producer.produce("test.a", b"\0\0\0\0\2two\nlines")
    assert producer.flush(30) == 0
    reader.expect("sealane client list --topic='test.*'", "till User:ANONYMOUS ... confluent-kafka-python ... connected test.a - -")
    assert "till" not in reader.do("sealane client list --topic=orders")
    del producer

    with contextlib.ExitStack() as ends:
        registry = OneSchemaRegistry()
        ends.callback(registry.kill)
        decode = f"sealane topic consume test.a --exit --registry={registry.endpoint}"
        assert '{"id":64,"note":{"string":"hi"}}' in reader.do(decode + " -c 2")
        reader.expect(decode + " -c 1 -J | jq -r .value_decoded.note.string", "hi")
        expect_refusal(reader, decode, "offset 2 of test.a-0 cannot be decoded with schema 2")
        reader.do(f"({decode} -J || true) | sealane topic produce orders --input=json")
        registry.hook = lambda _: (503, {})
        expect_refusal(reader, decode, "HTTP 503")
    contents = "sealane topic consume {} --exit -J | jq -c 'del(.topic, .timestamp)'"
    assert reader.do(contents.format("orders")) == reader.do(contents.format("'test.?'"))
    expect_refusal(reader, """echo '{"key": "k"}' | sealane topic produce orders --input=json""", "line 1")

    expect_refusal(reader, "sealane group reset billing --topic=orders --shift-by=1 --yes", "no offset to shift")
    reader.do("sealane group reset billing --topic=orders --offset=1 --yes")
    for shift, lag in (("+1", 1), ("-9", 3), ("9", 0)):
        reader.do(f"sealane group reset billing --shift-by {shift} --yes")
        reader.expect("sealane group list -J | jq '.groups[].lag'", str(lag))
    reader.expect("sealane group seek saved --to-group billing --yes", "orders 0 - 3")
    expect_refusal(reader, "sealane group reset saved --offset=group:billing --topic=orders,test.b --yes", "no offsets to copy in test.b")
    for setting, level in (("log.level", "error"), ("log.level.tls", "debug")):
        reader.do(f"sealane cluster config set {setting}={level}")
        reader.expect(f"sealane cluster config get {setting}", level.upper())
    expect_refusal(reader, "sealane cluster config set log.level=loud", "is not a log level")

    assert "orders" not in reader.do("sealane topic list 'test.*'")
    expect_refusal(reader, """sh -c "sealane topic delete 'test.*' </dev/null; exit" """, "test.b in")
    expect_refusal(reader, "sealane topic delete orders '__*' --yes", "no topic matches '__*'")
    assert re.findall(r"topic (\S+) deleted", reader.do("sealane topic delete 'test.*' test.a --yes")) == ["test.a", "test.b"]


def test_json_is_produced_as_avro(reader, bootstrap):
    reader.write("order.avsc", json.dumps(ORDER))
    reader.write("orders.json", '{"id": 64, "note": "hi"}\n\n{"id": 1, "note": null}\n')
    with contextlib.ExitStack() as ends:
        registry = OneSubjectRegistry()
        ends.callback(registry.kill)
        produce = f"sealane topic produce orders --registry={registry.endpoint}"
        expect_refusal(reader, f"{produce} --file=orders.json", "--registry needs --schema")
        expect_refusal(reader, f"{produce} --file=orders.json --schema-id=topic", "has no subject orders-value")
        expect_refusal(reader, f"{produce} --file=orders.json --schema=orders.json", "is not an Avro schema")
        expect_refusal(reader, produce.replace("orders", "odrers") + " --file=orders.json --schema=order.avsc", "did you mean 'orders'")
        expect_refusal(reader, f"echo 7 | {produce} --schema=order.avsc", "line 1: the value does not fit its schema")
        assert registry.schema is None
        assert "version 1 of orders-value, with ID 300" in reader.do(f"{produce} --file=orders.json --schema=order.avsc")
        reader.do(f"sealane topic consume orders -e --registry={registry.endpoint} -c 1 | {produce} --schema-id=topic")
        reader.do(f"echo k: | {produce} --schema-id=300 -K: -Z")
        expect_refusal(reader, f"""echo '{{"id": "7", "note": null}}' | {produce} --schema-id=300""", ".id is not a valid long")
    records = json.loads(reader.do("sealane topic consume orders -e -J | jq -sM 'map(.value_base64 // .value)'"))
    first = base64.b64encode(b"\0\0\0\1\x2c\x80\x01\x02\x04hi").decode()
    assert records == [first, "\0\0\0\1\x2c\2\0", first, None]


def test_a_password_with_a_trailing_space_is_reported(reader, bootstrap):
    for password in "secret ", "secret":
        reader.do(f"(umask 077; echo '{password}' > password)")
        assert ("ends in a space" in reader.do("sealane user set ann --password-file=password")) == password.endswith(" ")


def test_a_client_gets_the_listener_that_is_meant_for_applications(reader):
    def broker(number, *names):
        return {"id": number, "listeners": [{"name": name, "address": f"{name}{number}:9093"} for name in names]}

    brokers = [broker(1, "inner", "outer"), broker(2, "inner", "outer"), broker(3, "inner")]
    cluster = {"name": "korea", "domain": "korea", "brokers": brokers}
    reader.write("topology.yaml", yaml.safe_dump({"version": 1, "name": "test", "domains": [{"name": "korea"}], "clusters": [cluster]}))
    config = "sealane cluster client-config korea --topology=topology.yaml"
    reader.expect(config, "bootstrap.servers=outer1:9093,outer2:9093", "# Only 2 of 3 brokers ...", "ssl.truststore.type=PEM")
    reader.expect(f"{config} librdkafka inner", "bootstrap.servers=inner1:9093,inner2:9093,inner3:9093", "ssl.ca.location=...")
    expect_refusal(reader, f"{config} java other", "korea has inner, outer")


def suggested_commands(output):
    """Returns the commands that `demo up` has listed, without their explanations."""
    return [re.split(r" {2,}", line.strip())[0] for line in output.split("\nNext")[1].splitlines() if line.startswith("  sealane ")]


@pytest.mark.long
def test_the_first_guesses_work_in_the_demo_of_the_tour(reader):
    output = reader.do("seq 20 > a.log && seq 10 > b.log && sealane demo up --tour --feed=a.log --feed=b.log")
    assert "__sealane" not in output
    *commands, purge = suggested_commands(output)
    # The README's story runs the drill.
    for command in commands:
        assert "certificates warning" not in reader.do(command.replace("drill run", "drill run --rehearse"))
    expect_refusal(reader, "echo paid | sealane topic produce invoices", "to create it, run: sealane topic create invoices")
    reader.do("echo paid | sealane topic produce orders")
    for guess, shown in (
        ("topic list", r"^logs.files +1 "),
        ("topic describe orders", "^PARTITION"),
        ("topic consume orders -g billing -n 1", "^paid"),
        ("group list", "billing"),
        ("group describe billing", r"^orders +0 +1 "),
        ("cluster info", "(?s)korea.*busan"),
        ("broker list", "(?s)brokers of korea.*brokers of busan"),
        ("topics --describe --topic orders", "^PARTITION"),
        ("consumer-groups --list", "billing"),
        ("cluster health", "(?s)HEALTHY +korea.*HEALTHY +busan"),
        ("acl add --deny-principal=bob --operation=read --topic=orders", "have no effect until"),
        ("user describe bob", "(?s)have no effect until.*User:bob +deny"),
        ("acl list", "(?s)have no effect until.*User:bob +deny"),
        ("acl add --deny-principal=bob --operation=read --group='team.*'", r"warning: .*team\.\* has no wildcards"),
        ("acl add --allow-principal=bob --operation=describe --topic='*'", "1 ACL"),
        ("topic consume orders --group=workers --share --exit", "has no offsets in orders"),
        ("cluster list", "^region +HEALTHY"),
        ("pair list", "^orders +korea +tokyo"),
        ("link status seoul:korea", r"(?s)\A(?!.*busan->).*seoul->korea +aggregate +OK"),
        ("topic delete orders --yes", "deleted"),
    ):
        assert re.search(shown, reader.do(f"sealane {guess}"), re.M), guess
    for pattern in "'logs.*'", "'logs.?'", "'*' --prefixed":
        expect_refusal(reader, f"sealane acl add --deny-principal=bob --operation=read --topic={pattern}", "has no wildcards")
    assert "logs." not in reader.do("sealane acl list")
    reader.do("sealane cluster client-config seoul librdkafka > seoul.conf")
    reader.expect("kcat -F seoul.conf -C -t logs.files -e -q | wc -l", "20")

    assert [re.search(r"(?m)^korea +HEALTHY +1 of 1 +(\d+)", reader.do(f"sealane status{pipe}"))[1] for pipe in ("", " | cat")] == ["1"] * 2
    reader.do("sealane switchover orders tokyo --yes")
    assert "PROMOTED" not in reader.do("sealane status --exit-when-healthy")

    reader.do("sealane demo kill busan")
    assert reader.terminal.type("sealane cluster health --timeout=3s")[0] == 4
    assert reader.terminal.type("sealane status --exit-when-healthy --timeout=1s")[0] == 10
    reader.do("(sealane demo up --quiet > up.log &) && sealane status --exit-when-healthy --timeout=2m")
    reader.until("cat up.log", "demo down")
    reader.do(purge)


@pytest.mark.long
def test_a_demo_without_a_standby_suggests_only_what_works(reader):
    reader.do("sealane init aggregate seoul=s korea=k")
    *commands, purge = suggested_commands(reader.do("seq 5 > a.log && sealane demo up --topology=topology.yaml --feed=a.log"))
    expect_refusal(reader, "sealane demo up --tour", "is not that of the tour")
    expect_refusal(reader, "sealane apply", "a demo cannot apply changes")
    for command in *commands, purge:
        reader.do(command)


@pytest.mark.long
def test_a_demo_has_the_users_topics_and_quotas_of_its_file_and_the_acls_that_its_mirrors_need(reader):
    reader.do("sealane init aggregate seoul=s korea=k")
    topology = yaml.safe_load((reader.work / "topology.yaml").read_text())
    for cluster in topology["clusters"]:
        cluster["options"] = {"authorizer.class.name": "StandardAuthorizer"}
    topology["clusters"][0]["access"] = {"users": [{"name": "billing", "password_file": "billing.password"}]}
    topology["clusters"][0]["topics"] = [{"name": "huge", "partitions": 101}, {"name": "invoices", "partitions": 3}]
    topology["clusters"][0]["options"]["sealane.topic.max.partitions"] = 100
    topology["clusters"][0]["quotas"] = [{"user": "billing", "limits": {"producer_byte_rate": 123456}}]
    reader.write("topology.yaml", yaml.safe_dump(topology))
    expect_refusal(reader, "seq 5 > a.log && sealane demo up --topology=topology.yaml --feed=a.log", "billing.password")
    output = reader.do("(umask 077; echo for-this-test > billing.password) && sealane demo up --feed=a.log")
    assert re.search("warning: the demo lacks .*huge", output)
    at = f"--cluster={topology['clusters'][0]['name']}"
    assert "billing" in reader.do(f"sealane user list {at}")
    assert len(json.loads(reader.do(f"sealane topic describe invoices -J {at}"))["partitions"]) == 3
    assert re.search("123,?456", reader.do(f"sealane quota list {at}"))
    reader.expect("sealane topic consume seoul.logs.files --cluster=korea --exit --quiet | wc -l", "5")
    reader.do("sealane status --exit-when-healthy && sealane demo down --purge")


def test_tombstones_reach_the_keys_of_other_clients(reader, bootstrap):
    keys = "seq -f 'key-%g:{}' 30"
    for theirs, ours in ("consistent_random", "--partitioner=crc32"), ("fnv1a", "-X partitioner=fnv1a"), ("murmur2", ""):
        reader.do(f"sealane topic create {theirs} -p 7")
        reader.do(f"{keys.format('v')} | kcat -b {bootstrap} -P -t {theirs} -K: -X partitioner={theirs}")
        output = reader.do(f"{keys.format('')} | sealane -P -t {theirs} -K: -Z {ours}")
        assert ("--partitioner=crc32" in output) == (not ours)
        records = re.findall(r"(key-\d+ \d) (\w+)", reader.do(f"sealane -C -t {theirs} -e -Z -f '%k %p %s\\n'"))
        assert list(dict(records).values()) == ["NULL"] * 30

    reader.do(f"echo k:v | kcat -b {bootstrap} -P -t test.a -K: -H a=b")
    assert "warning" not in reader.do(f"(kcat -b {bootstrap} -C -t test.a -eqJ; echo) | sealane topic produce test.b --input=json")
    reader.expect("sealane topic consume test.b -e -f '%k %v %h\\n'", "k v a=b")
    replay = "sealane topic produce test.b --input=json --file=lines"
    reader.write("lines", '{"Key": "k", "value": "' + "," * 300_000 + '"}\n')
    assert "'Key' was ignored" in reader.do(replay)
    reader.write("lines", "\n[" + "0," * 300_000 + "0]\n")
    expect_refusal(reader, replay, "line 2: it has too many JSON elements")


def test_groups_are_saved_found_and_deleted(reader, bootstrap):
    reader.do("seq 5 | sealane topic produce orders")
    for group, topic in ("old-2", "test.a"), ("old-1", "orders"), ("billing", "orders"):
        reader.do(f"sealane group reset {group} --topic={topic} --offset=2 --yes")
    names = "sealane group list {} -J | jq -r '.groups[].group' | xargs"
    reader.expect(names.format("--topic=orders"), "billing old-1")
    reader.expect(names.format("'old-*'"), "old-1 old-2")
    expect_refusal(reader, """sh -c "sealane topic delete 'ord*' </dev/null; exit" """, "Group billing has 3 unread")

    reader.do("sealane group describe billing -J > saved.json && sealane group delete billing")
    reader.expect("sealane group reset billing --offset=file:saved.json --yes", "orders 0 - 2")
    reader.do("sed s/orders/test.a/ saved.json > other.json")
    expect_refusal(reader, "sealane group reset billing --offset=file:other.json --yes", "ends before its saved offset")

    with consumer(reader, f"-b {bootstrap} -G old-3 orders"):
        reader.until("sealane group list", "old-3 +(Stable|Preparing|Completing)")
        expect_refusal(reader, "sealane group delete 'old-*' </dev/null", "--yes")
        assert "old-3 is not empty" in reader.do("sealane group delete 'old-*' --yes")
        reader.expect(names.format(""), "billing old-3")


def test_a_reset_can_be_tried_and_takes_the_flags_of_kafkas_script(reader, bootstrap):
    reader.do("seq 5 | sealane topic produce orders && sealane group reset billing --topic=orders --offset=2 --yes")
    committed = "sealane group describe billing"
    script = "sealane consumer-groups --reset-offsets --group billing --all-topics"
    reader.expect(f"{script} --to-latest --dry-run --yes", "orders 0 2 5")
    reader.until(committed, r"^orders +0 +2 ")
    for flag, offset in ("--to-earliest", 0), ("--to-offset 3", 3), ("--to-datetime 2999-01-01T00:00:00.000", 5):
        reader.do(f"{script} {flag} --execute")
        reader.until(committed, rf"^orders +0 +{offset} ")


def test_topics_are_found_by_setting_and_described_together(reader, bootstrap):
    reader.do("sealane topic set test.a retention.ms=1000000 && sealane topic set test.b retention.ms=2000000 cleanup.policy=compact")
    names = "sealane topic {} -J | jq -r '.topics[].topic' | xargs"
    reader.expect(names.format("list 'test.*' orders --config=retention.ms"), "test.a test.b")
    assert reader.do(names.format("list --config=retention.ms=1000000")).split() == ["test.a"]
    assert reader.do(names.format("list --config=retention.ms --config=cleanup.policy=compact")).split() == ["test.b"]
    expect_refusal(reader, "sealane topic list --config=retention.millis", "topics have no setting 'retention.millis'")
    reader.expect(names.format("describe orders 'test.*'"), "orders test.a test.b")
    reader.expect("sealane topic describe orders -J | jq -r .topic", "orders")


def test_a_user_is_described_with_all_that_applies(reader, bootstrap):
    reader.do("sealane user create alice")
    for who in "--user=alice", "--user=bob", "--user='*'", "--client-id=batch":
        reader.do(f"sealane quota set {who} producer_byte_rate=1MB")
    reader.do("sealane quota set --host=127.0.0.9 connection_creation_rate=50")
    described = json.loads(reader.do("sealane user describe User:alice -J"))
    assert (described["mechanisms"], described["acls_enabled"]) == ("SCRAM-SHA-256, SCRAM-SHA-512", False)
    entities = [{"user": "alice"}, {"user": None}, {"client-id": "batch"}]
    assert sorted(map(str, (quota["entity"] for quota in described["quotas"]))) == sorted(map(str, entities))
    assert [quota["entity"] for quota in json.loads(reader.do("sealane quota list --host=127.0.0.9 -J"))["quotas"]] == [{"ip": "127.0.0.9"}]
    expect_refusal(reader, "sealane acl remove --principal=alice --resource-pattern-type literal --yes", "takes no pattern type")


def test_partitions_without_a_commit_are_not_left_out_silently(reader, bootstrap):
    reader.do("sealane topic create pay --partitions=3 && seq 7 | sealane topic produce pay --partition=2")
    reader.do("sealane topic create bills && sealane group reset billing --topic=bills,pay --partition=0 --offset=end --yes")
    assert re.search(r"(?m)^pay +2 +- +7 +-", reader.do("sealane group describe billing"))
    described = json.loads(reader.do("sealane group describe billing -J"))
    assert [[row["partition"] for row in described[key]] for key in ("offsets", "uncommitted")] == [[0, 0], [1, 2]]
    reset = "sealane group reset billing --offset=beginning --yes"
    assert re.search("has no offset in pay-1, pay-2.* add --topic=bills --topic=pay", reader.do(reset))
    assert "warning" not in reader.do(f"{reset} --topic=bills --topic=pay") + reader.do(reset)


def test_a_queue_is_read_job_by_job(reader, cluster):
    """With a delivery limit of five, a job would be lost if the command acquired more than it prints."""
    reader.do(f"export SEALANE_BOOTSTRAP={cluster.bootstrap} && sealane topic create jobs --partitions=3")
    for partition in range(3):
        reader.do(f"seq {partition}01 {partition}50 | sealane topic produce jobs --partition={partition}")
    work = "sealane topic consume jobs --group=workers --share"
    reader.do("sealane group reset workers --share --topic=jobs --offset=beginning --yes")
    reader.do(f"for turn in $(seq 7); do {work} --count=1; done > first")
    reader.do(f"{work} --exit > rest")
    first, rest = ([int(job) for job in (reader.work / name).read_text().split()] for name in ("first", "rest"))
    assert len(first) == 7
    assert sorted(first + rest) == [100 * partition + job for partition in range(3) for job in range(1, 51)]
    assert reader.do(f"{work} --exit 2>&1 | wc -l").strip() == "0"
    expect_refusal(reader, "sealane topic consume jobs --group=workers", "add --share")
    expect_refusal(reader, f"{work} --from-beginning", "cannot be combined with --from-beginning")
    reader.expect("sealane topic consume jobs --group=new --share --exit", "share group new has no offsets in jobs, ...")


def test_an_unavailable_partition_neither_stops_a_queue_nor_looks_empty(reader, cluster):
    reader.do(f"export SEALANE_BOOTSTRAP={cluster.bootstrap} && sealane topic create jobs --partitions=3 --replication-factor=1")
    for partition in range(3):
        reader.do(f"echo job{partition} | sealane topic produce jobs --partition={partition}")
    reader.do("sealane group reset workers --share --topic=jobs --offset=beginning --yes")
    leader = json.loads(reader.do("sealane topic describe jobs -J"))["partitions"][0]["leader"]
    cluster.nodes[leader].end()
    work = "sealane topic consume jobs --group=workers --share --exit --timeout=10s > done"
    expect_refusal(reader, work, "the queue may have more records")
    assert sorted((reader.work / "done").read_text().split()) == ["job1", "job2"]


def test_a_job_that_is_held_or_not_accepted_does_not_look_finished(reader, cluster):
    """The job is larger than a pipe, so the first member holds it until its output is read."""
    reader.do(f"export SEALANE_BOOTSTRAP={cluster.bootstrap} && sealane topic create jobs --partitions=1 --replication-factor=1")
    reader.do("seq -s, 100000 | sealane topic produce jobs")
    reader.do("sealane group reset workers --share --topic=jobs --offset=beginning --yes")
    leader = json.loads(reader.do("sealane topic describe jobs -J"))["partitions"][0]["leader"]
    work = "sealane topic consume jobs --group=workers --share"
    reader.do(f"mkfifo job ended; ({work} --count=1 --timeout=5s > job 2> errors; echo $? > ended) & exec 7< job; head -c1 <&7")
    expect_refusal(reader, f"{work} --exit --timeout=2s", "the group has not finished 1 records")
    cluster.nodes[leader].end()
    assert reader.do("cat <&7 > /dev/null; cat ended").split()[0] == "1"
    assert "1 printed records may be delivered again" in (reader.work / "errors").read_text()


@pytest.fixture
def east(reader):
    """Deploys the pair main, and returns the description of its primary's broker."""
    reader.do("sealane topology init pair east=e west=w")
    file = yaml.safe_load((reader.work / "topology.yaml").read_text())
    options = {"group.initial.rebalance.delay.ms": 0}  # written as an anchor and an alias
    for cluster in file["clusters"]:
        listener = {"name": "tls", "advertised": cluster.pop("hosts")[0] + ":9093"}
        cluster |= {"brokers": [{"id": 1, "listeners": [listener], "admin": "127.0.0.1:9644"}], "options": options}
    file["mirrors"] = [{"domain": site, "host": site[0], "address": "0.0.0.0:9790"} for site in ("east", "west")]
    file["pairs"][0]["clients"] |= {"ports": [9095, 9096]}
    file["pairs"][0]["acls"] = True
    for crossing in file["crossings"]:
        crossing["acls"] = True
    file = reader.hosts.topology(yaml.safe_dump(file))
    reader.write("topology.yaml", yaml.safe_dump(file))
    reader.do("sealane domain init topology.yaml && sealane topology apply topology.yaml --yes")
    reader.do("sealane profile create prod --topology=topology.yaml --pair=main && export SEALANE_PROFILE=prod")
    reader.do("sealane acl add --allow-principal='User:*' --operation=all --topic='*' --group='*'")
    reader.do("sealane topic create orders && sealane pair client-config main librdkafka > main.conf")
    reader.do("sealane pair client-config main > java.conf && (umask 077; cat pki/apps/client.{key,crt} > pki/apps/client.pem)")
    for flag in "-F main.conf", "--command-config java.conf":
        reader.until(f"sealane topic list {flag}", "^orders ")
    return file["clusters"][0]["brokers"][0]


def issue_expiring_certificate(reader):
    start, end = (time.strftime("%Y%m%d%H%M%SZ", time.gmtime(time.time() + days * 86400)) for days in (-80, 10))
    reader.write("ca.cnf", CA_SETTINGS)
    reader.do("touch index && openssl req -new -key pki/apps/client.key -subj /CN=aging -out aging.csr")
    reader.do("openssl ca -batch -notext -rand_serial -config ca.cnf -cert pki/apps/ca.crt -keyfile pki/apps/ca.key"
              f" -in aging.csr -out aging.crt -startdate {start} -enddate {end}")  # fmt: skip


def check_clients_are_named(reader, east):
    issue_expiring_certificate(reader)
    rehearse = "sealane drill run --baseline=1s --report=report"
    ordinary = (f"-b {east['listeners'][0]['address']} -X security.protocol=ssl -X ssl.ca.location=pki/east/ca.crt"
                " -X ssl.certificate.location=pki/east/client.crt -X ssl.key.location=pki/east/client.key")  # fmt: skip
    with consumer(reader, "-F main.conf -X client.id=moved -X ssl.certificate.location=aging.crt -G billing orders"):
        reader.until("sealane group describe billing", r"^orders +0 +- +0 +- +\S+ +moved-")
        reader.until("sealane client list", r"^moved +User:CN=aging .* librdkafka .* connected +- +orders +billing")
        reader.until(f"curl -s {east['admin']}/metrics", r'^sealane_client_certificate_needs_renewal.*"User:CN=aging".* 1')
        with consumer(reader, f"{ordinary} -X client.id=forgotten -G old orders"):
            reader.until("sealane client list", r"^forgotten .* orders +old")
            code, output = reader.terminal.type(rehearse)
            assert code == 3, output
            assert re.search(r"clients +FAILED +forgotten .* would not follow: it reads orders in group old", output)
            assert re.search(r"clients +warning +moved .* has a certificate that expires", output)
            assert output.count("FAILED   ") == 1
            expect_refusal(reader, "sealane pair switchover main west </dev/null", "warning: forgotten")
    reader.until("sealane client list", "forgotten .*disconnected")


def check_producer_left_behind_is_named(reader, east):
    files = {"ca": "ca.crt", "certificate": "client.crt", "key": "client.key"}
    tls = {f"ssl.{kind}.location": str(reader.work / "pki/east" / name) for kind, name in files.items()}
    producer = Producer({"bootstrap.servers": east["listeners"][0]["address"], "client.id": "direct", "security.protocol": "ssl", **tls})
    producer.produce("orders", b"a")
    assert producer.flush(30) == 0
    reader.do("sealane pair switchover main west --yes")
    producer.produce("orders", b"b")
    reader.until("sealane client list", "direct .* is at the standby east, which refuses its writes to orders")
    producer.purge()


@pytest.mark.long
def test_a_pair_knows_its_clients_and_is_not_mistaken_for_a_cluster(reader, east):
    check_clients_are_named(reader, east)
    reset = "sealane group reset {} --topic=orders --offset=beginning --yes"
    reader.do("unset SEALANE_PROFILE && export SEALANE_TOPOLOGY=topology.yaml")
    assert "pair:main:reports" in reader.do(reset.format("reports"))
    assert "pair:main:saved" in reader.do("sealane group reset saved --offset=group:reports --yes")
    expect_refusal(reader, "sealane cluster config set auto.create.topics.enable=false", "`options` of the pair")
    assert "--pair" not in reader.terminal.type("sealane cluster health")[1]
    for cluster in ("east", "west"):
        expect_refusal(reader, f"SEALANE_CLUSTER={cluster} " + reset.format("reports"), "belongs to pair main")
    assert "pair" not in reader.do(reset.format("local") + " --cluster=east")
    assert "pair main has its own group reports" in reader.do(reset.format("reports") + " --cluster=east --force")
    assert "pair main has its own ACLs" in reader.terminal.type("sealane acl list --cluster=east")[1]
    assert "pair" not in reader.do("sealane user set ann --cluster=west >/dev/null")
    reader.do("sealane quota set --user=ann producer_byte_rate=1000000")
    assert "pair main has its own quotas" in reader.do("sealane quota list --cluster=west")
    reader.do("sealane acl add --allow-principal=ann,bob --operation=read --topic=ord,pay --prefixed")
    listed = reader.do("sealane acl list --principal=ann --topic=orders")
    assert sorted(re.findall(r"(?m)^User:(\S+) .* Topic +(\S+)", listed, re.I)) == [("*", "*"), ("ann", "ord...")]
    check_producer_left_behind_is_named(reader, east)


def test_a_topic_is_added_to_both_links_at_once_and_the_crossings_are_named(reader):
    reader.do("sealane init replica east=e west=w --topics=orders && sed -i '/kind: replica/s/orders/orders, bills/' topology.yaml")
    assert [link["topics"][1] for link in yaml.safe_load((reader.work / "topology.yaml").read_text())["links"]] == ["bills"] * 2
    code, output = reader.terminal.type("sealane topology validate topology.yaml")
    assert code == 78
    for line in re.findall(r'add "bills" to the topics of the crossing at line (\d+)', output):
        reader.do(f"sed -i '{line}s/orders/orders, bills/' topology.yaml")
    assert "no findings" in reader.do("sealane topology validate topology.yaml")


@pytest.mark.parametrize("flags", ["", "--dns-domain=example.com"])
def test_init_writes_a_topology_for_kubernetes(reader, flags):
    expect_refusal(reader, "sealane topology init pair east=a west=b --kubernetes", "as in east=3")
    reader.do(f"sealane topology init pair east=3 west=3 third=1 --kubernetes {flags}")
    reader.do("sealane domain init topology.yaml && sealane topology render topology.yaml --to=releases")
    assert yaml.safe_load((reader.work / "releases/east/values.yaml").read_text())["replicas"] == 3
    assert ("west.svc.cluster.local" in (reader.work / "releases/mirror-east/values.yaml").read_text()) == (not flags)
