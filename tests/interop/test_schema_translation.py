"""Two sites whose registries both assign ID 1, aggregated into one topic."""
import functools
import json
import os
import ssl
import struct
import subprocess
import urllib.request

import pytest
from harness.clouds import WebServer
from harness.processes import free_ports
from harness.s3 import self_signed
from harness.setting_up import CLIENTS, python
from harness.waiting import wait_for
from support.estate import Estate
from support.schema_registry import MockRegistry, clusters_with_registries, decoded, framed, produce, start_apicurio, stored


@pytest.mark.parametrize("target", ["sealane", "kafka"])
def test_ids_are_translated_or_the_partition_waits(workspace, target):
    estate, ours, theirs = Estate(workspace), workspace.add(MockRegistry()), workspace.add(MockRegistry())
    site, hub = estate.broker("site").address(), (estate.broker("hub") if target == "kafka" else workspace.broker("hub").start()).address()
    login = {"user": "mirror", "secret_file": estate.secret("password", "pencil")}
    clusters = {"site": {"bootstrap": site, "schema_registry": {"url": ours.endpoint}},
                "hub": {"bootstrap": hub, "schema_registry": {"url": theirs.endpoint} | login}}
    link = {"from": "site", "to": "hub", "schemas": {"values": ["orders"], "keys": ["orders"]}}
    theirs.add("orders-value", "the hub's own")
    first, key = ours.add("orders-value", "first"), ours.add("orders-key", "key")
    ours.add("money", "money")
    second = ours.add("orders-value", "second", [{"name": "Money", "subject": "money", "version": 1}])
    for codec in ("none", "gzip", "snappy", "lz4", "zstd"):
        produce(site, framed(first, b"a" * 500), framed(second), None, codec=codec, key=framed(key))
    estate.deploy(clusters, [link])
    estate.wait_verified(15)
    assert sorted(theirs.subjects) == ["orders-key", "orders-value", "site.money"]
    assert [{"name": "Money", "subject": "site.money", "version": 1}] in [schema["references"] for schema in theirs.schemas]
    assert {request.headers["authorization"] for request in ours.requests} == {None}
    assert {request.headers["authorization"] for request in theirs.requests} == {"Basic bWlycm9yOnBlbmNpbA=="}

    produce(site, framed(second + 1))
    produce(site, framed(first))
    estate.wait_status("STALLED", "cannot read schema 5 of offset 15", "404")
    theirs.hook = lambda request: (503, "") if request.method == "POST" else None
    ours.add("orders-value", "third")
    estate.wait_status("STALLED", "cannot register", "503")
    assert len(decoded(hub, theirs)) == 15
    theirs.hook = lambda request: None
    estate.wait_verified(17)

    produce(site, b"confidential")
    assert "confidential" not in estate.wait_status("STALLED", "offset 17 does not begin with a schema ID")
    produce(site, framed(second))
    link["schemas"]["copy_unframed"] = True
    estate.deploy(clusters, [link])
    estate.wait_verified(19)
    estate.deploy(clusters, [{"from": "site", "to": "hub"}])
    produce(site, framed(first))
    estate.wait_status("STALLED", "its schema IDs were translated so far")
    estate.deploy(clusters, [link])
    estate.wait_verified(20)
    assert decoded(hub, theirs) == decoded(site, ours)

    theirs.schemas[theirs.subjects["site.money"][0] - 1]["schema"] = "other money"
    code, out = estate.sealane("link", "verify", "--output=json")
    assert (code, json.loads(out)["links"][0]["different"]) == (65, 6), out
    estate.wait_status("STALLED", "the registry of hub has lost or changed schema")


