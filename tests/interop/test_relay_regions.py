"""Regions whose topics refuse producers: their salvage, and what `sealane topic origins` says about them."""
import re

import pytest

TOPOLOGY = """\
version: 1
name: retail
domains: [{name: hq}, {name: apps}]
clusters:
  - {name: seoul, domain: hq, hosts: [s]}
  - {name: east, domain: hq, hosts: [e]}
  - {name: west, domain: hq, hosts: [w]}
  - {name: westb, domain: hq, hosts: [b]}
  - {name: global, domain: hq, hosts: [g]}
pairs:
  - {name: wp, clusters: [west, westb], topics: [trips], clients: {domain: apps}}
links:
  - {from: seoul, to: east, kind: aggregate, topics: [trips], topic_config: {override: {sealane.relay.only: true}}}
  - {from: seoul, to: wp, kind: aggregate, topics: [trips], topic_config: {override: {sealane.relay.only: true}}}
  - {from: east, to: global, kind: aggregate, topics: [trips]}
  - {from: wp, to: global, kind: aggregate, topics: [trips]}
"""


def expect_numbers(reader, cluster, *numbers):
    reader.until(f"kcat ${cluster.upper()}_KCAT -C -t trips -e -q | xargs", "^" + " ".join(map(str, numbers)) + "$")


def start(reader):
    reader.write("topology.yaml", TOPOLOGY)
    reader.do('sealane demo up --topology=topology.yaml --quiet && eval "$(sealane demo env)"')
    reader.do("sealane topic create trips --cluster=seoul --partitions=1 && seq 10 | sealane topic produce trips --cluster=seoul")
    for cluster in ("east", "westb", "global"):
        expect_numbers(reader, cluster, *range(1, 11))


def recreate_topic(reader):
    reader.do("sealane topic delete trips --cluster=seoul --yes && sealane topic create trips --cluster=seoul --partitions=1")


def renew_links(reader):
    for link in ("seoul->east", "seoul->west"):
        reader.until("grep TOPIC_RECREATED demo/mirrors/hq/log", f"topic stopped link={link} ")
        reader.do(f"sealane link renew '{link}' --yes")


def origins_now(reader, cluster):
    reader.do(f"sealane topic origins trips --cluster={cluster} --wait-until=now --timeout=90s")
    return reader.do(f"sealane topic origins trips --cluster={cluster}")


@pytest.mark.long
def test_the_salvage_of_a_region_reaches_the_next_tier_once(reader):
    start(reader)
    reader.do("for link in 'west->westb' 'west->global' 'seoul->east'; do sealane link pause $link; done")
    reader.do("seq 11 20 | sealane topic produce trips --cluster=seoul")
    expect_numbers(reader, "west", *range(1, 21))
    reader.do("sealane demo kill west")
    recreate_topic(reader)
    reader.do("sealane failover wp westb --yes")
    reader.terminal.type("sealane demo up --quiet")
    reader.do("sealane rejoin wp --yes")
    reader.do("for link in 'west->global' 'seoul->east'; do sealane link resume $link; done")
    renew_links(reader)
    reader.until("sealane status", "10 records wait in the salvage.*sealane salvage produce 'west->westb'")

    assert "sealane topic origins trips --cluster=westb" in reader.do("sealane salvage list 'west->westb'")
    assert "10 records written to westb" in reader.do("sealane salvage produce 'west->westb' --yes")
    assert "0 records written to westb; 10 were" in reader.do("sealane salvage produce 'west->westb' --yes")
    for cluster in ("westb", "west", "global"):
        expect_numbers(reader, cluster, *range(1, 21))
    assert "salvage" not in reader.do("sealane status")
    assert "POLICY_VIOLATION" in reader.terminal.type("echo 21 | sealane topic produce trips --cluster=westb")[1]
    reader.until("sealane topic origins trips --cluster=global", r"^west +10 +0 +0 +relay only")


@pytest.mark.long
def test_records_that_a_region_has_deleted_count_for_their_site(reader):
    start(reader)

    def rebuild_global():
        reader.do('sealane demo kill global && rm -r demo/clusters/global/data && sealane demo up --quiet')

    def trim(cluster):
        end = reader.do(f"kcat ${cluster.upper()}_KCAT -Q -t trips:0:-1").split()[-1]
        reader.do(f"sealane topic trim trips --cluster={cluster} --offset={end} --yes")

    trim("seoul")
    trim("east")
    rebuild_global()
    expect_numbers(reader, "global", *range(1, 11))
    origins = origins_now(reader, "global")
    assert re.search(r"^seoul +10 +0 +0 ", origins, re.M), origins
    assert re.search(r"^east +0 +0 +0 +relay only", origins, re.M), origins

    trim("west")
    rebuild_global()
    origins = origins_now(reader, "global")
    assert re.search(r"^seoul +0 +0 to 10 +0 ", origins, re.M), origins
    assert len(re.findall(r"^(east|west) +0 +0 +0 +relay only", origins, re.M)) == 2, origins


@pytest.mark.long
def test_a_region_names_the_site_and_every_cluster_that_has_what_it_lacks(reader):
    start(reader)
    reader.do("sealane link pause 'seoul->east' && seq 11 20 | sealane topic produce trips --cluster=seoul")
    expect_numbers(reader, "global", *range(1, 21))
    recreate_topic(reader)
    reader.do("sealane link resume 'seoul->east'")
    renew_links(reader)
    origins = origins_now(reader, "east")
    assert "east lacks up to 10 records that seoul no longer has; they have reached west and global" in origins
    # The new topic has no record yet.
    assert re.search(r"^seoul +20 +0 or more ", origins_now(reader, "global"), re.M)
