"""The chart without a topology, operated with the commands of the manual's page."""
import re
import socket
import ssl

from harness import kcat
from harness.certificates import CA_EXTENSIONS, certify, leaf_extensions

from .node import SECONDS, ZONE, apply, run
from .operating import containers, follow_page, helm, kubectl, pods, refusal, settle
from .tools import CHART

NAME = "kafka"
DOMAIN = "kafka-brokers.kafka.svc.cluster.local"
SECOND_VOLUME = "/var/lib/sealane/disks/disk2"
RECORDS = [str(number) for number in range(300)]
PASSWORD = "a password for this test"
LOGIN = ("-X", "security.protocol=SASL_SSL", "-X", "ssl.ca.location=ca.crt", "-X", "sasl.mechanism=SCRAM-SHA-512",
         "-X", "sasl.username=app", "-X", f"sasl.password={PASSWORD}")


def sealane(*words, **options):
    return kubectl(NAME, "exec", "-i", "kafka-0", "--", "sealane", *words, **options)


def upgrade(*options):
    run("helm", "upgrade", NAME, CHART, f"--namespace={NAME}", "--reuse-values", f"--timeout={SECONDS}s", *options)


def count_voters():
    return len(re.findall(r"^ *\d+ +(?:leader|voter)", sealane("cluster", "info", must=False), re.M))


