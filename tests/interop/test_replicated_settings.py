"""Compression settings, ACLs that the target refuses, and the group settings of a pair."""
import json

import pytest
from confluent_kafka import admin
from harness import kcat
from harness.pair import Link, Pair
from harness.sites import PAIR, Sites
from harness.waiting import wait_for
from support.estate import Estate

AUTHORIZER = "authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer\nallow.everyone.if.no.acl.found: true\n"
COMPRESSED = {"compression.type": "zstd", "compression.zstd.level": "9", "max.decompressed.message.bytes": "5000"}
SET_ON_TOPIC = 1


def wait_settings(address, topic, wanted):
    client, resource = admin.AdminClient({"bootstrap.servers": address}), admin.ConfigResource("topic", topic)

    def settings():
        described = client.describe_configs([resource])[resource].result()
        return {key: described[key].value for key in COMPRESSED if described[key].source == SET_ON_TOPIC}

    wait_for(f"{topic} has {wanted}", lambda: settings() == wanted, 60, settings, pause=0.2)


def fill_with_mixed_codecs(workspace, address):
    """The first batch predates the settings, and its record exceeds their limit. Returns all values."""
    values = ["x" * 9000]
    assert kcat.kcat_produce(address, "orders", values, "-z", "gzip")[0] == 0
    workspace.must("topic", "set", "orders", *map("=".join, COMPRESSED.items()), "-b", address)
    for codec in ("none", "lz4", "zstd"):
        values += [f"{codec} {number} " * 20 + "end" for number in range(100)]
        assert kcat.kcat_produce(address, "orders", values[-100:], "-z", codec)[0] == 0
    return values


@pytest.mark.long
@pytest.mark.parametrize(("kind", "copy"), [("replica", "orders"), ("aggregate", "all.orders")])
def test_a_link_copies_a_recompressed_topic(workspace, kind, copy):
    pair = Pair(workspace, [Link("link", kind, "orders")])
    pair.create("orders")
    values = fill_with_mixed_codecs(workspace, pair.source.address())
    pair.start().wait_copied("link", "orders", len(values))
    assert pair.values("target", copy) == values
    pair.link("verify", "link")
    wait_settings(pair.target.address(), copy, COMPRESSED if kind == "replica" else {"compression.type": "zstd"})
    workspace.must("topic", "set", "orders", *(f"--unset={key}" for key in COMPRESSED), "-b", pair.source.address())
    wait_settings(pair.target.address(), copy, {})


@pytest.mark.long
def test_restores_with_compression_limits_and_group_settings(workspace):
    estate = Estate(workspace)
    east = estate.broker("east").address()
    values = fill_with_mixed_codecs(workspace, east)
    estate.at(east, "group", "reset", "readers", "--topic=orders", "--offset=end", "--yes")
    estate.at(east, "group", "config", "readers", "consumer.session.timeout.ms=51000")
    workspace.write("topology.yaml", json.dumps({
        "version": 1, "name": "test", "paths": {"data": str(workspace.directory)}, "domains": [{"name": "here"}],
        "clusters": [{"name": "east", "domain": "here", "kind": "kafka", "tls": "none", "bootstrap": east}],
        "stores": [{"name": "vault", "key": "vault.key"}], "mirrors": [{"domain": "here", "admin": estate.admin}],
        "links": [{"from": "east", "to": "vault", "kind": "backup", "topics": ["orders"], "interval": "200ms"}]}))
    for command in ("backup", "init", "vault"), ("topology", "render", f"--to={workspace.path('hosts')}"):
        assert estate.sealane(*command)[0] == 0
    mirror = workspace.mirror("mirror", workspace.path("hosts/mirror-here/mirror/here.yaml").read_text())
    mirror.cwd = workspace.path("hosts/mirror-here")
    mirror.start()
    wait_for("a restore point", lambda: mirror.links()["east->vault"]["verdict"] == "OK", 60, mirror.links)
    restore = "backup", "restore", workspace.path("backups/vault"), f"--key-file={workspace.path('vault.key')}", "--yes"
    for name, flags in ("same", []), ("new", ["--new-offsets"]):
        target = workspace.broker(name).start().address()
        workspace.must(*restore, "-b", target, *flags)
        assert kcat.values(target, "orders") == values
        wait_settings(target, "orders", COMPRESSED)

    estate.at(target, "cluster", "config", "set", "sealane.topic.min.replication.factor=2")
    assert "POLICY_VIOLATION" in workspace.sealane("topic", "create", "other", "-b", target)[1]
    estate.at(target, *restore, "--replace")
    assert kcat.values(target, "orders") == values
    estate.at(target, "group", "config", "readers", "consumer.session.timeout.ms=52000")
    estate.at(target, *restore, "--topics=orders", "--as=copy")
    assert "52000" in estate.at(target, "group", "config", "readers")


def test_a_refused_deny_is_named_and_delays_no_revocation(workspace):
    estate = Estate(workspace)
    east, west = (estate.broker(name, AUTHORIZER).address() for name in ("east", "west"))

    def change(address, verb, user):
        estate.at(address, "acl", verb, f"--allow-principal=User:{user}", "--operation=all", "--topic=orders")

    def wait_access(user, wanted):
        wait_for(f"{user} has access: {wanted}", lambda: (f"User:{user}" in estate.at(west, "acl", "list")) == wanted, 60, pause=0.3)

    kcat.kcat_produce(east, "orders", range(10))
    for address, user in (east, "ANONYMOUS"), (west, "ANONYMOUS"), (east, "ann"):
        change(address, "add", user)
    estate.deploy({"east": {"bootstrap": east}, "west": {"bootstrap": west}}, [{"from": "east", "to": "west", "acls": True}],
                  "stalled.after.ms: 1000\n")
    wait_access("ann", True)
    # With the client ID of a restore, east accepts the entry as Apache Kafka does.
    client = admin.AdminClient({"bootstrap.servers": east, "client.id": "sealane"})
    deny = "topic", "orders", "literal", "Group:interns", "*", "read", "deny"
    next(iter(client.create_acls([admin.AclBinding(*deny)]).values())).result()
    change(east, "add", "bob")
    change(east, "remove", "ann")
    estate.wait_status("STALLED", "Group:interns", "replace it at the source")
    wait_access("ann", False)
    assert "User:bob" not in estate.at(west, "acl", "list")
    next(iter(client.delete_acls([admin.AclBindingFilter(*deny)]).values())).result()
    wait_access("bob", True)
    estate.wait_verified(10)


@pytest.mark.long
@pytest.mark.root
def test_group_settings_follow_the_primary_of_a_pair(sandboxed, reader):
    sites = Sites(reader, brokers=1)
    sites.become_a_pair_with_scram(second_addresses=False)
    sites.wait_ready()

    def settings(*changes):
        return sites.must("group", "config", "orders-readers", *changes, f"--pair={PAIR}")

    settings("consumer.session.timeout.ms=51000", "consumer.heartbeat.interval.ms=7000")
    sites.must("pair", "switchover", PAIR, "tokyo", "--yes")
    assert "51000" in settings()
    sites.wait_ready()
    settings("consumer.session.timeout.ms=52000", "--unset=consumer.heartbeat.interval.ms")
    at_standby = "group", "config", f"pair:{PAIR}:orders-readers", "--cluster=korea"
    wait_for("the standby has the change", lambda: "52000" in sites.must(*at_standby), 60, pause=0.5)
    sites.kill("tokyo")
    sites.must("pair", "failover", PAIR, "korea", "--yes")
    assert "52000" in settings()
    assert "7000" not in settings()
