"""Stands in for the hosts, addresses and system directories that the manual names, all within one directory and loopback."""
import contextlib
import os
import pathlib
import re
import signal
import typing

import yaml
from harness.processes import free_ports
from harness.programs import ROOT

PRETEND_HOST = ROOT / "tests/harness/pretend_host"
SYSTEM_DIRECTORIES = ("/var/lib/sealane", "/run/sealane", "/var/lib/prometheus/node-exporter")
# `ssh [OPTIONS] root@HOST COMMAND...` runs the command on the directory that stands for HOST.
SSH = """#!/bin/bash
while [[ $1 != root@* ]]; do shift; done
host=${{1#root@}}
shift
[[ $* == "sh -s" ]] && exec {pretend_host} {hosts} "$host" sh -s
echo "$*" | {pretend_host} {hosts} "$host" sh -s
"""
# The package restarts the broker when it is upgraded; tests/package checks that with the real package.
PROGRAMS = {"scp": "#!/bin/sh\n", "apt": "#!/bin/sh\nexec systemctl restart sealane-broker\n"}


class PackagedBroker(typing.NamedTuple):
    address: str
    directory: pathlib.Path


class Hosts:
    def __init__(self, work):
        self.work = work
        self.root = work / "hosts"
        self.programs = work / ".programs"
        self.addresses = {}  # as the manual writes them -> on loopback
        self.programs.mkdir()
        for name, text in {**PROGRAMS, "ssh": SSH.format(pretend_host=PRETEND_HOST, hosts=self.root)}.items():
            (self.programs / name).write_text(text)
            (self.programs / name).chmod(0o755)
        for directory in SYSTEM_DIRECTORIES:
            pathlib.Path(self.local(directory)).mkdir(parents=True)

    def address(self, written):
        if written not in self.addresses:
            self.addresses[written] = f"127.0.0.1:{free_ports(1)[0]}"
        return self.addresses[written]

    def local(self, text):
        """Replaces the addresses and the system directories in a command or a file."""
        for directory in SYSTEM_DIRECTORIES:
            text = text.replace(directory, f"{self.work}/{directory.replace('/', '_')}")
        text = re.sub(r"0\.0\.0\.0:(\d+)(?=\s+advertised: (\S+))", r"\2", text)
        return re.sub(r"\b(?:[\w.]+\.example|127\.0\.0\.1):9\d{3}\b", lambda found: self.address(found[0]), text)

    def topology(self, text):
        """Returns the topology as data, with a directory for each host. `127.0.0.1:9644` means the first broker afterwards."""
        topology = yaml.safe_load(text)
        topology["paths"] = {"data": self.local("/var/lib/sealane"), "run": self.local("/run/sealane")}
        for mirror in topology.get("mirrors", []):
            self.add(mirror["host"])
            if "address" in mirror:
                mirror["address"] = self.address(f"{mirror['host']} {mirror['address']}")
        for cluster in topology["clusters"]:
            if "bootstrap" in cluster:
                cluster["bootstrap"] = [self.address(written) for written in cluster["bootstrap"]]
            for broker in cluster.get("brokers", []):
                self.place(broker)
        for pair in topology.get("pairs", []):
            ports = pair["clients"]["ports"]
            ports[:] = [int(self.address(f"{pair['name']} {port}").split(":")[1]) for port in ports]
        return topology

    def place(self, broker):
        broker["host"] = broker["listeners"][0]["advertised"].split(":")[0]
        self.add(broker["host"])
        admin = self.address(f"{broker['host']} {broker['admin']}")
        self.addresses.setdefault(broker["admin"], admin)
        broker["admin"] = admin
        for listener in broker["listeners"]:
            listener["address"] = self.address(listener.pop("advertised"))

    def add(self, host):
        (self.root / host).mkdir(parents=True, exist_ok=True)

    def configure_packaged_broker(self, host):
        broker = PackagedBroker(self.address(f"{host} 127.0.0.1:9092"), self.root / host / "broker")
        text = (ROOT / "ops/packaging/broker.yaml").read_text().replace("/var/lib/sealane/broker", str(broker.directory))
        (self.root / host / "etc").mkdir(parents=True)
        (self.root / host / "etc/broker.yaml").write_text(re.sub(r"127\.0\.0\.1:\d+", lambda at: self.address(f"{host} {at[0]}"), text))
        return broker

    def processes(self):
        """Returns the ID of the latest process of each service, by the name of its file."""
        return {f"{file.parent.name}/{file.stem}": int(file.read_text()) for file in self.root.glob("*/*.pid")}

    def close(self):
        for process in self.processes().values():
            with contextlib.suppress(OSError):
                # The ID of a service that has ended may belong to another process by now.
                if pathlib.Path(f"/proc/{process}/cwd").resolve().is_relative_to(self.root):
                    os.kill(process, signal.SIGKILL)
