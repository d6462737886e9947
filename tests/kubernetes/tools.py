"""Helm and the programs of Kubernetes. Those in PATH are used; others are fetched once into the cache."""
import os
import pathlib
import shutil

from harness.setting_up import LONG_BUILD_SECONDS, ROOT, CannotSetUp, build_step, from_conda_forge, need_command, once

CHART = ROOT / "ops/helm/sealane"
HELM_VERSION = "4.2.0"
NODE_PACKAGES = ("kubernetes-server=1.34", "kubernetes-node=1.34", "kubernetes-client=1.34", "etcd=3.4", "coredns=1.8")
NODE_PROGRAMS = ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy", "kubectl", "etcd", "coredns")
CNI_PLUGINS = pathlib.Path("/usr/lib/cni")


def helm():
    """The path of Helm. Debian has no package, and building it takes minutes, so a ready-made one goes first."""
    if found := shutil.which("helm"):
        return found
    if shutil.which("micromamba"):
        return from_conda_forge("helm", f"kubernetes-helm={HELM_VERSION}") / "helm"

    def build(folder):
        need_command("go")
        install = ["go", "install", f"helm.sh/helm/v4/cmd/helm@v{HELM_VERSION}"]
        build_step("go install", install, timeout=LONG_BUILD_SECONDS, GOBIN=str(folder))

    return once("helm-built", [], build, HELM_VERSION) / "helm"


def put_node_programs_in_path():
    if not all(map(shutil.which, ("containerd", "ctr", "runc", "busybox", "iptables"))) or not (CNI_PLUGINS / "bridge").exists():
        raise CannotSetUp("run: apt-get install containerd runc containernetworking-plugins busybox-static iptables")
    folders = [pathlib.Path(helm()).parent]
    if not all(map(shutil.which, NODE_PROGRAMS)):
        folders.append(from_conda_forge("kubernetes", *NODE_PACKAGES))
    os.environ["PATH"] = os.pathsep.join([os.environ["PATH"], *map(str, folders)])
