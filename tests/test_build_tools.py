"""The scripts that build and test, each run on a tiny project."""
import importlib.machinery
import importlib.util
import os
import re
import shutil
import subprocess
import sys

import pytest
from harness.programs import ROOT

STAGES = """
import os, pytest

@pytest.mark.parametrize("name", [
    pytest.param("unit", marks=[pytest.mark.serial, pytest.mark.compiled]),
    pytest.param("console", marks=pytest.mark.serial),
    "cluster",
    pytest.param("lint", marks=pytest.mark.gate),
    pytest.param("ruff", marks=pytest.mark.gate),
])
def test(name):
    assert name != os.environ["FAILING"]
"""


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    return path


@pytest.mark.parametrize(("options", "failing", "ran", "code"), [
    ([], "", ["lint", "ruff", "cluster", "console", "unit"], 0),
    ([], "cluster", ["lint", "ruff", "cluster", "console", "unit"], 1),
    ([], "lint", ["lint"], 1),
    (["--keep-going"], "lint", ["lint", "ruff", "cluster", "console", "unit"], 1),
    (["--skip-gate"], "lint", ["cluster", "console", "unit"], 0),
    (["nothing"], "", [], 2),
], ids=["passes", "fails-later", "stops", "keeps-going", "skipped", "no-match"])  # fmt: skip
def test_the_gate_decides_which_tests_run(work, options, failing, ran, code):
    write(work / "tests/test_stages.py", STAGES)
    write(work / "tests/run", f'#!/bin/sh\nexec "{sys.executable}" -m pytest "$@" -n0\n').chmod(0o755)
    for script in "setup", "build":
        write(work / "ops" / script, "#!/bin/sh\n").chmod(0o755)
    # At the lowest priority, a stage could starve beside the other tests.
    write(work / "bin/setsid", "#!/bin/sh\nexit 5\n").chmod(0o755)
    environment = os.environ | {"FAILING": failing, "SEALANE_PROGRAMS": "", "PATH": f"{work}/bin:{os.environ['PATH']}"}
    command = [shutil.copy(ROOT / "ops/test", work / "ops"), "--ci", *options]
    done = subprocess.run(command, env=environment, stdout=subprocess.PIPE, text=True, check=False)
    assert (re.findall(r"::test\[(\w+)\] (?:PASSED|FAILED)", done.stdout), done.returncode) == (ran, code)


def test_the_sum_of_a_precompiled_header_depends_on_macros_and_not_on_the_clone(work):
    def sum_in(clone, *options):
        header = write(clone / "header.hpp", "int answer();\n")
        command = [ROOT / "ops/cmake/compile", "ccache", "clang++-19", f"-I{clone}", *options, "-Xclang", "-emit-pch"]
        command += ["-MD", "-MF", "header.pch.d", "-o", "header.pch", "-c", header]
        subprocess.run(command, cwd=clone, env=os.environ | {"CCACHE_BASEDIR": str(clone)}, check=True)
        return (clone / "header.pch.sum").read_text()

    assert sum_in(work / "one") == sum_in(work / "two") != sum_in(work / "two", "-DSEALANE_MUTANTS=1")


def test_sources_stay_together_when_another_is_added_or_grows(work):
    write(work / "CMakeLists.txt", f"""
        cmake_minimum_required(VERSION 4.4)
        project(tiny CXX)
        include("{ROOT}/ops/cmake/Unity.cmake")
        file(GLOB sources program/*/*.cpp)
        add_library(tiny ${{sources}})
        set(tiny_FOLDERS api)
        sealane_unity(tiny)
    """)  # fmt: skip

    def units_with(sources):
        for name, text in sources.items():
            write(work / f"program/{name}.cpp", text)
        subprocess.run(["cmake", "-GNinja", "-DCMAKE_CXX_COMPILER=clang++-19", "-Bbuild"], cwd=work, check=True, timeout=300)
        return [re.findall(r"(\w+/\w+)\.cpp", unit.read_text()) for unit in sorted(work.glob("build/**/Unity/*.cxx"))]

    limit = "constexpr int kLimit = 1;\n"
    assert units_with({"api/b": limit, "log/a": limit, "log/b": ""}) == [["api/b"], ["log/a", "log/b"]]
    assert units_with({"api/a": "// a line\n" * 20000}) == [["api/a", "api/b"], ["log/a", "log/b"]]
    assert units_with({"api/c": limit}) == [["api/a", "api/b"], ["log/a", "log/b"], ["api/c"]]
    (work / "program/api/missing.cpp").symlink_to("nowhere")
    with pytest.raises(subprocess.CalledProcessError):
        units_with({})