@pytest.mark.long
@pytest.mark.parametrize("part", ["keys", "values"])
def test_compaction_does_not_excuse_untranslated_records(workspace, part):
    estate, clusters = Estate(workspace), {}
    for name in ("site", "hub"):
        registry = workspace.add(MockRegistry())
        registry.add("orders-value", name)
        registry.add("orders-key", name)
        clusters[name] = {"bootstrap": estate.broker(name).address(), "schema_registry": {"url": registry.endpoint}}
    site, link = clusters["site"]["bootstrap"], {"from": "site", "to": "hub"}
    estate.at(site, "topic", "create", "orders", "--config=cleanup.policy=compact")
    produce(site, framed(1), key=framed(1))
    estate.deploy(clusters, [link])
    estate.wait_status("STALLED", "is a different schema")
    wait_for("the record is replicated", lambda: stored(clusters["hub"]["bootstrap"]), 60)
    estate.deploy(clusters, [link | {"schemas": {part: ["orders"]}}])
    code, out = estate.sealane("link", "verify")
    assert code == 65 and ("lacks its key" if part == "keys" else "or its schema differs") in out, out
    if part == "keys":
        estate.wait_status("STALLED", "added to the link's schemas.keys")
        estate.deploy(clusters, [link | {"schemas": True}])
        produce(site, None, key=framed(1))
        estate.wait_status("STALLED", "detected schema IDs in keys after it replicated keys unchanged")


@pytest.mark.long
@pytest.mark.parametrize("target", ["sealane", "kafka"])
def test_a_key_of_a_compacted_topic_keeps_its_id_or_the_link_stops(workspace, target):
    estate, ours, theirs = Estate(workspace), workspace.add(MockRegistry()), workspace.add(MockRegistry())
    site, hub = estate.broker("site").address(), (estate.broker("hub") if target == "kafka" else workspace.broker("hub").start()).address()
    clusters = {"site": {"bootstrap": site, "schema_registry": {"url": ours.endpoint}},
                "hub": {"bootstrap": hub, "schema_registry": {"url": theirs.endpoint}}}
    plain = {"from": "site", "to": "hub"}
    link = plain | {"schemas": {"keys": ["orders"], "deleted_ids": [1]}}
    theirs.add("other", "the hub's own")
    estate.at(site, "topic", "create", "orders", "--config=cleanup.policy=compact")
    produce(site, b"value", key=framed(ours.add("orders-key", "key")))
    estate.deploy(clusters, [link])
    estate.wait_verified(1)

    estate.deploy(clusters, [plain])
    produce(site, None, key=framed(1))
    estate.wait_status("STALLED", "removed from the link's schemas.keys")
    ours.schemas = []
    estate.deploy(clusters, [link])
    estate.wait_verified(2)
    assert dict(decoded(hub, theirs)) == {("key", b"payload"): None}

    ours.add("orders-key", "another key")
    estate.deploy(clusters, [link])
    produce(site, b"again", key=framed(1))
    estate.wait_status("STALLED", "key schema 1 translates to another ID")
    if target == "kafka":
        estate.at(hub, "topic", "delete", "orders", "--yes")
        estate.wait_verified(3)


@pytest.mark.long
def test_replaced_registries_and_a_deleted_schema(workspace):
    estate, ours, theirs = Estate(workspace), workspace.add(MockRegistry()), workspace.add(MockRegistry())
    site, hub = estate.broker("site").address(), workspace.broker("hub").start().address()
    clusters = {"site": {"bootstrap": site, "schema_registry": {"url": ours.endpoint}},
                "hub": {"bootstrap": hub, "schema_registry": {"url": theirs.endpoint}}}
    link = {"from": "site", "to": "hub", "schemas": {"values": ["orders"]}}
    produce(site, framed(ours.add("orders-value", "first")))
    estate.deploy(clusters, [link])
    estate.wait_verified(1)

    theirs.schemas, theirs.subjects = [], {}
    theirs.add("other", "the hub's own")
    estate.wait_status("STALLED", "has lost or changed schema 1")
    produce(site, framed(1))
    estate.deploy(clusters, [link])
    estate.wait_status("STALLED", "has lost or changed schema 1")
    assert len(decoded(hub, theirs)) == 1
    estate.at(hub, "topic", "delete", "orders", "--yes")
    estate.wait_verified(2)

    produce(site, framed(7), framed(1))
    estate.wait_status("STALLED", "cannot read schema 7", "deleted_ids")
    link["schemas"]["deleted_ids"] = [7]
    estate.deploy(clusters, [link])
    estate.wait_verified(4)
    assert decoded(hub, theirs)[2][1] == framed(-7)

    def is_translated_anew():
        produce(site, framed(1))
        return decoded(hub, theirs)[-1][1][0] == "second"

    ours.schemas[0]["schema"] = "second"
    wait_for("the source's new schema 1 arrives", is_translated_anew, 60, pause=1)


