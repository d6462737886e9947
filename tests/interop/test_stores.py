"""One contract for every kind of backup store, and what is particular to each cloud.

Every store and every source of credentials gets an explicit endpoint on loopback.
"""
import base64
import json
import os
import shlex
import shutil
import time
import urllib.parse

import pytest
from harness import kcat
from harness.clouds import IDENTITY_TOKEN, ROLE, Azurite, MockCloud, WebServer, xml, xml_error
from harness.kafka_jars import KafkaBroker, set_up_broker
from harness.processes import free_ports
from harness.s3 import S3Server, self_signed
from harness.waiting import wait_for
from support.schema_registry import MockRegistry, framed, produce

URLS = {"s3": "s3://vault/live", "gcs": "gs://vault/live", "azure": "az://tester/vault/live"}
DOWNLOADS = [pytest.mark.long, pytest.mark.online]


class Backup:
    """A topology with one cluster and its backup link."""

    def __init__(self, space, store, bootstrap="127.0.0.1:1"):
        self.space = space
        self.topology = space.write("topology.yaml", json.dumps({
            "version": 1, "name": "test", "paths": {"data": str(space.directory)}, "domains": [{"name": "here"}],
            "clusters": [{"name": "live", "domain": "here", "kind": "kafka", "tls": "none", "bootstrap": [bootstrap]}],
            "stores": [{"name": "vault", "key": "vault.key", **store}],
            "links": [{"from": "live", "to": "vault", "kind": "backup", "topics": ["orders"], "interval": "200ms"}],
            "mirrors": [{"domain": "here", "admin": f"127.0.0.1:{free_ports(1)[0]}"}],
        }, default=str))

    def __call__(self, verb, *flags, exits=0):
        code, out = self.space.sealane("backup", verb, "vault", f"--topology={self.topology}", *flags, timeout=180)
        assert exits is None or code == exits, out
        return out

    def start(self):
        self("init")
        self.space.must("topology", "render", self.topology, f"--to={self.space.path('hosts')}")
        folder = self.space.path("hosts/mirror-here")
        mirror = self.space.mirror("mirror", (folder / "mirror/here.yaml").read_text())
        mirror.cwd = folder
        mirror.start()
        wait_for("a restore point", lambda: mirror.links()["live->vault"]["verdict"] == "OK", 60, mirror.links)
        return mirror

    def generations(self):
        return {one["generation"]: one for one in json.JSONDecoder().raw_decode(self("list", "--output=json"))[0]["generations"]}


def mocked(space, provider, method=None, certificate=None):
    """Returns a mock, and the store that reaches it."""
    cloud = space.add(MockCloud(certificate))
    token = {"token_file": space.write("token", IDENTITY_TOKEN + "\n")}
    identity = {"s3": token | {"role_arn": ROLE}, "gcs": {}, "azure": token | {"client_id": "app", "tenant_id": "tenant"}}[provider]
    auth = {"method": method or ("web-identity" if provider == "s3" else "workload-identity"), "endpoint": f"{cloud.endpoint}/auth"}
    return cloud, {"url": URLS[provider], "endpoint": cloud.endpoint, "auth": auth | identity}


def store_of(space, kind):
    if kind == "folder":
        return {}
    if kind in URLS:
        return mocked(space, kind)[1]
    if kind == "azurite":
        server = space.add(Azurite(space.directory)).start()
        return {"url": URLS["azure"], "endpoint": server.endpoint, "credentials": server.credentials, "storage_class": "Cool"}
    server = space.add(S3Server(kind, space.directory, with_tls=kind == "minio")).start()
    server.create_bucket("vault")
    server.must("PUT", "/vault", {"versioning": ""}, xml(VersioningConfiguration=xml(Status="Enabled")).encode())
    return {"url": URLS["s3"], "endpoint": server.endpoint, "credentials": server.credentials} | ({"ca": server.ca} if server.ca else {})


