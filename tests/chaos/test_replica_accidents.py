"""Accidents to data directories, with real brokers: intact replicas keep their records, and repair the others."""
import json
import os
import re
import shutil
import signal
from pathlib import Path

import confluent_kafka
import pytest
from cluster import batches
from cluster.ledger import RECORDS, Ledger
from confluent_kafka.admin import AdminClient
from harness import kcat
from harness.journal import prevent_replay
from harness.waiting import wait_for, wait_resolved
from harness.workspace import Workspace

TOPIC = "orders"


def filled(cluster, replicas):
    """Returns the ledger of a topic with several segments."""
    cluster.create_assigned(TOPIC, replicas, [("segment.bytes", "2048")])
    cluster.wait_whole()
    ledger = Ledger(cluster, TOPIC)
    ledger.write(40)
    return ledger


def segments(node):
    return sorted((node.data / f"{TOPIC}-0").glob("*.log"))


def flip(path, position=100):
    data = bytearray(path.read_bytes())
    data[position] ^= 1
    path.write_bytes(data)


def start_nodes(cluster, *numbers):
    for number in numbers:
        cluster.nodes[number].spawn()
    for number in numbers:
        cluster.nodes[number].wait_ready()


def restore_majority(cluster, snapshots):
    """Starts nodes 1 and 2 from their snapshots. Their quorum reaches node 3's epoch, so that its return causes no election."""

    def epoch(number):
        return int(re.findall(r"the metadata quorum epoch=(\d+)", cluster.nodes[number].logged())[-1])

    for number, snapshot in zip((1, 2), snapshots, strict=True):
        shutil.rmtree(cluster.nodes[number].data)
        shutil.move(snapshot, cluster.nodes[number].data)
    start_nodes(cluster, 1, 2)
    while epoch(1) < epoch(3):
        cluster.kill()
        start_nodes(cluster, 1, 2)


def wait_served(ledger, *numbers):
    nodes = [ledger.cluster.nodes[number] for number in numbers]
    wait_resolved("every acknowledged record", lambda: "".join(ledger.served_by(node) for node in nodes), 60, 0.2)


def wait_for_output(cluster, words, pattern):
    return wait_for(pattern, lambda: re.search(pattern, cluster.sealane(*words.split())[1], re.S), 60)


def read_set_aside(cluster, directory):
    code, out = Workspace.run(cluster.binaries / "sealane", "cluster", "read-set-aside", directory)
    assert code == 0, out
    return [json.loads(line) for line in out.splitlines() if line.startswith("{")]


def force_election(cluster, expected_preview):
    """Runs the command that the preview prints."""
    preview = wait_for_output(cluster, "cluster elect --unclean", expected_preview + r".*accept the loss: sealane (.*?--yes)")
    code, out = cluster.sealane(*preview[1].split())
    assert code == 0, out


def test_the_survivor_of_a_power_cut_leads(cluster):
    ledger = filled(cluster, [1, 2])
    for node in cluster.all:
        node.send(signal.SIGSTOP)
    cluster.kill()
    start_nodes(cluster, 2, 3)
    wait_served(ledger, 2)


def test_a_restored_volume_that_leads_first_is_repaired_from_the_other_replica(cluster):
    ledger = filled(cluster, [1, 2])
    restored = cluster.nodes[1]
    restored.pause()
    snapshot = shutil.copytree(restored.data, cluster.directory / "snapshot")
    restored.resume()
    ledger.write(40)
    cluster.wait_whole()
    cluster.nodes[2].stop()
    restored.kill()
    shutil.rmtree(restored.data)
    snapshot.rename(restored.data)
    restored.start()
    wait_for("the restored broker to lead", lambda: ledger.leader() is restored, 60)
    cluster.nodes[2].start()
    wait_served(ledger, 1, 2)


@pytest.mark.parametrize("end", [signal.SIGKILL, signal.SIGTERM], ids=["crashed", "stopped"])
def test_the_intact_replica_keeps_its_records_when_the_others_go_back_in_time(cluster, end):
    """The restored majority reuses leader epochs and offsets for other records."""
    ledger = filled(cluster, [1, 2, 3])
    intact, restored = cluster.nodes[3], [cluster.nodes[1], cluster.nodes[2]]
    cluster.kill()
    snapshots = [shutil.copytree(node.data, f"{node.data}-snapshot") for node in restored]
    cluster.start().wait_whole()
    first = ledger.end
    ledger.write(3)
    checkpoint = intact.data / "replication-offset-checkpoint"
    wait_for("the high watermark is saved", lambda: checkpoint.exists() and f"{TOPIC} 0 {ledger.end}" in checkpoint.read_text(), 60)
    intact.end(end)
    cluster.kill()
    restore_majority(cluster, snapshots)
    ledger.names = {offset: name for offset, name in ledger.names.items() if offset < first}
    other = Ledger(cluster, TOPIC)
    other.write(5)
    ledger.names |= other.names
    intact.start()
    cluster.wait_whole()
    wait_served(ledger, 1, 2, 3)
    directory = wait_for_output(cluster, "cluster health", rf"DEGRADED.* in (\S+/{TOPIC}-0\S+-lost)")[1]
    assert [record["offset"] for record in read_set_aside(cluster, directory)] == list(range(first, first + 3 * RECORDS))


