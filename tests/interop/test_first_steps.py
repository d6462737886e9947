"""What a new operator meets first: `topology init`, the image's stand-ins for Kafka's tools, and Kafka dashboards."""
import os
import re

import pytest
import yaml
from harness import kcat
from harness.certificates import certify, leaf_extensions
from harness.programs import ROOT

DASHBOARD_METRICS = """
    cluster_partition_atminisr cluster_partition_replicascount cluster_partition_underminisr log_log_size
    controller_controllerstats_uncleanleaderelections_total network_socketserver_networkprocessoravgidle_percent
    server_brokertopicmetrics_failedfetchrequests_total server_brokertopicmetrics_totalfetchrequests_total
    server_kafkarequesthandlerpool_requesthandleravgidle_percent server_socket_server_metrics_connection_count
"""


@pytest.mark.parametrize("sites", [
    "cluster one=a,b,c", "pair east=a west=b --topics='orders*'", "pair east=fd00::1,fd00::2 west=fd00::3,fd00::4 third=fd00::5",
    "aggregate one=a two=b hub=c,d,e", "kafka old=k1:9092,k2:9092 new=a,b,c --plaintext-kafka",
    "kafka old=k1:9092 new=k2:9092 --plaintext-kafka --mirror=new=m1", "replica east=a west=b --topics='orders*'",
])  # fmt: skip
def test_the_programs_accept_what_init_writes(reader, sites):
    reader.do(f"sealane topology init {sites} && sealane domain init topology.yaml && sealane topology render topology.yaml --to=out")
    files = list(reader.work.glob("out/**/*.yaml"))
    assert files
    for file in files:
        assert "127.0.0.1" not in file.read_text()
        program, folder = ("broker", file.parent) if file.name == "broker.yaml" else ("mirror", file.parents[1])
        reader.do(f"(cd {folder} && sealane-{program} --config={file} --check_config)")
    assert "issued" not in reader.do("sealane domain init topology.yaml")


@pytest.mark.parametrize("sites", ["regions s1=a s2=b r1=c r2=d global=e", "replica east=a west=b"])
def test_init_writes_links_without_warnings(reader, sites):
    assert "warning" not in reader.do(f"sealane init {sites} && sealane topology validate topology.yaml")
    assert (reader.work / "topology.yaml").read_text().count("kind: replica") == (2 if "replica" in sites else 0)


def test_no_ca_is_invented_for_apache_kafka(reader):
    reader.do("sealane topology init kafka old=k1:9093 new=a --mirror=old=m1")
    assert (reader.work / "topology.yaml").read_text().count("kind: replica") == 2
    code, output = reader.terminal.type("sealane domain init topology.yaml")
    assert code != 0
    assert "old: its CA's key is not here" in output


def make_root(reader, options):
    reader.do(f"openssl req -x509 -newkey rsa:2048 -nodes -keyout root.key -out root.crt -subj /CN=root {options}")
    return "sealane domain init --root-ca=root.crt --root-key=root.key"


def expect_refusal(reader, command, words):
    code, output = reader.terminal.type(command)
    assert code != 0, output
    assert words in output


def test_init_refuses_an_empty_list_of_topics(reader):
    expect_refusal(reader, "sealane topology init pair east=a west=b --topics=", "--topics is empty")
    assert not (reader.work / "topology.yaml").exists()


def test_no_certificate_check_passes_without_looking(reader):
    reader.do("sealane topology init cluster one=a && export SEALANE_TOPOLOGY=topology.yaml")
    expiry, init = "sealane domain expiry --within=14d --exit-code", make_root(reader, "-days 3")
    expect_refusal(reader, expiry, "no certificate was found")
    reader.do(f"sealane domain init && {expiry}")
    expect_refusal(reader, init, "that root did not issue it")
    reader.do(f"mv pki old && {init} && {init}")
    expect_refusal(reader, expiry, "chain.pem")


def test_certificates_obey_the_name_constraints_of_the_root(reader):
    reader.do("sealane topology init pair east=e.corp.example west=w.other.example && export SEALANE_TOPOLOGY=topology.yaml")
    init = make_root(reader, "-addext 'nameConstraints=critical,permitted;DNS:corp.example'")
    expect_refusal(reader, init, "permitted subtree violation")
    reader.do(f"sed -i s/other/corp/ topology.yaml && {init}")
    for domain in ("east", "west", "apps"):
        reader.do(f"openssl verify -CAfile pki/{domain}/chain.pem pki/{domain}/*.crt")


