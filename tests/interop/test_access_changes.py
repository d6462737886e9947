"""Changes the people, users, logins and ACLs of a running pair by an edit and `topology apply`, while librdkafka writes."""
import contextlib
import json
import re

import confluent_kafka
import pytest
from harness.waiting import wait_for
from test_deployment_changes import PAIR, Deployment, host

APPLICATION = {"allow": "CN=client,O=apps", "operations": ["read", "write"], "topics": ["orders"], "groups": ["bill*"]}


class GuardedDeployment(Deployment):
    def __init__(self, reader):
        super().__init__(reader)
        self.sites, self.witness = {"west": {1: 21}, "third": {1: 31}}, "third"
        self.people, self.pair, self.east = {"east": {"admins": ["alice"]}}, {}, {}

    def renew(self):
        self.save()
        file = json.loads((self.reader.work / "topology.yaml").read_text())
        for domain in file["domains"]:
            domain |= self.people.get(domain["name"], {})
        for crossing in file["crossings"]:
            crossing |= {"acls": True, "users": True}
        file["pairs"][0] |= self.pair
        next(cluster for cluster in file["clusters"] if cluster["name"] == "east").update(self.east)
        self.reader.write("topology.yaml", json.dumps(file))
        self.sealane("domain init")

    def apply_without_restart(self, *patterns, code=0):
        before = self.reader.hosts.processes()
        self.apply(*patterns, code=code)
        assert self.reader.hosts.processes() == before

    def certificate(self, name, at):
        return {key: str(value).replace("/client.", f"/{name}.") for key, value in self.client(at).items()}

    def password(self, secret):
        settings = {key: value for key, value in self.client(PAIR).items() if not key.startswith(("ssl.key", "ssl.certificate"))}
        settings |= {"security.protocol": "sasl_ssl", "sasl.mechanism": "SCRAM-SHA-512"}
        return settings | {"sasl.username": "shop", "sasl.password": secret}

    def logged(self, pattern, hosts="*"):
        return any(re.search(pattern, log.read_text()) for log in self.reader.hosts.root.glob(f"{hosts}/sealane-broker.log"))


def probe(producer, seconds=60):
    """Returns the name of the error, or None if the record was acknowledged."""
    errors = []
    try:
        producer.produce("probe", "x", on_delivery=lambda error, _: errors.append(error and error.name()))
    except confluent_kafka.KafkaException as refusal:
        return refusal.args[0].name()
    return "no response" if producer.flush(seconds) else errors[0]


@contextlib.contextmanager
def losing_access(deployment, settings, reason):
    producer = confluent_kafka.Producer(settings)
    assert probe(producer) is None
    yield
    wait_for(reason, lambda: deployment.logged(reason), 10)
    assert probe(producer, 3)


def change_people(deployment):
    deployment.people["east"]["viewers"] = ["bob"]
    deployment.apply_without_restart(r"\+ viewer User:CN=bob,O=east: done")
    assert probe(confluent_kafka.Producer(deployment.certificate("bob", "east"))) == "TOPIC_AUTHORIZATION_FAILED"
    deployment.sealane("domain renew", "found no certificate to renew")
    for place, domain in (("--pair=main", "apps"), ("--cluster=east", "east")):
        quota = f"quota set {place} producer_byte_rate=1MB --user="
        deployment.sealane(f"{quota}billing", f"matches no client.*CN=billing,O={domain}")
        assert "matches no client" not in deployment.sealane(f"{quota}CN=billing,O={domain}")
        deployment.sealane(f"{quota}User:billing", "without the prefix")
        for user in ("billing", f"CN=billing,O={domain}", "User:billing"):
            deployment.sealane(f"quota set {place} --unset=producer_byte_rate --user={user}")
    assert "is revoked" not in deployment.sealane("domain issue apps leaked --days=2")
    deployment.sealane("domain renew", "leaked.crt is due", code=10)
    alice = deployment.certificate("alice", "east")
    with (
        losing_access(deployment, alice, "CN=alice,O=east is revoked"),
        losing_access(deployment, deployment.certificate("leaked", PAIR), "CN=leaked,O=apps is revoked"),
    ):
        deployment.power_off(13)
        deployment.people = {"apps": {"revoked": ["leaked"]}}
        deployment.apply_without_restart(r"revocation of User:CN=bob,O=east: done", r"west: \+ revocation of \S+leaked\S+ done", code=4)
    deployment.boot(13)
    deployment.sealane("cluster health --cluster=east --exit-when-healthy --timeout=120s")
    assert probe(confluent_kafka.Producer(alice | {"bootstrap.servers": f"{host(13)}:9093"}), 3)
    assert deployment.logged("CN=alice,O=east is revoked", host(13))
    deployment.sealane("domain issue apps leaked", "CN=leaked,O=apps is revoked")