def flip_different_batches(first, second):
    flip(segments(first)[1])
    flip(segments(second)[2])


def flip_last_segment_and_delete_another(first, second):
    flip(segments(first)[-1])
    segments(second)[1].unlink()


def delete_first_segments(first, _):
    for path in segments(first)[:2]:
        path.unlink()


def raise_log_start(first, _):
    bounds = first.data / f"{TOPIC}-0" / "log-bounds"
    bounds.write_text("version: 0\nlog_start: 8\nrecovery_point_limit: -1\nfirst_dirty: 0\nrewritten_to: 0\npurged_to: 0\nchecksum: 0\n")


def raise_leader_epoch(first, _):
    (first.data / f"{TOPIC}-0" / "leader-epoch-checkpoint").write_text("0\n1\n80 0\n")


def age_time_index(first, _):
    index = segments(first)[0].with_suffix(".timeindex")
    flip(index, index.stat().st_size - 10)


@pytest.mark.long
@pytest.mark.parametrize("damage", [
    flip_different_batches, flip_last_segment_and_delete_another, delete_first_segments,
    raise_log_start, raise_leader_epoch, age_time_index,
])  # fmt: skip
def test_replicas_repair_each_other(start_cluster, damage):
    cluster = start_cluster(settings="log.retention.check.interval.ms: 100\n")
    ledger = filled(cluster, [1, 2])
    cluster.nodes[2].stop()  # only broker 1 stays eligible
    cluster.end()
    damage(cluster.nodes[1], cluster.nodes[2])
    cluster.start()
    wait_served(ledger, 1, 2)
    cluster.wait_whole()
    ledger.write(1)
    wait_served(ledger, 1, 2)


@pytest.mark.long
def test_the_scrub_finds_a_missing_segment_that_no_client_reads(start_cluster):
    cluster = start_cluster(brokers=1, settings="sealane.scrub.interval.ms: 1000\n")
    filled(cluster, [1])
    cluster.end()
    segments(cluster.nodes[1])[1].unlink()
    cluster.start()
    wait_for_output(cluster, "cluster health", "no segment holds offset")


def drop_batch(_):
    return b""


def forge_batch(frame):
    """Keeps the offsets, the leader epoch and a valid checksum."""
    checked = frame[21:].replace(TOPIC.encode(), TOPIC.upper().encode())
    return frame[:17] + batches.crc32c(checked).to_bytes(4, "big") + checked


@pytest.mark.long
@pytest.mark.parametrize("damage", [drop_batch, forge_batch])
def test_a_leader_with_undetected_damage_destroys_no_intact_copy(cluster, damage):
    """Above its recovery point, a log has no digest to show such damage. The topics vary which replica is elected."""
    orders = {f"{TOPIC}{number}": order for number, order in enumerate(([1, 2], [2, 1], [1, 3], [3, 1]))}
    for topic, order in orders.items():
        cluster.create_assigned(topic, order, [])
        cluster.wait_whole()
        Ledger(cluster, topic).write(4)
    cluster.kill()
    for node in cluster.all:
        for name in ("recovery-point-offset-checkpoint", "replication-offset-checkpoint"):
            (node.data / name).write_text("0\n0\n")
    originals = {}
    for topic in orders:
        (log,) = cluster.nodes[1].data.glob(f"{topic}-0/*.log")
        prevent_replay(log.parent)
        data = log.read_bytes()
        position, _, size = list(batches.frames(data))[1]
        originals[topic] = data[position : position + size]
        log.write_bytes(data[:position] + damage(originals[topic]) + data[position + size :])
    cluster.start().wait_whole()
    cluster.end()
    stored = b"".join(log.read_bytes() for node in cluster.all for log in node.data.glob(f"{TOPIC}*/*.log"))
    assert [topic for topic, batch in originals.items() if batch not in stored] == []


@pytest.mark.long
def test_health_names_a_partition_that_has_lost_its_only_replica(start_cluster):
    cluster = start_cluster(brokers=1)
    filled(cluster, [1])
    cluster.end()
    shutil.rmtree(cluster.nodes[1].data / f"{TOPIC}-0")
    cluster.start()
    wait_for_output(cluster, "cluster health", f"DEGRADED.*all records of {TOPIC}-0 are lost")


