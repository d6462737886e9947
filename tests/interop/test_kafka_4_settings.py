"""Every setting that Apache Kafka 4.4 defines in its jars either works in Sealane, or is reported when it is set."""
import json
import re
import subprocess

import pytest
from harness import kafka_jars
from harness.setting_up import CLIENTS, JAVA4_SOURCES, maven

# The broker keys that get only the general warning, because clients cannot notice them. If a new Kafka changes this
# number, review its new keys: one that clients can notice needs a setting, or a row in broker/config/ignored_effects.cpp.
MOST_INVISIBLE_KEYS = 152
# These describe listeners. server_properties_test.cpp and kafka_security show that they work.
LISTENER_KEYS = re.compile(
    r"config\.providers|connections\.max\.reauth\.ms|listener\.security\.protocol\.map|security\.inter\.broker\.protocol"
    r"|sasl\.(enabled\.mechanisms|mechanism\..*|kerberos\.(service\.name|principal\.to\.local\.rules))"
    r"|sasl\.oauthbearer\.(clock\..*|expected\..*|jwks\.endpoint\.(url|refresh\.ms)|sub\.claim\.name)"
    r"|ssl\.(client\.auth|endpoint\..*|key\.password|keystore\..*|truststore\..*)"
)


def run(*command):
    done = subprocess.run(command, text=True, capture_output=True, timeout=180, check=False)
    return done.stdout + done.stderr


def run_java(*arguments):
    maven("kafka-tools4")
    return run(*kafka_jars.java("-cp", kafka_jars.class_path("kafka-tools4"), *arguments))


@pytest.fixture(scope="module")
def defaults():
    """Kafka's default values, by resource and name."""
    found = {"topic": {}, "group": {}, "broker": {}}
    output = run_java(CLIENTS / "kafka-tools4" / "ListSettings.java")
    for resource, name, value in re.findall(r"^(\w+)\t(.*)\t(.*)$", output, re.MULTILINE):
        found[resource][name] = value
    assert all(found.values()), output
    return found


@pytest.fixture
def address(workspace):
    return workspace.broker("sealane", "").start().address()


@pytest.mark.long
def test_every_broker_key_is_applied_or_reported(stage, defaults):
    program = stage.binaries / "sealane-broker"
    reference = run(program, "--config_reference")
    others = {key: value for key, value in defaults["broker"].items() if f"`{key}`" not in reference and not LISTENER_KEYS.fullmatch(key)}
    file = stage.work / "server.properties"
    lines = ["node.id=1", "log.dirs=data", "listeners=PLAINTEXT://127.0.0.1:9092", "log.flush.interval.ms=5"]
    file.write_text("\n".join(lines + [f"{key}={value}" for key, value in others.items()]))
    output = run(program, f"--config={file}", "--check_settings")
    explained = set(re.findall(r"(\S+) is ignored: ", output))
    assert {"max.connections.per.ip.overrides", "log.flush.interval.ms"} <= explained, output
    invisible = set(re.search(r"no meaning here: (.*)", output)[1].split(", "))
    assert set(others) - explained == invisible
    assert len(invisible) <= MOST_INVISIBLE_KEYS, sorted(invisible)


@pytest.mark.long
def test_every_topic_and_group_setting_is_applied_or_reported(stage, defaults, address):
    def sealane(*arguments):
        return run(stage.binaries / "sealane", *arguments, f"--bootstrap={address}")

    def reported(output):
        return set(re.findall(r"warning: (\S+) has no effect", output))

    reference = run(stage.binaries / "sealane-broker", "--config_reference")
    without_effect = set(re.findall(r"^\| `(\S+)` .*without effect", reference, re.MULTILINE))
    output = sealane("topic", "create", "t", *(f"--config={key}={value}" for key, value in defaults["topic"].items()))
    assert "created" in output
    assert reported(output) == without_effect & set(defaults["topic"])

    described = json.loads(sealane("group", "config", "g", "--all", "--json"))["settings"]
    assert {one["name"]: one["value"] for one in described} == defaults["group"]
    output = sealane("group", "config", "g", *(f"{key}={value}" for key, value in defaults["group"].items()))
    of_share_groups = {key for key in defaults["group"] if key.startswith("share.")} - {"share.assignment.interval.ms"}
    assert set(defaults["group"]) - reported(output) == {"consumer.heartbeat.interval.ms", "consumer.session.timeout.ms"} | of_share_groups
    assert re.search(r"consumer.session.timeout.ms +group +45000", sealane("group", "config", "g"))
    assert "group.consumer.max.session.timeout.ms" in sealane("group", "config", "g", "consumer.session.timeout.ms=2m")
    assert "did you mean" in sealane("group", "config", "g", "--unset=consumer.sesion.timeout.ms")


def test_a_quota_may_be_a_fraction(workspace, address):
    workspace.must("quota", "set", "--user=ann", "controller_mutation_rate=0.5", "-b", address)
    assert "0.5" in workspace.must("quota", "list", "-b", address)


@pytest.mark.long
def test_streams_groups_are_refused(stage, address):
    jars = maven("java4", *JAVA4_SOURCES) / "jars" / "*"
    output = run(*kafka_jars.java("-cp", jars, CLIENTS / "java4" / "StreamsGroup.java", address, stage.work / "state"))
    assert "does not support the STREAMS group protocol" in output
