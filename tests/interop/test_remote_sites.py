"""The head office verifies stores that it cannot reach, and the stores renew their own certificates."""
import json
import shutil
import ssl
import struct
import time

import pytest
import yaml
from harness import wire
from harness.certificates import certify, leaf_extensions
from harness.fleet import Fleet
from harness.waiting import wait_for

COMPLETE = ("topic", "origins", "sales", "--cluster=hub", "--wait-until=now", "--timeout=50s")
TOPIC_AUTHORIZATION_FAILED = 29


class SiteCall(wire.Wire):
    """A call for store 1 at the hub's link port, with the certificate `identity`, such as 1/operator."""

    def __init__(self, fleet, identity="1/operator", digests=False):
        pki = fleet.workspace.path("pki")
        context = ssl.create_default_context(cafile=pki / "hq/ca.crt")
        context.load_cert_chain(pki / f"{identity}.crt", pki / f"{identity}.key")
        super().__init__(fleet.link_port, 30, context)
        frame = b"\x49\x071->hub\x01" + bytes([digests, 0])
        self.send(struct.pack(">i", len(frame)) + frame)
        reply = self.receive(struct.unpack(">i", self.receive(4))[0])
        self.refusal = reply[4:-1].decode(errors="replace")

    def fetch(self, topic, max_bytes=2**31 - 1):
        """Returns the error code and the whole response."""
        body = struct.pack(">iiiibi", -1, 0, 0, max_bytes, 0, 1) + wire.string(topic) + struct.pack(">iiqi", 1, 0, 0, max_bytes)
        response = self.request(wire.FETCH, 4, body)
        return struct.unpack_from(">h", response, 18 + len(topic))[0], response


def verify(fleet, topology, code=0):
    ended, output = fleet.workspace.sealane("link", "verify", "1->hub", "--output=json", topology)
    assert ended == code, output
    return json.loads(output)["links"][0]["partitions"]


def test_verify_through_the_mirrors_agrees_with_a_direct_one(workspace):
    fleet = Fleet(workspace, 2)
    workspace.must("topic", "create", "sales", "--partitions=3", "--cluster=hub", fleet.outside)
    broker, _ = fleet.open_store("1", 1)
    produce = ("topic", "produce", "sales", "--cluster=1", fleet.inside)
    workspace.must(*produce, "--key-separator==", "--header=till=7", "--compression=zstd", "--tombstone",
                   stdin="gone=\n" + "".join(f"{number}={number:0200}\n" for number in range(20_000)))
    broker.end()
    shutil.copytree(workspace.path("data/1-1"), workspace.path("snapshot"))
    broker.start()
    workspace.must(*produce, stdin="lost\n")
    workspace.must(*COMPLETE, "--skip=2", fleet.outside)
    equal = verify(fleet, fleet.outside)
    assert equal == verify(fleet, fleet.inside) and equal[0]["equal"] == 20_003
    output = workspace.must("link", "verify", fleet.outside)
    assert "20,003" in output and "2->hub: not verified" in output and "mirror is not connected" in output, output

    broker.end()
    shutil.rmtree(workspace.path("data/1-1"))
    workspace.path("snapshot").rename(workspace.path("data/1-1"))
    broker.start()
    workspace.must(*produce, stdin="replacement\n")
    different = verify(fleet, fleet.outside, code=65)
    assert different == verify(fleet, fleet.inside, code=65) and different[0]["different"] == 1


