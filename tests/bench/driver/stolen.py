"""Processor time that the host of a virtual machine takes from it. High percentiles of a latency follow that time, not the
broker, so they stand beside it, and rounds with much of it do not count for them."""

KEY = "stolen_percent"
TAILS = ("p99_ms", "p999_ms")
MOST_PERCENT = 1.0


def ticks():
    """(stolen, all) so far: the eighth figure of /proc/stat, and the sum up to it."""
    with open("/proc/stat", encoding="ascii") as file:
        spent = [int(word) for word in file.readline().split()[1:9]]
    return spent[-1], sum(spent)


def percent_since(before):
    stolen, everything = (now - then for now, then in zip(ticks(), before, strict=True))
    return 100 * stolen / max(1, everything)


def undisturbed(rounds):
    return [one for one in rounds if one.get(KEY, 0) <= MOST_PERCENT]


def in_words(rounds):
    if not any(KEY in one for one in rounds):
        return ""
    left_out = len(rounds) - len(undisturbed(rounds))
    most = f"{max(one[KEY] for one in rounds):.1f} at most"
    return f"{most}, {left_out} of {len(rounds)} rounds left out" if left_out else most