@pytest.mark.long
def test_a_flipped_leader_epoch_after_a_crash_costs_no_record(cluster):
    """A batch's checksum does not cover its epoch, and above the recovery point no digest does."""
    ledger = filled(cluster, [1, 2, 3])
    for node in cluster.all:
        node.send(signal.SIGSTOP)
    cluster.kill()
    last = segments(cluster.nodes[1])[-1]
    prevent_replay(last.parent)
    flip(last, list(batches.frames(last.read_bytes()))[-1][0] + 14)
    cluster.start().wait_whole()
    ledger.write(2)
    wait_served(ledger, 1, 2, 3)
    cluster.nodes[1].stop()
    ledger.write(2)
    cluster.nodes[1].start()
    wait_served(ledger, 1, 2, 3)
    assert not list(cluster.directory.glob("data*/*-lost"))


@pytest.mark.long
def test_a_batch_that_is_damaged_everywhere_costs_only_its_own_records(cluster):
    ledger = filled(cluster, [1, 2])
    cluster.end()
    for number in (1, 2):
        flip(segments(cluster.nodes[number])[1])
    cluster.start()

    def is_reported():
        for number in (1, 2):
            ledger.served_by(cluster.nodes[number])
        return "damaged log" in cluster.sealane("cluster", "health")[1] and not ledger.leader()

    wait_for("the damage to be reported", is_reported, 60)
    force_election(cluster, f"{RECORDS} of them are damaged")
    cluster.wait_whole()
    code, out = Workspace.run("kcat", "-b", cluster.bootstrap, "-C", "-t", TOPIC, "-e", "-q", "-f", "%o\\n")
    assert (code, len(out.split())) == (0, ledger.end - RECORDS), out
    wait_for_output(cluster, "cluster health", "DEGRADED.*damaged bytes of offsets")


def test_a_forced_loss_is_set_aside_named_and_readable_until_it_expires(cluster):
    ledger = filled(cluster, [1, 2])
    kept = ledger.end
    cluster.nodes[2].stop()
    ledger.write(3)
    cluster.nodes[1].kill()
    cluster.nodes[2].start()
    force_election(cluster, f"candidate +broker 2 has offsets 0 to {kept - 1}")
    cluster.nodes[1].start()
    cluster.wait_whole()
    directory = wait_for_output(cluster, "cluster health", r"DEGRADED.* in (\S+-lost)")[1]
    records = read_set_aside(cluster, directory)
    assert [record["offset"] for record in records] == list(range(kept, ledger.end))
    assert all(ledger.names[record["offset"]] in record["value"] for record in records)

    cluster.nodes[1].stop()
    cluster.settings = "sealane.set.aside.retention.ms: 1000\nlog.retention.check.interval.ms: 1000\n"
    cluster.configure(1)
    cluster.nodes[1].start()
    wait_for_output(cluster, "cluster health", "HEALTHY")
    assert not list(cluster.nodes[1].data.glob("*-lost"))


@pytest.mark.long
@pytest.mark.parametrize("absence", ["killed", "paused"])
def test_a_drained_broker_keeps_what_an_election_gave_up_in_its_absence(cluster, absence):
    ledger = filled(cluster, [1, 2])
    complete = cluster.nodes[1]
    cluster.nodes[2].stop()
    ledger.write(3)
    leave, come_back = (complete.kill, complete.start) if absence == "killed" else (complete.pause, complete.resume)
    leave()
    del cluster.nodes[1]
    cluster.nodes[2].start()
    force_election(cluster, "candidate +broker 2")
    code, out = cluster.sealane("cluster", "drain", "1")
    assert code == 0, out
    come_back()
    directory = wait_for_output(cluster, "cluster health", r"DEGRADED.* in (\S+-lost)")[1]
    assert len(read_set_aside(cluster, directory)) == ledger.end


@pytest.mark.long
def test_a_lost_commit_marker_is_set_aside_with_the_records_of_its_transaction(cluster):
    cluster.create_assigned(TOPIC, [1, 2])
    producer = confluent_kafka.Producer({"bootstrap.servers": cluster.bootstrap, "transactional.id": "till", "log_level": 0})
    producer.init_transactions(30)
    cluster.wait_whole()
    producer.begin_transaction()
    producer.produce(TOPIC, "paid")
    assert producer.flush(30) == 0
    cluster.nodes[2].stop()
    producer.commit_transaction(30)
    wait_for("the marker", lambda: cluster.end_offsets(TOPIC)[0] >= 2)
    cluster.nodes[1].stop()
    cluster.nodes[2].start()
    force_election(cluster, "candidate +broker 2")
    cluster.nodes[1].start()
    directory = wait_for_output(cluster, "cluster health", rf"transactions.*? in (\S+/{TOPIC}-0\S+-lost)")[1]
    assert [(record["value"], record["transaction"]) for record in read_set_aside(cluster, directory)] == [("paid", "committed")]