@pytest.mark.parametrize(("viewer", "edit"), [
    ("bob", "/^domains/s/one,/two, secrets: pki\\/one,/; s/domain: one/domain: two/"),
    ("bob", "s/, viewers: .bob.//; s/hosts: .a./&, options: {allow.everyone.if.no.acl.found: true, "
            "authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer}/"),
    ('"User:bob"', ""),
], ids=["renamed", "everyone", "short"])
def test_no_edit_makes_a_viewer_an_ordinary_client(reader, viewer, edit):
    reader.do(f"sealane topology init cluster one=a && sed -i '/^domains/s/one/one, viewers: [{viewer}]/' topology.yaml")
    reader.do("export SEALANE_TOPOLOGY=topology.yaml && sealane domain init && sealane domain issue one bob")
    reader.do(f"sed -i '{edit}' topology.yaml")
    if "two" in edit:
        reader.do("sealane domain issue two bob")
    expect_refusal(reader, "sealane topology render --to=out", "User:CN=bob,O=one")


def test_a_missing_intermediate_is_not_replaced_unnoticed(reader):
    reader.do("openssl req -x509 -newkey rsa:2048 -nodes -keyout root.key -out root.crt -subj /CN=Root -days 4000")
    reader.do("sealane topology init cluster one=a && export SEALANE_TOPOLOGY=topology.yaml")
    reader.do("sealane domain init --root-ca=root.crt --root-key=root.key && rm pki/one/ca.*")
    expect_refusal(reader, "sealane domain init", "ca.crt is missing")
    reader.do("sealane domain ca one && sealane domain issue one")
    expect_refusal(reader, "sealane topology render --to=out", "lacks the domain's CA")
    reader.do("rm pki/one/chain.pem && sealane topology render --to=out")


def test_render_ships_neither_a_ca_key_nor_a_mirror_of_another_name(reader):
    reader.do("sealane topology init pair east=a west=b third=c && export SEALANE_TOPOLOGY=topology.yaml && sealane domain init")
    reader.do("cp pki/west/client.crt pki/west/mirror.crt && cp pki/west/client.key pki/west/mirror.key")
    expect_refusal(reader, "sealane topology render --to=out", "expect User:CN=mirror,O=west")
    reader.do("sealane domain issue west mirror && cat pki/east/ca.key >> pki/east/ca.crt")
    expect_refusal(reader, "sealane topology render --to=out", "remove its private key")


def test_render_refuses_a_certificate_without_the_host_of_a_new_mirror(reader):
    reader.do("sealane topology init pair east=a west=b && export SEALANE_TOPOLOGY=topology.yaml && sealane domain init")
    file = yaml.safe_load((reader.work / "topology.yaml").read_text())
    hosts = {"a": "east", "d": "east", "b": "west"}
    file["mirrors"] = [{"domain": domain, "host": host, "address": f"{host}:9790"} for host, domain in hosts.items()]
    reader.write("topology.yaml", yaml.safe_dump(file))
    expect_refusal(reader, "sealane topology render --to=out", "links.crt does not name d")
    reader.do("sealane domain issue east && sealane topology render --to=out")


def test_options_that_a_broker_refuses_are_not_deployed(reader):
    reader.do("sealane topology init cluster one=a,b,c && export SEALANE_TOPOLOGY=topology.yaml && sealane domain init")
    file = yaml.safe_load((reader.work / "topology.yaml").read_text())

    def write(options):
        file["clusters"][0]["options"] = options
        reader.write("topology.yaml", yaml.safe_dump(file))

    for key, value in {"sealane.audit.enabled": True, "log.retention.hours": "it's a week", "ssl.enabled.protocols": "TLSv1.1",
                       "authorizer.class.name": "Mine"}.items():
        write({key: value})
        for command in ("validate", "render --to=out", "apply --yes"):
            expect_refusal(reader, f"sealane topology {command}", key)
    assert not (reader.work / "out").exists()
    write({"log.retention.hours": 1, "num.io.threads": 8, "max.connection.creation.rate": 5})
    output = reader.do("sealane topology render --to=out")
    assert "not checked" not in output
    assert output.count("cluster one: max.connection.creation.rate is ignored") == 1
    write({"config.providers": "env", "config.providers.env.class": "org.apache.kafka.common.config.provider.EnvVarConfigProvider",
           "log.retention.hours": "${env:HOURS}"})
    assert "log.retention.hours of cluster one was not checked" in reader.do("sealane topology validate")


def test_render_joins_cas_without_a_final_newline_and_warns_of_expiry(reader):
    reader.do("sealane topology init pair east=a west=b third=c && export SEALANE_TOPOLOGY=topology.yaml && sealane domain init")
    assert "expired" not in reader.do("truncate -s -1 pki/*/ca.crt && sealane topology render --to=out")
    reader.do("(cd out/mirror-west && sealane-mirror --config=mirror/west.yaml --check_config)")
    certify(reader.work / "pki/west", "mirror", "/O=west/CN=mirror", leaf_extensions("DNS:b"), "ca", days=-1, suffix=".crt")
    assert "west/mirror.crt has expired" in reader.do("sealane topology render --to=out")