def test_a_call_shows_only_what_the_crossing_allows(workspace):
    fleet = Fleet(workspace, 2, records=[{"where": {"part": "value", "in": ["public*"]}, "key": "hash"}])
    workspace.must("topic", "create", "sales", "--partitions=1", "--cluster=hub", fleet.outside)
    fleet.fill_store("1", 1)
    for topic in ("payroll", "sales-big"):
        workspace.must("topic", "create", topic, "--partitions=1", "--cluster=1", fleet.inside)
    for topic, lines in (("sales", "public\nsecret\n"), ("payroll", "secret\n"), ("sales-big", ("public" + "x" * 10_000 + "\n") * 500)):
        workspace.must("topic", "produce", topic, "--key=alice", "--cluster=1", fleet.inside, stdin=lines)
    fleet.start_mirror("1")
    workspace.must(*COMPLETE, "--skip=2", fleet.outside)

    for identity in ("2/operator", "1/client", "1/links"):
        with SiteCall(fleet, identity) as call:
            assert "is not the operator" in call.refusal
    with SiteCall(fleet) as call:
        listing = call.request(wire.METADATA, 1, struct.pack(">i", -1))
        assert b"sales" in listing and b"payroll" not in listing and b"127.1.0.1" not in listing
        assert call.fetch("payroll")[0] == TOPIC_AUTHORIZATION_FAILED
        with pytest.raises(RuntimeError, match=f"error {TOPIC_AUTHORIZATION_FAILED}"):
            call.end_offset("payroll")
        _, records = call.fetch("sales")
        assert b"public" in records and b"secret" not in records and b"alice" not in records
        assert 10_000 < len(call.fetch("sales-big")[1]) < 1_100_000
        with pytest.raises(ConnectionError):
            call.produce("sales", 0, wire.batch([b"written"]))
    with SiteCall(fleet, digests=True) as call:
        code, digests = call.fetch("sales-big")
        assert code == wire.NONE and 100 < len(digests) < 15_000
        call.send(struct.pack(">i", 2**20 + 1))
        assert call.closed_by_peer()

    calls = [SiteCall(fleet) for _ in range(5)]
    assert "too many" in calls[-1].refusal and calls[0].alive()
    for call in calls:
        call.socket.close()
    sales, _ = verify(fleet, fleet.outside)
    assert (sales["equal"], sales["filtered"], sales["different"]) == (1, 2, 0)


@pytest.mark.long
@pytest.mark.parametrize(("domain", "message"), [("1", "site's mirror has version 0.4.0"), ("hq", "if it has version 0.4.0")])
def test_a_mirror_of_0_4_0_replicates_and_is_named(workspace, older, domain, message):
    fleet = Fleet(workspace, 1)
    workspace.must("topic", "create", "sales", "--partitions=1", "--cluster=hub", fleet.outside)
    _, at_store = fleet.open_store("1", 1)
    mirror = at_store if domain == "1" else fleet.mirror
    mirror.stop()
    mirror.program = older / "sealane-mirror"
    mirror.start()
    fleet.sell("1", 1)
    workspace.must(*COMPLETE, fleet.outside)
    for command in (("verify", "1->hub"), ("renew", "1->hub", "--yes")):
        code, output = workspace.sealane("link", *command, fleet.outside)
        assert code == 4 and message in output, output


