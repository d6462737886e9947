"""The rounds of named figures, which a benchmark saves as it takes them."""

import collections
import json
import pathlib

from driver.peers import FAILURES, GIVEN_UP


def add_json_option(parser):
    parser.add_argument("--json", type=pathlib.Path, metavar="FILE", help="also save every round here")


class Rounds:
    """`figures` maps a name to its values, and `errors` maps a name to the causes of its failures."""

    def __init__(self, path):
        self.path = path
        self.figures, self.errors = collections.defaultdict(list), collections.defaultdict(list)

    def add(self, name, value):
        self.figures[name].append(value)
        self._save()

    def fail(self, name, reason):
        print(f"FAILED  {name}: {reason}", flush=True)
        self.errors[name].append(str(reason))
        self._save()

    def take(self, name, measure, counts=True):
        """Measures one round. A failure is recorded and does not end the run; a figure that keeps failing is skipped."""
        if len(self.errors.get(name, [])) >= GIVEN_UP:
            return
        try:
            value = measure()
        except FAILURES as reason:
            self.fail(name, reason)
            return
        if counts:
            self.add(name, value)

    def _save(self):
        if self.path:
            self.path.write_text(json.dumps({"figures": self.figures, "errors": self.errors}, indent=1))
