"""What can happen to a whole site. Each fault is a context that lasts for as long as the fault does."""
import contextlib
import os
import pathlib
import signal
import subprocess
import threading

from harness.network import address
from harness.sandbox import start_session
from harness.sites import SITES, WITNESS, other
from harness.slow_syncs import SlowSyncs

NAMES = ("killed", "isolated", "paused", "cut", "full", "two_brokers", "hung", "lossy", "flapping")
FLAP_SECONDS = 5
LEFT_IN_THE_RESERVE = 100 << 20


class SiteFaults:
    def __init__(self, stage, sites, names):
        """Call this before the brokers start. It prepares their disks for the faults with these names."""
        self.sites, self.syncs = sites, {}
        self.volumes = {site: pathlib.Path(sites.topology["paths"]["data"]) / site for site in SITES}
        for cluster in sites.topology["clusters"][: len(SITES)]:
            for broker in cluster["brokers"]:
                broker["data_dir"] = f"{self.volumes[cluster['name']]}/{broker['id']}"
        for volume in self.volumes.values() if "full" in names else []:
            volume.mkdir()
            subprocess.run(["mount", "-t", "tmpfs", "-o", "size=2g", "tmpfs", volume], check=True)
            stage.ends.callback(subprocess.run, ["umount", "--lazy", volume], check=True)
        for node in sites.brokers[SITES[0]] + sites.brokers[SITES[1]] if "hung" in names else []:
            self.syncs[node] = SlowSyncs()
            inside = sites.reader.hosts.root / address(node) / "inside"
            inside.write_text(" ".join([*self.syncs[node].wrapper, inside.read_text()]))

    @contextlib.contextmanager
    def killed(self, site):
        self.sites.kill(site)
        yield
        self.sites.start(site)

    @contextlib.contextmanager
    def isolated(self, site):
        self.sites.isolate(site)
        yield
        self.sites.network.heal()

    @contextlib.contextmanager
    def paused(self, site):
        self.sites.send(self.sites.nodes(site), signal.SIGSTOP)
        yield
        self.sites.send(self.sites.nodes(site), signal.SIGCONT)

    @contextlib.contextmanager
    def cut(self, site, *others):
        """The applications still reach the site."""
        self.sites.cut(site, *(others or (other(site), WITNESS)))
        yield
        self.sites.network.heal()

    @contextlib.contextmanager
    def full(self, site):
        space, filler = os.statvfs(self.volumes[site]), self.volumes[site] / "filler"
        with filler.open("wb") as file:
            os.posix_fallocate(file.fileno(), 0, space.f_bavail * space.f_frsize - LEFT_IN_THE_RESERVE)
        yield
        filler.unlink()

    @contextlib.contextmanager
    def two_brokers(self, site):
        self.sites.send(self.sites.brokers[site][:2], signal.SIGKILL)
        yield
        for node in self.sites.brokers[site][:2]:
            self.sites.start_broker(node)

    @contextlib.contextmanager
    def hung(self, site):
        for node in self.sites.brokers[site]:
            self.syncs[node].hang()
        yield
        for node in self.sites.brokers[site]:
            self.syncs[node].heal()

    @contextlib.contextmanager
    def lossy(self, *sites, percent=60):
        self.sites.network.lose_packets(map(self.sites.nodes, sites), percent)
        yield
        self.sites.network.lose_packets([], 0)

    @contextlib.contextmanager
    def flapping(self, site):
        ended = threading.Event()

        def flap():
            while not ended.is_set():
                with self.isolated(site):
                    ended.wait(FLAP_SECONDS)
                ended.wait(FLAP_SECONDS)

        thread = threading.Thread(target=flap, daemon=True)
        thread.start()
        yield
        ended.set()
        thread.join()

    @contextlib.contextmanager
    def mirror_killed(self, site, index):
        node = self.sites.mirrors[site][index]
        self.sites.send([node], signal.SIGKILL)
        yield
        self.sites.start_mirror(site, node)

    @contextlib.contextmanager
    def overloaded(self, seconds, per_processor):
        """Busy processes for each processor, and 5 % packet loss between all sites."""
        command = ["timeout", str(seconds), "sha256sum", "/dev/zero"]
        busy = [subprocess.Popen(command, preexec_fn=start_session) for _ in range(per_processor * os.cpu_count())]
        with self.lossy(*SITES, percent=5):
            yield
        for process in busy:
            process.wait()