def test_removing_a_viewer_does_not_give_it_full_access(reader):
    reader.do("sealane topology init cluster one=a && sed '/^domains/s/one/one, viewers: [bob]/' topology.yaml > bob.yaml")
    reader.do("sealane domain init bob.yaml && sealane domain issue one bob --topology=bob.yaml")
    reader.do("sealane topology render bob.yaml --to=out")
    expect_refusal(reader, "sealane topology render topology.yaml --to=out", "bob is no longer a viewer")
    reader.do("rm pki/one/bob.viewer && sealane topology render topology.yaml --to=out")
    # The certificate exists before its owner becomes a viewer.
    reader.do("sealane topology render bob.yaml --to=out")
    expect_refusal(reader, "sealane topology render topology.yaml --to=out", "bob is no longer a viewer")


def test_removing_an_admin_warns_of_the_access_that_remains(reader):
    reader.do("sealane topology init cluster one=a && sed '/^domains/s/one/one, admins: [alice]/' topology.yaml > admin.yaml")
    reader.do("sealane domain init admin.yaml && sed s/admins:/viewers:/ admin.yaml > viewer.yaml")
    for name, warns in ("admin", False), ("topology", True), ("viewer", False):
        assert ("alice is no longer an admin" in reader.do(f"sealane topology render {name}.yaml --to=out")) == warns


def test_the_advice_for_a_former_admin_leaves_no_certificate_to_renew(reader):
    reader.do("sealane topology init pair east=a west=b && sed '/^domains/s/apps/apps, admins: [alice]/' topology.yaml > admin.yaml")
    reader.do("sealane domain init admin.yaml && sed s/admins:/viewers:/ admin.yaml > viewer.yaml")
    render = "sealane topology render topology.yaml --to=out"
    [(day, files)] = re.findall(r"the newest at (\d{4}-\d\d-\d\d).* and delete (.*)", reader.do(render))
    assert day in reader.do("openssl x509 -in pki/apps/alice.crt -noout -enddate -dateopt iso_8601")
    reader.do("sealane topology render viewer.yaml --to=out && sealane domain issue apps --topology=viewer.yaml")
    assert "alice" not in reader.do(f"rm {files} && sealane domain issue apps --topology=topology.yaml && {render} && ls pki/apps")


def test_an_intermediate_ca_is_rotated_as_the_manual_says(reader):
    reader.do("sealane topology init cluster one=a && export SEALANE_TOPOLOGY=topology.yaml")
    reader.do(make_root(reader, "-days 4000"))
    deploy = "sealane topology render --to=out && openssl verify -CAfile pki/one/chain.pem pki/one/client.crt"
    reader.do("mkdir old && mv pki/one/ca.* old && sealane domain ca one --root-ca=root.crt --root-key=root.key && cp -r pki/one new")
    reader.do(f"tee -a pki/one/ca.crt pki/one/chain.pem < old/ca.crt && {deploy}")
    reader.do(f"sealane domain issue one && {deploy}")
    reader.do(f"cp new/ca.crt new/chain.pem pki/one && {deploy}")


def test_domain_commands_overlook_no_file(reader):
    reader.do("sealane topology init pair east=a west=b && export SEALANE_TOPOLOGY=topology.yaml")
    reader.do("sed -i '/^domains/s/apps/apps, viewers: [bob]/' topology.yaml")
    reader.do(make_root(reader, "-days 365"))
    expiry, render = "sealane domain expiry --exit-code", "sealane topology render --to=out"
    reader.do("sealane domain issue apps bob billing --days=2 && sealane domain issue apps console")
    expect_refusal(reader, expiry, "billing.crt")
    assert re.search(r"skipped \S*console.crt", reader.do(f"sealane domain issue apps && {expiry}"))
    for file, command in (("west", expiry), ("apps/bob.key", "sealane domain init"), ("apps/chain.pem", "sealane domain init")):
        reader.do(f"mv pki/{file} away")
        expect_refusal(reader, command, f"pki/{file}")
        reader.do(f"mv away pki/{file} && {command}")
    reader.do("rm pki/west/*.* && cp -p pki/east/ca.* pki/east/chain.pem pki/west")
    expect_refusal(reader, "sealane domain init", "east and west trust the same CA")
    assert "east and west trust the same CA" in reader.do(render)
    expect_refusal(reader, f"sed -i s/bob/carol/ topology.yaml && {render}", "bob is no longer a viewer")


def test_help_describes_its_own_command(reader):
    assert "acl add" not in reader.do("sealane help acl remove")
    assert "3650 for a CA" in reader.do("sealane help domain ca")


