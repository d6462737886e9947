"""Every key of the topology file takes effect, or is reported.

The test asks the parser which keys each mapping of `topology_keys.yaml` accepts, so a new key fails it until that file has the key.
Each value there is then changed and removed. Every such file must be refused, get another finding, or deploy something else.
"""
import copy
import itertools
import json
import pathlib
import re
import shutil
import subprocess

import pytest
import yaml
from harness.programs import copy_into
from manual.hosts import PRETEND_HOST

EXAMPLES = yaml.safe_load(pathlib.Path(__file__).with_name("topology_keys.yaml").read_text())
PROBE = "zzzzzzzzzzzzzzzzzzzz"
# These keys deploy nothing, by design.
READ_BY_PEOPLE_OR_COMMANDS = {
    "crossings.why": "It is a reason for reviewers.",
    "datacenters.region": "Rules compare it with other regions, and pictures show it.",
    "fleets.name": "It is a label for readers.",
    "drills": "`sealane drill` reads the entry from the file.",
    "(links|pairs).objectives": "Rules, rehearsals and drills judge by them.",
    "(links|pairs).detection": "A failover reads it from the file.",
}
# The parser knows these keys only to refuse them with a reason.
ALWAYS_REFUSED = {"clusters.schema_registry.aws_msk_iam", "pairs.alter_shared_topics"}
# The rest of the file uses the same readers at these places.
ALIASES = {
    r"^fleets\.(crossings|links|mirrors)": r"\1",
    r"^fleets\.(cluster|domain|datacenter)\b": r"\1s",
    r"^pairs\.access": "clusters.access",
    r"^pairs\.topic_config\.(?=exclude|sync|follow)": "links.topic_config.",
    r"^pairs\.clients\.sasl": "clusters.brokers.listeners.sasl",
    r"^crossings\.records": "links.records",
    r"\.add_headers\.where": ".where",
    r"\.where(\.(any|all))+\.": ".where.",
    r"^\w+\.(\w+\.)?(topics|groups|synchronous)\.(include|exclude)$": r"selection.\3",
}


def name_of(path):
    name = ".".join(part for part in path if isinstance(part, str))
    for pattern, other in ALIASES.items():
        name = re.sub(pattern, other, name)
    return name


def walk(value, path=()):
    yield path, value
    children = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, child in children:
        yield from walk(child, (*path, key))


def edited(file, path, edit):
    file = parent = copy.deepcopy(file)
    for key in path:
        parent = parent[key]
    edit(parent)
    return file


def another(value):
    if isinstance(value, bool):
        return not value
    if isinstance(value, int):
        return value + 1
    if isinstance(value, list):
        return [*value[:-1], another(value[-1])]
    if re.search(r"\d", value):
        return re.sub(r"\d+(?=\D*$)", lambda number: str(int(number[0]) + 1), value)
    return value + "x"


class Program:
    def __init__(self, binaries, work):
        # Without a broker beside it, the command does not start one for each file.
        self.work, self.program = work, copy_into(work, binaries / "sealane")

    def run(self, file, *words):
        (self.work / "t.yaml").write_text(json.dumps(file, indent=1))
        done = subprocess.run([self.program, *words, "t.yaml"], cwd=self.work, text=True, capture_output=True, timeout=120, check=False)
        return done.returncode, done.stdout, re.sub(r"t\.yaml:\d+:\d+|line \d+", "", done.stderr)

    def absent_keys(self, file, path):
        """The hint for an unknown key lists up to 12 keys that the mapping lacks."""
        keys = []
        while True:
            added = dict.fromkeys([*keys, PROBE])
            _, *output = self.run(edited(file, path, lambda mapping, added=added: mapping.update(added)), "topology", "validate")
            hint = re.search(rf"unknown key '{PROBE}'.*known: (.*)", "".join(output))
            listed = hint[1].split(", ") if hint else []
            keys += [key for key in listed if key != "..."]
            if "..." not in listed:
                return keys

    def rendered(self, file):
        """Returns None for a file that is refused. The command copies each secret, or names the one that is missing."""
        shutil.rmtree(self.work / "out", ignore_errors=True)
        code, _, findings = self.run(file, "topology", "render", "--to=out")
        assert code in (0, 10, 78), findings
        files = {str(path): values_of(path) for path in self.work.glob("out/**/*") if path.is_file() and path.name != "apply.yaml"}
        return None if code == 78 else (files, findings)

    def planned(self, file):
        """Returns the certificates and the plan of a first deployment, and how it has reached the hosts."""
        (self.work / "reached").mkdir()
        self.run(file, "domain", "init")
        names = {str(path): certificate_names(path) for path in self.work.glob("pki/*/*.crt")}
        plan = self.run(file, "plan", "--json", "--quiet")
        hosts = sorted(path.name for path in self.work.glob("reached/*"))
        for folder in ("pki", "reached"):
            shutil.rmtree(self.work / folder, ignore_errors=True)
        return names, plan, hosts


