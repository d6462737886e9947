"""Finds the programs under test: in the folder of --bin, in that of SEALANE_PROGRAMS, or in a fresh release build."""
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
BIN_HELP = "folder of the programs; default: $SEALANE_PROGRAMS, or else they are built first"

# Brokers and mirrors under test run several shards on any machine, as they do for users. Benchmarks measure the real machine.
if not pathlib.Path(sys.argv[0]).resolve().is_relative_to(ROOT / "tests/bench"):
    os.environ.setdefault("SEALANE_CPUS", "3")


def prebuilt(given=None):
    """Returns the folder that the caller chose, or None if the programs must be built."""
    chosen = given or os.environ.get("SEALANE_PROGRAMS")
    return pathlib.Path(chosen).resolve() if chosen else None


def folder(given=None):
    return prebuilt(given) or ROOT / ".build/release/bin"


def build(names, given=None):
    """Brings these targets up to date unless the caller chose a folder, and returns the folder of the programs."""
    if not prebuilt(given):
        subprocess.run([ROOT / "ops/build", "release", *names], check=True)
    return folder(given)


def require(names, given=None):
    """Works as `build` does, and exits if one of the programs is not in the folder."""
    found = build(names, given)
    if absent := [name for name in names if not (found / name).exists()]:
        sys.exit(f"not in {found}: {', '.join(absent)}")
    return found


def copy_into(directory, program):
    """Returns a copy in `directory`/bin. Programs search ../lib/sealane for libraries, which must not be a folder of /tmp."""
    (directory / "bin").mkdir(exist_ok=True)
    return pathlib.Path(shutil.copy(program, directory / "bin"))


def directory_for(options, kind, names):
    """Creates `options.directory` for a long run, and copies the programs there so that a build cannot change them."""
    options.directory = pathlib.Path(tempfile.mkdtemp(prefix=f"sealane-{kind}-", dir="/var/tmp"))
    source, options.bin = folder(options.bin), options.directory / "bin"
    for name in names:
        copy_into(options.directory, source / name)


def copy_older(options):
    """Copies the broker of `options.older` into the run's directory. Reports name a version by its folder."""
    copy = options.directory / "older"
    copy.mkdir()
    return pathlib.Path(shutil.copy(options.older / "sealane-broker", copy))
