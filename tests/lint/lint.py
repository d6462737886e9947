"""The executable part of the house style: doors, sizes, banned names, dead files.

One function a rule; each yields (file, line, message). A message names the replacement.
"""
import collections
import concurrent.futures
import functools
import graphlib
import os
import pathlib
import re
import subprocess
import sys

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from simulation import mutant_hunters

ROOT = pathlib.Path(__file__).resolve().parents[2]
DOORS = yaml.safe_load((ROOT / "tests/lint/doors.yaml").read_text())
PRODUCT = ("common/", "broker/", "mirror/", "topology/")
FILE_LINES_MAX = 800
FUNCTION_LINES_MAX = 70
LINE_COLUMNS_MAX = 120


def tracked(*suffixes):
    out = subprocess.run(
        ["git", "ls-files", "--cached", "--others", "--exclude-standard"],
        cwd=ROOT, capture_output=True, text=True, check=True).stdout
    return sorted(p for p in out.splitlines() if p.endswith(suffixes) and (ROOT / p).exists())


SOURCES = tracked(".hpp", ".cpp")
TEXT = {path: (ROOT / path).read_text() for path in SOURCES}


def folder_of(path):
    """The declared folder that a file belongs to (its longest declared prefix)."""
    fits = [f for f in DOORS["folders"] if path.startswith(f + "/")]
    return max(fits, key=len) if fits else None


def includes(path):
    for number, line in enumerate(TEXT[path].splitlines(), 1):
        found = re.match(r'\s*#\s*include\s*([<"])([^>"]+)', line)
        if found:
            yield number, found.group(1), found.group(2)


def rule_doors():
    for path in SOURCES:
        if not path.startswith(PRODUCT):
            continue
        folder = folder_of(path)
        if folder is None:
            yield path, 1, "its folder has no row in tests/lint/doors.yaml; add one with its reason"
            continue
        row = DOORS["folders"][folder]
        for number, kind, target in includes(path):
            if kind == '"':
                allowed = [folder, *row["allow"]]
                if not any(target.startswith(a + "/") for a in allowed):
                    yield path, number, f"{folder} may not include {target}; see tests/lint/doors.yaml"
            else:
                for name, prefixes in DOORS["external"].items():
                    if target.startswith(tuple(prefixes)) and name not in row.get("external", []):
                        yield path, number, f"{folder} may not use <{target}> ({name})"


CORE_BANNED = {
    r"<(thread|mutex|random|filesystem|fstream|condition_variable|future|atomic)>": "cores have no threads, files or randomness: pass them in",
    r"\b(system_clock|steady_clock|high_resolution_clock)\b": "cores are handed `now`",
    r"\bstd::unordered_(map|set)\b": "iteration order must not depend on hashing: use std::map or a sorted vector",
}
# The total of all buffers is shared between threads like their reference counts. Only a metric reads it.
CORE_EXCEPTIONS = {("common/base/buffer.cpp", "#include <atomic>")}
BANNED = {
    r"\bboost/asio\.hpp\b": "include the one Asio header that is needed",
    r"\bstd::endl\b": "use '\\n'",
    r"\b(TODO|FIXME|XXX|HACK)\b": "do it, or write it down where users look",
    r"\bsleep_for\b|\busleep\(|\bthis_thread::": "wait for an event through the World",
    r"boost::asio::detached\b": "spawn through runtime::TaskGroup",
}
BANNED_NAMES = ("utils", "helpers", "common", "manager", "misc")


def is_core(path):
    """Deciders: declared core folders and files listed in sealane_core_library()."""
    folder = folder_of(path)
    return bool(folder and DOORS["folders"][folder].get("core")) or path in CORE_FILES


def core_files():
    found = set()
    for listing in tracked("CMakeLists.txt"):
        base = str(pathlib.PurePosixPath(listing).parent)
        for call in re.findall(r"sealane_core_library\(([^)]*)\)", (ROOT / listing).read_text()):
            for word in re.findall(r"[\w/]+\.cpp", call):
                found.add(f"{base}/{word}")
                found.add(f"{base}/{word[:-4]}.hpp")
    return found