@pytest.mark.long
@pytest.mark.parametrize("has_snapshot", [True, False])
def test_transactions_keep_their_outcomes_or_are_set_aside_when_their_markers_are_given_up(start_cluster, has_snapshot):
    cluster = start_cluster(brokers=1)
    cluster.create_assigned(TOPIC, [1])
    producer = confluent_kafka.Producer({"bootstrap.servers": cluster.bootstrap, "transactional.id": "till", "log_level": 0})
    producer.init_transactions(30)
    # So many later aborts move the first one from the snapshot into a history file.
    values = ["paid", "cancelled", "shipped"] + ["cancelled"] * (70 if has_snapshot else 0)
    for value in values:
        producer.begin_transaction()
        producer.produce(TOPIC, value)
        assert producer.flush(30) == 0
        (producer.abort_transaction if value == "cancelled" else producer.commit_transaction)(30)
    wait_for("the last marker", lambda: cluster.end_offsets(TOPIC)[0] == 2 * len(values))
    [segment] = segments(cluster.nodes[1])

    def restart(keeps_snapshots):
        for snapshot in [] if keeps_snapshots else segment.parent.glob("*.snapshot"):
            snapshot.unlink()
        cluster.start()

    cluster.end()
    data, end = segment.read_bytes(), 0
    for offset in range(6):
        end += 12 + int.from_bytes(data[end + 8 : end + 12], "big")
        if offset % 2:
            flip(segment, end - 1)
    (segment.parent / "accept-loss").touch()
    restart(has_snapshot)
    if not has_snapshot:
        directory = wait_for_output(cluster, "cluster health", r"opposite outcome.*? in (\S+-lost)")[1]
        assert [record["value"] for record in read_set_aside(cluster, directory)] == ["paid", "cancelled", "shipped"]
        return
    assert kcat.values(cluster.bootstrap, TOPIC) == ["paid", "shipped"]
    cluster.end()
    restart(False)  # as a new replica would derive them
    assert kcat.values(cluster.bootstrap, TOPIC) == ["paid", "shipped"]


@pytest.mark.long
def test_a_forced_leader_serves_its_whole_log_below_the_minimum_of_in_sync_replicas(cluster):
    ledger = filled(cluster, [1, 2])
    assert cluster.sealane("topic", "set", TOPIC, "min.insync.replicas=2")[0] == 0
    cluster.nodes[2].stop()
    cluster.nodes[1].stop()
    lost, first = segments(cluster.nodes[1])[:2]
    lost.unlink()
    cluster.nodes[1].start()
    force_election(cluster, "candidate +broker 1")
    wait_for("the intact records", lambda: len(kcat.values(cluster.bootstrap, TOPIC)) == ledger.end - int(first.stem), 60)


@pytest.mark.long
def test_the_directory_of_another_partition_is_not_served(cluster):
    cluster.create_topic(TOPIC, 2)
    cluster.wait_whole()
    ledger = Ledger(cluster, TOPIC)
    ledger.write(1)
    producer = confluent_kafka.Producer({"bootstrap.servers": cluster.bootstrap})
    for _ in range(RECORDS):
        producer.produce(TOPIC, "of partition 1", partition=1)
    assert producer.flush(30) == 0
    node = cluster.nodes[3]
    node.stop()
    first, second = (node.data / f"{TOPIC}-{number}" for number in (0, 1))
    aside = first.rename(cluster.directory / "aside")
    second.rename(first)
    aside.rename(second)
    node.start()
    cluster.wait_whole()
    wait_served(ledger, 1, 2, 3)


@pytest.mark.long
def test_a_directory_from_the_old_disk_is_set_aside_after_an_unclean_election(cluster):
    ledger = filled(cluster, [1, 2])
    node = cluster.nodes[1]
    cluster.nodes[2].stop()
    ledger.write(3)
    node.stop()
    old = (node.data / f"{TOPIC}-0").rename(cluster.directory / "old")
    cluster.nodes[2].start()
    force_election(cluster, "candidate +broker 2")
    node.start()
    cluster.wait_whole()
    node.stop()
    shutil.rmtree(node.data / f"{TOPIC}-0")
    old.rename(node.data / f"{TOPIC}-0")
    node.start()
    directory = wait_for_output(cluster, "cluster health", r"put in the place.* in (\S+-diverged)")[1]
    assert len(read_set_aside(cluster, directory)) == ledger.end
    cluster.wait_whole()


