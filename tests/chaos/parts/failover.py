"""The source of a replica link is lost: what the operator is told, and who may write."""
from harness.failures import check, line_with
from harness.kcat import kcat_produce, kcat_read
from harness.pair import Link, Pair
from harness.waiting import wait_for
from harness.wire import batch

from . import kills
from .disk import fill

LOST = 50  # records that the source has acknowledged and the target has not
NOT_LEADER = 6  # producers retry it


class Standby(Pair):
    """One replica link; its source counts as lost after a second."""

    def __init__(self, bench, topics):
        super().__init__(bench, [Link("copy", "replica", topics, detection="1s")])
        self.start()

    def describe(self):
        return super().describe() | {"mirrors": [{"domain": "target", "admin": self.writer.admin_at}]}

    def fail_over(self, *flags):
        return self.bench.sealane("link", "failover", "copy", f"--topology={self.topology}", *flags)

    def state(self):
        return self.writer.links()["copy"]["state"]


def begin(bench):
    pair = Standby(bench, "r.*")
    pair.create("r.log")
    fill(pair.source, "r.log", 100)
    pair.wait_copied("copy", "r.log", 100)
    return pair


def alive(report, pair):
    with report.case("failover", "the source lives", "link failover --yes") as saw:
        code, out = pair.fail_over("--yes")
        check(code == 1, f"exit {code}: {out}")
        saw(line_with(out, "source answers", "link switchover 'copy'"))
        line_with(out, "link failover 'copy' --force")
        check(pair.state() == "running", f"the link is {pair.state()}")


def lose_source(pair):
    """Killed with records that the target never gets, as the mirror knows."""
    pair.link("pause", "copy")
    wait_for("the pause", lambda: pair.state() == "paused")
    fill(pair.source, "r.log", LOST, first=100)
    wait_for("the lag", lambda: pair.partition("copy", "r.log")["lag_records"] == LOST)
    pair.source.kill()


def lost(report, pair):
    with report.case("failover", "the source is lost", "kill -9, link failover") as saw:
        lose_source(pair)
        code, out = pair.fail_over()
        check(code == 64, f"nobody was asked, exit {code}: {out}")
        saw(line_with(out, "^Lost: unknown: everything that source acknowledged in the last"))
        line_with(out, f"^Also lost: {LOST} records")
        line_with(out, r"r\.log-0 +100 +50$")
        check(pair.state() == "paused", f"the link is {pair.state()}")
    with report.case("failover", "and is left", "link failover --yes, twice") as saw:
        for _ in range(2):
            code, out = pair.fail_over("--yes")
            check(code == 0, f"exit {code}: {out}")
            line_with(out, "r.log-0 writable from offset 100")
            saw(line_with(out, "clients may write to target now"))
        code, out = kcat_produce(pair.target.address(), "r.log", ["new"])
        check(code == 0, f"the target refuses clients: {out}")


def refused(pair):
    with pair.source.wire() as wire:
        code, _ = wire.produce("r.log", 0, batch([b"late"]))
        check(code == NOT_LEADER, f"the source answers a producer with {code}")
        check(wire.end_offset("r.log") == 100 + LOST, "the record was stored")


def back(report, pair):
    with report.case("failover", "the source is back", "link status") as saw:
        check("source does not answer" in pair.link("status", None), "it has not been started yet")
        pair.source.start()
        said = f"source is fenced; {LOST} records that target never got"
        wait_for("the fence", lambda: said in pair.link("status", None), 30)
        saw(line_with(pair.link("status", None), said))
        refused(pair)
    with report.case("failover", "the source restarts alone", "kill -9 of source and mirrors"):
        for daemon in (pair.reader, pair.writer, pair.source):
            daemon.kill()
        pair.source.start()
        refused(pair)


def salvage(report, pair):
    with report.case("failover", "what only the source has", "salvage list, read, produce") as saw:
        def run(verb, *flags):
            return pair.bench.must("salvage", verb, "copy", f"--topology={pair.topology}", *flags)

        saw(line_with(run("list"), f"^{LOST} records of source that target never got"))
        lines = run("read").splitlines()
        check(len(lines) == LOST and '"offset":100,' in lines[0], f"read: {lines[:1]}")
        for expected in (LOST, 0):
            line_with(run("produce", "--yes"), f"^{expected} records written to target")
        code, got, _ = kcat_read(pair.target.address(), "r.log", "-q")
        check(code == 0 and len(got) == len(set(got)) == 100 + 1 + LOST, f"target has {len(got)}")


def planned(bench, report):
    pair = begin(bench)
    with report.case("switchover", "under writes", "link switchover --yes") as saw:
        writer = kills.Writer(pair.source.address(), "r.log")
        out = bench.must("link", "switchover", "copy", "--yes", f"--topology={pair.topology}")
        saw(line_with(out, "clients may write to target now"))
        status = line_with(pair.link("status", None), "^copy")
        check("source is fenced; 0 records that target never got" in status, status)
        writer.ending.set()
        writer.kcat.kill()
        writer.kcat.wait()
        _, source, _ = kcat_read(pair.source.address(), "r.log", "-q")
        _, target, _ = kcat_read(pair.target.address(), "r.log", "-q")
        check(source == target and len(source) > 100, f"{len(source)} and {len(target)} records")


def run(bench, report):
    pair = begin(bench)
    alive(report, pair)
    lost(report, pair)
    back(report, pair)
    salvage(report, pair)
