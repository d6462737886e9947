"""Keeps a Kubernetes node from touching the machine.

The program runs again as process 1 of its own namespaces and control group, in a network without a route out. When that
process ends, the kernel ends all others and removes every mount and interface.
"""
import os
import pathlib
import signal
import subprocess
import sys

from harness.failures import check
from harness.sandbox import INSIDE, end_with_parent, is_inside, start_session
from harness.waiting import wait_until

# The kubelet writes these machine-wide settings unless they already have these values.
KERNEL_SETTINGS = {
    "vm/overcommit_memory": 1, "vm/panic_on_oom": 0, "kernel/panic": 10, "kernel/panic_on_oops": 1,
    "kernel/keys/root_maxkeys": 1000000, "kernel/keys/root_maxbytes": 25000000,
}  # fmt: skip
PROC_SYS = pathlib.Path("/proc/sys")
UNSHARE = ["unshare", "--net", "--mount", "--pid", "--uts", "--ipc", "--cgroup", "--fork", "--kill-child", "--mount-proc"]


def kernel_settings():
    return {name: (PROC_SYS / name).read_text() for name in KERNEL_SETTINGS}


def own_cgroup():
    mounts = [line.split() for line in pathlib.Path("/proc/mounts").read_text().splitlines()]
    roots = [fields[1] for fields in mounts if fields[2] == "cgroup2"]
    check(roots, "this machine has no cgroup2 file system")
    own = [line[3:] for line in pathlib.Path("/proc/self/cgroup").read_text().splitlines() if line.startswith("0::")]
    return pathlib.Path(roots[0] + own[0])


def remove_cgroup(group):
    wait_until(lambda: "populated 0" in (group / "cgroup.events").read_text(), 30)
    for folder, _, _ in os.walk(group, topdown=False):
        os.rmdir(folder)


def run_isolated():
    """Runs this program again in isolation, and returns its exit code."""
    check(os.geteuid() == 0, "a Kubernetes node needs root")
    before = kernel_settings()
    group = own_cgroup() / f"sealane-kubernetes-{os.getpid()}"
    group.mkdir()

    def prepare():
        start_session()
        end_with_parent()
        (group / "cgroup.procs").write_text(str(os.getpid()))

    try:
        child = subprocess.Popen([*UNSHARE, sys.executable, *sys.argv], env=os.environ | {INSIDE: "1"}, preexec_fn=prepare)
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, lambda *_: child.kill())
        code = child.wait()
    finally:
        remove_cgroup(group)
    after = kernel_settings()
    check(after == before, f"the machine's kernel settings changed from {before} to {after}")
    print("the machine's kernel settings are unchanged")
    return code


def mount(*words):
    subprocess.run(["mount", *map(str, words)], check=True)


def mask_machine(folder):
    """Replaces what a node writes to. It fails, and nothing may be started, if any part cannot be replaced."""
    check(is_inside() and os.getpid() == 1, "not isolated")
    mount("-t", "tmpfs", "tmpfs", "/run")
    for path in ("var/lib", "var/log"):
        (folder / path).mkdir(parents=True)
        mount("--bind", folder / path, f"/{path}")
    mount("-t", "sysfs", "sysfs", "/sys")
    mount("-t", "cgroup2", "cgroup2", "/sys/fs/cgroup")
    mount("--bind", "/dev/null", "/dev/kmsg")
    for name, value in KERNEL_SETTINGS.items():
        plain = folder / name.replace("/", ".")
        plain.write_text(f"{value}\n")
        mount("--bind", plain, PROC_SYS / name)
        check(plain.samefile(PROC_SYS / name), f"{name} is still the kernel's own setting")
    mount("--make-rshared", "/")
