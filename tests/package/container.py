"""The steps of the Containerfile, tried in a bare Debian without a container engine."""
import json
import pathlib
import re
import shutil
import signal
import subprocess

from harness.failures import Failed
from harness.waiting import wait_for
from machine import PATIENCE, Machine, bare_system

SOURCE = pathlib.Path(__file__).resolve().parents[2] / "ops/packaging"
KNOWN = {"FROM", "RUN", "COPY", "WORKDIR", "USER", "VOLUME", "EXPOSE", "ENTRYPOINT"}


def steps_of(text):
    lines = [line for line in text.replace("\\\n", " ").splitlines() if line and not line.startswith("#")]
    steps = [line.split(maxsplit=1) for line in lines]
    if unknown := {name for name, _ in steps} - KNOWN:
        raise Failed(f"this test does not know {', '.join(unknown)}")
    return steps


def build(machine, steps, package):
    """Both stages share one system. The context has a package, so the first stage installs nothing."""
    shutil.copytree(SOURCE, machine.folder / "context")
    shutil.copy(package, machine.folder / "context")
    for name, argument in steps:
        if name == "RUN":
            machine.prepare("sh", "-c", argument.removeprefix("--mount=type=bind,from=build,source=/out,target=/out "))
        elif name == "COPY" and argument != ". /context":
            machine.prepare("cp", *argument.removeprefix("--from=build ").split())
    for folder in "context", "out":
        shutil.rmtree(machine.folder / folder)


def try_container(package, folder, cache):
    steps = steps_of((SOURCE / "Containerfile").read_text())
    said = dict(steps)
    release = re.match(r"debian:(\d+)-slim", said["FROM"]).group(1)
    machine = Machine.unpack(folder / "container", bare_system(release, cache))
    try:
        build(machine, steps, package)
        if not list(machine.folder.glob(said["VOLUME"].lstrip("/"))):
            raise Failed(f"no folder for the volume {said['VOLUME']}")
        # No network but a loopback of its own, as the user that the file names.
        inner = ('ip link set lo up; mount -t proc proc "$2/proc"; exec chroot --userspec="$1" "$2" /usr/bin/env -i '
                 'PATH=/usr/local/bin:/usr/bin:/bin --chdir="$3" "${@:4}"')
        user = machine.prepare("sh", "-c", f"echo $(id -u {said['USER']}):$(id -g {said['USER']})").strip()
        broker = subprocess.Popen(
            ["unshare", "--net", "--mount", "bash", "-c", inner, "bash", user, machine.folder, said["WORKDIR"],
             *json.loads(said["ENTRYPOINT"])], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        try:
            ready = broker.stdout.readline()
            if not ready.startswith("ready "):
                raise Failed(f"no ready line but '{ready}', exit code {broker.wait()}")
            inside = ["nsenter", "-t", str(broker.pid), "-n", "-m"]
            produce = [*inside, "kcat", "-b", "127.0.0.1:9092", "-P", "-t", "first", "-X", "acks=all"]
            subprocess.run(produce, input="one\n", text=True, check=True, timeout=30)
            consume = [*inside, "kcat", "-b", "127.0.0.1:9092", "-C", "-t", "first", "-e", "-q"]
            seen = subprocess.run(consume, capture_output=True, text=True, check=True, timeout=30).stdout
            if seen != "one\n":
                raise Failed(f"consumed '{seen}'")
            for check in ("nc -z 127.0.0.1 9092", "/opt/kafka/bin/kafka-broker-api-versions.sh --bootstrap-server 127.0.0.1:9092"):
                subprocess.run([*inside, "chroot", machine.folder, "sh", "-c", check], check=True, timeout=30, stdout=subprocess.DEVNULL)
        finally:
            broker.send_signal(signal.SIGTERM)
            wait_for("the end after SIGTERM", lambda: broker.poll() is not None, PATIENCE)
        if broker.returncode != 0:
            raise Failed(f"exit code {broker.returncode} after SIGTERM")
    finally:
        machine.close()