CORE_FILES = core_files()


def rule_banned():
    for path in SOURCES:
        # TaskGroup is where detached is allowed to live.
        for number, line in enumerate(TEXT[path].splitlines(), 1):
            for pattern, advice in BANNED.items():
                if re.search(pattern, line):
                    yield path, number, f"'{line.strip()[:60]}': {advice}"
            if is_core(path) and (path, line) not in CORE_EXCEPTIONS:
                for pattern, advice in CORE_BANNED.items():
                    if re.search(pattern, line):
                        yield path, number, f"'{line.strip()[:60]}': {advice}"
            if path.endswith(".hpp") and re.match(r"\s*using namespace\b", line):
                yield path, number, "no `using namespace` in headers"


def rule_link_states():
    """A "promoting" link may be rejoining, and a "promoted" one may be fenced, so few files interpret them."""
    allowed = ("common/kafka/messages/mirror_types.hpp", "common/link/link_state.hpp", "broker/failover/roles.cpp",
               "common/link/kafka_roles.cpp")
    for path in SOURCES:
        if path.startswith(PRODUCT) and path not in allowed:
            for number, line in enumerate(TEXT[path].splitlines(), 1):
                if re.search(r"\bkLinkPromot(ing|ed)\b", line):
                    yield path, number, "use role_of(), or follows_source(), has_opened() or is_changing_role()"


def rule_partition_logs():
    """Request handlers never get a partition's log."""
    for path in SOURCES:
        if path.startswith(("broker/api/", "broker/mirrored/")):
            for number, line in enumerate(TEXT[path].splitlines(), 1):
                if re.search(r"[.>]log\(\)", line):
                    yield path, number, "use an operation of Partition, such as describe() or epochs()"


def rule_terminal():
    """Below topology/cli nothing uses the terminal. rule_doors keeps flags, prompts and exit codes out."""
    terminal = r"\bstd::(cout|cerr|cin)\b|\b(fmt::print|f?printf|f?puts|perror)\(|[(, ]std(out|err|in)[,)]"
    for path in SOURCES:
        if path.startswith("topology/") and not path.startswith("topology/cli/"):
            for number, line in enumerate(TEXT[path].splitlines(), 1):
                if re.search(terminal, line.split("//")[0]):
                    yield path, number, "only topology/cli uses the terminal: return a result, or report to a ProgressSink"


def rule_libraries():
    """No two libraries of topology/ link each other, directly or through others."""
    links = collections.defaultdict(set)
    for listing in tracked("CMakeLists.txt"):
        if listing.startswith("topology/"):
            for name, rest in re.findall(r"librar(?:y|ies)\((\w+)([^)]*)\)", (ROOT / listing).read_text()):
                links[name].update(re.findall(r"sealane_topology_\w+", rest))
    try:
        graphlib.TopologicalSorter(links).prepare()
    except graphlib.CycleError as cycle:
        yield "topology/CMakeLists.txt", 1, "libraries link each other: " + " -> ".join(cycle.args[1])


def rule_names():
    for path in SOURCES:
        stem = pathlib.PurePosixPath(path).stem
        if stem in BANNED_NAMES:
            yield path, 1, f"'{stem}' says nothing: name the file after its main noun"
        if not re.fullmatch(r"[a-z0-9_]+", stem):
            yield path, 1, "file names are snake_case"
        if path.endswith(".hpp") and "#pragma once" not in TEXT[path]:
            yield path, 1, "headers start with #pragma once"


