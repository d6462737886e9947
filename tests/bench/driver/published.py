"""Renders a run of tests/bench/table: its conditions, the table, the README's headline figures and the chart."""

import dataclasses
import html
import math
import statistics

from driver import compared, stolen
from driver.published_rows import ROWS, Row
from driver.published_sections import SECTIONS, figures_of
from driver.spread import FEWEST, differ, number, spread, times_better

FAILED = "**failed**"
BUSY = 0.2  # the share of the CPUs that other processes may use
DISTURBED_PERCENT = 5  # of the CPU time, which the hypervisor may take in the median round


@dataclasses.dataclass
class Line:
    """A row with what a run found for it."""

    row: Row
    title: str
    found: dict

    def __post_init__(self):
        self.ours, self.theirs = self.found.get(self.row.ours), self.found.get(self.row.theirs)

    def cell(self, name):
        if name is None:
            return ""
        if name not in self.found:
            return FAILED
        rounds = self.found[name]
        return spread(rounds) + (" ‡" if len(rounds) < FEWEST else "") if rounds else "no valid round"

    def median(self, name):
        return f"{number(statistics.median(self.found[name]))} {self.row.unit}" if self.found.get(name) else self.cell(name)

    def disturbance(self):
        """Returns a mark if the hypervisor slowed either system down. Only compare_kafka records that."""
        taken = [self.found.get((*name[:2], stolen.KEY)) for name in (self.row.ours, self.row.theirs) if isinstance(name, tuple)]
        return " §" if any(rounds and statistics.median(rounds) > DISTURBED_PERCENT for rounds in taken) else ""

    def times(self):
        return times_better(self.ours, self.theirs, self.row.more_is_better) if self.ours and self.theirs else None

    def ratio(self):
        if not (times := self.times()):
            return ""
        factor = max(times, 1 / times)
        digits = 0 if factor >= 10 else 1 if factor >= 1.1 else 2
        chance = "" if differ(self.ours, self.theirs) else " †"
        return f"{factor:.{digits}f}× {'better' if times >= 1 else 'worse'}{chance}{self.disturbance()}"

    def cpu(self):
        return " / ".join(number(statistics.median(self.found[name])) if self.found.get(name) else "-" for name in self.row.cpu)

    def beside(self):
        if not self.row.beside or not self.ours:
            return ""
        try:
            return self.row.beside(self.found, self.ours)
        except KeyError:
            return FAILED


def lines_of(run, name):
    """Leaves out the rows that the run did not measure, but not those that may have failed."""
    if not (section := run["sections"].get(name)):
        return []
    found = figures_of(section["result"])
    return [Line(row, row.title.format(**section["sizes"]), found) for row in ROWS[name] if row.ours in found or section["errors"]]


def warnings(run):
    """Returns the reasons why a run does not describe the product."""
    sections = run["sections"]
    found = ["This is a trial at tiny sizes, and its figures mean nothing."] if run["tiny"] else []
    if busy := [name for name, section in sections.items() if section["others"] > BUSY]:
        found.append(f"Other processes kept the machine busy in these sections: {', '.join(busy)}.")
    if len({section["commit"] for section in sections.values()}) > 1:
        found.append("The sections were measured at different commits.")
    return found


def conditions(run):
    machine, versions = run["machine"], run["versions"]
    commits = " and ".join(dict.fromkeys(f"`{section['commit']}`" for section in run["sections"].values()))
    said = (f"Sealane at commit {commits or 'unknown'}, and Apache Kafka {versions['kafka']} on Java {versions['java']}. "
            f"The machine has {machine['cores']} vCPUs ({machine['processor']}), {machine['memory_gib']} GiB of memory and "
            f"Linux {machine['kernel'].partition('-')[0]}.")
    return " ".join([said, *(f"**{warning}**" for warning in warnings(run))])


def _table(titles, alignment, rows):
    return "\n".join([f"| {' | '.join(titles)} |", alignment, *(f"| {' | '.join(row)} |" for row in rows)])


