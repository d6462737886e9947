"""The programs and the Helm chart have the version that the package, the image and the tarball get from ops/version."""
import shutil
import subprocess

import pytest
import yaml
from harness.programs import ROOT

CHART = "ops/helm/sealane/Chart.yaml"


def output(*command):
    return subprocess.check_output(command, text=True).strip()


def chart_versions(root):
    chart = yaml.safe_load((root / CHART).read_text())
    return {chart["version"], chart["appVersion"]}


@pytest.mark.parametrize("program", ["sealane", "sealane-broker", "sealane-mirror"])
def test_program_has_the_version(binaries, program):
    assert output(ROOT / "ops/version") in output(binaries / program, "--version").split()


def test_chart_has_the_version():
    assert chart_versions(ROOT) == {output(ROOT / "ops/version")}, "set the version with ops/version X.Y.Z"


def test_one_command_sets_the_version(tmp_path):
    (tmp_path / CHART).parent.mkdir(parents=True)
    for name in CHART, "ops/version", "CMakeLists.txt":
        shutil.copy(ROOT / name, tmp_path / name)
    assert output(tmp_path / "ops/version", "7.10.2") == "7.10.2"
    assert subprocess.run([tmp_path / "ops/version", "8"], check=False).returncode == 2
    assert chart_versions(tmp_path) == {"7.10.2"}
