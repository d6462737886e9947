"""The measurements through a mirror: two brokers and a link between them."""

import dataclasses
import signal
import subprocess
import tempfile

from driver.daemons import PARTITIONS, Half, Mirror
from driver.figures import json_line
from harness.failures import Failed


@dataclasses.dataclass
class Backlog:
    records: int  # that the target has in the end
    record_bytes: int
    bytes: int  # that are still to come


class Link:
    """Source, target and the mirror between them. Over TLS each half is a process of its own, with
    the keys of its domain only; plain, both halves share one process."""

    def __init__(self, bench, kind, tls):
        self.bench = bench
        self.kind = kind
        self.tls = tls
        self.open = []
        self.mirrors = []

    def __enter__(self):
        try:
            self.source = self._start(self.bench.broker(1))
            self.target = self._start(
                self.bench.broker(2, self.bench.second_domain, more="admin.address: 127.0.0.1:0\n"))
        except Exception:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for daemon in reversed(self.open):
            daemon.__exit__()

    def _start(self, daemon):
        self.open.append(daemon)
        daemon.start()
        return daemon

    def start_mirror(self):
        at = tempfile.mkdtemp(prefix="mirror-", dir=self.bench.directory)
        ends = {"source": ("consumer", self.source), "target": ("producer", self.target)}
        halves = [Half("bench", role, cluster, f"{at}/link.sock", broker.address("tls" if self.tls else "plain"),
                       broker.domain if self.tls else None) for cluster, (role, broker) in ends.items()]
        for number, group in enumerate([[half] for half in halves] if self.tls else [halves]):
            mirror = Mirror(f"{self.bench.programs}/sealane-mirror", f"{at}/{number}", self.kind, group)
            self.mirrors.append(self._start(mirror))

    def cpu_seconds(self):
        return {"mirror": sum(mirror.cpu_seconds() for mirror in self.mirrors),
                "brokers": self.source.cpu_seconds() + self.target.cpu_seconds()}

    def signal_mirrors(self, number):
        for mirror in self.mirrors:
            mirror.send(number)

    def await_command(self, records, record_bytes, partitions=PARTITIONS):
        flags = [*self.target.flags(False), f"--partitions={partitions}", f"--records={records:.0f}",
                 f"--record_bytes={record_bytes}"]
        return self.bench.command("native", flags, "await")

    def halt_before(self, mb, record_bytes, lz4=False):
        """Starts the mirror, halts it when it is under way, and fills the source meanwhile."""
        self.bench.create(self.source, "os")
        first = self.bench.fill(self.source, 1, record_bytes, lz4=lz4)
        self.start_mirror()
        finish(self.await_command(first["records"], record_bytes))
        self.signal_mirrors(signal.SIGSTOP)
        more = self.bench.fill(self.source, mb, record_bytes, lz4=lz4)
        return Backlog(first["records"] + more["records"], record_bytes, more["bytes"])

    def drain(self, backlog):
        """Lets the mirror go, and times it until the target has everything."""
        waiting = subprocess.Popen(self.await_command(backlog.records, backlog.record_bytes),
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        waiting.stdout.readline()  # it has looked once: whatever comes now is timed
        self.signal_mirrors(signal.SIGCONT)
        return _outcome(waiting)


def throughput(bench, kind, record_bytes, lz4, tls):
    """Draining a backlog."""
    def once():
        with Link(bench, kind, tls) as link:
            backlog = link.halt_before(bench.options.mb, record_bytes, lz4)
            before = link.cpu_seconds()
            found = link.drain(backlog)
            after = link.cpu_seconds()
        mirror = max(after["mirror"] - before["mirror"], 0.01)
        found["mirror_cpu_s_per_gb"] = mirror * 1e9 / backlog.bytes
        found["mb_per_mirror_cpu_s"] = backlog.bytes / 1e6 / mirror
        found["brokers_cpu_s_per_gb"] = (after["brokers"] - before["brokers"]) * 1e9 / backlog.bytes
        return found

    return bench.rounds(once)


def end_to_end(bench, kind, tls):
    """From before the send to the source until the record was consumed at the target."""
    def once():
        with Link(bench, kind, tls) as link:
            bench.create(link.source, "os")
            bench.fill(link.source, 1)
            link.start_mirror()
            finish(link.await_command(1, 1024))
            flags = [*link.source.flags(tls), *link.target.flags(tls, "target_"), "--record_bytes=100",
                     f"--partitions={PARTITIONS}", "--rate=200", f"--seconds={bench.options.seconds}"]
            return bench.run("native", flags, "end-to-end")

    return bench.rounds(once)


def finish(command):
    return _outcome(subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True))


def _outcome(process, patience=300):
    try:
        out, err = process.communicate(timeout=patience)
    except subprocess.TimeoutExpired as late:
        process.kill()
        process.communicate()
        raise Failed("the mirror did not bring everything") from late
    if process.returncode != 0:
        raise Failed((err.strip().splitlines() or ["failed"])[-1])
    return json_line(out)
