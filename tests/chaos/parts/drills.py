"""Drills on clusters that somebody runs: rehearsed, moved, broken off, given up; and bad input."""
import json
import re
import subprocess

from harness.certificates import Authority
from harness.failures import check, line_with
from harness.kcat import kcat_produce
from harness.waiting import wait_for

from .disk import fill
from .failover import Standby

MISSED = 3  # what a failover may lose in its last milliseconds is said by this exit code


class Production(Standby):
    def __init__(self, bench):
        super().__init__(bench, "*")
        self.create("orders")
        fill(self.source, "orders", 100)
        self.wait_copied("copy", "orders", 100)

    def describe(self):
        return super().describe() | {"drills": [{"name": "quick", "link": "copy", "baseline": "1s", "after": "1s"}]}

    def words(self, verb, *flags):
        return ["drill", verb, f"--topology={self.topology}", *flags]

    def drill(self, *flags, verb="run"):
        reports = [f"--report={self.bench.path('report')}"] if verb == "run" else []
        return self.bench.sealane(*self.words(verb, *flags, *reports), timeout=90)

    def report(self):
        return json.loads((self.bench.path("report") / "report.json").read_text())

    def kill_after(self, said, *flags):
        """Kills the tool as soon as it says so."""
        home = f"--home={self.bench.path('home')}"
        with subprocess.Popen(
            [self.bench.binaries / "sealane", *self.words("run", *flags), home],
            stderr=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True,
        ) as tool:  # fmt: skip
            heard = []
            for line in tool.stderr:
                heard.append(line)
                if re.search(said, line):
                    break
            tool.kill()
        check(heard and re.search(said, heard[-1]), f"never said {said}: {''.join(heard)}")

    def untouched(self):
        code, out = kcat_produce(self.source.address(), "orders", ["still"])
        check(code == 0, f"source refuses writers of a real topic: {out}")
        wait_for("the link is OK", lambda: re.search(r"^copy .* OK ", self.link("status", None), re.M))
        wait_for("no trace", lambda: len(self.writer.links()["copy"]["topics"]) == 1)


def rehearsed(report, pair):
    with report.case("drills", "both live", "drill run --rehearse") as saw:
        code, out = pair.drill("--rehearse")
        check(code == 0, f"exit {code}: {out}")
        saw(line_with(out, "^unconfirmed: no check failed, but these checks are unknown: off site$"))
        check(pair.report()["late_write_to_primary"] == "refused", "two clusters take probes")
        pair.untouched()


def broken_off(report, pair):
    with report.case("drills", "kill -9 of the tool, four times", "--switchover --probes-only") as saw:
        flags = ["--switchover", "--probes-only"]
        for said in ("waiting until", "baseline", "promoted", "reading every probe"):
            pair.kill_after(said, *flags)
        code, out = pair.drill(*flags)
        check(code == 0, f"exit {code}: {out}")
        saw(line_with(out, "^records", " 0 lost, .* 0 reordered"))
        check(pair.report()["runs"] == 5, f"{pair.report()['runs']} runs")
        pair.untouched()


def given_up(report, pair):
    with report.case("drills", "broken off while it moves", "drill abort, twice") as saw:
        pair.kill_after("lose source", "--failover", "--probes-only")
        code, out = pair.drill("--rehearse")
        check(code != 0, "another drill began beside an open one")
        line_with(out, "a failover drill of link copy has not ended")
        code, out = pair.drill(verb="abort")
        check(code == 0, f"exit {code}: {out}")
        saw(line_with(out, "is aborted: clients write to source as before"))
        line_with(pair.drill(verb="abort")[1], "no drill of link copy is in progress")
        pair.untouched()


def bad_input(report, pair):
    with report.case("drills", "a link that does not exist", "drill run --link=kopy") as saw:
        code, out = pair.drill("--rehearse", "--link=kopy")
        check(code == 78, f"exit {code}")
        saw(line_with(out, "no replica link 'kopy'; the topology has 'copy'"))
    with report.case("drills", "nobody is asked", "drill run --switchover") as saw:
        code, out = pair.drill("--switchover")
        check(code == 64, f"exit {code}: {out}")
        saw(line_with(out, "to do it: sealane drill run .*--switchover.* --yes"))


def lost(report, pair):
    with report.case("drills", "the primary is lost", "drill run --failover --lose=...") as saw:
        command = f"kill -9 {pair.source.process.pid}"
        code, out = pair.drill("--failover", f"--lose={command}", "--yes")
        check(code in (0, MISSED), f"exit {code}: {out}")
        saw(line_with(out, "^RTO"))
        missed = pair.report()["records"]["lost"]
        check((code == MISSED) == (missed > 0), f"exit {code} with {missed} records lost")
        code, out = kcat_produce(pair.target.address(), "orders", ["new"])
        check(code == 0, f"target refuses writers: {out}")
        line_with(pair.drill(verb="list")[1], "copy", "failover", "ended")
    with report.case("drills", "the primary is down", "drill run --rehearse") as saw:
        code, out = pair.drill("--rehearse")
        check(code == MISSED, f"exit {code}: {out}")
        saw(line_with(out, "^reach +FAILED", "source"))


def certificates(bench, report):
    """Two clusters over TLS, whose operator's certificate has ended, or who is nobody there."""
    domains = [Authority(bench.directory, name).issue("broker") for name in ("korea", "tokyo")]
    text = "version: 1\nname: tls\ndatacenters: [{name: a}]\ndomains:\n"
    clusters = "clusters:\n"
    for one in domains:
        broker = bench.broker(one.domain, listeners=one.listener("tls", "broker")).start()
        text += f"  - {{name: {one.domain}, secrets: {one.folder}}}\n"
        clusters += (
            f"  - {{name: {one.domain}, domain: {one.domain}, datacenter: a, brokers: [{{id: 1, "
            f"listeners: [{{name: tls, address: '{broker.address('tls')}'}}]}}]}}\n"
        )
    text += clusters + "crossings: [{from: korea, to: tokyo, topics: ['*'], why: drill}]\n"
    text += "links: [{name: copy, from: korea, to: tokyo, kind: replica, topics: ['*']}]\n"
    topology = bench.write("tls.yaml", text)
    for days, expected in ((-1, "^certificates +FAILED .*operator.crt ended"), (2, "^rights +FAILED")):
        for one in domains:
            one.issue("operator", days=days, usage="clientAuth")
        what = "an expired certificate" if days < 0 else "an operator without rights"
        with report.case("drills", what, "drill run --rehearse") as saw:
            code, out = bench.sealane("drill", "run", "--rehearse", f"--topology={topology}")
            check(code == MISSED, f"exit {code}: {out}")
            saw(line_with(out, expected))


def run(bench, report):
    pair = Production(bench)
    rehearsed(report, pair)
    broken_off(report, pair)
    given_up(report, pair)
    bad_input(report, pair)
    lost(report, pair)
