"""Several people, a pipeline and a second deployment use `sealane apply` on the same hosts."""
import json
import time

import confluent_kafka
import pytest
import yaml
from harness.checks import unmatched

EAST = "127.0.0.11"


class Team:
    """Each checkout is a folder with a topology file and the keys."""

    def __init__(self, reader):
        self.reader = reader
        reader.do("export SEALANE_TOPOLOGY=topology.yaml GIT_CONFIG_GLOBAL=/dev/null GIT_PAGER=cat EMAIL=a@example.com")
        reader.do("export GIT_AUTHOR_NAME=a GIT_COMMITTER_NAME=a")

    def save(self, checkout, domains, clusters, **more):
        for cluster in clusters:
            for host in cluster.get("hosts", []):
                self.reader.hosts.add(host)
        paths = {"data": self.reader.hosts.local("/var/lib/sealane"), "run": self.reader.hosts.local("/run/sealane")}
        (self.reader.work / checkout).mkdir(exist_ok=True)
        file = {"version": 1, "name": "production", "paths": paths, "domains": domains, "clusters": clusters} | more
        (self.reader.work / checkout / "topology.yaml").write_text(json.dumps(file))

    def save_east(self, checkout, topics, domain=None, **cluster):
        """`topics` maps names to their retention in milliseconds."""
        declared = [{"name": name, "config": {"retention.ms": ms}} for name, ms in topics.items()]
        east = {"name": "east", "domain": "east", "hosts": [EAST], "topics": declared} | cluster
        self.save(checkout, [{"name": "east"} | (domain or {})], [east])

    def run(self, checkout, command, *patterns, code=0):
        ended, output = self.reader.terminal.type(f"(cd {checkout} && {command}) 2>&1 | cat; (exit ${{PIPESTATUS[0]}})")
        assert (ended, unmatched(output, patterns)) == (code, []), output
        return output

    def apply(self, checkout, *patterns, code=0, flags=""):
        return self.run(checkout, f"sealane apply --yes {flags}", *patterns, code=code)


@pytest.fixture
def team(sandboxed, reader):
    return Team(reader)


def test_an_older_checkout_undoes_nothing_unasked(team):
    team.save_east("alice", {"invoices": 100_000}, {"admins": ["gone"]})
    team.run("alice", "sealane domain init && sealane apply --yes && cp -a . ../bob")
    team.save_east("alice", {"invoices": 900_000})
    team.run("alice", "sealane domain issue east --days=200 && sealane apply --yes")
    undoing = r"would undo revision 2, which \S+ applied from \S+/alice .*retention.ms from 900000 to 100000; add domains.east..admins.gone"
    team.apply("bob", undoing, code=78)
    team.save_east("bob", {"invoices": 100_000, "refunds": 100_000}, {"admins": ["gone"]})
    team.apply("bob", undoing, "--undo=2", "would get an older pki/east/broker.crt", code=78)
    team.run("bob", "sealane plan", undoing, code=2)
    team.run("bob", "sealane plan --exit-code", undoing, code=10)
    team.apply("bob", undoing, flags="--undo=1 --undo=certificates", code=78)
    team.apply("bob", "neither the number", flags="--undo=all", code=78)
    team.run("alice", "sealane plan --exit-code")

    team.run("bob", "cp ../alice/topology.yaml . && sealane domain renew", "would get an older", code=78)
    team.save_east("bob", {"invoices": 900_000, "refunds": 100_000})
    assert "does not descend" not in team.apply("bob", "--undo=certificates", code=78)
    team.apply("bob", "topic refunds.*: done", flags="--undo=certificates")
    team.apply("alice", "would undo revision 3.*remove clusters.east..topics.refunds.\\)", code=78)
    team.apply("alice", "warning: this file undoes revision 3", flags="--undo=3")


def test_git_shows_what_a_file_descends_from(team):
    def job(name, *patterns, clone="", code=0):
        team.run(".", f"git clone -q {clone} file://$PWD/alice {name} && cp -a alice/pki {name}")
        team.apply(name, *patterns, code=code)

    team.save_east("alice", {"a": 100_000})
    team.run("alice", "sealane domain init && git init -q && git add topology.yaml && git commit -qm a && git branch old")
    job("first")
    team.save_east("alice", {"a": 200_000})
    team.apply("alice")
    job("before-her-commit", "would undo revision 2", code=78)
    team.run("alice", "git commit -qam longer")
    # Only git shows that this file is not from before revision 2.
    team.save_east("alice", {"a": 100_000, "b": 100_000})
    team.run("alice", "git commit -qam 'shorter again'")
    job("after-her-commit", "topic b.*: done")
    job("rerun", "would undo revision 3", clone="--branch=old", code=78)
    team.run("alice", "git revert --no-edit HEAD")
    job("revert", "so it undoes revision 3", "shallow clone cannot show", clone="--depth=1")
    # A runner that keeps its folder checks out the commit of each job there.
    team.run("alice", "git revert --no-edit HEAD")
    team.apply("alice")
    team.run("alice", "git checkout -q HEAD~")
    team.run("alice", "CI=true sealane plan --exit-code", "would undo revision 5", code=10)
    team.run("alice", "CI= sealane plan --exit-code", "so it undoes revision 5", code=2)


