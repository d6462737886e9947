"""Several people, a pipeline and a second deployment use `sealane apply` on the same hosts."""
import base64
import http.server
import json
import re
import threading
import time

import confluent_kafka
import pytest
import yaml
from harness.checks import unmatched
from harness.processes import Daemon, free_ports
from harness.waiting import wait_for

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
    # A certificate states its start in whole seconds.
    first_issued = int(time.time())
    wait_for("the next second", lambda: time.time() >= first_issued + 1)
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
    team.run("alice", "CI= sealane plan --exit-code", "would undo revision 5", code=10)
    team.run("alice", "git checkout -q - && git checkout -q HEAD~ -- topology.yaml")
    team.run("alice", "sealane plan --exit-code", "so it undoes revision 5", code=2)

    # Git has no trace of revision 6, which is an edit on top of a branch.
    team.run("alice", "git reset -q --hard && git switch -qc side && git commit -q --allow-empty -m side")
    team.save_east("alice", {"a": 100_000, "b": 700_000})
    team.apply("alice")
    team.save_east("alice", {"a": 100_000, "b": 100_000, "c": 100_000})
    team.run("alice", "sealane plan --exit-code", "^Effects\n +This file undoes revision 6, which", code=2)
    team.run("alice", "git switch -q - && git commit -qam later && sealane plan --exit-code", "would undo revision 6", code=10)


def test_two_deployments_of_one_name_share_a_host(team):
    shared = "127.0.0.50"

    def save(checkout, sites, port, **more):
        source, target = sites
        team.reader.hosts.add(shared)
        team.save(
            checkout,
            [{"name": name} for name in sites],
            [{"name": name, "domain": name, "hosts": [f"127.0.0.{number}"]} for name, number in sites.items()],
            crossings=[{"from": source, "to": target, "topics": ["logs"], "why": "reports"}],
            links=[{"from": source, "to": target, "kind": "aggregate", "topics": ["logs"]}],
            mirrors=[{"domain": name, "host": shared, "admin": f"{shared}:{port + i}"} for i, name in enumerate(sites)],
            **more,
        )
        team.run(checkout, "sealane domain init")

    save("one", {"shop": 11, "hub": 12}, 9744)
    team.apply("one")
    save("analytics", {"shop": 41, "hub": 42}, 9544, name="analytics")
    team.apply("analytics", f"sealane-mirror@shop on {shared} belongs to the deployment production", code=78)
    save("staging", {"shop": 31, "hub": 32}, 9944)
    team.apply("staging", f"sealane-mirror@shop on {shared} belongs to another deployment", code=78)
    save("two", {"web": 21, "lake": 22}, 9844)
    assert "retire" not in team.apply("two", f"{shared} also belongs to another deployment")
    for checkout in ("one", "two"):
        team.run(checkout, "sealane plan", "Revision 1 was applied", "0 of 4 processes to change")
    team.run("one", "sed -i s/production/renamed/ topology.yaml")
    team.apply("one", "warning: the topology production has configured")
    team.run("one", "sealane plan", "0 of 4 processes to change")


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


