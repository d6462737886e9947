"""A bare Debian in a folder, booted with its own systemd in namespaces of its own.

Nothing of the host is reachable from inside except its kernel: no network but loopback, no devices.
"""
import os
import pathlib
import shutil
import signal
import subprocess
import zlib

from harness import setting_up
from harness.failures import Failed
from harness.programs import ROOT
from harness.waiting import wait_for

PATH = "/usr/sbin:/usr/bin:/sbin:/bin"
CODENAMES = {"12": "bookworm", "13": "trixie"}
PATIENCE = 60
CACHE = setting_up.CACHE / "debian"

# Runs as the first process of the new namespaces; $1 is the folder with the system, and $2 its host name.
BOOT = r"""
set -e
root=$1
mount --make-rprivate /
mount --bind "$root" "$root"
mount -t proc proc "$root/proc"
mount --bind "$root/proc/sys" "$root/proc/sys"
mount -o remount,bind,ro "$root/proc/sys"
mount -t sysfs -o ro sysfs "$root/sys"
mount -t tmpfs -o mode=755 tmpfs "$root/run"
mount -t tmpfs -o mode=755 tmpfs "$root/dev"
for device in null zero full random urandom tty; do
    touch "$root/dev/$device"
    mount --bind "/dev/$device" "$root/dev/$device"
done
mkdir "$root/dev/pts" "$root/dev/shm"
mount -t devpts -o newinstance,ptmxmode=0666 devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
ln -s /proc/self/fd "$root/dev/fd"
mount -t tmpfs tmpfs "$root/dev/shm"
mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
ip link set lo up
hostname "$2"
echo "$2" >"$root/etc/hostname"
cd "$root"
mkdir -p old
pivot_root . old
umount -l old
mount --make-rshared /  # systemd mounts a service's credentials from another namespace
exec env -i container=test PATH=/usr/sbin:/usr/bin:/sbin:/bin /sbin/init
"""


def why_not_bootable():
    """Returns an empty text if this host can boot a Machine."""
    if os.geteuid() != 0:
        return "it boots systems in namespaces, which only root may"
    return "" if shutil.which("debootstrap") else "debootstrap is missing: run ops/setup"


def place_package(chosen, folder):
    """Copies the chosen package into the folder, or builds one there."""
    if chosen:
        return pathlib.Path(shutil.copy(chosen, folder))
    subprocess.run([ROOT / "ops/package", folder], check=True, stdout=subprocess.DEVNULL)
    return next(folder.glob("sealane_*.deb"))


def apt_source():
    """Where this host gets its own packages from."""
    listed = subprocess.run(["apt-get", "indextargets", "--format", "$(SITE) $(RELEASE)"],
                            capture_output=True, text=True, check=True).stdout
    sites = [line.split()[0] for line in listed.splitlines() if line.split()[1] in CODENAMES.values()]
    if not sites:
        raise Failed("apt has no source for Debian 12 or 13 on this host: configure one and run apt-get update")
    return sites[0]


def bare_system(release, cache):
    """A packed bare Debian, made once: only what is essential, apt, and systemd."""
    packed = cache / f"debian-{release}-{zlib.crc32(apt_source().encode()):08x}.tar"  # its sources.list names that source
    if packed.exists():
        return packed
    cache.mkdir(parents=True, exist_ok=True)
    folder = cache / f"debian-{release}"
    shutil.rmtree(folder, ignore_errors=True)
    command = ["debootstrap", "--variant=minbase", "--include=systemd-sysv,dbus",
               CODENAMES[release], folder, apt_source()]
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
    subprocess.run(["tar", "-C", folder, "-cf", f"{packed}.new", "."], check=True)
    os.rename(f"{packed}.new", packed)
    shutil.rmtree(folder)
    return packed


