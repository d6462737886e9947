"""Stores behind NAT feed a hub, whose operator reaches none of them."""
import datetime
import json
import shutil

import pytest
import yaml
from harness.fleet import Fleet
from harness.waiting import wait_for


def test_the_hub_knows_how_its_stores_stand(workspace):
    fleet = Fleet(workspace, 3)

    def ask(*words):
        return json.loads(workspace.must(*words, fleet.outside, "--output=json"))

    def link(site):
        return ask("link", "status", f"--link={site}->hub")["links"][0]

    origins = ("topic", "origins", "sales", "--cluster=hub")
    workspace.must("topic", "create", "sales", "--partitions=4", "--cluster=hub", fleet.outside)
    fleet.open_store("1", 10)
    _, second = fleet.open_store("2", 20)
    sites = ask(*origins, "--wait-until=now", "--skip=3", "--timeout=50s")["sites"]
    assert {one["site"]: one["arrived"] for one in sites} == {"1": 10, "2": 20, "3": None}
    code, output = workspace.sealane(*origins, "--wait-until=2020-01-01T00:00Z", "--timeout=1ms", fleet.outside)
    assert code == 4 and ": 3; wait longer" in output, output
    never = [line for line in fleet.mirror.admin("/metrics").splitlines()
             if line.startswith("sealane_mirror_complete_until") and line.endswith(" 0")]
    assert len(never) == 1 and 'site="3"' in never[0]
    assert fleet.mirror.admin("/metrics").count("sealane_mirror_peer_intermittent{") == 3

    lines = workspace.must("topic", "consume", "sales", "--cluster=hub", "--exit", "--origin", "--output=json", fleet.outside)
    records = [json.loads(line) for line in lines.splitlines()]
    assert len({one["partition"] for one in records}) == 2
    assert [(one["origin"]["site"], one["origin"]["offset"]) for one in records if one["value"] == "2"] == [("2", at) for at in range(20)]
    assert "3->hub: not verified" in workspace.must("link", "verify", fleet.inside)
    assert json.loads(workspace.must("link", "status", "--link=2->hub", "--output=json", fleet.inside))["links"][0]["lag"] == 0

    check = ask("domain", "check")
    assert check["verdict"] == "ISOLATED" and check["counts"]["behind_nat"] == 3
    assert [one["detail"] for one in check["attempts"] if one["result"] == "ALLOWED"] == [f"admitted to {site}->hub" for site in "123"]

    assert link("1")["verdict"] == "OK" and link("3")["verdict"] == "STALLED"
    second.kill()
    wait_for("an offline site", lambda: "2 is offline: no report since" in link("2")["cause"], why=lambda: link("2"))
    workspace.must("link", "status", "--link=2->hub", "--exit-code", fleet.outside)
    fleet.mirror.kill()
    assert workspace.sealane("link", "status", "--link=2->hub", "--exit-code", fleet.outside)[0] == 10


@pytest.mark.long
@pytest.mark.parametrize("route", ["mirrors", "mirrors with record rules", "tunnel"])
def test_a_restored_store_stays_in_its_partition(workspace, route):
    fleet = Fleet(workspace, 1, records=[{"key": "hash"}] if "rules" in route else None)
    complete = ("topic", "origins", "sales", "--cluster=hub", "--wait-until=now", "--timeout=50s", fleet.outside)
    workspace.must("topic", "create", "sales", "--partitions=7", "--cluster=hub", fleet.outside)
    broker, mirror = fleet.open_store("1", 5)
    broker.end()
    shutil.copytree(workspace.path("data/1-1"), workspace.path("snapshot"))
    broker.start()
    fleet.sell("1", 10)
    workspace.must(*complete)
    broker.end()
    shutil.rmtree(workspace.path("data/1-1"))
    workspace.path("snapshot").rename(workspace.path("data/1-1"))
    broker.start()
    fleet.sell("1", 2)
    renew = ("link", "renew", "1->hub", "--yes", fleet.outside)
    if route == "tunnel":
        mapped = f"127.1.0.1:{fleet.closed_port}="
        mirror.stop()
        code, output = workspace.sealane(*renew)
        assert code == 4 and "ssh -N -R 19093:" in output and mapped in output, output
        mirror.start()
        renew += (f"--address-map={mapped}127.1.0.1:{fleet.store_port}",)
    assert "resumes at offset 5 instead of 15" in workspace.must(*renew)
    workspace.must(*complete)
    partitions = workspace.must("topic", "consume", "sales", "--cluster=hub", "--exit", "--template=%p ", fleet.outside).split()
    assert partitions == partitions[:1] * 17 and partitions[0] != "0"