def avro_record(name):
    return json.dumps({"type": "record", "name": name, "namespace": "shop", "fields": []})


def test_subjects_follow_their_topics_in_the_order_of_the_source(workspace):
    estate = Estate(workspace)
    clusters, (site, ours), (hub, theirs) = clusters_with_registries(estate, "site", "hub")
    theirs.add("other", "the hub's own")
    old, new = ours.add("orders-value", "old"), ours.add("orders-value", "new")
    paid, sent = ours.add("shop.Paid", avro_record("Paid")), ours.add("orders.events-shop.Sent", avro_record("Sent"))
    produce(site, framed(new))
    produce(site, framed(paid), framed(sent), topic="orders.events")
    theirs.hook = lambda request: (503, "") if b'"old"' in request.body else None
    estate.deploy(clusters, [{"from": "site", "to": "hub", "schemas": True, "target_topic": "all.{topic}"}])
    estate.wait_status("STALLED", "cannot register", "503")
    theirs.hook = lambda request: None
    estate.wait_verified(3)
    produce(site, framed(old))
    estate.wait_verified(4)
    assert sorted(theirs.subjects) == ["all.orders-value", "all.orders.events-shop.Sent", "other", "shop.Paid"]
    assert theirs.texts("all.orders-value") == ["old", "new"]
    for topic in "orders", "orders.events":
        assert decoded(hub, theirs, f"all.{topic}") == decoded(site, ours, topic)

    theirs.frozen.add("all.orders-value")
    produce(site, framed(ours.add("orders-value", "incompatible")))
    cause = "version 3 of the source's subject orders-value is incompatible with the target's subject all.orders-value"
    estate.wait_status("STALLED", cause)
    produce(site, framed(paid), topic="orders.events")
    wait_for("the other topic continues", lambda: len(stored(hub, "all.orders.events")) == 3, 60)
    assert {request.method for request in theirs.requests} == {"GET", "POST"}
    theirs.frozen.clear()
    estate.wait_verified(6)

    del theirs.subjects["all.orders-value"]
    code, out = estate.sealane("link", "verify")
    assert code == 65 and "is missing from the subject all.orders-value" in out, out
    estate.wait_status("STALLED", "is missing from the subject all.orders-value")


def test_detection_translates_only_what_the_registry_vouches_for(workspace):
    estate = Estate(workspace)
    clusters, (site, ours), (hub, theirs) = clusters_with_registries(estate, "site", "hub")
    theirs.add("other", "the hub's own")
    order, money = ours.add("orders-value", "order"), ours.add("shop.Money", avro_record("Money"))
    timestamp, like_an_order = struct.pack(">q", 1798934400000), struct.pack(">q", order << 24)
    produce(site, framed(order), b"plain", None, key=like_an_order)
    produce(site, like_an_order, key=framed(ours.add("orders.counts-key", "key")), topic="orders.counts")
    produce(site, b"{}", key=timestamp, topic="orders.json")
    link = {"from": "site", "to": "hub", "schemas": True}
    estate.deploy(clusters, [link])
    estate.wait_verified(5)
    assert stored(hub) == [(like_an_order, value) for value in (framed(theirs.subjects["orders-value"][0]), b"plain", None)]
    assert stored(hub, "orders.counts") == [(framed(theirs.subjects["orders.counts-key"][0]), like_an_order)]
    assert stored(hub, "orders.json") == [(timestamp, b"{}")]

    produce(site, struct.pack(">q", money << 24), topic="orders.json")
    estate.wait_status("STALLED", "the value at offset 1 may begin with a schema ID", "schemas.exclude")
    link["schemas"] = {"detect": True, "exclude": ["orders.json"]}
    estate.deploy(clusters, [link])
    estate.wait_verified(6)
    assert stored(hub, "orders.json") == stored(site, "orders.json")

    produce(site, b"payload", headers=[("apicurio.value.globalId", struct.pack(">q", 1))], topic="orders.counts")
    estate.wait_status("STALLED", "has its schema ID in a header")
    link["schemas"]["copy_unframed"] = True
    estate.deploy(clusters, [link])
    estate.wait_verified(7)
    assert "a schema ID in the values of orders.counts was not checked: it is in a record header" in estate.sealane("link", "verify")[1]

    # The target remembers that the values have IDs.
    ours.schemas, ours.subjects = [], {}
    estate.deploy(clusters, [link])
    produce(site, framed(order))
    estate.wait_status("STALLED", "schema 1 of offset 3 is not known")
    assert len(stored(hub)) == 3