def test_two_deployments_of_one_name_share_a_host(team):
    shared = "127.0.0.50"

    def save(checkout, sites, port):
        source, target = sites
        team.reader.hosts.add(shared)
        team.save(
            checkout,
            [{"name": name} for name in sites],
            [{"name": name, "domain": name, "hosts": [f"127.0.0.{number}"]} for name, number in sites.items()],
            crossings=[{"from": source, "to": target, "topics": ["logs"], "why": "reports"}],
            links=[{"from": source, "to": target, "kind": "aggregate", "topics": ["logs"]}],
            mirrors=[{"domain": name, "host": shared, "admin": f"{shared}:{port + i}"} for i, name in enumerate(sites)],
        )
        team.run(checkout, "sealane domain init")

    save("one", {"shop": 11, "hub": 12}, 9744)
    team.apply("one")
    save("staging", {"shop": 31, "hub": 32}, 9944)
    team.apply("staging", f"sealane-mirror@shop on {shared} belongs to another deployment", code=78)
    save("two", {"web": 21, "lake": 22}, 9844)
    assert "retire" not in team.apply("two", f"{shared} also belongs to another deployment")
    for checkout in ("one", "two"):
        team.run(checkout, "sealane plan", "Revision 1 was applied", "0 of 4 processes to change")


def test_every_restriction_takes_effect_or_is_reported(team):
    acls = [{"deny": "billing", "operations": ["all"], "topics": ["orders", "later"]}]
    team.save_east("alice", {"orders": 100_000}, access={"acls": acls})
    team.run("alice", "sealane domain init && sealane domain issue east billing audit")
    advice = 'for pki/east/billing.crt, write "User:CN=billing,O=east"'
    team.apply("alice", r"warning\[T075\]", "DENY for User:billing at east is not enforced", advice)
    team.run("alice", "sealane plan", "DENY on 'orders' at east matches orders", "warning: the DENY on 'later' at east matches no topic")

    team.run("alice", "sealane topology drift", "^0 differences, 0 unknown")

    team.save_east("alice", {"orders": 100_000}, {"revoked": ["User:O=east,CN=billing", "audit"]})
    team.apply("alice", "warning: the revocation of User:O=east,CN=billing matches no", "CN=audit,O=east matches pki/east/audit.crt")

    team.run("alice", r"umask 077 && printf '\xef\xbb\xbfsecret\n' > marked && echo secret > plain")
    team.run("alice", "sealane user set shop --cluster=east --password-file=marked", "marked begins with a byte order mark", code=78)
    team.save_east("alice", {}, access={"users": [{"name": "shop", "password_file": "marked"}]})
    team.apply("alice", "marked begins with a byte order mark", code=4)
    team.run("alice", "mv marked kept && mv plain marked && sealane apply --yes && mv kept marked", r"\+ user shop: done")
    listeners = [{"name": "tls", "address": f"{EAST}:9093"},
                 {"name": "sasl", "address": f"{EAST}:9094", "sasl": {"mechanisms": ["PLAIN"], "plain_users_file": "marked"}}]  # fmt: skip
    brokers = [{"id": 1, "host": EAST, "listeners": listeners}]
    team.save("alice", [{"name": "east"}], [{"name": "east", "domain": "east", "brokers": brokers}])
    team.apply("alice", "marked begins with a byte order mark", code=78)


def test_drift_counts_a_pod_as_unknown_and_compares_its_options(team):
    team.save_east("alice", {}, options={"log.retention.ms": 600_000})
    team.run("alice", "sealane domain init && sealane apply --yes")
    brokers = [{"id": 1, "listeners": [{"name": "tls", "address": f"{EAST}:9093"}]}]
    other = "log.retention.ms of east is 600000 at broker 1; the file says 900000"
    for retention, differences, code in ((600_000, "^0 differences, 1 unknown", 4), (900_000, other, 2)):
        east = {"name": "east", "domain": "east", "datacenter": "east", "brokers": brokers, "options": {"log.retention.ms": retention}}
        team.save("alice", [{"name": "east"}], [east], datacenters=[{"name": "east", "kubernetes": {"namespace": "east"}}])
        team.run("alice", "sealane topology drift", r"^\? .*east-1.*Kubernetes", differences, code=code)