def functions(path):
    """(first line, length) of each function body, by brace matching at clang-format indentation."""
    lines = TEXT[path].splitlines()
    start = None
    for number, line in enumerate(lines, 1):
        stripped = line.strip()
        indent = len(line) - len(line.lstrip())
        if start is None:
            opens = stripped.endswith("{") and re.search(r"\)(->|[\w:<>, *&])*\{$", stripped)
            keyword = re.match(r"(if|for|while|switch|else|do|try|catch|namespace|struct|class|enum|return|\[|})", stripped)
            if opens and not keyword and indent <= 8:
                start, depth = number, indent
                # a signature may have begun lines earlier
                back = number - 1
                while back > 0 and lines[back - 1].strip() and not re.search(r"[;{}:]$", lines[back - 1].strip()) and not lines[back - 1].strip().startswith(("//", "#")):
                    back -= 1
                start, depth = back + 1, min(indent, len(lines[back]) - len(lines[back].lstrip()))
        elif stripped.startswith("}") and indent <= depth:
            yield start, number - start + 1
            start = None


def rule_sizes():
    for path in SOURCES:
        lines = TEXT[path].splitlines()
        if len(lines) > FILE_LINES_MAX:
            yield path, 1, f"{len(lines)} lines, at most {FILE_LINES_MAX}: split by idea"
        for number, line in enumerate(lines, 1):
            if len(line) > LINE_COLUMNS_MAX:
                yield path, number, f"{len(line)} columns, at most {LINE_COLUMNS_MAX}: run clang-format-19"
        if path.startswith(PRODUCT):
            for first, length in functions(path):
                if length > FUNCTION_LINES_MAX:
                    yield path, first, f"a function of {length} lines, at most {FUNCTION_LINES_MAX}: one thing each"


def rule_compiled():
    """Every .cpp is listed in a CMakeLists.txt; every header is included by somebody."""
    listed = set()
    for listing in tracked("CMakeLists.txt"):
        base = pathlib.PurePosixPath(listing).parent
        for word in re.findall(r"[\w./]+\.cpp", (ROOT / listing).read_text()):
            listed.add(os.path.normpath(base / word))
    included = {target for path in SOURCES for _, _, target in includes(path)}
    for path in SOURCES:
        if path.endswith(".cpp") and path not in listed:
            yield path, 1, "nobody compiles it: list it in its CMakeLists.txt or remove it"
        if path.endswith(".hpp") and path not in included and pathlib.PurePosixPath(path).name not in included:
            yield path, 1, "nobody includes it: remove it"


def named_in(call):
    """Returns the file of each name that is the first argument of such a call, outside comments."""
    return {name: path for path in SOURCES if call.split()[0] in TEXT[path]
            for name in re.findall(call + r'\(\s*"([\w-]+)"', re.sub(r"//.*", "", TEXT[path]))}


def rule_marks():
    """Each coverage mark has a test that must pass it."""
    expected = named_in(r"ExpectedMark \w+")
    for name, path in named_in("SEALANE_MARK").items():
        if name not in expected:
            yield path, 1, f"no test has an ExpectedMark for {name}: add a plan to tests/simulation/regressions"


def rule_mutants():
    """Each mutant is planted, and has a hunter that exists."""
    table, hunters, planted = mutant_hunters.TABLE.relative_to(ROOT), mutant_hunters.hunters(), named_in("SEALANE_MUTANT")
    listings = "".join((ROOT / path).read_text() for path in tracked("CMakeLists.txt"))
    for name in sorted(planted.keys() - hunters.keys()):
        yield planted[name], 1, f"{name} has no row in {table}"
    for name, hunter in hunters.items():
        if name not in planted:
            yield table, 1, f"{name} is planted nowhere: restore its SEALANE_MUTANT"
        for program in mutant_hunters.programs_of(hunter):
            if not re.search(rf"sealane_test\({program}\b", listings):
                yield table, 1, f"there is no {program}: name the program that now has the test of {name}"


def rule_rooms():
    rooms = {"CMakeLists.txt", "CMakePresets.json", "README.md", "LICENSE",
             "broker", "mirror", "common", "topology", "tests", "ops"}
    for path in tracked(""):
        top = path.split("/")[0]
        if top not in rooms and not top.startswith("."):
            yield path, 1, "the ground floor has fixed rooms: move it into one of them"