def test_known_ids_continue_while_the_registries_are_down(workspace):
    estate = Estate(workspace)
    clusters, (site, ours), (hub, theirs) = clusters_with_registries(estate, "site", "hub")
    theirs.add("other", "the hub's own")
    produce(site, framed(ours.add("orders-value", "first")))
    estate.deploy(clusters, [{"from": "site", "to": "hub", "schemas": True}])
    estate.wait_verified(1)
    ours.hook = theirs.hook = lambda request: (503, "")
    wait_for("the status has noticed", lambda: "the registry of hub fails" in estate.sealane("link", "status")[1], 60, pause=1)
    produce(site, framed(1))
    wait_for("a known ID is translated", lambda: len(stored(hub)) == 2, 60)
    produce(site, framed(ours.add("orders-value", "second")))
    estate.wait_status("STALLED", "cannot read schema 2", "503")
    ours.hook = theirs.hook = lambda request: None
    estate.wait_verified(3)
    assert decoded(hub, theirs) == decoded(site, ours)


def test_translated_keys_of_two_sites_in_a_compacted_topic_need_consent(workspace):
    estate = Estate(workspace)
    clusters, (seoul, ours), _, (_, theirs) = clusters_with_registries(estate, "seoul", "busan", "hub")
    theirs.add("other", "the hub's own")
    estate.at(seoul, "topic", "create", "orders", "--partitions=2", "--config=cleanup.policy=compact")
    produce(seoul, b"value", key=framed(ours.add("orders-key", "key")))
    links = [{"from": site, "to": "hub", "schemas": {"detect": True}} for site in ("seoul", "busan")]
    estate.at(clusters["busan"]["bootstrap"], "topic", "create", "orders", "--partitions=2", "--config=cleanup.policy=compact")
    estate.deploy(clusters, links)
    estate.wait_status("STALLED", "may not replace equal keys of the link busan->hub")
    links[0]["schemas"]["allow_split_keys"] = True
    estate.deploy(clusters, links)
    estate.wait_verified(1)
    estate.wait_status("the keys of orders get other schema IDs")


