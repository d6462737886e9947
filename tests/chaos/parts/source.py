"""What may happen to a source topic under a mirror: gone, another one, shorter, expired ahead."""
import json
import time

from harness.failures import check, line_with
from harness.journal import prevent_replay
from harness.kcat import kcat_read
from harness.pair import Link, Pair
from harness.waiting import wait_for

from .disk import fill


def others_go_on(pair, link, topic="calm"):
    """Partitions that nothing happened to are still copied."""
    name = {"stop": "s.", "ledger": "l."}[link] + topic
    with pair.source.wire() as wire:
        fill(pair.source, name, 3)
        end = wire.end_offset(name)
    pair.wait_copied(link, name, end)


def told(pair, found, link):
    # A source that has just been restarted counts as lost until its next report arrives.
    wait_for("the source is heard", lambda: pair.writer.links()[link]["verdict"] != "SOURCE_LOST")
    status = pair.writer.links()[link]
    check(status["verdict"] == "BROKEN", f"the link says {status['verdict']}")
    check(status["cause"], "the link tells no cause")
    out = pair.link("status", None)
    line = line_with(out, rf"^{link}\b")
    check("BROKEN" in line, f"sealane link status says: {line}")
    return f"{found['topic']}-{found['partition']} {found['cause']}: {found['detail']}\n{line}"


def held(pair, topic):
    """How many records the aggregate topic at the target has."""
    return len(kcat_read(pair.target.address(), f"all.{topic}", "-q")[1])


def begin(pair, link, topic, count=60, **options):
    pair.create(topic, **options)
    fill(pair.source, topic, count)
    pair.wait_copied(link, topic, count)


def delete(pair, topic):
    pair.bench.must("topic", "delete", topic, f"--bootstrap={pair.source.address()}")


def gone(report, pair):
    with report.case("source", "topic deleted", "while it is carried") as saw:
        begin(pair, "stop", "s.gone")
        delete(pair, "s.gone")
        found = pair.wait_broken("stop", "s.gone")
        check("deleted" in found["cause"].lower(), f"the cause is {found['cause']}")
        others_go_on(pair, "stop")
        saw(line_with(pair.link("status", None), r"warning: s\.gone: deleted at the source"))
        check(held(pair, "s.gone") == 60, "the target's records are gone too")
    with report.case("source", "topic recreated", "deleted and made again, other records") as saw:
        begin(pair, "stop", "s.again")
        delete(pair, "s.again")
        pair.create("s.again")
        fill(pair.source, "s.again", 100)
        found = wait_for(
            "the cause",
            lambda: "recreated" in (f := pair.wait_broken("stop", "s.again"))["cause"].lower() and f,
        )  # fmt: skip
        saw(told(pair, found, "stop"))
        others_go_on(pair, "stop")
        check(held(pair, "s.again") == 60, "records of the new topic were mixed in")
    with report.case("source", "recreated while the mirror was down", "kill -9, swap, start") as saw:
        begin(pair, "stop", "s.swap")
        pair.writer.kill()
        delete(pair, "s.swap")
        pair.create("s.swap")
        fill(pair.source, "s.swap", 100)
        pair.writer.start()
        topic = wait_for(
            "the cause",
            lambda: next(
                (t for t in pair.writer.links()["stop"]["topics"]
                 if t["topic"] == "s.swap" and t["detail"]), None,
            ),
        )  # fmt: skip
        saw(f"s.swap {topic['cause']}: {topic['detail']}")
        others_go_on(pair, "stop")
        check(held(pair, "s.swap") == 60, "records of the new topic were mixed in")


def truncated(report, pair):
    with report.case("source", "topic truncated", "source loses its last 30 records in a crash") as saw:
        begin(pair, "stop", "s.cut")
        log = next((pair.bench.path("source-data") / "s.cut-0").glob("*.log"))
        pair.source.kill()
        prevent_replay(log.parent)
        keep = log.stat().st_size // 2
        with log.open("r+b") as file:
            file.truncate(keep)
        data = pair.bench.path("source-data")
        for promise in ("recovery-point-offset-checkpoint", "durable-offset-checkpoint"):
            (data / promise).unlink(missing_ok=True)
        pair.source.start()
        with pair.source.wire() as wire:
            end = wire.end_offset("s.cut")
        check(end < 60, f"the source still ends at {end}")
        found = pair.wait_broken("stop", "s.cut")
        check("truncated" in found["cause"].lower(), f"the cause is {found['cause']}")
        saw(told(pair, found, "stop"))
        fill(pair.source, "s.cut", 60)
        others_go_on(pair, "stop")
        check(held(pair, "s.cut") == 60, "the target was changed")


def expire(pair, link, topic):
    """Copied to 60, then 140 more come and 100 of them expire while the mirror is down."""
    begin(pair, link, topic)
    pair.writer.kill()
    fill(pair.source, topic, 140, first=60)
    with pair.source.wire() as wire:
        wire.delete_records(topic, 0, 160)
        check(wire.first_offset(topic) == 160, "nothing was deleted")
    pair.writer.start()


