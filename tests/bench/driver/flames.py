"""What was sampled, to be looked at: a flame graph in one SVG file, and a table of functions."""

import collections
import subprocess

from driver.sampling import KERNEL
from harness.failures import Failed
from harness.setting_up import CannotSetUp, cargo_install

VERSION = "0.12.8"
NARROWEST = 0.25  # percent of the width: narrower frames are left out
TOP = 40


def drawing():
    """The program that draws, from the registry of crates; built once."""
    try:
        return cargo_install("inferno", VERSION, "nothing else").parent / "inferno-flamegraph"
    except CannotSetUp as why:
        raise Failed(f"no flame graphs: {why}; install Rust 1.71 or later") from why


def svg(stacks, title, subtitle):
    folded = "".join(f"{';'.join(stack)} {count}\n" for stack, count in sorted(stacks.items()))
    return subprocess.run(
        [drawing(), "--title", title, "--subtitle", subtitle, "--colors", "java", "--hash", "--width", "1200",
         "--minwidth", str(NARROWEST), "--fonttype", "sans-serif", "--truncate-text-right"],
        input=folded, capture_output=True, check=True, text=True).stdout


def table(stacks, cpu_seconds):
    """For each process: functions by their own time, and ours by the time of all that they called."""
    lines = []
    for role, seconds in cpu_seconds.items():
        its = {stack: count for stack, count in stacks.items() if stack[0] == role}
        samples = sum(its.values())
        lines += [f"{role}: {seconds:.2f} CPU s, {samples} samples", "", "  own  whole  function"]
        if not samples:
            continue
        own, whole = collections.Counter(), collections.Counter()
        for stack, count in its.items():
            own[stack[-1]] += count
            for name in set(stack[1:]):
                whole[name] += count
        lines += [_line(name, own, whole, samples) for name, _ in own.most_common(TOP)]
        ours = [name for name, _ in whole.most_common() if "::" in name and "boost::" not in name]
        lines += ["", "  own  whole  function, by whole"]
        lines += [_line(name, own, whole, samples) for name in ours[:TOP]]
        lines.append("")
    return "\n".join(lines)


def _line(name, own, whole, samples):
    return f"{own[name] / samples:5.1%} {whole[name] / samples:6.1%}  {name.replace(KERNEL, '  (kernel)')}"
