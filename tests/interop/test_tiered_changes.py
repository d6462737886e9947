"""An operator moves a tier, turns it off, and saves the records of a log that was set aside."""
import json
import shutil

from harness.cluster import Cluster
from harness.tier import wait_only_in_tier
from harness.workspace import Workspace
from test_teamwork import EAST, Team

TIERED = {"remote.storage.enable": "true", "local.retention.ms": "100"}


def test_a_tier_moves_only_with_its_objects_and_the_plan_shows_its_removal(sandboxed, reader):
    team = Team(reader)

    def save(folder, **config):
        topic = {"name": "logs", "partitions": 1, "config": TIERED | config}
        east = {"name": "east", "domain": "east", "hosts": [EAST], "tier": "cold", "topics": [topic],
                "options": {"remote.log.manager.task.interval.ms": 100}}  # fmt: skip
        team.save("alice", [{"name": "east"}], [east], stores=[{"name": "cold", "url": str(reader.work / folder)}])
        (reader.work / folder).mkdir(exist_ok=True)
        (reader.work / folder).chmod(0o777)

    save("mistyped")
    team.run("alice", "sealane domain init && sealane apply --yes")
    save("old")
    team.apply("alice")  # the tier has no records yet
    team.run("alice", "seq 500 | sealane topic produce logs")
    team.run("alice", """until sealane topic describe logs --output=json | grep -q '"local_start": *500'; do sleep 0.1; done""")

    save("new")
    team.apply("alice", "east-1 keeps old records of logs in the tier", "--tier-moved=east", code=78)
    team.apply("alice", "east-1 may still upload logs", flags="--tier-moved=east", code=78)
    save("old", **{"remote.log.copy.disable": "true"})
    team.apply("alice")
    save("new", **{"remote.log.copy.disable": "true"})
    team.run("alice", "cp -a ../old/tier ../new")
    team.apply("alice", flags="--tier-moved=east")
    team.run("alice", "rm -r ../old && sealane topic consume logs --count=500 | cmp - <(seq 500)")

    save("new", **{"remote.storage.enable": "false", "remote.log.delete.on.disable": "true"})
    team.run("alice", "sealane plan", "Of the 500 records of topic logs at east, all that are in the tier are given up", code=2)


def test_a_copy_of_a_deleted_topics_log_gets_its_records_from_the_tier(stage):
    settings = f"sealane.tier.url: {stage.work / 'tier'}\nremote.log.manager.task.interval.ms: 100\n"
    cluster = stage.start_cluster(Cluster(stage.binaries, stage.work / "cluster", brokers=1, settings=settings))
    cluster.create_topic("logs", 1, TIERED.items(), replicas=1)
    values = [str(number) for number in range(900)]

    def write(some):
        (stage.work / "lines").write_text("\n".join(some))
        assert cluster.sealane("topic", "produce", "logs", f"--file={stage.work}/lines")[0] == 0

    for first in 0, 300:
        write(values[first : first + 300])
        wait_only_in_tier(cluster, "logs")
    assert cluster.sealane("topic", "set", "logs", "local.retention.ms=-2")[0] == 0
    write(values[600:])
    (node,) = cluster.all
    copy = shutil.copytree(node.data / "logs-0", stage.work / "logs-0.copy")
    assert cluster.sealane("topic", "delete", "logs")[0] == 0

    def read():
        code, out = Workspace.run(stage.binaries / "sealane", "cluster", "read-set-aside", copy)
        return code, out, [json.loads(line)["value"] for line in out.splitlines() if line.startswith("{")]

    def download(directory):
        return Workspace.run(stage.binaries / "sealane-broker", f"--config={node.config}", f"--download_tier={directory}")

    code, out, found = read()
    assert (code, found) == (1, values[600:])
    assert "offsets 0 to 599 are only in the tier" in out
    code, out = download(node.data)
    assert code == 2 and "is in a data directory" in out
    for _ in range(2):
        code, out = download(copy)
        assert code == 0, out
        code, out, found = read()
        assert (code, found) == (0, values)
