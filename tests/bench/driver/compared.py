"""What two peers did, side by side: medians, spreads and ratios, as text, as Markdown and as pictures."""

import html
import statistics

from driver import stolen
from driver.spread import differ, doubt, in_words, number, spread, times_better

OURS, THEIRS = "sealane", "kafka"
NAMES = {OURS: "Sealane", THEIRS: "Apache Kafka"}
LONGEST = 160  # of a cause in the table; all of it is in the JSON file


def of_metric(rounds, key):
    counted = stolen.undisturbed(rounds) if key in stolen.TAILS else rounds
    return [one[key] for one in counted if key in one]


def both(workload, shown):
    return [of_metric(workload["peers"].get(peer, []), shown["key"]) for peer in NAMES]


def _ratio(ours, theirs, shown):
    times = times_better(ours, theirs, shown["more_is_better"]) if ours and theirs else None
    if times is None:
        return ""
    return in_words(times) + (doubt(ours, theirs) or ("" if differ(ours, theirs) else ", within the spread"))


def _share(ours, shown):
    """Of what the machine allows."""
    if not ours or not shown.get("limit"):
        return ""
    middle, limit = statistics.median(ours), shown["limit"]
    share = f"{middle / limit:.0%}" if shown["more_is_better"] else f"{middle / limit:.1f} x"
    return f"{share} of {number(limit)}"


def lines(result):
    """(workload, what, ours, theirs, ratio, limit) for every metric of every workload, then what failed."""
    made = []
    for workload in result["workloads"]:
        for shown in workload["shown"]:
            ours, theirs = both(workload, shown)
            if ours or theirs:
                made.append((workload["name"], f"{shown['label']}, {shown['unit']}", spread(ours), spread(theirs),
                             _ratio(ours, theirs, shown), _share(ours, shown)))
            if shown["key"] == "p99_ms":
                taken = [stolen.in_words(workload["peers"].get(peer, [])) for peer in NAMES]
                made.append((workload["name"], "taken by the host meanwhile, %", *taken, "", ""))
        for peer, causes in workload.get("errors", {}).items():
            if causes:
                made.append((workload["name"], f"{NAMES[peer]} FAILED, {len(causes)} x", "", "", "",
                             causes[-1][:LONGEST]))
    return made


def behind(result):
    """Where we are worse beyond the spread, the worst first."""
    found = []
    for workload in result["workloads"]:
        for shown in workload["shown"]:
            ours, theirs = both(workload, shown)
            times = times_better(ours, theirs, shown["more_is_better"]) if ours and theirs else None
            if times is not None and times < 1 and differ(ours, theirs):
                where = f"{workload['name']}: {shown['label']}"
                found.append((times, f"  {in_words(times)}{doubt(ours, theirs)}: {where}"))
    few = "" if result["rounds"] >= 5 else " of few rounds, which may be chance"
    if not found:
        return "Sealane is nowhere behind beyond the spread, where both were measured."
    return "\n".join([f"Sealane is behind beyond the spread{few}:", *(words for _, words in sorted(found))])


TITLES = ("workload", "figure", "Sealane", "Apache Kafka", "ratio", "machine's limit")


def text(result):
    table = [TITLES, *lines(result)]
    table = [table[0]] + [(row[0] if i == 0 or row[0] != table[i][0] else "", *row[1:])
                          for i, row in enumerate(table[1:])]
    widths = [max(len(row[i]) for row in table) for i in range(len(TITLES))]
    shown = ["  ".join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip() for row in table]
    return "\n".join([shown[0], "  ".join("-" * width for width in widths), *shown[1:]])


def heading(result):
    machine, others, versions = result["machine"], result["others"], result["versions"]
    said = (f"{machine['cores']} processors ({machine['processor']}), {machine['memory_gib']} GiB, "
            f"Linux {machine['kernel']}; commit {versions['commit']}, Apache Kafka {versions['kafka']} on Java "
            f"{versions['java']}; {result['rounds']} round(s), {result['mb']} MB a round; {result['when']}. Others "
            f"used {others['median']:.0%} of the processors between the rounds at the median, "
            f"{others['most']:.0%} at most.")
    for part in result.get("resumed", []):
        said += f" Resumed {part['when']}, commit {part['commit']}."
    if others["median"] > 0.2:
        said += " THE MACHINE WAS BUSY: read CPU seconds, not speeds."
    if result["interrupted"]:
        short = "" if result["workloads"][-1].get("finished") else "the last workload has fewer rounds, "
        said += f" INTERRUPTED: {short}some workloads are missing; --resume adds them."
    return said


def markdown(result):
    made = [heading(result), "", "| " + " | ".join(TITLES) + " |", "|" + "---|" * len(TITLES)]
    last = None
    for row in lines(result):
        made.append("| " + " | ".join(cell.replace("|", "/") for cell in (row[0] if row[0] != last else "", *row[1:]))
                    + " |")
        last = row[0]
    return "\n".join([*made, "", behind(result)]) + "\n"


BAR, GAP, LEFT, WIDE = 16, 10, 250, 420
COLOURS = {OURS: "#1b6ca8", THEIRS: "#b0b0b0"}


def svg(workload):
    """Bars of medians, a line from the lowest to the highest round, a dot for each."""
    parts, top = [], 44
    for shown in workload["shown"]:
        rounds = {peer: of_metric(workload["peers"].get(peer, []), shown["key"]) for peer in COLOURS}
        most = max([value for values in rounds.values() for value in values], default=0) or 1
        better = "more is better" if shown["more_is_better"] else "less is better"
        parts.append(f'<text x="{LEFT - 8}" y="{top + BAR}" text-anchor="end">{html.escape(shown["label"])}</text>'
                     f'<text x="{LEFT - 8}" y="{top + 2 * BAR}" text-anchor="end" class="small">'
                     f'{html.escape(shown["unit"])}, {better}</text>')
        for peer, values in rounds.items():
            if values:
                parts.append(_bar(top, values, most, COLOURS[peer]))
            top += BAR + 2
        top += GAP
    legend = "".join(f'<rect x="{LEFT + 130 * i}" y="24" width="10" height="10" fill="{colour}"/>'
                     f'<text x="{LEFT + 14 + 130 * i}" y="33" class="small">{name}</text>'
                     for i, (name, colour) in enumerate(zip(("Sealane", "Apache Kafka"), COLOURS.values())))
    return (f'<svg xmlns="http://www.w3.org/2000/svg" width="{LEFT + WIDE + 110}" height="{top}" '
            f'font-family="sans-serif" font-size="12"><style>.small{{font-size:10px;fill:#555}}</style>'
            f'<rect width="100%" height="100%" fill="white"/>'
            f'<text x="8" y="16" font-weight="bold">{html.escape(workload["name"])}</text>'
            f'{legend}{"".join(parts)}</svg>\n')


def _bar(top, values, most, colour):
    middle = statistics.median(values)
    x = [LEFT + WIDE * value / most for value in (min(values), middle, max(values))]
    y = top + BAR / 2
    dots = "".join(f'<circle cx="{LEFT + WIDE * value / most:.1f}" cy="{y}" r="2" fill="#222"/>' for value in values)
    return (f'<rect x="{LEFT}" y="{top}" width="{max(x[1] - LEFT, 1):.1f}" height="{BAR}" fill="{colour}"/>'
            f'<line x1="{x[0]:.1f}" x2="{x[2]:.1f}" y1="{y}" y2="{y}" stroke="#222"/>{dots}'
            f'<text x="{x[2] + 6:.1f}" y="{y + 4}">{number(middle)}</text>')
