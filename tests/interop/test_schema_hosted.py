"""What Confluent's registry adds: schema IDs in headers, metadata and rules, and IMPORT mode for a standby."""
import json
import struct

import pytest
from harness import kcat
from harness.processes import Daemon, free_ports
from harness.waiting import wait_for, wait_until
from support.estate import Estate
from support.schema_registry import HostedRegistry, MockRegistry, clusters_with_registries, framed, messages, produce, stored

MONEY = [{"name": "Money", "subject": "money", "version": 1}]
INDEXES = b"\2\2"  # of a Protobuf message
IMPORTING = [{"from": one, "to": other, "kind": "replica", "topics": ["orders*", "drill.*"], "groups": ["*"], "schemas": "import"}
             for one, other in (("east", "west"), ("west", "east"))]


def guid_header(registry, number, part="value"):
    return f"__{part}_schema_id", b"\1" + registry.guid(number).bytes + INDEXES


def id_headers(registry, number):
    return [guid_header(registry, number), ("__value_schema_id", framed(number, INDEXES)),
            ("apicurio.value.contentId", struct.pack(">q", number))]


@pytest.mark.parametrize(("target", "schemas"), [("sealane", True), ("kafka", {"keys": ["orders"], "values": ["orders"]})],
                         ids=["detected", "listed"])
def test_ids_in_headers_are_translated(workspace, target, schemas):
    estate, ours, theirs = Estate(workspace), workspace.add(HostedRegistry()), workspace.add(HostedRegistry())
    site, hub = estate.broker("site").address(), (estate.broker("hub") if target == "kafka" else workspace.broker("hub").start()).address()
    clusters = {"site": {"bootstrap": site, "schema_registry": {"url": ours.endpoint}},
                "hub": {"bootstrap": hub, "schema_registry": {"url": theirs.endpoint}}}
    theirs.add("other", "the hub's own")
    ours.add("money", "money")
    rules = {"domainRules": [{"name": "positive", "kind": "CONDITION"}]}
    metadata = {"properties": {"owner": "shop", "token": "pencil", "confluent:version": "1"}, "sensitive": ["token"]}
    order, key = ours.add("orders-value", "order", references=MONEY, metadata=metadata, ruleSet=rules), ours.add("orders-key", "key")
    # These payloads look like a prefix, and like a record without a schema.
    payloads = [framed(order), b"", framed(order)]
    for payload, header in zip(payloads, id_headers(ours, order), strict=True):
        produce(site, payload, key=framed(key), headers=[("trace", b"1"), header, guid_header(ours, key, "key")], codec="zstd")
    link = {"from": "site", "to": "hub", "schemas": schemas}
    estate.deploy(clusters, [link])
    estate.wait_verified(3)
    new_order, new_key = theirs.versions["orders-value", 1], theirs.versions["orders-key", 1]
    assert new_order != order and theirs.guid(new_order) != ours.guid(order)
    assert stored(hub) == stored(site)
    assert [one.headers() for one in messages(hub)] == [[("trace", b"1"), header, guid_header(theirs, new_key, "key")]
                                                        for header in id_headers(theirs, new_order)]
    assert theirs.schemas[new_order] == {"schema": "order", "references": [MONEY[0] | {"subject": "site.money"}], "ruleSet": rules,
                                         "metadata": {"properties": {"owner": "shop"}}}
    assert "warning" not in estate.sealane("link", "verify")[1]

    # The restarted mirror compares the last record with its copy.
    estate.mirror.kill()
    produce(site, b"last", headers=[("__value_schema_id", b"\1" + bytes(range(16)))])
    estate.mirror.start()
    estate.wait_status("STALLED", "cannot read schema 00010203-0405-0607-0809-0a0b0c0d0e0f of offset 3", "copy_unframed")
    link["schemas"] = ({"detect": True} if schemas is True else schemas) | {"copy_unframed": True}
    estate.deploy(clusters, [link])
    estate.wait_verified(4)

    theirs.schemas[new_order]["schema"] = "another order"
    code, out = estate.sealane("link", "verify", "--output=json")
    assert (code, json.loads(out)["links"][0]["different"]) == (65, 3), out


