"""A stock consumer moves between two regions that aggregate the same sites, also after one is lost and rebuilt."""
import contextlib
import datetime
import json
import re
import secrets
import shutil

import confluent_kafka as ck
import pytest
from harness import kcat
from harness.processes import Daemon, free_ports
from harness.waiting import wait_for

SITES, REGIONS, TRIPS = ("seoul", "osaka"), ("korea", "japan"), ck.TopicPartition("trips", 0)


class Regions:
    def __init__(self, space, behind=()):
        self.space, self.written, self.daemons = space, [], {}
        addresses = iter(f"127.0.0.1:{port}" for port in free_ports(9 + 2 * len(behind)))
        self.at = {name: next(addresses) for name in SITES + REGIONS + behind}
        links = [{"from": site, "to": region, "kind": "aggregate"} for site in SITES for region in REGIONS]
        links += [{"from": region, "to": last, "kind": "aggregate"} for region in REGIONS for last in behind]
        links += [{"from": one, "to": other, "kind": "groups", "groups": ["billing", "drill.*"]} for one, other in (REGIONS, REGIONS[::-1])]
        self.topology = space.write("topology.yaml", json.dumps({
            "version": 1, "name": "regions", "paths": {"data": str(space.directory), "run": str(space.directory)},
            "domains": [{"name": "here"}], "mirrors": [{"domain": "here", "admin": next(addresses)}],
            "clusters": [{"name": name, "domain": "here", "brokers": [{"id": 1, "listeners": [
                {"name": "tls", "address": next(addresses)}, {"name": "plain", "tls": "none", "address": plain}]}]}
                for name, plain in self.at.items()],
            "links": [link | {"topics": ["trips"]} for link in links]}))
        for command in ("domain", "ca", "here"), ("domain", "issue", "here"), ("topology", "render", f"--to={space.path('hosts')}"):
            self.must(*command)
        for name in self.at:
            self.start(name, f"{name}-1", "sealane-broker", "broker.yaml")
        for site in SITES:
            self.must("topic", "create", "trips", "--partitions=1", f"--cluster={site}", "--timeout=60s")
        self.start("mirror", "mirror-here", "sealane-mirror", "mirror/here.yaml")

    def start(self, name, host, program, config):
        command = [self.space.binaries / program, f"--config={config}"]
        self.daemons[name] = self.space.add(Daemon(name, command, self.space.directory, cwd=self.space.path(f"hosts/{host}")))
        self.daemons[name].start()
        if name in self.at:
            self.daemons[name].wait_until(lambda: "1 brokers" in kcat.kcat(self.at[name], "-L", "-m", 1), 60)

    def restart_mirror_with(self, topology):
        self.space.write("topology.yaml", json.dumps(topology))
        self.daemons["mirror"].end()
        self.must("topology", "render", f"--to={self.space.path('hosts')}")
        self.daemons["mirror"].start()

    def must(self, *words):
        return self.space.must(*words, f"--topology={self.topology}")

    def status(self):
        return self.space.sealane("link", "status", f"--topology={self.topology}")[1]

    def write(self, site, *regions):
        """Writes ten records, and waits until these regions have them."""
        values = [f"{site}{len(self.written) + number}" for number in range(10)]
        kcat.kcat_produce(self.at[site], "trips", values)
        self.written += values
        for region in regions:
            self.wait_arrived(region, values)
        return values

    def wait_arrived(self, region, values):
        def has_all():
            return set(values) <= set(kcat.kcat_read(self.at[region], "trips", "-X", "fetch.wait.max.ms=10")[1])

        wait_for(f"{region} has the records", has_all, 60, self.status, pause=0.1)

    def consumer(self, region):
        settings = {"group.id": "billing", "enable.auto.commit": False, "auto.offset.reset": "earliest", "fetch.wait.max.ms": 10}
        return contextlib.closing(ck.Consumer(settings | {"bootstrap.servers": self.at[region]}))

    def read(self, region, count):
        with self.consumer(region) as consumer:
            consumer.assign([TRIPS])
            values = [record.value().decode() for record in consumer.consume(count, 60)]
            consumer.commit(asynchronous=False)
        return values

    def wait_resumes_at(self, region, value):
        with self.consumer(region) as consumer:
            def next_value():
                offset = consumer.committed([TRIPS], 60)[0].offset
                return offset >= 0 and kcat.kcat(self.at[region], "-C", "-t", "trips", "-o", offset, "-c", 1, "-e", "-q").strip()

            wait_for(f"the group resumes at {value}", lambda: next_value() == value, 60, lambda: (next_value(), self.status()), pause=0.2)