def test_init_asks_and_writes_no_wrong_file(reader):
    for sites, words in (("pair east=a", "name the primary"), ("pair east=a west=A", "named twice"),
                         ("pair east=a west=a.", "named twice"), ("pair east=10.0.0.256 west=b", "neither an IP address"),
                         ("kafka a=k:1 b=c", "--mirror=a=HOST"),
                         ("pair east=root@a west=b", "not a host name"), ("</dev/null", "name the hosts"), ("cluster a=", "hosts")):
        code, output = reader.terminal.type(f"sealane topology init {sites}")
        assert code != 0
        assert words in output
        assert not (reader.work / "topology.yaml").exists()
    os.write(reader.terminal.screen, b"\neast\na, b\nwest\nc d\nthird\ne\n")
    reader.do("sealane topology init && sealane topology init pair east=a,b west=c,d third=e --to=flags.yaml")
    assert "exists and is kept" in reader.terminal.type("sealane topology init cluster one=a")[1]
    reader.do("cmp topology.yaml flags.yaml")


def test_the_health_checks_of_compose_files(reader, workspace):
    broker = workspace.broker("one", "num.partitions: 2\n").start()
    for name in ("kafka-topics", "kafka-broker-api-versions.sh"):
        (reader.hosts.programs / name).symlink_to(ROOT / "ops/packaging/kafka-tool")
    at = f"--bootstrap-server {broker.address()}"
    create = f"kafka-topics {at} --create --if-not-exists --topic=orders --config retention.ms=5000"
    reader.expect(f"{create} && {create}", "... 2 partition(s)", "... was not changed")
    assert reader.do(f"kafka-topics {at} --list").split() == ["orders"]
    reader.do(f"kafka-broker-api-versions.sh {at}")
    assert reader.terminal.type(f"kafka-topics {at} --delete --topic orders")[0] == 2
    broker.stop()
    assert reader.terminal.type(f"kafka-topics {at} --list")[0] != 0


def test_kafka_dashboards_see_a_partition_below_its_minimum(cluster, stage):
    cluster.create_assigned("orders", [1, 2])
    assert cluster.sealane("topic", "set", "orders", "min.insync.replicas=2")[0] == 0
    assert kcat.kcat_produce(cluster.bootstrap, "orders", ["one"])[0] == 0

    def values(*names):
        page = cluster.nodes[1].admin("/metrics/kafka")
        return [float(re.search(rf"^kafka_{name}\S* (\S+)$", page, re.M)[1]) for name in names]

    assert values(*DASHBOARD_METRICS.split())[:3] == [1, 2, 0]
    cluster.nodes[2].stop()
    under = ("cluster_partition_underminisr", "server_replicamanager_underminisrpartitioncount")
    stage.checks.settles("it is below its minimum", lambda: values(*under), [1, 1])
    assert kcat.kcat_produce(cluster.nodes[1].bootstrap, "orders", ["two"], "-X", "retries=0")[0] != 0
    assert values(*(f"server_brokertopicmetrics_{kind}producerequests" for kind in ("total", "failed"))) == [2, 1]


def test_a_root_is_known_by_its_signature_and_usage(reader):
    reader.do("sealane topology init cluster one=a && export SEALANE_TOPOLOGY=topology.yaml")
    reader.do(make_root(reader, ""))
    expect_refusal(reader, make_root(reader, ""), "that root did not issue it")
    reader.do("cat pki/one/ca.crt root.crt > pki/one/chain.pem")
    for command in ("domain init", "topology render --to=out"):
        expect_refusal(reader, f"sealane {command}", "up to the root")
    reader.do("rm -r pki")
    expect_refusal(reader, make_root(reader, "-addext extendedKeyUsage=clientAuth"), "lacks serverAuth")


def test_people_keep_exactly_the_roles_of_the_file(reader):
    reader.do("sealane topology init cluster one=a && export SEALANE_TOPOLOGY=topology.yaml")
    file = yaml.safe_load((reader.work / "topology.yaml").read_text())

    def change(rules="DEFAULT", **people):
        file["domains"][0] |= people
        file["clusters"][0]["options"] = {"ssl.principal.mapping.rules": rules}
        reader.write("topology.yaml", yaml.safe_dump(file))

    change(admins=["alice"], viewers=["bob"])
    reader.do("sealane domain init")
    change("RULE:^CN=([^,]*),.*$/$1/")
    for command in ("validate", "render --to=out"):
        expect_refusal(reader, f"sealane topology {command}", "rename or refuse User:CN=bob,O=one")
    change("RULE:^(CN=bob,O=one)$/$1/, RULE:^CN=([^,]*),.*$/$1/", admins=[])
    assert "alice.crt; if it is still in use" in reader.do("sealane topology validate && sealane domain issue one")
    change(viewers=["User:O=one, CN=bob"])
    expect_refusal(reader, "sealane topology validate", "write User:CN=bob,O=one")
    expect_refusal(reader, "rm pki/one/broker.crt && sealane domain expiry --exit-code", "broker of one")