def test_guids_are_checked_and_need_a_registry_that_has_them(workspace):
    estate = Estate(workspace)
    clusters, (site, ours), (hub, theirs) = clusters_with_registries(estate, "site", "hub", kind=HostedRegistry)
    order = ours.add("orders-value", "order")
    produce(site, b"payload", headers=[guid_header(ours, order)])
    estate.deploy(clusters, [{"from": "site", "to": "hub"}])
    missing = f"schema ID {ours.guid(order)} in the values of orders is missing from the registry of hub"
    estate.wait_status("STALLED", missing)
    code, out = estate.sealane("link", "verify")
    assert code == 65 and missing in out, out
    theirs.add("other", "the hub's own")
    theirs.add("orders-value", "order")
    estate.wait_verified(1)

    clusters["hub"]["schema_registry"]["url"] = workspace.add(MockRegistry()).endpoint
    estate.deploy(clusters, [{"from": "site", "to": "hub", "schemas": True}])
    produce(site, b"payload", headers=[guid_header(ours, order)])
    estate.wait_status("STALLED", "the registry of hub assigns no GUIDs")
    assert len(stored(hub)) == 1


def test_record_rules_keep_ids_in_headers(workspace):
    estate = Estate(workspace)
    clusters, (site, ours), (hub, theirs) = clusters_with_registries(estate, "site", "hub", kind=HostedRegistry)
    theirs.add("other", "the hub's own")
    produce(site, b'{"id":1,"name":"Kim"}', headers=[("trace", b"1"), guid_header(ours, ours.add("orders-value", "order"))])
    rule = {"format": "json", "keep": ["id"], "key": "keep"}
    estate.deploy(clusters, [{"from": "site", "to": "hub", "schemas": True, "records": [rule]}])
    estate.wait_verified(1)
    header = guid_header(theirs, theirs.versions["orders-value", 1])
    assert [(one.value(), one.headers()) for one in messages(hub)] == [(b'{"id":1}', [header])]


def test_record_rules_and_consume_read_ids_in_headers(workspace):
    def order(*names):
        return json.dumps({"type": "record", "name": "Order", "fields": [{"name": name, "type": "string"} for name in names]})

    def consumed(address, registry):
        out = estate.at(address, "topic", "consume", "orders", "--offset=beginning", "--exit", "--output=json",
                        f"--registry={registry.endpoint}")
        return [(one["value_schema_id"], one["value_decoded"]) for one in map(json.loads, out.splitlines())]

    estate = Estate(workspace)
    clusters, (site, ours), (hub, theirs) = clusters_with_registries(estate, "site", "hub", kind=HostedRegistry)
    theirs.add("other", "the hub's own")
    number = ours.add("orders-value", order("card", "item"))
    for header in id_headers(ours, number):
        produce(site, b"\14secret\6pen", headers=[header])
    assert consumed(site, ours) == 3 * [(number, {"card": "secret", "item": "pen"})]
    rule = {"format": "avro", "keep": ["item"], "key": "keep", "schema": "reduced"}
    estate.deploy(clusters, [{"from": "site", "to": "hub", "schemas": True, "records": [rule]}])
    estate.wait_verified(3)
    assert stored(hub) == 3 * [(None, b"\6pen")]
    assert consumed(hub, theirs) == 3 * [(theirs.versions["orders-value", 1], {"item": "pen"})]
    assert estate.sealane("link", "preview", "site->hub", "orders")[1].count('{"item":"pen"}') == 3

    produce(site, b"\14secret\6pen", headers=[("__value_schema_id", b"\1" + bytes(range(16)))])
    estate.wait_status("STALLED", "cannot decode the value at offset 3", "GUID")
    assert len(stored(hub)) == 3


