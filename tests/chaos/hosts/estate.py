"""Hosts in three datacenters, as network namespaces, and the operator who makes them what one file says."""
import contextlib
import datetime
import json
import os
import re
import shutil
import signal
import subprocess
import threading

import yaml
from harness import setting_up
from harness.failures import Failed, check
from harness.network import Network, address, namespace
from harness.programs import ROOT

PRETEND_HOST = ROOT / "tests/harness/pretend_host"
PLACES = {"seoul": "icn1", "busan": "pus1", "korea": "icn2"}  # domain and cluster, datacenter
BROKERS = {"seoul": (1, 2, 3), "busan": (4,), "korea": (5,)}  # hosts by number
MIRRORS = {"seoul": 6, "busan": 7, "korea": 5}  # the last shares its host with a broker
SPARE = 9
TOPIC, PARTITIONS = "logs.app", 3


def set_up_clock():
    """libfaketime, unpacked and not installed. Needs the network once."""
    setting_up.from_debian("faketime", "libfaketime")


def clock_library():
    return next((setting_up.TOOLS / "faketime").glob("usr/lib/*/faketime/libfaketime.so.1"))


def broker(number, host):
    at = address(host)
    return {"id": number, "host": at, "admin": f"{at}:9644", "listeners": [{"name": "tls", "address": f"{at}:9093"}]}


def first_topology(directory):
    """Everything but what feeds korea from busan."""
    return {
        "version": 1,
        "name": "estate",
        "reach": [str(PRETEND_HOST), str(directory / "hosts"), "{host}"],
        "paths": {"data": str(directory / "data"), "run": str(directory / "run")},
        "domains": [{"name": name} for name in PLACES],
        "datacenters": [{"name": name} for name in PLACES.values()],
        "clusters": [
            {"name": name, "domain": name, "datacenter": place,
             "brokers": [broker(i, host) for i, host in enumerate(BROKERS[name], 1)]}
            for name, place in PLACES.items()
        ],
        "crossings": [{"from": "seoul", "to": "korea", "topics": ["logs.*"], "why": "the region keeps all logs"}],
        "links": [{"from": "seoul", "to": "korea", "kind": "aggregate", "topics": ["logs.*"]}],
        "mirrors": [{"domain": name, "host": address(host), "address": f"{address(host)}:9790"} for name, host in MIRRORS.items()],
    }  # fmt: skip


