"""The portable tarball: the check of what it needs from the host, and its demo on a root file system with only glibc."""
import platform
import re
import shutil
import subprocess

import pytest
from harness.programs import ROOT
from harness.waiting import wait_for

SYSROOT = ROOT / f".build/toolchain/{platform.machine()}-conda-linux-gnu/sysroot"
LOADER = "ld-linux-aarch64.so.1" if platform.machine() == "aarch64" else "ld-linux-x86-64.so.2"
GLIBC = (LOADER, "libc.so.6", "libm.so.6", "libdl.so.2", "librt.so.1", "libpthread.so.0", "libnss_files.so.2", "libresolv.so.2")
LOG_LINES = 1000
USER_ID = 65534


def run(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, check=False, **options)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@pytest.mark.parametrize(("flags", "glibc", "complaint"), [
    ([], "2.99", ""),
    ([], "2.1", "newer than GLIBC_2.1"),
    (["-Wl,--no-as-needed", "-lstdc++"], "2.99", "needs libstdc++.so.6"),
    (["-Wl,-rpath,/opt/toolchain"], "2.99", "looks for libraries in /opt/toolchain"),
    (["-Wl,-rpath,$ORIGIN/../lib/sealane"], "2.99", ""),
    (["-Wl,-rpath,$ORIGIN/../lib/sealane:"], "2.99", "looks for libraries in the working directory"),
])
def test_check_of_what_the_host_must_provide(tmp_path, flags, glibc, complaint):
    (tmp_path / "bin").mkdir()
    run("clang-19", "-xc", "-", *flags, "-o", tmp_path / "bin/program", input="int main(void) { return 0; }")
    done = subprocess.run([ROOT / "ops/packaging/check_portable", tmp_path, glibc], capture_output=True, text=True, check=False)
    assert done.returncode == (1 if complaint else 0), done.stderr
    assert complaint in done.stderr


@pytest.fixture(scope="session")
def tarball(tmp_path_factory):
    """Its scope makes it run before the test loses the network."""
    if not any(map(shutil.which, ("micromamba", "mamba", "conda"))):
        pytest.skip("ops/tarball needs micromamba, mamba or conda")
    folder = tmp_path_factory.mktemp("tarball")
    run(ROOT / "ops/tarball", folder)
    return next(folder.glob("*.tar.gz"))


@pytest.fixture
def bare_root(sandboxed, tmp_path, work):
    """A root file system with glibc 2.28, /proc and /dev/null. It has no shell and no other library."""
    tmp_path.chmod(0o755)
    shutil.chown(work, USER_ID)
    for folder in "lib64", "opt", "proc", "dev", "tmp":
        (tmp_path / folder).mkdir()
    (tmp_path / "lib").symlink_to("lib64")  # where arm64 has its loader
    for library in GLIBC:
        shutil.copy(SYSROOT / "lib64" / library, tmp_path / "lib64")
    (tmp_path / "dev/null").touch()
    run("mount", "--bind", "/dev/null", tmp_path / "dev/null")
    run("mount", "-t", "proc", "proc", tmp_path / "proc")
    run("mount", "--bind", work, tmp_path / "tmp")  # a failure then shows the logs
    yield tmp_path
    run("umount", "--lazy", tmp_path / "tmp", tmp_path / "proc", tmp_path / "dev/null")


@pytest.mark.long
@pytest.mark.timeout(3600)
def test_demo_needs_only_glibc(tarball, bare_root):
    def sealane(*arguments):
        return run(shutil.which("chroot"), f"--userspec=+{USER_ID}:+{USER_ID}", "--groups=", bare_root, "/opt/bin/sealane", *arguments,
                   env={"HOME": "/tmp"})

    def verified_at_standby():
        equal = re.findall(r"^korea->tokyo +\S+ +\S+ +([\d,]+)", sealane("link", "verify"), re.M)
        return sum(int(count.replace(",", "")) for count in equal)

    run("sha256sum", "--check", f"{tarball}.sha256", cwd=tarball.parent)
    run("tar", "-xf", tarball, "--strip-components=1", "-C", bare_root / "opt")
    run("sha256sum", "--check", "SHA256SUMS", cwd=bare_root / "opt")
    assert bytes(ROOT / ".build") not in (bare_root / "opt/lib/sealane/libcrypto.so.3").read_bytes()
    (bare_root / "tmp/app.log").write_text("".join(f"line {number}\n" for number in range(LOG_LINES)))
    try:
        sealane("demo", "up", "--feed=/tmp/app.log")
        wait_for("the log is at the standby", lambda: verified_at_standby() >= LOG_LINES, 60)
        assert "objectives met" in sealane("drill", "run")
    finally:
        sealane("demo", "down")