def commit_all(clone):
    for command in ["init", "-q"], ["add", "."], ["-c", "user.name=Test", "-c", "user.email=test@example.org", "commit", "-qm", "Change"]:
        subprocess.run(["git", *command], cwd=clone, check=True)


def test_a_changed_header_is_analysed_through_one_source(work, monkeypatch):
    loader = importlib.machinery.SourceFileLoader("tidy", str(ROOT / "tests/lint/tidy"))
    tidy = importlib.util.module_from_spec(importlib.util.spec_from_loader("tidy", loader))
    loader.exec_module(tidy)
    for name in ".clang-tidy", "tests/.clang-tidy", "tests/lint/tidy":
        write(work / name, "")
    write(work / "tests/lint/new_files", '#!/bin/sh\ngit ls-files --others "$1"\n').chmod(0o755)
    commit_all(work)
    for name in "a.cpp", "b.cpp", "c.cpp":
        write(work / name, '#include "all.hpp"\n')
    (work / ".git/passed").mkdir()
    monkeypatch.chdir(work)
    for name, value in {"BASELINE": "HEAD", "TIDY": "true", "PASSED": work / ".git/passed"}.items():
        monkeypatch.setattr(tidy, name, value)

    def analysed_after(edited, text):
        write(work / edited, text)
        tidy.digest.cache_clear()
        sources = tidy.changed_sources()
        assert tidy.analyse("unit.cpp", sources)
        return sources

    assert analysed_after("all.hpp", "int first;\n") == ["a.cpp", "b.cpp", "c.cpp"]
    assert analysed_after("all.hpp", "int second;\n") == ["a.cpp"]
    assert analysed_after("c.cpp", '#include "all.hpp"\nint third;\n') == ["c.cpp"]
    assert analysed_after("README", "") == []


def test_edited_sources_leave_their_unit_until_they_are_folded(work):
    write(work / "CMakeLists.txt", f"""
        cmake_minimum_required(VERSION 4.4)
        project(tiny CXX)
        include("{ROOT}/ops/cmake/Unity.cmake")
        add_library(tiny broker/a.cpp broker/b.cpp mirror/c.cpp)
        sealane_unity(tiny)
    """)  # fmt: skip
    for name in "broker/a.cpp", "broker/b.cpp", "mirror/c.cpp", "common/README", "topology/README", "tests/README", "ops/README":
        write(work / name, "")
    (work / "ops/cmake").mkdir()
    for name in "ops/build", "ops/cmake/path.sh", "CMakePresets.json", ".gitignore":
        shutil.copy(ROOT / name, work / name)
    commit_all(work)

    def build(*options, in_ci=""):
        """Returns what was compiled, and "cmake" if that ran."""
        configure_log = work / ".build/release.configure.log"
        configure_log.unlink(missing_ok=True)
        subprocess.run([work / "ops/build", *options], env=os.environ | {"CI": in_ci}, check=True)
        compiled = re.findall(r"Building .*/(unity|\w+)\w*\.c..\.o", (work / ".build/release.build.log").read_text())
        return sorted(compiled + ["cmake"] * configure_log.exists())

    assert build() == ["cmake", "unity"]
    write(work / "broker/a.cpp", "int first;\n")
    assert build() == ["a", "cmake", "unity"]
    write(work / "broker/a.cpp", "int second;\n")
    assert build() == ["a"]
    write(work / "broker/b.cpp", "int from_a_checkout;\n")
    commit_all(work)
    assert build() == ["cmake", "unity"]
    assert build("--separate", "mirror/") == ["c", "cmake", "unity"]
    assert build("--fold") == ["cmake", "unity"]
    assert build() == []
    write(work / "broker/a.cpp", "int third;\n")
    assert build(in_ci="true") == ["cmake", "unity"]