def test_a_group_moves_between_regions_without_skipping(workspace):
    regions = Regions(workspace)
    first = regions.write("seoul", *REGIONS)
    regions.must("link", "pause", "seoul->japan")
    seoul = regions.write("seoul", "korea")
    osaka = regions.write("osaka", *REGIONS)
    regions.must("link", "resume", "seoul->japan")
    regions.wait_arrived("japan", seoul)

    # Japan has the last two batches in the opposite order.
    assert regions.read("korea", 14) == first + seoul[:4]
    regions.wait_resumes_at("japan", osaka[0])
    reread = "billing would reread at most 4 records at japan"
    wait_for("the status has the count", lambda: reread in regions.status(), 60, regions.status, pause=0.2)
    drill = regions.must("drill", "run", "--link=korea->japan")
    print(regions.status(), drill, regions.must("link", "verify"))
    assert reread in drill
    assert "would miss" not in regions.status()
    assert "skips no record" in drill

    assert regions.read("japan", 16) == osaka + seoul[:6]
    regions.wait_resumes_at("korea", seoul[6])
    assert regions.read("korea", 14) == seoul[6:] + osaka
    last = regions.write("osaka", *REGIONS)
    regions.wait_resumes_at("japan", last[0])

    assert all("drill." not in regions.must("group", "list", f"--cluster={region}") for region in REGIONS)

    # The group has committed last at the region that is lost.
    regions.daemons["korea"].kill()
    shutil.rmtree(workspace.path("korea-1"))
    regions.daemons["korea"].start()
    regions.wait_arrived("korea", regions.written)
    regions.wait_resumes_at("korea", last[0])
    assert regions.read("japan", 3) == last[:3]
    regions.wait_resumes_at("korea", last[3])


def test_a_rebuilt_region_is_refilled_from_its_sibling(workspace):
    regions = Regions(workspace)
    expired = regions.write("seoul", *REGIONS)
    assert regions.read("korea", 4) == expired[:4]
    regions.wait_resumes_at("japan", expired[4])
    regions.must("topic", "trim", "trips", "--offset=end", "--cluster=seoul", "--yes")
    regions.daemons["korea"].kill()
    shutil.rmtree(workspace.path("korea-1"))
    kept = regions.write("seoul", "japan")

    topology = json.loads(workspace.path("topology.yaml").read_text())
    refill = {"from": "japan", "to": "korea", "kind": "aggregate", "topics": ["trips"], "refill": True}
    regions.restart_mirror_with(topology | {"links": [*topology["links"], refill]})
    regions.start("korea", "korea-1", "sealane-broker", "broker.yaml")
    regions.wait_resumes_at("korea", expired[4])
    wait_for("the status is OK", lambda: workspace.sealane("link", "status", "--exit-code", f"--topology={regions.topology}")[0] == 0,
             90, regions.status, pause=1)
    regions.restart_mirror_with(topology)

    last = regions.write("seoul", *REGIONS)
    assert kcat.kcat_read(regions.at["korea"], "trips")[1] == expired + kept + last
    assert regions.read("korea", 26) == expired[4:] + kept + last
    regions.must("link", "verify", "seoul->korea")

    # A link that runs already does not wait for a refill, even if the sibling is down.
    regions.must("topic", "origins", "trips", "--cluster=korea", "--wait-until=now", "--timeout=60s")
    regions.daemons["japan"].kill()
    regions.restart_mirror_with(topology | {"links": [*topology["links"], refill | {"name": "late"}]})
    regions.write("seoul", "korea")