def turn_on_acls_and_passwords(deployment):
    access = deployment.pair["access"] = {"trial": True}
    deployment.east["access"] = {"trial": True, "acls": [APPLICATION | {"allow": "CN=client,O=east", "topics": ["probe"]}]}
    deployment.apply_without_restart()
    wait_for("the trial's line", lambda: deployment.logged("would be denied.*CN=client,O=apps.*WRITE.*orders"), 30)
    del access["trial"], deployment.east["access"]["trial"]
    access["users"] = [{"name": "shop", "password_file": "shop.password"}]
    access["acls"] = [APPLICATION, {"allow": "shop", "operations": ["write"], "topics": ["probe"]}]
    deployment.pair |= {"acls": True, "clients": {"domain": "apps", "sasl": {"mechanisms": ["SCRAM-SHA-512"], "or_certificate": True}}}
    deployment.options["authorizer.class.name"] = "StandardAuthorizer"
    deployment.apply("must change before the brokers restart.*shop.password", code=78)
    deployment.reader.do("(umask 077; echo first > shop.password)")
    deployment.apply("The clients of pair main need ACLs", "pair main is protected")
    assert probe(confluent_kafka.Producer(deployment.client(PAIR))) == "TOPIC_AUTHORIZATION_FAILED"
    assert probe(confluent_kafka.Producer(deployment.client("east"))) is None


def rotate_and_remove_a_user(deployment):
    with losing_access(deployment, deployment.password("first"), "the user was deleted"):
        deployment.reader.do("echo second > shop.password")
        deployment.sealane("topology drift", "password of user shop", code=2)
        deployment.apply_without_restart()
        assert probe(confluent_kafka.Producer(deployment.password("second"))) is None
        deployment.sealane("topology drift", "^0 differences, 0 unknown")
        deployment.reader.do("(umask 077; echo third > other.password)")
        deployment.sealane("user set shop --pair=main --password-file=other.password")
        deployment.sealane("topology drift", "user shop of pair main has a password that differs", code=2)
        deployment.pair["access"] = {"acls": [APPLICATION]}
        deployment.apply_without_restart("- user shop: done", "- allow User:shop WRITE on TOPIC probe: done")


@pytest.mark.long
def test_access_changes_fail_no_write(sandboxed, reader):
    deployment = GuardedDeployment(reader)
    deployment.start({1: 11, 2: 12, 3: 13})
    deployment.sealane("topic create probe --cluster=east")
    with deployment.writing(PAIR):
        change_people(deployment)
        turn_on_acls_and_passwords(deployment)
        deployment.sealane("topic create later --cluster=east")
        deployment.sealane("pair switchover main west --yes")
        rotate_and_remove_a_user(deployment)
    deployment.read_on(PAIR)
    assert not deployment.logged("denied.*CN=mirror")
    del deployment.pair["clients"]["sasl"]["or_certificate"]
    deployment.renew()
    deployment.sealane("topology plan", "pair-main at east fail unless they use SASL", code=2)
    deployment.pair = {}
    deployment.renew()
    deployment.sealane("topology plan", "ACLs of pair main are no longer enforced", "that use SASL fail", code=2)


@pytest.mark.long
def test_an_unfinished_apply_is_reported_and_has_revoked_at_a_rebuilt_cluster(sandboxed, reader):
    deployment = GuardedDeployment(reader)
    deployment.sites, deployment.witness = {"west": {1: 21}}, None
    deployment.people = {"west": {"revoked": ["leaked"]}}
    deployment.contents = {"topics": [{"name": "kept", "config": {"retention.ms": 987654321}}]}
    deployment.start({1: 11})
    deployment.sites["west"] = {1: 22}
    Deployment.renew(deployment)  # issues certificates for the new host
    systemctl = reader.hosts.root / host(22) / "bin/systemctl"
    systemctl.parent.mkdir()
    systemctl.write_text('#!/bin/sh\ncase "$*" in *start*sealane-mirror*) exit 1; esac\n'
                         f'exec {reader.hosts.root}/.programs/systemctl "$@"\n')  # fmt: skip
    systemctl.chmod(0o755)
    deployment.apply(r"west: \+ revocation of User:CN=leaked,O=west: done", "error: .*start mirror-west", code=1)
    for status in ("status", "pair status"):
        deployment.sealane(status, "revision 2 is only partly applied")
    systemctl.unlink()
    deployment.contents = {"topics": [{"name": "kept"}]}
    deployment.apply("--unset=retention.ms --pair=main", "pair main is protected")
    assert "partly applied" not in deployment.sealane("status")