class Pods:
    """Runs what `sealane topology render` writes for Kubernetes as processes on loopback."""

    def __init__(self, team):
        self.team, self.work = team, team.reader.work / "alice"

    def save(self, retention, logs=("logs",), admin=9645):
        hosts = {"east": EAST, "hub": "127.0.0.12"}
        clusters = [
            {"name": name, "domain": "east", "datacenter": "east", "options": {"log.retention.ms": retention} if name == "east" else {},
             "brokers": [{"id": 1, "admin": f"0.0.0.0:{admin + 10 * i}", "listeners": [{"name": "tls", "address": f"{host}:9093"}]}]}
            for i, (name, host) in enumerate(hosts.items())
        ]  # fmt: skip
        self.team.save(
            "alice", [{"name": "east"}], clusters, datacenters=[{"name": "east", "kubernetes": {"namespace": "east"}}],
            links=[{"from": "east", "to": "hub", "kind": "aggregate", "topics": list(logs)}],
        )  # fmt: skip

    def install_secrets(self, file):
        secrets = {one["metadata"]["name"]: one["data"] for one in yaml.safe_load_all((self.work / file).read_text())}
        for name, values in self.releases().items():
            for key in values["keys"] if f"{name}-keys" in secrets else []:
                path = self.work / name / key["path"]
                path.parent.mkdir(parents=True, exist_ok=True)
                path.touch(0o600)
                path.write_bytes(base64.b64decode(secrets[f"{name}-keys"][key["key"]]))

    def releases(self):
        files = {file.parent.name: yaml.safe_load(file.read_text()) for file in self.work.glob("releases/*/values.yaml")}
        return {name: values.get("rendered") or values["mirror"] for name, values in files.items()}

    def start(self):
        """Each process has a mount namespace with its own /var/lib, as a pod has its volume."""
        self.team.run("alice", "sealane topology render --to=releases")
        for site in ("east", "hub"):
            self.install_secrets(f"releases/{site}/site-secrets.yaml")
        stage = self.team.reader.stage
        pods = " ".join(f"{name}.east.svc.cluster.local" for name in ("mirror-east", "east-1.east-brokers", "hub-1.hub-brokers"))
        (self.work / "names").write_text(f"127.0.0.1 localhost\n{EAST} {pods}\n")
        self.team.run("alice", "mount --bind names /etc/hosts")
        for name, values in self.releases().items():
            (self.work / name / "config.yaml").write_text(values.get("config") or values["configs"]["1"])
            (self.work / name / "volume").mkdir()
            program = stage.binaries / ("sealane-mirror" if "config" in values else "sealane-broker")
            command = ["unshare", "--mount", "sh", "-c", f"mount --bind volume /var/lib && exec {program} --config=config.yaml"]
            pod = stage.start(Daemon(name, command, self.team.reader.work, cwd=self.work / name))
            pod.wait_until(lambda pod=pod: "ready " in pod.logged(), 60)


@pytest.mark.long
def test_pods_are_compared_by_their_digests_and_get_renewed_certificates(team):
    pods = Pods(team)
    pods.save(600_000)
    team.run("alice", "sealane domain init")
    silent = team.run("alice", "sealane domain renew", "east does not respond.*kubectl apply -f 'releases/east/site-secrets.yaml'", code=4)
    assert "\nkubectl" not in silent
    pods.start()
    team.apply("alice")
    team.run("alice", "sealane plan && sealane topology drift", "^0 differences, 0 unknown")
    team.run(".", "cp -a alice/topology.yaml alice/pki . && sealane plan --json --topology=$PWD/topology.yaml", r'"revision": ?1\b')

    pods.save(900_000, logs=["logs", "more"])
    outdated = ("^ *east-1 runs with .* differs from the file in: log.retention.ms$", "^ *mirror-east runs with .* in: halves$")
    team.run("alice", "sealane domain renew", "has not been applied", code=78)
    team.apply("alice", *outdated, "upgrade its Helm release")
    team.run("alice", "sealane plan", "^Pods that need a Helm upgrade", *outdated, code=2)
    option = "log.retention.ms of east is 600000 at broker 1; the file says 900000"
    team.run("alice", "sealane topology drift", *outdated, option, "^3 differences, 0 unknown", code=2)

    unknown = "the configuration of east-1, which runs on Kubernetes: "
    pods.save(600_000, admin=9646)
    team.apply("alice")
    team.run("alice", "sealane plan", unknown + r"it does not respond at east-1\S+:9646", code=4)
    with http.server.HTTPServer((EAST, 9646), PageOfEarlierVersion) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        team.run("alice", "sealane topology drift", unknown + "its version does not report it", "^0 differences, 2 unknown", code=4)

    pods.save(600_000)
    team.apply("alice")
    values = (pods.work / "releases/east/values.yaml").read_text()
    before = (pods.work / "east/pki/east/broker.crt").read_text()
    commands = team.run("alice", "sealane domain renew --within=100d --days=200 2>/dev/null").splitlines()
    assert commands == [f"kubectl apply -f 'releases/{site}/site-secrets.yaml'" for site in ("east", "hub")]
    for command in commands:
        pods.install_secrets(command.split("'")[1])
    for file in ("east/pki/east/broker.crt", "mirror-east/pki/east/mirror.crt"):
        assert before != (pods.work / file).read_text() == (pods.work / file.split("/", 1)[1]).read_text()
    assert (pods.work / "releases/east/values.yaml").read_text() == values
    team.run("alice", "sealane topology drift", "^0 differences, 0 unknown")


