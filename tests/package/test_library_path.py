"""Where the programs look for their libraries. The README puts the programs of the build tree on the user's PATH."""
import subprocess

import pytest


@pytest.mark.parametrize("program", ["sealane", "sealane-broker", "sealane-mirror"])
def test_program_loads_no_library_from_the_working_directory(binaries, program, tmp_path):
    (tmp_path / "libc.so.6").write_text("Another user left this file here.\n")
    done = subprocess.run([binaries / program, "--version"], cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
