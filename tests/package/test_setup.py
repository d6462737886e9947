"""The decisions of ops/setup, on systems that consist of mocks of the package tools."""
import shutil
import subprocess

import pytest
from harness.programs import ROOT

PACKAGES = """\
[build]
clang-19
boost1.83 | boost1.81
[test]
linux-perf | linux-tools-generic
maven | command:mvn
"""
EVERYTHING = "clang-19 boost1.83 boost1.81 linux-perf maven"
MOCKS = {
    "dpkg-query": '[[ $1 == -W && " $INSTALLED " == *" $3 "* ]] && echo install ok installed',
    "apt-cache": '[[ -e updated && " $OFFERED " == *" $2 "* ]] && v=1.0 || v="(none)"; printf "%s:\\n  Candidate: %s\\n" "$2" "$v"',
    "apt-get": 'if [ "$1" = update ]; then : >updated; else echo "${@:5}" >installed; exit "$APT_STATUS"; fi',
    "sudo": ': >used_sudo; exec "$@"',
    "id": 'echo "$USER_ID"',
    "cmake": 'if [ "$1" = --version ]; then echo "cmake version $CMAKE_VERSION"; else exit "$CMAKE_STATUS"; fi',
    # `python3 -m venv --clear FOLDER` gets a pip that is this mock again.
    "python3": """case $* in
        "-m venv"*) mkdir -p "$4/bin" && ln -s "$0" "$4/bin/pip" ;;
        *) echo "${@: -1}" >>from_pip; exit "$PIP_STATUS" ;;
        esac""",
    "clang++-19": "",
    "mvn": "",
}
APT = ("dpkg-query", "apt-cache", "apt-get")


@pytest.fixture
def run_setup(tmp_path):
    """A function that returns the exit code, the packages that were installed, and the error output."""
    def run(*arguments, tools=APT, **system):
        for folder in "ops/cmake", "bin":
            (tmp_path / folder).mkdir(parents=True)
        for name in "ops/setup", "ops/cmake/path.sh":
            shutil.copy(ROOT / name, tmp_path / name)
        (tmp_path / "CMakeLists.txt").write_text("cmake_minimum_required(VERSION 4.4)\n")
        (tmp_path / "ops/packages.txt").write_text(PACKAGES)
        for name in "bash", "awk", "cat", "dirname", "env", "ln", "mkdir", "realpath", "sort", "true":
            (tmp_path / "bin" / name).symlink_to(shutil.which(name))
        for name in "id", "cmake", "python3", *tools:
            (tmp_path / "bin" / name).write_text(f"#!/usr/bin/env bash\n{MOCKS[name]}\n")
            (tmp_path / "bin" / name).chmod(0o755)
        defaults = {"PATH": str(tmp_path / "bin"), "OFFERED": EVERYTHING, "USER_ID": "0", "APT_STATUS": "0", "CMAKE_STATUS": "1",
                    "CMAKE_VERSION": "4.4.0", "PIP_STATUS": "0"}
        done = subprocess.run([tmp_path / "ops/setup", *arguments], env=defaults | system, capture_output=True, text=True, check=False)
        installed = tmp_path / "installed"
        return done.returncode, installed.read_text().strip() if installed.exists() else "", done.stderr

    return run


def test_installs_the_first_alternative(run_setup):
    assert run_setup() == (0, "clang-19 boost1.83 linux-perf maven", "")


def test_installs_what_a_derivative_offers(run_setup):
    offered = "clang-19 boost1.81 linux-tools-generic maven"
    assert run_setup(OFFERED=offered) == (0, offered, "")


def test_keeps_installed_alternatives_and_commands(run_setup):
    assert run_setup(tools=[*APT, "mvn"], INSTALLED="boost1.81") == (0, "clang-19 linux-perf", "")


def test_needs_no_root_if_everything_is_installed(run_setup):
    assert run_setup(INSTALLED=EVERYTHING, USER_ID="1000") == (0, "", "")


def test_installs_with_sudo(run_setup, tmp_path):
    assert run_setup("build", tools=[*APT, "sudo"], USER_ID="1000") == (0, "clang-19 boost1.83", "")
    assert (tmp_path / "used_sudo").exists()


@pytest.mark.parametrize("installed", ["", EVERYTHING])
@pytest.mark.parametrize(("version", "too_old"), [("", True), ("3.25.1", True), ("4.3.9", True), ("4.4.0", False), ("4.10.1", False)])
def test_gives_the_clone_its_own_cmake_only_if_needed(run_setup, tmp_path, installed, version, too_old):
    assert run_setup("build", INSTALLED=installed, CMAKE_VERSION=version)[0] == 0
    assert (tmp_path / ".build/cmake/bin/cmake").is_symlink() == too_old
    assert not too_old or (tmp_path / "from_pip").read_text() == "cmake>=4.4\n"


def test_fails_if_cmake_cannot_be_installed(run_setup):
    code, _, errors = run_setup(CMAKE_VERSION="3.25.1", PIP_STATUS="1")
    assert code == 1 and "Put version 4.4 or later on your PATH" in errors


def test_a_toolchain_from_elsewhere_gets_cmake_before_it_is_tried(run_setup, tmp_path):
    code, installed, _ = run_setup("build", tools=[*APT, "clang++-19"], CMAKE_VERSION="3.25.1", CMAKE_STATUS="0")
    assert (code, installed) == (0, "")
    assert (tmp_path / ".build/cmake/bin/cmake").is_symlink()


def test_fails_if_apt_fails(run_setup):
    assert run_setup(APT_STATUS="100")[0] == 100


@pytest.mark.parametrize(("system", "reason"), [
    ({"OFFERED": "boost1.81 linux-perf maven"}, "apt does not offer them"),
    ({"USER_ID": "1000"}, "needs root or sudo"),
    ({"tools": []}, "no apt"),
    ({"tools": ["clang++-19"]}, "no apt"),
])
def test_says_what_the_build_lacks_and_installs_nothing(run_setup, system, reason):
    code, installed, errors = run_setup(**system)
    assert (code, installed) == (1, "")
    assert f"{reason}:\n  clang-19" in errors
    assert "ops/environment.yml" in errors


@pytest.mark.parametrize(("section", "expected"), [("all", 0), ("test", 1)])
def test_names_a_test_package_that_is_not_offered(run_setup, section, expected):
    code, installed, errors = run_setup(section, INSTALLED="clang-19 boost1.83", OFFERED="maven")
    assert (code, installed) == (expected, "maven")
    assert "linux-perf" in errors


@pytest.mark.parametrize("package_tools", [APT, ()])
def test_uses_a_toolchain_from_elsewhere_without_root(run_setup, tmp_path, package_tools):
    code, installed, errors = run_setup(tools=[*package_tools, "sudo", "clang++-19"], USER_ID="1000", CMAKE_STATUS="0")
    assert (code, installed) == (0, "")
    assert "linux-perf maven" in errors
    assert not (tmp_path / "used_sudo").exists()