def wait_for_broker(address):
    wait_for("the broker responds", lambda: "1 brokers" in kcat.kcat(address, "-L", "-m", 2), 120, pause=0.5)


def wait_imported(primary, standby):
    def state(registry):
        return registry.schemas, registry.versions, registry.deleted, registry.levels

    wait_for("the standby has the primary's schemas", lambda: state(standby) == state(primary), 90, lambda: state(standby))
    wait_for("the modes follow the roles", lambda: (primary.mode, standby.mode) == ("READWRITE", "IMPORT"), 60)


def expect(estate, expected_code, *words):
    code, out = estate.sealane(*words)
    assert code == expected_code, out
    return out


def start_hosted_sites(estate, kind, links):
    """Returns the clusters' keys, their brokers and their addresses by name, and then the registries of east and west."""
    workspace = estate.space
    east, west = (workspace.add(HostedRegistry()) for _ in range(2))
    at = {name: f"127.0.0.1:{port}" for name, port in zip(("east", "west"), free_ports(2), strict=True)}
    clusters, brokers = {"east": {"schema_registry": {"url": east.endpoint}}, "west": {"schema_registry": {"url": west.endpoint}}}, {}
    if kind == "kafka":
        for name, keys in clusters.items():
            brokers[name] = estate.broker(name)
            at[name] = keys["bootstrap"] = brokers[name].address()
    else:
        for name, keys in clusters.items():
            listeners = [{"name": "tls", "address": f"127.0.0.1:{free_ports(1)[0]}"}, {"name": "plain", "tls": "none", "address": at[name]}]
            keys["brokers"] = [{"id": 1, "listeners": listeners}]
        estate.describe(clusters, links)
        expect(estate, 0, "domain", "ca", "here")
        expect(estate, 0, "domain", "issue", "here")
        estate.render_mirror()
        for name in clusters:
            command = [workspace.binaries / "sealane-broker", "--config=broker.yaml"]
            brokers[name] = workspace.add(Daemon(name, command, workspace.directory, cwd=workspace.path(f"hosts/{name}-1")))
            brokers[name].start()
            wait_for_broker(at[name])
    return clusters, brokers, at, east, west


@pytest.mark.long
@pytest.mark.parametrize("kind", ["sealane", "kafka"])
def test_a_standby_imports_schemas_and_the_mode_follows_the_primary(workspace, kind):
    estate = Estate(workspace)
    clusters, brokers, at, east, west = start_hosted_sites(estate, kind, IMPORTING)
    estate.at(at["east"], "topic", "create", "orders")
    for number in range(4):
        east.add(f"unreplicated-{number}", f"schema {number}")
    east.add("money", "money")
    first = east.add("orders-value", "first", references=MONEY, metadata={"properties": {"confluent:version": "1"}})
    east.add("orders-value", "withdrawn")
    east.deleted.add(("orders-value", 2))
    produce(at["east"], b"payload", headers=[guid_header(east, first)])
    east.levels |= {"": "FULL", "money": "NONE", "orders-value": "FORWARD"}
    west.add("local-value", "of another application")
    estate.deploy(clusters, IMPORTING)
    estate.wait_status("STALLED", "it has subjects such as local-value and none of the primary's schemas")
    assert (west.mode, west.levels) == ("READWRITE", {"": "BACKWARD"})
    west.schemas, west.versions = {}, {}
    estate.wait_verified(1)
    assert (west.versions, west.levels) == (east.versions, east.levels)
    del east.levels["money"]
    wait_imported(east, west)

    purged = east.add("money", "purged")
    wait_imported(east, west)
    del east.versions["money", 2]
    wait_for("the standby withdraws the version too", lambda: ("money", 2) in west.deleted, 60)
    east.versions["money", 2] = purged
    wait_imported(east, west)

    west.hook = lambda request: (403, {"message": "User is denied"}) if request.method == "POST" else None
    produce(at["east"], framed(east.add("orders-value", "third")))
    estate.wait_status("STALLED", "cannot import schemas into the registry of west: version 3 of the subject orders-value", "403")
    wait_for("records are still replicated", lambda: len(stored(at["west"])) == 2, 60)
    west.hook = lambda request: None
    estate.wait_verified(2)

    # Only the listing after the switchover finds this version, which has no new ID.
    east.add("returns-value", "third")
    east.levels["orders-value"] = "FULL_TRANSITIVE"
    expect(estate, 0, "link", "switchover", "east->west", "--yes")
    assert (west.mode, west.levels["orders-value"]) == ("READWRITE", "FULL_TRANSITIVE")
    wait_imported(west, east)
    assert ("returns-value", 1) in west.versions and not [name for name, _ in west.versions if name.startswith("sealane.")]
    produce(at["west"], framed(west.add("orders-value", "fourth")))
    wait_imported(west, east)
    estate.wait_verified(3)

    west.hook = lambda request: (503, "")
    lost = west.add("orders-value", "lost")
    estate.wait_status("STALLED", "cannot list the source's registry", "503")
    brokers["west"].kill()
    expect(estate, 0, "link", "failover", "west->east", "--yes")
    assert east.add("orders-value", "fifth") > lost

    west.hook = lambda request: None
    brokers["west"].start()
    wait_for_broker(at["west"])
    expect(estate, 0, "link", "rejoin", "west->east", "--yes")
    estate.wait_status("STALLED", f"version 5 of the subject orders-value: it is schema {lost} there", "delete the version permanently")
    del west.versions["orders-value", 5], west.schemas[lost]
    wait_imported(east, west)
    estate.wait_verified(3)


