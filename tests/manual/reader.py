"""A reader of the manual, who saves its files, types its commands and compares their output with the page."""
import contextlib
import os
import re
import subprocess
import time

import yaml
from harness.failures import Failed, check
from harness.waiting import poll

from .hosts import Hosts
from .page import Command, Page
from .terminal import Terminal

# A person repeats these until the state that the page shows has been reached. They change nothing.
QUERIES = re.compile(r"(sealane (events|status|link (status|verify)|pair status|cluster health|group describe|topic consume)|curl)\b")
SETTLE_SECONDS = 60
# A drill that kills the primary may lose the records of its last milliseconds, and reports that with this exit code.
LOSSY_DRILL, OBJECTIVE_MISSED = re.compile(r"sealane drill run(?! --rehearse| --switchover)"), 3


def without_host_load(output: str) -> str:
    """Returns a status as a quiet host would show it. Other programs may fill or saturate the disk that the tests share."""
    quiet, count = re.subn(r"^.*\[(disk-filling|disk-saturated|shard-saturated)]\r?\n", "", output, flags=re.M)
    if not count or re.search(r": warning: |\[(?!records-set-aside)[a-z-]+(;.*)?]\r?$", quiet, re.M):
        return quiet
    return re.sub(r"^(Next: +)(Free disk space|Reduce the load).*", r"\1nothing to do", quiet, flags=re.M)


class PageReader:
    """Types the commands of pages into a terminal, unchanged."""

    def __init__(self, terminal, is_verbose):
        self.terminal, self.is_verbose = terminal, is_verbose
        self.pages = {}
        self.settle_seconds = SETTLE_SECONDS

    def local(self, command):
        return command

    @contextlib.contextmanager
    def without_repeating(self):
        """Requires status commands to show the page's output at the first attempt."""
        self.settle_seconds = 0
        yield
        self.settle_seconds = SETTLE_SECONDS

    def page(self, path):
        if path not in self.pages:
            self.pages[path] = Page(path)
        return self.pages[path]

    def do(self, command):
        """Runs a command that is not on a page, to set a situation up or to check a result. Returns its output."""
        code, output = self.terminal.type(command)
        check(code == 0, f"{command}: exit code {code}: {output[-1500:]}")
        return output

    def until(self, command, pattern):
        """Repeats a command that is not on a page until its output matches."""
        output = poll(lambda: self.terminal.type(command)[1], lambda output: re.search(pattern, output, re.M), SETTLE_SECONDS, 0.2)
        check(re.search(pattern, output, re.M), f"{command}: no {pattern!r} in: {output[-1500:]}")

    def expect(self, text, *shown):
        """Runs a command that is not on a page as if it were, with these lines as its output. Returns what it printed."""
        return self.type("stories.py", Command("the story", text, list(shown)))

    def follow(self, path, *sections):
        """Types the commands of these sections, or of the whole page. Returns everything that they printed."""
        return "".join(self.type(path, command) for command in self.page(path).under(*sections))

    def leave_out(self, path, start):
        """Marks the commands that begin with `start` as impossible to run here. The caller says why."""
        page = self.page(path)
        check(any(command.text.startswith(start) for command in page.commands), f"{path} has no command {start}")
        page.commands = [command for command in page.commands if not command.text.startswith(start)]

    def type(self, path, command):
        began = time.monotonic()
        text = self.local(command.text)
        allowed = (0, OBJECTIVE_MISSED) if LOSSY_DRILL.match(text) else (0,)

        def fault(result):
            if result[0] not in allowed:
                return f"exit code {result[0]}"
            missing = command.missing_from(without_host_load(result[1]))
            return missing and f"the page shows {missing.strip()!r}"

        if text.endswith("&"):
            result = self.start_job(text, fault)
        else:
            patience = self.settle_seconds if QUERIES.match(text) else 0
            result = poll(lambda: self.terminal.type(text), lambda result: not fault(result), patience, 0.2)
        if why := fault(result):
            raise Failed(f"{path}, {command.section}: `{command.text}`: {why}, and it printed:\n{result[1][-3000:]}")
        command.covered = True
        if self.is_verbose:
            print(f"$ {command.text}   [{time.monotonic() - began:.1f} s]\n{result[1]}", flush=True)
        return result[1]

    def start_job(self, text, fault):
        """A background job prints its output after the shell has moved on."""
        code, output = self.terminal.type(text)
        deadline = time.monotonic() + SETTLE_SECONDS
        while fault((code, output)) and time.monotonic() < deadline:
            output += self.terminal.read(1)
        return code, output


class Reader(PageReader):
    """Follows pages on this machine, with folders in the place of hosts."""

    def __init__(self, stage, work):
        self.stage, self.work = stage, work
        work.mkdir(exist_ok=True)
        for directory in (stage.work, work):
            directory.chmod(0o755)  # the demo's processes run as users of their own
        self.hosts = Hosts(work)
        shards = ("SEALANE_CPUS", "SEALANE_HAND_OVER_ALL")
        self.environment = {name: value for name, value in os.environ.items() if name in shards or not name.startswith("SEALANE_")} | {
            "PATH": f"{self.hosts.programs}:{stage.binaries}:{os.environ['PATH']}",
            "HOME": str(work), "SEALANE_DEMO_HOME": str(work / "demo"), "NO_COLOR": "1", "TERM": "dumb",
        }  # fmt: skip
        super().__init__(Terminal(work, self.environment), stage.options.verbose)

    def local(self, command):
        return self.hosts.local(command)

    def install_package(self, host):
        """Starts the broker that a host runs after `apt install`, and returns its address and data directory."""
        broker = self.hosts.configure_packaged_broker(host)
        self.do(f"ssh root@{host} systemctl start sealane-broker")
        return broker

    def write(self, name, text):
        (self.work / name).write_text(text)

    def save(self, path, name):
        """Saves the file that the page gives this name."""
        self.write(name, self.hosts.local(self.page(path).files[name]))

    def save_topology(self, path):
        """Saves a topology whose hosts `sealane topology apply` is to reach, and returns it as data."""
        topology = self.hosts.topology(self.page(path).files["topology.yaml"])
        self.write("topology.yaml", yaml.safe_dump(topology))
        return topology

    def close(self):
        self.terminal.close()
        self.hosts.close()
        if (self.work / "demo").exists():
            subprocess.run(["sealane", "demo", "down"], env=self.environment, capture_output=True, check=False)