def markdown(run):
    titles = ["Workload", "Unit", "Sealane", "Apache Kafka", "Sealane is", "CPU s/GB", "Machine's limit or baseline"]
    rows = []
    for name, section in SECTIONS.items():
        if not (lines := lines_of(run, name)):
            continue
        rows.append([f"**{section.title}**", *[""] * (len(titles) - 1)])
        rows += [[line.title, line.row.unit, line.cell(line.row.ours), line.cell(line.row.theirs), line.ratio(), line.cpu(), line.beside()]
                 for line in lines]
    return f"{conditions(run)}\n\n{_table(titles, '|---|---|--:|--:|---|--:|---|', rows)}"


def headlines(run):
    names = ("keyed", "one-broker", "mirror", "pairs")
    lines = [line for name in names for line in lines_of(run, name) if line.row.headline]
    rows = [[line.row.headline + line.disturbance(), line.median(line.row.ours), line.median(line.row.theirs)] for line in lines]
    table = _table(["", "Sealane", f"Apache Kafka {run['versions']['kafka']}"], "|---|--:|--:|", rows)
    return "\n\n".join([*(f"**{warning}**" for warning in warnings(run)), table])


LEFT, WIDE, RIGHT, PITCH = 400, 380, 110, 20


def _extremes(line):
    """Returns the lowest and the highest ratio between a round of Sealane and a round of Apache Kafka."""
    ratios = [times for ours in line.ours for theirs in line.theirs if (times := times_better([ours], [theirs], line.row.more_is_better))]
    return min(ratios), max(ratios)


def chart(run):
    """Draws each ratio to Apache Kafka as a bar on a logarithmic scale, with a line for its spread."""
    groups = {section.title: [line for line in lines_of(run, name) if line.times()] for name, section in SECTIONS.items()}
    ratios = [0.5, 10, *(times for lines in groups.values() for line in lines for times in _extremes(line))]

    def x(times):
        return round(LEFT + WIDE * math.log(times / min(ratios)) / math.log(max(ratios) / min(ratios)), 1)

    parts, y = [], 50
    for title, lines in groups.items():
        if lines:
            y += PITCH + 6
            parts.append(f'<text x="8" y="{y}" font-weight="bold">{html.escape(title)}</text>')
        for line in lines:
            y += PITCH
            (begin, end), (low, high) = sorted((x(1), x(line.times()))), map(x, _extremes(line))
            colour = compared.COLOURS[compared.OURS if line.times() >= 1 else compared.THEIRS]
            parts.append(f'<text x="16" y="{y}">{html.escape(line.title.replace("`", ""))}</text>'
                         f'<rect x="{begin}" y="{y - 11}" width="{max(end - begin, 1):.1f}" height="14" fill="{colour}"/>'
                         f'<line x1="{low}" x2="{high}" y1="{y - 4}" y2="{y - 4}" stroke="#222"/>'
                         f'<text x="{max(high, end) + 6:.1f}" y="{y}">{line.ratio()}</text>')
    grid = [f'<line x1="{x(tick)}" x2="{x(tick)}" y1="58" y2="{y + 8}" stroke="{"#555" if tick == 1 else "#ddd"}"/>'
            f'<text x="{x(tick)}" y="52" text-anchor="middle" fill="#555">{tick:g}×</text>'
            for tick in (0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 50, 100, 200, 500) if min(ratios) <= tick <= max(ratios)]
    heading = "A trial at tiny sizes" if run["tiny"] else "Sealane relative to Apache Kafka: medians and spread, on a logarithmic scale"
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{LEFT + WIDE + RIGHT}" height="{y + PITCH}" font-family="sans-serif" '
        'font-size="12"><rect width="100%" height="100%" fill="white"/>',
        f'<text x="8" y="22" font-size="14" font-weight="bold">{heading}</text>', *grid, *parts, "</svg>\n"])
