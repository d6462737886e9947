"""Bad nights of a failover, one after the other on the same two clusters: what goes wrong while somebody
moves clients, and what that person is told to type next."""
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import time
import urllib.request

from harness.certificates import certify, leaf_extensions
from harness.failures import check, line_with
from harness.waiting import wait_for

from .active_passive import BACK, THERE, TOPOLOGY, Turns

DIVERGED = 20  # records that korea takes while it is cut off


class Night(Turns):
    def __init__(self, bench):
        self.bench = bench
        self.topology = bench.write("turns.yaml", TOPOLOGY)
        self.up()

    def process(self, kind, name):
        told = json.loads(self.bench.must("demo", "status", "--output=json"))["processes"]
        return next(one for one in told if (one["kind"], one["name"]) == (kind, name))

    def pid(self, kind, name):
        return self.process(kind, name)["pid"]

    def knows_its_link(self, cluster):
        with urllib.request.urlopen(f"http://{self.process('broker', cluster)['admin']}/metrics", timeout=5) as page:
            return b"sealane_mirror_hold_partitions{" in page.read()

    def link(self, verb, link, *flags):
        return self.bench.sealane("link", verb, link, "--yes", *flags)

    def must(self, verb, link):
        return self.bench.must("link", verb, link, "--yes")

    def home(self, *parts):
        return pathlib.Path(self.bench.path("home"), *parts)


def nothing_carried(night, report):
    with report.case("nights", "there is no topic yet", f"link failover '{THERE}'") as saw:
        code, out = night.link("failover", THERE)
        check(code == 1, f"exit {code}: {out}")
        saw(line_with(out, "has replicated no topic"))
        for topic in ("orders", "spare"):
            night.bench.must("topic", "create", topic, "--cluster=korea")
        night.write("korea", "first", 10)
        night.wait_equal()


def both_type(night, report):
    with report.case("nights", "the network is cut, both sides type failover", "link failover, twice") as saw:
        korea, tokyo = night.pid("broker", "korea"), night.pid("broker", "tokyo")
        wait_for("korea holds records for its link", lambda: night.knows_its_link("korea"), 60)
        mirror = night.pid("mirror", "korea")  # it would fence korea as soon as that runs again
        os.kill(mirror, signal.SIGSTOP)
        os.kill(korea, signal.SIGSTOP)
        saw(line_with(night.must("failover", THERE), "clients may write to tokyo now"))
        os.kill(tokyo, signal.SIGSTOP)
        os.kill(korea, signal.SIGCONT)
        check(night.write("korea", "apart", DIVERGED), "korea refuses writers before it has heard")
        saw(line_with(night.must("failover", BACK), "clients write to korea already"))
        os.kill(tokyo, signal.SIGCONT)
        os.kill(mirror, signal.SIGCONT)
        night.wait(THERE, f"korea is fenced; {DIVERGED} records that tokyo never got")
        night.only_writer("tokyo", "korea", "one")


def expire(folder, name):
    """The same certificate, but until yesterday."""
    certify(folder, name, f"/O={folder.name}/CN={name}", leaf_extensions(), "ca", days=-1, suffix=".crt", keep_key=True)


def expired(night, report):
    folder = night.home("domains", "korea")
    with report.case("nights", "korea was away for long, its certificates have expired", "link status") as saw:
        night.bench.must("demo", "kill", "korea")
        shutil.copy(folder / "broker.crt", folder / "broker.good")
        expire(folder, "broker")
        with subprocess.Popen(
            [night.bench.binaries / "sealane", "demo", "up", f"--home={night.home()}"],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
        ) as up:  # fmt: skip
            night.wait(THERE, "runs and cannot be fenced")
            up.kill()
        saw(line_with(night.bench.must("link", "status"), f"^{THERE}", "certificate .* expired"))
    with report.case("nights", "they are renewed", "nothing is typed"):
        (folder / "broker.good").replace(folder / "broker.crt")
        night.wait(THERE, "korea is fenced")


def tool_dies(night, report):
    with report.case("nights", "a topic is gone, and the tool is killed again and again", "link rejoin") as saw:
        night.bench.must("topic", "delete", "spare", "--cluster=tokyo")
        words = [night.bench.binaries / "sealane", "link", "rejoin", THERE, "--yes", f"--home={night.home()}"]
        for tenths in range(1, 8):
            with subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as tool:
                time.sleep(tenths / 20)  # wherever it is then
                tool.kill()
        saw(line_with(night.must("rejoin", THERE), "korea follows tokyo"))
        night.wait_equal()
        kept = night.read("korea", "salvage.orders")
        check(sorted(kept) == sorted(set(kept)) and len(kept) == DIVERGED, f"{len(kept)} records are kept")
    with report.case("nights", "the rejoin has deleted the topic's copy", "topic list, link switchover") as saw:
        topics = night.bench.must("topic", "list", "--cluster=korea")
        saw(line_with(topics, "^orders "))
        check(not re.search("^spare ", topics, re.M), f"korea still has it: {topics}")
        night.wait(BACK, " OK ")
        night.must("switchover", BACK)
        night.must("rejoin", BACK)
        night.only_writer("korea", "tokyo", "home")


def replaced(night, report):
    with report.case("nights", "korea comes back with new disks", "demo kill, link failover, demo up") as saw:
        night.wait_equal()
        night.bench.must("demo", "kill", "korea")
        night.must("failover", THERE)
        shutil.rmtree(night.home("clusters", "korea", "data"))
        night.up()
        night.wait(THERE, "korea follows tokyo")
        saw(line_with(night.bench.must("link", "status"), f"^{THERE}"))
        night.wait_equal()
    with report.case("nights", "and is the writer again", "link switchover, link rejoin") as saw:
        night.bench.must("demo", "down")  # so that the links meet korea's new cluster id
        night.up()
        night.wait(BACK, " OK ")
        saw(line_with(night.must("switchover", BACK), "clients may write to korea now"))
        saw(line_with(night.must("rejoin", BACK), "tokyo follows korea"))
        night.only_writer("korea", "tokyo", "again")
        night.wait_equal()


def run(bench, report):
    night = Night(bench)
    try:
        for part in (nothing_carried, both_type, expired, tool_dies, replaced):
            part(night, report)
    finally:
        bench.must("demo", "down", "--purge")
