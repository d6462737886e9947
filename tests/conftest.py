"""The fixtures of all pytest tests, their isolation from each other, and the logs in the report of a failure."""
import argparse
import contextlib
import itertools
import os
import pathlib
import re
import shutil
import tempfile

import pytest
from harness import last_release, namespaces, programs, sandbox
from harness.cluster import Cluster
from harness.command import Stage
from harness.costs import Costs
from harness.report import Report
from harness.scripts import skip
from harness.setting_up import CannotSetUp
from harness.workspace import Workspace
from manual.reader import Reader

WORK, FAILED = pytest.StashKey[pathlib.Path](), pytest.StashKey[bool]()
LOGS_SHOWN, LINES_SHOWN = 16, 25
# The tests of these files compile the product or run for hours on purpose.
LONG_SECONDS = {"test_compiled.py": 4 * 3600, "test_scripts.py": 4 * 3600}
OTHER_LONG_SECONDS = 3600


def pytest_addoption(parser):
    parser.addoption("--keep", action="store_true", help="keep the `work` directories of tests that pass")
    parser.addoption("--older", type=pathlib.Path, metavar="DIR", help="the programs of an earlier version, for the tests of upgrades")
    parser.addoption("--karapace", type=pathlib.Path, metavar="PROGRAM", help="Karapace's registry, for the tests of schemas")


def pytest_configure(config):
    config.pluginmanager.register(Costs())


def pytest_report_header():
    why = sandbox.missing()
    return f"tests share the machine's network and run one at a time: {why}" if why else "each test has a network namespace"


def pytest_xdist_auto_num_workers():
    """The tests mostly wait, so more of them run than there are processors. Without namespaces their ports would collide."""
    return 0 if sandbox.missing() else min(len(os.sched_getaffinity(0)) + 1, 8)


def pytest_itemcollected(item):
    if item.get_closest_marker("long"):
        item.add_marker(pytest.mark.timeout(LONG_SECONDS.get(item.path.name, OTHER_LONG_SECONDS)))


def pytest_collection_modifyitems(items):
    """The scripts and stories take minutes. They start first, so that the parallel workers end together on short tests."""
    items.sort(key=lambda item: item.path.name != "test_scripts.py" or bool(item.get_closest_marker("serial")))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_setup(item):
    if (item.get_closest_marker("root") or "sandboxed" in item.fixturenames) and sandbox.missing():
        skip(sandbox.missing())
    try:
        return (yield)
    except CannotSetUp as why:
        skip(str(why))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item):
    try:
        result = yield
    except CannotSetUp as why:
        skip(str(why))
    if (stage := item.funcargs.get("stage")) and stage.checks.failed:
        pytest.fail(f"{stage.checks.failed} checks failed; see the lines with FAIL in the output", pytrace=False)
    return result


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    report = yield
    if report.failed:
        item.stash[FAILED] = True
        kept_by_scripts = map(pathlib.Path, re.findall(r"\bkept: (/\S+)", report.capstdout))
        for directory in filter(None, [item.stash.get(WORK, None), *kept_by_scripts]):
            report.sections.append((f"Logs and data are kept in {directory}", log_tails(directory)))
    return report


def log_tails(directory):
    """Returns the ends of the logs that were written last. Segments also end in .log, but their names are offsets."""
    logs = [path for path in directory.rglob("*.log") if not path.stem.isdigit() and path.is_file()]
    lines = []
    for path in sorted(sorted(logs, key=os.path.getmtime)[-LOGS_SHOWN:]):
        lines += [f"==> {path.relative_to(directory)}", *path.read_text(errors="replace").splitlines()[-LINES_SHOWN:]]
    return "\n".join(line[:400] for line in lines)


@pytest.fixture(autouse=True)
def isolation(request):
    """Gives the test its own network namespace and mounts, where the machine allows it."""
    is_shared = sandbox.missing() or request.node.get_closest_marker("online")
    with contextlib.nullcontext() if is_shared else namespaces.isolated():
        yield


@pytest.fixture
def sandboxed(isolation, monkeypatch):
    """Lets the test use Network, Disk, Distance and IsolatedCluster. It needs root."""
    assert namespaces.OUTER_NETWORK in os.environ, "a test that is marked `online` cannot be sandboxed"
    monkeypatch.setenv(sandbox.INSIDE, "1")
    sandbox.settle()


@pytest.fixture(scope="session")
def binaries():
    """The folder of the three programs: $SEALANE_PROGRAMS, or else an up-to-date release build."""
    return programs.require(["sealane", "sealane-broker", "sealane-mirror"])


@pytest.fixture(scope="session")
def older(request):
    """The folder of an earlier version's programs: that of --older, or else a build of the last release."""
    return request.config.getoption("older") or last_release.build()


@pytest.fixture
def seed(request):
    """1, except in a long test, which gets the new seed of `ops/soak`."""
    return int(os.environ.get("SEALANE_SEED", "1")) if request.node.get_closest_marker("long") else 1


@pytest.fixture
def work(request):
    """A directory that is kept if the test fails. Unlike `tmp_path`, it is short enough for Unix sockets."""
    directory = request.node.stash[WORK] = pathlib.Path(tempfile.mkdtemp(prefix="sealane-"))
    directory.chmod(0o755)  # some tests run a daemon as another user
    yield directory
    keep = request.node.stash.get(FAILED, False) or request.config.getoption("keep")
    for mount in re.findall(rf"^\S+ ({re.escape(str(directory))}/\S+)", pathlib.Path("/proc/thread-self/mounts").read_text(), re.M):
        if keep:  # a small disk ends with the test's namespace
            Workspace.run("cp", "-a", mount, f"{mount}.copy")
        Workspace.run("umount", "--lazy", mount)
    if keep:
        print(f"kept: {directory}")
    else:
        shutil.rmtree(directory, ignore_errors=True)


@pytest.fixture
def stage(request, binaries, work):
    """Starts daemons and clusters that end with the test. A failed check of `stage.checks` fails the test at its end."""
    stage = Stage(argparse.Namespace(verbose=request.config.get_verbosity() > 1), binaries, work)
    with stage.ends:
        yield stage


@pytest.fixture
def workspace(stage):
    """Creates single brokers and mirrors, and runs `sealane`."""
    return stage.ends.enter_context(contextlib.closing(Workspace(stage.binaries, stage.work)))


@pytest.fixture
def reader(stage):
    """An operator's shell, whose ssh and systemctl act on folders that stand for hosts. `Sites` deploys through it."""
    return stage.ends.enter_context(contextlib.closing(Reader(stage, stage.work)))


@pytest.fixture
def report(subtests):
    """Divides a long scenario into cases that fail separately."""
    return Report(subtests)


@pytest.fixture
def start_cluster(stage):
    """A function that returns a healthy cluster of the class `kind`, which gets the other arguments."""
    numbers = itertools.count(1)

    def start(kind=Cluster, **arguments):
        cluster = kind(stage.binaries, stage.work / f"cluster{next(numbers)}", **arguments)
        stage.ends.callback(cluster.kill)
        cluster.start().wait_whole()
        return cluster

    return start


@pytest.fixture
def cluster(start_cluster):
    """A healthy cluster of three brokers on loopback."""
    return start_cluster()
