"""The first `topology apply` on hosts with the package's broker, the keys in git, and a drill without TLS."""
import json
import re

import pytest
import yaml


def cluster_on(name, *hosts, **listener):
    brokers = [{"id": number, "admin": "127.0.0.1:9644", "listeners": [{"name": "main", "advertised": f"{host}:9093"} | listener]}
               for number, host in enumerate(hosts, 1)]  # fmt: skip
    return {"name": name, "domain": "one", "brokers": brokers}


def save_topology(reader, *clusters, **keys):
    file = reader.hosts.topology(json.dumps({"version": 1, "name": "first", "domains": [{"name": "one"}], "clusters": clusters} | keys))
    reader.write("topology.yaml", yaml.safe_dump(file))
    reader.do("export SEALANE_TOPOLOGY=topology.yaml && sealane domain init")


def expect_exit(reader, command, code, *parts):
    result, output = reader.terminal.type(command)
    assert result == code, output
    for part in parts:
        assert part in output
    return output


@pytest.mark.long
def test_only_a_packaged_broker_without_topics_is_replaced(reader):
    _, in_place, used = (reader.install_package(host) for host in "abc")
    cluster = cluster_on("east", *"abc")
    cluster["brokers"][1]["data_dir"] = str(in_place.directory)
    save_topology(reader, cluster)
    reader.do(f"sealane topic create trial -b {used.address}")
    before = reader.hosts.processes()
    expect_exit(reader, "sealane topology apply --yes", 78, "nothing was changed: east-3 on c", "The package's broker has topics")
    assert reader.hosts.processes() == before
    reader.do("ssh root@c systemctl stop sealane-broker")
    expect_exit(reader, "sealane topology apply --yes", 78, "delete /etc/sealane/broker.yaml")
    reader.do("ssh root@c rm /etc/sealane/broker.yaml")
    assert reader.do("sealane topology apply --yes").count("the package's broker, which has no topics") == 2
    reader.do("sealane topology plan")
    assert (used.directory / "trial-0").is_dir()
    assert len(list(in_place.directory.parent.glob("broker.unused-*/meta.properties"))) == 1


@pytest.mark.long
def test_a_disk_leaves_the_file_only_after_its_drain(reader):
    first = reader.install_package("a").directory
    second = first.parent / "second"
    cluster, apply = cluster_on("east", "a"), "sealane topology apply --yes"

    def save_with(*disks):
        cluster["brokers"][0]["data_dir"] = list(map(str, disks))
        save_topology(reader, cluster)

    save_with(first, second)
    reader.do(f"{apply} && sealane topic create orders --partitions=2 --cluster=east")
    reader.do("seq 100 | sealane topic produce orders --cluster=east")
    save_with(first)
    reader.do(re.search(r"First run: (.*--cluster=east)", expect_exit(reader, apply, 78, "still has replicas"))[1])
    reader.do(f"{apply} && sealane topic consume orders --cluster=east --exit | sort -n | cmp - <(seq 100)")


@pytest.mark.long
def test_the_advice_for_keeping_a_packaged_brokers_topics_works(reader):
    used = reader.install_package("b")
    reader.do(f"sealane topic create trial -b {used.address} && seq 100 | sealane topic produce trial -b {used.address}")
    apply = "sealane topology apply --yes"
    save_topology(reader, cluster_on("east", *"abc"))
    assert "cluster_id" not in expect_exit(reader, apply, 78, "broker 2 cannot use", "make this host broker 1")
    cluster = cluster_on("east", *"bac")
    save_topology(reader, cluster)
    cluster["cluster_id"] = re.search(r"`cluster_id: (\S+)`", expect_exit(reader, apply, 78))[1]
    save_topology(reader, cluster)
    directory = re.search(r"would start without it in (\S+)\. Stop", expect_exit(reader, apply, 78))[1]
    reader.do(f"ssh root@b systemctl stop sealane-broker && mv -T {used.directory} {directory} && {apply}")
    reader.do("sealane topic consume trial --cluster=east --exit | cmp - <(seq 100)")


@pytest.mark.long
def test_a_service_whose_port_is_taken_does_not_count_as_started(reader):
    first, second = reader.install_package("a"), reader.hosts.configure_packaged_broker("b")
    file = reader.hosts.root / "b/etc/broker.yaml"
    file.write_text(file.read_text().replace(second.address, first.address))
    expect_exit(reader, "ssh root@b systemctl start sealane-broker", 1, "Address already in use")


@pytest.mark.long
def test_a_topic_that_arrives_during_the_apply_keeps_its_broker(reader):
    broker = reader.install_package("a")
    save_topology(reader, cluster_on("east", "a"))
    systemctl = reader.hosts.root / "a/bin/systemctl"
    systemctl.parent.mkdir()
    create = f"sealane topic create late -b {broker.address}"
    systemctl.write_text(f'#!/bin/sh\n[ "$1" != stop ] || {create}\nexec {reader.hosts.root}/.programs/systemctl "$@"\n')
    systemctl.chmod(0o755)
    expect_exit(reader, "sealane topology apply --yes", 1, "has got a topic")
    assert "late" in reader.do(f"sealane topic list -b {broker.address}")


