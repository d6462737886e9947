"""Waiting for a state that only polling can observe. Every wait has a time limit."""
import time

from .failures import Failed

# A daemon that is starting refuses connections, and its pages are incomplete at first.
TRANSIENT = (OSError, RuntimeError, ValueError, KeyError)


def poll(ask, accept, seconds, pause):
    """Calls `ask` until `accept` is true of its result or the time is over, and returns the last result."""
    deadline = time.monotonic() + seconds
    while not accept(found := ask()) and time.monotonic() <= deadline:
        time.sleep(pause)
    return found


def wait_until(holds, seconds, pause=0.2):
    """Returns whether `holds()` became true in time."""
    return bool(poll(holds, bool, seconds, pause))


def wait_for(what, condition, seconds=20, why=None, pause=0.05):
    """Returns the first true result of `condition()`, and retries after transient errors.

    On timeout it fails with `what` and with `why()` or the last error."""
    last_error = ""

    def ask():
        nonlocal last_error
        try:
            return condition()
        except TRANSIENT as error:
            last_error = str(error)
            return None

    if found := poll(ask, bool, seconds, pause):
        return found
    reason = why() if why else last_error
    raise Failed(f"after {seconds} s still not: {what}" + (f" ({reason})" if reason else ""))


def wait_resolved(what, problem, seconds, pause=0.02):
    """Waits until `problem()` returns no text, and returns the seconds that this took."""
    began = time.monotonic()
    if left := poll(problem, lambda found: not found, seconds, pause):
        raise Failed(f"after {seconds} s still not: {what} ({left})")
    return time.monotonic() - began
