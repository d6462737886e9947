"""GSSAPI with a real KDC, at the broker's listeners, in the command line and in the mirror."""
import json

import pytest
import yaml
from harness import kafka_jars, kcat
from harness.kdc import REALM, Kdc
from harness.network import address
from harness.processes import free_ports
from harness.sites import PAIR, Sites
from harness.waiting import wait_for
from support.estate import Estate

# Java replaces an address by its name, and MIT's library does not.
BROKER_NAMES = "kafka/127.0.0.1", "kafka/localhost"
AUTHORIZER = "authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer\nallow.everyone.if.no.acl.found: true\n"
KCAT_LOGIN = "-Xsecurity.protocol=SASL_PLAINTEXT", "-Xsasl.mechanism=GSSAPI", "-Xsasl.kerberos.min.time.before.relogin=0"


@pytest.fixture
def kdc(workspace, monkeypatch):
    server = workspace.add(Kdc(workspace.path("kdc"))).start()
    java = f"-Djava.security.krb5.conf={server.config} -Djdk.net.hosts.file=/etc/hosts"
    for name, value in (server.environment | {"JAVA_TOOL_OPTIONS": java}).items():
        monkeypatch.setenv(name, value)
    return server


def listeners(keytab, rules="DEFAULT", session=0):
    kerberos = f"{{keytab: {keytab}, principal.to.local.rules: '{rules}'}}"
    sasl = f"{{enabled.mechanisms: [GSSAPI], connections.max.reauth.ms: {session}, kerberos: {kerberos}}}"
    return f"  - {{name: plain, address: '127.0.0.1:0'}}\n  - {{name: login, address: '127.0.0.1:0', sasl: {sasl}}}\n"


def jaas(keytab, principal):
    return f'com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab="{keytab}" principal="{principal}";'


def test_clients_log_in_as_the_users_that_the_rules_give(workspace, kdc):
    broker = workspace.broker("one", AUTHORIZER, listeners(kdc.keytab("broker", *BROKER_NAMES), "RULE:[1:$1]/L")).start()
    login = broker.address("login")
    workspace.must("topic", "create", "orders", "--partitions=1", "-b", broker.address())
    workspace.must("acl", "add", "--allow-principal=User:ann", "--operation=all", "--topic=orders", "-b", broker.address())

    def topics(*flags):
        return workspace.sealane("topic", "list", "-b", login, "--sasl-mechanism=GSSAPI", *flags)

    assert "run kinit" in topics()[1]
    kdc.kinit("Ann")
    assert "orders" in topics()[1]
    assert "other/127.0.0.1" in topics("--sasl-service-name=other")[1]
    code, listed = topics(f"--sasl-secret-file={kdc.keytab('bob', 'bob')}")
    assert code == 0 and "orders" not in listed
    assert f"found for eve@{REALM}" in topics("--sasl-user=eve", f"--sasl-secret-file={kdc.directory / 'bob.keytab'}")[1]
    assert "Authentication failed" in topics(f"--sasl-secret-file={kdc.keytab('admin', 'ann/admin')}")[1]
    wait_for("the broker logs the cause", lambda: f"ann/admin@{REALM}: no rule" in broker.logged(), 10)

    assert kcat.kcat_produce(login, "orders", ["from kcat"], *KCAT_LOGIN)[0] == 0
    kafka_jars.set_up_broker("4.4")
    settings = workspace.write("client.properties", "security.protocol=SASL_PLAINTEXT\nsasl.kerberos.service.name=kafka\n"
                               f"sasl.jaas.config={jaas(kdc.keytab('ann', 'ANN'), 'ANN')}\n")
    producer = kafka_jars.java("-cp", kafka_jars.class_path(kafka_jars.VERSIONS["4.4"]), "org.apache.kafka.tools.ConsoleProducer")
    printed = workspace.run(*producer, "--bootstrap-server", login, "--topic", "orders", "--command-config", settings,
                            stdin="from Java\n", timeout=180)
    assert kcat.kcat_read(login, "orders", *KCAT_LOGIN)[1] == ["from kcat", "from Java"], printed


@pytest.mark.long
def test_check_config_and_health_name_an_unusable_keytab(workspace, kdc):
    keytab = kdc.keytab("broker", *BROKER_NAMES)
    broker = workspace.broker("one", listeners=listeners(keytab))
    check = broker.program, f"--config={broker.config}", "--check_config"
    assert workspace.run(*check)[0] == 0
    health = "cluster", "health", "-b", broker.start().address()
    assert "Kerberos" not in workspace.must(*health)
    for spoil in (lambda: keytab.write_text("a password"), keytab.unlink):
        spoil()
        code, printed = workspace.run(*check)
        assert code != 0 and str(keytab) in printed
        printed = workspace.sealane(*health)[1]
        assert "DEGRADED" in printed and "refuses all Kerberos logins" in printed