def broker_with_orders(space, settings=""):
    """The records make a pack of more than 1 MiB, for which the client expects `100 Continue`."""
    live = space.broker("live", "offsets.topic.num.partitions: 1\ntransaction.state.log.num.partitions: 1\n" + settings).start().address()
    lines = [base64.b64encode(os.urandom(7500)).decode() for _ in range(200)]
    space.must("topic", "create", "orders", "--partitions=1", "-b", live)
    assert kcat.kcat_produce(live, "orders", lines)[0] == 0
    return live, lines


@pytest.mark.parametrize("kind", ["folder", *URLS, *(pytest.param(kind, marks=DOWNLOADS) for kind in ("minio", "seaweedfs", "azurite"))])
def test_store_contract(workspace, kind):
    """Uploads, ranges, listings, missing objects, fencing by conditional writes, and deletion."""
    live, lines = broker_with_orders(workspace)
    backup = Backup(workspace, store_of(workspace, kind), live)
    mirror = backup.start()
    backup("renew", "--yes")

    def first_generation_expires():
        lines.append(str(len(lines)))
        assert kcat.kcat_produce(live, "orders", lines[-1:])[0] == 0
        return "deleted generation 1" in backup("expire", "--keep=10s", "--yes")

    wait_for("the closed generation is replaced and expires", first_generation_expires, 90, mirror.links, pause=1)
    assert list(backup.generations()) == [2]
    assert "PASSED" in backup("drill")
    mirror.stop()
    backup("verify")
    backup("restore", "--as=copy", "--yes")
    assert kcat.values(live, "copy") == lines


@pytest.mark.long
def test_replace_reads_the_backup_first_and_names_what_it_takes_away(workspace):
    live, lines = broker_with_orders(workspace, 'super.users: ["User:ANONYMOUS"]\n')
    backup = Backup(workspace, {}, live)
    backup.start().stop()
    pack = next(workspace.path("backups/vault/data").glob("*/*"))
    intact = pack.read_bytes()
    pack.write_bytes(intact[:100] + bytes(100) + intact[200:])
    assert "nothing was restored" in backup("restore", "--replace", "--yes", exits=65)
    assert kcat.values(live, "orders") == lines

    assert "is damaged" in backup("restore", "--as=copy", "--yes", exits=65)
    assert "unfinished restore of copy" in workspace.must("cluster", "health", "-b", live)

    pack.write_bytes(intact)
    workspace.must("group", "reset", "late", "--topic=orders", "--offset=5", "--yes", "-b", live)
    assert "group late loses its offsets" in backup("restore", "--replace", "--yes")


@pytest.mark.long
def test_an_unfinished_restore_keeps_its_settings_and_is_aborted_alone(workspace):
    live, _ = broker_with_orders(workspace, 'super.users: ["User:ANONYMOUS"]\n')
    backup = Backup(workspace, {}, live)
    backup.start().stop()
    pack = next(workspace.path("backups/vault/data").glob("*/*"))
    pack.write_bytes(bytes(pack.stat().st_size))
    for name in "mine", "other":
        backup("restore", f"--as={name}", "--yes", exits=65)
    # A switchover leaves the mark without the restore's link.
    workspace.must("topic", "create", "orphan", "-b", live)
    assert kcat.kcat_produce(live, "orphan", ["written after the restore"])[0] == 0
    workspace.must("topic", "set", "orphan", "sealane.unfinished.restore=same-offsets", "-b", live)
    for name in "mine", "orphan":
        for setting in "retention.ms=1000", "cleanup.policy=compact", "max.message.bytes=2000000":
            assert "is unfinished" in workspace.sealane("topic", "set", name, setting, "-b", live)[1]
    assert "several restores" in backup("restore", "--topics=*", "--abort", "--yes", exits=None)
    for name in "mine", "orphan":
        assert "set its records aside" in backup("restore", "--topics=orders", f"--as={name}", "--abort", "--yes")
    assert "unfinished restore of other\n" in workspace.must("cluster", "health", "-b", live)
    wait_for("the orphan's log is set aside", lambda: list(workspace.directory.glob("live-data/orphan-0.*-diverged/*.log")), 30)