@pytest.mark.long
def test_a_forced_loss_is_set_aside_although_the_leader_has_trimmed_its_offsets(cluster):
    ledger = filled(cluster, [1, 2])
    cluster.nodes[2].stop()
    ledger.write(3)
    cluster.nodes[1].stop()
    cluster.nodes[2].start()
    force_election(cluster, "candidate +broker 2")
    Ledger(cluster, TOPIC).write(5)
    admin = AdminClient({"bootstrap.servers": cluster.bootstrap, "log_level": 0})
    for deleted in admin.delete_records([confluent_kafka.TopicPartition(TOPIC, 0, ledger.end + RECORDS)]).values():
        deleted.result(30)
    cluster.nodes[1].start()
    directory = wait_for_output(cluster, "cluster health", r"DEGRADED.* in (\S+-lost)")[1]
    assert read_set_aside(cluster, directory)[-1]["offset"] == ledger.end - 1


@pytest.mark.long
def test_a_reduction_to_one_replica_keeps_the_other_log(cluster):
    ledger = filled(cluster, [1, 2])
    flip(segments(cluster.nodes[1])[1])
    plan = cluster.directory / "plan.json"
    plan.write_text(json.dumps({"version": 1, "partitions": [{"topic": TOPIC, "partition": 0, "replicas": [1]}]}))
    code, out = cluster.sealane("cluster", "reassign", "apply", str(plan))
    assert code == 0, out
    directory = wait_for_output(cluster, "cluster health", r"no longer serves.* in (\S+-damaged)")[1]
    assert len(read_set_aside(cluster, directory)) == ledger.end


@pytest.mark.long
def test_health_names_an_only_replica_on_a_restored_volume(cluster):
    ledger = filled(cluster, [1])
    node = cluster.nodes[1]
    node.stop()
    snapshot = shutil.copytree(node.data, cluster.directory / "snapshot")
    node.start()
    ledger.write(3)
    node.stop()
    assert not list(node.data.glob("*-lost"))
    shutil.rmtree(node.data)
    snapshot.rename(node.data)
    node.start()
    wait_for_output(cluster, "cluster health", f"DEGRADED.*old copy.*{TOPIC}-0")


def replace_directory(own, foreign):
    shutil.rmtree(own)
    shutil.copytree(foreign, own)


def copy_segments(own, foreign):
    for path in foreign.glob("0*"):
        shutil.copy(path, own)


@pytest.mark.long
@pytest.mark.parametrize("mistake", [replace_directory, copy_segments])
def test_the_last_eligible_replica_does_not_lead_with_the_files_of_another_topic(cluster, mistake):
    ledger = filled(cluster, [1, 2])
    cluster.create_assigned("others", [1])
    Ledger(cluster, "others").write(50)
    node = cluster.nodes[1]
    cluster.nodes[2].stop()
    node.stop()
    mistake(node.data / f"{TOPIC}-0", node.data / "others-0")
    start_nodes(cluster, 1)
    wait_for("the replica refuses to lead", lambda: ledger.served_by(node) and not ledger.leader(), 60)
    start_nodes(cluster, 2)
    force_election(cluster, "candidate +broker 2")
    wait_served(ledger, 1, 2)


@pytest.mark.long
def test_an_only_replica_continues_with_its_intact_records_when_the_operator_accepts_the_loss(start_cluster):
    cluster = start_cluster(brokers=1)
    ledger, node = filled(cluster, [1]), cluster.nodes[1]
    cluster.end()
    flip(segments(node)[1])
    last = segments(node)[-1]
    last.write_bytes(last.read_bytes()[:-1])
    cluster.start()
    wait_for_output(cluster, "cluster health", "create the file accept-loss")
    (last.parent / "accept-loss").touch()
    cluster.end()
    cluster.start()
    Ledger(cluster, TOPIC).write(3)
    code, out = Workspace.run("kcat", "-b", cluster.bootstrap, "-C", "-t", TOPIC, "-e", "-q", "-f", "%o\\n")
    assert (code, len(out.split())) == (0, ledger.end + RECORDS), out
    wait_for_output(cluster, "cluster health", "DEGRADED.*damaged bytes of offsets")


@pytest.mark.long
@pytest.mark.parametrize("replicas", [[1], [1, 2, 3]], ids=["one", "three"])
def test_open_segments_that_another_program_deletes_are_written_back(cluster, replicas):
    ledger = filled(cluster, replicas)
    nodes = [cluster.nodes[number] for number in replicas]
    for node in nodes:
        segments(node)[-1].unlink()
    wait_for("every broker reports it", lambda: all("was deleted, replaced or truncated" in node.logged() for node in nodes), 30)
    cluster.kill()
    cluster.start()
    wait_served(ledger, *replicas)


