"""What a lost site takes with it: name servers, the KDC, the token issuer, a registry, a bucket and the operator's machine."""
import json
import shutil
import statistics
import threading
import time

import pytest
from harness import kcat
from harness.clouds import MockCloud, WebServer
from harness.kdc import Kdc
from harness.name_servers import start_name_servers
from harness.network import CLIENTS, address, ip
from harness.processes import free_ports
from harness.s3 import self_signed
from harness.sites import PAIR, PAIR_PORTS, SITES, WITNESS, Sites, other
from harness.waiting import wait_for
from support.estate import Estate
from support.schema_registry import produce
from test_stores import Backup, broker_with_orders
from test_token_keys import issued  # noqa: F401 (a fixture)

pytestmark = pytest.mark.root
SYNCHRONOUS = {"synchronous": ["*"], "witness": WITNESS, "lease": "10s"}
BUCKET_KEYS = "aws_access_key_id = id\naws_secret_access_key = secret\naws_session_token = granted\n"


@pytest.fixture
def loopback_names(sandboxed, stage, monkeypatch):
    """Two name servers, of which the second has an IPv6 address. The C library waits 30 s for each."""
    monkeypatch.setenv("RES_OPTIONS", "timeout:30")
    for name in "http_proxy", "all_proxy", "ALL_PROXY", "no_proxy", "NO_PROXY":
        monkeypatch.delenv(name, raising=False)
    return start_name_servers(stage, ["127.0.0.2", "::1"], {"server": "127.0.0.1"})


@pytest.mark.parametrize("fault", ["silent", "slow"])
def test_a_command_works_with_a_bad_first_name_server(loopback_names, workspace, fault):
    named = f"server:{free_ports(1)[0]}"
    workspace.broker("one", listeners=f"  - {{name: plain, address: '{named}'}}\n").start()
    cluster = {"name": "one", "domain": "here", "kind": "kafka", "tls": "none", "bootstrap": [named]}
    topology = workspace.write("t.yaml", json.dumps({"version": 1, "name": "test", "domains": [{"name": "here"}], "clusters": [cluster]}))
    loopback_names[0].is_silent = True
    loopback_names[1].delay = 5 if fault == "slow" else 0
    # The command also exits before its lookup at the first server has ended.
    workspace.must("status", "--exit-code", f"--topology={topology}", timeout=25)


@pytest.mark.long
@pytest.mark.parametrize("link_state", ["idle", "writing"])
def test_a_mirror_stops_in_time_while_its_kafka_target_is_frozen(workspace, link_state):
    estate, names = Estate(workspace), [f"orders{number}" for number in range(16)]
    site, hub = estate.broker("site").address(), estate.broker("hub")
    for name in names:
        produce(site, b"first", topic=name)
    links = [{"name": name, "from": "site", "to": "hub", "topics": [name], "standby": True} for name in names]
    estate.deploy({"site": {"bootstrap": site}, "hub": {"bootstrap": hub.address()}}, links)
    estate.wait_verified(len(names))
    hub.pause()
    if link_state == "idle":
        estate.mirror.stop()  # it has to finish without its alarm
        return
    for name in names:
        produce(site, b"second", topic=name)
    wait_for("the mirror has the records", lambda: estate.mirror.admin("/status").count('"lag_records":1,') == len(names), 30)
    estate.mirror.stop_seconds, began = 60, time.monotonic()
    assert estate.mirror.end() == 0
    assert time.monotonic() - began < 17
    hub.resume()
    estate.mirror.start()
    estate.wait_verified(2 * len(names))


def bucket_at(workspace, host):
    cloud = workspace.add(MockCloud(host=host))
    cloud.tokens.add("granted")
    workspace.write("credentials", BUCKET_KEYS).chmod(0o600)
    return cloud, {"url": "s3://vault/live", "endpoint": cloud.endpoint.replace(host, "server"), "credentials": "credentials"}


@pytest.mark.parametrize("route", ["direct", "proxy", "no_proxy"])
def test_http_calls_do_not_wait_for_a_silent_name_server(loopback_names, workspace, monkeypatch, route):
    cloud, store = bucket_at(workspace, "127.0.0.1")
    if route == "proxy":
        monkeypatch.setenv("http_proxy", store["endpoint"])
        store["endpoint"] = "http://known-only-to-the-proxy"
    if route == "no_proxy":
        monkeypatch.setenv("http_proxy", "http://127.0.0.1:1")
        monkeypatch.setenv("no_proxy", "server")
    loopback_names[0].is_silent = True
    Backup(workspace, store)("init", "--timeout=20s")
    assert cloud.objects


