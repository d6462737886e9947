"""Assertions that end a test, or one case of it, by raising `Failed`."""
import re


class Failed(Exception):
    """A test did not get the result that it expects. The message says what it got."""


def check(condition, text):
    if not condition:
        raise Failed(text)


def line_with(text, *patterns):
    """Returns the first line that matches all patterns, and fails if there is none."""
    for line in text.splitlines():
        if all(re.search(pattern, line) for pattern in patterns):
            return line.strip()
    raise Failed(f"no line with {' and '.join(patterns)} in: {text.strip()[-600:] or '(nothing)'}")
