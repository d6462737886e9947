"""Divides a long scenario into cases, which are pytest subtests."""
import contextlib


class Report:
    def __init__(self, subtests):
        self.subtests = subtests

    @contextlib.contextmanager
    def case(self, part, name, action):
        """Yields a function that prints what the user saw. An exception fails only this case, and the scenario continues."""
        with self.subtests.test(f"{part}: {name}"):
            print(f"{part}: {name}: {action}")
            yield lambda text: print(f"    | {text}")
