"""Reads a page of the manual: its files, its commands, and the output that it shows for them."""
import dataclasses
import pathlib
import re
import subprocess
import textwrap

ROOT = pathlib.Path(__file__).resolve().parents[2]
HEADING_OR_BLOCK = re.compile(r"^#+ (?P<heading>[^\n]+)|^ *```(?P<language>\w*)\n(?P<body>.*?)^ *```\n", re.M | re.S)
NUMBER = r"\d+(?:[.,]\d+)*"


@dataclasses.dataclass
class Command:
    section: str
    text: str
    shown: list[str] = dataclasses.field(default_factory=list)  # the lines that the page shows as its output
    covered: bool = False

    def missing_from(self, output):
        """Returns the first shown line that the output lacks, or None if it has all of them in order."""
        lines = iter(" ".join(line.split()) for line in output.splitlines())
        for shown in self.shown:
            pattern = pattern_of(shown)
            if pattern and not any(re.fullmatch(pattern, line) for line in lines):
                return shown
        return None


def pattern_of(shown):
    """`...` stands for any text. A number other than 0 stands for any such number, unless it is all that a command reports."""
    line = " ".join(shown.split())
    if line in ("", "..."):
        return None
    if re.fullmatch(r"(exit code )?\d+", line):
        return line
    pattern = ""
    for part in re.split(rf"( ?\.\.\. ?|{NUMBER})", line):
        if part.strip() == "...":
            pattern += ".*"
        elif part != "0" and re.fullmatch(NUMBER, part):
            pattern += rf"(?!0(?![\d.])){NUMBER}"
        else:
            pattern += re.escape(part)
    return pattern


def is_complete(text):
    return not text.endswith("\\") and subprocess.run(["bash", "-n", "-c", text], capture_output=True, check=False).returncode == 0


def shell_commands(body):
    """Splits a script into commands, so that each exit code is checked."""
    lines = []
    for line in body.splitlines():
        lines.append(line)
        if is_complete(text := "\n".join(lines)):
            yield text
            lines = []
    if lines:
        raise ValueError(f"this command is incomplete: {lines[0]}")


class Page:
    """Commands are the `sh` blocks and the `$ ` lines of `console` blocks. README.md in this folder has the conventions."""

    def __init__(self, path):
        self.path = path
        self.commands = []
        self.blocks = []  # (section, language, body)
        self.files = {}  # name -> contents
        text = (ROOT / path).read_text()
        section, end = "", 0
        for found in HEADING_OR_BLOCK.finditer(text):
            prose, end = text[end:found.start()], found.end()
            if found["heading"]:
                section = found["heading"]
            else:
                self._add(section, prose, found["language"], textwrap.dedent(found["body"]))

    def _add(self, section, prose, language, body):
        self.blocks.append((section, language, body))
        if language == "sh":
            self.commands += [Command(section, text) for text in shell_commands(body)]
        elif language == "console":
            for line in body.splitlines():
                if line.startswith("$ "):
                    self.commands.append(Command(section, line[2:]))
                else:
                    self.commands[-1].shown.append(line)
        elif language == "text":
            self.commands[-1].shown += body.splitlines()
        elif named := re.search(r"Save\s+(?:this\s+file|it)\s+as\s+`([^`]+)`", prose):
            self.files[named[1]] = body

    def under(self, *sections):
        """Returns the commands of these sections, or of the whole page if none is named."""
        for section in sections:
            if not any(command.section == section for command in self.commands):
                raise ValueError(f"{self.path} has no commands under the heading {section!r}")
        return [command for command in self.commands if not sections or command.section in sections]

    def blocks_in(self, language):
        return [body for _, kind, body in self.blocks if kind == language]