@pytest.mark.long
def test_the_mirror_notices_that_a_rotated_key_is_gone(workspace):
    mirror = Backup(workspace, {}, broker_with_orders(workspace)[0]).start()
    mirror.stop()
    file, new = next(mirror.cwd.rglob("*vault.key")), base64.b64encode(os.urandom(32)).decode() + "\n"
    file.write_text(new + file.read_text())
    mirror.start()
    wait_for("the link is OK", lambda: mirror.links()["live->vault"]["verdict"] == "OK", 60, mirror.links)
    file.write_text(new)
    wait_for("the link names the key", lambda: "older key" in mirror.links()["live->vault"]["cause"], 60, mirror.links)


@pytest.mark.long
def test_an_abort_keeps_the_records_of_a_point_that_is_gone(workspace):
    live, lines = broker_with_orders(workspace, 'super.users: ["User:ANONYMOUS"]\n')
    cloud, store = mocked(workspace, "s3")
    backup = Backup(workspace, store, live)
    backup.start().stop()
    cloud.hook = lambda request: xml_error(404, "NoSuchKey") if (
        "/data/" in request.path and "copy" in workspace.must("topic", "list", "-b", live)) else None
    backup("restore", "--as=copy", "--new-offsets", "--yes", exits=65)
    assert kcat.kcat_produce(live, "copy", lines[:1])[0] == 0
    backup("restore", "--abort", "--yes")
    wait_for("the record is set aside", lambda: any(
        lines[0].encode() in log.read_bytes() for log in workspace.directory.glob("live-data/copy-0.*-diverged/*.log")), 30)


@pytest.mark.long
def test_a_restore_that_has_lost_records_fails_with_advice_that_works(workspace):
    live, lines = broker_with_orders(workspace, "log.retention.check.interval.ms: 200\n")
    cloud, store = mocked(workspace, "s3")
    backup = Backup(workspace, store, live)
    backup.start().stop()

    def refuse_packs_once_the_topic_exists(request):
        is_loading = "/data/" in request.path and "copy" in workspace.must("topic", "list", "-b", live)
        return xml_error(404, "NoSuchKey") if is_loading else None

    cloud.hook = refuse_packs_once_the_topic_exists
    backup("restore", "--as=copy", "--new-offsets", "--yes", exits=65)
    cloud.hook = lambda _: None
    assert "unfinished restore of copy" in workspace.must("cluster", "health", "-b", live)
    assert kcat.kcat_produce(live, "copy", lines[:5])[0] == 0
    assert "is unfinished" in workspace.sealane("topic", "set", "copy", "retention.ms=1", "-b", live)[1]
    # Apache Kafka has no such mark.
    workspace.must("topic", "set", "copy", "sealane.unfinished.restore=none", "-b", live)
    workspace.must("topic", "set", "copy", "retention.ms=1", "-b", live)
    wait_for("retention deletes the records", lambda: not kcat.must_read(live, "copy"), 60)
    for line in backup("restore", "--as=copy", "--new-offsets", "--yes", exits=1).splitlines():
        if line.startswith("  sealane "):
            workspace.must(*shlex.split(line)[1:])
    assert kcat.values(live, "copy") == lines


@pytest.mark.long
def test_the_newest_point_is_restored_after_a_rollback_but_not_after_a_rebuild(workspace):
    live, lines = broker_with_orders(workspace, 'super.users: ["User:ANONYMOUS"]\n')
    backup = Backup(workspace, {}, live)

    def take_point():
        now = time.time() * 1000
        mirror.start()
        wait_for("a new point", lambda: backup.generations()[1]["last_point_ms"] > now, 60)
        mirror.stop()

    mirror = backup.start()
    mirror.stop()
    good = backup.generations()[1]["last_point_ms"]
    assert kcat.kcat_produce(live, "orders", ["garbage"])[0] == 0
    take_point()
    backup("restore", f"--time={good}", "--replace", "--yes")
    take_point()
    backup("restore", "--as=copy", "--yes")
    assert kcat.values(live, "copy") == lines
    workspace.must("topic", "delete", "orders", "--yes", "-b", live)
    workspace.must("topic", "create", "orders", "--partitions=1", "-b", live)
    assert kcat.kcat_produce(live, "orders", ["new"])[0] == 0
    take_point()
    assert "may lack the earlier records of orders" in backup("restore", "--as=second", "--yes", exits=1)