@pytest.mark.long
def test_an_unmounted_disk_is_not_taken_for_an_unused_broker(reader):
    directory = reader.install_package("a").directory
    save_topology(reader, cluster_on("east", "a"))
    reader.do(f"ssh root@a systemctl stop sealane-broker && mv {directory} unmounted && mkdir {directory}")
    expect_exit(reader, "sealane topology apply --yes", 78, "would start empty")


@pytest.mark.long
def test_a_running_packaged_broker_becomes_the_first_of_three(reader):
    used = reader.install_package("a")
    reader.do(f"sealane topic create trial -b {used.address} && seq 100 | sealane topic produce trial -b {used.address}")
    cluster = cluster_on("east", *"abc")
    cluster["cluster_id"] = reader.do(f"sed -n 's/^cluster.id=//p' {used.directory}/meta.properties").strip()
    cluster["brokers"][0]["data_dir"] = str(used.directory)
    save_topology(reader, cluster)
    broken = reader.hosts.root / "b/bin/sealane-broker"
    broken.parent.mkdir()
    broken.symlink_to("/bin/false")
    expect_exit(reader, "sealane topology apply --yes", 1, "east-2 on b: the broker has exited")
    broken.unlink()
    reader.do("sealane topology apply --yes && sealane topology drift")
    reader.do("sealane topic consume trial --cluster=east --exit | cmp - <(seq 100)")


def save_pair(reader):
    pair = {"name": "main", "clusters": ["east", "west"], "topics": ["*"], "clients": {"domain": "one", "ports": [9095, 9096]},
            "synchronous": ["drill.*", "planned.*"]}
    save_topology(reader, cluster_on("east", "e"), cluster_on("west", "w"), pairs=[pair], mirrors=[{"domain": "one", "host": "m"}])


def test_apply_returns_when_the_pair_is_protected_and_a_warning_stops_no_drill(reader):
    save_pair(reader)
    assert "pair main is protected" in reader.do("sealane topology apply --yes && sealane pair status --exit-code")
    reader.expect("sealane drill run --switchover --pair=main --baseline=1s --yes", "... 'planned.*' matches no topic")


@pytest.mark.long
def test_apply_fails_if_a_new_pair_stays_unprotected(reader):
    save_pair(reader)
    mirror = reader.hosts.root / "m/bin/sealane-mirror"
    mirror.parent.mkdir()
    mirror.write_text("#!/bin/sh\necho ready to do nothing\nexec sleep 300\n")
    mirror.chmod(0o755)
    expect_exit(reader, "sealane topology apply --yes --timeout=15s", 10, "pair main is deployed, but not protected")
    expect_exit(reader, "sealane topology apply --yes", 0, "pair main is deployed, but not protected")


def test_git_gets_no_private_key(reader):
    reader.do("mkdir repository && cd repository && git init -q && mkdir -p pki/east && printf notes > pki/east/.gitignore")
    reader.do("sealane topology init pair east=a west=b && export SEALANE_TOPOLOGY=topology.yaml && sealane domain init")
    # The folders of an earlier version have no such file.
    reader.do("rm pki/west/.gitignore && sealane domain init && sealane topology render --to=out")
    reader.do(re.search(r"\(umask .*\)", reader.do("sealane pair client-config main java"))[0])
    reader.do("(cd pki/east && openssl pkcs12 -export -in operator.crt -inkey operator.key -out operator.p12 -passout pass:)")
    assert "operator.p12" not in reader.do("git add . && git ls-files")
    assert reader.terminal.type("git --no-pager grep --cached -l 'PRIVATE KEY'") == (1, "")
    assert "pki/west/ca.crt" in reader.do("git ls-files")
    assert (reader.work / "repository/pki/east/.gitignore").read_text() == "notes\n*.key\n*.pem\n*.p12\n*.jks\n"


@pytest.mark.long
def test_a_drill_without_tls_is_recorded_as_unauthenticated(reader):
    link = {"from": "east", "to": "west", "kind": "replica", "topics": ["*"], "groups": ["*"]}
    clusters = cluster_on("east", "e", tls="none"), cluster_on("west", "w", tls="none")
    save_topology(reader, *clusters, links=[link, link | {"from": "west", "to": "east"}], mirrors=[{"domain": "one", "host": "m"}])
    reader.do("sealane topology apply --yes && sealane topic create orders --cluster=east")
    reader.until("sealane link status", "^east->west +replica +OK")
    reader.do("sealane drill run --switchover --link=east:west --baseline=1s --yes")
    reader.expect("sealane events drill.switchover", "... drill.switchover OK User:ANONYMOUS ... unauthenticated")
    reader.expect("sealane drill list", "... User:ANONYMOUS ... objectives met")
    reader.do("sealane topic delete __sealane_drills --cluster=west --yes")