@pytest.mark.long
def test_a_deleted_segment_that_cannot_be_written_back_stays_open_for_the_operator(start_cluster):
    cluster = start_cluster(brokers=1)
    cluster.create_assigned(TOPIC, [1])
    cluster.wait_whole()
    ledger, node = Ledger(cluster, TOPIC), cluster.nodes[1]
    ledger.write(3)
    [segment] = segments(node)
    node.pause()
    segment.unlink()
    segment.symlink_to("nowhere")
    node.resume()
    wait_for_output(cluster, "cluster health", "copy the deleted segments from /proc/PID/fd")
    held = next(path for path in Path(f"/proc/{node.process.pid}/fd").iterdir() if os.path.realpath(path) == f"{segment} (deleted)")
    segment.unlink()
    shutil.copyfile(held, segment)
    cluster.kill()
    cluster.start()
    wait_served(ledger, 1)


@pytest.mark.long
def test_a_snapshot_is_not_elected_over_a_longer_log_with_one_damaged_batch(cluster):
    ledger = filled(cluster, [1, 2])
    restored = cluster.nodes[1]
    restored.pause()
    snapshot = shutil.copytree(restored.data, cluster.directory / "snapshot")
    restored.resume()
    ledger.write(40)
    data, line = cluster.nodes[2].data, f"{TOPIC} 0 {ledger.end}".encode()
    wait_for("the durable end is saved", lambda: any(line in path.read_bytes() for path in data.glob("durable-offset-*")), 60)
    for node in cluster.all:
        node.send(signal.SIGSTOP)
    cluster.kill()
    shutil.rmtree(restored.data)
    snapshot.rename(restored.data)
    flip(segments(cluster.nodes[2])[-1])
    cluster.start()
    force_election(cluster, "candidate +broker 2")
    code, out = Workspace.run("kcat", "-b", cluster.bootstrap, "-C", "-t", TOPIC, "-e", "-q", "-f", "%o\\n")
    assert (code, len(out.split())) == (0, ledger.end - RECORDS), out


@pytest.mark.long
def test_values_return_to_a_compacted_replica_when_their_successors_are_given_up(cluster):
    settings = {"segment.bytes": "2048", "cleanup.policy": "compact", "min.cleanable.dirty.ratio": "0.01", "min.insync.replicas": "1"}
    cluster.create_assigned(TOPIC, [1, 2], list(settings.items()))
    cluster.wait_whole()

    def write(value, key="key"):
        assert kcat.kcat_produce(cluster.bootstrap, TOPIC, [f"{key}:{value}"], "-K:")[0] == 0
        return kcat.must_read(cluster.bootstrap, TOPIC)

    write("first")
    write("other", key="other")
    cluster.nodes[2].stop()
    wait_for("compaction removes the first value", lambda: "first" not in write("x" * 1500), 60)
    cluster.nodes[1].kill()
    cluster.nodes[2].start()
    force_election(cluster, "candidate +broker 2")
    cluster.nodes[1].start()
    cluster.wait_whole()
    cluster.nodes[2].stop()
    assert kcat.values(cluster.bootstrap, TOPIC) == ["first", "other"]


def trim(cluster, offset):
    admin = AdminClient({"bootstrap.servers": cluster.bootstrap, "log_level": 0})
    for deleted in admin.delete_records([confluent_kafka.TopicPartition(TOPIC, 0, offset)]).values():
        deleted.result(30)


def fork_history(cluster, new_records, trims_old):
    """Broker 2 is down with offsets 0 to 9. Broker 1 leads from a snapshot of offset 0, and has written the returned values since."""
    cluster.create_assigned(TOPIC, [1, 2], [("min.insync.replicas", "1")])
    cluster.wait_whole()
    restored = cluster.nodes[1]
    assert kcat.kcat_produce(cluster.bootstrap, TOPIC, ["common"])[0] == 0
    restored.pause()
    snapshot = shutil.copytree(restored.data, cluster.directory / "snapshot")
    restored.resume()
    cluster.wait_whole()
    assert kcat.kcat_produce(cluster.bootstrap, TOPIC, ["old"] * 9)[0] == 0
    if trims_old:
        trim(cluster, 10)
    cluster.nodes[2].stop()
    restored.kill()
    shutil.rmtree(restored.data)
    snapshot.rename(restored.data)
    restored.start()
    values = [f"new{number}" for number in range(new_records)]
    assert kcat.kcat_produce(cluster.bootstrap, TOPIC, values)[0] == 0
    return values


@pytest.mark.long
@pytest.mark.parametrize("new_records", [4, 9, 14])
def test_the_log_start_of_another_history_deletes_no_new_record(cluster, new_records):
    values = fork_history(cluster, new_records, trims_old=True)
    cluster.nodes[2].start()
    cluster.wait_whole()
    cluster.nodes[1].stop()
    assert kcat.values(cluster.bootstrap, TOPIC) == ["common", *values]


