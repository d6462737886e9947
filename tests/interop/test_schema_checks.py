"""Whether a schema ID that a link leaves alone means the same at both ends."""
import json
import re

import pytest
import yaml
from harness.waiting import wait_for
from support.estate import Estate
from support.schema_registry import clusters_with_registries, decoded, framed, produce, stored

MONEY = {"name": "Money", "subject": "money", "version": 1}
REPLICAS = [{"from": one, "to": other, "kind": "replica", "topics": ["orders*", "drill.*", "_schemas"], "groups": ["*"]}
            for one, other in (("east", "west"), ("west", "east"))]


def expect_difference(estate, text):
    code, out = estate.sealane("link", "verify")
    assert code == 65 and text in out, out
    estate.wait_status("STALLED", text)


def test_the_status_and_verify_check_untranslated_ids(workspace):
    estate = Estate(workspace)
    clusters, (site, ours), (hub, theirs) = clusters_with_registries(estate, "site", "hub")
    theirs.rewrite = str.upper
    for registry in ours, theirs:
        registry.add("money", "money")
        order, key = registry.add("orders-value", "order", [MONEY]), registry.add("orders-key", "key")
    produce(site, framed(order), key=framed(key), codec="lz4")
    estate.deploy(clusters, [{"from": "site", "to": "hub"}])
    wait_for("the mirror looks the rewritten texts up", lambda: [one for one in theirs.requests if one.path == "/subjects/money"], 60)
    estate.wait_verified(1)
    assert "warning" not in estate.sealane("link", "verify")[1]

    theirs.schemas[0]["schema"] = "OTHER MONEY"
    expect_difference(estate, "schema ID 2 in the values of orders is a different schema in the registry of hub")
    produce(site, framed(order), key=framed(key))
    wait_for("records are still replicated", lambda: len(stored(hub)) == 2, 60)
    theirs.schemas[0]["schema"] = "MONEY"
    estate.wait_verified(2)

    produce(site, framed(order), key=framed(ours.add("orders-key", "new key")))
    expect_difference(estate, "schema ID 4 in the keys of orders is missing from the registry of hub")
    theirs.add("another subject", "new key")
    estate.wait_status("STALLED", "missing from the subject orders-key", "still replicated; register the schema under that subject")
    theirs.add("orders-key", "new key")
    estate.wait_verified(3)

    theirs.hook = lambda request: (503, "")
    code, out = estate.sealane("link", "verify", "--output=json")
    assert code == 0 and "the registry of hub fails" in json.loads(out)["links"][0]["unknown_schemas"][0], out


def test_deleted_schemas_do_not_hide_later_ids(workspace):
    estate = Estate(workspace)
    clusters, (site, ours), (hub, _) = clusters_with_registries(estate, "site", "hub")
    produce(site, *(framed(ours.add("orders-value", f"version {number}")) for number in range(1, 11)))
    ours.hook = lambda request: (404, "") if re.fullmatch(r"/schemas/ids/\d", request.path) else None
    estate.deploy(clusters, [{"from": "site", "to": "hub"}])
    wait_for("the records are replicated", lambda: "orders" in estate.at(hub, "topic", "list") and stored(hub), 60)
    expect_difference(estate, "schema ID 10 in the values of orders is missing")


def test_only_digests_cross_without_permission(workspace):
    estate = Estate(workspace)
    clusters, (site, ours), (_, theirs) = clusters_with_registries(estate, "site", "hub")
    theirs.add("orders-value", "the hub's own")
    produce(site, framed(ours.add("orders-value", "confidential")))
    estate.deploy(clusters, [{"from": "site", "to": "hub"}])
    estate.mirror.stop()
    estate.mirror.config.write_text(estate.mirror.config.read_text().replace("    share.schemas: true\n", ""))
    theirs.requests.clear()
    estate.mirror.start()
    estate.wait_status("schema ID 1 in the values of orders has another text in the registry of hub")
    assert {request.method for request in theirs.requests} == {"GET"}

    def shares(crossings):
        topology = json.loads(workspace.path("topology.yaml").read_text())
        topology |= {"domains": [{"name": "site"}, {"name": "hub"}], "mirrors": [{"domain": "site"}, {"domain": "hub"}],
                     "crossings": [{"from": "site", "to": "hub", "why": "reports"} | one for one in crossings]}
        for cluster in topology["clusters"]:
            cluster |= {"domain": cluster["name"], "tls": {"ca": "system"}}
        file = workspace.write("domains.yaml", json.dumps(topology))
        workspace.must("topology", "render", file, f"--to={workspace.path('domains')}")
        return "share.schemas" in workspace.path("domains/mirror-site/mirror/site.yaml").read_text()

    assert shares([{"topics": ["orders*"], "schemas": True}])
    assert not shares([{"topics": ["orders*"]}, {"topics": ["orders"], "schemas": True}])