@pytest.mark.long
def test_a_store_with_the_backups_of_a_cluster_and_a_pair_is_not_read_by_guessing(workspace):
    live, lines = broker_with_orders(workspace, 'super.users: ["User:ANONYMOUS"]\n')
    folder = workspace.path("vault")
    backup = Backup(workspace, {"url": str(folder)}, live)
    backup.start().stop()
    shutil.copytree(folder / "log", folder / "cluster-1/log")
    assert "--layout=pair" in backup("list")
    restore = ["backup", "restore", str(folder), f"--key-file={workspace.path('vault.key')}", "--as=copy", "--yes", "-b", live]
    code, output = workspace.sealane(*restore)
    assert code != 0
    assert "--layout=cluster" in output
    workspace.must(*restore, "--layout=cluster")
    assert kcat.values(live, "copy") == lines


@pytest.mark.long
def test_the_link_warns_if_an_acl_hides_a_topic(workspace):
    live, _ = broker_with_orders(workspace, "authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer\n"
                                            "allow.everyone.if.no.acl.found: true\n")  # fmt: skip
    mirror = Backup(workspace, {}, live).start()
    workspace.must("acl", "add", "--allow-principal=User:owner", "--operation=all", "--topic=orders", "-b", live)
    wait_for("the link names the topic", lambda: "new points lack orders" in str(mirror.links()), 60, mirror.links)


@pytest.mark.long
def test_a_restarted_mirror_warns_if_the_key_of_an_earlier_generation_is_gone(workspace):
    backup = Backup(workspace, {}, broker_with_orders(workspace)[0])
    mirror = backup.start()
    mirror.stop()
    new = base64.b64encode(os.urandom(32)).decode() + "\n"
    mirrors_key = next(mirror.cwd.rglob("*vault.key"))
    for file in (mirrors_key, workspace.path("vault.key")):
        file.write_text(new + file.read_text())
    mirror.start()
    backup("renew", "--yes")
    wait_for("a second generation", lambda: backup.generations().get(2, {}).get("points"), 60, backup.generations)
    mirror.stop()
    mirrors_key.write_text(new)
    mirror.start()
    wait_for("the link names the key", lambda: "key" in str(mirror.links()["live->vault"].get("warnings")), 60, mirror.links)


def test_a_damaged_generation_does_not_replace_an_intact_one(workspace):
    live, _ = broker_with_orders(workspace)
    backup = Backup(workspace, {}, live)
    mirror = backup.start()
    backup("renew", "--yes")

    def first_generation_is_due():
        assert kcat.kcat_produce(live, "orders", ["more"])[0] == 0
        return "delete every restore point" in backup("expire", "--keep=10s", exits=None)

    wait_for("the first generation expires", first_generation_is_due, 90, mirror.links, pause=1)
    mirror.stop()
    max(workspace.path("backups/vault/data/00000002").iterdir(), key=lambda pack: pack.stat().st_size).unlink()
    assert "nothing was deleted" in backup("expire", "--keep=10s", "--yes", exits=65)
    assert list(workspace.path("backups/vault/data/00000001").iterdir())