def test_records_wait_for_their_schemas_or_the_failover_names_them(workspace):
    def count_at_import(request):
        if request.method == "POST":
            counts.append(len(stored(at["west"])))

    estate, counts = Estate(workspace), []
    clusters, brokers, at, east, west = start_hosted_sites(estate, "kafka", IMPORTING)
    produce(at["east"], framed(east.add("orders-value", "first")))
    estate.deploy(clusters, IMPORTING)
    estate.wait_verified(1)
    west.hook = count_at_import
    produce(at["east"], framed(east.add("orders-value", "second")), codec="zstd")
    estate.wait_verified(2)
    # This key is a timestamp, which looks like ID 107225.
    produce(at["east"], b"payload", key=struct.pack(">q", 107225 << 24), headers=[guid_header(east, east.add("orders-value", "third"))])
    estate.wait_verified(3)
    assert counts == [1, 2]

    east.hook = lambda request: (503, "")
    lost = east.add("orders-value", "lost")
    produce(at["east"], framed(lost))
    produce(at["east"], b"payload", headers=[guid_header(east, lost)])
    wait_for("an outage of the registry holds no record back", lambda: len(stored(at["west"])) == 5, 60)
    estate.wait_status("STALLED", "cannot list the source's registry")

    brokers["east"].kill()
    west.hook = lambda request: (403, {"message": "User is denied"}) if request.method == "PUT" else None
    out = expect(estate, 3, "link", "failover", "east->west", "--yes", "--force", "--timeout=5s")
    assert "registry of west is in IMPORT mode" in out and f"""'{{"mode":"READWRITE"}}' {west.endpoint}/mode""" in out, out
    named = [line.strip() for line in out.splitlines() if " schema ID " in line]
    assert named == [f"schema ID {one} in the values of orders" for one in (east.guid(lost), lost)], out
    west.hook = lambda request: None
    out = expect(estate, 3, "failover", "east", "--yes", "--output=json")
    assert '"complete":false' in out.replace(" ", "") and f"schema ID {lost} in" in out and "IMPORT mode" not in out, out
    west.schemas[lost], west.versions["orders-value", 4] = east.schemas[lost], lost
    expect(estate, 0, "link", "failover", "east->west", "--yes")