def test_registries_with_several_urls_mutual_tls_and_oauth(workspace):
    estate, certificate = Estate(workspace), self_signed(workspace.path("provider"))
    self_signed(workspace.path("client"))
    ours, theirs, issuer = (workspace.add(kind(certificate)) for kind in (MockRegistry, MockRegistry, WebServer))
    failing, valid = workspace.add(WebServer(certificate)), set()
    ours.server.socket.context.verify_mode = ssl.CERT_REQUIRED
    ours.server.socket.context.load_verify_locations(workspace.path("client/public.crt"))

    def issue(request):
        valid.add(f"Bearer token-{len(issuer.requests)}")
        return 200, {"access_token": f"token-{len(issuer.requests)}", "expires_in": 3600}

    issuer.hook, failing.hook = issue, lambda request: (503, "")
    theirs.hook = lambda request: None if request.headers["authorization"] in valid else (401, "")
    workspace.path("client/private.key").chmod(0o600)
    tls, urls = {"ca": "provider/public.crt"}, [f"https://127.0.0.1:{free_ports(1)[0]}", failing.endpoint, theirs.endpoint]
    access = {"site": {"url": ours.endpoint, "tls": tls | {"certificate": "client/public.crt", "key": "client/private.key"}},
              "hub": {"url": urls, "tls": tls, "oauth": tls | {"token_url": issuer.endpoint, "client_id": "mirror"},
                      "extensions": {"logicalCluster": "lsrc-1"}, "secret_file": estate.secret("secret", "pencil")}}
    clusters = {name: {"bootstrap": estate.broker(name).address(), "schema_registry": keys} for name, keys in access.items()}
    site, hub = clusters["site"]["bootstrap"], clusters["hub"]["bootstrap"]
    theirs.add("other", "the hub's own")
    produce(site, framed(ours.add("orders-value", "first")))
    estate.deploy(clusters, [{"from": "site", "to": "hub", "schemas": True}])
    estate.wait_verified(1)
    valid.clear()
    produce(site, framed(ours.add("orders-value", "second")))
    estate.wait_verified(2)
    assert decoded(hub, theirs) == decoded(site, ours)
    assert {request.headers["target-sr-cluster"] for request in theirs.requests} == {"lsrc-1"}
    assert {request.headers["authorization"] for request in ours.requests} == {None}

    topology = json.loads(workspace.path("topology.yaml").read_text())
    topology["clusters"][1]["schema_registry"]["url"].append("http://registry.example")
    workspace.write("topology.yaml", json.dumps(topology))
    assert "the secret would cross the network without TLS" in estate.sealane("topology", "validate")[1]


@pytest.mark.long
def test_a_stock_deserializer_reads_both_sites_with_real_registries(stage, workspace):
    estate, program = Estate(workspace), python("registry", CLIENTS / "registry/requirements.txt")
    # Busan shares its registry with the aggregate.
    registries = {"seoul": start_apicurio(stage, "registry-1")} | dict.fromkeys(("busan", "hub"), start_apicurio(stage, "registry-2"))
    at = {name: workspace.broker(name).start().address() for name in registries}
    for url in registries.values():
        wait_for("the registry responds", functools.partial(urllib.request.urlopen, f"{url}/subjects", timeout=60), 600, pause=1).close()
    account, amount = {"name": "account", "type": "long"}, {"name": "amount", "type": "long"}
    note = {"name": "note", "type": "string", "default": ""}

    def avro(what, cluster, fields, records=()):
        schema = workspace.write("schema.avsc", json.dumps({"type": "record", "name": "Order", "fields": fields}))
        env = os.environ | {"BOOTSTRAP": at[cluster], "REGISTRY": registries[cluster], "TOPIC": "orders"}
        return subprocess.check_output([program, CLIENTS / "registry/avro_client.py", what, schema], env=env, text=True,
                                       input="".join(json.dumps(one) + "\n" for one in records))

    orders = [{"account": i, "amount": 1000 + i} | ({"note": f"n{i}"} if i >= 100 else {}) for i in range(150)]
    avro("write", "seoul", [account, amount], orders[:50])
    avro("write", "busan", [amount, account], orders[50:100])
    estate.deploy({name: {"bootstrap": at[name], "schema_registry": {"url": url}} for name, url in registries.items()},
                  [{"from": "seoul", "to": "hub", "schemas": True}, {"from": "busan", "to": "hub"}])
    estate.wait_verified(100)
    estate.mirror.kill()
    avro("write", "seoul", [note, account, amount], orders[100:])
    estate.mirror.start()
    estate.wait_verified(150)
    found = map(json.loads, avro("read", "hub", [account, amount, note]).splitlines())
    assert sorted(found, key=lambda one: one["account"]) == [{"note": ""} | one for one in orders]