@pytest.mark.long
def test_the_status_advises_to_wait_for_a_refill(workspace):
    regions = Regions(workspace)
    for _ in range(3):
        kcat.kcat_produce(regions.at["osaka"], "trips", [secrets.token_hex(500) for _ in range(300)])
    regions.write("osaka", *REGIONS)
    regions.daemons["korea"].kill()
    shutil.rmtree(workspace.path("korea-1"))
    topology = json.loads(workspace.path("topology.yaml").read_text())
    refill = {"from": "japan", "to": "korea", "kind": "aggregate", "topics": ["trips"], "refill": True, "bandwidth": "4KiB/s"}
    regions.restart_mirror_with(topology | {"links": [*topology["links"], refill]})
    regions.start("korea", "korea-1", "sealane-broker", "broker.yaml")

    def advice():
        return workspace.run(workspace.binaries / "sealane", "status", f"--topology={regions.topology}")[1]

    wait_for("the advice to wait", lambda: "Next:      Wait until korea is refilled" in advice(), 60, advice, pause=1)
    print(advice())
    # Waiting does not help once the refill has stopped.
    regions.daemons["japan"].kill()
    wait_for("the advice to start japan", lambda: "Next:      Start japan" in advice(), 60, advice, pause=1)


@pytest.mark.long
def test_verify_finds_a_difference_from_the_copy_of_another_path(workspace):
    regions = Regions(workspace, behind=("global",))
    regions.write("seoul", "global", *REGIONS)
    regions.must("link", "pause", "japan->global")
    regions.write("seoul", "global", *REGIONS)
    regions.daemons["japan"].end()
    [segment] = workspace.directory.glob("japan-1/**/trips-0/*.log")
    # Adding the polynomial of CRC-32C keeps the batch's checksum.
    altered = (int.from_bytes(b"seoul15", "little") ^ 0x105EC76F1).to_bytes(7, "little")
    segment.write_bytes(segment.read_bytes().replace(b"seoul15", altered))
    regions.daemons["japan"].start()
    regions.must("link", "resume", "japan->global")

    def verify(link):
        return workspace.sealane("link", "verify", link, f"--topology={regions.topology}")[1]

    wait_for("a difference", lambda: "the copy that another link has delivered" in verify("japan->global"), 60,
             lambda: verify("japan->global"), pause=1)
    assert verify("korea->global").split()[-3:] == ["20", "0", "0"]
    assert verify("japan->global").count("pass --since") == 1
    since = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds")
    regions.write("seoul", "global", *REGIONS)
    regions.must("link", "verify", "japan->global", f"--since={since}")


@pytest.mark.long
def test_records_that_a_site_lost_and_only_one_region_has_are_reported(workspace):
    regions = Regions(workspace, behind=("global",))
    first = regions.write("seoul", "global", *REGIONS)
    for link in "seoul->japan", "korea->global":
        regions.must("link", "pause", link)
    seoul = regions.daemons["seoul"]
    seoul.end()
    shutil.copytree(workspace.path("seoul-1"), workspace.path("snapshot"))
    seoul.start()
    regions.wait_arrived("seoul", first)
    regions.write("seoul", "korea")
    seoul.end()
    shutil.rmtree(workspace.path("seoul-1"))
    workspace.path("snapshot").rename(workspace.path("seoul-1"))
    seoul.start()
    regions.wait_arrived("seoul", first)
    wait_for("a broken link", lambda: "BROKEN" in regions.status(), 60, regions.status, pause=0.5)
    code, output = workspace.sealane("drill", "run", "--link=japan->korea", f"--topology={regions.topology}")
    assert code != 0 and "seoul->korea is BROKEN" in output, output
    regions.must("link", "renew", "seoul->korea", "--yes")
    regions.must("link", "resume", "seoul->japan")
    regions.write("seoul", "global", *REGIONS)
    regions.must("link", "resume", "korea->global")
    regions.read("korea", 5)
    regions.wait_resumes_at("japan", first[5])

    code, output = workspace.sealane("drill", "run", "--link=korea->japan", f"--topology={regions.topology}")
    assert code != 0 and "billing would miss up to 10 records that only korea has" in output, output
    assert "billing would miss up to 10 records that only korea has" in regions.status()
    code, output = workspace.sealane("link", "verify", "korea->global", f"--topology={regions.topology}")
    assert code != 0 and "its replacement arrived first" in output, output


