"""Two sites at a distance, for the benchmarks `scale` and `line`. Each host is a network namespace."""

import contextlib
import copy
import json
import pathlib
import shutil
import signal
import ssl
import subprocess
import tempfile
import types

from driver import figures
from driver.peers import FAILURES
from driver.rounds import Rounds
from driver.spread import spread
from harness.certificates import bundle
from harness.distance import Distance
from harness.network import ROUTER, address, namespace
from harness.sites import PORT, SITES, Sites
from harness.wire import Wire
from manual.reader import Reader


@contextlib.contextmanager
def two_sites(stage, round_trip_ms, loss_percent=0, mirrors=1, others=()):
    work = pathlib.Path(tempfile.mkdtemp(dir=stage.work)) / "sites"
    line = Distance(stage.bench.programs, round_trip_ms, loss_percent) if round_trip_ms else contextlib.nullcontext()
    with line as distance, contextlib.closing(Reader(stage, work)) as reader:
        sites = Sites(reader, brokers=1, mirrors=mirrors, distance=distance, others=others)
        try:
            yield sites
        finally:
            sites.send(sites.nodes(*SITES, *others), signal.SIGKILL)
            sites.network.remove()
    if not stage.options.keep:
        shutil.rmtree(work)


def kcat(sites, site, *words, text=""):
    """Runs kcat on the host of the site's broker. Each character of `text` is one byte."""
    node, keys = sites.brokers[site][0], sites.reader.work / "pki" / site
    tls = {"ca": "ca.crt", "certificate": "client.crt", "key": "client.key"}
    access = [f"-b{address(node)}:{PORT}", "-Xsecurity.protocol=ssl", *(f"-Xssl.{key}.location={keys / name}" for key, name in tls.items())]
    command = ["ip", "netns", "exec", namespace(node), "kcat", *access, *words]
    return subprocess.run(command, input=text, encoding="latin-1", capture_output=True, timeout=300, check=True).stdout


def as_peer(sites, site):
    """Returns the site's cluster as `mirror_tools` reaches it."""
    keys = sites.reader.work / "pki" / site
    bundle(keys, "client.both.pem", "client.key", "client.crt")
    bundle(keys, "ca.pem", "ca.crt")
    broker = f"{address(sites.brokers[site][0])}:{PORT}"
    return types.SimpleNamespace(bootstrap=lambda **_: broker, domain=types.SimpleNamespace(directory=keys))


def cap_interfaces(sites, mb_per_s):
    for node in sites.mirrors["korea"]:
        cap = f"tc qdisc add dev n{node} root tbf rate {8 * mb_per_s}mbit burst 64kb latency 50ms"
        sites.network.inside(namespace(node), *cap.split())


def bytes_between_sites():
    listed = subprocess.run(["ip", "-n", ROUTER, "-s", "-j", "link", "show", "far"], capture_output=True, check=True).stdout
    counters = json.loads(listed)[0]["stats64"]
    return counters["rx"]["bytes"] + counters["tx"]["bytes"]


def connect(sites, site):
    keys = sites.reader.work / "pki" / site
    context = ssl.create_default_context(cafile=keys / "ca.crt")
    context.load_cert_chain(keys / "client.crt", keys / "client.key")
    return Wire(f"{address(sites.brokers[site][0])}:{PORT}", 60, context)


def play_workloads(workloads, stage):
    """Runs the workloads that the options select, also with the programs of `--older`, and prints their figures."""
    rounds = Rounds(stage.options.json)
    stage.bench = figures.Bench(stage.binaries, stage.work, (None, None), stage.options)
    versions = {"": stage}
    if stage.options.older:
        older = versions[" (older)"] = copy.copy(stage)
        older.binaries = stage.options.older.resolve()
    for name in stage.options.only:
        for label, version in versions.items():
            try:
                workloads[name](version, lambda title, value, label=label: rounds.add(title + label, value))
            except FAILURES as reason:
                rounds.fail(name + label, reason)
    print("\n| Workload | Result |\n|---|--:|")
    for title, values in sorted(rounds.figures.items()):
        print(f"| {title} | {spread(values)} |")
    stage.checks.count("every figure was measured", not rounds.errors, "; ".join(rounds.errors))
