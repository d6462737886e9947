"""Running sealane-broker and sealane-mirror. Both read one configuration file and print a ready line."""
import json
import os
import pathlib
import re
import select
import signal
import subprocess
import time
import urllib.error
import urllib.request

from .failures import Failed, check
from .processes import Daemon
from .wire import Wire

ANY_PORT = "127.0.0.1:0"
RESTART_MARK = "--- life"
ABANDONED_STOP = "without closing all connections"


class Service(Daemon):
    """A broker or a mirror with the configuration DIRECTORY/NAME.yaml, which `config` is written to.

    Addresses with port 0 are pinned in that file after the first start, so a restarted service keeps them."""

    start_seconds = 30

    def __init__(self, program, name, directory, config=None):
        super().__init__(name, None, directory)
        self.program = pathlib.Path(program)
        self.wrapper = []  # a command that runs the program, such as `ip netns exec NAME`
        self.arguments = []
        self.config = self.directory / f"{name}.yaml"
        if config is not None:
            self.config.write_text(config)
        self.ready = ""
        self.at = {}  # listener name -> address
        self.admin_at = None

    def spawn(self):
        if self.lives:
            with self.log_path.open("a") as log:
                log.write(f"{RESTART_MARK} {self.lives + 1}\n")
        self.command = [*self.wrapper, self.program, f"--config={self.config}", *self.arguments]
        super().spawn(stdout=subprocess.PIPE)

    def start(self, seconds=None):
        self.spawn()
        self.wait_ready(seconds)
        return self

    def wait_ready(self, seconds=None):
        """Reads the ready line. Fails with the end of the log if the process ends first or takes too long."""
        line = self._read_line(seconds or self.start_seconds)
        check(line.startswith("ready"), f"{self.name} printed {line.strip()!r} instead of its ready line")
        first_start = not self.ready
        self.ready = line
        self.at = dict(re.findall(r"listener=(\S+) address=(\S+)", line))
        if admin := re.search(r"admin=(\S+)", line):
            self.admin_at = admin[1]
        if first_start:
            self._pin_addresses()

    def _read_line(self, seconds):
        line, deadline = b"", time.monotonic() + seconds
        # select() cannot watch the descriptors above 1023 that a test with many connections gets.
        output = select.poll()
        output.register(self.process.stdout, select.POLLIN)
        while not line.endswith(b"\n"):
            if not output.poll(max(deadline - time.monotonic(), 0) * 1000):
                raise Failed(f"{self.name} was not ready after {seconds} s: {self.tail()}")
            got = os.read(self.process.stdout.fileno(), 1)
            if not got:
                self.process.wait(10)  # its output closes a moment before it ends
                raise Failed(f"{self.name} ended: {self.tail()}")
            line += got
        return line.decode(errors="replace")

    def _pin_addresses(self):
        text = self.config.read_text()
        if ANY_PORT not in text:
            return
        text = re.sub(rf"(admin\.address: ['\"]?){re.escape(ANY_PORT)}", rf"\g<1>{self.admin_at}", text)
        for address in self.at.values():
            if address not in text:
                text = text.replace(ANY_PORT, address, 1)
        self.config.write_text(text)

    def wait_refusal(self, seconds=40):
        """Returns the exit code and this life's log of a spawned service that must refuse to start."""
        try:
            self.process.wait(seconds)
        except subprocess.TimeoutExpired:
            raise Failed(f"{self.name} still runs after {seconds} s: {self.tail()}") from None
        return self.reap(), self.logged().rsplit(RESTART_MARK, 1)[-1]

    def stop(self):
        """Sends SIGTERM, and fails unless the service exits with 0 within `stop_seconds`."""
        was_running = self.running()
        code = self.end()
        check(not (was_running and code == -signal.SIGKILL), f"{self.name} still ran {self.stop_seconds} s after SIGTERM")
        check(code == 0, f"{self.name} stopped with {code}: {self.tail()}")

    def errors(self):
        """Returns the lines that it logged at the level ERROR."""
        return [line for line in self.logged().splitlines() if " ERROR " in line]

    def admin(self, path, timeout=5):
        """Returns a page of the admin endpoint. Any status but 200 raises an OSError."""
        with urllib.request.urlopen(f"http://{self.admin_at}{path}", timeout=timeout) as response:
            return response.read().decode()

    def page(self, path, timeout=2):
        """Returns the status and the text of a page of the admin endpoint. The status is 0 if there is no response."""
        try:
            return 200, self.admin(path, timeout)
        except urllib.error.HTTPError as refusal:
            return refusal.code, refusal.read().decode(errors="replace")
        except OSError as error:
            return 0, str(error)

    def metric(self, name, timeout=10):
        """Returns the value of the first series of that name, or None if there is none."""
        found = re.search(rf"^{name}(?:{{[^}}]*}})? (\S+)$", self.admin("/metrics", timeout), re.M)
        return float(found[1]) if found else None


class Broker(Service):
    def address(self, listener="plain"):
        return self.at[listener]

    def wire(self, **options):
        return Wire(self.address(), **options)

    def check_alive(self):
        """Fails unless the process runs and answers a request."""
        check(self.running(), f"{self.name} has ended: {self.tail()}")
        with self.wire() as wire:
            check(wire.alive(), f"{self.name} does not answer")


class Mirror(Service):
    def stop(self):
        """Also fails if the mirror exits only because its stop has taken too long."""
        before = self.logged().count(ABANDONED_STOP) if self.lives else 0
        super().stop()
        check(not self.lives or self.logged().count(ABANDONED_STOP) == before, f"{self.name} did not finish its stop: {self.tail()}")

    def links(self):
        """Returns the links by name, as the admin endpoint shows them."""
        return {link["link"]: link for link in json.loads(self.admin("/links"))["links"]}
