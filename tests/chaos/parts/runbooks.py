"""The runbooks of ops/docs, word by word: what a person at night types, and is told."""
import os
import pathlib
import pty
import re
import subprocess

from harness.failures import check, line_with
from harness.kcat import kcat_produce, kcat_read
from harness.waiting import wait_for

PAGES = pathlib.Path(__file__).resolve().parents[3] / "ops/docs/disaster-recovery"
TOPOLOGY = """version: 1
name: turns
domains: [{name: korea}, {name: tokyo}]
datacenters: [{name: a}, {name: b}]
clusters:
  - {name: korea, domain: korea, datacenter: a, brokers: [{id: 1, listeners: [{name: tls}, {name: plain, tls: none}]}]}
  - {name: tokyo, domain: tokyo, datacenter: b, brokers: [{id: 1, listeners: [{name: tls}, {name: plain, tls: none}]}]}
crossings:
  - {from: korea, to: tokyo, topics: ["*"], why: standby}
  - {from: tokyo, to: korea, topics: ["*"], why: the way back}
links:
  - {from: korea, to: tokyo, kind: replica, topics: ["*"], groups: ["*"], detection: 1s}
  - {from: tokyo, to: korea, kind: replica, topics: ["*"], groups: ["*"], detection: 1s}
"""
THERE, BACK = "korea->tokyo", "tokyo->korea"


class Runbook:
    """A page's commands, section by section: (command, comment)."""

    def __init__(self, name):
        self.sections, title, in_block = {}, "", False
        for line in (PAGES / name).read_text().splitlines():
            if line.startswith("#") and not in_block:
                title = line.lstrip("# ")
            elif line.startswith("```"):
                in_block = line == "```sh"
            elif in_block:
                command, _, comment = line.partition(" #")
                self.sections.setdefault(title, []).append((command.strip(), comment.strip()))

    def commands(self, title):
        check(title in self.sections, f"no commands under {title}: {list(self.sections)}")
        return self.sections[title]


class Turns:
    """Two clusters that take turns, and a person with a terminal."""

    def __init__(self, bench):
        self.bench = bench
        self.topology = bench.write("turns.yaml", TOPOLOGY)
        self.up()
        bench.must("topic", "create", "orders", "--cluster=korea", "--partitions=1")
        self.write("korea", "first", 10)
        self.wait_equal()

    def up(self):
        self.bench.must("demo", "up", f"--topology={self.topology}")
        env = self.bench.must("demo", "env")
        self.at = {name.lower(): at for name, at in re.findall(r"(\w+)_PLAIN=(\S+)", env)}

    def type(self, command):
        """Runs it at a terminal, and answers yes when asked; what stood there in the end."""
        env = dict(os.environ, SEALANE_DEMO_HOME=str(self.bench.path("home")))
        env["PATH"] = f"{self.bench.binaries}:{env['PATH']}"
        person, terminal = pty.openpty()
        os.write(person, b"yes\n")
        with subprocess.Popen(
            ["bash", "-c", command], stdin=terminal, stdout=terminal, stderr=terminal, env=env
        ) as shell:
            os.close(terminal)
            said = b"".join(iter(lambda: self._read(person), b"")).decode().replace("\r", "")
        os.close(person)
        check(shell.returncode == 0, f"{command}: exit {shell.returncode}: {said[-600:]}")
        return said

    @staticmethod
    def _read(person):
        try:
            return os.read(person, 65536)
        except OSError:  # nobody has the terminal open any more
            return b""

    def follow(self, commands):
        """All of them; a comment with numbers quotes what is said, with other numbers."""
        said = ""
        for command, comment in commands:
            quoted = r"\d[\d,]*".join(re.escape(text) for text in re.split(r"\d[\d,]*", comment))
            if re.search(r"\d", comment):
                wait_for(comment, lambda: re.search(quoted, self.type(command)), 30)  # noqa: B023
            said = self.type(command)
        return said

    def write(self, cluster, tag, count):
        lines = [f"{tag}{i}" for i in range(count)]
        code, out = kcat_produce(
            self.at[cluster], "orders", lines, "-X", "message.timeout.ms=2000"
        )
        return code == 0 and "failed" not in out

    def read(self, cluster, topic="orders"):
        return kcat_read(self.at[cluster], topic, "-q")[1]

    def wait(self, link, said, seconds=30):
        def status():
            return line_with(self.bench.must("link", "status"), f"^{re.escape(link)} ")

        wait_for(f"{link}: {said}", lambda: said in status(), seconds)

    def wait_equal(self):
        wait_for("equal copies", lambda: self.read("korea") == self.read("tokyo"), 30)

    def only_writer(self, cluster, other, tag):
        check(self.write(cluster, tag, 1), f"{cluster} refuses writers")
        check(not self.write(other, f"late-{tag}", 1), "two clusters write")


def rejoin(turns, report, kept):
    page = Runbook("failback.md")
    with report.case("runbooks", "after a failover", "failback.md: The old source follows") as saw:
        saw(line_with(turns.follow(page.commands("1. Rejoin the old primary")), "korea follows tokyo"))
        turns.wait_equal()
        check(len(turns.read("korea", "salvage.orders")) == kept, "the difference was not kept")


def come_home(turns, report, after):
    page = Runbook("failback.md")
    with report.case("runbooks", f"and after the {after}", "failback.md: Home again") as saw:
        turns.wait(BACK, "OK")
        saw(line_with(turns.follow(page.commands("2. Switch back")), "tokyo follows korea"))
        turns.only_writer("korea", "tokyo", f"home-{after}")
        turns.wait_equal()


def switch_over(turns, report):
    with report.case("runbooks", "both live", "switchover.md") as saw:
        commands = Runbook("switchover.md").commands("Switch over")
        said = turns.follow(commands)
        saw(line_with(said, "clients may write to tokyo now"))
        saw(line_with(said, "korea follows tokyo"))
        turns.only_writer("tokyo", "korea", "moved")
        turns.wait_equal()
        check(not turns.read("korea", "salvage.orders"), "a planned move has left records behind")


def fail_over(turns, report):
    page = Runbook("failover.md")
    with report.case("runbooks", "korea is lost", "failover.md") as saw:
        turns.bench.must("link", "pause", THERE)
        check(turns.write("korea", "tail", 50), "korea refuses writers")
        turns.bench.must("demo", "kill", "korea")
        said = turns.follow(page.commands("Fail over"))
        saw(line_with(said, "clients may write to tokyo now"))
        check(turns.write("tokyo", "new", 10), "tokyo refuses writers")
        check("delete" not in turns.type("sealane link status"), "somebody is told to delete what only korea has")
    with report.case("runbooks", "korea is back", "failover.md: When the source is back") as saw:
        turns.up()
        turns.wait(THERE, "korea is fenced")
        said = turns.follow(page.commands("When the old primary is back"))
        saw(line_with(said, "korea is fenced; 50 records that tokyo never got"))
        turns.only_writer("tokyo", "korea", "fenced")


def run(bench, report):
    turns = Turns(bench)
    try:
        switch_over(turns, report)
        come_home(turns, report, "switchover")
        fail_over(turns, report)
        rejoin(turns, report, 50)
        come_home(turns, report, "failover")
    finally:
        bench.must("demo", "down", "--purge")
