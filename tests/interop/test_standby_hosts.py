"""Rehearses, fails over, applies and salvages on a primary and a standby that `topology apply` has deployed."""
import pytest
from harness.checks import unmatched
from harness.sites import Sites

LINK = "'korea->tokyo'"


@pytest.fixture
def sites(sandboxed, reader):
    sites = Sites(reader, brokers=1)
    for entry in sites.topology["crossings"] + sites.topology["links"]:
        entry["topics"] = ["orders*", "drill.*"]
    want(sites, {"name": "orders", "partitions": 1}, {"name": "orders-state", "config": {"cleanup.policy": "compact"}})
    sites.apply()
    reader.until("sealane topic list --cluster=tokyo", "^orders-state ")
    return sites


def want(sites, *topics):
    sites.topology["clusters"][0]["topics"] = list(topics)
    sites.save()


def expect(sites, words, wanted_code, *patterns):
    code, output = sites.reader.terminal.type(f"sealane {words}")
    assert (code, unmatched(output, patterns)) == (wanted_code, []), output


def produce(sites, cluster, topic, lines):
    sites.reader.do(f"printf '%s\\n' {lines} | sealane topic produce {topic} --cluster={cluster} --key-separator=:")


def rehearse(sites):
    sites.reader.do("sealane domain issue korea billing reports stale && sealane domain issue tokyo billing")
    sites.reader.do("cp pki/korea/stale.* pki/tokyo/")
    expect(sites, f"drill run --rehearse --link={LINK}", 3, r"FAILED +tokyo refuses \S*pki/tokyo/stale.crt",
           r"warning +tokyo refuses \S*pki/korea/reports.crt", "ok +tokyo accepts the client certificates of billing, client",
           "off site +unknown")  # fmt: skip


def apply_without_the_old_primary(sites):
    sites.reader.do(f"sealane link pause {LINK}")
    produce(sites, "korea", "orders", "a:1 b:2 c:3")
    produce(sites, "korea", "orders-state", "count:1 other:1")
    with sites.powered_off("korea"):
        expect(sites, "topology apply --yes", 4, r"korea-1 on \S+: its host does not answer")
        sites.reader.do(f"sealane link failover {LINK} --yes")
        want(sites, {"name": "orders", "partitions": 2}, {"name": "orders-new"}, {"name": "local"})
        expect(sites, "topology apply --yes", 4, "tokyo: ~ topic orders: 1 partition -> 2: done",
               r"tokyo: \+ topic orders-new: done",
               "the topics and quotas of korea: it does not answer")  # fmt: skip
    expect(sites, "topology apply --yes", 0, r"korea-1 on \S+: done", r"korea: \+ topic local: done")
    expect(sites, "topology drift", 0, "^0 differences")


def salvage(sites):
    produce(sites, "tokyo", "orders-state", "count:9")
    expect(sites, f"salvage produce {LINK} --topic=orders --offset=1 --until=2 --yes", 0, "^1 records written to tokyo")
    sites.reader.do(f"sealane link rejoin {LINK} --yes")
    expect(sites, f"salvage list {LINK}", 0, r"^orders-0 +0 +2 +3 .* 1 +1 +korea/salvage.orders",
           "^5 records of korea that tokyo never got")
    expect(sites, f"salvage read {LINK} --topic=orders --offset=2", 0, r'^{"topic":"orders","partition":0,"offset":2,.*"headers":\[\]}')
    expect(sites, f"salvage produce {LINK} --yes", 0, "orders-state-0: 1 records left out", "keys such as count",
           "^3 records written to tokyo; 1 were written before")  # fmt: skip
    expect(sites, f"salvage produce {LINK} --overwrite --yes", 0, "^1 records written to tokyo")
    expect(sites, f"salvage list {LINK} --until=yesterday", 78, "--until is an offset or a time")


@pytest.mark.smoke
def test_rehearsal_failover_and_salvage(sites):
    rehearse(sites)
    apply_without_the_old_primary(sites)
    salvage(sites)


@pytest.mark.long
def test_apply_removes_a_vote_before_it_shortens_the_list_of_voters(sandboxed, reader):
    sites = Sites(reader, brokers=1)
    korea = sites.topology["clusters"][0]
    del sites.topology["links"], sites.topology["crossings"], sites.topology["mirrors"]
    tokyo = sites.topology["clusters"].pop()
    korea["brokers"].append(tokyo["brokers"][0] | {"id": 2})
    korea["voters"] = [1, 2]
    sites.issue_certificates()
    sites.apply()
    korea["voters"] = [1]
    sites.save()
    expect(sites, "topology apply --yes", 0, r"remove broker 2 from the voters of korea: done\s+restart korea-1")
    expect(sites, "cluster health --cluster=korea --exit-when-healthy", 0)
