"""ops/release and ops/image in a small repository, where scripts that pack the built programs replace the long builds."""
import os
import platform
import shutil
import subprocess
import tarfile

import pytest
from harness.programs import ROOT
from kubernetes import tools

VERSION = subprocess.check_output([ROOT / "ops/version"], text=True).strip()
TAG = f"v{VERSION}"
ARCHITECTURE = {"x86_64": "amd64", "aarch64": "arm64"}[platform.machine()]
COPIED = ("CMakeLists.txt", ".gitignore", "ops/release", "ops/image", "ops/version", "ops/helm", "ops/packaging")
# The programs are linked, not copied, so the test compresses little.
STAND_INS = {
    "ops/package": """mkdir -p .build/deb/DEBIAN .build/deb/usr/bin && ln -sf "$PROGRAMS"/sealane* .build/deb/usr/bin
        printf '%s\\n' 'Package: sealane' 'Version: 1' 'Architecture: all' 'Maintainer: a' 'Description: a' >.build/deb/DEBIAN/control
        chmod -R 755 .build/deb && dpkg-deb --build .build/deb "$1/sealane_1+2_all.deb" """,
    "ops/tarball": """name=sealane-$(ops/version)-linux-$(uname -m)
        mkdir -p .build/$name/bin && ln -sf "$PROGRAMS"/sealane* .build/$name/bin && tar -C .build -czf "$1/$name.tar.gz" $name""",
    "tools/micromamba": "",
    "tools/docker": """case $1 in
        build) for context; do :; done; ls "$context" >.build/context ;;
        save) echo "$4" >"$3" ;;
        esac""",
}


class Repository:
    def __init__(self, folder, binaries, helm):
        self.folder, self.dist = folder, folder / ".build/dist" / TAG
        self.variables = os.environ | {"PROGRAMS": str(binaries), "CONTAINER_ENGINE": "docker",
                                       "PATH": f"{folder}/tools:{os.environ['PATH']}"}
        for name in "ops", "tools", ".build":
            (folder / name).mkdir(parents=True)
        for name in COPIED:
            (shutil.copytree if (ROOT / name).is_dir() else shutil.copy)(ROOT / name, folder / name)
        for name, script in STAND_INS.items():
            (folder / name).write_text(f"#!/bin/sh -e\n{script}\n")
            (folder / name).chmod(0o755)
        (folder / "tools/helm").symlink_to(helm)
        self.git("init")
        self.commit()
        self.git("tag", "--annotate", "--message=release", TAG)

    def git(self, *words):
        subprocess.run(["git", "-c", "user.name=a", "-c", "user.email=a@example", *words], cwd=self.folder, check=True, capture_output=True)

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--allow-empty", "--message=change")

    def run(self, script, *words):
        done = subprocess.run([self.folder / script, *words], env=self.variables, text=True, capture_output=True, check=False)
        return done.returncode, done.stderr

    def files(self):
        return sorted(path.name for path in self.dist.glob("*"))


@pytest.fixture(scope="session")
def helm():
    """Its scope makes it run before the test loses the network."""
    return tools.helm()


@pytest.fixture
def repository(tmp_path, binaries, helm):
    return Repository(tmp_path / "clone", binaries, helm)


def test_release_has_every_file_and_its_checksum(repository):
    repository.dist.mkdir(parents=True)
    (repository.dist / "sealane_of_another_machine.deb").touch()
    code, errors = repository.run("ops/release", TAG)
    assert code == 0, errors
    files = sorted([f"sealane-{VERSION}-image-{ARCHITECTURE}.tar.gz", f"sealane-{VERSION}-linux-{platform.machine()}.tar.gz",
                    f"sealane-{VERSION}.tgz", f"sealane_{VERSION}_{ARCHITECTURE}.deb", "sealane_of_another_machine.deb"])
    assert repository.files() == ["SHA256SUMS", *files]
    checked = subprocess.check_output(["sha256sum", "--check", "SHA256SUMS"], cwd=repository.dist, text=True)
    assert sorted(line.split(":")[0] for line in checked.splitlines()) == files
    assert set((repository.folder / ".build/context").read_text().split()) == {"entrypoint", "kafka-tool", f"sealane_{VERSION}.deb"}
    with tarfile.open(repository.dist / f"sealane-{VERSION}.tgz") as chart:
        assert chart.extractfile("sealane/files/sealane.rules.yml").read() == (ROOT / "ops/prometheus/sealane.rules.yml").read_bytes()


@pytest.mark.parametrize(("mistake", "words", "complaint"), [
    (lambda one: one.git("tag", "v99.0.0"), ["v99.0.0"], f"the sources have version {VERSION}"),
    (lambda one: one.git("tag", "--delete", TAG), [TAG], "there is no tag"),
    (Repository.commit, [TAG], "names another commit"),
    (lambda one: (one.folder / "ops/packaging/entrypoint").write_text(""), [TAG], "M ops/packaging/entrypoint"),
    (lambda one: (one.folder / "ops/helm/sealane/templates/new.yaml").touch(), [TAG], "templates/new.yaml"),
    (lambda one: one.variables.update(CONTAINER_ENGINE="absent"), [TAG], "the image needs one of: absent"),
    (lambda _: None, [TAG, "package", "tarbal"], "ops/release TAG [PART ...]"),
    (lambda _: None, [TAG, "image"], f"run: ops/release {TAG} package"),
    (lambda _: None, [TAG, "checksums"], "has no files yet"),
])
def test_refusal_makes_nothing(repository, mistake, words, complaint):
    mistake(repository)
    code, errors = repository.run("ops/release", *words)
    assert code != 0
    assert complaint in errors
    assert repository.files() == []


def test_programs_of_another_version_are_refused(repository):
    repository.run("ops/version", "99.0.0")
    repository.commit()
    repository.git("tag", "v99.0.0")
    for part in "package", "tarball":
        code, errors = repository.run("ops/release", "v99.0.0", part)
        assert code == 1
        assert f"sealane of the {part} does not report version 99.0.0" in errors


def test_moved_tag_keeps_no_file_of_the_old_commit(repository):
    repository.run("ops/release", TAG, "package", "checksums")
    assert len(repository.files()) == 2
    repository.commit()
    repository.git("tag", "--force", TAG)
    repository.run("ops/release", TAG, "tarball")
    assert repository.files() == [f"sealane-{VERSION}-linux-{platform.machine()}.tar.gz"]


def test_image_without_a_package_is_built_from_the_sources(repository):
    assert repository.run("ops/image") == (0, "")
    assert "CMakeLists.txt" in (repository.folder / ".build/context").read_text()