@pytest.mark.long
@pytest.mark.parametrize("fate", ["rebuilt", "lost", "retired", "trimmed"])
def test_the_last_records_of_a_site_are_missed_only_once_they_cannot_arrive(workspace, fate):
    regions = Regions(workspace)
    first = regions.write("seoul", *REGIONS)
    regions.read("korea", 5)
    regions.wait_resumes_at("japan", first[5])
    # Japan has earlier records of seoul, and none of osaka.
    for site in SITES:
        regions.must("link", "pause", f"{site}->japan")
        regions.write(site, "korea")
    assert "would miss" not in regions.status()

    if fate == "rebuilt":
        regions.daemons["seoul"].kill()
        shutil.rmtree(workspace.path("seoul-1"))
        regions.start("seoul", "seoul-1", "sealane-broker", "broker.yaml")
        regions.must("topic", "create", "trips", "--partitions=1", "--cluster=seoul", "--timeout=60s")
        regions.must("link", "resume", "seoul->japan")
        wait_for("two broken links", lambda: regions.status().count("BROKEN") >= 2, 60, regions.status, pause=0.5)
        for region in REGIONS:
            regions.must("link", "renew", f"seoul->{region}", "--yes")
        regions.write("seoul", *REGIONS)
    elif fate == "lost":
        regions.daemons["seoul"].kill()
    elif fate == "retired":
        topology = json.loads(workspace.path("topology.yaml").read_text())
        topology["links"] = [link for link in topology["links"] if link["from"] != "seoul"]
        workspace.write("topology.yaml", json.dumps(topology))
    else:
        regions.must("topic", "trim", "trips", "--offset=end", "--cluster=seoul", "--yes")

    missed = "billing would miss up to 10 records that only korea has"
    assert missed in regions.status()
    code, output = workspace.sealane("drill", "run", "--link=korea->japan", f"--topology={regions.topology}")
    assert code != 0 and missed in output, output
    if fate in ("rebuilt", "retired"):
        def origins():
            return regions.must("topic", "origins", "trips", "--cluster=japan")

        wait_for("the old cluster's loss is a lower bound", lambda: "0 or more" in origins(), 60, origins, pause=0.5)
    regions.read("korea", 15)
    assert "would miss" not in regions.status()


@pytest.mark.long
def test_a_record_that_another_path_delivered_does_not_count_as_trimmed(workspace):
    regions = Regions(workspace, behind=("global",))
    regions.write("seoul", "global", *REGIONS)
    regions.must("link", "verify")
    regions.must("link", "pause", "japan->global")
    for cluster in "seoul", *REGIONS, "global":
        regions.must("topic", "trim", "trips", "--offset=end", f"--cluster={cluster}", "--yes")
    regions.write("seoul", "global", *REGIONS)
    regions.must("link", "resume", "japan->global")
    regions.must("link", "verify", "japan->global")
    # A link that delivers only duplicates stores its position every few seconds, and the status judges only what is below it.
    wait_for("the link has no lag", lambda: re.search(r"^japan->global +aggregate +\w+ +running +\d+ +0 ", regions.status(), re.M), 60)
    assert "has deleted" not in regions.status()
    regions.must("topic", "trim", "trips", "--offset=end", "--cluster=global", "--yes")
    assert "global has deleted unexpired records that japan has" in regions.status()


def test_verify_knows_that_two_paths_have_changed_their_rules_at_different_offsets(workspace):
    regions = Regions(workspace, behind=("world",))
    regions.write("seoul", *REGIONS, "world")
    regions.must("link", "pause", "seoul->japan")
    late = regions.write("seoul", "korea", "world")
    file = json.loads(regions.topology.read_text())
    for link in file["links"]:
        if link["from"] == "seoul":
            link["records"] = {"add_headers": {"name": "site", "value": "seoul"}}
    regions.topology.write_text(json.dumps(file))
    regions.daemons["mirror"].kill()
    regions.must("topology", "render", f"--to={workspace.path('hosts')}")
    regions.start("mirror", "mirror-here", "sealane-mirror", "mirror/here.yaml")
    regions.must("link", "resume", "seoul->japan")
    regions.wait_arrived("japan", late)
    regions.must("link", "pause", "korea->world")
    regions.write("seoul", *REGIONS, "world")
    partition = json.loads(regions.must("link", "verify", "japan->world", "--output=json", "--quiet"))["links"][0]["partitions"][0]
    assert partition["different"] == 0 and partition["under_earlier_rules"] >= 10 and partition["equal"] >= 10