SOAK_ITEMS = """
import os, signal, pytest

def test_short():
    pass

@pytest.mark.long
@pytest.mark.parametrize("name", ["one", "two", "three"])
def test_item(name):
    if name == os.environ.get("INTERRUPTING"):
        os.kill(os.getppid(), signal.SIGINT)
    if name in (os.environ.get("INTERRUPTING"), os.environ.get("HANGING")):
        signal.pause()
    if name == os.environ.get("SKIPPING"):
        pytest.skip()
    assert name != os.environ.get("FAILING")
"""
# "one" and "three" meet at a FIFO, so they end only if they run at the same time.
OVERLAPPING_SOAK_ITEMS = """
import pytest

@pytest.mark.long
@pytest.mark.parametrize("name", [*(pytest.param(name, marks=pytest.mark.serial) for name in ("one", "two")), "three"])
def test_item(name):
    if name != "two":
        open("../fifo", "w" if name == "one" else "r").close()
"""
LONE_SOAK_ITEM = """
import glob

@pytest.mark.long
@pytest.mark.alone
def test_lone():
    assert len(glob.glob("../logs/*.running")) == 1
"""


@pytest.fixture
def soak(work):
    """A function that runs ops/soak on three items. It returns the exit code, the outcomes in their order, and the seeds."""
    clone = work / "clone"
    write(clone / "tests/test_items.py", SOAK_ITEMS)
    write(clone / "tests/pytest.ini", "[pytest]\nmarkers = long\n")
    write(clone / "tests/run", f'#!/bin/sh\nexec "{sys.executable}" -m pytest -c tests/pytest.ini "$@"\n').chmod(0o755)
    write(clone / "ops/setup", "#!/bin/sh\n").chmod(0o755)
    shutil.copy(ROOT / "ops/soak", clone / "ops")
    commit_all(clone)

    def run(*arguments, **variables):
        environment = os.environ | variables | {"XDG_CACHE_HOME": str(work), "SEALANE_SEED": "", "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
        done = subprocess.run([clone / "ops/soak", *arguments], env=environment, stdout=subprocess.PIPE, text=True, check=False)
        rows = re.findall(r"^(?!running)(\w[\w ]*?) +test_items.py::test_item\[(\w+)\]", done.stdout, re.M)
        return done.returncode, [f"{name} {outcome}" for outcome, name in rows], re.findall(r"SEALANE_SEED=(\d+)", done.stdout)

    return run


@pytest.mark.long
@pytest.mark.serial  # at the lowest priority, the items could starve beside other tests
def test_soak_remembers_what_has_not_passed(soak, work):
    assert soak("--status", "one") == (1, ["one never finished"], [])
    code, outcomes, seeds = soak(FAILING="two", SKIPPING="three")
    assert (code, outcomes) == (1, ["one passed", "two FAILED", "three skipped"])
    assert soak("two", INTERRUPTING="two") == (1, ["two interrupted"], [])
    assert soak("--status") == (1, ["three skipped", "two FAILED"], [seeds[2], seeds[1]])
    assert soak("two") == (0, ["two passed"], [seeds[1]])
    assert soak("--remaining", SKIPPING="three")[:2] == (0, ["three skipped"])
    assert soak()[:2] == (0, ["one passed", "two passed", "three passed"])
    assert soak("--release") == (0, [], [])
    write(work / "clone/README.md", "")
    commit_all(work / "clone")
    assert (soak("--status")[0], soak("--release")[0]) == (0, 1)


@pytest.mark.long
@pytest.mark.serial
def test_an_item_that_exceeds_the_time_of_a_soak_does_not_block_the_others(soak):
    assert soak("--minutes=0.03", HANGING="one")[:2] == (0, ["one interrupted"])
    assert soak("--minutes=10")[:2] == (0, ["two passed", "three passed", "one passed"])


@pytest.mark.long
@pytest.mark.root
@pytest.mark.serial
def test_the_jobs_of_a_soak_overlap_except_for_serial_and_lone_items(soak, work):
    write(work / "clone/tests/test_items.py", OVERLAPPING_SOAK_ITEMS + LONE_SOAK_ITEM)
    write(work / "clone/tests/harness/sandbox.py", (ROOT / "tests/harness/sandbox.py").read_text())
    commit_all(work / "clone")
    (work / "sealane/soak").mkdir(parents=True)
    os.mkfifo(work / "sealane/soak/fifo")
    code, outcomes, _ = soak("--jobs=2", "--minutes=2")
    assert (code, sorted(outcomes)) == (0, ["one passed", "three passed", "two passed"])
    assert outcomes.index("one passed") < outcomes.index("two passed")  # beside "one", it would have ended before "three" began