@pytest.mark.long
@pytest.mark.parametrize("start", [5, 10, 12])
def test_the_log_start_of_a_restored_leader_destroys_no_old_record(cluster, start):
    fork_history(cluster, 14, trims_old=False)
    trim(cluster, start)
    cluster.nodes[2].start()
    cluster.wait_whole()
    kept = [record for directory in cluster.nodes[2].data.glob(f"{TOPIC}-0.*") for record in read_set_aside(cluster, directory)]
    assert {record["offset"] for record in kept} >= set(range(1, 10))


@pytest.mark.long
def test_a_partly_trimmed_log_deletes_no_record_of_a_restored_majority(cluster):
    cluster.create_assigned(TOPIC, [3, 1], [("min.insync.replicas", "1")])
    cluster.wait_whole()
    cluster.kill()
    restored = [cluster.nodes[1], cluster.nodes[2]]
    snapshots = [shutil.copytree(node.data, f"{node.data}-snapshot") for node in restored]
    cluster.start().wait_whole()
    Ledger(cluster, TOPIC).write(4)
    trim(cluster, 2 * RECORDS)
    cluster.kill()
    restore_majority(cluster, snapshots)
    ledger = Ledger(cluster, TOPIC)
    ledger.write(6)
    cluster.nodes[3].start()
    cluster.wait_whole()
    cluster.nodes[1].stop()
    assert len(kcat.values(cluster.bootstrap, TOPIC)) == ledger.end


@pytest.mark.long
def test_an_eligible_replica_repairs_a_restored_majority_that_could_not_commit(cluster):
    cluster.create_assigned(TOPIC, [1, 3], [("min.insync.replicas", "2")])
    cluster.wait_whole()
    cluster.kill()
    restored = [cluster.nodes[1], cluster.nodes[2]]
    snapshots = [shutil.copytree(node.data, f"{node.data}-snapshot") for node in restored]
    cluster.start().wait_whole()
    # The lost history gets leader epochs that the restored controller has not issued.
    for number in (1, 3) * 4:
        cluster.nodes[number].stop()
        cluster.nodes[number].start()
        cluster.wait_whole()
    ledger = Ledger(cluster, TOPIC)
    ledger.write(4)
    cluster.kill()
    restore_majority(cluster, snapshots)
    wait_for("the restored broker to lead", lambda: ledger.leader() is restored[0], 60)
    cluster.nodes[3].start()
    wait_served(ledger, 1, 3)
    ledger.write(2)
    cluster.kill()
    cluster.start()
    wait_served(ledger, 1, 3)


@pytest.mark.long
def test_a_returning_replica_keeps_the_segment_that_a_forced_leader_lacks(cluster):
    ledger = filled(cluster, [1, 2])
    cluster.nodes[2].stop()
    cluster.nodes[1].stop()
    segment = segments(cluster.nodes[1])[0]
    segment.unlink()
    (segment.parent / "accept-loss").touch()  # which must not replace the election
    cluster.nodes[1].start()
    force_election(cluster, "candidate +broker 1")
    cluster.nodes[2].start()
    cluster.wait_whole()
    [kept] = cluster.nodes[2].data.glob(f"{TOPIC}-0.*-lost")
    assert len(read_set_aside(cluster, kept)) == ledger.end


@pytest.mark.long
def test_a_replica_takes_its_damaged_log_back_when_the_leader_is_lost_during_the_copy(start_cluster):
    cluster = start_cluster(settings="follower.replication.throttled.rate: 1\n")
    ledger = filled(cluster, [2, 1])
    assert cluster.sealane("topic", "set", TOPIC, "follower.replication.throttled.replicas=*")[0] == 0
    cluster.nodes[1].stop()
    lost, first = segments(cluster.nodes[1])[:2]
    lost.unlink()
    cluster.nodes[1].start()
    wait_for("the log to be set aside", lambda: list(cluster.nodes[1].data.glob(f"{TOPIC}-0.*-damaged")), 60)
    cluster.nodes[2].kill()
    force_election(cluster, f"candidate +broker 1 has offsets 0 to {ledger.end - 1}")
    wait_for("the intact records", lambda: len(kcat.values(cluster.bootstrap, TOPIC)) >= ledger.end - int(first.stem), 60)


@pytest.mark.long
def test_an_overruled_replica_can_lead_when_the_forced_leader_is_lost(cluster):
    ledger = filled(cluster, [1, 2])
    cluster.nodes[2].stop()
    cluster.nodes[1].stop()
    delete_first_segments(cluster.nodes[1], None)
    cluster.nodes[1].start()
    force_election(cluster, "candidate +broker 1")
    cluster.nodes[1].stop()
    cluster.nodes[2].start()
    force_election(cluster, "candidate +broker 2")
    wait_served(ledger, 2)
    cluster.nodes[1].start()
    cluster.wait_whole()
    cluster.nodes[2].stop()
    assert len(kcat.values(cluster.bootstrap, TOPIC)) == ledger.end


