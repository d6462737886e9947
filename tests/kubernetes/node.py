"""A Kubernetes cluster of one node: etcd, the control plane, containerd, a kubelet, kube-proxy and CoreDNS."""
import json
import os
import secrets
import socket
import subprocess

from harness.certificates import CA_EXTENSIONS, certify, leaf_extensions, openssl
from harness.failures import check
from harness.network import ip
from harness.processes import Daemon
from harness.waiting import wait_until

from .image import write_pause_image
from .isolation import mask_machine, mount
from .tools import CNI_PLUGINS

NAME, ZONE = "node", "zone-a"
BRIDGE = "10.88.0.1"
# The address of the Service `kubernetes`. It is on the loopback interface, so pods reach it without kube-proxy.
API = "10.96.0.1"
PAUSE = "localhost/pause:1"
SOCKET = "/run/containerd/containerd.sock"
SECONDS = 600
VOLUMES = 24
LARGE_VOLUMES = 4
CONTAINERD = f"""version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
sandbox_image = "{PAUSE}"
cni = {{bin_dir = "{CNI_PLUGINS}", conf_dir = "/var/lib/cni-config"}}
"""
CNI = {"cniVersion": "0.4.0", "name": "pods", "plugins": [{
    "type": "bridge", "bridge": "pods", "isGateway": True,
    "ipam": {"type": "host-local", "subnet": "10.88.0.0/16", "routes": [{"dst": "0.0.0.0/0"}]}}]}
KUBELET = {
    "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
    "containerRuntimeEndpoint": f"unix://{SOCKET}", "cgroupsPerQOS": False, "enforceNodeAllocatable": [], "failSwapOn": False,
    "oomScoreAdj": 0, "makeIPTablesUtilChains": False, "localStorageCapacityIsolation": False, "resolvConf": "",
    "clusterDNS": [BRIDGE], "clusterDomain": "cluster.local", "featureGates": {"KubeletInUserNamespace": True},
    "volumePluginDir": "/var/lib/volume-plugins", "syncFrequency": "10s", "imageGCHighThresholdPercent": 100,
    "evictionHard": {"nodefs.available": "0%"}, "authorization": {"mode": "AlwaysAllow"},
    "authentication": {"anonymous": {"enabled": False}, "webhook": {"enabled": False}},
}  # fmt: skip
STORAGE_CLASS = {
    "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "provisioner": "kubernetes.io/no-provisioner", "allowVolumeExpansion": True,
    "metadata": {"name": "local", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
}  # fmt: skip


def run(*command, stdin="", must=True):
    """Returns the command's standard output."""
    done = subprocess.run([str(word) for word in command], input=stdin, text=True, capture_output=True, timeout=2 * SECONDS,
                          check=False)
    check(done.returncode == 0 or not must, f"{' '.join(map(str, command))}: {(done.stdout + done.stderr)[-2000:]}")
    return done.stdout


def apply(*objects):
    run("kubectl", "apply", "-f", "-", stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))


def import_image(archive):
    run("ctr", "-n", "k8s.io", "images", "import", archive)


def signal_containers(containers, number):
    """Signals the containers' processes at the same moment."""
    processes = dict(line.split()[:2] for line in run("ctr", "-n", "k8s.io", "tasks", "list").splitlines())
    for container in containers:
        os.kill(int(processes[container]), number)