class Machine:
    def __init__(self, folder):
        self.folder = pathlib.Path(folder)
        self.folder.mkdir()
        self.unshared = None
        self.first = None
        self.group = None

    @classmethod
    def unpack(cls, folder, packed):
        machine = cls(folder)
        subprocess.run(["tar", "-C", folder, "-xf", packed], check=True)
        shutil.copy("/etc/resolv.conf", machine.folder / "etc/resolv.conf")
        return machine

    def clone(self, folder):
        """Copies a machine that is off. The files of /usr are hard links, because dpkg never writes into an existing file."""
        machine = Machine(folder)
        for entry in self.folder.iterdir():
            subprocess.run(["cp", "-al" if entry.name == "usr" else "-a", entry, folder], check=True)
        return machine

    def prepare(self, *command):
        """Runs a command in the folder before the boot, with the host's network: for apt."""
        done = subprocess.run(["chroot", self.folder, "/usr/bin/env", "-i", f"PATH={PATH}", "LC_ALL=C.UTF-8",
                               "DEBIAN_FRONTEND=noninteractive", *command], capture_output=True, text=True)
        if done.returncode != 0:
            raise Failed(f"{' '.join(command)}:\n{done.stdout}{done.stderr}")
        return done.stdout + done.stderr

    def power_on(self, name):
        mounts = [line.split() for line in pathlib.Path("/proc/mounts").read_text().splitlines()]
        hierarchy = next(pathlib.Path(mount[1]) for mount in mounts if mount[2] == "cgroup2")
        self.group = hierarchy / f"{self.folder.parent.name}-{self.folder.name}"
        self.group.mkdir()
        enter = f'echo $$ >"{self.group}/cgroup.procs"; exec "$@"'
        self.unshared = subprocess.Popen(
            ["sh", "-c", enter, "sh", "unshare", "--mount", "--pid", "--fork", "--kill-child", "--uts", "--ipc",
             "--net", "--cgroup", "bash", "-c", BOOT, "bash", self.folder, name],
            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        children = pathlib.Path(f"/proc/{self.unshared.pid}/task/{self.unshared.pid}/children")
        wait_for("the first process", lambda: children.read_text().strip(), PATIENCE)
        self.first = int(children.read_text())
        wait_for("systemd", lambda: pathlib.Path(f"/proc/{self.first}/comm").read_text() == "systemd\n", PATIENCE)

    def boot(self, name="bare"):
        self.power_on(name)
        # Degraded: what needs the kernel's modules fails in here.
        booted = ("running", "degraded")
        wait_for("the boot", lambda: self.run("systemctl is-system-running", check=False).strip() in booted, PATIENCE)

    def wait_for_unit(self, unit):
        wait_for(unit, lambda: self.run(f"systemctl is-active {unit}", check=False).strip() == "active", PATIENCE)

    def ip(self, *commands):
        """Runs the outer host's `ip` in the machine's network."""
        lines = "".join(f"{command}\n" for command in commands)
        subprocess.run(["nsenter", "-t", str(self.first), "-n", "ip", "-batch", "-"], input=lines, text=True, check=True)

    def enter(self):
        """Returns the words that run a command inside, in root's home. Further variables may follow them."""
        return ["nsenter", "-t", str(self.first), "-m", "-p", "-u", "-i", "-n", "-C", "-r", "-w", "/usr/bin/env", "-i", "--chdir=/root",
                f"PATH={PATH}", "LC_ALL=C.UTF-8", "HOME=/root", "DEBIAN_FRONTEND=noninteractive"]

    def run(self, script, check=True, timeout=300):
        """Output of a shell script inside, as root; what went wrong as Failed."""
        done = subprocess.run(
            [*self.enter(), "bash", "-c", f"cd /\n{script}"],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=timeout)
        if check and done.returncode != 0:
            raise Failed(f"{script.strip()}: exit code {done.returncode}\n{done.stdout}")
        return done.stdout

    def power_off(self):
        if self.unshared:
            if self.first:
                os.kill(self.first, signal.SIGKILL)
            self.unshared.kill()
            self.unshared.wait()
        if self.group:
            wait_for("the end of all processes", lambda: "populated 0" in (self.group / "cgroup.events").read_text(), PATIENCE)
            for path, _, _ in os.walk(self.group, topdown=False):
                os.rmdir(path)
        self.unshared = self.first = self.group = None

    def close(self):
        self.power_off()
        shutil.rmtree(self.folder)
