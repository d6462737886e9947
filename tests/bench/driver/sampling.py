"""Where processes spend their processor time: linux-perf looks at them a thousand times a second while a
load runs, and what it saw is folded into stacks.

Stacks are unwound by debug tables, not by frame pointers: ours have them, but the C library's functions do
not, and then whoever called memcpy, malloc or write is missing from the stack."""

import collections
import re
import subprocess

from driver import memory
from harness.failures import Failed

HERTZ = 997  # not in step with anything that runs by the millisecond
STACK_BYTES = 16 << 10  # of each sample's stack, to be unwound afterwards
BUFFER = "64M"
# Frames that every stack has: they say nothing and make pictures tall.
EVERYWHERE = re.compile(r"^(_start|__libc_start.*|start_thread|__GI___clone3?|clone3|do_syscall_64|"
                        r"entry_SYSCALL_64.*|asm_exc_page_fault|main)$")
# Brackets that are part of a name, and what they are while others are taken away.
OPERATOR = re.compile(r"operator(\(\)|<=>|<<|<=|<|->|>>|>=|>)")
HIDDEN = str.maketrans("()<>", "\x01\x02\x03\x04")
SHOWN = str.maketrans("\x01\x02\x03\x04", "()<>")
KERNEL = "_[k]"  # how a frame of the kernel is marked


class Sampled:
    """Samples of daemons while it is entered. `roles`: lists of daemons by the name that they get; `writes_mb`:
    how much they are going to write."""

    def __init__(self, directory, writes_mb, **roles):
        self.directory, self.writes_mb = directory, writes_mb
        self.data = f"{directory}/perf.data"
        self.roles = {daemon.process.pid: role for role, daemons in roles.items() for daemon in daemons}
        self.daemons = roles
        self.cpu_seconds = {}

    def __enter__(self):
        memory.warm(self.directory, self.writes_mb)
        processes = ",".join(map(str, self.roles))
        # It samples while its command runs: this one says when that begins, and ends with its input.
        self.perf = subprocess.Popen(
            ["perf", "record", "--quiet", "-e", "cpu-clock", "-F", str(HERTZ), "--call-graph", f"dwarf,{STACK_BYTES}",
             "-m", BUFFER, "-o", self.data, "-p", processes, "--", "sh", "-c", "echo sampling; cat"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        if not self.perf.stdout.readline():
            self._finish()
        self.before = self._cpu_seconds()
        return self

    def __exit__(self, *_):
        after = self._cpu_seconds()
        self.cpu_seconds = {role: after[role] - self.before[role] for role in after}
        self._finish()

    def _finish(self):
        said = self.perf.communicate()[1].decode(errors="replace").strip()
        if self.perf.returncode != 0:
            raise Failed(f"perf record: {said}")

    def _cpu_seconds(self):
        return {role: sum(daemon.cpu_seconds() for daemon in daemons) for role, daemons in self.daemons.items()}

    def stacks(self):
        """How often each stack was seen: a tuple of the process's role and its frames, the outermost first."""
        found = collections.Counter()
        script = subprocess.run(["perf", "script", "-i", self.data, "--no-inline", "-F", "pid,ip,sym,dso"],
                                capture_output=True, check=False)
        if script.returncode != 0:
            raise Failed(f"perf script: {script.stderr.decode(errors='replace').strip()[-300:]}")
        for sample in script.stdout.decode(errors="replace").split("\n\n"):
            header, *frames = sample.strip().split("\n")
            if frames:
                names = [name for frame in reversed(frames) if (name := _name(frame))]
                found[(self.roles[int(header)], *names)] += 1
        return found


def _name(frame):
    """The function of a line like `ffffffff81 vfs_write ([kernel.kallsyms])`, or nothing."""
    symbol, _, module = frame.strip().partition(" ")[2].rpartition(" (")
    module = module.removesuffix(")")
    if symbol == "[unknown]":
        symbol = f"[{module.rpartition('/')[2]}]" if module != "[unknown]" else ""
    if EVERYWHERE.match(symbol):
        return ""
    return short(symbol) + (KERNEL if module.startswith("[kernel") else "")


def short(symbol):
    """A C++ name without its template arguments, parameters and return type."""
    clone = " (resumed)" if "[clone .resume]" in symbol else ""
    symbol = OPERATOR.sub(lambda found: found[0].translate(HIDDEN), symbol.replace("(anonymous namespace)::", ""))
    kept, depth = [], 0
    for letter in symbol:
        depth -= letter in ">)" and depth > 0
        if depth == 0 and letter not in "<>()":
            kept.append(letter)
        depth += letter in "<("
    words = "".join(kept).split(" ")
    word = next((word for word in reversed(words) if "::" in word), words[0])
    return word.translate(SHOWN).removeprefix("sealane::") + clone