def test_a_mirror_follows_its_bucket_to_another_address(loopback_names, workspace):
    old, store = bucket_at(workspace, "127.0.0.1")
    old.hook = lambda request: (*(reply := old.respond(request))[:2], dict(*reply[2:], Connection="close"))
    live, _ = broker_with_orders(workspace)
    Backup(workspace, store, live).start()

    def write_until(what, condition):
        wait_for(what, lambda: kcat.kcat_produce(live, "orders", ["more"])[0] == 0 and condition(), 25, pause=0.2)

    new = workspace.add(WebServer(host="127.0.0.3", port=old.server.server_port))
    new.hook = old.hook
    loopback_names[0].is_silent = True
    loopback_names[1].records["server"] = "127.0.0.3"
    write_until("a request at the new address", lambda: new.requests)
    loopback_names[1].is_silent = True
    loopback_names[1].asked.clear()
    write_until("a lookup hangs", lambda: loopback_names[1].asked)
    new.requests.clear()
    write_until("requests without DNS", lambda: len(new.requests) > 2)


def sites_with_names(stage, reader, brokers=1):
    """Returns three sites whose processes know each other by name, and the first of their two name servers."""
    sites = Sites(reader, brokers=brokers, witness=True)
    names = {address(node): f"host{node}" for node in sites.network.nodes} | {address(CLIENTS): "server"}
    listeners = [broker["listeners"][0] for cluster in sites.topology["clusters"] for broker in cluster["brokers"]]
    for entry in listeners + sites.topology["mirrors"]:
        for key in entry.keys() & {"address", "admin"}:
            host, port = entry[key].split(":")
            entry[key] = f"{names[host]}:{port}"
    servers = [f"10.77.{CLIENTS}.53", f"10.77.{CLIENTS}.54"]
    for server in servers:
        ip("addr", "add", f"{server}/24", "dev", f"n{CLIENTS}")
    return sites, start_name_servers(stage, servers, {name: host for host, name in names.items()})[0]


@pytest.mark.long
def test_twenty_site_losses_take_a_name_server_with_them(sandboxed, stage, reader):
    sites, first = sites_with_names(stage, reader)
    sites.become_a_pair({"tls": "none"}, failover="automatic", **SYNCHRONOUS)
    sites.create_topic("orders")
    primary, seconds = SITES[0], {False: [], True: []}
    for number in range(24):
        takes_name_server, standby = number % 7 != 0, other(primary)
        if number % 4 >= 2:  # the standby's mirror starts during the outage
            first.is_silent = takes_name_server
            sites.start_mirror(standby, sites.mirrors[standby][0])
        sites.wait_armed()
        reader.do(f"echo {number} | sealane topic produce orders --cluster={primary}")
        first.is_silent, lost = takes_name_server, time.monotonic()
        sites.kill(primary)
        seconds[takes_name_server].append(round(sites.wait_open(standby, lost) - lost, 1))
        print(f"seconds to the failover with both name servers: {seconds[False]}, without the first: {seconds[True]}", flush=True)
        sites.start(primary)
        first.is_silent, primary = False, standby
        reader.do(f"sealane pair resume {PAIR}")
    assert sorted(map(int, sites.must("topic", "consume", "orders", f"--cluster={primary}", "--exit", "--quiet").split())) == [*range(24)]
    assert max(seconds[True]) <= statistics.median(seconds[False]) + 5


@pytest.mark.long
def test_a_site_returns_while_its_name_server_is_still_silent(sandboxed, stage, reader):
    sites, first = sites_with_names(stage, reader, brokers=3)
    sites.become_a_pair({"tls": "none"}, failover="automatic", **SYNCHRONOUS)
    sites.create_topic("orders")
    sites.wait_armed()
    reader.do("echo before | sealane topic produce orders --cluster=korea")
    first.is_silent, lost = True, time.monotonic()
    sites.kill("korea")
    sites.wait_open("tokyo", lost)
    reader.do("echo after | sealane topic produce orders --cluster=tokyo")
    returned = time.monotonic()
    sites.start("korea")
    reader.do("sealane cluster health --cluster=korea --exit-when-healthy --timeout=60s")
    print(f"korea is healthy after {time.monotonic() - returned:.1f} s")
    reader.do(f"sealane pair resume {PAIR}")
    sites.wait_armed()
    print(f"the pair would fail over again after {time.monotonic() - returned:.1f} s")
    assert sorted(sites.must("topic", "consume", "orders", "--cluster=tokyo", "--exit", "--quiet").split()) == ["after", "before"]


