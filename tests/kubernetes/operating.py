"""What an operator does with kubectl and Helm, and the commands of the manual's page."""
import json
import re

from harness.failures import Failed
from harness.setting_up import ROOT

from .node import SECONDS, run
from .tools import CHART

PAGE = ROOT / "ops/docs/cluster/kubernetes.md"


def page_blocks(heading):
    """The blocks of shell commands in a section of the page."""
    section = re.search(rf"^#+ {heading}\n(.*?)(?=^#|\Z)", PAGE.read_text(), re.M | re.S)[1]
    return [text for language, text in re.findall(r"^```(\w*)\n(.*?)^```", section, re.M | re.S) if not language]


def follow_page(heading, number=0):
    return run("bash", "-ec", page_blocks(heading)[number])


def kubectl(namespace, *words, **options):
    return run("kubectl", f"--namespace={namespace}", *words, **options)


def helm(namespace, release, *options):
    run("helm", "upgrade", "--install", release, CHART, f"--namespace={namespace}", "--values=my-values.yaml", f"--timeout={SECONDS}s",
        *options)


def refusal(action, *arguments):
    """The error of an action, which is empty if it succeeds."""
    try:
        action(*arguments)
    except Failed as why:
        return str(why)
    return ""


def pods(namespace, component="broker"):
    return json.loads(kubectl(namespace, "get", "pods", "-o", "json", "-l", f"app.kubernetes.io/component={component}"))["items"]


def containers(namespace, component="broker"):
    """Changes when a process is restarted."""
    return {pod["metadata"]["name"]: pod["status"]["containerStatuses"][0]["containerID"] for pod in pods(namespace, component)}


def settle(node, namespace):
    def is_rolled_out(found):
        counts = {found["status"].get(key) for key in ("replicas", "availableReplicas", "updatedReplicas")}
        return counts == {found["spec"]["replicas"]} and found["status"]["observedGeneration"] == found["metadata"]["generation"]

    node.wait(f"all pods of {namespace} are ready",
              lambda: all(map(is_rolled_out, json.loads(kubectl(namespace, "get", "statefulsets", "-o", "json"))["items"])))