def test_a_drill_fails_if_the_backup_lacks_the_schemas(workspace):
    live, registry = workspace.broker("live").start().address(), workspace.add(MockRegistry())
    produce(live, framed(registry.add("orders-value", "order")))
    backup = Backup(workspace, {}, live)
    topology = json.loads(backup.topology.read_text())
    topology["clusters"][0]["schema_registry"] = {"url": registry.endpoint}
    backup.topology.write_text(json.dumps(topology))
    mirror = backup.start()
    assert "warning: records of orders have schema IDs, but the backup lacks their schemas" in backup("drill")
    produce(live, b"{}", key=b"{}", topic="_schemas")
    assert "add the registry's topic _schemas to the backup" in backup("drill", exits=3)
    mirror.stop()
    topology["links"][0]["topics"].append("_schemas")
    backup.topology.write_text(json.dumps(topology))
    backup.start()
    assert "schema" not in backup("drill")


@pytest.mark.long
def test_a_link_is_not_ok_without_its_key_file_and_a_drill_names_leftovers(workspace):
    live, _ = broker_with_orders(workspace)
    backup = Backup(workspace, {}, live)
    mirror = backup.start()
    workspace.must("topic", "create", "__backup_drill.killed", "-b", live)
    assert "another drill has left the topic __backup_drill.killed" in backup("drill")
    for key in list(workspace.path("hosts").rglob("*.key")):
        key.unlink()
    wait_for("the link names the key", lambda: "without that key" in mirror.links()["live->vault"]["cause"], 60, mirror.links)
    assert mirror.links()["live->vault"]["verdict"] == "LAGGING"


@pytest.mark.parametrize(("provider", "method"), [("s3", "pod-identity"), *((provider, "instance-role") for provider in URLS)])
def test_credentials_of_the_platform_are_renewed_when_the_store_refuses_them(workspace, provider, method):
    cloud, store = mocked(workspace, provider, method)
    revoked = []

    def revoke_once(_):
        if cloud.objects and not revoked:
            revoked.extend(cloud.tokens)
            cloud.tokens.clear()

    cloud.hook = revoke_once
    Backup(workspace, store)("init")
    assert revoked


def test_only_the_configured_source_of_credentials_is_asked(workspace, monkeypatch):
    cloud, store = mocked(workspace, "s3")
    metadata = workspace.add(WebServer())
    monkeypatch.setenv("AWS_EC2_METADATA_SERVICE_ENDPOINT", metadata.endpoint)
    monkeypatch.setenv("AWS_ENDPOINT_URL_STS", store["auth"]["endpoint"])
    monkeypatch.setenv("AWS_WEB_IDENTITY_TOKEN_FILE", str(store["auth"]["token_file"]))
    monkeypatch.setenv("AWS_ROLE_ARN", "another")
    command = ["backup", "init", store["url"], f"--endpoint={cloud.endpoint}"]
    assert "needs --credentials=FILE or --store-auth=" in workspace.sealane(*command)[1]
    assert "cannot get credentials" in workspace.sealane(*command, "--store-auth=web-identity")[1]
    monkeypatch.setenv("AWS_ROLE_ARN", ROLE)
    assert "older versions cannot be read" in workspace.must(*command, "--store-auth=web-identity")
    assert not metadata.requests


def test_a_google_service_account_signs_its_token_request(workspace):
    cloud, key = workspace.add(MockCloud()), self_signed(workspace.path("keys")).with_name("private.key")
    account = {"client_email": "backup@example.test", "private_key": key.read_text(), "token_uri": f"{cloud.endpoint}/auth/token"}
    workspace.write("account.json", json.dumps(account)).chmod(0o600)
    Backup(workspace, {"url": URLS["gcs"], "endpoint": cloud.endpoint, "credentials": "account.json"})("init")
    text, _, signature = dict(urllib.parse.parse_qsl(cloud.requests[0].body.decode()))["assertion"].rpartition(".")
    workspace.path("signature").write_bytes(base64.urlsafe_b64decode(signature + "=="))
    assert workspace.run("openssl", "dgst", "-sha256", "-prverify", key, "-signature", workspace.path("signature"), stdin=text)[0] == 0


