"""What the machine allows, measured in the same run with nothing of Sealane in between: the figures of
sealane-bench-limits (limits/main.cpp)."""

import statistics
import subprocess

from driver import memory
from driver.figures import json_line
from harness.failures import Failed

ROUNDS = 3  # a single one may meet a moment in which the host is busy


def _run(programs, directory, mb, *flags):
    command = [f"{programs}/sealane-bench-limits", f"--directory={directory}", f"--mb={mb}", *flags]
    done = subprocess.run(command, capture_output=True, text=True, timeout=300, check=False)
    if done.returncode != 0:
        raise Failed(done.stderr.strip() or f"{command[0]} failed")
    return json_line(done.stdout)


def _once(programs, directory, mb):
    memory.warm(directory, 2 * mb)
    return _run(programs, directory, mb)


def socket_to_file(programs, directory, mb, tls):
    """One plain copy from a socket into a new file. The caller prepares the memory as for what it compares with."""
    return _run(programs, directory, mb, "--socket_to_file", f"--tls={tls}")


def measure(programs, directory, mb):
    """Medians. `mb`: megabytes of one figure; `directory` is on the disk that is meant."""
    rounds = [_once(programs, directory, mb) for _ in range(ROUNDS)]
    found = {key: statistics.median(one[key] for one in rounds) for key in rounds[0]}
    found["round_trip_ms"] = {share: found[f"round_trip_{share}_ms"] for share in ("p50", "p99")}
    return found