def test_a_rehearsal_checks_the_ids_in_use(workspace):
    estate = Estate(workspace)
    clusters, (east, ours), (west, theirs) = clusters_with_registries(estate, "east", "west")
    theirs.add("orders-value", "amount, id")
    produce(east, framed(ours.add("orders-value", "id, amount")))

    def rehearse(expected_code, *parts):
        code, out = estate.sealane("drill", "run", "--rehearse", "--link=east->west")
        assert code == expected_code and any(all(part in line for part in ("schemas", *parts)) for line in out.splitlines()), out

    estate.deploy({name: {"bootstrap": keys["bootstrap"]} for name, keys in clusters.items()}, REPLICAS)
    estate.wait_verified(1)
    rehearse(0, "unknown", "declares no schema_registry")

    estate.deploy(clusters, REPLICAS)
    estate.wait_status("STALLED", "is a different schema")
    rehearse(3, "FAILED", "schema ID 1 in the values of orders is a different schema in the registry of west")
    theirs.schemas[0]["schema"] = "id, amount"
    estate.wait_verified(1)
    rehearse(0, "mean the same at west")
    theirs.hook = lambda request: (503, "")
    rehearse(3, "FAILED", "the registry of west fails")

    theirs.hook, theirs.schemas = lambda request: None, []
    produce(east, b"{}", key=b"{}", topic="_schemas")
    estate.deploy(clusters, REPLICAS)
    estate.wait_verified(2)
    rehearse(0, "the registry's topic _schemas is replicated")
    assert stored(west) == stored(east)


@pytest.mark.long
@pytest.mark.parametrize("first", ["producer", "consumer"])
def test_links_with_schemas_are_upgraded_side_by_side(workspace, older, first):
    estate, topics = Estate(workspace), ("orders", "plain")
    clusters, (site, ours), (hub, theirs) = clusters_with_registries(estate, "site", "hub")
    for registry in ours, theirs:
        shared = registry.add("plain-value", "plain")
    theirs.add("other", "the hub's own")
    ours.add("money", "money")
    translated = {"name": "translated", "from": "site", "to": "hub", "schemas": {"keys": ["orders"], "values": ["orders"]}}
    estate.deploy(clusters, [translated, {"from": "site", "to": "hub", "topics": ["plain"]}])
    estate.mirror.stop()
    file, mirrors = yaml.safe_load(estate.mirror.config.read_text()), {}
    assert "share.schemas" in json.dumps(file)
    for role in "consumer", "producer":
        side = file | {"halves": [half for half in file["halves"] if half["role"] == role], "data.dir": str(workspace.path(role))}
        side["admin.address"] = estate.admin if role == "producer" else "127.0.0.1:0"
        mirrors[role] = workspace.mirror(role, yaml.safe_dump(side))
        mirrors[role].program = older / "sealane-mirror"

    def replicate(version):
        produce(site, framed(ours.add("orders-value", version, [MONEY])), key=framed(ours.add("orders-key", "key")))
        produce(site, framed(shared), topic="plain")
        wait_for("both topics exist", lambda: all(topic in estate.at(hub, "topic", "list") for topic in topics), 60)
        wait_for(f"{version} is replicated", lambda: all(len(stored(hub, one)) == len(stored(site, one)) for one in topics), 60)
        assert all(decoded(hub, theirs, one) == decoded(site, ours, one) for one in topics)

    for mirror in mirrors.values():
        mirror.start()
    replicate("before the upgrade")
    for role in sorted(mirrors, key=lambda name: name != first):
        mirrors[role].stop()
        mirrors[role].program = workspace.binaries / "sealane-mirror"
        mirrors[role].start()
        replicate(f"with a new {role}")
    code, out = estate.sealane("link", "verify")
    assert code == 0, out
    assert len(theirs.subjects["orders-value"]) == 3