def test_uploads_pass_a_proxy_redirects_and_throttling_with_their_kms_key_and_class(workspace):
    cloud, store = mocked(workspace, "s3")
    first, second = (f"127.0.0.1:{port}" for port in free_ports(2))  # only the mock, as their proxy, answers for them
    uploads = []

    def hinder(request):
        if request.path.startswith("/auth"):
            return None
        if "/cn-north-1/s3/" not in request.headers["authorization"]:
            return xml_error(301, "PermanentRedirect", {"x-amz-bucket-region": "cn-north-1"})
        if request.host == first:
            return xml_error(307, "TemporaryRedirect", {"Location": f"http://{second}{request.path}"})
        if len(request.body) > 128 << 10:
            uploads.append((time.monotonic(), request.headers))
            return xml_error(503, "SlowDown", {"Retry-After": 1}) if len(uploads) == 1 else None
        return None

    cloud.hook = hinder
    store |= {"endpoint": f"http://{first}", "proxy": cloud.endpoint, "region": "cn-northwest-1", "kms_key": "1234",
              "storage_class": "STANDARD_IA"}
    backup = Backup(workspace, store, broker_with_orders(workspace)[0])
    assert "arn:aws-cn:kms:cn-northwest-1:*:key/1234" in backup("init")
    backup.start()
    repeated, headers = uploads[-1]
    assert repeated - uploads[0][0] >= 1
    assert (headers["host"], headers["x-amz-storage-class"]) == (second, "STANDARD_IA")
    assert all(one.headers["x-amz-server-side-encryption-aws-kms-key-id"] == "1234" for one in cloud.requests if one.method == "PUT")


def test_an_unknown_certificate_authority_is_refused(workspace):
    certificate = self_signed(workspace.path("certs"))
    cloud, store = mocked(workspace, "s3", certificate=certificate)
    assert "certificate" in Backup(workspace, store)("init", exits=None)
    assert not cloud.requests
    Backup(workspace, store | {"ca": certificate})("init")


def test_init_and_the_drill_fail_if_the_bucket_deletes_objects_early(workspace):
    cloud, store = mocked(workspace, "s3")
    backup = Backup(workspace, store, broker_with_orders(workspace)[0])
    backup.start()
    rules = xml(LifecycleConfiguration=xml(Rule=xml(ID="tidy", Status="Enabled", Expiration=xml(Days=1))))
    cloud.hook = lambda request: (200, rules) if "lifecycle" in request.query else None
    for verb in "init", "drill":
        out = backup(verb, exits=3)
        assert "'tidy' deletes objects after 1 day" in out
        assert "does not lock new objects" in out


@pytest.mark.parametrize("version", [pytest.param(version, marks=DOWNLOADS) for version in ("3.9", "4.4")])
def test_apache_kafka_is_drilled_and_restored(stage, workspace, version):
    set_up_broker(version)
    broker = KafkaBroker(workspace.directory, version=version)
    broker.start(stage)
    broker.wait_ready()
    live = broker.bootstrap
    workspace.must("topic", "create", "orders", "--partitions=1", "--config=message.timestamp.type=LogAppendTime", "-b", live)
    for lines in range(50), range(50, 100):
        assert kcat.kcat_produce(live, "orders", lines, "-X", "transactional.id=shop", timeout=120)[0] == 0
    workspace.must("group", "reset", "billing", "--topic=orders", "--offset=61", "--yes", "-b", live)
    backup = Backup(workspace, {}, live)
    mirror = backup.start()
    assert "100 restored records of 1 of 1 topics" in backup("drill")
    mirror.stop()
    before = kcat.kcat_read(live, "orders", "-f", "%T %s\n")[1]
    workspace.must("topic", "delete", "orders", "--yes", "-b", live)
    workspace.must("topic", "create", "orders", "--partitions=1", "-b", live)
    assert "add --new-offsets" in backup("restore", "--yes", exits=None)
    backup("restore", "--new-offsets", "--yes")
    assert kcat.kcat_read(live, "orders", "-f", "%T %s\n")[1] == before
    assert kcat.kcat(live, "-G", "billing", "-c1", "-q", "-f", "%o %s", "orders") == "60 60"