@pytest.mark.long
def test_apply_gives_each_broker_its_own_keytab(reader, kdc):
    keytab = kdc.keytab("east-1", *BROKER_NAMES)
    sasl = {"mechanisms": ["GSSAPI"], "kerberos": {"keytab": str(keytab.with_name("{cluster}-{id}.keytab"))}}
    ports = [{"name": "main", "advertised": "a:9093"}, {"name": "apps", "address": "0.0.0.0:9094", "advertised": "a:9094", "sasl": sasl}]
    cluster = {"name": "east", "domain": "one", "brokers": [{"id": 1, "admin": "127.0.0.1:9644", "listeners": ports}]}
    file = {"version": 1, "name": "first", "domains": [{"name": "one"}], "clusters": [cluster]}
    reader.write("topology.yaml", yaml.safe_dump(reader.hosts.topology(json.dumps(file))))
    reader.do("export SEALANE_TOPOLOGY=topology.yaml && sealane domain init && sealane topology apply --yes")
    assert [copy.read_bytes() for copy in reader.hosts.root.glob("a/etc/**/*.keytab")] == [keytab.read_bytes()]
    rehearsal = "sealane drill run --rehearse --yes"
    assert reader.terminal.type(f"{rehearsal} --sasl-mechanism=GSSAPI") == reader.terminal.type(rehearsal)
    keytab.write_text("a password")
    assert "is not a keytab" in reader.terminal.type("sealane topology apply --yes")[1]


@pytest.mark.long
@pytest.mark.root
def test_a_switchover_needs_a_current_keytab_at_the_standby(sandboxed, kdc, reader):
    sites = Sites(reader, brokers=1)

    def new_key(site):
        kdc.keytab(site, f"kafka/{address(sites.brokers[site][0])}")

    new_key("korea")
    new_key("tokyo")
    sites.topology["domains"].append({"name": "shop"})
    sites.save()
    reader.do("sealane domain ca shop")
    sasl = {"mechanisms": ["GSSAPI"], "kerberos": {"keytab": str(kdc.directory / "{cluster}.keytab")}}
    sites.become_a_pair({"domain": "shop", "sasl": sasl})
    new_key("tokyo")
    kdc.kinit("operator")
    switchover = "pair", "switchover", PAIR, "tokyo", "--yes"
    for command in ("pair", "status", "--exit-code"), switchover:
        code, printed = sites.sealane(*command)
        assert code != 0 and "refuses Kerberos tickets" in " ".join(printed.split()), printed
    sites.apply()
    sites.must(*switchover)


def start_apache_kafka(stage, keytab):
    kafka_jars.set_up_broker("4.4")
    broker, login = kafka_jars.KafkaBroker(stage.work, "east", version="4.4"), f"localhost:{free_ports(1)[0]}"
    settings = broker.properties.read_text().replace("listeners=PLAIN", f"listeners=SASL_PLAINTEXT://{login},PLAIN")
    broker.properties.write_text(settings + f"""
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT
sasl.kerberos.service.name=kafka
connections.max.reauth.ms=2000
listener.name.sasl_plaintext.gssapi.sasl.jaas.config={jaas(keytab, "kafka/localhost")}
""")
    broker.start(stage)
    broker.wait_ready()
    return broker.bootstrap, login


@pytest.mark.long
@pytest.mark.parametrize("source", ["sealane", "kafka"])
def test_a_link_outlasts_its_tickets_and_the_kdc(stage, workspace, kdc, source):
    estate, keytab = Estate(workspace), kdc.keytab("broker", *BROKER_NAMES)
    if source == "kafka":
        east, login = start_apache_kafka(stage, keytab)
    else:
        broker = estate.broker("east", listeners=listeners(keytab, session=2000))
        east, login = broker.address(), broker.address("login")
    west, own = estate.broker("west").address(), kdc.keytab("mirror", "mirror", lifetime="6s")
    sasl = {"mechanism": "GSSAPI", "user": f"mirror@{REALM}", "secret_file": str(own)}
    kcat.kcat_produce(east, "orders", range(10))
    estate.deploy({"east": {"bootstrap": login, "sasl": sasl}, "west": {"bootstrap": west}}, [{"from": "east", "to": "west"}])
    # From here on, only the mirror has that keytab, and the command line uses the operator's ticket.
    own.unlink()
    kdc.kinit("operator")
    estate.wait_verified(10)
    logins = kdc.logins_of("mirror")
    wait_for("the mirror renews its ticket twice", lambda: kdc.logins_of("mirror") >= logins + 2, 60)
    kdc.kill()
    estate.wait_status("Cannot contact any KDC")
    kcat.kcat_produce(east, "orders", range(10, 20))
    kdc.start()
    estate.wait_verified(20)
    assert kcat.values(west, "orders") == [str(number) for number in range(20)]