def test_a_store_renews_its_own_certificates(workspace):
    fleet = Fleet(workspace, 1, renewal="hosts")
    workspace.must("topic", "create", "sales", "--partitions=1", "--cluster=hub", fleet.outside)
    _, mirror = fleet.open_store("1", 1)
    hosts = workspace.path("hosts")
    assert sorted(str(key.relative_to(hosts)) for key in hosts.rglob("ca.key")) == ["1-1/pki/1/ca.key", "mirror-1/pki/1/ca.key"]
    code, output = workspace.sealane("domain", "renew-local", hosts / "mirror-hq")
    assert code == 78 and "renewal: hosts" in output, output

    def describe(file):
        extensions = workspace.run("openssl", "x509", "-in", file, "-noout", "-subject", "-ext", "subjectAltName,extendedKeyUsage")
        return extensions, [(one.stat().st_mode, one.stat().st_uid) for one in (file, file.with_suffix(".key"))]

    files = [hosts / "1-1/pki/1/broker.crt", hosts / "mirror-1/pki/1/links.crt", hosts / "mirror-1/pki/1/mirror.crt"]
    before = {file: (describe(file), file.with_suffix(".key").read_text()) for file in files}
    assert "found no certificate" in workspace.must("domain", "renew-local", hosts / "mirror-1")
    for folder in ("1-1", "mirror-1"):
        workspace.must("domain", "renew-local", hosts / folder, "--within=91d", "--days=200")
    for file, (description, key) in before.items():
        assert describe(file) == description and file.with_suffix(".key").read_text() != key
        assert workspace.run("openssl", "x509", "-in", file, "-noout", "-checkend", 199 * 86400)[0] == 0

    # The running broker presents its new certificate, and the hub admits the restarted mirror.
    def presented():
        return ssl.get_server_certificate(("127.1.0.1", fleet.store_port))
    wait_for("the new certificate", lambda: presented() == files[0].read_text())
    mirror.stop()
    mirror.start()
    fleet.sell("1", 1)
    workspace.must(*COMPLETE, fleet.outside)

    shutil.copy(workspace.path("pki/1/operator.crt"), files[2])
    code, output = workspace.sealane("domain", "renew-local", hosts / "mirror-1", "--within=91d")
    assert code == 10 and "mirror.crt was not renewed" in output, output
    for name in ("operator.crt", "operator.key"):
        shutil.copy(workspace.path("pki/1") / name, files[0].parent)
    code, output = workspace.sealane("domain", "renew-local", hosts / "1-1", "--within=91d")
    assert code == 10 and "operator.crt was not renewed" in output, output


@pytest.mark.long
def test_the_hub_shows_that_a_store_has_missed_its_renewal(workspace):
    fleet = Fleet(workspace, 1, renewal="hosts")
    workspace.must("topic", "create", "sales", "--partitions=1", "--cluster=hub", fleet.outside)
    fleet.open_store("1", 1)
    workspace.must(*COMPLETE, fleet.outside)

    def status():
        return workspace.run(workspace.binaries / "sealane", "status", fleet.outside)[1]

    assert "certificate" not in status()
    # The link's connections stay open.
    folder = workspace.path("hosts/mirror-1/pki/1")
    certify(folder, "links", "/O=1/CN=links", leaf_extensions(), "ca", days=-1, suffix=".crt", keep_key=True)
    wait_for("the status names the certificate", lambda: "links.crt expired at" in status(), 60, status, pause=1)
    print(status())
    assert "Renew the certificate" in status()
    workspace.must("domain", "renew-local", workspace.path("hosts/mirror-1"))
    wait_for("the finding ends", lambda: "certificate" not in status(), 60, status, pause=1)


def test_apply_hands_out_the_key_and_renew_leaves_such_a_site_alone(reader):
    clusters = [{"name": name, "domain": name, "intermittent": name == "ship",
                 "brokers": [{"id": 1, "admin": "127.0.0.1:9644", "listeners": [{"name": "tls", "advertised": f"{name}:9093"}]}]}
                for name in ("hub", "ship")]  # fmt: skip
    domains = [{"name": "hub"}, {"name": "ship", "renewal": "hosts"}]
    file = reader.hosts.topology(json.dumps({"version": 1, "name": "sea", "domains": domains, "clusters": clusters}))
    reader.write("topology.yaml", yaml.safe_dump(file))
    reader.do("export SEALANE_TOPOLOGY=topology.yaml && sealane domain init && sealane topology apply --yes")
    key, = reader.hosts.root.rglob("ca.key")
    assert key.is_relative_to(reader.hosts.root / "ship") and key.stat().st_mode & 0o777 == 0o600
    issued = (reader.work / "pki/ship/broker.crt").stat().st_mtime
    wait_for("the next second, in which a certificate is newer", lambda: time.time() > issued + 1)
    reader.do(f"sealane domain renew-local {key.parents[2]} --within=91d")
    own = key.with_name("broker.key").read_text()
    reader.do("mkdir old && mv pki/ship/ca.* old && sealane domain ca ship && cat old/ca.crt >> pki/ship/ca.crt")
    reader.do("sealane topology apply --yes")
    assert "hub-1 on hub has its new certificates" in reader.do("sealane domain renew --within=91d")
    assert key.with_name("broker.key").read_text() == own
