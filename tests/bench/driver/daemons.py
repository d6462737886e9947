"""The brokers and mirrors under measurement, each in a directory of its own."""

import dataclasses
import pathlib
import shutil

from harness import services
from harness.certificates import LOOPBACK, make_certificates

PARTITIONS = 6
TRUSTED = '"User:ANONYMOUS", "User:CN=client"'
QUIET = "--log_level=warning"


class Measured(services.Service):
    """A context: the service is ready when it is entered, and its directory is gone when it is left."""

    start_seconds, stop_seconds = 120, 30

    def __init__(self, binary, name, directory, config):
        super().__init__(binary, name, directory, config)
        self.arguments.append(QUIET)

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        self.end()
        shutil.rmtree(self.directory, ignore_errors=True)


class Broker(Measured, services.Broker):
    """One broker with a plain listener and a TLS listener that requires client certificates.

    `more` holds more settings, `listeners` more listeners, and `trusted` the principals that may do everything."""

    def __init__(self, binary, directory, node, domain, more="", listeners="", trusted=TRUSTED):
        super().__init__(
            binary, "broker", directory,
            f"node.id: {node}\n"
            f"log.dir: {directory}/data\n"
            f"super.users: [{trusted}]\nmirror.principals: [{trusted}]\n"
            f"{more}listeners:\n"
            "  - {name: plain, address: 127.0.0.1:0}\n"
            f"  - {{name: tls, address: 127.0.0.1:0, tls: {domain.server_yaml()}}}\n{listeners}",
        )  # fmt: skip
        self.domain = domain

    def flags(self, tls, prefix=""):
        """Returns the flags with which sealane-bench reaches it."""
        where = [f"--{prefix}bootstrap={self.address('tls' if tls else 'plain')}"]
        return where + (self.domain.flags(prefix) if tls else [])

    def first_answer(self):
        """Returns when the broker has answered an ApiVersions request."""
        with self.wire(timeout=60) as wire:
            wire.alive()


class Domain:
    """A certificate authority with one server and one client, created for this run."""

    def __init__(self, name, directory, names=LOOPBACK):
        self.name = name
        self.directory = pathlib.Path(directory)
        make_certificates(self.directory, name, names)

    def _yaml(self, who):
        at = self.directory
        return (f"{{domain: {self.name}, ca: {at}/ca.pem, "
                f"certificate: {at}/{who}.pem, key: {at}/{who}.key}}")

    def server_yaml(self):
        return self._yaml("server")

    def client_yaml(self):
        return self._yaml("client")

    def flags(self, prefix=""):
        at = self.directory
        return [f"--{prefix}tls_ca={at}/ca.pem", f"--{prefix}tls_cert={at}/client.pem",
                f"--{prefix}tls_key={at}/client.key"]


@dataclasses.dataclass
class Half:
    link: str
    role: str  # consumer or producer
    cluster: str  # its name in the mirror's configuration
    socket: str  # where the link's halves meet
    bootstrap: str
    domain: Domain = None  # with it TLS is used
    linger_ms: int = None  # of a consumer half; none: its default
    filtered_header: str = ""  # a consumer half withholds the records that have it
    topics: str = "bench*"
    target_topic: str = ""  # a producer half writes to it instead of the topic with the source's name


class Mirror(Measured):
    """Halves of links in one process: both of each, or one of them."""

    def __init__(self, binary, directory, kind, halves):
        clusters, parts = {}, ""
        for half in halves:
            security = f", tls: {half.domain.client_yaml()}" if half.domain else ""
            clusters[half.cluster] = f"  - {{name: {half.cluster}, bootstrap: [{half.bootstrap}]{security}}}\n"
            linger = "" if half.linger_ms is None else f"linger.ms: {half.linger_ms}, "
            filters = half.filtered_header and half.role == "consumer"
            rules = f"records: [{{where: {{header: {half.filtered_header}, exists: false}}}}], " if filters else ""
            target = f"target.topic: {half.target_topic}, " if half.target_topic and half.role == "producer" else ""
            parts += (f"  - {{link: {half.link}, {linger}{rules}{target}role: {half.role}, cluster: {half.cluster}, "
                      f"socket: \"unix:{half.socket}\", kind: {kind}, topics: {{include: [\"{half.topics}\"]}}}}\n")
        super().__init__(binary, "mirror", directory,
                         f"domain: bench\ndata.dir: {directory}/data\ntopic.interval.ms: 500\n"
                         f"clusters:\n{''.join(clusters.values())}halves:\n{parts}")
