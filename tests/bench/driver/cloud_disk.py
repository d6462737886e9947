"""A disk with the limits of a cloud volume: XFS on a new loop device in memory. It needs the sandbox."""

import collections
import contextlib
import fcntl
import itertools
import os
import pathlib
import shutil
import subprocess

from harness.setting_up import CannotSetUp
from harness.waiting import wait_for

# Version 1 of cgroups charges write-back to the root group, so the limits are set there. They name only the new device.
BLKIO = pathlib.Path("/sys/fs/cgroup/blkio")
LOOP_CTL_ADD, LOOP_CTL_REMOVE = 0x4C80, 0x4C81
FIRST_DEVICE = 1000  # far above the devices that losetup hands out
SIZE, SECTOR = 32 << 30, 512
BYTES_PER_S, LARGEST_OPERATION_KIB = 125 << 20, 256


def require(iops):
    if not shutil.which("mkfs.xfs"):
        raise CannotSetUp("mkfs.xfs is missing; install xfsprogs")
    if iops and not (BLKIO / "blkio.throttle.write_iops_device").exists():
        raise CannotSetUp(f"the disks are limited through cgroups version 1, and {BLKIO} is missing; boot with "
                          "systemd.unified_cgroup_hierarchy=0, or measure without a limit with --iops=0")


def _control(request, number, refusal):
    with open("/dev/loop-control", "rb") as control, contextlib.suppress(refusal):
        fcntl.ioctl(control, request, number)
        return True
    return False


@contextlib.contextmanager
def _mounted(path):
    """Moves the directory onto a new device, and yields the device's folder in /sys."""
    with contextlib.ExitStack() as undo:
        number = next(number for number in itertools.count(FIRST_DEVICE) if _control(LOOP_CTL_ADD, number, FileExistsError))
        undo.callback(wait_for, f"loop{number} is removed", lambda: _control(LOOP_CTL_REMOVE, number, OSError), 60)
        path.mkdir(parents=True, exist_ok=True)
        content = path.rename(f"{path}.before")
        path.mkdir()
        image = pathlib.Path(f"/run/disk{number}")  # the sandbox has its own tmpfs there
        image.touch()
        os.truncate(image, SIZE)
        subprocess.run(["mkfs.xfs", "-q", image], check=True)
        subprocess.run(["mount", "-o", f"loop=/dev/loop{number}", image, path], check=True)
        undo.callback(subprocess.run, ["umount", "--lazy", path], check=True)
        image.unlink()
        device = pathlib.Path(f"/sys/block/loop{number}")
        (device / "queue/write_cache").write_text("write through")
        (device / "queue/max_sectors_kb").write_text(str(LARGEST_OPERATION_KIB))
        shutil.copytree(content, path, dirs_exist_ok=True)
        yield device


class CloudDisks:
    """One disk for each of the paths, until the ExitStack `ends` closes. They are limited only within `limited()`."""

    def __init__(self, ends, paths, iops):
        self.paths, self.iops = [pathlib.Path(path) for path in paths], iops
        self.devices = [ends.enter_context(_mounted(path)) for path in self.paths]

    def _limit(self, **limits):
        if not self.iops:
            return
        for device, way, unit in itertools.product(self.devices, ("read", "write"), limits):
            (BLKIO / f"blkio.throttle.{way}_{unit}_device").write_text(f"{(device / 'dev').read_text().strip()} {limits[unit]}")

    @contextlib.contextmanager
    def limited(self, bytes_per_s=BYTES_PER_S):
        try:
            self._limit(iops=self.iops, bps=bytes_per_s)
            yield
        finally:
            self._limit(iops=0, bps=0)

    def synced_counters(self):
        """Writes everything back, and returns what the average disk has done so far."""
        subprocess.run(["sync", "--file-system", *self.paths], check=True)
        stats = [map(int, (device / "stat").read_text().split()) for device in self.devices]
        means = [sum(column) / len(column) for column in zip(*stats, strict=True)]
        return collections.Counter(read_bytes=means[2] * SECTOR, writes=means[4], written_bytes=means[6] * SECTOR)