@pytest.mark.long
def test_health_names_an_only_replica_without_its_first_segments(start_cluster):
    cluster = start_cluster(brokers=1)
    filled(cluster, [1])
    cluster.end()
    delete_first_segments(cluster.nodes[1], None)
    cluster.start()
    wait_for_output(cluster, "cluster health", "has lost its segments below offset")
    cluster.end()
    (cluster.nodes[1].data / f"{TOPIC}-0" / "accept-loss").touch()
    cluster.start()
    wait_for_output(cluster, "cluster health", "records-lost")
    assert "log-damaged" not in cluster.sealane("cluster", "health")[1]


@pytest.mark.long
def test_no_record_is_acknowledged_into_a_segment_that_its_copy_has_replaced(cluster):
    ledger = filled(cluster, [1, 2, 3])
    for node in cluster.all:
        last = segments(node)[-1]
        shutil.copy(last, last.with_suffix(".copy")).rename(last)
    assert kcat.kcat_produce(cluster.bootstrap, TOPIC, ["later"])[0] == 0
    cluster.kill()
    cluster.start().wait_whole()
    assert "later" in kcat.values(cluster.bootstrap, TOPIC)[ledger.end :]


@pytest.mark.long
def test_a_broker_does_not_write_to_a_volume_that_arrives_after_its_start(start_cluster):
    cluster = start_cluster(brokers=1)
    ledger, node = filled(cluster, [1]), cluster.nodes[1]
    cluster.end()
    volume = node.data.rename(cluster.directory / "volume")
    before = {path.relative_to(volume): path.read_bytes() for path in volume.rglob("*") if path.is_file()}
    cluster.start()
    filled(cluster, [1])
    node.data.rename(cluster.directory / "mount-point")
    volume.rename(node.data)
    wait_for_output(cluster, "cluster health", "UNAVAILABLE")
    cluster.end()
    after = {path.relative_to(node.data): path.read_bytes() for path in node.data.rglob("*") if path.is_file()}
    # The broker may have been about to create a temporary file when the volume arrived.
    assert {path: content for path, content in after.items() if path in before or path.suffix != ".tmp"} == before
    cluster.start()
    wait_served(ledger, 1)


@pytest.mark.long
def test_a_checkpoint_that_points_into_a_batch_does_not_keep_intact_replicas_offline(cluster):
    ledger = filled(cluster, [1, 2, 3])
    cluster.end()
    for node in cluster.all:
        checkpoint = node.data / "recovery-point-offset-checkpoint"
        text, count = re.subn(f"{TOPIC} 0 \\d+", f"{TOPIC} 0 1", checkpoint.read_text())
        assert count == 1
        checkpoint.write_text(text)
    cluster.start()
    wait_served(ledger, 1, 2, 3)


@pytest.mark.long
def test_a_transaction_that_its_coordinator_has_lost_is_reported_and_can_be_aborted(start_cluster):
    cluster = start_cluster(brokers=1, settings="transaction.max.timeout.ms: 5000\n")
    filled(cluster, [1])
    producer = confluent_kafka.Producer({"bootstrap.servers": cluster.bootstrap, "transactional.id": "x", "transaction.timeout.ms": 5000})
    producer.init_transactions(30)
    producer.begin_transaction()
    producer.produce(TOPIC, b"hanging")
    assert producer.flush(30) == 0
    assert "know every open transaction" in cluster.sealane("transaction", "abort-hanging", "--yes")[1]
    assert cluster.sealane("topic", "delete", "__transaction_state")[0] == 0
    wait_for_output(cluster, "cluster health", "DEGRADED.*blocked in 1 partition.*transaction abort-hanging")
    assert "aborted the transaction" in cluster.sealane("transaction", "abort-hanging", "--yes")[1]
    wait_for_output(cluster, "cluster health", "HEALTHY")


@pytest.mark.long
def test_a_principal_who_cannot_see_all_transactions_aborts_none(start_cluster):
    cluster = start_cluster(brokers=1)
    cluster.end()
    authorizer = "authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer\nallow.everyone.if.no.acl.found: true"
    config = cluster.nodes[1].config
    config.write_text(re.sub("controller.quorum.voters.*\nbroker.principals.*", authorizer, config.read_text()))
    cluster.start()
    assert cluster.sealane("acl", "add", "--allow-principal=User:billing", "--operation=all", "--transactional-id=*")[0] == 0
    code, output = cluster.sealane("transaction", "abort-hanging", "--yes")
    assert code != 0
    assert "Describe on the transactional ID *" in " ".join(output.split())
