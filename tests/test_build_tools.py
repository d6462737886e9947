"""The scripts that build and test, each run on a tiny project."""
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
    "cluster",
    pytest.param("lint", marks=pytest.mark.gate),
    pytest.param("unit", marks=pytest.mark.gate),
])
def test(name):
    assert name != os.environ["FAILING"]
"""


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    return path


@pytest.mark.parametrize(("options", "failing", "ran", "code"), [
    ([], "", ["lint", "unit", "cluster"], 0),
    ([], "lint", ["lint"], 1),
    (["--keep-going"], "lint", ["lint", "unit", "cluster"], 1),
    (["--skip-gate"], "lint", ["cluster"], 0),
], ids=["passes", "stops", "keeps-going", "skipped"])  # fmt: skip
def test_the_gate_decides_which_tests_run(work, options, failing, ran, code):
    write(work / "tests/test_stages.py", STAGES)
    write(work / "tests/run", f'#!/bin/sh\nexec "{sys.executable}" -m pytest "$@" -n0\n').chmod(0o755)
    for script in "setup", "build":
        write(work / "ops" / script, "#!/bin/sh\n").chmod(0o755)
    # At the lowest priority, a stage could starve beside the other tests.
    write(work / "bin/setsid", "#!/bin/sh\nexit 5\n").chmod(0o755)
    environment = os.environ | {"FAILING": failing, "PATH": f"{work}/bin:{os.environ['PATH']}"}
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
        cmake_minimum_required(VERSION 3.25)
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