@pytest.mark.long
def test_a_synchronous_write_waits_for_its_schema_but_not_for_an_outage(workspace):
    def wait_status(text):
        def status():
            return " ".join(estate.sealane("status")[1].split())
        wait_for(f"the status has {text}", lambda: text in status(), 60, status, 0.5)

    estate = Estate(workspace)
    estate.pairs = [{"name": "shop", "clusters": ["east", "west"], "topics": ["orders"], "synchronous": True, "schemas": "import",
                     "clients": {"tls": "none", "ports": free_ports(2)}}]
    clusters, _, at, east, west = start_hosted_sites(estate, "sealane", [])
    estate.deploy(clusters, [])
    create = ("topic", "create", "orders", f"--bootstrap={at['east']}")
    wait_for("the pair has begun", lambda: workspace.sealane(*create)[0] == 0, 60, pause=0.5)
    wait_status("shop east west ready")
    for text in ("first", "second", "third"):
        produce(at["east"], framed(number := east.add("orders-value", text)))
        assert number in west.schemas

    west.hook = lambda request: (503, "")
    for text in ("fourth", "fifth"):
        produce(at["east"], framed(east.add("orders-value", text)))
    wait_status("shop east west not ready")
    west.hook = lambda request: None
    wait_status("shop east west ready")
    expect(estate, 0, "switchover", "shop", "--yes")
    assert (west.mode, west.versions) == ("READWRITE", east.versions)


@pytest.mark.long
@pytest.mark.parametrize("links", [IMPORTING, [{"from": "east", "to": "west", "schemas": True}]], ids=["import", "translation"])
def test_an_idle_link_seldom_asks_the_registries_and_a_removed_one_never(workspace, links):
    def exceeds(count):
        """Watches both registries for two check intervals."""
        for registry in (east, west):
            registry.requests.clear()
        return wait_until(lambda: max(len(east.requests), len(west.requests)) > count, 12)

    estate = Estate(workspace)
    clusters, _, at, east, west = start_hosted_sites(estate, "kafka", links)
    produce(at["east"], *(framed(east.add("orders-value", f"version {number}")) for number in range(8)))
    produce(at["east"], b"plain", topic="returns")
    other = {"name": "other", "from": "east", "to": "west", "topics": ["returns"]}
    estate.deploy(clusters, [*links, other])
    estate.wait_verified(9)
    # Two checks of eight IDs take up to 48 requests, and an import also asks for the next ID every 300 ms.
    assert not exceeds(130 if links is IMPORTING else 70), [one.path for one in east.requests + west.requests]
    assert east.requests and west.requests

    estate.describe(clusters, [other])
    estate.mirror.config.write_text(estate.render_mirror())
    wait_for("the mirror has dropped the links", lambda: set(estate.mirror.links()) == {"other"}, 60)
    assert not exceeds(0), [one.path for one in east.requests + west.requests]


def test_an_import_needs_a_replica_link_and_a_registry_of_its_own(workspace):
    estate = Estate(workspace)
    clusters = {name: {"bootstrap": f"127.0.0.1:{port}", "schema_registry": {"url": "http://127.0.0.1:3"}}
                for port, name in enumerate(("east", "west"), 1)}
    with pytest.raises(AssertionError, match=r"both clusters use the registry http://127\.0\.0\.1:3"):
        estate.deploy(clusters, IMPORTING)
    with pytest.raises(AssertionError, match="only a replica link can import schemas"):
        estate.deploy(clusters, [{"from": "east", "to": "west", "schemas": "import"}])
    clusters["west"]["schema_registry"]["url"] = "http://127.0.0.1:4"
    with pytest.raises(AssertionError, match="registers schemas in the registry of west, which IMPORT mode refuses"):
        estate.deploy(clusters, [IMPORTING[0], {"name": "other", "from": "east", "to": "west", "topics": ["returns"], "schemas": True}])
    with pytest.raises(AssertionError, match="imports into the registry of west too"):
        estate.deploy(clusters, [IMPORTING[0], IMPORTING[0] | {"name": "other", "topics": ["returns"], "groups": ["other"]}])