class PageOfEarlierVersion(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_error(404)


def test_a_process_restarts_if_it_runs_with_other_values_than_its_file_has(team):
    def edit(path, old, new):
        file = team.reader.hosts.root / EAST / "etc" / path
        assert old in file.read_text()
        file.write_text(file.read_text().replace(old, new))

    def save(mirror_data):
        clusters = [{"name": "a", "domain": "east", "hosts": [EAST], "options": {"num.partitions": 7}},
                    {"name": "b", "domain": "east", "hosts": ["127.0.0.12"]}]  # fmt: skip
        mirror = {"domain": "east", "host": EAST, "admin": f"{EAST}:9744", "data_dir": str(team.reader.work / mirror_data)}
        links = [{"from": "a", "to": "b", "kind": "aggregate", "topics": ["logs"]}]
        team.save("alice", [{"name": "east"}], clusters, links=links, mirrors=[mirror])

    save("one")
    team.run("alice", "sealane domain init && sealane apply --yes")
    edit("broker.yaml", '"7"', '"8"')
    team.run(".", f"ssh root@{EAST} systemctl restart sealane-broker")
    team.run("alice", "sealane cluster health --cluster=a --exit-when-healthy")
    edit("broker.yaml", '"8"', '"7"')
    team.apply("alice", "broker.yaml has changed since the process started", "restart a-1.*: done")
    team.run("alice", "sealane plan")

    # This is what an `apply` leaves that is interrupted before the restart.
    edit("mirror/east.yaml", "/one", "/two")
    save("two")
    team.reader.until("(cd alice && sealane plan)", "then restart sealane-mirror@east")
    team.apply("alice", "restart mirror-east.*: done")
    team.run("alice", "sealane plan")


@pytest.mark.long
def test_a_change_that_is_pending_at_the_standby_fails_the_rehearsal(team):
    hosts = {"east": EAST, "west": "127.0.0.12", "other": "127.0.0.13"}

    def save(partitions):
        options = {"num.partitions": partitions}
        clusters = [{"name": name, "domain": "east", "hosts": [host], "options": options} for name, host in hosts.items()]
        pair = {"name": "main", "clusters": ["east", "west"], "topics": ["*"], "clients": {"domain": "east"}}
        team.save("alice", [{"name": "east"}], clusters, pairs=[pair], mirrors=[{"domain": "east", "host": EAST}])

    def apply_without(*sites, code):
        reach = f"case $1 in {'|'.join(hosts[site] for site in sites) or 'none'}) exit 255;; esac; exec ssh root@$1 sh -s"
        file = team.reader.work / "alice/topology.yaml"
        file.write_text(json.dumps(json.loads(file.read_text()) | {"reach": ["sh", "-c", reach, "sh", "{host}"]}))
        team.apply("alice", code=code)

    save(1)
    team.run("alice", "sealane domain init && sealane apply --yes")
    save(2)
    apply_without("west", "other", code=4)
    team.run("alice", "sealane drill run --rehearse --pair=main", "deployment +FAILED +revision 2 is still pending at west", code=3)
    apply_without("other", code=4)
    team.reader.until("(cd alice && sealane drill run --rehearse --pair=main)", r"(?s)only partly applied.*no check failed")
    apply_without(code=0)
    assert "revision" not in team.run("alice", "sealane drill run --rehearse --pair=main")


def test_the_daemons_report_invisible_characters_in_secrets_and_keep_them(team):
    team.save_east("alice", {})
    team.run("alice", "sealane domain init && umask 077 && touch secret")
    tls = {"domain": "east", "ca": "pki/east/ca.crt", "certificate": "pki/east/broker.crt", "key": "pki/east/broker.key"}
    plain = {"enabled.mechanisms": ["PLAIN"], "plain.users.file": "secret"}
    listeners = [{"name": "tls", "address": f"{EAST}:9093", "tls": tls},
                 {"name": "sasl", "address": f"{EAST}:9094", "tls": tls, "sasl": plain}]  # fmt: skip
    sasl = {"mechanism": "PLAIN", "user": "u", "secret.file": "secret"}
    half = {"link": "a", "role": "consumer", "cluster": "east", "socket": "unix:/a.sock", "kind": "aggregate", "topics": {"include": ["a"]}}
    clusters = [{"name": "east", "bootstrap": [f"{EAST}:9094"], "tls": tls, "sasl": sasl}]
    team.reader.write("alice/broker.yaml", yaml.safe_dump({"node.id": 1, "log.dir": "data", "listeners": listeners}))
    team.reader.write("alice/mirror.yaml", yaml.safe_dump({"domain": "east", "data.dir": "data", "clusters": clusters, "halves": [half]}))
    warnings = {"\ufeffu plain:a\n": "begins with a byte order mark", "u plain:a \r\n": "ends in a space", "u plain:a\r\n": ""}
    for text, warning in warnings.items():
        (team.reader.work / "alice/secret").write_bytes(text.encode())
        for program in ("broker", "mirror"):
            output = team.run("alice", f"sealane-{program} --config={program}.yaml --check_config", "is good")
            assert warning in output and ("warning" in output) == bool(warning), output
    team.save_east("alice", {}, access={"users": [{"name": "shop", "password_file": "secret"}]})
    team.run("alice", "echo 'word ' > secret && sealane plan", "warning: .*secret has a line that ends in a space", code=2)


@pytest.mark.long
def test_drift_finds_what_defeats_the_file_and_notes_the_rest(team):
    listeners = [{"name": "tls", "address": f"{EAST}:9093"},
                 {"name": "sasl", "address": f"{EAST}:9094", "sasl": {"mechanisms": ["SCRAM-SHA-512"]}}]  # fmt: skip
    acls = [{"allow": "shop", "operations": ["read"], "topics": ["*"]}]
    east = {"name": "east", "domain": "east", "brokers": [{"id": 1, "host": EAST, "listeners": listeners}],
            "options": {"authorizer.class.name": "StandardAuthorizer"},
            "topics": [{"name": "orders", "config": {"retention.ms": 900_000}}],
            "access": {"users": [{"name": "shop", "password_file": "declared"}], "acls": acls}}  # fmt: skip
    team.reader.hosts.add(EAST)
    team.save("alice", [{"name": "east"}], [east])
    team.run("alice", "umask 077 && echo first > declared && echo second > other && sealane domain init && sealane apply --yes")
    team.run("alice", "sealane acl add --cluster=east --allow-principal=User:audit --operation=read --topic=orders")
    team.run("alice", "sealane user set audit --cluster=east --password-file=other")
    team.run("alice", "sealane topic set orders retention.bytes=9 --cluster=east")
    notes = ("^note: east has ACLs outside the file for User:audit", "^note: east has the user audit",
             "^note: topic orders .* retention.bytes=9,")  # fmt: skip
    assert "retention.ms" not in team.run("alice", "sealane topology drift", *notes, "^0 differences, 0 unknown")

    writing = "--cluster=east --allow-principal=User:shop --operation=write --topic=orders"
    team.run("alice", f"sealane acl add {writing} && ssh root@{EAST} systemctl disable sealane-broker")
    team.run("alice", "sealane topology drift", "lacks: allow User:shop WRITE", "east-1 .* would not start after a reboot", code=2)
    team.run("alice", f"sealane acl remove {writing} && ssh root@{EAST} systemctl enable sealane-broker")

    everything = "--cluster=east '--allow-principal=User:*' --operation=all '--topic=*'"
    team.run("alice", f"sealane acl add {everything} && sealane user set shop --cluster=east --password-file=other")
    found = (r"east has an ACL that the file lacks: allow User:\* ALL on TOPIC \*", "user shop of east has a password that differs")
    team.run("alice", "sealane topology drift", *found, "^2 differences, 0 unknown", code=2)
    team.run("alice", f"sealane acl remove {everything} && cp other declared && sealane apply --yes")
    team.run("alice", "sealane topology drift", "^0 differences, 0 unknown")
    east["access"]["users"][0]["password_file"] = "third"
    team.save("alice", [{"name": "east"}], [east])
    team.run("alice", "umask 077 && echo third > third && sealane topology drift", "user shop", code=2)
    team.run("alice", "sealane apply --yes && sealane topology drift", "^0 differences, 0 unknown")
    team.save("alice", [{"name": "east", "revoked": ["User:shop"]}], [east])
    team.run("alice", "sealane apply --yes && sealane topology drift", "^0 differences, 0 unknown")
    team.save("alice", [{"name": "east"}], [east])
    team.apply("alice")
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
    time.sleep(1)  # A host compares the times of a file and of a start in whole seconds.
    for host in (EAST, other):
        remove_comments(team, host)
    team.run("alice", "sealane plan", "0 of 2 processes to change")
    save(other, EAST)
    team.apply("alice", f"{other} runs broker b-1, and would run a-1", code=78)
    save(EAST)
    team.apply("alice", f"retire b-1 on {other}: done")


def remove_comments(team, host):
    file = team.reader.hosts.root / host / "etc/broker.yaml"
    file.write_text(yaml.safe_dump(yaml.safe_load(file.read_text()), indent=4))


def test_a_host_that_has_missed_a_revision_keeps_its_broker_without_comments(team):
    def save(a, b):
        clusters = [{"name": name, "domain": "east", "brokers": [{"id": 1, "host": host, "data_dir": str(team.reader.work / host)}]}
                    for name, host in {"a": a, "b": b}.items()]  # fmt: skip
        team.save("alice", [{"name": "east"}], clusters)

    other, third = "127.0.0.12", "127.0.0.13"
    for host in (EAST, other, third):
        team.reader.hosts.add(host)
    save(EAST, other)
    team.run("alice", "sealane domain init && sealane apply --yes")
    remove_comments(team, other)
    # Only the third host has the revision that moves cluster a to the host of b.
    newest = json.loads((team.reader.hosts.root / other / "etc/applied/production.json").read_text())
    newest["serial"] += 1
    for process in newest["processes"]:
        process["host"] = {"a-1": other, "b-1": third}[process["name"]]
    (team.reader.hosts.root / third / "etc/applied").mkdir(parents=True)
    (team.reader.hosts.root / third / "etc/applied/production.json").write_text(json.dumps(newest) + "\n")
    save(other, third)
    team.run("alice", "sealane domain issue east")
    team.apply("alice", f"{other} runs broker b-1, and would run a-1", code=78)


def test_a_broker_that_another_topology_has_taken_over_is_not_retired(team):
    other = "127.0.0.12"
    a, b, c = ({"name": name, "domain": "east", "hosts": [host]} for name, host in {"a": EAST, "b": other, "c": "127.0.0.13"}.items())
    team.save("alice", [{"name": "east"}], [a, b])
    team.run("alice", "sealane domain init && sealane apply --yes && cp -a . ../bob")
    team.save("bob", [{"name": "east"}], [b], name="split")
    team.apply("bob", "belongs to the deployment production.*delete /etc/sealane/applied/production.json", code=78)
    team.run("bob", f"ssh root@{other} rm /etc/sealane/applied/production.json")
    team.apply("bob")
    remove_comments(team, other)
    team.save("alice", [{"name": "east"}], [a])
    for _ in range(2):
        assert "retire" not in team.apply("alice")
    team.run("bob", "sealane plan", "0 of 1 processes to change")
    team.save("bob", [{"name": "east"}], [b, c], name="split")
    team.run("bob", "sealane domain issue east && sealane apply --yes")
    team.save("bob", [{"name": "east"}], [c], name="split")
    team.apply("bob", f"retire b-1 on {other}: done")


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
    seen = ("retention.ms 9000000 -> 3600000", "num.partitions of east is 1 at broker 1; the file says 2", "a viewer cannot compare",
            "east-1 runs with a configuration that differs from the file in: num.partitions$")  # fmt: skip
    team.run("review", "sealane plan", *harm, *seen, "CN=billing,O=east matches pki/east/billing.crt", code=4)
    team.run("review", "sealane topology drift", *seen, "^3 differences, 1 unknown", code=2)
    team.apply("review", "broker.key", code=1)
    team.apply("alice")
    team.save_east("alice", {"orders": 9_000_000}, {"viewers": ["review"]}, options={"num.partitions": 2})
    assert "expire" not in team.run("alice", "sealane plan", "CN=billing,O=east may connect to east again", code=2)


@pytest.mark.long
def test_the_plan_names_the_clients_that_a_pair_would_lose(team):
    def save(topics, acls, ports=(9095, 9096)):
        clusters = [{"name": "east", "domain": "east", "hosts": [EAST], "topics": [{"name": "orders", "partitions": 1}]},
                    {"name": "west", "domain": "east", "hosts": ["127.0.0.12"]}]  # fmt: skip
        pair = {"name": "main", "clusters": ["east", "west"], "topics": topics, "acls": True, "access": {"acls": acls},
                "clients": {"domain": "east", "ports": ports}}  # fmt: skip
        team.save("alice", [{"name": "east"}], clusters, pairs=[pair], mirrors=[{"domain": "east", "host": EAST}])

    allowed = [{"allow": "CN=billing,O=east", "operations": ["write"], "topics": ["orders*"]}]
    save(["orders*"], allowed)
    team.run("alice", "sealane domain init && sealane domain issue east billing && sealane apply --yes")
    keys = team.reader.work / "alice/pki/east"
    producer = confluent_kafka.Producer({
        "bootstrap.servers": f"{EAST}:9095", "security.protocol": "ssl", "client.id": "invoicer", "ssl.ca.location": f"{keys}/ca.crt",
        "ssl.certificate.location": f"{keys}/billing.crt", "ssl.key.location": f"{keys}/billing.key",
    })  # fmt: skip
    producer.produce("orders", "x")
    assert producer.flush(60) == 0
    team.reader.until("(cd alice && sealane topic list --cluster=west)", "orders")
    save(["orders*"], [])
    team.run("alice", "sealane plan", "east is affected by the loss of WRITE on topic orders: invoicer", code=2)
    save(["orders*"], [*allowed, {"deny": "CN=billing,O=east", "operations": ["write"], "topics": [".*"]}])
    warnings = (r"warning\[T077\]", r"warning: the DENY on '\.\*' .* matches no topic")
    assert "affected" not in team.run("alice", "sealane plan", *warnings, code=2)
    save(["orders*"], allowed, ports=(9195, 9196))
    team.run("alice", "sealane plan", "east is affected by the new addresses of pair main: invoicer", code=2)
    save(["orders.*"], allowed)
    harm = ("affected by the removal of topic orders from pair main: invoicer", "Pair main no longer replicates orders,")
    team.apply("alice", *harm, "topic orders is no longer in the pair", flags="--timeout=1h")


def test_a_mirror_applies_or_refuses_each_key_of_its_process(workspace):
    half = {"link": "a", "role": "consumer", "cluster": "east", "socket": f"unix:{workspace.path('a.sock')}", "kind": "aggregate",
            "topics": {"include": ["a"]}}  # fmt: skip
    clusters = [{"name": "east", "bootstrap": [f"127.0.0.1:{free_ports(1)[0]}"]}]
    file = {"domain": "east", "data.dir": str(workspace.path("data")), "clusters": clusters, "halves": [half]}
    path = workspace.write("mirror.yaml", json.dumps(file))
    mirror = workspace.add(Daemon("mirror", [workspace.binaries / "sealane-mirror", f"--config={path}"], workspace.directory)).start()
    mirror.wait_until(lambda: "ready " in mirror.logged(), 60)

    def reload(values):
        seen = len(mirror.logged())
        workspace.write("next.yaml", json.dumps(values)).replace(path)
        outcome = re.compile("(configuration changed|configuration is not used).*\n")
        mirror.wait_until(lambda: outcome.search(mirror.logged(), seen), 60)
        return outcome.search(mirror.logged(), seen)[0]

    for key, value in {"domain": "west", "data.dir": "other", "admin.address": "127.0.0.1:0", "shards": 1}.items():
        assert f"{key} changes with a restart only" in reload(file | {key: value})
    for key in ("topic.interval.ms", "group.interval.ms", "stalled.after.ms", "lagging.records", "lagging.age.ms"):
        file[key] = 5000
        assert "begun=1" in reload(file), key
    assert "begun=0" in reload(file)
