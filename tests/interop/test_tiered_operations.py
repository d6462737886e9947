"""The operator's side of tiered storage: its key and its bucket's lifecycle rules."""
import json

from harness.clouds import MockCloud, xml


def topology_with(space, store, cluster, **more):
    return space.write("topology.yaml", json.dumps({
        "version": 1, "name": "test", "paths": {"data": str(space.directory)}, "domains": [{"name": "here"}],
        "clusters": [{"name": "hub", "domain": "here", **cluster}], "stores": [{"name": "cold", **store}], **more}, default=str))


def test_a_lifecycle_rule_in_the_tier_is_refused(workspace):
    cloud = workspace.add(MockCloud(None))
    keys = "aws_access_key_id = id\naws_secret_access_key = secret\naws_session_token = granted\n"
    secret = workspace.write("credentials", "[default]\n" + keys)
    cloud.tokens.add("granted")
    workspace.path("credentials").chmod(0o600)
    store = {"url": "s3://vault/live", "endpoint": cloud.endpoint, "credentials": secret, "key": "cold.key"}
    topology = topology_with(workspace, store, {"tier": "cold", "hosts": ["hub.example"]}, reach=["false", "{host}"])
    rules = []
    cloud.hook = lambda request: "lifecycle" in request.query and (200, xml(LifecycleConfiguration=xml(Rule=rules[-1])))
    for prefix, exits in ("other/", 0), ("live/tier/", 3):
        rules.append(xml(ID="tidy", Status="Enabled", Filter=xml(Prefix=prefix), Expiration=xml(Days=3650)))
        code, out = workspace.sealane("backup", "init", "cold", f"--topology={topology}")
        assert code == exits, out
    assert workspace.path("cold.key").stat().st_mode & 0o777 == 0o600
    for verb in "plan", "apply":
        code, out = workspace.sealane("topology", verb, topology)
        assert code == 78, out
        assert "'tidy' deletes objects in s3://vault/live/tier" in out


def test_a_lost_key_is_not_replaced(workspace):
    topology = topology_with(workspace, {"url": workspace.path("cold"), "key": "cold.key"}, {"tier": "cold", "hosts": ["hub.example"]})
    workspace.path("cold/tier").mkdir(parents=True)
    workspace.write("cold/tier/segment", "records")
    code, out = workspace.sealane("backup", "init", "cold", f"--topology={topology}")
    assert code != 0
    assert "holds segments already" in out
    assert not workspace.path("cold.key").exists()