def values_of(path):
    return yaml.load(path.read_text(), yaml.CSafeLoader) if path.suffix == ".yaml" else path.read_bytes()


def certificate_names(path):
    return subprocess.run(["openssl", "x509", "-noout", "-ext", "subjectAltName", "-in", path], capture_output=True, check=False).stdout


def test_the_examples_have_every_key_that_the_parser_knows(binaries, tmp_path):
    program, missing, asked = Program(binaries, tmp_path), set(), set()
    covered = {name_of(path) for file in EXAMPLES.values() for path, _ in walk(file)}
    for file in EXAMPLES.values():
        for path, value in walk(file):
            # The keys of a link and a cluster depend on its kind.
            if isinstance(value, dict) and (kind := (name_of(path), str(value.get("kind")))) not in asked:
                asked.add(kind)
                missing |= {name_of((*path, key)) for key in program.absent_keys(file, path)} - covered - ALWAYS_REFUSED
    assert "lease" in program.absent_keys({"version": 1, "links": [{"kind": "replica"}]}, ("links", 0))
    assert not missing, f"add these keys to topology_keys.yaml: {', '.join(sorted(missing))}"


@pytest.mark.long
@pytest.mark.parametrize("example", EXAMPLES)
def test_a_changed_key_deploys_something_else_or_is_reported(sandboxed, binaries, tmp_path, example):
    program, file, ineffective = Program(binaries, tmp_path), EXAMPLES[example], []
    (tmp_path / "host").write_text(f'mkdir -p "reached/$1" && PATH={binaries}:$PATH exec {PRETEND_HOST} "$PWD/reached" "$1" sh -s\n')
    # No plan shows a password, so a changed `password_file` is reported as missing. test_teamwork.py deploys one.
    (tmp_path / "password1").touch(0o600)
    (tmp_path / "password1").write_text("password1")
    observers = [program.rendered, program.planned] if "reach" in file else [program.rendered]
    before = [observe(file) for observe in observers]
    assert before[0] is not None, program.run(file, "topology", "validate")
    if "reach" in file:
        _, (code, plan, _), _ = before[1]
        assert code == 2, f"the plan is incomplete, so it may hide a change: {plan}"
    assert before == [observe(file) for observe in observers]
    earlier = itertools.takewhile(lambda name: name != example, EXAMPLES)
    seen = {name_of(path) for name in earlier for path, _ in walk(EXAMPLES[name])}
    for path, value in walk(file):
        name = name_of(path)
        is_leaf = not any(isinstance(part, dict) for _, part in walk(value))
        is_exempt = any(re.match(rf"{key}(\.|$)", name) for key in READ_BY_PEOPLE_OR_COMMANDS)
        if not is_leaf or isinstance(path[-1], int) or name in seen or is_exempt:
            continue
        seen.add(name)
        edits = {"changing": lambda mapping, key=path[-1]: mapping.update({key: another(mapping[key])}),
                 "removing": lambda mapping, key=path[-1]: mapping.pop(key)}  # fmt: skip
        for verb, edit in edits.items():
            other = edited(file, path[:-1], edit)
            if all(observe(other) == result for observe, result in zip(observers, before, strict=True)):
                ineffective.append(f"{verb} {name}")
    assert not ineffective, f"this has no effect and no finding: {', '.join(ineffective)}"
