"""Medians, spreads, and whether two series of rounds differ by more than chance."""

import statistics

AGREED = 0.9
FEWEST = 3  # rounds of each: fewer often agree by chance


def number(value):
    if value is None:
        return "-"
    size = abs(value)
    if size >= 100:
        return f"{value:,.0f}"
    return f"{value:.1f}" if size >= 10 else f"{value:.2f}" if size >= 0.1 else f"{value:.3f}"


def spread(values):
    """Median (lowest-highest)."""
    if not values:
        return "-"
    middle = number(statistics.median(values))
    return middle if len(values) == 1 else f"{middle} ({number(min(values))}-{number(max(values))})"


def doubt(some, others):
    """What to say behind a difference that nobody can tell from chance."""
    return ", of too few rounds" if min(len(some), len(others)) < FEWEST else ""


def differ(some, others):
    """Beyond the spread: of all pairs of one round of each, nine in ten say the same. With five rounds each,
    chance says so once in thirty times."""
    greater = sum(a > b for a in some for b in others)
    less = sum(a < b for a in some for b in others)
    return max(greater, less) >= AGREED * len(some) * len(others)


def times_better(some, others, more_is_better):
    """How many times the first are better at the median, below 1 when they are worse; None when it has no meaning."""
    first, second = statistics.median(some), statistics.median(others)
    if first <= 0 or second <= 0:
        return None
    return first / second if more_is_better else second / first


def in_words(times):
    if f"{times:.2f}" == "1.00":
        return "equal"
    return f"{times:.2f} x better" if times >= 1 else f"{1 / times:.2f} x worse"