@pytest.mark.long
def test_a_store_with_the_disk_of_another_is_refused_until_it_is_replaced(workspace):
    fleet = Fleet(workspace, 2)
    complete = ("topic", "origins", "sales", "--cluster=hub", "--wait-until=now", "--timeout=50s", fleet.outside)
    renew = ("link", "renew", "2->hub", "--yes", fleet.outside)

    def wait_broken(cause):
        def status():
            return workspace.sealane("link", "status", "--link=2->hub", fleet.outside)[1]
        wait_for(cause, lambda: cause in status(), why=status)

    def replace_disk(broker, records):
        broker.end()
        shutil.rmtree(workspace.path("data/2-1"))
        broker.start()
        workspace.must("topic", "create", "sales", "--partitions=1", "--cluster=2", fleet.inside)
        fleet.sell("2", records)

    workspace.must("topic", "create", "sales", "--partitions=1", "--cluster=hub", fleet.outside)
    first, _ = fleet.open_store("1", 2)
    workspace.must(*complete, "--skip=2")
    first.end()
    for copy in ("data/2-1", "image"):
        shutil.copytree(workspace.path("data/1-1"), workspace.path(copy))
    first.start()
    second = fleet.start_broker("2")
    fleet.sell("2", 10)
    fleet.start_mirror("2")
    wait_broken("have the same cluster ID")
    replace_disk(second, 1)
    workspace.must(*complete)

    second.end()
    shutil.rmtree(workspace.path("data/2-1"))
    workspace.path("image").rename(workspace.path("data/2-1"))
    second.start()
    code, output = workspace.sealane(*renew)
    assert code != 0 and "have the same cluster ID" in output, output
    replace_disk(second, 3)
    wait_broken("link renew")
    workspace.must(*renew)
    fleet.sell("1", 1)
    workspace.must(*complete)
    assert "".join(workspace.must("topic", "consume", "sales", "--cluster=hub", "--exit", "--template=%s",
                                  fleet.outside).split()) == "1122221"


@pytest.mark.long
def test_the_hub_knows_what_a_store_filters_and_whether_its_files_are_current(workspace):
    fleet = Fleet(workspace, 1, records=[{"where": {"part": "value", "in": ["kept"]}, "key": "hash"}])
    workspace.must("topic", "create", "sales", "--partitions=7", "--cluster=hub", fleet.outside)
    fleet.open_store("1", 3)

    def figures():
        site, = json.loads(workspace.must("topic", "origins", "sales", "--cluster=hub", "--wait-until=now", "--timeout=50s",
                                          "--output=json", fleet.outside))["sites"]
        return site["arrived"], site["lost"], site["filtered_at_most"]

    assert figures() == (0, 0, 3)
    since = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds")
    workspace.must("topic", "produce", "sales", "--cluster=1", fleet.inside, stdin="no\nkept\nno\nkept\nno\n")
    fleet.sell("1", 4)
    assert figures() == (2, 0, 10)
    verdict, = json.loads(workspace.must("link", "verify", f"--since={since}", "--output=json", fleet.inside))["links"][0]["partitions"]
    assert (verdict["equal"], verdict["filtered"], verdict["behind"]) == (2, 7, 0)

    assert "than the topology" not in workspace.must("link", "status", fleet.outside)
    workspace.write("hash.key", "b" * 32)
    workspace.write("outside.yaml", workspace.path("outside.yaml").read_text().replace('"sales*"', '"sales*", returns'))
    output = workspace.sealane("link", "status", fleet.outside)[1]
    assert "1 replicates other topics" in output and output.count("1 uses another hash key") == 1, output
    fleet.mirror.kill()
    assert workspace.sealane("link", "status", fleet.outside)[1].count("warning: 1 uses another hash key") == 1


@pytest.mark.long
def test_plan_waits_for_offline_sites_together(workspace):
    """Each login hangs until all twelve have begun."""
    workspace.path("logins").mkdir()
    login = f"cd {workspace.path('logins')}; touch $0; until [ $(ls | wc -l) = 12 ]; do sleep 0.5; done; echo >>../overlapped; exit 1"
    file = workspace.write("ships.yaml", json.dumps({
        "version": 1, "name": "sea", "reach": ["sh", "-c", login, "{host}"],
        "fleets": [{"sites": [str(number) for number in range(1, 13)], "cluster": {"intermittent": True, "hosts": ["127.1.0.{site}"]}}]}))
    workspace.must("domain", "init", f"--topology={file}")
    assert "Skipped, because they are offline" in workspace.must("topology", "plan", f"--topology={file}")
    assert workspace.path("overlapped").read_text() == "\n" * 12


