"""Gives one topic of a replica link a primary of its own, by following the steps that `--topic` prints."""
import re

import pytest
import yaml

SITES = {"east": "127.0.0.21", "west": "127.0.0.22"}
pytestmark = pytest.mark.long


def refusal(reader, command):
    code, output = reader.terminal.type(command)
    assert code != 0, output
    return output.replace("\r", "")


def accepts(reader, cluster, topic, value):
    return reader.terminal.type(f"echo {value} | sealane topic produce {topic} --cluster={cluster} --timeout=3s")[0] == 0


@pytest.fixture
def file(sandboxed, reader):
    """Deploys both replica links with the primary east, and returns the topology as data."""
    reader.do("sealane init replica " + " ".join(f"{name}={host}" for name, host in SITES.items()) + " --topics='orders,pay*'")
    file = yaml.safe_load((reader.work / "topology.yaml").read_text())
    file["paths"] = {"data": reader.local("/var/lib/sealane"), "run": reader.local("/run/sealane")}
    for cluster in file["clusters"]:
        host = cluster.pop("hosts")[0]
        reader.hosts.add(host)
        cluster["brokers"] = [{"id": 1, "host": host, "data_dir": str(reader.work / cluster["name"])}]
        cluster["options"] = {"offsets.topic.num.partitions": 2}
    reader.write("topology.yaml", yaml.safe_dump(file))
    reader.do("export SEALANE_TOPOLOGY=topology.yaml && sealane domain init && sealane apply --yes")
    reader.do("sealane topic create orders pay --cluster=east && seq 5 | sealane topic produce pay --cluster=east")
    for topic in "orders", "pay":
        reader.do(f"sealane group reset billing --topic={topic} --offset=end --cluster=east --yes")
    reader.until("sealane status", r"^east->west +replica +OK +running +\d+ +0 +2\b")
    return file


def apply_as_printed(reader, file, steps):
    """Takes the first two steps, and returns the commands of the other two."""
    [narrowed] = re.findall(r"(?m)^ +topics: (.*)", steps)
    copies = [link | yaml.safe_load(keys) for link in file["links"] for keys in re.findall(rf"(?m)^ +{link['from']}->\S+: (.*)", steps)]
    file["links"] = [link | {"topics": yaml.safe_load(narrowed)} for link in file["links"]] + copies
    reader.write("topology.yaml", yaml.safe_dump(file))
    apply, *others = re.findall(r"(?m): (sealane .*)", steps)
    reader.do(f"{apply} --yes")
    return others


@pytest.mark.parametrize("has_moved", [False, True])
def test_one_topic_switches_over(reader, file, has_moved):
    old, new = ("west", "east") if has_moved else ("east", "west")
    if has_moved:
        reader.do("sealane switchover east:west --yes && sealane status --exit-when-healthy")
    assert "without --topic" in refusal(reader, f"sealane switchover {old}:{new} --topic='*' --yes")
    assert "no topic that --topic selects" in refusal(reader, f"sealane switchover {old}:{new} --topic=bills --yes")
    steps = refusal(reader, f"sealane switchover {old}:{new} --topic=pay --yes")
    assert "group billing also reads orders" in steps
    delete, switchover = apply_as_printed(reader, file, steps)

    # The old copy is outdated now. Only its deletion is advised, and no switchover makes it writable.
    assert accepts(reader, old, "pay", 6)
    reader.until("sealane status", f"^Next: (?s:.*){delete}")
    status = reader.do("sealane status")
    assert re.search(f"pay-to-{old} .*idle: the primary is {old}", status)
    assert f"--cluster={old}" not in status
    assert delete in refusal(reader, f"sealane switchover {old}:{new} --yes")
    assert delete in refusal(reader, f"{switchover} --yes")
    assert delete in refusal(reader, f"sealane failover {old}:{new} --force </dev/null")

    reader.do(f"{delete} --yes && sealane status --exit-when-healthy --timeout=1m && {switchover} --yes")
    assert [accepts(reader, cluster, topic, 7) for topic in ("pay", "orders") for cluster in (old, new)] == [False, True, True, False]
    reader.do("sealane status --exit-when-healthy --timeout=1m && sealane link verify")
    for cluster in SITES:
        reader.expect(f"sealane topic consume pay --cluster={cluster} --exit | xargs", "1 2 3 4 5 6 7")
    assert re.search(r"(?m)^pay +0 +5 +7 ", reader.do(f"sealane group describe billing --cluster={new}"))

    # The other topics still switch over, and the topic can return.
    reader.do(f"sealane switchover {old}:{new} --yes && sealane switchover pay-to-{old} --yes")
    assert [accepts(reader, cluster, topic, 8) for topic in ("pay", "orders") for cluster in (old, new)] == [True, False, False, True]
    reader.do("sealane status --exit-when-healthy --timeout=1m")


def test_one_topic_is_promoted(reader, file):
    delete, promote = apply_as_printed(reader, file, refusal(reader, "sealane link promote east:west --topic=pay --yes"))
    reader.do(f"{delete} --yes")
    reader.until("sealane status", r"^pay-to-west +replica +OK +running +\d+ +0 +1\b")
    reader.do(promote)
    assert [accepts(reader, "west", topic, 6) for topic in ("pay", "orders")] == [True, False]
    reader.expect("sealane topic consume pay --cluster=west --exit | xargs", "1 2 3 4 5 6")
    reader.until("sealane status", "^Next: +If the copies stay independent")


@pytest.mark.parametrize(("host", "expected"), [(SITES["east"], "[true,[]]"), ("127.0.0.23", "[false,[]]")])
def test_a_promotion_says_whether_it_compared_the_source(reader, file, host, expected):
    """No broker listens on the second address."""
    file["clusters"][0]["brokers"][0]["host"] = host
    reader.write("topology.yaml", yaml.safe_dump(file))
    reader.do("sealane link promote east:west --yes --output=json >promotion.json")
    reader.expect("jq -c '[.source_compared, .topics_not_carried]' promotion.json", expected)


def test_no_step_deletes_the_only_copy(reader, file):
    assert "topic delete" not in refusal(reader, "sealane switchover east:west --topic=pay --abort --yes")
    reader.do("sealane topic delete pay --cluster=east --yes")
    output = refusal(reader, "sealane link promote east:west --topic=pay --yes")
    assert "its source has all topics" in output and "topic delete" not in output