class Standalone:
    STEPS = ("plaintext", "update-secret", "reduce-voters", "enlarge-volumes", "second-volume")

    def __init__(self, stage, node):
        self.checks, self.work, self.node = stage.checks, stage.work, node

    def store_certificate(self):
        certify(self.work, "tls", "/CN=kafka.kafka", leaf_extensions(f"DNS:*.{DOMAIN}"), "ca", suffix=".crt")
        apply({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": NAME, "namespace": NAME},
               "stringData": {name: (self.work / name).read_text() for name in ("ca.crt", "tls.crt", "tls.key")}})

    def healthy(self):
        settle(self.node, NAME)
        self.node.wait("the cluster is healthy", lambda: re.search(r"\bHEALTHY", sealane("cluster", "health", must=False)))

    def await_voters(self, count):
        self.healthy()
        self.node.wait(f"{count} brokers vote", lambda: count_voters() == count)

    def install(self):
        """A Secret in cert-manager's layout, SASL, and growth from one broker to three."""
        certify(self.work, "ca", "/CN=test CA", CA_EXTENSIONS, suffix=".crt")
        self.store_certificate()
        for replicas in (1, 3):
            helm(NAME, NAME, f"--set=replicas={replicas},tls.secretName={NAME},sasl.mechanisms={{SCRAM-SHA-512}}",
                 "--set=external.enabled=true,external.type=NodePort,rack.source=podLabel")
            self.await_voters(replicas)
            run("helm", "test", NAME, f"--namespace={NAME}")
        self.checks.expect("a broker's pod administers the cluster", follow_page("Install a cluster", 1), r"\bHEALTHY")
        self.checks.expect("the pod's zone is the rack", sealane("cluster", "brokers"), ZONE)
        (self.work / "password").touch(0o600)
        (self.work / "password").write_text(PASSWORD)
        run("sealane", "user", "set", "app", "--password-file=password", f"--bootstrap=kafka-0.{DOMAIN}:9091", "--tls-ca=ca.crt",
            "--tls-cert=tls.crt", "--tls-key=tls.key")
        self.checks.until("a SCRAM user logs in", lambda: kcat.kcat(f"kafka-1.{DOMAIN}:9092", "-L", *LOGIN), " 3 brokers:")
        sealane("topic", "create", "events", "--partitions=6")
        sealane("topic", "produce", "events", stdin="\n".join(RECORDS) + "\n")

    def expect_all_records(self, after):
        self.healthy()
        read = run("kcat", "-b", f"kafka-0.{DOMAIN}:9092", *LOGIN, "-C", "-t", "events", "-e", "-q").split()
        self.checks.equal(f"all records are there after {after}", sorted(read), sorted(RECORDS))

    def play(self, step):
        getattr(self, step.replace("-", "_"))()
        self.expect_all_records(step)

    def plaintext(self):
        helm("other", "trial", "--set=tls.enabled=false,replicas=1", "--wait")
        self.checks.expect("a trial needs no certificate", kubectl("other", "exec", "trial-0", "--", "sealane", "cluster", "health"),
                           r"\bHEALTHY")
        run("helm", "uninstall", "trial", "--namespace=other")

    def update_secret(self):
        context = ssl.create_default_context(cafile="ca.crt")

        def served(number):
            host = f"kafka-{number}.{DOMAIN}"
            with context.wrap_socket(socket.create_connection((host, 9092), 30), server_hostname=host) as connection:
                return connection.getpeercert(binary_form=True)

        before = containers(NAME)
        self.store_certificate()
        new = ssl.PEM_cert_to_DER_cert((self.work / "tls.crt").read_text())
        self.node.wait("all brokers present the new certificate", lambda: all(served(number) == new for number in range(3)))
        self.checks.equal("the new Secret restarted no broker", containers(NAME), before)

    def reduce_voters(self):
        upgrade("--set=replicas=5,voters=5")
        self.await_voters(5)
        self.checks.expect("an ordinary upgrade keeps the voters", refusal(upgrade, "--set=voters=3"), "kafka-drain")
        follow_page("Reduce the number of voters")
        self.await_voters(3)
        upgrade("--set=replicas=3")
        self.node.wait("three pods are left", lambda: len(pods(NAME)) == 3)

    def enlarge_volumes(self):
        before = containers(NAME)
        self.checks.expect("another size alone is refused", refusal(upgrade, "--set=brokers.storage.size=200Gi"), "#enlarge-the-volumes")
        follow_page("Enlarge the volumes")
        self.healthy()
        sizes = kubectl(NAME, "get", "statefulset/kafka", "pvc/data-kafka-2", "-o", "jsonpath={..spec.resources.requests.storage}")
        self.checks.equal("old and future claims request the new size", sizes.split(), ["200Gi"] * 2)
        self.checks.equal("enlarging restarted no broker", containers(NAME), before)

    def second_volume_rows(self):
        """The state and the number of replicas of each broker's second volume."""
        return re.findall(rf"{SECOND_VOLUME} +(\w+) +(\S+)", sealane("cluster", "disk", "list", must=False))

    def second_volume(self):
        added = '--set-json=brokers.disks=[{"name":"disk2","size":"1Ti"}]'
        self.checks.expect("another volume alone is refused", refusal(upgrade, added), "#add-or-remove-a-volume")
        follow_page("Add or remove a volume")
        self.expect_all_records("adding a volume")
        sealane("topic", "create", "spread", "--partitions=6")
        self.node.wait("each new volume holds replicas",
                       lambda: [count not in ("0", "-") for _, count in self.second_volume_rows()] == [True] * 3)
        self.lose_first_volume()
        self.lose_second_volume()
        self.remove_second_volume()

    def lose_first_volume(self):
        follow_page("Replace a lost volume")
        kubectl(NAME, "wait", "--for=create", "pod/kafka-1")
        kubectl(NAME, "wait", "--for=condition=Ready", f"--timeout={SECONDS}s", "pod/kafka-1")
        self.expect_all_records("the loss of the first volume")

    def lose_second_volume(self):
        kubectl(NAME, "delete", "pvc", "data-disk2-kafka-1", "--wait=false")
        kubectl(NAME, "delete", "pod", "kafka-1")
        self.node.wait("the empty volume is offline", lambda: "offline" in dict(self.second_volume_rows()))
        follow_page("Replace a lost volume", 1)
        self.expect_all_records("the loss of the second volume")

    def remove_second_volume(self):
        before = containers(NAME)
        kubectl(NAME, "delete", "statefulset", NAME, "--cascade=orphan")
        self.checks.expect("an undrained volume is not removed", refusal(upgrade, "--set-json=brokers.disks=[]"), "kafka-drain")
        self.checks.expect("the hook says how to drain it", kubectl(NAME, "logs", "job/kafka-drain"), f"disk drain 0 {SECOND_VOLUME}")
        upgrade()
        self.healthy()
        self.checks.equal("the refusal restarted no broker", containers(NAME), before)
        follow_page("Add or remove a volume", 1)
        self.healthy()
        self.checks.equal("no broker has the volume", self.second_volume_rows(), [])

    def verify(self):
        run("helm", "test", NAME, f"--namespace={NAME}")