@pytest.mark.long
def test_apply_skips_only_an_intermittent_site(reader):
    clusters = [{"name": name, "domain": name,
                 "brokers": [{"id": 1, "admin": "127.0.0.1:9644", "listeners": [{"name": "tls", "advertised": f"{name}:9093"}]}]}
                for name in ("hub", "ship")]  # fmt: skip
    clusters[1]["topics"] = [{"name": "sales"}]
    file = reader.hosts.topology(json.dumps({"version": 1, "name": "sea", "domains": [{"name": "hub"}, {"name": "ship"}],
                                             "clusters": clusters}))
    (reader.hosts.root / "ship").rmdir()
    reader.write("topology.yaml", yaml.safe_dump(file))
    reader.do("export SEALANE_TOPOLOGY=topology.yaml && sealane domain init")
    assert reader.terminal.type("sealane topology plan")[0] == 4
    file["clusters"][1]["intermittent"] = True
    reader.write("topology.yaml", yaml.safe_dump(file))
    assert "Skipped, because they are offline" in reader.do("sealane topology apply --yes")
    reader.hosts.add("ship")
    reader.do("sealane topology apply --yes && sealane topic describe sales --cluster=ship")


def test_a_removed_domain_returns_only_with_a_new_ca_or_when_it_is_readmitted(reader):
    clusters = [{"name": name, "domain": name, "intermittent": name == "ship",
                 "brokers": [{"id": 1, "admin": "127.0.0.1:9644", "listeners": [{"name": "tls", "advertised": f"{name}:9093"}]}]}
                for name in ("hub", "ship")]  # fmt: skip
    hub, ship, apps = {"name": "hub"}, {"name": "ship"}, {"name": "apps"}
    renamed = {"name": "shop", "secrets": "pki/apps"}
    file = reader.hosts.topology(json.dumps({"version": 1, "name": "sea", "domains": [hub, ship], "clusters": clusters}))
    (reader.hosts.root / "ship").rmdir()

    def apply(*domains, flags="", code=0):
        edit = {"domains": [hub, *domains], "clusters": file["clusters"][:1 + (ship in domains)]}
        reader.write("topology.yaml", yaml.safe_dump(file | edit))
        ended, output = reader.terminal.type(f"sealane domain init; sealane topology apply --yes {flags}")
        assert ended == code, output
        return output

    reader.do("export SEALANE_TOPOLOGY=topology.yaml")
    apply(ship, apps)
    assert "old certificates" not in apply(ship, renamed)
    reader.do("cp -a pki copy")
    assert "adding domain ship again" in apply()
    assert "old certificates" not in apply()
    assert "--readmit=ship" in apply(ship, code=78)
    assert "--readmit=apps" in apply(ship, apps, flags="--readmit=ship", code=78)
    assert "has no domain sheep" in apply(ship, flags="--readmit=sheep", code=78)
    assert "admitted again" in apply(ship, flags="--readmit=ship")
    apply(ship)
    reader.do("diff -r pki copy")

    # The CA is remembered even if its folder is gone before the removal, and after its replacement.
    reader.do("mv pki/ship lost")
    apply()
    apply(ship)
    reader.do("mv pki current && mv copy pki")
    assert "--readmit=ship" in apply(ship, code=78)


@pytest.mark.long
def test_plan_names_the_effects_of_changed_record_rules(reader):
    clusters = [{"name": name, "domain": name,
                 "brokers": [{"id": 1, "admin": "127.0.0.1:9644", "listeners": [{"name": "tls", "advertised": f"{name}:9093"}]}]}
                for name in ("hub", "ship")]  # fmt: skip
    clusters[1]["intermittent"] = True
    ends = {"from": "ship", "to": "hub", "topics": ["sales*"]}
    file = reader.hosts.topology(json.dumps({
        "version": 1, "name": "sea", "domains": [{"name": "hub"}, {"name": "ship"}], "clusters": clusters,
        "mirrors": [{"domain": name, "host": name, "address": "0.0.0.0:9790"} for name in ("hub", "ship")],
        "crossings": [ends | {"why": "reports", "records": {"key": "drop"}}], "links": [ends | {"kind": "aggregate", "dial": "source"}]}))
    (reader.hosts.root / "ship").rmdir()

    def plan(**rule):
        file["crossings"][0]["records"] |= rule
        reader.write("topology.yaml", yaml.safe_dump(file))
        return reader.terminal.type("sealane topology plan")[1]

    reader.write("topology.yaml", yaml.safe_dump(file))
    reader.do("export SEALANE_TOPOLOGY=topology.yaml && sealane domain init && sealane topology apply --yes")
    assert "Effects" not in plan()
    output = plan(headers=["region"])
    assert "Replication stops until" in output and "WITHOUT" not in output, output
    assert "T065" in plan(topics=["sales.*"])
    del file["crossings"][0]["records"]
    reader.write("topology.yaml", yaml.safe_dump(file))
    assert "cross WITHOUT record rules from now on: ship->hub" in reader.terminal.type("sealane topology plan")[1]

    assert "old certificates" not in output
    only_hub = {key: file[key][:1] for key in ("domains", "clusters")}
    reader.write("topology.yaml", yaml.safe_dump(file | only_hub | {"mirrors": [], "crossings": [], "links": []}))
    output = reader.terminal.type("sealane topology plan")[1]
    assert "adding domain ship again would admit its old certificates" in output, output