def add_backup_and_schema_links(sites, store, registry):
    topology = sites.topology
    for cluster in topology["clusters"]:
        cluster["schema_registry"] = {"url": f"{registry.endpoint}/{'hub' if cluster['name'] == WITNESS else 'pair'}"}
    topology["crossings"] += [{"from": site, "to": WITNESS, "topics": ["orders"], "schemas": True, "why": "reports"} for site in SITES]
    topology["stores"] = [{"name": "vault", "key": "vault.key"} | store]
    topology["links"] = [
        {"from": PAIR, "to": "vault", "kind": "backup", "topics": ["*"], "interval": "1s"},
        {"from": PAIR, "to": WITNESS, "kind": "aggregate", "topics": ["orders"], "schemas": {"values": ["orders"], "copy_unframed": True}},
    ]
    sites.save()
    sites.must("backup", "init", "vault")
    sites.apply()


def move_to_spare_machine(reader):
    """Leaves the operator with only the files that the manual says to keep for a failover, and without SSH."""
    spare = reader.work / "spare"
    for key in list(reader.work.rglob("operator.key")):
        folder = spare / key.parent.relative_to(reader.work)
        folder.mkdir(parents=True)
        for name in "ca.crt", "operator.crt", "operator.key":
            shutil.copy(key.with_name(name), folder)
    shutil.copy(reader.work / "topology.yaml", spare)
    (reader.hosts.programs / "ssh").write_text("#!/bin/sh\nexit 255\n")
    reader.do(f"cd {spare} && export HOME={spare}")


@pytest.fixture
def kdc_and_ca(workspace, monkeypatch):
    kdc, certificate = workspace.add(Kdc(workspace.path("kdc"))).start(), self_signed(workspace.path("certs"), "DNS:server")
    for name, value in (kdc.environment | {"SSL_CERT_FILE": str(certificate), "no_proxy": "*"}).items():
        monkeypatch.setenv(name, value)
    return kdc, certificate


@pytest.mark.long
@pytest.mark.parametrize("failover", ["automatic", "manual"])
def test_a_failover_needs_no_service_of_the_lost_site(kdc_and_ca, sandboxed, stage, workspace, reader, issued, failover):  # noqa: F811
    (kdc, certificate), here = kdc_and_ca, address(CLIENTS)
    sites, name_server = sites_with_names(stage, reader)
    bucket, store = bucket_at(workspace, here)
    registry, issuer = workspace.add(WebServer(host=here)), workspace.add(WebServer(certificate, here))
    issuer.hook = lambda request: (200, {"keys": [issued["RS256"]["key"]]})
    for site in SITES:
        kdc.keytab(site, f"kafka/host{sites.brokers[site][0]}", f"kafka/{address(sites.brokers[site][0])}")
    sasl = {
        "mechanisms": ["GSSAPI", "OAUTHBEARER"],
        "kerberos": {"keytab": str(kdc.directory / "{cluster}.keytab")},
        "oauthbearer": {"jwks_url": issuer.endpoint.replace(here, "server"), "issuer": "login", "audience": ["sealane"]},
    }
    sites.topology["domains"].append({"name": "shop"})
    sites.save()
    reader.do("sealane domain ca shop")
    sites.become_a_pair({"domain": "shop", "sasl": sasl}, failover=failover, **SYNCHRONOUS)
    sites.create_topic("orders")
    add_backup_and_schema_links(sites, store, registry)
    reader.do(f"sealane acl add --pair={PAIR} --allow-principal=User:alice --operation=all --topic=orders")
    token = workspace.write("token", issued["RS256"]["token"])
    token.chmod(0o600)
    ca = next(reader.work.glob("*/shop/ca.crt"))
    login = f"-b host{sites.brokers['tokyo'][0]}:{PAIR_PORTS[1]} --tls-ca={ca} --sasl-mechanism=OAUTHBEARER --sasl-secret-file={token}"
    reader.until("sealane pair status --exit-code && echo protected", "^protected")
    kdc.kinit("operator")

    name_server.is_silent, ended = True, threading.Event()
    stage.ends.callback(ended.set)
    kdc.pause()
    for server in bucket, registry, issuer:
        server.requests.clear()
        server.hook = lambda request: ended.wait() and (503, "")
    reader.do(r"printf '\0\0\0\0\1before\n' | sealane topic produce orders --cluster=korea")
    wait_for("the mirrors wait for the bucket and the registry", lambda: bucket.requests and registry.requests, 60)
    move_to_spare_machine(reader)
    lost = time.monotonic()
    sites.isolate("korea")
    sites.kill("korea")

    if failover == "manual":
        reader.do(f"sealane pair failover {PAIR} tokyo --yes")
    print(f"tokyo is the primary after {sites.wait_open('tokyo', lost) - lost:.1f} s")
    assert sites.status()["primary"] == "tokyo"
    reader.do(f"echo after | sealane topic produce orders {login}")
    assert sorted(reader.do(f"sealane topic consume orders --exit --quiet {login} | tr -cd 'a-z\\n'").split()) == ["after", "before"]
