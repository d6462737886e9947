"""Finds and unpacks the archives that released versions have written."""
import os
import pathlib
import tarfile

from harness import programs

DATA = pathlib.Path(__file__).resolve().parent / "data"
# This folder is optional, and may have more archives than the repository keeps.
ELSEWHERE = pathlib.Path(os.environ.get("SEALANE_RELEASED", programs.ROOT.parent / "shared" / "released"))


def find(kind: str = "") -> list[pathlib.Path]:
    """Returns the archives in data/KIND, and the further ones named COMMIT-KIND. Those of single brokers have no kind."""
    own = sorted((DATA / kind).glob("*.tar.xz"))
    if not own:
        raise FileNotFoundError(f"{DATA / kind} has no archive")
    further = [path for path in sorted(ELSEWHERE.glob("*.tar.xz")) if name_of(path).partition("-")[2] == kind]
    return own + [path for path in further if name_of(path).partition("-")[0] not in map(name_of, own)]


def name_of(archive: pathlib.Path) -> str:
    return archive.name.removesuffix(".tar.xz")


def unpack(archive: pathlib.Path, directory: pathlib.Path) -> None:
    with tarfile.open(archive) as packed:
        packed.extractall(directory, filter="data")
