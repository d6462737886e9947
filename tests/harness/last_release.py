"""Builds the programs of the last release from this clone's history, once, for the tests of upgrades."""
import shutil

from harness import setting_up
from harness.programs import ROOT
from harness.setting_up import build_step

COMMIT = "ea0bdd1"
PROGRAMS = ("sealane", "sealane-broker", "sealane-mirror")


def build():
    """Returns the folder of the programs. The first call takes as long as a first build."""

    def make(folder):
        tree, archive = folder / "source", folder / "source.tar"
        build_step(f"{COMMIT} (run: git fetch --unshallow)", ["git", "archive", "--prefix=source/", "-o", archive, COMMIT], cwd=ROOT)
        shutil.unpack_archive(archive, folder)
        build_step(f"building {COMMIT}", ["ops/build", "release", *PROGRAMS], cwd=tree, timeout=None)
        for name in PROGRAMS:
            (tree / ".build/release/bin" / name).rename(folder / name)
        archive.unlink()
        shutil.rmtree(tree)

    return setting_up.once("last-release", [], make, COMMIT)
