"""One shell on a pseudo-terminal, so that variables and background jobs last, and commands can ask for confirmation."""
import contextlib
import os
import pty
import re
import select
import signal
import subprocess
import time

from harness.failures import Failed
from harness.sandbox import start_session

COMMAND_SECONDS = 300
# The shell reads the names of scripts from a pipe, which leaves the terminal to the commands.
LOOP = 'set -o pipefail; while read -r -u "$1" script; do . "$script"; echo "@@exit $?@@"; done'
ENDED = re.compile(r"@@exit (\d+)@@\n")
QUESTION = re.compile(r"\byes\b[^\n]*:\s*\Z")
ESCAPES = re.compile(r"\x1b\[[0-9;?]*[A-Za-z]")


class Terminal:
    def __init__(self, directory, environment, enter=(), root="/"):
        """`enter` is a command that runs the shell on a machine whose files are in `root`."""
        self.script = directory / ".command"
        self.script_inside = f"/{self.script.absolute().relative_to(root)}"
        self.screen, tty = pty.openpty()
        scripts, self.keyboard = os.pipe()
        self.shell = subprocess.Popen(
            [*enter, "bash", "-c", LOOP, "bash", str(scripts)], cwd=directory, env=environment, stdin=tty, stdout=tty, stderr=tty,
            pass_fds=[scripts], preexec_fn=start_session,
        )  # fmt: skip
        os.close(tty)
        os.close(scripts)

    def read(self, seconds):
        """Returns what appears within that time, or an empty string."""
        if not select.select([self.screen], [], [], seconds)[0]:
            return ""
        return os.read(self.screen, 1 << 16).decode(errors="replace").replace("\r\n", "\n")

    def type(self, command):
        """Runs the command and answers its questions with yes. Returns the exit code and the output."""
        self.script.write_text(command + "\n")
        os.write(self.keyboard, f"{self.script_inside}\n".encode())
        output, answered, deadline = "", 0, time.monotonic() + COMMAND_SECONDS
        while not (ended := ENDED.search(output)):
            if time.monotonic() > deadline:
                raise Failed(f"{command}: still running after {COMMAND_SECONDS} s: {output[-1000:]}")
            output += self.read(1)
            if QUESTION.search(output, answered):
                answered = len(output)
                os.write(self.screen, b"yes\n")
        return int(ended[1]), ESCAPES.sub("", ENDED.sub("", output)).replace("\r", "\n")

    def close(self):
        """Ends the shell and its background jobs, which share its process group."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.shell.pid, signal.SIGKILL)
        self.shell.wait()
        os.close(self.keyboard)
        os.close(self.screen)