class Estate:
    def __init__(self, options, hosts=9):
        self.directory, self.binaries = options.directory, options.bin
        self.hosts = self.directory / "hosts"
        self.network = Network(range(1, hosts + 1))
        for number in self.network.nodes:
            folder = self.hosts / address(number)
            (folder / "bin").mkdir(parents=True)
            (folder / "inside").write_text(f"ip netns exec {namespace(number)}")
            if getattr(options, "older", None) and number in BROKERS["seoul"]:
                shutil.copy(options.older, folder / "bin")
        (self.directory / "run").mkdir()
        self.topology = first_topology(self.directory)
        self.environment = os.environ | {
            "PATH": f"{self.binaries}:{os.environ['PATH']}", "SEALANE_TOPOLOGY": "topology.yaml",
            "HOME": str(self.directory),
        }  # fmt: skip

    def write(self):
        (self.directory / "topology.yaml").write_text(yaml.safe_dump(self.topology))

    def sealane(self, *words, seconds=300):
        """(exit code, what was printed)"""
        done = subprocess.run(
            ["sealane", *words], cwd=self.directory, env=self.environment, text=True, capture_output=True,
            timeout=seconds, check=False,
        )  # fmt: skip
        return done.returncode, done.stdout + done.stderr

    def must(self, *words, **options):
        code, out = self.sealane(*words, **options)
        check(code == 0, f"sealane {' '.join(words)}: exit {code}: {out[-1500:]}")
        return out

    def apply(self):
        self.write()
        return self.must("topology", "apply", "--yes")

    def apply_watched(self, when, do):
        """Applies, and does something when a line with `when` is printed; (exit code, output)."""
        self.write()
        command = subprocess.Popen(
            ["sealane", "topology", "apply", "--yes"], cwd=self.directory, env=self.environment, text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
        )  # fmt: skip
        limit = threading.Timer(300, command.kill)
        limit.start()
        printed = []
        for line in command.stdout:
            printed.append(line)
            if when in line:
                do()
        code = command.wait()
        limit.cancel()
        return code, "".join(printed)

    def silence(self, number):
        """The host cannot be reached by the operator any more; what runs there goes on."""
        (self.hosts / address(number)).rename(self.directory / f"silent-{number}")

    def unsilence(self, number):
        (self.directory / f"silent-{number}").rename(self.hosts / address(number))

    def pid(self, number, unit="sealane-broker"):
        return int((self.hosts / address(number) / f"{unit}.pid").read_text())

    def install(self, number, program):
        """As the package does: another program, and the service begins anew."""
        folder = self.hosts / address(number)
        (folder / "bin" / "sealane-broker").unlink(missing_ok=True)
        shutil.copy(program, folder / "bin" / "sealane-broker")
        self.restart(number)

    def restart(self, number, unit="sealane-broker", flags=""):
        done = subprocess.run(
            [PRETEND_HOST, self.hosts, address(number), "sh", "-s"], input=f"systemctl restart {flags} {unit}\n",
            env=self.environment, text=True, capture_output=True, timeout=120, check=False,
        )  # fmt: skip
        check(done.returncode == 0, f"{unit} on host {number}: {done.stderr[-500:]}")

    def set_clock(self, number, hours):
        """The broker there begins anew with a clock that is wrong."""
        folder = self.hosts / address(number)
        through = f"ip netns exec {namespace(number)}"
        if hours:
            through += f" env LD_PRELOAD={clock_library()} FAKETIME={hours:+}h FAKETIME_DONT_FAKE_MONOTONIC=1"
        (folder / "inside").write_text(through)
        self.restart(number)

    def clock_error(self, number):
        """Seconds by which the broker there writes other times into its log than this program would."""
        log = (self.hosts / address(number) / "sealane-broker.log").read_text()
        told = datetime.datetime.fromisoformat(re.findall(r"^(2\S+Z) ", log, re.M)[-1])
        return (told - datetime.datetime.now(datetime.UTC)).total_seconds()

    def client_settings(self, domain):
        """Of librdkafka, with the certificate of the domain's clients."""
        keys = self.directory / "pki" / domain
        return json.dumps({
            "security.protocol": "ssl", "ssl.ca.location": f"{keys}/ca.crt",
            "ssl.certificate.location": f"{keys}/client.crt", "ssl.key.location": f"{keys}/client.key",
        })  # fmt: skip

    def grow_seoul(self):
        """A fourth broker, on the host that has none."""
        self.topology["clusters"][0]["brokers"].append(broker(4, SPARE))

    def bootstrap(self, cluster):
        return ",".join(f"{address(host)}:9093" for host in BROKERS[cluster])

    def last_words(self):
        """Of every service that ended by itself."""
        said = []
        for file in self.hosts.glob("*/*.pid"):
            if not os.path.exists(f"/proc/{file.read_text()}"):
                log = file.with_suffix(".log")
                said.append(f"{file.parent.name} {file.stem}: {log.read_text(errors='replace')[-400:]}")
        return "\n".join(said)

    def check_services(self):
        ended = self.last_words()
        if ended:
            raise Failed(ended)

    def close(self):
        for file in self.directory.rglob("*.pid"):
            with contextlib.suppress(OSError):
                # The ID of a service that has ended may belong to another process by now.
                if os.readlink(f"/proc/{file.read_text()}/cwd").startswith(f"{self.directory}/"):
                    os.kill(int(file.read_text()), signal.SIGKILL)