class Node:
    def __init__(self, folder):
        self.folder = folder
        self.daemons = []

    def write(self, name, content):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content if isinstance(content, str) else json.dumps(content))
        return path

    def spawn(self, *command):
        self.daemons.append(Daemon(command[0], command, self.folder / "logs", cwd=self.folder).start())

    def wait(self, what, holds):
        def ended():
            return [daemon for daemon in self.daemons if not daemon.running()]

        check(wait_until(lambda: ended() or holds(), SECONDS, 2), f"after {SECONDS} s still not: {what}")
        for daemon in ended():
            check(False, f"{daemon.name} ended: {daemon.tail(2000)}")

    def start(self):
        self.folder.mkdir()
        mask_machine(self.folder)
        socket.sethostname(NAME)
        ip("link", "set", "lo", "up")
        ip("addr", "add", f"{API}/32", "dev", "lo")
        # With an address of its own, the bridge keeps it when pods come and go.
        ip("link", "add", "pods", "address", "02:00:00:00:00:01", "type", "bridge")
        ip("addr", "add", f"{BRIDGE}/16", "dev", "pods")
        ip("link", "set", "pods", "up")
        mount("--bind", self.write("resolv.conf", f"nameserver {BRIDGE}\n"), "/etc/resolv.conf")
        mount("--bind", self.write("hosts", "127.0.0.1 localhost\n"), "/etc/hosts")
        os.environ |= {"HOME": str(self.folder), "KUBECONFIG": str(self.folder / "kubeconfig")}
        self.start_control_plane()
        self.start_kubelet()
        # A limit of 0 leaves the size of the machine's connection table alone.
        self.spawn("kube-proxy", "--kubeconfig=kubeconfig", "--conntrack-max-per-core=0", "--oom-score-adj=0", "--masquerade-all")
        apply(STORAGE_CLASS, *(self.volume(number) for number in range(VOLUMES + LARGE_VOLUMES)))

    def start_control_plane(self):
        certify(self.folder, "ca", "/CN=kubernetes CA", CA_EXTENSIONS)
        certify(self.folder, "api", "/CN=kubernetes", leaf_extensions(f"IP:{API}"), "ca")
        openssl(self.folder, "genrsa", "-out", "accounts.key", 2048)
        token = secrets.token_hex()
        self.write("tokens", f"{token},admin,admin,system:masters\n")
        self.write("kubeconfig", {
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": f"https://{API}", "certificate-authority": "ca.pem"}}],
            "users": [{"name": "admin", "user": {"token": token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "admin"}}]}).chmod(0o600)
        self.spawn("etcd", "--data-dir=/run/etcd")
        self.spawn("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", f"--bind-address={API}", "--secure-port=443",
                   f"--advertise-address={API}", "--service-cluster-ip-range=10.96.0.0/24", "--token-auth-file=tokens",
                   "--tls-cert-file=api.pem", "--tls-private-key-file=api.key", "--authorization-mode=RBAC",
                   "--kubelet-client-certificate=api.pem", "--kubelet-client-key=api.key",
                   "--kubelet-preferred-address-types=InternalIP", "--service-account-key-file=accounts.key",
                   "--service-account-signing-key-file=accounts.key", f"--service-account-issuer=https://{API}",
                   "--feature-gates=PodTopologyLabelsAdmission=true")
        self.wait("the API server is ready", lambda: run("kubectl", "get", "--raw=/readyz", must=False) == "ok")
        common = ("--kubeconfig=kubeconfig", "--leader-elect=false", "--secure-port=0")
        self.spawn("kube-controller-manager", *common, "--root-ca-file=ca.pem", "--flex-volume-plugin-dir=/var/lib/volume-plugins")
        self.spawn("kube-scheduler", *common)
        self.write("Corefile", f"cluster.local {{\n bind {BRIDGE}\n kubernetes cluster.local {{\n"
                               f"  kubeconfig {self.folder}/kubeconfig test\n }}\n}}\n"
                               f"example {{\n bind {BRIDGE}\n hosts\n}}\n")
        self.spawn("coredns")

    def start_kubelet(self):
        self.write("var/lib/cni-config/pods.conflist", CNI)
        self.spawn("containerd", "--config", self.write("containerd.toml", CONTAINERD))
        self.wait("containerd listens", lambda: os.path.exists(SOCKET))
        import_image(write_pause_image(self.folder / "pause.tar", PAUSE))
        self.spawn("kubelet", "--config", self.write("kubelet.json", KUBELET), "--kubeconfig=kubeconfig",
                   "--client-ca-file=ca.pem", f"--node-ip={BRIDGE}", f"--node-labels=topology.kubernetes.io/zone={ZONE}")
        self.wait("the node is ready", lambda: " Ready " in run("kubectl", "get", "nodes"))

    def volume(self, number):
        path = self.folder / f"volumes/{number}"
        path.mkdir(parents=True)
        is_large = number >= VOLUMES
        # A broker refuses to rebuild a second data directory on the file system of its first.
        if is_large:
            mount("-t", "tmpfs", "tmpfs", path)
        here = {"key": "kubernetes.io/hostname", "operator": "In", "values": [NAME]}
        return {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": f"volume-{number}"},
                "spec": {"capacity": {"storage": "1Ti" if is_large else "200Gi"}, "accessModes": ["ReadWriteOnce"],
                         "storageClassName": "local", "local": {"path": str(path)},
                         "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [here]}]}}}}