def expired(report, pair):
    with report.case("source", "deleted ahead, on_gap: stop", "mirror down, DeleteRecords") as saw:
        expire(pair, "stop", "s.ahead")
        found = pair.wait_broken("stop", "s.ahead")
        check("expired" in found["cause"].lower(), f"the cause is {found['cause']}")
        saw(told(pair, found, "stop"))
        others_go_on(pair, "stop")
        check(held(pair, "s.ahead") == 60, "it went on behind the gap")
    with report.case("source", "deleted ahead, on_gap: ledger", "mirror down, DeleteRecords") as saw:
        expire(pair, "ledger", "l.ahead")
        pair.wait_copied("ledger", "l.ahead", 200)
        saw(ledger(pair, "l.ahead", 60, 160))
        got = kcat_read(pair.target.address(), "l.ahead", "-q", "-f", "%o\\n")[1]
        check(got == [str(i) for i in [*range(60), *range(160, 200)]], f"the target holds {got}")
        others_go_on(pair, "ledger")
        wait_for("the link OK again", lambda: pair.writer.links()["ledger"]["verdict"] == "OK")
    with report.case("source", "expired ahead by retention", "mirror down, retention.bytes") as saw:
        short = ["segment.bytes=16384", "retention.bytes=32768"]
        begin(pair, "ledger", "l.kept", configs=short)
        begin(pair, "ledger", "l.old", configs=[*short, "sealane.mirror.hold.ms=0"])
        carried = len(pair.writer.links()["ledger"]["partitions"])
        wait_for("positions at the source", lambda: partitions_waiting(pair, "ledger") == carried, 30)
        pair.writer.kill()
        for topic in ("l.kept", "l.old"):
            fill(pair.source, topic, 200, first=60)
        cluster = f"--bootstrap={pair.source.address()}"
        expired = "expired before link ledger replicated them: l.old-0"
        wait_for("retention at the source", lambda: expired in pair.bench.sealane("cluster", "health", cluster)[1])
        time.sleep(1)
        with pair.source.wire() as wire:
            first = wire.first_offset("l.old")
            check(first > 60, f"l.old begins at {first}")
            check(wire.first_offset("l.kept") <= 60, f"l.kept begins at {wire.first_offset('l.kept')}")
        pair.writer.start()
        pair.wait_copied("ledger", "l.kept", 260)
        pair.wait_copied("ledger", "l.old", 260)
        saw(ledger(pair, "l.old", 60, first))
        others_go_on(pair, "ledger")
    with report.case("source", "deleted after replication", "DeleteRecords, as Kafka Streams sends it"):
        held_before = partitions_waiting(pair, "ledger")
        begin(pair, "ledger", "l.repartition", configs=["retention.ms=-1"])
        wait_for("a hold for the topic", lambda: partitions_waiting(pair, "ledger") > held_before, 30)
        fill(pair.source, "l.repartition", 40, first=60)
        pair.wait_copied("ledger", "l.repartition", 100)
        lost_before = hold_metric(pair, "ledger", "lost_records")
        with pair.source.wire() as wire:
            wire.delete_records("l.repartition", 0, 100)
        health = pair.bench.sealane("cluster", "health", f"--bootstrap={pair.source.address()}")[1]
        check("l.repartition" not in health, health)
        check(hold_metric(pair, "ledger", "lost_records") <= lost_before, "the metric counts the records as lost")
    with report.case("source", "the ledger outlives the mirror", "kill -9, start"):
        before = json.loads(pair.writer.admin("/gaps"))
        check(len(before) == 2, f"{len(before)} entries")
        pair.writer.kill()
        pair.writer.start()
        check(json.loads(pair.writer.admin("/gaps")) == before, "other entries than before")


def partitions_waiting(pair, link):
    """Partitions that the source keeps past their retention until the link has carried them."""
    return hold_metric(pair, link, "partitions")


def hold_metric(pair, link, figure):
    name = f'sealane_mirror_hold_{figure}{{link="{link}"}}'
    return sum(int(float(line.split()[-1])) for line in pair.source.admin("/metrics").splitlines()
               if line.startswith(name))


def ledger(pair, topic, start, end):
    entries = [e for e in json.loads(pair.writer.admin("/gaps")) if e["topic"] == topic]
    check(len(entries) == 1, f"{len(entries)} ledger entries for {topic}")
    entry = entries[0]
    check((entry["from"], entry["to"]) == (start, end), f"the ledger says {entry}")
    file = (pair.bench.path("writer") / "gaps.jsonl").read_text()
    return "gaps.jsonl: " + line_with(file, topic)


def corrupt(report, pair):
    with report.case("source", "damaged at the source", "a byte flipped under a mirror") as saw:
        pair.create("s.hurt", configs=["segment.bytes=16384"])
        pair.writer.kill()
        fill(pair.source, "s.hurt", 100)
        pair.source.stop()
        log = sorted((pair.bench.path("source-data") / "s.hurt-0").glob("*.log"))[0]
        at = log.stat().st_size // 2
        data = bytearray(log.read_bytes())
        data[at] ^= 0xFF
        log.write_bytes(data)
        pair.source.start()
        pair.writer.start()
        found = pair.wait_broken("stop", "s.hurt")
        check("corrupt" in found["cause"].lower(), f"the cause is {found['cause']}")
        saw(told(pair, found, "stop"))
        others_go_on(pair, "stop")


def run(bench, report):
    pair = Pair(bench, [Link("stop", "aggregate", "s.*"), Link("ledger", "replica", "l.*", on_gap="ledger")]).start()
    begin(pair, "stop", "s.calm", 3)
    begin(pair, "ledger", "l.calm", 3)
    for body in (expired, gone, truncated, corrupt):
        body(report, pair)
        for daemon in pair.all:
            if not daemon.running():
                daemon.start()
    with report.case("source", "clean stops", "SIGTERM of all four"):
        for daemon in reversed(pair.all):
            daemon.stop()
