"""Moves the calling thread between Linux namespaces. The threads, processes and sockets that it creates stay there."""
import contextlib
import ctypes
import os
import subprocess
import tempfile

CLONE_FS, CLONE_NEWNS, CLONE_NEWNET = 0x200, 0x20000, 0x40000000
# While a test is isolated, this variable names a file that refers to the network in which pytest was started.
OUTER_NETWORK = "SEALANE_OUTER_NETWORK"


def _call(name, *arguments):
    if getattr(ctypes.CDLL(None, use_errno=True), name)(*arguments) != 0:
        raise OSError(ctypes.get_errno(), f"{name}: {os.strerror(ctypes.get_errno())}")


@contextlib.contextmanager
def _restoring_network():
    with open("/proc/thread-self/ns/net") as before:
        try:
            yield
        finally:
            _call("setns", before.fileno(), CLONE_NEWNET)


@contextlib.contextmanager
def _private_mounts():
    directory = os.getcwd()
    with open("/proc/thread-self/ns/mnt") as before:
        _call("unshare", CLONE_NEWNS)
        try:
            subprocess.run(["mount", "--make-rprivate", "/"], check=True)
            yield
        finally:
            _call("unshare", CLONE_FS)  # setns refuses a thread that shares its working directory with other threads
            _call("setns", before.fileno(), CLONE_NEWNS)
            os.chdir(directory)


@contextlib.contextmanager
def in_network(path):
    """Enters the network namespace that this file refers to."""
    with _restoring_network(), open(path) as network:
        _call("setns", network.fileno(), CLONE_NEWNET)
        yield


@contextlib.contextmanager
def isolated():
    """Enters a new network that has only loopback, and keeps all new mounts private."""
    with tempfile.NamedTemporaryFile(prefix="sealane-network-") as outer, _private_mounts(), _restoring_network():
        subprocess.run(["mount", "--no-canonicalize", "--bind", "/proc/self/ns/net", outer.name], check=True)
        _call("unshare", CLONE_NEWNET)
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        os.environ[OUTER_NETWORK] = outer.name
        try:
            yield
        finally:
            del os.environ[OUTER_NETWORK]


def online():
    """Suspends `isolated`, so that a package manager can download a tool."""
    return in_network(os.environ[OUTER_NETWORK]) if OUTER_NETWORK in os.environ else contextlib.nullcontext()