@pytest.mark.long
def test_drift_finds_a_sweeping_acl_and_a_changed_password(team):
    listeners = [{"name": "tls", "address": f"{EAST}:9093"},
                 {"name": "sasl", "address": f"{EAST}:9094", "sasl": {"mechanisms": ["SCRAM-SHA-512"]}}]  # fmt: skip
    acls = [{"allow": "shop", "operations": ["read"], "topics": ["*"]}]
    east = {"name": "east", "domain": "east", "brokers": [{"id": 1, "host": EAST, "listeners": listeners}],
            "options": {"authorizer.class.name": "StandardAuthorizer"},
            "access": {"users": [{"name": "shop", "password_file": "declared"}], "acls": acls}}  # fmt: skip
    team.reader.hosts.add(EAST)
    team.save("alice", [{"name": "east"}], [east])
    team.run("alice", "umask 077 && echo first > declared && echo second > other && sealane domain init && sealane apply --yes")
    team.run("alice", "sealane acl add --cluster=east --allow-principal=User:audit --operation=read --topic=orders")
    team.run("alice", "sealane topology drift", "^0 differences, 0 unknown")

    everything = "--cluster=east '--allow-principal=User:*' --operation=all '--topic=*'"
    team.run("alice", f"sealane acl add {everything} && sealane user set shop --cluster=east --password-file=other")
    found = (r"east has an ACL that the file lacks: allow User:\* ALL on TOPIC \*", "user shop of east has a password that differs")
    team.run("alice", "sealane topology drift", *found, "^2 differences, 0 unknown", code=2)
    team.run("alice", f"sealane acl remove {everything} && cp other declared && sealane apply --yes")
    team.run("alice", "sealane topology drift", "^0 differences, 0 unknown")
    listeners[1]["address"] = f"{EAST}:9099"
    team.save("alice", [{"name": "east"}], [east])
    team.run("alice", "sealane topology drift", r"^\? the passwords of east were not tried", "1 unknown", code=2)


def test_a_reformatted_file_is_not_rewritten_and_its_broker_is_still_recognized(team):
    def save(*hosts):
        clusters = [{"name": name, "domain": "east", "hosts": [host]} for name, host in zip("ab", hosts, strict=False)]
        team.save("alice", [{"name": "east"}], clusters)

    other = "127.0.0.12"
    save(EAST, other)
    team.run("alice", "sealane domain init && sealane apply --yes")
    for host in (EAST, other):
        file = team.reader.hosts.root / host / "etc/broker.yaml"
        file.write_text(yaml.safe_dump(yaml.safe_load(file.read_text()), indent=4))
        team.run(".", f"ssh root@{host} systemctl restart sealane-broker")
    team.run("alice", "sealane plan", "0 of 2 processes to change")
    save(other, EAST)
    team.apply("alice", f"{other} runs broker b-1, and would run a-1", code=78)
    save(EAST)
    team.apply("alice", f"retire b-1 on {other}: done")


def test_a_viewer_and_the_operator_see_the_harm_first(team):
    team.save_east("alice", {"orders": 9_000_000}, {"viewers": ["review"]}, options={"num.partitions": 1})
    team.run("alice", "sealane domain init && sealane domain issue east billing && sealane apply --yes")
    team.run("alice", "mkdir ../review && cp -p --parents pki/east/*.crt pki/east/review.key ../review")
    keys = team.reader.work / "alice/pki/east"
    producer = confluent_kafka.Producer({
        "bootstrap.servers": f"{EAST}:9093", "security.protocol": "ssl", "client.id": "invoicer", "ssl.ca.location": f"{keys}/ca.crt",
        "ssl.certificate.location": f"{keys}/billing.crt", "ssl.key.location": f"{keys}/billing.key",
    })  # fmt: skip
    for age_s in [7200] * 7 + [0] * 3:
        producer.produce("orders", "x", timestamp=int(time.time() - age_s) * 1000)
    assert producer.flush(60) == 0
    harm = ("^Effects\n +7 of the 10 records of topic orders at east expire", "1 client .* east is affected by a revocation: invoicer")
    for checkout in ("alice", "review"):
        team.save_east(checkout, {"orders": 3_600_000}, {"viewers": ["review"], "revoked": ["billing"]}, options={"num.partitions": 2})
    team.run("alice", "sealane plan", *harm, code=2)
    seen = ("retention.ms 9000000 -> 3600000", "num.partitions of east is 1 at broker 1; the file says 2", "a viewer cannot compare")
    team.run("review", "sealane plan", *harm, *seen, "CN=billing,O=east matches pki/east/billing.crt", code=4)
    team.run("review", "sealane topology drift", *seen, "^2 differences, 1 unknown", code=2)
    team.apply("review", "broker.key", code=1)
    team.apply("alice")
    team.save_east("alice", {"orders": 9_000_000}, {"viewers": ["review"]}, options={"num.partitions": 2})
    assert "expire" not in team.run("alice", "sealane plan", "CN=billing,O=east may connect to east again", code=2)