def rule_readme():
    for folder in sorted({str(pathlib.PurePosixPath(p).parent) for p in SOURCES if p.startswith(PRODUCT)}):
        if folder.count("/") == 1 and not (ROOT / folder / "README.md").exists():
            yield folder + "/README.md", 1, "each folder has a README.md: purpose, who may include it, where to start"


def rule_paths_and_secrets():
    for path in tracked(""):
        try:
            text = (ROOT / path).read_text()
        except (UnicodeDecodeError, IsADirectoryError):
            continue
        for number, line in enumerate(text.splitlines(), 1):
            if path.startswith("tests/lint/"):
                continue
            if re.search(r"BEGIN (RSA |EC )?PRIVATE KEY", line) and not path.endswith((".cpp", ".py")):
                yield path, number, "a private key: make it when it is needed"
            if re.search(r"(^|[\s\"'(=])/(work|root|home)/", line):
                yield path, number, "a path of one machine"


def cycles():
    graph = collections.defaultdict(set)
    for path in SOURCES:
        if path.startswith(PRODUCT) and folder_of(path):
            for _, kind, target in includes(path):
                if kind == '"' and folder_of(target) and folder_of(target) != folder_of(path):
                    graph[folder_of(path)].add(folder_of(target))
    return graph


def rule_cycles():
    graph = cycles()
    done, path = set(), []

    def visit(node):
        if node in path:
            yield "tests/lint/doors.yaml", 1, "cycle: " + " -> ".join(path[path.index(node):] + [node])
            return
        if node in done:
            return
        path.append(node)
        for after in sorted(graph[node]):
            yield from visit(after)
        path.pop()
        done.add(node)

    for node in sorted(graph):
        yield from visit(node)


def rule_metrics():
    """The reference has every metric, and no other; alerts and dashboard name none that is not there."""
    page = "ops/docs/reference/metrics.md"
    rows = re.findall(r"^\| `(sealane_\w+)` \|", (ROOT / page).read_text(), re.M)
    sources = [p for p in SOURCES if p.startswith(PRODUCT) and p.endswith(".cpp")]
    made = {name: p for p in sources for name in re.findall(r'"(sealane_\w+)"', TEXT[p])}
    for name in sorted(made.keys() - set(rows)):
        yield made[name], 1, f"{name} has no row in {page}"
    for name in sorted(set(rows) - made.keys()):
        yield page, 1, f"no program has {name}"
    for path in tracked(".rules.yml", "grafana/sealane.json"):
        used = re.findall(r"sealane_\w+?(?=_bucket\b|\b)", (ROOT / path).read_text())  # a histogram has buckets
        for name in sorted(set(used) - made.keys()):
            yield path, 1, f"no program has {name}"


def prose(path):
    """The text of a Markdown file with its code blocks blanked out, so that line numbers still hold."""
    return re.sub(r"^ *```.*?^ *```", lambda block: "\n" * block[0].count("\n"), path.read_text(), flags=re.M | re.S)


@functools.cache
def anchors(path):
    """The anchors that GitHub generates for the headings of a Markdown file."""
    seen, found = collections.Counter(), set()
    for title in re.findall(r"^#+ (.*)", prose(path), re.M):
        slug = re.sub(r"[^\w -]", "", re.sub(r"\]\([^)]*\)", "", title).strip().lower()).replace(" ", "-")
        found.add(f"{slug}-{seen[slug]}" if seen[slug] else slug)
        seen[slug] += 1
    return found


def link_fault(source, base, link):
    """Says why a link in `source`, relative to the folder `base`, is broken. Returns None for a good link."""
    name, _, anchor = link.partition("#")
    target = (base / name).resolve() if name else source
    if not target.exists():
        return f"{link}: there is no such file"
    if anchor and target.suffix == ".md" and anchor not in anchors(target):
        return f"{link}: that page has no such heading"
    return None


