"""A directory with single brokers and mirrors, and the `sealane` command to operate them."""
import pathlib
import subprocess

from .failures import check
from .services import ANY_PORT, Broker, Mirror


class Workspace:
    """Creates services that are not started yet. `close` kills all of them."""

    def __init__(self, binaries, directory):
        self.binaries = pathlib.Path(binaries)
        self.directory = pathlib.Path(directory)
        self.directory.mkdir(parents=True, exist_ok=True)
        self.daemons = []

    def path(self, name):
        return self.directory / name

    def write(self, name, text):
        self.path(name).write_text(text)
        return self.path(name)

    @staticmethod
    def run(*command, stdin="", timeout=60):
        """Returns the exit code and everything that the command printed."""
        done = subprocess.run(
            [str(part) for part in command], input=stdin, text=True, capture_output=True,
            timeout=timeout, errors="replace", check=False,
        )  # fmt: skip
        return done.returncode, done.stdout + done.stderr

    def sealane(self, *arguments, **options):
        return self.run(self.binaries / "sealane", *arguments, "--quiet", f"--home={self.path('home')}", **options)

    def must(self, *arguments, **options):
        """Runs `sealane`, fails unless it exits with 0, and returns what it printed."""
        code, out = self.sealane(*arguments, **options)
        check(code == 0, f"sealane {' '.join(map(str, arguments))}: exit {code}: {out.strip()}")
        return out

    def add(self, daemon):
        self.daemons.append(daemon)
        return daemon

    def broker(self, name, extra="", listeners=None, data=None):
        """Creates a cluster of one broker. `extra` holds more settings, and `listeners` replaces the listener `plain`."""
        listeners = listeners or f"  - {{name: plain, address: '{ANY_PORT}'}}\n"
        # With an authorizer, a broker refuses privileges for anonymous clients.
        mirrors = "" if "authorizer.class.name" in extra else "mirror.principals: ['User:ANONYMOUS']\n"
        config = (
            f"node.id: 1\nlog.dir: {data or self.path(name + '-data')}\nlisteners:\n{listeners}"
            f"{mirrors}admin.address: {ANY_PORT}\n{extra}"
        )
        return self.add(Broker(self.binaries / "sealane-broker", name, self.directory, config))

    def mirror(self, name, config):
        return self.add(Mirror(self.binaries / "sealane-mirror", name, self.directory, config))

    def close(self):
        for daemon in self.daemons:
            daemon.kill()