def rule_links():
    """Relative links in Markdown files, and paths of manual pages in any file, lead to a file and a heading."""
    for path in tracked(""):
        source = ROOT / path
        try:
            texts = [(source.read_text(), r"\b(ops/docs/[\w/-]+\.md(?:#[\w-]+)?)", ROOT)]
        except (UnicodeDecodeError, IsADirectoryError):
            continue
        if path.endswith(".md"):
            without_code = re.sub(r"`[^`\n]*`", "", prose(source))
            texts.append((without_code, r'(?:\]\(|\bsrc(?:set)?=")(?!\w+:)([^)"\s]+)', source.parent))
        if path.startswith("ops/docs/"):  # the manual names the tests that show its promises
            texts.append((prose(source), r"`(tests/[\w/.-]+)`", ROOT))
        for text, pattern, base in texts:
            for link in re.finditer(pattern, text):
                if fault := link_fault(source, base, link[1]):
                    yield path, text.count("\n", 0, link.start()) + 1, fault


# Pages whose commands no story runs, and why.
PAGES_WITHOUT_A_STORY = {"ops/docs/reference/console.md": "its example serves other machines"}


def rule_manual():
    """A story of tests/manual runs each page that has commands, and the manual's index lists each page."""
    stories = (ROOT / "tests/manual/stories.py").read_text()
    names = dict(re.findall(r'^(\w+) = "(\S+\.md)"$', stories, re.M))
    run = {names.get(name) for pages in re.findall(r"^@story\((.*?)\)", stories, re.M | re.S) for name in re.findall(r"\w+", pages)}
    index = (ROOT / "ops/docs/README.md").read_text()
    for path in tracked(".md"):
        if path != "README.md" and not path.startswith("ops/docs/"):
            continue
        if re.search(r"^ *```(sh|bash|shell|console)$", (ROOT / path).read_text(), re.M) and path not in {*run, *PAGES_WITHOUT_A_STORY}:
            yield path, 1, "no test runs its commands: add it to a story in tests/manual/stories.py"
        if not path.endswith("README.md") and f"]({path.removeprefix('ops/docs/')})" not in index:
            yield path, 1, "ops/docs/README.md does not list it"


def rule_format():
    def check(begin):
        return subprocess.run(["clang-format-19", "--dry-run", *SOURCES[begin:begin + 40]],
                              cwd=ROOT, capture_output=True, text=True).stderr

    with concurrent.futures.ThreadPoolExecutor() as pool:
        out = "".join(pool.map(check, range(0, len(SOURCES), 40)))
    for found in re.finditer(r"^(\S+?):(\d+):\d+: warning", out, re.M):
        yield found.group(1), int(found.group(2)), "not formatted: clang-format-19 -i FILE"


def percentile(numbers, share):
    ordered = sorted(numbers)
    return ordered[min(len(ordered) - 1, int(len(ordered) * share))] if ordered else 0


def print_sizes():
    product = [p for p in SOURCES if p.startswith(PRODUCT)]
    files = [len(TEXT[p].splitlines()) for p in product]
    lengths = [n for p in product for _, n in functions(p)]
    tests = sum(len(TEXT[p].splitlines()) for p in SOURCES if p.startswith("tests/"))
    core = sum(len(TEXT[p].splitlines()) for p in product if is_core(p))
    print(f"files      {len(files)}: median {percentile(files, .5)}, p95 {percentile(files, .95)}, max {max(files)} lines, {sum(files)} in all")
    print(f"functions  {len(lengths)}: p95 {percentile(lengths, .95)}, above 60: {sum(n > 60 for n in lengths)}, max {max(lengths)} lines")
    print(f"cores      {core} lines, {100 * core // sum(files)} % of the product; tests {tests} lines")


def print_doors():
    for folder, targets in sorted(cycles().items()):
        print(f"{folder:24} -> {', '.join(sorted(targets))}")


def main():
    if "--sizes" in sys.argv:
        return print_sizes()
    if "--doors" in sys.argv:
        return print_doors()
    rules = [f for name, f in sorted(globals().items()) if name.startswith("rule_")]
    failed = 0
    for rule in rules:
        findings = list(rule())
        failed += bool(findings)
        for path, line, message in findings:
            print(f"{path}:{line}: {rule.__name__[5:]}: {message}")
    print_sizes()
    print(f"{len(rules) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
